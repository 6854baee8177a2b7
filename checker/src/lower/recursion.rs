//! Recursive operators and functions, which are called rather than inlined.

use std::collections::BTreeSet;

use lang::ids::Id as _;
use lang::resolved::{DefId, ExprKind, LocalId};
use lang::source::Span;
use lang::typed::Time;

use super::{Env, Lowering, builtins};
use crate::heap::Id;
use crate::ir::{Binder, NodeId, Op, Recursive};

/// A recursion that builds ever larger infinite sets gets no more copies than this.
const MAX_SPECIALIZATIONS: usize = 16;

/// A copy of a recursive definition. An infinite set has no value to pass, so a constant one is built into it.
pub(super) struct Specialization {
    def: DefId,
    /// The positions of those arguments, with their nodes.
    fixed: Vec<(usize, NodeId)>,
}

/// The dependencies of a definition, including those of the definitions that it uses.
#[derive(Clone, Debug, Default)]
pub(super) struct Footprint {
    pub(super) variables: BTreeSet<usize>,
    pub(super) has_primes: bool,
    pub(super) has_effects: bool,
    pub(super) is_random: bool,
}

impl Lowering<'_> {
    pub(super) fn footprint(&mut self, id: DefId) -> &Footprint {
        let module = self.module;
        self.footprints.entry(id).or_insert_with(|| {
            let mut footprint = Footprint::default();
            let mut seen = BTreeSet::from([id]);
            let mut waiting = vec![&module.defs[id].body];
            while let Some(expr) = waiting.pop() {
                match &expr.kind {
                    ExprKind::Variable(variable, time) => {
                        footprint.variables.insert(variable.index());
                        footprint.has_primes |= *time == Time::Next;
                    }
                    ExprKind::Apply(callee, _, time) => {
                        footprint.has_primes |= *time == Time::Next;
                        let def = &module.defs[*callee];
                        footprint.has_effects |= def.builtin.as_deref().is_some_and(builtins::has_effects);
                        footprint.is_random |= def.builtin.as_deref().is_some_and(builtins::is_random);
                        waiting.extend(seen.insert(*callee).then_some(&def.body));
                    }
                    ExprKind::Local(_, Time::Next)
                    | ExprKind::Unchanged(_)
                    | ExprKind::ActionBox(..)
                    | ExprKind::Temporal(..) => {
                        footprint.has_primes = true;
                    }
                    _ => {}
                }
                expr.kind.for_each_child(|child| waiting.push(child));
            }
            footprint
        })
    }

    /// Calls a recursive definition. A recursive function `f[x \in S] == e` is `[x \in S |-> F(x)]` for a
    /// recursive operator `F`, so applying it computes only the values that are needed.
    pub(super) fn call(&mut self, id: DefId, mut args: Vec<NodeId>, caller: &Env, span: Span) -> NodeId {
        let routine = self.specialize(id, &args);
        if routine == self.graph.routines.len() {
            let (module, n) = (self.module, self.graph.n_variables);
            let params = self.routine_params(id);
            let params =
                params.iter().map(|param| self.graph.new_register(&module.locals[*param].text)).collect();
            let footprint = self.footprint(id).clone();
            let primed =
                footprint.variables.iter().filter(|_| footprint.has_primes).map(|variable| variable + n);
            let variables = footprint.variables.iter().copied().chain(primed).collect();
            self.graph.routines.push(Recursive {
                params,
                body: None,
                variables,
                is_volatile: footprint.has_effects,
            });
        }

        let given = args.clone();
        for (position, _) in self.routines[routine].fixed.clone() {
            args[position] = self.constant(Id::FALSE, span);
        }
        let ExprKind::Function(bound, _) = &self.module.defs[id].body.kind else {
            return self.add(Op::Call(routine), args, span);
        };
        let mut env = self.callee_env(id, &given, caller, span);
        self.binders(Binder::Function, std::slice::from_ref(bound), &mut env, [span; 2], |this, env| {
            args.extend(env.salt.last());
            this.add(Op::Call(routine), args, span)
        })
    }

    /// The position of the copy of a definition for some arguments.
    fn specialize(&mut self, def: DefId, args: &[NodeId]) -> usize {
        let graph = &self.graph;
        let find = |fixed: &[(usize, NodeId)]| {
            self.routines.iter().position(|it| {
                it.def == def
                    && it.fixed.len() == fixed.len()
                    && it.fixed.iter().zip(fixed).all(|(a, b)| a.0 == b.0 && graph.is_same(a.1, b.1))
            })
        };

        let mut fixed: Vec<_> = args.iter().copied().enumerate().collect();
        fixed.retain(|(_, it)| {
            graph[*it].is_infinite && graph[*it].inputs.is_empty() && !graph[*it].is_volatile
        });
        if find(&fixed).is_none()
            && self.routines.iter().filter(|it| it.def == def).count() >= MAX_SPECIALIZATIONS
        {
            fixed.clear();
        }

        find(&fixed).unwrap_or_else(|| {
            self.routines.push(Specialization { def, fixed });
            self.routines.len() - 1
        })
    }

    fn routine_params(&self, id: DefId) -> Vec<LocalId> {
        let def = &self.module.defs[id];
        let argument =
            if let ExprKind::Function(bound, _) = &def.body.kind { Some(bound.local) } else { None };
        def.params.iter().copied().chain(argument).collect()
    }

    /// Lowers the bodies of the recursive operators that were called so far.
    pub(super) fn lower_routines(&mut self) {
        while let Some(routine) = self.graph.routines.iter().position(|routine| routine.body.is_none()) {
            let id = self.routines[routine].def;
            let def = &self.module.defs[id];
            let registers = self.graph.routines[routine].params.clone();
            let salt: Vec<NodeId> =
                registers.into_iter().map(|param| self.add(Op::Param(param), [], def.span)).collect();
            let mut locals: Vec<_> = self.routine_params(id).into_iter().zip(salt.iter().copied()).collect();
            for (position, set) in &self.routines[routine].fixed {
                locals[*position].1 = *set;
            }

            // Random choices in a recursive operator depend on its arguments only.
            let mut env = Env { locals, salt, is_constant: true, ..Env::default() };
            self.open.insert(id);
            let body = if let ExprKind::Function(_, body) = &def.body.kind { body } else { &def.body };
            self.graph.routines[routine].body = Some(self.expr(body, &mut env));
            self.open.pop();
        }
    }
}
