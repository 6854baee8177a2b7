//! The model checker's states and values, as walks and mutations see them.

use std::hash::BuildHasher;
use std::mem::discriminant;

use budget::Work;
use checker::{Handle, Order, Stepper, Value};
use rustc_hash::FxBuildHasher;

use crate::{Compound, Dice, Formulas, Interner, Parts, Space, State};

/// How often an initial state is drawn. A draw tries only some members of a large set, and a swarm ends without a start.
const INITIAL_DRAWS: usize = 30;

/// The states of a compiled model.
#[derive(Debug)]
pub struct PlainSpace<'a> {
    /// The model.
    pub formulas: &'a mut Formulas,
    /// The positions of the invariants that serve as constraints: a walk ends in a state that violates one.
    pub constraints: &'a [usize],
}

impl Space for PlainSpace<'_> {
    type State = State;
    type Error = ();

    fn n_actions(&self) -> usize {
        self.formulas.stepper.actions().count()
    }

    fn pick(
        &mut self,
        from: Option<&State>,
        dice: &Dice,
        limit: usize,
        penalty: &dyn Fn(usize) -> usize,
        is_over: &dyn Fn() -> bool,
    ) -> Result<Option<(usize, State)>, ()> {
        let mut draw = || {
            let order = Order::Random { seed: dice.roll(), limit };
            let offers = self.formulas.stepper.successors(from.map(Vec::as_slice), order).ok_or(())?;
            Ok(offers.into_iter().min_by_key(|it| penalty(it.action)).map(|it| (it.action, it.state)))
        };
        let mut found = draw();
        for _ in 1..if from.is_none() { INITIAL_DRAWS } else { 1 } {
            if matches!(found, Ok(Some(_))) || is_over() {
                break;
            }
            found = draw();
        }
        found
    }

    fn step_of(&mut self, from: &State, action: usize, dice: &Dice) -> Option<State> {
        let order = Order::OfAction { seed: dice.roll(), action };
        Some(self.formulas.stepper.successors(Some(from), order)?.pop()?.state)
    }

    fn successors(&mut self, from: Option<&State>, _: &dyn Fn() -> bool) -> Result<Vec<State>, ()> {
        let all = self.formulas.stepper.successors(from.map(Vec::as_slice), Order::All).ok_or(())?;
        Ok(all.into_iter().map(|it| it.state).collect())
    }

    fn is_within(&mut self, state: &State) -> bool {
        self.constraints.iter().all(|it| self.formulas.holds(*it, state) != Some(false))
    }
}

impl Interner for Stepper {
    type Key = Handle;
    type Value = Value;

    fn value(&self, key: &Handle) -> Value {
        self.export(*key)
    }

    /// Charges the work of the export too.
    fn key(&mut self, value: Value) -> Handle {
        Work::Member.charge(value.cost());
        self.import(&value)
    }
}

impl Compound for Value {
    fn number(number: i64) -> Self {
        Self::Int(number)
    }

    fn with_parts<T>(&mut self, work: impl FnOnce(Parts<'_, Self>) -> T) -> T {
        work(match self {
            Self::Set(members) => Parts::Members(members),
            Self::Function(pairs) => match shape(pairs) {
                Some(shape) => Parts::Fields(shape, pairs.iter_mut().map(|(_, field)| field).collect()),
                None => Parts::Results(pairs),
            },
            Self::Bool(_) | Self::Int(_) | Self::Str(_) | Self::Model(_) | Self::Symbolic(_) => Parts::None,
        })
    }

    fn cost(&self) -> u64 {
        match self {
            Self::Set(members) => 1 + members.iter().map(Self::cost).sum::<u64>(),
            Self::Function(pairs) => 1 + pairs.iter().map(|(key, it)| key.cost() + it.cost()).sum::<u64>(),
            Self::Bool(_) | Self::Int(_) | Self::Str(_) | Self::Model(_) | Self::Symbolic(_) => 1,
        }
    }
}

/// A hash of the domain of a function, if it is a record, or a tuple of values of different kinds.
fn shape(pairs: &[(Value, Value)]) -> Option<u64> {
    let (first_key, first) = pairs.first()?;
    let is_mixed = || pairs.iter().any(|(_, result)| discriminant(result) != discriminant(first));
    let has_fields =
        matches!(first_key, Value::Str(_)) || (crate::mutation::is_sequence(pairs) && is_mixed());
    has_fields.then(|| FxBuildHasher.hash_one(Vec::from_iter(pairs.iter().map(|(key, _)| key))))
}
