//! Extracts the state machines, with the `paxprove` that the variable `PAXPROVE` names or that is on the path.
//!
//! It proves their locality and assumes the specifications' own theorems, which `cargo xtask ci` and
//! `cargo xtask large` prove.

use std::fmt::Write as _;
use std::path::Path;
use std::process::Command;
use std::{env, fs};

/// The specifications, of which only the first two are needed without the feature `full`.
const SPECS: [&str; 6] = [
    "../../specs/large/multipaxos_replicas.pax",
    "models/Constructs.tla",
    "../../specs/disel/disel_client.pax",
    "../../specs/chain/large/chain_nodes.pax",
    "../../specs/adore/large/raft_nodes.pax",
    "../../specs/adob/large/genjolteon_nodes.pax",
];

/// A line of the code for Multi-Paxos, and a wrong one: after a late proposal, a replica would no longer
/// report its votes in higher slots.
const PLANTED_BUG: [&str; 2] =
    ["SetTop(if self.state.top < m.slot()? { m.slot()? } else { self.state.top })", "SetTop(m.slot()?)"];

fn main() -> Result<(), Box<dyn std::error::Error>> {
    let program = env::var("PAXPROVE").unwrap_or_else(|_| "paxprove".to_owned());
    println!("cargo::rerun-if-env-changed=PAXPROVE");
    println!("cargo::rerun-if-changed=../../tools/extract");
    println!("cargo::rerun-if-changed=../../specs/adob/large/genjolteon_votes.pax");
    println!("cargo::rustc-env=PAXPROVE={program}");
    let out = env::var("OUT_DIR")?;
    let out = Path::new(&out);
    let n_specs = if env::var_os("CARGO_FEATURE_FULL").is_some() { SPECS.len() } else { 2 };
    let mut names = vec!["planted".to_owned()];
    for spec in &SPECS[..n_specs] {
        let name = spec.rsplit(['/', '.']).nth(1).unwrap_or(spec).to_lowercase();
        println!("cargo::rerun-if-changed={spec}");
        let mut command = Command::new(&program);
        command.args(["extract", spec, "--assume-theorems", "--runtime", "../runtime"]);
        let output = command.arg("--out").arg(out.join(&name)).output();
        let output = output.map_err(|error| format!("cannot run `{program}`: {error}"))?;
        let text = String::from_utf8_lossy(&[output.stdout, output.stderr].concat()).into_owned();
        assert!(output.status.success(), "cannot extract `{spec}`:\n{text}");
        names.push(name);
    }
    let (correct, planted) = (out.join(&names[1]).join("src"), out.join("planted/src"));
    let code = fs::read_to_string(correct.join("lib.rs"))?;
    assert_eq!(code.matches(PLANTED_BUG[0]).count(), 1, "the place for the planted bug has changed");
    fs::create_dir_all(&planted)?;
    fs::write(planted.join("lib.rs"), code.replace(PLANTED_BUG[0], PLANTED_BUG[1]))?;
    fs::copy(correct.join("support.rs"), planted.join("support.rs"))?;
    let mut modules = String::new();
    for name in names {
        let path = out.join(&name).join("src/lib.rs").display().to_string();
        writeln!(modules, "#[path = \"{}\"]\npub mod {name};", path.escape_default())?;
    }
    Ok(fs::write(out.join("generated.rs"), modules)?)
}
