//! Mutations of formulas: guards, assignments, connectives, quantifiers and comparisons.

#![expect(
    clippy::wildcard_enum_match_arm,
    reason = "an operator has few forms of expressions; `MutationWalk::term` names all"
)]

use lang::ast::{Bound, Expr, ExprKind, Name};

use super::forms::{bool_literal, is_bool_literal, is_next_value, name, negation, operand_label, primed};
use super::walk::MutationWalk;
use crate::mutate::Effect;
use crate::mutate::reach::{Polarity, definition, implication};

impl MutationWalk<'_> {
    /// Mutates `P` in `left => []P`.
    pub(super) fn claim(&mut self, statement: &Expr, right: &Expr) {
        match statement.kind.as_ref() {
            ExprKind::Paren(inner) => {
                if let Some((_, right)) = implication(inner) {
                    self.descend(statement, inner, |walk| walk.claim(inner, right));
                }
            }
            _ => self.descend(statement, right, |walk| walk.always(right)),
        }
    }

    pub(super) fn always(&mut self, expr: &Expr) {
        match expr.kind.as_ref() {
            ExprKind::Paren(inner) => self.descend(expr, inner, |walk| walk.always(inner)),
            ExprKind::Prefix { operator, operand } if operator.text == "[]" => {
                self.descend(expr, operand, |walk| walk.formula_or_term(operand, Polarity::Positive));
            }
            _ => {}
        }
    }

    /// Mutates an expression as a formula or a term, depending on its syntax. An ambiguous one is not mutated
    /// as a formula.
    pub(super) fn formula_or_term(&mut self, expr: &Expr, sign: Polarity) {
        match expr.kind.as_ref() {
            ExprKind::Paren(inner) | ExprKind::Label { body: inner, .. } => {
                self.descend(expr, inner, |walk| walk.formula_or_term(inner, sign));
            }
            ExprKind::If { .. } | ExprKind::Case { .. } | ExprKind::Let { .. } => {
                self.branches(expr, sign, false);
            }
            ExprKind::Junction { .. } | ExprKind::Quantifier { .. } => self.formula(expr, sign),
            ExprKind::Chain { operator, .. } | ExprKind::Infix { operator, .. } => {
                match operator.text.as_str() {
                    "/\\" | "\\/" | "=>" | "<=>" | "=" | "#" | "<" | ">" | "=<" | ">=" | "\\in"
                    | "\\notin" | "\\subseteq" => self.formula(expr, sign),
                    _ => self.term(expr),
                }
            }
            ExprKind::Prefix { operator, .. } => match operator.text.as_str() {
                "~" | "UNCHANGED" => self.formula(expr, sign),
                _ => self.term(expr),
            },
            _ => self.term(expr),
        }
    }

    /// Mutates a formula that occurs with polarity `sign`.
    pub(super) fn formula(&mut self, expr: &Expr, sign: Polarity) {
        match expr.kind.as_ref() {
            ExprKind::Paren(inner) | ExprKind::Label { body: inner, .. } => {
                self.descend(expr, inner, |walk| walk.formula(inner, sign));
            }
            ExprKind::Junction { conjunction, items } => {
                self.junction(expr, *conjunction, items.iter(), sign);
            }
            ExprKind::Chain { operator, operands } if matches!(operator.text.as_str(), "/\\" | "\\/") => {
                self.junction(expr, operator.text == "/\\", operands.iter(), sign);
            }
            ExprKind::Infix { operator, left, right } if matches!(operator.text.as_str(), "/\\" | "\\/") => {
                self.junction(expr, operator.text == "/\\", [left, right].into_iter(), sign);
            }
            ExprKind::Infix { operator, left, right } => self.infix(expr, operator, left, right, sign),
            ExprKind::Prefix { operator, operand } if operator.text == "~" => {
                if self.may_negate() {
                    let kind = operand.kind.as_ref().clone();
                    self.propose_kind("negate", expr, Effect::Changes, kind);
                }
                let flipped = sign.flipped();
                self.not_asserted(|walk| walk.descend(expr, operand, |walk| walk.formula(operand, flipped)));
            }
            ExprKind::Prefix { operator, operand } if operator.text == "UNCHANGED" => {
                self.unchanged(expr, operator, operand, sign);
            }
            ExprKind::Quantifier { universal, bounds, body } => {
                if !self.reach.is_step(body) {
                    let kind = ExprKind::Quantifier {
                        universal: !universal,
                        bounds: bounds.clone(),
                        body: body.clone(),
                    };
                    self.propose_kind(
                        if *universal { "for-some" } else { "for-all" },
                        expr,
                        Effect::Changes,
                        kind,
                    );
                }
                self.domains(expr, bounds);
                self.with_bound_variables(bounds, |walk| {
                    walk.descend(expr, body, |walk| walk.formula(body, sign));
                });
            }
            ExprKind::If { .. } | ExprKind::Case { .. } | ExprKind::Let { .. } => {
                self.branches(expr, sign, true);
            }
            ExprKind::Name(_)
            | ExprKind::Apply { .. }
            | ExprKind::Path(_)
            | ExprKind::Index { .. }
            | ExprKind::Field { .. } => {
                let is_constant =
                    matches!(expr.kind.as_ref(), ExprKind::Name(it) if is_bool_literal(&it.text));
                if self.may_negate() && !is_constant && !self.reach.is_step(expr) {
                    self.propose_kind("negate", expr, Effect::Changes, negation(expr));
                }
                self.term(expr);
            }
            _ => self.term(expr),
        }
    }

    pub(super) fn junction<'e>(
        &mut self,
        expr: &Expr,
        is_conjunction: bool,
        items: impl ExactSizeIterator<Item = &'e Expr>,
        sign: Polarity,
    ) {
        let is_list = items.len() > 1;
        for (item_idx, item) in items.enumerate() {
            self.descend_labeled(expr, item, (item_idx + 1).to_string(), |walk| {
                if is_list {
                    let effect = if is_conjunction { walk.weaker(sign) } else { walk.stronger(sign) };
                    walk.propose("drop", item, effect, bool_literal(is_conjunction, item.span), None);
                }
                if is_conjunction {
                    walk.formula(item, sign);
                } else {
                    walk.not_asserted(|walk| walk.formula(item, sign));
                }
            });
        }
    }

    pub(super) fn infix(&mut self, expr: &Expr, operator: &Name, left: &Expr, right: &Expr, sign: Polarity) {
        let with = |symbol: &str| ExprKind::Infix {
            operator: Name { text: symbol.to_owned(), span: operator.span },
            left: left.clone(),
            right: right.clone(),
        };
        let (weaker, stronger) = (self.weaker(sign), self.stronger(sign));
        let negated = match operator.text.as_str() {
            "=>" => {
                self.descend_labeled(expr, left, "premise", |walk| {
                    walk.propose("drop", left, stronger, bool_literal(true, left.span), None);
                    walk.not_asserted(|walk| walk.formula(left, sign.flipped()));
                });
                self.descend(expr, right, |walk| walk.formula(right, sign));
                return;
            }
            "<=>" => {
                self.propose_kind("implies", expr, weaker, with("=>"));
                let converse = ExprKind::Infix {
                    operator: name("=>", operator.span),
                    left: right.clone(),
                    right: left.clone(),
                };
                self.propose_kind("implied", expr, weaker, converse);
                self.not_asserted(|walk| {
                    walk.descend(expr, left, |walk| walk.formula(left, Polarity::Both));
                    walk.descend(expr, right, |walk| walk.formula(right, Polarity::Both));
                });
                return;
            }
            "=" if is_next_value(left) => {
                let now = primed(left).map_or_else(|| left.clone(), Clone::clone);
                let kind = ExprKind::Infix { operator: operator.clone(), left: left.clone(), right: now };
                self.propose_kind("unchanged", expr, Effect::Changes, kind);
                self.descend(expr, right, |walk| walk.formula_or_term(right, Polarity::Both));
                return;
            }
            "<" => {
                self.propose_kind("at-most", expr, weaker, with("=<"));
                Some(("at-least", ">="))
            }
            "=<" => {
                self.propose_kind("less", expr, stronger, with("<"));
                Some(("greater", ">"))
            }
            ">" => {
                self.propose_kind("at-least", expr, weaker, with(">="));
                Some(("at-most", "=<"))
            }
            ">=" => {
                self.propose_kind("greater", expr, stronger, with(">"));
                Some(("less", "<"))
            }
            "=" => Some(("differs", "#")),
            "#" => Some(("equals", "=")),
            "\\in" if !is_next_value(left) => Some(("not-member", "\\notin")),
            "\\notin" => Some(("member", "\\in")),
            _ => None,
        };
        if let Some((word, symbol)) = negated
            && self.may_negate()
        {
            self.propose_kind(word, expr, Effect::Changes, with(symbol));
        }
        for operand in [left, right] {
            self.descend(expr, operand, |walk| {
                walk.not_asserted(|walk| walk.formula_or_term(operand, Polarity::Both));
            });
        }
    }

    pub(super) fn unchanged(&mut self, expr: &Expr, operator: &Name, operand: &Expr, sign: Polarity) {
        let ExprKind::Tuple(items) = operand.kind.as_ref() else {
            return;
        };
        if items.len() < 2 {
            return;
        }
        for (item_idx, item) in items.iter().enumerate() {
            let mut rest = items.clone();
            rest.remove(item_idx);
            let rest = Expr { kind: Box::new(ExprKind::Tuple(rest)), span: operand.span };
            let word = format!("free-{}", operand_label(item, item_idx));
            let effect = self.weaker(sign);
            self.propose_kind(
                &word,
                expr,
                effect,
                ExprKind::Prefix { operator: operator.clone(), operand: rest },
            );
        }
    }

    /// Mutates `IF`, `CASE` and `LET`, whose branches may be formulas or terms.
    pub(super) fn branches(&mut self, expr: &Expr, sign: Polarity, is_formula: bool) {
        let branch = |walk: &mut Self, branch: &Expr| {
            if is_formula { walk.formula(branch, sign) } else { walk.formula_or_term(branch, sign) }
        };
        match expr.kind.as_ref() {
            ExprKind::If { condition, then, otherwise } => {
                self.not_asserted(|walk| {
                    walk.descend_labeled(expr, condition, "if", |walk| walk.condition(condition));
                    walk.descend_labeled(expr, then, "then", |walk| branch(walk, then));
                    walk.descend_labeled(expr, otherwise, "else", |walk| branch(walk, otherwise));
                });
            }
            ExprKind::Case { arms, other } => self.not_asserted(|walk| {
                for (arm_idx, (guard, value)) in arms.iter().enumerate() {
                    walk.descend_labeled(expr, guard, format!("case{}", arm_idx + 1), |walk| {
                        walk.condition(guard);
                    });
                    walk.descend_labeled(expr, value, format!("case{}", arm_idx + 1), |walk| {
                        branch(walk, value);
                    });
                }
                if let Some(value) = other {
                    walk.descend_labeled(expr, value, "other", |walk| branch(walk, value));
                }
            }),
            ExprKind::Let { definitions, body } => {
                for unit in definitions {
                    if let Some((name, local)) = definition(unit) {
                        self.not_asserted(|walk| {
                            walk.descend_labeled(expr, local, name, |walk| {
                                walk.formula_or_term(local, Polarity::Both);
                            });
                        });
                    }
                }
                self.descend(expr, body, |walk| branch(walk, body));
            }
            _ => {}
        }
    }

    /// Mutates a branch condition: negates it as a whole and, if it is a conjunction or disjunction, item by
    /// item.
    pub(super) fn condition(&mut self, expr: &Expr) {
        match expr.kind.as_ref() {
            ExprKind::Junction { .. } | ExprKind::Chain { .. } | ExprKind::Quantifier { .. } => {
                self.propose_kind("negate", expr, Effect::Changes, negation(expr));
            }
            _ => {}
        }
        self.formula(expr, Polarity::Both);
    }

    pub(super) fn domains(&mut self, expr: &Expr, bounds: &[Bound]) {
        for domain in bounds.iter().filter_map(|bound| bound.domain.as_ref()) {
            self.not_asserted(|walk| walk.descend(expr, domain, |walk| walk.term(domain)));
        }
    }
}
