//! `cargo xtask survivors`: checks that `docs/soundness/survivors.md` lists exactly the surviving mutants of
//! the specs: the small changes after which all theorems are still proved.

use std::collections::{BTreeMap, BTreeSet};
use std::path::Path;
use std::process::Command;

use crate::{Problem, build_program, print_message};

/// The page that lists the survivors.
const PAGE: &str = "docs/soundness/survivors.md";

/// Builds the release program, runs the mutants of each spec on the page, and compares the results with the
/// page.
pub(crate) fn survivors(root: &Path) -> Result<(), Problem> {
    let program = build_program()?;
    let page =
        std::fs::read_to_string(root.join(PAGE)).map_err(|error| format!("cannot read `{PAGE}`: {error}"))?;
    let mut problems = Vec::new();
    for section in parse_sections(&page) {
        print_message(&format!("paxprove mutate {}", section.file));
        let output = Command::new(&program)
            .args(["mutate", &section.file, "--format", "short", "--search", "1"])
            .current_dir(root)
            .output()
            .map_err(|error| format!("cannot run `{}`: {error}", program.display()))?;
        let report = String::from_utf8_lossy(&output.stdout);
        problems.extend(differences(&section, &report));
        if !output.status.success() {
            problems.push(format!("{}: {}", section.file, output.status));
        }
    }
    if problems.is_empty() { Ok(()) } else { Err(problems.join("\n")) }
}

/// The survivors that the page lists for one spec.
#[derive(Debug, PartialEq, Eq)]
struct SpecSection {
    file: String,
    survivors: BTreeSet<String>,
}

/// Collects the survivors of each spec from the sections whose headings name it.
fn parse_sections(page: &str) -> Vec<SpecSection> {
    let mut by_file: BTreeMap<String, BTreeSet<String>> = BTreeMap::new();
    for section in page.split("\n## ").skip(1) {
        for spec in section.lines().next().unwrap_or_default().split(", ") {
            let survivors = section.lines().filter_map(|line| line.strip_prefix("| `")?.split('`').next());
            by_file.entry(format!("specs/{spec}.pax")).or_default().extend(survivors.map(str::to_owned));
        }
    }
    by_file.into_iter().map(|(file, survivors)| SpecSection { file, survivors }).collect()
}

/// The differences between a section of the page and a report in the `short` format.
fn differences(section: &SpecSection, report: &str) -> Vec<Problem> {
    let prefix = format!("{}:", section.file);
    // `file:line:column: name (role): change`
    let name =
        |line: &str| Some(line.strip_prefix(&prefix)?.split_once(": ")?.1.split_once(" (")?.0.to_owned());
    let lines = report.lines().filter(|line| !line.contains(" killed, "));
    let found: BTreeSet<String> = lines.filter_map(name).collect();
    let unlisted =
        found.difference(&section.survivors).map(|name| format!("`{name}` survives but is not listed"));
    let gone = section.survivors.difference(&found).map(|name| format!("`{name}` does not survive"));
    unlisted.chain(gone).map(|problem| format!("{PAGE}: {}: {problem}", section.file)).collect()
}

#[cfg(test)]
mod tests {
    use super::*;

    const PAGE: &str =
        "# Survivors\n\n## a\n\n| mutant | change |\n| --- | --- |\n| `A.1.drop` | x | why |\n";

    #[test]
    fn a_section_may_name_several_specs() {
        let sections = parse_sections(&format!("{PAGE}\n## a, b\n\n| `B.drop` | x | why |\n"));
        let counts: Vec<_> = sections.iter().map(|it| (it.file.as_str(), it.survivors.len())).collect();
        assert_eq!(counts, [("specs/a.pax", 2), ("specs/b.pax", 1)]);
    }

    #[test]
    fn a_page_is_compared_with_a_report() {
        let sections = parse_sections(PAGE);
        let [section] = sections.as_slice() else { panic!("{sections:?}") };
        let report =
            "specs/a.pax:3:1: A.1.drop (action): without `x`\nspecs/a.pax: 1 of 2 mutants killed, 50.0 %\n";
        assert_eq!(differences(section, report), [""; 0]);
        let other =
            "specs/a.pax:3:1: A.2.drop (action): without `x`\nspecs/a.pax: 1 of 3 mutants killed, 33.3 %\n";
        assert_eq!(differences(section, other).len(), 2);
    }
}
