//! Records rewrite steps (*moves*) when the derivation of an obligation (its *trail*) is requested.
//!
//! Invariants: logging decides nothing and creates no fresh names. Each move is an equation that rewriting
//! applied to a subexpression, and moves are listed innermost first.

use std::sync::Arc;

use lang::typed::Expr;
use lang::typed::alpha::{Key, key};

use super::Rewriter;
use crate::expr;
use crate::trail::{Move, Rule};

/// The equations used so far.
#[derive(Debug, Default)]
pub(super) struct Log {
    pub(super) moves: Vec<Move>,
    /// One *frame* for each rule application in progress: its last move, if any.
    frames: Vec<Option<Tail>>,
    /// The most recent snapshot of the known formulas, so that moves can share it.
    known: Option<(usize, usize, Arc<[Expr]>)>,
}

/// The last move of a rule application: its index, its input, and the final result of rewriting its output.
#[derive(Debug)]
struct Tail {
    at: usize,
    before: Key,
    result: Key,
}

impl Rewriter<'_> {
    /// Records an equation that was applied.
    pub(super) fn record_equation(&self, rule: Rule, before: &Expr, after: &Expr) {
        if self.log.is_some() && key(before) != key(after) {
            let at = self.push(rule, before.clone(), after.clone(), Vec::new());
            self.set_tail(at, key(before), key(after));
        }
    }

    /// Records that `before` equals `after` by the definition of its constructor, and rewrites `after`.
    pub(super) fn rewrite_to(&mut self, before: &Expr, after: &Expr) -> Expr {
        self.rewrite_to_by(Rule::Form, Vec::new(), || before.clone(), after)
    }

    /// Records that `before` equals `after` by `rule`, justified by the moves `since`, and rewrites `after`.
    pub(super) fn rewrite_to_by(
        &mut self,
        rule: Rule,
        since: Vec<Move>,
        before: impl FnOnce() -> Expr,
        after: &Expr,
    ) -> Expr {
        if self.log.is_none() {
            return self.rewrite(after);
        }
        let before = before();
        let at = self.push(rule, before.clone(), after.clone(), since);
        let result = self.rewrite(after);
        self.set_tail(at, key(&before), key(&result));
        result
    }

    /// Opens a frame for an expression.
    pub(super) fn enter(&self) {
        if let Some(log) = &self.log {
            log.borrow_mut().frames.push(None);
        }
    }

    /// Closes the innermost frame.
    pub(super) fn leave(&self) {
        if let Some(log) = &self.log {
            log.borrow_mut().frames.pop();
        }
    }

    /// Runs `work`, and returns its moves separately instead of leaving them in the log.
    pub(super) fn capture_moves<T>(&mut self, work: impl FnOnce(&mut Self) -> T) -> (T, Vec<Move>) {
        let mark = self.n_moves();
        let result = work(self);
        (result, self.taken_from(mark))
    }

    /// Applies a rule to an expression; the moves made to check its side conditions become its justification.
    pub(super) fn apply_rule_in_frame(
        &mut self,
        rule: Rule,
        before: impl FnOnce() -> Expr,
        work: impl FnOnce(&mut Self) -> Expr,
    ) -> Expr {
        let Some(log) = &self.log else { return work(self) };
        log.borrow_mut().frames.push(None);
        let mark = self.n_moves();
        let result = work(self);
        let before = before();
        let (before_key, found) = (key(&before), key(&result));
        let tail = self.log.as_ref().and_then(|log| log.borrow_mut().frames.pop().flatten());
        match tail {
            _ if before_key == found => drop(self.taken_from(mark)),
            Some(tail) if tail.result == found && tail.before == before_key => self.gather(mark, tail.at),
            Some(tail) if tail.result == found && !matches!(result.kind, lang::typed::ExprKind::Bool(_)) => {
                self.gather(mark, tail.at);
                self.lead_to(mark, rule, before);
            }
            Some(_) | None if expr::is_bool(&before, true) || expr::is_bool(&before, false) => {}
            Some(_) | None => {
                let since = self.taken_from(mark);
                self.push(rule, before, result.clone(), since);
            }
        }
        result
    }

    fn n_moves(&self) -> usize {
        self.log.as_ref().map_or(0, |log| log.borrow().moves.len())
    }

    fn taken_from(&self, mark: usize) -> Vec<Move> {
        self.log.as_ref().map_or_default(|log| log.borrow_mut().moves.split_off(mark))
    }

    /// Turns the moves in `mark..at` into the justification of the move at `at`.
    fn gather(&self, mark: usize, at: usize) {
        let Some(log) = &self.log else { return };
        let moves = &mut log.borrow_mut().moves;
        let since: Vec<Move> = moves.drain(mark..at).collect();
        if let Some(justified) = moves.get_mut(mark) {
            justified.justification.splice(0..0, since);
        }
    }

    /// Inserts a move from `before` to the input of the move at `mark`.
    fn lead_to(&self, mark: usize, rule: Rule, before: Expr) {
        let Some(log) = &self.log else { return };
        let moves = &mut log.borrow_mut().moves;
        if let Some(next) = moves.get(mark) {
            let (after, known) = (next.before.clone(), next.known.clone());
            moves.insert(mark, Move { rule, before, after, known, justification: Vec::new() });
        }
    }

    fn push(&self, rule: Rule, before: Expr, after: Expr, since: Vec<Move>) -> usize {
        let Some(log) = &self.log else { return 0 };
        let log = &mut *log.borrow_mut();
        let now = (self.version, self.known.formulas().count());
        let known = match &log.known {
            Some((version, n_formulas, known)) if (*version, *n_formulas) == now => known.clone(),
            Some(_) | None => self.known.formulas().cloned().collect(),
        };
        log.known = Some((now.0, now.1, known.clone()));
        log.moves.push(Move { rule, before, after, known, justification: since });
        log.moves.len() - 1
    }

    fn set_tail(&self, at: usize, before: Key, result: Key) {
        let Some(log) = &self.log else { return };
        if let Some(frame) = log.borrow_mut().frames.last_mut() {
            *frame = Some(Tail { at, before, result });
        }
    }
}
