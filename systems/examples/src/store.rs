//! A key-value store on a replicated log, each entry of which is a batch of operations as JSON.
//!
//! Reads go through the log too. A client numbers its operations and has one at a time, so an operation that
//! it repeats takes effect once.

use std::collections::BTreeMap;
use std::sync::Arc;

use paxprove_runtime::{Node, Reply, Service};
use serde::{Deserialize, Serialize};

/// The entry without operations.
pub const NO_OPERATIONS: &str = "[]";

/// The limit on the key and the value of an operation together. With [`MAX_BATCH`], it keeps an entry well
/// below the size of a frame.
const MAX_OPERATION_BYTES: usize = 4096;
const MAX_BATCH: usize = 128;

/// A write, or without a value a read.
#[derive(Clone, Serialize, Deserialize)]
pub struct Operation {
    pub client: u64,
    pub number: u64,
    pub key: String,
    pub value: Option<String>,
}

#[derive(Clone, Serialize, Deserialize)]
pub enum Request {
    Access(Operation),
    /// Changes the number of replicas; only Raft can.
    Resize(usize),
}

#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub enum Response {
    /// The request is committed. A read has the value of its key.
    Done(Option<String>),
    /// The client should try another node, perhaps this one.
    Redirect(Option<usize>),
    Refused(String),
}

#[derive(Default)]
pub struct Store {
    values: BTreeMap<String, String>,
    /// The number of each client's last operation.
    sessions: BTreeMap<u64, u64>,
    /// The number of applied entries.
    pub n_applied: i64,
    /// The unanswered operation of each client.
    waiting: BTreeMap<u64, (Operation, Reply)>,
    /// The operations that are not yet proposed.
    queue: Vec<Operation>,
}

impl Store {
    pub fn submit<S: Service<Response = Response>>(
        &mut self,
        node: &mut Node<S>,
        request: Request,
        reply: Reply,
    ) {
        match request {
            Request::Access(it)
                if it.key.len() + it.value.as_ref().map_or(0, String::len) <= MAX_OPERATION_BYTES =>
            {
                self.queue.push(it.clone());
                self.waiting.insert(it.client, (it, reply));
            }
            Request::Access(_) => {
                node.respond_early(
                    reply,
                    Response::Refused(format!("the limit is {MAX_OPERATION_BYTES} bytes")),
                );
            }
            Request::Resize(_) => {
                node.respond_early(reply, Response::Refused("the replicas are fixed".to_owned()));
            }
        }
    }

    /// The next entry to propose, if operations are queued. Call [`Store::mark_proposed`] if it is proposed.
    pub fn next_batch(&self) -> Option<Arc<str>> {
        let batch = &self.queue[..self.queue.len().min(MAX_BATCH)];
        (!batch.is_empty()).then(|| serde_json::to_string(batch).expect("operations are JSON").into())
    }

    pub fn mark_proposed(&mut self) {
        self.queue.drain(..self.queue.len().min(MAX_BATCH));
    }

    /// Queues exactly the unanswered operations, and returns whether there are any.
    #[cfg(feature = "full")]
    pub fn requeue(&mut self) -> bool {
        self.queue = self.waiting.values().map(|(operation, _)| operation.clone()).collect();
        !self.queue.is_empty()
    }

    /// Applies the next committed entry. One that is no batch has no effect.
    pub fn apply<S: Service<Response = Response>>(&mut self, node: &mut Node<S>, entry: &str) {
        self.n_applied += 1;
        for Operation { client, number, key, value } in
            serde_json::from_str::<Vec<_>>(entry).unwrap_or_default()
        {
            if self.waiting.get(&client).is_some_and(|(operation, _)| operation.number == number)
                && let Some((_, reply)) = self.waiting.remove(&client)
            {
                let found = self.values.get(&key).filter(|_| value.is_none()).cloned();
                node.respond_early(reply, Response::Done(found));
            }
            let last = self.sessions.entry(client).or_default();
            if number > *last {
                *last = number;
                self.values.extend(value.map(|value| (key, value)));
            }
        }
    }

    /// Sends all waiting clients to another node.
    pub fn redirect<S: Service<Response = Response>>(&mut self, node: &mut Node<S>, to: Option<usize>) {
        self.queue.clear();
        for (_, reply) in std::mem::take(&mut self.waiting).into_values() {
            node.respond_early(reply, Response::Redirect(to));
        }
    }
}
