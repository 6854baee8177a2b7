//! The run-time part of the module `TLC`: assertions, printing, registers, statistics and random choices.

use super::primitives::elements;
use crate::heap::{Id, mix_pair};
use crate::machine::{Eval, Failure, Machine};
use crate::report::ErrorKind;
use crate::value::Value;

/// `Print` keeps this many lines for each thread.
const MAX_PRINTED: usize = 10_000;

/// A nonnegative number that depends on the values alone.
pub(super) fn hash(m: &Machine<'_>, values: &[Id]) -> Id {
    let hash = values.iter().fold(1, |hash, value| mix_pair(hash, m.heap.arena.fingerprint(*value)));
    Id::count((hash >> 36) as usize)
}

/// A number that depends on the current state and on the step of a random walk.
pub(super) fn state_salt(m: &Machine<'_>) -> Id {
    Id::count(
        (mix_pair(m.effects.walk, m.heap.state_fingerprint(&m.registers[..m.n_variables])) >> 36) as usize,
    )
}

/// `count` elements of a set, by a partial Fisher-Yates shuffle.
pub(super) fn random_subset(m: &mut Machine<'_>, [count, set, random]: [Id; 3]) -> Eval<Id> {
    let mut items = elements(m, set)?;
    let Ok(count) = usize::try_from(m.int(count)?) else { return Err(m.expected("a natural number", count)) };
    let count = count.min(items.len());
    for position in 0..count {
        let offset = mix_pair(random.0.into(), position as u64) % (items.len() - position) as u64;
        items.swap(position, position + offset as usize);
    }
    Ok(m.heap.set_of(items.into_iter().take(count)))
}

pub(super) fn fail_assertion(m: &mut Machine<'_>, [message]: [Id; 1]) -> Eval<Id> {
    let message = m.heap.text(message).unwrap_or_else(|| m.heap.export(message).to_string());
    Err(m.abort(Failure::Error { kind: ErrorKind::Assertion, message, span: None }))
}

pub(super) fn print(m: &mut Machine<'_>, message: Id, value: Id) -> Id {
    if m.effects.printed.len() < MAX_PRINTED {
        m.effects.printed.push(m.heap.export(message).to_string());
    }
    value
}

pub(super) fn set(m: &mut Machine<'_>, [key, value]: [Id; 2]) -> Eval<Id> {
    match m.heap.text(key).as_deref() {
        Some("exit") => m.effects.wants_exit |= m.bool(value)?,
        Some("pause") => {}
        _ => drop(m.effects.registers.insert(m.heap.export(key), m.heap.export(value))),
    }
    Ok(Id::TRUE)
}

pub(super) fn get(m: &mut Machine<'_>, key: Id, default: Option<Id>, is_simulation: bool) -> Eval<Id> {
    let (counters, name) = (m.effects.counters, m.heap.text(key));
    if name.as_deref() == Some("level") {
        return Ok(Id::count(counters.level));
    }
    let statistics = [
        ("diameter", counters.diameter as i64),
        ("distinct", counters.distinct as i64),
        ("generated", counters.generated.cast_signed()),
        ("queue", counters.queue as i64),
        ("duration", m.effects.started.map_or(0, |started| started.elapsed().as_secs().cast_signed())),
    ];
    let statistics = statistics.map(|(name, number)| (name, Value::Int(number)));
    let value = match name.as_deref() {
        Some("stats") => Some(Value::record(statistics)),
        Some("config") => {
            let mode = Value::Str(if is_simulation { "simulate" } else { "bfs" }.to_owned());
            Some(Value::record([("mode", mode), ("worker", Value::Int(1))]))
        }
        // TLC needs this Java property for `\cdot`, so modules that use the operator assume it.
        Some("-Dtlc2.tool.impl.Tool.cdot") => Some(Value::Str("true".to_owned())),
        name => {
            let statistic = statistics.into_iter().find(|(known, _)| Some(*known) == name);
            statistic.map(|found| found.1).or_else(|| m.effects.registers.get(&m.heap.export(key)).cloned())
        }
    };
    value.map(|value| m.heap.import(&value)).or(default).ok_or_else(|| {
        let (kind, problem) = if name.is_some() {
            (ErrorKind::Unsupported, "is not supported")
        } else {
            (ErrorKind::Undefined, "was not set")
        };
        let message = format!("`TLCGet({})` {problem}", m.show(key));
        m.abort(Failure::Error { kind, message, span: None })
    })
}
