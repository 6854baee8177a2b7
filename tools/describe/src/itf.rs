//! Writes traces in Apalache's Informal Trace Format (ITF), which trace viewers read:
//! <https://apalache-mc.org/docs/adr/015adr-trace.html>.
//!
//! Integers are `#bigint`, sets `#set`, functions `#map`, tuples `#tup`, sequences lists, records objects,
//! and model values strings. A function whose domain is `1..n` is a sequence.

use eval::show::{Names, OutputTrace};
use eval::value::{State, Value};
use lang::typed::Module;
use serde_json::Value as Json;

/// Encodes a trace from its states and the label of the action that leads to each.
pub fn trace(module: &Module, names: &Names<'_>, states: &[State], labels: &[String]) -> Json {
    let trace = OutputTrace {
        module: &module.name,
        constants: None,
        variables: module.variables.iter().map(|variable| variable.name.as_str()).collect(),
        states: states.iter().map(|state| state.iter().map(|it| names.output(it)).collect()).collect(),
        actions: labels.to_vec(),
    };
    trace.to_itf()
}

/// Encodes a value.
pub fn value(names: &Names<'_>, value: &Value) -> Json {
    names.output(value).to_itf()
}
