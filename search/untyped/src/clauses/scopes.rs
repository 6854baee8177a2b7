//! Enumerates the quantifier prefixes that the types suggest, and the terms under each, with their values. A row is a
//! sampled state with values for the bound variables.

use std::collections::{BTreeMap, BTreeSet, VecDeque};

use checker::Value;
use indexmap::IndexSet;

use super::Family;
use super::roles::{Label, Roles};
use super::values::{Id, Values};
use crate::types::shape::{Type, Variant};

const MAX_SCOPES: usize = 24;
const MAX_ROWS: usize = 12_000;
const MAX_TERMS: usize = 140;
/// The cost of a key that is a component of the state, and the greatest cost of a term.
const INDIRECTION: usize = 2;
const MAX_COST: usize = 1 + 2 * INDIRECTION;

/// What the terms are made of.
#[derive(Default)]
pub(crate) struct Vocabulary {
    /// The position, name and type of each variable.
    pub(crate) variables: Vec<(usize, String, Type)>,
    /// The declared constants.
    pub(crate) declared: Vec<String>,
    /// The variables that guards apply to constants, with these.
    pub(crate) keys: BTreeSet<(String, String)>,
    /// The names of the bound variables.
    pub(crate) bound: [String; 3],
    pub(crate) roles: Roles,
    /// The families of quorums in the guards.
    pub(crate) families: IndexSet<Family>,
}

impl Vocabulary {
    /// All constants whose values are needed.
    pub(super) fn constants(&self) -> Vec<String> {
        let mut all: BTreeSet<String> =
            self.declared.iter().chain(self.keys.iter().map(|it| &it.1)).cloned().collect();
        let mut pending: Vec<&Type> = self.variables.iter().map(|it| &it.2).collect();
        while let Some(next) = pending.pop() {
            all.extend(next.variants().keys().filter_map(Variant::value));
            pending.extend(next.variants().values().flatten());
        }
        Vec::from_iter(all)
    }
}

/// A term, with its value in each row in which it is defined.
#[derive(Clone)]
pub(super) struct Column {
    pub(super) text: String,
    pub(super) of: Type,
    /// The roles of its values and of its keys.
    pub(super) role: Option<usize>,
    pub(super) key_role: Option<usize>,
    /// A bit for each bound variable that it depends on.
    pub(super) bound: u8,
    /// The names of the fields that it selects.
    pub(super) fields: BTreeSet<String>,
    /// 0 for a constant or a bound variable over a constant set.
    pub(super) cost: usize,
    pub(super) values: Vec<Option<Id>>,
}

impl Column {
    pub(super) fn has(&self, test: impl Fn(&Variant) -> bool) -> bool {
        self.of.variants().keys().any(test)
    }

    /// The role of its members or keys.
    pub(super) fn member_role(&self) -> Option<usize> {
        if self.has(|it| *it == Variant::Set) { self.role } else { self.key_role }
    }

    fn with_role(self, role: Option<usize>, roles: &Roles) -> Self {
        Self { role, key_role: roles.of_keys(role), ..self }
    }

    /// The text of the set of its members or keys.
    pub(super) fn domain(&self) -> Option<String> {
        match self.of.filter(|it| it.value().is_none()).only_variant()? {
            Variant::Set => Some(self.text.clone()),
            Variant::Sequence => Some(format!("1..Len({})", self.text)),
            Variant::Map => Some(format!("DOMAIN {}", self.text)),
            Variant::Function(domain) => Some(domain.clone()),
            _ => None,
        }
    }
}

/// Some nested quantifiers.
#[derive(Clone)]
pub(super) struct Scope {
    pub(super) prefix: String,
    pub(super) n_bound: usize,
    pub(super) n_rows: usize,
    /// The bound variables first.
    pub(super) terms: Vec<Column>,
    pub(super) domains: Vec<String>,
    /// The state of each row.
    pub(super) states: Vec<usize>,
}

/// Calls a function with each scope, the smallest first.
pub(super) fn visit(vocabulary: &Vocabulary, values: &mut Values, run: &mut dyn FnMut(&Scope, &Values)) {
    let (n_rows, states) = (values.states.len(), (0..values.states.len()).collect());
    let root =
        Scope { prefix: String::new(), n_bound: 0, n_rows, terms: Vec::new(), domains: Vec::new(), states };
    let (mut pending, mut seen) = (VecDeque::from([root]), BTreeSet::new());

    while let Some(mut scope) = pending.pop_front() {
        scope.add_terms(vocabulary, values);
        run(&scope, values);

        for (term, domain) in scope.terms.iter().filter_map(|it| Some((it, it.domain()?))) {
            let mut domains = [&scope.domains[..], std::slice::from_ref(&domain)].concat();
            domains.sort();
            if scope.may_quantify(term, &domain) && seen.len() < MAX_SCOPES && seen.insert(domains) {
                let inner = scope.quantified(term, &domain, &vocabulary.bound[scope.n_bound], values);
                pending.extend(Some(inner).filter(|it| it.n_rows > 0));
            }
        }
    }
}

impl Scope {
    /// A further variable ranges over a component that all others lead to, or is a second member of a domain.
    fn may_quantify(&self, term: &Column, domain: &String) -> bool {
        let is_constant = |it: &Column| it.cost == 0;
        let is_nested = term.bound == (1 << self.n_bound) - 1
            && self.n_bound < if term.has(|it| *it == Variant::Sequence) { 3 } else { 2 };
        let is_pair = self.domains.iter().filter(|it| *it == domain).count() == 1
            && self.n_bound <= 2
            && self.terms[..self.n_bound].iter().all(is_constant);

        // An inner subset of a constant set is covered by tests of membership.
        let is_covered = term.of.variants().get(&Variant::Set).is_some_and(|it| {
            self.n_bound > 0
                && !it[0].variants().keys().any(|it| it.is_function() || matches!(it, Variant::Integer(_)))
        });
        !is_covered
            && term.cost == 1
            && (is_nested || is_pair)
            && term.values.iter().all(Option::is_some)
            && !term.has(|it| it.value().is_some())
    }

    fn quantified(&self, term: &Column, domain: &str, name: &str, values: &Values) -> Self {
        let twin = self.domains.iter().position(|it| it == domain).map(|at| &self.terms[at]);
        let mut rows: Vec<(usize, Id)> = Vec::new();
        for (row, value) in term.values.iter().enumerate() {
            let members = value.and_then(|it| values.members(it)).unwrap_or_default().iter();
            rows.extend(
                members
                    .filter(|it| twin.is_none_or(|twin| twin.values[row] != Some(**it)))
                    .map(|it| (row, *it)),
            );
        }
        let stride = rows.len().div_ceil(MAX_ROWS);
        rows.retain(|(row, _)| self.states[*row].is_multiple_of(stride));

        let outer = self.terms[..self.n_bound].iter();
        let mut terms: Vec<Column> = outer
            .map(|it| Column { values: rows.iter().map(|(row, _)| it.values[*row]).collect(), ..it.clone() })
            .collect();
        let is_constant = term.has(|it| matches!(it, Variant::Function(_)));
        terms.push(Column {
            text: name.to_owned(),
            role: term.member_role(),
            key_role: None,
            of: term.of.variants().get(&Variant::Set).map_or_else(|| term.of.keys(), |it| it[0].clone()),
            bound: 1 << self.n_bound | if is_constant { 0 } else { term.bound },
            fields: if is_constant { BTreeSet::new() } else { term.fields.clone() },
            cost: usize::from(!is_constant),
            values: rows.iter().map(|(_, member)| Some(*member)).collect(),
        });

        let differs = twin.map_or_default(|it| format!("{} # {name} => ", it.text));
        Self {
            prefix: format!(r"{}\A {name} \in {domain} : {differs}", self.prefix),
            n_bound: self.n_bound + 1,
            n_rows: rows.len(),
            terms,
            domains: [&self.domains[..], &[domain.to_owned()]].concat(),
            states: rows.iter().map(|(row, _)| self.states[*row]).collect(),
        }
    }

    /// Adds the variables, the numeric constants, and their components. Bound variables are keys first, and then the
    /// components that depend on them.
    fn add_terms(&mut self, vocabulary: &Vocabulary, values: &mut Values) {
        let root = |label, text: &String, of, cost, values| {
            let role = vocabulary.roles.of(&label);
            Column {
                text: text.clone(),
                of,
                role,
                key_role: vocabulary.roles.of_keys(role),
                bound: 0,
                fields: BTreeSet::new(),
                cost,
                values,
            }
        };
        for (position, name, of) in &vocabulary.variables {
            let column = self.states.iter().map(|it| values.states[*it].get(*position).copied()).collect();
            self.terms.push(root(Label::Variable(*position), name, of.clone(), 1, column));
        }
        for name in &vocabulary.declared {
            let column: Vec<_> = self.states.iter().map(|it| values.constant_in(name, *it)).collect();
            if column.first().is_some_and(|it| it.and_then(|id| values.number(id)).is_some()) {
                self.terms.push(root(Label::Constant(name.clone()), name, Type::integer(None), 0, column));
            }
        }

        let mut n_keys = self.n_bound;
        for _ in 0..2 {
            let mut position = 0;
            while position < self.terms.len() && self.terms.len() < MAX_TERMS {
                for component in self.components(position, n_keys, vocabulary, values) {
                    self.terms.extend(Some(component).filter(|it| it.values.iter().any(Option::is_some)));
                }
                position += 1;
            }
            n_keys = self.terms.len();
        }
    }

    /// The new components of a term, with keys among the first terms.
    fn components(
        &self,
        position: usize,
        n_keys: usize,
        vocabulary: &Vocabulary,
        values: &mut Values,
    ) -> Vec<Column> {
        let (term, mut found) = (&self.terms[position], Vec::new());
        let is_new = |text: &String| self.terms.iter().all(|it| it.text != *text);
        let part = |text, of, values| Column { text, of, values, fields: term.fields.clone(), ..*term };

        for (text, (key, of)) in
            constant_keys(term, vocabulary, values).into_iter().filter(|it| is_new(&it.0))
        {
            let mut field = part(text, of, term.values.iter().map(|it| values.apply((*it)?, key)).collect());
            if let Some(name) = field.text[term.text.len()..].strip_prefix('.').map(str::to_owned) {
                field = field.with_role(vocabulary.roles.of(&Label::Field(name.clone())), &vocabulary.roles);
                field.fields.insert(name);
            }
            found.push(field);
        }

        let length = format!("Len({})", term.text);
        if term.has(|it| *it == Variant::Sequence) && is_new(&length) {
            let of_row = |it: &Option<Id>| {
                let length = i64::try_from(values.members((*it)?)?.len()).ok()?;
                Some(values.intern(&Value::Int(length)))
            };
            found.push(
                part(length, Type::integer(Some(0)), term.values.iter().map(of_row).collect())
                    .with_role(term.key_role, &vocabulary.roles),
            );
        }

        let Some(domain) = term.domain().filter(|_| !term.has(|it| *it == Variant::Set)) else {
            return found;
        };
        for (at, key) in self.terms[..n_keys].iter().enumerate() {
            let is_own = self.domains.get(at) == Some(&domain);
            let cost = term.cost + if is_own { 0 } else { INDIRECTION };
            let text = format!("{}[{}]", term.text, key.text);
            let is_wanted = is_own
                || (n_keys > self.n_bound
                    && key.cost <= 1
                    && (key.bound != 0 || self.n_bound == 0)
                    && is_key(key, term, &domain));
            if is_wanted && cost <= MAX_COST && is_new(&text) {
                let column = term
                    .values
                    .iter()
                    .zip(&key.values)
                    .map(|(it, key)| values.apply((*it)?, (*key)?))
                    .collect();
                let (bound, fields) = (term.bound | key.bound, &term.fields | &key.fields);
                found.push(Column {
                    text,
                    of: term.of.values(),
                    bound,
                    fields,
                    cost,
                    values: column,
                    ..*term
                });
            }
        }
        found
    }
}

/// Whether the types suggest that a term is a key of a function.
fn is_key(key: &Column, function: &Column, domain: &String) -> bool {
    let keys = function.of.keys();
    key.role == function.key_role
        && key.has(|it| match it {
            Variant::Member(_) => !function.has(|it| *it == Variant::Sequence),
            Variant::Range(set) => set == domain || keys.variants().contains_key(it),
            Variant::Integer(_) => key.cost > 0 && !key.text.starts_with("Len("),
            Variant::Atom(_) => function.has(|it| matches!(it, Variant::Function(_))),
            _ => false,
        })
}

/// The text, key and type of each field or position of a term, and of its applications to constants.
fn constant_keys(
    term: &Column,
    vocabulary: &Vocabulary,
    values: &mut Values,
) -> BTreeMap<String, (Id, Type)> {
    let mut all: BTreeMap<String, (Id, Type)> = BTreeMap::new();
    for (variant, components) in term.of.variants() {
        for ((at, component), number) in components.iter().enumerate().zip(1..) {
            let (text, key) = match variant {
                Variant::Record(names) => {
                    (format!("{}.{}", term.text, names[at]), Value::Str(names[at].clone()))
                }
                Variant::Tuple(_) => (format!("{}[{number}]", term.text), Value::Int(number)),
                _ => continue,
            };
            let (_, known) = all.entry(text).or_insert((values.intern(&key), Type::default()));
            *known = known.join(component);
        }
    }

    for (_, key) in vocabulary.keys.iter().filter(|it| it.0 == term.text && term.domain().is_some()) {
        all.extend(
            values.constants.get(key).map(|id| (format!("{}[{key}]", term.text), (*id, term.of.values()))),
        );
    }
    all
}
