//! A *session* holds everything that inference knows about one specification: its samples, its types, the
//! candidates and their counterexamples. Each search for the invariant of one theorem continues from there.
//!
//! Invariant: a search does the same work on any machine, unless it is canceled.
//!
//! A *stage* searches one *language*: the clauses within given limits on size, bound variables and literals.
//! A *claim* is a conjunct of a property, or an inferred type.

use std::collections::{BTreeMap, BTreeSet};
use std::sync::Arc;
use std::time::Duration;

use anyhow::{Result, bail};
use budget::Budget;
use budget::stop::Stop;
use eval::instance::Instance;
use eval::samples::Samples;
use eval::search::Predicate;
use eval::successors::{Reads, SpecPlan};
use eval::value::State;
use lang::source::SourceMap;
use lang::typed::{Expr, FactKind, Module, Time, VariableId};
use typed_arena::Arena;

use crate::bounded::BoundedClaims;
use crate::choose::Chooser;
use crate::counterexamples::circuit::Circuits;
use crate::counterexamples::{Claims, Goal};
use crate::judge::{Formula, Judge};
use crate::pool::Pool;
use crate::precondition::Preconditions;
use crate::protocol::Protocol;
use crate::relax::relax_choices;
use crate::result::Violation;
use crate::separate::{Language, Separator};
use crate::stage::{Selection, Stage, StageContext, StageOutcome};
use crate::states::{Explorer, InstanceSet};
use crate::typing::{ProposedType, TypeInvariant, infer_type_invariant};
use crate::vocabulary::{Vocabulary, extract_vocabulary};

/// The clause language of each stage, from least to most expressive.
pub(crate) const STAGES: [Language; 3] = [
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

/// The start of the names of operators that only show how a predicate may be applied.
pub const EXAMPLE_PREFIX: &str = ".example.";

/// The options of invariant inference.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct Options {
    /// The expected duration of inference. Each step of sampling may do a fraction of this much work.
    pub time: Duration,
    /// The number of elements of each constant set in the main instance.
    pub size: u32,
    /// The maximum number of bound variables in a conjunct.
    pub n_names: usize,
    /// The maximum number of literals in a conjunct.
    pub n_literals: usize,
    /// The seed of random walks.
    pub seed: u64,
}

impl Default for Options {
    fn default() -> Self {
        Self { time: Duration::from_secs(60), size: 3, n_names: 5, n_literals: 6, seed: 0 }
    }
}

impl Options {
    /// An empty store of samples, whose work is in proportion to the duration.
    pub fn samples(&self) -> Samples {
        Samples::new(self.time / crate::states::TIME_DIVISOR)
    }

    /// The language of a stage, within these limits.
    pub(crate) fn language(&self, stage: usize) -> Language {
        let Language { n_names, n_literals, .. } = STAGES[stage];
        Language {
            n_names: n_names.min(self.n_names),
            n_literals: n_literals.min(self.n_literals),
            ..STAGES[stage]
        }
    }
}

/// The input of a session.
#[derive(Debug)]
pub struct Problem {
    /// The module, with the assumptions that its instances must satisfy.
    pub module: Module,
    /// The specification and its properties.
    pub protocol: Protocol,
    /// The types by rule, in the terms of the module.
    pub types: BTreeMap<VariableId, ProposedType>,
    /// The store from which instances are taken.
    pub samples: Arc<Samples>,
    /// An instance like that of the TLC configuration.
    pub configured: Option<Instance>,
    /// The names of the module's `INSTANCE` definitions without parameters.
    pub instance_names: Vec<String>,
}

/// Owns the data that sessions borrow.
#[derive(Default)]
pub struct Storage<'a> {
    inputs: Arena<Inputs>,
    plans: Arena<SpecPlan<'a>>,
    instances: Arena<InstanceSet>,
    claims: Arena<TypedClaims>,
}

/// The problem, with everything that is derived from it without a state.
pub(crate) struct Inputs {
    pub(crate) module: Arc<Module>,
    pub(crate) protocol: Protocol,
    types: BTreeMap<VariableId, ProposedType>,
    vocabulary: Vocabulary,
    bounded: BoundedClaims,
    relaxed: Option<Module>,
    stop: Stop,
    is_stopped: Box<dyn Fn() -> bool>,
}

/// The type invariant, and the claims of states with it.
struct TypedClaims {
    typing: TypeInvariant,
    of_states: Vec<Predicate>,
    bounded: Vec<Predicate>,
}

/// A problem whose instances have been picked.
pub(crate) struct Prepared<'a> {
    pub(crate) inputs: &'a Inputs,
    pub(crate) explorer: Explorer<'a>,
    /// An error if no states can be generated.
    pub(crate) instances: Result<&'a InstanceSet>,
}

impl<'a> Storage<'a> {
    /// Extracts the vocabulary of a problem, and picks its instances.
    pub(crate) fn prepare(
        &'a self,
        problem: Problem,
        sources: &SourceMap,
        options: Options,
        stop: &Stop,
    ) -> Prepared<'a> {
        let Problem { mut module, protocol, types, samples, configured, instance_names } = problem;
        let mut phrase_sources = vec![protocol.next.clone()];
        let examples = module.operators.iter().filter(|it| it.name.starts_with(EXAMPLE_PREFIX));
        phrase_sources.extend(examples.map(|it| it.body.clone()));
        phrase_sources.extend(protocol.claims.iter().map(|claim| claim.formula.clone()));
        phrase_sources.extend(protocol.step_claims.iter().map(|(_, step)| step.clone()));
        phrase_sources.extend(protocol.other_predicates(&module));
        let assumed = module.facts.iter().filter(|fact| fact.kind != FactKind::Theorem);
        let other_sources: Vec<Expr> =
            assumed.map(|it| &it.statement).chain([&protocol.init]).cloned().collect();
        let names: Vec<&str> = instance_names.iter().map(String::as_str).collect();
        let vocabulary = extract_vocabulary(&mut module, &phrase_sources, &other_sources, &names);

        let bounded = BoundedClaims::new(&mut module, &protocol);
        let (relaxed, flag) = (relax_choices(&module), stop.clone());
        let inputs: &Inputs = self.inputs.alloc(Inputs {
            module: Arc::new(module),
            protocol,
            types,
            vocabulary,
            bounded,
            relaxed,
            stop: stop.clone(),
            is_stopped: Box::new(move || flag.is_set()),
        });

        let plan = |module| &*self.plans.alloc(SpecPlan::new(module, &inputs.protocol.safety_spec));
        let steps = plan(&inputs.module);
        let mut explorer = Explorer {
            module: &inputs.module,
            protocol: &inputs.protocol,
            steps,
            sampling_steps: inputs.relaxed.as_ref().map_or(steps, plan),
            bounded: &inputs.bounded,
            options,

            stop: &inputs.stop,
        };
        let instances =
            explorer.pick_instances(&samples, sources, configured).map(|it| &*self.instances.alloc(it));
        let first = instances.as_ref().ok().and_then(|it| it.instances.iter().next());
        if inputs.relaxed.is_some() && !first.is_some_and(|it| explorer.tolerates_relaxation(it)) {
            explorer.sampling_steps = steps;
        }
        Prepared { inputs, explorer, instances }
    }
}

/// A request for the invariant of some theorems.
#[derive(Clone, Copy, Debug)]
pub struct Request<'r> {
    /// The index of the theorem among the module's facts; `None` for all properties of the protocol.
    pub theorem: Option<usize>,
    /// The variables that influence it.
    pub slice: &'r BTreeSet<VariableId>,
    /// The work that the search may do.
    pub allowance: Duration,
    /// Whether the search ends at once if the properties have no counterexample to induction.
    pub needs_counterexample: bool,
}

/// The result of a search.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum SearchEnd {
    /// The judge has accepted a proposal.
    Proved,
    /// The properties have no counterexample to induction, and the request needed one.
    Inductive,
    /// The allowance is spent, or the search was canceled.
    Unfinished,
    /// No clause language has an invariant, or none would help.
    Exhausted,
    /// Some property is violated; see [`Session::violation`].
    Violated,
}

/// The state of inference for one specification.
pub struct Session<'a> {
    pub(crate) inputs: &'a Inputs,
    pub(crate) explorer: Explorer<'a>,
    pub(crate) vocabulary: &'a Vocabulary,
    pub(crate) typing: &'a TypeInvariant,
    pub(crate) claims: Claims<'a>,
    pub(crate) chooser: Chooser<'a>,
    /// The stage that the search for each theorem has reached.
    stages: BTreeMap<Option<usize>, Stage>,
    /// The largest allowance with which each claim has not been proved.
    failed_with: BTreeMap<usize, Duration>,
    /// The last selection with its open obligations, unless the judge has proved it.
    pub(crate) last_rejected: Option<(Selection, Vec<String>)>,
    /// The claim for which the last stage has found no support.
    pub(crate) unsupported: Option<usize>,
}

impl<'a> Session<'a> {
    /// Samples the reachable states of small instances, and tests the types on them. Returns an error if no
    /// states can be generated.
    pub fn new(
        storage: &'a Storage<'a>,
        problem: Problem,
        sources: &SourceMap,
        options: Options,
        stop: &Stop,
    ) -> Result<Self> {
        let Prepared { inputs, explorer, instances } = storage.prepare(problem, sources, options, stop);
        let instances = instances?;
        let Inputs { module, protocol, types, vocabulary, is_stopped, .. } = inputs;
        let Some(main) = instances.instances.ids().next() else { bail!("no instance was picked in time") };
        let separator = Separator::new(module, vocabulary, explorer.options, is_stopped);
        let pool = Pool::new(explorer, instances, separator);
        let typing =
            infer_type_invariant(module, protocol, vocabulary, types, instances, &pool.reached_states());

        let added = typing.added.iter().map(|it| (it.text.clone(), it.formula.clone()));
        let added: Vec<Predicate> =
            added.map(|(name, formula)| Predicate { name, formula, reads_state: true }).collect();
        let of_states = [&protocol.claims[..], &added].concat();
        let bounded = [&explorer.bounded.of_states[..], &added].concat();
        let TypedClaims { typing, of_states, bounded } =
            &*storage.claims.alloc(TypedClaims { typing, of_states, bounded });

        let claims =
            Claims { of_states, bounded, n_written: protocol.claims.len(), of_steps: &protocol.step_claims };
        let circuits = Circuits::new(
            explorer,
            &typing.constraints,
            claims,
            [Some(main), instances.smallest],
            is_stopped,
        );
        let preconditions = Preconditions::new(module, &protocol.next, &typing.constraints);
        let chooser = Chooser::new(explorer, pool, claims, circuits, preconditions);
        let (stages, failed_with) = Default::default();
        Ok(Self {
            inputs,
            explorer,
            vocabulary,
            typing,
            claims,
            chooser,
            stages,
            failed_with,
            last_rejected: None,
            unsupported: None,
        })
    }

    /// A trace that violates a property. The session is of no further use then.
    pub fn violation(&self) -> Option<&Violation> {
        self.chooser.pool.violation.as_deref()
    }

    /// Whether the protocol has the properties of a theorem.
    pub fn covers(&self, theorem: usize) -> bool {
        self.inputs.protocol.theorems.contains(&theorem)
    }

    /// The sampled instances, the most typical first, with their reachable states.
    pub fn samples(&self) -> Vec<(&Instance, Vec<&State>)> {
        self.chooser.pool.samples()
    }

    /// The number of candidate conjuncts that have been generated.
    pub fn n_candidates(&self) -> usize {
        self.chooser.pool.n_candidates()
    }

    /// The type invariant: the claims that give types, and the inferred ones.
    pub fn types(&self) -> Vec<Formula> {
        let types = (0..self.claims.of_states.len()).filter(|claim| self.claims.is_type(*claim));
        types.map(|claim| self.claim(claim)).collect()
    }

    /// Searches for an invariant, and has the judge prove it.
    ///
    /// Other claims join the invariant where they help. If the allowance is spent on those, the search is
    /// repeated once without them, with half as much.
    pub fn search(&mut self, request: Request<'_>, judge: &mut dyn Judge) -> Result<SearchEnd> {
        let required = self.claims_of(request.theorem);
        for claim in 0..self.claims.of_states.len() {
            if !self.chooser.is_proved(Goal::Claim(claim)) && judge.is_proved(&self.claim(claim)) {
                self.chooser.mark_proved([Goal::Claim(claim)]);
            }
        }

        let mut end = self.search_once(request, &required, judge)?;
        if end == SearchEnd::Unfinished && self.chooser.give_up_open_helpers() {
            self.record_failures(request, []);
            end =
                self.search_once(Request { allowance: request.allowance / 2, ..request }, &required, judge)?;
        }

        let has_failed = matches!(end, SearchEnd::Unfinished | SearchEnd::Exhausted);
        let mut failed = self.chooser.open_claims();
        failed.retain(|claim| has_failed && required.contains(claim));
        self.record_failures(request, failed);
        Ok(end)
    }

    fn search_once(
        &mut self,
        request: Request<'_>,
        required: &[usize],
        judge: &mut dyn Judge,
    ) -> Result<SearchEnd> {
        let reads = Reads::new(self.explorer.module);
        let may_help = |claim: &usize| {
            !required.contains(claim)
                && self.failed_with.get(claim).is_none_or(|failed| *failed < request.allowance)
                && reads
                    .of(self.claims.formula(*claim), Time::Now)
                    .iter()
                    .all(|it| request.slice.contains(it))
        };
        let helpers: Vec<usize> = (0..self.claims.of_states.len()).filter(may_help).collect();
        self.chooser.pool.set_allowance(Budget::new(request.allowance));
        self.chooser.set_claims(required, &helpers);

        if request.needs_counterexample && self.chooser.is_inductive() && self.violation().is_none() {
            return Ok(SearchEnd::Inductive);
        }

        let mut stage = self.stages.remove(&request.theorem).unwrap_or_default();
        let mut context = StageContext::new(self, judge);
        let end = loop {
            match context.run_stage(&mut stage)? {
                StageOutcome::Proved => break SearchEnd::Proved,
                StageOutcome::Hopeless => break SearchEnd::Exhausted,
                StageOutcome::NotFound if context.session.chooser.pool.is_over() => {
                    break SearchEnd::Unfinished;
                }
                StageOutcome::NotFound => context.session.chooser.pool.grow_once(),
            }
            let Some(next) = stage.next() else { break SearchEnd::Exhausted };
            stage = next;
        };

        // After the last stage, another search makes sense only with new facts, and then the first may suffice.
        if end != SearchEnd::Exhausted {
            self.stages.insert(request.theorem, stage);
        }
        Ok(if self.violation().is_some() { SearchEnd::Violated } else { end })
    }

    /// Records that these claims, and those that the last search has given up, are too hard for its allowance.
    fn record_failures(&mut self, request: Request<'_>, claims: impl IntoIterator<Item = usize>) {
        for claim in self.chooser.take_given_up().into_iter().chain(claims) {
            self.failed_with.insert(claim, request.allowance);
        }
    }

    /// The claims of a theorem, or of all.
    pub(crate) fn claims_of(&self, theorem: Option<usize>) -> Vec<usize> {
        let Some(theorem) = theorem else { return (0..self.claims.len()).collect() };
        let Protocol { claims_of_theorems, steps_of_theorems, .. } = &self.inputs.protocol;
        let own = |lists: &[(usize, Vec<usize>)]| -> Vec<usize> {
            lists.iter().filter(|(fact, _)| *fact == theorem).flat_map(|(_, own)| own).copied().collect()
        };
        let of_steps =
            own(steps_of_theorems).into_iter().map(|position| self.claims.of_states.len() + position);
        own(claims_of_theorems).into_iter().chain(of_steps).collect()
    }

    /// A claim of states.
    pub(crate) fn claim(&self, claim: usize) -> Formula {
        let module = &self.inputs.module;
        if let Some(position) = claim.checked_sub(self.claims.n_written) {
            return self.typing.added[position].readable(module);
        }
        let text = self.inputs.protocol.conjunct_text(module, claim);
        Formula { module: Arc::clone(module), expr: self.claims.formula(claim).clone(), text }
    }
}
