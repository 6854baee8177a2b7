//! Compiles actions and initial predicates to code that generates states.
//!
//! The rules are TLC's. Conjuncts run from left to right; disjunctions and `\E` branch; `x' = e` and
//! `x' \in S` assign `x'` if it has no value yet, and test it otherwise. Every other formula is a *guard*,
//! which is only tested.
//!
//! The code of a formula is given the code of the conjuncts after it, its continuation ([`Rest`]), and calls
//! that once for each way to satisfy the formula. For `x' \in {1, 2} /\ y' = x'`, the first conjunct sets the
//! register of `x'` to 1 and calls the second, and does the same with 2. The last continuation copies the
//! registers of the primed variables to [`Machine::produced`]. Each assignment is undone on the way back.

use std::ops::Range;
use std::sync::Arc;

use lang::source::Span;

use super::binders::Domain;
use super::conjuncts::{Conjunct, Target};
use super::sampling::any_shuffled;
use super::{Compiler, Form, Operand};
use crate::heap::Id;
use crate::ir::{Binder, Infinite, Node, NodeId, Op};
use crate::machine::{Abort, Code, Eval, Failure, Machine, Reg, Witness};
use crate::report::ErrorKind;
use crate::stack::with_stack;

/// The rest of an action; it returns true to stop the enumeration.
type Rest = Code<bool>;

/// The code within the scope of some witnesses.
type Body<'b> = &'b dyn Fn(&mut Machine<'_>) -> Eval<bool>;

/// A conjunct that does not branch.
enum Simple {
    Guard(Operand),
    Assign(Reg, Operand, Span),
    /// `UNCHANGED x`: the primed register and the unprimed one.
    Keep(Reg, Reg),
}

impl Compiler<'_> {
    /// Code that appends each state that the formula allows to [`Machine::produced`].
    pub(crate) fn generator(&mut self, id: NodeId, target: Target) -> Code<bool> {
        let (registers, n) = (self.registers(target), self.graph.n_variables);
        let last: Rest = Arc::new(move |m| {
            let mut is_enough = false;
            if target == Target::Initial {
                m.n_initial += 1;
                if m.n_initial <= m.wanted_initial.start {
                    return Ok(false);
                }
                is_enough = m.n_initial == m.wanted_initial.end;
            }

            if let Some(sampling) = &mut m.sampling {
                let is_stuttering = target == Target::Next && m.registers[..n] == m.registers[n..2 * n];
                if is_stuttering || sampling.action.is_some_and(|wanted| wanted != m.action) {
                    return Ok(false);
                }
                sampling.n_wanted -= 1;
                is_enough = sampling.n_wanted == 0;
            }
            if let Some((in_scope, of_states)) = &mut m.witnesses {
                of_states.push(in_scope.clone());
            }
            m.produced.extend_from_slice(&m.registers[registers.clone()]);
            m.produced.push(Id(m.action));
            Ok(is_enough)
        });
        self.last_continuation = (target == Target::Next).then(|| Arc::clone(&last));
        self.step(id, target, last)
    }

    /// `ENABLED action`: it assigns the registers `next` afresh, and stops at its first solution.
    pub(super) fn enabled(&mut self, action: NodeId, next: Range<Reg>) -> Form {
        let target = Target::of(self.graph, &next);
        let code = self.step(action, target, Arc::new(|_| Ok(true)));
        Form::test(move |m| {
            let saved = m.registers[next.clone()].to_vec();
            m.registers[next.clone()].fill(Id::UNSET);
            // A sample could miss the only solution.
            let sampling = m.sampling.take();
            let is_enabled = code(m);
            m.sampling = sampling;
            m.registers[next.clone()].copy_from_slice(&saved);
            is_enabled
        })
    }

    fn registers(&self, target: Target) -> Range<Reg> {
        target.registers(self.graph)
    }

    fn produce(&self, target: Target) -> Rest {
        let registers = self.registers(target);
        Arc::new(move |m| {
            m.produced.extend_from_slice(&m.registers[registers.clone()]);
            m.produced.push(Id(m.action));
            Ok(false)
        })
    }

    /// Code that runs `rest` once for each way to satisfy the formula.
    fn step(&mut self, id: NodeId, target: Target, rest: Rest) -> Rest {
        let is_tail = self.last_continuation.as_ref().is_some_and(|last| Arc::ptr_eq(last, &rest));
        let mut conjuncts = Vec::new();
        self.flatten(id, target, &mut conjuncts);
        let (mut rest, mut simple) = (rest, Vec::new());
        for conjunct in conjuncts.into_iter().rev() {
            if let Some(one) = self.simple(conjunct, target) {
                simple.push(one);
                if simple.len() == u64::BITS as usize {
                    rest = sequence(&mut simple, rest);
                }
            } else {
                let after = sequence(&mut simple, rest);
                rest = with_stack(|| self.branching(&self.graph[conjunct], target, after));
            }
        }
        let code = sequence(&mut simple, rest);
        if is_tail {
            self.tails.insert(id, Arc::clone(&code));
        }
        code
    }

    fn flatten(&self, id: NodeId, target: Target, conjuncts: &mut Vec<NodeId>) {
        if self.graph[id].op == Op::And && target.classify(self.graph, id) == Conjunct::Branching {
            self.graph[id].args.iter().for_each(|arg| self.flatten(*arg, target, conjuncts));
        } else {
            conjuncts.push(id);
        }
    }

    fn simple(&mut self, id: NodeId, target: Target) -> Option<Simple> {
        match target.classify(self.graph, id) {
            Conjunct::Guard => Some(Simple::Guard(self.root(id))),
            Conjunct::Assign(register, value) => {
                Some(Simple::Assign(register, self.root(value), self.graph[id].span))
            }
            Conjunct::Keep(register, unprimed) => Some(Simple::Keep(register, unprimed)),
            Conjunct::Branching => None,
        }
    }

    #[expect(clippy::wildcard_enum_match_arm, reason = "`simple` takes all other formulas")]
    fn branching(&mut self, node: &Node, target: Target, rest: Rest) -> Rest {
        match node.op {
            Op::If => {
                let condition = self.root(node.args[0]);
                let [then, otherwise] =
                    [1, 2].map(|arm| self.step(node.args[arm], target, Arc::clone(&rest)));
                Arc::new(move |m| if condition.test(m)? { then(m) } else { otherwise(m) })
            }
            Op::AssignFrom => {
                let register = target.assignee(self.graph, node.args[1]).expect("`simple` takes the others");
                let (test, domain) = (self.root(node.args[0]), self.step_domain(node.args[2]));
                Arc::new(move |m| match m.registers[register] {
                    Id::UNSET => domain.choose(m, register, |m, _| rest(m)),
                    _ => Ok(test.test(m)? && rest(m)?),
                })
            }
            Op::Bind(Binder::Exists, register) => {
                let (domain, body) = (self.step_domain(node.args[0]), self.step(node.args[1], target, rest));
                let name = self.graph.register_names[register].clone();
                let candidates = self.candidates(node).map(Domain::Set);
                Arc::new(move |m| {
                    if m.witnesses.is_none() {
                        // A random order is that of the whole set.
                        let candidates = candidates.as_ref().filter(|_| m.sampling.is_none());
                        return candidates.unwrap_or(&domain).choose(m, register, |m, _| body(m));
                    }
                    domain.choose(m, register, |m, value| {
                        with_witnesses(m, [Witness { name: name.clone(), value, action: None }], &*body)
                    })
                })
            }
            Op::Bind(Binder::Let, register) => {
                let (value, body) =
                    (self.root(node.args[0]), self.step(node.args[1], target, self.produce(target)));
                let states = Staged { registers: self.registers(target), rest };
                Arc::new(move |m| {
                    let (mark, value) = (m.produced.len(), value.value(m)?);
                    let saved = std::mem::replace(&mut m.registers[register], value);
                    let result = body(m);
                    m.registers[register] = saved;
                    states.resume(m, mark, result)
                })
            }
            Op::Bind(Binder::Forall, register) => self.for_all(node, register, target, rest),
            Op::Compose => self.composition(node, rest),
            Op::Action(action) => self.named(node, action, target, rest),
            Op::Call(routine) => {
                let slot = usize::from(target == Target::Next);
                if let (false, Some(body)) =
                    (self.stepped.contains(&(routine, target)), self.graph.routines[routine].body)
                {
                    self.stepped.push((routine, target));
                    let code = self.step(body, target, self.produce(target));
                    self.machine.routines[routine].steps[slot].get_or_init(|| code);
                }
                let (call, states) =
                    (self.call_site(node, routine), Staged { registers: self.registers(target), rest });
                Arc::new(move |m| {
                    let (mark, code) = (m.produced.len(), m.routines[routine].steps[slot].get());
                    let result = call.run(m, code);
                    states.resume(m, mark, result)
                })
            }
            _ => self.disjunction(node, target, &rest),
        }
    }

    /// The domain of a choice. With [`crate::Settings::integers`], `Nat` and `Int` are read as that range.
    fn step_domain(&mut self, id: NodeId) -> Domain {
        let Node { op, span, .. } = &self.graph[id];
        let (Some(range), Op::Infinite(set @ (Infinite::Nat | Infinite::Int))) =
            (&self.settings.integers, op)
        else {
            return self.domain(id);
        };
        let (span, low) =
            (*span, if *set == Infinite::Nat { (*range.start()).max(0) } else { *range.start() });
        let (low, high) = (self.machine.heap.int(low), self.machine.heap.int(*range.end()));
        let low = Form::value(move |m| {
            if !m.effects.bounded.contains(&span) {
                m.effects.bounded.push(span);
            }
            Ok(low)
        });
        Domain::Interval(Box::new([low, Form::Const(high)].map(|form| Operand { form, span })))
    }

    /// A disjunction. Where disjuncts begin with `e = constant` for the same `e`, as those of PlusCal do, `e`
    /// is evaluated once and selects among them.
    fn disjunction(&mut self, node: &Node, target: Target, rest: &Rest) -> Rest {
        let (mut branches, mut disjuncts): (Vec<Rest>, Vec<Rest>) = Default::default();
        let is_same_test = |a: &NodeId, b: &NodeId| {
            self.leading_test(*a)
                .zip(self.leading_test(*b))
                .is_some_and(|(a, b)| self.graph.is_same(a.0, b.0))
        };
        let runs: Vec<&[NodeId]> = node.args.chunk_by(is_same_test).collect();
        for run in runs {
            let codes: Vec<Rest> = run.iter().map(|arg| self.step(*arg, target, Arc::clone(rest))).collect();
            disjuncts.extend_from_slice(&codes);
            let tests: Vec<(NodeId, Id)> = run.iter().filter_map(|arg| self.leading_test(*arg)).collect();
            if tests.len() < 2 || target.occurs_in(self.graph, tests[0].0) {
                branches.extend(codes);
                continue;
            }
            let selector = self.root(tests[0].0);
            let cases: Vec<(Id, Rest)> = tests.iter().map(|test| test.1).zip(codes).collect();
            branches.push(Arc::new(move |m| {
                let value = selector.value(m)?;
                // A value of another kind goes to the guard itself, which may report it.
                for (_, code) in cases.iter().filter(|(key, _)| *key == value || (key.0 ^ value.0) >> 28 != 0)
                {
                    if code(m)? {
                        return Ok(true);
                    }
                }
                Ok(false)
            }));
        }
        Arc::new(move |m| {
            if m.sampling.is_some() {
                return any_shuffled(m, disjuncts.len(), &mut |m, position| disjuncts[position](m));
            }
            for branch in &branches {
                if branch(m)? {
                    return Ok(true);
                }
            }
            Ok(false)
        })
    }

    /// The two sides of a first conjunct `e = c`, for a constant `c` that is encoded in its id, such as a
    /// string.
    #[expect(clippy::wildcard_enum_match_arm, reason = "other formulas begin with no such test")]
    fn leading_test(&self, id: NodeId) -> Option<(NodeId, Id)> {
        let Node { op, args, is_volatile, .. } = &self.graph[id];
        match op {
            Op::And | Op::Action(_) => self.leading_test(*args.first()?),
            Op::Equal if !is_volatile => match self.graph[args[1]].op {
                Op::Const(atom) if !atom.is_in_arena() => Some((args[0], atom)),
                _ => None,
            },
            _ => None,
        }
    }

    /// `\A x \in S : A` is the conjunction of its instances: each runs on the partial states of the one
    /// before.
    fn for_all(&mut self, node: &Node, register: Reg, target: Target, rest: Rest) -> Rest {
        let (domain, registers) = (self.domain(node.args[0]), self.registers(target));
        let instance = Staged {
            registers: registers.clone(),
            rest: self.step(node.args[1], target, self.produce(target)),
        };
        let (start, states) = (self.produce(target), Staged { registers, rest });
        Arc::new(move |m| {
            let mark = m.produced.len();
            start(m)?;
            let result = domain.any(m, register, |m, _| instance.resume(m, mark, Ok(false)));
            states.resume(m, mark, result)
        })
    }

    /// `A \cdot B`: `B` runs from each state that `A` leads to.
    fn composition(&mut self, node: &Node, rest: Rest) -> Rest {
        let [first, second] =
            [0, 1].map(|side| self.step(node.args[side], Target::Next, self.produce(Target::Next)));
        let (n, span) = (self.graph.n_variables, node.span);
        let read: Vec<Reg> = self.graph[node.args[1]].inputs.iter().copied().filter(|it| *it < n).collect();
        let states = Staged { registers: self.registers(Target::Next), rest };
        Arc::new(move |m| {
            let (mark, outer) = (m.produced.len(), m.registers[..2 * n].to_vec());
            m.registers[n..2 * n].fill(Id::UNSET);
            let first_result = first(m);
            m.registers[n..2 * n].copy_from_slice(&outer[n..]);
            let intermediate = m.produced.split_off(mark);
            let result = first_result.and_then(|_| {
                intermediate.chunks_exact(n + 1).try_fold(false, |_, state| {
                    if read.iter().any(|variable| state[*variable] == Id::UNSET) {
                        return Err(unassigned(
                            m,
                            "the first action of `\\cdot` must assign the variables that the second reads",
                            span,
                        ));
                    }
                    m.registers[..n].copy_from_slice(&state[..n]);
                    m.tick().and_then(|()| second(m))
                })
            });
            m.registers[..n].copy_from_slice(&outer[..n]);
            states.resume(m, mark, result)
        })
    }

    /// `A \cdot B` as a predicate of a step.
    pub(super) fn composition_test(&mut self, node: &Node) -> Form {
        let (next, span) = (self.registers(Target::Next), node.span);
        let inputs = self.graph[node.args[1]].inputs.iter().copied();
        let read: Vec<Reg> = inputs.filter(|input| next.contains(input)).collect();
        let code = self.composition(node, Arc::new(|_| Ok(true)));
        Form::test(move |m| {
            if read.iter().any(|register| m.registers[*register] == Id::UNSET) {
                return Err(unassigned(
                    m,
                    "this reads a primed variable before it is assigned a value",
                    span,
                ));
            }
            code(m)
        })
    }

    fn named(&mut self, node: &Node, action: u32, target: Target, rest: Rest) -> Rest {
        let n_before = self.n_named;
        let body = self.step(node.args[0], target, rest);
        let is_innermost = self.n_named == n_before;
        self.n_named += 1;

        let args: Vec<Operand> = node.args[1..].iter().map(|arg| self.plain(*arg)).collect();
        Arc::new(move |m| {
            if m.sampling.and_then(|it| it.action).is_some_and(|wanted| is_innermost && wanted != action) {
                return Ok(false);
            }

            let outer = std::mem::replace(&mut m.action, action);
            let result =
                if m.witnesses.is_some() { with_arguments(m, action, &args, &*body) } else { body(m) };
            m.action = outer;
            result
        })
    }
}

/// Continues from partial states that were collected in [`Machine::produced`]. A formula whose code is shared
/// or repeated cannot have the continuation built in, so it collects its solutions there first.
struct Staged {
    registers: Range<Reg>,
    rest: Rest,
}

impl Staged {
    /// Takes the partial states from the position `mark` on, whose production ended with `result`, and runs
    /// the rest on each.
    fn resume(&self, m: &mut Machine<'_>, mark: usize, mut result: Eval<bool>) -> Eval<bool> {
        let states = m.produced.split_off(mark);
        let saved = m.registers[self.registers.clone()].to_vec();
        for state in states.chunks_exact(saved.len() + 1) {
            if !matches!(result, Ok(false)) {
                break;
            }
            m.registers[self.registers.clone()].copy_from_slice(&state[..saved.len()]);
            result = m.tick().and_then(|()| (self.rest)(m));
        }
        m.registers[self.registers.clone()].copy_from_slice(&saved);
        result
    }
}

/// Runs the conjuncts, which are given last to first and are at most 64, and then the rest.
fn sequence(reversed: &mut Vec<Simple>, rest: Rest) -> Rest {
    if reversed.is_empty() {
        return rest;
    }
    let conjuncts: Box<[Simple]> = reversed.drain(..).rev().collect();
    Arc::new(move |m| {
        let mut assigned = 0_u64;
        let result = match run(m, &conjuncts, &mut assigned) {
            Ok(true) => rest(m),
            other => other,
        };
        while assigned != 0 {
            if let Simple::Assign(register, ..) | Simple::Keep(register, _) =
                conjuncts[assigned.trailing_zeros() as usize]
            {
                m.registers[register] = Id::UNSET;
            }
            assigned &= assigned - 1;
        }
        result
    })
}

/// Whether all conjuncts hold. Sets a bit of `assigned` for each one that assigned its variable.
#[inline]
fn run(m: &mut Machine<'_>, conjuncts: &[Simple], assigned: &mut u64) -> Eval<bool> {
    for (position, conjunct) in conjuncts.iter().enumerate() {
        let (register, value) = match conjunct {
            Simple::Guard(guard) if guard.test(m)? => continue,
            Simple::Guard(_) => return Ok(false),
            Simple::Keep(register, unprimed) => (*register, m.registers[*unprimed]),
            Simple::Assign(register, value, _) => (*register, value.value(m)?),
        };
        let old = m.registers[register];
        if old == Id::UNSET {
            m.registers[register] = value;
            *assigned |= 1 << position;
        } else if old != value {
            return match conjunct {
                Simple::Assign(.., span) => m.equal(old, value).map_err(|_| m.locate(*span)),
                Simple::Guard(_) | Simple::Keep(..) => Ok(false),
            };
        }
    }
    Ok(true)
}

#[cold]
fn unassigned(m: &mut Machine<'_>, message: &str, span: Span) -> Abort {
    m.abort(Failure::Error { kind: ErrorKind::Unassigned, message: message.to_owned(), span: Some(span) })
}

#[cold]
pub(super) fn with_arguments(
    m: &mut Machine<'_>,
    action: u32,
    args: &[Operand],
    body: Body<'_>,
) -> Eval<bool> {
    let mark = m.heap.stack.len();
    let witness = |arg: &Operand| Witness {
        name: "".into(),
        value: arg.value(m).unwrap_or(Id::UNSET),
        action: Some(action),
    };
    let witnesses: Vec<Witness> = args.iter().map(witness).collect();
    m.heap.stack.truncate(mark);
    with_witnesses(m, witnesses, body)
}

#[cold]
pub(super) fn with_witnesses(
    m: &mut Machine<'_>,
    witnesses: impl IntoIterator<Item = Witness>,
    body: Body<'_>,
) -> Eval<bool> {
    let Some((in_scope, _)) = &mut m.witnesses else { return body(m) };
    let outer = in_scope.len();
    in_scope.extend(witnesses);
    let result = body(m);
    m.witnesses.iter_mut().for_each(|(in_scope, _)| in_scope.truncate(outer));
    result
}
