//! Error recovery within a declaration: when the grammar fails, the smallest part around the error is
//! replaced by a [`Kind::Broken`] operand, and the declaration is parsed again.
//!
//! The parts are: list items; the segments between the commas, colons and arrows of a bracket; the arms of
//! `IF` and `CASE`; the bodies of definitions and binders; and the operands of the lowest-precedence
//! operators.
//!
//! Invariant: an error is reported only if its part contains no earlier error. Otherwise it may be a
//! follow-up error, and a larger part is replaced instead. Each attempt replaces more than the previous one,
//! and there are at most [`MAX_ATTEMPTS`] attempts, each in linear time.
#![expect(clippy::wildcard_enum_match_arm, reason = "a pass names the tokens that concern it")]

use std::ops::Range;

use super::junction::virtual_token;
use super::token::{Kind, Token};
use crate::ast::canonical;

/// Maximum number of errors reported for one declaration.
pub(super) const MAX_REPORTED: usize = 20;

/// Maximum number of times that one declaration is parsed, including attempts that report nothing.
pub(super) const MAX_ATTEMPTS: usize = 3 * MAX_REPORTED;

/// A part of a declaration that may be replaced.
#[derive(Clone, Debug)]
pub(super) struct ReplaceablePart {
    range: Range<usize>,
    /// Whether it is the head of a definition, which is replaced by a name.
    is_head: bool,
}

impl ReplaceablePart {
    /// Whether the part contains no error that has already been reported.
    pub(super) fn is_fresh(&self, tokens: &[Token<'_>]) -> bool {
        tokens[self.range.clone()].iter().all(|token| token.kind != Kind::Broken)
    }

    /// Replaces the part by a single token. Returns whether that changed anything.
    pub(super) fn replace(self, tokens: &mut Vec<Token<'_>>) -> bool {
        let kind = if self.is_head { Kind::Name } else { Kind::Broken };
        if matches!(&tokens[self.range.clone()], [only] if only.kind == kind) {
            return false;
        }
        // An empty part is located at the end of the preceding token.
        let first = tokens.get(self.range.start.min(tokens.len().saturating_sub(1))).copied();
        let Some(first) = first else { return false };
        let last = self.range.end.checked_sub(1).map_or(first, |last| tokens[last]);
        let start = if self.range.is_empty() { last.end } else { first.start };
        let name = tokens[self.range.clone()].iter().find(|token| token.kind == Kind::Name).copied();
        let token = match name {
            Some(name) if self.is_head => name,
            _ => virtual_token(kind, start, Token { end: last.end, ..first }),
        };
        tokens.splice(self.range, [token]);
        true
    }
}

/// The parts that enclose the token at `error`, smallest first. The token that terminates a part counts as
/// inside it, because an incomplete part is detected only at that token.
pub(super) fn parts_around(tokens: &[Token<'_>], error: usize) -> Vec<ReplaceablePart> {
    let root = Frame { kind: Construct::Root, open: 0, piece: 0, segment: 0, head: None };
    let mut pass = PartFinder { error, frames: vec![root], parts: Vec::new() };
    for (at, token) in tokens.iter().enumerate() {
        pass.token(tokens, at, *token);
    }
    while let Some(frame) = pass.frames.pop() {
        pass.finish(frame, tokens.len());
    }
    let mut parts = pass.parts;
    parts.sort_by_key(|part| part.range.len());
    parts
}

/// The kind of an open construct.
#[derive(Clone, Copy, PartialEq, Eq)]
enum Construct {
    /// The declaration.
    Root,
    /// A bracket that is an operand.
    Group(Kind),
    /// A bracket that belongs to the operand before it.
    Arguments,
    List,
    Case,
    /// `IF` to `THEN`.
    If,
    /// `THEN` to `ELSE`.
    Then,
    /// `LET` to `IN`.
    Let,
    /// A binder to its `:`.
    Binder,
    /// An expression that extends as far as possible: after `ELSE`, `IN` or the `:` of a binder.
    Tail,
}

impl Construct {
    /// Whether the construct has its own closing token.
    fn is_closed(self) -> bool {
        matches!(self, Self::Root | Self::Group(_) | Self::Arguments | Self::List | Self::Case)
    }
}

#[derive(Clone, Copy)]
struct Frame {
    kind: Construct,
    /// The index of its first token.
    open: usize,
    /// The start of its current piece (a list item, an argument, an arm).
    piece: usize,
    /// The start of the operand after the most recent lowest-precedence operator.
    segment: usize,
    /// Where the head of a definition begins, if the piece is one.
    head: Option<usize>,
}

struct PartFinder {
    error: usize,
    frames: Vec<Frame>,
    /// The parts that contain the error.
    parts: Vec<ReplaceablePart>,
}

impl PartFinder {
    fn token(&mut self, tokens: &[Token<'_>], at: usize, token: Token<'_>) {
        if token.begins_definition {
            if !self.unwind(at, |kind| kind == Construct::Let) {
                self.unwind(at, |kind| kind == Construct::Root);
            }
            self.next_piece(at, at);
            if let Some(top) = self.frames.last_mut() {
                top.head = Some(at);
            }
        }
        match token.kind {
            Kind::LeftParen => {
                let before = at.checked_sub(1).map(|before| tokens[before].kind);
                let called = matches!(before, Some(Kind::Name | Kind::Symbol | Kind::Selector | Kind::Bang));
                self.open(at, if called { Construct::Arguments } else { Construct::Group(token.kind) });
            }
            Kind::IndexOpen | Kind::FunctionDefOpen => self.open(at, Construct::Arguments),
            Kind::LeftSquare
            | Kind::LeftBrace
            | Kind::LeftAngle
            | Kind::FunctionOpen
            | Kind::RecordOpen
            | Kind::RecordSetOpen
            | Kind::FunctionSetOpen
            | Kind::ExceptOpen
            | Kind::ActionOpen
            | Kind::SetOpen
            | Kind::FilterOpen
            | Kind::MapOpen => self.open(at, Construct::Group(token.kind)),
            Kind::RightParen
            | Kind::RightSquare
            | Kind::RightSquareSub
            | Kind::RightBrace
            | Kind::RightAngle
            | Kind::RightAngleSub => {
                self.close(at, |kind| matches!(kind, Construct::Group(_) | Construct::Arguments));
            }
            Kind::AndList | Kind::OrList => self.open(at, Construct::List),
            Kind::EndList => self.close(at, |kind| kind == Construct::List),
            Kind::Case => self.open(at, Construct::Case),
            Kind::EndCase => self.close(at, |kind| kind == Construct::Case),
            Kind::Substitute => {
                if !self.unwind(at, |kind| kind == Construct::Let) {
                    self.unwind(at, Construct::is_closed);
                }
                self.next_piece(at, at + 1);
            }
            Kind::NextItem | Kind::CaseArm | Kind::MapsTo | Kind::Except | Kind::Arrow => {
                self.unwind(at, Construct::is_closed);
                self.next_piece(at, at + 1);
            }
            Kind::Comma => {
                if !self.unwind(at, |kind| matches!(kind, Construct::Binder | Construct::Let)) {
                    self.unwind(at, Construct::is_closed);
                }
                self.next_piece(at, at + 1);
            }
            Kind::Colon => {
                if self.unwind(at, |kind| kind == Construct::Binder) {
                    self.change_construct(at, Construct::Tail);
                } else {
                    self.unwind(at, Construct::is_closed);
                    self.next_piece(at, at + 1);
                }
            }
            Kind::If => self.open(at, Construct::If),
            Kind::Then => self.advance(at, Construct::If, Construct::Then),
            Kind::Else => self.advance(at, Construct::Then, Construct::Tail),
            Kind::Let | Kind::DefineWord => self.open(at, Construct::Let),
            Kind::LetIn => self.advance(at, Construct::Let, Construct::Tail),
            Kind::Quantifier | Kind::TemporalQuantifier | Kind::Choose | Kind::Lambda | Kind::Pick => {
                self.open(at, Construct::Binder);
            }
            Kind::Define => self.define(at),
            Kind::In => {
                // The domain of a bound variable is a separate part, without the variable names.
                let binds = |frame: &&mut Frame| {
                    matches!(
                        frame.kind,
                        Construct::Binder
                            | Construct::Group(Kind::FunctionOpen | Kind::FilterOpen | Kind::MapOpen)
                    )
                };
                if let Some(top) = self.frames.last_mut().filter(binds) {
                    top.segment = at + 1;
                }
            }
            Kind::Equal => {
                // The value of an update is a separate part, without its path.
                if let Some(top) = self.frames.last_mut()
                    && top.kind == Construct::Group(Kind::ExceptOpen)
                    && tokens[top.piece].kind == Kind::Bang
                {
                    top.segment = at + 1;
                }
            }
            Kind::Infix if matches!(canonical(token.text), "/\\" | "\\/" | "=>" | "<=>" | "~>") => {
                if let Some(top) = self.frames.last().copied() {
                    self.emit(top.segment..at);
                }
                if let Some(top) = self.frames.last_mut() {
                    top.segment = at + 1;
                }
            }
            Kind::Prove | Kind::Proof | Kind::By | Kind::Only | Kind::Def | Kind::Obvious | Kind::Omitted => {
                while !self.unwind(at, |kind| kind == Construct::Root)
                    && let Some(frame) = self.frames.pop()
                {
                    self.finish(frame, at);
                }
                self.next_piece(at, at + 1);
            }
            _ => {}
        }
    }

    fn open(&mut self, at: usize, kind: Construct) {
        self.frames.push(Frame { kind, open: at, piece: at + 1, segment: at + 1, head: None });
    }

    /// Ends the open-ended constructs, then the construct that the token at `at` closes.
    fn close(&mut self, at: usize, wanted: impl Fn(Construct) -> bool) {
        self.unwind(at, Construct::is_closed);
        if let Some(top) = self.frames.last().copied()
            && wanted(top.kind)
        {
            self.frames.pop();
            self.finish_piece(top, at);
            if top.kind != Construct::Arguments {
                self.emit(top.open..at + 1);
            }
        }
    }

    /// Ends open-ended constructs before `at` until a `wanted` one is innermost, and returns whether one is.
    /// If there is none, all of them are ended, so that they are not searched again.
    fn unwind(&mut self, at: usize, wanted: impl Fn(Construct) -> bool) -> bool {
        let inner = self.frames.iter().rev();
        let found = inner.take_while(|frame| !frame.kind.is_closed()).any(|frame| wanted(frame.kind));
        let stop = |kind: Construct| kind.is_closed() || found && wanted(kind);
        while let Some(top) = self.frames.last().copied().filter(|top| !stop(top.kind)) {
            self.frames.pop();
            self.finish(top, at);
        }
        self.frames.last().is_some_and(|top| wanted(top.kind))
    }

    /// `THEN` after `IF`, `ELSE` after `THEN`, `IN` after `LET`.
    fn advance(&mut self, at: usize, from: Construct, to: Construct) {
        if self.unwind(at, |kind| kind == from) {
            self.change_construct(at, to);
        }
    }

    /// Changes the kind of the innermost construct for the tokens after `at`.
    fn change_construct(&mut self, at: usize, kind: Construct) {
        self.next_piece(at, at + 1);
        if let Some(top) = self.frames.last_mut() {
            top.kind = kind;
            top.head = None;
        }
    }

    /// Ends the piece of the innermost construct at `end` and begins another one.
    fn next_piece(&mut self, end: usize, start: usize) {
        if let Some(top) = self.frames.last().copied() {
            self.finish_piece(top, end);
        }
        if let Some(top) = self.frames.last_mut() {
            top.piece = start;
            top.segment = start;
        }
    }

    /// The `==` of a definition: the head ends, the body begins.
    fn define(&mut self, at: usize) {
        let definition = |kind| matches!(kind, Construct::Let | Construct::Root);
        if !self.unwind(at, definition) {
            return;
        }
        if let Some(top) = self.frames.last_mut()
            && let Some(head) = top.head.take()
        {
            top.piece = at + 1;
            top.segment = at + 1;
            if (head..=at).contains(&self.error) {
                self.parts.push(ReplaceablePart { range: head..at, is_head: true });
            }
        }
    }

    fn finish(&mut self, frame: Frame, end: usize) {
        self.finish_piece(frame, end);
        if !frame.kind.is_closed() {
            self.emit(frame.open..end);
        }
    }

    fn finish_piece(&mut self, frame: Frame, end: usize) {
        self.emit(frame.segment..end);
        if frame.piece != frame.segment {
            self.emit(frame.piece..end);
        }
    }

    fn emit(&mut self, range: Range<usize>) {
        if range.start <= self.error && self.error <= range.end {
            self.parts.push(ReplaceablePart { range, is_head: false });
        }
    }
}
