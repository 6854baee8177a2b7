//! Reads the whole states of a saved trace, for a caller that validates nothing.

use checker::{Program, Value};
use serde_json::Value as Json;

use crate::decode::Decoder;
use crate::document::Document;
use crate::entry::Problem;

/// The values of the variables in each state of a trace in ITF, or in the JSON of TLC.
pub fn read_states(bytes: &[u8], program: &Program) -> Result<Vec<Vec<Value>>, Problem> {
    let text = lang::decode::data(bytes).map_err(|error| error.to_string())?.into_bytes();
    serde_json::from_slice::<serde::de::IgnoredAny>(&text)
        .map_err(|error| format!("it is not JSON: {error}"))?;
    let mut document = Document::new(text, usize::MAX).ok_or("it is neither an ITF trace nor one of TLC")?;

    let mut states = Vec::new();
    while let Some(text) = document.next_text() {
        let number = states.len();
        let in_state =
            |problem: Problem| Problem { message: format!("state {number}: {}", problem.message), ..problem };
        let state: Json = serde_json::from_slice(text).map_err(|error| in_state(error.to_string().into()))?;
        let mut values = document.variables(state).map_err(in_state)?;

        let mut decoder = Decoder::new(program, None);
        let decode = |(register, name): (usize, &std::sync::Arc<str>)| {
            let json = values.remove(&**name).ok_or_else(|| format!("the variable `{name}` has no value"))?;
            decoder.value(json, &program.shape_of_register(register))
        };
        let names = &program.register_names[..program.n_variables];
        states.push(names.iter().enumerate().map(decode).collect::<Result<_, _>>().map_err(in_state)?);
    }
    if states.is_empty() { Err("the trace has no state".into()) } else { Ok(states) }
}
