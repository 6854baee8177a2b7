//! Tests of the checks on a written translation. Every checksum here was written by `pcal.trans` 1.12.

use super::{file, marked, module, slice, translated};
use crate::diag::Diagnostic;
use crate::pluscal::errors::STALE;
use crate::pluscal::lexer::span_of;
use crate::pluscal::source::Source;
use crate::pluscal::{Options, Origins, checksum, is_current, stale};

const TICK: &str = r#"---- MODULE M ----
EXTENDS Integers
(* --algorithm Tick {
  variables x = 0, y = 0;
  define { Top == 3 }
  process (p \in 1..2) {
    a: while (TRUE) {
         await x < Top;
         x := x + 1;
         y := y + 1;
    b:   x := x - 1;
       }
  }
} *)
\* BEGIN TRANSLATION (chksum(pcal) = "887af7ad" /\ chksum(tla) = "eeaefd67")
VARIABLES pc, x, y

(* define statement *)
Top == 3


vars == << pc, x, y >>

ProcSet == (1..2)

Init == (* Global variables *)
        /\ x = 0
        /\ y = 0
        /\ pc = [self \in ProcSet |-> "a"]

a(self) == /\ pc[self] = "a"
           /\ x < Top
           /\ x' = x + 1
           /\ y' = y + 1
           /\ pc' = [pc EXCEPT ![self] = "b"]

b(self) == /\ pc[self] = "b"
           /\ x' = x - 1
           /\ pc' = [pc EXCEPT ![self] = "a"]
           /\ y' = y

p(self) == a(self) \/ b(self)

Next == (\E self \in 1..2: p(self))

Spec == Init /\ [][Next]_vars

\* END TRANSLATION
====
"#;

fn diagnose(text: &str) -> Vec<String> {
    marked(text, &Source::find(file(), text).map_or_default(|source| stale::warnings(&source)))
}

/// Asserts where the first `old` replaced with `new` is reported, if at all.
#[track_caller]
fn assert_edit(text: &str, old: &str, new: &str, location: Option<&str>) {
    assert!(text.contains(old), "{old}");
    let expected: Vec<_> =
        location.iter().map(|location| format!("stale-translation at {location}")).collect();
    assert_eq!(diagnose(&text.replacen(old, new, 1)), expected, "{new}");
}

#[track_caller]
fn assert_checksum(expected: &str, algorithm: &str) {
    let found = checksum::of_algorithm(&Source::find(file(), &format!("(* {algorithm} *)")).unwrap());
    assert_eq!(format!("{:x}", found.unwrap()), expected);
}

#[test]
fn edits_of_the_algorithm_are_reported() {
    for (old, new, location) in [
        ("x := x + 1", "x := x + 2", "x + 2"),
        ("x < Top;", "x > Top;", "x > Top"),
        ("x - 1;", "x - 1; y := 7;", "7"),
        ("y := y + 1;", "", "Tick"),
        ("y := y + 1;", "c: y := y + 1;", "Tick"),
        ("x - 1;", "x - 1; goto b;", "Tick"),
        ("1..2) {", "1..3) {", "Tick"),
        ("Top == 3 }", "Top == 4 }", "Tick"),
        ("x = 0,", "x = 1,", "Tick"),
        ("await x < Top;\n         x := x + 1;", "x := x + 1; await x < Top;", "x < Top"),
        ("process (", "fair process (", "Tick"),
        ("--algorithm", "--fair algorithm", "Tick"),
    ] {
        assert_edit(TICK, old, new, Some(location));
    }
}

#[test]
fn comments_and_layout_are_ignored() {
    assert_edit(TICK, "x := x + 1;", "x:=x (* a (* b *) *) +1; \\* x := 9\n\n", None);
    assert_edit(TICK, "await", "when", None);
    assert_edit(TICK, "} *)", "}\nProse with x := 7 and an open \" *)", None);
    let text = format!("\u{feff}{}", TICK.replace('\n', "\r\n"));
    assert_edit(&text, "         await", "\tawait", None);
    assert_edit(&text, "y := y + 1;", "", Some("Tick"));
}

#[test]
fn a_row_of_stars_closes_the_comment() {
    for end in ["} **)", "} ***)", "}\n****)"] {
        assert_edit(TICK, "} *)", end, None);
        assert_edit(&TICK.replace("} *)", end), "y := y + 1;", "", Some("Tick"));
    }
}

#[test]
fn an_edit_of_the_translation_is_reported() {
    assert_eq!(diagnose(&TICK.replace("x' = x + 1", "x' = x + 1 + 0")), ["checksum-mismatch at eeaefd67"]);
}

#[test]
fn an_edit_that_leaves_the_translation_as_it_is_is_not_stale() {
    assert_eq!(diagnose(&TICK.replace("b: ", "b:+ ")), ["checksum-mismatch at Tick"]);
    assert_eq!(diagnose(&TICK.replace("x - 1;", "x - 1; skip;")), ["checksum-mismatch at Tick"]);
    assert_edit(TICK, "x - 1;", "x - 1; await FALSE;", Some("FALSE"));
}

#[test]
fn without_a_usable_checksum_the_actions_are_compared() {
    let absent = TICK.replace("chksum", "");
    let disabled = TICK.replace("= \"887af7ad\"", "\\in STRING");
    let fair = TICK.replace("--algorithm", "--fair algorithm").replace("887af7ad", "7c28162a");
    let bare = TICK.replace("(* --", "--").replace("} *)", "}");
    // `--fair` makes each process fair already, so a `fair` more changes nothing there.
    let changed = Some("Tick");
    for (text, after_fairness) in [(absent, changed), (disabled, changed), (fair, None), (bare, changed)] {
        assert_edit(&text, "x := x + 1", "x := x + 2", Some("x + 2"));
        assert_edit(&text, "x < Top;", "x > Top;", Some("x > Top"));
        assert_edit(&text, "x - 1;", "x - 1; y := y + 1;", Some("y + 1"));
        assert_edit(&text, "y := y + 1;", "", Some("Tick"));
        assert_edit(&text, "x = 0,", "x = 1,", Some("Tick"));
        assert_edit(&text, "process (", "fair process (", after_fairness);
    }
}

#[test]
fn an_algorithm_that_cannot_be_translated_is_reported() {
    assert_edit(TICK, "x - 1;", "x - 1; goto nowhere;", Some("Tick"));
    assert_edit(TICK, "x := x + 1", "x := (x + 2", Some("Tick"));
    assert_edit(TICK, "await", &"if (x) ".repeat(10_000), Some("Tick"));
    let doubling = (0..60).map(|n| format!("macro M{}(e) {{ M{n}(e + e); M{n}(e) }}", n + 1));
    let macros = format!("macro M0(e) {{ x := e }} {} process (", doubling.collect::<Vec<_>>().join(" "));
    assert_edit(TICK, "process (", &macros, Some("Tick"));
    for end in 0..TICK.len() {
        assert_eq!(diagnose(&TICK[..end]), [""; 0]);
    }
}

#[test]
fn a_translation_by_pcal_trans_is_current() {
    assert!(is_current(file(), TICK, &Options::default()).value);
    let older = TICK.replace("pc, x, y", "x, y, pc").replace("y' = y\n", "UNCHANGED y\n");
    assert!(is_current(file(), &older, &Options::default()).value);

    let edited = TICK.replace("x := x - 1", "x := 1 - x");
    let checked = is_current(file(), &edited, &Options::default());
    assert!(!checked.value);
    assert_eq!(marked(&edited, &checked.diagnostics), ["stale-translation at b"]);
}

#[test]
fn a_translation_with_other_declarations_is_not_current() {
    for (old, new) in [
        ("x' = x - 1", "x' = x - 2"),
        ("VARIABLES pc, x, y", "VARIABLES pc, x, y, z"),
        ("a(self) \\/ b(self)", "a(self) /\\ b(self)"),
        ("\\* END", "Extra == 1\n\\* END"),
        ("Spec == Init /\\ [][Next]_vars", ""),
    ] {
        assert!(TICK.contains(old), "{old}");
        assert!(!is_current(file(), &TICK.replace(old, new), &Options::default()).value, "{new}");
    }

    let text = translated(&module("--algorithm A { variable x = 0; { a: x := (x + 1) * 2; assert x > 0 } }"));
    assert!(
        is_current(file(), &text.replace("x' = (x + 1) * 2", "(x' = ((x + 1) * 2))"), &Options::default())
            .value
    );
    assert!(
        !is_current(file(), &text.replace("x' = (x + 1) * 2", "x' = x + 1 * 2"), &Options::default()).value
    );
    // A moved assertion has another message, which is no reason for a warning.
    let moved = format!("\n{}", text.replace("chksum", ""));
    assert!(!is_current(file(), &moved, &Options::default()).value);
    assert_eq!(diagnose(&moved), [""; 0]);
}

#[test]
fn the_spans_of_a_written_translation_lead_to_the_algorithm() {
    let origin = |text: &str, part: &str| {
        let start = text.rfind(part).unwrap();
        let found = Origins::new(file(), text).find(span_of(file(), start..start + part.len()));
        found.map(|span| slice(text, span).to_owned())
    };
    assert_eq!(origin(TICK, "x' = x - 1").unwrap(), "x := x - 1");
    assert_eq!(origin(TICK, "y + 1").unwrap(), "y + 1");
    assert_eq!(origin(TICK, "pc[self] = \"b\"").unwrap(), "b");
    assert_eq!(origin(TICK, "EXTENDS"), None);

    let edited = TICK.replace("x := x - 1", "x := x - 2");
    assert_eq!(origin(&edited, "x' = x - 1"), None);
    assert_eq!(origin(&edited, "x' = x + 1").unwrap(), "x := x + 1");

    let start = TICK.rfind("x < Top").unwrap();
    let error = Diagnostic::error(STALE, "", span_of(file(), start..start + "x < Top".len()), "");
    let explained = Origins::new(file(), TICK).explain(error);
    assert_eq!(explained.secondary[0].span.start as usize, TICK.find("x < Top").unwrap());
}

#[test]
fn checksum_p_syntax() {
    assert_checksum(
        "cb45976c",
        r#"--algorithm A
variables x \in 1..2, y;
begin
  a: if x = 1 then y := "q\"" || x := 2
     elsif x = 2 then b: print <<x, y>>; c: goto a
     else either assert x > 0 or d: when x # 1 end either
     end if;
  e: with i \in {1, 2}, j = i do x := j end with
end algorithm"#,
    );
}

#[test]
fn checksum_macros_move_junction_lists() {
    assert_checksum(
        "8186799",
        r"--algorithm A {
  variables x = [f |-> 0], long = <<1>>;
  macro M(v, e) { v[1] := e = /\ [e |-> e].e
                              /\ \/ e
                                 \/ FALSE }
  macro N(e) { M(x.f, e /\ TRUE) }
  { a: M(long, long); N(\/ TRUE
                        \/ FALSE) }
}",
    );
}

#[test]
fn checksum_procedures_and_clashing_names() {
    assert_checksum(
        "76f7dd59",
        r"--algorithm A {
  variable x = 0;
  procedure P(n) variable t = 1; { a: if (n > 0) { call Q(n - t); return } else { return } }
  procedure Q(n) { a:- either { call Q(n); return } or { call P(n); goto z }; z: return }
  fair+ process (u = 0) variable t = 2; { a:+ if (t > 0 /\ x > 0) call P(t); b: skip }
  fair process (v \in {1}) { a: while (x < 1) { if (x = 0) { if (TRUE) { b: skip } } } }
}",
    );
}

#[test]
fn checksum_automatic_labels() {
    assert_checksum(
        "53c6bf1b",
        r"--algorithm A {
  variable x = 0;
  procedure P() { x := 1; x := 2; return }
  { x := 1; while (x < 3) { call P(); x := x + 1 }; x := 0 }
}",
    );
}

#[test]
fn checksum_options() {
    assert_checksum(
        "318b61ee",
        r"PlusCal options (termination, -label labelRoot L)
--algorithm A { variable x = 0; process (p = 1) { x := 1; L1: x := 2; x := 3 } }",
    );
}

#[test]
fn checksum_legacy_version() {
    assert_checksum(
        "39055e5d",
        r"PlusCal options (version 1.4)
--algorithm A { variable x = 0; process (p = 1) { a: x := 1 } }",
    );
}

#[test]
fn checksum_tabs() {
    assert_checksum(
        "381345e0",
        "--algorithm A { variable x = 0; { a: x :=\n\t/\\ TRUE\n        /\\ FALSE } }",
    );
}
