//! Selects the constant sets that [`super::finiteness`] may assume to be finite.
//!
//! `Cardinality(Q) * 2 > Cardinality(Server)` says nothing about an infinite set. A constant set is selected
//! if a theorem about states counts or sums over members of its sort, or an assumption mentions its
//! cardinality. It is not selected if the module itself states whether it is finite, in an assumption or a
//! theorem.

use std::collections::BTreeSet;

use lang::sort::Sort;
use lang::typed::{
    ConstantId, Expr, ExprKind, FactKind, Form, Module, OperatorId, Symbol, mentions_variables,
};

/// The uses of cardinality and finiteness in a formula and in the definitions that it mentions.
#[derive(Default)]
struct CardinalityUses {
    /// The sorts of the sets whose elements are counted.
    sorts: Vec<Sort>,
    /// The constants that are passed directly to `Cardinality`.
    measured: BTreeSet<ConstantId>,
    /// The constants that occur in an argument of `IsFiniteSet`.
    finiteness_stated: BTreeSet<ConstantId>,
    /// Whether the formula binds variables. Without them it cannot force a set to be infinite.
    has_binder: bool,
    seen: BTreeSet<OperatorId>,
    /// The definitions that have been searched for constants.
    searched: BTreeSet<OperatorId>,
}

impl CardinalityUses {
    fn visit(&mut self, module: &Module, expr: &Expr) {
        self.has_binder |= expr.has(Form::Binder);
        match &expr.kind {
            ExprKind::Cardinality(set) => {
                self.record_counted_sort(set);
                if let ExprKind::Constant(id) = set.kind {
                    self.measured.insert(id);
                }
            }
            ExprKind::IsFinite(set) => self.collect_constants(module, set),
            ExprKind::Apply(operator, args, _) => {
                // A recursive operator, such as a sum, may iterate over the members of a set argument.
                if module.operators[*operator].recursive {
                    for arg in args {
                        self.record_counted_sort(arg);
                    }
                }
                if self.seen.insert(*operator) {
                    self.visit(module, &module.operators[*operator].body);
                }
            }
            _ => {}
        }
        expr.for_each_child(&mut |child| self.visit(module, child));
    }

    fn record_counted_sort(&mut self, set: &Expr) {
        if !self.sorts.contains(&set.sort) {
            self.sorts.push(set.sort.clone());
        }
    }

    fn collect_constants(&mut self, module: &Module, set: &Expr) {
        match &set.kind {
            ExprKind::Constant(id) => {
                self.finiteness_stated.insert(*id);
            }
            ExprKind::Apply(operator, ..) if self.searched.insert(*operator) => {
                self.collect_constants(module, &module.operators[*operator].body);
            }
            _ => {}
        }
        set.for_each_child(&mut |child| self.collect_constants(module, child));
    }
}

/// Collects the pairs `(A, B)` of constants for which a formula has a conjunct `A \subseteq B`.
fn collect_inclusions(module: &Module, formula: &Expr, into: &mut Vec<(ConstantId, ConstantId)>) {
    match &formula.kind {
        ExprKind::And(items) => items.iter().for_each(|item| collect_inclusions(module, item, into)),
        ExprKind::Apply(operator, args, _) if args.is_empty() => {
            collect_inclusions(module, &module.operators[*operator].body, into);
        }
        ExprKind::SubsetEq(part, whole) => {
            if let (ExprKind::Constant(part), ExprKind::Constant(whole)) = (&part.kind, &whole.kind) {
                into.push((*part, *whole));
            }
        }
        _ => {}
    }
}

/// Returns the constant sets whose members are counted and whose finiteness the module leaves open.
pub(super) fn counted_constant_sets(module: &Module) -> Vec<ConstantId> {
    let mut named = BTreeSet::new();
    let mut inclusions = Vec::new();
    let mut measured = BTreeSet::new();
    let mut sorts = Vec::new();
    for fact in &module.facts {
        let is_theorem = fact.kind == FactKind::Theorem;
        let mut counted = CardinalityUses::default();
        counted.visit(module, &fact.statement);
        // An assumption such as `\A a \in S : \E b \in S : Less(a, b)` could contradict the finiteness of
        // `S`.
        if !is_theorem && counted.has_binder {
            counted.collect_constants(module, &fact.statement);
        }
        named.append(&mut counted.finiteness_stated);
        if !is_theorem {
            measured.append(&mut counted.measured);
            collect_inclusions(module, &fact.statement, &mut inclusions);
        } else if mentions_variables(module, &fact.statement) {
            sorts.append(&mut counted.sorts);
        }
    }
    // An assumption may force a set of numbers to be infinite, so such a set is selected only if an
    // assumption mentions its cardinality.
    let is_plain =
        |sort: &Sort| matches!(sort, Sort::Set(of) if matches!(**of, Sort::Uninterpreted(_) | Sort::Str));
    let is_counted = |(id, constant): &(ConstantId, &Symbol)| {
        !named.contains(id)
            && (is_plain(&constant.sort) && sorts.contains(&constant.sort) || measured.contains(id))
    };
    let needed = module.constants.iter_enumerated().filter(is_counted);
    let mut needed: Vec<ConstantId> = needed.map(|(id, _)| id).collect();
    // A subset of a finite set is finite, and needs no assumption of its own.
    let mut position = 0;
    while let Some(constant) = needed.get(position) {
        let is_known = |whole| named.contains(whole) || needed.contains(whole);
        if inclusions.iter().any(|(part, whole)| part == constant && whole != constant && is_known(whole)) {
            needed.remove(position);
        } else {
            position += 1;
        }
    }
    needed
}
