//! The run-time part of the module `TLC`: assertions, printing, registers, statistics and random choices.

use indexmap::IndexMap;

use super::Operand;
use super::primitives::elements;
use crate::heap::{Id, mix_pair};
use crate::machine::{Eval, Failure, Machine};
use crate::report::ErrorKind;
use crate::value::Value;

/// The number of bits of a [`hash`].
pub(crate) const HASH_BITS: u32 = 28;

/// A nonnegative number that depends on the values alone.
pub(super) fn hash(m: &Machine<'_>, values: &[Id]) -> Id {
    let hash = values.iter().fold(1, |hash, value| mix_pair(hash, m.heap.arena.fingerprint(*value)));
    Id::count((hash >> (u64::BITS - HASH_BITS)) as usize)
}

/// A number that depends on the current state and on the step of a random walk.
pub(super) fn state_salt(m: &Machine<'_>) -> Id {
    salt_of(m, &m.registers[..m.n_variables])
}

pub(crate) fn salt_of(m: &Machine<'_>, state: &[Id]) -> Id {
    Id::count((mix_pair(m.effects.walk, m.heap.state_fingerprint(state)) >> 36) as usize)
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

/// `Print(message, value)`, or `PrintT(message)`.
pub(super) fn print(m: &mut Machine<'_>, args: &[Id], is_text: bool) -> Id {
    if !m.effects.is_repeating {
        let mut texts: Vec<String> = args.iter().map(|arg| m.heap.export(*arg).to_string()).collect();
        if is_text {
            texts[0] = m.heap.text(args[0]).unwrap_or_default();
        }
        match &mut m.effects.held_lines {
            Some(lines) => lines.push(texts.join("  ")),
            None => (m.print)(&texts.join("  ")),
        }
    }
    args.get(1).copied().unwrap_or(Id::TRUE)
}

/// Whether an expression is undefined. A construct that is not supported remains an error.
pub(super) fn fails(m: &mut Machine<'_>, operand: &Operand) -> Eval<bool> {
    let mark = m.heap.stack.len();
    match operand.value(m).map_err(|_| m.take_failure()) {
        Ok(_) => Ok(false),
        Err(Failure::Error { kind, .. }) if kind != ErrorKind::Unsupported => {
            m.heap.stack.truncate(mark);
            Ok(true)
        }
        Err(failure) => Err(m.abort(failure)),
    }
}

pub(super) fn set(m: &mut Machine<'_>, [key, value]: [Id; 2]) -> Eval<Id> {
    match m.heap.text(key).as_deref() {
        Some("exit") => m.effects.wants_exit |= m.bool(value)?,
        Some("pause") => {}
        _ => m.effects.registers.set(key, value),
    }
    Ok(Id::TRUE)
}

/// `TLCGet(key)`. `given` are the fields of the configuration that the caller has set.
pub(super) fn get(
    m: &mut Machine<'_>,
    key: Id,
    default: Option<Id>,
    given: &[(&'static str, Value)],
) -> Eval<Id> {
    let (counters, name) = (m.effects.counters, m.heap.text(key));
    if name.is_none()
        && let Some(value) = m.effects.registers.get(key)
    {
        return Ok(value);
    }
    let statistics = [
        ("level", counters.level as i64),
        ("diameter", counters.diameter as i64),
        ("distinct", counters.distinct as i64),
        ("generated", counters.generated.cast_signed()),
        ("queue", counters.queue as i64),
        ("initial", counters.initial as i64),
        ("traces", counters.walks.cast_signed()),
        ("worker", m.effects.worker as i64),
        ("duration", m.effects.started.map_or(0, |started| started.elapsed().as_secs().cast_signed())),
    ];
    let statistics = statistics.map(|(name, number)| (name, Value::Int(number)));
    let value = match name.as_deref() {
        Some("stats") => Some(Value::record(statistics.into_iter().skip(1))),
        Some("config") => {
            let usual = [
                ("mode", Value::Str("bfs".to_owned())),
                ("worker", Value::Int(1)),
                ("deadlock", Value::Bool(true)),
                ("fingerprint", Value::Str("0".to_owned())),
            ];
            // Of two fields with the same name, the first counts.
            Some(Value::record(given.iter().cloned().chain(usual)))
        }
        Some("spec") => m.effects.description.clone(),
        Some("revision") => Some(revision()),
        Some(all @ ("all" | "all:named")) => Some(all_registers(m, all != "all")),
        // TLC needs this Java property for `\cdot`, so modules that use the operator assume it.
        Some("-Dtlc2.tool.impl.Tool.cdot") => Some(Value::Str("true".to_owned())),
        name => statistics.into_iter().find(|(known, _)| Some(*known) == name).map(|found| found.1),
    };
    value.map(|value| m.heap.import(&value)).or(m.effects.registers.get(key)).or(default).ok_or_else(|| {
        let (kind, problem) = if name.is_some() {
            (ErrorKind::Unsupported, "is not supported")
        } else {
            (ErrorKind::Undefined, "was not set")
        };
        let message = format!("`TLCGet({})` {problem}", m.show(key));
        m.abort(Failure::Error { kind, message, span: None })
    })
}

/// For each register with a name, or with a number, its values in the threads that have set it.
fn all_registers(m: &Machine<'_>, are_named: bool) -> Value {
    let own = m.effects.registers.export(&m.heap);
    let mut values: IndexMap<&Value, Vec<Value>> = IndexMap::new();
    for (key, value) in own.iter().chain(m.effects.other_registers.iter().flatten()) {
        if matches!(key, Value::Str(_)) == are_named {
            values.entry(key).or_default().push(value.clone());
        }
    }
    Value::Function(values.into_iter().map(|(key, it)| (key.clone(), Value::sequence(it))).collect())
}

/// The revision of TLC that the model checker follows. Modules assume one that is recent enough for them.
fn revision() -> Value {
    let text = |text: &str| Value::Str(text.to_owned());
    Value::record([
        ("tag", text("development")),
        ("count", Value::Int(0)),
        ("timestamp", Value::Int(1_777_481_289)),
        ("date", text("2026-04-29T16:48:09.0Z")),
        ("calver", text("2026.04.29.164809")),
    ])
}
