//! Finds the constants and variables whose types the assumptions and the premises state.
//!
//! `c \in S` types `c` only if `S` has its sort. An expression is *total* if it has its sort whenever its symbols have
//! theirs. `1..N` is total, but `f[5]` and `Cardinality(D)` are not, since they may be unspecified.

use std::collections::BTreeSet;
use std::rc::Rc;

use indexmap::IndexSet;

use super::formulas::{constant_sort_formula, sort_formula};
use super::is_theorem;
use super::predicates::predicates;
use crate::check::infer::Infer;
use crate::check::unify::{Node, SortVar, Store};
use crate::check::{mark_dependencies, mark_mentioned};
use crate::ids::Id;
use crate::resolved::{Binder, DefId, Expr, ExprKind, LocalId, Module};
use crate::source::Span;
use crate::typed::{Arithmetic, ConstantId, Quantifier, VariableId};

/// The expressions that may give a type to a symbol.
#[derive(Clone, Copy, Default, PartialEq, Eq)]
pub(super) enum Sources {
    /// Only total ones, so that the symbol certainly lies in its sort.
    #[default]
    Total,
    /// Also others, so that the symbol lies in its sort if they are defined.
    Partial,
}

/// The symbols that assumptions type, or whose sorts need no assumption. `c \in D` types `c` only if `D` is
/// one of them.
pub(super) fn typed_symbols(infer: &Infer<'_>, kept: &[usize], sources: Sources) -> Symbols {
    let module = infer.module;
    let converted = Rc::new(infer.converted.clone().unwrap_or_default());
    let assumptions = kept.iter().copied().filter(|position| !is_theorem(&module.facts[*position])).collect();
    let mut typed = Symbols { sources, converted, assumptions, ..Symbols::default() };
    for (id, constant) in module.constants.iter_enumerated() {
        let (args, result) = &infer.constants[id.index()];
        let has_formula = constant_sort_formula(infer, &constant.name.text, args.len(), *result).is_some();
        // A record sort with several shapes has no statement to assume, but still needs to be typed.
        if !has_formula && !has_records(&infer.store, *result) {
            typed.constants.insert(id);
        }
    }
    let facts = kept.iter().map(|position| &module.facts[*position].statement);
    typed.constants.extend(predicates(module, facts));
    for (id, variable) in module.variables.iter_enumerated() {
        if sort_formula(infer, &variable.text, infer.variables[id.index()]).is_none() {
            typed.variables.insert(id);
        }
    }
    add_typed_by_assumptions(module, &mut typed);
    typed
}

/// The constants that the assumptions type only by expressions that are not total.
///
/// A Boolean is never one of them: in many-sorted logic, `c = e` cannot be told from `c <=> e`, which types nothing.
pub(in crate::check) fn conditionally_typed(infer: &Infer<'_>, kept: &[usize]) -> BTreeSet<ConstantId> {
    let [partial, total] =
        [Sources::Partial, Sources::Total].map(|sources| typed_symbols(infer, kept, sources));
    let is_boolean = |id: &ConstantId| *infer.store.node(infer.constants[id.index()].1) == Node::Bool;
    partial.constants.difference(&total.constants).copied().filter(|id| !is_boolean(id)).collect()
}

fn has_records(store: &Store, sort: SortVar) -> bool {
    let mut leaves = IndexSet::new();
    store.leaves(sort, &mut leaves);
    leaves.iter().any(|leaf| matches!(store.node(*leaf), Node::Record(_)))
}

/// Adds the symbols that the assumptions type, up to a fixpoint.
fn add_typed_by_assumptions(module: &Module, typed: &mut Symbols) {
    loop {
        let before = typed.len();
        for position in Rc::clone(&typed.assumptions).iter() {
            add_typed_by_formula(module, &module.facts[*position].statement, typed);
        }
        if typed.len() == before {
            return;
        }
    }
}

/// Removes the constants whose types follow from the others: `f \in [S -> Int]` types `f` once `S` is typed.
///
/// NOTE(strict operators): no type is derived from the implicit assumption about a number-valued operator, because a
/// strict proof replaces that assumption by conditions of well-definedness.
pub(super) fn remove_implied(infer: &Infer<'_>, known: &Symbols, untyped: &mut Vec<ConstantId>) {
    let is_source = |id: &&ConstantId| {
        let (args, result) = &infer.constants[id.index()];
        args.is_empty() || *infer.store.node(*result) != Node::Int
    };
    let mut position = 0;
    while let Some(constant) = untyped.get(position).copied() {
        let mut others = known.clone();
        others.constants.extend(untyped.iter().filter(|id| **id != constant).filter(is_source));
        add_typed_by_assumptions(infer.module, &mut others);
        if others.constants.contains(&constant) {
            untyped.remove(position);
        } else {
            position += 1;
        }
    }
}

/// Whether the type of an expression follows from the typed symbols.
#[expect(clippy::wildcard_enum_match_arm, reason = "most forms are typed if their operands are")]
fn is_typed(module: &Module, expr: &Expr, typed: &Symbols) -> bool {
    let inner = |expr: &Expr| is_typed(module, expr, typed);
    let must_be_total = typed.sources == Sources::Total;
    match &expr.kind {
        // The members are integers for any bounds.
        ExprKind::Range(..) => true,
        _ if must_be_total && is_partial_operation(module, expr, typed) => false,
        ExprKind::Constant(id, _) => typed.constants.contains(id),
        ExprKind::Variable(id, _) => typed.variables.contains(id),
        ExprKind::Local(id, _) => !typed.untyped.contains(id),
        ExprKind::SetFilter(binder, _) => binder.domain.as_ref().is_some_and(inner),
        ExprKind::Minus(set, _) => inner(set),
        ExprKind::Apply(_, args, _) => {
            let Symbols { constants, variables, .. } = Symbols::of(module, [expr]);
            // An argument may mention a bound variable that is not typed.
            constants.is_subset(&typed.constants)
                && variables.is_subset(&typed.variables)
                && args.iter().all(inner)
                && !(must_be_total
                    && reached_bodies(module, &[expr]).any(|body| has_partial_operation(module, body, typed)))
        }
        kind => {
            let mut all = true;
            kind.for_each_child(|child| all &= inner(child));
            all
        }
    }
}

/// Whether an expression may lie outside its sort although its operands lie in theirs. A variable counts, because
/// what types it in one state says nothing of another.
fn is_partial_operation(module: &Module, expr: &Expr, typed: &Symbols) -> bool {
    let is_total = matches!(
        expr.kind,
        ExprKind::Bool(_)
            | ExprKind::Int(_)
            | ExprKind::Str(_)
            | ExprKind::Builtin(_)
            | ExprKind::Local(..)
            | ExprKind::Constant(..)
            | ExprKind::Not(_)
            | ExprKind::And(_)
            | ExprKind::Or(_)
            | ExprKind::Implies(..)
            | ExprKind::Iff(..)
            | ExprKind::Equal(..)
            | ExprKind::If(..)
            | ExprKind::Quantifier(..)
            | ExprKind::In(..)
            | ExprKind::SubsetEq(..)
            | ExprKind::SetEnum(_)
            | ExprKind::SetFilter(..)
            | ExprKind::SetMap(..)
            | ExprKind::Union(..)
            | ExprKind::Intersect(..)
            | ExprKind::Minus(..)
            | ExprKind::Powerset(_)
            | ExprKind::BigUnion(_)
            | ExprKind::Range(..)
            | ExprKind::RecordSet(_)
            | ExprKind::FunctionSet(..)
            | ExprKind::Product(_)
            | ExprKind::Record(_)
            | ExprKind::Tuple(_)
            | ExprKind::Function(..)
            | ExprKind::IsFinite(_)
            | ExprKind::SequenceSet(_)
            | ExprKind::Arithmetic(Arithmetic::Add | Arithmetic::Subtract | Arithmetic::Multiply, ..)
            | ExprKind::Negate(_)
            | ExprKind::Compare(..)
    ) || matches!(expr.kind, ExprKind::Apply(def, ..) if !module.defs[def].recursive);
    !is_total || typed.converted.contains(&expr.span)
}

fn has_partial_operation(module: &Module, expr: &Expr, typed: &Symbols) -> bool {
    let mut found = is_partial_operation(module, expr, typed);
    expr.kind.for_each_child(|child| found = found || has_partial_operation(module, child, typed));
    found
}

/// The bodies of the definitions that the formulas mention, directly or through others.
fn reached_bodies<'m>(module: &'m Module, formulas: &[&Expr]) -> impl Iterator<Item = &'m Expr> + use<'m> {
    let mut reached = vec![false; module.defs.len()];
    for formula in formulas {
        mark_mentioned(formula, &mut reached);
    }
    mark_dependencies(module, &mut reached);

    let indices = reached.into_iter().enumerate().filter(|(_, is_reached)| *is_reached);
    indices.map(|(index, _)| &module.defs[DefId::from_index(index)].body)
}

#[expect(clippy::wildcard_enum_match_arm, reason = "few formulas state a type")]
fn add_typed_by_formula(module: &Module, formula: &Expr, typed: &mut Symbols) {
    match &formula.kind {
        ExprKind::And(items) => items.iter().for_each(|item| add_typed_by_formula(module, item, typed)),
        ExprKind::Apply(def, args, _) if args.is_empty() => {
            add_typed_by_formula(module, &module.defs[*def].body, typed);
        }
        ExprKind::In(element, set) | ExprKind::SubsetEq(element, set) if is_typed(module, set, typed) => {
            typed.mark_typed(element);
        }
        ExprKind::Equal(left, right) => {
            if is_typed(module, right, typed) {
                typed.mark_typed(left);
            }
            if is_typed(module, left, typed) {
                typed.mark_typed(right);
            }
        }
        ExprKind::Quantifier(Quantifier::Forall, binders, body) => {
            typed.bind(module, binders);
            // A formula about all members of a set that may be empty shows nothing about other symbols.
            if binders.iter().all(|binder| binder.domain.is_none()) {
                add_typed_by_formula(module, body, typed);
            }
            let domain_span = |binder: &Binder| binder.domain.as_ref().map(|domain| domain.span);
            if binders.windows(2).any(|pair| domain_span(&pair[0]) != domain_span(&pair[1])) {
                return;
            }
            // `\A x \in C : x \in S` is `C \subseteq S`.
            let mut stated = Vec::new();
            typed_bound_variables(module, body, typed, &mut stated);
            for domain in binders
                .iter()
                .filter(|bound| stated.contains(&bound.local))
                .filter_map(|bound| bound.domain.as_ref())
            {
                typed.mark_typed(domain);
            }
        }
        _ => {}
    }
}

/// Adds the symbols that the premises of a theorem type.
#[expect(clippy::wildcard_enum_match_arm, reason = "few formulas have premises")]
pub(super) fn add_typed_by_premises(module: &Module, formula: &Expr, typed: &mut Symbols) {
    match &formula.kind {
        ExprKind::Implies(premise, conclusion) => {
            add_typed_by_formula(module, premise, typed);
            add_typed_by_premises(module, conclusion, typed);
        }
        ExprKind::Quantifier(Quantifier::Forall, binders, body) => {
            // In a premise, a variable of the theorem stands for one value.
            typed.bind(module, binders);
            typed.unbounded.retain(|local| binders.iter().all(|binder| binder.local != *local));
            add_typed_by_premises(module, body, typed);
        }
        ExprKind::Apply(def, args, _) if args.is_empty() => {
            add_typed_by_premises(module, &module.defs[*def].body, typed);
        }
        _ => {}
    }
}

/// Collects the bound variables that a formula types.
#[expect(clippy::wildcard_enum_match_arm, reason = "few formulas state a type")]
fn typed_bound_variables(module: &Module, formula: &Expr, typed: &Symbols, into: &mut Vec<LocalId>) {
    match &formula.kind {
        ExprKind::And(items) => {
            for item in items {
                typed_bound_variables(module, item, typed, into);
            }
        }
        ExprKind::In(element, set) | ExprKind::SubsetEq(element, set) if is_typed(module, set, typed) => {
            if let ExprKind::Local(id, _) = element.kind
                && !typed.converted.contains(&element.span)
            {
                into.push(id);
            }
        }
        _ => {}
    }
}

/// A set of constants and variables.
#[derive(Clone, Default)]
pub(in crate::check) struct Symbols {
    pub(in crate::check) constants: BTreeSet<ConstantId>,
    pub(super) variables: BTreeSet<VariableId>,
    sources: Sources,
    /// The bound variables without a domain.
    unbounded: BTreeSet<LocalId>,
    /// The bound variables whose domain is missing or untyped.
    untyped: BTreeSet<LocalId>,
    /// The expressions that are converted to another sort. A formula about such a value does not show that it
    /// belongs to its own sort.
    converted: Rc<BTreeSet<Span>>,
    /// The positions of the assumptions that sort inference has read. One that it ignores types nothing.
    assumptions: Rc<[usize]>,
}

impl Symbols {
    /// The symbols that the formulas mention, directly or through definitions.
    pub(in crate::check) fn of<'f>(module: &Module, formulas: impl IntoIterator<Item = &'f Expr>) -> Self {
        let formulas: Vec<&Expr> = formulas.into_iter().collect();
        let mut symbols = Self::default();
        reached_bodies(module, &formulas).for_each(|body| symbols.add_mentioned(body));
        for formula in formulas {
            symbols.add_mentioned(formula);
        }
        symbols
    }

    /// Records whether the domains of the binders are missing or untyped.
    fn bind(&mut self, module: &Module, binders: &[Binder]) {
        for binder in binders {
            if binder.domain.is_none() {
                self.unbounded.insert(binder.local);
            }
            if binder.domain.as_ref().is_some_and(|domain| is_typed(module, domain, self)) {
                self.untyped.remove(&binder.local);
            } else {
                self.untyped.insert(binder.local);
            }
        }
    }

    fn len(&self) -> usize {
        self.constants.len() + self.variables.len()
    }

    /// Marks a symbol as typed. `F(1, x)` and `F(x, x)` do not type the operator `F`, but `F(x, y)` does if `x` and
    /// `y` are unbounded.
    fn mark_typed(&mut self, expr: &Expr) {
        let are_arbitrary = |args: &[Expr]| {
            let mut seen = BTreeSet::new();
            let is_new = |arg: &Expr| matches!(arg.kind, ExprKind::Local(id, _) if self.unbounded.contains(&id) && seen.insert(id));
            args.iter().all(is_new)
        };
        let is_instance = matches!(&expr.kind, ExprKind::Constant(_, args) if !are_arbitrary(args));
        if !is_instance && !self.converted.contains(&expr.span) {
            self.add(expr);
        }
    }

    /// Adds `expr` if it is a constant or a variable.
    #[expect(clippy::wildcard_enum_match_arm, reason = "two kinds are symbols")]
    fn add(&mut self, expr: &Expr) {
        match &expr.kind {
            ExprKind::Constant(id, _) => {
                self.constants.insert(*id);
            }
            ExprKind::Variable(id, _) => {
                self.variables.insert(*id);
            }
            _ => {}
        }
    }

    fn add_mentioned(&mut self, expr: &Expr) {
        self.add(expr);
        expr.kind.for_each_child(|child| self.add_mentioned(child));
    }
}
