//! Explains a step that violates a refinement. Its *image* under the refinement mapping consists of the
//! abstract variables before and after the step and, for each abstract action, the first conjunct that is not
//! true.
//!
//! Invariant: every truth value comes from the evaluator. The arguments shown for an action are a heuristic
//! choice: among those tried, the ones that satisfy the most conjuncts.

use std::collections::{BTreeMap, BTreeSet};

use lang::typed::{Expr, ExprKind, LocalId, Module, Quantifier, Time};

use crate::evaluate::{Evaluator, Moment};
use crate::value::{InfiniteSet, Value};

/// Bound variables with their values.
pub type Bindings = Vec<(LocalId, Value)>;

/// The abstract view of a concrete step that the abstract specification does not allow.
#[derive(Clone, Debug)]
pub struct Image {
    /// The variables that the conclusion quantifies over, with values that falsify it.
    pub parameters: Bindings,
    /// The components of the subscript `v` in `[A]_v`, with their values before and after the step.
    pub components: Vec<Component>,
    /// For each abstract action, the reason why it does not match the step.
    pub mismatches: Vec<ActionMismatch>,
}

/// A component of the abstract specification's subscript.
#[derive(Clone, Debug)]
pub struct Component {
    /// The expression.
    pub expr: Expr,
    /// Its value before the step.
    pub before: Option<Value>,
    /// Its value after the step.
    pub after: Option<Value>,
}

/// The reason why an abstract action does not match a step.
#[derive(Clone, Debug)]
pub struct ActionMismatch {
    /// The name of the action.
    pub action: String,
    /// Its parameters and existentially bound variables, with the values that satisfy the most conjuncts.
    pub arguments: Bindings,
    /// The one-based position of the first conjunct that is not true.
    pub number: usize,
    /// That conjunct.
    pub conjunct: Expr,
    /// All variables in scope at the conjunct, with their values.
    pub names: Bindings,
}

/// The maximum number of argument combinations tried, over all actions.
const MAX_TRIED: usize = 20_000;
/// The maximum depth to which formulas are unfolded.
const MAX_DEPTH: usize = 64;

/// Computes the image of a step. Returns `None` unless a part `[A]_v` of `conclusion` is found to be false
/// for it.
pub fn abstract_image(
    module: &Module,
    evaluator: &Evaluator<'_>,
    conclusion: &Expr,
    step: Moment<'_>,
) -> Option<Image> {
    let mut numbers = BTreeSet::new();
    for value in step.now.iter().chain(&step.next).flat_map(|state| state.iter()) {
        collect_integers(value, &mut numbers);
    }
    let search = ImageSearch { module, evaluator, step, numbers };
    let (parameters, names, action, subscript) =
        search.find_violated_box(conclusion, Vec::new(), Vec::new(), 0)?;
    let mut components = Vec::new();
    search.collect_components(&subscript, &names, &mut components);
    let mut matches = ClosestMatches { best: BTreeMap::new(), order: Vec::new(), n_tried: 0 };
    search.visit_action(
        &action,
        &ActionScope { action: None, arguments: Vec::new(), names, depth: 0 },
        &mut matches,
    );
    let refusals = matches.order.iter().filter_map(|action| Some(matches.best.remove(action)?.1)).collect();
    Some(Image { parameters, components, mismatches: refusals })
}

struct ImageSearch<'a, 'm> {
    module: &'a Module,
    evaluator: &'a Evaluator<'m>,
    step: Moment<'a>,
    /// The integers tried for variables that range over `Nat` or `Int`.
    numbers: BTreeSet<i64>,
}

/// The current position in the abstract next-state relation.
#[derive(Clone)]
struct ActionScope {
    action: Option<String>,
    arguments: Bindings,
    names: Bindings,
    depth: usize,
}

struct ClosestMatches {
    /// The closest match of each action, with its number of true conjuncts.
    best: BTreeMap<String, (usize, ActionMismatch)>,
    /// The actions in order of first occurrence.
    order: Vec<String>,
    n_tried: usize,
}

impl ImageSearch<'_, '_> {
    /// Finds a part `[A]_v` of the conclusion that the step falsifies. Returns the quantified variables, all
    /// variables in scope, `A` and `v`.
    #[expect(clippy::wildcard_enum_match_arm, reason = "few forms can contain `[A]_v`")]
    fn find_violated_box(
        &self,
        formula: &Expr,
        parameters: Bindings,
        names: Bindings,
        depth: usize,
    ) -> Option<(Bindings, Bindings, Expr, Expr)> {
        if depth > MAX_DEPTH {
            return None;
        }
        match &formula.kind {
            ExprKind::And(items) => items
                .iter()
                .find_map(|item| self.find_violated_box(item, parameters.clone(), names.clone(), depth + 1)),
            ExprKind::Apply(operator, args, Time::Now) => {
                let definition = &self.module.operators[*operator];
                let names = self.with_arguments(&definition.params, args, &names)?;
                self.find_violated_box(&definition.body, parameters, names, depth + 1)
            }
            ExprKind::Quantifier(Quantifier::Forall, binders, body) => {
                let locals: Vec<LocalId> = binders.iter().map(|binder| binder.local).collect();
                let ranges = binders.iter().map(|binder| self.range(binder.domain.as_ref(), &names));
                let ranges: Vec<Vec<Value>> = ranges.collect();
                combinations(&ranges).find_map(|values| {
                    let bound = locals.iter().copied().zip(values);
                    let bindings: Bindings = bound.collect();
                    let parameters = parameters.iter().chain(&bindings).cloned().collect();
                    let names = names.iter().chain(&bindings).cloned().collect();
                    self.find_violated_box(body, parameters, names, depth + 1)
                })
            }
            ExprKind::Always(inner) => match &inner.kind {
                ExprKind::ActionBox(action, subscript) => {
                    let truth = self.evaluator.formula_with(inner, &names, self.step);
                    (truth == Ok(false)).then(|| (parameters, names, action.clone(), subscript.clone()))
                }
                _ => None,
            },
            _ => None,
        }
    }

    #[expect(clippy::wildcard_enum_match_arm, reason = "only tuples and their names have components")]
    fn collect_components(&self, subscript: &Expr, names: &Bindings, into: &mut Vec<Component>) {
        match &subscript.kind {
            ExprKind::Tuple(items) | ExprKind::Sequence(items) => {
                for item in items {
                    self.collect_components(item, names, into);
                }
            }
            ExprKind::Apply(operator, args, Time::Now)
                if args.is_empty()
                    && matches!(self.module.operators[*operator].body.kind, ExprKind::Tuple(_)) =>
            {
                self.collect_components(&self.module.operators[*operator].body, names, into);
            }
            _ => {
                let at = |state| Moment { now: state, next: None };
                let value = |state| self.evaluator.value_with(subscript, names, at(state)).ok();
                let (before, after) = (value(self.step.now), value(self.step.next));
                into.push(Component { expr: subscript.clone(), before, after });
            }
        }
    }

    /// Visits each alternative of an action that does not match the step.
    #[expect(clippy::wildcard_enum_match_arm, reason = "other forms have no alternatives")]
    fn visit_action(&self, action: &Expr, at: &ActionScope, matches: &mut ClosestMatches) {
        if at.depth > MAX_DEPTH || matches.n_tried >= MAX_TRIED {
            return;
        }
        let below = ActionScope { depth: at.depth + 1, ..at.clone() };
        match &action.kind {
            ExprKind::Or(items) => items.iter().for_each(|item| self.visit_action(item, &below, matches)),
            ExprKind::Apply(operator, args, Time::Now) => {
                let definition = &self.module.operators[*operator];
                let Some(names) = self.with_arguments(&definition.params, args, &at.names) else { return };
                let arguments = names.iter().filter(|(local, _)| definition.params.contains(local));
                let arguments = arguments.cloned().collect();
                let name = Some(definition.name.clone());
                self.visit_action(
                    &definition.body,
                    &ActionScope { action: name, arguments, names, ..below },
                    matches,
                );
            }
            ExprKind::Quantifier(Quantifier::Exists, binders, body) => {
                let locals: Vec<LocalId> = binders.iter().map(|binder| binder.local).collect();
                let ranges = binders.iter().map(|binder| self.range(binder.domain.as_ref(), &at.names));
                let ranges: Vec<Vec<Value>> = ranges.collect();
                for values in combinations(&ranges) {
                    let bindings: Bindings = locals.iter().copied().zip(values).collect();
                    let mut inner = below.clone();
                    inner.arguments.extend(bindings.iter().cloned());
                    inner.names.extend(bindings);
                    self.visit_action(body, &inner, matches);
                }
            }
            ExprKind::If(condition, then, otherwise) => {
                match self.evaluator.formula_with(condition, &at.names, self.step) {
                    Ok(true) => self.visit_action(then, &below, matches),
                    Ok(false) => self.visit_action(otherwise, &below, matches),
                    Err(_) => {}
                }
            }
            _ => self.record_mismatch(action, at, matches),
        }
    }

    /// Records the first conjunct that is not true, unless earlier arguments satisfied at least as many
    /// conjuncts.
    fn record_mismatch(&self, action: &Expr, at: &ActionScope, matches: &mut ClosestMatches) {
        matches.n_tried += 1;
        let mut conjuncts = Vec::new();
        flatten(action, &mut conjuncts);
        let is_true =
            |conjunct: &&Expr| self.evaluator.formula_with(conjunct, &at.names, self.step) == Ok(true);
        // A conjunct that has alternatives of its own is reported as a whole.
        let Some(position) = conjuncts.iter().position(|conjunct| !is_true(&conjunct)) else { return };
        let n_true = conjuncts.iter().filter(is_true).count();
        let conjunct = conjuncts.swap_remove(position);
        let name = at.action.clone().unwrap_or_else(|| "the abstract action".to_owned());
        let number = position + 1;
        if matches.best.get(&name).is_some_and(|(most, _)| *most >= n_true) {
            return;
        }
        if !matches.best.contains_key(&name) {
            matches.order.push(name.clone());
        }
        let (arguments, names) = (at.arguments.clone(), at.names.clone());
        let refusal = ActionMismatch { action: name.clone(), arguments, number, conjunct, names };
        matches.best.insert(name, (n_true, refusal));
    }

    /// Extends `names` with the parameters of an operator. Returns `None` if an argument cannot be evaluated.
    fn with_arguments(&self, params: &[LocalId], args: &[Expr], names: &Bindings) -> Option<Bindings> {
        let mut all = names.clone();
        for (param, arg) in params.iter().zip(args) {
            all.push((*param, self.evaluator.value_with(arg, names, self.step).ok()?));
        }
        Some(all)
    }

    /// The values to try for a bound variable.
    fn range(&self, domain: Option<&Expr>, names: &Bindings) -> Vec<Value> {
        let Some(domain) = domain else { return Vec::new() };
        match self.evaluator.value_with(domain, names, self.step) {
            Ok(Value::Set(values)) => values.to_vec(),
            Ok(Value::Infinite(InfiniteSet::Nat)) => {
                self.numbers.range(0..).copied().map(Value::Int).collect()
            }
            Ok(Value::Infinite(InfiniteSet::Int)) => self.numbers.iter().copied().map(Value::Int).collect(),
            Ok(_) | Err(_) => Vec::new(),
        }
    }
}

/// Collects the conjuncts of nested conjunctions.
fn flatten(formula: &Expr, into: &mut Vec<Expr>) {
    if let ExprKind::And(items) = &formula.kind {
        for item in items {
            flatten(item, into);
        }
    } else {
        into.push(formula.clone());
    }
}

/// Collects the integers in a value.
fn collect_integers(value: &Value, into: &mut BTreeSet<i64>) {
    match value {
        Value::Int(number) => {
            into.insert(*number);
        }
        Value::Families(set) => set.others().iter().for_each(|item| collect_integers(item, into)),
        Value::Bool(_) | Value::Str(_) | Value::Element(..) | Value::Infinite(_) => {}
        Value::Set(items) | Value::Tuple(items) | Value::Record(_, _, items) => {
            items.iter().for_each(|item| collect_integers(item, into));
        }
        Value::Sparse(bindings) => {
            bindings
                .exceptions()
                .keys()
                .chain(bindings.values())
                .for_each(|item| collect_integers(item, into));
        }
        Value::Function(entries) => {
            for (argument, value) in entries.iter() {
                collect_integers(argument, into);
                collect_integers(value, into);
            }
        }
    }
}

/// The Cartesian product of the ranges.
fn combinations(ranges: &[Vec<Value>]) -> impl Iterator<Item = Vec<Value>> + '_ {
    let n_all = ranges.iter().map(Vec::len).try_fold(1_usize, usize::checked_mul).unwrap_or(0);
    (0..n_all).map(move |position| {
        let mut rest = position;
        let pick = |range: &Vec<Value>| {
            let value = range[rest % range.len()].clone();
            rest /= range.len();
            value
        };
        ranges.iter().map(pick).collect()
    })
}
