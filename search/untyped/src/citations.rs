//! Makes the hints of steps fit to be kept.

use std::collections::BTreeSet;

use kernel::certificate::Step;
use kernel::check::Checker;

/// Replaces the name of each added assumption by its text, which does not depend on the others. Returns the cited ones.
pub fn cite_by_text(steps: &mut [Step], checker: &Checker<'_>) -> Vec<String> {
    let added: Vec<(&str, &str)> = checker.assumed().filter_map(|(name, text)| Some((name, text?))).collect();
    let mut cited = BTreeSet::new();
    for hint in steps.iter_mut().flat_map(|step| step.hints.values_mut()) {
        for name in &mut hint.using {
            if let Some(position) = added.iter().position(|(known, _)| known == name) {
                added[position].1.clone_into(name);
                cited.insert(position);
            }
        }
        hint.using.sort();
        hint.using.dedup();
    }
    cited.into_iter().map(|position| added[position].1.to_owned()).collect()
}
