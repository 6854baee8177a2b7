//! Hash-consed terms, the representation of formulas during clause learning. They are cheap enough to
//! evaluate millions of times, and each converts to a typed expression.
//!
//! Invariant: equal terms have equal ids, and a term's id is greater than those of its arguments.

use std::ops::Index;

use eval::hash::FastHash;
use eval::substitute::substitute;
use indexmap::IndexMap;
use lang::ids::{Id, define_id};
use lang::sort::Sort;
use lang::typed::{
    Arithmetic, Binder, Comparison, Expr, ExprKind as K, Module, Quantifier, Time, VariableId,
};
use vcgen::expr::{and, equal, not};

use crate::candidate::{Candidate, Name};
use crate::expr::{is_literal, name, part};
use crate::vocabulary::roles::Role;
use crate::vocabulary::{N_SLOTS, Vocabulary, WordId};

define_id! {
    /// The id of a term.
    pub(crate) struct Term;
}

/// The operator of a term.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Hash)]
pub(crate) enum Op {
    /// A bound variable that ranges over the first argument. With a `tag`, only over the records in which
    /// that field equals the second argument.
    Name {
        slot: usize,
        tag: Option<usize>,
    },
    Variable(VariableId),
    Word(WordId),
    Index,
    Tuple,
    /// A field or component.
    Part(usize),
    Domain,
    /// The length of a sequence, or the number of members of a set.
    Size,
    Successor,
    Sum,
    Not,
    Equal,
    Less,
    In,
    Subset,
    IsEmpty,
    /// Some element of the first argument has the remaining arguments in the fields of this bit set.
    Has(u64),
    /// The remaining arguments are all true for some value of the first, which is a bound variable.
    Exists,
    /// The number of values of the first argument, a bound variable, for which the second is true.
    Count,
}

/// The attributes of a term.
#[derive(Clone, Debug)]
pub(crate) struct About {
    pub(crate) sort: Sort,
    pub(crate) role: Role,
    /// A measure of syntactic size.
    pub(crate) cost: u32,
    /// The bit set of the slots of its free bound variables.
    pub(crate) slots: u8,
    pub(crate) reads_state: bool,
}

impl About {
    /// The number of leading slots that need values before the term can be evaluated.
    pub(crate) fn depth(&self) -> usize {
        (u8::BITS - self.slots.leading_zeros()) as usize
    }
}

/// An atom with its sign (`true` for a positive literal).
pub(crate) type Literal = (Term, bool);

/// A universally quantified disjunction of literals.
#[derive(Clone, Debug, PartialEq, Eq, PartialOrd, Ord, Hash)]
pub(crate) struct Clause {
    pub(crate) names: Vec<Term>,
    pub(crate) literals: Vec<Literal>,
}

/// The table of all terms.
pub(crate) struct Terms<'m> {
    pub(crate) module: &'m Module,
    pub(crate) vocabulary: &'m Vocabulary,
    all: IndexMap<(Op, Box<[Term]>), About, FastHash>,
}

impl Index<Term> for Terms<'_> {
    type Output = About;
    fn index(&self, term: Term) -> &About {
        &self.all[term.index()]
    }
}

/// The indices of the set bits, in ascending order.
pub(crate) fn positions(mut bits: u64) -> impl Iterator<Item = usize> {
    std::iter::from_fn(move || {
        let lowest = (bits != 0).then(|| bits.trailing_zeros() as usize);
        bits &= bits.wrapping_sub(1);
        lowest
    })
}

impl<'m> Terms<'m> {
    pub(crate) fn new(module: &'m Module, vocabulary: &'m Vocabulary) -> Self {
        Self { module, vocabulary, all: IndexMap::default() }
    }

    pub(crate) fn len(&self) -> usize {
        self.all.len()
    }

    pub(crate) fn node(&self, term: Term) -> (Op, &[Term]) {
        let ((op, args), _) = self.all.get_index(term.index()).expect("the term belongs to this table");
        (*op, args)
    }

    pub(crate) fn make(&mut self, op: Op, args: &[Term], (sort, role): (Sort, Role), cost: u32) -> Term {
        let mut slots = args.iter().fold(0, |slots, arg| slots | self[*arg].slots);
        let mut reads_state = args.iter().any(|arg| self[*arg].reads_state);
        if let Op::Name { slot, .. } = op {
            slots |= 1 << slot;
        } else if let Op::Exists | Op::Count = op {
            slots &= !(1 << (self[args[0]].depth() - 1));
        } else if let Op::Word(word) = op {
            reads_state |= !self.vocabulary.words[word].variables.is_empty();
        }
        reads_state |= matches!(op, Op::Variable(_));
        let entry = self.all.entry((op, args.into()));
        let term = Term::from_index(entry.index());
        entry.or_insert(About { sort, role, cost, slots, reads_state });
        term
    }

    /// Whether every bound variable of a clause occurs in a literal or has a tag.
    pub(crate) fn uses_all_names(&self, clause: &Clause) -> bool {
        let tagged =
            clause.names.iter().filter(|name| matches!(self.node(**name).0, Op::Name { tag: Some(_), .. }));
        let all = clause.literals.iter().map(|(atom, _)| atom).chain(tagged);
        all.fold(0, |slots, term| slots | self[*term].slots).count_ones() as usize == clause.names.len()
    }

    /// Converts a clause to typed expressions.
    pub(crate) fn candidate(&self, clause: &Clause, cost: u32) -> Candidate {
        let names = clause.names.iter().map(|own| {
            let Binder { local, domain } = self.binder(*own);
            Name { local, set: domain.expect("a bound variable has a domain"), role: self[*own].role }
        });
        let tags = clause.names.iter().filter_map(|own| Some((self.tag(*own)?, false)));
        let literals = clause.literals.iter().map(|(atom, sign)| (self.expr(*atom), *sign));
        Candidate { names: names.collect(), literals: tags.chain(literals).collect(), cost }
    }

    fn binder(&self, own: Term) -> Binder {
        let local = self.vocabulary.names[&self[own].sort][self[own].depth() - 1];
        Binder { local, domain: Some(self.expr(self.node(own).1[0])) }
    }

    /// The equation for the tag field of a bound variable, if it has a tag.
    fn tag(&self, own: Term) -> Option<Expr> {
        let (Op::Name { tag: Some(at), .. }, &[_, value]) = self.node(own) else { return None };
        Some(equal(&part(self.module, &self.expr(own), at), &self.expr(value)))
    }

    fn expr(&self, term: Term) -> Expr {
        let (op, terms) = self.node(term);
        let args: Vec<Expr> = terms.iter().map(|arg| self.expr(*arg)).collect();
        let arg = |at: usize| args[at].clone();
        let beside = |kind, sort: &Sort| Expr::new(kind, sort.clone(), args[0].span);
        let is_set = args.first().is_some_and(|first| matches!(first.sort, Sort::Set(_)));
        let kind = match op {
            Op::Variable(id) => {
                let symbol = &self.module.variables[id];
                return Expr::new(K::Variable(id, Time::Now), symbol.sort.clone(), symbol.span);
            }
            Op::Word(id) => {
                let word = &self.vocabulary.words[id];
                return substitute(
                    &word.body,
                    &word.params.iter().map(|(param, _)| *param).zip(args).collect(),
                );
            }
            Op::Part(at) => return part(self.module, &args[0], at),
            Op::Not => return not(&args[0]),
            Op::Equal => return equal(&args[0], &args[1]),
            Op::Name { slot, .. } => K::Local(self.vocabulary.names[&self[term].sort][slot]),
            Op::Tuple => K::Tuple(args.clone()),
            Op::Index => K::Index(arg(0), arg(1)),
            Op::Domain if self.vocabulary.sequences.contains(&self[terms[0]].role) => {
                K::Range(beside(K::Int(1), &Sort::Int), beside(K::Len(arg(0)), &Sort::Int))
            }
            Op::Domain => K::Domain(arg(0)),
            Op::Size if is_set => K::Cardinality(arg(0)),
            Op::Size => K::Len(arg(0)),
            Op::Successor => K::Arithmetic(Arithmetic::Add, arg(0), beside(K::Int(1), &Sort::Int)),
            Op::Sum => K::Arithmetic(Arithmetic::Add, arg(0), arg(1)),
            Op::Less => K::Compare(Comparison::Less, arg(0), arg(1)),
            Op::In => K::In(arg(0), arg(1)),
            Op::Subset => K::SubsetEq(arg(0), arg(1)),
            Op::IsEmpty if is_set => K::Equal(arg(0), beside(K::SetEnum(Vec::new()), &args[0].sort)),
            Op::IsEmpty => K::Equal(beside(K::Len(arg(0)), &Sort::Int), beside(K::Int(0), &Sort::Int)),
            Op::Has(fields) => self.has(&args[0], fields, &args[1..]),
            Op::Exists => {
                let parts = self.tag(terms[0]).into_iter().chain(args[1..].iter().cloned());
                K::Quantifier(Quantifier::Exists, vec![self.binder(terms[0])], and(parts, args[0].span))
            }
            Op::Count => {
                let sort = Sort::Set(args[0].sort.clone().into());
                K::Cardinality(beside(K::SetFilter(self.binder(terms[0]), arg(1)), &sort))
            }
        };
        beside(kind, &self[term].sort)
    }

    /// Builds `\E m \in set : m.a = x /\ m.b = y`, or `<<x, y>> \in set`.
    fn has(&self, set: &Expr, fields: u64, values: &[Expr]) -> K {
        let Sort::Set(of) = &set.sort else { unreachable!("only sets have members") };
        if matches!(&**of, Sort::Tuple(parts) if parts.len() == values.len()) {
            return K::In(Expr::new(K::Tuple(values.to_vec()), (**of).clone(), set.span), set.clone());
        }
        let local = self.vocabulary.names[&**of][N_SLOTS - 1];
        let member = name(self.module, local);
        let mut parts: Vec<(usize, &Expr)> = positions(fields).zip(values).collect();
        // The tag comes first, because it guarantees that the other fields exist.
        parts.sort_by_key(|(_, value)| value.sort == Sort::Int || !is_literal(value));
        let parts = parts.into_iter().map(|(at, value)| equal(&part(self.module, &member, at), value));
        K::Quantifier(
            Quantifier::Exists,
            vec![Binder { local, domain: Some(set.clone()) }],
            and(parts, set.span),
        )
    }
}
