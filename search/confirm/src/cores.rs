//! The prover's unsat cores, and the hypotheses that they cite for a goal of the kernel.

use std::collections::{BTreeMap, BTreeSet};

/// An unsat core: the labels of the hypotheses that the proof of one obligation used.
#[derive(Clone, Debug, Default)]
pub struct Core {
    /// The obligation's id.
    pub id: String,
    /// The branch of the action; empty if the obligation is about one state.
    pub branch: String,
    /// The labels.
    pub labels: BTreeSet<String>,
}

/// The cores of a proof. It may have thousands, and the kernel as many goals, so they are indexed.
#[derive(Clone, Debug, Default)]
pub struct Cores {
    initial: Index,
    others: Index,
}

#[derive(Clone, Debug, Default)]
struct Index {
    cores: Vec<Core>,
    /// The positions of the cores of each branch.
    by_branch: BTreeMap<String, Vec<usize>>,
    /// The positions of the cores whose id has each component.
    by_component: BTreeMap<String, BTreeSet<usize>>,
}

impl FromIterator<Core> for Cores {
    fn from_iter<I: IntoIterator<Item = Core>>(cores: I) -> Self {
        let mut all = Self::default();
        for core in cores {
            let index = if core.id.contains(".init.") { &mut all.initial } else { &mut all.others };
            let position = index.cores.len();
            index.by_branch.entry(core.branch.clone()).or_default().push(position);
            for component in core.id.split('.') {
                index.by_component.entry(component.to_owned()).or_default().insert(position);
            }
            index.cores.push(core);
        }
        all
    }
}

impl Cores {
    /// The hypothesis labels in the cores: first for exactly the goal with this path, then for all obligations with
    /// its branch or its conjunct. `labels` has the prover's label for each name of the kernel.
    pub(crate) fn cited_labels(
        &self,
        [kind, branch, conjunct]: &[String; 3],
        labels: &BTreeMap<String, String>,
    ) -> [BTreeSet<&str>; 2] {
        let Index { cores, by_branch, by_component } =
            if kind == "init" { &self.initial } else { &self.others };
        let conjunct = labels.get(conjunct).unwrap_or(conjunct);

        let related = by_branch.iter().filter(|(known, _)| are_related(known, branch));
        let mut of_branch: BTreeSet<usize> = related.flat_map(|(_, positions)| positions).copied().collect();
        if of_branch.is_empty() {
            of_branch.extend(0..cores.len());
        }

        let sets = match by_component.get(definition(conjunct)) {
            None => [of_branch.clone(), of_branch],
            Some(of_definition) => {
                let of_both = &of_branch & of_definition;
                let mut exact = of_both.clone();
                exact.retain(|position| has_component(&cores[*position].id, conjunct));
                [if exact.is_empty() { of_both } else { exact }, &of_branch | of_definition]
            }
        };
        sets.map(|set| {
            set.into_iter().flat_map(|position| &cores[position].labels).map(String::as_str).collect()
        })
    }
}

/// The definition that a conjunct belongs to.
pub(crate) fn definition(conjunct: &str) -> &str {
    conjunct.split('.').next().unwrap_or_default()
}

/// The hypothesis labels of unsat cores, which are dotted paths, indexed by whether they are primed.
pub(crate) struct Citations<'a> {
    /// Each run of consecutive components of a label.
    runs: BTreeSet<(bool, &'a str)>,
    /// The runs that end a label.
    suffixes: BTreeSet<(bool, &'a str)>,
    /// Whether the proof may need the axioms of cardinality.
    pub(crate) may_count: bool,
    pub(crate) labels: &'a BTreeMap<String, String>,
}

impl<'a> Citations<'a> {
    pub(crate) fn new(cited: &BTreeSet<&'a str>, labels: &'a BTreeMap<String, String>) -> Self {
        let may_count = cited.is_empty() || cited.iter().any(|it| it.starts_with("background:cardinality"));
        let mut runs = BTreeSet::new();
        let mut suffixes = BTreeSet::new();
        // The prover marks further versions of a hypothesis with a suffix in parentheses.
        for label in cited.iter().filter_map(|label| label.split(['(', '#']).next()) {
            let is_primed = label.ends_with('\'');
            let label = label.trim_end_matches('\'');
            for suffix in label.match_indices('.').map(|(at, _)| &label[at + 1..]).chain([label]) {
                suffixes.insert((is_primed, suffix));
                runs.extend(prefixes(suffix).chain([suffix]).map(|run| (is_primed, run)));
            }
        }
        Self { runs, suffixes, may_count, labels }
    }

    /// Whether a label names this hypothesis, a part of it, or a conjunction that includes it.
    pub(crate) fn cites(&self, name: &str, is_primed: bool) -> bool {
        let name = self.labels.get(name).map_or(name, String::as_str);
        self.runs.contains(&(is_primed, name))
            || prefixes(name).any(|prefix| self.suffixes.contains(&(is_primed, prefix)))
    }
}

/// The proper prefixes of a dotted path.
fn prefixes(path: &str) -> impl Iterator<Item = &str> {
    path.match_indices('.').map(|(at, _)| &path[..at])
}

/// Whether a dotted path contains the components of `part` in a row.
fn has_component(path: &str, part: &str) -> bool {
    let mut suffixes = path.match_indices('.').map(|(at, _)| &path[at + 1..]).chain([path]);
    suffixes.any(|it| it.strip_prefix(part).is_some_and(|rest| rest.is_empty() || rest.starts_with('.')))
}

/// Whether the prover's and the kernel's name for a branch are about the same action.
pub(crate) fn are_related(prover: &str, kernel: &str) -> bool {
    last_name(prover).is_some_and(|name| has_component(kernel, name))
        || last_name(kernel).is_some_and(|name| has_component(prover, name))
}

/// Whether the prover's name for a branch has only positions, as `3.else` has, with which the kernel's ends, as
/// `Next.3.Send.2` does.
pub(crate) fn have_same_position(prover: &str, kernel: &str) -> bool {
    let positions = |branch: &str| branch.split('.').filter_map(position).collect::<Vec<_>>();
    last_name(prover).is_none() && positions(kernel).ends_with(&positions(prover))
}

/// The position of a disjunct, or of an arm of `IF`, if a component of the name of a branch is one.
fn position(component: &str) -> Option<u32> {
    match component {
        "then" => Some(1),
        "else" => Some(2),
        _ => component.parse().ok(),
    }
}

/// The innermost definition in the name of a branch.
pub fn last_name(branch: &str) -> Option<&str> {
    branch.split('.').rfind(|it| position(it).is_none())
}
