//! The top level of inference: samples states, tries the unedited module, then runs stages with increasingly
//! expressive clause languages.
//!
//! Invariant: after a timeout or an interrupt, the search ends promptly with its best result so far.
//!
//! A *stage* searches one *language*: the clauses within given limits on size, bound variables and literals.
//! A *circuit* is the SAT encoding of one step of a finite instance.

use std::collections::BTreeSet;
use std::panic::resume_unwind;
use std::sync::atomic::{AtomicBool, Ordering};
use std::sync::mpsc;
use std::thread;
use std::time::{Duration, Instant};

use anyhow::{Result, bail};
use engine::attempt::Solving;
use engine::driver::Front;
use engine::learning::Request;
use engine::model::outcome::ModelOutcome;
use engine::stop::{Reason, Stop};
use eval::search::Predicate;
use eval::successors::SpecPlan;
use lang::ast::UnitKind;
use lang::ids::Id;
use lang::typed::{Expr, FactKind};
use refute::process_time;
use solver::discharge::{CallCache, Waste};

use crate::bounded::BoundedClaims;
use crate::choose::Chooser;
use crate::counterexamples::Claims;
use crate::counterexamples::circuit::Circuits;
use crate::pool::Pool;
use crate::proof::{Effort, Prover};
use crate::protocol::{demanded_protocol, extract_protocol};
use crate::relax::relax_choices;
use crate::result::{InferenceOutcome, InferenceResult, PartialResult};
use crate::separate::{Language, Separator};
use crate::stage::{StageContext, StageOutcome};
use crate::states::{Explorer, InstanceId, InstanceSet, STACK_BYTES};
use crate::typing::infer_type_invariant;
use crate::violation::ViolationSearch;
use crate::vocabulary::unused::{usable_predicates, with_synthetic_uses};
use crate::vocabulary::{Vocabulary, extract_vocabulary};

/// The proof of the unedited module may take the total time divided by one of these numbers: the first if its
/// properties have no counterexample to induction.
const SHARES_FOR_UNEDITED: [u32; 2] = [4, 20];
/// The first breadth-first search for a violation is limited to `FIRST_STATES` states and to the total time
/// divided by `SHARE_FOR_VIOLATIONS`. A search without a state limit runs after the last stage.
const FIRST_STATES: usize = 1_000;
const SHARE_FOR_VIOLATIONS: u32 = 20;
/// The delay after which a second thread searches for violations far from the initial states.
const DEEP_SEARCH_DELAY: Duration = Duration::from_secs(2);
/// That search takes up to three cores, so in a long run it gets only this share of the time, or the minimum.
const SHARE_FOR_DEEP_SEARCH: u32 = 10;
const MIN_DEEP_SEARCH: Duration = Duration::from_secs(60);

/// The share of the time, in percent, after which no more clauses are learned; the rest is for proving the
/// inductive part. It is smaller for a [`Budget`], which is too short for a proof otherwise.
const LEARNING_PERCENT: u32 = 85;
const BUDGET_LEARNING_PERCENT: u32 = 75;
/// The share, in percent, of the time until the prover's backstop that inference may take.
const RUN_PERCENT: u32 = 80;

/// The clause language of each stage, from least to most expressive.
const STAGES: [Language; 3] = [
    Language {
        cost: 13,
        n_names: 3,
        n_literals: 4,
        n_state_domains: 2,
        n_scopes: 200,
        n_atoms: 400,
        aggregate_cost: 7,
    },
    Language {
        cost: 17,
        n_names: 4,
        n_literals: 4,
        n_state_domains: 3,
        n_scopes: 700,
        n_atoms: 1_200,
        aggregate_cost: 0,
    },
    Language {
        cost: 24,
        n_names: 5,
        n_literals: 6,
        n_state_domains: 4,
        n_scopes: 1_500,
        n_atoms: 3_000,
        aggregate_cost: 0,
    },
];

/// The options of invariant inference.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct Options {
    /// The time limit.
    pub time: Duration,
    /// The number of elements of each constant set in the main instance.
    pub size: u32,
    /// The maximum number of bound variables in a conjunct.
    pub n_names: usize,
    /// The maximum number of literals in a conjunct.
    pub n_literals: usize,
    /// The seed of random walks.
    pub seed: u64,
    /// The budget, if inference runs as a strategy of the prover. The prover has then already tried the unedited
    /// module and searched for violations.
    pub budget: Option<Budget>,
}

/// Limits that do not depend on the load of the machine.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct Budget {
    /// The number of counterexamples to induction that may be excluded.
    pub n_counterexamples: usize,
    /// The number of selections of conjuncts that may be given to the prover.
    pub n_proofs: usize,
    /// The resource units that the prover may spend on them in vain.
    pub waste: u64,
    /// The processor time of this process, without its solvers.
    pub processor_time: Duration,
    /// Whether only a type invariant is tried if the properties have no counterexample to induction.
    pub needs_counterexample: bool,
}

impl Default for Options {
    fn default() -> Self {
        Self { time: Duration::from_secs(60), size: 3, n_names: 5, n_literals: 6, seed: 0, budget: None }
    }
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
    let request =
        Request::Properties { implied: BTreeSet::new(), proved: BTreeSet::new(), refuted: BTreeSet::new() };
    infer_for(front, solving, options, &request, report_progress)
}

/// [`infer`], for a request of the prover.
pub(crate) fn infer_for(
    front: &Front,
    solving: &Solving<'_>,
    options: Options,
    request: &Request,
    report_progress: &(dyn Fn(&str) + Sync),
) -> Result<InferenceResult> {
    let (start, first_time) = (Instant::now(), process_time());
    let time_left = || solving.waste.and_then(Waste::time_left);
    let first_left = time_left();
    // Whether this share of the time, of the budget's processor time, or of its part of the run's is spent.
    let is_spent = move |percent: u32| {
        let used = process_time().zip(first_time).map(|(now, first)| now.saturating_sub(first));
        start.elapsed() >= options.time * percent / 100
            || options.budget.zip(used).is_some_and(|(it, used)| used >= it.processor_time * percent / 100)
            || (first_left.zip(time_left())).is_some_and(|(first, now)| {
                first.saturating_sub(now) >= first * RUN_PERCENT / 100 * percent / 100
            })
    };
    let learning_percent = if options.budget.is_some() { BUDGET_LEARNING_PERCENT } else { LEARNING_PERCENT };
    let is_late = &AtomicBool::new(false);
    let poll = move || {
        is_late.store(is_spent(learning_percent), Ordering::Relaxed);
        is_spent(100)
    };
    solving.stop.with_limit(poll, |stop| {
        // Successive selections of conjuncts share many solver calls.
        let calls = CallCache::default();
        let prover = Prover {
            front,
            solving: Solving { stop, calls: solving.calls.or(Some(&calls)), ..*solving },
            wants_all: options.budget.is_none(),
            restated: &[],
        };
        let clock = Clock { stop, is_late, deadline: start + options.time };
        run_inference(prover, options, request, &clock, report_progress)
    })
}

/// The time limits of a run.
struct Clock<'a> {
    stop: &'a Stop,
    /// Set a little earlier, when no more clauses may be learned.
    is_late: &'a AtomicBool,
    deadline: Instant,
}

fn run_inference(
    prover: Prover<'_>,
    options: Options,
    request: &Request,
    clock: &Clock<'_>,
    on_progress: &(dyn Fn(&str) + Sync),
) -> Result<InferenceResult> {
    let Some(typed) = &prover.front.typed else { bail!("the module has errors") };
    let (protocol, mut module, unused) = match request {
        Request::Properties { implied, proved, refuted } => {
            let (module, unused) = with_synthetic_uses(prover.front, typed);
            let mut protocol = extract_protocol(&module, implied, refuted);
            if let Some(protocol) = &mut protocol {
                protocol.claims_of_theorems.retain(|(fact, _)| !proved.contains(&module.facts[*fact].name));
            }
            (protocol, module, unused)
        }
        Request::Premises(demand) => {
            (demanded_protocol(&demand.module, demand), demand.module.clone(), Vec::new())
        }
    };
    let Some(mut protocol) = protocol else {
        bail!(
            "`{}` has no invariant to prove: add `THEOREM Spec => []Safe`, or use `--invariant`",
            typed.name
        );
    };
    // The module of a demand may have an invariant that was inferred earlier, and that the user's text lacks.
    protocol.predicates.retain(|it| it.span.file.index() < prover.front.sources.files.len());
    // An `ASSUME` that the TLC configuration violates must not be written into the module.
    if let Some(model) = &prover.front.model {
        protocol.implicit_assumption.take_if(|assumed| {
            let has_values = model.family().has_values();
            has_values && model.evaluate(&[lang::print_typed::expr(&module, assumed)]) != [Some(true)]
        });
    }
    let mut phrase_sources = vec![protocol.next.clone()];
    phrase_sources.extend(unused);
    phrase_sources.extend(protocol.claims.iter().map(|claim| claim.formula.clone()));
    phrase_sources.extend(protocol.step_claims.iter().map(|(_, step)| step.clone()));
    phrase_sources.extend(usable_predicates(prover.front, &module, &protocol));
    let assumed =
        module.facts.iter().filter(|fact| fact.kind != FactKind::Theorem).map(|fact| &fact.statement);
    let other_sources: Vec<Expr> = assumed.chain([&protocol.init]).cloned().collect();
    let vocabulary =
        extract_vocabulary(&mut module, &phrase_sources, &other_sources, &named_instances(prover.front));
    let claims = protocol.claim_texts(&module);
    // The edit cannot precede the theorems of an extended module.
    let restated =
        protocol.theorems.iter().chain(&protocol.abandoned).map(|position| &module.facts[*position]);
    let restated = restated.filter(|fact| options.budget.is_some() || !fact.root);
    let restated: Vec<String> = restated.map(|fact| fact.name.clone()).collect();
    let prover = Prover { restated: &restated, ..prover };
    let bounded = &BoundedClaims::new(&mut module, &protocol);
    let found = {
        let steps = SpecPlan::new(&module, &protocol.safety_spec);
        let relaxed = relax_choices(&module);
        let relaxed_steps = relaxed.as_ref().map(|relaxed| SpecPlan::new(relaxed, &protocol.safety_spec));
        let mut explorer = Explorer {
            module: &module,
            protocol: &protocol,
            steps: &steps,
            sampling_steps: relaxed_steps.as_ref().unwrap_or(&steps),
            bounded,
            options,
            is_late: clock.is_late,
            stop: clock.stop,
            n_workers: prover.solving.n_workers,
        };
        on_progress("sampling reachable states");
        let configured = prover.front.model.as_ref().and_then(|model| model.similar_instance(&module));
        tracing::debug!(
            is_configured = configured.is_some(),
            is_relaxed = relaxed.is_some(),
            "picking instances"
        );
        let instances = explorer.pick_instances(&prover.front.sources, configured);
        let first = instances.as_ref().ok().and_then(|it| it.instances.iter().next());
        if relaxed.is_some() && !first.is_some_and(|it| explorer.tolerates_relaxation(it)) {
            explorer.sampling_steps = &steps;
        }
        Inference { prover, explorer, deadline: clock.deadline, report_progress: on_progress }
            .run(&vocabulary, instances)?
    };
    let model = prover
        .front
        .model
        .as_ref()
        // The prover has checked the model already.
        .filter(|_| options.budget.is_none())
        .map(|model| ModelOutcome::from_check(model, model.check(&prover.solving)));
    Ok(InferenceResult { module, claims, outcome: found, model })
}

/// The names of the module's instances that have no parameters.
fn named_instances(front: &Front) -> Vec<&str> {
    let definitions = front.ast.units.iter().filter_map(|unit| {
        if let UnitKind::InstanceDef(definition) = &unit.kind { Some(definition) } else { None }
    });
    definitions.filter(|it| it.params.is_empty()).map(|it| it.name.text.as_str()).collect()
}

/// One run of inference on a module.
struct Inference<'a> {
    prover: Prover<'a>,
    explorer: Explorer<'a>,
    deadline: Instant,
    report_progress: &'a (dyn Fn(&str) + Sync),
}

impl Inference<'_> {
    fn run(&self, vocabulary: &Vocabulary, instances: Result<InstanceSet>) -> Result<InferenceOutcome> {
        let explorer = self.explorer;
        let Explorer { options, stop, .. } = explorer;
        let natural =
            instances.as_ref().ok().and_then(|instances| instances.instances.iter().next().cloned());
        let search = || match instances {
            Ok(instances) => self.infer_conjuncts(vocabulary, &instances),
            Err(no_states) => self.prove_unchanged(Effort::Full)?.ok_or(no_states),
        };
        if options.budget.is_some() {
            return search();
        }
        let near =
            |instance| explorer.search_violation(instance, FIRST_STATES, options.time / SHARE_FOR_VIOLATIONS);
        if let Some(ViolationSearch::Violated(violation)) = natural.as_ref().map(near) {
            return Ok(InferenceOutcome::Violation(violation));
        }
        // The longer the search for an invariant takes, the more likely it is that a property is violated.
        let (searching, search_ends) = mpsc::channel::<()>();
        let (deep_search_running, deep_search_ends) = mpsc::channel::<()>();
        let deep_search = move || {
            let _ = search_ends.recv_timeout(DEEP_SEARCH_DELAY);
            let until = Instant::now() + MIN_DEEP_SEARCH.max(options.time / SHARE_FOR_DEEP_SEARCH);
            let search = |stop: &Stop| Explorer { stop, ..explorer }.deep_violation(natural.as_ref());
            let violation = stop.with_limit(|| Instant::now() >= until, search);
            if violation.is_some() {
                stop.set(Reason::Time);
            }
            drop(deep_search_running);
            violation
        };
        thread::scope(|scope| {
            let deep_search =
                thread::Builder::new().stack_size(STACK_BYTES).spawn_scoped(scope, deep_search)?;
            let outcome = search();
            let grace_period = match &outcome {
                Ok(InferenceOutcome::Partial(_)) | Err(_) => options.time / SHARE_FOR_VIOLATIONS,
                Ok(
                    InferenceOutcome::AlreadyProved(_)
                    | InferenceOutcome::Invariant(_)
                    | InferenceOutcome::Violation(_),
                ) => Duration::ZERO,
            };
            drop(searching);
            let _ = deep_search_ends.recv_timeout(grace_period);
            stop.set(Reason::Time);
            let violation = deep_search.join().unwrap_or_else(|panic| resume_unwind(panic));
            violation.map_or(outcome, |violation| Ok(InferenceOutcome::Violation(violation)))
        })
    }

    /// Searches for conjuncts, with the circuits of instances that are small enough.
    fn infer_conjuncts(&self, vocabulary: &Vocabulary, instances: &InstanceSet) -> Result<InferenceOutcome> {
        let Some(first) = instances.instances.ids().next() else {
            return Ok(self.partial_outcome(PartialResult::default()));
        };
        let Self { prover, explorer, report_progress: on_progress, deadline, .. } = *self;
        let Explorer { module, protocol, stop, .. } = explorer;
        let is_over = || stop.is_set();
        let is_late = || stop.is_set() || explorer.is_late.load(Ordering::Relaxed);
        let pool = Pool::new(explorer, instances, Separator::new(module, vocabulary, &is_late, &is_over));
        if let Some(violation) = pool.violation {
            return Ok(InferenceOutcome::Violation(violation));
        }
        let best = PartialResult { n_states: pool.reached_states().len(), ..PartialResult::default() };
        let typing = &infer_type_invariant(module, protocol, vocabulary, instances, &pool.reached_states());
        let mut claims = protocol.claims.clone();
        let added = typing.added.iter().cloned().zip(typing.texts.iter().cloned());
        claims.extend(added.map(|(formula, name)| Predicate { name, formula, reads_state: true }));
        let n_written = protocol.claims.len();
        let bounded = &[&explorer.bounded.of_states, &claims[n_written..]].concat();
        let claims = Claims { of_states: &claims, bounded, n_written, of_steps: &protocol.step_claims };
        let mut circuits = Circuits::new(explorer, &typing.constraints, claims, deadline, &is_over);
        circuits.add_first(&pool, first, instances.smallest);
        let mut chooser = Chooser::new(explorer, pool, claims, circuits);
        let is_inductive = !chooser.has_counterexample(false);
        let wants_only_types =
            is_inductive && explorer.options.budget.is_some_and(|it| it.needs_counterexample);
        // If the properties are already inductive, no conjunct is missing, but an assumption may be.
        let is_asked = is_inductive && explorer.options.budget.is_none();
        if is_asked
            && let Some(violation) =
                explorer.violation_without_distinctness(explorer.options.time / SHARE_FOR_VIOLATIONS)
        {
            return Ok(InferenceOutcome::Violation(violation));
        }
        // An unsuccessful proof is slow, so skip it if the properties are not inductive and the module has no
        // other facts that could help.
        if is_inductive || protocol.has_unused_facts(module, &typing.added) {
            let effort = if is_inductive { Effort::Full } else { Effort::Brief };
            let until =
                Instant::now() + explorer.options.time / SHARES_FOR_UNEDITED[usize::from(!is_inductive)];
            let prove = |stop: &Stop| {
                let prover = Prover { solving: Solving { stop, ..prover.solving }, ..prover };
                Inference { prover, ..*self }.prove_unchanged(effort)
            };
            if let Some(outcome) = stop.with_limit(|| Instant::now() >= until, prove)? {
                return Ok(outcome);
            }
        }
        let context = StageContext {
            prover,
            explorer,
            report_progress: on_progress,
            vocabulary,
            typing,
            claims,
            chooser,
            best,
            first_waste: prover.waste(),
            has_tried_shortcuts: false,
            deferred: None,
            n_proofs_left: explorer.options.budget.map_or(usize::MAX, |budget| budget.n_proofs),
        };
        if wants_only_types {
            return Ok(match context.prove_with_types()? {
                Some(invariant) => InferenceOutcome::Invariant(invariant),
                None => self.partial_outcome(PartialResult { is_inductive, ..context.best }),
            });
        }
        self.run_stages(context, first)
    }

    /// Tries to prove the unedited module.
    fn prove_unchanged(&self, effort: Effort) -> Result<Option<InferenceOutcome>> {
        let Explorer { module, protocol, options, .. } = self.explorer;
        if options.budget.is_some() {
            return Ok(None);
        }
        (self.report_progress)("proving the module without new conjuncts");
        let facts: Vec<String> =
            protocol.theorems.iter().map(|position| module.facts[*position].name.clone()).collect();
        Ok(Prover { restated: &[], ..self.prover }
            .prove_unchanged(&facts, effort)?
            .map(|run| InferenceOutcome::AlreadyProved(Box::new(run))))
    }

    /// Runs the stages. If none finds a proof, searches the first instance for a violation.
    fn run_stages(&self, mut context: StageContext<'_>, first: InstanceId) -> Result<InferenceOutcome> {
        let Options { n_names, n_literals, time, .. } = self.explorer.options;
        let goals = context.chooser.proof_graph().1;
        if let Some(path) = goals.into_iter().find_map(|goal| context.chooser.known_counterexample(goal, &[]))
        {
            context.record_induction_failure(path);
        }
        let limited = |it: Language| Language {
            n_names: it.n_names.min(n_names),
            n_literals: it.n_literals.min(n_literals),
            ..it
        };
        for (number, language) in STAGES.into_iter().enumerate() {
            tracing::debug!("stage {}", number + 1);
            (self.report_progress)(&format!("inferring conjuncts, stage {} of {}", number + 1, STAGES.len()));
            context.chooser.pool.set_language(limited(language));
            match context.run_stage(number + 1 == STAGES.len())? {
                StageOutcome::Proved(invariant) => return Ok(InferenceOutcome::Invariant(invariant)),
                StageOutcome::Hopeless => return Ok(self.partial_outcome(context.best)),
                StageOutcome::NotFound if context.chooser.pool.is_over() || !context.may_prove() => {
                    break;
                }
                StageOutcome::NotFound => context.chooser.pool.grow_once(),
            }
        }
        let stopped = self.explorer.is_late.load(Ordering::Relaxed).then_some(Reason::Time);
        let mut lemmas = None;
        if context.chooser.pool.violation.is_none()
            && !self.explorer.protocol.includes_stuttering
            && !self.explorer.stop.is_set()
        {
            context.chooser.pool.set_language(limited(STAGES[0]));
            lemmas = context.prove_lemmas()?;
        }
        let n_states = context.chooser.pool.reached_states().len();
        let best = PartialResult { lemmas, stopped, n_states, ..context.best };
        if self.explorer.options.budget.is_some() && context.chooser.pool.violation.is_none() {
            return Ok(self.partial_outcome(best));
        }
        (self.report_progress)("searching for a violation");
        let instance = context.chooser.pool.instance(first);
        let search = || self.explorer.search_violation(instance, usize::MAX, time);
        Ok(match context.chooser.pool.violation.map_or_else(search, ViolationSearch::Violated) {
            ViolationSearch::Violated(violation) => InferenceOutcome::Violation(violation),
            ViolationSearch::Exhausted => self.partial_outcome(PartialResult { is_exhaustive: true, ..best }),
            ViolationSearch::Incomplete => self.partial_outcome(best),
        })
    }

    fn partial_outcome(&self, best: PartialResult) -> InferenceOutcome {
        InferenceOutcome::Partial(Box::new(PartialResult {
            stopped: self.explorer.stop.reason().or(best.stopped),
            ..best
        }))
    }
}
