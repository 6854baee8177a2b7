//! Searches for counterexamples to the obligations that are not proved, with growing effort.
//!
//! Soundness: the search is not trusted. Each candidate is replayed on the typed module against the theorem's
//! own statement, and only a confirmed one refutes an obligation.
//!
//! A *goal* (`claim` in the code) is a formula before it was split into obligations. A *suspect* is an
//! obligation that the solver has not proved so far.

use std::collections::{BTreeMap, BTreeSet};
use std::sync::Arc;
use std::sync::atomic::AtomicBool;
use std::time::Duration;

use eval::evaluate::{Bounds, Evaluator, Moment};
use eval::replay::{Counterexample, FormulaRole, Replay, Subject, replay};
use eval::specification;
use lang::typed::{Expr, FactKind, Module};
use problem::Problem;
use refute::{CounterexampleQuery, SearchBudget, SearchOutcome, refute};
use vcgen::decompose::Decomposition;
use vcgen::obligation::{
    self, Alternative, Effort, Obligation, ObligationIdx, ObligationKind, ProofTree, TheoremPlan,
};

use crate::evidence::{
    CounterexampleSearch, EarlyCounterexample, Evidence, Reachability, Refutation, SearchFinding,
    UnevaluatedPart, ViolatingTrace, reachability,
};

/// The maximum number of goals that are searched for one report.
const MAX_GOALS: usize = 24;
/// Between solver rounds (passes with growing budgets), the searches of one effort end after this many have
/// found nothing: hard obligations are usually true. They run [`SUSPECTS_AT_ONCE`] at a time, whatever the
/// number of threads.
const MAX_FRUITLESS: usize = 4;
const SUSPECTS_AT_ONCE: usize = 2;

/// The budget of a search.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord)]
pub enum SearchEffort {
    /// Small instances and few SAT conflicts: comparable to a cheap solver call.
    Brief,
    /// Comparable to a solver call of a million resource units.
    Moderate,
    /// All instance sizes, within the time limit of `--search`.
    Full,
}

impl SearchEffort {
    /// The number of goals that get this effort, unless the user has selected them.
    fn max_goals(self) -> usize {
        match self {
            Self::Brief => MAX_GOALS,
            Self::Moderate => 8,
            Self::Full => 2,
        }
    }

    /// The budget in instance sizes, conflicts and work.
    fn budget(self, limits: SearchLimits<'_>) -> SearchBudget<'_> {
        let full = SearchBudget::new(limits.time, limits.stop);
        let (n_sizes, conflicts, share) = match self {
            Self::Brief => (4, 3_000, 20),
            Self::Moderate => (5, 12_000, 8),
            Self::Full => return full,
        };
        SearchBudget { sizes: full.sizes[..n_sizes].to_vec(), conflicts, time: limits.time / share, ..full }
    }
}

/// The limits that the user set.
#[derive(Clone, Copy, Debug)]
pub struct SearchLimits<'a> {
    /// The time limit of a full search for one goal.
    pub time: Duration,
    /// The number of threads.
    pub n_workers: usize,
    /// Set when the run is canceled.
    pub stop: &'a AtomicBool,
}

/// A goal before it was split into obligations, with the theorem that it belongs to.
pub(super) struct Target<'a> {
    pub(super) fact: usize,
    pub(super) subject: Subject,
    pub(super) claim: &'a Arc<obligation::OriginalFormula>,
    obligations: Vec<ObligationIdx>,
}

/// The last search for one goal.
pub(super) struct Entry {
    effort: SearchEffort,
    pub(super) search: CounterexampleSearch,
    /// The formulas of the theorem that the counterexample falsifies.
    pub(super) falsified: Vec<Expr>,
    /// The number of states that have been searched for a violating trace.
    pub(super) n_states_traced: usize,
    /// Whether the counterexample refuted its theorem when it was last announced, if it was.
    announced: Option<bool>,
}

/// The searches so far for the obligations of one decomposition.
#[derive(Default)]
pub struct Searches {
    /// By the address of the goal, which all its obligations share.
    by_goal: BTreeMap<usize, Entry>,
    n_fruitless: BTreeMap<SearchEffort, usize>,
    /// The obligations that were dropped because of some counterexample, and that need no search of their
    /// own.
    pub skipped: BTreeSet<ObligationIdx>,
    /// The searches for counterexamples to goals that are no part of a theorem's statement, by address.
    conjectures: BTreeMap<usize, (SearchEffort, SearchOutcome)>,
}

fn found_by(outcome: &SearchOutcome) -> Option<Counterexample> {
    if let SearchOutcome::Found { counterexample, .. } = outcome {
        Some((**counterexample).clone())
    } else {
        None
    }
}

fn address(claim: &Arc<obligation::OriginalFormula>) -> usize {
    Arc::as_ptr(claim).addr()
}

impl Searches {
    /// Whether the goal of an obligation has a confirmed counterexample.
    pub fn is_refuted(&self, obligation: &Obligation) -> bool {
        obligation.original.as_ref().is_some_and(|claim| self.refutation(claim).is_some())
    }

    /// Whether nothing has been searched for.
    pub(crate) fn is_empty(&self) -> bool {
        self.by_goal.is_empty()
    }

    /// Lets the searches between solver rounds start afresh.
    pub(crate) fn forget_fruitless(&mut self) {
        self.n_fruitless.clear();
    }

    pub(crate) fn refutation(&self, claim: &Arc<obligation::OriginalFormula>) -> Option<&Refutation> {
        match &self.by_goal.get(&address(claim))?.search.finding {
            SearchFinding::Refuted(refutation) => Some(refutation),
            SearchFinding::Possible { .. } | SearchFinding::NotFound => None,
        }
    }

    pub(super) fn entry(&mut self, target: &Target<'_>) -> Option<&mut Entry> {
        self.by_goal.get_mut(&address(target.claim))
    }

    /// Records a counterexample that another search has found for a goal.
    pub(super) fn record(&mut self, target: &Target<'_>, refutation: Refutation) {
        let finding = SearchFinding::Refuted(Box::new(refutation));
        let search = CounterexampleSearch { finding, largest_size: None, is_complete: true };
        let entry = Entry {
            effort: SearchEffort::Brief,
            search,
            falsified: Vec::new(),
            n_states_traced: 0,
            announced: None,
        };
        self.by_goal.insert(address(target.claim), entry);
    }

    /// Whether a search with this effort could reveal more about a goal.
    fn is_due(&self, target: &Target<'_>, effort: SearchEffort) -> bool {
        self.refutation(target.claim).is_none()
            && self.by_goal.get(&address(target.claim)).is_none_or(|entry| entry.effort < effort)
    }

    /// The search results for some obligations that have failed.
    pub fn evidence(&self, decomposition: &Decomposition, failed: &BTreeSet<ObligationIdx>) -> Evidence {
        let mut evidence = Evidence::new();
        if self.by_goal.is_empty() && self.conjectures.is_empty() {
            return evidence;
        }
        let is_failed = |idx| failed.contains(&idx);
        for target in targets(&decomposition.tree, &decomposition.tree.theorems, is_failed) {
            let Some(entry) = self.by_goal.get(&address(target.claim)) else { continue };
            let mut search = entry.search.clone();
            // The counterexample may violate an assumption that was ignored, and then says nothing about the
            // theorem.
            if let SearchFinding::Refuted(refutation) = &mut search.finding {
                refutation.refutes_theorem &= decomposition.program.module.left_out.is_empty();
            }
            evidence.extend(target.obligations.iter().map(|idx| (*idx, search.clone())));
        }

        let all = &decomposition.tree.obligations;
        for idx in failed.iter().copied().filter(|idx| all[*idx].undefined.is_some()) {
            let found =
                all[idx].conjecture.as_ref().and_then(|it| found_by(&self.conjectures.get(&address(it))?.1));
            let Some(counterexample) = found else { continue };
            let refutation = Refutation { counterexample, reach: None, refutes_theorem: false };
            let finding = SearchFinding::Refuted(Box::new(refutation));
            evidence.insert(idx, CounterexampleSearch { finding, largest_size: None, is_complete: true });
        }
        evidence
    }
}

/// The counterexample search for one decomposition.
pub struct Refuter<'a> {
    /// The module that was decomposed, with the implicit assumptions that counterexamples must satisfy.
    pub module: &'a Module,
    /// Its obligations.
    pub decomposition: &'a Decomposition,
    /// The derivations that are searched.
    pub plans: Vec<&'a TheoremPlan>,
    /// The user's limits.
    pub limits: SearchLimits<'a>,
    /// Whether every goal gets the full effort, even if its theorem already has a counterexample.
    pub is_exhaustive: bool,
    /// The sources, for `on_counterexample`.
    pub problem: &'a Problem,
    /// Receives each new counterexample.
    pub on_counterexample: &'a (dyn Fn(EarlyCounterexample<'_>) + Sync),
}

impl Refuter<'_> {
    /// Searches for counterexamples to obligations that are still being solved.
    pub fn refute_suspects(&self, searches: &mut Searches, suspects: &[ObligationIdx], effort: SearchEffort) {
        let mut targets = self.targets(|idx| suspects.contains(&idx));
        targets.retain(|target| searches.is_due(target, effort));
        for batch in targets.chunks(SUSPECTS_AT_ONCE) {
            if searches.n_fruitless.get(&effort).is_some_and(|n| *n >= MAX_FRUITLESS) {
                return;
            }
            let mut batch: Vec<&Target<'_>> = batch.iter().collect();
            self.search_all(searches, &batch, effort);
            let n_fruitless = batch.extract_if(.., |it| searches.refutation(it.claim).is_none()).count();
            *searches.n_fruitless.entry(effort).or_default() += n_fruitless;
            batch.retain(|it| self.is_decisive(it));
            reachability::find_traces(self, searches, &batch, SearchEffort::Brief);
        }
    }

    fn targets(&self, is_wanted: impl Fn(ObligationIdx) -> bool) -> Vec<Target<'_>> {
        targets(&self.decomposition.tree, self.plans.iter().copied(), is_wanted)
    }

    /// Refutes the goals that the end of a trace falsifies.
    pub(crate) fn record_violation(&self, searches: &mut Searches, violation: &ViolatingTrace) {
        let targets = self.targets(|_| true);
        let targets: Vec<&Target<'_>> = targets.iter().collect();
        reachability::record_violation(self, searches, &targets, violation);
        self.announce(searches, &targets);
    }

    /// A state or a step that satisfies the hypotheses of an obligation's goal, and falsifies it. It is replayed
    /// against the goal alone, which need not be part of a theorem.
    pub(crate) fn counterexample(
        &self,
        searches: &mut Searches,
        idx: ObligationIdx,
        effort: SearchEffort,
    ) -> Option<Counterexample> {
        let obligation = &self.decomposition.tree.obligations[idx];
        let claim = obligation.original.as_ref().or(obligation.conjecture.as_ref())?;
        if let Some(refutation) = searches.refutation(claim) {
            return Some(refutation.counterexample.clone());
        }

        let is_due = |(last, outcome): &(SearchEffort, _)| *last < effort && found_by(outcome).is_none();
        if searches.conjectures.get(&address(claim)).is_none_or(is_due) {
            let module = self.decomposed_module();
            let query = self.query(&module, claim);
            let outcome = refute(&query, &effort.budget(self.limits), &mut |it| refute::replay(&query, it));
            searches.conjectures.insert(address(claim), (effort, outcome));
        }
        found_by(&searches.conjectures[&address(claim)].1)
    }

    /// Searches again for each counterexample that starts in a state which may violate one of the `saved`
    /// conjuncts, or violates a `proved` invariant, now with those as hypotheses. One that is reachable stays.
    pub(crate) fn replace_excluded(&self, searches: &mut Searches, saved: &[Expr], proved: &[Expr]) {
        if searches.by_goal.is_empty() && searches.conjectures.is_empty() {
            return;
        }
        let module = self.decomposed_module();
        let is_excluded = |found: &Counterexample| {
            let evaluator = Evaluator::new(&module, &found.instance, Bounds::Bounded);
            let before = Moment { now: found.before.as_ref(), next: None };
            saved.iter().any(|conjunct| evaluator.formula(conjunct, before) != Ok(true))
                || proved.iter().any(|invariant| evaluator.formula(invariant, before) == Ok(false))
        };
        let narrowed = |claim: &obligation::OriginalFormula| {
            let mut query = self.query(&module, claim);
            query.before.extend(saved.iter().chain(proved).cloned());
            query
        };

        for target in self.targets(|_| true).iter().filter(|it| it.subject != Subject::Initiation) {
            let is_misleading = |it: &Refutation| {
                let is_reached =
                    matches!(it.reach, Some(Reachability::Reached { .. } | Reachability::Violated(_)));
                !it.refutes_theorem && !is_reached && is_excluded(&it.counterexample)
            };
            if searches.refutation(target.claim).is_some_and(is_misleading) {
                let entry = search_one(
                    self.module,
                    &narrowed(target.claim),
                    target,
                    SearchEffort::Brief,
                    self.limits,
                );
                searches.by_goal.insert(address(target.claim), entry);
            }
        }

        let obligations =
            self.plans.iter().flat_map(|plan| &plan.alternatives).flat_map(Alternative::all_obligations);
        for obligation in obligations.map(|idx| &self.decomposition.tree.obligations[idx]) {
            let Some(claim) =
                obligation.conjecture.as_ref().filter(|_| obligation.kind != ObligationKind::Initiation)
            else {
                continue;
            };
            if let Some((_, outcome)) = searches.conjectures.get_mut(&address(claim))
                && found_by(outcome).is_some_and(|found| is_excluded(&found))
            {
                let query = narrowed(claim);
                *outcome = refute(&query, &SearchEffort::Brief.budget(self.limits), &mut |it| {
                    refute::replay(&query, it)
                });
            }
        }
    }

    /// A smallest step that falsifies `goal` from a state that satisfies the formulas `before`.
    pub(crate) fn smallest_step(&self, before: Vec<Expr>, step: Expr, goal: &Expr) -> Option<Counterexample> {
        let module = self.decomposed_module();
        let goal = vcgen::expr::prime(&self.decomposition.program, goal);
        let query = CounterexampleQuery {
            module: &module,
            assumptions: self.assumptions(),
            before,
            step: Some(step),
            goal,
        };
        found_by(&refute(&query, &SearchEffort::Brief.budget(self.limits), &mut |it| {
            refute::replay(&query, it)
        }))
    }

    fn assumptions(&self) -> Vec<Expr> {
        let assumed = self.module.facts.iter().filter(|fact| fact.kind != FactKind::Theorem);
        assumed.map(|fact| fact.statement.clone()).collect()
    }

    fn query<'m>(&self, module: &'m Module, claim: &obligation::OriginalFormula) -> CounterexampleQuery<'m> {
        let program = &self.decomposition.program;
        CounterexampleQuery {
            module,
            assumptions: self.assumptions(),
            before: claim.before.to_vec(),
            step: claim.branch.as_ref().map(|branch| branch.formula(program)),
            goal: claim.formula(program),
        }
    }

    /// Whether a goal belongs to the last proof that is tried for its theorem.
    fn is_decisive(&self, target: &Target<'_>) -> bool {
        self.decomposition.tree.obligations[target.obligations[0]].effort == Effort::Decisive
    }

    /// Passes on the counterexamples to these goals that are new, or that newly refute their theorem.
    pub(super) fn announce(&self, searches: &mut Searches, targets: &[&Target<'_>]) {
        let Self { problem, module, decomposition, .. } = *self;
        for target in targets.iter().filter(|it| self.is_decisive(it)) {
            let Some(entry) = searches.entry(target) else { continue };
            if let SearchFinding::Refuted(refutation) = &entry.search.finding
                && entry.announced.replace(refutation.refutes_theorem) != Some(refutation.refutes_theorem)
            {
                let (fact, obligation) = (target.fact, target.obligations[0]);
                let found =
                    EarlyCounterexample { problem, module, decomposition, fact, obligation, refutation };
                (self.on_counterexample)(found);
            }
        }
    }

    /// Searches for counterexamples to the unproved obligations of the theorems, and for traces that violate
    /// these.
    pub fn refute_theorems(
        &self,
        searches: &mut Searches,
        failed: &BTreeSet<ObligationIdx>,
        effort: SearchEffort,
    ) {
        let mut targets = self.targets(|idx| failed.contains(&idx));
        let is_refuted = |searches: &Searches, it: &Target<'_>| searches.refutation(it.claim).is_some();
        targets.retain(|it| {
            is_refuted(searches, it) || it.obligations.iter().any(|idx| !searches.skipped.contains(idx))
        });
        targets.truncate(MAX_GOALS);
        let explained: BTreeSet<usize> = targets
            .iter()
            .filter(|it| !self.is_exhaustive && is_refuted(searches, it))
            .map(|it| it.fact)
            .collect();
        let mut due: Vec<&Target<'_>> = targets.iter().filter(|it| searches.is_due(it, effort)).collect();
        due.retain(|it| effort == SearchEffort::Brief || !explained.contains(&it.fact));
        if !self.is_exhaustive {
            due.truncate(effort.max_goals());
        }
        self.search_all(searches, &due, effort);
        reachability::find_traces(self, searches, &targets.iter().collect::<Vec<_>>(), effort);
    }

    /// The module that the goals are expressed in, which includes the variables that decomposition
    /// introduced.
    pub(super) fn decomposed_module(&self) -> Module {
        let mut module = self.decomposition.program.module_with_locals();
        for (fact, typed) in module.facts.iter_mut().zip(&self.module.facts) {
            if vcgen::expr::is_bool(&typed.statement, true) {
                fact.statement = typed.statement.clone();
            }
        }
        module
    }

    /// Searches for a counterexample to each goal, in parallel.
    fn search_all(&self, searches: &mut Searches, targets: &[&Target<'_>], effort: SearchEffort) {
        if targets.is_empty() {
            return;
        }
        let module = self.decomposed_module();
        let queries: Vec<CounterexampleQuery<'_>> =
            targets.iter().map(|it| self.query(&module, it.claim)).collect();
        let (typed, limits) = (self.module, self.limits);
        let entries =
            budget::threads::map(limits.n_workers, queries.iter().zip(targets), |_, (query, target)| {
                budget::measure(|| search_one(typed, query, target, effort, limits))
            });
        for (target, (entry, work)) in targets.iter().zip(entries) {
            budget::charge(work);
            searches.by_goal.insert(address(target.claim), entry);
        }

        for target in targets {
            let obligation = &self.decomposition.tree.obligations[target.obligations[0]].id;
            let is_refuted = searches.refutation(target.claim).is_some();
            tracing::debug!(obligation, ?effort, is_refuted, "counterexample search");
        }
    }
}

/// The goals of the obligations of some derivations that pass a test, in the order of the tree.
fn targets<'a>(
    tree: &'a ProofTree,
    plans: impl IntoIterator<Item = &'a TheoremPlan>,
    is_wanted: impl Fn(ObligationIdx) -> bool,
) -> Vec<Target<'a>> {
    let mut targets: Vec<Target<'_>> = Vec::new();
    let mut positions: BTreeMap<usize, usize> = BTreeMap::new();
    for plan in plans {
        let all = plan.alternatives.iter().flat_map(Alternative::all_obligations);
        for obligation_idx in all.filter(|idx| is_wanted(*idx)).collect::<BTreeSet<_>>() {
            let obligation = &tree.obligations[obligation_idx];
            let Some(claim) = &obligation.original else { continue };
            let subject = match obligation.kind {
                ObligationKind::Initiation => Subject::Initiation,
                ObligationKind::Consecution { .. } => Subject::Consecution,
                ObligationKind::Simulation { .. } => Subject::Simulation,
                ObligationKind::Implication | ObligationKind::Induction => Subject::Implication,
                ObligationKind::Continuity { .. }
                | ObligationKind::Termination { .. }
                | ObligationKind::Postcondition { .. }
                | ObligationKind::Vacuity => continue,
            };
            let position = *positions.entry(address(claim)).or_insert_with(|| {
                targets.push(Target { fact: plan.fact, subject, claim, obligations: Vec::new() });
                targets.len() - 1
            });
            targets[position].obligations.push(obligation_idx);
        }
    }
    targets
}

/// Searches for a counterexample to one goal.
fn search_one(
    typed: &Module,
    query: &CounterexampleQuery<'_>,
    target: &Target<'_>,
    effort: SearchEffort,
    limits: SearchLimits<'_>,
) -> Entry {
    let replayed = |candidate: &Counterexample| replay(typed, target.fact, target.subject, candidate);
    let mut possible = None;
    let mut is_confirmed = |candidate: &Counterexample| match replayed(candidate) {
        Replay::Confirmed { .. } => true,
        Replay::Rejected { .. } => false,
        Replay::Undecided { stuck } => {
            possible.get_or_insert_with(|| (candidate.clone(), stuck));
            false
        }
    };
    let entry = |search, falsified| Entry { effort, search, falsified, n_states_traced: 0, announced: None };
    let outcome = refute(query, &effort.budget(limits), &mut is_confirmed);
    if let SearchOutcome::GaveUp { why, .. } = &outcome {
        tracing::debug!("{why}");
    }
    let (tried, is_complete) = match outcome {
        SearchOutcome::Found { counterexample, .. } => {
            if let Replay::Confirmed { falsified } = replayed(&counterexample) {
                // A counterexample to induction refutes its theorem only if it is reachable.
                let is_of_theorem = target.subject == Subject::Initiation || !is_temporal(typed, target.fact);
                let refutation = Refutation {
                    counterexample: *counterexample,
                    reach: None,
                    refutes_theorem: is_of_theorem,
                };
                let found = SearchFinding::Refuted(Box::new(refutation));
                return entry(
                    CounterexampleSearch { finding: found, largest_size: None, is_complete: true },
                    falsified,
                );
            }
            (None, true)
        }
        SearchOutcome::NotFound { mut tried } => (tried.pop(), effort == SearchEffort::Full),
        SearchOutcome::GaveUp { mut tried, .. } => (tried.pop(), false),
    };
    let found = possible.map_or(SearchFinding::NotFound, |(counterexample, stuck)| {
        let open = stuck.into_iter().map(|(part, stuck)| UnevaluatedPart {
            part: part_text(part),
            reason: stuck.reason.to_string(),
            span: stuck.span,
        });
        SearchFinding::Possible { counterexample: Box::new(counterexample), open: open.collect() }
    });
    entry(CounterexampleSearch { finding: found, largest_size: tried, is_complete }, Vec::new())
}

/// Whether a theorem is about the behaviors of a specification.
fn is_temporal(typed: &Module, fact: usize) -> bool {
    let theorem = &typed.facts[fact];
    specification::invariance_claim(typed, theorem).is_some()
        || specification::refinement(typed, theorem).is_some()
}

fn part_text(part: FormulaRole) -> &'static str {
    match part {
        FormulaRole::Assumption => "an assumption",
        FormulaRole::Before => "a hypothesis about the state before the step",
        FormulaRole::Step => "the step",
        FormulaRole::Claim => "the goal",
    }
}
