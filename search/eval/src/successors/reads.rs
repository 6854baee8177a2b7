//! Computes the variables that an expression reads, primed and unprimed.

use std::collections::BTreeSet;

use lang::ids::Id;
use lang::typed::{Expr, ExprKind, Module, TemporalOp, Time, VariableId};

/// A set of variables.
pub type Variables = BTreeSet<VariableId>;

/// The variables that each operator of a module reads.
#[derive(Debug)]
pub struct Reads {
    /// For each operator, the unprimed and the primed variables of its body.
    operators: Vec<[Variables; 2]>,
}

impl Reads {
    /// Analyzes all operators. One pass suffices, because a body mentions only itself and operators with
    /// smaller ids.
    pub fn new(module: &Module) -> Self {
        let mut reads = Self { operators: Vec::with_capacity(module.operators.len()) };
        for operator in &module.operators {
            let both = [Time::Now, Time::Next].map(|time| reads.of(&operator.body, time));
            reads.operators.push(both);
        }
        reads
    }

    /// The variables that an expression reads in the current or the next state.
    pub fn of(&self, expr: &Expr, time: Time) -> Variables {
        let mut found = Variables::new();
        self.collect(expr, time, &mut found);
        found
    }

    fn collect(&self, expr: &Expr, time: Time, into: &mut Variables) {
        if let ExprKind::Variable(variable, when) = &expr.kind
            && *when == time
        {
            into.insert(*variable);
        }
        if let ExprKind::Apply(operator, _, when) = &expr.kind
            && let Some([now, next]) = self.operators.get(operator.index())
        {
            // A primed operator reads the unprimed variables of its body in the next state.
            match (when, time) {
                (Time::Now, Time::Now) | (Time::Next, Time::Next) => into.extend(now),
                (Time::Now, Time::Next) => into.extend(next),
                (Time::Next, Time::Now) => {}
            }
        }
        // `ENABLED` binds the primed variables of its action.
        if let ExprKind::Temporal(TemporalOp::Enabled, _) = &expr.kind
            && time == Time::Next
        {
            return;
        }
        if time == Time::Next
            && let Some(subscript) = implicitly_primed(expr)
        {
            self.collect(subscript, Time::Now, into);
        }
        expr.for_each_child(&mut |child| self.collect(child, time, into));
    }
}

/// The subexpression that is primed implicitly: the operand of `UNCHANGED`, or the subscript of an action.
#[expect(clippy::wildcard_enum_match_arm, reason = "other forms have explicit primes")]
fn implicitly_primed(expr: &Expr) -> Option<&Expr> {
    match &expr.kind {
        ExprKind::Unchanged(inner) => Some(inner),
        ExprKind::ActionBox(_, subscript) => Some(subscript),
        ExprKind::Temporal(TemporalOp::AngleAction, operands) => operands.last(),
        _ => None,
    }
}
