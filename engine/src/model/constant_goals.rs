//! Rejects a proof in which an assumption that was read off the model implies a part of the goal.
//!
//! A user who states `Leader \in Node` or "any two quorums intersect" as an invariant asks whether that is true. So a
//! conjunct about constants alone may use only what defines the family: the module's assumptions, the
//! [basic](Strength::Basic) ones, and that sets are finite.

use std::collections::BTreeSet;

use lang::diag::{Code, Diagnostic};
use lang::typed::{Expr, ExprKind, FactKind, ImplicitAssumptionKind, Module, mentions_variables};
use vcgen::decompose::Decomposition;

use super::ConfiguredModel;
use super::assumptions::{Exclusion, Strength, add_model_assumptions, without_model_assumptions};
use crate::assumptions::consistency::collect_conjuncts;
use crate::assumptions::implied::formula_of;
use crate::attempt::Solving;
use crate::vacuity::solve::implies;
use crate::verdict::checks::{CheckKind, CheckResult, Failure, SideCheck};
use crate::wording::listed;

/// Checks those of the `proved` theorems that have a conjunct about constants. `typed` has all assumptions that the
/// proofs were offered.
pub(super) fn check(
    model: &ConfiguredModel,
    typed: &Module,
    decomposition: &mut Decomposition,
    proved: &BTreeSet<usize>,
    solving: &Solving<'_>,
) -> Vec<SideCheck> {
    let mut goals: Vec<_> =
        proved.iter().map(|fact| (*fact, constant_conjuncts(decomposition, *fact))).collect();
    goals.retain(|(_, conjuncts)| !conjuncts.is_empty());
    if goals.is_empty() {
        return Vec::new();
    }

    let mut basic = without_model_assumptions(typed, |_| true);
    add_model_assumptions(&mut basic, model, Strength::Basic);
    let is_allowed = |name: &str, formula: &Expr| {
        matches!(formula.kind, ExprKind::IsFinite(_)) || basic.facts.iter().any(|fact| fact.name == name)
    };

    let module = &decomposition.program.module;
    let assumed = module.facts.iter().filter(|it| it.kind != FactKind::Theorem);
    let allowed: Vec<Expr> =
        assumed.filter(|it| is_allowed(&it.name, &it.statement)).map(|it| it.statement.clone()).collect();
    let follows = |goal: &Expr, more: &[(&String, &Expr)]| {
        let premises: Vec<Expr> = allowed.iter().chain(more.iter().map(|it| it.1)).cloned().collect();
        implies(decomposition, &premises, goal, solving)
    };

    let mut checks = Vec::new();
    for (fact, conjuncts) in goals {
        let used = module.implicit_assumptions.iter();
        let used = used.filter(|it| it.about == ImplicitAssumptionKind::Value && it.theorems.contains(&fact));
        let mut narrowing: Vec<_> =
            used.filter_map(|it| Some((&it.statement, formula_of(module, it)?))).collect();
        narrowing.retain(|(name, formula)| !is_allowed(name, formula));

        let is_assumed =
            |goal: &&Expr| !narrowing.is_empty() && !follows(goal, &[]) && follows(goal, &narrowing);
        let result = match conjuncts.iter().find(is_assumed) {
            None if solving.stop.is_set() => CheckResult::NotRun("the run was stopped".to_owned()),
            None => CheckResult::Passed,
            Some(goal) => {
                let needed = narrowing.chunks(1).find(|one| follows(goal, one)).unwrap_or(&narrowing);
                assumed_goal(&module.facts[fact].name, goal, needed.iter().map(|it| it.0.clone()).collect())
                    .into()
            }
        };
        checks.push(SideCheck::new(CheckKind::ConstantGoals, [fact], result));
    }
    checks
}

/// The conjuncts of a lemma, or of the invariants of a theorem, that mention no variable.
fn constant_conjuncts(decomposition: &mut Decomposition, fact: usize) -> Vec<Expr> {
    let leaves = decomposition.subjects(fact).into_iter().flat_map(|subject| subject.conjuncts);
    let mut conjuncts: Vec<Expr> = leaves.map(|leaf| leaf.raw).collect();

    let module = &decomposition.program.module;
    collect_conjuncts(module, &module.facts[fact].statement, &mut BTreeSet::new(), &mut conjuncts);
    conjuncts.retain(|it| !mentions_variables(module, it) && !eval::specification::is_temporal(module, it));
    conjuncts
}

fn assumed_goal(theorem: &str, goal: &Expr, assumptions: Vec<String>) -> Failure {
    let cause = format!("ASSUME {}", assumptions.join(r" /\ "));
    let message = format!("a part of `{theorem}` would be proved by assuming {}", listed(&assumptions));
    let label = "true of the configured constants, but no assumption of the module implies it";
    let error = Diagnostic::error(Code("assumed-goal"), message, goal.span, label);
    Failure::Rejected(cause, Box::new(error.help(Exclusion::Proved(assumptions).advice())))
}
