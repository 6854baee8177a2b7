//! Chooses the settings of the two provers, from the command, the kind of module and the options.

use std::time::Duration;

use cache::Cache;
use problem::Problem;
use problem::assumptions::Strength;
use problem::conjuncts::saved_conjuncts;
use problem::select::Selection;
use solver::discharge::Round::{Cheap, Full};
use sorted_prover::search::strategy::{Effort, Explanation, FirstPass, Strategy, Tactic};
use sorted_prover::solving::{Solving, Techniques};
use untyped_prover::induction;

use crate::driver::{Purpose, Request};
use crate::schedule::{DEFINEDNESS, unit};
use crate::search::Terms;

/// The settings of the kernel's search, beside those of the `sorted` prover.
pub(crate) fn untyped(
    problem: &Problem,
    sorted: &Strategy,
    selection: &Selection,
    solving: &Solving<'_>,
) -> induction::Settings {
    induction::Settings {
        adds_invariants: solving.has(Techniques::INFERENCE),
        samples_states: solving.learning.is_some(),
        announces_proofs: selection.is_everything(),
        conjuncts: [&sorted.saved_conjuncts[..], &sorted.judging.conjuncts].concat(),
        cache_entry: format!("untyped {}", problem.identity(!solving.has(Techniques::ASSUMPTIONS))),
    }
}

/// The settings of the sorted prover.
pub(crate) fn sorted(request: &Request, terms: Terms<'_>, solving: &Solving<'_>) -> Strategy {
    let problem = request.problem();
    let extras = request.decomposed.extras;
    let is_judged = request.purpose.judging().is_some();
    let is_searched = terms.is_searched(problem, solving);
    let is_sharded = terms.selection.is_sharded();
    let varies_derivations = solving.has(Techniques::DERIVATIONS) && !is_sharded;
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
        varies_derivations,
        adds_invariants: solving.has(Techniques::INFERENCE),
        sampling: (solving.has(Techniques::INFERENCE) && solving.learning.is_some())
            .then(infer::Options::default),
        // `--recheck` and `certify` validate the sorted encoding.
        may_prove_untyped: solving.has(Techniques::KERNEL)
            && !solving.cache.is_some_and(Cache::is_enforced)
            && (extras.trails || !extras.rechecks),
        searches_liveness: solving.has(Techniques::DERIVATIONS),
        proves_by_model_check: varies_derivations && !is_judged,
        gives_answers: is_judged,
        judging: request.purpose.judging().cloned().unwrap_or_default(),
        saved_conjuncts: Vec::new(),
    };
    if is_searched && solving.has(Techniques::INFERENCE) && !is_judged {
        strategy.saved_conjuncts = saved_conjuncts(&problem.ast);
    }

    let is_bare_model = problem.model.is_some() && is_searched && !request.decomposed.has_hints();
    if is_judged || !strategy.saved_conjuncts.is_empty() || is_bare_model {
        expect_failures(&mut strategy);
    }
    // A proof that records no step has derived every theorem as it is written.
    if request.stored.as_ref().is_some_and(|it| it.is_empty() && !it.is_outdated) && !is_judged {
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

fn allowed_retries(selection: &Selection, solving: &Solving<'_>) -> Vec<Tactic> {
    match solving.rlimit {
        _ if !solving.has(Techniques::RETRIES) || selection.is_sharded() => Vec::new(),
        // A budget that the user gave is not raised.
        Some(_) => vec![Tactic::BreadthFirst],
        None => vec![Tactic::WithoutLemmas, Tactic::BreadthFirst, Tactic::DoubleBudget],
    }
}
