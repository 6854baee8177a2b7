//! Reproduces the changes that the PlusCal translator makes to its syntax tree while translating, because it
//! computes its checksum from the changed tree.
//!
//! In the branches of a step's last statement, it replaces jumps with assignments to `pc` and `stack`.
//! Invariant: the statements directly under a label or a `while` stay, because the translator works on copies
//! of them.

use super::expr::Expr;
use super::tree::{AfterCall, Algorithm, Kind, Routine, Statement, labels, n_unlabeled};

pub(super) fn lower(algorithm: &mut Algorithm) {
    let procedures = &algorithm.procedures.clone();
    for (procedure, current) in algorithm.procedures.iter_mut().zip(procedures) {
        Lowering { procedures, current }.lower_steps(&mut procedure.body, "Error");
    }
    for process in &mut algorithm.processes {
        Lowering { procedures, current: &Routine::default() }.lower_steps(&mut process.body, "Done");
    }
}

/// In all methods, `next` is the label that control reaches after the given statements.
struct Lowering<'a> {
    procedures: &'a [Routine],
    current: &'a Routine,
}

impl Lowering<'_> {
    /// Lowers a sequence that begins with a label.
    fn lower_steps(&self, statements: &mut [Statement], next: &str) {
        let mut next = next.to_owned();
        for step in statements.chunk_by_mut(|_, second| second.label.is_none()).rev() {
            let label = first_label(step, &next);
            if step[0].kind == Kind::While {
                let body = &mut step[0].bodies[0];
                let n_unlabeled = n_unlabeled(body);
                let (unlabeled, labeled) = body.split_at_mut(n_unlabeled);
                if let Some(last) = unlabeled.last_mut() {
                    self.lower_branches(last, &first_label(labeled, &label));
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
        let has_labels = statement.bodies.iter().any(|branch| !labels(branch).is_empty());
        if has_labels {
            statement.kind = if statement.kind == Kind::If { Kind::LabeledIf } else { Kind::LabeledEither };
        }
        let mut falling_through = Vec::new();
        let n_branches = statement.bodies.len();
        for branch in &mut statement.bodies {
            let mut labeled = branch.split_off(n_unlabeled(branch));
            let target = first_label(&labeled, next);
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
            branch.insert(end_idx, jump(&target));
        }
        false
    }

    /// Replaces the last statement of a branch. Returns whether `pc` is still unassigned.
    fn lower_last(&self, branch: &mut Vec<Statement>, next: &str) -> bool {
        let Some(mut last) = branch.pop() else { return true };
        if let Some(assignments) = self.lower_jump(&last, next) {
            branch.extend(assignments);
            return false;
        }
        let falls_through = self.lower_branches(&mut last, next);
        if matches!(last.kind, Kind::LabeledIf | Kind::LabeledEither) {
            // The labeled parts become actions of their own and leave the tree, so the checksum misses them.
            last.kind = if last.kind == Kind::LabeledIf { Kind::If } else { Kind::Either };
            for inner in &mut last.bodies {
                match n_unlabeled(inner) {
                    0 => *inner = vec![jump(&first_label(inner, next))],
                    n_kept => inner.truncate(n_kept),
                }
            }
        }
        branch.push(last);
        falls_through
    }

    /// The assignments for a `goto`, `return` or `call`.
    fn lower_jump(&self, statement: &Statement, next: &str) -> Option<Vec<Statement>> {
        let restore = |name: &str| (name.to_owned(), Expr::generate(&format!("Head(stack).{name}")));
        if let Kind::Goto(label) = &statement.kind {
            return Some(vec![jump(label)]);
        }
        if statement.kind == Kind::Return {
            let pop = ("stack".to_owned(), Expr::generate("Tail(stack)"));
            let parts = ["pc"].into_iter().chain(self.current.locals()).map(restore).chain([pop]);
            return Some(parts.map(|part| assign([part])).collect());
        }
        let Kind::Call(name, after) = &statement.kind else { return None };
        let callee = self.procedures.iter().find(|procedure| procedure.name == *name)?;
        let push = |pc: &str, below: &str| {
            let mut fields = vec![format!("procedure |-> \"{name}\""), format!("pc |-> {pc}")];
            fields.extend(callee.locals().map(|local| format!("{local} |-> {local}")));
            ("stack".to_owned(), Expr::generate(&format!("<<[{}]>>\n\\o {below}", fields.join(",\n"))))
        };
        let mut parts = match after {
            AfterCall::Next => vec![push(&format!("\"{next}\""), "stack")],
            AfterCall::Goto(label) => vec![push(&format!("\"{label}\""), "stack")],
            AfterCall::Return if *name == self.current.name => Vec::new(),
            AfterCall::Return => {
                let restored = self.current.variables.iter().map(|variable| restore(&variable.name));
                restored.chain([push("Head(stack).pc", "Tail(stack)")]).collect()
            }
        };
        let parameters = callee.parameters.iter().map(|parameter| parameter.name.clone());
        parts.extend(parameters.zip(statement.operands.iter().cloned()));
        let mut assignments = vec![assign(parts)];
        assignments
            .extend(callee.variables.iter().map(|local| assign([(local.name.clone(), local.value.clone())])));
        assignments.push(jump(&first_label(&callee.body, "")));
        Some(assignments)
    }
}

fn first_label(statements: &[Statement], default: &str) -> String {
    statements.first().and_then(|first| first.label.as_deref()).unwrap_or(default).to_owned()
}

fn jump(label: &str) -> Statement {
    assign([("pc".to_owned(), Expr::generate(&format!("\"{label}\"")))])
}

fn assign(parts: impl IntoIterator<Item = (String, Expr)>) -> Statement {
    let (variables, values): (Vec<_>, Vec<_>) = parts.into_iter().unzip();
    let operands = values.into_iter().flat_map(|value| [Expr::default(), value]).collect();
    Statement::new(Kind::Assign(variables), operands, Vec::new())
}
