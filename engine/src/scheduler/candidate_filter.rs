//! Filters Houdini's candidates on finite instances, before any solver query.
//!
//! A candidate that is false in a reachable state is no invariant. One that a step falsifies from a state
//! that satisfies all candidates is in no inductive subset. Houdini would drop both anyway, at a higher cost.

use std::collections::{BTreeMap, BTreeSet};
use std::time::Duration;

use eval::evaluate::{Bounds, Evaluator, Moment};
use eval::replay::Counterexample;
use eval::search::instance_samples::{InstanceSampler, SampledInstance, is_refuted};
use eval::specification::SafetySpec;
use eval::successors::{SpecPlan, Stepper, formulas};
use eval::value::State;
use lang::typed::{Expr, ExprKind, Module, Time, VariableId};
use refute::{Deadline, Gate, StepProblem, StepSolver};
use vcgen::decompose::{
    CandidateInvariants, Decomposition, SpecCandidates, SpecPosition, collect_candidate_invariants,
};
use vcgen::obligation::{Alternative, ObligationKind};

use super::ProofState;
use crate::stop::Stop;
use crate::verdict::ObligationVerdict;

/// The size of constant sets, and the time limit for sampling their states.
const SIZE: u32 = 3;
const TIME: Duration = Duration::from_millis(300);
/// The time limit of all SAT queries about steps, and the conflict budget of each.
const TIME_FOR_STEPS: Duration = Duration::from_secs(2);
const CONFLICTS: u64 = 100_000;
/// The size limit of the circuit for these queries.
const MAX_GATES: usize = 1_000_000;

/// For each specification worth strengthening, the names of the candidates that are ruled out. A theorem is
/// skipped if its own invariant is ruled out, or if an earlier invariant of its specification is
/// `refuted`. The `proved` invariants are assumed before a step.
pub(super) fn filter_candidates(
    state: &ProofState,
    mut open: BTreeSet<usize>,
    proved: &BTreeSet<usize>,
    refuted: &BTreeSet<usize>,
    stop: &Stop,
) -> BTreeMap<SpecPosition, BTreeSet<String>> {
    loop {
        let CandidateInvariants { module, by_specification: of_each } =
            collect_candidate_invariants(&state.decomposition, &open);
        let mut found = BTreeMap::new();
        let n_open = open.len();
        let is_hopeless = |it: &SpecCandidates| it.earlier.iter().any(|(fact, _)| refuted.contains(fact));
        for candidate in of_each.into_iter().filter(|it| !is_hopeless(it)) {
            let spec = SafetySpec { init: candidate.init.clone(), next: candidate.next.clone() };
            let explorer = Explorer { module: &module, steps: &SpecPlan::new(&module, &spec), stop };
            let instances =
                if candidate.has_state_constraint { Vec::new() } else { explorer.sample_instances(&spec) };
            let is_false = |formula: &Expr| is_refuted(&module, &instances, formula);
            let SpecCandidates {
                position: about,
                conjuncts: candidate_conjuncts,
                theorem_conjuncts: claimed,
                earlier,
                ..
            } = candidate;
            let (refuted, left): (Vec<_>, Vec<_>) =
                candidate_conjuncts.into_iter().partition(|(_, formula)| is_false(formula));
            let known: Vec<Expr> = earlier
                .into_iter()
                .filter(|(fact, _)| proved.contains(fact))
                .map(|(_, known)| known)
                .collect();
            let mut ruled_out: BTreeSet<String> = refuted.into_iter().map(|(name, _)| name).collect();
            let satisfies_all = |it: &Counterexample| {
                let evaluator = Evaluator::new(&module, &it.instance, Bounds::Strict);
                let before = Moment { now: it.before.as_ref(), next: None };
                let mut formulas = left.iter().map(|(_, formula)| formula).chain(&known);
                formulas.all(|formula| evaluator.formula(formula, before) == Ok(true))
            };
            // A counterexample to induction that no candidate excludes remains one, whichever are added.
            if counterexamples_to_induction(state, about.0).any(satisfies_all) {
                ruled_out.extend(claimed.iter().cloned());
            }
            if let Some(instance) = instances.first().filter(|_| ruled_out.is_disjoint(&claimed)) {
                ruled_out.extend(explorer.not_inductive(&spec, instance, left, &known));
            }
            // No subset of the candidates makes this invariant inductive.
            if !ruled_out.is_disjoint(&claimed) {
                open.remove(&about.0);
            }
            found.insert(about, ruled_out);
        }
        if open.len() == n_open {
            return found;
        }
    }
}

/// The confirmed counterexamples to the inductive step of a theorem's invariant.
fn counterexamples_to_induction(state: &ProofState, fact: usize) -> impl Iterator<Item = &Counterexample> {
    let ProofState { decomposition: Decomposition { tree, .. }, results, .. } = state;
    let plans = tree.theorems.iter().filter(move |plan| plan.fact == fact);
    plans.flat_map(|plan| &plan.alternatives).flat_map(Alternative::all_obligations).filter_map(move |idx| {
        let obligation = &tree.obligations[idx];
        let is_inductive_step = matches!(obligation.kind, ObligationKind::Consecution { .. });
        let ObligationVerdict::Refuted(refutation) = results.verdicts.obligations.get(&idx)? else {
            return None;
        };
        (is_inductive_step && obligation.undefined.is_none()).then_some(&refutation.counterexample)
    })
}

/// A specification whose finite instances are explored.
struct Explorer<'a> {
    module: &'a Module,
    steps: &'a SpecPlan<'a>,
    stop: &'a Stop,
}

impl Explorer<'_> {
    /// Samples of reachable states; empty if none can be computed.
    fn sample_instances(&self, spec: &SafetySpec) -> Vec<SampledInstance> {
        let (init, next) = formulas(self.module, spec);
        let is_over = || self.stop.is_set();
        let (steps, formulas) = (self.steps, [&init, &next]);
        let look = InstanceSampler {
            steps,
            formulas: &formulas,
            size: SIZE,
            seed: 0,
            time: TIME,
            is_over: &is_over,
        };
        look.sample_instances()
    }

    /// Houdini on one instance: the names of the candidates that some step falsifies from a state that
    /// satisfies all remaining ones. The evaluator confirms each such step.
    fn not_inductive(
        &self,
        spec: &SafetySpec,
        instance_id: &SampledInstance,
        left: Vec<(String, Expr)>,
        known: &[Expr],
    ) -> BTreeSet<String> {
        let mut dropped = BTreeSet::new();
        let formulas_of = left.iter().map(|(_, formula)| formula).chain(known);
        let Some(typing) = type_invariants(self.module, formulas_of) else { return dropped };
        let (_, next) = formulas(self.module, spec);
        let deadline = Deadline::after(TIME_FOR_STEPS);
        let is_over = || self.stop.is_set() || deadline.is_past();
        let of = StepProblem {
            module: self.module,
            instance: &instance_id.instance,
            typing: &typing,
            next: &next,
            is_exhaustive: false,
            max_gates: MAX_GATES,
        };
        let mut step = StepSolver::new(&of, self.stop.flag(), deadline, &is_over);
        let with_gates = |(name, formula): (String, Expr)| {
            let gates = (step.before(&formula), step.after(&formula));
            (name, formula, gates)
        };
        let mut left: Vec<(String, Expr, (Gate, Gate))> = left.into_iter().map(with_gates).collect();
        let known: Vec<Gate> = known.iter().map(|formula| step.before(formula)).collect();
        if step.is_incomplete() {
            return dropped;
        }
        let evaluator = Evaluator::new(self.module, &instance_id.instance, Bounds::Bounded);
        let stepper = Stepper::new(self.steps, &instance_id.instance);
        let is_false = |formula: &Expr, state: &State| {
            evaluator.formula(formula, Moment { now: Some(state), next: None }) == Ok(false)
        };
        while !left.is_empty() && !is_over() {
            let after: Vec<Gate> = left.iter().map(|(_, _, (_, after))| *after).collect();
            let mut assumed = vec![step.is_taken(), !step.all(&after)];
            assumed.extend(left.iter().map(|(_, _, (before, _))| *before).chain(known.iter().copied()));
            if step.is_satisfiable(&assumed, CONFLICTS) != Some(true) {
                break;
            }
            let Some((before, after)) = step.states() else { break };
            if left.iter().any(|(_, formula, _)| is_false(formula, &before))
                || stepper.step_to(&before, &after).is_none()
            {
                break;
            }
            let (lost, kept): (Vec<_>, Vec<_>) =
                left.into_iter().partition(|(_, formula, _)| is_false(formula, &after));
            left = kept;
            if lost.is_empty() {
                break;
            }
            dropped.extend(lost.into_iter().map(|(name, _, _)| name));
        }
        dropped
    }
}

/// A type invariant for each variable, if the formulas contain one for all.
fn type_invariants<'e>(module: &Module, formulas: impl Iterator<Item = &'e Expr>) -> Option<Vec<Expr>> {
    let mut found: BTreeMap<VariableId, Expr> = BTreeMap::new();
    for formula in formulas.flat_map(vcgen::expr::conjuncts) {
        if let ExprKind::In(subject, _) | ExprKind::SubsetEq(subject, _) = &formula.kind
            && let ExprKind::Variable(id, Time::Now) = subject.kind
        {
            found.entry(id).or_insert(formula);
        }
    }
    (found.len() == module.variables.len()).then(|| found.into_values().collect())
}
