//! The calls and returns of concurrent clients, and the check that they are linearizable.
//!
//! Linearizability is compositional, so each key is checked alone, as a register, by the algorithm of Wing,
//! Gong and Lowe in the crate `todc-utils`.

use std::collections::BTreeMap;
use std::fmt::Write as _;
use std::sync::{Arc, Mutex, MutexGuard};

use anyhow::{Result, bail};
use todc_utils::linearizability::WGLChecker;
use todc_utils::linearizability::history::{self, Action};
use todc_utils::specifications::Specification;

/// A finished operation on one key, with its result.
#[derive(Clone, Debug)]
pub enum Access {
    Write(String),
    Read(Option<String>),
    /// A read of the value's length.
    #[cfg(any(test, feature = "full"))]
    Size(Option<usize>),
}

/// A client's call, or with an access its return.
type Event = (usize, Option<Access>);

/// The events of each key, in the order in which they happened. Clones share them.
#[derive(Clone, Default)]
pub struct History(Arc<Mutex<BTreeMap<String, Vec<Event>>>>);

impl History {
    /// Runs an operation of a client, which has one at a time.
    pub async fn record(
        &self,
        client: usize,
        key: &str,
        operation: impl Future<Output = Result<Access>>,
    ) -> Result<()> {
        self.add(key, (client, None));
        let access = operation.await?;
        self.add(key, (client, Some(access)));
        Ok(())
    }

    pub fn keys(&self) -> Vec<String> {
        self.events().keys().cloned().collect()
    }

    /// Checks a history in which all calls have returned, and describes it.
    pub fn check(&self) -> Result<String> {
        let keys = self.events();
        for (key, events) in keys.iter() {
            if !is_linearizable(events) {
                bail!("the history of `{key}` is not linearizable:{}", render(events)?);
            }
        }

        let n_operations = keys.values().map(Vec::len).sum::<usize>() / 2;
        Ok(format!("{n_operations} operations on {} keys are linearizable", keys.len()))
    }

    fn add(&self, key: &str, event: Event) {
        self.events().entry(key.to_owned()).or_default().push(event);
    }

    fn events(&self) -> MutexGuard<'_, BTreeMap<String, Vec<Event>>> {
        self.0.lock().expect("no client panics")
    }
}

fn is_linearizable(events: &[Event]) -> bool {
    let action = |(client, access): &Event| {
        (*client, if access.is_some() { Action::Response(access.clone()) } else { Action::Call(None) })
    };
    WGLChecker::<Register>::is_linearizable(history::History::from_actions(
        events.iter().map(action).collect(),
    ))
}

fn render(events: &[Event]) -> Result<String> {
    let mut text = String::new();
    for (client, access) in events {
        match access {
            Some(access) => write!(text, "\nclient {client} returns from {access:?}")?,
            None => write!(text, "\nclient {client} calls")?,
        }
    }
    Ok(text)
}

/// The sequential specification of one key. The checker applies only the operations of returns.
struct Register;

impl Specification for Register {
    type State = Option<String>;
    type Operation = Option<Access>;

    fn init() -> Self::State {
        None
    }

    fn apply(access: &Option<Access>, state: &Self::State) -> (bool, Self::State) {
        match access {
            Some(Access::Write(value)) => (true, Some(value.clone())),
            Some(Access::Read(found)) => (found == state, state.clone()),
            #[cfg(any(test, feature = "full"))]
            Some(Access::Size(found)) => (*found == state.as_ref().map(String::len), state.clone()),
            None => (false, None),
        }
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    /// Checks events such as `0(`, a call of client 0, and `0)wa`, its return from a write of `a`.
    fn check(events: &str) -> Result<String> {
        let history = History::default();
        for event in events.split(' ') {
            let value = event.get(3..).filter(|value| !value.is_empty()).map(str::to_owned);
            let access = event.get(2..3).map(|kind| match kind {
                "w" => Access::Write(value.unwrap()),
                "r" => Access::Read(value),
                _ => Access::Size(value.map(|size| size.parse().unwrap())),
            });
            history.add("key", (event[..1].parse().unwrap(), access));
        }
        history.check()
    }

    #[test]
    fn concurrent_writes_take_effect_in_either_order() {
        check("0( 1( 0)wa 1)wb 2( 2)ra 2( 2)s1").unwrap();
        check("0( 1( 0)wa 1)wb 2( 2)rb").unwrap();
        check("0( 1( 1)r 1( 1)ra 0)wa").unwrap();
    }

    #[test]
    fn wrong_histories_are_rejected() {
        let cases = [
            ("a lost write", "0( 0)wa 1( 1)r"),
            ("a stale read", "0( 0)wa 0( 0)wb 1( 1)ra"),
            ("a read from the future", "1( 1)ra 0( 0)wa"),
            ("a write that takes effect twice", "0( 1( 1)ra 1( 1)wb 1( 1)ra 0)wa"),
            ("two orders of the same writes", "0( 1( 0)wa 1)wb 2( 2)ra 2( 2)rb"),
            ("a size ahead of its value", "0( 1( 1)s1 1( 1)r 0)wa"),
        ];
        for (name, events) in cases {
            let error = check(events).expect_err(name).to_string();
            assert!(error.starts_with("the history of `key` is not linearizable"), "{name}");
        }
    }
}
