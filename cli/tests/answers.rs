//! Tests of how `prove` answers a module that does not go through: early violations, cached reports, dead
//! actions.

use crate::program::{COUNTER, command, folder, module, root, run};

/// A member can vote twice, so both theorems are false. The second has a proof from a false helper lemma.
const DOUBLE_VOTE: &str = r"---- MODULE Example ----
EXTENDS Naturals, FiniteSets
CONSTANTS Member, Motion
ASSUME IsFiniteSet(Member)
VARIABLES round, box
Majority == {Q \in SUBSET Member : 2 * Cardinality(Q) > Cardinality(Member)}
Carried(r, m) == \E Q \in Majority : \A p \in Q : [who |-> p, round |-> r, for |-> m] \in box
Init == round = [p \in Member |-> 0] /\ box = {}
Advance(p) == round' = [round EXCEPT ![p] = @ + 1] /\ UNCHANGED box
Cast(p, m) == box' = box \cup {[who |-> p, round |-> round[p], for |-> m]} /\ UNCHANGED round
Spec == Init /\ [][\E p \in Member : Advance(p) \/ \E m \in Motion : Cast(p, m)]_<<round, box>>
Inv == round \in [Member -> Nat] /\ \A a, b \in box : a.who = b.who /\ a.round = b.round => a.for = b.for
THEOREM Kept == Spec => []Inv
THEOREM Agreed == Spec => [](\A r \in Nat, m, n \in Motion : Carried(r, m) /\ Carried(r, n) => m = n)
====";

/// The report and the log of a proof of a false theorem.
fn refutation(file: &str) -> [String; 2] {
    let output =
        command(&[file, "--no-kernel", "-vv"]).current_dir(root()).output().expect("the program runs");
    assert_eq!(output.status.code(), Some(1));
    [output.stdout, output.stderr].map(|bytes| String::from_utf8(bytes).expect("text"))
}

#[test]
fn a_false_consequence_of_a_false_theorem_is_refuted_before_the_kernel_searches() {
    let [report, log] = refutation(&module("answers-consequence", DOUBLE_VOTE));
    assert!(report.contains("\nrefuted: `Kept`, `Agreed`\n"), "{report}");
    assert!(log.contains("turn: kernel, stated") && !log.contains("turn: kernel, thorough"), "{log}");
}

#[test]
fn a_violated_refinement_is_not_retried_with_another_abstract_step() {
    let [report, log] = refutation("specs/broken/lamport_paxos_promise_mapped_to_vote.pax");
    assert!(report.contains("\nrefuted: `Mapped`\n"), "{report}");
    assert!(!log.contains("turn: breadth-first") && !log.contains("turn: kernel"), "{log}");
}

#[test]
fn a_violation_comes_first_and_only_once() {
    let file = module("answers-first", &COUNTER.replace("0 .. 10", "0 .. 1"));
    let copy = folder("answers-first").join("report.txt");
    let (code, output) = run(&[&file, "--emit", &format!("human={}", copy.display())]);
    assert_eq!(code, 1, "{output}");
    assert!(output.starts_with("error[violated]: invariant "), "{output}");
    assert_eq!(output.matches("error[violated]").count(), 1, "{output}");
    assert_eq!(std::fs::read_to_string(copy).unwrap().matches("error[violated]").count(), 1);
}

#[test]
fn only_an_unchanged_failure_is_answered_from_its_report() {
    let cache = folder("answers-cached").join("cache");
    let _ = std::fs::remove_dir_all(&cache);
    let prove = |text: &str, options: &[&str]| {
        let file = module("answers-cached", text);
        let mut command = command(&[&[file.as_str()], options].concat());
        let output = command.env("PAXPROVE_CACHE", "rw").env("PAXPROVE_CACHE_DIR", &cache).output().unwrap();
        let is_cached = String::from_utf8_lossy(&output.stderr).contains("this report is cached");
        (output.status.code().unwrap(), is_cached, output.stdout)
    };
    let broken = COUNTER.replace("0 .. 10", "0 .. 1");
    let (code, is_cached, report) = prove(&broken, &[]);
    assert_eq!((code, is_cached), (1, false));
    assert_eq!(prove(&broken, &[]), (1, true, report));
    assert!(!prove(&broken, &["--seed", "1"]).1);
    for _ in 0..2 {
        let (code, is_cached, _) = prove(COUNTER, &[]);
        assert_eq!((code, is_cached), (0, false));
    }
}

#[test]
fn a_dead_action_leaves_its_theorem_proved_and_can_be_allowed() {
    let dead = COUNTER
        .replace("Next == ", "Back == x < 0 /\\ x' = 0\nNext == Back \\/ (")
        .replace("+ 1\n", "+ 1)\n");
    let file = module("answers-dead", &dead);
    let (code, output) = run(&[&file]);
    assert_eq!(code, 7, "{output}");
    assert!(output.ends_with("1 of 1 theorem proved, but `Back` is never enabled\n"), "{output}");
    let (code, output) = run(&[&file, "--allow", "dead-action"]);
    assert_eq!(code, 0, "{output}");
    assert!(output.contains("warning[dead-action]"), "{output}");
    // The option does not excuse a specification without behaviors.
    let empty = module("answers-empty", &dead.replace("Init == x = 0", "Init == x = 0 /\\ x = 1"));
    assert_eq!(run(&[&empty, "--allow", "dead-action"]).0, 7);
}
