//! Tests that obligations grow linearly with the module, by comparing generated modules of one size and of
//! twice that size. The measure is the size of the formulas, which is independent of the machine.

use std::fmt::Write as _;
use std::sync::Arc;
use std::sync::atomic::AtomicBool;

use lang::ast;
use lang::check::check_sorts;
use lang::parse::parse;
use lang::resolve::resolve;
use lang::source::SourceMap;
use lang::typed::Module;
use vcgen::decompose::{Approach, Extras, decompose, decompose_within};
use vcgen::lower::lower;
use vcgen::step_limit::StepLimit;

const LIBRARY: [&str; 2] =
    [include_str!("../../stdlib/Naturals.pax"), include_str!("../../stdlib/Integers.pax")];

fn checked(body: &str) -> Module {
    let mut sources = SourceMap::default();
    let mut standard = |text: &&str| {
        let module = parse(sources.add("library", *text), text).value;
        ast::Module { standard: true, ..module }
    };
    let library: Vec<ast::Module> = LIBRARY.iter().map(&mut standard).collect();
    let text = format!("---- MODULE Test ----\nEXTENDS Integers\n{body}\n====\n");
    let parsed = parse(sources.add("test", text.as_str()), &text);
    let resolved = resolve(&parsed.value, &library, lang::resolve::UnparsedNames::default());
    let checked = check_sorts(&resolved.value);
    let problems = [parsed.diagnostics, resolved.diagnostics, checked.diagnostics].concat();
    assert_eq!(problems, Vec::new(), "{body}");
    checked.value
}

/// The size of a module's obligations.
#[derive(Debug)]
struct Cost {
    obligations: usize,
    /// The number of nodes in all their formulas.
    parts: u64,
    /// Symbols and hypotheses of their conditions.
    lowered: usize,
}

fn cost(body: &str) -> Cost {
    let decomposition = decompose(&checked(body)).value;
    assert!(decomposition.tree.too_large.is_empty(), "{body}");
    let obligations = &decomposition.tree.obligations;
    let mut cost = Cost { obligations: obligations.len(), parts: 0, lowered: 0 };
    for obligation in obligations {
        let hypotheses = obligation.hypotheses.iter().map(|hypothesis| &hypothesis.formula);
        let parts = hypotheses.chain([&obligation.goal]).map(|formula| u64::from(formula.n_nodes()));
        cost.parts += parts.sum::<u64>();
        if obligation.closed.is_none() {
            let condition = lower(&decomposition.program, obligation);
            cost.lowered += condition.symbols.len() + condition.hypotheses.len();
        }
    }
    cost
}

/// Asserts that doubling the size of a module little more than doubles its obligations.
fn check_linear(size: usize, module: impl Fn(usize) -> String) {
    let [once, twice] = [size, 2 * size].map(|size| cost(&module(size)));
    let is_linear = |once: u64, twice: u64| twice <= 3 * once + 1_000;
    let count = |n: usize| u64::try_from(n).expect("it is small");
    assert!(
        is_linear(once.parts, twice.parts)
            && is_linear(count(once.obligations), count(twice.obligations))
            && is_linear(count(once.lowered), count(twice.lowered)),
        "{once:?}, then {twice:?}"
    );
}

/// A list of items that depend on their number.
fn list(size: usize, between: &str, item: impl Fn(usize) -> String) -> String {
    (0..size).map(item).collect::<Vec<_>>().join(between)
}

#[test]
fn steps_that_read_the_one_before_twice() {
    check_linear(30, |size| {
        let steps = list(size, "\n", |i| format!("a{} == IF a{i} > {i} THEN 0 ELSE a{i}", i + 1));
        format!(
            "VARIABLE x\nNext == x' = LET a0 == x + 1\n{steps}\nIN a{size}\nTHEOREM x = 0 /\\ [][Next]_x => [](x >= 0)"
        )
    });
}

#[test]
fn steps_that_change_a_function() {
    check_linear(30, |size| {
        let steps = list(size, "\n", |i| {
            format!("a{} == IF a{i}[q] = {i} THEN [a{i} EXCEPT ![p] = {i}] ELSE a{i}", i + 1)
        });
        format!(
            "CONSTANT P\nVARIABLE f\nNext == \\E p, q \\in P : f' = LET a0 == f\n{steps}\nIN a{size}\n\
             THEOREM f = [p \\in P |-> 0] /\\ [][Next]_f => [](f \\in [P -> Nat])"
        )
    });
}

#[test]
fn predicates_that_use_the_one_before_twice() {
    let module = |size: usize| {
        let steps = list(size, "\n", |i| format!("I{} == I{i} /\\ (c = {i} => I{i})", i + 1));
        format!(
            "CONSTANT c\nVARIABLE x\nI0 == x \\in Nat\n{steps}\nTHEOREM x = 0 /\\ [][x' = x + 1]_x => []I{size}"
        )
    };
    // The number of conjuncts depends on which definitions stay opaque, but not on the number of definitions.
    let costs = [40, 80, 160].map(|size| cost(&module(size)));
    assert!(costs.iter().all(|cost| cost.obligations < 200 && cost.parts < 100_000), "{costs:?}");
}

#[test]
fn updates_of_a_record() {
    check_linear(40, |size| {
        let zeros = list(size, ", ", |i| format!("f{i} |-> 0"));
        let updates = list(size, ", ", |i| format!("!.f{i} = @ + 1"));
        let sets = list(size, ", ", |i| format!("f{i} : Nat"));
        format!(
            "VARIABLE r\nNext == r' = [r EXCEPT {updates}]\nTHEOREM r = [{zeros}] /\\ [][Next]_r => [](r \\in [{sets}])"
        )
    });
}

#[test]
fn updates_of_a_function() {
    check_linear(40, |size| {
        let updates = list(size, ", ", |i| format!("![{}] = @ + {i}", if i % 2 == 0 { "p" } else { "q" }));
        format!(
            "CONSTANT P\nVARIABLE f\nNext == \\E p, q \\in P : f' = [f EXCEPT {updates}]\n\
             THEOREM f = [p \\in P |-> 0] /\\ [][Next]_f => [](f \\in [P -> Nat])"
        )
    });
}

#[test]
fn quantifiers_over_a_growing_set() {
    let module = |size: usize| {
        let names = list(size, "", |i| format!("\\A a{i} \\in x : "));
        // One conjunct mentions all the variables, so none can be dropped.
        let sum = list(size, " + ", |i| format!("a{i}"));
        format!(
            "VARIABLE x\nNext == \\E n \\in Nat : x' = x \\cup {{n}}\n\
             THEOREM x = {{}} /\\ [][Next]_x => [](x \\subseteq Nat /\\ ({names}{sum} >= 0))"
        )
    };
    let costs = [8, 16].map(|size| cost(&module(size)));
    assert!(costs.iter().all(|cost| cost.obligations < 100), "{costs:?}");
}

/// Long lists are not rejected.
#[test]
fn long_lists() {
    let sum = list(300, " + ", |_| "1".to_owned());
    let conditional = list(300, "", |i| format!("IF x = {i} THEN {} ELSE ", i + 1));
    let cost =
        cost(&format!("F(x) == {conditional}x\nTHEOREM Sum == {sum} = 300\nTHEOREM Chosen == F(1) = 2"));
    assert_eq!((cost.obligations, cost.lowered), (2, 0), "rewriting proves both");
}

/// A long chain of definitions does not overflow the stack.
#[test]
fn long_chains_of_definitions() {
    let mut steps = String::new();
    for i in 0..1_500 {
        let _ = writeln!(steps, "a{} == a{i} + {i}", i + 1);
    }
    let cost = cost(&format!("VARIABLE x\na0 == x\n{steps}THEOREM x = 0 /\\ [][x' = a1500]_x => [](x >= 0)"));
    assert!(cost.parts < 50_000, "{cost:?}");
}

/// An obligation that is too large is reported, and the others are unaffected.
#[test]
fn too_large_a_theorem() {
    let set = |name: &str| list(40, ", ", |i| format!("{name} + {i}"));
    let module = checked(&format!(
        "CONSTANTS a, b, f\nTHEOREM Large == {{{}}} = {{f[x] : x \\in {{{}}}}}\nTHEOREM Small == a + b = b + a",
        set("a"),
        set("b")
    ));
    let budget = StepLimit::default().with_max_steps(1_000);
    let decomposition = decompose_within(&module, budget, Extras::default(), &|_| Approach::default()).value;
    let reported: Vec<(&str, String)> = decomposition
        .tree
        .too_large
        .iter()
        .map(|(idx, why)| {
            (decomposition.tree.obligations[*idx].id.as_str(), why.describe(&decomposition.program))
        })
        .collect();
    assert_eq!(reported, [("Large.1", "it is too large to attempt".to_owned())]);
}

/// No work is done after cancellation.
#[test]
fn stopped() {
    let steps = list(40, "\n", |i| format!("THEOREM T{i} == \\A x \\in Int : x + {i} > x - 1"));
    let stop = Arc::new(AtomicBool::new(true));
    let module = checked(&steps);
    let budget = StepLimit::new(stop);
    let decomposed = decompose_within(&module, budget, Extras::default(), &|_| Approach::default()).value;
    assert!(decomposed.tree.obligations.is_empty());
    assert_eq!(decompose(&module).value.tree.theorems.len(), 40);
}
