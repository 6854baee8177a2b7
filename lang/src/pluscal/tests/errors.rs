//! Tests of the code and the location of each error in an algorithm.

use super::{file, marked, module, translated};
use crate::pluscal::{Options, translate};

/// Asserts that a file is rejected with one error, which has a help.
#[track_caller]
fn assert_rejected(text: &str, code: &str, at: &str, message: &str) {
    let result = translate(file(), text, &Options::default());
    assert_eq!(marked(text, &result.diagnostics), [format!("{code} at {at}")], "{text}");
    assert!(result.diagnostics[0].message.contains(message), "{}", result.diagnostics[0].message);
    assert!(result.diagnostics[0].help.is_some());
    assert_eq!(result.value, None);
}

/// Each case has the text after the declaration of `x`, the marked text, and a part of the message.
#[track_caller]
fn assert_errors(code: &str, cases: &[(&str, &str, &str)]) {
    for (rest, at, message) in cases {
        assert_rejected(&module(&format!("--algorithm A {{ variable x = 0; {rest} }}")), code, at, message);
    }
}

#[test]
fn syntax() {
    assert_errors(
        "pluscal-syntax",
        &[
            ("{ a: x := 1 skip }", "skip", "expected `;`"),
            ("{ a: if (x) { skip } x := 1 }", "x", "expected `;`"),
            ("{ a: x = 1 }", "=", "expected `:=`"),
            ("{ a: x := ; }", ";", "expected an expression"),
            ("{ a: x := (1; }", "(", "not closed"),
            ("{ a: x := 1] }", "]", "expected `;`"),
            ("{ a: either skip }", "}", "expected `or`"),
            ("{ a: with (i) skip }", ")", "expected `=` or `\\in`"),
            ("{ a: while (x) { } }", "}", "expected a statement"),
            ("{ a: then }", "then", "expected a statement"),
            ("{ a: skip", "}", "the end of the comment"),
            ("procedure P(n \\in S) { p: return } { a: skip }", "n \\in S", "one initial value"),
            ("define { D == 1 ==== } { a: skip }", "==", "cannot end inside"),
        ],
    );
    let p_syntax = module("--algorithm A begin a: if TRUE then skip end while end algorithm");
    assert_rejected(&p_syntax, "pluscal-syntax", "while", "expected `end if`");
}

#[test]
fn the_syntax_of_expressions() {
    let text = module("--algorithm A { variable x = 0; { a: x := IF x THEN THEN 1 ELSE 2 } }");
    let result = translate(file(), &text, &Options::default());
    assert_eq!(marked(&text, &result.diagnostics), ["unexpected-token at THEN"]);
    assert_eq!(result.diagnostics[0].primary.span.start as usize, text.rfind("THEN").unwrap());
    assert_eq!(result.value, None);
}

#[test]
fn labels() {
    assert_errors(
        "pluscal-label",
        &[
            ("process (p = 1) { skip }", "skip", "first statement"),
            ("{ a: skip; while (x) skip }", "while (x)", "`while`"),
            ("{ a: if (x) goto a; skip }", "skip", "after a `goto`"),
            ("{ a: if (x) { b: x := 1 }; skip }", "skip", "nested label"),
            ("macro M() { m: skip } { a: M() }", "m", "inside the macro `M`"),
            ("{ a: with (i = 1) { b: skip }; skip }", "b", "inside a `with`"),
            ("{ with (i = 1) while (x) skip }", "while (x)", "cannot contain"),
            ("{ a: with (i = 1) { goto a; skip } }", "skip", "cannot contain"),
            ("{ Done: skip }", "Done", "cannot be a label"),
            ("{ a: { b: skip } }", "b", "two labels"),
            ("{ a: goto b }", "b", "unknown label"),
            ("procedure P() { p: return } { a: call P(); goto p }", "p", "unknown label"),
        ],
    );
}

#[test]
fn assignments() {
    assert_errors(
        "pluscal-assignment",
        &[
            ("{ a: x := 1; x := 2 }", "x := 2", "second assignment to `x`"),
            ("{ with (i = 1) { x := 1; x := 2 } }", "x := 2", "cannot contain"),
            ("{ a: x := 1; with (i = 1) x := 2 }", "x := 2", "assigned twice"),
            ("{ a: x := 1 || x[1] := 2 }", "x := 1 || x[1] := 2", "assigned twice"),
            ("{ a: pc := 1 }", "a", "`pc` is assigned twice"),
            ("{ a: y := 1 }", "y", "not a variable"),
            ("macro M(v) { v := 1 } { a: M(y) }", "y", "not a variable"),
            ("macro M(v) { v := 1 } { a: M(x + 1) }", "x + 1", "argument is not a variable"),
        ],
    );
}

#[test]
fn calls() {
    assert_errors(
        "pluscal-call",
        &[
            ("{ a: M() }", "M", "unknown macro"),
            ("{ a: call P() }", "P", "unknown procedure"),
            ("macro M(v) { skip } { a: M() }", "M()", "takes 1 argument, not 0"),
            ("procedure P() { p: return } { a: call P(1) }", "call P(1)", "takes 0 arguments, not 1"),
            ("macro M() { M() } { a: M() }", "M", "calls itself"),
            ("macro M() { N() } macro N() { M() } { a: M() }", "N", "before its definition"),
            ("procedure P() { p: return } { a: P() }", "P", "is a procedure"),
            ("{ a: return }", "return", "outside a procedure"),
        ],
    );
}

#[test]
fn names() {
    assert_errors(
        "pluscal-name",
        &[
            ("x = 1; { a: skip }", "x", "variable `x` is declared twice"),
            ("process (p = 1) variable x; { a: skip }", "x", "variable `x` is declared twice"),
            ("{ a: skip; a: skip }", "a", "label `a` is declared twice"),
            ("macro M() { skip } macro M() { skip } { a: skip }", "M", "macro `M` is declared twice"),
            ("process (p = 1) { a: skip } process (p = 2) { b: skip }", "p", "process `p` is declared twice"),
            ("procedure p() { r: return } process (p = 1) { a: skip }", "p", "declared twice"),
            ("pc = 1; { a: skip }", "pc", "declares `pc`"),
            ("stack = 1; procedure P() { p: return } { a: skip }", "stack", "declares `stack`"),
            ("y; { defaultInitValue: skip }", "defaultInitValue", "declares `defaultInitValue`"),
        ],
    );
    assert_rejected(&module("--algorithm A { { while (TRUE) skip } }"), "pluscal-name", "A", "no variables");
}

#[test]
fn options() {
    let algorithm = "--algorithm A { { a: skip } }";
    for (list, at) in [("wf, fast", "fast"), ("wf sf", "sf"), ("wf, labelRoot 1", "labelRoot")] {
        let text = module(&format!("PlusCal options ({list}, noDoneDisjunct) {algorithm}"));
        let result = translate(file(), &text, &Options::default());
        assert_eq!(marked(&text, &result.diagnostics), [format!("pluscal-option at {at}")]);
        let new = result.value.unwrap();
        assert!(new.contains("WF_vars(Next)") && new.contains("Terminating"));
    }

    let options = Options { label_root: Some("a b".into()), ..Options::default() };
    let result = translate(file(), &module(algorithm), &options);
    assert_eq!(marked(&module(algorithm), &result.diagnostics), ["pluscal-option at --algorithm"]);
    assert_eq!(result.value, None);
}

#[test]
fn the_place_of_the_translation() {
    let text = module("--algorithm A { { a: skip } }");
    let (begin, end) = ("\\* BEGIN TRANSLATION", "\\* END TRANSLATION");
    for (text, at, message) in [
        (module("See --algorithm in the manual."), "", "no PlusCal algorithm"),
        (text.replace("*)", "*) A == 1"), "*)", "does not end its line"),
        (text.replace("*)", ""), "--algorithm", "not inside a comment"),
        (text.replace("(*", "====\n(*"), "--algorithm", "not inside a module"),
        (text.replace("====", &format!("{begin}\n====")), begin, "no `END TRANSLATION`"),
        (
            text.replace("(*", &format!("{begin}\n(*")).replace("====", &format!("{end}\n====")),
            begin,
            "would replace",
        ),
    ] {
        assert_rejected(&text, "pluscal-syntax", at, message);
    }
}

#[test]
fn limits() {
    let nested = |depth: usize| format!("{{ a: {} skip }}", "if (x) ".repeat(depth));
    let doubling =
        (0..60).map(|n| format!("macro M{}(e) {{ M{n}(e + e) }}", n + 1)).collect::<Vec<_>>().join(" ");
    let variables = (0..2000).map(|n| format!("variable{n};")).collect::<Vec<_>>().join(" ");
    let steps = (0..2000).map(|n| format!("a{n}: skip;")).collect::<Vec<_>>().join(" ");
    let sum = "y + ".repeat(2000);
    for (rest, message) in [
        (nested(10_000), "nested more than 100 deep"),
        (format!("macro M0(e) {{ x := e }} {doubling} {{ a: skip }}"), "expand to too much text"),
        (format!("{variables} {{ {steps} }}"), "too long"),
        (
            format!("procedure P() variables {variables} {{ {} }} {{ skip }}", "return;".repeat(200)),
            "calls and returns",
        ),
        (format!("procedure P(y) {{ p: return }} process (q = {sum} 1) {{ a: x := {sum} 1 }}"), "too long"),
    ] {
        let text = module(&format!("--algorithm A {{ variable x = 0; {rest} }}"));
        let result = translate(file(), &text, &Options::default());
        assert!(matches!(&result.diagnostics[..], [only] if only.message.contains(message)), "{message}");
    }
    translated(&module(&format!("--algorithm A {{ variable x = 0; {} }}", nested(30))));
}

#[test]
fn a_parameter_does_not_capture_a_bound_name() {
    let algorithm = |value: &str, argument: &str| {
        module(&format!(
            "--algorithm A {{ variable x = 0; macro Pick() {{ with (g \\in {{1}}) {{ x := {value} }} }} \
             macro Act(g) {{ Pick() }} {{ a: Act({argument}) }} }}"
        ))
    };
    assert_rejected(&algorithm("g", "2"), "pluscal-name", "g", "of `Act` would replace");

    assert!(translated(&algorithm("g", "g")).contains("x' = g"));
    assert!(translated(&algorithm("x.g", "2")).contains("x' = x.g"));
}
