//! The coordinator of two-phase commit with replicated resource managers, after figure 4.11.
//!
//! A transaction writes a value to one key of each manager, and fits if none of these keys is taken. A
//! manager votes by reserving its key.

use std::time::Duration;

use anyhow::{Result, bail};
use paxprove_runtime::Client;
use tokio::time::{sleep, timeout};

use super::manager::{Call, PROPOSER};
use super::{N_OBJECTS, Objects};
use crate::store::{Method, Operation, Response};

const ATTEMPT_TIME: Duration = Duration::from_secs(2);
const PAUSE: Duration = Duration::from_millis(100);
/// The attempts after which a manager's silence counts as a vote against.
const MAX_PREPARE_ATTEMPTS: usize = 3;
/// The attempts after which any other call is an error.
const MAX_ATTEMPTS: usize = 50;

/// When the coordinator calls `pull` on each manager, besides after a failure.
#[derive(Clone, Copy, PartialEq, Eq)]
pub enum Placement {
    Init,
    Transaction,
    Phase,
}

impl Placement {
    /// From the fastest to the slowest, according to the dissertation.
    pub const ALL: [Self; 3] = [Self::Init, Self::Transaction, Self::Phase];

    pub fn name(self) -> &'static str {
        match self {
            Self::Init => "once",
            Self::Transaction => "per transaction",
            Self::Phase => "per phase",
        }
    }
}

pub struct Coordinator {
    placement: Placement,
    managers: Vec<Manager>,
}

impl Coordinator {
    pub fn new(placement: Placement, objects: &Objects) -> Self {
        let managers = objects.descriptions().map(|description| Manager {
            connection: Client::new(description.addresses[PROPOSER]),
            client: fastrand::u64(..),
            n_operations: 0,
            n_calls: 0,
            has_pulled: false,
        });
        Self { placement, managers: managers.collect() }
    }

    /// The number of its calls of `pull` and `push` so far.
    pub fn n_calls(&self) -> u64 {
        self.managers.iter().map(|manager| manager.n_calls).sum()
    }

    /// Runs a transaction, and returns whether it was committed.
    pub async fn handle_request(&mut self, keys: [&str; N_OBJECTS], value: &str) -> Result<bool> {
        let reservation = format!("prepared {}", fastrand::u64(..));
        let mut is_committed = true;
        for (manager, key) in self.managers.iter_mut().zip(keys) {
            manager.has_pulled &= self.placement == Placement::Init;
            let holder = manager.invoke(Method::Acquire, key, Some(&reservation), MAX_PREPARE_ATTEMPTS).await;
            if holder.ok().flatten().as_ref() != Some(&reservation) {
                is_committed = false;
                break;
            }
        }

        let (decision, value) =
            if is_committed { (Method::Access, value) } else { (Method::Release, reservation.as_str()) };
        for (manager, key) in self.managers.iter_mut().zip(keys) {
            manager.has_pulled &= self.placement != Placement::Phase;
            manager.invoke(decision, key, Some(value), MAX_ATTEMPTS).await?;
        }
        Ok(is_committed)
    }

    /// The value of one key of each manager.
    pub async fn read(&mut self, keys: [&str; N_OBJECTS]) -> Result<Vec<Option<String>>> {
        let mut values = Vec::new();
        for (manager, key) in self.managers.iter_mut().zip(keys) {
            values.push(manager.invoke(Method::Access, key, None, MAX_ATTEMPTS).await?);
        }
        Ok(values)
    }
}

/// The coordinator's side of a resource manager.
struct Manager {
    connection: Client,
    client: u64,
    n_operations: u64,
    n_calls: u64,
    /// Whether the next `push` can do without a `pull`.
    has_pulled: bool,
}

impl Manager {
    /// Calls a method. After an error it may still take effect, but not after a later method has.
    async fn invoke(
        &mut self,
        method: Method,
        key: &str,
        value: Option<&str>,
        max_attempts: usize,
    ) -> Result<Option<String>> {
        self.n_operations += 1;
        let (key, value) = (key.to_owned(), value.map(str::to_owned));
        let push =
            Call::Push(Operation { client: self.client, number: self.n_operations, key, value, method });

        for _ in 0..max_attempts {
            self.has_pulled = self.has_pulled || self.call(&Call::Pull).await.is_ok();
            if self.has_pulled
                && let Ok(result) = self.call(&push).await
            {
                return Ok(result);
            }
            self.has_pulled = false;
            sleep(PAUSE).await;
        }
        bail!("a resource manager has failed {max_attempts} times")
    }

    async fn call(&mut self, call: &Call) -> Result<Option<String>> {
        self.n_calls += 1;
        match timeout(ATTEMPT_TIME, self.connection.call(call)).await?? {
            Response::Done(result) => Ok(result),
            response => bail!("the call has failed: {response:?}"),
        }
    }
}
