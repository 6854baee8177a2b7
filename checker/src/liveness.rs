//! Liveness checking: the search for a fair behavior that violates a temporal property.
//!
//! If a finite model has such a behavior, it has one that is a *lasso*: a path from an initial state, followed
//! by a loop that repeats forever. The check is the automata-theoretic one of Vardi and Wolper:
//!
//! 1. `Fairness /\ ~Property` is expanded to a [`Formula`] of propositional temporal logic. Its propositions,
//!    the [`Atom`]s, are state predicates and actions.
//! 2. The breadth-first search records the [`StateGraph`], with the truth value of each atom on each edge.
//! 3. The formula is split into [`Case`]s. In each, the conditions on the loop alone, such as fairness, form
//!    an [`Acceptance`] condition, and the rest becomes an [`Automaton`].
//! 4. [`cycles`] looks for an accepting cycle in the product of the graph and the automaton.
//!
//! Fairness stays out of the automaton, so the time is polynomial in the number of `WF` and `SF` conditions.

mod acceptance;
mod automaton;
mod cycles;
mod formula;
mod graph;

use std::sync::OnceLock;
use std::sync::atomic::{AtomicUsize, Ordering::Relaxed};

use lang::source::Span;

use self::acceptance::Acceptance;
use self::automaton::Automaton;
pub(crate) use self::formula::{Formula, Literal};
pub(crate) use self::graph::{Edges, StateGraph};
use crate::compile::Operand;
use crate::heap::Id;
use crate::ir::NodeId;
use crate::machine::{Eval, Machine, Reg};
use crate::options::Limit;
use crate::report::Starved;
use crate::threads::Threads;
use crate::value::Value;

/// A formula with more cases is an error.
const MAX_CASES: usize = 4096;
/// With more cases for each thread, one search of the state graph that may exclude them is worth its time.
const MANY_CASES: usize = 3;

/// The liveness properties of a model, compiled.
#[derive(Default)]
pub(crate) struct Liveness {
    pub(crate) atoms: Vec<Atom>,
    /// The `WF` conjuncts of the specification.
    pub(crate) weak_fairness: Vec<WeakFairness>,
    pub(crate) properties: Vec<Property>,
    /// A behavior is fair exactly if it satisfies one of these. Absent if every behavior is, or if they are too many.
    pub(crate) fair_cases: Option<Vec<Case>>,
}

/// A subformula without temporal operators, with values for the variables that are bound around it.
pub(crate) struct Atom {
    pub(crate) node: NodeId,
    pub(crate) code: Operand,
    pub(crate) bound: Vec<(Reg, Id)>,
    pub(crate) kind: AtomKind,
}

#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(crate) enum AtomKind {
    /// A state predicate. On an edge it has its value in the source state.
    State,
    Action,
    /// The `<<A>>_v` of a fairness condition. It is false on stuttering steps, and wherever this literal, its
    /// `ENABLED`, is false.
    Fair(Literal),
}

impl Atom {
    /// The truth value in the step that the machine's registers hold.
    #[inline]
    pub(crate) fn test(&self, m: &mut Machine<'_>) -> Eval<bool> {
        for (register, value) in &self.bound {
            m.registers[*register] = *value;
        }
        self.code.test(m)
    }
}

/// One instance of `WF_v(A)`.
pub(crate) struct WeakFairness {
    /// How it is reported if a loop starves `A`.
    pub(crate) starved: Starved,
    /// `ENABLED <<A>>_v`.
    pub(crate) enabled: Literal,
    /// `<<A>>_v`.
    pub(crate) taken: Literal,
}

/// One conjunct of a property, or one instance of a conjunct under `\A`.
pub(crate) struct Property {
    /// The position in [`crate::Task::liveness`].
    pub(crate) position: usize,
    pub(crate) span: Span,
    /// The values of the variables that `\A` binds around it.
    pub(crate) bindings: Vec<(String, Value)>,
    /// A behavior is a fair violation exactly if it satisfies one of these.
    pub(crate) cases: Vec<Case>,
}

/// A disjunct of `Fairness /\ ~Property`.
pub(crate) struct Case {
    automaton: Automaton,
    acceptance: Acceptance,
}

impl Case {
    /// The cases of a formula; `None` if they are too many or too large.
    pub(crate) fn split(formula: &Formula) -> Option<Vec<Self>> {
        let case = |conjuncts: Vec<&Formula>| {
            let (mut conditions, mut rest) = (Vec::new(), Vec::new());
            for conjunct in conjuncts {
                match Acceptance::of(conjunct) {
                    Some(condition) => conditions.push(condition),
                    None => rest.push(conjunct),
                }
            }
            Some(Self { automaton: Automaton::new(rest)?, acceptance: Acceptance::all(conditions) })
        };
        disjuncts(formula)?.into_iter().map(case).collect()
    }
}

/// The disjunctive normal form. Acceptance conditions are left whole: each `SF` would double its size.
fn disjuncts(formula: &Formula) -> Option<Vec<Vec<&Formula>>> {
    let found = match formula {
        Formula::Or(items) if Acceptance::of(formula).is_none() => {
            items.iter().map(disjuncts).collect::<Option<Vec<_>>>()?.concat()
        }
        Formula::And(items) => items.iter().try_fold(vec![Vec::new()], |left: Vec<Vec<_>>, item| {
            let right = disjuncts(item).filter(|right| left.len() * right.len() <= MAX_CASES)?;
            Some(left.iter().flat_map(|a| right.iter().map(move |b| [&a[..], b].concat())).collect())
        })?,
        Formula::Literal(_) | Formula::Or(_) | Formula::Always(_) | Formula::Eventually(_) => {
            vec![vec![formula]]
        }
    };
    (found.len() <= MAX_CASES).then_some(found)
}

/// A lasso of the [`StateGraph`] that is fair and violates a property.
#[derive(Clone, Debug)]
pub(crate) struct Lasso {
    /// The position in [`Liveness::properties`].
    pub(crate) property: usize,
    /// The numbers of the states before the loop, from an initial state on.
    pub(crate) prefix: Vec<u32>,
    /// The states of the loop.
    pub(crate) cycle: Vec<u32>,
    /// Whether the loop is a stuttering step. Otherwise the lasso has none.
    pub(crate) is_stuttering: bool,
    pub(crate) starved: Vec<Starved>,
}

/// The limits of the search for a lasso.
#[derive(Clone, Copy)]
pub(crate) struct Allowance<'a> {
    pub(crate) n_bytes: usize,
    pub(crate) stop: &'a (dyn Fn() -> Option<Limit> + Sync),
}

impl Liveness {
    /// A lasso among the expanded states, for the first property that has one.
    pub(crate) fn find_lasso(
        &self,
        graph: &StateGraph,
        allowance: Allowance<'_>,
        threads: &Threads,
    ) -> Result<Option<Lasso>, Limit> {
        let properties = self.properties.iter().enumerate();
        let cases: Vec<(usize, &Case)> =
            properties.flat_map(|(position, it)| it.cases.iter().map(move |case| (position, case))).collect();
        let n_threads = threads.count.min(cases.len()).max(1);
        let (share, first_found) =
            (Allowance { n_bytes: allowance.n_bytes / n_threads, ..allowance }, AtomicUsize::new(usize::MAX));

        let (n_nodes, labels) = (AtomicUsize::new(0), OnceLock::new());
        let results = threads.map(cases.iter().enumerate(), |(position, (_, case))| {
            // The labels cost as much as a large product, so they pay only if the products are large.
            if n_nodes.load(Relaxed) >= graph.n_expanded() / 2
                && cases.len() - position >= MANY_CASES * n_threads
            {
                labels.get_or_init(|| cycles::ComponentLabels::of(graph, share));
            }
            if matches!(labels.get(), Some(Some(labels)) if !labels.allow(case)) {
                return Some(Ok(None));
            }

            let result = (position < first_found.load(Relaxed))
                .then(|| cycles::find_accepted_path(graph, case, share, &n_nodes))?;
            if !matches!(result, Ok(None)) {
                first_found.fetch_min(position, Relaxed);
            }
            Some(result).filter(|it| n_threads == 1 || !matches!(it, Err(Limit::Memory)))
        });

        // A case for which a share of the memory was too little gets all of it.
        for ((property, case), result) in cases.into_iter().zip(results) {
            if let Some(path) =
                result.unwrap_or_else(|| cycles::find_accepted_path(graph, case, allowance, &n_nodes))?
            {
                return Ok(Some(self.shorten(graph, property, &path)));
            }
        }
        Ok(None)
    }

    /// Whether no behavior of a complete graph is fair, so that every liveness property holds.
    pub(crate) fn has_no_fair_behavior(
        &self,
        graph: &StateGraph,
        allowance: Allowance<'_>,
    ) -> Result<bool, Limit> {
        let Some(cases) = &self.fair_cases else { return Ok(false) };
        for case in cases {
            if cycles::find_accepted_path(graph, case, allowance, &AtomicUsize::new(0))?.is_some() {
                return Ok(false);
            }
        }
        Ok(true)
    }

    /// Drops the stuttering steps, which no formula of TLA+ can observe, and starts the loop as early as the
    /// same behavior allows.
    fn shorten(&self, graph: &StateGraph, property: usize, path: &cycles::AcceptedPath) -> Lasso {
        let sources = |edges: &[usize]| -> Vec<u32> {
            edges.iter().filter(|edge| !graph.is_stuttering(**edge)).map(|edge| graph.source(*edge)).collect()
        };
        let (mut prefix, mut cycle) = (sources(&path.prefix), sources(&path.cycle));
        let is_stuttering = cycle.is_empty();
        if is_stuttering {
            cycle.push(graph.source(path.cycle[0]));
        }
        while prefix.last() == cycle.last() {
            prefix.pop();
            cycle.rotate_right(1);
        }
        let occurs = |literal: Literal| path.cycle.iter().any(|edge| literal.holds(graph.label(*edge)));
        let starved = self.weak_fairness.iter().filter(|it| occurs(it.enabled) && !occurs(it.taken));
        Lasso {
            property,
            prefix,
            cycle,
            is_stuttering,
            starved: starved.map(|it| it.starved.clone()).collect(),
        }
    }
}
