//! Tests of what the schedule promises: `try` and `prove` agree, the model check goes on, and every run has a report.

use std::fs;
use std::path::Path;

use crate::program::{folder, root, run};

/// Writes the module `M` and its configuration, if it has one. Returns the path of the module.
fn write(folder: &Path, body: &str, config: &str) -> String {
    let module = folder.join("M.tla");
    fs::write(&module, format!("---- MODULE M ----\nEXTENDS Integers\n{body}\n====\n")).expect("a module");
    if !config.is_empty() {
        fs::write(folder.join("M.cfg"), config).expect("a configuration");
    }
    module.display().to_string()
}

#[test]
fn prove_proves_what_try_has_saved() {
    let folder = folder("schedule-saved");
    for file in ["Tickets.tla", "Tickets.cfg", "Tickets.conjuncts"] {
        fs::copy(root().join("examples").join(file), folder.join(file)).expect("an example");
    }
    let [module, conjuncts] =
        ["Tickets.tla", "Tickets.conjuncts"].map(|it| folder.join(it).display().to_string());

    // Without samples, nothing else could find these conjuncts.
    assert_eq!(run(&[&module, "--search", "0", "--no-kernel"]).0, 3);
    assert_eq!(run(&["try", &module, "--from", &conjuncts, "--write"]).0, 0);
    let (code, text) = run(&[&module, "--search", "0", "--no-kernel"]);
    assert!(code == 0 && text.contains("PROVED: 1 theorem for all sizes"), "{text}");
}

/// `copy` stays below 10 because `low` does, and that because it is at most `high`, which no conjunct says.
const CHAIN: &str = r"VARIABLES high, low, copy
Init == high = 5 /\ low = 0 /\ copy = 0
Lower == high' \in low..high /\ UNCHANGED <<low, copy>>
Raise == low' = high /\ UNCHANGED <<high, copy>>
Copy == copy' = low /\ UNCHANGED <<high, low>>
Spec == Init /\ [][Lower \/ Raise \/ Copy]_<<high, low, copy>>
THEOREM Safe == Spec => [](copy < 10)
";

#[test]
fn an_open_conjunct_is_named() {
    let module = write(&folder("schedule-open"), &format!("{CHAIN}Conjunct1 == low < 10"), "");
    let (code, text) = run(&[&module, "--search", "0"]);
    assert!(code == 3 && text.contains("`Raise` may not preserve `Conjunct1`"), "{text}");
}

#[test]
fn a_false_or_unused_conjunct_changes_no_verdict() {
    let conjuncts =
        "Conjunct1 == low < 10 /\\ high < 10\nConjunct2 == copy = 0\nConjunct3 == low # 3 \\/ high = 4";
    let (code, text) =
        run(&[&write(&folder("schedule-false"), &format!("{CHAIN}{conjuncts}"), ""), "--search", "0"]);
    assert!(code == 0 && text.contains("PROVED: 1 theorem"), "{text}");

    // The false conjunct would prove this.
    let wrong = format!("{}{conjuncts}", CHAIN.replace("copy < 10", "copy < 1"));
    assert_eq!(run(&[&write(&folder("schedule-wrong"), &wrong, "")]).0, 1);
}

#[test]
#[ignore = "ci: inference fails slowly on the square"]
fn no_state_is_shown_that_a_saved_conjunct_excludes() {
    let body = r"VARIABLES area, shown
Init == area = 1 /\ shown = 1
Scale == \E f \in Nat : area' = area * f * f /\ UNCHANGED shown
Show == shown' = area /\ UNCHANGED area
THEOREM Safe == Init /\ [][Scale \/ Show]_<<area, shown>> => [](shown # 7 /\ shown # 12)
Conjunct1 == \E side \in Nat : area = side * side";
    let (code, text) = run(&[&write(&folder("schedule-excluded"), body, ""), "--search", "1"]);
    assert!(code == 3 && text.contains("`Conjunct1`") && !text.contains("area = 7"), "{text}");
}

#[test]
fn the_model_check_goes_on_while_a_property_is_open() {
    let body = r"CONSTANT Top
VARIABLES x, y
Init == x = 0 /\ y \in 1..1000
Next == x < Top /\ x' = x + 1 /\ y' = y
Inv == x * 1000 + y # 250777";
    let config = "INIT Init NEXT Next INVARIANT Inv CONSTANT Top = 300 CHECK_DEADLOCK FALSE";
    let module = write(&folder("schedule-continued"), body, config);
    for jobs in ["1", "2"] {
        let (code, text) = run(&[&module, "-j", jobs, "--no-infer"]);
        assert!(text.contains("stopped after 200,000 states"), "{text}");
        assert!(
            code == 1 && text.contains("VIOLATED: invariant `Inv` is violated after 250 steps"),
            "{text}"
        );
    }
}

#[test]
fn a_trace_is_found_in_a_step_that_a_limit_has_ended() {
    let body = r"VARIABLE x
Init == x = 1
Next == \E a \in x..999999, b \in x..999999 : a * b = 6 /\ x' = 6
Inv == x # 6";
    let module = write(&folder("schedule-replay"), body, "INIT Init NEXT Next INVARIANT Inv");
    let (code, text) = run(&["model-check", &module, "-j", "1", "--timeout", "1"]);
    assert!(code == 1 && text.contains("x = 6"), "{text}");
}

#[test]
fn shared_terms_do_not_keep_a_run_from_its_report() {
    let doubling = |n: u32| format!("<1> DEFINE d{n} == d{0} + d{0}\n", n - 1);
    let definitions: String = (1..=50).map(doubling).collect();
    let body = format!(
        "THEOREM ASSUME NEW x \\in Nat PROVE x >= 0\n<1> DEFINE d0 == x\n{definitions}<1>1. d50 >= 0 OBVIOUS\n<1> QED OBVIOUS"
    );
    let module = write(&folder("schedule-shared"), &body, "");
    let (_, text) = run(&[&module, "--require-steps", "--time-limit", "2"]);
    assert!(text.contains("2 written steps"), "{text}");
}

#[test]
fn a_configuration_without_a_module_is_in_every_report() {
    let folder = folder("schedule-orphan");
    fs::write(folder.join("Lost.cfg"), "SPECIFICATION Spec").expect("a configuration");
    for (format, expected) in [("github", "::error"), ("json", "invalid-configuration"), ("junit", "<error")]
    {
        let (code, text) = run(&[&folder.display().to_string(), "--format", format]);
        assert!(code == 2 && text.contains(expected), "{format}: {text}");
    }
}
