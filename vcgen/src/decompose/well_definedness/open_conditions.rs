//! The well-definedness conditions that are left for the solver, and the link from each obligation to its
//! term.

use std::collections::BTreeMap;
use std::sync::Arc;

use indexmap::{IndexMap, IndexSet};
use lang::ids::Id;
use lang::sort::Sort;
use lang::typed::alpha::AlphaEquivalent;
use lang::typed::{Binder, Expr, ExprKind, Quantifier};

use crate::action::{Branch, Step, substitute_next_values};
use crate::decompose::facts::is_constant;
use crate::decompose::step_context::tier;
use crate::decompose::tree_builder::TreeBuilder;
use crate::obligation::{
    Goal, Hypothesis, ObligationIdx, ObligationKind, OriginalFormula, Remedy, UndefinedTerm,
};
use crate::program::Program;
use crate::rewrite::{Known, rewrite, rewrite_closed};
use crate::well_definedness::{Condition, Shapes};
use crate::{expr, print};

/// The rewriting steps for deciding which fix to suggest.
const REMEDY_STEPS: u64 = 200;

/// The conjuncts that remain to be proved, each with the well-definedness condition that it comes from.
#[derive(Default)]
pub(in crate::decompose) struct OpenConditions(Vec<(Expr, Option<Condition>)>);

impl OpenConditions {
    /// Keeps the conditions that follow neither from record tags, such as `m.type = "1b"`, nor by rewriting.
    pub(super) fn new(program: &Program, shapes: &Shapes, known: &Known, conditions: Vec<Condition>) -> Self {
        Self::of(conditions, |formula| {
            Some(shapes.simplify_requirement(program, formula, &[]))
                .filter(|left| !is_closed(program, known, left))
        })
    }

    /// Like [`Self::new`], in the context of a step.
    pub(super) fn in_step(step: &Step<'_>, shapes: &Shapes, conditions: Vec<Condition>) -> Self {
        let program = step.program;
        Self::of(conditions, |formula| {
            let key = AlphaEquivalent(formula.clone());
            if step.closed_conditions.borrow().contains(&key) {
                return None;
            }
            let left = shapes.simplify_requirement(program, formula, &step.branch.guards);
            let forward =
                if expr::mentions_next(program, &left) { step.substitute_next(&left) } else { left.clone() };
            if !is_closed(program, step.known, &forward) {
                return Some(left);
            }
            step.closed_conditions.borrow_mut().insert(key);
            None
        })
    }

    fn of(conditions: Vec<Condition>, left_of: impl Fn(&Expr) -> Option<Expr>) -> Self {
        let mut open = Vec::new();
        for (formula, condition) in without_subsumed(conditions) {
            let parts = left_of(&formula).map_or_else(Vec::new, |left| expr::conjuncts(&left));
            open.extend(parts.into_iter().map(|part| (part, Some(condition.clone()))));
        }
        // `FALSE` absorbs the other conjuncts.
        match open.iter().position(|(part, _)| expr::is_bool(part, false)) {
            Some(position) => Self(vec![open.swap_remove(position)]),
            None => Self(open),
        }
    }

    /// Adds formulas that do not belong to a single term.
    pub(super) fn extend(&mut self, formulas: &[Expr]) {
        let parts = formulas.iter().flat_map(expr::conjuncts).filter(|part| !expr::is_bool(part, true));
        self.0.extend(parts.map(|part| (part, None)));
    }

    pub(super) fn is_empty(&self) -> bool {
        self.0.is_empty()
    }

    /// Returns the conjunction of all open formulas; `None` if there are none.
    pub(in crate::decompose) fn formula(&self) -> Option<Expr> {
        let span = self.0.first()?.0.span;
        Some(expr::and(self.0.iter().map(|(part, _)| part.clone()), span))
    }

    /// Attaches the term and a suggested fix to each obligation that [`Self::formula`] was split into. The
    /// obligations are below `path`, numbered by conjunct, and may assume the formulas `before`.
    pub(super) fn annotate_obligations(
        &self,
        program: &Program,
        out: &mut TreeBuilder,
        path: &str,
        obligations: &[ObligationIdx],
        (before, branch): (&Arc<[Expr]>, Option<&Branch>),
    ) {
        let mut described = BTreeMap::new();
        for idx in obligations {
            let obligation = &mut out.tree.obligations[*idx];
            let segments = obligation.id.strip_prefix(path).unwrap_or_default();
            let number = segments.split(['.', '#']).nth(1).and_then(|it| it.parse::<usize>().ok());
            let position = if self.0.len() == 1 { Some(0) } else { number.and_then(|it| it.checked_sub(1)) };
            let entry = position.and_then(|at| Some((at, self.0.get(at)?.1.as_ref()?)));
            // A state that falsifies a well-definedness condition does not refute the theorem.
            obligation.original = None;
            let Some((position, condition)) = entry else {
                obligation.undefined = Some(UndefinedTerm { term: None, remedy: None });
                continue;
            };

            obligation.span = condition.term.span;
            if matches!(condition.term.kind, ExprKind::Choose(..)) {
                postpone_choices(program, &mut obligation.hypotheses);
            }
            let (undefined, conjecture) = described.entry(position).or_insert_with(|| {
                let is_of_state = obligation.kind != ObligationKind::Initiation;
                let goal = is_of_state
                    .then(|| state_predicate(program, condition, branch))
                    .flatten()
                    .map(Goal::State);
                let conjecture =
                    goal.map(|goal| OriginalFormula { before: Arc::clone(before), branch: None, goal });
                (describe_undefined_term(program, condition, branch), conjecture.map(Arc::new))
            });
            (obligation.undefined, obligation.conjecture) = (Some(undefined.clone()), conjecture.clone());
        }
    }
}

/// The conditions with their formulas, without those that another one implies because it has the same conclusion
/// and a subset of their premises. A `LET` definition has the same conditions wherever it is used.
fn without_subsumed(conditions: Vec<Condition>) -> Vec<(Expr, Condition)> {
    let mut formulas: Vec<Option<Expr>> = conditions.iter().map(|it| Some(it.formula())).collect();
    let mut kept: IndexMap<AlphaEquivalent, Vec<(usize, IndexSet<AlphaEquivalent>)>> = IndexMap::new();
    for position in 0..formulas.len() {
        let Some(mut conclusion) = formulas[position].as_ref() else { continue };
        let mut premises = IndexSet::new();
        while let ExprKind::Implies(premise, rest) = &conclusion.kind {
            premises.extend(expr::conjuncts(premise).into_iter().map(AlphaEquivalent));
            conclusion = rest;
        }
        let rivals = kept.entry(AlphaEquivalent(conclusion.clone())).or_default();
        if rivals.iter().any(|(_, others)| others.is_subset(&premises)) {
            formulas[position] = None;
            continue;
        }
        for (weaker, _) in rivals.extract_if(.., |(_, others)| premises.is_subset(others)) {
            formulas[weaker] = None;
        }
        rivals.push((position, premises));
    }
    formulas
        .into_iter()
        .zip(conditions)
        .filter_map(|(formula, condition)| Some((formula?, condition)))
        .collect()
}

/// Moves the facts that mention a `CHOOSE` to the last tier (relevance rank), so that the solver gets them
/// last. They rarely show that a choice has a witness, and the definition of a maximum causes a matching loop
/// that produces ever greater members.
fn postpone_choices(program: &Program, hypotheses: &mut [Hypothesis]) {
    let mut has_choice: Vec<bool> = Vec::new();
    let mentions_choice = |e: &Expr, has_choice: &[bool]| {
        expr::any(e, &mut |node| match &node.kind {
            ExprKind::Choose(..) => true,
            ExprKind::Apply(operator, ..) => has_choice.get(operator.index()) == Some(&true),
            _ => false,
        })
    };
    for operator in &program.module.operators {
        has_choice.push(mentions_choice(&operator.body, &has_choice));
    }
    for hypothesis in hypotheses.iter_mut().filter(|it| it.tier > tier::NEAR) {
        if mentions_choice(&hypothesis.formula, &has_choice) {
            hypothesis.tier = tier::REMOTE;
        }
    }
}

/// A condition with its whole path, as a closed formula about the state before the step, if it is one.
fn state_predicate(program: &Program, condition: &Condition, branch: Option<&Branch>) -> Option<Expr> {
    let formula = match branch {
        Some(branch) => {
            let guards: Vec<Expr> =
                branch.guards.iter().filter(|it| !expr::mentions_next(program, it)).cloned().collect();
            let formula = condition.clone().in_branch(&branch.params, &guards).formula();
            substitute_next_values(program, &formula, &branch.next)
        }
        None => condition.formula(),
    };
    let is_closed = !expr::mentions_next(program, &formula) && expr::free_locals(&formula).is_empty();
    (is_closed && !is_constant(program, &formula)).then_some(formula)
}

fn describe_undefined_term(
    program: &Program,
    condition: &Condition,
    branch: Option<&Branch>,
) -> UndefinedTerm {
    let term = Some(print::formula(program, &condition.term));
    if condition.is_untyped() {
        return UndefinedTerm { term, remedy: None };
    }
    let closed = branch.map_or_else(
        || condition.clone(),
        |branch| condition.clone().in_branch(&branch.params, &branch.guards),
    );
    let conjunct = closed.conjunct(program);
    let rewritten = program.budget().with_limit(REMEDY_STEPS, || rewrite_closed(program, &conjunct));
    let remedy = if expr::is_bool(&rewritten, false) {
        Remedy::Unreachable
    } else if expr::mentions_next(program, &conjunct) {
        Remedy::Guard(print::formula(program, &condition.conjunct(program)))
    } else if is_constant(program, &conjunct) {
        Remedy::Assumption(print::formula(program, &conjunct))
    } else {
        Remedy::Invariant(conjunct)
    };
    UndefinedTerm { term, remedy: Some(remedy) }
}

fn is_closed(program: &Program, known: &Known, formula: &Expr) -> bool {
    expr::is_bool(&rewrite(program, known, formula), true) || is_met_by_empty_set(program, known, formula)
}

/// Whether the conclusion of a formula is an existential over sets with the empty set as a witness, which
/// solvers do not try.
fn is_met_by_empty_set(program: &Program, known: &Known, formula: &Expr) -> bool {
    match &formula.kind {
        ExprKind::Implies(_, conclusion) => is_met_by_empty_set(program, known, conclusion),
        ExprKind::Quantifier(Quantifier::Exists, binders, body) => {
            let [Binder { local, domain: Some(domain) }] = binders.as_slice() else { return false };
            let sort = program.sort_of(*local);
            if !matches!(sort, Sort::Set(_)) {
                return false;
            }
            let empty = Expr::new(ExprKind::SetEnum(Vec::new()), sort, formula.span);
            let chosen = expr::substitute(program, body, &BTreeMap::from([(*local, empty.clone())]));
            let holds = expr::and([expr::is_in(&empty, domain), chosen], formula.span);
            expr::is_bool(&rewrite(program, known, &holds), true)
        }
        _ => false,
    }
}
