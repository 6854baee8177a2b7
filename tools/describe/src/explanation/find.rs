//! Looks up an obligation by its id, a prefix or suffix of the id, or a glob.

use glob::Pattern;
use lang::ids::Id;
use vcgen::obligation::{ObligationIdx, ProofTree};

/// Maximum number of ids listed for an ambiguous query.
const MAX_LISTED: usize = 20;

/// Why a query does not identify one obligation.
#[derive(Clone, Debug, PartialEq, Eq)]
pub enum LookupError {
    /// The query is ambiguous: the first matching ids, and the number of matches.
    Ambiguous(Vec<String>, usize),
    /// Nothing matches; these ids share the longest prefix with the query.
    NoMatch(Vec<String>),
}

/// Finds the obligation that a query names. The first of these interpretations that matches anything wins:
/// the exact id, leading path segments, trailing path segments, a glob, any prefix.
pub fn find_obligation(tree: &ProofTree, query: &str) -> Result<ObligationIdx, LookupError> {
    let ids: Vec<&str> = tree.obligations.iter().map(|obligation| obligation.id.as_str()).collect();
    find_id(&ids, query).map(ObligationIdx::from_index)
}

/// The position of the id that a query names, by the same rules.
pub fn find_id(ids: &[&str], query: &str) -> Result<usize, LookupError> {
    match matching(ids, query).as_slice() {
        [only] => Ok(*only),
        [] => Err(LookupError::NoMatch(closest_ids(ids, query))),
        several => {
            let listed = several.iter().take(MAX_LISTED).map(|position| ids[*position].to_owned());
            Err(LookupError::Ambiguous(listed.collect(), several.len()))
        }
    }
}

/// The indices of the ids that match a query.
fn matching(ids: &[&str], query: &str) -> Vec<usize> {
    let pattern = Pattern::new(query).ok();
    let matchers: [&dyn Fn(&str) -> bool; 5] = [
        &|id| id == query,
        &|id| id.strip_prefix(query).is_some_and(|rest| rest.starts_with('.')),
        &|id| id.strip_suffix(query).is_some_and(|rest| rest.ends_with('.')),
        &|id| pattern.as_ref().is_some_and(|pattern| pattern.matches(id)),
        &|id| !query.is_empty() && id.starts_with(query),
    ];
    let all = |reads: &dyn Fn(&str) -> bool| {
        ids.iter().enumerate().filter(|(_, id)| reads(id)).map(|(position, _)| position).collect::<Vec<_>>()
    };
    matchers.into_iter().map(all).find(|found| !found.is_empty()).unwrap_or_default()
}

/// The ids that share the longest prefix with a query, ignoring case.
fn closest_ids(ids: &[&str], query: &str) -> Vec<String> {
    let common = |id: &str| {
        id.chars().zip(query.chars()).take_while(|(actual, other)| actual.eq_ignore_ascii_case(other)).count()
    };
    let most = ids.iter().map(|id| common(id)).max().unwrap_or(0);
    let nearest = ids.iter().filter(|id| most > 0 && common(id) == most);
    nearest.take(MAX_LISTED / 4).map(|id| (*id).to_owned()).collect()
}

#[cfg(test)]
mod tests {
    use super::*;

    const IDS: [&str; 5] =
        ["Inv.init.1", "Inv.step.A.1", "Inv.step.A.1.new", "Inv.step.B.f[x]", "Lemma.2.new"];

    fn found(query: &str) -> Vec<&'static str> {
        matching(&IDS, query).into_iter().map(|position| IDS[position]).collect()
    }

    #[test]
    fn an_exact_id_wins_over_a_prefix() {
        assert_eq!(found("Inv.step.A.1"), ["Inv.step.A.1"]);
        assert_eq!(found("Inv.step.B.f[x]"), ["Inv.step.B.f[x]"]);
    }

    #[test]
    fn prefixes_suffixes_and_globs_match() {
        assert_eq!(found("Inv.init"), ["Inv.init.1"]);
        assert_eq!(found("A.1.new"), ["Inv.step.A.1.new"]);
        assert_eq!(found("Inv.*.new"), ["Inv.step.A.1.new"]);
        assert_eq!(found("Lem"), ["Lemma.2.new"]);
        assert_eq!(found("new"), ["Inv.step.A.1.new", "Lemma.2.new"]);
        assert_eq!(found("Other"), Vec::<&str>::new());
    }

    #[test]
    fn suggestions_share_the_longest_prefix() {
        assert_eq!(
            closest_ids(&IDS, "Inv.step.C.1"),
            ["Inv.step.A.1", "Inv.step.A.1.new", "Inv.step.B.f[x]"]
        );
        assert_eq!(closest_ids(&IDS, "zzz"), Vec::<String>::new());
    }
}
