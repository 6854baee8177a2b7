//! Guesses witnesses for existential goals over sets, functions, sequences and integer bounds.
//!
//! An SMT solver does not synthesize sets. But the goal often defines the witness:
//! `\E T \in SUBSET S : \A x \in S : x \in T <=> P(x)` needs `{x \in S : P(x)}`, and
//! `\E g \in [S -> T] : \A x \in S : g[x] = e` needs `[x \in S |-> e]`. Such a goal `G` becomes `W \/ G`,
//! where `W` is the body of `G` instantiated with the guessed witness. This is sound because `W` implies `G`
//! for any witness. The guess can therefore be heuristic, and may use equations from the premises without
//! checking their side conditions.

use lang::sort::Sort;
use lang::typed::alpha::is_alpha_equivalent;
use lang::typed::{Binder, Expr, ExprKind, LocalId, Quantifier};

use crate::expr;
use crate::program::Program;
use crate::rewrite::rewrite_closed;

/// Maximum number of times that equations from the premises are applied to one value.
const MAX_STEPS: usize = 4;

/// Extends the existentials of a goal with disjuncts for their guessed witnesses.
pub(super) fn add_guessed_witnesses(program: &Program, premises: &[&Expr], goal: &Expr) -> Expr {
    use ExprKind as K;
    let within = |part: &Expr| add_guessed_witnesses(program, premises, part);
    match &goal.kind {
        K::Quantifier(Quantifier::Exists, binders, body) if needs_bound(program, binders, body) => {
            let at = |bound: &Expr| expr::substitute_one(program, body, binders[0].local, bound);
            expr::or(bounds(program, premises, goal).iter().map(at).chain([goal.clone()]), goal.span)
        }
        K::Quantifier(Quantifier::Exists, binders, body) => {
            let finder = WitnessFinder { program, equations: equations(premises) };
            let found = binders.iter().enumerate().find_map(|(position, binder)| {
                let value = finder.defined_witness(binder, body)?;
                let mut rest = binders.clone();
                rest.remove(position);
                let instantiated = expr::substitute_one(program, body, binder.local, &value);
                let typed = binder.domain.as_ref().map(|domain| expr::is_in(&value, domain));
                let constraint = expr::and(typed.into_iter().chain([instantiated]), goal.span);
                Some(rewrite_closed(program, &expr::quantifier(Quantifier::Exists, rest, constraint)))
            });
            match found {
                Some(constraint) => expr::or([within(&constraint), goal.clone()], goal.span),
                None => goal.clone(),
            }
        }
        K::Apply(..) => match existential_definition(program, goal) {
            Some(hidden) => expr::or([goal.clone(), within(&hidden)], goal.span),
            None => goal.clone(),
        },
        K::And(items) => expr::and(items.iter().map(within), goal.span),
        K::Or(items) => expr::or(items.iter().map(within), goal.span),
        _ => goal.clone(),
    }
}

/// Whether this is `\E n : \A x \in S : ...` for an integer `n`, which typically asks for a bound.
fn needs_bound(program: &Program, binders: &[Binder], body: &Expr) -> bool {
    matches!(binders, [Binder { local, domain: None }] if program.sort_of(*local) == Sort::Int)
        && matches!(body.kind, ExprKind::Quantifier(Quantifier::Forall, ..))
}

/// Candidate bounds: the terms that premises compare, with variables of the goal for their bound variables.
fn bounds(program: &Program, premises: &[&Expr], goal: &Expr) -> Vec<Expr> {
    let names = expr::free_locals(goal);
    let like = |local: LocalId| names.iter().find(|name| program.sort_of(**name) == program.sort_of(local));
    let mut found: Vec<Expr> = Vec::new();
    let mut pending: Vec<(&Expr, Vec<LocalId>)> = premises.iter().rev().map(|it| (*it, Vec::new())).collect();
    while let Some((formula, mut bound)) = pending.pop() {
        match &formula.kind {
            ExprKind::Quantifier(Quantifier::Forall, _, body) | ExprKind::Implies(_, body) => {
                bound.extend(formula.binders().iter().map(|binder| binder.local));
                pending.push((body, bound));
            }
            ExprKind::And(items) => pending.extend(items.iter().rev().map(|item| (item, bound.clone()))),
            ExprKind::Compare(_, low, high) => {
                for side in [low, high] {
                    let used = bound.iter().filter(|local| expr::mentions_free(side, **local));
                    let map: Option<_> =
                        used.map(|local| Some((*local, program.local_expr(*like(*local)?)))).collect();
                    let candidate = map.map(|map| expr::substitute(program, side, &map));
                    let candidate =
                        candidate.filter(|it| !found.iter().any(|known| is_alpha_equivalent(known, it)));
                    found.extend(candidate);
                }
            }
            _ => {}
        }
    }
    found
}

/// The definition of an opaque (not unfolded) predicate, if it is an existential over integers, sets or
/// functions. The witness for such a formula need not be an existing term.
pub(super) fn existential_definition(program: &Program, formula: &Expr) -> Option<Expr> {
    let ExprKind::Apply(operator, args, time) = &formula.kind else { return None };
    if !program.is_opaque(*operator) || program.is_recursive(*operator) || formula.sort != Sort::Bool {
        return None;
    }
    let hidden = rewrite_closed(program, &program.unfold(*operator, args, *time));
    let is_made = |binder: &Binder| {
        matches!(program.sort_of(binder.local), Sort::Int | Sort::Set(_) | Sort::Function(..))
    };
    match &hidden.kind {
        ExprKind::Quantifier(Quantifier::Exists, binders, _) if binders.iter().any(is_made) => Some(hidden),
        _ => None,
    }
}

/// `f[x] = e` for all `x`.
struct Equation {
    function: Expr,
    argument: LocalId,
    value: Expr,
}

fn equations(premises: &[&Expr]) -> Vec<Equation> {
    use ExprKind as K;
    let mut found = Vec::new();
    for premise in premises.iter().flat_map(|premise| expr::conjuncts(premise)) {
        match &premise.kind {
            K::Quantifier(Quantifier::Forall, binders, body) if binders.len() == 1 => {
                let K::Equal(left, right) = &body.kind else { continue };
                for (left, right) in [(left, right), (right, left)] {
                    if let K::Index(function, argument) = &left.kind
                        && matches!(argument.kind, K::Local(id) if id == binders[0].local)
                        && !expr::mentions_free(function, binders[0].local)
                    {
                        let (function, value) = (function.clone(), right.clone());
                        found.push(Equation { function, argument: binders[0].local, value });
                        break;
                    }
                }
            }
            K::Equal(left, right) => {
                for (function, literal) in [(left, right), (right, left)] {
                    if let K::Function(binder, value) = &literal.kind {
                        let (function, value) = (function.clone(), value.clone());
                        found.push(Equation { function, argument: binder.local, value });
                    }
                }
            }
            _ => {}
        }
    }
    found
}

/// A conjunct of an existential's body, which may constrain the witness.
struct Constraint<'e> {
    /// The variables over which `formula` is universally quantified.
    binders: &'e [Binder],
    formula: &'e Expr,
}

impl<'e> Constraint<'e> {
    fn of(part: &'e Expr) -> Self {
        match &part.kind {
            ExprKind::Quantifier(Quantifier::Forall, binders, formula) => Self { binders, formula },
            _ => Self { binders: &[], formula: part },
        }
    }

    fn binds(&self, e: &Expr) -> Option<&'e Binder> {
        let ExprKind::Local(id) = e.kind else { return None };
        self.binders.iter().find(|binder| binder.local == id)
    }
}

struct WitnessFinder<'p> {
    program: &'p Program,
    equations: Vec<Equation>,
}

impl WitnessFinder<'_> {
    /// The set or function that `body` defines for `binder`, if it defines one.
    fn defined_witness(&self, binder: &Binder, body: &Expr) -> Option<Expr> {
        let sort = self.program.sort_of(binder.local);
        let parts = expr::conjuncts(body);
        let constraints: Vec<Constraint<'_>> = parts.iter().map(Constraint::of).collect();
        match &sort {
            Sort::Set(_) => constraints.iter().find_map(|constraint| {
                Self::set(binder, &sort, constraint).or_else(|| self.diagonal_set(binder, &sort, constraint))
            }),
            Sort::Function(from, _) => self.function(binder, &sort, from, &constraints),
            _ => None,
        }
    }

    /// `\A x \in S : x \in T <=> P(x)`
    fn set(binder: &Binder, sort: &Sort, constraint: &Constraint<'_>) -> Option<Expr> {
        use ExprKind as K;
        let member_of_witness = |part: &Expr| match &part.kind {
            K::In(element, set) if matches!(set.kind, K::Local(id) if id == binder.local) => {
                constraint.binds(element).cloned()
            }
            _ => None,
        };
        let span = constraint.formula.span;
        let (element, condition) = match &constraint.formula.kind {
            K::Iff(left, right) => match member_of_witness(left) {
                Some(element) => (element, right.clone()),
                None => (member_of_witness(right)?, left.clone()),
            },
            K::Not(inner) => (member_of_witness(inner)?, expr::bool(false, span)),
            _ => (member_of_witness(constraint.formula)?, expr::bool(true, span)),
        };
        let domain =
            element.domain.clone().or_else(|| match binder.domain.as_ref().map(|set| &set.kind) {
                Some(K::Powerset(of)) => Some(of.clone()),
                _ => None,
            })?;
        let filter = Binder { local: element.local, domain: Some(domain) };
        let set = Expr::new(K::SetFilter(filter, condition), sort.clone(), span);
        let others = |local: &LocalId| constraint.binders.iter().any(|binder| binder.local == *local);
        let is_closed =
            !expr::mentions_free(&set, binder.local) && !expr::free_locals(&set).iter().any(others);
        is_closed.then_some(set)
    }

    /// Diagonalization for `\A x \in S : T # F(x)`: the set that differs from each `F(x)` in whether it
    /// contains `x`.
    fn diagonal_set(&self, binder: &Binder, sort: &Sort, constraint: &Constraint<'_>) -> Option<Expr> {
        use ExprKind as K;
        let ([each], K::Not(same)) = (constraint.binders, &constraint.formula.kind) else { return None };
        let K::Equal(left, right) = &same.kind else { return None };
        let is_witness = |side: &Expr| matches!(side.kind, K::Local(id) if id == binder.local);
        let (_, other) =
            [(left, right), (right, left)].into_iter().find(|(this_side, _)| is_witness(this_side))?;
        let element = self.program.local_expr(each.local);
        let fits = each.domain.as_ref()?.sort == *sort;
        let set = Expr::new(
            K::SetFilter(each.clone(), expr::not(&expr::is_in(&element, other))),
            sort.clone(),
            same.span,
        );
        (fits && !expr::mentions_free(&set, binder.local)).then_some(set)
    }

    /// Builds a function from constraints such as `\A x \in S : g[x] = e` and `g[1] = e`.
    fn function(
        &self,
        binder: &Binder,
        sort: &Sort,
        from: &Sort,
        constraints: &[Constraint<'_>],
    ) -> Option<Expr> {
        use ExprKind as K;
        let is_witness = |e: &Expr| matches!(e.kind, K::Local(id) if id == binder.local);
        let span = constraints.first()?.formula.span;
        let argument = self.program.fresh("x", from.clone(), span);
        let argument_is = |e: &Expr| expr::equal(&self.program.local_expr(argument), e);
        // Each value with the condition under which it applies; the last one is the default.
        let mut values: Vec<(Expr, Expr)> = Vec::new();
        let mut domain = match binder.domain.as_ref().map(|set| &set.kind) {
            Some(K::FunctionSet(domain, _)) => Some(domain.clone()),
            _ => None,
        };
        let mut fallback = None;
        for constraint in constraints {
            let (K::Equal(left, right) | K::Iff(left, right)) = &constraint.formula.kind else { continue };
            for (left, right) in [(left, right), (right, left)] {
                if expr::mentions_free(right, binder.local) {
                    continue;
                }
                match &left.kind {
                    K::Domain(function) if is_witness(function) && domain.is_none() => {
                        domain = Some(right.clone());
                    }
                    K::Len(function) if is_witness(function) && domain.is_none() => {
                        let one = Expr::new(K::Int(1), Sort::Int, span);
                        let set = Sort::Set(Sort::Int.into());
                        domain = Some(Expr::new(K::Range(one, right.clone()), set, span));
                    }
                    K::Index(function, at)
                        if is_witness(function) && !expr::mentions_free(at, binder.local) =>
                    {
                        let Some(value) = self.value_at(constraint, at, right, argument) else { continue };
                        let binder = constraint.binds(at);
                        let bound = binder.and_then(|binder| binder.domain.clone());
                        let condition = match (&bound, binder) {
                            (Some(domain), _) => expr::is_in(&self.program.local_expr(argument), domain),
                            (None, None) if constraint.binders.is_empty() => argument_is(at),
                            (None, _) => expr::bool(true, span),
                        };
                        fallback = fallback.or(bound);
                        values.push((condition, value));
                        break;
                    }
                    _ => {}
                }
            }
        }
        let (_, last) = values.pop()?;
        let body = values.into_iter().rev().fold(last, |otherwise, (condition, value)| {
            let sort = value.sort.clone();
            Expr::new(K::If(condition, value, otherwise), sort, span)
        });
        let domain = domain.or(fallback)?;
        let function = Binder { local: argument, domain: Some(domain) };
        Some(Expr::new(K::Function(function, body), sort.clone(), span))
    }

    /// Expresses `value` as a function of the argument `at`; for example, `f[x]` at `f[x]` is the argument
    /// itself.
    fn value_at(
        &self,
        constraint: &Constraint<'_>,
        at: &Expr,
        value: &Expr,
        argument: LocalId,
    ) -> Option<Expr> {
        let named = self.program.local_expr(argument);
        let is_bound = |local: &LocalId| constraint.binders.iter().any(|binder| binder.local == *local);
        let mut value = value.clone();
        for _ in 0..=MAX_STEPS {
            let abstracted = replace(&value, at, &named);
            if !expr::free_locals(&abstracted).iter().any(is_bound) {
                return Some(abstracted);
            }
            value = self.unfolded(&value)?;
        }
        None
    }

    /// Rewrites one function application in `e` with an equation from the premises.
    fn unfolded(&self, e: &Expr) -> Option<Expr> {
        if let ExprKind::Index(function, at) = &e.kind
            && let Some(equation) =
                self.equations.iter().find(|equation| is_alpha_equivalent(&equation.function, function))
        {
            return Some(expr::substitute_one(self.program, &equation.value, equation.argument, at));
        }
        let mut is_done = false;
        let unfolded = expr::map_children(e, &mut |part| match (is_done, self.unfolded(part)) {
            (false, Some(part)) => {
                is_done = true;
                part
            }
            _ => part.clone(),
        });
        is_done.then_some(unfolded)
    }
}

/// Replaces each subexpression that is alpha-equivalent to `part` with `by`.
fn replace(e: &Expr, part: &Expr, by: &Expr) -> Expr {
    if is_alpha_equivalent(e, part) {
        return by.clone();
    }
    expr::map_children(e, &mut |child| replace(child, part, by))
}
