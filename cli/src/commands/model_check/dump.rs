//! Writes states as they are found, in TLC's formats: a list, a graph for Graphviz, or a module for each walk.

use std::io::{self, BufWriter, Write as _};
use std::path::Path;
use std::sync::atomic::{AtomicUsize, Ordering};
use std::sync::{Mutex, OnceLock, PoisonError};

use anyhow::{Context as _, Result};
use checker::{Arrival, Limit, Options, Report, Step, Trace};
use indexmap::IndexSet;
use project::files::{self, OutputFile, WriteMode, write_failure};

use super::SearchRequest;
use super::notation::{Notation, action_name};
use crate::args::DotStyle;

/// An open file. After an error, nothing more is written.
struct Dump<'a> {
    notation: Notation<'a>,
    styles: &'a [DotStyle],
    /// The actions that have a color.
    colored: IndexSet<String>,
    file: BufWriter<OutputFile<'static>>,
    n_states: u64,
    result: io::Result<()>,
}

/// Searches a model, and writes its states if the command line asks for that.
pub(super) fn check(
    notation: Notation<'_>,
    SearchRequest { args, options, .. }: SearchRequest<'_>,
) -> Result<Report> {
    if let Some(prefix) = &args.walk_files {
        return write_walks(notation, prefix, &options);
    }
    let Some(path) = args.dump.as_ref().or(args.dot.as_ref()) else {
        return Ok(checker::check(notation.model, &options));
    };
    let (failure, is_graph) = (|| write_failure(path), args.dot.is_some());
    let mut file = BufWriter::new(OutputFile::open(path, WriteMode::Stream).with_context(failure)?);
    let scheme =
        if args.dot_style.contains(&DotStyle::Colors) { "\nedge [colorscheme=\"paired12\"]" } else { "" };
    let result = if is_graph {
        writeln!(file, "digraph States {{\nnode [shape=box,style=rounded]{scheme}")
    } else {
        Ok(())
    };

    let dump = Mutex::new(Dump {
        notation,
        styles: &args.dot_style,
        colored: IndexSet::new(),
        file,
        n_states: 0,
        result,
    });
    let locked = || dump.lock().unwrap_or_else(PoisonError::into_inner);
    let observer = |arrival: Arrival<'_>| {
        let mut dump = locked();
        if dump.result.is_ok() {
            dump.result = if is_graph { dump.write_edge(&arrival) } else { dump.write_state(&arrival) };
        }
    };
    let stop = || (options.stop)().or(locked().result.is_err().then_some(Limit::Interrupted));
    let report =
        checker::check(notation.model, &Options { observer: Some(&observer), stop: &stop, ..options });

    let Dump { mut file, result, .. } = dump.into_inner().unwrap_or_else(PoisonError::into_inner);
    let end = if is_graph { "}\n" } else { "" };
    result
        .and_then(|()| file.write_all(end.as_bytes()))
        .and_then(|()| file.into_inner()?.finish())
        .with_context(failure)?;
    Ok(report)
}

/// Takes random walks, and writes each as a module `PREFIX_WORKER_NUMBER`, as if the workers had taken turns.
fn write_walks(notation: Notation<'_>, prefix: &Path, options: &Options<'_>) -> Result<Report> {
    let (n_walks, failure) = (AtomicUsize::new(0), OnceLock::new());
    let observer = |walk: &Trace| {
        let number = n_walks.fetch_add(1, Ordering::Relaxed);
        let mut name = prefix.as_os_str().to_owned();
        name.push(format!("_{}_{}", number % options.threads, number / options.threads));

        // As in TLC, the last step of a walk is checked, but not written.
        let steps = &walk.steps[..walk.steps.len().min(options.limits.depth)];
        if let Err(error) = files::write_source(name.as_ref(), walk_module(notation, name.as_ref(), steps)) {
            failure.get_or_init(|| error);
        }
    };

    let stop = || (options.stop)().or(failure.get().map(|_| Limit::Interrupted));
    let report =
        checker::check(notation.model, &Options { walk_observer: Some(&observer), stop: &stop, ..*options });
    failure.into_inner().map_or(Ok(report), Err)
}

fn walk_module(notation: Notation<'_>, name: &Path, steps: &[Step]) -> String {
    let mut lines = vec![format!("---------------- MODULE {} -----------------", name.display())];
    for (number, step) in (1..).zip(steps) {
        let action = match &notation.model.task().behavior {
            Some(behavior) if number == 1 => {
                let (name, span) = notation.model.body_of(&behavior.init);
                format!("<{name} {}>", notation.location(span))
            }
            _ => notation.action(&step.label),
        };
        lines.push(format!("\\* {action}\nSTATE_{number} == \n{}\n\n", notation.state(&step.state)));
    }
    format!("{}\n=================================================\n", lines.join("\n"))
}

impl Dump<'_> {
    fn write_state(&mut self, arrival: &Arrival<'_>) -> io::Result<()> {
        let Some(state) = &arrival.state else { return Ok(()) };
        self.n_states += 1;
        writeln!(self.file, "State {}:\n{}\n", self.n_states, self.notation.state(state))
    }

    fn write_edge(&mut self, Arrival { from, label, to, state }: &Arrival<'_>) -> io::Result<()> {
        let to = to.cast_signed();
        if let Some(((from, action), label)) = from.zip(label.as_ref()) {
            let text = if self.styles.contains(&DotStyle::Arguments) {
                self.notation.call(label)
            } else {
                action.to_owned()
            };
            write!(self.file, "{} -> {to} [label=\"{}\"", from.cast_signed(), escaped(&text))?;
            if self.styles.contains(&DotStyle::Colors) {
                let color = color(self.colored.insert_full(action_name(action).to_owned()).0);
                write!(self.file, ",color=\"{color}\",fontcolor=\"{color}\"")?;
            }
            writeln!(self.file, "];")?;
        }

        let Some(state) = state else { return Ok(()) };
        let style = if from.is_none() { ",style = filled" } else { "" };
        writeln!(self.file, "{to} [label=\"{}\"{style}];", escaped(&self.notation.state(state)))
    }
}

/// A color of the scheme `paired12`, which TLC uses from the second on.
fn color(position: usize) -> usize {
    (position + 1) % 12 + 1
}

pub(super) fn escaped(text: &str) -> String {
    text.replace('\\', "\\\\").replace('"', "\\\"").replace('\n', "\\n")
}
