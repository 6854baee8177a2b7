//! Lowers temporal operators and `ENABLED`.
//!
//! `ENABLED` does not commute with the substitution of an `INSTANCE`. In `INSTANCE M WITH a <- x + y`, an
//! `ENABLED` of `M` asks for a next value of `a`, not of `x` and `y`. So while its action is lowered, each
//! variable of `M` has two registers of its own: one holds the value of the substituted expression (`x + y`),
//! and the action assigns the other.

use indexmap::IndexMap;
use lang::resolved::{DefId, Expr, ExprKind, Level};
use lang::source::Span;
use lang::typed::TemporalOp;

use super::{Env, Lowering};
use crate::ir::{Binder, Modality, NodeId, Op};
use crate::report::ErrorKind;

impl Lowering<'_> {
    /// Lowers an [`ExprKind::Temporal`].
    pub(super) fn temporal(
        &mut self,
        operator: TemporalOp,
        operands: &[Expr],
        env: &mut Env,
        span: Span,
    ) -> NodeId {
        match (operator, operands) {
            (TemporalOp::AngleAction, [action, subscript]) => {
                self.changing_step(action, subscript, env, span)
            }
            (TemporalOp::Compose, _) => {
                let actions = self.all(operands, env);
                self.add(Op::Compose, actions, span)
            }
            (TemporalOp::Enabled, [action, variables @ ..]) => {
                self.enabled(variables, env, span, |this, env| this.expr(action, env))
            }
            (TemporalOp::Eventually, [operand]) => self.eventually(operand, env, span),
            (TemporalOp::LeadsTo, [premise, goal]) => {
                let premise = self.expr(premise, env);
                let disjuncts = [self.add(Op::Not, [premise], span), self.eventually(goal, env, span)];
                let implication = self.add(Op::Or, disjuncts, span);
                self.add(Op::Temporal(Modality::Always), [implication], span)
            }
            (TemporalOp::WeakFair | TemporalOp::StrongFair, [action, subscript, variables @ ..]) => {
                let step = |this: &mut Self, env: &mut Env| this.changing_step(action, subscript, env, span);
                let operands = [self.enabled(variables, env, span, step), step(self, env)];
                self.add(
                    Op::Temporal(Modality::Fair { is_strong: operator == TemporalOp::StrongFair }),
                    operands,
                    span,
                )
            }
            _ => self.unsupported_formula(&format!("`{operator}` is not supported"), span),
        }
    }

    fn unsupported_formula(&mut self, message: &str, span: Span) -> NodeId {
        self.fail(ErrorKind::Unsupported, message, span)
    }

    /// `<<action>>_subscript`.
    fn changing_step(&mut self, action: &Expr, subscript: &Expr, env: &mut Env, span: Span) -> NodeId {
        let (action, subscript) = (self.expr(action, env), self.expr(subscript, env));
        let stutters = self.unchanged(subscript, span);
        let changes = self.add(Op::Not, [stutters], span);
        self.add(Op::And, [action, changes], span)
    }

    fn eventually(&mut self, operand: &Expr, env: &mut Env, span: Span) -> NodeId {
        let defs = &self.module.defs;
        let unfoldings = std::iter::successors(Some(operand), |expr| match expr.kind {
            ExprKind::Apply(id, ..) => Some(&defs[id].body),
            _ => None,
        });
        let is_changing_step =
            |expr: &Expr| matches!(expr.kind, ExprKind::Temporal(TemporalOp::AngleAction, _));
        if operand.level == Level::Action && !unfoldings.take(defs.len() + 1).any(is_changing_step) {
            return self
                .unsupported_formula("an action after `<>` or `~>` must have the form `<<A>>_v`", span);
        }
        let operand = self.expr(operand, env);
        self.add(Op::Temporal(Modality::Eventually), [operand], span)
    }

    /// `ENABLED` of the action that `lower_action` builds. `variables` are the expressions that the enclosing
    /// `INSTANCE`, if any, substitutes for its variables, each wrapped in an identity operator (see
    /// [`lang::resolved::SUBSTITUTED_VARIABLE`]).
    fn enabled(
        &mut self,
        variables: &[Expr],
        env: &mut Env,
        span: Span,
        lower_action: impl FnOnce(&mut Self, &mut Env) -> NodeId,
    ) -> NodeId {
        let n = self.graph.n_variables;
        if variables.is_empty() {
            let action = lower_action(self, env);
            return self.add(Op::Enabled(n..2 * n), [action], span);
        }
        let values = self.all(variables, env);
        let wrappers = variables.iter().filter_map(|variable| match variable.kind {
            ExprKind::Apply(wrapper, ..) => Some(wrapper),
            _ => None,
        });
        let registers: IndexMap<DefId, _> = wrappers
            .map(|wrapper| (wrapper, self.graph.new_register(&self.module.defs[wrapper].name)))
            .collect();
        let first_primed = self.graph.register_names.len();
        for register in registers.values() {
            let primed = self.graph.new_register(&format!("{}'", self.graph.register_names[*register]));
            self.graph.instance_variables.insert(*register, primed);
        }
        let primed = first_primed..self.graph.register_names.len();
        // Definitions have another meaning meanwhile, so their inlined copies are not shared.
        let outer = (std::mem::replace(&mut self.substituted, registers), std::mem::take(&mut self.inlined));
        let action = lower_action(self, env);
        let registers = std::mem::replace(&mut self.substituted, outer.0);
        self.inlined = outer.1;
        self.graph.instance_variables.retain(|_, register| !primed.contains(register));
        if self.graph[action].inputs.iter().any(|input| (n..2 * n).contains(input)) {
            let message = "under the substitution of an `INSTANCE`, the action of `ENABLED`, `WF` or `SF` \
                           cannot prime a variable in a recursive operator or outside the instantiated module";
            return self.unsupported_formula(message, span);
        }
        let mut node = self.add(Op::Enabled(primed), [action], span);
        for (register, value) in registers.into_values().zip(values) {
            if self.graph[node].inputs.contains(&register) {
                node = self.add(Op::Bind(Binder::Let, register), [value, node], span);
            }
        }
        node
    }
}
