//! Expands `goto`, `call` and `return` into assignments to `pc`, `stack` and the variables of procedures.

use super::expr::Expr;
use super::tree::{AfterCall, Algorithm, Kind, Routine, Statement, first_label};
use crate::ast::Name;
use crate::source::Span;

/// The assignments for a statement of `current`, if it is a jump. `next` is the label after the statement.
pub(super) fn expand_jump(
    algorithm: &Algorithm,
    current: &Routine,
    statement: &Statement,
    next: &str,
) -> Option<Vec<Statement>> {
    let span = statement.span;
    let restore = |name: &str| (name.to_owned(), Expr::generate(&format!("Head(stack).{name}")));
    if let Kind::Goto(label) = &statement.kind {
        return Some(vec![jump(&label.text, span)]);
    }
    if statement.kind == Kind::Return {
        let pop = ("stack".to_owned(), Expr::generate("Tail(stack)"));
        let saved = ["pc"].into_iter().chain(current.locals().map(|local| local.name.text.as_str()));
        return Some(saved.map(restore).chain([pop]).map(|part| assign([part], span)).collect());
    }

    let Kind::Call(name, after) = &statement.kind else { return None };
    let callee = algorithm.procedure(&name.text)?;
    let mut parts = match after {
        AfterCall::Next => vec![push_frame(callee, &format!("\"{next}\""), "stack")],
        AfterCall::Goto(label) => vec![push_frame(callee, &format!("\"{}\"", label.text), "stack")],
        AfterCall::Return if name.text == current.name.text => Vec::new(),
        AfterCall::Return => {
            let restored = current.variables.iter().map(|variable| restore(&variable.name.text));
            restored.chain([push_frame(callee, "Head(stack).pc", "Tail(stack)")]).collect()
        }
    };
    let parameters = callee.parameters.iter().map(|parameter| parameter.name.text.clone());
    parts.extend(parameters.zip(statement.operands.iter().cloned()));

    let initial = callee.variables.iter().map(|local| (local.name.text.clone(), local.value.clone()));
    let mut assignments = vec![assign(parts, span)];
    assignments.extend(initial.map(|part| assign([part], span)));
    assignments.push(jump(first_label(&callee.body, ""), span));
    Some(assignments)
}

/// The assignment `pc := "label"`.
pub(super) fn jump(label: &str, span: Span) -> Statement {
    assign([("pc".to_owned(), Expr::generate(&format!("\"{label}\"")))], span)
}

/// The variable `stack` and its value with a frame for `callee` on top of `below`.
fn push_frame(callee: &Routine, pc: &str, below: &str) -> (String, Expr) {
    let field = |name: &str, value: &str| format!("{name:9} |-> {value}");
    let mut fields = vec![field("procedure", &format!("\"{}\"", callee.name.text)), field("pc", pc)];
    fields.extend(callee.locals().map(|local| field(&local.name.text, &local.name.text)));
    ("stack".to_owned(), Expr::generate(&format!("<< [ {} ] >>\n\\o {below}", fields.join(",\n     "))))
}

fn assign(parts: impl IntoIterator<Item = (String, Expr)>, span: Span) -> Statement {
    let (variables, values): (Vec<_>, Vec<_>) =
        parts.into_iter().map(|(text, value)| (Name { text, span }, value)).unzip();
    let operands = values.into_iter().flat_map(|value| [Expr::default(), value]).collect();
    Statement::new(Kind::Assign(variables), operands, span)
}
