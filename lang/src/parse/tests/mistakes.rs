//! Syntax errors: a minimal example for each diagnostic code, and error recovery.

use super::{codes, module, units};
use crate::ast::{ProofKind, UnitKind};

/// The message, the underlined text and the help of the only diagnostic.
fn only(text: &str) -> (String, String, String) {
    let whole = format!("---- MODULE M ----\n{text}\n====\n");
    let found = module(&whole).diagnostics;
    assert_eq!(found.len(), 1, "{found:?}");
    let span = found[0].primary.span;
    let underlined = whole[span.start as usize..span.end as usize].to_owned();
    (found[0].message.clone(), underlined, found[0].help.clone().unwrap_or_default())
}

#[test]
fn a_definition_with_one_equals_sign() {
    for text in ["A == 1\nB = /\\ a = 0\n    /\\ b = 0", "VARIABLE x\nB(y) = y", "B = 1"] {
        let (_, underlined, help) = only(text);
        assert_eq!((&*underlined, &*help), ("=", "write `==` to define an operator"), "{text}");
    }
}

#[test]
fn each_code() {
    let cases: &[(&str, &[&str])] = &[
        ("A == \"abc", &["unterminated-string"]),
        ("A == \"a\\qb\"", &["unknown-escape"]),
        ("A == a ? b", &["unknown-character"]),
        ("A == a ; ; b", &["unknown-character", "unknown-character"]),
        ("A == a é b\nB == 1", &["unknown-character"]),
        ("A == a \\subsetq b", &["unknown-operator"]),
        ("A == a b", &["unexpected-token"]),
        ("A == IF a THEN b\nB == 1", &["unexpected-end"]),
        ("A == \nB == 1", &["unexpected-end"]),
        ("A == (a\nB == 1", &["unclosed-bracket"]),
        ("A == (a]\nB == 1", &["unclosed-bracket"]),
        ("A == a)\nB == 1", &["unopened-bracket"]),
        ("A ==\n  /\\ F(\n   a\n )\n  /\\ b", &["bracket-left-of-list"]),
        ("A == a \\/ b /\\ c", &["precedence-conflict"]),
        ("A == a = b = c", &["precedence-conflict"]),
        ("A == UNCHANGED a = b", &["precedence-conflict"]),
        ("A == a => b => c", &["precedence-conflict"]),
        ("THEOREM T\n<1>1. x\nTHEOREM U", &["unfinished-proof"]),
        ("THEOREM T == a PROOF\nTHEOREM U", &["unfinished-proof"]),
        ("THEOREM T\n<1>1. x\n  <2>1. y\n<1> QED", &["unfinished-proof"]),
        ("THEOREM T\n<1>1. x\n  <2>1. y PROOF\n <2> QED\n<1> QED", &["unfinished-proof"]),
        ("THEOREM T OBVIOUS\n<1> QED", &["misplaced-step"]),
        ("THEOREM T\n<1>1. x BY a\n<2> QED\n<1> QED", &["misplaced-step"]),
        ("THEOREM T\n<1> HAVE x\n<2> QED\n<1> QED", &["misplaced-step"]),
        ("THEOREM T\n<1> QED\n<1>2. a\n<1> QED", &["misplaced-step"]),
        ("THEOREM T\n<2>1. a\n<1>2. b\n<2> QED", &["misplaced-step"]),
        ("THEOREM T\n<1>1. a b\n<1>2. c d\n<1> QED", &["unexpected-token", "unexpected-token"]),
        ("A == 1\n<1>1. a", &["unexpected-token"]),
        ("THEOREM T\n<1>1.\n<1>2. TAKE\n<1>3. a BY\n<1> DEFINE\n<1> QED BY\nA == 1", &["unexpected-end"; 5]),
        ("A == WF_x(a, b)", &["unexpected-token"]),
        ("A == LAMBDA x : x", &["unexpected-token"]),
        ("INSTANCE M WITH a = b", &["unexpected-token"]),
        ("A == V!99999999999999999999999", &["unexpected-token"]),
        ("A == L(1) :: a", &["unexpected-token"]),
        ("A == 1\nEXTENDS B", &["unexpected-token"]),
        ("VARIABLES x,\nA == 1", &["unexpected-end"]),
        ("TRUE == 1 = 2", &["unexpected-token"]),
        ("A == 1\nBOOLEAN == 1\nB == 2", &["unexpected-token"]),
        ("THEOREM FALSE == a", &["unexpected-token"]),
        ("VARIABLE x, STRING", &["unexpected-token"]),
        ("A == \\A TRUE \\in S : TRUE", &["unexpected-token"]),
    ];
    for (text, expected) in cases {
        assert_eq!(codes(text), *expected, "{text}");
    }
    let whole = |text: &str| module(text).diagnostics.iter().map(|found| found.code.0).collect::<Vec<_>>();
    assert_eq!(whole(""), ["module-not-found"]);
    assert_eq!(whole("A == 1"), ["module-not-found"]);
    assert_eq!(whole("---- MODULE M ----\nA == 1"), ["missing-module-end"]);
    assert_eq!(whole("---- MODULE M ----\nA == 1\n==="), ["missing-module-end"]);
    assert_eq!(whole("---- MODULE M ----\n====="), [""; 0]);
    assert_eq!(whole("---- MODULE M\nA == 1\n===="), ["bad-module-header"]);
    assert_eq!(whole("---- MODULE ----\nA == 1\n===="), ["bad-module-header"]);
    assert_eq!(
        whole("---- MODULE M ----\nA == 1 (* (* *)\n===="),
        ["missing-module-end", "unterminated-comment"]
    );
    assert_eq!(codes(&format!("A == {}", "1".repeat(1001))), ["number-too-long"]);
}

#[test]
fn messages_point_at_the_smallest_text() {
    assert_eq!(
        only("A == a b"),
        ("unexpected `b`".to_owned(), "b".to_owned(), "write an operator here".to_owned())
    );
    assert_eq!(only("A == a \\subsetq b").2, "did you mean `\\subseteq`?");
    assert_eq!(only("A == a +\nB == 1").1, "+");
    assert_eq!(only("A == [f EXCEPT [x] = 1]").2, "write `!` here");
    assert_eq!(only("A == NEW").0, "unexpected `NEW`");
    for (text, help) in [
        ("A == x == 3", "write `=` here"),
        ("A == /\\ x' == y + 1\n     /\\ y = 2", "write `=` here"),
        ("A == x != 3", "write `#` for `!=`"),
        ("A == x ~= 3", "write `#` for `~=`"),
        ("A == x <> 3", "write `#` for `<>`"),
        ("A == x and y", "write `/\\` for `and`"),
        ("A == forall x \\in S : x", "write `\\A` for `forall`"),
        ("A == if x THEN 1 ELSE 2", "write `IF` for `if`"),
        ("A == x -> y", "write `=>` for `->`"),
        ("A == [x \\in S -> 0]", "write `|->` here"),
        ("A == x < 1 && y = 2", "write `/\\` for `&&`, or put one of the two in parentheses"),
        ("A == x \\wedge y", "write `/\\` for `\\wedge`"),
        ("A == x &lt; 3 /\\ x &lt; 4", "did you mean `<`?"),
        ("Gr\u{f6}\u{df}e == 3", "names consist of the letters A to Z, digits and `_`"),
        ("A == UNCHANGED x, y", "write `UNCHANGED <<x, y>>` for several variables"),
    ] {
        assert_eq!(only(text).2, help, "{text}");
    }
    let found = units("A == x \\cup y \\cap z").diagnostics;
    assert_eq!(found[0].notes, ["either `(x \\cup y) \\cap z`", "or `x \\cup (y \\cap z)`"]);
}

#[test]
fn five_mistakes_are_five_errors() {
    let found = codes(
        "EXTENDS Naturals\nVARIABLE x y\nA == (1 + 2\nB == \"open\nC == IF a THEN b\nD == a \\/ b /\\ c\nE == 1\nF == x @ y",
    );
    assert_eq!(
        found,
        [
            "unexpected-token",
            "unclosed-bracket",
            "unterminated-string",
            "unexpected-end",
            "precedence-conflict",
            "unexpected-token"
        ]
    );
}

#[test]
fn an_erroneous_declaration_keeps_its_head() {
    let parsed = units("A(x, y) == (x\nf[x \\in S] == x +\nTHEOREM T == a b\nB == 1");
    assert_eq!(parsed.value.units.len(), 4);
    let parsed = units("THEOREM T == a\n<1>1. b c\n<1> QED BY <1>1 d\nB == 1");
    let UnitKind::Theorem(theorem) = &parsed.value.units[0].kind else { panic!() };
    assert!(matches!(&theorem.proof.kind, ProofKind::Structured(steps) if steps.len() == 2));
    assert_eq!(parsed.value.units.len(), 2);
}

/// Each error in `text`, formatted as `code at underlined text`.
fn reported_errors(text: &str) -> Vec<String> {
    let whole = format!("---- MODULE M ----\n{text}\n====\n");
    let found = module(&whole).diagnostics;
    let show = |found: &crate::diag::Diagnostic| {
        let span = found.primary.span;
        format!("{} at {}", found.code.0, &whole[span.start as usize..span.end as usize])
    };
    found.iter().map(show).collect()
}

#[test]
fn errors_in_one_definition_are_reported_separately() {
    let cases: &[(&str, &[&str])] = &[
        // Items of lists, aligned and in a line.
        (
            "A ==\n  /\\ a b\n  /\\ c\n  /\\ \\/ d e\n     \\/ f +\n  /\\ g)\n  /\\ h",
            &[
                "unexpected-token at b",
                "unexpected-token at e",
                "unexpected-token at /\\",
                "unopened-bracket at )",
            ],
        ),
        (
            "A == a b /\\ c /\\ d e => f g",
            &["unexpected-token at b", "unexpected-token at e", "unexpected-token at g"],
        ),
        // Brackets: elements, arguments, bounds, bodies, fields, updates.
        (
            "A == {a b, c, d e} \\cup F(g h, i) \\cup <<j k>>",
            &[
                "unexpected-token at b",
                "unexpected-token at e",
                "unexpected-token at h",
                "unexpected-token at k",
            ],
        ),
        (
            "A == [x \\in S T |-> x y] = [f EXCEPT ![a] = b c, ![d] = e, !.g = h i]",
            &[
                "unexpected-token at T",
                "unexpected-token at y",
                "unexpected-token at c",
                "unexpected-token at i",
            ],
        ),
        (
            "A == [a |-> b c, d |-> e f] \\in [a : b c, d : e f]",
            &[
                "unexpected-token at c",
                "unexpected-token at f",
                "unexpected-token at c",
                "unexpected-token at f",
            ],
        ),
        (
            "A == {x \\in S T : x y} \\cup {x y : x \\in S T}",
            &[
                "unexpected-token at T",
                "unexpected-token at y",
                "unexpected-token at y",
                "unexpected-token at T",
            ],
        ),
        ("A == a[b c] + d[e f]", &["unexpected-token at c", "unexpected-token at f"]),
        // IF, CASE, LET, binders.
        (
            "A == IF a b THEN c d ELSE e f",
            &["unexpected-token at b", "unexpected-token at d", "unexpected-token at f"],
        ),
        (
            "A == CASE a b -> c d [] e -> f [] g h -> i [] OTHER -> j k",
            &[
                "unexpected-token at b",
                "unexpected-token at d",
                "unexpected-token at h",
                "unexpected-token at k",
            ],
        ),
        (
            "A == LET x == a b c\n         w(u v) == 2\n         t == c +\n     IN x +",
            &[
                "unexpected-token at c",
                "unexpected-token at v",
                "unexpected-token at IN",
                "unexpected-end at +",
            ],
        ),
        (
            "A == \\A x \\in S T, y \\in U V : x y",
            &["unexpected-token at T", "unexpected-token at V", "unexpected-token at y"],
        ),
        ("A == CHOOSE x \\in S T : x y", &["unexpected-token at T", "unexpected-token at y"]),
        // Heads.
        ("A(x y) == a b", &["unexpected-token at y", "unexpected-token at b"]),
        // An unclosed bracket ends with its enclosing construct, and parsing continues after it.
        (
            "A ==\n  /\\ (a\n  /\\ b c\n  /\\ {d, e\n  /\\ f",
            &["unclosed-bracket at (", "unexpected-token at c", "unclosed-bracket at {"],
        ),
        (
            "A == IF (a THEN [b ELSE c d",
            &["unclosed-bracket at (", "unclosed-bracket at [", "unexpected-token at d"],
        ),
        (
            "A == LET x == (a\n         y == F(b\n     IN c d",
            &["unclosed-bracket at (", "unclosed-bracket at (", "unexpected-token at d"],
        ),
        (
            "A ==\n  /\\ F(\n   a\n  )\n  /\\ b c\n  /\\ d",
            &["bracket-left-of-list at )", "unexpected-token at c"],
        ),
        (
            "A ==\n  /\\ f[a\n  /\\ g(b\n  /\\ <<c\n  /\\ d e",
            &[
                "unclosed-bracket at [",
                "unclosed-bracket at (",
                "unclosed-bracket at <<",
                "unexpected-token at e",
            ],
        ),
        ("THEOREM T == (a BY b c DEF d", &["unclosed-bracket at (", "unexpected-token at c"]),
        // Lexical errors together with grammar errors.
        (
            "A ==\n  /\\ a ? b\n  /\\ c d\n  /\\ \"e\n  /\\ f \\subsetq g\n  /\\ h i",
            &[
                "unknown-character at ?",
                "unexpected-token at d",
                "unterminated-string at \"e",
                "unknown-operator at \\subsetq",
                "unexpected-token at i",
            ],
        ),
        // Precedence conflicts are reported once, whether they come before or after a grammar error.
        (
            "A ==\n  /\\ a = b = c\n  /\\ d e\n  /\\ f \\/ g /\\ h\n  /\\ i j",
            &[
                "precedence-conflict at =",
                "unexpected-token at e",
                "precedence-conflict at /\\",
                "unexpected-token at j",
            ],
        ),
    ];
    for (text, expected) in cases {
        assert_eq!(reported_errors(text), *expected, "{text}");
    }
}

#[test]
fn one_error_does_not_cascade() {
    for (text, expected) in [
        ("A == [ (a ]", "unclosed-bracket at ("),
        ("A == F(a, (b])", "unopened-bracket at ]"),
        ("A == ((((a", "unclosed-bracket at ("),
        ("A == (a\nB == 1)", "unclosed-bracket at ("),
        ("A == IF a THEN b", "unexpected-end at b"),
        ("A ==\n  /\\ IF a THEN b\n  /\\ c", "unexpected-token at /\\"),
        ("A == IF a b c d e f THEN g ELSE h", "unexpected-token at b"),
        ("A == a THEN b ELSE c", "unexpected-token at THEN"),
        ("A == {a, , b}", "unexpected-token at ,"),
        ("A == F(a, )", "unexpected-token at )"),
        ("A == F()", "unexpected-token at )"),
        ("A == \\A x \\in : a", "unexpected-token at :"),
        ("A == \\A 1 \\in S : a", "unexpected-token at 1"),
        ("A == [1 |-> 2, a |-> 3]", "unexpected-token at 1"),
        ("A == LET IN x", "unexpected-token at IN"),
        ("A == LET x IN x", "unexpected-token at IN"),
        ("A == CASE a", "unexpected-end at a"),
        ("A == CASE a -> b [] c", "unexpected-end at c"),
        ("A == [f EXCEPT a = 1, ![2] = 3]", "unexpected-token at a"),
        ("VARIABLES x y, z", "unexpected-token at y"),
        ("CONSTANTS C(_, x), D", "unexpected-token at x"),
        ("A == \"abc", "unterminated-string at \"abc"),
        ("A == F(\"abc)\nB == 1", "unterminated-string at \"abc)"),
        ("A == [a, b]", "unexpected-token at ["),
    ] {
        assert_eq!(reported_errors(text), [expected], "{text}");
    }
}

#[test]
fn the_number_of_reported_errors_is_limited() {
    let lists = format!("A ==\n{}", "  /\\ a b\n".repeat(10_000));
    assert_eq!(reported_errors(&lists).len(), super::super::recover::MAX_REPORTED);
    let line = format!("A == {}c", "a b /\\ ".repeat(10_000));
    assert_eq!(reported_errors(&line).len(), super::super::recover::MAX_REPORTED);
    let conflicts = format!("A == {}c", "a = b = c, ".repeat(10_000)).replace("== ", "== {") + "}";
    assert_eq!(reported_errors(&conflicts).len(), super::super::recover::MAX_REPORTED);
    let brackets = format!("A == {}e", "IF (a THEN [b ELSE ".repeat(10_000));
    assert_eq!(reported_errors(&brackets).len(), super::super::recover::MAX_REPORTED);
}

#[test]
fn copied_characters_are_reported_once_per_kind() {
    let whole = "---- MODULE M ----\nA == ‘a’ + 1 — 2\nDe\u{fb01}ne == b‘ + ‘c\n====";
    let helps: Vec<String> = module(whole).diagnostics.into_iter().filter_map(|found| found.help).collect();
    assert!(
        ["write `'`", "write `-`", "write `fi`"].iter().all(|help| helps
            .iter()
            .filter(|it| it == help)
            .count()
            == 1)
    );
}

#[test]
fn all_modules_of_a_file_are_read() {
    let parse = |text: &str| super::super::parse_all(crate::ids::Id::from_index(0), text);
    let names =
        |text: &str| parse(text).value.iter().map(|module| module.name.text.clone()).collect::<Vec<_>>();
    let file = "prose\n---- MODULE M ----\nA == 1\n====\nsee ---- MODULE X ---- (* \"\n  ------ MODULE N ------\nB == c d\n====";
    assert_eq!(names(file), ["M", "N"]);
    let codes = |text: &str| parse(text).diagnostics.iter().map(|found| found.code.0).collect::<Vec<_>>();
    assert_eq!(codes(file), ["unexpected-token"]);
    assert_eq!(codes("---- MODULE M ----\n====\n---- MODULE M ----\n===="), ["duplicate-name"]);
    assert_eq!(codes("---- MODULE M ----\n====\n---- MODULE N ----\nA == 1"), ["missing-module-end"]);
    assert_eq!(names("---- MODULE M ----\n---- MODULE I ----\n====\n===="), ["M"]);
}
