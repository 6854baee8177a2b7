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
mod points;
mod quantified;
mod reindexing;
mod sums;

use indexmap::{IndexMap, IndexSet};
use lang::sort::Sort;
use lang::typed::alpha::{Key, key};
use lang::typed::{Binder, Comparison, Expr, ExprKind, Quantifier};

use self::majorities::Majorities;
use self::sums::Sums;
use super::super::clauses::Labeled;
use super::laws::Law;
use super::{Lowering, Polarity, equal, implies, not};
use crate::decompose::tier::REMOTE;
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
        if self.is_in_law {
            return;
        }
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
        self.measured.is_counting |= !self.is_in_law;
        let element = self.one(set);
        self.cardinality_of(&set.sort, element)
    }

    /// Lowers the comparisons of sizes that have a simpler form.
    pub(super) fn comparison_of_size(&mut self, formula: &Expr, polarity: Polarity) -> Option<Term> {
        if self.is_in_law {
            return None;
        }
        let test = self.size_test(formula, polarity).or_else(|| self.majority(formula));
        test.or_else(|| self.unanimity(formula, polarity))
    }

    /// Lowers a [`SizeTest`] of a comprehension to an equivalent formula that does not measure it: the test about
    /// its members decides, unless the set is infinite.
    fn size_test(&mut self, formula: &Expr, polarity: Polarity) -> Option<Term> {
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
    fn unanimity(&mut self, formula: &Expr, polarity: Polarity) -> Option<Term> {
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
        let nonlinear: Vec<Term> = sets.iter().flat_map(|set| self.nonlinear_laws(set)).collect();
        if !nonlinear.is_empty() {
            into.push(Labeled::axiom(LABEL, tier.max(REMOTE), Term::And(nonlinear)));
        }

        let mut stated = Vec::new();
        for set in &sets {
            stated.extend(self.constructor_axioms(set));
            // A filter that is the only one of its sort is compared with no other.
            let is_rival = |it: &&Expr| it.sort == set.sort && matches!(it.kind, ExprKind::SetFilter(..));
            if seen.2 && sets.iter().filter(is_rival).count() > 1 {
                stated.extend(self.memberships_of_points(set));
            }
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
            .flat_map(|set| self.laws_of_sets(Law::TwoMembers, &[set], &[]))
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

    /// A group of laws about these sets and elements.
    fn laws_of_sets(&mut self, group: Law, sets: &[&Expr], elements: &[&Expr]) -> Vec<Term> {
        let sorts: Vec<&Sort> = sets
            .iter()
            .filter_map(|it| if let Sort::Set(member) = &it.sort { Some(&**member) } else { None })
            .collect();
        self.laws(group, &sorts, &[sets, elements].concat())
    }

    /// The axioms that relate the size and finiteness of a constructed set to those of its operands.
    fn constructor_axioms(&mut self, set: &Expr) -> Vec<Term> {
        use ExprKind as K;
        match &set.kind {
            // A diagram implies these, but has room for few sets.
            K::Union(rest, one) | K::Minus(rest, one) => {
                let group = if matches!(set.kind, K::Union(..)) { Law::OneMore } else { Law::OneLess };
                match &one.kind {
                    K::SetEnum(items) if items.len() == 1 => self.laws_of_sets(group, &[rest], &[&items[0]]),
                    _ => Vec::new(),
                }
            }
            K::SetMap(_, binders) if binders.iter().any(|it| it.domain.is_none()) => Vec::new(),
            K::SetMap(..)
            | K::BigUnion(_)
            | K::Powerset(_)
            | K::Product(_)
            | K::RecordSet(..)
            | K::FunctionSet(..) => self.schematic_axioms(set),
            _ => Vec::new(),
        }
    }

    /// The laws that give the size of a constructed set as a product or a power, which solvers are weak on.
    fn nonlinear_laws(&mut self, set: &Expr) -> Vec<Term> {
        match &set.kind {
            ExprKind::Powerset(of) => self.laws_of_sets(Law::Powerset, &[of], &[]),
            ExprKind::Product(sets) if sets.len() == 2 => {
                self.laws_of_sets(Law::Product, &[&sets[0], &sets[1]], &[])
            }
            ExprKind::FunctionSet(from, to) => self.laws_of_sets(Law::Functions, &[from, to], &[]),
            _ => Vec::new(),
        }
    }

    /// The finiteness of a set whose operands are finite, and the size of an image.
    fn schematic_axioms(&mut self, set: &Expr) -> Vec<Term> {
        let mut finite_with_size = |set: &Expr| {
            let element = self.one(set);
            (self.is_finite_set(&set.sort, element.clone()), self.cardinality_of(&set.sort, element))
        };
        let (finite, size) = finite_with_size(set);
        let (premises, sizes): (Vec<Term>, Vec<Term>) = parts(set).iter().map(finite_with_size).unzip();
        let premise = Term::And(premises);

        match (&set.kind, set.binders(), sizes.as_slice()) {
            (ExprKind::SetMap(image, _), [binder], [of_size]) => {
                let injective = self.injective(image, binder);
                vec![
                    implies(premise.clone(), finite),
                    implies(premise.clone(), at_most(&size, of_size)),
                    implies(Term::And(vec![premise, injective]), equal(size, of_size.clone())),
                ]
            }
            (ExprKind::BigUnion(sets), ..) => {
                let (vars, member) = self.set_variable(&set.sort);
                let is_member =
                    self.membership(&set.sort, std::slice::from_ref(&member), sets, Polarity::Both);
                let is_finite = self.is_finite_set(&set.sort, member);
                let members = Self::quant(true, vars, implies(is_member, is_finite));
                vec![implies(Term::And(vec![premise, members]), finite)]
            }
            _ => vec![implies(premise, finite)],
        }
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

    fn element_variable(&mut self, sort: &Sort) -> (Vec<(VarId, VcSort)>, Vec<Term>) {
        let vars = self.fresh_vars(sort);
        let var_terms = vars.iter().map(|(id, _)| Term::Var(*id)).collect();
        (vars, var_terms)
    }
}
