//! What lacks little is tried in other ways: a theorem of which all is proved but a few conditions, and these took all that
//! a solver may spend.
//!
//! Mostly the solver went deeper and deeper: two majorities have a member in common, which has voted, for which there was a
//! majority, and so on. So it is to look at all that a few steps lead to, before it looks beyond; and in the end it has
//! twice the time.
//!
//! Invariant: nothing here decides a verdict. Conditions are tried again like any others, with more to spend, and theorems
//! are judged as before.

use std::collections::BTreeSet;

use anyhow::Result;
use solver::backend::UnknownReason;
use vcgen::decompose::Decomposition;
use vcgen::obligation::ObligationIdx;

use super::choice::choices;
use super::strengthen::Outcome;
use super::{Before, Front, Settled, settle};
use crate::attempt::{Finding, Solving, attempt};
use crate::event::{Event, Phase};
use crate::resources::StageTimes;
use crate::select::Selection;
use crate::verdict::{self, Chosen, Standing, TheoremVerdict};

/// How to try again.
#[derive(Clone, Copy, Debug)]
pub(super) struct Way {
    /// How deep instances of quantifiers lead at once.
    depth: Option<u8>,
    /// What the last stage may spend.
    rlimit: u32,
    /// So many conditions are few, for a theorem and for a run.
    few: usize,
    few_of_all: usize,
}

/// Whatever a few steps lead to, and only then what lies beyond.
pub(super) const SHALLOW: Way = Way { depth: Some(1), rlimit: 4_000_000, few: 4, few_of_all: 12 };
/// The same with what mostly suffices.
pub(super) const GLANCE: Way = Way { rlimit: 1_000_000, ..SHALLOW };
/// As usual, with twice as much to spend.
pub(super) const LONG: Way = Way { depth: None, rlimit: 8_000_000, few: 2, few_of_all: 4 };

/// What there is, and what comes of trying again in these ways.
pub(super) fn persist(
    front: &Front,
    selection: &Selection,
    solving: &Solving<'_>,
    (decomposition, mut settled): Outcome,
    ways: &[Way],
    times: &mut StageTimes,
) -> Result<Outcome> {
    // Who shares the work with others gets just that share.
    let is_free = solving.persists && !selection.is_of_shards();
    // Within a given budget only another depth is another way.
    for way in ways.iter().filter(|way| solving.rlimit.is_none() || way.depth.is_some()) {
        if !is_free || solving.stop.is_set() {
            break;
        }
        let missing = missing(&decomposition, &settled, selection, *way);
        if missing.is_empty() {
            continue;
        }
        (solving.tell)(Event::Phase(Phase::Persist));
        let patient = Solving {
            rlimit: Some(solving.rlimit.map_or(way.rlimit, |given| given.max(GLANCE.rlimit))),
            depth: way.depth,
            ..*solving
        };
        let mut attempts = settled.attempts.clone();
        attempts.retain(|idx, _| !missing.contains(idx));
        attempt(&decomposition, &missing, &settled.withdrawn, (&patient, None), &mut attempts, times)?;
        let is_proved = |idx: &&ObligationIdx| matches!(attempts[*idx].finding, Finding::Proved { .. });
        let proved: BTreeSet<ObligationIdx> = missing.iter().filter(is_proved).copied().collect();
        if proved.is_empty() {
            continue;
        }
        // What is still open is as it was, so that it may be tried in the next way.
        for idx in missing.difference(&proved) {
            attempts.extend(settled.attempts.get(idx).map(|before| (*idx, before.clone())));
        }
        let mut withdrawn = settled.withdrawn.clone();
        withdrawn.obligations.retain(|idx| !proved.contains(idx));
        let before = Before { attempts, withdrawn, others: settled.others.clone() };
        settled = settle(front, &decomposition, selection, (solving, None), before, times)?;
    }
    Ok((decomposition, settled))
}

/// The conditions that are missing of theorems that lack few, and of which nobody knows whether they hold.
fn missing(
    decomposition: &Decomposition,
    settled: &Settled,
    selection: &Selection,
    Way { few, few_of_all, .. }: Way,
) -> BTreeSet<ObligationIdx> {
    let selection = &selection.within(&decomposition.tree);
    let mut found = BTreeSet::new();
    let is_refuted = |verdict: &TheoremVerdict| matches!(verdict.standing, Standing::Refuted(_));
    if settled.verdicts.theorems.iter().any(is_refuted) {
        // What is wrong is to be mended first.
        return found;
    }
    for (theorem_idx, verdict) in settled.verdicts.theorems.iter().enumerate() {
        if !matches!(verdict.standing, Standing::Failed(_)) {
            continue;
        }
        let plan = &decomposition.tree.theorems[theorem_idx];
        let open = |alternative: usize| {
            let chosen = Chosen::first_ways(&decomposition.tree, selection, plan, alternative);
            let wanted = verdict::selected(decomposition, selection, theorem_idx, &chosen);
            let mut open = BTreeSet::new();
            for idx in wanted {
                match &settled.attempts.get(&idx)?.finding {
                    Finding::Proved { .. } => {}
                    Finding::Unknown(UnknownReason::ResourceLimit) => {
                        open.insert(idx);
                    }
                    Finding::Unknown(_) | Finding::PossibleCounterexample { .. } | Finding::Failed(_) => {
                        return None;
                    }
                }
            }
            (1..=few).contains(&open.len()).then_some(open)
        };
        let all = choices(decomposition, selection, theorem_idx).into_iter().filter_map(open);
        found.extend(all.min_by_key(BTreeSet::len).into_iter().flatten());
        if found.len() >= few_of_all {
            break;
        }
    }
    found
}
