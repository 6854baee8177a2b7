//! Builds a finite instance of a typed module from `--size`, `--constant`, `--integers` and `--choose`.

use std::time::{Duration, Instant};

use anyhow::{Context as _, Result, anyhow, bail};
use eval::instance::{Constant, EnumeratedInstance, Sizes, instances_until};
use eval::show::Names;
use eval::value::{InfiniteSet, Value};
use lang::ast::{Expr, ExprKind};
use lang::ids::IdVec;
use lang::print_typed;
use lang::sort::{Sort, SortId};
use lang::source::SourceMap;
use lang::typed::{ConstantId, Fact, FactKind, Module};

use crate::args::InstanceArgs;

/// The time limit for identifying an unsatisfiable assumption.
const TIME_TO_BLAME: Duration = Duration::from_secs(2);

/// Finds the first instance that satisfies the module's assumptions and the options, within `time`.
pub(super) fn find_instance(
    module: &Module,
    args: &InstanceArgs,
    time: Duration,
) -> Result<EnumeratedInstance> {
    let mut sizes = Sizes::usual(module, args.integers.clone());
    for (name, size) in &args.size {
        let sort = sort_named(module, name)?;
        let size: u32 = size
            .parse()
            .ok()
            .filter(|size| (1..=64).contains(size))
            .with_context(|| format!("`--size {name}={size}`: a size is a number from 1 to 64"))?;
        sizes.members[sort] = size;
    }
    // The names of model values depend on which of them are constants, so parsing them needs a provisional
    // instance.
    for (name, text) in &args.constant {
        let constant = constant_named(module, name)?;
        let names = element_names(module, &sizes);
        let symbol = &module.constants[constant];
        let value = parse_expression(text)
            .and_then(|expr| evaluate_literal(module, &names, &expr, &symbol.sort))
            .with_context(|| format!("`--constant {name}={text}`"))?;
        sizes.given.insert(constant, Constant::Value(value));
    }
    let deadline = Instant::now() + time;
    let is_over = || Instant::now() >= deadline;
    let Some(mut found) = instances_until(module, &sizes, &is_over).next() else {
        return Err(no_instance_error(module, &sizes, is_over().then_some(time)));
    };
    found.instance.choices.seed = args.choose;
    Ok(found)
}

/// Builds the error for a missing instance. It names an assumption if that one alone is unsatisfiable.
fn no_instance_error(module: &Module, sizes: &Sizes, time: Option<Duration>) -> anyhow::Error {
    let deadline = Instant::now() + TIME_TO_BLAME;
    let is_over = || Instant::now() >= deadline;
    let is_to_blame = |fact: &&Fact| {
        let alone = Module { facts: vec![(*fact).clone()], ..module.clone() };
        instances_until(&alone, sizes, &is_over).next().is_none() && !is_over()
    };
    let mut assumed = module.facts.iter().filter(|fact| fact.kind != FactKind::Theorem);
    let blame = assumed.find(is_to_blame).map_or_else(
        || "the module's assumptions".to_owned(),
        |fact| {
            // An unnamed assumption is shown as its formula.
            let is_unnamed = fact.name.contains('@');
            let description =
                if is_unnamed { print_typed::expr(module, &fact.statement) } else { fact.name.clone() };
            format!("the assumption `{description}`")
        },
    );
    let given = if sizes.given.is_empty() { "" } else { " with the given constants" };
    match time {
        Some(time) => anyhow!(
            "no instance that satisfies {blame}{given} was found within {} s; try `--constant` or a \
             smaller `--size`",
            time.as_secs()
        ),
        None => anyhow!("no instance of these sizes satisfies {blame}{given}; try `--size` or `--constant`"),
    }
}

/// Finds the sort with this name, or else the element sort of the constant with this name.
fn sort_named(module: &Module, name: &str) -> Result<SortId> {
    let mut sorts = module.sorts.uninterpreted.iter_enumerated();
    if let Some((sort, _)) = sorts.find(|(_, (sort_name, _))| sort_name == name) {
        return Ok(sort);
    }
    let of_constant = module.constants.iter().find(|constant| constant.name == name);
    if let Some(sort) = of_constant.and_then(|constant| element_sort(&constant.sort)) {
        return Ok(sort);
    }
    let known: Vec<String> = module.sorts.uninterpreted.iter().map(|(name, _)| format!("`{name}`")).collect();
    if known.is_empty() {
        bail!("`--size {name}`: the module has no constant sets of model values");
    }
    bail!("`--size {name}`: there is no such sort; the module has {}", known.join(", "))
}

fn element_sort(sort: &Sort) -> Option<SortId> {
    match sort {
        Sort::Uninterpreted(sort) => Some(*sort),
        Sort::Set(element) => element_sort(element),
        Sort::Bool | Sort::Int | Sort::Str | Sort::Function(..) | Sort::Tuple(_) | Sort::Record(_) => None,
    }
}

fn constant_named(module: &Module, name: &str) -> Result<ConstantId> {
    let mut constants = module.constants.iter_enumerated();
    let found = constants.find(|(_, constant)| constant.name == name).map(|(id, _)| id);
    found.ok_or_else(|| anyhow!("`--constant {name}`: the module has no such constant"))
}

/// Names the model values before any is assigned to a constant. Each sort gets three extra values, because a
/// constant may lie outside the constant sets.
fn element_names(module: &Module, sizes: &Sizes) -> ModelValues {
    let any = Constant::Value(Value::Bool(false));
    let grown = sizes.members.iter().fold(IdVec::new(), |mut grown, size| {
        grown.push(size + 3);
        grown
    });
    let constants = module.constants.iter().fold(IdVec::new(), |mut constants, _| {
        constants.push(any.clone());
        constants
    });
    let instance = eval::instance::Instance {
        sizes: grown,
        constants,
        integers: sizes.integers.clone(),
        large_integers: Vec::new(),
        choices: eval::instance::Choices::default(),
    };
    let names = Names::new(module, &instance);
    let mut all = Vec::new();
    for (sort, size) in instance.sizes.iter_enumerated() {
        all.extend((0..*size).map(|element| (names.element(sort, element), Value::Element(sort, element))));
    }
    ModelValues { all }
}

/// Model values by name.
struct ModelValues {
    all: Vec<(String, Value)>,
}

/// Parses an expression.
fn parse_expression(text: &str) -> Result<Expr> {
    let parsed = lang::parse::parse_declarations(
        &mut SourceMap::default(),
        "constant",
        "Constant",
        &format!("value == {text}"),
    );
    if let Some(error) = parsed.diagnostics.first() {
        bail!("{}", error.message);
    }
    let mut bodies = parsed.value.units.iter().filter_map(|unit| match &unit.kind {
        lang::ast::UnitKind::Operator(operator) => Some(operator.body.clone()),
        lang::ast::UnitKind::Constants(_)
        | lang::ast::UnitKind::Variables(_)
        | lang::ast::UnitKind::Assume(_)
        | lang::ast::UnitKind::Function(_)
        | lang::ast::UnitKind::Theorem(_)
        | lang::ast::UnitKind::Recursive(_)
        | lang::ast::UnitKind::Instance(_)
        | lang::ast::UnitKind::InstanceDef(_)
        | lang::ast::UnitKind::Module(_)
        | lang::ast::UnitKind::Use(_) => None,
    });
    match (bodies.next(), bodies.next()) {
        (Some(body), None) => Ok(body),
        _ => bail!("expected a single expression"),
    }
}

/// Evaluates a literal expression, which must have the given sort.
#[expect(clippy::wildcard_enum_match_arm, reason = "only a few kinds of expression are literals")]
fn evaluate_literal(module: &Module, names: &ModelValues, expr: &Expr, sort: &Sort) -> Result<Value> {
    let mismatch = || anyhow!("expected {}", print_typed::sort(&module.sorts, sort));
    let evaluate = |expr: &Expr, sort: &Sort| evaluate_literal(module, names, expr, sort);
    match expr.kind.as_ref() {
        ExprKind::Paren(inner) => evaluate(inner, sort),
        ExprKind::Name(name) => match (name.text.as_str(), sort) {
            ("TRUE", Sort::Bool) => Ok(Value::Bool(true)),
            ("FALSE", Sort::Bool) => Ok(Value::Bool(false)),
            ("BOOLEAN", Sort::Set(element)) if **element == Sort::Bool => {
                Ok(Value::set([false, true].map(Value::Bool)))
            }
            ("Nat", Sort::Set(element)) if **element == Sort::Int => Ok(Value::Infinite(InfiniteSet::Nat)),
            ("Int", Sort::Set(element)) if **element == Sort::Int => Ok(Value::Infinite(InfiniteSet::Int)),
            (text, Sort::Uninterpreted(wanted)) => {
                let is_wanted = |value: &Value| matches!(value, Value::Element(sort, _) if sort == wanted);
                let found = names.all.iter().find(|(name, value)| name == text && is_wanted(value));
                let known: Vec<&str> =
                    names.all.iter().filter(|(_, value)| is_wanted(value)).map(|(name, _)| &**name).collect();
                found
                    .map(|(_, value)| value.clone())
                    .ok_or_else(|| anyhow!("unknown model value `{text}`; use one of {}", known.join(", ")))
            }
            (_, _) => Err(mismatch()),
        },
        ExprKind::Number(digits) => match sort {
            Sort::Int => Ok(Value::Int(digits.parse()?)),
            _ => Err(mismatch()),
        },
        ExprKind::Str(text) if *sort == Sort::Str => Ok(Value::Str(text.as_str().into())),
        ExprKind::SetEnum(items) => match sort {
            Sort::Set(element) => {
                let items: Result<Vec<Value>> = items.iter().map(|item| evaluate(item, element)).collect();
                Ok(Value::set(items?))
            }
            _ => Err(mismatch()),
        },
        ExprKind::Tuple(items) => match sort {
            Sort::Tuple(parts) if parts.len() == items.len() => {
                let items: Result<Vec<Value>> =
                    items.iter().zip(parts.iter()).map(|(item, part)| evaluate(item, part)).collect();
                Ok(Value::Tuple(items?.into()))
            }
            Sort::Function(from, to) if **from == Sort::Int => {
                let items: Result<Vec<Value>> = items.iter().map(|item| evaluate(item, to)).collect();
                Ok(Value::sequence(items?))
            }
            _ => Err(mismatch()),
        },
        ExprKind::Prefix { operator, operand } => match (operator.text.as_str(), sort) {
            ("-." | "-", Sort::Int) => match evaluate(operand, sort)? {
                Value::Int(number) => Ok(Value::Int(number.saturating_neg())),
                _ => Err(mismatch()),
            },
            ("SUBSET", Sort::Set(element)) => match evaluate(operand, element)? {
                Value::Set(items) if items.len() <= 12 => {
                    Ok(Value::set((0..1_usize << items.len()).map(|bits| {
                        let chosen = items.iter().enumerate().filter(|(bit, _)| bits >> bit & 1 == 1);
                        Value::set(chosen.map(|(_, item)| item.clone()))
                    })))
                }
                _ => bail!("the argument of `SUBSET` is too large"),
            },
            (_, _) => Err(mismatch()),
        },
        ExprKind::Infix { operator, left, right } => match (operator.text.as_str(), sort) {
            ("..", Sort::Set(element)) => match (evaluate(left, element)?, evaluate(right, element)?) {
                (Value::Int(low), Value::Int(high)) if high.saturating_sub(low) < 1 << 16 => {
                    Ok(Value::set((low..=high).map(Value::Int)))
                }
                _ => Err(mismatch()),
            },
            ("\\cup" | "\\union", Sort::Set(_)) => match (evaluate(left, sort)?, evaluate(right, sort)?) {
                (Value::Set(left), Value::Set(right)) => {
                    Ok(Value::set(left.iter().chain(right.iter()).cloned()))
                }
                _ => Err(mismatch()),
            },
            (_, _) => Err(mismatch()),
        },
        _ => bail!(
            "only numbers, strings, model values, sets, tuples, `..`, `SUBSET` and `\\cup` are allowed here"
        ),
    }
}
