//! The side check behind "for all sizes": each size needs a *witness*, a larger instance in which the assumptions
//! hold, the specification has a state, and a brief search finds no violation.
//!
//! A proof covers whatever constants satisfy the assumptions and have an initial state, and those may be few: no four
//! nodes satisfy "any two sets of two nodes intersect". Witnesses are evidence against such a bound, not a proof that
//! there is none.

use std::collections::{BTreeMap, BTreeSet};

use budget::stop::Stop;
use eval::specification::SafetySpec;
use instances::facts::PROVER_FAULT;
use lang::diag::{Code, Diagnostic};
use lang::sort::Sort;
use lang::typed::alpha::Key;
use lang::typed::{Expr, ExprKind, Fact, ImplicitAssumptionKind, Module};
use problem::statement_form::StatementForm;
use resources::usage::timed;
use vcgen::expr::visit_reachable;
use verdict::wording::listed;

use crate::run::Run;
use crate::scope::enlargement::configured::OfModel;
use crate::scope::enlargement::sorted::OfInstance;
use crate::scope::{Scopes, enlargement, initial_conditions};
use crate::statuses::checks::{CheckKind, CheckResult, Failure, SideCheck};

/// No instance beyond a larger number could be evaluated.
const MAX_LITERAL: i64 = 128;

/// Where a module may bound its sizes.
#[derive(Clone, Copy)]
pub(crate) struct PossibleBound {
    /// The greatest number in the assumptions and the initial predicate, up to [`MAX_LITERAL`].
    pub(crate) literal: i64,
    /// Whether the initial predicate has [conditions](initial_conditions). The syntactic analysis has accepted the
    /// assumptions, but only a witness beyond the bound tests those.
    pub(crate) needs_witness: bool,
}

impl PossibleBound {
    /// A size beyond it: a bound is seldom more than twice as large as the numbers that it is made of.
    pub(crate) fn beyond(self) -> i64 {
        2 * self.literal
    }
}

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
pub fn check(run: &mut Run, stop: &Stop) {
    let groups = groups(run);
    let Some(scopes) = Scopes::of(run) else { return };

    let mut checks = Vec::new();
    let mut time = run.problem.times.search;
    for group in &groups {
        checks.extend(timed(&mut time, || check_group(run, &scopes, group, stop)));
    }

    run.problem.times.search = time;
    if let (Some(proof), Some(decomposition)) = (&mut run.proof, &run.decomposition) {
        proof.verdicts.record(&decomposition.tree, checks);
    }
}

fn groups(run: &mut Run) -> Vec<TheoremGroup> {
    let (Some(proof), Some(decomposition)) = (&run.proof, &mut run.decomposition) else {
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
    let init = specification.map_or(&[][..], |it| &it.init);
    let conditions = initial_conditions::of(&program.module, init);
    let numbers = literals(&program.module, scopes.written.iter().chain(init));
    let bound = PossibleBound {
        literal: numbers.range(..=MAX_LITERAL).next_back().copied().unwrap_or(0),
        needs_witness: !conditions.is_empty(),
    };

    // The properties of the configuration come last, and one search checks them all.
    let model = run.problem.model.as_ref().filter(|model| model.is_original());
    // The model of a theorem has only its first premise.
    let form_of = |fact: usize| run.problem.statement_forms.get(&program.module.facts[fact].name);
    let model = model.filter(|_| !form_of(last.fact).is_some_and(StatementForm::has_several_premises));
    let of_model = model.and_then(|model| OfModel::new(model, specification.map(|_| last.theorem), stop));
    let mut checks = if let Some(mut neighbors) = of_model {
        enlargement::check(&mut neighbors, &claims, bound, stop)
    } else if let Some(mut neighbors) =
        OfInstance::new(&program.module_with_locals(), specification, bound.literal, stop)
    {
        enlargement::check(&mut neighbors, &claims, bound, stop)
    } else {
        let constants = Claim::constants_of(&claims);
        let reason = format!("no instance was found in which {} could be enlarged", listed(&constants));
        vec![Claim::check_of(&claims, &constants, CheckResult::NotRun(reason))]
    };

    if let Some(number) = literals(&program.module, &conditions).last().filter(|it| **it > MAX_LITERAL) {
        let reason = format!("the initial predicate cannot be tested at sizes beyond its number {number}");
        for check in checks.iter_mut().filter(|it| it.result == CheckResult::Passed) {
            check.result = CheckResult::NotRun(reason.clone());
        }
    }

    let has_untested_premise = |form: &StatementForm| {
        form.has_condition_outside_specification() || (form.has_actions() && specification.is_none())
    };
    for claim in claims.iter().filter(|claim| form_of(claim.fact).is_some_and(has_untested_premise)) {
        let reason = format!("`{}` has a premise that larger instances do not test", claim.theorem.name);
        checks.push(Claim::check_of([claim], &claim.constants, CheckResult::NotRun(reason)));
    }
    checks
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

/// The numbers in some formulas, and the lengths of their lists of values.
fn literals<'m>(module: &'m Module, formulas: impl IntoIterator<Item = &'m Expr>) -> BTreeSet<i64> {
    let mut literals = BTreeSet::new();
    visit_reachable(module, formulas, |e| {
        if let ExprKind::Int(number) = e.kind {
            literals.extend(i64::try_from(number));
        } else if let ExprKind::SetEnum(items) = &e.kind {
            literals.extend(i64::try_from(items.len()));
        }
    });
    literals
}

/// The failure for a theorem that a witness violates, which calls all proofs about its specification into question.
pub(crate) fn violated_although_proved(theorem: &Fact, constants: &str, evidence: String) -> Failure {
    let message = format!("`{}` has a proof, but is violated with {constants}", theorem.name);
    let error = Diagnostic::error(Code("false-fact"), message, theorem.span, "false");
    Failure::Rejected(theorem.name.clone(), Box::new(error.note(evidence).help(PROVER_FAULT)))
}
