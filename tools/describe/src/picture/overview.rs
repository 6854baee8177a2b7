//! The summary sections of the HTML report: statistics, theorems, actions, the most expensive obligations,
//! and assumptions.
//!
//! A mark is the result of an obligation: its proof method, or the way in which it failed. A theorem needs
//! all of its attempted obligations except unused helper lemmas, which the prover generates.

use std::cmp::Reverse;
use std::collections::BTreeMap;

use audit::run::{Run, needed};
use audit::scope::Scopes;
use engine::identity;
use indexmap::IndexMap;
use lang::source::Span;
use lang::typed::{FactKind, Inherited};
use report::json::millis;
use serde::Serialize;
use sorted_prover::imported;
use studies::size;
use vcgen::obligation::TheoremPlan;
use verdict::Verdict;
use verdict::gate::Passage;
use verdict::obligation::VacuityVerdict;
use verdict::theorem::TheoremStatus;

use super::mark::{Mark, marks, of_verdict};
use super::texts::{declaration, source_excerpt};
use super::tree::{StatusBadge, status_class};
use crate::assumptions::assumptions_for_html;
use crate::record::obligations::group_heading;
use crate::record::theorems::simulated_steps;

/// Number of obligations listed as the most expensive.
const N_COSTLIEST: usize = 12;

/// Summary statistics of a run.
#[derive(Clone, Debug, Serialize)]
pub struct Statistics {
    /// The number of theorems.
    pub n_theorems: usize,
    /// The number of proved theorems.
    pub n_theorems_proved: usize,
    /// The number of obligations that the theorems need.
    pub n_obligations: usize,
    /// The number of needed obligations with each mark.
    pub tally: BTreeMap<Mark, usize>,
    /// Resource units spent on the needed obligations.
    pub rlimit: u64,
    /// Milliseconds of wall time of the whole run.
    pub time_ms: f64,
    /// The number of selected vacuity checks.
    pub n_checks: usize,
    /// The number of vacuity checks that found a contradiction.
    pub n_contradictory: usize,
    /// The number of `BY` hints in the module's proofs.
    pub n_hints: usize,
    /// Lines of proof text in the module.
    pub n_proof_lines: usize,
    /// The version of the program.
    pub tool: String,
    /// The version of the solver.
    pub solver: String,
}

/// A theorem.
#[derive(Clone, Debug, Serialize)]
pub struct Theorem {
    /// The name of the theorem.
    pub name: String,
    /// The path of its node in the tree.
    pub path: String,
    /// The status of the theorem.
    pub standing: StatusBadge,
    /// The sizes for which it is proved.
    pub scope: Option<String>,
    /// The source text of the statement.
    pub text: String,
    /// The line number.
    pub line: usize,
    /// The proof rule that succeeded or came closest.
    pub by: Option<String>,
    /// The number of obligations that the theorem needs.
    pub n_obligations: usize,
    /// Resource units spent on those obligations.
    pub rlimit: u64,
    /// The facts that the proof uses directly.
    pub uses: Vec<String>,
    /// The unproved facts that the theorem depends on.
    pub blocked_on: Vec<String>,
    /// For a refinement, each action with the abstract step that it simulates.
    pub simulates: Vec<(String, String)>,
}

/// An action with its source text.
#[derive(Clone, Debug, Serialize)]
pub struct Action {
    /// The name used in obligation ids.
    pub name: String,
    /// The source text of the definition.
    pub text: String,
}

/// One of the most expensive obligations.
#[derive(Clone, Debug, Serialize)]
pub struct ExpensiveObligation {
    /// The id of the obligation.
    pub id: String,
    /// The result.
    pub mark: Mark,
    /// Resource units.
    pub rlimit: u64,
    /// Milliseconds.
    pub time_ms: f64,
    /// The cost as a percentage of the highest cost.
    pub percent: f64,
}

/// A fact that this run uses without proving it.
#[derive(Clone, Debug, Serialize)]
pub struct AssumedFact {
    /// The kind of fact, such as `assumption`, `axiom` or `theorem without proof`.
    pub kind: String,
    /// The name of the fact.
    pub name: String,
    /// The statement.
    pub text: String,
    /// The source location or, for an implicit assumption, the theorems that need it.
    pub place: String,
    /// An explanatory remark.
    pub remark: Option<String>,
}

/// Computes the summary statistics of a run.
pub fn statistics(run: &Run) -> Option<Statistics> {
    let (proof, decomposition) = (run.proof.as_ref()?, run.decomposition.as_ref()?);
    let tree = &decomposition.tree;
    let needed = needed_costs(run);
    let mut tally: BTreeMap<Mark, usize> = BTreeMap::new();
    for obligation in &needed {
        *tally.entry(obligation.mark).or_default() += 1;
    }
    let vacuity = &proof.verdicts.vacuity;
    let is_proved = |status: &TheoremStatus| *status == TheoremStatus::Proved;
    Some(Statistics {
        n_theorems: tree.theorems.len(),
        n_theorems_proved: proof.verdicts.theorems.iter().filter(|it| is_proved(&it.status)).count(),
        n_obligations: needed.len(),
        tally,
        rlimit: needed.iter().map(|obligation| obligation.rlimit).sum(),
        time_ms: millis(run.problem.times.total()),
        n_checks: vacuity.iter().filter(|it| !matches!(it, VacuityVerdict::NotSelected)).count(),
        n_contradictory: vacuity
            .iter()
            .filter(|it| matches!(it, VacuityVerdict::Contradictory { .. }))
            .count(),
        n_hints: tree.theorems.iter().filter(|plan| plan.root).map(|plan| plan.hints).sum(),
        n_proof_lines: size::size(&run.problem).proof,
        tool: identity::VERSION.to_owned(),
        solver: identity::z3_version(),
    })
}

/// The theorems of a run.
pub fn theorems(run: &Run, judged: &Verdict) -> Vec<Theorem> {
    let (Some(proof), Some(decomposition)) = (&run.proof, &run.decomposition) else {
        return Vec::new();
    };
    let (tree, scopes) = (&decomposition.tree, Scopes::of(run));
    let one = |((plan, verdict), theorem): ((&TheoremPlan, &audit::statuses::TheoremVerdict), _)| {
        let passage = judged.passage(theorem);
        let statement = decomposition.program.module.facts[plan.fact].statement.span;
        let attempts = verdict.needed.iter().filter_map(|idx| proof.attempts.get(idx));
        let goals = verdict.goals.iter().map(|goal| &proof.verdicts.kernel.goals[*goal]);
        let simulates = simulated_steps(proof, plan, verdict).into_iter();
        Theorem {
            name: plan.name.clone(),
            path: tree.nodes[plan.node].path.clone(),
            standing: StatusBadge {
                word: if passage == Some(Passage::Confirmed) {
                    "proved, confirmed"
                } else {
                    judged.label_of(theorem)
                }
                .to_owned(),
                mood: if matches!(passage, Some(Passage::Refused(_))) {
                    "open"
                } else {
                    status_class(&verdict.status)
                },
            },
            scope: (scopes.as_ref().filter(|_| verdict.status == TheoremStatus::Proved))
                .and_then(|scopes| Some(scopes.of_theorem(plan.fact)?.text())),
            text: run.problem.sources.text(statement).to_owned(),
            line: run.problem.sources.line_col(plan.span).0,
            by: proof.verdicts.method(plan, verdict).map(str::to_owned),
            n_obligations: verdict.needed.len() + verdict.goals.len(),
            rlimit: attempts.map(|attempt| attempt.rlimit).chain(goals.map(|it| it.goal.rlimit)).sum(),
            uses: verdict.uses.iter().cloned().collect(),
            blocked_on: match &verdict.status {
                TheoremStatus::Blocked { on } => on.clone(),
                TheoremStatus::Proved
                | TheoremStatus::Partial
                | TheoremStatus::Refuted(_)
                | TheoremStatus::NotProved(_)
                | TheoremStatus::NoProof
                | TheoremStatus::Assumed
                | TheoremStatus::Vacuous
                | TheoremStatus::NotSelected => Vec::new(),
            },
            simulates: simulates.map(|(branch, step)| (branch.to_owned(), step.to_owned())).collect(),
        }
    };
    tree.theorems.iter().zip(&proof.verdicts.theorems).zip(judged.theorems()).map(one).collect()
}

/// The actions that the next-state relation was split into, in the order of their obligations.
pub fn actions(run: &Run) -> Vec<Action> {
    let Some(decomposition) = &run.decomposition else { return Vec::new() };
    let mut found: IndexMap<String, Span> = IndexMap::new();
    for obligation in &decomposition.tree.obligations {
        if let Some(action) = obligation.action {
            found.entry(group_heading(&obligation.kind)).or_insert(action);
        }
    }
    let action = |(name, span): (String, Span)| {
        let text = run.problem.sources.text(declaration(&run.problem, span)?);
        Some(Action { name, text: text.trim_end().to_owned() })
    };
    found.into_iter().filter_map(action).collect()
}

/// The most expensive obligations that the theorems need.
pub fn costliest(run: &Run) -> Vec<ExpensiveObligation> {
    let mut costliest = needed_costs(run);
    costliest.retain(|obligation| obligation.rlimit > 0);
    costliest.sort_by_key(|obligation| Reverse(obligation.rlimit));
    costliest.truncate(N_COSTLIEST);
    let most = costliest.first().map_or(1, |obligation| obligation.rlimit);
    costliest.into_iter().map(|it| ExpensiveObligation { percent: percent(it.rlimit, most), ..it }).collect()
}

/// The obligations and the goals of the kernel that the theorems need, without percentages.
fn needed_costs(run: &Run) -> Vec<ExpensiveObligation> {
    let (Some(proof), Some(decomposition)) = (&run.proof, &run.decomposition) else {
        return Vec::new();
    };
    let marks = marks(&decomposition.tree, proof);
    let obligations = needed(proof).into_iter().map(|idx| {
        let attempt = &proof.attempts[&idx];
        (&decomposition.tree.obligations[idx].id, marks[&idx], attempt.rlimit, millis(attempt.time))
    });
    let goals =
        run.kernel_goals().map(|it| (&it.id, of_verdict(&proof.verdicts.of_goal(it)), it.goal.rlimit, 0.0));
    let cost = |(id, mark, rlimit, time_ms): (&String, _, _, _)| ExpensiveObligation {
        id: id.clone(),
        mark,
        rlimit,
        time_ms,
        percent: 0.0,
    };
    obligations.chain(goals).map(cost).collect()
}

/// A ratio as a percentage with one decimal place.
fn percent(part: u64, whole: u64) -> f64 {
    let per_mille = part.saturating_mul(1000) / whole.max(1);
    f64::from(u32::try_from(per_mille).unwrap_or(1000)) / 10.0
}

/// Lists the assumptions, axioms, implicit assumptions, omitted theorems and imported theorems.
pub fn assumed(run: &Run) -> Vec<AssumedFact> {
    let (Some(proof), Some(decomposition)) = (&run.proof, &run.decomposition) else {
        return Vec::new();
    };
    let sources = &run.problem.sources;
    let module = &decomposition.program.module;
    let location = |span: Span| format!("{}:{}", sources.files[span.file].name, sources.line_col(span).0);
    let given = module.facts.iter().filter_map(|fact| {
        let kind = match fact.kind {
            FactKind::Assumption => "assumption",
            FactKind::Axiom => "axiom",
            FactKind::Theorem => return None,
        };
        Some(AssumedFact {
            kind: kind.to_owned(),
            name: fact.name.clone(),
            text: source_excerpt(sources, fact.statement.span),
            place: location(fact.span),
            remark: None,
        })
    });
    let omitted = decomposition.tree.theorems.iter().filter(|plan| plan.omitted).map(|plan| AssumedFact {
        kind: "theorem without proof".to_owned(),
        name: plan.name.clone(),
        text: sources.text(module.facts[plan.fact].statement.span).to_owned(),
        place: location(plan.span),
        remark: Some("its proof is OMITTED, so theorems that depend on it do not count as proved".to_owned()),
    });
    let used = imported::used_theorems(decomposition, &proof.attempts).into_iter();
    let inherited = used.map(|position| {
        let theorem: &Inherited = &module.inherited[position];
        let other = proof.imports.get(&theorem.module);
        let is_proved = other.is_some_and(|other| other.proved.contains(&theorem.fact));
        let cost = other.map_or_else(String::new, |other| {
            format!(" with {} obligations, rlimit {}", other.n_obligations, other.rlimit)
        });
        let proved = if is_proved { "proved" } else { "NOT proved" };
        AssumedFact {
            kind: format!("theorem of module {}", theorem.module),
            name: theorem.name(),
            text: source_excerpt(sources, theorem.span),
            place: location(theorem.span),
            remark: Some(format!("{proved} in a run of that module{cost}")),
        }
    });
    given.chain(assumptions_for_html(run)).chain(omitted).chain(inherited).collect()
}
