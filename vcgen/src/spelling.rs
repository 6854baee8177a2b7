//! Prints formulas with unambiguous names: distinct free variables have distinct names, and no bound variable
//! shadows another variable.

use std::collections::{BTreeMap, BTreeSet};

use lang::print_typed;
use lang::typed::{Expr, LocalId, Module};

use crate::expr;
use crate::program::Program;

/// The printed names of the variables in a set of formulas.
#[derive(Debug)]
pub struct Spelling {
    module: Module,
    free: BTreeMap<LocalId, String>,
}

impl Spelling {
    /// Chooses names for these formulas. A free variable has the same name in all of them.
    pub fn new<'a>(program: &Program, formulas: impl IntoIterator<Item = &'a Expr>) -> Self {
        let mut module = program.module_with_locals();
        let mut free: BTreeMap<LocalId, String> = BTreeMap::new();
        let mut taken: BTreeSet<String> = BTreeSet::new();
        for local in formulas.into_iter().flat_map(expr::free_locals) {
            if free.contains_key(&local) {
                continue;
            }
            let name = unused_name(&module.locals[local].name, |name| taken.contains(name));
            taken.insert(name.clone());
            module.locals[local].name.clone_from(&name);
            free.insert(local, name);
        }
        Self { module, free }
    }

    /// A formula, or another expression, on one line.
    pub fn text(&mut self, shown: &Expr) -> String {
        let mut in_scope: Vec<String> =
            expr::free_locals(shown).iter().filter_map(|local| self.free.get(local).cloned()).collect();
        self.name_bound_variables(shown, &mut in_scope, &mut BTreeSet::new());
        print_typed::expr(&self.module, shown)
    }

    fn name_bound_variables(
        &mut self,
        node: &Expr,
        in_scope: &mut Vec<String>,
        named: &mut BTreeSet<LocalId>,
    ) {
        let n_around = in_scope.len();
        for binder in node.binders() {
            if !self.free.contains_key(&binder.local) && named.insert(binder.local) {
                let plain = without_suffix(&self.module.locals[binder.local].name).to_owned();
                self.module.locals[binder.local].name =
                    unused_name(&plain, |name| in_scope.iter().any(|taken| taken == name));
            }
            in_scope.push(self.module.locals[binder.local].name.clone());
        }
        node.for_each_child(&mut |child| self.name_bound_variables(child, in_scope, named));
        in_scope.truncate(n_around);
    }
}

/// A name without its disambiguating suffix.
fn without_suffix(name: &str) -> &str {
    match name.rsplit_once('_') {
        Some((plain, number)) if !plain.is_empty() && number.parse::<u32>().is_ok() => plain,
        Some(_) | None => name,
    }
}

/// `x`, or `x_2`, `x_3`, ..., whichever is the first that is not taken.
fn unused_name(name: &str, is_taken: impl Fn(&str) -> bool) -> String {
    let numbered = (2..).map(|number| format!("{name}_{number}"));
    let mut all = std::iter::once(name.to_owned()).chain(numbered);
    all.find(|name| !is_taken(name)).unwrap_or_else(|| name.to_owned())
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn suffixes_disambiguate_names() {
        assert_eq!(unused_name("x", |name| ["x", "x_2"].contains(&name)), "x_3");
        assert_eq!(unused_name("x", |_| false), "x");
        assert_eq!(without_suffix("x_3"), "x");
        assert_eq!(without_suffix("x_y"), "x_y");
        assert_eq!(without_suffix("_1"), "_1");
    }
}
