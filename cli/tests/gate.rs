//! Tests of the gate: in every command and format, a proof counts only if the kernel has checked it.

use serde_json::{Value, json};

use crate::program::{
    SOUND, assert_output, command_in, empty_folder, fresh_command, module, project, run, run_in,
};

/// Both lemmas are proved, but the kernel confirms only `Plain`: it has no rule for a lexicographic measure.
pub(crate) const HALF_CONFIRMED: &str = "---- MODULE Example ----
EXTENDS Integers
LEMMA Plain == 1 < 2
RECURSIVE Down(_, _)
Down(m, n) == IF m =< 0 THEN 0 ELSE IF n =< 0 THEN Down(m - 1, m) ELSE Down(m, n - 1)
LEMMA Hard == Down(1, 0) = 0 /\\ Down(0, 1) = 0 /\\ Down(1, 1) = 0
====
";

const REFUSED: &str = "NOT CONFIRMED: 1 of 2 theorems proved; the kernel does not confirm `Hard`\n";

/// The report for [`HALF_CONFIRMED`] in a format. The exit code must be 3.
fn report(format: &str) -> String {
    let (code, text) = run(&[&module(format, HALF_CONFIRMED), "--format", format]);
    assert_eq!(code, 3, "{text}");
    text
}

fn parse(text: &str) -> Value {
    serde_json::from_str(text).expect("JSON")
}

#[test]
fn the_last_line_says_that_all_theorems_are_confirmed() {
    let (code, text) = run(&[&module("all", SOUND)]);
    assert_eq!(code, 0, "{text}");
    assert!(text.ends_with("PROVED: 2 theorems for any `N`; confirmed by the kernel\n"), "{text}");
}

#[test]
fn text_marks_each_theorem() {
    let text = report("human");
    assert!(text.contains("kernel: confirmed `Plain`\nkernel: not confirmed: `Hard` ("), "{text}");
    assert!(text.ends_with(REFUSED), "{text}");
}

#[test]
fn json_marks_each_theorem() {
    let json = parse(&report("json"));
    let theorems = json["modules"][0]["theorems"].as_array().expect("theorems");
    let marks: Vec<Value> =
        theorems.iter().map(|it| json!([it["name"], it["verdict"], it["confirmed"]])).collect();
    assert_eq!(marks, [json!(["Plain", "proved", true]), json!(["Hard", "unconfirmed", false])]);
    assert_eq!(json["modules"][0]["kernel"]["confirmed"], false);
    assert_eq!(json["verified"], false);
}

#[test]
fn sarif_marks_each_theorem() {
    let sarif = parse(&report("sarif"));
    let expected = json!([
        {"module": "Example", "theorem": "Plain", "confirmed": true},
        {"module": "Example", "theorem": "Hard", "confirmed": false},
    ]);
    assert_eq!(sarif["runs"][0]["properties"]["theorems"], expected);
    assert_eq!(sarif["runs"][0]["results"][0]["ruleId"], "not-confirmed");
}

#[test]
fn junit_marks_each_theorem() {
    let text = report("junit");
    assert!(text.contains(r#"<property name="confirmed" value="Plain"/>"#), "{text}");
    assert!(text.contains(r#"<property name="not-confirmed" value="Hard"/>"#), "{text}");
    assert!(text.contains("<failure") || text.contains("<error"), "{text}");
}

#[test]
fn github_annotations_mark_each_theorem() {
    let text = report("github");
    let [plain, hard] = text.lines().collect::<Vec<_>>()[..] else { panic!("{text}") };
    assert!(plain.starts_with("::debug::") && plain.ends_with("the kernel confirms `Plain`"), "{text}");
    assert!(hard.starts_with("::error ") && hard.contains("the kernel does not confirm `Hard`"), "{text}");
}

#[test]
fn html_marks_each_theorem() {
    let text = report("html");
    let [plain, hard] = [">proved, confirmed<", ">not confirmed<"].map(|mark| text.find(mark));
    assert!(plain.is_some() && plain < hard, "{plain:?}, {hard:?}");
}

#[test]
fn no_kernel_confirms_nothing() {
    let file = module("skipped", SOUND);
    let (code, text) = run(&[&file, "--no-kernel"]);
    assert!(
        code == 0 && text.ends_with("PROVED: 2 theorems for any `N`; the kernel's check was skipped\n"),
        "{text}"
    );

    let json = parse(&run(&[&file, "--no-kernel", "--format", "json"]).1);
    assert_eq!(json["modules"][0]["kernel"], Value::Null);
    assert_eq!(json["modules"][0]["theorems"][0]["confirmed"], false);
    assert_eq!(run(&[&file, "--no-kernel", "--kernel"]).0, 2);
}

#[test]
fn a_failure_of_another_theorem_keeps_its_exit_code_and_the_marks() {
    let file = module("failure", &SOUND.replace("N + 1 > 5", "N > 20"));
    let (code, text) = run(&[&file, "--search", "0"]);
    assert_eq!(code, run(&[&file, "--search", "0", "--no-kernel"]).0);
    assert_ne!(code, 0);
    assert!(text.contains("kernel: confirmed `Positive`\n") && !text.contains("not confirmed"), "{text}");
}

#[test]
fn neither_the_cache_nor_the_number_of_workers_changes_the_result() {
    let file = module("same", HALF_CONFIRMED);
    let cache = empty_folder("same-cache").display().to_string();
    let prove = |options: &[&str]| {
        let output = fresh_command(&[&file, "--format", "short"]).args(options).output().expect("a run");
        (output.status.code(), String::from_utf8(output.stdout).expect("text"))
    };
    let cached = ["-j", "1", "--cache", "rw", "--cache-dir", &cache];

    let cold = prove(&cached);
    assert!(cold.0 == Some(3) && cold.1.ends_with(REFUSED), "{cold:?}");
    assert_eq!(prove(&cached), cold);
    assert_eq!(prove(&["-j", "2"]), cold);
}

#[test]
fn a_warm_cache_does_not_open_the_gate() {
    let file = module("gate", HALF_CONFIRMED);
    let cache = empty_folder("gate-cache").display().to_string();
    let cached = [file.as_str(), "--cache", "rw", "--cache-dir", &cache];
    for (options, code) in
        [(&["--no-kernel"][..], 0), (&[], 3), (&["--no-kernel"], 0), (&[], 3), (&["--kernel"], 3)]
    {
        assert_eq!(run(&[&cached[..], options].concat()).0, code, "{options:?}");
    }
}

#[test]
fn a_selected_theorem_passes_the_gate_alone() {
    let folder = project("selected", &[("Example.tla", HALF_CONFIRMED)]);
    assert_output(&mut command_in(&folder, "Example.tla --only Plain"), 0, "kernel");
    assert_output(
        &mut command_in(&folder, "Example.tla --only Hard"),
        3,
        "the kernel does not confirm `Hard`",
    );
}

#[test]
fn the_other_commands_ask_the_gate() {
    let folder = project("commands", &[("Example.tla", HALF_CONFIRMED)]);
    assert_output(&mut command_in(&folder, "baseline write Example.tla --no-kernel"), 0, "");
    for shard in 1..=2 {
        assert_output(
            &mut command_in(&folder, &format!("Example.tla --shard {shard}/2 --save {shard}.run")),
            0,
            "",
        );
    }

    for line in [
        "try Example.tla",
        "merge 1.run 2.run",
        "baseline check Example.tla",
        "report Example.tla --html page.html",
        ".",
    ] {
        assert_output(&mut command_in(&folder, line), 3, "");
        assert_output(&mut command_in(&folder, &format!("{line} --no-kernel")), 0, "");
    }
}

#[test]
fn an_enforced_cache_has_the_results_of_the_kernel_or_fails() {
    let folder = project("enforced", &[("Example.tla", SOUND)]);
    let prove = |options: &str| command_in(&folder, &format!("Example.tla --cache-dir cache {options}"));

    assert_output(&mut prove("--cache rw --no-kernel"), 0, "the kernel's check was skipped");
    assert_output(&mut prove("--cache enforce"), 3, "the cache lacks the kernel's results");
    assert_output(&mut prove("--cache rw"), 0, "confirmed by the kernel");
    assert_output(&mut prove("--cache enforce"), 0, "confirmed by the kernel");
}

#[test]
fn a_complete_search_is_called_a_check() {
    let text = "---- MODULE Orbit ----
EXTENDS Integers
VARIABLE x
Spec == x = 3 /\\ [][x' = (x * x + 7) % 1009]_x
Misses == x # 500
====";
    let folder =
        project("checked", &[("Orbit.tla", text), ("Orbit.cfg", "SPECIFICATION Spec INVARIANT Misses")]);
    let text = assert_output(&mut command_in(&folder, "Orbit.tla --no-infer"), 0, "CHECKED: ");
    assert!(!text.contains("PROVED"), "{text}");
    assert_output(&mut command_in(&folder, "Orbit.tla --no-infer --kernel"), 3, "NOT CONFIRMED");
}

#[test]
fn a_predicate_that_is_an_invariant_and_a_property_is_one_theorem() {
    let text = "---- MODULE Twice ----\nEXTENDS Integers\nVARIABLE x\nSpec == x = 0 /\\ [][x' = x + 1]_x\nInv == x >= 0\n====";
    let folder = project(
        "twice",
        &[("Twice.tla", text), ("Twice.cfg", "SPECIFICATION Spec INVARIANT Inv PROPERTY Inv")],
    );
    assert_output(&mut command_in(&folder, "Twice.tla"), 0, "PROVED: 1 theorem");
}

#[test]
fn a_written_proof_is_confirmed_only_with_the_theorems_that_it_cites() {
    let corollary = "LEMMA Corollary == Down(1, 0) >= 0\n<1> QED BY Hard\n====";
    let folder = project("corollary", &[("Example.tla", &HALF_CONFIRMED.replace("====", corollary))]);
    let text =
        assert_output(&mut command_in(&folder, "Example.tla --require-steps"), 3, "Hard: not confirmed");
    assert!(text.contains("Corollary: not confirmed"), "{text}");
}

#[test]
fn the_studies_of_a_proof_work_on_one_that_only_the_kernel_has_found() {
    let text = r"---- MODULE Toll ----
EXTENDS Integers
VARIABLES n, price
Tariff == [k \in 0..5 |-> 2 * k]
Tick == Tariff[n] < 50 /\ n' = n + 1 /\ price' = Tariff[n]
THEOREM Forward == n = 0 /\ price = 0 /\ [][Tick]_<<n, price>> => [](n >= 0)
====";
    let folder = project("studies", &[("Toll.tla", text)]);
    let id = "Forward.untyped.step.Tick.Forward";
    for line in ["Toll.tla -v --dump-smt queries", "list Toll.tla --proof", &format!("explain {id} Toll.tla")]
    {
        assert_output(&mut command_in(&folder, line), 0, id);
    }
    assert!(folder.join(format!("queries/{id}.smt2")).is_file());

    for line in ["vacuity Toll.tla", "stability Toll.tla", "mutate Toll.tla --limit 2"] {
        let text = assert_output(&mut command_in(&folder, line), 0, "Toll");
        assert!(!text.to_lowercase().contains("not proved"), "{line}: {text}");
    }
}

/// Asserts that the kernel confirms the theorems of a module with these declarations.
fn assert_confirmed(name: &str, declarations: &str) {
    let text = format!("---- MODULE M ----\nEXTENDS Integers, FiniteSets\n{declarations}\n====\n");
    let (code, report) = run_in(&project(name, &[("M.tla", &text)]), &["M.tla"]);
    assert!(code == 0 && report.contains("by the kernel"), "{report}");
}

#[test]
fn an_invariant_among_the_premises_holds_in_the_next_state() {
    let theorem = r"THEOREM n = 0 /\ [][n' = n + 2]_n /\ [](n < 7) => [](n \in 0..6)";
    assert_confirmed("next_state", &format!("VARIABLE n\n{theorem}"));
}

#[test]
fn a_declared_operator_has_one_value_for_equal_functions() {
    let declarations = r"CONSTANTS Hash(_), n
ASSUME n \in Nat
Upto(f, k) == [i \in 1..k |-> f[i]]
Doubles == [i \in Nat |-> i + i]
ASSUME Hash(Upto(Upto(Doubles, n + 1), n)) = 0
THEOREM Hash(Upto(Doubles, n)) = 0";
    assert_confirmed("equal_operands", declarations);
}

#[test]
fn a_set_of_two_members_has_no_third() {
    let declarations = r"CONSTANT Pair
ASSUME IsFiniteSet(Pair) /\ Cardinality(Pair) = 2
THEOREM \A a, b, c \in Pair : a = b \/ b = c \/ a = c";
    assert_confirmed("two_members", declarations);
}

/// Without the override, `Low` is false and `Odd` is not proved, so only `Inv` is reported for the wider family.
#[test]
fn try_confirms_a_property_whose_wider_family_is_not_proved_as_a_whole() {
    let text = r"---- MODULE M ----
EXTENDS Naturals
VARIABLES x, y
Small == 0..3
Init == x = 0 /\ y = 0
Next == x' \in Nat /\ y' = x
Inv == x >= 0
Low == x <= 3 /\ y <= 3
Odd == x * x * x # 8 * y * y * y + 100
====
";
    let config = "INIT Init NEXT Next CONSTANT Nat <- Small INVARIANT Inv";
    let folder = project("gate-wider-family", &[("M.tla", text), ("M.cfg", config)]);

    let (code, text) = run_in(&folder, &["try", "M.tla", "Low", "Odd"]);

    assert_eq!(code, 0, "{text}");
    assert!(text.contains("`Inv` also for this model, without `Nat <- Small`"), "{text}");
}
