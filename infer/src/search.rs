//! The top level of inference: samples states, tries the unedited module, then runs stages with increasingly
//! expressive clause languages.
//!
//! Invariant: after a timeout or an interrupt, the search ends promptly with its best result so far.

use std::panic::resume_unwind;
use std::sync::mpsc::{self, RecvTimeoutError};
use std::thread;
use std::time::{Duration, Instant};

use anyhow::{Result, bail};
use engine::attempt::Solving;
use engine::driver::Front;
use engine::model::outcome::ModelOutcome;
use engine::stop::{Reason, Stop};
use eval::search::conjuncts;
use eval::successors::Steps;
use lang::typed::{Expr, FactKind};
use refute::{OneStep, StepOf};
use solver::backend::Limits;

use crate::answer::{Answer, Found, Partial};
use crate::choose::{Chooser, Claims};
use crate::pool::Pool;
use crate::proof::{Effort, Prover};
use crate::protocol::protocol;
use crate::separate::{Language, Separator};
use crate::stage::{Bench, Ending};
use crate::states::{Explorer, STACK_BYTES, WorldId, Worlds};
use crate::typing::typing;
use crate::violation::Searched;
use crate::vocabulary::unused::{predicates, with_uses};
use crate::vocabulary::{Vocabulary, vocabulary};

/// The interval at which the deadline and the interrupt flag are polled.
const TICK: Duration = Duration::from_millis(20);
/// The time limit for one verification condition. It is short because other conjuncts can be tried instead.
const CONDITION: Duration = Duration::from_secs(5);
/// The first breadth-first search for a violation is limited to `FIRST_STATES` states and to the total time
/// divided by `SHARE_FOR_VIOLATIONS`. A search without a state limit runs after the last stage.
const FIRST_STATES: usize = 1_000;
const SHARE_FOR_VIOLATIONS: u32 = 20;
/// The delay after which a second thread searches for violations far from the initial states.
const BEFORE_DOUBT: Duration = Duration::from_secs(2);

/// The clause language of each stage, from least to most expressive.
const STAGES: [Language; 3] = [
    Language { cost: 13, n_names: 3, n_literals: 4, n_scopes: 200, n_atoms: 400 },
    Language { cost: 17, n_names: 4, n_literals: 4, n_scopes: 300, n_atoms: 1_200 },
    Language { cost: 24, n_names: 5, n_literals: 6, n_scopes: 600, n_atoms: 3_000 },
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
    /// Whether the caller has already tried to prove the unedited module, and found no violation.
    pub is_tried: bool,
}

impl Default for Options {
    fn default() -> Self {
        Self { time: Duration::from_secs(60), size: 3, n_names: 5, n_literals: 6, seed: 0, is_tried: false }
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
    tell: &(dyn Fn(&str) + Sync),
) -> Result<Answer> {
    let deadline = Instant::now() + options.time;
    let stop = Stop::default();
    let (done, is_done) = mpsc::channel::<()>();
    let (own, user) = (&stop, solving.stop);
    thread::scope(|scope| {
        scope.spawn(move || {
            while is_done.recv_timeout(TICK) == Err(RecvTimeoutError::Timeout) {
                let is_late = (Instant::now() >= deadline).then_some(Reason::Time);
                if let Some(reason) = user.reason().or(is_late) {
                    own.set(reason);
                    break;
                }
            }
        });
        let timeout = solving.limits.timeout.min(CONDITION);
        let limits = Limits { timeout, ..solving.limits };
        let prover = Prover {
            front,
            solving: Solving { stop: &stop, limits, ..*solving },
            wants_all: !options.is_tried,
        };
        let answer = answer(prover, options, (&stop, deadline), tell);
        drop(done);
        answer
    })
}

fn answer(
    prover: Prover<'_>,
    options: Options,
    (stop, deadline): (&Stop, Instant),
    tell: &(dyn Fn(&str) + Sync),
) -> Result<Answer> {
    let Some(typed) = &prover.front.typed else { bail!("the module has errors") };
    let (mut module, unused) = with_uses(prover.front, typed);
    let Some(mut protocol) = protocol(&module) else {
        bail!(
            "`{}` has no invariant to prove: add `THEOREM Spec => []Safe`, or use `--invariant`",
            typed.name
        );
    };
    // An `ASSUME` that the TLC configuration violates must not be written into the module.
    if let Some(model) = &prover.front.model {
        protocol.unsaid.take_if(|assumed| {
            let has_values = model.family().has_values();
            has_values && model.evaluate(&[lang::print_typed::expr(&module, assumed)]) != [Some(true)]
        });
    }
    let mut spoken = vec![protocol.next.clone()];
    spoken.extend(unused);
    spoken.extend(protocol.claims.iter().map(|claim| claim.formula.clone()));
    spoken.extend(protocol.refined.iter().map(|(_, step)| step.clone()));
    spoken.extend(predicates(prover.front, &module, &protocol));
    let assumed =
        module.facts.iter().filter(|fact| fact.kind != FactKind::Theorem).map(|fact| &fact.statement);
    let silent: Vec<Expr> = assumed.chain([&protocol.init]).cloned().collect();
    let vocabulary = vocabulary(&mut module, &spoken, &silent);
    let claims = protocol.told(&module);
    let found = {
        let steps = Steps::new(&module, &protocol.behaviour);
        let n_workers = prover.solving.n_workers;
        let explorer =
            Explorer { module: &module, protocol: &protocol, steps: &steps, options, stop, n_workers };
        Search { prover, explorer, deadline, tell }.run(&vocabulary)?
    };
    let model = prover
        .front
        .model
        .as_ref()
        .map(|model| ModelOutcome::of_check(prover.front, model, model.check(&prover.solving)));
    Ok(Answer { module, claims, found, model })
}

/// One run of inference on a module.
struct Search<'a> {
    prover: Prover<'a>,
    explorer: Explorer<'a>,
    deadline: Instant,
    tell: &'a (dyn Fn(&str) + Sync),
}

impl Search<'_> {
    fn run(&self, vocabulary: &Vocabulary) -> Result<Found> {
        let Self { prover, explorer, tell, .. } = *self;
        let Explorer { options, stop, .. } = explorer;
        tell("sampling reachable states");
        let worlds = explorer.worlds(&prover.front.sources);
        let natural = worlds.as_ref().ok().and_then(|worlds| worlds.instances.iter().next().cloned());
        let search = || match worlds {
            Ok(worlds) => self.conjuncts(vocabulary, &worlds),
            Err(no_states) => self.as_it_is(Effort::Full)?.ok_or(no_states),
        };
        if options.is_tried {
            return search();
        }
        let near = |instance| explorer.violation(instance, FIRST_STATES, options.time / SHARE_FOR_VIOLATIONS);
        if let Some(Searched::Violated(violation)) = natural.as_ref().map(near) {
            return Ok(Found::Violation(violation));
        }
        // The longer the search for an invariant takes, the more likely it is that a property is violated.
        let (searching, search_ends) = mpsc::channel::<()>();
        let (doubting, doubt_ends) = mpsc::channel::<()>();
        let doubt = move || {
            let _ = search_ends.recv_timeout(BEFORE_DOUBT);
            let violation = explorer.far_violation(natural.as_ref());
            stop.set(Reason::Time);
            drop(doubting);
            violation
        };
        thread::scope(|scope| {
            let doubt = thread::Builder::new().stack_size(STACK_BYTES).spawn_scoped(scope, doubt)?;
            let found = search();
            let patience = match &found {
                Ok(Found::Partial(partial)) if partial.is_too_large || partial.endless.is_some() => {
                    options.time
                }
                Ok(Found::Partial(_)) | Err(_) => options.time / SHARE_FOR_VIOLATIONS,
                Ok(Found::Nothing(_) | Found::Invariant(_) | Found::Violation(_)) => Duration::ZERO,
            };
            drop(searching);
            let _ = doubt_ends.recv_timeout(patience);
            stop.set(Reason::Time);
            let violation = doubt.join().unwrap_or_else(|panic| resume_unwind(panic));
            violation.map_or(found, |violation| Ok(Found::Violation(violation)))
        })
    }

    /// Searches for conjuncts, starting with the circuit of the first instance only.
    fn conjuncts(&self, vocabulary: &Vocabulary, worlds: &Worlds) -> Result<Found> {
        let Some(first) = worlds.instances.ids().next() else { return Ok(self.partial(Partial::default())) };
        let Self { prover, explorer, tell, deadline, .. } = *self;
        let Explorer { module, protocol, stop, .. } = explorer;
        let is_over = || stop.is_set();
        let pool =
            Pool::new(explorer, worlds, Separator::new(module, vocabulary, &worlds.instances, &is_over));
        if let Some(violation) = pool.violation {
            return Ok(Found::Violation(violation));
        }
        let best = Partial { n_states: pool.reached().len(), endless: pool.endless(), ..Partial::default() };
        if best.endless.is_some() {
            return Ok(self.as_it_is(Effort::Full)?.unwrap_or_else(|| self.partial(best)));
        }
        let typing = &typing(module, protocol, vocabulary, (worlds, &pool.reached()));
        let mut claims = protocol.claims.clone();
        claims.extend(typing.added.iter().flat_map(|added| conjuncts(module, "typing", added)));
        let claims: &[Expr] = &claims.into_iter().map(|claim| claim.formula).collect::<Vec<_>>();
        let circuit = &|world: WorldId| {
            let (instance, next) = (&worlds.instances[world], &protocol.next);
            let of = StepOf { module, instance, typing: &typing.places, next, is_exhaustive: true };
            let step = OneStep::new(&of, (stop.flag(), deadline), &is_over);
            (!step.is_incomplete()).then_some((world, step))
        };
        let Some(step) = circuit(first) else {
            return Ok(self
                .as_it_is(Effort::Full)?
                .unwrap_or_else(|| self.partial(Partial { is_too_large: !is_over(), ..best })));
        };
        let mut chooser = Chooser::new(
            pool,
            Claims { init: &protocol.init, of_states: claims, of_steps: &protocol.refined },
            step,
        );
        let is_inductive = chooser.claims().all(|claim| chooser.breach(claim, &[]).is_none());
        // If the properties are already inductive, no conjunct is missing, but an assumption may be.
        let is_asked = is_inductive && !explorer.options.is_tried;
        if is_asked
            && let Some(violation) = explorer.where_alike(explorer.options.time / SHARE_FOR_VIOLATIONS)
        {
            return Ok(Found::Violation(violation));
        }
        // An unsuccessful proof is slow, so skip it if the properties are not inductive and the module has no
        // other facts that could help.
        if (is_inductive || protocol.leaves_out_some(module))
            && let Some(found) = self.as_it_is(if is_inductive { Effort::Full } else { Effort::Brief })?
        {
            return Ok(found);
        }
        self.stages(
            Bench { prover, explorer, tell, vocabulary, typing, claims, worlds, circuit, chooser, best },
            first,
        )
    }

    /// Tries to prove the unedited module.
    fn as_it_is(&self, effort: Effort) -> Result<Option<Found>> {
        let Explorer { module, protocol, options, .. } = self.explorer;
        if options.is_tried {
            return Ok(None);
        }
        (self.tell)("proving the module without new conjuncts");
        let facts: Vec<String> =
            protocol.theorems.iter().map(|position| module.facts[*position].name.clone()).collect();
        Ok(self.prover.as_it_is(&facts, effort)?.map(|run| Found::Nothing(Box::new(run))))
    }

    /// Runs the stages. If none finds a proof, searches the first instance for a violation.
    fn stages(&self, mut bench: Bench<'_>, first: WorldId) -> Result<Found> {
        let Options { n_names, n_literals, time, .. } = self.explorer.options;
        bench.note_breach();
        for (number, own) in STAGES.into_iter().enumerate() {
            (self.tell)(&format!("inferring conjuncts, stage {} of {}", number + 1, STAGES.len()));
            let (n_names, n_literals) = (own.n_names.min(n_names), own.n_literals.min(n_literals));
            bench.chooser.pool.speak(Language { n_names, n_literals, ..own });
            match bench.stage()? {
                Ending::Proved(invariant) => return Ok(Found::Invariant(invariant)),
                Ending::Hollow => return Ok(self.partial(bench.best)),
                Ending::Nothing if bench.chooser.pool.is_over() => break,
                Ending::Nothing => bench.chooser.pool.grow(),
            }
        }
        let best = Partial { n_states: bench.chooser.pool.reached().len(), ..bench.best };
        (self.tell)("searching for a violation");
        let search = || self.explorer.violation(&bench.worlds.instances[first], usize::MAX, time);
        Ok(match bench.chooser.pool.violation.map_or_else(search, Searched::Violated) {
            Searched::Violated(violation) => Found::Violation(violation),
            Searched::All => self.partial(Partial { is_all: true, ..best }),
            Searched::Some => self.partial(best),
        })
    }

    fn partial(&self, best: Partial) -> Found {
        Found::Partial(Box::new(Partial { stopped: self.explorer.stop.reason(), ..best }))
    }
}
