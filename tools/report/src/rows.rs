//! The row of each theorem or property in the text report: whether it is proved and for what, holds in the model, is
//! false for other constants, is violated, or is open.

use std::fmt::Write as _;

use indexmap::IndexMap;
use verdict::Verdict;
use verdict::exit::ExitStatus;
use verdict::model::{Model, ModelEnd};
use verdict::theorem::{Theorem, TheoremStatus};
use verdict::wording::{counted, listed, listed_up_to};

/// The most rows that a short report keeps apart. More would push the obstacle and the next step off the screen.
const MAX_ROWS: usize = 10;
/// The most names in a shared row of the module's own theorems. The configured properties are all named.
const MAX_THEOREM_NAMES: usize = 3;

/// Writes the row of a theorem.
pub(crate) fn write(out: &mut String, verdict: &Verdict, theorem: &Theorem) {
    let _ = write!(out, "{}: {}", theorem.name, verdict.label_of(theorem));

    // To the author of a TLC model, the size of a failed proof says nothing.
    if theorem.status == TheoremStatus::Proved || (verdict.model.is_none() && !theorem.needed.is_empty()) {
        let method = theorem.method.as_ref().map_or_default(|name| format!(", {name}"));
        let _ = write!(out, " ({}{method})", counted(theorem.needed.len(), "obligation"));
    }
    let _ = writeln!(out, "{}", qualifications(verdict, theorem));
}

/// Writes the rows of a short report. If there are many, the theorems with the same result share one.
pub(crate) fn write_short(out: &mut String, verdict: &Verdict) {
    let mut theorems = verdict.own_theorems();
    theorems.retain(|theorem| theorem.status != TheoremStatus::NotSelected);
    if theorems.len() <= MAX_ROWS {
        for theorem in theorems {
            write(out, verdict, theorem);
        }
        return;
    }

    let mut properties = IndexMap::new();
    let mut others = IndexMap::new();
    for theorem in theorems {
        let rows: &mut IndexMap<String, Vec<String>> =
            if theorem.is_configured { &mut properties } else { &mut others };
        let result = format!("{}{}", verdict.label_of(theorem), qualifications(verdict, theorem));
        rows.entry(result).or_default().push(theorem.name.clone());
    }
    for (result, names) in properties {
        let _ = writeln!(out, "{}: {result}", listed(&names));
    }
    for (result, names) in others {
        let _ = writeln!(out, "{}: {result}", listed_up_to(&names, MAX_THEOREM_NAMES));
    }
}

/// The end of a row: the scope of a proof if the last line does not give it, or else the result of the model check.
fn qualifications(verdict: &Verdict, theorem: &Theorem) -> String {
    if theorem.status != TheoremStatus::Proved {
        return theorem.in_model.map_or_default(|result| format!("; {result}"));
    }
    let needs_scope = verdict.model.is_some() && verdict.status() != ExitStatus::Proved;
    theorem
        .scope
        .as_ref()
        .filter(|_| needs_scope)
        .map_or_default(|scope| format!(", {}", scope.partial_text()))
}

/// The rows of a run that has ended with its model check.
pub(crate) fn of_model_check(model: &Model) -> String {
    let otherwise = if model.end == ModelEnd::Complete { "not proved; holds in the model" } else { "open" };
    let mut out = String::new();
    for (name, is_violated) in &model.properties {
        let _ = writeln!(out, "{name}: {}", if *is_violated { "violated" } else { otherwise });
    }
    out
}
