//! What small instances say of candidates for invariants: what is false in a state that is reached is none, and what a step
//! from states of which all others are true makes false cannot be proved with them. No solver need look at either.
//!
//! Invariant: nothing here decides a verdict. What is left out here would have been dropped later, after solvers
//! had tried; and where instances say nothing, nothing is left out.

use std::collections::{BTreeMap, BTreeSet};
use std::time::{Duration, Instant};

use eval::behaviour::Behaviour;
use eval::evaluate::{Bounds, Evaluator, Moment};
use eval::search::worlds::{Look, World, is_refuted};
use eval::successors::{Stepper, Steps, formulas};
use eval::value::State;
use lang::typed::{Expr, ExprKind, Module, Time, VariableId};
use refute::{Gate, OneStep, StepOf};
use vcgen::decompose::{About, Candidate, Candidates, Decomposition, worth_a_search};

use crate::stop::Stop;

/// How many elements constant sets have, and the time for instances of that size.
const SIZE: u32 = 3;
const TIME: Duration = Duration::from_millis(300);
/// The time for all questions about steps, and the conflicts for each.
const TIME_FOR_STEPS: Duration = Duration::from_secs(2);
const CONFLICTS: u64 = 100_000;

/// Where invariants of open theorems' specifications may be found, with the names of candidates that are none. Theorems
/// whose own claim is false in some state, or broken by some step, are left out, and so are those of a specification of which
/// another claim is `refuted`: that is to be mended first. What is `proved` is known before a step.
pub(super) fn worthy(
    decomposition: &Decomposition,
    mut open: BTreeSet<usize>,
    (proved, refuted): (&BTreeSet<usize>, &BTreeSet<usize>),
    stop: &Stop,
) -> BTreeMap<About, BTreeSet<String>> {
    loop {
        let Candidates { module, of_each } = worth_a_search(decomposition, &open);
        let mut found = BTreeMap::new();
        let n_open = open.len();
        let is_hopeless = |own: &Candidate| own.earlier.iter().any(|(fact, _)| refuted.contains(fact));
        for candidate in of_each.into_iter().filter(|own| !is_hopeless(own)) {
            let behaviour = Behaviour { init: candidate.init.clone(), next: candidate.next.clone() };
            let small = Small { module: &module, steps: &Steps::new(&module, &behaviour), stop };
            let worlds = if candidate.is_partial { Vec::new() } else { small.worlds(&behaviour) };
            let is_false = |formula: &Expr| is_refuted(&module, &worlds, formula);
            let Candidate { about, said, claimed, earlier, .. } = candidate;
            let (refuted, left): (Vec<_>, Vec<_>) =
                said.into_iter().partition(|(_, formula)| is_false(formula));
            let known: Vec<Expr> = earlier
                .into_iter()
                .filter(|(fact, _)| proved.contains(fact))
                .map(|(_, known)| known)
                .collect();
            let mut none: BTreeSet<String> = refuted.into_iter().map(|(name, _)| name).collect();
            if let Some(world) = worlds.first().filter(|_| none.is_disjoint(&claimed)) {
                none.extend(small.broken(&behaviour, world, left, &known));
            }
            // If the others do not keep a claim, they do not prove it.
            if !none.is_disjoint(&claimed) {
                open.remove(&about.0);
            }
            found.insert(about, none);
        }
        if open.len() == n_open {
            return found;
        }
    }
}

/// A specification, of whose small instances something is asked.
struct Small<'a> {
    module: &'a Module,
    steps: &'a Steps<'a>,
    stop: &'a Stop,
}

impl Small<'_> {
    /// States that are reached; none if they cannot be found.
    fn worlds(&self, behaviour: &Behaviour) -> Vec<World> {
        let (init, next) = formulas(self.module, behaviour);
        let is_over = || self.stop.is_set();
        let (steps, formulas) = (self.steps, [&init, &next]);
        let look = Look { steps, formulas: &formulas, size: SIZE, seed: 0, time: TIME, is_over: &is_over };
        look.worlds()
    }

    /// The names of what some step makes false although all that is left was true before it: each such step is looked at by
    /// the evaluator, too.
    fn broken(
        &self,
        behaviour: &Behaviour,
        world: &World,
        left: Vec<(String, Expr)>,
        known: &[Expr],
    ) -> BTreeSet<String> {
        let mut broken = BTreeSet::new();
        let formulas_of = left.iter().map(|(_, formula)| formula).chain(known);
        let Some(typing) = places(self.module, formulas_of) else { return broken };
        let (_, next) = formulas(self.module, behaviour);
        let deadline = Instant::now() + TIME_FOR_STEPS;
        let is_over = || self.stop.is_set() || Instant::now() >= deadline;
        let of = StepOf {
            module: self.module,
            instance: &world.instance,
            typing: &typing,
            next: &next,
            is_exhaustive: false,
        };
        let mut step = OneStep::new(&of, (self.stop.flag(), deadline), &is_over);
        let with_gates = |(name, own): (String, Expr)| {
            let gates = (step.before(&own), step.after(&own));
            (name, own, gates)
        };
        let mut left: Vec<(String, Expr, (Gate, Gate))> = left.into_iter().map(with_gates).collect();
        let known: Vec<Gate> = known.iter().map(|own| step.before(own)).collect();
        if step.is_incomplete() {
            return broken;
        }
        let evaluator = Evaluator::new(self.module, &world.instance, Bounds::Bounded);
        let stepper = Stepper::new(self.steps, &world.instance);
        let is_false = |formula: &Expr, state: &State| {
            evaluator.formula(formula, Moment { now: Some(state), next: None }) == Ok(false)
        };
        while !left.is_empty() && !is_over() {
            let after: Vec<Gate> = left.iter().map(|(_, _, (_, after))| *after).collect();
            let mut assumed = vec![step.is_taken(), !step.all(&after)];
            assumed.extend(left.iter().map(|(_, _, (before, _))| *before).chain(known.iter().copied()));
            if step.is_possible(&assumed, CONFLICTS) != Some(true) {
                break;
            }
            let Some((before, after)) = step.states() else { break };
            if left.iter().any(|(_, own, _)| is_false(own, &before))
                || stepper.step_to(&before, &after).is_none()
            {
                break;
            }
            let (lost, kept): (Vec<_>, Vec<_>) =
                left.into_iter().partition(|(_, own, _)| is_false(own, &after));
            left = kept;
            if lost.is_empty() {
                break;
            }
            broken.extend(lost.into_iter().map(|(name, _, _)| name));
        }
        broken
    }
}

/// Where each variable lies, if these formulas say so of all.
fn places<'e>(module: &Module, formulas: impl Iterator<Item = &'e Expr>) -> Option<Vec<Expr>> {
    let mut found: BTreeMap<VariableId, Expr> = BTreeMap::new();
    for formula in formulas.flat_map(vcgen::expr::conjuncts) {
        if let ExprKind::In(place, _) | ExprKind::SubsetEq(place, _) = &formula.kind
            && let ExprKind::Variable(id, Time::Now) = place.kind
        {
            found.entry(id).or_insert(formula);
        }
    }
    (found.len() == module.variables.len()).then(|| found.into_values().collect())
}
