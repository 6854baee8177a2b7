//! Looks up an obligation by its id, a prefix or suffix of the id, or a glob.

use glob::Pattern;
use vcgen::obligation::{ObligationIdx, ProofTree};

/// Maximum number of ids listed for an ambiguous query.
const MAX_LISTED: usize = 20;

/// Why a query does not identify one obligation.
#[derive(Clone, Debug, PartialEq, Eq)]
pub enum NotFound {
    /// The query is ambiguous: the first matching ids, and the number of matches.
    Several(Vec<String>, usize),
    /// Nothing matches; these ids share the longest prefix with the query.
    Nothing(Vec<String>),
}

/// Finds the obligation that a query names. The first of these interpretations that matches anything wins:
/// the exact id, leading path segments, trailing path segments, a glob, any prefix.
pub fn find(tree: &ProofTree, meant: &str) -> Result<ObligationIdx, NotFound> {
    let ids: Vec<&str> = tree.obligations.iter().map(|obligation| obligation.id.as_str()).collect();
    let found = matching(&ids, meant);
    match found.as_slice() {
        [only] => tree.obligations.ids().nth(*only).ok_or_else(|| NotFound::Nothing(Vec::new())),
        [] => Err(NotFound::Nothing(near(&ids, meant))),
        several => {
            let listed = several.iter().take(MAX_LISTED).map(|position| ids[*position].to_owned());
            Err(NotFound::Several(listed.collect(), several.len()))
        }
    }
}

/// The indices of the ids that match a query.
fn matching(ids: &[&str], meant: &str) -> Vec<usize> {
    let pattern = Pattern::new(meant).ok();
    let readings: [&dyn Fn(&str) -> bool; 5] = [
        &|id| id == meant,
        &|id| id.strip_prefix(meant).is_some_and(|rest| rest.starts_with('.')),
        &|id| id.strip_suffix(meant).is_some_and(|rest| rest.ends_with('.')),
        &|id| pattern.as_ref().is_some_and(|pattern| pattern.matches(id)),
        &|id| !meant.is_empty() && id.starts_with(meant),
    ];
    let all = |reads: &dyn Fn(&str) -> bool| {
        ids.iter().enumerate().filter(|(_, id)| reads(id)).map(|(position, _)| position).collect::<Vec<_>>()
    };
    readings.into_iter().map(all).find(|found| !found.is_empty()).unwrap_or_default()
}

/// The ids that share the longest prefix with a query, ignoring case.
fn near(ids: &[&str], meant: &str) -> Vec<String> {
    let common = |id: &str| {
        id.chars().zip(meant.chars()).take_while(|(own, other)| own.eq_ignore_ascii_case(other)).count()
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

    fn found(meant: &str) -> Vec<&'static str> {
        matching(&IDS, meant).into_iter().map(|position| IDS[position]).collect()
    }

    #[test]
    fn an_id_means_itself_though_it_begins_another() {
        assert_eq!(found("Inv.step.A.1"), ["Inv.step.A.1"]);
        assert_eq!(found("Inv.step.B.f[x]"), ["Inv.step.B.f[x]"]);
    }

    #[test]
    fn beginnings_ends_and_globs_mean_what_they_match() {
        assert_eq!(found("Inv.init"), ["Inv.init.1"]);
        assert_eq!(found("A.1.new"), ["Inv.step.A.1.new"]);
        assert_eq!(found("Inv.*.new"), ["Inv.step.A.1.new"]);
        assert_eq!(found("Lem"), ["Lemma.2.new"]);
        assert_eq!(found("new"), ["Inv.step.A.1.new", "Lemma.2.new"]);
        assert_eq!(found("Other"), Vec::<&str>::new());
    }

    #[test]
    fn what_begins_most_alike_is_near() {
        assert_eq!(near(&IDS, "Inv.step.C.1"), ["Inv.step.A.1", "Inv.step.A.1.new", "Inv.step.B.f[x]"]);
        assert_eq!(near(&IDS, "zzz"), Vec::<String>::new());
    }
}
