//! Parses the premise of a theorem into the normal form `Init /\ [][Next]_vars /\ []P`.
//!
//! Sound: the premise implies its normal form. Each construct is preserved or weakened:
//! - `\E n \in S : F(n)` implies `\E n \in S : Init(n)`, `[][\E n : Next(n)]_v` and `[]\E n : P(n)`.
//! - `\A n \in S : F(n)` implies `\A n \in S : Init(n)`. If `S` is constant, the quantifier also distributes
//!   over the steps and the state constraints.
//! - `P => F` implies `P => Init`. If `P` is constant, it also guards the steps and the state constraints.
//! - Fairness and other liveness conditions are dropped.

use lang::sort::Sort;
use lang::typed::alpha::{Key, key};
use lang::typed::{Binder, Expr, ExprKind, Quantifier, TemporalOp, Time};

use super::facts::is_constant;
use super::property::{is_temporal, unfold_temporal};
use crate::expr;
use crate::program::Program;

/// The safety part of the specification that a theorem is about.
#[derive(Clone)]
pub(crate) struct Specification {
    /// The conjuncts of the initial predicate.
    pub(crate) init: Vec<Expr>,
    /// The action and the subscript of each `[][Next]_vars`.
    pub(crate) next: Vec<(Expr, Expr)>,
    /// The state constraints: `P` for each conjunct `[]P`.
    pub(crate) always: Vec<Expr>,
    /// The conjuncts that are dropped although they might affect invariants.
    pub(crate) unused: Vec<Expr>,
    /// Identifies the normal form, up to alpha-equivalence. A result that is proved from it holds for every
    /// specification with this key.
    pub(crate) key: Key,
    /// Identifies the whole formula, including the dropped conjuncts. A theorem with an omitted proof may
    /// depend on those, so it is recorded under this key.
    pub(crate) full_key: Key,
    /// If it has parameters, the two keys of the specification that does not restrict them. The invariants of
    /// that one also hold here, but not conversely: the domain of a parameter may be empty.
    pub(crate) unrestricted_keys: Option<[Key; 2]>,
}

/// The conjuncts of a premise, classified by form.
#[derive(Default)]
struct PremiseParts {
    init: Vec<Expr>,
    next: Vec<(Expr, Expr)>,
    always: Vec<Expr>,
    unused: Vec<Expr>,
    /// The liveness conditions, which constrain no finite prefix of a behavior.
    liveness: Vec<Expr>,
}

impl Specification {
    /// Parses the premise of a theorem.
    pub(crate) fn parse(program: &Program, formula: &Expr) -> Self {
        let PremiseParts { mut init, mut next, mut always, unused, liveness } =
            classify_premise(program, formula);
        // A constant formula that holds initially holds in every state.
        always.extend(init.extract_if(.., |state| is_constant(program, state)));
        if next.is_empty() && !always.is_empty() {
            // Without a next-state action, any step between states that satisfy the constraints is allowed.
            let nothing = Expr::new(ExprKind::Tuple(Vec::new()), Sort::Tuple([].into()), formula.span);
            next.push((expr::bool(true, formula.span), nothing));
        }
        // State constraints also hold in the initial state.
        init.extend(always.iter().cloned());
        let steps = next.iter().map(|(action, subscript)| {
            expr::formula(ExprKind::ActionBox(action.clone(), subscript.clone()), action.span)
        });
        let of_all = steps.chain(always.iter().cloned());
        let of_all = of_all.map(|inner| expr::formula(ExprKind::Always(inner.clone()), inner.span));
        let known: Vec<Expr> = init.iter().cloned().chain(of_all).collect();
        let whole = known.iter().chain(&unused).chain(&liveness).cloned();
        let whole = key(&expr::and(whole, formula.span));
        let key = key(&expr::and(known, formula.span));
        Self { init, next, always, unused, key, full_key: whole, unrestricted_keys: None }
    }

    /// Records the domain of a parameter of the specification: `n \in S` for `\A n \in S : Spec(n) => ...`.
    pub(crate) fn add_parameter(&mut self, program: &Program, binder: &Binder) {
        if let Some(domain) = &binder.domain {
            let membership = expr::is_in(&program.local_expr(binder.local), domain);
            self.unrestricted_keys.get_or_insert_with(|| [self.key.clone(), self.full_key.clone()]);
            self.key = self.key.and(&key(&membership));
            self.full_key = self.full_key.and(&key(&membership));
            self.init.push(membership.clone());
            self.always.push(membership);
        }
    }
}

fn classify_premise(program: &Program, formula: &Expr) -> PremiseParts {
    let formula = unfold_temporal(program, formula);
    let mut parts = PremiseParts::default();
    if !is_temporal(program, &formula) {
        parts.add_non_temporal(program, &formula);
        return parts;
    }
    match &formula.kind {
        ExprKind::And(items) => {
            for item in items {
                parts.add(classify_premise(program, item));
            }
        }
        ExprKind::Always(inner) => parts.add_always(program, inner),
        ExprKind::Quantifier(quantifier, binders, body) => {
            parts = classify_premise(program, body).quantified(program, *quantifier, binders);
        }
        ExprKind::Implies(premise, conclusion) if !is_temporal(program, premise) => {
            parts = classify_premise(program, conclusion).under_premise(program, premise);
        }
        // These are treated as liveness. So is `~[]F`, which is equivalent to `<>~F`.
        ExprKind::Temporal(..) => parts.liveness.push(formula),
        ExprKind::Not(inner) if matches!(unfold_temporal(program, inner).kind, ExprKind::Always(_)) => {
            parts.liveness.push(formula);
        }
        _ => parts.unused.push(formula),
    }
    parts
}

impl PremiseParts {
    fn add(&mut self, other: Self) {
        self.init.extend(other.init);
        self.next.extend(other.next);
        self.always.extend(other.always);
        self.unused.extend(other.unused);
        self.liveness.extend(other.liveness);
    }

    /// Adds a formula without temporal operators. A state predicate constrains the initial state; an action
    /// constrains only the first step, and is not used.
    fn add_non_temporal(&mut self, program: &Program, formula: &Expr) {
        let is_of_state = |formula: &Expr| !expr::mentions_next(program, formula);
        match &formula.kind {
            _ if is_of_state(formula) => self.init.extend(expr::conjuncts(formula)),
            ExprKind::And(items) => items.iter().for_each(|item| self.add_non_temporal(program, item)),
            ExprKind::Apply(operator, args, Time::Now) => {
                let body = program.unfold(*operator, args, Time::Now);
                if expr::conjuncts(&body).iter().any(is_of_state) {
                    self.add_non_temporal(program, &body);
                } else {
                    self.unused.push(formula.clone());
                }
            }
            _ => self.unused.push(formula.clone()),
        }
    }

    /// Adds `[]F`.
    fn add_always(&mut self, program: &Program, inner: &Expr) {
        let inner = unfold_temporal(program, inner);
        match &inner.kind {
            ExprKind::ActionBox(action, subscript) => self.next.push((action.clone(), subscript.clone())),
            ExprKind::And(items) => items.iter().for_each(|item| self.add_always(program, item)),
            ExprKind::Always(inner) => self.add_always(program, inner),
            ExprKind::Temporal(
                TemporalOp::Eventually | TemporalOp::LeadsTo | TemporalOp::WeakFair | TemporalOp::StrongFair,
                _,
            ) => {
                self.liveness.push(expr::formula(ExprKind::Always(inner.clone()), inner.span));
            }
            _ if is_temporal(program, &inner) || expr::mentions_next(program, &inner) => {
                self.unused.push(expr::formula(ExprKind::Always(inner.clone()), inner.span));
            }
            _ => self.always.push(inner),
        }
    }

    /// Distributes a quantifier over the classified conjuncts of its body.
    fn quantified(self, program: &Program, quantifier: Quantifier, binders: &[Binder]) -> Self {
        let is_free =
            |formula: &Expr| binders.iter().any(|binder| expr::mentions_free(formula, binder.local));
        let bind = |binders: &[Binder], body: Expr| match quantifier {
            Quantifier::Exists if !is_free(&body) => body,
            Quantifier::Forall | Quantifier::Exists => expr::quantifier(quantifier, binders.to_vec(), body),
        };
        let is_fixed =
            |binder: &Binder| binder.domain.as_ref().is_none_or(|domain| is_constant(program, domain));
        let without_domain = |binder: &Binder| Binder { local: binder.local, domain: None };
        // A state-dependent domain is evaluated in the initial state, so it cannot bound the variables later.
        let later: Option<Vec<Binder>> = match quantifier {
            _ if binders.iter().all(is_fixed) => Some(binders.to_vec()),
            Quantifier::Exists => Some(binders.iter().map(without_domain).collect()),
            Quantifier::Forall => None,
        };
        let mut out = Self::default();
        if let Some(span) = self.init.first().map(|state| state.span) {
            out.init.push(bind(binders, expr::and(self.init, span)));
        }
        for (action, subscript) in self.next {
            match &later {
                Some(later) if !is_free(&subscript) => out.next.push((bind(later, action), subscript)),
                Some(_) | None => out.unused.push(action),
            }
        }
        for state in self.always {
            match &later {
                Some(later) => out.always.push(bind(later, state)),
                None => out.unused.push(state),
            }
        }
        out.unused.extend(self.unused);
        out.liveness.extend(self.liveness.into_iter().map(|live| bind(binders, live)));
        out
    }

    /// Distributes the premise of an implication over the classified conjuncts of its conclusion.
    fn under_premise(self, program: &Program, premise: &Expr) -> Self {
        let mut out = Self {
            init: self.init.iter().map(|state| expr::implies(premise, state)).collect(),
            unused: self.unused,
            liveness: self.liveness.iter().map(|live| expr::implies(premise, live)).collect(),
            ..Self::default()
        };
        if is_constant(program, premise) {
            let guarded = |(action, subscript): (Expr, Expr)| (expr::implies(premise, &action), subscript);
            out.next = self.next.into_iter().map(guarded).collect();
            out.always = self.always.iter().map(|state| expr::implies(premise, state)).collect();
        } else {
            out.unused.extend(self.next.into_iter().map(|(action, _)| action));
            out.unused.extend(self.always);
        }
        out
    }
}
