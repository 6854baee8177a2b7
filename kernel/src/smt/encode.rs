//! Encodes terms as first-order formulas, and caches the results.
//!
//! Membership in a constructed set and quantifiers over one are rewritten by [`super::definitions`]. A
//! constructor that remains becomes an uninterpreted symbol, with its definition as one of the
//! [`super::axioms`].

mod formulas;
mod values;

use std::rc::Rc;

use indexmap::{IndexMap, IndexSet};

use super::axioms::axiom;
use super::definitions::open_all;
use super::folding::NormalForms;
use super::tree::Smt;
use crate::Result;
use crate::certificate::Attempt;
use crate::term::{Op, Symbol, Term};

/// The limit on the size of one encoded formula.
const MAX_NODES: usize = 400_000;
/// The size from which a value may be shared.
const SHARED_SIZE: u32 = 10;

/// An encoded formula.
#[derive(Debug)]
pub(crate) struct Encoded {
    /// The formula.
    pub(crate) formula: Smt,
    /// The terms that it replaces with symbols, and that therefore need defining axioms.
    pub(super) named: IndexSet<Term>,
}

/// The settings of an [`Attempt`] that choose among equivalent encodings.
#[derive(Clone, Copy, Default, PartialEq, Eq, PartialOrd, Ord)]
#[expect(clippy::struct_excessive_bools, reason = "the settings are independent")]
pub(crate) struct Encoding {
    /// Whether an [`Op::Call`] is expanded, rather than encoded as a predicate symbol.
    unfolds: bool,
    /// See [`Attempt::laws`].
    pub(super) has_laws: bool,
    /// See [`Attempt::existence`].
    pub(super) has_existence: bool,
    /// See [`Attempt::finiteness`].
    pub(super) has_finiteness: bool,
    /// See [`Attempt::injections`].
    pub(super) has_injections: bool,
    /// Whether a large value is written once, and is a constant elsewhere.
    pub(super) shares: bool,
    /// See [`Attempt::names`].
    names_quantifiers: bool,
    /// See [`Attempt::fold`].
    folds: bool,
    /// Whether the existential formulas in the definitions of a quantified hypothesis are only named.
    hides_witnesses: bool,
    /// See [`Attempt::sets`].
    keeps_sets: bool,
    /// See [`Attempt::thresholds`].
    hides_thresholds: bool,
    /// See [`Attempt::linear`].
    is_linear: bool,
    /// See [`Attempt::ends`].
    has_ends: bool,
}

impl Encoding {
    /// The encoding that an attempt asks for.
    pub(crate) fn of(attempt: &Attempt) -> Self {
        Self {
            unfolds: attempt.unfold || attempt.simplify || attempt.fold,
            has_laws: attempt.laws,
            has_existence: attempt.existence,
            has_finiteness: attempt.finiteness,
            has_injections: attempt.injections,
            shares: attempt.simplify,
            names_quantifiers: attempt.names,
            folds: attempt.fold,
            hides_witnesses: attempt.fold && !attempt.unfold,
            keeps_sets: attempt.sets,
            hides_thresholds: attempt.thresholds,
            // Instances nest products ever deeper, and Z3 does not count its work on those.
            is_linear: attempt.linear || attempt.guided,
            has_ends: attempt.ends,
        }
    }
}

/// Encodes formulas, and caches the results.
#[derive(Default)]
pub(crate) struct Encoder {
    /// The settings.
    encoding: Encoding,
    /// The result of [`Self::encode`] for each pair of arguments so far.
    formulas: IndexMap<(Term, bool), Result<Rc<Encoded>>>,
    /// The defining axiom of each named term so far.
    axioms: IndexMap<Term, Term>,
    /// The symbol of each unexpanded predicate. Predicates whose bodies have the same encoding share one.
    predicates: IndexMap<Term, Term>,
    /// The first predicate with each encoding.
    by_body: IndexMap<EncodedPredicate, Term>,
    /// The normal forms of the folded formulas so far.
    normal_forms: NormalForms,
}

/// The encoding of an unexpanded predicate.
#[derive(PartialEq, Eq, Hash)]
struct EncodedPredicate {
    /// Its [`Op::Call`].
    op: Op,
    /// The number of its parameters.
    arity: usize,
    /// Its body, in which parameter `n` is the variable `n`.
    body: Smt,
}

/// The state while one formula is encoded.
struct Walk<'a> {
    /// The settings and caches.
    encoder: &'a mut Encoder,
    /// The number of quantifiers around the current term.
    depth: u32,
    /// Whether each inequality gets the extensionality axiom, as suits a negated goal.
    is_goal: bool,
    /// Whether the formula has triggers, which nothing may separate from their quantifiers.
    is_axiom: bool,
    /// Whether the current term is in the body of a call that is under a quantifier.
    is_in_definition: bool,
    /// See [`Encoded::named`].
    named: IndexSet<Term>,
    /// The number of terms so far.
    n_nodes: usize,
}

impl Encoder {
    /// An encoder with empty caches.
    pub(crate) fn new(encoding: Encoding) -> Self {
        Self { encoding, ..Self::default() }
    }

    /// Begins a formula outside all quantifiers.
    fn walk(&mut self) -> Walk<'_> {
        Walk {
            encoder: self,
            depth: 0,
            is_goal: false,
            is_axiom: false,
            is_in_definition: false,
            named: IndexSet::new(),
            n_nodes: 0,
        }
    }

    /// Encodes a hypothesis, or the negation of a goal.
    pub(crate) fn encode(&mut self, term: &Term, is_goal: bool) -> Result<Rc<Encoded>> {
        let key = (term.clone(), is_goal);
        if let Some(known) = self.formulas.get(&key) {
            return known.clone();
        }
        let mut walk = Walk { is_goal, ..self.walk() };
        let encoded =
            walk.formula(term, !is_goal).map(|formula| Rc::new(Encoded { formula, named: walk.named }));
        self.formulas.insert(key, encoded.clone());
        encoded
    }

    /// The defining axiom of a term in [`Encoded::named`].
    pub(super) fn axiom(&mut self, named: &Term) -> Term {
        self.axioms.entry(named.clone()).or_insert_with(|| axiom(named, self.encoding)).clone()
    }

    /// The predicate symbol for an [`Op::Call`], which is given without arguments.
    ///
    /// - Premises: none.
    /// - Side conditions:
    ///   1. The body mentions no variable of an enclosing quantifier.
    ///   2. Two predicates share a symbol only if their bodies have the same encoding.
    /// - Conclusion: the symbol may be interpreted as the predicate.
    /// - Soundness: the body depends only on the arguments, and bodies with the same encoding are equivalent.
    fn predicate(&mut self, call: &Term) -> Result<Term> {
        if let Some(symbol) = self.predicates.get(call) {
            return Ok(symbol.clone());
        }
        // Side condition 1 is needed because such a variable would not be an argument of the symbol.
        if call.subterms().iter().any(is_variable) {
            return Err("a definition mentions a quantified variable".to_owned());
        }

        let (params, body) = open_all(&call.args[0], |_, position| variable(position));
        let depth = u32::try_from(params.len()).map_err(|_| "a definition has too many parameters")?;
        let body = Walk { depth, is_axiom: true, ..self.walk() }.formula(&body, true)?;
        // Side condition 2 keeps a predicate apart from its primed version.
        let key = EncodedPredicate { op: call.op.clone(), arity: params.len(), body };
        let symbol = self.by_body.entry(key).or_insert_with(|| call.clone()).clone();
        self.predicates.insert(call.clone(), symbol.clone());
        Ok(symbol)
    }
}

impl Walk<'_> {
    /// Counts a term, and fails if the formula has become too large.
    fn count(&mut self) -> Result<()> {
        self.n_nodes += 1;
        if self.n_nodes > MAX_NODES { Err("the formula is too large to encode".to_owned()) } else { Ok(()) }
    }
}

/// The variable of the SMT quantifier at this depth.
fn variable(depth: impl TryInto<u32>) -> Term {
    Term::leaf(Op::Symbol(Symbol::Level(depth.try_into().unwrap_or(u32::MAX)), "x".into()))
}

/// Whether a term is the variable of an SMT quantifier.
pub(super) fn is_variable(term: &Term) -> bool {
    matches!(term.op, Op::Symbol(Symbol::Level(_), _))
}
