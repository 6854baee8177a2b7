//! The tableau of a formula: a generalized Büchi automaton that reads the edges of a behavior.
//!
//! A state of the automaton is a set of formulas that the rest of the behavior must satisfy. A transition
//! unfolds them by one step: `[]F` is `F` now and `[]F` afterwards; `<>F` is `F` now, or else it is
//! *postponed*. A run is accepting if no `<>F` is postponed by all transitions from some point on.

use std::collections::BTreeSet;
use std::ops::Range;

use indexmap::IndexSet;

use super::formula::{Formula, Literal};

/// The construction gives up after this many branches.
const MAX_BRANCHES: usize = 200_000;

/// The initial state is the first.
pub(super) struct Automaton {
    pub(super) states: Vec<AutomatonState>,
    pub(super) transitions: Vec<Transition>,
}

pub(super) struct AutomatonState {
    /// Positions in [`Automaton::transitions`].
    pub(super) transitions: Range<usize>,
    /// Whether no accepting run visits it infinitely often.
    pub(super) is_transient: bool,
}

pub(super) struct Transition {
    /// The literals that must be true on the edge.
    pub(super) guard: Vec<Literal>,
    pub(super) target: usize,
    /// One bit for each `<>F` that it postpones.
    pub(super) postponed: u64,
}

/// A transition under construction.
#[derive(Clone, Default)]
struct Branch<'f> {
    todo: Vec<&'f Formula>,
    done: BTreeSet<&'f Formula>,
    guard: Vec<Literal>,
    next: BTreeSet<&'f Formula>,
}

impl Automaton {
    /// The automaton that accepts the behaviors that satisfy all these formulas; `None` if it is too large.
    pub(super) fn new(formulas: Vec<&Formula>) -> Option<Self> {
        let mut sets: IndexSet<BTreeSet<&Formula>> = IndexSet::from([formulas.into_iter().collect()]);
        let mut eventualities: IndexSet<&Formula> = IndexSet::new();
        let mut automaton = Self { states: Vec::new(), transitions: Vec::new() };
        let mut n_branches = 0;
        while let Some(set) = sets.get_index(automaton.states.len()) {
            let (first, is_transient) = (automaton.transitions.len(), is_transient(set));
            let mut branches = vec![Branch { todo: set.iter().copied().collect(), ..Branch::default() }];
            while let Some(branch) = branches.pop() {
                n_branches += 1;
                if n_branches + branches.len() > MAX_BRANCHES {
                    return None;
                }
                let Some(Branch { guard, next, .. }) = branch.unfold(&mut branches) else { continue };
                let mut postponed = 0;
                for formula in next.iter().filter(|formula| matches!(formula, Formula::Eventually(_))) {
                    postponed |= 1_u64.checked_shl(eventualities.insert_full(formula).0 as u32)?;
                }
                automaton.transitions.push(Transition { guard, target: sets.insert_full(next).0, postponed });
            }
            let transitions = first..automaton.transitions.len();
            automaton.states.push(AutomatonState { transitions, is_transient });
        }
        Some(automaton)
    }
}

impl Branch<'_> {
    /// Unfolds all formulas, taking the first alternative of each choice and adding the others to `others`.
    /// `None` if the guard is contradictory.
    fn unfold(mut self, others: &mut Vec<Self>) -> Option<Self> {
        while let Some(formula) = self.todo.pop() {
            if !self.done.insert(formula) {
                continue;
            }
            match formula {
                Formula::Literal(literal) if self.guard.contains(&literal.negated()) => return None,
                Formula::Literal(literal) => self.guard.push(*literal),
                Formula::And(items) => self.todo.extend(items),
                Formula::Or(items) => {
                    let (first, rest) = items.split_first()?;
                    for item in rest {
                        let mut other = self.clone();
                        other.todo.push(item);
                        others.push(other);
                    }
                    self.todo.push(first);
                }
                Formula::Always(inner) => {
                    self.next.insert(formula);
                    self.todo.push(inner);
                }
                Formula::Eventually(inner) => {
                    let mut postponing = self.clone();
                    postponing.next.insert(formula);
                    others.push(postponing);
                    self.todo.push(inner);
                }
            }
        }
        Some(self)
    }
}

/// Whether the set has a `<>F` that none of its `[]G` can bring back. A run that has fulfilled it never
/// returns to this set, since all sets on a cycle have the same `[]G`.
fn is_transient(set: &BTreeSet<&Formula>) -> bool {
    let recurs = |part| set.iter().any(|it| matches!(it, Formula::Always(_)) && it.contains(part));
    set.iter().any(|formula| matches!(formula, Formula::Eventually(_)) && !recurs(formula))
}
