//! Writes the states of a search to a file as they are found, in TLC's formats: a list, or a graph for Graphviz.

use std::io::{self, BufWriter, Write as _};
use std::sync::{Mutex, PoisonError};

use anyhow::{Context as _, Result};
use checker::{Arrival, Limit, Model, Options, Report, Value};
use engine::files::{OutputFile, WriteMode, write_failure};

use super::SearchRequest;

/// An open file. After an error, nothing more is written.
struct Dump {
    file: BufWriter<OutputFile<'static>>,
    n_states: u64,
    result: io::Result<()>,
}

/// Searches a model, and writes its states if the command line asks for that.
pub(super) fn check(model: &Model, SearchRequest { args, options, .. }: SearchRequest<'_>) -> Result<Report> {
    let Some(path) = args.dump.as_ref().or(args.dot.as_ref()) else {
        return Ok(checker::check(model, &options));
    };
    let (failure, is_graph) = (|| write_failure(path), args.dot.is_some());
    let mut file = BufWriter::new(OutputFile::open(path, WriteMode::Stream).with_context(failure)?);
    let result =
        if is_graph { writeln!(file, "digraph States {{\nnode [shape=box,style=rounded]") } else { Ok(()) };

    let dump = Mutex::new(Dump { file, n_states: 0, result });
    let locked = || dump.lock().unwrap_or_else(PoisonError::into_inner);
    let observer = |arrival: Arrival<'_>| {
        let mut dump = locked();
        if dump.result.is_ok() {
            dump.result =
                if is_graph { dump.write_edge(model, &arrival) } else { dump.write_state(model, &arrival) };
        }
    };
    let stop = || (options.stop)().or(locked().result.is_err().then_some(Limit::Interrupted));
    let report = checker::check(model, &Options { observer: Some(&observer), stop: &stop, ..options });

    let Dump { mut file, result, .. } = dump.into_inner().unwrap_or_else(PoisonError::into_inner);
    let end = if is_graph { "}\n" } else { "" };
    result
        .and_then(|()| file.write_all(end.as_bytes()))
        .and_then(|()| file.into_inner()?.finish())
        .with_context(failure)?;
    Ok(report)
}

impl Dump {
    fn write_state(&mut self, model: &Model, arrival: &Arrival<'_>) -> io::Result<()> {
        let Some(state) = &arrival.state else { return Ok(()) };
        self.n_states += 1;
        writeln!(
            self.file,
            "State {}:\n{}\n",
            self.n_states,
            conjunction(model.variables().zip(state), state.len())
        )
    }

    fn write_edge(&mut self, model: &Model, Arrival { from, to, state }: &Arrival<'_>) -> io::Result<()> {
        let to = to.cast_signed();
        if let Some((from, action)) = from {
            writeln!(self.file, "{} -> {to} [label=\"{action}\"];", from.cast_signed())?;
        }
        let Some(state) = state else { return Ok(()) };

        let text = conjunction(model.variables().zip(state), state.len());
        let label = text.replace('\\', "\\\\").replace('"', "\\\"").replace('\n', "\\n");
        writeln!(
            self.file,
            "{to} [label=\"{label}\"{}];",
            if from.is_none() { ",style = filled" } else { "" }
        )
    }
}

/// Some of the `n_all` variables of a state, as TLC writes them.
pub(super) fn conjunction<'v>(fields: impl Iterator<Item = (&'v str, &'v Value)>, n_all: usize) -> String {
    let bullet = if n_all > 1 { "/\\ " } else { "" };
    fields.map(|(name, value)| format!("{bullet}{name} = {value}")).collect::<Vec<_>>().join("\n")
}
