//! `cargo xtask systems`: updates the figures in `docs/systems.md`, row by row.
//!
//! A row belongs to the spec whose path is in one of its cells; its last cells are measured with the release
//! build.

use std::path::Path;

use serde_json::Value;

use crate::{LARGE, Problem, release, report, say};

/// The page.
const PAGE: &str = "docs/systems.md";
/// The number of measured cells at the end of a row.
const N_FIGURES: usize = 6;

/// Builds the release program, and writes the measurements for each spec into the page.
pub(crate) fn systems(root: &Path) -> Result<(), Problem> {
    let (program, _) = release(root)?;
    let page = root.join(PAGE);
    let text = std::fs::read_to_string(&page).map_err(|error| format!("`{PAGE}`: {error}"))?;
    let mut lines: Vec<String> = text.lines().map(str::to_owned).collect();
    for position in 0..lines.len() {
        if let Some(spec) = spec_of(&lines[position]) {
            let figures = figures(&program, root, &spec)?;
            say(&format!("{spec}: {}", figures.join(", ")));
            lines[position] = with_figures(&lines[position], &figures);
            // Save after each spec, so that earlier measurements survive a later failure.
            let text = lines.join("\n") + "\n";
            std::fs::write(&page, text).map_err(|error| format!("`{PAGE}`: {error}"))?;
        }
    }
    Ok(())
}

/// The spec that a line of the page is about.
fn spec_of(line: &str) -> Option<String> {
    let mut cells = line.strip_prefix("| ")?.split(" | ");
    let spec = cells.find_map(|cell| cell.strip_prefix('`')?.strip_suffix('`'))?;
    Some(format!("specs/{spec}.pax"))
}

/// Replaces the figures at the end of a row.
fn with_figures(line: &str, figures: &[String; N_FIGURES]) -> String {
    let cells: Vec<&str> = line.trim_matches(['|', ' ']).split(" | ").collect();
    let kept = cells.len().saturating_sub(N_FIGURES);
    let cells = cells[..kept].iter().copied().chain(figures.iter().map(String::as_str));
    format!("| {} |", cells.collect::<Vec<_>>().join(" | "))
}

/// Measures a spec: lines, conjuncts, obligations, lines of proof, seconds, and stability under other seeds.
fn figures(program: &Path, root: &Path, spec: &str) -> Result<[String; N_FIGURES], Problem> {
    let proof = report(program, root, &[spec, "--format", "json", "--cache", "off"])?;
    let module = &proof["modules"][0];
    if proof["verified"] != Value::Bool(true) {
        return Err(format!("{spec} is not proved"));
    }
    let obligations = module["obligations"].as_array().map_or(&[][..], Vec::as_slice);
    let is_initial = |obligation: &&Value| obligation["kind"] == "initiation";
    let hints = module["theorems"].as_array().into_iter().flatten().filter_map(|it| it["hints"].as_u64());
    let seconds = module["wall_ms"]["total"].as_f64().unwrap_or(f64::NAN) / 1000.0;
    let text = std::fs::read_to_string(root.join(spec)).map_err(|error| format!("`{spec}`: {error}"))?;
    let is_stable = if spec.contains(&format!("/{LARGE}/")) {
        "-".to_owned()
    } else {
        stable(&report(program, root, &["stability", spec, "--format", "json"])?)
    };
    Ok([
        text.lines().count().to_string(),
        obligations.iter().filter(is_initial).count().to_string(),
        obligations.len().to_string(),
        hints.sum::<u64>().to_string(),
        format!("{seconds:.1}"),
        is_stable,
    ])
}

/// `yes` if every verification condition was proved in every trial; otherwise the number that were not.
fn stable(report: &Value) -> String {
    let conditions = report["modules"][0]["conditions"].as_array().map_or(&[][..], Vec::as_slice);
    let is_unstable = |condition: &&Value| condition["trials"] != condition["proved"];
    match conditions.iter().filter(is_unstable).count() {
        0 => "yes".to_owned(),
        n => format!("all but {n} of {}", conditions.len()),
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn figures_stand_at_the_end_of_a_row() {
        let row = "| KVLock | 4.9 | `objects/kv_lock` | 1 | 2 | 3 | 4 | 5 | yes |";
        assert_eq!(spec_of(row).as_deref(), Some("specs/objects/kv_lock.pax"));
        assert_eq!(spec_of("| system | source | spec |"), None);
        let figures = ["9", "8", "7", "0", "0.1", "yes"].map(str::to_owned);
        let expected = "| KVLock | 4.9 | `objects/kv_lock` | 9 | 8 | 7 | 0 | 0.1 | yes |";
        assert_eq!(with_figures(row, &figures), expected);
    }

    #[test]
    fn each_spec_has_a_row() {
        let page = std::fs::read_to_string(crate::root().join(PAGE)).unwrap();
        let rows: Vec<String> = page.lines().filter_map(spec_of).collect();
        let specs = crate::proved_specs(Path::new("specs")).unwrap();
        let missing: Vec<_> =
            specs.iter().filter(|it| !rows.iter().any(|row| Path::new(row) == *it)).collect();
        assert!(missing.is_empty(), "{PAGE} says nothing of {missing:?}");
        assert!(rows.iter().all(|row| specs.iter().any(|it| Path::new(row) == it)), "{rows:?}");
    }
}
