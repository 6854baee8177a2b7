//! Well-definedness: the conditions under which a formula means the same in TLA+ and in the many-sorted
//! reading.
//!
//! In TLA+, `f[x]` outside the domain of `f` is an arbitrary value, perhaps not a number. In the many-sorted
//! reading it is an arbitrary value *of its sort*. A term is *defined* if it has the same value in both
//! readings.
//!
//! Invariant: [`Walk::visit`] is the only traversal, and by default it demands that every subterm is defined.
//! Every weaker demand is in `exemptions.rs`, with its argument. `docs/well-definedness.md` has the whole
//! argument; `decompose/well_definedness.rs` turns the conditions into obligations.
//!
//! The many-sorted reading is also called the *sorted* reading. A variable is *typed* if its value is known
//! to lie in its sort. An *opaque* operator is not unfolded, but stays a symbol for the solver.

mod branches;
mod choices;
mod condition;
mod exemptions;
mod lemmas;
mod out_of_sort;
mod recursion;
mod shapes;
mod type_facts;
mod type_text;
mod visited;

use std::cell::{Cell, RefCell};
use std::collections::{BTreeMap, BTreeSet};
use std::rc::Rc;

use indexmap::IndexSet;
use lang::sort::Sort;
use lang::typed::alpha::AlphaEquivalent;
use lang::typed::{
    Arithmetic, Binder, Comparison, ConstantId, Expr, ExprKind, FactKind, ImplicitAssumptionKind, LocalId,
    OperatorId, Time, VariableId,
};

use self::condition::{Scope, distinct, within};
use self::type_facts::TypeFact;
use self::visited::Visited;
use crate::expr;
use crate::program::Program;
pub(crate) use branches::BranchWalk;
pub(crate) use choices::is_choose_outside;
pub(crate) use condition::{Condition, ConditionKey};
pub(crate) use lemmas::LemmaConditions;
pub(crate) use recursion::terminations;
pub(crate) use shapes::Shapes;
pub(crate) use type_text::type_text;

/// How the two readings of an expression must be related.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord, Hash)]
pub(crate) enum Demand {
    /// Both give the same value. This is the default, and it implies the others.
    Defined,
    /// The sorted value of a term is the projection of its TLA+ value onto the sort: see `exemptions.rs`.
    Projected,
    /// A formula that is true in TLA+ is true in the sorted reading.
    Hypothesis,
    /// A formula that is true in the sorted reading is true in TLA+.
    Goal,
}

/// Computes well-definedness conditions, given the variables whose values may lie outside their sorts.
pub(crate) struct Analysis<'p> {
    program: &'p Program,
    /// Variables that are defined only where a [`TypeFact`] shows it.
    untyped_variables: BTreeSet<VariableId>,
    /// Constants whose type is an implicit assumption.
    implicit_constants: BTreeSet<ConstantId>,
    /// The type facts that hold in every state.
    facts: Vec<Rc<TypeFact>>,
    /// The conditions of the bodies of opaque operators, in terms of their parameters.
    summaries: RefCell<Summaries>,
    /// The sources of the type facts that have turned out too large to be useful.
    large_sources: RefCell<IndexSet<Vec<AlphaEquivalent>>>,
    /// Within [`Self::with_size_limit`], the number of scopes of conditions that may still be copied.
    n_scopes_left: Cell<Option<usize>>,
}

/// The conditions can multiply with each level of nested definitions. This bounds their memory.
const MAX_COPIED_SCOPES: usize = 200_000;

type Summaries = BTreeMap<(OperatorId, Demand), Rc<[Condition]>>;

/// A bound variable in scope.
#[derive(Clone, Copy)]
struct Bound {
    local: LocalId,
    /// Whether its value lies in its sort.
    is_typed: bool,
    /// Whether only one of its values matters, as with a Skolem constant.
    is_fixed: bool,
    /// Whether it ranges over a constant whose type is an implicit assumption.
    is_implicit: bool,
}

/// The state of one traversal.
#[derive(Clone)]
struct Walk<'a> {
    analysis: &'a Analysis<'a>,
    program: &'a Program,
    /// A variable that is not here is a parameter of an action or of a specification, and has no known type.
    bound: Vec<Bound>,
    /// The type facts from the enclosing formulas.
    facts: Vec<Rc<TypeFact>>,
    /// The facts whose own conditions are being computed.
    facts_in_use: Vec<Rc<TypeFact>>,
    /// During a search for evidence, the number of terms that it may still visit. At zero it is discarded.
    evidence_budget: Option<usize>,
    /// The variables whose next values are known to be defined.
    typed_next: BTreeSet<VariableId>,
    /// The next values that the enclosing branch assigns.
    assigned: BTreeMap<VariableId, Expr>,
    /// The recursive operators whose bodies are being visited.
    recursive: Vec<OperatorId>,
    /// The terms that need no further conditions here; `None` between independent visits.
    visited: Option<Visited>,
}

/// Whether a sort is a record sort that may be taken to contain every TLA+ value.
pub(crate) fn holds_anything(program: &Program, sort: &Sort) -> bool {
    matches!(sort, Sort::Record(id) if program.module.sorts.records[*id].holds_anything())
}

/// Whether every value of TLA+ may be taken to lie in a sort, so that nothing follows from the sort. Such a
/// sort is called *plain*.
pub(crate) fn is_plain(program: &Program, sort: &Sort) -> bool {
    match sort {
        Sort::Uninterpreted(_) => true,
        Sort::Set(element) => is_plain(program, element),
        Sort::Record(_) => program.module.sorts.is_union(sort),
        Sort::Bool | Sort::Int | Sort::Str | Sort::Function(..) | Sort::Tuple(_) => false,
    }
}

impl<'p> Analysis<'p> {
    /// An analysis of formulas about states in which `always` holds and all other variables are defined.
    pub(crate) fn new(
        program: &'p Program,
        untyped_variables: BTreeSet<VariableId>,
        always: &[Expr],
    ) -> Self {
        let module = &program.module;
        let implicit = module
            .implicit_assumptions
            .iter()
            .filter(|assumed| assumed.about == ImplicitAssumptionKind::Constant);
        let implicit: BTreeSet<&str> = implicit.map(|assumed| assumed.name.as_str()).collect();
        let is_implicit = |id: &ConstantId| implicit.contains(module.constants[*id].name.as_str());
        let mut facts = Vec::new();
        for (index, _) in module.facts.iter().enumerate().filter(|(_, fact)| fact.kind != FactKind::Theorem) {
            facts.extend(TypeFact::of_assumption(program, index));
        }
        let mut analysis = Self {
            program,
            untyped_variables,
            implicit_constants: module.constants.ids().filter(is_implicit).collect(),
            facts,
            summaries: RefCell::default(),
            large_sources: RefCell::default(),
            n_scopes_left: Cell::new(None),
        };
        for formula in always {
            analysis.facts.extend(TypeFact::all_of(program, formula));
            analysis.facts.extend(TypeFact::all_of(program, &expr::prime(program, formula)));
        }
        analysis
    }

    /// The result of some traversals, or `None` if their conditions grow too large. The summaries are then
    /// incomplete, and are discarded too.
    pub(crate) fn with_size_limit<T>(&self, traverse: impl FnOnce() -> T) -> Option<T> {
        self.n_scopes_left.set(Some(MAX_COPIED_SCOPES));
        let result = traverse();
        if self.n_scopes_left.take() == Some(0) {
            self.summaries.take();
            return None;
        }
        Some(result)
    }

    /// The conditions of an expression.
    pub(crate) fn conditions(&self, e: &Expr, demand: Demand) -> Vec<Condition> {
        distinct(self.walk().visit(e, demand))
    }

    /// The conditions of a goal about all values of `binders`, for `witnesses` that are values of their
    /// sorts.
    pub(crate) fn goal_conditions(
        &self,
        binders: &[Binder],
        witnesses: &[LocalId],
        goal: &Expr,
    ) -> Vec<Condition> {
        let mut walk = self.walk();
        let is_bounded = |binder: &&Binder| binder.domain.is_some();
        for local in
            binders.iter().filter(is_bounded).map(|binder| binder.local).chain(witnesses.iter().copied())
        {
            walk.bound.push(Bound { local, is_typed: true, is_fixed: true, is_implicit: false });
        }
        distinct(walk.visit(goal, Demand::Goal))
    }

    /// The conditions of the subscript of an abstract action and of the domains of `binders`, for all of
    /// their values.
    pub(crate) fn subscript_conditions(&self, binders: &[Binder], term: &Expr) -> Vec<Condition> {
        fn nested(walk: &mut Walk<'_>, binders: &[Binder], term: &Expr) -> Vec<Condition> {
            let Some((first, rest)) = binders.split_first() else { return walk.subscript(term) };
            walk.bind(std::slice::from_ref(first), Range::ONE_VALUE, |walk| nested(walk, rest, term))
        }
        distinct(nested(&mut self.walk(), binders, term))
    }

    fn walk(&self) -> Walk<'_> {
        let is_typed = |id: &VariableId| !self.untyped_variables.contains(id);
        Walk {
            analysis: self,
            program: self.program,
            bound: Vec::new(),
            facts: Vec::new(),
            facts_in_use: Vec::new(),
            evidence_budget: None,
            typed_next: self.program.module.variables.ids().filter(is_typed).collect(),
            assigned: BTreeMap::new(),
            recursive: Vec::new(),
            visited: None,
        }
    }
}

/// Which values of bound variables matter.
#[derive(Clone, Copy)]
struct Range {
    /// Whether only values of its sort matter for a variable without a domain.
    is_sorted: bool,
    /// Whether one value matters, rather than all.
    is_single: bool,
}

impl Range {
    const ALL_VALUES: Self = Self { is_sorted: false, is_single: false };
    const ONE_VALUE: Self = Self { is_sorted: false, is_single: true };
}

impl Walk<'_> {
    /// The conditions under which an expression meets a demand.
    fn visit(&mut self, e: &Expr, demand: Demand) -> Vec<Condition> {
        // A canceled decomposition is discarded, and so is evidence that exceeds its budget.
        if self.program.budget().is_stopped() || self.evidence_budget == Some(0) {
            return Vec::new();
        }
        self.evidence_budget = self.evidence_budget.map(|left| left - 1);
        self.visit_once(e, demand, |walk| walk.exempt(e, demand).unwrap_or_else(|| walk.defined(e)))
    }

    /// The default: all operands are defined, and the operation is defined on them.
    fn defined(&mut self, e: &Expr) -> Vec<Condition> {
        let mut conditions = self.operands(e, Demand::Defined);
        if let Some(requirement) = self.requirement(e) {
            conditions.extend(self.discharge(Condition::new(e, requirement)));
        }
        conditions
    }

    /// The conditions of the operands of an expression, and of the body of an operator under a demand.
    fn operands(&mut self, e: &Expr, demand: Demand) -> Vec<Condition> {
        use ExprKind as K;
        match &e.kind {
            K::Choose(binder, body) => self.candidates(binder, body),
            K::Quantifier(_, _, body) | K::SetFilter(_, body) | K::Function(_, body) | K::SetMap(body, _) => {
                self.bind(e.binders(), Range::ALL_VALUES, |walk| walk.visit(body, Demand::Defined))
            }
            K::Apply(operator, ..) if self.program.is_recursive(*operator) => self.recursive_call(e, None),
            K::Apply(operator, args, time) => self.application(*operator, args, *time, demand),
            K::Index(function, argument) if self.recursive_function(function).is_some() => {
                let mut conditions = self.recursive_call(function, Some(argument));
                conditions.extend(self.visit(argument, Demand::Defined));
                conditions
            }
            K::Unchanged(_) | K::ActionBox(..) => {
                let expanded = expr::with_primes(self.program, e);
                expanded.map_or_else(Vec::new, |expanded| self.visit(&expanded, demand))
            }
            _ => self.children(e, Demand::Defined),
        }
    }

    fn children(&mut self, e: &Expr, demand: Demand) -> Vec<Condition> {
        let mut conditions = Vec::new();
        e.for_each_child(&mut |child| conditions.extend(self.visit(child, demand)));
        conditions
    }

    /// The requirement of an operation on defined operands; `None` if it is total. The match is exhaustive on
    /// purpose.
    fn requirement(&self, e: &Expr) -> Option<Expr> {
        use ExprKind as K;
        let analysis = self.analysis;
        let unless = |is_defined: bool| (!is_defined).then(|| expr::bool(false, e.span));
        match &e.kind {
            K::Local(id) => unless(self.bound.iter().any(|bound| bound.local == *id && bound.is_typed)),
            K::Constant(id) | K::ConstantApply(id, _) => {
                unless(!self.program.module.conditionally_typed.contains(id))
            }
            K::Variable(id, Time::Now) => unless(!analysis.untyped_variables.contains(id)),
            K::Variable(id, Time::Next) => unless(self.typed_next.contains(id)),
            // The termination proof shows that a recursive function applies itself within its domain.
            K::Index(function, _)
                if self.recursive_function(function).is_some_and(|id| self.recursive.contains(&id)) =>
            {
                None
            }
            K::Index(function, argument) => Some(self.is_in_domain(function, argument)),
            K::Field(record, field) => match record.sort {
                Sort::Record(id) if self.program.module.sorts.records[id].is_union() => {
                    Some(record.has_variant(&self.program.module.sorts, id, *field))
                }
                Sort::Record(id) => shapes::has_field(self.program, record, id, *field),
                _ => unless(false),
            },
            K::Len(sequence) => Some(expr::formula(K::IsSequence(sequence.clone()), e.span)),
            K::Cardinality(set) => Some(is_finite(set, e.span)),
            K::Arithmetic(operation, left, right) => operand_requirement(*operation, left, right),
            K::Choose(binder, body) => Some(self.has_witness(e, binder, body)),
            K::Apply(operator, ..) if self.program.is_recursive(*operator) => self.terminates(e),
            K::Always(_) | K::Temporal(..) => unless(false),
            K::Bool(_)
            | K::Int(_)
            | K::Str(_)
            | K::Builtin(_)
            | K::Apply(..)
            | K::Not(_)
            | K::And(_)
            | K::Or(_)
            | K::Implies(..)
            | K::Iff(..)
            | K::Equal(..)
            | K::If(..)
            | K::Quantifier(..)
            | K::In(..)
            | K::SubsetEq(..)
            | K::SetEnum(_)
            | K::SetFilter(..)
            | K::SetMap(..)
            | K::Union(..)
            | K::Intersect(..)
            | K::Minus(..)
            | K::Powerset(_)
            | K::BigUnion(_)
            | K::Range(..)
            | K::RecordSet(..)
            | K::FunctionSet(..)
            | K::Product(_)
            | K::Record(..)
            | K::FieldUpdate(..)
            | K::Tuple(_)
            | K::Component(..)
            | K::Function(..)
            | K::Except(..)
            | K::Domain(_)
            | K::IsFinite(_)
            | K::Sequence(_)
            | K::SequenceSet(_)
            | K::IsSequence(_)
            | K::Negate(_)
            | K::Compare(..)
            | K::Unchanged(_)
            | K::ActionBox(..) => None,
        }
    }

    /// The conditions of the domains of `binders`, and those of a body for all of their values.
    fn bind(
        &mut self,
        binders: &[Binder],
        range: Range,
        body: impl FnOnce(&mut Self) -> Vec<Condition>,
    ) -> Vec<Condition> {
        let mut conditions = Vec::new();
        for domain in binders.iter().filter_map(|binder| binder.domain.as_ref()) {
            conditions.extend(self.visit(domain, Demand::Defined));
        }
        let n_bound = self.bound.len();
        let is_fixed = range.is_single && self.bound.iter().all(|bound| bound.is_fixed);
        for Binder { local, domain } in binders {
            let is_implicit = domain.as_ref().is_some_and(|domain| self.is_implicit(domain));
            let is_typed = domain.is_some() || range.is_sorted;
            self.bound.push(Bound { local: *local, is_typed, is_fixed, is_implicit });
        }
        conditions.extend(within(&Scope::Forall(binders.into()), self.scoped(body)));
        self.bound.truncate(n_bound);
        conditions
    }

    /// The conditions of an operator that is not recursive: those of its body, with arguments for parameters.
    fn application(
        &mut self,
        operator: OperatorId,
        args: &[Expr],
        time: Time,
        demand: Demand,
    ) -> Vec<Condition> {
        let program = self.program;
        if !program.is_opaque(operator) {
            return self.visit(&program.unfold(operator, args, time), demand);
        }
        let definition = &program.module.operators[operator];
        let mut conditions = self.arguments(operator, args, time);
        let is_state_predicate =
            definition.body.sort == Sort::Bool && !program.support(operator, Time::Now).is_empty();
        let map: BTreeMap<LocalId, Expr> =
            definition.params.iter().copied().zip(args.iter().cloned()).collect();
        for condition in self.summary(operator, demand).iter() {
            let n_left = &self.analysis.n_scopes_left;
            n_left.set(n_left.get().map(|it| it.saturating_sub(1 + condition.scopes.len())));
            if n_left.get() == Some(0) {
                break;
            }

            let mut condition = condition.instantiate(program, &map, time);
            condition.is_indirect |= is_state_predicate;
            conditions.extend(self.discharge(condition));
        }
        conditions
    }

    /// The conditions of the terms that the body of an opaque operator assumes to be defined: its arguments
    /// and, in the next state, the variables that are typed in the current one.
    fn arguments(&mut self, operator: OperatorId, args: &[Expr], time: Time) -> Vec<Condition> {
        let program = self.program;
        let mut conditions: Vec<Condition> =
            args.iter().flat_map(|arg| self.visit(arg, Demand::Defined)).collect();
        if time == Time::Next {
            let span = program.module.operators[operator].span;
            for id in program.support(operator, Time::Now).difference(&self.analysis.untyped_variables) {
                let next =
                    self.assigned.get(id).cloned().unwrap_or_else(|| next_variable(program, *id, span));
                conditions.extend(self.visit(&next, Demand::Defined));
            }
        }
        conditions
    }

    fn summary(&self, operator: OperatorId, demand: Demand) -> Rc<[Condition]> {
        if let Some(summary) = self.analysis.summaries.borrow().get(&(operator, demand)) {
            return Rc::clone(summary);
        }
        let definition = &self.program.module.operators[operator];
        // Without `distinct`, the conditions would double with each definition that uses the previous one
        // twice.
        let summary: Rc<[Condition]> =
            distinct(self.enter_body(&definition.params).visit(&definition.body, demand)).into();
        self.analysis.summaries.borrow_mut().insert((operator, demand), Rc::clone(&summary));
        summary
    }

    /// A traversal of the body of an operator whose parameters are defined.
    fn enter_body(&self, params: &[LocalId]) -> Self {
        let bound =
            |local: &LocalId| Bound { local: *local, is_typed: true, is_fixed: false, is_implicit: false };
        let facts_in_use = self.facts_in_use.clone();
        Self { bound: params.iter().map(bound).collect(), facts_in_use, ..self.analysis.walk() }
    }

    /// `argument \in DOMAIN function`; an update has the domain of the function that it updates.
    fn is_in_domain(&self, function: &Expr, argument: &Expr) -> Expr {
        let program = self.program;
        match &function.kind {
            ExprKind::Except(base, ..) => self.is_in_domain(base, argument),
            ExprKind::Apply(operator, args, time)
                if !program.is_recursive(*operator)
                    && matches!(program.module.operators[*operator].body.kind, ExprKind::Except(..)) =>
            {
                self.is_in_domain(&program.unfold(*operator, args, *time), argument)
            }
            _ => {
                let sort = Sort::Set(argument.sort.clone().into());
                expr::is_in(argument, &Expr::new(ExprKind::Domain(function.clone()), sort, function.span))
            }
        }
    }

    /// Whether a term is a constant whose type is an implicit assumption, or a part or member of one.
    fn is_implicit(&self, e: &Expr) -> bool {
        match &e.kind {
            ExprKind::Constant(id) => self.analysis.implicit_constants.contains(id),
            ExprKind::Local(id) => self.bound.iter().any(|bound| bound.local == *id && bound.is_implicit),
            ExprKind::Index(of, _) | ExprKind::Field(of, _) | ExprKind::Component(of, _) => {
                self.is_implicit(of)
            }
            _ => false,
        }
    }
}

fn next_variable(program: &Program, id: VariableId, span: lang::source::Span) -> Expr {
    Expr::new(ExprKind::Variable(id, Time::Next), program.module.variables[id].sort.clone(), span)
}

/// The formula that a set is finite. An intersection is finite if an operand is; this is made explicit for a
/// component of a tuple, whose finiteness the solver considers only if a formula mentions it.
fn is_finite(set: &Expr, span: lang::source::Span) -> Expr {
    let mut sets = vec![set];
    if let ExprKind::Intersect(left, right) = &set.kind {
        sets.extend([left, right].into_iter().filter(|it| matches!(it.kind, ExprKind::Component(..))));
    }
    expr::or(sets.into_iter().map(|set| expr::formula(ExprKind::IsFinite(set.clone()), span)), span)
}

/// The requirement of an arithmetic operation on its operands.
fn operand_requirement(operation: Arithmetic, left: &Expr, right: &Expr) -> Option<Expr> {
    let zero = Expr::new(ExprKind::Int(0), Sort::Int, right.span);
    let compare =
        |comparison| expr::formula(ExprKind::Compare(comparison, zero.clone(), right.clone()), right.span);
    match (operation, &left.kind, &right.kind) {
        (Arithmetic::Add | Arithmetic::Subtract | Arithmetic::Multiply, ..) | (_, _, ExprKind::Int(1..)) => {
            None
        }
        (Arithmetic::Divide | Arithmetic::Modulo, ..) => Some(compare(Comparison::Less)),
        (Arithmetic::Power, ExprKind::Int(1..), ExprKind::Int(0)) => None,
        (Arithmetic::Power, ExprKind::Int(1..), _) => Some(compare(Comparison::LessEqual)),
        // `0 ^ 0` is unspecified.
        (Arithmetic::Power, ..) => {
            let has_base =
                expr::and([compare(Comparison::LessEqual), expr::not(&expr::equal(left, &zero))], right.span);
            Some(expr::or([compare(Comparison::Less), has_base], right.span))
        }
    }
}
