//! Translates the statements of an action to a formula.
//!
//! Invariant: every path through the formula gives each variable exactly one next value, and a variable is
//! primed in the expressions that follow its assignment.

use std::collections::BTreeMap;

use super::{Generator, VariableKind};
use crate::ast::Name;
use crate::diag::Diagnostic;
use crate::pluscal::errors::{ASSIGNMENT, Fallible, suggest};
use crate::pluscal::expr::Expr;
use crate::pluscal::tree::{Kind, Statement, descendants};
use crate::source::Span;

/// Variables that are assigned, each with a statement that assigns it.
pub(super) type Assigned = BTreeMap<String, Span>;

/// The variable, subscript and value of a part of an assignment.
type Update<'a> = (&'a Name, &'a Expr, &'a Expr);

/// The variables that a conjunction leaves unchanged, and the label or statement to which that is attributed.
struct Unchanged {
    variables: Vec<String>,
    span: Span,
}

/// What the translation of a statement depends on.
#[derive(Clone)]
struct Context<'a> {
    /// `[self]`, or the identifier of a single process in brackets; `None` in a uniprocess algorithm.
    subscript: Option<&'a Expr>,
    /// The variables that are assigned earlier in the step.
    assigned: Assigned,
}

impl Generator<'_> {
    /// Writes the body of an action; what it leaves unchanged is attributed to its `label`.
    pub(super) fn write_action(
        &mut self,
        body: &[Statement],
        subscript: Option<&Expr>,
        label: Span,
    ) -> Fallible<()> {
        let assigned = assigned_in(body);
        let unchanged = self.select_variables(|name| !assigned.contains_key(name));
        let mut context = Context { subscript, assigned: Assigned::new() };
        self.write_conjunction(body, &Unchanged { variables: unchanged, span: label }, false, &mut context)
    }

    /// A copy of `expr` with a prime on each assigned variable, and `subscript` on each per-process one.
    pub(super) fn decorate(&mut self, expr: &Expr, subscript: Option<&Expr>, assigned: &Assigned) -> Expr {
        let cost = subscript.map_or(0, Expr::size);
        let mut decorated = expr.clone();
        decorated.decorate(|atom| {
            let kind = self.variables.get(&atom.text).map(|variable| variable.kind);
            let is_generated_control = kind == Some(VariableKind::Control) && atom.origins.is_empty();
            let is_function = is_generated_control || kind == Some(VariableKind::PerProcess);
            if is_function {
                self.subscript_budget = self.subscript_budget.saturating_sub(cost);
            }
            let is_primed = !is_generated_control && assigned.contains_key(&atom.text);
            (is_primed, subscript.filter(|_| is_function && self.subscript_budget > 0))
        });
        decorated
    }

    fn select_variables(&self, is_selected: impl Fn(&str) -> bool) -> Vec<String> {
        self.variables.keys().filter(|name| is_selected(name)).cloned().collect()
    }

    /// Writes statements, and that some variables are unchanged. A single conjunct has a bullet only in a
    /// branch.
    fn write_conjunction(
        &mut self,
        body: &[Statement],
        unchanged: &Unchanged,
        is_branch: bool,
        context: &mut Context<'_>,
    ) -> Fallible<()> {
        let margin = self.out.column();
        let n_conjuncts = body.len().max(1) + usize::from(!unchanged.variables.is_empty());
        let bullet = if is_branch || n_conjuncts > 1 { "/\\ " } else { "" };
        self.out.put(bullet);
        if body.is_empty() {
            self.out.put("TRUE");
        }
        for (idx, statement) in body.iter().enumerate() {
            if idx > 0 {
                self.out.line(margin);
                self.out.put(bullet);
            }
            self.out.enter(statement.span);
            self.write_statement(statement, context)?;
            self.out.leave();
            self.check_size(statement.site())?;
        }

        if !unchanged.variables.is_empty() {
            self.out.line(margin);
            self.out.put(bullet);
            self.write_unchanged(&unchanged.variables, unchanged.span);
        }
        Ok(())
    }

    fn write_unchanged(&mut self, variables: &[String], span: Span) {
        self.out.enter(span);
        match variables {
            [only] if only.len() <= 5 => self.out.put(&format!("{only}' = {only}")),
            [only] => self.out.put(&format!("UNCHANGED {only}")),
            _ => {
                self.out.put("UNCHANGED << ");
                self.out.names(variables.iter().map(|name| (name.as_str(), span)));
                self.out.put(" >>");
            }
        }
        self.out.leave();
    }

    fn write_statement(&mut self, statement: &Statement, context: &mut Context<'_>) -> Fallible<()> {
        let margin = self.out.column();
        match &statement.kind {
            Kind::Assign(_) => self.write_assignment(statement, context)?,
            Kind::If | Kind::LabeledIf => {
                self.out.put("IF ");
                self.write_operand(statement, context);
                self.write_branches(statement, context, |generator, idx| {
                    generator.out.line(margin + 3);
                    generator.out.put(if idx == 0 { "THEN " } else { "ELSE " });
                })?;
            }
            Kind::Either | Kind::LabeledEither => {
                self.write_branches(statement, context, |generator, idx| {
                    if idx > 0 {
                        generator.out.line(margin);
                    }
                    generator.out.put("\\/ ");
                })?;
            }
            Kind::With { variable, is_set } => {
                let (binder, relation, end) =
                    if *is_set { ("\\E ", " \\in ", ":") } else { ("LET ", " == ", " IN") };
                self.out.put(binder);
                self.out.put_at(&variable.text, variable.span);
                self.out.put(relation);
                self.write_operand(statement, context);
                self.out.put(end);
                self.out.line(margin + 2);
                self.write_conjunction(
                    &statement.bodies[0],
                    &Unchanged { variables: Vec::new(), span: statement.span },
                    false,
                    context,
                )?;
            }
            Kind::Await => self.write_operand(statement, context),
            Kind::Print => {
                self.out.put("PrintT(");
                self.write_operand(statement, context);
                self.out.put(")");
            }
            Kind::Assert => self.write_assertion(statement, context),
            Kind::Skip => self.out.put("TRUE"),
            Kind::While | Kind::Goto(_) | Kind::Return | Kind::Call(..) => {
                unreachable!("an action has no loops or jumps")
            }
        }
        Ok(())
    }

    fn write_operand(&mut self, statement: &Statement, context: &Context<'_>) {
        let (start, operand) = (self.out.offset(), &statement.operands[0]);
        self.write_expr(operand, context);
        self.operands.extend(operand.span.map(|span| (start..self.out.offset(), span)));
    }

    fn write_expr(&mut self, expr: &Expr, context: &Context<'_>) {
        let decorated = self.decorate(expr, context.subscript, &context.assigned);
        self.out.expr(&decorated);
    }

    /// Writes the branches of an `if` or an `either`. Each leaves unchanged what only the others assign.
    fn write_branches(
        &mut self,
        statement: &Statement,
        context: &mut Context<'_>,
        begin_branch: impl Fn(&mut Self, usize),
    ) -> Fallible<()> {
        let in_any = assigned_in(std::slice::from_ref(statement));
        for (idx, body) in statement.bodies.iter().enumerate() {
            let in_this = assigned_in(body);
            let unchanged =
                self.select_variables(|name| in_any.contains_key(name) && !in_this.contains_key(name));
            begin_branch(self, idx);
            self.write_conjunction(
                body,
                &Unchanged { variables: unchanged, span: statement.span },
                true,
                &mut context.clone(),
            )?;
        }
        context.assigned.extend(in_any);
        Ok(())
    }

    fn write_assertion(&mut self, statement: &Statement, context: &Context<'_>) {
        let describe = |span| {
            let (line, column) = self.source.position(span);
            format!("line {line}, column {column}")
        };
        let call = statement.macro_call.map(|call| format!(" of macro called at {}", describe(call)));
        let message =
            format!("\"Failure of assertion at {}{}.\")", describe(statement.span), call.unwrap_or_default());

        self.out.put("Assert(");
        let margin = self.out.column();
        self.write_operand(statement, context);
        self.out.put(",");
        self.out.space_or_line(message.len() + 1, margin);
        self.out.put(&message);
    }

    /// Writes a simultaneous assignment, as one conjunct for each variable in alphabetical order.
    fn write_assignment(&mut self, statement: &Statement, context: &mut Context<'_>) -> Fallible<()> {
        let mut updates: Vec<Update<'_>> = statement.assignments().collect();
        updates.sort_by_key(|(variable, ..)| &variable.text);
        let groups: Vec<_> = updates.chunk_by(|first, second| first.0.text == second.0.text).collect();
        if groups.is_empty() {
            // A procedure without parameters calls itself and returns.
            self.out.put("TRUE");
        }

        let margin = self.out.column();
        for (idx, group) in groups.iter().enumerate() {
            if idx > 0 {
                self.out.line(margin);
            }
            self.out.put(if groups.len() > 1 { "/\\ " } else { "" });
            let kind = self.check_target(group, statement, context)?;
            let is_function = matches!(kind, VariableKind::Control | VariableKind::PerProcess);
            let start = self.out.offset();
            self.write_updates(group, context.subscript.filter(|_| is_function), context);
            self.operands.extend(group[0].2.span.map(|span| (start..self.out.offset(), span)));
        }
        context
            .assigned
            .extend(updates.iter().map(|(variable, ..)| (variable.text.clone(), statement.site())));
        Ok(())
    }

    /// Checks that the variable of some updates is declared and may be assigned, and returns its kind.
    fn check_target(
        &self,
        updates: &[Update<'_>],
        statement: &Statement,
        context: &Context<'_>,
    ) -> Fallible<VariableKind> {
        let Name { text: name, span } = updates[0].0;
        let Some(variable) = self.variables.get(name) else {
            let help = suggest(name, self.variables.keys(), "declare it after `variables`");
            let message = format!("`{name}` is assigned, but is not a variable of the algorithm");
            return Err(Diagnostic::error(ASSIGNMENT, message, *span, "").help(help).into());
        };

        let message = || format!("`{name}` is assigned twice in one step");
        if let Some(first) = context.assigned.get(name) {
            let help = if name == "pc" { "jump with `goto`" } else { "put a label between the assignments" };
            return Err(Diagnostic::error(ASSIGNMENT, message(), statement.site(), "assigned again here")
                .because(*first, "first assigned here")
                .help(help)
                .into());
        }
        if updates.len() > 1 && updates.iter().any(|(_, subscript, _)| subscript.atoms.is_empty()) {
            let help = "`||` can assign several parts of a variable, but not the whole and a part";
            return Err(Diagnostic::error(ASSIGNMENT, message(), statement.span, "").help(help).into());
        }
        Ok(variable.kind)
    }

    /// Writes the next value of one variable; `process` is its subscript if it is a function of the process.
    fn write_updates(&mut self, updates: &[Update<'_>], process: Option<&Expr>, context: &Context<'_>) {
        let (variable, subscript, value) = updates[0];
        self.out.put_at(&format!("{}'", variable.text), variable.span);
        self.out.put(" = ");
        if process.is_none() && subscript.atoms.is_empty() {
            let decorated = self.decorate(value, context.subscript, &context.assigned);
            return self.out.operand(&decorated);
        }

        self.out.put("[");
        self.out.put_at(&variable.text, variable.span);
        self.out.put(" EXCEPT ");
        let margin = self.out.column();
        for (idx, (_, subscript, value)) in updates.iter().enumerate() {
            if idx > 0 {
                self.out.put(",");
                self.out.line(margin);
            }
            self.out.put("!");
            if let Some(process) = process {
                self.out.expr(process);
            }
            self.write_expr(subscript, context);
            self.out.put(" = ");
            self.write_expr(value, context);
        }
        self.out.put("]");
    }
}

/// The variables that some path through the statements assigns.
fn assigned_in(body: &[Statement]) -> Assigned {
    let mut assigned = Assigned::new();
    for statement in descendants(body) {
        assigned
            .extend(statement.assignments().map(|(variable, ..)| (variable.text.clone(), statement.site())));
    }
    assigned
}
