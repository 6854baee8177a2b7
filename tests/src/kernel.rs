//! Runs the kernel on an example: with every rule in turn, under its search, or on the written proofs.

use std::collections::{BTreeMap, BTreeSet};
use std::sync::OnceLock;

use budget::stop::Stop;
use kernel::Advisor;
use kernel::certificate::{ModuleProof, Rule, Step};
use kernel::check::Kernel;
use lang::ast::UnitKind;
use lang::resolve::{Options, Purpose, UnparsedNames, resolve, resolve_with};
use lang::resolved::Module;
use lang::typed::FactKind;
use problem::Problem;
use project::load::{LoadedModule, load_text};
use sorted_prover::decomposed::Decomposed;
use untyped::pool::Pool;
use untyped::table::{Filling, Reach};
use untyped::triggers::Selective;
use untyped::{Effort, Proof, Request, Samples};

use crate::confirmation::{Everything, TestSolver};
use crate::{expectations, local_limits, read, root, z3};

/// Loads an example.
pub fn example(block: &str) -> Decomposed {
    let folders = ["stdlib", "tests/soundness/modules", "tests/kernel"].map(|folder| root().join(folder));
    read("Example.pax", &expectations::module(block), &folders)
}

/// The theorems of an example that the kernel confirms when a certificate tries every rule on each of them.
///
/// Comments add steps before these. A theorem that is the subject of an added `deduction` gets no other rule, and
/// counts as confirmed under the type premises of that step.
///
/// | comment | meaning |
/// | --- | --- |
/// | `\* step: NAME RULE FORMULA` | A step. `BY` separates several formulas, and `A,B` gives both names the same step. |
/// | `\* tactic: JSON` | The next liveness tactic of the step above. |
/// | `\* conjunct: JSON` | The next conjunct of its joint induction. |
/// | `\* hints: JSON` | Its hints, by goal. Without them, each goal is tried with all hypotheses. |
pub fn confirmed(problem: &Problem, block: &str) -> BTreeSet<String> {
    let written = ModuleProof { steps: written_steps(block), ..ModuleProof::default() };
    let formulas = written.formulas();
    let is_deduced =
        |name: &str| written.steps.iter().any(|step| step.subject == name && step.rule == Rule::Deduction);
    let source = problem::kernel_source::source(problem, None);
    let mut kernel = Kernel::new(&source, [].into(), &TestSolver, &Selective);
    let mut last = None;
    for module in problem.library.iter().rev().filter(|it| !it.standard).chain([&problem.ast]) {
        let is_root = std::ptr::eq(module, &raw const problem.ast);
        let theorems = module.units.iter().filter_map(|unit| {
            let UnitKind::Theorem(theorem) = &unit.kind else { return None };
            theorem.name.as_ref().map(|name| name.text.clone())
        });
        let theorems: Vec<String> = theorems.filter(|name| !(is_root && is_deduced(name))).collect();
        last = kernel
            .module(&module.name.text, if is_root { &formulas } else { &[] }, &mut |checker| {
                let mut inherited = checker.inherited();
                inherited.sort_by_key(|(_, is_theorem)| *is_theorem);
                let mut succeeds =
                    |step: &Step| checker.step(step, advisor(step)).is_ok_and(|it| it.open.is_empty());
                for (name, is_theorem) in inherited {
                    succeeds(&Step::new(
                        &name,
                        if is_theorem { Rule::Instantiation } else { Rule::Deduction },
                        Vec::new(),
                    ));
                }
                for step in written.steps.iter().filter(|_| is_root) {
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
    results.filter(|it| it.outcome.is_ok()).map(|it| it.name).collect()
}

/// The steps that the comments of an example add; see [`confirmed`].
fn written_steps(block: &str) -> Vec<Step> {
    let comments = block.lines().filter_map(|line| line.strip_prefix("\\* ")?.split_once(": "));
    let mut shared: Vec<Step> = Vec::new();
    for (keyword, text) in comments {
        if keyword == "step" {
            shared.push(parse_step(text));
        } else if let Some(step) = shared.last_mut() {
            match keyword {
                "tactic" => step.liveness.push(serde_json::from_str(text).expect("a tactic")),
                "conjunct" => step.conjuncts.push(serde_json::from_str(text).expect("a conjunct")),
                "hints" => step.hints = serde_json::from_str(text).expect("hints by goal"),
                _ => {}
            }
        }
    }

    let mut steps = Vec::new();
    for step in &shared {
        for subject in step.subject.split(',') {
            steps.push(Step { subject: subject.to_owned(), ..step.clone() });
        }
    }
    steps
}

/// Parses `NAME RULE FORMULA`.
fn parse_step(text: &str) -> Step {
    let words: Vec<&str> = text.splitn(3, ' ').collect();
    let rule = serde_json::from_value(words[1].into()).expect("the name of a rule");
    let formulas = words[2..].iter().flat_map(|it| it.split(" BY ")).map(str::to_owned).collect();
    Step::new(words[0], rule, formulas)
}

/// The hints of a step, or all hypotheses if it has none.
fn advisor(step: &Step) -> &dyn Advisor {
    if step.hints.is_empty() { &Everything } else { &step.hints }
}

/// A pool of one solver, without a budget.
pub fn usual_pool() -> Pool {
    Pool::new([z3()], local_limits(), &Stop::default())
}

/// The named theorems of a module that the search proves.
pub fn proved(problem: &Problem, pool: &Pool) -> BTreeSet<String> {
    proofs(problem, pool, &[]).into_keys().collect()
}

/// The proofs that the search finds, by theorem.
pub fn proofs(problem: &Problem, pool: &Pool, samples: &[&dyn Samples]) -> BTreeMap<String, Proof> {
    search(problem, pool, samples, if samples.is_empty() { Effort::Stated } else { Effort::Strengthened })
}

/// The theorems that the search proves if it takes them for an inductive invariant.
pub fn proved_as_conjuncts(problem: &Problem, pool: &Pool) -> BTreeSet<String> {
    search(problem, pool, &[], Effort::Thorough).into_keys().collect()
}

fn search(
    problem: &Problem,
    pool: &Pool,
    samples: &[&dyn Samples],
    effort: Effort,
) -> BTreeMap<String, Proof> {
    let theorems = problem.ast.units.iter().filter_map(|unit| {
        let UnitKind::Theorem(theorem) = &unit.kind else { return None };
        theorem.name.as_ref().map(|name| name.text.clone())
    });
    let (related, source): (Vec<String>, _) =
        (theorems.collect(), problem::kernel_source::source(problem, None));
    let facts = resolve(&problem.ast, &problem.library, UnparsedNames::default()).value.facts.into_iter();
    let facts = facts.filter(|it| it.kind != FactKind::Theorem).map(|it| it.name).collect();

    let prove = |name: &String| {
        let announced = OnceLock::new();
        let request = Request {
            source: &source,
            theorems: std::slice::from_ref(name),
            related: &related,
            facts: &facts,
            assumptions: &[],
            conjectures: &[],
            stated: &[],
            lemmas: &[],
            may_propose: true,
            samples,
            effort,
            table: (effort == Effort::Thorough).then_some(Filling {
                reach: Reach::Long,
                kept: &[],
                stops_at_counterexample: false,
                is_named: &|_| false,
                on_progress: &|_| {},
            }),
            supports: None,
            on_proof: &|theorem| announced.set(theorem.to_owned()).expect("one announcement"),
        };
        let proof = untyped::prove(&request, pool).ok()?.proofs.swap_remove_entry(name);
        assert_eq!(announced.get(), proof.as_ref().map(|(name, _)| name));
        proof
    };
    related.iter().filter_map(prove).collect()
}

/// Resolves a module with its written proofs.
pub fn elaborate(loaded: &LoadedModule) -> Module {
    let options = Options { purpose: Purpose::Steps, ..Options::default() };
    let resolved = resolve_with(&loaded.root, &loaded.library, UnparsedNames::default(), &options);
    assert!(!resolved.has_errors(), "{:?}", resolved.diagnostics);
    resolved.value
}

/// Loads an example with written proofs; one without a header extends `Integers` and `TLAPS`.
pub fn written_example(block: &str) -> Module {
    let wrapped = format!("---- MODULE Example ----\nEXTENDS Integers, TLAPS\n{block}\n====\n");
    let text = if block.starts_with("----") { block.to_owned() } else { wrapped };
    let loaded = load_text("Example.tla", text, &[]).expect("a module");
    assert!(loaded.diagnostics.is_empty(), "{:?}", loaded.diagnostics);
    elaborate(&loaded)
}
