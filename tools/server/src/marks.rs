//! Marks: the proof status of theorems, actions and conjuncts at their source locations, in the format of the
//! official TLA+ extension.
//!
//! That extension expects the TLAPS language server, whose steps are those of a written proof. Here further steps
//! come from decomposition: a theorem, the actions of its induction, and the conjuncts of its invariant.
//! `Marker`, `Details` and `Part` have the fields that the extension reads.

use std::collections::BTreeMap;

use audit::run::{Proof, Run};
use audit::statuses::ObligationVerdict;
use describe::conjuncts::Explained;
use describe::findings;
use describe::picture::texts::declaration;
use engine::conjuncts::Judgment;
use gen_lsp_types::{Location, Position, Range, Uri};
use lang::diag::{Code, Diagnostic};
use lang::source::Span;
use lang::typed::FactKind;
use problem::Problem;
use problem::ledger::GoalId;
use problem::written::{CheckedLeaf, LeafAnswer};
use serde::Serialize;
use sorted_prover::answers::{Answer, Origin};
use vcgen::decompose::Decomposition;
use vcgen::obligation::ObligationIdx;
use verdict::Verdict;
use verdict::theorem::TheoremStatus;

use crate::positions::{RangeShift, range};

/// The kinds of marks, as the extension displays them.
const THEOREM: &str = "theorem";
const ACTION: &str = "action";
const CONJUNCT: &str = "conjunct";
const STEP: &str = "step";

/// A proof status, ordered worst first.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord, Serialize)]
#[serde(rename_all = "lowercase")]
pub(crate) enum Status {
    /// Unproved or refuted.
    Failed,
    /// Being proved.
    Progress,
    /// Not yet fully attempted.
    Pending,
    /// Assumed without proof.
    Omitted,
    /// Proved.
    Proved,
}

/// A theorem, action or conjunct in the source, with its proof status.
#[derive(Clone, Debug)]
pub(crate) struct Mark {
    range: Range,
    /// The range in which the cursor selects this mark: for a theorem or an action, the whole declaration.
    whole: Range,
    status: Status,
    /// `THEOREM`, `ACTION`, `CONJUNCT` or `STEP`.
    kind: &'static str,
    /// The hover text.
    hover: String,
    parts: Vec<Part>,
}

/// An obligation, in the extension's format.
#[derive(Clone, Debug, Serialize)]
struct Part {
    role: &'static str,
    range: Range,
    status: Status,
    normalized: String,
    results: Vec<Outcome>,
}

/// A prover's result for an obligation, in the extension's format.
#[derive(Clone, Debug, Serialize)]
struct Outcome {
    prover: &'static str,
    meth: &'static str,
    status: Status,
    reason: Option<String>,
    obligation: Option<String>,
}

/// A gutter marker, in the extension's format.
#[derive(Clone, Debug, Serialize)]
pub(crate) struct Marker<'m> {
    status: Status,
    range: Range,
    hover: &'m str,
}

/// The details of the proof step at the cursor, in the extension's format.
#[derive(Clone, Debug, Serialize)]
pub(crate) struct Details<'m> {
    kind: &'static str,
    status: Status,
    location: Location,
    obligations: &'m [Part],
    sub_count: Count,
}

/// The number of obligations with each status.
#[derive(Clone, Copy, Debug, Default, Serialize)]
struct Count {
    proved: usize,
    failed: usize,
    omitted: usize,
    missing: usize,
    pending: usize,
    progress: usize,
}

impl Count {
    fn of(parts: &[Part]) -> Self {
        let mut count = Self::default();
        for part in parts {
            let counter = match part.status {
                Status::Proved => &mut count.proved,
                Status::Failed => &mut count.failed,
                Status::Omitted => &mut count.omitted,
                Status::Pending => &mut count.pending,
                Status::Progress => &mut count.progress,
            };
            *counter += 1;
        }
        count
    }
}

impl Mark {
    /// The gutter marker of this mark.
    pub(crate) fn marker(&self) -> Marker<'_> {
        Marker { status: self.status, range: self.range, hover: &self.hover }
    }

    /// The details of this mark.
    pub(crate) fn details(&self, uri: Uri) -> Details<'_> {
        let location = Location { uri, range: self.range };
        let (obligations, sub_count) = (&*self.parts, Count::of(&self.parts));
        Details { kind: self.kind, status: self.status, location, obligations, sub_count }
    }

    /// Moves the mark to follow an edit. Returns `None` if the edit changed the marked text.
    pub(crate) fn moved(mut self, moved: RangeShift) -> Option<Self> {
        self.range = moved.apply(self.range)?;
        self.whole = moved.apply(self.whole)?;
        self.parts.retain_mut(|part| {
            let range = moved.apply(part.range);
            part.range = range.unwrap_or(part.range);
            range.is_some()
        });
        if self.kind == THEOREM {
            // A theorem may depend on any part of the document.
            self.status = Status::Pending;
            "the document has changed since the last proof attempt: save it to prove again"
                .clone_into(&mut self.hover);
        }
        Some(self)
    }
}

/// The innermost mark that contains the line of a position.
pub(crate) fn at(marks: &[Mark], position: Position) -> Option<&Mark> {
    let is_around = |mark: &&Mark| (mark.whole.start.line..=mark.whole.end.line).contains(&position.line);
    marks.iter().filter(is_around).max_by_key(|mark| mark.range.start)
}

/// The in-progress marks for a module's theorems when a proof starts.
pub(crate) fn pending_marks(problem: &Problem) -> Vec<Mark> {
    let file = problem.ast.name.span.file;
    let facts = problem.typed.iter().flat_map(|it| &it.facts);
    let theorems = facts.filter(|it| it.kind == FactKind::Theorem && it.root && it.span.file == file);
    let mark = |span, name: &str| Mark {
        range: range(&problem.sources, span),
        whole: range(&problem.sources, declaration(problem, span).unwrap_or(span)),
        status: Status::Progress,
        kind: THEOREM,
        hover: problem.unnamed.describe(&format!("`{name}` is being proved")),
        parts: Vec::new(),
    };
    theorems.map(|it| mark(it.span, &it.name)).collect()
}

/// The marks for the result of a proof.
pub(crate) fn marks(run: &Run, judged: &Verdict) -> Vec<Mark> {
    let (Some(proof), Some(decomposition)) = (&run.proof, &run.decomposition) else {
        return Vec::new();
    };
    let maker = MarkBuilder { run, proof, decomposition };
    let mut marks: Vec<Mark> = maker.theorems(judged);
    let mut by_span: BTreeMap<(Span, &'static str), Vec<ObligationIdx>> = BTreeMap::new();
    for (plan, verdict) in decomposition.tree.theorems.iter().zip(&proof.verdicts.theorems) {
        for idx in &verdict.needed {
            if let Some(action) = decomposition.tree.obligations[*idx].action {
                by_span.entry((action, ACTION)).or_default().push(*idx);
            }
        }
        let chosen = verdict.alternative.and_then(|position| plan.alternatives.get(position));
        for conjunct in chosen.iter().flat_map(|alternative| &alternative.conjuncts) {
            let needed = conjunct.obligations.iter().filter(|idx| verdict.needed.contains(idx));
            by_span.entry((conjunct.span, CONJUNCT)).or_default().extend(needed.copied());
        }
    }
    let file = run.problem.ast.name.span.file;
    for ((span, kind), obligations) in by_span {
        if span.file == file && !obligations.is_empty() {
            marks.push(maker.mark(span, kind, &obligations, &[]));
        }
    }
    let leaves = run.checked_leaves().iter().filter(|it| it.span.file == file && !it.path.is_empty());
    marks.extend(
        leaves.filter(|it| !(it.is_condition && it.answer.holds())).map(|it| of_step(&run.problem, it)),
    );
    marks.sort_by_key(|mark| mark.range);
    marks
}

fn of_step(problem: &Problem, leaf: &CheckedLeaf) -> Mark {
    let status = if leaf.answer.holds() {
        Status::Proved
    } else if leaf.answer == LeafAnswer::Omitted {
        Status::Omitted
    } else {
        Status::Failed
    };
    let (at, hover) =
        (range(&problem.sources, leaf.span), format!("`{}`: {}", leaf.path, leaf.answer.name()));
    Mark { range: at, whole: at, status, kind: STEP, hover, parts: Vec::new() }
}

/// A mark for each saved conjunct, and a diagnostic with the evidence for each that is not proved.
pub(crate) fn of_conjuncts(Judgment { run, judged, .. }: &Judgment) -> (Vec<Mark>, Vec<Diagnostic>) {
    let (mut marks, mut diagnostics) = (Vec::new(), Vec::new());
    for conjunct in judged.iter().filter(|it| it.origin == Origin::Definition) {
        let explained = Explained::of(run, conjunct);
        let hover = run.problem.unnamed.describe(&format!("`{}`: {}", conjunct.name, explained.headline()));

        let code = match conjunct.answer {
            Answer::Violated(_) | Answer::False(_) => Some(Code("violated")),
            Answer::Sampled(ref found) if found.is_violation() => Some(Code("violated")),
            Answer::NotInductive(_) | Answer::Sampled(_) | Answer::NotProved(_) => {
                Some(Code("not-inductive"))
            }
            Answer::Proved(_) => None,
        };
        let warning = |code| Diagnostic::error(code, hover.clone(), conjunct.span, "").warning();
        diagnostics
            .extend(code.map(|code| explained.evidence.into_iter().fold(warning(code), Diagnostic::note)));

        let at = range(&run.problem.sources, conjunct.span);
        let status = if code.is_some() { Status::Failed } else { Status::Proved };
        marks.push(Mark { range: at, whole: at, status, kind: CONJUNCT, hover, parts: Vec::new() });
    }
    (marks, diagnostics)
}

struct MarkBuilder<'r> {
    run: &'r Run,
    proof: &'r Proof,
    decomposition: &'r Decomposition,
}

impl MarkBuilder<'_> {
    fn theorems(&self, judged: &Verdict) -> Vec<Mark> {
        let file = self.run.problem.ast.name.span.file;
        let all = self.decomposition.tree.theorems.iter().zip(&self.proof.verdicts.theorems);
        let root_plans =
            all.zip(judged.theorems()).filter(|((plan, _), _)| plan.root && plan.span.file == file);
        root_plans
            .map(|((plan, verdict), theorem)| {
                let needed: Vec<ObligationIdx> = verdict.needed.iter().copied().collect();
                let mark = self.mark(plan.span, THEOREM, &needed, &verdict.goals);
                let status = match &verdict.status {
                    TheoremStatus::Proved if judged.counts(theorem) => Status::Proved,
                    TheoremStatus::Assumed => Status::Omitted,
                    TheoremStatus::Partial | TheoremStatus::NotSelected => Status::Pending,
                    TheoremStatus::NotProved(_) if self.proof.verdicts.unfinished.is_some() => {
                        Status::Pending
                    }
                    TheoremStatus::Proved
                    | TheoremStatus::NotProved(_)
                    | TheoremStatus::Refuted(_)
                    | TheoremStatus::NoProof
                    | TheoremStatus::Blocked { .. }
                    | TheoremStatus::Vacuous => Status::Failed,
                };
                let is_refused = verdict.status == TheoremStatus::Proved && status != Status::Proved;
                let rest = if is_refused { ", but the kernel does not confirm the proof" } else { "" };
                let hover =
                    self.run.problem.unnamed.describe(&format!("`{}`: {}{rest}", plan.name, mark.hover));
                Mark { status, hover, ..mark }
            })
            .collect()
    }

    fn mark(&self, span: Span, kind: &'static str, obligations: &[ObligationIdx], goals: &[GoalId]) -> Mark {
        let mut parts: Vec<Part> = obligations.iter().map(|idx| self.obligation(*idx)).collect();
        let verdicts = &self.proof.verdicts;
        let goals = goals.iter().map(|goal| &verdicts.kernel.goals[*goal]);
        parts
            .extend(goals.map(|it| self.part(&it.id, it.goal.span, Some(&verdicts.of_goal(it)), Vec::new())));
        parts.sort_by_key(|part| part.status);
        let n_proved = parts.iter().filter(|part| part.status == Status::Proved).count();
        let count = format!("{n_proved} of {} obligations proved", parts.len());
        let problem = &self.run.problem;
        let whole = if kind == CONJUNCT { None } else { declaration(problem, span) };
        Mark {
            range: range(&problem.sources, span),
            whole: range(&problem.sources, whole.unwrap_or(span)),
            status: parts.iter().map(|part| part.status).min().unwrap_or(Status::Proved),
            kind,
            hover: if kind == CONJUNCT { format!("{}; {count}", self.answer(obligations)) } else { count },
            parts,
        }
    }

    /// The state of a conjunct with these obligations, in the words of `paxprove try`.
    fn answer(&self, obligations: &[ObligationIdx]) -> &'static str {
        let verdicts = || obligations.iter().filter_map(|idx| self.proof.verdicts.obligations.get(idx));
        let refutations = || {
            verdicts()
                .filter_map(|it| if let ObligationVerdict::Refuted(found) = it { Some(found) } else { None })
        };

        if refutations().any(|it| it.refutes_theorem) {
            "false"
        } else if refutations().next().is_some() {
            "not inductive"
        } else if verdicts().filter(|it| matches!(it, ObligationVerdict::Proved(_))).count()
            < obligations.len()
        {
            "not proved"
        } else {
            "proved"
        }
    }

    fn obligation(&self, idx: ObligationIdx) -> Part {
        let obligation = &self.decomposition.tree.obligations[idx];
        let verdict = self.proof.verdicts.obligations.get(&idx);
        let counterexample = verdict.and_then(|verdict| {
            findings::obligation_counterexample(self.run, self.decomposition, idx, verdict)
        });
        self.part(
            &obligation.id,
            obligation.span,
            verdict,
            counterexample.map_or_default(|it| it.to_notes(true)),
        )
    }

    /// The part for an obligation or a goal of the kernel, with the notes of its counterexample.
    fn part(&self, id: &str, span: Span, verdict: Option<&ObligationVerdict>, notes: Vec<String>) -> Part {
        let (status, reason) = match verdict {
            Some(ObligationVerdict::Proved(_)) => (Status::Proved, None),
            Some(ObligationVerdict::Refuted(_)) => {
                (Status::Failed, Some("refuted by a counterexample".to_owned()))
            }
            Some(ObligationVerdict::Blocked { on }) => {
                (Status::Failed, Some(format!("not proved, because it depends on {}", on.join(", "))))
            }
            Some(
                ObligationVerdict::PossibleCounterexample(_)
                | ObligationVerdict::Undecided(_)
                | ObligationVerdict::Failed(_),
            ) => (Status::Failed, Some("not proved".to_owned())),
            None => (Status::Pending, None),
        };
        let claim = self.run.problem.sources.text(span);
        // This is the only field in which the extension preserves line breaks.
        let normalized = notes.into_iter().fold(format!("{id}: {claim}"), |text, note| text + "\n\n" + &note);
        let result = Outcome {
            prover: "paxprove",
            meth: "",
            status,
            reason: reason.map(|it| self.run.problem.unnamed.describe(&it)),
            obligation: (status == Status::Failed).then(|| claim.to_owned()),
        };
        Part {
            role: "main",
            range: range(&self.run.problem.sources, span),
            status,
            normalized: self.run.problem.unnamed.describe(&normalized),
            results: vec![result],
        }
    }
}
