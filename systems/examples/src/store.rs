//! A key-value store on a replicated log, each entry of which is a batch of operations as JSON. Reads go
//! through the log too.

mod requests;
mod table;

use std::sync::Arc;

use paxprove_runtime::{Node, Reply, Service};
use serde::{Deserialize, Serialize};

use requests::Requests;
use table::Table;
pub use table::{Method, Operation};

/// The entry without operations.
pub const NO_OPERATIONS: &str = "[]";

/// The limit on the key and the value of an operation together. With [`MAX_BATCH`], it keeps an entry well
/// below the size of a frame.
const MAX_OPERATION_BYTES: usize = 4096;
const MAX_BATCH: usize = 128;

#[derive(Clone, Serialize, Deserialize)]
pub enum Request {
    Access(Operation),
    /// Changes the number of replicas; only Raft can.
    Resize(usize),
}

#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub enum Response {
    /// The request is committed, with this result. A read has the value of its key.
    Done(Option<String>),
    /// The client should try another node, perhaps this one.
    Redirect(Option<usize>),
    Refused(String),
    /// Too many clients wait at this node. The client should pause, and try again.
    Busy,
}

#[derive(Default)]
pub struct Store {
    table: Table,
    /// The number of applied entries.
    pub n_applied: i64,
    requests: Requests<Reply>,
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
                if let Err(reply) = self.requests.add(it, reply) {
                    node.respond_early(reply, Response::Busy);
                }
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
        let batch: Vec<_> = self.requests.queued().take(MAX_BATCH).collect();
        (!batch.is_empty()).then(|| serde_json::to_string(&batch).expect("operations are JSON").into())
    }

    pub fn mark_proposed(&mut self) {
        self.requests.dequeue(MAX_BATCH);
    }

    /// Queues exactly the unanswered operations, and returns whether there are any.
    #[cfg(feature = "full")]
    pub fn requeue(&mut self) -> bool {
        self.requests.requeue()
    }

    /// Applies the next committed entry. One that is no batch has no effect.
    pub fn apply<S: Service<Response = Response>>(&mut self, node: &mut Node<S>, entry: &str) {
        self.n_applied += 1;
        for operation in serde_json::from_str::<Vec<Operation>>(entry).unwrap_or_default() {
            let reply = self.requests.remove(&operation);
            let result = self.table.execute_once(operation);
            if let Some(reply) = reply {
                node.respond_early(reply, Response::Done(result));
            }
        }
    }

    /// Sends all waiting clients to another node.
    pub fn redirect<S: Service<Response = Response>>(&mut self, node: &mut Node<S>, to: Option<usize>) {
        for reply in self.requests.remove_all() {
            node.respond_early(reply, Response::Redirect(to));
        }
    }
}
