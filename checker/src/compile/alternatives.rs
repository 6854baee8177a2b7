//! Splits the next-state action into *instances*, as TLC does for a simulation: at disjunctions, through the
//! definitions of actions, and at each `\E` over a constant set.
//!
//! An instance is given by its *choices*: for each split on the way to it, the position of the disjunct or the
//! value of the bound variable. The instances share the code of the whole action.

use std::sync::Arc;

use super::actions::{with_arguments, with_witnesses};
use super::binders::Domain;
use super::{Compiler, Operand, Target};
use crate::heap::Id;
use crate::ir::{Binder, NodeId, Op};
use crate::machine::{Code, Eval, Failure, Machine, Reg, Witness};
use crate::stack::with_stack;

/// A quantifier is not split if there would be more instances.
const MAX_INSTANCES: usize = 1 << 18;

/// A part of the next-state action.
pub(crate) struct Alternative {
    node: NodeId,
    code: Code<bool>,
    split: Split,
}

enum Split {
    None,
    Disjuncts(Vec<Alternative>),
    Values { register: Reg, name: Arc<str>, domain: Domain, body: Box<Alternative> },
    Named { action: u32, args: Vec<Operand>, body: Box<Alternative> },
}

/// An instance as a formula.
pub(crate) struct InstanceFormula {
    pub(crate) node: NodeId,
    /// The variables that are bound around it.
    pub(crate) bound: Vec<(Reg, Id)>,
    /// The innermost named action around it.
    pub(crate) action: u32,
}

impl Compiler<'_> {
    /// Compiles the next-state action.
    pub(crate) fn alternatives(&mut self, next: NodeId) -> Alternative {
        self.generator(next, Target::Next);
        self.alternative(next)
    }

    #[expect(clippy::wildcard_enum_match_arm, reason = "TLC splits no other formula")]
    fn alternative(&mut self, id: NodeId) -> Alternative {
        let graph = self.graph;
        let code = Arc::clone(&self.tails[&id]);
        let args = &graph[id].args[..];
        let is_constant = |id: NodeId| {
            let reads_variable = graph[id].inputs.first().is_some_and(|it| *it < 2 * graph.n_variables);
            !(reads_variable || graph[id].is_volatile || graph[id].is_infinite)
        };
        let split = with_stack(|| match graph[id].op {
            Op::Or if args.iter().all(|it| self.tails.contains_key(it)) => {
                Split::Disjuncts(args.iter().map(|it| self.alternative(*it)).collect())
            }
            Op::Bind(Binder::Exists, register)
                if self.tails.contains_key(&args[1]) && is_constant(args[0]) =>
            {
                Split::Values {
                    register,
                    name: graph.register_names[register].clone(),
                    domain: self.domain(args[0]),
                    body: Box::new(self.alternative(args[1])),
                }
            }
            Op::Action(action) if self.tails.contains_key(&args[0]) => Split::Named {
                action,
                args: args[1..].iter().map(|it| self.plain(*it)).collect(),
                body: Box::new(self.alternative(args[0])),
            },
            _ => Split::None,
        });
        Alternative { node: id, code, split }
    }
}

impl Alternative {
    /// The code of the whole.
    pub(crate) fn code(&self) -> Code<bool> {
        Arc::clone(&self.code)
    }

    /// Adds the choices of each instance, after those that lead here. Only a limit makes it fail.
    pub(crate) fn add_instances(
        &self,
        m: &mut Machine<'_>,
        choices: &mut Vec<Id>,
        instances: &mut Vec<Vec<Id>>,
    ) -> Eval<()> {
        let parts: Vec<(Id, &Self)> = match &self.split {
            Split::None => {
                instances.push(choices.clone());
                return Ok(());
            }
            Split::Named { body, .. } => return with_stack(|| body.add_instances(m, choices, instances)),
            Split::Disjuncts(all) => all.iter().enumerate().map(|(at, it)| (Id::count(at), it)).collect(),
            Split::Values { register, domain, body, .. } => {
                let mut parts = Vec::new();
                let is_too_large = domain.any(m, *register, |_, value| {
                    parts.push((value, &**body));
                    Ok(instances.len() + parts.len() > MAX_INSTANCES)
                });
                match is_too_large.map_err(|_| m.recover()) {
                    Ok(false) => parts,
                    Err(limit @ Failure::Limit(_)) => return Err(m.abort(limit)),
                    // An error is reported if a walk takes this part.
                    Ok(true) | Err(Failure::Error { .. }) => {
                        instances.push(choices.clone());
                        return Ok(());
                    }
                }
            }
        };

        for (choice, part) in parts {
            if let Split::Values { register, .. } = self.split {
                m.registers[register] = choice;
            }
            choices.push(choice);
            with_stack(|| part.add_instances(m, choices, instances))?;
            choices.pop();
        }
        Ok(())
    }

    /// Appends the successors by one instance to [`Machine::produced`].
    #[inline]
    pub(crate) fn run(&self, m: &mut Machine<'_>, mut choices: &[Id]) -> Eval<bool> {
        let mut part = self;
        let outer = m.action;
        let result = loop {
            match (&part.split, choices) {
                (Split::Named { action, args, body }, [_, ..]) => {
                    (part, m.action) = (body, *action);
                    if m.witnesses.is_some() {
                        break with_arguments(m, *action, args, &|m| part.run(m, choices));
                    }
                }
                (Split::Disjuncts(all), [choice, rest @ ..]) => {
                    (part, choices) = (&all[position(*choice)], rest);
                }
                (Split::Values { register, name, body, .. }, [value, rest @ ..]) => {
                    (part, choices, m.registers[*register]) = (body, rest, *value);
                    if m.witnesses.is_some() {
                        let witness = Witness { name: name.clone(), value: *value, action: None };
                        break with_witnesses(m, [witness], &|m| part.run(m, choices));
                    }
                }
                (Split::None, _) | (_, []) => break (part.code)(m),
            }
        };
        m.action = outer;
        result
    }

    /// The formula that [`Self::run`] evaluates.
    pub(crate) fn formula(&self, mut choices: &[Id]) -> InstanceFormula {
        let mut part = self;
        let mut bound = Vec::new();
        let mut action = 0;
        loop {
            match (&part.split, choices) {
                (Split::Named { action: inner, body, .. }, [_, ..]) => (part, action) = (body, *inner),
                (Split::Disjuncts(all), [choice, rest @ ..]) => {
                    (part, choices) = (&all[position(*choice)], rest);
                }
                (Split::Values { register, body, .. }, [value, rest @ ..]) => {
                    bound.push((*register, *value));
                    (part, choices) = (body, rest);
                }
                (Split::None, _) | (_, []) => return InstanceFormula { node: part.node, bound, action },
            }
        }
    }
}

fn position(choice: Id) -> usize {
    (choice.0 - Id::count(0).0) as usize
}
