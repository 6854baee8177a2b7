//! The intermediate representation: a directed acyclic graph of operations on registers (see
//! [`crate::machine`]), with all non-recursive definitions inlined.
//!
//! A *node* is an [`Op`] with its operands. For example, `\E p \in S : pc[p] = 1` is a `Bind(Exists, r)` of the
//! nodes for `S` and for `pc[p] = 1`, in which `p` is `Read(r)`. A node is *volatile* if it has a side effect
//! or reads the progress of the search, as `Print` and `TLCGet` do. A *routine* is a recursive operator, which
//! is called and not inlined.
//!
//! Invariant: a node's `inputs` are all the registers that its value depends on, unless it is volatile.

use std::collections::BTreeSet;
use std::ops::Range;
use std::sync::Arc;

use indexmap::IndexMap;
use lang::ids::{IdVec, define_id};
use lang::source::Span;
use lang::typed::{Arithmetic, Comparison};

use crate::heap::Id;
use crate::library::Native;
use crate::machine::Reg;
use crate::report::ErrorKind;

define_id! {
    /// A node of the [`Graph`].
    pub(crate) struct NodeId;
}

/// A construct that binds a register. Its operands are a domain (for `Let`, a value) and a body.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Hash)]
pub(crate) enum Binder {
    Forall,
    Exists,
    Choose,
    Filter,
    Map,
    Function,
    Let,
    /// `\A` over the values of a function.
    ForallValues,
    /// `SelectSeq`, over the items of a sequence.
    Select,
}

/// An infinite set.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Hash)]
pub(crate) enum Infinite {
    Nat,
    Int,
    String,
    /// `Seq(S)`, with the operand `S`.
    Sequences,
    /// `Any` of the module `TLC`.
    Any,
}

impl Infinite {
    pub(crate) fn name(self) -> &'static str {
        match self {
            Self::Nat => "Nat",
            Self::Int => "Int",
            Self::String => "STRING",
            Self::Sequences => "Seq(...)",
            Self::Any => "Any",
        }
    }
}

/// A temporal operator.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Hash)]
pub(crate) enum Modality {
    Always,
    Eventually,
    /// `WF_v(A)` or `SF_v(A)`, with the operands `ENABLED <<A>>_v` and `<<A>>_v`.
    Fair {
        is_strong: bool,
    },
}

/// An operation that evaluates all its operands first.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Hash)]
pub(crate) enum Primitive {
    Arithmetic(Arithmetic),
    /// `*` and `^` for estimating the size of a set, without overflow.
    Saturating(Arithmetic),
    Set,
    Tuple,
    /// The operands are the values for this domain.
    Record(Id),
    Union,
    Intersect,
    Minus,
    Flatten,
    Range,
    Powerset,
    FunctionSet,
    /// The operands are the sets for the keys of this domain: a set of records, or a Cartesian product.
    Product(Id),
    Cardinality,
    /// The sum of the values of a function.
    BagCardinality,
    SubsetEq,
    IsSet,
    IsSequence,
    IsInt,
    IsString,
    HasDomain,
    Domain,
    /// The error for a function applied to this argument outside its domain.
    OutsideDomain,
    Len,
    Head,
    Tail,
    Append,
    Concat,
    SubSeq,
    Merge,
    Permutations,
    SetToSeq,
    SubsetsOfSize,
    Max,
    Min,
    ToString,
    ParseInt,
    Fingerprint,
    /// The error of a failed `Assert` with this message.
    AssertionFailed,
    /// A pseudo-random number: a hash of the operands.
    Hash,
    /// From a count, a set and a pseudo-random number.
    RandomSubset,
    /// A number that differs from state to state.
    StateSalt,
    /// The first operand is the message, or its text.
    Print {
        is_text: bool,
    },
    GetRegister,
    SetRegister,
    /// `TLCGet("level")`, or the level of the next state.
    Level {
        is_primed: bool,
    },
    /// The operand, which is a constant but for the lines that it prints. As in TLC, it prints them once.
    Once,
    /// Whether the operand is undefined, which is then no error.
    Fails,
    /// An operator of a community module.
    Native(Native),
}

impl Primitive {
    pub(crate) fn is_volatile(self) -> bool {
        matches!(
            self,
            Self::StateSalt | Self::Print { .. } | Self::GetRegister | Self::SetRegister | Self::Level { .. }
        ) || matches!(self, Self::Native(native) if native.is_volatile())
    }
}

#[derive(Clone, Debug, PartialEq, Eq, Hash)]
pub(crate) enum Op {
    Const(Id),
    /// A variable or a bound variable.
    Read(Reg),
    /// A parameter of a recursive operator.
    Param(Reg),
    Fail(ErrorKind, Arc<str>),
    Infinite(Infinite),
    Not,
    And,
    Or,
    If,
    Equal,
    Compare(Comparison),
    /// Membership in a finite set. If strict, it is an error when the value is comparable with no element.
    In {
        is_strict: bool,
    },
    /// `x \in S` for a variable `x`. The operands are the membership test, `x`, and `S`, which an action
    /// enumerates.
    AssignFrom,
    Index,
    Except,
    Bind(Binder, Reg),
    Primitive(Primitive),
    /// A call of a recursive operator.
    Call(usize),
    /// The operand, evaluated in the next state.
    Primed,
    /// `ENABLED`, which quantifies over these primed registers.
    Enabled(Range<Reg>),
    Temporal(Modality),
    /// `A \cdot B`.
    Compose,
    /// A named action: its body, then its arguments.
    Action(u32),
}

/// An operation with its operands, and the attributes that [`Graph::add`] derives from them.
#[derive(Clone, Debug)]
#[expect(clippy::struct_excessive_bools, reason = "the attributes are independent")]
pub(crate) struct Node {
    pub(crate) op: Op,
    pub(crate) args: Vec<NodeId>,
    pub(crate) span: Span,
    /// The free registers, ascending.
    pub(crate) inputs: Vec<Reg>,
    /// A rough estimate of the time to evaluate it.
    pub(crate) cost: u32,
    /// Whether it has side effects, or depends on the progress of the search.
    pub(crate) is_volatile: bool,
    /// Whether it may set a register, print, or use a file.
    pub(crate) has_effect: bool,
    /// Whether it is a set that should be tested for members, not built.
    pub(crate) is_lazy: bool,
    /// Whether it is a set that cannot be built.
    pub(crate) is_infinite: bool,
    /// Whether it is a function that cannot be built, but can be applied.
    pub(crate) is_infinite_function: bool,
    /// Whether it has an `Assert` or a `Print`.
    pub(crate) is_observable: bool,
    /// Whether it has a temporal operator, and so no value in a state or a step.
    pub(crate) is_temporal: bool,
    /// How many nodes have it as an operand.
    pub(crate) n_uses: u32,
}

/// A recursive operator.
#[derive(Clone, Debug)]
pub(crate) struct Recursive {
    pub(crate) params: Vec<Reg>,
    pub(crate) body: Option<NodeId>,
    /// The registers of the variables that it may read.
    pub(crate) variables: Vec<Reg>,
    pub(crate) is_volatile: bool,
}

#[derive(Debug, Default)]
pub(crate) struct Graph {
    pub(crate) nodes: IdVec<NodeId, Node>,
    pub(crate) routines: Vec<Recursive>,
    pub(crate) n_variables: usize,
    /// The name of each register.
    pub(crate) register_names: Vec<Arc<str>>,
    /// While an `ENABLED` of an instantiated module is lowered: maps the register of each of that module's
    /// variables to the primed register.
    pub(crate) instance_variables: IndexMap<Reg, Reg>,
    primed: IndexMap<NodeId, NodeId>,
}

impl std::ops::Index<NodeId> for Graph {
    type Output = Node;
    fn index(&self, id: NodeId) -> &Node {
        &self.nodes[id]
    }
}

impl Graph {
    pub(crate) fn new<'a>(variables: impl Iterator<Item = &'a str> + Clone) -> Self {
        let primed = variables.clone().map(|name| format!("{name}'").into());
        let register_names: Vec<Arc<str>> = variables.map(Arc::from).chain(primed).collect();
        Self { n_variables: register_names.len() / 2, register_names, ..Self::default() }
    }

    pub(crate) fn new_register(&mut self, name: &str) -> Reg {
        self.register_names.push(name.into());
        self.register_names.len() - 1
    }

    /// Adds a node and computes its attributes.
    #[expect(
        clippy::wildcard_enum_match_arm,
        reason = "most operations have the attributes of their operands"
    )]
    pub(crate) fn add(&mut self, op: Op, args: Vec<NodeId>, span: Span) -> NodeId {
        use Primitive as P;
        let n = self.n_variables;
        let operands = || args.iter().map(|arg| &self.nodes[*arg]);
        let mut inputs: Vec<Reg> = Vec::new();
        for (position, operand) in operands().enumerate() {
            let free = operand.inputs.iter().copied();
            match op {
                Op::Bind(_, bound) if position == 1 => inputs.extend(free.filter(|input| *input != bound)),
                Op::Primed => inputs.extend(free.map(|input| if input < n { input + n } else { input })),
                Op::Enabled(ref primed) => inputs.extend(free.filter(|input| !primed.contains(input))),
                _ => inputs.extend(free),
            }
        }
        let mut is_volatile = operands().any(|operand| operand.is_volatile);
        let own_cost = match op {
            Op::Const(_) | Op::Fail(..) | Op::Infinite(_) | Op::Action(_) => 0,
            Op::Read(register) | Op::Param(register) => {
                inputs.push(register);
                0
            }
            Op::Call(routine) => {
                inputs.extend(&self.routines[routine].variables);
                is_volatile |= self.routines[routine].is_volatile;
                100
            }
            Op::Bind(Binder::Let, _) => 1,
            Op::Bind(..) => 8 + 3 * self.nodes[args[1]].cost,
            Op::Enabled(_) | Op::Primed | Op::Compose => 20,
            Op::Except => 6,
            Op::Primitive(primitive) => {
                is_volatile |= primitive.is_volatile();
                if let P::Level { is_primed } = primitive {
                    // It belongs to a state, so that a prime reaches it.
                    inputs.extend((n > 0).then_some(n * usize::from(is_primed)));
                }
                match primitive {
                    P::Arithmetic(_)
                    | P::Cardinality
                    | P::Len
                    | P::Head
                    | P::HasDomain
                    | P::OutsideDomain
                    | P::IsSet
                    | P::IsSequence
                    | P::IsInt
                    | P::IsString
                    | P::AssertionFailed => 1,
                    P::Domain | P::Set | P::Tuple | P::Record(_) | P::SubsetEq => 4,
                    P::Powerset | P::FunctionSet | P::Product(_) | P::Permutations | P::SubsetsOfSize => 100,
                    _ => 8,
                }
            }
            _ => 1,
        };
        inputs.sort_unstable();
        inputs.dedup();
        let cost = operands().fold(own_cost, |sum, operand| sum + operand.cost).min(1 << 20);
        let any = |test: fn(&Node) -> bool| operands().any(test);
        let first = |test: fn(&Node) -> bool| operands().next().is_some_and(test);
        let (is_lazy, is_infinite) = match op {
            Op::Infinite(_) => (true, true),
            Op::Primitive(P::Powerset | P::FunctionSet | P::Product(_) | P::Range) => {
                (true, any(|it| it.is_infinite))
            }
            Op::Primitive(P::Minus) => (any(|it| it.is_lazy), first(|it| it.is_infinite)),
            Op::Primitive(P::Intersect) => (any(|it| it.is_lazy), operands().all(|it| it.is_infinite)),
            Op::Bind(Binder::Filter, _) => (first(|it| it.is_lazy), first(|it| it.is_infinite)),
            Op::Primitive(P::Union | P::Flatten | P::Set)
            | Op::If
            | Op::Bind(Binder::Map | Binder::Let, _) => (any(|it| it.is_lazy), any(|it| it.is_infinite)),
            _ => (false, false),
        };
        let is_infinite_function = match op {
            Op::Bind(Binder::Function, _) => any(|it| it.is_infinite || it.is_infinite_function),
            Op::Primitive(P::Record(_) | P::Tuple) => any(|it| it.is_infinite || it.is_infinite_function),
            Op::If | Op::Except | Op::Bind(Binder::Let, _) => any(|it| it.is_infinite_function),
            _ => false,
        };
        let is_observable =
            matches!(op, Op::Primitive(P::AssertionFailed | P::Print { .. })) || any(|it| it.is_observable);
        let has_effect = any(|it| it.has_effect)
            || match op {
                Op::Primitive(P::SetRegister | P::Print { .. }) => true,
                Op::Primitive(P::Native(native)) => native.is_volatile(),
                Op::Call(routine) => self.routines[routine].is_volatile,
                _ => false,
            };
        let is_plain = op == Op::Primitive(P::Once);
        let is_temporal = matches!(op, Op::Temporal(_)) || any(|it| it.is_temporal);
        for arg in &args {
            self.nodes[*arg].n_uses += 1;
        }
        self.nodes.push(Node {
            op,
            args,
            span,
            inputs,
            cost,
            is_volatile: is_volatile && !is_plain,
            has_effect: has_effect && !is_plain,
            is_lazy,
            is_infinite,
            is_infinite_function,
            is_observable: is_observable && !is_plain,
            is_temporal,
            n_uses: 0,
        })
    }

    /// The node with every variable primed.
    pub(crate) fn prime(&mut self, id: NodeId) -> NodeId {
        let n = self.n_variables;
        let has_instance_variable = self[id].inputs.iter().any(|it| self.instance_variables.contains_key(it));
        if self[id].inputs.first().is_none_or(|input| *input >= n) && !has_instance_variable {
            return id;
        }
        if let Some(known) = self.primed.get(&id) {
            return *known;
        }
        let Node { op, args, span, .. } = self[id].clone();
        let primed = if let Op::Read(variable) = op {
            let primed = self.instance_variables.get(&variable).copied().unwrap_or(variable + n);
            self.add(Op::Read(primed), args, span)
        } else if let Op::Primitive(Primitive::Level { .. }) = op {
            self.add(Op::Primitive(Primitive::Level { is_primed: true }), args, span)
        } else if self.hides_variables(&op) && has_instance_variable {
            let message = "a prime on `ENABLED` or on a recursive operator is not supported here";
            self.add(Op::Fail(ErrorKind::Unsupported, message.into()), Vec::new(), span)
        } else if self.hides_variables(&op) {
            self.add(Op::Primed, vec![id], span)
        } else {
            let args = args.into_iter().map(|arg| crate::stack::with_stack(|| self.prime(arg))).collect();
            self.add(op, args, span)
        };
        self.primed.insert(id, primed);
        primed
    }

    /// Whether a formula is a *statement*: it is true whenever it has a value, so only its effects matter.
    #[expect(clippy::wildcard_enum_match_arm, reason = "any other formula may be false")]
    pub(crate) fn is_statement(&self, id: NodeId) -> bool {
        let args = &self[id].args;
        let is_statement = |arg: &NodeId| crate::stack::with_stack(|| self.is_statement(*arg));
        match self[id].op {
            Op::Const(value) => value == Id::TRUE,
            _ if !self[id].has_effect => false,
            Op::Primitive(Primitive::SetRegister) => true,
            Op::And => args.iter().all(is_statement),
            Op::Or => args.iter().any(is_statement),
            Op::If | Op::Bind(Binder::Forall | Binder::Let, _) | Op::Primitive(Primitive::Print { .. }) => {
                args[1..].iter().all(is_statement)
            }
            _ => false,
        }
    }

    /// Whether a node is volatile for no other reason than that it prints.
    pub(crate) fn only_prints(&self, id: NodeId) -> bool {
        let mut waiting = vec![id];
        let mut seen = BTreeSet::new();
        while let Some(part) = waiting.pop() {
            let Node { op, args, .. } = &self[part];
            if matches!(op, Op::Primitive(it) if it.is_volatile() && !matches!(it, Primitive::Print { .. }))
                || matches!(op, Op::Call(it) if self.routines[*it].is_volatile)
            {
                return false;
            }
            waiting.extend(args.iter().filter(|arg| self[**arg].is_volatile && seen.insert(**arg)));
        }
        self[id].is_volatile
    }

    /// Whether an equation is `e' = e`.
    pub(crate) fn is_unchanged(&self, equation: &Node) -> bool {
        self.primed.get(&equation.args[1]) == Some(&equation.args[0])
    }

    /// Whether priming the operands of an operation does not prime it.
    fn hides_variables(&self, op: &Op) -> bool {
        matches!(op, Op::Enabled(_)) || matches!(op, Op::Call(it) if !self.routines[*it].variables.is_empty())
    }

    /// Whether an action can assign the register.
    pub(crate) fn is_assignable(&self, register: Reg) -> bool {
        register < 2 * self.n_variables || self.instance_variables.values().any(|primed| *primed == register)
    }

    /// For `[f EXCEPT ![a] = [f[a] EXCEPT ![b] = v]]`, the inner `EXCEPT`.
    pub(crate) fn inner_update(&self, update: &Node) -> Option<&Node> {
        let inner = &self[update.args[2]];
        let is_of_element = inner.op == Op::Except
            && self[inner.args[0]].op == Op::Index
            && self[inner.args[0]].args.iter().zip(&update.args).all(|(a, b)| self.is_same(*a, *b));
        is_of_element.then_some(inner)
    }

    /// Whether two nodes are visibly the same expression.
    pub(crate) fn is_same(&self, a: NodeId, b: NodeId) -> bool {
        let (left, right) = (&self[a], &self[b]);
        a == b
            || (left.cost < 16
                && left.op == right.op
                && left.args.len() == right.args.len()
                && left.args.iter().zip(&right.args).all(|(a, b)| self.is_same(*a, *b)))
    }
}
