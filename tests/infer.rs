//! Invariant inference: specs with their invariants removed, false properties, and interrupted or restricted searches.
//!
//! `PAXPROVE_INFER=S` runs all specs, including those in `specs/broken`, for S seconds each, and prints
//! tables.

use std::path::Path;
use std::time::{Duration, Instant};

use annotate::{InferenceOutcome, InferenceResult, infer};
use audit::run::search_status;
use budget::stop::{Reason, Stop};
use infer::Options;
use infer::result::Falsified;
use sorted_prover::solving::Solving;
use tests::inference::{TIME_LIMIT, requested_time_limit, summarize_inference};
use tests::stripped::{Stripped, strip_invariants};
use tests::{Setup, files, local_solving, prove, read, read_file, root, specs};
use verdict::exit::ExitStatus;
use verdict::gate::Demand;

/// A lock that a process takes in one step.
const LOCK: &str = r#"---- MODULE Lock ----
CONSTANT Proc
VARIABLES pc, lock
Init == pc = [p \in Proc |-> "idle"] /\ lock = FALSE
Acquire(p) == pc[p] = "idle" /\ ~lock /\ lock' = TRUE /\ pc' = [pc EXCEPT ![p] = "critical"]
Release(p) == pc[p] = "critical" /\ lock' = FALSE /\ pc' = [pc EXCEPT ![p] = "idle"]
Next == \E p \in Proc : Acquire(p) \/ Release(p)
Spec == Init /\ [][Next]_<<pc, lock>>
Mutex == \A p, q \in Proc : pc[p] = "critical" /\ pc[q] = "critical" => p = q
THEOREM Safe == Spec => []Mutex
===="#;

/// Replaces the lock's theorem with a refinement of a critical section that holds at most one process.
fn with_refinement(lock: &str) -> String {
    let section = r#"---- MODULE Section ----
CONSTANT People
VARIABLE inside
Enter == inside = {} /\ \E p \in People : inside' = {p}
Leave == inside' = {}
Alone == inside = {} /\ [][Enter \/ Leave]_inside
====
S == INSTANCE Section WITH People <- Proc, inside <- {p \in Proc : pc[p] = "critical"}
THEOREM Refines == Spec => S!Alone"#;
    lock.replace("THEOREM Safe == Spec => []Mutex", section)
}

/// Runs inference on a module.
fn run_inference(text: &str, stop: &Stop, time: Duration) -> InferenceResult {
    let decomposed = read("Example.tla", text, &[]);
    assert!(!decomposed.problem.has_errors(), "{:?}", decomposed.problem.diagnostics);
    let solving = Solving { ..local_solving(stop) };
    infer(
        &decomposed.problem,
        &solving,
        Options { time, ..Options::default() },
        Demand::Waived,
        false,
        &|_| {},
    )
    .expect("a property and states")
}

const MINUTE: Duration = Duration::from_secs(60);

#[test]
fn a_lock_needs_one_more_conjunct_and_is_proved_with_it() {
    let answer = run_inference(LOCK, &Stop::default(), MINUTE);
    let InferenceOutcome::Invariant(invariant) = answer.outcome else { panic!("{:?}", answer.outcome) };
    let texts: Vec<&str> = invariant.conjuncts.iter().map(|conjunct| conjunct.text.as_str()).collect();
    assert_eq!(texts, [r#"\A p \in Proc : ~lock => pc[p] = "idle""#]);
    let need =
        invariant.conjuncts[0].justification.as_ref().expect("a step that only this conjunct excludes");
    assert_eq!(need.falsified, Falsified::Claim("Mutex".to_owned()));
    assert_eq!(need.label.as_ref().expect("a step").action, "Acquire");
    // The prover independently proves the edited module.
    let run = prove(read("Example.tla", &invariant.change.apply(LOCK), &[]), &Setup::default());
    assert_eq!(search_status(&run), ExitStatus::Proved);
    assert_ne!(search_status(&prove(read("Example.tla", LOCK, &[]), &Setup::default())), ExitStatus::Proved);
}

#[test]
fn a_violated_property_yields_a_trace() {
    let broken = LOCK.replace(r#"pc[p] = "idle" /\ ~lock /\ lock'"#, r#"pc[p] = "idle" /\ lock'"#);
    let answer = run_inference(&broken, &Stop::default(), MINUTE);
    let InferenceOutcome::Violation(violation) = answer.outcome else { panic!("{:?}", answer.outcome) };
    assert_eq!(violation.claim, "Mutex");
    assert_eq!(violation.trace.labels.len(), 2);
}

#[test]
fn a_refinement_gets_the_invariant_that_its_steps_need() {
    let text = with_refinement(LOCK);
    let answer = run_inference(&text, &Stop::default(), MINUTE);
    assert_eq!(answer.claims, ["S!Alone"]);
    let InferenceOutcome::Invariant(invariant) = answer.outcome else { panic!("{:?}", answer.outcome) };
    assert!(!invariant.conjuncts.is_empty(), "the steps alone do not refine");
    let need =
        invariant.conjuncts[0].justification.as_ref().expect("a step that only this conjunct excludes");
    assert_eq!(need.falsified, Falsified::Claim("S!Alone".to_owned()));
    let run = prove(read("Example.tla", &invariant.change.apply(&text), &[]), &Setup::default());
    assert_eq!(search_status(&run), ExitStatus::Proved);
    assert_ne!(search_status(&prove(read("Example.tla", &text, &[]), &Setup::default())), ExitStatus::Proved);
}

#[test]
fn a_violated_refinement_yields_a_trace() {
    let broken =
        with_refinement(&LOCK.replace(r#"pc[p] = "idle" /\ ~lock /\ lock'"#, r#"pc[p] = "idle" /\ lock'"#));
    let answer = run_inference(&broken, &Stop::default(), MINUTE);
    let InferenceOutcome::Violation(violation) = answer.outcome else { panic!("{:?}", answer.outcome) };
    assert_eq!(violation.claim, "S!Alone");
    assert_eq!(violation.trace.labels.len(), 2);
}

#[test]
fn an_interrupted_search_reports_the_reason() {
    let stop = Stop::default();
    stop.set(Reason::Asked);
    let answer = run_inference(LOCK, &stop, MINUTE);
    let InferenceOutcome::Partial(partial) = answer.outcome else { panic!("{:?}", answer.outcome) };
    assert_eq!(partial.stopped, Some(Reason::Asked));
}

#[test]
#[ignore = "ci: a costly variation of the other tests here"]
fn specs_get_invariants_again() {
    // These take about a minute each.
    const FOUND_SLOWLY: [&str; 5] =
        ["multipaxos", "multipaxos_preemption", "paxos_preemption", "lamport_paxos", "disel/disel_paxos"];
    let mut expected =
        vec!["voting", "classics/raft_elections", "classics/ring_buffer", "classics/two_phase_commit"];
    if let Some(time) = requested_time_limit() {
        expected.extend(LARGER_SPECS);
        if time >= 3 * MINUTE {
            expected.extend(FOUND_SLOWLY);
        }
    }
    infer_removed_invariants(&expected, requested_time_limit());
}

const LARGER_SPECS: [&str; 2] = ["paxos", "chain/chain_replication"];

#[test]
#[ignore = "long: repeats on larger specs what the other tests check"]
fn invariants_of_larger_specs_are_inferred_again() {
    infer_removed_invariants(&LARGER_SPECS, None);
}

/// Removes the invariants of the `expected` specs, which must be found again. With a time limit, tries all specs.
fn infer_removed_invariants(expected: &[&str], time_limit: Option<Duration>) {
    println!("\n| spec | result | conjuncts | written | seconds |\n| --- | --- | ---: | ---: | ---: |");
    let mut missing = expected.to_vec();
    for (name, path) in specs() {
        let Some(time) = time_limit.or(expected.contains(&name.as_str()).then_some(TIME_LIMIT)) else {
            continue;
        };
        let folders = [path.parent().expect("a folder").to_owned()];
        let Some(Stripped { text, n_removed: n_written }) =
            strip_invariants(&read(&name, &read_file(&path), &folders).problem)
        else {
            continue;
        };
        // Keep a copy for debugging.
        let copy =
            Path::new(env!("CARGO_TARGET_TMPDIR")).join(format!("stripped-{}.tla", name.replace('/', "-")));
        std::fs::write(copy, &text).expect("a file");
        let start = Instant::now();
        let (result, n_conjuncts) = summarize_inference(&name, &text, &folders, time);
        println!(
            "| `{name}` | {result} | {n_conjuncts} | {n_written} | {:.1} |",
            start.elapsed().as_secs_f64()
        );
        assert_ne!(result, "violated", "{name} is true\n{text}");
        missing.retain(|expected| *expected != name || result != "found");
    }
    assert!(missing.is_empty(), "no invariant was found for {missing:?}");
}

#[test]
#[ignore = "long: repeats on larger specs what the other tests check"]
fn broken_specs_get_traces() {
    const VIOLATED: [&str; 11] = [
        // Its constants must be chosen by a solver.
        "byzantine_vote_twice",
        // The abstract step chooses from an infinite set of sequences.
        "chain_without_history",
        // `CHOOSE` must return a set other than the least.
        "multipaxos_bound_strict",
        "paxos_any_value",
        // The violation needs three ballots.
        "paxos_lowest_vote",
        "paxos_none_is_a_value",
        "refinement_guard_missing",
        "refinement_node_decides_twice",
        "refinement_starts_decided",
        "refinement_variable_forgotten",
        "timeout_lock_slow_clock",
    ];
    println!("\n| broken spec | result | seconds |\n| --- | --- | ---: |");
    let folders = [root().join("specs/broken")];
    for (name, path) in files(&folders[0], "pax") {
        let is_violated = VIOLATED.contains(&name.as_str());
        let Some(time) = is_violated.then_some(TIME_LIMIT).or_else(requested_time_limit) else { continue };
        let start = Instant::now();
        let (result, _) = summarize_inference(&name, &read_file(&path), &folders, time);
        println!("| `{name}` | {result} | {:.1} |", start.elapsed().as_secs_f64());
        assert!(!is_violated || result == "violated", "{name}: {result}");
    }
}

/// Returns the inferred conjuncts for a protocol in `infer/`, if they are proved.
fn conjuncts(name: &str, options: Options) -> Option<Vec<String>> {
    let decomposed = read(name, &read_file(&root().join("tests/infer").join(name)), &[]);
    let answer =
        infer(&decomposed.problem, &local_solving(&Stop::default()), options, Demand::Waived, false, &|_| {})
            .expect("a property and states");
    let InferenceOutcome::Invariant(invariant) = answer.outcome else { return None };
    Some(invariant.conjuncts.into_iter().map(|conjunct| conjunct.text).collect())
}

#[test]
fn inference_is_deterministic_for_a_seed() {
    for seed in 1..=2 {
        let options = Options { seed, time: TIME_LIMIT, ..Options::default() };
        let first = conjuncts("two_phase_commit.tla", options).expect("an invariant");
        assert_eq!(conjuncts("two_phase_commit.tla", options), Some(first));
    }
}

#[test]
#[ignore = "ci: a costly variation of the other tests here"]
fn a_search_that_is_too_narrow_finds_nothing() {
    let narrow = Options { n_names: 1, n_literals: 1, ..Options::default() };
    assert_eq!(conjuncts("lock_server.tla", narrow), None);
}

/// The evaluator cannot enumerate the successors, so it samples them.
#[test]
fn a_step_may_choose_among_infinitely_many() {
    let tickets = r"---- MODULE Tickets ----
EXTENDS Naturals
VARIABLES last, given, twice
Init == last \in Nat /\ given = {} /\ twice = FALSE
Next == last' \in {n \in Nat : n > last} /\ given' = given \cup {last'} /\ twice' = (last' \in given)
THEOREM Safe == Init /\ [][Next]_<<last, given, twice>> => [](~twice)
====";
    assert_eq!(summarize_inference("Tickets.tla", tickets, &[], MINUTE), ("found", 1));
    assert_eq!(
        summarize_inference("Tickets.tla", &tickets.replace("n > last", "n >= last"), &[], MINUTE).0,
        "violated"
    );
}

#[test]
fn the_tutorial_matches_the_inferred_edit() {
    let folder = root().join("docs/tutorial/inferring");
    let before = read_file(&folder.join("Token.tla"));
    let problem =
        problem::source::read_main(&folder.join("Token.tla"), &problem::source::ProofRequest::default())
            .expect("a file");
    let stop = Stop::default();
    let answer = infer(&problem, &local_solving(&stop), Options::default(), Demand::Waived, false, &|_| {})
        .expect("a property and states");
    let InferenceOutcome::Invariant(invariant) = answer.outcome else { panic!("{:?}", answer.outcome) };
    assert_eq!(invariant.change.apply(&before), read_file(&folder.join("proved/Token.tla")));
}

/// Predicates that the module defines but never uses are available to candidate invariants.
#[test]
fn unused_predicates_are_available_to_candidates() {
    let guarded = "Guarded(p) == pc[p] = \"critical\" => lock\nMutex ==";
    let decomposed = read("Example.tla", &LOCK.replace("Mutex ==", guarded), &[]);
    let options = Options { n_literals: 1, ..Options::default() };
    let answer =
        infer(&decomposed.problem, &local_solving(&Stop::default()), options, Demand::Waived, false, &|_| {})
            .expect("a property");

    let InferenceOutcome::Invariant(invariant) = answer.outcome else { panic!("{:?}", answer.outcome) };
    assert!(invariant.change.text.contains("Guarded(p)"), "{}", invariant.change.text);
}

#[test]
fn functions_with_infinite_domains_are_supported() {
    let rounds = r"---- MODULE Rounds ----
EXTENDS Naturals
VARIABLE votes
Init == votes = [r \in Nat |-> 0]
Next == \E r \in Nat : votes[r] < 2 /\ votes' = [votes EXCEPT ![r] = @ + 1]
THEOREM Safe == Init /\ [][Next]_votes => [](votes \in [Nat -> 0..1])
====";
    let answer = run_inference(rounds, &Stop::default(), MINUTE);
    let InferenceOutcome::Violation(violation) = answer.outcome else { panic!("{:?}", answer.outcome) };
    let last = violation.trace.states.last().expect("a state");
    let shown = eval::show::Names::new(&answer.module, &violation.instance).state(last);
    assert_eq!(shown, [r"/\ votes = [[x \in Nat |-> 0] EXCEPT ![0] = 2]"]);
    assert_eq!(
        summarize_inference("Rounds.tla", &rounds.replace("< 2", "< 1"), &[], MINUTE).0,
        "nothing needed"
    );
}

/// Processes that are compared with strings are instantiated as strings that do not occur in the module.
#[test]
fn processes_compared_with_strings_are_instantiated() {
    let lock = LOCK.replace("lock = FALSE", r#"lock = "free""#).replace("~lock", r#"lock = "free""#);
    let lock = lock.replace("lock' = TRUE", "lock' = p").replace("lock' = FALSE", r#"lock' = "free""#);
    let lock = lock
        .replace("VARIABLES", r#"ASSUME Proc # {} /\ Proc \cap {"free", "idle", "critical"} = {} VARIABLES"#);
    assert_eq!(summarize_inference("Lock.tla", &lock, &[], MINUTE).0, "found");
}

#[test]
fn the_initial_predicate_may_constrain_constants() {
    let lock = LOCK.replace("CONSTANT Proc", "EXTENDS Integers CONSTANT Proc");
    let lock =
        lock.replace("Init ==", r"Init == Proc \subseteq Nat /\ Proc \cap {0, 1} = {} /\ Proc # {} /\");
    assert_eq!(summarize_inference("Lock.tla", &lock, &[], MINUTE).0, "found");
}

#[test]
fn the_edit_imports_required_standard_modules() {
    let lock = LOCK.replace("lock = FALSE", "lock = <<>>").replace("~lock", "lock = <<>>");
    let lock = lock.replace("lock' = TRUE", "lock' = <<p>>").replace("lock' = FALSE", "lock' = <<>>");
    let answer = run_inference(&lock, &Stop::default(), MINUTE);
    let InferenceOutcome::Invariant(invariant) = answer.outcome else { panic!("{:?}", answer.outcome) };
    assert!(invariant.change.text.contains("LOCAL INSTANCE Sequences"), "{}", invariant.change.text);
    let run = prove(read("Example.tla", &invariant.change.apply(&lock), &[]), &Setup::default());
    assert_eq!(search_status(&run), ExitStatus::Proved);
}

#[test]
fn a_property_that_lacks_an_assumption_is_violated() {
    let cell = r"---- MODULE Cell ----
CONSTANTS Value, None
VARIABLES cell, full
Init == cell = None /\ full = FALSE
Next == cell' \in Value /\ full' = TRUE
THEOREM Safe == Init /\ [][Next]_<<cell, full>> => [](cell \in Value \cup {None} /\ (full => cell # None))
====";
    assert_eq!(summarize_inference("Cell.tla", cell, &[], MINUTE).0, "violated");
    let with_assumption = cell.replace("VARIABLES", r"ASSUME None \notin Value VARIABLES");
    assert_eq!(summarize_inference("Cell.tla", &with_assumption, &[], MINUTE).0, "nothing needed");
}

/// The lock with a counter of entries. No clause within these limits shows that the counter is no square.
fn lock_with_hard_property() -> String {
    let counter = "Spec == Init /\\ n = 2 /\\ [][Next /\\ n' = n + 4]_<<pc, lock, n>>\nMutex ==";
    LOCK.replace("CONSTANT Proc", "EXTENDS Naturals CONSTANT Proc VARIABLE n")
        .replace("Spec == Init /\\ [][Next]_<<pc, lock>>\nMutex ==", counter)
        .replace("\n====", "\nTHEOREM Hard == Spec => [](\\A k \\in 0..n : k * k # n)\n====")
}

#[test]
#[ignore = "long: repeats on larger specs what the other tests check"]
fn a_failed_search_proves_its_lemmas_and_reduces_its_counterexample() {
    let text = lock_with_hard_property();
    // The final search for a violation takes all the time that is left.
    let options = Options { time: Duration::from_secs(45), n_names: 1, n_literals: 2, ..Options::default() };
    let decomposed = read("Example.tla", &text, &[]);
    let answer =
        infer(&decomposed.problem, &local_solving(&Stop::default()), options, Demand::Waived, false, &|_| {})
            .expect("a property");
    let InferenceOutcome::Partial(partial) = answer.outcome else { panic!("{:?}", answer.outcome) };
    let lemmas = partial.lemmas.expect("mutual exclusion is proved");
    assert_eq!(lemmas.theorems, ["Safe"]);
    let variables = partial.induction_failure.and_then(|it| it.variables).expect("the relevant variables");
    assert!(variables.iter().any(|id| answer.module.variables[*id].name == "n"));
    // The prover independently proves the lemmas, and the theorem that they imply.
    let edited = answer.lemmas.expect("an edit").apply(&text).replace("THEOREM Hard", "\\*");
    assert_eq!(
        search_status(&prove(read("Example.tla", &edited, &[]), &Setup::default())),
        ExitStatus::Proved
    );
}

/// The circuit has no ill-defined steps, so the counterexample comes from mutated states.
#[test]
fn a_step_that_may_be_undefined_gets_a_conjunct() {
    let queue = r#"---- MODULE Queue ----
EXTENDS Naturals, Sequences
VARIABLES queue, phase, last
Init == queue = <<>> /\ phase = "fill" /\ last = 0
Fill == phase = "fill" /\ queue' = Append(queue, last + 1) /\ phase' = "take" /\ UNCHANGED last
Take == phase = "take" /\ last' = Head(queue) /\ queue' = Tail(queue) /\ phase' = "fill"
THEOREM Safe == Init /\ [][Fill \/ Take]_<<queue, phase, last>> => [](last \in Nat)
===="#;
    assert_eq!(summarize_inference("Queue.tla", queue, &[], MINUTE), ("found", 1));
}

/// With the evaluator's own choice, the empty set, nothing would ever be offered or taken.
#[test]
fn a_choice_is_sampled_as_any_of_its_candidates() {
    let offers = r"---- MODULE Offers ----
CONSTANT Item
VARIABLES offered, taken, twice
Init == offered = {} /\ taken = {} /\ twice = FALSE
Offer == offered' = (CHOOSE S \in SUBSET Item : S \cap taken = {}) /\ UNCHANGED <<taken, twice>>
Take(i) == offered' = offered \ {i} /\ taken' = taken \cup {i} /\ twice' = (i \in taken)
THEOREM Safe == Init /\ [][Offer \/ \E i \in offered : Take(i)]_<<offered, taken, twice>> => [](~twice)
====";
    let answer = run_inference(offers, &Stop::default(), MINUTE);
    let InferenceOutcome::Invariant(invariant) = answer.outcome else { panic!("{:?}", answer.outcome) };
    let texts: Vec<&str> = invariant.conjuncts.iter().map(|conjunct| conjunct.text.as_str()).collect();
    assert!(matches!(texts[..], [only] if only.contains("offered") && only.contains("taken")), "{texts:?}");
}

/// Without the promise, the quorum fact that proves the original is false.
#[test]
#[ignore = "ci: a costly variation of the other tests here"]
fn a_protocol_with_rounds_gets_its_quorum_fact() {
    let path = root().join("specs/voting.pax");
    let decomposed = read("voting", &read_file(&path), &[root().join("specs")]);
    let text = strip_invariants(&decomposed.problem).expect("an invariant").text;
    let text = text.replace(r"chosen = {} \/ (\E v \in Value : chosen = {v})", "Cardinality(chosen) =< 1");
    let text = text.replace("EXTENDS Integers", "EXTENDS Integers, FiniteSets");
    let answer = run_inference(&text, &Stop::default(), TIME_LIMIT);
    let InferenceOutcome::Invariant(invariant) = answer.outcome else { panic!("{:?}", answer.outcome) };
    let texts: Vec<&str> = invariant.conjuncts.iter().map(|conjunct| conjunct.text.as_str()).collect();
    assert!(texts.iter().any(|text| text.contains(r"VotedFor(a2, b, v) \/ maxBal[a2] =< b")), "{texts:?}");
    assert!(invariant.change.text.contains("THEOREM AtMostOne"), "{}", invariant.change.text);
    let broken = text.replace("/\\ maxBal[a] =< b\n", "/\\ TRUE\n");
    assert_eq!(summarize_inference("voting", &broken, &[], TIME_LIMIT).0, "violated");
}

/// The set has 10^12 members, so the walks draw from it without building it.
#[test]
fn a_step_may_choose_from_a_huge_set_of_functions() {
    let tables = r"---- MODULE Tables ----
EXTENDS Naturals
VARIABLES table, copy, full
Init == table = [k \in 1..12 |-> 0] /\ copy = 1 /\ full = FALSE
Load == full' = TRUE /\ copy' = copy /\ \E new \in [1..12 -> 1..10] : table' = new
Read == full /\ copy' = table[1] /\ UNCHANGED <<table, full>>
THEOREM Safe == Init /\ [][Load \/ Read]_<<table, copy, full>> => [](copy > 0)
====";
    assert_eq!(summarize_inference("Tables.tla", tables, &[], MINUTE).0, "found");
}

/// Only a finite set is sure to have a greater number. The false twin may start with an infinite one.
#[test]
fn a_set_is_shown_finite_if_a_step_chooses_a_fresh_number() {
    let names = r"---- MODULE Names ----
EXTENDS Naturals
VARIABLES used, last, twice
Fresh == CHOOSE n \in Nat : \A k \in used : k < n
Init == used = {} /\ last = 0 /\ twice = FALSE
Next == last' = Fresh /\ used' = used \cup {last'} /\ twice' = (last' \in used)
THEOREM Safe == Init /\ [][Next]_<<used, last, twice>> => [](~twice)
====";
    let answer = run_inference(names, &Stop::default(), MINUTE);
    let InferenceOutcome::Invariant(invariant) = answer.outcome else { panic!("{:?}", answer.outcome) };
    assert!(invariant.change.text.contains("IsFiniteSet(used)"), "{}", invariant.change.text);
    let infinite = invariant.change.apply(names).replace("used = {}", "used = Nat");
    assert_eq!(
        search_status(&prove(read("Example.tla", &infinite, &[]), &Setup::default())),
        ExitStatus::Undecided
    );
}
