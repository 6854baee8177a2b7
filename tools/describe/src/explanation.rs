//! The data behind `paxprove explain ID FILE`: an obligation's origin, statement, derivation and result, and
//! the effect of dropping each hypothesis. These structs define the JSON output; [`text`] renders them as
//! text.
//!
//! The solver attempts an obligation in stages, each with its own hypotheses and budget. A tier is the
//! relevance rank of a hypothesis; 0 is the most relevant. A trail records the rewriting and splitting steps
//! (moves) that lead to an obligation.

pub mod derivation;
pub mod drop_hypotheses;
pub mod find;
pub mod kernel_goal;
pub mod text;

use std::collections::BTreeMap;

use audit::run::{Proof, Run};
use audit::statuses::ObligationVerdict;
use lang::diag::Diagnostic;
use lang::source::{SourceMap, Span};
use lang::typed::Expr;
use serde::Serialize;
use sorted_prover::attempt::{Attempt, Finding, verification_condition, without_withdrawn};
use vcgen::decompose::Decomposition;
use vcgen::lower::{GOAL, hypothesis_of};
use vcgen::obligation::{
    Alternative, ClosingMethod, Goal, Hypothesis, NodeId, Obligation, ObligationIdx, ObligationKind,
    OriginalFormula, Source,
};
use vcgen::print;
use vcgen::spelling::Spelling;
use vcgen::trail::{Rule, Trail};

use crate::counterexample::describe_counterexample;
use crate::findings::detailed_findings;
use crate::record::obligations::outcome;
use crate::{Request, origins, theorem_index_of};
use derivation::DerivationStep;
use drop_hypotheses::{Retry, RetryOutcome};

/// The version of the JSON format. It changes whenever an existing reader would misread a new explanation.
pub const SCHEMA_VERSION: u32 = 1;

/// The explanation of one obligation.
#[derive(Clone, Debug, Serialize)]
pub struct Explanation {
    /// The version of this schema.
    pub schema_version: u32,
    /// The id of the obligation.
    pub id: String,
    /// The path of the source file.
    pub file: String,
    /// The kind of obligation, such as "initiation".
    pub kind: String,
    /// The name of the verdict.
    pub verdict: &'static str,
    /// The meaning of the verdict, as a sentence.
    pub says: String,
    /// The proof tree nodes from the theorem down to the obligation.
    pub path: Vec<PathNode>,
    /// The statement, as the user wrote it, that the obligation was split from.
    pub claim: Option<WrittenStatement>,
    /// The available hypotheses, most relevant first.
    pub hypotheses: Vec<ExplainedHypothesis>,
    /// The formula to prove.
    pub goal: String,
    /// The derivation of the goal from the formula as written.
    pub came_about: Option<Derivation>,
    /// The result of the proof attempt.
    pub closing: ProofResult,
    /// The result of dropping each hypothesis that the proof uses.
    pub without: Vec<DroppedHypothesis>,
    /// Reasons and counterexamples, if the obligation is not proved.
    pub notes: Vec<String>,
    /// If the obligation is open, a lemma with the statement that it was split from.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub lemma: Option<String>,
    /// The command that reruns only this obligation.
    pub reproduce: String,
    /// The command that writes the solver queries to files.
    pub dump: String,
    /// The theorem that needs the obligation, and the name of the proof rule (alternative) that produced it.
    pub needed_by: Option<[String; 2]>,
    /// The obligations that may use this one as a hypothesis.
    pub offered_to: Vec<Dependent>,
}

/// A node of the proof tree.
#[derive(Clone, Debug, Serialize)]
pub struct PathNode {
    /// The last segment of the node's path.
    pub name: String,
    /// A short title.
    pub title: String,
    /// File and line.
    pub place: String,
    /// The text of the source line.
    pub line: String,
    /// Why the proof was split there.
    pub why: &'static str,
}

/// A statement to prove, before any rewriting.
#[derive(Clone, Debug, Serialize)]
pub struct WrittenStatement {
    /// The hypotheses about the state before the step, or about the only state.
    pub before: Vec<String>,
    /// The action, if there is a step: its name, then its guards and next-state equations.
    pub step: Option<(String, Vec<String>)>,
    /// The formula to prove.
    pub goal: String,
    /// Whether the goal is about the state after the step.
    pub is_after: bool,
}

/// A hypothesis.
#[derive(Clone, Debug, Serialize)]
pub struct ExplainedHypothesis {
    /// The label of the hypothesis.
    pub label: String,
    /// The formula, in TLA+ syntax.
    pub formula: String,
    /// A description of its origin.
    pub origin: String,
    /// The ids of the obligations that it depends on.
    pub rests_on: Vec<String>,
    /// Its tier; the first stages include only the lowest tiers.
    pub tier: u8,
    /// Whether the proof uses it.
    pub is_used: bool,
}

/// The derivation of an obligation's goal from the formula as written.
#[derive(Clone, Debug, Serialize)]
pub struct Derivation {
    /// The formula as written.
    pub written: String,
    /// The rewriting and splitting steps, in order.
    pub steps: Vec<DerivationStep>,
}

/// The result and cost of the attempt to prove an obligation.
#[derive(Clone, Debug, Serialize)]
pub struct ProofResult {
    /// The proof method, if the obligation is proved.
    pub means: Option<&'static str>,
    /// The result, as a sentence.
    pub how: &'static str,
    /// The number of the last stage that ran, and the number of stages; `None` if the solver was not called.
    pub stage: Option<[usize; 2]>,
    /// The highest tier of the hypotheses in that stage.
    pub tier: Option<u8>,
    /// Resource units.
    pub rlimit: u64,
    /// Wall time.
    pub time_s: f64,
    /// The labels of the hypotheses in the unsat core.
    pub core: Vec<String>,
    /// Whether the unsat core includes the goal. If not, the hypotheses are contradictory.
    pub uses_goal: bool,
}

/// The result of retrying an obligation without one hypothesis.
#[derive(Clone, Debug, Serialize)]
pub struct DroppedHypothesis {
    /// The label of the dropped hypothesis.
    pub label: String,
    /// `still-proved`, `undecided`, or `fails`.
    pub found: &'static str,
    /// The lines of the counterexample, if there is one.
    pub states: Vec<String>,
}

/// An obligation that may use the explained one as a hypothesis.
#[derive(Clone, Debug, Serialize)]
pub struct Dependent {
    /// The id of that obligation.
    pub id: String,
    /// The label of the hypothesis.
    pub label: String,
}

/// Explains an obligation, given its proof attempt and the results of dropping hypotheses. Returns `None` if
/// the run has no decomposition or no proof.
pub fn explain(
    run: &Run,
    obligation_idx: ObligationIdx,
    attempt: &Attempt,
    needed: &[Retry],
    request: &Request,
) -> Option<Explanation> {
    let (Some(decomposition), Some(proof)) = (&run.decomposition, &run.proof) else { return None };
    let tree = &decomposition.tree;
    let obligation = &tree.obligations[obligation_idx];
    let trail = tree.trails.get(&obligation_idx);
    let mut spelling = Spelling::new(&decomposition.program, formulas(obligation, trail));
    let closing = proof_result(decomposition, obligation_idx, attempt, proof, request);
    let hypotheses = hypotheses(decomposition, obligation, &closing.core, &mut spelling);
    let (verdict, description) =
        explain_verdict(obligation, attempt, proof.verdicts.obligations.get(&obligation_idx));
    let is_open = closing.means.is_none()
        && !matches!(proof.verdicts.obligations.get(&obligation_idx), Some(ObligationVerdict::Refuted(_)));
    let [kind, ..] = obligation.kind.descriptions();
    let reproduce = request.reproduce_command(&run.problem.file, &obligation.id);
    let came_about = trail.map(|trail| Derivation {
        written: spelling.text(&trail.written),
        steps: derivation::derivation_steps(decomposition, obligation, trail, &mut spelling),
    });
    Some(Explanation {
        schema_version: SCHEMA_VERSION,
        id: obligation.id.clone(),
        file: run.problem.file.display().to_string(),
        kind,
        verdict,
        says: description,
        path: path(&run.problem.sources, decomposition, obligation_idx),
        claim: obligation.original.as_ref().map(|claim| written_statement(decomposition, claim)),
        hypotheses,
        goal: spelling.text(&obligation.goal),
        came_about,
        closing,
        without: needed
            .iter()
            .map(|retry| describe_retry(run, decomposition, obligation_idx, retry))
            .collect(),
        notes: notes(run, obligation, request),
        lemma: lemma(decomposition, obligation).filter(|_| is_open),
        dump: format!("{reproduce} --dump-smt DIR"),
        reproduce,
        needed_by: needed_by(decomposition, obligation_idx),
        offered_to: dependents(decomposition, obligation_idx),
    })
}

/// All formulas that the explanation shows, in the order in which bound variables are assigned display names.
fn formulas<'a>(obligation: &'a Obligation, trail: Option<&'a Trail>) -> Vec<&'a Expr> {
    let item = std::iter::once(&obligation.goal);
    let hypotheses = obligation.hypotheses.iter().map(|hypothesis| &hypothesis.formula);
    let mut all: Vec<&Expr> = item.chain(hypotheses).collect();
    if let Some(trail) = trail {
        all.push(&trail.written);
        all.extend(trail.moves.iter().flat_map(|item| [&item.before, &item.after]));
    }
    all
}

/// The name of the verdict, and its meaning as a sentence.
fn explain_verdict(
    obligation: &Obligation,
    attempt: &Attempt,
    verdict: Option<&ObligationVerdict>,
) -> (&'static str, String) {
    let [_, success, failure, refutation] = obligation.kind.descriptions();
    if obligation.kind == ObligationKind::Vacuity {
        return match &attempt.finding {
            Finding::Proved { .. } => ("contradictory", failure),
            Finding::PossibleCounterexample { .. } | Finding::Unknown(_) | Finding::Failed(_) => {
                ("no contradiction found", "the expected result, within the budget".to_owned())
            }
        };
    }
    let (word, detail) = match (verdict, &attempt.finding) {
        (Some(verdict), _) => {
            let (outcome, detail) = outcome(verdict);
            (outcome.name(), detail)
        }
        (None, Finding::Proved { .. }) => ("proved", None),
        (None, Finding::PossibleCounterexample { .. } | Finding::Unknown(_) | Finding::Failed(_)) => {
            ("undecided", None)
        }
    };
    let sentence = match word {
        "proved" | "blocked" => success,
        "refuted" => refutation,
        _ => failure,
    };
    (word, detail.map_or(sentence.clone(), |detail| format!("{sentence}: {detail}")))
}

fn path(sources: &SourceMap, decomposition: &Decomposition, obligation_idx: ObligationIdx) -> Vec<PathNode> {
    let tree = &decomposition.tree;
    let obligation = &tree.obligations[obligation_idx];
    let split = |(node, words): (NodeId, origins::NodeDescription)| {
        let (location, line) = source_line(sources, tree.nodes[node].span);
        PathNode { name: words.name, title: words.title, place: location, line, why: words.why }
    };
    let mut path: Vec<PathNode> =
        origins::describe_path(tree, obligation.node).into_iter().map(split).collect();
    if let (Some(first), Some([_, alternative])) =
        (path.first_mut(), needed_by(decomposition, obligation_idx))
    {
        first.why = origins::describe_proof_rule(&alternative);
    }
    path
}

/// File and line of a span, and the line's text.
fn source_line(sources: &SourceMap, span: Span) -> (String, String) {
    let file = &sources.files[span.file];
    let (line, _) = sources.line_col(span);
    let text = file.text.lines().nth(line - 1).unwrap_or_default().trim();
    (format!("{}:{line}", file.name), text.to_owned())
}

/// Prints a statement without rewriting, with the names used in the source.
/// A lemma that can be added to the module, with a proof to fill in.
fn lemma(decomposition: &Decomposition, obligation: &Obligation) -> Option<String> {
    let (assumptions, goal) = print::sequent(&decomposition.program, obligation.original.as_ref()?);
    let name = obligation.id.replace(|it: char| !it.is_ascii_alphanumeric(), "_");
    let statement = if assumptions.is_empty() {
        goal
    } else {
        format!("ASSUME {}\n  PROVE  {goal}", assumptions.join(",\n         "))
    };
    Some(format!("LEMMA {name}_Lemma ==\n  {statement}\n<1> QED"))
}

fn written_statement(decomposition: &Decomposition, claim: &OriginalFormula) -> WrittenStatement {
    let program = &decomposition.program;
    let branch = claim.branch.as_deref();
    let (goal, is_after) = match &claim.goal {
        Goal::State(goal) => (goal, branch.is_some()),
        Goal::Step(goal) => (goal, false),
    };
    let guards = branch.into_iter().flat_map(|branch| &branch.guards);
    let values = branch.into_iter().flat_map(|branch| branch.equations.iter().map(|(_, value)| value));
    let shown = claim.before.iter().chain(guards).chain(values).chain([goal]);
    let mut spelling = Spelling::new(program, shown);
    let step = branch.map(|branch| {
        let guards = branch.guards.iter().map(|guard| spelling.text(guard)).collect::<Vec<_>>();
        let next = branch.equations.iter().map(|(variable, value)| {
            let name = &program.module.variables[*variable].name;
            if branch.keeps(*variable) {
                format!("UNCHANGED {name}")
            } else {
                format!("{name}' = {}", spelling.text(value))
            }
        });
        (branch.name.clone(), guards.into_iter().chain(next).collect())
    });
    let before = claim.before.iter().map(|known| spelling.text(known)).collect();
    WrittenStatement { before, step, goal: spelling.text(goal), is_after }
}

fn hypotheses(
    decomposition: &Decomposition,
    obligation: &Obligation,
    core: &[String],
    spelling: &mut Spelling,
) -> Vec<ExplainedHypothesis> {
    let tree = &decomposition.tree;
    let rests_on = |hypothesis: &Hypothesis| {
        let ids = hypothesis.sources.iter().filter_map(|source| match source {
            Source::Obligation(idx) => Some(tree.obligations[*idx].id.clone()),
            Source::Fact(_) | Source::Inherited(_) | Source::Definition(_) => None,
        });
        ids.collect()
    };
    let assumed = |hypothesis: &Hypothesis| ExplainedHypothesis {
        label: hypothesis.label.clone(),
        formula: spelling.text(&hypothesis.formula),
        origin: origins::describe_origin(decomposition, obligation, hypothesis),
        rests_on: rests_on(hypothesis),
        tier: hypothesis.tier,
        is_used: core.contains(&hypothesis.label),
    };
    let mut all: Vec<ExplainedHypothesis> = obligation.hypotheses.iter().map(assumed).collect();
    all.sort_by_key(|entry| (!entry.is_used, entry.tier));
    all
}

fn proof_result(
    decomposition: &Decomposition,
    obligation_idx: ObligationIdx,
    attempt: &Attempt,
    proof: &Proof,
    request: &Request,
) -> ProofResult {
    let (means, found) = match &attempt.finding {
        Finding::Proved { means, core, .. } => (Some(*means), core.as_slice()),
        Finding::PossibleCounterexample { .. } | Finding::Unknown(_) | Finding::Failed(_) => (None, &[][..]),
    };
    let mut core: Vec<String> = Vec::new();
    for label in found.iter().map(|label| hypothesis_of(label)) {
        if label != GOAL && !core.iter().any(|item| item == label) {
            core.push(label.to_owned());
        }
    }
    let asked = (attempt.n_stages > 0).then(|| {
        let item = without_withdrawn(&decomposition.tree, obligation_idx, &proof.withdrawn);
        let stages = verification_condition(&decomposition.program, &item, request.options.rlimit).stages;
        ([attempt.n_stages, stages.len()], attempt.tier)
    });
    ProofResult {
        means: means.map(print::means),
        how: describe_method(means, attempt, decomposition.tree.trails.get(&obligation_idx)),
        stage: asked.map(|(stage, _)| stage),
        tier: asked.and_then(|(_, tier)| tier).filter(|tier| *tier < u8::MAX),
        rlimit: attempt.rlimit,
        time_s: attempt.time.as_secs_f64(),
        core,
        uses_goal: found.iter().any(|label| hypothesis_of(label) == GOAL),
    }
}

/// Describes in a sentence how an obligation was proved, or that it was not.
fn describe_method(means: Option<ClosingMethod>, attempt: &Attempt, trail: Option<&Trail>) -> &'static str {
    let last = trail.and_then(|trail| trail.moves.last()).map(|last_move| last_move.rule);
    match means {
        None if attempt.n_stages == 0 => "not proved: the solver was not called",
        None => "not proved: the solver found no proof",
        Some(ClosingMethod::Z3) => "Z3: the hypotheses and the negated goal are unsatisfiable",
        Some(ClosingMethod::Kernel) => "kernel: it has checked the written proof",
        Some(ClosingMethod::ModelCheck) => {
            "model check: the model has no parameters, and all its states were explored"
        }
        Some(ClosingMethod::Frame) if last == Some(Rule::Hypothesis) => {
            "frame: the action's changes do not affect the goal, which holds before the step"
        }
        Some(ClosingMethod::Frame) => "frame: the action changes no variable that the goal reads",
        Some(ClosingMethod::Increment) => {
            "increment: the goal is about existing elements, for which it holds before the step"
        }
        Some(ClosingMethod::Rewriting) if last == Some(Rule::Contradiction) => {
            "rewriting: the hypotheses of this case are contradictory, so it cannot occur"
        }
        Some(ClosingMethod::Rewriting) if last == Some(Rule::Cases) => {
            "rewriting: the simplified goal follows from the hypotheses about the state before the step"
        }
        Some(ClosingMethod::Rewriting) => "rewriting: the goal simplifies to TRUE",
    }
}

/// Describes the result of dropping one hypothesis.
fn describe_retry(
    run: &Run,
    decomposition: &Decomposition,
    obligation_idx: ObligationIdx,
    Retry { label, outcome: found }: &Retry,
) -> DroppedHypothesis {
    let (word, states) = match found {
        RetryOutcome::StillProved => ("still-proved", Vec::new()),
        RetryOutcome::Undecided => ("undecided", Vec::new()),
        RetryOutcome::Refuted(states) => {
            let typed = run.problem.typed.as_ref().zip(theorem_index_of(&decomposition.tree, obligation_idx));
            let obligation = &decomposition.tree.obligations[obligation_idx];
            let lines = typed.map(|(typed, fact)| {
                let description =
                    describe_counterexample(typed, &decomposition.program, obligation, fact, states, None);
                let before = description.before.iter().filter(|reading| reading.is_relevant);
                let before = before.map(|reading| format!("{} = {}", reading.variable, reading.value));
                let step = description.action.iter().map(|action| format!("step {action}"));
                description
                    .instance
                    .iter()
                    .cloned()
                    .chain(before)
                    .chain(step)
                    .chain(description.changed.clone())
                    .collect()
            });
            ("fails", lines.unwrap_or_default())
        }
    };
    DroppedHypothesis { label: label.clone(), found: word, states }
}

/// The notes of the obligation's diagnostic, followed by any internal errors.
fn notes(run: &Run, obligation: &Obligation, request: &Request) -> Vec<String> {
    let matched = format!("`{}` is ", obligation.id);
    let is_about_obligation = |finding: &&Diagnostic| finding.message.starts_with(&matched);
    let findings: Vec<Diagnostic> =
        detailed_findings(run, request).iter().map(|it| it.flattened(request.show_all)).collect();
    let matched = findings.iter().find(is_about_obligation).map(|finding| finding.notes.clone());
    let internal = run.proof.iter().flat_map(|proof| &proof.verdicts.internal);
    let internal = internal.map(|problem| format!("internal error: {problem}"));
    matched.into_iter().flatten().chain(internal).collect()
}

fn needed_by(decomposition: &Decomposition, obligation_idx: ObligationIdx) -> Option<[String; 2]> {
    let has = |alternative: &Alternative| {
        alternative.all_obligations().any(|candidate| candidate == obligation_idx)
    };
    decomposition.tree.theorems.iter().find_map(|plan| {
        let alternative = plan.alternatives.iter().find(|alternative| has(alternative))?;
        Some([plan.name.clone(), alternative.name.clone()])
    })
}

fn dependents(decomposition: &Decomposition, obligation_idx: ObligationIdx) -> Vec<Dependent> {
    let is_source = |source: &Source| *source == Source::Obligation(obligation_idx);
    let offers = decomposition.tree.obligations.iter().flat_map(|user| {
        let via_rewriting = user.dependencies.iter().any(is_source).then(|| "rewriting".to_owned());
        let named = user.hypotheses.iter().filter(|hypothesis| hypothesis.sources.iter().any(is_source));
        let labels = named.map(|hypothesis| hypothesis.label.clone()).chain(via_rewriting);
        labels.map(|label| Dependent { id: user.id.clone(), label }).collect::<Vec<_>>()
    });
    offers.collect()
}

/// Maps the alpha-equivalence key of each conjunct of a hypothesis to the label of that hypothesis.
fn labels_by_conjunct(obligation: &Obligation) -> BTreeMap<lang::typed::alpha::Key, String> {
    let mut labels = BTreeMap::new();
    for hypothesis in &obligation.hypotheses {
        for part in vcgen::expr::conjuncts(&hypothesis.formula) {
            labels.entry(lang::typed::alpha::key(&part)).or_insert_with(|| hypothesis.label.clone());
        }
    }
    labels
}
