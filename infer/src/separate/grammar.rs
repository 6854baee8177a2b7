//! Enumerates the terms over a list of bound variables, and the variables that can be bound next.
//!
//! Invariant: the cost of a term is roughly the number of state variables and vocabulary words in it. Bound
//! variables and their fields cost nothing.
#![allow(clippy::wildcard_enum_match_arm, reason = "few sorts have parts")]

use std::collections::BTreeMap;

use indexmap::IndexSet;
use lang::sort::Sort;

use super::terms::{Op, Term, Terms};
use super::truths::MAX_ARGS;
use crate::expr::{is_scalar, part_sorts};
use crate::vocabulary::roles::{Part, Role, Roles};
use crate::vocabulary::{Usage, WordId};

/// The maximum cost of a term, the maximum depth of indexing and field access, and the maximum number of
/// terms per scope.
const MAX_COST: u32 = 2;
const MAX_DEPTH: usize = 4;
const MAX_TERMS: usize = 200;
/// The extra cost of a nested function application such as `f[g[p]]`.
const NESTED: u32 = 2;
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
        grammar.domains = vocabulary.all(Usage::Domain).map(|(id, _)| grammar.word(id, &[])).collect();
        grammar
    }

    /// Enumerates the terms over these bound variables, cheapest first.
    pub(crate) fn values(&mut self, names: &[Term]) -> Vec<Term> {
        let Terms { module, vocabulary, .. } = self.terms;
        let mut wholes = names.to_vec();
        for (id, symbol) in module.variables.iter_enumerated() {
            wholes.push(self.terms.make(
                Op::Variable(id),
                &[],
                (symbol.sort.clone(), vocabulary.variables[id]),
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
                self.parts(whole, &keys, MAX_DEPTH, &mut all);
            }
            all.sort_by_cached_key(|term| self.terms[*term].cost);
            all.truncate(MAX_TERMS);
        }
        all.into_iter().collect()
    }

    /// Adds a term, its fields, and its applications to `keys`, recursively.
    fn parts(&mut self, whole: Term, keys: &[Term], depth: usize, all: &mut IndexSet<Term>) {
        all.insert(whole);
        let Some(depth) = depth.checked_sub(1) else { return };
        let about = self.terms[whole].clone();
        let vocabulary = self.terms.vocabulary;
        if let Sort::Function(from, to) = &about.sort {
            let [key, result] = [Part::Argument, Part::Result].map(|part| self.roles.part(about.role, part));
            if vocabulary.sequences.contains(&about.role) {
                all.insert(self.terms.make(Op::Size, &[whole], (Sort::Int, key), about.cost));
            } else if vocabulary.partial.contains(&about.role) {
                all.insert(self.domain(whole, from));
            }
            for key in [self.fitting(keys, from, key), self.tuples(keys, from, key)].concat() {
                let cost = about.cost + self.cost_as_argument(key);
                if cost <= MAX_COST {
                    // There are very many terms `f[g[p]]`. Those that occur in the module are words, which
                    // are cheaper.
                    let is_nested = self.terms[key].cost > 0 && self.terms[key].slots != 0;
                    let cost = cost + if is_nested { NESTED } else { 0 };
                    let part = self.terms.make(Op::Index, &[whole, key], ((**to).clone(), result), cost);
                    self.parts(part, keys, depth, all);
                }
            }
        }
        let sorts = part_sorts(self.terms.module, &about.sort);
        let fields = match self.terms.node(whole) {
            (Op::Name { tag: Some(at), .. }, &[_, value]) => {
                let variants = self.variants(&about.sort, about.role).into_iter();
                variants.filter(|own| own.tag == Some((at, value))).flat_map(|own| own.fields).collect()
            }
            _ => (0..sorts.len()).collect::<Vec<_>>(),
        };
        for at in fields {
            let role = self.roles.part(about.role, Part::Field(at));
            let part = self.terms.make(Op::Part(at), &[whole], (sorts[at].clone(), role), about.cost);
            self.parts(part, keys, depth, all);
        }
    }

    /// Builds the tuples of bound variables and their fields that have the given sort and role.
    fn tuples(&mut self, values: &[Term], sort: &Sort, role: Role) -> Vec<Term> {
        if !matches!(sort, Sort::Tuple(parts) if (1..=MAX_ARGS).contains(&parts.len())) {
            return Vec::new();
        }
        let columns = self.columns(values, sort, role);
        let rows = self.arguments(&columns, 0);
        rows.iter().map(|row| self.terms.make(Op::Tuple, row, (sort.clone(), role), 0)).collect()
    }

    /// For each field of a record or tuple, the terms in `values` that fit its sort and role.
    pub(crate) fn columns(&mut self, values: &[Term], sort: &Sort, role: Role) -> Vec<Vec<Term>> {
        let sorts = part_sorts(self.terms.module, sort);
        let column = |(at, sort)| {
            let own = self.roles.part(role, Part::Field(at));
            self.fitting(values, sort, own)
        };
        sorts.iter().enumerate().map(column).collect()
    }

    fn domain(&mut self, function: Term, from: &Sort) -> Term {
        let key = self.roles.part(self.terms[function].role, Part::Argument);
        let set = (Sort::Set(from.clone().into()), self.roles.made_of([(Part::Element, key)]));
        self.terms.make(Op::Domain, &[function], set, self.terms[function].cost)
    }

    /// Enumerates the variables that can be bound after `names`. They range over constant sets, sets in the
    /// state (such as messages), sequence indices, and intervals between counters.
    pub(crate) fn next_names(&mut self, names: &[Term]) -> Vec<Term> {
        let vocabulary = self.terms.vocabulary;
        let mut sets = self.domains.clone();
        let covered: Vec<Role> =
            sets.iter().map(|set| self.roles.part(self.terms[*set].role, Part::Element)).collect();
        sets.extend(vocabulary.all(Usage::Window).map(|(id, _)| self.word(id, &[])));
        for term in self.values(names) {
            let about = self.terms[term].clone();
            if !about.reads_state || about.cost > 1 || matches!(self.terms.node(term).0, Op::Word(_)) {
                continue;
            }
            match &about.sort {
                Sort::Set(of)
                    if !is_scalar(of) || !covered.contains(&self.roles.part(about.role, Part::Element)) =>
                {
                    sets.push(term);
                }
                Sort::Function(from, _) if vocabulary.sequences.contains(&about.role) => {
                    sets.push(self.domain(term, from));
                }
                _ => {}
            }
        }
        sets.into_iter().flat_map(|set| self.names_in(set, names.len())).collect()
    }

    /// Creates one bound variable for each variant of the elements of a set.
    pub(crate) fn names_in(&mut self, set: Term, slot: usize) -> Vec<Term> {
        let Some((sort, role)) = self.element(set) else { return Vec::new() };
        let variants = self.variants(&sort, role).into_iter();
        let name = |Variant { tag, .. }| {
            let args: Vec<Term> = [set].into_iter().chain(tag.map(|(_, value)| value)).collect();
            self.terms.make(Op::Name { slot, tag: tag.map(|(at, _)| at) }, &args, (sort.clone(), role), 0)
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
            let own = self.roles.part(role, Part::Field(at));
            if having(at).all(Option::is_some) || sorts[at] == Sort::Str && having(at).any(Option::is_some) {
                tags.insert(
                    at,
                    vocabulary
                        .all(Usage::Literal)
                        .filter(|(_, word)| word.role == own)
                        .map(|(id, _)| id)
                        .collect(),
                );
            }
        }
        let best = tags
            .iter()
            .filter(|(_, own)| own.len() > 1)
            .max_by_key(|(at, own)| (having(**at).count(), own.len()));
        let Some((at, values)) = best else {
            let fields = (0..sorts.len())
                .filter(|at| having(*at).count() == forms().count() && !tags.contains_key(at));
            return vec![Variant { tag: None, fields: fields.collect() }];
        };
        let variant = |value: &WordId| {
            let with = |tag: Option<WordId>| forms().filter(move |form| form.fields.get(at) == Some(&tag));
            let own = with(Some(*value).filter(|own| with(Some(*own)).next().is_some()));
            let is_in_all =
                |field: &usize| field != at && own.clone().all(|form| form.fields.contains_key(field));
            let fields =
                own.clone().take(1).flat_map(|form| form.fields.keys().copied()).filter(is_in_all).collect();
            Variant { tag: Some((*at, self.word(*value, &[]))), fields }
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
            .map(|(param, role)| self.fitting(values, &module.locals[*param].sort, *role))
            .collect();
        self.arguments(&columns, left).iter().map(|args| self.word(id, args)).collect()
    }

    fn word(&mut self, id: WordId, args: &[Term]) -> Term {
        let word = &self.terms.vocabulary.words[id];
        let cost = word.cost + args.iter().map(|arg| self.cost_as_argument(*arg)).sum::<u32>();
        self.terms.make(Op::Word(id), args, (word.body.sort.clone(), word.role), cost)
    }

    /// Enumerates the argument lists, with one term from each column, that have exactly this cost.
    pub(crate) fn arguments(&self, columns: &[Vec<Term>], cost: u32) -> Vec<Vec<Term>> {
        let Some((last, others)) = columns.split_last() else {
            return Vec::from_iter((cost == 0).then(Vec::new));
        };
        let mut found = Vec::new();
        for own in 0..=cost {
            let terms: Vec<Term> =
                last.iter().copied().filter(|term| self.cost_as_argument(*term) == own).collect();
            for row in if terms.is_empty() { Vec::new() } else { self.arguments(others, cost - own) } {
                found.extend(terms.iter().map(|term| [&row[..], &[*term]].concat()));
            }
        }
        found.truncate(MAX_CALLS);
        found
    }

    /// The cost of a term as an argument. A literal or `f[m.by]` costs extra, because it only gives a special
    /// case of the formula with a bound variable or `f[p]`.
    fn cost_as_argument(&self, term: Term) -> u32 {
        let about = &self.terms[term];
        let is_of_field = matches!(self.terms.node(term), (Op::Index, [_, key]) if matches!(self.terms.node(*key).0, Op::Part(_)));
        if about.slots == 0 && !about.reads_state && is_scalar(&about.sort) {
            about.cost + 2
        } else {
            about.cost.max((about.slots == 0).into()) + u32::from(is_of_field)
        }
    }

    /// The terms in `values` that have the given sort and role.
    pub(crate) fn fitting(&mut self, values: &[Term], sort: &Sort, role: Role) -> Vec<Term> {
        let mut fits = |term: &Term| {
            let own = &self.terms[*term];
            own.sort == *sort
                && (own.role == role
                    || matches!(sort, Sort::Set(_))
                        && self.roles.part(own.role, Part::Element) == self.roles.part(role, Part::Element))
        };
        values.iter().copied().filter(|term| fits(term)).collect()
    }
}
