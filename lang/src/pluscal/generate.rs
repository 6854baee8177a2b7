//! Writes the TLA+ translation of a checked and renamed algorithm: the declarations, `Init` and the actions.
//!
//! Invariant: the definitions have the names, the order and the syntax trees that `pcal.trans` gives them, up
//! to parentheses and the nesting of junctions.

use std::ops::Range;

use indexmap::IndexMap;

use super::actions::{self, Action};
use super::errors::{Fallible, NAME, too_large};
use super::expr::Expr;
use super::options::Settings;
use super::source::Source;
use super::tree::{Algorithm, Declaration, Kind, ProcessHeader, Routine, first_label};
use super::writer::{PlaceMap, Writer};
use crate::ast::Name;
use crate::diag::Diagnostic;
use crate::source::Span;

mod specification;
mod statements;

/// The limit on the total size of the subscripts `[self]`, in which `self` may be any expression.
const SUBSCRIPT_BUDGET: usize = 2_000_000;

/// The text of a translation, and its relation to the algorithm.
pub(super) struct Generated {
    /// The lines between `BEGIN TRANSLATION` and `END TRANSLATION`.
    pub(super) text: String,
    pub(super) places: PlaceMap,
    /// For each condition and each assignment, its text in the translation, and the span of the condition or
    /// the value in the algorithm.
    pub(super) operands: Vec<(Range<usize>, Span)>,
    /// Whether `Next` is the only action, and not a disjunction of actions.
    pub(super) is_next_an_action: bool,
}

/// Writes the translation; `renamings` become comments.
pub(super) fn generate(
    source: &Source<'_>,
    algorithm: &Algorithm,
    settings: &Settings,
    renamings: &[String],
) -> Fallible<Generated> {
    let has_pc = needs_pc(algorithm, settings);
    let mut generator = Generator {
        source,
        algorithm,
        settings,
        has_pc,
        variables: collect_variables(source, algorithm, has_pc),
        out: Writer::new(source.keyword, settings.line_width()),
        operands: Vec::new(),
        subscript_budget: SUBSCRIPT_BUDGET,
    };
    if generator.variables.is_empty() {
        let message = format!("the algorithm `{}` has no variables", algorithm.name.text);
        let error =
            Diagnostic::error(NAME, message, algorithm.name.span, "a single loop needs no `pc` either");
        return Err(error.help("declare a variable").into());
    }

    for renaming in renamings {
        generator.out.put(&format!("\\* {renaming}"));
        generator.out.line(0);
    }
    generator.write_declarations();
    generator.write_init();
    let mut disjuncts = Vec::new();
    for procedure in &algorithm.procedures {
        disjuncts.extend(generator.write_routine(procedure, true)?);
    }
    for process in &algorithm.processes {
        disjuncts.extend(generator.write_routine(process, false)?);
    }
    generator.write_specification(&disjuncts);
    generator.check_size(algorithm.name.span)?;

    let (text, places) = generator.out.finish();
    let is_next_an_action = !has_pc && algorithm.is_uniprocess();
    Ok(Generated { text, places, operands: generator.operands, is_next_an_action })
}

struct Generator<'a> {
    source: &'a Source<'a>,
    algorithm: &'a Algorithm,
    settings: &'a Settings,
    has_pc: bool,
    /// The variables in the order of `vars`.
    variables: IndexMap<String, Variable>,
    out: Writer,
    operands: Vec<(Range<usize>, Span)>,
    subscript_budget: usize,
}

#[derive(Clone, Copy)]
struct Variable {
    span: Span,
    kind: VariableKind,
}

#[derive(Clone, Copy, PartialEq, Eq)]
enum VariableKind {
    /// `pc` or `stack`. With processes it is a function, which the algorithm's own expressions see as such.
    Control,
    Global,
    /// A local variable that exists once.
    Single,
    /// A local variable that is a function of the process.
    PerProcess,
}

fn collect_variables(source: &Source<'_>, algorithm: &Algorithm, has_pc: bool) -> IndexMap<String, Variable> {
    let control =
        |name: &str| (name.to_owned(), Variable { span: source.keyword, kind: VariableKind::Control });
    let declared = |Declaration { name, .. }: &Declaration, kind| {
        (name.text.clone(), Variable { span: name.span, kind })
    };

    let mut variables: IndexMap<_, _> = has_pc.then(|| control("pc")).into_iter().collect();
    variables.extend(algorithm.variables.iter().map(|variable| declared(variable, VariableKind::Global)));
    variables.extend(algorithm.procedures.first().map(|_| control("stack")));
    let has_processes = !algorithm.is_uniprocess();
    for routine in algorithm.routines() {
        let is_function = routine.header.as_ref().map_or(has_processes, |header| header.is_set);
        let kind = if is_function { VariableKind::PerProcess } else { VariableKind::Single };
        variables.extend(routine.parameters.iter().chain(&routine.variables).map(|it| declared(it, kind)));
    }
    variables
}

/// Whether a body is one `while TRUE`.
fn is_endless(process: &Routine) -> bool {
    matches!(&process.body[..], [only] if only.kind == Kind::While && only.operands[0].texts() == ["TRUE"])
}

/// Whether control can be anywhere but at the one label of each process, or a fairness condition names one.
fn needs_pc(algorithm: &Algorithm, settings: &Settings) -> bool {
    let is_one_action = |process: &Routine| {
        let is_marked = !process.marks.minus_labels.is_empty() || !process.marks.plus_labels.is_empty();
        is_endless(process) && !process.body[0].has_inner_label() && !is_marked
    };
    settings.is_legacy()
        || algorithm.has_goto
        || !algorithm.procedures.is_empty()
        || !algorithm.processes.iter().all(is_one_action)
}

impl<'a> Generator<'a> {
    /// The processes with their headers; none for a uniprocess algorithm.
    fn processes(&self) -> Vec<(&'a Routine, &'a ProcessHeader)> {
        self.algorithm
            .processes
            .iter()
            .filter_map(|process| Some((process, process.header.as_ref()?)))
            .collect()
    }

    fn check_size(&self, at: Span) -> Fallible<()> {
        if self.out.is_full() || self.subscript_budget == 0 {
            return Err(too_large("the translation is too long", at));
        }
        Ok(())
    }

    /// Writes everything before `Init`.
    fn write_declarations(&mut self) {
        if self.algorithm.has_default_value() {
            self.out.put("CONSTANT defaultInitValue");
            self.out.line(0);
        }

        // The `define` section sees only the global variables.
        let definitions = &self.algorithm.definitions;
        let has_definitions = !definitions.atoms.is_empty();
        let is_global = |it: &&Variable| matches!(it.kind, VariableKind::Control | VariableKind::Global);
        let n_early = self.variables.values().take_while(|it| !has_definitions || is_global(it)).count();
        self.write_variables(0..n_early);
        if has_definitions {
            self.out.put("(* define statement *)");
            self.out.line(0);
            self.out.expr(definitions);
            self.out.end_unit();
        }
        self.write_variables(n_early..self.variables.len());

        self.out.put("vars == << ");
        self.out.names(self.variables.iter().map(|(name, variable)| (name.as_str(), variable.span)));
        self.out.put(" >>");
        self.out.end_unit();

        let processes = self.processes();
        for (idx, (_, header)) in processes.iter().enumerate() {
            self.out.put(if idx == 0 { "ProcSet == " } else { " \\cup " });
            self.out.enter(header.span);
            self.out.put(if header.is_set { "(" } else { "{" });
            self.out.expr(&header.id);
            self.out.put(if header.is_set { ")" } else { "}" });
            self.out.leave();
        }
        if !processes.is_empty() {
            self.out.end_unit();
        }
    }

    fn write_variables(&mut self, idxs: Range<usize>) {
        if !idxs.is_empty() {
            self.out.put(if idxs.len() == 1 { "VARIABLE " } else { "VARIABLES " });
            self.out
                .names(self.variables[idxs].iter().map(|(name, variable)| (name.as_str(), variable.span)));
            self.out.end_unit();
        }
    }

    fn write_init(&mut self) {
        const MARGIN: usize = "Init == ".len();
        let algorithm = self.algorithm;
        let declaration =
            self.source.first_declaration().filter(|pair| pair[0].span.end < algorithm.span.end);
        self.out.enter(declaration.map_or(self.source.keyword, |pair| pair[0].span));
        self.out.put("Init == ");
        let start = self.out.offset();
        let begin_line = |out: &mut Writer, text: &str| {
            if out.offset() > start {
                out.line(MARGIN);
            }
            out.put(text);
        };

        if !algorithm.variables.is_empty() {
            begin_line(&mut self.out, "(* Global variables *)");
        }
        for variable in &algorithm.variables {
            begin_line(&mut self.out, "/\\ ");
            self.write_initial_value(variable, None);
        }

        let all_processes = Expr::generate("ProcSet");
        for routine in algorithm.routines().filter(|routine| routine.locals().next().is_some()) {
            let (what, domain) = match &routine.header {
                Some(header) => ("Process", header.is_set.then_some(&header.id)),
                None => ("Procedure", (!algorithm.is_uniprocess()).then_some(&all_processes)),
            };
            begin_line(&mut self.out, &format!("(* {what} {} *)", routine.name.text));
            for local in routine.parameters.iter().chain(&routine.variables) {
                begin_line(&mut self.out, "/\\ ");
                self.write_initial_value(local, domain);
            }
        }

        if !algorithm.procedures.is_empty() {
            let empty = if algorithm.is_uniprocess() { "<< >>" } else { "[self \\in ProcSet |-> << >>]" };
            begin_line(&mut self.out, &format!("/\\ stack = {empty}"));
        }
        if self.has_pc {
            begin_line(&mut self.out, "/\\ pc = ");
            self.write_initial_pc();
        }
        self.out.leave();
        self.out.end_unit();
    }

    /// Writes the conjunct of `Init` for a variable, which is a function if it has a `domain`.
    fn write_initial_value(&mut self, variable: &Declaration, domain: Option<&Expr>) {
        self.out.enter(variable.span());
        self.out.put_at(&variable.name.text, variable.name.span);
        self.out.put(if variable.is_set { " \\in " } else { " = " });
        if let Some(domain) = domain {
            // A set of functions binds no `self`, so its range refers to the variables of some process.
            let (opening, arrow, subscript) = if variable.is_set {
                ("[", " -> ", Expr::enclose("[CHOOSE self \\in (", domain, ") : TRUE]"))
            } else {
                ("[self \\in ", " |-> ", Expr::generate("[self]"))
            };
            let value = self.decorate(&variable.value, Some(&subscript), &statements::Assigned::new());
            self.out.put(opening);
            self.out.expr(domain);
            self.out.put(arrow);
            self.out.expr(&value);
            self.out.put("]");
        } else {
            self.out.operand(&variable.value);
        }
        self.out.leave();
    }

    fn write_initial_pc(&mut self) {
        let entry = |process: &Routine| format!("\"{}\"", first_label(&process.body, "Done"));
        let processes = self.processes();
        match &processes[..] {
            [] => self.out.put(&entry(&self.algorithm.processes[0])),
            [(only, _)] => self.out.put(&format!("[self \\in ProcSet |-> {}]", entry(only))),
            _ => {
                self.out.put("[self \\in ProcSet |-> CASE ");
                let margin = self.out.column().saturating_sub("[] ".len());
                for (idx, (process, header)) in processes.iter().enumerate() {
                    if idx > 0 {
                        self.out.line(margin);
                        self.out.put("[] ");
                    }
                    self.out.enter(header.span);
                    self.out.put(if header.is_set { "self \\in " } else { "self = " });
                    self.out.operand(&header.id);
                    self.out.put(&format!(" -> {}", entry(process)));
                    self.out.leave();
                }
                self.out.put("]");
            }
        }
    }

    /// Defines the actions of a routine, and their disjunction. Returns the disjuncts of `Next` among these
    /// that have no parameter.
    fn write_routine(&mut self, routine: &Routine, is_procedure: bool) -> Fallible<Vec<Name>> {
        let is_uniprocess = self.algorithm.is_uniprocess();
        let is_main = is_uniprocess && !is_procedure;
        let (parameter, subscript) = match &routine.header {
            Some(header) if !header.is_set => ("", Some(Expr::enclose("[", &header.id, "]"))),
            _ if is_uniprocess => ("", None),
            _ => ("(self)", Some(Expr::generate("[self]"))),
        };

        let last = if is_procedure { "Error" } else { "Done" };
        let mut labels = Vec::new();
        for Action { label, span, body } in actions::split(self.algorithm, routine, last, self.has_pc) {
            let name = match (self.has_pc, is_main) {
                (true, _) => &label.text,
                (false, true) => "Next",
                (false, false) => &routine.name.text,
            };
            self.out.enter(span);
            self.out.put_at(name, label.span);
            self.out.put_at(&format!("{parameter} == "), label.span);
            self.write_action(&body, subscript.as_ref(), label.span)?;
            self.out.leave();
            self.out.end_unit();
            labels.push(label);
        }
        if is_main {
            return Ok(labels);
        }

        if self.has_pc {
            self.out.enter(routine.header.as_ref().map_or(routine.name.span, |header| header.span));
            self.out.put_at(&routine.name.text, routine.name.span);
            self.out.put(&format!("{parameter} == "));
            self.write_disjunction(&labels, parameter);
            self.out.leave();
            self.out.end_unit();
        }
        Ok(parameter.is_empty().then(|| routine.name.clone()).into_iter().collect())
    }

    /// Writes `a \/ b \/ ...`, with `argument` after each name.
    fn write_disjunction<'n>(&mut self, names: impl IntoIterator<Item = &'n Name>, argument: &str) {
        let margin = self.out.column() + 3;
        for (idx, name) in names.into_iter().enumerate() {
            let disjunct = format!("{}{argument}", name.text);
            if idx > 0 {
                self.out.space_or_line(disjunct.len() + 6, margin);
                self.out.put("\\/ ");
            }
            self.out.put_at(&disjunct, name.span);
        }
    }
}
