//! `paxprove doctor`: a self-test of paxprove, Z3 and the solver worker processes.

use std::fmt::Write as _;
use std::time::Duration;

use anyhow::Result;
use audit::run::search_status;
use budget::stop::Stop;
use engine::identity;
use engine::options::Options;
use engine::session::Session;
use problem::select::Selection;
use project::texts::{SearchPath, Text};
use resources::event::unwatched;
use solver::backend::Limits;
use vcgen::vc::{LabeledHypothesis, Stage, Symbol, Term, Vc, VcSort};
use verdict::exit::ExitStatus;

use super::Output;
use crate::prover::session;
use crate::supervisor::Supervisor;

/// A module whose proof exercises the whole pipeline, including the solver.
const MODULE: &str = "---- MODULE Doctor ----
EXTENDS Integers
VARIABLE n
Init == n = 1
Next == n' = n + n
Spec == Init /\\ [][Next]_n
THEOREM Positive == Spec => [](n \\in Int /\\ n > 0)
====
";

/// Runs each self-test once.
pub fn run(supervisor: &Supervisor) -> Result<Output> {
    let mut text = String::new();
    let _ = writeln!(text, "paxprove {}", identity::VERSION);
    let _ = writeln!(
        text,
        "Z3 {} ({}; pinned: {})",
        identity::z3_version(),
        solver::z3::LINKED,
        solver::z3::PINNED_VERSION
    );
    let session = session(supervisor, Options { jobs: Some(1), search: 0, ..Options::default() }, None)?;
    let mut all_pass = true;
    for (test_name, result) in
        [("a solver process", test_solver(&session)), ("a proof", test_proof(&session))]
    {
        let word = match &result {
            Ok(()) => "works".to_owned(),
            Err(problem) => format!("FAILS: {problem}"),
        };
        all_pass &= result.is_ok();
        let _ = writeln!(text, "{test_name} {word}");
    }
    let status = if all_pass { ExitStatus::Proved } else { ExitStatus::Internal };
    Ok(Output { text, status })
}

/// Checks that a solver process proves `p => p` and does not prove `p`.
fn test_solver(session: &Session) -> Result<(), String> {
    use solver::backend::Answer;
    let mut vc = Vc::default();
    let p = vc.symbols.push(Symbol::new("p".to_owned(), Vec::new(), VcSort::Bool));
    vc.goal = Some(Term::App(p, Vec::new()));
    let stage = Stage { tier: 0, rlimit: 100_000, mbqi: true, is_close: false, depth: None };
    let limits = Limits { timeout: Duration::from_secs(10), ..Limits::default() };
    let stop = Stop::default();
    let mut backend = session.solving(&stop, &unwatched).backends.backend(0, &stop);
    let mut ask = |vc: &Vc| backend.check(vc, &stage, limits).map_err(|error| error.to_string());
    match ask(&vc)?.answer {
        Answer::Sat(_) => {}
        other @ (Answer::Unsat { .. } | Answer::Unknown(_)) => return Err(format!("`p` got {other:?}")),
    }
    let formula = Term::App(p, Vec::new());
    vc.hypotheses.push(LabeledHypothesis::axiom("p", 0, formula));
    match ask(&vc)?.answer {
        Answer::Unsat { .. } => Ok(()),
        other @ (Answer::Sat(_) | Answer::Unknown(_)) => Err(format!("`p => p` got {other:?}")),
    }
}

/// Checks that [`MODULE`] is proved.
fn test_proof(session: &Session) -> Result<(), String> {
    let text = Text::new("Doctor.pax", MODULE);
    let run = session.analyse(text, &SearchPath::default()).and_then(|problem| {
        engine::driver::prove(problem, &Selection::default(), &session.solving(&Stop::default(), &unwatched))
    });
    let run = run.map_err(|error| error.to_string())?;
    let status = search_status(&run);
    if status == ExitStatus::Proved {
        return Ok(());
    }
    Err(format!("a trivial theorem ends with exit code {}", status.code()))
}
