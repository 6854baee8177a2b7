//! Matches the obligations of a run to those of a baseline. Ids alone are not enough, because they number
//! conjuncts and cases, and formulas get edited. An id is a dotted *path* in the proof tree, such as
//! `T.init.I.1`.
//!
//! Obligations are paired within a theorem: first those with the same verification condition, then those for
//! the same formula and action, then those with the same id. The unpaired obligations of one formula form a
//! re-split: the same formula, split into different cases.
//!
//! Invariants: each obligation is in exactly one pair, in one re-split, or unmatched. A recorded formula is
//! *gone* if the run has no obligation for it and no new formula has taken its position. A new formula
//! replaces at most one recorded formula, so a removed conjunct is never mistaken for an edited one.

use std::collections::{BTreeMap, BTreeSet};

use super::{Baseline, Entry, FormulaKey, ProofMethod, Theorem};

/// The correspondence between a baseline and a run.
#[derive(Debug, Default)]
pub(super) struct Matching<'a> {
    /// Recorded obligations, each with its current counterpart.
    pub(super) pairs: Vec<(&'a Entry, &'a Entry)>,
    /// Formulas that are now split into different cases.
    pub(super) resplit: Vec<Resplit<'a>>,
    /// The paths of formulas that were replaced by new ones.
    pub(super) edited: Vec<String>,
    /// Theorems now proved by a different rule: the name, the old rule and the new rule.
    pub(super) rules: Vec<(&'a str, &'a str, &'a str)>,
    /// The paths that no longer have any obligation, each with the number that it had.
    pub(super) gone: BTreeMap<String, usize>,
    /// Recorded obligations that disappeared without the loss of a formula.
    pub(super) dropped: Vec<&'a Entry>,
    /// Obligations that were not recorded.
    pub(super) added: Vec<&'a Entry>,
}

/// A formula that is now split into different cases.
#[derive(Debug)]
pub(super) struct Resplit<'a> {
    /// The common path prefix of its recorded obligations.
    pub(super) name: String,
    /// Its recorded cases that no longer exist.
    pub(super) before: Vec<&'a Entry>,
    /// Its cases that were not recorded.
    pub(super) after: Vec<&'a Entry>,
}

/// Matches the recorded baseline, `old`, to the current one, `new`.
pub(super) fn match_baselines<'a>(old: &'a Baseline, new: &'a Baseline) -> Matching<'a> {
    let mut out = Matching::default();
    let ids: BTreeSet<&str> = new.entries().map(|entry| entry.id.as_str()).collect();
    for theorem in &old.theorems {
        match new.theorems.iter().find(|current| current.name == theorem.name) {
            Some(current) => match_theorem(theorem, current, &ids, &mut out),
            None if theorem.is_helper => out.dropped.extend(&theorem.entries),
            None => {
                out.gone.insert(theorem.name.clone(), theorem.entries.len());
            }
        }
    }
    let known: BTreeSet<&str> = old.theorems.iter().map(|theorem| theorem.name.as_str()).collect();
    let new_theorems = new.theorems.iter().filter(|theorem| !known.contains(theorem.name.as_str()));
    out.added.extend(new_theorems.flat_map(|theorem| &theorem.entries));
    out
}

/// Obligations grouped by formula and action.
type Groups<'a> = BTreeMap<&'a FormulaKey, Vec<&'a Entry>>;

fn match_theorem<'a>(old: &'a Theorem, new: &'a Theorem, ids: &BTreeSet<&str>, out: &mut Matching<'a>) {
    if old.rule != new.rule {
        out.rules.push((&old.name, &old.rule, &new.rule));
    }
    let (old_groups, new_groups) = (groups(old), groups(new));
    let mut unpaired = Unpaired { old: old.entries.iter().collect(), new: new.entries.iter().collect() };
    let key = |entry: &Entry| entry.method.cost().map(|cost| cost.key.clone());
    let has_key = |old: &Entry, new: &Entry| key(old).is_some() && key(old) == key(new);
    let has_about =
        |old: &Entry, new: &Entry| old.formula_key.is_some() && old.formula_key == new.formula_key;
    unpaired.pair(out, |old, new| old.id == new.id && has_key(old, new));
    unpaired.pair(out, has_key);
    unpaired.pair(out, |old, new| old.id == new.id && has_about(old, new));
    unpaired.pair(out, |old, new| {
        has_about(old, new) && case_suffix(&old_groups, old) == case_suffix(&new_groups, new)
    });
    unpaired.pair(out, |old, new| old.id == new.id);

    let successors = find_successors(&old_groups, &new_groups);
    for (about, entries) in &old_groups {
        let successor = successors.get(about).copied();
        let name = common_path(entries);
        let before = unpaired.take_old(|entry| entry.formula_key.as_ref() == Some(*about));
        let Some(successor) = successor else {
            if is_auxiliary(&name, old) || (old.rule != new.rule && is_proved_by_new_rule(about, &new_groups))
            {
                out.dropped.extend(before);
            } else {
                *out.gone.entry(shortest_removed_prefix(&name, ids)).or_default() += entries.len();
            }
            continue;
        };
        if successor != *about {
            out.edited.push(name.clone());
        }
        let after = unpaired.take_new(|entry| entry.formula_key.as_ref() == Some(successor));
        if !before.is_empty() || !after.is_empty() {
            out.resplit.push(Resplit { name, before, after });
        }
    }
    out.dropped.append(&mut unpaired.old);
    out.added.append(&mut unpaired.new);
}

/// Whether a path belongs to auxiliary invariants, which the prover chooses.
fn is_auxiliary(path: &str, theorem: &Theorem) -> bool {
    let segment = path.strip_prefix(&theorem.name).and_then(|rest| rest.split('.').nth(1));
    segment.is_some_and(|it| it.trim_end_matches(|c: char| c.is_ascii_digit()) == vcgen::decompose::FOUND)
}

/// The obligations that are not yet paired.
struct Unpaired<'a> {
    old: Vec<&'a Entry>,
    new: Vec<&'a Entry>,
}

impl<'a> Unpaired<'a> {
    fn pair(&mut self, out: &mut Matching<'a>, is_same: impl Fn(&Entry, &Entry) -> bool) {
        let new = &mut self.new;
        self.old.retain(|old| {
            let Some(position) = new.iter().position(|new| is_same(old, new)) else { return true };
            out.pairs.push((old, new.remove(position)));
            false
        });
    }

    fn take_old(&mut self, is_wanted: impl Fn(&Entry) -> bool) -> Vec<&'a Entry> {
        take(&mut self.old, is_wanted)
    }

    fn take_new(&mut self, is_wanted: impl Fn(&Entry) -> bool) -> Vec<&'a Entry> {
        take(&mut self.new, is_wanted)
    }
}

fn take<'a>(from: &mut Vec<&'a Entry>, is_wanted: impl Fn(&Entry) -> bool) -> Vec<&'a Entry> {
    let (taken, left) = std::mem::take(from).into_iter().partition(|entry| is_wanted(entry));
    *from = left;
    taken
}

fn groups(theorem: &Theorem) -> Groups<'_> {
    let mut groups = Groups::new();
    for entry in &theorem.entries {
        if let Some(about) = &entry.formula_key {
            groups.entry(about).or_default().push(entry);
        }
    }
    groups
}

/// A test, on their obligations, of whether the second formula may be an edited version of the first.
type IsSuccessor = dyn Fn(&[&Entry], &[&Entry]) -> bool;

/// Maps each recorded formula to its successor: itself, or a new formula in its position.
fn find_successors<'a>(old: &Groups<'a>, new: &Groups<'a>) -> BTreeMap<&'a FormulaKey, &'a FormulaKey> {
    let mut successors: BTreeMap<&FormulaKey, &FormulaKey> = BTreeMap::new();
    for about in old.keys() {
        if let Some((same, _)) = new.get_key_value(about) {
            successors.insert(about, same);
        }
    }
    let mut free: Vec<&FormulaKey> = new.keys().copied().filter(|about| !old.contains_key(about)).collect();
    let has_same_id =
        |old: &[&Entry], new: &[&Entry]| old.iter().any(|old| new.iter().any(|new| old.id == new.id));
    let is_near = |old: &[&Entry], new: &[&Entry]| {
        let (old, new) = (common_path(old), common_path(new));
        is_below(&old, &new) || is_below(&new, &old)
    };
    // The conjuncts of a definition are numbered, so one that was both edited and moved has a different
    // number.
    let has_same_parent = |old: &[&Entry], new: &[&Entry]| {
        let (old, new) = (common_path(old), common_path(new));
        old.rsplit_once('.').map(|(above, _)| above) == new.rsplit_once('.').map(|(above, _)| above)
    };
    let passes: [&IsSuccessor; 3] = [&has_same_id, &is_near, &has_same_parent];
    for is_successor in passes {
        for (about, entries) in old {
            if successors.contains_key(about) {
                continue;
            }
            let found = free.iter().position(|candidate| {
                candidate.action == about.action && is_successor(entries, &new[candidate])
            });
            if let Some(position) = found {
                successors.insert(about, free.remove(position));
            }
        }
    }
    successors
}

/// Whether the theorem's new rule still proves this formula, either under any action or by proving the
/// theorem as a whole.
fn is_proved_by_new_rule(about: &FormulaKey, new: &Groups<'_>) -> bool {
    new.is_empty() || new.keys().any(|key| key.formula == about.formula)
}

/// The longest common path prefix of the entries' ids.
fn common_path(entries: &[&Entry]) -> String {
    let mut ids = entries.iter().map(|entry| entry.id.split('.').collect::<Vec<_>>());
    let first = ids.next().unwrap_or_default();
    let n_common = ids.fold(first.len(), |n_common, id| {
        first.iter().zip(&id).take(n_common).take_while(|(one, other)| one == other).count()
    });
    first[..n_common].join(".")
}

/// The part of an obligation's id that follows the path of its formula.
fn case_suffix(groups: &Groups<'_>, entry: &Entry) -> Option<String> {
    let path = common_path(groups.get(entry.formula_key.as_ref()?)?);
    entry.id.strip_prefix(&path).map(str::to_owned)
}

fn is_below(id: &str, path: &str) -> bool {
    id.strip_prefix(path).is_some_and(|rest| rest.is_empty() || rest.starts_with('.'))
}

/// The shortest prefix of `path` that no longer has any obligation, or `path` itself if there is none. This
/// reports a removed theorem or action once, rather than once per conjunct.
fn shortest_removed_prefix(path: &str, ids: &BTreeSet<&str>) -> String {
    let ends = path.match_indices('.').map(|(end, _)| end).chain([path.len()]);
    let mut above = ends.map(|end| &path[..end]);
    above.find(|above| !ids.iter().any(|id| is_below(id, above))).unwrap_or(path).to_owned()
}

impl Entry {
    /// Whether both entries have the same verification condition.
    pub(super) fn has_same_key(&self, other: &Self) -> bool {
        match (&self.method, &other.method) {
            (ProofMethod::Z3(cost), ProofMethod::Z3(other)) => cost.key == other.key,
            _ => false,
        }
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    fn entry(id: &str, action_name: &str, formula: &str) -> Entry {
        let about = (!formula.is_empty())
            .then(|| FormulaKey { action: action_name.to_owned(), formula: formula.to_owned() });
        Entry { id: id.to_owned(), formula_key: about, method: ProofMethod::Rewriting }
    }

    /// A baseline of one theorem, from lines `id action formula`.
    fn baseline(by: &str, lines: &[&str]) -> Baseline {
        let entries = lines.iter().map(|line| {
            let words: Vec<&str> = line.split(' ').collect();
            entry(words[0], words.get(1).unwrap_or(&""), words.get(2).unwrap_or(&""))
        });
        let theorem = Theorem {
            name: "T".to_owned(),
            rule: by.to_owned(),
            entries: entries.collect(),
            ..Theorem::default()
        };
        Baseline {
            solver: String::new(),
            encoding: String::new(),
            rlimit: None,
            configuration: None,
            context: None,
            proof: sorted_prover::search::stored::StoredProof::default(),
            theorems: vec![theorem],
        }
    }

    fn describe_matching(old: &[&str], new: &[&str]) -> String {
        describe_matching_with_rules("induction", old, "induction", new)
    }

    fn describe_matching_with_rules(old_by: &str, old: &[&str], new_by: &str, new: &[&str]) -> String {
        let (old, new) = (baseline(old_by, old), baseline(new_by, new));
        let matching = match_baselines(&old, &new);
        let ids =
            |entries: &[&Entry]| entries.iter().map(|entry| entry.id.as_str()).collect::<Vec<_>>().join(",");
        let mut out = Vec::new();
        for (old, new) in matching.pairs.iter().filter(|(old, new)| old.id != new.id) {
            out.push(format!("{} is {}", old.id, new.id));
        }
        for Resplit { name, before, after } in &matching.resplit {
            out.push(format!("{name}: {} -> {}", ids(before), ids(after)));
        }
        out.extend(matching.edited.iter().map(|name| format!("edited {name}")));
        out.extend(matching.gone.iter().map(|(name, n)| format!("gone {name} {n}")));
        out.extend(matching.dropped.iter().map(|entry| format!("dropped {}", entry.id)));
        out.extend(matching.added.iter().map(|entry| format!("added {}", entry.id)));
        out.join("; ")
    }

    const TWO: [&str; 5] =
        ["T.init.I.1 init a", "T.init.I.2 init b", "T.A.I.1.old A a", "T.A.I.1.new A a", "T.A.I.2 A b"];

    #[test]
    fn conjuncts_in_another_order_are_the_same() {
        assert_eq!(describe_matching(&TWO, &TWO), "");
        let swapped =
            ["T.init.I.1 init b", "T.init.I.2 init a", "T.A.I.1 A b", "T.A.I.2.old A a", "T.A.I.2.new A a"];
        assert_eq!(
            describe_matching(&TWO, &swapped),
            "T.init.I.1 is T.init.I.2; T.init.I.2 is T.init.I.1; T.A.I.1.old is T.A.I.2.old; \
             T.A.I.1.new is T.A.I.2.new; T.A.I.2 is T.A.I.1"
        );
    }

    #[test]
    fn cases_of_one_formula_are_a_resplit() {
        let other = [
            "T.init.I.1 init a",
            "T.init.I.2 init b",
            "T.A.I.1.1 A a",
            "T.A.I.1.old A a",
            "T.A.I.1.2 A a",
            "T.A.I.2.x A b",
        ];
        assert_eq!(
            describe_matching(&TWO, &other),
            "T.A.I.2 is T.A.I.2.x; T.A.I.1: T.A.I.1.new -> T.A.I.1.1,T.A.I.1.2"
        );
    }

    #[test]
    fn a_removed_conjunct_is_detected_despite_renumbering() {
        // The last of two is removed, so the remaining one loses its number.
        assert_eq!(
            describe_matching(&TWO, &["T.init.I init a", "T.A.I.old A a", "T.A.I.new A a"]),
            "T.init.I.1 is T.init.I; T.A.I.1.old is T.A.I.old; T.A.I.1.new is T.A.I.new; \
             gone T.A.I.2 1; gone T.init.I.2 1"
        );
        // The first of two is removed.
        assert!(
            describe_matching(&TWO, &["T.init.I init b", "T.A.I A b"])
                .contains("gone T.A.I.1 2; gone T.init.I.1 1")
        );
        // One of two is removed, and the other is edited.
        assert!(
            describe_matching(&TWO, &["T.init.I init c", "T.A.I A c"])
                .contains("gone T.A.I.2 1; gone T.init.I.2 1")
        );
    }

    #[test]
    fn a_removed_subtree_is_reported_by_its_shortest_path() {
        assert_eq!(describe_matching(&TWO, &TWO[..2]), "gone T.A 3");
        assert_eq!(
            describe_matching(&TWO, &[&TWO[..2], &["T.B.I.1 B a", "T.B.I.2 B b"]].concat()),
            "gone T.A 3; added T.B.I.1; added T.B.I.2"
        );
    }

    #[test]
    fn an_edited_conjunct_is_not_gone() {
        let edited: Vec<String> = TWO.iter().map(|line| line.replace(" b", " c")).collect();
        let edited: Vec<&str> = edited.iter().map(String::as_str).collect();
        assert_eq!(describe_matching(&TWO, &edited), "edited T.A.I.2; edited T.init.I.2");
    }

    #[test]
    fn helpers_may_be_added_and_dropped() {
        assert_eq!(
            describe_matching(&["T.A.1 A a", "T.A.c.X"], &["T.A.1 A a", "T.A.c.Y"]),
            "dropped T.A.c.X; added T.A.c.Y"
        );
    }

    #[test]
    fn a_new_rule_must_prove_the_same_formulas() {
        assert_eq!(
            describe_matching_with_rules("induction", &["T.A.1 A a"], "implied", &["T.1  a"]),
            "dropped T.A.1; added T.1"
        );
        assert_eq!(
            describe_matching_with_rules("direct", &["T.1  a"], "natural induction", &["T.base"]),
            "dropped T.1; added T.base"
        );
        assert_eq!(
            describe_matching_with_rules("induction", &["T.A.1 A a", "T.A.2 A b"], "implied", &["T.1  a"]),
            "gone T.A 2; dropped T.A.1; added T.1".replace("gone T.A 2", "gone T.A 1")
        );
    }
}
