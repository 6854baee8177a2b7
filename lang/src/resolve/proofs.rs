//! Elaborates assumptions and theorems with their proofs, for [`super::Purpose::Steps`].
//!
//! An instance needs no rule: its theorems are elaborated again after the substitution, with their proofs, and its
//! assumptions become goals.

mod citations;
mod goals;
mod steps;

use std::collections::{BTreeMap, BTreeSet};

use super::errors::ResolveError;
use super::prime::{error, free_locals};
use super::scope::Meaning;
use super::sequent::Sequent;
use super::{Resolver, modules};
use crate::ast;
use crate::diag::Diagnostic;
use crate::resolved::proofs::{Basis, Citations, Claim, ClaimId, Leaf, LeafId, LeafKind, Place};
use crate::resolved::{Binder, DefId, Expr, ExprKind, Fact, Level, Proof};
use crate::source::Span;
use crate::typed::{FactKind, Quantifier, Time, VariableId};

/// What elaboration keeps between the theorems of a module.
#[derive(Clone, Default)]
pub(super) struct Elaboration {
    /// The claim of each definition that stands for the name of an assumption or theorem.
    named: BTreeMap<DefId, ClaimId>,
    /// What needs no citation in a module, by the prefix of its instance.
    usable: BTreeMap<String, Citations>,
    /// The declared operators that may prime their arguments, and so take only constants.
    pub(super) priming: BTreeSet<DefId>,
    /// The variable for each `NEW VARIABLE` of the current statement, by the span of its name.
    pub(super) variables: BTreeMap<Span, VariableId>,
    /// The number of enclosing resolutions whose results are discarded.
    pub(super) n_trials: usize,
}

/// A position in a proof.
#[derive(Clone)]
struct Context {
    theorem: ClaimId,
    path: Vec<String>,
    /// The names of the steps that may be cited.
    steps: Vec<String>,
    last: Option<ClaimId>,
    /// What needs no citation.
    usable: Citations,
    /// The domains of the declared variables, which even `ONLY` keeps.
    bounds: BTreeSet<ClaimId>,
}

impl<'a> Resolver<'a> {
    /// Whether assumptions and theorems become claims.
    pub(super) fn is_elaborating(&self) -> bool {
        self.purpose == super::Purpose::Steps && self.elaboration.n_trials == 0
    }

    pub(super) fn elaborate_assumption(&mut self, assume: &'a ast::Assume, unit: &ast::Unit) {
        let formula = self.expr(&assume.body);
        let span = assume.name.as_ref().map_or(assume.body.span, |name| name.span);
        let context = self.global_claim(assume.name.as_ref(), span, &formula);
        let id = context.theorem;

        self.out.proofs.claims[id].basis = if self.has_facts() {
            self.at_most(&formula, Level::Constant, "an assumption");
            let name = self.fact_name(assume.name.as_ref(), "ASSUME");
            let (statement, kind) = (formula.clone(), FactKind::Assumption);
            self.out.facts.push(Fact { name, kind, statement, proof: Proof::None, root: true, span });
            Basis::Assumed
        } else {
            Basis::Proved(self.leaf(&context, LeafKind::Bare, &formula, span))
        };

        if let Some(name) = &assume.name {
            let meaning = self.named_formula(name, &formula, Some(&assume.body));
            self.declare_claim(name, meaning, id, unit.local);
        } else {
            self.elaboration.usable.entry(self.scope.prefix.clone()).or_default().claims.insert(id);
        }
    }

    pub(super) fn elaborate_theorem(&mut self, theorem: &'a ast::Theorem, unit: &ast::Unit) {
        let (name, mark) = (theorem.name.as_ref(), self.scope.enter());
        self.defining.push(name.map_or(&theorem.keyword, |it| &it.text).clone());
        let sequent = self.statement(&theorem.statement);

        let span = name.map_or(theorem.statement.span(), |name| name.span);
        let mut context = self.global_claim(name, span, &sequent.formula);
        let id = context.theorem;
        self.set_operators(id, &sequent);
        let meaning =
            name.map(|name| self.named_formula(name, &sequent.formula, theorem.statement.formula()));

        let is_omitted = matches!(theorem.proof.kind, ast::ProofKind::Omitted);
        let is_trusted = !is_omitted
            && modules::is_library_theorem(unit, &self.library)
            && self.open_modules.last().is_some_and(|module| modules::is_trusted(module, &self.library));
        self.out.proofs.claims[id].basis = if is_trusted {
            Basis::Library
        } else {
            let n_errors = self.errors.len();
            if let Some((name, meaning)) = name.zip(meaning.clone()) {
                self.scope.shadow(&name.text, meaning);
            }
            self.assume_premises(&mut context, &sequent, None);
            let leaf = self.elaborate_proof(context, &theorem.proof, &sequent.goal, span);

            self.blame_proof(id, n_errors);
            Basis::Proved(leaf)
        };

        self.defining.pop();
        self.scope.leave(mark);
        if let Some((name, meaning)) = name.zip(meaning) {
            self.declare_claim(name, meaning, id, unit.local);
        }
    }

    /// Makes the errors after the first `n_earlier` errors of a claim's proof, and not of the module.
    fn blame_proof(&mut self, claim: ClaimId, n_earlier: usize) {
        for error in self.errors.split_off(n_earlier) {
            self.out.proofs.errors.push((claim, Diagnostic::from(error)));
        }
    }

    /// A `USE` or `HIDE` between declarations. Each formula after `USE` is an unnamed theorem.
    pub(super) fn elaborate_use(&mut self, used: &'a ast::Use) {
        let (named, formulas) = self.citations(None, &used.citations);
        let prefix = self.scope.prefix.clone();
        citations::apply(self.elaboration.usable.entry(prefix.clone()).or_default(), named, used.hide);
        if used.hide {
            return;
        }

        for written in formulas {
            let n_errors = self.errors.len();
            let formula = self.expr(written);
            let context = self.global_claim(None, written.span, &formula);
            let id = context.theorem;
            self.blame_proof(id, n_errors);

            let leaf = self.leaf(&context, LeafKind::Condition, &formula, written.span);
            self.out.proofs.claims[id].basis = Basis::Proved(leaf);
            self.elaboration.usable.entry(prefix.clone()).or_default().claims.insert(id);
        }
    }

    /// Adds a claim outside all proofs, and returns the start of its proof. That has no assumptions, so the claim holds for
    /// all arguments of an instance.
    fn global_claim(&mut self, name: Option<&ast::Name>, span: Span, formula: &Expr) -> Context {
        let is_about_parameter =
            free_locals(formula, &[]).iter().any(|local| self.state_parameters.contains(local));
        let is_unsupported = is_about_parameter && self.out.reachable([formula]).any(is_about_several_states);
        let formula = self.detached(formula);
        let unbounded = |local| Binder { local, domain: None, arity: None };
        let binders: Vec<Binder> = free_locals(&formula, &[]).into_iter().map(unbounded).collect();
        let formula = if binders.is_empty() {
            formula
        } else {
            self.make(ExprKind::Quantifier(Quantifier::Forall, binders, formula), span)
        };

        let theorem = self.out.proofs.claims.push(Claim {
            name: name.map_or_default(|it| format!("{}{}", self.scope.prefix, it.text)),
            span,
            formula,
            basis: Basis::Missing,
            place: if self.has_facts() { Place::Module } else { Place::Instance },
            operators: Vec::new(),
            n_earlier_defs: 0,
        });
        if is_unsupported {
            // The proof would take the parameter for a constant.
            let n_errors = self.errors.len();
            let what = "a theorem about the steps of a variable that a parameter of its instance replaces"
                .to_owned();
            self.errors.push(ResolveError::Unsupported { what, at: span, help: None });
            self.blame_proof(theorem, n_errors);
        }
        let usable = self.elaboration.usable.get(&self.scope.prefix).cloned().unwrap_or_default();
        Context { theorem, path: Vec::new(), steps: Vec::new(), last: None, usable, bounds: BTreeSet::new() }
    }

    /// A module that is both instantiated and extended is resolved twice, and a theorem of a configuration has the name of a
    /// definition. Neither declares its name again.
    fn declare_claim(&mut self, name: &ast::Name, meaning: Meaning, claim: ClaimId, is_local: bool) {
        let known =
            self.scope.get(&name.text).filter(|it| it.span == Some(name.span)).map(|it| it.meaning.clone());
        let is_same = |it: &ClaimId| self.out.proofs.claims[*it].span == name.span;
        if let Meaning::Def { id, .. } = known.as_ref().unwrap_or(&meaning)
            && (known.is_none() || self.elaboration.named.get(id).is_some_and(is_same))
        {
            self.elaboration.named.insert(*id, claim);
        }
        if known.is_none() {
            // As in TLAPS, a theorem may take the name of an earlier one. It is a new claim, so nothing is confused.
            if self.is_name_of_claim(&name.text) {
                self.scope.allow_hiding(&name.text);
            }
            self.declare(name, meaning, is_local);
        }
    }

    fn is_name_of_claim(&self, name: &str) -> bool {
        let meaning = self.scope.get(name).map(|entry| &entry.meaning);
        matches!(meaning, Some(Meaning::Def { id, .. }) if self.elaboration.named.contains_key(id))
    }

    /// The meaning of the name of a claim in an expression. If the formula is `written`, a path can select its parts.
    fn named_formula(&mut self, name: &ast::Name, formula: &Expr, written: Option<&'a ast::Expr>) -> Meaning {
        let meaning =
            self.define(name.text.clone(), Vec::new(), formula.clone(), name.span, self.out.defs.len(), None);
        if let Some(written) = written {
            self.record_source(&meaning, &[], written, self.scope.bound().clone());
        }
        meaning
    }

    /// An equivalent formula that may be kept outside the definitions, from which an instance later removes its marks.
    fn detached(&mut self, formula: &Expr) -> Expr {
        if self.scope.plain {
            return formula.clone();
        }
        let name = ast::Name { text: "step".to_owned(), span: formula.span };
        let meaning = self.named_formula(&name, formula, None);
        self.with_args(&meaning, &name, Vec::new(), formula.span)
    }

    /// Adds a claim to a proof. It needs a citation if it has a name such as `<1>2`, unlike `<1>`.
    fn claim(
        &mut self,
        context: &mut Context,
        name: Option<&ast::Name>,
        formula: &Expr,
        basis: Basis,
    ) -> ClaimId {
        let name = name.filter(|it| !it.text.ends_with('>'));
        let claim = Claim {
            name: name.map_or_default(|it| it.text.clone()),
            span: formula.span,
            formula: self.detached(formula),
            basis,
            place: Place::After(context.last),
            operators: Vec::new(),
            n_earlier_defs: 0,
        };

        let id = self.out.proofs.claims.push(claim);
        context.last = Some(id);
        context.usable.claims.extend(name.is_none().then_some(id));
        id
    }

    /// Adds the claim that a declared variable is in its domain.
    fn bound(&mut self, context: &mut Context, membership: &Expr, basis: Basis) {
        let id = self.claim(context, None, membership, basis);
        context.bounds.insert(id);
    }

    /// Adds a claim that is a goal of its own.
    fn condition(&mut self, context: &mut Context, formula: &Expr) -> ClaimId {
        let leaf = self.leaf(context, LeafKind::Condition, formula, formula.span);
        self.claim(context, None, formula, Basis::Proved(leaf))
    }

    fn assume_premises(&mut self, context: &mut Context, sequent: &Sequent, name: Option<&ast::Name>) {
        for membership in &sequent.bounds {
            self.bound(context, membership, Basis::Assumed);
        }
        for premise in &sequent.premises {
            self.claim(context, name, premise, Basis::Assumed);
        }
    }

    fn set_operators(&mut self, id: ClaimId, sequent: &Sequent) {
        let claim = &mut self.out.proofs.claims[id];
        (claim.operators, claim.n_earlier_defs) = (sequent.operators.clone(), sequent.n_earlier_defs);
    }

    fn leaf(&mut self, context: &Context, kind: LeafKind, goal: &Expr, span: Span) -> LeafId {
        let Context { theorem, path, last, usable, .. } = context.clone();
        let goal = self.detached(goal);
        self.out.proofs.leaves.push(Leaf {
            path,
            span,
            proof_span: span,
            theorem,
            kind,
            goal,
            context: last,
            required: Vec::new(),
            citations: usable,
        })
    }

    /// Returns the leaf on which the goal rests.
    fn elaborate_proof(
        &mut self,
        mut context: Context,
        proof: &'a ast::Proof,
        goal: &Expr,
        span: Span,
    ) -> LeafId {
        let kind = match &proof.kind {
            ast::ProofKind::None => LeafKind::Bare,
            ast::ProofKind::Omitted => LeafKind::Omitted,
            ast::ProofKind::Obvious => LeafKind::Cited,
            ast::ProofKind::By(citations) => {
                self.cite(&mut context, citations, false);
                LeafKind::Cited
            }
            ast::ProofKind::Structured(steps) => {
                let mark = self.scope.enter();
                let leaf = self.elaborate_steps(context.clone(), steps, goal);
                self.scope.leave(mark);
                return leaf.unwrap_or_else(|| self.leaf(&context, LeafKind::Bare, &error(span), span));
            }
        };
        let leaf = self.leaf(&context, kind, goal, span);
        if kind != LeafKind::Bare {
            self.out.proofs.leaves[leaf].proof_span = proof.span;
        }
        leaf
    }
}

/// Whether an expression primes a parameter, or is temporal.
fn is_about_several_states(expr: &Expr) -> bool {
    matches!(
        expr.kind,
        ExprKind::Local(_, Time::Next)
            | ExprKind::Always(_)
            | ExprKind::ActionBox(..)
            | ExprKind::Temporal(..)
    )
}
