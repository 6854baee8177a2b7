//! Sets, functions, sequences and bounds that a goal seeks and describes.
//!
//! A solver makes no sets. But what is said of the set that is sought often is its definition:
//! `\E T \in SUBSET S : \A x \in S : x \in T <=> P(x)` seeks `{x \in S : P(x)}`, and
//! `\E g \in [S -> T] : \A x \in S : g[x] = e` seeks `[x \in S |-> e]`. Such a goal `G` becomes `W \/ G`, where `W` says
//! of the value that is described what `G` says that something satisfies. Sound because `W` implies `G`, whatever the
//! value is: so it may be guessed, and the equations of the premises may be used for it without a look at where they
//! hold.

use lang::sort::Sort;
use lang::typed::{Binder, Expr, ExprKind, LocalId, Quantifier};

use crate::alpha::alike;
use crate::expr;
use crate::program::Program;
use crate::rewrite::rewrite_closed;

/// Equations of the premises are used so many times for one value.
const MAX_STEPS: usize = 4;

/// The same goal, with what it says of the values that it describes.
pub(super) fn offer(program: &Program, premises: &[&Expr], goal: &Expr) -> Expr {
    use ExprKind as K;
    let within = |part: &Expr| offer(program, premises, part);
    match &goal.kind {
        K::Quantifier(Quantifier::Exists, binders, body) if seeks_bound(program, binders, body) => {
            let at = |bound: &Expr| expr::substitute_one(program, body, binders[0].local, bound);
            expr::or(bounds(program, premises, goal).iter().map(at).chain([goal.clone()]), goal.span)
        }
        K::Quantifier(Quantifier::Exists, binders, body) => {
            let seeker = Seeker { program, equations: equations(premises) };
            let found = binders.iter().enumerate().find_map(|(position, binder)| {
                let value = seeker.described(binder, body)?;
                let mut rest = binders.clone();
                rest.remove(position);
                let own = expr::substitute_one(program, body, binder.local, &value);
                let typed = binder.domain.as_ref().map(|domain| expr::is_in(&value, domain));
                let said = expr::and(typed.into_iter().chain([own]), goal.span);
                Some(rewrite_closed(program, &expr::quantifier(Quantifier::Exists, rest, said)))
            });
            match found {
                Some(said) => expr::or([within(&said), goal.clone()], goal.span),
                None => goal.clone(),
            }
        }
        K::Apply(..) => match hidden(program, goal) {
            Some(hidden) => expr::or([goal.clone(), within(&hidden)], goal.span),
            None => goal.clone(),
        },
        K::And(items) => expr::and(items.iter().map(within), goal.span),
        K::Or(items) => expr::or(items.iter().map(within), goal.span),
        _ => goal.clone(),
    }
}

/// `\E n : \A x \in S : ...` for a number `n`.
fn seeks_bound(program: &Program, binders: &[Binder], body: &Expr) -> bool {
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
                        used.map(|local| Some((*local, program.named(*like(*local)?)))).collect();
                    let candidate = map.map(|map| expr::substitute(program, side, &map));
                    let candidate = candidate.filter(|it| !found.iter().any(|known| alike(known, it)));
                    found.extend(candidate);
                }
            }
            _ => {}
        }
    }
    found
}

/// What an operator hides, if it says that there is a number, a set or a function: no term that is there already need
/// be it.
pub(super) fn hidden(program: &Program, formula: &Expr) -> Option<Expr> {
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

/// What a body says of a value.
struct Said<'e> {
    /// For all of these.
    binders: &'e [Binder],
    formula: &'e Expr,
}

impl<'e> Said<'e> {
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

struct Seeker<'p> {
    program: &'p Program,
    equations: Vec<Equation>,
}

impl Seeker<'_> {
    /// The set or function that the formula describes, if it does.
    fn described(&self, binder: &Binder, body: &Expr) -> Option<Expr> {
        let sort = self.program.sort_of(binder.local);
        let parts = expr::conjuncts(body);
        let said: Vec<Said<'_>> = parts.iter().map(Said::of).collect();
        match &sort {
            Sort::Set(_) => said
                .iter()
                .find_map(|said| Self::set(binder, &sort, said).or_else(|| self.unlike(binder, &sort, said))),
            Sort::Function(from, _) => self.function(binder, (&sort, from), &said),
            _ => None,
        }
    }

    /// `\A x \in S : x \in T <=> P(x)`
    fn set(binder: &Binder, sort: &Sort, said: &Said<'_>) -> Option<Expr> {
        use ExprKind as K;
        let own = |part: &Expr| match &part.kind {
            K::In(element, set) if matches!(set.kind, K::Local(id) if id == binder.local) => {
                said.binds(element).cloned()
            }
            _ => None,
        };
        let span = said.formula.span;
        let (element, condition) = match &said.formula.kind {
            K::Iff(left, right) => match own(left) {
                Some(element) => (element, right.clone()),
                None => (own(right)?, left.clone()),
            },
            K::Not(inner) => (own(inner)?, expr::bool(false, span)),
            _ => (own(said.formula)?, expr::bool(true, span)),
        };
        let domain =
            element.domain.clone().or_else(|| match binder.domain.as_ref().map(|set| &set.kind) {
                Some(K::Powerset(of)) => Some(of.clone()),
                _ => None,
            })?;
        let filter = Binder { local: element.local, domain: Some(domain) };
        let set = Expr::new(K::SetFilter(filter, condition), sort.clone(), span);
        let others = |local: &LocalId| said.binders.iter().any(|binder| binder.local == *local);
        let is_closed =
            !expr::mentions_free(&set, binder.local) && !expr::free_locals(&set).iter().any(others);
        is_closed.then_some(set)
    }

    /// `\A x \in S : T # F(x)`: the set that differs from each `F(x)` in whether it has `x`.
    fn unlike(&self, binder: &Binder, sort: &Sort, said: &Said<'_>) -> Option<Expr> {
        use ExprKind as K;
        let ([each], K::Not(same)) = (said.binders, &said.formula.kind) else { return None };
        let K::Equal(left, right) = &same.kind else { return None };
        let is_own = |side: &Expr| matches!(side.kind, K::Local(id) if id == binder.local);
        let (_, other) = [(left, right), (right, left)].into_iter().find(|(own, _)| is_own(own))?;
        let element = self.program.named(each.local);
        let fits = each.domain.as_ref()?.sort == *sort;
        let set = Expr::new(
            K::SetFilter(each.clone(), expr::not(&expr::is_in(&element, other))),
            sort.clone(),
            same.span,
        );
        (fits && !expr::mentions_free(&set, binder.local)).then_some(set)
    }

    /// `\A x \in S : g[x] = e`, `g[1] = e`, several of these.
    fn function(&self, binder: &Binder, (sort, from): (&Sort, &Sort), said: &[Said<'_>]) -> Option<Expr> {
        use ExprKind as K;
        let is_own = |e: &Expr| matches!(e.kind, K::Local(id) if id == binder.local);
        let span = said.first()?.formula.span;
        let argument = self.program.fresh("x", from.clone(), span);
        let argument_is = |e: &Expr| expr::equal(&self.program.named(argument), e);
        // Values with the conditions under which they are taken; the last for all else.
        let mut values: Vec<(Expr, Expr)> = Vec::new();
        let mut domain = match binder.domain.as_ref().map(|set| &set.kind) {
            Some(K::FunctionSet(domain, _)) => Some(domain.clone()),
            _ => None,
        };
        let mut fallback = None;
        for said in said {
            let (K::Equal(left, right) | K::Iff(left, right)) = &said.formula.kind else { continue };
            for (left, right) in [(left, right), (right, left)] {
                if expr::mentions_free(right, binder.local) {
                    continue;
                }
                match &left.kind {
                    K::Domain(function) if is_own(function) && domain.is_none() => {
                        domain = Some(right.clone());
                    }
                    K::Len(function) if is_own(function) && domain.is_none() => {
                        let one = Expr::new(K::Int(1), Sort::Int, span);
                        let set = Sort::Set(Sort::Int.into());
                        domain = Some(Expr::new(K::Range(one, right.clone()), set, span));
                    }
                    K::Index(function, at) if is_own(function) && !expr::mentions_free(at, binder.local) => {
                        let Some(value) = self.value_at(said, at, right, argument) else { continue };
                        let binder = said.binds(at);
                        let bound = binder.and_then(|binder| binder.domain.clone());
                        let condition = match (&bound, binder) {
                            (Some(domain), _) => expr::is_in(&self.program.named(argument), domain),
                            (None, None) if said.binders.is_empty() => argument_is(at),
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

    /// The value at an argument as a function of it: `f[x]` at `f[x]` is the argument itself.
    fn value_at(&self, said: &Said<'_>, at: &Expr, value: &Expr, argument: LocalId) -> Option<Expr> {
        let named = self.program.named(argument);
        let is_bound = |local: &LocalId| said.binders.iter().any(|binder| binder.local == *local);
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

    /// The expression with one value of a function replaced by what the premises say that it is.
    fn unfolded(&self, e: &Expr) -> Option<Expr> {
        if let ExprKind::Index(function, at) = &e.kind
            && let Some(equation) = self.equations.iter().find(|equation| alike(&equation.function, function))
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

/// The expression with another one in place of a part.
fn replace(e: &Expr, part: &Expr, by: &Expr) -> Expr {
    if alike(e, part) {
        return by.clone();
    }
    expr::map_children(e, &mut |child| replace(child, part, by))
}
