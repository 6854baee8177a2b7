//! Helpers for the grammar's semantic actions: they build tree nodes and collect errors that the grammar does
//! not detect.
//!
//! Invariant: no tree is higher than [`MAX_HEIGHT`], so later passes and `drop` can recurse safely.

use super::errors::{Nested, ParseError};
use super::fold::link;
use super::lexer::{offset, unescape};
use crate::ast::{self, AssumeProve, Assumption, Expr, ExprKind, Name, Param, PathStep, ProofStep, Selector};
use crate::source::{FileId, Span};

/// Maximum height of an expression. Recursion over such a tree uses a fraction of a small thread's stack.
pub(super) const MAX_HEIGHT: u32 = 500;

/// Maximum number of digits in a number literal.
const MAX_DIGITS: usize = 1000;

/// A tree fragment with its height: the number of nodes on its longest branch.
#[derive(Clone, Debug)]
pub(super) struct Tall<T> {
    pub(super) value: T,
    pub(super) height: u32,
}

/// An expression under construction.
pub(super) type Tree = Tall<Expr>;

impl<T> Tall<T> {
    /// Wraps a value that contains no expression, with height 0.
    pub(super) fn flat(value: T) -> Self {
        Self { value, height: 0 }
    }

    pub(super) fn map<U>(self, change: impl FnOnce(T) -> U) -> Tall<U> {
        Tall { value: change(self.value), height: self.height }
    }

    /// Pairs two fragments; the height is their maximum.
    pub(super) fn and<U>(self, other: Tall<U>) -> Tall<(T, U)> {
        Tall { value: (self.value, other.value), height: self.height.max(other.height) }
    }

    /// Boxes the value.
    pub(super) fn boxed(self) -> Tall<Box<T>> {
        self.map(Box::new)
    }

    /// Makes a one-element list.
    pub(super) fn one(self) -> Tall<Vec<T>> {
        self.map(|value| vec![value])
    }
}

impl<T> Tall<Vec<T>> {
    /// Appends `item` to the list.
    pub(super) fn with(mut self, item: Tall<T>) -> Self {
        self.value.push(item.value);
        self.height = self.height.max(item.height);
        self
    }
}

impl<T> Tall<Box<T>> {
    /// Unboxes the value.
    pub(super) fn unboxed(self) -> Tall<T> {
        self.map(|value| *value)
    }
}

impl<T> Tall<Option<T>> {
    /// Transposes `Option<Tall<T>>` to `Tall<Option<T>>`.
    pub(super) fn of(option: Option<Tall<T>>) -> Self {
        match option {
            Some(item) => item.map(Some),
            None => Tall::flat(None),
        }
    }
}

/// Collects fragments into a list; the height is their maximum.
pub(super) fn all<T>(items: Vec<Tall<T>>) -> Tall<Vec<T>> {
    let height = items.iter().map(|item| item.height).max().unwrap_or(0);
    Tall { value: items.into_iter().map(|item| item.value).collect(), height }
}

/// The first component of a path; `end` is the offset after its arguments, if it has any.
pub(super) fn head_of_path(name: Name, args: Vec<Tree>, end: Option<u32>) -> Tall<Vec<PathStep>> {
    let span = Span { end: end.unwrap_or(name.span.end), ..name.span };
    all(args).map(|args| vec![PathStep { selector: Selector::Name(name), args, span }])
}

/// Adds arguments, which end at offset `end`, to the last component of a path.
pub(super) fn apply_last(path: Tall<Vec<PathStep>>, args: Vec<Tree>, end: u32) -> Tall<Vec<PathStep>> {
    path.and(all(args)).map(|(mut path, args)| {
        if let Some(last) = path.last_mut() {
            last.args.extend(args);
            last.span.end = end;
        }
        path
    })
}

/// `NEW level operator \in domain`.
pub(super) fn new(level: Option<String>, operator: Param, domain: Option<Tree>) -> Tall<Assumption> {
    let Param { name, arity } = operator;
    Tall::of(domain).map(|domain| Assumption::New { level, name, arity, domain })
}

/// An operator symbol with its location.
#[derive(Clone, Copy, Debug)]
pub(super) struct Symbol<'s> {
    /// As written.
    pub(super) text: &'s str,
    /// Its first byte.
    pub(super) start: u32,
    /// One past its last byte.
    pub(super) end: u32,
}

/// The result of parsing one declaration or proof step.
#[derive(Debug)]
pub(super) enum Item {
    Extends(Vec<Name>),
    Unit(Box<ast::Unit>),
    /// A step of a structured proof, without its substeps.
    Step(Box<ProofStep>),
    /// No tree; the error has been reported.
    Nothing,
}

/// Makes nodes for one declaration.
pub(super) struct Builder<'s> {
    file: FileId,
    text: &'s str,
    /// Errors that the grammar itself does not detect.
    pub(super) errors: Vec<ParseError>,
    /// Whether a nesting error has already been reported.
    is_too_deep: bool,
}

impl<'s> Builder<'s> {
    pub(super) fn new(file: FileId, text: &'s str) -> Self {
        Self { file, text, errors: Vec::new(), is_too_deep: false }
    }

    pub(super) fn span(&self, start: u32, end: u32) -> Span {
        Span { file: self.file, start, end: end.max(start) }
    }

    pub(super) fn source(&self, span: Span) -> &'s str {
        &self.text[span.start as usize..span.end as usize]
    }

    pub(super) fn name(&self, start: u32, text: &str, end: u32) -> Name {
        let text = match text {
            "ℕ" => "Nat",
            "ℤ" => "Int",
            "ℝ" => "Real",
            word if word.starts_with(|first: char| first.is_ascii_alphanumeric() || first == '_') => word,
            other => super::canonical(other),
        };
        Name { text: text.to_owned(), span: self.span(start, end) }
    }

    pub(super) fn symbol(&self, symbol: Symbol<'_>) -> Name {
        Name { text: super::canonical(symbol.text).to_owned(), span: self.span(symbol.start, symbol.end) }
    }

    /// Builds a node from its children, or an error node if that would exceed [`MAX_HEIGHT`].
    pub(super) fn node(&mut self, start: u32, end: u32, kind: Tall<ExprKind>) -> Tree {
        let height = kind.height + 1;
        if !self.check_height(start, end, height) {
            return self.leaf(start, end, ExprKind::Error);
        }
        Tall { value: Expr { kind: Box::new(kind.value), span: self.span(start, end) }, height }
    }

    /// Whether `height` is within the limit; reports an error if not.
    fn check_height(&mut self, start: u32, end: u32, height: u32) -> bool {
        if height <= MAX_HEIGHT {
            return true;
        }
        let first = self.source(self.span(start, end)).chars().next().map_or(0, char::len_utf8);
        let at = self.span(start, start + offset(first));
        if !std::mem::replace(&mut self.is_too_deep, true) {
            self.errors.push(ParseError::NestingTooDeep { what: Nested::Expression, at, limit: MAX_HEIGHT });
        }
        false
    }

    /// A name as an expression.
    pub(super) fn named(&mut self, name: Name) -> Tree {
        let (start, end) = (name.span.start, name.span.end);
        self.leaf(start, end, ExprKind::Name(name))
    }

    /// Builds `\cup(S, T)` or `'(e)`: a built-in or user-defined operator symbol applied in prefix form.
    /// `end` is the offset after the operands.
    pub(super) fn symbol_applied(&mut self, operator: Name, mut args: Vec<Tree>, end: u32) -> Tree {
        let start = operator.span.start;
        let symbol = Symbol { text: self.source(operator.span), start, end: operator.span.end };
        let is_postfix = matches!(operator.text.as_str(), "'" | "^+" | "^*" | "^#");
        let whole = match args.len() {
            1 if is_postfix => {
                let operand = args.swap_remove(0);
                let operand = self.in_parentheses(operand);
                self.end_chain(vec![], (operand, vec![symbol]))
            }
            2 if !is_postfix => {
                let right = args.swap_remove(1);
                let left = args.swap_remove(0);
                let (left, right) = (self.in_parentheses(left), self.in_parentheses(right));
                let pieces = link(vec![], (left, vec![]), symbol);
                self.end_chain(pieces, (right, vec![]))
            }
            _ => return self.node(start, end, all(args).map(|args| ExprKind::Apply { operator, args })),
        };
        self.node(start, end, whole.map(ExprKind::Paren))
    }

    /// Parenthesizes a non-atomic operand, so that it can be combined with any operator.
    fn in_parentheses(&mut self, operand: Tree) -> Tree {
        let Span { start, end, .. } = operand.value.span;
        let ends_by_itself = matches!(
            operand.value.kind.as_ref(),
            ExprKind::Name(_) | ExprKind::Number(_) | ExprKind::Str(_) | ExprKind::Paren(_)
        );
        if ends_by_itself { operand } else { self.node(start, end, operand.map(ExprKind::Paren)) }
    }

    /// A path as an expression.
    pub(super) fn path(&mut self, path: Tall<Vec<PathStep>>) -> Tree {
        let start = path.value.first().map_or(0, |step| step.span.start);
        let end = path.value.last().map_or(start, |step| step.span.end);
        self.node(start, end, path.map(ExprKind::Path))
    }

    /// A path whose last step has arguments.
    pub(super) fn applied_path(&mut self, path: Tall<Vec<PathStep>>, args: Vec<Tree>, end: u32) -> Tree {
        self.path(apply_last(path, args, end))
    }

    /// The position in `!2`.
    pub(super) fn operand(&mut self, start: u32, text: &str, end: u32) -> Selector {
        if let Ok(position) = text.parse() {
            return Selector::Operand(position);
        }
        self.report(start, end, |at| ParseError::UnexpectedToken {
            found: text.to_owned(),
            reserved: false,
            expected: vec!["the position of an operand"],
            instead: None,
            at,
        });
        Selector::Operand(0)
    }

    /// `name(x, y) :: body`.
    pub(super) fn label(&mut self, name: Name, params: Vec<Tree>, body: Tree) -> Tree {
        let (start, end) = (name.span.start, body.value.span.end);
        let mut names = Vec::with_capacity(params.len());
        for param in params {
            let span = param.value.span;
            if let ExprKind::Name(name) = *param.value.kind {
                names.push(name);
                continue;
            }
            let found = self.source(span).split_whitespace().next().unwrap_or_default().to_owned();
            self.errors.push(ParseError::UnexpectedToken {
                found,
                reserved: false,
                expected: vec!["a name"],
                instead: None,
                at: span,
            });
        }
        self.node(start, end, body.map(|body| ExprKind::Label { name, params: names, body }))
    }

    /// Builds `WF_v(A)` or `SF_v(A)`; `actions` are the expressions in parentheses, of which one is allowed.
    pub(super) fn fairness(
        &mut self,
        start: u32,
        end: u32,
        strong: bool,
        subscript: Tree,
        mut actions: Vec<Tree>,
    ) -> Tree {
        if actions.len() > 1 {
            let at = actions[1].value.span;
            let found = self.source(at).split_whitespace().next().unwrap_or_default().to_owned();
            let expected = vec!["`)`"];
            self.errors.push(ParseError::UnexpectedToken {
                found,
                reserved: false,
                expected,
                instead: None,
                at,
            });
        }
        let action = actions.swap_remove(0);
        let kind = subscript.and(action);
        self.node(
            start,
            end,
            kind.map(|(subscript, action)| ExprKind::Fairness { strong, subscript, action }),
        )
    }

    /// The name of a proof step, without trailing dots.
    pub(super) fn step(&mut self, start: u32, text: &str) -> Name {
        let text = text.trim_end_matches('.');
        Name { text: text.to_owned(), span: self.span(start, start + offset(text.len())) }
    }

    /// Builds `ASSUME ... PROVE ...`; if that would exceed [`MAX_HEIGHT`], its parts are dropped.
    pub(super) fn sequent(
        &mut self,
        start: u32,
        end: u32,
        assumptions: Vec<Tall<Box<Assumption>>>,
        goal: Tree,
    ) -> Tall<AssumeProve> {
        let parts = all(assumptions.into_iter().map(Tall::unboxed).collect()).and(goal);
        let height = parts.height + 1;
        let span = self.span(start, end);
        if self.check_height(start, end, height) {
            let (assumptions, goal) = parts.value;
            return Tall {
                value: AssumeProve { label: None, boxed: false, assumptions, goal, span },
                height,
            };
        }
        let goal = self.leaf(start, end, ExprKind::Error);
        goal.map(|goal| AssumeProve { label: None, boxed: false, assumptions: Vec::new(), goal, span })
    }

    /// Builds a node without children.
    pub(super) fn leaf(&mut self, start: u32, end: u32, kind: ExprKind) -> Tree {
        Tall { value: Expr { kind: Box::new(kind), span: self.span(start, end) }, height: 1 }
    }

    pub(super) fn report(&mut self, start: u32, end: u32, error: impl FnOnce(Span) -> ParseError) {
        self.errors.push(error(self.span(start, end)));
    }

    /// Builds a number literal of any base, normalized to decimal digits; a decimal point is preserved.
    pub(super) fn number(&mut self, start: u32, text: &str, end: u32) -> Tree {
        let (base, digits) = match text.as_bytes() {
            [b'\\', b'b' | b'B', ..] => (2, &text[2..]),
            [b'\\', b'o' | b'O', ..] => (8, &text[2..]),
            [b'\\', b'h' | b'H', ..] => (16, &text[2..]),
            _ => (10, text),
        };
        if digits.len() > MAX_DIGITS {
            self.report(start, end, |at| ParseError::NumberTooLong { at });
            return self.leaf(start, end, ExprKind::Error);
        }
        let digits = match digits.split_once('.') {
            Some((whole, fraction)) => format!("{}.{fraction}", decimal(base, whole)),
            None => decimal(base, digits),
        };
        self.leaf(start, end, ExprKind::Number(digits))
    }

    /// A string without its quotes and with its escapes resolved.
    pub(super) fn string(&mut self, start: u32, text: &str, end: u32) -> Tree {
        let inside = text.strip_circumfix('"', '"').unwrap_or(text);
        let mut value = String::with_capacity(inside.len());
        let mut letters = inside.chars();
        while let Some(letter) = letters.next() {
            if letter == '\\'
                && let Some(escaped) = letters.next()
            {
                value.push(unescape(escaped).unwrap_or(escaped));
            } else {
                value.push(letter);
            }
        }
        self.leaf(start, end, ExprKind::Str(value))
    }
}

/// Converts `digits` from `base` to decimal. The accumulator holds the least significant digit first.
fn decimal(base: u32, digits: &str) -> String {
    if base == 10 {
        let significant = digits.trim_start_matches('0');
        return if significant.is_empty() { "0".to_owned() } else { significant.to_owned() };
    }
    let mut value: Vec<u32> = vec![0];
    for digit in digits.chars() {
        let mut carry = digit.to_digit(base).unwrap_or(0);
        for decimal_digit in &mut value {
            let sum = *decimal_digit * base + carry;
            *decimal_digit = sum % 10;
            carry = sum / 10;
        }
        while carry > 0 {
            value.push(carry % 10);
            carry /= 10;
        }
    }
    value.iter().rev().filter_map(|digit| char::from_digit(*digit, 10)).collect()
}
