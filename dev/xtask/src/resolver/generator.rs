//! The state of the generator, and its choice of names.
//!
//! All modules draw their names from the same small pools. So a bound variable of one module is often a
//! variable of another, and a substitution that captures names changes a value.

use std::collections::BTreeMap;

use super::random::Random;
use super::scope::{Kind, Level, Scope, Sort, Symbol};

pub(super) const VALUE_NAMES: [&str; 10] = ["a", "b", "i", "j", "m", "n", "u", "v", "x", "y"];
/// These exclude `C` and `D`: SANY rejects an instance if an operator with parameters has the name of one of
/// its constants, even if that constant has another substitute.
pub(super) const OPERATOR_NAMES: [&str; 14] =
    ["A", "B", "V", "W", "E", "F", "G", "H", "P", "Q", "R", "S", "T", "U"];
pub(super) const INSTANCE_NAMES: [&str; 4] = ["I", "J", "K", "L"];

/// A module that can be instantiated.
#[derive(Clone, Debug)]
pub(super) struct Interface {
    pub(super) name: String,
    /// Its constants and variables.
    pub(super) declared: Vec<Symbol>,
    pub(super) exported: Vec<Symbol>,
}

/// The generator of one family.
pub(super) struct Generator {
    pub(super) random: Random,
    /// The modules that are complete.
    pub(super) modules: Vec<Interface>,
    /// The [`Symbol::cost`] of the current top-level definition so far.
    pub(super) cost: usize,
    /// Whether the current top-level definition reaches an `ENABLED` so far.
    pub(super) has_enabled: bool,
    /// The names that are applied, each with whether it ever is through a parameterized instance.
    pub(super) applied: BTreeMap<String, bool>,
}

impl Generator {
    pub(super) fn new(seed: u64) -> Self {
        Self {
            random: Random::new(seed),
            modules: Vec::new(),
            cost: 0,
            has_enabled: false,
            applied: BTreeMap::new(),
        }
    }

    /// Chooses a name that is not taken, and reserves it.
    pub(super) fn fresh_name(&mut self, scope: &mut Scope, pool: &[&str]) -> String {
        let mut name = self.random.pick(pool).to_owned();
        let mut n_attempts = 0;
        while scope.names.contains(&name) {
            let stem = self.random.pick(pool);
            let suffix =
                if n_attempts > 4 { self.random.below(n_attempts).to_string() } else { String::new() };
            name = format!("{stem}{suffix}");
            n_attempts += 1;
        }

        scope.names.insert(name.clone());
        name
    }

    /// A new bound variable, and the scope that contains it.
    pub(super) fn bind(&mut self, scope: &Scope) -> (String, Scope) {
        let mut inner = scope.clone();
        let name = self.fresh_name(&mut inner, &VALUE_NAMES);
        inner.add(Symbol::new(&name, Vec::new(), Kind::Bound, Sort::Int, Level::Constant));
        (name, inner)
    }

    pub(super) fn sort(&mut self) -> Sort {
        self.random.pick(&[Sort::Int, Sort::Int, Sort::Bool])
    }
}
