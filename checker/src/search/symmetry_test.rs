//! Tests a `SYMMETRY` on sampled states.
//!
//! A search expands only one state of each orbit, so it misses nothing if all reachable states of an orbit behave
//! alike. The test takes two random walks in step, always in one orbit, and compares their successors and invariants.
//! Both states are reachable, so an asymmetry elsewhere, as in the initial predicate, is no failure.

use indexmap::{IndexMap, IndexSet};
use lang::diag::Diagnostic;
use lang::source::Span;

use super::Search;
use crate::compile::Operand;
use crate::fingerprint::Fingerprinter;
use crate::heap::{Id, mix};
use crate::ir::{Op, Primitive};
use crate::machine::{Budget, Eval, Failure, Machine};
use crate::model::{Model, Named};
use crate::report::ASYMMETRY;

/// The walks take this many steps, and one more for each [`STATES_PER_STEP`] states of the search.
const MIN_STEPS: usize = 1000;
const STATES_PER_STEP: usize = 500;
/// Nothing is collected, so the test also ends once its values take this much memory.
const MAX_BYTES: usize = 64 << 20;

/// The successors of a state within the constraints, by their orbits, each with its action.
type Successors = IndexMap<u64, IndexSet<(Vec<Id>, usize)>>;

struct Test<'a> {
    model: &'a Model,
    m: Machine<'a>,
    orbits: Fingerprinter,
    random: u64,
}

impl Search<'_> {
    /// The warning for two reachable states of one orbit that behave differently, if the sample has any.
    pub(super) fn find_asymmetry(&self, is_complete: bool) -> Option<Diagnostic> {
        let model = self.model;
        let symmetry = self.workers[0].fingerprinter.symmetry.clone()?;
        // Such a model may treat even equal states differently.
        let draws = model.source.graph.nodes.iter().any(|node| node.op == Op::Primitive(Primitive::Hash));
        if draws || model.has_hidden_state || model.depends_on_level() {
            return None;
        }

        let bytes = 2 * (model.heap.n_bytes() + MAX_BYTES);
        let m = model.machine(Budget { steps: u64::MAX, bytes, stop: self.options.stop });
        let mut test =
            Test { model, orbits: Fingerprinter::without_view(m.n_variables, symmetry), m, random: 0 };
        let n_states = self.ledger.origins.len();
        let n_steps = MIN_STEPS.min(20 * n_states) + n_states / STATES_PER_STEP;
        // A complete search has also taken the steps from its last level, and has found only known orbits.
        test.walk(n_steps, self.ledger.totals.depth + usize::from(is_complete)).ok().flatten()
    }
}

impl Test<'_> {
    /// Walks from the initial states, no deeper than the search has gone.
    fn walk(&mut self, n_steps: usize, max_depth: usize) -> Eval<Option<Diagnostic>> {
        let initial = self.successors(None)?;
        let (mut reached, mut depth): (Option<[Successors; 2]>, _) = (None, 0);
        for _ in 0..n_steps {
            let [left, right] = reached.as_ref().map_or([&initial; 2], |[left, right]| [left, right]);
            let Some(twins) = self.pick_twins(left, right) else { break };

            let mut successors = [Successors::new(), Successors::new()];
            for (state, found) in twins.iter().zip(&mut successors) {
                if let Some(Named { name, formula }) = self.false_invariant(state)? {
                    return Ok(Some(self.warning(&name, formula.span, &twins)));
                }
                match (depth < max_depth).then(|| self.successors(Some(state))) {
                    Some(Ok(all)) => *found = all,
                    Some(Err(_)) => return Ok(self.failure(&twins)),
                    None => {}
                }
            }

            let [left, right] = &successors;
            let lone = [(left, right), (right, left)].into_iter().flat_map(|(one, other)| {
                one.iter().filter(|(orbit, _)| !other.contains_key(*orbit)).flat_map(|(_, steps)| steps)
            });
            let action = lone.map(|(_, action)| *action).min();
            if let Some((name, span)) = action.and_then(|it| self.model.actions.keys().nth(it)) {
                return Ok(Some(self.warning(name, *span, &twins)));
            }
            (reached, depth) = if left.is_empty() { (None, 0) } else { (Some(successors), depth + 1) };
        }
        Ok(None)
    }

    /// A state of each side, both of one orbit, and different if possible.
    fn pick_twins(&mut self, left: &Successors, right: &Successors) -> Option<[Vec<Id>; 2]> {
        let (orbit, states) = left.get_index(self.below(left.len()))?;
        let (first, _) = states.get_index(self.below(states.len()))?;
        let others: Vec<&Vec<Id>> =
            right.get(orbit)?.iter().map(|it| &it.0).filter(|it| *it != first).collect();
        let second = others.get(self.below(others.len())).map_or(first, |state| state);
        Some([first.clone(), second.clone()])
    }

    fn below(&mut self, n: usize) -> usize {
        self.random += 1;
        mix(self.random) as usize % n.max(1)
    }

    /// The successors of a state, or the initial states.
    fn successors(&mut self, from: Option<&[Id]>) -> Eval<Successors> {
        let (model, n) = (self.model, self.m.n_variables);
        self.m.produced.clear();
        self.load(from.unwrap_or_default());
        if let Some(generators) = &model.generators {
            generators[usize::from(from.is_some())](&mut self.m)?;
        }

        let mut successors = Successors::new();
        for row in std::mem::take(&mut self.m.produced).chunks_exact(n + 1) {
            let (state, action) = (&row[..n], row[n].0 as usize);
            let is_kept = !state.contains(&Id::UNSET)
                && self.all_hold(&model.code.constraints, state)?
                && from.map_or(Ok(true), |it| {
                    self.all_hold(&model.code.action_constraints, &[it, state].concat())
                })?;
            if is_kept {
                let orbit = self.orbits.of_orbit(&mut self.m.heap, state);
                successors.entry(orbit).or_default().insert((state.to_vec(), action));
            }
        }
        Ok(successors)
    }

    /// Puts a state, or the two states of a step, into the registers.
    fn load(&mut self, values: &[Id]) {
        self.m.registers[..2 * self.m.n_variables].fill(Id::UNSET);
        self.m.registers[..values.len()].copy_from_slice(values);
    }

    fn all_hold(&mut self, formulas: &[Operand], values: &[Id]) -> Eval<bool> {
        self.load(values);
        formulas.iter().try_fold(true, |holds, formula| Ok(holds && formula.test(&mut self.m)?))
    }

    /// The search has found every invariant true in some state of this orbit.
    fn false_invariant(&mut self, state: &[Id]) -> Eval<Option<Named>> {
        let model = self.model;
        for (code, named) in model.code.invariants.iter().zip(&model.task.invariants) {
            if !self.all_hold(std::slice::from_ref(code), state)? {
                return Ok(Some(named.clone()));
            }
        }
        Ok(None)
    }

    /// The warning for an error in a step, which the search has not met in the same orbit.
    fn failure(&mut self, twins: &[Vec<Id>; 2]) -> Option<Diagnostic> {
        let Failure::Error { message, span, .. } = self.m.recover() else { return None };
        let span = span.or(self.model.task.behavior.as_ref().map(|it| it.next.span))?;
        Some(self.warning("the next-state action", span, twins).note(message))
    }

    fn warning(&self, name: &str, span: Span, twins: &[Vec<Id>; 2]) -> Diagnostic {
        let name = if name.contains(' ') { name.to_owned() } else { format!("`{name}`") };
        let message = format!("{name} breaks the `SYMMETRY`, so the search may have missed states");
        let warning = Diagnostic::error(ASYMMETRY, message, span, "tells symmetric states apart").warning();
        let note = |state: &Vec<Id>| {
            let values =
                self.model.variables().zip(state).map(|(name, id)| format!("{name} = {}", self.m.show(*id)));
            format!("reachable: {}", Vec::from_iter(values).join(", "))
        };
        let warning = twins.iter().map(note).fold(warning, Diagnostic::note);
        warning
            .help("remove the `SYMMETRY`, or permute only values that the model never names or chooses among")
    }
}
