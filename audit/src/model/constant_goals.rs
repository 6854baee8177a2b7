//! Rejects a proof in which an assumption that was read off the model implies a part of the goal.
//!
//! A user who states `Leader \in Node` or "any two quorums intersect" as an invariant asks whether that is true. So a
//! part about constants alone may use only the module's assumptions and the types of the constants: their sorts, that
//! numbers are natural, and that sets are finite. A theorem that states such a type must not assume it either.

use std::collections::BTreeSet;

use lang::diag::{Code, Diagnostic};
use lang::typed::{
    BuiltinSet, Expr, ExprKind, FactKind, ImplicitAssumption, ImplicitAssumptionKind, Module, OperatorId,
    Quantifier, TemporalOp, mentions_variables,
};
use problem::assumptions::{Exclusion, without_model_assumptions};
use problem::consistency::constants_of;
use sorted_prover::solving::Solving;
use sorted_prover::vacuity::solve::implies;
use vcgen::decompose::Decomposition;
use vcgen::expr::{free_locals, visit_reachable};
use verdict::wording::listed;

use crate::assumptions::implied::formula_of;
use crate::statuses::checks::{CheckKind, CheckResult, Failure, SideCheck};

/// Checks those of the `proved` theorems that have a part about constants. `typed` has all assumptions that the
/// proofs were offered.
pub(super) fn check(
    typed: &Module,
    decomposition: &mut Decomposition,
    proved: &BTreeSet<usize>,
    solving: &Solving<'_>,
) -> Vec<SideCheck> {
    let mut goals: Vec<_> = proved.iter().map(|fact| (*fact, constant_parts(decomposition, *fact))).collect();
    goals.retain(|(_, parts)| !parts.is_empty());
    if goals.is_empty() {
        return Vec::new();
    }

    let written = without_model_assumptions(typed, |_| true);
    let is_allowed =
        |name: &str, formula: &Expr| is_type(formula) || written.facts.iter().any(|fact| fact.name == name);

    let module = &decomposition.program.module;
    let assumed = module.facts.iter().filter(|it| it.kind != FactKind::Theorem);
    let allowed: Vec<Expr> =
        assumed.filter(|it| is_allowed(&it.name, &it.statement)).map(|it| it.statement.clone()).collect();
    let follows = |goal: &Expr, more: &[(&String, &Expr)]| {
        let premises: Vec<Expr> = allowed.iter().chain(more.iter().map(|it| it.1)).cloned().collect();
        implies(decomposition, &premises, goal, solving)
    };

    let mut checks = Vec::new();
    for (fact, parts) in goals {
        let used = module.implicit_assumptions.iter();
        let used = used.filter(|it| it.about == ImplicitAssumptionKind::Value && it.theorems.contains(&fact));
        let mut narrowing: Vec<_> =
            used.filter_map(|it| Some((&it.statement, formula_of(module, it)?))).collect();
        narrowing.retain(|(name, formula)| !is_allowed(name, formula));

        let open = parts.iter().filter(|goal| !narrowing.is_empty() && follows(goal, &[]) != Some(true));
        let open: Vec<_> = open.map(|goal| (goal, follows(goal, &narrowing))).collect();
        let result = match open.iter().find(|(_, is_assumed)| *is_assumed == Some(true)) {
            None if open.iter().any(|(_, is_assumed)| is_assumed.is_none()) => CheckResult::NotRun(
                "the solver cannot tell whether an assumption implies a part of the goal".to_owned(),
            ),
            None if module.facts[fact].rejection.is_some() && !narrowing.is_empty() => {
                CheckResult::without_sorts()
            }
            None => CheckResult::Passed,
            Some((goal, _)) => {
                let mut needed = narrowing.clone();
                for position in (0..needed.len()).rev() {
                    let assumption = needed.remove(position);
                    if follows(goal, &needed) != Some(true) {
                        needed.insert(position, assumption);
                    }
                }
                let label = "true of the configured constants, but no assumption of the module implies it";
                let needed = needed.iter().map(|it| it.0.clone()).collect();
                assumed_goal(&module.facts[fact].name, goal, label, needed).into()
            }
        };
        checks.push(SideCheck::new(CheckKind::ConstantGoals, [fact], result));
    }
    checks
}

/// Rejects those of the `proved` theorems that state the type of a constant, and assume it. A configured model has
/// that type, so with one only a theorem that states nothing else is rejected.
pub(crate) fn restated(
    decomposition: &mut Decomposition,
    proved: &BTreeSet<usize>,
    has_model: bool,
) -> Vec<SideCheck> {
    let added = decomposition.program.module.implicit_assumptions.clone();
    let mut checks = Vec::new();
    for fact in proved {
        let used = || added.iter().filter(|it| !it.is_type_premise() && it.theorems.contains(fact));
        if used().next().is_none() {
            continue;
        }
        let mut parts = constant_parts(decomposition, *fact);
        parts.retain(|part| !matches!(part.kind, ExprKind::And(_) | ExprKind::Apply(..)));

        let module = &decomposition.program.module;
        let restated: Vec<_> =
            parts.iter().filter_map(|it| Some((it, used().find(|a| states_type(module, it, a))?))).collect();
        let theorem = &module.facts[*fact];
        let is_whole = restated.len() == parts.len() && is_constant(module, &theorem.statement);
        if let Some((part, assumption)) = restated.first().filter(|_| is_whole || !has_model) {
            let label = "no assumption of the module implies this";
            let failure = assumed_goal(&theorem.name, part, label, vec![assumption.statement.clone()]);
            checks.push(SideCheck::new(CheckKind::ConstantGoals, [*fact], failure));
        }
    }
    checks
}

/// Whether a formula states the type of the constant that an added assumption gives a type.
fn states_type(module: &Module, formula: &Expr, assumption: &ImplicitAssumption) -> bool {
    let is_subject = |term: &Expr| {
        let mut constants = constants_of(module, term).into_iter();
        matches!(term.kind, ExprKind::Constant(_))
            && constants.any(|it| module.constants[it].name == assumption.name)
    };
    let is_size = assumption.about == ImplicitAssumptionKind::Size;
    if let ExprKind::In(term, set) | ExprKind::SubsetEq(term, set) = &formula.kind {
        let mut has_builtin = false;
        visit_reachable(module, [set], |it| has_builtin |= matches!(it.kind, ExprKind::Builtin(_)));
        return !is_size && has_builtin && is_subject(term);
    }
    matches!(&formula.kind, ExprKind::IsFinite(set) if is_size && is_subject(set))
}

/// Whether an assumption says only that a set is finite, or that a constant is a natural number.
fn is_type(formula: &Expr) -> bool {
    let is_naturals = |set: &Expr| matches!(set.kind, ExprKind::Builtin(BuiltinSet::Nat));
    matches!(formula.kind, ExprKind::IsFinite(_))
        || matches!(&formula.kind, ExprKind::In(_, set) if is_naturals(set))
}

/// The parts of a theorem that it asserts about constants alone.
fn constant_parts(decomposition: &mut Decomposition, fact: usize) -> Vec<Expr> {
    let leaves = decomposition.subjects(fact).into_iter().flat_map(|subject| subject.conjuncts);
    let mut pending: Vec<Expr> = leaves.map(|leaf| leaf.raw).collect();
    let module = &decomposition.program.module;
    pending.push(module.facts[fact].statement.clone());

    let (mut parts, mut seen) = (Vec::new(), BTreeSet::new());
    while let Some(formula) = pending.pop() {
        let is_part = is_constant(module, &formula);
        if !is_part || matches!(formula.kind, ExprKind::And(_) | ExprKind::Apply(..)) {
            pending.extend(asserted_operands(module, &formula, &mut seen));
        }
        parts.extend(is_part.then_some(formula));
    }

    // The smallest parts make the best reports.
    parts.reverse();
    parts
}

/// The operands that a formula asserts, perhaps under a condition. Each definition is entered once.
#[expect(clippy::wildcard_enum_match_arm, reason = "other formulas assert none of their operands")]
fn asserted_operands(module: &Module, formula: &Expr, seen: &mut BTreeSet<OperatorId>) -> Vec<Expr> {
    match &formula.kind {
        ExprKind::And(items) => items.clone(),
        // Within a disjunct, such as an action of a refined specification, a formula about constants is a guard.
        ExprKind::Or(items) => items.iter().filter(|it| is_constant(module, it)).cloned().collect(),
        ExprKind::If(_, then, otherwise) => vec![then.clone(), otherwise.clone()],
        ExprKind::Implies(_, body)
        | ExprKind::Quantifier(Quantifier::Forall, _, body)
        | ExprKind::Always(body)
        | ExprKind::ActionBox(body, _) => vec![body.clone()],
        ExprKind::Temporal(TemporalOp::Eventually | TemporalOp::LeadsTo, operands) => {
            operands.last().into_iter().cloned().collect()
        }
        ExprKind::Apply(operator, ..) if seen.insert(*operator) => {
            vec![module.operators[*operator].body.clone()]
        }
        _ => Vec::new(),
    }
}

fn is_constant(module: &Module, formula: &Expr) -> bool {
    !mentions_variables(module, formula)
        && !eval::specification::is_temporal(module, formula)
        && free_locals(formula).is_empty()
}

fn assumed_goal(theorem: &str, goal: &Expr, label: &str, assumptions: Vec<String>) -> Failure {
    let cause = format!("ASSUME {}", assumptions.join(r" /\ "));
    let message = format!("a part of `{theorem}` would be proved by assuming {}", listed(&assumptions));
    let error = Diagnostic::error(Code("assumed-goal"), message, goal.span, label);
    Failure::Rejected(cause, Box::new(error.help(Exclusion::Proved(assumptions).advice())))
}
