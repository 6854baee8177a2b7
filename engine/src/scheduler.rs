//! The scheduler: proves a module by applying a table of strategies to one proof state, cheapest first.
//!
//! A strategy either works on the current obligations, or decomposes a variant of the module and proposes the
//! result to [`ProofState::accept`]. Every state is built by [`Prover::solve`] and judged by
//! [`crate::verdict`], so no strategy can make a verdict; it can only choose which obligations are tried.
//!
//! The invariants of a TLC model are seldom inductive, and false obligations use up any budget. So such a module
//! first gets a *quick sweep*, which postpones all but the cheap solver calls until the missing assumptions and
//! invariants have been sought.
//!
//! A *variant* is the module with added assumptions, invariants or proof steps. `Guidance` carries the
//! findings of earlier attempts into its decomposition.

mod alternatives;
mod assumptions;
mod candidate_filter;
mod helpers;
mod houdini;
mod independent;
mod later_invariants;
mod learning;
mod liveness;
mod retry;
mod solve;
mod without_lemmas;
mod written_proofs;

use std::collections::BTreeSet;
use std::sync::Arc;
use std::time::Duration;

use anyhow::Result;
use lang::source::SourceMap;
use lang::typed::{ImplicitAssumptionKind, Module};
use solver::discharge::{CallCache, Waste};
use vcgen::budget::Budget;
use vcgen::decompose::{Decomposition, Extras, Guidance, decompose_within, may_follow_steps};

use crate::attempt::Solving;
use crate::cache::memo::MemoKey;
use crate::driver::Front;
use crate::event::{Event, Phase};
use crate::evidence::search::{SearchEffort, has_failed};
use crate::model::assumptions::Strength;
use crate::resources::{StageTimes, timed};
use crate::saved::hash_sources;
use crate::select::Selection;
use crate::stop::Stop;
use crate::verdict::{TheoremStatus, Verdicts};
pub(crate) use solve::Results;

/// A named way to make progress on the theorems that are not proved.
struct Strategy {
    name: &'static str,
    apply: fn(&mut Prover<'_>, &mut ProofState) -> Result<()>,
}

const IMPLICIT_ASSUMPTIONS: Strategy =
    Strategy { name: "implicit assumptions", apply: assumptions::add_implicit };
const BREADTH_FIRST: Strategy = Strategy {
    name: "breadth-first SMT",
    apply: |prover, state| retry::retry(prover, state, retry::SHALLOW),
};
const WITHOUT_LEMMAS: Strategy = Strategy { name: "SMT without lemmas", apply: without_lemmas::retry };
const CLAUSE_LEARNING: Strategy = Strategy { name: "clause learning", apply: learning::strengthen };

/// The strategies of the quick sweep, in order.
const QUICK_SWEEP: [Strategy; 4] = [
    Strategy { name: "large instances", apply: |prover, state| prover.search_large_instances(state) },
    Strategy { apply: assumptions::add_implicit_unless_refuted, ..IMPLICIT_ASSUMPTIONS },
    CLAUSE_LEARNING,
    Strategy { name: "independent proofs", apply: independent::prove_blocked },
];

/// The strategies of the full sweep, in order. Each returns at once if it has nothing to work on.
const FULL_SWEEP: [Strategy; 15] = [
    Strategy { name: "postponed SMT", apply: retry::resume_postponed },
    WITHOUT_LEMMAS,
    Strategy { name: "written proofs", apply: written_proofs::follow },
    IMPLICIT_ASSUMPTIONS,
    WITHOUT_LEMMAS,
    Strategy { name: "short trace search", apply: |prover, state| prover.search(state, SearchEffort::Brief) },
    Strategy {
        name: "counterexample search",
        apply: |prover, state| prover.search(state, SearchEffort::Moderate),
    },
    Strategy { name: "helper lemmas", apply: retry::retry_helpers },
    BREADTH_FIRST,
    Strategy { name: "independent proofs", apply: independent::prove_with_new_budget },
    Strategy { name: "later invariants", apply: later_invariants::reuse },
    Strategy { name: "Houdini", apply: houdini::strengthen },
    CLAUSE_LEARNING,
    Strategy { name: "narrower family", apply: assumptions::narrow_family },
    Strategy { name: "clause learning with fixed numbers", apply: learning::strengthen_with_values },
];

/// The strategies after the full sweep.
const LAST_SWEEP: [Strategy; 4] = [
    Strategy { name: "liveness", apply: liveness::prove },
    BREADTH_FIRST,
    Strategy { name: "full search", apply: |prover, state| prover.search(state, SearchEffort::Full) },
    Strategy { name: "double-budget SMT", apply: |prover, state| retry::retry(prover, state, retry::DOUBLE) },
];

/// The share of the backstop, in percent, that the full sweep leaves to liveness theorems.
const LIVENESS_PERCENT: u32 = 40;
/// The processor time for proving the result of a search, however late that has ended.
const MIN_PROOF: Duration = Duration::from_secs(10);
/// With less time than this until the backstop, the larger counterexample searches are skipped.
const MIN_SEARCH: Duration = Duration::from_secs(3);

/// A variant of the module, its obligations, and their results.
pub(crate) struct ProofState {
    /// The module, with the assumptions and proof steps that strategies have added.
    pub(crate) module: Module,
    /// The strongest class of assumptions read off the configured model that later analyses should add.
    pub(crate) strength: Option<Strength>,
    /// The sources, if the module has definitions that are not in the user's.
    pub(crate) sources: Option<SourceMap>,
    pub(crate) decomposition: Decomposition,
    pub(crate) results: Results,
}

/// Which of two states that prove equally many theorems is kept.
#[derive(Clone, Copy, PartialEq, Eq)]
enum Tie {
    /// The current one, which is closer to the user's text.
    Current,
    /// The candidate, which states the problem more precisely.
    Candidate,
}

impl ProofState {
    /// The acceptance rule: a candidate is better if it proves more theorems, or the safety parts of more.
    fn prefers(&self, candidate: &Self, tie: Tie) -> bool {
        let score = |state: &Self| state.n_proved() + state.n_awaiting_liveness();
        score(candidate) + usize::from(tie == Tie::Candidate) > score(self)
    }

    /// The number of theorems of which everything but a liveness property is proved.
    fn n_awaiting_liveness(&self) -> usize {
        self.results.verdicts.theorems.iter().filter(|verdict| verdict.awaits_liveness()).count()
    }

    /// Whether everything but a liveness property is proved of the theorem with this fact index.
    fn awaits_liveness(&self, fact: usize) -> bool {
        let mut theorems = self.decomposition.tree.theorems.iter().zip(&self.results.verdicts.theorems);
        theorems.any(|(plan, verdict)| plan.fact == fact && verdict.awaits_liveness())
    }

    /// Replaces this state by a better candidate. Returns whether it did.
    fn accept(&mut self, candidate: Self, tie: Tie) -> bool {
        let is_accepted = self.prefers(&candidate, tie);
        tracing::debug!(n_proved = candidate.n_proved(), is_accepted, open = ?candidate.first_failure(), "candidate proof");
        if is_accepted {
            *self = candidate;
        }
        is_accepted
    }

    /// The id of the first obligation that a theorem needs and that is not proved.
    fn first_failure(&self) -> Option<&str> {
        let Verdicts { theorems, obligations, .. } = &self.results.verdicts;
        let mut needed = theorems.iter().flat_map(|verdict| &verdict.needed);
        let failed = needed.find(|idx| obligations.get(idx).is_some_and(has_failed))?;
        Some(&self.decomposition.tree.obligations[*failed].id)
    }

    /// The number of theorems that are proved as far as they are selected.
    fn n_proved(&self) -> usize {
        self.theorems(|status| matches!(status, TheoremStatus::Proved | TheoremStatus::Partial)).len()
    }

    /// Whether all selected theorems are proved.
    fn is_complete(&self) -> bool {
        self.n_proved() == self.theorems(|it| *it != TheoremStatus::NotSelected).len()
    }

    /// The theorems with a matching status, as indices of their facts.
    fn theorems(&self, is_wanted: fn(&TheoremStatus) -> bool) -> BTreeSet<usize> {
        let theorems = self.decomposition.tree.theorems.iter().zip(&self.results.verdicts.theorems);
        theorems.filter(|(_, verdict)| is_wanted(&verdict.status)).map(|(plan, _)| plan.fact).collect()
    }
}

/// Whether some theorem has an obligation that is not proved, or depends on such a theorem.
pub(crate) fn has_open_theorem(verdicts: &Verdicts) -> bool {
    verdicts.theorems.iter().any(|it| {
        matches!(
            it.status,
            TheoremStatus::NotProved(_) | TheoremStatus::Refuted(_) | TheoremStatus::Blocked { .. }
        )
    })
}

/// The inputs that all strategies share, and the time that they have used.
struct Prover<'a> {
    front: &'a Front,
    selection: &'a Selection,
    solving: &'a Solving<'a>,
    times: &'a mut StageTimes,
    /// The assumptions under which clause learning has run to its end, which it would do again in the same way.
    learned_under: Option<Strength>,
}

/// Proves the selected theorems of a module, starting from its first decomposition. An error means that a
/// query could not be written to a file.
pub(crate) fn prove(
    front: &Front,
    module: Module,
    decomposition: Decomposition,
    selection: &Selection,
    solving: &Solving<'_>,
    backstop: Option<Duration>,
    times: &mut StageTimes,
) -> Result<ProofState> {
    let calls = CallCache::default();
    let is_plain_model = is_plain_model(front, &decomposition, selection, solving);
    let mut waste =
        Waste::new(decomposition.tree.obligations.iter().filter(|it| it.closed.is_none()).count());
    if let Some(allowed) = backstop {
        waste = waste.with_backstop(allowed);
    }
    // A user who selects obligations or sets their budget wants each to get all of it.
    let limited = Some(&waste).filter(|_| selection.is_everything() && solving.rlimit.is_none());
    let full = &Solving {
        calls: solving.calls.or(Some(&calls)),
        waste: solving.waste.or(limited),
        postpones: false,
        ..*solving
    };
    let first = &Solving { postpones: is_plain_model, ..*full };
    let mut prover = Prover { front, selection, solving: first, times, learned_under: None };
    let mut state = prover.first_pass(module, decomposition)?;
    if solving.stops_at_failure {
        prover.sweep(&[IMPLICIT_ASSUMPTIONS], &mut state)?;
        return Ok(state);
    }
    let clock = limited.filter(|_| backstop.is_some());
    let reserved =
        backstop.filter(|_| liveness::is_wanted(&prover, &state)).map(|it| it * LIVENESS_PERCENT / 100);
    let mut sweep = |strategies: &[Strategy], solving: &Solving<'_>, reserved: Option<Duration>| {
        let mut run = |stop: &Stop| {
            prover.with_solving(&Solving { stop, ..*solving }, |prover| prover.sweep(strategies, &mut state))
        };
        let Some(waste) = clock else { return run(solving.stop) };
        solving
            .stop
            .with_limit(|| waste.is_overdue() || reserved.is_some() && waste.time_left() < reserved, run)
    };
    sweep(if is_plain_model { &QUICK_SWEEP } else { &[] }, first, None)?;
    sweep(&FULL_SWEEP, full, reserved)?;
    sweep(&LAST_SWEEP, full, None)?;
    if full.waste.is_some_and(Waste::is_out_of_time) && !state.is_complete() {
        let note = "the search for a proof ran out of time; a larger `--search` goes further";
        state.decomposition.tree.notes.push(note.to_owned());
    }
    Ok(state)
}

/// Whether the module is a TLC model that may be strengthened. An author who has written proofs has also written
/// the invariants.
fn is_plain_model(
    front: &Front,
    Decomposition { program, tree, .. }: &Decomposition,
    selection: &Selection,
    solving: &Solving<'_>,
) -> bool {
    front.model.is_some()
        && selection.is_everything()
        && solving.may_redecompose
        && solving.rlimit.is_none()
        && !tree.theorems.iter().any(|plan| may_follow_steps(program, &program.module.facts[plan.fact]))
}

impl Prover<'_> {
    /// Applies strategies in order, until all selected theorems are proved.
    fn sweep(&mut self, strategies: &[Strategy], state: &mut ProofState) -> Result<()> {
        for Strategy { name, apply } in strategies {
            if self.solving.stop.is_set() || (state.is_complete() && !liveness::is_wanted(self, state)) {
                break;
            }
            let waste = self.solving.waste.map(Waste::net);
            tracing::info!(n_proved = state.n_proved(), waste, "strategy: {name}");
            apply(self, state)?;
        }
        Ok(())
    }

    /// Runs a function with other solver settings.
    fn with_solving<T>(&mut self, solving: &Solving<'_>, run: impl FnOnce(&mut Prover<'_>) -> T) -> T {
        let Self { front, selection, learned_under, .. } = *self;
        let mut inner = Prover { front, selection, solving, times: self.times, learned_under };
        let result = run(&mut inner);
        self.learned_under = inner.learned_under;
        result
    }

    /// Runs a function with a new budget, so that the effort spent in vain does not cost the run a proof that a
    /// search has found.
    fn with_new_budget<T>(&mut self, run: impl FnOnce(&mut Prover<'_>) -> T) -> T {
        let mut waste = Waste::new(0);
        if let Some(left) = self.time_left() {
            waste = waste.with_backstop(left.max(MIN_PROOF));
        }
        let waste = self.solving.waste.map(|_| &waste);
        self.with_solving(&Solving { waste, postpones: false, ..*self.solving }, run)
    }

    /// The processor time until the run gives up, if that is limited.
    fn time_left(&self) -> Option<Duration> {
        self.solving.waste?.time_left()
    }

    /// Solves the obligations of the module as written, with the cache's memo (results by obligation name)
    /// for unchanged sources.
    fn first_pass(&mut self, module: Module, mut decomposition: Decomposition) -> Result<ProofState> {
        tracing::info!(n_obligations = decomposition.tree.obligations.len(), "strategy: SMT");
        // The memo does not record budgets, so it cannot serve obligations whose budget is reduced.
        let is_reduced = written_proofs::reduce_budgets(self, &mut decomposition, &BTreeSet::new());
        let cache = self.solving.cache.filter(|_| !is_reduced);
        let memo = cache.and_then(|cache| {
            // The same sources have other obligations under other assumptions or overrides.
            let assumed = decomposition.program.module.implicit_assumptions.iter();
            let assumed = assumed.filter(|it| it.about == ImplicitAssumptionKind::Value);
            let dropped = self.front.model.iter().flat_map(|model| &model.family().dropped);
            let conditions = assumed.map(|it| &it.statement).chain(dropped);
            cache.memo(&MemoKey {
                texts: &conditions.fold(hash_sources(&self.front.sources), |all, it| all + "\n" + it),
                module: &decomposition.program.module.name,
                rlimit: self.solving.rlimit,
                seed: self.solving.limits.seed,
                has_hints: cache.has_hints(),
            })
        });
        let results = self.solve(&module, &decomposition, Results::default(), memo.as_ref())?;
        if let Some((cache, memo)) = cache.zip(memo) {
            cache.store_memo(&memo);
        }
        let strength = self.front.model.as_ref().map(|model| model.strength);
        Ok(ProofState { module, strength, sources: None, decomposition, results })
    }

    /// Whether the run has spent too much in vain to try another variant of the module.
    fn is_exhausted(&self) -> bool {
        self.solving.waste.is_some_and(Waste::is_excessive)
    }

    /// Counts a search that led to no proof as this many wasted resource units.
    fn charge(&self, units: u64) {
        self.solving.waste.inspect(|waste| waste.charge(units));
    }

    /// Decomposes a variant of the module. Returns `None` if the run was canceled or is exhausted.
    fn decompose(&mut self, module: &Module, guidance: &Guidance) -> Option<Decomposition> {
        if self.is_exhausted() {
            return None;
        }
        decompose(module, self.front.extras, guidance, self.solving, self.times)
    }

    /// Solves the decomposition of a variant of the current module, continuing from `known`.
    fn candidate(
        &mut self,
        current: &ProofState,
        module: Module,
        mut decomposition: Decomposition,
        known: Results,
    ) -> Result<ProofState> {
        decomposition.tree.notes.clone_from(&current.decomposition.tree.notes);
        // The proofs of imported modules do not depend on the variant.
        let known = Results { imports: current.results.imports.clone(), ..known };
        let results = self.solve(&module, &decomposition, known, None)?;
        let (strength, sources) = (current.strength, current.sources.clone());
        let mut candidate = ProofState { module, strength, sources, decomposition, results };
        if current.results.searches.has_large_violation {
            self.search_large_instances(&mut candidate)?;
        }
        Ok(candidate)
    }

    /// Decomposes and solves a variant of the current module, unless [`Self::decompose`] declines.
    fn prove_variant(
        &mut self,
        current: &ProofState,
        module: Module,
        guidance: &Guidance,
    ) -> Result<Option<ProofState>> {
        let Some(decomposition) = self.decompose(&module, guidance) else { return Ok(None) };
        self.candidate(current, module, decomposition, Results::default()).map(Some)
    }

    /// Searches for violations that need a larger model than the configured one.
    #[expect(clippy::unnecessary_wraps, reason = "has the signature of a strategy")]
    fn search_large_instances(&mut self, state: &mut ProofState) -> Result<()> {
        let ProofState { module, decomposition, results, .. } = state;
        if let Some(refuter) = self.refuter(module, decomposition) {
            timed(&mut self.times.search, || {
                refuter.refute_on_large_instances(&mut results.searches, &results.verdicts);
            });
            results.judge(decomposition, &self.selection.for_tree(&decomposition.tree));
        }
        Ok(())
    }

    /// Searches for counterexamples to the obligations that are not proved, and for traces that reach them.
    #[expect(clippy::unnecessary_wraps, reason = "has the signature of a strategy")]
    fn search(&mut self, state: &mut ProofState, effort: SearchEffort) -> Result<()> {
        let ProofState { module, decomposition, results, .. } = state;
        let Some(mut refuter) = self.refuter(module, decomposition) else { return Ok(()) };
        // The brief search always runs, because its counterexamples explain the failure.
        if let Some(left) = self.time_left().filter(|_| effort > SearchEffort::Brief) {
            if left < MIN_SEARCH {
                return Ok(());
            }
            refuter.limits.time = refuter.limits.time.min(left / 3);
        }
        (self.solving.on_event)(Event::Phase(Phase::Search));
        timed(&mut self.times.search, || {
            refuter.refute_theorems(&mut results.searches, &results.verdicts, effort);
        });
        results.judge(decomposition, &self.selection.for_tree(&decomposition.tree));
        Ok(())
    }
}

/// Decomposes a module. Returns `None` if the run was canceled, because a partial decomposition would be
/// judged as if it were complete.
pub(crate) fn decompose(
    module: &Module,
    extras: Extras,
    guidance: &Guidance,
    solving: &Solving<'_>,
    times: &mut StageTimes,
) -> Option<Decomposition> {
    let budget = Budget::new(Arc::clone(solving.stop.flag()));
    let decomposed = timed(&mut times.decompose, || decompose_within(module, budget, extras, guidance).value);
    (!solving.stop.is_set()).then_some(decomposed)
}
