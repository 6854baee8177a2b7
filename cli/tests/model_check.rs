//! End-to-end tests of `paxprove model-check` and its alias `simulate`: output and exit codes.

use std::path::{Path, PathBuf};

use crate::program::{command, project, run_in};

/// Clients request a lock from a server. Tests replace `GUARD` with the condition for granting it.
const LOCK: &str = r"---- MODULE Lock ----
EXTENDS Integers
CONSTANTS Clients, Nobody
ASSUME Nobody \notin Clients
VARIABLES asked, holder, grants
vars == <<asked, holder, grants>>
Init == asked = {} /\ holder = [c \in Clients |-> FALSE] /\ grants = 0
Ask(c) == c \notin asked /\ asked' = asked \cup {c} /\ UNCHANGED <<holder, grants>>
Grant(c) ==
  /\ c \in asked
  /\ GUARD
  /\ holder' = [holder EXCEPT ![c] = TRUE]
  /\ asked' = asked \ {c}
  /\ grants' = grants + 1
Never == grants < 0 /\ UNCHANGED vars
Next == (\E c \in Clients : Ask(c) \/ Grant(c)) \/ Never
Spec == Init /\ [][Next]_vars
TypeOK == holder \in [Clients -> BOOLEAN] /\ asked \subseteq Clients
Exclusive == \A c, d \in Clients : holder[c] /\ holder[d] => c = d
THEOREM Safe == Spec => [](TypeOK /\ Exclusive)
====
";

fn guarded() -> String {
    LOCK.replace("GUARD", r"\A d \in Clients : ~ holder[d]")
}

fn unguarded() -> String {
    LOCK.replace("GUARD", "TRUE")
}

/// Writes a module into the test's directory.
fn write_module(name: &str, text: &str) -> PathBuf {
    let folder = Path::new(env!("CARGO_TARGET_TMPDIR")).join("simulate").join(name);
    std::fs::create_dir_all(&folder).expect("a folder for tests");
    let file = folder.join("Lock.pax");
    std::fs::write(&file, text).expect("a module");
    file
}

/// Model checks a module that may stop.
fn simulate(name: &str, text: &str, args: &[&str]) -> (i32, String) {
    let allowance: &[&str] = if args.contains(&"--unroll") { &[] } else { &["--deadlock", "allow"] };
    model_check(name, text, &[args, allowance].concat())
}

/// Returns the exit code, and standard output followed by standard error.
fn model_check(name: &str, text: &str, args: &[&str]) -> (i32, String) {
    let output =
        command(&["simulate"]).arg(write_module(name, text)).args(args).output().expect("the program runs");
    let text = [output.stdout, output.stderr].map(|bytes| String::from_utf8(bytes).expect("text"));
    (output.status.code().expect("an exit code"), text.concat())
}

#[test]
fn invariant_selects_the_predicate_to_check() {
    for (name, expected) in [("TypeOK", 0), ("Exclusive", 1)] {
        let args = ["--invariant", name, "--depth", "4", "--format", "text"];
        let (code, text) = simulate("invariant_option", &unguarded(), &args);
        assert_eq!(code, expected, "{text}");
    }
}

#[test]
fn an_exhaustive_search_reports_its_instance_and_coverage() {
    let (code, text) = simulate("exhausted", &guarded(), &["--size", "Clients=3"]);
    assert_eq!(code, 0, "{text}");
    for line in [
        "  Clients = {c1, c2, c3}",
        "  Nobody is a model value",
        "symmetry: 6 permutations",
        "  Never             0           0  never taken",
        "checked: TypeOK.1, TypeOK.2, Exclusive",
    ] {
        assert!(text.lines().any(|actual| actual == line), "{line}\n{text}");
    }
    assert!(text.contains("\nNOTHING VIOLATED in any of "), "{text}");
    let (code, plain) = simulate("exhausted", &guarded(), &["--size", "Clients=3", "--no-symmetry"]);
    assert_eq!(code, 0, "{plain}");
    // The lock is free or held by one of 3 clients, and any subset of the clients is asking: 4 * 8 states.
    assert!(plain.contains("NOTHING VIOLATED in any of 32 states"), "{plain}");
    assert!(text.contains("NOTHING VIOLATED in any of 10 states"), "{text}");
}

/// The finite instance needs an extra element for `None`, which is outside `Value`. Records may also be
/// nested in records of the same sort.
#[test]
fn an_instance_has_an_element_outside_a_constant_set() {
    let text = r#"---- MODULE Lock ----
CONSTANTS Value, Client
VARIABLES held, last
None == CHOOSE v : v \notin Value
Init == held = [c \in Client |-> None] /\ last = [op |-> "read"]
Take(c) == \E v \in Value : held' = [held EXCEPT ![c] = v] /\ UNCHANGED last
Wrap == last.op = "read" /\ last' = [op |-> "wrap", inner |-> last] /\ UNCHANGED held
Spec == Init /\ [][(\E c \in Client : Take(c)) \/ Wrap]_<<held, last>>
THEOREM Spec => [](\A c \in Client : held[c] \in Value \cup {None})
====
"#;
    let (code, output) = simulate("none", text, &[]);
    assert_eq!(code, 0, "{output}");
    assert!(output.contains("Value = {v1, v2}"), "{output}");
}

#[test]
fn a_violation_is_reported_with_a_trace() {
    let (code, text) = simulate("violated", &unguarded(), &[]);
    assert_eq!(code, 1, "{text}");
    let expected = r"0. Init
     /\ asked = {}
     /\ holder = (c1 :> FALSE @@ c2 :> FALSE)
     /\ grants = 0
1. Ask(c = c1)
     /\ asked = {c1}  \* changed
     /\ holder = (c1 :> FALSE @@ c2 :> FALSE)
     /\ grants = 0
2. Grant(c = c1)
     /\ asked = {}  \* changed
     /\ holder = (c1 :> TRUE @@ c2 :> FALSE)  \* changed
     /\ grants = 1  \* changed
3. Ask(c = c2)
     /\ asked = {c2}  \* changed
     /\ holder = (c1 :> TRUE @@ c2 :> FALSE)
     /\ grants = 1
4. Grant(c = c2)
     /\ asked = {}  \* changed
     /\ holder = (c1 :> TRUE @@ c2 :> TRUE)  \* changed
     /\ grants = 2  \* changed

error[violated]: invariant `Exclusive` is violated after 4 steps
";
    assert!(text.contains(expected), "{text}");
    assert!(text.ends_with("\nVIOLATED: Exclusive\n"), "{text}");
    // Without symmetry, and by random walks, the verdict is the same.
    assert_eq!(simulate("violated", &unguarded(), &["--no-symmetry", "-j", "1"]).0, 1);
    assert_eq!(simulate("violated", &unguarded(), &["--walks", "200", "--depth", "20"]).0, 1);
    // Only the selected invariant is checked.
    assert_eq!(simulate("violated", &unguarded(), &["--check", "TypeOK", "--depth", "6"]).0, 0);
}

#[test]
fn a_solver_finds_a_shortest_trace() {
    let (code, text) = simulate("solved", &unguarded(), &["--unroll", "9"]);
    assert_eq!(code, 1, "{text}");
    // The solver may pick the clients in either order, so their names are not checked.
    assert!(text.contains("error[violated]: invariant `Exclusive` is violated after 4 steps"), "{text}");
    assert!(text.contains("\n3. Ask(c = c") && text.contains("\n4. Grant(c = c"), "{text}");
    assert!(text.ends_with("\nVIOLATED: Exclusive\n"), "{text}");
    let (_, again) = simulate("solved", &unguarded(), &["--unroll", "9"]);
    let without_time = |text: &str| text.lines().filter(|line| !line.ends_with(" s")).collect::<String>();
    assert_eq!(without_time(&text), without_time(&again));
    // At a fixed depth, the trace need not be a shortest one.
    let (code, text) = simulate("solved", &unguarded(), &["--unroll", "6..6"]);
    assert!(code == 1 && text.contains("is violated after 6 steps"), "{code} {text}");
    let (code, text) = simulate("solved", &unguarded(), &["--unroll", "9", "--format", "json"]);
    let report: serde_json::Value = serde_json::from_str(&text).expect("JSON");
    assert!(code == 1 && report["violated"]["confirmed"] == true, "{text}");
    assert_eq!(report["violated"]["actions"].as_array().map(Vec::len), Some(4));
}

/// A spec with tuples, a constant operator, and a set of functions that stays unchanged while the variable
/// that defined it changes.
const KEPT: &str = r"---- MODULE Lock ----
EXTENDS Integers
CONSTANTS Clients, F(_)
ASSUME (\A c \in Clients : F(c) \in {1, 2}) /\ \E c, d \in Clients : F(c) # F(d)
VARIABLES flag, kept, pairs, n
Init == flag = FALSE /\ kept = {} /\ pairs = {} /\ n = 0
Keep == kept' = {f \in [Clients -> BOOLEAN] : \A c \in Clients : f[c] = flag} /\ UNCHANGED <<flag, pairs, n>>
Flip == flag' = ~flag /\ UNCHANGED <<kept, pairs, n>>
Pair(c) == pairs' = pairs \cup {<<c, n>>} /\ n' = n + F(c) /\ UNCHANGED <<flag, kept>>
Next == Keep \/ Flip \/ \E c \in Clients : Pair(c)
Spec == Init /\ [][Next]_<<flag, kept, pairs, n>>
Same == flag => \A f \in kept : \A c \in Clients : f[c]
Apart == \A c, d \in Clients : ~(c # d /\ <<c, 0>> \in pairs /\ <<d, F(c)>> \in pairs /\ <<c, F(c) + F(d)>> \in pairs)
Never == \A c \in Clients : <<c, 9>> \notin pairs
THEOREM Spec => [](Same /\ Apart /\ Never)
====
";

#[test]
fn a_property_of_steps_is_checked_or_refused() {
    let module = "---- MODULE M ----\nEXTENDS Naturals\nVARIABLE x\nSpec == x = 0 /\\ [][x' = (x + 1) % 3]_x\n\
                  THEOREM Grows == Spec => [][x < x']_x\n====\n";
    let folder = project("steps", &[("M.tla", module)]);

    let (code, text) = run_in(&folder, &["model-check", "M", "--check", "Grows"]);
    assert!(code == 1 && text.contains("`Grows` is violated"), "{text}");

    let (code, text) = run_in(&folder, &["model-check", "M", "--check", "Grows", "--unroll", "5"]);
    assert!(code == 2 && !text.contains("checked: Grows"), "{text}");
}

#[test]
fn a_module_reads_the_parts_of_its_model() {
    let module = r#"---- MODULE M ----
EXTENDS Naturals, TLC
VARIABLE x
Init == x = 0
Up == x < 2 /\ x' = x + 1
Never == x > 2 /\ x' = 0
Next == Up \/ Never
Small == x < 3
ASSUME {part.name : part \in TLCGet("spec").invariants} = {"Small"}
ASSUME {part.location : part \in TLCGet("spec").inits}
  = {[beginLine |-> 4, beginColumn |-> 9, endLine |-> 4, endColumn |-> 13, module |-> "M"]}
Counted == {<<it.name, it.coverage.distinct>> : it \in TLCGet("spec").actions} = {<<"Up", 2>>, <<"Never", 0>>}
Covered == \A it \in TLCGet("spec").actions : it.coverage.generated > 0
====
"#;
    for (postcondition, expected) in [("Counted", 0), ("Covered", 1)] {
        let config =
            format!("INIT Init NEXT Next INVARIANT Small POSTCONDITION {postcondition} CHECK_DEADLOCK FALSE");
        let folder = project("parts", &[("M.tla", module), ("M.cfg", &config)]);

        let (code, text) = run_in(&folder, &["model-check", "M"]);
        assert_eq!(code, expected, "{text}");
    }
}

#[test]
fn bounded_and_explicit_search_agree_on_values() {
    for (invariant, steps) in [("Same", 2), ("Apart", 3)] {
        let message = format!("is violated after {steps} steps");
        for search in [&["--depth", "4"][..], &["--unroll", "4"]] {
            let (code, text) = simulate("kept", KEPT, &[&["--check", invariant], search].concat());
            assert!(code == 1 && text.contains(&message), "{invariant} {search:?} {code} {text}");
        }
    }
    let (code, text) = simulate("kept", KEPT, &["--check", "Never", "--unroll", "4"]);
    assert!(
        code == 3 && text.contains("\nPARTIAL: no violation was found in up to 4 steps; "),
        "{code} {text}"
    );
}

#[test]
fn a_bounded_search_without_a_violation_is_partial() {
    let (code, text) = simulate("unsolved", &unguarded(), &["--unroll", "3"]);
    assert!(
        code == 3 && text.contains("\nPARTIAL: no violation was found in up to 3 steps; "),
        "{code} {text}"
    );
    let (code, text) = simulate("unsolved", &unguarded(), &["--unroll", "2..3"]);
    assert!(
        code == 3 && text.contains("\nPARTIAL: no violation was found after 2 to 3 steps; "),
        "{code} {text}"
    );
    let (code, text) = simulate("solved-guarded", &guarded(), &["--unroll", "8"]);
    assert!(
        code == 3 && text.contains("\nPARTIAL: no violation was found in up to 8 steps; "),
        "{code} {text}"
    );
    let silent = guarded().replace("THEOREM Safe == Spec => [](TypeOK /\\ Exclusive)", "");
    let (code, text) = simulate("solved-silent", &silent, &["--unroll", "2"]);
    assert!(code == 4 && text.contains("NOTHING CHECKED"), "{code} {text}");
    for wrong in ["3..2", "many", "-1"] {
        let (code, text) = simulate("unsolved", &guarded(), &["--unroll", wrong]);
        assert!(code == 2, "{code} {text}");
    }
}

#[test]
fn a_trace_that_the_evaluator_rejects_is_not_a_violation() {
    // The solver restricts `Int` to a few numbers, all less than 9, and proposes `x = 7`, which violates the
    // invariant. The evaluator rejects this trace, because not all integers are less than 9.
    let open = r"---- MODULE Lock ----
EXTENDS Integers
VARIABLE x
Init == x = 0
Next == x' = IF \A n \in Int : n < 9 THEN 7 ELSE 0
Spec == Init /\ [][Next]_x
THEOREM Small == Spec => [](x < 5)
====
";
    let (code, text) = simulate("denied", open, &["--unroll", "3", "--integers", "0..2"]);
    assert!(code == 3 && text.contains("could not be confirmed"), "{code} {text}");
}

#[test]
fn limits_make_a_search_partial() {
    let (code, text) = simulate("depth", &guarded(), &["--depth", "2"]);
    assert!(code == 0 && text.contains("\nPARTIAL: "), "{code} {text}");
    let (code, text) = simulate("states", &guarded(), &["--max-states", "3"]);
    assert!(code == 3 && text.contains("\nPARTIAL: "), "{code} {text}");
    let (code, text) = simulate("walks", &guarded(), &["--walks", "5", "--depth", "7"]);
    assert!(code == 0 && text.contains("\nNOTHING VIOLATED in "), "{code} {text}");
}

#[test]
fn errors_are_reported_with_their_location() {
    let forgotten = guarded().replace("/\\ grants' = grants + 1\n", "\n");
    let (code, text) = simulate("forgotten", &forgotten, &[]);
    assert!(
        code == 2 && text.contains("error[not-assigned]: `grants` is not assigned a value"),
        "{code} {text}"
    );
    assert!(text.contains("Grant(c) =="), "{text}");
    let outside = guarded().replace("/\\ grants' = grants + 1", "/\\ grants' = <<7>>[grants]");
    let (code, text) = simulate("outside", &outside, &[]);
    assert!(code == 3 && text.contains("error[not-evaluated]"), "{code} {text}");
    assert_eq!(simulate("syntax", "---- MODULE Lock ----\nA == (\n====\n", &[]).0, 2);
    let (code, text) = simulate("none", "---- MODULE Lock ----\nA == 1\n====\n", &[]);
    assert!(code == 2 && text.contains("has no specification"), "{code} {text}");
    let silent = guarded().replace("THEOREM Safe == Spec => [](TypeOK /\\ Exclusive)", "");
    let (code, text) = simulate("silent", &silent, &[]);
    assert!(code == 4 && text.contains("NOTHING CHECKED"), "{code} {text}");
}

#[test]
fn the_command_line_determines_the_instance() {
    let (code, text) =
        simulate("given", &guarded(), &["--size", "Clients=4", "--constant", "Clients={c1, c3}"]);
    assert!(code == 0 && text.contains("  Clients = {c1, c3}\n"), "{code} {text}");
    for (args, message) in [
        (&["--size", "Servers=2"][..], "there is no such sort"),
        (&["--size", "Clients=0"], "a size is a number from 1 to 64"),
        (&["--constant", "Server=1"], "no such constant"),
        (&["--constant", "Clients={x}"], "unknown model value `x`"),
        (&["--constant", "Clients=1 +"], "--constant Clients=1 +"),
        (&["--constant", "Nobody=c1", "--constant", "Clients={c1}"], r"assumption `Nobody \notin Clients`"),
        (&["--integers", "2..0"], "the range is empty"),
        (&["--check", "Nothing"], "no operator"),
    ] {
        let (code, text) = simulate("usage", &guarded(), args);
        assert!(code == 2 && text.contains(message), "{args:?} {code} {text}");
    }
}

#[test]
fn traces_are_written_in_the_itf_format() {
    let path = write_module("itf", &unguarded()).with_extension("itf.json");
    let (code, text) =
        simulate("itf", &unguarded(), &["--format", "itf", "--itf", path.to_str().expect("a path")]);
    assert_eq!(code, 1, "{text}");
    assert_eq!(std::fs::read_to_string(&path).expect("a trace"), text);
    let parsed = itf::trace_from_str::<itf::Value>(&text).expect("the ITF format");
    assert_eq!((parsed.states.len(), parsed.vars.len()), (5, 3));
    let json: serde_json::Value = serde_json::from_str(&text).expect("JSON");
    assert_eq!(
        json["states"][3],
        serde_json::json!({
            "#meta": { "index": 3, "action": "Ask(c = c2)" },
            "asked": { "#set": ["c2"] },
            "holder": { "#map": [["c1", true], ["c2", false]] },
            "grants": { "#bigint": "1" },
        })
    );
}

#[test]
fn json_reports_the_outcome_and_trace() {
    let (code, text) = simulate("json", &unguarded(), &["--format", "json"]);
    assert_eq!(code, 1, "{text}");
    let report: serde_json::Value = serde_json::from_str(&text).expect("JSON");
    assert_eq!((&report["end"], &report["exit_code"]), (&"violated".into(), &1.into()));
    assert_eq!(report["violated"]["name"], "Exclusive");
    assert_eq!(report["violated"]["confirmed"], true);
    assert_eq!(report["violated"]["actions"][3], "Grant(c = c2)");
    assert_eq!(report["instance"]["constants"]["Clients"], "{c1, c2}");
    assert_eq!(report["trace"]["states"].as_array().map(Vec::len), Some(5));
    let (code, text) = simulate("json-whole", &guarded(), &["--format", "json"]);
    assert_eq!(code, 0, "{text}");
    let report: serde_json::Value = serde_json::from_str(&text).expect("JSON");
    assert_eq!((&report["end"], &report["actions"]["Never"]), (&"exhausted".into(), &0.into()));
    assert!(report["trace"].is_null());
}

#[test]
fn a_trace_is_drawn() {
    let folder = Path::new(env!("CARGO_TARGET_TMPDIR")).join("simulate");
    let picture = folder.join("lock.svg");
    let file = picture.to_str().expect("a path");
    let (code, text) = simulate("drawn", &unguarded(), &["--picture", file]);
    assert_eq!(code, 1, "{text}");
    let drawn = std::fs::read_to_string(&picture).expect("a picture");
    for part in ["0. Init", "4. Grant", "c = c2", "grants", "class=\"g-changed\""] {
        assert!(drawn.contains(part), "{part}");
    }
    let (code, text) = simulate("drawn", &unguarded(), &["--picture", file, "--draw", "Ask"]);
    assert_eq!(code, 2, "{text}");
    assert!(text.contains("no operator without parameters is named `Ask`"), "{text}");
    let endless = unguarded().replace("THEOREM", "Lost == [n \\in Int |-> n]\nTHEOREM");
    let (code, text) = simulate("endless", &endless, &["--picture", file, "--draw", "Lost"]);
    assert_eq!(code, 2, "{text}");
    assert!(text.contains("line 20, column 9: `Lost` cannot be evaluated"), "{text}");
    let (code, text) = simulate("undrawn", &guarded(), &["--picture", file]);
    assert_eq!(code, 2, "{text}");
    assert!(text.contains("there is no trace to draw"), "{text}");
}

#[test]
fn a_configured_model_is_drawn_with_its_sorts() {
    let module = r#"---- MODULE M ----
EXTENDS Sequences
CONSTANTS Client, Server
VARIABLES links, log
Init == links = {} /\ log = <<>>
Next == \E c \in Client, s \in Server : links' = {<<c, s>>} /\ log' = Append(log, <<"ask", c>>)
Idle == links = {}
===="#;
    let config = "INIT Init NEXT Next INVARIANT Idle CONSTANTS Client = {c1} Server = {s1}";
    let folder = project("drawn-sorts", &[("M.tla", module), ("M.cfg", config)]);
    let (code, text) = run_in(&folder, &["model-check", "M.tla", "--picture", "M.svg"]);
    assert_eq!(code, 1, "{text}");

    let drawn = std::fs::read_to_string(folder.join("M.svg")).expect("a picture");
    assert!(drawn.contains(">ask c1<"), "a tuple in a log is a row of words: {drawn}");
    assert!(!drawn.contains("class=\"g-branch\""), "a relation between two sorts is no tree: {drawn}");
}

#[test]
fn a_model_without_sorts_is_drawn_with_its_alias() {
    let module = r#"---- MODULE M ----
EXTENDS Integers, Sequences, TLC
VARIABLE nested
Init == nested = <<>>
Next == nested' = Append(nested, {nested})
Short == Len(nested) < 2
Shown == [edges |-> {<<"root", ToString(i)>> : i \in DOMAIN nested}]
===="#;
    for (alias, parts) in
        [("", [">nested<", "class=\"g-box\""]), ("ALIAS Shown", [">edges<", "class=\"g-branch\""])]
    {
        let config = format!("INIT Init NEXT Next INVARIANT Short {alias}");
        let folder = project("drawn-model", &[("M.tla", module), ("M.cfg", &config)]);
        let (code, text) = run_in(&folder, &["model-check", "M.tla", "--picture", "M.svg"]);
        assert_eq!(code, 1, "{text}");

        let drawn = std::fs::read_to_string(folder.join("M.svg")).expect("a picture");
        assert!(parts.iter().all(|it| drawn.contains(it)), "{drawn}");
    }
}

/// The picture in the tutorial's chapter on Byzantine replicas matches the one that paxprove draws.
#[test]
fn the_tutorial_picture_is_up_to_date() {
    let root = Path::new(env!("CARGO_MANIFEST_DIR")).join("..");
    let picture = Path::new(env!("CARGO_TARGET_TMPDIR")).join("byzantine.svg");
    let args =
        "simulate specs/adob/byzantine_can.pax --size Nid=4 --unroll 5 --check NeverForks --draw Drawing";
    let mut command = command(&[]);
    command.args(args.split(' ')).arg("--picture").arg(&picture).current_dir(&root);
    command.output().expect("the program runs");
    let read = |path: &Path| std::fs::read_to_string(path).expect("a picture");
    assert_eq!(read(&picture), read(&root.join("docs/tutorial/byzantine.svg")), "paxprove {args}");
}

/// Specs written for TLC use distinct model values for clients and servers, and rarely state that the two
/// sets are disjoint.
#[test]
fn sets_that_share_elements_are_named() {
    let text = r"---- MODULE Lock ----
CONSTANTS Client, Server
VARIABLES asks, serves
Init == asks \in Client /\ serves \in Server
Spec == Init /\ [][FALSE]_<<asks, serves>>
THEOREM Apart == Spec => [](asks # serves)
====
";
    let hint = r"`ASSUME Client \cap Server = {}`";
    let (code, output) = simulate("shared", text, &[]);
    assert_eq!(code, 1, "{output}");
    assert!(output.contains(hint), "{output}");
    let apart = text.replace("VARIABLES", "ASSUME Client \\cap Server = {}\nVARIABLES");
    let (code, output) = simulate("apart", &apart, &["--size", "Client=2", "--size", "Server=2"]);
    assert_ne!(code, 1, "{output}");
    assert!(!output.contains(hint), "{output}");
}

#[test]
fn an_assumption_without_an_instance_is_named() {
    let text = r"---- MODULE Lock ----
EXTENDS Integers
CONSTANTS Client, leader
ASSUME Some == Client # {}
ASSUME Leaders == leader \in [Int -> Client] /\ leader[0] # leader[1]
VARIABLE x
Spec == x \in Client /\ [][FALSE]_x
THEOREM Spec => [](x \in Client)
====
";
    let (code, output) = simulate("leaders", text, &[]);
    assert_eq!(code, 2, "{output}");
    assert!(output.contains("no instance of these sizes satisfies the assumption `Leaders`"), "{output}");
}

/// Model checks a module with the given configuration. The module is ill-sorted: `last` holds `Nil`, records
/// and numbers.
fn simulate_with_config(name: &str, config: &str, args: &[&str]) -> (i32, String) {
    let text = r"---- MODULE Lock ----
EXTENDS Integers, FiniteSets, TLC
CONSTANTS Node, Nil, Room
VARIABLES inside, last
vars == <<inside, last>>
HasRoom == Cardinality(inside) < Room
Init == inside = {} /\ last = Nil
Enter(n) == HasRoom /\ n \notin inside /\ inside' = inside \cup {n} /\ last' = IF inside = {} THEN [first |-> TRUE] ELSE 1
Spec == Init /\ [][\E n \in Node : Enter(n)]_vars
Few == Cardinality(inside) < 3
Fills == <>(inside # {})
Perms == Permutations(Node)
====
";
    std::fs::write(write_module(name, text).with_extension("cfg"), format!("SPECIFICATION Spec {config}"))
        .expect("a configuration");
    model_check(name, text, args)
}

#[test]
fn the_configured_model_is_checked() {
    let base = "CONSTANTS Node = {a, b, c} Nil = Nil Room = 2 INVARIANT Few";
    for (more, args, code, excerpt) in [
        ("CHECK_DEADLOCK FALSE", &[][..], 0, "NOTHING VIOLATED in any of 7 states"),
        ("SYMMETRY Perms", &["--deadlock", "allow"], 0, "NOTHING VIOLATED in any of 3 states"),
        ("SYMMETRY Perms CHECK_DEADLOCK FALSE", &["--no-symmetry"], 0, "NOTHING VIOLATED in any of 7 states"),
        ("", &[], 1, "error[deadlock]: deadlock after 2 steps"),
        ("CHECK_DEADLOCK TRUE", &[], 1, "VIOLATED: deadlock"),
        ("CHECK_DEADLOCK FALSE", &["--size", "Node=4"], 0, "NOTHING VIOLATED in any of 11 states"),
        ("", &["--constant", "Room=1 + 2"], 1, "invariant `Few` is violated after 3 steps"),
        ("", &["--constant", "Room=3", "--format", "itf"], 1, "\"params\""),
        ("", &["--constant", "Rooom=3"], 2, "did you mean `Room`?"),
        ("CONSTANT HasRoom = TRUE", &[], 1, "VIOLATED: Few"),
        ("PROPERTY Fills CHECK_DEADLOCK FALSE", &[], 1, "1. stuttering  \\* in state 0, forever"),
        ("PROPERTY Fills CHECK_DEADLOCK FALSE", &["--walks", "3"], 1, "VIOLATED: Fills"),
        ("PROPERTY Fills CHECK_DEADLOCK FALSE SYMMETRY Perms", &[], 1, "no symmetry reduction"),
        ("INVARIENT Few", &[], 2, "did you mean `INVARIANT`?"),
    ] {
        let (actual_code, text) = simulate_with_config("configured", &format!("{base} {more}"), args);
        assert!(actual_code == code && text.contains(excerpt), "{more} {args:?}: {actual_code}\n{text}");
    }
}

#[test]
fn walks_are_exported_as_test_cases() {
    let folder = write_module("tests", &guarded()).with_extension("tests");
    let _ = std::fs::remove_dir_all(&folder);
    let (code, report) =
        simulate("tests", &guarded(), &["--walks", "50", "--tests", folder.to_str().expect("a path")]);
    assert!(code == 0 && report.contains("no walk takes `Never`"), "{report}");

    let mut pairs = std::collections::BTreeSet::new();
    for test in
        (1..).map_while(|n| std::fs::read_to_string(folder.join(format!("test-{n:03}.itf.json"))).ok())
    {
        serde_json::from_str::<itf::Trace<itf::Value>>(&test).expect("the ITF format");
        let test: serde_json::Value = serde_json::from_str(&test).expect("JSON");
        let states = test["states"].as_array().expect("states");
        assert!(states[1..].iter().all(|state| state["mbt::args"]["c"].is_string()), "{test:#}");
        pairs
            .extend(states.windows(2).map(|it| format!("{} {}", it[0]["mbt::action"], it[1]["mbt::action"])));
    }
    assert_eq!(Vec::from_iter(pairs).join(", ").replace('"', ""), "Ask Ask, Ask Grant, Grant Ask, Init Ask");
}

#[test]
fn without_a_violation_the_itf_file_has_a_walk_or_is_said_to_be_missing() {
    let path = write_module("walk", &guarded()).with_extension("itf.json");
    let _ = std::fs::remove_file(&path);
    let options = ["--itf", path.to_str().expect("a path"), "--walks", "5"];

    let (_, text) = simulate("walk", &guarded(), &options[..2]);
    assert!(text.contains("is not written, since there is no trace") && !path.exists(), "{text}");
    let (_, text) = simulate("walk", &guarded(), &options);
    assert!(text.contains("has a walk of"), "{text}");
    assert!(std::fs::read_to_string(&path).expect("a trace").contains("Grant(c = "));
}

#[test]
fn random_walks_are_the_same_for_the_same_seed() {
    let trace = |seed| {
        simulate(
            "seeded",
            &unguarded(),
            &["--size", "Clients=5", "--walks", "200", "--seed", seed, "--format", "itf"],
        )
    };
    assert_eq!(trace("1").0, 1);
    assert_eq!(trace("1"), trace("1"));
    assert!(["2", "3", "4"].into_iter().any(|seed| trace(seed) != trace("1")));
}

#[test]
fn a_liveness_theorem_is_checked_without_a_configuration() {
    let module = |fairness: &str| {
        let theorem =
            format!("THEOREM Live == Spec /\\ {fairness} => \\A c \\in Clients : <>(c \\in asked)\n====");
        guarded().replace("\n====", &format!("\n{theorem}"))
    };
    let fair = module(r"(\A c \in Clients : WF_vars(Ask(c)))");
    for (text, args, code, excerpt) in [
        (&fair, &["--check", "Live"][..], 0, "checked: Live"),
        (&fair, &[], 3, "`Safe` was not checked"),
        (&fair, &["--walks", "2", "--check", "Live"], 3, "the liveness of `Live` was not checked"),
        (&module("TRUE"), &[], 1, "VIOLATED: Live"),
    ] {
        let (actual_code, text) = simulate("live", text, args);
        assert!(actual_code == code && text.contains(excerpt), "{args:?}: {actual_code}\n{text}");
    }
}

#[test]
fn a_lasso_has_its_loop_in_json_and_itf() {
    let folder = Path::new(env!("CARGO_MANIFEST_DIR")).join("../docs/tutorial/liveness");
    let module = std::fs::read_to_string(folder.join("Starving.tla")).expect("the module");
    let config = folder.join("Weak.cfg").display().to_string();
    let (code, text) =
        simulate("lasso", &module.replace("Starving", "Lock"), &["--config", &config, "--format", "json"]);
    let report: serde_json::Value = serde_json::from_str(&text).expect("JSON");
    let expected = serde_json::json!({
        "start": 1,
        "action": "Leave(p = p2)",
        "bindings": { "p": "p1" },
        "starved": [{ "line": 15, "bindings": { "p": "p1" } }],
    });
    assert_eq!((code, &report["violated"]["loop"]), (1, &expected));
    assert_eq!((&report["trace"]["loop"], &report["violated"]["confirmed"]), (&1.into(), &true.into()));
}

#[test]
fn the_options_of_a_search_need_no_configuration() {
    use crate::program::{assert_output, command_in, project};

    let text = "---- MODULE Ring ----
EXTENDS Integers
CONSTANT P
VARIABLES n, p
Spec == n = 0 /\\ p \\in P /\\ [][n' = (n + 1) % 3 /\\ p' = p]_<<n, p>>
THEOREM Small == Spec => [](n \\in 0..2)
Tiny == n < 2
====";
    let folder = project("unconfigured", &[("Ring.tla", text)]);
    let check = |options: &str| command_in(&folder, &format!("model-check Ring.tla --size P=2 {options}"));

    for (options, n_states) in [
        ("--dot graph", 6),
        ("--dump states", 6),
        ("--depth-first", 3),
        ("--continue", 3),
        ("--checkpoint 9 --state-dir kept", 6),
    ] {
        assert_output(&mut check(options), 0, &format!("NOTHING VIOLATED in any of {n_states} states"));
        assert_output(&mut check(&format!("{options} --check Tiny")), 1, "VIOLATED: Tiny");
    }
    assert_output(&mut check("--dump states"), 0, "");
    assert_eq!(
        std::fs::read_to_string(folder.join("states")).expect("the states").matches("State ").count(),
        6
    );
}

#[test]
fn those_options_suit_infinite_values_and_constants_that_are_functions() {
    use crate::program::{assert_output, command_in, project};

    let text = r"---- MODULE Marks ----
EXTENDS Integers
CONSTANTS P, Slot
ASSUME Slot \in [P -> 0..1]
VARIABLE marks
Init == marks = [n \in DOMAIN_OF_MARKS |-> 0]
Mark(p) == marks' = [marks EXCEPT ![Slot[p]] = 1]
Spec == Init /\ [][\E p \in P : Mark(p)]_marks
THEOREM Binary == Spec => [](marks[0] + marks[1] \in 0..2)
First == marks[0]
Clean == marks[0] + marks[1] = 0
====";
    let with = |name, domain| project(name, &[("Marks.tla", &text.replace("DOMAIN_OF_MARKS", domain))]);
    let (infinite, finite) = (with("infinite-marks", "Nat"), with("finite-marks", "0..1"));
    let check =
        |folder: &Path, options: &str| command_in(folder, &format!("model-check Marks.tla {options}"));

    for options in [
        "--dump states",
        "--dot graph --dot-style arguments",
        "--depth-first",
        "--continue",
        "--guided",
        "--walks 3",
        "--walks 3 --sample-steps",
        "--walks 3 --walk-files walk",
    ] {
        assert_output(&mut check(&infinite, options), 0, "");
        assert_output(&mut check(&infinite, &format!("{options} --check Clean")), 1, "VIOLATED: Clean");
    }
    let graph = std::fs::read_to_string(infinite.join("graph")).expect("the graph");
    assert!(graph.contains("Mark(p1)"), "{graph}");
    assert_output(&mut check(&finite, "--guided --cell First --check Clean"), 1, "VIOLATED: Clean");
    assert_output(&mut check(&infinite, "--guided --cell Last"), 2, "no state function");
    assert_output(&mut check(&finite, "--checkpoint 9 --state-dir kept"), 0, "NOTHING VIOLATED");
}
