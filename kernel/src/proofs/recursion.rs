//! Unfolds a recursive operator that a leaf cites, wherever the recursion terminates.

use std::collections::BTreeSet;
use std::rc::Rc;

use lang::resolved::DefId;

use super::{Antecedent, Obligation, Proofs, Subgoal};
use crate::Result;
use crate::binding::prime;
use crate::certificate::Attempt;
use crate::discharge::{Answer, Claim};
use crate::logic::{and, as_value};
use crate::rules::{self, Hypothesis};
use crate::term::{Level, Op, Symbol, Term};
use crate::translate::is_mutually_recursive;

/// A recursive operator `call == body`.
///
/// Invariant: if it has a measure, the premise of `rules::recursion` is proved for that.
pub struct RecursiveOperator {
    /// Its definition.
    def: DefId,
    /// A fresh constant for each parameter.
    params: Vec<Term>,
    /// Its symbol, applied to these and to the variables that it reads.
    call: Term,
    /// Its body, with all other definitions expanded.
    body: Term,
    /// The measure of the parameters that decreases.
    measure: Option<Term>,
}

impl RecursiveOperator {
    /// The constants for its parameters, of which a measure is made.
    pub fn params(&self) -> &[Term] {
        &self.params
    }

    /// Its body, in terms of those.
    pub fn body(&self) -> &Term {
        &self.body
    }

    /// The premise and the conclusion of `rules::recursion`, for some form of the body.
    fn rule(&self, body: &Term, measure: &Term) -> Result<[Term; 2]> {
        let statements =
            rules::recursion(&self.call, &self.params, body, false, &mut |_| Ok(measure.clone()))?;
        Ok(statements.map(|statement| and(statement.theorem)))
    }
}

impl Proofs<'_> {
    /// Translates a recursive operator.
    ///
    /// - Premises: none.
    /// - Side conditions:
    ///   1. It is an operator and no function, and no other recursive definition that it uses depends on it.
    ///   2. Its body depends on no variable and no constant of a step that its call lacks.
    /// - Conclusion: it meets the side conditions of `rules::recursion`, and the call is a function of its
    ///   operands.
    /// - Soundness: no body is hidden, so the translation shows all that it depends on.
    pub fn recursive_operator(&mut self, def: DefId) -> Result<RecursiveOperator> {
        let module = self.module;
        // Side condition 1 is checked on the source, where no definition is hidden.
        if !module.defs[def].recursive || module.proofs.functions.contains(&def) {
            return Err("it is no recursive operator".to_owned());
        }
        if is_mutually_recursive(module, def) {
            return Err("there is no rule for mutual recursion".to_owned());
        }

        let params = self.translator.parameters(def);
        let call = self.translator.call(def, params.clone())?;
        let body = self.body_of(def, &params, &module.proofs.opaque)?;

        // Side condition 2 lets the equation hold in both states, and in every step of a proof.
        require_closed(&call, &body)?;
        Ok(RecursiveOperator { def, params, call, body, measure: None })
    }

    /// Makes an attempt to show that an operator terminates. The measure and the attempt are not trusted.
    pub fn attempt_termination(
        &mut self,
        operator: &mut RecursiveOperator,
        measure: &Term,
        attempt_at: &dyn Fn(&Subgoal, &[Hypothesis]) -> Attempt,
    ) -> Result<Answer> {
        let [formula, _] = operator.rule(&operator.body, measure)?;
        let attempt = attempt_at(&Subgoal::new(Rc::default(), formula.clone()), self.axioms());
        let claim = Claim { hypotheses: Vec::new(), conjunct: "", formula: &formula };

        let (answer, ..) = self.discharger.cores(&[(claim, &attempt)]).pop().ok_or("there is no answer")?;
        if answer.core.is_some() {
            operator.measure = Some(measure.clone());
        }
        Ok(answer)
    }

    /// Gives each goal of an obligation the defining equation of an operator, with these definitions expanded.
    ///
    /// - Premises: the operator terminates by its measure.
    /// - Side conditions:
    ///   1. That premise is proved.
    /// - Conclusion: in this state and the next, the call equals the body wherever the measure is in `Nat`.
    /// - Soundness: see `rules::recursion`. A hidden definition has the value of its body, so the equation
    ///   holds whichever definitions are expanded.
    pub fn unfold(
        &mut self,
        obligation: &mut Obligation,
        operator: &RecursiveOperator,
        expanded: &BTreeSet<DefId>,
    ) -> Result<()> {
        // Side condition 1 is the invariant of the operator.
        let measure = operator.measure.as_ref().ok_or("it is not known to terminate")?;
        let body = self.body_of(operator.def, &operator.params, expanded)?;
        let [_, equation] = operator.rule(&body, measure)?;

        let in_next_state = (equation.level == Level::State).then(|| prime(&equation));
        let equations = and([equation].into_iter().chain(in_next_state));
        let name = format!("definition {:?}", operator.def);
        for goal in &mut obligation.goals {
            Rc::make_mut(&mut goal.hypotheses).push(Antecedent::fact(None, name.clone(), equations.clone()));
        }
        Ok(())
    }

    /// The body of a definition as a value, with these other definitions expanded.
    fn body_of(&mut self, def: DefId, params: &[Term], expanded: &BTreeSet<DefId>) -> Result<Term> {
        Ok(as_value(self.translator.expanding(expanded, |translator| translator.body(def, params))?))
    }
}

/// An error unless a body depends on no variable and no constant of a step that its call lacks.
pub(super) fn require_closed(call: &Term, body: &Term) -> Result<()> {
    let is_free = |part: &Term| matches!(part.op, Op::Variable(..) | Op::Symbol(Symbol::Fresh(_), _));
    if body.subterms().iter().any(|part| is_free(part) && !call.args.contains(part)) {
        return Err("it depends on a name that a step declares".to_owned());
    }
    Ok(())
}
