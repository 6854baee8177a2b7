//! Names the bound variables of a conjunct, following the module's names for values of the same role and
//! avoiding every name in scope.
//!
//! A *role* is a class of values that the module compares with or assigns to each other, such as ballots.
#![allow(clippy::wildcard_enum_match_arm, reason = "few forms bind names")]

use std::collections::BTreeMap;

use eval::substitute::substitute;
use indexmap::IndexSet;
use lang::print_typed::expr as print;
use lang::sort::Sort;
use lang::typed::{Binder, Expr, ExprKind as K, LocalId, Module};
use vcgen::expr::map_children;

use crate::expr::local_expr;
use crate::vocabulary::roles::{Part, Role};
use crate::vocabulary::{Vocabulary, WordKind};

/// Assigns names to bound variables.
pub(super) struct Namer<'a> {
    module: &'a mut Module,
    vocabulary: &'a Vocabulary,
    /// The names in scope, innermost last.
    taken: IndexSet<String>,
}

impl<'a> Namer<'a> {
    pub(super) fn new(module: &'a mut Module, vocabulary: &'a Vocabulary) -> Self {
        let operators = module.operators.iter().map(|operator| operator.name.clone());
        let symbols = module.constants.iter().chain(&module.variables).map(|symbol| symbol.name.clone());
        let taken = operators.chain(symbols).collect();
        Self { module, vocabulary, taken }
    }

    /// Names a variable that ranges over `set`, and brings the name into scope.
    pub(super) fn assign_name(&mut self, local: LocalId, set: &Expr, role: Option<Role>) {
        let Self { module, vocabulary, taken } = self;
        let of_set = || {
            let (_, domain) = vocabulary
                .words_of_kind(WordKind::Domain)
                .find(|(_, option)| print(module, &option.body) == print(module, set))?;
            Some(vocabulary.roles.clone().part(domain.role, Part::Element))
        };
        let symbol = &module.locals[local];
        let usual = match symbol.sort {
            Sort::Record(_) | Sort::Tuple(_) => "m",
            Sort::Int => "i",
            _ => "x",
        };
        let written = role.or_else(of_set).and_then(|role| vocabulary.binder_names.get(&role));
        let mut known =
            std::iter::once(&symbol.name).chain(written.into_iter().flatten()).map(String::as_str);
        let is_fit = |option: &&str| {
            *option != "self"
                && option.starts_with(char::is_alphabetic)
                && option.chars().all(char::is_alphanumeric)
        };
        let stem =
            known.find(is_fit).unwrap_or(usual).trim_end_matches(|c: char| c.is_ascii_digit()).to_owned();
        // By convention `q` follows `p`, unless the module uses `q` for another role.
        let next = match stem.as_bytes() {
            [letter @ b'a'..=b'y'] if *letter != b'n' => Some(char::from(letter + 1).to_string()),
            _ => None,
        };
        let is_other = |option: &String| {
            vocabulary
                .binder_names
                .values()
                .any(|names| Some(names) != written && names.first() == Some(option))
        };
        let numbered = (2..).map(|number: u32| format!("{stem}{number}"));
        let mut all =
            [stem.clone()].into_iter().chain(next.filter(|option| !is_other(option))).chain(numbered);
        module.locals[local].name = all.find(|option| taken.insert(option.clone())).unwrap_or_default();
    }

    /// Names all variables bound inside an expression.
    pub(super) fn name_binders(&mut self, e: &Expr) -> Expr {
        let n_taken = self.taken.len();
        let mut values = BTreeMap::new();
        let mut binders = e.binders().to_vec();
        for Binder { local, domain } in &mut binders {
            let fresh = self.module.locals.push(self.module.locals[*local].clone());
            self.assign_name(fresh, domain.as_ref().unwrap_or(e), None);
            values.insert(std::mem::replace(local, fresh), local_expr(self.module, fresh));
        }
        let renamed = |body: &Expr| substitute(body, &values);
        let kind = match &e.kind {
            K::Quantifier(quantifier, _, body) => K::Quantifier(*quantifier, binders, renamed(body)),
            K::SetMap(body, _) => K::SetMap(renamed(body), binders),
            K::Choose(_, body) => K::Choose(binders.remove(0), renamed(body)),
            K::SetFilter(_, body) => K::SetFilter(binders.remove(0), renamed(body)),
            K::Function(_, body) => K::Function(binders.remove(0), renamed(body)),
            other => other.clone(),
        };
        let named =
            map_children(&Expr::new(kind, e.sort.clone(), e.span), &mut |child| self.name_binders(child));
        self.taken.truncate(n_taken);
        named
    }
}
