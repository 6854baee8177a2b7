//! Cross-checks with cvc5: it confirms the whole proof of a spec and rejects a false goal.

use std::time::Duration;

use audit::recheck::recheck;
use audit::run::Run;
use budget::stop::Stop;
use engine::driver::prove;
use lang::typed::{Expr, ExprKind};
use problem::select::Selection;
use project::load::load_text;
use resources::Resources;
use solver::cvc5::Cvc5;
use sorted_prover::decomposed::{RECHECKS, decompose};
use sorted_prover::solving::Solving;
use studies::certify::{CrossCheck, CrossCheckOutcome, certify, find_cvc5, version};
use studies::stability::stability;
use tests::{fresh_z3, local_solving, read_file, root};

/// Timeout per query. On an idle machine a query takes milliseconds.
const TIMEOUT: Duration = Duration::from_secs(60);

fn with_run<T>(path: &str, only: &[String], work: impl FnOnce(&mut Run, &Solving<'_>) -> T) -> T {
    let loaded =
        load_text(path, read_file(&root().join(path)), &[root().join("specs")]).expect("readable files");
    let problem = decompose(problem::pose(path.as_ref(), loaded), RECHECKS);
    let stop = Stop::default();
    let solving = local_solving(&stop);
    let mut run = prove(problem, &Selection::new(only).expect("globs"), &solving).expect("no I/O errors");
    work(&mut run, &solving)
}

fn cvc5() -> Cvc5 {
    let cvc5 = Cvc5::new(find_cvc5(None), TIMEOUT);
    version(&cvc5).expect("cvc5 is installed");
    cvc5
}

#[test]
#[ignore = "ci: needs cvc5"]
fn cvc5_agrees_on_paxos() {
    let cvc5 = cvc5();
    let certified = with_run("specs/paxos.pax", &[], |run, solving| {
        recheck(run, solving).expect("no I/O errors");
        certify(run, &cvc5, solving).expect("cvc5 runs")
    });
    let others: Vec<&CrossCheck> =
        certified.iter().filter(|one| one.outcome != CrossCheckOutcome::Agreed).collect();
    assert!(others.is_empty(), "{others:?}");
    let n_obligations: usize = certified.iter().map(|one| one.n_obligations).sum();
    assert!(n_obligations > 150, "{n_obligations}");
}

#[test]
#[ignore = "ci: needs cvc5"]
fn cvc5_disagrees_on_a_false_goal() {
    let cvc5 = cvc5();
    let only = vec!["Invariance.step.Phase1a.AccInv.2".to_owned()];
    let certified = with_run("specs/paxos.pax", &only, |run, solving| {
        let decomposition = run.decomposition.as_mut().expect("no errors");
        for recheck in &mut decomposition.tree.rechecks {
            let goal = &recheck.whole.goal;
            recheck.whole.goal = Expr::new(ExprKind::Bool(false), goal.sort.clone(), goal.span);
            recheck.whole.hypotheses.clear();
            recheck.rest = None;
            recheck.cases.truncate(1);
        }
        recheck(run, solving).expect("no I/O errors");
        certify(run, &cvc5, solving).expect("cvc5 runs")
    });
    assert!(certified.iter().any(|one| one.outcome == CrossCheckOutcome::Disagreement), "{certified:?}");
}

#[test]
fn stability_trials_are_deterministic() {
    let only = vec!["Invariance.step.Phase1b.*".to_owned()];
    let [first, second] = [(); 2].map(|()| {
        with_run("specs/paxos.pax", &only, |run, solving| {
            stability(
                run,
                2,
                &Solving {
                    resources: Resources { backends: &|_: usize| fresh_z3(), ..solving.resources },
                    ..*solving
                },
            )
            .expect("finished")
        })
    });
    assert!(first.len() > 10);
    assert_eq!(first, second);
    assert!(first.iter().all(|one| one.n_trials == 4 && one.n_proved == 4), "{first:?}");
}
