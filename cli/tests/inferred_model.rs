//! A TLC model whose proof needs an inferred invariant, and its twin with a bug.

use std::fs;

use crate::program::{command, folder};

/// The time limit is so long that only the deterministic budgets end a search.
const LONG_SEARCH: [&str; 2] = ["--search", "600"];

/// A model with the definitions `Init`, `Next` and `Inv`.
pub(crate) struct Model<'a> {
    pub(crate) name: &'a str,
    pub(crate) body: &'a str,
    pub(crate) constants: &'a str,
    /// A part of the body, and a replacement for it that violates the invariant.
    pub(crate) bug: (&'a str, &'a str),
}

impl Model<'_> {
    /// Returns the exit code, the report and the log.
    pub(crate) fn prove(&self, body: &str) -> (i32, String, String) {
        self.prove_with(body, &LONG_SEARCH)
    }

    pub(crate) fn prove_with(&self, body: &str, options: &[&str]) -> (i32, String, String) {
        let file = folder(&format!("inferred-{}", self.name)).join("M.tla");
        let module = format!("---- MODULE M ----\nEXTENDS Integers, Sequences, FiniteSets\n{body}\n====\n");
        let config = format!(
            "INIT Init\nNEXT Next\nINVARIANT Inv\nCHECK_DEADLOCK FALSE\nCONSTANTS {}\n",
            self.constants
        );
        fs::write(&file, module).expect("a module");
        fs::write(file.with_extension("cfg"), config).expect("a configuration");
        let output = command(&[&file.display().to_string(), "-vv"]).args(options).output().expect("a run");
        let text = |bytes| String::from_utf8(bytes).expect("UTF-8");
        (output.status.code().expect("an exit code"), text(output.stdout), text(output.stderr))
    }

    /// Asserts that the model is proved, with `expected` in the report, and that its twin is violated.
    pub(crate) fn assert_proved_with(&self, expected: &str) {
        self.assert_proved_by(&[], expected);
    }

    /// The same, with further options for the proof.
    pub(crate) fn assert_proved_by(&self, options: &[&str], expected: &str) {
        let (code, report, _) = self.prove_with(self.body, &[&LONG_SEARCH, options].concat());
        assert!(
            code == 0 && report.contains("an inferred invariant") && report.contains(expected),
            "{report}"
        );
        let (code, report, _) = self.prove(&self.body.replace(self.bug.0, self.bug.1));
        assert!(code == 1 && report.contains("error[violated]"), "{report}");
    }
}
