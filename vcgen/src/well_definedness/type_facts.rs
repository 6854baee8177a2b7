//! Type facts: the sorts of terms that follow from a formula that is true in TLA+, such as `x \in S` or
//! `f[i] = 0`.
//!
//! Invariant: a fact counts only together with the well-definedness conditions of everything that it relies
//! on: its set, its guards and the domains of its bound variables.
//!
//! A term is *defined* if it has the same value in untyped TLA+ and in many-sorted logic. An *opaque*
//! operator is not unfolded, but stays a symbol for the solver.

use std::collections::BTreeMap;
use std::mem::discriminant;
use std::rc::Rc;

use lang::source::Span;
use lang::typed::alpha::{AlphaEquivalent, is_alpha_equivalent};
use lang::typed::{Binder, Expr, ExprKind as K, LocalId, Quantifier, Time};

use super::{Bound, Condition, Demand, Walk, is_plain};
use crate::expr;
use crate::program::Program;

/// How many facts may rely on each other in a chain.
const MAX_CHAIN: usize = 3;
/// How many terms the search for one term's evidence may visit; along a chain their number multiplies.
const EVIDENCE_BUDGET: usize = 1_000;
/// A source with more conditions than this is large.
const MAX_CONDITIONS: usize = 12;

/// `\A binders : guards => subject` lies in its sort, if all `sources` are defined.
pub(super) struct TypeFact {
    binders: Vec<Binder>,
    guards: Vec<Expr>,
    subject: Expr,
    sources: Vec<Expr>,
    relation: Relation,
    /// The index of the module's assumption that states it, if one does.
    assumption: Option<usize>,
}

/// How the subject of a fact is related to its sources.
#[derive(Clone, Copy, PartialEq, Eq)]
enum Relation {
    /// `\in` or `\subseteq`.
    Inclusion,
    Equation,
    /// `=` of truth values, or `<=>`; the latter does not show that its operands are truth values.
    Equivalence,
}

/// The conditions under which a fact applies to a term.
pub(super) struct Evidence {
    pub(super) premises: Vec<Expr>,
    pub(super) conditions: Vec<Condition>,
}

impl Evidence {
    pub(super) fn is_unconditional(&self) -> bool {
        self.premises.is_empty() && self.conditions.is_empty()
    }

    pub(super) fn formula(&self, span: Span) -> Expr {
        expr::and(self.premises.iter().cloned().chain(self.conditions.iter().map(Condition::formula)), span)
    }

    /// Lower is easier to establish.
    fn cost(&self) -> (bool, usize) {
        (self.conditions.iter().any(Condition::is_untyped), self.premises.len() + self.conditions.len())
    }
}

/// Collects the facts of a formula.
struct Collector<'p> {
    program: &'p Program,
    assumption: Option<usize>,
    binders: Vec<Binder>,
    guards: Vec<Expr>,
    facts: Vec<TypeFact>,
}

impl TypeFact {
    /// The facts of a true formula.
    pub(super) fn all_of(program: &Program, formula: &Expr) -> Vec<Rc<Self>> {
        Self::collect(program, formula, None)
    }

    /// The facts of the module's assumption with this index.
    pub(super) fn of_assumption(program: &Program, index: usize) -> Vec<Rc<Self>> {
        Self::collect(program, &program.module.facts[index].statement, Some(index))
    }

    fn collect(program: &Program, formula: &Expr, assumption: Option<usize>) -> Vec<Rc<Self>> {
        let mut collector =
            Collector { program, assumption, binders: Vec::new(), guards: Vec::new(), facts: Vec::new() };
        collector.collect(formula, true);
        collector.facts.into_iter().map(Rc::new).collect()
    }

    /// Whether the fact is about this term, with no guard.
    pub(super) fn is_about(&self, term: &Expr) -> bool {
        self.is_unguarded() && is_alpha_equivalent(&self.subject, term)
    }

    fn is_unguarded(&self) -> bool {
        self.binders.is_empty() && self.guards.is_empty()
    }

    /// The values of the bound variables for which the subject is this term.
    fn matches(&self, program: &Program, term: &Expr) -> Option<BTreeMap<LocalId, Expr>> {
        if discriminant(&self.subject.kind) != discriminant(&term.kind) || self.subject.sort != term.sort {
            return None;
        }
        let mut map = BTreeMap::new();
        if self.binders.is_empty() {
            return is_alpha_equivalent(&self.subject, term).then_some(map);
        }
        self.guess(&self.subject, term, &mut map);
        (map.len() == self.binders.len()
            && is_alpha_equivalent(&expr::substitute(program, &self.subject, &map), term))
        .then_some(map)
    }

    fn guess(&self, pattern: &Expr, term: &Expr, map: &mut BTreeMap<LocalId, Expr>) {
        if let K::Local(id) = pattern.kind
            && self.binders.iter().any(|binder| binder.local == id)
            && pattern.sort == term.sort
        {
            map.insert(id, term.clone());
        } else if discriminant(&pattern.kind) == discriminant(&term.kind) && pattern.binders().is_empty() {
            let (mut patterns, mut terms) = (Vec::new(), Vec::new());
            pattern.for_each_child(&mut |child| patterns.push(child));
            term.for_each_child(&mut |child| terms.push(child));
            patterns.into_iter().zip(terms).for_each(|(pattern, term)| self.guess(pattern, term, map));
        }
    }
}

impl Collector<'_> {
    fn collect(&mut self, formula: &Expr, is_true: bool) {
        match (&formula.kind, is_true) {
            (K::Not(inner), _) => self.collect(inner, !is_true),
            (K::And(items), true) | (K::Or(items), false) => {
                for item in items {
                    self.collect(item, is_true);
                }
            }
            (K::Or(items), true) => self.collect_common(items),
            (K::Implies(premise, conclusion), true) => {
                self.guards.push(premise.clone());
                self.collect(conclusion, true);
                self.guards.pop();
            }
            (K::Implies(premise, conclusion), false) => {
                self.collect(premise, true);
                self.collect(conclusion, false);
            }
            (K::Quantifier(Quantifier::Forall, binders, body), true) => {
                let n_binders = self.binders.len();
                self.binders.extend_from_slice(binders);
                self.collect(body, true);
                self.binders.truncate(n_binders);
            }
            (K::Quantifier(Quantifier::Exists, binders, body), true) => self.collect_witnessed(binders, body),
            (K::Apply(operator, args, time), _) if self.is_worth_unfolding(formula) => {
                self.collect(&self.program.unfold(*operator, args, *time), is_true);
            }
            (K::In(element, set) | K::SubsetEq(element, set), true) => {
                self.add(element, set, Relation::Inclusion);
            }
            (K::Equal(left, right) | K::Iff(left, right), true) => {
                let relation = if matches!(formula.kind, K::Iff(..)) {
                    Relation::Equivalence
                } else {
                    Relation::Equation
                };
                self.add(left, right, relation);
                self.add(right, left, relation);
            }
            _ => {}
        }
    }

    /// An opaque predicate may give a type to a state variable, or to an argument as in `\E v : IsValue(v)`.
    fn is_worth_unfolding(&self, application: &Expr) -> bool {
        let K::Apply(operator, args, time) = &application.kind else { return false };
        let is_variable = |arg: &Expr| {
            matches!(arg.kind, K::Local(_) | K::Variable(..)) && !is_plain(self.program, &arg.sort)
        };
        let program = self.program;
        let body = &program.module.operators[*operator].body;
        let is_primed_witness =
            *time == Time::Next && matches!(body.kind, K::Quantifier(Quantifier::Exists, ..));
        let is_state_conjunction = (matches!(body.kind, K::And(_)) || is_primed_witness)
            && !program.support(*operator, Time::Now).is_empty();
        !program.is_opaque(*operator)
            || (self.binders.is_empty()
                && !program.is_recursive(*operator)
                && !program.blows_up(*operator)
                && (args.iter().any(is_variable) || is_state_conjunction))
    }

    /// The next values that `\E t \in S : x' = t` puts into sets that do not depend on the witnesses.
    fn collect_witnessed(&mut self, binders: &[Binder], body: &Expr) {
        let is_closed = |e: &Expr| binders.iter().all(|binder| !expr::mentions_free(e, binder.local));
        let closed = |source: &Expr| {
            let binder = binders.iter().find(|it| matches!(source.kind, K::Local(id) if id == it.local));
            binder.map_or(Some(source), |binder| binder.domain.as_ref()).filter(|it| is_closed(it)).cloned()
        };
        for fact in TypeFact::all_of(self.program, body) {
            if fact.is_unguarded()
                && matches!(fact.subject.kind, K::Variable(_, Time::Next))
                && let Some(sources) = fact.sources.iter().map(closed).collect()
            {
                let (binders, guards, subject) =
                    (self.binders.clone(), self.guards.clone(), fact.subject.clone());
                self.facts.push(TypeFact {
                    binders,
                    guards,
                    subject,
                    sources,
                    relation: fact.relation,
                    assumption: self.assumption,
                });
            }
        }
    }

    /// The terms to which every disjunct gives a type.
    fn collect_common(&mut self, disjuncts: &[Expr]) {
        let mut common: Option<Vec<(Expr, Vec<Expr>)>> = None;
        for disjunct in disjuncts {
            let mut facts = TypeFact::all_of(self.program, disjunct);
            facts.retain(|fact| fact.is_unguarded() && fact.relation != Relation::Equivalence);
            let subjects = || facts.iter().map(|fact| (fact.subject.clone(), Vec::new())).collect();
            let common = common.get_or_insert_with(subjects);
            common.retain_mut(|(subject, sources)| {
                let fact = facts.iter().find(|fact| fact.is_about(subject));
                fact.inspect(|fact| sources.extend_from_slice(&fact.sources)).is_some()
            });
            if common.is_empty() {
                return;
            }
        }
        for (subject, sources) in common.unwrap_or_default() {
            // A fact about all members of a set does not apply to a value that is a member only after
            // projection onto the sort (see `exemptions.rs`).
            if matches!(subject.kind, K::Local(id) if self.binders.iter().any(|binder| binder.local == id)) {
                continue;
            }
            let (binders, guards) = (self.binders.clone(), self.guards.clone());
            self.facts.push(TypeFact {
                binders,
                guards,
                subject,
                sources,
                relation: Relation::Equation,
                assumption: self.assumption,
            });
        }
    }

    fn add(&mut self, subject: &Expr, source: &Expr, relation: Relation) {
        let (mut binders, guards) = (self.binders.clone(), self.guards.clone());
        let subject = match &subject.kind {
            // Callers ask whether an action constrains a primed variable, whatever its sort.
            K::Variable(_, Time::Next) => subject.clone(),
            _ if is_plain(self.program, &subject.sort) => return,
            // `\A x \in C : x \in S` is `C \subseteq S`.
            K::Local(id) if binders.iter().any(|binder| binder.local == *id) => {
                let Some(position) = binders.iter().position(|binder| binder.local == *id) else { return };
                let Some(domain) = binders.remove(position).domain else { return };
                let is_same =
                    |other: &Binder| other.domain.as_ref().is_some_and(|it| is_alpha_equivalent(it, &domain));
                let is_bound = |binder: &Binder| expr::mentions_free(source, binder.local);
                if !guards.is_empty() || !binders.iter().all(is_same) || self.binders.iter().any(is_bound) {
                    return;
                }
                binders.clear();
                domain
            }
            // Such a record may equal one whose fields have other sorts.
            K::Record(id, shape, _) if self.program.same_domain(*id, *shape).1 => return,
            K::Tuple(parts) | K::Record(_, _, parts) => {
                return parts.iter().for_each(|part| self.add(part, source, relation));
            }
            K::Local(_)
            | K::Constant(_)
            | K::ConstantApply(..)
            | K::Variable(..)
            | K::Apply(..)
            | K::Index(..)
            | K::Field(..)
            | K::Len(_)
            | K::Cardinality(_)
            | K::Choose(..) => subject.clone(),
            _ => return,
        };
        self.facts.push(TypeFact {
            binders,
            guards,
            subject,
            sources: vec![source.clone()],
            relation,
            assumption: self.assumption,
        });
    }
}

impl Walk<'_> {
    /// The best evidence that a term lies in its sort.
    pub(super) fn evidence(&mut self, term: &Expr) -> Option<Evidence> {
        if self.facts_in_use.len() >= MAX_CHAIN {
            return None;
        }
        if self.evidence_budget.is_some() {
            return self.search_evidence(term);
        }
        self.evidence_budget = Some(EVIDENCE_BUDGET);
        let found = self.search_evidence(term);
        self.evidence_budget = None;
        found
    }

    /// The best evidence that is complete when the budget runs out.
    fn search_evidence(&mut self, term: &Expr) -> Option<Evidence> {
        let program = self.program;
        let is_symbol =
            matches!(term.kind, K::Local(_) | K::Constant(_) | K::ConstantApply(..) | K::Variable(..));
        let is_usable = |fact: &&Rc<TypeFact>| {
            fact.relation != Relation::Equivalence
                && !self.facts_in_use.iter().any(|used| Rc::ptr_eq(used, fact))
        };
        let facts = self.facts.iter().chain(&self.analysis.facts).filter(is_usable);
        let matching: Vec<_> =
            facts.filter_map(|fact| Some((Rc::clone(fact), fact.matches(program, term)?))).collect();
        let mut best: Option<Evidence> = None;
        for (fact, map) in matching {
            // Only a bound variable has no other way to be defined than the conditions of a large source.
            let sources: Vec<AlphaEquivalent> = fact.sources.iter().cloned().map(AlphaEquivalent).collect();
            if !matches!(term.kind, K::Local(_)) && self.analysis.large_sources.borrow().contains(&sources) {
                continue;
            }
            let evidence = self.evidence_from(&fact, &map);
            let is_outermost = self.facts_in_use.is_empty();
            if evidence.conditions.len() > MAX_CONDITIONS || (is_outermost && self.evidence_budget == Some(0))
            {
                self.analysis.large_sources.borrow_mut().insert(sources);
            }
            if self.evidence_budget == Some(0) {
                break;
            }
            if evidence.is_unconditional() {
                return Some(evidence);
            }
            // An equation between two partial terms only moves the question to the other side.
            let is_useful =
                is_symbol || fact.relation == Relation::Inclusion || evidence.conditions.is_empty();
            if is_useful && best.as_ref().is_none_or(|best| evidence.cost() < best.cost()) {
                best = Some(evidence);
            }
        }
        best
    }

    fn evidence_from(&mut self, fact: &Rc<TypeFact>, map: &BTreeMap<LocalId, Expr>) -> Evidence {
        let program = self.program;
        let (n_bound, recursive) = (self.bound.len(), std::mem::take(&mut self.recursive));
        let visited = self.visited.take();
        self.facts_in_use.push(Rc::clone(fact));
        program.typing_assumptions.borrow_mut().extend(fact.assumption);
        let bound = |binder: &Binder| Bound {
            local: binder.local,
            is_typed: true,
            is_fixed: false,
            is_implicit: false,
        };
        self.bound.extend(fact.binders.iter().map(bound));
        let domains = fact.binders.iter().filter_map(|binder| binder.domain.as_ref());
        let relied_on = domains.chain(&fact.guards).chain(&fact.sources);
        let conditions: Vec<Condition> =
            relied_on.flat_map(|part| self.visit(part, Demand::Defined)).collect();
        self.bound.truncate(n_bound);
        self.facts_in_use.pop();
        (self.recursive, self.visited) = (recursive, visited);
        let in_domain =
            |binder: &Binder| Some(expr::is_in(&program.local_expr(binder.local), binder.domain.as_ref()?));
        let premises = fact.binders.iter().filter_map(in_domain).chain(fact.guards.iter().cloned());
        Evidence {
            premises: premises.map(|premise| expr::substitute(program, &premise, map)).collect(),
            conditions: conditions.iter().map(|it| it.instantiate(program, map, Time::Now)).collect(),
        }
    }
}
