//! A model of a module: an interpretation of everything that the module leaves unspecified.
//!
//! Constants and variables have values of any kind. An unspecified term (a function outside its domain,
//! `CHOOSE` without a witness, `"a" < 1`) has a value that depends on the operator, its arguments and the
//! model. `CHOOSE` takes its first candidate in a fixed order of all values, so equivalent predicates choose
//! the same value.

use std::collections::BTreeMap;
use std::fmt;
use std::hash::{DefaultHasher, Hash, Hasher};

use lang::ids::IdVec;
use lang::resolved::Module;
use lang::typed::{ConstantId, VariableId};

use super::value::{EvalResult, Large, Undecided, Value};
use crate::random_specs::Random;

/// A model of a module, with a behavior whose last state stutters forever.
#[derive(Clone, Debug)]
pub struct UntypedModel {
    seed: u64,
    /// The values that the model draws from, in the order in which `CHOOSE` prefers them.
    pub pool: Vec<Value>,
    constants: IdVec<ConstantId, Option<Value>>,
    /// The possible results of each constant operator whose range is assumed.
    results: BTreeMap<ConstantId, Vec<Value>>,
    states: Vec<IdVec<VariableId, Option<Value>>>,
    /// Present during construction, when reading an unassigned slot assigns it a random value.
    construction_rng: Option<Random>,
}

/// An assignable location in a model.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Slot {
    /// A constant.
    Constant(ConstantId),
    /// A variable in the state of this number.
    Variable(VariableId, usize),
}

impl UntypedModel {
    /// Creates a model with every slot unassigned.
    pub fn new(module: &Module, words: &[Value], n_states: usize, seed: u64) -> EvalResult<Self> {
        let mut random = Random::new(seed);
        let pool = pool(words, &mut random)?;
        Ok(Self {
            seed,
            pool,
            constants: module.constants.ids().map(|_| None).collect(),
            results: BTreeMap::new(),
            states: vec![module.variables.ids().map(|_| None).collect(); n_states],
            construction_rng: Some(random),
        })
    }

    /// How many states there are.
    pub fn n_states(&self) -> usize {
        self.states.len()
    }

    /// Clamps a state index to the last state.
    pub fn state(&self, number: usize) -> usize {
        number.min(self.states.len().saturating_sub(1))
    }

    fn slot(&mut self, slot: Slot) -> &mut Option<Value> {
        match slot {
            Slot::Constant(id) => &mut self.constants[id],
            Slot::Variable(id, state) => &mut self.states[state][id],
        }
    }

    /// Restricts the results of a constant operator. An empty list is ignored.
    pub fn restrict_results(&mut self, constant: ConstantId, values: Vec<Value>) {
        if !values.is_empty() {
            self.results.entry(constant).or_insert(values);
        }
    }

    /// The possible results of a constant operator, if they are restricted.
    pub fn results(&self, constant: ConstantId) -> Option<&[Value]> {
        self.results.get(&constant).map(Vec::as_slice)
    }

    /// The value of a constant with parameters.
    pub fn applied(&self, constant: ConstantId, args: &[&Value]) -> EvalResult<Value> {
        self.any_of(self.results(constant).unwrap_or(&self.pool), &format!("{constant:?}"), args)
    }

    /// Whether a slot is unassigned.
    pub fn is_unassigned(&mut self, slot: Slot) -> bool {
        self.slot(slot).is_none()
    }

    /// Assigns a slot.
    pub fn assign(&mut self, slot: Slot, value: Value) {
        *self.slot(slot) = Some(value);
    }

    /// Reads a slot. During construction, an unassigned slot gets a random value.
    pub fn value(&mut self, slot: Slot) -> EvalResult<Value> {
        if let Some(value) = self.slot(slot).clone() {
            return Ok(value);
        }
        let value = self.any().ok_or(Undecided("an unassigned constant or variable"))?;
        self.assign(slot, value.clone());
        Ok(value)
    }

    /// Returns a random value during construction.
    fn any(&mut self) -> Option<Value> {
        let random = self.construction_rng.as_mut()?;
        // Constants are sets more often than not.
        let sets: Vec<&Value> = self.pool.iter().filter(|value| value.is_set()).collect();
        if random.chance(4) {
            random.pick(&sets).map(|set| (*set).clone())
        } else {
            random.pick(&self.pool).cloned()
        }
    }

    /// Returns a random number below `n` during construction, and 0 afterwards.
    pub fn below(&mut self, n: usize) -> usize {
        self.construction_rng.as_mut().map_or(0, |random| random.below(n))
    }

    /// Assigns random values to the remaining slots and ends construction.
    pub fn complete(&mut self) {
        let mut slots: Vec<Slot> = self.constants.ids().map(Slot::Constant).collect();
        for (number, state) in self.states.iter().enumerate() {
            slots.extend(state.ids().map(|id| Slot::Variable(id, number)));
        }
        for slot in slots {
            // This succeeds: the pool is not empty, and construction has not ended.
            let _ = self.value(slot);
        }
        self.construction_rng = None;
    }

    fn number(&self, label: &str, about: &[&Value]) -> u64 {
        let mut hasher = DefaultHasher::new();
        (self.seed, label, about).hash(&mut hasher);
        hasher.finish()
    }

    /// The value of an unspecified term, which is the same for the same operator and equal arguments.
    pub fn unspecified(&self, label: &str, about: &[&Value]) -> EvalResult<Value> {
        self.any_of(&self.pool, label, about)
    }

    fn any_of(&self, values: &[Value], label: &str, about: &[&Value]) -> EvalResult<Value> {
        // Equal symbolic sets may have different representations, except for the built-in sets.
        let is_unclear =
            |value: &&Value| matches!(value, Value::Large(set) if !matches!(**set, Large::Builtin(_)));
        if about.iter().any(is_unclear) {
            return Err(Undecided("an unspecified operation on a large set"));
        }
        let n = u64::try_from(values.len()).unwrap_or(1).max(1);
        let position = usize::try_from(self.number(label, about) % n).unwrap_or_default();
        values.get(position).cloned().ok_or(Undecided("no values"))
    }

    /// Interprets a value as a formula.
    pub fn truth(value: &Value) -> EvalResult<bool> {
        if let Value::Large(_) = value {
            return Err(Undecided("a large set as a formula"));
        }
        Ok(matches!(value, Value::Truth(true)))
    }

    /// The position of a value in the preference order of `CHOOSE`.
    pub fn rank(&self, value: &Value) -> (usize, u64) {
        let position = self.pool.iter().position(|known| known == value).unwrap_or(self.pool.len());
        (position, self.number("rank", &[value]))
    }

    /// Prints the values of the constants and variables.
    pub fn describe(&self, module: &Module) -> String {
        Description { world: self, module }.to_string()
    }
}

/// Generates values of every kind from the literals of a module.
fn pool(words: &[Value], random: &mut Random) -> EvalResult<Vec<Value>> {
    let mut atoms: Vec<Value> = [0, 1, 2].map(Value::Number).to_vec();
    atoms.extend([false, true].map(Value::Truth));
    atoms.extend([0, 1, 2].map(Value::Other));
    atoms.extend((0..5).filter_map(|_| random.pick(words).cloned()));
    atoms.push(Value::text("x"));
    let names: Vec<Value> = words.iter().filter(|word| matches!(word, Value::Text(_))).cloned().collect();
    let mut pool = atoms.clone();
    pool.push(Value::set([])?);
    pool.push(Value::tuple([])?);
    for _ in 0..26 {
        // Sets and functions tend to hold values of one kind, as in most modules.
        let first = random.below(pool.len());
        let item = |random: &mut Random| {
            let near = if random.chance(7) {
                first.saturating_sub(1) + random.below(3)
            } else {
                random.below(pool.len())
            };
            pool.get(near).cloned().unwrap_or(Value::Number(0))
        };
        let n = random.below(4);
        let value = match random.below(6) {
            0..=2 => Value::set((0..=n).map(|_| item(random)).collect::<Vec<_>>())?,
            3 => Value::tuple((0..=n.min(2)).map(|_| item(random)).collect::<Vec<_>>())?,
            4 => {
                let names: Vec<Value> = (0..=n).filter_map(|_| random.pick(&names).cloned()).collect();
                Value::function(names.into_iter().map(|name| (name, item(random))).collect::<Vec<_>>())?
            }
            _ => Value::function((0..=n).map(|_| (item(random), item(random))).collect::<Vec<_>>())?,
        };
        pool.push(value);
    }
    let mut shuffled = Vec::new();
    while !pool.is_empty() {
        let value = pool.swap_remove(random.below(pool.len()));
        if !shuffled.contains(&value) {
            shuffled.push(value);
        }
    }
    Ok(shuffled)
}

struct Description<'w> {
    world: &'w UntypedModel,
    module: &'w Module,
}

impl fmt::Display for Description<'_> {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        let shown =
            |value: &Option<Value>| value.as_ref().map_or_else(|| "?".to_owned(), ToString::to_string);
        for (constant, value) in self.module.constants.iter().zip(&self.world.constants) {
            if constant.arity == 0 {
                writeln!(f, "{} = {}", constant.name.text, shown(value))?;
            }
        }
        if self.module.variables.is_empty() {
            return Ok(());
        }
        for (number, state) in self.world.states.iter().enumerate() {
            let values = self.module.variables.iter().zip(state);
            let values: Vec<String> =
                values.map(|(name, value)| format!("{} = {}", name.text, shown(value))).collect();
            writeln!(f, "state {number}: {}", values.join(", "))?;
        }
        Ok(())
    }
}
