//! Translates expressions to first-order terms; the encoding is described in [`super`].
//!
//! A *description* is a set, record, function or `CHOOSE` expression. Where the verification condition (VC)
//! needs it as a value, it is replaced by a fresh symbol, its *name*, with a defining axiom.

mod arithmetic;
mod bounds;
mod cardinality;
mod contents;
pub(super) mod declared;
mod equality;
mod indices;
mod instances;
mod laws;
mod membership;
mod miniscoping;
mod names;
mod records;
mod sequences;
mod symbols;
mod unions;

use std::collections::{BTreeMap, BTreeSet};

use indexmap::IndexSet;
use lang::ids::Id;
use lang::sort::Sort;
use lang::typed::alpha::Key;
use lang::typed::{Binder, Comparison, Expr, ExprKind, Form, LocalId, Quantifier};

use super::clauses::{Labeled, Lowered};
use super::templates::{Recording, Templates};
use super::{contains_form, levels};
use crate::expr;
use crate::obligation::Obligation;
use crate::program::Program;
use crate::rewrite::rewrite_closed;
use crate::vc::{ArithOp, Quant, SymbolId, Term, VarId, Vc, VcSort};
use cardinality::MeasuredSets;
use symbols::Symbols;

/// The name prefix of the symbols that name descriptions.
pub(super) const NAME: &str = "name!";

/// The name prefix of string constants.
const STRING: &str = "string:";

/// Above this number of strings, their distinctness is not stated pairwise.
const MANY_STRINGS: usize = 64;

/// The name prefix of domain predicates.
pub(super) const DOMAIN: &str = "DOMAIN";

/// A description up to alpha-equivalence, and its sort.
type DescriptionKey = (Key, Sort);

/// A set of description bodies: descriptions with their *parts*, the plain values in them, abstracted to
/// parameters.
pub(super) type Bodies = BTreeSet<DescriptionKey>;

/// The polarity of a formula: assumed, to be proved, or both.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(super) enum Polarity {
    /// Assumed.
    Asserted,
    /// To be proved.
    Refuted,
    /// Both.
    Both,
}

impl Polarity {
    fn flip(self) -> Self {
        match self {
            Self::Asserted => Self::Refuted,
            Self::Refuted => Self::Asserted,
            Self::Both => Self::Both,
        }
    }
}

/// The state of lowering one obligation.
#[expect(clippy::struct_excessive_bools, reason = "the flags are independent")]
pub(super) struct Lowering<'p> {
    program: &'p Program,
    pub(super) vc: Vc,
    symbols: Symbols,
    /// The current terms for each bound variable.
    env: BTreeMap<LocalId, Vec<Term>>,
    /// The constants for rigid (free) variables.
    rigid: BTreeMap<LocalId, Vec<Term>>,
    bound: Vec<LocalId>,
    n_vars: usize,
    named: BTreeMap<DescriptionKey, usize>,
    /// The descriptions seen so far, grouped by body.
    bodies: BTreeMap<DescriptionKey, Bodies>,
    /// The bodies that descriptions have if whole state variables count as parts.
    general_bodies: Bodies,
    /// The bodies that a previous pass found to be shared by several descriptions.
    repeated: Bodies,
    strings: IndexSet<SymbolId>,
    /// Defining axioms of names, not yet labeled.
    axioms: Vec<(String, Term)>,
    /// The axioms of the union sort (see `unions.rs`) that are stated for all values.
    stated_axioms: BTreeSet<String>,
    /// The set and function sorts over which some formula quantifies universally, after accounting for
    /// polarity.
    quantified_sorts: BTreeSet<Sort>,
    /// Sets under `Cardinality` and `IsFiniteSet`.
    measured: MeasuredSets,
    /// Whether the obligation mentions lengths; if not, no length axioms are needed.
    has_lengths: bool,
    /// Whether the exact elements of sets of size one or two matter.
    counts_few: bool,
    /// Whether the goal is being lowered.
    pub(super) is_in_goal: bool,
    /// Whether a law is being lowered. Its terms stay as they are written, and ask for no further laws.
    is_in_law: bool,
}

fn not(term: Term) -> Term {
    Term::Not(Box::new(term))
}

fn implies(premise: Term, conclusion: Term) -> Term {
    Term::Implies(Box::new(premise), Box::new(conclusion))
}

fn equal(left: Term, right: Term) -> Term {
    Term::Eq(Box::new(left), Box::new(right))
}

impl<'p> Lowering<'p> {
    pub(super) fn new(program: &'p Program, obligation: &Obligation, repeated: Bodies) -> Self {
        Self {
            program,
            vc: Vc::default(),
            symbols: Symbols::default(),
            env: BTreeMap::new(),
            rigid: BTreeMap::new(),
            bound: Vec::new(),
            n_vars: 0,
            named: BTreeMap::new(),
            bodies: BTreeMap::new(),
            general_bodies: Bodies::new(),
            repeated,
            strings: IndexSet::new(),
            axioms: Vec::new(),
            stated_axioms: BTreeSet::new(),
            quantified_sorts: BTreeSet::new(),
            measured: MeasuredSets::default(),
            is_in_goal: false,
            is_in_law: false,
            has_lengths: contains_form(obligation, Form::Length),
            counts_few: contains_form(obligation, Form::SmallCardinality),
        }
    }

    /// The bodies that are shared by several descriptions with different parts.
    pub(super) fn bodies(&self) -> Bodies {
        let repeated = self
            .bodies
            .iter()
            .filter(|(body, descriptions)| descriptions.len() > 1 || self.general_bodies.contains(body));
        repeated.map(|(body, _)| body.clone()).collect()
    }

    /// Moves the axioms created since the last call to the labeled formulas.
    pub(super) fn flush(&mut self, tier: u8, into: &mut Vec<Labeled>) {
        for (label, axiom) in self.axioms.drain(..) {
            into.push(Labeled::axiom(label, tier, axiom));
        }
    }

    /// The axiom that distinct string literals are different. A solver expands `distinct` pairwise, so many
    /// strings are instead numbered in binary, which takes a logarithmic number of facts per string.
    pub(super) fn strings_differ(&mut self) -> Option<Term> {
        let strings: Vec<Term> = self.strings.iter().map(|id| Term::App(*id, Vec::new())).collect();
        if strings.len() <= MANY_STRINGS {
            return (strings.len() > 1).then_some(Term::Distinct(strings));
        }
        let sort = self.vc_sort(&Sort::Str);
        let mut facts = Vec::new();
        for bit in 0..strings.len().bit_width() {
            let is_set = self.symbol(format!("bit!{bit}"), vec![sort], VcSort::Bool);
            facts.extend(strings.iter().enumerate().map(|(number, string)| {
                let fact = Term::App(is_set, vec![string.clone()]);
                if number >> bit & 1 == 1 { fact } else { Term::Not(Box::new(fact)) }
            }));
        }
        Some(Term::And(facts))
    }

    // Binding.

    fn fresh_vars(&mut self, sort: &Sort) -> Vec<(VarId, VcSort)> {
        self.vc_sorts(sort)
            .into_iter()
            .map(|sort| {
                self.n_vars += 1;
                (VarId::from_index(self.n_vars), sort)
            })
            .collect()
    }

    /// Runs `body` with locals bound to fresh variables.
    fn binding<T>(
        &mut self,
        locals: &[LocalId],
        body: impl FnOnce(&mut Self) -> T,
    ) -> (Vec<(VarId, VcSort)>, T) {
        let depth = self.bound.len();
        let mut vars = Vec::new();
        let mut saved = Vec::new();
        for local in locals {
            let local_vars = self.fresh_vars(&self.program.sort_of(*local));
            let terms = local_vars.iter().map(|(id, _)| Term::Var(*id)).collect();
            saved.push((*local, self.env.insert(*local, terms)));
            self.bound.push(*local);
            vars.extend(local_vars);
        }
        let result = body(self);
        // Nested binders have restored their own entries; restore the outer values.
        for (local, terms) in saved.into_iter().rev() {
            match terms {
                Some(terms) => self.env.insert(local, terms),
                None => self.env.remove(&local),
            };
        }
        self.bound.truncate(depth);
        (vars, result)
    }

    fn quant(forall: bool, vars: Vec<(VarId, VcSort)>, body: Term) -> Term {
        if vars.is_empty() {
            return body;
        }
        Term::Quant(Box::new(Quant { forall, vars, triggers: Vec::new(), body, name: String::new() }))
    }

    fn local(&mut self, id: LocalId) -> Vec<Term> {
        if let Some(terms) = self.env.get(&id) {
            return terms.clone();
        }
        if let Some(terms) = self.rigid.get(&id) {
            self.symbols.touch_all(terms);
            return terms.clone();
        }
        let symbol = self.program.local(id);
        let name = format!("{}#{}", symbol.name, id.index());
        let terms = self.apply_symbols(&name, &[], &[], &symbol.sort);
        self.rigid.insert(id, terms.clone());
        terms
    }

    // Formulas.

    /// Lowers a hypothesis, using its cached clauses (its template) if there are any. At its second
    /// occurrence, it is recorded for caching.
    pub(super) fn hypothesis(&mut self, label: &str, formula: &Expr) -> Lowered {
        let templates = &self.program.templates;
        let identity = Templates::identity(formula, label, self.has_lengths);
        let known = templates.find(&identity);
        if let Some(template) = known {
            let base = self.n_vars;
            let numbers = template.replay(self, base);
            self.n_vars += template.n_vars;
            for set in &template.noticed {
                self.notice_again(set);
            }
            return Lowered::Known(template, numbers);
        }
        if !templates.record_occurrence(&identity) {
            return Lowered::Plain(self.formula(formula, Polarity::Asserted));
        }
        let base = self.n_vars;
        self.symbols.start_recording();
        let term = self.formula(formula, Polarity::Asserted);
        let Some((touched, noticed)) = self.symbols.finish_recording() else { return Lowered::Plain(term) };
        let n_vars = self.n_vars - base;
        let formula = formula.clone();
        Lowered::New(term, Box::new(Recording { identity, formula, touched, noticed, base, n_vars }))
    }

    pub(super) fn formula(&mut self, e: &Expr, polarity: Polarity) -> Term {
        use ExprKind as K;
        if let Some(test) = self.comparison_of_size(e, polarity) {
            return test;
        }
        match &e.kind {
            K::Bool(value) => Term::Bool(*value),
            K::Not(inner) => not(self.formula(inner, polarity.flip())),
            K::And(items) => Term::And(items.iter().map(|item| self.formula(item, polarity)).collect()),
            K::Or(items) => Term::Or(items.iter().map(|item| self.formula(item, polarity)).collect()),
            K::Implies(premise, conclusion) => {
                implies(self.formula(premise, polarity.flip()), self.formula(conclusion, polarity))
            }
            K::Iff(left, right) => {
                equal(self.formula(left, Polarity::Both), self.formula(right, Polarity::Both))
            }
            K::If(condition, then, otherwise) => Term::Ite(
                Box::new(self.formula(condition, Polarity::Both)),
                Box::new(self.formula(then, polarity)),
                Box::new(self.formula(otherwise, polarity)),
            ),
            K::Quantifier(q, binders, body) => self.quantifier(*q, binders, body, polarity),
            K::In(element, set) => {
                let terms = self.term(element);
                self.member_of(&element.sort, &terms, set, polarity)
            }
            K::Equal(left, right) => self.equality(left, right, polarity),
            K::IsFinite(set) => self.finite(set),
            K::IsSequence(function) => self.is_sequence(function),
            K::Compare(op, left, right) => {
                let (left, right) = (Box::new(self.one(left)), Box::new(self.one(right)));
                match op {
                    Comparison::Less => Term::Lt(left, right),
                    Comparison::LessEqual => Term::Le(left, right),
                }
            }
            K::SubsetEq(..) | K::Unchanged(_) | K::ActionBox(..) => {
                let rewritten = rewrite_closed(self.program, e);
                if matches!(rewritten.kind, K::SubsetEq(..) | K::Unchanged(_) | K::ActionBox(..)) {
                    self.one_of(e)
                } else {
                    self.formula(&rewritten, polarity)
                }
            }
            _ => self.one_of(e),
        }
    }

    /// Lowers a membership. A law uses the name of a constructed set, as the Venn diagrams do.
    fn member_of(&mut self, sort: &Sort, element: &[Term], set: &Expr, polarity: Polarity) -> Term {
        if self.is_in_law {
            self.in_atom(sort, element, set)
        } else {
            self.membership(sort, element, set, polarity)
        }
    }

    fn one_of(&mut self, e: &Expr) -> Term {
        self.term_of(e).into_iter().next().unwrap_or(Term::Bool(true))
    }

    fn quantifier(&mut self, q: Quantifier, binders: &[Binder], body: &Expr, polarity: Polarity) -> Term {
        if polarity == Polarity::Asserted
            && !self.is_in_law
            && let Some(miniscoped) = miniscoping::miniscope(q, binders, body)
        {
            return self.formula(&miniscoped, polarity);
        }
        self.note_sorts(q, binders, polarity);
        if let (Quantifier::Forall, [binder], false) = (q, binders, self.is_in_law) {
            self.notice(binder, body);
        }
        let suffices = match (q, binders) {
            (Quantifier::Exists, [binder]) if polarity != Polarity::Asserted && !self.is_in_law => {
                self.has_witness(binder, body)
            }
            _ => None,
        };
        let guard_polarity = if q == Quantifier::Forall { polarity.flip() } else { polarity };
        let locals: Vec<LocalId> = binders.iter().map(|binder| binder.local).collect();
        let (vars, (mut guards, body)) = self.binding(&locals, |this| {
            let mut guards = Vec::new();
            for binder in binders {
                if let Some(domain) = &binder.domain {
                    let element = this.local(binder.local);
                    let sort = this.program.sort_of(binder.local);
                    guards.push(this.member_of(&sort, &element, domain, guard_polarity));
                }
            }
            (guards, this.formula(body, polarity))
        });
        let body = match (q, guards.is_empty()) {
            (_, true) => body,
            (Quantifier::Forall, false) => implies(Term::And(guards), body),
            (Quantifier::Exists, false) => {
                guards.push(body);
                Term::And(guards)
            }
        };
        let stated = Self::quant(q == Quantifier::Forall, vars, body);
        match suffices {
            Some(suffices) => Term::Or(vec![stated, suffices]),
            None => stated,
        }
    }

    // Terms.

    fn one(&mut self, e: &Expr) -> Term {
        self.term(e).into_iter().next().unwrap_or(Term::Bool(true))
    }

    fn ite(condition: &Term, then: Vec<Term>, otherwise: Vec<Term>) -> Vec<Term> {
        then.into_iter()
            .zip(otherwise)
            .map(|(then, otherwise)| {
                Term::Ite(Box::new(condition.clone()), Box::new(then), Box::new(otherwise))
            })
            .collect()
    }

    /// The condition of a conditional term. A closed one with a quantifier gets a name, since clausification would
    /// copy the enclosing atom for each of its occurrences.
    fn condition(&mut self, condition: &Expr) -> Term {
        let is_closed = || expr::free_locals(condition).iter().all(|local| !self.env.contains_key(local));
        if expr::any(condition, &mut |part| matches!(part.kind, ExprKind::Quantifier(..))) && is_closed() {
            return self.name(condition).swap_remove(0);
        }
        self.formula(condition, Polarity::Both)
    }

    /// The components of an expression's value: one term, or several for a flattened tuple or record.
    fn term(&mut self, e: &Expr) -> Vec<Term> {
        if e.sort == Sort::Bool {
            return vec![self.formula(e, Polarity::Both)];
        }
        self.term_of(e)
    }

    fn term_of(&mut self, e: &Expr) -> Vec<Term> {
        use ExprKind as K;
        match &e.kind {
            K::Int(value) => vec![Term::Int(*value)],
            K::Str(text) => vec![self.string(text)],
            K::Local(id) => self.local(*id),
            K::Constant(id) => match &e.sort {
                Sort::Set(_) | Sort::Function(..) => self.name(e),
                sort => {
                    let name = self.program.module.constants[*id].name.clone();
                    self.apply_symbols(&name, &[], &[], &sort.clone())
                }
            },
            K::Variable(id, at) => match &e.sort {
                Sort::Set(_) | Sort::Function(..) => self.name(e),
                sort => {
                    let name = self.variable_name(*id, *at);
                    self.apply_symbols(&name, &[], &[], &sort.clone())
                }
            },
            K::ConstantApply(id, args) => {
                let name = self.declared_operator(*id);
                self.apply_operator(&name, args, &e.sort)
            }
            K::Apply(operator, args, time) => {
                self.notice_sum(e);
                let name = levels::symbol(self.program, *operator, *time);
                self.apply_operator(&name, args, &e.sort)
            }
            K::If(condition, then, otherwise) => {
                let condition = self.condition(condition);
                let (then, otherwise) = (self.term(then), self.term(otherwise));
                Self::ite(&condition, then, otherwise)
            }
            K::Field(record, field) => match &record.sort {
                Sort::Record(id) => {
                    let id = *id;
                    let record = self.term(record);
                    self.field(id, *field, &record)
                }
                _ => self.unspecified(e),
            },
            K::Component(tuple, index) => {
                let Sort::Tuple(items) = tuple.sort.clone() else { return self.unspecified(e) };
                let from: usize = items[..*index].iter().map(|item| self.width(item)).sum();
                let width = self.width(&items[*index]);
                self.term(tuple)[from..from + width].to_vec()
            }
            K::Tuple(items) => items.iter().flat_map(|item| self.term(item)).collect(),
            K::Record(id, _, values) if self.single_shape(*id).is_some() => {
                values.iter().flat_map(|value| self.term(value)).collect()
            }
            K::Record(id, shape, values) => {
                let values: Vec<Term> = values.iter().flat_map(|value| self.term(value)).collect();
                vec![self.record(*id, *shape, &values)]
            }
            K::FieldUpdate(record, field, value) => self.field_update(record, *field, value, e),
            K::Index(function, argument) => {
                self.notice_sum(e);
                self.application(function, argument, e)
            }
            K::Cardinality(set) => vec![self.cardinality(set)],
            K::Len(function) => {
                self.notice_sum(e);
                vec![self.length(function)]
            }
            K::Arithmetic(op, left, right) => vec![self.arithmetic(*op, left, right, e)],
            K::Negate(inner) => {
                let inner = self.one(inner);
                vec![Term::Arith(ArithOp::Sub, Box::new(Term::Int(0)), Box::new(inner))]
            }
            _ => self.name(e),
        }
    }

    fn apply_operator(&mut self, name: &str, args: &[Expr], result: &Sort) -> Vec<Term> {
        let sorts: Vec<Sort> = args.iter().map(|arg| arg.sort.clone()).collect();
        let terms: Vec<Term> = args.iter().flat_map(|arg| self.term(arg)).collect();
        self.apply_symbols(name, &sorts, &terms, result)
    }

    fn application(&mut self, function: &Expr, argument: &Expr, e: &Expr) -> Vec<Term> {
        use ExprKind as K;
        let Sort::Function(from, to) = function.sort.clone() else { return self.unspecified(e) };
        let index = self.term(argument);
        match &function.kind {
            K::Except(base, at, value) => {
                let inside = self.in_domain(&from, &index, base);
                let at = self.term(at);
                let here = self.components_equal(&from, &index, &at, Polarity::Both);
                let new = self.term(value);
                let old = Expr::new(K::Index(base.clone(), argument.clone()), e.sort.clone(), e.span);
                let old = self.term(&old);
                let outside = self.unspecified(e);
                Self::ite(&inside, Self::ite(&here, new, old), outside)
            }
            K::Function(binder, body) => {
                let inside = self.in_domain(&from, &index, function);
                let value = self.with_local(binder.local, &index, |this| this.term(body));
                let outside = self.unspecified(e);
                Self::ite(&inside, value, outside)
            }
            K::Sequence(items) => {
                let inside = Self::in_literal(&index, items.len());
                let outside = self.unspecified(e);
                match self.item(&index, items) {
                    Some(value) => Self::ite(&inside, value, outside),
                    None => outside,
                }
            }
            K::If(condition, then, otherwise) => {
                let of =
                    |part: &Expr| Expr::new(K::Index(part.clone(), argument.clone()), e.sort.clone(), e.span);
                let condition = self.condition(condition);
                let (then, otherwise) = (self.term(&of(then)), self.term(&of(otherwise)));
                Self::ite(&condition, then, otherwise)
            }
            _ => self.apply_function(&from, &to, &index, function),
        }
    }
}
