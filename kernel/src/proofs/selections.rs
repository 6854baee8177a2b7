//! Gives a leaf the laws of a recursive function that selects from a sequence, as that of `SelectSeq` does.

use std::collections::BTreeSet;
use std::rc::Rc;

use lang::resolved::DefId;

use super::recursion::require_closed;
use super::{Antecedent, Obligation, Proofs};
use crate::Result;
use crate::binding::prime;
use crate::logic::{and, as_value, equal, forall, triggered};
use crate::rules;
use crate::term::{Level, Op, Term};
use crate::translate::is_mutually_recursive;

/// A recursive function with the laws of a selection.
///
/// Invariant: the laws are true.
pub struct Selection {
    /// Its definition.
    def: DefId,
    /// The function as a leaf has it, with a fresh constant for each parameter.
    choice: Term,
    /// That this choice is its symbol, and the laws of that symbol.
    laws: Term,
}

impl Selection {
    /// The function as a leaf has it, with a fresh constant for each parameter.
    pub fn choice(&self) -> &Term {
        &self.choice
    }

    /// Gives each goal of an obligation the laws. They are true, and so need no claim.
    pub fn add_to(&self, obligation: &mut Obligation) {
        let name = format!("selection {:?}", self.def);
        for goal in &mut obligation.goals {
            Rc::make_mut(&mut goal.hypotheses).push(Antecedent::fact(None, name.clone(), self.laws.clone()));
        }
    }
}

impl Proofs<'_> {
    /// Reads a definition as a selection, with some others expanded.
    ///
    /// - Premises: none.
    /// - Side conditions:
    ///   1. It is a recursive function, and no other recursive definition that it uses depends on it.
    ///   2. Its body depends on no variable and no constant of a step that its call lacks.
    ///   3. It is expanded, so that no law shows what a citation would have to.
    /// - Conclusion: for all parameters, in this state and the next, its symbol equals its expansion, and has the laws of
    ///   `rules::fold_laws`.
    /// - Soundness: the symbol and the expansion both stand for the function. A hidden definition has the value of its
    ///   body, so the fold is the same whichever definitions are expanded.
    pub fn selection(&mut self, def: DefId, expanded: &BTreeSet<DefId>) -> Result<Selection> {
        let module = self.module;
        // Side condition 1 is checked on the source, where no definition is hidden.
        let is_function = module.defs[def].recursive && module.proofs.functions.contains(&def);
        if !is_function || is_mutually_recursive(module, def) {
            return Err("it is no recursive function of its own".to_owned());
        }

        let params = self.translator.parameters(def);
        let call = self.translator.call(def, params.clone())?;
        let [choice, body] = self.translator.expanding(expanded, |it| it.function_with_body(def, &params))?;
        // Side condition 2 is checked here. A hidden definition has all that it reads among its arguments.
        require_closed(&call, &body)?;

        let all = rules::fold_laws(&call, &params, &as_value(body), true);
        let of_items = all.into_iter().find(|statement| statement.name.starts_with("selection "));
        // Side condition 3 is checked here.
        let of_items = of_items.filter(|_| choice.op == Op::Choose).ok_or("it is no expanded selection")?;

        let is_symbol = forall(&params, triggered(&choice, equal(&choice, &call)));
        let in_next_state = (is_symbol.level == Level::State).then(|| prime(&is_symbol));
        let of_symbol = of_items.conclusions.into_iter().map(|part| part.formula);
        Ok(Selection { def, choice, laws: and(of_symbol.chain([is_symbol]).chain(in_next_state)) })
    }
}
