//! Ranks the premises of an obligation by their relevance to its goal. The solver gets the best ones first.
//!
//! - [`prepare`] leaves out those outside the goal's slice of the state, and postpones those that count.
//! - [`rank`] gives each of the others a [`Relevance`], from the symbols that it shares with the goal.
//!
//! Sound: a consequence of some hypotheses is a consequence of all, in any order.

mod counts;
mod slice;

use std::borrow::Cow;
use std::collections::{BTreeMap, BTreeSet};

use super::EXTRA;
use super::clauses::{INTEGERS, defined_symbol};
use super::hypothesis_of;
use super::roles::Role;
use super::subterms::each_child;
use crate::obligation::Obligation;
use crate::program::Program;
use crate::vc::{LabeledHypothesis, Origin, Relevance, SymbolId, Term, Vc};

/// The obligation as it is lowered.
pub(super) fn prepare<'o>(program: &Program, obligation: &'o Obligation) -> Cow<'o, Obligation> {
    counts::postpone(slice::restrict(program, obligation))
}

/// Sets the relevance of each hypothesis.
pub(super) fn rank(vc: &mut Vc) {
    let premises: Vec<Premise<'_>> = vc.hypotheses.iter().map(|it| Premise::new(vc, it)).collect();
    let (close, related) = (close(vc, &premises), related(vc, &premises));

    for (position, hypothesis) in vc.hypotheses.iter_mut().enumerate() {
        hypothesis.relevance = if close[position] {
            Relevance::Close
        } else if related[position] {
            Relevance::Related
        } else {
            Relevance::Unrelated
        };
    }
}

/// A hypothesis with the symbols that it shares with others.
struct Premise<'v> {
    hypothesis: &'v LabeledHypothesis,
    symbols: BTreeSet<SymbolId>,
    /// The operator, or the name of a set, record, function or `CHOOSE` expression, that it defines.
    defines: Option<SymbolId>,
}

impl<'v> Premise<'v> {
    fn new(vc: &Vc, hypothesis: &'v LabeledHypothesis) -> Self {
        let (mut symbols, mut waiting) = (BTreeSet::new(), vec![&hypothesis.formula]);
        while let Some(term) = waiting.pop() {
            if let Term::App(symbol, _) = term {
                symbols.insert(*symbol);
            }
            each_child(term, |child| waiting.push(child));
        }

        symbols.retain(|symbol| !vc.symbols[*symbol].is(Role::Local));
        Self { hypothesis, symbols, defines: defined_symbol(vc, hypothesis_of(&hypothesis.label)) }
    }

    fn is_of_goal(&self) -> bool {
        matches!(self.hypothesis.origin, Origin::Goal | Origin::Premise(_))
    }
}

/// Selects the premises of the goal, and then each that `is_triggered` by the symbols of the selected ones that
/// `spreads` admits. Returns the selection and these symbols.
fn closure(
    premises: &[Premise<'_>],
    is_triggered: impl Fn(usize, &BTreeSet<SymbolId>) -> bool,
    spreads: impl Fn(&Premise<'_>) -> bool,
) -> (Vec<bool>, BTreeSet<SymbolId>) {
    let (mut selected, mut known, mut has_grown) = (vec![false; premises.len()], BTreeSet::new(), true);
    while std::mem::take(&mut has_grown) {
        for (position, premise) in premises.iter().enumerate() {
            if !selected[position] && (premise.is_of_goal() || is_triggered(position, &known)) {
                (selected[position], has_grown) = (true, true);
                known.extend(premise.symbols.iter().filter(|_| spreads(premise)));
            }
        }
    }
    (selected, known)
}

/// The premises that mention only the symbols of the goal and of their definitions, apart from the encoding.
fn close(vc: &Vc, premises: &[Premise<'_>]) -> Vec<bool> {
    let is_name = |symbol: &SymbolId| vc.symbols[*symbol].is(Role::Description);
    let is_unfolded = |premise: &Premise<'_>, symbol: &SymbolId| {
        (is_name(symbol) || vc.symbols[*symbol].is(Role::Operator))
            && defined_symbol(vc, &premise.hypothesis.label).is_some()
    };
    let defined: Vec<Option<SymbolId>> = premises
        .iter()
        .map(|premise| premise.defines.filter(|symbol| is_unfolded(premise, symbol)))
        .collect();
    let (mut selected, known) = closure(
        premises,
        |position, known| defined[position].is_some_and(|it| known.contains(&it)),
        |_| true,
    );

    let is_known = |it: &SymbolId| known.contains(it) || is_name(it) || vc.symbols[*it].is(Role::Structure);
    let mut names = BTreeSet::new();
    for (position, premise) in premises.iter().enumerate() {
        if defined[position].is_none() && premise.symbols.iter().all(is_known) {
            selected[position] = true;
            names.extend(premise.symbols.iter().copied().filter(is_name));
        }
    }

    // The definitions of their names come too, but make no further symbols known.
    for (is_selected, defined) in selected.iter_mut().zip(defined) {
        *is_selected |= defined.is_some_and(|symbol| names.contains(&symbol));
    }
    selected
}

/// The premises that `SInE` selects (Hoder and Voronkov, 2011): one is selected once its rarest symbol is known,
/// and then makes all its symbols known. A definition is selected by the symbol that it defines. Other premises are
/// not selected by operators, since an operator is rare even if it is about the same things as the goal.
fn related(vc: &Vc, premises: &[Premise<'_>]) -> Vec<bool> {
    let mut frequency: BTreeMap<SymbolId, usize> = BTreeMap::new();
    let is_usual = |it: &&Premise<'_>| it.hypothesis.tier < EXTRA && !it.hypothesis.label.contains(INTEGERS);
    for symbol in premises.iter().filter(is_usual).flat_map(|premise| &premise.symbols) {
        *frequency.entry(*symbol).or_default() += 1;
    }

    let operators: BTreeSet<SymbolId> = premises.iter().filter_map(|premise| premise.defines).collect();
    let triggers = |premise: &Premise<'_>| {
        if let Some(symbol) = premise.defines {
            return BTreeSet::from([symbol]);
        }
        let mut rarest = premise.symbols.clone();
        rarest.retain(|symbol| !vc.symbols[*symbol].is(Role::GoalConstant));
        if !rarest.is_subset(&operators) {
            rarest.retain(|symbol| !operators.contains(symbol));
        }
        let least = rarest.iter().map(|symbol| frequency.get(symbol)).min();
        rarest.retain(|symbol| Some(frequency.get(symbol)) == least);
        rarest
    };
    let triggers: Vec<BTreeSet<SymbolId>> = premises.iter().map(triggers).collect();

    let is_triggered = |position: usize, known: &BTreeSet<SymbolId>| {
        triggers[position].is_empty() || !triggers[position].is_disjoint(known)
    };
    let spreads = |it: &Premise<'_>| {
        it.hypothesis.tier < EXTRA && (it.defines.is_some() || it.hypothesis.origin != Origin::Axiom)
    };
    closure(premises, is_triggered, spreads).0
}
