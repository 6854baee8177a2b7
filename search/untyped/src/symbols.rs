//! Summaries of the kernel's formulas, by which hypotheses are selected.
#![allow(clippy::wildcard_enum_match_arm, reason = "few operators matter for the selection")]

use std::cell::RefCell;
use std::collections::BTreeSet;
use std::rc::Rc;

use indexmap::IndexMap;
use kernel::term::{Level, Op, SetOp, Symbol, Term};
use lang::typed::Time;

/// The symbol of a set of sequences whose length is the size of a set. Only they need the axioms about listings.
pub const LISTING: &str = "listing";

/// The symbol of a set `{e : x \in S}`.
pub const IMAGE: &str = "image";

/// The symbol of a product with the size of a set.
const MULTIPLE_OF_SIZE: &str = "multiple of a size";

/// The start of the name of the laws of a sum.
pub const SUM: &str = "sum ";

/// The start of the name of the law for a sum after an update of one summand.
pub const UPDATE: &str = "update ";

/// The start of the name of the law that compares sums. It is costly, and few steps need it.
pub const ORDER: &str = "order ";

/// The start of the name of the laws of a selection from a sequence.
pub const SELECTION: &str = "selection ";

/// The start of the name of the law that bounds a sum by products.
pub const PRODUCT: &str = "product ";

/// The start of the name of a recursion's defining equation. That is a matching loop, which only a guided query survives.
pub const EQUATION: &str = "equation of ";

/// The start of the name of a recursion's postcondition.
pub const SIGNATURE: &str = "signature of ";

/// The start of the name of the induction by which a recursive predicate stays true. It is of use only with the equation.
pub const CONTINUITY: &str = "continuity of ";

/// The start of the name of the law that compares two sums with a third. It has an instance for any three calls.
pub const PARTS: &str = "parts ";

/// The start of the name of the laws of a recursion that updates an accumulator with each item of a sequence.
pub const REPLAY: &str = "replay ";

thread_local! {
    /// The kernel checks each module on a new thread, so these caches do not outlive the terms.
    static SYMBOLS: RefCell<IndexMap<Term, Rc<BTreeSet<String>>>> = RefCell::default();
    /// The results of [`may_need_witness`].
    static WITNESSES: RefCell<IndexMap<Term, bool>> = RefCell::default();
}

/// The variables and constants that a formula mentions, and the operators that have axioms or lemmas.
pub fn symbols(formula: &Term) -> Rc<BTreeSet<String>> {
    let names = || Rc::new(formula.subterms().iter().filter_map(symbol_name).collect());
    SYMBOLS.with_borrow_mut(|known| Rc::clone(known.entry(formula.clone()).or_insert_with(names)))
}

fn symbol_name(term: &Term) -> Option<String> {
    Some(match &term.op {
        Op::Variable(id, time) => format!("variable {id}{}", if *time == Time::Next { "'" } else { "" }),
        Op::Symbol(Symbol::Constant(_), name) => format!("constant {name}"),
        Op::Symbol(Symbol::Recursive(_), name) => format!("recursive {name}"),
        Op::Cardinality | Op::IsFinite | Op::Choose | Op::Len => format!("{:?}", term.op),
        Op::Str(text) => format!("string {text}"),
        Op::Set(SetOp::Image) => IMAGE.to_owned(),
        Op::Set(SetOp::Sequences) => "Len".to_owned(),
        Op::Set(SetOp::Functions)
            if kernel::last_index(&term.args[0]).is_some_and(|it| it.op == Op::Cardinality) =>
        {
            LISTING.to_owned()
        }
        Op::Arithmetic("*") if term.args.iter().any(|it| it.op == Op::Cardinality) => {
            MULTIPLE_OF_SIZE.to_owned()
        }
        Op::Arithmetic("^") => "^".to_owned(),
        Op::Arithmetic("mod") if !matches!(term.args[1].op, Op::Int(_)) => "%".to_owned(),
        _ => return None,
    })
}

/// Whether a formula asks for a set, a function, any number, or a member that it compares with all others. The kernel has
/// laws for some such witnesses.
pub fn may_need_witness(formula: &Term) -> bool {
    WITNESSES.with_borrow_mut(|known| {
        *known.entry(formula.clone()).or_insert_with(|| formula.subterms().iter().any(asks_for_witness))
    })
}

fn asks_for_witness(term: &Term) -> bool {
    let (Op::Exists | Op::Choose, [set, body]) = (&term.op, &term.args[..]) else { return false };
    let compares =
        |it: &Term| matches!(it.op, Op::Less | Op::LessEqual) && it.args.iter().all(|it| it.n_loose > 0);
    let has_order = |it: &Term| it.op == Op::Forall && it.subterms().iter().any(compares);
    matches!(set.op, Op::Set(SetOp::Powerset | SetOp::Functions | SetOp::Nat | SetOp::Int))
        || (term.op == Op::Exists && body.subterms().iter().any(has_order))
}

/// Whether a formula only states membership, inclusion or finiteness, as a type invariant does.
pub fn is_typing(formula: &Term) -> bool {
    match &formula.op {
        Op::In | Op::Subset | Op::IsFinite => true,
        Op::Forall => is_typing(&formula.args[1].args[0]),
        _ => false,
    }
}

/// Whether a formula calls a recursion, or a predicate with a quantifier that reads variables.
pub(crate) fn has_definition(formula: &Term) -> bool {
    formula.subterms().iter().any(|it| match it.op {
        Op::Call(_) => it.level > Level::Constant,
        Op::Symbol(Symbol::Recursive(_), _) => true,
        _ => false,
    })
}

/// The indices of the state variables that a formula mentions, primed or not.
pub fn variables(formula: &Term) -> BTreeSet<usize> {
    let index = |symbol: &String| symbol.strip_prefix("variable ")?.trim_end_matches('\'').parse().ok();
    symbols(formula).iter().filter_map(index).collect()
}

/// Whether a hypothesis with this name bounds a sum by products, although the goal has none. That law is not linear.
pub fn is_idle_product_law(name: &str, goal: &Term) -> bool {
    name.starts_with(PRODUCT) && !symbols(goal).contains(MULTIPLE_OF_SIZE)
}
