//! Reproduces the changes that `pcal.trans` makes to its syntax tree while translating, because it
//! computes its checksum from the changed tree.
//!
//! In the branches of a step's last statement, it replaces jumps with assignments to `pc` and `stack`.
//! Invariant: the statements directly under a label or a `while` stay, because `pcal.trans` works on copies
//! of them.

use crate::pluscal::jumps::{expand_jump, jump};
use crate::pluscal::tree::{Algorithm, Kind, Routine, Statement, first_label, n_unlabeled};

pub(super) fn lower(algorithm: &mut Algorithm) {
    let original = &algorithm.clone();
    for (procedure, current) in algorithm.procedures.iter_mut().zip(&original.procedures) {
        Lowering { original, current }.lower_steps(&mut procedure.body, "Error");
    }
    for (process, current) in algorithm.processes.iter_mut().zip(&original.processes) {
        Lowering { original, current }.lower_steps(&mut process.body, "Done");
    }
}

/// In all methods, `next` is the label that control reaches after the given statements.
struct Lowering<'a> {
    original: &'a Algorithm,
    current: &'a Routine,
}

impl Lowering<'_> {
    /// Lowers a sequence that begins with a label.
    fn lower_steps(&self, statements: &mut [Statement], next: &str) {
        let mut next = next.to_owned();
        for step in statements.chunk_by_mut(|_, second| second.label.is_none()).rev() {
            let label = first_label(step, &next).to_owned();
            if step[0].kind == Kind::While {
                let body = &mut step[0].bodies[0];
                let n_unlabeled = n_unlabeled(body);
                let (unlabeled, labeled) = body.split_at_mut(n_unlabeled);
                if let Some(last) = unlabeled.last_mut() {
                    self.lower_branches(last, first_label(labeled, &label));
                }
                self.lower_steps(labeled, &label);
            }
            if let Some(last) = step.last_mut() {
                self.lower_branches(last, &next);
            }
            next = label;
        }
    }

    /// Lowers the branches of a step's last statement. Returns whether `pc` is still unassigned.
    fn lower_branches(&self, statement: &mut Statement, next: &str) -> bool {
        if let Kind::With { .. } = statement.kind {
            return self.lower_last(&mut statement.bodies[0], next);
        }
        if !matches!(statement.kind, Kind::If | Kind::Either) {
            return true;
        }
        let has_labels = statement.has_inner_label();
        if has_labels {
            statement.kind = if statement.kind == Kind::If { Kind::LabeledIf } else { Kind::LabeledEither };
        }
        let mut falling_through = Vec::new();
        let n_branches = statement.bodies.len();
        for branch in &mut statement.bodies {
            let mut labeled = branch.split_off(n_unlabeled(branch));
            let target = first_label(&labeled, next).to_owned();
            let falls_through = self.lower_last(branch, &target);
            self.lower_steps(&mut labeled, next);
            let end_idx = branch.len();
            branch.extend(labeled);
            // The jump of a labeled `if` or `either` reaches the tree only after some other statement.
            if falls_through && !(has_labels && end_idx == 0) {
                falling_through.push((branch, end_idx, target));
            }
        }
        if !has_labels && falling_through.len() == n_branches {
            return true;
        }
        for (branch, end_idx, target) in falling_through {
            branch.insert(end_idx, jump(&target, statement.span));
        }
        false
    }

    /// Replaces the last statement of a branch. Returns whether `pc` is still unassigned.
    fn lower_last(&self, branch: &mut Vec<Statement>, next: &str) -> bool {
        let Some(mut last) = branch.pop() else { return true };
        if let Some(assignments) = expand_jump(self.original, self.current, &last, next) {
            branch.extend(assignments);
            return false;
        }
        let falls_through = self.lower_branches(&mut last, next);
        if matches!(last.kind, Kind::LabeledIf | Kind::LabeledEither) {
            // The labeled parts become actions of their own and leave the tree, so the checksum misses them.
            last.kind = if last.kind == Kind::LabeledIf { Kind::If } else { Kind::Either };
            for inner in &mut last.bodies {
                match n_unlabeled(inner) {
                    0 => *inner = vec![jump(first_label(inner, next), last.span)],
                    n_kept => inner.truncate(n_kept),
                }
            }
        }
        branch.push(last);
        falls_through
    }
}
