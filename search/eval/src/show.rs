//! Prints values as TLA+ text.
//!
//! Invariant: distinct elements have distinct names, and no element has the name of an unrelated constant.

use std::cmp::Ordering;

pub use checker::output::{OutputTrace, OutputValue, action_text};
use lang::ids::IdVec;
use lang::sort::SortId;
use lang::typed::{LocalId, Module};

use crate::instance::{Constant, Instance};
use crate::value::{Families, InfiniteSet, Sparse, State, Value};

/// Prints values, using a name for each element of an instance.
#[derive(Clone, Debug)]
pub struct Names<'m> {
    module: &'m Module,
    elements: IdVec<SortId, Vec<String>>,
}

impl<'m> Names<'m> {
    /// Names the elements. The value of a constant gets the constant's name; any other element gets the first
    /// letter of its sort and a number.
    pub fn new(module: &'m Module, instance: &Instance) -> Self {
        let mut taken: Vec<String> = module.constants.iter().map(|symbol| symbol.name.clone()).collect();
        taken.extend(module.variables.iter().map(|symbol| symbol.name.clone()));
        let mut elements: IdVec<SortId, Vec<String>> = IdVec::new();
        for ((sort, (name, _)), size) in module.sorts.uninterpreted.iter_enumerated().zip(&instance.sizes) {
            let constants = module.constants.iter().zip(&instance.constants);
            let named: Vec<(u32, &str)> = constants
                .filter_map(|(symbol, constant)| match constant {
                    Constant::Value(Value::Element(entry, element)) if *entry == sort => {
                        Some((*element, symbol.name.as_str()))
                    }
                    Constant::Value(_) | Constant::Operator { .. } => None,
                })
                .collect();
            let initial: String = name.chars().take(1).flat_map(char::to_lowercase).collect();
            let plain = |prefix: &str| (0..*size).map(|n| format!("{prefix}{}", n + 1)).collect::<Vec<_>>();
            let whole: String = name.chars().map(|c| if c.is_alphanumeric() { c } else { '_' }).collect();
            let prefixes = [initial, whole.to_lowercase(), whole].into_iter();
            let mut prefixes = prefixes.chain((2..).map(|n| format!("e{n}_")));
            let numbered = prefixes
                .find_map(|prefix| {
                    let candidates = plain(&prefix);
                    candidates.iter().all(|name| !taken.contains(name)).then_some(candidates)
                })
                .unwrap_or_default();
            let mut next = numbered.into_iter();
            let entry = (0..*size).map(|element| {
                let constant = named.iter().find(|(entry, _)| *entry == element);
                constant.map(|(_, name)| (*name).to_owned()).or_else(|| next.next()).unwrap_or_default()
            });
            let entry: Vec<String> = entry.collect();
            taken.extend(entry.iter().cloned());
            elements.push(entry);
        }
        Self { module, elements }
    }

    /// Creates a printer with the given element names.
    pub fn with_element_names(module: &'m Module, elements: IdVec<SortId, Vec<String>>) -> Self {
        Self { module, elements }
    }

    /// The module.
    pub fn module(&self) -> &'m Module {
        self.module
    }

    /// The names of the elements of each sort.
    pub fn elements(&self) -> &IdVec<SortId, Vec<String>> {
        &self.elements
    }

    /// The name of an element.
    pub fn element(&self, sort: SortId, element: u32) -> String {
        let names = self.elements.iter().as_slice().get(lang::ids::Id::index(sort));
        let name = names.and_then(|names| names.get(usize::try_from(element).ok()?));
        name.cloned().unwrap_or_else(|| format!("element{}", element + 1))
    }

    /// Prints a value.
    pub fn value(&self, value: &Value) -> String {
        self.output(value).to_string()
    }

    /// The name of a bound variable.
    pub fn local(&self, local: LocalId) -> &str {
        &self.module.locals[local].name
    }

    /// Prints a state, with one line per variable: `/\ x = 1`.
    pub fn state(&self, state: &State) -> Vec<String> {
        let variables = self.module.variables.iter().zip(&**state);
        variables.map(|(symbol, value)| format!("/\\ {} = {}", symbol.name, self.value(value))).collect()
    }

    /// The value for output. Its sort decides its notation.
    pub fn output(&self, value: &Value) -> OutputValue {
        self.output_with(value, None)
    }

    /// Converts a value. If `named` is given, its name replaces the part at its path.
    fn output_with(&self, value: &Value, named: Option<(&[usize], &str)>) -> OutputValue {
        use OutputValue as O;
        if let Some(([], name)) = named {
            return O::Symbolic(name.to_owned());
        }
        let part = |(position, item): (usize, &Value)| {
            let inside = named.and_then(|(path, name)| Some((path.strip_prefix(&[position])?, name)));
            self.output_with(item, inside)
        };
        match value {
            Value::Bool(truth) => O::Bool(*truth),
            Value::Int(number) => O::Int(*number),
            Value::Str(text) => O::Str(text.to_string()),
            Value::Element(sort, element) => O::Model(self.element(*sort, *element), Some(*sort)),
            Value::Set(items) => self.set(items),
            Value::Infinite(InfiniteSet::Nat) => O::Symbolic("Nat".to_owned()),
            Value::Infinite(InfiniteSet::Int) => O::Symbolic("Int".to_owned()),
            Value::Infinite(InfiniteSet::Str) => O::Symbolic("STRING".to_owned()),
            Value::Families(set) => O::Symbolic(self.families(set)),
            Value::Sparse(function) => O::Symbolic(self.sparse(function)),
            Value::Function(entries) if is_sequence(entries) => {
                O::Sequence(entries.iter().map(|(_, item)| self.output(item)).collect())
            }
            Value::Function(entries) => {
                O::Function(entries.iter().map(|(key, item)| (self.output(key), self.output(item))).collect())
            }
            Value::Tuple(items) => O::Tuple(items.iter().enumerate().map(part).collect()),
            Value::Record(sort, _, items) if self.module.sorts.records[*sort].is_union() => {
                part((0, &items[0]))
            }
            Value::Record(sort, shape, items) => {
                let record = &self.module.sorts.records[*sort];
                let fields = record.shapes.get(*shape).into_iter().flatten();
                let keys = fields.map(|field| record.fields[*field].name.clone());
                O::Record(keys.zip(items.iter().enumerate().map(part)).collect())
            }
        }
    }

    fn set(&self, items: &[Value]) -> OutputValue {
        OutputValue::Set(items.iter().map(|item| self.output(item)).collect())
    }

    fn sparse(&self, function: &Sparse) -> String {
        let usual = format!(
            "[x \\in {} |-> {}]",
            self.value(&function.domain()),
            self.value(function.default_value())
        );
        let one = |(at, value)| format!("![{}] = {}", self.value(at), self.value(value));
        let exceptions: Vec<String> = function.exceptions().iter().map(one).collect();
        if exceptions.is_empty() { usual } else { format!("[{usual} EXCEPT {}]", exceptions.join(", ")) }
    }

    /// Prints an infinite set, such as `{<<0, 1>>} \cup {<<a, n>> : n \in Nat}`.
    fn families(&self, set: &Families) -> String {
        let number = self.index_name();
        let others = (!set.others().is_empty()).then(|| self.set(set.others()).to_string());
        let families = set.families().iter().map(|family| {
            let member = self.output_with(family.pattern(), Some((family.path(), number)));
            let least = family.least();
            match least.cmp(&0) {
                Ordering::Equal => format!("{{{member} : {number} \\in Nat}}"),
                Ordering::Greater => format!("{{{member} : {number} \\in Nat \\ 0 .. {}}}", least - 1),
                Ordering::Less => format!("{{{member} : {number} \\in Nat \\cup {least} .. -1}}"),
            }
        });
        others.into_iter().chain(families).collect::<Vec<_>>().join(" \\cup ")
    }

    /// A name for an integer variable that is not declared in the module.
    fn index_name(&self) -> &'static str {
        let is_taken = |name: &str| {
            self.module.constants.iter().any(|symbol| symbol.name == name)
                || self.module.variables.iter().any(|symbol| symbol.name == name)
                || self.module.operators.iter().any(|operator| operator.name == name)
                || self.elements.iter().flatten().any(|element| element == name)
        };
        ["n", "i", "k", "number"].into_iter().find(|name| !is_taken(name)).unwrap_or("the_number")
    }
}

/// Whether a function's domain is `1..n`, which makes it a sequence.
pub fn is_sequence(entries: &[(Value, Value)]) -> bool {
    (1..).zip(entries).all(|(position, (argument, _))| *argument == Value::Int(position))
}
