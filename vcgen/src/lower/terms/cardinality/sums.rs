//! Axioms for sums over finite sets: recursive definitions that are recognized as sums ([`SumDefinition`]), and, where
//! they may be compared with those, the sizes of filters and the multiples of sizes.
//!
//! The index sets of the sums in a verification condition (VC), and the single points at which functions are
//! updated, divide their sort into Venn regions, as for cardinalities. Each region has an integer for its
//! partial sum, and a sum over a set is the total of its regions. It follows that a sum is independent of the
//! order, grows by the summand of an added element, and is additive over disjoint sets.
//!
//! This is sound because every model can interpret each partial sum as the sum over the region's elements, or
//! 0 if the region is infinite. Each witness is an element of the region with the required property, if there
//! is one.

use std::collections::{BTreeMap, BTreeSet};

use indexmap::{IndexMap, IndexSet};
use lang::sort::Sort;
use lang::typed::alpha::{AlphaEquivalent, Key, is_alpha_equivalent, key};
use lang::typed::{Comparison, Expr, ExprKind, Form, LocalId, OperatorId, Time};

use super::diagram::{Region, region_in_area};
use super::reindexing::{end_points, shifted_copies};
use super::{arith, at_most};
use crate::decompose::{Sum, SumDefinition, call_parts, definition_label, recognize_primed_sum};
use crate::expr;
use crate::lower::clauses::Labeled;
use crate::lower::terms::{Lowering, Polarity, equal, implies, not};
use crate::obligation::Obligation;
use crate::rewrite::rewrite_closed;
use crate::vc::{AUXILIARY, ArithOp, Term, VcSort};

/// Maximum number of sums that are axiomatized.
const MAX_SUMS: usize = 12;

/// With more summands than this, only those that mention a common function are compared.
const MAX_COMPARED: usize = 3;

/// The tier (relevance rank) of the axioms about individual elements.
const LATE: u8 = 2;

/// The label of the axioms about sums.
const LABEL: &str = "background:sums";

/// The sums of a VC.
#[derive(Debug, Default)]
pub(super) struct Sums {
    /// The sum that each operator computes in the next state, if its definition there is a hypothesis.
    after: BTreeMap<OperatorId, SumDefinition>,
    /// The terms without bound variables that are sums.
    met: IndexMap<Key, (Expr, Sum)>,
    /// The products without bound variables.
    products: IndexMap<Key, Expr>,
    /// The Skolem constants in those of the goal.
    named_in_goal: BTreeSet<LocalId>,
    /// The operator whose definition is being lowered. Its calls there are not the obligation's own terms.
    defined: Option<OperatorId>,
    /// The number of sums that have been axiomatized.
    n_stated: usize,
    /// The axioms about individual elements, which few proofs need.
    of_elements: Vec<Term>,
}

/// A summand as an expression in `element`, and its partial sum over each region.
struct Summand {
    element: LocalId,
    value: Expr,
    over: Vec<Term>,
}

impl Summand {
    /// Whether one summand is constant, or both mention a common variable or constant besides the summation variable.
    fn shares_symbols(&self, other: &Self) -> bool {
        let names = |of: &Self| {
            let mut names = Vec::new();
            expr::any(&of.value, &mut |part| {
                match part.kind {
                    ExprKind::Local(id) if id == of.element => {}
                    ExprKind::Local(_) | ExprKind::Constant(_) | ExprKind::Variable(..) => {
                        names.push(key(part));
                    }
                    _ => {}
                }
                false
            });
            names
        };
        let mentioned = names(self);
        [self, other].iter().any(|it| !expr::mentions_free(&it.value, it.element))
            || names(other).iter().any(|name| mentioned.contains(name))
    }
}

impl Lowering<'_> {
    /// Recognizes the sums that recursive operators compute in the next state, from their primed defining
    /// equations.
    pub(in crate::lower) fn read_sums(&mut self, obligation: &Obligation) {
        let program = self.program;
        for operator in program.recursive() {
            if program.recursion(operator).is_none_or(|known| known.adds.is_none()) {
                continue;
            }
            let label = definition_label(program, operator, Time::Next);
            let stated = obligation.hypotheses.iter().find(|hypothesis| hypothesis.label == label);
            let adds = stated.and_then(|stated| recognize_primed_sum(program, operator, &stated.formula));
            self.measured.sums.after.extend(adds.map(|adds| (operator, adds)));
        }
    }

    /// Notes the label of the hypothesis that is lowered next.
    pub(in crate::lower) fn enter_hypothesis(&mut self, label: &str) {
        let program = self.program;
        let is_defined = |operator: &OperatorId| {
            program.recursion(*operator).is_some_and(|it| it.adds.is_some() || it.selection.is_some())
                && [Time::Now, Time::Next]
                    .iter()
                    .any(|time| label.ends_with(&definition_label(program, *operator, *time)))
        };
        self.measured.sums.defined = program.recursive().find(is_defined);
    }

    /// Records an application of a recursive operator or function that is a sum. Also records, for
    /// cardinality axioms, the integer sets that are passed to a non-recursive operator, such as a maximum.
    pub(in crate::lower::terms) fn notice_sum(&mut self, value: &Expr) {
        let program = self.program;
        let (call, is_length) = match &value.kind {
            ExprKind::Len(sequence) => (sequence, true),
            _ => (value, false),
        };
        let Some((operator, args, time)) = call_parts(call) else { return };
        if !program.is_recursive(operator) {
            let numbers = Sort::Set(Sort::Int.into());
            let params = args.iter().take(program.module.operators[operator].params.len());
            for set in params.filter(|arg| arg.sort == numbers && !arg.has(Form::Apply)) {
                self.notice_set(set.clone());
            }
        }

        let is_being_defined = self.measured.sums.defined == Some(operator);
        let Some(recursion) = program.recursion(operator).filter(|_| !is_being_defined) else { return };
        let definition = if is_length {
            recursion.selection.as_ref().map(|it| &it.length)
        } else {
            self.measured.sums.after.get(&operator).filter(|_| time == Time::Next).or(recursion.adds.as_ref())
        };
        let Some(definition) = definition.cloned() else { return };

        self.symbols.cancel_recording();
        let instances = if is_length {
            // The laws of selections relate a quantified one to the goal's.
            let is_closed = !expr::free_locals(value).iter().any(|id| self.is_bound(*id));
            Vec::from_iter(is_closed.then(|| value.clone()))
        } else {
            self.closed_instances(value)
        };
        for instance in instances {
            let (sums, sum_key) = (&mut self.measured.sums, key(&instance));
            if sums.met.len() >= MAX_SUMS || sums.met.contains_key(&sum_key) {
                continue;
            }
            if self.is_in_goal {
                sums.named_in_goal.extend(expr::free_locals(&instance));
            }

            let call = if let ExprKind::Len(sequence) = &instance.kind { sequence } else { &instance };
            let sum = call_parts(call).and_then(|(_, args, _)| definition.instantiate(program, &args, time));
            sums.met.extend(sum.map(|sum| (sum_key, (instance.clone(), sum))));
        }
    }

    /// Records a product, which may be the sum of a constant.
    pub(in crate::lower::terms) fn notice_product(&mut self, product: &Expr) {
        let has_sums =
            self.program.recursive().any(|id| self.program.recursion(id).is_some_and(|it| it.adds.is_some()));
        if has_sums && !self.is_in_law {
            self.symbols.cancel_recording();
            if !expr::free_locals(product).iter().any(|id| self.env.contains_key(id)) {
                self.measured.sums.products.entry(key(product)).or_insert_with(|| product.clone());
            }
        }
    }

    /// The other terms that are sums over a set: `Cardinality({x \in S : P})` adds 1 for each member with `P`, and
    /// `c * Cardinality(S)` adds `c` for each member. So does `c * n` for `1..n`, if `n` is natural.
    fn implicit_sums(&self, set: &Expr) -> Vec<(Expr, Sum)> {
        let int = |kind| Expr::new(kind, Sort::Int, set.span);
        let mut sums = Vec::new();
        for filter in self.measured.closed.values().filter(|_| self.measured.is_counting) {
            if let ExprKind::SetFilter(binder, condition) = &filter.kind
                && binder.domain.as_ref().is_some_and(|it| is_alpha_equivalent(it, set))
            {
                let summand =
                    int(ExprKind::If(condition.clone(), int(ExprKind::Int(1)), int(ExprKind::Int(0))));
                sums.push((
                    int(ExprKind::Cardinality(filter.clone())),
                    Sum::plain(set, binder.local, summand),
                ));
            }
        }

        let Sort::Set(member) = &set.sort else { return sums };
        let size = match &set.kind {
            ExprKind::Range(low, high) if matches!(low.kind, ExprKind::Int(1)) => high.clone(),
            _ => int(ExprKind::Cardinality(set.clone())),
        };
        let guard = expr::formula(
            ExprKind::Compare(Comparison::LessEqual, int(ExprKind::Int(0)), size.clone()),
            set.span,
        );
        for product in self.measured.sums.products.values() {
            let ExprKind::Arithmetic(_, left, right) = &product.kind else { continue };
            if let Some((_, factor)) =
                [(left, right), (right, left)].into_iter().find(|it| is_alpha_equivalent(it.0, &size))
            {
                let sum =
                    Sum::plain(set, self.program.fresh("x", (**member).clone(), set.span), factor.clone());
                sums.push((product.clone(), Sum { guard: guard.clone(), ..sum }));
            }
        }
        sums
    }

    /// A term, with the Skolem constants of the goal's sums in place of its bound variables.
    fn closed_instances(&self, term: &Expr) -> Vec<Expr> {
        let (program, mut instances) = (self.program, vec![term.clone()]);
        let is_bound = |id: &LocalId| self.is_bound(*id);
        for bound in expr::free_locals(term).into_iter().filter(is_bound) {
            let names = self.measured.sums.named_in_goal.iter().copied();
            let names = names.filter(|id| !is_bound(id) && program.sort_of(*id) == program.sort_of(bound));
            let all_at = |name| {
                let name = program.local_expr(name);
                instances.iter().map(move |it| expr::substitute_one(program, it, bound, &name))
            };
            instances = names.flat_map(all_at).take(MAX_SUMS).collect();
        }
        instances
    }

    fn is_bound(&self, local: LocalId) -> bool {
        self.env.contains_key(&local) || self.bound.contains(&local)
    }

    /// Returns the axioms for the sums, if new ones have been recorded.
    pub(super) fn add_sum_axioms(&mut self, tier: u8) -> Vec<Labeled> {
        let mut sums: Vec<(Expr, Sum)> = self.measured.sums.met.values().cloned().collect();
        let sets: IndexSet<AlphaEquivalent> =
            sums.iter().map(|(_, it)| AlphaEquivalent(it.set.clone())).collect();
        sums.extend(sets.iter().flat_map(|set| self.implicit_sums(&set.0)));
        sums.truncate(MAX_SUMS);
        if sums.len() == std::mem::replace(&mut self.measured.sums.n_stated, sums.len()) {
            return Vec::new();
        }

        sums.extend(shifted_copies(self.program, &sums));
        let mut sorts: Vec<Sort> = Vec::new();
        for (_, sum) in &sums {
            if !sorts.contains(&sum.set.sort) {
                sorts.push(sum.set.sort.clone());
            }
        }
        let mut out = Vec::new();
        for sort in sorts {
            let of_sort: Vec<&(Expr, Sum)> = sums.iter().filter(|(_, sum)| sum.set.sort == sort).collect();
            self.sums_of(&sort, &of_sort, &mut out);
        }
        let later = std::mem::take(&mut self.measured.sums.of_elements);
        [(tier, out), (tier.max(LATE), later)]
            .map(|(tier, known)| Labeled::axiom(LABEL, tier, Term::And(known)))
            .into()
    }

    fn sums_of(&mut self, sort: &Sort, sums: &[&(Expr, Sum)], out: &mut Vec<Term>) {
        let Sort::Set(inner) = sort else { return };
        let mut sets: Vec<Expr> = sums.iter().map(|(_, sum)| sum.set.clone()).collect();
        let ends = end_points(self.program, &sets);
        for (_, sum) in sums {
            special_points(&sum.summand, sum.element, &mut |point| {
                if point.sort != **inner {
                    return;
                }
                let set = ExprKind::SetEnum(vec![point.clone()]);
                let set = Expr::new(set, sort.clone(), point.span);
                if !sets.iter().any(|known| is_alpha_equivalent(known, &set)) {
                    sets.push(set);
                }
            });
        }
        sets.extend(ends);
        // A set that is known to be finite may contain an index set.
        sets.extend(self.measured.closed.values().filter(|set| set.sort == *sort).cloned());
        let drawn = self.select_fitting_sets(None, &sets);
        let regions = self.diagram(&drawn.atoms, &drawn.sets, out);
        let mut summands: Vec<Summand> = Vec::new();
        for (value, sum) in sums {
            let Some((_, area)) = drawn.sets.iter().find(|(set, _)| is_alpha_equivalent(set, &sum.set))
            else {
                continue;
            };
            let known = summands.iter().position(|known| self.same_summand(known, sum));
            let position = known.unwrap_or_else(|| {
                let over = self.over_regions(inner, &drawn.atoms, &regions, sum, out);
                let (element, value) = (sum.element, sum.summand.clone());
                summands.push(Summand { element, value, over });
                summands.len() - 1
            });
            let mut total = self.one(&sum.base);
            for (region, over) in regions.iter().zip(&summands[position].over) {
                total = match region_in_area(area, region.mask) {
                    Term::Bool(false) => total,
                    Term::Bool(true) => arith(ArithOp::Add, total, over.clone()),
                    inside => {
                        let counted = Term::Ite(inside.into(), over.clone().into(), Term::Int(0).into());
                        arith(ArithOp::Add, total, counted)
                    }
                };
            }
            let set = self.one(&sum.set);
            let mut premises = vec![self.is_finite_set(sort, set)];
            if !expr::is_bool(&sum.guard, true) {
                premises.push(self.formula(&sum.guard, Polarity::Refuted));
            }
            if let Some(superset) = &sum.superset {
                let whole = self.one(superset);
                premises.push(self.is_finite_set(sort, whole));
            }
            let value = self.one(value);
            out.push(implies(Term::And(premises), equal(value, total)));
        }
        let are_few = summands.len() <= MAX_COMPARED;
        for (position, left) in summands.iter().enumerate() {
            for right in summands[position + 1..].iter().filter(|right| are_few || left.shares_symbols(right))
            {
                self.add_comparison_axioms(inner, &drawn.atoms, &regions, [left, right], out);
                self.add_comparison_axioms(inner, &drawn.atoms, &regions, [right, left], out);
            }
        }
    }

    fn same_summand(&self, known: &Summand, sum: &Sum) -> bool {
        let name = expr::local(known.element, self.program.sort_of(known.element), sum.summand.span);
        is_alpha_equivalent(
            &expr::substitute_one(self.program, &sum.summand, sum.element, &name),
            &known.value,
        )
    }

    /// Declares the partial sum of each region, with its axioms: it is 0 for an empty region, the summand for
    /// a singleton, a multiple of a constant summand, and negative (positive) only if some summand is.
    fn over_regions(
        &mut self,
        inner: &Sort,
        atoms: &[Expr],
        regions: &[Region],
        sum: &Sum,
        out: &mut Vec<Term>,
    ) -> Vec<Term> {
        let mut over = Vec::new();
        for region in regions {
            let number = self.next_number();
            let symbol = self.symbol(format!("{AUXILIARY}sum:{number}"), Vec::new(), VcSort::Int);
            let total = Term::App(symbol, Vec::new());
            out.push(implies(equal(region.size.clone(), Term::Int(0)), equal(total.clone(), Term::Int(0))));
            over.push(total);
        }
        for (position, atom) in atoms.iter().enumerate() {
            let Some(point) = singleton_element(atom) else { continue };
            let inside = regions.iter().zip(&over).filter(|(region, _)| region.mask >> position & 1 == 1);
            let total =
                inside.fold(Term::Int(0), |total, (_, over)| arith(ArithOp::Add, total, over.clone()));
            let value = expr::substitute_one(self.program, &sum.summand, sum.element, point);
            let value = self.one(&rewrite_closed(self.program, &value));
            out.push(equal(total, value));
        }
        for (region, total) in regions.iter().zip(&over) {
            if has_one_element(region, atoms) {
                continue;
            }
            if let Some(constant) = usual_value(&sum.summand, sum.element) {
                let (element, inside) = self.some_element(inner, atoms, region);
                let value = self.with_local(sum.element, &element, |this| this.one(&sum.summand));
                let constant = self.one(constant);
                let exception = Term::And(vec![inside, not(equal(value, constant.clone()))]);
                let product = equal(total.clone(), arith(ArithOp::Mul, constant, region.size.clone()));
                out.push(Term::Or(vec![not(region.finite.clone()), product, exception]));
            }
            let zero = Term::Int(0);
            for (bound, is_below) in [(at_most(&zero, total), true), (at_most(total, &zero), false)] {
                let (element, inside) = self.some_element(inner, atoms, region);
                let value = self.with_local(sum.element, &element, |this| this.one(&sum.summand));
                let beyond = if is_below { at_most(&zero, &value) } else { at_most(&value, &zero) };
                let exception = Term::And(vec![inside, not(beyond)]);
                if is_below {
                    self.each_at_most(inner, atoms, region, total, &exception, |this, element| {
                        this.with_local(sum.element, element, |this| this.one(&sum.summand))
                    });
                }
                out.push(Term::Or(vec![bound, exception]));
            }
        }
        over
    }

    /// In each region the first sum is at most the second, unless some element has a larger first summand.
    fn add_comparison_axioms(
        &mut self,
        inner: &Sort,
        atoms: &[Expr],
        regions: &[Region],
        [left, right]: [&Summand; 2],
        out: &mut Vec<Term>,
    ) {
        for (position, region) in regions.iter().enumerate() {
            if has_one_element(region, atoms) {
                continue;
            }
            let (element, inside) = self.some_element(inner, atoms, region);
            let here = self.with_local(left.element, &element, |this| this.one(&left.value));
            let there = self.with_local(right.element, &element, |this| this.one(&right.value));
            let more = Term::And(vec![inside, Term::Lt(there.into(), here.into())]);
            let gap = arith(ArithOp::Sub, right.over[position].clone(), left.over[position].clone());
            self.each_at_most(inner, atoms, region, &gap, &more, |this, element| {
                let [here, there] = [left, right].map(|summand| {
                    this.with_local(summand.element, element, |this| this.one(&summand.value))
                });
                arith(ArithOp::Sub, there, here)
            });
            out.push(Term::Or(vec![at_most(&left.over[position], &right.over[position]), more]));
        }
    }

    /// In a finite region, the summand `added` of each element is at most `total`, unless `is_negative` holds
    /// (some summand is negative).
    fn each_at_most(
        &mut self,
        inner: &Sort,
        atoms: &[Expr],
        region: &Region,
        total: &Term,
        is_negative: &Term,
        added: impl FnOnce(&mut Self, &[Term]) -> Term,
    ) {
        let (vars, element) = self.element_variable(inner);
        let inside = self.inside(region.mask, inner, &element, atoms);
        let each = Self::quant(true, vars, implies(inside, at_most(&added(self, &element), total)));
        self.measured.sums.of_elements.push(Term::Or(vec![
            not(region.finite.clone()),
            is_negative.clone(),
            each,
        ]));
    }

    fn some_element(&mut self, inner: &Sort, atoms: &[Expr], region: &Region) -> (Vec<Term>, Term) {
        let number = self.next_number();
        let element = self.apply_symbols(&format!("{AUXILIARY}summand:{number}"), &[], &[], inner);
        let inside = self.inside(region.mask, inner, &element, atoms);
        (element, inside)
    }

    fn next_number(&mut self) -> usize {
        let number = self.measured.n_regions;
        self.measured.n_regions += 1;
        number
    }
}

/// The element of a singleton enumeration.
fn singleton_element(set: &Expr) -> Option<&Expr> {
    match &set.kind {
        ExprKind::SetEnum(items) => match items.as_slice() {
            [only] => Some(only),
            _ => None,
        },
        _ => None,
    }
}

/// Whether a region is contained in a singleton, so that one summand determines its sum.
fn has_one_element(region: &Region, atoms: &[Expr]) -> bool {
    atoms
        .iter()
        .enumerate()
        .any(|(position, atom)| region.mask >> position & 1 == 1 && singleton_element(atom).is_some())
}

/// Finds the points that a summand treats specially: the indices of `EXCEPT` updates, and the values that the
/// summation variable is compared with.
fn special_points(summand: &Expr, element: LocalId, found: &mut dyn FnMut(&Expr)) {
    let is_element = |e: &Expr| matches!(e.kind, ExprKind::Local(id) if id == element);
    let mut bound = Vec::new();
    expr::any(summand, &mut |part| {
        bound.extend(part.binders().iter().map(|binder| binder.local));
        let point = match &part.kind {
            ExprKind::Equal(left, right) if is_element(left) => right,
            ExprKind::Equal(left, right) if is_element(right) => left,
            ExprKind::Except(_, at, _) => at,
            _ => return false,
        };
        let is_closed = !expr::free_locals(point).iter().any(|id| *id == element || bound.contains(id));
        if is_closed {
            found(point);
        }
        false
    });
}

/// The value other than 0 that a summand appears to have for every element, like `c` in `[x \in S |-> c][y]`.
#[expect(clippy::wildcard_enum_match_arm, reason = "few forms hide a constant")]
fn usual_value(summand: &Expr, element: LocalId) -> Option<&Expr> {
    match &summand.kind {
        ExprKind::Int(0) => None,
        _ if !expr::mentions_free(summand, element) => Some(summand),
        ExprKind::Index(function, _) => match &function.kind {
            ExprKind::Function(binder, value) if !expr::mentions_free(value, binder.local) => {
                usual_value(value, element)
            }
            _ => None,
        },
        _ => None,
    }
}
