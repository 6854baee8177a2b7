//! Environments, which map bound variables and parameters to values.

use std::sync::Arc;

use lang::typed::LocalId;

use crate::value::Value;

/// A persistent list of bindings, innermost first. It is cheap to clone, and extending a clone does not
/// affect the original.
#[derive(Clone, Debug, Default)]
pub struct Env(Option<Arc<Binding>>);

#[derive(Debug)]
struct Binding {
    local: LocalId,
    /// `None` if the variable is bound to an undefined expression.
    value: Option<Value>,
    outer: Env,
}

impl Env {
    /// Extends the environment with a binding, which shadows any earlier one of the same variable.
    #[must_use]
    pub fn with(&self, local: LocalId, value: Value) -> Self {
        Self(Some(Arc::new(Binding { local, value: Some(value), outer: self.clone() })))
    }

    /// Extends the environment with a variable whose value is undefined.
    #[must_use]
    pub fn with_undefined(&self, local: LocalId) -> Self {
        Self(Some(Arc::new(Binding { local, value: None, outer: self.clone() })))
    }

    /// The value of a variable, unless it is unbound or undefined.
    pub fn get(&self, local: LocalId) -> Option<&Value> {
        self.bindings().find(|(name, _)| *name == local).and_then(|(_, value)| value)
    }

    /// The bindings that are defined and not shadowed.
    pub fn visible_bindings(&self) -> Vec<(LocalId, Value)> {
        let mut names: Vec<(LocalId, Option<&Value>)> = Vec::new();
        for (local, value) in self.bindings() {
            if !names.iter().any(|(known, _)| *known == local) {
                names.push((local, value));
            }
        }
        names.into_iter().filter_map(|(local, value)| Some((local, value?.clone()))).collect()
    }

    /// The defined bindings, including shadowed ones, innermost first.
    pub fn iter(&self) -> impl Iterator<Item = (LocalId, &Value)> {
        self.bindings().filter_map(|(local, value)| Some((local, value?)))
    }

    fn bindings(&self) -> impl Iterator<Item = (LocalId, Option<&Value>)> {
        let mut next = self;
        std::iter::from_fn(move || {
            let binding = next.0.as_ref()?;
            next = &binding.outer;
            Some((binding.local, binding.value.as_ref()))
        })
    }
}
