//! Resolves the items after `BY`, `USE` and `HIDE`. A name selects a claim or a definition, and any other formula is a goal.
#![allow(clippy::wildcard_enum_match_arm, reason = "few expressions are names")]

use super::Context;
use crate::ast;
use crate::resolve::errors::ResolveError;
use crate::resolve::scope::Meaning;
use crate::resolve::{Resolver, defined_name};
use crate::resolved::DefId;
use crate::resolved::proofs::Citations;

/// Adds citations to those that are usable, or removes them.
pub(super) fn apply(usable: &mut Citations, named: Citations, is_hidden: bool) {
    if is_hidden {
        usable.claims.retain(|it| !named.claims.contains(it));
        usable.defs.retain(|it| !named.defs.contains(it));
        usable.pragmas.retain(|it| !named.pragmas.contains(it));
    } else {
        usable.claims.extend(named.claims);
        usable.defs.extend(named.defs);
        usable.pragmas.extend(named.pragmas);
    }
}

impl<'a> Resolver<'a> {
    /// Records that the definition of a unit needs a citation, and returns it.
    pub(in crate::resolve) fn make_opaque(&mut self, unit: &ast::Unit) -> Option<DefId> {
        let Meaning::Def { id, .. } = self.scope.get(&defined_name(unit)?.0)?.meaning else { return None };
        self.out.proofs.opaque.insert(id);
        Some(id)
    }

    pub(super) fn cite(&mut self, context: &mut Context, written: &'a ast::Citations, is_hidden: bool) {
        let (named, formulas) = self.citations(Some(context), written);
        let mut only = &named.claims | &context.bounds;
        apply(&mut context.usable, named, is_hidden);

        for written in formulas.into_iter().filter(|_| !is_hidden) {
            let formula = self.expr(written);
            let id = self.condition(context, &formula);
            only.insert(id);

            // A part of a claim, such as `Lemma!2`, usually follows from it.
            let mut whole = Citations::default();
            if let ast::ExprKind::Path(steps) = &*written.kind
                && let ast::Selector::Name(name) = &steps[0].selector
            {
                self.cite_name(Some(context), name, &mut whole);
            }
            if let Some(leaf) = self.out.proofs.claims[id].leaf() {
                let leaf = &mut self.out.proofs.leaves[leaf];
                leaf.span = written.span;
                leaf.proof_span = written.span;
                leaf.citations.claims.extend(whole.claims);
            }
        }
        if written.only && !is_hidden {
            context.usable.claims = only;
            context.usable.is_only = true;
        }
    }

    /// What is cited by name, and the other formulas.
    pub(super) fn citations(
        &mut self,
        context: Option<&Context>,
        written: &'a ast::Citations,
    ) -> (Citations, Vec<&'a ast::Expr>) {
        let (mut named, mut formulas) = (Citations::default(), Vec::new());
        for cited in &written.facts {
            match cited {
                ast::Cited::Expr(item) if self.cite_item(context, item, &mut named) => {}
                ast::Cited::Expr(formula) => formulas.push(formula),
                ast::Cited::Module(name) => {
                    let file = self.library.get(name.text.as_str()).map(|it| it.span.file);
                    let all = self.elaboration.named.values();
                    named
                        .claims
                        .extend(all.filter(|id| Some(self.out.proofs.claims[**id].span.file) == file));
                }
            }
        }

        for cited in &written.defs {
            match cited {
                ast::Cited::Expr(name) => named.defs.extend(self.cited_definitions(name)),
                ast::Cited::Module(name) => {
                    let file = self.library.get(name.text.as_str()).map(|it| it.span.file);
                    named.defs.extend(
                        self.out
                            .proofs
                            .opaque
                            .iter()
                            .filter(|id| Some(self.out.defs[**id].span.file) == file),
                    );
                }
            }
        }
        (named, formulas)
    }

    /// Returns whether the item is the name of a claim or a pragma.
    fn cite_item(&mut self, context: Option<&Context>, item: &'a ast::Expr, named: &mut Citations) -> bool {
        match &*item.kind {
            ast::ExprKind::Paren(inner) => self.cite_item(context, inner, named),
            ast::ExprKind::Name(name) | ast::ExprKind::Apply { operator: name, .. } => {
                self.cite_name(context, name, named)
            }
            ast::ExprKind::Path(steps) => {
                match (steps.last().map(|it| &it.selector), self.path_head(steps)) {
                    (Some(ast::Selector::Name(name)), Some(meaning)) => {
                        self.cite_meaning(name, &meaning, named)
                    }
                    _ => false,
                }
            }
            _ => false,
        }
    }

    fn cite_name(&mut self, context: Option<&Context>, name: &ast::Name, named: &mut Citations) -> bool {
        let meaning = self.scope.get(&name.text).map(|it| it.meaning.clone());
        let Some(context) = context.filter(|_| name.text.starts_with('<')) else {
            return meaning.is_some_and(|it| self.cite_meaning(name, &it, named));
        };

        let proofs = &self.out.proofs;
        named.claims.extend(proofs.context(context.last).filter(|id| proofs.claims[*id].name == name.text));
        if !context.steps.contains(&name.text) {
            self.errors.push(ResolveError::UnknownFact {
                name: name.text.clone(),
                at: name.span,
                similar: None,
            });
        }
        true
    }

    fn cite_meaning(&self, name: &ast::Name, meaning: &Meaning, named: &mut Citations) -> bool {
        match meaning {
            Meaning::Pragma { .. } => named.pragmas.extend([name.text.clone()]),
            Meaning::Def { id, .. } if self.elaboration.named.contains_key(id) => {
                named.claims.extend([self.elaboration.named[id]]);
            }
            _ => return false,
        }
        true
    }
}
