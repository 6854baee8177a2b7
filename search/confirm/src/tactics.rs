//! The tactics of the portfolio: each is a preset for the settings of an [`Attempt`], and for the laws that it has.

use kernel::certificate::{Attempt, Extensionality, Triggers};
use kernel::term::Term;
use kernel::{GoalView, Role};
use untyped::symbols::{
    CONTINUITY, EQUATION, IMAGE, ORDER, PARTS, SELECTION, SUM, UPDATE, may_need_witness, symbols,
};

use crate::selection::is_about_recursion;

/// A preset for the settings of an [`Attempt`].
#[derive(Clone, Copy, PartialEq, Eq)]
pub(crate) enum Tactic {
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
    /// Like `Guards`, with the instances that models select, and the induction by which a recursive predicate stays true.
    Guided,
    /// Like `Members`, with names for the existential formulas about the state.
    Folded,
    /// Like `Members`, and the known members of a set are counted one by one, in place of the laws that compare two sizes.
    Listing,
    /// For an induction on the size of a set: like `Members`, and a size has only the law for one member less.
    Descent,
    /// For an induction on a number: like `Integers`, guided, and with the predecessor of each.
    Predecessors,
    /// For a recursion in one state: guided, with the equation of its signature beside its other laws.
    Equations,
    /// For sizes in one state: like `Guards`, and the sets without one member are compared with the others.
    Complements,
    /// For a selection: guided after simplification, with the laws of its items in place of those of its length.
    Items,
    /// For sums in one state: only the law that compares two with a third.
    Parts,
    /// For a witness that is no term of the query: like `Members`, with the laws that give one.
    Existence,
    /// The same, guided.
    GuidedExistence,
}

impl Tactic {
    /// The attempt at a goal with some of the selected hypotheses; `None` if the tactic is for another kind of goal.
    pub(crate) fn attempt(self, goal: &GoalView<'_>, selected: &[String]) -> Option<Attempt> {
        let mentions = |names: &[&str]| {
            formulas(goal, selected).any(|it| names.iter().any(|name| symbols(it).contains(*name)))
        };
        let has_law = |start: &str| selected.iter().any(|it| it.starts_with(start));
        let is_step = goal.path[0] == "step";
        let plain = Attempt {
            using: selected.iter().filter(|it| self.uses(it, goal)).cloned().collect(),
            finiteness: mentions(&["IsFinite", "Cardinality"]),
            laws: mentions(&["Choose", "%"]),
            ..Attempt::default()
        };
        let with = |triggers| Attempt { triggers, ..plain.clone() };
        let guided =
            || Attempt { guided: true, ends: true, unfold: true, operands: true, ..with(Triggers::Bounds) };

        Some(match self {
            Self::Plain => Attempt { injections: mentions(&["Cardinality"]) && mentions(&[IMAGE]), ..plain },
            Self::Counting | Self::Opaque => plain,
            Self::Simplified => Attempt { simplify: true, ..with(Triggers::Members) },
            Self::Sets => Attempt { sets: true, extensionality: Extensionality::Equations, ..plain },
            Self::Members | Self::Listing => with(Triggers::Members),
            Self::Integers => with(Triggers::Integers),
            Self::Guards => Attempt { laws: false, ..with(Triggers::Bounds) },
            Self::Unfolded => Attempt { unfold: true, ..with(Triggers::Bounds) },
            Self::Extensional => {
                Attempt { extensionality: Extensionality::Equations, ..with(Triggers::Members) }
            }
            Self::Pairs => Attempt { extensionality: Extensionality::Pairs, ..with(Triggers::Members) },
            Self::Successors => Attempt { successors: true, ..plain },
            Self::Models => Attempt { mbqi: true, ..plain },
            Self::Guided => guided(),
            Self::Folded => Attempt { fold: true, unfold: true, operands: true, ..with(Triggers::Members) },
            Self::Predecessors if hypothesis(goal).is_some() => {
                Attempt { predecessors: true, guided: true, ..with(Triggers::Integers) }
            }
            Self::Equations if has_law(EQUATION) && !is_step => guided(),
            Self::Descent if hypothesis(goal).is_some_and(|it| symbols(it).contains("Cardinality")) => {
                Attempt { unfold: true, ..with(Triggers::Members) }
            }
            Self::Complements if mentions(&["Cardinality"]) && !is_step => with(Triggers::Bounds),
            Self::Items if has_law(SELECTION) => Attempt {
                simplify: true,
                finiteness: false,
                laws: false,
                triggers: Triggers::Members,
                ..guided()
            },
            Self::Parts if has_law(PARTS) && !is_step => plain,
            Self::Existence if formulas(goal, selected).any(may_need_witness) => {
                Attempt { existence: true, unfold: true, ..with(Triggers::Members) }
            }
            Self::GuidedExistence if formulas(goal, selected).any(may_need_witness) => {
                Attempt { existence: true, ends: false, ..guided() }
            }
            Self::Predecessors
            | Self::Equations
            | Self::Descent
            | Self::Complements
            | Self::Items
            | Self::Parts
            | Self::Existence
            | Self::GuidedExistence => return None,
        })
    }

    /// Whether it keeps a selected hypothesis or axiom.
    fn uses(self, name: &str, goal: &GoalView<'_>) -> bool {
        let is_of_sum = [SUM, UPDATE, ORDER].iter().any(|start| name.starts_with(start));
        match (self, name.strip_prefix("axiom ")) {
            (Self::Descent, Some(axiom)) => ["Size", "Removal"].contains(&axiom),
            (Self::Complements, Some(axiom)) => {
                ["Size", "Removal", "SubsetSize", "AtMostOne"].contains(&axiom)
            }
            (Self::Parts, Some(_)) => false,
            (_, Some("Removal")) => self == Self::Listing,
            // It compares any two sizes, and so takes the place of the other laws that do.
            (_, Some("TailSize")) => self == Self::Counting,
            _ if name.starts_with(PARTS) => self == Self::Parts,
            _ if name.starts_with(CONTINUITY) => self == Self::Guided,
            _ if is_second_equation(name, goal) => self == Self::Equations,
            (Self::Items | Self::Parts | Self::Equations, _) => !is_of_sum,
            (Self::Opaque, _) => {
                !name.starts_with(ORDER)
                    && !goal.hypotheses.iter().any(|it| it.name == name && is_about_recursion(it))
            }
            (Self::Counting | Self::Listing, axiom) => {
                let relates_members = matches!(axiom, Some("Pigeonhole" | "OneMore" | "SubsetSize"))
                    || name.starts_with(SELECTION);
                let has_cheaper_law = name.strip_prefix(SUM).is_some_and(|sum| {
                    goal.hypotheses.iter().any(|it| it.name.strip_prefix(UPDATE) == Some(sum))
                });
                !(relates_members || has_cheaper_law)
            }
            _ => true,
        }
    }
}

/// The goal, its premises, and the selected hypotheses other than axioms.
fn formulas<'g>(goal: &'g GoalView<'_>, selected: &[String]) -> impl Iterator<Item = &'g Term> {
    let used = goal
        .hypotheses
        .iter()
        .filter(|it| it.role == Role::Premise || (it.role != Role::Axiom && selected.contains(&it.name)));
    used.map(|it| &it.formula).chain([goal.formula])
}

/// The hypothesis of a goal of an induction on a measure.
fn hypothesis<'g>(goal: &'g GoalView<'_>) -> Option<&'g Term> {
    goal.hypotheses.iter().find(|it| it.name == "hypothesis").map(|it| &it.formula)
}

/// Whether a hypothesis is the equation of a signature, for a recursion that has another or the laws of a sum.
fn is_second_equation(name: &str, goal: &GoalView<'_>) -> bool {
    let Some(recursion) = name.strip_prefix(EQUATION).and_then(|it| it.split('#').next()) else {
        return false;
    };
    goal.hypotheses.iter().any(|it| it.name.trim_prefix(SUM) == recursion)
}
