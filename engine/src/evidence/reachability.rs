//! Searches for traces that violate a theorem, which distinguish a real bug from a weak invariant.
//!
//! Each counterexample to induction suggests an instance and the conjuncts to check. The searches for all of
//! them take turns with growing numbers of states, on that instance and on a default one.
//!
//! Soundness: the evaluator confirms the whole trace, from an initial state through steps of the
//! specification to a state that violates the theorem.

use std::cell::LazyCell;
use std::cmp::Reverse;
use std::collections::BTreeSet;
use std::sync::atomic::{AtomicBool, Ordering};
use std::time::Duration;

use budget::Budget;
use eval::evaluate::{Bounds, Evaluator, Moment};
use eval::instance::Instance;
use eval::replay::{Counterexample, Subject};
use eval::samples::Size;
use eval::search::symmetry::Symmetry;
use eval::search::{
    self, Confirmation, Limit, Limits, Predicate, SearchEnd, SearchTask, confirm_trace, conjuncts, search,
    search_reachability, violating_step,
};
use eval::specification::{self, Refinement, SafetySpec};
use eval::successors::SpecPlan;
use lang::typed::{Expr, Module};

use super::search::{Refuter, SearchEffort, Searches, Target};
use super::{Reachability, Refutation, SearchFinding, ViolatingTrace};

/// The number of states of each turn. Each level of `SearchEffort` adds one turn.
const TURNS: [usize; 3] = [3_000, 20_000, 100_000];
/// The work of a search of the last turn; earlier turns get their share.
const MAX_TIME: Duration = Duration::from_secs(3);
const MIN_TIME: Duration = Duration::from_millis(500);
/// The number of counterexamples of one theorem that take part in the later turns.
const MAX_PER_THEOREM: usize = 2;
/// The size of the default instance.
const DEFAULT_SIZE: Size = Size { members: 2, highest: 2 };

/// Searches for traces to the violations that the counterexamples suggest. A theorem without a counterexample
/// is model-checked on the default instance.
pub(super) fn find_traces(
    refuter: &Refuter<'_>,
    searches: &mut Searches,
    targets: &[&Target<'_>],
    effort: SearchEffort,
) {
    let (typed, stop) = (refuter.module, refuter.limits.stop);
    let default = LazyCell::new(|| {
        // The configured model has been checked, so other constants can wait for a later search.
        if effort == SearchEffort::Brief && refuter.front.model.is_some() {
            return None;
        }
        let spec =
            targets.iter().find_map(|it| specification::specification(typed, &typed.facts[it.fact]))?;
        default_instance(refuter, &spec)
    });
    let n_turns = match effort {
        SearchEffort::Brief => 1,
        SearchEffort::Moderate => 2,
        SearchEffort::Full => TURNS.len(),
    };
    let facts: BTreeSet<usize> = targets.iter().map(|it| it.fact).collect();
    for &n_states in &TURNS[..n_turns] {
        let tracer = Tracer { typed, stop, n_states, default: &|| default.as_ref() };
        for fact in &facts {
            let of_theorem = || targets.iter().copied().filter(|it| it.fact == *fact);
            let with_counterexample: Vec<&Target<'_>> =
                of_theorem().filter(|it| searches.refutation(it.claim).is_some()).collect();
            if with_counterexample.is_empty() {
                tracer.check_theorem(refuter, searches, &of_theorem().collect::<Vec<_>>());
            }
            for (position, target) in with_counterexample.iter().enumerate() {
                let is_violated = with_counterexample
                    .iter()
                    .any(|it| searches.refutation(it.claim).is_some_and(|it| it.refutes_theorem));
                if n_states == TURNS[0] || (!is_violated && position < MAX_PER_THEOREM) {
                    tracer.trace(searches, target);
                }
            }
            refuter.announce(searches, targets);
        }
    }
}

/// The sampled instance in which most actions are taken. The first ones are often degenerate, such as one without
/// quorums.
fn default_instance(refuter: &Refuter<'_>, spec: &SafetySpec) -> Option<Instance> {
    let is_stopped = || refuter.limits.stop.load(Ordering::Relaxed);
    let samples =
        refuter.front.samples.of_size(&SpecPlan::new(refuter.module, spec), DEFAULT_SIZE, &is_stopped);
    let best = samples.all.iter().filter(|it| it.is_confirmed).min_by_key(|it| Reverse(it.n_actions))?;

    let mut instance = Instance { integers: 0..=DEFAULT_SIZE.highest, ..best.instance.clone() };
    // With seed 0, `CHOOSE` takes the least candidate, which is often the least interesting.
    instance.choices.seed = 1;
    Some(instance)
}

/// Refutes the goals that the end of a violating trace falsifies. Other theorems may be false along that trace.
pub(super) fn record_violation(
    refuter: &Refuter<'_>,
    searches: &mut Searches,
    targets: &[&Target<'_>],
    run: &ViolatingTrace,
) {
    let (module, program) = (refuter.decomposed_module(), &refuter.decomposition.program);
    let evaluator = Evaluator::new(&module, &run.instance, Bounds::Strict);
    for target in targets {
        let (before, after) = match (target.subject, run.trace.states.as_slice()) {
            (Subject::Initiation, [only]) => (only, None),
            (Subject::Consecution, [.., before, after]) => (before, Some(after)),
            _ => continue,
        };
        let value = |formula: &Expr| evaluator.formula(formula, Moment { now: Some(before), next: after });
        let is_its_step =
            target.claim.branch.as_ref().is_none_or(|it| value(&it.formula(program)) == Ok(true));
        if is_its_step && value(&target.claim.formula(program)) == Ok(false) {
            let counterexample = Counterexample {
                instance: run.instance.clone(),
                before: Some(before.clone()),
                after: after.cloned(),
            };
            let reach = Some(Reachability::Violated(Box::new(run.clone())));
            searches.record(target, Refutation { counterexample, reach, refutes_theorem: true });
        }
    }
}

/// The searches of one turn.
struct Tracer<'a> {
    typed: &'a Module,
    stop: &'a AtomicBool,
    n_states: usize,
    default: &'a dyn Fn() -> Option<&'a Instance>,
}

impl Tracer<'_> {
    /// Records whether the violation in a counterexample is reachable.
    fn trace(&self, searches: &mut Searches, target: &Target<'_>) {
        let Some(entry) = searches.entry(target).filter(|it| it.n_states_traced < self.n_states) else {
            return;
        };
        let SearchFinding::Refuted(refutation) = &mut entry.search.finding else { return };
        entry.n_states_traced = self.n_states;
        if matches!(refutation.reach, Some(Reachability::Violated(_) | Reachability::Reached { .. })) {
            return;
        }
        let theorem = &self.typed.facts[target.fact];
        refutation.reach = if let Some(claim) = specification::invariance_claim(self.typed, theorem) {
            let parts =
                entry.falsified.iter().flat_map(|formula| conjuncts(self.typed, &theorem.name, formula));
            self.reach_violation(&claim.spec, &refutation.counterexample, parts.collect())
        } else {
            specification::refinement(self.typed, theorem)
                .and_then(|it| self.reach_step(&it, &refutation.counterexample))
        };
        let is_reachable =
            matches!(refutation.reach, Some(Reachability::Violated(_) | Reachability::Reached { .. }));
        tracing::debug!(theorem = theorem.name, n_states = self.n_states, is_reachable, "trace search");
        refutation.refutes_theorem |= is_reachable;
    }

    /// Model-checks a theorem on the default instance, and records a violation.
    fn check_theorem(&self, refuter: &Refuter<'_>, searches: &mut Searches, targets: &[&Target<'_>]) {
        let Some(entry) = searches.entry(targets[0]).filter(|it| it.n_states_traced < self.n_states) else {
            return;
        };
        entry.n_states_traced = self.n_states;
        let theorem = &self.typed.facts[targets[0].fact];
        let Some(claim) = specification::invariance_claim(self.typed, theorem) else { return };
        let Some(instance) = (self.default)() else { return };
        let parts = claim.invariants.iter().flat_map(|formula| conjuncts(self.typed, &theorem.name, formula));
        let Reachability::Violated(run) = self.check(&claim.spec, instance, &parts.collect::<Vec<_>>())
        else {
            return;
        };
        record_violation(refuter, searches, targets, &run);
    }

    /// Searches for a trace that falsifies one of the conjuncts that the counterexample falsifies: on its
    /// instance, which may be too small, and then on the default one.
    fn reach_violation(
        &self,
        spec: &SafetySpec,
        counterexample: &Counterexample,
        mut predicates: Vec<Predicate>,
    ) -> Option<Reachability> {
        let Counterexample { instance, before, after } = counterexample;
        let at = Moment { now: Some(after.as_ref().or(before.as_ref())?), next: None };
        let evaluator = Evaluator::new(self.typed, instance, Bounds::Strict);
        predicates.retain(|part| evaluator.formula(&part.formula, at) == Ok(false));
        let reach = self.check(spec, instance, &predicates);
        if !matches!(reach, Reachability::Violated(_))
            && let Some(default) = (self.default)()
            && let Reachability::Violated(run) = self.check(spec, default, &predicates)
        {
            return Some(Reachability::Violated(Box::new(ViolatingTrace {
                is_other_instance: true,
                ..*run
            })));
        }
        Some(reach)
    }

    /// Searches for a trace to the state before the counterexample's step, or else to any step that the
    /// abstract specification does not allow.
    fn reach_step(&self, refinement: &Refinement, counterexample: &Counterexample) -> Option<Reachability> {
        let Counterexample { instance, before, after } = counterexample;
        let (before, _) = before.as_ref().zip(after.as_ref())?;
        let reach = match search_reachability(
            self.typed,
            &refinement.spec,
            instance,
            before,
            usize::MAX,
            &self.limit(),
        ) {
            search::Reachability::Reached { steps } => return Some(Reachability::Reached { n_steps: steps }),
            search::Reachability::NotWithin { states, is_all: true, .. } => {
                Reachability::Unreachable { n_states: states }
            }
            search::Reachability::NotWithin { steps, states, is_all: false }
            | search::Reachability::GaveUp { steps, states, trouble: None } => {
                Reachability::BudgetExhausted { n_states: states, depth: steps }
            }
            search::Reachability::GaveUp { trouble: Some(trouble), .. } => {
                Reachability::Unknown(trouble.to_string())
            }
        };
        let violation = |instance: &Instance, is_other: bool| {
            let trace = violating_step(self.typed, refinement, instance, &self.limit())?;
            Some(Reachability::Violated(Box::new(ViolatingTrace {
                instance: instance.clone(),
                is_other_instance: is_other,
                trace,
            })))
        };
        violation(instance, false).or_else(|| violation((self.default)()?, true)).or(Some(reach))
    }

    /// The limit of a search that starts now: whether it should end after the given number of states.
    fn limit(&self) -> impl Fn(usize) -> bool + Sync + use<'_> {
        let share = u32::try_from(TURNS[TURNS.len() - 1] / self.n_states).unwrap_or(u32::MAX);
        let budget = Budget::new((MAX_TIME / share).max(MIN_TIME));
        let (max_states, stop) = (self.n_states, self.stop);
        move |n_states| n_states > max_states || budget.is_exhausted() || stop.load(Ordering::Relaxed)
    }

    /// Model-checks the predicates on an instance.
    fn check(&self, spec: &SafetySpec, instance: &Instance, predicates: &[Predicate]) -> Reachability {
        let steps = SpecPlan::new(self.typed, spec);
        let task = SearchTask { steps: &steps, instance, predicates };
        let actions = spec.next.iter().map(|(action, _)| action);
        let formulas = predicates.iter().map(|predicate| &predicate.formula);
        let formulas: Vec<&Expr> = spec.init.iter().chain(actions).chain(formulas).collect();
        let symmetry = Symmetry::of(self.typed, instance, &formulas);
        let is_over = self.limit();
        let stop = || is_over(0).then_some(Limit::Time);
        let found =
            search(task, &symmetry, Limits { states: self.n_states, depth: usize::MAX, stop: &stop }, 1);
        let not_met = Reachability::BudgetExhausted { n_states: found.states, depth: found.depth };
        match found.end {
            SearchEnd::Exhausted if found.undecided.is_empty() => {
                Reachability::Unreachable { n_states: found.states }
            }
            SearchEnd::Exhausted | SearchEnd::Limited(_) => not_met,
            SearchEnd::Violated { predicate, trace } => {
                match confirm_trace(task, spec, &trace, &predicates[predicate]) {
                    Confirmation::Confirmed => Reachability::Violated(Box::new(ViolatingTrace {
                        instance: instance.clone(),
                        is_other_instance: false,
                        trace,
                    })),
                    Confirmation::Undecided(_) | Confirmation::Rejected(_) => not_met,
                }
            }
            SearchEnd::Failed { trouble, .. } => Reachability::Unknown(trouble.to_string()),
        }
    }
}
