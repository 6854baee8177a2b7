//! Prints typed trees as readable TLA+, for reports and for inspecting the output of the front end.
//!
//! Invariant: the text has enough parentheses to be unambiguous, and few more. `x'` is a variable in the next
//! state; `Op(a)'` is an operator in the next state, with its arguments printed as they are in the tree.

use std::fmt::Write as _;

use crate::ids::Id;
use crate::sort::{Sort, SortTable};
use crate::typed::{
    Arithmetic, Binder, BuiltinSet, Comparison, Expr, ExprKind, FactKind, LocalId, Module, Operator,
    Quantifier, TemporalOp, Time,
};

/// Precedence levels: an expression of lower precedence than its context is parenthesized.
#[derive(Clone, Copy, PartialEq, Eq, PartialOrd, Ord)]
enum Precedence {
    /// Quantifiers, `IF`, `CHOOSE`: these extend as far to the right as possible.
    Open,
    /// `=>`, `<=>`, `~>`
    Implication,
    /// `/\`, `\/`
    Junction,
    /// `~`, `[]`
    Negation,
    /// `=`, `\in`, `<`
    Relation,
    /// `\cup`, `..`, `+`, and `%`, whose precedence conflicts with that of `+`
    Sum,
    /// `*`, `\X`
    Product,
    /// `SUBSET S`, `DOMAIN f`
    Prefix,
    /// Applications, names, brackets.
    Atom,
}

/// The source of printed names: the module, and a caller-supplied function for bound variables.
struct Names<'a> {
    module: &'a Module,
    local: &'a dyn Fn(LocalId) -> String,
}

/// An expression on one line.
pub fn expr(module: &Module, e: &Expr) -> String {
    expr_naming(module, &|id| module.locals[id].name.clone(), e)
}

/// Like [`expr`], but `local` supplies the names of bound variables.
pub fn expr_naming(module: &Module, local: &dyn Fn(LocalId) -> String, e: &Expr) -> String {
    let names = Names { module, local };
    let mut out = String::new();
    write(&names, e, Precedence::Open, &mut out);
    out
}

/// A sort as text, such as `Set(Int)`.
pub fn sort(sorts: &SortTable, s: &Sort) -> String {
    match s {
        Sort::Bool => "Bool".to_owned(),
        Sort::Int => "Int".to_owned(),
        Sort::Str => "Str".to_owned(),
        Sort::Uninterpreted(id) => sorts.uninterpreted[*id].0.clone(),
        Sort::Set(element) => format!("Set({})", sort(sorts, element)),
        Sort::Function(from, to) => format!("[{} -> {}]", sort(sorts, from), sort(sorts, to)),
        Sort::Tuple(parts) => {
            let parts: Vec<String> = parts.iter().map(|part| sort(sorts, part)).collect();
            format!("<<{}>>", parts.join(", "))
        }
        Sort::Record(_) if sorts.is_union(s) => "Union".to_owned(),
        Sort::Record(id) => format!("Record{}", id.index() + 1),
    }
}

/// Every constant, variable and operator with its sort, and every assumption and theorem.
pub fn module(module: &Module) -> String {
    let mut out = format!("MODULE {}\n", module.name);
    for (name, _) in &module.sorts.uninterpreted {
        let _ = writeln!(out, "SORT {name}");
    }
    for (id, record) in module.sorts.records.iter_enumerated() {
        let _ = writeln!(out, "{} ==", sort(&module.sorts, &Sort::Record(id)));
        for shape in &record.shapes {
            let fields = shape.iter().filter_map(|position| record.fields.get(*position));
            let fields: Vec<String> = fields
                .map(|field| format!("{} : {}", field.name, sort(&module.sorts, &field.sort)))
                .collect();
            let _ = if record.is_union() {
                writeln!(out, "  {}", sort(&module.sorts, &record.fields[shape[0]].sort))
            } else {
                writeln!(out, "  [{}]", fields.join(", "))
            };
        }
    }
    for constant in &module.constants {
        let _ = writeln!(out, "CONSTANT {} : {}", constant.name, sort(&module.sorts, &constant.sort));
    }
    for variable in &module.variables {
        let _ = writeln!(out, "VARIABLE {} : {}", variable.name, sort(&module.sorts, &variable.sort));
    }
    for operator in &module.operators {
        let params = operator.params.iter().map(|param| {
            let param = &module.locals[*param];
            format!("{} : {}", param.name, sort(&module.sorts, &param.sort))
        });
        let params: Vec<String> = params.collect();
        let params = if params.is_empty() { String::new() } else { format!("({})", params.join(", ")) };
        let result = sort(&module.sorts, &operator.body.sort);
        let _ = writeln!(out, "{}{params} : {result} ==", operator.name);
        let _ = writeln!(out, "  {}", expr(module, &operator.body));
    }
    for fact in &module.facts {
        let keyword = match fact.kind {
            FactKind::Assumption => "ASSUME",
            FactKind::Axiom => "AXIOM",
            FactKind::Theorem => "THEOREM",
        };
        let _ = writeln!(out, "{keyword} {} ==\n  {}", fact.name, expr(module, &fact.statement));
    }
    out
}

fn write(names: &Names<'_>, e: &Expr, around: Precedence, out: &mut String) {
    if let Some(test) = variant_test(names, e) {
        let _ = if around >= Precedence::Relation { write!(out, "({test})") } else { write!(out, "{test}") };
        return;
    }
    if let Some(operand) = e.as_conversion(&names.module.sorts) {
        return write(names, operand, around, out);
    }
    if let ExprKind::Apply(id, operands, Time::Now) = &e.kind
        && names.module.operators[*id].name == "\\o"
        && around <= Precedence::Relation
    {
        return separated(names, operands, " \\o ", Precedence::Prefix, out);
    }
    let strength = strength(&e.kind);
    // A junction inside a junction is of the other kind, for which TLA+ requires parentheses.
    let parens =
        strength < around || (strength == around && !matches!(strength, Precedence::Open | Precedence::Atom));
    if parens {
        out.push('(');
    }
    write_kind(names, e, out);
    if parens {
        out.push(')');
    }
}

/// The text of a formula that states that a value of the union sort (which holds all values) belongs to a
/// variant, one of the sorts that it includes.
fn variant_test(names: &Names<'_>, e: &Expr) -> Option<String> {
    let (values, variant) = e.as_variant_test(&names.module.sorts)?;
    let [value, other] = values.map(|value| {
        let mut text = String::new();
        write(names, value, Precedence::Atom, &mut text);
        text
    });
    (value == other).then(|| format!("{value} \\in {}", sort_as_set(&names.module.sorts, variant, &value)))
}

/// A set that contains `value` if that has the outer structure of a sort.
fn sort_as_set(sorts: &SortTable, sort: &Sort, value: &str) -> String {
    match sort {
        Sort::Bool => "BOOLEAN".to_owned(),
        Sort::Int => "Int".to_owned(),
        Sort::Str => "STRING".to_owned(),
        Sort::Set(element) if matches!(**element, Sort::Bool | Sort::Int | Sort::Str) => {
            format!("SUBSET {}", sort_as_set(sorts, element, value))
        }
        Sort::Set(_) => format!("SUBSET {value}"),
        Sort::Uninterpreted(_) => format!("{{{value}}}"),
        Sort::Function(..) => format!("{{[x_ \\in DOMAIN {value} |-> {value}[x_]]}}"),
        Sort::Tuple(parts) => {
            let parts: Vec<String> = (1..=parts.len()).map(|at| format!("{value}[{at}]")).collect();
            format!("{{<<{}>>}}", parts.join(", "))
        }
        Sort::Record(id) => {
            let record = &sorts.records[*id];
            let shape = |shape: &Vec<usize>| {
                let names = shape.iter().map(|field| &record.fields[*field].name);
                let fields: Vec<String> = names.map(|name| format!("{name} |-> {value}.{name}")).collect();
                format!("[{}]", fields.join(", "))
            };
            format!("{{{}}}", record.shapes.iter().map(shape).collect::<Vec<_>>().join(", "))
        }
    }
}

#[expect(clippy::wildcard_enum_match_arm, reason = "names and brackets are treated the same")]
fn strength(kind: &ExprKind) -> Precedence {
    match kind {
        ExprKind::Quantifier(..) | ExprKind::Choose(..) | ExprKind::If(..) => Precedence::Open,
        ExprKind::Implies(..) | ExprKind::Iff(..) | ExprKind::Temporal(TemporalOp::LeadsTo, _) => {
            Precedence::Implication
        }
        ExprKind::And(_) | ExprKind::Or(_) => Precedence::Junction,
        ExprKind::Not(inner) => match inner.kind {
            ExprKind::Equal(..) | ExprKind::In(..) => Precedence::Relation,
            _ => Precedence::Negation,
        },
        ExprKind::Always(_)
        | ExprKind::Temporal(TemporalOp::Eventually | TemporalOp::Enabled, _)
        | ExprKind::Unchanged(_) => Precedence::Negation,
        ExprKind::Equal(..) | ExprKind::In(..) | ExprKind::SubsetEq(..) | ExprKind::Compare(..) => {
            Precedence::Relation
        }
        ExprKind::Union(..)
        | ExprKind::Intersect(..)
        | ExprKind::Minus(..)
        | ExprKind::Range(..)
        | ExprKind::Arithmetic(Arithmetic::Add | Arithmetic::Subtract | Arithmetic::Modulo, ..) => {
            Precedence::Sum
        }
        ExprKind::Arithmetic(..) | ExprKind::Product(_) | ExprKind::Negate(_) => Precedence::Product,
        ExprKind::Powerset(_) | ExprKind::BigUnion(_) | ExprKind::Domain(_) => Precedence::Prefix,
        _ => Precedence::Atom,
    }
}

fn list(names: &Names<'_>, items: &[Expr], out: &mut String) {
    separated(names, items, ", ", Precedence::Open, out);
}

fn separated(names: &Names<'_>, items: &[Expr], separator: &str, around: Precedence, out: &mut String) {
    for (position, item) in items.iter().enumerate() {
        if position > 0 {
            out.push_str(separator);
        }
        write(names, item, around, out);
    }
}

fn infix(names: &Names<'_>, a: &Expr, operator: &str, b: &Expr, around: Precedence, out: &mut String) {
    write(names, a, around, out);
    let _ = write!(out, " {operator} ");
    write(names, b, around, out);
}

fn binder(names: &Names<'_>, binder: &Binder, out: &mut String) {
    out.push_str(&(names.local)(binder.local));
    if let Some(domain) = &binder.domain {
        out.push_str(" \\in ");
        write(names, domain, Precedence::Relation, out);
    }
}

fn binders(names: &Names<'_>, all: &[Binder], out: &mut String) {
    for (position, one) in all.iter().enumerate() {
        if position > 0 {
            out.push_str(", ");
        }
        binder(names, one, out);
    }
}

fn applied(names: &Names<'_>, name: &str, args: &[Expr], out: &mut String) {
    out.push_str(name);
    if !args.is_empty() {
        out.push('(');
        list(names, args, out);
        out.push(')');
    }
}

/// Whether an operator is an instance of `SelectSeq`, whose calls are printed as TLA+ although it has no such name.
pub fn is_selection(operator: &Operator) -> bool {
    operator.name.starts_with("SelectSeq[") && operator.name.ends_with(']')
}

/// The text of a call of an instance of `SelectSeq`, with its test as a `LAMBDA`. The instance takes the variables
/// that the test captures, and then the sequence.
fn selection(names: &Names<'_>, instance: &Operator, args: &[Expr]) -> Option<String> {
    if !is_selection(instance) {
        return None;
    }

    let ExprKind::Index(function, _) = &instance.body.kind else { return None };
    let ExprKind::Apply(function, ..) = function.kind else { return None };
    let ExprKind::Function(_, value) = &names.module.operators[function].body.kind else { return None };
    let ExprKind::If(_, _, step) = &value.kind else { return None };
    let ExprKind::If(passes, ..) = &step.kind else { return None };
    let ExprKind::Apply(predicate, ..) = passes.kind else { return None };
    let predicate = &names.module.operators[predicate];
    let ((item, captured), (sequence, values)) = (predicate.params.split_last()?, args.split_last()?);
    if captured.len() != values.len() {
        return None;
    }

    let text = |e: &Expr, around| {
        let mut text = String::new();
        write(names, e, around, &mut text);
        text
    };
    let local = |id| match captured.iter().position(|it| *it == id) {
        Some(position) => text(&values[position], Precedence::Atom),
        None => (names.local)(id),
    };
    let body = expr_naming(names.module, &local, &predicate.body);
    Some(format!("SelectSeq({}, LAMBDA {} : {body})", text(sequence, Precedence::Open), (names.local)(*item)))
}

fn fields(names: &Names<'_>, e: &Expr, shape: usize, values: &[Expr], arrow: &str, out: &mut String) {
    let sort = if let Sort::Set(element) = &e.sort { element.as_ref() } else { &e.sort };
    let record = if let Sort::Record(id) = sort { Some(&names.module.sorts.records[*id]) } else { None };
    let shape_fields = record.and_then(|record| {
        let positions = record.shapes.get(shape)?;
        Some(
            positions
                .iter()
                .filter_map(|position| record.fields.get(*position))
                .map(|field| field.name.as_str()),
        )
    });
    out.push('[');
    for (position, (name, value)) in shape_fields.into_iter().flatten().zip(values).enumerate() {
        if position > 0 {
            out.push_str(", ");
        }
        let _ = write!(out, "{name} {arrow} ");
        write(names, value, Precedence::Open, out);
    }
    out.push(']');
}

fn field_name<'a>(names: &'a Names<'_>, record: &Expr, position: usize) -> &'a str {
    let Sort::Record(id) = record.sort else { return "?" };
    names.module.sorts.records[id].fields.get(position).map_or("?", |field| field.name.as_str())
}

#[expect(clippy::wildcard_enum_match_arm, reason = "only some operands have a special notation")]
fn write_kind(names: &Names<'_>, e: &Expr, out: &mut String) {
    match &e.kind {
        ExprKind::Bool(true) => out.push_str("TRUE"),
        ExprKind::Bool(false) => out.push_str("FALSE"),
        ExprKind::Int(value) => {
            let _ = write!(out, "{value}");
        }
        ExprKind::Str(text) => out.push_str(&crate::print::quoted(text)),
        ExprKind::Local(id) => out.push_str(&(names.local)(*id)),
        ExprKind::Constant(id) => out.push_str(&names.module.constants[*id].name),
        ExprKind::ConstantApply(id, args) => applied(names, &names.module.constants[*id].name, args, out),
        ExprKind::Variable(id, time) => {
            out.push_str(&names.module.variables[*id].name);
            prime(*time, out);
        }
        ExprKind::Apply(id, args, time) => {
            match selection(names, &names.module.operators[*id], args) {
                Some(text) => out.push_str(&text),
                None => applied(names, &names.module.operators[*id].name, args, out),
            }
            prime(*time, out);
        }
        ExprKind::Not(inner) => match &inner.kind {
            ExprKind::Equal(a, b) => infix(names, a, "#", b, Precedence::Relation, out),
            // Sort inference wraps the operands of `<=>` in a double negation.
            ExprKind::Not(value)
                if matches!(
                    value.kind,
                    ExprKind::Variable(..)
                        | ExprKind::Local(_)
                        | ExprKind::Index(..)
                        | ExprKind::Field(..)
                        | ExprKind::Component(..)
                ) =>
            {
                write(names, value, Precedence::Prefix, out);
            }
            ExprKind::In(a, b) if variant_test(names, inner).is_none() => {
                infix(names, a, "\\notin", b, Precedence::Relation, out);
            }
            _ => {
                out.push('~');
                write(names, inner, Precedence::Prefix, out);
            }
        },
        ExprKind::And(items) => separated(names, items, " /\\ ", Precedence::Junction, out),
        ExprKind::Or(items) => separated(names, items, " \\/ ", Precedence::Junction, out),
        ExprKind::Implies(a, b) => infix(names, a, "=>", b, Precedence::Implication, out),
        ExprKind::Iff(a, b) => infix(names, a, "<=>", b, Precedence::Implication, out),
        ExprKind::Equal(a, b) => infix(names, a, "=", b, Precedence::Relation, out),
        ExprKind::If(c, a, b) => {
            out.push_str("IF ");
            write(names, c, Precedence::Open, out);
            out.push_str(" THEN ");
            write(names, a, Precedence::Open, out);
            out.push_str(" ELSE ");
            write(names, b, Precedence::Open, out);
        }
        ExprKind::Quantifier(quantifier, all, body) => {
            out.push_str(match quantifier {
                Quantifier::Forall => "\\A ",
                Quantifier::Exists => "\\E ",
            });
            binders(names, all, out);
            out.push_str(" : ");
            write(names, body, Precedence::Open, out);
        }
        ExprKind::Choose(one, body) => {
            out.push_str("CHOOSE ");
            binder(names, one, out);
            out.push_str(" : ");
            write(names, body, Precedence::Open, out);
        }
        ExprKind::In(a, b) => infix(names, a, "\\in", b, Precedence::Relation, out),
        ExprKind::SubsetEq(a, b) => infix(names, a, "\\subseteq", b, Precedence::Relation, out),
        ExprKind::SetEnum(items) => {
            out.push('{');
            list(names, items, out);
            out.push('}');
        }
        ExprKind::SetFilter(one, body) => {
            out.push('{');
            binder(names, one, out);
            out.push_str(" : ");
            write(names, body, Precedence::Open, out);
            out.push('}');
        }
        ExprKind::SetMap(element, all) => {
            out.push('{');
            write(names, element, Precedence::Implication, out);
            out.push_str(" : ");
            binders(names, all, out);
            out.push('}');
        }
        ExprKind::Union(a, b) => infix(names, a, "\\cup", b, Precedence::Sum, out),
        ExprKind::Intersect(a, b) => infix(names, a, "\\cap", b, Precedence::Sum, out),
        ExprKind::Minus(a, b) => infix(names, a, "\\", b, Precedence::Sum, out),
        ExprKind::Powerset(a) => prefix(names, "SUBSET ", a, Precedence::Prefix, out),
        ExprKind::BigUnion(a) => prefix(names, "UNION ", a, Precedence::Prefix, out),
        ExprKind::Range(a, b) => infix(names, a, "..", b, Precedence::Sum, out),
        ExprKind::Builtin(set) => out.push_str(match set {
            BuiltinSet::Nat => "Nat",
            BuiltinSet::Int => "Int",
            BuiltinSet::Boolean => "BOOLEAN",
            BuiltinSet::String => "STRING",
        }),
        ExprKind::RecordSet(_, shape, values) => fields(names, e, *shape, values, ":", out),
        ExprKind::FunctionSet(a, b) => {
            out.push('[');
            infix(names, a, "->", b, Precedence::Implication, out);
            out.push(']');
        }
        ExprKind::Product(items) => separated(names, items, " \\X ", Precedence::Product, out),
        ExprKind::Record(_, shape, values) => fields(names, e, *shape, values, "|->", out),
        ExprKind::Field(record, position) => {
            write(names, record, Precedence::Atom, out);
            out.push('.');
            out.push_str(field_name(names, record, *position));
        }
        ExprKind::FieldUpdate(record, position, value) => {
            out.push('[');
            write(names, record, Precedence::Atom, out);
            let _ = write!(out, " EXCEPT !.{} = ", field_name(names, record, *position));
            write(names, value, Precedence::Open, out);
            out.push(']');
        }
        ExprKind::Tuple(items) | ExprKind::Sequence(items) => {
            out.push_str("<<");
            list(names, items, out);
            out.push_str(">>");
        }
        ExprKind::Component(tuple, position) => {
            write(names, tuple, Precedence::Atom, out);
            let _ = write!(out, "[{}]", position + 1);
        }
        ExprKind::Function(one, body) => {
            out.push('[');
            binder(names, one, out);
            out.push_str(" |-> ");
            write(names, body, Precedence::Open, out);
            out.push(']');
        }
        ExprKind::Index(function, argument) => {
            write(names, function, Precedence::Atom, out);
            out.push('[');
            match &argument.kind {
                ExprKind::Tuple(items) => list(names, items, out),
                _ => write(names, argument, Precedence::Open, out),
            }
            out.push(']');
        }
        ExprKind::Except(function, argument, value) => {
            out.push('[');
            write(names, function, Precedence::Atom, out);
            out.push_str(" EXCEPT ![");
            write(names, argument, Precedence::Open, out);
            out.push_str("] = ");
            write(names, value, Precedence::Open, out);
            out.push(']');
        }
        ExprKind::IsFinite(a) => applied(names, "IsFiniteSet", std::slice::from_ref(a), out),
        ExprKind::Cardinality(a) => applied(names, "Cardinality", std::slice::from_ref(a), out),
        ExprKind::Len(a) => applied(names, "Len", std::slice::from_ref(a), out),
        ExprKind::SequenceSet(a) => applied(names, "Seq", std::slice::from_ref(a), out),
        ExprKind::IsSequence(a) => applied(names, "IsSequence", std::slice::from_ref(a), out),
        ExprKind::Domain(a) => prefix(names, "DOMAIN ", a, Precedence::Prefix, out),
        ExprKind::Arithmetic(Arithmetic::Add, a, b)
            if matches!(a.kind, ExprKind::Arithmetic(Arithmetic::Add, ..)) =>
        {
            write(names, a, Precedence::Relation, out);
            out.push_str(" + ");
            write(names, b, Precedence::Sum, out);
        }
        ExprKind::Arithmetic(operator, a, b) => {
            let (symbol, around) = match operator {
                Arithmetic::Add => ("+", Precedence::Sum),
                Arithmetic::Subtract => ("-", Precedence::Sum),
                Arithmetic::Multiply => ("*", Precedence::Product),
                Arithmetic::Divide => ("\\div", Precedence::Product),
                Arithmetic::Modulo => ("%", Precedence::Product),
                Arithmetic::Power => ("^", Precedence::Atom),
            };
            infix(names, a, symbol, b, around, out);
        }
        ExprKind::Negate(a) => prefix(names, "-", a, Precedence::Prefix, out),
        ExprKind::Compare(operator, a, b) => {
            let symbol = match operator {
                Comparison::Less => "<",
                Comparison::LessEqual => "=<",
            };
            infix(names, a, symbol, b, Precedence::Relation, out);
        }
        ExprKind::Unchanged(a) => prefix(names, "UNCHANGED ", a, Precedence::Prefix, out),
        ExprKind::ActionBox(action, subscript) => {
            out.push('[');
            write(names, action, Precedence::Open, out);
            out.push_str("]_");
            write(names, subscript, Precedence::Atom, out);
        }
        ExprKind::Always(a) => prefix(names, "[]", a, Precedence::Prefix, out),
        ExprKind::Temporal(name, operands) => temporal(names, *name, operands, out),
    }
}

fn prime(time: Time, out: &mut String) {
    match time {
        Time::Now => {}
        Time::Next => out.push('\''),
    }
}

fn prefix(names: &Names<'_>, symbol: &str, operand: &Expr, around: Precedence, out: &mut String) {
    out.push_str(symbol);
    write(names, operand, around, out);
}

fn temporal(names: &Names<'_>, name: TemporalOp, operands: &[Expr], out: &mut String) {
    match (name, operands) {
        (TemporalOp::LeadsTo, [a, b]) => infix(names, a, "~>", b, Precedence::Implication, out),
        (TemporalOp::Eventually, [a]) => prefix(names, "<>", a, Precedence::Prefix, out),
        (TemporalOp::Enabled, [a]) => prefix(names, "ENABLED ", a, Precedence::Prefix, out),
        (TemporalOp::WeakFair | TemporalOp::StrongFair, [action, subscript, ..]) => {
            let _ = write!(out, "{name}_");
            write(names, subscript, Precedence::Atom, out);
            out.push('(');
            write(names, action, Precedence::Open, out);
            out.push(')');
        }
        (TemporalOp::AngleAction, [action, subscript]) => {
            out.push_str("<<");
            write(names, action, Precedence::Open, out);
            out.push_str(">>_");
            write(names, subscript, Precedence::Atom, out);
        }
        _ => applied(names, name.symbol(), operands, out),
    }
}
