//! Sampled states, on which proposals are tested.

use checker::Value;

/// Reachable states of one instance of the specification.
pub trait Samples: Sync {
    /// Tells whether the state predicate at a position is true in all states; `None` if it cannot be evaluated.
    fn truths(&self, predicates: &[String]) -> Box<dyn FnMut(usize) -> Option<bool> + '_>;

    /// The states, each with the values of the variables in the order of their declarations.
    fn states(&self) -> &[Vec<Value>];

    /// The value of each constant expression, if it has one.
    fn values(&self, constants: &[String]) -> Vec<Option<Value>>;
}

/// [`Samples::truths`] for several instances. Beyond the first, only a false value counts.
pub(crate) fn truths(all: &[&dyn Samples], predicates: &[String]) -> impl FnMut(usize) -> Option<bool> {
    let mut tests: Vec<_> = all.iter().map(|it| it.truths(predicates)).collect();
    move |position| {
        let (first, others) = tests.split_first_mut()?;
        Some(first(position)? && others.iter_mut().all(|test| test(position) != Some(false)))
    }
}
