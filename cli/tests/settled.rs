//! Tests of the verdicts that `prove` gives a TLC model without an inductive proof for its whole family: a complete
//! search as the proof, and "proved if".

use std::fs;

use crate::program::{folder, run};

/// A counter whose invariant is true but not inductive.
const COUNTER: &str = "VARIABLE x\nInit == x = 0\nNext == x' = (x + 2 * Step) % 12\nInv == x # 7\n";

/// Proves the module `M` with its invariant `Inv`.
fn prove_with(name: &str, body: &str, config: &str, options: &[&str]) -> (i32, String) {
    let stem = folder(&format!("settled-{name}")).join("M").display().to_string();
    let module = format!("---- MODULE M ----\nEXTENDS Integers, FiniteSets, TLC\n{body}\n====\n");
    fs::write(format!("{stem}.tla"), module).expect("a module");
    let config = format!("INIT Init\nNEXT Next\nINVARIANT Inv\nCHECK_DEADLOCK FALSE\n{config}\n");
    fs::write(format!("{stem}.cfg"), config).expect("a configuration");
    run(&[&[&stem, "--no-kernel"], options].concat())
}

fn prove(name: &str, body: &str, config: &str) -> (i32, String) {
    prove_with(name, body, config, &[])
}

/// Proves [`COUNTER`] without inference, so that only the search can succeed.
fn prove_without_inference(name: &str, definitions: &str, config: &str) -> (i32, String) {
    prove_with(name, &format!("{definitions}\n{COUNTER}"), config, &["--no-infer"])
}

#[test]
fn a_complete_search_proves_a_model_without_parameters() {
    let (code, text) = prove_without_inference("closed", "Step == 3", "");
    assert!(code == 0 && text.contains("model-check") && text.contains("for this model"), "{text}");
}

#[test]
fn a_complete_search_goes_beyond_the_brief_check() {
    let prove = |modulus: u32, avoided: u32, search: &str| {
        let body = format!(
            r"VARIABLES x, y
Init == x = 0 /\ y \in 1..100
Next == x' = (x + 2) % {modulus} /\ y' = y
Inv == x # {avoided}"
        );
        prove_with("longer", &body, "", &["--no-infer", "--search", search])
    };

    let (code, text) = prove(5_000, 7, "10");
    assert!(
        code == 0
            && text.contains("(1 obligation, model-check)")
            && text.ends_with("by a complete search, which is no proof\n"),
        "{text}"
    );

    let (code, text) = prove(5_000, 4_100, "10");
    assert!(code == 1 && text.contains("x = 4100"), "{text}");

    assert_eq!(prove(60_000, 7, "10").0, 3);
}

#[test]
fn a_search_that_leaves_out_behaviors_is_no_proof() {
    let cases = [
        ("choice", r"Step == CHOOSE n \in {3, 4} : TRUE", ""),
        ("arms", "Step == CASE 1 < 2 -> 3 [] 2 < 3 -> 4", ""),
        ("draw", "Step == RandomElement({3})", ""),
        ("order", "INSTANCE SequencesExt\nStep == SetToSeq({3, 4})[1]", ""),
        ("divisor", r"Step == (-6) \div (-2)", ""),
        ("parameter", "CONSTANT Step", "CONSTANT Step = 3"),
        ("constraint", "Step == 3\nAll == TRUE", "CONSTRAINT All"),
    ];
    for (name, definitions, config) in cases {
        let (_, text) = prove_without_inference(name, definitions, config);
        assert!(text.contains("holds in all") && !text.contains(", model-check)"), "{name}: {text}");
    }
}

#[test]
fn a_search_does_not_fix_a_variable_that_the_subscript_lacks() {
    let stem = folder("settled-subscript").join("M").display().to_string();
    let module = "---- MODULE M ----\nVARIABLES x, y\n\
                  Spec == x = 0 /\\ y = 0 /\\ [][x' = x /\\ y' = y]_x\nInv == y # 1000\n====\n";
    fs::write(format!("{stem}.tla"), module).expect("a module");
    fs::write(format!("{stem}.cfg"), "SPECIFICATION Spec\nINVARIANT Inv\n").expect("a configuration");

    let (code, text) = run(&[&stem]);
    assert!(code != 0 && text.contains("holds in"), "{text}");
}

#[test]
fn a_search_proves_liveness_only_if_a_fair_behavior_exists() {
    let prove = |name: &str, starts: &str, fairness: &str, target: u32| {
        let stem = folder(&format!("settled-{name}")).join("M").display().to_string();
        let module = format!(
            "---- MODULE M ----\nEXTENDS Integers\nVARIABLE x\nOther == x = 1 /\\ x' = 7\n\
             Next == x # 1 /\\ x' = IF x % 2 = 0 THEN x \\div 2 ELSE 3 * x + 1\n\
             Spec == x \\in {starts} /\\ [][Next]_x /\\ {fairness}\nLive == <>(x = {target})\n====\n"
        );
        fs::write(format!("{stem}.tla"), module).expect("a module");
        let config = "SPECIFICATION Spec\nPROPERTY Live\nCHECK_DEADLOCK FALSE\n";
        fs::write(format!("{stem}.cfg"), config).expect("a configuration");
        run(&[&stem, "--no-kernel"])
    };

    let (code, text) = prove("fair", "{27}", "WF_x(Next)", 1);
    assert!(code == 0 && text.contains("(1 obligation, model-check)"), "{text}");

    for (name, condition) in
        [("missing-action", "WF_x(Other)"), ("unreachable", "[]<>(x = 9)"), ("left", "<>[](x = 27)")]
    {
        let (code, text) = prove(name, "{27}", &format!("WF_x(Next) /\\ {condition}"), 11111);
        assert!(
            code == 7 && text.contains("`Live` is vacuous") && text.contains("has no fair behavior"),
            "{name}: {text}"
        );
    }

    let (_, text) = prove("partly-fair", "{0, 27}", "WF_x(Next) /\\ WF_x(Other)", 0);
    assert!(
        text.contains("(1 obligation, model-check)") && text.contains("may hold only vacuously"),
        "{text}"
    );
}

#[test]
fn a_bound_that_excludes_a_violation_is_named_but_not_assumed() {
    let sentinel = "CONSTANT Top\nVARIABLES value, valid\nNone == 500\nInit == value = None /\\ valid = FALSE\n\
                    Next == value' \\in 0..Top /\\ valid' = TRUE\nInv == valid => value # None";
    let (code, text) = prove("sentinel", sentinel, "CONSTANT Top = 3");
    assert!(code == 3 && text.contains("proved if `Top < None`"), "{text}");

    let negative = sentinel.replace("500", "-500").replace("0..Top", "-Top..Top");
    let (code, text) = prove("negative", &negative, "CONSTANT Top = 3");
    assert!(code == 3 && text.contains("proved if `Top < -None`"), "{text}");

    let single = "CONSTANT Writer\nVARIABLE seen\nInit == seen = {}\n\
                  Next == \\E w \\in Writer : seen' = seen \\cup {w}\nInv == \\A a, b \\in seen : a = b";
    let (code, text) = prove("single", single, "CONSTANT Writer = {w}");
    assert!(code == 3 && text.contains("proved if `\\A e1 \\in Writer"), "{text}");
}

#[test]
fn a_bound_that_excludes_a_violation_is_named_without_a_proof() {
    // The conjunct about `x` is true, but its proof needs an invariant.
    let body = "CONSTANT Top\nVARIABLES value, valid, x\nNone == 500\n\
                Init == value = None /\\ valid = FALSE /\\ x = 0\n\
                Next == value' \\in 0..Top /\\ valid' = TRUE /\\ x' = (x + 2) % 12\n\
                Inv == (valid => value # None) /\\ x # 7";
    let (code, text) = prove_with("open-sentinel", body, "CONSTANT Top = 3", &["--no-infer"]);
    assert!(code == 3 && text.contains("assuming `Top < None` excludes a trace"), "{text}");
    assert!(!text.contains("proved if"), "{text}");
}

#[test]
fn an_interval_generalizes_to_intervals() {
    let body =
        "CONSTANT Level\nVARIABLE x\nInit == x \\in Level\nNext == x > 0 /\\ x' = x - 1\nInv == x \\in Level";
    let (code, text) = prove("interval", body, "CONSTANT Level = {0, 1, 2}");
    assert!(code == 0 && text.contains("all sizes of `Level`") && text.contains("Level = 0 .. k"), "{text}");

    let (code, text) = prove("gap", body, "CONSTANT Level = {0, 2}");
    assert_eq!(code, 1, "{text}");
}

#[test]
fn strings_generalize_unless_the_module_names_one() {
    let body = |first: &str| {
        format!("CONSTANT Node\nVARIABLE x\nInit == {first}\nNext == x' \\in Node\nInv == x \\in Node")
    };
    let (code, text) = prove("unnamed", &body("x \\in Node"), "CONSTANT Node = {\"a\", \"b\"}");
    assert!(code == 0 && text.contains("all sizes of `Node`"), "{text}");

    let (code, text) = prove("named", &body("x = \"a\""), "CONSTANT Node = {\"a\", \"b\"}");
    assert!(code == 0 && !text.contains("all sizes"), "{text}");
}

#[test]
fn strings_keep_their_values_if_the_proof_needs_them() {
    let body = "CONSTANT Node\nVARIABLE seen\nInit == seen = {}\nNext == \\E n \\in Node : seen' = seen \\cup {n}\n\
                Inv == seen \\subseteq Node /\\ Cardinality(seen) =< 2";
    let (code, text) = prove("counted", body, "CONSTANT Node = {\"a\", \"b\"}");
    assert!(code == 0 && text.contains("for this model"), "{text}");
}

#[test]
fn a_condition_of_definedness_is_inferred_like_a_property() {
    let body = "CONSTANTS Seat, Nobody\nVARIABLES on, speaker, turns\n\
                Init == on = FALSE /\\ speaker = Nobody /\\ turns = [s \\in Seat |-> 0]\n\
                Take == \\E s \\in Seat : on' = TRUE /\\ speaker' = s /\\ turns' = [turns EXCEPT ![s] = 1]\n\
                Drop == on' = FALSE /\\ speaker' = Nobody /\\ turns' = turns\nNext == Take \\/ Drop\n\
                Inv == on => turns[speaker] = 1";
    let (code, text) = prove("defined", body, "CONSTANTS Seat = {a, b} Nobody = Nobody");
    assert!(code == 0 && text.contains("all sizes of `Seat`"), "{text}");
}
