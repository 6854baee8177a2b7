//! Tests of `paxprove tlapm`: the options, the messages and the exit codes of TLAPS.

use std::path::{Path, PathBuf};
use std::process::Command;

use crate::program::{command, project, run_in};

/// `Grows` has three obligations, in lines 5 to 7, and `Even` has one, in line 9.
const PROOFS: &str = r"---- MODULE M ----
EXTENDS Integers
Double(n) == n + n
THEOREM Grows == \A n \in Nat : Double(n) >= n
<1> TAKE n \in Nat
<1>1. n + n >= n OBVIOUS
<1> QED BY <1>1 DEF Double
THEOREM Even == \A n \in Nat : Double(n) = 2 * n
BY DEF Double
====
";

fn example(name: &str, text: &str) -> PathBuf {
    project(name, &[("M.tla", text)])
}

/// The proofs, of which that of `Even` is wrong.
fn with_false_theorem() -> String {
    PROOFS.replace("2 * n", "3 * n")
}

/// The proofs, with an omitted one in line 6, and without that of `Even`.
fn with_gaps() -> String {
    PROOFS.replace("OBVIOUS", "OMITTED").replace("\nBY DEF Double", "\n")
}

/// Returns the exit code and the messages.
fn run_command(mut command: Command, folder: &Path, arguments: &str) -> (i32, String) {
    command.args(arguments.split(' ')).env_remove("TLAPM_CACHE_DIR").current_dir(folder);
    let output = command.output().expect("the program runs");
    (output.status.code().expect("an exit code"), String::from_utf8(output.stderr).expect("text"))
}

/// Asserts the exit code and a part of the messages, which it returns.
#[track_caller]
fn assert_says(folder: &Path, arguments: &str, code: i32, part: &str) -> String {
    let (actual, messages) = run_command(command(&["tlapm"]), folder, arguments);
    assert!(actual == code && messages.contains(part), "{arguments}: {actual}\n{messages}");
    messages
}

#[test]
fn a_false_obligation_is_located_and_fails_the_run() {
    let folder = example("true", PROOFS);
    for arguments in ["M.tla", "M", "--strict M.tla"] {
        assert_says(&folder, arguments, 0, "[INFO]: All 4 obligations proved.\n");
    }

    let twin = example("false", &with_false_theorem());
    for (arguments, code) in [("M.tla", 3), ("--strict M.tla", 10)] {
        let messages = assert_says(&twin, arguments, code, "[ERROR]: 1/4 obligations failed.\n");
        let error = "File \"M.tla\", line 9, characters 1-13:\n[ERROR]: Could not prove or check:\n";
        assert!(messages.contains(error) && messages.contains("`Even` is false"), "{messages}");
        assert!(!messages.contains("[INFO]") && !messages.contains("@!!"), "{messages}");
    }
}

#[test]
fn a_false_step_fails_although_its_theorem_is_true() {
    let folder = example("step", &PROOFS.replace("n + n >= n", "n + n > n"));
    assert_says(&folder, "M.tla", 3, "line 6, characters 17-23:\n[ERROR]: Could not prove or check:");
}

#[test]
fn a_missing_citation_is_a_warning() {
    let folder = example("citation", &PROOFS.replace("\nBY DEF Double", "\nOBVIOUS"));
    assert_says(&folder, "M.tla", 0, "[WARNING]: `Even` holds, but lacks a citation");
}

#[test]
fn the_options_of_backends_change_no_result() {
    let arguments = "-C -k -v --method smt --stretch 2 --threads 1 --cleanfp M.tla";
    assert_says(&example("options", PROOFS), arguments, 0, "All 4 obligations proved.");

    let twin = example("options-twin", &with_false_theorem());
    assert_says(&twin, arguments, 3, "1/4 obligations failed.");
    assert_says(&twin, "--nonsense M.tla", 2, "unexpected argument '--nonsense'");
    assert_eq!(assert_says(&twin, "--noproving M.tla", 0, ""), "");
}

#[test]
fn a_range_of_lines_selects_its_obligations() {
    let folder = example("lines", &with_false_theorem());
    let rows = [
        ("--toolbox 4 7", 0, "All 3 obligations proved."),
        ("--toolbox 0 7", 0, "All 3 obligations proved."),
        ("--line 6", 0, "All 1 obligation proved."),
        ("--line 9", 3, "1/1 obligation failed."),
        ("--toolbox 8 0", 3, "1/1 obligation failed."),
        ("--toolbox 0 0", 3, "1/4 obligations failed."),
        ("--toolbox 2 3", 0, "[WARNING]: No proof obligation found for the selected target."),
        ("--toolbox 2 3 --strict", 12, "[ERROR]: No proof obligation found for the selected target."),
    ];
    for (options, code, part) in rows {
        assert_says(&folder, &format!("{options} M.tla"), code, part);
    }
}

#[test]
fn the_toolbox_hears_of_each_obligation_before_and_after_its_proof() {
    let status = |status: &str| {
        format!("@!!BEGIN\n@!!type:obligation\n@!!id:1\n@!!loc:9:1:9:14\n@!!status:{status}\n")
    };
    let count = "@!!BEGIN\n@!!type:obligationsnumber\n@!!count:1\n@!!END\n";

    for (text, code, result) in [(PROOFS.to_owned(), 0, "proved"), (with_false_theorem(), 3, "failed")] {
        let messages = assert_says(&example("toolbox", &text), "--toolbox 8 9 M.tla", code, count);
        let (before, after) = messages.split_once(count).expect("the number of obligations");
        assert!(before.contains(&status("to be proved")) && after.contains(&status(result)), "{messages}");
        assert_eq!(messages.matches("@!!status:").count(), 2, "{messages}");
    }
}

#[test]
fn a_gap_fails_only_a_strict_run() {
    let folder = example("gaps", &with_gaps());
    for (arguments, code, severity) in [("M.tla", 0, "[WARNING]"), ("--strict M.tla", 11, "[ERROR]")] {
        let total =
            format!("{severity}: Proof incomplete in module \"M\": 1 missing, 1 omitted proof step(s).");
        let messages = assert_says(&folder, arguments, code, &total);
        assert!(messages.contains("Omitted proof at File \"M.tla\", line 6, characters 18-24"), "{messages}");
        assert!(messages.contains("Missing proof at File \"M.tla\", line 8, characters 9-12"), "{messages}");
    }

    let failing = example("gap-and-failure", &with_false_theorem().replace("OBVIOUS", "OMITTED"));
    assert_says(&failing, "--strict M.tla", 10, "1/3 obligations failed.");
}

#[test]
fn the_summary_lists_the_gaps_and_proves_nothing() {
    let summary = |text: &str| run_in(&example("summary", text), &["tlapm", "--summary", "M.tla"]);
    let complete = "---- summary of module \"M\" ----\n  obligations_count = 4\n====\n";
    assert_eq!(summary(&with_false_theorem()), (0, complete.to_owned()));

    let incomplete = r#"---- summary of module "M" ----
  obligations_count = 2
  missing_proofs_count = 1
  omitted_proofs_count = 1
  ---- incomplete proof of theorem at line 4, character 9 ----
    omitted_proofs_count = 1
    omitted_proof_1 at line 6, characters 18-24
  ====
  ---- incomplete proof of theorem at line 8, character 9 ----
    missing_proofs_count = 1
    missing_proof_1 at line 8, characters 9-12
  ====
====
"#;
    assert_eq!(summary(&with_gaps()), (0, incomplete.to_owned()));
}

#[test]
fn a_cited_theorem_of_another_module_is_listed_as_assumed() {
    let base = "---- MODULE Base ----\nEXTENDS Integers\nCONSTANT N\nTHEOREM Low == N = 4\n====\n";
    let citing = |statement: &str| {
        let text = format!("---- MODULE M ----\nEXTENDS Base\nTHEOREM {statement} BY Low\n====\n");
        project("assumed", &[("M.tla", &text), ("library/Base.tla", base)])
    };

    let warning = "[WARNING]: Assumed without a proof in this run: the theorem Low.";
    assert_says(&citing("N < 5"), "-I library M.tla", 0, warning);
    assert_says(&citing("N < 4"), "-I library M.tla", 3, "1/1 obligation failed.");
    assert_says(&citing("N < 5"), "M.tla", 3, "`Base`");
}

#[test]
fn a_theorem_of_an_instance_needs_the_assumptions_of_that() {
    let base = "---- MODULE Base ----\nCONSTANT N\nASSUME One == N = 1\nTHEOREM Same == N = 1 BY One\n====\n";
    let with = |value: u8| {
        let body = format!("I == INSTANCE Base WITH N <- {value}\nTHEOREM {value} = 1 BY I!Same");
        project("instance", &[("M.tla", &format!("---- MODULE M ----\n{body}\n====\n")), ("Base.tla", base)])
    };
    assert_says(&with(1), "M.tla", 0, "All 1 obligation proved.");
    assert_says(&with(2), "M.tla", 3, "it rests on `I!One`, which the instance is not proved to satisfy");

    let instance = "I == INSTANCE CacheTree WITH Node <- {}, root <- 1, tree <- {}, anc <- {}";
    let text = format!("---- MODULE M ----\n{instance}\nTHEOREM FALSE BY I!RootIsNode\n====\n");
    assert_says(&example("standard-instance", &text), "M.tla", 3, "1/1 obligation failed.");
}

#[test]
fn a_theorem_of_an_inner_module_is_an_error_instead_of_being_skipped() {
    let text = "---- MODULE M ----\n---- MODULE Inner ----\nTHEOREM 1 = 2 OBVIOUS\n====\nTHEOREM TRUE OBVIOUS\n====\n";
    assert_says(&example("inner", text), "M.tla", 3, "the inner module `Inner` cannot be checked");
}

#[test]
fn the_library_is_not_trusted_over_a_replaced_module() {
    let own = "---- MODULE FiniteSets ----\nIsFiniteSet(S) == TRUE\nCardinality(S) == 7\n====\n";
    let with = |citation: &str| {
        let body = format!("EXTENDS Integers, FiniteSets, FiniteSetTheorems\nTHEOREM 7 = 0 BY {citation}");
        let text = format!("---- MODULE M ----\n{body}\n====\n");
        project("replaced", &[("M.tla", &text), ("FiniteSets.tla", own)])
    };
    let warning = "Assumed without a proof in this run: the theorem FS_EmptySet.";
    assert_says(&with("FS_EmptySet DEF Cardinality"), "M.tla", 0, warning);
    assert_says(&with("DEF Cardinality"), "M.tla", 3, "1/1 obligation failed.");
}

#[test]
fn contradictory_assumptions_fail_the_run() {
    let with = |assumption: &str| {
        let body = format!("CONSTANT N\nASSUME Given == {assumption}\nTHEOREM N = 2 BY Given");
        example("contradiction", &format!("---- MODULE M ----\n{body}\n====\n"))
    };
    assert_says(&with("N = 2"), "M.tla", 0, "All 1 obligation proved.");
    assert_says(&with(r"N = 1 /\ N = 2"), "M.tla", 3, "[ERROR]: the assumptions are contradictory");
}

#[test]
fn the_worst_file_decides_the_exit_code() {
    let wrong = with_false_theorem().replace("MODULE M", "MODULE Wrong");
    let broken = PROOFS.replace("MODULE M", "MODULE Broken").replace("2 * n", "unknown");
    let folder = project("files", &[("M.tla", PROOFS), ("Wrong.tla", &wrong), ("Broken.tla", &broken)]);

    assert_says(&folder, "Wrong.tla M.tla", 3, "All 4 obligations proved.");
    assert_says(&folder, "--strict Broken.tla Wrong.tla", 3, "Error: unknown name `unknown`");
    assert_says(&folder, "M.tla Absent.tla", 3, "Error: cannot read `Absent.tla`");
}

#[test]
fn the_cache_does_not_prove_an_edited_theorem() {
    let folder = example("cache", PROOFS);
    for (text, code) in [(PROOFS.to_owned(), 0), (with_false_theorem(), 3), (PROOFS.to_owned(), 0)] {
        std::fs::write(folder.join("M.tla"), text).expect("a writable folder");
        for _ in 0..2 {
            let mut cached = command(&["tlapm"]);
            cached.env("PAXPROVE_CACHE", "rw");
            let (actual, messages) = run_command(cached, &folder, "--cache-dir cache M.tla");
            assert_eq!(actual, code, "{messages}");
        }
    }
    assert!(folder.join("cache").is_dir());
}

#[test]
fn the_link_is_created_only_on_request() {
    let folder = example("link", &with_false_theorem());
    let link = folder.join("bin/tlapm");
    assert_eq!(run_in(&folder, &["link", "bin"]).0, 0);
    assert!(!link.exists());

    assert_eq!(run_in(&folder, &["link", "bin", "tlapm"]).0, 0);
    for (arguments, code, part) in [("--nofp --line 6 M", 0, "proved."), ("--nofp M", 3, "failed.")] {
        let (actual, messages) = run_command(Command::new(&link), &folder, arguments);
        assert!(actual == code && messages.contains(part), "{actual}\n{messages}");
    }
}
