//! TLC's values of the probes: from a run of TLC, from the cache of earlier runs, or from the recorded file.

use std::collections::BTreeMap;
use std::fs;
use std::path::Path;
use std::process::Command;

use super::family::{Family, N_PROBES, parse_printed, write_files};
use crate::{Problem, root};

/// The recorded answers. Each line has a seed, the hash of its family and an [`Answer`].
const RECORDED: &str = "dev/xtask/src/resolver/recorded.txt";
const REJECTED: &str = "rejected";

/// The value of each probe, or `None` if SANY or TLC rejects the family.
pub(super) type Answer = Option<Vec<String>>;

/// Returns the cached answer, or runs TLC. The files and the output for a rejected family stay in the cache.
pub(super) fn ask_tlc(class_path: &str, family: &Family, cache: &Path) -> Result<Answer, Problem> {
    let hash = family.hash();
    let entry = format!("{hash}.txt");
    if let Ok(text) = fs::read_to_string(cache.join(&entry)) {
        return parse_answer(&text);
    }

    let folder = cache.join(&hash);
    write_files(&folder, &family.tlc_files())?;
    let output = run_tlc(class_path, &folder)?;
    let values: BTreeMap<usize, String> = output.lines().filter_map(parse_printed).collect();
    let is_complete = values.len() == N_PROBES && output.contains("No error has been found");
    let answer = is_complete.then(|| values.into_values().collect());

    if is_complete {
        fs::remove_dir_all(&folder).ok();
    } else {
        write_files(&folder, &[("output.txt".to_owned(), output)])?;
    }
    write_files(cache, &[(entry, render_answer(&answer))])?;
    Ok(answer)
}

fn run_tlc(class_path: &str, folder: &Path) -> Result<String, Problem> {
    let mut command = Command::new("java");
    command.args(["-XX:+UseSerialGC", "-XX:TieredStopAtLevel=1", "-Xshare:auto", "-cp", class_path]);
    command.args(["tlc2.TLC", "-workers", "1", "-metadir"]).arg(folder.join("states"));
    let output = command.arg(folder.join("Model.tla")).output();
    let output = output.map_err(|error| format!("cannot run java: {error}"))?;

    // A broken installation must not be cached as a rejection.
    let stdout = String::from_utf8_lossy(&output.stdout).into_owned();
    if !stdout.contains("Parsing file") || stdout.contains("Cannot find source file") {
        let stderr = String::from_utf8_lossy(&output.stderr);
        return Err(format!("the class path must have TLC and the community modules:\n{stdout}{stderr}"));
    }
    Ok(stdout)
}

/// The recorded answer for a family.
pub(super) fn read_recorded(seed: u64, family: &Family) -> Result<Answer, Problem> {
    let text = fs::read_to_string(root().join(RECORDED)).map_err(|error| format!("{RECORDED}: {error}"))?;
    let key = format!("{seed} {} ", family.hash());
    match text.lines().find_map(|line| line.strip_prefix(&key)) {
        Some(answer) => parse_answer(answer),
        None => Err(format!(
            "`{RECORDED}` has no answer for the modules that seed {seed} now generates: \
             run `cargo xtask resolver record TLA2TOOLS`"
        )),
    }
}

/// Replaces the recorded answers by TLC's answers for these seeds.
pub(super) fn write_recorded(class_path: &str, seeds: &[u64], cache: &Path) -> Result<(), Problem> {
    let mut lines = vec!["# Written by `cargo xtask resolver record`: seed, hash, TLC's values.".to_owned()];
    for &seed in seeds {
        let family = Family::generate(seed);
        let answer = ask_tlc(class_path, &family, cache)?;
        lines.push(format!("{seed} {} {}", family.hash(), render_answer(&answer)));
    }
    fs::write(root().join(RECORDED), lines.join("\n") + "\n").map_err(|error| format!("{RECORDED}: {error}"))
}

fn render_answer(answer: &Answer) -> String {
    answer.as_ref().map_or(REJECTED.to_owned(), |values| values.join(" "))
}

fn parse_answer(text: &str) -> Result<Answer, Problem> {
    if text == REJECTED {
        return Ok(None);
    }

    let values: Vec<String> = text.split(' ').map(str::to_owned).collect();
    if values.len() == N_PROBES {
        Ok(Some(values))
    } else {
        Err(format!("malformed answer of TLC: `{text}`"))
    }
}
