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
use eval::samples::{Samples, Size};
use eval::search::conjuncts;
use eval::specification::{self, SafetySpec};
use eval::successors::SpecPlan;
use lang::typed::{Expr, Fact, Module};
use refute::violation::{Method, Property, ViolationSearch};

use crate::evidence::search::{Refuter, SearchEffort, Searches, Target};
use crate::evidence::{Reachability, Refutation, SearchFinding, ViolatingTrace};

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
        if effort == SearchEffort::Brief && refuter.problem.model.is_some() {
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
        let tracer = Tracer {
            typed,
            samples: &refuter.problem.samples,
            stop,
            n_states,
            default: &|| default.as_ref(),
        };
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
        refuter.problem.samples.of_size(&SpecPlan::new(refuter.module, spec), DEFAULT_SIZE, &is_stopped);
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
    samples: &'a Samples,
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
        let search = self.search(theorem);
        refutation.reach = search.and_then(|it| self.reach(it, &refutation.counterexample, &entry.falsified));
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
        let search = self.search(theorem);
        let search = search.filter(|it| matches!(it.property, Property::Invariants(_)));
        if let Some(run) = search.and_then(|it| self.check(&it, (self.default)()?)) {
            record_violation(refuter, searches, targets, &run);
        }
    }

    /// Searches for a trace that ends as a counterexample does: on its instance, which may be too small, and then on
    /// the default one. Of an invariant, only the conjuncts count that the counterexample has `falsified`.
    fn reach(
        &self,
        mut search: ViolationSearch<'_>,
        counterexample: &Counterexample,
        falsified: &[Expr],
    ) -> Option<Reachability> {
        let Counterexample { instance, before, after } = counterexample;
        let method = if let Property::Invariants(parts) = &mut search.property {
            let end = Moment { now: Some(after.as_ref().or(before.as_ref())?), next: None };
            let evaluator = Evaluator::new(self.typed, instance, Bounds::Strict);
            *parts =
                falsified.iter().flat_map(|formula| conjuncts(self.typed, "invariant", formula)).collect();
            parts.retain(|part| evaluator.formula(&part.formula, end) == Ok(false));
            Method::BreadthFirst(self.n_states)
        } else {
            Method::ToStep(self.n_states, [before.as_ref()?, after.as_ref()?])
        };

        let first = match (search.find(instance, method, self.budget()).into(), method) {
            (Reachability::Violated(run), Method::ToStep(..)) => {
                return Some(Reachability::Reached { n_steps: run.trace.labels.len() - 1, run });
            }
            (violated @ Reachability::Violated(_), _) => return Some(violated),
            (other, _) => other,
        };

        let other_step =
            matches!(method, Method::ToStep(..)).then(|| self.check(&search, instance)).flatten();
        let in_default =
            || Some(ViolatingTrace { is_other_instance: true, ..self.check(&search, (self.default)()?)? });
        Some(other_step.or_else(in_default).map_or(first, |run| Reachability::Violated(Box::new(run))))
    }

    fn check(&self, search: &ViolationSearch<'_>, instance: &Instance) -> Option<ViolatingTrace> {
        search.find(instance, Method::BreadthFirst(self.n_states), self.budget()).ok().map(Into::into)
    }

    fn search(&self, theorem: &Fact) -> Option<ViolationSearch<'_>> {
        Some(ViolationSearch::of_theorem(self.typed, theorem, self.stop)?.adding_to(self.samples))
    }

    fn budget(&self) -> Budget {
        let share = u32::try_from(TURNS[TURNS.len() - 1] / self.n_states).unwrap_or(u32::MAX);
        Budget::new((MAX_TIME / share).max(MIN_TIME))
    }
}
