//! Hash-consed terms, the representation of formulas during clause learning. They are cheap enough to
//! evaluate millions of times, and each converts to a typed expression.
//!
//! Invariant: equal terms have equal ids, and a term's id is greater than those of its arguments.
//!
//! A *word* is an expression of the module that clauses may use, with its free variables as parameters. A
//! *role* is a class of values that the module compares with or assigns to each other, such as ballots. A
//! *slot* is the position of a bound variable among the nested quantifiers of a clause. A *tag* is a record
//! field that identifies the kind of record, such as a message type.

use std::collections::BTreeSet;
use std::ops::Index;

use eval::hash::FastHash;
use eval::substitute::substitute;
use indexmap::IndexMap;
use lang::ids::{Id, define_id};
use lang::sort::{RecordId, Sort};
use lang::typed::alpha::{Key, is_alpha_equivalent, key};
use lang::typed::{
    Arithmetic, Binder, Comparison, Expr, ExprKind as K, Module, Quantifier, Time, VariableId,
};
use vcgen::expr::{and, equal, for_all, formula, is_bool, is_in, not, or};

use crate::candidate::{BoundVariable, Candidate};
use crate::expr::{is_literal, local_expr, may_be_infinite, project, variable_mask};
use crate::vocabulary::roles::Role;
use crate::vocabulary::{N_SLOTS, RecordForm, Vocabulary, Word, WordId};

define_id! {
    /// The id of a term.
    pub(crate) struct Term;
}

/// The operator of a term.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Hash)]
pub(crate) enum Op {
    /// A bound variable that ranges over the first argument. With a `tag`, only over the records in which
    /// that field equals the second argument.
    Bound {
        slot: usize,
        tag: Option<usize>,
    },
    Variable(VariableId),
    Word(WordId),
    Index,
    Tuple,
    /// A field or component.
    Part(usize),
    /// The argument as a value of the union sort, of which it has this variant.
    Inject(RecordId, usize),
    Domain,
    /// The length of a sequence, or the number of members of a set.
    Size,
    Successor,
    Sum,
    Product,
    Number(i64),
    /// The argument times this factor.
    Scale(i64),
    /// 1 if the argument is true, and otherwise 0.
    Indicator,
    Not,
    Equal,
    Less,
    In,
    Subset,
    /// The first sequence is a prefix of the second.
    Prefix,
    IsEmpty,
    /// Some element of the first argument has the remaining arguments in the fields of this bit set.
    HasMember(u64),
    /// The remaining arguments are all true for some value of the first, which is a bound variable.
    Exists,
    /// The number of values of the first argument, a bound variable, for which the others are true.
    Count,
    /// The sum of the second argument over the values of the first for which the others are true.
    Total,
}

/// The attributes of a term.
#[derive(Clone, Debug)]
pub(crate) struct TermInfo {
    pub(crate) sort: Sort,
    pub(crate) role: Role,
    /// A measure of syntactic size.
    pub(crate) cost: u32,
    /// The bit set of the slots of its free bound variables.
    pub(crate) slots: u8,
    /// The bit set of the state variables that it reads.
    pub(crate) variables: u64,
}

impl TermInfo {
    pub(crate) fn reads_state(&self) -> bool {
        self.variables != 0
    }

    /// The number of leading slots that need values before the term can be evaluated.
    pub(crate) fn depth(&self) -> usize {
        self.slots.bit_width() as usize
    }
}

/// An atom with its sign (`true` for a positive literal).
pub(crate) type Literal = (Term, bool);

/// A universally quantified disjunction of literals.
#[derive(Clone, Debug, PartialEq, Eq, PartialOrd, Ord, Hash)]
pub(crate) struct Clause {
    pub(crate) bound_variables: Vec<Term>,
    pub(crate) literals: Vec<Literal>,
}

/// The table of all terms.
pub(crate) struct Terms<'m> {
    pub(crate) module: &'m Module,
    pub(crate) vocabulary: &'m Vocabulary,
    /// The words that come from preconditions, by their bodies. Their ids follow those of the vocabulary.
    added: IndexMap<(Key, Sort), Word>,
    all: IndexMap<(Op, Box<[Term]>), TermInfo, FastHash>,
}

impl Index<Term> for Terms<'_> {
    type Output = TermInfo;
    fn index(&self, term: Term) -> &TermInfo {
        &self.all[term.index()]
    }
}

/// The indices of the set bits, in ascending order.
pub(crate) fn set_bits(mut bits: u64) -> impl Iterator<Item = usize> {
    std::iter::from_fn(move || {
        let lowest = (bits != 0).then(|| bits.trailing_zeros() as usize);
        bits &= bits.wrapping_sub(1);
        lowest
    })
}

impl<'m> Terms<'m> {
    pub(crate) fn new(module: &'m Module, vocabulary: &'m Vocabulary) -> Self {
        Self { module, vocabulary, added: IndexMap::new(), all: IndexMap::default() }
    }

    pub(crate) fn n_words(&self) -> usize {
        self.vocabulary.words.len() + self.added.len()
    }

    pub(crate) fn word(&self, id: WordId) -> &Word {
        match id.index().checked_sub(self.vocabulary.words.len()) {
            Some(position) => &self.added[position],
            None => &self.vocabulary.words[id],
        }
    }

    /// Adds a word that the grammar does not use, unless an equal one has been added.
    pub(crate) fn add_word(&mut self, word: Word) -> WordId {
        let entry = self.added.entry((key(&word.body), word.body.sort.clone()));
        let id = WordId::from_index(self.vocabulary.words.len() + entry.index());
        entry.or_insert(word);
        id
    }

    pub(crate) fn len(&self) -> usize {
        self.all.len()
    }

    pub(crate) fn node(&self, term: Term) -> (Op, &[Term]) {
        let ((op, args), _) = self.all.get_index(term.index()).expect("the term belongs to this table");
        (*op, args)
    }

    pub(crate) fn intern(&mut self, op: Op, args: &[Term], sort: Sort, role: Role, cost: u32) -> Term {
        budget::Work::Term.charge(1);
        let mut slots = args.iter().fold(0, |slots, arg| slots | self[*arg].slots);
        let mut variables = args.iter().fold(0, |variables, arg| variables | self[*arg].variables);
        if let Op::Bound { slot, .. } = op {
            slots |= 1 << slot;
        } else if let Op::Exists | Op::Count | Op::Total = op {
            slots &= !(1 << (self[args[0]].depth() - 1));
        } else if let Op::Word(word) = op {
            variables |= variable_mask(self.word(word).variables.iter().copied());
        } else if let Op::Variable(id) = op {
            variables = variable_mask([id]);
        }
        let entry = self.all.entry((op, args.into()));
        let term = Term::from_index(entry.index());
        entry.or_insert(TermInfo { sort, role, cost, slots, variables });
        term
    }

    /// The bit set of the state variables that a clause reads.
    pub(crate) fn variables(&self, clause: &Clause) -> u64 {
        let terms = clause.literals.iter().map(|(atom, _)| atom).chain(&clause.bound_variables);
        terms.fold(0, |variables, term| variables | self[*term].variables)
    }

    /// The words that occur in a term.
    pub(crate) fn words(&self, term: Term) -> Vec<WordId> {
        let (op, args) = self.node(term);
        let word = if let Op::Word(word) = op { Some(word) } else { None };
        word.into_iter().chain(args.iter().flat_map(|arg| self.words(*arg))).collect()
    }

    /// Whether every bound variable of a clause occurs in a literal or has a tag.
    pub(crate) fn uses_all_bound_variables(&self, clause: &Clause) -> bool {
        let tagged = clause
            .bound_variables
            .iter()
            .filter(|name| matches!(self.node(**name).0, Op::Bound { tag: Some(_), .. }));
        let all = clause.literals.iter().map(|(atom, _)| atom).chain(tagged);
        all.fold(0, |slots, term| slots | self[*term].slots).count_ones() as usize
            == clause.bound_variables.len()
    }

    /// Converts a clause to typed expressions.
    pub(crate) fn to_candidate(&self, clause: &Clause, cost: u32) -> Candidate {
        let names = clause.bound_variables.iter().map(|variable| {
            let Binder { local, domain } = self.binder(*variable);
            BoundVariable {
                local,
                set: domain.expect("a bound variable has a domain"),
                role: self[*variable].role,
            }
        });
        let tags =
            clause.bound_variables.iter().filter_map(|variable| Some((self.tag_equation(*variable)?, false)));
        let tests: BTreeSet<Term> =
            clause.literals.iter().flat_map(|(atom, _)| self.none_tests(*atom)).collect();
        // `x # None` becomes a premise, since the other literals are undefined without it.
        let tests =
            tests.into_iter().filter(|test| clause.literals.contains(&(*test, true))).collect::<Vec<_>>();
        let tags = tags.chain(tests.iter().map(|test| (not(&self.to_expr(*test)), false)));
        let literals =
            clause.literals.iter().filter(|(atom, _)| !tests.contains(atom)).map(|&(atom, sign)| {
                self.guarded((atom, sign), clause).map_or_else(|| (self.to_expr(atom), sign), |it| (it, true))
            });
        Candidate { bound_variables: names.collect(), literals: tags.chain(literals).collect(), cost }
    }

    /// The formula that a literal of a clause is defined and true, unless it needs no [guards](Self::guards).
    fn guarded(&self, (atom, sign): Literal, clause: &Clause) -> Option<Expr> {
        let plain = |term: Term| if sign { self.to_expr(term) } else { not(&self.to_expr(term)) };
        match self.node(atom) {
            (Op::Not, &[negated]) => self.guarded((negated, !sign), clause),
            (Op::Exists, [name, parts @ ..]) => {
                let guarded: Vec<_> = parts.iter().map(|part| self.guarded((*part, sign), clause)).collect();
                let span = guarded.iter().flatten().next()?.span;
                let tag = self.tag_equation(*name).map(|tag| if sign { tag } else { not(&tag) });
                let parts =
                    guarded.into_iter().zip(parts).map(|(it, part)| it.unwrap_or_else(|| plain(*part)));
                let parts = tag.into_iter().chain(parts);
                let (quantifier, body) = if sign {
                    (Quantifier::Exists, and(parts, span))
                } else {
                    (Quantifier::Forall, or(parts, span))
                };
                Some(Expr::new(K::Quantifier(quantifier, vec![self.binder(*name)], body), Sort::Bool, span))
            }
            _ => {
                let guards = self.guards(atom, clause);
                let span = guards.first()?.span;
                Some(and(guards.into_iter().chain([plain(atom)]), span))
            }
        }
    }

    /// The conditions under which an atom of a clause is defined, except those that the rest of the clause
    /// appears to ensure. Learning counts an undefined literal as false, but the prover would have to show
    /// that it is defined.
    fn guards(&self, atom: Term, clause: &Clause) -> Vec<Expr> {
        let others = clause.literals.iter().map(|(other, _)| *other).filter(|other| *other != atom);
        let others: Vec<Term> = others.flat_map(|other| self.subterms(other)).collect();
        let is_domain_of =
            |set: Term, function| matches!(self.node(set), (Op::Domain | Op::Size, [of]) if *of == function);
        let guard = |term: Term| match self.node(term) {
            (Op::Index, &[function, key]) => {
                let role = self[function].role;
                let is_sequence = self.vocabulary.sequences.contains(&role);
                let is_bound =
                    matches!(self.node(key), (Op::Bound { .. }, [set, ..]) if is_domain_of(*set, function));
                let is_guarded = is_bound || others.iter().any(|other| is_domain_of(*other, function));
                ((is_sequence || self.vocabulary.partial.contains(&role)) && !is_guarded).then(|| {
                    let (function, key) = (self.to_expr(function), self.to_expr(key));
                    is_in(&key, &Expr::new(K::Domain(function), Sort::Set(key.sort.clone().into()), key.span))
                })
            }
            (Op::Part(field), &[record]) => self.shape_guard(record, field, &others),
            (Op::Word(word), _) => self.word(word).guard.clone(),
            (Op::Size, &[set]) => self.finiteness_guard(set),
            (Op::Count | Op::Total, &[member, ..]) => self.finiteness_guard(self.node(member).1[0]),
            _ => None,
        };
        let tests =
            self.none_tests(atom).into_iter().filter(|test| !clause.literals.contains(&(*test, true)));
        let tests = tests.map(|test| not(&self.to_expr(test)));
        let mut all: Vec<Expr> = Vec::new();
        for guard in tests.chain(self.subterms(atom).into_iter().filter_map(guard)) {
            if !all.iter().any(|known| is_alpha_equivalent(known, &guard)) {
                all.push(guard);
            }
        }
        all
    }

    /// The condition that a counted set of the state is finite, unless that is evident.
    fn finiteness_guard(&self, set: Term) -> Option<Expr> {
        let is_open = self[set].reads_state() && may_be_infinite(self.module, &self[set].sort);
        let set = Some(self.to_expr(set)).filter(|it| is_open && !matches!(it.kind, K::Range(..)))?;
        Some(formula(K::IsFinite(set.clone()), set.span))
    }

    /// The atoms such as `x = None` under which an atom is undefined, because it reads `x` as another variant of a
    /// union. Inner terms come first.
    fn none_tests(&self, atom: Term) -> Vec<Term> {
        let mut tests = Vec::new();
        for term in self.subterms(atom) {
            let (Op::Part(variant), &[whole]) = self.node(term) else { continue };
            if !self.module.sorts.is_union(&self[whole].sort) {
                continue;
            }
            let is_other_constant = |value: Term| {
                matches!(self.node(value).0, Op::Inject(_, other) if other != variant)
                    && self[value].slots == 0
                    && !self[value].reads_state()
            };
            let is_test = |test: &Term| matches!(self.node(*test), (Op::Equal, &[left, right]) if left == whole && is_other_constant(right));
            tests.extend((whole.index()..self.len()).map(Term::from_index).filter(is_test));
        }
        tests
    }

    /// The condition on its tag under which a record has a field, unless all records of its role have that field,
    /// or the tag is known or occurs in `others`.
    fn shape_guard(&self, record: Term, field: usize, others: &[Term]) -> Option<Expr> {
        let forms = self.vocabulary.forms.iter().filter(|form| form.role == self[record].role);
        let (with, without): (Vec<_>, Vec<_>) = forms.partition(|form| form.fields.contains_key(&field));
        let is_tagged = matches!(self.node(record).0, Op::Bound { tag: Some(_), .. });
        if without.is_empty() || is_tagged || self.module.sorts.is_union(&self[record].sort) {
            return None;
        }
        let values = |forms: &[&RecordForm], tag: &usize| -> Option<BTreeSet<WordId>> {
            forms.iter().map(|form| *form.fields.get(tag)?).collect()
        };
        let (tag, values) = with.first()?.fields.keys().find_map(|tag| {
            let wanted = values(&with, tag)?;
            wanted.is_disjoint(&values(&without, tag)?).then_some((*tag, wanted))
        })?;
        if others.iter().any(|other| self.node(*other) == (Op::Part(tag), &[record][..])) {
            return None;
        }
        let tag = project(self.module, &self.to_expr(record), tag);
        Some(or(values.into_iter().map(|value| equal(&tag, &self.vocabulary.words[value].body)), tag.span))
    }

    /// The distinct terms that a term always evaluates, each after its arguments.
    fn subterms(&self, term: Term) -> Vec<Term> {
        let mut all = vec![term];
        let (op, args) = self.node(term);
        if !matches!(op, Op::Bound { .. } | Op::Exists | Op::Count | Op::Total) {
            all.extend(args.iter().flat_map(|arg| self.subterms(*arg)));
        }
        all.sort_unstable();
        all.dedup();
        all
    }

    fn binder(&self, variable: Term) -> Binder {
        let local = self.vocabulary.bound_variables[&self[variable].sort][self[variable].depth() - 1];
        Binder { local, domain: Some(self.to_expr(self.node(variable).1[0])) }
    }

    /// The equation for the tag field of a bound variable, if it has a tag.
    fn tag_equation(&self, variable: Term) -> Option<Expr> {
        let (Op::Bound { tag: Some(at), .. }, &[_, value]) = self.node(variable) else { return None };
        Some(equal(&project(self.module, &self.to_expr(variable), at), &self.to_expr(value)))
    }

    pub(super) fn to_expr(&self, term: Term) -> Expr {
        let (op, terms) = self.node(term);
        let args: Vec<Expr> = terms.iter().map(|arg| self.to_expr(*arg)).collect();
        let arg = |at: usize| args[at].clone();
        let make_expr = |kind, sort: &Sort| Expr::new(kind, sort.clone(), args[0].span);
        let is_set = args.first().is_some_and(|first| matches!(first.sort, Sort::Set(_)));
        let kind = match op {
            Op::Variable(id) => {
                let symbol = &self.module.variables[id];
                return Expr::new(K::Variable(id, Time::Now), symbol.sort.clone(), symbol.span);
            }
            Op::Word(id) => {
                let word = self.word(id);
                return substitute(
                    &word.body,
                    &word.params.iter().map(|(param, _)| *param).zip(args).collect(),
                );
            }
            Op::Number(number) => {
                let span = self.module.variables[VariableId::from_index(0)].span;
                return Expr::new(K::Int(number.into()), Sort::Int, span);
            }
            Op::Part(at) => return project(self.module, &args[0], at),
            Op::Inject(union, variant) => return args[0].injected(union, variant),
            Op::Not => return not(&args[0]),
            Op::Equal => return equal(&args[0], &args[1]),
            Op::Bound { slot, .. } => K::Local(self.vocabulary.bound_variables[&self[term].sort][slot]),
            Op::Tuple => K::Tuple(args.clone()),
            Op::Index => K::Index(arg(0), arg(1)),
            Op::Domain if self.vocabulary.sequences.contains(&self[terms[0]].role) => {
                K::Range(make_expr(K::Int(1), &Sort::Int), make_expr(K::Len(arg(0)), &Sort::Int))
            }
            Op::Domain => K::Domain(arg(0)),
            Op::Size if is_set => K::Cardinality(arg(0)),
            Op::Size => K::Len(arg(0)),
            Op::Successor => K::Arithmetic(Arithmetic::Add, arg(0), make_expr(K::Int(1), &Sort::Int)),
            Op::Sum => K::Arithmetic(Arithmetic::Add, arg(0), arg(1)),
            Op::Product => K::Arithmetic(Arithmetic::Multiply, arg(0), arg(1)),
            Op::Scale(factor) => {
                K::Arithmetic(Arithmetic::Multiply, make_expr(K::Int(factor.into()), &Sort::Int), arg(0))
            }
            Op::Indicator => {
                K::If(arg(0), make_expr(K::Int(1), &Sort::Int), make_expr(K::Int(0), &Sort::Int))
            }
            Op::Less => K::Compare(Comparison::Less, arg(0), arg(1)),
            Op::In => K::In(arg(0), arg(1)),
            Op::Subset => K::SubsetEq(arg(0), arg(1)),
            Op::Prefix => return self.prefix_expr(&args[0], &args[1]),
            Op::IsEmpty if is_set => K::Equal(arg(0), make_expr(K::SetEnum(Vec::new()), &args[0].sort)),
            Op::IsEmpty => K::Equal(make_expr(K::Len(arg(0)), &Sort::Int), make_expr(K::Int(0), &Sort::Int)),
            Op::HasMember(fields) => self.has_member_expr(&args[0], fields, &args[1..]),
            Op::Exists => K::Quantifier(
                Quantifier::Exists,
                vec![self.binder(terms[0])],
                self.selection(terms[0], &args[1..]),
            ),
            Op::Count => {
                let members = K::SetFilter(self.binder(terms[0]), self.selection(terms[0], &args[1..]));
                K::Cardinality(make_expr(members, &Sort::Set(args[0].sort.clone().into())))
            }
            Op::Total => self.total_expr(terms, &args),
        };
        make_expr(kind, &self[term].sort)
    }

    /// The condition that a bound variable has its tag and satisfies some formulas.
    fn selection(&self, variable: Term, conditions: &[Expr]) -> Expr {
        let span = self.to_expr(variable).span;
        and(self.tag_equation(variable).into_iter().chain(conditions.iter().cloned()), span)
    }

    /// Builds `SumOver([x \in S |-> IF p(x) THEN e(x) ELSE 0], S)`, or `SumOver(f, S)`.
    fn total_expr(&self, terms: &[Term], args: &[Expr]) -> K {
        let (member, amount, selection) = (&args[0], &args[1], self.selection(terms[0], &args[2..]));
        let int = |kind| Expr::new(kind, Sort::Int, amount.span);
        let function = match self.node(terms[1]) {
            (Op::Index, &[function, key])
                if key == terms[0]
                    && self[function].depth() < self[key].depth()
                    && is_bool(&selection, true) =>
            {
                self.to_expr(function)
            }
            _ => {
                let summand = if is_bool(&selection, true) {
                    amount.clone()
                } else {
                    int(K::If(selection, amount.clone(), int(K::Int(0))))
                };
                let sort = Sort::Function(member.sort.clone().into(), Sort::Int.into());
                Expr::new(K::Function(self.binder(terms[0]), summand), sort, amount.span)
            }
        };
        let set = self.to_expr(self.node(terms[0]).1[0]);
        K::Apply(self.vocabulary.sums[&member.sort], vec![function, set], Time::Now)
    }

    /// Builds `Len(s) =< Len(t) /\ \A i \in 1..Len(s) : s[i] = t[i]`.
    fn prefix_expr(&self, short: &Expr, long: &Expr) -> Expr {
        let Sort::Function(_, item) = &short.sort else { unreachable!("a sequence is a function") };
        let make = |kind, sort: &Sort| Expr::new(kind, sort.clone(), short.span);
        let local = self.vocabulary.bound_variables[&Sort::Int][N_SLOTS - 1];
        let [length, limit] = [short, long].map(|it| make(K::Len(it.clone()), &Sort::Int));
        let [one, other] =
            [short, long].map(|it| make(K::Index(it.clone(), local_expr(self.module, local)), item));
        let indices =
            make(K::Range(make(K::Int(1), &Sort::Int), length.clone()), &Sort::Set(Sort::Int.into()));
        let agree = for_all(&[Binder { local, domain: Some(indices) }], equal(&one, &other));
        and([make(K::Compare(Comparison::LessEqual, length, limit), &Sort::Bool), agree], short.span)
    }

    /// Builds `\E m \in set : m.a = x /\ m.b = y`, or `<<x, y>> \in set`.
    fn has_member_expr(&self, set: &Expr, fields: u64, values: &[Expr]) -> K {
        let Sort::Set(of) = &set.sort else { unreachable!("only sets have members") };
        if matches!(&**of, Sort::Tuple(parts) if parts.len() == values.len()) {
            return K::In(Expr::new(K::Tuple(values.to_vec()), (**of).clone(), set.span), set.clone());
        }
        let local = self.vocabulary.bound_variables[&**of][N_SLOTS - 1];
        let member = local_expr(self.module, local);
        let mut parts: Vec<(usize, &Expr)> = set_bits(fields).zip(values).collect();
        // The tag comes first, because it guarantees that the other fields exist.
        parts.sort_by_key(|(_, value)| value.sort == Sort::Int || !is_literal(value));
        let parts = parts.into_iter().map(|(at, value)| equal(&project(self.module, &member, at), value));
        K::Quantifier(
            Quantifier::Exists,
            vec![Binder { local, domain: Some(set.clone()) }],
            and(parts, set.span),
        )
    }
}
