//! Random instances and their substitutions.

use super::definition::Unit;
use super::generator::{Generator, INSTANCE_NAMES, Interface};
use super::scope::{Kind, Level, Param, Scope, Segment, Sort, Symbol};

impl Generator {
    /// `I == INSTANCE M WITH ...` or `I(p) == INSTANCE M WITH ...`.
    pub(super) fn named_instance(&mut self, scope: &Scope, module: &Interface) -> Unit {
        let mut inner = scope.clone();
        let name = self.fresh_name(&mut inner, &INSTANCE_NAMES);
        let mut params = Vec::new();
        if self.random.one_in(3) {
            params.push(Param::Value(Sort::Int, self.random.pick(&[Level::Constant, Level::State])));
        }
        let head = self.head(&mut inner, &name, &params);

        let mut unit = self.instance(&inner, module);
        for symbol in &mut unit.symbols {
            symbol.path.insert(0, Segment { name: name.clone(), params: params.clone() });
        }
        Unit { text: format!("{head} == {}", unit.text), symbols: unit.symbols }
    }

    /// `INSTANCE M WITH ...`.
    pub(super) fn instance(&mut self, scope: &Scope, module: &Interface) -> Unit {
        // Only in a module without variables may a constant be replaced by a state function.
        let has_variables = module.declared.iter().any(|symbol| symbol.level == Level::State);
        let constant_limit =
            if has_variables || self.random.one_in(3) { Level::Constant } else { Level::State };
        let constants = scope.restricted(constant_limit);

        let mut substitutions = Vec::new();
        let mut unused_variables = scope.variables.clone();
        let is_renaming = scope.level > Level::Constant && self.random.one_in(3);
        for declared in &module.declared {
            let is_variable = declared.level == Level::State;
            let allowed = if is_variable { scope.restricted(Level::State) } else { constants.clone() };
            let substitute = if is_variable && is_renaming && !unused_variables.is_empty() {
                unused_variables.remove(self.random.below(unused_variables.len()))
            } else if has_implicit_substitute(&allowed, declared) && self.random.one_in(2) {
                continue;
            } else if declared.params().is_empty() {
                let depth = self.random.below(2);
                self.expression(&allowed, Sort::Int, depth)
            } else {
                self.argument(&allowed, Param::Operator(constant_limit), 0)
            };
            substitutions.push(format!("{} <- {substitute}", declared.name()));
        }

        let mut symbols = module.exported.clone();
        for symbol in &mut symbols {
            symbol.level = symbol.level.max(constants.level);
            symbol.ceiling = symbol.ceiling.max(constants.ceiling);
            if symbol.kind == Kind::Step {
                symbol.kind = Kind::Operator;
            }
        }

        let with = if substitutions.is_empty() { "" } else { " WITH " };
        Unit { text: format!("INSTANCE {}{with}{}", module.name, substitutions.join(", ")), symbols }
    }
}

/// Whether the scope has a symbol of the same name that can replace a constant or a variable.
fn has_implicit_substitute(scope: &Scope, declared: &Symbol) -> bool {
    scope.symbols.iter().any(|symbol| {
        symbol.path.len() == 1
            && symbol.name() == declared.name()
            && symbol.params() == declared.params()
            && symbol.sort == Sort::Int
            && symbol.kind != Kind::Function
            && scope.allows(symbol)
    })
}
