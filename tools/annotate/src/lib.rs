//! `paxprove infer`: has the crate `infer` find an invariant, and writes it into the module.
//!
//! - `unused` makes predicates available that no theorem mentions.
//! - [`edit`] builds the text that states the conjuncts.
//! - `judge` has `proof` run the prover on the edited module.
//! - [`conjuncts`] saves the conjuncts of `paxprove try`, proved or not, as definitions.
//!
//! Invariant: conjuncts count as an invariant only if the prover proves the edited text.

pub mod conjuncts;
pub mod edit;
mod judge;
mod proof;
mod unused;

use anyhow::{Context, Result, bail};
use engine::attempt::Solving;
use engine::driver::{Front, Run};
use engine::model::assumptions::drop_false_distinctness;
use engine::model::outcome::ModelOutcome;
use infer::result::{Conjunct, Outcome, PartialResult, Violation};
use infer::{Options, Problem, Protocol, infer_all, with_time_limit};
use lang::typed::Module;
use solver::discharge::CallCache;

use self::edit::ModuleEdit;
use self::judge::EditJudge;
use self::proof::Prover;

/// The result of invariant inference on one module.
#[derive(Debug)]
pub struct InferenceResult {
    /// The typed module that the states in the result belong to.
    pub module: Module,
    /// The properties to prove, as written in the module.
    pub claims: Vec<String>,
    /// The outcome of the search.
    pub outcome: InferenceOutcome,
    /// The edit that adds the lemmas of a partial result as a theorem, from which another search continues.
    pub lemmas: Option<ModuleEdit>,
    /// The result of model checking the TLC configuration, if the module has one.
    pub model: Option<ModelOutcome>,
}

/// The outcome of invariant inference.
#[derive(Debug)]
pub enum InferenceOutcome {
    /// The module is proved without additional conjuncts.
    AlreadyProved(Box<Run>),
    /// The inferred conjuncts make the properties inductive, and the prover proved the module with them.
    Invariant(Box<Invariant>),
    /// A trace from an initial state violates a property.
    Violation(Box<Violation>),
    /// The search found neither a proof nor a violation.
    Partial(Box<PartialResult>),
}

/// An inferred inductive invariant, with its proof.
#[derive(Debug)]
pub struct Invariant {
    /// The inferred conjuncts, in the order in which they are written.
    pub conjuncts: Vec<Conjunct>,
    /// The edit that adds them to the module.
    pub change: ModuleEdit,
    /// The prover's run on the edited module.
    pub run: Run,
}

/// Infers conjuncts with which the properties of a module are proved, passing progress messages to
/// `report_progress`.
///
/// Returns an error if the module states no invariant or refinement, or if no states can be generated.
pub fn infer(
    front: &Front,
    solving: &Solving<'_>,
    options: Options,
    report_progress: &(dyn Fn(&str) + Sync),
) -> Result<InferenceResult> {
    let problem = problem_of(front, &options)?;
    let (claims, facts) = (problem.protocol.claim_texts(&problem.module), &problem.module.facts);
    let theorems = || problem.protocol.theorems.iter().map(|position| &facts[*position]);
    let names = theorems().map(|fact| fact.name.clone()).collect();
    // The edit cannot precede the theorems of an extended module.
    let restated: Vec<String> = theorems().filter(|fact| !fact.root).map(|fact| fact.name.clone()).collect();

    // Successive selections of conjuncts share many solver calls.
    let calls = CallCache::default();
    let options = Options { n_workers: solving.n_workers, ..options };
    let (outcome, module, proved) = with_time_limit(solving.stop, options.time, |limit| {
        let solving =
            Solving { stop: limit.stop, calls: solving.calls.or(Some(&calls)), learning: None, ..*solving };
        let mut judge =
            EditJudge::new(Prover { front, solving, restated: &restated }, names, report_progress);
        let (outcome, module) = infer_all(problem, &front.sources, options, limit, &mut judge)?;
        anyhow::Ok((outcome, module, judge.into_proofs()))
    })?;

    let (mut edited, unchanged) = proved;
    let outcome = match outcome {
        Outcome::AlreadyProved => {
            InferenceOutcome::AlreadyProved(Box::new(unchanged.context("no proof was kept")?))
        }
        Outcome::Invariant(conjuncts) => {
            let (change, run) = edited.take().context("no proof was kept")?;
            InferenceOutcome::Invariant(Box::new(Invariant { conjuncts, change, run }))
        }
        Outcome::Violation(violation) => InferenceOutcome::Violation(violation),
        Outcome::Partial(partial) => InferenceOutcome::Partial(partial),
    };
    let has_lemmas = matches!(&outcome, InferenceOutcome::Partial(partial) if partial.lemmas.is_some());
    let lemmas = edited.filter(|_| has_lemmas).map(|(change, _)| change);
    let model = front.model.as_ref().map(|model| ModelOutcome::from_check(model, model.check(solving)));
    Ok(InferenceResult { module, claims, outcome, lemmas, model })
}

fn problem_of(front: &Front, options: &Options) -> Result<Problem> {
    let Some(typed) = &front.typed else { bail!("the module has errors") };
    let (module, phrases) = unused::with_synthetic_uses(front, typed);
    let Some(mut protocol) = Protocol::of_module(&module) else {
        bail!(
            "`{}` has no invariant to prove: add `THEOREM Spec => []Safe`, or use `--invariant`",
            typed.name
        );
    };
    drop_false_distinctness(&mut protocol, &module, front.model.as_ref());
    protocol.predicates.retain(|predicate| !unused::is_synthetic(&module, predicate));

    // The edit precedes the theorems, so it can mention only earlier definitions.
    let theorems = protocol.theorems.iter().map(|position| module.facts[*position].span);
    Ok(Problem {
        predicates_before: theorems.filter(|span| span.file == front.ast.span.file).min(),
        configured: front.model.as_ref().and_then(|model| model.similar_instance(&module)),
        instance_names: front.instance_names(),
        samples: options.samples().into(),
        phrases,
        protocol,
        module,
    })
}
