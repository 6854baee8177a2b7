//! Tests of `--kernel`, `--certificate` and `confirm`, which run the independent proof checker: exit codes,
//! reports, and certificates that do not match the source.
#![allow(clippy::unwrap_used, reason = "test helpers fail by panicking")]

use std::fs;
use std::path::Path;

use serde_json::json;

use crate::false_proofs::{CHECK_INV, write_model};
use crate::gate::HALF_CONFIRMED;
use crate::program::{folder, module, paxprove, run};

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
fn assert_outcome(args: &[&str], code: i32, excerpt: &str) {
    let output = paxprove(args);
    let (actual_code, text) =
        (output.status.code().unwrap(), String::from_utf8([output.stdout, output.stderr].concat()).unwrap());
    assert!(
        actual_code == code && text.contains(excerpt),
        "expected {code} and `{excerpt}`, found {actual_code}: {text}"
    );
}

#[test]
fn a_saved_certificate_is_checked_against_the_source() {
    let folder = folder("certificate");
    let file = &write_module(&folder, COUNTER);
    let saved = &folder.join("proof.json").display().to_string();
    assert_outcome(&[file, "--certificate", saved], 0, "1 assumption added; confirmed by the kernel");
    let confirm = ["confirm", file, "--certificate", saved];
    assert_outcome(&confirm, 3, "the certificate assumes `N \\in Int`");
    let stated = COUNTER.replace("VARIABLE", "ASSUME N \\in Int\nVARIABLE");
    write_module(&folder, &stated);
    assert_outcome(&confirm, 0, "kernel: confirmed 1 of 1 theorem\nCONFIRMED");
    assert_outcome(&[&confirm[..], &["--format", "json"]].concat(), 0, "\"confirmed\": true");
    assert_outcome(&[&confirm[..], &["--strict"]].concat(), 2, "`--strict` forbids");

    let text = fs::read_to_string(saved).unwrap();
    fs::write(saved, format!("\u{feff}{}", text.replace('\n', "\r\n"))).unwrap();
    assert_outcome(&confirm, 0, "CONFIRMED");
    write_module(&folder, &stated.replace("x =< N", "x < N"));
    assert_outcome(&confirm, 3, "confirmed 0 of 1 theorem; not confirmed: Bounded");
    fs::write(saved, &text[..text.len() / 2]).unwrap();
    assert_outcome(&confirm, 2, "is not a certificate");
}

#[test]
fn a_liveness_theorem_is_confirmed() {
    let body = "VARIABLE x\nSpec == x = 0 /\\ [][x' = 1]_x /\\ WF_x(x' = 1)\n\
                THEOREM Live == Spec => <>(x = 1)\nTHEOREM Both == Spec => [](x < 2) /\\ <>(x = 1)";
    let file = &write_module(&folder("liveness"), body);
    assert_outcome(&[file], 0, "PROVED: 2 theorems");
    assert_outcome(&[file, "--kernel"], 0, "kernel: confirmed 2 of 2 theorems");
}

#[test]
fn a_theorem_without_a_rule_in_the_kernel_is_proved_but_not_confirmed() {
    let file = &module("unconfirmed", HALF_CONFIRMED);
    assert_outcome(
        &[file, "--kernel"],
        3,
        "kernel: confirmed 1 of 2 theorems; not confirmed: Hard\nNOT CONFIRMED",
    );
    assert_outcome(&[file, "--kernel", "--format", "short"], 3, "error[not-confirmed]");
    let (_, json) = run(&[file, "--kernel", "--format", "json"]);
    assert!(json.contains("\"kernel\"") && !json.contains("\"verified\": true"), "{json}");
}

#[test]
fn a_certificate_must_cover_the_configured_model() {
    let saved = &folder("covering-proof").join("proof.json").display().to_string();
    // Without the axiom, the certificate assumes the configured value.
    for (axiom, error) in [
        ("", "it assumes `Room = 4`, which is false there"),
        (r"AXIOM Small == Room \in 0..4", "`Small` is false of the configured model"),
    ] {
        let body = format!(
            "EXTENDS Integers\nCONSTANT Room\n{axiom}\nVARIABLE n\nInit == n = 0\n\
             Next == n < Room /\\ n' = n + 1\nInv == n \\in 0..4"
        );
        let with_room =
            |room: u32| write_model("covering", &body, &format!("{CHECK_INV}CONSTANT Room = {room}"));
        assert_outcome(&[&with_room(4), "--certificate", saved], 0, "confirmed by the kernel");
        assert_outcome(&["confirm", &with_room(4), "--certificate", saved], 0, "\nCONFIRMED");
        assert_outcome(&["confirm", &with_room(9), "--certificate", saved], 2, error);
    }
}

#[test]
fn a_certificate_cannot_pass_off_the_theorem_as_a_type_premise() {
    let folder = folder("premise");
    let file = &write_module(&folder, "VARIABLE x\nTHEOREM Small == x < 3");
    let step = json!({"subject": "Small", "rule": "deduction", "formulas": ["x < 3"]});
    let certificate = json!({"paxprove_certificate": 1, "modules": [{"module": "Example", "steps": [step]}]});
    let saved = &folder.join("proof.json").display().to_string();
    fs::write(saved, certificate.to_string()).unwrap();
    assert_outcome(&["confirm", file, "--certificate", saved], 3, "`(x < 3)` is not a type premise");
}
