//! Tests of the end of the text report: the rows, the lines of the caveats, and the short last line.

use std::path::PathBuf;

use crate::program::{project, run_in};

const MAX_LAST_LINE: usize = 160;

const COLLECTOR: &str = r"---- MODULE M ----
EXTENDS Integers, FiniteSets
CONSTANTS Node, Lossy
VARIABLE x
Init == x = {}
Add == \E n \in Node \ x : x' = x \cup {n}
Drop == Lossy /\ x' = {}
Next == Add \/ Drop
Typed == x \subseteq Node
Few == Cardinality(x) =< 2
Empty == x = {}
====
";

fn collector(name: &str, config: &str) -> PathBuf {
    let config = format!("INIT Init NEXT Next CONSTANTS Node = {{a, b}} {config}");
    project(name, &[("M.tla", COLLECTOR), ("M.cfg", &config)])
}

#[test]
fn each_caveat_has_a_line_and_the_last_line_counts_them() {
    let never_taken = "caveat: the model check never took `Drop`";
    let cases: [(&str, &[&str], &str); 3] = [
        ("Lossy = TRUE", &[], "`Lossy = TRUE`; the kernel's check was skipped"),
        ("Lossy = FALSE CHECK_DEADLOCK FALSE", &[never_taken], "; 1 caveat"),
        ("Lossy = FALSE", &[never_taken, "caveat: warning: deadlock after 2 steps"], "; 2 caveats"),
    ];
    for (config, caveats, end) in cases {
        let folder = collector("caveats", &format!("{config} INVARIANT Typed"));
        for args in [&["M.tla", "--no-kernel"][..], &["M.tla", "--no-kernel", "-q"]] {
            let (code, text) = run_in(&folder, &[args, &["--allow", "deadlock"]].concat());
            let lines: Vec<&str> = text.lines().collect();
            let (last, before) = lines.split_last().unwrap();

            assert!(code == 0 && last.starts_with("PROVED: 1 theorem for all sizes of `Node`"), "{text}");
            assert!(last.ends_with(end) && before.ends_with(caveats), "{text}");
            assert_eq!(text.matches("caveat: ").count(), caveats.len(), "{text}");
        }
    }
}

#[test]
fn a_format_with_one_line_has_the_caveats_in_it() {
    let folder = collector("short", "Lossy = FALSE CHECK_DEADLOCK FALSE INVARIANT Typed");
    let (code, text) = run_in(&folder, &["M.tla", "--no-kernel", "--format", "short"]);
    assert!(code == 0 && text.ends_with("was skipped; the model check never took `Drop`\n"), "{text}");
}

#[test]
fn a_long_scope_and_its_assumptions_move_before_the_last_line() {
    let sets: Vec<String> = (1..=8).map(|number| format!("ParticipantsOfRegion{number}")).collect();
    let module = COLLECTOR
        .replace("Node, Lossy", &format!("Lossy, {}\nNode == {}", sets.join(", "), sets.join(r" \cup ")));
    let config = format!(
        "INIT Init NEXT Next INVARIANT Typed CHECK_DEADLOCK FALSE CONSTANTS Lossy = FALSE {} = {{a}}",
        sets.join(" = {a} ")
    );
    let folder = project("long", &[("M.tla", &module), ("M.cfg", &config)]);

    let (code, text) = run_in(&folder, &["M.tla", "--no-kernel", "-q"]);
    let [scope, assumptions, caveat, last] = text.lines().collect::<Vec<_>>()[..] else { panic!("{text}") };
    assert_eq!(scope, format!("scope: for all sizes of `{}`", sets.join("`, `")));
    assert_eq!(
        [assumptions, caveat],
        ["assuming: `Lossy = FALSE`", "caveat: the model check never took `Drop`"]
    );

    assert!(code == 0 && last.chars().count() <= MAX_LAST_LINE, "{text}");
    assert!(last.starts_with("PROVED: 1 theorem for all sizes of `ParticipantsOfRegion1`"), "{text}");
    assert!(last.ends_with(" more, with 1 assumption; the kernel's check was skipped; 1 caveat"), "{text}");
}

#[test]
fn a_long_failure_is_cut_in_the_last_line_only() {
    let name = "Empty".repeat(40);
    let config = format!("INIT Init NEXT Next CONSTANTS Node = {{a}} Lossy = TRUE INVARIANT {name}");
    let folder = project("cut", &[("M.tla", &COLLECTOR.replace("Empty", &name)), ("M.cfg", &config)]);

    let (code, text) = run_in(&folder, &["M.tla", "-q"]);
    let [note, last] = text.lines().collect::<Vec<_>>()[..] else { panic!("{text}") };
    assert_eq!(note, format!("note: invariant `{name}` is violated after 1 step"));
    assert!(code == 1 && last.starts_with("VIOLATED: ") && last.chars().count() <= MAX_LAST_LINE, "{text}");
}

#[test]
fn a_violation_leaves_the_other_properties_open() {
    let (code, text) = run_in(&collector("violated", "Lossy = TRUE INVARIANTS Typed Empty"), &["M.tla"]);
    assert!(code == 1 && text.contains("\nTyped: open\nEmpty: violated\nVIOLATED: "), "{text}");
}

#[test]
fn a_row_says_for_what_a_property_is_proved_or_false() {
    let folder = collector("rows", "Lossy = TRUE INVARIANTS Typed Few");
    let (code, text) = run_in(&folder, &["M.tla", "--no-kernel"]);
    let row = |name: &str| text.lines().find_map(|line| line.strip_prefix(name)).unwrap_or_default();

    assert!(code == 3 && row("Typed: proved (").ends_with("), for any `Node`"), "{text}");
    let outside =
        "not proved; holds in the model, but is false for other constants or beyond its constraints";
    assert_eq!(row("Few: "), outside, "{text}");
}

#[test]
fn many_properties_with_the_same_result_share_a_row() {
    let names: Vec<String> = (0..10).map(|number| format!("P{number}")).collect();
    let definitions = names.iter().flat_map(|name| [name, " == x \\subseteq Node\n"]).collect::<String>();
    let module = COLLECTOR.replace("====", &format!("{definitions}===="));
    let config = format!(
        "INIT Init NEXT Next CONSTANTS Node = {{a, b}} Lossy = TRUE INVARIANTS Few {}",
        names.join(" ")
    );
    let folder = project("shared-rows", &[("M.tla", &module), ("M.cfg", &config)]);

    let (code, text) = run_in(&folder, &["M.tla", "--no-kernel"]);
    let shared = format!("\n`{}`: proved, for any `Node`\n", names.join("`, `"));
    assert!(code == 3 && text.contains(&shared), "{text}");
    assert!(text.contains("\n`Few`: not proved; holds in the model, but"), "{text}");

    let (_, text) = run_in(&folder, &["M.tla", "--no-kernel", "-v"]);
    assert!(names.iter().all(|name| text.contains(&format!("\n{name}: proved ("))), "{text}");
}

#[test]
fn a_disjunct_without_a_name_is_called_a_disjunct() {
    let module = r"---- MODULE M ----
EXTENDS Integers
VARIABLES x, y
Next == (x' = y /\ y' = y) \/ (x' = x /\ y' = y + 1)
THEOREM T == x = 0 /\ y = 0 /\ [][Next]_<<x, y>> => [](x >= 0)
====";
    let (code, text) = run_in(&project("disjunct", &[("M.tla", module)]), &["M.tla", "--no-infer"]);
    assert!(code == 3 && text.contains("disjunct `1` of the action does not preserve it"), "{text}");
}

#[test]
fn no_conjunct_is_suggested_for_an_initial_state() {
    let module = r"---- MODULE M ----
EXTENDS Integers, Apalache
VARIABLE x
Init == x = 0
Next == UNCHANGED x
Inv == ApaFoldSet(LAMBDA a, b : a + b, x, 1..3) = 6
====";
    let folder = project("initial-step", &[("M.tla", module)]);
    let (code, text) = run_in(&folder, &["M.tla", "--inv", "Inv", "--no-kernel", "--rlimit", "1000"]);
    assert!(
        code == 3 && text.contains("error[not-initial]") && !text.contains("missing conjuncts"),
        "{text}"
    );
}

/// Without a search, nothing finds the conjunct `x = y`.
#[test]
fn a_property_holds_in_the_model_only_after_a_complete_check() {
    let module = r"---- MODULE M ----
EXTENDS Integers
CONSTANTS Node, Top
VARIABLES x, y
Init == x = [n \in Node |-> 0] /\ y = x
Next == \E n \in Node : x' = [x EXCEPT ![n] = (@ + 1) % Top] /\ y' = [y EXCEPT ![n] = (@ + 1) % Top]
Inv == \A n \in Node : x[n] = 0 => y[n] = 0
====";
    for (top, result) in [(3, "holds in the model"), (1_000_000_000, "open")] {
        let config = format!("INIT Init NEXT Next INVARIANT Inv CONSTANTS Node = {{a}} Top = {top}");
        let folder = project("open", &[("M.tla", module), ("M.cfg", &config)]);
        let (code, text) = run_in(&folder, &["M.tla", "--search", "0", "--no-infer", "--no-kernel"]);
        assert!(code == 3 && text.contains(&format!("\nInv: not proved; {result}\n")), "{text}");
    }
}

#[test]
fn the_theorems_of_a_library_are_not_counted() {
    let with = |statement: &str| {
        let module = format!(
            "---- MODULE M ----\nEXTENDS Integers, FiniteSetTheorems\nTHEOREM Own == {statement}\n====\n"
        );
        run_in(&project("library", &[("M.tla", &module)]), &["M.tla"])
    };

    let (code, text) = with("1 < 2");
    assert!(code == 0 && text.ends_with("\nPROVED: 1 theorem; confirmed by the kernel\n"), "{text}");
    assert!(!text.contains("FS_"), "{text}");

    let (code, text) = with("2 < 1");
    assert!(code == 1 && text.ends_with("\nREFUTED: 0 of 1 theorem proved\n"), "{text}");
}
