//! Checks the proofs that are written in one file, as `tlapm` does, and collects what they take for granted.
//!
//! Invariant: an obligation holds only from what it cites, the assumptions, the library, and claims that this run has
//! checked. Whatever else the obligations rest on is listed as assumed.

use std::collections::{BTreeMap, BTreeSet};
use std::ops::RangeInclusive;

use anyhow::Result;
use budget::Budget;
use lang::ast::UnitKind;
use lang::diag::{Code, Diagnostic, Severity};
use lang::resolved::Module;
use lang::resolved::proofs::{ClaimId, Leaf, LeafId, LeafKind, Place, WrittenProofs};
use lang::source::Span;

use super::{CheckedLeaf, ClaimResults, LeafAnswer, check_leaves, messages, own_modules, resolve_steps};
use crate::attempt::Solving;
use crate::driver::Front;
use crate::load::is_standard_file;

/// The proofs of a file before they are checked.
#[derive(Debug)]
pub struct FileProofs<'f> {
    front: &'f Front,
    module: Module,
    /// The leaves with a proof in the selected lines.
    selected: Vec<LeafId>,
}

/// A theorem with steps that have no proof.
#[derive(Debug)]
pub struct IncompleteTheorem {
    /// Its name, or else its statement.
    pub span: Span,
    /// The statements with nothing after them.
    pub missing: Vec<Span>,
    /// Each `OMITTED`.
    pub omitted: Vec<Span>,
}

/// The result of checking the selected leaves.
#[derive(Debug)]
pub struct FileResults {
    /// One for each of [`FileProofs::obligations`].
    pub obligations: Vec<ObligationResult>,
    /// The theorems of other files and the assumptions of instances that are used without a proof.
    pub assumed: Vec<Assumed>,
    /// The error that the assumptions are contradictory.
    pub contradiction: Option<Diagnostic>,
}

/// The result for one leaf.
#[derive(Debug)]
pub struct ObligationResult {
    /// Whether it follows from what it may use.
    pub holds: bool,
    /// Why it does not hold, or what it should cite.
    pub remark: Option<Diagnostic>,
}

/// A claim that is used without a proof.
#[derive(Debug)]
pub struct Assumed {
    /// The name by which it is cited; it may be empty.
    pub name: String,
    /// Its name in its own module, or else its statement.
    pub span: Span,
    /// Whether it is an assumption of an instantiated module, and not a theorem.
    pub is_assumption: bool,
}

impl<'f> FileProofs<'f> {
    /// Selects the leaves of the root module whose statement or proof begins in some lines. Fails with the errors in the
    /// modules and in those proofs.
    pub fn new(front: &'f Front, lines: &RangeInclusive<usize>) -> Result<Self, Vec<Diagnostic>> {
        let resolved = resolve_steps(front);
        let module = resolved.value;
        let file = front.ast.span.file;

        // TLAPS lets a name in a proof hide another. The inner one has its own id, so the steps keep their meaning.
        let in_proofs = module.proofs.errors.iter().map(|(_, error)| error);
        let in_proofs =
            in_proofs.filter(|error| error.primary.span.file == file && error.code != Code("duplicate-name"));
        let errors: Vec<Diagnostic> = resolved
            .diagnostics
            .iter()
            .chain(in_proofs)
            .filter(|found| found.severity == Severity::Error)
            .cloned()
            .collect();
        if !errors.is_empty() {
            return Err(errors);
        }

        let is_selected = |leaf: &Leaf| {
            leaf.span.file == file
                && matches!(leaf.kind, LeafKind::Cited | LeafKind::Condition)
                && [leaf.span, leaf.proof_span]
                    .iter()
                    .any(|span| lines.contains(&front.sources.line_col(*span).0))
        };
        let selected =
            module.proofs.leaves.ids().filter(|id| is_selected(&module.proofs.leaves[*id])).collect();
        Ok(Self { front, module, selected })
    }

    /// The proof of each selected leaf.
    pub fn obligations(&self) -> Vec<Span> {
        self.selected.iter().map(|id| self.module.proofs.leaves[*id].proof_span).collect()
    }

    /// The theorems of the file that lack a part of their proof, in any line.
    pub fn incomplete_theorems(&self) -> Vec<IncompleteTheorem> {
        let proofs = &self.module.proofs;
        let mut theorems: BTreeMap<ClaimId, IncompleteTheorem> = BTreeMap::new();
        let is_gap = |leaf: &&Leaf| {
            leaf.span.file == self.front.ast.span.file
                && matches!(leaf.kind, LeafKind::Bare | LeafKind::Omitted)
        };
        for leaf in proofs.leaves.iter().filter(is_gap) {
            let span = proofs.claims[leaf.theorem].span;
            let theorem = theorems.entry(leaf.theorem).or_insert(IncompleteTheorem {
                span,
                missing: Vec::new(),
                omitted: Vec::new(),
            });
            let gaps = if leaf.kind == LeafKind::Bare { &mut theorem.missing } else { &mut theorem.omitted };
            gaps.push(leaf.proof_span);
        }
        theorems.into_values().collect()
    }

    /// Checks the selected leaves.
    pub fn check(self, solving: &Solving<'_>) -> Result<FileResults> {
        let premises = self.premises_of_instances();
        let Self { front, module, selected } = self;
        let leaves = [&selected[..], &premises].concat();
        let (results, contradiction) =
            check_leaves(front, module, &leaves, false, Budget::UNLIMITED, solving)?;
        let proofs = &results.module.proofs;

        let mut assumed = BTreeMap::new();
        let mut obligations = Vec::new();
        for id in selected {
            let leaf = results.answer_from_citations(front, id);
            if leaf.answer.holds() {
                let is_assumed = |claim: &ClaimId| {
                    is_foreign_theorem(front, proofs, *claim) && !results.has_checked(*claim)
                };
                assumed.extend(results.used(id).filter(is_assumed).map(|claim| (claim, false)));
            }
            obligations
                .push(ObligationResult { holds: leaf.answer.holds(), remark: messages::warning(&leaf) });
        }
        for id in premises.into_iter().filter(|id| !results.answer_from_citations(front, *id).answer.holds())
        {
            assumed.insert(proofs.leaves[id].theorem, true);
        }

        let describe = |(id, is_assumption): (ClaimId, bool)| Assumed {
            name: proofs.claims[id].name.clone(),
            span: proofs.claims[id].span,
            is_assumption,
        };
        Ok(FileResults { obligations, assumed: assumed.into_iter().map(describe).collect(), contradiction })
    }

    /// The leaves for the assumptions of instances, if a theorem of an instance is cited. That holds only if they do.
    fn premises_of_instances(&self) -> Vec<LeafId> {
        let proofs = &self.module.proofs;
        let is_of_instance = |id: &ClaimId| {
            proofs.claims[*id].place == Place::Instance && is_foreign_theorem(self.front, proofs, *id)
        };
        if !self.selected.iter().any(|id| proofs.leaves[*id].citations.claims.iter().any(is_of_instance)) {
            return Vec::new();
        }

        let units = own_modules(&self.front.ast, &self.front.library).flat_map(|module| &module.units);
        let assumptions: BTreeSet<Span> = units
            .filter_map(|unit| {
                let UnitKind::Assume(assume) = &unit.kind else { return None };
                Some(assume.name.as_ref().map_or(assume.body.span, |name| name.span))
            })
            .collect();
        proofs.leaves.ids().filter(|id| assumptions.contains(&proofs.leaves[*id].span)).collect()
    }
}

/// Whether a claim needs a proof, and stands in another of the user's files.
fn is_foreign_theorem(front: &Front, proofs: &WrittenProofs, id: ClaimId) -> bool {
    let claim = &proofs.claims[id];
    claim.is_global()
        && !claim.is_assumption()
        && claim.span.file != front.ast.span.file
        && !is_standard_file(&front.library, claim.span.file)
}

impl ClaimResults {
    fn used(&self, leaf: LeafId) -> impl Iterator<Item = ClaimId> {
        self.outcome.leaves.get(&leaf).and_then(|result| result.used.as_ref()).into_iter().flatten().copied()
    }

    /// Whether the leaf on which a claim rests holds in this run.
    fn has_checked(&self, claim: ClaimId) -> bool {
        let leaf = self.module.proofs.claims[claim].leaf();
        leaf.and_then(|id| self.answers.get(&id)).is_some_and(|leaf| leaf.answer.holds())
    }

    /// The answer for a leaf. The search may use more than a leaf cites, but the author has vouched only for that.
    fn answer_from_citations(&self, front: &Front, id: LeafId) -> CheckedLeaf {
        let proofs = &self.module.proofs;
        let leaf = &proofs.leaves[id];
        let is_unfounded = |used: &ClaimId| {
            let claim = &proofs.claims[*used];
            let is_granted =
                leaf.citations.claims.contains(used) || leaf.required.contains(used) || claim.is_assumption();
            !(is_granted || is_standard_file(&front.library, claim.span.file) || self.has_checked(*used))
        };

        let mut checked = self.answers[&id].clone();
        if let Some(claim) = self.used(id).find(is_unfounded).map(|claim| &proofs.claims[claim]) {
            let line = front.sources.line_col(claim.span).0;
            let name = if claim.name.is_empty() {
                format!("the statement at line {line}")
            } else {
                format!("`{}`", claim.name)
            };
            let reason = format!("it follows from {name}, which it does not cite, and which was not checked");
            checked.answer = LeafAnswer::Undecided(Some(reason));
        }
        checked
    }
}
