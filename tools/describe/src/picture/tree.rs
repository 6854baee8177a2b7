//! The attempted part of the proof tree, for the HTML report. Its levels are theorem, alternative (a proof
//! rule that was tried), action, conjunct and obligation.
//!
//! A mark is the result of an obligation: its proof method, or the way in which it failed. A theorem needs
//! all of its attempted obligations except unused helper lemmas, which the prover generates.
//!
//! Invariant: each attempted obligation is the leaf of exactly one node; the others are only counted.

use std::collections::{BTreeMap, BTreeSet};

use audit::run::{Proof, Run, needed};
use indexmap::IndexMap;
use lang::source::Span;
use problem::ledger::reported::ReportedGoal;
use problem::proof::{GoalKind, Proof as KernelProof};
use report::json::millis;
use serde::Serialize;
use sorted_prover::attempt::{Finding, without_withdrawn};
use sorted_prover::wording::kind_name;
use vcgen::decompose::Decomposition;
use vcgen::lower::{GOAL, hypothesis_of};
use vcgen::obligation::{Hypothesis, NodeId, ObligationIdx, ObligationKind, Source, TheoremPlan};
use vcgen::print::SharedPrinter;
use verdict::theorem::TheoremStatus;

use super::mark::{Mark, Marks, marks, of_verdict};
use super::texts::{Dependency, TextKind, TextTable, source_excerpt};
use crate::record::obligations::{kind_of, outcome};

/// A node of the tree.
#[derive(Clone, Debug, Serialize)]
pub struct TreeNode {
    /// The full path of the node.
    pub path: String,
    /// The path relative to the parent.
    pub name: String,
    /// A short description.
    pub title: String,
    /// The status, if the node is a theorem or an alternative.
    pub standing: Option<StatusBadge>,
    /// The number of obligations in the subtree with each mark.
    pub tally: BTreeMap<Mark, usize>,
    /// Resource units spent on the subtree.
    pub rlimit: u64,
    /// The number of obligations in the subtree that were not attempted.
    pub untried: usize,
    /// The child nodes.
    pub children: Vec<TreeNode>,
    /// The node's obligation, if it has one that was attempted.
    pub leaf: Option<Leaf>,
}

/// The status of a theorem or an alternative.
#[derive(Clone, Debug, PartialEq, Eq, Serialize)]
pub struct StatusBadge {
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
    /// The number of solver attempts (stages) that ran.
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
    /// The other labels in the unsat core: definitions and background axioms that the SMT encoding adds.
    pub background: Vec<String>,
    /// The names of the facts that were used to rewrite the goal and the hypotheses.
    pub rests_on: Vec<String>,
}

/// Builds the tree of a run: a root for each theorem, and for obligations that belong to none.
pub fn tree(run: &Run, texts: &mut TextTable) -> Vec<TreeNode> {
    let (Some(proof), Some(decomposition)) = (&run.proof, &run.decomposition) else {
        return Vec::new();
    };
    let mut builder = TreeBuilder {
        run,
        proof,
        decomposition,
        marks: marks(&decomposition.tree, proof),
        needed: needed(proof),
        statuses: node_statuses(proof, decomposition),
        printer: SharedPrinter::new(&decomposition.program),
        texts,
    };
    let nodes = decomposition.tree.nodes.iter_enumerated();
    let roots: Vec<NodeId> = nodes.filter(|(_, node)| node.parent.is_none()).map(|(id, _)| id).collect();
    roots.into_iter().map(|root| builder.build_node(root, "")).filter(|it| !it.is_idle()).collect()
}

impl TreeNode {
    /// A node without children.
    fn new(path: &str, name: &str, title: &str, leaf: Option<Leaf>) -> Self {
        Self {
            path: path.to_owned(),
            name: name.to_owned(),
            title: title.to_owned(),
            standing: None,
            tally: leaf.iter().map(|leaf| (leaf.mark, 1)).collect(),
            rlimit: leaf.as_ref().map_or(0, |leaf| leaf.rlimit),
            untried: 0,
            children: Vec::new(),
            leaf,
        }
    }

    /// Counts a child, and keeps it if something in it was attempted.
    fn adopt(&mut self, child: Self) {
        self.rlimit += child.rlimit;
        self.untried += child.untried;
        for (mark, n) in &child.tally {
            *self.tally.entry(*mark).or_default() += n;
        }
        if !child.tally.is_empty() {
            self.children.push(child);
        }
    }

    /// Whether the subtree has no attempted obligation and no status worth showing.
    fn is_idle(&self) -> bool {
        self.tally.is_empty() && self.standing.as_ref().is_none_or(|it| it.mood == "idle")
    }
}

/// The status of each theorem and each alternative, by node.
fn node_statuses(proof: &Proof, decomposition: &Decomposition) -> BTreeMap<NodeId, StatusBadge> {
    let mut all = BTreeMap::new();
    for (plan, verdict) in decomposition.tree.theorems.iter().zip(&proof.verdicts.theorems) {
        let is_proved = verdict.status == TheoremStatus::Proved;
        for (position, alternative) in plan.alternatives.iter().enumerate() {
            all.insert(alternative.node, rule_badge(verdict.alternative == Some(position), is_proved));
        }
        let mood = status_class(&verdict.status);
        all.insert(plan.node, StatusBadge { word: verdict.status.label().to_owned(), mood });
    }
    all
}

/// The status of a way to prove a theorem.
fn rule_badge(is_chosen: bool, is_proved: bool) -> StatusBadge {
    let (word, mood) = match (is_chosen, is_proved) {
        (true, true) => ("proves it", "good"),
        (true, false) => ("came closest", "open"),
        (false, _) => ("not needed", "idle"),
    };
    StatusBadge { word: word.to_owned(), mood }
}

/// The CSS class of a status: `good`, `open`, `bad`, or `idle`.
pub fn status_class(status: &TheoremStatus) -> &'static str {
    match status {
        TheoremStatus::Proved => "good",
        TheoremStatus::Refuted(_) | TheoremStatus::Vacuous => "bad",
        TheoremStatus::Partial
        | TheoremStatus::NotProved(_)
        | TheoremStatus::NoProof
        | TheoremStatus::Blocked { .. }
        | TheoremStatus::Assumed => "open",
        TheoremStatus::NotSelected => "idle",
    }
}

struct TreeBuilder<'a> {
    run: &'a Run,
    proof: &'a Proof,
    decomposition: &'a Decomposition,
    marks: Marks,
    needed: BTreeSet<ObligationIdx>,
    statuses: BTreeMap<NodeId, StatusBadge>,
    printer: SharedPrinter<'a>,
    texts: &'a mut TextTable,
}

impl TreeBuilder<'_> {
    fn build_node(&mut self, node_id: NodeId, above: &str) -> TreeNode {
        let node = &self.decomposition.tree.nodes[node_id];
        let name = node.path.strip_prefix(above).map_or(node.path.as_str(), |it| it.trim_start_matches('.'));
        let leaf = node.obligation.and_then(|idx| self.build_leaf(idx));
        let mut branch = TreeNode {
            standing: self.statuses.get(&node_id).cloned(),
            untried: usize::from(node.obligation.is_some() && leaf.is_none()),
            ..TreeNode::new(&node.path, name, &node.title, leaf)
        };
        for child in &node.children {
            branch.adopt(self.build_node(*child, &node.path));
        }
        let theorems = &self.decomposition.tree.theorems;
        if let Some(plan) = theorems.iter().find(|plan| plan.node == node_id) {
            self.build_kernel_proof(plan).into_iter().for_each(|proof| branch.adopt(proof));
        }
        branch.collapse_single_child()
    }

    /// The node of the kernel's proof of a theorem, with the goals that no earlier theorem has.
    fn build_kernel_proof(&mut self, plan: &TheoremPlan) -> Option<TreeNode> {
        let proof = self.run.kernel_proof(plan.fact)?;
        let title = if proof.induction.is_some() { "untyped proof" } else { "written proof" };
        let goals: Vec<&ReportedGoal> =
            self.run.kernel_goals().filter(|goal| goal.theorem == plan.fact).collect();
        let is_proved = self.run.proved_theorems().any(|theorem| theorem == plan.fact);
        let node = self.build_goals(&format!("{}.{}", plan.name, proof.method), title, &goals);
        Some(TreeNode { standing: Some(rule_badge(true, is_proved)), ..node })
    }

    /// The node at a path, with the goals whose ids begin with it.
    fn build_goals(&mut self, path: &str, title: &str, goals: &[&ReportedGoal]) -> TreeNode {
        let mut node = TreeNode::new(path, path.rsplit('.').next().unwrap_or(path), title, None);
        // A step may be a goal and have others below it.
        let mut groups = IndexMap::<(&str, bool), Vec<&ReportedGoal>>::new();
        for goal in goals {
            let below = &goal.id[path.len() + 1..];
            groups
                .entry(below.split_once('.').map_or((below, true), |(segment, _)| (segment, false)))
                .or_default()
                .push(goal);
        }
        for ((segment, is_leaf), goals) in groups {
            let path = format!("{path}.{segment}");
            node.adopt(if is_leaf {
                TreeNode::new(&path, segment, &goals[0].goal.title, Some(self.build_goal(goals[0])))
            } else {
                self.build_goals(&path, title, &goals).collapse_single_child()
            });
        }
        node
    }

    fn build_goal(&mut self, reported: &ReportedGoal) -> Leaf {
        let (goal, verdict) = (&reported.goal, self.proof.verdicts.of_goal(reported));
        let kind = kind_of(&goal.kind);
        let [title, ..] = kind.descriptions();
        let premises = self
            .run
            .kernel_proof(reported.theorem)
            .filter(|_| goal.kind == GoalKind::Whole)
            .map_or_default(KernelProof::premises);
        Leaf {
            id: reported.id.clone(),
            kind: kind_name(&kind),
            title,
            mark: of_verdict(&verdict),
            detail: outcome(&verdict).1,
            is_needed: true,
            rlimit: goal.rlimit,
            time_ms: 0.0,
            stage: 0,
            source: self.intern_source(goal.span),
            action: None,
            goal: self.texts.intern(TextKind::Goal, "", &goal.title, Vec::new()),
            used: Vec::new(),
            others: Vec::new(),
            background: goal.core.clone(),
            rests_on: premises.into_iter().map(|fact| self.run.name(fact).to_owned()).collect(),
        }
    }

    fn build_leaf(&mut self, idx: ObligationIdx) -> Option<Leaf> {
        let attempt = self.proof.attempts.get(&idx)?;
        let mark = *self.marks.get(&idx)?;
        let tree = &self.decomposition.tree;
        let obligation = without_withdrawn(tree, idx, &self.proof.withdrawn);
        let core: &[String] = match &attempt.finding {
            Finding::Proved { core, .. } => core,
            Finding::PossibleCounterexample { .. } | Finding::Unknown(_) | Finding::Failed(_) => &[],
        };
        let labels: Vec<&str> = core.iter().map(|label| hypothesis_of(label)).collect();
        let is_used = |hypothesis: &Hypothesis| labels.contains(&hypothesis.label.as_str());
        // If the obligation was proved without the solver, its unused hypotheses are irrelevant.
        let was_queried = obligation.closed.is_none();
        let statement = self.printer.statement(&obligation, |hypothesis| was_queried || is_used(hypothesis));
        let (mut used, mut others) = (Vec::new(), Vec::new());
        for (position, text) in &statement.hypotheses {
            let hypothesis = &obligation.hypotheses[*position];
            let from = hypothesis.sources.iter().filter_map(|source| self.dependency(source)).collect();
            let text = self.texts.intern(TextKind::Hypothesis, &hypothesis.label, text, from);
            if is_used(hypothesis) { used.push(text) } else { others.push(text) }
        }
        let is_hypothesis = |label: &&str| obligation.hypotheses.iter().any(|known| known.label == **label);
        let background = labels.iter().filter(|label| **label != GOAL && !is_hypothesis(label));
        let [title, ..] = obligation.kind.descriptions();
        let verdict = self.proof.verdicts.obligations.get(&idx);
        let is_check = obligation.kind == ObligationKind::Vacuity;
        Some(Leaf {
            id: obligation.id.clone(),
            kind: kind_name(&obligation.kind),
            title,
            mark,
            detail: if is_check { None } else { verdict.and_then(|verdict| outcome(verdict).1) },
            is_needed: is_check || self.needed.contains(&idx),
            rlimit: attempt.rlimit,
            time_ms: millis(attempt.time),
            stage: attempt.n_stages,
            source: self.intern_source(obligation.span),
            action: obligation.action.map(|span| self.intern_source(span)),
            goal: self.texts.intern(TextKind::Goal, "", &statement.goal, Vec::new()),
            used,
            others,
            background: background.map(|label| (*label).to_owned()).collect(),
            rests_on: obligation
                .dependencies
                .iter()
                .filter_map(|source| self.dependency(source))
                .map(|from| from.name)
                .collect(),
        })
    }

    /// The name of a hypothesis's source; `None` for definitions, which are not worth listing.
    fn dependency(&self, source: &Source) -> Option<Dependency> {
        let module = &self.decomposition.program.module;
        let (name, is_obligation) = match source {
            Source::Fact(fact_idx) => (module.facts[*fact_idx].name.clone(), false),
            Source::Obligation(idx) => (self.decomposition.tree.obligations[*idx].id.clone(), true),
            Source::Inherited(position) => (module.inherited[*position].name(), false),
            Source::Definition(_) => return None,
        };
        Some(Dependency { name, is_obligation })
    }

    /// Interns the source lines under a span.
    fn intern_source(&mut self, span: Span) -> usize {
        let sources = &self.run.problem.sources;
        let location = format!("{}:{}", sources.files[span.file].name, sources.line_col(span).0);
        self.texts.intern(TextKind::Source, &location, &source_excerpt(sources, span), Vec::new())
    }
}

impl TreeNode {
    /// Merges a node with its child if only one child was attempted.
    fn collapse_single_child(mut self) -> Self {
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
