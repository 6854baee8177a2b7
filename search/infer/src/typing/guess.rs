//! Guesses a type: a set, written in the module's vocabulary, that contains the values observed for a
//! variable or one of its parts in all instances.
//!
//! A *role* is a class of values that the module compares with or assigns to each other, such as ballots.
#![allow(clippy::wildcard_enum_match_arm, reason = "the observed values have the expected sort")]

use std::collections::BTreeSet;

use eval::evaluate::{Evaluator, Moment};
use eval::value::{InfiniteSet, Value};
use indexmap::{IndexMap, IndexSet};
use lang::ids::IdVec;
use lang::print_typed::expr as print;
use lang::sort::{RecordId, Sort};
use lang::source::Span;
use lang::typed::{BuiltinSet, Expr, ExprKind as K, Module};

use crate::states::InstanceId;
use crate::vocabulary::roles::{Part, Role, Roles};
use crate::vocabulary::{Vocabulary, WordKind};

/// Observed values, each with its instance.
pub(super) type Observed<'v> = IndexSet<(InstanceId, &'v Value)>;

/// Builds set expressions that contain observed values.
pub(super) struct TypeGuesser<'m> {
    pub(super) module: &'m Module,
    pub(super) vocabulary: &'m Vocabulary,
    pub(super) evaluators: &'m IdVec<InstanceId, Evaluator<'m>>,
    pub(super) roles: Roles,
    pub(super) span: Span,
}

/// A constant set with its elements in each instance.
type ConstantSet = (Expr, IdVec<InstanceId, Vec<Value>>);

impl TypeGuesser<'_> {
    pub(super) fn set(&self, kind: K, element: &Sort) -> Expr {
        Expr::new(kind, Sort::Set(element.clone().into()), self.span)
    }

    /// Builds a set that contains the observed values and generalizes them.
    pub(super) fn guess_type(&mut self, sort: &Sort, role: Role, observed: &Observed<'_>) -> Option<Expr> {
        // A constant set of sets or tuples, such as the edges of a graph, says more than the types of their parts.
        if matches!(sort, Sort::Set(_) | Sort::Tuple(_))
            && !observed.is_empty()
            && let Some((set, _)) =
                self.constant_sets(sort, role).into_iter().find(|it| has_all(it, observed))
        {
            return Some(set);
        }

        let kind = match sort {
            Sort::Bool => K::Builtin(BuiltinSet::Boolean),
            Sort::Int | Sort::Str | Sort::Uninterpreted(_) => return self.scalar_type(sort, role, observed),
            Sort::Set(element) => {
                K::Powerset(self.guess_part_type(element, role, Part::Element, observed)?)
            }
            Sort::Function(from, to) => return self.function_type(sort, from, to, role, observed),
            Sort::Tuple(parts) => {
                let column = |(at, part)| self.guess_part_type(part, role, Part::Field(at), observed);
                K::Product(parts.iter().enumerate().map(column).collect::<Option<_>>()?)
            }
            Sort::Record(id) => return self.record_type(*id, sort, role, observed),
        };
        Some(self.set(kind, sort))
    }

    fn guess_part_type(
        &mut self,
        sort: &Sort,
        whole: Role,
        part: Part,
        observed: &Observed<'_>,
    ) -> Option<Expr> {
        let role = self.roles.part(whole, part);
        self.guess_type(sort, role, &self.parts(observed, part))
    }

    pub(super) fn parts<'v>(&self, observed: &Observed<'v>, part: Part) -> Observed<'v> {
        let of = |value: &'v Value| -> Vec<&'v Value> {
            match (value, part) {
                (Value::Set(items), _) => items.iter().collect(),
                (Value::Function(entries), Part::Argument) => entries.iter().map(|(key, _)| key).collect(),
                (Value::Function(entries), _) => entries.iter().map(|(_, result)| result).collect(),
                (Value::Sparse(function), Part::Result) => function.values().collect(),
                (Value::Tuple(items), Part::Field(at)) => Vec::from_iter(items.get(at)),
                (Value::Record(id, shape, items), Part::Field(at)) => {
                    let fields = self.module.sorts.records[*id].shapes[*shape].iter().zip(items.iter());
                    fields.filter(|(field, _)| **field == at).map(|(_, item)| item).collect()
                }
                _ => Vec::new(),
            }
        };
        observed
            .iter()
            .flat_map(|(instance_id, value)| of(value).into_iter().map(|part| (*instance_id, part)))
            .collect()
    }

    /// The finite constant sets whose elements have this role, smallest first.
    fn constant_sets(&mut self, sort: &Sort, role: Role) -> Vec<ConstantSet> {
        // Sets fit if their members do.
        let content = |roles: &mut Roles, role| match sort {
            Sort::Set(_) => roles.part(role, Part::Element),
            _ => role,
        };
        let wanted = content(&mut self.roles, role);
        let mut is_of_role = |set| {
            let member = self.roles.part(set, Part::Element);
            content(&mut self.roles, member) == wanted
        };

        let sets = self.vocabulary.words.iter().filter(|word| {
            word.params.is_empty()
                && word.variables.is_empty()
                && matches!(&word.body.sort, Sort::Set(of) if **of == *sort)
                && is_of_role(word.role)
        });
        let sets: Vec<Expr> = sets.map(|word| word.body.clone()).collect();
        let mut found: Vec<ConstantSet> = sets.into_iter().filter_map(|set| self.evaluate_set(set)).collect();
        found.sort_by_key(|(_, members)| members.iter().map(Vec::len).sum::<usize>());
        found
    }

    fn evaluate_set(&self, set: Expr) -> Option<ConstantSet> {
        let members = |evaluator: &Evaluator<'_>| match evaluator.value(&set, Moment::default()) {
            Ok(Value::Set(items)) => Some(items.to_vec()),
            _ => None,
        };
        let members = self.evaluators.iter().map(members).collect::<Option<_>>()?;
        Some((set, members))
    }

    /// Builds a type for scalars from a set of the module, the literals of this role, or both, as in
    /// `Node \cup {None}`.
    fn scalar_type(&mut self, sort: &Sort, role: Role, observed: &Observed<'_>) -> Option<Expr> {
        let literals = self
            .vocabulary
            .words_of_kind(WordKind::Literal)
            .filter(|(_, entry)| entry.role == role && entry.body.sort == *sort);
        let literals: Vec<Expr> = literals.map(|(_, entry)| entry.body.clone()).collect();
        let is_counter = self.vocabulary.counters.contains(&role);
        let known = self.constant_sets(sort, role);
        let mut tried = known.clone();
        for (set, members) in &known {
            let is_needed = |literal: &&Expr| {
                let mut outside =
                    observed.iter().filter(|(instance_id, value)| !members[*instance_id].contains(value));
                outside.any(|(instance_id, value)| {
                    self.evaluators[*instance_id].value(literal, Moment::default()).as_ref() == Ok(value)
                })
            };
            let extra: Vec<Expr> = literals.iter().filter(is_needed).cloned().collect();
            if !is_counter || extra.len() == 1 {
                tried.extend(
                    self.evaluate_set(
                        self.set(K::Union(set.clone(), self.set(K::SetEnum(extra), sort)), sort),
                    ),
                );
            }
        }
        // For strings, try the set of all literals first: one that no walk has produced may still be
        // reachable.
        let at = if *sort == Sort::Str { 0 } else { tried.len() };
        if !is_counter && !literals.is_empty() {
            tried.splice(at..at, self.evaluate_set(self.set(K::SetEnum(literals.clone()), sort)));
        }
        let all = known
            .into_iter()
            .map(|(set, _)| set)
            .chain((!literals.is_empty()).then(|| self.set(K::SetEnum(literals), sort)));
        tried.into_iter().find(|it| has_all(it, observed)).map(|(set, _)| set).or_else(|| match sort {
            Sort::Int => Some(self.number_type(observed, is_counter)),
            _ => all.reduce(|others, entry| self.set(K::Union(others, entry), sort)),
        })
    }

    /// Chooses `Nat`, `Nat \cup {-1}` or `Int`, or `{0, 1}` if exactly these two values were observed of a
    /// number that is not a counter.
    fn number_type(&self, observed: &Observed<'_>, is_counter: bool) -> Expr {
        let set = |kind| self.set(kind, &Sort::Int);
        let number = |integer: i128| Expr::new(K::Int(integer), Sort::Int, self.span);
        let all: BTreeSet<&Value> = observed.iter().map(|(_, value)| *value).collect();
        match (all.first(), all.last()) {
            (Some(Value::Int(0)), Some(Value::Int(1))) if !is_counter => {
                set(K::SetEnum(vec![number(0), number(1)]))
            }
            (Some(Value::Int(..-1)), _) => set(K::Builtin(BuiltinSet::Int)),
            (Some(Value::Int(-1)), _) => {
                set(K::Union(set(K::Builtin(BuiltinSet::Nat)), set(K::SetEnum(vec![number(-1)]))))
            }
            _ => set(K::Builtin(BuiltinSet::Nat)),
        }
    }

    /// Builds `[S -> T]` if all observed functions have the same domain, or else `Seq(T)`.
    fn function_type(
        &mut self,
        sort: &Sort,
        from: &Sort,
        to: &Sort,
        role: Role,
        observed: &Observed<'_>,
    ) -> Option<Expr> {
        let range = self.guess_part_type(to, role, Part::Result, observed)?;
        if let Some(domain) = self.constant_domain(from, role, observed) {
            return Some(self.set(K::FunctionSet(domain, range), sort));
        }
        (*from == Sort::Int && are_sequences(observed)).then(|| self.set(K::SequenceSet(range), sort))
    }

    /// The constant set that is the domain of all observed functions of a role.
    pub(super) fn constant_domain(
        &mut self,
        from: &Sort,
        role: Role,
        observed: &Observed<'_>,
    ) -> Option<Expr> {
        if let Some((_, Value::Sparse(function))) = observed.first() {
            let builtin = match function.domain() {
                Value::Infinite(InfiniteSet::Nat) => BuiltinSet::Nat,
                Value::Infinite(InfiniteSet::Int) => BuiltinSet::Int,
                _ => return None,
            };
            return Some(self.set(K::Builtin(builtin), from));
        }
        let key = self.roles.part(role, Part::Argument);
        let mut known = self.constant_sets(from, key);
        known.extend(
            self.guess_part_type(from, role, Part::Argument, observed).and_then(|set| self.evaluate_set(set)),
        );
        let is_domain = |(_, members): &ConstantSet| {
            all_functions(observed, &|instance, entries| {
                entries.iter().map(|(key, _)| key).eq(&members[instance])
            })
        };
        known.into_iter().find(is_domain).map(|(domain, _)| domain)
    }

    /// Builds a union such as `[type : {"a", "b"}, by : S] \cup [type : {"c"}]`, with one record set for each
    /// shape (set of fields) that the module constructs or that was observed.
    fn record_type(
        &mut self,
        id: RecordId,
        sort: &Sort,
        role: Role,
        observed: &Observed<'_>,
    ) -> Option<Expr> {
        let (record, vocabulary) = (&self.module.sorts.records[id], self.vocabulary);
        let mut sets = Vec::new();
        for (shape, fields) in record.shapes.iter().enumerate() {
            let matching: Observed<'_> = observed
                .iter()
                .copied()
                .filter(|(_, value)| matches!(value, Value::Record(_, matching, _) if *matching == shape))
                .collect();
            let forms =
                vocabulary.forms.iter().filter(|form| form.role == role && form.fields.keys().eq(fields));
            // Skip shapes without evidence; a recursive record sort would otherwise never terminate.
            if matching.is_empty() && (observed.is_empty() || record.is_union() || forms.clone().count() == 0)
            {
                continue;
            }
            let column = |at: &usize| {
                let of = &record.fields[*at].sort;
                let tags = forms.clone().map(|form| Some(&vocabulary.words[form.fields[at]?].body));
                let tags: Option<IndexMap<_, _>> =
                    tags.map(|tag| Some((print(self.module, tag?), tag?.clone()))).collect();
                let field_role = self.roles.part(role, Part::Field(*at));
                let is_counter = vocabulary.counters.contains(&field_role);
                let tags = tags.filter(|tags| !tags.is_empty() && !is_counter).and_then(|tags| {
                    self.evaluate_set(self.set(K::SetEnum(tags.into_values().collect()), of))
                });
                let parts = self.parts(&matching, Part::Field(*at));
                let tags = tags.filter(|(_, members)| {
                    parts.iter().all(|(instance_id, value)| members[*instance_id].contains(value))
                });
                tags.map(|(set, _)| set)
                    .or_else(|| self.guess_part_type(of, role, Part::Field(*at), &matching))
            };
            let columns = fields.iter().map(column).collect::<Option<_>>()?;
            sets.push(self.set(K::RecordSet(id, shape, columns), sort));
        }
        sets.into_iter().reduce(|others, matching| self.set(K::Union(others, matching), sort))
    }
}

fn has_all((_, members): &ConstantSet, observed: &Observed<'_>) -> bool {
    observed.iter().all(|(instance, value)| members[*instance].contains(value))
}

/// The arguments and results of a function.
type Entries = [(Value, Value)];

/// Whether all observed values are functions that pass a test.
fn all_functions(observed: &Observed<'_>, fits: &dyn Fn(InstanceId, &Entries) -> bool) -> bool {
    observed
        .iter()
        .all(|(instance, value)| matches!(value, Value::Function(entries) if fits(*instance, entries)))
}

/// Whether all observed values are sequences.
pub(super) fn are_sequences(observed: &Observed<'_>) -> bool {
    all_functions(observed, &|_, entries| {
        entries.iter().zip(1..).all(|((key, _), at)| *key == Value::Int(at))
    })
}
