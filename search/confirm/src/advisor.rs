//! Proposes solver queries for a goal of the kernel: a portfolio of hypothesis selections, trigger policies
//! and budgets, cheapest first. An attempt that runs out of instances brings forward those that make more.
//!
//! The `path` of a goal holds its kind, its *branch* (a case of the next-state action) and its conjunct. A
//! refinement *witness* is the abstract action that a branch simulates, with its arguments.

use std::collections::{BTreeMap, BTreeSet, VecDeque};

use kernel::certificate::{Attempt, Triggers, Witness};
use kernel::{Advisor, Answer, GoalView, Hypothesis, Role};
use untyped::symbols::{CONTINUITY, EQUATION, PARTS, PRODUCT, is_typing};

use crate::cores::{Citations, Cores, are_related, definition, have_same_position};
use crate::selection::{Selection, using, with_choice_lemmas};
use crate::tactics::Tactic;

/// Proposes queries from the unsat cores and refinement witnesses of the prover's run.
#[derive(Clone, Copy)]
pub(crate) struct Portfolio<'a> {
    pub(crate) cores: &'a Cores,
    pub(crate) witnesses: &'a [(String, Witness)],
    /// See [`crate::outline::Outline::labels`].
    pub(crate) labels: &'a BTreeMap<String, String>,
    /// The facts that the author states after the theorem, in a module that extends its own. It was proved without
    /// them, and a costly one would crowd every query, so they are offered only where the prover has used them.
    pub(crate) later_facts: Option<&'a BTreeSet<String>>,
    /// Whether to propose only the cheapest queries, because the proof step is speculative and may well fail.
    pub(crate) is_brief: bool,
}

/// Repeats the attempts of an untyped proof. A hypothesis outside a core may have provided terms for triggers, and
/// the added assumptions now have other names, so it offers more than the cores.
pub(crate) struct Repetition<'a>(pub(crate) &'a BTreeMap<String, Attempt>);

impl Advisor for Repetition<'_> {
    fn attempts(&self, goal: &GoalView<'_>) -> Vec<Attempt> {
        let Some(hint) = self.0.get(goal.name) else { return Vec::new() };
        let attempt = |triggers, is_added: &dyn Fn(&Hypothesis) -> bool| {
            let is_used = |it: &&&Hypothesis| {
                let is_offered = it.role == Role::Constant || is_added(it);
                let is_costly =
                    [EQUATION, CONTINUITY, PRODUCT, PARTS].iter().any(|start| it.name.starts_with(start));
                hint.using.contains(&it.name) || (is_offered && !is_costly)
            };
            let using: BTreeSet<String> =
                goal.hypotheses.iter().filter(is_used).map(|it| it.name.clone()).collect();
            Attempt { using: Vec::from_iter(using), triggers, rlimit: 4 * hint.rlimit, ..hint.clone() }
        };
        vec![
            attempt(hint.triggers, &|_| false),
            attempt(Triggers::Bounds, &|it| it.role == Role::Fact && is_typing(&it.formula)),
            attempt(hint.triggers, &|it| it.role != Role::Premise),
        ]
    }
}

/// The attempts: hypotheses, tactic, depths of eager and of lazy quantifier instantiation, and budget in
/// thousands of resource units. Shallow attempts suit large formulas, whose deep instances use up the budget.
/// A deep attempt keeps a low eager depth: Z3 makes lazy instances cheapest first, and only when it is otherwise done.
/// A simplified query of a large step takes up to twice its budget to read, so it follows the plain ones.
/// A tactic for one kind of goal is skipped for the others.
const ATTEMPTS: [(Selection, Tactic, [u32; 2], u32); 42] = [
    (Selection::Core, Tactic::Counting, [24, 24], 150),
    (Selection::Core, Tactic::Plain, [24, 24], 150),
    (Selection::Core, Tactic::Descent, [4, 12], 200),
    (Selection::Core, Tactic::Predecessors, [0, 0], 200),
    (Selection::Core, Tactic::Plain, [4, 12], 400),
    (Selection::Core, Tactic::Plain, [6, 40], 600),
    (Selection::Slice, Tactic::Plain, [6, 40], 600),
    (Selection::Core, Tactic::Simplified, [12, 24], 150),
    (Selection::Slice, Tactic::Opaque, [6, 40], 600),
    (Selection::Core, Tactic::Guards, [12, 12], 200),
    (Selection::Core, Tactic::Members, [6, 40], 200),
    (Selection::Core, Tactic::Items, [0, 0], 1_500),
    (Selection::Core, Tactic::Equations, [0, 0], 300),
    (Selection::Core, Tactic::Parts, [6, 40], 300),
    (Selection::Typed, Tactic::Plain, [6, 40], 150),
    (Selection::Core, Tactic::Guided, [0, 0], 800),
    (Selection::Core, Tactic::Integers, [22, 22], 300),
    (Selection::Core, Tactic::Members, [12, 12], 400),
    (Selection::Core, Tactic::Unfolded, [18, 18], 300),
    (Selection::Core, Tactic::Extensional, [26, 26], 300),
    (Selection::Before, Tactic::Plain, [6, 40], 300),
    (Selection::Typed, Tactic::Plain, [6, 40], 700),
    (Selection::Core, Tactic::Complements, [6, 40], 800),
    (Selection::Lean, Tactic::Plain, [6, 40], 600),
    (Selection::Typed, Tactic::Guided, [0, 0], 2_000),
    (Selection::Core, Tactic::Integers, [22, 35], 1_000),
    (Selection::Near, Tactic::Plain, [4, 12], 1_500),
    (Selection::Core, Tactic::Successors, [19, 19], 300),
    (Selection::Core, Tactic::Sets, [6, 40], 300),
    (Selection::Near, Tactic::Members, [9, 9], 1_000),
    (Selection::Core, Tactic::Pairs, [18, 18], 500),
    (Selection::Core, Tactic::Models, [16, 16], 300),
    (Selection::Before, Tactic::Guided, [0, 0], 1_000),
    (Selection::Before, Tactic::Plain, [4, 12], 6_000),
    (Selection::Core, Tactic::Guards, [6, 40], 1_500),
    (Selection::Core, Tactic::Guards, [20, 20], 2_000),
    (Selection::Typed, Tactic::Plain, [6, 40], 3_000),
    (Selection::All, Tactic::Plain, [6, 40], 300),
    (Selection::Near, Tactic::Folded, [12, 24], 300),
    (Selection::Near, Tactic::Listing, [12, 24], 200),
    (Selection::Core, Tactic::Existence, [6, 40], 150),
    (Selection::Core, Tactic::GuidedExistence, [0, 0], 300),
];
/// The number of [`ATTEMPTS`] that a brief portfolio makes.
const N_BRIEF: usize = 11;
/// The greatest budget of a cheap attempt, in resource units.
const CHEAP: u32 = 300_000;

impl Portfolio<'_> {
    fn is_later_fact(&self, hypothesis: &str) -> bool {
        self.later_facts.is_some_and(|facts| facts.contains(definition(hypothesis.trim_end_matches('\''))))
    }
}

impl Advisor for Portfolio<'_> {
    fn attempts(&self, goal: &GoalView<'_>) -> Vec<Attempt> {
        let mut witnesses: Vec<Option<Witness>> = Vec::new();
        let is_own =
            |branch: &str| are_related(branch, &goal.path[1]) || have_same_position(branch, &goal.path[1]);
        for (_, witness) in self.witnesses.iter().filter(|(branch, _)| goal.is_step && is_own(branch)) {
            if !witnesses.contains(&Some(witness.clone())) {
                witnesses.push(Some(witness.clone()));
            }
        }
        witnesses.push(None);
        let [core, near] =
            self.cores.cited_labels(goal.path, self.labels).map(|cited| Citations::new(&cited, self.labels));
        let mut selected: BTreeMap<Selection, Vec<Vec<String>>> = BTreeMap::new();
        let mut attempts = Vec::new();
        let n_attempts = if self.is_brief { N_BRIEF } else { ATTEMPTS.len() };
        for (selection, tactic, depth, budget) in ATTEMPTS.into_iter().take(n_attempts) {
            let cited = if selection <= Selection::Typed { &core } else { &near };
            let choices = selected.entry(selection).or_insert_with(|| {
                let mut names = using(goal, selection, cited);
                names.retain(|name| !self.is_later_fact(name) || cited.cites(name, false));
                if selection == Selection::Typed { with_choice_lemmas(goal, names) } else { vec![names] }
            });
            for (using, witness) in
                choices.iter().flat_map(|using| witnesses.iter().map(move |witness| (using, witness)))
            {
                let Some(attempt) = tactic.attempt(goal, using) else { continue };
                let attempt = Attempt { witness: witness.clone(), depth, rlimit: budget * 1_000, ..attempt };
                if !attempts.contains(&attempt) {
                    attempts.push(attempt);
                }
            }
            // The parts of a step each repeat the portfolio, so it is split only if the usual attempts fail.
            if (selection, tactic) == (Selection::Core, Tactic::Guided) {
                let split = |witness| Attempt { witness, split: true, ..Attempt::default() };
                attempts.extend(witnesses.iter().filter(|it| it.is_some()).cloned().map(split));
            }
        }
        attempts
    }

    fn revise(&self, goal: &str, attempt: &Attempt, answer: &Answer, remaining: &mut VecDeque<Attempt>) {
        tracing::debug!(goal, is_unsat = answer.core.is_some(), answer.rlimit, ?attempt, "kernel attempt");

        // A query that ends early has run out of instances. Triggers on all bounds would use up their budgets on
        // any goal, so the attempts with a few more terms, hypotheses or laws come first.
        let is_saturated = answer.rlimit < u64::from(attempt.rlimit) / 2;
        if is_saturated && remaining.front().is_some_and(|next| next.triggers == Triggers::Bounds) {
            let adds_little = |it: &Attempt| {
                let is_cheap = !it.split && !it.mbqi && it.rlimit <= CHEAP;
                it.existence
                    || it.triggers == Triggers::Integers
                    || (it.triggers == Triggers::Selective && is_cheap)
            };
            remaining.make_contiguous().sort_by_key(|it| !adds_little(it));
        }
    }
}
