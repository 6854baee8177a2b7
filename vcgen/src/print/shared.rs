//! Prints the formulas of many obligations so that equal formulas have equal text, which can then be stored
//! once.
//!
//! Invariants: distinct free variables of an obligation have distinct names, and the name of a bound variable
//! is unique in its formula. The text of a closed formula depends only on the formula.

use std::collections::{BTreeMap, BTreeSet};

use indexmap::IndexSet;
use lang::print_typed;
use lang::typed::walk::bound_locals;
use lang::typed::{Expr, LocalId, Module};

use super::collect_locals;
use crate::obligation::{Hypothesis, Obligation};
use crate::program::Program;

/// Prints obligations of one program.
#[derive(Debug)]
pub struct SharedPrinter<'a> {
    program: &'a Program,
    module: Module,
}

/// An obligation as text.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Statement {
    /// The goal.
    pub goal: String,
    /// The requested hypotheses, each with its position in the obligation.
    pub hypotheses: Vec<(usize, String)>,
}

impl<'a> SharedPrinter<'a> {
    /// A printer for the obligations of a program.
    pub fn new(program: &'a Program) -> Self {
        Self { program, module: program.module_with_locals() }
    }

    /// The goal of an obligation, and the hypotheses that satisfy `is_wanted`.
    pub fn statement(
        &mut self,
        obligation: &Obligation,
        is_wanted: impl Fn(&Hypothesis) -> bool,
    ) -> Statement {
        let mut free = FreeNames::default();
        let goal = self.formula(&mut free, &obligation.goal);
        let wanted = obligation.hypotheses.iter().enumerate().filter(|(_, hypothesis)| is_wanted(hypothesis));
        let hypotheses = wanted
            .map(|(position, hypothesis)| (position, self.formula(&mut free, &hypothesis.formula)))
            .collect();
        Statement { goal, hypotheses }
    }

    /// A formula on one line, reusing the names that `free` has assigned to free variables.
    fn formula(&mut self, free: &mut FreeNames, formula: &Expr) -> String {
        let mut locals = IndexSet::new();
        collect_locals(formula, &mut locals);
        let bound: BTreeSet<LocalId> = bound_locals(formula).into_iter().collect();
        let (bound, free_locals): (Vec<LocalId>, Vec<LocalId>) =
            locals.into_iter().partition(|local| bound.contains(local));
        let mut taken: BTreeSet<String> = BTreeSet::new();
        for local in free_locals {
            let spelling = free.spelling(self.program, local);
            self.module.locals[local].name.clone_from(&spelling);
            taken.insert(spelling);
        }
        for local in bound {
            let spelling = unused_name(&self.program.local(local).name, &taken);
            self.module.locals[local].name.clone_from(&spelling);
            taken.insert(spelling);
        }
        print_typed::expr(&self.module, formula)
    }
}

/// The printed names of the free variables of an obligation.
#[derive(Debug, Default)]
struct FreeNames {
    spellings: BTreeMap<LocalId, String>,
    taken: BTreeSet<String>,
}

impl FreeNames {
    fn spelling(&mut self, program: &Program, local: LocalId) -> String {
        if let Some(known) = self.spellings.get(&local) {
            return known.clone();
        }
        let spelling = unused_name(&program.local(local).name, &self.taken);
        self.taken.insert(spelling.clone());
        self.spellings.insert(local, spelling.clone());
        spelling
    }
}

/// The name itself, or else the first of `name_2`, `name_3`, ... that is not taken.
fn unused_name(name: &str, taken: &BTreeSet<String>) -> String {
    if !taken.contains(name) {
        return name.to_owned();
    }
    let mut number = 2;
    loop {
        let numbered = format!("{name}_{number}");
        if !taken.contains(&numbered) {
            return numbered;
        }
        number += 1;
    }
}
