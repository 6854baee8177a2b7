//! Whether a behaviour reaches a state in a few steps.

use lang::typed::{Expr, Module};

use super::confirm::ask;
use super::symmetry::Symmetry;
use super::{Confirmation, Task, Trace, Visited};
use crate::behaviour::Behaviour;
use crate::compiled::Generator;
use crate::evaluate::{Bounds, Evaluator, Stuck, Why};
use crate::instance::Instance;
use crate::successors::{Steps, Trouble};
use crate::value::{State, Value};

/// Whether a state is reached.
#[derive(Clone, Debug, PartialEq, Eq)]
pub enum Reach {
    /// It is, in so many steps; the strict evaluator confirmed each of them. In fewer it is not, as far as `Nat` is
    /// read as the instance's integers.
    Reached {
        /// How many.
        steps: usize,
    },
    /// It is not in so many steps, as far as `Nat` is read as the instance's integers.
    NotWithin {
        /// How many.
        steps: usize,
        /// How many states were seen, up to symmetry.
        states: usize,
        /// Whether no more states exist at all, so that it is not reached in any number of steps.
        is_all: bool,
    },
    /// The budget was used up, or states could not be found; so many steps were looked at.
    GaveUp {
        /// How many.
        steps: usize,
        /// How many states were seen, up to symmetry.
        states: usize,
        /// Why, if states could not be found.
        trouble: Option<Trouble>,
    },
}

/// Looks for a state among those that can be reached in `depth` steps, until `stop` says that it is enough; `stop`
/// is told how many states were seen.
///
/// A state is reached if one is that symmetry makes equal to it: permuting a behaviour gives a behaviour.
pub fn is_reachable(
    module: &Module,
    behaviour: &Behaviour,
    instance: &Instance,
    state: &State,
    depth: usize,
    stop: &dyn Fn(usize) -> bool,
) -> Reach {
    let steps = Steps::new(module, behaviour);
    let actions = behaviour.next.iter().map(|(action, _)| action);
    let formulas: Vec<&Expr> = behaviour.init.iter().chain(actions).collect();
    // Infinite values are not permuted, so with symmetry the search might meet only a permuted copy of such a state.
    let is_finite = state.iter().all(Value::is_finite);
    let symmetry = if is_finite { Symmetry::of(module, instance, &formulas) } else { Symmetry::none() };
    let mut visited = Visited::new(Generator::new(Task::unchecked(&steps, instance), &symmetry));
    if let Err(trouble) = visited.add_initial(usize::MAX, &|| false) {
        return Reach::GaveUp { steps: 0, states: 0, trouble: Some(trouble) };
    }
    let (mut level, mut n_steps) = (0..visited.len(), 0);
    let position = 'search: loop {
        if let Some(position) = visited.position(state) {
            break position;
        }
        if n_steps == depth {
            return Reach::NotWithin { steps: depth, states: visited.len(), is_all: false };
        }
        for position in level.clone() {
            let trouble = visited.expand(position, &|| false).err();
            if let Some(position) = visited.position(state) {
                n_steps += 1;
                break 'search position;
            }
            if trouble.is_some() || stop(visited.len()) {
                return Reach::GaveUp { steps: n_steps, states: visited.len(), trouble };
            }
        }
        level = level.end..visited.len();
        if level.is_empty() {
            return Reach::NotWithin { steps: n_steps, states: visited.len(), is_all: true };
        }
        n_steps += 1;
    };
    let trace = Trace { states: visited.path(position), labels: Vec::new() };
    let stuck = match ask(&Evaluator::new(module, instance, Bounds::Strict), behaviour, &trace, None) {
        Confirmation::Confirmed => return Reach::Reached { steps: n_steps },
        Confirmation::Open(stuck) => stuck,
        // The step is one only if infinite sets end.
        Confirmation::Denied(span) => Stuck { why: Why::Infinite, span },
    };
    Reach::GaveUp { steps: n_steps, states: visited.len(), trouble: Some(stuck.into()) }
}
