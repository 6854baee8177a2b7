//! Takes leaves through the stages of the portfolio, many at a time, so that their queries run in parallel.

use std::collections::{BTreeMap, BTreeSet, VecDeque};

use kernel::Solver as _;
use kernel::proofs::{Antecedent, Obligation, Proofs, Subgoal};
use kernel::term::Term;
use lang::ids::Id;
use lang::resolved::proofs::{Citations, ClaimId, LeafId, LeafKind, Place};
use lang::resolved::{DefId, Level, Module};
use untyped::pool::Pool;
use untyped::triggers::Selective;

use crate::citations::{Reach, for_corollary, select};
use crate::portfolio::{self, COROLLARY, EARLY, EARLY_BARE, LATE, LATE_BARE, PROBE, Stage};
use crate::recursion::Terminations;
use crate::{ConnectedFirst, LeafResult, Outcome, Request, schemas, selections};

/// The number of leaves whose obligations are in memory at once.
const BATCH: usize = 64;
/// The number of goals of one leaf that are attempted at once.
const N_PARALLEL: usize = 2;
/// The most attempts to do without a definition that a leaf does not cite.
const MAX_REMOVALS: usize = 12;

struct Search<'a> {
    module: &'a Module,
    pool: &'a Pool,
    kernel: Proofs<'a>,
    results: BTreeMap<LeafId, LeafResult>,
    on_result: &'a (dyn Fn(LeafId, bool, u64) + Sync),
    unreported: Vec<LeafId>,
    /// The written leaves that have failed all stages.
    undecided: Vec<LeafId>,
    /// The claims and definitions with which temporal logic has failed on a leaf. Many stages select the same.
    failed_tableaux: BTreeSet<(LeafId, BTreeSet<ClaimId>, BTreeSet<DefId>)>,
    terminations: Terminations,
}

pub(crate) fn run(request: &Request<'_>, pool: &Pool) -> Outcome {
    let module = request.module;
    let start = |kernel, unreported| Search {
        module,
        pool,
        kernel,
        results: BTreeMap::new(),
        on_result: request.on_result,
        unreported,
        undecided: Vec::new(),
        failed_tableaux: BTreeSet::new(),
        terminations: Terminations::default(),
    };
    let mut search = start(Proofs::new(module, pool, &Selective), request.leaves.to_vec());
    search.attempt_stage(request.probes, PROBE);

    search.check_with_dependencies(request.leaves.to_vec(), request);
    search.conclude_restated();
    if request.is_transitive {
        search.conclude_corollaries();
        search.check_with_dependencies(search.needed(), request);
    }
    search.report(true);

    let Search { kernel, mut results, undecided, .. } = search;
    let mut named = start(Proofs::new(module, pool, &Selective).with_names(), Vec::new());
    for id in undecided.into_iter().take_while(|_| !pool.is_exhausted()) {
        let leaf = &module.proofs.leaves[id];
        let stage = portfolio::diagnosis(leaf.kind == LeafKind::Bare);
        named.attempt(&[(id, select(module, leaf, stage.reach))], stage);
    }

    for (id, result) in &mut results {
        result.open_parts = named.results.remove(id).unwrap_or_default().open_parts;
        result.used = kernel.used(*id).map(|all| all.copied().collect());
    }
    Outcome { leaves: results, proved: kernel.proved() }
}

impl Search<'_> {
    fn check_with_dependencies(&mut self, mut pending: Vec<LeafId>, request: &Request<'_>) {
        while !pending.is_empty() && !self.pool.is_exhausted() {
            self.check(&pending, request.is_false);
            pending = if request.is_transitive { self.needed() } else { Vec::new() };
        }
    }

    fn check(&mut self, leaves: &[LeafId], is_false: &dyn Fn(LeafId) -> bool) {
        let all = &self.module.proofs.leaves;
        self.results.extend(leaves.iter().map(|id| (*id, LeafResult::default())));
        let is_wanted =
            |id: &LeafId| all[*id].kind != LeafKind::Omitted && !self.is_bare_temporal_theorem(*id);
        let leaves: Vec<LeafId> = leaves.iter().copied().filter(is_wanted).collect();
        self.decide(&leaves, &[Reach::Temporal, Reach::Cited]);

        let (mut bare, mut cited): (Vec<LeafId>, Vec<LeafId>) =
            leaves.iter().partition(|id| all[**id].kind == LeafKind::Bare);
        for (group, early, late) in [(&mut cited, EARLY, LATE), (&mut bare, EARLY_BARE, LATE_BARE)] {
            for stage in early {
                self.attempt_stage(group, *stage);
            }
            group.retain(|id| self.is_open(*id) && !is_false(*id));
            for stage in late {
                self.attempt_stage(group, *stage);
            }

            group.retain(|id| self.is_open(*id) && !all[*id].is_bare_theorem());
            self.undecided.append(group);
        }
    }

    fn report(&mut self, is_final: bool) {
        let is_closed = |id: LeafId| self.kernel.used(id).is_some();
        for id in self.unreported.extract_if(.., |id| is_final || is_closed(*id)) {
            (self.on_result)(id, is_closed(id), self.results.get(&id).map_or(0, |it| it.rlimit));
        }
    }

    /// Whether a hypothesis comes from the goal of a leaf, from one of its citations, or from an assumption.
    fn is_cited(&self, leaf: LeafId, hypothesis: &Antecedent) -> bool {
        let proofs = &self.module.proofs;
        hypothesis.claim.is_none_or(|it| {
            proofs.claims[it].is_assumption() || proofs.leaves[leaf].citations.claims.contains(&it)
        })
    }

    fn is_open(&self, leaf: LeafId) -> bool {
        self.kernel.used(leaf).is_none() && !self.pool.is_exhausted()
    }

    /// Such a theorem is left to the search for an induction, unless it follows from others.
    fn is_bare_temporal_theorem(&self, id: LeafId) -> bool {
        let leaf = &self.module.proofs.leaves[id];
        leaf.is_bare_theorem() && leaf.goal.level == Level::Temporal
    }

    /// The leaves of the theorems that closed leaves use, and that have not been checked.
    fn needed(&self) -> Vec<LeafId> {
        let used: BTreeSet<&ClaimId> =
            self.results.keys().filter_map(|id| self.kernel.used(*id)).flatten().collect();
        let leaves = &self.module.proofs.leaves;
        leaves
            .ids()
            .filter(|id| used.contains(&leaves[*id].theorem) && !self.results.contains_key(id))
            .collect()
    }

    /// A specification often states a theorem whose proof is in a module that extends it.
    fn conclude_restated(&mut self) {
        let (proofs, mut proved) = (&self.module.proofs, self.kernel.proved());
        proved.retain(|id| proofs.claims[*id].place == Place::Module && proofs.claims[*id].leaf().is_some());
        let is_due = |id: &LeafId| self.is_open(*id) && proofs.leaves[*id].is_bare_theorem();

        for id in self.results.keys().copied().filter(is_due).collect::<Vec<_>>() {
            let leaf = &proofs.leaves[id];
            let own: BTreeSet<ClaimId> = proofs.context(leaf.context).collect();
            let similar =
                proved.iter().copied().filter(|it| proofs.claims[*it].formula.level == leaf.goal.level);
            let states = proofs
                .opaque
                .iter()
                .copied()
                .filter(|it| self.module.defs[*it].body.level != Level::Action)
                .collect();
            for expanded in [BTreeSet::new(), states] {
                for theorems in
                    similar.clone().map(|it| BTreeSet::from([it])).chain([similar.clone().collect()])
                {
                    if self.is_open(id) {
                        self.close_temporally(id, &(&theorems | &own), &expanded);
                    }
                }
            }
        }
    }

    /// Derives temporal theorems from earlier written ones, which no sorted proof may assume. Proved premises go first.
    fn conclude_corollaries(&mut self) {
        let is_due = |id: &LeafId| self.is_open(*id) && self.is_bare_temporal_theorem(*id);
        let bare: Vec<LeafId> = self.results.keys().copied().filter(is_due).collect();
        let proved = self.kernel.proved();

        for id in bare {
            let leaf = &self.module.proofs.leaves[id];
            let mut choices =
                Vec::from_iter(for_corollary(self.module, leaf, &|claim| proved.contains(&claim)));
            choices.extend(for_corollary(self.module, leaf, &|_| true));
            choices.dedup_by(|one, other| one.claims == other.claims);

            for selected in choices {
                if self.is_open(id) {
                    self.attempt(&[(id, selected)], COROLLARY);
                }
            }
        }
    }

    /// Tries propositional temporal logic on the leaves that may need it.
    fn decide(&mut self, leaves: &[LeafId], reaches: &[Reach]) {
        for (id, reach) in leaves.iter().flat_map(|id| reaches.iter().map(move |reach| (*id, *reach))) {
            let leaf = &self.module.proofs.leaves[id];
            let is_cited = ["PTL", "LS4", "LS4T", "PropositionalTemporalLogic"]
                .iter()
                .any(|it| leaf.citations.pragmas.contains(*it));
            if !self.is_open(id) || !(is_cited || leaf.goal.level == Level::Temporal) {
                continue;
            }

            let mut selected = select(self.module, leaf, reach);
            if !self.close_temporally(id, &selected.claims, &selected.defs) {
                self.note_unboxed(id);
                continue;
            }
            // The procedure has no cores.
            for claim in &selected.claims - &leaf.citations.claims {
                selected.claims.remove(&claim);
                if !self.close_temporally(id, &selected.claims, &selected.defs) {
                    selected.claims.insert(claim);
                }
            }
            self.note_missing(id, selected, &|this, it| this.close_temporally(id, &it.claims, &it.defs));
        }
    }

    fn close_temporally(&mut self, id: LeafId, claims: &BTreeSet<ClaimId>, defs: &BTreeSet<DefId>) -> bool {
        let key = (id, claims.clone(), defs.clone());
        if self.failed_tableaux.contains(&key) || self.pool.is_exhausted() {
            return false;
        }

        let result = self.kernel.decide(id, claims, defs, &ConnectedFirst);
        tracing::debug!(leaf = id.index(), n_claims = claims.len(), ?result, "temporal step");
        self.failed_tableaux.extend((result != Ok(true)).then_some(key));
        result == Ok(true)
    }

    fn note_unboxed(&mut self, id: LeafId) {
        let proofs = &self.module.proofs;
        let mut steps =
            proofs.leaves[id].citations.claims.iter().filter(|it| !proofs.claims[**it].is_assumption());
        if let Some(step) =
            steps.find(|it| !proofs.claims[**it].name.is_empty() && !self.kernel.holds_always(**it))
        {
            let name = &proofs.claims[*step].name;
            self.results.entry(id).or_default().obstacle = Some(format!(
                "`{name}` is known only for the current state, since an assumption around it may not last"
            ));
        }
    }

    fn attempt_stage(&mut self, leaves: &[LeafId], stage: Stage) {
        if stage.reach > Reach::Cited {
            self.decide(leaves, &[stage.reach]);
        }
        let open: Vec<LeafId> = leaves.iter().copied().filter(|id| self.is_open(*id)).collect();
        for batch in open.chunks(BATCH).take_while(|_| !self.pool.is_exhausted()) {
            let selected: Vec<_> = batch
                .iter()
                .map(|id| (*id, select(self.module, &self.module.proofs.leaves[*id], stage.reach)))
                .collect();
            let closed = self.attempt(&selected, stage);
            self.report(false);
            for (id, citations) in
                selected.into_iter().filter(|(id, _)| stage.reach > Reach::Cited && closed.contains(id))
            {
                self.note_missing(id, citations, &|this, it| {
                    !this.attempt(&[(id, it.clone())], stage).is_empty()
                });
            }
        }
    }

    /// Records what a closed leaf needs beyond its citations. Definitions are removed by bisection, as far as the
    /// rest `suffices`.
    fn note_missing(
        &mut self,
        id: LeafId,
        mut selected: Citations,
        suffices: &dyn Fn(&mut Self, &Citations) -> bool,
    ) {
        let leaf = &self.module.proofs.leaves[id];
        if leaf.kind != LeafKind::Cited {
            return;
        }

        let cited = select(self.module, leaf, Reach::Cited);
        let extra = Vec::from_iter(&(&selected.defs - &cited.defs) - &leaf.citations.defs);
        let mut groups = VecDeque::from([&extra[..]]);
        for _ in 0..MAX_REMOVALS {
            let Some(group) = groups.pop_front().filter(|it| !it.is_empty()) else { break };
            let fewer =
                Citations { defs: &selected.defs - &group.iter().copied().collect(), ..selected.clone() };
            if suffices(self, &fewer) {
                selected = fewer;
            } else if group.len() > 1 {
                groups.extend(group.chunks(group.len().div_ceil(2)));
            }
        }

        let result = self.results.entry(id).or_default();
        result.missing_defs = extra.iter().copied().filter(|it| selected.defs.contains(it)).collect();
        let used = self.kernel.used(id).into_iter().flatten().copied();
        result.missing_claims =
            used.filter(|it| !cited.claims.contains(it) && !leaf.required.contains(it)).collect();
    }

    /// Gives each goal of some leaves the settings of a stage in turn. Returns the leaves that this closes.
    fn attempt(&mut self, leaves: &[(LeafId, Citations)], stage: Stage) -> BTreeSet<LeafId> {
        let built =
            leaves.iter().filter_map(|(id, selected)| Some((*id, self.obligation(*id, selected, stage)?)));
        let (ids, mut obligations): (Vec<LeafId>, Vec<Obligation>) = built.unzip();
        let has_failed = |n_failures: &usize| *n_failures == stage.settings.len();

        // For each obligation, its open goals with the number of their failures.
        let mut open: Vec<BTreeMap<usize, usize>> =
            obligations.iter().map(|it| (0..it.goals().len()).map(|goal| (goal, 0)).collect()).collect();
        while !self.pool.is_exhausted() {
            let mut attempts = Vec::new();
            for (at, goals) in open
                .iter()
                .enumerate()
                .filter(|(_, it)| it.values().filter(|n| has_failed(n)).count() < stage.max_failures)
            {
                for (goal, n_failures) in goals.iter().filter(|it| !has_failed(it.1)).take(N_PARALLEL) {
                    let attempt = portfolio::attempt(
                        stage.settings[*n_failures],
                        &obligations[at].goals()[*goal],
                        &|it| !stage.splits || self.is_cited(ids[at], it),
                        self.kernel.axioms(),
                    );
                    attempts.push((at, *goal, attempt));
                }
            }
            if attempts.is_empty() {
                break;
            }

            for ((at, goal, _), answer) in
                attempts.iter().zip(self.kernel.attempt(&mut obligations, &attempts))
            {
                let (n_failures, is_proved) =
                    (open[*at].remove(goal).unwrap_or_default(), answer.core.is_some());
                let (leaf, setting) = (ids[*at].index(), stage.settings[n_failures]);
                tracing::debug!(leaf, goal, ?stage.reach, stage.splits, ?setting, is_proved, answer.rlimit, "step");
                self.results.entry(ids[*at]).or_default().rlimit += answer.rlimit;
                open[*at].extend((!is_proved).then_some((*goal, n_failures + 1)));
            }
        }

        for ((id, goals), obligation) in ids.iter().zip(&open).zip(&obligations) {
            let failed =
                goals.iter().filter(|it| has_failed(it.1)).map(|it| obligation.goals()[*it.0].path.clone());
            self.results.entry(*id).or_default().open_parts =
                failed.filter(|it| !it.concat().is_empty()).collect();
        }
        ids.into_iter().zip(open).filter(|(_, goals)| goals.is_empty()).map(|(id, _)| id).collect()
    }

    fn obligation(&mut self, id: LeafId, selected: &Citations, stage: Stage) -> Option<Obligation> {
        let built = (!self.pool.is_exhausted())
            .then_some(id)
            .map(|id| self.kernel.obligation(id, &selected.claims, &selected.defs))?;
        let mut obligation =
            built.map_err(|reason| self.results.entry(id).or_default().obstacle = Some(reason)).ok()?;

        let (proofs, Subgoal { hypotheses, formula: goal, .. }) =
            (&self.module.proofs, obligation.goals()[0].clone());
        let named = hypotheses.iter().filter_map(|it| Some((it.claim?, &it.hypothesis.formula)));
        let (others, schemas): (Vec<_>, Vec<_>) =
            named.partition(|(id, _)| proofs.claims[*id].operators.is_empty());
        let targets: Vec<&Term> = [&goal].into_iter().chain(others.iter().rev().map(|it| it.1)).collect();
        for (claim, schema) in schemas {
            let instances = schemas::instances(
                self.module,
                &proofs.claims[claim].operators,
                schema,
                &targets,
                stage.n_instances,
            );
            obligation.instantiate(proofs, claim, &instances);
        }

        let cited = &proofs.leaves[id].citations.defs & &selected.defs;
        for def in
            cited.into_iter().filter(|it| self.module.defs[*it].recursive && !proofs.functions.contains(it))
        {
            let result = self.results.entry(id).or_default();
            let unfolded = self
                .terminations
                .of(def, &mut self.kernel, &mut result.rlimit)
                .and_then(|operator| self.kernel.unfold(&mut obligation, operator, &selected.defs));
            if let Err(reason) = unfolded {
                result.obstacle =
                    Some(format!("`DEF {}` has no effect: {reason}", self.module.defs[def].name));
            }
        }

        selections::add_laws(&mut obligation, self.module, &selected.defs, &mut self.kernel);

        if stage.splits {
            obligation.split(&portfolio::is_action);
        }
        Some(obligation)
    }
}
