//! The implicit assumption that an unbounded choice, such as `None == CHOOSE v : v \notin Value`, has the
//! same sort as the other values of the variables that hold it.
//!
//! In TLA+ such a choice may be any value. A variable that holds either it or a number has no sort, so
//! theorems about the variable would be rejected. The idiom is common, because TLC users override the
//! definition with a model value. If a theorem would be rejected for this reason, the sort of the choice is
//! assumed, and reported like any other implicit assumption.
//!
//! Sound: the theorems that depend on the assumption are reported with it. To keep it consistent, it is made
//! only if the sort can have values outside the excluded sets: `CHOOSE v : v \notin BOOLEAN` is not a
//! Boolean. That the choice lies outside those sets is used only if the solver finds a witness.

use std::collections::BTreeSet;

use lang::sort::{RecordId, Sort};
use lang::typed::{
    BuiltinSet, Expr, ExprKind, FactKind, ImplicitAssumption, ImplicitAssumptionKind, Module, OperatorId,
};

use crate::print;
use crate::program::Program;
use crate::well_definedness::{excluded_sets, is_plain};

/// Collects the unbounded choices that a formula mentions, directly or through definitions.
#[derive(Default)]
struct ChoiceCollector {
    /// Each choice, with the name of the definition whose whole body it is, if there is one.
    found: Vec<(Option<String>, Expr)>,
    seen: BTreeSet<OperatorId>,
}

impl ChoiceCollector {
    fn visit(&mut self, module: &Module, name: Option<&str>, expr: &Expr) {
        if !is_plain(&expr.sort) && can_assume_choice_sort(module, expr) {
            self.found.push((name.map(ToOwned::to_owned), expr.clone()));
        }
        if let ExprKind::Apply(operator, _, _) = &expr.kind
            && self.seen.insert(*operator)
        {
            let definition = &module.operators[*operator];
            // The name of a `LET` definition is not visible where the assumption would be written.
            let is_visible = definition.params.is_empty() && !definition.name.contains('.');
            self.visit(module, is_visible.then_some(&definition.name), &definition.body);
        }
        expr.for_each_child(&mut |child| self.visit(module, None, child));
    }
}

/// Adds to a module the implicit assumptions about the sorts of unbounded choices, each with the theorems
/// that may depend on it. Returns whether any theorem mentions such a choice.
pub(super) fn assume_choice_sorts(program: &Program, module: &mut Module) -> bool {
    let mut found: Vec<ImplicitAssumption> = Vec::new();
    let mut is_any = false;
    for (index, fact) in module.facts.iter().enumerate().filter(|(_, fact)| fact.kind == FactKind::Theorem) {
        let mut choices = ChoiceCollector::default();
        choices.visit(module, None, &fact.statement);
        is_any |= !choices.found.is_empty();
        // The theorem may depend on the type of a choice through an assumption, too.
        for assumption in module.facts.iter().filter(|fact| fact.kind != FactKind::Theorem) {
            choices.visit(module, None, &assumption.statement);
        }
        for (name, choice) in choices.found {
            let name = name.unwrap_or_else(|| format!("({})", print::formula(program, &choice)));
            let Some(statement) = render_membership(module, &name, &choice.sort, &mut Vec::new()) else {
                continue;
            };
            match found.iter_mut().find(|existing| existing.statement == statement) {
                Some(existing) if existing.theorems.last() == Some(&index) => {}
                Some(existing) => existing.theorems.push(index),
                None => {
                    found.push(ImplicitAssumption {
                        name,
                        about: ImplicitAssumptionKind::Choice,
                        statement,
                        theorems: vec![index],
                    });
                }
            }
        }
    }
    if is_any {
        module.implicit_assumptions.extend(found);
    }
    is_any
}

/// Whether the sort of a choice `CHOOSE v : v \notin S` may be assumed: the sort can have values outside `S`,
/// and membership in it can be expressed in TLA+.
pub(crate) fn can_assume_choice_sort(module: &Module, choice: &Expr) -> bool {
    let ExprKind::Choose(binder, body) = &choice.kind else { return false };
    let sets = excluded_sets(binder, body).unwrap_or_default();
    matches!(sets.as_slice(), [only] if has_value_outside(module, &choice.sort, &union_operands(module, only)))
        && render_membership(module, "v", &choice.sort, &mut Vec::new()).is_some()
}

/// Flattens a union into its operands, through definitions.
fn union_operands(module: &Module, set: &Expr) -> Vec<Expr> {
    match &set.kind {
        ExprKind::Union(left, right) => {
            [left, right].into_iter().flat_map(|side| union_operands(module, side)).collect()
        }
        ExprKind::Apply(operator, args, _) if args.is_empty() && !module.operators[*operator].recursive => {
            union_operands(module, &module.operators[*operator].body)
        }
        _ => vec![set.clone()],
    }
}

/// Whether a sort can have a value outside all the given sets. For a scalar sort, each set must be a
/// constant, an enumeration, a range or `Nat`. For a record sort, some field must be able to have such a
/// value.
fn has_value_outside(module: &Module, sort: &Sort, sets: &[Expr]) -> bool {
    let is_part = |set: &Expr| match &set.kind {
        ExprKind::Constant(_) | ExprKind::SetEnum(_) | ExprKind::Range(..) => true,
        ExprKind::Builtin(builtin) => *builtin == BuiltinSet::Nat,
        _ => false,
    };
    match sort {
        Sort::Int | Sort::Str | Sort::Uninterpreted(_) => sets.iter().all(is_part),
        Sort::Record(id) => {
            let record = &module.sorts.records[*id];
            let mut fields = record.shapes.iter().enumerate().flat_map(|(shape, fields)| {
                fields.iter().enumerate().map(move |(position, field)| (shape, position, *field))
            });
            fields.any(|(shape, position, field)| {
                let sort = &record.fields[field].sort;
                // Several record sets of the same shape are combined only for fields of scalar sorts.
                let has_shape =
                    |set: &&Expr| matches!(&set.kind, ExprKind::RecordSet(_, set_shape, _) if *set_shape == shape);
                let is_plain = matches!(sort, Sort::Int | Sort::Str | Sort::Uninterpreted(_));
                if !is_plain && sets.iter().filter(has_shape).count() != 1 {
                    return false;
                }
                let is_left = |set: &Expr| match &set.kind {
                    ExprKind::RecordSet(_, set_shape, sets) if *set_shape == shape => {
                        has_value_outside(module, sort, &union_operands(module, &sets[position]))
                    }
                    ExprKind::Constant(_) | ExprKind::SetEnum(_) | ExprKind::RecordSet(..) => true,
                    _ => false,
                };
                sets.iter().all(is_left)
            })
        }
        Sort::Bool | Sort::Set(_) | Sort::Function(..) | Sort::Tuple(_) => false,
    }
}

/// Renders, in TLA+, the statement that a value belongs to a sort. The result is empty if the statement is
/// trivial, and `None` if it cannot be expressed because a record sort is recursive.
fn render_membership(module: &Module, value: &str, sort: &Sort, outer: &mut Vec<RecordId>) -> Option<String> {
    let joined = |parts: Vec<String>| -> String {
        let parts: Vec<String> = parts.into_iter().filter(|part| !part.is_empty()).collect();
        parts.join(" /\\ ")
    };
    let of_all = |name: &str, set: &str, statement: String| {
        if statement.is_empty() { statement } else { format!("(\\A {name} \\in {set} : {statement})") }
    };
    let bound = format!("x{}", value.matches("\\in").count() + value.len());
    if is_plain(sort) {
        return Some(String::new());
    }
    if let (Sort::Record(_), Some(set)) = (sort, render_sort_set(module, sort, outer)) {
        return Some(format!("{value} \\in {set}"));
    }
    Some(match sort {
        Sort::Uninterpreted(_) => String::new(),
        Sort::Bool => format!("{value} \\in BOOLEAN"),
        Sort::Int => format!("{value} \\in Int"),
        Sort::Str => format!("{value} \\in STRING"),
        Sort::Set(element) => of_all(&bound, value, render_membership(module, &bound, element, outer)?),
        Sort::Function(from, to) => {
            let domain = format!("DOMAIN {value}");
            let whole = format!("{value} = [{bound} \\in {domain} |-> {value}[{bound}]]");
            let argument = of_all(&bound, &domain, render_membership(module, &bound, from, outer)?);
            let result =
                of_all(&bound, &domain, render_membership(module, &format!("{value}[{bound}]"), to, outer)?);
            joined(vec![whole, argument, result])
        }
        Sort::Tuple(parts) => {
            let names: Vec<String> = (1..=parts.len()).map(|at| format!("{value}[{at}]")).collect();
            let mut all = vec![format!("{value} = <<{}>>", names.join(", "))];
            for (name, part) in names.iter().zip(parts.iter()) {
                all.push(render_membership(module, name, part, outer)?);
            }
            joined(all)
        }
        Sort::Record(id) => {
            if outer.contains(id) {
                return None;
            }
            outer.push(*id);
            let record = &module.sorts.records[*id];
            let mut shapes = Vec::new();
            for shape in &record.shapes {
                let fields = || shape.iter().filter_map(|field| record.fields.get(*field));
                let names: Vec<String> = fields().map(|field| format!("\"{}\"", field.name)).collect();
                let mut all = vec![format!("DOMAIN {value} = {{{}}}", names.join(", "))];
                for field in fields() {
                    all.push(render_membership(
                        module,
                        &format!("{value}.{}", field.name),
                        &field.sort,
                        outer,
                    )?);
                }
                shapes.push(joined(all));
            }
            outer.pop();
            if let [only] = shapes.as_slice() {
                only.clone()
            } else {
                let shapes: Vec<String> = shapes.iter().map(|shape| format!("({shape})")).collect();
                format!("({})", shapes.join(" \\/ "))
            }
        }
    })
}

/// Renders the set of all values of a sort, if TLA+ can express it. `outer` has the enclosing record sorts.
fn render_sort_set(module: &Module, sort: &Sort, outer: &[RecordId]) -> Option<String> {
    match sort {
        Sort::Bool => Some("BOOLEAN".to_owned()),
        Sort::Int => Some("Int".to_owned()),
        Sort::Str => Some("STRING".to_owned()),
        Sort::Set(element) => render_sort_set(module, element, outer).map(|set| format!("SUBSET ({set})")),
        Sort::Record(id) if !outer.contains(id) => {
            let (record, outer) = (&module.sorts.records[*id], [outer, &[*id]].concat());
            let of_shape = |shape: &Vec<usize>| {
                let fields = shape.iter().map(|field| &record.fields[*field]);
                let fields: Option<Vec<String>> = fields
                    .map(|field| {
                        Some(format!("{} : {}", field.name, render_sort_set(module, &field.sort, &outer)?))
                    })
                    .collect();
                Some(format!("[{}]", fields?.join(", ")))
            };
            Some(record.shapes.iter().map(of_shape).collect::<Option<Vec<String>>>()?.join(" \\cup "))
        }
        Sort::Record(_) | Sort::Uninterpreted(_) | Sort::Function(..) | Sort::Tuple(_) => None,
    }
}
