//! The results for the written proofs of a module.

use std::collections::{BTreeMap, BTreeSet};

use lang::ast::{self, ProofKind, UnitKind};
use lang::diag::{Code, Diagnostic};
use lang::source::Span;
use verdict::wording::{counted, listed};

use crate::Problem;

/// How written proofs are checked.
#[derive(Clone, Copy, Debug, Default)]
pub struct StepOptions {
    /// Whether a theorem with a written proof gets no other.
    pub is_required: bool,
    /// Whether no cached result is trusted.
    pub is_uncached: bool,
}

/// The written proofs that have been checked, in terms of the facts of one problem.
#[derive(Debug, Default)]
pub struct WrittenProofs {
    /// The leaves that the user has written, in order.
    pub leaves: Vec<CheckedLeaf>,
    /// The proof of each theorem that has a checked leaf.
    pub theorems: BTreeMap<usize, TheoremProof>,
    /// The warnings about the leaves.
    pub warnings: Vec<Diagnostic>,
    /// The error that the module's assumptions contradict each other.
    pub contradiction: Option<Diagnostic>,
    /// Whether the configuration changes definitions that the proofs take as they are written.
    pub has_replaced_definitions: bool,
}

/// The written proof of a theorem of the module.
#[derive(Clone, Debug)]
#[expect(clippy::struct_excessive_bools, reason = "the properties of a proof are independent")]
pub struct TheoremProof {
    /// The name of the theorem.
    pub name: String,
    /// Its statement.
    pub span: Span,
    /// Whether the user has written it. Otherwise the theorem is one leaf.
    pub is_written: bool,
    /// Its leaves that hold.
    pub leaves: Vec<CheckedLeaf>,
    /// The spans of what it needs and lacks. If there is none, the theorem follows from `facts`.
    pub gaps: Vec<Span>,
    /// The assumptions that it depends on, and the theorems without a complete written proof.
    pub facts: BTreeSet<usize>,
    /// The descriptions of the assumptions that it depends on, and that are no facts, because sort inference ignores them.
    pub ignored: BTreeSet<String>,
    /// The other theorems that it depends on.
    pub lemmas: BTreeSet<usize>,
    /// Whether one of `facts` is a lemma about states. The sorted prover may prove it only for variables of some types.
    pub has_state_lemma: bool,
    /// Whether the kernel has checked it, and all that it uses.
    pub is_confirmed: bool,
    /// Whether it counts for the family, although it is about the module as it is written.
    pub is_admitted: bool,
}

impl TheoremProof {
    /// The error for the theorem, if this proof cannot be used. `automatic` names the theorems without a written proof
    /// that it uses.
    pub(crate) fn rejection(&self, automatic: &[String]) -> Diagnostic {
        let error = |problem: String| {
            Diagnostic::error(
                Code("unproved-step"),
                format!("the proof of `{}` {problem}", self.name),
                self.span,
                "not proved",
            )
        };
        let Some(first) = self.gaps.first() else {
            return error("uses a theorem that is proved only for some sorts or replacements".to_owned())
                .help(format!("write a proof of {}", listed(automatic)));
        };

        let error = error(format!("has {}", counted(self.gaps.len(), "open step")));
        if *first == self.span { error } else { error.because(*first, "it needs this") }
    }
}

impl WrittenProofs {
    /// The written proof of a theorem, if it counts for the family.
    pub fn admitted(&self, theorem: usize) -> Option<&TheoremProof> {
        self.theorems.get(&theorem).filter(|proof| proof.is_admitted)
    }

    /// The written proof of a theorem, if the kernel has confirmed it with all that it uses.
    pub fn confirmed(&self, theorem: usize) -> Option<&TheoremProof> {
        self.theorems.get(&theorem).filter(|proof| proof.is_confirmed)
    }

    /// The name and the span of each theorem whose proof is both.
    pub fn confirmed_theorems(&self) -> Vec<(String, Span)> {
        let confirmed = self.theorems.values().filter(|proof| proof.is_confirmed && proof.is_admitted);
        confirmed.map(|proof| (proof.name.clone(), proof.span)).collect()
    }

    /// The written proof of a theorem if it is complete, and if sorted proofs of the theorems that it uses are about what it
    /// has used.
    pub fn complete(&self, problem: &Problem, theorem: usize) -> Option<&TheoremProof> {
        let is_exact =
            |it: &TheoremProof| !it.has_state_lemma && instances::bindings(problem.model.as_ref()).is_empty();
        let is_by_steps = |fact: &usize| !problem.is_theorem(*fact) || self.is_unconditional(problem, *fact);
        self.admitted(theorem)
            .filter(|it| it.gaps.is_empty() && (is_exact(it) || it.facts.iter().all(is_by_steps)))
    }

    /// Whether written proofs alone derive a theorem from the assumptions.
    pub fn is_unconditional(&self, problem: &Problem, theorem: usize) -> bool {
        let (mut seen, mut pending) = (BTreeSet::new(), vec![theorem]);
        while let Some(theorem) = pending.pop() {
            let Some(proof) = self.admitted(theorem).filter(|it| it.gaps.is_empty()) else { return false };
            pending.extend(proof.facts.iter().filter(|it| problem.is_theorem(**it) && seen.insert(**it)));
        }
        true
    }
}

/// A leaf of a written proof.
#[derive(Clone, Debug)]
pub struct CheckedLeaf {
    /// The name of its theorem.
    pub theorem: String,
    /// The names of the steps around it, as in `<1>2.<2>QED`; empty for a theorem without steps.
    pub path: String,
    /// Its statement.
    pub span: Span,
    /// Whether it is a formula after `BY`, `USE`, `HAVE`, `TAKE` or `WITNESS`.
    pub is_condition: bool,
    /// The result.
    pub answer: LeafAnswer,
    /// The resource units of the kernel's attempts.
    pub rlimit: u64,
}

/// The result for a leaf. It may use steps that are not proved.
#[derive(Clone, Debug, PartialEq, Eq)]
pub enum LeafAnswer {
    /// The kernel has proved it.
    Proved,
    /// The kernel has proved it with these further citations, as they would follow `BY`.
    LacksCitation(String),
    /// Only the sorted prover has proved it.
    Unconfirmed,
    /// These values satisfy all assumptions around it, but not the goal.
    False(Vec<String>),
    /// Neither a proof nor a counterexample was found, perhaps for this reason.
    Undecided(Option<String>),
    /// Its proof is `OMITTED`.
    Omitted,
}

impl LeafAnswer {
    /// The name in reports.
    pub fn name(&self) -> &'static str {
        match self {
            Self::Proved => "proved",
            Self::LacksCitation(_) => "lacks-citation",
            Self::Unconfirmed => "unconfirmed",
            Self::False(_) => "false",
            Self::Undecided(_) => "undecided",
            Self::Omitted => "omitted",
        }
    }

    /// Whether the leaf follows from the steps before it.
    pub fn holds(&self) -> bool {
        matches!(self, Self::Proved | Self::LacksCitation(_) | Self::Unconfirmed)
    }
}

/// The user's modules.
pub fn own_modules<'a>(
    root: &'a ast::Module,
    library: &'a [ast::Module],
) -> impl Iterator<Item = &'a ast::Module> {
    [root].into_iter().chain(library.iter().filter(|it| !it.standard))
}

fn proofs_of(module: &ast::Module) -> impl Iterator<Item = &ProofKind> {
    module.units.iter().filter_map(|it| {
        if let UnitKind::Theorem(theorem) = &it.kind { Some(&theorem.proof.kind) } else { None }
    })
}

/// Whether the user has written a proof of any form.
pub fn has_proofs(root: &ast::Module, library: &[ast::Module]) -> bool {
    // A formula after `USE` is a goal too.
    let is_use = |unit: &ast::Unit| matches!(&unit.kind, UnitKind::Use(used) if !used.hide && !used.citations.facts.is_empty());
    own_modules(root, library).any(|module| {
        module.units.iter().any(is_use)
            || proofs_of(module).any(|proof| !matches!(proof, ProofKind::None | ProofKind::Omitted))
    })
}

/// Whether the proofs are meant to be complete. Without steps or the module `TLAPS`, a `BY` may be only a hint.
pub fn has_complete_proofs(Problem { ast, library, .. }: &Problem) -> bool {
    own_modules(ast, library).any(|module| {
        proofs_of(module).any(|it| matches!(it, ProofKind::Structured(_)))
            || (module.extends.iter().any(|it| it.text == "TLAPS") && has_proofs(module, &[]))
    })
}
