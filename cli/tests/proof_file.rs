//! Tests of the proof file: `--write` keeps the proofs in it, later runs replay it, and nothing in it is trusted.

use std::collections::BTreeSet;
use std::fs;
use std::path::{Path, PathBuf};

use serde_json::{Value, json};

use crate::program::{assert_output, command_in, project, run_in};

const TICKETS: &str = include_str!("../../examples/Tickets.tla");
const CONFIG: &str = include_str!("../../examples/Tickets.cfg");
const CONJUNCTS: &str = include_str!("../../examples/Tickets.conjuncts");

/// A folder in which `try --write` has proved the ticket lock.
fn proved_tickets(name: &str) -> PathBuf {
    let folder = project(name, &[("Tickets.tla", TICKETS), ("Tickets.cfg", CONFIG), ("all", CONJUNCTS)]);
    assert_output(
        &mut command_in(&folder, "try Tickets --from all --write"),
        0,
        "kept in `Tickets.paxproof`",
    );
    folder
}

fn read(folder: &Path, file: &str) -> String {
    fs::read_to_string(folder.join(file)).expect("a file")
}

fn edit(folder: &Path, file: &str, old: &str, new: &str) {
    let text = read(folder, file);
    assert!(text.contains(old), "{text}");
    fs::write(folder.join(file), text.replace(old, new)).expect("a writable folder");
}

/// The turns in the log of a command that succeeds.
fn turns(folder: &Path, line: &str) -> Vec<String> {
    let log = assert_output(&mut command_in(folder, &format!("{line} -vv")), 0, "");
    log.lines().filter_map(|it| Some(it.split_once("turn: ")?.1.split_once(" work=")?.0.to_owned())).collect()
}

#[test]
fn a_copy_of_the_folder_is_proved_without_a_search() {
    let original = proved_tickets("original");
    let texts = ["Tickets.tla", "Tickets.cfg", "Tickets.paxproof"].map(|file| (file, read(&original, file)));
    let copy = project("copy", &texts.each_ref().map(|(file, text)| (*file, text.as_str())));

    for line in ["Tickets", "try Tickets", "baseline write Tickets.tla", "baseline check Tickets.tla"] {
        let mut turns = turns(&copy, line);
        turns.retain(|turn| !["assumptions", "first pass", "stored proof"].contains(&turn.as_str()));
        turns.dedup();
        assert_eq!(turns, ["table, kept"], "{line}");
    }
    assert_output(
        &mut command_in(&copy, "confirm Tickets.tla --certificate Tickets.paxproof"),
        0,
        "\nCONFIRMED",
    );
}

#[test]
fn writing_again_changes_nothing() {
    let folder = proved_tickets("again");
    let files = || ["Tickets.tla", "Tickets.paxproof"].map(|file| read(&folder, file));
    let before = files();
    assert_eq!(run_in(&folder, &["try", "Tickets", "--from", "all", "--write"]).0, 0);
    assert_eq!(files(), before);
}

#[test]
fn an_edit_changes_only_the_lines_of_its_cells() {
    let folder = proved_tickets("edited");
    let before = read(&folder, "Tickets.paxproof");
    let withdraw =
        "Quit(c) == Goto(c, \"waiting\", \"idle\") /\\ UNCHANGED <<ticket, next, serving>>\nNext ==";
    edit(&folder, "Tickets.tla", "Next ==", withdraw);
    edit(&folder, "Tickets.tla", "\\/ Leave(c)", "\\/ Leave(c) \\/ Quit(c)");
    assert_eq!(run_in(&folder, &["Tickets", "--search", "0"]).0, 0);
    assert_eq!(read(&folder, "Tickets.paxproof"), before);

    assert_eq!(run_in(&folder, &["try", "Tickets", "--write"]).0, 0);
    let after = read(&folder, "Tickets.paxproof");
    let (new, old): (Vec<&str>, Vec<&str>) = after.lines().partition(|line| line.contains("\"step.Quit."));
    assert!(!new.is_empty() && old == Vec::from_iter(before.lines()), "{after}");
}

#[test]
fn each_configuration_has_its_own_file() {
    let folder = project("configured", &[("Tickets.tla", TICKETS), ("Few.cfg", CONFIG), ("all", CONJUNCTS)]);
    let write = "try Tickets --config Few.cfg --from all --write";
    assert_output(&mut command_in(&folder, write), 0, "kept in `Tickets.Few.paxproof`");
    assert!(!turns(&folder, "Tickets --config Few.cfg").contains(&"table, short".to_owned()));
}

#[test]
fn a_damaged_file_costs_only_a_warning_until_it_is_replaced() {
    let folder = proved_tickets("damaged");
    let intact = read(&folder, "Tickets.paxproof");
    edit(&folder, "Tickets.paxproof", "\"hints\"", "<<<<<<< ours\n\"hints\"");
    assert_output(&mut command_in(&folder, "Tickets"), 0, "`Tickets.paxproof` is ignored: ");

    assert_eq!(run_in(&folder, &["try", "Tickets", "--write"]).0, 0);
    assert_eq!(read(&folder, "Tickets.paxproof"), intact);
}

#[test]
fn a_file_as_an_editor_saves_it_is_read() {
    let folder = proved_tickets("saved");
    let text = format!("\u{feff}{}", read(&folder, "Tickets.paxproof").replace('\n', "\r\n"));
    fs::write(folder.join("Tickets.paxproof"), text).expect("a writable folder");
    assert!(!turns(&folder, "Tickets").contains(&"table, short".to_owned()));
}

#[test]
fn no_part_of_a_stale_file_confirms_a_false_theorem() {
    let folder = proved_tickets("stale");
    // No small instance shows the difference.
    edit(
        &folder,
        "Tickets.tla",
        "/\\ ticket[c] = serving /\\",
        "/\\ (ticket[c] = serving \\/ next > 1000) /\\",
    );
    assert_eq!(run_in(&folder, &["Tickets", "--search", "0"]).0, 3);

    let text = read(&folder, "Tickets.paxproof");
    let is_row = |line: &&str| line.contains("\"step.Enter.") || line.contains("\"position\"");
    for row in text.lines().filter(is_row).filter(|row| row.ends_with(',')) {
        for changed in [String::new(), row.replace("\"position\"", "\"implied\":true,\"position\"")] {
            fs::write(folder.join("changed"), text.replace(row, &changed)).expect("a writable folder");
            let confirm = "confirm Tickets.tla --certificate changed -j 1";
            assert_output(&mut command_in(&folder, confirm), 3, "NOT CONFIRMED");
        }
    }
}

/// `Low` is false after a thousand steps. It would follow from `Late`, or from a bound on `Top`.
const COUNTER: &str = r"---- MODULE Counter ----
EXTENDS Integers
CONSTANT Top
ASSUME Top \in Nat
VARIABLE x
Spec == x = 0 /\ [][x < Top /\ x' = x + 1]_x
THEOREM Low == Spec => [](x \in 0..1000)
ASSUME Late == Top < 5
====
";

/// The exit code of `prove` for a module, if its proof file has these parts and each cell cites these hypotheses.
fn with_forged_file(
    module: &str,
    assumptions: &[&str],
    laws: &[Value],
    conjuncts: &[&str],
    using: &[&str],
) -> i32 {
    let inferred = |text: &str| format!("inferred_{}", &blake3::hash(text.as_bytes()).to_hex()[..6]);
    let mut all = vec![json!({"name": "Low", "of": {"theorem": "Low"}, "position": 0})];
    all.extend(
        conjuncts.iter().map(|it| json!({"name": inferred(it), "of": {"formula": it}, "position": 0})),
    );

    let names: Vec<&str> = all.iter().filter_map(|it| it["name"].as_str()).collect();
    let hint =
        json!({"using": ([&names, using, &["ASSUME@1"]].concat()), "depth": [12, 24], "rlimit": 100_000});
    let cells =
        names.iter().flat_map(|name| ["init", "step"].map(|kind| (format!("{kind}.{name}"), hint.clone())));
    let hints = Value::from_iter(cells);
    let induction = json!({"subject": "Low", "rule": "joint-induction", "conjuncts": all, "hints": hints});
    let steps = [laws, &[induction, json!({"subject": "Low", "rule": "deduction"})]].concat();
    let proof = json!({"module": "Counter", "assumptions": assumptions, "steps": steps});
    let file = json!({"paxprove_certificate": 1, "modules": [proof]}).to_string();

    let folder = project("forged", &[("Counter.tla", module), ("Counter.paxproof", &file)]);
    let output = command_in(&folder, "Counter.tla --search 0 -vv").output().expect("the program runs");
    assert!(String::from_utf8_lossy(&output.stderr).contains("goal step"), "the file is replayed");
    output.status.code().expect("an exit code")
}

#[test]
fn a_forged_file_proves_nothing() {
    let free = &COUNTER.replace("ASSUME Late == Top < 5\n", "");
    let law = json!({"subject": "Forged", "rule": "law", "formulas": ["Top < 5"]});
    assert_eq!(with_forged_file(free, &["Top < 5", "IsFiniteSet(Top)"], &[], &[], &["Top < 5"]), 3);
    assert_eq!(with_forged_file(free, &[], &[law], &[], &["law Forged"]), 3);
    assert_eq!(with_forged_file(free, &[], &[], &["Top < 5", "FALSE"], &[]), 3);
    // A proof may not use an assumption that comes after its theorem.
    assert_eq!(with_forged_file(COUNTER, &[], &[], &[], &["Late"]), 3);
}

#[test]
fn the_json_report_has_the_cells_of_the_file() {
    let folder = proved_tickets("cells");
    let (code, text) = run_in(&folder, &["try", "Tickets", "--format", "json"]);
    assert_eq!(code, 0, "{text}");
    let report: Value = serde_json::from_str(&text).expect("JSON");
    let rows = report["table"].as_array().expect("rows");
    let cells = |row: &Value| row["cells"].as_array().expect("cells").clone();
    assert!(rows.iter().flat_map(cells).all(|cell| cell["status"] == "proved"), "{text}");

    let row = rows.iter().find(|row| row["conjunct"] == "Exclusive").expect("a row for the property");
    let cell = cells(row).into_iter().find(|cell| cell["branch"] == "Enter").expect("a cell for the action");
    assert!(cell["uses"].as_array().expect("names").contains(&json!("Conjunct3")), "{cell}");
    assert!(rows.iter().any(|row| row["is_inferred"] == true), "{text}");
}

/// A lock whose holder passes through some phases, with its conjuncts. The bits of `variant` choose the phases, the further
/// variables, and whether the lock is broken.
fn generated_lock(variant: u32) -> [String; 2] {
    let has = |bit: u32| variant >> bit & 1 == 1;
    let last = 1 + variant % 3;
    let (history, recorded, kept) = match variant / 3 % 3 {
        0 => ("0", "history + 1", r"history \in Nat /\ (owner # {} => history > 0)"),
        1 => ("{}", r"history \cup {p}", r"owner \subseteq history"),
        _ => ("<<>>", "Append(history, p)", r"history \in Seq(Proc) /\ (owner # {} => history # <<>>)"),
    };
    let guard = if has(4) && has(5) { "TRUE" } else { "owner = {}" };
    let leaves = if has(6) { "pc[p] > 0".to_owned() } else { format!("pc[p] = {last}") };
    let module = format!(
        r"---- MODULE Lock ----
EXTENDS Integers, Sequences
CONSTANT Proc
VARIABLES pc, owner, history
Init == pc = [p \in Proc |-> 0] /\ owner = {{}} /\ history = {history}
Take(p) == pc[p] = 0 /\ {guard} /\ pc' = [pc EXCEPT ![p] = 1] /\ owner' = {{p}} /\ history' = {recorded}
Work(p) == pc[p] \in 1..({last} - 1) /\ pc' = [pc EXCEPT ![p] = @ + 1] /\ UNCHANGED <<owner, history>>
Drop(p) == {leaves} /\ pc' = [pc EXCEPT ![p] = 0] /\ owner' = {{}} /\ UNCHANGED history
Next == \E p \in Proc : Take(p) \/ {work}Drop(p)
Alone == \A p, q \in Proc : pc[p] > 0 /\ pc[q] > 0 => p = q
====",
        work = if last > 1 { r"Work(p) \/ " } else { "" }
    );
    let conjuncts = [r"pc \in [Proc -> Nat]", r"\A p \in Proc : pc[p] > 0 => owner = {p}", kept];
    [module, conjuncts.join("\n")]
}

#[test]
fn whatever_try_writes_is_proved_in_a_copy_of_the_folder() {
    const CONFIG: &str = "INIT Init\nNEXT Next\nCONSTANT Proc = {p1, p2}\nINVARIANT Alone\n";
    let mut outcomes = [0, 0];
    for variant in (0..128).step_by(14) {
        let [module, conjuncts] = generated_lock(variant);
        let files = [("Lock.tla", module.as_str()), ("Lock.cfg", CONFIG), ("all", &conjuncts)];
        let folder = project(&format!("generated-{variant}"), &files);
        let (code, text) = run_in(&folder, &["try", "Lock", "--from", "all", "--write", "--search", "2"]);
        assert_eq!(code == 0, !module.contains(r"/\ TRUE"), "{module}\n{text}");
        outcomes[usize::from(code == 0)] += 1;
        if code == 0 {
            let texts = ["Lock.tla", "Lock.cfg", "Lock.paxproof"].map(|file| (file, read(&folder, file)));
            let files = texts.each_ref().map(|(file, text)| (*file, text.as_str()));
            let copy = project(&format!("generated-{variant}-copy"), &files);
            assert_output(&mut command_in(&copy, "Lock --search 0"), 0, "\nPROVED");
        }
    }
    assert!(outcomes.iter().all(|count| *count >= 2), "{outcomes:?}");
}

/// A module with a refinement, an imported theorem, an invariant and a liveness property.
const JOBS: [(&str, &str); 3] = [
    (
        "Growing.tla",
        r"---- MODULE Growing ----
CONSTANT Item
VARIABLE set
Spec == set = {} /\ [][\E i \in Item : set' = set \cup {i}]_set
THEOREM Within == Spec => [](set \subseteq Item)
====",
    ),
    (
        "Jobs.tla",
        r"---- MODULE Jobs ----
EXTENDS Naturals
CONSTANT Job
VARIABLES waiting, done
Init == waiting = Job /\ done = {}
Run(j) == j \in waiting /\ waiting' = waiting \ {j} /\ done' = done \cup {j}
Spec == Init /\ [][\E j \in Job : Run(j)]_<<waiting, done>> /\ \A j \in Job : WF_<<waiting, done>>(Run(j))
G == INSTANCE Growing WITH Item <- Job, set <- done
THEOREM Refines == Spec => G!Spec
THEOREM Known == Spec => [](done \subseteq Job) BY Refines, G!Within
THEOREM Covered == Spec => [](\A j \in Job : j \in waiting \/ j \in done)
THEOREM Finishes == Spec => \A j \in Job : <>(j \in done)
====",
    ),
    ("apart", r"waiting \cap done = {}"),
];

/// A folder in which `prove --write` has proved that module.
fn proved_jobs(name: &str) -> PathBuf {
    let folder = project(name, &JOBS);
    assert_output(&mut command_in(&folder, "Jobs.tla --write"), 0, "the proof is kept in `Jobs.paxproof`");
    folder
}

/// Whether `prove` succeeds on a module with only the turns that replay its file.
fn is_replayed(folder: &Path, module: &str) -> bool {
    let is_replay = |turn: &String| {
        [
            "assumptions",
            "first pass",
            "stored proof",
            "table, kept",
            "kept proofs",
            "written steps",
            "written proofs",
        ]
        .contains(&turn.as_str())
    };
    let turns = turns(folder, module);
    turns.iter().all(is_replay) && turns.contains(&"kept proofs".to_owned())
}

#[test]
fn liveness_and_refinement_are_replayed_and_written_again_as_they_are() {
    let folder = proved_jobs("jobs");
    assert!(is_replayed(&folder, "Jobs.tla"));
    assert_output(&mut command_in(&folder, "Jobs.tla"), 0, "proved by the kernel");
    assert_output(&mut command_in(&folder, "confirm Jobs.tla --certificate Jobs.paxproof"), 0, "\nCONFIRMED");

    let before = read(&folder, "Jobs.paxproof");
    assert_eq!(run_in(&folder, &["Jobs.tla", "--write"]).0, 0);
    assert_eq!(read(&folder, "Jobs.paxproof"), before);
}

#[test]
fn try_keeps_the_proof_of_liveness_that_it_finds_in_the_file() {
    let folder = proved_jobs("jobs-tried");
    assert_output(&mut command_in(&folder, "try Jobs.tla --from apart --write"), 0, "Finishes: proved");
    assert!(read(&folder, "Jobs.paxproof").contains("joint-induction"));
    assert!(is_replayed(&folder, "Jobs.tla"));
}

#[test]
fn a_kept_proof_of_liveness_does_not_outlive_the_fairness() {
    let folder = proved_jobs("jobs-unfair");
    edit(&folder, "Jobs.tla", r" /\ \A j \in Job : WF_<<waiting, done>>(Run(j))", "");
    let (code, text) = run_in(&folder, &["Jobs.tla"]);
    assert!(code != 0 && !text.contains("Finishes: proved") && text.contains("Covered: proved"), "{text}");
}

#[test]
fn infer_keeps_its_proof() {
    let lock = [
        ("LockService.tla", include_str!("../../examples/LockService.tla")),
        ("LockService.cfg", include_str!("../../examples/LockService.cfg")),
    ];
    let folder = project("inferred", &lock);
    assert_output(&mut command_in(&folder, "infer LockService --write"), 0, "kept in `LockService.paxproof`");
    let turns = turns(&folder, "LockService");
    assert!(!turns.iter().any(|it| it.starts_with("kernel") || it == "inference"), "{turns:?}");
}

#[test]
fn a_forged_step_uses_nothing_that_its_theorem_may_not() {
    let code = |declarations: &str, assumptions: &[&str], using: &str| {
        let module = format!("---- MODULE Small ----\nEXTENDS Integers\nCONSTANT Top\n{declarations}\n====");
        let hint = json!({"using": [using], "depth": [12, 24], "rlimit": 100_000});
        let hints = json!({"state.Low": hint, "state": hint});
        let step = json!({"subject": "Low", "rule": "deduction", "assumptions": assumptions, "hints": hints});
        let proof = json!({"module": "Small", "assumptions": assumptions, "steps": [step]});
        let file = json!({"paxprove_certificate": 1, "modules": [proof]}).to_string();
        let folder = project("forged-step", &[("Small.tla", &module), ("Small.paxproof", &file)]);
        let (code, text) = run_in(&folder, &["Small.tla", "--search", "0"]);
        assert_eq!(code == 0, text.contains("kept)"), "{text}");
        code
    };
    assert_eq!(code("ASSUME Few == Top < 5\nTHEOREM Low == Top < 5", &[], "Few"), 0);
    assert_ne!(code("THEOREM Low == Top < 5\nASSUME Few == Top < 5", &[], "Few"), 0);
    assert_ne!(code("THEOREM Few == Top < 5 OMITTED\nTHEOREM Low == Top < 5", &[], "Few"), 0);
    assert_ne!(code("THEOREM Low == Top < 5", &["Top < 5"], "Top < 5"), 0);
}

#[test]
fn a_forged_file_adds_no_assumption_through_an_extended_module() {
    let base = json!({"module": "Base", "assumptions": ["Top < 5"], "steps": []});
    let step = json!({"subject": "Low", "rule": "deduction", "assumptions": []});
    let file = json!({"paxprove_certificate": 1, "modules": [base, {"module": "Small", "steps": [step]}]});
    let files = [
        ("Base.tla", "---- MODULE Base ----\nEXTENDS Integers\nCONSTANT Top\n===="),
        ("Small.tla", "---- MODULE Small ----\nEXTENDS Base\nTHEOREM Low == Top < 5\n===="),
        ("Small.paxproof", &file.to_string()),
    ];
    let folder = project("forged-base", &files);
    let confirm = "confirm Small.tla --certificate Small.paxproof";
    assert_output(&mut command_in(&folder, confirm), 3, "assuming `ASSUME Top < 5`");
    assert_output(&mut command_in(&folder, "Small.tla --kernel"), 1, "REFUTED");
}

#[test]
fn prove_keeps_the_cells_of_a_theorem_that_is_still_open() {
    let module = r"---- MODULE Open ----
EXTENDS Integers
VARIABLES x, y
Spec == x = 0 /\ y = 0 /\ [][(x' = x + 1 /\ y' = y) \/ (x' = 0 /\ y' = 0)]_<<x, y>>
THEOREM Typed == Spec => [](x \in Nat /\ y \in 0..1)
THEOREM Hard == Spec => [](x < 100000000000)
====";
    let folder = project("open", &[("Open.tla", module)]);
    assert_output(&mut command_in(&folder, "try Open.tla --write --search 1"), 3, "kept in `Open.paxproof`");
    let cells = || {
        BTreeSet::from_iter(
            read(&folder, "Open.paxproof").lines().filter(|it| it.contains(".Hard\":")).map(str::to_owned),
        )
    };
    let before = cells();
    assert!(!before.is_empty());

    assert_output(&mut command_in(&folder, "Open.tla --write --search 0"), 3, "kept in `Open.paxproof`");
    assert_eq!(cells(), before);
}
