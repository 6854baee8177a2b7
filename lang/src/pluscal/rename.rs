//! Name resolution as the translator does it: renames clashing symbols, and closes the call graph.
//!
//! Invariant: a clashing symbol gets `_`, then letters of the name of its routine (process or procedure),
//! then digits, until it is unique.

use std::collections::BTreeMap;

use indexmap::{IndexMap, IndexSet};

use super::expr::Expr;
use super::tree::{Algorithm, Kind, Routine, labels, visit_mut};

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

pub(super) fn resolve_names(algorithm: &mut Algorithm) {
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
        algorithm.variables.iter().for_each(|variable| declare(Class::Global, "", &variable.name));
        for (routines, class, local_class) in [
            (&algorithm.procedures, Class::Procedure, Class::ProcedureVariable),
            (&algorithm.processes, Class::Process, Class::ProcessVariable),
        ] {
            for Routine { name, variables, parameters, body, .. } in routines {
                declare(class, "", name);
                for variable in variables {
                    declare(local_class, name, &variable.name);
                }
                for parameter in parameters {
                    declare(Class::Parameter, name, &parameter.name);
                }
                for label in labels(body) {
                    declare(Class::Label, name, &label);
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

    fn rename_routine(&self, routine: &mut Routine, class: Class) {
        const LOCALS: &[Class] = &[Class::ProcedureVariable, Class::Parameter, Class::ProcessVariable];
        let scope = routine.name.clone();
        let rename = |classes: &[Class], name: &mut String| {
            self.get(classes, &scope, name).into_iter().for_each(|new| name.clone_from(new));
        };
        let rename_in = |expr: &mut Expr| {
            expr.substitute(|name| self.get(LOCALS, &scope, name).map(|new| Expr::generate(new)));
        };
        for local in routine.variables.iter_mut().chain(&mut routine.parameters) {
            rename(LOCALS, &mut local.name);
            rename_in(&mut local.value);
        }
        for label in routine.minus_labels.iter_mut().chain(&mut routine.plus_labels) {
            rename(&[Class::Label], label);
        }
        visit_mut(&mut routine.body, &mut |statement| {
            statement.label.iter_mut().for_each(|label| rename(&[Class::Label], label));
            statement.operands.iter_mut().for_each(rename_in);
            if let Kind::Assign(variables) = &mut statement.kind {
                for variable in variables {
                    rename(LOCALS, variable);
                }
            } else if let Kind::Goto(label) = &mut statement.kind {
                rename(&[Class::Label], label);
            } else if let Kind::Call(callee, _) = &mut statement.kind {
                // The translator does not rename the label in `call p(); goto l`.
                rename(&[Class::Procedure], callee);
            }
        });
        self.get(&[class], "", &scope).into_iter().for_each(|new| routine.name.clone_from(new));
    }
}

/// Adds indirect callees: a procedure lists all in order of declaration, a process appends them to the direct
/// ones.
fn close_call_graph(algorithm: &mut Algorithm) {
    let direct: IndexMap<_, _> = algorithm
        .procedures
        .iter()
        .map(|procedure| (procedure.name.clone(), procedure.callees.clone()))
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
        procedure.callees = reachable(&procedure.name);
    }
    for process in &mut algorithm.processes {
        let indirect = process.callees.iter().flat_map(reachable);
        let callees: IndexSet<_> = process.callees.iter().cloned().chain(indirect).collect();
        process.callees = callees.into_iter().collect();
    }
}
