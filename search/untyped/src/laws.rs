//! Has the kernel prove the laws that are proposed for recursive definitions and for thresholds.

use std::collections::BTreeSet;

use kernel::certificate::{Rule, Step};
use kernel::check::Checker;

use crate::selection::law_attempts;
use crate::symbols::{CONTINUITY, EQUATION, REPLAY, SIGNATURE};

/// Applies the steps that can be proved without the withheld assumptions, and returns them with their hints.
pub(crate) fn establish(checker: &mut Checker<'_>, steps: &[Step], withheld: &BTreeSet<String>) -> Vec<Step> {
    steps.iter().filter_map(|step| prove(checker, step.clone(), withheld)).collect()
}

fn prove(checker: &mut Checker<'_>, mut step: Step, withheld: &BTreeSet<String>) -> Option<Step> {
    if matches!(step.rule, Rule::Law | Rule::Signature) {
        let goals =
            if step.rule == Rule::Law { checker.law_goals(&step) } else { checker.signature_goals(&step) };
        let mut induction = goals.ok()?;
        for goal in induction.goals(0) {
            let mut attempts =
                law_attempts(step.rule, &induction, goal, checker.axioms(), withheld).into_iter();
            while induction.proof(goal).is_none() {
                tracing::debug!(?goal, ?step.formulas, "{:?} {}", step.rule, step.subject);
                checker.attempt(&mut induction, vec![(goal, attempts.next()?)]);
            }
            step.hints.insert(kernel::goal_name(&induction.path(goal)), induction.proof(goal)?.0.clone());
        }
    }
    checker.step(&step, &step.hints).ok()?.open.is_empty().then_some(step)
}

/// The laws that an induction needs. One that no goal uses would only add assumptions.
pub(crate) fn used(laws: &[Step], induction: &Step) -> Vec<Step> {
    let mut cited: BTreeSet<&String> = induction.hints.values().flat_map(|it| &it.using).collect();
    let mut used = Vec::new();
    for law in laws.iter().rev() {
        if law.rule == Rule::Sum || names(law).iter().any(|it| cited.contains(it)) {
            cited.extend(law.hints.values().flat_map(|it| &it.using));
            used.insert(0, law.clone());
        }
    }
    used
}

/// The names by which hints cite a law, those of a replay, or a signature and its equation.
fn names(step: &Step) -> Vec<String> {
    let starts: &[&str] = match step.rule {
        Rule::Law => &["law "],
        Rule::Replay => &[REPLAY],
        _ => &[SIGNATURE, EQUATION, CONTINUITY],
    };
    starts.iter().map(|start| format!("{start}{}", step.subject)).collect()
}
