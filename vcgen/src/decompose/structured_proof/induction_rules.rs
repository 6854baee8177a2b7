//! The induction rules that a proof step invokes by citing a theorem such as `NatInduction` or
//! `FS_Induction`.
//!
//! The induction predicate is guessed from the other cited steps.
//!
//! Sound for any predicate: the premise of each rule implies its conclusion, because the natural numbers, and
//! the finite sets under inclusion, are well founded.

use lang::sort::Sort;
use lang::steps::Cited;
use lang::typed::{Arithmetic, Binder, BuiltinSet, Expr, ExprKind as K, LocalId, Quantifier};

use crate::expr;
use crate::program::Program;

/// An induction rule, instantiated for one predicate.
pub(super) struct InductionRule {
    pub(super) premise: Expr,
    pub(super) conclusion: Expr,
}

/// The induction theorems of the standard library. The flags say whether the induction is over natural
/// numbers (otherwise finite sets), and whether it is strong.
const INDUCTION_THEOREMS: [(&str, (bool, bool)); 4] = [
    ("NatInduction", (true, false)),
    ("GeneralNatInduction", (true, true)),
    ("FS_Induction", (false, false)),
    ("FS_WFInduction", (false, true)),
];

/// Instantiates the induction rule that a step cites, with the predicate of the first of `steps` that has the
/// form of an inductive step.
pub(super) fn cited_induction_rule(
    program: &Program,
    cited: &Cited,
    steps: &[Expr],
) -> Option<InductionRule> {
    let (_, (is_of_numbers, is_strong)) =
        INDUCTION_THEOREMS.into_iter().find(|(name, _)| cited.facts.iter().any(|fact| fact == name))?;
    let is_fit = |sort: &Sort| if is_of_numbers { *sort == Sort::Int } else { matches!(sort, Sort::Set(_)) };
    let predicate =
        steps.iter().find_map(|step| InductionPredicate::of(program, step, &is_fit, is_strong))?;
    if is_of_numbers {
        Some(predicate.over_naturals(is_strong))
    } else {
        predicate.over_finite_sets(is_strong)
    }
}

/// An induction predicate: a formula and its induction variable.
struct InductionPredicate<'p> {
    program: &'p Program,
    binder: Binder,
    body: Expr,
}

impl<'p> InductionPredicate<'p> {
    /// Extracts the predicate from an inductive step `\A n : ... /\ P(n) => Q(n)`: `P`, or `Q` for strong
    /// induction.
    fn of(
        program: &'p Program,
        step: &Expr,
        is_fit: &dyn Fn(&Sort) -> bool,
        is_strong: bool,
    ) -> Option<Self> {
        let (mut binders, mut premises, mut rest) = (Vec::new(), Vec::new(), step);
        loop {
            rest = match &rest.kind {
                K::Quantifier(Quantifier::Forall, found, body) if !is_strong || premises.is_empty() => {
                    binders.extend_from_slice(found);
                    body
                }
                K::Implies(premise, conclusion) => {
                    premises.extend(expr::conjuncts(premise));
                    conclusion
                }
                _ => break,
            };
        }
        let binder = binders.iter().find(|binder| is_fit(&program.sort_of(binder.local)))?.clone();
        let is_other =
            |name: &LocalId| *name != binder.local && binders.iter().any(|found| found.local == *name);
        let is_about_variable = |part: &Expr| {
            expr::mentions_free(part, binder.local) && !expr::free_locals(part).iter().any(is_other)
        };
        let candidates = if is_strong && !premises.is_empty() { vec![rest.clone()] } else { premises };
        let found = candidates
            .into_iter()
            .filter(|part| is_about_variable(part) && !matches!(part.kind, K::IsFinite(_)));
        let body = found.max_by_key(|part| (matches!(part.kind, K::Apply(..)), part.n_nodes()))?;
        Some(Self { program, binder, body })
    }

    fn at(&self, value: &Expr) -> Expr {
        expr::substitute_one(self.program, &self.body, self.binder.local, value)
    }

    /// Builds `\A x \in set : body(x)`, for a fresh `x` of the sort of the induction variable.
    fn for_all(&self, set: Option<&Expr>, body: impl FnOnce(&Expr) -> Expr) -> Expr {
        let local = self.program.fresh_like(self.binder.local);
        expr::for_all(&[Binder { local, domain: set.cloned() }], body(&self.program.local_expr(local)))
    }

    fn over_naturals(&self, is_strong: bool) -> InductionRule {
        let span = self.body.span;
        let int = |kind| Expr::new(kind, Sort::Int, span);
        let set = |kind| Expr::new(kind, Sort::Set(Sort::Int.into()), span);
        let offset_by_one = |op, n: &Expr| int(K::Arithmetic(op, n.clone(), int(K::Int(1))));
        let naturals = set(K::Builtin(BuiltinSet::Nat));
        let step = self.for_all(Some(&naturals), |n| {
            if is_strong {
                let below = set(K::Range(int(K::Int(0)), offset_by_one(Arithmetic::Subtract, n)));
                expr::implies(&self.for_all(Some(&below), |m| self.at(m)), &self.at(n))
            } else {
                expr::implies(&self.at(n), &self.at(&offset_by_one(Arithmetic::Add, n)))
            }
        });
        let base = (!is_strong).then(|| self.at(&int(K::Int(0))));
        let premise = expr::and(base.into_iter().chain([step]), span);
        InductionRule { premise, conclusion: self.for_all(Some(&naturals), |n| self.at(n)) }
    }

    /// Builds the rule for all finite sets, or for the finite subsets of `S` if the variable ranges over
    /// `SUBSET S`.
    fn over_finite_sets(&self, is_strong: bool) -> Option<InductionRule> {
        let (span, sort) = (self.body.span, self.program.sort_of(self.binder.local));
        let Sort::Set(element) = &sort else { return None };
        let (parts, whole) = match self.binder.domain.as_ref().map(|domain| (domain, &domain.kind)) {
            Some((parts, K::Powerset(whole))) => (Some(parts), Some(whole)),
            _ => (None, None),
        };
        let set = |kind| Expr::new(kind, sort.clone(), span);
        let sets = |kind| Expr::new(kind, Sort::Set(sort.clone().into()), span);
        let finite = |of: &Expr| expr::formula(K::IsFinite(of.clone()), span);
        let step = self.for_all(parts, |subset| {
            if is_strong {
                let less =
                    sets(K::Minus(sets(K::Powerset(subset.clone())), sets(K::SetEnum(vec![subset.clone()]))));
                let held = self.for_all(Some(&less), |part| self.at(part));
                return expr::implies(&expr::and([finite(subset), held], span), &self.at(subset));
            }
            let local = self.program.fresh("x", (**element).clone(), span);
            let added = self.program.local_expr(local);
            let held =
                expr::and([finite(subset), self.at(subset), expr::not(&expr::is_in(&added, subset))], span);
            let larger = set(K::Union(subset.clone(), set(K::SetEnum(vec![added]))));
            expr::for_all(
                &[Binder { local, domain: whole.cloned() }],
                expr::implies(&held, &self.at(&larger)),
            )
        });
        let base = (!is_strong).then(|| self.at(&set(K::SetEnum(Vec::new()))));
        let premise = expr::and(base.into_iter().chain([step]), span);
        let conclusion = self.for_all(parts, |subset| expr::implies(&finite(subset), &self.at(subset)));
        Some(InductionRule { premise, conclusion })
    }
}
