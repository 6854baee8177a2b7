//! The report of `paxprove mutate`, as text and JSON. It contains no times.
//!
//! A mutant is the spec with one small change. It survives if its theorems are still proved, and is killed if
//! they are refuted, undecided or vacuous. Its `Fate` is this outcome, and its `Role` the part of the spec
//! that it changes.
//!
//! Invariant: a mutant counts toward the score only if its outcome is informative. Mutants whose theorems
//! follow from those of the original spec, such as those that only weaken a property, do not count.

use std::collections::BTreeMap;
use std::fmt::Write as _;

use lang::source::SourceMap;
use report::json::SCHEMA_VERSION;
use schemars::JsonSchema;
use serde::Serialize;
use studies::mutate::run::{Fate, MutantResult, MutationTarget};
use studies::mutate::{Effect, Mutant, Role};
use verdict::wording::counted;

/// A spec with its selected mutants and their outcomes.
pub struct MutationResults<'a> {
    /// The original spec.
    pub subject: &'a MutationTarget,
    /// The mutants in source order, each with its outcome if it was run.
    pub mutants: Vec<(&'a Mutant, Option<MutantResult>)>,
}

/// The number of mutants with each outcome.
#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize, JsonSchema)]
pub struct Tally {
    /// Mutants with a confirmed counterexample.
    pub refuted: usize,
    /// Mutants with a theorem that is neither proved nor refuted.
    pub undecided: usize,
    /// Mutants whose theorems hold vacuously.
    pub vacuous: usize,
    /// Mutants whose theorems are all still proved.
    pub survives: usize,
}

impl Tally {
    /// The number of killed mutants.
    pub fn killed(&self) -> usize {
        self.refuted + self.undecided + self.vacuous
    }

    /// The number of mutants.
    pub fn all(&self) -> usize {
        self.killed() + self.survives
    }

    /// The mutation score in tenths of a percent, rounded down; `None` if there are no mutants.
    pub fn score(&self) -> Option<usize> {
        (self.killed() * 1000).checked_div(self.all())
    }

    fn add(&mut self, outcome: Fate) {
        match outcome {
            Fate::Refuted => self.refuted += 1,
            Fate::Undecided => self.undecided += 1,
            Fate::Vacuous => self.vacuous += 1,
            Fate::Survives => self.survives += 1,
            Fate::NoSpec | Fate::Disagreement => {}
        }
    }
}

impl MutationResults<'_> {
    /// Tallies the mutants that count toward the score, by the part of the spec that they change.
    pub fn by_role(&self) -> BTreeMap<Role, Tally> {
        let mut tallies: BTreeMap<Role, Tally> = BTreeMap::new();
        for (mutant, judged) in &self.mutants {
            if let (false, Some(judged)) = (mutant.is_implied(), judged)
                && judged.fate.is_killed().is_some()
            {
                tallies.entry(mutant.role).or_default().add(judged.fate);
            }
        }
        tallies
    }

    /// Tallies all mutants that count toward the score.
    pub fn total(&self) -> Tally {
        let mut total = Tally::default();
        for tally in self.by_role().values() {
            total.refuted += tally.refuted;
            total.undecided += tally.undecided;
            total.vacuous += tally.vacuous;
            total.survives += tally.survives;
        }
        total
    }

    /// Tallies the implied mutants: those whose theorems follow from the spec's, and which do not count.
    pub fn implied(&self) -> Tally {
        let mut tally = Tally::default();
        for (mutant, judged) in &self.mutants {
            if let (true, Some(judged)) = (mutant.is_implied(), judged) {
                tally.add(judged.fate);
            }
        }
        tally
    }

    /// The mutants with a given outcome, either the implied ones or the others.
    pub fn with_outcome(
        &self,
        outcome: Fate,
        is_implied: bool,
    ) -> impl Iterator<Item = (&Mutant, &MutantResult)> {
        self.mutants.iter().filter_map(move |(mutant, judged)| {
            let judged = judged.as_ref()?;
            (judged.fate == outcome && mutant.is_implied() == is_implied).then_some((*mutant, judged))
        })
    }

    /// The number of mutants that were not run.
    pub fn n_not_run(&self) -> usize {
        self.mutants.iter().filter(|(_, judged)| judged.is_none()).count()
    }

    fn n_invalid(&self) -> usize {
        let judged = self.mutants.iter().filter_map(|(_, judged)| judged.as_ref());
        self.subject.n_ill_formed + judged.filter(|judged| judged.fate == Fate::NoSpec).count()
    }

    fn sources(&self) -> &SourceMap {
        &self.subject.run.problem.sources
    }
}

/// Lists the mutants without their outcomes.
pub fn list(outcome: &MutationResults<'_>) -> String {
    let mut out = String::new();
    for (mutant, _) in &outcome.mutants {
        let _ = writeln!(out, "{}", line(outcome, mutant));
    }
    let _ = writeln!(
        out,
        "{}: {}; skipped {} invalid, {} duplicate",
        outcome.subject.run.problem.file.display(),
        counted(outcome.mutants.len(), "mutant"),
        outcome.subject.n_ill_formed,
        outcome.subject.n_duplicates
    );
    out
}

/// Renders the human-readable report. With `detail` above 1, it also lists the killed mutants.
pub fn render_text(outcome: &MutationResults<'_>, detail: u8) -> String {
    let mut out = String::new();
    if detail > 0 {
        write_disagreements(&mut out, outcome);
        if detail > 1 {
            for (mutant, judged) in &outcome.mutants {
                if let Some(judged) = judged.as_ref().filter(|judged| judged.fate != Fate::Survives) {
                    let mutant_outcome = judged.fate.word();
                    let _ =
                        writeln!(out, "{}\n    {mutant_outcome}: {}", line(outcome, mutant), judged.because);
                }
            }
            out.push('\n');
        }
        write_survivors(
            &mut out,
            outcome,
            "survivors: the theorems are still proved after these changes",
            false,
        );
        if detail > 1 {
            let title = "implied survivors (not counted): their theorems follow from the original ones";
            write_survivors(&mut out, outcome, title, true);
        }
        write_table(&mut out, outcome);
    }
    let _ = writeln!(out, "{}", summary_line(outcome));
    out
}

/// Renders the short format: one line per survivor that counts, then the summary.
pub fn render_short(outcome: &MutationResults<'_>) -> String {
    let mut out = String::new();
    write_disagreements(&mut out, outcome);
    for (mutant, _) in outcome.with_outcome(Fate::Survives, false) {
        let _ = writeln!(out, "{}", line(outcome, mutant));
    }
    let _ = writeln!(out, "{}", summary_line(outcome));
    out
}

fn write_disagreements(out: &mut String, outcome: &MutationResults<'_>) {
    for is_implied in [false, true] {
        for (mutant, judged) in outcome.with_outcome(Fate::Disagreement, is_implied) {
            let _ = writeln!(out, "internal error: two checks disagree about {}", line(outcome, mutant));
            let _ = writeln!(out, "    {}", judged.because);
        }
    }
}

fn write_survivors(out: &mut String, outcome: &MutationResults<'_>, title: &str, is_implied: bool) {
    let mut survivors = outcome.with_outcome(Fate::Survives, is_implied).peekable();
    if survivors.peek().is_none() {
        return;
    }
    let _ = writeln!(out, "{title}");
    for (mutant, _) in survivors {
        let _ = writeln!(out, "  {}", line(outcome, mutant));
    }
    out.push('\n');
}

fn line(outcome: &MutationResults<'_>, mutant: &Mutant) -> String {
    let location = mutant.location_text(outcome.sources());
    format!("{location}: {} ({}): {}", mutant.name, mutant.role.word(), mutant.describe_change())
}

fn write_table(out: &mut String, outcome: &MutationResults<'_>) {
    let heading = ["role", "mutants", "refuted", "undecided", "vacuous", "survive", "killed"];
    let mut rows: Vec<[String; 7]> = vec![heading.map(str::to_owned)];
    let row = |name: &str, tally: &Tally| {
        let counts = [tally.all(), tally.refuted, tally.undecided, tally.vacuous, tally.survives];
        let [all, refuted, undecided, vacuous, survives] = counts.map(|count| count.to_string());
        [name.to_owned(), all, refuted, undecided, vacuous, survives, percent(tally)]
    };
    let by_role = outcome.by_role();
    for role in Role::ALL {
        rows.extend(by_role.get(&role).map(|tally| row(role.word(), tally)));
    }
    rows.push(row("all counted", &outcome.total()));
    let implied = outcome.implied();
    if implied.all() > 0 {
        let mut implied_row = row("implied", &implied);
        "-".clone_into(&mut implied_row[6]);
        rows.push(implied_row);
    }
    let widths: Vec<usize> =
        (0..7).map(|column| rows.iter().map(|row| row[column].len()).max().unwrap_or(0)).collect();
    for row in rows {
        let [name, counts @ ..] = row;
        let _ = write!(out, "{name:<width$}", width = widths[0]);
        for (count, width) in counts.iter().zip(&widths[1..]) {
            let _ = write!(out, "  {count:>width$}");
        }
        out.push('\n');
    }
}

fn percent(tally: &Tally) -> String {
    tally.score().map_or_else(|| "-".to_owned(), |score| format!("{}.{} %", score / 10, score % 10))
}

/// The summary line.
pub fn summary_line(outcome: &MutationResults<'_>) -> String {
    let total = outcome.total();
    let open = match outcome.n_not_run() {
        0 => String::new(),
        n_open => format!("; {n_open} not run"),
    };
    format!(
        "{}: {} of {} killed, {}; {} implied, {} invalid, {} duplicate{open}",
        outcome.subject.run.problem.file.display(),
        total.killed(),
        counted(total.all(), "mutant"),
        percent(&total),
        outcome.implied().all(),
        outcome.n_invalid(),
        outcome.subject.n_duplicates,
    )
}

/// The report of `mutate --format json`.
#[derive(Serialize, JsonSchema)]
pub struct Report<'a> {
    /// The version of this format. It changes whenever an existing reader would misread a new report.
    schema_version: u32,
    /// The exit code of the process.
    exit_code: u8,
    files: Vec<File<'a>>,
}

/// A spec with its mutants.
#[derive(Serialize, JsonSchema)]
struct File<'a> {
    /// The path as given on the command line.
    name: String,
    /// Whether the spec itself is proved.
    proved: bool,
    mutants: Vec<Entry<'a>>,
    by_role: BTreeMap<&'static str, Tally>,
    total: Tally,
    /// Mutants whose theorems follow from the spec's; they do not count toward the score.
    implied: Tally,
    /// The percentage of counted mutants that were killed.
    score: Option<f64>,
    /// The number of mutants that are not valid specs.
    no_spec: usize,
    /// The number of mutants that are identical to the spec or to another mutant.
    same: usize,
    /// The number of mutants that were not run.
    not_judged: usize,
}

/// A mutant.
#[derive(Serialize, JsonSchema)]
struct Entry<'a> {
    name: &'a str,
    definition: &'a str,
    role: Role,
    effect: Effect,
    /// Whether its theorems follow from the spec's.
    implied: bool,
    file: &'a str,
    /// The line, counted from 1.
    line: usize,
    /// The column in characters, counted from 1.
    column: usize,
    /// The original text.
    before: &'a str,
    /// The replacement text, if any.
    after: Option<&'a str>,
    /// The outcome, if the mutant was run.
    fate: Option<Fate>,
    /// The evidence for the outcome.
    because: Option<&'a str>,
}

/// Renders the JSON report.
pub fn render_json(outcomes: &[MutationResults<'_>], exit_code: u8) -> serde_json::Result<String> {
    let files = outcomes.iter().map(file).collect();
    let mut text =
        serde_json::to_string_pretty(&Report { schema_version: SCHEMA_VERSION, exit_code, files })?;
    text.push('\n');
    Ok(text)
}

fn file<'a>(outcome: &'a MutationResults<'a>) -> File<'a> {
    let sources = outcome.sources();
    let total = outcome.total();
    let entries = outcome.mutants.iter().map(|(mutant, judged)| {
        let (line, column) = sources.line_col(mutant.span);
        Entry {
            name: &mutant.name,
            definition: &mutant.definition,
            role: mutant.role,
            effect: mutant.effect,
            implied: mutant.is_implied(),
            file: &sources.files[mutant.span.file].name,
            line,
            column,
            before: &mutant.before,
            after: mutant.after.as_deref(),
            fate: judged.as_ref().map(|judged| judged.fate),
            because: judged.as_ref().map(|judged| judged.because.as_str()),
        }
    });
    File {
        name: outcome.subject.run.problem.file.display().to_string(),
        proved: outcome.subject.is_proved(),
        mutants: entries.collect(),
        by_role: outcome.by_role().into_iter().map(|(role, tally)| (role.word(), tally)).collect(),
        score: total.score().map(|score| f64::from(u32::try_from(score).unwrap_or(u32::MAX)) / 10.0),
        implied: outcome.implied(),
        no_spec: outcome.n_invalid(),
        same: outcome.subject.n_duplicates,
        not_judged: outcome.n_not_run(),
        total,
    }
}
