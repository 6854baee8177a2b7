//! Splits the body of a process or a procedure into actions, one for each label.
//!
//! Invariant: an action has no labels, loops or jumps; unless `pc` is omitted, it tests `pc` first and
//! assigns it on every path. The actions are in the order in which `pcal.trans` defines them.

use super::expr::Expr;
use super::jumps::{expand_jump, jump};
use super::tree::{Algorithm, Kind, Routine, Statement, descendants, first_label, n_unlabeled};
use crate::ast::Name;
use crate::source::Span;

/// The statements that are executed atomically from a label on.
pub(super) struct Action {
    pub(super) label: Name,
    /// From the label to the last statement before another label.
    pub(super) span: Span,
    pub(super) body: Vec<Statement>,
}

/// The actions of a routine. `last` is the value of `pc` after its last statement.
pub(super) fn split(algorithm: &Algorithm, routine: &Routine, last: &str, has_pc: bool) -> Vec<Action> {
    Splitter { algorithm, routine, has_pc }.split_steps(&routine.body, last)
}

/// The part of an action that a sequence of statements yields.
struct Part {
    body: Vec<Statement>,
    /// The actions of the labels inside the statements.
    nested: Vec<Action>,
    /// Whether `pc` is still unassigned.
    falls_through: bool,
}

/// In all methods, `next` is the label that control reaches after the given statements, and `label` is the
/// label of the current action, to which its implicit jumps are attributed.
struct Splitter<'a> {
    algorithm: &'a Algorithm,
    routine: &'a Routine,
    has_pc: bool,
}

impl Splitter<'_> {
    /// Splits a sequence that is empty or begins with a label.
    fn split_steps(&self, statements: &[Statement], next: &str) -> Vec<Action> {
        let mut actions = Vec::new();
        let mut steps = statements.chunk_by(|_, second| second.label.is_none()).peekable();
        while let Some(step) = steps.next() {
            let label = step[0].label.as_ref().expect("a step begins with a label");
            let next = steps.peek().map_or(next, |following| first_label(following, next));
            let Part { mut body, nested, .. } = match step {
                [head, rest @ ..] if head.kind == Kind::While => self.split_loop(head, rest, next, label),
                _ => self.split_closed(step, next, label),
            };
            if self.has_pc {
                let guard = Expr::generate(&format!("pc = \"{}\"", label.text));
                body.insert(0, Statement::new(Kind::Await, vec![guard], label.span));
            }

            let contiguous = descendants(step).into_iter().skip(1).take_while(|it| it.label.is_none());
            let span = label.span.to(contiguous.last().unwrap_or(&step[0]).site());
            actions.push(Action { label: label.clone(), span, body });
            actions.extend(nested);
        }
        actions
    }

    /// Splits a `while` and the rest of its step.
    fn split_loop(&self, head: &Statement, rest: &[Statement], next: &str, label: &Name) -> Part {
        let (unlabeled, labeled) = head.bodies[0].split_at(n_unlabeled(&head.bodies[0]));
        let mut inside = self.split_closed(unlabeled, first_label(labeled, &label.text), label);
        inside.nested.splice(0..0, self.split_steps(labeled, &label.text));
        if head.is_infinite_loop() {
            return inside;
        }

        let after = self.split_closed(rest, next, label);
        inside.nested.extend(after.nested);
        let test = Statement { kind: Kind::If, ..with_bodies(head, vec![inside.body, after.body]) };
        Part { body: vec![test], nested: inside.nested, falls_through: false }
    }

    /// Splits unlabeled statements, and assigns `pc` if they do not.
    fn split_closed(&self, statements: &[Statement], next: &str, label: &Name) -> Part {
        let mut part = self.split_open(statements, next, label);
        self.close(&mut part, next, label);
        part
    }

    fn close(&self, part: &mut Part, next: &str, label: &Name) {
        if std::mem::take(&mut part.falls_through) && self.has_pc {
            part.body.push(jump(next, label.span));
        }
    }

    /// Splits unlabeled statements. By the labeling rules, only the last can contain a label or a jump.
    fn split_open(&self, statements: &[Statement], next: &str, label: &Name) -> Part {
        let Some((last, earlier)) = statements.split_last() else {
            return Part { body: Vec::new(), nested: Vec::new(), falls_through: true };
        };
        let mut part = if let Some(body) = expand_jump(self.algorithm, self.routine, last, next) {
            Part { body, nested: Vec::new(), falls_through: false }
        } else if last.bodies.is_empty() {
            Part { body: vec![last.clone()], nested: Vec::new(), falls_through: true }
        } else {
            self.split_branches(last, next, label)
        };
        part.body.splice(0..0, earlier.iter().cloned());
        part
    }

    /// Splits an `if`, an `either` or a `with`.
    fn split_branches(&self, statement: &Statement, next: &str, label: &Name) -> Part {
        let mut branches = Vec::new();
        for body in &statement.bodies {
            let (unlabeled, labeled) = body.split_at(n_unlabeled(body));
            let target = first_label(labeled, next);
            branches.push((
                self.split_open(unlabeled, target, label),
                target,
                self.split_steps(labeled, next),
            ));
        }
        let falls_through = branches.iter().all(|(part, _, steps)| part.falls_through && steps.is_empty());

        let (mut bodies, mut nested, mut late) = (Vec::new(), Vec::new(), Vec::new());
        for (mut part, target, steps) in branches {
            if !falls_through {
                self.close(&mut part, target, label);
            }
            bodies.push(part.body);
            if statement.kind == Kind::If { &mut late } else { &mut nested }.extend(part.nested);
            nested.extend(steps);
        }
        nested.extend(late);
        Part { body: vec![with_bodies(statement, bodies)], nested, falls_through }
    }
}

fn with_bodies(statement: &Statement, bodies: Vec<Vec<Statement>>) -> Statement {
    let (kind, operands) = (statement.kind.clone(), statement.operands.clone());
    Statement { label: None, kind, operands, bodies, ..*statement }
}
