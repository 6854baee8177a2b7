//! Proposes solver queries for a goal of the kernel: a portfolio of hypothesis selections, trigger policies
//! and budgets, cheapest first. An attempt that runs out of instances brings forward those that make more.
//!
//! The `path` of a goal holds its kind, its *branch* (a case of the next-state action) and its conjunct. A
//! refinement *witness* is the abstract action that a branch simulates, with its arguments.

use std::collections::{BTreeMap, BTreeSet, VecDeque};

use kernel::certificate::{Attempt, Extensionality, Triggers, Witness};
use kernel::{Advisor, Answer, GoalView, Hypothesis, Role};
use untyped::symbols::{
    EQUATION, IMAGE, LISTING, PRODUCT, is_idle_product_law, is_law_of_order, is_typing, symbols,
};

use crate::cores::{Citations, Cores, are_related, definition, have_same_position};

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
                let is_costly = it.name.starts_with(EQUATION) || it.name.starts_with(PRODUCT);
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

/// A premise selection. Each but `Slice` and `Lean` includes the hypotheses of those before it.
#[derive(Clone, Copy, PartialEq, Eq, PartialOrd, Ord)]
enum Selection {
    /// The prover's unsat core, the goal's own conjunct before the step, and membership facts such as
    /// `x \in S`.
    Core,
    /// Also the type invariant in both states, and in turn each lemma that may show that a `CHOOSE` has a
    /// witness.
    Typed,
    /// The unsat cores of all obligations with the same branch or the same conjunct.
    Near,
    /// The hypotheses about the state before the step that mention only variables of the goal and its premises.
    Slice,
    /// Like `Slice`, with all that a core cites, and without the other facts about constants. One of them may have a
    /// matching loop.
    Lean,
    /// All hypotheses about the state before the step.
    Before,
    /// All hypotheses.
    All,
}

/// A preset for the trigger and extensionality settings of an [`Attempt`].
#[derive(Clone, Copy, PartialEq, Eq)]
enum Tactic {
    Plain,
    /// Like `Plain`, without the laws that compare any two sizes, or any two sums that have a law of updates, and
    /// without the items of selections.
    Counting,
    /// Like `Members`, after simplification, as in the kernel's own search.
    Simplified,
    /// Like `Plain`, without the equations and laws of recursive definitions, so that only lemmas describe them.
    Opaque,
    /// Like `Plain`, with the memberships in constructed sets as triggers, and a member in which unequal sets differ.
    Sets,
    Members,
    Integers,
    Guards,
    Unfolded,
    Extensional,
    Pairs,
    Successors,
    Models,
    /// Like `Guards`, with the instances that models select.
    Guided,
    /// Like `Members`, with names for the existential formulas about the state.
    Folded,
    /// Like `Members`, and the known members of a set are counted one by one, in place of the laws that compare two sizes.
    Listing,
}

impl Tactic {
    fn uses(self, hypothesis: &str, goal: &GoalView<'_>) -> bool {
        if hypothesis == "axiom Removal" {
            return self == Self::Listing;
        }
        if hypothesis == "axiom TailSize" {
            // It compares any two sizes, and so takes the place of the other laws that do.
            return self == Self::Counting;
        }
        if self == Self::Opaque {
            let is_definition = |it: &&Hypothesis| it.name == hypothesis && is_about_recursion(it);
            return !is_law_of_order(hypothesis) && !goal.hypotheses.iter().any(is_definition);
        }
        let relates_members = ["axiom Pigeonhole", "axiom OneMore", "axiom SubsetSize"].contains(&hypothesis)
            || hypothesis.starts_with("selection ");
        let has_cheaper_law = || {
            let sum = hypothesis.strip_prefix("sum ");
            sum.is_some() && goal.hypotheses.iter().any(|it| it.name.strip_prefix("update ") == sum)
        };
        !matches!(self, Self::Counting | Self::Listing) || !(relates_members || has_cheaper_law())
    }
}

/// The attempts: hypotheses, tactic, depths of eager and of lazy quantifier instantiation, and budget in
/// thousands of resource units. Shallow attempts suit large formulas, whose deep instances use up the budget.
/// A deep attempt keeps a low eager depth: Z3 makes lazy instances cheapest first, and only when it is otherwise done.
/// A simplified query of a large step takes up to twice its budget to read, so it follows the plain ones.
const ATTEMPTS: [(Selection, Tactic, [u32; 2], u32); 34] = [
    (Selection::Core, Tactic::Counting, [24, 24], 150),
    (Selection::Core, Tactic::Plain, [24, 24], 150),
    (Selection::Core, Tactic::Plain, [4, 12], 400),
    (Selection::Core, Tactic::Plain, [6, 40], 600),
    (Selection::Slice, Tactic::Plain, [6, 40], 600),
    (Selection::Core, Tactic::Simplified, [12, 24], 150),
    (Selection::Slice, Tactic::Opaque, [6, 40], 600),
    (Selection::Core, Tactic::Guards, [12, 12], 200),
    (Selection::Core, Tactic::Members, [6, 40], 200),
    (Selection::Typed, Tactic::Plain, [6, 40], 150),
    (Selection::Core, Tactic::Guided, [0, 0], 800),
    (Selection::Core, Tactic::Integers, [22, 22], 300),
    (Selection::Core, Tactic::Members, [12, 12], 400),
    (Selection::Core, Tactic::Unfolded, [18, 18], 300),
    (Selection::Core, Tactic::Extensional, [26, 26], 300),
    (Selection::Before, Tactic::Plain, [6, 40], 300),
    (Selection::Typed, Tactic::Plain, [6, 40], 700),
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
];
const MAX_CHOICE_LEMMAS: usize = 4;
/// The number of [`ATTEMPTS`] that a brief portfolio makes.
const N_BRIEF: usize = 9;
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
                let attempt = Attempt {
                    thresholds: false,
                    linear: false,
                    ends: tactic == Tactic::Guided,
                    using: using.iter().filter(|it| tactic.uses(it, goal)).cloned().collect(),
                    witness: witness.clone(),
                    split: false,
                    finiteness: mentions(goal, using, &["IsFinite", "Cardinality"]),
                    laws: tactic != Tactic::Guards && mentions(goal, using, &["Choose", "%"]),
                    injections: tactic == Tactic::Plain
                        && mentions(goal, using, &["Cardinality"])
                        && mentions(goal, using, &[IMAGE]),
                    unfold: matches!(tactic, Tactic::Unfolded | Tactic::Guided | Tactic::Folded),
                    simplify: tactic == Tactic::Simplified,
                    focus: false,
                    names: false,
                    fold: tactic == Tactic::Folded,
                    operands: matches!(tactic, Tactic::Guided | Tactic::Folded),
                    predecessors: false,
                    sets: tactic == Tactic::Sets,
                    triggers: match tactic {
                        Tactic::Guards | Tactic::Unfolded | Tactic::Guided => Triggers::Bounds,
                        Tactic::Integers => Triggers::Integers,
                        Tactic::Simplified
                        | Tactic::Members
                        | Tactic::Pairs
                        | Tactic::Extensional
                        | Tactic::Folded
                        | Tactic::Listing => Triggers::Members,
                        Tactic::Plain
                        | Tactic::Counting
                        | Tactic::Opaque
                        | Tactic::Sets
                        | Tactic::Models
                        | Tactic::Successors => Triggers::Selective,
                    },
                    successors: tactic == Tactic::Successors,
                    mbqi: tactic == Tactic::Models,
                    guided: tactic == Tactic::Guided,
                    extensionality: match tactic {
                        Tactic::Extensional | Tactic::Sets => Extensionality::Equations,
                        Tactic::Pairs => Extensionality::Pairs,
                        Tactic::Plain
                        | Tactic::Counting
                        | Tactic::Simplified
                        | Tactic::Opaque
                        | Tactic::Members
                        | Tactic::Integers
                        | Tactic::Guards
                        | Tactic::Unfolded
                        | Tactic::Successors
                        | Tactic::Models
                        | Tactic::Folded
                        | Tactic::Listing
                        | Tactic::Guided => Extensionality::Goal,
                    },
                    depth,
                    rlimit: budget * 1_000,
                };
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
        // any goal, so the attempts with a few more terms or hypotheses come first.
        let is_saturated = answer.rlimit < u64::from(attempt.rlimit) / 2;
        if is_saturated && remaining.front().is_some_and(|next| next.triggers == Triggers::Bounds) {
            let adds_little = |it: &Attempt| {
                let is_cheap = !it.split && !it.mbqi && it.rlimit <= CHEAP;
                it.triggers == Triggers::Integers || (it.triggers == Triggers::Selective && is_cheap)
            };
            remaining.make_contiguous().sort_by_key(|it| !adds_little(it));
        }
    }
}

/// Whether the goal, a premise or a selected hypothesis other than an axiom has one of these [`symbols`].
fn mentions(goal: &GoalView<'_>, using: &[String], names: &[&str]) -> bool {
    let is_used =
        |it: &&&Hypothesis| it.role == Role::Premise || (it.role != Role::Axiom && using.contains(&it.name));
    let mut formulas = goal.hypotheses.iter().filter(is_used).map(|it| &it.formula).chain([goal.formula]);
    formulas.any(|it| names.iter().any(|name| symbols(it).contains(*name)))
}

/// Whether a hypothesis is the equation of a recursive definition, or a law of it as a sum or a selection.
fn is_about_recursion(hypothesis: &Hypothesis) -> bool {
    recursion_of(hypothesis).is_some()
}

/// The symbol of that definition.
fn recursion_of(hypothesis: &Hypothesis) -> Option<String> {
    let name = hypothesis.name.trim_suffix('\'');
    let recursive = ["sum ", "update ", "selection ", PRODUCT]
        .iter()
        .find_map(|it| name.strip_prefix(it))
        .unwrap_or(name);
    Some(format!("recursive {recursive}")).filter(|it| symbols(&hypothesis.formula).contains(it))
}

/// Some hypotheses, without the equations and laws of the recursive definitions that the goal does not reach through
/// the others.
fn with_reached_recursions<'h>(goal: &GoalView<'_>, selected: Vec<&'h Hypothesis>) -> Vec<&'h Hypothesis> {
    let subject = |it: &Hypothesis| match it.name.strip_prefix("order ") {
        Some(name) => Some(format!("recursive {}", name.trim_suffix('\''))),
        None => recursion_of(it),
    };
    let (mut waiting, mut kept): (Vec<_>, Vec<_>) =
        selected.into_iter().partition(|it| subject(it).is_some());
    loop {
        let premises = goal.hypotheses.iter().filter(|it| it.role == Role::Premise);
        let formulas = kept.iter().chain(premises).map(|it| &it.formula).chain([goal.formula]);
        let mentioned: Vec<_> = formulas.map(symbols).collect();
        let is_reached = |it: &mut &Hypothesis| {
            subject(it).is_some_and(|symbol| mentioned.iter().any(|all| all.contains(&symbol)))
        };
        let reached: Vec<_> = waiting.extract_if(.., is_reached).collect();
        if reached.is_empty() {
            return kept;
        }
        kept.extend(reached);
    }
}

/// The names of the hypotheses and axioms for an attempt.
fn using(goal: &GoalView<'_>, selection: Selection, cited: &Citations<'_>) -> Vec<String> {
    let typing = goal.hypotheses.iter().copied().filter(|it| is_typing(&it.formula) && it.role == Role::Fact);
    let type_invariants: BTreeSet<&str> = typing.map(|it| definition(&it.name)).collect();
    let premises = || goal.hypotheses.iter().copied().filter(|it| it.role == Role::Premise);
    let in_goal: Vec<_> = premises().map(|it| &it.formula).chain([goal.formula]).map(symbols).collect();
    let is_in_slice =
        |symbol: &String| !symbol.starts_with("variable") || in_goal.iter().any(|it| it.contains(symbol));
    let is_sliced = matches!(selection, Selection::Slice | Selection::Lean);
    let sums: BTreeSet<&str> = goal.hypotheses.iter().filter_map(|it| it.name.strip_prefix("sum ")).collect();
    let is_selected = |hypothesis: &&Hypothesis| {
        let (name, is_primed) =
            hypothesis.name.strip_suffix('\'').map_or((hypothesis.name.as_str(), false), |name| (name, true));
        let is_cited = cited.cites(name, is_primed);
        // The kernel's own hypotheses have no label.
        let is_unlabeled = (name.starts_with('(') && !cited.labels.contains_key(name))
            || name == "hypothesis"
            || name == "model values";
        let is_recursion = is_about_recursion(hypothesis);
        match hypothesis.role {
            Role::Premise | Role::Axiom => false,
            _ if name.starts_with(EQUATION) || is_idle_product_law(name, goal.formula) => false,
            // Each unfolding of a sum gives its laws further terms.
            _ if selection < Selection::Slice && sums.contains(name) => false,
            Role::Constant if is_law_of_order(name) => selection > Selection::Core || goal.path[0] != "step",
            Role::Constant if selection == Selection::Lean => is_cited || is_recursion,
            _ if selection == Selection::Lean && is_cited => true,
            _ if is_sliced && !symbols(&hypothesis.formula).iter().all(is_in_slice) => false,
            _ if is_cited || name == "tail" || selection == Selection::All => true,
            Role::Fact if selection == Selection::Typed && type_invariants.contains(definition(name)) => true,
            Role::Fact | Role::Constant | Role::Lemma if !is_primed && selection >= Selection::Slice => true,
            Role::Fact | Role::Constant => {
                !is_primed
                    && (is_typing(&hypothesis.formula)
                        || is_unlabeled
                        || is_recursion
                        || name == goal.path[2]
                        || goal.path[0] == "state" && name.starts_with("premise"))
            }
            Role::Lemma | Role::ConditionalLemma => is_recursion,
        }
    };
    let selected =
        with_reached_recursions(goal, goal.hypotheses.iter().copied().filter(is_selected).collect());
    let formulas = selected.iter().copied().chain(premises()).map(|it| &it.formula).chain([goal.formula]);
    let mentioned: Vec<_> = formulas.map(symbols).collect();
    let mentions = |name: &str| mentioned.iter().any(|symbols| symbols.contains(name));
    // Axioms that relate several sets are costly, so the first selection has them only if the prover counts too.
    let is_counting = selection > Selection::Core || cited.may_count;
    let counts_indices = ["Cardinality", "Len"].iter().all(|it| symbols(goal.formula).contains(*it));
    let is_relevant = |axiom: &&Hypothesis| match axiom.name.as_str() {
        "axiom Greatest" | "axiom Least" => false,
        "axiom Length" | "axiom FarRemainder" if selection == Selection::Core => false,
        "axiom AtMostOne" | "axiom Size" | "axiom Removal" => mentions("Cardinality"),
        "axiom Listing" | "axiom CompleteListing" => mentions(LISTING),
        "axiom TailSize" => counts_indices,
        "axiom PigeonholeOutside" if selection != Selection::Typed => false,
        _ => symbols(&axiom.formula)
            .iter()
            .any(|symbol| mentions(symbol) && (is_counting || ["Len", "^", "%"].contains(&symbol.as_str()))),
    };
    let axioms = goal.hypotheses.iter().copied().filter(|it| it.role == Role::Axiom).filter(is_relevant);
    let names: BTreeSet<&str> = selected.into_iter().chain(axioms).map(|it| it.name.as_str()).collect();
    names.into_iter().map(str::to_owned).collect()
}

/// The hypotheses, with each lemma and axiom about `CHOOSE` in turn if they or the goal use it.
fn with_choice_lemmas(goal: &GoalView<'_>, using: Vec<String>) -> Vec<Vec<String>> {
    let is_used = |it: &Hypothesis| it.role == Role::Premise || using.contains(&it.name);
    let choosing = || goal.hypotheses.iter().copied().filter(|it| symbols(&it.formula).contains("Choose"));
    if !symbols(goal.formula).contains("Choose") && !choosing().any(is_used) {
        return vec![using];
    }
    let lemmas = choosing().filter(|it| matches!(it.role, Role::Constant | Role::Lemma) && !is_used(it));
    let mut names: Vec<&str> = lemmas.map(|it| it.name.as_str()).collect();
    names.dedup();
    names.truncate(MAX_CHOICE_LEMMAS);
    names.extend(["axiom Greatest", "axiom Least"]);
    names.into_iter().map(|name| [&using[..], &[name.to_owned()]].concat()).collect()
}
