//! Random expressions of a given sort. Each is well defined, and is delimited, so that it can be an operand.

use super::generator::{Generator, VALUE_NAMES};
use super::scope::{Kind, Level, Param, Scope, Sort, Symbol};

/// The limit on the [`Symbol::cost`] of a definition, which keeps evaluation and proofs fast.
const MAX_COST: usize = 10;

impl Generator {
    pub(super) fn expression(&mut self, scope: &Scope, sort: Sort, depth: usize) -> String {
        if depth == 0 {
            return self.atom(scope, sort);
        }

        let depth = depth - 1;
        let form = match self.random.below(20) {
            0..=6 => self.application(scope, sort, depth),
            7..=9 if scope.level == Level::Action => Some(self.action(scope, sort, depth)),
            10 | 11 => Some(self.let_in(scope, sort, depth)),
            12 => Some(self.conditional(scope, sort, depth)),
            13 | 14 if scope.allows_enabled => Some(self.enabled_as(scope, sort)),
            _ => None,
        };
        form.unwrap_or_else(|| match sort {
            Sort::Int => self.integer(scope, depth),
            Sort::Bool => self.predicate(scope, depth),
        })
    }

    /// An application of a definition or of an operator parameter, if the scope has one of this sort.
    pub(super) fn application(&mut self, scope: &Scope, sort: Sort, depth: usize) -> Option<String> {
        let mut symbols = self.usable(scope, sort);
        symbols.retain(|symbol| symbol.is_definition() || !symbol.params().is_empty());

        // Without these preferences, the many symbols of the instances would crowd out the others.
        let preference = self.random.below(4);
        let mut preferred = symbols.clone();
        preferred.retain(|symbol| match preference {
            0 | 1 => !symbol.is_global || symbol.has_enabled,
            2 => symbol.path.len() == 1,
            _ => symbol.level == scope.level,
        });

        let symbol = self.random.try_pick(if preferred.is_empty() { &symbols } else { &preferred })?;
        Some(self.apply(scope, &symbol, depth))
    }

    pub(super) fn usable(&self, scope: &Scope, sort: Sort) -> Vec<Symbol> {
        let is_affordable = |symbol: &Symbol| symbol.cost == 0 || self.cost + symbol.cost <= MAX_COST;
        let is_usable =
            |symbol: &&Symbol| symbol.sort == sort && scope.allows(symbol) && is_affordable(symbol);
        scope.symbols.iter().filter(is_usable).cloned().collect()
    }

    /// Applies a symbol to random arguments.
    pub(super) fn apply(&mut self, scope: &Scope, symbol: &Symbol, depth: usize) -> String {
        self.cost += symbol.cost;
        self.has_enabled |= symbol.has_enabled;
        if let [prefix @ .., last] = &symbol.path[..] {
            let is_parameterized = prefix.iter().any(|segment| !segment.params.is_empty());
            *self.applied.entry(last.name.clone()).or_default() |= is_parameterized;
        }

        let mut segments = Vec::new();
        for segment in &symbol.path {
            let args: Vec<String> =
                segment.params.iter().map(|param| self.argument(scope, *param, depth)).collect();
            segments.push(with_arguments(&segment.name, &args));
        }

        let text = segments.join("!");
        if symbol.kind == Kind::Function { format!("{text}[{}]", self.index(scope)) } else { text }
    }

    pub(super) fn argument(&mut self, scope: &Scope, param: Param, depth: usize) -> String {
        match param {
            Param::Value(sort, limit) => self.expression(&scope.restricted(limit), sort, depth),
            Param::Operator(limit) => self.operator_argument(&scope.restricted(limit), limit, depth),
            Param::Counter => self.random.pick(&["0", "1", "2", "2"]).to_owned(),
            Param::Step => self.step_under_enabled(scope),
        }
    }

    /// The name of a unary operator, or a `LAMBDA`.
    fn operator_argument(&mut self, scope: &Scope, limit: Level, depth: usize) -> String {
        let operand_limit = limit.min(Level::State);
        let mut symbols = self.usable(scope, Sort::Int);
        symbols.retain(|symbol| {
            let is_unary =
                matches!(symbol.params()[..], [Param::Value(Sort::Int, level)] if level >= operand_limit);
            is_unary && !symbol.has_enabled && symbol.path.last().is_some_and(|last| last.params.len() == 1)
        });
        if self.random.one_in(2)
            && let Some(symbol) = self.random.try_pick(&symbols)
        {
            self.cost += symbol.cost;
            let names: Vec<&str> = symbol.path.iter().map(|segment| segment.name.as_str()).collect();
            return names.join("!");
        }

        let mut inner = scope.clone();
        let name = self.fresh_name(&mut inner, &VALUE_NAMES);
        let param = Symbol::new(&name, Vec::new(), Kind::Parameter, Sort::Int, Level::Constant);
        inner.add(Symbol { ceiling: operand_limit, ..param });
        let prime = if inner.level == Level::Action && self.random.one_in(3) { "'" } else { "" };
        format!("LAMBDA {name} : {name}{prime} + {}", self.expression(&inner, Sort::Int, depth))
    }

    fn atom(&mut self, scope: &Scope, sort: Sort) -> String {
        let mut symbols = self.usable(scope, sort);
        symbols.retain(|symbol| symbol.params().is_empty() && !(symbol.is_global && symbol.is_definition()));
        if symbols.iter().any(|symbol| !symbol.is_global) && self.random.one_in(2) {
            symbols.retain(|symbol| !symbol.is_global);
        }

        let Some(symbol) = self.random.try_pick(&symbols).filter(|_| !self.random.one_in(8)) else {
            return match sort {
                Sort::Int => self.random.below(10).to_string(),
                Sort::Bool => self.comparison(scope, 0),
            };
        };
        let text = self.apply(scope, &symbol, 0);

        // The argument of a function may be primed already.
        let is_state = symbol.kind != Kind::Function && scope.restricted(Level::State).allows(&symbol);
        let can_prime = scope.level == Level::Action && is_state;
        if can_prime && self.random.one_in(3) { format!("({text}')") } else { text }
    }

    /// An integer in `0..2`.
    fn index(&mut self, scope: &Scope) -> String {
        if self.random.one_in(3) {
            format!("{} % 3", self.atom(scope, Sort::Int))
        } else {
            self.random.below(3).to_string()
        }
    }

    /// A prime, `UNCHANGED`, `[A]_v` or `<<A>>_v`.
    fn action(&mut self, scope: &Scope, sort: Sort, depth: usize) -> String {
        let state = scope.restricted(Level::State);
        if sort == Sort::Int || self.random.one_in(4) {
            let operand = self.application(&state, sort, depth);
            let operand = operand.unwrap_or_else(|| self.expression(&state, sort, depth));
            return format!("(({operand})')");
        }

        let subscript = self.subscript(&state, depth);
        match self.random.below(3) {
            0 => format!("(UNCHANGED {subscript})"),
            1 => format!("([{}]_{subscript})", self.expression(scope, Sort::Bool, depth)),
            _ => format!("(<<{}>>_{subscript})", self.expression(scope, Sort::Bool, depth)),
        }
    }

    pub(super) fn subscript(&mut self, state: &Scope, depth: usize) -> String {
        let first = self.expression(state, Sort::Int, depth);
        if self.random.one_in(3) {
            format!("<<{first}, {}>>", self.atom(state, Sort::Int))
        } else {
            format!("({first})")
        }
    }

    /// An `IF`, or a `CASE` whose guards may overlap.
    fn conditional(&mut self, scope: &Scope, sort: Sort, depth: usize) -> String {
        if self.random.one_in(4) {
            let [first, second, other] = self.case_arms(scope, sort, depth);
            return format!("(CASE {first} [] {second} [] {other})");
        }

        let guard = self.expression(scope, Sort::Bool, depth);
        let [then, otherwise] = [(); 2].map(|()| self.expression(scope, sort, depth));
        format!("(IF {guard} THEN {then} ELSE {otherwise})")
    }

    fn case_arms(&mut self, scope: &Scope, sort: Sort, depth: usize) -> [String; 3] {
        let [left, right] = [(); 2].map(|()| self.atom(scope, Sort::Int));
        let second_guard = match self.random.below(3) {
            0 => format!("{left} > {right}"),
            1 => format!("{left} <= {right} + 1"),
            _ => self.expression(scope, Sort::Bool, depth),
        };
        let guards = [format!("{left} <= {right}"), second_guard, "OTHER".to_owned()];
        guards.map(|guard| format!("{guard} -> {}", self.expression(scope, sort, depth)))
    }

    fn integer(&mut self, scope: &Scope, depth: usize) -> String {
        match self.random.below(9) {
            0 => {
                let (name, inner) = self.bind(scope);
                let body = self.expression(&inner, Sort::Int, depth);
                format!("[{name} \\in 0..2 |-> {body}][{}]", self.index(scope))
            }
            1 => self.except(scope, depth),
            _ => {
                let [left, right] = [(); 2].map(|()| self.expression(scope, Sort::Int, depth));
                format!("({left} {} {right})", self.random.pick(&["+", "- 2 *", "+ 2 *"]))
            }
        }
    }

    fn except(&mut self, scope: &Scope, depth: usize) -> String {
        let [first, second] = [(); 2].map(|()| self.atom(scope, Sort::Int));

        let mut inner = scope.clone();
        inner.symbols.retain(|symbol| symbol.name() != "@");
        let at = Symbol::new("@", Vec::new(), Kind::Parameter, Sort::Int, scope.level);
        inner.add(Symbol { ceiling: scope.ceiling, ..at });
        let value = self.expression(&inner, Sort::Int, depth);

        match self.random.below(3) {
            0 => format!("[[p |-> {first}, q |-> {second}] EXCEPT !.p = @ + {value}].p"),
            1 => format!("[[p |-> {first}, q |-> {second}] EXCEPT !.q = {value}, !.q = 2 * @].q"),
            _ => {
                let (name, _) = self.bind(scope);
                format!("[[{name} \\in 0..2 |-> {first} + {name}] EXCEPT ![1] = {value} - @][1]")
            }
        }
    }

    fn predicate(&mut self, scope: &Scope, depth: usize) -> String {
        match self.random.below(12) {
            0 | 1 => {
                let [left, right] = [(); 2].map(|()| self.expression(scope, Sort::Bool, depth));
                format!("({left} {} {right})", self.random.pick(&["/\\", "\\/", "=>", "<=>"]))
            }
            2 => format!("(~{})", self.expression(scope, Sort::Bool, depth)),
            3 | 4 => {
                let [first, second] = [(); 2].map(|()| self.atom(scope, Sort::Int));
                let (name, inner) = self.bind(scope);
                let body = self.expression(&inner, Sort::Bool, depth);
                format!("({} {name} \\in {{{first}, {second}}} : {body})", self.random.pick(&["\\A", "\\E"]))
            }
            5 => {
                // The order of the arms matters only if the guards overlap.
                let [first, second, other] = self.case_arms(scope, Sort::Int, 0);
                format!("((CASE {first} [] {second} [] {other}) = (CASE {second} [] {first} [] {other}))")
            }
            8 => {
                let element = self.atom(scope, Sort::Int);
                let (name, inner) = self.bind(scope);
                let body = self.expression(&inner, Sort::Bool, depth);
                format!("({element} \\in {{{name} \\in 0..9 : {body}}})")
            }
            6 | 7 if scope.has_sequences => self.sequence_predicate(scope),
            _ => self.comparison(scope, depth),
        }
    }

    fn comparison(&mut self, scope: &Scope, depth: usize) -> String {
        let [left, right] = [(); 2].map(|()| self.expression(scope, Sort::Int, depth));
        match self.random.below(5) {
            0 => format!("({left} = {right})"),
            1 | 2 => format!("({left} < {right})"),
            _ => format!("(({left} + {right}) % 2 = 0)"),
        }
    }

    /// An application of an operator of `SequencesExt`, most of which are defined from others.
    pub(super) fn sequence_predicate(&mut self, scope: &Scope) -> String {
        let [first, second] = [(); 2].map(|()| self.atom(scope, Sort::Int));
        let item = self.random.pick(&[&first, &second]);
        let operator = self.random.pick(&["IsPrefix", "IsStrictPrefix", "IsSuffix", "IsStrictSuffix"]);
        format!("{operator}(<<{item}>>, <<{first}, {second}>>)")
    }
}

/// `name(args)`, or only the name if there are no arguments.
pub(super) fn with_arguments(name: &str, args: &[String]) -> String {
    if args.is_empty() { name.to_owned() } else { format!("{name}({})", args.join(", ")) }
}
