//! Evaluates each axiom of the kernel with the reference interpreter, for all arguments from small sets of
//! values.

use std::fmt::Write as _;

use checker::{Model, Task, Value};
use lang::ast::UnitKind;
use lang::config::Config;
use project::model_check::{Prepared, prepare};
use tests::kernel::example;

/// The values of a parameter, by its name.
fn values(parameter: &str) -> &'static str {
    match parameter {
        "S" | "T" | "W" | "X" => "SUBSET {-1, 0, 2}",
        "s" => "{<<>>, <<7>>, <<7, 8, 9>>}",
        "a" | "d" => "1..3",
        "n" => "0..3",
        "i" | "j" => "-4..7",
        _ => "-1..3",
    }
}

/// The truth value of each axiom of a module like [`kernel::AXIOMS`], for all values of its parameters.
fn evaluate(axioms: &str) -> Vec<(String, Option<Value>)> {
    let (mut checks, mut names) = (String::new(), Vec::new());
    for unit in example(axioms).problem.ast.units {
        let (UnitKind::Operator(definition), false) = (unit.kind, unit.local) else { continue };
        let name = definition.name.text;
        let params: Vec<&str> = definition.params.iter().map(|it| it.name.text.as_str()).collect();
        let bounds =
            params.iter().fold(String::new(), |all, it| format!("{all}\\A {it} \\in {} : ", values(it)));
        let args = if params.is_empty() { String::new() } else { format!("({})", params.join(", ")) };
        let _ = writeln!(checks, "Check{name} == {bounds}{name}{args}.fact");
        names.push(name);
    }
    let mut decomposed = example(&axioms.replacen("\n====", &format!("\n{checks}===="), 1));
    let config = Config::default();
    let Prepared { mut module, settings } = prepare(
        &mut decomposed.problem.sources,
        &decomposed.problem.ast,
        &decomposed.problem.library,
        &config,
    )
    .expect("no errors");
    let task = Task::configured(&mut module, &config, &settings).expect("no errors");
    let formulas = module.names.clone();
    let model = Model::new(module, task, &settings);
    let value = |name: &str| checker::interpret(&model, &formulas[&format!("Check{name}")], &[], &[]).ok();
    names.into_iter().map(|name| (name.clone(), value(&name))).collect()
}

#[test]
fn every_axiom_is_true_and_a_weakened_premise_is_noticed() {
    let false_ones = |text: &str| -> Vec<String> {
        evaluate(text)
            .into_iter()
            .filter(|(_, value)| *value != Some(Value::Bool(true)))
            .map(|(name, _)| name)
            .collect()
    };
    assert_eq!(false_ones(kernel::AXIOMS), Vec::<String>::new());
    assert_eq!(
        false_ones(&kernel::AXIOMS.replace("> Cardinality(W)\n", ">= Cardinality(W)\n")),
        ["Pigeonhole"]
    );
}

#[test]
fn a_slip_in_an_axiom_about_counting_or_remainders_is_noticed() {
    let slipped = kernel::AXIOMS
        .replace("~Part(S, T) => Cardinality(T)", "Part(S, T) => Cardinality(T)")
        .replace("i < d + d =>", "i =< d + d =>")
        .replace("j =< i + d =>", "j =< i + d + 1 =>");
    let false_ones = evaluate(&slipped).into_iter().filter(|(_, value)| *value == Some(Value::Bool(false)));
    assert_eq!(
        false_ones.map(|(name, _)| name).collect::<Vec<_>>(),
        ["OneMore", "Remainder", "NearRemainders"]
    );
}
