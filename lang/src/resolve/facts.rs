//! Resolves assumptions and theorems: their names, statements and `BY` hints.

use super::errors::ResolveError;

use super::scope::{Meaning, ResolutionRole};
use super::{Resolver, modules};
use crate::resolved::{Def, DefId, Expr, Fact, Hints, Inherited, Level, Proof};
use crate::source::Span;

use crate::typed::{FactKind, Strategy};
use crate::{ast, print};

impl<'a> Resolver<'a> {
    pub(super) fn assume(&mut self, assume: &'a ast::Assume, unit: &ast::Unit) {
        if self.is_elaborating() {
            return self.elaborate_assumption(assume, unit);
        }
        let kind = if assume.axiom { FactKind::Axiom } else { FactKind::Assumption };
        let keyword = if assume.axiom { "AXIOM" } else { "ASSUME" };
        let inner = self.out.defs.len();
        let name = self.fact_name(assume.name.as_ref(), keyword);
        self.defining.push(name.clone());
        let statement = self.expr(&assume.body);
        self.defining.pop();
        if !self.has_facts() {
            let body_span = assume.body.span;
            return self.declare_named_formula(kind, assume.name.as_ref(), statement, body_span, inner, unit);
        }
        self.at_most(&statement, Level::Constant, "an assumption");
        self.reject_placeholders(&statement);
        let span = assume.name.as_ref().map_or(assume.body.span, |name| name.span);
        let root = self.is_root();
        let fact = Fact { name, kind, statement, proof: Proof::None, root, span };
        self.fact(fact, assume.name.as_ref(), unit);
    }

    pub(super) fn theorem(&mut self, theorem: &'a ast::Theorem, unit: &ast::Unit) {
        if self.is_elaborating() {
            return self.elaborate_theorem(theorem, unit);
        }
        if let Some(name) = theorem.name.as_ref().filter(|_| modules::is_library_theorem(unit, &self.library))
        {
            return self.declare(name, Meaning::Pragma { strategy: false }, unit.local);
        }

        let inner = self.out.defs.len();
        let name = self.fact_name(theorem.name.as_ref(), &theorem.keyword);
        self.defining.push(name.clone());
        let mark = self.scope.enter();
        let statement = self.statement(&theorem.statement).formula;
        let has_hints = self.has_facts() && !self.is_model_checking();
        let ranks = if has_hints { self.define_ranks(&theorem.proof, &statement) } else { Vec::new() };
        self.scope.leave(mark);
        self.defining.pop();
        let statement_span = theorem.statement.span();
        if !self.has_facts() {
            return self.declare_named_formula(
                FactKind::Theorem,
                theorem.name.as_ref(),
                statement,
                statement_span,
                inner,
                unit,
            );
        }
        self.reject_placeholders(&statement);
        let mut proof = self.proof(&theorem.proof);
        if let Proof::By(hints) = &mut proof {
            hints.defs.extend(ranks);
        }
        let span = theorem.name.as_ref().map_or(statement_span, |name| name.span);
        let root = self.is_root();

        let fact = Fact { name, kind: FactKind::Theorem, statement, proof, root, span };
        self.fact(fact, theorem.name.as_ref(), unit);
    }

    /// Whether the assumptions and theorems of the current module become facts.
    pub(super) fn has_facts(&self) -> bool {
        matches!(self.scope.role, ResolutionRole::Direct { facts: true })
    }

    /// Whether the current module is the root module.
    pub(super) fn is_root(&self) -> bool {
        self.open_modules.last().is_some_and(|module| module.name.text == self.out.name)
    }

    /// Declares an assumption or theorem that does not become a fact: its name denotes the formula, which is
    /// not assumed to hold.
    pub(super) fn declare_named_formula(
        &mut self,
        kind: FactKind,
        name: Option<&ast::Name>,
        statement: Expr,
        statement_span: Span,
        inner: usize,
        unit: &ast::Unit,
    ) {
        let (fact, span) = match name {
            Some(name) => (name.text.clone(), name.span),
            // Even unnamed assumptions of an instance are needed, because its theorems depend on them.
            None if kind != FactKind::Theorem && matches!(self.scope.role, ResolutionRole::Instance(_)) => {
                let prefix = &self.scope.prefix;
                let n_own = self.out.inherited.iter().filter(|known| known.prefix == *prefix).count();
                (format!("ASSUME@{}", n_own + 1), statement_span)
            }
            None => return,
        };
        // A prime on a constant has no effect, so what a module says with one need not hold of a substitute that changes.
        let is_preserved = !self.with_state_for_constant.contains(&self.scope.prefix)
            || (statement.level <= Level::State && !self.reaches_enabled(&statement));
        let full_name = format!("{}{fact}", self.scope.prefix);
        let meaning = self.define(full_name, Vec::new(), statement, span, inner, None);
        if let (Meaning::Def { id, captured, .. }, ResolutionRole::Instance(_), Some(module)) =
            (&meaning, &self.scope.role, self.open_modules.last())
        {
            let (prefix, module) = (self.scope.prefix.clone(), module.name.text.clone());
            if captured.is_empty() && is_preserved {
                let substitutes = self.substitutes();
                self.out.inherited.push(Inherited {
                    prefix,
                    module,
                    fact,
                    kind,
                    def: *id,
                    span,
                    substitutes,
                });
            } else if kind != FactKind::Theorem || is_omitted(unit) {
                // The other theorems may rest on it, and a copy from another instance with this prefix must not stand in.
                self.parametrised.insert(prefix);
            }
        }
        if let Some(name) = name {
            self.declare(name, meaning, unit.local);
        }
    }

    fn fact(&mut self, fact: Fact, name: Option<&ast::Name>, unit: &ast::Unit) {
        let position = self.out.facts.len();
        self.out.facts.push(fact);
        // If the module was resolved earlier without facts, the name is already declared as a formula.
        if let Some(name) = name
            && self.scope.get(&name.text).is_none_or(|known| known.span != Some(name.span))
        {
            self.declare(name, Meaning::Fact(position), unit.local);
        }
    }

    pub(super) fn fact_name(&self, name: Option<&ast::Name>, keyword: &str) -> String {
        if let Some(name) = name {
            return name.text.clone();
        }
        let prefix = format!("{keyword}@");
        let before = self.out.facts.iter().filter(|fact| fact.name.starts_with(&prefix)).count();
        format!("{prefix}{}", before + 1)
    }

    pub(super) fn proof(&mut self, proof: &'a ast::Proof) -> Proof {
        match &proof.kind {
            ast::ProofKind::None | ast::ProofKind::Obvious => Proof::None,
            ast::ProofKind::Omitted => Proof::Omitted(proof.span),
            ast::ProofKind::Structured(_) => Proof::Structured(proof.span),
            ast::ProofKind::By(ast::Citations { only, facts, defs }) => {
                let mut hints = Hints {
                    only: *only,
                    facts: Vec::new(),
                    defs: Vec::new(),
                    strategies: Vec::new(),
                    span: proof.span,
                };
                for fact in facts {
                    if let ast::Cited::Expr(fact) = fact {
                        self.resolve_cited_item(fact, &mut hints);
                    }
                }
                for def in defs {
                    if let ast::Cited::Expr(def) = def {
                        hints.defs.extend(self.cited_definitions(def));
                    }
                }
                Proof::By(hints)
            }
        }
    }

    /// Resolves one cited item between `BY` and `DEF`.
    #[expect(clippy::wildcard_enum_match_arm, reason = "only the kernel uses a cited formula")]
    pub(super) fn resolve_cited_item(&mut self, hint: &'a ast::Expr, hints: &mut Hints) {
        let (name, args) = match hint.kind.as_ref() {
            ast::ExprKind::Name(name) => (name, &[][..]),
            ast::ExprKind::Apply { operator, args } => (operator, args.as_slice()),
            ast::ExprKind::Paren(inner) => return self.resolve_cited_item(inner, hints),
            _ => return,
        };
        if let (Some(&position), true) = (self.fact_names.get(&name.text), args.is_empty()) {
            hints.facts.push(position);
            return;
        }
        match self.scope.get(&name.text).map(|entry| &entry.meaning) {
            Some(Meaning::Pragma { strategy: true }) => hints.strategies.push(Strategy {
                name: name.text.clone(),
                args: args.iter().map(print::expr).collect(),
                span: hint.span,
            }),
            Some(Meaning::Pragma { strategy: false } | Meaning::Broken | Meaning::Def { .. }) => {}
            Some(_) if !args.is_empty() => {}
            Some(_) | None => {
                let is_fact =
                    |meaning: &Meaning| matches!(meaning, Meaning::Fact(_) | Meaning::Pragma { .. });
                let similar = self.scope.closest_name(&name.text, is_fact);
                self.errors.push(ResolveError::UnknownFact {
                    name: name.text.clone(),
                    at: name.span,
                    similar,
                });
            }
        }
    }

    /// Resolves one name after `DEF` to its definition and the `LET` definitions inside it.
    #[expect(clippy::wildcard_enum_match_arm, reason = "only names have definitions")]
    pub(super) fn cited_definitions(&mut self, cited: &'a ast::Expr) -> Vec<DefId> {
        let meaning = match cited.kind.as_ref() {
            ast::ExprKind::Name(name) => {
                let Some(entry) = self.scope.get(&name.text) else {
                    self.report_unknown_name(name, name.span);
                    return Vec::new();
                };
                entry.meaning.clone()
            }
            ast::ExprKind::Path(steps) => match self.path_head(steps) {
                Some(meaning) => meaning,
                None => return Vec::new(),
            },
            _ => return Vec::new(),
        };
        let defs: Vec<DefId> = match meaning {
            Meaning::Def { id, .. } => vec![id],
            Meaning::Template { template, .. } => self.templates.made_from(template).collect(),
            Meaning::Instance(instance) => {
                let meanings = instance.exports.values().map(|entry| &entry.meaning);
                let id = |meaning: &Meaning| match meaning {
                    Meaning::Def { id, .. } => Some(*id),
                    _ => None,
                };
                meanings.filter_map(id).collect()
            }
            _ => return Vec::new(),
        };
        let mut all = Vec::new();
        for id in defs {
            let owned = |(inner, def): (DefId, &Def)| (def.owner == Some(id)).then_some(inner);
            all.push(id);
            all.extend(self.out.defs.iter_enumerated().filter_map(owned));
        }
        all
    }
}

/// Whether a unit is a theorem whose proof is `OMITTED`, so that it counts as an assumption.
fn is_omitted(unit: &ast::Unit) -> bool {
    matches!(&unit.kind, ast::UnitKind::Theorem(theorem) if matches!(theorem.proof.kind, ast::ProofKind::Omitted))
}
