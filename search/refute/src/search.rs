//! The search loop: tries increasing sizes, checks each candidate, and minimizes the first confirmed one.
//!
//! A *size* is an `InstanceSize`, and a *turn* is one run of the search at one size, under a conflict budget.
//! A candidate counterexample is *confirmed* if the caller's `confirm` accepts it. A *choice* is one
//! evaluation of a `CHOOSE`, whose *candidate set* holds the values that satisfy its predicate.
#![allow(clippy::wildcard_enum_match_arm, reason = "few goals have premises")]

use std::collections::BTreeMap;
use std::time::Duration;

use budget::Budget;
use eval::value::Value;
use lang::sort::Sort;
use lang::typed::reads::Dependencies;
use lang::typed::{Expr, ExprKind, Module, Time};

use crate::builder::{Builder, Extension, InstanceSize, Literals};
use crate::circuit::Lit;
use crate::evaluate::Polarity;
use crate::fallback;
use crate::families;
use crate::query::{CounterexampleQuery, GiveUpReason, SearchBudget, SearchOutcome};
use crate::replay::replay;
use crate::sat::{Model, Sat, SatResult, StopCondition};
use crate::shrink::shrink;
use eval::replay::Counterexample;

/// The conflict budget of the first turn at each size, and its growth factor per turn.
const FIRST_CONFLICTS: u64 = 3_000;
const MORE_CONFLICTS: u64 = 4;
/// The number of sizes started in the first turn.
const FIRST_SIZES: usize = 4;
/// The maximum number of unconfirmed candidates at one size.
const MAX_UNCONFIRMED: usize = 12;
/// The maximum number of rounds of `CHOOSE` consistency constraints before a candidate is abandoned.
const MAX_INCONSISTENT: usize = 200;
/// The conflict budget of each minimization attempt.
const MINIMIZE_CONFLICTS: u64 = 1_000;
/// The time limit is divided by this to get the share reserved for infinite sets, if they may matter.
const SHARE_FOR_FAMILIES: u32 = 10;
/// The number of sizes tried with each extension.
const EXTENDED_SIZES: usize = 3;
/// The time limit for minimizing a counterexample.
const MINIMIZE_TIME: Duration = Duration::from_millis(1_500);

/// The result of one turn at one size.
enum TurnOutcome {
    /// A confirmed counterexample.
    Found(Counterexample),
    /// There are no more candidates.
    Exhausted,
    /// The turn's conflict budget or the total time ran out.
    Unfinished,
}

/// Searches for a counterexample, interleaving the sizes: a size that is undecided after a few conflicts is
/// resumed with a larger budget after the other sizes. `confirm` checks each candidate.
pub fn refute(
    query: &CounterexampleQuery<'_>,
    budget: &SearchBudget<'_>,
    confirm: &mut dyn FnMut(&Counterexample) -> bool,
) -> SearchOutcome {
    let query = &normalize_query(query);
    let with_families = families::families_may_matter(query);
    let last = Budget::new(budget.time);
    let share = if with_families { budget.time / SHARE_FOR_FAMILIES } else { Duration::ZERO };
    let allowance = Budget::new(budget.time.saturating_sub(share));
    let literals = literals(query);
    let watch = StopCondition::new(budget.stop, allowance);
    let is_over = || watch.is_over();
    let mut tried: Vec<(usize, InstanceSize)> = Vec::new();
    let mut waiting: Vec<(usize, SizeSearch<'_>)> = Vec::new();
    let (mut is_unconfirmed, mut may_assign_undefined) = (false, false);
    let mut sizes = budget.sizes.iter().enumerate();
    let mut n_due = FIRST_SIZES;
    loop {
        let mut unfinished = Vec::new();
        let started = sizes.by_ref().take(n_due).map(|(position, size)| {
            (position, SizeSearch::new(query, size, &literals, &is_over, budget, allowance, None))
        });
        // Unfinished sizes come first, with a larger budget; each turn starts one more size.
        for (position, mut search) in std::mem::take(&mut waiting).into_iter().chain(started) {
            may_assign_undefined |= search.builder.may_assign_undefined;
            match search.run_turn(confirm) {
                TurnOutcome::Found(counterexample) => {
                    let size = search.builder.size.clone();
                    return SearchOutcome::Found { counterexample: Box::new(counterexample), size };
                }
                TurnOutcome::Exhausted if search.n_unconfirmed == 0 => {
                    tried.push((position, search.builder.size));
                }
                TurnOutcome::Exhausted => is_unconfirmed = true,
                TurnOutcome::Unfinished if search.n_unconfirmed >= MAX_UNCONFIRMED => is_unconfirmed = true,
                TurnOutcome::Unfinished => unfinished.push((position, search)),
            }
            if is_over() {
                break;
            }
        }
        waiting = unfinished;
        n_due = 1;
        let is_spent = waiting.iter().all(|(_, search)| search.conflicts_next > budget.conflicts);
        if is_over() || (is_spent && sizes.len() == 0) {
            break;
        }
        waiting.retain(|(_, search)| search.conflicts_next <= budget.conflicts);
    }
    if query.step.is_none()
        && !reads_states(query)
        && let Some((counterexample, size)) =
            fallback::try_default_instances(query, budget, &literals, allowance, confirm)
    {
        return SearchOutcome::Found { counterexample: Box::new(counterexample), size };
    }
    let extensions = [
        with_families.then_some((Extension::Families, last)),
        may_assign_undefined.then_some((Extension::Undefined, allowance)),
    ];
    for (extension, allowance) in extensions.into_iter().flatten() {
        if let Some(found) = search_extended(query, extension, &literals, budget, allowance, confirm) {
            return found;
        }
    }
    tried.sort_by_key(|(position, _)| *position);
    let tried: Vec<InstanceSize> = tried.into_iter().map(|(_, size)| size).collect();
    if tried.len() == budget.sizes.len() {
        SearchOutcome::NotFound { tried }
    } else {
        let why = if is_unconfirmed { GiveUpReason::Unconfirmed } else { GiveUpReason::Budget };
        SearchOutcome::GaveUp { why, tried }
    }
}

/// Searches the states that an extension adds. The others have already been searched, and failure here does not
/// count as exhausting a size.
fn search_extended(
    query: &CounterexampleQuery<'_>,
    extension: Extension,
    literals: &Literals,
    budget: &SearchBudget<'_>,
    allowance: Budget,
    confirm: &mut dyn FnMut(&Counterexample) -> bool,
) -> Option<SearchOutcome> {
    let watch = StopCondition::new(budget.stop, allowance);
    let is_over = || watch.is_over();
    // Reject candidates that cannot be evaluated, rather than report them as possible counterexamples:
    // quantifiers over infinite sets are rarely decidable.
    let mut confirm = |candidate: &Counterexample| {
        let mut values = candidate.before.iter().chain(&candidate.after).flat_map(|state| state.iter());
        let is_extended = match extension {
            Extension::Families => values.any(|value| matches!(value, Value::Families(_))),
            Extension::Undefined => candidate.instance.choices.undefined.is_some(),
        };
        is_extended && replay(query, candidate) && confirm(candidate)
    };
    for size in budget.sizes.iter().take(EXTENDED_SIZES).take_while(|_| !is_over()) {
        let mut search = SizeSearch::new(query, size, literals, &is_over, budget, allowance, Some(extension));
        if let TurnOutcome::Found(counterexample) = search.run_turn(&mut confirm) {
            return Some(SearchOutcome::Found {
                counterexample: Box::new(counterexample),
                size: size.clone(),
            });
        }
    }
    None
}

/// Normalizes a query by moving the premises of its goal to the hypotheses.
fn normalize_query<'m>(query: &CounterexampleQuery<'m>) -> CounterexampleQuery<'m> {
    let mut query = query.clone();
    if query.step.is_some() {
        return query;
    }
    loop {
        let next = match &query.goal.kind {
            ExprKind::Implies(premise, conclusion) => {
                query.before.push(premise.clone());
                conclusion.clone()
            }
            ExprKind::Apply(operator, args, Time::Now) if args.is_empty() => {
                query.module.operators[*operator].body.clone()
            }
            _ => return query,
        };
        query.goal = next;
    }
}

/// The search at one size.
struct SizeSearch<'a> {
    builder: Builder<'a>,
    sat: Sat<'a>,
    has_step: bool,
    has_states: bool,
    /// The number of unconfirmed candidates so far.
    n_unconfirmed: usize,
    /// The conflict budget of the next turn.
    conflicts_next: u64,
}

impl<'a> SizeSearch<'a> {
    fn new(
        query: &'a CounterexampleQuery<'a>,
        size: &InstanceSize,
        literals: &Literals,
        is_over: &'a dyn Fn() -> bool,
        budget: &SearchBudget<'a>,
        allowance: Budget,
        extension: Option<Extension>,
    ) -> Self {
        let mut builder = Builder::new(query.module, size.clone(), literals, is_over);
        builder.extension = extension;
        let mut sat = Sat::new(StopCondition::new(budget.stop, allowance));
        for lit in require(&mut builder, query) {
            sat.require(&builder.circuit, &[lit]);
        }
        let has_step = query.step.is_some();
        let has_states = has_step || reads_states(query);
        Self { builder, sat, has_step, has_states, n_unconfirmed: 0, conflicts_next: FIRST_CONFLICTS }
    }

    /// Decodes a model, and returns the candidate if it is confirmed.
    fn confirm_candidate(
        &mut self,
        model: &Model,
        confirm: &mut dyn FnMut(&Counterexample) -> bool,
    ) -> Option<Counterexample> {
        let candidate = self.builder.decode_all(model, self.has_states, self.has_step)?;
        if self.builder.extension != Some(Extension::Families) {
            return confirm(&candidate).then_some(candidate);
        }
        // The evaluator decides quantifiers over infinite sets only if `CHOOSE` takes the least candidate.
        let shrunk = shrink(&candidate);
        let mut variants = vec![shrunk.clone()];
        if !shrunk.instance.choices.table.is_empty() {
            let mut plain = shrunk;
            plain.instance.choices.table.clear();
            variants.push(plain);
        }
        variants.into_iter().find(|candidate| confirm(candidate))
    }

    /// Runs one turn within the current conflict budget, and raises the budget for the next.
    fn run_turn(&mut self, confirm: &mut dyn FnMut(&Counterexample) -> bool) -> TurnOutcome {
        let conflicts = self.conflicts_next;
        self.conflicts_next = conflicts.saturating_mul(MORE_CONFLICTS);
        if self.builder.has_stopped {
            return TurnOutcome::Unfinished;
        }
        while self.n_unconfirmed < MAX_UNCONFIRMED {
            let model = match consistent_model(&mut self.builder, &mut self.sat, &[], conflicts) {
                Ok(model) => model,
                Err(SatResult::Unsatisfiable) => return TurnOutcome::Exhausted,
                Err(SatResult::Satisfiable | SatResult::Unknown) => return TurnOutcome::Unfinished,
            };
            if let Some(candidate) = self.confirm_candidate(&model, confirm) {
                // Minimization has a budget of its own, so that its result does not depend on the time left.
                let until = Budget::new(MINIMIZE_TIME);
                self.sat.set_allowance(until);
                let until = Some(until);
                let minimising = MinimizeBudget { conflicts: MINIMIZE_CONFLICTS, total: u64::MAX, until };
                let smallest = minimize(&mut self.builder, &mut self.sat, model, &[], minimising);
                // The counterexample that is reported must itself have been confirmed.
                let best = self.confirm_candidate(&smallest, confirm).unwrap_or(candidate);
                let shrunk = shrink(&best);
                return TurnOutcome::Found(if shrunk != best && confirm(&shrunk) { shrunk } else { best });
            }
            self.n_unconfirmed += 1;
            let block = distinguishing(&self.builder, &model);
            self.sat.require(&self.builder.circuit, &block);
        }
        TurnOutcome::Unfinished
    }
}

/// Encodes the query as literals that a counterexample must satisfy.
fn require(builder: &mut Builder<'_>, query: &CounterexampleQuery<'_>) -> Vec<Lit> {
    let mut required = vec![builder.make_unknowns(&query.assumptions, &query.before)];
    for formula in query.assumptions.iter().chain(&query.before) {
        required.push(builder.formula(formula, Polarity::YES).yes);
    }
    if let Some(step) = &query.step {
        required.push(builder.step(step));
    }
    required.push(builder.formula(&query.goal, Polarity::NO).no);
    required
}

/// Finds a model in which equal candidate sets have equal choices, adding those constraints lazily.
pub(crate) fn consistent_model(
    builder: &mut Builder<'_>,
    sat: &mut Sat<'_>,
    assumed: &[Lit],
    conflicts: u64,
) -> Result<Model, SatResult> {
    for _ in 0..MAX_INCONSISTENT {
        match sat.solve(&builder.circuit, assumed, conflicts) {
            SatResult::Satisfiable => {}
            answer @ (SatResult::Unsatisfiable | SatResult::Unknown) => return Err(answer),
        }
        let model = sat.model(&builder.circuit);
        let conflicts = inconsistent(builder, &model);
        if conflicts.is_empty() {
            return Ok(model);
        }
        for (left, right) in conflicts {
            let clause = builder.make_consistent(left, right);
            sat.require(&builder.circuit, &clause);
        }
    }
    Err(SatResult::Unknown)
}

/// The pairs of choices that have equal candidate sets but different values.
fn inconsistent(builder: &mut Builder<'_>, model: &Model) -> Vec<(usize, usize)> {
    let mut seen: BTreeMap<(Sort, Vec<Value>), (usize, Value)> = BTreeMap::new();
    let mut found = Vec::new();
    for choice in 0..builder.choices.len() {
        let Some((candidates, chosen)) = builder.decode_choice(model, choice) else { continue };
        if candidates.is_empty() {
            continue;
        }
        let sort = builder.choices[choice].sort.clone();
        match seen.get(&(sort.clone(), candidates.clone())) {
            Some((other, value)) if *value != chosen => found.push((*other, choice)),
            Some(_) => {}
            None => {
                seen.insert((sort, candidates), (choice, chosen));
            }
        }
    }
    found
}

/// A blocking clause that excludes exactly this model's state and constants.
pub(crate) fn distinguishing(builder: &Builder<'_>, model: &Model) -> Vec<Lit> {
    let mut clause = Vec::new();
    for lit in &builder.presence {
        clause.push(if model.holds(*lit) { !*lit } else { *lit });
    }
    for (_, lit) in &builder.ranks {
        if model.holds(*lit) {
            clause.push(!*lit);
        }
    }
    clause
}

/// The budget for minimization.
#[derive(Clone, Copy, Debug)]
pub(crate) struct MinimizeBudget {
    /// The conflict budget of each attempt.
    pub(crate) conflicts: u64,
    /// The conflict budget of all attempts together.
    pub(crate) total: u64,
    /// The allowance.
    pub(crate) until: Option<Budget>,
}

/// Minimizes a model greedily while `kept` holds: first removes elements of sets and entries of functions,
/// then avoids large numbers.
pub(crate) fn minimize(
    builder: &mut Builder<'_>,
    sat: &mut Sat<'_>,
    mut model: Model,
    kept: &[Lit],
    minimising: MinimizeBudget,
) -> Model {
    let MinimizeBudget { conflicts, mut total, until } = minimising;
    let mut ranks = builder.ranks.clone();
    ranks.retain(|(rank, _)| *rank > 0);
    ranks.sort_by_key(|(rank, _)| std::cmp::Reverse(*rank));
    let costs: Vec<Lit> =
        builder.presence.clone().into_iter().rev().chain(ranks.into_iter().map(|(_, lit)| lit)).collect();
    let mut assumed: Vec<Lit> = kept.to_vec();
    for lit in costs {
        if !model.holds(lit) {
            assumed.push(!lit);
            continue;
        }
        if total == 0 || until.is_some_and(Budget::is_exhausted) {
            break;
        }
        assumed.push(!lit);
        match consistent_model(builder, sat, &assumed, conflicts.min(total)) {
            Ok(smaller) => model = smaller,
            Err(_) => {
                assumed.pop();
            }
        }
        total = total.saturating_sub(sat.conflicts_used(conflicts.min(total)));
    }
    model
}

fn reads_states(query: &CounterexampleQuery<'_>) -> bool {
    let mut dependencies = Dependencies::default();
    query
        .before
        .iter()
        .chain([&query.goal])
        .any(|formula| !dependencies.of(query.module, formula).variables.is_empty())
}

/// The integer and string literals of the module and the query.
fn literals(query: &CounterexampleQuery<'_>) -> Literals {
    let formulas = query.assumptions.iter().chain(&query.before).chain(&query.step);
    literals_among(query.module, formulas.chain([&query.goal]).cloned().collect())
}

/// The integer and string literals of the module and the given formulas.
pub(crate) fn literals_among(module: &Module, mut work: Vec<Expr>) -> Literals {
    let mut found = Literals::default();
    work.extend(module.operators.iter().map(|operator| operator.body.clone()));
    while let Some(expr) = work.pop() {
        if let ExprKind::Int(value) = &expr.kind
            && let Ok(value) = i64::try_from(*value)
            && value.unsigned_abs() < 1 << 20
        {
            found.integers.push(value);
        }
        if let ExprKind::Str(text) = &expr.kind {
            found.strings.insert(text.clone());
        }
        expr.for_each_child(&mut |child| work.push(child.clone()));
    }
    found.integers.sort_unstable();
    found.integers.dedup();
    // Keep only a few, those of smallest magnitude.
    found.integers.sort_by_key(|value| value.unsigned_abs());
    found.integers.truncate(6);
    // A comparison with a literal tends to fail at a neighboring value. Small numbers are always tried.
    let large = found.integers.iter().filter(|value| value.unsigned_abs() > 3);
    let near: Vec<i64> = large.flat_map(|value| [value - 1, value + 1]).collect();
    found.integers.extend(near);
    found.integers.sort_unstable();
    found.integers.dedup();
    found.strings.sort_unstable();
    found.strings.insert("other".into());
    found
}
