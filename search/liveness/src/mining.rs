//! Collects the raw material of a proof from the text of the module: terms, and constant sets.
//!
//! The free variables of a collected term are placeholders, which `vocabulary` replaces according to their sorts.
#![allow(clippy::wildcard_enum_match_arm, reason = "few forms are of interest")]

use std::collections::BTreeSet;

use lang::sort::Sort;
use lang::typed::alpha::{Key, key};
use lang::typed::{Expr, ExprKind as K, LocalId, Proof, RANK_HINT, Time};
use vcgen::decompose::liveness::Goal;
use vcgen::expr;
use vcgen::program::Program;

/// The number of subexpressions that are visited, and the size of the largest one that is collected.
const MAX_VISITS: usize = 20_000;
const MAX_SIZE: u32 = 30;
/// The cost that a subexpression or a definition has in addition to its size.
const SUBEXPRESSION_COST: u32 = 2;
const DEFINITION_COST: u32 = 8;
/// The cost of a hint. All other terms cost more.
pub(crate) const HINT_COST: u32 = 0;
/// The maximum number of selections from a variable, as in `f[p][q].field`.
const MAX_DEPTH: usize = 3;

/// The result of mining.
#[derive(Default)]
pub(crate) struct Material {
    /// Terms with their costs. Cheap ones are preferred.
    pub(crate) terms: Vec<(Expr, u32)>,
    /// Constant sets that variables range over.
    pub(crate) domains: Vec<Expr>,
}

/// Mines the hints of a goal's theorem, the variables, the formulas about the violating behavior, the
/// specification and the definitions.
pub(crate) fn mine(program: &Program, goal: &Goal) -> Material {
    let fixed = goal.violation.fixed.iter().map(|binder| binder.local).collect();
    let init = goal.init.iter().map(key).collect();
    let mut miner =
        Miner { program, fixed, init, material: Material::default(), seen: BTreeSet::new(), n_visits: 0 };
    miner.add_hints(goal);
    let span = goal.span;
    miner.material.terms.push((Expr::new(K::Int(0), Sort::Int, span), 1));
    for (id, symbol) in program.module.variables.iter_enumerated() {
        miner.add_parts(&Expr::new(K::Variable(id, Time::Now), symbol.sort.clone(), span), 0);
    }
    let violation = &goal.violation;
    for binder in violation.conditions.iter().flat_map(|it| &it.binders).chain(&violation.fixed) {
        binder.domain.iter().for_each(|domain| miner.add_domain(domain));
    }
    for binder in &violation.fixed {
        miner.material.terms.push((program.local_expr(binder.local), 1));
    }
    let facts = violation.suffixes.iter().flat_map(|it| it.states.iter().chain(&it.steps));
    let conditions = violation.conditions.iter().flat_map(|it| [&it.enabled, &it.taken]);
    let starts = violation.suffixes.iter().flat_map(|it| it.start.iter().flatten());
    let next = goal.next.iter().map(|(action, _)| action);
    facts.chain(conditions).chain(next).chain(starts).for_each(|formula| miner.visit(formula));
    for (id, symbol) in program.module.constants.iter_enumerated() {
        let constant = Expr::new(K::Constant(id), symbol.sort.clone(), span);
        if miner.seen.contains(&key(&constant)) {
            miner.add_domain(&constant);
        }
    }
    miner.add_definitions();
    miner.material
}

/// Whether a term reads no variable.
pub(crate) fn is_constant(program: &Program, term: &Expr) -> bool {
    let mut variables = BTreeSet::new();
    expr::reads(program, term, Time::Now, &mut variables);
    variables.is_empty() && !expr::mentions_next(program, term)
}

struct Miner<'p> {
    program: &'p Program,
    /// The Skolem constants of the goal. They are not placeholders.
    fixed: BTreeSet<LocalId>,
    /// The conjuncts of the initial predicate, which are costly to evaluate and say nothing about progress.
    init: BTreeSet<Key>,
    material: Material,
    seen: BTreeSet<Key>,
    n_visits: usize,
}

impl Miner<'_> {
    /// Adds the terms of `BY Rank(...)`, at no cost.
    fn add_hints(&mut self, goal: &Goal) {
        let module = &self.program.module;
        let Proof::By(hints) = &module.facts[goal.id.0].proof else { return };
        for operator in hints.defs.iter().map(|def| &module.operators[*def]).filter(|it| it.name == RANK_HINT)
        {
            let mut body = &operator.body;
            while let K::Quantifier(_, _, inner) = &body.kind {
                body = inner;
            }
            if let K::Equal(term, _) | K::Iff(term, _) = &body.kind {
                self.material.terms.push((term.clone(), HINT_COST));
            }
        }
    }

    /// Adds a variable or a part of one, and its parts.
    fn add_parts(&mut self, term: &Expr, depth: usize) {
        let (program, span) = (self.program, term.span);
        self.material.terms.push((term.clone(), term.n_nodes()));
        let part = |kind, sort: &Sort| Expr::new(kind, sort.clone(), span);
        let mut parts = Vec::new();
        match &term.sort {
            Sort::Function(from, to) => {
                let argument = program.local_expr(program.fresh("x", (**from).clone(), span));
                parts.push(part(K::Index(term.clone(), argument), to));
                parts.push(part(K::Domain(term.clone()), &Sort::Set(from.clone())));
                parts.extend((**from == Sort::Int).then(|| part(K::Len(term.clone()), &Sort::Int)));
            }
            Sort::Tuple(sorts) => {
                parts.extend(
                    sorts.iter().enumerate().map(|(at, sort)| part(K::Component(term.clone(), at), sort)),
                );
            }
            Sort::Record(id) if !program.module.sorts.is_union(&term.sort) => {
                let record = &program.module.sorts.records[*id];
                let fields =
                    record.fields.iter().enumerate().filter(|(at, _)| record.unnamed_field() != Some(*at));
                parts.extend(fields.map(|(at, field)| part(K::Field(term.clone(), at), &field.sort)));
            }
            _ => {}
        }
        for part in parts.iter().filter(|_| depth < MAX_DEPTH) {
            self.add_parts(part, depth + 1);
        }
    }

    fn add_domain(&mut self, set: &Expr) {
        let is_closed = expr::free_locals(set).is_subset(&self.fixed);
        let is_new = self.material.domains.iter().all(|known| key(known) != key(set));
        if matches!(set.sort, Sort::Set(_)) && is_closed && is_new && is_constant(self.program, set) {
            self.material.domains.push(set.clone());
        }
    }

    /// Adds the subexpressions of a formula that are state functions or small constants.
    fn visit(&mut self, term: &Expr) {
        let program = self.program;
        self.n_visits += 1;
        let is_small = term.n_nodes() <= MAX_SIZE;
        if self.n_visits > MAX_VISITS || (is_small && !self.seen.insert(key(term))) {
            return;
        }
        for domain in term.binders().iter().filter_map(|binder| binder.domain.as_ref()) {
            self.add_domain(domain);
        }
        if is_small && self.is_wanted(term) {
            let extra = if term.n_nodes() == 1 { 0 } else { SUBEXPRESSION_COST };
            self.material.terms.push((term.clone(), term.n_nodes() + extra));
        }
        match &term.kind {
            K::Apply(operator, arguments, Time::Now) if !program.is_recursive(*operator) => {
                self.visit(&program.unfold(*operator, arguments, Time::Now));
            }
            _ => term.for_each_child(&mut |child| self.visit(child)),
        }
    }

    fn is_wanted(&self, term: &Expr) -> bool {
        let program = self.program;
        let is_temporal = expr::any(term, &mut |node| match node.kind {
            K::Always(_) | K::Temporal(..) => true,
            K::Apply(operator, ..) => program.is_temporal(operator),
            _ => false,
        });
        if is_temporal || expr::mentions_next(program, term) || self.init.contains(&key(term)) {
            return false;
        }
        match (&term.kind, &term.sort) {
            (K::Not(_) | K::Local(_) | K::Builtin(_) | K::Bool(_) | K::If(..), _) => false,
            (K::Tuple(_) | K::Record(..), sort) if is_constant(program, term) && self.is_queued(sort) => true,
            _ if is_constant(program, term) => {
                expr::free_locals(term).is_subset(&self.fixed) && term.n_nodes() <= 5
            }
            (K::SetEnum(_), _) | (_, Sort::Function(..) | Sort::Tuple(_) | Sort::Record(_)) => false,
            _ => true,
        }
    }

    /// Whether a variable is a sequence of this sort. An entry makes progress as its position falls.
    fn is_queued(&self, entry: &Sort) -> bool {
        let queue = Sort::Function(Sort::Int.into(), entry.clone().into());
        self.program.module.variables.iter().any(|variable| variable.sort == queue)
    }

    /// Adds the state functions that the module defines, even if the specification does not use them.
    fn add_definitions(&mut self) {
        let program = self.program;
        let recursive: BTreeSet<_> = program.recursive().collect();
        for (id, operator) in program.module.operators.iter_enumerated() {
            let is_written =
                !operator.name.contains(['.', '[']) && (!operator.recursive || recursive.contains(&id));
            let term = program.applied(id, Time::Now);
            if is_written && !program.support(id, Time::Now).is_empty() && self.is_wanted(&term) {
                self.material.terms.push((term, DEFINITION_COST));
            }
        }
    }
}
