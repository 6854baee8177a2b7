//! The well-definedness obligations of assumptions.
//!
//! `ASSUME f[5] \notin Int` may be true in TLA+, but it is false in the sorted reading (many-sorted logic,
//! where `f[5]` has the sort of integers), and would prove everything there. So a proof that uses an
//! assumption depends on its well-definedness conditions. To avoid cycles, these are proved only from earlier
//! assumptions and from assumptions without conditions.

use std::collections::{BTreeMap, BTreeSet};

use lang::typed::FactKind;

use super::open_conditions::OpenConditions;
use super::prove_open;
use crate::decompose::facts::FactLibrary;
use crate::decompose::tree_builder::TreeBuilder;
use crate::obligation::{ObligationIdx, ProofTree, Source};
use crate::program::Program;
use crate::rewrite::Known;
use crate::well_definedness::{Analysis, Demand, Shapes, terminations};

/// The well-definedness obligations of each assumption that has any, by the index of its fact.
#[derive(Default)]
pub(crate) struct AssumptionConditions(BTreeMap<usize, Vec<Source>>);

impl AssumptionConditions {
    /// Adds the obligations of the assumptions from index `first` on. They are tried only if a proof uses their
    /// assumption.
    pub(crate) fn add(&mut self, program: &Program, out: &mut TreeBuilder, first: usize) {
        let analysis = Analysis::new(program, BTreeSet::new(), &[]);
        let assumptions =
            program.module.facts.iter().enumerate().filter(|(_, fact)| fact.kind != FactKind::Theorem);
        let (total, partial): (Vec<_>, Vec<_>) = assumptions
            .map(|(index, fact)| (index, analysis.conditions(&fact.statement, Demand::Hypothesis)))
            .partition(|(_, conditions)| conditions.is_empty());
        if partial.iter().all(|(index, _)| *index < first) {
            return;
        }

        let (mut library, shapes) = (FactLibrary::default(), Shapes::of(program));
        for (index, _) in total {
            library.add_formula(program, index);
        }
        for (index, conditions) in partial.into_iter().filter(|(index, _)| *index >= first) {
            let mut obligations: Vec<_> = terminations(program, &conditions).into_iter().collect();
            let open = OpenConditions::new(program, &shapes, &Known::default(), conditions);
            if !open.is_empty() {
                let fact = &program.module.facts[index];
                let node = out.add_root(&fact.name, fact.span);
                obligations.extend(prove_open(program, out, &library, index, node, &open, &[]));
            }
            self.0.insert(index, obligations.into_iter().map(Source::Obligation).collect());
            library.add_formula(program, index);
        }
    }

    /// Whether the assumption with this index has well-definedness conditions.
    pub(crate) fn has_conditions(&self, index: usize) -> bool {
        self.0.contains_key(&index)
    }

    /// The obligations of all assumptions.
    pub(crate) fn obligations(&self) -> impl Iterator<Item = ObligationIdx> {
        self.0.values().flatten().filter_map(Source::obligation)
    }

    /// Makes every use of an assumption in these obligations depend on its own obligations.
    pub(crate) fn attach(&self, tree: &mut ProofTree, users: impl Iterator<Item = ObligationIdx>) {
        if self.0.values().all(Vec::is_empty) {
            return;
        }
        let extend = |sources: &mut Vec<Source>| {
            let of_fact =
                |source: &Source| if let Source::Fact(index) = source { self.0.get(index) } else { None };
            let further: Vec<Source> = sources.iter().filter_map(of_fact).flatten().cloned().collect();
            sources.extend(further);
        };
        for idx in users {
            let obligation = &mut tree.obligations[idx];
            if obligation.kind != crate::obligation::ObligationKind::Vacuity {
                extend(&mut obligation.dependencies);
                obligation.hypotheses.iter_mut().for_each(|hypothesis| extend(&mut hypothesis.sources));
            }
        }
    }
}
