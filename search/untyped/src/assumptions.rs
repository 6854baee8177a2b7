//! Drops the added assumptions that a finished proof does not need. An unsat core may name one that it could do without.

use std::collections::BTreeSet;

use indexmap::IndexSet;
use kernel::certificate::Attempt;
use kernel::term::{Op, Term};
use kernel::{GoalId, Solver as _};

use crate::search::Search;
use crate::symbols::symbols;

/// A goal without an assumption may cost this many times as much as with it.
const GROWTH: u64 = 4;
/// The least budget of such an attempt.
const MIN_RLIMIT: u64 = 30_000;

/// Repeats the goals of some conjuncts without each added assumption that they use, the strongest first. A goal may
/// use weaker ones about the same constants instead, or one comparison for a chain of two, but no further conjunct.
pub(crate) fn drop_unneeded(search: &mut Search<'_, '_>, conjuncts: &BTreeSet<usize>) {
    let mut written = Vec::new();
    let mut added = Vec::new();
    for (name, text) in search.checker.assumed().filter(|(name, _)| !search.withheld.contains(*name)) {
        if text.is_some() { &mut added } else { &mut written }.push(name.to_owned());
    }
    let goals: Vec<GoalId> = conjuncts.iter().flat_map(|it| search.induction.goals(*it)).collect();

    for (position, assumption) in added.iter().enumerate().rev() {
        let cited =
            goals.iter().filter_map(|goal| search.induction.proof(*goal)).flat_map(|(proof, _)| &proof.using);
        let cited: BTreeSet<&String> = cited.collect();
        if !cited.contains(assumption) {
            continue;
        }

        let own = constants(search, assumption);
        let is_offered = |(at, other): &(usize, &String)| {
            cited.contains(other)
                || (*at < position && constants(search, other).is_subset(&own))
                || cited.iter().any(|link| is_shortcut(search, other, [assumption, link]))
        };
        let others = added.iter().enumerate().filter(is_offered).map(|(_, other)| other);
        let offered: Vec<String> = written.iter().chain(others).cloned().collect();
        for goal in &goals {
            if !does_without(search, *goal, assumption, &offered) {
                break;
            }
        }
    }
}

/// The conjuncts of an assumption.
fn parts<'s>(search: &'s Search<'_, '_>, assumption: &'s str) -> impl Iterator<Item = &'s Term> {
    let all = search.induction.cases().iter().take(1).flat_map(|case| &case.hypotheses);
    all.filter(move |it| it.name == assumption).map(|it| it.formula.unlabeled())
}

/// Whether an assumption is `a =< c`, and the links are `a =< b` and `b =< c` in some order.
fn is_shortcut(search: &Search<'_, '_>, assumption: &str, links: [&String; 2]) -> bool {
    let sides =
        |name| parts(search, name).find(|it| it.op == Op::LessEqual).map(|it| (&it.args[0], &it.args[1]));
    let (Some(whole), Some(first), Some(second)) = (sides(assumption), sides(links[0]), sides(links[1]))
    else {
        return false;
    };
    [(first, second), (second, first)].iter().any(|(low, high)| low.1 == high.0 && whole == (low.0, high.1))
}

/// The constants that an assumption mentions.
fn constants(search: &Search<'_, '_>, assumption: &str) -> BTreeSet<String> {
    let mentioned = parts(search, assumption).flat_map(|it| BTreeSet::clone(&symbols(it)));
    mentioned.filter(|symbol| symbol.starts_with("constant ")).collect()
}

/// Whether a goal has a proof without an assumption, or gets one from the `offered` ones.
fn does_without(search: &mut Search<'_, '_>, goal: GoalId, assumption: &String, offered: &[String]) -> bool {
    let Some((proof, _)) = search.induction.proof(goal).filter(|(it, _)| it.using.contains(assumption))
    else {
        return true;
    };
    if search.pool.is_exhausted() || search.needed_assumptions.contains(&(goal, assumption.clone())) {
        return false;
    }

    let using: IndexSet<&String> = proof.using.iter().chain(offered).filter(|it| *it != assumption).collect();
    let rlimit = u32::try_from((GROWTH * search.costs[&goal]).max(MIN_RLIMIT)).unwrap_or(u32::MAX);
    let attempt = Attempt {
        using: using.into_iter().cloned().collect(),
        rlimit: rlimit.min(proof.rlimit),
        ..proof.clone()
    };

    let answers = search.checker.attempt(&mut search.induction, vec![(goal, attempt)]);
    let is_proved = answers.iter().all(|(answer, _)| answer.core.is_some());
    if !is_proved {
        search.needed_assumptions.insert((goal, assumption.clone()));
    }
    is_proved
}
