//! Candidates that narrow the family by more than a proof may: parts of a goal, sizes, and comparisons with the
//! module's own numbers. A theorem that needs one is not proved, and its report says "proved if".

use std::collections::BTreeSet;

use eval::specification::invariance_claim;
use instances::backend::Value;
use lang::sort::Sort;
use lang::typed::build::{self, equal, not};
use lang::typed::{Comparison, mentions_variables, walk};

use crate::assumptions::{CandidateGenerator, GeneralizedConstant, Strength};
use crate::consistency::collect_conjuncts;
use crate::sizes::{named_numbers, statements};

/// The largest set whose size is bounded by listing its members.
const MAX_LISTED: usize = 4;

impl CandidateGenerator<'_> {
    /// Proposes conditions, the weaker ones first.
    pub(super) fn conditions(&mut self, constants: &[GeneralizedConstant<'_>]) {
        if self.strength < Strength::Conditions {
            return;
        }

        self.constant_conjuncts(constants);

        let numbers: Vec<&GeneralizedConstant<'_>> =
            constants.iter().filter(|it| it.number().is_some()).collect();
        for (_, bound) in named_numbers(self.module, statements(self.module)).into_iter().rev() {
            for number in &numbers {
                self.propose(
                    Strength::Conditions,
                    number,
                    self.compare(Comparison::Less, &number.expr, &bound),
                );
            }
        }

        for (position, left) in numbers.iter().enumerate() {
            for right in numbers.iter().filter(|it| it.name != left.name) {
                for comparison in [Comparison::LessEqual, Comparison::Less] {
                    self.propose(
                        Strength::Conditions,
                        left,
                        self.compare(comparison, &left.expr, &right.expr),
                    );
                }
            }
            for right in &numbers[position + 1..] {
                self.propose(Strength::Conditions, left, not(&equal(&left.expr, &right.expr)));
            }
        }

        for constant in constants {
            self.upper_bound(constant);
        }
    }

    /// Proposes the conjuncts of the invariants that mention no variable, as `Limit \in 1..N` in a type invariant.
    fn constant_conjuncts(&mut self, constants: &[GeneralizedConstant<'_>]) {
        let (module, mut conjuncts) = (&*self.module, Vec::new());
        for claim in module.facts.iter().filter_map(|fact| invariance_claim(module, fact)) {
            for invariant in &claim.invariants {
                collect_conjuncts(module, invariant, &mut BTreeSet::new(), &mut conjuncts);
            }
        }
        conjuncts.retain(|it| !mentions_variables(module, it) && walk::free_locals(it).is_empty());

        for conjunct in conjuncts {
            if let Some(about) = self.first_constant(&conjunct, constants) {
                self.propose(Strength::Conditions, about, conjunct);
            }
        }
    }

    /// Proposes that a number or a set is no larger than in the configuration.
    fn upper_bound(&mut self, constant: &GeneralizedConstant<'_>) {
        if let Some(value) = constant.number() {
            let formula = self.compare(Comparison::LessEqual, &constant.expr, &self.int(value));
            return self.propose(Strength::Conditions, constant, formula);
        }

        let (Some(element), Value::Set(items)) = (constant.element_sort(), constant.value) else { return };
        if let Some(range) = self.enclosing_set(items.iter(), element).filter(|_| *element == Sort::Int) {
            self.propose(Strength::Conditions, constant, self.subset(&constant.expr, &range));
        } else if (1..=MAX_LISTED).contains(&items.len()) {
            let (binders, members): (Vec<_>, Vec<_>) = (0..=items.len())
                .map(|at| self.bind(&format!("e{}", at + 1), element, &constant.expr))
                .unzip();
            let pairs = (0..members.len()).flat_map(|right| (0..right).map(move |left| (left, right)));
            let are_equal =
                build::or(pairs.map(|(left, right)| equal(&members[left], &members[right])), self.span);
            self.propose(Strength::Conditions, constant, build::for_all(&binders, are_equal));
        }
    }
}
