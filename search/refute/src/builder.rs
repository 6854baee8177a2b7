//! The context of symbolic evaluation: the circuit, the interned values, the symbolic states and the size
//! bounds.
//!
//! An *unknown* is a symbolic value that the SAT solver chooses. A *guard* is a literal of the circuit under
//! which a case of a value, or an element of a set, is present.

use std::rc::Rc;
use std::sync::Arc;

use eval::hash::FastHash;
use indexmap::{IndexMap, IndexSet};
use lang::ids::IdVec;
use lang::sort::{RecordId, Sort, SortId};
use lang::typed::reads::{Dependencies, Footprint};
use lang::typed::{ConstantId, Expr, LocalId, Module, VariableId};

use crate::choose::Choice;
use crate::circuit::{Circuit, Lit, Truth};
use crate::families::PossibleFamily;
use crate::undefined::Assignment;
use crate::value::{Atom, Node, V, Values};

/// The size bounds of one round of the counterexample search.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct InstanceSize {
    /// The number of elements of an uninterpreted sort for which some constant is a set of sets, such as
    /// quorums. Each constant of the sort itself adds one element, up to three.
    pub elements: u32,
    /// The number of elements of every other uninterpreted sort.
    pub other_elements: u32,
    /// The highest integer that an unknown may take; the lowest is -1.
    pub highest: i64,
    /// The number of slots of an unknown set. A set with too many possible elements to give each a guard is
    /// encoded as slots, each holding one optional unknown element.
    pub slots: usize,
    /// The number of slots of an unknown set nested in another value.
    pub inner_slots: usize,
}

/// The limit on the number of gates, and on the number of interned values.
pub(crate) const MAX_GATES: usize = 6_000_000;
/// The maximum number of elements that a set is expanded into.
pub(crate) const MAX_EXPANSION: usize = 64;

/// The memoization key of an evaluation: the expression's address, whether it is primed, the version of the
/// state, the polarity, and the values of the bound variables that occur free in it.
pub(crate) type Key = (usize, bool, u32, u8, Box<[V]>);

/// The predicate `p` of a set `{x \in S : p}`, with its captured environment.
#[derive(Clone, Debug)]
pub(crate) struct Closure {
    pub(crate) local: LocalId,
    pub(crate) body: Expr,
    pub(crate) captured: Vec<(LocalId, V)>,
    pub(crate) is_primed: bool,
    /// The states in which the predicate is evaluated.
    pub(crate) moment: Moment,
}

/// The current and next state in which formulas are evaluated, with their versions.
#[derive(Clone, Debug)]
pub(crate) struct Moment {
    now: IdVec<VariableId, Option<V>>,
    next: IdVec<VariableId, Option<V>>,
    now_version: u32,
    version: u32,
}

/// A constant operator with a fixed interpretation: a table of entries and a default value.
#[derive(Clone, Debug)]
pub(crate) struct FixedOperator {
    pub(crate) entries: Vec<(Vec<V>, V)>,
    pub(crate) otherwise: V,
}

/// The unknown results created so far for applications of constant operators.
pub(crate) type Table = IndexMap<(ConstantId, Vec<V>), V>;

/// What states may contain besides finite, defined values.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(crate) enum Extension {
    /// Infinite families in sets (see `families.rs`).
    Families,
    /// The values of undefined terms, after the step (see `undefined.rs`).
    Undefined,
}

/// The context of symbolic evaluation, which translates expressions into a circuit.
#[allow(clippy::struct_excessive_bools, reason = "the flags are independent")]
pub(crate) struct Builder<'m> {
    pub(crate) module: &'m Module,
    pub(crate) size: InstanceSize,
    /// The integers that an unknown may take, ascending.
    pub(crate) integers: Vec<i64>,
    pub(crate) strings: IndexSet<Arc<str>>,
    pub(crate) circuit: Circuit,
    pub(crate) values: Values,
    pub(crate) locals: IndexMap<LocalId, V, FastHash>,
    pub(crate) constants: IdVec<ConstantId, Option<V>>,
    pub(crate) tables: Table,
    /// The constant operators with a fixed interpretation.
    pub(crate) operators: IndexMap<ConstantId, FixedOperator>,
    /// The number of elements of each sort, if an instance fixes it. Overrides `size`.
    pub(crate) sizes: Option<IdVec<SortId, u32>>,
    pub(crate) now: IdVec<VariableId, Option<V>>,
    pub(crate) next: IdVec<VariableId, Option<V>>,
    /// Changes whenever `next` does.
    pub(crate) version: u32,
    /// Changes whenever `now` does, after its initial construction.
    pub(crate) now_version: u32,
    pub(crate) n_versions: u32,
    /// Whether variables are read in the next state.
    pub(crate) is_primed: bool,
    pub(crate) closures: Vec<Closure>,
    pub(crate) truth_cache: IndexMap<Key, Truth, FastHash>,
    pub(crate) value_cache: IndexMap<Key, V, FastHash>,
    pub(crate) equality_cache: IndexMap<(V, V), Truth, FastHash>,
    pub(crate) membership_cache: IndexMap<(V, V), Truth, FastHash>,
    pub(crate) dependencies: Dependencies,
    /// The addresses of formulas about the pre-state that the unknowns satisfy by construction.
    pub(crate) true_by_construction: IndexSet<usize, FastHash>,
    pub(crate) choices: Vec<Choice>,
    pub(crate) witnessless_choices: IndexMap<Sort, V>,
    /// The presence guards that minimization tries to make false, most important last.
    pub(crate) presence: Vec<Lit>,
    /// The guards of the cases of unknown scalars, each with its cost for minimization.
    pub(crate) ranks: Vec<(u64, Lit)>,
    /// Whether the value under construction belongs to a state or a constant.
    pub(crate) is_state: bool,
    /// Whether the encoding is tuned for showing that no counterexample exists, rather than for finding one
    /// quickly. If so, sets get a guard for each possible element, and `CHOOSE` takes the first candidate,
    /// which makes it deterministic by construction.
    pub(crate) is_exhaustive: bool,
    pub(crate) extension: Option<Extension>,
    /// Whether a step had to be restricted to those that assign defined values.
    pub(crate) may_assign_undefined: bool,
    /// With [`Extension::Undefined`], the assignments of each path through the last step, and whether it is taken.
    pub(crate) assignments: Vec<(Lit, Vec<Assignment>)>,
    /// The families that sets may contain.
    pub(crate) families: Vec<PossibleFamily>,
    /// Whether `Nat` and `Int` expand only to the integers that an unknown may take, rather than to the wider
    /// range of quantifiers.
    pub(crate) is_choosing: bool,
    /// The stack of record sorts being enumerated, which bounds the recursion on recursive record sorts.
    pub(crate) outer: Vec<RecordId>,
    /// The sorts for which a symmetry-breaking constraint has been added.
    pub(crate) ordered: IndexSet<SortId>,
    pub(crate) depth: usize,
    /// Expressions kept alive because their addresses are keys in the memo tables.
    pub(crate) keep_alive: Vec<Expr>,
    /// Polled periodically: whether to stop.
    pub(crate) is_over: &'m dyn Fn() -> bool,
    pub(crate) n_steps: u64,
    pub(crate) has_stopped: bool,
    /// The size at which construction stops.
    pub(crate) max_gates: usize,
}

impl<'m> Builder<'m> {
    /// Creates a builder in which no constant or variable has a value yet.
    pub(crate) fn new(
        module: &'m Module,
        size: InstanceSize,
        literals: &Literals,
        is_over: &'m dyn Fn() -> bool,
    ) -> Self {
        let mut integers: Vec<i64> = (-1..=size.highest).collect();
        integers.extend(&literals.integers);
        integers.sort_unstable();
        integers.dedup();
        let mut none = IdVec::new();
        let mut now = IdVec::new();
        for _ in &module.constants {
            none.push(None);
        }
        for _ in &module.variables {
            now.push(None);
        }
        Self {
            module,
            size,
            integers,
            strings: literals.strings.clone(),
            circuit: Circuit::new(),
            values: Values::default(),
            locals: IndexMap::default(),
            constants: none,
            tables: IndexMap::new(),
            operators: IndexMap::new(),
            sizes: None,
            next: now.clone(),
            now,
            version: 0,
            now_version: 0,
            n_versions: 0,
            is_primed: false,
            closures: Vec::new(),
            truth_cache: IndexMap::default(),
            value_cache: IndexMap::default(),
            equality_cache: IndexMap::default(),
            membership_cache: IndexMap::default(),
            dependencies: Dependencies::default(),
            true_by_construction: IndexSet::default(),
            choices: Vec::new(),
            witnessless_choices: IndexMap::new(),
            presence: Vec::new(),
            ranks: Vec::new(),
            is_state: false,
            is_exhaustive: false,
            extension: None,
            may_assign_undefined: false,
            assignments: Vec::new(),
            families: Vec::new(),
            is_choosing: false,
            outer: Vec::new(),
            ordered: IndexSet::new(),
            depth: 0,
            keep_alive: Vec::new(),
            is_over,
            n_steps: 0,
            has_stopped: false,
            max_gates: MAX_GATES,
        }
    }

    /// Whether the circuit is too large or time is up. From then on, the results of evaluation are
    /// meaningless.
    pub(crate) fn is_stopped(&mut self) -> bool {
        budget::Work::Encoding.charge(1);
        self.n_steps += 1;
        if !self.has_stopped
            && (self.circuit.len().max(self.values.len()) > self.max_gates
                || (self.n_steps.is_multiple_of(256) && (self.is_over)()))
        {
            self.has_stopped = true;
        }
        self.has_stopped
    }

    /// The node of a value.
    pub(crate) fn node(&self, value: V) -> &Node {
        self.values.get(value)
    }

    /// The dependencies of an expression.
    pub(crate) fn reads(&mut self, expr: &Expr) -> Rc<Footprint> {
        self.dependencies.of(self.module, expr)
    }

    /// The elements of an uninterpreted sort.
    pub(crate) fn elements(&self, sort: SortId) -> Vec<Atom> {
        (0..self.n_elements(sort)).map(|element| Atom::Element(sort, element)).collect()
    }

    /// The number of elements of an uninterpreted sort.
    pub(crate) fn n_elements(&self, sort: SortId) -> u32 {
        if let Some(sizes) = &self.sizes {
            return sizes[sort];
        }
        let element = Sort::Uninterpreted(sort);
        let families = Sort::Set(Arc::new(Sort::Set(Arc::new(element.clone()))));
        let constants = || self.module.constants.iter().map(|symbol| &symbol.sort);
        let has_families = constants().any(|sort| *sort == families);
        let named = u32::try_from(constants().filter(|sort| **sort == element).count()).unwrap_or(0);
        let n = if has_families { self.size.elements } else { self.size.other_elements };
        n.saturating_add(named.min(3))
    }

    pub(crate) fn undefined(&mut self) -> V {
        self.values.intern(Node::Undefined)
    }

    pub(crate) fn truth(&mut self, truth: Truth) -> V {
        self.values.intern(Node::Truth(truth))
    }

    /// Converts a value to a truth value; unknown if it is not Boolean.
    pub(crate) fn as_truth(&self, value: V) -> Truth {
        if let Node::Truth(truth) = self.node(value) { *truth } else { Truth::UNKNOWN }
    }

    pub(crate) fn atom(&mut self, atom: Atom) -> V {
        self.values.intern(Node::Scalar(Box::new([(atom, Lit::TRUE)]), true))
    }

    pub(crate) fn integer(&mut self, integer: i64) -> V {
        self.atom(Atom::Int(integer))
    }

    /// Builds a scalar from cases in any order, merging repeated atoms (concrete scalars). If `total`, one of
    /// the guards holds.
    pub(crate) fn scalar(&mut self, mut cases: Vec<(Atom, Lit)>, total: bool) -> V {
        cases.retain(|(_, guard)| *guard != Lit::FALSE);
        if let Some((atom, _)) = cases.iter().find(|(_, guard)| *guard == Lit::TRUE) {
            return self.atom(*atom);
        }
        cases.sort_unstable();
        let mut merged: Vec<(Atom, Lit)> = Vec::with_capacity(cases.len());
        for chunk in cases.chunk_by(|left, right| left.0 == right.0) {
            let guard = if let [only] = chunk {
                only.1
            } else {
                self.circuit.or(chunk.iter().map(|(_, guard)| *guard))
            };
            merged.push((chunk[0].0, guard));
        }
        if let ([only], true) = (&merged[..], total) {
            return self.atom(only.0);
        }
        self.values.intern(Node::Scalar(merged.into(), total))
    }

    /// Sets the next state, with a new version if it differs.
    pub(crate) fn set_next(&mut self, next: IdVec<VariableId, Option<V>>) {
        if self.next != next {
            self.next = next;
            self.n_versions += 1;
            self.version = self.n_versions;
        }
    }

    /// The states in which formulas are currently evaluated.
    pub(crate) fn moment(&self) -> Moment {
        let (now, next) = (self.now.clone(), self.next.clone());
        Moment { now, next, now_version: self.now_version, version: self.version }
    }

    /// Switches evaluation to the given states, and returns the previous ones.
    pub(crate) fn enter(&mut self, moment: Moment) -> Moment {
        let Moment { now, next, now_version, version } = moment;
        Moment {
            now: std::mem::replace(&mut self.now, now),
            next: std::mem::replace(&mut self.next, next),
            now_version: std::mem::replace(&mut self.now_version, now_version),
            version: std::mem::replace(&mut self.version, version),
        }
    }

    /// Binds a bound variable or parameter while `body` runs.
    pub(crate) fn with<T>(&mut self, local: LocalId, value: V, body: impl FnOnce(&mut Self) -> T) -> T {
        let outer = self.locals.insert(local, value);
        let result = body(self);
        match outer {
            Some(outer) => {
                self.locals.insert(local, outer);
            }
            None => {
                self.locals.swap_remove(&local);
            }
        }
        result
    }
}

/// The integer and string literals of a module.
#[derive(Clone, Debug, Default)]
pub(crate) struct Literals {
    /// The integers worth trying, ascending.
    pub(crate) integers: Vec<i64>,
    /// All string literals, plus the extra string `"other"`.
    pub(crate) strings: IndexSet<Arc<str>>,
}
