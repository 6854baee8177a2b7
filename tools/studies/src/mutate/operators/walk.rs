//! The traversal of one definition: tracks the current location and collects the mutants proposed there.

use lang::ast::{Bound, Expr, ExprKind, Name};

use super::Sorts;
use super::forms::bound_names;
use crate::mutate::reach::{DefinitionReach, Polarity, UnitId};
use crate::mutate::{Effect, Mutant, MutationSite, Role};

/// The state of a traversal of one definition.
pub(super) struct MutationWalk<'a> {
    pub(super) reach: &'a DefinitionReach<'a>,
    pub(super) sorts: &'a Sorts,
    pub(super) unit: UnitId,
    pub(super) definition: &'a str,
    pub(super) role: Role,
    /// The polarity with which the definition is used.
    pub(super) sign: Polarity,
    /// The operand indices that lead from the definition's formula to the current location.
    pub(super) path: Vec<usize>,
    /// The same path, as the labels used in mutant names.
    pub(super) labels: Vec<String>,
    /// The bound variables in scope.
    pub(super) scope: Vec<Name>,
    /// Whether the current subformula holds whenever the definition does.
    pub(super) is_asserted: bool,
    pub(super) mutants: Vec<Mutant>,
}

impl<'a> MutationWalk<'a> {
    pub(super) fn new(
        reach: &'a DefinitionReach<'a>,
        sorts: &'a Sorts,
        unit: UnitId,
        definition: &'a str,
        role: Role,
        sign: Polarity,
    ) -> Self {
        Self {
            reach,
            sorts,
            unit,
            definition,
            role,
            sign,
            path: Vec::new(),
            labels: Vec::new(),
            scope: Vec::new(),
            is_asserted: true,
            mutants: Vec::new(),
        }
    }

    /// Runs `visit` at `child`, an operand of `parent`.
    pub(super) fn descend(&mut self, parent: &Expr, child: &Expr, visit: impl FnOnce(&mut Self)) {
        let mut position = None;
        let mut n_seen = 0;
        parent.for_each_child(|operand| {
            if std::ptr::eq(operand, child) {
                position = Some(n_seen);
            }
            n_seen += 1;
        });
        if let Some(position) = position {
            self.path.push(position);
            visit(self);
            self.path.pop();
        }
    }

    /// Like `descend`, and adds `word` to the names of the mutants proposed there.
    pub(super) fn descend_labeled(
        &mut self,
        parent: &Expr,
        child: &Expr,
        word: impl Into<String>,
        visit: impl FnOnce(&mut Self),
    ) {
        self.labels.push(word.into());
        self.descend(parent, child, visit);
        self.labels.pop();
    }

    /// Proposes replacing `expr`, at the current location, with `replacement`. `after` is the text to
    /// display, or `None` for a deletion.
    pub(super) fn propose(
        &mut self,
        operator: &str,
        expr: &Expr,
        effect: Effect,
        replacement: Expr,
        after: Option<String>,
    ) {
        let words: Vec<&str> = std::iter::once(self.definition)
            .chain(self.labels.iter().map(String::as_str))
            .chain([operator])
            .collect();
        let (module, unit) = self.unit;
        self.mutants.push(Mutant {
            name: words.join("."),
            definition: self.definition.to_owned(),
            role: self.role,
            effect,
            span: expr.span,
            before: lang::print::expr(expr),
            after,
            site: MutationSite { module, unit, path: self.path.clone() },
            replacement,
        });
    }

    /// Proposes a replacement that is displayed as printed.
    pub(super) fn propose_kind(&mut self, operator: &str, expr: &Expr, effect: Effect, kind: ExprKind) {
        let replacement = Expr { kind: Box::new(kind), span: expr.span };
        let after = lang::print::expr(&replacement);
        self.propose(operator, expr, effect, replacement, Some(after));
    }

    /// The effect of weakening the current subformula, of polarity `here`, on the formula that uses the
    /// definition.
    pub(super) fn weaker(&self, here: Polarity) -> Effect {
        match self.sign.compose(here) {
            _ if self.role == Role::Common => Effect::Changes,
            Polarity::Positive => Effect::Weakens,
            Polarity::Negative => Effect::Strengthens,
            Polarity::Both => Effect::Changes,
        }
    }

    pub(super) fn stronger(&self, here: Polarity) -> Effect {
        self.weaker(here.flipped())
    }

    /// Whether negating the current subformula gives an informative mutant.
    pub(super) fn may_negate(&self) -> bool {
        match self.role {
            Role::Assumption | Role::Action => true,
            Role::Common => !self.is_asserted,
            Role::Initial | Role::Invariant | Role::Lemma | Role::Property => {
                !(self.is_asserted && self.sign == Polarity::Positive)
            }
        }
    }

    /// Runs `visit` on a subformula that the definition does not imply.
    pub(super) fn not_asserted(&mut self, visit: impl FnOnce(&mut Self)) {
        let before = std::mem::replace(&mut self.is_asserted, false);
        visit(self);
        self.is_asserted = before;
    }

    /// Runs `visit` with the variables of `bounds` in scope.
    pub(super) fn with_bound_variables(&mut self, bounds: &[Bound], visit: impl FnOnce(&mut Self)) {
        let n_before = self.scope.len();
        self.scope.extend(bound_names(bounds).into_iter().cloned());
        visit(self);
        self.scope.truncate(n_before);
    }
}
