//! Tests of `paxprove DIR`.

use crate::program::{project, run_in};

const GATE: &str = "---- MODULE Gate ----
EXTENDS Naturals
CONSTANT Step
VARIABLE n
Init == n = 0
Next == n' = IF n < 2 THEN n + Step ELSE 0
Low == n <= 2
Natural == n >= 0
====
";
const GOOD: &str = "INIT Init NEXT Next CONSTANT Step = 1 INVARIANTS Natural Low\n";
const BAD: &str = "INIT Init NEXT Next CONSTANT Step = 3 INVARIANTS Natural Low\n";
const LEMMA: &str = "---- MODULE Lemma ----\nEXTENDS Naturals\nLEMMA 1 < 2\n====\n";

/// The exit code, and the first two columns of each row of the table.
fn table(name: &str, files: &[(&str, &str)]) -> (i32, Vec<String>) {
    let (code, text) = run_in(&project(name, files), &["."]);
    let lines: Vec<&str> = text.lines().skip_while(|line| !line.starts_with("model  ")).collect();
    let columns = |line: &&str| {
        let cells: Vec<&str> = line.split("  ").map(str::trim).filter(|it| !it.is_empty()).collect();
        format!("{}: {}", cells[0], cells[1])
    };
    (
        code,
        lines[1..lines.len() - 1].iter().filter(|line| !line.starts_with("skipped: ")).map(columns).collect(),
    )
}

#[test]
fn each_configuration_is_run_with_its_module() {
    let expected = format!("\\* paxprove: violates Low\r\n{BAD}");
    let files = [
        ("Gate.tla", GATE),
        ("Gate.cfg", GOOD),
        ("models/fast.cfg", &expected),
        ("Lemma.tla", LEMMA),
        ("setup.cfg", "[metadata]\nname = gate\n"),
        (".hidden/Gate.cfg", BAD),
    ];
    let (code, rows) = table("each", &files);
    assert_eq!(rows, ["Gate.cfg: proved", "Lemma.tla: proved", "models/fast.cfg: violated as expected"]);
    assert_eq!(code, 0);
}

#[test]
fn only_the_expected_violation_passes() {
    let of = |name: &str, config: &str| table(name, &[("Gate.tla", GATE), ("Gate.cfg", config)]);
    assert_eq!(of("unexpected", BAD), (1, vec!["Gate.cfg: violated".to_owned()]));
    assert_eq!(of("other", &format!("{BAD}\\* paxprove: violates Natural")).0, 1);
    assert_eq!(
        of("none", &format!("{GOOD}\\* paxprove: violates Low")),
        (3, vec!["Gate.cfg: not proved".to_owned()])
    );
    assert_eq!(of("misspelled", &format!("{GOOD}\\* paxprove: violate Low")).0, 2);
}

#[test]
fn a_configuration_that_fits_several_modules_must_name_one() {
    let (door, named) = (GATE.replace("Gate", "Door"), format!("\\* paxprove: module Door\n{GOOD}"));
    let files =
        [("Gate.tla", GATE), ("Door.tla", &door), ("GateSlow.cfg", GOOD), ("a.cfg", GOOD), ("b.cfg", &named)];
    let (code, rows) = table("several", &files);
    assert_eq!(rows, ["GateSlow.cfg: proved", "a.cfg: error", "b.cfg: proved"]);
    assert_eq!(code, 2);
}

#[test]
fn a_folder_without_models_is_no_success() {
    let folder = project("empty", &[("Gate.tla", GATE)]);
    assert_eq!(run_in(&folder, &["."]).0, 4);
    assert_eq!(run_in(&folder, &[".", "--only", "Low"]).0, 2);
}

#[test]
fn an_expected_violation_hides_no_theorem() {
    let expected = format!("{BAD}\\* paxprove: violates Low");
    let with = |name: &str, lemma: &str| {
        let module = GATE.replace("====", &format!("LEMMA {lemma}\n===="));
        table(name, &[("Gate.tla", &module), ("Gate.cfg", &expected)])
    };

    let (code, rows) = with("true", "1 < 2");
    assert_eq!(rows, ["Gate.cfg: violated as expected", "Gate.tla: proved"]);
    assert_eq!((code, with("false", "2 < 1").0), (0, 1));
}

#[test]
fn a_module_that_cannot_be_parsed_is_an_error() {
    let broken = LEMMA.replace("LEMMA", "(* LEMMA");
    let (code, rows) = table("unread", &[("Gate.tla", GATE), ("Gate.cfg", GOOD), ("Lemma.tla", &broken)]);
    assert_eq!(rows, ["Gate.cfg: proved", "Lemma.tla: error"]);
    assert_eq!(code, 2);
}

#[test]
fn the_warnings_of_a_proved_model_are_shown() {
    let folder = project("warned", &[("Gate.tla", GATE), ("Gate.cfg", GOOD), ("Gate.class", "")]);
    let (code, text) = run_in(&folder, &["."]);
    assert!(
        code == 0 && text.contains("warning[java-override]") && text.ends_with("with warnings: 1\n"),
        "{text}"
    );
}
