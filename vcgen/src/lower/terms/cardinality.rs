//! Axioms for `Cardinality` and `IsFiniteSet`, by Venn region decomposition (as in BAPA).
//!
//! `Cardinality` and `IsFiniteSet` are an uninterpreted function and predicate on sets as first-order terms.
//! They are axiomatized by a Venn diagram for the *measured* sets, those to which the verification condition
//! (VC) applies them. The atomic sets (at most five) divide their sort into regions. Each region has a size,
//! a finiteness flag, and one or two witness elements if it is that large. The size of a finite set is the
//! sum of the sizes of its regions, and a set is finite if its regions are. This decides the consequences of
//! unions, intersections, differences, inclusions and sizes of finitely many sets, for example that two
//! majorities intersect.
//!
//! This is sound because every model can interpret the new symbols: the size of a region is its number of
//! elements, or 1 if it is infinite, and its witnesses are among its elements. A diagram of any sets may be
//! added, so the choice of sets affects only completeness.

mod diagram;
mod majorities;
mod quantified;
mod reindexing;
mod sums;

use indexmap::{IndexMap, IndexSet};
use lang::sort::Sort;
use lang::typed::{Arithmetic, Binder, Comparison, Expr, ExprKind, Quantifier};

use self::majorities::Majorities;
use self::sums::Sums;
use super::super::clauses::Labeled;
use super::{Lowering, Polarity, equal, implies, not};
use crate::alpha::{Key, key};
use crate::expr;
use crate::rewrite::rewrite_closed;
use crate::size_test::{SizeTest, comprehension_base};
use crate::vc::{ArithOp, Term, VarId, VcSort};

/// The operands of measured sets are measured too, until there are this many sets.
const MAX_MEASURED: usize = 16;

/// Maximum number of measured sets that are compared with each other.
const MAX_COMPARED: usize = 4;

/// Maximum number of bounding supersets for which axioms about all subsets are stated.
const MAX_BOUNDS: usize = 2;

/// The label of the axioms about measured sets.
const LABEL: &str = "background:cardinality";

/// The sets whose cardinality or finiteness a VC mentions.
#[derive(Debug, Default)]
pub(super) struct MeasuredSets {
    /// The sets without bound variables, in order of occurrence.
    closed: IndexMap<Key, Expr>,
    /// Sets that formulas describe only implicitly; see `notice`.
    noticed: IndexMap<Key, Expr>,
    /// The sorts of the sets that depend on bound variables.
    open: IndexMap<String, Sort>,
    /// Those of them that are stated to be finite.
    bounded: IndexSet<Key>,
    /// Whether one of them is a filter, such as the holders of each lock.
    has_open_filter: bool,
    /// Whether a size is mentioned, and not only finiteness.
    is_counting: bool,
    /// The numbers of `closed` and `open` entries that have been axiomatized, and whether for counting.
    stated: (usize, usize, bool),
    /// The number of regions created, used for fresh names.
    n_regions: usize,
    /// The constant sets whose majorities are a predicate.
    majorities: IndexMap<Key, Majorities>,
    /// Sums over sets.
    sums: Sums,
}

impl MeasuredSets {
    fn progress(&self) -> (usize, usize, bool) {
        (self.closed.len(), self.open.len(), self.is_counting)
    }
}

fn at_least(term: &Term, number: i128) -> Term {
    Term::Le(Box::new(Term::Int(number)), Box::new(term.clone()))
}

fn at_most(left: &Term, right: &Term) -> Term {
    Term::Le(Box::new(left.clone()), Box::new(right.clone()))
}

fn arith(op: ArithOp, left: Term, right: Term) -> Term {
    Term::Arith(op, Box::new(left), Box::new(right))
}

/// The operands whose finiteness and size constrain those of `set`.
fn parts(set: &Expr) -> Vec<Expr> {
    use ExprKind as K;
    match &set.kind {
        K::SetMap(_, binders) => binders.iter().filter_map(|binder| binder.domain.clone()).collect(),
        K::SetFilter(binder, _) => binder.domain.iter().cloned().collect(),
        K::Powerset(of) | K::BigUnion(of) => vec![of.clone()],
        K::Product(sets) | K::RecordSet(_, _, sets) => sets.clone(),
        K::FunctionSet(domain, range) => vec![domain.clone(), range.clone()],
        K::Union(left, right) | K::Intersect(left, right) | K::Minus(left, right) => {
            vec![left.clone(), right.clone()]
        }
        K::If(_, then, otherwise) => vec![then.clone(), otherwise.clone()],
        _ => Vec::new(),
    }
}

/// The possible values of a variable: `a` and `b` in `x = a \/ x = b`.
fn one_of(formula: &Expr, is_variable: &impl Fn(&Expr) -> bool) -> Option<Vec<Expr>> {
    match &formula.kind {
        ExprKind::Or(parts) => {
            let items = parts.iter().map(|part| one_of(part, is_variable)).collect::<Option<Vec<_>>>()?;
            Some(items.concat())
        }
        ExprKind::Equal(left, right)
            if is_variable(left) && !expr::any(right, &mut |part| is_variable(part)) =>
        {
            Some(vec![right.clone()])
        }
        ExprKind::Equal(left, right)
            if is_variable(right) && !expr::any(left, &mut |part| is_variable(part)) =>
        {
            Some(vec![left.clone()])
        }
        _ => None,
    }
}

impl Lowering<'_> {
    /// Records that a set is measured.
    fn measure(&mut self, set: &Expr) {
        self.symbols.cancel_recording();
        if self.parameters(set).is_empty() {
            self.measured.closed.entry(key(set)).or_insert_with(|| set.clone());
        } else {
            let name = self.sort_name(&set.sort);
            self.measured.open.entry(name).or_insert_with(|| set.sort.clone());
            self.measured.has_open_filter |= matches!(set.kind, ExprKind::SetFilter(..));
            self.state_finite_if_bounded(set);
        }
    }

    /// Records the sets that a universal formula describes implicitly, because rewriting expanded them: the
    /// enumeration in `\A x \in S : x = a \/ x = b`, the range in `\A x \in S : a =< x /\ x =< b`, the
    /// power set in `\A x \in S : \A y \in x : y \in T`, and the image in `\A x \in S : f[x] \in T` and in
    /// `\A y \in T : \E x \in S : y = f[x]`.
    pub(super) fn notice(&mut self, binder: &Binder, body: &Expr) {
        use ExprKind as K;
        let Some(domain) = &binder.domain else { return };
        let is_variable = |e: &Expr| matches!(e.kind, K::Local(id) if id == binder.local);
        let (mut low, mut high) = (None, None);
        for part in expr::conjuncts(body) {
            if let Some(items) = one_of(&part, &is_variable) {
                // This depends on the rest of the VC.
                self.symbols.cancel_recording();
                if self.measured.closed.contains_key(&key(domain)) {
                    self.notice_set(Expr::new(K::SetEnum(items), domain.sort.clone(), body.span));
                }
            }
            match &part.kind {
                K::Compare(Comparison::LessEqual, bound, upper) if is_variable(upper) => {
                    low = Some(bound.clone());
                }
                K::Compare(Comparison::LessEqual, upper, bound) if is_variable(upper) => {
                    high = Some(bound.clone());
                }
                K::In(image, _) if !is_variable(image) => self.notice_image(image, binder),
                K::Quantifier(Quantifier::Forall, binders, inner) => {
                    if let ([Binder { local, domain: Some(of) }], K::In(member, set)) =
                        (&binders[..], &inner.kind)
                        && is_variable(of)
                        && matches!(member.kind, K::Local(id) if id == *local)
                    {
                        self.notice_set(Expr::new(K::Powerset(set.clone()), domain.sort.clone(), body.span));
                    }
                }
                K::Quantifier(Quantifier::Exists, binders, inner) => {
                    if let ([inner_binder], K::Equal(left, right)) = (binders.as_slice(), &inner.kind) {
                        let pairs = [(left, right), (right, left)];
                        if let Some((_, image)) = pairs.into_iter().find(|(upper, _)| is_variable(upper)) {
                            self.notice_image(image, inner_binder);
                        }
                    }
                }
                _ => {}
            }
        }
        if let (Some(low), Some(high)) = (low, high) {
            let range = Expr::new(K::Range(low, high), domain.sort.clone(), body.span);
            self.notice_set(range);
        }
    }

    fn notice_image(&mut self, image: &Expr, binder: &Binder) {
        if expr::mentions_free(image, binder.local) {
            let sort = Sort::Set(image.sort.clone().into());
            let set = ExprKind::SetMap(image.clone(), vec![binder.clone()]);
            self.notice_set(Expr::new(set, sort, image.span));
        }
    }

    fn notice_set(&mut self, set: Expr) {
        let depends = !self.parameters(&set).is_empty();
        let is_unbound = |id: &lang::typed::LocalId| !self.env.contains_key(id);
        if !depends && expr::free_locals(&set).iter().all(is_unbound) {
            self.symbols.noticed(&set);
            self.measured.noticed.entry(key(&set)).or_insert(set);
        }
    }

    /// Records a set that was noticed when a cached hypothesis was first lowered.
    pub(super) fn notice_again(&mut self, set: &Expr) {
        self.measured.noticed.entry(key(set)).or_insert_with(|| set.clone());
    }

    /// Measures the noticed sets that may constrain the sets already measured.
    fn measure_noticed(&mut self) {
        let mut n_measured = 0;
        for set in self.measured.noticed.values().cloned().collect::<Vec<_>>() {
            let has_peer = self.measured.open.contains_key(&self.sort_name(&set.sort))
                || self.measured.closed.values().any(|measured| measured.sort == set.sort);
            let mut domains = set.binders().iter().filter_map(|binder| binder.domain.as_ref());
            let concerns = has_peer && domains.all(|domain| self.measured.closed.contains_key(&key(domain)));
            if concerns && n_measured < MAX_BOUNDS {
                n_measured += 1;
                self.measure(&set);
            }
        }
    }

    /// `IsFiniteSet(set)`.
    pub(super) fn finite(&mut self, set: &Expr) -> Term {
        self.measure(set);
        let element = self.one(set);
        self.is_finite_set(&set.sort, element)
    }

    /// `Cardinality(set)`.
    pub(super) fn cardinality(&mut self, set: &Expr) -> Term {
        self.measure(set);
        self.measured.is_counting = true;
        let element = self.one(set);
        self.cardinality_of(&set.sort, element)
    }

    /// Lowers a [`SizeTest`] of a comprehension to an equivalent formula that does not measure it: the test about
    /// its members decides, unless the set is infinite.
    pub(super) fn size_test(&mut self, formula: &Expr, polarity: Polarity) -> Option<Term> {
        let test = SizeTest::of(formula)?;
        let base = comprehension_base(test.set)?;
        let members = rewrite_closed(self.program, &test.about_members(self.program)?);
        let members = self.formula(&members, polarity);
        if matches!(base.kind, ExprKind::Range(..)) {
            return Some(members);
        }
        let set = self.one(test.set);
        let is_finite = Term::Or(vec![self.finite(base), self.is_finite_set(&test.set.sort, set.clone())]);
        let size = self.cardinality_of(&test.set.sort, set);
        let mut sides = Vec::new();
        formula.for_each_child(&mut |side| {
            sides.push(Box::new(if let ExprKind::Int(bound) = side.kind {
                Term::Int(bound)
            } else {
                size.clone()
            }));
        });
        let [left, right] = sides.try_into().ok()?;
        let original = match formula.kind {
            ExprKind::Compare(Comparison::Less, ..) => Term::Lt(left, right),
            ExprKind::Compare(Comparison::LessEqual, ..) => Term::Le(left, right),
            _ => Term::Eq(left, right),
        };
        Some(if test.admits_many() {
            Term::And(vec![members, Term::Or(vec![is_finite, original])])
        } else {
            Term::Or(vec![members, Term::And(vec![not(is_finite), original])])
        })
    }

    /// Lowers the test that a filter of `S` is as large as `S`, together with what it says of a finite `S`: that all
    /// members pass. That form needs no diagram, which a filter with bound variables does not get.
    pub(super) fn unanimity(&mut self, formula: &Expr, polarity: Polarity) -> Option<Term> {
        let orders = match &formula.kind {
            ExprKind::Equal(left, right) => [(left, right), (right, left)],
            ExprKind::Compare(Comparison::LessEqual, low, high) => [(low, high); 2],
            _ => return None,
        };
        let all_pass = |(of_whole, of_part): (&Expr, &Expr)| {
            let (ExprKind::Cardinality(whole), ExprKind::Cardinality(part)) = (&of_whole.kind, &of_part.kind)
            else {
                return None;
            };
            let ExprKind::SetFilter(binder, test) = &part.kind else { return None };
            let is_of_whole = binder.domain.as_ref().is_some_and(|domain| key(domain) == key(whole));
            is_of_whole.then(|| (whole.clone(), expr::for_all(std::slice::from_ref(binder), test.clone())))
        };
        let (whole, all_pass) =
            orders.into_iter().find_map(all_pass).filter(|_| polarity != Polarity::Both)?;

        let [left, right] = [orders[0].0, orders[0].1].map(|side| self.one(side));
        let test =
            if let ExprKind::Equal(..) = formula.kind { equal(left, right) } else { at_most(&left, &right) };
        let (is_finite, all_pass) = (self.finite(&whole), self.formula(&all_pass, polarity));
        Some(if polarity == Polarity::Asserted {
            Term::And(vec![test, implies(is_finite, all_pass)])
        } else {
            Term::Or(vec![test, all_pass])
        })
    }

    fn is_finite_set(&mut self, sort: &Sort, element: Term) -> Term {
        let name = format!("finite:{}", self.sort_name(sort));
        self.predicate(&name, std::slice::from_ref(sort), vec![element])
    }

    fn cardinality_symbol(&self, sort: &Sort) -> String {
        format!("cardinality:{}", self.sort_name(sort))
    }

    fn cardinality_of(&mut self, sort: &Sort, element: Term) -> Term {
        let name = self.cardinality_symbol(sort);
        let sort = self.vc_sort(sort);
        let symbol = self.symbol(name, vec![sort], VcSort::Int);
        Term::App(symbol, vec![element])
    }

    /// Adds the axioms for the sets that were measured since the last call. `tier` is their relevance rank: the
    /// solver's first attempts get only the lowest tiers.
    pub(in super::super) fn state_sizes(&mut self, tier: u8, into: &mut Vec<Labeled>) {
        self.state_majorities(tier, false, into);
        // A later hypothesis may bound a set that was measured earlier.
        self.measure_noticed();
        let seen = self.measured.progress();
        into.extend(self.add_sum_axioms(tier));
        if seen == self.measured.stated {
            self.flush(tier, into);
            return;
        }
        self.measure_parts();
        let sets: Vec<Expr> = self.measured.closed.values().cloned().collect();
        let mut stated = Vec::new();
        for set in &sets {
            stated.extend(self.constructor_axioms(set));
            stated.extend(self.last_index_axiom(set, &sets));
            stated.extend(self.one_element_axiom(set));
        }
        let mut by_sort: IndexMap<String, Vec<Expr>> = IndexMap::new();
        for set in sets {
            by_sort.entry(self.sort_name(&set.sort)).or_default().push(set);
        }
        for sets in by_sort.values() {
            self.diagrams(sets, &mut stated);
        }
        if !stated.is_empty() {
            into.push(Labeled::axiom(LABEL, tier, Term::And(stated)));
        }
        let pairs: Vec<Term> = by_sort
            .values()
            .flat_map(|sets| sets.iter().take(if seen.2 { MAX_COMPARED } else { 0 }))
            .map(|set| self.two_element_axiom(set))
            .collect();
        if !pairs.is_empty() {
            into.push(Labeled::axiom(LABEL, tier.max(1), Term::And(pairs)));
        }
        for sort in self.measured.open.values().cloned().collect::<Vec<_>>() {
            let name = self.sort_name(&sort);
            let bounds: Vec<Expr> =
                by_sort.get(&name).into_iter().flatten().take(MAX_BOUNDS).cloned().collect();
            let all = self.all_sets(&sort, &bounds);
            // Label the clauses as a definition of the cardinality symbol, so that it becomes their trigger.
            into.push(Labeled::axiom(
                format!("definition:{}", self.cardinality_symbol(&sort)),
                tier.max(1),
                all,
            ));
        }
        self.measured.stated = self.measured.progress();
        self.flush(tier, into);
    }

    /// Measures the operands of the measured sets, where they constrain those sets.
    fn measure_parts(&mut self) {
        let mut next = self.measured.stated.0;
        while next < self.measured.closed.len() && self.measured.closed.len() < MAX_MEASURED {
            let Some((_, set)) = self.measured.closed.get_index(next) else { return };
            let set = set.clone();
            next += 1;
            for part in parts(&set) {
                let is_factor = matches!(
                    set.kind,
                    ExprKind::Product(_) | ExprKind::RecordSet(..) | ExprKind::FunctionSet(..)
                );
                let is_known = !is_factor && matches!(part.kind, ExprKind::SetEnum(_) | ExprKind::Builtin(_));
                let is_union = matches!(
                    set.kind,
                    ExprKind::Union(..) | ExprKind::Intersect(..) | ExprKind::Minus(..) | ExprKind::If(..)
                );
                // The atoms of a union are in the diagram anyway.
                if is_known || is_union && parts(&part).is_empty() {
                    continue;
                }
                self.measure(&part);
            }
        }
    }

    /// The axioms that relate the size and finiteness of a constructed set to those of its operands.
    fn constructor_axioms(&mut self, set: &Expr) -> Vec<Term> {
        use ExprKind as K;
        if !matches!(
            set.kind,
            K::SetMap(..)
                | K::Powerset(_)
                | K::BigUnion(_)
                | K::Product(_)
                | K::RecordSet(..)
                | K::FunctionSet(..)
        ) {
            return Vec::new();
        }
        let element = self.one(set);
        let finite = self.is_finite_set(&set.sort, element.clone());
        let size = self.cardinality_of(&set.sort, element);
        let of = parts(set);
        let mut premises = Vec::new();
        let mut sizes = Vec::new();
        for part in &of {
            let element = self.one(part);
            premises.push(self.is_finite_set(&part.sort, element.clone()));
            sizes.push(self.cardinality_of(&part.sort, element));
        }
        let premise = Term::And(premises.clone());
        let mut out = Vec::new();
        match (&set.kind, sizes.as_slice()) {
            (K::SetMap(image, binders), _) => {
                if binders.len() != of.len() {
                    return out;
                }
                out.push(implies(premise.clone(), finite));
                if let ([binder], [of_size]) = (binders.as_slice(), sizes.as_slice()) {
                    out.push(implies(premise.clone(), at_most(&size, of_size)));
                    let injective = self.injective(image, binder);
                    out.push(implies(Term::And(vec![premise, injective]), equal(size, of_size.clone())));
                }
            }
            (K::Powerset(_), [of_size]) => {
                out.push(equal(finite, premise.clone()));
                let power = self.power(&Term::Int(2), of_size);
                out.push(implies(premise, equal(size, power)));
            }
            (K::BigUnion(sets), _) => {
                let vars = self.fresh_vars(&set.sort);
                let var_terms: Vec<Term> = vars.iter().map(|(id, _)| Term::Var(*id)).collect();
                let Some(element) = var_terms.first().cloned() else { return out };
                let is_member = self.membership(&set.sort, &var_terms, sets, Polarity::Both);
                let is_finite = self.is_finite_set(&set.sort, element);
                let members = Self::quant(true, vars, implies(is_member, is_finite));
                out.push(implies(Term::And(vec![premise, members]), finite));
            }
            (K::Product(_), [left, right]) => {
                let product = arith(ArithOp::Mul, left.clone(), right.clone());
                out.push(implies(premise, Term::And(vec![finite, equal(size, product)])));
            }
            (K::FunctionSet(..), [from, to]) => {
                let power = self.power(to, from);
                let none = equal(from.clone(), Term::Int(0));
                let number = Term::Ite(Box::new(none), Box::new(Term::Int(1)), Box::new(power));
                out.push(implies(premise, Term::And(vec![finite, equal(size, number)])));
            }
            _ => out.push(implies(premise, finite)),
        }
        out
    }

    /// The size of `S \cup {e}` or `S \ {e}` for a finite `S`. A diagram implies it, but has room for few sets.
    fn one_element_axiom(&mut self, set: &Expr) -> Option<Term> {
        let (ExprKind::Union(rest, one) | ExprKind::Minus(rest, one)) = &set.kind else { return None };
        let ExprKind::SetEnum(items) = &one.kind else { return None };
        let [element] = &items[..] else { return None };
        let is_member =
            self.formula(&rewrite_closed(self.program, &expr::is_in(element, rest)), Polarity::Both);
        let [inside, outside] = if matches!(set.kind, ExprKind::Union(..)) { [0, 1] } else { [-1, 0] };
        let change = Term::Ite(is_member.into(), Term::Int(inside).into(), Term::Int(outside).into());
        let [(was_finite, old), (is_finite, new)] = [rest, set].map(|it| {
            let term = self.one(it);
            (self.is_finite_set(&set.sort, term.clone()), self.cardinality_of(&set.sort, term))
        });
        Some(implies(was_finite, Term::And(vec![is_finite, equal(new, arith(ArithOp::Add, old, change))])))
    }

    /// The size of `{k \in a..b : P(k)}` is that of `{k \in a..b - 1 : P(k)}`, plus 1 if `a =< b` and `P(b)`: both
    /// sets are finite, and differ at most in `b`. It is stated if a filter of the shorter range is measured too.
    fn last_index_axiom(&mut self, set: &Expr, measured: &[Expr]) -> Option<Term> {
        use ExprKind as K;
        let K::SetFilter(Binder { local, domain: Some(range) }, condition) = &set.kind else { return None };
        let K::Range(low, high) = &range.kind else { return None };
        let int = |kind| Expr::new(kind, Sort::Int, set.span);
        let before = int(K::Arithmetic(Arithmetic::Subtract, high.clone(), int(K::Int(1))));
        let before = rewrite_closed(self.program, &before);
        let shorter = Expr::new(K::Range(low.clone(), before), range.sort.clone(), range.span);
        let is_of_shorter = |other: &Expr| matches!(&other.kind, K::SetFilter(Binder { domain: Some(of), .. }, _) if key(of) == key(&shorter));
        if !measured.iter().any(is_of_shorter) {
            return None;
        }
        let rest = K::SetFilter(Binder { local: *local, domain: Some(shorter) }, condition.clone());
        let [whole, rest] = [set.clone(), Expr::new(rest, set.sort.clone(), set.span)].map(|it| {
            let element = self.one(&it);
            self.cardinality_of(&set.sort, element)
        });
        let has_last = [
            expr::formula(K::Compare(Comparison::LessEqual, low.clone(), high.clone()), set.span),
            expr::substitute_one(self.program, condition, *local, high),
        ];
        let has_last = rewrite_closed(self.program, &expr::and(has_last, set.span));
        let has_last = self.formula(&has_last, Polarity::Both);
        let last = Term::Ite(has_last.into(), Term::Int(1).into(), Term::Int(0).into());
        Some(equal(whole, arith(ArithOp::Add, rest, last)))
    }

    /// The formula that `image` is injective, for use as a premise.
    fn injective(&mut self, image: &Expr, binder: &Binder) -> Term {
        let fresh: Vec<Expr> = (0..2).map(|_| self.program.fresh_constant(binder.local)).collect();
        let images: Vec<Expr> =
            fresh.iter().map(|one| expr::substitute_one(self.program, image, binder.local, one)).collect();
        let binders = fresh
            .iter()
            .filter_map(|one| match &one.kind {
                ExprKind::Local(local) => Some(Binder { local: *local, domain: binder.domain.clone() }),
                _ => None,
            })
            .collect();
        let same = expr::implies(&expr::equal(&images[0], &images[1]), &expr::equal(&fresh[0], &fresh[1]));
        let injective = expr::quantifier(Quantifier::Forall, binders, same);
        let injective = rewrite_closed(self.program, &injective);
        self.formula(&injective, Polarity::Refuted)
    }

    /// A finite set has two distinct elements if and only if its size is at least 2.
    fn two_element_axiom(&mut self, set: &Expr) -> Term {
        let Sort::Set(inner) = &set.sort else { return Term::Bool(true) };
        let set_term = self.one(set);
        let (finite, size) =
            (self.is_finite_set(&set.sort, set_term.clone()), self.cardinality_of(&set.sort, set_term));
        let has_two = at_least(&size, 2);
        let different = |this: &mut Self| {
            let (mut vars, left) = this.element_variable(inner);
            let (more, right) = this.element_variable(inner);
            vars.extend(more);
            let members = [this.in_atom(inner, &left, set), this.in_atom(inner, &right, set)];
            let same = this.components_equal(inner, &left, &right, Polarity::Asserted);
            (vars, members, same)
        };
        let (vars, [left, right], same) = different(self);
        let premise = Term::And(vec![finite.clone(), left, right]);
        let up = Self::quant(true, vars, implies(premise, Term::Or(vec![same, has_two.clone()])));
        let (vars, [left, right], same) = different(self);
        let witnesses = Self::quant(false, vars, Term::And(vec![left, right, not(same)]));
        Term::And(vec![up, implies(Term::And(vec![finite, has_two]), witnesses)])
    }

    fn element_variable(&mut self, sort: &Sort) -> (Vec<(VarId, VcSort)>, Vec<Term>) {
        let vars = self.fresh_vars(sort);
        let var_terms = vars.iter().map(|(id, _)| Term::Var(*id)).collect();
        (vars, var_terms)
    }

    fn included_in(&mut self, inner: &Sort, set: &Term, whole: &Expr) -> Term {
        let (vars, element) = self.element_variable(inner);
        let is_member = self.member(inner, &element, set.clone());
        let in_whole = self.in_atom(inner, &element, whole);
        Self::quant(true, vars, implies(is_member, in_whole))
    }
}
