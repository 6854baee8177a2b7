//! Tests of `--kernel`, `--certificate` and `confirm`: exit codes, reports, and certificates that do not
//! match the source.
#![allow(clippy::unwrap_used, reason = "test helpers fail by panicking")]

use std::fs;
use std::path::Path;

#[path = "support/program.rs"]
mod program;

use program::{folder, paxprove, run};

const COUNTER: &str = r"CONSTANT N
VARIABLE x
Spec == x = 0 /\ [][x < N /\ x' = x + 1]_x
THEOREM Bounded == Spec => [](x \in Nat /\ (x = 0 \/ x =< N))";

/// Writes the module `Example`, and returns its path.
fn write_module(folder: &Path, body: &str) -> String {
    let file = folder.join("Example.tla");
    fs::write(&file, format!("---- MODULE Example ----\nEXTENDS Integers\n{body}\n====\n")).unwrap();
    file.display().to_string()
}

#[track_caller]
fn expect(args: &[&str], code: i32, excerpt: &str) {
    let output = paxprove(args);
    let (found, text) =
        (output.status.code().unwrap(), String::from_utf8([output.stdout, output.stderr].concat()).unwrap());
    assert!(
        found == code && text.contains(excerpt),
        "expected {code} and `{excerpt}`, found {found}: {text}"
    );
}

#[test]
fn a_saved_certificate_is_checked_against_the_source() {
    let folder = folder("certificate");
    let file = &write_module(&folder, COUNTER);
    let saved = &folder.join("proof.json").display().to_string();
    expect(&[file, "--certificate", saved], 0, "PROVED: 1 theorem, confirmed by the kernel");
    let confirm = ["confirm", file, "--certificate", saved];
    expect(&confirm, 0, "kernel: assuming `ASSUME N \\in Int`\nkernel: confirmed 1 of 1 theorem\nCONFIRMED");
    expect(&[&confirm[..], &["--format", "json"]].concat(), 0, "\"confirmed\": true");
    expect(&[&confirm[..], &["--strict"]].concat(), 2, "`--strict` forbids");

    let text = fs::read_to_string(saved).unwrap();
    fs::write(saved, format!("\u{feff}{}", text.replace('\n', "\r\n"))).unwrap();
    expect(&confirm, 0, "CONFIRMED");
    write_module(&folder, &COUNTER.replace("x =< N", "x < N"));
    expect(&confirm, 3, "confirmed 0 of 1 theorem; not confirmed: Bounded");
    fs::write(saved, &text[..text.len() / 2]).unwrap();
    expect(&confirm, 2, "is not a certificate");
}

#[test]
fn a_theorem_without_a_rule_in_the_kernel_is_proved_but_not_confirmed() {
    let folder = folder("unconfirmed");
    let file = &write_module(&folder, "VARIABLE x\nLEMMA Plain == 1 < 2\nLEMMA Enabled == ENABLED (x' = 1)");
    expect(&[file], 0, "PROVED: 2 theorems");
    expect(
        &[file, "--kernel"],
        3,
        "kernel: confirmed 1 of 2 theorems; not confirmed: Enabled\nNOT CONFIRMED",
    );
    expect(&[file, "--kernel", "--format", "short"], 3, "warning[not-confirmed]");
    let (_, json) = run(&[file, "--kernel", "--format", "json"]);
    assert!(json.contains("\"kernel\"") && !json.contains("\"verified\": true"), "{json}");
}
