//! `cargo xtask mutants`: mutation testing of `vcgen` with cargo-mutants.
//!
//! A mutant that no test detects may be one that proves false theorems. `.cargo/mutants.toml` lists the
//! mutated files and the tests to run; `docs/mutation-testing.md` explains how to handle the results.

use std::process::{Command, Stdio};

use crate::{Problem, cargo, target};

/// Runs all mutants, or only `shard`, such as `0/50`. The results are written to the target folder.
pub(crate) fn mutants(shard: Option<&str>) -> Result<(), Problem> {
    if !is_installed() {
        return Err("cargo-mutants is missing: `cargo install cargo-mutants --locked`".to_owned());
    }
    if let Some(shard) = shard.filter(|shard| !is_shard(shard)) {
        return Err(format!("`{shard}` is not a shard: `0/50` is the first of 50, `49/50` the last"));
    }
    let output = target()?.join("mutation");
    std::fs::create_dir_all(&output)
        .map_err(|error| format!("cannot create `{}`: {error}", output.display()))?;
    let output = output.display().to_string();
    let mut args = vec!["mutants", "--package", "vcgen", "--no-shuffle", "--output", &output];
    if let Some(shard) = shard {
        args.extend(["--sharding", "round-robin", "--shard", shard]);
    }
    cargo(&args, &[("INSTA_UPDATE", "no")])
}

/// Whether cargo-mutants is installed.
fn is_installed() -> bool {
    let program = std::env::var("CARGO").unwrap_or_else(|_| "cargo".to_owned());
    let mut version = Command::new(program);
    version.args(["mutants", "--version"]).stdout(Stdio::null()).stderr(Stdio::null());
    version.status().is_ok_and(|status| status.success())
}

/// Whether the text is `k/n` with `k < n`.
fn is_shard(text: &str) -> bool {
    let numbers = text.split_once('/').map(|(part, of)| (part.parse::<u32>(), of.parse::<u32>()));
    matches!(numbers, Some((Ok(part), Ok(of))) if part < of)
}

#[cfg(test)]
mod tests {
    use super::is_shard;

    #[test]
    fn parts_are_counted_from_zero() {
        assert!(is_shard("0/1") && is_shard("49/50"));
        for text in ["", "1", "50/50", "1/0", "-1/3", "a/b", "1/2/3"] {
            assert!(!is_shard(text), "{text}");
        }
    }
}
