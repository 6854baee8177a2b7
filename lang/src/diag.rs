//! Diagnostics as plain data. Each stage converts its own errors; other crates render them.

use crate::source::Span;

/// The severity of a diagnostic.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord, Hash)]
pub enum Severity {
    /// The run cannot proceed to proving.
    Error,
    /// The run continues, but something deserves attention.
    Warning,
    /// For information.
    Note,
}

/// The name of a problem, kebab-case; each has a page `docs/errors/<code>.md`.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord, Hash)]
pub struct Code(pub &'static str);

/// A span with a message, which may be empty.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Label {
    /// The labeled span.
    pub span: Span,
    /// The text shown at the span.
    pub message: String,
}

/// One message to the user.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Diagnostic {
    /// Error, warning or note.
    pub severity: Severity,
    /// The diagnostic code.
    pub code: Code,
    /// The headline: self-contained, lower case, without a full stop, with the user's names in backticks.
    pub message: String,
    /// The smallest span that is at fault.
    pub primary: Label,
    /// Other spans that explain the problem.
    pub secondary: Vec<Label>,
    /// Additional information.
    pub notes: Vec<String>,
    /// One suggested fix.
    pub help: Option<String>,
}

impl Diagnostic {
    /// An error without secondary labels, notes or help.
    pub fn error(code: Code, message: impl Into<String>, span: Span, label: impl Into<String>) -> Self {
        Self {
            severity: Severity::Error,
            code,
            message: message.into(),
            primary: Label { span, message: label.into() },
            secondary: Vec::new(),
            notes: Vec::new(),
            help: None,
        }
    }
    /// Downgrades this diagnostic to a warning.
    #[must_use]
    pub fn warning(mut self) -> Self {
        self.severity = Severity::Warning;
        self
    }
    /// Adds a secondary label that explains the problem.
    #[must_use]
    pub fn because(mut self, span: Span, message: impl Into<String>) -> Self {
        self.secondary.push(Label { span, message: message.into() });
        self
    }
    /// Adds a note.
    #[must_use]
    pub fn note(mut self, note: impl Into<String>) -> Self {
        self.notes.push(note.into());
        self
    }
    /// Sets the suggested fix.
    #[must_use]
    pub fn help(mut self, help: impl Into<String>) -> Self {
        self.help = Some(help.into());
        self
    }
    /// The key that orders diagnostics for display: file, position, severity, code.
    pub fn sort_key(&self) -> (Span, Severity, Code) {
        (self.primary.span, self.severity, self.code)
    }
}

/// The result of a stage: always a value, together with its diagnostics.
#[derive(Clone, Debug)]
pub struct Checked<T> {
    /// The result, complete only if there is no error among the diagnostics.
    pub value: T,
    /// The diagnostics that the stage reported.
    pub diagnostics: Vec<Diagnostic>,
}

impl<T> Checked<T> {
    /// Whether an error was found.
    pub fn has_errors(&self) -> bool {
        self.diagnostics.iter().any(|diagnostic| diagnostic.severity == Severity::Error)
    }
}
