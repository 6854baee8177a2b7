//! Explains a goal of a proof that the kernel has found, or a written step.

use audit::run::{Proof, Run};
use problem::ledger::ReportedGoal;

use super::{Explanation, PathNode, ProofResult, SCHEMA_VERSION, source_line};
use crate::record::obligations::{kind_of, outcome};
use crate::{Request, origins};

/// The explanation of a goal. Its hypotheses are named by its unsat core.
pub fn explain(run: &Run, proof: &Proof, reported: &ReportedGoal, request: &Request) -> Explanation {
    let (goal, theorem) = (&reported.goal, &run.problem.facts()[reported.theorem]);
    let method = run.kernel_proof(reported.theorem).map_or("", |proof| proof.method);
    let [kind, success, ..] = kind_of(&goal.kind).descriptions();
    let (outcome, detail) = outcome(&proof.verdicts.of_goal(reported));
    let node = |name: &str, title: &str, span, why| {
        let (place, line) = source_line(&run.problem.sources, span);
        PathNode { name: name.to_owned(), title: title.to_owned(), place, line, why }
    };
    let reproduce = request.reproduce_command(&run.problem.file, &theorem.name);
    Explanation {
        schema_version: SCHEMA_VERSION,
        id: reported.id.clone(),
        file: run.problem.file.display().to_string(),
        kind,
        verdict: outcome.name(),
        says: detail.map_or_else(|| success.clone(), |detail| format!("{success}: {detail}")),
        path: vec![
            node(&theorem.name, "the theorem", theorem.span, origins::describe_proof_rule(method)),
            node(&goal.path, &goal.title, goal.span, "the kernel checks each goal on its own"),
        ],
        claim: None,
        hypotheses: Vec::new(),
        goal: goal.title.clone(),
        came_about: None,
        closing: ProofResult {
            means: Some("kernel"),
            how: if goal.rlimit == 0 {
                "kernel: it simplifies to TRUE, given the types among its hypotheses"
            } else {
                "kernel: Z3 has proved it in untyped TLA+"
            },
            stage: None,
            tier: None,
            rlimit: goal.rlimit,
            time_s: 0.0,
            core: goal.core.clone(),
            uses_goal: true,
        },
        without: Vec::new(),
        notes: proof.verdicts.internal.iter().map(|error| format!("internal error: {error}")).collect(),
        lemma: None,
        dump: format!("{reproduce} --dump-smt DIR"),
        reproduce,
        needed_by: Some([theorem.name.clone(), method.to_owned()]),
        offered_to: Vec::new(),
    }
}
