//! The rule that proves a formula of the certificate about constants, for later steps to use.

use super::{Checker, formula};
use crate::Result;
use crate::certificate::Step;
use crate::logic::as_formula;
use crate::rules::{Induction, Statement};
use crate::term::Level;

impl Checker<'_> {
    /// The goals of a step with the rule `law`, as those of the only conjunct of an induction.
    pub fn law_goals(&mut self, step: &Step) -> Result<Induction> {
        self.law(step).map(|(goals, _)| goals)
    }

    /// Reduces a step with the rule `law` to its goals, and the statement that is valid if they are.
    ///
    /// - Premises: the formula follows from the known statements.
    /// - Side conditions:
    ///   1. The formula is constant.
    /// - Conclusion: the formula.
    /// - Soundness: this is the cut rule. The goals are about one state, which covers a constant formula.
    pub(super) fn law(&mut self, step: &Step) -> Result<(Induction, Statement)> {
        let [text] = &step.formulas[..] else { return Err("the rule takes one formula".to_owned()) };
        let law = as_formula(formula(self.loaded, &mut self.translator, text, &[])?);
        // Side condition 1 is needed because the goals leave out what a temporal formula says of liveness.
        if law.level > Level::Constant {
            return Err(format!("`{text}` is not about constants"));
        }
        // No identifier has a space, so the name is not that of a theorem.
        let name = format!("law {}", step.subject);
        Ok((Induction::of_formula(&law, &self.known)?, Statement::new(&name, &law)?))
    }
}
