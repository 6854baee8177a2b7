//! Settles vacuity checks without the solver, by finding states of a small finite instance in which an action
//! is enabled and all hypotheses of the proof hold.
//!
//! Soundness: a check is settled only if the strict evaluator (which never approximates an infinite set)
//! confirms the guards of its branch (a case of the action) and all other hypotheses, for the same values of
//! the branch's bound variables. Checks without a witness go to the solver.

use std::collections::{BTreeMap, BTreeSet};
use std::time::Duration;

use budget::Budget;
use budget::stop::Stop;
use eval::evaluate::{Bounds, Evaluator, Moment};
use eval::samples::{Samples, Size, most_typical};
use eval::specification;
use eval::successors::SpecPlan;
use lang::typed::{Expr, Module};
use vcgen::decompose::Decomposition;
use vcgen::obligation::{Hypothesis, ObligationIdx, Source, VacuityCheck, VacuitySubject};

/// A theorem with fewer checks than this goes directly to the solver.
const MIN_CHECKS: usize = 32;
/// The work for each check, which is about that of a solver query.
const WORK_PER_CHECK: Duration = Duration::from_millis(20);

/// The checks of the branches that are whole actions, of which the model check has taken a step.
pub(crate) fn taken_in_model(checks: &[VacuityCheck], taken: &BTreeSet<String>) -> Vec<ObligationIdx> {
    let mut by_action: BTreeMap<&str, Vec<ObligationIdx>> = BTreeMap::new();
    for check in checks {
        let VacuitySubject::Action { branch, .. } = &check.subject else { continue };
        let last = branch.rsplit('.').next().and_then(|segment| segment.split('#').next());
        by_action.entry(last.unwrap_or_default()).or_default().push(check.obligation);
    }

    // The model check does not tell the uses of one definition apart.
    by_action.retain(|action, uses| taken.contains(*action) && uses.len() == 1);
    by_action.into_values().flatten().collect()
}

/// Returns the open checks for which a witness state is found.
pub(crate) fn witnessed_checks(
    decomposition: &Decomposition,
    open: &[ObligationIdx],
    samples: &Samples,
    stop: &Stop,
) -> BTreeSet<ObligationIdx> {
    let open: BTreeSet<ObligationIdx> = open.iter().copied().collect();
    let mut by_theorem: BTreeMap<&str, Vec<&VacuityCheck>> = BTreeMap::new();
    for check in decomposition.tree.vacuity.iter().filter(|check| open.contains(&check.obligation)) {
        if let VacuitySubject::Action { theorem, .. } = &check.subject {
            by_theorem.entry(theorem).or_default().push(check);
        }
    }
    by_theorem.retain(|_, checks| checks.len() >= MIN_CHECKS);
    if by_theorem.is_empty() {
        return BTreeSet::new();
    }
    let program = &decomposition.program;
    let module = program.module_with_locals();
    let each = by_theorem.into_iter();
    each.flat_map(|(theorem, checks)| {
        witness_theorem_checks(decomposition, &module, theorem, &checks, samples, stop)
    })
    .collect()
}

fn witness_theorem_checks(
    decomposition: &Decomposition,
    module: &Module,
    theorem: &str,
    checks: &[&VacuityCheck],
    samples: &Samples,
    stop: &Stop,
) -> BTreeSet<ObligationIdx> {
    let mut witnessed = BTreeSet::new();
    let fact = module.facts.iter().find(|fact| fact.name == theorem);
    let Some(spec) = fact.and_then(|fact| specification::specification(module, fact)) else {
        return witnessed;
    };
    let mut open: Vec<(ObligationIdx, Expr)> = checks
        .iter()
        .filter_map(|check| Some((check.obligation, witness_formula(decomposition, check)?)))
        .collect();
    let budget = Budget::new(WORK_PER_CHECK * u32::try_from(checks.len()).unwrap_or(u32::MAX));
    let is_over = || stop.is_set() || budget.is_exhausted();
    let steps = SpecPlan::new(module, &spec);

    // With one element per sort, the path to each action is shortest. Some actions need a second element.
    for members in [1, 2] {
        if open.is_empty() || is_over() {
            break;
        }
        let found = samples.of_size(&steps, Size { members, highest: 2 }, &|| stop.is_set());
        let Some(sample) = most_typical(found.all.iter().filter(|it| it.is_confirmed)) else { continue };

        let evaluator = Evaluator::new(module, &sample.instance, Bounds::Strict).until(&is_over);
        for state in sample.states.iter().take_while(|_| !is_over()) {
            let is_satisfied = |formula: &Expr| {
                evaluator.formula(formula, Moment { now: Some(state), next: None }) == Ok(true)
            };
            witnessed.extend(open.extract_if(.., |(_, formula)| is_satisfied(formula)).map(|(idx, _)| idx));
        }
    }
    witnessed
}

/// The formula that a witness must satisfy: the branch is enabled and all other hypotheses hold.
fn witness_formula(decomposition: &Decomposition, check: &VacuityCheck) -> Option<Expr> {
    let hypotheses = &decomposition.tree.obligations[check.obligation].hypotheses;
    // The evaluator expands definitions itself, so the hypotheses that state them are not needed.
    let is_definition =
        |hypothesis: &Hypothesis| matches!(hypothesis.sources.first(), Some(Source::Definition(_)));
    let known = hypotheses.iter().filter(|hypothesis| !hypothesis.is_guard() && !is_definition(hypothesis));
    let known = known.map(|hypothesis| hypothesis.formula.clone());
    check.branch.as_ref().map(|branch| branch.taken_with(&decomposition.program, known))
}
