//! Tests `paxprove mcp` on large messages, and with the client of the protocol's Python SDK.

use std::io::{BufRead as _, BufReader, Write as _};
use std::process::{Command, Stdio};

use serde_json::json;

use crate::program::{command, project, python_with, root};

/// A model whose search does not end.
const ENDLESS: &str = "---- MODULE Endless ----
EXTENDS Naturals
VARIABLE n
Init == n = 0
Next == n' = n + 1 /\\ \\A i \\in 1..100000 : i + n > 0
====
";

#[test]
fn the_official_client_works_through_the_loop() {
    let files = [
        ("Tickets.tla", include_str!("../../examples/Tickets.tla")),
        ("Tickets.cfg", include_str!("../../examples/Tickets.cfg")),
        ("Tickets.conjuncts", include_str!("../../examples/Tickets.conjuncts")),
        ("Endless.tla", ENDLESS),
        ("Endless.cfg", "INIT Init NEXT Next"),
    ];
    let mut client = Command::new(python_with("sdk", &["mcp==2.4.1"]));
    client.arg(root().join("cli/tests/data/mcp_client.py")).arg(env!("CARGO_BIN_EXE_paxprove"));

    let output = client.current_dir(project("loop", &files)).output().expect("Python runs");
    assert!(output.status.success(), "{}", String::from_utf8_lossy(&output.stderr));
}

#[test]
fn requests_and_results_are_bounded_and_name_false_steps() {
    let wide = r"---- MODULE Wide ----
EXTENDS Naturals
VARIABLE disk
Init == disk = [b \in 1..2000 |-> 0]
Next == disk' = [b \in 1..2000 |-> disk[b] + b]
Few == disk[1] < 40
====";
    let step =
        "---- MODULE Step ----\nEXTENDS Naturals\nTHEOREM 1 > 0\n<1>1. 0 > 1 OBVIOUS\n<1> QED BY <1>1\n====";
    let folder = project(
        "bounded",
        &[("Step.tla", step), ("Wide.tla", wide), ("Wide.cfg", "INIT Init NEXT Next INVARIANT Few")],
    );
    let mut server =
        command(&["mcp"]).current_dir(folder).stdin(Stdio::piped()).stdout(Stdio::piped()).spawn().unwrap();
    let mut answers = BufReader::new(server.stdout.take().unwrap()).lines();
    let mut ask = |method: &str, params: serde_json::Value| {
        let request = json!({ "jsonrpc": "2.0", "id": 1, "method": method, "params": params }).to_string();
        writeln!(server.stdin.as_mut().unwrap(), "{request}").unwrap();
        answers.next().unwrap().unwrap()
    };

    let refusal = ask("ping", json!({ "padding": "x".repeat(1 << 20) }));
    let result = ask("tools/call", json!({ "name": "model-check", "arguments": { "file": "Wide.tla" } }));
    let proof = ask("tools/call", json!({ "name": "prove", "arguments": { "file": "Step.tla" } }));
    server.wait().unwrap();

    assert!(proof.contains("false-step") && proof.contains("Step.tla:4"), "{proof}");
    assert!(refusal.contains("at most 256 KB"), "{refusal}");
    assert!(result.len() < 32_000 && result.contains("left out") && result.contains("VIOLATED"), "{result}");
}
