//! The checker's operations on a [joint induction](Induction), for a search and for a step of a certificate.

use std::collections::BTreeSet;

use super::{Checker, formula};
use crate::Result;
use crate::certificate::{Attempt, Origin, Step};
use crate::discharge::Answer;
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
        let is_unique = self.loaded.module.facts.iter().filter(|it| it.name == theorem).count() == 1;
        is_unique && self.statement(theorem).is_ok_and(|it| induction.is_about(&it) && it.liveness.is_empty())
    }

    /// Whether a brief query finds the assumptions contradictory, with the initial predicate of a theorem if it has one.
    pub fn is_vacuous(&mut self, theorem: &str) -> bool {
        let temporal = self.statement(theorem).into_iter().filter(|it| it.is_temporal);
        self.is_contradictory(temporal.flat_map(|it| it.premises).filter(|it| !it.is_step()).collect())
    }

    /// The conclusions of a theorem, or the conjuncts of a state predicate as invariants.
    pub fn conjuncts(&mut self, origin: &Origin) -> Result<Vec<Part>> {
        let text = match origin {
            Origin::Theorem(name) => return Ok(self.statement(name)?.conclusions),
            Origin::Conjunction(text) | Origin::Formula(text) => text,
        };

        let predicate = as_formula(self.term(text)?);
        if predicate.level > Level::State {
            return Err(format!("`{text}` is not a state predicate"));
        }
        if matches!(origin, Origin::Formula(_)) {
            return Ok(vec![Part { name: String::new(), is_always: true, formula: predicate }]);
        }
        Ok(conjuncts("", &predicate).into_iter().map(|part| Part { is_always: true, ..part }).collect())
    }

    /// Makes one attempt at each of some goals, and records those that succeed.
    pub fn attempt(&mut self, induction: &mut Induction, attempts: Vec<(GoalId, Attempt)>) -> Vec<Answer> {
        let claims: Vec<_> =
            attempts.iter().map(|(goal, attempt)| (induction.claim(*goal), attempt)).collect();
        let results = self.discharger.cores(&claims);

        let mut answers = Vec::new();
        for ((goal, attempt), (answer, using)) in attempts.into_iter().zip(results) {
            if answer.core.is_some() {
                induction.record(goal, Attempt { using, ..attempt });
            }
            answers.push(answer);
        }
        answers
    }

    /// The conjuncts that a theorem depends on, if an induction has proved it.
    pub fn conclude(&mut self, induction: &mut Induction, theorem: &str) -> Option<BTreeSet<usize>> {
        induction.closure(&self.statement(theorem).ok()?)
    }

    /// The translation of a formula with which the module was loaded, or which was added.
    pub fn term(&mut self, text: &str) -> Result<Term> {
        self.added
            .get(text)
            .cloned()
            .map_or_else(|| formula(self.loaded, &mut self.translator, text, &[]), Ok)
    }

    /// Adds formulas to the main module, except those that refer to a definition by its index, which may now differ.
    pub fn add_formulas(&mut self, texts: &[String]) {
        let Ok(loaded) = load(self.source, &self.source.root.name.text, &[].into(), texts) else { return };
        let mut translator = Translator::new(&loaded.module);
        let has_index = |it: &Term| matches!(it.op, Op::Call(_) | Op::Symbol(Symbol::Recursive(_), _));

        for text in texts {
            let term = formula(&loaded, &mut translator, text, &[]).ok();
            self.added
                .extend(term.filter(|it| !it.subterms().iter().any(has_index)).map(|it| (text.clone(), it)));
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
        let assumed =
            self.loaded.module.facts.iter().filter(|it| {
                super::is_assumed(it) || self.source.proved.contains(&(it.name.clone(), it.span))
            });
        assumed.map(|it| (it.name.as_str(), self.loaded.assumptions.get(&it.span.file).map(String::as_str)))
    }

    /// Reduces a step with [`crate::certificate::Rule::JointInduction`] to its goals.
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
