//! `paxprove extract`: the example of the book, and that nothing is written unless everything is proved.

use std::fs;
use std::path::Path;

use crate::false_proofs::write_model;
use crate::program;

const SPEC: &str = include_str!("../../specs/classics/two_phase_commit.pax");

/// Extracts a module into a new directory, and returns the exit code, the output and the generated library.
fn extract(name: &str, spec: &str) -> (i32, String, Option<String>) {
    let file = program::folder(name).join("two_phase_commit.pax");
    fs::write(&file, spec).expect("a module");
    let out = program::folder(name).join("out");
    let _ = fs::remove_dir_all(&out);
    let paths = [&file, &out].map(|path| path.to_string_lossy());
    let (code, text) = program::run(&["extract", &paths[0], "--out", &paths[1], "--search", "1"]);
    (code, text.replace(&*paths[1], "target/commit"), fs::read_to_string(out.join("src/lib.rs")).ok())
}

#[test]
fn the_chapter_shows_the_output_and_the_code() {
    let (code, text, library) = extract("extract-chapter", SPEC);
    assert_eq!(code, 0, "{text}");
    let chapter = include_str!("../../docs/running-code.md");
    let block = |language: &str| chapter.split(&format!("```{language}\n")).nth(1)?.split("```").next();
    assert_eq!(block("text"), Some(text.as_str()));
    let trimmed = |code: &str| code.lines().map(str::trim).collect::<Vec<_>>().join("\n");
    assert!(trimmed(&library.expect("a library")).contains(&trimmed(block("rust").expect("an excerpt"))));
}

#[test]
fn a_false_theorem_prevents_extraction() {
    let (code, text, library) =
        extract("extract-false", &SPEC.replace("/\\ yes = Participants\n  /\\ phase'", "/\\ phase'"));
    assert_eq!((code, library), (1, None), "{text}");
    assert!(text.ends_with("NOT EXTRACTED: some theorem is not proved\n"), "{text}");
}

/// `Alone` is an invariant of `Careful`, but not of `Spec`.
const DOOR: &str = r#"CONSTANT Guest
VARIABLES msgs, knocked, inside
vars == <<msgs, knocked, inside>>
Init == msgs = {} /\ knocked = [g \in Guest |-> FALSE] /\ inside = {}
Knock(g) == /\ knocked' = [knocked EXCEPT ![g] = TRUE]
            /\ msgs' = msgs \cup {[type |-> "knock", from |-> g]}
            /\ UNCHANGED inside
Admit == \E m \in msgs : inside' = inside \cup {m.from} /\ UNCHANGED <<msgs, knocked>>
AdmitFirst == inside = {} /\ Admit
Spec == Init /\ [][Admit \/ \E g \in Guest : Knock(g)]_vars
Careful == Init /\ [][AdmitFirst \/ \E g \in Guest : Knock(g)]_vars
Alone == \A g, h \in inside : g = h
"#;

#[test]
fn only_the_specification_that_is_proved_is_extracted() {
    let config = "SPECIFICATION Careful\nCONSTANT Guest = {g1, g2}\nINVARIANT Alone";
    for (theorem, config, error) in [
        ("", config, "the configuration states `Alone` of another specification than `Spec`"),
        ("THEOREM Safe == Careful => []Alone", "", "`Safe` is not about `Spec`"),
    ] {
        let file = write_model("extract-other", &format!("{DOOR}{theorem}"), config);
        let out = Path::new(&file).with_file_name("out");
        let extract_only = |spec: &str| {
            program::run(&[
                "extract",
                &file,
                "--out",
                &out.to_string_lossy(),
                "--search",
                "1",
                "--spec",
                spec,
            ])
        };

        let (code, text) = extract_only("Spec");
        assert!(code == 2 && text.contains(error) && !out.exists(), "{text}");
        let (code, text) = extract_only("Careful");
        assert!(code == 0 && out.join("src/lib.rs").exists(), "{text}");
    }
}

#[test]
fn the_specification_of_the_configuration_is_the_default() {
    let init_and_next = format!("{DOOR}Cautious == AdmitFirst \\/ \\E g \\in Guest : Knock(g)");
    for (module, specification, line) in [
        (DOOR, "SPECIFICATION Careful", "specification: Careful\n"),
        (&init_and_next, "INIT Init NEXT Cautious", "specification: Init /\\ [][Cautious]_"),
    ] {
        let config = format!("{specification}\nCONSTANT Guest = {{g1, g2}}\nINVARIANT Alone");
        let file = write_model("extract-configured", module, &config);
        let out = Path::new(&file).with_file_name("out");

        let (code, text) = program::run(&["extract", &file, "--out", &out.to_string_lossy()]);
        assert!(code == 0 && text.starts_with(line) && text.contains("actions AdmitFirst"), "{text}");
    }
}

#[test]
fn the_program_of_the_user_is_kept() {
    let file = write_model("extract-twice", &format!("{DOOR}THEOREM Spec => [](inside = inside)"), "");
    let out = Path::new(&file).with_file_name("out");
    let extract = || program::run(&["extract", &file, "--out", &out.to_string_lossy(), "--with-runtime"]);
    let read = |name: &str| fs::read_to_string(out.join(name)).expect("a generated file");

    let (code, text) = extract();
    assert!(code == 0 && read("src/main.rs").contains("simulation::main"), "{text}");
    assert!(
        read("Cargo.toml").contains("path = \"runtime\"") && read("runtime/src/lib.rs").contains("Machine")
    );

    fs::write(out.join("src/main.rs"), "fn main() {}").expect("a program");
    assert_eq!((extract().0, read("src/main.rs").as_str()), (0, "fn main() {}"));
}

#[test]
fn a_role_may_have_any_name() {
    let module = format!("{DOOR}THEOREM Spec => [](inside = inside)").replace("Guest", "ALARMS");
    let file = write_model("extract-name", &module, "");
    let out = Path::new(&file).with_file_name("out");

    let (code, text) = program::run(&["extract", &file, "--out", &out.to_string_lossy()]);
    assert_eq!(code, 0, "{text}");
    assert!(fs::read_to_string(out.join("src/instance.rs")).expect("an instance").contains("\"ALARMS\""));
}
