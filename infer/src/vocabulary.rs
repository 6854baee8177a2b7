//! The vocabulary of a module: the sets that its names range over, the values that it writes down, the conditions and
//! terms that it has of such names, and the records that it makes.
//!
//! Invariant: all of it is read off the module, in the order of its text; nothing depends on what a protocol is about.

mod flow;
pub(crate) mod roles;
pub(crate) mod unused;
mod weaken;
mod windows;
mod words;

use std::collections::{BTreeMap, BTreeSet};

use lang::ids::{IdVec, define_id};
use lang::sort::Sort;
use lang::typed::{Expr, LocalId, Module, Symbol, VariableId};

use flow::Flow;
use roles::{Role, Roles};

/// How many names one conjunct binds at most, those inside of it included.
pub(crate) const N_SLOTS: usize = 8;

define_id! {
    /// An expression of the module.
    pub(crate) struct WordId;
}

/// An expression of the module, with parameters in the place of what it is said of.
#[derive(Clone, Debug)]
pub(crate) struct Word {
    pub(crate) body: Expr,
    pub(crate) params: Vec<(LocalId, Role)>,
    pub(crate) role: Role,
    pub(crate) usage: Usage,
    /// The variables that it reads.
    pub(crate) variables: Vec<VariableId>,
    /// How much there is to read.
    pub(crate) cost: u32,
}

/// What a word is good for.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord)]
pub(crate) enum Usage {
    /// A value that is written down: a string, a number, `None`.
    Literal,
    /// A set that names range over, the same in all states.
    Domain,
    /// The numbers between two counters, which names range over, too.
    Window,
    /// Any other condition or term.
    Phrase,
}

/// A form of records that the module makes, with the literals in its fields, by their positions in the sort.
#[derive(Clone, Debug)]
pub(crate) struct Form {
    pub(crate) role: Role,
    pub(crate) fields: BTreeMap<usize, Option<WordId>>,
}

/// What a module speaks of. Each role in it is the root of its class.
#[derive(Clone, Debug, Default)]
pub(crate) struct Vocabulary {
    pub(crate) words: IdVec<WordId, Word>,
    pub(crate) forms: Vec<Form>,
    pub(crate) roles: Roles,
    pub(crate) variables: IdVec<VariableId, Role>,
    /// The numbers to which something is added, or from which something is taken.
    pub(crate) counters: BTreeSet<Role>,
    /// The functions that are sequences, and those whose domain is asked for.
    pub(crate) sequences: BTreeSet<Role>,
    pub(crate) partial: BTreeSet<Role>,
    /// What the module calls values of each role.
    pub(crate) written: BTreeMap<Role, Vec<String>>,
    /// Whether it counts the members of sets.
    pub(crate) has_sizes: bool,
    /// The names that conjuncts may bind.
    pub(crate) names: BTreeMap<Sort, [LocalId; N_SLOTS]>,
}

/// Reads the vocabulary off formulas: phrases off those that are `spoken`, all else also off the `silent` ones. Adds the
/// names that it needs to the module.
pub(crate) fn vocabulary(module: &mut Module, spoken: &[Expr], silent: &[Expr]) -> Vocabulary {
    let mut flow = Flow::new(module);
    for (formulas, is_spoken) in [(spoken, true), (silent, false)] {
        for formula in formulas {
            flow.read(formula, is_spoken);
        }
    }
    let notes = flow.notes;
    let mut found = words::of(module, notes);
    let symbols = module.variables.iter().map(|symbol| (&symbol.sort, symbol.span));
    let mut sorts = BTreeMap::new();
    for (sort, span) in symbols.chain(found.words.iter().map(|word| (&word.body.sort, word.body.span))) {
        module.sorts.visit(sort, &mut |part| sorts.extend([(part.clone(), span)]));
    }
    for (sort, span) in sorts {
        // No name of a module has such a form; how they are written is decided when they are.
        let name = |slot| module.locals.push(Symbol { name: format!("#{slot}"), sort: sort.clone(), span });
        found.names.insert(sort.clone(), std::array::from_fn(name));
    }
    found
}

impl Vocabulary {
    /// The words of one usage.
    pub(crate) fn all(&self, usage: Usage) -> impl Iterator<Item = (WordId, &Word)> {
        self.words.iter_enumerated().filter(move |(_, word)| word.usage == usage)
    }
}
