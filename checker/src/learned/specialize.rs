//! Partial evaluation: turns a node of the graph into a term, given terms for its inputs. It reads no state.
//!
//! Invariant: a term fails wherever the closure of its node does. A rule that drops an operand therefore
//! *requires* it, which puts a [`Term::After`] around the result.

use super::layout::{Collection, MAX_KEYS, Shape};
use super::terms::{Instance, Operation, Part, Support, Term, TermId, Terms};
use super::{Codec, Source};
use crate::heap::Id;
use crate::ir::{Binder, Node, NodeId, Op, Primitive, Recursive};
use crate::machine::{Failure, Machine, Reg};
use crate::options::Choice;
use crate::stack::with_stack;

/// After this many nodes, quantifiers are deferred until a state reaches them.
const MAX_EAGER_NODES: usize = 2000;
/// Recursive operators are unfolded to this depth, and until this many nodes are visited.
const MAX_NESTED_CALLS: usize = 32;
const MAX_UNFOLDED_NODES: usize = 10 * MAX_EAGER_NODES;
/// A constant that takes more steps is computed when a state needs it.
const FOLDING_STEPS: u64 = 20_000;
/// The nodes that are visited to find out whether a binder reads a single slot.
const MAX_SUPPORT_NODES: usize = 300;

pub(super) struct Specializer<'s, 'm> {
    pub(super) source: &'s Source,
    pub(super) m: &'s mut Machine<'m>,
    pub(super) terms: &'s mut Terms,
    /// The term of each register.
    pub(super) env: &'s mut [TermId],
    /// The terms that the expressions under construction require, innermost last.
    pub(super) required: Vec<TermId>,
    /// The nodes that were visited.
    pub(super) n_nodes: usize,
    /// The recursive calls that are being unfolded.
    pub(super) n_calls: usize,
    /// Whether an enclosing term can fall back on its closure.
    pub(super) has_fallback: bool,
}

/// The term for the value of a place.
pub(super) fn part_term(terms: &mut Terms, codec: &Codec, part: Part) -> TermId {
    let term = match &codec.places[part.place].shape {
        Shape::Slot { .. } => Term::Slot(part),
        Shape::Facts(kind) => Term::Facts(part, *kind),
        Shape::Split(_, children) => {
            let items: Vec<TermId> =
                children.clone().map(|place| part_term(terms, codec, Part { place, ..part })).collect();
            Term::Apply(Operation::Function(codec.domain(part.place)), terms.list(&items))
        }
    };
    terms.add(term)
}

impl Specializer<'_, '_> {
    pub(super) fn constant(&mut self, value: Id) -> TermId {
        self.terms.add(Term::Const(value))
    }

    fn inputs(&self, node: NodeId) -> Vec<TermId> {
        self.source.graph[node].inputs.iter().map(|it| self.env[*it]).collect()
    }

    /// A node with the present terms of its inputs.
    pub(super) fn instance(&mut self, node: NodeId) -> Instance {
        let inputs = self.inputs(node);
        Instance { node, inputs: self.terms.list(&inputs) }
    }

    /// Sets the inputs of an instance.
    pub(super) fn load(&mut self, Instance { node, inputs }: Instance) {
        for (register, term) in self.source.graph[node].inputs.iter().zip(&self.terms[inputs]) {
            self.env[*register] = *term;
        }
    }

    pub(super) fn with<T>(&mut self, register: Reg, term: TermId, work: impl FnOnce(&mut Self) -> T) -> T {
        let saved = std::mem::replace(&mut self.env[register], term);
        let result = work(self);
        self.env[register] = saved;
        result
    }

    pub(super) fn require(&mut self, term: TermId) {
        if !self.terms[term].is_total {
            self.required.push(term);
        }
    }

    /// The term that `build` gives, after those that it requires.
    pub(super) fn enclosed(&mut self, build: impl FnOnce(&mut Self) -> TermId) -> TermId {
        let mark = self.required.len();
        let term = build(self);
        if self.required.len() == mark {
            return term;
        }

        let term = self.opened(term);
        let required: super::Set<TermId> = self.required.drain(mark..).filter(|it| *it != term).collect();
        if required.is_empty() {
            return term;
        }
        let list = self.terms.list(&Vec::from_iter(required));
        self.terms.add(Term::After(list, term))
    }

    /// Moves the requirements of a term to the enclosing expression, which always evaluates it.
    pub(super) fn opened(&mut self, term: TermId) -> TermId {
        let Term::After(required, inner) = self.terms[term].term else { return term };
        self.required.extend(&self.terms[required]);
        inner
    }

    /// The term of an operand that is always evaluated.
    pub(super) fn operand(&mut self, id: NodeId) -> TermId {
        let term = self.term(id);
        self.opened(term)
    }

    pub(super) fn term(&mut self, id: NodeId) -> TermId {
        let node = &self.source.graph[id];
        self.n_nodes += 1;
        match node.op {
            Op::Const(value) => return self.constant(value),
            Op::Read(register) | Op::Param(register) => {
                return Some(self.env[register]).filter(|it| *it != TermId::UNSET).unwrap_or(TermId::RETREAT);
            }
            _ => {}
        }
        if node.inputs.iter().all(|it| self.terms.constant(self.env[*it]).is_some())
            && self.source.closure(id).is_some()
        {
            return self.closure(id);
        }

        let shared = (node.n_uses > 1).then(|| self.instance(id));
        if let Some(known) = shared.and_then(|it| self.terms.specialized.get(&it)) {
            return *known;
        }
        let term = with_stack(|| self.enclosed(|this| this.form(id, node)));
        self.terms.specialized.extend(shared.zip(Some(term)));
        term
    }

    fn form(&mut self, id: NodeId, node: &Node) -> TermId {
        let args = &node.args[..];
        if node.has_effect
            && let Some(term) = self.effect(id, node)
        {
            return term;
        }
        if let Op::Call(routine) = node.op
            && let Some(term) = self.unfolded(routine, args)
        {
            return term;
        }
        match node.op {
            Op::Not => {
                let operand = self.operand(args[0]);
                self.not(operand)
            }
            Op::And | Op::Or => self.junction(node.op == Op::Or, args, Specializer::term),
            Op::If => {
                let condition = self.operand(args[0]);
                self.conditional(condition, |this, holds| this.term(args[if holds { 1 } else { 2 }]))
            }
            Op::AssignFrom | Op::Action(_) => self.term(args[0]),
            Op::Equal => {
                let is_strict = !(self.source.graph.is_unchanged(node) && self.m.heap.symbols.compares_parts);
                let (left, right) = (self.operand(args[0]), self.operand(args[1]));
                self.equal(left, right, is_strict)
            }
            Op::Except => {
                let function = self.operand(args[0]);
                self.except(function, node)
            }
            Op::Bind(Binder::Let, register) => {
                let value = self.operand(args[0]);
                self.require(value);
                self.with(register, value, |this| this.term(args[1]))
            }
            Op::Bind(Binder::Function, register) => self.binder(id, Binder::Function, register),
            Op::Bind(Binder::Forall | Binder::Exists, _) if self.n_nodes > MAX_EAGER_NODES => {
                let instance = self.instance(id);
                self.supported(id, Term::Deferred(instance))
            }
            Op::Bind(binder, register) => self.with_fallback(id, |this| this.binder(id, binder, register)),
            Op::Enabled(_) => self.with_fallback(id, |this| {
                let instance = this.instance(id);
                this.terms.add(Term::Enabled(instance))
            }),
            Op::Primitive(Primitive::Level { is_primed }) => self.terms.add(Term::Level { is_primed }),
            Op::Primitive(Primitive::StateSalt) if !self.source.has_composition => self.terms.add(Term::Salt),
            Op::Primitive(Primitive::GetRegister) => self.reading(id, node),
            _ if self.source.operations.contains_key(&(node.op.clone(), args.len())) => {
                let operands: Vec<TermId> = args.iter().map(|arg| self.operand(*arg)).collect();
                self.operation(&node.op, &operands)
            }
            _ => self.closure(id),
        }
    }

    /// The body of a recursive operator for some arguments, if the test with which it begins needs no state. A fold
    /// over the nodes then reads only the places that it needs, as if it were written out.
    fn unfolded(&mut self, routine: usize, args: &[NodeId]) -> Option<TermId> {
        let graph = &self.source.graph;
        let Recursive { params, body: Some(body), is_volatile: false, .. } = &graph.routines[routine] else {
            return None;
        };
        if graph[*body].op != Op::If || self.n_calls >= MAX_NESTED_CALLS || self.n_nodes > MAX_UNFOLDED_NODES
        {
            return None;
        }

        // An undefined argument is an error only if it is read.
        let mut values: Vec<TermId> = args.iter().map(|it| self.term(*it)).collect();
        let mut exchange = |this: &mut Self| {
            params
                .iter()
                .zip(&mut values)
                .for_each(|(param, value)| std::mem::swap(&mut this.env[*param], value));
        };
        exchange(self);
        self.n_calls += 1;
        let instance = self.instance(*body);
        let term = self.terms.specialized.get(&instance).copied().or_else(|| {
            let test = self.term(graph[*body].args[0]);
            matches!(self.terms.without_requirements(test), TermId::TRUE | TermId::FALSE)
                .then(|| self.term(*body))
        });
        self.terms.specialized.extend(term.map(|it| (instance, it)));
        self.n_calls -= 1;
        exchange(self);
        term.map(|it| self.opened(it))
    }

    /// The term of a formula with a side effect, unless it is a connective whose guards the diagram evaluates.
    fn effect(&mut self, id: NodeId, node: &Node) -> Option<TermId> {
        let graph = &self.source.graph;
        let guards: Vec<&Node> = match node.op {
            Op::Not | Op::And | Op::Or | Op::Action(_) => {
                node.args.iter().map(|it| &graph[*it]).filter(|it| !it.has_effect).collect()
            }
            Op::If | Op::Bind(Binder::Forall | Binder::Exists | Binder::Let, _) => vec![&graph[node.args[0]]],
            _ => vec![node],
        };

        // What is written to a file cannot be withdrawn if the job is repeated.
        let is_recorded = guards.iter().any(|it| it.is_volatile)
            && graph.is_statement(id)
            && !self.source.side_effects.uses_files
            && self.source.any_closure(id).is_some();
        if is_recorded {
            let instance = self.instance(id);
            return Some(self.terms.add(Term::Effect(instance)));
        }
        guards.iter().any(|it| it.has_effect).then_some(TermId::RETREAT)
    }

    /// The term of a `TLCGet`. Recorded statements take effect later, so it must not read what they write.
    fn reading(&mut self, id: NodeId, node: &Node) -> TermId {
        let source = self.source;
        if source.side_effects.may_change(&source.graph, &self.m.heap, node.args[0])
            || node.args.iter().any(|it| source.graph[*it].is_volatile)
            || source.any_closure(id).is_none()
        {
            return TermId::RETREAT;
        }
        let Instance { inputs, .. } = self.instance(id);
        self.terms.add(Term::Apply(Operation::Reading(id), inputs))
    }

    /// The closure of a node, applied to its inputs.
    fn closure(&mut self, id: NodeId) -> TermId {
        if self.source.closure(id).is_none() {
            return TermId::RETREAT;
        }
        self.apply(Operation::Closure(id), &self.inputs(id))
    }

    /// The closure of an operation, applied to these operands.
    pub(super) fn compiled(&mut self, op: &Op, operands: &[TermId]) -> TermId {
        let (graph, id) = (&self.source.graph, self.source.operations[&(op.clone(), operands.len())]);
        // The registers of the operands come after all others.
        let n_others = graph[id].inputs.len() - operands.len();
        let others = graph[id].inputs[..n_others].iter().map(|it| self.env[*it]);
        self.apply(Operation::Closure(id), &others.chain(operands.iter().copied()).collect::<Vec<_>>())
    }

    /// An operation, which is folded if its operands are constants.
    pub(super) fn apply(&mut self, operation: Operation, operands: &[TermId]) -> TermId {
        if let Some(values) = operands.iter().map(|it| self.terms.constant(*it)).collect::<Option<Vec<Id>>>()
        {
            let allowed = self.m.budget.steps;
            self.m.budget.steps = allowed.min(self.m.n_steps + FOLDING_STEPS);
            let result = operation.apply(self.source, self.m, &values).map_err(|_| self.m.recover());
            self.m.budget.steps = allowed;

            match result {
                Ok(value) => return self.constant(value),
                Err(Failure::Error { .. }) => return TermId::RETREAT,
                Err(Failure::Limit(_)) => {}
            }
        }
        let operands = self.terms.list(operands);
        self.terms.add(Term::Apply(operation, operands))
    }

    fn not(&mut self, operand: TermId) -> TermId {
        match operand {
            TermId::TRUE | TermId::FALSE => TermId::bool(operand == TermId::FALSE),
            _ => self.terms.add(Term::Not(operand)),
        }
    }

    /// The junction of the terms for some items, up to the first that decides it.
    pub(super) fn junction<T: Copy>(
        &mut self,
        decisive: bool,
        items: &[T],
        mut build: impl FnMut(&mut Self, T) -> TermId,
    ) -> TermId {
        let mut operands = Vec::new();
        for item in items {
            let operand = self.enclosed(|this| build(this, *item));
            if operand != TermId::bool(!decisive) {
                operands.push(operand);
            }
            if operand == TermId::bool(decisive) {
                break;
            }
        }

        match operands[..] {
            [] => TermId::bool(!decisive),
            [only] if only == TermId::bool(decisive) || self.terms[only].term.is_test() => only,
            _ => {
                let operands = self.terms.list(&operands);
                self.terms.add(Term::Junction(decisive, operands))
            }
        }
    }

    fn with_fallback(&mut self, id: NodeId, build: impl FnOnce(&mut Self) -> TermId) -> TermId {
        if self.has_fallback || self.source.closure(id).is_none() {
            return build(self);
        }
        self.has_fallback = true;
        let term = self.enclosed(build);
        self.has_fallback = false;

        let info = &self.terms[term];
        if info.collection.is_some() || matches!(info.term, Term::Const(_) | Term::Apply(..)) {
            return term;
        }
        let instance = self.instance(id);
        self.terms.add(Term::Either(term, instance))
    }

    fn binder(&mut self, id: NodeId, binder: Binder, register: Reg) -> TermId {
        let graph = &self.source.graph;
        let (domain, body) = (self.operand(graph[id].args[0]), graph[id].args[1]);
        let is_enumerated = matches!(
            graph[graph[id].args[0]].op,
            Op::Primitive(Primitive::Powerset | Primitive::FunctionSet | Primitive::Product(_))
        );
        if binder == Binder::Select {
            self.require_sequence(domain);
            let instance = self.instance(id);
            return self.supported(id, Term::Bind(binder, domain, instance));
        }
        let items = if binder == Binder::ForallValues {
            self.parts(domain).map(|it| it.1)
        } else {
            self.elements(domain)
        };

        match (binder, items) {
            (Binder::Choose, _) if self.source.choice != Choice::First => self.closure(id),
            (_, None) if is_enumerated && self.terms[domain].support == Support::Nothing => self.closure(id),
            (Binder::Forall | Binder::ForallValues | Binder::Exists, Some(items)) => {
                self.require(domain);
                self.junction(binder == Binder::Exists, &items, |this, item| {
                    this.with(register, item, |this| this.term(body))
                })
            }
            (Binder::Function, Some(items)) if self.n_nodes < 10 * MAX_EAGER_NODES => {
                let values: Vec<TermId> =
                    items.into_iter().map(|it| self.with(register, it, |this| this.operand(body))).collect();
                let keys = self.terms.constant(domain).expect("its elements are known");
                self.apply(Operation::Function(keys), &values)
            }
            _ => {
                let instance = self.instance(id);
                self.supported(id, Term::Bind(binder, domain, instance))
            }
        }
    }

    /// The elements of a small constant set.
    pub(super) fn elements(&mut self, set: TermId) -> Option<Vec<TermId>> {
        let items = self.m.heap.arena.set(self.terms.constant(set)?).filter(|it| it.len() <= MAX_KEYS)?;
        Some(items.iter().map(|it| self.terms.add(Term::Const(*it))).collect())
    }

    /// Adds a term whose operands are specialized later, with the support of its whole expression.
    fn supported(&mut self, id: NodeId, term: Term) -> TermId {
        let (support, term) = (self.support(id, &mut 0), self.terms.add(term));
        self.terms[term].support = support;
        self.terms[term].has_effect = self.source.graph[id].has_effect;
        term
    }

    fn support(&mut self, id: NodeId, n_visited: &mut usize) -> Support {
        let node = &self.source.graph[id];
        *n_visited += 1;
        if node.is_volatile || *n_visited > MAX_SUPPORT_NODES {
            return Support::More;
        }
        let of_inputs =
            node.inputs.iter().fold(Support::Nothing, |all, it| all.and(self.terms[self.env[*it]].support));
        if of_inputs != Support::More {
            return of_inputs;
        }
        if let Some(term) = self.component(id) {
            return self.terms[term].support;
        }

        let mut support = Support::Nothing;
        for (position, arg) in node.args.iter().enumerate() {
            support = support.and(match node.op {
                _ if support == Support::More => break,
                Op::Call(_) | Op::Primed | Op::Enabled(_) | Op::Compose => Support::More,
                Op::Bind(_, register) if position == 1 => {
                    self.with(register, TermId::RETREAT, |this| this.support(*arg, n_visited))
                }
                _ => self.support(*arg, n_visited),
            });
        }
        if node.args.is_empty() { of_inputs } else { support }
    }

    /// The term of a register followed by known keys.
    fn component(&mut self, id: NodeId) -> Option<TermId> {
        let node = &self.source.graph[id];
        match node.op {
            Op::Const(value) => Some(self.constant(value)),
            Op::Read(register) => Some(self.env[register]),
            Op::Index => {
                let (function, key) = (self.component(node.args[0])?, self.component(node.args[1])?);
                let (domain, items) = self.parts(function)?;
                Some(items[self.m.heap.arena.rank(domain, self.terms.constant(key)?)?])
            }
            _ => None,
        }
    }

    pub(super) fn is(&self, kind: Collection, term: TermId) -> bool {
        self.terms[term].collection == Some(kind)
    }
}
