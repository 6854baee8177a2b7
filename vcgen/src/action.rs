//! Splits actions into branches, each a conjunction of guards and a next value for each variable.
//!
//! An action is split at the disjunctions, existentials and conditionals that mention the next state.
//! `x' = e` and `UNCHANGED x` give next values; every other conjunct is a guard. A variable without a next
//! value may change arbitrarily: `x'` remains a symbol that only the guards constrain.

use std::cell::RefCell;
use std::collections::{BTreeMap, BTreeSet};

use indexmap::IndexSet;
use lang::source::Span;
use lang::typed::alpha::{AlphaEquivalent, is_alpha_equivalent, key};
use lang::typed::{Binder, Expr, ExprKind, Form, LocalId, OperatorId, Quantifier, Time, VariableId};

use crate::expr;
use crate::program::Program;
use crate::rewrite::{Known, rewrite};
use crate::trail::{Move, Rule};

/// The name of the only branch of an action that has no disjuncts and applies no named action.
pub const UNNAMED_BRANCH: &str = "next";

/// One disjunct of an action, in normal form.
#[derive(Clone, Debug)]
pub struct Branch {
    /// Its name: source names and positions, such as `Phase1b.then`.
    pub name: String,
    /// The Skolem constants for the action's existentials.
    pub params: Vec<LocalId>,
    /// The guards as written, including the membership of each parameter in its domain.
    pub guards: Vec<Expr>,
    /// The next values, in terms of the current state.
    pub next: BTreeMap<VariableId, Expr>,
    /// The equations from which the next values were derived, as written.
    pub equations: Vec<(VariableId, Expr)>,
    /// The span of the action.
    pub span: Span,
    /// Its disjuncts and `IF` arms, if it combines those of several conjuncts; otherwise empty.
    pub combined: Vec<Span>,
    /// Whether it is the step that `[A]_v` allows besides `A`.
    pub is_stuttering_step: bool,
}

impl Branch {
    /// Whether the branch syntactically leaves the variable unchanged.
    pub fn keeps(&self, variable: VariableId) -> bool {
        self.next.get(&variable).is_some_and(|value| is_unprimed(value, variable))
    }

    /// The branch as one formula about a step: `\E params : guards /\ x' = e /\ ...`.
    pub fn formula(&self, program: &Program) -> Expr {
        self.taken_with(program, self.assignments(program))
    }

    /// The equations `x' = e` for its next values.
    pub fn assignments(&self, program: &Program) -> impl Iterator<Item = Expr> {
        self.next.iter().map(|(id, value)| {
            let symbol = &program.module.variables[*id];
            let primed = Expr::new(ExprKind::Variable(*id, Time::Next), symbol.sort.clone(), value.span);
            expr::equal(&primed, value)
        })
    }

    /// The formula `\E params : guards /\ more`.
    pub fn taken_with(&self, program: &Program, more: impl Iterator<Item = Expr>) -> Expr {
        let mut guards = self.guards.clone();
        let mut binders = Vec::new();
        for param in &self.params {
            let symbol = program.local(*param);
            let is_domain = |guard: &Expr| match &guard.kind {
                ExprKind::In(element, set) => {
                    matches!(element.kind, ExprKind::Local(id) if id == *param)
                        && !expr::mentions_free(set, *param)
                }
                _ => false,
            };
            let domain = guards.iter().position(is_domain).map(|position| guards.remove(position));
            let domain = domain.and_then(|guard| match &guard.kind {
                ExprKind::In(_, set) => Some(set.clone()),
                _ => None,
            });
            binders.push((Binder { local: *param, domain }, symbol.span));
        }
        let body = expr::and(guards.into_iter().chain(more), self.span);
        // A parameter's domain may mention earlier parameters.
        binders.into_iter().rev().fold(body, |body, (binder, span)| {
            expr::formula(ExprKind::Quantifier(Quantifier::Exists, vec![binder], body), span)
        })
    }

    /// The variables that may change.
    pub fn changed(&self, program: &Program) -> BTreeSet<VariableId> {
        program.module.variables.ids().filter(|id| !self.keeps(*id)).collect()
    }
}

/// Whether an expression is the unprimed variable.
pub(crate) fn is_unprimed(value: &Expr, variable: VariableId) -> bool {
    matches!(value.kind, ExprKind::Variable(id, Time::Now) if id == variable)
}

#[derive(Clone)]
struct PartialBranch {
    segments: Vec<String>,
    /// The position of the disjunct that was entered last, until an operator gives it a name.
    pending: Option<String>,
    params: Vec<LocalId>,
    guards: Vec<Expr>,
    assigned: Vec<(VariableId, Expr)>,
    span: Span,
    /// The disjuncts and `IF` arms that were entered.
    cases: Vec<Span>,
    /// The number of conjuncts that were waiting outside the last of these, and whether one of them was reached.
    n_outside: usize,
    has_left_case: bool,
    is_combination: bool,
}

impl PartialBranch {
    /// A copy that enters a case, with `n_outside` conjuncts left for later.
    fn fork(&self, case: Span, n_outside: usize) -> Self {
        let cases = [&self.cases[..], &[case]].concat();
        Self { cases, n_outside, is_combination: self.has_left_case, ..self.clone() }
    }
}

/// Splits an action into its branches. Names are unique.
pub fn branches(program: &Program, action: &Expr) -> Vec<Branch> {
    let start = PartialBranch {
        segments: Vec::new(),
        pending: None,
        params: Vec::new(),
        guards: Vec::new(),
        assigned: Vec::new(),
        span: action.span,
        cases: Vec::new(),
        n_outside: 0,
        has_left_case: false,
        is_combination: false,
    };
    let mut done = Vec::new();
    split(program, start, vec![action.clone()], true, &mut done);
    let mut out: Vec<Branch> = done.into_iter().map(|partial| solve_assignments(program, partial)).collect();
    let mut seen: BTreeMap<String, usize> = BTreeMap::new();
    for branch in &mut out {
        let count = seen.entry(branch.name.clone()).or_default();
        *count += 1;
        if *count > 1 {
            branch.name = format!("{}#{count}", branch.name);
        }
    }
    out
}

/// `work` is the stack of unprocessed conjuncts; `fresh` is true until part of this disjunct is processed.
fn split(
    program: &Program,
    mut partial: PartialBranch,
    mut work: Vec<Expr>,
    mut fresh: bool,
    done: &mut Vec<PartialBranch>,
) {
    use ExprKind as K;
    while let Some(item) = work.pop() {
        partial.has_left_case |= work.len() < partial.n_outside;
        if !expr::mentions_next(program, &item) {
            partial.guards.push(item);
            fresh = false;
            continue;
        }
        match &item.kind {
            K::And(items) => {
                name_by_position(&mut partial, fresh, items.len() > 1);
                fresh = fresh && items.len() == 1;
                work.extend(items.iter().rev().cloned());
            }
            K::Or(items) => {
                for (position, disjunct) in items.iter().enumerate() {
                    let mut fork = partial.fork(disjunct.span, work.len());
                    fork.pending = Some((position + 1).to_string());
                    fork.span = disjunct.span;
                    let mut rest = work.clone();
                    rest.push(disjunct.clone());
                    split(program, fork, rest, true, done);
                }
                return;
            }
            K::Quantifier(Quantifier::Exists, binders, body) => {
                let mut map = BTreeMap::new();
                for binder in binders {
                    let name = program.fresh_constant(binder.local);
                    let K::Local(local) = name.kind else { unreachable!("a rigid name is a local") };
                    partial.params.push(local);
                    if let Some(domain) = &binder.domain {
                        partial.guards.push(expr::is_in(&name, domain));
                    }
                    map.insert(binder.local, name);
                }
                work.push(expr::substitute(program, body, &map));
            }
            K::If(condition, then, otherwise) => {
                name_by_position(&mut partial, fresh, true);
                let negated = expr::not(condition);
                for (name, guard, part) in [("then", condition, then), ("else", &negated, otherwise)] {
                    let mut fork = partial.fork(part.span, work.len());
                    fork.segments.push(name.to_owned());
                    fork.guards.push(guard.clone());
                    let mut rest = work.clone();
                    rest.push(part.clone());
                    split(program, fork, rest, false, done);
                }
                return;
            }
            K::Apply(operator, args, time)
                if !program.is_opaque(*operator) || may_assign(program, *operator, args, &partial) =>
            {
                if fresh && partial.pending.is_some() {
                    let definition = &program.module.operators[*operator];
                    partial.segments.push(definition.name.clone());
                    partial.pending = None;
                    partial.span = definition.span;
                }
                work.push(program.unfold(*operator, args, *time));
            }
            K::Equal(left, right) | K::Iff(left, right) => {
                fresh = false;
                let assigned = |left: &Expr, right: &Expr| match left.kind {
                    K::Variable(id, Time::Next) if !reads_next(program, right, id) => {
                        Some((id, right.clone()))
                    }
                    _ => None,
                };
                match assigned(left, right).or_else(|| assigned(right, left)) {
                    Some((id, _)) if partial.assigned.iter().any(|(other, _)| *other == id) => {
                        partial.guards.push(item);
                    }
                    Some(assignment) => partial.assigned.push(assignment),
                    None => partial.guards.push(item),
                }
            }
            K::Unchanged(of) => {
                fresh = false;
                add_unchanged(program, of, &mut partial);
            }
            K::ActionBox(..) => work.extend(expr::with_primes(program, &item)),
            _ => {
                fresh = false;
                partial.guards.push(item);
            }
        }
    }
    name_by_position(&mut partial, true, true);
    done.push(partial);
}

/// Whether a predicate may assign a variable through a parameter, as in `Drop(queue', queue)`.
fn may_assign(program: &Program, operator: OperatorId, args: &[Expr], partial: &PartialBranch) -> bool {
    let is_unassigned = |arg: &Expr| match arg.kind {
        ExprKind::Variable(id, Time::Next) => partial.assigned.iter().all(|(other, _)| *other != id),
        _ => false,
    };
    !program.is_recursive(operator) && args.iter().any(is_unassigned)
}

/// Names a disjunct by its position, once it is known not to be an operator application.
fn name_by_position(partial: &mut PartialBranch, fresh: bool, now: bool) {
    if fresh
        && now
        && let Some(position) = partial.pending.take()
    {
        partial.segments.push(position);
    }
}

fn reads_next(program: &Program, expr: &Expr, variable: VariableId) -> bool {
    let mut next = BTreeSet::new();
    expr::reads(program, expr, Time::Next, &mut next);
    next.contains(&variable)
}

fn add_unchanged(program: &Program, of: &Expr, partial: &mut PartialBranch) {
    match &of.kind {
        ExprKind::Tuple(items) | ExprKind::Sequence(items) => {
            for item in items {
                add_unchanged(program, item, partial);
            }
        }
        ExprKind::Variable(id, Time::Now) if partial.assigned.iter().all(|(other, _)| other != id) => {
            partial.assigned.push((*id, of.clone()));
        }
        ExprKind::Apply(operator, args, Time::Now) if !program.is_opaque(*operator) => {
            add_unchanged(program, &program.unfold(*operator, args, Time::Now), partial);
        }
        _ => partial.guards.push(expr::equal(&expr::prime(program, of), of)),
    }
}

/// Substitutes the assignments into each other: `x' = y' + 1 /\ y' = 2` gives `x' = 2 + 1`. A cyclic
/// assignment becomes a guard.
fn solve_assignments(program: &Program, mut partial: PartialBranch) -> Branch {
    let mut next: BTreeMap<VariableId, Expr> = BTreeMap::new();
    let equations = std::mem::take(&mut partial.assigned);
    for (id, value) in &equations {
        let id = *id;
        let value = substitute_next_values(program, value, &next);
        if reads_next(program, &value, id) {
            let symbol = &program.module.variables[id];
            let primed = Expr::new(ExprKind::Variable(id, Time::Next), symbol.sort.clone(), value.span);
            partial.guards.push(expr::equal(&primed, &value));
            continue;
        }
        let single = BTreeMap::from([(id, value.clone())]);
        for other in next.values_mut() {
            *other = substitute_next_values(program, other, &single);
        }
        next.insert(id, value);
    }
    let name =
        if partial.segments.is_empty() { UNNAMED_BRANCH.to_owned() } else { partial.segments.join(".") };
    let combined = if partial.is_combination { partial.cases } else { Vec::new() };
    Branch {
        is_stuttering_step: false,
        name,
        params: partial.params,
        guards: partial.guards,
        next,
        equations,
        span: partial.span,
        combined,
    }
}

/// Replaces `x'` by its value, unfolding the operators that read it: `Op'`, or `d` in `LET d == x' IN ...`.
pub(crate) fn substitute_next_values(
    program: &Program,
    expr: &Expr,
    next: &BTreeMap<VariableId, Expr>,
) -> Expr {
    if !expr.has(Form::State) {
        return expr.clone();
    }
    let reads_assigned = |operator: OperatorId, time: Time| {
        let inside = if time == Time::Next { Time::Now } else { Time::Next };
        !program.is_recursive(operator)
            && program.support(operator, inside).iter().any(|id| next.contains_key(id))
    };
    match &expr.kind {
        ExprKind::Variable(id, Time::Next) => next.get(id).cloned().unwrap_or_else(|| expr.clone()),
        ExprKind::Apply(operator, args, time) if reads_assigned(*operator, *time) => {
            substitute_next_values(program, &program.unfold(*operator, args, *time), next)
        }
        _ => expr::map_children(expr, &mut |child| substitute_next_values(program, child, next)),
    }
}

/// The next-state value, across a branch, of an opaque operator: one that is not unfolded, but stays a
/// symbol.
#[derive(Clone, Debug)]
pub enum NextValue {
    /// The branch does not change its value.
    Same,
    /// Its next-state value as a *template*, an expression over its parameters, with its current value as a
    /// disjunct or conjunct.
    Template(Expr),
    /// Neither: `Op'` is a separate symbol, with this rewritten definition over the parameters. `premises`
    /// are the domain memberships under which the definition could be simplified.
    Opaque {
        /// The rewritten body in the next state.
        body: Expr,
        /// Memberships of parameters in domains of functions, and inclusions in them.
        premises: Vec<Expr>,
        /// Whether the body is a template, as in [`NextValue::Template`], under these premises.
        is_template: bool,
    },
}

/// For each opaque operator, the premises and the template of its next-state value.
pub(crate) type Templates = BTreeMap<OperatorId, (Vec<Expr>, Expr)>;

/// Expresses next-state expressions in terms of the current state, across one branch.
pub struct Step<'a> {
    /// The program.
    pub program: &'a Program,
    /// The branch.
    pub branch: &'a Branch,
    /// The known facts about the current state and the branch's parameters.
    pub known: &'a Known,
    next_value: RefCell<BTreeMap<OperatorId, NextValue>>,
    /// The well-definedness conditions that rewriting has proved of this step. The premises of a liveness proof
    /// share most of theirs.
    pub(crate) closed_conditions: RefCell<IndexSet<AlphaEquivalent>>,
}

impl<'a> Step<'a> {
    /// A step across a branch.
    pub fn new(program: &'a Program, branch: &'a Branch, known: &'a Known) -> Self {
        Self { program, branch, known, next_value: RefCell::default(), closed_conditions: RefCell::default() }
    }

    /// Substitutes the next values of variables and opaque operators. The result is not rewritten.
    pub fn substitute_next(&self, expr: &Expr) -> Expr {
        self.substitute_next_under(expr, self.known)
    }

    /// Like [`Step::substitute_next`], with other known facts. Bound variables are assumed to be in their
    /// domains.
    fn substitute_next_under(&self, expr: &Expr, known: &Known) -> Expr {
        if !expr.has(Form::State) && !expr.has(Form::Binder) {
            return expr.clone();
        }
        match &expr.kind {
            ExprKind::Variable(id, Time::Next) => {
                self.branch.next.get(id).cloned().unwrap_or_else(|| expr.clone())
            }
            ExprKind::Apply(operator, args, Time::Next) => {
                let args: Vec<Expr> = args.iter().map(|arg| self.substitute_next_under(arg, known)).collect();
                if !self.program.is_opaque(*operator) {
                    return self
                        .substitute_next_under(&self.program.unfold(*operator, &args, Time::Next), known);
                }
                let at = |time| {
                    Expr::new(ExprKind::Apply(*operator, args.clone(), time), expr.sort.clone(), expr.span)
                };
                let params = self.program.module.operators[*operator].params.iter().copied();
                let map = params.zip(args.iter().cloned()).collect();
                let of_args = |template: &Expr| expr::substitute(self.program, template, &map);
                let is_known =
                    |premise: &Expr| expr::is_bool(&rewrite(self.program, known, &of_args(premise)), true);
                match self.next_value(*operator) {
                    NextValue::Same => at(Time::Now),
                    NextValue::Template(template) => of_args(&template),
                    NextValue::Opaque { body, premises, is_template: true }
                        if premises.iter().all(is_known) =>
                    {
                        of_args(&body)
                    }
                    NextValue::Opaque { .. } => at(Time::Next),
                }
            }
            // An action's primes are in its body.
            ExprKind::Apply(operator, args, Time::Now) if self.program.is_action(*operator) => {
                self.substitute_next_under(&self.program.unfold(*operator, args, Time::Now), known)
            }
            _ => match expr::with_primes(self.program, expr) {
                Some(primed) => self.substitute_next_under(&primed, known),
                None if expr.binders().is_empty() => {
                    expr::map_children(expr, &mut |child| self.substitute_next_under(child, known))
                }
                None => {
                    let mut within = known.clone();
                    for binder in expr.binders() {
                        let Some(domain) = &binder.domain else { continue };
                        let name = self.program.local_expr(binder.local);
                        let domain = self.substitute_next_under(domain, known);
                        within.assume(&expr::is_in(&name, &rewrite(self.program, known, &domain)));
                    }
                    expr::map_children(expr, &mut |child| self.substitute_next_under(child, &within))
                }
            },
        }
    }

    /// The step of the recorded derivation (trail) for the substitution that turned `formula` into `forward`,
    /// with the next values of the variables and opaque operators in it. `None` unless trails are recorded.
    pub(crate) fn substitution_move(&self, formula: &Expr, forward: &Expr) -> Option<Move> {
        if !self.program.has_trails() {
            return None;
        }
        let mut step_move = Move::new(Rule::Step, formula, forward, self.known.formulas());
        let mut read = BTreeSet::new();
        expr::reads(self.program, formula, Time::Next, &mut read);
        for id in read.into_iter().filter(|id| !self.branch.keeps(*id)) {
            let symbol = &self.program.module.variables[id];
            let Some(value) = self.branch.next.get(&id) else { continue };
            let next = Expr::new(ExprKind::Variable(id, Time::Next), symbol.sort.clone(), value.span);
            step_move.justification.push(Move::new(Rule::Value(id), &next, value, &[]));
        }
        let mut operators = BTreeSet::new();
        expr::any(formula, &mut |node| {
            if let ExprKind::Apply(operator, _, Time::Next) = node.kind {
                operators.insert(operator);
            }
            false
        });
        let templates = self.templates();
        for operator in operators {
            let Some((premises, template)) = templates.get(&operator) else { continue };
            let next = self.program.applied(operator, Time::Next);
            step_move.justification.push(Move::new(Rule::Template(operator), &next, template, premises));
        }
        Some(step_move)
    }

    /// The next-state value of an opaque operator; memoized.
    pub fn next_value(&self, operator: OperatorId) -> NextValue {
        if let Some(found) = self.next_value.borrow().get(&operator) {
            return found.clone();
        }
        let computed = self.compute_next_value(operator);
        self.next_value.borrow_mut().insert(operator, computed.clone());
        computed
    }

    /// The templates computed so far, with their premises, including those of unchanged operators.
    pub(crate) fn templates(&self) -> Templates {
        let found = self.next_value.borrow();
        let template = |(operator, after): (&OperatorId, &NextValue)| match after {
            NextValue::Same => Some((*operator, (Vec::new(), self.program.applied(*operator, Time::Now)))),
            NextValue::Template(template) => Some((*operator, (Vec::new(), template.clone()))),
            NextValue::Opaque { body, premises, is_template: true } => {
                Some((*operator, (premises.clone(), body.clone())))
            }
            NextValue::Opaque { .. } => None,
        };
        found.iter().filter_map(template).collect()
    }

    fn compute_next_value(&self, operator: OperatorId) -> NextValue {
        let program = self.program;
        if program.support(operator, Time::Now).iter().all(|id| self.branch.keeps(*id)) {
            return NextValue::Same;
        }
        if program.is_recursive(operator) {
            // It equals its body only if it terminates, so its next value is left to its equations.
            let body = program.applied(operator, Time::Next);
            return NextValue::Opaque { body, premises: Vec::new(), is_template: false };
        }
        let definition = &program.module.operators[operator];
        let now = rewrite(program, self.known, &definition.body);
        let forward = self.substitute_next(&expr::prime(program, &definition.body));
        let next = rewrite(program, self.known, &forward);
        if is_alpha_equivalent(&now, &next) {
            return NextValue::Same;
        }
        let current = program.applied(operator, Time::Now);
        if let Some(template) = growth_template(&current, &now, &next) {
            return NextValue::Template(template);
        }
        let premises = self.needed_domains(&next);
        if premises.is_empty() {
            return NextValue::Opaque { body: next, premises, is_template: false };
        }
        // Under the premises, the operator may be unchanged or may just gain disjuncts or conjuncts.
        let mut known = self.known.clone();
        for premise in &premises {
            known.assume(premise);
        }
        let now = rewrite(program, &known, &definition.body);
        let forward = self.substitute_next_under(&expr::prime(program, &definition.body), &known);
        let next = rewrite(program, &known, &forward);
        let template = if is_alpha_equivalent(&now, &next) {
            Some(current)
        } else {
            growth_template(&current, &now, &next)
        };
        let is_template = template.is_some();
        NextValue::Opaque { body: template.unwrap_or(next), premises, is_template }
    }

    /// The domain memberships and inclusions of parameters that rewriting needs in order to reduce function
    /// applications: of function literals and updates in `body`, and of those in its opaque operators.
    fn needed_domains(&self, body: &Expr) -> Vec<Expr> {
        let mut wanted = NeededDomains {
            step: self,
            params: expr::free_locals(body),
            enclosing: Vec::new(),
            found: BTreeMap::new(),
        };
        wanted.visit(body);
        wanted.found.into_values().collect()
    }
}

/// The traversal of [`Step::needed_domains`].
struct NeededDomains<'a> {
    step: &'a Step<'a>,
    params: BTreeSet<LocalId>,
    /// The enclosing binders.
    enclosing: Vec<Binder>,
    found: BTreeMap<lang::typed::alpha::Key, Expr>,
}

impl NeededDomains<'_> {
    fn visit(&mut self, node: &Expr) {
        let program = self.step.program;
        match &node.kind {
            ExprKind::Index(function, argument)
                if matches!(function.kind, ExprKind::Except(..) | ExprKind::Function(..)) =>
            {
                let sort = lang::sort::Sort::Set(argument.sort.clone().into());
                let domain = Expr::new(ExprKind::Domain(function.clone()), sort, node.span);
                self.add(&expr::is_in(argument, &domain));
            }
            ExprKind::Apply(operator, args, Time::Next) if program.is_opaque(*operator) => {
                if let NextValue::Opaque { premises, .. } = self.step.next_value(*operator) {
                    let params = program.module.operators[*operator].params.iter().copied();
                    let map = params.zip(args.iter().cloned()).collect();
                    for premise in &premises {
                        self.add(&expr::substitute(program, premise, &map));
                    }
                }
            }
            _ => {}
        }
        let n_around = self.enclosing.len();
        self.enclosing.extend_from_slice(node.binders());
        node.for_each_child(&mut |child| self.visit(child));
        self.enclosing.truncate(n_around);
    }

    /// Adds a membership. For a variable bound inside the body, adds it for all members of that variable's
    /// domain.
    fn add(&mut self, member: &Expr) {
        let program = self.step.program;
        let mut member = rewrite(program, self.step.known, member);
        let binder = match &member.kind {
            ExprKind::In(element, _) => match element.kind {
                ExprKind::Local(id) => self.enclosing.iter().find(|binder| binder.local == id),
                _ => None,
            },
            _ => None,
        };
        if let Some(binder) = binder
            && binder.domain.as_ref().is_some_and(|domain| !expr::free_locals(domain).is_empty())
        {
            let all = expr::quantifier(Quantifier::Forall, vec![binder.clone()], member);
            member = rewrite(program, self.step.known, &all);
        }
        // A domain may depend on variables that are bound inside the body.
        if expr::is_bool(&member, true) || !expr::free_locals(&member).is_subset(&self.params) {
            return;
        }
        self.found.insert(key(&member), member);
    }
}

/// If `next` is `now` with more disjuncts (or more conjuncts), returns `current` joined with the additional
/// ones.
///
/// `\A x \in S : P /\ Q` is read as `(\A x \in S : P) /\ (\A x \in S : Q)`, and `\E` over `\/` likewise.
fn growth_template(current: &Expr, now: &Expr, next: &Expr) -> Option<Expr> {
    fn parts(expr: &Expr, disjunction: bool) -> Vec<Expr> {
        match &expr.kind {
            ExprKind::Or(items) if disjunction => items.clone(),
            ExprKind::And(items) if !disjunction => items.clone(),
            ExprKind::Quantifier(q, binders, body) if (*q == Quantifier::Exists) == disjunction => {
                let of = |part| expr::quantifier(*q, binders.clone(), part);
                parts(body, disjunction).into_iter().map(of).collect()
            }
            _ => vec![expr.clone()],
        }
    }
    for disjunction in [true, false] {
        let old: BTreeSet<_> = parts(now, disjunction).iter().map(key).collect();
        let new = parts(next, disjunction);
        let found: BTreeSet<_> = new.iter().map(key).collect();
        if new.len() > old.len() && old.is_subset(&found) {
            let rest = new.into_iter().filter(|part| !old.contains(&key(part)));
            let all = std::iter::once(current.clone()).chain(rest);
            return Some(if disjunction { expr::or(all, next.span) } else { expr::and(all, next.span) });
        }
    }
    None
}
