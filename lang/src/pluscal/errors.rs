//! The codes of the diagnostics about an algorithm, and the errors that several passes report.

use crate::ast::Name;
use crate::diag::{Code, Diagnostic};
use crate::source::Span;

pub(super) const ASSIGNMENT: Code = Code("pluscal-assignment");
pub(super) const CALL: Code = Code("pluscal-call");
pub(super) const LABEL: Code = Code("pluscal-label");
pub(super) const NAME: Code = Code("pluscal-name");
pub(super) const OPTION: Code = Code("pluscal-option");
pub(super) const SYNTAX: Code = Code("pluscal-syntax");
pub(super) const CHECKSUM: Code = Code("checksum-mismatch");
pub(super) const STALE: Code = Code("stale-translation");

/// The result of a pass that stops at its first error.
pub(super) type Fallible<T> = Result<T, Box<Diagnostic>>;

/// A call of a macro or a procedure with the wrong number of arguments.
pub(super) fn wrong_arity(callee: &Name, n_parameters: usize, n_arguments: usize, at: Span) -> Diagnostic {
    let plural = if n_parameters == 1 { "" } else { "s" };
    let message = format!("`{}` takes {n_parameters} argument{plural}, not {n_arguments}", callee.text);
    Diagnostic::error(CALL, message, at, "called here")
        .because(callee.span, "defined here")
        .help("pass one argument for each parameter")
}

/// A second declaration of a name; `what` is a noun such as `variable`.
pub(super) fn duplicate(what: &str, second: &Name, first: Span) -> Diagnostic {
    let message = format!("the {what} `{}` is declared twice", second.text);
    Diagnostic::error(NAME, message, second.span, "declared again here")
        .because(first, "first declared here")
        .help("rename one of them")
}

/// An algorithm that exceeds a limit on its size.
pub(super) fn too_large(message: &str, at: Span) -> Box<Diagnostic> {
    Diagnostic::error(SYNTAX, message, at, "the limit is reached here")
        .help("move a part into a procedure, or into an operator of the `define` section")
        .into()
}

/// Suggests the most similar of some names, or else gives `otherwise`.
pub(super) fn suggest<'a>(
    name: &str,
    candidates: impl IntoIterator<Item = &'a String>,
    otherwise: &str,
) -> String {
    crate::near::near(name, candidates).map_or(otherwise.to_owned(), |near| format!("did you mean `{near}`?"))
}
