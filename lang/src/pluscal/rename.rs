//! Name resolution as `pcal.trans` does it: renames clashing symbols, and closes the call graph.
//!
//! Invariant: a clashing symbol gets `_`, then letters of the name of its routine (process or procedure),
//! then digits, until it is unique.

use std::collections::BTreeMap;

use indexmap::{IndexMap, IndexSet};

use super::tree::{AfterCall, Algorithm, Kind, Routine, labels, visit_mut};
use crate::ast::Name;

/// The kinds of symbol in the order of renaming; the discriminant is the digit that is appended.
#[derive(Clone, Copy, PartialEq, Eq, PartialOrd, Ord, Hash)]
enum Class {
    Global,
    Label,
    Procedure,
    Process,
    ProcessVariable,
    ProcedureVariable,
    Parameter,
}

/// The new name of each symbol, by class, enclosing routine and old name.
struct Symbols(IndexMap<(Class, String, String), String>);

/// Returns a sentence for each renaming.
pub(super) fn resolve_names(algorithm: &mut Algorithm) -> Vec<String> {
    let symbols = Symbols::new(algorithm);
    for procedure in &mut algorithm.procedures {
        symbols.rename_routine(procedure, Class::Procedure);
    }
    for process in &mut algorithm.processes {
        symbols.rename_routine(process, Class::Process);
    }
    if !algorithm.is_uniprocess() {
        close_call_graph(algorithm);
    }
    symbols.describe_changes()
}

impl Symbols {
    fn new(algorithm: &Algorithm) -> Self {
        let mut symbols = IndexMap::new();
        let mut declare = |class, scope: &str, name: &str| {
            symbols.insert((class, scope.to_owned(), name.to_owned()), name.to_owned());
        };
        declare(Class::Global, "", "pc");
        if !algorithm.procedures.is_empty() {
            declare(Class::Global, "", "stack");
        }
        algorithm.variables.iter().for_each(|variable| declare(Class::Global, "", &variable.name.text));
        for (routines, class, local_class) in [
            (&algorithm.procedures, Class::Procedure, Class::ProcedureVariable),
            (&algorithm.processes, Class::Process, Class::ProcessVariable),
        ] {
            for Routine { name: Name { text: name, .. }, variables, parameters, body, .. } in routines {
                declare(class, "", name);
                for variable in variables {
                    declare(local_class, name, &variable.name.text);
                }
                for parameter in parameters {
                    declare(Class::Parameter, name, &parameter.name.text);
                }
                for label in labels(body) {
                    declare(Class::Label, name, &label.text);
                }
            }
        }
        symbols.sort_by(|left, _, right, _| left.0.cmp(&right.0));
        let mut n_uses = BTreeMap::<String, usize>::new();
        symbols.values().for_each(|name| *n_uses.entry(name.clone()).or_default() += 1);
        for ((class, scope, _), name) in symbols.iter_mut().filter(|(key, _)| key.0 != Class::Global) {
            n_uses.entry(name.clone()).and_modify(|count| *count -= 1);
            let mut suffix = "_".chars().chain(scope.chars());
            while n_uses.get(name).is_some_and(|count| *count > 0) {
                name.push(suffix.next().unwrap_or(char::from(b'0' + *class as u8)));
            }
            *n_uses.entry(name.clone()).or_default() += 1;
        }
        Self(symbols)
    }

    fn get(&self, classes: &[Class], scope: &str, name: &str) -> Option<&String> {
        classes.iter().find_map(|&class| self.0.get(&(class, scope.to_owned(), name.to_owned())))
    }

    /// A sentence for each symbol that gets a new name.
    fn describe_changes(&self) -> Vec<String> {
        let changed = self.0.iter().filter(|((.., old), new)| old != *new);
        let describe = |((class, scope, old), new): (&(Class, String, String), &String)| {
            let what = match class {
                Class::Label => "Label",
                Class::Procedure => "Procedure",
                Class::Process => "Process",
                Class::Global | Class::ProcessVariable | Class::ProcedureVariable => "Variable",
                Class::Parameter => "Parameter",
            };
            let of = if scope.is_empty() { "" } else { " of " };
            format!("{what} {old}{of}{scope} changed to {new}")
        };
        changed.map(describe).collect()
    }

    fn rename_routine(&self, routine: &mut Routine, class: Class) {
        const LOCALS: &[Class] = &[Class::ProcedureVariable, Class::Parameter, Class::ProcessVariable];
        let scope = routine.name.text.clone();
        let rename = |classes: &[Class], scope: &str, name: &mut String| {
            self.get(classes, scope, name).into_iter().for_each(|new| name.clone_from(new));
        };
        let rename_local = |name: &mut String| rename(LOCALS, &scope, name);
        let rename_label = |name: &mut String| rename(&[Class::Label], &scope, name);
        let rename_callee = |name: &mut String| rename(&[Class::Procedure], "", name);

        rename(&[class], "", &mut routine.name.text);
        for local in routine.variables.iter_mut().chain(&mut routine.parameters) {
            rename_local(&mut local.name.text);
            local.value.rename(rename_local);
        }
        let marks = &mut routine.marks;
        marks.minus_labels.iter_mut().chain(&mut marks.plus_labels).for_each(rename_label);
        marks.callees.iter_mut().for_each(rename_callee);

        visit_mut(&mut routine.body, &mut |statement| {
            statement.label.iter_mut().for_each(|label| rename_label(&mut label.text));
            statement.operands.iter_mut().for_each(|operand| operand.rename(rename_local));
            if let Kind::Assign(variables) = &mut statement.kind {
                for variable in variables {
                    rename_local(&mut variable.text);
                }
            }
            if let Kind::Goto(label) | Kind::Call(_, AfterCall::Goto(label)) = &mut statement.kind {
                rename_label(&mut label.text);
            }
            if let Kind::Call(callee, _) = &mut statement.kind {
                rename_callee(&mut callee.text);
            }
        });
    }
}

/// Adds indirect callees: a procedure lists all in order of declaration, a process appends them to the direct
/// ones.
fn close_call_graph(algorithm: &mut Algorithm) {
    let direct: IndexMap<_, _> = algorithm
        .procedures
        .iter()
        .map(|procedure| (procedure.name.text.clone(), procedure.marks.callees.clone()))
        .collect();
    let reachable = |caller: &String| -> Vec<String> {
        let mut seen = IndexSet::new();
        let mut pending = vec![caller];
        while let Some(name) = pending.pop() {
            pending.extend(direct.get(name).into_iter().flatten().filter(|&callee| seen.insert(callee)));
        }
        direct.keys().filter(|name| seen.contains(name)).cloned().collect()
    };
    for procedure in &mut algorithm.procedures {
        procedure.marks.callees = reachable(&procedure.name.text);
    }
    for process in &mut algorithm.processes {
        let indirect = process.marks.callees.iter().flat_map(reachable);
        let callees: IndexSet<_> = process.marks.callees.iter().cloned().chain(indirect).collect();
        process.marks.callees = callees.into_iter().collect();
    }
}
