//! A search with learned diagrams has the result of one with the closures alone, errors included.

use std::fmt::Write as _;

use checker::{Corruption, ErrorKind, Learning, Limits, Model, Options, Outcome, Settings, check};

use crate::generator::{CONSTANTS, Generator, PRELUDE};
use crate::{check_both, compile};

const VARIABLES: [(char, &str); 10] = [
    ('I', "x"),
    ('S', "s"),
    ('P', "p"),
    ('Q', "q"),
    ('M', "m"),
    ('N', "n"),
    ('F', "f"),
    ('R', "r"),
    ('G', "g"),
    ('H', "h"),
];
/// Its steps give the variables enough values for every kind of place.
const SYSTEM: &str = r"VARIABLES x, s, p, q, m, n, f, r, g, h
vars == <<x, s, p, q, m, n, f, r, g, h>>
Init == /\ x = 0 /\ s = {} /\ p = {} /\ q = <<>> /\ m = n1 /\ n = {} /\ f = [k \in Node |-> 0]
        /\ r = [a |-> 1, b |-> {2}] /\ g = <<>> /\ h = [k \in Node |-> [a |-> 0, b |-> {}]]
Stir == \E k \in Node, i \in {x, x + 2} :
    /\ x' = (i + 1) % 7 /\ s' = (s \cup {i}) \ {x - 1} /\ p' = (p \cup {{i % 3}}) \ {{x}} /\ m' = k
    /\ q' = (IF Len(q) < 5 THEN Append(q, i % 3) ELSE <<>>) /\ n' = (n \cup {m}) \ {k} /\ r' = h[k]
    /\ f' = [f EXCEPT ![m] = i % 3] /\ g' = ({i % 2} :> x % 3) @@ g /\ h' = [h EXCEPT ![k].b = {i, f[k]}]
Moves == Permutations(Node)
Some == <<x, s, f, h>>
Others == <<s, n, g>>
Derived == <<x % 2, f, Cardinality(s)>>
";

pub(crate) fn random_model(seed: usize) -> (Model, String) {
    let mut generator = Generator::new(seed as u64, &VARIABLES);
    generator.mixes_kinds = seed % 4 == 3;
    let mut body = format!("{PRELUDE}{SYSTEM}");
    for action in 0..3 {
        let (kind, name) = VARIABLES[(seed + 3 * action) % VARIABLES.len()];
        let others = VARIABLES.map(|it| it.1).join(", ").replace(name, "0");
        let [guard, value] = ['B', kind].map(|kind| generator.expression(kind, 1 + (seed + action) % 3));
        writeln!(body, r"A{action} == ({guard} \/ x < 3) /\ {name}' = {value} /\ UNCHANGED <<{others}>>")
            .unwrap();
    }

    let [action, first, second] = ['A', 'B', 'B'].map(|kind| generator.expression(kind, 3));
    let value = generator.value(2);
    let composed = ["FALSE", r"(A0 \cdot A2)", "Repeat(2)", r"(A3 \cdot (Stir \cdot A1))", "FALSE"][seed % 5];
    write!(
        body,
        r"A3 == {action} /\ UNCHANGED <<p, q, m, n, f, r, g, h>>
RECURSIVE Repeat(_)
Repeat(k) == IF k = 0 THEN A1 ELSE Repeat(k - 1) \/ (k = x /\ A0)
Spec == Init /\ [][Stir \/ A0 \/ A1 \/ A2 \/ A3 \/ {composed}]_vars /\ WF_vars(A0) /\ SF_vars(A1) /\ WF_vars(A3)
Small == Len(q) < 6 /\ Cardinality(s) < 9 /\ x \in -9..9 /\ (x < 3 \/ {first})
Inv == Len(q) < 3 \/ {second}
Calm == x' > 2 \/ ({value})' = {value} \/ {second}
Steady == [][Len(q) < 2 \/ Stir \/ A0 \/ A1 \/ A2 \/ Calm]_vars
Live == (x > 0 /\ {second}) ~> ENABLED A2"
    )
    .unwrap();

    let configs = [
        "INVARIANT Inv",
        "ACTION_CONSTRAINT Calm",
        "PROPERTY Steady",
        "PROPERTY Live",
        "SYMMETRY Moves",
        "VIEW Some",
        "SYMMETRY Moves VIEW Some",
        "SYMMETRY Moves VIEW Others",
        "VIEW Derived",
        "PROPERTY Live VIEW Some",
        "ACTION_CONSTRAINT Calm PROPERTY Live",
    ];
    let config = format!("{CONSTANTS}SPECIFICATION Spec CONSTRAINT Small {}", configs[seed % configs.len()]);
    let settings = Settings { compares_parts: !seed.is_multiple_of(7), ..Settings::default() };
    (compile(&body, &config, &[], settings), format!("seed {seed}:\n{body}\n{config}"))
}

/// `PAXPROVE_LEARNED=N` sets the number of systems.
#[test]
#[expect(clippy::disallowed_methods, reason = "the variable is a setting of the test")]
fn random_systems_agree() {
    let n_cases = std::env::var("PAXPROVE_LEARNED").map_or(220, |it| it.parse().unwrap());
    let (mut n_learned, mut n_errors) = (0, 0);
    for seed in 0..n_cases {
        let (model, text) = random_model(seed);
        let options = Options {
            limits: Limits { states: 600, ..Limits::default() },
            threads: 1 + seed % 2,
            ..Options::default()
        };
        let report = check_both(&model, &options, &text);

        n_learned += usize::from(2 * report.effort.n_learned > report.n_states - report.progress.n_queued);
        n_errors += usize::from(matches!(report.outcome, Outcome::EvaluationError(..)));
    }
    assert!(
        2 * n_learned > n_cases && 20 * n_errors > n_cases,
        "{n_learned} learned, {n_errors} with errors"
    );
}

fn counter(variables: &str, config: &str) -> Model {
    let body = format!("EXTENDS Integers, Sequences, TLC\nVARIABLES x, y\n{variables}");
    compile(
        &body,
        &format!("INIT Init NEXT Next {config}"),
        &[],
        Settings { compares_parts: true, ..Settings::default() },
    )
}

/// Each formula is undefined only in a part that its value does not need.
#[test]
fn no_error_is_skipped() {
    let formulas = [
        r"<<1, 6 \div (3 - x)>>[1] = 1",
        r"[[y EXCEPT !.n = 6 \div (3 - x)] EXCEPT !.n = 0].n = 0",
        r"DOMAIN [a |-> 6 \div (3 - x)] # {}",
        r"<<x, 6 \div (3 - x)>> # <<-1, 0>>",
        r"(IF 6 \div (3 - x) > 0 THEN y ELSE y).n = 0",
        r"<<0>> \in y.set \/ (y.set \cup (IF x = 3 THEN 1 ELSE {})) # {}",
        r#"x = 3 => <<"a">> \notin y.set"#,
        r#"y.set # {<<"a">>, <<"b">>, <<"c">>, <<"d">>}"#,
        r#"y.map # [k \in -1..2 |-> "a"]"#,
        "x = 3 => Len(y.map) > 0",
        r"Len(Tail([k \in {i \in DOMAIN y.map \cup {1} : i = 1 /\ x # 3} |-> 0])) = 0",
    ];
    for formula in formulas {
        let body = format!(
            r"Init == x = 0 /\ y = [n |-> 0, set |-> {{<<9>>}}, map |-> -1 :> 0]
Next == x < 5 /\ x' = x + 1 /\ y' = [y EXCEPT !.set = @ \cup {{<<x + 1>>}}, !.map = @ @@ (x :> x)]
Inv == {formula}"
        );
        let report = check_both(&counter(&body, "INVARIANT Inv"), &Options::default(), formula);
        assert!(
            matches!(&report.outcome, Outcome::EvaluationError(_, trace) if trace.steps.len() == 4),
            "{formula}"
        );
        assert_eq!(report.effort.n_learned, 2, "{formula}");
    }
}

#[test]
fn a_late_value_of_another_shape_gets_another_layout() {
    for (start, late) in [
        ("[a |-> 0]", "[b |-> x]"),
        ("{<<0>>}", "<<x>>"),
        ("<<0, 0>>", "<<0, 0, x>>"),
        ("{<<0>>}", "{<<i>> : i \\in 1..5000}"),
    ] {
        let body = format!(
            "Init == x = 0 /\\ y = {start}\nNext == x < 200 /\\ x' \\in x + 1..x + 2 /\\ y' = IF x = 150 THEN {late} ELSE y"
        );
        let report = check_both(&counter(&body, ""), &Options::default(), late);
        assert!(report.effort.n_layouts > 1 && report.effort.n_learned > 240, "{late}: {:?}", report.effort);
    }
}

#[test]
fn each_line_is_printed_once() {
    let model = counter(
        "Init == x = 0 /\\ y = 0\nNext == x < 9 /\\ (x = 4 => PrintT(x)) /\\ x' = x + 1 /\\ y' = y",
        "",
    );
    let printed = std::sync::Mutex::new(Vec::new());
    let print = |line: &str| printed.lock().unwrap().push(line.to_owned());

    let report = check(&model, &Options { print: &print, learning: Learning::Always, ..Options::default() });
    assert_eq!((printed.into_inner().unwrap(), report.effort.n_learned), (vec!["4".to_owned()], 10));
}

/// The entries of a set that is looked up by a slot come from several values, and must be merged before a
/// comparison.
#[test]
fn a_function_is_compared_with_a_domain_from_a_table() {
    let body = r"Init == x = 0 /\ y = <<>>
Next == x' \in 2..5 /\ y' = [k \in 2..x' |-> 0]
Other == x = 0 \/ y \notin [{k \in 2..9 : k <= x} -> {0}]";
    let report = check_both(&counter(body, "CONSTRAINT Other"), &Options::default(), body);
    assert_eq!((report.n_states, report.effort.n_learned), (1, 1));
}

#[test]
fn the_audit_finds_a_wrong_diagram() {
    let body = r#"VARIABLE on
Lamps == {"a", "b", "c", "d"}
Init == on = [l \in Lamps |-> FALSE]
Next == \E l \in Lamps : on' = [on EXCEPT ![l] = TRUE]
Dim == \E l \in Lamps : ~on[l]"#;
    let outcome = |learning: Learning| {
        let model = compile(body, "INIT Init NEXT Next INVARIANT Dim", &[], Settings::default());
        check(&model, &Options { learning, ..Options::default() }).outcome
    };
    assert!(matches!(outcome(Learning::Always), Outcome::Violation(_)));

    for (corruption, subject) in
        [(Corruption::LostSuccessor, "the number of successors"), (Corruption::TrueFormulas, "a violation")]
    {
        let Outcome::EvaluationError(error, _) = outcome(Learning::Corrupted(corruption)) else {
            panic!("no error on {subject}")
        };
        assert!(error.kind == ErrorKind::Internal && error.message.contains(subject), "{error:?}");
    }
}
