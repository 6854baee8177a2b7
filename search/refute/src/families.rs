//! Infinite sets in states. The first symbolic element (slot) of a set may represent a family: the tuples or
//! records that agree with it except in one component, which ranges over all naturals.
//!
//! The circuit can represent only finite sets. It approximates a family by one member for each natural that
//! quantifiers range over, plus one larger natural. Ordinary elements draw from fewer numbers, so only a set
//! with a family satisfies a property of all the numbers tried, such as "this ballot was used" or "there is a
//! larger one". In the decoded candidate the family ranges over all naturals; as always, the evaluator
//! decides whether the candidate is a counterexample.
#![allow(clippy::wildcard_enum_match_arm, reason = "few kinds of value have a place for a number")]

use std::collections::BTreeSet;
use std::sync::Arc;

use eval::value::{Family, State, Value};
use lang::sort::{Sort, SortTable};
use lang::typed::Module;
use lang::typed::reads::Dependencies;

use crate::builder::Builder;
use crate::circuit::{Lit, Truth};
use crate::query::CounterexampleQuery;
use crate::sat::Model;
use crate::value::{Atom, Node, V};

/// A family that a set may contain.
#[derive(Clone, Debug)]
pub(crate) struct PossibleFamily {
    /// Holds if the set contains the family.
    pub(crate) guard: Lit,
    /// The element that serves as the family's pattern.
    pub(crate) element: V,
    /// The index of the component or field that ranges over the naturals.
    pub(crate) component: usize,
    /// The member with the greatest number.
    last: Option<V>,
}

impl Builder<'_> {
    /// Allows `element`, which is in the set if `present` holds, to represent a family. Adds the family's
    /// members to `items`, and the constraints that they belong to `of` to `parts`.
    pub(crate) fn with_family(
        &mut self,
        element: V,
        present: Lit,
        of: V,
        items: &mut Vec<(V, Truth)>,
        parts: &mut Vec<Truth>,
    ) {
        let numbers = self.family_numbers();
        let mut guards = Vec::new();
        for (component_idx, has_place) in self.integer_components(element) {
            let guard = self.circuit.input();
            self.record_presence(guard);
            self.circuit.clauses.push(vec![!guard, present]);
            self.circuit.clauses.push(vec![!guard, has_place]);
            guards.push(guard);
            let mut last = None;
            for number in &numbers {
                let member = self.with_number(element, component_idx, *number);
                let inside = self.member(member, of);
                parts.push(self.circuit.any(&[Truth::total(!guard), inside]));
                items.push((member, Truth::total(guard)));
                last = Some(member);
            }
            self.families.push(PossibleFamily { guard, element, component: component_idx, last });
        }
        self.circuit.at_most_one(&guards);
    }

    /// The naturals that quantifiers range over, plus one larger natural, ascending.
    fn family_numbers(&mut self) -> Vec<i64> {
        let naturals = self.values.intern(Node::Naturals);
        let (items, _) = self.expand(naturals).unwrap_or_default();
        let numbers = items.into_iter().filter_map(|(item, _)| match self.values.constant(item) {
            Some(Atom::Int(number)) => Some(number),
            _ => None,
        });
        let mut numbers: Vec<i64> = numbers.collect();
        numbers.sort_unstable();
        numbers.extend(numbers.last().map(|last| last.saturating_add(1)));
        numbers
    }

    /// Holds if the listed items contain a whole family, and so represent an infinite set.
    pub(crate) fn has_family(&mut self, items: &[(V, Truth)]) -> Lit {
        let last_ones = self.families.iter().filter_map(|family| Some((family.guard, family.last?)));
        let there = last_ones.flat_map(|(guard, last)| {
            items.iter().filter(move |(item, _)| *item == last).map(move |(_, present)| (guard, present.yes))
        });
        let there: Vec<(Lit, Lit)> = there.collect();
        let there: Vec<Lit> = there.into_iter().map(|(guard, yes)| self.circuit.both(guard, yes)).collect();
        self.circuit.or(there)
    }

    /// The integer components or fields of a value, each with the literal under which the value has it.
    fn integer_components(&self, value: V) -> Vec<(usize, Lit)> {
        let is_number = |part: V| match self.node(part) {
            Node::Scalar(cases, _) => matches!(cases.first(), Some((Atom::Int(_), _))),
            _ => false,
        };
        match self.node(value) {
            Node::Tuple(items) => {
                let numbers = items.iter().enumerate().filter(|(_, item)| is_number(**item));
                numbers.map(|(component_idx, _)| (component_idx, Lit::TRUE)).collect()
            }
            Node::Record(id, shapes, _, fields) => {
                let record = &self.module.sorts.records[*id];
                let mut found = Vec::new();
                for (component_idx, field) in fields.iter().enumerate() {
                    let has = |shape: usize| record.shapes[shape].binary_search(&component_idx).is_ok();
                    if field.is_some_and(is_number) {
                        // If several shapes (possible field sets of the record) have the field, any of them
                        // will do.
                        let guards = shapes.iter().filter(|(shape, _)| has(*shape));
                        found.extend(guards.map(|(_, guard)| (component_idx, *guard)));
                    }
                }
                found
            }
            _ => Vec::new(),
        }
    }

    fn with_number(&mut self, value: V, component_idx: usize, number: i64) -> V {
        let number = self.integer(number);
        match self.node(value).clone() {
            Node::Tuple(mut items) => {
                items[component_idx] = number;
                self.values.intern(Node::Tuple(items))
            }
            Node::Record(id, shapes, total, mut fields) => {
                fields[component_idx] = Some(number);
                self.values.intern(Node::Record(id, shapes, total, fields))
            }
            _ => self.undefined(),
        }
    }

    /// Lifts a decoded state to infinite sets: a set that contains all sampled members of a family in the
    /// model gets the whole family.
    pub(crate) fn lift_to_families(&mut self, model: &Model, state: State) -> State {
        let mut families = Vec::new();
        for PossibleFamily { guard, element, component: component_idx, .. } in self.families.clone() {
            if !model.holds(guard) {
                continue;
            }
            let Some(value) = self.decode(model, element) else { continue };
            let component_idx = match &value {
                Value::Record(id, shape, _) => {
                    self.module.sorts.records[*id].shapes[*shape].binary_search(&component_idx).ok()
                }
                _ => Some(component_idx),
            };
            families.extend(component_idx.and_then(|component_idx| Family::new(&value, &[component_idx], 0)));
        }
        if families.is_empty() {
            return state;
        }
        let numbers = self.family_numbers();
        let lift = |value: &Value| match value {
            Value::Set(items) => {
                let is_there = |family: &Family| {
                    numbers.iter().all(|number| items.binary_search(&family.member(*number)).is_ok())
                };
                let there = families.iter().filter(|family| is_there(family)).cloned();
                Value::of_families(items.iter().cloned(), there)
            }
            _ => value.clone(),
        };
        let mut lifted = lang::ids::IdVec::new();
        state.iter().for_each(|value| {
            lifted.push(lift(value));
        });
        Arc::new(lifted)
    }
}

/// Whether the query reads a variable that can hold families: a set of tuples or records with an integer
/// component.
pub(crate) fn families_may_matter(question: &CounterexampleQuery<'_>) -> bool {
    let module: &Module = question.module;
    let mut dependencies = Dependencies::default();
    let formulas = question.before.iter().chain(&question.step).chain([&question.goal]);
    let mut read = BTreeSet::new();
    for formula in formulas {
        read.extend(dependencies.of(module, formula).variables.iter().map(|(variable, _)| *variable));
    }
    read.into_iter().any(|variable| match &module.variables[variable].sort {
        Sort::Set(element) => has_number(&module.sorts, element),
        _ => false,
    })
}

fn has_number(sorts: &SortTable, element: &Sort) -> bool {
    match element {
        Sort::Tuple(items) => items.contains(&Sort::Int),
        Sort::Record(id) => sorts.records[*id].fields.iter().any(|field| field.sort == Sort::Int),
        _ => false,
    }
}
