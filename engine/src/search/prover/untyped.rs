//! Has the kernel search for proofs of all goals about one specification at once (the crate `untyped`).
//!
//! Sound: the kernel proves a theorem from the source and from assumptions alone. Such a proof does not show that terms
//! are well defined, which a hypothesis of the sorted encoding must be. So it stays outside the pool's proofs until the
//! search is over, and the sorted prover may still find its own. Only formulas pass between the two, as candidates.

mod adoption;
mod failures;

use std::collections::{BTreeMap, BTreeSet};
use std::sync::{Arc, OnceLock};
use std::time::Duration;

use anyhow::Result;
use budget::{Budget, Work};
use lang::typed::{FactKind, ImplicitAssumptionKind};
use solver::backend::Limits;
use untyped::pool::Pool;
use untyped::{Effort, Failure, Lemma, Proof, Request, Samples};

use crate::assumptions::is_about_module;
use crate::conjuncts::skeleton::OpenInduction;
use crate::model::assumptions::Strength;
use crate::model::sampled_counterexamples::supports::SampledSupports;
use crate::model::sampled_states::SampledStates;
use crate::resources::timed;
use crate::search::pool::{Assumptions, GoalId};
use crate::search::prover::Prover;
use crate::written::Replaced;

/// The processor time of one query. A matching loop is slow to use up resource units.
const CALL_TIME: Duration = Duration::from_secs(3);

/// What the kernel's searches have found.
#[derive(Default)]
pub(in crate::search) struct Untyped {
    /// Each proof, with the implicit assumptions that it uses.
    pub(in crate::search) proofs: BTreeMap<GoalId, (Proof, Assumptions)>,
    /// The queries of the reported proofs, by the id of the obligation.
    pub(in crate::search) adopted_queries: BTreeMap<String, Arc<kernel::Query>>,
    failures: BTreeMap<GoalId, Failure>,
    /// The open goals about each specification, if they have been listed.
    pub(in crate::search) open_goals: Vec<OpenInduction>,
    /// The passes that each goal has had.
    passes: BTreeSet<(GoalId, PassKey)>,
    source: Option<kernel::Source>,
    pub(super) replaced: OnceLock<Replaced>,
    /// The queries so far, which later searches need not pay for.
    queries: Option<Pool>,
    /// The other costs of the last search for a goal. The next one repeats that work before it gets any further.
    overheads: BTreeMap<GoalId, u64>,
}

impl Untyped {
    /// Lets the searches start again with the lemmas that written proofs have added.
    pub(in crate::search) fn forget_failures(&mut self) {
        self.source = None;
        self.passes.clear();
    }

    /// Forgets all that refers to the goals and assumptions of a pool.
    pub(in crate::search) fn forget_proofs(&mut self) {
        *self = Self { source: self.source.take(), queries: self.queries.take(), ..Self::default() };
    }
}

/// The candidates and the effort of one search.
#[derive(Clone, Copy)]
pub(in crate::search) struct Pass<'a> {
    pub(in crate::search) effort: Effort,
    pub(in crate::search) conjectures: &'a [String],
    /// The conjuncts of a stored proof. If there are any, nothing else is proposed.
    pub(in crate::search) lemmas: &'a [Lemma],
    /// Whether states are sampled, from which more than types can be proposed.
    pub(in crate::search) proposes_clauses: bool,
    /// Whether the author's conjuncts and the properties are meant to be inductive together.
    pub(in crate::search) is_complete: bool,
    /// Whether all their goals that stay open are listed.
    pub(in crate::search) lists_open_goals: bool,
}

impl Pass<'_> {
    /// The induction of what the author has stated, for which only types are proposed.
    pub(in crate::search) const OF_CONJUNCTS: Self = Self {
        effort: Effort::Thorough,
        conjectures: &[],
        lemmas: &[],
        proposes_clauses: false,
        is_complete: true,
        lists_open_goals: false,
    };
}

/// All on which the result of a pass depends, besides its goals and its work.
#[derive(Clone, PartialEq, Eq, PartialOrd, Ord)]
struct PassKey {
    effort: Effort,
    proposes_clauses: bool,
    lists_open_goals: bool,
    conjectures: Vec<String>,
    excluding: Assumptions,
}

impl Prover<'_> {
    /// Whether a goal has no proof in either encoding, and may have one.
    pub(in crate::search) fn lacks_any_proof(&self, goal: GoalId) -> bool {
        let known = &self.pool.goals[goal];
        let theorem = &self.pool.decomposition.program.module.facts[known.fact];
        known.proof.is_none()
            && !self.has_kernel_proof(goal)
            && !(known.is_false
                || known.is_skipped
                || matches!(theorem.proof, lang::typed::Proof::Omitted(_)))
            && self.selection.selects_theorem(&theorem.name)
    }

    /// Searches for proofs of some goals, those with one specification together, unless they have had this pass.
    pub(in crate::search) fn prove_untyped(
        &mut self,
        mut goals: Vec<GoalId>,
        pass: Pass<'_>,
        allowance: Duration,
    ) -> Result<()> {
        let key = |this: &Self, goal: GoalId| PassKey {
            effort: pass.effort,
            proposes_clauses: pass.proposes_clauses,
            lists_open_goals: pass.lists_open_goals,
            conjectures: pass.conjectures.to_vec(),
            excluding: this.pool.goals[goal].excluding.clone(),
        };
        goals.retain(|goal| {
            (self.plan.searches_untyped || (pass.lists_open_goals && self.plan.may_prove_untyped))
                && self.lacks_any_proof(*goal)
                && !self.untyped.passes.contains(&(*goal, key(self, *goal)))
                && self.pool.goals[*goal].excluding.is_disjoint(self.assumptions.conditions())
                && self.states_safety(*goal)
        });

        let budget = Budget::new(allowance);
        while let Some(first) =
            goals.first().copied().filter(|_| !budget.is_exhausted() && !self.stop.is_set())
        {
            let own = key(self, first);
            let mut together = self.related_goals(first);
            together.retain(|goal| {
                goals.contains(goal)
                    && key(self, *goal) == own
                    && self.lacks_sorts(*goal) == self.lacks_sorts(first)
            });
            self.offer(Strength::Relations)?;

            // They may take twice their even part.
            let count = |goals: &[GoalId]| u32::try_from(goals.len()).unwrap_or(u32::MAX);
            let part =
                (budget.left() / count(&goals)).saturating_mul(2 * count(&together)).min(budget.left());
            let offered = self.assumptions.granted() | &own.excluding;
            let mut attempted = self.search_untyped(&together, &offered, pass, part)?;

            // A goal that the kernel ignores beside another may have a specification of its own.
            attempted.push(first);
            goals.retain(|goal| !attempted.contains(goal));
            // The author's conjuncts go on in their next turn, which need not pay for the queries so far.
            if !(pass.is_complete && budget.is_exhausted()) {
                self.untyped.passes.extend(attempted.into_iter().map(|goal| (goal, own.clone())));
            }
        }
        Ok(())
    }

    pub(in crate::search) fn lacks_sorts(&self, goal: GoalId) -> bool {
        self.pool.decomposition.program.module.facts[self.pool.goals[goal].fact].rejection.is_some()
    }

    fn states_safety(&mut self, goal: GoalId) -> bool {
        self.pool.subjects(goal).iter().all(|it| !it.conjuncts.is_empty() || it.has_step_property)
    }

    /// A goal, and the other safety properties of its specification.
    pub(in crate::search) fn related_goals(&mut self, goal: GoalId) -> Vec<GoalId> {
        let specification = |this: &mut Self, it| this.pool.subjects(it).into_iter().next().map(|it| it.key);
        let (own, all) = (specification(self, goal), self.pool.goals.ids());
        // The specification of a theorem without sorts is unknown, but the kernel ignores those that have another.
        let is_related = |it: &GoalId| {
            let is_same = self.lacks_sorts(goal) || (own.is_some() && specification(self, *it) == own);
            *it == goal || (is_same && self.states_safety(*it))
        };
        all.filter(is_related).collect()
    }

    /// Searches for proofs of some related goals under some implicit assumptions. Returns those that the kernel has not ignored.
    pub(in crate::search) fn search_untyped(
        &mut self,
        goals: &[GoalId],
        offered: &Assumptions,
        pass: Pass<'_>,
        allowance: Duration,
    ) -> Result<Vec<GoalId>> {
        let mut related = self.related_goals(goals[0]);
        related.retain(|it| !self.pool.goals[*it].is_skipped && !self.pool.goals[*it].is_false);
        let names = |all: &[GoalId]| all.iter().map(|it| self.pool.name(*it).to_owned()).collect::<Vec<_>>();
        let (theorems, related, facts, assumptions) =
            (names(goals), names(&related), self.written_assumptions(goals[0]), self.implicit_texts(offered));

        let (announced, observer) = (self.announced_names(goals)?, self.settings.on_proof);
        let on_proof = |theorem: &str| {
            if announced.contains(theorem) {
                observer(theorem);
            }
        };

        let may_propose = self.plan.adds_invariants && pass.lemmas.is_empty();
        let wants_samples = may_propose && pass.effort > Effort::Stated && pass.proposes_clauses;
        let model = self.front.model.as_ref().filter(|it| wants_samples && it.is_original());
        let samples =
            timed(&mut self.times.search, || model.map(|it| SampledStates::of(it, &assumptions, &self.stop)));
        let samples: Vec<&dyn Samples> = samples.iter().flatten().map(|it| it as _).collect();

        let stop = self.stop.clone();
        let model = self.front.model.as_ref().filter(|it| {
            (pass.is_complete || wants_samples) && self.plan.proposes_clauses && it.is_original()
        });
        let supports = model.map(|model| SampledSupports { model, assumptions: &assumptions, stop: &stop });

        let queries = self.queries(allowance, self.untyped.overheads.get(&goals[0]).copied().unwrap_or(0));
        let request = Request {
            source: self.untyped.source.get_or_insert_with(|| crate::kernel_source::source(self.front)),
            theorems: &theorems,
            related: &related,
            facts: &facts,
            assumptions: &assumptions,
            conjectures: pass.conjectures,
            stated: if pass.lemmas.is_empty() { &self.plan.saved_conjuncts } else { &[] },
            lemmas: pass.lemmas,
            may_propose,
            samples: &samples,
            effort: pass.effort,
            is_complete: pass.is_complete,
            lists_open_goals: pass.lists_open_goals,
            supports: supports.as_ref().map(|it| it as _),
            on_proof: &on_proof,
        };
        let outcome = timed(&mut self.times.solve, || untyped::prove(&request, &queries));
        let mut outcome = outcome
            .inspect_err(|reason| tracing::info!("the kernel has no proof: {reason}"))
            .unwrap_or_default();
        tracing::info!(
            n_proved = outcome.proofs.len(),
            n_goals = goals.len(),
            cost = queries.spent(),
            "the kernel's pass {:?}",
            pass.effort
        );
        self.untyped.overheads.extend(goals.iter().map(|it| (*it, queries.overhead())));
        Work::KernelUnit.charge(queries.spent());
        self.keep_queries(queries);
        if !outcome.open_goals.goals.is_empty() {
            let open = std::mem::take(&mut outcome.open_goals);
            self.untyped.open_goals.push(OpenInduction { open, assumptions });
        }

        for (goal, name) in goals.iter().zip(&theorems) {
            // A later pass may drop an open conjunct of the author before it learns that the goal needs it.
            let names_conjunct = self.untyped.failures.get(goal).is_some_and(|it| it.stated.is_some());
            let failure = outcome.failures.remove(name).filter(|it| it.stated.is_some() || !names_conjunct);
            self.untyped.failures.extend(failure.map(|it| (*goal, it)));
            if let Some(proof) = outcome.proofs.swap_remove(name) {
                let facts = &self.pool.decomposition.program.module.facts;
                let used = offered
                    .iter()
                    .copied()
                    .filter(|it| proof.assumptions.contains(&facts[*it].name))
                    .collect();
                self.untyped.proofs.insert(*goal, (proof, used));
                self.untyped.failures.remove(goal);
            }
        }
        Ok(goals.iter().copied().filter(|it| !outcome.ignored.contains(self.pool.name(*it))).collect())
    }

    /// The types that the kernel's search proposes for the specification of a goal, and what its proofs have inferred.
    pub(super) fn kernel_invariants(&mut self, goal: GoalId) -> Vec<String> {
        let source = self.untyped.source.get_or_insert_with(|| crate::kernel_source::source(self.front));
        let mut invariants = untyped::proposed_types(source, self.pool.name(goal));
        let lemmas = self.untyped.proofs.values().flat_map(|(proof, _)| &proof.lemmas);
        invariants.extend(lemmas.filter_map(|lemma| lemma.of.text()).cloned());
        invariants
    }

    /// The names of those goals whose proofs the observer is told of. The kernel itself checks that their premises are not
    /// plainly contradictory.
    fn announced_names(&mut self, goals: &[GoalId]) -> Result<BTreeSet<String>> {
        if !self.selection.is_everything() || self.is_contradictory(&self.assumptions.initial().clone())? {
            return Ok(BTreeSet::new());
        }

        let facts = &self.pool.decomposition.program.module.facts;
        let roots = goals.iter().filter(|it| facts[self.pool.goals[**it].fact].root);
        Ok(roots.map(|it| self.pool.name(*it).to_owned()).collect())
    }

    /// The names of the module's assumptions and axioms before a goal, and of the lemmas with a confirmed written proof.
    fn written_assumptions(&self, goal: GoalId) -> BTreeSet<String> {
        let before = &self.pool.decomposition.program.module.facts[..self.pool.goals[goal].fact];
        let is_known =
            |at: &usize| before[*at].kind != FactKind::Theorem || self.confirmed_lemma(*at).is_some();
        (0..before.len()).filter(is_known).map(|at| before[at].name.clone()).collect()
    }

    /// The statements of the implicit assumptions about the sorts of constants, and of some others, the weakest first.
    pub(super) fn implicit_texts(&self, offered: &Assumptions) -> Vec<String> {
        let module = &self.pool.decomposition.program.module;
        let of_sorts =
            module.implicit_assumptions.iter().filter(|it| it.about == ImplicitAssumptionKind::Constant);
        let texts = of_sorts.map(|it| &it.statement).chain(offered.iter().map(|it| &module.facts[*it].name));
        let texts = texts.filter(|text| is_about_module(self.front, module, text));
        Vec::from_iter(texts.cloned().collect::<indexmap::IndexSet<_>>())
    }

    fn queries(&mut self, allowance: Duration, repeated: u64) -> Pool {
        let workers =
            (0..self.settings.n_workers.max(1)).map(|it| self.settings.backends.backend(it, &self.stop));
        let limits = Limits { timeout: self.settings.limits.timeout.min(CALL_TIME), ..self.settings.limits };
        let budget = Work::KernelUnit.units_in(allowance);

        let pool = Pool::new(workers, limits, &self.stop).with_budget(budget.saturating_add(repeated));
        match self.untyped.queries.take() {
            Some(earlier) => pool.after(earlier),
            None => pool.with_results(
                &self.settings.cache.and_then(|it| it.report(&self.cache_entry())).unwrap_or_default(),
            ),
        }
    }

    /// Keeps the results of the queries, and returns their workers.
    fn keep_queries(&mut self, queries: Pool) {
        if let Some(cache) = self.settings.cache {
            cache.store_report(&self.cache_entry(), &queries.export());
        }
        self.untyped.queries = Some(Pool::new([], self.settings.limits, &self.stop).after(queries));
    }

    fn cache_entry(&self) -> String {
        format!("untyped {}", self.front.identity(self.settings.is_strict))
    }
}
