//! Tests the facts that proofs use on the configured model: the module's assumptions and axioms on its constants,
//! and derived invariants on sampled reachable states.

use sampling::{Formulas, PlainSpace, State, Swarm};
use std::collections::{BTreeMap, BTreeSet};
use std::fmt::Write as _;
use std::sync::Arc;
use std::time::Duration;

use budget::Budget;
use budget::stop::Stop;
use checker::{Model, Named, Stepper, Task};
use instances::facts::{FactTests, FalseFact, PROVER_FAULT, conjuncts, test_constant_facts};
use instances::{ConfiguredModel, ModelCheck, ParsedSpec, theorems};
use lang::config::Config;
use lang::diag::{Code, Diagnostic};
use lang::resolved;
use lang::typed::FactKind;
use lang::typed::alpha::Key;
use project::load::import_core_modules;
use project::model_check::{self, Prepared};
use vcgen::decompose::{Decomposition, FOUND};
use vcgen::obligation::{DerivedInvariant, Source, TheoremPlan};
use vcgen::print::source_formula;
use verdict::theorem::TheoremStatus;
use verdict::wording::{counted, listed};

use crate::statuses::checks::CheckKind;
use crate::statuses::{TheoremVerdict, Verdicts};

/// The lengths of the random walks, which are taken in turn. The long ones go beyond those of the model check.
const WALK_LENGTHS: [usize; 6] = [8, 16, 32, 64, 256, 1_024];
/// The number of states after which no further walk begins.
const MAX_STATES: usize = 1_500;
/// The processor time for one specification, as a safeguard against costly steps.
const TIME_LIMIT: Duration = Duration::from_secs(1);

/// Why some facts have not been tested.
pub(super) fn omission(tests: &FactTests) -> Option<String> {
    let names = Vec::from_iter(tests.untested.clone());
    tests.error.clone().or_else(|| untested_text(&names))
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
    let has_checked_assumptions = check.has_passed() && !model.family().is_unbounded();
    let is_due = |fact: &resolved::Fact| match fact.kind {
        FactKind::Assumption => !has_checked_assumptions,
        FactKind::Axiom => true,
        FactKind::Theorem => proved.iter().any(|(plan, _)| plan.name == fact.name),
    };
    test_constant_facts(model.spec(), &config, &is_due, &mut tests);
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
        let mut task = Task { behavior, ..Task::default() };
        let mut owners = Vec::new();
        for (owner, formula) in formulas.iter().enumerate() {
            for formula in formula.iter().flat_map(|formula| conjuncts(&module, formula)) {
                task.invariants.push(Named { name: String::new(), formula });
                owners.push(owner);
            }
        }
        Some(Self { stepper: Stepper::new(Arc::new(Model::new(module, task, &settings))), owners })
    }

    /// Evaluates each conjunct in the states of the walks, until it is false or has no value.
    fn test(self, invariants: &[&DerivedInvariant], stop: &Stop, tests: &mut FactTests) {
        let budget = Budget::new(TIME_LIMIT);
        let is_over = || stop.is_set() || budget.is_exhausted();
        let mut open: BTreeSet<usize> = (0..self.owners.len()).collect();
        let formulas = &mut Formulas::new(self.stepper);
        let mut swarm = Swarm::new(PlainSpace { formulas, constraints: &[] }, 0);
        swarm.max_offers = 1;

        let mut n_tested = 0;
        for length in WALK_LENGTHS.into_iter().cycle() {
            swarm.walk_length = length;
            // Half of the work that is left stays for testing what the walk has found.
            let walking = Budget::new(budget.left() / 2);
            swarm.grow(MAX_STATES.min(n_tested + 1), &|| stop.is_set() || walking.is_exhausted());
            if n_tested == swarm.states().len() || is_over() {
                break;
            }

            while n_tested < swarm.states().len() && !is_over() {
                for position in open.clone() {
                    let invariant = invariants[self.owners[position]];
                    match swarm.examine(n_tested, |space, state| space.formulas.holds(position, state)) {
                        Some(true) => continue,
                        Some(false) if tests.false_facts.iter().any(|known| known.name == invariant.name) => {
                        }
                        Some(false) => {
                            let path = swarm.path_to(n_tested);
                            tests.false_facts.push(false_invariant(
                                &swarm.space.formulas.stepper,
                                invariant,
                                &path,
                            ));
                        }
                        None => drop(tests.untested.insert(invariant.name.clone())),
                    }
                    open.remove(&position);
                }
                n_tested += 1;
            }
        }

        let is_evaluated = |owner: usize| n_tested > 0 && !stop.is_set() && self.owners.contains(&owner);
        let unevaluated = invariants.iter().enumerate().filter(|(owner, _)| !is_evaluated(*owner));
        tests.untested.extend(unevaluated.map(|(_, invariant)| invariant.name.clone()));
    }
}

/// The error for an invariant that is false at the end of a path.
fn false_invariant(stepper: &Stepper, invariant: &DerivedInvariant, path: &[State]) -> FalseFact {
    let mut note = format!("after {}, the state is", counted(path.len() - 1, "step"));
    for (name, value) in stepper.model().variables().zip(path.last().into_iter().flatten()) {
        let _ = write!(note, "\n  /\\ {name} = {}", stepper.export(*value));
    }

    let name = invariant.name.clone();
    let message = format!("`{name}` was derived as an invariant, but a reachable state violates it");
    let error = Diagnostic::error(Code("false-fact"), message, invariant.formula.span, "false");
    let diagnostic = error.note(note).help(PROVER_FAULT);
    FalseFact { name, specification: Some(invariant.specification.clone()), diagnostic }
}
