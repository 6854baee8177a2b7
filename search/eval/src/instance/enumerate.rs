//! Enumerates the instances of given sizes that satisfy a module's assumptions, by backtracking.
//!
//! Constants are assigned one at a time, and each conjunct of an assumption is checked as soon as its constants
//! have values. An assumption `c = e` or `c \in e` supplies the candidates for `c`, which is assigned after the
//! constants in `e`.
//!
//! Invariant: a returned instance satisfies every assumption and axiom that can be evaluated;
//! [`EnumeratedInstance::undecided`] lists the others.

use std::cell::RefCell;
use std::collections::{BTreeMap, BTreeSet};
use std::ops::RangeInclusive;

use lang::ids::IdVec;
use lang::sort::{Sort, SortId};
use lang::typed::walk::reachable_constants;
use lang::typed::{ConstantId, Expr, ExprKind, Fact, FactKind, Module, distinct_constants};

use super::candidates::ValueEnumerator;
use super::{Choices, Constant, Instance};
use crate::evaluate::{Bounds, Evaluator, Moment};
use crate::value::{Sparse, Value};

/// The size parameters of an instance.
#[derive(Clone, Debug, PartialEq)]
pub struct Sizes {
    /// The size of the largest constant set of each sort. The sort has more elements if scalar constants must
    /// lie outside that set.
    pub members: IdVec<SortId, u32>,
    /// The instance's integers.
    pub integers: RangeInclusive<i64>,
    /// Constants with fixed values.
    pub given: BTreeMap<ConstantId, Constant>,
}

/// An instance, with the assumptions that could not be decided for it.
#[derive(Clone, Debug, PartialEq)]
pub struct EnumeratedInstance {
    /// The instance.
    pub instance: Instance,
    /// The indices, among the module's facts, of the assumptions that the evaluator could not decide with
    /// `Nat` infinite. With infinite sets restricted to the instance's integers, they are true or still
    /// undecided.
    pub undecided: Vec<usize>,
}

impl Sizes {
    /// The default sizes: three elements for a sort with a constant set of sets (quorums), and two for any
    /// other.
    pub fn usual(module: &Module, integers: RangeInclusive<i64>) -> Self {
        let mut members = module.sorts.uninterpreted.iter().fold(IdVec::new(), |mut sizes, _| {
            sizes.push(2);
            sizes
        });
        for constant in &module.constants {
            if let Sort::Set(family) = &constant.sort
                && let Sort::Set(element) = &**family
                && let Sort::Uninterpreted(sort) = &**element
            {
                members[*sort] = 3;
            }
        }
        Self { members, integers, given: BTreeMap::new() }
    }

    /// The same size for every sort.
    pub fn all(module: &Module, size: u32, integers: RangeInclusive<i64>) -> Self {
        let members = module.sorts.uninterpreted.iter().fold(IdVec::new(), |mut sizes, _| {
            sizes.push(size.max(1));
            sizes
        });
        Self { members, integers, given: BTreeMap::new() }
    }

    /// The same sizes, where each constant set of elements has all members of its sort.
    #[must_use]
    pub fn with_full_sets(mut self, module: &Module) -> Self {
        for (sort, size) in self.members.iter_enumerated() {
            let full = Constant::Value(Value::set((0..*size).map(|it| Value::Element(sort, it))));
            let sets = sets_of(module, sort).filter(|it| argument_sorts(module, *it).is_none());
            self.given.extend(sets.map(|it| (it, full.clone())));
        }
        self
    }
}

/// Enumerates the instances of these sizes that satisfy the module's assumptions, most natural first. In the
/// most natural ones, model values are distinct, each sort has a constant set of full size, and there are as
/// few extra elements as possible.
pub fn instances<'m>(module: &'m Module, sizes: &'m Sizes) -> impl Iterator<Item = EnumeratedInstance> + 'm {
    instances_until(module, sizes, &|| false)
}

/// Like [`instances`], but ends once `is_over` returns true. The assumptions may admit only a few of very
/// many candidates.
pub fn instances_until<'m>(
    module: &'m Module,
    sizes: &'m Sizes,
    is_over: &'m dyn Fn() -> bool,
) -> impl Iterator<Item = EnumeratedInstance> + 'm {
    let extra = extra_elements(module);
    let apart = distinct_constants(module);
    let mut kinds = vec![(true, true), (false, true)];
    if !apart.is_empty() {
        kinds.extend([(true, false), (false, false)]);
    }
    let runs: Vec<_> = kinds
        .into_iter()
        .flat_map(|kind| extra.clone().into_iter().map(move |extra| (kind, extra)))
        .collect();
    runs.into_iter().flat_map(move |((full, is_apart), extra)| {
        let required_distinct = if is_apart { apart.clone() } else { Vec::new() };
        let apart = apart.clone();
        InstanceSearch::new(module, sizes, &extra, full, required_distinct, is_over).filter(move |found| {
            let constants = &found.instance.constants;
            (full || !is_full(module, sizes, &found.instance))
                && (is_apart || !apart.iter().all(|&(one, other)| are_distinct(constants, one, other)))
        })
    })
}

impl Instance {
    /// Whether the constants that are presumed to be model values are distinct in this instance.
    pub fn has_distinct_model_values(&self, module: &Module) -> bool {
        distinct_constants(module).into_iter().all(|(one, other)| are_distinct(&self.constants, one, other))
    }
}

/// Whether the first constant is outside the second (a set), or differs from it (an element).
fn are_distinct(constants: &IdVec<ConstantId, Constant>, one: ConstantId, other: ConstantId) -> bool {
    let (Constant::Value(one), Constant::Value(other)) = (&constants[one], &constants[other]) else {
        return true;
    };
    if let Value::Set(items) = other { !items.contains(one) } else { one != other }
}

/// Whether each sort that has constant sets has one of full size.
fn is_full(module: &Module, sizes: &Sizes, instance: &Instance) -> bool {
    module.sorts.uninterpreted.ids().all(|sort| {
        let sets: Vec<ConstantId> = sets_of(module, sort).collect();
        sets.is_empty()
            || sets.iter().any(|set| has_full_size(&instance.constants[*set], sizes.members[sort]))
    })
}

/// The constants that are sets of elements of a sort, or operators whose results are.
fn sets_of(module: &Module, sort: SortId) -> impl Iterator<Item = ConstantId> {
    let is_set = move |of: &Sort| matches!(of, Sort::Set(element) if **element == Sort::Uninterpreted(sort));
    module.constants.iter_enumerated().filter(move |(_, constant)| is_set(&constant.sort)).map(|(id, _)| id)
}

fn has_full_size(constant: &Constant, members: u32) -> bool {
    let is_full = |value: &Value| matches!(value, Value::Set(items) if items.len() == members as usize);
    match constant {
        Constant::Value(value) => is_full(value),
        Constant::Operator { entries, otherwise } if entries.is_empty() => is_full(otherwise),
        Constant::Operator { entries, .. } => entries.values().any(is_full),
    }
}

/// Enumerates the numbers of elements that each sort may need outside its constant sets, fewest first: up to
/// one per scalar constant, plus one if a value outside a set is chosen, as is usual for `None`.
fn extra_elements(module: &Module) -> Vec<IdVec<SortId, u32>> {
    let outside_sorts = sorts_with_outside_choice(module);
    let mut all = vec![IdVec::new()];
    for sort in module.sorts.uninterpreted.ids() {
        let is_element = |sort_of: &Sort| matches!(sort_of, Sort::Uninterpreted(id) if *id == sort);
        let n_elements = module.constants.iter().filter(|constant| is_element(&constant.sort)).count();
        let min = u32::from(outside_sorts.contains(&sort));
        let max = min + u32::try_from(n_elements.min(3)).unwrap_or(0);
        all = all
            .iter()
            .flat_map(|before| {
                (min..=max).map(|extra| {
                    let mut sizes: IdVec<SortId, u32> = before.clone();
                    sizes.push(extra);
                    sizes
                })
            })
            .collect();
    }
    all.sort_by_key(|sizes| sizes.iter().sum::<u32>());
    all.truncate(256);
    all
}

/// The sorts for which the module chooses a value outside a set: `CHOOSE v : v \notin Value`.
fn sorts_with_outside_choice(module: &Module) -> BTreeSet<SortId> {
    let outside_sorts = all_expressions(module).filter_map(|expr| {
        let (ExprKind::Choose(binder, body), Sort::Uninterpreted(sort)) = (&expr.kind, &expr.sort) else {
            return None;
        };
        let ExprKind::Not(inner) = &body.kind else { return None };
        let ExprKind::In(element, _) = &inner.kind else { return None };
        let is_bound_variable = matches!(element.kind, ExprKind::Local(id) if id == binder.local);
        (binder.domain.is_none() && is_bound_variable).then_some(*sort)
    });
    outside_sorts.collect()
}

/// A level of the search: a constant with its remaining candidates.
struct Level {
    constant: ConstantId,
    candidates: std::vec::IntoIter<Constant>,
}

/// A depth-first search over the values of all constants.
struct InstanceSearch<'m> {
    module: &'m Module,
    sizes: &'m Sizes,
    /// The instance under construction. Unassigned constants hold placeholders.
    draft: Instance,
    /// The constants in assignment order.
    order: Vec<ConstantId>,
    /// For each constrained constant, an expression that it equals (`true`) or is an element of (`false`).
    defined: BTreeMap<ConstantId, (Expr, bool)>,
    /// For each constant, the conjuncts of the assumptions to check once it is assigned.
    checks: BTreeMap<ConstantId, Vec<&'m Expr>>,
    strings: Vec<Value>,
    /// The candidates that do not depend on other constants, which each backtrack would build again.
    by_sort: BTreeMap<ConstantId, Vec<Constant>>,
    levels: Vec<Level>,
    is_started: bool,
    /// Whether each sort must have a constant set of full size.
    full: bool,
    /// The pairs of constants that must be distinct.
    distinct_pairs: Vec<(ConstantId, ConstantId)>,
    is_over: &'m dyn Fn() -> bool,
    /// Whether no instance remains, for example because an assumption without constants is false.
    is_impossible: bool,
}

impl<'m> InstanceSearch<'m> {
    fn new(
        module: &'m Module,
        sizes: &'m Sizes,
        extra: &IdVec<SortId, u32>,
        full: bool,
        apart: Vec<(ConstantId, ConstantId)>,
        is_over: &'m dyn Fn() -> bool,
    ) -> Self {
        let mut all = IdVec::new();
        for (sort, members) in sizes.members.iter_enumerated() {
            all.push((*members + extra[sort]).max(1));
        }
        let any = Constant::Value(Value::Bool(false));
        let constants = module.constants.iter().fold(IdVec::new(), |mut constants, _| {
            constants.push(any.clone());
            constants
        });
        let draft = Instance {
            sizes: all,
            constants,
            integers: sizes.integers.clone(),
            large_integers: Vec::new(),
            choices: Choices::default(),
        };
        let conjuncts: Vec<&Expr> = assumed_conjuncts(module).into_iter().map(|(_, it)| it).collect();
        let mut defined = definitions(&conjuncts);
        let order = assignment_order(module, &sizes.given, &mut defined);
        let mut checks: BTreeMap<ConstantId, Vec<&Expr>> = BTreeMap::new();
        let mut is_impossible = false;
        let evaluator = Evaluator::new(module, &draft, Bounds::Bounded);
        for conjunct in conjuncts {
            let reads = reachable_constants(module, [conjunct]);
            let last = order.iter().rev().find(|constant| reads.contains(constant));
            match last {
                Some(last) => checks.entry(*last).or_default().push(conjunct),
                None => is_impossible |= evaluator.formula(conjunct, Moment::default()) == Ok(false),
            }
        }
        drop(evaluator);
        let strings = strings(module);
        Self {
            module,
            sizes,
            draft,
            order,
            defined,
            checks,
            strings,
            by_sort: BTreeMap::new(),
            levels: Vec::new(),
            is_started: false,
            full,
            distinct_pairs: apart,
            is_over,
            is_impossible,
        }
    }

    /// The candidates for a constant, given the values of the earlier ones.
    fn candidates(&mut self, constant: ConstantId) -> Vec<Constant> {
        if let Some(given) = self.sizes.given.get(&constant) {
            return vec![given.clone()];
        }
        if let Some(values) = self.values_by_definition(constant) {
            return values.into_iter().map(Constant::Value).collect();
        }

        if !self.by_sort.contains_key(&constant) {
            self.by_sort.insert(constant, self.candidates_of_sort(constant));
        }
        self.by_sort[&constant].clone()
    }

    fn candidates_of_sort(&self, constant: ConstantId) -> Vec<Constant> {
        let enumerator = ValueEnumerator {
            module: self.module,
            members: &self.sizes.members,
            sizes: &self.draft.sizes,
            integers: self.sizes.integers.clone(),
            strings: self.strings.clone(),
            outer: RefCell::default(),
        };
        let sort = &self.module.constants[constant].sort;

        let arities = argument_sorts(self.module, constant);
        let Some(args) = arities else {
            let fresh = enumerator.fresh_strings(&self.module.constants[constant].name, sort);
            return fresh.into_iter().chain(enumerator.values(sort)).map(Constant::Value).collect();
        };
        operator_candidates(&enumerator, &args, result_sort(self.module, constant).as_ref().unwrap_or(sort))
    }

    fn values_by_definition(&self, constant: ConstantId) -> Option<Vec<Value>> {
        let (definition, is_equal) = self.defined.get(&constant)?;
        let evaluator = Evaluator::new(self.module, &self.draft, Bounds::Strict).until(self.is_over);
        // Among the functions on an infinite set, try only the constant ones.
        if let (ExprKind::FunctionSet(from, to), false) = (&definition.kind, is_equal)
            && let [Ok(Value::Infinite(all)), Ok(Value::Set(values))] =
                [from, to].map(|set| evaluator.value(set, Moment::default()))
        {
            return Some(values.iter().map(|value| Sparse::constant(all, value.clone()).into()).collect());
        }
        let value = evaluator.value(definition, Moment::default()).ok()?;
        match (is_equal, value) {
            (true, value) => Some(vec![value]),
            (false, Value::Set(items)) => {
                let mut items = items.to_vec();
                // The instance's integers come first, in descending order.
                items.sort_by_key(|item| match item {
                    Value::Int(number) if self.sizes.integers.contains(number) => {
                        (false, number.saturating_neg())
                    }
                    Value::Int(number) => (true, *number),
                    Value::Bool(_)
                    | Value::Str(_)
                    | Value::Element(..)
                    | Value::Set(_)
                    | Value::Infinite(_)
                    | Value::Families(_)
                    | Value::Sparse(_)
                    | Value::Function(_)
                    | Value::Tuple(_)
                    | Value::Record(..) => (false, 0),
                });
                Some(items)
            }
            (false, _) => None,
        }
    }

    /// Whether the constraints that become checkable with this constant hold.
    fn holds(&self, constant: ConstantId) -> bool {
        if self.full
            && let Some(sort) = self.completed_sort(constant)
            && !sets_of(self.module, sort)
                .any(|set| has_full_size(&self.draft.constants[set], self.sizes.members[sort]))
        {
            return false;
        }
        let has_value = |other: &ConstantId| self.levels.iter().any(|level| level.constant == *other);
        let known = self.distinct_pairs.iter().filter(|(one, other)| has_value(one) && has_value(other));
        if !known.clone().all(|&(one, other)| are_distinct(&self.draft.constants, one, other)) {
            return false;
        }
        let evaluator = Evaluator::new(self.module, &self.draft, Bounds::Bounded).until(self.is_over);
        let strict = Evaluator::new(self.module, &self.draft, Bounds::Strict).until(self.is_over);
        self.checks.get(&constant).into_iter().flatten().all(|conjunct| {
            // The strict result decides. If there is none, the assumption must at least not be false in
            // bounded evaluation.
            match strict.formula(conjunct, Moment::default()) {
                Ok(truth) => truth,
                Err(_) => evaluator.formula(conjunct, Moment::default()) != Ok(false),
            }
        })
    }

    /// The sort for which this constant is the last constant set to be assigned.
    fn completed_sort(&self, constant: ConstantId) -> Option<SortId> {
        let Sort::Set(element) = &self.module.constants[constant].sort else { return None };
        let Sort::Uninterpreted(sort) = **element else { return None };
        let sets: BTreeSet<ConstantId> = sets_of(self.module, sort).collect();
        let last = self.order.iter().rev().find(|other| sets.contains(other));
        (last == Some(&constant)).then_some(sort)
    }

    fn current_instance(&self) -> EnumeratedInstance {
        let instance = self.draft.clone();
        let strict = Evaluator::new(self.module, &instance, Bounds::Strict).until(self.is_over);
        let unsettled = assumptions(self.module)
            .into_iter()
            .filter(|(_, statement)| strict.formula(statement, Moment::default()) != Ok(true))
            .map(|(position, _)| position)
            .collect();
        drop(strict);
        EnumeratedInstance { instance, undecided: unsettled }
    }
}

impl Iterator for InstanceSearch<'_> {
    type Item = EnumeratedInstance;

    fn next(&mut self) -> Option<EnumeratedInstance> {
        if self.is_impossible {
            return None;
        }
        if !std::mem::replace(&mut self.is_started, true) {
            let Some(first) = self.order.first().copied() else {
                self.is_impossible = true;
                return Some(self.current_instance());
            };
            let candidates = self.candidates(first).into_iter();
            self.levels.push(Level { constant: first, candidates });
        }
        loop {
            if (self.is_over)() {
                return None;
            }
            let level = self.levels.last_mut()?;
            let constant = level.constant;
            let Some(value) = level.candidates.next() else {
                self.levels.pop();
                continue;
            };
            self.draft.constants[constant] = value;
            if !self.holds(constant) {
                continue;
            }
            match self.order.get(self.levels.len()).copied() {
                // An assumption whose evaluation was interrupted may be false.
                None => {
                    return Some(self.current_instance())
                        .filter(|enumerated| enumerated.undecided.is_empty() || !(self.is_over)());
                }
                Some(next) => {
                    let candidates = self.candidates(next).into_iter();
                    self.levels.push(Level { constant: next, candidates });
                }
            }
        }
    }
}

/// The assumptions and axioms, with their indices among the module's facts.
fn assumptions(module: &Module) -> Vec<(usize, &Expr)> {
    let facts = module.facts.iter().enumerate();
    facts
        .filter(|(_, fact)| matches!(fact.kind, FactKind::Assumption | FactKind::Axiom))
        .map(|(position, fact)| (position, &fact.statement))
        .collect()
}

/// The conjuncts of the assumptions and axioms, each with its fact.
pub fn assumed_conjuncts(module: &Module) -> Vec<(&Fact, &Expr)> {
    let mut all = Vec::new();
    for (position, statement) in assumptions(module) {
        let mut conjuncts = Vec::new();
        collect_conjuncts(module, statement, &mut conjuncts);
        all.extend(conjuncts.into_iter().map(|it| (&module.facts[position], it)));
    }
    all
}

/// Collects the conjuncts of a formula, also inside definitions without parameters.
fn collect_conjuncts<'m>(module: &'m Module, formula: &'m Expr, into: &mut Vec<&'m Expr>) {
    if let ExprKind::And(items) = &formula.kind {
        for item in items {
            collect_conjuncts(module, item, into);
        }
    } else if let ExprKind::Apply(operator, args, _) = &formula.kind
        && args.is_empty()
        && !module.operators[*operator].recursive
    {
        collect_conjuncts(module, &module.operators[*operator].body, into);
    } else {
        into.push(formula);
    }
}

/// The conjuncts that have the form `c = e` or `c \in e`, by their constant `c`.
fn definitions(conjuncts: &[&Expr]) -> BTreeMap<ConstantId, (Expr, bool)> {
    let mut defined = BTreeMap::new();
    for conjunct in conjuncts {
        if let ExprKind::Equal(left, right) = &conjunct.kind {
            for (one, other) in [(left, right), (right, left)] {
                if let ExprKind::Constant(constant) = one.kind {
                    defined.insert(constant, (other.clone(), true));
                }
            }
        } else if let ExprKind::In(item, set) = &conjunct.kind
            && let ExprKind::Constant(constant) = item.kind
        {
            defined.entry(constant).or_insert((set.clone(), false));
        }
    }
    defined
}

/// Orders the constants so that each follows those in its definition, dropping cyclic definitions. Sets
/// precede their possible elements, and ties keep the order of declaration.
fn assignment_order(
    module: &Module,
    given: &BTreeMap<ConstantId, Constant>,
    defined: &mut BTreeMap<ConstantId, (Expr, bool)>,
) -> Vec<ConstantId> {
    let mut left: Vec<ConstantId> = module.constants.ids().collect();
    let rank = |sort: &Sort| match sort {
        Sort::Set(element) if matches!(**element, Sort::Set(_)) => 2,
        Sort::Set(_) => 0,
        Sort::Uninterpreted(_) => 1,
        Sort::Bool | Sort::Int | Sort::Str | Sort::Function(..) | Sort::Tuple(_) | Sort::Record(_) => 3,
    };
    left.sort_by_key(|constant| (!given.contains_key(constant), rank(&module.constants[*constant].sort)));
    let mut order: Vec<ConstantId> = Vec::new();
    while !left.is_empty() {
        let is_ready = |constant: &ConstantId| {
            defined.get(constant).is_none_or(|(definition, _)| {
                given.contains_key(constant)
                    || reachable_constants(module, [definition]).iter().all(|needed| order.contains(needed))
            })
        };
        // Constants without a definition go first; the others follow as soon as their definition can be
        // evaluated.
        let next = left
            .iter()
            .position(|constant| !defined.contains_key(constant) || given.contains_key(constant))
            .or_else(|| left.iter().position(is_ready));
        let position = next.unwrap_or_else(|| {
            defined.remove(&left[0]);
            0
        });
        order.push(left.remove(position));
    }
    order
}

/// Every expression of a module.
pub(super) fn all_expressions(module: &Module) -> impl Iterator<Item = &Expr> {
    let bodies = module.operators.iter().map(|operator| &operator.body);
    let mut todo: Vec<&Expr> = bodies.chain(module.facts.iter().map(|fact| &fact.statement)).collect();
    std::iter::from_fn(move || {
        let expr = todo.pop()?;
        expr.for_each_child(&mut |child| todo.push(child));
        Some(expr)
    })
}

/// The argument sorts of a constant operator; `None` for a constant without parameters.
fn argument_sorts(module: &Module, constant: ConstantId) -> Option<Vec<Sort>> {
    all_expressions(module).find_map(|expr| {
        let ExprKind::ConstantApply(id, args) = &expr.kind else { return None };
        (*id == constant).then(|| args.iter().map(|arg| arg.sort.clone()).collect())
    })
}

/// The result sort of a constant operator.
fn result_sort(module: &Module, constant: ConstantId) -> Option<Sort> {
    let is_applied = |expr: &&Expr| matches!(expr.kind, ExprKind::ConstantApply(id, _) if id == constant);
    all_expressions(module).find(is_applied).map(|expr| expr.sort.clone())
}

/// The sorted string literals of a module, or just the empty string if it has none.
fn strings(module: &Module) -> Vec<Value> {
    let found = all_expressions(module).filter_map(|expr| {
        if let ExprKind::Str(text) = &expr.kind { Some(Value::Str(text.clone())) } else { None }
    });
    let mut found: Vec<Value> = found.collect();
    found.sort_unstable();
    found.dedup();
    if found.is_empty() {
        found.push(Value::Str("".into()));
    }
    found
}

/// Enumerates interpretations of a constant operator: `=<`, `<` and `=` for a binary relation on one sort,
/// then the constant operators, then all others if there are few.
fn operator_candidates(enumerator: &ValueEnumerator<'_>, args: &[Sort], result: &Sort) -> Vec<Constant> {
    let columns: Vec<Vec<Value>> = args
        .iter()
        .map(|sort| {
            let mut values = enumerator.values(sort);
            values.sort_unstable();
            values
        })
        .collect();
    let rows = super::candidates::product(&columns);
    let mut found = Vec::new();
    if matches!((args, result), ([one, other], Sort::Bool) if one == other) {
        let relations: [fn(&Value, &Value) -> bool; 3] = [|a, b| a <= b, |a, b| a < b, |a, b| a == b];
        for relation in relations {
            let entries = rows.iter().map(|row| (row.clone(), Value::Bool(relation(&row[0], &row[1]))));
            found.push(Constant::Operator { entries: entries.collect(), otherwise: Value::Bool(false) });
        }
    }
    let results = enumerator.values(result);
    found.extend(
        results
            .iter()
            .map(|otherwise| Constant::Operator { entries: BTreeMap::new(), otherwise: otherwise.clone() }),
    );
    if let Some(otherwise) = results.first()
        && rows.len() <= 9
    {
        for values in super::candidates::product(&vec![results.clone(); rows.len()]) {
            let entries = rows.iter().cloned().zip(values).collect();
            found.push(Constant::Operator { entries, otherwise: otherwise.clone() });
        }
    }
    found
}
