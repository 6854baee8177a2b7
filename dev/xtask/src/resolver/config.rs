//! Random TLC configurations: the values of the constants, and overrides of definitions.

use super::generator::Generator;
use super::module::Module;
use super::scope::{Kind, Level, Param, Scope, Sort, Symbol};

/// Operators of `SequencesExt` that others in that module use, and replacements for them.
const SEQUENCE_OVERRIDES: [(&str, &str); 4] = [
    ("IsPrefix", "(first, second) == first[1] # second[1]"),
    ("IsPrefix", "(first, second) == FALSE"),
    ("IsSuffix", "(first, second) == first[1] = second[1]"),
    ("Reverse", "(first) == first"),
];

/// The `CONSTANT` section of a configuration.
#[derive(Default)]
pub(super) struct Bindings {
    pub(super) lines: Vec<String>,
    /// The replacements, which are added to the root module.
    pub(super) definitions: Vec<String>,
}

impl Bindings {
    /// The first binding as a formula. It is that of the only constant without parameters.
    pub(super) fn constant_equation(&self) -> String {
        self.lines[0].replace("<-", "=")
    }
}

impl Generator {
    /// Binds the constants of `base`, and overrides up to two definitions of any module.
    pub(super) fn bindings(&mut self, root: &Module, base: &Module, others: &[Module]) -> Bindings {
        // A replacement uses no definition and no constant, so it cannot depend on what it replaces.
        let closed = Scope { names: root.scope.names.clone(), ..Scope::new(false) };
        let mut with_variables = closed.clone();
        with_variables.symbols.clone_from(&base.interface.declared);
        with_variables.symbols.retain(|symbol| symbol.level == Level::State);
        self.modules.clear();

        let mut bindings = Bindings::default();
        let mut replaced = Vec::new();
        for constant in base.interface.declared.iter().filter(|symbol| symbol.level == Level::Constant) {
            replaced.push(constant.name().to_owned());
            self.replace(&mut bindings, &closed, constant, "");
        }

        for _ in 0..self.random.below(3) {
            let module = &others[self.random.below(others.len())];
            let (symbols, scope, qualifier) = match self.random.below(3) {
                0 => (&module.defined, &closed, format!("[{}]", module.interface.name)),
                1 => (&root.scope.symbols, &closed, String::new()),
                _ => (self.random.pick(&[&root.defined, &base.defined]), &with_variables, String::new()),
            };

            let mut symbols = symbols.clone();
            symbols.retain(|symbol| {
                self.is_replaceable(symbol) && !replaced.contains(&symbol.name().to_owned())
            });
            if let Some(symbol) = self.random.try_pick(&symbols) {
                replaced.push(symbol.name().to_owned());
                self.replace(&mut bindings, scope, &symbol, &qualifier);
            }
        }

        if root.scope.has_sequences && !self.random.one_in(4) {
            let (name, definition) = self.random.pick(&SEQUENCE_OVERRIDES);
            let qualifier = self.random.pick(&["", "", "[SequencesExt]"]);
            bindings.lines.push(format!("{name} <-{qualifier} Other{name}"));
            bindings.definitions.push(format!("Other{name}{definition}"));
        }
        bindings
    }

    /// Replaces a symbol by a value, or by a new definition of no higher level.
    fn replace(&mut self, bindings: &mut Bindings, scope: &Scope, symbol: &Symbol, qualifier: &str) {
        let name = symbol.name();
        if symbol.params().is_empty() && symbol.sort == Sort::Int && self.random.one_in(2) {
            bindings.lines.push(format!("{name} ={qualifier} {}", self.random.below(10)));
            return;
        }

        self.cost = 0;
        let other = format!("Other{name}");
        let replacement = Symbol::new(&other, symbol.params(), Kind::Operator, symbol.sort, symbol.level);
        let scope = Scope { level: symbol.level, ..scope.clone() };
        bindings.definitions.push(self.define(&scope, &replacement, 1));
        bindings.lines.push(format!("{name} <-{qualifier} {other}"));
    }

    /// Whether a symbol is a first-order operator that is used. TLC passes the wrong arguments to a
    /// replacement that it reaches through a parameterized instance, so such operators are excluded.
    fn is_replaceable(&self, symbol: &Symbol) -> bool {
        let is_first_order = symbol.params().iter().all(|it| matches!(it, Param::Value(..) | Param::Counter));
        symbol.kind == Kind::Operator
            && symbol.path.len() == 1
            && is_first_order
            && self.applied.get(symbol.name()) == Some(&false)
    }
}
