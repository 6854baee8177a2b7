//! Has the kernel check kept steps as they stand, and records what their goals cost.

use std::cell::RefCell;
use std::collections::{BTreeMap, BTreeSet, VecDeque};

use kernel::certificate::{Attempt, ModuleProof, Step};
use kernel::check::{Checker, Kernel, LoadError, Report};
use kernel::{Advisor, Answer, GoalView, Solver, Source};
use untyped::ProvedGoal;
use untyped::triggers::Selective;

/// The largest budget of a kept attempt. A file may ask for any.
const MAX_RLIMIT: u32 = 40_000_000;

/// The result for the main module of a certificate.
#[derive(Debug, Default)]
pub struct Replayed {
    /// What the kernel says of its theorems.
    pub report: Report,
    /// The names of the module's facts that it has taken for granted.
    pub assumed: Vec<String>,
    /// The subject of each step that has succeeded, with those of its goals that have a hint.
    pub steps: Vec<(String, Vec<ProvedGoal>)>,
}

/// Checks the proofs of some modules, the main one last. A step fails if it has a formula that the module cannot read.
pub fn replay(source: &Source, modules: &[ModuleProof], solver: &dyn Solver) -> Result<Replayed, LoadError> {
    let assumptions = modules.iter().map(|proof| (proof.module.clone(), proof.assumptions.clone()));
    let mut kernel = Kernel::new(source, assumptions.collect(), solver, &Selective);
    let mut replayed = Replayed::default();
    for proof in modules {
        let mut formulas = Vec::from_iter(BTreeSet::from_iter(proof.formulas()));
        replayed.report = loop {
            let result = kernel.module(&proof.module, &formulas, &mut |checker| {
                let own = checker.assumed().filter(|(_, added)| added.is_none());
                replayed.assumed = own.map(|(name, _)| name.to_owned()).collect();
                let steps = proof.steps.iter();
                replayed.steps =
                    steps.filter_map(|it| Some((it.subject.clone(), check(checker, it)?))).collect();
            });
            match result {
                Err(error) if error.formulas.iter().any(|it| formulas.contains(it)) => {
                    formulas.retain(|it| !error.formulas.contains(it));
                }
                result => break result?,
            }
        };
    }
    Ok(replayed)
}

/// Applies a step with its own hints. If it succeeds, returns the goals that have used one.
pub(crate) fn check(checker: &mut Checker<'_>, step: &Step) -> Option<Vec<ProvedGoal>> {
    let named = step.hints.iter().map(|(goal, hint)| {
        (goal.as_str(), Attempt { rlimit: hint.rlimit.min(MAX_RLIMIT), ..checker.with_names(hint) })
    });
    let hints = Hints { step, named: named.collect(), goals: RefCell::default() };
    checker.step(step, &hints).ok()?.open.is_empty().then(|| hints.goals.take().into_values().collect())
}

/// Gives each goal of a step its hint.
struct Hints<'a> {
    step: &'a Step,
    /// The hints, with the names of the added assumptions that they cite.
    named: BTreeMap<&'a str, Attempt>,
    /// The goals that have had theirs.
    goals: RefCell<BTreeMap<String, ProvedGoal>>,
}

impl Advisor for Hints<'_> {
    fn attempts(&self, goal: &GoalView<'_>) -> Vec<Attempt> {
        let Some(attempt) = self.named.get(goal.name) else { return Vec::new() };
        let core = self.step.hints[goal.name].using.clone();
        let proved = ProvedGoal { path: goal.path.clone(), core, rlimit: 0, query: None };
        self.goals.borrow_mut().insert(goal.name.to_owned(), proved);
        vec![attempt.clone()]
    }

    fn revise(&self, goal: &str, _: &Attempt, answer: &Answer, _: &mut VecDeque<Attempt>) {
        if let Some(proved) = self.goals.borrow_mut().get_mut(goal) {
            proved.rlimit = answer.rlimit;
        }
    }
}
