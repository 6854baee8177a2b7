//! The exemptions from well-definedness, each with its soundness argument. By default, a term must be
//! *defined*: have the same value in TLA+ and in the *sorted reading*, its interpretation in many-sorted
//! logic.
//!
//! Take a TLA+ model that falsifies a theorem. For each sort, fix a *projection* `p` from all values onto the
//! sort:
//! - `p(v) = v` if `v` lies in the sort;
//! - `p` maps sets member by member, and tuples, records and functions part by part;
//! - `p` maps other values to unused (*spare*) integers or strings, as `equation` describes.
//!
//! The sorted model interprets each untyped symbol, and each operation outside its domain, as the projection
//! of its TLA+ value. It may, since the sorted reading leaves these values arbitrary.
//!
//! `tests/soundness/exemptions.md` has a true theorem and a false twin for each exemption. The exemptions
//! that are not here concern whole actions: `decompose/well_definedness/cone.rs` and `restated.rs`
//! beside it.
//!
//! A `Demand` says how the two readings must be related: they agree (`Defined`), they agree after projection
//! (`Projected`), or truth carries over from TLA+ (`Hypothesis`) or to it (`Goal`). The *union sort* holds
//! the values of several other sorts, its *variants*. A *false twin* is a similar theorem that must not be
//! proved.

use std::rc::Rc;

use lang::sort::Sort;
use lang::typed::alpha::is_alpha_equivalent;
use lang::typed::{Binder, Expr, ExprKind, Quantifier, Time};

use super::condition::{Scope, within};
use super::type_facts::TypeFact;
use super::{Condition, Demand, Range, Walk, is_choose_outside, is_plain, shapes};
use crate::expr;
use crate::program::Program;

impl Demand {
    /// The demand on a formula under a negation.
    fn negated(self) -> Self {
        match self {
            Self::Hypothesis => Self::Goal,
            Self::Goal => Self::Hypothesis,
            Self::Defined | Self::Projected => Self::Defined,
        }
    }
}

impl Walk<'_> {
    /// The conditions of an expression to which an exemption applies; `None` if the default does.
    pub(super) fn exempt(&mut self, e: &Expr, demand: Demand) -> Option<Vec<Condition>> {
        use ExprKind as K;
        // EMPTY DOMAIN. The body is never evaluated; a choice still needs a witness.
        if has_empty_domain(e.binders()) && !matches!(e.kind, K::Choose(..)) {
            return Some(Vec::new());
        }
        // VARIANT TEST. That a value lies in the sort of a variant is a statement about any value.
        // Only a generated test has one span for the value and the set: a written `u \in {u}` is just true.
        if let Some(([value, same], _)) = e.as_variant_test(&self.program.module.sorts)
            && is_alpha_equivalent(value, same)
            && matches!(&e.kind, K::In(_, set) if set.span == value.span)
        {
            return Some(self.visit(value, Demand::Defined));
        }
        // PLAIN SORTS: uninterpreted sorts, the union sort, and sets of them. Such a sort may be taken to
        // contain every value, so its projection is the identity.
        if (demand == Demand::Projected || is_plain(self.program, &e.sort))
            && let Some(conditions) = self.projected(e)
        {
            return Some(conditions);
        }
        let demand = if demand == Demand::Projected { Demand::Defined } else { demand };
        Some(match &e.kind {
            K::Not(inner) => self.visit(inner, demand.negated()),
            K::And(items) => self.conjunction(items, demand),
            // EXCLUDED MIDDLE. An equation or a membership is a truth value whatever its operands are.
            K::Or(items) if has_opposites(items) => Vec::new(),
            K::Or(items) => {
                self.conjunction(&items.iter().map(expr::not).collect::<Vec<_>>(), demand.negated())
            }
            K::Implies(premise, conclusion) => {
                self.conjunction(&[premise.clone(), expr::not(conclusion)], demand.negated())
            }
            K::If(condition, then, otherwise) => self.conditional(condition, [then, otherwise], demand),
            K::Quantifier(quantifier, binders, body) => self.quantified(*quantifier, binders, body, demand),
            K::Equal(left, right) => self.equation(left, right, demand),
            // MEMBERSHIP AS A HYPOTHESIS. If `e \in S` then `p(e) \in p(S)`, and likewise for `\subseteq`.
            K::In(..) | K::SubsetEq(..) if demand == Demand::Hypothesis => {
                self.children(e, Demand::Projected)
            }
            // `e \in {a, b}` is a disjunction of equations.
            K::In(element, set) => match &set.kind {
                K::SetEnum(items) => {
                    items.iter().flat_map(|item| self.equation(element, item, demand)).collect()
                }
                K::Union(left, right) => [left, right]
                    .into_iter()
                    .flat_map(|set| self.visit(&expr::is_in(element, set), demand))
                    .collect(),
                _ => return None,
            },
            K::Except(function, argument, value) => self.update(function, argument, value, Demand::Defined),
            K::Apply(operator, ..) if !self.program.is_recursive(*operator) => {
                self.typed_application(e, demand)
            }
            K::Unchanged(_) | K::ActionBox(..) => self.operands(e, demand),
            // OPEN RECORDS. Such a sort may be taken to contain a value outside any given set.
            K::Choose(binder, body) if is_choose_outside(self.program, binder, body) => {
                self.candidates(binder, body)
            }
            _ => return None,
        })
    }

    /// PROJECTION. The conditions under which the sorted value of a term is the projection of its TLA+ value.
    fn projected(&mut self, e: &Expr) -> Option<Vec<Condition>> {
        use ExprKind as K;
        let program = self.program;
        Some(match &e.kind {
            // `p` commutes with constructors, and with selectors that apply to all values of a sort.
            K::SetEnum(_) | K::Union(..) | K::Tuple(_) | K::Sequence(_) | K::Component(..) => {
                self.children(e, Demand::Projected)
            }
            // A sort of functions between plain sorts contains all functions. `p` maps any other value `v` to
            // the total function with the values `v[x]`, so it commutes with application, but not with
            // `DOMAIN`.
            K::Index(function, _)
                if has_all_functions(program, &function.sort)
                    && self.recursive_function(function).is_none() =>
            {
                self.children(e, Demand::Projected)
            }
            K::Domain(function)
                if matches!(function.sort, Sort::Function(..))
                    && !has_all_functions(program, &function.sort) =>
            {
                self.visit(function, Demand::Projected)
            }
            K::Record(id, shape, _) if !program.same_domain(*id, *shape).1 => {
                self.children(e, Demand::Projected)
            }
            K::Field(record, field) if matches!(record.sort, Sort::Record(id) if shapes::has_field(program, record, id, *field).is_none()) => {
                self.visit(record, Demand::Projected)
            }
            K::SetMap(body, _) | K::Function(_, body) => {
                self.bind(e.binders(), Range::ALL_VALUES, |walk| walk.visit(body, Demand::Projected))
            }
            K::Except(function, argument, value) => self.update(function, argument, value, Demand::Projected),
            K::If(condition, then, otherwise) => {
                self.conditional(condition, [then, otherwise], Demand::Projected)
            }
            // The sorted model interprets these by projection. Their operands must be defined.
            K::Local(_)
            | K::Constant(_)
            | K::ConstantApply(..)
            | K::Variable(..)
            | K::Index(..)
            | K::Field(..)
            | K::Len(_)
            | K::Cardinality(_)
            | K::Arithmetic(..)
            | K::Choose(..)
            | K::Apply(..) => self.operands(e, Demand::Projected),
            _ => return None,
        })
    }

    /// SHORT CIRCUIT (Kleene, *Introduction to Metamathematics*, 1952, § 64). A conjunct matters only where
    /// the others are true. It may assume those before it, and those that have no conditions, so that no two
    /// wait for each other. Disjunctions and implications are negated conjunctions.
    pub(super) fn conjunction(&mut self, items: &[Expr], demand: Demand) -> Vec<Condition> {
        let conditions = self.each_conjunct(items, demand);
        self.in_order(items, conditions, |conditions| usize::from(!conditions.is_empty()))
    }

    /// The conditions of each conjunct by itself. All conjuncts of a hypothesis are true in TLA+, so each may
    /// use the type facts of all.
    pub(super) fn each_conjunct(&mut self, items: &[Expr], demand: Demand) -> Vec<Vec<Condition>> {
        let assumed = if demand == Demand::Hypothesis { items } else { &[] };
        self.assuming(assumed, |walk| items.iter().map(|item| walk.visit(item, demand)).collect())
    }

    /// Puts the conditions of each conjunct under the conjuncts that precede it, by `rank` and then by
    /// position.
    pub(super) fn in_order(
        &mut self,
        items: &[Expr],
        conditions: Vec<Vec<Condition>>,
        rank: impl Fn(&[Condition]) -> usize,
    ) -> Vec<Condition> {
        let order: Vec<(usize, usize)> = conditions.iter().map(|it| rank(it)).zip(0..).collect();
        let mut all = Vec::new();
        for (conditions, position) in conditions.into_iter().zip(&order).filter(|(it, _)| !it.is_empty()) {
            let before = items.iter().zip(&order).filter(|(_, other)| *other < position);
            let before: Rc<[Expr]> = before.map(|(item, _)| item.clone()).collect();
            let left = self
                .assuming(&before, |walk| conditions.into_iter().flat_map(|it| walk.discharge(it)).collect());
            all.extend(within(&Scope::Assume(before), left));
        }
        all
    }

    /// SHORT CIRCUIT. An arm of `IF` matters only where the condition selects it.
    fn conditional(&mut self, condition: &Expr, arms: [&Expr; 2], demand: Demand) -> Vec<Condition> {
        let mut conditions = self.visit(condition, Demand::Defined);
        for (premise, arm) in [condition.clone(), expr::not(condition)].iter().zip(arms) {
            let premises = expr::conjuncts(premise);
            let of_arm = self.assuming(&premises, |walk| walk.visit(arm, demand));
            conditions.extend(within(&Scope::Assume(premises.into()), of_arm));
        }
        conditions
    }

    /// INSTANTIATION. A universal hypothesis holds in particular for the values of a sort, and a sorted
    /// witness of an existential goal is a witness in TLA+. In the two other cases TLA+ supplies one value,
    /// which may lie outside the sort; the sorted reading takes its projection.
    fn quantified(
        &mut self,
        quantifier: Quantifier,
        binders: &[Binder],
        body: &Expr,
        demand: Demand,
    ) -> Vec<Condition> {
        let is_untyped = |binder: &Binder| {
            binder.domain.is_none() && !is_plain(self.program, &self.program.sort_of(binder.local))
        };
        let range = match (quantifier, demand) {
            (Quantifier::Forall, Demand::Hypothesis) | (Quantifier::Exists, Demand::Goal) => {
                Range { is_sorted: true, is_single: false }
            }
            (Quantifier::Forall, Demand::Goal) | (Quantifier::Exists, Demand::Hypothesis) => Range::ONE_VALUE,
            (_, Demand::Defined | Demand::Projected) if binders.iter().any(is_untyped) => {
                let directions = [Demand::Hypothesis, Demand::Goal].into_iter();
                return directions
                    .flat_map(|demand| self.quantified(quantifier, binders, body, demand))
                    .collect();
            }
            (_, Demand::Defined | Demand::Projected) => Range::ALL_VALUES,
        };
        self.bind(binders, range, |walk| walk.visit(body, demand))
    }

    /// The conditions of `left = right`.
    fn equation(&mut self, left: &Expr, right: &Expr, demand: Demand) -> Vec<Condition> {
        // REFLEXIVITY. `e = e` is true in both readings.
        if is_alpha_equivalent(left, right) {
            return Vec::new();
        }
        let side = |other: &Expr| match (&other.sort, &other.kind) {
            // EQUATION AS A HYPOTHESIS. Equal values have equal projections.
            _ if demand == Demand::Hypothesis => Demand::Projected,
            // EMPTY SET. The projection of a set is empty only if the set is.
            (_, ExprKind::SetEnum(items)) if items.is_empty() => Demand::Projected,
            // FIXED OPERAND. A counterexample is finite, so finitely many values occur as a side of an
            // equation that depends on no quantified variable. Infinitely many integers and strings are
            // spare: `p` maps those of these values that lie outside the sort to distinct spare ones, and all
            // other such values to a further one.
            (Sort::Int | Sort::Str, _) if self.is_fixed(other) => Demand::Projected,
            _ => Demand::Defined,
        };
        let demands = [side(right), side(left)];
        let mut conditions = Vec::new();
        // The implicit assumption about a tuple or a function is too weak to compare it part by part.
        if matches!(left.sort, Sort::Function(..) | Sort::Tuple(_)) {
            let implicit = [left, right].into_iter().find(|side| self.is_implicit(side));
            let implicit = implicit.filter(|_| demand != Demand::Hypothesis);
            conditions.extend(implicit.map(|side| Condition::new(side, expr::bool(false, side.span))));
        }
        for (side, demand) in [left, right].into_iter().zip(demands) {
            conditions.extend(self.visit(side, demand));
        }
        conditions
    }

    /// FIXED OPERAND, for `v' = v`: the conditions that a subscript `v` puts on each state.
    pub(super) fn subscript(&mut self, v: &Expr) -> Vec<Condition> {
        match (&v.kind, &v.sort) {
            (ExprKind::Tuple(items) | ExprKind::Sequence(items), _) => {
                items.iter().flat_map(|it| self.subscript(it)).collect()
            }
            (ExprKind::Apply(operator, args, time), _) if !self.program.is_opaque(*operator) => {
                self.subscript(&self.program.unfold(*operator, args, *time))
            }
            (_, Sort::Int | Sort::Str) if self.is_fixed(v) => self.visit(v, Demand::Projected),
            _ => self.visit(v, Demand::Defined),
        }
    }

    /// Whether a term has one value in a counterexample, for each state.
    fn is_fixed(&self, e: &Expr) -> bool {
        self.bound.iter().all(|bound| bound.is_fixed || !expr::mentions_free(e, bound.local))
    }

    /// UPDATE. `[f EXCEPT ![x] = e]` is `f` where `x` is outside the domain, so `e` may assume
    /// `x \in DOMAIN f`.
    fn update(&mut self, function: &Expr, argument: &Expr, value: &Expr, demand: Demand) -> Vec<Condition> {
        let mut conditions = self.visit(function, Demand::Defined);
        conditions.extend(self.visit(argument, Demand::Defined));
        let is_inside = self.is_in_domain(function, argument);
        conditions.extend(
            self.scoped(|walk| walk.visit(value, demand))
                .into_iter()
                .filter(|it| !is_alpha_equivalent(&it.requirement, &is_inside)),
        );
        conditions
    }

    /// TYPE FACT. A term that a true formula puts into a defined set lies in its sort, so it equals its
    /// projection. Returns the conditions that remain.
    pub(super) fn discharge(&mut self, mut condition: Condition) -> Vec<Condition> {
        // The body of an opaque operator was visited for the current state, where less may be known.
        if matches!(condition.untyped_variable(), Some((id, Time::Next)) if self.typed_next.contains(&id)) {
            return Vec::new();
        }
        if condition.is_placeholder() {
            return vec![condition];
        }
        let Some(evidence) = self.evidence(&condition.term) else { return vec![condition] };
        if evidence.is_unconditional() {
            return Vec::new();
        }
        if condition.is_untyped() && evidence.premises.is_empty() {
            let in_place = |mut it: Condition| {
                it.scopes.extend_from_slice(&condition.scopes);
                it
            };
            return evidence.conditions.into_iter().map(in_place).collect();
        }
        let otherwise = expr::not(&evidence.formula(condition.term.span));
        if !condition
            .scopes
            .iter()
            .any(|scope| matches!(scope, Scope::Premise(it) if is_alpha_equivalent(it, &otherwise)))
        {
            condition.scopes.insert(0, Scope::Premise(otherwise));
        }
        vec![condition]
    }

    /// TYPE FACT, for the application of an operator: `\A S \in D : Max(S) \in S`.
    fn typed_application(&mut self, e: &Expr, demand: Demand) -> Vec<Condition> {
        let n_visited = self.n_visited();
        let of_body = self.operands(e, demand);
        let evidence = if of_body.is_empty() { None } else { self.evidence(e) };
        let Some(evidence) = evidence else { return of_body };
        self.forget_visited(n_visited);
        let mut conditions = self.children(e, Demand::Defined);
        conditions.extend(self.operands(e, Demand::Projected));
        if !evidence.is_unconditional() {
            conditions.extend(within(&Scope::Premise(expr::not(&evidence.formula(e.span))), of_body));
        }
        conditions
    }

    /// Runs a traversal with the type facts of formulas that are true in TLA+.
    pub(super) fn assuming<T>(&mut self, formulas: &[Expr], traverse: impl FnOnce(&mut Self) -> T) -> T {
        let n_facts = self.facts.len();
        for formula in formulas {
            self.facts.extend(TypeFact::all_of(self.program, formula));
        }
        let result = self.scoped(traverse);
        self.facts.truncate(n_facts);
        result
    }
}

/// Whether one disjunct is an equation or a membership and another is its negation.
fn has_opposites(items: &[Expr]) -> bool {
    items.iter().any(|item| match &item.kind {
        ExprKind::Not(inner) => {
            matches!(inner.kind, ExprKind::Equal(..) | ExprKind::In(..) | ExprKind::SubsetEq(..))
                && items.iter().any(|other| is_alpha_equivalent(other, inner))
        }
        _ => false,
    })
}

/// Whether one of some variables ranges over `{}`.
pub(super) fn has_empty_domain(binders: &[Binder]) -> bool {
    let is_empty = |set: &Expr| matches!(&set.kind, ExprKind::SetEnum(items) if items.is_empty());
    binders.iter().filter_map(|binder| binder.domain.as_ref()).any(is_empty)
}

/// Whether a sort is one of functions between plain sorts. No function is total on the union sort, which is
/// not a set.
fn has_all_functions(program: &Program, sort: &Sort) -> bool {
    let Sort::Function(from, to) = sort else { return false };
    let mut is_set = true;
    program.module.sorts.visit(from, &mut |part| is_set &= !program.module.sorts.is_union(part));
    is_set && is_plain(program, from) && is_plain(program, to)
}
