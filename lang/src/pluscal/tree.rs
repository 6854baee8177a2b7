//! The syntax tree of a PlusCal algorithm, with macros expanded.
//!
//! Invariant: the parser bounds its depth and size, so that passes may recurse.

use super::expr::Expr;

pub(super) struct Algorithm {
    pub(super) name: String,
    pub(super) variables: Vec<Declaration>,
    /// The body of `define`.
    pub(super) definitions: Expr,
    pub(super) procedures: Vec<Routine>,
    /// The processes; a uniprocess algorithm has one, without a name or a header.
    pub(super) processes: Vec<Routine>,
    /// The byte offset of the last token.
    pub(super) end: usize,
}

impl Algorithm {
    pub(super) fn is_uniprocess(&self) -> bool {
        self.processes.iter().all(|process| process.header.is_none())
    }
}

/// A process or a procedure.
#[derive(Clone, Default)]
pub(super) struct Routine {
    pub(super) name: String,
    pub(super) header: Option<ProcessHeader>,
    pub(super) parameters: Vec<Declaration>,
    pub(super) variables: Vec<Declaration>,
    pub(super) body: Vec<Statement>,
    /// The labels written `l:-`.
    pub(super) minus_labels: Vec<String>,
    /// The labels written `l:+`.
    pub(super) plus_labels: Vec<String>,
    /// The procedures called outside macros, in order of first call.
    pub(super) callees: Vec<String>,
}

impl Routine {
    /// The variables and parameters, in the order of a stack frame.
    pub(super) fn locals(&self) -> impl Iterator<Item = &str> {
        self.variables.iter().chain(&self.parameters).map(|local| local.name.as_str())
    }
}

#[derive(Clone)]
pub(super) struct ProcessHeader {
    /// `wf` or `sf`, if the process is marked `fair` or `fair+`.
    pub(super) fairness: Option<&'static str>,
    pub(super) is_set: bool,
    pub(super) id: Expr,
}

/// `name = value`, or `name \in value` if `is_set`.
#[derive(Clone)]
pub(super) struct Declaration {
    pub(super) name: String,
    pub(super) is_set: bool,
    pub(super) value: Expr,
}

/// A statement. Expressions and nested statements are stored uniformly, since most passes only traverse them.
#[derive(Clone)]
pub(super) struct Statement {
    pub(super) label: Option<String>,
    pub(super) kind: Kind,
    /// The condition, the operand or the arguments; for an assignment, the subscript and value of each
    /// variable.
    pub(super) operands: Vec<Expr>,
    /// The branches of `if` (always two) and `either`, or the body of `while` and `with`.
    pub(super) bodies: Vec<Vec<Statement>>,
}

#[derive(Clone, PartialEq, Eq)]
pub(super) enum Kind {
    /// A simultaneous assignment to these variables.
    Assign(Vec<String>),
    If,
    Either,
    /// An `if` with a label inside; only lowering distinguishes it from [`Kind::If`].
    LabeledIf,
    /// An `either` with a label inside.
    LabeledEither,
    While,
    With {
        variable: String,
        is_set: bool,
    },
    Await,
    Print,
    Assert,
    Skip,
    Goto(String),
    Return,
    Call(String, AfterCall),
}

/// Where a called procedure returns to.
#[derive(Clone, PartialEq, Eq)]
pub(super) enum AfterCall {
    Next,
    Goto(String),
    /// A tail call.
    Return,
}

impl Statement {
    pub(super) fn new(kind: Kind, operands: Vec<Expr>, bodies: Vec<Vec<Self>>) -> Self {
        Self { label: None, kind, operands, bodies }
    }

    /// The variable, subscript and value of each part of an assignment.
    pub(super) fn assignments(&self) -> impl Iterator<Item = (&str, &Expr, &Expr)> {
        let variables = if let Kind::Assign(variables) = &self.kind { variables.as_slice() } else { &[] };
        variables.iter().zip(self.operands.chunks(2)).map(|(name, pair)| (name.as_str(), &pair[0], &pair[1]))
    }

    /// Whether this is `while TRUE`. The statements from there to the next label are not translated.
    pub(super) fn is_infinite_loop(&self) -> bool {
        self.kind == Kind::While
            && matches!(self.operands[0].texts()[..], ["TRUE"] | ["(", "TRUE", ")"])
            && self.operands[0].atoms.iter().all(|atom| atom.n_breaks == 0)
    }
}

/// The labels of statements and of those nested in them, in source order.
pub(super) fn labels(statements: &[Statement]) -> Vec<String> {
    let mut found = Vec::new();
    for statement in statements {
        found.extend(statement.label.clone());
        found.extend(statement.bodies.iter().flat_map(|body| labels(body)));
    }
    found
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
