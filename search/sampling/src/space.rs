//! What walks and mutations need to know of a finite instance.

use std::fmt::Debug;
use std::hash::Hash;

use crate::{Dice, StateFact};

/// The states and the steps of a specification in a finite instance. An action is given by its position.
pub trait Space {
    /// The values of the variables.
    type State: Clone + Debug + Eq + Hash;
    /// Why the steps from a state could not be computed.
    type Error: Debug;

    /// The number of actions.
    fn n_actions(&self) -> usize;

    /// A step that changes the state, or an initial state: of the first `limit` in a random order, the first whose
    /// action has the least penalty.
    fn pick(
        &mut self,
        from: Option<&Self::State>,
        dice: &Dice,
        limit: usize,
        penalty: &dyn Fn(usize) -> usize,
        is_over: &dyn Fn() -> bool,
    ) -> Result<Option<(usize, Self::State)>, Self::Error>;

    /// The end of a random step of an action, if one is found.
    fn step_of(&mut self, from: &Self::State, action: usize, dice: &Dice) -> Option<Self::State>;

    /// The successors of a state, or the initial states.
    fn successors(
        &mut self,
        from: Option<&Self::State>,
        is_over: &dyn Fn() -> bool,
    ) -> Result<Vec<Self::State>, Self::Error>;

    /// Whether a walk may go on from a state.
    fn is_within(&mut self, _: &Self::State) -> bool {
        true
    }

    /// The facts of a state, for walks that seek rare ones.
    fn facts(&self, _: &Self::State) -> Vec<StateFact> {
        Vec::new()
    }
}

/// Translates between values and what a state holds for each variable.
pub trait Interner {
    /// What a state holds. Equal values have equal keys.
    type Key: Clone + Debug + Eq + Hash;
    /// A value.
    type Value: Compound;

    /// The value of a key.
    fn value(&self, key: &Self::Key) -> Self::Value;

    /// The key of a value.
    fn key(&mut self, value: Self::Value) -> Self::Key;
}

/// A value that may consist of other values.
pub trait Compound: Clone + Debug + Eq + Hash {
    /// A number, such as an index of a sequence.
    fn number(number: i64) -> Self;

    /// Lets a function read and change the parts. It need not keep members or arguments in order.
    fn with_parts<T>(&mut self, work: impl FnOnce(Parts<'_, Self>) -> T) -> T;

    /// The work of comparing or copying it.
    fn cost(&self) -> u64 {
        1
    }

    /// A hash of its sort, if it has one, and any value of that sort may take its place.
    fn sort(&self) -> Option<u64> {
        None
    }

    /// The values next to it that surely have its sort.
    fn adjacent(&self) -> Vec<Self> {
        Vec::new()
    }
}

/// The parts of a [`Compound`].
#[derive(Debug)]
pub enum Parts<'a, V> {
    /// A value without parts, which can only be replaced.
    None,
    /// The members of a set.
    Members(&'a mut Vec<V>),
    /// The arguments and results of a function whose results are alike.
    Results(&'a mut Vec<(V, V)>),
    /// A hash of the shape of a record or a tuple, and its fields.
    Fields(u64, Vec<&'a mut V>),
}

impl<'a, V> Parts<'a, V> {
    /// The members, results or fields.
    pub(crate) fn values(self) -> Vec<&'a mut V> {
        match self {
            Self::None => Vec::new(),
            Self::Members(members) => members.iter_mut().collect(),
            Self::Results(pairs) => pairs.iter_mut().map(|(_, result)| result).collect(),
            Self::Fields(_, fields) => fields,
        }
    }
}
