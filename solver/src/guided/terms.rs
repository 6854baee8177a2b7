//! Shared terms without quantifiers, and the quantifiers that some of their predicates stand for.

use indexmap::IndexSet;
use rustc_hash::FxBuildHasher;

/// The position of a term in [`Terms`]. Equal terms have the same one.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord, Hash)]
pub(super) struct TermId(pub(super) usize);

/// The position of an uninterpreted symbol in [`Terms`].
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord, Hash)]
pub(super) struct SymbolId(pub(super) usize);

#[derive(Clone, Copy, Debug, PartialEq, Eq, Hash)]
pub(super) enum Sort {
    Bool,
    Int,
    /// The one uninterpreted sort, over which all variables range.
    Value,
}

/// The operator at the root of a term.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Hash)]
pub(super) enum Head {
    Variable(usize),
    Number(i128),
    Symbol(SymbolId),
    And,
    Or,
    Not,
    Equal,
    /// A conditional between formulas.
    If,
    Less,
    LessEqual,
    Arithmetic(Arithmetic),
}

#[derive(Clone, Copy, Debug, PartialEq, Eq, Hash)]
pub(super) enum Arithmetic {
    Add,
    Subtract,
    Multiply,
    Divide,
    Remainder,
}

#[derive(Clone, Debug, PartialEq, Eq, Hash)]
pub(super) struct Node {
    pub(super) head: Head,
    pub(super) args: Vec<TermId>,
}

/// An uninterpreted function or predicate.
#[derive(Debug)]
pub(super) struct Symbol {
    pub(super) domain: Vec<Sort>,
    pub(super) range: Sort,
    /// The formula that it implies of its arguments, if it stands for a universal quantifier.
    pub(super) quantifier: Option<Quantifier>,
}

/// A universal quantifier with parameters. Its first variables are the parameters, and the others are bound.
#[derive(Clone, Debug, PartialEq, Eq, Hash)]
pub(super) struct Quantifier {
    pub(super) n_parameters: usize,
    pub(super) n_bound: usize,
    pub(super) body: TermId,
    /// The terms of each trigger must all match.
    pub(super) triggers: Vec<Vec<TermId>>,
    pub(super) weight: u32,
}

/// All terms and symbols of a query.
#[derive(Debug, Default)]
pub(super) struct Terms {
    nodes: IndexSet<Node, FxBuildHasher>,
    pub(super) symbols: Vec<Symbol>,
}

impl Terms {
    pub(super) fn make(&mut self, head: Head, args: Vec<TermId>) -> TermId {
        TermId(self.nodes.insert_full(Node { head, args }).0)
    }

    pub(super) fn declare(&mut self, symbol: Symbol) -> SymbolId {
        self.symbols.push(symbol);
        SymbolId(self.symbols.len() - 1)
    }

    pub(super) fn node(&self, term: TermId) -> &Node {
        &self.nodes[term.0]
    }

    pub(super) fn len(&self) -> usize {
        self.nodes.len()
    }

    pub(super) fn sort(&self, term: TermId) -> Sort {
        match self.node(term).head {
            Head::Variable(_) => Sort::Value,
            Head::Symbol(symbol) => self.symbols[symbol.0].range,
            Head::Number(_) | Head::Arithmetic(_) => Sort::Int,
            Head::And | Head::Or | Head::Not | Head::Equal | Head::If | Head::Less | Head::LessEqual => {
                Sort::Bool
            }
        }
    }

    /// The quantifier that an atom stands for, if any.
    pub(super) fn quantifier(&self, atom: TermId) -> Option<&Quantifier> {
        let Head::Symbol(symbol) = self.node(atom).head else { return None };
        self.symbols[symbol.0].quantifier.as_ref()
    }

    /// A term with `values[n]` in place of each variable `n`. No term binds a variable, so none is captured.
    pub(super) fn substitute(&mut self, term: TermId, values: &[TermId]) -> TermId {
        let Node { head, args } = self.node(term).clone();
        if let Head::Variable(number) = head {
            return values[number];
        }
        let args = args.into_iter().map(|arg| self.substitute(arg, values)).collect();
        self.make(head, args)
    }
}
