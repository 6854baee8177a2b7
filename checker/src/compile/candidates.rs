//! Narrows the set of a bound variable to its *candidates*: the elements that pass the first tests of the body.
//!
//! In `{m \in msgs : m.type = "ack" /\ m.to = p}`, the acknowledgments depend on `msgs` alone. They are selected once
//! for all `p`, and the rest is memoized by them, so it is also known in the states with other messages.
//!
//! Soundness: the body is still evaluated whole on each candidate. For any other element it would stop at a false
//! test, without an error or an effect, and add nothing to the result. An element on which a test fails to
//! evaluate is a candidate, so the error is raised when the body gets there.

use super::binders::Domain;
use super::{Compiler, Form, Operand};
use crate::heap::{Id, Kind};
use crate::ir::{Binder, Node, NodeId, Op};
use crate::machine::{Eval, Failure, Machine, Reg};

impl Compiler<'_> {
    /// The code of the candidates of a binder, if selecting them may save work.
    pub(super) fn candidates(&mut self, node: &Node) -> Option<Operand> {
        let Op::Bind(binder, register) = node.op else { return None };
        let (set, body) = (&self.graph[node.args[0]], &self.graph[node.args[1]]);
        if set.is_lazy || set.is_volatile || set.inputs.is_empty() || body.inputs.len() < 2 {
            return None;
        }

        let is_implication = body.op == Op::If && self.graph[body.args[2]].op == Op::Const(Id::TRUE);
        let conjunction = match binder {
            Binder::Exists | Binder::Filter | Binder::Choose => node.args[1],
            Binder::Forall if is_implication => body.args[0],
            Binder::Forall
            | Binder::ForallValues
            | Binder::Function
            | Binder::Let
            | Binder::Map
            | Binder::Select => {
                return None;
            }
        };
        let mut tests = Vec::new();
        self.collect_first_tests(conjunction, register, &mut tests);
        if tests.is_empty() {
            return None;
        }

        let tests: Vec<Operand> = tests.into_iter().map(|test| self.root(test)).collect();
        let domain = Domain::Set(self.root(node.args[0]));
        let code = Form::value(move |m| select(m, &domain, register, &tests));
        Some(self.memoized_by(&set.inputs, Operand { form: code, span: set.span }, Some(6)))
    }

    /// Adds the first conjuncts that read only the register. Returns whether all conjuncts are such.
    fn collect_first_tests(&self, id: NodeId, register: Reg, tests: &mut Vec<NodeId>) -> bool {
        let node = &self.graph[id];
        if node.inputs == [register] && !node.is_volatile && !node.is_observable {
            tests.push(id);
            true
        } else if matches!(node.op, Op::Action(_)) {
            self.collect_first_tests(node.args[0], register, tests)
        } else {
            node.op == Op::And && node.args.iter().all(|arg| self.collect_first_tests(*arg, register, tests))
        }
    }
}

fn select(m: &mut Machine<'_>, domain: &Domain, register: Reg, tests: &[Operand]) -> Eval<Id> {
    let mark = m.heap.stack.len();
    domain.any(m, register, |m, item| {
        if is_candidate(m, tests)? {
            m.heap.stack.push(item);
        }
        Ok(false)
    })?;
    Ok(m.heap.finish(Kind::Set, mark))
}

#[inline]
fn is_candidate(m: &mut Machine<'_>, tests: &[Operand]) -> Eval<bool> {
    let mark = m.heap.stack.len();
    for test in tests {
        match test.test(m).map_err(|_| m.take_failure()) {
            Ok(true) => {}
            Ok(false) => return Ok(false),
            Err(failure @ Failure::Limit(_)) => return Err(m.abort(failure)),
            Err(Failure::Error { .. }) => {
                m.heap.stack.truncate(mark);
                break;
            }
        }
    }
    Ok(true)
}
