//! Written proofs, as users run them: the answers, the exit codes, shards, baselines and certificates.

use std::path::PathBuf;

use serde_json::{Value, json};

use crate::program::{project, run_in};

const OPEN: &str = include_str!("../../docs/tutorial/steps/Squares.tla");
const FINISHED: &str = include_str!("../../docs/tutorial/steps/SquaresProof.tla");

/// The theorem is true, and its steps have all kinds of answers.
const MIXED: &str = r"Double(n) == n + n
THEOREM Grows == ASSUME NEW n \in Nat PROVE Double(n) >= n
<1>1. n + n >= n OBVIOUS
<1>2. Double(n) = n + n OBVIOUS
<1>3. n + n > n OBVIOUS
<1>4. n >= 0 OMITTED
<1> QED BY <1>2, <1>3";

fn example(name: &str, body: &str) -> PathBuf {
    project(name, &[("M.tla", &format!("---- MODULE M ----\nEXTENDS Integers, TLAPS\n{body}\n====\n"))])
}

fn finished(name: &str) -> PathBuf {
    project(name, &[("SquaresProof.tla", FINISHED)])
}

#[test]
fn each_step_gets_an_answer_at_its_line() {
    let (code, text) = run_in(&example("answers", MIXED), &["M.tla", "--format", "json"]);
    let report: Value = serde_json::from_str(&text).expect("JSON");
    let steps = report["modules"][0]["steps"].as_array().expect("steps");

    let answers: Vec<Value> = steps.iter().map(|it| json!([it["line"], it["answer"]])).collect();
    let expected = json!([[5, "proved"], [6, "lacks-citation"], [7, "false"], [8, "omitted"], [9, "proved"]]);
    assert_eq!(json!(answers), expected);
    assert_eq!((&steps[1]["missing"], &steps[2]["values"]), (&json!("DEF Double"), &json!(["n = 0"])));
    assert_eq!(code, 0);
}

#[test]
fn a_false_step_fails_the_run_only_on_request() {
    let folder = example("request", MIXED);
    for _ in 0..2 {
        let (code, text) = run_in(&folder, &["M.tla", "--cache", "rw", "--cache-dir", "cache"]);
        assert!(code == 0 && text.contains("\ncaveat: 2 written steps not proved\n"), "{text}");
        assert_eq!(
            run_in(&folder, &["M.tla", "--cache", "rw", "--cache-dir", "cache", "--require-steps"]).0,
            3
        );
    }
    assert_eq!(run_in(&folder, &["M.tla", "--deny", "false-step"]).0, 3);

    let unused = example("unused", &MIXED.replace("<1>2, <1>3", "<1>1, <1>2"));
    assert_eq!(run_in(&unused, &["M.tla", "--require-steps"]).0, 3);
}

#[test]
fn the_html_report_shows_a_false_step() {
    let (_, page) = run_in(&example("html", MIXED), &["M.tla", "--format", "html"]);
    assert!(page.contains("false-step") && page.contains("n = 0"));
}

#[test]
fn an_open_step_names_its_action_and_conjunct() {
    let body = r"VARIABLES x, y
Up == x' = x + 1 /\ y' = y
Down == y' = y - 1 /\ x' = x
Inv == x \in Nat /\ y \in Nat
LEMMA Step == Inv /\ (Up \/ Down) => Inv'
<1> QED";
    let (_, text) = run_in(&example("parts", body), &["M.tla", "--search", "0", "--require-steps"]);
    assert!(text.contains("= not proved: `Inv.2` after `Down`\n"), "{text}");
}

#[test]
fn an_omitted_lemma_or_a_contradictory_axiom_proves_nothing() {
    let proof = "THEOREM Wrong == 1 = 2\n<1> QED BY Given";
    for (name, given) in
        [("omitted", "LEMMA Given == FALSE OMITTED"), ("axiom", r"AXIOM Given == \A S : \E x : x \in S")]
    {
        for options in [&["M.tla"][..], &["M.tla", "--require-steps"]] {
            let (code, text) = run_in(&example(name, &format!("{given}\n{proof}")), options);
            assert!(code != 0 && !text.contains("\nPROVED"), "{text}");
        }
    }
}

#[test]
fn the_lemma_of_explain_closes_its_obligation() {
    let folder = project("explain", &[("Squares.tla", OPEN)]);
    let arguments = [
        "explain",
        "Safe.step.Scale.AllSquare",
        "Squares.tla",
        "--format",
        "json",
        "--search",
        "0",
        "--rlimit",
        "100000",
    ];
    let explanation: Value = serde_json::from_str(&run_in(&folder, &arguments).1).expect("JSON");
    let lemma = explanation["lemma"].as_str().expect("a lemma");
    let steps =
        &FINISHED[FINISHED.find("<1>1.").expect("steps")..FINISHED.find("THEOREM").expect("a theorem")];
    let module = OPEN.replace("THEOREM", &format!("{}{steps}THEOREM", lemma.trim_end_matches("<1> QED")));

    let (code, text) = run_in(&project("closed", &[("Squares.tla", &module)]), &["Squares.tla"]);
    assert!(code == 0 && text.contains("Safe: proved"), "{text}");
}

/// The guard is undefined for `f = 0`, so there is no sorted proof.
#[test]
fn the_lemma_closes_its_goal_in_an_untyped_proof() {
    let guarded = FINISHED.replace("Scale(p, f) ==", r"Scale(p, f) == 100 \div f > 0 /\");
    let folder = project("untyped", &[("SquaresProof.tla", &guarded)]);
    for command in [&["prove", "--kernel", "--no-infer"][..], &["baseline", "write"], &["baseline", "check"]]
    {
        let (code, text) = run_in(&folder, &[command, &["SquaresProof.tla"]].concat());
        assert!(code == 0 && (command[0] != "prove" || text.contains("untyped)")), "{text}");
    }
}

#[test]
fn a_lemma_closes_no_other_obligation() {
    let body = r"VARIABLE x
Add(n) == x' = x + n
LEMMA Step == ASSUME x \in Nat, NEW n \in Nat, Add(n) PROVE x' \in Nat
<1> QED
THEOREM Safe == x = 1000000000 /\ [][\E n \in {-1, 1} : Add(n)]_x => [](x \in Nat)";
    for (name, body) in [("action", body), ("lemma", &body.replace(r"NEW n \in Nat", r"NEW n \in Int"))] {
        let (code, text) = run_in(&example(name, body), &["M.tla", "--search", "1"]);
        assert!(code != 0 && text.contains("Safe: ") && !text.contains("Safe: proved"), "{text}");
    }
}

#[test]
fn a_proof_does_not_carry_over_to_a_replaced_definition() {
    let module = r"---- MODULE M ----
EXTENDS Integers, TLAPS
VARIABLE x
Amount == 1
Back == -1
Init == x = 1000000000
Next == x' = x + Amount
Inv == x \in Nat
Near == x > 999999990
LEMMA Step == Inv /\ Next => Inv'
<1> QED
====";
    let config = "INIT Init NEXT Next INVARIANT Inv CONSTRAINT Near CONSTANT Amount <- Back";
    let folder = project("replaced", &[("M.tla", module), ("M.cfg", config)]);
    let (code, text) = run_in(&folder, &["M.tla", "--search", "1"]);
    assert!(code != 0 && !text.contains("Inv: proved"), "{text}");
    assert!(!text.contains("Step: proved"), "{text}");

    let (code, text) = run_in(&folder, &["M.tla", "--search", "1", "--require-steps"]);
    assert!(code != 0 && !text.contains("Inv: proved"), "{text}");
    assert!(text.contains("\ncaveat: written proofs are about the module without replacements"), "{text}");
}

#[test]
fn a_proof_does_not_carry_over_to_a_generalized_definition() {
    let module = r"---- MODULE M ----
EXTENDS TLAPS
VARIABLE x
Node == {1}
Init == x \in Node
Next == x' \in Node
THEOREM Still == Init /\ [][Next]_x => [](\A n \in Node : n = x)
<1>1. Init => \A n \in Node : n = x
<1>2. Init /\ [Next]_x => Init'
<1> QED
====";
    let folder =
        project("generalized", &[("M.tla", module), ("M.cfg", "INIT Init NEXT Next CONSTANT Node = {a, b}")]);
    let (code, text) = run_in(&folder, &["M.tla"]);
    assert!(code != 0 && text.contains("3 written steps: 3 proved"), "{text}");
}

#[test]
fn baselines_and_certificates_repeat_a_proof_with_steps() {
    let folder = finished("stored");
    for arguments in [
        &["baseline", "write", "SquaresProof.tla"][..],
        &["baseline", "check", "SquaresProof.tla"],
        &["prove", "SquaresProof.tla", "--certificate", "proof.json"],
        &["confirm", "SquaresProof.tla", "--certificate", "proof.json"],
    ] {
        let (code, text) = run_in(&folder, arguments);
        assert_eq!(code, 0, "{arguments:?}: {text}");
    }
}

#[test]
fn shards_share_the_steps() {
    let sound = MIXED.replace("n + n > n", "n + n + 1 > n").replace("OMITTED", "OBVIOUS");
    for (name, body, expected) in [("sound", sound.as_str(), 0), ("mixed", MIXED, 3)] {
        let folder = example(name, body);
        for (shard, file, count) in [("1/2", "1.run", "3 written steps"), ("2/2", "2.run", "2 written steps")]
        {
            let (_, text) =
                run_in(&folder, &["prove", "M.tla", "--require-steps", "--shard", shard, "--save", file]);
            assert!(text.contains(count), "{text}");
        }

        let (code, text) = run_in(&folder, &["merge", "1.run", "2.run", "--require-complete"]);
        assert!(code == expected && text.contains("5 written steps"), "{text}");
        assert_eq!(run_in(&folder, &["merge", "1.run", "--require-complete"]).0, 3);
    }
}

#[test]
fn a_complete_proof_is_blocked_by_a_false_theorem_that_it_uses() {
    let body = r"VARIABLE x
Spec == x = 0 /\ [][x' = x + 1]_x
THEOREM Bounded == Spec => [](x \in Nat /\ x > LOW)
THEOREM Uses == Spec => [](x > LOW)
<1> QED BY Bounded, PTL
THEOREM Again == Spec => <>(x > LOW)
<1> QED BY Uses, PTL";
    for (name, low, holds) in [("usable", "-1", true), ("blocked", "0", false)] {
        let folder = example(name, &body.replace("LOW", low));
        for _ in 0..2 {
            let (code, text) =
                run_in(&folder, &["M.tla", "--require-steps", "--cache", "rw", "--cache-dir", "cache"]);
            assert_eq!(
                [code == 0, text.contains("Uses: proved"), text.contains("Again: proved")],
                [holds; 3],
                "{text}"
            );
        }
    }
}

/// Only its written proof has the invariant that `Meet` needs.
const STRIDES: &str = r"VARIABLES x, y
Spec == x = 0 /\ y = 0 /\ [][x' = x + 3 /\ y' = y + 7]_<<x, y>>
THEOREM Meet == Spec => [](x = 300 => y = 700)
<1> DEFINE Inv == x \in Nat /\ y \in Nat /\ 7 * x = 3 * y
<1>1. x = 0 /\ y = 0 => Inv
<1>2. Inv /\ [x' = x + 3 /\ y' = y + 7]_<<x, y>> => Inv'
<1>3. Inv => (x = 300 => y = 700)
<1> QED";

/// The theorems of a module that are proved, which must be the same when it runs again.
fn proved_twice(folder: &std::path::Path, module: &str) -> Vec<String> {
    let [first, second] = [(); 2].map(|()| {
        let text =
            run_in(folder, &[module, "--no-infer", "--search", "0", "--cache", "rw", "--cache-dir", "cache"])
                .1;
        let subjects = text.lines().filter_map(|it| Some(it.split_once(": proved")?.0.to_owned()));
        subjects.filter(|subject| subject != "kernel").collect::<Vec<_>>()
    });
    assert_eq!(first, second);
    first
}

#[test]
fn a_corollary_of_a_written_proof_needs_no_steps() {
    let theorems = r"
THEOREM Weaker == Spec => [](x = 300 => y > 699)
THEOREM Stronger == Spec => [](x = 300 => y > 700)
THEOREM FromStronger == Spec => [](x = 300 => y # 700)
THEOREM Natural == Spec => [](x \in Nat)
THEOREM Other == x = 0 /\ y = 0 /\ [][x' = x + 1 /\ y' = y]_<<x, y>> => [](x = 300 => y > 699)";
    let text = format!("{STRIDES}{theorems}");
    assert_eq!(proved_twice(&example("corollary", &text), "M.tla"), ["Meet", "Weaker", "Natural"]);
    assert_eq!(
        proved_twice(&example("false-premise", &text.replace("y + 7", "y + 6")), "M.tla"),
        ["Natural"]
    );
}

#[test]
fn a_corollary_does_not_follow_from_a_theorem_that_the_configuration_changes() {
    let strides = STRIDES.replace("y + 7", "y + Stride");
    let body = format!("Stride == 7\nShort == 6\n{strides}\nEarly == x < 9\nWeaker == x = 300 => y > 699");

    // The constraint hides the violation from the model check.
    for (name, replacement) in
        [("kept", ""), ("valued", "CONSTANT Stride = 6"), ("short", "CONSTANT Stride <- Short")]
    {
        let folder = example(&format!("corollary-{name}"), &body);
        let config = format!("SPECIFICATION Spec\nINVARIANT Weaker\nCONSTRAINT Early\n{replacement}\n");
        std::fs::write(folder.join("M.cfg"), config).expect("a writable folder");

        let expected: &[&str] = if replacement.is_empty() { &["Meet", "Weaker"] } else { &[] };
        assert_eq!(proved_twice(&folder, "M.tla"), expected, "{name}");
    }
}

#[test]
fn a_refinement_inherits_a_theorem_with_a_written_proof() {
    let refining = r"---- MODULE Low ----
EXTENDS Integers
VARIABLES x, y
High == INSTANCE M
Spec == x = 0 /\ y = 0 /\ [][x < 999 /\ x' = x + 3 /\ y' = y + 7]_<<x, y>>
THEOREM Types == Spec => [](x \in Nat /\ y \in Nat)
THEOREM Refines == Spec => High!Spec
THEOREM Inherited == Spec => [](x = 300 => y > 699)
====";

    for (high, low, n_proved) in [("y + 7", "y + 7", 3), ("y + 6", "y + 6", 2), ("y + 7", "y + 6", 1)] {
        let folder = example(&format!("inherited-{n_proved}"), &STRIDES.replace("y + 7", high));
        std::fs::write(folder.join("Low.tla"), refining.replace("y + 7", low)).expect("a writable folder");
        assert_eq!(proved_twice(&folder, "Low.tla"), ["Types", "Refines", "Inherited"][..n_proved]);
    }
}

#[test]
fn a_selected_proof_leaves_the_other_theorems_unproved() {
    let body = r"THEOREM Wrong == \A n \in Nat : n > 0
THEOREM Right == 1 > 0 OBVIOUS
THEOREM Derived == 0 > 0 BY Wrong";
    let folder = example("selected", body);

    let (code, text) = run_in(&folder, &["M.tla", "--only", "Right"]);
    assert!(code == 0 && text.contains("Right: proved") && text.contains("PARTIAL"), "{text}");

    let (code, text) = run_in(&folder, &["M.tla", "--only", "Derived"]);
    assert!(code == 1 && text.contains("Derived: blocked") && text.contains("Wrong: refuted"), "{text}");
}
