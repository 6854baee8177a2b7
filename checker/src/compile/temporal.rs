//! Compiles fairness and liveness properties to propositional temporal formulas over *atoms*, which are state
//! predicates and actions.
//!
//! A quantifier around a temporal formula is expanded into one instance for each element of its set, which
//! must be constant. The instances share their code, and differ in the values of the bound registers.
#![allow(clippy::wildcard_enum_match_arm, reason = "few operations can have temporal operands")]

use indexmap::IndexMap;
use lang::source::Span;

use super::Compiler;
use crate::heap::Id;
use crate::ir::{Binder, Modality, Node, NodeId, Op};
use crate::liveness::{Atom, AtomKind, Case, Formula, Literal, Liveness, Property, WeakFairness};
use crate::machine::Reg;
use crate::report::{ErrorKind, EvaluationError, Starved};
use crate::stack::with_stack;
use crate::value::Value;

/// The evaluation steps for the set of one quantifier, or for one constant condition.
const EVALUATION_STEPS: u64 = 2_000_000;
/// Quantifiers may expand to this many instances in all.
const MAX_INSTANCES: usize = 100_000;

type Expanded<T> = Result<T, EvaluationError>;

/// A conjunct of a formula, with the values of the variables that `\A` binds around it.
struct Conjunct {
    node: NodeId,
    bindings: Vec<(String, Value)>,
    formula: Formula,
}

struct Expander<'c, 'a> {
    compiler: &'c mut Compiler<'a>,
    /// The bound registers in scope, with their values.
    bound: Vec<(Reg, Id)>,
    atoms: IndexMap<(NodeId, Vec<(Reg, Id)>), Atom>,
    /// The `ENABLED <<A>>_v` and `<<A>>_v` of the fairness condition that was expanded last.
    last_fairness: Option<[Literal; 2]>,
    n_instances: usize,
}

impl Compiler<'_> {
    /// Compiles the check that each behavior that satisfies `fairness` satisfies `properties`.
    pub(crate) fn liveness(&mut self, fairness: &[NodeId], properties: &[NodeId]) -> Expanded<Liveness> {
        let graph = self.graph;
        let mut expander = Expander {
            compiler: self,
            bound: Vec::new(),
            atoms: IndexMap::new(),
            last_fairness: None,
            n_instances: 0,
        };
        let (mut liveness, mut assumed) = (Liveness::default(), Vec::new());
        for node in fairness {
            expander.for_each_conjunct(*node, &mut |this, Conjunct { node, bindings, formula }| {
                if let (Op::Temporal(Modality::Fair { is_strong: false }), Some([enabled, taken])) =
                    (&graph[node].op, this.last_fairness)
                {
                    let starved = Starved { span: graph[node].span, bindings };
                    liveness.weak_fairness.push(WeakFairness { starved, enabled, taken });
                }
                assumed.push(formula);
                Ok(())
            })?;
        }
        let assumed = Formula::and(assumed);
        for (position, node) in properties.iter().enumerate() {
            expander.for_each_conjunct(*node, &mut |_, Conjunct { node, bindings, formula }| {
                let span = graph[node].span;
                let cases =
                    Case::split(&Formula::and([assumed.clone(), formula.negated()])).ok_or_else(|| {
                        unsupported(
                            "this property and the specification have too many temporal operators",
                            span,
                        )
                    })?;
                liveness.properties.push(Property { position, span, bindings, cases });
                Ok(())
            })?;
        }
        liveness.fair_cases = Case::split(&assumed).filter(|_| !fairness.is_empty());
        liveness.atoms = expander.atoms.into_values().collect();
        Ok(liveness)
    }
}

impl Expander<'_, '_> {
    /// Expands a formula conjunct by conjunct, through `\A` and through constant conditions.
    fn for_each_conjunct(
        &mut self,
        id: NodeId,
        visit: &mut dyn FnMut(&mut Self, Conjunct) -> Expanded<()>,
    ) -> Expanded<()> {
        let graph = self.compiler.graph;
        let Node { op, args, is_temporal, .. } = &graph[id];
        match op {
            Op::And if *is_temporal => {
                return args.iter().try_for_each(|arg| with_stack(|| self.for_each_conjunct(*arg, visit)));
            }
            Op::Bind(Binder::Forall, register) if *is_temporal => {
                return self
                    .for_each_value(*register, args[0], &mut |this| this.for_each_conjunct(args[1], visit));
            }
            Op::If if *is_temporal && self.is_constant(args[0]) => {
                let arm = if self.truth(args[0])? { args[1] } else { args[2] };
                return self.for_each_conjunct(arm, visit);
            }
            _ => {}
        }
        let formula = self.formula(id)?;
        let binding = |(register, value): &(Reg, Id)| {
            (graph.register_names[*register].to_string(), self.compiler.machine.heap.export(*value))
        };
        let bindings = self.bound.iter().map(binding).collect();
        visit(self, Conjunct { node: id, bindings, formula })
    }

    fn formula(&mut self, id: NodeId) -> Expanded<Formula> {
        let graph = self.compiler.graph;
        let Node { op, args, span, is_temporal, .. } = &graph[id];
        if !is_temporal {
            if self.is_action(id) {
                let message = "an action in a temporal formula must have the form `[][A]_v` or `<><<A>>_v`";
                return Err(unsupported(message, *span));
            }
            return self.proposition(id);
        }
        with_stack(|| match op {
            Op::Not => Ok(self.formula(args[0])?.negated()),
            Op::And | Op::Or => {
                let (is_conjunction, mut items) = (*op == Op::And, Vec::new());
                for arg in args {
                    items.push(self.formula(*arg)?);
                    // A constant guard protects the operands after it.
                    if items.last() == Some(&Formula::constant(!is_conjunction)) {
                        break;
                    }
                }
                Ok(Formula::junction(is_conjunction, items))
            }
            Op::If if self.is_constant(args[0]) => {
                let arm = if self.truth(args[0])? { args[1] } else { args[2] };
                self.formula(arm)
            }
            Op::If => Ok(choice(self.formula(args[0])?, self.formula(args[1])?, self.formula(args[2])?)),
            Op::Equal => {
                let (left, right) = (self.formula(args[0])?, self.formula(args[1])?);
                Ok(choice(left, right.clone(), right.negated()))
            }
            Op::Bind(binder @ (Binder::Forall | Binder::Exists), register) => {
                let mut instances = Vec::new();
                self.for_each_value(*register, args[0], &mut |this| {
                    this.formula(args[1]).map(|instance| instances.push(instance))
                })?;
                Ok(Formula::junction(*binder == Binder::Forall, instances))
            }
            Op::Temporal(Modality::Always) => self.operand(args[0]).map(Formula::always),
            Op::Temporal(Modality::Eventually) => self.operand(args[0]).map(Formula::eventually),
            Op::Temporal(Modality::Fair { is_strong }) => {
                let enabled = self.literal(args[0], AtomKind::State);
                let taken = self.literal(args[1], AtomKind::Fair(enabled));
                self.last_fairness = Some([enabled, taken]);
                Ok(Formula::fairness(*is_strong, enabled, taken))
            }
            _ => Err(unsupported("this operator cannot have a temporal formula as its operand", *span)),
        })
    }

    /// The operand of `[]` or `<>`, which may be `[A]_v` or `<<A>>_v`.
    fn operand(&mut self, id: NodeId) -> Expanded<Formula> {
        if self.compiler.graph[id].is_temporal { self.formula(id) } else { self.proposition(id) }
    }

    /// A formula without temporal operators.
    fn proposition(&mut self, id: NodeId) -> Expanded<Formula> {
        if self.is_constant(id) {
            return self.truth(id).map(Formula::constant);
        }
        let kind = if self.is_action(id) { AtomKind::Action } else { AtomKind::State };
        Ok(Formula::Literal(self.literal(id, kind)))
    }

    fn literal(&mut self, id: NodeId, kind: AtomKind) -> Literal {
        let inputs = &self.compiler.graph[id].inputs;
        let bound: Vec<(Reg, Id)> = self.bound.iter().filter(|it| inputs.contains(&it.0)).copied().collect();
        // A step is met only once, so memoizing a whole action would not pay.
        let code = if kind == AtomKind::State { self.compiler.root(id) } else { self.compiler.plain(id) };
        let entry = self.atoms.entry((id, bound.clone()));
        let atom = entry.index();
        entry.or_insert(Atom { node: id, code, bound, kind });
        Literal { atom, is_positive: true }
    }

    fn for_each_value(
        &mut self,
        register: Reg,
        set: NodeId,
        visit: &mut dyn FnMut(&mut Self) -> Expanded<()>,
    ) -> Expanded<()> {
        let span = self.compiler.graph[set].span;
        if !self.is_constant(set) {
            return Err(unsupported("a quantifier around a temporal formula needs a constant set", span));
        }
        let (set, m) = (self.evaluate(set)?, &mut self.compiler.machine);
        let positions = m.elements(set).map_err(|_| m.recover().into_constant_error(span))?;
        self.n_instances += positions.len();
        if self.n_instances > MAX_INSTANCES {
            let message = format!("the temporal formulas have more than {MAX_INSTANCES} instances");
            return Err(unsupported(&message, span));
        }
        for position in positions {
            self.bound.push((register, self.compiler.machine.heap.arena.word(position)));
            visit(self)?;
            self.bound.pop();
        }
        Ok(())
    }

    fn is_constant(&self, id: NodeId) -> bool {
        let (node, n) = (&self.compiler.graph[id], self.compiler.graph.n_variables);
        !node.is_temporal && !node.is_volatile && node.inputs.iter().all(|input| *input >= 2 * n)
    }

    fn is_action(&self, id: NodeId) -> bool {
        let graph = self.compiler.graph;
        graph[id].inputs.iter().any(|input| (graph.n_variables..2 * graph.n_variables).contains(input))
    }

    fn evaluate(&mut self, id: NodeId) -> Expanded<Id> {
        let (code, m) = (self.compiler.plain(id), &mut self.compiler.machine);
        for (register, value) in &self.bound {
            m.registers[*register] = *value;
        }
        m.budget.steps = m.n_steps + EVALUATION_STEPS;
        code.value(m).map_err(|_| m.recover().into_constant_error(code.span))
    }

    fn truth(&mut self, id: NodeId) -> Expanded<bool> {
        let (value, span) = (self.evaluate(id)?, self.compiler.graph[id].span);
        let m = &mut self.compiler.machine;
        m.bool(value).map_err(|_| m.recover().into_constant_error(span))
    }
}

/// `IF condition THEN then ELSE otherwise`.
fn choice(condition: Formula, then: Formula, otherwise: Formula) -> Formula {
    let negated = condition.negated();
    if otherwise == Formula::constant(true) {
        return Formula::or([negated, then]);
    }
    Formula::or([Formula::and([condition, then]), Formula::and([negated, otherwise])])
}

fn unsupported(message: &str, span: Span) -> EvaluationError {
    EvaluationError::new(ErrorKind::Unsupported, message.to_owned(), span)
}
