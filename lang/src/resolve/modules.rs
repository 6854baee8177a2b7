//! The dependency order of modules, and the operators that the standard modules provide.
//!
//! A standard module is an ordinary file shipped with the prover. The operators that [`primitives`] lists for
//! it are built in, and their definitions in the file are ignored. The operators of a pragma module are
//! meaningful only as hints in a `BY`.
//!
//! Invariant: a user's module with the name of a standard module gets its own definitions and no built-in
//! ones.

use std::collections::BTreeSet;

use indexmap::IndexMap;

use super::errors::ResolveError;
use super::scope::Meaning;
use crate::ast;
use crate::source::FileId;
use crate::typed::{Arithmetic, BuiltinSet, Comparison};

/// An operator that is built in once its module is extended.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(crate) enum Primitive {
    /// `Nat`, `Int`
    Set(BuiltinSet),
    /// `+`, `-`, `*`, `\div`, `%`, `^`
    Arithmetic(Arithmetic),
    /// `<`, `=<`
    Compare(Comparison),
    /// `>`, `>=`: the comparison with its operands swapped.
    Swapped(Comparison),
    /// `..`
    Range,
    /// `-.`
    Negate,
    /// `IsFiniteSet`
    IsFinite,
    /// `Cardinality`
    Cardinality,
    /// `Len`
    Len,
    /// `Seq`
    SequenceSet,
    /// Recognized, but not yet supported by the prover.
    Unsupported,
}

/// The name, arity and meaning of each operator.
type Operators = &'static [(&'static str, usize, Primitive)];

const NATURALS: Operators = &[
    ("Nat", 0, Primitive::Set(BuiltinSet::Nat)),
    ("+", 2, Primitive::Arithmetic(Arithmetic::Add)),
    ("-", 2, Primitive::Arithmetic(Arithmetic::Subtract)),
    ("*", 2, Primitive::Arithmetic(Arithmetic::Multiply)),
    ("\\div", 2, Primitive::Arithmetic(Arithmetic::Divide)),
    ("%", 2, Primitive::Arithmetic(Arithmetic::Modulo)),
    ("<", 2, Primitive::Compare(Comparison::Less)),
    ("=<", 2, Primitive::Compare(Comparison::LessEqual)),
    (">", 2, Primitive::Swapped(Comparison::Less)),
    (">=", 2, Primitive::Swapped(Comparison::LessEqual)),
    ("..", 2, Primitive::Range),
    ("^", 2, Primitive::Arithmetic(Arithmetic::Power)),
];

const INTEGERS: Operators = &[("Int", 0, Primitive::Set(BuiltinSet::Int)), ("-.", 1, Primitive::Negate)];

const FINITE_SETS: Operators =
    &[("IsFiniteSet", 1, Primitive::IsFinite), ("Cardinality", 1, Primitive::Cardinality)];

const SEQUENCES: Operators = &[("Seq", 1, Primitive::SequenceSet), ("Len", 1, Primitive::Len)];

const REALS: Operators = &[
    ("Real", 0, Primitive::Unsupported),
    ("/", 2, Primitive::Unsupported),
    ("Infinity", 0, Primitive::Unsupported),
];

const STANDARD: &[(&str, Operators)] = &[
    ("Naturals", NATURALS),
    ("Integers", INTEGERS),
    ("FiniteSets", FINITE_SETS),
    ("Sequences", SEQUENCES),
    ("Reals", REALS),
];

/// Standard modules in which some definitions are signature stubs (see [`is_signature_stub`]).
const MODULES_WITH_STUBS: &[&str] = &[
    "Naturals",
    "Integers",
    "Reals",
    "FiniteSets",
    "Sequences",
    "Bags",
    "BagsExt",
    "FiniteSetsExt",
    "Functions",
    "SequencesExt",
    "TLC",
    "TLCExt",
    "RealTime",
    "Randomization",
    "Json",
    "IOUtils",
    "CSV",
    "Apalache",
    "Toolbox",
    "DyadicRationals",
    "GraphViz",
    "HTML",
    "SVG",
    "ShiViz",
    "Statistics",
];

/// The built-in operators of a module: name, arity, meaning.
pub(crate) fn primitives(module: &ast::Module) -> Operators {
    let known = |(name, _): &&(&str, Operators)| module.standard && *name == module.name.text;
    STANDARD.iter().find(known).map_or(&[], |(_, operators)| operators)
}

/// The built-in operator with this name and arity, in whichever standard module.
pub(crate) fn built_in(operator: &str, n_arguments: usize) -> Option<Meaning> {
    STANDARD.iter().find_map(|(module, operators)| {
        let &(name, arity, primitive) =
            operators.iter().find(|(name, arity, _)| *name == operator && *arity == n_arguments)?;
        Some(Meaning::Primitive { primitive, name: name.into(), module: (*module).into(), arity })
    })
}

/// Whether a standard module has a built-in operator of this name, such as `Nat` or `Cardinality`.
pub fn is_built_in_name(name: &str) -> bool {
    STANDARD.iter().flat_map(|(_, operators)| *operators).any(|(known, ..)| *known == name)
}

/// Operators defined in the files of standard modules, listed so that an error message can name the module.
const DEFINED: &[(&str, &[&str])] = &[
    ("Sequences", &["Head", "Tail", "Append", "SubSeq", "SelectSeq", "\\o"]),
    ("TLC", &[":>", "@@", "Assert", "Print", "PrintT", "Permutations", "SortSeq"]),
    ("TLAPS", &["PTL", "SMT", "Z3", "Zenon", "Isa", "ExpandENABLED"]),
];

/// The standard module that provides an operator.
pub(crate) fn providing_module(operator: &str) -> Option<&'static str> {
    let provides = |operators: Operators| operators.iter().any(|(name, _, _)| *name == operator);
    let built_in = STANDARD.iter().find(|(_, operators)| provides(operators)).map(|(name, _)| *name);
    let defined = || DEFINED.iter().find(|(_, names)| names.contains(&operator)).map(|(name, _)| *name);
    built_in.or_else(defined)
}

/// Whether a definition in a standard module only declares an operator's name and arity: its body is `{}`,
/// and the prover does not support it.
pub(crate) fn is_signature_stub(module: &ast::Module, def: &ast::OperatorDef) -> bool {
    let is_empty =
        |expr: &ast::Expr| matches!(expr.kind.as_ref(), ast::ExprKind::SetEnum(items) if items.is_empty());
    module.standard && MODULES_WITH_STUBS.contains(&module.standard_name()) && is_empty(&def.body)
}

/// Whether a standard module defines an operator by `CHOOSE` that a model checker evaluates at random.
pub(crate) fn is_random(module: &ast::Module, def: &ast::OperatorDef) -> bool {
    let (module_name, name) = (module.name.text.as_str(), def.name.text.as_str());
    module.standard && (module_name == "Randomization" || (module_name, name) == ("TLC", "RandomElement"))
}

/// Whether two calls of a standard operator with equal arguments may differ, although it is defined by `CHOOSE`.
/// Apalache treats each `Guess` as a free choice; TLC evaluates its definition.
pub(crate) fn has_several_results(module: &ast::Module, def: &ast::OperatorDef) -> bool {
    is_random(module, def) || (module.standard && module.name.text == "Apalache" && def.name.text == "Guess")
}

/// In a standard module, `X_Official` is what written proofs mean by `X`: the statement or definition that TLAPS has.
pub(crate) const OFFICIAL: &str = "_Official";

/// Whether a unit is a theorem with a written proof in a standard module. Only written proofs use it.
pub(crate) fn is_library_theorem(unit: &ast::Unit, library: &IndexMap<&str, &ast::Module>) -> bool {
    matches!(&unit.kind, ast::UnitKind::Theorem(it) if !matches!(it.proof.kind, ast::ProofKind::None))
        && library.values().any(|module| module.standard && module.span.file == unit.span.file)
}

/// Whether the written proofs of a module need no check here, because the tests have checked them.
///
/// The tests have read it with the standard modules that it refers to. A user's module of the same name as one of those
/// may define its operators otherwise, and an instance may violate an assumption.
pub(crate) fn is_trusted(module: &ast::Module, library: &IndexMap<&str, &ast::Module>) -> bool {
    let mut seen = BTreeSet::new();
    let mut pending = vec![module];
    while let Some(module) = pending.pop() {
        let has_assumption = module.units.iter().any(|unit| matches!(unit.kind, ast::UnitKind::Assume(_)));
        if !module.standard || has_assumption {
            return false;
        }
        for name in module.referenced_modules() {
            let Some(referenced) = library.get(name.as_str()) else { return false };
            if seen.insert(name) {
                pending.push(referenced);
            }
        }
    }
    true
}

/// The files of the standard modules whose theorems hold as the tests have proved them.
pub fn trusted_files(library: &[ast::Module]) -> BTreeSet<FileId> {
    let by_name = library.iter().map(|module| (module.name.text.as_str(), module)).collect();
    library.iter().filter(|module| is_trusted(module, &by_name)).map(|module| module.span.file).collect()
}

/// Whether a proof may use the definitions of a module without citing them, as in TLAPS.
pub(crate) fn is_transparent(module: &ast::Module) -> bool {
    module.standard && matches!(module.name.text.as_str(), "Sequences" | "TLC")
}

/// Whether an operator of a module is a pragma, and if so, whether it is a strategy: a proof hint of the
/// module `Strategies`. Other pragmas are accepted and ignored.
pub(crate) fn pragma(module: &ast::Module, def: &ast::OperatorDef) -> Option<bool> {
    let is_true =
        |expr: &ast::Expr| matches!(expr.kind.as_ref(), ast::ExprKind::Name(name) if name.text == "TRUE");
    match module.standard_name() {
        "Strategies" if module.standard => Some(true),
        // A user's own copy of this module defines the same pragmas.
        "TLAPS" if module.standard || is_true(&def.body) => Some(false),
        _ => None,
    }
}

/// The modules reachable from `root`, each after those that it extends; `root` is the last.
pub(crate) fn dependency_order<'a>(
    root: &'a ast::Module,
    library: &'a [ast::Module],
    errors: &mut Vec<ResolveError>,
) -> Vec<&'a ast::Module> {
    let mut by_name: IndexMap<&str, &ast::Module> = IndexMap::new();
    for module in library {
        by_name.entry(module.name.text.as_str()).or_insert(module);
    }
    by_name.insert(root.name.text.as_str(), root);
    let mut done: IndexMap<&str, &ast::Module> = IndexMap::new();
    // The depth-first search stack: each module with the number of its `EXTENDS` visited so far.
    let mut path: Vec<(&ast::Module, usize)> = vec![(root, 0)];
    while let Some((module, next)) = path.last_mut() {
        let module: &ast::Module = module;
        let Some(extended) = module.extends.get(*next) else {
            done.insert(module.name.text.as_str(), module);
            path.pop();
            continue;
        };
        *next += 1;
        let name = extended.text.as_str();
        if done.contains_key(name) {
            continue;
        }
        if let Some(start) = path.iter().position(|(open, _)| open.name.text == name) {
            let mut names: Vec<String> =
                path[start..].iter().map(|(open, _)| open.name.text.clone()).collect();
            names.push(name.to_owned());
            errors.push(ResolveError::ModuleCycle { names, at: extended.span });
            continue;
        }
        match by_name.get(name) {
            Some(found) => path.push((found, 0)),
            None => errors.push(ResolveError::UnknownModule { name: name.to_owned(), at: extended.span }),
        }
    }
    done.into_values().collect()
}
