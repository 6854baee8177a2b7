//! Proves each theorem of a TLC model for the widest family that it can.
//!
//! A family may leave out the *bounding overrides*, which only make infinite sets finite (`Nat <- SmallNat`), and may
//! leave *data* free: sets of names (`Node = {"a", "b"}`), tables and `{}`. The proof without overrides comes first,
//! because the finite sets often make a type invariant false at their upper end. Free data comes last, because its proof
//! is harder.
//!
//! Sound: each family has a pool of its own, and is judged with its own side checks. Only finished verdicts are
//! combined, so no proof uses a fact of another family. A theorem without overrides says nothing about the configured
//! model, so `prove` tries it only if the model check has explored all states of that model, or if `try` has kept a table
//! for it.

mod combination;

use std::collections::BTreeSet;
use std::sync::OnceLock;
use std::time::Duration;

use anyhow::Result;
use audit::model::outcome::ModelOutcome;
use audit::run::{Run, search_status};
use instances::{CheckEnd, ConfiguredModel};
use kernel::certificate::{Family, ModuleProof};
use lang::diag::Severity;
use problem::Problem;
use problem::conjuncts::has_saved_conjuncts;
use problem::select::Selection;
use problem::source::Source;
use sorted_prover::answers::Answer;
use sorted_prover::search::stored::StoredProof;
use sorted_prover::solving::{Solving, Techniques};
use untyped_prover::written::CheckedProofs;
use verdict::exit::ExitStatus;
use verdict::obligation::VacuityVerdict;

use self::combination::combine;
use crate::account::Account;
use crate::driver::{LastChecks, Purpose, Request, check_model, prove_family};
use crate::kept::{ProofFile, family};
use crate::schedule::{ACCOUNT, FOR_CONJUNCTS, FURTHER_FAMILY};
use crate::search::Terms;

/// The searches for one module.
struct Families<'a> {
    /// The module before any proof.
    original: Request,
    selection: &'a Selection,
    solving: &'a Solving<'a>,
    withhold: &'a dyn Fn(&mut Run),
    account: &'a Account,
    written: OnceLock<CheckedProofs>,
    proof_file: ProofFile,
    /// The work that the search for one family leaves to the next.
    for_further_family: Duration,
}

/// A request whose model has been checked briefly.
struct Checked {
    request: Request,
    outcome: Option<ModelOutcome>,
}

impl Checked {
    fn new(mut request: Request, solving: &Solving<'_>) -> Self {
        Self { outcome: check_model(&mut request.decomposed.problem, solving), request }
    }
}

/// What the search for a wider family takes over from that for a narrower one.
struct Narrower {
    /// The theorems to attempt.
    goals: BTreeSet<String>,
    /// The invariants that their proofs have needed. They are only candidates.
    conjectures: Vec<String>,
    tables: Vec<ModuleProof>,
}

/// Checks the configured model briefly, and proves its families. `withhold` takes implicit assumptions from each
/// run.
pub(crate) fn prove(
    mut request: Request,
    selection: &Selection,
    solving: &Solving<'_>,
    withhold: &dyn Fn(&mut Run),
    last_checks: LastChecks,
) -> Result<Run> {
    let unit = crate::schedule::unit(solving);
    let usual =
        if let Purpose::Infer(options) = &request.purpose { options.time } else { unit * ACCOUNT / 100 };
    let has_conjuncts = match request.purpose {
        Purpose::Prove => has_saved_conjuncts(&request.problem().ast),
        Purpose::Judge(_) => true,
        Purpose::Infer(_) => false,
    };
    let account = Account::new(if has_conjuncts { usual + unit * FOR_CONJUNCTS / 100 } else { usual });

    let uses_kernel = solving.has(Techniques::KERNEL);
    let proof_file =
        if uses_kernel { ProofFile::read(&mut request.decomposed.problem) } else { ProofFile::default() };
    let configured = Checked::new(request, solving);
    let original = configured.request.afresh();
    let for_further_family = usual * FURTHER_FAMILY / ACCOUNT;
    let families = Families {
        original,
        selection,
        solving,
        withhold,
        account: &account,
        written: OnceLock::new(),
        proof_file,
        for_further_family,
    };
    let mut runs = Vec::new();
    if let Some(unbounded) = families.without_bounds(&configured) {
        runs.extend(families.prove(unbounded, 2 * for_further_family)?);
    }
    if !runs.last().is_some_and(|run| is_final(run) || solving.stop.is_set()) {
        runs.extend(families.prove(configured, Duration::ZERO)?);
    }

    combine(runs, &families.original, &families.proof_file, last_checks, solving)
}

/// Whether the overrides would add nothing to the run without them. For `try`, they only refute that a formula is false.
fn is_final(run: &Run) -> bool {
    let answers = run.proof.as_ref().map(|proof| &proof.findings.answers).filter(|it| !it.is_empty());
    search_status(run) == ExitStatus::Proved
        || (is_usable(run) && answers.is_some_and(|all| !all.values().any(Answer::is_false)))
}

impl Families<'_> {
    /// The parts of the stored proof, one for each family.
    fn stored(&self) -> impl Iterator<Item = &StoredProof> {
        self.original.stored.iter().flat_map(|whole| [whole].into_iter().chain(&whole.wider))
    }

    /// Whether a stored proof or the proof file says which families are proved.
    fn is_prescribed(&self) -> bool {
        self.original.stored.as_ref().map_or_else(|| self.follows_proof_file(), |it| !it.is_outdated)
    }

    /// `try` writes that file, and so looks for the widest families again.
    fn follows_proof_file(&self) -> bool {
        matches!(self.original.purpose, Purpose::Prove)
            && self.proof_file.is_complete(self.original.problem())
    }

    /// The families of the stored proof, or else of the proof file. That of the whole module comes first.
    fn recorded(&self) -> Vec<Family> {
        if self.original.stored.is_none() && self.follows_proof_file() {
            self.proof_file.families().collect()
        } else {
            self.stored().map(family_of_stored).collect()
        }
    }

    /// All shards must have the same obligations.
    fn may_widen(&self) -> bool {
        self.solving.has(Techniques::DERIVATIONS)
            && !self.selection.is_sharded()
            && !self.solving.stop.is_set()
    }

    /// The module without its bounding overrides, if it has any and may be proved so. The configured model does not
    /// show that the assumptions can then be met, so they are evaluated again.
    fn without_bounds(&self, configured: &Checked) -> Option<Checked> {
        let (model, check) =
            (configured.request.problem().model.as_ref()?, &configured.outcome.as_ref()?.check);
        let has_conjuncts = matches!(self.original.purpose, Purpose::Judge(_))
            || self.proof_file.families().any(|it| it.is_unbounded);
        let is_checked = check.end == CheckEnd::Complete || (check.has_passed() && has_conjuncts);
        let is_wanted = !self.is_prescribed()
            || self.recorded().iter().any(|it| it.is_unbounded)
            || self.stored().any(StoredProof::is_empty);
        let unbounded = model.without_bounds().filter(|_| is_checked && is_wanted && self.may_widen())?;

        let tests = unbounded.test_assumptions();
        let is_consistent =
            tests.false_facts.is_empty() && tests.untested.is_subset(&model.test_assumptions().untested);
        self.analyze(is_consistent.then_some(unbounded)?)
    }

    /// The module for another family, unless it then has errors.
    fn analyze(&self, model: ConfiguredModel) -> Option<Checked> {
        let Problem { file, sources, ast, library, times, diagnostics, .. } = self.original.problem();
        let source = Source::from_parsed(sources.clone(), ast.clone(), library.clone(), Some(model));
        let mut problem =
            Some(problem::pose(file, Source { times: *times, ..source })).filter(|it| !it.has_errors())?;
        // Loading is not repeated, and neither are its warnings.
        problem.add_diagnostics(diagnostics.iter().filter(|it| it.severity != Severity::Error).cloned());
        Some(Checked::new(self.original.for_problem(problem), self.solving))
    }

    /// Proves a family, and then what that has proved with free data. The widest run comes first. They leave `kept` in
    /// the account.
    fn prove(&self, checked: Checked, kept: Duration) -> Result<Vec<Run>> {
        let free = checked.request.problem().model.as_ref().map_or_default(ConfiguredModel::with_free_data);
        let recorded = self.recorded();
        let stored = |model: &ConfiguredModel| recorded.iter().position(|it| *it == family(Some(model)));
        if let Some(wide) =
            free.iter().find(|it| stored(it) == Some(0)).and_then(|it| self.analyze(it.clone()))
        {
            let wide = self.search(wide, None, kept)?;
            if search_status(&wide) == ExitStatus::Proved || !self.may_widen() {
                return Ok(vec![wide]);
            }
        }

        let for_data = if free.is_empty() { Duration::ZERO } else { self.for_further_family };
        let run = self.search(checked, None, kept + for_data)?;
        let plans = run.decomposition.iter().flat_map(|it| &it.tree.theorems);
        let all = plans.map(|plan| plan.name.clone());
        // An invariant that was written for free names may need more with fixed ones. Without inference, trying costs little.
        let mut goals = if self.solving.has(Techniques::INFERENCE) || !is_usable(&run) {
            proved(&run)
        } else {
            all.clone().collect()
        };

        // `try` reports a scope only with a success.
        let has_scope =
            search_status(&run) == ExitStatus::Proved || !matches!(self.original.purpose, Purpose::Judge(_));
        if !has_scope || goals.is_empty() {
            return Ok(vec![run]);
        }

        goals.extend(all.filter(|name| !self.selection.selects_theorem(name)));
        let conjectures = run.proof.as_ref().map_or_default(|proof| proof.stored.inferred_invariants());
        let tables = run.ledger.tables().map(|it| it.table.attempts.clone()).collect();
        let narrower = Narrower { goals, conjectures, tables };

        // A proof for fixed data has been found already, so these may not take all that is left.
        let allowed = self.account.left().saturating_sub(kept).min(2 * self.for_further_family);
        let kept = self.account.left().saturating_sub(allowed);
        let mut runs: Vec<Run> = Vec::new();
        for (position, model) in free.iter().enumerate() {
            let is_done = runs.last().is_some_and(|wider| proved(wider).is_superset(&proved(&run)));
            let is_wanted =
                !is_done && self.may_widen() && (stored(model).is_some() || !self.is_prescribed());
            if let Some(wide) = is_wanted.then(|| self.analyze(model.clone())).flatten() {
                let for_next = if position + 1 < free.len() { allowed / 2 } else { Duration::ZERO };
                runs.push(self.search(wide, Some(&narrower), kept + for_next)?);
            }
        }
        runs.push(run);
        Ok(runs)
    }

    fn search(&self, mut checked: Checked, narrower: Option<&Narrower>, kept: Duration) -> Result<Run> {
        let model = checked.request.problem().model.clone();
        let part = self.stored().find(|it| model.is_none() || family_of_stored(it) == family(model.as_ref()));
        let part = part.or(self.stored().next().filter(|_| !self.may_widen()));
        let part = |whole: &StoredProof| StoredProof {
            is_outdated: whole.is_outdated,
            ..part.cloned().unwrap_or_default()
        };
        checked.request.stored = self.original.stored.as_ref().map(part);

        // The failures of a second search for proved theorems are not reported.
        let quiet = Solving { on_counterexample: &|_| {}, on_answer: &|_, _| {}, ..*self.solving };
        let goals = narrower.map(|it| &it.goals);
        let terms = Terms {
            selection: self.selection,
            goals,
            conjectures: narrower.map_or(&[], |it| &it.conjectures),
            narrower_tables: narrower.map_or(&[], |it| &it.tables),
            proof_file: &self.proof_file,
            account: self.account,
            kept,
            is_all_charged: false,
            written: &self.written,
        };
        tracing::info!(kept = ?model.as_ref().map(|it| &it.family().kept), "family");
        let mut run = prove_family(
            checked.request,
            checked.outcome,
            terms,
            if goals.is_some() { &quiet } else { self.solving },
        )?;

        (self.withhold)(&mut run);
        if let Some((proof, model)) = run.proof.as_mut().zip(model) {
            proof.stored.is_unbounded = model.family().is_unbounded();
            proof.stored.has_free_names = model.family().has_free_names;
            proof.stored.has_free_tables = model.family().has_free_tables;
        }
        Ok(run)
    }
}

fn family_of_stored(
    &StoredProof { is_unbounded, has_free_names, has_free_tables, .. }: &StoredProof,
) -> Family {
    Family { is_unbounded, has_free_names, has_free_tables }
}

/// Whether a run has found nothing worse than theorems without a proof.
fn is_usable(run: &Run) -> bool {
    matches!(search_status(run), ExitStatus::Proved | ExitStatus::Undecided)
}

/// The names of the theorems that a run has proved, with all vacuity checks.
fn proved(run: &Run) -> BTreeSet<String> {
    let (Some(proof), Some(decomposition)) = (&run.proof, &run.decomposition) else {
        return BTreeSet::new();
    };
    let is_checked = is_usable(run)
        && !proof.verdicts.vacuity.iter().any(|it| matches!(it, VacuityVerdict::NotChecked(_)));
    let names = |is_proved: bool| -> BTreeSet<String> {
        let theorems = decomposition.tree.theorems.iter().zip(&proof.verdicts.theorems);
        let wanted = theorems.filter(|(_, verdict)| (is_checked && verdict.status.has_proof()) == is_proved);
        wanted.map(|(plan, _)| plan.name.clone()).collect()
    };
    // A theorem of the module may have the name of a property.
    &names(true) - &names(false)
}
