//! The rule for liveness conclusions. It supposes that a behavior violates a theorem, and establishes facts
//! about its *tail*, a suffix, until these are contradictory.
//!
//! This file runs a certificate's tactics and turns their requirements into goals. [`tactics`] has the rule
//! behind each tactic.

mod tactics;

use lang::typed::Time;

use self::tactics::{Arguments, Inference};
use super::safety::consequences;
use super::sequent::Sequent;
use super::statement::top_conjuncts;
use super::violation::{Fact, Violation};
use super::{Goal, Part, Statement, select};
use crate::Result;
use crate::certificate::{Tactic, TailRule};
use crate::logic::{and, not, truth};
use crate::term::{Level, Term};

/// Translates a formula of the certificate in a scope of variables.
type Translate<'a> = &'a mut dyn FnMut(&str, &[Term]) -> Result<Term>;

/// Reduces the liveness conclusions of a statement to goals.
///
/// # Premises
///
/// - The statement's other conclusions, which the caller proves in the same step.
/// - For each liveness conclusion, and each [case](Violation::cases) of a behavior that satisfies the premises
///   and violates it: the goals of the next tactics of the script. Each may assume the premises and the other
///   conclusions that hold always, their [`consequences`], and the facts about the tail.
///
/// # Side conditions
///
/// 1. The tactics of each case end with [`TailRule::End`]. [`TailRule::Cases`] makes two cases of one.
/// 2. A fact about a suffix is assumed only once the tail has reached that suffix.
/// 3. A fact that is neither constant nor under `[]` is assumed only in the first state of its own suffix.
///
/// # Conclusion
///
/// Every behavior that satisfies the premises of the statement, with its `fairness`, satisfies its `liveness`.
///
/// # Soundness
///
/// A violating behavior satisfies one of the cases, in which the tail starts as the whole behavior. Each tactic
/// keeps this invariant: the facts of the case hold of their suffixes, and all that has been learned holds
/// throughout the tail. The tail only ever moves to a later suffix, so what holds throughout it stays true. The
/// last tactic shows that the tail has no first state, so there is no such behavior.
pub(crate) fn liveness(
    statement: &Statement,
    known: &[Statement],
    script: &[Tactic],
    translate: &mut dyn FnMut(&str, &[Term]) -> Result<Term>,
) -> Result<Vec<Goal>> {
    let behavior = consequences([&statement.premises[..], &statement.conclusions].concat(), known);
    let assumed = assumed_facts(statement, known);
    let premises = top_conjuncts(&and(statement.antecedents.clone()));

    let mut run = Run { behavior, known, script: script.iter(), translate, goals: Vec::new() };
    for conclusion in &statement.liveness {
        let mut open = vec![Fact::new(&not(conclusion))];
        open.extend(assumed.iter().cloned());
        let violation = Violation { fixed: statement.variables.clone(), ..Violation::default() };
        for case in violation.cases(open, &premises) {
            run.refute(case, 0)?;
        }
    }
    Ok(run.goals)
}

/// The known liveness theorems, and the premises that are not safety properties under `[]`. They are in reverse
/// order, because [`Violation::cases`] takes the last first.
fn assumed_facts(statement: &Statement, known: &[Statement]) -> Vec<Fact> {
    let mut facts = Vec::new();
    let lemmas = known.iter().filter(|lemma| !lemma.liveness.is_empty());
    for (name, theorem) in lemmas.filter_map(|lemma| Some((&lemma.name, lemma.theorem.as_ref()?))).rev() {
        // A fact with a guard is not plain, which keeps a lemma from adding cases and suffixes.
        let mut fact = Fact { source: name.clone(), ..Fact::new(theorem) };
        fact.scope.guards.push(truth(true));
        facts.push(fact);
    }
    let initial = statement.premises.iter().filter(|part| !part.is_always).map(|part| &part.formula);
    facts.extend(initial.chain(&statement.fairness).rev().map(Fact::new));
    facts
}

/// The run of a script, over all cases of all conclusions.
struct Run<'a> {
    /// The safety properties of the behavior.
    behavior: Vec<Part>,
    /// The valid statements, whose lemmas about states and steps the goals may use.
    known: &'a [Statement],
    /// The tactics that are left.
    script: std::slice::Iter<'a, Tactic>,
    /// Translates their formulas.
    translate: Translate<'a>,
    /// The goals so far.
    goals: Vec<Goal>,
}

/// Where in the tail a formula must hold.
#[derive(Clone, Copy, PartialEq)]
enum Extent {
    /// In its first state.
    FirstState,
    /// In each of its states.
    EachState,
    /// Of each of its steps.
    EachStep,
}

impl Run<'_> {
    /// Applies tactics up to the end of this case. The tail is the suffix at `position`.
    fn refute(&mut self, mut tail: Violation, mut position: usize) -> Result<()> {
        loop {
            // Side condition 1: only `End` leaves this loop without an error.
            let tactic = self.script.next().ok_or("the certificate's liveness proof is incomplete")?;
            let arguments = Arguments::translate(tactic, &tail.fixed, self.translate)?;
            let Inference { start, state, step, mut learned, suffix, witnesses } =
                arguments.infer(tactic.rule, &tail, position)?;

            self.require(&tail, position, &tactic.name, Extent::FirstState, start);
            self.require(&tail, position, &tactic.name, Extent::EachState, state);
            self.require(&tail, position, &tactic.name, Extent::EachStep, step);
            if tactic.rule == TailRule::End {
                return Ok(());
            }
            if tactic.rule == TailRule::Cases {
                // Side condition 1: the predicate is refuted first, and its negation by the tactics after that.
                let mut first_case = tail.clone();
                learn(&mut first_case, &learned);
                self.refute(first_case, position)?;
                learned = not(&learned);
            }
            learn(&mut tail, &learned);
            tail.fixed.extend(witnesses);
            position = position.max(suffix);
        }
    }

    /// Adds the goals that a formula holds in some extent of the tail, which is the suffix at `position`.
    fn require(&mut self, tail: &Violation, position: usize, name: &str, extent: Extent, formula: Term) {
        if formula == truth(true) {
            return;
        }
        let is_step = extent == Extent::EachStep;
        let mut facts = self.facts(tail, position, extent);
        if is_step {
            // These facts hold in each state of the tail, and so also after the step.
            let of_states = select(&facts, |fact| fact.formula.level == Level::State);
            facts.extend(of_states.iter().map(Part::primed));
        } else {
            facts.retain(|fact| fact.formula.level <= Level::State);
        }
        // The first step property is usually the next-state action, so it is the one to split into branches.
        let action = match facts.iter().position(Part::is_step) {
            Some(first) => facts.remove(first).formula,
            None => truth(true),
        };

        let sequent = Sequent {
            name: if is_step { "step" } else { "state" },
            facts,
            action,
            time: if is_step { Time::Next } else { Time::Now },
            conclusions: vec![Part { name: name.to_owned(), is_always: false, formula }],
        };
        self.goals.extend(sequent.goals(self.known));
    }

    /// The state predicates and actions that hold in some extent of the tail.
    fn facts(&self, tail: &Violation, position: usize, extent: Extent) -> Vec<Part> {
        // The initial predicates are left out here. The violation has them, as facts about suffix 0.
        let mut facts = select(&self.behavior, |part| lasts(part.is_always, &part.formula));
        // Side condition 2: later suffixes are left out.
        for fact in tail.facts.iter().filter(|fact| fact.from <= position) {
            // Side condition 3: any other fact is about the moment at which its suffix starts.
            let is_current = extent == Extent::FirstState && fact.from == position;
            if lasts(fact.is_always, &fact.formula) || is_current {
                let formula = fact.scope.all(fact.formula.clone());
                facts.push(Part { name: "tail".to_owned(), is_always: false, formula });
            }
        }
        facts
    }
}

/// Whether a formula that holds of a suffix holds of all later ones.
fn lasts(is_always: bool, formula: &Term) -> bool {
    is_always || formula.level == Level::Constant
}

/// Records that a formula holds throughout the tail. The fact needs no position, since the tail never moves
/// back.
fn learn(tail: &mut Violation, formula: &Term) {
    tail.facts.push(Fact { is_always: true, ..Fact::new(formula) });
}
