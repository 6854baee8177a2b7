//! What a model checker's configuration says of constants, beside their values: that `Nil = Nil` is no member of
//! `Server = {s1, s2}`, that there are servers, that `N = 3` counts something.
//!
//! Claims of a configuration are proved for all values of the constants, as far as they are like the given ones. These
//! assumptions have names like others, and theorems that rest on one are reported with it.

use std::collections::BTreeMap;
use std::sync::Arc;

use lang::config::{self, Replacement};
use lang::ids::IdVec;
use lang::sort::Sort;
use lang::steps::Steps;
use lang::typed::{
    AssumedAbout, AssumedSort, BuiltinSet, ConstantId, Expr, ExprKind, Fact, FactKind, Module, Proof, Symbol,
};
use vcgen::expr;

struct Config {
    values: Vec<(lang::ast::Name, Value)>,
}

#[derive(PartialEq)]
enum Value {
    Number(i128),
    Name(String),
    Set(Vec<String>),
}

/// Adds what a configuration says of the constants of a module.
pub(super) fn assume(module: &mut Module, config: &config::Config) {
    let name = |value: &config::Value| {
        matches!(value, config::Value::Str(_) | config::Value::Model(_)).then(|| value.to_string())
    };
    let values = config.bindings.iter().filter_map(|binding| {
        let value = match &binding.to {
            Replacement::Value(config::Value::Int(number)) => Value::Number(*number),
            Replacement::Value(config::Value::Set(items)) => {
                Value::Set(items.iter().map(name).collect::<Option<_>>()?)
            }
            Replacement::Value(value) => Value::Name(name(value)?),
            Replacement::Definition(_) | Replacement::Constant => return None,
        };
        Some((binding.name.clone(), value))
    });
    let config = &Config { values: values.collect() };
    let mut found = said(&module.constants, config);
    found.extend(no_strings(module, config));
    // Which theorems rest on it is known once they are proved.
    let is_own = |(_, fact): &(usize, &Fact)| fact.kind == FactKind::Theorem && fact.root;
    let theorems: Vec<usize> =
        module.facts.iter().enumerate().filter(is_own).map(|(index, _)| index).collect();
    for (id, text, formula) in found {
        let name = module.constants[id].name.clone();
        let span = formula.span;
        module.facts.push(Fact {
            name: text.clone(),
            kind: FactKind::Assumption,
            statement: formula,
            proof: Proof::None,
            steps: Steps::default(),
            // Nobody wrote it in the module.
            root: false,
            span,
        });
        let theorems = theorems.clone();
        module.assumed_sorts.push(AssumedSort {
            name,
            about: AssumedAbout::Value,
            statement: text,
            theorems,
        });
    }
}

/// A constant, what is said of it as the user would write it, and as a formula.
type Said = (ConstantId, String, Expr);

fn said(constants: &IdVec<ConstantId, Symbol>, config: &Config) -> Vec<Said> {
    let value = |symbol: &Symbol| {
        let own = config.values.iter().find(|(name, _)| name.text == symbol.name);
        own.map(|(_, value)| value)
    };
    let given: Vec<(ConstantId, &Symbol, &Value)> =
        constants.iter_enumerated().filter_map(|(id, symbol)| Some((id, symbol, value(symbol)?))).collect();
    let mut found = Vec::new();
    for (position, (id, symbol, value)) in given.iter().enumerate() {
        found.extend(alone(*id, symbol, value));
        let mut others: Vec<&(ConstantId, &Symbol, &Value)> = Vec::new();
        for other in &given[position + 1..] {
            let is_new = others.iter().all(|(_, _, known)| *known != other.2);
            if is_new && is_apart((symbol, value), (other.1, other.2)) {
                others.push(other);
            }
        }
        // `A`, `B` and `C`: what is said of the first says all if it is said of those together that are alike.
        let is_first =
            !given[..position].iter().any(|(_, other, own)| is_apart((other, own), (symbol, value)));
        if matches!(value, Value::Name(_)) && is_first {
            found.extend(different(*id, symbol, &others));
        }
    }
    for (id, symbol, value) in &given {
        for (other_id, other, own) in &given {
            found.extend(outside((*id, symbol, value), (*other_id, other, own)));
        }
    }
    found
}

/// That values which are called so are none of the strings that the module mentions, nor are the members of their sets.
fn no_strings(module: &Module, config: &Config) -> Vec<Said> {
    let mut texts: BTreeMap<Arc<str>, Expr> = BTreeMap::new();
    let bodies = module.operators.iter().map(|operator| &operator.body);
    let mut waiting: Vec<&Expr> = bodies.chain(module.facts.iter().map(|fact| &fact.statement)).collect();
    while let Some(expr) = waiting.pop() {
        if let ExprKind::Str(text) = &expr.kind {
            texts.insert(Arc::clone(text), expr.clone());
        }
        expr.for_each_child(&mut |child| waiting.push(child));
    }
    if texts.is_empty() {
        return Vec::new();
    }
    let listed: Vec<String> = texts.keys().map(|text| format!("\"{text}\"")).collect();
    let listed = format!("{{{}}}", listed.join(", "));
    let is_name = |text: &String| !text.starts_with('"');
    let one = |(id, symbol): (ConstantId, &Symbol)| {
        let (_, value) = config.values.iter().find(|(name, _)| name.text == symbol.name)?;
        let own = constant(id, symbol);
        let set = Sort::Set(Sort::Str.into());
        let strings =
            Expr::new(ExprKind::SetEnum(texts.values().cloned().collect()), set.clone(), symbol.span);
        match value {
            Value::Name(text) if symbol.sort == Sort::Str && is_name(text) => Some((
                id,
                format!("{} \\notin {listed}", symbol.name),
                expr::not(&expr::is_in(&own, &strings)),
            )),
            Value::Set(items) if symbol.sort == set && items.iter().all(is_name) => {
                let common = Expr::new(ExprKind::Intersect(own, strings), set.clone(), symbol.span);
                let empty = Expr::new(ExprKind::SetEnum(Vec::new()), set, symbol.span);
                let text = format!("{} \\cap {listed} = {{}}", symbol.name);
                Some((id, text, expr::equal(&common, &empty)))
            }
            Value::Name(_) | Value::Set(_) | Value::Number(_) => None,
        }
    };
    module.constants.iter_enumerated().filter_map(one).collect()
}

fn constant(id: ConstantId, symbol: &Symbol) -> Expr {
    Expr::new(ExprKind::Constant(id), symbol.sort.clone(), symbol.span)
}

/// What the value of a constant says of it alone.
fn alone(id: ConstantId, symbol: &Symbol, value: &Value) -> Option<Said> {
    let (name, own) = (&symbol.name, constant(id, symbol));
    match (value, &symbol.sort) {
        (Value::Set(items), Sort::Set(_)) if !items.is_empty() => {
            let empty = Expr::new(ExprKind::SetEnum(Vec::new()), symbol.sort.clone(), symbol.span);
            Some((id, format!("{name} # {{}}"), expr::not(&expr::equal(&own, &empty))))
        }
        (Value::Number(number), Sort::Int) if *number >= 0 => {
            let set = Sort::Set(Sort::Int.into());
            let naturals = Expr::new(ExprKind::Builtin(BuiltinSet::Nat), set, symbol.span);
            let is_natural = expr::is_in(&own, &naturals);
            if *number == 0 {
                return Some((id, format!("{name} \\in Nat"), is_natural));
            }
            let zero = Expr::new(ExprKind::Int(0), Sort::Int, symbol.span);
            let formula = expr::and([is_natural, expr::not(&expr::equal(&own, &zero))], symbol.span);
            Some((id, format!("{name} \\in Nat \\ {{0}}"), formula))
        }
        _ => None,
    }
}

/// Whether two constants stand for different things by their names, and can be compared.
fn is_apart((left, own): (&Symbol, &Value), (right, other): (&Symbol, &Value)) -> bool {
    let (Value::Name(own), Value::Name(other)) = (own, other) else { return false };
    own != other && left.sort == right.sort
}

fn different(id: ConstantId, symbol: &Symbol, others: &[&(ConstantId, &Symbol, &Value)]) -> Option<Said> {
    let all: Vec<(ConstantId, &Symbol)> =
        std::iter::once((id, symbol)).chain(others.iter().map(|(id, symbol, _)| (*id, *symbol))).collect();
    let names: Vec<&str> = all.iter().map(|(_, symbol)| symbol.name.as_str()).collect();
    let text = match names.as_slice() {
        [_] => return None,
        [one, other] => format!("{one} # {other}"),
        names => format!("Cardinality({{{}}}) = {}", names.join(", "), names.len()),
    };
    let values: Vec<Expr> = all.iter().map(|(id, symbol)| constant(*id, symbol)).collect();
    let pairs = values.iter().enumerate().flat_map(|(position, left)| {
        values[position + 1..].iter().map(move |right| expr::not(&expr::equal(left, right)))
    });
    Some((id, text, expr::and(pairs, symbol.span)))
}

/// That something is no member of a set, or that two sets have no member in common.
fn outside(
    (id, symbol, value): (ConstantId, &Symbol, &Value),
    (other_id, other, set): (ConstantId, &Symbol, &Value),
) -> Option<Said> {
    let (Value::Set(items), Sort::Set(element)) = (set, &other.sort) else { return None };
    let (own, of) = (constant(id, symbol), constant(other_id, other));
    let (name, set_name) = (&symbol.name, &other.name);
    match value {
        Value::Name(text) if **element == symbol.sort && !items.contains(text) => {
            let formula = expr::not(&expr::is_in(&own, &of));
            Some((id, format!("{name} \\notin {set_name}"), formula))
        }
        Value::Set(own_items)
            if id < other_id
                && symbol.sort == other.sort
                && !own_items.is_empty()
                && !items.iter().any(|item| own_items.contains(item)) =>
        {
            let common = ExprKind::Intersect(own, of);
            let common = Expr::new(common, symbol.sort.clone(), symbol.span);
            let empty = Expr::new(ExprKind::SetEnum(Vec::new()), symbol.sort.clone(), symbol.span);
            Some((id, format!("{name} \\cap {set_name} = {{}}"), expr::equal(&common, &empty)))
        }
        Value::Name(_) | Value::Set(_) | Value::Number(_) => None,
    }
}
