//! Assembles the flat sequence of steps of a structured proof into a tree, according to their level numbers.
//!
//! Invariant: each step in the source occurs once in the tree, or an error has been reported. No proof is
//! nested deeper than [`MAX_LEVELS`].

use super::errors::{Nested, ParseError};
use crate::ast::{Proof, ProofKind, ProofStep, ProofStepKind};
use crate::source::Span;

/// Maximum nesting depth of proofs.
pub(super) const MAX_LEVELS: u32 = 100;

/// The level given in a step's name.
#[derive(Clone, Copy)]
enum Level {
    /// `<2>`
    Number(u64),
    /// `<*>`: the current level.
    Same,
    /// `<+>`: one level deeper.
    Deeper,
}

/// A proof level under construction, with the steps read so far.
struct OpenLevel {
    level: u64,
    /// The name of its first step.
    first: Span,
    steps: Vec<ProofStep>,
}

impl OpenLevel {
    fn new(level: u64, step: ProofStep) -> Self {
        Self { level, first: step.name.span, steps: vec![step] }
    }

    fn is_finished(&self) -> bool {
        self.steps.last().is_some_and(|last| matches!(last.kind, ProofStepKind::Qed))
    }
}

/// Builds a theorem's proof from its steps; `head` is the proof text before the first step.
pub(super) fn assemble(head: Proof, steps: Vec<ProofStep>, errors: &mut Vec<ParseError>) -> Proof {
    let Some(first) = steps.first() else {
        if awaits_steps(&head) {
            errors.push(ParseError::UnfinishedProof { at: head.span });
        }
        return head;
    };
    if !takes_steps(&head) {
        errors.push(ParseError::MisplacedStep { why: HAS_PROOF, at: first.name.span });
    }
    let mut open: Vec<OpenLevel> = Vec::new();
    let n_earlier_errors = errors.len();
    for step in steps {
        if let Err(at) = insert_step(&mut open, step, errors) {
            // The levels of the remaining steps cannot be told, so errors about them would mislead.
            errors.truncate(n_earlier_errors);
            errors.push(ParseError::NestingTooDeep { what: Nested::Proof, at, limit: MAX_LEVELS });
            return head;
        }
    }
    while open.len() > 1 {
        close(&mut open, errors);
    }
    match open.pop() {
        Some(outermost) => finish_level(outermost, errors),
        None => head,
    }
}

const HAS_PROOF: &str = "the preceding statement already has a proof";
const NEEDS_NONE: &str = "the preceding step takes no proof";
const AFTER_QED: &str = "the proof at this level already ended with `QED`";
const NO_LEVEL: &str = "no enclosing step has this level";

/// Inserts a step at the position that its level determines. The error is its name, if that is too deep.
fn insert_step(open: &mut Vec<OpenLevel>, step: ProofStep, errors: &mut Vec<ParseError>) -> Result<(), Span> {
    let announced =
        open.last().and_then(|innermost| innermost.steps.last()).is_none_or(|last| awaits_steps(&last.proof));
    let wanted = level(&step.name.text);
    match wanted {
        Level::Same if !announced => {
            // Close every level that has ended with a QED.
            while open.len() > 1 && open.last().is_some_and(OpenLevel::is_finished) {
                close(open, errors);
            }
        }
        Level::Number(number) => {
            while open.len() > 1 && open.last().is_some_and(|innermost| innermost.level > number) {
                close(open, errors);
            }
        }
        Level::Same | Level::Deeper => {}
    }
    let depth = open.len();
    let Some(innermost) = open.last_mut() else {
        let level = match wanted {
            Level::Number(number) => number,
            Level::Same | Level::Deeper => 0,
        };
        open.push(OpenLevel::new(level, step));
        return Ok(());
    };
    let inner = match wanted {
        Level::Number(number) if number > innermost.level => Some(number),
        Level::Deeper => Some(innermost.level.saturating_add(1)),
        Level::Same if announced => Some(innermost.level.saturating_add(1)),
        Level::Number(_) | Level::Same => None,
    };
    let why = match (inner, wanted) {
        (Some(_), _) => match innermost.steps.last() {
            Some(last) if !takes_steps(&last.proof) => Some(HAS_PROOF),
            Some(last) if !may_have_proof(&last.kind) => Some(NEEDS_NONE),
            Some(_) | None => None,
        },
        (None, Level::Number(number)) if number < innermost.level => Some(NO_LEVEL),
        (None, _) if innermost.is_finished() => Some(AFTER_QED),
        (None, _) => None,
    };
    if let Some(why) = why {
        errors.push(ParseError::MisplacedStep { why, at: step.name.span });
    }
    let Some(level) = inner else {
        innermost.steps.push(step);
        return Ok(());
    };
    if depth >= MAX_LEVELS as usize {
        return Err(step.name.span);
    }
    open.push(OpenLevel::new(level, step));
    Ok(())
}

/// Closes the innermost level, which becomes the proof of the step before it.
fn close(open: &mut Vec<OpenLevel>, errors: &mut Vec<ParseError>) {
    let Some(innermost) = open.pop() else { return };
    let proof = finish_level(innermost, errors);
    if let Some(owner) = open.last_mut().and_then(|outer| outer.steps.last_mut()) {
        owner.span = owner.span.to(proof.span);
        owner.proof = proof;
    }
}

/// Builds the proof from the steps of one level.
fn finish_level(level: OpenLevel, errors: &mut Vec<ParseError>) -> Proof {
    if !level.is_finished() {
        errors.push(ParseError::UnfinishedProof { at: level.first });
    }
    let span = level.steps.last().map_or(level.first, |last| level.first.to(last.span));
    for step in &level.steps {
        if awaits_steps(&step.proof) {
            errors.push(ParseError::UnfinishedProof { at: step.proof.span });
        }
    }
    Proof { kind: ProofKind::Structured(level.steps), span }
}

/// Whether this is a bare `PROOF` keyword whose steps are still missing.
fn awaits_steps(proof: &Proof) -> bool {
    matches!(&proof.kind, ProofKind::Structured(steps) if steps.is_empty())
}

fn takes_steps(proof: &Proof) -> bool {
    match &proof.kind {
        ProofKind::None => true,
        ProofKind::Structured(_) => awaits_steps(proof),
        ProofKind::Obvious | ProofKind::Omitted | ProofKind::By(_) => false,
    }
}

fn may_have_proof(step: &ProofStepKind) -> bool {
    match step {
        ProofStepKind::Assert(_)
        | ProofStepKind::Suffices(_)
        | ProofStepKind::Case(_)
        | ProofStepKind::Pick { .. }
        | ProofStepKind::Qed => true,
        ProofStepKind::Have(_)
        | ProofStepKind::Take(_)
        | ProofStepKind::Witness(_)
        | ProofStepKind::Define(_)
        | ProofStepKind::Use(_) => false,
    }
}

fn level(name: &str) -> Level {
    let inside = name.strip_prefix('<').and_then(|rest| rest.split('>').next()).unwrap_or_default();
    match inside {
        "*" => Level::Same,
        "+" => Level::Deeper,
        // A level number that overflows is deeper than any other.
        digits => Level::Number(digits.parse().unwrap_or(u64::MAX)),
    }
}
