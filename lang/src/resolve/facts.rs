//! Resolves assumptions and theorems: their names, statements and `BY` hints.

use super::errors::ResolveError;
use super::prime::unsupported;
use super::scope::{Meaning, ResolutionRole};
use super::{Resolver, name};
use crate::resolved::{
    Binder, Constant, Def, DefId, Expr, ExprKind, Fact, Hints, Inherited, Level, LocalId, Proof,
};
use crate::source::Span;
use crate::steps::Steps;
use crate::typed::{FactKind, Quantifier, Strategy};
use crate::{ast, print};

impl<'a> Resolver<'a> {
    pub(super) fn assume(&mut self, assume: &'a ast::Assume, unit: &ast::Unit) {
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
        let fact = Fact { name, kind, statement, proof: Proof::None, steps: Steps::default(), root, span };
        self.fact(fact, assume.name.as_ref(), unit);
    }

    pub(super) fn theorem(&mut self, theorem: &'a ast::Theorem, unit: &ast::Unit) {
        let inner = self.out.defs.len();
        let name = self.fact_name(theorem.name.as_ref(), &theorem.keyword);
        self.defining.push(name.clone());
        let mark = self.scope.enter();
        let (statement, n_assumed) = self.statement(&theorem.statement);
        let is_followed = self.has_facts() && self.followed.contains(&name);
        let outermost = if is_followed { self.steps_of(theorem, &statement) } else { Vec::new() };
        let has_hints = self.has_facts() && !self.is_model_checking();
        let ranks = if has_hints { self.define_ranks(&theorem.proof, &statement) } else { Vec::new() };
        self.scope.leave(mark);
        self.defining.pop();
        let statement_span = match &theorem.statement {
            ast::Statement::Formula(formula) => formula.span,
            ast::Statement::AssumeProve(sequent) => sequent.span,
        };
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
        let steps = Steps { n_assumed, outermost };
        let fact = Fact { name, kind: FactKind::Theorem, statement, proof, steps, root, span };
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
        let full_name = format!("{}{fact}", self.scope.prefix);
        let meaning = self.define(full_name, Vec::new(), statement, span, inner, None);
        if let (Meaning::Def { id, captured, .. }, ResolutionRole::Instance(_), Some(module)) =
            (&meaning, &self.scope.role, self.open_modules.last())
        {
            let (prefix, module) = (self.scope.prefix.clone(), module.name.text.clone());
            if captured.is_empty() {
                self.out.inherited.push(Inherited { prefix, module, fact, kind, def: *id, span });
            } else if kind != FactKind::Theorem {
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

    /// Resolves the statement of a theorem or step. Also returns how many of its leading quantifiers and
    /// premises come from an `ASSUME`; the variables introduced there stay in scope.
    pub(super) fn statement(&mut self, statement: &'a ast::Statement) -> (Expr, usize) {
        match statement {
            ast::Statement::Formula(formula) => (self.expr(formula), 0),
            ast::Statement::AssumeProve(sequent) => self.assume_prove(sequent),
        }
    }

    /// Like `statement`, for `ASSUME NEW x \in S, P PROVE Q`, which becomes `\A x \in S : P => Q`.
    pub(super) fn assume_prove(&mut self, sequent: &'a ast::AssumeProve) -> (Expr, usize) {
        /// One layer around the goal: a quantifier or a group of premises.
        enum Part {
            New(Vec<Binder>),
            Premise(Vec<Expr>),
        }
        if sequent.boxed {
            return (unsupported("`[]ASSUME ... []PROVE`", sequent.span, "state it as a formula"), 0);
        }
        let mut parts: Vec<Part> = Vec::new();
        let mut states: Vec<LocalId> = Vec::new();
        for assumption in &sequent.assumptions {
            match assumption {
                ast::Assumption::Formula(formula) => {
                    let premise = self.expr(formula);
                    match parts.last_mut() {
                        Some(Part::Premise(premises)) => premises.push(premise),
                        Some(Part::New(_)) | None => parts.push(Part::Premise(vec![premise])),
                    }
                }
                ast::Assumption::Sequent(inner) => {
                    let mark = self.scope.enter();
                    let (premise, _) = self.assume_prove(inner);
                    self.scope.leave(mark);
                    match parts.last_mut() {
                        Some(Part::Premise(premises)) => premises.push(premise),
                        Some(Part::New(_)) | None => parts.push(Part::Premise(vec![premise])),
                    }
                }
                ast::Assumption::New { level, name, arity, domain } => {
                    let is_constant = matches!(level.as_deref(), None | Some("CONSTANT"));
                    if *arity > 0 && is_constant && self.is_root() && self.has_facts() {
                        // Model the operator as a fresh uninterpreted constant. A proof for it holds for
                        // every operator, and later uses of the theorem see only this one instance.
                        let constant = Constant { name: self::name(name), arity: *arity };
                        let id = self.out.constants.push(constant);
                        self.bind(name, Meaning::Constant { id, arity: *arity });
                        continue;
                    }
                    let domain = domain.as_ref().map(|domain| self.expr(domain));
                    let is_state = level.as_deref() == Some("STATE");
                    // Mark a `STATE` variable as a parameter: a prime on it is then preserved and can be
                    // detected below.
                    let local = self.fresh(name, is_state);
                    states.extend(is_state.then_some(local));
                    let supported = *arity == 0 && (is_constant || is_state);
                    let meaning = if supported {
                        Meaning::Local(local)
                    } else {
                        let construct =
                            format!("`NEW {} {}`", level.as_deref().unwrap_or("CONSTANT"), name.text);
                        // Add an unsupported premise, so that the declaration is not silently ignored.
                        let premise = unsupported(construct, name.span, "use `NEW x` or `NEW x \\in S`");
                        parts.push(Part::Premise(vec![premise]));
                        Meaning::Broken
                    };
                    self.bind(name, meaning);
                    let binder = Binder { local, domain, arity: None };
                    // The domain may mention an earlier `NEW`, so each has a quantifier of its own.
                    parts.push(Part::New(vec![binder]));
                }
            }
        }
        let (mut formula, n_assumed) = (self.expr(&sequent.goal), parts.len());
        for part in parts.into_iter().rev() {
            let kind = match part {
                Part::New(binders) => ExprKind::Quantifier(Quantifier::Forall, binders, formula),
                Part::Premise(premises) => {
                    ExprKind::Implies(self.junction(true, premises, sequent.span), formula)
                }
            };
            formula = self.make(kind, sequent.span);
        }
        // A `STATE` variable can be treated as an ordinary value only in a formula about a single state.
        let changes =
            formula.level == Level::Temporal || self.primed_params(&formula, &states).contains(&true);
        if !states.is_empty() && changes {
            let help = "use `NEW STATE x` only in a formula about one state";
            return (unsupported("`NEW STATE` in a formula about several states", sequent.span, help), 0);
        }
        (formula, n_assumed)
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
                        self.hinted_def(def, &mut hints);
                    }
                }
                Proof::By(hints)
            }
        }
    }

    /// Resolves one cited item between `BY` and `DEF`.
    #[expect(clippy::wildcard_enum_match_arm, reason = "everything but a name is rejected")]
    pub(super) fn resolve_cited_item(&mut self, hint: &'a ast::Expr, hints: &mut Hints) {
        let (name, args) = match hint.kind.as_ref() {
            ast::ExprKind::Name(name) => (name, &[][..]),
            ast::ExprKind::Apply { operator, args } => (operator, args.as_slice()),
            ast::ExprKind::Paren(inner) => return self.resolve_cited_item(inner, hints),
            ast::ExprKind::Error => return,
            ast::ExprKind::Path(_) => {
                self.errors.push(ResolveError::CitedInstance { name: print::expr(hint), at: hint.span });
                return;
            }
            _ => {
                self.errors.push(ResolveError::CitedFormula { at: hint.span });
                return;
            }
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
            Some(Meaning::Pragma { strategy: false } | Meaning::Broken) => {}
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
    pub(super) fn hinted_def(&mut self, cited: &'a ast::Expr, hints: &mut Hints) {
        let meaning = match cited.kind.as_ref() {
            ast::ExprKind::Name(name) => {
                let Some(entry) = self.scope.get(&name.text) else {
                    self.report_unknown_name(name, name.span);
                    return;
                };
                entry.meaning.clone()
            }
            ast::ExprKind::Path(steps) => match self.path_head(steps) {
                Some(meaning) => meaning,
                None => return,
            },
            _ => return,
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
            _ => return,
        };
        for id in defs {
            let owned = |(inner, def): (DefId, &Def)| (def.owner == Some(id)).then_some(inner);
            hints.defs.push(id);
            hints.defs.extend(self.out.defs.iter_enumerated().filter_map(owned));
        }
    }
}
