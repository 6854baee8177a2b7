//! Runs the tests by tier. `cargo test` runs the first tier. Every other test is ignored, with a reason that
//! begins with the task that runs it, such as `ci: needs cvc5`.

use std::collections::BTreeSet;

use crate::{Problem, cargo, cargo_output};

/// The tasks that run ignored tests.
const TIERS: [&str; 3] = ["ci", "long", "large"];

/// Runs the test programs with the options that follow. The documentation has no ignored examples.
const TEST_PROGRAMS: [&str; 5] = ["test", "--release", "--tests", "--no-fail-fast", "--"];

/// Runs the tests of the first tier whose names contain one of the filters. A filter may also be an option of the
/// test harness.
pub(crate) fn test(filters: &[&str], environment: &[(&str, &str)]) -> Result<(), Problem> {
    cargo(&[&TEST_PROGRAMS, filters].concat(), environment)
}

/// Runs the ignored tests of a tier whose names contain `filter`.
pub(crate) fn test_tier(tier: &str, filter: &str, environment: &[(&str, &str)]) -> Result<(), Problem> {
    let ask = |options: &[&str]| {
        cargo_output(
            &[&["--quiet"], &TEST_PROGRAMS[..], &["--format=pretty", "--color=never"], options].concat(),
            &[],
        )
    };
    let list = ask(&["--list", "--ignored", filter])?;
    let ignored: Vec<&str> = list.lines().filter_map(|line| line.strip_suffix(": test")).collect();
    if ignored.is_empty() {
        return Err(format!("no ignored test has `{filter}` in its name"));
    }

    // A list has no reasons, but a run prints them, and this one selects only tests that it ignores.
    let report = ask(&[&["--exact"], ignored.as_slice()].concat())?;
    let names = names_in_tier(tier, &ignored, &report)?;
    test(&[&["--ignored", "--exact"], names.as_slice()].concat(), environment)
}

/// Picks the tests of a tier from a report. Fails if one of the ignored tests is in no tier, and so would never run.
fn names_in_tier<'r>(tier: &str, ignored: &[&str], report: &'r str) -> Result<Vec<&'r str>, Problem> {
    let mut names = Vec::new();
    let mut unassigned: BTreeSet<&str> = ignored.iter().copied().collect();
    for (name, own_tier) in report.lines().filter_map(name_and_tier) {
        if TIERS.contains(&own_tier) {
            unassigned.remove(name);
        }
        if own_tier == tier {
            names.push(name);
        }
    }

    if let Some(name) = unassigned.first() {
        return Err(format!("the reason for ignoring `{name}` must begin with one of {TIERS:?} and a colon"));
    }
    if names.is_empty() {
        return Err(format!("there is no test in the tier `{tier}`"));
    }
    Ok(names)
}

/// Reads a line such as `test NAME ... ignored, TIER: REASON`. The harness of the examples has parentheses instead of
/// the comma.
fn name_and_tier(line: &str) -> Option<(&str, &str)> {
    let (name, reason) = line.strip_prefix("test ")?.split_once(" ... ignored")?;
    let (tier, _) = reason.trim_start_matches([',', ' ', '(']).split_once(": ")?;
    Some((name.trim_end(), tier))
}

#[cfg(test)]
mod tests {
    use super::*;

    const REPORT: &str = "running 4 tests
test a::browser ... ignored, ci: needs Chromium
test b::deep    ... ignored (long: takes a minute)
test b::typo ... ignored, lnog: takes a minute
test b::bare ... ignored
";

    #[test]
    fn a_test_belongs_to_the_tier_of_its_reason() {
        let ignored = ["a::browser", "b::deep"];
        assert_eq!(names_in_tier("ci", &ignored, REPORT), Ok(vec!["a::browser"]));
        assert_eq!(names_in_tier("long", &ignored, REPORT), Ok(vec!["b::deep"]));
        assert!(names_in_tier("large", &ignored, REPORT).unwrap_err().contains("no test"));
    }

    #[test]
    fn a_test_in_no_tier_is_an_error() {
        for name in ["b::typo", "b::bare", "b::missing"] {
            assert!(names_in_tier("ci", &["a::browser", name], REPORT).unwrap_err().contains(name));
        }
    }
}
