//! That what the steps of a theorem compare, and what they give to variables, has values: obligations of each branch.
//!
//! NOTE(guards): a guard `f[x] < 3` is a condition on numbers here. Where `f[x]` has no value, TLA+ knows neither that
//! it is true nor that it is false, so that a step which the sorts exclude may be possible. That guards have values is
//! shown from the invariants and from those guards that need nothing, once for each specification: later theorems rest
//! on it (`Output::secured`).

use std::cell::OnceCell;
use std::collections::BTreeSet;
use std::sync::Arc;

use lang::typed::{Expr, Time, VariableId};

use super::open_needs;
use crate::action::{Branch, Step};
use crate::alpha::Key;
use crate::decompose::output::{Output, Secured};
use crate::decompose::specification::Specification;
use crate::decompose::step::{Stated, StepContext, prepare};
use crate::expr;
use crate::obligation::{self, Goal, Hypothesis, NodeId, ObligationIdx, ObligationKind, Source};
use crate::program::Program;
use crate::rewrite::Known;
use crate::values::{Shapes, Values, terminations};

/// What the steps of one theorem give to the variables that it speaks of.
pub(in crate::decompose) struct NextValues<'p> {
    program: &'p Program,
    /// The theorem.
    index: usize,
    /// The specification whose steps they are.
    key: &'p Key,
    values: Values<'p>,
    shapes: OnceCell<Shapes>,
    /// The variables that an invariant reads, and those that these are made of.
    needed: BTreeSet<VariableId>,
}

impl<'p> NextValues<'p> {
    /// For a theorem that reads these variables, and the branches of its specification.
    pub(in crate::decompose) fn new<'b>(
        program: &'p Program,
        (index, specification): (usize, &'p Specification),
        mut needed: BTreeSet<VariableId>,
        branches: &(impl Iterator<Item = &'b Branch> + Clone),
    ) -> Self {
        loop {
            let mut more = needed.clone();
            for (_, value) in
                branches.clone().flat_map(|branch| &branch.next).filter(|(id, _)| needed.contains(id))
            {
                expr::reads(program, value, Time::Now, &mut more);
            }
            if more.len() == needed.len() {
                break;
            }
            needed = more;
        }
        let values = Values::of_next(program);
        Self { program, index, key: &specification.key, values, shapes: OnceCell::new(), needed }
    }

    /// The obligations that a formula has values in the first states, as far as that is not plain to see.
    pub(in crate::decompose) fn secure_first(
        &self,
        out: &mut Output,
        node: NodeId,
        context: &StepContext<'_>,
        formula: &Expr,
    ) -> Vec<ObligationIdx> {
        let needs = self.values.of(formula).0.into_iter();
        let needs: Vec<Expr> = needs.map(|need| expr::prime(self.program, &need)).collect();
        self.obligations(out, node, context, ("parts", &needs), &ObligationKind::Initiation)
    }

    /// Whether it is plain to see that what a branch compares, and what it gives to these variables, has a value.
    pub(in crate::decompose) fn is_plain(&self, context: &StepContext<'_>) -> bool {
        let branch = context.step.branch;
        let is_changed = |id: &VariableId| self.needed.contains(id) && !branch.keeps(*id);
        let next = branch.next.iter().filter(|(id, _)| is_changed(id));
        let needs: Vec<Expr> = next.flat_map(|(_, value)| self.values.in_branch(branch, value).0).collect();
        let is_met = needs.is_empty() || expr::is_bool(&self.left(&needs, context.step.known, branch), true);
        is_met && terminations(self.program, &needs).is_empty() && self.open_guards(context).is_none()
    }

    /// What it rests on that the guards of a branch have values, if an earlier theorem has shown it.
    pub(in crate::decompose) fn known_of(&self, out: &Output, branch: &Branch) -> Vec<Source> {
        let is_own = |known: &&Secured| known.specification == *self.key && known.branch == branch.name;
        out.secured.iter().find(is_own).map_or_else(Vec::new, |known| known.sources.clone())
    }

    /// The obligations that what a branch compares, and what it gives to these variables, has a value, as far as that
    /// is not plain to see. Without a branch, it is one of the initial predicate.
    pub(in crate::decompose) fn secure(
        &self,
        out: &mut Output,
        node: NodeId,
        context: &StepContext<'_>,
        step: Option<&Branch>,
    ) -> Vec<ObligationIdx> {
        let branch = context.step.branch;
        let is_changed = |id: &VariableId| self.needed.contains(id) && !branch.keeps(*id);
        if !self.needed.iter().any(is_changed) {
            return Vec::new();
        }
        let kind = match step {
            Some(branch) => ObligationKind::Consecution { branch: branch.name.clone() },
            None => ObligationKind::Initiation,
        };
        let next = branch.next.iter().filter(|(id, _)| is_changed(id));
        let needs: Vec<Expr> = next.flat_map(|(_, value)| self.values.in_branch(branch, value).0).collect();
        let mut obligations = self.obligations(out, node, context, ("values", &needs), &kind);
        if out.ground.is_empty() {
            let guards = self.guards(out, node, context, &kind);
            if let Some(branch) = step.filter(|_| !guards.is_empty()) {
                let sources = guards.iter().copied().map(Source::Obligation);
                out.secured.push(Secured {
                    specification: self.key.clone(),
                    branch: branch.name.clone(),
                    sources: std::iter::once(Source::Fact(self.index)).chain(sources).collect(),
                });
            }
            obligations.extend(guards);
        }
        obligations
    }

    /// The obligations that the guards of a branch have values, from those of them that need none.
    fn guards(
        &self,
        out: &mut Output,
        node: NodeId,
        context: &StepContext<'_>,
        kind: &ObligationKind,
    ) -> Vec<ObligationIdx> {
        let Some((left, branch)) = self.open_guards(context) else { return Vec::new() };
        let ground = context.ground;
        // Assumptions often say in which set the members of a quorum are.
        let all: Vec<Hypothesis> = ground.own.iter().chain(&ground.constants).cloned().collect();
        let (known, guards, typing) = prepare(self.program, &branch, &all);
        let step = Step::new(self.program, &branch, &known);
        split(out, node, &context.on(&step, (guards, typing)), ("guards", &left), kind)
    }

    /// What is left of what the guards of a branch need, and the branch with those guards that need nothing.
    fn open_guards(&self, context: &StepContext<'_>) -> Option<(Expr, Branch)> {
        let branch = context.step.branch;
        let needs = self.values.of_guards(branch);
        if needs.is_empty() {
            return None;
        }
        let is_sure = |guard: &&Expr| self.values.in_branch(branch, guard).0.is_empty();
        let guards = branch.guards.iter().filter(is_sure).cloned().collect();
        let branch = Branch { guards, ..branch.clone() };
        let (known, _, _) = prepare(self.program, &branch, &context.ground.own);
        let left = self.left(&needs, &known, &branch);
        (!expr::is_bool(&left, true)).then_some((left, branch))
    }

    fn obligations(
        &self,
        out: &mut Output,
        node: NodeId,
        context: &StepContext<'_>,
        (name, needs): (&str, &[Expr]),
        kind: &ObligationKind,
    ) -> Vec<ObligationIdx> {
        if needs.is_empty() {
            return Vec::new();
        }
        let left = self.left(needs, context.step.known, context.step.branch);
        split(out, node, context, (name, &left), kind)
            .into_iter()
            .chain(terminations(self.program, needs))
            .collect()
    }

    /// What is left of the needs of a branch.
    fn left(&self, needs: &[Expr], known: &Known, branch: &Branch) -> Expr {
        let shapes = self.shapes.get_or_init(|| Shapes::of(self.program));
        open_needs(self.program, shapes, needs, known, &branch.guards)
    }
}

/// The obligations of what is left of the needs of a branch.
fn split(
    out: &mut Output,
    node: NodeId,
    context: &StepContext<'_>,
    (name, left): (&str, &Expr),
    kind: &ObligationKind,
) -> Vec<ObligationIdx> {
    if expr::is_bool(left, true) {
        return Vec::new();
    }
    let goal = Goal::Step(left.clone());
    let claim = obligation::Claim { before: context.ground.before.clone(), branch: None, goal };
    let stated = Stated {
        name,
        raw: left,
        time: Time::Now,
        forward: context.step.forward(left),
        now: None,
        kind,
        claim: Arc::new(claim),
        span: left.span,
        trail: Vec::new(),
    };
    let obligations = context.split(out, node, &stated);
    for obligation in &obligations {
        out.tree.obligations[*obligation].claim = None;
        out.tree.obligations[*obligation].is_of_value = true;
    }
    obligations
}
