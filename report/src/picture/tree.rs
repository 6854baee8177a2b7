//! The attempted part of the proof tree: theorem, alternative, action, conjunct, obligation.
//!
//! Invariant: each attempted obligation is the leaf of exactly one node; the others are only counted.

use std::collections::{BTreeMap, BTreeSet};

use engine::attempt::{Finding, without};
use engine::driver::needed;
use engine::driver::{Proof, Run};
use engine::verdict::Standing;
use engine::words::kind_word;
use lang::source::Span;
use serde::Serialize;
use vcgen::decompose::Decomposition;
use vcgen::lower::{GOAL, hypothesis_of};
use vcgen::obligation::{Hypothesis, NodeId, ObligationIdx, ObligationKind, Source};
use vcgen::print::SharedPrinter;

use super::mark::{Mark, Marks, marks};
use super::texts::{From, TextKind, Texts, lines_under};
use crate::json::millis;
use crate::text::status_label;
use crate::verdict_words;

/// A node of the tree.
#[derive(Clone, Debug, Serialize)]
pub struct Branch {
    /// The full path of the node.
    pub path: String,
    /// The path relative to the parent.
    pub name: String,
    /// A short description.
    pub title: String,
    /// The status, if the node is a theorem or an alternative.
    pub standing: Option<Standings>,
    /// The number of obligations in the subtree with each mark.
    pub tally: BTreeMap<Mark, usize>,
    /// Resource units spent on the subtree.
    pub rlimit: u64,
    /// The number of obligations in the subtree that were not attempted.
    pub untried: usize,
    /// The child nodes.
    pub children: Vec<Branch>,
    /// The node's obligation, if it has one that was attempted.
    pub leaf: Option<Leaf>,
}

/// The status of a theorem or an alternative.
#[derive(Clone, Debug, PartialEq, Eq, Serialize)]
pub struct Standings {
    /// The label shown to users.
    pub word: String,
    /// The CSS class: `good`, `open`, `bad`, or `idle` if it is not needed or not selected.
    pub mood: &'static str,
}

/// An attempted obligation.
#[derive(Clone, Debug, Serialize)]
pub struct Leaf {
    /// The id of the obligation.
    pub id: String,
    /// The kind of obligation.
    pub kind: &'static str,
    /// A short description.
    pub title: String,
    /// The result.
    pub mark: Mark,
    /// Details of the result.
    pub detail: Option<String>,
    /// Whether its theorem needs it.
    pub is_needed: bool,
    /// Resource units.
    pub rlimit: u64,
    /// Milliseconds.
    pub time_ms: f64,
    /// The number of stages that ran.
    pub stage: usize,
    /// The source of the conjunct, lemma or formula. This and the following fields are indices into
    /// [`TextTable`].
    pub source: usize,
    /// The source of the action.
    pub action: Option<usize>,
    /// The goal.
    pub goal: usize,
    /// The hypotheses in the unsat core.
    pub used: Vec<usize>,
    /// The other available hypotheses, if the solver was called.
    pub others: Vec<usize>,
    /// The other labels in the unsat core: definitions and background facts that lowering adds.
    pub background: Vec<String>,
    /// The names of the facts that were used to rewrite the goal and the hypotheses.
    pub rests_on: Vec<String>,
}

/// Builds the tree of a run: a root for each theorem, and for obligations that belong to none.
pub fn tree(run: &Run, texts: &mut Texts) -> Vec<Branch> {
    let (Some(proof), Some(decomposition)) = (&run.proof, &run.front.decomposition) else {
        return Vec::new();
    };
    let mut grower = Grower {
        run,
        proof,
        decomposition,
        marks: marks(&decomposition.tree, proof),
        needed: needed(proof),
        standings: standings(proof, decomposition),
        printer: SharedPrinter::new(&decomposition.program),
        texts,
    };
    let nodes = decomposition.tree.nodes.iter_enumerated();
    let roots: Vec<NodeId> = nodes.filter(|(_, node)| node.parent.is_none()).map(|(id, _)| id).collect();
    roots.into_iter().map(|root| grower.branch(root, "")).filter(|it| !it.is_idle()).collect()
}

impl Branch {
    /// Whether the subtree has no attempted obligation and no status worth showing.
    fn is_idle(&self) -> bool {
        self.tally.is_empty() && self.standing.as_ref().is_none_or(|it| it.mood == "idle")
    }
}

/// The status of each theorem and each alternative, by node.
fn standings(proof: &Proof, decomposition: &Decomposition) -> BTreeMap<NodeId, Standings> {
    let mut all = BTreeMap::new();
    for (plan, verdict) in decomposition.tree.theorems.iter().zip(&proof.verdicts.theorems) {
        let is_proved = verdict.standing == Standing::Proved;
        for (position, alternative) in plan.alternatives.iter().enumerate() {
            let is_chosen = verdict.alternative == Some(position);
            let (word, mood) = match (is_chosen, is_proved) {
                (true, true) => ("proves it", "good"),
                (true, false) => ("came closest", "open"),
                (false, _) => ("not needed", "idle"),
            };
            all.insert(alternative.node, Standings { word: word.to_owned(), mood });
        }
        let mood = mood(&verdict.standing);
        all.insert(plan.node, Standings { word: status_label(&verdict.standing).to_owned(), mood });
    }
    all
}

/// The CSS class of a status: `good`, `open`, `bad`, or `idle`.
pub fn mood(standing: &Standing) -> &'static str {
    match standing {
        Standing::Proved => "good",
        Standing::Refuted(_) | Standing::Vacuous => "bad",
        Standing::Partial
        | Standing::Failed(_)
        | Standing::NoProof
        | Standing::Blocked { .. }
        | Standing::Assumed => "open",
        Standing::NotSelected => "idle",
    }
}

struct Grower<'a> {
    run: &'a Run,
    proof: &'a Proof,
    decomposition: &'a Decomposition,
    marks: Marks,
    needed: BTreeSet<ObligationIdx>,
    standings: BTreeMap<NodeId, Standings>,
    printer: SharedPrinter<'a>,
    texts: &'a mut Texts,
}

impl Grower<'_> {
    fn branch(&mut self, node_id: NodeId, above: &str) -> Branch {
        let node = &self.decomposition.tree.nodes[node_id];
        let name = node.path.strip_prefix(above).map_or(node.path.as_str(), |it| it.trim_start_matches('.'));
        let mut branch = Branch {
            path: node.path.clone(),
            name: name.to_owned(),
            title: node.title.clone(),
            standing: self.standings.get(&node_id).cloned(),
            tally: BTreeMap::new(),
            rlimit: 0,
            untried: 0,
            children: Vec::new(),
            leaf: node.obligation.and_then(|idx| self.leaf(idx)),
        };
        match &branch.leaf {
            Some(leaf) => {
                branch.tally.insert(leaf.mark, 1);
                branch.rlimit = leaf.rlimit;
            }
            None => branch.untried = node.obligation.map_or(0, |_| 1),
        }
        for child in &node.children {
            let child = self.branch(*child, &node.path);
            branch.rlimit += child.rlimit;
            branch.untried += child.untried;
            for (mark, n) in &child.tally {
                *branch.tally.entry(*mark).or_default() += n;
            }
            if !child.tally.is_empty() {
                branch.children.push(child);
            }
        }
        branch.shortened()
    }

    fn leaf(&mut self, idx: ObligationIdx) -> Option<Leaf> {
        let attempt = self.proof.attempts.get(&idx)?;
        let mark = *self.marks.get(&idx)?;
        let tree = &self.decomposition.tree;
        let obligation = without(tree, idx, &self.proof.withdrawn);
        let core: &[String] = match &attempt.finding {
            Finding::Proved { core, .. } => core,
            Finding::PossibleCounterexample { .. } | Finding::Unknown(_) | Finding::Failed(_) => &[],
        };
        let labels: Vec<&str> = core.iter().map(|label| hypothesis_of(label)).collect();
        let is_used = |hypothesis: &Hypothesis| labels.contains(&hypothesis.label.as_str());
        // If decomposition closed the obligation, the solver never saw it and unused hypotheses are
        // irrelevant.
        let is_put = obligation.closed.is_none();
        let statement = self.printer.statement(&obligation, |hypothesis| is_put || is_used(hypothesis));
        let (mut used, mut others) = (Vec::new(), Vec::new());
        for (position, text) in &statement.hypotheses {
            let hypothesis = &obligation.hypotheses[*position];
            let from = hypothesis.sources.iter().filter_map(|source| self.from(source)).collect();
            let text = self.texts.position(TextKind::Hypothesis, &hypothesis.label, text, from);
            if is_used(hypothesis) { used.push(text) } else { others.push(text) }
        }
        let is_own = |label: &&str| obligation.hypotheses.iter().any(|known| known.label == **label);
        let background = labels.iter().filter(|label| **label != GOAL && !is_own(label));
        let [title, ..] = obligation.kind.descriptions();
        let verdict = self.proof.verdicts.obligations.get(&idx);
        let is_check = obligation.kind == ObligationKind::Vacuity;
        Some(Leaf {
            id: obligation.id.clone(),
            kind: kind_word(&obligation.kind),
            title,
            mark,
            detail: if is_check { None } else { verdict.and_then(|verdict| verdict_words(verdict).1) },
            is_needed: is_check || self.needed.contains(&idx),
            rlimit: attempt.rlimit,
            time_ms: millis(attempt.time),
            stage: attempt.n_stages,
            source: self.place(obligation.span),
            action: obligation.action.map(|span| self.place(span)),
            goal: self.texts.position(TextKind::Goal, "", &statement.goal, Vec::new()),
            used,
            others,
            background: background.map(|label| (*label).to_owned()).collect(),
            rests_on: obligation
                .rests_on
                .iter()
                .filter_map(|source| self.from(source))
                .map(|from| from.name)
                .collect(),
        })
    }

    /// The name of a hypothesis's source; `None` for definitions, which are not worth listing.
    fn from(&self, source: &Source) -> Option<From> {
        let module = &self.decomposition.program.module;
        let (name, is_obligation) = match source {
            Source::Fact(fact_idx) => (module.facts[*fact_idx].name.clone(), false),
            Source::Obligation(idx) => (self.decomposition.tree.obligations[*idx].id.clone(), true),
            Source::Inherited(position) => (module.inherited[*position].name(), false),
            Source::Definition(_) => return None,
        };
        Some(From { name, is_obligation })
    }

    /// Interns the source lines under a span.
    fn place(&mut self, span: Span) -> usize {
        let sources = &self.run.front.sources;
        let place = format!("{}:{}", sources.files[span.file].name, sources.line_col(span).0);
        self.texts.position(TextKind::Source, &place, &lines_under(sources, span), Vec::new())
    }
}

impl Branch {
    /// Merges a node with its child if only one child was attempted.
    fn shortened(mut self) -> Self {
        if self.leaf.is_some() || self.standing.is_some() || self.children.len() != 1 {
            return self;
        }
        match self.children.pop() {
            Some(only) if only.standing.is_none() => {
                Self { name: format!("{}.{}", self.name, only.name), untried: self.untried, ..only }
            }
            other => {
                self.children.extend(other);
                self
            }
        }
    }
}
