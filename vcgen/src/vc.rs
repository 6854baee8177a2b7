//! A verification condition: many-sorted first-order logic as plain data, ready for any solver.
//!
//! Invariants: symbols are applied to as many arguments as they have; a [`Term::Var`] is bound by an
//! enclosing quantifier, and no two quantifiers of one condition bind the same id; triggers mention
//! every variable of their quantifier.

use lang::ids::{IdVec, define_id};
use serde::{Deserialize, Serialize};

define_id! {
    /// An uninterpreted sort of a condition.
    pub struct VcSortId;
}
define_id! {
    /// A function symbol of a condition; constants have no arguments.
    pub struct SymbolId;
}
define_id! {
    /// A quantified variable of a condition.
    pub struct VarId;
}

/// The name prefix of auxiliary symbols, which a model need not show.
pub const AUXILIARY: &str = "region!";

/// A query for a solver, which must refute the hypotheses together with the negated goal.
#[derive(Clone, Debug, Default, PartialEq, Serialize, Deserialize)]
pub struct Vc {
    /// The names of the uninterpreted sorts; unique, but not escaped for a solver.
    pub sorts: IdVec<VcSortId, String>,
    /// Function symbols.
    pub symbols: IdVec<SymbolId, Symbol>,
    /// The hypotheses.
    pub hypotheses: Vec<LabeledHypothesis>,
    /// The goal.
    pub goal: Option<Term>,
    /// Attempts, in order; the first that answers unsat proves the condition.
    pub stages: Vec<Stage>,
}

impl Vc {
    /// The condition restricted to the hypotheses whose labels satisfy `is_wanted`. It implies the original.
    #[must_use]
    pub fn restricted(&self, is_wanted: impl Fn(&str) -> bool) -> Self {
        self.filter_hypotheses(|hypothesis| is_wanted(&hypothesis.label))
    }

    /// The labels of the obligation's hypotheses that an unsat core depends on. A label that the condition lacks
    /// is kept, so that it is reported.
    pub fn used_hypotheses(&self, core: &[String]) -> Vec<String> {
        let used = |label: &String| match self
            .hypotheses
            .iter()
            .find(|it| it.label == *label)
            .map(|it| &it.origin)
        {
            Some(Origin::Premise(stated) | Origin::Known(stated)) => Some(stated.clone()),
            Some(Origin::Goal | Origin::Axiom) => None,
            None => Some(label.clone()),
        };
        core.iter().filter_map(used).collect()
    }

    /// The condition restricted to the hypotheses that a stage asserts.
    #[must_use]
    pub fn for_stage(&self, stage: &Stage) -> Self {
        self.filter_hypotheses(|hypothesis| stage.asserts(hypothesis))
    }

    /// The last E-matching stage with the most hypotheses.
    pub fn widest_stage(&self) -> Option<&Stage> {
        self.stages.iter().filter(|it| !it.mbqi && !it.is_close).max_by_key(|it| it.tier)
    }

    /// The condition restricted to some hypotheses. It implies the original.
    #[must_use]
    pub fn filter_hypotheses(&self, is_wanted: impl Fn(&LabeledHypothesis) -> bool) -> Self {
        let Self { sorts, symbols, hypotheses, goal, stages } = self;
        Self {
            sorts: sorts.clone(),
            symbols: symbols.clone(),
            hypotheses: hypotheses.iter().filter(|hypothesis| is_wanted(hypothesis)).cloned().collect(),
            goal: goal.clone(),
            stages: stages.clone(),
        }
    }
}

/// A function symbol.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct Symbol {
    /// Unique within the condition, but not escaped for a solver.
    pub name: String,
    /// Sorts of the arguments.
    pub args: Vec<VcSort>,
    /// Sort of the result.
    pub result: VcSort,
    /// What it stands for.
    pub kind: SymbolKind,
}

impl Symbol {
    /// A symbol that is no accessor.
    pub fn new(name: String, args: Vec<VcSort>, result: VcSort) -> Self {
        Self { name, args, result, kind: SymbolKind::Other }
    }
}

/// Whether a symbol is an *accessor*: one that gives the contents of its last argument, a set or a function.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub enum SymbolKind {
    /// Membership in a set.
    Membership,
    /// Membership in the domain of a function.
    Domain,
    /// One component of the value of a function.
    Application,
    /// No accessor.
    Other,
}

/// The sort of a term of a condition.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord, Hash, Serialize, Deserialize)]
pub enum VcSort {
    /// Truth values.
    Bool,
    /// Integers.
    Int,
    /// An uninterpreted sort.
    Uninterpreted(VcSortId),
}

/// A hypothesis with the label that identifies it in an unsat core.
#[derive(Clone, Debug, PartialEq, Serialize, Deserialize)]
pub struct LabeledHypothesis {
    /// Unique within the condition.
    pub label: String,
    /// Its relevance rank; lower tiers are tried first. A stage asserts all tiers up to its own.
    pub tier: u8,
    /// What it states.
    pub origin: Origin,
    /// How much it has to do with the goal.
    pub relevance: Relevance,
    /// The assumed formula.
    pub formula: Term,
}

impl LabeledHypothesis {
    /// A hypothesis that depends on nothing.
    pub fn axiom(label: impl Into<String>, tier: u8, formula: Term) -> Self {
        Self { label: label.into(), tier, origin: Origin::Axiom, relevance: Relevance::Unrelated, formula }
    }

    /// Whether it mentions only symbols of the goal, its premises and the guards of its action.
    pub fn is_close(&self) -> bool {
        self.relevance == Relevance::Close
    }
}

/// The part of an obligation that a hypothesis of its condition comes from.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub enum Origin {
    /// The negated goal.
    Goal,
    /// The premise of the goal, or the guard of its action, with this label.
    Premise(String),
    /// The other hypothesis with this label.
    Known(String),
    /// None: it is true of the encoding.
    Axiom,
}

/// The rank of a hypothesis, the best first.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord, Serialize, Deserialize)]
pub enum Relevance {
    /// It mentions only symbols of the goal, its premises and the guards of its action.
    Close,
    /// A chain of rare symbols leads to it from these.
    Related,
    /// None does.
    Unrelated,
}

/// One attempt at a condition: which hypotheses, which budget, which tactics.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct Stage {
    /// Hypotheses up to this tier are asserted.
    pub tier: u8,
    /// Budget in Z3 resource units.
    pub rlimit: u32,
    /// Whether model-based quantifier instantiation is on.
    pub mbqi: bool,
    /// Whether only the hypotheses that are close to the goal are asserted.
    pub is_close: bool,
    /// The length of the chains of Skolem terms that are instantiated eagerly; `None` for the solver's
    /// default.
    pub depth: Option<u8>,
}

impl Stage {
    /// The same hypotheses with breadth-first quantifier instantiation, which avoids matching loops. Z3 gives a
    /// term the least generation at which it is derived, so even one eager Skolem term can start a long chain.
    #[must_use]
    pub fn breadth_first(&self, rlimit: u32) -> Self {
        Self { rlimit, depth: Some(0), ..*self }
    }

    /// Whether the stage asserts a hypothesis.
    pub fn asserts(&self, hypothesis: &LabeledHypothesis) -> bool {
        hypothesis.tier <= self.tier && (hypothesis.is_close() || !self.is_close)
    }
}

/// A term or formula.
#[derive(Clone, Debug, PartialEq, Eq, PartialOrd, Ord, Serialize, Deserialize)]
pub enum Term {
    /// A truth value.
    Bool(bool),
    /// An integer.
    Int(i128),
    /// A quantified variable.
    Var(VarId),
    /// An application of a symbol.
    App(SymbolId, Vec<Term>),
    /// Negation.
    Not(Box<Term>),
    /// Conjunction; empty means true.
    And(Vec<Term>),
    /// Disjunction; empty means false.
    Or(Vec<Term>),
    /// Implication.
    Implies(Box<Term>, Box<Term>),
    /// Equality of two terms of one sort; on `Bool`, equivalence.
    Eq(Box<Term>, Box<Term>),
    /// Pairwise different.
    Distinct(Vec<Term>),
    /// `if c then a else b`
    Ite(Box<Term>, Box<Term>, Box<Term>),
    /// Integer arithmetic.
    Arith(ArithOp, Box<Term>, Box<Term>),
    /// `a < b`
    Lt(Box<Term>, Box<Term>),
    /// `a <= b`
    Le(Box<Term>, Box<Term>),
    /// A quantified formula.
    Quant(Box<Quant>),
}

/// Integer operations. Division and modulo are those of SMT-LIB (Euclidean); lowering relates TLA+'s to them.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord, Serialize, Deserialize)]
pub enum ArithOp {
    /// `+`
    Add,
    /// `-`
    Sub,
    /// `*`
    Mul,
    /// SMT-LIB `div`
    Div,
    /// SMT-LIB `mod`
    Mod,
}

/// A quantifier.
#[derive(Clone, Debug, PartialEq, Eq, PartialOrd, Ord, Serialize, Deserialize)]
pub struct Quant {
    /// `true` for a universal quantifier.
    pub forall: bool,
    /// The bound variables; at least one.
    pub vars: Vec<(VarId, VcSort)>,
    /// Alternative triggers, each a list of terms that must all match; none means the solver chooses.
    pub triggers: Vec<Vec<Term>>,
    /// The body.
    pub body: Term,
    /// A name for profiles, unique within the condition or empty.
    pub name: String,
}
