//! The stages of a leaf, cheapest first, and the solver settings that each gives its goals.

use std::collections::BTreeSet;

use kernel::Hypothesis;
use kernel::certificate::{Attempt, Extensionality, Triggers};
use kernel::proofs::{Antecedent, Subgoal};
use kernel::term::{Level, Op, Term};
use untyped::symbols::{LISTING, symbols};

use self::Tactic::{
    Axioms, Basic, Bounds, Extensional, Guided, Local, Loops, Members, Models, Names, Pairs, Predecessors,
    Selective, Sets, Simplified, Successors, Universal,
};
use crate::citations::Reach;
use crate::relevance;

/// One obligation for a leaf.
#[derive(Clone, Copy, Debug)]
pub(crate) struct Stage {
    pub(crate) reach: Reach,
    /// Whether it has a goal for each conjunct and each branch of an action.
    pub(crate) splits: bool,
    /// The number of instances of each schema.
    pub(crate) n_instances: usize,
    pub(crate) settings: &'static [Setting],
    /// The number of failed goals that ends it.
    pub(crate) max_failures: usize,
}

/// A tactic, the depths of eager and of lazy instantiation, and a budget in thousands of resource units.
pub(crate) type Setting = (Tactic, [u32; 2], u32);

#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(crate) enum Tactic {
    Selective,
    Members,
    Bounds,
    Loops,
    /// Memberships in constructed sets are triggers too.
    Sets,
    /// Quantified formulas match by name.
    Names,
    Simplified,
    Extensional,
    Pairs,
    Successors,
    Predecessors,
    /// These three leave out hypotheses; see [`relevance`].
    Basic,
    Universal,
    Local,
    Models,
    /// All axioms about the symbols of the goal.
    Axioms,
    /// The same, with the instances that models select.
    Guided,
}

const fn whole(reach: Reach, n_instances: usize, settings: &'static [Setting]) -> Stage {
    Stage { reach, splits: false, n_instances, settings, max_failures: 1 }
}

const fn split(reach: Reach, settings: &'static [Setting]) -> Stage {
    Stage { splits: true, ..whole(reach, 2, settings) }
}

const FIRST: &[Setting] = &[(Members, [12, 24], 100), (Sets, [8, 20], 150), (Names, [4, 8], 60)];
/// Each list of a split stage starts with the one before it, so that its first queries are known.
const BRIEF: &[Setting] = HEAVY.split_at(4).0;
const VARIED: &[Setting] = HEAVY.split_at(16).0;
const HEAVY: &[Setting] = &[
    (Basic, [12, 24], 80),
    (Members, [12, 24], 150),
    (Axioms, [12, 24], 200),
    (Sets, [6, 20], 200),
    (Names, [4, 8], 100),
    (Universal, [12, 24], 200),
    (Loops, [6, 16], 200),
    (Bounds, [6, 16], 200),
    (Simplified, [12, 24], 200),
    (Local, [6, 20], 200),
    (Predecessors, [14, 19], 200),
    (Selective, [4, 40], 200),
    (Models, [8, 16], 200),
    (Extensional, [16, 26], 200),
    (Pairs, [12, 18], 200),
    (Successors, [14, 19], 200),
    (Guided, [0, 0], 2_000),
    (Members, [6, 40], 1_500),
    (Universal, [6, 40], 1_000),
    (Sets, [4, 30], 1_500),
];

/// The stages before a search for a counterexample.
pub(crate) const EARLY: &[Stage] = &[whole(Reach::Cited, 1, FIRST), split(Reach::Cited, VARIED)];

/// The stages after it.
pub(crate) const LATE: &[Stage] = &[
    whole(Reach::Temporal, 1, FIRST),
    whole(Reach::Cited, 6, BRIEF),
    split(Reach::Cited, HEAVY),
    split(Reach::Steps, BRIEF),
    split(Reach::Definitions, BRIEF),
    split(Reach::Context, BRIEF),
    split(Reach::Theorems, BRIEF),
    split(Reach::Folded, BRIEF),
    split(Reach::Everything, BRIEF),
];

/// The same two for a leaf without a proof.
pub(crate) const EARLY_BARE: &[Stage] =
    &[whole(Reach::RecentSteps, 1, FIRST), whole(Reach::Steps, 1, FIRST), split(Reach::Context, BRIEF)];
pub(crate) const LATE_BARE: &[Stage] = &[
    split(Reach::Theorems, BRIEF),
    split(Reach::Definitions, VARIED),
    split(Reach::Context, HEAVY),
    split(Reach::Folded, HEAVY),
    split(Reach::Everything, VARIED),
];

/// The stage that finds the open parts of a leaf.
pub(crate) const fn diagnosis(is_bare: bool) -> Stage {
    Stage { max_failures: 4, ..split(if is_bare { Reach::Context } else { Reach::Cited }, HEAVY) }
}

/// The only stage of a temporal theorem without a proof.
pub(crate) const COROLLARY: Stage = whole(Reach::Everything, 1, FIRST);

/// The attempt at the termination of a recursive operator, for each measure.
pub(crate) const TERMINATION: Setting = (Axioms, [12, 24], 100);

/// The only stage of a probe.
pub(crate) const PROBE: Stage = whole(Reach::Definitions, 1, BRIEF);

/// An attempt at a goal.
pub(crate) fn attempt(
    (tactic, depth, budget): Setting,
    goal: &Subgoal,
    is_cited: &dyn Fn(&Antecedent) -> bool,
    axioms: &[Hypothesis],
) -> Attempt {
    let is_selected = |it: &&Antecedent| match tactic {
        _ if !is_cited(it) && !relevance::may_help(&it.hypothesis, goal) => false,
        Basic | Predecessors if !goal.unprimed.is_empty() => relevance::is_basic(&it.hypothesis, goal),
        Universal => relevance::is_universal(&it.hypothesis, goal),
        Local => relevance::is_local(&it.hypothesis, goal),
        _ => true,
    };
    let hypotheses: Vec<&Hypothesis> =
        goal.hypotheses.iter().filter(is_selected).map(|it| &it.hypothesis).collect();
    let formulas = hypotheses.iter().map(|it| &it.formula).chain([&goal.formula]);
    let mentioned: BTreeSet<String> = formulas.flat_map(|it| BTreeSet::clone(&symbols(it))).collect();
    let mentions = |names: &[&str]| names.iter().any(|name| mentioned.contains(*name));

    let is_needed = |axiom: &&Hypothesis| match axiom.name.as_str() {
        "axiom Greatest" | "axiom Least" => tactic == Pairs,
        "axiom Size" | "axiom EmptySize" => {
            mentions(&["Cardinality"]) || (tactic == Axioms && mentions(&["IsFinite"]))
        }
        "axiom Listing" | "axiom CompleteListing" => mentions(&[LISTING]),
        "axiom TailSize" => tactic == Axioms && mentions(&["Cardinality"]) && mentions(&["Len"]),
        "axiom FarRemainder" => tactic == Axioms && mentions(&["%"]),
        "axiom PigeonholeOutside" | "axiom Removal" => tactic == Extensional && mentions(&["Cardinality"]),
        _ => symbols(&axiom.formula).iter().any(|it| {
            mentioned.contains(it)
                && (matches!(tactic, Axioms | Simplified | Guided)
                    || !["IsFinite", "Cardinality"].contains(&it.as_str()))
        }),
    };

    Attempt {
        using: hypotheses
            .into_iter()
            .chain(axioms.iter().filter(is_needed))
            .map(|it| it.name.clone())
            .collect(),
        finiteness: matches!(tactic, Axioms | Simplified | Guided) && mentions(&["IsFinite", "Cardinality"]),
        laws: matches!(tactic, Axioms | Guided) && mentions(&["Choose", "%"]),
        names: tactic == Names,
        sets: matches!(tactic, Sets | Names),
        simplify: matches!(tactic, Simplified | Basic | Universal | Guided),
        guided: tactic == Guided,
        ends: tactic == Guided,
        predecessors: tactic == Predecessors,
        successors: tactic == Successors,
        mbqi: tactic == Models,
        triggers: match tactic {
            Selective | Models => Triggers::Selective,
            Members | Axioms | Simplified | Extensional | Basic | Universal => Triggers::Members,
            Loops | Sets | Names | Local => Triggers::Loops,
            Bounds | Pairs | Successors | Predecessors | Guided => Triggers::Bounds,
        },
        extensionality: match tactic {
            Extensional => Extensionality::Equations,
            Pairs => Extensionality::Pairs,
            _ => Extensionality::Goal,
        },
        depth,
        rlimit: budget * 1_000,
        ..Attempt::default()
    }
}

/// Whether a hypothesis gives values to primed variables in all its branches, so that splitting it pays.
pub(crate) fn is_action(formula: &Term) -> bool {
    match formula.op {
        _ if formula.level != Level::Action => false,
        Op::Equal => {
            formula.args.iter().any(|it| matches!(it.op, Op::Variable(..)) && it.level == Level::Action)
        }
        Op::Or => formula.args.iter().all(|it| it.op != Op::Not) && formula.args.iter().any(is_action),
        Op::And | Op::Exists | Op::Bind(_) | Op::Label(_) => formula.args.iter().any(is_action),
        _ => false,
    }
}
