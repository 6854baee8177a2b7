//! The sentences with which a report explains a liveness proof. No verdict depends on them.
//!
//! A *violation* is the set of facts about a hypothetical behavior that violates the theorem. A *condition*
//! is a fairness condition, `[]<>Q` or `P ~> Q`.

use lang::typed::{Binder, Expr, ExprKind as K, TemporalOp};

use super::proof::{Direction, Order, Rank};
use super::violation::{Condition, ConditionKind, Suffix, Violation};
use crate::program::Program;
use crate::{expr, print};

/// Formulas with more characters are truncated.
const MAX_TEXT: usize = 100;

/// Describes the rules of a proof about one violation.
#[derive(Clone, Copy)]
pub(super) struct Narrator<'p> {
    pub(super) program: &'p Program,
    pub(super) violation: &'p Violation,
}

impl Narrator<'_> {
    pub(super) fn supposition(self) -> String {
        let Violation { fixed, suffixes, conditions } = self.violation;
        let is_assumed = |it: &&Condition| it.kind == ConditionKind::Recurrence && it.suffix == 0;
        let recurring = conditions.iter().filter(is_assumed);
        let recurring = recurring.map(|it| format!("{} holds again and again", self.taken(it)));
        let facts: Vec<String> = self.lasting(&suffixes[0], "always").into_iter().chain(recurring).collect();
        let facts = if facts.is_empty() { String::new() } else { format!(": {}", facts.join(", and ")) };
        format!("suppose that a fair behavior violates it{}{facts}", self.range("some", fixed))
    }

    pub(super) fn suffix(self, suffix: &Suffix) -> String {
        let start =
            suffix.start.iter().flatten().map(|fact| self.quote(fact)).collect::<Vec<_>>().join(" and ");
        match self.lasting(suffix, "from then on") {
            Some(lasting) if !start.is_empty() => format!("at some point {start}, and {lasting}"),
            Some(_) => self.lasting(suffix, "from some point on").unwrap_or_default(),
            None if start.is_empty() => "the violation begins at some point".to_owned(),
            None => format!("at some point {start}"),
        }
    }

    fn lasting(self, suffix: &Suffix, when: &str) -> Option<String> {
        let states = suffix.states.iter().map(|fact| self.quote(fact));
        let steps = suffix.steps.iter().map(|fact| match &fact.kind {
            K::Not(step) => format!("no step is {}", self.quote(step)),
            _ => format!("every step is {}", self.quote(fact)),
        });
        let facts: Vec<String> = states.chain(steps).collect();
        (!facts.is_empty()).then(|| format!("{when} {}", facts.join(" and ")))
    }

    pub(super) fn kept(self, predicate: &Expr) -> String {
        format!("{} holds there, and every step keeps it", self.quote(predicate))
    }

    pub(super) fn settled(self, rank: &Rank) -> String {
        let term = self.quote(&rank.term);
        let why = match (&rank.order, &rank.term.kind) {
            (Order::Truth, K::Not(inner)) => format!("{}, once true, stays true", self.quote(inner)),
            (Order::Truth, _) => format!("{term}, once false, stays false"),
            (Order::Natural, _) => format!("the natural number {term} never grows"),
            (Order::Shrinking, _) => format!("the finite set {term} never grows"),
            (Order::Growing(bound), _) => {
                format!("{term} only grows, within the finite set {}", self.quote(bound))
            }
        };
        let unless = match rank.precedence {
            None => "",
            Some(Direction::Ascending) => " while it is constant for all smaller ones",
            Some(Direction::Descending) => " while it is constant for all greater ones",
        };
        format!("{why}{}{unless}, so it settles", self.range("each of the finitely many", &rank.binders))
    }

    pub(super) fn trapped(self, condition: &Condition, region: Option<&Expr>) -> String {
        let (taken, range) = (self.taken(condition), self.range("any", &condition.binders));
        let is_fairness = matches!(condition.kind, ConditionKind::Weak | ConditionKind::Strong);
        match (region, is_fairness) {
            (None, true) => {
                format!("{taken} is not enabled{range}, or it would stay enabled and never be taken")
            }
            (Some(region), true) => format!(
                "{} does not hold{range}, or it would stay true, with {taken} enabled and never taken",
                self.quote(region)
            ),
            (None, false) if expr::is_bool(&condition.enabled, true) => {
                format!("{taken} can never hold again")
            }
            (region, false) => format!(
                "{} does not hold{range}, or it would stay true, and {taken} would never follow",
                self.quote(region.unwrap_or(&condition.enabled))
            ),
        }
    }

    pub(super) fn starved(self, condition: &Condition, precedence: Option<Direction>) -> String {
        let taken = self.taken(condition);
        if condition.kind == ConditionKind::Strong {
            let range = self.range("any of the finitely many", &condition.binders);
            let unless = match precedence {
                None => "",
                Some(Direction::Ascending) => " while it is disabled for all smaller ones",
                Some(Direction::Descending) => " while it is disabled for all greater ones",
            };
            format!(
                "{taken} is never taken{range}{unless}, so by strong fairness it is eventually never enabled"
            )
        } else {
            let (range, cause) = (self.range("any", &condition.binders), self.quote(&condition.enabled));
            format!("{taken} never holds{range}, so neither does {cause}, which leads to it")
        }
    }

    pub(super) fn named(self, binder: &Binder, predicate: &Expr) -> String {
        let range = self.range("some", std::slice::from_ref(binder));
        format!("{} holds{range}, and stays true for it", self.quote(predicate))
    }

    pub(super) fn least(self, name: &Expr, predicate: &Expr) -> String {
        format!("the least {} with {} never grows, so it settles", self.quote(name), self.quote(predicate))
    }

    pub(super) fn unchanging(self, predicate: &Expr) -> String {
        format!("no step changes {}", self.quote(predicate))
    }

    pub(super) fn case(self, predicate: &Expr) -> String {
        format!("if {}:", self.quote(predicate))
    }

    /// The action of a fairness condition, without its subscript, or else the formula that must follow.
    fn taken(self, condition: &Condition) -> String {
        match &condition.taken.kind {
            K::Temporal(TemporalOp::AngleAction, operands) => self.quote(&operands[0]),
            _ => self.quote(&condition.taken),
        }
    }

    fn range(self, quantifier: &str, binders: &[Binder]) -> String {
        let member = |binder: &Binder| {
            let name = self.program.local_expr(binder.local);
            self.quote(&binder.domain.as_ref().map_or_else(|| name.clone(), |it| expr::is_in(&name, it)))
        };
        let members: Vec<String> = binders.iter().map(member).collect();
        if members.is_empty() { String::new() } else { format!(" for {quantifier} {}", members.join(", ")) }
    }

    fn quote(self, formula: &Expr) -> String {
        let text = print::formula(self.program, formula);
        match text.char_indices().nth(MAX_TEXT) {
            Some((end, _)) => format!("`{} ...`", text[..end].trim_end()),
            None => format!("`{text}`"),
        }
    }
}
