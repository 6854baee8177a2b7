//! The kernel, the independent proof checker: its rules on true theorems and false variants, its axioms, and
//! certificates of real proofs, both intact and tampered with.
//!
//! `PAXPROVE_KERNEL=N` tries N random modules in place of a sample.

mod axioms;
mod certificates;
mod clauses;
mod search;
mod steps;
mod typing;

use std::collections::BTreeSet;

use confirm::triggers::Selective;
use engine::driver::Front;
use kernel::certificate::{Rule, Step};
use kernel::check::Kernel;
use lang::ast::UnitKind;
use tests::confirmation::{Everything, InProcess};
use tests::untyped::{Untyped, claims as random};
use tests::{examples, expectations, files, read, read_file, root};

/// The theorems of an example that the kernel confirms when a certificate tries every rule on each of them.
///
/// A comment `\* step: NAME RULE FORMULA` adds a step before these. `BY` separates several formulas.
fn confirmed(front: &Front, block: &str) -> BTreeSet<String> {
    let written = block.lines().filter_map(|line| line.strip_prefix("\\* step: ")).map(|line| {
        let words: Vec<&str> = line.splitn(3, ' ').collect();
        let rule = serde_json::from_value(words[1].into()).expect("the name of a rule");
        Step::new(
            words[0],
            rule,
            words[2..].iter().flat_map(|it| it.split(" BY ")).map(str::to_owned).collect(),
        )
    });
    let written: Vec<Step> = written.collect();
    let formulas: Vec<String> = written.iter().flat_map(|step| step.formulas.clone()).collect();
    let source = confirm::source(front);
    let mut kernel = Kernel::new(&source, [].into(), &InProcess, &Selective);
    let mut last = None;
    for module in front.library.iter().rev().filter(|it| !it.standard).chain([&front.ast]) {
        let is_root = std::ptr::eq(module, &raw const front.ast);
        let theorems = module.units.iter().filter_map(|unit| {
            let UnitKind::Theorem(theorem) = &unit.kind else { return None };
            theorem.name.as_ref().map(|name| name.text.clone())
        });
        let theorems: Vec<String> = theorems.collect();
        last = kernel
            .module(&module.name.text, if is_root { &formulas } else { &[] }, &mut |checker| {
                let mut inherited = checker.inherited();
                inherited.sort_by_key(|(_, is_theorem)| *is_theorem);
                let mut succeeds =
                    |step: &Step| checker.step(step, &Everything).is_ok_and(|it| it.open.is_empty());
                for (name, is_theorem) in inherited {
                    succeeds(&Step::new(
                        &name,
                        if is_theorem { Rule::Instantiation } else { Rule::Deduction },
                        Vec::new(),
                    ));
                }
                for step in written.iter().filter(|_| is_root) {
                    succeeds(step);
                }
                for name in &theorems {
                    let _ = [Rule::Induction, Rule::Deduction]
                        .iter()
                        .any(|rule| succeeds(&Step::new(name, *rule, Vec::new())));
                }
            })
            .ok();
    }
    let results = last.into_iter().flat_map(|report| report.theorems);
    results.filter(|it| it.outcome == Ok(Vec::new())).map(|it| it.name).collect()
}

fn example(block: &str) -> Front {
    let folders = ["stdlib", "tests/soundness/modules", "tests/kernel"].map(|folder| root().join(folder));
    read("Example.pax", &expectations::module(block), &folders)
}

/// The number of random modules, if `PAXPROVE_KERNEL` requests the long run.
fn long_run() -> Option<u64> {
    std::env::var("PAXPROVE_KERNEL").ok().map(|n| n.parse().expect("a number"))
}

#[test]
fn each_rule_confirms_a_true_theorem_and_not_its_false_twin() {
    let mut problems = Vec::new();
    for block in examples(&read_file(&root().join("tests/kernel/rules.md"))) {
        let (found, expected) =
            (confirmed(&example(&block), &block), expectations::parse_expectations(&block));
        let unlisted = expected.not_proved.iter().filter(|name| !block.contains(&format!(" {name} ==")));
        assert_eq!(unlisted.count(), 0, "a false variant is missing in\n{block}");
        if found != expected.proved.iter().cloned().collect() {
            problems.push(format!("confirmed {found:?} in\n{block}"));
        }
    }
    assert!(problems.is_empty(), "{}", problems.join("\n"));
}

#[test]
fn some_false_theorems_of_the_soundness_suite_are_not_confirmed() {
    check_soundness_examples(16);
}

#[test]
fn no_false_theorem_of_the_soundness_suite_is_confirmed() {
    check_soundness_examples(1);
}

/// Gives the kernel one in `stride` examples of `tests/soundness`.
fn check_soundness_examples(stride: usize) {
    let blocks = files(&root().join("tests/soundness"), "md")
        .into_iter()
        .flat_map(|(_, path)| examples(&read_file(&path)));
    let (mut n_true, mut n_confirmed, mut problems) = (0, 0, Vec::new());
    // An omitted theorem may be false, and vacuous theorems are true.
    let is_usable = |block: &String| !block.contains("OMITTED") && !block.contains("\\* vacuous");
    for block in blocks.filter(is_usable).step_by(stride) {
        let front = example(&block);
        let found = &confirmed(&front, &block) | &search::proved(&front, &search::usual_pool());
        let proved = expectations::parse_expectations(&block).proved;
        n_true += proved.len();
        n_confirmed += proved.iter().filter(|name| found.contains(*name)).count();
        let false_ones = block
            .lines()
            .filter_map(|line| line.strip_prefix("\\* not proved: "))
            .flat_map(|names| names.split(", "));
        problems.extend(
            false_ones.filter(|name| found.contains(*name)).map(|name| format!("{name} in\n{block}")),
        );
    }
    assert!(problems.is_empty(), "{}", problems.join("\n"));
    assert!(3 * n_confirmed > n_true, "only {n_confirmed} of {n_true} true theorems are confirmed");
}

#[test]
fn random_theorems_that_are_confirmed_have_no_counterexample() {
    let n_modules = long_run().unwrap_or(60);
    let mut n_confirmed = 0;
    for seed in 0..n_modules {
        let claim = if seed % 3 == 0 { random::system(seed) } else { random::constant_theorem(seed) };
        let front = example(&claim.text);
        if confirmed(&front, "").contains("Goal")
            || search::proved(&front, &search::usual_pool()).contains("Goal")
        {
            n_confirmed += 1;
            let look = Untyped::new(&front.ast, &front.library).find_counterexample("Goal", 200, 4, seed);
            assert_eq!(look.refutation, None, "{}", claim.text);
        }
    }
    assert!(n_confirmed > n_modules / 12, "only {n_confirmed} of {n_modules} are confirmed");
}
