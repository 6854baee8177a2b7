//! The table of operators on data: their texts, the kinds of their operands, and their meanings.

use std::collections::BTreeSet;

use self::Kind::{Boolean, Function, Number, Record, Sequence, Set};
use super::evaluate::{Meaning, Operation};
use super::term::Term;
use super::value::Value;

/// The definitions that the table uses. Each generated module has those that it mentions.
pub(super) const DEFINITIONS: [&str; 9] = [
    "Greatest(set) == CHOOSE top \\in set : \\A other \\in set : other =< top",
    "Least(set) == CHOOSE low \\in set : \\A other \\in set : low =< other",
    "Items(map) == {map[key] : key \\in DOMAIN map}",
    "Zeros(map) == {key \\in DOMAIN map : map[key] = 0}",
    "Positives(list) == SelectSeq(list, LAMBDA item : item \\in Nat \\ {0})",
    "HasPart(set, keys, kept) == \\E part \\in SUBSET set : \\A key \\in keys : key \\in part <=> key \\in kept",
    "HasIdentity(keys, set) == \\E map \\in [keys -> set] : \\A key \\in keys : map[key] = key",
    "HasFresh(set, limit) == \\E fresh \\in Nat : fresh \\notin set /\\ fresh < limit",
    "HasTop(set, item) == \\E top \\in set : top = item /\\ \\A other \\in set : other =< top",
];

/// The kinds of values. All members, items and fields are numbers.
#[derive(Clone, Copy, PartialEq, Eq)]
pub(super) enum Kind {
    Boolean,
    Number,
    Set,
    Sequence,
    Function,
    Record,
}

/// An operator whose value depends on the values of all its operands.
pub(super) struct Operator {
    /// The text, in which `<a>`, `<b>` and `<c>` stand for the operands.
    pub(super) template: &'static str,
    pub(super) operands: &'static [Kind],
    pub(super) result: Kind,
    operation: Operation,
}

const fn operator(
    result: Kind,
    template: &'static str,
    operands: &'static [Kind],
    operation: Operation,
) -> Operator {
    Operator { template, operands, result, operation }
}

/// All operators. Those with the same template have the same meaning.
pub(super) const OPERATORS: &[Operator] = &[
    operator(Number, "(<a> + <b>)", &[Number, Number], |args| arithmetic(args, i64::checked_add)),
    operator(Number, "(<a> - <b>)", &[Number, Number], |args| arithmetic(args, i64::checked_sub)),
    operator(Number, "(<a> * <b>)", &[Number, Number], |args| arithmetic(args, i64::checked_mul)),
    operator(Number, "(<a> % <b>)", &[Number, Number], |args| division(args, i64::rem_euclid)),
    operator(Number, "(<a> \\div <b>)", &[Number, Number], |args| division(args, i64::div_euclid)),
    operator(Number, "Len(<a>)", &[Sequence], |args| count(args[0].sequence()?.len())),
    operator(Number, "Cardinality(<a>)", &[Set], |args| count(args[0].set()?.len())),
    operator(Number, "Head(<a>)", &[Sequence], |args| args[0].at(&Value::Number(1))),
    operator(Number, "<a>[<b>]", &[Sequence, Number], |args| args[0].at(&args[1])),
    operator(Number, "<a>[<b>]", &[Function, Number], |args| args[0].at(&args[1])),
    operator(Number, "(<a>.a)", &[Record], |args| args[0].at(&Value::Text("a"))),
    operator(Number, "(<a>.b)", &[Record], |args| args[0].at(&Value::Text("b"))),
    operator(Number, "Greatest(<a>)", &[Set], |args| extreme(&args[0], BTreeSet::last)),
    operator(Number, "Least(<a>)", &[Set], |args| extreme(&args[0], BTreeSet::first)),
    operator(Set, "{}", &[], |_| Some(Value::set_of([]))),
    operator(Set, "{<a>}", &[Number], |args| Some(Value::Set(args.iter().cloned().collect()))),
    operator(Set, "{<a>, <b>}", &[Number, Number], |args| Some(Value::Set(args.iter().cloned().collect()))),
    operator(Set, "(<a>..<b>)", &[Number, Number], |args| {
        Some(Value::set_of(args[0].number()?..=args[1].number()?))
    }),
    operator(Set, "(<a> \\cup <b>)", &[Set, Set], |args| Some(Value::Set(args[0].set()? | args[1].set()?))),
    operator(Set, "(UNION {<a>, <b>})", &[Set, Set], |args| {
        Some(Value::Set(args[0].set()? | args[1].set()?))
    }),
    operator(Set, "(<a> \\cap <b>)", &[Set, Set], |args| Some(Value::Set(args[0].set()? & args[1].set()?))),
    operator(Set, "(<a> \\ <b>)", &[Set, Set], |args| Some(Value::Set(args[0].set()? - args[1].set()?))),
    operator(Set, "(DOMAIN <a>)", &[Sequence], domain),
    operator(Set, "(DOMAIN <a>)", &[Function], domain),
    operator(Set, "Items(<a>)", &[Sequence], |args| {
        Some(Value::Set(args[0].function()?.values().cloned().collect()))
    }),
    operator(Set, "Zeros(<a>)", &[Function], zeros),
    operator(Sequence, "<<>>", &[], |_| Some(Value::sequence_of([]))),
    operator(Sequence, "<< <a> >>", &[Number], |args| Some(Value::sequence_of(args.to_vec()))),
    operator(Sequence, "<< <a>, <b> >>", &[Number, Number], |args| Some(Value::sequence_of(args.to_vec()))),
    operator(Sequence, "Append(<a>, <b>)", &[Sequence, Number], |args| {
        joined(&args[0], vec![args[1].clone()])
    }),
    operator(Sequence, "(<a> \\o <b>)", &[Sequence, Sequence], |args| joined(&args[0], args[1].sequence()?)),
    operator(Sequence, "Tail(<a>)", &[Sequence], |args| {
        Some(Value::sequence_of(args[0].sequence()?.get(1..)?.to_vec()))
    }),
    operator(Sequence, "SubSeq(<a>, <b>, <c>)", &[Sequence, Number, Number], subsequence),
    operator(Sequence, "Positives(<a>)", &[Sequence], positives),
    operator(Sequence, "[<a> EXCEPT ![<b>] = <c>]", &[Sequence, Number, Number], except),
    operator(Function, "[<a> EXCEPT ![<b>] = <c>]", &[Function, Number, Number], except),
    operator(Function, "[<a> EXCEPT ![<b>] = @ - <c>]", &[Function, Number, Number], decrease),
    operator(Function, "(<a> :> <b>)", &[Number, Number], |args| {
        Some(Value::Function([(args[0].clone(), args[1].clone())].into()))
    }),
    operator(Function, "(<a> @@ <b>)", &[Function, Function], merge),
    operator(Function, "(<a>)", &[Sequence], |args| Some(args[0].clone())),
    operator(Record, "[a |-> <a>, b |-> <b>]", &[Number, Number], |args| {
        Some(Value::record_of(args[0].clone(), args[1].clone()))
    }),
    operator(Record, "[<a> EXCEPT !.a = <b>]", &[Record, Number], |args| {
        args[0].except(&Value::Text("a"), &args[1])
    }),
    operator(Boolean, "(<a> = <b>)", &[Number, Number], equal),
    operator(Boolean, "(<a> = <b>)", &[Set, Set], equal),
    operator(Boolean, "(<a> = <b>)", &[Sequence, Sequence], equal),
    operator(Boolean, "(<a> = <b>)", &[Function, Function], equal),
    operator(Boolean, "(<a> = <b>)", &[Record, Record], equal),
    operator(Boolean, "(<a> <=> <b>)", &[Boolean, Boolean], |args| {
        truth(args[0].boolean()? == args[1].boolean()?)
    }),
    operator(Boolean, "(<a> # <b>)", &[Number, Number], |args| truth(args[0] != args[1])),
    operator(Boolean, "(<a> < <b>)", &[Number, Number], |args| truth(args[0].number()? < args[1].number()?)),
    operator(Boolean, "(<a> =< <b>)", &[Number, Number], |args| {
        truth(args[0].number()? <= args[1].number()?)
    }),
    operator(Boolean, "(<a> \\in <b>)", &[Number, Set], |args| truth(args[1].set()?.contains(&args[0]))),
    operator(Boolean, "(<a> \\in Nat)", &[Number], |args| truth(args[0].is_natural())),
    operator(Boolean, "(<a> \\in Int)", &[Number], |args| truth(args[0].number().is_some())),
    operator(Boolean, "(<a> \\subseteq <b>)", &[Set, Set], |args| {
        truth(args[0].set()?.is_subset(args[1].set()?))
    }),
    operator(Boolean, "(<a> \\in SUBSET Nat)", &[Set], |args| {
        truth(args[0].set()?.iter().all(Value::is_natural))
    }),
    operator(Boolean, "(~IsFiniteSet(Nat \\ <a>))", &[Set], |args| truth(args[0].set().is_some())),
    operator(Boolean, "IsFiniteSet(Nat \\ <a>)", &[Set], |args| args[0].set().and(truth(false))),
    operator(Boolean, "(<a> \\in Seq(Nat))", &[Sequence], is_natural_sequence),
    operator(Boolean, "(<a> \\in Seq(Nat))", &[Function], is_natural_sequence),
    operator(Boolean, "(<a> \\in [<b> -> Nat])", &[Function, Set], |args| {
        truth(domain(args)? == args[1] && has_naturals(&args[0])?)
    }),
    operator(Boolean, "(<a> \\in [1..2 -> Nat])", &[Function], is_natural_pair),
    operator(Boolean, "(<a> \\in Nat \\X Nat)", &[Sequence], is_natural_pair),
    operator(Boolean, "HasPart(<a>, <b>, <c>)", &[Set, Set, Set], |args| {
        truth((args[1].set()? & args[2].set()?).is_subset(args[0].set()?))
    }),
    operator(Boolean, "HasIdentity(<a>, <b>)", &[Set, Set], |args| {
        truth(args[0].set()?.is_subset(args[1].set()?))
    }),
    operator(Boolean, "HasFresh(<a>, <b>)", &[Set, Number], |args| {
        truth(!Value::set_of(0..args[1].number()?).set()?.is_subset(args[0].set()?))
    }),
    operator(Boolean, "HasTop(<a>, <b>)", &[Set, Number], |args| {
        truth(args[0].set()?.last() == Some(&args[1]))
    }),
    operator(Boolean, "(<a> \\in [a : Nat, b : Nat])", &[Record], |args| truth(has_naturals(&args[0])?)),
];

/// Applies the operator of the table that has this template.
pub(super) fn apply(template: &str, operands: &[&Term]) -> Term {
    let operator = OPERATORS.iter().find(|operator| operator.template == template);
    let operation = operator.expect("the table has the template").operation;
    let mut text = template.to_owned();
    for (placeholder, operand) in ["<a>", "<b>", "<c>"].into_iter().zip(operands) {
        text = text.replace(placeholder, &operand.text);
    }
    let meanings = operands.iter().map(|operand| operand.meaning.clone()).collect();
    Term::compose(text, Meaning::Apply { operation, operands: meanings }, operands)
}

#[expect(clippy::unnecessary_wraps, reason = "it is the result of an operation")]
fn truth(is_true: bool) -> Option<Value> {
    Some(Value::Boolean(is_true))
}

fn count(size: usize) -> Option<Value> {
    i64::try_from(size).ok().map(Value::Number)
}

fn equal(args: &[Value]) -> Option<Value> {
    truth(args[0] == args[1])
}

fn arithmetic(args: &[Value], operation: fn(i64, i64) -> Option<i64>) -> Option<Value> {
    if args.contains(&Value::Unspecified) {
        return Some(Value::Unspecified);
    }
    operation(args[0].number()?, args[1].number()?).map(Value::Number)
}

fn division(args: &[Value], operation: fn(i64, i64) -> i64) -> Option<Value> {
    let divisor = args[1].number().filter(|divisor| *divisor > 0)?;
    Some(Value::Number(operation(args[0].number()?, divisor)))
}

fn extreme(set: &Value, select: fn(&BTreeSet<Value>) -> Option<&Value>) -> Option<Value> {
    let members = set.set().filter(|members| !members.contains(&Value::Unspecified))?;
    Some(select(members).cloned().unwrap_or(Value::Unspecified))
}

fn domain(args: &[Value]) -> Option<Value> {
    Some(Value::Set(args[0].function()?.keys().cloned().collect()))
}

fn zeros(args: &[Value]) -> Option<Value> {
    let pairs = args[0].function()?.iter().filter(|(_, value)| **value == Value::Number(0));
    Some(Value::Set(pairs.map(|(key, _)| key.clone()).collect()))
}

fn joined(first: &Value, rest: Vec<Value>) -> Option<Value> {
    Some(Value::sequence_of(first.sequence()?.into_iter().chain(rest)))
}

fn subsequence(args: &[Value]) -> Option<Value> {
    let indices = args[1].number()?..=args[2].number()?;
    let items = indices.map(|index| args[0].at(&Value::Number(index)).filter(|item| item.number().is_some()));
    items.collect::<Option<Vec<Value>>>().map(Value::sequence_of)
}

fn positives(args: &[Value]) -> Option<Value> {
    let is_positive = |item: &Value| item.number().is_some_and(|number| number > 0);
    Some(Value::sequence_of(args[0].sequence()?.into_iter().filter(is_positive)))
}

fn except(args: &[Value]) -> Option<Value> {
    args[0].except(&args[1], &args[2])
}

fn decrease(args: &[Value]) -> Option<Value> {
    let new = arithmetic(&[args[0].at(&args[1])?, args[2].clone()], i64::checked_sub)?;
    args[0].except(&args[1], &new)
}

fn merge(args: &[Value]) -> Option<Value> {
    let mut pairs = args[1].function()?.clone();
    pairs.extend(args[0].function()?.clone());
    Some(Value::Function(pairs))
}

fn has_naturals(function: &Value) -> Option<bool> {
    Some(function.function()?.values().all(Value::is_natural))
}

fn is_natural_sequence(args: &[Value]) -> Option<Value> {
    truth(has_naturals(&args[0])? && args[0].sequence().is_some())
}

fn is_natural_pair(args: &[Value]) -> Option<Value> {
    truth(has_naturals(&args[0])? && domain(args)? == Value::set_of(1..=2))
}
