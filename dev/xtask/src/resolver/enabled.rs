//! Random uses of `ENABLED`, in the forms that TLC evaluates as TLA+ defines them.
//!
//! In an instance, `ENABLED` asks for next values of the instantiated module's variables. TLC gets this right
//! for the variables that it reaches from the operand through top-level definitions. For those that it
//! reaches through a parameter or a `LET` from outside the operand, it applies the substitution instead. It
//! also identifies primed variables by name alone. Therefore:
//!
//! - In an instantiated module, such parameters and `LET` definitions are never primed under `ENABLED`.
//! - An operator with an action as its argument, `Op(A) == ENABLED (m' = 1 /\ A)`, is applied only by modules
//!   that are not instantiated, and an instantiated module defines one only if its variables have other names
//!   than those of the root.
//! - `Can(A) == ENABLED A` of the library module is applied everywhere, but TLC and the model checker,
//!   which follows it, get a text in which each such application is expanded ([`expand_can`]). TLA+ expands
//!   definitions before it substitutes, so both texts have the same meaning.

use super::generator::Generator;
use super::scope::{Kind, Level, Scope, Sort};

/// The definition of `Can`.
pub(super) const CAN_DEFINITION: &str = "Can(A) == ENABLED A";

/// Replaces each application of `Can` by its body.
pub(super) fn expand_can(text: &str) -> String {
    text.replace("(Can(", "(ENABLED (")
}

impl Generator {
    /// An expression that depends on an `ENABLED`.
    pub(super) fn enabled_as(&mut self, scope: &Scope, sort: Sort) -> String {
        self.has_enabled = true;
        let step = self.step_under_enabled(scope);
        let is_indirect = scope.has_can && self.random.one_in(3);
        let enabled = if is_indirect { format!("(Can({step}))") } else { format!("(ENABLED {step})") };

        match sort {
            Sort::Bool => enabled,
            Sort::Int => format!("(IF {enabled} THEN 1 ELSE 0)"),
        }
    }

    /// An operand for `ENABLED`.
    pub(super) fn step_under_enabled(&mut self, scope: &Scope) -> String {
        let mut inner = Scope { level: Level::Action, allows_enabled: false, ..scope.clone() };
        inner.symbols.retain(|symbol| {
            let is_safe_to_prime = !scope.is_instantiated && symbol.ceiling <= Level::State;
            symbol.is_global || symbol.kind == Kind::Bound || is_safe_to_prime
        });

        let mut steps = self.usable(&inner, Sort::Bool);
        steps.retain(|symbol| symbol.kind == Kind::Step);
        let step = match self.random.try_pick(&steps) {
            Some(symbol) if self.random.one_in(2) => self.apply(&inner, &symbol, 0),
            Some(_) | None => self.step(scope, &inner),
        };

        if self.random.one_in(4) {
            format!("(<<{step}>>_{})", self.subscript(&inner.restricted(Level::State), 0))
        } else {
            step
        }
    }

    /// An action that first assigns to all variables, with values from the scope `values`, and then tests a
    /// condition from the scope `conditions`.
    pub(super) fn step(&mut self, values: &Scope, conditions: &Scope) -> String {
        let mut conjuncts = self.assignments(values);
        if !self.random.one_in(3) {
            conjuncts.push(self.expression(conditions, Sort::Bool, 1));
        }
        format!("({})", conjuncts.join(" /\\ "))
    }

    /// A conjunct for each variable, from which TLC computes its next value.
    pub(super) fn assignments(&mut self, scope: &Scope) -> Vec<String> {
        let state = scope.restricted(Level::State);
        let mut conjuncts = Vec::new();
        for variable in &scope.variables {
            let value = self.expression(&state, Sort::Int, 0);
            conjuncts.push(match self.random.below(4) {
                0 => format!("UNCHANGED {variable}"),
                1 => format!("{variable}' \\in {{{value}, {}}}", self.random.below(10)),
                _ => format!("{variable}' = {value}"),
            });
        }
        conjuncts
    }
}
