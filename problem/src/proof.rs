//! A proof that the kernel has accepted, with the goals into which it is split.

use std::collections::BTreeSet;
use std::sync::Arc;

use lang::source::Span;
use lang::typed::Module;

use crate::written::TheoremProof;

/// The name of the method of a proof that the kernel's search has found.
pub const UNTYPED: &str = "untyped";
/// The name of the method of a proof that the kernel has replayed from the proof file, unless it is a table.
pub const KEPT: &str = "kept";
/// The name of the method of a written proof.
pub const STEPS: &str = "steps";

/// The proof of a theorem in untyped TLA+. It does not show that the terms of the theorem are well defined.
#[derive(Clone, Debug)]
pub struct Proof {
    /// The name of its method, which is a part of the ids of its goals.
    pub method: &'static str,
    /// The facts that it assumes. It counts only if the theorems among them do.
    pub uses: BTreeSet<usize>,
    /// The theorems whose written proofs are parts of it.
    pub lemmas: BTreeSet<usize>,
    /// The statements of the implicit assumptions about sorts that it uses. They are no facts.
    pub sorts: BTreeSet<String>,
    /// The descriptions of the written assumptions that it uses, and that sort inference ignores.
    pub ignored: BTreeSet<String>,
    /// Its goals, in order.
    pub goals: Vec<Goal>,
    /// If it is an induction, its invariants and its steps in a certificate.
    pub induction: Option<untyped::Proof>,
}

/// A part of a proof.
#[derive(Clone, Debug, PartialEq, Eq, PartialOrd, Ord)]
pub struct Goal {
    /// Its id, below that of its theorem and its method.
    pub path: String,
    /// What it shows.
    pub kind: GoalKind,
    /// Its conjunct, or its role.
    pub title: String,
    /// The place of that conjunct or step, or else of the theorem.
    pub span: Span,
    /// The hypotheses in its unsat core.
    pub core: Vec<String>,
    /// Its cost in resource units.
    pub rlimit: u64,
    /// The query that has proved it, unless the kernel has needed none or has not kept it.
    pub query: Option<Arc<kernel::Query>>,
}

/// What a goal shows.
#[derive(Clone, Debug, PartialEq, Eq, PartialOrd, Ord)]
pub enum GoalKind {
    /// That a conjunct holds initially.
    Initial,
    /// That the branch with this name preserves a conjunct.
    Step(String),
    /// That a formula follows from others.
    Consequence,
    /// That the theorem follows from its other goals.
    Whole,
}

impl Goal {
    /// A goal that keeps no core and no query.
    pub fn new(path: &str, kind: GoalKind, title: &str, span: Span) -> Self {
        Self {
            path: path.to_owned(),
            kind,
            title: title.to_owned(),
            span,
            core: Vec::new(),
            rlimit: 0,
            query: None,
        }
    }

    /// The last goal of the proof of the theorem at this place.
    pub fn whole(span: Span) -> Self {
        Self::new("whole", GoalKind::Whole, "the whole theorem", span)
    }
}

impl Proof {
    /// All facts that it rests on directly.
    pub fn premises(&self) -> BTreeSet<usize> {
        &self.uses | &self.lemmas
    }

    /// A written proof that has no gap.
    pub(crate) fn written(module: &Module, theorem: usize, proof: &TheoremProof) -> Self {
        let steps = proof.leaves.iter().map(|leaf| {
            let path = if leaf.path.is_empty() { "by" } else { &leaf.path };
            Goal { rlimit: leaf.rlimit, ..Goal::new(path, GoalKind::Consequence, "a step", leaf.span) }
        });
        Self {
            method: STEPS,
            uses: proof.facts.clone(),
            lemmas: if proof.is_written { proof.lemmas.clone() } else { BTreeSet::new() },
            sorts: BTreeSet::new(),
            ignored: ignored_assumptions(module, proof),
            goals: steps.chain([Goal::whole(module.facts[theorem].span)]).collect(),
            induction: None,
        }
    }
}

/// The descriptions of the assumptions that a written proof uses, and that sort inference ignores wholly or in part.
pub fn ignored_assumptions(module: &Module, proof: &TheoremProof) -> BTreeSet<String> {
    let parts = proof.facts.iter().filter_map(|fact| ignored_part(module, *fact));
    proof.ignored.iter().cloned().chain(parts).collect()
}

/// The description of the conjuncts of a fact that sort inference ignores, if there are any.
pub fn ignored_part(module: &Module, fact: usize) -> Option<String> {
    let name = &module.facts[fact].name;
    module.left_out.iter().any(|conjunct| conjunct.fact == *name).then(|| format!("a part of `{name}`"))
}
