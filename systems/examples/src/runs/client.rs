//! A client of a key-value store, which repeats a request until it is answered.

use std::net::SocketAddr;
use std::time::{Duration, Instant};

use anyhow::{Result, bail};
use paxprove_runtime::Client;
use tokio::task::JoinSet;
use tokio::time::{sleep, timeout};

use crate::cluster::{Description, System};
use crate::store::{Method, Operation, Request, Response};

const ATTEMPT_TIME: Duration = Duration::from_secs(1);
const TOTAL_TIME: Duration = Duration::from_secs(60);
const PAUSE: Duration = Duration::from_millis(20);

pub struct StoreClient {
    addresses: Vec<SocketAddr>,
    /// Whether one node may lie, so that two must give the same answer.
    is_byzantine: bool,
    id: u64,
    pub n_operations: u64,
    /// The node that it asks first.
    pub leader: usize,
    connection: Client,
}

impl StoreClient {
    pub fn new(description: &Description) -> Self {
        Self {
            addresses: description.addresses.clone(),
            is_byzantine: description.system == System::Genjolteon,
            id: fastrand::u64(..),
            n_operations: 0,
            leader: 0,
            connection: Client::new(description.addresses[0]),
        }
    }

    /// Writes a value, or without one reads a key.
    pub async fn access(&mut self, key: &str, value: Option<&str>) -> Result<Option<String>> {
        self.invoke(Method::Access, key, value).await
    }

    /// Calls a method exactly once.
    pub async fn invoke(&mut self, method: Method, key: &str, value: Option<&str>) -> Result<Option<String>> {
        self.n_operations += 1;
        let (key, value) = (key.to_owned(), value.map(str::to_owned));
        let operation = Operation { client: self.id, number: self.n_operations, key, value, method };
        self.call(&Request::Access(operation)).await
    }

    pub async fn call(&mut self, request: &Request) -> Result<Option<String>> {
        let start = Instant::now();
        while start.elapsed() < TOTAL_TIME {
            let response = if self.is_byzantine {
                timeout(3 * ATTEMPT_TIME, ask_all(&self.addresses, request)).await
            } else {
                timeout(ATTEMPT_TIME, self.connection.call(request)).await
            };
            self.leader = match response {
                Ok(Ok(Response::Done(value))) => return Ok(value),
                Ok(Ok(Response::Refused(reason))) => bail!("the request was refused: {reason}"),
                Ok(Ok(Response::Redirect(Some(leader)))) if leader < self.addresses.len() => leader,
                Ok(Ok(Response::Busy)) => {
                    sleep(ATTEMPT_TIME.mul_f64(fastrand::f64())).await;
                    // A leader that is cut off stays busy, so the next node is asked who leads.
                    (self.leader + 1) % self.addresses.len()
                }
                _ => (self.leader + 1) % self.addresses.len(),
            };
            self.connection = Client::new(self.addresses[self.leader]);
            sleep(PAUSE).await;
        }
        bail!("the store did not answer within {} seconds", TOTAL_TIME.as_secs())
    }
}

/// The first response that two nodes give.
async fn ask_all(addresses: &[SocketAddr], request: &Request) -> Result<Response> {
    let mut calls = JoinSet::new();
    for &address in addresses {
        let request = request.clone();
        calls.spawn(async move { Client::new(address).call::<Response>(&request).await });
    }
    let mut seen = Vec::new();
    while let Some(response) = calls.join_next().await {
        match response? {
            Ok(response) if seen.contains(&response) => return Ok(response),
            response => seen.extend(response),
        }
    }
    bail!("no two nodes agree")
}
