//! Relevance filtering: marks the hypotheses that are *close* to the goal. A close hypothesis mentions only
//! symbols that occur in the goal, its premises, the guards of its step, or the definitions of those symbols.
//!
//! A separate solver call asserts only these, so that unrelated assumptions (that a set is finite, the facts
//! of a library) do not prevent a proof from being found. This is sound because a consequence of some
//! hypotheses is a consequence of all.
//!
//! A *description* is a set, record, function or `CHOOSE` expression, and its *name* is the fresh symbol that
//! replaces it.

use std::collections::BTreeSet;

use super::GOAL;
use super::clauses::{PART, SKOLEM, each_child};
use super::terms::{DOMAIN, NAME};
use crate::vc::{LabeledHypothesis, SymbolId, Term, Vc};

/// The label prefixes of the hypotheses that belong to the goal itself.
const OWN: [&str; 2] = ["premise.", "guard."];

/// The label prefix of a definition.
const DEFINITION: &str = "definition:";

/// The name prefixes of symbols that are ignored for relevance: accessors of values, and symbols introduced
/// by lowering.
const STRUCTURE: [&str; 16] = [
    NAME,
    SKOLEM,
    PART,
    DOMAIN,
    "unspecified!",
    "difference!",
    "record!",
    "string:",
    "in:",
    "apply:",
    "Len ",
    "Len:",
    "sequence ",
    "sequence:",
    "domain:",
    "shape:",
];

/// The symbols that a hypothesis mentions.
struct Mentions {
    /// The symbols that count for relevance.
    relevant: BTreeSet<SymbolId>,
    /// The names of descriptions.
    names: BTreeSet<SymbolId>,
}

/// Whether a hypothesis belongs to the goal itself: a premise of it, or a guard of its step.
pub(super) fn belongs_to_goal(label: &str) -> bool {
    OWN.iter().any(|prefix| label.starts_with(prefix))
}

/// Marks the hypotheses of a VC that are close to its goal.
pub(super) fn mark_close_hypotheses(vc: &mut Vc) {
    let mentions: Vec<Mentions> =
        vc.hypotheses.iter().map(|hypothesis| Mentions::new(vc, hypothesis)).collect();
    let symbol_of = |label: &str| {
        let name =
            label.strip_prefix(DEFINITION).filter(|name| name.contains('@') || name.starts_with(NAME))?;
        vc.symbols.iter_enumerated().find(|(_, symbol)| symbol.name == name).map(|(id, _)| id)
    };
    let defined: Vec<Option<SymbolId>> =
        vc.hypotheses.iter().map(|hypothesis| symbol_of(&hypothesis.label)).collect();
    let starts = |label: &str| label == GOAL || belongs_to_goal(label);
    let mut is_close: Vec<bool> = vc.hypotheses.iter().map(|hypothesis| starts(&hypothesis.label)).collect();
    let mut known: BTreeSet<SymbolId> = BTreeSet::new();
    let mut names: BTreeSet<SymbolId> = BTreeSet::new();
    for (mentions, _) in mentions.iter().zip(&is_close).filter(|(_, is_close)| **is_close) {
        known.extend(&mentions.relevant);
        names.extend(&mentions.names);
    }
    // Transitively add the definitions of the relevant operators and descriptions.
    let mut is_done = false;
    while !is_done {
        is_done = true;
        for (position, mentions) in mentions.iter().enumerate() {
            let is_wanted = defined[position]
                .is_some_and(|defined_id| known.contains(&defined_id) || names.contains(&defined_id));
            if is_wanted && !is_close[position] {
                is_close[position] = true;
                is_done = false;
                known.extend(&mentions.relevant);
                names.extend(&mentions.names);
            }
        }
    }
    for (position, mentions) in mentions.iter().enumerate() {
        if defined[position].is_none() && mentions.relevant.is_subset(&known) {
            is_close[position] = true;
            names.extend(&mentions.names);
        }
    }
    // Include the definitions of their descriptions too, without making further symbols relevant.
    for (position, defined_id) in defined.iter().enumerate() {
        is_close[position] |= defined_id.is_some_and(|defined_id| names.contains(&defined_id));
    }
    for (hypothesis, is_close) in vc.hypotheses.iter_mut().zip(is_close) {
        hypothesis.is_close = is_close;
    }
}

impl Mentions {
    fn new(vc: &Vc, hypothesis: &LabeledHypothesis) -> Self {
        let mut mentions = Self { relevant: BTreeSet::new(), names: BTreeSet::new() };
        mentions.collect_symbols(vc, &hypothesis.formula);
        mentions
    }

    fn collect_symbols(&mut self, vc: &Vc, term: &Term) {
        if let Term::App(symbol, _) = term {
            let name = vc.symbols[*symbol].name.as_str();
            if name.starts_with(NAME) {
                self.names.insert(*symbol);
            } else if !name.starts_with('.') && !STRUCTURE.iter().any(|prefix| name.starts_with(prefix)) {
                self.relevant.insert(*symbol);
            }
        }
        each_child(term, |child| self.collect_symbols(vc, child));
    }
}
