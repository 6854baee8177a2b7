//! Renders the explanation of an obligation as text.
//!
//! A tier is the relevance rank of a hypothesis; 0 is the most relevant.

use std::fmt::Write as _;

use report::text::Style;
use verdict::wording::{counted, format_resource_units, format_seconds};

use crate::explanation::derivation::DerivationStep;
use crate::explanation::{
    Derivation, DroppedHypothesis, ExplainedHypothesis, Explanation, ProofResult, WrittenStatement,
};

/// Formulas with more characters than this are truncated, except with `-v`.
const MAX_TEXT: usize = 240;
/// Maximum number of consecutive rewrites shown, except with `-v`.
const MAX_EQUATIONS: usize = 10;
/// Maximum number of dependent obligations, or of hypotheses as written, listed without `-v`.
const MAX_LISTED: usize = 6;

/// Renders an explanation. Verbose styles show all hypotheses and do not truncate formulas.
pub fn render(explanation: &Explanation, style: Style) -> String {
    let mut page = ExplanationWriter { out: String::new(), show_all: style.detail > 1, is_truncated: false };
    let Explanation { id, kind, verdict, says, .. } = explanation;
    page.line(0, &format!("{id}: {kind}"));
    page.line(0, &format!("{verdict}: {says}"));
    if style.detail > 0 {
        page.write_origin(explanation);
        page.write_statement(explanation.claim.as_ref());
        page.write_hypotheses(explanation);
        page.write_derivation(explanation);
        page.write_result(&explanation.closing);
        page.write_notes(&explanation.notes);
        page.write_dropped_hypotheses(&explanation.without);
        page.write_dependents_and_commands(explanation);
    }
    if page.is_truncated {
        page.line(0, "");
        page.line(0, "(`-v` shows everything)");
    }
    page.out
}

struct ExplanationWriter {
    out: String,
    show_all: bool,
    /// Whether anything was omitted that `-v` would show.
    is_truncated: bool,
}

impl ExplanationWriter {
    fn line(&mut self, indent: usize, text: &str) {
        let _ = writeln!(self.out, "{:indent$}{text}", "");
    }

    fn heading(&mut self, text: &str) {
        self.line(0, "");
        self.line(0, text);
    }

    fn formula(&mut self, text: &str) -> String {
        if self.show_all || text.chars().count() <= MAX_TEXT {
            return text.to_owned();
        }
        self.is_truncated = true;
        format!("{}...", text.chars().take(MAX_TEXT - 3).collect::<String>())
    }

    fn write_origin(&mut self, explanation: &Explanation) {
        self.heading("ORIGIN");
        for split in &explanation.path {
            self.line(2, &format!("{}: {}", split.name, split.title));
            let line = self.formula(&split.line);
            self.line(6, &format!("{}: {line}", split.place));
            self.line(6, split.why);
        }
    }

    fn write_statement(&mut self, claim: Option<&WrittenStatement>) {
        let Some(WrittenStatement { before, step, goal, is_after }) = claim else { return };
        self.heading("STATEMENT AS WRITTEN");
        if !before.is_empty() {
            self.line(2, if step.is_some() { "assume before the step" } else { "assume" });
            let shown = if self.show_all { before.len() } else { before.len().min(MAX_LISTED) };
            for known in &before[..shown] {
                let known = self.formula(known);
                self.line(6, &known);
            }
            self.write_omitted_count(6, before.len() - shown, "more");
        }
        if let Some((name, parts)) = step {
            self.line(2, &format!("step {name}"));
            for part in parts {
                let part = self.formula(part);
                self.line(6, &part);
            }
        }
        self.line(2, if *is_after { "prove after the step" } else { "prove" });
        let goal = self.formula(goal);
        self.line(6, &goal);
    }

    fn write_omitted_count(&mut self, indent: usize, n: usize, noun: &str) {
        if n > 0 {
            self.is_truncated = true;
            self.line(indent, &format!("({n} {noun})"));
        }
    }

    fn write_hypotheses(&mut self, explanation: &Explanation) {
        self.heading("GOAL AND HYPOTHESES (* used by the proof)");
        let goal = self.formula(&explanation.goal);
        self.line(2, "goal");
        self.line(6, &goal);
        let is_shown =
            |hypothesis: &&ExplainedHypothesis| self.show_all || hypothesis.is_used || hypothesis.tier == 0;
        let shown: Vec<&ExplainedHypothesis> = explanation.hypotheses.iter().filter(is_shown).collect();
        for ExplainedHypothesis { label, formula, origin, rests_on, tier, is_used } in &shown {
            let mark = if *is_used { '*' } else { ' ' };
            self.line(0, &format!("{mark} {label} (tier {tier}): {origin}"));
            let formula = self.formula(formula);
            self.line(6, &formula);
            if self.show_all && !rests_on.is_empty() {
                self.line(6, &format!("depends on {}", rests_on.join(", ")));
            }
        }
        self.write_omitted_count(
            2,
            explanation.hypotheses.len() - shown.len(),
            "more in later tiers, not used",
        );
    }

    fn write_derivation(&mut self, explanation: &Explanation) {
        let Some(Derivation { written, steps }) = &explanation.came_about else { return };
        self.heading("DERIVATION (before ~> after)");
        self.line(2, "as written");
        let written = self.formula(written);
        self.line(6, &written);
        let mut rest = steps.as_slice();
        while let Some(first) = rest.first() {
            let run_length = rest.iter().take_while(|step| step.is_equation == first.is_equation).count();
            let (run, others) = rest.split_at(run_length);
            rest = others;
            if first.is_equation {
                self.equations(run);
            } else {
                for step in run {
                    self.step(step);
                }
            }
        }
        let end = match explanation.closing.means {
            Some("Z3") | None => "this goal is sent to the solver",
            Some(_) => "nothing is left to prove",
        };
        self.line(2, end);
    }

    /// Writes a sequence of subterm rewrites, omitting trivial ones.
    fn equations(&mut self, steps: &[DerivationStep]) {
        let visible: Vec<&DerivationStep> =
            steps.iter().filter(|step| self.show_all || !step.is_trivial).collect();
        let shown = if self.show_all { visible.len() } else { visible.len().min(MAX_EQUATIONS) };
        for step in &visible[..shown] {
            self.equation(2, step);
        }
        let n_trivial = steps.len() - visible.len();
        self.write_omitted_count(2, visible.len() - shown, "more rewrites");
        self.write_omitted_count(
            2,
            n_trivial,
            if n_trivial == 1 { "trivial rewrite" } else { "trivial rewrites" },
        );
    }

    fn equation(&mut self, indent: usize, step: &DerivationStep) {
        self.line(indent, &step.rule);
        let (before, after) = (self.formula(&step.before), self.formula(&step.after));
        if before.chars().count() + after.chars().count() < 100 {
            self.line(indent + 4, &format!("{before}  ~>  {after}"));
        } else {
            self.line(indent + 4, &before);
            self.line(indent + 1, &format!("~> {after}"));
        }
        if self.show_all {
            for since in step.since.iter().filter(|since| !since.is_trivial) {
                self.equation(indent + 8, since);
            }
        }
    }

    /// Writes a step that replaces the whole goal. The previous goal is already printed above it.
    fn step(&mut self, step: &DerivationStep) {
        self.line(2, &step.rule);
        for since in &step.since {
            let (before, after) = (self.formula(&since.before), self.formula(&since.after));
            self.line(6, &format!("{before}  ~>  {after}   ({})", since.rule));
        }
        let after = self.formula(&step.after);
        self.line(3, &format!("~> {after}"));
    }

    fn write_result(&mut self, closing: &ProofResult) {
        let ProofResult { means, how, stage, tier, rlimit, time_s, core, uses_goal } = closing;
        self.heading("RESULT");
        self.line(2, how);
        if let Some([n_calls, _]) = stage {
            let tier = tier.map_or_default(|tier| format!(", with hypotheses up to tier {tier}"));
            let time = std::time::Duration::try_from_secs_f64(*time_s).unwrap_or_default();
            self.line(2, &format!("solver call {n_calls}{tier}"));
            self.line(2, &format!("cost: {}, {}", format_resource_units(*rlimit), format_seconds(time)));
        }
        if means.is_some() {
            let core = if core.is_empty() { "none".to_owned() } else { verdict::wording::listed(core) };
            self.line(2, &format!("hypotheses used: {core}"));
            if *means == Some("Z3") && !uses_goal {
                self.line(2, "the proof does not use the goal: the hypotheses are contradictory");
            }
        }
    }

    fn write_notes(&mut self, notes: &[String]) {
        if notes.is_empty() {
            return;
        }
        self.heading("NOTES");
        for line in notes.iter().flat_map(|note| note.lines()) {
            self.line(2, line);
        }
    }

    fn write_dropped_hypotheses(&mut self, without: &[DroppedHypothesis]) {
        if without.is_empty() {
            return;
        }
        self.heading("EFFECT OF DROPPING EACH HYPOTHESIS");
        for DroppedHypothesis { label, found, states } in without {
            let noun = match *found {
                "still-proved" => "still proved, the others suffice",
                "fails" => "refuted, confirmed by the evaluator",
                _ => "undecided with a small budget",
            };
            self.line(2, &format!("without `{label}`: {noun}"));
            for state in states {
                let state = self.formula(state);
                self.line(6, &state);
            }
        }
    }

    fn write_dependents_and_commands(&mut self, explanation: &Explanation) {
        self.heading("USED BY");
        match &explanation.needed_by {
            Some([theorem, alternative]) => {
                self.line(2, &format!("`{theorem}` needs it ({alternative})"));
            }
            None => self.line(2, "no theorem needs it directly"),
        }
        let offers = &explanation.offered_to;
        if !offers.is_empty() {
            self.line(
                2,
                &format!("it is available as a hypothesis to {}", counted(offers.len(), "obligation")),
            );
            let shown = if self.show_all { offers.len() } else { offers.len().min(MAX_LISTED) };
            for offer in &offers[..shown] {
                self.line(6, &format!("{}, as `{}`", offer.id, offer.label));
            }
            self.write_omitted_count(6, offers.len() - shown, "more");
        }
        if explanation.lemma.is_some() {
            self.heading("TO PROVE IT BY HAND");
            self.line(2, "`paxprove try FILE --skeleton` writes a lemma for each step that stays open");
        }
        self.heading("TO REPRODUCE");
        self.line(2, &explanation.reproduce);
        self.line(2, &explanation.dump);
    }
}
