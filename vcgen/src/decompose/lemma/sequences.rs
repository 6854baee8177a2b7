//! Induction over sequences: `\A s \in Seq(S) : P(s)`.

use lang::sort::Sort;
use lang::typed::{Arithmetic, Binder, Comparison, Expr, ExprKind, Quantifier};

use super::prenex;
use crate::decompose::facts::FactLibrary;
use crate::decompose::implication::{Implication, implication_obligations};
use crate::decompose::tree_builder::TreeBuilder;
use crate::expr;
use crate::obligation::{Hypothesis, NodeId, ObligationIdx, ObligationKind};
use crate::program::Program;
use crate::rewrite::rewrite_closed;

/// An end of a sequence.
#[derive(Clone, Copy, Debug)]
pub(super) enum SequenceEnd {
    First,
    Last,
}

/// Both ends, each with the name of the sequence that remains when it is removed.
pub(super) const ENDS: [(&str, SequenceEnd); 2] =
    [("tail", SequenceEnd::First), ("front", SequenceEnd::Last)];

/// Matches `\A s \in Seq(S) : P(s)` on its first binder over sequences. That binder can be moved to the
/// front, because the domains in one binder list cannot mention its variables.
pub(super) fn over_sequences(program: &Program, formula: &Expr) -> Option<(Binder, Expr)> {
    let ExprKind::Quantifier(Quantifier::Forall, binders, body) = &formula.kind else { return None };
    let is_over_sequences = |binder: &Binder| {
        let domain = binder.domain.as_ref().map(|domain| rewrite_closed(program, domain));
        domain.is_some_and(|domain| matches!(domain.kind, ExprKind::SequenceSet(_)))
    };
    let position = binders.iter().position(is_over_sequences)?;
    let mut others = binders.clone();
    let variable = others.remove(position);
    Some((variable, expr::quantifier(Quantifier::Forall, others, body.clone())))
}

/// Strong induction on the length of a sequence: proves `P(s)` from `P(t)` for all shorter `t \in Seq(S)`.
/// The instances for `s` without its first and without its last element are added as separate hypotheses.
pub(super) fn sequence_induction(
    program: &Program,
    out: &mut TreeBuilder,
    library: &FactLibrary,
    index: usize,
    node: NodeId,
    binder: &Binder,
    body: &Expr,
) -> Vec<ObligationIdx> {
    let span = body.span;
    let Some(domain) = &binder.domain else { return Vec::new() };
    let sort = program.sort_of(binder.local);
    let at = |value: &Expr| expr::substitute_one(program, body, binder.local, value);
    let int = |kind| Expr::new(kind, Sort::Int, span);
    let length = |of: &Expr| int(ExprKind::Len(of.clone()));
    let sequence = program.fresh_constant(binder.local);
    let local = program.fresh_like(binder.local);
    let part = expr::local(local, sort.clone(), span);
    let less = expr::formula(ExprKind::Compare(Comparison::Less, length(&part), length(&sequence)), span);
    let shorter = Binder { local, domain: Some(domain.clone()) };
    let held = expr::quantifier(Quantifier::Forall, vec![shorter], expr::implies(&less, &at(&part)));
    let has_some = is_nonempty(&sequence);
    let ends = ENDS.map(|(_, end)| without_end(program, &sequence, end));
    let premises = [
        Hypothesis::local("sequence", rewrite_closed(program, &expr::is_in(&sequence, domain))),
        Hypothesis::local("induction", prenex(&rewrite_closed(program, &held))),
        Hypothesis::local(
            "without the first",
            rewrite_closed(program, &expr::implies(&has_some, &at(&ends[0]))),
        ),
        Hypothesis::local(
            "without the last",
            rewrite_closed(program, &expr::implies(&has_some, &at(&ends[1]))),
        ),
    ];
    implication_obligations(
        program,
        out,
        library,
        index,
        node,
        Implication {
            formula: &at(&sequence),
            premises: &premises,
            kind: &ObligationKind::Induction,
            before: &[].into(),
        },
    )
}

/// Returns the premises and the goal of a structural induction that removes one end of the sequence and keeps
/// the other variables fixed. The induction hypothesis does not quantify over sequences, so the solver has
/// few of them to compare.
pub(super) fn structural_induction(
    program: &Program,
    binder: &Binder,
    body: &Expr,
    end: SequenceEnd,
) -> (Vec<Hypothesis>, Expr) {
    let (others, mut predicate) = match &body.kind {
        ExprKind::Quantifier(Quantifier::Forall, others, predicate) => (&others[..], predicate.clone()),
        _ => (&[][..], body.clone()),
    };
    let sequence = program.fresh_constant(binder.local);
    let mut memberships: Vec<Expr> = binder.domain.iter().map(|set| expr::is_in(&sequence, set)).collect();
    // A variable whose domain depends on the sequence cannot be fixed.
    let is_fixed = |item: &Binder| item.domain.iter().all(|set| !expr::mentions_free(set, binder.local));
    let (fixed, changing): (Vec<Binder>, Vec<Binder>) = others.iter().cloned().partition(is_fixed);
    for item in fixed {
        let name = program.fresh_constant(item.local);
        memberships.extend(item.domain.map(|set| expr::is_in(&name, &set)));
        predicate = expr::substitute_one(program, &predicate, item.local, &name);
    }
    let predicate = expr::for_all(&changing, predicate);
    let at = |value: &Expr| expr::substitute_one(program, &predicate, binder.local, value);
    let hypothesis = expr::implies(&is_nonempty(&sequence), &at(&without_end(program, &sequence, end)));
    let premises = [("sequence", expr::and(memberships, body.span)), ("induction", hypothesis)];
    (
        premises.map(|(label, item)| Hypothesis::local(label, rewrite_closed(program, &item))).into(),
        at(&sequence),
    )
}

fn is_nonempty(sequence: &Expr) -> Expr {
    let [one, length] = [ExprKind::Int(1), ExprKind::Len(sequence.clone())]
        .map(|kind| Expr::new(kind, Sort::Int, sequence.span));
    expr::formula(ExprKind::Compare(Comparison::LessEqual, one, length), sequence.span)
}

/// Builds the sequence without its first or its last element.
fn without_end(program: &Program, sequence: &Expr, end: SequenceEnd) -> Expr {
    let (Sort::Function(_, item), span) = (&sequence.sort, sequence.span) else {
        unreachable!("sequences are functions")
    };
    let int = |kind| Expr::new(kind, Sort::Int, span);
    let (one, local) = (int(ExprKind::Int(1)), program.fresh("i", Sort::Int, span));
    let index = match end {
        SequenceEnd::First => {
            int(ExprKind::Arithmetic(Arithmetic::Add, program.local_expr(local), one.clone()))
        }
        SequenceEnd::Last => program.local_expr(local),
    };
    let last =
        int(ExprKind::Arithmetic(Arithmetic::Subtract, int(ExprKind::Len(sequence.clone())), one.clone()));
    let indices = Expr::new(ExprKind::Range(one, last), Sort::Set(Sort::Int.into()), span);
    let value = Expr::new(ExprKind::Index(sequence.clone(), index), (**item).clone(), span);
    Expr::new(ExprKind::Function(Binder { local, domain: Some(indices) }, value), sequence.sort.clone(), span)
}
