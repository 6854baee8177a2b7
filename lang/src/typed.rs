//! The typed tree: every expression has a sort, every name is an id, and there is no syntactic sugar. A
//! *fact* is an assumption or a theorem. A *shape* is one of the sets of fields that the records of a sort
//! can have.
//!
//! Invariants, established by `check_sorts`:
//! - operators are monomorphic: an operator used at several sorts has one [`Operator`] for each;
//! - `LET` definitions are lambda-lifted, with the captured names as their first parameters;
//! - primes are pushed to the leaves: only variables and applications carry a [`Time`];
//! - `#`, `\notin`, `>`, `>=` are negations and swapped comparisons; junctions are flat lists;
//! - `EXCEPT` has one step, with `@` replaced; tuple patterns are components of a fresh local;
//! - `\A x, y \in S` has one [`Binder`] for each name;
//! - a value enters and leaves the union sort explicitly: see [`crate::sort::RecordSort::is_union`].

pub mod alpha;
pub mod build;
mod model_values;
pub mod reads;
mod summary;
mod temporal;
mod unions;
pub mod walk;

use std::collections::{BTreeMap, BTreeSet};
use std::ops::Deref;
use std::sync::Arc;
use std::sync::atomic::{AtomicU64, Ordering};

use crate::ids::{IdVec, define_id};
use crate::resolved::DefId;
use crate::sort::{RecordId, Sort, SortTable};
use crate::source::Span;

pub use model_values::{distinct_constants, mentions_variables};
pub use summary::Form;
use summary::Summary;
pub use temporal::TemporalOp;

define_id! {
    /// A declared constant.
    pub struct ConstantId;
}
define_id! {
    /// A state variable.
    pub struct VariableId;
}
define_id! {
    /// A defined operator at one sort.
    pub struct OperatorId;
}
define_id! {
    /// A bound variable or parameter.
    pub struct LocalId;
}

/// A module, with everything it extends.
#[derive(Clone, Debug)]
pub struct Module {
    /// The root module's name.
    pub name: String,
    /// Sorts.
    pub sorts: SortTable,
    /// Constants.
    pub constants: IdVec<ConstantId, Symbol>,
    /// State variables.
    pub variables: IdVec<VariableId, Symbol>,
    /// Operators; a body mentions only operators of smaller id, and itself if it is recursive.
    pub operators: IdVec<OperatorId, Operator>,
    /// Bound variables and parameters.
    pub locals: IdVec<LocalId, Symbol>,
    /// Assumptions, axioms and theorems of all modules, in order: those of extended modules first.
    pub facts: Vec<Fact>,
    /// Assumptions and theorems of instantiated modules, as formulas.
    pub inherited: Vec<Inherited>,
    /// The implicit assumptions.
    pub implicit_assumptions: Vec<ImplicitAssumption>,
    /// The constants that lie in their sorts only if the expressions that the assumptions relate them to are defined.
    pub conditionally_typed: BTreeSet<ConstantId>,
    /// The conjuncts of the module's assumptions that are missing from [`Module::facts`].
    pub left_out: Vec<DroppedConjunct>,
    /// Whether a configuration fixes or restricts constants, so that an action may legitimately never be
    /// enabled.
    pub may_disable_actions: bool,
    /// Model values that an implicit assumption states to be distinct, so that they distinguish the shapes
    /// (variants) of a record sort.
    pub distinct_tags: BTreeSet<ConstantId>,
}

/// An implicit assumption about a constant, or a type premise about a variable in the states that a lemma
/// mentions.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct ImplicitAssumption {
    /// The name of the constant or variable.
    pub name: String,
    /// The kind of assumption.
    pub about: ImplicitAssumptionKind,
    /// The assumption as the user would write it: `N \in Int`.
    pub statement: String,
    /// The facts that depend on it, as positions in [`Module::facts`]. After a proof, these are theorems
    /// only.
    pub theorems: Vec<usize>,
}

impl ImplicitAssumption {
    /// Whether it is about a variable, and so is a premise of a lemma.
    pub fn is_type_premise(&self) -> bool {
        self.about == ImplicitAssumptionKind::Variable
    }
}

/// The kinds of implicit assumption.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum ImplicitAssumptionKind {
    /// A constant belongs to its inferred sort.
    Constant,
    /// A variable belongs to its inferred sort.
    Variable,
    /// A constant set that is passed to `Cardinality` is finite.
    Size,
    /// A relation that is true of the model of the TLC configuration.
    Value,
}

/// A conjunct of an assumption that proofs cannot use: it is ill sorted, or contains an unsupported
/// construct.
#[derive(Clone, Debug)]
pub struct DroppedConjunct {
    /// The name of the assumption.
    pub fact: String,
    /// The constants that the conjunct mentions, through definitions.
    pub constants: BTreeSet<ConstantId>,
    /// The conjunct.
    pub span: Span,
}

/// An assumption or a theorem of an instantiated module, without parameters, after substitution. It may be
/// used only once the theorem is proved in that module and that module's assumptions are proved here.
#[derive(Clone, Debug)]
pub struct Inherited {
    /// The prefix of the instance's names: `V!`.
    pub prefix: String,
    /// The instantiated module.
    pub module: String,
    /// Its name in that module.
    pub fact: String,
    /// The kind of fact.
    pub kind: FactKind,
    /// The formula: an operator without parameters.
    pub operator: OperatorId,
    /// The span of its name in that module.
    pub span: Span,
    /// What the instance substitutes for the constants and variables of that module, by their names.
    pub substitutes: BTreeMap<String, Substitute>,
}

/// What an instance substitutes for a constant or a variable.
#[derive(Clone, Copy, Debug)]
pub struct Substitute {
    /// The location of the expression after `<-`. An operator or a name has that of each of its uses instead.
    pub span: Option<Span>,
    /// Whether it has a value of its sort by its form.
    pub is_total: bool,
}

impl Inherited {
    /// Its name here: `V!Invariance`.
    pub fn name(&self) -> String {
        format!("{}{}", self.prefix, self.fact)
    }
}

/// A name with a sort.
#[derive(Clone, Debug)]
pub struct Symbol {
    /// Its name as written.
    pub name: String,
    /// Its sort.
    pub sort: Sort,
    /// Where it is declared.
    pub span: Span,
}

/// A defined operator.
#[derive(Clone, Debug)]
pub struct Operator {
    /// Its name as written; that of a `LET` definition follows its owner's: `Max.B`.
    pub name: String,
    /// The definition that it instantiates at some sorts; none for a generated operator. Only this identifies
    /// a definition: the copies of a higher-order operator for different arguments share their name and span.
    pub definition: Option<DefId>,
    /// Its parameters.
    pub params: Vec<LocalId>,
    /// Its body.
    pub body: Expr,
    /// Whether the body mentions the operator itself, at the same sorts; it is of constant or state level.
    pub recursive: bool,
    /// The name in its definition.
    pub span: Span,
}

/// An assumption or a theorem.
#[derive(Clone, Debug)]
pub struct Fact {
    /// Its name, or `<keyword>@<n>` for the n-th fact without a name after that keyword.
    pub name: String,
    /// The kind of fact.
    pub kind: FactKind,
    /// The formula. `ASSUME NEW x \in S, P PROVE Q` is `\A x \in S : P => Q`.
    pub statement: Expr,
    /// Its proof text; `None` for assumptions.
    pub proof: Proof,
    /// Why a theorem has no sorts. Its `statement` is then a placeholder, and only the kernel can prove it.
    pub rejection: Option<crate::diag::Diagnostic>,
    /// Whether it comes from the root module.
    pub root: bool,
    /// Its name, or its statement if it has none.
    pub span: Span,
}

/// The kinds of fact.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum FactKind {
    /// `ASSUME` or `ASSUMPTION`.
    Assumption,
    /// `AXIOM`.
    Axiom,
    /// `THEOREM`, `LEMMA`, `PROPOSITION`, `COROLLARY`.
    Theorem,
}

/// The proof that the user wrote.
#[derive(Clone, Debug, Default)]
pub enum Proof {
    /// Nothing, or `OBVIOUS`.
    #[default]
    None,
    /// `OMITTED`: assumed, and reported as such.
    Omitted(Span),
    /// `BY ...`.
    By(Hints),
    /// A structured proof.
    Structured(Span),
}

/// The contents of a `BY`.
#[derive(Clone, Debug)]
pub struct Hints {
    /// `ONLY`.
    pub only: bool,
    /// Cited facts, as positions in [`Module::facts`].
    pub facts: Vec<usize>,
    /// Definitions that may be unfolded, at each sort.
    pub defs: Vec<OperatorId>,
    /// Pragma operators of `Strategies`.
    pub strategies: Vec<Strategy>,
    /// The whole hint.
    pub span: Span,
}

/// The name of the operators `\A x \in S : e = e` that [`Hints::defs`] has for each hint `Rank(e)`.
pub const RANK_HINT: &str = "Rank.term";

/// A proof hint cited in a `BY`: `NatInduction(n)`, `Witness(e)`, ...
#[derive(Clone, Debug)]
pub struct Strategy {
    /// The pragma operator's name.
    pub name: String,
    /// Its arguments as text, as written.
    pub args: Vec<String>,
    /// The span of the pragma.
    pub span: Span,
}

/// The state in which a state-dependent expression is evaluated.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord, Hash)]
pub enum Time {
    /// The current state.
    Now,
    /// The next state.
    Next,
}

/// An expression; cheap to clone.
#[derive(Clone, Debug)]
pub struct Expr(Arc<Node>);

/// The parts of an expression.
#[derive(Debug)]
pub struct Node {
    /// The operator and operands.
    pub kind: ExprKind,
    /// Its sort.
    pub sort: Sort,
    /// Its span, or that of the expression from which it was generated.
    pub span: Span,
    summary: Summary,
    /// See [`Expr::digest`]; 0 until it is computed.
    digest: AtomicU64,
}

impl Expr {
    /// Builds an expression.
    pub fn new(kind: ExprKind, sort: Sort, span: Span) -> Self {
        let summary = Summary::of(&kind, &sort);
        Self(Arc::new(Node { kind, sort, span, summary, digest: AtomicU64::new(0) }))
    }
    /// Whether `local` may occur, free or bound. There are false positives, but no false negatives.
    pub fn may_mention(&self, local: LocalId) -> bool {
        self.summary.may_mention(Summary::local_bit(local))
    }
    /// Like [`Expr::may_mention`], for any of the locals in a mask from [`Expr::local_mask`].
    pub fn may_mention_any(&self, names: u64) -> bool {
        self.summary.may_mention(names)
    }
    /// A one-word Bloom filter of these locals.
    pub fn local_mask(locals: impl IntoIterator<Item = LocalId>) -> u64 {
        locals.into_iter().fold(0, |names, local| names | Summary::local_bit(local))
    }
    /// Whether the expression or a subexpression has that form.
    pub fn has(&self, form: Form) -> bool {
        self.summary.has(form)
    }
    /// The number of nodes as a tree, saturating at `u32::MAX`. A shared node counts once per occurrence.
    pub fn n_nodes(&self) -> u32 {
        self.summary.n_parts()
    }
    /// A hash of the expression, cached in the node. There is one slot, so all callers must pass the same
    /// function.
    pub fn digest(&self, compute: impl FnOnce() -> u64) -> u64 {
        match self.0.digest.load(Ordering::Relaxed) {
            0 => {
                let digest = compute().max(1);
                self.0.digest.store(digest, Ordering::Relaxed);
                digest
            }
            digest => digest,
        }
    }
    /// Whether both are the same node in memory.
    pub fn same_node(&self, other: &Self) -> bool {
        Arc::ptr_eq(&self.0, &other.0)
    }
    /// The address of the node: an identity for memo tables that live no longer than the expression.
    pub fn address(&self) -> usize {
        Arc::as_ptr(&self.0) as usize
    }
}

impl Deref for Expr {
    type Target = Node;
    fn deref(&self) -> &Node {
        &self.0
    }
}

/// A bound variable with its domain.
#[derive(Clone, Debug)]
pub struct Binder {
    /// The variable.
    pub local: LocalId,
    /// The set that it ranges over, if any. The other variables of the same quantifier are not in scope
    /// there.
    pub domain: Option<Expr>,
}

/// Which quantifier.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord, Hash)]
pub enum Quantifier {
    /// `\A`.
    Forall,
    /// `\E`.
    Exists,
}

/// Arithmetic with two operands.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord, Hash)]
pub enum Arithmetic {
    /// `+`
    Add,
    /// `-`
    Subtract,
    /// `*`
    Multiply,
    /// `\div`
    Divide,
    /// `%`
    Modulo,
    /// `^`
    Power,
}

/// Comparisons; `>` and `>=` are these with operands swapped.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord, Hash)]
pub enum Comparison {
    /// `<`
    Less,
    /// `=<`
    LessEqual,
}

/// Sets that TLA+ provides.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord, Hash)]
pub enum BuiltinSet {
    /// `Nat`
    Nat,
    /// `Int`
    Int,
    /// `BOOLEAN`
    Boolean,
    /// `STRING`
    String,
}

/// The kinds of expression.
#[derive(Clone, Debug)]
pub enum ExprKind {
    /// `TRUE`, `FALSE`
    Bool(bool),
    /// A number.
    Int(i128),
    /// A string.
    Str(Arc<str>),
    /// A bound variable or parameter.
    Local(LocalId),
    /// A declared constant.
    Constant(ConstantId),
    /// A constant operator `CONSTANT F(_)` applied.
    ConstantApply(ConstantId, Vec<Expr>),
    /// A state variable, `x` or `x'`.
    Variable(VariableId, Time),
    /// A defined operator; with [`Time::Next`], `Op(args)'` (the arguments are already primed).
    Apply(OperatorId, Vec<Expr>, Time),

    /// `~a`
    Not(Expr),
    /// `a /\ b /\ ...`; two or more operands.
    And(Vec<Expr>),
    /// `a \/ b \/ ...`; two or more operands.
    Or(Vec<Expr>),
    /// `a => b`
    Implies(Expr, Expr),
    /// `a <=> b`
    Iff(Expr, Expr),
    /// `a = b`, of any sort but `Bool` (which is [`ExprKind::Iff`]).
    Equal(Expr, Expr),
    /// `IF c THEN a ELSE b`, of any sort.
    If(Expr, Expr, Expr),
    /// `\A` or `\E`; one binder or more.
    Quantifier(Quantifier, Vec<Binder>, Expr),
    /// `CHOOSE x \in S : p`
    Choose(Binder, Expr),

    /// `a \in S`
    In(Expr, Expr),
    /// `S \subseteq T`
    SubsetEq(Expr, Expr),
    /// `{a, b}`
    SetEnum(Vec<Expr>),
    /// `{x \in S : p}`; the binder has a domain.
    SetFilter(Binder, Expr),
    /// `{e : x \in S}`; the binders have domains.
    SetMap(Expr, Vec<Binder>),
    /// `S \cup T`
    Union(Expr, Expr),
    /// `S \cap T`
    Intersect(Expr, Expr),
    /// `S \ T`
    Minus(Expr, Expr),
    /// `SUBSET S`
    Powerset(Expr),
    /// `UNION S`
    BigUnion(Expr),
    /// `a..b`
    Range(Expr, Expr),
    /// `Nat`, `Int`, `BOOLEAN`, `STRING`
    Builtin(BuiltinSet),
    /// `[a : S, b : T]`: the record sort, its shape, and a set for each field of the shape, in order.
    RecordSet(RecordId, usize, Vec<Expr>),
    /// `[S -> T]`
    FunctionSet(Expr, Expr),
    /// `S \X T`
    Product(Vec<Expr>),

    /// `[a |-> 1, b |-> 2]`: the record sort, its shape, and a value for each field of the shape, in order.
    Record(RecordId, usize, Vec<Expr>),
    /// `r.f`: position in [`crate::sort::RecordSort::fields`].
    Field(Expr, usize),
    /// `[r EXCEPT !.f = e]`
    FieldUpdate(Expr, usize, Expr),
    /// `<<a, b>>`
    Tuple(Vec<Expr>),
    /// The component of a tuple, counted from 0.
    Component(Expr, usize),
    /// `[x \in S |-> e]`; the binder has a domain.
    Function(Binder, Expr),
    /// `f[x]`
    Index(Expr, Expr),
    /// `[f EXCEPT ![x] = e]`
    Except(Expr, Expr, Expr),
    /// `DOMAIN f`
    Domain(Expr),
    /// `IsFiniteSet(S)`
    IsFinite(Expr),
    /// `Cardinality(S)`
    Cardinality(Expr),

    /// `<<a, b>>` read as a sequence: the function with the domain `1..2` and these values.
    Sequence(Vec<Expr>),
    /// `Len(s)`: the natural number such that `DOMAIN s = 1..Len(s)`, if there is one.
    Len(Expr),
    /// `Seq(S)`
    SequenceSet(Expr),
    /// States that a function is a sequence of any values. It has no TLA+ syntax; rewriting derives it from
    /// `s \in Seq(S)`.
    IsSequence(Expr),

    /// `a + b`, ...
    Arithmetic(Arithmetic, Expr, Expr),
    /// `-a`
    Negate(Expr),
    /// `a < b`, `a =< b`
    Compare(Comparison, Expr, Expr),

    /// `UNCHANGED e`
    Unchanged(Expr),
    /// `[A]_v`
    ActionBox(Expr, Expr),
    /// `[]F`
    Always(Expr),
    /// `<>F`, `F ~> G`, `ENABLED A`, `<<A>>_v`, or fairness. The operands of fairness are the action and the
    /// subscript and, if an instance substitutes expressions for variables, its `ENABLED <<A>>_v`. There are
    /// none if that formula is not known.
    Temporal(TemporalOp, Vec<Expr>),
}
