//! Quantifiers, comprehensions, function constructors and `CHOOSE`.

use std::ops::Range;

use super::sampling::{MAX_DRAWS, SetShape, any_shuffled};
use super::{Compiler, Form, MAX_MEMO_INPUTS, Operand};
use crate::heap::{Class, Id, Kind};
use crate::ir::{Binder, Node, NodeId, Op, Primitive};
use crate::machine::{Eval, Machine, Reg};
use crate::options::Choice;

/// A larger set of subsets or functions is enumerated without being built.
const MAX_BUILT: u64 = 1 << 18;

/// The values that a bound variable ranges over.
#[derive(Clone)]
pub(super) enum Domain {
    Set(Operand),
    /// `a..b`, which is iterated without building the set.
    Interval(Box<[Operand; 2]>),
    /// The values of a function.
    Values(Operand),
    /// A set of subsets or functions with its structure, by which a large one is enumerated or sampled.
    Shaped(Operand, Box<SetShape>),
}

impl Domain {
    /// Binds the register to each value in TLC's order until `visit` returns true; returns whether it did.
    #[inline]
    pub(super) fn any(
        &self,
        m: &mut Machine<'_>,
        register: Reg,
        mut visit: impl FnMut(&mut Machine<'_>, Id) -> Eval<bool>,
    ) -> Eval<bool> {
        if let Self::Shaped(set, shape) = self
            && set.constant().is_none()
            && shape.size(m)? > MAX_BUILT
        {
            return shape.any(m, register, &mut visit);
        }

        let (mut next, last) = self.bounds(m)?;
        let is_interval = matches!(self, Self::Interval(_));
        let saved = m.registers[register];
        let mut result = Ok(false);
        while next <= last && matches!(result, Ok(false)) {
            let item = if is_interval { m.heap.int(next) } else { m.heap.arena.word(next as usize) };
            m.registers[register] = item;
            result = m.tick().and_then(|()| visit(m, item));
            let Some(following) = next.checked_add(1) else { break };
            next = following;
        }
        m.registers[register] = saved;
        result
    }

    /// Like [`Self::any`], for a nondeterministic choice in an action; the order is random under
    /// [`Machine::sampling`].
    #[inline]
    pub(super) fn choose(
        &self,
        m: &mut Machine<'_>,
        register: Reg,
        mut visit: impl FnMut(&mut Machine<'_>, Id) -> Eval<bool>,
    ) -> Eval<bool> {
        if m.sampling.is_none() {
            return self.any(m, register, visit);
        }
        let saved = m.registers[register];
        if let Self::Shaped(_, shape) = self
            && shape.size(m)? > MAX_DRAWS
        {
            let mut draw = |m: &mut Machine<'_>, _| {
                let item = shape.draw(m)?;
                m.registers[register] = item;
                visit(m, item)
            };
            let result = any_shuffled(m, MAX_DRAWS as usize, &mut draw);
            m.registers[register] = saved;
            return result;
        }
        let (first, last) = self.bounds(m)?;
        let n = usize::try_from(last.saturating_sub(first).saturating_add(1)).unwrap_or(0);
        let result = any_shuffled(m, n, &mut |m, position| {
            let at = first + position as i64;
            let item = if matches!(self, Self::Interval(_)) {
                m.heap.int(at)
            } else {
                m.heap.arena.word(at as usize)
            };
            m.registers[register] = item;
            visit(m, item)
        });
        m.registers[register] = saved;
        result
    }

    /// The first and the last number of an interval, or position in the arena.
    #[inline]
    fn bounds(&self, m: &mut Machine<'_>) -> Eval<(i64, i64)> {
        Ok(match self {
            Self::Interval(ends) => (ends[0].int(m)?, ends[1].int(m)?),
            Self::Set(set) | Self::Shaped(set, _) => {
                let id = set.value(m)?;
                bounds(m.elements(id).map_err(|_| m.locate(set.span))?)
            }
            Self::Values(function) => {
                let id = function.value(m)?;
                bounds(m.heap.arena.item_positions(id))
            }
        })
    }
}

fn bounds(positions: Range<usize>) -> (i64, i64) {
    (positions.start as i64, positions.end as i64 - 1)
}

impl Compiler<'_> {
    pub(super) fn domain(&mut self, id: NodeId) -> Domain {
        let node = &self.graph[id];
        if node.op == Op::Primitive(Primitive::Range) {
            return Domain::Interval(Box::new([self.root(node.args[0]), self.root(node.args[1])]));
        }
        if let Op::Primitive(Primitive::Powerset | Primitive::FunctionSet | Primitive::Product(_)) = node.op {
            return Domain::Shaped(self.root(id), Box::new(self.set_shape(id)));
        }
        Domain::Set(self.root(id))
    }

    pub(super) fn binder(&mut self, node: &Node, binder: Binder, register: Reg) -> Form {
        if let Some(narrowed) = self.indexed_domain(node) {
            return self.iteration(node, binder, register, Some(Domain::Set(narrowed)));
        }
        let Some(candidates) = self.candidates(node) else {
            return self.iteration(node, binder, register, None);
        };

        // The register holds the candidates until the loop binds it, so they are part of the memo's key.
        let (name, span) = (self.graph.register_names[register].clone(), node.span);
        let set = Operand { form: Form::Read(register, name), span };
        let mut code = Operand { form: self.iteration(node, binder, register, Some(Domain::Set(set))), span };
        let body = &self.graph[node.args[1]];
        if !body.is_volatile && body.inputs.len() <= MAX_MEMO_INPUTS {
            code = self.memoized_by(&body.inputs, code, Some(2));
        }
        let_form(register, candidates, code)
    }

    /// A binder over the `given` domain, or else over its own.
    fn iteration(&mut self, node: &Node, binder: Binder, register: Reg, given: Option<Domain>) -> Form {
        let (body, span) = (self.root(node.args[1]), node.span);
        let domain = |this: &mut Self| given.unwrap_or_else(|| this.domain(node.args[0]));
        match binder {
            Binder::Let => let_form(register, self.operand(node, 0), body),
            Binder::Forall | Binder::Exists | Binder::ForallValues => {
                let decisive = binder == Binder::Exists;
                let domain = if binder == Binder::ForallValues {
                    Domain::Values(self.operand(node, 0))
                } else {
                    domain(self)
                };
                Form::test(move |m| {
                    Ok(domain.any(m, register, |m, _| Ok(body.test(m)? == decisive))? == decisive)
                })
            }
            Binder::Choose => {
                let (domain, choice) = (domain(self), self.settings.choice);
                Form::value(move |m| choose(m, &domain, register, &body, choice).map_err(|_| m.locate(span)))
            }
            Binder::Filter => {
                let domain = domain(self);
                Form::value(move |m| {
                    let mark = m.heap.stack.len();
                    domain.any(m, register, |m, item| {
                        if body.test(m)? {
                            m.heap.stack.push(item);
                        }
                        Ok(false)
                    })?;
                    Ok(m.heap.finish(Kind::Set, mark))
                })
            }
            Binder::Select => {
                let sequence = self.operand(node, 0);
                Form::value(move |m| {
                    let sequence = sequence.value(m)?;
                    select(m, sequence, register, &body).map_err(|_| m.locate(span))
                })
            }
            Binder::Map => {
                let domain = domain(self);
                Form::value(move |m| {
                    let mark = m.heap.stack.len();
                    push_each(m, &domain, register, &body)?;
                    Ok(m.heap.finish_set(mark))
                })
            }
            Binder::Function => {
                let set = self.root(node.args[0]);
                Form::value(move |m| {
                    let keys = set.value(m)?;
                    let (kind, mark) = m.heap.begin_function(keys);
                    push_each(
                        m,
                        &Domain::Set(Operand { form: Form::Const(keys), span: set.span }),
                        register,
                        &body,
                    )?;
                    Ok(m.heap.finish(kind, mark))
                })
            }
        }
    }
}

fn let_form(register: Reg, value: Operand, body: Operand) -> Form {
    Form::value(move |m| {
        let value = value.value(m)?;
        let saved = std::mem::replace(&mut m.registers[register], value);
        let result = body.value(m);
        m.registers[register] = saved;
        result
    })
}

fn push_each(m: &mut Machine<'_>, domain: &Domain, register: Reg, body: &Operand) -> Eval<bool> {
    domain.any(m, register, |m, _| {
        let value = body.value(m)?;
        m.heap.stack.push(value);
        Ok(false)
    })
}

fn select(m: &mut Machine<'_>, sequence: Id, register: Reg, test: &Operand) -> Eval<Id> {
    if !m.heap.arena.is_sequence(sequence) {
        return Err(m.expected("a sequence", sequence));
    }
    let mark = m.heap.stack.len();
    Domain::Values(Operand { form: Form::Const(sequence), span: test.span }).any(
        m,
        register,
        |m, item| {
            if test.test(m)? {
                m.heap.stack.push(item);
            }
            Ok(false)
        },
    )?;
    Ok(m.heap.finish(Kind::Sequence, mark))
}

fn choose(m: &mut Machine<'_>, domain: &Domain, register: Reg, body: &Operand, choice: Choice) -> Eval<Id> {
    let mut chosen = None;
    domain.any(m, register, |m, item| {
        if !body.test(m)? {
            return Ok(false);
        }
        if chosen.replace(item).is_some() {
            return Err(m.fail("`CHOOSE` has several candidates".to_owned()));
        }
        let is_scalar = matches!(m.heap.arena.class(item), Class::Int | Class::ModelValue | Class::Bool);
        Ok(choice == Choice::First || (choice == Choice::FirstScalar && is_scalar))
    })?;
    chosen.ok_or_else(|| m.fail("no element of the set satisfies the condition of `CHOOSE`".to_owned()))
}
