//! Renders an algorithm, after the rewriting in `lower.rs`, as the TLA+ record whose CRC-32 is
//! `chksum(pcal)`.
//!
//! Invariant: the templates agree with those of `pcal.trans` byte for byte, including their irregular
//! spacing. In them, `\r` is a line break that is indented when nested; line breaks inside expressions are
//! not.

use crate::pluscal::expr::Expr;
use crate::pluscal::options::Settings;
use crate::pluscal::tree::{
    AfterCall, Algorithm, Declaration, Kind, Routine, Statement, first_label, n_unlabeled,
};

pub(super) fn render_algorithm(algorithm: &Algorithm, settings: &Settings) -> String {
    let render_all =
        |routines: &[Routine]| list(routines.iter().map(|routine| render_routine(routine, settings)));
    let (template, main) = if algorithm.is_uniprocess() {
        (
            "[type     |-> \"uniprocess\", \r name  |-> \"@\", \r decls  |-> @,\r defs   |-> @,\r \
             prcds  |-> @,\r body  |-> @]",
            Renderer { routine: "", is_translated: true }.render_steps(&algorithm.processes[0].body),
        )
    } else {
        (
            "[type    |-> \"multiprocess\", \r name  |-> \"@\", \r decls |-> @,\r defs  |-> @,\r \
             prcds |-> @,\r procs |-> @]",
            render_all(&algorithm.processes),
        )
    };
    let variables = render_declarations(&algorithm.variables);
    let definitions = render_expr(&algorithm.definitions);
    let procedures = render_all(&algorithm.procedures);
    fill(template, &[&algorithm.name.text, &variables, &definitions, &procedures, &main]).replace('\r', "\n")
}

fn render_routine(routine: &Routine, settings: &Settings) -> String {
    let [minus, plus, callees] =
        [&routine.marks.minus_labels, &routine.marks.plus_labels, &routine.marks.callees]
            .map(|names| names.iter().map(|name| format!("\"{name}\"")).collect::<Vec<_>>().join(", "));
    let lists =
        format!("minusLabels |-> <<{minus}>>, plusLabels |-><<{plus}>>, proceduresCalled |-><<{callees}>>,");
    let (annotations, signature) = match &routine.header {
        Some(header) => (
            format!(
                "\r fairness |-> \"{}\", {lists}",
                header.fairness.or(settings.process_fairness()).unwrap_or("unfair")
            ),
            fill(" eqOrIn |-> @,\r id     |-> @", &[relation(header.is_set), &render_expr(&header.id)]),
        ),
        None => (format!(" \r{lists}"), fill(" params |-> @", &[&render_declarations(&routine.parameters)])),
    };
    let annotations = if settings.is_legacy() { " " } else { &annotations };
    let body = Renderer { routine: &routine.name.text, is_translated: true }.render_steps(&routine.body);
    let rest = fill(" decls  |-> @,\r body   |-> @]", &[&render_declarations(&routine.variables), &body]);
    format!("[name   |-> \"{}\",{annotations}\r{signature},\r{rest}", routine.name.text)
}

fn render_declarations(declarations: &[Declaration]) -> String {
    list(declarations.iter().map(|Declaration { name, is_set, value }| {
        fill(
            "[var |-> \"@\", eqOrIn |-> @, val |-> @]",
            &[&name.text, relation(*is_set), &render_expr(value)],
        )
    }))
}

#[derive(Clone, Copy)]
struct Renderer<'a> {
    routine: &'a str,
    /// Whether the statements reach code generation, which sorts simultaneous assignments in place.
    is_translated: bool,
}

impl Renderer<'_> {
    fn render_steps(self, statements: &[Statement]) -> String {
        list(statements.chunk_by(|_, second| second.label.is_none()).map(|step| {
            let label = first_label(step, "");
            fill("[label |-> \"@\",\r stmts |-> @]", &[label, &self.render_sequence(step)])
        }))
    }

    fn render_sequence(mut self, statements: &[Statement]) -> String {
        list(statements.iter().map(|statement| {
            let rendered = self.render_statement(statement);
            self.is_translated &= !statement.is_infinite_loop();
            rendered
        }))
    }

    /// Renders the statements before the first label, and the steps from there on.
    fn render_split(self, statements: &[Statement]) -> [String; 2] {
        let (unlabeled, labeled) = statements.split_at(n_unlabeled(statements));
        [self.render_sequence(unlabeled), self.render_steps(labeled)]
    }

    fn render_statement(self, statement: &Statement) -> String {
        let Statement { kind, operands, bodies, .. } = statement;
        let operand = &operands.first().map_or_default(render_expr);
        let body = |idx: usize| self.render_sequence(&bodies[idx]);
        match kind {
            Kind::Assign(_) => {
                let mut parts: Vec<_> = statement.assignments().collect();
                if self.is_translated {
                    parts.sort_by_key(|(variable, ..)| &variable.text);
                }
                let parts = parts.into_iter().map(|(variable, subscript, value)| {
                    let template = "[lhs |-> [var |-> \"@\", sub |-> @],\r rhs |-> @]";
                    fill(template, &[&variable.text, &render_expr(subscript), &render_expr(value)])
                });
                fill("[type |-> \"assignment\",\r ass  |-> @]", &[&list(parts)])
            }
            Kind::If => fill(
                "[type    |-> \"if\", \r test    |-> @,\r then |-> @,\r else |-> @]",
                &[operand, &body(0), &body(1)],
            ),
            Kind::Either => {
                let branches: Vec<_> = (0..bodies.len()).map(body).collect();
                fill("[type |-> \"either\", \r ors  |-> << @ >>]", &[&branches.join(", \r")])
            }
            Kind::LabeledIf => {
                let [then, otherwise] = [0, 1].map(|idx| self.render_split(&bodies[idx]));
                fill(
                    "[type      |-> \"labelIf\",\r test      |-> @,\r unlabThen |-> @,\r labThen   |-> @,\r \
                     unlabElse |-> @,\r labElse   |-> @]\r",
                    &[operand, &then[0], &then[1], &otherwise[0], &otherwise[1]],
                )
            }
            Kind::LabeledEither => {
                let clauses = bodies.iter().map(|branch| {
                    let [unlabeled, labeled] = self.render_split(branch);
                    fill("[unlabOr |-> @,\r labOr   |-> @]\r", &[&unlabeled, &labeled])
                });
                fill("[type    |-> \"labelEither\",\r clauses |-> @]\r", &[&list(clauses)])
            }
            Kind::While => {
                let [unlabeled, labeled] = self.render_split(&bodies[0]);
                let template = "[type    |-> \"while\", \r test    |-> @,\r labDo   |-> @,\r unlabDo |-> @]";
                fill(template, &[operand, &labeled, &unlabeled])
            }
            Kind::With { variable, is_set } => fill(
                "[type   |-> \"with\", \r var    |-> \"@\",\r eqOrIn |-> @,\r exp    |-> @,\r do     |-> @]",
                &[&variable.text, relation(*is_set), operand, &body(0)],
            ),
            Kind::Await => format!("[type |-> \"when\", \r exp |-> {operand}]"),
            Kind::Print => format!("[type |-> \"print\", \r exp |-> {operand}]"),
            Kind::Assert => format!("[type |-> \"assert\", \r exp |-> {operand}]"),
            Kind::Skip => "[type |-> \"skip\"]".to_owned(),
            Kind::Goto(label) => format!("[type |-> \"goto\",  to |-> \"{}\"]", label.text),
            Kind::Return => format!("[type |-> \"return\", from |-> \"{}\"]", self.routine),
            Kind::Call(callee, after) => {
                let (kind, field, value, indent, end) = match after {
                    AfterCall::Next => ("call", "returnTo", "", " ", "]"),
                    AfterCall::Goto(label) => ("callGoto", "after", label.text.as_str(), "", "]\r"),
                    AfterCall::Return => ("callReturn", "from", self.routine, "", "]\r"),
                };
                let arguments = list(operands.iter().map(render_expr)) + end;
                let head = format!("[type     |-> \"{kind}\",\r {field:8} |-> \"@\",\r to       |-> \"@\",");
                fill(&format!("{head}\r{indent}args     |-> @"), &[value, &callee.text, &arguments])
            }
        }
    }
}

fn render_expr(expr: &Expr) -> String {
    let mut rendered = "<< ".to_owned();
    for (idx, (atom, column)) in expr.atoms.iter().zip(expr.checksum_columns()).enumerate() {
        rendered += &"\n".repeat(atom.n_breaks);
        rendered += if idx == 0 { "" } else { ", " };
        let quoted = match atom.text.as_str() {
            r"\/" => format!(r#""(col{column}) \\/""#),
            r"/\" => format!(r#""(col{column}) /\\""#),
            string if string.starts_with('"') => format!(r#""\"", {string}, "\"""#),
            symbol if symbol.starts_with('\\') => format!(r#""\{symbol}""#),
            text => format!("\"{text}\""),
        };
        rendered += &quoted;
    }
    rendered + " >>"
}

fn relation(is_set: bool) -> &'static str {
    if is_set { r#""\\in""# } else { r#""=""# }
}

fn list(items: impl Iterator<Item = String>) -> String {
    fill("<<@>>", &[&items.collect::<Vec<_>>().join(", \r")])
}

/// Replaces each `@` with a value, whose lines are indented to the column of the `@`.
fn fill(template: &str, values: &[&str]) -> String {
    let mut filled = String::new();
    for (literal, value) in template.split('@').zip(values.iter().chain(&[""])) {
        let column = literal.rsplit('\r').next().map_or(0, str::len);
        filled += literal;
        filled += &value.replace('\r', &format!("\r{:column$}", ""));
    }
    filled
}
