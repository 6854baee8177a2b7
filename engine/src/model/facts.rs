//! Tests the facts that proofs use on the configured model: the module's assumptions and axioms on its constants,
//! and derived invariants on sampled reachable states.
//!
//! The model checker evaluates each conjunct separately, from the user's source. So the test does not depend on
//! sorts or on any proof rule, and a conjunct that has no value hides no other.

use std::collections::{BTreeMap, BTreeSet};
use std::fmt::Write as _;
use std::sync::Arc;
use std::time::Duration;

use budget::Budget;
use budget::stop::Stop;
use checker::{Handle, Model, Named, Order, Stepper, Task, Value};
use lang::config::Config;
use lang::diag::{Code, Diagnostic};
use lang::resolved::{self, ExprKind, Level};
use lang::source::Span;
use lang::typed::{FactKind, Time};
use project::model_check::{self, EVALUATION_STEPS, Prepared};
use vcgen::alpha::Key;
use vcgen::decompose::{Decomposition, FOUND};
use vcgen::obligation::{DerivedInvariant, Source, TheoremPlan};
use vcgen::print::source_formula;
use verdict::theorem::TheoremStatus;
use verdict::wording::{counted, listed};

use super::{ConfiguredModel, ModelCheck, ParsedSpec, backend, theorems};
use crate::load::import_core_modules;
use crate::statuses::checks::CheckKind;
use crate::statuses::{TheoremVerdict, Verdicts};

/// The lengths of the random walks, which are taken in turn. The long ones go beyond those of the model check.
const WALK_LENGTHS: [usize; 6] = [8, 16, 32, 64, 256, 1_024];
/// The number of steps in all walks of one specification.
const MAX_STEPS: usize = 2_000;
/// The processor time for one specification, as a safeguard against costly steps.
const TIME_LIMIT: Duration = Duration::from_secs(1);

/// The results of testing facts.
#[derive(Debug, Default)]
pub struct FactTests {
    /// The facts that are false of the model.
    pub false_facts: Vec<FalseFact>,
    /// The names of the facts of which some conjunct could not be evaluated.
    pub untested: BTreeSet<String>,
    /// The error that has kept all facts from being evaluated.
    error: Option<String>,
}

impl FactTests {
    /// Why some facts have not been tested.
    pub(super) fn omission(&self) -> Option<String> {
        let names = Vec::from_iter(self.untested.clone());
        self.error.clone().or_else(|| untested_text(&names))
    }
}

/// The clause that some facts could not be evaluated, if there are any. The user knows no name of an inferred one.
pub fn untested_text(names: &[String]) -> Option<String> {
    let is_inferred = |name: &String| {
        name.split_once('.').is_some_and(|(group, _)| group.trim_end_matches(char::is_numeric) == FOUND)
    };
    let (inferred, written): (Vec<String>, Vec<String>) = names.iter().cloned().partition(is_inferred);
    let mut parts = Vec::from_iter((!written.is_empty()).then(|| listed(&written)));
    parts.extend((!inferred.is_empty()).then(|| counted(inferred.len(), "inferred conjunct")));
    (!parts.is_empty()).then(|| format!("{} could not be tested on the model", parts.join(" and ")))
}

/// A fact that is false of the configured model.
#[derive(Debug)]
pub struct FalseFact {
    /// Its name.
    pub name: String,
    /// The specification that it was derived from; `None` for a fact about constants.
    pub(super) specification: Option<Key>,
    /// The error, with the state that shows it.
    pub diagnostic: Diagnostic,
}

impl ConfiguredModel {
    /// Tests the assumptions and axioms of the module, as `confirm` does.
    pub fn test_assumptions(&self) -> FactTests {
        let mut tests = FactTests::default();
        let is_assumed = |fact: &resolved::Fact| fact.kind != FactKind::Theorem;
        test_constant_facts(&self.shared.spec, &self.family_config(), &is_assumed, &mut tests);
        tests
    }

    /// Evaluates added assumptions, in the scope of the module as the family binds it.
    pub fn evaluate_in_module(&self, formulas: &[String]) -> Vec<Option<bool>> {
        let ParsedSpec { mut sources, mut root, mut library } = self.shared.spec.clone();
        import_core_modules(&mut sources, &mut root, &mut library);
        let values = model_check::evaluate_added_assumptions(
            &mut sources,
            &root,
            &library,
            &self.family_config(),
            formulas,
        );
        values
            .into_iter()
            .map(|value| if let Ok(Value::Bool(truth)) = value { Some(truth) } else { None })
            .collect()
    }
}

/// Tests the facts that the proved theorems use, and those theorems themselves: first those about constants, and
/// if none is false, the invariants. These may use definitions that inference has added to the module `as_proved`.
pub(super) fn test_facts(
    model: &ConfiguredModel,
    as_proved: &ParsedSpec,
    check: &ModelCheck,
    decomposition: &Decomposition,
    verdicts: &Verdicts,
    stop: &Stop,
) -> Vec<(CheckKind, FactTests)> {
    let theorems = decomposition.tree.theorems.iter().zip(&verdicts.theorems);
    let proved: Vec<(&TheoremPlan, &TheoremVerdict)> =
        theorems.filter(|(_, verdict)| verdict.status == TheoremStatus::Proved).collect();
    let mut tests = FactTests::default();

    let config = model.family_config();
    let has_checked_assumptions = check.has_passed() && model.family().dropped.is_empty();
    let is_due = |fact: &resolved::Fact| match fact.kind {
        FactKind::Assumption => !has_checked_assumptions,
        FactKind::Axiom => true,
        FactKind::Theorem => proved.iter().any(|(plan, _)| plan.name == fact.name),
    };
    test_constant_facts(&model.shared.spec, &config, &is_due, &mut tests);
    if !tests.false_facts.is_empty() {
        return vec![(CheckKind::Assumptions, tests)];
    }

    let mut all = vec![(CheckKind::Assumptions, tests)];
    for (key, invariants) in used_invariants(decomposition, &proved) {
        let mut tests = FactTests::default();
        let facts = &decomposition.program.module.facts;
        let sampler = (0..facts.len())
            .filter(|fact| decomposition.specification_of(*fact).as_ref() == Some(key))
            .find_map(|fact| theorems::model_of(as_proved, &config, &facts[fact]))
            .and_then(|(spec, config)| Sampler::new(spec, &config, decomposition, &invariants));
        match sampler {
            Some(sampler) => sampler.test(&invariants, stop, &mut tests),
            None => tests.untested.extend(invariants.iter().map(|it| it.name.clone())),
        }
        all.push((CheckKind::SampledStates, tests));
    }
    all
}

/// The derived invariants whose sources are all proved theorems or used by one, by specification.
fn used_invariants<'d>(
    decomposition: &'d Decomposition,
    proved: &[(&TheoremPlan, &TheoremVerdict)],
) -> BTreeMap<&'d Key, Vec<&'d DerivedInvariant>> {
    let module = &decomposition.program.module;
    let theorems: BTreeSet<usize> = proved.iter().map(|(plan, _)| plan.fact).collect();
    let is_used = |source: &Source| match source {
        Source::Fact(idx) => theorems.contains(idx) || module.facts[*idx].kind != FactKind::Theorem,
        Source::Obligation(idx) => proved.iter().any(|(_, verdict)| verdict.needed.contains(idx)),
        Source::Inherited(idx) => {
            proved.iter().any(|(_, verdict)| verdict.uses.contains(&module.inherited[*idx].name()))
        }
        Source::Definition(_) => true,
    };

    let mut by_specification: BTreeMap<&Key, Vec<&DerivedInvariant>> = BTreeMap::new();
    for invariant in &decomposition.tree.derived_invariants {
        if !proved.is_empty() && invariant.sources.iter().all(is_used) {
            by_specification.entry(&invariant.specification).or_default().push(invariant);
        }
    }
    by_specification
}

/// Evaluates the selected facts about constants. A lemma that cannot be evaluated is not named, since it is proved.
fn test_constant_facts(
    spec: &ParsedSpec,
    config: &Config,
    is_due: &dyn Fn(&resolved::Fact) -> bool,
    tests: &mut FactTests,
) {
    let conjuncts = match evaluate_conjuncts(spec, config, is_due) {
        Ok(conjuncts) => conjuncts,
        Err(reason) => {
            tests.error = Some(reason);
            return;
        }
    };

    for Conjunct { fact: name, kind, span, truth, .. } in conjuncts {
        match truth {
            Some(true) => {}
            Some(false) if tests.false_facts.iter().any(|known| known.name == name) => {}
            Some(false) => {
                let help = if kind == FactKind::Theorem {
                    PROVER_FAULT
                } else {
                    "change it or the configuration: a proof that assumes it does not cover this model"
                };
                let message = format!("`{name}` is false of the configured model");
                let diagnostic = Diagnostic::error(Code("false-fact"), message, span, "false").help(help);
                tests.false_facts.push(FalseFact { name, specification: None, diagnostic });
            }
            None => tests.untested.extend((kind != FactKind::Theorem).then_some(name)),
        }
    }
}

/// A conjunct of a fact, evaluated on the constants of a model.
pub(super) struct Conjunct {
    /// The name of the fact.
    pub(super) fact: String,
    kind: FactKind,
    span: Span,
    /// Its value, if it has one.
    pub(super) truth: Option<bool>,
    /// The constants and definitions that it depends on.
    pub(super) names: BTreeSet<String>,
}

/// Evaluates each conjunct of the selected facts. The error is one of name resolution.
pub(super) fn evaluate_conjuncts(
    spec: &ParsedSpec,
    config: &Config,
    is_due: &dyn Fn(&resolved::Fact) -> bool,
) -> Result<Vec<Conjunct>, String> {
    let Prepared { module, settings } = backend::prepare(spec, config)?;

    let (mut evaluated, mut about_states, mut constants) = (Vec::new(), Vec::new(), Vec::new());
    for fact in
        module.facts.iter().filter(|it| is_due(it) && !settings.standard_files.contains(&it.span.file))
    {
        let conjunct = |formula: &resolved::Expr| Conjunct {
            fact: fact.name.clone(),
            kind: fact.kind,
            span: if formula.span.file == fact.span.file { formula.span } else { fact.span },
            truth: None,
            names: names_in(&module, formula),
        };
        if fact.statement.level > Level::Constant {
            about_states.push(conjunct(&fact.statement));
            continue;
        }
        for formula in conjuncts(&module, &fact.statement) {
            evaluated.push(conjunct(&formula));
            constants.push(Named { name: fact.name.clone(), formula });
        }
    }

    let model = Model::new(module, Task { constants, ..Task::default() }, &settings);
    for (conjunct, value) in evaluated.iter_mut().zip(model.evaluate_constants(EVALUATION_STEPS)) {
        conjunct.truth = if let Ok(Value::Bool(truth)) = value { Some(truth) } else { None };
    }
    evaluated.extend(about_states);
    Ok(evaluated)
}

/// The names of the constants and definitions that a formula depends on.
fn names_in(module: &resolved::Module, formula: &resolved::Expr) -> BTreeSet<String> {
    let (mut names, mut pending, mut seen) = (BTreeSet::new(), vec![formula], BTreeSet::new());
    while let Some(next) = pending.pop() {
        if let ExprKind::Constant(id, _) = next.kind {
            names.insert(module.constants[id].name.text.clone());
        } else if let ExprKind::Apply(id, ..) = next.kind
            && seen.insert(id)
        {
            names.insert(module.defs[id].name.clone());
            pending.push(&module.defs[id].body);
        }
        next.kind.for_each_child(|child| pending.push(child));
    }
    names
}

pub(crate) const PROVER_FAULT: &str = "an assumption that could not be evaluated is false of the model, or this is a bug \
                            in paxprove; please report it";

/// The conjuncts of a formula, through definitions without parameters.
#[expect(clippy::wildcard_enum_match_arm, reason = "other formulas are not split")]
fn conjuncts(module: &resolved::Module, formula: &resolved::Expr) -> Vec<resolved::Expr> {
    let (mut found, mut pending, mut unfolded) = (Vec::new(), vec![formula], BTreeSet::new());
    while let Some(next) = pending.pop() {
        match &next.kind {
            ExprKind::And(items) => pending.extend(items.iter().rev()),
            ExprKind::Apply(id, args, Time::Now) if args.is_empty() && unfolded.insert(*id) => {
                pending.push(&module.defs[*id].body);
            }
            _ => found.push(next.clone()),
        }
    }
    found
}

/// Random walks of one specification, with the conjuncts of its derived invariants.
struct Sampler {
    stepper: Stepper,
    /// For each invariant of the stepper's model, the position of the derived invariant that it is a conjunct of.
    owners: Vec<usize>,
}

impl Sampler {
    /// Compiles the specification of a configuration with these invariants, if the model checker accepts it.
    fn new(
        mut spec: ParsedSpec,
        config: &Config,
        decomposition: &Decomposition,
        invariants: &[&DerivedInvariant],
    ) -> Option<Self> {
        let ParsedSpec { sources, root, library } = &mut spec;
        import_core_modules(sources, root, library);
        let texts: Vec<String> =
            invariants.iter().map(|it| source_formula(&decomposition.program, &it.formula)).collect();
        let (Prepared { mut module, settings }, formulas) =
            model_check::prepare_with(sources, root, library, config, &texts).ok()?;

        let behavior = Task::configured(&mut module, config, &settings).ok()?.behavior;
        let (mut task, mut owners) = (Task { behavior, ..Task::default() }, Vec::new());
        for (owner, formula) in formulas.iter().enumerate() {
            for formula in formula.iter().flat_map(|formula| conjuncts(&module, formula)) {
                task.invariants.push(Named { name: String::new(), formula });
                owners.push(owner);
            }
        }
        Some(Self { stepper: Stepper::new(Arc::new(Model::new(module, task, &settings))), owners })
    }

    /// Evaluates each conjunct in the states of the walks, until it is false or has no value.
    fn test(mut self, invariants: &[&DerivedInvariant], stop: &Stop, tests: &mut FactTests) {
        let budget = Budget::new(TIME_LIMIT);
        let mut open: BTreeSet<usize> = (0..self.owners.len()).collect();
        let mut seen = BTreeSet::new();
        let mut lengths = WALK_LENGTHS.into_iter().cycle();
        let (mut state, mut depth, mut length) = (None::<Vec<Handle>>, 0, 0);

        for seed in (0..).take(MAX_STEPS).take_while(|_| !stop.is_set() && !budget.is_exhausted()) {
            if state.is_none() || depth >= length {
                (state, length) = (None, lengths.next().unwrap_or_default());
            }
            depth = if state.is_some() { depth + 1 } else { 0 };
            let successors = self.stepper.successors(state.as_deref(), Order::Random { seed, limit: 1 });
            state = successors.into_iter().flatten().next().map(|successor| successor.state);

            let Some(state) = state.as_ref().filter(|it| seen.insert(self.stepper.fingerprint(it, false)))
            else {
                continue;
            };
            for position in open.clone() {
                let invariant = invariants[self.owners[position]];
                match self.stepper.holds(position, state) {
                    Some(true) => continue,
                    Some(false) if tests.false_facts.iter().any(|known| known.name == invariant.name) => {}
                    Some(false) => tests.false_facts.push(self.false_invariant(invariant, state, depth)),
                    None => drop(tests.untested.insert(invariant.name.clone())),
                }
                open.remove(&position);
            }
        }

        let is_evaluated = |owner: usize| !seen.is_empty() && !stop.is_set() && self.owners.contains(&owner);
        let unevaluated = invariants.iter().enumerate().filter(|(owner, _)| !is_evaluated(*owner));
        tests.untested.extend(unevaluated.map(|(_, invariant)| invariant.name.clone()));
    }

    fn false_invariant(&self, invariant: &DerivedInvariant, state: &[Handle], depth: usize) -> FalseFact {
        let mut note = format!("after {}, the state is", counted(depth, "step"));
        for (name, value) in self.stepper.model().variables().zip(state) {
            let _ = write!(note, "\n  /\\ {name} = {}", self.stepper.export(*value));
        }

        let name = invariant.name.clone();
        let message = format!("`{name}` was derived as an invariant, but a reachable state violates it");
        let error = Diagnostic::error(Code("false-fact"), message, invariant.formula.span, "false");
        let diagnostic = error.note(note).help(PROVER_FAULT);
        FalseFact { name, specification: Some(invariant.specification.clone()), diagnostic }
    }
}
