//! The syntax tree of a PlusCal algorithm, with macros expanded.
//!
//! Invariant: the parser bounds its depth and size, so that passes may recurse.

use super::expr::Expr;
use crate::ast::Name;
use crate::source::Span;

#[derive(Clone)]
pub(super) struct Algorithm {
    pub(super) name: Name,
    pub(super) variables: Vec<Declaration>,
    /// The body of `define`.
    pub(super) definitions: Expr,
    pub(super) procedures: Vec<Routine>,
    /// The processes; a uniprocess algorithm has one, without a name or a header.
    pub(super) processes: Vec<Routine>,
    /// Whether the body of a uniprocess algorithm is marked `fair`, which only version 1.5 allows.
    pub(super) has_fair_body: bool,
    /// Whether a `goto` is written anywhere, even in a macro that is never called.
    pub(super) has_goto: bool,
    /// The same for a `goto Done` that does not follow a `call`.
    pub(super) has_goto_done: bool,
    /// From the name to the last token.
    pub(super) span: Span,
}

impl Algorithm {
    pub(super) fn is_uniprocess(&self) -> bool {
        self.processes.iter().all(|process| process.header.is_none())
    }

    /// The procedures, then the processes.
    pub(super) fn routines(&self) -> impl Iterator<Item = &Routine> {
        self.procedures.iter().chain(&self.processes)
    }

    pub(super) fn procedure(&self, name: &str) -> Option<&Routine> {
        self.procedures.iter().find(|procedure| procedure.name.text == name)
    }

    /// Whether some variable or parameter is declared without an initial value.
    pub(super) fn has_default_value(&self) -> bool {
        let locals = self.routines().flat_map(Routine::locals);
        self.variables.iter().chain(locals).any(|declaration| declaration.value.span.is_none())
    }
}

/// A process or a procedure.
#[derive(Clone)]
pub(super) struct Routine {
    pub(super) name: Name,
    pub(super) header: Option<ProcessHeader>,
    pub(super) parameters: Vec<Declaration>,
    pub(super) variables: Vec<Declaration>,
    pub(super) body: Vec<Statement>,
    pub(super) marks: FairnessMarks,
}

impl Routine {
    /// The variables and parameters, in the order of a stack frame.
    pub(super) fn locals(&self) -> impl Iterator<Item = &Declaration> {
        self.variables.iter().chain(&self.parameters)
    }
}

/// The parts of a body that its fairness condition depends on.
#[derive(Clone, Default)]
pub(super) struct FairnessMarks {
    /// The labels written `l:-`.
    pub(super) minus_labels: Vec<String>,
    /// The labels written `l:+`.
    pub(super) plus_labels: Vec<String>,
    /// The procedures called outside macros, in order of first call.
    pub(super) callees: Vec<String>,
}

#[derive(Clone)]
pub(super) struct ProcessHeader {
    /// `wf` or `sf`, if the process is marked `fair` or `fair+`.
    pub(super) fairness: Option<&'static str>,
    pub(super) is_set: bool,
    pub(super) id: Expr,
    /// From `fair` or `process` to the end of the identifier.
    pub(super) span: Span,
}

/// `name = value`, or `name \in value` if `is_set`.
#[derive(Clone)]
pub(super) struct Declaration {
    pub(super) name: Name,
    pub(super) is_set: bool,
    pub(super) value: Expr,
}

impl Declaration {
    pub(super) fn span(&self) -> Span {
        self.name.span.to(self.value.span.unwrap_or(self.name.span))
    }
}

/// A statement. Expressions and nested statements are stored uniformly, since most passes only traverse them.
#[derive(Clone)]
pub(super) struct Statement {
    pub(super) label: Option<Name>,
    pub(super) kind: Kind,
    /// The condition, the operand or the arguments; for an assignment, the subscript and value of each
    /// variable.
    pub(super) operands: Vec<Expr>,
    /// The branches of `if` (always two) and `either`, or the body of `while` and `with`.
    pub(super) bodies: Vec<Vec<Self>>,
    /// The statement without its label and its bodies.
    pub(super) span: Span,
    /// For a statement of a macro, the call in a process or a procedure that produced it.
    pub(super) macro_call: Option<Span>,
}

#[derive(Clone, PartialEq, Eq)]
pub(super) enum Kind {
    /// A simultaneous assignment to these variables.
    Assign(Vec<Name>),
    If,
    Either,
    /// An `if` with a label inside; only the checksum distinguishes it from [`Kind::If`].
    LabeledIf,
    /// An `either` with a label inside.
    LabeledEither,
    While,
    With {
        variable: Name,
        is_set: bool,
    },
    Await,
    Print,
    Assert,
    Skip,
    Goto(Name),
    Return,
    Call(Name, AfterCall),
}

/// Where a called procedure returns to.
#[derive(Clone, PartialEq, Eq)]
pub(super) enum AfterCall {
    Next,
    Goto(Name),
    /// A tail call.
    Return,
}

impl Statement {
    pub(super) fn new(kind: Kind, operands: Vec<Expr>, span: Span) -> Self {
        Self { label: None, kind, operands, bodies: Vec::new(), span, macro_call: None }
    }

    /// The place of the statement in its process or procedure.
    pub(super) fn site(&self) -> Span {
        self.macro_call.unwrap_or(self.span)
    }

    /// The variable, subscript and value of each part of an assignment.
    pub(super) fn assignments(&self) -> impl Iterator<Item = (&Name, &Expr, &Expr)> {
        let variables = if let Kind::Assign(variables) = &self.kind { variables.as_slice() } else { &[] };
        variables.iter().zip(self.operands.chunks(2)).map(|(name, pair)| (name, &pair[0], &pair[1]))
    }

    /// Whether this is `while TRUE`. The statements from there to the next label are not translated.
    pub(super) fn is_infinite_loop(&self) -> bool {
        self.kind == Kind::While
            && matches!(self.operands[0].texts()[..], ["TRUE"] | ["(", "TRUE", ")"])
            && !self.operands[0].is_multiline()
    }

    pub(super) fn has_inner_label(&self) -> bool {
        self.bodies.iter().flatten().any(|inner| inner.label.is_some() || inner.has_inner_label())
    }
}

/// The statements and those nested in them, in source order.
pub(super) fn descendants(statements: &[Statement]) -> Vec<&Statement> {
    let mut found = Vec::new();
    let mut pending: Vec<&Statement> = statements.iter().rev().collect();
    while let Some(statement) = pending.pop() {
        found.push(statement);
        pending.extend(statement.bodies.iter().flatten().rev());
    }
    found
}

/// The labels of statements and of those nested in them, in source order.
pub(super) fn labels(statements: &[Statement]) -> impl Iterator<Item = &Name> {
    descendants(statements).into_iter().filter_map(|statement| statement.label.as_ref())
}

/// The label of the first statement, or else `default`.
pub(super) fn first_label<'a>(statements: &'a [Statement], default: &'a str) -> &'a str {
    statements.first().and_then(|first| first.label.as_ref()).map_or(default, |label| &label.text)
}

/// The number of statements before the first labeled one.
pub(super) fn n_unlabeled(statements: &[Statement]) -> usize {
    statements.iter().take_while(|statement| statement.label.is_none()).count()
}

/// Applies `visit` to statements and to those nested in them.
pub(super) fn visit_mut(statements: &mut [Statement], visit: &mut impl FnMut(&mut Statement)) {
    for statement in statements {
        visit(statement);
        for body in &mut statement.bodies {
            visit_mut(body, visit);
        }
    }
}
