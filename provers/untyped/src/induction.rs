//! Has the kernel search for proofs of all theorems about one specification at once (the crate `untyped`).
//!
//! Sound: the kernel proves a theorem from the source and from assumptions alone. Only formulas pass between it and the
//! sorted prover, as candidates.

mod kept;
mod proofs;
mod tables;

use std::collections::{BTreeMap, BTreeSet};
use std::time::Duration;

use anyhow::Result;
use budget::Work;
use instances::sampled_counterexamples::supports::SampledSupports;
use instances::sampled_states::SampledStates;
use kernel::certificate::ModuleProof;
use problem::assumption_texts::implicit_texts;
use problem::ledger::{Assumptions, FilledTable, Finding, Ledger};
use problem::method::{End, Method, Turn};
use problem::{Problem, kernel_source};
use resources::Resources;
use resources::usage::timed;
use solver::backend::Limits;
pub use untyped::Effort;
use untyped::pool::Pool;
use untyped::table::Filling;
pub use untyped::table::Reach;
use untyped::{Lemma, Outcome, Request, Samples};

pub use self::kept::KeptProofs;
pub use self::tables::TablePass;

/// The processor time of one query. A matching loop is slow to use up resource units.
const CALL_TIME: Duration = Duration::from_secs(3);

/// What the turns of one search share.
pub struct Inductions {
    settings: Settings,
    /// The tables of earlier runs, the most promising first.
    kept: Vec<ModuleProof>,
    /// The passes that each theorem has had.
    passes: BTreeSet<(usize, PassKey)>,
    /// The source, and whether the written proofs had been checked when it was made.
    source: Option<(kernel::Source, bool)>,
    /// The queries so far, which later searches need not pay for.
    queries: Option<Pool>,
    /// The other costs of the last search for a theorem. The next one repeats that work before it gets any further.
    overheads: BTreeMap<usize, u64>,
}

/// The settings in which two searches differ.
#[derive(Clone, Debug)]
pub struct Settings {
    /// Whether conjuncts are proposed.
    pub adds_invariants: bool,
    /// Whether states may be sampled.
    pub samples_states: bool,
    /// Whether each proof is announced as soon as it is found.
    pub announces_proofs: bool,
    /// The names of the author's conjuncts.
    pub conjuncts: Vec<String>,
    /// The name under which the cache has the results of the queries.
    pub cache_entry: String,
}

/// The candidates and the effort of one search.
#[derive(Clone, Copy, Debug)]
pub struct Pass<'a> {
    /// How hard it tries.
    pub effort: Effort,
    /// Formulas that may be invariants.
    pub conjectures: &'a [String],
    /// Whether states are sampled, from which more than types can be proposed.
    pub proposes_clauses: bool,
}

/// What the kernel is asked to do for some theorems.
#[derive(Clone, Copy)]
struct Job<'a> {
    pass: Pass<'a>,
    /// The conjuncts of a stored proof. If there are any, nothing else is proposed.
    lemmas: &'a [Lemma],
    /// How the table is filled, if the author's conjuncts and the properties are meant to be inductive together.
    table: Option<Filling<'a>>,
}

impl Job<'_> {
    /// The induction of what is stated, for which only types are proposed.
    const AS_STATED: Self = Self {
        pass: Pass { effort: Effort::Thorough, conjectures: &[], proposes_clauses: false },
        lemmas: &[],
        table: None,
    };
}

/// All on which the result of a pass depends, besides its theorems and its work.
#[derive(Clone, PartialEq, Eq, PartialOrd, Ord)]
struct PassKey {
    effort: Effort,
    proposes_clauses: bool,
    reach: Option<Reach>,
    conjectures: Vec<String>,
    excluding: Assumptions,
}

/// A search for proofs of some theorems, unless they have had its pass.
struct Search<'a> {
    inductions: &'a mut Inductions,
    theorems: Vec<usize>,
    pass: Pass<'a>,
}

impl Method for Search<'_> {
    fn name(&self) -> String {
        format!("kernel, {:?}", self.pass.effort).to_lowercase()
    }

    fn is_due(&mut self, _: &Ledger) -> bool {
        !self.theorems.is_empty()
    }

    fn run(&mut self, turn: &mut Turn<'_>) -> Result<End> {
        let Self { inductions, theorems, pass } = self;
        let key = |ledger: &Ledger, theorem: usize| PassKey {
            effort: pass.effort,
            proposes_clauses: pass.proposes_clauses,
            reach: None,
            conjectures: pass.conjectures.to_vec(),
            excluding: ledger.violation(theorem).map_or_default(|it| it.excluding.clone()),
        };
        inductions.refresh_source(turn);
        let ledger = turn.ledger();
        theorems.retain(|theorem| {
            ledger.lacks_proof(*theorem)
                && !inductions.passes.contains(&(*theorem, key(ledger, *theorem)))
                && ledger.violation(*theorem).is_none_or(|it| !it.is_conditional)
                && ledger.offer().shapes.get(theorem).is_some_and(|it| it.is_safety)
        });

        let (problem, budget) = (turn.problem, turn.allowance.share);
        while let Some(first) =
            theorems.first().copied().filter(|_| !budget.is_exhausted() && !turn.resources.stop.is_set())
        {
            let own = key(turn.ledger(), first);
            let mut together = related(problem, turn.ledger(), first);
            together.retain(|theorem| {
                theorems.contains(theorem)
                    && key(turn.ledger(), *theorem) == own
                    && lacks_sorts(problem, *theorem) == lacks_sorts(problem, first)
            });

            // They may take twice their even part.
            let count = |all: &[usize]| u32::try_from(all.len()).unwrap_or(u32::MAX);
            let part =
                (budget.left() / count(theorems)).saturating_mul(2 * count(&together)).min(budget.left());
            let mut offered = turn.ledger().offer().granted.clone();
            offered.extend(own.excluding.clone());
            let job = Job { pass: *pass, ..Job::AS_STATED };
            let (mut attempted, _) = inductions.search(turn, &together, &offered, job, part);

            // A theorem that the kernel ignores beside another may have a specification of its own.
            attempted.push(first);
            theorems.retain(|theorem| !attempted.contains(theorem));
            inductions.passes.extend(attempted.into_iter().map(|theorem| (theorem, own.clone())));
        }
        Ok(End::Done)
    }
}

/// Repeats the stored proofs of the [recalled](Ledger::recalled) theorems, those about one specification together.
struct Replay<'a> {
    inductions: &'a mut Inductions,
    lemmas: &'a [Lemma],
}

impl Method for Replay<'_> {
    fn name(&self) -> String {
        "kernel, stored proof".to_owned()
    }

    fn is_due(&mut self, ledger: &Ledger) -> bool {
        !ledger.recalled().is_empty()
    }

    fn run(&mut self, turn: &mut Turn<'_>) -> Result<End> {
        let ledger = turn.ledger();
        let mut groups = BTreeMap::<_, (Vec<usize>, Assumptions)>::new();
        for (theorem, assumptions) in ledger.recalled().iter().filter(|(it, _)| ledger.proof(**it).is_none())
        {
            let own: Vec<usize> =
                assumptions.keys().copied().filter(|it| !ledger.offer().granted.contains_key(it)).collect();
            let (theorems, offered) =
                groups.entry((related(turn.problem, ledger, *theorem), own)).or_default();
            theorems.push(*theorem);
            offered.extend(assumptions.clone());
        }
        let job = Job { lemmas: self.lemmas, ..Job::AS_STATED };
        for (theorems, offered) in groups.values() {
            self.inductions.refresh_source(turn);
            self.inductions.search(turn, theorems, offered, job, turn.allowance.budget.left());
        }
        Ok(End::Done)
    }
}

fn lacks_sorts(problem: &Problem, theorem: usize) -> bool {
    problem.facts()[theorem].rejection.is_some()
}

/// A theorem, and the other safety properties of its specification.
fn related(problem: &Problem, ledger: &Ledger, theorem: usize) -> Vec<usize> {
    let shapes = &ledger.offer().shapes;
    let own = shapes[&theorem].specification;
    // The specification of a theorem without sorts is unknown, but the kernel ignores those that have another.
    let is_related = |other: &usize| {
        let is_same = lacks_sorts(problem, theorem) || (own.is_some() && shapes[other].specification == own);
        *other == theorem || (is_same && shapes[other].is_safety)
    };
    problem.theorems().filter(is_related).collect()
}

/// The names of the module's assumptions and axioms before a theorem, and of the lemmas with a confirmed written proof.
fn known_facts(problem: &Problem, ledger: &Ledger, theorem: usize) -> BTreeSet<String> {
    let is_known = |fact: &usize| {
        !problem.is_theorem(*fact) || ledger.written().is_some_and(|it| it.confirmed(*fact).is_some())
    };
    (0..theorem).filter(is_known).map(|fact| problem.facts()[fact].name.clone()).collect()
}

impl Inductions {
    /// Begins without a proof, but with the tables that earlier runs have kept.
    pub fn new(settings: Settings, kept: Vec<ModuleProof>) -> Self {
        let (passes, overheads) = Default::default();
        Self { settings, kept, passes, source: None, queries: None, overheads }
    }

    /// The method that searches for proofs of some theorems. It needs an [offer](Finding::Offered).
    pub fn searching<'a>(&'a mut self, theorems: Vec<usize>, pass: Pass<'a>) -> impl Method {
        Search { inductions: self, theorems, pass }
    }

    /// The method that repeats stored proofs from their conjuncts.
    pub fn replaying<'a>(&'a mut self, lemmas: &'a [Lemma]) -> impl Method {
        Replay { inductions: self, lemmas }
    }

    /// Forgets all that refers to the findings of a ledger. The results of the queries stay.
    pub fn restart(&mut self) {
        self.passes.clear();
        self.overheads.clear();
    }

    /// Lets the searches start again with the lemmas that written proofs have added.
    fn refresh_source(&mut self, turn: &Turn<'_>) {
        let written = turn.ledger().written();
        if self.source.as_ref().is_none_or(|(_, has_written)| *has_written != written.is_some()) {
            self.source = Some((kernel_source::source(turn.problem, written), written.is_some()));
            self.passes.clear();
        }
    }

    /// Searches for proofs of some related theorems under some implicit assumptions. Returns those that the kernel has not
    /// ignored, and their table if the job has one.
    fn search(
        &mut self,
        turn: &mut Turn<'_>,
        theorems: &[usize],
        offered: &Assumptions,
        job: Job<'_>,
        allowance: Duration,
    ) -> (Vec<usize>, Option<FilledTable>) {
        let problem = turn.problem;
        let name = |theorem: usize| &problem.facts()[theorem].name;
        let assumptions = implicit_texts(problem, &turn.ledger().offer().sorts, offered);
        let mut outcome = self.ask_kernel(turn, theorems, &assumptions, job, allowance);

        for theorem in theorems.iter().copied() {
            if turn.ledger().proof(theorem).is_some() {
                continue;
            }
            // A later pass may drop an open conjunct of the author before it learns that the theorem needs it.
            let names_conjunct = turn.ledger().failure(theorem).is_some_and(|it| it.stated.is_some());
            if let Some(induction) = outcome.proofs.swap_remove(name(theorem)) {
                let proof = proofs::proof(problem, turn.ledger(), theorem, offered, induction);
                turn.add(Finding::Proved(theorem, proof));
            } else if let Some(failure) =
                outcome.failures.remove(name(theorem)).filter(|it| it.stated.is_some() || !names_conjunct)
            {
                turn.add(Finding::Open(theorem, failure));
            }
        }
        let attempted: Vec<usize> =
            theorems.iter().copied().filter(|theorem| !outcome.ignored.contains(name(*theorem))).collect();
        let filled =
            outcome.table.map(|table| FilledTable { theorems: attempted.clone(), table, assumptions });
        (attempted, filled)
    }

    fn ask_kernel(
        &mut self,
        turn: &mut Turn<'_>,
        theorems: &[usize],
        assumptions: &[String],
        Job { pass, lemmas, table }: Job<'_>,
        allowance: Duration,
    ) -> Outcome {
        let (problem, resources, ledger) = (turn.problem, turn.resources, turn.ledger().clone());
        let names =
            |all: &[usize]| all.iter().map(|it| problem.facts()[*it].name.clone()).collect::<Vec<_>>();
        let mut related = related(problem, &ledger, theorems[0]);
        related.retain(|theorem| !ledger.is_closed(*theorem) && !ledger.is_false(*theorem));
        // The kernel itself checks that the premises of a theorem are not plainly contradictory.
        let is_announced = self.settings.announces_proofs && !ledger.offer().is_contradictory;
        let announced = names(
            &theorems
                .iter()
                .copied()
                .filter(|it| is_announced && problem.facts()[*it].root && ledger.proof(*it).is_none())
                .collect::<Vec<_>>(),
        );
        let on_proof = |theorem: &str| {
            if announced.iter().any(|name| name == theorem) {
                (resources.on_proof)(theorem);
            }
        };

        let may_propose = self.settings.adds_invariants && lemmas.is_empty();
        let wants_samples = may_propose && pass.effort > Effort::Stated && pass.proposes_clauses;
        let model = problem.model.as_ref().filter(|model| model.is_original());
        let sample =
            || model.filter(|_| wants_samples).map(|it| SampledStates::of(it, assumptions, resources.stop));
        let samples = timed(&mut turn.times.search, sample);
        let samples: Vec<&dyn Samples> = samples.iter().flatten().map(|it| it as _).collect();
        let wants_supports =
            (table.is_some() || !lemmas.is_empty() || wants_samples) && self.settings.samples_states;
        let supports = model.filter(|_| wants_supports).map(|model| SampledSupports {
            model,
            assumptions,
            stop: resources.stop,
        });

        // In `try`, each conjunct is a theorem too.
        let is_left_out = |name: &String| {
            let mut namesakes = problem.theorems().filter(|it| problem.facts()[*it].name == *name);
            namesakes.next().is_some_and(|theorem| !related.contains(&theorem))
        };
        let stated = self.settings.conjuncts.iter().filter(|name| lemmas.is_empty() && !is_left_out(name));
        let stated: Vec<String> = stated.cloned().collect();

        let queries =
            self.queries(&resources, allowance, self.overheads.get(&theorems[0]).copied().unwrap_or(0));
        let request = Request {
            source: &self.source.as_ref().expect("each turn has made the source").0,
            theorems: &names(theorems),
            related: &names(&related),
            facts: &known_facts(problem, &ledger, theorems[0]),
            assumptions,
            conjectures: pass.conjectures,
            stated: &stated,
            lemmas,
            may_propose,
            samples: &samples,
            effort: pass.effort,
            table,
            supports: supports.as_ref().map(|it| it as _),
            on_proof: &on_proof,
        };
        let outcome = timed(&mut turn.times.solve, || untyped::prove(&request, &queries));
        let outcome = outcome
            .inspect_err(|reason| tracing::info!("the kernel has no proof: {reason}"))
            .unwrap_or_default();
        tracing::info!(
            n_proved = outcome.proofs.len(),
            n_goals = theorems.len(),
            cost = queries.spent(),
            "the kernel's pass {:?}",
            pass.effort
        );

        self.overheads.extend(theorems.iter().map(|theorem| (*theorem, queries.overhead())));
        Work::KernelUnit.charge(queries.spent());
        self.keep_queries(&resources, queries);
        outcome
    }

    fn queries(&mut self, resources: &Resources<'_>, allowance: Duration, repeated: u64) -> Pool {
        let limits = Limits { timeout: resources.limits.timeout.min(CALL_TIME), ..resources.limits };
        let budget = Work::KernelUnit.units_in(allowance);
        let pool = Pool::new(resources.workers(), limits, resources.stop)
            .with_budget(budget.saturating_add(repeated));
        match self.queries.take() {
            Some(earlier) => pool.after(earlier),
            None => pool.with_results(
                &resources.cache.and_then(|it| it.report(&self.settings.cache_entry)).unwrap_or_default(),
            ),
        }
    }

    /// Keeps the results of the queries, and returns their workers.
    fn keep_queries(&mut self, resources: &Resources<'_>, queries: Pool) {
        if let Some(cache) = resources.cache {
            cache.store_report(&self.settings.cache_entry, &queries.export());
        }
        self.queries = Some(Pool::new([], resources.limits, resources.stop).after(queries));
    }
}
