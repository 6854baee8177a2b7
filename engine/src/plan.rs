//! Chooses the methods of a search and their settings, from the command, the kind of module and the options. No method asks
//! for those again.

use sorted_prover::solving::Techniques;
use std::time::Duration;

use cache::Cache;
use problem::assumptions::Strength;
use problem::conjuncts::saved_conjuncts;
use problem::select::Selection;
use problem::written::{has_complete_proofs, has_proofs};
use solver::discharge::Round::{Cheap, Full};
use sorted_prover::search::stored::StoredProof;
use sorted_prover::search::strategy::{Effort, Explanation, FirstPass, Strategy, Tactic};
use sorted_prover::solving::Solving;
use untyped_prover::induction;
use verdict::gate::Demand;

use crate::account::Charge;
use crate::driver::{Purpose, Request};
use crate::options::DEFAULT_SEARCH;
use crate::schedule::DEFINEDNESS;
use crate::search::Terms;

/// The plan of one search.
#[expect(clippy::struct_excessive_bools, reason = "each says whether a method runs")]
pub(crate) struct Plan {
    /// The settings of the sorted prover's methods.
    pub(crate) sorted: Strategy,
    /// Those of the kernel's search.
    pub(crate) untyped: induction::Settings,
    pub(crate) written_proofs: WrittenProofs,
    /// Whether the kernel searches for proofs.
    pub(crate) searches_untyped: bool,
    /// Whether it fills the tables of the author's conjuncts, and those that were kept.
    pub(crate) fills_tables: bool,
    /// Whether long violating traces are searched for.
    pub(crate) searches_deeply: bool,
    pub(crate) continues_model_check: bool,
    /// Whether the kernel is to confirm the sorted proofs.
    pub(crate) is_confirmed: bool,
    /// Whether the caller has given the proof, as a baseline does. Its obligations are then those that are wanted.
    pub(crate) has_recorded_proof: bool,
    /// The work of `infer`, if that is the command.
    pub(crate) inference_time: Option<Duration>,
    /// The work that is kept for the explanation of failures.
    pub(crate) explanation_work: Duration,
    /// How the search is charged. A user who selects obligations or sets their budget wants each to get all of it.
    pub(crate) charge: Charge,
    /// The same for the obligations that the author has written.
    pub(crate) written_charge: Charge,
}

/// When the written proofs are checked.
#[derive(Clone, Copy, PartialEq, Eq)]
pub(crate) enum WrittenProofs {
    First,
    /// For the goals that the first pass leaves open.
    Second,
    Never,
}

/// The work that a share of 100% stands for: `--search`, but at least its default.
pub(crate) fn unit(solving: &Solving<'_>) -> Duration {
    solving.learning.max(solving.search).unwrap_or_default().max(Duration::from_secs(DEFAULT_SEARCH.into()))
}

impl Plan {
    pub(crate) fn choose(request: &Request, terms: Terms<'_>, solving: &Solving<'_>) -> Self {
        let (problem, selection) = (request.problem(), terms.selection);
        let names: Vec<&str> =
            problem.theorems().map(|theorem| problem.facts()[theorem].name.as_str()).collect();
        let is_whole = selection.names_only(&names);
        let is_exact = !is_whole || solving.rlimit.is_some();
        let is_searched = !is_exact && solving.has(Techniques::DERIVATIONS);
        let sorted = strategy(request, terms, is_searched, solving);

        let inference_time =
            if let Purpose::Infer(options) = &request.purpose { Some(options.time) } else { None };
        let charge = if is_exact && inference_time.is_none() { Charge::Work } else { Charge::WorkAndTime };
        let is_written_work_charged = inference_time.is_some()
            || (!is_exact && (terms.is_all_charged || (problem.model.is_some() && request.stored.is_none())));
        Self {
            untyped: induction::Settings {
                adds_invariants: solving.has(Techniques::INFERENCE),
                samples_states: solving.learning.is_some(),
                announces_proofs: selection.is_everything(),
                conjuncts: [&sorted.saved_conjuncts[..], &sorted.judging.conjuncts].concat(),
                cache_entry: format!("untyped {}", problem.identity(!solving.has(Techniques::ASSUMPTIONS))),
            },
            written_proofs: time_of_written_proofs(request, &sorted, is_whole, solving),
            searches_untyped: sorted.may_prove_untyped && is_searched,
            fills_tables: sorted.may_prove_untyped && (is_searched || sorted.is_judged),
            searches_deeply: sorted.varies_derivations
                && solving.has(Techniques::INFERENCE)
                && solving.search.and(solving.learning).is_some(),
            // A selection asks about particular obligations, whatever the model does.
            continues_model_check: sorted.varies_derivations
                && !sorted.is_judged
                && solving.search.is_some()
                && selection.is_everything()
                && terms.goals.is_none(),
            is_confirmed: request.kernel != Demand::Waived,
            has_recorded_proof: request.stored.is_some(),
            inference_time,
            explanation_work: terms.account.total() / 20,
            charge,
            written_charge: if is_written_work_charged { charge } else { Charge::Nothing },
            sorted,
        }
    }

    /// A percentage of `--search`.
    pub(crate) fn share(&self, percent: u32) -> Duration {
        self.sorted.unit * percent / 100
    }

    /// Whether the author has given conjuncts, which are proved in one induction with the properties.
    pub(crate) fn judges_conjuncts(&self) -> bool {
        self.sorted.is_judged || !self.sorted.saved_conjuncts.is_empty()
    }
}

/// The settings of the sorted prover. A module `is_searched` if its whole theorems may get any derivations and budgets.
fn strategy(request: &Request, terms: Terms<'_>, is_searched: bool, solving: &Solving<'_>) -> Strategy {
    let (problem, extras) = (request.problem(), request.decomposed.extras);
    let is_sharded = terms.selection.is_sharded();
    let mut strategy = Strategy {
        first_pass: FirstPass::All,
        first_effort: Effort { round: Full, stops_at_failure: false },
        call_times: None,
        retries: allowed_retries(terms.selection, solving),
        explanation: terms.goals.is_none().then_some(Explanation::EachObligation),
        extras,
        unit: unit(solving),
        definedness_work: unit(solving) * DEFINEDNESS / 100,
        model_check_work: terms.account.total() / 4,
        strongest: match (
            solving.has(Techniques::ASSUMPTIONS) && !is_sharded,
            solving.has(Techniques::DERIVATIONS),
        ) {
            (false, _) => Strength::Basic,
            (true, false) => Strength::Relations,
            (true, true) => Strength::Conditions,
        },
        varies_derivations: solving.has(Techniques::DERIVATIONS) && !is_sharded,
        adds_invariants: solving.has(Techniques::INFERENCE),
        sampling: (solving.has(Techniques::INFERENCE) && solving.learning.is_some())
            .then(infer::Options::default),
        // `--recheck` and `certify` validate the sorted encoding.
        may_prove_untyped: solving.has(Techniques::KERNEL)
            && !solving.cache.is_some_and(Cache::is_enforced)
            && (extras.trails || !extras.rechecks),
        searches_liveness: solving.has(Techniques::DERIVATIONS),
        is_judged: request.purpose.judging().is_some(),
        judging: request.purpose.judging().cloned().unwrap_or_default(),
        saved_conjuncts: Vec::new(),
    };
    if is_searched && solving.has(Techniques::INFERENCE) && !strategy.is_judged {
        strategy.saved_conjuncts = saved_conjuncts(&problem.ast);
    }

    let is_bare_model = problem.model.is_some() && is_searched && !request.decomposed.has_hints();
    if strategy.is_judged || !strategy.saved_conjuncts.is_empty() || is_bare_model {
        expect_failures(&mut strategy);
    }
    // A proof that records no step has derived every theorem as it is written.
    if request.stored.as_ref().is_some_and(|it| it.is_empty() && !it.is_outdated) && !strategy.is_judged {
        strategy.first_pass = FirstPass::All;
    }
    match &request.purpose {
        Purpose::Prove => {}
        Purpose::Judge(_) => {
            strategy.retries.clear();
            strategy.explanation = None;
            strategy.searches_liveness = false;
        }
        Purpose::Infer(options) => {
            strategy.sampling = Some(*options);
            strategy.explanation = None;
        }
    }
    strategy
}

/// The properties of a TLC model, and those that have needed conjuncts, are seldom inductive. False obligations use up any
/// budget, so each derivation gets little effort at first.
fn expect_failures(strategy: &mut Strategy) {
    strategy.first_pass = FirstPass::WithProofs;
    strategy.first_effort = Effort::until_failure(Cheap);
    strategy.call_times = Some([2, 4, 10].map(Duration::from_secs));
    strategy.retries.retain(|tactic| *tactic != Tactic::WithoutLemmas);
    strategy.explanation = strategy.explanation.and(Some(Explanation::EachTheorem));
}

fn time_of_written_proofs(
    request: &Request,
    sorted: &Strategy,
    is_whole: bool,
    solving: &Solving<'_>,
) -> WrittenProofs {
    let problem = request.problem();
    // A baseline without written proofs has the obligations of the automatic ones.
    let is_complete =
        has_complete_proofs(problem) && request.stored.as_ref().is_none_or(StoredProof::has_written_proof);
    if !has_proofs(&problem.ast, &problem.library) {
        WrittenProofs::Never
    } else if solving.steps.is_required
        || (is_complete && is_whole && sorted.varies_derivations && sorted.may_prove_untyped)
    {
        WrittenProofs::First
    } else if sorted.varies_derivations {
        WrittenProofs::Second
    } else {
        WrittenProofs::Never
    }
}

fn allowed_retries(selection: &Selection, solving: &Solving<'_>) -> Vec<Tactic> {
    match solving.rlimit {
        _ if !solving.has(Techniques::RETRIES) || selection.is_sharded() => Vec::new(),
        // A budget that the user gave is not raised.
        Some(_) => vec![Tactic::BreadthFirst],
        None => vec![Tactic::WithoutLemmas, Tactic::BreadthFirst, Tactic::DoubleBudget],
    }
}
