//! The bounded queue of the operations that a node has not yet answered.

use std::collections::BTreeMap;

use super::Operation;

/// The most clients that wait at one node.
const MAX_WAITING: usize = 1024;

/// At most one operation of each client, with the means `R` to answer it.
pub struct Requests<R> {
    waiting: BTreeMap<u64, (Operation, R)>,
    /// The waiting clients whose operations are not yet proposed, each once, in the order of their arrival.
    queue: Vec<u64>,
}

impl<R> Default for Requests<R> {
    fn default() -> Self {
        Self { waiting: BTreeMap::new(), queue: Vec::new() }
    }
}

impl<R> Requests<R> {
    /// Queues an operation in place of its client's last. If there is no room, the reply is returned.
    pub fn add(&mut self, operation: Operation, reply: R) -> Result<(), R> {
        let client = operation.client;
        let is_waiting = self.waiting.contains_key(&client);
        if !is_waiting && self.waiting.len() >= MAX_WAITING {
            return Err(reply);
        }

        if !(is_waiting && self.queue.contains(&client)) {
            self.queue.push(client);
        }
        self.waiting.insert(client, (operation, reply));
        Ok(())
    }

    /// The operations that are not yet proposed.
    pub fn queued(&self) -> impl Iterator<Item = &Operation> {
        self.queue.iter().map(|client| &self.waiting[client].0)
    }

    /// Notes that at most this many operations from the front of the queue are proposed.
    pub fn dequeue(&mut self, n: usize) {
        self.queue.drain(..self.queue.len().min(n));
    }

    /// Queues all unanswered operations, and returns whether there are any.
    #[cfg(feature = "full")]
    pub fn requeue(&mut self) -> bool {
        self.queue = self.waiting.keys().copied().collect();
        !self.queue.is_empty()
    }

    /// Removes an operation, if its client waits for it.
    pub fn remove(&mut self, operation: &Operation) -> Option<R> {
        self.waiting.get(&operation.client).filter(|(waiting, _)| waiting.number == operation.number)?;
        self.queue.retain(|client| *client != operation.client);
        self.waiting.remove(&operation.client).map(|(_, reply)| reply)
    }

    pub fn remove_all(&mut self) -> impl Iterator<Item = R> + use<R> {
        std::mem::take(self).waiting.into_values().map(|(_, reply)| reply)
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::store::Method;

    fn read(client: usize) -> Operation {
        Operation {
            client: client as u64,
            number: 1,
            key: String::new(),
            value: None,
            method: Method::Access,
        }
    }

    #[test]
    fn a_repeated_operation_is_queued_once() {
        let mut requests = Requests::default();
        for attempt in 0..3 {
            requests.add(read(0), attempt).unwrap();
        }
        assert_eq!(requests.queued().count(), 1);

        // Its proposal may have been lost.
        requests.dequeue(1);
        requests.add(read(0), 3).unwrap();
        assert_eq!(requests.queued().count(), 1);

        assert_eq!(requests.remove(&Operation { number: 0, ..read(0) }), None);
        assert_eq!(requests.remove(&read(0)), Some(3));
        assert_eq!(requests.queued().count(), 0);
    }

    #[test]
    fn a_full_queue_takes_no_new_client_until_one_is_answered() {
        let mut requests = Requests::default();
        for client in 0..MAX_WAITING {
            requests.add(read(client), client).unwrap();
        }
        requests.dequeue(MAX_WAITING);
        assert_eq!(requests.add(read(MAX_WAITING), 0), Err(0));
        assert_eq!(requests.add(read(7), 7), Ok(()));

        requests.remove(&read(7));
        assert_eq!(requests.add(read(MAX_WAITING), 0), Ok(()));
    }
}
