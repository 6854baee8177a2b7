//! Tests that `paxprove tlc` finds, reads and searches a model as TLC does under the same options.
#![allow(clippy::unwrap_used, reason = "test helpers fail by panicking")]

use std::fs;
use std::path::{Path, PathBuf};

use crate::program::{project, run_in};

const TREE: &str = r#"VARIABLE path
Turn(side) == path' = Append(path, side)
Spec == path = <<>> /\ [][\E side \in {"l", "r"} : Turn(side)]_path
Short == Len(path) < 60
Tiny == Len(path) < 3
Never == TLCGet("distinct") < 0"#;

fn module(name: &str, body: &str) -> String {
    format!("---- MODULE {name} ----\n{body}\n====\n")
}

fn model(name: &str, body: &str, config: &str) -> PathBuf {
    let text = module("M", &format!("EXTENDS Integers, Sequences, TLC\n{body}"));
    project(
        name,
        &[
            ("M.tla", &text),
            (
                "M.cfg",
                &format!("{} {config}", if body.contains("Spec ==") { "SPECIFICATION Spec" } else { "" }),
            ),
        ],
    )
}

#[track_caller]
fn expect(folder: &Path, line: &str, exit_code: i32, part: &str) -> String {
    let (code, text) = run_in(folder, &line.split(' ').collect::<Vec<_>>());
    assert!(code == exit_code && text.contains(part), "{line}: {code}\n{text}");
    text
}

#[test]
fn files_are_sought_in_the_order_of_tlc() {
    let folder = project(
        "order",
        &[
            ("Near.tla", &module("Near", "A == 1")),
            ("sub/Near.tla", &module("Near", "A == 2")),
            ("lib/Far.tla", &module("Far", "B == 3")),
            ("sub/Small.cfg", "CONSTANT C = 4"),
            ("sub/M.tla", &module("M", "EXTENDS Near, Far, TLC CONSTANT C ASSUME PrintT(<<A, B, C>>)")),
        ],
    );
    expect(&folder, "tlc -cp lib -config Small sub/M", 0, "<<1, 3, 4>>");

    let absolute = folder.join("sub/M.tla").display().to_string();
    assert!(run_in(&folder, &["tlc", "-cp", "lib", "-config", "Small", &absolute]).1.contains("<<2, 3, 4>>"));

    fs::write(folder.join("lib/Near.class"), "").unwrap();
    expect(&folder, "tlc -cp lib -config Small sub/M", 255, "Near.class");
}

#[test]
fn a_local_community_module_gets_the_built_in_operators_in_a_model_check_only() {
    let copy =
        "SetToSeq(S) == <<>>\nFoldLeft(op(_, _), base, s) == base\nOwn(S) == SetToSeq(S)\nContains(s) == 7";
    let body = "INSTANCE SequencesExt\nVARIABLE x\nSpec == x = 0 /\\ [][x' = x]_x\nSum == FoldLeft(+, x, Own(1..12)) + Contains(0) = 85";
    let folder = model("community", body, "INVARIANT Sum");
    fs::write(folder.join("SequencesExt.tla"), module("SequencesExt", copy)).unwrap();
    fs::write(folder.join("Functions.tla"), module("Functions", "")).unwrap();

    expect(&folder, "tlc M", 0, "built-in operators replace `SetToSeq`");
    expect(&folder, "M.tla", 1, "`Sum` is violated");
}

#[test]
fn a_truth_value_replaces_an_action_with_parameters() {
    let folder = model("disabled", TREE, "CONSTANT Turn <- FALSE");
    expect(&folder, "tlc M", 11, "1 distinct states");
}

#[test]
fn drafts_after_the_module_are_ignored_unless_they_are_used() {
    let drafts = "====\n---- MODULE M ----\nA ==\n====\n---- MODULE Sketch ----\nB == (";
    expect(&model("drafts", drafts, ""), "tlc M", 0, "this module is not used");
    expect(&model("drafts", &format!("INSTANCE Sketch\n{drafts}"), ""), "tlc M", 150, "*** Errors");
}

#[test]
fn an_infinite_set_is_an_argument() {
    let body = r#"RECURSIVE All(_, _), Nested(_, _)
All(s, S) == s = <<>> \/ (Head(s) \in S /\ All(Tail(s), S))
Nested(n, S) == IF n = 0 THEN <<<<1>>>> \in S ELSE Nested(n - 1, Seq(S))
ASSUME PrintT(<<Seq({"a"}), [size: Nat], All(<<1, -1>>, Nat), All(<<1, -1>>, Int), Nested(2, Nat)>>)
ASSUME ToString(SUBSET Int) = "SUBSET Int""#;
    expect(&model("infinite", body, ""), "tlc M", 0, "\n<<Seq({\"a\"}), [size: Nat], FALSE, TRUE, TRUE>>\n");
}

#[test]
fn a_long_sequence_is_sorted_with_the_ties_of_tlc() {
    let body = r"Items(n) == [i \in 1..n |-> <<(i * 7) % 10, i>>]
IsSorted(s, n, sign) == Len(s) = n /\ \A i \in 2..n : s[i - 1][1] * n + sign * s[i - 1][2] < s[i][1] * n + sign * s[i][2]
ASSUME \A n \in {30, 20000} : /\ IsSorted(SortSeq(Items(n), LAMBDA a, b : a[1] < b[1]), n, 1)
                              /\ IsSorted(SortSeq(Items(n), LAMBDA a, b : a[1] <= b[1]), n, -1)";
    expect(&model("sorted", body, ""), "tlc M", 0, "No error");
}

#[test]
fn a_variable_that_is_assigned_and_unchanged_gets_a_warning() {
    let rows = [
        (r"x' = 1 /\ UNCHANGED <<x, y>>", true),
        (r"x' = 1 /\ (y' = 1 \/ UNCHANGED <<x, y>>)", true),
        (r"y' = 1 /\ (x' = 1 \/ UNCHANGED x)", false),
        (r"y' = 1 /\ (y = 0 => x' = 1) /\ (y # 0 => UNCHANGED x)", false),
    ];
    for (next, is_warned) in rows {
        let body = format!("VARIABLES x, y\nSpec == x = 0 /\\ y = 0 /\\ [][{next}]_<<x, y>>");
        let text = expect(&model("unchanged", &body, ""), "tlc -deadlock M", 0, "No error");
        assert_eq!(text.contains("`x` is assigned, and also UNCHANGED"), is_warned, "{next}");
    }
}

#[test]
fn the_options_that_change_a_result_are_honored() {
    let folder = model("honored", TREE, "INVARIANT Short");
    let rows = [
        ("-Dtlc2.tool.queue.IStateQueue=StateDeque", 12, "120 distinct states"),
        ("-Dtlc2.TLC.stopAfter=1", 0, "stopped early"),
        ("-Dtlc2.TLC.stopAfter=1 -postCondition M!Never", 10, "Postcondition Never"),
        ("-simulate num=5 -depth 4 -workers 2", 0, "41 states checked, 10 traces generated"),
        ("-generate num=5 -depth 4", 0, "21 states checked"),
        ("-generate", 12, "State 61: <Turn("),
        ("-inv Len(path)<1 -Dtlc2.Unheard=1", 12, "-Dtlc2.Unheard=1 is not supported"),
        ("-invlevel 3", 12, "State 3:"),
    ];
    for (options, exit_code, part) in rows {
        expect(&folder, &format!("tlc {options} M"), exit_code, part);
        assert!(!folder.join("states").exists());
    }
}

#[test]
fn a_depth_first_search_does_not_claim_all_states_below_a_level() {
    let body = r#"VARIABLE x
Spec == x = 0 /\ [][x' \in {x + 1, x + 2}]_x
Near == TLCGet("level") < 5"#;
    let folder = model("depth-first-level", body, "CONSTRAINT Near");
    expect(&folder, "model-check M --depth-first", 0, "a breadth-first search may reach more");
    expect(
        &folder,
        "tlc -Dtlc2.tool.queue.IStateQueue=StateDeque M",
        0,
        "a breadth-first search may reach more",
    );
    expect(&folder, "model-check M", 0, "NOTHING VIOLATED in any of");
}

#[test]
fn a_depth_first_search_finds_the_same_states_and_lassos() {
    let body = r"VARIABLE x
Next == \E step \in {3, 6} : x' = (x + step) % 600
Spec == x \in {0, 1, 3} /\ [][Next]_x /\ WF_x(Next)
Small == []<>(x < 6)
Smaller == []<>(x < 3)
Low == x < 597";
    let rows = [
        ("PROPERTY Small", 0, "400 distinct states, 800 transitions"),
        ("PROPERTY Smaller", 1, "by a loop"),
        ("INVARIANT Low", 1, "`Low` is violated"),
    ];
    for (config, exit_code, part) in rows {
        for options in ["", " --depth-first", " --depth-first --continue"] {
            expect(&model("depth-first", body, config), &format!("model-check M{options}"), exit_code, part);
        }
    }
}

#[test]
fn each_run_prints_a_new_seed_that_repeats_it() {
    let folder = model("seeds", r#"ASSUME PrintT(<<"drawn", RandomElement(1..1000000000000)>>)"#, "");
    let run = |options: &str| {
        let text = expect(&folder, &format!("tlc M{options}"), 0, "drawn");
        ["with seed ", "drawn\", "]
            .map(|it| text.split_once(it).unwrap().1.split_whitespace().next().unwrap().to_owned())
    };

    let first = run("");
    assert_ne!(run("")[1], first[1]);
    assert_eq!(run(&format!(" -seed {}", first[0])), first);
}

#[test]
fn graphs_and_walks_are_written_with_their_labels() {
    let folder = model("labels", TREE, "CONSTRAINT Tiny");
    let read = |name| fs::read_to_string(folder.join(name)).unwrap();
    expect(&folder, "tlc -dump dot,actionlabels,colorize graph M", 0, "7 distinct");
    assert_eq!(read("graph.dot").matches(r#"[label="Turn(\"l\")",color="2",fontcolor="2"];"#).count(), 3);

    expect(&folder, "tlc -simulate file=walk,num=2 -workers 2 M", 0, "4 traces");
    assert!(read("walk_1_1").contains("of module M>\nSTATE_3 == \npath = <<\""));
    expect(&folder, "tlc -simulate file=M.cfg/walk,num=2 M", 255, "walk_0_0");
}

#[test]
fn to_string_has_its_text_in_a_model_check_and_any_text_in_a_proof() {
    for (import, call) in [("INSTANCE TLC", "ToString"), ("T == INSTANCE TLC", "T!ToString")] {
        let module = format!(
            r#"---- MODULE M ----
EXTENDS Integers
{import}
CONSTANT N
ASSUME N \in Nat
VARIABLES x, s
Spec == x = 0 /\ s = "" /\ [][x < N /\ x' = x + 1 /\ s' = {call}(x)]_<<x, s>>
THEOREM Typed == Spec => [](x \in Nat /\ s \in STRING)
THEOREM Avoids == Spec => [](s # "20")
====
"#
        );
        let folder = project("to-string", &[("M.tla", &module)]);
        let run = |args: &[&str]| run_in(&folder, args);

        assert_eq!(run(&["model-check", "M", "--constant", "N=20", "--deadlock", "allow"]).0, 0);
        assert_eq!(run(&["model-check", "M", "--constant", "N=21", "--deadlock", "allow"]).0, 1);

        let (code, text) = run(&["prove", "M", "--no-infer"]);
        assert!(
            code != 0 && text.contains("confirmed `Typed`") && !text.contains("Avoids: proved"),
            "{text}"
        );
    }
}
