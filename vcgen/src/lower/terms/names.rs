//! Introduces fresh symbols (*names*) for set, function and `CHOOSE` expressions (*descriptions*), with their
//! defining axioms.
//!
//! The *parts* of a description are the plain values in it, and its *body* is the rest (see `instances.rs`).

use lang::sort::Sort;
use lang::typed::alpha::key_with;
use lang::typed::{Binder, Expr, ExprKind, Form, LocalId};

use super::instances::AbstractedDescription;
use super::sequences::is_of_numbers;
use super::{Lowering, NAME, Polarity, equal, implies};
use crate::expr;
use crate::program::Program;
use crate::rewrite::rewrite_closed;
use crate::vc::Term;
use crate::well_definedness::is_choose_outside;

/// A description with its symbol.
struct NamedDescription {
    /// The applications of the symbol, one for each component.
    terms: Vec<Term>,
    /// The expression that the symbol denotes, for all values of the parameters.
    described: Expr,
    parameters: Vec<LocalId>,
    name: String,
    /// Whether this is its first occurrence.
    is_new: bool,
}

/// The elements that are explicitly added or removed: `x` in `S \cup {x}` and in `S \ {x}`.
fn explicit_elements(set: &Expr) -> Vec<Expr> {
    use ExprKind as K;
    let (K::Union(_, right) | K::Minus(_, right)) = &set.kind else { return Vec::new() };
    match &right.kind {
        K::SetEnum(items) => items.clone(),
        _ => Vec::new(),
    }
}

impl Lowering<'_> {
    /// The bound variables that are free in an expression; its name is a function of these.
    pub(super) fn parameters(&self, e: &Expr) -> Vec<LocalId> {
        expr::free_locals(e).into_iter().filter(|id| self.bound.contains(id)).collect()
    }

    /// The application of a description's symbol. Descriptions known to share a body are one function of
    /// their parts; any other is a function of its bound variables.
    fn name_symbols(&mut self, prefix: &str, e: &Expr) -> NamedDescription {
        self.symbols.cancel_recording();
        let parameters = self.parameters(e);
        let key = (key_with(e, &parameters), e.sort.clone());
        let body_of = |it: &AbstractedDescription| (key_with(&it.body, &it.parameters), e.sort.clone());
        let mut whole = AbstractedDescription::of(self.program, e);
        let mut body = body_of(&whole);
        if matches!(e.kind, ExprKind::Function(..)) && e.has(Form::State) {
            let general = AbstractedDescription::with_whole_variables(self.program, e);
            let general_body = body_of(&general);
            if self.repeated.contains(&general_body) {
                (whole, body) = (general, general_body);
            } else if general_body != body {
                self.general_bodies.insert(general_body);
            }
        }
        let (key, described, parameters, args) = if self.repeated.contains(&body) {
            let args = whole.values.iter().flat_map(|value| self.term(value)).collect();
            (body, whole.body, whole.parameters, args)
        } else {
            self.bodies.entry(body).or_default().insert(key.clone());
            let args: Vec<Term> = parameters.iter().flat_map(|id| self.local(*id)).collect();
            (key, e.clone(), parameters, args)
        };
        let is_new = !self.named.contains_key(&key);
        let next = self.named.len();
        let number = *self.named.entry(key).or_insert(next);
        let name = format!("{prefix}{number}");
        let sorts: Vec<Sort> = parameters.iter().map(|id| self.program.sort_of(*id)).collect();
        let terms = self.apply_symbols(&name, &sorts, &args, &e.sort);
        NamedDescription { terms, described, parameters, name, is_new }
    }

    /// Records a description; returns whether this is its first occurrence.
    pub(super) fn is_first(&mut self, e: &Expr) -> bool {
        self.symbols.cancel_recording();
        let key = (key_with(e, &self.parameters(e)), e.sort.clone());
        let next = self.named.len();
        self.named.insert(key, next).is_none()
    }

    /// An unconstrained value, which is the same for the same description.
    pub(super) fn unspecified(&mut self, e: &Expr) -> Vec<Term> {
        self.name_symbols("unspecified!", e).terms
    }

    /// A name for a value, adding its defining axiom at the first occurrence.
    pub(super) fn name(&mut self, e: &Expr) -> Vec<Term> {
        let NamedDescription { terms, described, parameters, name, is_new } = self.name_symbols(NAME, e);
        if is_new {
            // The axiom quantifies over the parameters itself, so the outer bindings do not apply.
            let saved = std::mem::take(&mut self.bound);
            let was_in_law = std::mem::take(&mut self.is_in_law);
            let (vars, body) = self.binding(&parameters, |this| this.defining(&described));
            self.is_in_law = was_in_law;
            self.bound = saved;
            if let Some(body) = body {
                self.axioms.push((format!("definition:{name}"), Self::quant(true, vars, body)));
            }
        }
        terms
    }

    pub(super) fn defining(&mut self, e: &Expr) -> Option<Term> {
        use ExprKind as K;
        let name_terms = self.name_symbols(NAME, e).terms;
        match (&e.kind, &e.sort) {
            (K::Choose(binder, body), _) => Some(self.choice(&name_terms, binder, body)),
            (_, Sort::Bool) => Some(equal(name_terms.first().cloned()?, self.formula(e, Polarity::Both))),
            (_, Sort::Set(inner)) => {
                let vars = self.fresh_vars(inner);
                let element: Vec<Term> = vars.iter().map(|(id, _)| Term::Var(*id)).collect();
                let member = self.member(inner, &element, name_terms.first().cloned()?);
                let described = self.membership(inner, &element, e, Polarity::Both);
                let contents = Self::quant(true, vars, equal(member, described));
                // Also state the axiom at `x` for `S \ {x}`: it is useful even if no term `x \in S \ {x}`
                // exists to trigger it.
                let listed = if self.bound.is_empty() { Vec::new() } else { explicit_elements(e) };
                let of_listed = listed.into_iter().map(|item| {
                    let item = self.term(&item);
                    let member = self.member(inner, &item, name_terms[0].clone());
                    equal(member, self.membership(inner, &item, e, Polarity::Both))
                });
                Some(Term::And(std::iter::once(contents).chain(of_listed).collect()))
            }
            (_, Sort::Function(from, to)) => {
                let function = name_terms.first().cloned()?;
                let vars = self.fresh_vars(from);
                let argument: Vec<Term> = vars.iter().map(|(id, _)| Term::Var(*id)).collect();
                let inside = self.in_domain_of(from, to, &argument, function.clone());
                let described = self.in_domain(from, &argument, e);
                let value = self.apply_element(from, to, &argument, function);
                let described_value = self.value_at(from, to, &argument, e)?;
                let same = self.components_equal(to, &value, &described_value, Polarity::Asserted);
                let body = Term::And(vec![equal(inside.clone(), described), implies(inside, same)]);
                let contents = Self::quant(true, vars, body);
                let length = if is_of_numbers(from) && self.has_lengths {
                    name_terms.first().and_then(|name_terms| self.named_length(name_terms, e))
                } else {
                    None
                };
                Some(Term::And(std::iter::once(contents).chain(length).collect()))
            }
            _ => None,
        }
    }

    /// The value of a function expression at an argument in its domain.
    pub(super) fn value_at(
        &mut self,
        from: &Sort,
        to: &Sort,
        argument: &[Term],
        function: &Expr,
    ) -> Option<Vec<Term>> {
        use ExprKind as K;
        match &function.kind {
            K::Function(binder, body) => {
                Some(self.with_local(binder.local, argument, |this| this.term(body)))
            }
            K::Except(base, at, value) => {
                let at = self.term(at);
                let here = self.components_equal(from, argument, &at, Polarity::Both);
                let new = self.term(value);
                let old = match &base.kind {
                    K::Function(..) | K::Except(..) => self.value_at(from, to, argument, base)?,
                    _ => self.apply_function(from, to, argument, base),
                };
                Some(Self::ite(&here, new, old))
            }
            K::Sequence(items) => match self.item(argument, items) {
                Some(value) => Some(value),
                None => Some(self.apply_function(from, to, argument, function)),
            },
            K::Variable(..) | K::Constant(_) => Some(self.apply_function(from, to, argument, function)),
            _ => None,
        }
    }

    /// A sufficient condition for `\E x \in S : P`, if that asks for a greatest or least element.
    /// `has_bound` is a further reason for a nonempty set to have one.
    pub(super) fn has_extreme(
        &mut self,
        binder: &Binder,
        body: &Expr,
        has_bound: Option<Term>,
    ) -> Option<Term> {
        let [has_some, is_bounded] = crate::extremes::sufficient_conditions(self.program, binder, body)?;
        let is_made = binder
            .domain
            .as_ref()
            .is_some_and(|set| matches!(set.kind, ExprKind::SetMap(..) | ExprKind::Union(..)));
        let has_some = if is_made { rewrite_closed(self.program, &has_some) } else { has_some };
        let parts = [has_some, rewrite_closed(self.program, &is_bounded)];
        let [has_some, is_bounded] = parts.map(|part| self.formula(&part, Polarity::Refuted));
        let is_bounded = match has_bound {
            Some(has_bound) => Term::Or(vec![is_bounded, has_bound]),
            None => is_bounded,
        };
        Some(Term::And(vec![has_some, is_bounded]))
    }

    /// The axiom of `CHOOSE`: the chosen value satisfies the predicate if any value does. For sets, rewriting
    /// first tries the empty set as a witness; if that works, the solver need not find one.
    pub(super) fn choice(&mut self, name_terms: &[Term], binder: &Binder, body: &Expr) -> Term {
        let sort = self.program.sort_of(binder.local);
        let property = |this: &mut Self, element: &[Term], polarity| {
            let mut parts = Vec::new();
            if let Some(domain) = &binder.domain {
                parts.push(this.membership(&sort, element, domain, polarity));
            }
            parts.push(this.with_local(binder.local, element, |this| this.formula(body, polarity)));
            Term::And(parts)
        };
        let chosen = property(self, name_terms, Polarity::Asserted);
        if is_choose_outside(self.program, binder, body) {
            return chosen;
        }
        if let Sort::Set(_) = sort {
            let empty = Expr::new(ExprKind::SetEnum(Vec::new()), sort.clone(), body.span);
            let mut parts = vec![expr::substitute_one(self.program, body, binder.local, &empty)];
            parts.extend(binder.domain.iter().map(|domain| expr::is_in(&empty, domain)));
            let holds = rewrite_closed(self.program, &expr::and(parts, body.span));
            if expr::is_bool(&holds, true) {
                return chosen;
            }
        }
        if let Some(guards) = case_guards(binder, body) {
            let guards = guards.iter().map(|guard| self.formula(guard, Polarity::Refuted)).collect();
            return implies(Term::Or(guards), chosen);
        }
        let vars = self.fresh_vars(&sort);
        let element: Vec<Term> = vars.iter().map(|(id, _)| Term::Var(*id)).collect();
        let exists = property(self, &element, Polarity::Refuted);
        let mut exists = Self::quant(false, vars, exists);
        // The solver would not think of trying a literal that occurs nowhere else.
        let listed = binder.domain.as_ref().map_or_default(|set| listed_candidates(self.program, set));
        if (1..=MAX_CANDIDATES).contains(&listed.len()) {
            let is_witness = |item: &Expr| {
                let item = self.term(item);
                property(self, &item, Polarity::Refuted)
            };
            exists = Term::Or(listed.iter().map(is_witness).chain([exists]).collect());
        }
        let boundedness = name_terms.first().and_then(|name| self.boundedness(name, binder, body));
        let (has_bound, axiom) = boundedness.map(|[has_bound, axiom]| (has_bound, axiom)).unzip();
        let stated = match self.has_extreme(binder, body, has_bound) {
            Some(suffices) => implies(Term::Or(vec![exists, suffices]), chosen),
            None => implies(exists, chosen),
        };
        match axiom {
            Some(axiom) => Term::And(vec![stated, axiom]),
            None => stated,
        }
    }
}

/// The maximum number of listed values that are tried as witnesses of a `CHOOSE`.
const MAX_CANDIDATES: usize = 8;

/// The values of the enumeration from which a set is selected, if there is one.
fn listed_candidates(program: &Program, set: &Expr) -> Vec<Expr> {
    match &set.kind {
        ExprKind::SetEnum(items) => items.clone(),
        ExprKind::Minus(whole, _) | ExprKind::SetFilter(Binder { domain: Some(whole), .. }, _) => {
            listed_candidates(program, whole)
        }
        ExprKind::RecordSet(union, variant, _) => {
            let members = set.as_conversion(&program.module.sorts).map(|it| listed_candidates(program, it));
            members.iter().flatten().map(|item| item.injected(*union, *variant)).collect()
        }
        _ => Vec::new(),
    }
}

/// The guards of a `CHOOSE` that encodes a `CASE`: `CHOOSE v : (p /\ v = a) \/ (q /\ v = b)` has a witness if
/// `p \/ q`.
fn case_guards(binder: &Binder, body: &Expr) -> Option<Vec<Expr>> {
    let ExprKind::Or(cases) = &body.kind else { return None };
    let is_value = |part: &Expr| match &part.kind {
        ExprKind::Equal(name, value) => {
            matches!(name.kind, ExprKind::Local(id) if id == binder.local)
                && !expr::mentions_free(value, binder.local)
        }
        _ => false,
    };
    let guard = |case: &Expr| {
        let (values, guards): (Vec<Expr>, Vec<Expr>) = expr::conjuncts(case).into_iter().partition(is_value);
        let is_one = values.len() == 1 && !guards.iter().any(|part| expr::mentions_free(part, binder.local));
        is_one.then(|| expr::and(guards, case.span))
    };
    if binder.domain.is_some() {
        return None;
    }
    cases.iter().map(guard).collect()
}
