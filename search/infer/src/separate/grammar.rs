//! Enumerates the terms over a list of bound variables, and the variables that can be bound next.
//!
//! Invariant: the cost of a term is roughly the number of state variables and vocabulary words in it. Bound
//! variables and their fields cost nothing.
//!
//! A *word* is an expression of the module that clauses may use, with its free variables as parameters. A
//! *role* is a class of values that the module compares with or assigns to each other, such as ballots.
//! `names` are bound variables.
#![allow(clippy::wildcard_enum_match_arm, reason = "few sorts have parts")]

use std::collections::BTreeMap;

use indexmap::IndexSet;
use lang::sort::Sort;

use super::evaluate::MAX_ARGS;
use super::terms::{Op, Term, Terms};
use crate::expr::{is_scalar, part_sorts};
use crate::vocabulary::roles::{Part, Role, Roles};
use crate::vocabulary::{RecordForm, WordId, WordKind};

/// The maximum cost of a term, the maximum depth of indexing and field access, and the maximum number of
/// terms over one list of bound variables.
const MAX_COST: u32 = 2;
const MAX_DEPTH: usize = 4;
const MAX_TERMS: usize = 200;
/// The extra cost of a nested function application such as `f[g[p]]`.
const NESTED_INDEX_COST: u32 = 2;
/// The maximum number of argument lists tried for one word.
const MAX_CALLS: usize = 200;

/// One variant of the records in a set, such as a message type.
#[derive(Clone, Debug)]
pub(crate) struct Variant {
    /// The tag field that identifies the variant, and its value.
    pub(crate) tag: Option<(usize, Term)>,
    /// Its other fields.
    pub(crate) fields: Vec<usize>,
}

/// The generator of terms and atoms.
pub(crate) struct Grammar<'m> {
    pub(crate) terms: Terms<'m>,
    pub(crate) roles: Roles,
    /// The constant sets that bound variables range over.
    pub(crate) domains: Vec<Term>,
}

impl<'m> Grammar<'m> {
    pub(crate) fn new(terms: Terms<'m>) -> Self {
        let vocabulary = terms.vocabulary;
        let mut grammar = Self { roles: vocabulary.roles.clone(), terms, domains: Vec::new() };
        grammar.domains =
            vocabulary.words_of_kind(WordKind::Domain).map(|(id, _)| grammar.apply_word(id, &[])).collect();
        grammar
    }

    /// Enumerates the terms over these bound variables, cheapest first.
    pub(crate) fn enumerate_terms(&mut self, names: &[Term]) -> Vec<Term> {
        let Terms { module, vocabulary, .. } = self.terms;
        let mut wholes = names.to_vec();
        for (id, symbol) in module.variables.iter_enumerated() {
            wholes.push(self.terms.intern(
                Op::Variable(id),
                &[],
                symbol.sort.clone(),
                vocabulary.variables[id],
                1,
            ));
        }
        let mut all: IndexSet<Term> = IndexSet::new();
        // Three rounds: the fields of bound variables, state variables indexed by those, and one more level
        // of indexing.
        for _ in 0..3 {
            let keys: Vec<Term> = all.iter().copied().collect();
            let mut wholes = wholes.clone();
            for (id, word) in
                vocabulary.words.iter_enumerated().filter(|(_, word)| word.body.sort != Sort::Bool)
            {
                for cost in word.cost..=MAX_COST {
                    wholes.extend(self.calls(id, &keys, cost));
                }
            }
            for whole in wholes {
                self.add_parts(whole, &keys, MAX_DEPTH, &mut all);
            }
            all.sort_by_cached_key(|term| self.terms[*term].cost);
            all.truncate(MAX_TERMS);
        }
        all.into_iter().collect()
    }

    /// Adds a term, its fields, and its applications to `keys`, recursively.
    pub(crate) fn add_parts(&mut self, whole: Term, keys: &[Term], depth: usize, all: &mut IndexSet<Term>) {
        all.insert(whole);
        let Some(depth) = depth.checked_sub(1) else { return };
        let info = self.terms[whole].clone();
        let vocabulary = self.terms.vocabulary;
        if let Sort::Function(from, to) = &info.sort {
            let [key, result] = [Part::Argument, Part::Result].map(|part| self.roles.part(info.role, part));
            if vocabulary.sequences.contains(&info.role) {
                all.insert(self.terms.intern(Op::Size, &[whole], Sort::Int, key, info.cost));
            } else if vocabulary.partial.contains(&info.role) {
                all.insert(self.domain(whole, from));
            }
            for key in [
                self.matching_terms(keys, from, key),
                self.tuples(keys, from, key),
                self.injections(keys, from, key),
            ]
            .concat()
            {
                let cost = info.cost + self.cost_as_argument(key);
                if cost <= MAX_COST {
                    // There are very many terms `f[g[p]]`. Those that occur in the module are words, which
                    // are cheaper.
                    let is_nested = self.terms[key].cost > 0 && self.terms[key].slots != 0;
                    let cost = cost + if is_nested { NESTED_INDEX_COST } else { 0 };
                    let part = self.terms.intern(Op::Index, &[whole, key], (**to).clone(), result, cost);
                    self.add_parts(part, keys, depth, all);
                }
            }
        }
        let sorts = part_sorts(self.terms.module, &info.sort);
        let fields = match self.terms.node(whole) {
            (Op::Bound { tag: Some(at), .. }, &[_, value]) => {
                let variants = self.variants(&info.sort, info.role).into_iter();
                variants
                    .filter(|variant| variant.tag == Some((at, value)))
                    .flat_map(|variant| variant.fields)
                    .collect()
            }
            _ => (0..sorts.len()).collect::<Vec<_>>(),
        };
        for at in fields {
            if self.terms.module.sorts.is_union(&info.sort)
                && !vocabulary.roles.has_part(info.role, Part::Field(at))
            {
                continue;
            }
            let role = self.roles.part(info.role, Part::Field(at));
            let part = self.terms.intern(Op::Part(at), &[whole], sorts[at].clone(), role, info.cost);
            self.add_parts(part, keys, depth, all);
        }
    }

    /// Converts the terms in `values` that fit a variant of a role to the union sort, if `sort` is that.
    /// Projections are left out.
    pub(crate) fn injections(&mut self, values: &[Term], sort: &Sort, role: Role) -> Vec<Term> {
        let sorts = &self.terms.module.sorts;
        let Some(union) = sorts.union().filter(|_| sorts.is_union(sort)) else { return Vec::new() };
        let mut all = Vec::new();
        for (variant, field) in sorts.records[union].fields.iter().enumerate() {
            let variant_role = self.roles.part(role, Part::Field(variant));
            for value in self.matching_terms(values, &field.sort, variant_role) {
                if !self.is_projection(value) {
                    let (op, cost) = (Op::Inject(union, variant), self.terms[value].cost);
                    all.push(self.terms.intern(op, &[value], sort.clone(), role, cost));
                }
            }
        }
        all
    }

    /// Whether a term converts a value of the union sort to one of its variants.
    pub(crate) fn is_projection(&self, term: Term) -> bool {
        matches!(self.terms.node(term), (Op::Part(_), [whole]) if self.terms.module.sorts.is_union(&self.terms[*whole].sort))
    }

    /// Builds the tuples of bound variables and their fields that have the given sort and role.
    fn tuples(&mut self, values: &[Term], sort: &Sort, role: Role) -> Vec<Term> {
        if !matches!(sort, Sort::Tuple(parts) if (1..=MAX_ARGS).contains(&parts.len())) {
            return Vec::new();
        }
        let columns = self.columns(values, sort, role);
        let rows = self.argument_lists(&columns, 0);
        rows.iter().map(|row| self.terms.intern(Op::Tuple, row, sort.clone(), role, 0)).collect()
    }

    /// For each field of a record or tuple, the terms in `values` that fit its sort and role.
    pub(crate) fn columns(&mut self, values: &[Term], sort: &Sort, role: Role) -> Vec<Vec<Term>> {
        let sorts = part_sorts(self.terms.module, sort);
        let column = |(at, sort)| {
            let field_role = self.roles.part(role, Part::Field(at));
            self.matching_terms(values, sort, field_role)
        };
        sorts.iter().enumerate().map(column).collect()
    }

    pub(crate) fn domain(&mut self, function: Term, from: &Sort) -> Term {
        let key = self.roles.part(self.terms[function].role, Part::Argument);
        let role = self.roles.with_parts([(Part::Element, key)]);
        self.terms.intern(
            Op::Domain,
            &[function],
            Sort::Set(from.clone().into()),
            role,
            self.terms[function].cost,
        )
    }

    /// Enumerates the variables that can be bound after `names`. They range over constant sets, sets in the
    /// state (such as messages), sequence indices, and intervals between counters (numbers that the module
    /// adds to or subtracts from).
    pub(crate) fn next_bound_variables(&mut self, names: &[Term]) -> Vec<Term> {
        let vocabulary = self.terms.vocabulary;
        let mut sets = self.domains.clone();
        let covered: Vec<Role> =
            sets.iter().map(|set| self.roles.part(self.terms[*set].role, Part::Element)).collect();
        sets.extend(vocabulary.words_of_kind(WordKind::Window).map(|(id, _)| self.apply_word(id, &[])));
        for term in self.enumerate_terms(names) {
            let info = self.terms[term].clone();
            if !info.reads_state() || info.cost > 1 || matches!(self.terms.node(term).0, Op::Word(_)) {
                continue;
            }
            match &info.sort {
                Sort::Set(of)
                    if !is_scalar(of) || !covered.contains(&self.roles.part(info.role, Part::Element)) =>
                {
                    sets.push(term);
                }
                Sort::Function(from, _) if vocabulary.sequences.contains(&info.role) => {
                    sets.push(self.domain(term, from));
                }
                _ => {}
            }
        }
        sets.into_iter().flat_map(|set| self.bound_variables_in(set, names.len())).collect()
    }

    /// Creates one bound variable for each variant of the elements of a set.
    pub(crate) fn bound_variables_in(&mut self, set: Term, slot: usize) -> Vec<Term> {
        let Some((sort, role)) = self.element(set) else { return Vec::new() };
        let variants = self.variants(&sort, role).into_iter();
        let name = |Variant { tag, .. }| {
            let args: Vec<Term> = [set].into_iter().chain(tag.map(|(_, value)| value)).collect();
            self.terms.intern(Op::Bound { slot, tag: tag.map(|(at, _)| at) }, &args, sort.clone(), role, 0)
        };
        variants.map(name).collect()
    }

    /// The sort and role of the elements of a set.
    pub(crate) fn element(&mut self, set: Term) -> Option<(Sort, Role)> {
        let Sort::Set(of) = &self.terms[set].sort else { return None };
        Some(((**of).clone(), self.roles.part(self.terms[set].role, Part::Element)))
    }

    /// The variants of the values of a role. There is only one, unless they are records with a tag field.
    pub(crate) fn variants(&mut self, sort: &Sort, role: Role) -> Vec<Variant> {
        let vocabulary = self.terms.vocabulary;
        let sorts = part_sorts(self.terms.module, sort);
        let forms = || vocabulary.forms.iter().filter(|form| form.role == role);
        let mut tags: BTreeMap<usize, Vec<WordId>> = BTreeMap::new();
        let having = |at: usize| forms().filter_map(move |form| form.fields.get(&at));
        for at in
            (0..sorts.len()).filter(|at| sorts[*at] != Sort::Int && 2 * having(*at).count() > forms().count())
        {
            let entry = self.roles.part(role, Part::Field(at));
            if having(at).all(Option::is_some) || sorts[at] == Sort::Str && having(at).any(Option::is_some) {
                tags.insert(
                    at,
                    vocabulary
                        .words_of_kind(WordKind::Literal)
                        .filter(|(_, word)| word.role == entry)
                        .map(|(id, _)| id)
                        .collect(),
                );
            }
        }
        let best = tags
            .iter()
            .filter(|(_, entry)| entry.len() > 1)
            .max_by_key(|(at, entry)| (having(**at).count(), entry.len()));
        let Some((at, values)) = best else {
            let fields = (0..sorts.len())
                .filter(|at| having(*at).count() == forms().count() && !tags.contains_key(at));
            return vec![Variant { tag: None, fields: fields.collect() }];
        };
        let variant = |value: &WordId| {
            // A tag that occurs in no record constructor is computed, or set by `EXCEPT`.
            let has = |form: &RecordForm, tag: Option<WordId>| form.fields.get(at) == Some(&tag);
            let tag = [Some(*value), None].into_iter().find(|tag| forms().any(|form| has(form, *tag)));
            let entry = forms().filter(move |form| tag.is_none_or(|tag| has(form, tag)));
            let is_in_all =
                |field: &usize| field != at && entry.clone().all(|form| form.fields.contains_key(field));
            let fields = entry
                .clone()
                .take(1)
                .flat_map(|form| form.fields.keys().copied())
                .filter(is_in_all)
                .collect();
            Variant { tag: Some((*at, self.apply_word(*value, &[]))), fields }
        };
        values.iter().map(variant).collect()
    }

    /// Builds all applications of a word to arguments from `values` that have exactly this cost.
    pub(crate) fn calls(&mut self, id: WordId, values: &[Term], cost: u32) -> Vec<Term> {
        let Terms { module, vocabulary, .. } = self.terms;
        let word = &vocabulary.words[id];
        let Some(left) = cost.checked_sub(word.cost) else { return Vec::new() };
        let columns: Vec<Vec<Term>> = word
            .params
            .iter()
            .map(|(param, role)| self.matching_terms(values, &module.locals[*param].sort, *role))
            .collect();
        self.argument_lists(&columns, left).iter().map(|args| self.apply_word(id, args)).collect()
    }

    pub(crate) fn apply_word(&mut self, id: WordId, args: &[Term]) -> Term {
        let word = &self.terms.vocabulary.words[id];
        let cost = word.cost + args.iter().map(|arg| self.cost_as_argument(*arg)).sum::<u32>();
        self.terms.intern(Op::Word(id), args, word.body.sort.clone(), word.role, cost)
    }

    /// Enumerates the argument lists, with one term from each column, that have exactly this cost.
    pub(crate) fn argument_lists(&self, columns: &[Vec<Term>], cost: u32) -> Vec<Vec<Term>> {
        let Some((last, others)) = columns.split_last() else {
            return Vec::from_iter((cost == 0).then(Vec::new));
        };
        let mut found = Vec::new();
        for last_cost in 0..=cost {
            let terms: Vec<Term> =
                last.iter().copied().filter(|term| self.cost_as_argument(*term) == last_cost).collect();
            for row in
                if terms.is_empty() { Vec::new() } else { self.argument_lists(others, cost - last_cost) }
            {
                found.extend(terms.iter().map(|term| [&row[..], &[*term]].concat()));
            }
        }
        found.truncate(MAX_CALLS);
        found
    }

    /// The cost of a term as an argument. A literal or `f[m.by]` costs extra, because it only gives a special
    /// case of the formula with a bound variable or `f[p]`.
    fn cost_as_argument(&self, term: Term) -> u32 {
        let info = &self.terms[term];
        let is_of_field = matches!(self.terms.node(term), (Op::Index, [_, key]) if matches!(self.terms.node(*key).0, Op::Part(_)));
        if let (Op::Inject(..), [value]) = self.terms.node(term) {
            self.cost_as_argument(*value)
        } else if info.slots == 0 && !info.reads_state() && is_scalar(&info.sort) {
            info.cost + 2
        } else {
            info.cost.max((info.slots == 0).into()) + u32::from(is_of_field)
        }
    }

    /// The terms in `values` that have the given sort and role.
    pub(crate) fn matching_terms(&mut self, values: &[Term], sort: &Sort, role: Role) -> Vec<Term> {
        // Collections fit if their contents do.
        let content = match sort {
            Sort::Set(_) => Some(Part::Element),
            Sort::Function(..) => Some(Part::Result),
            _ => None,
        };
        let mut fits = |term: &Term| {
            let info = &self.terms[*term];
            info.sort == *sort
                && (info.role == role
                    || content.is_some_and(|it| self.roles.part(info.role, it) == self.roles.part(role, it)))
        };
        values.iter().copied().filter(|term| fits(term)).collect()
    }
}
