//! Tests of discharging: stages, outcomes, ordering, stopping, and independence of the number of workers.

use std::sync::atomic::{AtomicBool, AtomicUsize, Ordering};
use std::sync::{Arc, Mutex};
use std::time::Duration;

use solver::backend::{Answer, Backend, Check, Limits, SolverError, UnknownReason};
use solver::discharge::{
    CallCache, Discharged, Hooks, Job, NotProved, Outcome, POSTPONED, Round, SatResultKind, discharge,
};
use solver::model::Model;
use solver::scripted::Scripted;
use solver::z3::Z3;
use vcgen::vc::{LabeledHypothesis, Stage, Vc};

use crate::build::{agreement, limits, matching_loop, socrates, stage};
use crate::isolation::worker;

fn job(vc: Vc, stages: Vec<Stage>) -> Job {
    Job::new("T", Vc { stages, ..vc })
}

fn simple() -> Vc {
    socrates(["Being", "man", "mortal"])
}

fn unsat() -> Answer {
    Answer::Unsat { core: vec!["men are mortal".to_owned()] }
}

fn unknown(why: &str) -> Answer {
    Answer::Unknown(UnknownReason::Incomplete(why.to_owned()))
}

/// The result of one job with a scripted backend.
fn scripted(job: Job, answers: &[Result<Answer, SolverError>]) -> Discharged {
    let make = |_| -> Box<dyn Backend + Send> { Box::new(Scripted::in_order(answers.to_vec())) };
    let mut results = discharge(&[job], 1, limits(), &make, &AtomicBool::new(false), Hooks::NONE);
    results.remove(0).expect("nothing stopped the run")
}

#[test]
fn the_first_unsat_ends_the_stages() {
    let stages = vec![stage(0), stage(1), stage(2)];
    let done = scripted(job(simple(), stages), &[Ok(unknown("first")), Ok(unsat()), Ok(unsat())]);
    assert_eq!(done.outcome, Outcome::Proved { core: vec!["men are mortal".to_owned()] });
    assert_eq!(done.stages.iter().map(|stage| stage.tier).collect::<Vec<_>>(), [0, 1]);
    assert_eq!(done.stages[1].said, SatResultKind::Unsat);
    assert_eq!(done.rlimit_total, 2);
}

fn cheap_then_costly() -> Job {
    job(simple(), vec![Stage { rlimit: 1_000, ..stage(0) }, stage(0)])
}

#[test]
fn exhausted_probes_are_followed_by_a_shallow_one_and_are_not_counted() {
    let exhausted = || Ok(Answer::Unknown(UnknownReason::ResourceLimit));
    let done = scripted(cheap_then_costly(), &[exhausted(), exhausted(), exhausted(), Ok(unsat())]);
    assert!(matches!(done.outcome, Outcome::Proved { .. }));
    assert_eq!((done.stages.len(), done.rlimit_total), (2, 2));
}

#[test]
fn a_dropped_job_is_undecided_and_is_not_solved_further() {
    let exhausted = || Ok(Answer::Unknown(UnknownReason::ResourceLimit));
    let answers = [exhausted(), exhausted(), exhausted(), Ok(unsat())];
    let make = |_| -> Box<dyn Backend + Send> { Box::new(Scripted::in_order(answers.to_vec())) };
    for is_dropped in [true, false] {
        let triage = |_: Option<Round>, open: &[usize]| if is_dropped { open.to_vec() } else { Vec::new() };
        let hooks = Hooks { triage: Some(&triage), ..Hooks::NONE };
        let results = discharge(&[cheap_then_costly()], 1, limits(), &make, &AtomicBool::new(false), hooks);
        let outcome = &results[0].as_ref().expect("nothing stopped the run").outcome;
        assert_eq!(matches!(outcome, Outcome::Proved { .. }), !is_dropped, "{outcome:?}");
    }
}

#[test]
fn a_deferred_job_can_be_dropped_before_it_starts() {
    let jobs = [Job { is_deferred: true, ..cheap_then_costly() }];
    let make = |_| -> Box<dyn Backend + Send> { Box::new(Scripted::in_order([Ok(unsat())])) };
    let triage =
        |round: Option<Round>, open: &[usize]| if round.is_none() { open.to_vec() } else { Vec::new() };
    let hooks = Hooks { triage: Some(&triage), ..Hooks::NONE };
    let done = discharge(&jobs, 1, limits(), &make, &AtomicBool::new(false), hooks).remove(0).unwrap();
    assert!(done.is_cut_short() && done.stages.is_empty(), "{done:?}");
}

#[test]
fn a_model_of_the_selected_premises_is_no_counterexample() {
    let mut vc = agreement();
    let close = vc.hypotheses.iter().find(|it| it.tier == 1).unwrap().clone();
    vc.hypotheses.iter_mut().for_each(|it| it.relevance = vcgen::vc::Relevance::Unrelated);
    vc.hypotheses.push(LabeledHypothesis {
        label: "close".to_owned(),
        relevance: vcgen::vc::Relevance::Close,
        ..close
    });
    let job = job(vc, vec![stage(0), stage(1)]);
    let proof = Answer::Unsat { core: vec!["one vote".to_owned()] };
    let done = scripted(job.clone(), &[Ok(Answer::Sat(Model::default())), Ok(proof.clone())]);
    assert!(matches!(done.outcome, Outcome::Proved { .. }), "{done:?}");
    // The first call does not see that hypothesis, so a core that names it is no proof.
    assert!(matches!(scripted(job, &[Ok(proof)]).outcome, Outcome::NotProved(NotProved::Failed(_))));
}

#[test]
fn the_last_unknown_is_the_reason() {
    let done =
        scripted(job(simple(), vec![stage(0), stage(1)]), &[Ok(unknown("first")), Ok(unknown("second"))]);
    let reason = UnknownReason::Incomplete("second".to_owned());
    assert_eq!(done.outcome, Outcome::NotProved(NotProved::Unknown(reason)));
}

#[test]
fn a_model_counts_only_where_all_hypotheses_were_seen() {
    let model = Model::default();
    let answers = [Ok(Answer::Sat(model.clone())), Ok(Answer::Sat(model.clone())), Ok(unsat())];
    let done = scripted(job(agreement(), vec![stage(0), stage(1), stage(1)]), &answers);
    assert_eq!(done.outcome, Outcome::NotProved(NotProved::Satisfiable(model.clone())));
    assert_eq!(done.stages.len(), 2);
    let done = scripted(job(agreement(), vec![stage(0)]), &answers);
    assert!(matches!(done.outcome, Outcome::NotProved(NotProved::Unknown(_))));
}

#[test]
fn nothing_asked_is_nothing_proved() {
    let done = scripted(job(simple(), Vec::new()), &[Ok(unsat())]);
    assert!(matches!(done.outcome, Outcome::NotProved(NotProved::Unknown(_))));
}

#[test]
fn a_core_with_a_strange_label_is_no_proof() {
    let strange = Answer::Unsat { core: vec!["somebody else's".to_owned()] };
    let done = scripted(job(simple(), vec![stage(0)]), &[Ok(strange)]);
    assert!(matches!(done.outcome, Outcome::NotProved(NotProved::Failed(SolverError::Internal(_)))));
    // A core may not name a hypothesis from a tier that the stage does not assert.
    let early = Answer::Unsat { core: vec!["one vote".to_owned()] };
    let done = scripted(job(agreement(), vec![stage(0)]), &[Ok(early)]);
    assert!(matches!(done.outcome, Outcome::NotProved(NotProved::Failed(_))));
}

#[test]
fn an_error_ends_the_stages() {
    let error = SolverError::IllFormed("for a test".to_owned());
    let done = scripted(job(simple(), vec![stage(0), stage(1)]), &[Err(error.clone()), Ok(unsat())]);
    assert_eq!(done.outcome, Outcome::NotProved(NotProved::Failed(error)));
}

#[test]
fn scripts_answer_by_label_and_goal() {
    let vc = simple();
    let goal = vc.goal.clone().unwrap();
    let mut by_goal = Scripted::default().when_goal(goal, unsat());
    assert_eq!(by_goal.check(&vc, &stage(0), limits()).unwrap().answer, unsat());
    assert!(matches!(by_goal.check(&agreement(), &stage(0), limits()).unwrap().answer, Answer::Unknown(_)));
    let mut by_label = Scripted::default().when_labelled("one vote", unsat());
    assert!(matches!(by_label.check(&agreement(), &stage(0), limits()).unwrap().answer, Answer::Unknown(_)));
    assert_eq!(by_label.check(&agreement(), &stage(1), limits()).unwrap().answer, unsat());
}

/// Jobs of all kinds, with some stages that fail.
fn mixture() -> Vec<Job> {
    let small = Stage { rlimit: 100_000, ..stage(0) };
    let mbqi = Stage { mbqi: true, ..stage(0) };
    let mut jobs = Vec::new();
    for _ in 0..4 {
        jobs.push(job(simple(), vec![small.clone()]));
        jobs.push(job(matching_loop(), vec![small.clone(), small.clone()]));
        jobs.push(job(agreement(), vec![small.clone(), stage(1)]));
        jobs.push(job(agreement(), vec![mbqi.clone(), stage(1)]));
    }
    jobs
}

fn timeless(results: Vec<Option<Discharged>>) -> Vec<Option<Discharged>> {
    let without_time = |mut done: Discharged| {
        done.time_total = Duration::ZERO;
        for stage in &mut done.stages {
            stage.time = Duration::ZERO;
        }
        done
    };
    results.into_iter().map(|result| result.map(without_time)).collect()
}

#[test]
fn the_number_of_workers_changes_nothing() {
    let jobs = mixture();
    let in_process = |_| -> Box<dyn Backend + Send> { Box::new(Z3::new().unwrap()) };
    let apart = |_| -> Box<dyn Backend + Send> { Box::new(worker()) };
    let run = |n_workers, make: &(dyn Fn(usize) -> Box<dyn Backend + Send> + Sync)| {
        timeless(discharge(&jobs, n_workers, limits(), make, &AtomicBool::new(false), Hooks::NONE))
    };
    let first = run(1, &in_process);
    assert!(first.iter().all(Option::is_some));
    let n_proved =
        first.iter().flatten().filter(|done| matches!(done.outcome, Outcome::Proved { .. })).count();
    assert_eq!(n_proved, 12);
    assert_eq!(run(2, &in_process), first);
    assert_eq!(run(1, &apart), first);
    assert_eq!(run(2, &apart), first);
}

#[test]
fn every_job_is_reported_once_when_it_begins_and_once_when_it_is_done() {
    let jobs = mixture();
    let (seen, begun) = (Mutex::new(Vec::new()), Mutex::new(Vec::new()));
    let make = |_| -> Box<dyn Backend + Send> { Box::new(Scripted::default()) };
    let on_start = |index: usize| begun.lock().unwrap().push(index);
    let on_done = |index: usize, _: &Discharged| {
        assert!(begun.lock().unwrap().contains(&index), "what is done has begun");
        seen.lock().unwrap().push(index);
    };
    discharge(
        &jobs,
        3,
        limits(),
        &make,
        &AtomicBool::new(false),
        Hooks { on_start: &on_start, on_done: &on_done, ..Hooks::NONE },
    );
    for reported in [seen, begun] {
        let mut reported = reported.into_inner().unwrap();
        reported.sort_unstable();
        assert_eq!(reported, (0..jobs.len()).collect::<Vec<_>>());
    }
}

#[test]
fn after_a_stop_the_rest_has_no_result() {
    let jobs = mixture();
    let stop = AtomicBool::new(false);
    let n_done = AtomicUsize::new(0);
    let make = |_| -> Box<dyn Backend + Send> { Box::new(Scripted::default()) };
    let on_done = |_: usize, _: &Discharged| {
        if n_done.fetch_add(1, Ordering::Relaxed) == 2 {
            stop.store(true, Ordering::Relaxed);
        }
    };
    let results = discharge(&jobs, 1, limits(), &make, &stop, Hooks { on_done: &on_done, ..Hooks::NONE });
    assert_eq!(results.len(), jobs.len());
    assert_eq!(results.iter().flatten().count(), 3);
}

/// Panics at conditions without a goal.
struct Fragile;

impl Backend for Fragile {
    fn check(&mut self, vc: &Vc, stage: &Stage, limits: Limits) -> Result<Check, SolverError> {
        assert!(vc.goal.is_some(), "no goal");
        Scripted::in_order([Ok(unsat())]).check(vc, stage, limits)
    }
}

#[test]
fn a_panic_fails_one_job_only() {
    let fragile = Vc { goal: None, ..simple() };
    let jobs = [job(simple(), vec![stage(0)]), job(fragile, vec![stage(0)]), job(simple(), vec![stage(0)])];
    let make = |_| -> Box<dyn Backend + Send> { Box::new(Fragile) };
    for n_workers in [1, 2] {
        let results = discharge(&jobs, n_workers, limits(), &make, &AtomicBool::new(false), Hooks::NONE);
        let outcomes: Vec<_> = results.into_iter().map(|result| result.unwrap().outcome).collect();
        assert!(matches!(outcomes[0], Outcome::Proved { .. }));
        assert!(matches!(&outcomes[1], Outcome::NotProved(NotProved::Failed(SolverError::Internal(_)))));
        assert!(matches!(outcomes[2], Outcome::Proved { .. }));
    }
}

/// Records the condition and budget of each query; proves only the `provable` conditions, at the costly
/// stage.
struct RecordingBackend {
    asked: Arc<Mutex<Vec<(usize, u32)>>>,
    provable: Vec<usize>,
}

impl Backend for RecordingBackend {
    fn check(&mut self, vc: &Vc, stage: &Stage, _: Limits) -> Result<Check, SolverError> {
        // A condition's number is encoded as its number of extra sorts.
        let number = vc.sorts.len() - simple().sorts.len();
        self.asked.lock().expect("no thread panics").push((number, stage.rlimit));
        let answer = if self.provable.contains(&number) && stage.rlimit == COSTLY {
            unsat()
        } else {
            Answer::Unknown(UnknownReason::ResourceLimit)
        };
        Ok(Check { answer, rlimit: 1, time: Duration::ZERO })
    }
}

const CHEAP: u32 = 100_000;
const COSTLY: u32 = 4_000_000;

/// Discharges `n_jobs` conditions of one theorem and one of another, each with a cheap and a costly stage.
/// Returns the recorded queries and the number of conditions proved.
fn record_queries(n_jobs: usize, provable: &[usize]) -> (Vec<(usize, u32)>, usize) {
    let numbered = |number: usize| {
        let mut vc = simple();
        for index in 0..number {
            vc.sorts.push(format!("Own{index}"));
        }
        let stages = [CHEAP, COSTLY].map(|rlimit| Stage { rlimit, ..stage(0) });
        let theorem = Some(if number < n_jobs { "T" } else { "U" }.to_owned());
        Job { theorem, ..job(vc, stages.to_vec()) }
    };
    let jobs: Vec<Job> = (0..=n_jobs).map(numbered).collect();
    let asked = Arc::new(Mutex::new(Vec::new()));
    let make = |_| -> Box<dyn Backend + Send> {
        Box::new(RecordingBackend { asked: Arc::clone(&asked), provable: provable.to_vec() })
    };
    let results = discharge(&jobs, 1, limits(), &make, &AtomicBool::new(false), Hooks::NONE);
    let is_proved = |done: &&Discharged| matches!(done.outcome, Outcome::Proved { .. });
    assert_eq!(results.iter().flatten().count(), jobs.len(), "each has a result");
    let n_proved = results.iter().flatten().filter(is_proved).count();
    let asked = asked.lock().expect("no thread panics").clone();
    (asked, n_proved)
}

#[test]
fn cheap_stages_of_all_come_before_costly_ones() {
    let (asked, n_proved) = record_queries(3, &[1, 3]);
    let budgets: Vec<u32> = asked.iter().map(|(_, rlimit)| *rlimit).collect();
    // Each job has a cheap stage and a probe; then come two moderate probes, and last the costly stages.
    let first_round = [CHEAP, solver::discharge::CHEAP_BUDGET].repeat(4);
    assert_eq!(budgets, [first_round, [500_000, 1_000_000].repeat(4), vec![COSTLY; 4]].concat());
    assert_eq!(n_proved, 2);
}

#[test]
fn a_theorem_of_which_much_fails_is_given_up_and_others_are_not() {
    let (asked, n_proved) = record_queries(40, &[40]);
    let costly: Vec<usize> =
        asked.iter().filter(|(_, rlimit)| *rlimit == COSTLY).map(|(number, _)| *number).collect();
    assert_eq!(costly, (0..4).chain([40]).collect::<Vec<_>>());
    assert_eq!(n_proved, 1);
    // Three failures are not enough.
    let (asked, n_proved) = record_queries(20, &(3..20).collect::<Vec<_>>());
    assert_eq!(asked.iter().filter(|(_, rlimit)| *rlimit == COSTLY).count(), 21);
    assert_eq!(n_proved, 17);
}

#[test]
fn the_caller_is_charged_the_same_work_for_any_number_of_workers() {
    struct Exhausting;
    impl Backend for Exhausting {
        fn check(&mut self, _: &Vc, stage: &Stage, _: Limits) -> Result<Check, SolverError> {
            let answer = Answer::Unknown(UnknownReason::ResourceLimit);
            Ok(Check { answer, rlimit: stage.rlimit.into(), time: Duration::ZERO })
        }
    }
    let jobs = vec![cheap_then_costly(); 40];
    let work = |n_workers: usize, last_round: Round| {
        let (hooks, stop) = (Hooks { last_round, ..Hooks::NONE }, AtomicBool::new(false));
        budget::measure(|| discharge(&jobs, n_workers, limits(), &|_| Box::new(Exhausting), &stop, hooks)).1
    };

    assert_eq!(work(1, Round::Full), work(3, Round::Full));
    assert!(Duration::ZERO < work(1, Round::Cheap) && work(1, Round::Cheap) < work(1, Round::Full));
}

#[test]
fn a_call_is_made_once_for_conditions_that_differ_only_in_names() {
    let calls = CallCache::default();
    let hooks = Hooks { calls: Some(&calls), ..Hooks::NONE };
    let outcome = |vc, answer: Answer| {
        let make = |_| -> Box<dyn Backend + Send> { Box::new(Scripted::in_order([Ok(answer.clone())])) };
        let jobs = [job(vc, vec![stage(2)])];
        discharge(&jobs, 1, limits(), &make, &AtomicBool::new(false), hooks).remove(0).unwrap().outcome
    };
    assert!(matches!(outcome(simple(), unsat()), Outcome::Proved { .. }));

    let mut renamed = socrates(["Animal", "cat", "furry"]);
    let used = renamed.hypotheses.iter_mut().find(|it| it.label == "men are mortal").unwrap();
    used.label = "cats are furry".to_owned();
    let core = vec![used.label.clone()];
    assert_eq!(outcome(renamed, unknown("asked again")), Outcome::Proved { core });

    let weaker = simple().filter_hypotheses(|it| it.label != "men are mortal");
    assert!(matches!(outcome(weaker, unknown("asked again")), Outcome::NotProved(_)));
}

#[test]
fn a_postponed_job_gets_only_the_cheap_round() {
    let exhausted = || Ok(Answer::Unknown(UnknownReason::ResourceLimit));
    let answers = [exhausted(), exhausted(), exhausted(), Ok(unsat())];
    let make = |_| -> Box<dyn Backend + Send> { Box::new(Scripted::in_order(answers.to_vec())) };
    let hooks = Hooks { last_round: Round::Cheap, ..Hooks::NONE };
    let done =
        discharge(&[cheap_then_costly()], 1, limits(), &make, &AtomicBool::new(false), hooks).remove(0);
    let reason = UnknownReason::Incomplete(POSTPONED.to_owned());
    assert_eq!(done.unwrap().outcome, Outcome::NotProved(NotProved::Unknown(reason)));
}
