//! Abstracts a *description*, which is a set, function or `CHOOSE` expression that gets a fresh symbol, into
//! a *body* and the *parts* that it is applied to.
//!
//! `f[r] \cup {c}` and `T \cup {e}` have the same body, `S \cup {x}`: they are one function, applied to
//! `f[r]` and `c`, and to `T` and `e`. A description that occurs in a hypothesis for all `r` and in the goal
//! for one `r` therefore gets the same symbol in both, and equal parts give equal values by congruence. This
//! is sound because the body, with the parts substituted for its parameters, is the original description.

use lang::sort::Sort;
use lang::typed::alpha::is_alpha_equivalent;
use lang::typed::{Expr, ExprKind, LocalId};

use crate::expr;
use crate::program::Program;

/// A description as a function of its parts.
pub(super) struct AbstractedDescription {
    /// The description, with parameters in place of its parts.
    pub(super) body: Expr,
    /// The parameters, in order of occurrence.
    pub(super) parameters: Vec<LocalId>,
    /// The parts.
    pub(super) values: Vec<Expr>,
    /// Whether function-valued state variables count as parts.
    has_whole_variables: bool,
}

impl AbstractedDescription {
    /// Splits a description into its body and its parts.
    pub(super) fn of(program: &Program, described: &Expr) -> Self {
        Self::split(program, described, false)
    }

    /// Like [`Self::of`], but a function-valued state variable is a part too. Then `Append(log, e)` has the
    /// body of `Append(s, x)` in a lemma about all sequences.
    pub(super) fn with_whole_variables(program: &Program, described: &Expr) -> Self {
        Self::split(program, described, true)
    }

    fn split(program: &Program, described: &Expr, has_whole_variables: bool) -> Self {
        let (parameters, values) = (Vec::new(), Vec::new());
        let mut found = Self { body: described.clone(), parameters, values, has_whole_variables };
        found.body = found.within(program, described, &mut Vec::new());
        found
    }

    /// Replaces by parameters the parts of `of` that mention no variable bound inside the description.
    fn within(&mut self, program: &Program, of: &Expr, bound: &mut Vec<LocalId>) -> Expr {
        let depth = bound.len();
        bound.extend(of.binders().iter().map(|binder| binder.local));
        let mapped = expr::map_children(of, &mut |part| {
            let is_free = || expr::free_locals(part).iter().all(|local| !bound.contains(local));
            let is_variable =
                matches!((&part.kind, &part.sort), (ExprKind::Variable(..), Sort::Function(..)));
            if (is_part(part) || is_operand(part, of) || (is_variable && self.has_whole_variables))
                && is_free()
            {
                self.part(program, part)
            } else {
                self.within(program, part, bound)
            }
        });
        bound.truncate(depth);
        mapped
    }

    /// The parameter for a part; alpha-equivalent parts share one.
    fn part(&mut self, program: &Program, part: &Expr) -> Expr {
        let known = self.values.iter().position(|value| is_alpha_equivalent(value, part));
        let position = known.unwrap_or_else(|| {
            self.parameters.push(program.fresh("part", part.sort.clone(), part.span));
            self.values.push(part.clone());
            self.values.len() - 1
        });
        expr::local(self.parameters[position], part.sort.clone(), part.span)
    }
}

/// Whether `part` is a set or function operation nested in another, as `S \ {x}` in `(S \ {x}) \ {y}`. It
/// then counts as a part too.
fn is_operand(part: &Expr, of: &Expr) -> bool {
    use ExprKind as K;
    let is_operation =
        |e: &Expr| matches!(e.kind, K::Union(..) | K::Intersect(..) | K::Minus(..) | K::Except(..));
    part.sort == of.sort && is_operation(part) && is_operation(of)
}

/// Whether an expression is a part: a plain value, and not a formula, a literal or a description. Set-valued
/// and function-valued variables and constants are not first-order terms, so they stay in the body.
fn is_part(part: &Expr) -> bool {
    use ExprKind as K;
    match &part.kind {
        K::Local(_) => true,
        K::Variable(..) | K::Constant(_) => {
            !matches!(part.sort, Sort::Bool | Sort::Set(_) | Sort::Function(..))
        }
        K::Field(..)
        | K::Component(..)
        | K::Apply(..)
        | K::ConstantApply(..)
        | K::Index(..)
        | K::Arithmetic(..)
        | K::Negate(_)
        | K::Cardinality(_)
        | K::Len(_) => part.sort != Sort::Bool,
        _ => false,
    }
}
