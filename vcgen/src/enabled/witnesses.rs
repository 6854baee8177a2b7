//! Helps a solver to show that an action is enabled, by supplying witnesses that it would not construct.

use lang::sort::Sort;
use lang::typed::{Binder, Expr, ExprKind as K, Quantifier};

use crate::expr;
use crate::extremes::sufficient_conditions;
use crate::program::Program;

/// The number of subformulas that are searched for greatest or least members.
const MAX_VISITED: usize = 5_000;

/// Adds to the leading quantifiers `\E S \in SUBSET T : P(S)` the disjunct `\E x \in T : P({x})`. It is a
/// special case, so the result is equivalent.
pub(super) fn with_singletons(program: &Program, formula: &Expr) -> Expr {
    let K::Quantifier(Quantifier::Exists, binders, body) = &formula.kind else { return formula.clone() };
    let body = with_singletons(program, body);
    let whole = expr::quantifier(Quantifier::Exists, binders.clone(), body.clone());
    let [Binder { local, domain: Some(domain) }] = binders.as_slice() else { return whole };
    let (Some(base), Sort::Set(sort)) = (base_set(domain), program.sort_of(*local)) else { return whole };
    let member = program.fresh("x", Sort::clone(&sort), domain.span);
    let singleton = Expr::new(K::SetEnum(vec![program.local_expr(member)]), Sort::Set(sort), domain.span);
    let is_witness =
        [expr::is_in(&singleton, domain), expr::substitute_one(program, &body, *local, &singleton)];
    let member = Binder { local: member, domain: Some(base.clone()) };
    let special = expr::quantifier(Quantifier::Exists, vec![member], expr::and(is_witness, body.span));
    expr::or([special, whole], formula.span)
}

/// Adds to each quantifier `\E S \in SUBSET T : P(S)` of a guard the disjunct `P(T)`. It is a special case too.
pub(super) fn with_whole_sets(program: &Program, formula: &Expr) -> Expr {
    match &formula.kind {
        K::And(_) | K::Or(_) => expr::map_children(formula, &mut |part| with_whole_sets(program, part)),
        K::Quantifier(Quantifier::Exists, binders, body) => {
            let body = with_whole_sets(program, body);
            let general = expr::quantifier(Quantifier::Exists, binders.clone(), body.clone());
            let [Binder { local, domain: Some(domain) }] = binders.as_slice() else { return general };
            let K::Powerset(whole) = &domain.kind else { return general };
            expr::or([expr::substitute_one(program, &body, *local, whole), general], formula.span)
        }
        _ => formula.clone(),
    }
}

/// `T`, for `SUBSET T` and `SUBSET T \ U`.
fn base_set(sets: &Expr) -> Option<&Expr> {
    match &sets.kind {
        K::Powerset(base) => Some(base),
        K::Minus(sets, _) => base_set(sets),
        _ => None,
    }
}

/// For each subformula `\E m \in S : P(m) /\ \A x \in S : e(x) =< e(m)`, the lemma that `S` has such a
/// greatest or least member if it is finite and not empty. These lemmas are valid (see [`crate::extremes`]).
pub(crate) fn extreme_members(program: &Program, formula: &Expr) -> Vec<Expr> {
    let mut search = ExtremeSearch { program, binders: Vec::new(), lemmas: Vec::new(), n_visited: 0 };
    search.visit(formula);
    search.lemmas
}

fn unfold_set(program: &Program, set: &Expr) -> Expr {
    match &set.kind {
        K::Apply(operator, args, time) if !program.is_recursive(*operator) => {
            unfold_set(program, &program.unfold(*operator, args, *time))
        }
        _ => set.clone(),
    }
}

struct ExtremeSearch<'p> {
    program: &'p Program,
    /// The variables that are bound around the current subformula.
    binders: Vec<Binder>,
    lemmas: Vec<Expr>,
    n_visited: usize,
}

impl ExtremeSearch<'_> {
    fn visit(&mut self, formula: &Expr) {
        self.n_visited += 1;
        if formula.sort != Sort::Bool || self.n_visited > MAX_VISITED {
            return;
        }
        match &formula.kind {
            K::Apply(operator, args, time) if !self.program.is_recursive(*operator) => {
                self.visit(&self.program.unfold(*operator, args, *time));
            }
            K::Quantifier(quantifier, binders, body) => {
                if let (Quantifier::Exists, [binder]) = (quantifier, binders.as_slice()) {
                    for part in &expr::conjuncts(body) {
                        self.add_lemma(binder, part);
                    }
                }
                self.binders.extend_from_slice(binders);
                self.visit(body);
                self.binders.truncate(self.binders.len() - binders.len());
            }
            _ => formula.for_each_child(&mut |child| self.visit(child)),
        }
    }

    fn add_lemma(&mut self, binder: &Binder, is_extreme: &Expr) {
        let K::Quantifier(Quantifier::Forall, rivals, compared) = &is_extreme.kind else { return };
        // A definition would hide that the set is a subset of a finite one.
        let unfolded = |binder: &Binder| Binder {
            local: binder.local,
            domain: binder.domain.as_ref().map(|set| unfold_set(self.program, set)),
        };
        let binder = &unfolded(binder);
        let is_extreme =
            &expr::quantifier(Quantifier::Forall, rivals.iter().map(unfolded).collect(), compared.clone());
        let Some(conditions) = sufficient_conditions(self.program, binder, is_extreme) else { return };
        let exists = expr::quantifier(Quantifier::Exists, vec![binder.clone()], is_extreme.clone());
        let lemma = expr::implies(&expr::and(conditions, exists.span), &exists);
        let close = |lemma: Expr, outer: &Binder| {
            let is_used = expr::mentions_free(&lemma, outer.local);
            if is_used { expr::for_all(std::slice::from_ref(outer), lemma) } else { lemma }
        };
        self.lemmas.push(self.binders.iter().rev().fold(lemma, close));
    }
}
