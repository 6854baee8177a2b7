//! Enlarges an instance. A bound such as `count \in 0..9` holds for three processes and fails for ten, and random
//! walks find that quickly although no exhaustive search could.

use lang::ids::Id;
use lang::typed::{FactKind, Module};

use super::{Constant, Instance};
use crate::evaluate::{Bounds, Evaluator, Moment};
use crate::value::Value;

impl Instance {
    /// The instance with at least `size` members in each constant that is a nonempty set of scalars. The new
    /// members are in no other set.
    #[must_use]
    pub fn with_larger_sets(&self, size: usize) -> Self {
        let mut larger = self.clone();
        for position in 0..self.constants.len() {
            let constant = &mut larger.constants[Id::from_index(position)];
            let Constant::Value(Value::Set(members)) = constant else { continue };
            let mut members = members.to_vec();
            while members.len() < size {
                members.push(match members.last() {
                    Some(Value::Element(sort, _)) => {
                        larger.sizes[*sort] += 1;
                        Value::Element(*sort, larger.sizes[*sort] - 1)
                    }
                    Some(Value::Int(last)) if *last < i64::MAX => Value::Int(last + 1),
                    _ => break,
                });
            }
            *constant = Constant::Value(Value::set(members));
        }
        larger
    }

    /// The instance with each positive number among the constants changed.
    #[must_use]
    pub fn with_numbers(&self, change: impl Fn(i64) -> i64) -> Self {
        let changed = |constant: &Constant| match constant {
            Constant::Value(Value::Int(number @ 1..)) => Constant::Value(Value::Int(change(*number))),
            Constant::Value(_) | Constant::Operator { .. } => constant.clone(),
        };
        Self { constants: self.constants.iter().map(changed).collect(), ..self.clone() }
    }

    /// Whether the module's assumptions hold; `None` if none is false but some cannot be evaluated in time.
    pub fn satisfies_assumptions(&self, module: &Module, is_over: &dyn Fn() -> bool) -> Option<bool> {
        let evaluator = Evaluator::new(module, self, Bounds::Strict).until(is_over);
        let mut result = Some(true);
        for fact in module.facts.iter().filter(|fact| fact.kind != FactKind::Theorem) {
            match evaluator.formula(&fact.statement, Moment::default()) {
                Ok(true) => {}
                Ok(false) => return Some(false),
                Err(_) => result = None,
            }
        }
        result
    }
}
