//! The vocabulary from which clauses are built: the quantifier domains, literals, predicates, terms and
//! record constructors that occur in a module.
//!
//! Invariant: everything is extracted from the module in source order. Nothing is specific to a kind of
//! protocol.
//!
//! A *role* is a class of values that the module compares with or assigns to each other, such as ballots. A
//! *counter* is a number that is an operand of `+` or `-`. A *slot* is the position of a bound variable among
//! the nested quantifiers of a clause.

mod flow;
mod loops;
pub(crate) mod roles;
mod senders;
mod sequences;
pub(crate) mod sums;
mod weaken;
mod windows;
mod words;

use std::collections::{BTreeMap, BTreeSet};

use lang::ids::{IdVec, define_id};
use lang::sort::Sort;
use lang::typed::{Arithmetic, Expr, ExprKind, LocalId, Module, OperatorId, Symbol, VariableId};
use vcgen::expr::any;
use vcgen::expr::visit_reachable;

use crate::expr::{fresh_name, used_names};
use flow::FlowAnalysis;
use roles::{Role, Roles};

/// The maximum number of bound variables in a conjunct, including those of nested quantifiers.
pub(crate) const N_SLOTS: usize = 8;

define_id! {
    /// The index of a [`Word`].
    pub(crate) struct WordId;
}

/// An entry of the vocabulary: an expression of the module, with its free variables turned into parameters.
#[derive(Clone, Debug)]
pub(crate) struct Word {
    pub(crate) body: Expr,
    pub(crate) params: Vec<(LocalId, Role)>,
    pub(crate) role: Role,
    pub(crate) kind: WordKind,
    /// The variables that it reads.
    pub(crate) variables: Vec<VariableId>,
    /// A measure of syntactic size.
    pub(crate) cost: u32,
    /// A condition without parameters under which it is defined, if the module may not ensure that.
    pub(crate) guard: Option<Expr>,
}

impl Word {
    pub(crate) fn phrase(body: Expr, params: Vec<(LocalId, Role)>, role: Role, cost: u32) -> Self {
        Self { body, params, role, kind: WordKind::Phrase, variables: Vec::new(), cost, guard: None }
    }

    /// The size of its quantified formulas that compare their bound variable with another number, with
    /// definitions unfolded.
    #[expect(clippy::wildcard_enum_match_arm, reason = "only comparisons and intervals order numbers")]
    pub(crate) fn n_ordered_nodes(&self, module: &Module) -> u32 {
        let mut size = 0;
        visit_reachable(module, [&self.body], |e| {
            let is_bound = |side: &Expr| {
                e.binders().iter().any(|it| matches!(side.kind, ExprKind::Local(local) if local == it.local))
            };
            let mut is_order = |part: &Expr| match &part.kind {
                ExprKind::Compare(_, low, high) => is_bound(low) || is_bound(high),
                ExprKind::Range(low, high) => [low, high].into_iter().any(|end| any(end, &mut { is_bound })),
                _ => false,
            };
            // The constructor of a sequence, as in `\o`, orders its index without asking for a next number.
            let is_constructor = matches!(e.kind, ExprKind::Function(..));
            if !e.binders().is_empty() && !is_constructor && any(e, &mut is_order) {
                size += e.n_nodes();
            }
        });
        size
    }
}

/// The kind of a word.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord)]
pub(crate) enum WordKind {
    /// A literal value: a string, a number, or a constant such as `None`.
    Literal,
    /// A constant set that bound variables range over.
    Domain,
    /// The interval between two counters, which bound variables can also range over.
    Window,
    /// A [weakened](weaken) quorum condition, which says that a quorum can still form.
    PossibleQuorum,
    /// Any other predicate or term.
    Phrase,
}

/// A record constructor in the module. It maps the index of each field to its value, if that is a literal.
#[derive(Clone, Debug)]
pub(crate) struct RecordForm {
    pub(crate) role: Role,
    pub(crate) fields: BTreeMap<usize, Option<WordId>>,
}

/// The vocabulary of a module. Every role in it is the representative of its class.
#[derive(Clone, Debug, Default)]
pub(crate) struct Vocabulary {
    pub(crate) words: IdVec<WordId, Word>,
    pub(crate) forms: Vec<RecordForm>,
    pub(crate) roles: Roles,
    pub(crate) variables: IdVec<VariableId, Role>,
    /// The roles of numbers that are operands of `+` or `-`.
    pub(crate) counters: BTreeSet<Role>,
    /// The roles of sequences. `partial` holds those of functions to which `DOMAIN` is applied, unless
    /// all are built with the same constant domain.
    pub(crate) sequences: BTreeSet<Role>,
    pub(crate) partial: BTreeSet<Role>,
    /// The roles of the members of the sets that must be finite: those that are counted, traversed by a recursion,
    /// or avoided by a fresh value, and those of which such a set is an image.
    pub(crate) measured: BTreeSet<Role>,
    /// The names that the module gives to bound variables of each role.
    pub(crate) binder_names: BTreeMap<Role, Vec<String>>,
    /// Whether the module uses `Cardinality` or `IsFiniteSet`.
    pub(crate) uses_cardinality: bool,
    /// Whether the module multiplies two numbers that are not literals, or divides by one.
    pub(crate) is_nonlinear: bool,
    /// The bound variables reserved for conjuncts, by sort and slot.
    pub(crate) bound_variables: BTreeMap<Sort, [LocalId; N_SLOTS]>,
    /// The name of the [operator for sums](sums), and its instance for each sort of element.
    pub(crate) sum_name: String,
    pub(crate) sums: BTreeMap<Sort, OperatorId>,
}

/// Extracts the vocabulary. Predicates and terms come from `phrase_sources` only; everything else also
/// comes from `other_sources`. Adds the bound variables that it needs to the module. The definitions of the named
/// `instances` keep their names, which gives the solver better triggers than their bodies.
pub(crate) fn extract_vocabulary(
    module: &mut Module,
    phrase_sources: &[Expr],
    other_sources: &[Expr],
    instances: &[&str],
) -> Vocabulary {
    let mut flow = FlowAnalysis::new(module);
    for (formulas, collects_phrases) in [(phrase_sources, true), (other_sources, false)] {
        for formula in formulas {
            flow.analyze(formula, collects_phrases);
        }
    }
    let notes = flow.facts;
    let mut extracted = words::build_vocabulary(module, notes, instances);
    visit_reachable(module, phrase_sources, |e| {
        let is_unknown = |side: &Expr| !matches!(side.kind, ExprKind::Int(_));
        extracted.is_nonlinear |= matches!(&e.kind, ExprKind::Arithmetic(Arithmetic::Multiply | Arithmetic::Divide, a, b)
            if is_unknown(a) && is_unknown(b));
    });
    let symbols = module.variables.iter().map(|symbol| (&symbol.sort, symbol.span));
    let mut sorts = BTreeMap::new();
    for (sort, span) in symbols.chain(extracted.words.iter().map(|word| (&word.body.sort, word.body.span))) {
        module.sorts.visit(sort, &mut |part| sorts.extend([(part.clone(), span)]));
    }
    extracted.sum_name = fresh_name(&mut used_names(module), sums::SUM_NAME);
    for (sort, span) in sorts {
        if !extracted.counters.is_empty() {
            let operator = sums::add_sum_operator(module, &extracted.sum_name, &sort, span);
            extracted.sums.insert(sort.clone(), operator);
        }
        // These placeholder names cannot clash with the module's. Readable names are chosen when a conjunct
        // is printed.
        let name = |slot| module.locals.push(Symbol { name: format!("#{slot}"), sort: sort.clone(), span });
        extracted.bound_variables.insert(sort.clone(), std::array::from_fn(name));
    }
    extracted
}

impl Vocabulary {
    /// The words of one kind.
    pub(crate) fn words_of_kind(&self, usage: WordKind) -> impl Iterator<Item = (WordId, &Word)> {
        self.words.iter_enumerated().filter(move |(_, word)| word.kind == usage)
    }
}
