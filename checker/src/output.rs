//! The one form in which values and traces are written as TLA+ or in Apalache's Informal Trace Format (ITF),
//! whether or not they have sorts.

use std::fmt;

use lang::sort::SortId;
use serde_json::{Value as Json, json};

use crate::stack::with_stack;

/// A value with its notation. Its parts are written in the given order.
#[derive(Clone, Debug, PartialEq, Eq, PartialOrd, Ord)]
pub enum OutputValue {
    /// `TRUE` or `FALSE`.
    Bool(bool),
    /// An integer.
    Int(i64),
    /// A string.
    Str(String),
    /// A model value, which is a string in ITF, and its sort if it has one.
    Model(String, Option<SortId>),
    /// TLA+ text for a value that ITF cannot represent, such as an infinite set.
    Symbolic(String),
    /// A finite set.
    Set(Vec<Self>),
    /// A function on `1..n`.
    Sequence(Vec<Self>),
    /// A tuple. Only its sort distinguishes it from a sequence.
    Tuple(Vec<Self>),
    /// A record.
    Record(Vec<(String, Self)>),
    /// Any other function with a finite domain.
    Function(Vec<(Self, Self)>),
}

impl OutputValue {
    /// The value in ITF.
    pub fn to_itf(&self) -> Json {
        let all = |items: &[Self]| items.iter().map(Self::to_itf).collect::<Json>();
        with_stack(|| match self {
            Self::Bool(truth) => json!(truth),
            Self::Int(number) => json!({ "#bigint": number.to_string() }),
            Self::Str(text) | Self::Model(text, _) => json!(text),
            Self::Symbolic(text) => json!({ "#unserializable": text }),
            Self::Set(items) => json!({ "#set": all(items) }),
            Self::Sequence(items) => all(items),
            Self::Tuple(items) => json!({ "#tup": all(items) }),
            Self::Record(fields) => fields.iter().map(|(name, value)| (name, value.to_itf())).collect(),
            Self::Function(pairs) => {
                let pairs = pairs.iter().map(|(key, value)| json!([key.to_itf(), value.to_itf()]));
                json!({ "#map": pairs.collect::<Json>() })
            }
        })
    }
}

impl fmt::Display for OutputValue {
    fn fmt(&self, out: &mut fmt::Formatter<'_>) -> fmt::Result {
        match self {
            Self::Bool(truth) => out.write_str(if *truth { "TRUE" } else { "FALSE" }),
            Self::Int(number) => write!(out, "{number}"),
            Self::Str(text) => out.write_str(&lang::print::quoted(text)),
            Self::Model(text, _) | Self::Symbolic(text) => out.write_str(text),
            Self::Set(items) => write!(out, "{{{}}}", joined(items, ", ", Self::to_string)),
            Self::Sequence(items) | Self::Tuple(items) => {
                write!(out, "<<{}>>", joined(items, ", ", Self::to_string))
            }
            Self::Record(fields) => {
                write!(out, "[{}]", joined(fields, ", ", |(name, value)| format!("{name} |-> {value}")))
            }
            Self::Function(pairs) => {
                write!(out, "({})", joined(pairs, " @@ ", |(key, value)| format!("{key} :> {value}")))
            }
        }
    }
}

fn joined<T>(items: &[T], separator: &str, show: impl Fn(&T) -> String) -> String {
    with_stack(|| items.iter().map(show).collect::<Vec<_>>().join(separator))
}

/// An action with its arguments and its other existential witnesses: `Vote(a = a1), m = 2`.
pub fn action_text<V>(
    action: &str,
    args: &[(String, V)],
    witnesses: &[(String, V)],
    output: impl Fn(&V) -> OutputValue,
) -> String {
    let list = |pairs: &[(String, V)]| joined(pairs, ", ", |(name, it)| format!("{name} = {}", output(it)));
    let call = if args.is_empty() { action.to_owned() } else { format!("{action}({})", list(args)) };
    if witnesses.is_empty() { call } else { format!("{call}, {}", list(witnesses)) }
}

/// A finite behavior.
#[derive(Clone, Debug)]
pub struct OutputTrace<'a> {
    /// The name of the module.
    pub module: &'a str,
    /// The constants with their values, if the trace lists them.
    pub constants: Option<Vec<(&'a str, OutputValue)>>,
    /// The names of the variables.
    pub variables: Vec<&'a str>,
    /// The values of the variables in each state.
    pub states: Vec<Vec<OutputValue>>,
    /// The action that leads to each state, as far as they are known.
    pub actions: Vec<String>,
}

impl OutputTrace<'_> {
    /// The trace in ITF. The constants are its `params`, with their values in the first state.
    pub fn to_itf(&self) -> Json {
        let state = |(index, values): (usize, &Vec<OutputValue>)| {
            let mut state = json!({ "#meta": { "index": index } });
            if let Some(action) = self.actions.get(index) {
                state["#meta"]["action"] = json!(action);
            }
            let params = self.constants.iter().flatten().filter(|_| index == 0).map(|it| (it.0, &it.1));
            for (name, value) in params.chain(self.variables.iter().copied().zip(values)) {
                state[name] = value.to_itf();
            }
            state
        };
        let mut itf = json!({
            "#meta": {
                "format": "ITF",
                "format-description": "https://apalache-mc.org/docs/adr/015adr-trace.html",
                "description": format!("a behavior of module {}, by paxprove", self.module),
            },
        });
        if let Some(constants) = &self.constants {
            itf["params"] = constants.iter().map(|(name, _)| *name).collect();
        }
        itf["vars"] = json!(self.variables);
        itf["states"] = self.states.iter().enumerate().map(state).collect();
        itf
    }
}
