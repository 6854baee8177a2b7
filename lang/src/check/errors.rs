//! The errors and warnings of sort inference as data, and their conversion to diagnostics.

use crate::diag::{Code, Diagnostic};
use crate::near::near;
use crate::source::Span;

/// A reason why a module has no sorts.
#[derive(Clone, Debug, PartialEq, Eq)]
pub(crate) enum SortError {
    /// A tuple pattern ranges over values that are also used as sequences.
    Pattern { at: Span },
    /// Monomorphization exceeds the limit on copies of definitions.
    TooManyInstances { at: Span },
    /// A tuple has too many components.
    TooLarge { at: Span },
}

/// A likely mistake. The kind of a value is its outermost sort constructor, stored as a noun phrase: "a
/// number".
#[derive(Clone, Debug, PartialEq, Eq)]
pub(crate) enum SortWarning {
    /// The two sides of `=` or `\in` share no kind.
    Compared { left: String, right: String, at: Span },
    /// An operand is never of the kind that the operation needs.
    Misused { found: String, used: String, at: Span },
    /// A value can only be built from values of its own kind.
    Infinite { at: Span },
    /// None of the records of an expression has this field.
    UnknownField { field: String, fields: Vec<String>, at: Span },
}

impl From<SortError> for Diagnostic {
    fn from(error: SortError) -> Self {
        let (message, at, help) = match error {
            SortError::Pattern { at } => (
                "this pattern ranges over tuples that are mixed with sequences",
                at,
                "bind one name `t`, and write `t[1]`, `t[2]` for its components",
            ),
            SortError::TooManyInstances { at } => (
                "this definition is used at too many different sorts",
                at,
                "write a separate definition for each sort",
            ),
            SortError::TooLarge { at } => (
                "this tuple has more than 10,000 components",
                at,
                "use a function or a sequence, whose length is not limited",
            ),
        };
        Self::error(Code("unsupported-construct"), message, at, "sort inference stopped here").help(help)
    }
}

impl From<SortWarning> for Diagnostic {
    fn from(warning: SortWarning) -> Self {
        let diagnostic = match warning {
            SortWarning::Compared { left, right, at } => Self::error(
                Code("sort-mismatch"),
                format!("{left} is compared with {right}"),
                at,
                "TLA+ does not say whether these are equal",
            )
            .help("compare values of the same kind"),
            SortWarning::Misused { found, used, at } => Self::error(
                Code("sort-mismatch"),
                format!("{found} is used as {used}"),
                at,
                format!("this is {found}"),
            )
            .help(format!("write {used} here")),
            SortWarning::Infinite { at } => Self::error(
                Code("infinite-sort"),
                "this value is mixed with its own parts",
                at,
                "both a value and a part of one",
            )
            .help("use different names for a set or function and for its elements"),
            SortWarning::UnknownField { field, fields, at } => {
                let quoted: Vec<String> = fields.iter().map(|name| format!("`{name}`")).collect();
                let message = format!("this record has no field `{field}`");
                Self::error(Code("unknown-field"), message, at, "unknown field")
                    .note(format!("the fields are {}", quoted.join(", ")))
                    .help(match near(&field, &fields) {
                        Some(similar) => format!("did you mean `{similar}`?"),
                        None => "use an existing field, or add this field to the records".to_owned(),
                    })
            }
        };
        diagnostic.warning()
    }
}
