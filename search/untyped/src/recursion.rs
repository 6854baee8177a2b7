//! Proposes laws for recursive definitions: those of sums, selections and replays, and signatures from the inferred types.

use std::collections::BTreeMap;

use indexmap::IndexSet;
use kernel::certificate::{Rule, Step};
use kernel::check::{Checker, Definition};
use kernel::term::{Op, SetOp, Symbol, Term};

use crate::names::Names;
use crate::text::Writer;
use crate::types::Types;
use crate::types::formulas::{has_outline, has_type};
use crate::types::shape::{Type, Variant};

/// The steps to try, in the order of the definitions.
pub(crate) fn propose(checker: &mut Checker<'_>, types: &Types, names: &Names) -> Vec<Step> {
    let mut steps = Vec::new();
    for (index, definition) in definitions(checker, types) {
        let mut is_fold = false;
        for rule in [Rule::Sum, Rule::Replay] {
            let step = Step::new(definition.subject.split('#').next().unwrap_or_default(), rule, Vec::new());
            if checker.step(&step, &step.hints).is_ok() {
                is_fold |= rule == Rule::Sum;
                if !steps.contains(&step) {
                    steps.push(step);
                }
            }
        }

        // The laws of a sum give it a type.
        if let Some((arguments, result)) = types.signatures.get(&index)
            && result.variants().keys().any(|it| !(is_fold && it.is_number()))
        {
            steps.extend(signature(&definition, arguments, result, Promise::Type, names));
            if !is_fold {
                steps.extend(signature(&definition, arguments, result, Promise::Items, names));
            }
        }
    }
    steps
}

/// The recursive definitions that have signatures, and those that they use, by their indices.
fn definitions(checker: &mut Checker<'_>, types: &Types) -> BTreeMap<usize, Definition> {
    let mut found = BTreeMap::new();
    let mut indices: IndexSet<usize> = types.signatures.keys().copied().collect();
    let mut n_visited = 0;
    while let Some(index) = indices.get_index(n_visited).copied() {
        n_visited += 1;
        let Ok(definition) = checker.unfolded(index) else { continue };
        for term in definition.body.subterms() {
            if let Op::Symbol(Symbol::Recursive(used), _) = term.op {
                indices.insert(used);
            }
        }
        found.insert(index, definition);
    }
    found
}

/// What a signature says of the value.
#[derive(Clone, Copy, PartialEq, Eq)]
enum Promise {
    /// It has the one type of all calls.
    Type,
    /// It is a set or a sequence with only items of the arguments. Calls with different kinds of items each keep theirs.
    Items,
}

fn signature(
    definition: &Definition,
    arguments: &[Type],
    result: &Type,
    promise: Promise,
    names: &Names,
) -> Option<Step> {
    let Definition { subject, call, params, body, is_function } = definition;
    let mut writer = Writer::new(names);
    let mut declared: Vec<String> = params.iter().map(|it| writer.declare(it)).collect();

    let typed: Vec<(String, &Type)> =
        call.args.iter().zip(arguments).filter_map(|(it, of)| Some((writer.operand(it)?, of))).collect();
    let requirement = |(argument, of): &(String, &Type)| match promise {
        Promise::Items if items_of(of).is_some() => has_outline(argument, of, names, params.len()),
        Promise::Type | Promise::Items => has_type(argument, of, names, params.len()),
    };
    let mut premises: Vec<String> = typed.iter().filter_map(requirement).collect();

    let mut measures = Vec::new();
    let mut result = result.clone();
    if *is_function {
        // Two functions that use each other are merged into one operator.
        if body.op != Op::Function {
            return None;
        }
        let domain = body.args.first()?;
        let (x, value) = kernel::open_fresh(body.args.get(1)?);
        if domain.op == Op::Set(SetOp::Powerset) {
            premises.push(format!("IsFiniteSet({})", writer.bare(&domain.args[0])?));
        }
        declared.push(writer.declare(&x));
        result = result.flat_map(|_, components| components.last().cloned().unwrap_or_else(Type::unknown));

        let mut calls = value.subterms().into_iter().filter(|it| it.op == Op::Apply && it.args[0] == *call);
        measures.extend(calls.find_map(|it| measure(&x, &it.args[1], &value, &mut writer)));
    } else {
        let calls: Vec<Term> = body.subterms().into_iter().filter(|it| it.op == call.op).collect();
        for (position, param) in params.iter().enumerate() {
            measures
                .extend(calls.iter().find_map(|it| measure(param, &it.args[position], body, &mut writer)));
        }
        let sets = measures.iter().filter_map(|it| it.strip_prefix("Cardinality"));
        premises.extend(sets.map(|it| format!("IsFiniteSet{it}")));
    }

    let postcondition = match promise {
        Promise::Type => lambda(&[names.bound(1)], &has_type(&names.bound(1), &result, names, 1)?),
        Promise::Items => {
            let value = names.bound(declared.len() + 1);
            let formula = has_only_items_of(&value, &result, &typed, names, declared.len() + 1)?;
            lambda(&[declared.clone(), vec![value]].concat(), &formula)
        }
    };
    let precondition =
        if premises.is_empty() { "TRUE".to_owned() } else { format!("({})", premises.join(r") /\ (")) };
    let formulas = vec![
        lambda(&declared[..params.len()], &precondition),
        postcondition,
        lambda(&declared, &measures.join(" + ")),
    ];
    (!measures.is_empty()).then(|| Step::new(subject, Rule::Signature, formulas))
}

/// The type of the items of a set or a sequence.
fn items_of(collection: &Type) -> Option<&Type> {
    let variant = collection.only_variant().filter(|it| matches!(it, Variant::Set | Variant::Sequence))?;
    collection.variants()[variant].first()
}

/// The formula that each item of a value is an item of an argument, if the types suggest that. Bound variables are numbered
/// from `n_bound + 1`.
fn has_only_items_of(
    value: &str,
    of: &Type,
    arguments: &[(String, &Type)],
    names: &Names,
    n_bound: usize,
) -> Option<String> {
    let items = items_of(of)?;
    let own = names.bound(n_bound + 1);
    let other = names.bound(n_bound + 2);
    let is_set = |it: &Type| it.only_variant() == Some(&Variant::Set);
    let (range, item) = if is_set(of) {
        (value.to_owned(), own.clone())
    } else {
        (format!("1..Len({value})"), format!("{value}[{own}]"))
    };

    let sources = arguments.iter().filter(|(_, it)| items_of(it) == Some(items)).map(|(argument, it)| {
        if is_set(it) {
            format!(r"{item} \in {argument}")
        } else {
            format!(r"(\E {other} \in 1..Len({argument}) : {item} = {argument}[{other}])")
        }
    });
    let sources = Some(sources.collect::<Vec<_>>().join(r" \/ ")).filter(|it| !it.is_empty())?;
    let outline = has_outline(value, of, names, n_bound).unwrap_or_else(|| "TRUE".to_owned());
    Some(format!(r"({outline}) /\ \A {own} \in {range} : {sources}"))
}

/// A number that decreases from a parameter to its argument in a recursive call.
fn measure(param: &Term, argument: &Term, body: &Term, writer: &mut Writer<'_>) -> Option<String> {
    let name = writer.operand(param)?;
    let first = argument.args.first()?;
    match argument.op {
        Op::If => measure(param, &argument.args[1], body, writer),
        Op::Function if kernel::last_index(first)?.subterms().contains(param) => Some(format!("Len({name})")),
        _ if first != param => None,
        Op::Set(SetOp::Difference | SetOp::Filter) => Some(format!("Cardinality({name})")),
        Op::Arithmetic("-" | "div") => Some(name),
        Op::Arithmetic("+") => {
            let is_test = |it: &Term| matches!(it.op, Op::Less | Op::LessEqual) && it.args.contains(param);
            let test = body.args.first()?.subterms().into_iter().find(is_test)?;
            Some(format!("({} - {name})", writer.operand(test.args.iter().find(|it| *it != param)?)?))
        }
        _ => None,
    }
}

/// An operator as a formula of a certificate.
pub fn lambda(params: &[String], body: &str) -> String {
    if params.is_empty() { body.to_owned() } else { format!("LAMBDA {} : {body}", params.join(", ")) }
}
