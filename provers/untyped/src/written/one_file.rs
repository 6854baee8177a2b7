//! Checks the proofs that are written in one file, as `tlapm` does, and collects what they take for granted.
//!
//! Invariant: an obligation holds only from what it cites, the assumptions, the library, and claims that this run has
//! checked. The theorems of other files that it cites are listed as assumed. A theorem of an instance may be used only
//! if the assumptions of that instance are proved.

use std::collections::{BTreeMap, BTreeSet};
use std::ops::RangeInclusive;

use anyhow::Result;
use budget::Budget;
use lang::ast::{self, UnitKind};
use lang::diag::{Code, Diagnostic, Severity};
use lang::resolved::Module;
use lang::resolved::proofs::{Basis, ClaimId, Leaf, LeafId, LeafKind, Place};
use lang::source::{FileId, Span};
use problem::Problem;
use problem::written::{CheckedLeaf, LeafAnswer};

use crate::written::{Checking, ClaimResults, check_leaves, messages, resolve_steps};

/// The proofs of a file before they are checked.
#[derive(Debug)]
pub struct FileProofs<'f> {
    problem: &'f Problem,
    module: Module,
    /// The leaves with a proof in the selected lines.
    selected: Vec<LeafId>,
    /// The files of the library whose theorems need no check.
    trusted: BTreeSet<FileId>,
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
    /// The theorems of other files that are used without a proof.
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
    /// Whether its proof, or that of a theorem that it cites, is missing or omitted in some step.
    pub lacks_proof: bool,
}

impl<'f> FileProofs<'f> {
    /// Selects the leaves of the root module whose statement or proof begins in some lines. Fails with the errors in the
    /// modules and in those proofs.
    pub fn new(problem: &'f Problem, lines: &RangeInclusive<usize>) -> Result<Self, Vec<Diagnostic>> {
        let resolved = resolve_steps(problem);
        let module = resolved.value;
        let file = problem.ast.span.file;

        // TLAPS lets a name in a proof hide another. The inner one has its own id, so the steps keep their meaning.
        let in_proofs = module.proofs.errors.iter().map(|(_, error)| error);
        let in_proofs =
            in_proofs.filter(|error| error.primary.span.file == file && error.code != Code("duplicate-name"));
        let mut errors: Vec<Diagnostic> = resolved
            .diagnostics
            .iter()
            .chain(in_proofs)
            .filter(|found| found.severity == Severity::Error)
            .cloned()
            .collect();
        errors.extend(inner_theorem_errors(&problem.ast));
        if !errors.is_empty() {
            return Err(errors);
        }

        let is_selected = |leaf: &Leaf| {
            leaf.span.file == file
                && matches!(leaf.kind, LeafKind::Cited | LeafKind::Condition)
                && [leaf.span, leaf.proof_span]
                    .iter()
                    .any(|span| lines.contains(&problem.sources.line_col(*span).0))
        };
        let selected =
            module.proofs.leaves.ids().filter(|id| is_selected(&module.proofs.leaves[*id])).collect();
        Ok(Self { problem, module, selected, trusted: lang::resolve::trusted_files(&problem.library) })
    }

    /// The proof of each selected leaf.
    pub fn obligations(&self) -> Vec<Span> {
        self.selected.iter().map(|id| self.module.proofs.leaves[*id].proof_span).collect()
    }

    /// The theorems of the file that lack a part of their proof, in any line.
    pub fn incomplete_theorems(&self) -> Vec<IncompleteTheorem> {
        let proofs = &self.module.proofs;
        let mut theorems: BTreeMap<ClaimId, IncompleteTheorem> = BTreeMap::new();
        let mut assumptions = BTreeSet::new();
        add_assumptions(&self.problem.ast, &mut assumptions);
        let is_gap = |leaf: &&Leaf| {
            leaf.span.file == self.problem.ast.span.file
                && !assumptions.contains(&leaf.span)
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
    pub fn check(self, checking: &Checking<'_>) -> Result<FileResults> {
        let premises = self.premises_of_instances();
        let Self { problem, module, selected, trusted } = self;
        let leaves = [&selected[..], &premises].concat();
        let (results, contradiction) =
            check_leaves(problem, module, &leaves, false, Budget::UNLIMITED, checking)?;
        let proofs = &results.module.proofs;

        let mut grounds =
            Grounds { problem, results: &results, trusted: &trusted, open_premises: Vec::new() };
        for id in premises {
            if !grounds.answer(id).answer.holds() {
                grounds.open_premises.push(proofs.leaves[id].theorem);
            }
        }

        let mut assumed = BTreeSet::new();
        let mut obligations = Vec::new();
        for id in selected {
            let leaf = grounds.answer(id);
            if leaf.answer.holds() {
                assumed.extend(results.used(id).filter(|claim| grounds.is_assumed(*claim)));
            }
            obligations
                .push(ObligationResult { holds: leaf.answer.holds(), remark: messages::warning(&leaf) });
        }

        let describe = |id: ClaimId| Assumed {
            name: proofs.claims[id].name.clone(),
            span: proofs.claims[id].span,
            lacks_proof: grounds.lacks_proof(id),
        };
        Ok(FileResults { obligations, assumed: assumed.into_iter().map(describe).collect(), contradiction })
    }

    /// The leaves for the assumptions of instances, if a theorem of an instance is cited. That holds only if they do.
    fn premises_of_instances(&self) -> Vec<LeafId> {
        let proofs = &self.module.proofs;
        let is_of_instance = |id: &ClaimId| {
            proofs.claims[*id].place == Place::Instance
                && !self.trusted.contains(&proofs.claims[*id].span.file)
        };
        if !self.selected.iter().any(|id| proofs.leaves[*id].citations.claims.iter().any(is_of_instance)) {
            return Vec::new();
        }

        let mut assumptions = BTreeSet::new();
        for module in self.problem.library.iter().chain([&self.problem.ast]) {
            add_assumptions(module, &mut assumptions);
        }
        proofs.leaves.ids().filter(|id| assumptions.contains(&proofs.leaves[*id].span)).collect()
    }
}

/// An error for each inner module with a theorem. Such a theorem has leaves only in an instance, where it may say less.
pub fn inner_theorem_errors(module: &ast::Module) -> Vec<Diagnostic> {
    let mut errors = Vec::new();
    for unit in &module.units {
        let UnitKind::Module(inner) = &unit.kind else { continue };
        if let Some(theorem) = inner.units.iter().find(|unit| matches!(unit.kind, UnitKind::Theorem(_))) {
            let message = format!("the theorems of the inner module `{}` cannot be checked", inner.name.text);
            let error =
                Diagnostic::error(project::omissions::INNER_THEOREM, message, theorem.span, "not checked");
            errors.push(error.help("move the module to a separate file"));
        }
        errors.extend(inner_theorem_errors(inner));
    }
    errors
}

/// Adds the name, or else the formula, of each assumption of a module and of the modules nested in it.
fn add_assumptions(module: &ast::Module, spans: &mut BTreeSet<Span>) {
    for unit in &module.units {
        if let UnitKind::Assume(assume) = &unit.kind {
            spans.insert(assume.name.as_ref().map_or(assume.body.span, |name| name.span));
        } else if let UnitKind::Module(inner) = &unit.kind {
            add_assumptions(inner, spans);
        }
    }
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
}

/// What decides whether a leaf was entitled to the claims that its proof has used.
struct Grounds<'a> {
    problem: &'a Problem,
    results: &'a ClaimResults,
    trusted: &'a BTreeSet<FileId>,
    /// The assumptions of instances that are not proved.
    open_premises: Vec<ClaimId>,
}

impl Grounds<'_> {
    /// The answer for a leaf. The search may use more than a leaf cites, but the author has vouched only for that.
    fn answer(&self, id: LeafId) -> CheckedLeaf {
        let leaf = &self.results.module.proofs.leaves[id];
        let mut checked = self.results.answers[&id].clone();
        if let Some(reason) = self.results.used(id).find_map(|claim| self.objection(leaf, claim)) {
            checked.answer = LeafAnswer::Undecided(Some(reason));
        }
        checked
    }

    /// Why a leaf may not use a claim.
    fn objection(&self, leaf: &Leaf, id: ClaimId) -> Option<String> {
        let claim = &self.results.module.proofs.claims[id];
        if self.trusted.contains(&claim.span.file) {
            return None;
        }
        if let Some(premise) = self.open_premise_of(id) {
            return Some(format!(
                "it rests on {}, which the instance is not proved to satisfy",
                self.name(premise)
            ));
        }

        let is_granted =
            leaf.citations.claims.contains(&id) || leaf.required.contains(&id) || claim.is_assumption();
        (!is_granted && !self.results.has_checked(id)).then(|| {
            format!("it follows from {}, which it does not cite, and which was not checked", self.name(id))
        })
    }

    /// An unproved assumption of the instance that a claim belongs to. The claims of an instance are consecutive, so
    /// one of the module ends the search. Two instances in a row count as one, which can only reject more.
    fn open_premise_of(&self, id: ClaimId) -> Option<ClaimId> {
        let claims = &self.results.module.proofs.claims;
        if claims[id].place != Place::Instance {
            return None;
        }
        let is_of_module = |it: &ClaimId| *it < id && claims[*it].place == Place::Module;
        let start = claims.ids().rfind(is_of_module);
        self.open_premises.iter().copied().find(|premise| start < Some(*premise) && *premise <= id)
    }

    /// Whether a claim needs a proof that this run has not checked, and stands in another file.
    fn is_assumed(&self, id: ClaimId) -> bool {
        let claim = &self.results.module.proofs.claims[id];
        claim.is_global()
            && !claim.is_assumption()
            && claim.span.file != self.problem.ast.span.file
            && !self.trusted.contains(&claim.span.file)
            && !self.results.has_checked(id)
    }

    fn lacks_proof(&self, theorem: ClaimId) -> bool {
        let proofs = &self.results.module.proofs;
        let (mut pending, mut seen) = (vec![theorem], BTreeSet::from([theorem]));
        while let Some(id) = pending.pop() {
            let mut leaves = proofs.leaves.iter().filter(|leaf| leaf.theorem == id);
            let cited = leaves.clone().flat_map(|leaf| &leaf.citations.claims).copied();
            pending.extend(cited.filter(|it| self.is_assumed(*it) && seen.insert(*it)));
            if proofs.claims[id].basis == Basis::Missing
                || leaves.any(|leaf| matches!(leaf.kind, LeafKind::Bare | LeafKind::Omitted))
            {
                return true;
            }
        }
        false
    }

    fn name(&self, id: ClaimId) -> String {
        let claim = &self.results.module.proofs.claims[id];
        if claim.name.is_empty() {
            format!("the statement at line {}", self.problem.sources.line_col(claim.span).0)
        } else {
            format!("`{}`", claim.name)
        }
    }
}
