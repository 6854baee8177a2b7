//! Tests of libraries: a module `X` with its proofs in `X_proofs`, local copies of standard modules, and
//! modules that only have the name of one. Each has false twins, and every proof runs twice with one cache.

use std::fs;
use std::path::{Path, PathBuf};

use crate::program::{command, project, run_in};

/// Cantor's theorem, whose automatic proof needs the assumption that `f` is a function.
const LIBRARY: &str = r"---- MODULE Lib ----
CONSTANTS S, f
Subsets == SUBSET S
THEOREM Missed == \E A \in Subsets : \A x \in S : f[x] # A
====
";

const PROOF: &str = r"<1> DEFINE D == {x \in S : x \notin f[x]}
<1>1. D \in Subsets BY DEF Subsets
<1>2. \A x \in S : f[x] # D OBVIOUS
<1> QED BY <1>1, <1>2";

const USER: &str = r"---- MODULE M ----
EXTENDS Lib
THEOREM Use == ~ \A A \in Subsets : \E x \in S : f[x] = A BY Missed
====
";

/// With this option, the theorem of the library has no automatic proof.
const STRICT: &[&str] = &["--strict"];

/// The library with a definition for which its theorem is false, unless `S` is empty.
fn redefined() -> String {
    LIBRARY.replace("SUBSET S", "{S}")
}

/// The module of proofs for a library, with other units before its theorem.
fn proofs_of(library: &str, units: &str, proof: &str) -> String {
    library
        .replace("MODULE Lib", "MODULE Lib_proofs")
        .replace("THEOREM", &format!("{units}\nTHEOREM"))
        .replace("\n====", &format!("\n{proof}\n===="))
}

fn linked(name: &str, library: &str, proofs: &str) -> PathBuf {
    project(name, &[("M.tla", USER), ("Lib.tla", library), ("Lib_proofs.tla", proofs)])
}

/// The exit code and the report of each of two runs.
fn prove_twice(folder: &Path, options: &[&str]) -> [(i32, String); 2] {
    [(); 2].map(|()| {
        let mut command = command(&["M.tla", "--search", "0", "--rlimit", "100000", "--no-kernel"]);
        command.env("PAXPROVE_CACHE", "rw").env("PAXPROVE_CACHE_DIR", folder.join(".cache"));
        let output = command.args(options).current_dir(folder).output().expect("the program runs");
        (output.status.code().expect("an exit code"), String::from_utf8(output.stdout).expect("text"))
    })
}

#[track_caller]
fn assert_proved(folder: &Path, options: &[&str], verdict: &str) {
    for (code, text) in prove_twice(folder, options) {
        assert!(code == 0 && text.contains("\nUse: proved") && text.contains(verdict), "{code}\n{text}");
    }
}

/// Asserts that the modules have no error, and that no theorem is proved. Returns the last report.
#[track_caller]
fn assert_not_proved(folder: &Path, options: &[&str]) -> String {
    let runs = prove_twice(folder, options);
    for (code, text) in &runs {
        assert!(
            matches!(code, 1 | 3) && text.contains("\nUse: ") && !text.contains(": proved"),
            "{code}\n{text}"
        );
    }
    let [_, (_, text)] = runs;
    text
}

#[test]
fn the_proofs_count_only_while_their_module_is_there_and_right() {
    let folder = project("changing", &[("M.tla", USER), ("Lib.tla", LIBRARY)]);
    let file = folder.join("Lib_proofs.tla");
    let write = |proof: &str| fs::write(&file, proofs_of(LIBRARY, "", proof)).expect("a writable folder");
    assert_not_proved(&folder, STRICT);

    write(PROOF);
    assert_proved(&folder, STRICT, "\nPROVED: 2 theorems");
    write(&PROOF.replace(r"\notin", r"\in"));
    assert_not_proved(&folder, STRICT);
    write(PROOF);
    assert_proved(&folder, STRICT, "\nPROVED: 2 theorems");

    fs::remove_file(&file).expect("a writable folder");
    assert_not_proved(&folder, STRICT);
}

#[test]
fn the_proof_of_another_statement_does_not_count() {
    let library = LIBRARY.replace(r"\E A", r"\A A");
    assert_not_proved(&linked("statement", &library, &proofs_of(LIBRARY, "", PROOF)), &[]);
}

#[test]
fn a_proof_with_another_definition_does_not_count() {
    let folder = linked("definition", LIBRARY, &proofs_of(LIBRARY, "", PROOF));
    assert_proved(&folder, STRICT, "\nPROVED: 2 theorems");

    fs::write(folder.join("Lib.tla"), redefined()).expect("a writable folder");
    assert_not_proved(&folder, STRICT);
    assert_not_proved(&folder, &[]);
}

#[test]
fn an_assumption_of_the_proofs_must_be_one_of_the_library() {
    let assumption = "ASSUME Empty == S = {}";
    let proofs = proofs_of(&redefined(), assumption, "BY Empty DEF Subsets");
    let assuming = redefined().replace("THEOREM", &format!("{assumption}\nTHEOREM"));

    assert_proved(&linked("shared-assumption", &assuming, &proofs), &[], "\nPROVED: 2 theorems");
    assert_not_proved(&linked("extra-assumption", &redefined(), &proofs), &[]);
}

#[test]
fn a_failing_or_incomplete_proof_does_not_count() {
    let cases = [
        ("", PROOF.to_owned()),
        ("", PROOF.replace("BY DEF Subsets", "OMITTED")),
        ("LEMMA Wish == FALSE", "BY Wish".to_owned()),
        ("AXIOM Wish == FALSE", "BY Wish".to_owned()),
    ];
    for (units, proof) in cases {
        assert_not_proved(&linked("failing", &redefined(), &proofs_of(&redefined(), units, &proof)), &[]);
    }
}

#[test]
fn a_circular_proof_does_not_count() {
    for (units, proof) in [("", "BY Missed"), ("L == INSTANCE Lib", "BY L!Missed DEF Subsets, L!Subsets")] {
        assert_not_proved(&linked("circular", &redefined(), &proofs_of(&redefined(), units, proof)), &[]);
    }
}

#[test]
fn proofs_with_a_constant_of_their_own_get_a_warning() {
    let folder = linked("unused", LIBRARY, &proofs_of(LIBRARY, "CONSTANT Other", PROOF));
    let text = assert_not_proved(&folder, STRICT);
    assert!(text.contains("warning[unused-proofs]: the proofs in `Lib_proofs` are not used"), "{text}");
}

/// With this option, only the written proof can prove a theorem.
const AS_WRITTEN: &[&str] = &["--require-steps"];

const COUNTING: &str = r"---- MODULE M ----
EXTENDS Integers, FiniteSets, FiniteSetTheorems
THEOREM Use == \A S, T : IsFiniteSet(S) /\ T \in SUBSET S => Cardinality(T) =< Cardinality(S)
BY FS_Subset
====
";

const COPY: &str = r"---- MODULE FiniteSetTheorems ----
EXTENDS Integers, FiniteSets
THEOREM FS_Subset == ASSUME NEW S, IsFiniteSet(S), NEW T \in SUBSET S
                     PROVE  IsFiniteSet(T) /\ Cardinality(T) =< Cardinality(S)
====
";

#[test]
fn a_local_copy_has_the_proofs_of_the_library_if_it_says_the_same() {
    let folder = project("copy", &[("M.tla", COUNTING), ("FiniteSetTheorems.tla", COPY)]);
    let write = |module: String, copy: String| {
        fs::write(folder.join("M.tla"), module).expect("a writable folder");
        fs::write(folder.join("FiniteSetTheorems.tla"), copy).expect("a writable folder");
    };
    assert_proved(&folder, AS_WRITTEN, "\nPROVED: 2 theorems");

    write(COUNTING.replace("=<", "<"), COPY.replace("=<", "<"));
    assert_not_proved(&folder, AS_WRITTEN);

    let definitions = "\nIsFiniteSet(S) == TRUE\nCardinality(S) == IF S = {} THEN 1 ELSE 0";
    write(COUNTING.replace(", FiniteSets", ""), COPY.replace(", FiniteSets", definitions));
    assert_not_proved(&folder, AS_WRITTEN);
}

#[test]
fn a_local_copy_of_the_pragmas_is_checked_too() {
    let copy = r"---- MODULE TLAPS ----
Zenon == TRUE
THEOREM SetExtensionality == \A S, T : S = T <=> \A x : x \in S <=> x \in T
OBVIOUS
====";
    let with = |statement: &str, copy: &str| {
        let body = format!(r"THEOREM Use == \A S : {statement} BY SetExtensionality, Zenon");
        let module = format!("---- MODULE M ----\nEXTENDS TLAPS\n{body}\n====\n");
        project("pragmas", &[("M.tla", &module), ("TLAPS.tla", copy)])
    };
    assert_proved(&with(r"S \cup S = S", copy), AS_WRITTEN, "\nPROVED: 2 theorems");
    assert_not_proved(&with("S = {}", &copy.replace("S <=> x", "S => x")), AS_WRITTEN);
}

#[test]
fn a_theorem_of_the_library_holds_through_an_instance() {
    for (instance, citation) in [("\nINSTANCE", "BY "), ("\nL == INSTANCE", "BY L!")] {
        let module = COUNTING
            .replace(", FiniteSetTheorems", &format!("{instance} FiniteSetTheorems"))
            .replace("BY ", citation);
        assert_proved(&project("instance", &[("M.tla", &module)]), AS_WRITTEN, "\nPROVED: 1 theorem");
        assert_not_proved(&project("instance", &[("M.tla", &module.replace("=<", "<"))]), AS_WRITTEN);
    }
}

#[test]
fn a_module_with_a_standard_name_has_its_own_definitions() {
    let with = |value: &str| {
        let module = format!("---- MODULE M ----\nEXTENDS Bags\nTHEOREM Use == EmptyBag = {value}\n====\n");
        project(
            "namesake",
            &[("M.tla", &module), ("Bags.tla", "---- MODULE Bags ----\nEmptyBag == 7\n====\n")],
        )
    };
    assert_proved(&with("7"), &[], "this `Bags` shadows the standard module of the same name");
    // This is true of the standard module.
    assert_not_proved(&with("<<>>"), &[]);
}

/// `FiniteSetsExt` extends the standard module `Folds`.
#[test]
fn a_specification_with_a_standard_name_does_not_disturb_the_library() {
    let folds = r"---- MODULE Folds ----
EXTENDS Integers
VARIABLE n
Init == n = 0
Next == n < 3 /\ n' = n + 1
====";
    let config = "INIT Init NEXT Next INVARIANT Inv CHECK_DEADLOCK FALSE";

    for (relation, code, verdict) in [("=<", 0, "\nNOTHING VIOLATED"), ("<", 1, "\nVIOLATED: Inv")] {
        let module = format!(
            "---- MODULE M ----\nEXTENDS Folds, FiniteSetsExt\nInv == n {relation} SumSet({{1, 2}})\n===="
        );
        let folder = project("folds", &[("M.tla", &module), ("M.cfg", config), ("Folds.tla", folds)]);
        let (actual, text) = run_in(&folder, &["model-check", "M.tla"]);
        assert!(actual == code && text.contains(verdict), "{actual}\n{text}");
    }
}
