//! Describes the parts of a proof tree: the origin of a hypothesis, the title of a node, and the reason for
//! splitting the proof there. Shared by all reports that show individual obligations.

use lang::typed::FactKind;
use vcgen::decompose::Decomposition;
use vcgen::lower::hypothesis_of;
use vcgen::obligation::{Hypothesis, Node, NodeId, Obligation, ObligationKind, ProofTree, Source};

/// Describes the origin of a hypothesis in a few words.
pub fn describe_origin(
    decomposition: &Decomposition,
    obligation: &Obligation,
    hypothesis: &Hypothesis,
) -> String {
    let label = hypothesis_of(&hypothesis.label);
    let facts = &decomposition.program.module.facts;
    let after = if label.ends_with('\'') { ", in the state after the step" } else { "" };
    for source in &hypothesis.sources {
        match source {
            Source::Definition(name) => return format!("definition of `{name}`"),
            Source::Fact(fact_idx) => {
                let fact = &facts[*fact_idx];
                let word = match fact.kind {
                    FactKind::Assumption => "assumption",
                    FactKind::Axiom => "axiom",
                    FactKind::Theorem if label.trim_end_matches('\'') == fact.name => "theorem",
                    FactKind::Theorem => "conjunct of the invariant of",
                };
                return format!("{word} `{}`{after}", fact.name);
            }
            Source::Inherited(position) => {
                let name = decomposition.program.module.inherited[*position].name();
                return format!("theorem `{name}` of an instantiated module{after}");
            }
            Source::Obligation(_) => {}
        }
    }
    if let Some((operator, stays_true)) = parse_continuity_label(label) {
        let (once, stays) = if stays_true { ("true", "true") } else { ("false", "false") };
        return format!("continuity lemma: `{operator}`, once {once}, stays {stays}");
    }
    if !hypothesis.sources.is_empty() {
        return "earlier conjunct, proved for the state after the step".to_owned();
    }
    origin_from_label(obligation, label).to_owned()
}

/// Describes the origin of a hypothesis that depends on no fact, definition or obligation, from its label.
fn origin_from_label(obligation: &Obligation, label: &str) -> &'static str {
    let is_initial = obligation.kind == ObligationKind::Initiation;
    match label.split(['.', ':']).next().unwrap_or(label) {
        "premise" => "premise of the goal",
        "guard" if is_initial => "condition of the initial predicate",
        "guard" => "guard of the action",
        "parameter" => "parameter of the abstract action",
        "changed" | "changes" => "the step changes the abstract state",
        "induction" if obligation.kind == ObligationKind::Induction => "induction hypothesis",
        "natural" if obligation.kind == ObligationKind::Induction => {
            "the induction variable is a natural number"
        }
        "finite" if obligation.kind == ObligationKind::Induction => "the induction variable is a finite set",
        "new element" => "the added element is new",
        _ => "conjunct of the invariant, before the step",
    }
}

/// Parses the label of a continuity lemma, which states that a step preserves the truth value of a predicate.
/// Returns the predicate and whether it stays true (rather than false).
fn parse_continuity_label(label: &str) -> Option<(&str, bool)> {
    let kept = label.strip_prefix("continuity:").map(|rest| (rest, true));
    let (rest, stays_true) = kept.or_else(|| label.strip_prefix("persistence:").map(|rest| (rest, false)))?;
    Some((rest.split('@').next().unwrap_or(rest), stays_true))
}

/// Describes a proof rule, given its name in the proof tree.
pub fn describe_proof_rule(name: &str) -> &'static str {
    match name {
        "induction" => "an invariant is proved by induction: it holds initially, and every step preserves it",
        "implied" => "the invariant is derived from earlier invariants, if possible",
        "simulation" => {
            "a refinement is proved by simulation: initial states map to abstract initial states, and every \
             step maps to an abstract step"
        }
        "natural induction" | "strong induction" => {
            "a statement about all natural numbers is proved by induction"
        }
        "set induction" | "strong set induction" | "recursion induction" => {
            "a statement about all finite sets is proved by induction"
        }
        "untyped" => {
            "the kernel proves the theorem in untyped TLA+, whatever the values of undefined terms are"
        }
        "composed" => "refinement is transitive",
        _ => "the theorem is proved directly from the available facts",
    }
}

/// The description of a proof tree node.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct NodeDescription {
    /// The last segment of the node's path.
    pub name: String,
    /// A short title.
    pub title: String,
    /// Why the proof was split there.
    pub why: &'static str,
}

/// Describes the nodes on the path from the root down to a node.
pub fn describe_path(tree: &ProofTree, node: NodeId) -> Vec<(NodeId, NodeDescription)> {
    let mut up = vec![node];
    while let Some(parent) = up.last().and_then(|last| tree.nodes[*last].parent) {
        up.push(parent);
    }
    up.into_iter().rev().map(|id| (id, describe_node(tree, id))).collect()
}

/// Describes a node and why the proof was split there.
pub fn describe_node(tree: &ProofTree, node: NodeId) -> NodeDescription {
    let tree_node = &tree.nodes[node];
    let parent = tree_node.parent.map(|parent| &tree.nodes[parent]);
    let above = parent.map_or("", |parent| parent.path.as_str());
    let name = tree_node.path.trim_prefix(above).trim_start_matches('.').to_owned();
    let (title, why) = match tree_node.title.as_str() {
        _ if parent.is_none() => describe_root(tree, node, &name),
        "initiation" => ("initial states".to_owned(), "an invariant must hold in every initial state"),
        "consecution" => ("steps".to_owned(), "every step must preserve the invariant"),
        "simulation" => (
            "steps".to_owned(),
            "every step must simulate an abstract step or leave the abstract state unchanged",
        ),
        "action" | "initial branch" => describe_branch(&name),
        "abstract action" => {
            ("abstract action".to_owned(), "the abstract specification has several step formulas")
        }
        "simulates" => (format!("simulates `{name}`"), "the step must simulate this abstract action"),
        "stuttering step" => ("unchanged".to_owned(), "the step leaves the abstract state unchanged"),
        "follows from earlier invariants" => {
            (tree_node.title.clone(), "a consequence of earlier invariants needs no induction")
        }
        "without induction" => (tree_node.title.clone(), "most lemmas need no induction"),
        "induction over the naturals" => {
            (tree_node.title.clone(), "it is proved for 0, and for n + 1 assuming it for n")
        }
        "induction over finite sets" => {
            (tree_node.title.clone(), "it is proved for {}, and for S \\cup {x} assuming it for S")
        }
        "strong induction over the naturals" | "strong induction over finite sets" => {
            (tree_node.title.clone(), "it is proved for each value, assuming it for all smaller ones")
        }
        "induction over sequences" | "induction over sequences, other variables fixed" => {
            (tree_node.title.clone(), "it is proved for each sequence, assuming it for shorter ones")
        }
        "termination" => {
            ("termination".to_owned(), "a recursive definition is well defined only if it terminates")
        }
        "recursive call" => (format!("recursive call {name}"), "each recursive call is checked separately"),
        "assumptions of an instance" => {
            (tree_node.title.clone(), "theorems of the instance hold where its assumptions do")
        }
        "vacuity" => ("vacuity".to_owned(), "contradictory hypotheses would prove anything"),
        _ => describe_segment(tree_node, &name),
    };
    NodeDescription { name, title, why }
}

/// The title and reason of a root node.
fn describe_root(tree: &ProofTree, node: NodeId, name: &str) -> (String, &'static str) {
    if tree.theorems.iter().any(|plan| plan.node == node) {
        return ("theorem".to_owned(), "the statement to prove");
    }
    if name == "assumptions" {
        return (name.to_owned(), "the assumptions must be consistent");
    }
    ("recursive definition".to_owned(), "the definition must be shown to be well defined")
}

fn describe_branch(name: &str) -> (String, &'static str) {
    match name {
        "then" => ("the condition of its `IF` holds".to_owned(), "an `IF` of the action has two branches"),
        "else" => {
            ("the condition of its `IF` does not hold".to_owned(), "an `IF` of the action has two branches")
        }
        "stutter" => ("stuttering step".to_owned(), "`[Next]_vars` allows steps that leave `vars` unchanged"),
        _ => (
            format!("action `{name}`"),
            "the next-state action is a disjunction: each disjunct is checked separately",
        ),
    }
}

/// The title and reason of a case or conjunct, from its name.
fn describe_segment(node: &Node, name: &str) -> (String, &'static str) {
    let digits = |text: &str| text.chars().all(|c| c.is_ascii_digit() || c == '#');
    match name {
        "old" => (
            "an existing element".to_owned(),
            "the step adds elements to a set; the conjunct held for the existing ones before the step",
        ),
        "then" => ("where the condition holds".to_owned(), "the formula depends on a condition"),
        "else" => ("where the condition does not hold".to_owned(), "the formula depends on a condition"),
        "continuity" => (
            "continuity".to_owned(),
            "a predicate that is true before the step can be used after it if it stays true",
        ),
        "persistence" => (
            "persistence".to_owned(),
            "a predicate that is false before the step can be used after it if it stays false",
        ),
        "any" => ("any abstract step".to_owned(), "the solver chooses the abstract step"),
        "base" => (node.title.clone(), "the base case of the induction"),
        "step" => (node.title.clone(), "the inductive step"),
        "composed" => (node.title.clone(), "refinement is transitive"),
        _ if name.strip_prefix("new").is_some_and(digits) => (
            "the added element".to_owned(),
            "the step adds elements to a set; the conjunct must be proved for each new one",
        ),
        _ if name.strip_prefix("part").is_some_and(digits) => (
            format!("an element of part {} of the set", &name[4..]),
            "each part of the set is checked separately",
        ),
        _ if digits(name) => (format!("conjunct {name}"), "a conjunction is proved conjunct by conjunct"),
        _ => (format!("`{name}`"), "each conjunct of a definition is proved separately"),
    }
}
