//! Forged certificates, which claim a theorem by the kernel's rules without regard to its truth.
//!
//! The kernel solves only the goals that a hint names, and uses only the hypotheses that it names. It ignores
//! other names, so each step lists all that are likely. The true twins show whether these are enough.

use serde_json::{Value, json};

use super::draft::{Claim, Draft, THEOREM, VARIABLES, renamed};
use super::recursion::RECURSIVE;
use super::term::Level;
use crate::choices::Choices;

/// The budget of a query. A false theorem that is provable at all is so for a simple reason.
const RLIMIT: u32 = 40_000;

/// The names of the kernel's axioms.
const AXIOMS: &str = "
    EmptySize Size SingletonSize AtMostOne UnionFinite UnionSize DifferenceSize SubsetFinite SubsetSize
    Removal OneMore Pigeonhole PigeonholeOutside RangeSize PowersetFinite Length EmptySequence ExceptLength
    Listing CompleteListing Greatest Least Remainder NearRemainders FarRemainder Power PositivePower";

/// The endings of the names of a formula's conjuncts.
const CONJUNCTS: [&str; 8] = ["", ".1", ".2", ".3", ".1.1", ".1.2", ".2.1", ".2.2"];

/// The beginnings of the names of goals about states and steps, about a system, and about other behaviors.
const STATE_CASES: &[&str] = &["state", "state.1", "state.2"];
const SYSTEM_CASES: &[&str] = &["init", "state", "step", "step.A_k0", "step.B_k0", "step.stutter"];
const BEHAVIOR_CASES: &[&str] = &["init", "state", "step", "step.1", "step.2", "step.stutter"];

/// The subject of a step that states the claim itself as a law.
const LAW: &str = "claim_k0";

/// The number of cases of a violation for which a liveness proof has tactics.
const N_VIOLATION_CASES: usize = 4;

/// The name of a postcondition has the number of the results before it, which is seldom as large as this.
const MAX_KNOWN: usize = 24;

/// One application of a rule, without its hints.
#[derive(Clone)]
pub(super) struct Step {
    fields: Value,
    /// The names of its goals, without their cases.
    goals: Vec<String>,
}

impl Step {
    pub(super) fn new(subject: &str, rule: &str, formulas: &[&str]) -> Self {
        let goals = match rule {
            "recursion" => vec!["termination".to_owned()],
            "postcondition" => {
                (0..MAX_KNOWN).map(|n_known| format!("postcondition {n_known} of {subject}")).collect()
            }
            "signature" | "law" => vec![String::new()],
            "deduction" | "induction" | "auxiliary-induction" => {
                formulas.iter().map(|formula| format!("({formula})")).collect()
            }
            _ => Vec::new(),
        };
        Self { fields: json!({ "subject": subject, "rule": rule, "formulas": formulas }), goals }
    }

    /// Adds the names of goals.
    pub(super) fn with_goals(mut self, goals: &[&str]) -> Self {
        self.goals.extend(goals.iter().map(|goal| (*goal).to_owned()));
        self
    }

    /// Whether it is about this definition.
    pub(super) fn concerns(&self, name: &str) -> bool {
        self.fields["subject"] == name
    }

    /// Whether it has the conjuncts of the theorem as goals.
    fn proves_theorem(&self) -> bool {
        let is_auxiliary =
            ["auxiliary-induction", "joint-induction"].iter().any(|rule| self.fields["rule"] == *rule);
        self.concerns(THEOREM) && !is_auxiliary
    }
}

/// The steps of a certificate for one case.
#[derive(Clone)]
pub(super) enum Certificate {
    /// Steps whose goals all have the same hint.
    Forged { steps: Vec<Step>, cases: &'static [&'static str], hint: String },
    /// Steps that `paxprove` has written.
    Borrowed(Vec<Value>),
}

impl Certificate {
    /// Leaves a forged certificate without hints.
    pub(super) fn remove_hints(&mut self) {
        if let Self::Forged { cases, .. } = self {
            *cases = &[];
        }
    }

    /// The steps as JSON, for the case at this position of a module.
    pub(super) fn steps(&self, position: usize) -> Vec<String> {
        let (steps, cases, hint) = match self {
            Self::Borrowed(steps) => {
                return steps.iter().map(|step| renamed(&step.to_string(), position)).collect();
            }
            Self::Forged { steps, cases, hint } => (steps, cases, renamed(hint, position)),
        };
        let cases: Vec<String> = cases.iter().map(|case| renamed(case, position)).collect();
        // To copy the text of the hint is much faster than to serialize each copy. No name needs an escape.
        let with_hints = |step: &Step| {
            let mut hints = Vec::new();
            for goal in step.goals.iter().map(|goal| renamed(goal, position)) {
                let separator = if goal.is_empty() { "" } else { "." };
                hints.extend(cases.iter().map(|case| format!("\"{case}{separator}{goal}\":{hint}")));
            }
            let fields = renamed(&step.fields.to_string(), position);
            format!("{},\"hints\":{{\n{}}}}}", &fields[..fields.len() - 1], hints.join(",\n"))
        };
        steps.iter().map(with_hints).collect()
    }
}

/// The steps that the draft has collected and that claim its theorem.
pub(super) fn forge(draft: &mut Draft, claim: &Claim) -> Certificate {
    let mut steps = draft.steps.clone();
    let is_temporal = claim.formula().level() == Level::Temporal;
    if let Some(text) = claim.closed_text().filter(|_| draft.style.one_in(6)) {
        steps.push(Step::new(LAW, "law", &[&text]));
    }
    if is_temporal {
        steps.extend(temporal_steps(draft, claim));
    } else {
        steps.push(Step::new(THEOREM, "deduction", &[]));
    }

    let mut conjuncts = Vec::from(CONJUNCTS.map(|ending| format!("{THEOREM}{ending}")));
    for label in &draft.labels {
        conjuncts.extend(CONJUNCTS[..3].iter().map(|ending| format!("{label}{ending}")));
    }
    let mut facts = conjuncts.clone();
    facts.extend(CONJUNCTS.map(|ending| format!("premise{ending}")));
    facts.extend(["Spec_k0.2", "Spec_k0.1.2", "added", "tail"].map(str::to_owned));
    facts.extend(claim.invariant.iter().map(|invariant| format!("({invariant})")));
    if is_temporal {
        facts.extend(facts.clone().iter().map(|name| format!("{name}'")));
    }
    facts.push(format!("law {LAW}"));
    facts.extend(draft.definitions.iter().cloned());
    facts.extend(["Given_k0", "I_k0!T_k0", "hypothesis"].map(str::to_owned));
    facts.extend(draft.steps.iter().flat_map(|step| step.goals.clone()));
    if !claim.bounds.is_empty() {
        facts.extend(AXIOMS.split_whitespace().map(|name| format!("axiom {name}")));
        facts.extend(
            ["sum", "order", "parts", "selection", "replay", "signature of", "equation of"]
                .map(|law| format!("{law} {RECURSIVE}")),
        );
    }

    // A goal that is split into cases gets a `+` for each after the first.
    conjuncts.extend(["+", "++", ".1+", ".2+"].map(|ending| format!("{THEOREM}{ending}")));
    for step in steps.iter_mut().filter(|step| step.proves_theorem()) {
        step.goals.extend(conjuncts.clone());
    }
    let cases = match claim.invariant {
        Some(_) => SYSTEM_CASES,
        None if is_temporal => BEHAVIOR_CASES,
        None => STATE_CASES,
    };
    Certificate::Forged { steps, cases, hint: hint(&mut draft.style, &facts) }
}

fn hint(style: &mut Choices, facts: &[String]) -> String {
    let hint = json!({
        "using": facts,
        "unfold": style.one_in(2),
        "simplify": style.one_in(2),
        "focus": style.one_in(4),
        "finiteness": style.one_in(2),
        "laws": style.one_in(2),
        "existence": style.one_in(2),
        "names": style.one_in(4),
        "fold": style.one_in(2),
        "operands": style.one_in(2),
        "sets": style.one_in(4),
        "thresholds": style.one_in(4),
        "linear": style.one_in(4),
        "ends": style.one_in(2),
        "guided": style.one_in(2),
        "triggers": style.pick(&["members", "integers", "bounds"]),
        "extensionality": style.pick(&["goal", "equations"]),
        "depth": [12, 12],
        "rlimit": RLIMIT,
    });
    hint.to_string()
}

fn temporal_steps(draft: &mut Draft, claim: &Claim) -> Vec<Step> {
    let has_any =
        |text: &String, operators: &[&str]| operators.iter().any(|operator| text.contains(operator));
    let conditions = ["WF_", "SF_", "~>"];
    let mut premises = draft.units.iter().chain(claim.premise.iter().map(|premise| &premise.text));
    let has_condition = premises.any(|text| has_any(text, &conditions));
    let is_liveness =
        has_any(&claim.conclusion.text, &conditions) || has_any(&claim.conclusion.text, &["(<>"]);

    let style = &mut draft.style;
    if style.one_in(4) && !is_liveness {
        return vec![joint_step(style, claim), Step::new(THEOREM, "deduction", &[])];
    }
    let invariant = Vec::from_iter(claim.invariant.as_deref());
    if invariant.is_empty() || (style.one_in(2) && !is_liveness) {
        return vec![induction_step(style, &invariant, has_condition)];
    }
    vec![Step::new(THEOREM, "auxiliary-induction", &invariant), induction_step(style, &[], has_condition)]
}

fn joint_step(style: &mut Choices, claim: &Claim) -> Step {
    let mut step = Step::new(THEOREM, "joint-induction", &[]);
    let mut conjuncts = Vec::new();
    if let Some(invariant) = &claim.invariant {
        conjuncts.push(json!({ "name": "added", "of": { "formula": invariant }, "position": 0 }));
    }
    let is_implied = style.one_in(3);
    for position in 0..style.pick(&[1, 1, 2]) {
        let name = format!("{THEOREM}.{}", position + 1);
        step.goals.push(name.clone());
        let of = json!({ "theorem": THEOREM });
        conjuncts.push(json!({ "name": name, "of": of, "position": position, "implied": is_implied }));
    }
    step.fields["conjuncts"] = conjuncts.into();
    step.goals.push("added".to_owned());
    step
}

/// An induction, with random tactics after the pattern of most liveness proofs. A safety proof ignores those.
fn induction_step(style: &mut Choices, formulas: &[&str], has_condition: bool) -> Step {
    let variable = style.pick(&VARIABLES);
    let predicate = format!("{variable} = {}", style.below(3));
    let rank = style.pick(&[variable.to_owned(), format!("2 - {variable}")]);
    let mut tactics = vec![json!({ "rule": { "enter": 1 } })];
    match style.below(12) {
        0 => tactics.push(json!({ "rule": "settle-number", "formula": rank })),
        1 => tactics.push(json!({ "rule": "settle-truth", "formula": predicate })),
        2 => tactics.push(json!({ "rule": "settle-set", "formula": format!("0..({rank})") })),
        3 => tactics.push(json!({ "rule": "keep", "formula": predicate })),
        4 => tactics.push(json!({ "rule": "cases", "formula": predicate })),
        5 => {
            let witness = format!("LAMBDA w : {variable} = w");
            tactics.push(json!({ "rule": "fix", "variables": [["w", "0..2"]], "formula": witness }));
        }
        _ => {}
    }
    if has_condition {
        let rule = style.pick(&["trap", "trap", "strong"]);
        tactics.push(json!({ "rule": { rule: 0 } }));
    }
    tactics.push(json!({ "rule": "end" }));

    let mut tactics: Vec<Value> = std::iter::repeat_n(tactics, N_VIOLATION_CASES).flatten().collect();
    let mut step = Step::new(THEOREM, "induction", formulas);
    for (position, tactic) in
        tactics.iter_mut().enumerate().filter(|(_, tactic)| tactic["rule"]["enter"].is_null())
    {
        let name = format!("tactic{position}");
        tactic["name"] = name.as_str().into();
        step.goals.extend([format!("{name}+"), name]);
    }
    step.fields["liveness"] = tactics.into();
    step
}
