//! Names the bound variables of a conjunct, following the module's names for values of the same role and
//! avoiding every name in scope.
#![allow(clippy::wildcard_enum_match_arm, reason = "few forms bind names")]

use std::collections::BTreeMap;

use eval::substitute::substitute;
use indexmap::IndexSet;
use lang::print_typed::expr as print;
use lang::sort::Sort;
use lang::typed::{Binder, Expr, ExprKind as K, LocalId, Module};
use vcgen::expr::map_children;

use crate::expr::name;
use crate::vocabulary::roles::{Part, Role};
use crate::vocabulary::{Usage, Vocabulary};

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
    pub(super) fn give(&mut self, local: LocalId, set: &Expr, role: Option<Role>) {
        let Self { module, vocabulary, taken } = self;
        let of_set = || {
            let (_, domain) = vocabulary
                .all(Usage::Domain)
                .find(|(_, own)| print(module, &own.body) == print(module, set))?;
            Some(vocabulary.roles.clone().part(domain.role, Part::Element))
        };
        let symbol = &module.locals[local];
        let usual = match symbol.sort {
            Sort::Record(_) | Sort::Tuple(_) => "m",
            Sort::Int => "i",
            _ => "x",
        };
        let written = role.or_else(of_set).and_then(|role| vocabulary.written.get(&role));
        let mut known =
            std::iter::once(&symbol.name).chain(written.into_iter().flatten()).map(String::as_str);
        let is_fit = |own: &&str| {
            *own != "self" && own.starts_with(char::is_alphabetic) && own.chars().all(char::is_alphanumeric)
        };
        let stem =
            known.find(is_fit).unwrap_or(usual).trim_end_matches(|c: char| c.is_ascii_digit()).to_owned();
        // By convention `q` follows `p`, unless the module uses `q` for another role.
        let next = match stem.as_bytes() {
            [letter @ b'a'..=b'y'] if *letter != b'n' => Some(char::from(letter + 1).to_string()),
            _ => None,
        };
        let is_other = |own: &String| {
            vocabulary.written.values().any(|names| Some(names) != written && names.first() == Some(own))
        };
        let numbered = (2..).map(|number: u32| format!("{stem}{number}"));
        let mut all = [stem.clone()].into_iter().chain(next.filter(|own| !is_other(own))).chain(numbered);
        module.locals[local].name = all.find(|own| taken.insert(own.clone())).unwrap_or_default();
    }

    /// Names all variables bound inside an expression.
    pub(super) fn within(&mut self, e: &Expr) -> Expr {
        let n_taken = self.taken.len();
        let mut values = BTreeMap::new();
        let mut binders = e.binders().to_vec();
        for Binder { local, domain } in &mut binders {
            let fresh = self.module.locals.push(self.module.locals[*local].clone());
            self.give(fresh, domain.as_ref().unwrap_or(e), None);
            values.insert(std::mem::replace(local, fresh), name(self.module, fresh));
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
        let found = map_children(&Expr::new(kind, e.sort.clone(), e.span), &mut |child| self.within(child));
        self.taken.truncate(n_taken);
        found
    }
}
