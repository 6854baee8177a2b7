//! TLC configurations (`.cfg` files): the specification, the properties, and the values of the constants.
//!
//! Invariant: every token of a configuration ends up in the [`Config`] or in an error.

mod lexer;
mod parser;
mod theorems;

use std::fmt;

pub use self::parser::{embedded, parse};
pub use self::theorems::theorems;
use crate::ast::Name;
use crate::diag::{Code, Diagnostic};
use crate::near::near;
use crate::source::{FileId, Span};

/// A parsed configuration. Its names are not resolved yet.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub struct Config {
    /// `SPECIFICATION Spec`.
    pub specification: Option<Name>,
    /// `INIT Init`.
    pub init: Option<Name>,
    /// `NEXT Next`.
    pub next: Option<Name>,
    /// `VIEW View`.
    pub view: Option<Name>,
    /// `SYMMETRY Perms`.
    pub symmetry: Option<Name>,
    /// `ALIAS Alias`.
    pub alias: Option<Name>,
    /// `INVARIANTS TypeOK Safe`.
    pub invariants: Vec<Name>,
    /// `PROPERTIES Refines`.
    pub properties: Vec<Name>,
    /// `CONSTRAINTS Small`.
    pub constraints: Vec<Name>,
    /// `ACTION_CONSTRAINTS Slow`.
    pub action_constraints: Vec<Name>,
    /// `POSTCONDITIONS Post`.
    pub postconditions: Vec<Name>,
    /// `_POSSIBLE Done`: predicates that some reachable state or step must satisfy.
    pub possible: Vec<Name>,
    /// `_PERIODIC GoOn`: a constant formula that a long search evaluates from time to time, and that may end it.
    pub periodic: Option<Name>,
    /// `CHECK_DEADLOCK TRUE`, with the span of the line.
    pub check_deadlock: Option<(bool, Span)>,
    /// The assignments and overrides under `CONSTANTS`, at most one for each name and list of arguments.
    pub bindings: Vec<Binding>,
}

impl Config {
    /// The names of the formulas to use or to check.
    pub fn formulas(&self) -> impl Iterator<Item = &Name> {
        let single = [
            &self.specification,
            &self.init,
            &self.next,
            &self.view,
            &self.symmetry,
            &self.alias,
            &self.periodic,
        ];
        let lists = [
            &self.invariants,
            &self.properties,
            &self.constraints,
            &self.action_constraints,
            &self.postconditions,
            &self.possible,
        ];
        single.into_iter().flatten().chain(lists.into_iter().flatten())
    }

    /// Adds a binding, replacing those of the same name.
    pub fn bind(&mut self, binding: Binding) {
        self.bindings.retain(|old| !old.has_same_target(&binding));
        self.bindings.push(binding);
    }
}

/// The tokens of a module or a configuration, without comments. A string literal keeps its quotes.
pub fn words(file: FileId, text: &str) -> impl Iterator<Item = String> {
    lexer::tokenize(file, text, 0).into_iter().map(|token| token.text)
}

/// The error for a name of a configuration that is none of the `known` ones; `kind` is the expected kind of
/// name.
pub fn unknown_name(name: &Name, kind: &str, known: &[String]) -> Diagnostic {
    let message = format!("the configuration names `{}`, but there is no such {kind}", name.text);
    let similar = near(&name.text, known).cloned().or_else(|| parser::suggest_keyword(&name.text));
    let help = similar
        .map_or_else(|| "check the spelling".to_owned(), |similar| format!("did you mean `{similar}`?"));
    Diagnostic::error(Code("unknown-name"), message, name.span, "not found").help(help)
}

/// `N = 3`, `Op(a) = 1`, `Nat <- Few` or `Ballot <-[Voting] Few`.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Binding {
    /// The constant or definition that is replaced; `I!Op` for one of a named instance.
    pub name: Name,
    /// The module in which the name is looked up, if not the root module.
    pub module: Option<Name>,
    /// The arguments of `Op(a) = 1`.
    pub args: Vec<Value>,
    /// The right-hand side.
    pub to: Replacement,
}

impl Binding {
    /// Whether both replace the same constant or definition.
    pub fn has_same_target(&self, other: &Self) -> bool {
        let module = |binding: &Self| binding.module.as_ref().map(|module| module.text.clone());
        self.name.text == other.name.text && module(self) == module(other)
    }
}

/// The right-hand side of a [`Binding`].
#[derive(Clone, Debug, PartialEq, Eq)]
pub enum Replacement {
    /// `= value`.
    Value(Value),
    /// `<- Definition`.
    Definition(Name),
    /// A declared constant without a value. This has no syntax; the prover uses it to generalize a
    /// definition.
    Constant,
}

/// A value, as a configuration can write it.
#[derive(Clone, Debug, PartialEq, Eq, PartialOrd, Ord)]
pub enum Value {
    /// `TRUE` or `FALSE`.
    Bool(bool),
    /// A number.
    Int(i128),
    /// A string, without its quotes.
    Str(String),
    /// A model value: it equals itself and nothing else.
    Model(String),
    /// A set, in the order in which it is written.
    Set(Vec<Value>),
}

impl fmt::Display for Value {
    fn fmt(&self, out: &mut fmt::Formatter<'_>) -> fmt::Result {
        match self {
            Self::Bool(truth) => out.write_str(if *truth { "TRUE" } else { "FALSE" }),
            Self::Int(number) => write!(out, "{number}"),
            Self::Str(text) => write!(out, "\"{}\"", text.replace('\\', "\\\\").replace('"', "\\\"")),
            Self::Model(name) => out.write_str(name),
            Self::Set(items) => {
                let items: Vec<String> = items.iter().map(ToString::to_string).collect();
                write!(out, "{{{}}}", items.join(", "))
            }
        }
    }
}
