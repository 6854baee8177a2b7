//! Extensionality axioms: sets with the same members are equal, and so are functions with the same domain and
//! values.
//!
//! An axiom is added only where it can matter: where two different sets or functions are arguments of the
//! same symbol at the same position (`S \in Quorums` and `T \in Quorums`, `weight[S]` and `weight[T]`, two
//! records with a set in the same field). Its trigger matches pairs of such arguments. This is sound because
//! values of a set or function sort differ only if their contents do; the new Skolem symbol is interpreted as
//! a point at which two different values differ.

use std::collections::{BTreeMap, BTreeSet};

use lang::ids::Id;

use super::EXTRA;
use super::roles::Role;
use super::subterms::each_child;
use crate::decompose::tier::ALL;
use crate::vc::{LabeledHypothesis, Quant, Symbol, SymbolId, SymbolKind, Term, VarId, Vc, VcSort};

/// The labels of the axioms.
const LABEL: &str = "background:extensionality";
const KEYS_LABEL: &str = "background:extensionality of keys";

/// A symbol and one of its argument positions.
type ArgPosition = (SymbolId, usize);

/// The terms at an argument position, in positive (`known`) and negative (`denied`) occurrences of a
/// predicate. Arguments of a function are in both sets.
#[derive(Default)]
struct Occurrences {
    known: BTreeSet<Term>,
    denied: BTreeSet<Term>,
}

impl Occurrences {
    /// Whether the equality of two arguments could matter.
    fn differ(&self) -> bool {
        self.known.iter().any(|known| self.denied.iter().any(|denied| known != denied))
    }
}

/// The accessors of a set or function sort: the membership or domain predicate, and the application symbols.
struct Accessors {
    inside: SymbolId,
    values: Vec<SymbolId>,
}

/// Adds an extensionality axiom for each argument position where it can matter.
pub(super) fn add_extensionality_axioms(vc: &mut Vc) {
    let contents = accessors_by_sort(vc);
    if contents.is_empty() {
        return;
    }
    let mut positions: BTreeMap<ArgPosition, Occurrences> = BTreeMap::new();
    for hypothesis in &vc.hypotheses {
        collect_arguments(vc, &contents, &hypothesis.formula, Some(true), &mut positions);
    }
    let mut next = next_variable(vc);
    let mut witnesses: BTreeMap<VcSort, Vec<SymbolId>> = BTreeMap::new();
    let (mut of_keys, mut others) = (Vec::new(), Vec::new());
    for ((symbol, position), _) in positions.into_iter().filter(|(_, occurrences)| occurrences.differ()) {
        let sort = vc.symbols[symbol].args[position];
        let of = &contents[&sort];
        let witness = witnesses.entry(sort).or_insert_with(|| difference(vc, sort, of)).clone();
        let is_key = vc.symbols[symbol].kind == SymbolKind::Application;
        if is_key { &mut of_keys } else { &mut others }
            .push(axiom(vc, symbol, position, of, &witness, &mut next));
    }

    // Each update of a function compares keys, so that axiom is needed often.
    for (label, tier, formulas) in [(KEYS_LABEL, ALL, of_keys), (LABEL, EXTRA, others)] {
        if !formulas.is_empty() {
            vc.hypotheses.push(LabeledHypothesis::axiom(label, tier, Term::And(formulas)));
        }
    }
}

/// The accessors of each set and function sort.
fn accessors_by_sort(vc: &Vc) -> BTreeMap<VcSort, Accessors> {
    let mut found: BTreeMap<VcSort, Accessors> = BTreeMap::new();
    for (id, symbol) in vc.symbols.iter_enumerated() {
        let is_inside = matches!(symbol.kind, SymbolKind::Membership | SymbolKind::Domain);
        if let (true, Some(sort)) = (is_inside, symbol.args.last()) {
            found.insert(*sort, Accessors { inside: id, values: Vec::new() });
        }
    }
    for (id, symbol) in vc.symbols.iter_enumerated() {
        if let (true, Some(sort)) = (symbol.kind == SymbolKind::Application, symbol.args.last())
            && let Some(of) = found.get_mut(sort)
        {
            of.values.push(id);
        }
    }
    // Without an application symbol no axiom is possible: functions with the same domain may still differ.
    found.retain(|_, of| vc.symbols[of.inside].kind == SymbolKind::Membership || !of.values.is_empty());
    found
}

/// Records the sets and functions that occur as arguments; `known` is the polarity of `term`, if it has one.
fn collect_arguments(
    vc: &Vc,
    contents: &BTreeMap<VcSort, Accessors>,
    term: &Term,
    known: Option<bool>,
    into: &mut BTreeMap<ArgPosition, Occurrences>,
) {
    match term {
        Term::App(symbol, args) => {
            let of = &vc.symbols[*symbol];
            let is_predicate = of.result == VcSort::Bool;
            // The function of an application is its last argument. The keys before it need the axiom.
            let is_application = of.kind == SymbolKind::Application;
            // The other symbols need no axiom, and leaving one out is always sound.
            if is_application || !of.is(Role::Contents) {
                for (position, arg) in args.iter().enumerate().take(args.len() - usize::from(is_application))
                {
                    if contents.contains_key(&of.args[position]) && !matches!(arg, Term::Var(_)) {
                        let occurrences = into.entry((*symbol, position)).or_default();
                        if !is_predicate || known != Some(false) {
                            occurrences.known.insert(arg.clone());
                        }
                        if !is_predicate || known != Some(true) {
                            occurrences.denied.insert(arg.clone());
                        }
                    }
                }
            }
            for arg in args {
                collect_arguments(vc, contents, arg, None, into);
            }
        }
        Term::Not(inner) => collect_arguments(vc, contents, inner, known.map(|known| !known), into),
        Term::And(items) | Term::Or(items) => {
            for item in items {
                collect_arguments(vc, contents, item, known, into);
            }
        }
        Term::Implies(premise, conclusion) => {
            collect_arguments(vc, contents, premise, known.map(|known| !known), into);
            collect_arguments(vc, contents, conclusion, known, into);
        }
        Term::Quant(quant) => collect_arguments(vc, contents, &quant.body, known, into),
        Term::Ite(condition, then, otherwise) => {
            collect_arguments(vc, contents, condition, None, into);
            collect_arguments(vc, contents, then, known, into);
            collect_arguments(vc, contents, otherwise, known, into);
        }
        Term::Bool(_)
        | Term::Int(_)
        | Term::Var(_)
        | Term::Eq(..)
        | Term::Distinct(_)
        | Term::Arith(..)
        | Term::Lt(..)
        | Term::Le(..) => each_child(term, |child| collect_arguments(vc, contents, child, None, into)),
    }
}

/// An unused variable number.
fn next_variable(vc: &Vc) -> usize {
    fn last(term: &Term) -> usize {
        let at_top = match term {
            Term::Quant(quant) => quant.vars.iter().map(|(id, _)| id.index()).max().unwrap_or(0),
            _ => 0,
        };
        let mut found = at_top;
        each_child(term, |child| found = found.max(last(child)));
        found
    }
    vc.hypotheses.iter().map(|hypothesis| last(&hypothesis.formula)).max().unwrap_or(0) + 1
}

/// Declares the Skolem functions for a point at which two sets or functions of a sort differ.
fn difference(vc: &mut Vc, sort: VcSort, contents: &Accessors) -> Vec<SymbolId> {
    let args = &vc.symbols[contents.inside].args;
    let results: Vec<VcSort> = args[..args.len() - 1].to_vec();
    results
        .into_iter()
        .map(|result| {
            let name = format!("difference!{}", vc.symbols.len());
            vc.symbols.push(Symbol::new(name, vec![sort, sort], result))
        })
        .collect()
}

/// The axiom that two sets or functions at an argument position are equal unless their contents differ.
fn axiom(
    vc: &Vc,
    symbol: SymbolId,
    position: usize,
    contents: &Accessors,
    witness: &[SymbolId],
    next: &mut usize,
) -> Term {
    let mut vars = Vec::new();
    let mut applied = || {
        let args: Vec<Term> = vc.symbols[symbol]
            .args
            .iter()
            .map(|sort| {
                *next += 1;
                vars.push((VarId::from_index(*next), *sort));
                Term::Var(VarId::from_index(*next))
            })
            .collect();
        (args[position].clone(), Term::App(symbol, args))
    };
    let ((left, first), (right, second)) = (applied(), applied());
    let equal = |left: Term, right: Term| Term::Eq(Box::new(left), Box::new(right));
    let at: Vec<Term> = witness.iter().map(|id| Term::App(*id, vec![left.clone(), right.clone()])).collect();
    let of =
        |symbol: SymbolId, element: &Term| Term::App(symbol, at.iter().chain([element]).cloned().collect());
    let same_inside = equal(of(contents.inside, &left), of(contents.inside, &right));
    let same_values = contents.values.iter().map(|value| equal(of(*value, &left), of(*value, &right)));
    let mut same = vec![same_inside];
    if !contents.values.is_empty() {
        let outside = Term::Not(Box::new(of(contents.inside, &left)));
        same.push(Term::Or(vec![outside, Term::And(same_values.collect())]));
    }
    let body = Term::Or(vec![equal(left, right), Term::Not(Box::new(Term::And(same)))]);
    let name = format!("{LABEL}:{next}");
    Term::Quant(Box::new(Quant { forall: true, vars, triggers: vec![vec![first, second]], body, name }))
}
