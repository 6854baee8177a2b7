//! Name resolution and level errors as data, and their conversion to diagnostics.

use crate::diag::{Code, Diagnostic};
use crate::notation::tla_equivalent;
use crate::resolved::Level;
use crate::source::Span;

/// A problem found while resolving.
#[derive(Clone, Debug)]
pub(crate) enum ResolveError {
    /// `EXTENDS` names a module that was not found.
    UnknownModule { name: String, at: Span },
    /// A module extends itself.
    ModuleCycle { names: Vec<String>, at: Span },
    /// A name is declared twice in one scope.
    DuplicateName { name: String, at: Span, before: Option<Span> },
    /// Two extended modules define the same name.
    TwoDefinitions { name: String, at: Span, first: Option<Span>, second: Option<Span> },
    /// A proof step that does not apply to the current goal.
    StepMisfit { keyword: &'static str, expected: &'static str, at: Span, goal: Span },
    /// An undeclared name.
    UnknownName {
        name: String,
        at: Span,
        similar: Option<String>,
        later: Option<Span>,
        module: Option<&'static str>,
        /// Whether the name is bound by the same list of bounds in whose domain it occurs.
        is_sibling_binder: bool,
    },
    /// An undefined operator symbol.
    UnknownOperator { symbol: String, at: Span, module: Option<&'static str> },
    /// A wrong number of arguments.
    ArityMismatch { name: String, expected: usize, found: usize, at: Span, declared: Option<Span> },
    /// Legal TLA+ that is outside the supported fragment.
    Unsupported { what: String, at: Span, help: Option<String> },
    /// A prime inside a prime.
    DoublePrime { at: Span, inner: Span },
    /// An action or temporal formula where a lower level is required.
    WrongLevel { found: Level, allowed: Level, context: &'static str, at: Span },
    /// `BY` cites a name that is not an assumption or a theorem.
    UnknownFact { name: String, at: Span, similar: Option<String> },
    /// `@` outside `EXCEPT`.
    MisplacedAt { at: Span },
    /// `WITH` substitutes for a name that the module does not declare.
    UnknownSubstitution { name: String, module: String, at: Span, similar: Option<String> },
    /// A constant or variable of an instantiated module has no substitution.
    MissingSubstitution { name: String, module: String, at: Span, declared: Span },
    /// An instance has no definition of this name.
    UnknownInInstance { name: String, instance: String, at: Span, similar: Option<String> },
    /// An instance name used without `!`.
    InstanceMisplaced { name: String, at: Span },
    /// `LAMBDA` where no operator is expected.
    OperatorMisplaced { name: String, at: Span },
    /// An ordinary expression where an operator is expected.
    OperatorExpected { arity: usize, at: Span },
    /// A path selects a subexpression that does not exist.
    NoSuchPart { name: String, at: Span, definition: Span },
    /// A theorem in a nested module.
    InnerTheorem { module: String, at: Span },
}

fn level_name(level: Level) -> &'static str {
    match level {
        Level::Constant => "constant",
        Level::State => "state",
        Level::Action => "action",
        Level::Temporal => "temporal",
    }
}

impl From<ResolveError> for Diagnostic {
    fn from(error: ResolveError) -> Self {
        match error {
            ResolveError::UnknownModule { name, at } => {
                Self::error(Code("unknown-module"), format!("cannot find module `{name}`"), at, "not found")
                    .help(format!("put `{name}.pax` or `{name}.tla` beside this file, or check the spelling"))
            }
            ResolveError::ModuleCycle { names, at } => Self::error(
                Code("module-cycle"),
                format!("module `{}` extends itself", names.first().map_or("", String::as_str)),
                at,
                "this closes the cycle",
            )
            .note(format!("the cycle is {}", names.join(" -> ")))
            .help("move the shared definitions to a third module"),
            ResolveError::DuplicateName { name, at, before } => {
                let error = Self::error(
                    Code("duplicate-name"),
                    format!("`{name}` is already declared or defined"),
                    at,
                    "declared again",
                );
                let error = match before {
                    Some(before) => error.because(before, "first declared here"),
                    None => error,
                };
                error.help("TLA+ has no shadowing: choose another name")
            }
            ResolveError::TwoDefinitions { name, at, first, second } => {
                let warning = Self::error(
                    Code("two-definitions"),
                    format!("`{name}` is defined twice; the first definition is used"),
                    at,
                    "this one defines it again",
                )
                .warning();
                let warning = first.into_iter().fold(warning, |w, first| w.because(first, "this is used"));
                let warning =
                    second.into_iter().fold(warning, |w, second| w.because(second, "this is ignored"));
                warning.help(format!("use `LOCAL INSTANCE` for one of them, or rename `{name}`"))
            }
            ResolveError::StepMisfit { keyword, expected, at, goal } => Self::error(
                Code("invalid-step"),
                format!("`{keyword}` needs a goal that is {expected}"),
                at,
                "does not apply",
            )
            .because(goal, "the current goal")
            .help("state the new goal with `SUFFICES`"),
            ResolveError::UnknownName { name, at, similar, later, module, is_sibling_binder } => {
                let error = Self::error(
                    Code("unknown-name"),
                    format!("unknown name `{name}`"),
                    at,
                    "not declared or defined",
                );
                if is_sibling_binder {
                    return error.help(format!(
                        "bounds cannot refer to each other: nest them, `\\A {name} \\in S : \\A ... : ...`"
                    ));
                }
                match (later, module, similar) {
                    (Some(later), _, _) => error
                        .because(later, "defined later, here")
                        .help(format!("move the definition of `{name}` above this use")),
                    (None, Some(module), _) => error.help(format!("add `EXTENDS {module}`")),
                    (None, None, similar) => error.help(match (tla_equivalent(&name), similar) {
                        (Some(instead), _) => format!("write {instead}"),
                        (None, Some(similar)) => format!("did you mean `{similar}`?"),
                        (None, None) => format!("define `{name}` above, or declare it"),
                    }),
                }
            }
            ResolveError::UnknownOperator { symbol, at, module } => {
                let error = Self::error(
                    Code("undefined-operator"),
                    format!("the operator `{symbol}` is not defined here"),
                    at,
                    "not defined",
                );
                match module {
                    Some(module) => error.help(format!("add `EXTENDS {module}`, which defines it")),
                    None => error.help(match tla_equivalent(&symbol) {
                        Some(instead) => format!("write {instead}, or define it above"),
                        None => format!("define it above, `a {symbol} b == ...`"),
                    }),
                }
            }
            ResolveError::ArityMismatch { name, expected, found, at, declared } => {
                let error = Self::error(
                    Code("arity-mismatch"),
                    format!("`{name}` takes {} but is given {found}", count_arguments(expected)),
                    at,
                    format!("{} expected", count_arguments(expected)),
                )
                .help(match (expected, found) {
                    (0, _) => format!("write `{name}[...]` to apply a function, or `{name}` alone"),
                    (_, 0) => format!("write `{name}(...)` with {}", count_arguments(expected)),
                    _ => format!("write {} here", count_arguments(expected)),
                });
                match declared {
                    Some(declared) => error.because(declared, "declared here"),
                    None => error,
                }
            }
            ResolveError::Unsupported { what, at, help } => {
                let error = Self::error(
                    Code("unsupported-construct"),
                    format!("{what} is not supported here"),
                    at,
                    "outside the supported fragment",
                );
                error.help(help.unwrap_or_else(|| "restate the theorem without this construct".to_owned()))
            }
            ResolveError::DoublePrime { at, inner } => {
                let error = Self::error(
                    Code("double-prime"),
                    "an expression is primed twice",
                    at,
                    "this primes it again",
                )
                .help("remove one of the primes");
                if inner == at {
                    error
                } else {
                    error.because(inner, "this already refers to the next state")
                }
            }
            ResolveError::WrongLevel { found, allowed, context, at } => Self::error(
                Code("wrong-level"),
                format!(
                    "{context} must be of {} level, but this is of {} level",
                    level_name(allowed),
                    level_name(found)
                ),
                at,
                format!("of {} level", level_name(found)),
            )
            .note(match found {
                Level::Constant => "a constant expression depends on no state",
                Level::State => "it depends on the value of a variable in one state",
                Level::Action => "it refers to two states, because it contains a prime",
                Level::Temporal => "it refers to a whole behavior",
            })
            .help(match found {
                Level::Constant | Level::State => "use an expression that mentions no variable",
                Level::Action => "remove the prime, or write `[A]_v` for an action `A`",
                Level::Temporal => "state it as a separate formula, after `=>` in a theorem",
            }),
            ResolveError::UnknownFact { name, at, similar } => {
                let error = Self::error(
                    Code("unknown-fact"),
                    format!("`{name}` is not the name of a fact"),
                    at,
                    "not an assumption, a theorem or a strategy",
                );
                match similar {
                    Some(similar) => error.help(format!("did you mean `{similar}`?")),
                    None => error.help("cite definitions after `DEF`, and facts before it"),
                }
            }
            ResolveError::MisplacedAt { at } => {
                Self::error(Code("misplaced-at"), "`@` is used outside `EXCEPT`", at, "no old value here")
                    .help("use `@` only on the right side of an `EXCEPT` update, for the old value")
            }
            ResolveError::UnknownSubstitution { name, module, at, similar } => {
                let error = Self::error(
                    Code("unknown-substitution"),
                    format!("module `{module}` declares no constant or variable `{name}`"),
                    at,
                    "nothing to substitute for",
                );
                error.help(match similar {
                    Some(similar) => format!("did you mean `{similar}`?"),
                    None => format!("remove `{name} <- ...`"),
                })
            }
            ResolveError::MissingSubstitution { name, module, at, declared } => Self::error(
                Code("missing-substitution"),
                format!("missing substitution for `{name}` of module `{module}`"),
                at,
                format!("`{name}` is not declared or defined here"),
            )
            .because(declared, "declared here")
            .help(format!("add `WITH {name} <- ...`, or declare a `{name}` here")),
            ResolveError::UnknownInInstance { name, instance, at, similar } => {
                let error = Self::error(
                    Code("unknown-name"),
                    format!("unknown name `{name}` in the instance `{instance}`"),
                    at,
                    "not defined in the module",
                );
                error.help(match similar {
                    Some(similar) => format!("did you mean `{similar}`?"),
                    None => format!("name a definition of the module after `{instance}!`"),
                })
            }
            ResolveError::InstanceMisplaced { name, at } => Self::error(
                Code("misplaced-instance"),
                format!("`{name}` is an instance, not an expression"),
                at,
                "this is a module instance",
            )
            .help(format!("name one of its definitions: `{name}!...`")),
            ResolveError::OperatorMisplaced { name, at } => Self::error(
                Code("misplaced-operator"),
                format!("expected a value, found the operator `{name}`"),
                at,
                "an operator is not a value",
            )
            .help("pass it to a higher-order operator, or write `[x \\in S |-> e]`"),
            ResolveError::OperatorExpected { arity, at } => Self::error(
                Code("operator-expected"),
                format!("expected an operator that takes {}", count_arguments(arity)),
                at,
                "this is a value",
            )
            .help(format!("write `LAMBDA {} : ...`", ["x", "x, y", "x, y, z"][arity.clamp(1, 3) - 1])),
            ResolveError::NoSuchPart { name, at, definition } => Self::error(
                Code("no-such-part"),
                format!("the definition of `{name}` has no such subexpression"),
                at,
                "selects nothing",
            )
            .because(definition, "the definition")
            .help("give the subexpression a label, `name :: e`, and use that"),
            ResolveError::InnerTheorem { module, at } => Self::error(
                Code("inner-theorem"),
                format!("theorems of the inner module `{module}` are not proved"),
                at,
                "skipped",
            )
            .warning()
            .help("move the module to a separate file"),
        }
    }
}

fn count_arguments(arity: usize) -> String {
    match arity {
        0 => "no arguments".to_owned(),
        1 => "1 argument".to_owned(),
        n => format!("{n} arguments"),
    }
}
