//! Baselines: a file next to a module that records what each theorem says, and how each obligation is proved and at
//! which cost, so that a change in these is noticed.
//!
//! ```text
//! run ─observe→ baseline ─print→ file
//! run ─observe→ baseline ─compare, with the recorded one→ findings
//! ```
//!
//! Invariants: a baseline is deterministic for a given program and source, so it contains no times and no
//! paths. Each cost is that of solving the verification condition from scratch, so unsat cores from the cache
//! must not be used. No verdict depends on a baseline.
//!
//! A *cost* is a number of Z3 resource units.

pub mod compare;
pub mod file;
mod matching;
pub mod requirements;
pub mod statements;

use std::collections::{BTreeMap, BTreeSet};

use audit::assumptions::added_assumptions;
use audit::run::{Proof, Run, needed};
use audit::scope::Scopes;
use audit::statuses::ObligationVerdict;
use cache::entry::is_deterministic;
use lang::typed::walk::bound_locals;
use lang::typed::{Expr, Module};
use solver::canonical::{ENCODING, solver_build};
use solver::discharge::{Discharged, Job, NotProved, Outcome};
use sorted_prover::search::stored::StoredProof;
use sorted_prover::solving::Solving;
use vcgen::decompose::Decomposition;
use vcgen::obligation::{ClosingMethod, Node, NodeId, Obligation, ObligationIdx, ObligationKind, ProofTree};
use verdict::scope::Scope;

use crate::stability::{median, proved_conditions, solve_with_seed};

/// The number of seeds over which a median is taken, including the default seed.
pub const N_SEEDS: u32 = 5;

/// A record of how a module is proved.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Baseline {
    /// The solver build, identified as exactly as possible.
    pub solver: String,
    /// The identity of the source code that encodes verification conditions for the solver.
    pub encoding: String,
    /// The largest solver budget in resource units, if `--rlimit` overrides the default.
    pub rlimit: Option<u32>,
    /// The file name of the TLC configuration, if there is one.
    pub configuration: Option<String>,
    /// The digests of the assumptions and constant definitions. Baselines of earlier releases have none.
    pub context: Option<statements::Context>,
    /// The invariants and liveness arguments that the search has found.
    pub proof: StoredProof,
    /// The theorems that have obligations, in proof tree order, and the auxiliary lemmas outside them.
    pub theorems: Vec<Theorem>,
}

/// A theorem with the obligations that its proof needs.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub struct Theorem {
    /// Its name.
    pub name: String,
    /// The rule that proves it: `induction`, `implied`, ...
    pub rule: String,
    /// Whether this is an auxiliary lemma rather than a theorem, such as the termination of a recursive
    /// operator.
    pub is_helper: bool,
    /// The digest of its statement. Baselines of earlier releases have none.
    pub statement: Option<String>,
    /// The assumptions that its proof adds to those of the module.
    pub added_assumptions: BTreeSet<String>,
    /// Its scope, if it is proved. Baselines of earlier releases have none.
    pub scope: Option<Scope>,
    /// Whether the kernel confirms it within its default budget; `None` if the kernel was not asked.
    pub is_confirmed: Option<bool>,
    /// The obligations that its proof needs, in proof tree order.
    pub entries: Vec<Entry>,
}

/// An obligation.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Entry {
    /// Its id.
    pub id: String,
    /// The formula that the obligation proves. All cases of one conjunct under one action share it, whatever
    /// their ids. `None` for auxiliary obligations.
    pub formula_key: Option<FormulaKey>,
    /// How the obligation was discharged.
    pub method: ProofMethod,
}

/// Identifies a formula under an action in a way that survives edits elsewhere in the module.
#[derive(Clone, Debug, PartialEq, Eq, PartialOrd, Ord)]
pub struct FormulaKey {
    /// `init`, or the branch of the action; empty if the obligation is about neither.
    pub action: String,
    /// A digest of the formula as written, up to renaming of bound variables: 8 hexadecimal digits.
    pub formula: String,
}

/// How an obligation was discharged.
#[derive(Clone, Debug, PartialEq, Eq)]
pub enum ProofMethod {
    /// The action changes nothing that the conjunct reads.
    Frame,
    /// The obligation is about the elements that a set had before a step that only adds to it.
    Increment,
    /// Rewriting.
    Rewriting,
    /// A complete search of a model without parameters.
    ModelCheck,
    /// The kernel, at this cost with the default seed.
    Kernel(u64),
    /// The solver, at this cost.
    Z3(Cost),
    /// Not discharged. Such an obligation is never written to a file.
    NotProved,
}

/// The cost of a verification condition.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Cost {
    /// The first digits of its cache key.
    pub key: String,
    /// Resource units with the default seed.
    pub default_seed_cost: u64,
    /// The median over [`N_SEEDS`] seeds. `None` if it was not requested, or if too many trials timed out.
    pub median: Option<u64>,
}

impl ProofMethod {
    /// The keyword used in baseline files.
    pub fn keyword(&self) -> &'static str {
        match self {
            Self::Frame => "frame",
            Self::Increment => "increment",
            Self::Rewriting => "rewriting",
            Self::ModelCheck => "model-check",
            Self::Kernel(_) => "kernel",
            Self::Z3(_) => "z3",
            Self::NotProved => "nothing",
        }
    }

    /// The cost, if the solver discharged the obligation.
    pub fn cost(&self) -> Option<&Cost> {
        match self {
            Self::Z3(cost) => Some(cost),
            Self::Frame
            | Self::Increment
            | Self::Rewriting
            | Self::ModelCheck
            | Self::Kernel(_)
            | Self::NotProved => None,
        }
    }
}

/// The file name of a run's configuration, without its folder.
pub fn configuration_name(run: &Run) -> Option<String> {
    let path = std::path::Path::new(&run.problem.model.as_ref()?.configuration().name);
    Some(path.file_name()?.to_string_lossy().into_owned())
}

impl Baseline {
    /// All obligations.
    pub fn entries(&self) -> impl Iterator<Item = &Entry> {
        self.theorems.iter().flat_map(|theorem| &theorem.entries)
    }

    /// Whether costs are comparable: both baselines use the same solver build and the same encoding.
    pub fn has_same_solver(&self, other: &Self) -> bool {
        (&self.solver, &self.encoding) == (&other.solver, &other.encoding)
    }
}

/// Builds the baseline of a run, without medians. Also returns the verification conditions that the solver
/// proved, by obligation id. Returns `None` if the module has errors or the run was interrupted.
pub fn observe(run: &Run, solving: &Solving<'_>) -> Option<(Baseline, BTreeMap<String, Job>)> {
    let (Some(decomposition), Some(proof)) = (&run.decomposition, &run.proof) else { return None };
    let tree = &decomposition.tree;
    let seed = solving.limits.seed;
    let conditions: BTreeMap<ObligationIdx, Job> =
        proved_conditions(run, solving)?.into_iter().map(|proved| (proved.obligation, proved.job)).collect();
    let mut digests = Digests::new(decomposition);
    let mut theorems: Vec<Theorem> = Vec::new();
    for obligation_idx in needed(proof) {
        let obligation = &tree.obligations[obligation_idx];
        let owner = theorem_of(tree, proof, obligation.node);
        let closed = match proof.verdicts.obligations.get(&obligation_idx) {
            Some(ObligationVerdict::Proved(means)) => {
                let job = conditions.get(&obligation_idx);
                let rlimit = proof.attempts.get(&obligation_idx).map_or(0, |it| it.rlimit);
                proof_method(*means, rlimit, job.map(|job| cost(job, seed, rlimit)))
            }
            _ => ProofMethod::NotProved,
        };
        let entry =
            Entry { id: obligation.id.clone(), formula_key: digests.formula_key(obligation), method: closed };
        add_entry(&mut theorems, owner, entry);
    }

    for goal in run.kernel_goals() {
        let is_proved = matches!(proof.verdicts.of_goal(goal), ObligationVerdict::Proved(_));
        let method = if is_proved { ProofMethod::Kernel(goal.goal.rlimit) } else { ProofMethod::NotProved };
        let rule = run.kernel_proof(goal.theorem).map_or_default(|proof| proof.method.to_owned());
        let owner = Theorem { name: run.name(goal.theorem).to_owned(), rule, ..Theorem::default() };
        add_entry(&mut theorems, owner, Entry { id: goal.id.clone(), formula_key: None, method });
    }

    let (scopes, (context, mut statements)) = (Scopes::of(run)?, statements::digests(&run.problem));
    for theorem in theorems.iter_mut().filter(|it| !it.is_helper) {
        let plan = tree.theorems.iter().find(|plan| plan.name == theorem.name);
        let added = added_assumptions(run).filter(|it| !it.is_type_premise());
        let added = added.filter(|it| plan.is_some_and(|plan| it.theorems.contains(&plan.fact)));
        theorem.added_assumptions = added.map(|it| it.statement.clone()).collect();
        theorem.statement = statements.remove(&theorem.name);
        theorem.scope = plan.and_then(|plan| scopes.of_theorem(plan.fact));
        let mut results = proof.kernel.iter().flat_map(|kernel| &kernel.theorems);
        theorem.is_confirmed = results.find(|it| it.name == theorem.name).map(|it| it.outcome.is_ok());
    }

    let baseline = Baseline {
        solver: solver_build(),
        encoding: ENCODING.to_owned(),
        rlimit: solving.rlimit,
        configuration: configuration_name(run),
        context: Some(context),
        proof: proof.stored.clone(),
        theorems,
    };
    let jobs = conditions.into_iter().map(|(idx, job)| (tree.obligations[idx].id.clone(), job)).collect();
    Some((baseline, jobs))
}

fn add_entry(theorems: &mut Vec<Theorem>, owner: Theorem, entry: Entry) {
    match theorems.iter_mut().find(|theorem| theorem.name == owner.name) {
        Some(theorem) => theorem.entries.push(entry),
        None => theorems.push(Theorem { entries: vec![entry], ..owner }),
    }
}

fn proof_method(means: ClosingMethod, rlimit: u64, cost: Option<Cost>) -> ProofMethod {
    match (means, cost) {
        (ClosingMethod::Frame, _) => ProofMethod::Frame,
        (ClosingMethod::Increment, _) => ProofMethod::Increment,
        (ClosingMethod::Rewriting, _) => ProofMethod::Rewriting,
        (ClosingMethod::ModelCheck, _) => ProofMethod::ModelCheck,
        (ClosingMethod::Kernel, _) => ProofMethod::Kernel(rlimit),
        (ClosingMethod::Z3, Some(cost)) => ProofMethod::Z3(cost),
        (ClosingMethod::Z3, None) => ProofMethod::NotProved,
    }
}

fn cost(job: &Job, seed: u32, usual: u64) -> Cost {
    let mut key = job.key(seed).to_string();
    key.truncate(file::KEY_DIGITS);
    Cost { key, default_seed_cost: usual, median: None }
}

/// Measures the median cost of the entries whose ids are in `wanted`. Returns false if interrupted.
pub fn add_medians(
    baseline: &mut Baseline,
    wanted: &[String],
    jobs: &BTreeMap<String, Job>,
    solving: &Solving<'_>,
) -> bool {
    let wanted: Vec<&Job> = wanted.iter().filter_map(|id| jobs.get(id)).collect();
    let mut trials: Vec<Job> = wanted.iter().map(|job| Job::new(&job.id, job.vc.clone())).collect();
    let mut costs: BTreeMap<&str, Vec<u64>> = BTreeMap::new();
    for number in 1..N_SEEDS {
        let seed = solving.limits.seed.wrapping_add(number);
        let Some(found) = solve_with_seed(&mut trials, seed, solving) else { return false };
        for (job, trial) in wanted.iter().zip(&found) {
            costs.entry(&job.id).or_default().push(cost_of(trial));
        }
    }
    for entry in baseline.theorems.iter_mut().flat_map(|theorem| &mut theorem.entries) {
        if let (ProofMethod::Z3(cost), Some(others)) = (&mut entry.method, costs.get(entry.id.as_str())) {
            let mut all: Vec<u64> = others.iter().copied().chain([cost.default_seed_cost]).collect();
            all.sort_unstable();
            cost.median = Some(median(&all)).filter(|median| *median < UNKNOWN_COST);
        }
    }
    true
}

/// The placeholder for an unknown cost, which sorts after all real costs.
const UNKNOWN_COST: u64 = u64::MAX;

/// The cost of a trial, or `UNKNOWN_COST` if it timed out or failed.
fn cost_of(trial: &Discharged) -> u64 {
    match &trial.outcome {
        Outcome::Proved { .. } | Outcome::NotProved(NotProved::Satisfiable(_)) => trial.rlimit_total,
        Outcome::NotProved(NotProved::Unknown(reason)) if is_deterministic(reason) => trial.rlimit_total,
        Outcome::NotProved(NotProved::Unknown(_) | NotProved::Failed(_)) => UNKNOWN_COST,
    }
}

/// The theorem at the root of `node`, without entries. If that root is not a theorem, returns it as an
/// auxiliary lemma.
fn theorem_of(tree: &ProofTree, proof: &Proof, mut node: NodeId) -> Theorem {
    while let Some(parent) = tree.nodes[node].parent {
        node = parent;
    }
    let mut plans = tree.theorems.iter().zip(&proof.verdicts.theorems);
    let found = plans.find(|(plan, _)| plan.node == node).and_then(|(plan, verdict)| {
        let rule = plan.alternatives.get(verdict.alternative?)?.name.clone();
        Some(Theorem { name: plan.name.clone(), rule, ..Theorem::default() })
    });
    found.unwrap_or_else(|| {
        let Node { path, title, .. } = &tree.nodes[node];
        Theorem { name: path.clone(), rule: title.clone(), is_helper: true, ..Theorem::default() }
    })
}

/// Computes digests of formulas.
struct Digests {
    /// A copy of the module with all its locals, which are renamed for each formula.
    module: Module,
}

impl Digests {
    fn new(decomposition: &Decomposition) -> Self {
        let program = &decomposition.program;
        Self { module: program.module_with_locals() }
    }

    fn formula_key(&mut self, obligation: &Obligation) -> Option<FormulaKey> {
        let action_name = match &obligation.kind {
            ObligationKind::Initiation => "init",
            ObligationKind::Consecution { branch } | ObligationKind::Simulation { branch } => branch,
            ObligationKind::Implication => "",
            // These are auxiliary, or represent a formula that is not proved case by case.
            ObligationKind::Continuity { .. }
            | ObligationKind::Induction
            | ObligationKind::Termination { .. }
            | ObligationKind::Postcondition { .. }
            | ObligationKind::Vacuity => return None,
        };
        let claim = obligation.original.as_ref()?;
        Some(FormulaKey { action: action_name.to_owned(), formula: self.digest(claim.goal.as_written()) })
    }

    /// The digest of a formula, with its bound variables replaced by numbers.
    fn digest(&mut self, formula: &Expr) -> String {
        for (position, local) in bound_locals(formula).into_iter().enumerate() {
            // A name that cannot occur in source code.
            self.module.locals[local].name = format!("${position}");
        }
        let text = lang::print_typed::expr(&self.module, formula);
        let mut digest = blake3::hash(text.as_bytes()).to_hex().to_string();
        digest.truncate(file::ABOUT_DIGITS);
        digest
    }
}
