//! Selects the hypotheses and axioms of an attempt, from the prover's unsat cores and the symbols of the goal.

use std::collections::BTreeSet;

use kernel::{GoalView, Hypothesis, Role};
use untyped::symbols::{
    CONTINUITY, EQUATION, LISTING, ORDER, PARTS, PRODUCT, SELECTION, SIGNATURE, SUM, UPDATE,
    is_idle_product_law, is_typing, symbols,
};

use crate::cores::{Citations, definition};

const MAX_CHOICE_LEMMAS: usize = 4;

/// A premise selection. Each but `Slice` and `Lean` includes the hypotheses of those before it.
#[derive(Clone, Copy, PartialEq, Eq, PartialOrd, Ord)]
pub(crate) enum Selection {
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

/// Whether a hypothesis is the equation of a recursive definition, or a law of it as a sum or a selection.
pub(crate) fn is_about_recursion(hypothesis: &Hypothesis) -> bool {
    recursion_of(hypothesis).is_some()
}

/// The symbol of that definition.
fn recursion_of(hypothesis: &Hypothesis) -> Option<String> {
    let name = hypothesis.name.trim_suffix('\'');
    let starts = [SUM, UPDATE, SELECTION, PRODUCT, PARTS, SIGNATURE, EQUATION, CONTINUITY];
    let subject = starts.iter().find_map(|it| name.strip_prefix(it)).unwrap_or(name);
    let recursive = subject.split('#').next().unwrap_or_default();
    Some(format!("recursive {recursive}")).filter(|it| symbols(&hypothesis.formula).contains(it))
}

/// Some hypotheses, without the equations and laws of the recursive definitions that the goal does not reach through
/// the others.
fn with_reached_recursions<'h>(goal: &GoalView<'_>, selected: Vec<&'h Hypothesis>) -> Vec<&'h Hypothesis> {
    let subject = |it: &Hypothesis| match it.name.strip_prefix(ORDER) {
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
pub(crate) fn using(goal: &GoalView<'_>, selection: Selection, cited: &Citations<'_>) -> Vec<String> {
    let typing = goal.hypotheses.iter().copied().filter(|it| is_typing(&it.formula) && it.role == Role::Fact);
    let type_invariants: BTreeSet<&str> = typing.map(|it| definition(&it.name)).collect();
    let premises = || goal.hypotheses.iter().copied().filter(|it| it.role == Role::Premise);
    let in_goal: Vec<_> = premises().map(|it| &it.formula).chain([goal.formula]).map(symbols).collect();
    let is_in_slice =
        |symbol: &String| !symbol.starts_with("variable") || in_goal.iter().any(|it| it.contains(symbol));
    let is_sliced = matches!(selection, Selection::Slice | Selection::Lean);
    let sums: BTreeSet<&str> = goal.hypotheses.iter().filter_map(|it| it.name.strip_prefix(SUM)).collect();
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
            _ if is_idle_product_law(name, goal.formula) => false,
            // Each unfolding of a sum gives its laws further terms.
            _ if selection < Selection::Slice && sums.contains(name) => false,
            Role::Constant if name.starts_with(ORDER) => {
                selection > Selection::Core || goal.path[0] != "step"
            }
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
pub(crate) fn with_choice_lemmas(goal: &GoalView<'_>, using: Vec<String>) -> Vec<Vec<String>> {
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
