//! Premise selection with `SInE` (Hoder and Voronkov, 2011): a hypothesis is selected once its rarest symbol is
//! relevant, and then makes all its symbols relevant. The symbols of the goal are relevant from the start.
//!
//! A definition is selected by the symbol that it defines. Other hypotheses are selected by their variables,
//! constants, fields and strings, since an operator is rare even if it is about the same things as the goal.

use std::collections::{BTreeMap, BTreeSet};

use super::defined_symbol;
use crate::lower::GOAL;
use crate::lower::clauses::{INTEGERS, PART, SKOLEM, each_child};
use crate::lower::relevance::belongs_to_goal;
use crate::vc::{SymbolId, Term, Vc};

/// The name prefixes of symbols that belong to a single hypothesis, and would always be its rarest.
const LOCAL: [&str; 4] = [SKOLEM, PART, "difference!", "unspecified!"];

/// The label prefix of the axioms about the encoding, which make no symbol relevant.
const BACKGROUND: &str = "background:";

/// The VC with the hypotheses of tier 0 and the selected ones.
pub(super) fn select_premises(vc: &Vc) -> Vc {
    let mentions: Vec<BTreeSet<SymbolId>> = vc.hypotheses.iter().map(|it| symbols(vc, &it.formula)).collect();
    let defined: Vec<Option<SymbolId>> =
        vc.hypotheses.iter().map(|it| defined_symbol(vc, &it.label)).collect();
    let mut frequency: BTreeMap<SymbolId, usize> = BTreeMap::new();
    for (_, symbols) in vc.hypotheses.iter().zip(&mentions).filter(|(it, _)| !it.label.contains(INTEGERS)) {
        for symbol in symbols {
            *frequency.entry(*symbol).or_default() += 1;
        }
    }
    let operators: BTreeSet<SymbolId> = defined.iter().flatten().copied().collect();
    let triggers = |(symbols, defined): (&BTreeSet<SymbolId>, &Option<SymbolId>)| {
        if let Some(symbol) = defined {
            return BTreeSet::from([*symbol]);
        }
        let mut rarest = Some(symbols - &operators).filter(|it| !it.is_empty()).unwrap_or(symbols.clone());
        let least = rarest.iter().map(|symbol| frequency.get(symbol)).min();
        rarest.retain(|symbol| Some(frequency.get(symbol)) == least);
        rarest
    };
    let triggers: Vec<BTreeSet<SymbolId>> = mentions.iter().zip(&defined).map(triggers).collect();

    let mut relevant = BTreeSet::new();
    let mut selected: BTreeSet<&str> = BTreeSet::new();
    loop {
        let n_selected = selected.len();
        for ((hypothesis, symbols), triggers) in vc.hypotheses.iter().zip(&mentions).zip(&triggers) {
            let label = hypothesis.label.as_str();
            let is_triggered = triggers.is_empty() || !triggers.is_disjoint(&relevant);
            if (label == GOAL || belongs_to_goal(label) || is_triggered)
                && selected.insert(label)
                && !label.starts_with(BACKGROUND)
            {
                relevant.extend(symbols);
            }
        }
        if selected.len() == n_selected {
            return vc.filter_hypotheses(|it| it.tier == 0 || selected.contains(it.label.as_str()));
        }
    }
}

/// The symbols of a formula that count for selection. Those with `#` are the goal's own constants.
fn symbols(vc: &Vc, formula: &Term) -> BTreeSet<SymbolId> {
    let (mut found, mut waiting) = (BTreeSet::new(), vec![formula]);
    while let Some(term) = waiting.pop() {
        if let Term::App(symbol, _) = term {
            found.insert(*symbol);
        }
        each_child(term, |child| waiting.push(child));
    }
    found.retain(|symbol| {
        let name = &vc.symbols[*symbol].name;
        !name.contains('#') && !LOCAL.iter().any(|prefix| name.starts_with(prefix))
    });
    found
}
