//! The labeling rules: adds `Lbl_1`, `Lbl_2`, ... where PlusCal requires a label and there is none.
//!
//! Labels are added even where their absence is an error, since the checksum needs them if the `label` option
//! was given on a command line. Invariant: afterwards every body of a routine and every `while` begins with a
//! label.
//!
//! A *routine* is a process or a procedure, and a *step* is the statements from one label to the next.

use std::collections::BTreeSet;

use super::errors::{ASSIGNMENT, LABEL};
use super::options::Settings;
use super::tree::{AfterCall, Algorithm, Kind, Routine, Statement, labels};
use crate::ast::Name;
use crate::diag::Diagnostic;

type Names = BTreeSet<String>;

/// Adds the missing labels, and returns the violations of the labeling rules.
pub(super) fn add_labels(algorithm: &mut Algorithm, settings: &Settings) -> Vec<Diagnostic> {
    let written = algorithm.routines().flat_map(|routine| labels(&routine.body));
    let taken: Names = written.map(|label| label.text.clone()).collect();
    let locals = algorithm.procedures.iter().flat_map(Routine::locals);
    let mut labeler = Labeler {
        root: settings.label_root(),
        may_add: settings.options.label || algorithm.is_uniprocess() && taken.is_empty(),
        n_generated: 0,
        taken,
        procedure_locals: locals.map(|local| local.name.text.clone()).collect(),
        procedure: String::new(),
        errors: Vec::new(),
    };

    let n_early = if algorithm.is_uniprocess() { 0 } else { algorithm.processes.len() };
    let (early, late) = algorithm.processes.split_at_mut(n_early);
    for process in early {
        labeler.label_routine(process);
    }
    for procedure in &mut algorithm.procedures {
        labeler.procedure.clone_from(&procedure.name.text);
        labeler.label_routine(procedure);
    }
    // `pcal.trans` labels the body of a uniprocess algorithm as if it belonged to the last procedure.
    for process in late {
        labeler.label_routine(process);
    }
    labeler.errors
}

/// Why a statement must begin a step.
enum Reason {
    First,
    Loop,
    AfterJump,
    Assigned(String),
}

struct Labeler<'a> {
    root: &'a str,
    /// Whether a missing label is no error.
    may_add: bool,
    n_generated: usize,
    taken: Names,
    procedure_locals: Names,
    procedure: String,
    errors: Vec<Diagnostic>,
}

impl Labeler<'_> {
    fn label_routine(&mut self, routine: &mut Routine) {
        if let Some(first) = routine.body.first_mut() {
            self.require_label(first, &Reason::First, false);
        }
        self.label_sequence(&mut routine.body, &Names::new(), false);
    }

    /// Labels a sequence, given the variables assigned earlier in the step. Returns those assigned in the
    /// last step, and whether a statement after the enclosing one needs a label.
    fn label_sequence(&mut self, body: &mut [Statement], before: &Names, is_in_with: bool) -> (Names, bool) {
        let mut assigned = before.clone();
        let mut needs_label = false;
        for statement in &mut *body {
            if let Some(label) = statement.label.as_ref().filter(|_| is_in_with) {
                let message = format!("the label `{}` is inside a `with` statement", label.text);
                self.errors.push(Diagnostic::error(LABEL, message, label.span, "").help(LEAVE_WITH));
            }
            if statement.kind == Kind::While {
                self.require_label(statement, &Reason::Loop, is_in_with);
            }
            if std::mem::take(&mut needs_label) {
                self.require_label(statement, &Reason::AfterJump, is_in_with);
            }
            if statement.label.is_some() {
                assigned.clear();
            }

            match &statement.kind {
                Kind::If | Kind::Either | Kind::LabeledIf | Kind::LabeledEither => {
                    let at_branch = std::mem::take(&mut assigned);
                    for branch in &mut statement.bodies {
                        let (in_branch, ends_step) = self.label_sequence(branch, &at_branch, is_in_with);
                        assigned.extend(in_branch);
                        needs_label |= ends_step;
                    }
                }
                Kind::While => _ = self.label_sequence(&mut statement.bodies[0], &assigned, false),
                // `pcal.trans` compares with `before` here, not with `assigned`. The second assignments that
                // this misses are reported when the step is translated.
                Kind::With { .. } => {
                    let outer = if is_in_with { before } else { &Names::new() };
                    (assigned, needs_label) = self.label_sequence(&mut statement.bodies[0], outer, true);
                    if let Some(twice) = assigned.intersection(before).next().filter(|_| !is_in_with) {
                        self.require_label(statement, &Reason::Assigned(twice.clone()), false);
                        assigned.clear();
                    }
                }
                Kind::Assign(variables) => {
                    let written = variables.iter().map(|variable| variable.text.clone()).collect();
                    self.record_writes(statement, written, &mut assigned, is_in_with);
                }
                Kind::Call(..) | Kind::Return => {
                    let mut written = Names::from(["stack".to_owned()]);
                    let keeps_locals = matches!(&statement.kind, Kind::Call(callee, after)
                        if *after != AfterCall::Return && callee.text != self.procedure);
                    if !keeps_locals {
                        written.extend(self.procedure_locals.iter().cloned());
                    }
                    self.record_writes(statement, written, &mut assigned, is_in_with);
                    needs_label = true;
                }
                Kind::Goto(_) => needs_label = true,
                Kind::Await | Kind::Print | Kind::Assert | Kind::Skip => {}
            }
        }

        // A label inside `with` is an error, which should not cause another.
        let has_label = !is_in_with && body.iter().any(|statement| statement.label.is_some());
        (assigned, needs_label || has_label)
    }

    /// Starts a new step if a variable would be assigned twice in the current one.
    fn record_writes(
        &mut self,
        statement: &mut Statement,
        written: Names,
        assigned: &mut Names,
        is_in_with: bool,
    ) {
        if let Some(twice) = assigned.intersection(&written).next() {
            self.require_label(statement, &Reason::Assigned(twice.clone()), is_in_with);
            assigned.clear();
        }
        assigned.extend(written);
    }

    fn require_label(&mut self, statement: &mut Statement, reason: &Reason, is_in_with: bool) {
        if statement.label.is_none() && (is_in_with || !self.may_add) {
            self.errors.push(missing_label(statement, reason, is_in_with));
        }
        while statement.label.is_none() {
            self.n_generated += 1;
            let label = Name { text: format!("{}{}", self.root, self.n_generated), span: statement.site() };
            statement.label = Some(label).filter(|label| !self.taken.contains(&label.text));
        }
    }
}

const LEAVE_WITH: &str =
    "a `with` statement lies within one step: save its value in a variable, and end it earlier";

fn missing_label(statement: &Statement, reason: &Reason, is_in_with: bool) -> Diagnostic {
    let (code, problem) = match reason {
        Reason::First => (LABEL, "the first statement of a body needs a label".to_owned()),
        Reason::Loop => (LABEL, "a `while` statement needs a label".to_owned()),
        Reason::AfterJump => (
            LABEL,
            "a statement after a `goto`, a `call`, a `return` or a nested label needs a label".to_owned(),
        ),
        Reason::Assigned(variable) => {
            (ASSIGNMENT, format!("a second assignment to `{variable}` needs a label"))
        }
    };
    let mut error = if is_in_with {
        let message = format!("{problem}, which a `with` statement cannot contain");
        Diagnostic::error(code, message, statement.span, "").help(LEAVE_WITH)
    } else {
        Diagnostic::error(code, problem, statement.span, "a new step must begin here")
            .help("add a label, or let the translator add them with `PlusCal options (label)`")
    };

    if let Some(call) = statement.macro_call {
        error = error.because(call, "in this call of a macro");
    }
    error
}
