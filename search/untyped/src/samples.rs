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

/// [`Samples::truths`] for several instances. A predicate must have a value in each, since it may hold vacuously in a
/// small one, as any formula about three different members of a pair does.
pub(crate) fn truths(all: &[&dyn Samples], predicates: &[String]) -> impl FnMut(usize) -> Option<bool> {
    let mut tests: Vec<_> = all.iter().map(|it| it.truths(predicates)).collect();
    move |position| {
        let (first, others) = tests.split_first_mut()?;
        if !first(position)? {
            return Some(false);
        }
        let mut truth = Some(true);
        for test in others {
            match test(position) {
                Some(false) => return Some(false),
                other => truth = truth.and(other),
            }
        }
        truth
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    /// An instance in which every predicate has this truth.
    struct Uniform(Option<bool>);

    impl Samples for Uniform {
        fn truths(&self, _: &[String]) -> Box<dyn FnMut(usize) -> Option<bool> + '_> {
            Box::new(|_| self.0)
        }

        fn states(&self) -> &[Vec<Value>] {
            &[]
        }

        fn values(&self, _: &[String]) -> Vec<Option<Value>> {
            Vec::new()
        }
    }

    #[test]
    fn a_predicate_is_true_only_if_it_has_a_value_in_each_instance() {
        let truth = |all: [Option<bool>; 3]| {
            let instances = all.map(Uniform);
            truths(&instances.each_ref().map(|it| it as &dyn Samples), &[])(0)
        };
        assert_eq!(truth([Some(true), Some(true), Some(true)]), Some(true));
        assert_eq!(truth([Some(true), None, Some(true)]), None);
        assert_eq!(truth([Some(true), None, Some(false)]), Some(false));
    }
}
