//! The names that a generated expression may use, with the sorts and levels that keep it well formed.

use std::collections::BTreeSet;

#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(super) enum Sort {
    Int,
    Bool,
}

#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord)]
pub(super) enum Level {
    Constant,
    State,
    Action,
}

/// The arguments that a parameter accepts.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(super) enum Param {
    /// An expression of at most this level.
    Value(Sort, Level),
    /// A unary operator on integers of at most this level. Its own argument is never an action.
    Operator(Level),
    /// The depth of a recursion, in `0..2`.
    Counter,
    /// An action that determines the next value of each variable before it reads it.
    Step,
}

/// One part of a name such as `I(a)!J!Op(b)`.
#[derive(Clone, Debug)]
pub(super) struct Segment {
    pub(super) name: String,
    pub(super) params: Vec<Param>,
}

#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(super) enum Kind {
    /// A constant or a variable.
    Declared,
    /// A bound variable.
    Bound,
    /// A parameter or `@`.
    Parameter,
    Operator,
    /// An operator that can be the argument for a [`Param::Step`].
    Step,
    /// A function on `0..2`.
    Function,
}

/// A name that can be applied.
#[derive(Clone, Debug)]
pub(super) struct Symbol {
    pub(super) path: Vec<Segment>,
    pub(super) kind: Kind,
    pub(super) sort: Sort,
    /// An upper bound of its level, if all parameters in scope are constants.
    pub(super) level: Level,
    /// An upper bound of its level, whatever is passed to the parameters in scope.
    pub(super) ceiling: Level,
    pub(super) has_enabled: bool,
    /// Whether it is declared or defined at the top level of a module.
    pub(super) is_global: bool,
    /// The number of applications of definitions in its expansion.
    pub(super) cost: usize,
}

impl Symbol {
    /// A symbol that is not global, and depends on no parameter.
    pub(super) fn new(name: &str, params: Vec<Param>, kind: Kind, sort: Sort, level: Level) -> Self {
        let path = vec![Segment { name: name.to_owned(), params }];
        Self { path, kind, sort, level, ceiling: level, has_enabled: false, is_global: false, cost: 0 }
    }

    /// The name that it occupies in a scope: its own, or that of its instance.
    pub(super) fn name(&self) -> &str {
        &self.path[0].name
    }

    /// The parameters of all segments.
    pub(super) fn params(&self) -> Vec<Param> {
        self.path.iter().flat_map(|segment| segment.params.clone()).collect()
    }

    pub(super) fn is_definition(&self) -> bool {
        matches!(self.kind, Kind::Operator | Kind::Step | Kind::Function)
    }
}

/// A position in a module.
#[derive(Clone, Debug)]
#[expect(clippy::struct_excessive_bools, reason = "the flags are independent")]
pub(super) struct Scope {
    /// The symbols that may be used here.
    pub(super) symbols: Vec<Symbol>,
    /// The names that are taken, since TLA+ forbids shadowing.
    pub(super) names: BTreeSet<String>,
    pub(super) variables: Vec<String>,
    /// The highest [`Symbol::level`] that is allowed.
    pub(super) level: Level,
    /// The highest [`Symbol::ceiling`] that is allowed.
    pub(super) ceiling: Level,
    pub(super) allows_enabled: bool,
    /// Whether the module is instantiated, rather than the root or extended by it.
    pub(super) is_instantiated: bool,
    /// Whether the operators of `SequencesExt` are visible.
    pub(super) has_sequences: bool,
    /// Whether `Can(A) == ENABLED A` is visible.
    pub(super) has_can: bool,
}

impl Scope {
    /// The start of a module.
    pub(super) fn new(is_instantiated: bool) -> Self {
        Self {
            symbols: Vec::new(),
            names: BTreeSet::new(),
            variables: Vec::new(),
            level: Level::Action,
            ceiling: Level::Action,
            allows_enabled: false,
            is_instantiated,
            has_sequences: false,
            has_can: false,
        }
    }

    pub(super) fn add(&mut self, symbol: Symbol) {
        self.names.insert(symbol.name().to_owned());
        self.symbols.push(symbol);
    }

    /// The scope of an operand whose level must not exceed `limit`. An operand that may be primed has no
    /// `ENABLED`, because the model checker does not evaluate a primed `ENABLED`.
    pub(super) fn restricted(&self, limit: Level) -> Self {
        Self {
            level: self.level.min(limit),
            ceiling: self.ceiling.min(limit),
            allows_enabled: self.allows_enabled && limit == Level::Action,
            ..self.clone()
        }
    }

    pub(super) fn allows(&self, symbol: &Symbol) -> bool {
        let takes_step = symbol.params().contains(&Param::Step);
        symbol.level <= self.level
            && symbol.ceiling <= self.ceiling
            && (self.allows_enabled || !symbol.has_enabled)
            && !(takes_step && self.is_instantiated)
    }
}
