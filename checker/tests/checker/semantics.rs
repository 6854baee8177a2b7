//! Small models with known results. Most come in pairs that differ in one detail and in their result.

use checker::{Confirmation, Limit, Limits, Model, Options, Outcome, Report, Settings, Value, check};

use crate::{check_both, compile};

const HEADER: &str = "EXTENDS Integers, Sequences, FiniteSets, TLC, Randomization\nVARIABLE x\n";
const COUNTER: &str = "Init == x = 0\nNext == x < 3 /\\ x' = x + 1\n";

fn model(body: &str, config: &str) -> Model {
    compile(&format!("{HEADER}{body}"), &format!("INIT Init NEXT Next {config}"), &[], Settings::default())
}

/// The outcome in a few words, with the number of states in its trace.
fn summarize(report: &Report) -> String {
    match &report.outcome {
        Outcome::Complete => format!("{} states", report.n_states),
        Outcome::Stopped(limit) => format!("stopped by {limit:?}"),
        Outcome::Violation(violation) => {
            assert!(!matches!(violation.confirmation, Confirmation::Denied(_)), "{violation:?}");
            format!("{:?} at {}", violation.kind, violation.trace.steps.len())
        }
        Outcome::EvaluationError(error, trace) => format!("{:?} at {}", error.kind, trace.steps.len()),
    }
}

/// Checks rows of definitions, configuration and expected summary, on one thread and on two.
fn assert_rows(common: &str, rows: &[(&str, &str, &str)]) {
    let mut failures = Vec::new();
    for (definitions, config, expected) in rows {
        let model = model(&format!("{common}{definitions}"), config);
        for threads in [1, 2] {
            let report = check_both(&model, &Options { threads, ..Options::default() }, definitions);
            if summarize(&report) != *expected {
                let (found, outcome) = (summarize(&report), report.outcome);
                failures.push(format!("{definitions} | {config}: {found}, not {expected}\n  {outcome:?}"));
                break;
            }
        }
    }
    assert!(failures.is_empty(), "{}", failures.join("\n"));
}

#[test]
fn invariants_assumptions_and_properties() {
    assert_rows(
        COUNTER,
        &[
            ("P == x <= 3", "INVARIANT P", "4 states"),
            ("P == x < 3", "INVARIANT P", "Invariant at 4"),
            ("P == x > 0", "INVARIANT P", "Invariant at 1"),
            ("ASSUME 1 < 2", "", "4 states"),
            ("ASSUME 2 < 1", "", "Assumption at 0"),
            ("P == [](x <= 3)", "PROPERTY P", "4 states"),
            ("P == [](x < 2)", "PROPERTY P", "Invariant at 3"),
            ("P == x = 0", "PROPERTY P", "4 states"),
            ("P == x = 1", "PROPERTY P", "InitialProperty at 1"),
            ("P == [][x' > x]_x", "PROPERTY P", "4 states"),
            ("P == [][x' /= 2]_x", "PROPERTY P", "ActionProperty at 3"),
            (r"P == [][x' = 2]_(x \div 2)", "PROPERTY P", "4 states"),
            (r"P == \A n \in 4..5 : [][x' /= n]_x", "PROPERTY P", "4 states"),
            (r"P == \A n \in 3..5 : [][x' /= n]_x", "PROPERTY P", "ActionProperty at 4"),
        ],
    );
}

#[test]
fn action_properties_cover_steps_to_known_states() {
    assert_rows(
        "Init == x = 0\nNext == x' = (x + 1) % 3\n",
        &[
            ("P == [][x' /= x]_x", "PROPERTY P", "3 states"),
            ("P == [][x' > x]_x", "PROPERTY P", "ActionProperty at 4"),
        ],
    );
}

/// The model has many chunks in a level, a view that makes the first parent matter, and enough garbage for
/// several collections.
#[test]
fn the_result_does_not_depend_on_the_number_of_threads() {
    let body = r"Init == x = [n |-> 1, log |-> <<>>]
Next == \E d \in 1..3 : x' = [n |-> (x.n * 5 + d * d) % 9973, log |-> [i \in 1..40 |-> x.n + d * i]]
View == x.n
P == x.n /= 4242
Q == x.log = <<>> \/ x.log[40] - x.log[1] \in {39, 78, 117}";
    for (config, states) in [("INVARIANT Q", usize::MAX), ("INVARIANT P", usize::MAX), ("INVARIANT Q", 3000)]
    {
        let model = model(body, &format!("VIEW View {config}"));
        let limits = Limits { states, ..Limits::default() };
        let [one, two, five] = [1, 2, 5].map(|threads| {
            let report = check(&model, &Options { limits, threads, ..Options::default() });
            (summarize(&report), report.trace().cloned(), report.n_states, report.depth, report.coverage)
        });
        assert!(one == two && one == five, "{config}: {one:?}\n{two:?}\n{five:?}");
        assert_eq!(one.1.is_some(), config == "INVARIANT P");
    }
}

#[test]
fn overrides() {
    assert_rows(
        "CONSTANT N\nSkip == FALSE\nStep(n) == n + 1\nLeap(n) == n + 2\nSix == 6\nSmall == 0..2\nInit == x = 0
Next == x < N /\\ x' = (IF Skip THEN N ELSE Step(x)) /\\ x' \\in Nat\n",
        &[
            ("", "CONSTANT N = 4", "5 states"),
            ("", "CONSTANT N <- Six", "7 states"),
            ("", "CONSTANT N = 4 Skip = TRUE", "2 states"),
            ("", "CONSTANT N = 4 Step <- Leap", "3 states"),
            ("", "CONSTANT N = 4 Nat <- Small", "3 states"),
            ("Nil == CHOOSE v : v \\notin Int\nP == x /= Nil", "CONSTANT N = 1 Nil = Nil INVARIANT P", "2 states"),
            ("Nil == CHOOSE v : v \\notin Int\nP == x /= Nil", "CONSTANT N = 1 INVARIANT P", "Infinite at 1"),
        ],
    );
}

#[test]
fn constraints() {
    assert_rows(
        "Init == x = 0\nNext == \\E d \\in 1..2 : x' = x + d\nBound == x <= 4\n",
        &[
            ("", "CONSTRAINT Bound CHECK_DEADLOCK TRUE", "5 states"),
            ("Even == x' = x + 2", "CONSTRAINT Bound ACTION_CONSTRAINT Even", "3 states"),
            ("P == x <= 6", "CONSTRAINT Bound INVARIANT P", "5 states"),
            // As in TLC, a state just outside the constraint is checked.
            ("P == x <= 5", "CONSTRAINT Bound INVARIANT P", "Invariant at 4"),
        ],
    );
}

#[test]
fn symmetry_and_view() {
    assert_rows(
        "CONSTANT S\nInit == x = [n \\in S |-> 0]\nNext == \\E n \\in S : x[n] < 2 /\\ x' = [x EXCEPT ![n] = @ + 1]
Sym == Permutations(S)\nView == {n \\in S : x[n] > 0}\nP == \\E n \\in S : x[n] < 2\n",
        &[
            ("", "CONSTANT S = {a, b, c}", "27 states"),
            ("", "CONSTANT S = {a, b, c} SYMMETRY Sym", "10 states"),
            ("", "CONSTANT S = {a, b, c} SYMMETRY Sym INVARIANT P", "Invariant at 7"),
            ("", "CONSTANT S = {a, b, c} VIEW View", "8 states"),
            ("", "CONSTANT S = {a, b, c} VIEW View SYMMETRY Sym", "4 states"),
        ],
    );
}

#[test]
fn an_alias_is_evaluated_in_each_state_of_a_trace() {
    let body = format!("{COUNTER}P == x < 2\nShown == [double |-> 2 * x]");
    let aliases = |config| {
        let report = check(&model(&body, config), &Options::default());
        report.trace().unwrap().steps.iter().map(|step| step.alias.clone()).collect::<Vec<_>>()
    };
    let expected = [0, 2, 4].map(|number| Some(vec![("double".to_owned(), Value::Int(number))]));
    assert_eq!(aliases("INVARIANT P ALIAS Shown"), expected);
    assert_eq!(aliases("INVARIANT P"), [None, None, None]);
}

#[test]
fn deadlock() {
    assert_rows(
        "Init == x = 0\n",
        &[
            (r"Next == x < 3 /\ x' = x + 1", "CHECK_DEADLOCK TRUE", "Deadlock at 4"),
            (r"Next == (x < 3 /\ x' = x + 1) \/ UNCHANGED x", "CHECK_DEADLOCK TRUE", "4 states"),
        ],
    );
    let warning = |config| check(&model(COUNTER, config), &Options::default()).deadlock;
    assert_eq!(warning("").map(|trace| trace.steps.len()), Some(4));
    assert_eq!(warning("CHECK_DEADLOCK FALSE"), None);
}

#[test]
fn stuttering_hides_no_deadlock_of_a_specification_with_several_actions() {
    let outcome = |specification: &str| {
        let module = format!("{HEADER}Init == x = 0\nUp(n) == x < n /\\ x' = x + 1\nS == {specification}");
        let model = compile(&module, "SPECIFICATION S CHECK_DEADLOCK TRUE", &[], Settings::default());
        summarize(&check_both(&model, &Options::default(), specification))
    };
    assert_eq!(outcome(r"\A n \in {3, 4} : Init /\ [][Up(n)]_x"), "Deadlock at 4");
    assert_eq!(outcome(r"Init /\ [][Up(5)]_x /\ [][Up(3)]_x"), "Deadlock at 4");
    assert_eq!(outcome(r"Init /\ \A n \in {3, 4} : [][Up(n) \/ UNCHANGED x]_x"), "4 states");
}

#[test]
fn assertions() {
    assert_rows(
        "Init == x = 0\n",
        &[
            (r#"Next == x < 3 /\ Assert(x < 3, "big") /\ x' = x + 1"#, "", "4 states"),
            (r#"Next == x < 3 /\ Assert(x < 2, "big") /\ x' = x + 1"#, "", "Assertion at 3"),
            (r#"Next == IF x < 3 THEN x' = x + 1 ELSE Assert(FALSE, "big")"#, "", "Assertion at 4"),
            (r#"Next == IF x > 3 THEN Assert(FALSE, "big") ELSE x' = x"#, "", "1 states"),
        ],
    );
}

#[test]
fn postconditions_and_possible_predicates() {
    assert_rows(
        COUNTER,
        &[
            (r#"P == TLCGet("stats").distinct = 4"#, "POSTCONDITION P", "4 states"),
            (r#"P == TLCGet("stats").distinct = 5"#, "POSTCONDITION P", "Postcondition at 0"),
            (r#"P == TLCGet("stats").diameter = 4"#, "POSTCONDITION P", "4 states"),
            ("P == x = 3", "_POSSIBLE P", "4 states"),
            ("P == x = 4", "_POSSIBLE P", "Impossible at 0"),
            ("P == x' = x + 1", "_POSSIBLE P", "4 states"),
            ("P == x' = x + 2", "_POSSIBLE P", "Impossible at 0"),
        ],
    );
}

#[test]
fn recursive_actions() {
    assert_rows(
        "RECURSIVE Jump(_)\nJump(n) == n > 0 /\\ (x' = n \\/ Jump(n - 1))\nInit == x = 0\nNext == Jump(5)\n",
        &[("P == x <= 5", "INVARIANT P", "6 states"), ("P == x /= 1", "INVARIANT P", "Invariant at 2")],
    );
}

#[test]
fn enabled() {
    assert_rows(
        COUNTER,
        &[
            ("P == (ENABLED Next) <=> x < 3", "INVARIANT P", "4 states"),
            ("P == ENABLED Next", "INVARIANT P", "Invariant at 4"),
            (r"P == ~ENABLED <<x' = x>>_x", "INVARIANT P", "4 states"),
            (r"P == ~ENABLED (Next /\ x' = 2)", "INVARIANT P", "Invariant at 2"),
            ("P == [][(ENABLED Next)']_x", "PROPERTY P", "ActionProperty at 4"),
        ],
    );
    assert_rows(
        "Init == x = 0\nUp == x < 3 /\\ x' = x + 1\n",
        &[
            (r"Next == Up \/ (~ENABLED Up /\ x' = 9)", "", "5 states"),
            (r"Next == x' = 9 /\ ENABLED Up", "", "2 states"),
        ],
    );
}

#[test]
fn action_composition() {
    assert_rows(
        "Init == x = 0\nUp == x < 6 /\\ x' = x + 1\nDouble == x' = 2 * x\n",
        &[
            (r"Next == Up \cdot Up", "", "4 states"),
            // 0, 2, 6; the other order gives 0, 1, 3.
            ("Next == Up \\cdot Double\nP == x \\in {0, 2, 6}", "INVARIANT P", "3 states"),
            ("Next == Double \\cdot Up\nP == x \\in {0, 2, 6}", "INVARIANT P", "Invariant at 2"),
            // Conjuncts around it read the states before and after both actions.
            (r"Next == (Up \cdot Up) /\ x < 2 /\ x' = x + 2", "", "2 states"),
            (r"Next == x' \in 0..3 /\ (Up \cdot Up \cdot Up)", "", "2 states"),
            (r"Next == (x' \in {1, 2}) \cdot (x' \in {x, 10 * x})", "", "5 states"),
            ("Next == Up \\cdot Up\nP == [][Up \\cdot Up]_x", "PROPERTY P", "4 states"),
            ("Next == Up\nP == [][Up \\cdot Up]_x", "PROPERTY P", "ActionProperty at 2"),
            ("Next == Up\nP == ENABLED (Up \\cdot Up)", "INVARIANT P", "Invariant at 6"),
            (r"Next == TRUE \cdot Up", "", "Unassigned at 1"),
            (r"Next == ~(Up \cdot Up) /\ x' = 1", "", "Unassigned at 1"),
        ],
    );
}

#[test]
fn random_choices() {
    assert_rows(
        "Next == UNCHANGED x\n",
        &[
            ("Init == x = RandomElement(1..9)\nP == x \\in 1..9", "INVARIANT P", "1 states"),
            ("Init == x = RandomElement(1..9)\nP == x = 0", "INVARIANT P", "Invariant at 1"),
            ("Init == x = RandomElement({})", "", "Undefined at 0"),
            (r"Init == x \in RandomSubset(5, 1..9)", "", "5 states"),
            (r"Init == x \in RandomSubset(5, [1..40 -> 1..9])", "", "5 states"),
        ],
    );
    let draw = |seed| {
        let body = format!("{HEADER}Drawn == RandomSubset(5, 1..1000)");
        let model = compile(&body, "", &["Drawn".to_owned()], Settings { seed, ..Settings::default() });
        model.evaluate_constants(100_000).remove(0).unwrap()
    };
    assert_eq!(draw(1), draw(1));
    assert_ne!(draw(1), draw(2));
}

#[test]
fn registers_and_statistics() {
    assert_rows(
        COUNTER,
        &[
            (r#"P == TLCGet("level") = x + 1"#, "INVARIANT P", "4 states"),
            (r#"P == TLCGet("level") < 3"#, "INVARIANT P", "Invariant at 3"),
            (r#"P == TLCGet("level") < 3"#, "CONSTRAINT P", "2 states"),
            (
                "ASSUME TLCSet(1, 0)\nP == TLCSet(1, TLCGet(1) + x)\nQ == TLCGet(1) = 6",
                "INVARIANT P POSTCONDITION Q",
                "4 states",
            ),
            ("ASSUME TLCSet(1, 0)\nQ == TLCGet(1) = 6", "POSTCONDITION Q", "Postcondition at 0"),
            ("P == TLCGet(1) = 0", "INVARIANT P", "Undefined at 1"),
            (r#"P == TLCSet("exit", x = 1)"#, "INVARIANT P", "stopped by Exit"),
            (r#"P == TLCGet("action").name = "Next""#, "INVARIANT P", "Unsupported at 1"),
        ],
    );
}

#[test]
fn commands_are_refused() {
    assert_rows(
        &format!("INSTANCE IOUtils\n{COUNTER}"),
        &[
            (r#"P == x = 2 => IOExec(<<"true">>).exitValue = 0"#, "INVARIANT P", "Unsupported at 3"),
            (r#"P == x = 9 => IOExec(<<"true">>).exitValue = 0"#, "INVARIANT P", "4 states"),
        ],
    );
}

#[test]
fn evaluation_errors() {
    assert_rows(
        COUNTER,
        &[
            (r"P == 6 \div (4 - x) > 0", "INVARIANT P", "4 states"),
            (r"P == 6 \div (2 - x) > 0", "INVARIANT P", "Undefined at 3"),
            ("P == <<1, 1, 1, 1>>[x + 1] = 1", "INVARIANT P", "4 states"),
            ("P == <<1, 1, 1>>[x + 1] = 1", "INVARIANT P", "Undefined at 4"),
            ("P == [a |-> x].b = 0", "INVARIANT P", "Undefined at 1"),
            ("P == x > 3 => Head(<<>>) = 0", "INVARIANT P", "4 states"),
            ("P == x > 0 => Head(<<>>) = 0", "INVARIANT P", "Undefined at 2"),
            (r"P == (CHOOSE n \in 0..2 : n >= x) = x", "INVARIANT P", "Undefined at 4"),
            ("P == CASE x = 0 -> TRUE [] x = 1 -> TRUE", "INVARIANT P", "Undefined at 3"),
            ("P == x + TRUE > 0", "INVARIANT P", "Undefined at 1"),
            ("P == x", "INVARIANT P", "Undefined at 1"),
            ("P == x * 2 ^ 61 >= 0", "INVARIANT P", "4 states"),
            (r"P == \E n \in Nat : n > x", "INVARIANT P", "Infinite at 1"),
        ],
    );
    assert_rows(
        "VARIABLE y\nInit == x = 0 /\\ y = 0\n",
        &[
            (r"Next == x' = 1 /\ y' = x'", "", "2 states"),
            (r"Next == y' = x' /\ x' = 1", "", "Unassigned at 1"),
            ("Next == x' = 1", "", "Unassigned at 1"),
        ],
    );
}

#[test]
fn limits_end_a_search() {
    let model = model("Init == x = 0\nNext == x' = x + 1", "");
    let rows = [
        (Limits { states: 100, ..Limits::default() }, "stopped by States"),
        (Limits { depth: 100, ..Limits::default() }, "stopped by Depth"),
        (Limits { steps: 10_000, ..Limits::default() }, "stopped by Steps"),
    ];
    for (limits, expected) in rows {
        assert_eq!(summarize(&check(&model, &Options { limits, ..Options::default() })), expected);
    }
}

#[test]
fn limits_hold_inside_one_step() {
    let slow = "Init == x = 0\nNext == x' = x /\\ \\A a, b, c, d \\in 1..1000 : a + b + c + d > x";
    let wide = "Init == x \\in [1..12 -> 1..12]\nNext == x' = x";
    let branching = "Init == x = 0\nNext == \\E a, b, c \\in 1..1000 : x' = <<a, b, c>>";
    let large = "Init == x = 0\nNext == x' = {<<a, b, c>> : a, b, c \\in x..1000}";
    let limited = |limits| Options { limits, ..Options::default() };
    let small = limited(Limits { memory: 16 << 20, ..Limits::default() });
    let rows = [
        (slow, limited(Limits { steps: 100_000, ..Limits::default() }), "stopped by Steps"),
        (slow, Options { stop: &|| Some(Limit::Time), ..Options::default() }, "stopped by Time"),
        (branching, small, "stopped by Memory"),
        (wide, small, "stopped by Memory"),
        (large, small, "stopped by Memory"),
    ];
    for (body, options, expected) in rows {
        assert_eq!(summarize(&check(&model(body, ""), &options)), expected, "{body}");
    }
}

#[test]
fn an_assertion_is_checked_in_every_branch() {
    assert_rows(
        "Init == x = 0\n",
        &[
            (r#"Next == (\E n \in 1..3 : Assert(n < 4, "n")) /\ x' = 1"#, "", "2 states"),
            (r#"Next == (\E n \in 1..3 : Assert(n < 3, "n")) /\ x' = 1"#, "", "Assertion at 1"),
            (r#"Next == (TRUE \/ Assert(x = 1, "x")) /\ x' = 1"#, "", "Assertion at 1"),
        ],
    );
}

#[test]
fn random_draws_are_independent() {
    assert_rows(
        "Init == x = 0\nNext == x' = x\nRoll(n) == RandomElement(1..n)\n",
        &[
            ("P == Roll(10^8) # Roll(10^8)", "INVARIANT P", "1 states"),
            (r"P == Cardinality({LET r == Roll(10^8) IN r : i \in 1..3}) = 3", "INVARIANT P", "1 states"),
            ("P == LET r == Roll(10^8) IN r = r", "INVARIANT P", "1 states"),
            (r"P == Cardinality(RandomSubset(2000, [1..20 -> 1..9])) = 2000", "INVARIANT P", "1 states"),
        ],
    );
}

#[test]
fn huge_sets_are_not_built() {
    assert_rows(
        COUNTER,
        &[
            ("P == Cardinality([1..3 -> 1..2000]) = 2000^3", "INVARIANT P", "4 states"),
            ("P == Cardinality(SUBSET (1..(40 + x))) = 2^40", "INVARIANT P", "Invariant at 2"),
            (
                "P == Cardinality([{} -> {}]) = 1 /\\ Cardinality([1..99 -> {}]) = 0",
                "INVARIANT P",
                "4 states",
            ),
            ("P == Cardinality(SUBSET (1..64)) > 0", "INVARIANT P", "Undefined at 1"),
            (r"P == SUBSET (1..(40 + x)) \subseteq SUBSET (1..43)", "INVARIANT P", "4 states"),
            (r"P == SUBSET (1..(40 + x)) \subseteq SUBSET (1..42)", "INVARIANT P", "Invariant at 4"),
            ("P == SUBSET (1..40) # {}", "INVARIANT P", "Undefined at 1"),
        ],
    );
}

/// The first test of each body reads only the bound variable, and has no value for one of the elements.
#[test]
fn a_first_test_fails_only_where_the_binder_reaches_it() {
    assert_rows(
        "Init == x \\in {{1, 2, 3}}\nNext == x' = x\n",
        &[
            (r"P == \A n \in 1..2 : \E i \in x : <<0, 0>>[i] = 0 /\ i = n", "INVARIANT P", "1 states"),
            (r"P == \A n \in 1..3 : \E i \in x : <<0, 0>>[i] = 0 /\ i = n", "INVARIANT P", "Undefined at 1"),
            (
                r"P == \A n \in 1..2 : \E i \in x : <<0, 1, 0>>[i] = 0 /\ i = n",
                "INVARIANT P",
                "Invariant at 1",
            ),
            (r"P == \A n \in 2..3 : \A i \in x : i < 2 => i < n", "INVARIANT P", "1 states"),
            (r"P == \A n \in 2..3 : \A i \in x : i < 3 => i < n", "INVARIANT P", "Invariant at 1"),
        ],
    );
}

#[test]
fn a_path_of_keys_updates_one_element() {
    assert_rows(
        "Init == x = <<<<1, 2>>, <<3, 4>>>>\nNext == x' = x\n",
        &[
            (
                "P == [x EXCEPT ![1][2] = @ + 5, ![1][1] = @ + x[1][2]] = <<<<3, 7>>, <<3, 4>>>>",
                "INVARIANT P",
                "1 states",
            ),
            (
                "P == [x EXCEPT ![1] = [x[2] EXCEPT ![1] = 0]] = <<<<0, 4>>, <<3, 4>>>>",
                "INVARIANT P",
                "1 states",
            ),
            ("P == [x EXCEPT ![3][1] = 0, ![1][3] = 0] = x", "INVARIANT P", "1 states"),
            ("P == [x EXCEPT ![1][1][1] = 0] = x", "INVARIANT P", "Undefined at 1"),
        ],
    );
}

#[test]
fn a_postcondition_reads_how_often_a_predicate_was_possible() {
    assert_rows(
        "Init == x = 0\nNext == x < 3 /\\ x' = x + 1\nOdd == x % 2 = 1\nCount == TLCGet(\"s:_possible\").Odd\n",
        &[
            ("P == Count = 2", "_POSSIBLE Odd POSTCONDITION P", "4 states"),
            ("P == Count = 1", "_POSSIBLE Odd POSTCONDITION P", "Postcondition at 0"),
        ],
    );
}

#[test]
fn an_infix_operator_replaces_a_constant() {
    assert_rows(
        "CONSTANT Op(_, _)\nInit == x = 1\nNext == x < 8 /\\ x' = Op(x, 2)\n",
        &[("", "CONSTANT Op <- +", "5 states"), ("", "CONSTANT Op <- *", "4 states")],
    );
}
