//! The baseline file format, designed for readable diffs: one line per obligation, in proof tree order.
//!
//! Invariants: printing and parsing round-trip. A line depends only on its own obligation, so a change to one
//! obligation changes one line. Any deviation from the format is an error with a line number, and is never
//! skipped.

use std::collections::BTreeSet;
use std::fmt::Write as _;
use std::io;
use std::path::{Path, PathBuf};

use anyhow::{Context as _, Result, anyhow};
use project::files::{self, WriteMode};
use serde::de::DeserializeOwned;
use sorted_prover::search::stored::StoredProof;
use thiserror::Error;

use super::statements::{self, Context};
use super::{Baseline, Cost, Entry, FormulaKey, ProofMethod, Theorem};

/// The version of the format, which changes whenever an older reader would misread a newer file.
pub const VERSION: u32 = 1;
/// The number of digits of a verification condition's cache key that are written.
pub const KEY_DIGITS: usize = 16;
/// The number of digits of a formula's digest.
pub const ABOUT_DIGITS: usize = 8;

/// The first word of the file.
const MAGIC: &str = "paxprove-baseline";
/// The header comment that explains the file to its reader.
const HEADER_COMMENT: &str = "\
# How the theorems are proved, and what that costs: `paxprove baseline write` writes this, `check` compares.
# Each line: obligation, digest of its formula, what closed it; of z3: key of the condition, cost, median of 5 seeds.
";
/// Git's merge conflict markers.
const CONFLICT: [&str; 4] = ["<<<<<<<", "|||||||", "=======", ">>>>>>>"];

/// A syntax error in a baseline file.
#[derive(Clone, Debug, PartialEq, Eq, Error)]
#[error("line {line}: {problem}")]
pub struct BaselineSyntaxError {
    /// The line, from 1.
    pub line: usize,
    /// The problem, and how to fix it.
    pub problem: String,
}

/// The default path of a module's baseline: next to the module.
pub fn default_path(module: &Path) -> PathBuf {
    module.with_extension("baseline")
}

/// Reads a baseline.
pub fn read(path: &Path) -> Result<Baseline> {
    let bytes = match files::read(path, files::InputKind::Data) {
        Ok(bytes) => bytes,
        Err(error) if error.kind() == io::ErrorKind::NotFound => {
            return Err(anyhow!(
                "there is no baseline `{}`: create it with `paxprove baseline write`",
                path.display()
            ));
        }
        Err(error) => {
            return Err(error).with_context(|| format!("cannot read the baseline `{}`", path.display()));
        }
    };
    let text =
        lang::decode::data(&bytes).with_context(|| format!("`{}` is not a baseline", path.display()))?;
    parse(&text).with_context(|| format!("cannot use the baseline `{}`", path.display()))
}

/// Writes a baseline atomically.
pub fn write(path: &Path, baseline: &Baseline) -> Result<()> {
    files::write_with(path, WriteMode::Update, print(baseline).as_bytes())
        .with_context(|| format!("cannot write `{}`", path.display()))
}

/// Prints a baseline. All its medians must be known.
pub fn print(baseline: &Baseline) -> String {
    let Baseline { solver, encoding, rlimit, configuration, context, proof, theorems } = baseline;
    let mut out = format!("{MAGIC} {VERSION}\n{HEADER_COMMENT}solver {solver}\nencoding {encoding}\n");
    if let Some(rlimit) = rlimit {
        let _ = writeln!(out, "rlimit {rlimit}");
    }
    if let Some(name) = configuration {
        let _ = writeln!(out, "configuration {name}");
    }
    if let Some(Context { assumptions, definitions }) = context {
        let _ = writeln!(out, "{ASSUMPTIONS} {assumptions}");
        for (name, digest) in definitions {
            let _ = writeln!(out, "{DEFINITION} {digest} {name}");
        }
    }
    print_proof(&mut out, proof);
    for Theorem { name, rule: by, is_helper, statement, added_assumptions, scope, is_confirmed, entries } in
        theorems
    {
        let _ = writeln!(out, "\n{} {name} by {by}", if *is_helper { HELPER } else { THEOREM });
        if let Some(digest) = statement {
            let _ = writeln!(out, "{STATEMENT} {digest}");
        }
        for assumption in added_assumptions {
            let _ = writeln!(out, "{ASSUMING} {assumption}");
        }
        if let Some(scope) = scope {
            let _ = writeln!(out, "{SCOPE} {}", serde_json::to_string(scope).unwrap_or_default());
        }
        if let Some(is_confirmed) = is_confirmed {
            let _ = writeln!(out, "{}", if *is_confirmed { CONFIRMED } else { NOT_CONFIRMED });
        }
        let mut action_name = "";
        for entry in entries {
            if let Some(about) = entry.formula_key.as_ref().filter(|about| about.action != action_name) {
                action_name = &about.action;
                let _ = writeln!(out, " {}", if action_name.is_empty() { NO_ACTION } else { action_name });
            }
            print_entry(&mut out, entry);
        }
    }
    let _ = writeln!(out, "\n{END}");
    out
}

/// Prints a line for the settings of a stored proof, and one for each step.
fn print_proof(out: &mut String, proof: &StoredProof) {
    if proof.is_empty() {
        return;
    }

    let settings = StoredProof { steps: Vec::new(), ..proof.clone() };
    let _ = writeln!(out, "\n{PROOF} {}", serde_json::to_string(&settings).unwrap_or_default());
    for step in &proof.steps {
        let _ = writeln!(out, "{STEP} {}", serde_json::to_string(step).unwrap_or_default());
    }
}

fn parse_json<T: DeserializeOwned>((number, text): (usize, &str)) -> Result<T, BaselineSyntaxError> {
    serde_json::from_str(text)
        .map_err(|error| syntax_error(number, &format!("the stored proof is malformed: {error}")))
}

/// The keywords that start a stored proof and each of its steps.
const PROOF: &str = "proof";
const STEP: &str = "step";

/// The keywords that start a theorem and an auxiliary lemma.
const THEOREM: &str = "theorem";
const HELPER: &str = "helper";
/// The keywords of the digests of the module.
const ASSUMPTIONS: &str = "assumptions";
const DEFINITION: &str = "definition";
/// The keywords of the lines after that of a theorem.
const STATEMENT: &str = "statement";
const ASSUMING: &str = "assuming";
const SCOPE: &str = "scope";
/// The lines with the kernel's result for a theorem.
const CONFIRMED: &str = "confirmed";
const NOT_CONFIRMED: &str = "not confirmed";

/// The last line, which reveals truncation by its absence.
const END: &str = "end";

/// The heading that ends a list of actions, before obligations that belong to no action.
const NO_ACTION: &str = "-";

fn print_entry(out: &mut String, entry: &Entry) {
    let Entry { id, formula_key: about, method: closed } = entry;
    let digest = about.as_ref().map_or("-", |about| &about.formula);
    let mut line = format!("  {id:<52} {digest:<ABOUT_DIGITS$} {}", closed.keyword());
    if let Some(Cost { key, default_seed_cost: usual, median }) = closed.cost() {
        let _ = write!(line, " {key} {usual:>8} {:>8}", median.unwrap_or_default());
    } else if let ProofMethod::Kernel(cost @ 1..) = closed {
        let _ = write!(line, " {cost:>8}");
    }
    out.push_str(&line);
    out.push('\n');
}

/// Parses a baseline.
pub fn parse(text: &str) -> Result<Baseline, BaselineSyntaxError> {
    let numbered = text.lines().enumerate().map(|(position, line)| (position + 1, line.trim_end()));
    let mut lines = Vec::new();
    for (number, line) in numbered {
        if CONFLICT.iter().any(|marker| line.starts_with(marker)) {
            let problem = "unresolved merge conflict: take either side, then regenerate the file with \
                `paxprove baseline write`";
            return Err(syntax_error(number, problem));
        }
        if !line.is_empty() && !line.starts_with('#') {
            lines.push((number, line));
        }
    }
    let (last, is_whole) = lines.pop().map_or((1, false), |(number, line)| (number, line == END));
    let mut lines = lines.into_iter().peekable();
    check_version(lines.next())?;
    if !is_whole {
        return Err(syntax_error(last, &format!("`{END}` is missing: the file is truncated")));
    }
    let mut baseline = Baseline {
        solver: String::new(),
        encoding: String::new(),
        rlimit: None,
        configuration: None,
        context: None,
        proof: StoredProof::default(),
        theorems: Vec::new(),
    };
    let mut field = |name: &str| {
        let is_it = |(_, line): &(usize, &str)| line.split(' ').next() == Some(name);
        lines.next_if(is_it).map(|(number, line)| (number, line[name.len()..].trim()))
    };
    let missing = |name: &str| syntax_error(1, &format!("`{name}` is missing"));
    field("solver").ok_or_else(|| missing("solver"))?.1.clone_into(&mut baseline.solver);
    field("encoding").ok_or_else(|| missing("encoding"))?.1.clone_into(&mut baseline.encoding);
    if let Some((number, rlimit)) = field("rlimit") {
        baseline.rlimit = Some(
            u32::try_from(parse_number(number, rlimit)?)
                .map_err(|_| syntax_error(number, "the number is too large"))?,
        );
    }
    baseline.configuration = field("configuration").map(|(_, name)| name.to_owned());
    if let Some((number, digest)) = field(ASSUMPTIONS) {
        let mut context = Context { assumptions: parse_digest(number, digest)?, ..Context::default() };
        while let Some((number, line)) = field(DEFINITION) {
            let (digest, name) =
                line.split_once(' ').ok_or_else(|| syntax_error(number, "expected a name"))?;
            context.definitions.insert(name.to_owned(), parse_digest(number, digest)?);
        }
        baseline.context = Some(context);
    }
    if let Some(settings) = field(PROOF) {
        baseline.proof = parse_json(settings)?;
        while let Some(step) = field(STEP) {
            baseline.proof.steps.push(parse_json(step)?);
        }
    }

    let mut action_name = String::new();
    let mut ids = BTreeSet::new();
    for (number, line) in lines {
        if let Some(heading) = parse_heading(number, line)? {
            if baseline.theorems.iter().any(|theorem| theorem.name == heading.name) {
                return Err(syntax_error(number, &format!("`{}` occurs twice", heading.name)));
            }
            baseline.theorems.push(heading);
            action_name.clear();
            continue;
        }
        let Some(theorem) = baseline.theorems.last_mut() else {
            return Err(syntax_error(number, "expected `theorem NAME by RULE` first"));
        };
        if let Some(entry) = line.strip_prefix("  ") {
            let entry = parse_entry(number, entry, &action_name)?;
            if !ids.insert(entry.id.clone()) {
                return Err(syntax_error(number, &format!("`{}` occurs twice", entry.id)));
            }
            theorem.entries.push(entry);
        } else if let Some((STATEMENT, digest)) = line.split_once(' ') {
            theorem.statement = Some(parse_digest(number, digest)?);
        } else if let Some((ASSUMING, assumption)) = line.split_once(' ') {
            theorem.added_assumptions.insert(assumption.to_owned());
        } else if let Some((SCOPE, scope)) = line.split_once(' ') {
            let malformed = |error| syntax_error(number, &format!("the scope is malformed: {error}"));
            theorem.scope = Some(serde_json::from_str(scope).map_err(malformed)?);
        } else if [CONFIRMED, NOT_CONFIRMED].contains(&line) {
            theorem.is_confirmed = Some(line == CONFIRMED);
        } else if let Some(named) = line.strip_prefix(' ') {
            action_name = if named == NO_ACTION { String::new() } else { named.to_owned() };
        } else {
            return Err(syntax_error(number, &format!("cannot parse `{line}`")));
        }
    }
    Ok(baseline)
}

fn check_version(first: Option<(usize, &str)>) -> Result<(), BaselineSyntaxError> {
    let not_one =
        |number| syntax_error(number, &format!("expected `{MAGIC} {VERSION}`: this is not a baseline"));
    let (number, line) = first.ok_or_else(|| not_one(1))?;
    let version = line.strip_prefix(MAGIC).and_then(|rest| rest.trim().parse::<u32>().ok());
    match version.ok_or_else(|| not_one(number))? {
        VERSION => Ok(()),
        newer if newer > VERSION => {
            let problem = format!(
                "format {newer} is newer than this program, which supports format {VERSION}: use a newer \
                 `paxprove`"
            );
            Err(syntax_error(number, &problem))
        }
        _ => Err(not_one(number)),
    }
}

/// Parses a theorem heading into a theorem without entries. Returns `None` if the line is not a heading.
fn parse_heading(number: usize, line: &str) -> Result<Option<Theorem>, BaselineSyntaxError> {
    let Some((word @ (THEOREM | HELPER), rest)) = line.split_once(' ') else { return Ok(None) };
    let (name, by) = rest
        .split_once(" by ")
        .ok_or_else(|| syntax_error(number, &format!("expected `{word} NAME by RULE`")))?;
    let (name, by) = (name.to_owned(), by.to_owned());
    Ok(Some(Theorem { name, rule: by, is_helper: word == HELPER, ..Theorem::default() }))
}

fn parse_entry(number: usize, line: &str, action_name: &str) -> Result<Entry, BaselineSyntaxError> {
    let line = line.trim_start();
    // An id may contain spaces, as in `Fold[+, F]` or in the statement of an implicit assumption, so it ends before the
    // last method and its digest.
    let mut gaps = line
        .match_indices(char::is_whitespace)
        .map(|(at, _)| at)
        .filter(|at| !line[..*at].ends_with(char::is_whitespace));
    let is_method =
        |word| matches!(word, "frame" | "increment" | "rewriting" | "model-check" | "kernel" | "z3");
    let end = gaps.clone().rfind(|at| line[*at..].split_whitespace().nth(1).is_some_and(is_method));
    let (id, rest) = line.split_at(end.or_else(|| gaps.next()).unwrap_or(line.len()));
    let words: Vec<&str> = rest.split_whitespace().collect();
    let [digest, word, costs @ ..] = words.as_slice() else {
        return Err(syntax_error(number, "expected an obligation, a digest and a proof method"));
    };
    let about = match *digest {
        "-" => None,
        digest => {
            check_hexadecimal(number, digest, ABOUT_DIGITS)?;
            Some(FormulaKey { action: action_name.to_owned(), formula: digest.to_owned() })
        }
    };
    let closed = match (*word, costs) {
        ("frame", []) => ProofMethod::Frame,
        ("increment", []) => ProofMethod::Increment,
        ("rewriting", []) => ProofMethod::Rewriting,
        ("model-check", []) => ProofMethod::ModelCheck,
        ("kernel", []) => ProofMethod::Kernel(0),
        ("kernel", [cost]) => ProofMethod::Kernel(parse_number(number, cost)?),
        ("z3", [key, usual, median]) => {
            check_hexadecimal(number, key, KEY_DIGITS)?;
            let (usual, median) = (parse_number(number, usual)?, parse_number(number, median)?);
            ProofMethod::Z3(Cost { key: (*key).to_owned(), default_seed_cost: usual, median: Some(median) })
        }
        ("z3", _) => return Err(syntax_error(number, "expected key, cost and median after `z3`")),
        ("frame" | "increment" | "rewriting" | "model-check" | "kernel", _) => {
            return Err(syntax_error(number, &format!("unexpected text after `{word}`")));
        }
        _ => {
            return Err(syntax_error(
                number,
                &format!(
                    "unknown proof method `{word}`: expected frame, increment, rewriting, model-check or z3"
                ),
            ));
        }
    };
    Ok(Entry { id: id.to_owned(), formula_key: about, method: closed })
}

fn parse_digest(number: usize, text: &str) -> Result<String, BaselineSyntaxError> {
    check_hexadecimal(number, text, statements::DIGITS).map(|()| text.to_owned())
}

fn check_hexadecimal(number: usize, text: &str, n_digits: usize) -> Result<(), BaselineSyntaxError> {
    let is_digit = |c: char| c.is_ascii_digit() || ('a'..='f').contains(&c);
    if text.len() == n_digits && text.chars().all(is_digit) {
        Ok(())
    } else {
        Err(syntax_error(number, &format!("`{text}` is not {n_digits} hexadecimal digits")))
    }
}

fn parse_number(number: usize, text: &str) -> Result<u64, BaselineSyntaxError> {
    let value = text.chars().all(|c| c.is_ascii_digit()).then(|| text.parse().ok()).flatten();
    value.ok_or_else(|| syntax_error(number, &format!("`{text}` is not a number")))
}

fn syntax_error(line: usize, problem: &str) -> BaselineSyntaxError {
    BaselineSyntaxError { line, problem: problem.to_owned() }
}

#[cfg(test)]
mod tests {
    use super::*;

    fn baseline() -> Baseline {
        let about = |action_name: &str| {
            Some(FormulaKey { action: action_name.to_owned(), formula: "0123abcd".to_owned() })
        };
        let z3 = ProofMethod::Z3(Cost {
            key: "0123456789abcdef".to_owned(),
            default_seed_cost: 12,
            median: Some(u64::MAX - 1),
        });
        let entry = |id: &str, about: Option<FormulaKey>, closed: ProofMethod| Entry {
            id: id.to_owned(),
            formula_key: about,
            method: closed,
        };
        Baseline {
            configuration: Some("Small.cfg".to_owned()),
            context: None,
            proof: StoredProof::default(),
            solver: "Z3 1.2 (own)".to_owned(),
            encoding: "ef01".to_owned(),
            rlimit: Some(7),
            theorems: vec![
                Theorem {
                    name: "T".to_owned(),
                    rule: "set induction".to_owned(),
                    is_helper: false,
                    statement: None,
                    added_assumptions: BTreeSet::new(),
                    scope: None,
                    is_confirmed: None,
                    entries: vec![
                        entry("T.base.1", None, z3.clone()),
                        entry("T.1", about(""), ProofMethod::Rewriting),
                        entry("T.init.1#2", about("init"), ProofMethod::Frame),
                        entry("T.step.A.then.continuity.X[+, F]", None, z3.clone()),
                        entry("T.step.A.then.1", about("A.then"), ProofMethod::Increment),
                        entry("T.2", about(""), z3),
                    ],
                },
                Theorem {
                    name: "U".to_owned(),
                    rule: "termination".to_owned(),
                    is_helper: true,
                    statement: Some("0123456789abcdef".to_owned()),
                    added_assumptions: [r"N \in Nat".to_owned()].into(),
                    scope: None,
                    is_confirmed: Some(false),
                    entries: Vec::new(),
                },
            ],
        }
    }

    #[test]
    fn printing_and_parsing_round_trip() {
        for rlimit in [None, Some(7)] {
            let definitions = [("Fold[+, F]".to_owned(), "f".repeat(statements::DIGITS))].into();
            let context =
                rlimit.map(|_| Context { assumptions: "0".repeat(statements::DIGITS), definitions });
            let original = Baseline { rlimit, context, ..baseline() };
            assert_eq!(parse(&print(&original)), Ok(original.clone()));
            assert_eq!(parse(&print(&original).replace('\n', "\r\n")), Ok(original));
        }
    }

    #[test]
    fn each_error_has_its_line_number() {
        let text = print(&baseline());
        for (from, to, line, part) in [
            ("paxprove-baseline 1", "paxprove-baseline 2", 1, "newer than this program"),
            ("paxprove-baseline 1", "paxprove-baseline 0", 1, "this is not a baseline"),
            ("paxprove-baseline 1", "---- MODULE m ----", 1, "this is not a baseline"),
            ("solver Z3", "resolver Z3", 1, "`solver` is missing"),
            ("encoding ef01\n", "", 1, "`encoding` is missing"),
            ("rlimit 7", "rlimit +7", 6, "`+7` is not a number"),
            ("rlimit 7", "rlimit 99999999999", 6, "too large"),
            ("theorem T by set induction", "theorem T", 9, "expected `theorem NAME by RULE`"),
            ("theorem T by set induction\n", "", 9, "expected `theorem NAME by RULE` first"),
            ("helper U", "helper T", 20, "`T` occurs twice"),
            ("T.1 ", "T.2 ", 18, "`T.2` occurs twice"),
            ("frame", "frame 3", 13, "unexpected text after `frame`"),
            ("frame", "framed", 13, "unknown proof method `framed`"),
            ("0123abcd increment", "0123abcg increment", 16, "is not 8 hexadecimal digits"),
            ("0123456789abcdef", "0123456789ABCDEF", 10, "is not 16 hexadecimal digits"),
            ("       12 ", " ", 10, "expected key, cost and median"),
            ("       12 ", " -12 ", 10, "`-12` is not a number"),
            (" A.then\n", "A.then\n", 15, "cannot parse `A.then`"),
            ("\nhelper U", "\n<<<<<<< HEAD\nhelper U", 20, "unresolved merge conflict"),
            ("\nhelper U", "\n=======\nhelper U", 20, "unresolved merge conflict"),
        ] {
            let changed = text.replacen(from, to, 1);
            assert_ne!(changed, text, "{from}");
            let BaselineSyntaxError { line: error_line, problem } = parse(&changed).unwrap_err();
            assert!(problem.contains(part), "{from} -> {to}: {problem}");
            assert_eq!(error_line, line, "{from} -> {to}: {problem}");
        }
        assert!(parse("").is_err());
    }

    #[test]
    fn truncation_is_detected() {
        let text = print(&baseline());
        for end in 0..text.len() - 1 {
            assert!(parse(&text[..end]).is_err(), "{end}");
        }
    }

    #[test]
    fn an_id_may_be_a_formula() {
        let entry = parse_entry(1, r"\E f \in S : f[1] - frame > 0.values.1  -        rewriting", "");
        assert_eq!(entry.ok().map(|it| it.id).as_deref(), Some(r"\E f \in S : f[1] - frame > 0.values.1"));
    }
}
