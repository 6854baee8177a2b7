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
use crate::obligation::{ProofTree, Source};
use crate::program::Program;
use crate::rewrite::Known;
use crate::well_definedness::{Analysis, Demand, Shapes, terminations};

/// The well-definedness obligations of each assumption that has any, by the index of its fact.
pub(crate) struct AssumptionConditions(BTreeMap<usize, Vec<Source>>);

impl AssumptionConditions {
    /// Adds the obligations. They are tried only if a proof uses their assumption.
    pub(crate) fn add(program: &Program, out: &mut TreeBuilder) -> Self {
        let analysis = Analysis::new(program, BTreeSet::new(), &[]);
        let assumptions =
            program.module.facts.iter().enumerate().filter(|(_, fact)| fact.kind != FactKind::Theorem);
        let (total, partial): (Vec<_>, Vec<_>) = assumptions
            .map(|(index, fact)| (index, analysis.conditions(&fact.statement, Demand::Hypothesis)))
            .partition(|(_, conditions)| conditions.is_empty());
        let mut sources = BTreeMap::new();
        if partial.is_empty() {
            return Self(sources);
        }
        let (mut library, shapes) = (FactLibrary::default(), Shapes::of(program));
        for (index, _) in total {
            library.add_formula(program, index);
        }
        for (index, conditions) in partial {
            let mut obligations: Vec<_> = terminations(program, &conditions).into_iter().collect();
            let open = OpenConditions::new(program, &shapes, &Known::default(), conditions);
            if !open.is_empty() {
                let fact = &program.module.facts[index];
                let node = out.add_root(&fact.name, fact.span);
                obligations.extend(prove_open(program, out, &library, index, node, &open, &[]));
            }
            sources.insert(index, obligations.into_iter().map(Source::Obligation).collect());
            library.add_formula(program, index);
        }
        Self(sources)
    }

    /// Makes every use of an assumption depend on its obligations.
    pub(crate) fn attach(&self, tree: &mut ProofTree) {
        if self.0.values().all(Vec::is_empty) {
            return;
        }
        let extend = |sources: &mut Vec<Source>| {
            let of_fact =
                |source: &Source| if let Source::Fact(index) = source { self.0.get(index) } else { None };
            let further: Vec<Source> = sources.iter().filter_map(of_fact).flatten().cloned().collect();
            sources.extend(further);
        };
        for idx in tree.obligations.ids().collect::<Vec<_>>() {
            let obligation = &mut tree.obligations[idx];
            if obligation.kind != crate::obligation::ObligationKind::Vacuity {
                extend(&mut obligation.dependencies);
                obligation.hypotheses.iter_mut().for_each(|hypothesis| extend(&mut hypothesis.sources));
            }
        }
    }
}
