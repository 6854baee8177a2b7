//! Tests of input handling: files with several modules, module lookup, unreadable files, standard input and
//! TLC configurations.

use std::io::Write as _;
use std::process::Stdio;

use crate::program::{command, folder, run};

/// A true theorem in the first module, a false one in the second, which extends a third.
const THREE: &str = "---- MODULE First ----
THEOREM Fine == 1 = 1
====
---- MODULE Second ----
EXTENDS Third
THEOREM Wrong == Two = 3
====
---- MODULE Third ----
Two == 2
====
";

#[test]
fn the_theorems_of_every_module_count() {
    let file = folder("three").join("First.tla");
    std::fs::write(&file, THREE).unwrap();
    let file = file.to_str().unwrap();
    let (code, text) = run(&[file, "--search", "0"]);
    assert_ne!(code, 0, "{text}");
    assert!(text.contains("Fine: proved") && text.contains("module Second"), "{text}");
    assert_eq!(run(&[file, "--search", "0", "--only", "Fine*"]).0, 0);
    std::fs::write(file, THREE.replace("= 3", "= 2")).unwrap();
    assert_eq!(run(&[file]).0, 0);
}

/// Modules are also looked up in the parent directory, but the spec's directory and the standard modules take
/// precedence.
#[test]
fn modules_are_found_in_the_parent_directory() {
    let above = folder("above");
    let inner = above.join("inner");
    let _ = std::fs::remove_dir_all(&inner);
    std::fs::create_dir_all(&inner).unwrap();
    let file = inner.join("Root.tla");
    std::fs::write(&file, "---- MODULE Root ----\nEXTENDS Shared, Naturals\nTHEOREM Two = 1 + 1\n====\n")
        .unwrap();
    std::fs::write(above.join("Shared.tla"), "---- MODULE Shared ----\nTwo == 2\n====\n").unwrap();
    std::fs::write(above.join("Naturals.tla"), "---- MODULE Naturals ----\na + b == 3\n====\n").unwrap();
    let (code, text) = run(&[file.to_str().unwrap()]);
    assert_eq!(code, 0, "{text}");
    std::fs::write(inner.join("Shared.tla"), "---- MODULE Shared ----\nTwo == 1\n====\n").unwrap();
    assert_ne!(run(&[file.to_str().unwrap(), "--search", "0"]).0, 0);
}

#[test]
fn modules_are_found_in_the_folders_of_the_nearest_path_file() {
    let project = crate::program::empty_folder("path-file");
    let write = |name: &str, text: &str| project::files::write(&project.join(name), text).unwrap();
    let prove = |folder: &str, file: &str| crate::program::run_in(&project.join(folder), &[file]).0;

    write("a/b/Root.tla", "---- MODULE Root ----\nEXTENDS Shared\nTHEOREM Claim\n====\n");
    write("my library/Shared.tla", "---- MODULE Shared ----\nClaim == TRUE\n====\n");
    write("paxprove.path", "\u{feff}my library\r\n# A comment.\r\n\r\nmissing\r\n");
    assert_eq!([prove(".", "a/b/Root.tla"), prove("a/b", "Root.tla")], [0, 0]);

    write("a/paxprove.path", "");
    assert_eq!(prove("a/b", "Root.tla"), 2);

    // The parent folder comes first.
    write("a/paxprove.path", "../my library");
    write("a/Shared.tla", "---- MODULE Shared ----\nClaim == FALSE\n====\n");
    assert_eq!(prove("a/b", "Root.tla"), 1);
}

#[test]
fn one_unreadable_file_stops_no_other() {
    let folder = folder("unreadable");
    let paths = ["Missing.tla", "Binary.tla", "Good.tla"].map(|name| folder.join(name).display().to_string());
    std::fs::write(&paths[1], b"\x7fELF\0\0").unwrap();
    std::fs::write(&paths[2], "---- MODULE Good ----\nTHEOREM TRUE\n====\n").unwrap();
    for format in ["human", "short", "json", "jsonl", "github", "github-summary", "sarif", "junit"] {
        let (code, text) = run(&[&paths[0], &paths[1], &paths[2], "--format", format, "--no-kernel"]);
        assert_eq!(code, 2, "{format}: {text}");
        assert!(["Missing", "Binary"].iter().all(|name| text.contains(name)), "{format}: {text}");
        // This format lists only findings, so it omits a proved module.
        assert_eq!(text.contains("Good"), format != "github", "{format}: {text}");
    }
}

#[test]
fn standard_input_is_a_file() {
    let mut child = command(&["check", "-"]).stdin(Stdio::piped()).stdout(Stdio::piped()).spawn().unwrap();
    child.stdin.take().unwrap().write_all(b"---- MODULE M ----\nA == b\n====\n").unwrap();
    let output = child.wait_with_output().unwrap();
    let text = String::from_utf8_lossy(&output.stdout);
    assert_eq!(output.status.code(), Some(2), "{text}");
    assert!(text.contains("standard input:2:6"), "{text}");
}

/// The properties of a configuration are proved with its overrides applied, and the report lists the
/// overrides.
#[test]
fn an_overridden_definition_is_reported() {
    let folder = folder("replaced");
    let file = folder.join("Counter.tla");
    std::fs::write(
        &file,
        "---- MODULE Counter ----\nEXTENDS Naturals\nVARIABLE x\nInit == x = 0\nNext == x' = x + 1\n\
         Short == x < 3 /\\ x' = x + 1\nSpec == Init /\\ [][Next]_x\nInv == x \\in Nat\n====\n",
    )
    .unwrap();
    std::fs::write(folder.join("Counter.cfg"), "SPECIFICATION Spec\nINVARIANT Inv\nCONSTANT Next <- Short\n")
        .unwrap();
    let (code, text) = run(&[file.to_str().unwrap(), "--allow", "deadlock"]);
    assert_eq!(code, 0, "{text}");
    assert!(text.contains("with `Next <- Short`"), "{text}");
}

/// Model values in a configuration are distinct, and the report lists the theorems that depend on this
/// assumption.
#[test]
fn configured_constants_yield_implicit_assumptions() {
    let folder = folder("constants");
    let file = folder.join("Lock.tla");
    let module = "---- MODULE Lock ----\nEXTENDS Naturals\nCONSTANTS Nil, Server, N\nVARIABLE owner\n\
                  Init == owner = Nil\n\
                  Next == \\E s \\in Server : owner' = IF owner = Nil THEN s ELSE Nil\n\
                  Spec == Init /\\ [][Next]_owner\n\
                  Free == owner \\in Server => owner # Nil\nThree == (IF owner = Nil THEN 3 ELSE N) = 3\n====\n";
    std::fs::write(&file, module).unwrap();
    let configured = |constants: &str, invariant: &str| {
        let text = format!("SPECIFICATION Spec\nINVARIANT {invariant}\nCONSTANTS {constants}\n");
        std::fs::write(folder.join("Lock.cfg"), text).unwrap();
        run(&[file.to_str().unwrap()])
    };
    let (code, text) = configured("Nil = Nil Server = {s1, s2} N = 3", "Free");
    assert_eq!(code, 0, "{text}");
    assert!(text.contains("with `Nil \\notin Server`"), "{text}");
    assert!(!text.contains("`N \\in"), "{text}");
    assert_eq!(configured("Nil = s1 Server = {s1, s2} N = 3", "Free").0, 1);
    // No domain depends on `N`, so it may keep its value.
    assert!(configured("Nil = Nil Server = {s1, s2} N = 3", "Three").1.contains("`N = 3`; confirmed"));
    // The module's own theorems are proved for the same family.
    let claimed = module.replace("====", "THEOREM Own == Spec => []Free\n====");
    std::fs::write(&file, claimed).unwrap();
    let (code, text) = configured("Nil = Nil Server = {s1, s2} N = 3", "Free");
    assert_eq!(code, 0, "{text}");
    assert!(text.contains("2 theorems for all sizes of `Server`, with `Nil \\notin Server`"), "{text}");
    std::fs::remove_file(folder.join("Lock.cfg")).unwrap();
    assert_eq!(run(&[file.to_str().unwrap()]).0, 1);
}

/// A module for model checking often just instantiates the protocol, and its configuration refers to
/// definitions of that instance.
#[test]
fn a_configuration_may_name_definitions_of_an_instance() {
    let folder = folder("instance");
    let protocol = "---- MODULE Counter ----\nEXTENDS Naturals\nVARIABLE x\nInit == x = 0\n\
                    Next == x' = x + 1\n\
                    Spec == Init /\\ [][Next]_x\nInv == x \\in Nat\n====\n";
    std::fs::write(folder.join("Counter.tla"), protocol).unwrap();
    let file = folder.join("Small.tla");
    std::fs::write(&file, "---- MODULE Small ----\nVARIABLE x\nINSTANCE Counter\n====\n").unwrap();
    std::fs::write(folder.join("Small.cfg"), "SPECIFICATION Spec\nINVARIANT Inv\n").unwrap();
    let (code, text) = run(&[file.to_str().unwrap()]);
    assert_eq!(code, 0, "{text}");
    assert!(text.contains("PROVED: 1 theorem"), "{text}");
}

/// `--invariant` replaces the properties of a configuration, but not its specification.
#[test]
fn a_mismatched_configuration_is_an_error_even_with_an_invariant_option() {
    let folder = folder("unfit");
    let file = folder.join("Counter.tla");
    let module = "---- MODULE Counter ----\nEXTENDS Naturals\nVARIABLE x\nInit == x = 0\nNext == x' = x + 1\n\
                  Inv == x \\in Nat\n====\n";
    std::fs::write(&file, module).unwrap();
    std::fs::write(folder.join("Counter.cfg"), "INIT Generated\nNEXT Next\nINVARIANT Inv\n").unwrap();
    let file = file.to_str().unwrap();
    let (code, text) = run(&["--invariant", "Inv", file]);
    assert_eq!(code, 2, "{text}");
    assert!(text.contains("`Generated`"), "{text}");
    assert_eq!(run(&["--invariant", "Generated", file]).0, 2);
}

/// Commands that handle all modules of a file find theorems in any of them; the other commands report the
/// modules that they ignore.
#[test]
fn no_module_is_silently_ignored() {
    let file = folder("left-out").join("First.tla");
    std::fs::write(&file, THREE.replace("= 3", "= 2")).unwrap();
    let file = file.to_str().unwrap();
    for args in [
        &["explain", "Wrong.1", file][..],
        &["vacuity", file, "--only", "Wrong*"],
        &["show", "--stage", "obligations", file, "--only", "Wrong*"],
    ] {
        let (_, text) = run(args);
        assert!(text.contains("module Second") || text.contains("Wrong.1: "), "{args:?}: {text}");
    }
    for args in [&["infer", file][..], &["mutate", file, "--list"]] {
        let output = command(args).output().unwrap();
        let stderr = String::from_utf8_lossy(&output.stderr);
        assert!(stderr.contains("`First`") && stderr.contains("`Second`"), "{args:?}: {stderr}");
    }
}
