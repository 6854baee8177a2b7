//! What a theorem says about each of its specifications, for callers that search for auxiliary invariants.

use std::collections::BTreeSet;

use lang::typed::alpha::Key;
use lang::typed::{Expr, Time, VariableId};

use super::facts::is_constant;
use super::goal::{Leaf, split_into_leaves};
use super::property::{Property, classify_theorem};
use super::specification::Specification;
use super::{Decomposition, candidate_invariants};
use crate::expr;
use crate::program::Program;
use crate::stack::with_large_stack;

/// Identifies a specification: the index of a theorem in `typed::Module::facts`, and the position of the
/// specification among those that the theorem mentions.
pub type SpecPosition = (usize, usize);

/// A specification of a theorem.
#[derive(Clone, Debug)]
pub struct Subject {
    /// The theorem, and the specification within it.
    pub position: SpecPosition,
    /// Identifies the specification, whatever its fairness conditions.
    pub key: Key,
    /// The conjuncts of the initial predicate.
    pub init: Vec<Expr>,
    /// The action and the subscript of each `[][Next]_vars`.
    pub next: Vec<(Expr, Expr)>,
    /// Whether the specification also has a state constraint `[]P`, which excludes some states that steps
    /// reach.
    pub has_state_constraint: bool,
    /// The conjuncts of the invariants that the theorem states.
    pub conjuncts: Vec<Leaf>,
    /// Whether the theorem states a refinement or an action property.
    pub has_step_property: bool,
    /// The variables that the theorem reads.
    pub variables: BTreeSet<VariableId>,
    /// The *slice*: these variables, and those that influence them.
    pub slice: BTreeSet<VariableId>,
}

impl Decomposition {
    /// The specifications of the theorem with this fact index.
    pub fn subjects(&mut self, fact: usize) -> Vec<Subject> {
        let Self { program, decomposer, .. } = self;
        with_large_stack(|| {
            let properties = properties_of(program, fact);
            let specifications = distinct_specifications(&properties).into_iter().enumerate();
            let subject = |(position, specification): (usize, &Specification)| {
                let mut subject = Subject::empty(program, (fact, position), specification);
                let is_about_it =
                    |it: &&Property| it.specification().is_some_and(|it| it.key == specification.key);
                properties.iter().filter(is_about_it).for_each(|property| subject.add(program, property));
                subject.slice =
                    decomposer.builder.specifications.slice(program, specification, &subject.variables);
                subject
            };
            specifications.map(subject).collect()
        })
    }

    /// The first specification of a theorem, without what the theorem says about it.
    pub fn first_specification(&self, fact: usize) -> Option<Subject> {
        with_large_stack(|| {
            let specification = specification_at(&self.program, (fact, 0))?;
            Some(Subject::empty(&self.program, (fact, 0), &specification))
        })
    }

    /// The conjuncts of the module's state predicates, and the invariants of the specifications that this one
    /// is stated to refine.
    pub fn stated_candidates(&self, about: SpecPosition) -> Vec<Leaf> {
        with_large_stack(|| {
            let specification = specification_at(&self.program, about);
            specification.map_or_default(|it| candidate_invariants::stated_candidates(&self.program, &it))
        })
    }

    /// The conjuncts of the state predicates with these names.
    pub fn conjuncts_of_predicates(&self, names: &[String]) -> Vec<Leaf> {
        let operators = self.program.module.operators.iter_enumerated();
        let predicates = operators.filter(|(id, operator)| {
            names.contains(&operator.name)
                && candidate_invariants::is_state_predicate(&self.program, *id, operator)
        });
        predicates.flat_map(|(id, _)| self.conjuncts(&self.program.applied(id, Time::Now))).collect()
    }

    /// The conditions on values of the union sort under which a specification is well defined.
    pub fn variant_candidates(&self, about: SpecPosition) -> Option<Expr> {
        with_large_stack(|| {
            candidate_invariants::variant_candidates(&self.program, &specification_at(&self.program, about)?)
        })
    }
}

impl Subject {
    fn empty(program: &Program, position: SpecPosition, specification: &Specification) -> Self {
        Self {
            position,
            key: specification.key.clone(),
            init: specification.init.clone(),
            next: specification.next.clone(),
            has_state_constraint: !specification.always.iter().all(|stated| is_constant(program, stated)),
            conjuncts: Vec::new(),
            has_step_property: false,
            variables: BTreeSet::new(),
            slice: BTreeSet::new(),
        }
    }

    fn add(&mut self, program: &Program, property: &Property) {
        self.variables.extend(property.variables(program));
        match property {
            Property::Invariant { invariant, .. } => {
                self.conjuncts.extend(split_into_leaves(program, invariant));
            }
            Property::Refinement { .. } => self.has_step_property = true,
            Property::Liveness(claim) => {
                for formula in claim.premises.iter().chain([&claim.conclusion]) {
                    expr::reads(program, formula, Time::Now, &mut self.variables);
                }
            }
            Property::Formula(_) | Property::Several(_) => {}
        }
    }
}

/// The properties that a theorem states; none if it has no supported form.
pub(super) fn properties_of(program: &Program, fact: usize) -> Vec<Property> {
    match classify_theorem(program, &program.module.facts[fact].statement) {
        Ok(Property::Several(properties)) => properties,
        Ok(property) => vec![property],
        Err(_) => Vec::new(),
    }
}

/// The specification at a position.
pub(super) fn specification_at(program: &Program, (fact, position): SpecPosition) -> Option<Specification> {
    distinct_specifications(&properties_of(program, fact)).get(position).copied().cloned()
}

fn distinct_specifications(properties: &[Property]) -> Vec<&Specification> {
    let mut distinct: Vec<&Specification> = Vec::new();
    for property in properties {
        let mentioned = match property {
            Property::Several(properties) => distinct_specifications(properties),
            _ => property.specification().into_iter().collect(),
        };
        for specification in mentioned {
            if !distinct.iter().any(|known| known.key == specification.key) {
                distinct.push(specification);
            }
        }
    }
    distinct
}
