//! The compiled evaluator against the reference interpreter, on seeded random modules.

use std::collections::BTreeSet;

use checker::{Model, Options, Outcome, Settings, Value, check, interpret};

use crate::compile;
use crate::generator::{CONSTANTS, Generator, PRELUDE};

fn evaluate(model: &Model, name: &str, now: &[Value], next: &[Value]) -> Option<Value> {
    interpret(model, &model.module().names[name], now, next).ok()
}

/// The elements of the module's `States`, a set of tuples.
fn states(model: &Model) -> Vec<Vec<Value>> {
    let Some(Value::Set(tuples)) = evaluate(model, "States", &[], &[]) else { panic!("no set of states") };
    tuples.iter().map(|tuple| tuple.as_sequence().unwrap().into_iter().cloned().collect()).collect()
}

/// Guards against a vacuous test: at least 90% of the cases must have been compared.
fn assert_mostly_defined(n_compared: usize, n_cases: usize) {
    assert!(n_compared * 10 >= n_cases * 9, "only {n_compared} of {n_cases} cases have values");
}

#[test]
fn constant_expressions_agree() {
    let (n_modules, n_expressions, mut n_compared) = (40, 100, 0);
    for seed in 0..n_modules {
        let mut generator = Generator::new(seed as u64, &[]);
        let names: Vec<String> = (0..n_expressions).map(|index| format!("E{index}")).collect();
        let definitions: Vec<String> = (0..n_expressions)
            .map(|index| format!("E{index} == {}\n", generator.value(1 + index % 4)))
            .collect();
        let model =
            compile(&[PRELUDE, &definitions.concat()].concat(), CONSTANTS, &names, Settings::default());
        for (index, compiled) in model.evaluate_constants(1_000_000).into_iter().enumerate() {
            let definition = &definitions[index];
            match (compiled, evaluate(&model, &names[index], &[], &[])) {
                (Ok(compiled), Some(expected)) => {
                    assert_eq!(compiled, expected, "{definition}");
                    n_compared += 1;
                }
                // Either may skip an undefined operand that the other evaluates. Only a divisor can be at
                // fault.
                (Err(error), _) => assert!(definition.contains(r"\div"), "{definition}{error:?}"),
                (Ok(_), None) => assert!(definition.contains(r"\div"), "{definition}"),
            }
        }
    }
    assert_mostly_defined(n_compared, n_modules * n_expressions);
}

/// Each expression is evaluated in many states that share values, so results come from the memo tables.
#[test]
fn state_functions_agree() {
    let (n_cases, mut n_compared) = (250, 0);
    for seed in 0..n_cases {
        let variables = [('I', "x"), ('S', "s"), ('M', "m"), ('Q', "q")];
        let expression = Generator::new(seed as u64, &variables).value(2 + seed % 3);
        let body = format!(
            r"{PRELUDE}VARIABLES x, s, m, q
States == (0..2) \X (SUBSET {{1, 2}}) \X Node \X {{<<>>, <<3, 1>>}}
Init == \E state \in States : x = state[1] /\ s = state[2] /\ m = state[3] /\ q = state[4]
Next == UNCHANGED <<x, s, m, q>>
Row == <<x, s, m, q, {expression}>>
Show == PrintT(Row)"
        );
        let model = compile(&body, &format!("{CONSTANTS}INVARIANT Show"), &[], Settings::default());
        let expected: Option<BTreeSet<String>> = states(&model)
            .iter()
            .map(|state| Some(evaluate(&model, "Row", state, &[])?.to_string()))
            .collect();
        let printed = std::sync::Mutex::new(BTreeSet::new());
        let print = |line: &str| _ = printed.lock().unwrap().insert(line.to_owned());
        let report = check(&model, &Options { print: &print, ..Options::default() });
        if let (Outcome::Complete, Some(expected)) = (&report.outcome, expected) {
            let printed = printed.into_inner().unwrap();
            assert_eq!(printed.symmetric_difference(&expected).next(), None, "{expression}");
            n_compared += 1;
        } else {
            assert!(expression.contains(r"\div"), "{expression}\n{:?}", report.outcome);
        }
    }
    assert_mostly_defined(n_compared, n_cases);
}

/// The number of reachable states and the depth, from `Init` and `Next` as predicates of all states and pairs
/// of states.
fn brute_force(model: &Model) -> Option<(usize, usize)> {
    let (mut unseen, mut frontier) = (states(model), vec![Vec::new()]);
    let (mut n_states, mut n_levels) = (0, 0);
    loop {
        let mut reached = Vec::new();
        for from in &frontier {
            for to in std::mem::take(&mut unseen) {
                let holds = if n_levels == 0 {
                    evaluate(model, "Init", &to, &[])
                } else {
                    evaluate(model, "Next", from, &to)
                };
                if holds? == Value::Bool(true) { &mut reached } else { &mut unseen }.push(to);
            }
        }
        if reached.is_empty() {
            return Some((n_states, n_levels - 1));
        }
        n_states += reached.len();
        n_levels += 1;
        frontier = reached;
    }
}

#[test]
fn reachable_states_agree() {
    let (n_cases, mut n_compared, mut counts) = (150, 0, BTreeSet::new());
    for seed in 0..n_cases {
        let mut generator = Generator::new(seed as u64, &[('I', "x"), ('S', "s")]);
        let next = [2, 3, 3].map(|depth| generator.expression('A', depth)).join(r" \/ ");
        let body = format!(
            r"{PRELUDE}VARIABLES x, s
States == (0..3) \X (SUBSET (0..2))
Init == x \in 0..1 /\ s = {{x}}
Next == {next}"
        );
        let model = compile(&body, &format!("{CONSTANTS}INIT Init NEXT Next"), &[], Settings::default());
        let expected = brute_force(&model);
        for threads in [1, 2] {
            let report = check(&model, &Options { threads, ..Options::default() });
            if let (Outcome::Complete, Some(expected)) = (&report.outcome, expected) {
                assert_eq!((report.n_states, report.depth), expected, "{threads} threads: {next}");
                counts.insert(report.n_states);
                n_compared += 1;
            } else {
                assert!(next.contains(r"\div"), "{next}\n{:?}", report.outcome);
            }
        }
    }
    assert_mostly_defined(n_compared, 2 * n_cases);
    assert!(counts.len() >= 15, "the specifications are too alike: {counts:?}");
}
