//! The side check behind "for all sizes": each size needs a *witness*, a larger instance in which the assumptions
//! hold, the specification has a state, and a brief search finds no violation.
//!
//! A proof covers whatever constants satisfy the assumptions and have an initial state, and those may be few: no four
//! nodes satisfy "any two sets of two nodes intersect". Witnesses are evidence against such a bound, not a proof that
//! there is none.

use std::collections::{BTreeMap, BTreeSet};

use eval::specification::SafetySpec;
use lang::diag::{Code, Diagnostic};
use lang::sort::Sort;
use lang::typed::{Expr, ExprKind, Fact, ImplicitAssumptionKind, Module};
use vcgen::alpha::Key;
use vcgen::expr::visit_reachable;

use super::{Scopes, larger_instances};
use crate::driver::Run;
use crate::model::facts::PROVER_FAULT;
use crate::model::larger_models::LargerModels;
use crate::resources::timed;
use crate::stop::Stop;
use crate::verdict::checks::{CheckKind, CheckResult, Failure, SideCheck};

/// Larger numbers of a module are not taken for bounds on a size, since no instance beyond them could be evaluated.
const MAX_LITERAL: i64 = 128;

/// The syntactic scope of a proved theorem, which witnesses must support.
pub(crate) struct Claim<'r> {
    pub(crate) theorem: &'r Fact,
    /// The index of that fact.
    pub(crate) fact: usize,
    /// The sizes and numbers for which no bound is known.
    pub(crate) constants: Vec<String>,
    /// The implicit assumptions about constants that its proof uses.
    pub(crate) assumptions: Vec<String>,
}

impl<'r> Claim<'r> {
    /// The constants of some claims, each once.
    pub(crate) fn constants_of(claims: impl IntoIterator<Item = &'r Self>) -> Vec<String> {
        let all: BTreeSet<&String> = claims.into_iter().flat_map(|claim| &claim.constants).collect();
        all.into_iter().cloned().collect()
    }

    /// The side check with the result for some constants, about the claims that have one of them.
    pub(crate) fn check_of(
        claims: impl IntoIterator<Item = &'r Self>,
        constants: &[String],
        result: CheckResult,
    ) -> SideCheck {
        let concerned =
            claims.into_iter().filter(|it| it.constants.iter().any(|name| constants.contains(name)));
        let check = SideCheck::new(CheckKind::LargerSizes, concerned.map(|it| it.fact), result);
        SideCheck { constants: constants.to_vec(), ..check }
    }
}

/// The proved theorems about one specification, or the lemmas.
#[derive(Default)]
struct TheoremGroup {
    specification: Option<SafetySpec>,
    facts: Vec<usize>,
}

/// Searches for the witnesses of the proved theorems of a run, and records the results with its verdicts.
pub(crate) fn check(run: &mut Run, stop: &Stop) {
    let groups = groups(run);
    let Some(scopes) = Scopes::of(run) else { return };

    let (mut checks, mut time) = (Vec::new(), run.front.times.search);
    for group in &groups {
        checks.extend(timed(&mut time, || check_group(run, &scopes, group, stop)));
    }

    run.front.times.search = time;
    if let (Some(proof), Some(decomposition)) = (&mut run.proof, &run.front.decomposition) {
        proof.verdicts.record(&decomposition.tree, checks);
    }
}

fn groups(run: &mut Run) -> Vec<TheoremGroup> {
    let (Some(proof), Some(decomposition)) = (&run.proof, &mut run.front.decomposition) else {
        return Vec::new();
    };

    let mut groups: BTreeMap<Option<Key>, TheoremGroup> = BTreeMap::new();
    for fact in proof.verdicts.proved_facts(&decomposition.tree) {
        let subjects = decomposition.subjects(fact);
        if subjects.is_empty() {
            groups.entry(None).or_default().facts.push(fact);
        }
        for subject in subjects {
            let group = groups.entry(Some(subject.key)).or_default();
            group.specification = Some(SafetySpec { init: subject.init, next: subject.next });
            group.facts.push(fact);
        }
    }
    groups.into_values().collect()
}

fn check_group(run: &Run, scopes: &Scopes<'_>, group: &TheoremGroup, stop: &Stop) -> Vec<SideCheck> {
    let proved = group.facts.iter().filter(|fact| scopes.proved.binary_search(fact).is_ok());
    let claims: Vec<Claim<'_>> =
        proved.map(|fact| claim(scopes, *fact)).filter(|it| !it.constants.is_empty()).collect();
    let Some(last) = claims.last() else { return Vec::new() };

    let (program, specification) = (&scopes.decomposition.program, group.specification.as_ref());
    let initial = specification.iter().flat_map(|it| &it.init);
    let literal = greatest_literal(&program.module, scopes.written.iter().chain(initial));

    // The properties of the configuration come last, and one search checks them all.
    let model = run.front.model.as_ref().filter(|model| model.is_original());
    match model.and_then(|model| LargerModels::new(model, specification.map(|_| last.theorem), stop)) {
        Some(larger) => larger.check(&claims, 2 * literal),
        None => larger_instances::check(&program.module_with_locals(), specification, &claims, literal, stop),
    }
}

fn claim<'r>(scopes: &Scopes<'r>, fact: usize) -> Claim<'r> {
    let module = &scopes.decomposition.program.module;
    let theorem = &module.facts[fact];

    let mut numbers = BTreeSet::new();
    visit_reachable(module, [&theorem.statement], |e| {
        if let (ExprKind::Constant(id), Sort::Int) = (&e.kind, &e.sort) {
            numbers.insert(&module.constants[*id].name);
        }
    });
    let scope = scopes.syntactic(&[fact]);
    let constants =
        scope.unbounded.into_iter().chain(scope.free.into_iter().filter(|it| numbers.contains(it)));

    let used = module.implicit_assumptions.iter();
    let used = used.filter(|it| it.about != ImplicitAssumptionKind::Variable && it.theorems.contains(&fact));
    Claim {
        theorem,
        fact,
        constants: constants.collect(),
        assumptions: used.map(|it| it.statement.clone()).collect(),
    }
}

/// The greatest number in some formulas, or the length of their longest list of values. A bound that they put on a
/// size is seldom more than twice as large.
fn greatest_literal<'m>(module: &'m Module, formulas: impl Iterator<Item = &'m Expr>) -> i64 {
    let mut literals = Vec::new();
    visit_reachable(module, formulas, |e| {
        if let ExprKind::Int(number) = e.kind {
            literals.extend(i64::try_from(number));
        } else if let ExprKind::SetEnum(items) = &e.kind {
            literals.extend(i64::try_from(items.len()));
        }
    });
    literals.into_iter().filter(|it| *it <= MAX_LITERAL).max().unwrap_or(0)
}

/// The failure for a theorem that a witness violates, which calls all proofs about its specification into question.
pub(crate) fn violated_although_proved(theorem: &Fact, constants: &str, evidence: String) -> Failure {
    let message = format!("`{}` has a proof, but is violated with {constants}", theorem.name);
    let error = Diagnostic::error(Code("false-fact"), message, theorem.span, "false");
    Failure::Rejected(theorem.name.clone(), Box::new(error.note(evidence).help(PROVER_FAULT)))
}
