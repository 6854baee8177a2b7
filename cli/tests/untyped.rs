//! Tests of proofs that the kernel finds: their reports, their stored forms, and their separation from sorted proofs.

use std::fs;
use std::path::{Path, PathBuf};

use serde_json::Value;

use crate::program::{command, has_caveat, project, run_in};
use crate::schema::Schema;

/// `Rate[visits]` is undefined beyond the constraint, so the sorted prover has no proof. `Counted` needs the type
/// of `visits`, and `Alone` needs clauses about the lock.
const BATH: &str = r#"CONSTANT Guest VARIABLES pc, lock, visits
Rate == [n \in 0..9 |-> n]
Init == pc = [g \in Guest |-> "out"] /\ lock = FALSE /\ visits = 0
Go(g, from, to) == pc[g] = from /\ pc' = [pc EXCEPT ![g] = to]
Lock(g) == Go(g, "out", "door") /\ ~lock /\ lock' = TRUE /\ UNCHANGED visits
Enter(g) == Go(g, "door", "in") /\ Rate[visits] < 99 /\ visits' = visits + 1 /\ UNCHANGED lock
Leave(g) == Go(g, "in", "out") /\ lock' = FALSE /\ UNCHANGED visits
Next == \E g \in Guest : Lock(g) \/ Enter(g) \/ Leave(g)
Early == visits < 4
Counted == visits >= 0
Alone == \A g, h \in Guest : pc[g] = "in" /\ pc[h] = "in" => g = h"#;

fn bath(name: &str, body: &str, invariants: &str) -> PathBuf {
    let module = format!("---- MODULE M ----\nEXTENDS Integers\n{body}\n====\n");
    let config =
        format!("INIT Init NEXT Next CONSTANT Guest = {{a, b}} CONSTRAINT Early INVARIANTS {invariants}");
    project(&format!("untyped-{name}"), &[("M.tla", &module), ("M.cfg", &config)])
}

fn succeeds(folder: &Path, args: &[&str]) -> String {
    let (code, text) = run_in(folder, args);
    assert_eq!(code, 0, "{args:?}: {text}");
    text
}

#[test]
fn a_proof_says_what_it_leaves_open_and_is_found_again() {
    let folder = bath("rerun", BATH, "Counted Alone");
    for _ in 0..2 {
        let text = succeeds(&folder, &["M.tla", "--cache", "rw", "--cache-dir", "cache", "-v"]);
        let last = text.lines().last().unwrap_or_default();
        assert!(
            last.starts_with("PROVED: 2 theorems for all sizes of `Guest`; proved by the kernel; "),
            "{text}"
        );
        assert!(has_caveat(&text, "; evaluation errors"), "{text}");
        assert!(text.contains(r"/\ visits \in Nat"), "{text}");
    }

    // The stored proof does not carry over to a lock that three guests can pass.
    let text = fs::read_to_string(folder.join("M.tla")).expect("the module");
    let broken = text.replace("~lock", r"(~lock \/ \E h, k \in Guest \ {g} : h # k)");
    fs::write(folder.join("M.tla"), broken).expect("a writable folder");
    let (code, text) = run_in(&folder, &["M.tla", "--cache", "rw", "--cache-dir", "cache"]);
    assert!(code != 0 && text.contains("Counted: proved") && !text.contains("Alone: proved"), "{text}");
}

#[test]
fn a_proof_has_obligations_a_baseline_and_a_certificate() {
    let folder = bath("stored", BATH, "Counted");
    let report: Value =
        serde_json::from_str(&succeeds(&folder, &["M.tla", "--format", "json"])).expect("JSON");
    Schema::strict("json").assert_valid("untyped", &report);
    assert_eq!(report["modules"][0]["theorems"][0]["by"], "untyped");

    let text = succeeds(&folder, &["explain", "Counted.untyped.step.Enter.Counted", "M.tla"]);
    assert!(text.contains("kernel: Z3 has proved it") && text.contains("inferred_"), "{text}");

    succeeds(&folder, &["baseline", "write", "M.tla"]);
    let baseline = fs::read_to_string(folder.join("M.baseline")).expect("a baseline");
    let mut costs = baseline.lines().filter_map(|it| it.split_once(" kernel ")?.1.trim().parse::<u64>().ok());
    assert!(costs.any(|it| it > 0), "{baseline}");

    assert!(succeeds(&folder, &["baseline", "check", "M.tla"]).contains("AS RECORDED"));
    succeeds(&folder, &["M.tla", "--certificate", "proof.json"]);
    succeeds(&folder, &["confirm", "M.tla", "--certificate", "proof.json"]);
}

#[test]
fn the_invariant_can_be_written_and_tried() {
    let folder = bath("written", BATH, "Alone");
    succeeds(&folder, &["infer", "M.tla", "--write"]);
    succeeds(&folder, &["M.tla", "--no-infer"]);
    succeeds(&folder, &["try", "M.tla"]);
}

#[test]
fn a_dead_action_is_still_an_error() {
    let module = r"---- MODULE M ----
EXTENDS Integers
VARIABLE x
Count == <<1>>[x] > 0 /\ x' = x + 1
Dead == x < 0 /\ x' = 0
THEOREM Natural == x = 1 /\ [][Count \/ Dead]_x => [](x \in Nat)
====";
    let (code, text) = run_in(&project("untyped-dead", &[("M.tla", module)]), &["M.tla"]);
    assert!(code != 0 && text.contains("untyped") && text.contains("error[dead-action]"), "{text}");
}

/// Only the kernel proves `Apart`, whose second conjunct is not well defined. `Ends` needs the first.
#[test]
fn a_sorted_proof_does_not_assume_an_untyped_one() {
    let module = r"---- MODULE M ----
EXTENDS Integers
VARIABLE x
Spec == x = 5 /\ [][x # 0 /\ x' = x - 1]_x
THEOREM Apart == Spec => [](x \in Nat /\ (<<1>>[x] > 0 \/ ~(<<1>>[x] > 0)))
RECURSIVE Same(_)
Same(n) == IF n < 0 THEN 0 ELSE IF n = 0 THEN 1 ELSE IF Same(n - 1) = 1 THEN 1 ELSE 2
THEOREM Ends == Spec => [](Same(x) # 0 \/ x = -5)
====";
    let (code, text) = run_in(&project("untyped-separate", &[("M.tla", module)]), &["M.tla", "--no-infer"]);
    assert!(
        code == 3 && text.contains("Apart: proved") && text.contains("the well-definedness of Apart"),
        "{text}"
    );
}

#[test]
fn the_example_of_the_manual_is_proved_and_its_twin_is_not() {
    let page = include_str!("../../docs/untyped-proofs.md");
    let module = page.split("```").nth(1).and_then(|it| it.strip_prefix("pax\n")).expect("an example");
    let text = succeeds(&project("untyped-manual", &[("Example.tla", module)]), &["Example.tla"]);
    assert!(has_caveat(&text, "; evaluation errors are not excluded"), "{text}");

    let twin = module.replace("visits >= 0", r"fee \in Nat");
    let (code, text) = run_in(&project("untyped-manual-twin", &[("Example.tla", &twin)]), &["Example.tla"]);
    assert!(
        code == 3 && text.contains("no-value") && text.contains("`Next` may not preserve `Counted`"),
        "{text}"
    );
}

/// Each level of definitions doubles the conditions under which `f` is applied.
#[test]
#[ignore = "ci: a costly variation of the other tests here"]
fn a_value_that_is_too_large_for_the_sorted_prover_stops_no_other_proof() {
    let levels: Vec<String> =
        (0..14).map(|n| format!("F{}(a) == IF a > {n} THEN F{n}(a + 1) ELSE F{n}(2 * a)", n + 1)).collect();
    let module = r"---- MODULE M ----
EXTENDS Integers
VARIABLES f, x, n
F0(a) == f[a]
LEVELS
Spec == f = <<1>> /\ x = 0 /\ n = 0 /\ [][x' = F14(x) /\ n' = n + 1 /\ f' = f]_<<f, x, n>>
THEOREM Counted == Spec => [](n \in Nat)
THEOREM Typed == Spec => [](x \in Int)
====";
    let folder = project("untyped-large", &[("M.tla", &module.replace("LEVELS", &levels.join("\n")))]);

    let (code, text) = run_in(&folder, &["M.tla", "--no-infer", "--search", "0"]);
    assert!(code == 3 && text.contains("Counted: proved") && text.contains("is too large to show"), "{text}");
}

#[test]
fn an_undefined_term_is_no_obstacle_if_the_open_step_does_not_read_it() {
    let folder = bath("unread", &BATH.replace("~lock", r"~lock /\ Rate[visits] < 99"), "Alone");
    let (code, text) = run_in(&folder, &["M.tla", "--search", "0", "--format", "short"]);
    assert!(code == 3 && text.contains("`Alone` is not proved: `Enter` may not preserve `Alone`"), "{text}");
    assert!(!text.contains("no-value"), "{text}");
}

/// Sort inference rejects a pattern over tuples that are also sequences. `Few` is false beyond the constraint.
const UNSORTED: &str = r"INSTANCE Sequences
CONSTANT Guest VARIABLES pair, visits
Init == pair = <<1, 2>> /\ visits = [g \in Guest |-> 0]
Next == \E g \in Guest : \E <<u, v>> \in {pair} : pair' = Append(Tail(pair), u) /\ visits' = [visits EXCEPT ![g] = @ + 1]
Early == \A g \in Guest : visits[g] < 2
Counted == \A g \in Guest : visits[g] >= 0
Few == \A g \in Guest : visits[g] < 9";

#[test]
fn a_theorem_without_sorts_is_proved_and_its_twin_is_not() {
    let args = ["M.tla", "--cache", "rw", "--cache-dir", "cache"];
    let (folder, twin) =
        (bath("unsorted", UNSORTED, "Counted"), bath("unsorted-twin", UNSORTED, "Counted Few"));

    for _ in 0..2 {
        let text = succeeds(&folder, &args);
        assert!(text.contains("for the sizes that the module allows for `Guest`"), "{text}");
        assert!(
            has_caveat(&text, "the check `dead-actions` was not run") && !text.contains("error["),
            "{text}"
        );

        let (code, text) = run_in(&twin, &args);
        assert!(
            code == 3 && text.contains("Counted: proved") && text.contains("`Next` may not preserve `Few`"),
            "{text}"
        );
        assert_eq!(text.matches("error[unsupported-construct]").count(), 1, "{text}");
    }
}

#[test]
fn no_command_takes_the_placeholder_of_a_theorem_for_its_statement() {
    let body =
        format!("{UNSORTED}\nSpec == Init /\\ [][Next]_<<pair, visits>>\nTHEOREM Bounded == Spec => []Few");
    let folder = bath("placeholder", &body, "Few");
    let importing = "---- MODULE N ----\nCONSTANT Guest VARIABLES pair, visits\nI == INSTANCE M\n\
                     THEOREM Again == I!Spec => []I!Few BY I!Bounded\n====\n";
    fs::write(folder.join("N.tla"), importing).expect("a writable folder");

    let commands: [&[&str]; 5] = [
        &["try", "M.tla", "Counted"],
        &["infer", "M.tla", "--seconds", "5"],
        &["extract", "M.tla", "--out", "code"],
        &["M.tla", "--kernel"],
        &["N.tla"],
    ];
    for args in commands {
        let (code, text) = run_in(&folder, args);
        assert!(code != 0 && code < 70 && !text.contains("Usage:"), "{args:?}: {text}");
        assert!(
            ["Few", "Bounded", "Again"].iter().all(|it| !text.contains(&format!("{it}: proved"))),
            "{args:?}: {text}"
        );
    }
}

#[test]
fn a_conjunct_that_a_sample_violates_gets_no_preconditions() {
    let body = format!(
        "{BATH}\nRECURSIVE Zero(_)\nZero(n) == IF n =< 0 THEN 0 ELSE Zero(n - 1)\nBelow(n) == \\A g \\in Guest : visits < n\nFew == Zero(1) = 0 /\\ (lock => Below(6))"
    );
    let folder = bath("sampled", &body, "Few Alone");
    let output = command(&["M.tla", "-vv"]).current_dir(folder).output().expect("the program runs");
    let [report, log] = [&output.stdout, &output.stderr].map(|it| String::from_utf8_lossy(it));

    assert!(report.contains("Alone: proved") && report.contains("warning[outside-model]: `Few`"), "{report}");
    assert!(log.contains("false in a sample: Few.2"), "{log}");
    assert!(!log.lines().any(|it| it.contains("preconditions of") && it.contains("Few")), "{log}");
}

#[test]
fn an_override_of_the_short_sequences_is_dropped_only_where_no_proof_needs_it() {
    let module = r"---- MODULE M ----
EXTENDS Integers, Sequences
CONSTANT Max VARIABLE s
Words == UNION {[1..n -> {0, 1}] : n \in 1..Max}
Few == {<<0>>}
Init == s = <<>>
Next == s' \in Words
Short == Len(s) =< Max
Zeros == \A i \in DOMAIN s : s[i] = 0
====";
    let config = "INIT Init NEXT Next CONSTANTS Max = 2 Words <- Few INVARIANTS Short Zeros";
    let text = succeeds(&project("untyped-words", &[("M.tla", module), ("M.cfg", config)]), &["M.tla"]);
    assert!(text.contains("\nassuming: `Words <- Few`"), "{text}");
    assert!(text.contains("\nscope: `Short` also for any `Max`"), "{text}");
}

#[test]
fn a_specification_below_an_existential_quantifier_has_one_arbitrary_witness() {
    let claims = [
        (r"Spec => [](\A p \in P : x[p] >= 0)", true),
        (r"Spec => [](\A p \in P : x[p] >= 1)", false),
        (r"Spec => [](\A p \in P : x[p] = 0)", false),
        (r"\A k \in Nat : Spec => From(k)", false),
    ];
    for (claim, is_true) in claims {
        let module = format!(
            r"---- MODULE M ----
EXTENDS Integers CONSTANT P VARIABLE x
From(n) == x = [p \in P |-> n] /\ [][\E p \in P : x' = [x EXCEPT ![p] = @ + n]]_x
Spec == \E n \in Nat : From(n)
THEOREM {claim}
===="
        );
        let (code, text) = run_in(&project("untyped-existential", &[("M.tla", &module)]), &["M.tla"]);
        assert!(if is_true { code == 0 } else { matches!(code, 1 | 3) }, "{claim}: {text}");
    }
}

#[test]
fn a_counterexample_to_induction_assigns_an_undefined_term_that_does_not_matter() {
    let has_counterexample = |guard: &str, invariant: &str| {
        let module = format!(
            r"---- MODULE M ----
EXTENDS Integers VARIABLES x, y, fee
Rate == [n \in 0..1 |-> 1]
Next == \E k \in 2..3 : {guard} /\ x' = x + y /\ y' = y /\ fee' = Rate[k] + 7
THEOREM x = 0 /\ y = 0 /\ fee = 1 /\ [][Next]_<<x, y, fee>> => [](y \in 0..1 /\ {invariant})
===="
        );
        let (code, text) = run_in(&project("untyped-step", &[("M.tla", &module)]), &["M.tla", "--no-infer"]);
        assert!(matches!(code, 1 | 3), "{text}");
        text.contains("undefined terms have arbitrary values")
    };

    assert!(has_counterexample("TRUE", r"x \in 0..1"));
    assert!(!has_counterexample("Rate[k] = 0", r"x \in 0..1"));
    assert!(!has_counterexample("TRUE", "fee = 1"));
}

#[test]
fn an_equation_with_a_conditional_sum_is_proved_by_the_kernel() {
    let body = r"CONSTANT Guest VARIABLES inside, paid, total
RECURSIVE Sum(_, _)
Sum(f, S) == IF S = {} THEN 0 ELSE LET g == CHOOSE g \in S : TRUE IN f[g] + Sum(f, S \ {g})
Init == inside = [g \in Guest |-> FALSE] /\ paid = [g \in Guest |-> 0] /\ total = 0
Enter(g, n) == ~inside[g] /\ paid' = [paid EXCEPT ![g] = n] /\ total' = total + n
Leave(g) == inside[g] /\ paid' = paid /\ total' = total - paid[g]
Next == \E g \in Guest : inside' = [inside EXCEPT ![g] = ~@] /\ (Leave(g) \/ \E n \in 1..2 : Enter(g, n))
Early == TRUE
Balanced == total = Sum([g \in Guest |-> IF inside[g] THEN paid[g] ELSE 0], Guest)";
    let folder = bath("balanced", body, "Balanced");
    let output = command(&["M.tla", "-vv"]).current_dir(folder).output().expect("the program runs");
    let log = String::from_utf8_lossy(&output.stderr);

    assert!(output.status.success(), "{log}");
    assert!(log.lines().any(|it| it.contains("the kernel's pass") && it.contains("n_proved=1")), "{log}");
}
