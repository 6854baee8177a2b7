//! The names that a user chooses cannot clash with those that paxprove generates.

use audit::statuses::TheoremVerdict;
use tests::{Setup, prove, read};
use verdict::theorem::TheoremStatus;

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
            let proof = run.proof.as_ref().unwrap_or_else(|| panic!("{:?}\n{text}", run.problem.diagnostics));
            let is_proved = |verdict: &TheoremVerdict| verdict.status == TheoremStatus::Proved;
            assert!(!proof.verdicts.theorems.iter().any(is_proved), "{text}");
        }
    }
}
