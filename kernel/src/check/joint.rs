//! The checker's operations on a [joint induction](Induction), for a search and for a step of a certificate.
//!
//! The search is not trusted. It chooses conjuncts and attempts, but only [`Checker::attempt`] records a proof,
//! and only [`Checker::conclude`] says that a theorem follows.

use std::collections::BTreeSet;

use super::{Checker, formula};
use crate::Result;
use crate::certificate::{Attempt, Origin, Step};
use crate::discharge::{Answer, Query};
use crate::load::load;
use crate::logic::as_formula;
use crate::rules::{Goal, GoalId, Hypothesis, Induction, Part, Statement, conjuncts};
use crate::term::{Level, Op, Symbol, Term};
use crate::translate::Translator;

impl Checker<'_> {
    /// An induction under the premises of a theorem.
    pub fn induction(&mut self, theorem: &str) -> Result<Induction> {
        Ok(Induction::new(self.statement(theorem)?, &self.known))
    }

    /// Whether an induction can prove a theorem: it has the same premises, and states no liveness property.
    pub fn fits(&mut self, induction: &Induction, theorem: &str) -> bool {
        // A name stands for the first fact that has it, which need not be the one that is meant.
        let is_unique = self.loaded.module.facts.iter().filter(|fact| fact.name == theorem).count() == 1;
        is_unique
            && self
                .statement(theorem)
                .is_ok_and(|statement| induction.is_about(&statement) && statement.liveness.is_empty())
    }

    /// Whether a brief query finds the assumptions contradictory, together with what a temporal theorem assumes
    /// of the first state.
    pub fn is_vacuous(&mut self, theorem: &str) -> bool {
        let mut premises = match self.statement(theorem) {
            Ok(statement) if statement.is_temporal => statement.premises,
            _ => Vec::new(),
        };
        premises.retain(|premise| !premise.is_step());
        self.is_contradictory(premises)
    }

    /// The conclusions of a theorem, or the conjuncts of a state predicate as invariants.
    pub fn conjuncts(&mut self, origin: &Origin) -> Result<Vec<Part>> {
        let text = match origin {
            Origin::Theorem(name) => return Ok(self.statement(name)?.conclusions),
            Origin::Conjunction(text) | Origin::Formula(text) => text,
        };

        let predicate = as_formula(self.term(text)?);
        // Under `[]`, an action would have to allow stuttering, and a temporal formula is no part at all.
        if predicate.level > Level::State {
            return Err(format!("`{text}` is not a state predicate"));
        }
        if matches!(origin, Origin::Formula(_)) {
            return Ok(vec![Part { name: String::new(), is_always: true, formula: predicate }]);
        }
        Ok(conjuncts("", &predicate).into_iter().map(|part| Part { is_always: true, ..part }).collect())
    }

    /// Makes one attempt at each of some goals, and records those that succeed. Returns each answer with its
    /// query, unless simplification has needed none.
    pub fn attempt(
        &mut self,
        induction: &mut Induction,
        attempts: Vec<(GoalId, Attempt)>,
    ) -> Vec<(Answer, Option<Query>)> {
        let claims: Vec<_> =
            attempts.iter().map(|(goal, attempt)| (induction.claim(*goal), attempt)).collect();
        let results = self.discharger.cores(&claims);

        let mut answers = Vec::new();
        for ((goal, attempt), (answer, using, query)) in attempts.into_iter().zip(results) {
            // An answer has a core only if the goal is proved. The record names what that proof has used.
            if answer.core.is_some() {
                induction.record(goal, Attempt { using, ..attempt });
            }
            answers.push((answer, query));
        }
        answers
    }

    /// The conjuncts that a theorem depends on, if an induction has proved it.
    pub fn conclude(&mut self, induction: &mut Induction, theorem: &str) -> Option<BTreeSet<usize>> {
        induction.closure(&self.statement(theorem).ok()?)
    }

    /// The translation of a formula with which the module was loaded, or which was added.
    pub fn term(&mut self, text: &str) -> Result<Term> {
        match self.added.get(text) {
            Some(term) => Ok(term.clone()),
            None => formula(self.loaded, &mut self.translator, text, &[]),
        }
    }

    /// Adds formulas to the main module, for [`Self::term`]. Those that cannot be translated are left out.
    pub fn add_formulas(&mut self, texts: &[String]) {
        let Ok(loaded) = load(self.source, &self.source.root.name.text, &[].into(), texts) else { return };
        let mut translator = Translator::new(&loaded.module);
        let has_index = |term: &Term| matches!(term.op, Op::Call(_) | Op::Symbol(Symbol::Recursive(_), _));

        for text in texts {
            let Ok(term) = formula(&loaded, &mut translator, text, &[]) else { continue };
            // The module was resolved anew, so the index of a definition may now denote another one.
            if !term.subterms().iter().any(has_index) {
                self.added.insert(text.clone(), term);
            }
        }
    }

    /// The guards of a goal and what remains of it, after the simplification of an attempt.
    pub fn remainder(&self, induction: &Induction, goal: GoalId, attempt: &Attempt) -> (Vec<Term>, Term) {
        let reduced = self.discharger.reduce(&induction.claim(goal), attempt);
        (reduced.guards, reduced.claim)
    }

    /// The definitions of [`crate::AXIOMS`].
    pub fn axioms(&self) -> &[Hypothesis] {
        &self.discharger.axioms
    }

    /// The name of each fact that the module assumes or proves by steps, with its text if it was added.
    pub fn assumed(&self) -> impl Iterator<Item = (&str, Option<&str>)> {
        let assumed = self.loaded.module.facts.iter().filter(|fact| {
            super::is_assumed(fact) || self.source.has_written_proof(&self.loaded.module, fact)
        });
        assumed.map(|fact| {
            let added_text = self.loaded.assumptions.get(&fact.span.file);
            (fact.name.as_str(), added_text.map(String::as_str))
        })
    }

    /// A hint with the name of each added assumption that it cites by its text. It is still only a hint.
    pub fn with_names(&self, hint: &Attempt) -> Attempt {
        let is_cited = |text: &str| hint.using.iter().any(|cited| cited == text);
        let names = self.assumed().filter(|(_, text)| text.is_some_and(is_cited)).map(|(name, _)| name);
        let using = hint.using.iter().map(String::as_str).chain(names).map(str::to_owned).collect();
        Attempt { using, ..hint.clone() }
    }

    /// Reduces a step with [`crate::certificate::Rule::JointInduction`] to its goals, and the statement that
    /// is valid if they are. [`Induction`] states the rule.
    pub(super) fn joint_induction(&mut self, step: &Step) -> Result<(Vec<Goal>, Statement)> {
        let mut induction = self.induction(&step.subject)?;
        for conjunct in &step.conjuncts {
            let parts = self.conjuncts(&conjunct.of)?;
            let part =
                parts.get(conjunct.position).ok_or_else(|| format!("there is no `{}`", conjunct.name))?;
            let position = induction.add(&conjunct.name, part)?;
            induction.set_implied(position, conjunct.implied);
        }
        Ok(induction.reduce())
    }

    /// The normal form of a theorem. It is kept, so that its outer variables stay the same constants.
    pub(super) fn statement(&mut self, name: &str) -> Result<Statement> {
        if !self.statements.contains_key(name) {
            let subject = self.subject(name).ok_or_else(|| format!("there is no theorem `{name}`"))?;
            let mut statement = Statement::new(name, &self.translator.closed(self.expr(subject))?)?;
            statement.require_stability();
            self.statements.insert(name.to_owned(), statement);
        }
        Ok(self.statements[name].clone())
    }
}
