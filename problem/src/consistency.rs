//! Checks that an implicit assumption (one that the prover adds) does not contradict the module.
//!
//! The solver cannot be relied on to find such a contradiction, so the burden of proof is reversed. That a
//! set is finite is accepted if no connected formula has a form that can
//! force a set to be large, or if the evaluator finds a finite instance of all connected formulas. Formulas
//! are connected if they share a constant.

#![allow(clippy::wildcard_enum_match_arm, reason = "few forms bear on the size of a set")]

use std::cell::Cell;
use std::collections::BTreeSet;

use eval::instance::{Constant, Sizes, instances_until};
use eval::value::Value;
use lang::sort::Sort;
use lang::source::Span;
use lang::typed::walk::any_reachable;
use lang::typed::{
    BuiltinSet, ConstantId, Expr, ExprKind, Fact, FactKind, ImplicitAssumption, ImplicitAssumptionKind,
    Module, OperatorId, Proof, mentions_variables,
};

/// The largest size of the instances that are tried.
const MAX_SIZE: u32 = 5;
/// The number of enumeration steps per size. Steps are counted, not timed, so that verdicts do not depend on
/// the machine.
const MAX_STEPS: u32 = 5_000;

/// A formula of the module that `assumption` may contradict.
pub fn find_conflict(module: &Module, assumption: &ImplicitAssumption) -> Option<Span> {
    // Names need not be unique; taking every match only widens the check.
    let named = module.constants.iter_enumerated().filter(|(_, constant)| constant.name == assumption.name);
    let subjects: BTreeSet<ConstantId> = match assumption.about {
        // The evaluator has checked these on the configured model, or they are premises of a lemma.
        ImplicitAssumptionKind::Value | ImplicitAssumptionKind::Variable => return None,
        ImplicitAssumptionKind::Constant => {
            return left_out_mentioning(module, &named.map(|(id, _)| id).collect());
        }
        ImplicitAssumptionKind::Size => named.map(|(id, _)| id).collect(),
    };
    let mut formulas = assumed_conjuncts(module);
    for fact_idx in &assumption.theorems {
        collect_premises(module, &module.facts[*fact_idx].statement, &mut formulas);
    }
    let (constants, connected) = connected_to(module, subjects, formulas);
    if let Some(span) = left_out_mentioning(module, &constants) {
        return Some(span);
    }
    let mut scan = LargeSetScan { module, seen: BTreeSet::new() };
    let suspect = connected.iter().find(|formula| scan.may_force_large_set(formula))?;
    (!has_finite_instance(module, &connected, &constants, 0)).then_some(suspect.span)
}

/// Finds a conjunct of an assumption that the typed module omits and that may constrain one of these
/// constants.
fn left_out_mentioning(module: &Module, constants: &BTreeSet<ConstantId>) -> Option<Span> {
    let mut left_out = module.left_out.iter();
    left_out.find(|it| !it.constants.is_disjoint(constants)).map(|it| it.span)
}

/// The conjuncts of the assumptions and axioms that the user wrote.
pub fn assumed_conjuncts(module: &Module) -> Vec<Expr> {
    let is_written = |fact: &&Fact| module.implicit_assumptions.iter().all(|it| it.statement != fact.name);
    let mut conjuncts = Vec::new();
    for fact in module.facts.iter().filter(|fact| fact.kind != FactKind::Theorem).filter(is_written) {
        collect_conjuncts(module, &fact.statement, &mut BTreeSet::new(), &mut conjuncts);
    }
    conjuncts
}

/// Adds the conjuncts of a formula, through the definitions without parameters that are not yet `seen`.
pub fn collect_conjuncts(
    module: &Module,
    formula: &Expr,
    seen: &mut BTreeSet<OperatorId>,
    into: &mut Vec<Expr>,
) {
    match &formula.kind {
        ExprKind::And(items) => items.iter().for_each(|item| collect_conjuncts(module, item, seen, into)),
        ExprKind::Apply(operator, args, _) if args.is_empty() && !module.operators[*operator].recursive => {
            if seen.insert(*operator) {
                collect_conjuncts(module, &module.operators[*operator].body, seen, into);
            }
        }
        _ => into.push(formula.clone()),
    }
}

/// The constant-level conjuncts of a theorem's premises, which constrain constants as assumptions do.
pub fn collect_premises(module: &Module, theorem: &Expr, into: &mut Vec<Expr>) {
    match &theorem.kind {
        ExprKind::Implies(premise, conclusion) => {
            let mut conjuncts = Vec::new();
            collect_conjuncts(module, premise, &mut BTreeSet::new(), &mut conjuncts);
            into.extend(conjuncts.into_iter().filter(|conjunct| !mentions_variables(module, conjunct)));
            collect_premises(module, conclusion, into);
        }
        ExprKind::Apply(operator, args, _) if args.is_empty() && !module.operators[*operator].recursive => {
            collect_premises(module, &module.operators[*operator].body, into);
        }
        _ => {}
    }
}

/// The constants that a formula mentions, through definitions.
pub fn constants_of(module: &Module, formula: &Expr) -> BTreeSet<ConstantId> {
    let mut constants = BTreeSet::new();
    any_reachable(module, [formula], |node| {
        if let ExprKind::Constant(id) | ExprKind::ConstantApply(id, _) = node.kind {
            constants.insert(id);
        }
        false
    });
    constants
}

/// The constants and the formulas that are connected to some constants.
fn connected_to(
    module: &Module,
    mut constants: BTreeSet<ConstantId>,
    formulas: Vec<Expr>,
) -> (BTreeSet<ConstantId>, Vec<Expr>) {
    let mut rest: Vec<_> =
        formulas.into_iter().map(|formula| (constants_of(module, &formula), formula)).collect();
    let mut connected = Vec::new();
    while let Some(position) = rest.iter().position(|(mentioned, _)| !mentioned.is_disjoint(&constants)) {
        let (mentioned, formula) = rest.remove(position);
        constants.extend(mentioned);
        connected.push(formula);
    }
    (constants, connected)
}

/// The syntactic test for formulas that may hold only if some set is infinite.
struct LargeSetScan<'m> {
    module: &'m Module,

    /// The definitions that were already scanned as upper bounds.
    seen: BTreeSet<OperatorId>,
}

impl LargeSetScan<'_> {
    fn may_force_large_set(&mut self, conjunct: &Expr) -> bool {
        match &conjunct.kind {
            ExprKind::In(left, bound) | ExprKind::SubsetEq(left, bound) => {
                self.has_large_part(left) || self.has_large_part_in_bound(bound)
            }
            ExprKind::IsFinite(set) => self.has_large_part(set),
            _ => self.has_large_part(conjunct),
        }
    }

    /// Whether an expression mentions an infinite set, binds a variable, recurses, or tests finiteness. Sets
    /// of records count too, since they may be recursive: `[next : S] \subseteq S`.
    fn has_large_part(&self, expr: &Expr) -> bool {
        any_reachable(self.module, [expr], |node| match &node.kind {
            ExprKind::Builtin(BuiltinSet::Nat | BuiltinSet::Int | BuiltinSet::String)
            | ExprKind::SequenceSet(_)
            | ExprKind::RecordSet(..)
            | ExprKind::IsFinite(_) => true,
            ExprKind::Apply(operator, ..) => self.module.operators[*operator].recursive,
            _ => !node.binders().is_empty(),
        })
    }

    /// Like [`Self::has_large_part`], for the right side of `\in` or `\subseteq`, where an infinite set only
    /// allows more values.
    fn has_large_part_in_bound(&mut self, set: &Expr) -> bool {
        match &set.kind {
            ExprKind::Builtin(_) => false,
            ExprKind::Powerset(inner) | ExprKind::SequenceSet(inner) => self.has_large_part_in_bound(inner),
            ExprKind::Union(left, right) | ExprKind::Intersect(left, right) => {
                self.has_large_part_in_bound(left) || self.has_large_part_in_bound(right)
            }
            ExprKind::Minus(bound, exact) | ExprKind::FunctionSet(exact, bound) => {
                self.has_large_part_in_bound(bound) || self.has_large_part(exact)
            }
            ExprKind::Product(parts) | ExprKind::RecordSet(_, _, parts) => {
                parts.iter().any(|part| self.has_large_part_in_bound(part))
            }
            ExprKind::Apply(operator, args, _)
                if args.is_empty() && !self.module.operators[*operator].recursive =>
            {
                self.seen.insert(*operator)
                    && self.has_large_part_in_bound(&self.module.operators[*operator].body)
            }
            _ => self.has_large_part(set),
        }
    }
}

/// Whether the evaluator confirms `formulas` in a small instance in which each set among `constants` is
/// finite and has at least `min_size` members.
pub fn has_finite_instance(
    module: &Module,
    formulas: &[Expr],
    constants: &BTreeSet<ConstantId>,
    min_size: usize,
) -> bool {
    let as_assumption = |formula: &Expr| Fact {
        name: String::new(),
        kind: FactKind::Assumption,
        statement: formula.clone(),
        proof: Proof::None,
        rejection: None,
        root: true,
        span: formula.span,
    };
    let module = Module { facts: formulas.iter().map(as_assumption).collect(), ..module.clone() };
    let sets: Vec<ConstantId> =
        constants.iter().copied().filter(|id| matches!(module.constants[*id].sort, Sort::Set(_))).collect();
    let fits = |constant: &Constant| match constant {
        Constant::Value(value) => matches!(value, Value::Set(members) if members.len() >= min_size),
        Constant::Operator { .. } => true,
    };
    for size in 1..=MAX_SIZE {
        let n_steps = Cell::new(0);
        let is_over = || n_steps.replace(n_steps.get() + 1) >= MAX_STEPS;
        let sizes = Sizes::all(&module, size, 0..=i64::from(size));
        for found in instances_until(&module, &sizes, &is_over).take_while(|_| !is_over()) {
            // A formula that cannot be evaluated here cannot be in larger instances either, and costs more
            // there.
            if !found.undecided.is_empty() {
                return false;
            }
            if sets.iter().all(|id| fits(&found.instance.constants[*id])) {
                return true;
            }
        }
    }
    false
}
