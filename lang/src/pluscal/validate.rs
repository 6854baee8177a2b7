//! Checks the declarations of an algorithm, and the targets of its `goto`, `call` and `return` statements.

use indexmap::IndexMap;

use super::errors::{CALL, LABEL, NAME, duplicate, suggest, wrong_arity};
use super::tree::{AfterCall, Algorithm, Kind, Routine, Statement, descendants, labels};
use crate::ast::Name;
use crate::diag::Diagnostic;
use crate::source::Span;

type Declared<'a> = IndexMap<&'a String, Span>;

pub(super) fn validate(algorithm: &Algorithm) -> Vec<Diagnostic> {
    let mut validator =
        Validator { algorithm, has_default: algorithm.has_default_value(), errors: Vec::new() };
    let globals = algorithm.variables.iter().map(|variable| &variable.name);
    let globals = validator.declare("variable", globals, Declared::new());
    let mut names = Declared::new();
    for (what, routines) in [("procedure", &algorithm.procedures), ("process", &algorithm.processes)] {
        names = validator.declare(what, routines.iter().map(|routine| &routine.name), names);
        for routine in routines {
            let locals = routine.parameters.iter().chain(&routine.variables).map(|local| &local.name);
            validator.declare("variable", locals, globals.clone());
            validator.check_body(routine, what == "procedure");
        }
    }
    validator.errors
}

struct Validator<'a> {
    algorithm: &'a Algorithm,
    has_default: bool,
    errors: Vec<Diagnostic>,
}

impl<'a> Validator<'a> {
    /// Adds names to a scope, and reports those that it already has or that the translation reserves.
    fn declare(
        &mut self,
        what: &str,
        names: impl Iterator<Item = &'a Name>,
        mut scope: Declared<'a>,
    ) -> Declared<'a> {
        for name in names {
            let is_reserved = match name.text.as_str() {
                "pc" => what == "variable",
                "stack" => what == "variable" && !self.algorithm.procedures.is_empty(),
                "defaultInitValue" => self.has_default,
                _ => false,
            };
            if is_reserved {
                let message =
                    format!("the translation declares `{}`, so no {what} can have that name", name.text);
                self.errors.push(Diagnostic::error(NAME, message, name.span, "").help("rename it"));
            } else if let Some(first) = scope.insert(&name.text, name.span) {
                self.errors.push(duplicate(what, name, first));
            }
        }
        scope
    }

    fn check_body(&mut self, routine: &'a Routine, is_procedure: bool) {
        let labels = self.declare("label", labels(&routine.body), Declared::new());
        for statement in descendants(&routine.body) {
            if let Kind::Call(callee, _) = &statement.kind {
                self.check_call(callee, statement);
            }

            if let Kind::Goto(label) | Kind::Call(_, AfterCall::Goto(label)) = &statement.kind
                && label.text != "Done"
                && !labels.contains_key(&label.text)
            {
                let otherwise = "a `goto` reaches only `Done` and the labels of its own process or procedure";
                let error =
                    Diagnostic::error(LABEL, format!("unknown label `{}`", label.text), label.span, "");
                self.errors.push(error.help(suggest(&label.text, labels.keys().copied(), otherwise)));
            }

            if !is_procedure && matches!(statement.kind, Kind::Return | Kind::Call(_, AfterCall::Return)) {
                let error = Diagnostic::error(CALL, "`return` is outside a procedure", statement.site(), "");
                self.errors.push(error.help("a process ends with `goto Done`"));
            }
        }
    }

    fn check_call(&mut self, callee: &Name, call: &Statement) {
        let Some(procedure) = self.algorithm.procedure(&callee.text) else {
            let names = self.algorithm.procedures.iter().map(|known| &known.name.text);
            let help =
                suggest(&callee.text, names, "define it with `procedure`; a macro is used without `call`");
            let message = format!("unknown procedure `{}`", callee.text);
            self.errors.push(Diagnostic::error(CALL, message, callee.span, "called here").help(help));
            return;
        };

        let (n_parameters, n_arguments) = (procedure.parameters.len(), call.operands.len());
        if n_parameters != n_arguments {
            self.errors.push(wrong_arity(&procedure.name, n_parameters, n_arguments, call.span));
        }
    }
}
