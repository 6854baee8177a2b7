//! Sort errors as data, and their conversion to diagnostics.

use crate::diag::{Code, Diagnostic};
use crate::near::near;
use crate::source::Span;

/// An error of sort inference. Sorts are stored as text, as they were known when the error occurred.
#[derive(Clone, Debug, PartialEq, Eq)]
pub(crate) enum SortError {
    /// Two expressions have conflicting sorts.
    Mismatch { expected: String, found: String, at: Span, because: Span },
    /// A sort would contain itself.
    Infinite { sort: String, at: Span, because: Span },
    /// A field has several sorts, and the context does not select one.
    AmbiguousField { field: String, versions: Vec<(String, Span)>, at: Span },
    /// A record sort has no such field.
    UnknownField { field: String, fields: Vec<String>, at: Span },
    /// A field is read from an expression of unknown sort.
    UnknownRecord { field: String, at: Span },
    /// Monomorphization exceeds the limit on instances.
    TooManyInstances { at: Span },
    /// A tuple has too many components.
    TooLarge { at: Span },
}

impl SortError {
    /// Whether the error is due to missing information rather than to a conflict.
    pub(crate) fn is_underconstrained(&self) -> bool {
        match self {
            Self::AmbiguousField { .. } | Self::UnknownField { .. } | Self::UnknownRecord { .. } => true,
            Self::Mismatch { .. }
            | Self::Infinite { .. }
            | Self::TooManyInstances { .. }
            | Self::TooLarge { .. } => false,
        }
    }
}

impl From<SortError> for Diagnostic {
    fn from(error: SortError) -> Self {
        match error {
            SortError::Mismatch { expected, found, at, because } => {
                let error = Self::error(
                    Code("sort-mismatch"),
                    format!("expected sort `{expected}`, found `{found}`"),
                    at,
                    format!("of sort `{found}`"),
                )
                .help(format!("write an expression of sort `{expected}` here"));
                if because == at {
                    error
                } else {
                    error.because(because, format!("`{expected}` is expected because of this"))
                }
            }
            SortError::Infinite { sort, at, because } => {
                let error = Self::error(
                    Code("infinite-sort"),
                    format!("this expression needs a sort that contains itself: `{sort}`"),
                    at,
                    "no finite sort fits",
                )
                .help("use different names for a set or function and for its elements");
                if because == at { error } else { error.because(because, "its other use is here") }
            }
            SortError::AmbiguousField { field, versions, at } => {
                let names: Vec<String> = versions.iter().map(|(sort, _)| format!("`{sort}`")).collect();
                let error = Self::error(
                    Code("ambiguous-field"),
                    format!("the sort of field `{field}` is ambiguous: {}", names.join(" or ")),
                    at,
                    "ambiguous sort",
                );
                let error = versions.into_iter().fold(error, |error, (sort, span)| {
                    error.because(span, format!("here `{field}` is of sort `{sort}`"))
                });
                error.help(format!("compare `{field}` with an expression of the intended sort"))
            }
            SortError::UnknownField { field, fields, at } => Self::error(
                Code("unknown-field"),
                format!("this record has no field `{field}`"),
                at,
                "unknown field",
            )
            .note(format!("the fields are {}", fields.join(", ")))
            .help(match near(&field, &fields) {
                Some(similar) => format!("did you mean `{similar}`?"),
                None => "use an existing field, or add this field to the records".to_owned(),
            }),
            SortError::UnknownRecord { field, at } => Self::error(
                Code("unknown-field"),
                format!("cannot infer which record the field `{field}` belongs to"),
                at,
                "field of an unknown record",
            )
            .help("give the variable a domain, as in `x \\in S`"),
            SortError::TooManyInstances { at } => Self::error(
                Code("unsupported-construct"),
                "this definition is used at too many different sorts",
                at,
                "sort inference stopped here",
            )
            .help("write a separate definition for each sort"),
            SortError::TooLarge { at } => Self::error(
                Code("unsupported-construct"),
                "this tuple has more than 10,000 components",
                at,
                "sort inference stopped here",
            )
            .help("use a function or a sequence, whose length is not limited"),
        }
    }
}
