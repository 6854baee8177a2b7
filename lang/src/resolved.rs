//! The resolved tree, which name resolution builds from the syntax tree. Names are ids and syntactic sugar is
//! removed; sorts are not yet inferred. A *fact* is an assumption or a theorem.
//!
//! Invariants, established by `resolve`:
//! - a body mentions only definitions with smaller ids, itself if it is [`Def::recursive`], and the bound
//!   variables in scope;
//! - `LET` definitions are lambda-lifted: they are top-level, with their captured variables as leading
//!   parameters;
//! - primes have been pushed to the leaves; [`ExprKind::Local`] carries [`Time::Next`] only if it is a
//!   parameter, and then every application passes a constant-level argument;
//! - each `EXCEPT` has one step, with `@` replaced; tuple patterns are components of a fresh local;
//! - every expression records its level.
//!
//! For [`crate::resolve::Purpose::ModelChecking`], a body may also mention later definitions, and the levels
//! of such bodies are lower bounds.

pub mod proofs;

use std::collections::{BTreeMap, BTreeSet};
use std::ops::Deref;
use std::sync::Arc;

use crate::ids::{IdVec, define_id};
use crate::source::Span;

use crate::typed::{
    Arithmetic, BuiltinSet, Comparison, ConstantId, FactKind, Quantifier, Strategy, TemporalOp, Time,
    VariableId,
};

define_id! {
    /// A definition; it may be polymorphic, and this id covers all its sorts.
    pub struct DefId;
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
    /// Declared constants.
    pub constants: IdVec<ConstantId, Constant>,
    /// State variables.
    pub variables: IdVec<VariableId, Name>,
    /// Definitions.
    pub defs: IdVec<DefId, Def>,
    /// Bound variables and parameters.
    pub locals: IdVec<LocalId, Name>,
    /// Assumptions and theorems of all modules, those of extended modules first.
    pub facts: Vec<Fact>,
    /// Assumptions and theorems of instantiated modules, as formulas.
    pub inherited: Vec<Inherited>,
    /// The written proofs, for [`crate::resolve::Purpose::Steps`].
    pub proofs: proofs::WrittenProofs,
    /// The constants that represent the model values of a TLC configuration.
    pub model_values: BTreeSet<ConstantId>,
    /// The structure of the value that a TLC configuration gives to a constant.
    pub outlines: BTreeMap<ConstantId, Outline>,
    /// For model checking: the constants that `CONSTANT` declares, as opposed to `NEW` in a theorem.
    pub declared_constants: BTreeSet<ConstantId>,
    /// For model checking: the value of each name without parameters that is visible in the root module.
    pub names: BTreeMap<String, Expr>,
    /// For model checking: for a definition that uses Apalache's `Guess`, a copy that is true for some outcome.
    pub guessing: BTreeMap<DefId, DefId>,
}

impl Module {
    /// The parts of some formulas, and of the definitions that they apply, directly or not.
    pub fn reachable<'m>(
        &'m self,
        formulas: impl IntoIterator<Item = &'m Expr>,
    ) -> impl Iterator<Item = &'m Expr> {
        let mut pending = Vec::from_iter(formulas);
        let mut seen = BTreeSet::new();
        std::iter::from_fn(move || {
            let part = pending.pop()?;
            if let ExprKind::Apply(id, ..) = part.kind
                && seen.insert(id)
            {
                pending.push(&self.defs[id].body);
            }
            part.kind.for_each_child(|child| pending.push(child));
            Some(part)
        })
    }

    /// A copy of the module with `map` applied to each definition body and to the formula of each fact.
    #[must_use]
    pub fn map_formulas(&self, map: &mut dyn FnMut(&Expr) -> Expr) -> Self {
        let mut module = self.clone();
        for def in self.defs.ids() {
            module.defs[def].body = map(&self.defs[def].body);
        }
        for fact in &mut module.facts {
            fact.statement = map(&fact.statement);
        }
        module
    }
}

/// An assumption or theorem of a parameterless instance, with the substitution applied. Such a theorem may be
/// used only after it is proved in its own module and that module's assumptions are shown to hold here.
#[derive(Clone, Debug)]
pub struct Inherited {
    /// The prefix of the instance's names: `V!`.
    pub prefix: String,
    /// The instantiated module.
    pub module: String,
    /// The fact's name in that module.
    pub fact: String,
    /// Assumption, axiom or theorem.
    pub kind: FactKind,
    /// The formula.
    pub def: DefId,
    /// What the instance substitutes for the constants and variables of that module, by their names.
    pub substitutes: BTreeMap<String, crate::typed::Substitute>,
    /// The span of its name in that module.
    pub span: Span,
}

/// The structure of a value. It guides sort inference, and no proof depends on it.
#[derive(Clone, Debug, PartialEq, Eq, PartialOrd, Ord)]
pub enum Outline {
    /// A model value.
    Atom,
    /// A Boolean.
    Bool,
    /// An integer.
    Int,
    /// A string.
    Str,
    /// A set, with the structures of its members.
    Set(BTreeSet<Outline>),
    /// A nonempty tuple.
    Tuple(Vec<Outline>),
    /// A record.
    Record(Vec<(String, Outline)>),
    /// Any other function, with the structures of its arguments and of its values.
    Function(BTreeSet<Outline>, BTreeSet<Outline>),
}

/// A name as written.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Name {
    /// Its text.
    pub text: String,
    /// Source location.
    pub span: Span,
}

/// A declared constant.
#[derive(Clone, Debug)]
pub struct Constant {
    /// Its name.
    pub name: Name,
    /// How many arguments it takes.
    pub arity: usize,
}

/// The [`Def::builtin`] of an identity operator that stands for one variable of one
/// instance, and is applied to the variable's substitute. An `ENABLED`, `WF` or `SF` of the instance has these
/// applications as further operands, since it quantifies over the next values of those variables.
pub const SUBSTITUTED_VARIABLE: &str = "INSTANCE!VARIABLE";

/// A definition.
#[derive(Clone, Debug)]
pub struct Def {
    /// Its name; a `LET` definition is qualified by its owner's name: `Max.B`.
    pub name: String,
    /// For a `LET` definition, the definition that encloses it.
    pub owner: Option<DefId>,
    /// Its parameters, captured variables first.
    pub params: Vec<LocalId>,
    /// For each parameter, whether the body primes it.
    pub primed: Vec<bool>,
    /// For each parameter, whether the body is known not to use it; not computed for every definition.
    pub unused: Vec<bool>,
    /// Its body.
    pub body: Expr,
    /// Whether the body mentions the definition itself.
    pub recursive: bool,
    /// `Module!Name`, if this is a definition of a standard module. For proofs, only the operators with
    /// several results, such as `RandomElement`, have it.
    pub builtin: Option<String>,
    /// The name in its definition.
    pub span: Span,
}

/// An assumption or a theorem.
#[derive(Clone, Debug)]
pub struct Fact {
    /// Its name, or `<keyword>@<n>` for the n-th fact without one.
    pub name: String,
    /// Assumption, axiom or theorem.
    pub kind: FactKind,
    /// The formula.
    pub statement: Expr,
    /// Its proof text.
    pub proof: Proof,
    /// Whether it comes from the root module.
    pub root: bool,
    /// Its name, or its statement if it has none.
    pub span: Span,
}

/// The form of a theorem's proof.
#[derive(Clone, Debug)]
pub enum Proof {
    /// Nothing, or `OBVIOUS`.
    None,
    /// `OMITTED`.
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
    /// Definitions that may be unfolded, with the `LET` definitions inside them.
    pub defs: Vec<DefId>,
    /// Pragma operators.
    pub strategies: Vec<Strategy>,
    /// The whole hint.
    pub span: Span,
}

/// The TLA+ level of an expression.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord)]
pub enum Level {
    /// Depends on no state variable.
    Constant,
    /// Depends on one state.
    State,
    /// Depends on a pair of states.
    Action,
    /// Depends on a whole behavior.
    Temporal,
}

/// An expression; cheap to clone.
#[derive(Clone, Debug)]
pub struct Expr(Arc<Node>);

/// The parts of an expression.
#[derive(Debug)]
pub struct Node {
    /// The kind of expression and its operands.
    pub kind: ExprKind,
    /// Its level, counting parameters as constant.
    pub level: Level,
    /// Its source location, or that of the expression from which it was generated.
    pub span: Span,
}

impl Expr {
    /// Builds an expression.
    pub fn new(kind: ExprKind, level: Level, span: Span) -> Self {
        Self(Arc::new(Node { kind, level, span }))
    }

    /// The expression and all that it contains, without the bodies of the definitions that it applies.
    pub fn parts(&self) -> impl Iterator<Item = &Self> {
        let mut pending = vec![self];
        std::iter::from_fn(move || {
            let part = pending.pop()?;
            part.kind.for_each_child(|child| pending.push(child));
            Some(part)
        })
    }
}

impl Deref for Expr {
    type Target = Node;
    fn deref(&self) -> &Node {
        &self.0
    }
}

/// A description of a construct that the prover does not support.
#[derive(Clone, Debug, PartialEq, Eq, PartialOrd, Ord)]
pub struct Unsupported {
    /// The construct, phrased as the subject of a sentence.
    pub what: String,
    /// A suggested fix.
    pub help: Option<String>,
}

/// A bound variable with its domain.
#[derive(Clone, Debug)]
pub struct Binder {
    /// The variable.
    pub local: LocalId,
    /// Its domain, in which the other variables of the same construct are not in scope.
    pub domain: Option<Expr>,
    /// For a tuple pattern, the number of components; the variable then ranges only over tuples of that
    /// length.
    pub arity: Option<usize>,
}

/// The kinds of expression; as in [`crate::typed::ExprKind`] unless documented otherwise.
#[derive(Clone, Debug)]
pub enum ExprKind {
    /// An expression that could not be resolved; already reported.
    Error,
    /// Legal TLA+ that the prover does not support, with its operands dropped; reported only if a fact
    /// depends on it.
    Unsupported(Arc<Unsupported>),
    /// `TRUE`, `FALSE`
    Bool(bool),
    /// A number.
    Int(i128),
    /// A string.
    Str(Arc<str>),
    /// `Nat`, `Int`, `BOOLEAN`, `STRING`
    Builtin(BuiltinSet),
    /// A bound variable or parameter.
    Local(LocalId, Time),
    /// A declared constant, with arguments if it takes any.
    Constant(ConstantId, Vec<Expr>),
    /// A state variable.
    Variable(VariableId, Time),
    /// A definition; with [`Time::Next`] its body is primed, and so are the arguments.
    Apply(DefId, Vec<Expr>, Time),
    /// `~a`
    Not(Expr),
    /// `a /\ b`, flat.
    And(Vec<Expr>),
    /// `a \/ b`, flat.
    Or(Vec<Expr>),
    /// `a => b`
    Implies(Expr, Expr),
    /// `a <=> b`
    Iff(Expr, Expr),
    /// `a = b`
    Equal(Expr, Expr),
    /// `IF c THEN a ELSE b`
    If(Expr, Expr, Expr),
    /// `\A`, `\E`
    Quantifier(Quantifier, Vec<Binder>, Expr),
    /// `CHOOSE x \in S : p`
    Choose(Binder, Expr),
    /// `a \in S`
    In(Expr, Expr),
    /// `S \subseteq T`
    SubsetEq(Expr, Expr),
    /// `{a, b}`
    SetEnum(Vec<Expr>),
    /// `{x \in S : p}`
    SetFilter(Binder, Expr),
    /// `{e : x \in S}`
    SetMap(Vec<Binder>, Expr),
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
    /// `[a : S, b : T]`, as written.
    RecordSet(Vec<(Name, Expr)>),
    /// `[S -> T]`
    FunctionSet(Expr, Expr),
    /// `S \X T`
    Product(Vec<Expr>),
    /// `[a |-> 1, b |-> 2]`, as written.
    Record(Vec<(Name, Expr)>),
    /// `r.f`
    Field(Expr, Name),
    /// `[r EXCEPT !.f = e]`
    FieldUpdate(Expr, Name, Expr),
    /// `<<a, b>>`, a tuple or a sequence.
    Tuple(Vec<Expr>),
    /// The component of a tuple, counted from 0, and how many components there are.
    Component(Expr, usize, usize),
    /// `[x \in S |-> e]`
    Function(Binder, Expr),
    /// `f[x]`; a component of a tuple if `f` turns out to be one and `x` is a number.
    Index(Expr, Expr),
    /// `[f EXCEPT ![x] = e]`
    Except(Expr, Expr, Expr),
    /// `DOMAIN f`
    Domain(Expr),
    /// `IsFiniteSet(S)`
    IsFinite(Expr),
    /// `Cardinality(S)`
    Cardinality(Expr),
    /// `Len(s)`
    Len(Expr),
    /// `Seq(S)`
    SequenceSet(Expr),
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
    /// `<>F`, `F ~> G`, `ENABLED A`, `<<A>>_v`, fairness.
    Temporal(TemporalOp, Vec<Expr>),
}

impl ExprKind {
    /// Calls `visit` on the operands, in the order in which every pass visits them: the domains of
    /// binders before bodies, otherwise as written.
    pub fn for_each_child<'a>(&'a self, mut visit: impl FnMut(&'a Expr)) {
        match self {
            Self::Error
            | Self::Unsupported(_)
            | Self::Bool(_)
            | Self::Int(_)
            | Self::Str(_)
            | Self::Builtin(_)
            | Self::Local(..)
            | Self::Variable(..) => {}
            Self::Constant(_, args) | Self::Apply(_, args, _) => args.iter().for_each(visit),
            Self::And(items)
            | Self::Or(items)
            | Self::SetEnum(items)
            | Self::Product(items)
            | Self::Tuple(items)
            | Self::Temporal(_, items) => items.iter().for_each(visit),
            Self::Not(a)
            | Self::Powerset(a)
            | Self::BigUnion(a)
            | Self::Field(a, _)
            | Self::Component(a, _, _)
            | Self::Domain(a)
            | Self::IsFinite(a)
            | Self::Cardinality(a)
            | Self::Len(a)
            | Self::SequenceSet(a)
            | Self::Negate(a)
            | Self::Unchanged(a)
            | Self::Always(a) => visit(a),
            Self::Implies(a, b)
            | Self::Iff(a, b)
            | Self::Equal(a, b)
            | Self::In(a, b)
            | Self::SubsetEq(a, b)
            | Self::Union(a, b)
            | Self::Intersect(a, b)
            | Self::Minus(a, b)
            | Self::Range(a, b)
            | Self::FunctionSet(a, b)
            | Self::FieldUpdate(a, _, b)
            | Self::Index(a, b)
            | Self::Arithmetic(_, a, b)
            | Self::Compare(_, a, b)
            | Self::ActionBox(a, b) => {
                visit(a);
                visit(b);
            }
            Self::If(a, b, c) | Self::Except(a, b, c) => {
                visit(a);
                visit(b);
                visit(c);
            }
            Self::Quantifier(_, binders, body) | Self::SetMap(binders, body) => {
                binders.iter().filter_map(|binder| binder.domain.as_ref()).for_each(&mut visit);
                visit(body);
            }
            Self::Choose(binder, body) | Self::SetFilter(binder, body) | Self::Function(binder, body) => {
                binder.domain.iter().for_each(&mut visit);
                visit(body);
            }
            Self::RecordSet(fields) | Self::Record(fields) => {
                for (_, value) in fields {
                    visit(value);
                }
            }
        }
    }

    /// The same construct with `map` applied to each operand, in visiting order.
    #[must_use]
    pub fn map_children(&self, mut map: impl FnMut(&Expr) -> Expr) -> Self {
        let binder = |binder: &Binder, map: &mut dyn FnMut(&Expr) -> Expr| Binder {
            local: binder.local,
            domain: binder.domain.as_ref().map(map),
            arity: binder.arity,
        };
        let m = &mut map;
        match self {
            Self::Error
            | Self::Unsupported(_)
            | Self::Bool(_)
            | Self::Int(_)
            | Self::Str(_)
            | Self::Builtin(_)
            | Self::Local(..)
            | Self::Variable(..) => self.clone(),
            Self::Constant(id, args) => Self::Constant(*id, args.iter().map(m).collect()),
            Self::Apply(id, args, time) => Self::Apply(*id, args.iter().map(m).collect(), *time),
            Self::And(items) => Self::And(items.iter().map(m).collect()),
            Self::Or(items) => Self::Or(items.iter().map(m).collect()),
            Self::SetEnum(items) => Self::SetEnum(items.iter().map(m).collect()),
            Self::Product(items) => Self::Product(items.iter().map(m).collect()),
            Self::Tuple(items) => Self::Tuple(items.iter().map(m).collect()),
            Self::Temporal(name, items) => Self::Temporal(*name, items.iter().map(m).collect()),
            Self::Not(a) => Self::Not(m(a)),
            Self::Powerset(a) => Self::Powerset(m(a)),
            Self::BigUnion(a) => Self::BigUnion(m(a)),
            Self::Field(a, name) => Self::Field(m(a), name.clone()),
            Self::Component(a, index, arity) => Self::Component(m(a), *index, *arity),
            Self::Domain(a) => Self::Domain(m(a)),
            Self::IsFinite(a) => Self::IsFinite(m(a)),
            Self::Cardinality(a) => Self::Cardinality(m(a)),
            Self::Len(a) => Self::Len(m(a)),
            Self::SequenceSet(a) => Self::SequenceSet(m(a)),
            Self::Negate(a) => Self::Negate(m(a)),
            Self::Unchanged(a) => Self::Unchanged(m(a)),
            Self::Always(a) => Self::Always(m(a)),
            Self::Implies(a, b) => Self::Implies(m(a), m(b)),
            Self::Iff(a, b) => Self::Iff(m(a), m(b)),
            Self::Equal(a, b) => Self::Equal(m(a), m(b)),
            Self::In(a, b) => Self::In(m(a), m(b)),
            Self::SubsetEq(a, b) => Self::SubsetEq(m(a), m(b)),
            Self::Union(a, b) => Self::Union(m(a), m(b)),
            Self::Intersect(a, b) => Self::Intersect(m(a), m(b)),
            Self::Minus(a, b) => Self::Minus(m(a), m(b)),
            Self::Range(a, b) => Self::Range(m(a), m(b)),
            Self::FunctionSet(a, b) => Self::FunctionSet(m(a), m(b)),
            Self::FieldUpdate(a, name, b) => Self::FieldUpdate(m(a), name.clone(), m(b)),
            Self::Index(a, b) => Self::Index(m(a), m(b)),
            Self::Arithmetic(op, a, b) => Self::Arithmetic(*op, m(a), m(b)),
            Self::Compare(op, a, b) => Self::Compare(*op, m(a), m(b)),
            Self::ActionBox(a, b) => Self::ActionBox(m(a), m(b)),
            Self::If(a, b, c) => Self::If(m(a), m(b), m(c)),
            Self::Except(a, b, c) => Self::Except(m(a), m(b), m(c)),
            Self::Quantifier(quantifier, binders, body) => {
                let binders = binders.iter().map(|b| binder(b, m)).collect();
                Self::Quantifier(*quantifier, binders, m(body))
            }
            Self::SetMap(binders, body) => {
                let binders = binders.iter().map(|b| binder(b, m)).collect();
                Self::SetMap(binders, m(body))
            }
            Self::Choose(b, body) => Self::Choose(binder(b, m), m(body)),
            Self::SetFilter(b, body) => Self::SetFilter(binder(b, m), m(body)),
            Self::Function(b, body) => Self::Function(binder(b, m), m(body)),
            Self::RecordSet(fields) => {
                Self::RecordSet(fields.iter().map(|(name, value)| (name.clone(), m(value))).collect())
            }
            Self::Record(fields) => {
                Self::Record(fields.iter().map(|(name, value)| (name.clone(), m(value))).collect())
            }
        }
    }

    /// The variables that this node itself binds.
    pub fn binders(&self) -> &[Binder] {
        match self {
            Self::Quantifier(_, binders, _) | Self::SetMap(binders, _) => binders,
            Self::Choose(binder, _) | Self::SetFilter(binder, _) | Self::Function(binder, _) => {
                std::slice::from_ref(binder)
            }
            Self::Error
            | Self::Unsupported(_)
            | Self::Bool(_)
            | Self::Int(_)
            | Self::Str(_)
            | Self::Builtin(_)
            | Self::Local(..)
            | Self::Constant(..)
            | Self::Variable(..)
            | Self::Apply(..)
            | Self::Not(_)
            | Self::And(_)
            | Self::Or(_)
            | Self::Implies(..)
            | Self::Iff(..)
            | Self::Equal(..)
            | Self::If(..)
            | Self::In(..)
            | Self::SubsetEq(..)
            | Self::SetEnum(_)
            | Self::Union(..)
            | Self::Intersect(..)
            | Self::Minus(..)
            | Self::Powerset(_)
            | Self::BigUnion(_)
            | Self::Range(..)
            | Self::RecordSet(_)
            | Self::FunctionSet(..)
            | Self::Product(_)
            | Self::Record(_)
            | Self::Field(..)
            | Self::FieldUpdate(..)
            | Self::Tuple(_)
            | Self::Component(..)
            | Self::Index(..)
            | Self::Except(..)
            | Self::Domain(_)
            | Self::IsFinite(_)
            | Self::Cardinality(_)
            | Self::Len(_)
            | Self::SequenceSet(_)
            | Self::Arithmetic(..)
            | Self::Negate(_)
            | Self::Compare(..)
            | Self::Unchanged(_)
            | Self::ActionBox(..)
            | Self::Always(_)
            | Self::Temporal(..) => &[],
        }
    }
}
