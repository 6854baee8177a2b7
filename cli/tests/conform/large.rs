//! Large values, which `conform` stores as trees and searches with indexes, and the model checker does not.

use super::{assert_accepted, assert_fails, validate};
use crate::program;

/// Each action applies operators to values that are too large to be flat.
const OPERATORS: &str = r#"---- MODULE Example ----
EXTENDS Integers, Sequences, FiniteSets, TLC
VARIABLES msgs, log, table, seen
Init == /\ msgs = [type : {"a"}, id : 1..70] \cup [type : {"b"}, id : 1..40, ok : BOOLEAN]
        /\ log = [i \in 1..126 |-> i % 7] /\ table = [k \in 0..99 |-> 0] /\ seen = <<>>
Add(k) == msgs' = msgs \cup [type : {"a"}, id : (20 * k)..(25 * k)] /\ UNCHANGED <<log, table, seen>>
Drop(k) == msgs' = msgs \ {m \in msgs : m.type = "a" /\ m.id % 5 = k} /\ UNCHANGED <<log, table, seen>>
Take(k) == \E m \in msgs : /\ m.type = "b" /\ m.id = 9 * k /\ msgs' = msgs \ {m}
                           /\ log' = Append(log, m.id) /\ table' = [table EXCEPT ![m.id] = Len(log)]
                           /\ UNCHANGED seen
Shift(k) == /\ log' = [Tail(log) \o <<k, k>> EXCEPT ![30 * k] = Head(log)]
            /\ table' = (100 + k :> 1) @@ table /\ UNCHANGED <<msgs, seen>>
Look(k) == /\ seen' = <<\E m \in msgs : m.id = 25 * k,
                        \A m \in msgs : m.type = "b" /\ m.id = 9 * k => \E n \in msgs : n.id = m.id /\ n # m,
                        CHOOSE m \in msgs : m.type = "b" /\ m.id = k,
                        Cardinality(msgs \cap [type : {"a"}, id : 1..90]), Cardinality(DOMAIN table),
                        {m.id : m \in msgs} \subseteq DOMAIN log, log \in Seq(0..20),
                        table \in [0..99 -> Nat], SubSeq(log, 60, 70),
                        Len(CHOOSE s \in {log, Tail(log), <<k>> \o Tail(log)} : s[1] # k),
                        (CHOOSE s \in {log, <<k>> \o Tail(log)} : TRUE)[1]>>
           /\ UNCHANGED <<msgs, log, table>>
Next == \E k \in 1..4 : Add(k) \/ Drop(k) \/ Take(k) \/ Shift(k) \/ Look(k)
====
"#;

const INDEXED: &str = r"---- MODULE Example ----
EXTENDS Integers
CONSTANTS Nodes, Words
VARIABLE msgs
Init == msgs = {}
Fill(n) == msgs' = [from : Nodes, id : 1..n]
Spoil(m) == msgs' = msgs \cup {m}
Find(id) == (\E m \in msgs : m.id = id) /\ UNCHANGED msgs
Remove(id) == \E m \in msgs : m.id = id /\ msgs' = msgs \ {m}
Next == \E x : Fill(x) \/ Spoil(x) \/ Find(x) \/ Remove(x)
Paired == \A m \in msgs : \E n \in msgs : n.id = m.id /\ n.from # m.from
====
---- CONFIG Example ----
INIT Init NEXT Next INVARIANT Paired
====
";

#[test]
fn walks_of_the_model_checker_are_accepted() {
    let files = [("Example.tla", OPERATORS), ("Example.cfg", "INIT Init NEXT Next")];
    let folder = program::project("conform-operators", &files);
    let (code, output) = program::run_in(
        &folder,
        &["model-check", "Example", "--walks", "3", "--depth", "40", "--tests", "tests"],
    );
    assert!(code == 0 && output.contains("every action is taken"), "{output}");

    let files = std::fs::read_dir(folder.join("tests")).expect("a folder").flatten().map(|it| it.path());
    for test in files.filter(|path| path.extension().is_some()) {
        let (code, output) = program::run_in(&folder, &["conform", "Example", &test.to_string_lossy()]);
        assert_eq!(code, 0, "{output}");
    }
}

/// Scans would need five times the evaluation steps that an invariant may take.
#[test]
fn a_large_set_is_not_scanned() {
    let fill = "{'action': 'Fill', 'args': [10000]}";
    let report = validate(INDEXED, &[fill], &[]);
    assert!(report["exit_code"] == 0 && report["unsettled_invariants"][0].is_null(), "{report:#}");

    let report = validate(INDEXED, &[&format!("{fill}\n{{'action': 'Remove', 'args': [9999]}}")], &[]);
    assert_fails(&report, 1, 2, "id |-> 9999");
}

#[test]
fn an_index_hides_no_removal_and_no_error() {
    let check = |steps: &[(&str, &str)]| {
        let lines: Vec<String> =
            steps.iter().map(|(action, arg)| format!("{{'action': '{action}', 'args': [{arg}]}}")).collect();
        validate(INDEXED, &[&lines.join("\n")], &["--no-invariants"])
    };
    let (fill, find, remove) = (("Fill", "200"), ("Find", "7"), ("Remove", "7"));

    assert_accepted(&check(&[fill, find, remove, find]));
    assert_fails(&check(&[fill, find, remove, remove, find]), 1, 5, "m.id = id");
    assert_fails(&check(&[fill, ("Find", "'7'")]), 3, 2, "cannot compare");
    assert_fails(&check(&[fill, ("Spoil", "1"), ("Find", "0")]), 3, 3, "expected a function");
}
