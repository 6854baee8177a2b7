//! The soundness suite: Markdown chapters whose `pax` blocks state the expected result of each theorem (see
//! [`tests::expectations`]).
//!
//! Proving a false theorem is the worst possible bug, so each rule of decomposition, rewriting and lowering
//! has a true theorem that needs it and a similar false one.

use engine::verdict::{TheoremStatus, TheoremVerdict};
use tests::expectations::problems;
use tests::twin_budget::Effort;
use tests::{Setup, examples, files, prove, read, read_file, root};

/// Checks the examples of a chapter.
fn check(chapter: &str, effort: Effort) {
    let path = root().join("tests/soundness").join(format!("{chapter}.md"));
    let page = read_file(&path);
    let blocks = examples(&page);
    assert!(!blocks.is_empty(), "{} has no examples", path.display());
    let report: Vec<String> = blocks
        .iter()
        .flat_map(|block| {
            problems(block, effort).into_iter().map(move |problem| format!("{problem}\nin\n{block}"))
        })
        .collect();
    assert!(report.is_empty(), "{}:\n{}", path.display(), report.join("\n"));
}

macro_rules! chapters {
    ($($name:ident),* $(,)?) => {
        $(#[test] fn $name() { check(stringify!($name), Effort::Brief); })*
        mod all_twins_in_depth {
            $(#[test] fn $name() { super::check(stringify!($name), super::Effort::Full); })*
        }
        #[test]
        fn every_chapter_is_read() {
            let named = [$(stringify!($name)),*];
            let found: Vec<String> =
                files(&root().join("tests/soundness"), "md").into_iter().map(|(stem, _)| stem).collect();
            assert_eq!(found, named, "one test for each file of tests/soundness");
        }
    };
}

chapters!(
    actions,
    arithmetic,
    binders,
    branches,
    cardinality,
    choice,
    composites,
    continuity,
    draws,
    equality,
    exemptions,
    extremes,
    facts,
    functions,
    growth,
    increments,
    inductions,
    inheritance,
    liveness,
    modules,
    premises,
    records,
    recursion,
    refinement,
    remainders,
    sequences,
    sets,
    shorter,
    slips,
    specifications,
    steps,
    sums,
    temporal,
    unions,
    vacuity,
    well_definedness
);

/// Words that paxprove uses in hypothesis labels and obligation ids.
const GENERATED_NAMES: [&str; 34] = [
    "always",
    "any",
    "assumptions",
    "changed",
    "changes",
    "continuity",
    "definition",
    "direct",
    "domain",
    "else",
    "first",
    "found",
    "goal",
    "guard",
    "guards",
    "image",
    "implied",
    "in",
    "induction",
    "init",
    "known",
    "new",
    "next",
    "old",
    "parameter",
    "part1",
    "parts",
    "persistence",
    "premise",
    "step",
    "stutter",
    "then",
    "value",
    "values",
];

/// Naming an invariant or a theorem with one of these words does not affect the verdict.
#[test]
fn user_names_do_not_affect_verdicts() {
    for word in GENERATED_NAMES {
        let text = format!(
            "---- MODULE Example ----\nEXTENDS Integers\nVARIABLE x\nSpec == x = 0 /\\ [][x' = x + 1]_x\n\
             {word} == x < 5 /\\ x >= 0\nTHEOREM Small == Spec => []{word}\n\
             THEOREM {word}_2 == Spec => [](x # 7)\nTHEOREM Same == Spec => [](x < 9)\n====\n"
        );
        let theorem = text.replace(&format!("{word} =="), "Low ==").replace(&format!("[]{word}"), "[]Low");
        let theorem = theorem.replace("Small", word);
        for text in [text, theorem] {
            let run = prove(read("Example.tla", &text, &[]), &Setup::default());
            let proof = run.proof.as_ref().unwrap_or_else(|| panic!("{:?}\n{text}", run.front.diagnostics));
            let is_proved = |verdict: &TheoremVerdict| verdict.status == TheoremStatus::Proved;
            assert!(!proof.verdicts.theorems.iter().any(is_proved), "{text}");
        }
    }
}
