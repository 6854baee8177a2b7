//! Proposes invariants as text: types, the module's own predicates, and the caller's conjectures.

use std::collections::BTreeSet;

use budget::stop::Stop;
use indexmap::{IndexMap, IndexSet};
use kernel::certificate::{Origin, Step};
use kernel::term::{Level, Op, Symbol};
use kernel::{Induction, Role, Source};
use lang::typed::Time;
use solver::backend::Limits;

use crate::clauses::{self, Roles, Vocabulary};
use crate::names::{self, Names};
use crate::pool::Pool;
use crate::types::formulas::{has_type, membership, split_membership};
use crate::types::places::{self, Place};
use crate::types::shape::Type;
use crate::types::{self, Types};
use crate::{Effort, Request, recursion, samples, thresholds, with_checker};

/// A state predicate that may be an invariant.
#[derive(Clone)]
pub(crate) struct Proposal {
    pub(crate) text: String,
    pub(crate) class: Class,
    /// The fields and strings that a goal must mention for it to be relevant.
    pub(crate) words: BTreeSet<String>,
    /// For a clause about several phases, those about each, which replace it if it fails.
    pub(crate) parts: Vec<Proposal>,
}

impl Proposal {
    pub(crate) fn new(text: String, class: Class) -> Self {
        Self { text, class, words: BTreeSet::new(), parts: Vec::new() }
    }

    /// Whether it may matter to a goal that mentions these words.
    pub(crate) fn is_about(&self, words: &BTreeSet<String>) -> bool {
        self.words.is_subset(words)
            && (self.parts.is_empty() || self.parts.iter().any(|it| it.is_about(words)))
    }
}

/// Where a candidate comes from.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord)]
pub(crate) enum Class {
    Property,
    /// The type of the variable with this index.
    Type(usize),
    /// The type of a component of this variable, which is offered once that of the whole has failed.
    Component(usize),
    Conjecture,
    Predicate,
    /// That a component of a variable is a finite set.
    Finiteness,
    /// What a goal has lacked, at this distance from a stated conjunct.
    Precondition(u8),
    Clause,
    /// That all members of some quorum satisfy a literal. Only a goal whose support has it gets it.
    Quorum,
    /// That a number counts some members of a set.
    Count,
    /// A bound that follows from a count in each state, and that other goals can use without the laws of sizes.
    Bound,
}

/// The invariants, and the steps that may give thresholds and recursive definitions their laws.
pub(crate) fn propose(request: &Request<'_>, pool: &Pool) -> Result<(Vec<Proposal>, Vec<Step>), String> {
    let earlier = request.lemmas.iter().filter_map(|it| {
        let class = if it.inferred().is_some() { Class::Conjecture } else { Class::Predicate };
        Some(Proposal::new(it.of.text()?.clone(), class))
    });
    let conjectures =
        request.conjectures.iter().map(|it| Proposal::new(it.clone(), Class::Conjecture)).chain(earlier);

    let declared = names::declared(request.source);
    let ((mut proposals, vocabulary), laws) =
        with_checker(request.source, Vec::new(), [&declared, request.stated].concat(), pool, &|checker| {
            let names = Names::new(request.source, &declared, checker);
            let induction = checker.induction(&request.theorems[0])?;
            let mut types = types::infer(induction.cases(), &names, checker);
            let stated = request.stated.iter().cloned().map(Origin::Conjunction);
            let mut formulas = Vec::new();
            for origin in stated.chain(request.related.iter().cloned().map(Origin::Theorem)) {
                let conjuncts = checker.conjuncts(&origin).unwrap_or_default();
                types.add_recursions(conjuncts.iter().map(|it| it.formula().0));
                formulas.extend(conjuncts.iter().map(|it| it.formula().0.clone()));
            }
            let mut laws = thresholds::propose(&induction, &formulas, &names);
            laws.extend(recursion::propose(checker, &types, &names));
            Ok((from_text(&induction, &types, request, &names), laws))
        })?;
    if !request.may_propose {
        return Ok((conjectures.collect(), laws));
    }

    // Most modules need only the first pass, so that takes no samples.
    let samples = if request.effort > Effort::Stated { request.samples } else { &[] };
    let texts: Vec<String> = proposals.iter().map(|it| it.text.clone()).collect();
    let mut truths = (0..texts.len()).map(samples::truths(samples, &texts));
    proposals.retain(|Proposal { text, class, .. }| {
        let truth = truths.next().flatten();
        tracing::debug!(?class, ?truth, "proposal: {text}");
        truth.unwrap_or(*class != Class::Predicate)
    });

    proposals.extend(conjectures);
    if !samples.is_empty() {
        proposals.extend(clauses::propose(&vocabulary, samples));
    }
    Ok((proposals, laws))
}

/// The type of a variable as formulas.
pub struct TypeFormulas {
    /// Its memberships in sets, the plainest first. There is none unless the values of the type form a set.
    pub memberships: Vec<String>,
    /// The domains and types of its components, the outer ones first.
    pub parts: Vec<String>,
}

/// Formulas for the type of each variable under the premises of a theorem, for a prover whose hypotheses must be well
/// defined. There are none if the kernel cannot read the theorem.
pub fn well_defined_types(source: &Source, theorem: &str) -> IndexMap<String, TypeFormulas> {
    with_types(source, theorem, &|types, names| {
        let mut formulas = IndexMap::new();
        for (term, name) in &names.of_terms {
            if let Op::Variable(index, Time::Now) = term.op
                && let Some(of) = types.variables.get(&index)
            {
                let parts = places::of(name, of, names).iter().filter_map(Place::well_defined).collect();
                let forms =
                    [&of.with_naturals(), of].map(|it| [membership(name, it), split_membership(name, it)]);
                let memberships: IndexSet<String> = forms.into_iter().flatten().flatten().collect();
                formulas
                    .insert(name.clone(), TypeFormulas { memberships: Vec::from_iter(memberships), parts });
            }
        }
        formulas
    })
}

/// The types that a search for a theorem would propose, of the variables and of their components.
pub fn proposed_types(source: &Source, theorem: &str) -> Vec<String> {
    with_types(source, theorem, &|types, names| {
        let mut proposals = Vec::new();
        for (term, name) in &names.of_terms {
            if let Op::Variable(index, Time::Now) = term.op
                && let Some(of) = types.variables.get(&index)
            {
                proposals.extend(type_proposals(index, name, of, names));
            }
        }
        proposals.into_iter().filter(|it| it.class != Class::Finiteness).map(|it| it.text).collect()
    })
}

/// Runs a function on the types under the premises of a theorem. The result is empty if the kernel cannot read that.
fn with_types<T: Default + Send>(
    source: &Source,
    theorem: &str,
    run: &(dyn Fn(&Types, &Names) -> T + Sync),
) -> T {
    let declared = names::declared(source);
    let no_solver = Pool::new([], Limits::default(), &Stop::default());
    let result = with_checker(source, Vec::new(), declared.clone(), &no_solver, &|checker| {
        let names = Names::new(source, &declared, checker);
        let types = types::infer(checker.induction(theorem)?.cases(), &names, checker);
        Ok(run(&types, &names))
    });
    result.unwrap_or_default()
}

/// The type of the variable with this index and name, and the types and the finiteness of its components.
fn type_proposals(index: usize, name: &str, of: &Type, names: &Names) -> Vec<Proposal> {
    let mut proposals =
        Vec::from_iter(has_type(name, of, names, 0).map(|text| Proposal::new(text, Class::Type(index))));
    for place in places::of(name, of, names) {
        proposals.extend(place.outlines(names).map(|text| Proposal::new(text, Class::Component(index))));
        proposals.extend(place.finiteness().map(|text| Proposal::new(text, Class::Finiteness)));
    }
    proposals
}

fn from_text(
    induction: &Induction,
    types: &Types,
    request: &Request<'_>,
    names: &Names,
) -> (Vec<Proposal>, Vocabulary) {
    let mut vocabulary = Vocabulary { bound: [1, 2, 3].map(|it| names.bound(it)), ..Vocabulary::default() };
    if !request.samples.is_empty() {
        let stated = names.of_terms.keys().filter(|it| it.level == Level::State);
        let guards = induction
            .cases()
            .iter()
            .flat_map(|it| &it.hypotheses)
            .filter(|it| it.role == Role::Premise)
            .map(|it| &it.formula);
        vocabulary.families = clauses::families(guards.clone(), names);
        vocabulary.roles =
            Roles::new(stated.chain(guards), induction.cases().iter().flat_map(|it| &it.values));
    }

    let mut proposals = Vec::new();
    for (term, name) in &names.of_terms {
        if let Op::Variable(index, Time::Now) = term.op
            && let Some(of) = types.variables.get(&index)
        {
            proposals.extend(type_proposals(index, name, of, names));
            vocabulary.variables.push((index, name.clone(), of.clone()));
        } else if let Op::Symbol(Symbol::Constant(_), _) = term.op {
            vocabulary.declared.push(name.clone());
        } else if term.is_formula() && term.level == Level::State {
            proposals.push(Proposal::new(name.clone(), Class::Predicate));
        }
    }

    let guards =
        induction.cases().iter().flat_map(|it| &it.hypotheses).filter(|it| it.formula.op == Op::Equal);
    for term in guards.flat_map(|it| &it.formula.args).filter(|it| it.op == Op::Apply) {
        vocabulary.keys.extend(names.of_terms.get(&term.args[0]).cloned().zip(names.constant(&term.args[1])));
    }
    (proposals, vocabulary)
}
