//! Automatic labels: adds `Lbl_1`, `Lbl_2`, ... where PlusCal requires a label and there is none.
//!
//! Labels are added whether or not the `label` option is set, since it may have been given on the command
//! line. Invariant: afterwards every body of a routine and every `while` begins with a label.
//!
//! A *routine* is a process or a procedure, and a *step* is the statements from one label to the next.

use std::collections::BTreeSet;

use super::tree::{AfterCall, Algorithm, Kind, Routine, Statement, labels};

type Names = BTreeSet<String>;

pub(super) fn add_labels(algorithm: &mut Algorithm, root: &str) {
    let n_early = if algorithm.is_uniprocess() { 0 } else { algorithm.processes.len() };
    let Algorithm { procedures, processes, .. } = algorithm;
    let mut labeler = Labeler {
        root,
        n_generated: 0,
        taken: procedures.iter().chain(&*processes).flat_map(|routine| labels(&routine.body)).collect(),
        procedure_locals: procedures.iter().flat_map(Routine::locals).map(str::to_owned).collect(),
        procedure: String::new(),
    };
    let (early, late) = processes.split_at_mut(n_early);
    for process in early {
        labeler.label_routine(process);
    }
    for procedure in procedures {
        labeler.procedure.clone_from(&procedure.name);
        labeler.label_routine(procedure);
    }
    // The translator labels the body of a uniprocess algorithm as if it belonged to the last procedure.
    for process in late {
        labeler.label_routine(process);
    }
}

struct Labeler<'t> {
    root: &'t str,
    n_generated: usize,
    taken: Names,
    procedure_locals: Names,
    procedure: String,
}

impl Labeler<'_> {
    fn label_routine(&mut self, routine: &mut Routine) {
        if let Some(first) = routine.body.first_mut() {
            self.require_label(first);
        }
        self.label_sequence(&mut routine.body, &Names::new(), false);
    }

    /// Labels a sequence, given the variables assigned earlier in the step. Returns those assigned in the
    /// last step, and whether a statement after the enclosing one needs a label.
    fn label_sequence(&mut self, body: &mut [Statement], before: &Names, is_in_with: bool) -> (Names, bool) {
        let mut assigned = before.clone();
        let mut needs_label = false;
        for statement in &mut *body {
            if std::mem::take(&mut needs_label) || statement.kind == Kind::While {
                self.require_label(statement);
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
                // The translator compares with `before` here, not with `assigned`.
                Kind::With { .. } => {
                    let outer = if is_in_with { before } else { &Names::new() };
                    (assigned, needs_label) = self.label_sequence(&mut statement.bodies[0], outer, true);
                    if !is_in_with && !assigned.is_disjoint(before) {
                        self.require_label(statement);
                        assigned.clear();
                    }
                }
                Kind::Assign(variables) => {
                    let written = variables.iter().cloned().collect();
                    self.record_writes(statement, written, &mut assigned);
                }
                Kind::Call(..) | Kind::Return => {
                    let mut written = Names::from(["stack".to_owned()]);
                    let keeps_locals = matches!(&statement.kind, Kind::Call(callee, after)
                        if *after != AfterCall::Return && *callee != self.procedure);
                    if !keeps_locals {
                        written.extend(self.procedure_locals.iter().cloned());
                    }
                    self.record_writes(statement, written, &mut assigned);
                    needs_label = true;
                }
                Kind::Goto(_) => needs_label = true,
                Kind::Await | Kind::Print | Kind::Assert | Kind::Skip => {}
            }
        }
        (assigned, needs_label || body.iter().any(|statement| statement.label.is_some()))
    }

    /// Starts a new step if a variable would be assigned twice in the current one.
    fn record_writes(&mut self, statement: &mut Statement, written: Names, assigned: &mut Names) {
        if !assigned.is_disjoint(&written) {
            self.require_label(statement);
            assigned.clear();
        }
        assigned.extend(written);
    }

    fn require_label(&mut self, statement: &mut Statement) {
        while statement.label.is_none() {
            self.n_generated += 1;
            let label = format!("{}{}", self.root, self.n_generated);
            statement.label = Some(label).filter(|label| !self.taken.contains(label));
        }
    }
}
