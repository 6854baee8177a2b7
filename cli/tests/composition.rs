//! Results compose: on generated models, no unrelated change loses a proof or strengthens an assumption, and all
//! commands agree.

use std::collections::{BTreeMap, BTreeSet};
use std::fmt::Write as _;
use std::fs;

use serde_json::Value;

use crate::program::{command, empty_folder, fresh_command, run};

/// A part of a model, with its own variables and one invariant.
struct Part {
    variables: &'static str,
    init: &'static str,
    actions: &'static [&'static str],
    invariant: (&'static str, &'static str),
}

/// Two need inferred invariants, one needs a configured value, and one is inductive.
const PARTS: [Part; 4] = [
    Part {
        variables: "place, isFree",
        init: r#"place = [g \in Guest |-> "out"] /\ isFree = TRUE"#,
        actions: &[
            r#"\E g \in Guest : isFree /\ isFree' = FALSE /\ place' = [place EXCEPT ![g] = "in"]"#,
            r#"\E g \in Guest : place[g] = "in" /\ isFree' = TRUE /\ place' = [place EXCEPT ![g] = "out"]"#,
        ],
        invariant: ("Alone", r#"\A g, h \in Guest : place[g] = "in" /\ place[h] = "in" => g = h"#),
    },
    Part {
        variables: "stock, lent",
        init: r"stock = Total /\ lent = 0",
        actions: &[
            r"stock > 0 /\ stock' = stock - 1 /\ lent' = lent + 1",
            r"lent > 0 /\ stock' = stock + 1 /\ lent' = lent - 1",
        ],
        invariant: ("Covered", "lent =< Total"),
    },
    Part {
        variables: "slot",
        init: "slot = 0",
        actions: &["slot' = (IF slot < Top THEN slot + 1 ELSE 0)"],
        invariant: ("Narrow", r"slot \in 0..4"),
    },
    Part {
        variables: "bit",
        init: "bit = 0",
        actions: &["bit' = 1 - bit"],
        invariant: ("Binary", r"bit \in {0, 1}"),
    },
];

/// A model of all parts.
#[derive(Clone, Copy, Debug)]
struct Variant<'a> {
    /// The parts whose invariants are configured, in order.
    checked: &'a [usize],
    /// The start of the names of the actions.
    action: &'a str,
    /// A theorem that precedes the configured ones.
    theorem: &'a str,
}

const PLAIN: Variant<'_> = Variant { checked: &[0, 1, 2, 3], action: "Step", theorem: "" };

impl Variant<'_> {
    /// Writes the model into an empty folder, and returns the path of its module.
    fn write(&self, folder: &str) -> String {
        let each = |text: fn(&Part) -> &str| PARTS.iter().map(text).collect::<Vec<_>>();
        let variables = each(|part| part.variables);
        let mut text = "---- MODULE M ----\nEXTENDS Integers\nCONSTANTS Guest, Total, Top\n".to_owned();
        let _ = writeln!(
            text,
            "VARIABLES {}\nInit == {}",
            variables.join(", "),
            each(|part| part.init).join(r" /\ ")
        );

        let mut actions = Vec::new();
        for part in &PARTS {
            let others: Vec<&str> = variables.iter().copied().filter(|it| *it != part.variables).collect();
            for action in part.actions {
                let name = format!("{}{}", self.action, actions.len());
                let _ = writeln!(text, r"{name} == ({action}) /\ UNCHANGED <<{}>>", others.join(", "));
                actions.push(name);
            }
            let _ = writeln!(text, "{} == {}", part.invariant.0, part.invariant.1);
        }
        let (next, variables) = (actions.join(r" \/ "), variables.join(", "));
        let _ = writeln!(text, "Spec == Init /\\ [][{next}]_<<{variables}>>\n{}\n====", self.theorem);

        let invariants: Vec<&str> = self.checked.iter().map(|part| PARTS[*part].invariant.0).collect();
        let constants = "Guest = {g1, g2} Total = 3 Top = 4";
        let config =
            format!("SPECIFICATION Spec\nCONSTANTS {constants}\nINVARIANTS {}\n", invariants.join(" "));

        let file = empty_folder(folder).join("M.tla");
        fs::write(&file, text).expect("a module");
        fs::write(file.with_extension("cfg"), config).expect("a configuration");
        file.display().to_string()
    }
}

/// The proved theorems of a JSON report, each with the implicit assumptions that it depends on.
fn proofs(args: &[&str]) -> BTreeMap<String, BTreeSet<String>> {
    let (_, report) = run(&[args, &["--format", "json"]].concat());
    let report: Value = serde_json::from_str(&report).expect("a JSON report");
    let list = |key: &str| report["modules"][0][key].as_array().cloned().unwrap_or_default();
    let text = |value: &Value| value.as_str().expect("a string").to_owned();

    let proved = list("theorems").into_iter().filter(|it| it["verdict"] == "proved");
    let with_assumptions = |theorem: Value| {
        let is_used = |it: &Value| it["theorems"].as_array().expect("a list").contains(&theorem["name"]);
        let assumptions = list("assumed_sorts").into_iter().filter(is_used);
        (text(&theorem["name"]), assumptions.map(|it| text(&it["statement"])).collect())
    };
    proved.map(with_assumptions).collect()
}

#[test]
#[ignore = "ci: a costly variation of the other tests here"]
fn unrelated_changes_lose_no_proof_and_strengthen_no_assumption() {
    let mut alone = BTreeMap::new();
    for part in 0..PARTS.len() {
        alone.extend(proofs(&[&Variant { checked: &[part], ..PLAIN }.write("alone"), "--no-kernel"]));
    }
    assert_eq!(alone.len(), PARTS.len(), "{alone:?}");
    assert!(alone["Narrow"].contains("Top = 4") && !alone["Covered"].contains("Total = 3"), "{alone:?}");

    let theorems = [
        "",
        r"THEOREM True == Spec => [](bit < 2)",
        r"THEOREM False == Spec => [](lent < 2)",
        r"THEOREM Absurd == \A n \in Nat : n * n # 49",
    ];
    let orders: [&[usize]; 3] = [&[0, 1, 2, 3], &[3, 2, 1, 0], &[2, 0, 3, 1]];
    for (position, (theorem, checked)) in
        theorems.iter().flat_map(|it| orders.map(|order| (it, order))).enumerate()
    {
        let variant = Variant { checked, action: ["Step", "stutter"][position % 2], theorem };
        let together = proofs(&[&variant.write("together"), "--no-kernel"]);
        for (name, assumptions) in &alone {
            let is_kept = together.get(name).is_some_and(|it| it.is_subset(assumptions));
            assert!(is_kept, "`{name}` in {variant:?}: {together:?}, but alone: {assumptions:?}");
        }
        assert!(!together.contains_key("False") && !together.contains_key("Absurd"), "{variant:?}");
    }
}

#[test]
fn the_turns_depend_on_neither_the_workers_nor_the_load() {
    let file = PLAIN.write("workers");
    let tasks = |jobs: &str| {
        let output = fresh_command(&[&file, "--no-kernel", "-vv", "-j", jobs]).output().expect("a run");
        assert!(output.status.success());
        let log = String::from_utf8(output.stderr).expect("UTF-8");
        let task = |line: &str| Some(line.split_once("turn: ")?.1.split_once(" time=")?.0.to_owned());
        log.lines().filter_map(task).collect::<Vec<_>>()
    };

    // Each line states the work of its turn.
    let expected = tasks("1");
    assert!(expected.len() > 3, "{expected:?}");
    std::thread::scope(|scope| {
        for jobs in ["1", "2", "5"] {
            let (tasks, expected) = (&tasks, &expected);
            scope.spawn(move || assert_eq!(tasks(jobs), *expected, "with {jobs} workers"));
        }
    });
}

#[test]
fn all_commands_agree() {
    let file = Variant { checked: &[0, 1], ..PLAIN }.write("commands");
    let saved = format!("{file}.run");
    let expected = proofs(&[&file, "--save", &saved]);
    assert_eq!(expected.len(), 2);
    assert_eq!(proofs(&["merge", &saved]), expected);
    assert_eq!(proofs(&[&file, "--only", "Covered"]).get("Covered"), expected.get("Covered"));

    let commands: [&[&str]; 5] =
        [&["baseline", "write"], &["baseline", "check"], &["vacuity"], &["stability"], &["table"]];
    for words in commands {
        let (code, report) = run(&[words, &[&file]].concat());
        assert_eq!(code, 0, "{words:?}: {report}");
    }

    let (_, report) = run(&["mutate", &Variant { checked: &[1], ..PLAIN }.write("mutants"), "--limit", "4"]);
    assert!(report.contains("4 mutants"), "{report}");
}

#[test]
#[ignore = "ci: needs cvc5"]
fn certify_agrees_too() {
    let (code, report) = run(&["certify", &Variant { checked: &[0, 1], ..PLAIN }.write("certify")]);
    assert_eq!(code, 0, "{report}");
}

#[test]
fn a_stored_proof_spares_the_search_but_proves_nothing_by_itself() {
    let file = Variant { checked: &[0, 1], ..PLAIN }.write("stored");
    let cache = format!("{file}.cache");
    let log = |args: &[&str]| {
        let output = command(args)
            .args([&file, "-vv", "--cache", "rw", "--cache-dir", &cache])
            .output()
            .expect("a run");
        (
            output.status.code(),
            String::from_utf8(output.stderr).expect("UTF-8").contains("inference has ended"),
        )
    };
    let edit = |old: &str, new: &str| {
        let text = fs::read_to_string(&file).expect("the module");
        assert!(text.contains(old));
        fs::write(&file, text.replace(old, new)).expect("the module");
    };

    assert_eq!(log(&["baseline", "write"]), (Some(0), true));
    assert_eq!(log(&["baseline", "check"]), (Some(0), false));
    assert_eq!(log(&["prove"]), (Some(0), true));
    edit("1 - bit", "(bit + 1) % 2");
    assert_eq!(log(&["prove"]), (Some(0), false));

    // The configured model has too few items to show this bug.
    edit("lent' = lent + 1", "lent' = lent + (IF lent = 5 THEN 2 ELSE 1)");
    let proved = proofs(&[&file, "--cache", "rw", "--cache-dir", &cache]);
    assert!(proved.contains_key("Alone"), "{proved:?}");
    assert!(
        proved.get("Covered").is_none_or(|it| it.iter().any(|made| made.starts_with("Total ="))),
        "{proved:?}"
    );
}
