//! Operator-precedence parsing (shunting yard): turns a flat chain of operands and operators into a tree,
//! using the precedence ranges in `operators`.
//!
//! Invariant: an operand binds to the adjacent operator whose precedence range lies entirely above the
//! other's. If the ranges overlap, only a repeated associative operator is accepted; every other case is
//! reported as a conflict.

use super::build::{Builder, MAX_HEIGHT, Symbol, Tall, Tree};
use super::errors::ParseError;
use super::operators::{self, Precedence};
use crate::ast::{Expr, ExprKind, Name, canonical};
use crate::source::Span;

/// An element of a chain. The grammar guarantees the order: prefix operators, operand, postfix operators,
/// infix operator, repeated.
#[derive(Debug)]
pub(super) enum Piece<'s> {
    Prefix(Symbol<'s>),
    Operand(Tree),
    Postfix(Symbol<'s>),
    Infix(Symbol<'s>),
}

/// An operand with the postfix operators that follow it.
pub(super) type Suffixed<'s> = (Tree, Vec<Symbol<'s>>);

/// Appends an operand and the infix operator after it to a chain.
pub(super) fn link<'s>(
    mut pieces: Vec<Piece<'s>>,
    suffixed: Suffixed<'s>,
    symbol: Symbol<'s>,
) -> Vec<Piece<'s>> {
    let (operand, postfixes) = suffixed;
    pieces.push(Piece::Operand(operand));
    pieces.extend(postfixes.into_iter().map(Piece::Postfix));
    pieces.push(Piece::Infix(symbol));
    pieces
}

/// An entry of the operator stack, whose right operand is not yet complete.
struct PendingOperator<'s> {
    symbol: Symbol<'s>,
    is_prefix: bool,
    precedence: Precedence,
    /// Whether it takes part in a reported conflict, which must not be reported again further right.
    is_reported: bool,
}

enum Order {
    /// The operand binds to the left operator.
    Left,
    /// The operand binds to the right operator.
    Right,
    /// Precedence does not decide.
    Conflict,
}

impl<'s> Builder<'s> {
    /// Appends the final operand to a chain and folds it into a tree.
    pub(super) fn end_chain(&mut self, mut pieces: Vec<Piece<'s>>, suffixed: Suffixed<'s>) -> Tree {
        let (operand, postfixes) = suffixed;
        if pieces.is_empty() && postfixes.is_empty() {
            return operand;
        }
        self.check_label(pieces.last(), &operand);
        pieces.push(Piece::Operand(operand));
        pieces.extend(postfixes.into_iter().map(Piece::Postfix));
        self.chain(pieces)
    }

    /// Reports a label that changes the grouping of the operators around it, as in `a * l :: b + c`.
    fn check_label(&mut self, before: Option<&Piece<'s>>, operand: &Tree) {
        let ExprKind::Label { name, body, .. } = operand.value.kind.as_ref() else { return };
        let mut labelled = body;
        while let ExprKind::Label { body, .. } = labelled.kind.as_ref() {
            labelled = body;
        }
        let loosest = if let ExprKind::Infix { operator, .. } | ExprKind::Chain { operator, .. } =
            labelled.kind.as_ref()
        {
            operator.text.as_str()
        } else if matches!(labelled.kind.as_ref(), ExprKind::Product(_)) {
            "\\X"
        } else {
            return;
        };
        let (symbol, precedence) = match before {
            Some(Piece::Infix(symbol)) => (*symbol, operators::infix(canonical(symbol.text))),
            Some(Piece::Prefix(symbol)) => (*symbol, operators::prefix(canonical(symbol.text))),
            Some(Piece::Operand(_) | Piece::Postfix(_)) | None => return,
        };
        if precedence.high >= operators::infix(loosest).low {
            self.errors.push(ParseError::MisplacedLabel {
                name: name.text.clone(),
                at: name.span,
                before: (symbol.text.to_owned(), self.span(symbol.start, symbol.end)),
                within: loosest.to_owned(),
            });
        }
    }

    /// Folds a complete chain into a tree.
    fn chain(&mut self, pieces: Vec<Piece<'s>>) -> Tree {
        let mut operands: Vec<Tree> = Vec::new();
        let mut pending: Vec<PendingOperator<'s>> = Vec::new();
        let mut pieces = pieces.into_iter().peekable();
        while let Some(piece) = pieces.next() {
            match piece {
                Piece::Operand(operand) => operands.push(operand),
                Piece::Prefix(symbol) => {
                    let precedence = operators::prefix(canonical(symbol.text));
                    pending.push(PendingOperator { symbol, is_prefix: true, precedence, is_reported: false });
                }
                Piece::Infix(symbol) => {
                    let precedence = operators::infix(canonical(symbol.text));
                    let right = pieces.peek().map(|next| self.piece_span(next));
                    let is_reported =
                        self.reduce_tighter(&mut operands, &mut pending, symbol, precedence, right);
                    pending.push(PendingOperator { symbol, is_prefix: false, precedence, is_reported });
                }
                Piece::Postfix(symbol) => {
                    self.reduce_tighter(&mut operands, &mut pending, symbol, operators::POSTFIX, None);
                    if let Some(operand) = operands.pop() {
                        operands.push(self.postfix(operand, symbol));
                    }
                }
            }
        }
        while !pending.is_empty() {
            self.reduce(&mut operands, &mut pending);
        }
        // The grammar ends each chain with an operand.
        operands.pop().unwrap_or_else(|| self.leaf(0, 0, ExprKind::Error))
    }

    /// Reduces the stacked operators that bind more tightly than `symbol`. Returns whether `symbol` takes
    /// part in a precedence conflict.
    fn reduce_tighter(
        &mut self,
        operands: &mut Vec<Tree>,
        pending: &mut Vec<PendingOperator<'s>>,
        symbol: Symbol<'s>,
        precedence: Precedence,
        right: Option<Span>,
    ) -> bool {
        let mut is_reported = false;
        while let Some(top) = pending.last() {
            match order(top, symbol, precedence) {
                Order::Right => break,
                Order::Left => self.reduce(operands, pending),
                Order::Conflict => {
                    if !top.is_reported && !is_reported {
                        let left = operands.len().checked_sub(2).map(|left| operands[left].value.span);
                        let here = self.span(symbol.start, symbol.end);
                        let middle = operands.last().map_or(here, |middle| middle.value.span);
                        let error = self.conflict(top, symbol, left, middle, right);
                        self.errors.push(error);
                    }
                    is_reported = true;
                    self.reduce(operands, pending);
                    // An ambiguous expression becomes an error node.
                    if let Some(Tall { value, .. }) = operands.pop() {
                        operands.push(self.leaf(value.span.start, value.span.end, ExprKind::Error));
                    }
                }
            }
        }
        is_reported
    }

    /// `e'`.
    pub(super) fn postfix(&mut self, operand: Tree, symbol: Symbol<'s>) -> Tree {
        let start = operand.value.span.start;
        let operator = self.symbol(symbol);
        self.node(start, symbol.end, operand.map(|operand| ExprKind::Postfix { operator, operand }))
    }

    /// Pops the top operator and applies it to its operands.
    fn reduce(&mut self, operands: &mut Vec<Tree>, pending: &mut Vec<PendingOperator<'s>>) {
        let Some(top) = pending.pop() else { return };
        let Some(last) = operands.pop() else { return };
        let operator = self.symbol(top.symbol);
        let end = last.value.span.end;
        if top.is_prefix {
            let node =
                self.node(top.symbol.start, end, last.map(|operand| ExprKind::Prefix { operator, operand }));
            operands.push(node);
            return;
        }
        let Some(first) = operands.pop() else {
            operands.push(last);
            return;
        };
        let start = first.value.span.start;
        let node = if operator.text == "\\X" {
            self.product(start, end, first, last)
        } else if top.precedence.associative {
            self.long_chain(operator, first, last)
        } else {
            let sides = first.and(last);
            self.node(start, end, sides.map(|(left, right)| ExprKind::Infix { operator, left, right }))
        };
        operands.push(node);
    }

    /// Builds `a + b`, or appends `last` if `first` is already a chain of the same operator. Parentheses are
    /// nodes of their own, so a bare chain in `first` belongs to the current one.
    fn long_chain(&mut self, operator: Name, first: Tree, last: Tree) -> Tree {
        let Tall { value: Expr { mut kind, span }, height } = first;
        let (start, end) = (span.start, last.value.span.end);
        let grown = height.max(last.height + 1);
        if let ExprKind::Chain { operator: before, operands } = kind.as_mut()
            && before.text == operator.text
        {
            operands.push(last.value);
            return self.rebuild_checked(start, end, kind, grown);
        }
        if matches!(kind.as_ref(), ExprKind::Infix { operator: before, .. } if before.text == operator.text)
            && let ExprKind::Infix { operator, left, right } = *kind
        {
            let operands = vec![left, right, last.value];
            return self.rebuild_checked(start, end, Box::new(ExprKind::Chain { operator, operands }), grown);
        }
        let sides = Tall { value: Expr { kind, span }, height }.and(last);
        self.node(start, end, sides.map(|(left, right)| ExprKind::Infix { operator, left, right }))
    }

    /// Builds `S \X T`, or appends a factor if `first` is already a product.
    fn product(&mut self, start: u32, end: u32, first: Tree, last: Tree) -> Tree {
        let Tall { value: Expr { mut kind, span }, height } = first;
        if let ExprKind::Product(factors) = kind.as_mut() {
            factors.push(last.value);
            return self.rebuild_checked(start, end, kind, height.max(last.height + 1));
        }
        let sides = Tall { value: Expr { kind, span }, height }.and(last);
        self.node(start, end, sides.map(|(left, right)| ExprKind::Product(vec![left, right])))
    }

    /// Rebuilds a node that gained an operand, or an error node if it now exceeds [`MAX_HEIGHT`].
    fn rebuild_checked(&mut self, start: u32, end: u32, kind: Box<ExprKind>, height: u32) -> Tree {
        if height > MAX_HEIGHT {
            return self.node(start, end, Tall { value: ExprKind::Error, height });
        }
        Tall { value: Expr { kind, span: self.span(start, end) }, height }
    }

    fn piece_span(&self, piece: &Piece<'s>) -> Span {
        match piece {
            Piece::Operand(tree) => tree.value.span,
            Piece::Prefix(symbol) | Piece::Postfix(symbol) | Piece::Infix(symbol) => {
                self.span(symbol.start, symbol.end)
            }
        }
    }

    fn conflict(
        &self,
        top: &PendingOperator<'s>,
        symbol: Symbol<'s>,
        left: Option<Span>,
        middle: Span,
        right: Option<Span>,
    ) -> ParseError {
        let show = |span: Span| {
            let text = self.source(span);
            if text.len() > 30 || text.contains('\n') { "...".to_owned() } else { text.to_owned() }
        };
        let before = match left {
            Some(left) if !top.is_prefix => format!("{} {}", show(left), top.symbol.text),
            _ => top.symbol.text.to_owned(),
        };
        let after = match right {
            Some(right) => format!(" {} {}", symbol.text, show(right)),
            None => symbol.text.to_owned(),
        };
        let middle = show(middle);
        ParseError::PrecedenceConflict {
            left: (top.symbol.text.to_owned(), self.span(top.symbol.start, top.symbol.end)),
            right: (symbol.text.to_owned(), self.span(symbol.start, symbol.end)),
            readings: [format!("({before} {middle}){after}"), format!("{before} ({middle}{after})")],
        }
    }
}

/// Decides which of two operators the operand between them binds to.
fn order(left: &PendingOperator<'_>, right: Symbol<'_>, precedence: Precedence) -> Order {
    if left.precedence.low > precedence.high {
        return Order::Left;
    }
    if left.precedence.high < precedence.low {
        return Order::Right;
    }
    let same = !left.is_prefix && canonical(left.symbol.text) == canonical(right.text);
    if same && precedence.associative { Order::Left } else { Order::Conflict }
}
