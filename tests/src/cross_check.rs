//! Cross-checks the prover's results by evaluating proved claims in states and steps of small finite
//! instances. A claim is a formula before it is split into obligations, such as "this action preserves this
//! conjunct".
//!
//! Invariant: every reported failure is real. The evaluator, which never guesses an undefined value, finds
//! the hypotheses true, the step a valid one, and the goal false.
#![allow(clippy::wildcard_enum_match_arm, reason = "the other sorts share one case")]

use std::collections::BTreeMap;
use std::sync::Arc;

use audit::run::Run;
use audit::statuses::ObligationVerdict;
use eval::compiled::Generator;
use eval::evaluate::{Bounds, Evaluator, Moment};
use eval::instance::{Instance, Sizes, instances};
use eval::replay::earlier_invariants;
use eval::search::SearchTask;
use eval::show::Names;
use eval::specification;
use eval::successors::{SpecPlan, Stepper};
use eval::value::{State, Value};
use indexmap::IndexSet;
use lang::ids::{Id, IdVec};
use lang::sort::Sort;
use lang::typed::{Expr, Module};
use vcgen::obligation::{ObligationKind, OriginalFormula};
use verdict::theorem::TheoremStatus;

use crate::random_specs::Random;

/// Statistics of a cross-check.
#[derive(Clone, Debug, Default)]
pub struct CrossCheckStats {
    /// Proved obligations, by proof method.
    pub proved: BTreeMap<&'static str, usize>,
    /// Obligations that are not proved.
    pub not_proved: usize,
    /// Numbers of proved and of unproved theorems and lemmas.
    pub theorems: [usize; 2],
    /// Claims whose obligations are all proved. A claim is the formula that obligations were split from.
    pub claims: usize,
    /// Obligations of the proved claims.
    pub checked: usize,
    /// Number of attempted claims that are not proved, and how many of them some state refutes.
    pub open_claims: [usize; 2],
    /// States evaluated.
    pub states: usize,
    /// Steps evaluated.
    pub steps: usize,
    /// Evaluations of proved claims in which the hypotheses held.
    pub n_exercised: usize,
    /// Proved claims whose hypotheses never held.
    pub never_exercised: usize,
    /// Descriptions of proved claims that were found false.
    pub failures: Vec<String>,
}

impl CrossCheckStats {
    /// Adds the counts of another tally.
    pub fn add(&mut self, other: Self) {
        for (means, n) in other.proved {
            *self.proved.entry(means).or_default() += n;
        }
        self.not_proved += other.not_proved;
        for (total, n) in self.theorems.iter_mut().zip(other.theorems) {
            *total += n;
        }
        self.claims += other.claims;
        self.checked += other.checked;
        for (total, n) in self.open_claims.iter_mut().zip(other.open_claims) {
            *total += n;
        }
        self.states += other.states;
        self.steps += other.steps;
        self.n_exercised += other.n_exercised;
        self.never_exercised += other.never_exercised;
        self.failures.extend(other.failures);
    }

    /// How many obligations were tried.
    pub fn obligations(&self) -> usize {
        self.not_proved + self.proved.values().sum::<usize>()
    }
}

/// Sample sizes for one module.
#[derive(Clone, Copy, Debug)]
pub struct SampleSizes {
    /// Number of finite instances.
    pub instances: usize,
    /// Random states per instance, in addition to the reachable ones.
    pub states: usize,
    /// Reachable states per instance.
    pub reached: usize,
}

/// A claim with its step and goal as formulas for the evaluator, and its results so far.
struct ClaimCheck<'a> {
    claim: &'a OriginalFormula,
    ids: Vec<&'a str>,
    step: Option<Expr>,
    goal: Expr,
    is_proved: bool,
    is_tried: bool,
    n_exercised: usize,
    refuted: bool,
}

/// Searches for states and steps that refute the proved claims and theorems of a module.
pub fn cross_check(run: &Run, seed: u64, effort: SampleSizes) -> CrossCheckStats {
    let mut tally = CrossCheckStats::default();
    let (Some(decomposition), Some(typed), Some(proof)) =
        (&run.decomposition, &run.problem.typed, &run.proof)
    else {
        return tally;
    };
    let mut questions = claim_checks(run, &mut tally);
    for verdict in &proof.verdicts.theorems {
        tally.theorems[usize::from(verdict.status != TheoremStatus::Proved)] += 1;
    }
    let is_proved = |fact: usize| {
        let theorems = decomposition.tree.theorems.iter().zip(&proof.verdicts.theorems);
        theorems
            .filter(|(plan, _)| plan.fact == fact)
            .all(|(_, verdict)| verdict.status == TheoremStatus::Proved)
    };
    let program = &decomposition.program;
    // Claims may mention the bound variables that decomposition introduced.
    let module = program.module_with_locals();
    let Some(spec) = specification::main_spec(typed) else { return tally };
    let steps = SpecPlan::new(typed, &spec);
    // Also check the theorems as written, independently of their obligations.
    let claimed: Vec<(usize, Vec<Expr>, Vec<Expr>)> = typed
        .facts
        .iter()
        .enumerate()
        .filter(|(fact, _)| is_proved(*fact))
        .filter_map(|(fact, theorem)| {
            let claim = specification::invariance_claim(typed, theorem)?;
            Some((fact, claim.invariants, earlier_invariants(typed, fact, &claim.spec)))
        })
        .collect();
    let mut random = Random::new(seed);
    for mut instance in sample_instances(typed, &mut random, effort.instances) {
        instance.choices.seed = u64::try_from(random.below(4)).unwrap_or(0);
        let stepper = Stepper::new(&steps, &instance);
        let evaluator = Evaluator::new(&module, &instance, Bounds::Strict);
        let plain = Evaluator::new(typed, &instance, Bounds::Strict);
        let reached = sample_reachable(SearchTask::unchecked(&steps, &instance), effort.reached, &mut random);
        for state in &reached {
            let moment = Moment { now: Some(state), next: None };
            for (fact, invariants, _) in &claimed {
                for invariant in invariants {
                    if plain.formula(invariant, moment) == Ok(false) {
                        let name = &typed.facts[*fact].name;
                        let shown = Names::new(typed, &instance).state(state).join("\n  ");
                        tally
                            .failures
                            .push(format!("`{name}` is proved, and false in a reachable state:\n  {shown}"));
                    }
                }
            }
        }
        let mut states: IndexSet<State> = reached;
        for _ in 0..effort.states {
            let base = if random.chance(6) { pick(&states, &mut random) } else { None };
            states.insert(random_state(typed, &instance, base.as_ref(), &mut random));
        }
        for before in &states {
            tally.states += 1;
            let now = Moment { now: Some(before), next: None };
            for check in questions.iter_mut().filter(|check| check.step.is_none()) {
                evaluate_claim(check, &evaluator, now, now, &mut tally, typed, &instance);
            }
            let mut after = Vec::new();
            // A guard that cannot be evaluated yields no steps.
            let _ = stepper.transitions(before, &mut |transition| after.push(transition.state));
            after.sort_unstable();
            after.dedup();
            // Add an arbitrary successor: a lemma may relate any two states, and an action may leave a
            // variable unconstrained.
            after.extend(pick(&states, &mut random));
            for next in after.iter().take(12) {
                tally.steps += 1;
                let both = Moment { now: Some(before), next: Some(next) };
                for check in questions.iter_mut().filter(|check| check.step.is_some()) {
                    evaluate_claim(check, &evaluator, now, both, &mut tally, typed, &instance);
                }
                check_invariant_step(typed, &plain, &claimed, both, &spec, &mut tally, &instance);
            }
        }
    }
    for check in questions.iter().filter(|check| check.is_tried && !check.is_proved) {
        tally.open_claims[0] += 1;
        tally.open_claims[1] += usize::from(check.refuted);
    }
    tally.never_exercised =
        questions.iter().filter(|check| check.is_proved && check.n_exercised == 0).count();
    tally
}

/// Returns the operators that are not false in any sampled reachable state.
pub fn never_false(module: &Module, operators: &[String], seed: u64, effort: SampleSizes) -> Vec<String> {
    let Some(spec) = specification::main_spec(module) else { return Vec::new() };
    let steps = SpecPlan::new(module, &spec);
    let mut random = Random::new(seed);
    let defined = module.operators.iter().filter(|definition| operators.contains(&definition.name));
    let mut left: Vec<(&str, &Expr)> =
        defined.map(|definition| (definition.name.as_str(), &definition.body)).collect();
    for instance in sample_instances(module, &mut random, effort.instances) {
        let evaluator = Evaluator::new(module, &instance, Bounds::Strict);
        for state in &sample_reachable(SearchTask::unchecked(&steps, &instance), effort.reached, &mut random)
        {
            let now = Moment { now: Some(state), next: None };
            left.retain(|(_, body)| evaluator.formula(body, now) != Ok(false));
        }
    }
    left.into_iter().map(|(name, _)| name.to_owned()).collect()
}

/// Groups the obligations by claim.
fn claim_checks<'a>(run: &'a Run, tally: &mut CrossCheckStats) -> Vec<ClaimCheck<'a>> {
    let (Some(decomposition), Some(proof)) = (&run.decomposition, &run.proof) else {
        return Vec::new();
    };
    let program = &decomposition.program;
    let mut claims: BTreeMap<usize, ClaimCheck<'a>> = BTreeMap::new();
    for (idx, obligation) in decomposition.tree.obligations.iter_enumerated() {
        let verdict = proof.verdicts.obligations.get(&idx);
        let is_proved = match verdict {
            // The obligation was not attempted, so its claim is not proved.
            None => false,
            Some(ObligationVerdict::Proved(means)) => {
                let means = vcgen::print::means(*means);
                *tally.proved.entry(means).or_default() += 1;
                true
            }
            Some(_) => {
                tally.not_proved += 1;
                false
            }
        };
        let Some(claim) = &obligation.original else { continue };
        // One case of an induction proves nothing by itself, so all cases are grouped under their formula.
        let key = match obligation.kind {
            ObligationKind::Induction => claim.goal.as_written().address(),
            ObligationKind::Initiation
            | ObligationKind::Consecution { .. }
            | ObligationKind::Simulation { .. }
            | ObligationKind::Continuity { .. }
            | ObligationKind::Implication
            | ObligationKind::Termination { .. }
            | ObligationKind::Postcondition { .. }
            | ObligationKind::Vacuity => Arc::as_ptr(claim).addr(),
        };
        let check = claims.entry(key).or_insert_with(|| {
            let step = claim.branch.as_ref().map(|branch| branch.formula(program));
            let goal = claim.formula(program);
            ClaimCheck {
                claim,
                ids: Vec::new(),
                step,
                goal,
                is_proved: true,
                is_tried: false,
                n_exercised: 0,
                refuted: false,
            }
        });
        check.ids.push(&obligation.id);
        check.is_proved &= is_proved;
        check.is_tried |= verdict.is_some();
    }
    let mut questions: Vec<ClaimCheck<'a>> = claims.into_values().collect();
    questions.sort_by(|left, right| left.ids.cmp(&right.ids));
    let proved = questions.iter().filter(|check| check.is_proved);
    tally.claims = proved.clone().count();
    tally.checked = proved.map(|check| check.ids.len()).sum();
    questions
}

/// Evaluates a claim in a state or a step.
fn evaluate_claim(
    check: &mut ClaimCheck<'_>,
    evaluator: &Evaluator<'_>,
    now: Moment<'_>,
    both: Moment<'_>,
    tally: &mut CrossCheckStats,
    module: &Module,
    instance: &Instance,
) {
    if !check.is_proved && check.refuted {
        return;
    }
    let holds = |formula: &Expr, moment| evaluator.formula(formula, moment) == Ok(true);
    // Evaluate the step first, because it is most often false.
    if !check.step.as_ref().is_none_or(|step| holds(step, both)) {
        return;
    }
    if !check.claim.before.iter().all(|formula| holds(formula, now)) {
        return;
    }
    check.n_exercised += 1;
    tally.n_exercised += usize::from(check.is_proved);
    if evaluator.formula(&check.goal, both) == Ok(false) {
        check.refuted = true;
        if check.is_proved {
            let names = Names::new(module, instance);
            let states: Vec<String> = [both.now, both.next]
                .into_iter()
                .flatten()
                .map(|state| names.state(state).join("\n  "))
                .collect();
            let ids = check.ids.join("`, `");
            tally.failures.push(format!("`{ids}` is proved, and false:\n  {}", states.join("\n  --\n  ")));
        }
    }
}

/// Checks that a step preserves each proved invariant, as its theorem states it.
fn check_invariant_step(
    module: &Module,
    evaluator: &Evaluator<'_>,
    claimed: &[(usize, Vec<Expr>, Vec<Expr>)],
    both: Moment<'_>,
    spec: &specification::SafetySpec,
    tally: &mut CrossCheckStats,
    instance: &Instance,
) {
    let now = Moment { now: both.now, next: None };
    let after = Moment { now: both.next, next: None };
    let is_step = spec.next.iter().all(|(action, _)| evaluator.formula(action, both) == Ok(true));
    if !is_step {
        return;
    }
    for (fact, invariants, earlier) in claimed {
        let fails = invariants.iter().any(|invariant| evaluator.formula(invariant, after) == Ok(false));
        let known = || {
            invariants.iter().chain(earlier).all(|invariant| evaluator.formula(invariant, now) == Ok(true))
        };
        if fails && known() {
            let names = Names::new(module, instance);
            let states: Vec<String> = [both.now, both.next]
                .into_iter()
                .flatten()
                .map(|state| names.state(state).join("\n  "))
                .collect();
            let name = &module.facts[*fact].name;
            tally.failures.push(format!(
                "`{name}` is proved, but a step falsifies it:\n  {}",
                states.join("\n  --\n  ")
            ));
        }
    }
}

/// Instances with one to three elements of each sort.
fn sample_instances(module: &Module, random: &mut Random, n: usize) -> Vec<Instance> {
    let mut found = Vec::new();
    for number in 0..n {
        let size = u32::try_from(1 + (number + random.below(2)) % 3).unwrap_or(1);
        let sizes = Sizes::all(module, size, 0..=3);
        let candidates: Vec<Instance> =
            instances(module, &sizes).take(24).map(|found| found.instance).collect();
        found.extend(random.pick(&candidates).cloned());
    }
    found
}

/// Samples reachable states.
fn sample_reachable(task: SearchTask<'_>, max: usize, random: &mut Random) -> IndexSet<State> {
    let mut found: IndexSet<State> = IndexSet::new();
    let mut generator = Generator::new(task);
    let Ok(initial) = generator.successors(None, &|| false) else { return found };
    found.extend(initial.into_iter().take(max.div_ceil(4).max(1)));
    let mut next = 0;
    while found.len() < max
        && let Some(state) = found.get_index(next).cloned()
    {
        next += 1;
        let Ok(successors) = generator.successors(Some(&state), &|| false) else { continue };
        // Follow only a few successors, so that the sample includes deep states.
        for _ in 0..3 {
            found.extend(random.pick(&successors).cloned());
        }
    }
    found
}

/// Returns a random state, or `base` with one variable changed.
fn random_state(module: &Module, instance: &Instance, base: Option<&State>, random: &mut Random) -> State {
    let changed = random.below(module.variables.len());
    let mut state = IdVec::new();
    for (variable, symbol) in module.variables.iter_enumerated() {
        let value = match base {
            Some(base) if variable.index() != changed => base[variable].clone(),
            Some(_) | None => random_value(module, instance, &symbol.sort, random),
        };
        state.push(value);
    }
    Arc::new(state)
}

/// Returns a random value of a sort. Functions are usually total, and the string tag of a record usually
/// matches its set of fields.
fn random_value(module: &Module, instance: &Instance, sort: &Sort, random: &mut Random) -> Value {
    match sort {
        Sort::Bool => Value::Bool(random.chance(5)),
        Sort::Int => {
            let number = i64::try_from(random.below(8)).unwrap_or(0);
            Value::Int(if number < 6 { number / 2 } else { number - 7 })
        }
        Sort::Str => Value::Str(if random.chance(5) { "a".into() } else { "b".into() }),
        Sort::Uninterpreted(id) => {
            let size = usize::try_from(instance.sizes[*id]).unwrap_or(1);
            Value::Element(*id, u32::try_from(random.below(size)).unwrap_or(0))
        }
        Sort::Set(element) => {
            let n = random.below(4);
            Value::set((0..n).map(|_| random_value(module, instance, element, random)).collect::<Vec<_>>())
        }
        Sort::Function(from, to) => {
            let arguments: Vec<Value> = match &**from {
                Sort::Uninterpreted(id) => (0..instance.sizes[*id])
                    .map(|n| Value::Element(*id, n))
                    .filter(|_| !random.chance(1) || random.chance(5))
                    .collect(),
                Sort::Int => (1..=i64::try_from(random.below(4)).unwrap_or(0)).map(Value::Int).collect(),
                other => {
                    (0..random.below(3)).map(|_| random_value(module, instance, other, random)).collect()
                }
            };
            let mut entries = Vec::new();
            for argument in arguments {
                entries.push((argument, random_value(module, instance, to, random)));
            }
            Value::function(entries)
        }
        Sort::Tuple(sorts) => {
            Value::Tuple(sorts.iter().map(|sort| random_value(module, instance, sort, random)).collect())
        }
        Sort::Record(id) => {
            let record = &module.sorts.records[*id];
            let shape = random.below(record.shapes.len());
            let is_right = random.chance(9);
            let fields = record.shapes.get(shape).into_iter().flatten();
            let values = fields.map(|field| match &record.fields[*field].sort {
                Sort::Str if is_right => {
                    let has_source =
                        record.shapes[shape].iter().any(|field| record.fields[*field].name == "src");
                    Value::Str(if has_source { "a".into() } else { "b".into() })
                }
                sort => random_value(module, instance, sort, random),
            });
            Value::Record(*id, shape, values.collect())
        }
    }
}

fn pick(states: &IndexSet<State>, random: &mut Random) -> Option<State> {
    states.get_index(random.below(states.len())).cloned()
}
