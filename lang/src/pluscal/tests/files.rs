//! Tests of how a translation is put into its file.

use super::{file, module, translated, translated_with};
use crate::pluscal::{Fairness, Options, has_algorithm, is_current, parse_modules};

const COUNT: &str = "--algorithm Count {\n  variable x = 0;\n  { A: while (TRUE) {\tx := x + 2 } }\n}";

/// The text without the lines from `BEGIN TRANSLATION` to `END TRANSLATION`.
fn without_translation(text: &str, line_end: &str) -> String {
    let (before, rest) = text.split_once("\\* BEGIN TRANSLATION").unwrap();
    format!("{before}{}", rest.split_once(&format!("\\* END TRANSLATION{line_end}")).unwrap().1)
}

#[test]
fn a_new_translation_has_the_checksums_of_pcal_trans() {
    let header = "} *)\n\\* BEGIN TRANSLATION (chksum(pcal) = \"299a0110\" /\\ chksum(tla) = \"8adfa002\")\n";
    assert!(translated(&module(COUNT)).contains(header));
}

#[test]
fn the_rest_of_the_file_is_preserved() {
    for line_end in ["\n", "\r\n", "\r"] {
        let text = format!("\u{feff}é \t\n{}after \t", module(COUNT)).replace('\n', line_end);
        let new = translated(&text);
        assert_eq!(without_translation(&new, line_end), text);
        assert_eq!(new.replace(line_end, "\n"), translated(&text.replace(line_end, "\n")));
        assert!(!new.replace(line_end, "").contains(['\r', '\n']));
        assert!(is_current(file(), &new, &Options::default()).value);
    }

    let mixed = module(COUNT).replacen('\n', "\r\n", 2);
    assert_eq!(without_translation(&translated(&mixed), "\n"), mixed);
}

#[test]
fn an_old_translation_is_replaced() {
    let old =
        translated(&module(COUNT)).replace("====", "Inv == x > 0\n====").replace("x := x + 2", "x := 3");
    assert!(!is_current(file(), &old, &Options::default()).value);
    assert_eq!(parse_modules(file(), &old).diagnostics.len(), 1);

    let new = translated(&old);
    assert!(new.contains("Next == x' = 3\n") && !new.contains("x + 2"));
    assert_eq!(without_translation(&new, "\n"), without_translation(&old, "\n"));
    assert_eq!(parse_modules(file(), &new).diagnostics, []);
}

#[test]
fn markers_without_checksums_are_kept() {
    for header in [
        "\\* BEGIN TRANSLATION",
        "(*** BEGIN  TRANSLATION ***)",
        "\\* BEGIN TRANSLATION (chksum(pcal) \\in STRING)",
    ] {
        let markers =
            format!("\\* See BEGIN TRANSLATION below.\nA == 1\n{header}\n\\* END TRANSLATION of A\n====");
        let new = translated(&module(COUNT).replace("====", &markers));
        assert!(new.contains(&format!("A == 1\n{header}\nVARIABLE x\n")), "{new}");
        assert!(new.ends_with("\n\\* END TRANSLATION of A\n====\n"));
    }
}

#[test]
fn an_algorithm_may_follow_its_translation() {
    let text = "---- MODULE M ----\n\\* BEGIN TRANSLATION\n\\* END TRANSLATION\n====\n\
                --algorithm A { { a: assert TRUE } }";
    assert!(translated(text).contains("at line 5, column 22."));
}

#[test]
fn the_options_of_a_caller_do_not_make_a_translation_stale() {
    let options = Options { fairness: Some(Fairness::Strong), ..Options::default() };
    let new = translated_with(&module("--algorithm A { process (p = 1) { a: skip } }"), &options);
    assert_eq!(parse_modules(file(), &new).diagnostics, []);
    assert!(is_current(file(), &new, &options).value);
    assert!(!is_current(file(), &new, &Options::default()).value);
}

#[test]
fn a_missing_translation_is_not_current() {
    let checked = is_current(file(), &module(COUNT), &Options::default());
    assert!(!checked.value && checked.diagnostics[0].message.contains("has no translation"));
}

#[test]
fn prose_is_no_algorithm() {
    for prose in
        ["Run it with --algorithm fast; it is quicker.", "--algorithm begins one.", "\\* --algorithm A {"]
    {
        assert!(!has_algorithm(file(), &module(prose)), "{prose}");
        assert!(translated(&module(&format!("{prose} *)\n(* {COUNT}"))).contains("x' = x + 2"));
    }
    assert!(has_algorithm(file(), &module("--algorithm A varibles x; begin")));
}
