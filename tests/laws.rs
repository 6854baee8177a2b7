//! Evaluates the prover's laws with the reference interpreter, over small sets and a range of integers.

use checker::{Model, Task, Value};
use lang::config::Config;
use project::model_check::{Prepared, prepare};
use tests::{read, root};

/// The groups of a module like [`vcgen::LAWS`] that do not evaluate to true.
fn false_groups(laws: &str) -> Vec<String> {
    let names = laws.lines().filter_map(|line| line.strip_circumfix("ASSUME ", " =="));
    let finite = laws
        .replace("CONSTANTS Element, Other", "Element == {\"a\", \"b\", \"c\"}\nOther == {0, 1}")
        .replace("\\in Int ", "\\in -4..7 ")
        .replace("\nASSUME ", "\n");

    let mut decomposed = read("Laws.tla", &finite, &[root().join("stdlib")]);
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

    let is_true =
        |name: &str| checker::interpret(&model, &formulas[name], &[], &[]).ok() == Some(Value::Bool(true));
    names.filter(|name| !is_true(name)).map(str::to_owned).collect()
}

#[test]
fn every_law_is_true() {
    assert_eq!(false_groups(vcgen::LAWS), Vec::<String>::new());
}

#[test]
fn a_slip_in_a_law_is_noticed() {
    let slipped = vcgen::LAWS
        .replace("c < a + b =>", "c =< a + b =>")
        .replace("- IF x \\in S THEN 1 ELSE 0", "- 1")
        .replace("Cardinality(W) < Cardinality(S) + ", "Cardinality(W) =< Cardinality(S) + ");

    assert_eq!(false_groups(&slipped), ["RemainderArithmetic", "OneLess", "Pigeonhole"]);
}
