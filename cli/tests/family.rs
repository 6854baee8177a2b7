//! Tests of how `prove` generalizes a TLC configuration to a family of models, such as all sizes of a
//! constant set. Each rule is tested with one configuration for which the invariant holds and one for which
//! it is false.

use std::fs;

use crate::program::{folder, run};

/// Writes the module `M` and its configuration into the test's directory. Returns their path without an
/// extension.
fn write_model(name: &str, body: &str, config: &str) -> String {
    let stem = folder(&format!("family-{name}")).join("M").display().to_string();
    let module = format!("---- MODULE M ----\nEXTENDS Integers, FiniteSets, TLC\n{body}\n====\n");
    let deadlock = if config.contains("CHECK_DEADLOCK") { "" } else { "CHECK_DEADLOCK FALSE" };
    fs::write(format!("{stem}.tla"), module).expect("a module");
    fs::write(format!("{stem}.cfg"), format!("INIT Init\nNEXT Next\nINVARIANT Inv\n{deadlock}\n{config}\n"))
        .expect("a configuration");
    stem
}

/// Asserts that the module is proved with the constants `good`, with `listed` in the output, and is not
/// proved with the constants `bad`.
fn assert_proved_only_for_good(name: &str, body: &str, [good, bad]: [&str; 2], listed: &str) {
    let prove = |constants| {
        run(&[&write_model(name, body, &format!("CONSTANTS {constants}")), "--search", "0", "-q"])
    };
    let (code, text) = prove(good);
    assert!(code == 0 && text.contains(listed), "{name}: {text}");
    let (code, text) = prove(bad);
    assert!(matches!(code, 1 | 3), "{name}: {text}");
}

#[test]
fn booleans_strings_and_overrides_keep_their_values() {
    let counter = "CONSTANTS On, Mode\nVARIABLE x\nStep == 1\nUp == 2\nDown == -1\nInit == x = 0\n\
                   Next == x' = IF On /\\ Mode = \"up\" THEN x + Step ELSE -1\nInv == x >= 0";
    assert_proved_only_for_good(
        "flag",
        counter,
        ["On = TRUE Mode = \"up\"", "On = FALSE Mode = \"up\""],
        "`On = TRUE`",
    );
    assert_proved_only_for_good(
        "string",
        counter,
        ["On = TRUE Mode = \"up\"", "On = TRUE Mode = \"no\""],
        "`Mode = \"up\"`",
    );
    let [up, down] = ["Up", "Down"].map(|by| format!("On = TRUE Mode = \"up\" Step <- {by}"));
    assert_proved_only_for_good("override", counter, [&up, &down], "`Step <- Up`");
}

#[test]
fn relations_are_derived_from_the_model() {
    let member =
        "CONSTANTS Node, Boss\nVARIABLE x\nInit == x = Boss\nNext == x' \\in Node\nInv == x \\in Node";
    assert_proved_only_for_good(
        "member",
        member,
        ["Node = {a, b} Boss = a", "Node = {a, b} Boss = c"],
        "for all sizes of `Node`, with `Boss \\in Node`",
    );
    let quorums = "CONSTANTS Node, Quorum\nVARIABLE yes\nInit == yes = {}\nNext == yes' \\in SUBSET Node\n\
                   Inv == ~ \\E P, Q \\in Quorum : P \\subseteq yes /\\ Q \\cap yes = {}";
    assert_proved_only_for_good(
        "quorums",
        quorums,
        ["Node = {a, b} Quorum = {{a}, {a, b}}", "Node = {a, b} Quorum = {{a}, {b}}"],
        "Q1 \\cap Q2",
    );
    let homes = "CONSTANTS Client, Home, c\nVARIABLE at\nAll == {c}\nNear == c :> 1\nFar == c :> 3\n\
                 Init == at = 1\n\
                 Next == \\E k \\in Client : at' = Home[k]\nInv == at \\in 1..2";
    assert_proved_only_for_good(
        "function",
        homes,
        ["c = c Client <- All Home <- Near", "c = c Client <- All Home <- Far"],
        "`Home \\in [Client ->",
    );
}

#[test]
fn the_weakest_bound_is_listed() {
    let body = "CONSTANT N\nVARIABLE x\nInit == x = 2\nNext == x' \\in 1..N\nInv == x \\in 1..N";
    assert_proved_only_for_good(
        "bound",
        body,
        ["N = 5", "N = 1"],
        "for all sizes of `N`, with `N \\in Int`, `N >= 2`;",
    );
}

#[test]
fn a_number_keeps_its_value_only_if_no_domain_depends_on_it() {
    let guard = "CONSTANT N\nVARIABLE x\nInit == x = 0\nNext == x < N /\\ x' = x + 1\nInv == x < 3";
    assert_proved_only_for_good("value", guard, ["N = 2", "N = 3"], "`N = 2`");
    let range =
        "CONSTANT N\nVARIABLE x\nUpTo(n) == 0..n\nInit == x = 0\nNext == x' \\in UpTo(N)\nInv == x < 3";
    assert_eq!(run(&[&write_model("range", range, "CONSTANT N = 2"), "--search", "0"]).0, 3);
}

#[test]
fn a_mode_keeps_its_value_if_the_proof_needs_it() {
    let counter =
        "CONSTANT Mode\nVARIABLE x\nInit == x = 0\nNext == x' = IF Mode = 1 THEN 0 ELSE -1\nInv == x >= 0";
    assert_proved_only_for_good("mode", counter, ["Mode = 1", "Mode = 2"], "`Mode = 1`");

    let (code, text) =
        run(&[&write_model("any-mode", &counter.replace("-1", "1"), "CONSTANT Mode = 1"), "-q"]);
    assert!(code == 0 && !text.contains("Mode = 1"), "{text}");
}

#[test]
fn an_assumption_that_the_proof_can_do_without_is_dropped() {
    let body = r"CONSTANTS Node, Readers, Writers
ASSUME \A R \in Readers : R \subseteq Node /\ \A W \in Writers : R \cap W # {}
VARIABLES has, missed
Init == has = {} /\ missed = FALSE
Write == \E W \in Writers : has' = has \cup W /\ UNCHANGED missed
Read == \E R \in Readers : missed' = (has # {} /\ R \cap has = {}) /\ UNCHANGED has
Next == Write \/ Read
Inv == ~missed /\ (has # {} => \A R \in Readers : R \cap has # {})";
    let config = "CONSTANTS Node = {a, b} Readers = {{a, b}} Writers = {{a, b}}";
    let (code, text) = run(&[&write_model("unneeded", body, config), "-q"]);
    assert!(code == 0 && text.contains("all sizes") && !text.contains(r"Writers \subseteq"), "{text}");
}

#[test]
fn a_table_is_free_if_the_proof_does_not_read_it() {
    let body = r"CONSTANTS Cost, Broken
Table == <<3, 5>>
VARIABLE x
Init == x = 0
Next == \E i \in {1, 2} \ Broken : x' = IF Cost[i] > 4 THEN 1 ELSE 0
Inv == x \in 0..1";
    let config = "CONSTANTS Cost <- Table Broken = {}";
    let folder = folder("family-table-cache").display().to_string();
    let module = write_model("table", body, config);
    for _ in 0..2 {
        let (code, text) = run(&[&module, "-q", "--cache", "rw", "--cache-dir", &folder]);
        assert!(code == 0 && !text.contains("Cost <- Table") && !text.contains("Broken = {}"), "{text}");
    }

    let reading =
        body.replace("IF Cost[i] > 4 THEN 1 ELSE 0", "Cost[i] % 2").replace("0..1", r"{0, 1} /\ Cost[1] = 3");
    let (code, text) = run(&[&write_model("read-table", &reading, config), "-q"]);
    assert!(code == 0 && text.contains("`Cost <- Table`"), "{text}");
}

#[test]
fn a_variable_without_a_sort_hides_no_counterexample() {
    let body = r"CONSTANT Node
VARIABLES up, log
Init == up = {} /\ log = 0
Next == \E n \in Node : up' = up \cup {n} /\ log' \in {0, {n}, <<n, 1>>}
Inv == Cardinality(up) <= 2";
    let (code, text) = run(&[&write_model("without-sorts", body, "CONSTANT Node = {a, b}")]);
    assert!(code == 3 && text.contains("warning[outside-model]"), "{text}");
}

#[test]
fn a_model_value_is_neither_a_number_nor_a_string() {
    let numbers = "CONSTANT Nil\nVARIABLE x\nInit == x = Nil\nNext == x' = 1\nInv == x \\in Int";
    assert_proved_only_for_good("number", numbers, ["Nil = 0", "Nil = Nil"], "PROVED");
    let strings = "CONSTANT Nil\nVARIABLE x\nInit == x = Nil\nNext == x' = \"a\"\nInv == x # \"b\"";
    assert_proved_only_for_good("beside-strings", strings, ["Nil = Nil", "Nil = \"b\""], "Nil \\notin");
    assert_proved_only_for_good(
        "all-strings",
        &strings.replace("# \"b\"", "\\in STRING"),
        ["Nil = \"b\"", "Nil = Nil"],
        "PROVED",
    );
}

#[test]
fn a_theorem_is_not_inherited_across_an_override() {
    let inner = "---- MODULE Inner ----\nEXTENDS Integers\nVARIABLE x\nStep == 0\nInit == x = 0\n\
                 Next == x' = x + Step\n\
                 Spec == Init /\\ [][Next]_x\nTHEOREM Zero == Spec => [](x = 0)\n====";
    fs::write(folder("family-inherited").join("Inner.tla"), inner).expect("a module");
    let body = "VARIABLE x\nI == INSTANCE Inner\nNone == 0\nOne == 1\nInit == I!Init\nNext == I!Next\n\
                Inv == x = 0\n\
                THEOREM Refines == Init /\\ [][Next]_x => I!Spec";
    assert_proved_only_for_good(
        "inherited",
        body,
        ["Step <-[Inner] None", "Step <-[Inner] One"],
        "`Step <-[Inner] None`",
    );
}

#[test]
fn properties_are_checked_in_addition_to_theorems() {
    let body = "VARIABLE x\nInit == x = 0\nNext == x' = 1\nInv == x = 0\n\
                THEOREM Init /\\ [][Next]_x => [](x \\in Nat)";
    assert_eq!(run(&[&write_model("beside", body, "")]).0, 1);
}

#[test]
fn the_last_line_tells_a_failed_theorem_from_a_failed_property() {
    let prove = |invariant: &str| {
        let body = format!(
            "CONSTANT N\nVARIABLE x\nInit == x = N\nNext == x' = x\nInv == {invariant}\n\
             THEOREM Init /\\ [][Next]_x => [](x = N + 1)"
        );
        run(&[&write_model("failed-theorem", &body, "CONSTANT N = 2")])
    };
    let (code, text) = prove("x >= N");
    assert!(code == 1 && text.contains("the configured properties are proved for any `N`"), "{text}");
    let (code, text) = prove("x # 2");
    assert!(code == 1 && !text.contains("the configured properties are proved"), "{text}");
}

#[test]
fn no_configuration_line_is_ignored() {
    let body = "VARIABLE x\nInit == x = 0\nNext == x' = x + 1\nInv == x >= 0\nLive == <>(x < 0)\n\
                Stays == <>[](x >= 0)";
    for (line, code) in [
        ("", 0),
        ("PROPERTY Live", 1),
        ("PROPERTY Stays", 0),
        ("CHECK_DEADLOCK TRUE", 3),
        ("CONSTRAINT Smal", 2),
        ("CONSTANT Y = 1 INVARIENT Inv", 2),
    ] {
        let (actual, text) = run(&[&write_model("lines", body, line)]);
        assert_eq!(actual, code, "{line}: {text}");
    }
}

#[test]
fn a_saved_run_carries_its_configuration() {
    let stem = write_model(
        "saved",
        "CONSTANT On\nVARIABLE x\nInit == x = 0\nNext == On /\\ x' = 1\nInv == x = 0",
        "CONSTANT On = TRUE",
    );
    let (other, saved) = (format!("{stem}Off.cfg"), format!("{stem}.run"));
    fs::write(&other, "INIT Init NEXT Next INVARIANT Inv CONSTANT On = FALSE").expect("a configuration");
    assert_eq!(run(&[&format!("{stem}.cfg")]).0, 1);
    assert_eq!(run(&[&stem, "--config", &other, "--save", &saved, "--allow", "deadlock"]).0, 0);
    let (code, text) = run(&["merge", &saved, "--format", "json"]);
    assert!(code == 0 && text.contains("On = FALSE"), "{text}");
}

#[test]
fn the_example_of_the_page_is_proved_as_shown() {
    let page = include_str!("../../docs/proving-models.md");
    let block =
        |language| page.split(&format!("```{language}\n")).nth(1).and_then(|rest| rest.split("```").next());
    let stem = folder("family-page").join("Gate").display().to_string();
    for extension in ["tla", "cfg"] {
        fs::write(format!("{stem}.{extension}"), block(extension).expect("an example")).expect("a file");
    }
    assert_eq!(run(&[&stem, "-q"]), (0, block("text").expect("its output").to_owned()));
}

#[test]
fn model_values_differ_from_values_of_other_kinds() {
    let module = |value: &str| {
        format!(
            "CONSTANT Nil\nVARIABLES x, on\nInit == x = Nil /\\ on = FALSE\n\
             Next == x' = {value} /\\ on' = TRUE\nInv == on => x # Nil"
        )
    };
    assert_proved_only_for_good("atom-number", &module("1"), ["Nil = Nil", "Nil = 1"], "`Nil \\notin Int`");
    let record = format!("{}\nOther == [a |-> 1]", module("[a |-> 1]"));
    assert_proved_only_for_good("atom-record", &record, ["Nil = Nil", "Nil <- Other"], "DOMAIN Nil");
}

#[test]
fn model_values_tell_record_shapes_apart() {
    let tagged = "CONSTANTS Ask, Tell\nVARIABLE m\nInit == m = [kind |-> Ask]\n\
                  Next == m' = [kind |-> Tell, n |-> 1]\nInv == m.kind = Tell => m.n \\in Int";
    assert_proved_only_for_good(
        "tags",
        tagged,
        ["Ask = Ask Tell = Tell", "Ask = a Tell = a"],
        "`Ask # Tell`",
    );
}

#[test]
fn each_row_of_the_outcome_table() {
    let counter = "CONSTANT N\nVARIABLE x\nInit == x = 0\nNext == x' \\in 0..N\nInv == x < 3\nSmall == x < 1";
    let constrained = "VARIABLE x\nInit == x = 0\nNext == x' = x + 1\nInv == x < 5\nSmall == x < 2";
    let composed = "VARIABLE x\nInit == x = 0\nNext == (x' = 2) \\cdot (x' = 1)\nInv == x < 2";
    let asserting = "VARIABLE x\nInit == x = 0\nNext == Assert(x = 0, \"moved\") /\\ x' = 1\nInv == TRUE";
    let stated = format!("{counter}\nTHEOREM Init /\\ [][Next]_x => [](x < 2)");
    let constant = format!("{counter}\nTHEOREM Large == N > 2");
    let live = format!("{counter}\nLive == <>(x = 7)\nRests == <>[](x = 0)\nLow == <>(x < 3)");
    let stated_live = format!("{counter}\nTHEOREM Moves == Init /\\ [][Next]_x => <>(x = 1)");
    let undefined = "VARIABLE x\nInit == x = 0\nNext == x' = <<1>>[x + 1]\nInv == x >= 0";
    let unbounded = "VARIABLE x\nInit == x = 0\nNext == x' \\in Nat\nInv == x >= 0";
    for (body, config, code, excerpt) in [
        (counter, "CONSTANT N = 3", 1, "VIOLATED"),
        (counter, "CONSTANT N = 2", 3, "holds in all 3 states"),
        (&stated, "CONSTANT N = 2", 1, "REFUTED"),
        (constrained, "CONSTRAINT Small", 3, "beyond the constraint `Small`"),
        (composed, "", 3, "holds in all 2 states"),
        (asserting, "", 1, "moved"),
        (&constant, "CONSTANT N = 2", 1, "theorem `Large` is violated in the configured model"),
        (&live, "CONSTANT N = 0 PROPERTY Live", 1, "VIOLATED: property `Live` is violated by a behavior"),
        (&live, "CONSTANT N = 0 PROPERTY Rests", 3, "`Rests` holds in the only state of the model; no proof"),
        (&live, "CONSTANT N = 2 PROPERTY Low", 3, "\nnext: exclude the trace with an `ASSUME`"),
        (&stated_live, "CONSTANT N = 2", 1, "theorem `Moves` is violated in the configured model"),
        (undefined, "", 3, "2 is not in the domain"),
        (unbounded, "", 0, "the model was not checked"),
    ] {
        let (actual, text) = run(&[&write_model("outcomes", body, config)]);
        assert!(actual == code && text.contains(excerpt), "{config}: {text}");
    }
}

#[test]
fn without_a_model_check_other_constants_refute_nothing() {
    let body = "CONSTANT N\nVARIABLES x, y\nInit == x = 0 /\\ y = 0\nNext == x' \\in 0..N /\\ y' \\in Nat\n\
                Inv == x < 3";
    let (code, text) = run(&[&write_model("unchecked", body, "CONSTANT N = 2")]);
    assert!(
        code == 3 && text.contains("with some values of the constants") && !text.contains("REFUTED"),
        "{text}"
    );
    let (code, text) = run(&["infer", &write_model("unchecked", body, "CONSTANT N = 2")]);
    assert!(matches!(code, 0 | 3) && !text.contains("VIOLATED"), "{text}");
    // A configuration that does not assign `N` allows any value.
    assert_eq!(run(&[&write_model("unchecked", body, "")]).0, 1);
    // A configuration without a specification still defines a model for the module's theorems.
    let stated = "CONSTANT N\nVARIABLE x\nSpec == x = 0 /\\ [][x' \\in 0..N]_x\nTHEOREM Spec => [](x < 3)";
    let stem = write_model("unspecified", stated, "");
    for (value, expected) in [(2, 3), (3, 1)] {
        fs::write(format!("{stem}.cfg"), format!("CONSTANT N = {value}")).expect("a configuration");
        let (code, text) = run(&[&stem]);
        assert_eq!(code, expected, "{text}");
    }
}

#[test]
fn an_assertion_needs_a_complete_model_check() {
    assert_exit_code("assertion", "Next == x' \\in Nat /\\ Assert(x < 3, \"large\")", 3);
    assert_exit_code("assertion", "Next == Assert(x < 300000, \"large\") /\\ x < 5 /\\ x' = x + 1", 0);
    assert_exit_code("assertion", "ASSUME Assert(1 < 2, \"odd\")\nNext == x' = x + 1", 0);
}

#[test]
#[ignore = "ci: repeats the test before it with hundreds of thousands of states"]
fn an_assertion_beyond_the_first_model_check_is_violated_or_unchecked() {
    assert_exit_code("late-assertion", "Next == Assert(x < 300000, \"large\") /\\ x' = x + 1", 1);
    assert_exit_code("late-assertion", "Next == Assert(x < 30000000, \"large\") /\\ x' = x + 1", 3);
}

/// Proves a counter with an `Assert`. The exit code is 3 exactly if the report calls the assertion unchecked.
fn assert_exit_code(name: &str, definitions: &str, expected: i32) {
    let body = format!("VARIABLE x\nInit == x = 0\n{definitions}\nInv == x \\in Nat");
    let (code, text) = run(&[&write_model(name, &body, "")]);
    let is_reported = text.contains("`Assert` was not checked in all states");
    assert_eq!((code, is_reported), (expected, expected == 3), "{definitions}: {text}");
}

#[test]
fn a_model_that_only_the_checker_accepts_gets_the_last_row() {
    let inner = "---- MODULE Inner ----\nCONSTANT Put(_)\nVARIABLE x\nNext == x = 0 /\\ Put(1)\n====";
    let replaced = format!(
        "{inner}\nCONSTANT Put(_)\nVARIABLE x\nI == INSTANCE Inner\nSet(n) == x' = n\nInit == x = 0\n\
         Next == I!Next"
    );
    let composed = "VARIABLE x\nInit == x = 0\nNext == (x' = 2) \\cdot (x' = x - 1)";
    for (body, config) in [(replaced.as_str(), "CONSTANT Put <- Set"), (composed, "")] {
        let prove =
            |invariant| run(&[&write_model("checker-only", &format!("{body}\nInv == {invariant}"), config)]);
        let (code, text) = prove("x < 2");
        assert!(code == 3 && text.contains("holds in all 2 states of the model"), "{text}");
        assert_eq!(prove("x < 1").0, 1);
    }
}

#[test]
fn a_counted_set_is_finite_although_a_quantified_assumption_mentions_it() {
    let body = "CONSTANTS Node, Group\nASSUME \\A g \\in Group : g \\subseteq Node\nVARIABLE x\nInit == x = {}\n\
                Next == x' \\in Group\nInv == x \\subseteq Node /\\ Cardinality(x) <= Cardinality(Node)";
    let (code, text) = run(&[&write_model("finite", body, "CONSTANTS Node = {a, b} Group = {{a}}")]);
    assert!(code == 0 && text.contains("`IsFiniteSet(Node)`"), "{text}");
    assert!(text.starts_with("model `"), "the model's result comes first: {text}");
}

#[test]
fn a_constant_may_switch_off_a_disjunct_of_the_initial_predicate() {
    let body =
        "CONSTANT On\nVARIABLE x\nInit == (On /\\ x = 0) \\/ (~On /\\ x = -1)\nNext == x' = x\nInv == x >= 0";
    assert_proved_only_for_good("disjunct", body, ["On = TRUE", "On = FALSE"], "`On = TRUE`");
}

/// A counter that leaves any finite `Nat`, and a constraint that keeps its model below the end of `Few`.
const UNBOUNDED_COUNTER: &str = "VARIABLE x\nFew == 0..3\nLow == x < 3\nInit == x = 0\nNext == x' = x + 1";

#[test]
fn an_override_that_only_bounds_a_set_is_dropped() {
    let prove = |name, definitions: &str, bounds: &str| {
        let config = format!("CONSTANT {bounds} <- Few\nCONSTRAINT Low");
        run(&[&write_model(name, &format!("{UNBOUNDED_COUNTER}\n{definitions}"), &config), "-q"])
    };
    let (code, text) = prove("nat", "Inv == x \\in Nat", "Nat");
    assert!(code == 0 && text.contains("without `Nat <- Few`"), "{text}");
    let (code, text) =
        prove("ballot", "Ballot == Nat \\ {7000}\nInv == x \\in Ballot \\/ x = 7000", "Ballot");
    assert!(code == 0 && text.contains("without `Ballot <- Few`"), "{text}");
    let (code, text) = prove("finite", "Ballot == 0..9\nInv == x \\in Ballot \\/ x > 9", "Ballot");
    assert!(code == 3 && !text.contains("without"), "{text}");
    let (code, text) = prove("false", "Inv == x \\in Nat /\\ x < 9", "Nat");
    assert!(code == 3 && !text.contains("without"), "{text}");
}

#[test]
fn a_bounding_override_stays_if_the_proof_needs_it() {
    let body = "VARIABLE x\nFew == 0..3\nMany == 0..4\nInit == x = 0\nNext == x' \\in Nat\nInv == x < 4";
    assert_proved_only_for_good("needed", body, ["Nat <- Few", "Nat <- Many"], "with `Nat <- Few`");
}

#[test]
fn a_bounding_override_stays_if_the_model_check_is_cut_short() {
    // The invariant is true of all of `Nat`, and false of the model after nine million steps.
    let body = "VARIABLE x\nMany == 0..9000000\nInit == x = 0\nNext == x' = x + 1\nInv == x \\in Nat";
    let (code, text) = run(&[&write_model("cut-short", body, "CONSTANT Nat <- Many"), "--search", "0", "-q"]);
    assert!(code == 3 && text.contains("the model check stopped"), "{text}");
}

#[test]
fn stored_results_keep_the_two_families_apart() {
    let body = format!("{UNBOUNDED_COUNTER}\nInv == x \\in Nat");
    let file = write_model("stored", &body, "CONSTANT Nat <- Few\nCONSTRAINT Low");
    let (cache, certificate) = (format!("{file}-cache"), format!("{file}.json"));
    let cached = [&file, "--cache", "rw", "--cache-dir", &cache];
    assert_eq!(run(&[&cached[..], &["--certificate", &certificate]].concat()).0, 0);
    // A shard proves the family with the override, in which the invariant is false.
    let codes = ["1/2", "2/2"].map(|shard| run(&[&cached[..], &["--shard", shard]].concat()).0);
    assert!(codes.contains(&3), "{codes:?}");
    let (code, text) = run(&["confirm", &file, "--certificate", &certificate]);
    assert!(code == 0 && text.contains("without `Nat <- Few`"), "{text}");
}

#[test]
fn an_imported_module_is_proved_only_as_far_as_it_is_used() {
    let inner = "---- MODULE Inner ----\nEXTENDS Integers\nVARIABLE x\nInit == x = 0\nNext == x' = x + 2\n\
                 Spec == Init /\\ [][Next]_x\nTHEOREM Even == Spec => [](x % 2 = 0 /\\ x \\in Nat)\n\
                 THEOREM Later == \\A n \\in Nat : n + 1 > n\n====";
    fs::write(folder("family-imported").join("Inner.tla"), inner).expect("a module");
    let body = "VARIABLE x\nI == INSTANCE Inner\nInit == I!Init\nNext == I!Next\nInv == x = x\n\
                THEOREM Refines == I!Spec => I!Spec\nTHEOREM Never == I!Spec => [](x # 1)";
    let (code, text) = run(&[&write_model("imported", body, ""), "--format", "json"]);
    let report: serde_json::Value = serde_json::from_str(&text).expect("JSON");
    assert_eq!(code, 0, "{text}");
    assert_eq!(report["modules"][0]["others"][0]["proved"], serde_json::json!(["Even"]), "{text}");
}

#[test]
fn a_configured_invariant_does_not_wait_for_an_unproved_theorem_that_implies_it() {
    let prove = |name: &str, step: &str| {
        let body = format!(
            "VARIABLES x, y\nInit == x = 0 /\\ y = 0\nNext == x < 3 /\\ x' = x + 1 /\\ y' = {step}\n\
             Inv == y \\in Nat\nTHEOREM Hard == Init /\\ [][Next]_<<x, y>> => [](Inv /\\ x \\in Nat /\\ y # 3)"
        );
        run(&[&write_model(name, &body, "CHECK_DEADLOCK FALSE"), "--no-infer"])
    };
    let (code, text) = prove("independent", "y + 2");
    assert!(code == 3 && text.contains("Inv: proved") && text.contains("Hard: not proved"), "{text}");
    let (code, text) = prove("independent-twin", "y - 2");
    assert!(code == 1 && !text.contains("Inv: proved"), "{text}");
}

#[test]
fn a_value_for_an_undeclared_constant_is_ignored_with_a_warning() {
    let body = "CONSTANT N\nVARIABLE x\nInit == x = N\nNext == x' = x\nInv == x = N";
    let prove = |name, constants| run(&[&write_model(name, body, &format!("CONSTANTS {constants}"))]);
    let (code, text) = prove("undeclared", "N = 1 Old = 2");
    assert!(code == 0 && text.contains("warning[unknown-name]") && text.contains("`Old`"), "{text}");
    assert_eq!(prove("undeclared-override", "N = 1 Old <- Init").0, 2);
}

#[test]
fn a_choice_among_constants_is_assumed_to_have_a_witness_if_it_has_one_in_the_model() {
    let body = "CONSTANTS Slot, Low\nVARIABLE x\nFirst == CHOOSE s \\in Slot : s > 2 * Low + 7\n\
                Init == x = First\nNext == x' = x + 1\nInv == x > 2 * Low + 7";
    let prove = |low| {
        let constants = format!("CONSTANTS Slot = {{1, 12}} Low = {low}");
        run(&[&write_model("witness", body, &constants), "--search", "0", "-q"])
    };
    let (code, text) = prove(1);
    assert!(code == 0 && text.contains("`\\E s \\in Slot : "), "{text}");
    let (code, text) = prove(5);
    assert!(code != 0 && !text.contains("`\\E s \\in Slot : "), "{text}");
}

#[test]
fn random_walks_find_a_violation_beyond_the_breadth_first_search() {
    let body = "VARIABLE trail\nInit == trail = {}\n\
                Next == \\E n \\in 1..60 : trail' = trail \\cup {n}\nInv == Cardinality(trail) < 30";
    let (code, text) = run(&[&write_model("deep", body, ""), "--search", "0", "-q"]);
    assert!(code == 1 && text.contains("VIOLATED"), "{text}");
}

#[test]
fn a_model_without_a_specification_has_its_assumptions_evaluated() {
    let stem = write_model("assumptions-only", "CONSTANT N\nASSUME N * N < 10", "");
    let check = |value: u32| {
        fs::write(format!("{stem}.cfg"), format!("CONSTANT N = {value}\n")).expect("a configuration");
        run(&[&stem, "-q"])
    };
    let (code, text) = check(3);
    assert!(code == 4 && text.contains("every assumption is true of the model"), "{text}");
    let (code, text) = check(4);
    assert!(code == 1 && text.contains("an assumption is false"), "{text}");
}

#[test]
fn a_deep_violation_is_not_also_blamed_on_other_constants() {
    let grid = "CONSTANT N\nVARIABLES x, y\nInit == x = 0 /\\ y = 0\n\
                Right == x < N /\\ x' = x + 1 /\\ y' = y\nUp == y < N /\\ y' = y + 1 /\\ x' = x\n\
                Next == Right \\/ Up\nInv == x < N \\/ y # N \\div 3 \\/ N < 1";
    let (code, text) = run(&[&write_model("deep", grid, "CONSTANT N = 600")]);
    assert!(code == 1 && text.contains("violated after 800 steps"), "{text}");
    assert!(!text.contains("outside-model"), "{text}");
}
