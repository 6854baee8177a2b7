//! Decides whether the text of an implicit assumption means the same at the top level of the user's module.
//!
//! It does not if it names an operator that one theorem declares, as in `ASSUME NEW F(_) PROVE ...`, or if the module
//! gives its own meaning to a built-in name such as `Nat`.

use std::collections::BTreeSet;

use lang::ast::{self, ExprKind, UnitKind};
use lang::resolve::is_built_in_name;
use lang::source::Span;
use lang::typed::Module;

use crate::Problem;

/// Whether the text of an implicit assumption names no operator that a theorem declares. Only then may it be added
/// to the module for the kernel.
pub fn is_about_module(problem: &Problem, module: &Module, text: &str) -> bool {
    let is_in_theorem = |span: Span| {
        let mut theorems = units(problem).filter(|unit| matches!(unit.kind, UnitKind::Theorem(_)));
        theorems.any(|unit| unit.span.encloses(span))
    };
    let mut named = module.constants.iter().filter(|constant| words(text).any(|word| word == constant.name));
    !named.any(|constant| is_in_theorem(constant.span))
}

/// The statements of some implicit assumptions about sorts, and then of some others, as far as they may be added to the
/// module.
pub fn implicit_texts(
    problem: &Problem,
    sorts: &[String],
    others: &crate::ledger::Assumptions,
) -> Vec<String> {
    let may_be_added =
        |text: &&String| problem.typed.as_ref().is_some_and(|module| is_about_module(problem, module, text));
    let texts: indexmap::IndexSet<&String> =
        sorts.iter().chain(others.values()).filter(may_be_added).collect();
    texts.into_iter().cloned().collect()
}

/// The assumptions that the root module states word for word.
///
/// Sort inference recognizes only some forms as type assumptions. This covers the other forms that the report prints.
pub struct StatedAssumptions<'a> {
    problem: &'a Problem,
    module: &'a Module,
    /// The texts of the assumptions and of their conjuncts, without white space.
    texts: BTreeSet<String>,
}

impl<'a> StatedAssumptions<'a> {
    /// Those of a problem, whose typed module this is.
    pub fn of(module: &'a Module, problem: &'a Problem) -> Self {
        let mut pending = Vec::new();
        for unit in &problem.ast.units {
            if let UnitKind::Assume(assume) = &unit.kind {
                pending.push(&assume.body);
            }
        }

        // No other form is entered, since it may bind names.
        let mut texts = BTreeSet::new();
        while let Some(formula) = pending.pop() {
            texts.insert(without_spaces(problem.sources.text(formula.span)));
            if is_conjunction(formula) {
                formula.for_each_child(|conjunct| pending.push(conjunct));
            }
        }
        Self { problem, module, texts }
    }

    /// Whether the module states the implicit assumption with this text.
    pub fn contains(&self, text: &str) -> bool {
        self.texts.contains(&without_spaces(text))
            && is_about_module(self.problem, self.module, text)
            && !self.own_names().any(|name| is_built_in_name(name) && text.contains(name))
    }

    /// The names and symbols that the user's modules, or the configuration, declare or define.
    fn own_names(&self) -> impl Iterator<Item = &String> {
        let declared = units(self.problem).flat_map(|unit| match &unit.kind {
            UnitKind::Constants(constants) => constants.iter().map(|constant| &constant.name.text).collect(),
            UnitKind::Operator(definition) => vec![&definition.name.text],
            UnitKind::Function(definition) => vec![&definition.name.text],
            UnitKind::Variables(_)
            | UnitKind::Assume(_)
            | UnitKind::Theorem(_)
            | UnitKind::Recursive(_)
            | UnitKind::Instance(_)
            | UnitKind::InstanceDef(_)
            | UnitKind::Module(_)
            | UnitKind::Use(_) => Vec::new(),
        });
        let operators = self.module.operators.iter().map(|operator| &operator.name);
        declared.chain(operators).chain(self.module.constants.iter().map(|constant| &constant.name))
    }
}

/// The declarations of the user's modules.
fn units(problem: &Problem) -> impl Iterator<Item = &ast::Unit> {
    problem
        .library
        .iter()
        .filter(|module| !module.standard)
        .chain([&problem.ast])
        .flat_map(|module| &module.units)
}

fn is_conjunction(formula: &ast::Expr) -> bool {
    matches!(&*formula.kind, ExprKind::Paren(_) | ExprKind::Junction { conjunction: true, .. })
        || matches!(&*formula.kind, ExprKind::Infix { operator, .. } if operator.text == "/\\")
}

fn words(text: &str) -> impl Iterator<Item = &str> {
    text.split(|letter: char| !letter.is_alphanumeric() && letter != '_')
}

fn without_spaces(text: &str) -> String {
    text.split_whitespace().collect()
}
