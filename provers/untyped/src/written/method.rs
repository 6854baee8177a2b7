//! The method that checks written proofs.

use std::collections::BTreeSet;
use std::sync::OnceLock;

use anyhow::Result;
use lang::typed::Proof;
use problem::Problem;
use problem::ledger::{Finding, Ledger};
use problem::method::{End, Method, Turn};
use problem::select::Selection;
use problem::written::StepOptions;
use resources::usage::timed;

use super::{CheckedProofs, Checking, SecondOpinion, check_within};

/// Checks the written proofs of the theorems that have no other proof.
pub struct WrittenSteps<'a> {
    /// The results, which all families of a run share.
    pub checked: &'a OnceLock<CheckedProofs>,
    /// The shards and theorems that the user has asked for.
    pub selection: &'a Selection,
    /// The user's options.
    pub steps: StepOptions,
    /// Is asked about the leaves that the kernel does not prove.
    pub second_opinion: &'a dyn SecondOpinion,
}

impl Method for WrittenSteps<'_> {
    fn name(&self) -> String {
        "written steps".to_owned()
    }

    fn is_due(&mut self, ledger: &Ledger) -> bool {
        ledger.written().is_none()
    }

    fn run(&mut self, turn: &mut Turn<'_>) -> Result<End> {
        let problem = turn.problem;
        let open: BTreeSet<usize> =
            turn.ledger().unproved().filter(|theorem| !problem.is_standard(*theorem)).collect();
        if self.checked.get().is_none() && !open.is_empty() {
            let checking = Checking {
                resources: turn.resources,
                steps: self.steps,
                second_opinion: self.second_opinion,
            };
            let (wanted, budget) = (with_lemmas(problem, open), turn.allowance.budget);
            let checked = timed(&mut turn.times.solve, || {
                check_within(problem, &wanted, self.selection, budget, &checking)
            })?;
            turn.add(Finding::Written(self.checked.get_or_init(|| checked).for_problem(problem)));
        }
        Ok(End::Done)
    }
}

/// Some theorems, and the lemmas with steps that an automatic proof of one of them may use.
fn with_lemmas(problem: &Problem, mut wanted: BTreeSet<usize>) -> BTreeSet<usize> {
    let facts = problem.facts();
    let last_automatic = wanted.iter().copied().rfind(|theorem| matches!(facts[*theorem].proof, Proof::None));
    let earlier = problem
        .theorems()
        .filter(|theorem| Some(*theorem) < last_automatic && !problem.is_standard(*theorem));
    wanted.extend(earlier.filter(|theorem| matches!(facts[*theorem].proof, Proof::Structured(_))));
    wanted
}
