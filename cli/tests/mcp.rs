//! Tests `paxprove mcp` with the client of the protocol's Python SDK.

use std::process::Command;

use crate::program::{project, python_with, root};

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
