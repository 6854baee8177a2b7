//! Random definitions, at the top level of a module or in a `LET`.

use super::expression::with_arguments;
use super::generator::{Generator, OPERATOR_NAMES, VALUE_NAMES};
use super::scope::{Kind, Level, Param, Scope, Sort, Symbol};

/// The variables of the root module.
pub(super) const ROOT_VARIABLES: [&str; 3] = ["x", "y", "z"];

/// One or more definitions.
pub(super) struct Unit {
    pub(super) text: String,
    pub(super) symbols: Vec<Symbol>,
}

impl Generator {
    /// Top-level definitions of at most the level `limit`, with names from `pool`.
    pub(super) fn global_unit(&mut self, module: &Scope, limit: Level, pool: &[&str]) -> Unit {
        (self.cost, self.has_enabled) = (0, false);
        let mut scope = module.clone();
        let levels = [Level::Constant, Level::State, Level::State, Level::Action, Level::Action];
        scope.level = self.random.pick(&levels).min(limit);

        let has_variables = !scope.variables.is_empty();
        let has_root_names = scope.variables.iter().any(|name| ROOT_VARIABLES.contains(&name.as_str()));
        let mut unit = match self.random.below(14) {
            0 | 1 => self.recursive_operators(&scope, pool),
            2 => self.recursive_function(&scope, pool),
            3 if has_variables => self.step_operator(module, pool),
            4 if has_variables && !(has_root_names && scope.is_instantiated) => {
                self.enabled_with_argument(module, pool)
            }
            5..=8 if has_variables => {
                scope.level = scope.level.max(Level::State);
                scope.allows_enabled = true;
                self.operator(&scope, pool, 2)
            }
            _ => self.operator(&scope, pool, 2),
        };

        for symbol in &mut unit.symbols {
            symbol.is_global = true;
            symbol.ceiling = symbol.level;
            symbol.has_enabled = self.has_enabled;
            symbol.cost = self.cost + 1;
        }
        unit
    }

    /// A `LET` with a definition or an instance, which may capture any name in scope.
    pub(super) fn let_in(&mut self, scope: &Scope, sort: Sort, depth: usize) -> String {
        let limit = self.random.pick(&[Level::State, Level::Action]);
        let captured = scope.restricted(limit);
        let unit = match self.random.below(8) {
            0 => self.recursive_operators(&captured, &OPERATOR_NAMES),
            1 => self.recursive_function(&captured, &OPERATOR_NAMES),
            2 | 3 if !self.modules.is_empty() => {
                let module = self.random.pick(&self.modules);
                self.named_instance(&captured, &module)
            }
            _ => self.operator(&captured, &OPERATOR_NAMES, depth),
        };

        let mut inner = scope.clone();
        let mut defined = Vec::new();
        for symbol in unit.symbols {
            let symbol = Symbol { is_global: false, ..symbol };
            inner.add(symbol.clone());
            defined.push(symbol);
        }

        defined.retain(|symbol| inner.allows(symbol));
        let body = match self.random.try_pick(&defined) {
            Some(symbol) => self.expression_with(&inner, &symbol, sort, depth),
            None => self.expression(&inner, sort, depth),
        };
        format!("(LET {} IN {body})", unit.text.replace('\n', " "))
    }

    /// An expression that depends on `symbol`.
    fn expression_with(&mut self, scope: &Scope, symbol: &Symbol, sort: Sort, depth: usize) -> String {
        let state = scope.restricted(Level::State);
        let used = if scope.level == Level::Action && state.allows(symbol) && self.random.one_in(2) {
            format!("({}')", self.apply(&state, symbol, 0))
        } else {
            self.apply(scope, symbol, 0)
        };

        let rest = self.expression(scope, sort, depth);
        match (symbol.sort, sort) {
            (Sort::Int, Sort::Int) => format!("({used} + {rest})"),
            (Sort::Int, Sort::Bool) => format!("(({used} % 2 = 0) <=> {rest})"),
            (Sort::Bool, Sort::Int) => format!("(IF {used} THEN {rest} ELSE 11)"),
            (Sort::Bool, Sort::Bool) => format!("({used} <=> {rest})"),
        }
    }

    fn operator(&mut self, scope: &Scope, pool: &[&str], depth: usize) -> Unit {
        let mut params = Vec::new();
        for _ in 0..self.random.below(3) {
            let limit = self.random.pick(&[Level::State, Level::Action]).min(scope.ceiling);
            let is_operator = self.random.one_in(4);
            params.push(if is_operator { Param::Operator(limit) } else { Param::Value(self.sort(), limit) });
        }

        let mut scope = scope.clone();
        let name = self.fresh_name(&mut scope, pool);
        let sort = self.sort();
        let symbol = defined_in(&scope, &name, params, Kind::Operator, sort);
        Unit { text: self.define(&scope, &symbol, depth), symbols: vec![symbol] }
    }

    /// A definition with the name, the parameters and the sort of `symbol`.
    pub(super) fn define(&mut self, scope: &Scope, symbol: &Symbol, depth: usize) -> String {
        let mut inner = scope.clone();
        let head = self.head(&mut inner, symbol.name(), &symbol.params());

        let params = inner.symbols[scope.symbols.len()..].to_vec();
        let body = match self.random.try_pick(&params) {
            _ if scope.allows_enabled && self.random.one_in(2) => self.enabled_as(&inner, symbol.sort),
            Some(param) if inner.allows(&param) => self.expression_with(&inner, &param, symbol.sort, depth),
            Some(_) | None => self.expression(&inner, symbol.sort, depth),
        };
        format!("{head} == {body}")
    }

    /// The left side of a definition. Adds the parameters to the scope.
    pub(super) fn head(&mut self, scope: &mut Scope, name: &str, params: &[Param]) -> String {
        let mut declarations = Vec::new();
        for param in params {
            let (operands, sort, ceiling) = match *param {
                Param::Value(sort, limit) => (Vec::new(), sort, limit),
                Param::Operator(limit) => {
                    (vec![Param::Value(Sort::Int, limit.min(Level::State))], Sort::Int, limit)
                }
                Param::Counter => (Vec::new(), Sort::Int, Level::Action),
                Param::Step => (Vec::new(), Sort::Bool, Level::Action),
            };

            let name =
                self.fresh_name(scope, if operands.is_empty() { &VALUE_NAMES } else { &OPERATOR_NAMES });
            declarations.push(if operands.is_empty() { name.clone() } else { format!("{name}(_)") });
            scope.add(Symbol {
                ceiling,
                ..Symbol::new(&name, operands, Kind::Parameter, sort, Level::Constant)
            });
        }
        with_arguments(name, &declarations)
    }

    /// One recursive operator or two mutually recursive ones, perhaps with a use before their definitions.
    /// SANY forbids primes on their parameters, which therefore count as actions.
    fn recursive_operators(&mut self, scope: &Scope, pool: &[&str]) -> Unit {
        let mut scope = Scope { allows_enabled: false, ..scope.clone() };
        let params = vec![Param::Counter, Param::Value(Sort::Int, Level::Action)];
        let mut recursive = Vec::new();
        for _ in 0..=usize::from(self.random.one_in(3)) {
            let name = self.fresh_name(&mut scope, pool);
            recursive.push(defined_in(&scope, &name, params.clone(), Kind::Operator, Sort::Int));
        }

        let declarations: Vec<String> = recursive.iter().map(|it| format!("{}(_, _)", it.name())).collect();
        let mut lines = vec![format!("RECURSIVE {}", declarations.join(", "))];
        let mut symbols = recursive.clone();
        if self.random.one_in(2) {
            let name = self.fresh_name(&mut scope, pool);
            lines.push(format!("{name} == {}", self.expression_with(&scope, &recursive[0], Sort::Int, 0)));
            symbols.push(defined_in(&scope, &name, Vec::new(), Kind::Operator, Sort::Int));
        }

        for (index, symbol) in recursive.iter().enumerate() {
            let mut inner = scope.clone();
            let head = self.head(&mut inner, symbol.name(), &params);
            let [counter, sum] = [0, 1].map(|offset| inner.symbols[scope.symbols.len() + offset].name());
            let callee = recursive[(index + 1) % recursive.len()].name();
            let [base, increment] = [(); 2].map(|()| self.expression(&inner, Sort::Int, 0));
            let call = format!("{callee}({counter} - 1, {sum} + {increment})");
            lines.push(format!("{head} == IF {counter} <= 0 THEN {sum} + 3 * {base} ELSE 2 * {call}"));
        }
        Unit { text: lines.join("\n"), symbols }
    }

    fn recursive_function(&mut self, scope: &Scope, pool: &[&str]) -> Unit {
        let mut scope = Scope { allows_enabled: false, ..scope.clone() };
        let name = self.fresh_name(&mut scope, pool);
        let (index, inner) = self.bind(&scope);

        let [base, increment] = [0, 1].map(|depth| self.expression(&inner, Sort::Int, depth));
        let body = format!("IF {index} = 0 THEN {base} ELSE {name}[{index} - 1] + {increment}");
        let symbol = defined_in(&scope, &name, Vec::new(), Kind::Function, Sort::Int);
        Unit { text: format!("{name}[{index} \\in 0..2] == {body}"), symbols: vec![symbol] }
    }

    /// A named action for `ENABLED`.
    fn step_operator(&mut self, scope: &Scope, pool: &[&str]) -> Unit {
        let mut inner = scope.clone();
        let name = self.fresh_name(&mut inner, pool);
        let params = vec![Param::Value(Sort::Int, Level::State); self.random.below(2)];
        let head = self.head(&mut inner, &name, &params);

        let symbol = Symbol::new(&name, params, Kind::Step, Sort::Bool, Level::Action);
        Unit { text: format!("{head} == {}", self.step(&inner, &inner)), symbols: vec![symbol] }
    }

    /// An `ENABLED` of an action that the caller supplies a part of.
    fn enabled_with_argument(&mut self, scope: &Scope, pool: &[&str]) -> Unit {
        self.has_enabled = true;
        let mut inner = scope.clone();
        let name = self.fresh_name(&mut inner, pool);
        let action = self.fresh_name(&mut inner, &OPERATOR_NAMES);

        let assignments = self.assignments(&inner).join(" /\\ ");
        let symbol = Symbol::new(&name, vec![Param::Step], Kind::Operator, Sort::Bool, Level::State);
        Unit {
            text: format!("{name}({action}) == ENABLED ({assignments} /\\ {action})"),
            symbols: vec![symbol],
        }
    }
}

/// The symbol of a definition whose body may use everything that the scope allows.
fn defined_in(scope: &Scope, name: &str, params: Vec<Param>, kind: Kind, sort: Sort) -> Symbol {
    let symbol = Symbol::new(name, params, kind, sort, scope.level);
    Symbol { ceiling: scope.ceiling, has_enabled: scope.allows_enabled, ..symbol }
}
