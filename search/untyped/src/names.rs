//! The names that a formula at the end of the module may use, and the text of terms in these names.

use std::cell::RefCell;
use std::collections::BTreeSet;

use indexmap::{IndexMap, IndexSet};
use kernel::Source;
use kernel::check::Checker;
use kernel::term::{Level, Term};
use lang::ast::UnitKind;

use crate::text::{literal, operation};

/// The constants, variables and definitions without parameters of a module and of the user's modules that it extends.
pub(crate) fn declared(source: &Source) -> Vec<String> {
    let (mut declarations, mut definitions) = (Vec::new(), Vec::new());
    let (mut modules, mut n_read) = (IndexSet::from([source.root.name.text.as_str()]), 0);
    while let Some(name) = modules.get_index(n_read).copied() {
        n_read += 1;
        let mut all = [&source.root].into_iter().chain(&source.library);
        let Some(module) = all.find(|it| it.name.text == name && !it.standard) else { continue };

        modules.extend(module.extends.iter().map(|it| it.text.as_str()));
        for unit in &module.units {
            match &unit.kind {
                UnitKind::Variables(names) => declarations.extend(names.iter().map(|it| &it.text)),
                UnitKind::Constants(all) => {
                    declarations.extend(all.iter().filter(|it| it.arity == 0).map(|it| &it.name.text));
                }
                UnitKind::Operator(it) if it.params.is_empty() => definitions.push(&it.name.text),
                _ => {}
            }
        }
    }
    declarations.into_iter().chain(definitions).cloned().collect()
}

/// Gives terms their text.
pub(crate) struct Names {
    /// The first name of each term that has one.
    pub(crate) of_terms: IndexMap<Term, String>,
    /// The words of the module, which a bound variable avoids.
    words: BTreeSet<String>,
    constants: RefCell<IndexMap<Term, Option<String>>>,
}

impl Names {
    /// The checker must have been loaded with the `declared` names as formulas.
    pub(crate) fn new(source: &Source, declared: &[String], checker: &mut Checker<'_>) -> Self {
        let mut of_terms = IndexMap::new();
        for name in declared {
            if let Ok(term) = checker.term(name) {
                of_terms.entry(term).or_insert_with(|| name.clone());
            }
        }

        let words = source
            .sources
            .files
            .iter()
            .flat_map(|it| it.text.split(|c: char| !c.is_alphanumeric() && c != '_'));
        Self { of_terms, words: words.map(str::to_owned).collect(), constants: RefCell::default() }
    }

    /// A name for the bound variable with this number.
    pub(crate) fn bound(&self, number: usize) -> String {
        let mut name = format!("k{number}");
        while self.words.contains(&name) {
            name.push('_');
        }
        name
    }

    /// The text of a constant value, as an operand of any operator.
    pub(crate) fn constant(&self, term: &Term) -> Option<String> {
        if term.level > Level::Constant {
            return None;
        }
        if let Some(known) = self.constants.borrow().get(term) {
            return known.clone();
        }

        let text = literal(term).or_else(|| self.of_terms.get(term).cloned()).or_else(|| self.compound(term));
        self.constants.borrow_mut().insert(term.clone(), text.clone());
        text
    }

    fn compound(&self, term: &Term) -> Option<String> {
        let args: Vec<String> = term.args.iter().map(|it| self.constant(it)).collect::<Option<_>>()?;
        operation(&term.op, &args)
    }
}
