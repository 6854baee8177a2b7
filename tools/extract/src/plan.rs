//! Turns an action into a guarded command of one node: an order in which to bind its variables, test its
//! guards, and compute its effect.
//!
//! Invariant: each path to a [`Plan::Step`] tests every guard of one branch of the action, and the domain of
//! every variable. So the way in which a variable gets its value affects only which steps are found.

use std::collections::BTreeSet;

use lang::sort::Sort;
use lang::source::Span;
use lang::typed::{Binder, Expr, ExprKind, LocalId, Quantifier, Time, VariableId};
use vcgen::expr::{and, any, equal, free_locals, map_children, not};

use crate::inline::{
    Inliner, assignment, conjuncts, constrained, element_sort, equation, equations, is_local, is_variable,
    variables, visit,
};
use crate::layout::{Layout, SetChange};
use crate::spec::Disjunct;
use crate::{Outcome, not_executable, not_local};

/// An action of one role.
pub(crate) struct Action {
    pub(crate) name: String,
    pub(crate) span: Span,
    pub(crate) role_idx: usize,
    /// The node that takes the step, unless the role has only one.
    pub(crate) node: Option<LocalId>,
    /// The variables whose values the caller supplies.
    pub(crate) inputs: Vec<LocalId>,
    /// The input that is a message from the network, if it is the only input.
    pub(crate) received: Option<LocalId>,
    /// The parameters of its definition and the message that it receives, with their values.
    pub(crate) arguments: Vec<(String, Expr)>,
    pub(crate) plan: Plan,
}

/// A search for a step, with backtracking.
pub(crate) enum Plan {
    /// Continues if the guard holds.
    Check(Expr, Box<Plan>),
    /// Continues with a value from the variable's domain.
    Bind(Binder, Source, Box<Plan>),
    /// Tries each in turn.
    Either(Vec<Plan>),
    /// Succeeds.
    Step(Effect),
}

/// The origin of a variable's value.
pub(crate) enum Source {
    /// The node itself, or an input.
    Given,
    /// A candidate.
    Value(Expr),
    /// Each member of the domain.
    Search,
}

/// The changes of a step.
#[derive(Default)]
pub(crate) struct Effect {
    /// The whole next value of each variable of the role that may change.
    pub(crate) writes: Vec<(VariableId, Expr)>,
    /// The sets of messages that are sent.
    pub(crate) sent: Vec<Expr>,
    /// The sets of messages that are removed, before the others are sent.
    pub(crate) removed: Vec<Expr>,
}

impl Plan {
    /// The effects of all paths.
    pub(crate) fn effects(&self) -> Vec<&Effect> {
        match self {
            Self::Check(_, rest) | Self::Bind(_, _, rest) => rest.effects(),
            Self::Either(branches) => branches.iter().flat_map(Self::effects).collect(),
            Self::Step(effect) => vec![effect],
        }
    }

    /// The domain of a variable that some path binds.
    pub(crate) fn domain_of(&self, local: LocalId) -> Option<&Expr> {
        match self {
            Self::Bind(binder, ..) if binder.local == local => binder.domain.as_ref(),
            Self::Check(_, rest) | Self::Bind(_, _, rest) => rest.domain_of(local),
            Self::Either(branches) => branches.iter().find_map(|branch| branch.domain_of(local)),
            Self::Step(_) => None,
        }
    }
}

/// Plans an action. Returns `None` if it belongs to no node: it changes only history, or it uses no node's
/// state and has no node as a parameter. Leaving an action out only removes behaviors.
pub(crate) fn plan_action(
    terms: &mut Inliner<'_>,
    layout: &Layout,
    disjunct: &Disjunct,
) -> Outcome<Option<Action>> {
    let Disjunct { name, span, mut binders, mut arguments, mut body } = disjunct.clone();
    let is_real =
        |it: &Expr| matches!(it.kind, ExprKind::Variable(id, Time::Next) if !layout.history.contains(&id));
    if !any(&body, &mut |node| is_real(node)) {
        return Ok(None);
    }
    let mut given: Vec<LocalId> = binders.iter().map(|binder| binder.local).collect();
    let is_message = |it: &Binder| it.domain.as_ref().is_some_and(|set| is_variable(set, layout.network));
    if let ExprKind::Quantifier(Quantifier::Exists, inner, rest) = &body.clone().kind {
        if let Some(message) = inner.iter().find(|binder| is_message(binder)) {
            given.push(message.local);
            arguments.push((terms.module.locals[message.local].name.clone(), terms.local(message.local)));
        }
        binders.extend(inner.iter().cloned());
        body = rest.clone();
    }
    let Some((role_idx, index)) = find_node(terms, layout, &body, &binders) else { return Ok(None) };
    let mut goals = vec![body];
    let node = index.map(|index| match index.kind {
        ExprKind::Local(id) if binders.iter().any(|binder| binder.local == id) => id,
        _ => {
            let node = terms.fresh("node", index.sort.clone(), index.span);
            if free_locals(&index).iter().all(|id| binders.iter().any(|binder| binder.local == *id)) {
                goals.push(equal(&index, &terms.local(node)));
            }
            binders.insert(0, Binder { local: node, domain: layout.roles[role_idx].nodes.clone() });
            node
        }
    });
    given.retain(|id| Some(*id) != node);
    let messages: Vec<LocalId> = binders.iter().filter(|it| is_message(it)).map(|it| it.local).collect();
    let mut planner = Planner { terms, layout, node, inputs: given };
    let plan = planner.plan(Pending { unbound: binders, ..Pending::default() }, goals)?;
    let inputs = planner.inputs;
    let received = inputs.first().copied().filter(|id| inputs.len() == 1 && messages.contains(id));
    Ok(Some(Action { name, span, role_idx, node, inputs, received, arguments, plan }))
}

/// Guesses the role of an action and the expression for its node: from the first write, or else the first
/// read, or else a parameter.
fn find_node(
    terms: &Inliner<'_>,
    layout: &Layout,
    body: &Expr,
    binders: &[Binder],
) -> Option<(usize, Option<Expr>)> {
    let mut accesses = Vec::new();
    collect_accesses(layout, body, &mut accesses);
    accesses.sort_by_key(|access| (!access.is_write, access.index.is_none()));
    let parameter = |role_idx: usize| {
        let nodes = layout.roles[role_idx].nodes.as_ref()?;
        let has_role = |it: &&Binder| it.domain.as_ref().is_some_and(|set| terms.is_same(set, nodes));
        binders.iter().find(has_role).map(|binder| terms.local(binder.local))
    };
    let Some(first) = accesses.first() else {
        return (0..layout.roles.len()).find_map(|role_idx| Some((role_idx, Some(parameter(role_idx)?))));
    };
    let Some(nodes) = &layout.roles[first.role_idx].nodes else { return Some((first.role_idx, None)) };
    // Without an index, any node will do: the access is rejected later.
    let anyone = Expr::new(ExprKind::Bool(true), element_sort(&nodes.sort).clone(), nodes.span);
    Some((first.role_idx, first.index.clone().or_else(|| parameter(first.role_idx)).or(Some(anyone))))
}

/// A use of a node's variable.
struct Access {
    role_idx: usize,
    index: Option<Expr>,
    is_write: bool,
}

fn collect_accesses(layout: &Layout, expr: &Expr, found: &mut Vec<Access>) {
    let changed = constrained(expr);
    if matches!(expr.kind, ExprKind::Unchanged(_))
        || !changed.is_empty() && changed.is_subset(&layout.history)
    {
        return;
    }
    let access = match (assignment(expr), &expr.kind) {
        (Some((id, value)), _) if is_variable(value, id) => return,
        (Some((id, value)), _) => match &value.kind {
            ExprKind::Except(_, index, _) => Some((id, Some(index), true)),
            _ => Some((id, None, true)),
        },
        (None, ExprKind::Index(function, index)) => match function.kind {
            ExprKind::Variable(id, _) => Some((id, Some(index), false)),
            _ => None,
        },
        (None, ExprKind::Variable(id, _)) => Some((*id, None, false)),
        _ => None,
    };
    if let Some((id, index, is_write)) = access
        && let Some(role_idx) = layout.role_of(id)
    {
        found.push(Access { role_idx, index: index.cloned(), is_write });
    }
    expr.for_each_child(&mut |child| collect_accesses(layout, child, found));
}

/// The part of an action that is not yet planned.
#[derive(Clone, Default)]
struct Pending {
    unbound: Vec<Binder>,
    guards: Vec<Expr>,
    /// Disjunctions and conditionals of actions.
    branching: Vec<Expr>,
    assignments: Vec<(VariableId, Expr)>,
    /// The variables whose next value is already determined.
    determined: BTreeSet<VariableId>,
}

impl Pending {
    /// Whether all free variables of an expression have values, except perhaps `but`.
    fn is_ready(&self, expr: &Expr, but: Option<LocalId>) -> bool {
        let free = free_locals(expr);
        self.unbound.iter().all(|binder| Some(binder.local) == but || !free.contains(&binder.local))
    }
}

struct Planner<'a, 's> {
    terms: &'a mut Inliner<'s>,
    layout: &'a Layout,
    node: Option<LocalId>,
    inputs: Vec<LocalId>,
}

impl Planner<'_, '_> {
    /// Plans `pending` together with further conjuncts.
    fn plan(&mut self, mut pending: Pending, goals: Vec<Expr>) -> Outcome<Plan> {
        for goal in goals {
            self.add_conjunct(&mut pending, &goal)?;
        }
        let ready: Vec<Binder> = (pending.unbound.iter())
            .filter(|binder| binder.domain.as_ref().is_none_or(|domain| pending.is_ready(domain, None)))
            .cloned()
            .collect();
        let is_given = |it: &&Binder| Some(it.local) == self.node || self.inputs.contains(&it.local);
        if let Some(binder) = ready.iter().find(is_given) {
            return self.bind(pending, binder, Source::Given);
        }
        // A tag is tested first, because it decides which other fields a record has.
        let testable = pending.guards.iter().enumerate().filter(|(_, guard)| pending.is_ready(guard, None));
        if let Some((position, _)) = testable.min_by_key(|(_, guard)| !is_tag_test(guard)) {
            let guard = pending.guards.remove(position);
            return Ok(Plan::Check(guard, Box::new(self.plan(pending, Vec::new())?)));
        }
        let found = (ready.iter().find_map(|it| Some((it, Source::Value(defining_value(&pending, it)?)))))
            .or_else(|| ready.iter().find(|it| is_searched(it)).map(|it| (it, Source::Search)));
        if let Some((binder, source)) = found {
            return self.bind(pending, binder, source);
        }
        for binder in &ready {
            let is_ready = |expr: &Expr| pending.is_ready(expr, Some(binder.local));
            if let Some(set) = greatest_set(self.terms, self.layout, binder, &pending.guards, &is_ready) {
                return self.bind(pending, binder, Source::Value(set));
            }
        }
        let is_existential = |it: &Expr| matches!(it.kind, ExprKind::Quantifier(Quantifier::Exists, ..));
        if let Some(position) = pending.guards.iter().position(is_existential) {
            // An equation for an unbound variable may be inside.
            let guard = pending.guards.remove(position);
            let ExprKind::Quantifier(_, binders, body) = &guard.kind else { unreachable!("just tested") };
            pending.unbound.extend(binders.iter().cloned());
            return self.plan(pending, vec![body.clone()]);
        }
        if !pending.branching.is_empty() {
            let branches = match &pending.branching.remove(0).kind {
                ExprKind::If(test, yes, no) => {
                    vec![vec![test.clone(), yes.clone()], vec![not(test), no.clone()]]
                }
                ExprKind::Implies(test, yes) => vec![vec![test.clone(), yes.clone()], vec![not(test)]],
                ExprKind::Or(items) => items.iter().map(|item| vec![item.clone()]).collect(),
                _ => unreachable!("only these forms branch"),
            };
            let plans = branches.into_iter().map(|goals| self.plan(pending.clone(), goals));
            return Ok(Plan::Either(plans.collect::<Outcome<_>>()?));
        }
        if let Some(binder) = ready.first() {
            self.inputs.push(binder.local);
            return self.bind(pending, binder, Source::Given);
        }
        self.effect(pending).map(Plan::Step)
    }

    fn bind(&mut self, mut pending: Pending, binder: &Binder, source: Source) -> Outcome<Plan> {
        pending.unbound.retain(|other| other.local != binder.local);
        Ok(Plan::Bind(binder.clone(), source, Box::new(self.plan(pending, Vec::new())?)))
    }

    fn add_conjunct(&mut self, pending: &mut Pending, conjunct: &Expr) -> Outcome<()> {
        let changed = constrained(conjunct);
        if let ExprKind::And(items) = &conjunct.kind {
            return items.iter().try_for_each(|item| self.add_conjunct(pending, item));
        } else if changed.is_empty() {
            pending.guards.push(conjunct.clone());
            return Ok(());
        } else if let Some((variable, value)) = assignment(conjunct) {
            if !self.layout.history.contains(&variable) && !is_variable(value, variable) {
                pending.assignments.push((variable, value.clone()));
            }
        } else if !(is_total(conjunct)
            && (changed.is_subset(&self.layout.history) || matches!(conjunct.kind, ExprKind::Unchanged(_))))
        {
            return self.add_compound(pending, conjunct);
        }
        if let Some(twice) = changed.intersection(&pending.determined).next() {
            let message = format!("`{}` gets a second next value", self.terms.module.variables[*twice].name);
            return Err(not_executable(message, conjunct.span, "assign each variable once in each branch"));
        }
        pending.determined.extend(changed);
        Ok(())
    }

    fn add_compound(&mut self, pending: &mut Pending, action: &Expr) -> Outcome<()> {
        match &action.kind {
            ExprKind::Quantifier(Quantifier::Exists, binders, body)
                if binders
                    .iter()
                    .filter_map(|it| it.domain.as_ref())
                    .all(|it| constrained(it).is_empty()) =>
            {
                pending.unbound.extend(binders.iter().cloned());
                return self.add_conjunct(pending, body);
            }
            ExprKind::In(next, set)
                if matches!(next.kind, ExprKind::Variable(_, Time::Next)) && constrained(set).is_empty() =>
            {
                let local = self.terms.fresh("choice", next.sort.clone(), next.span);
                pending.unbound.push(Binder { local, domain: Some(set.clone()) });
                return self.add_conjunct(pending, &equal(next, &self.terms.local(local)));
            }
            ExprKind::If(test, ..) | ExprKind::Implies(test, _) if constrained(test).is_empty() => {}
            ExprKind::Or(_) => {}
            _ => {
                let help = "give each variable its next value by `x' = e`, without primes in `e`";
                return Err(not_executable("this use of a next value cannot be executed", action.span, help));
            }
        }
        pending.branching.push(action.clone());
        Ok(())
    }

    fn effect(&self, pending: Pending) -> Outcome<Effect> {
        let mut effect = Effect::default();
        for (variable, value) in pending.assignments {
            if variable != self.layout.network {
                effect.writes.push((variable, value));
            } else if let Some(change) = SetChange::of(&value, variable) {
                (effect.sent, effect.removed) = (change.added, change.removed);
            } else {
                let name = &self.terms.module.variables[variable].name;
                let help =
                    format!("write `{name}' = {name} \\cup ...` or `{name}' = ({name} \\ {{m}}) \\cup ...`");
                return Err(not_local(
                    format!("a node can only add and remove single messages of `{name}`"),
                    value.span,
                    &help,
                ));
            }
        }
        Ok(effect)
    }
}

/// Whether a variable's domain is searched. A choice from any other constant set is an input.
fn is_searched(binder: &Binder) -> bool {
    binder.domain.as_ref().is_some_and(|domain| {
        let is_constant = variables(domain).is_empty() && free_locals(domain).is_empty();
        is_enumerable(domain) && !is_constant
    })
}

/// Whether a formula only assigns, so that in every state some next values satisfy it.
fn is_total(action: &Expr) -> bool {
    match &action.kind {
        ExprKind::Unchanged(inner) => {
            let mut has_only_variables = true;
            visit(inner, &mut |it| {
                has_only_variables &=
                    matches!(it.kind, ExprKind::Tuple(_) | ExprKind::Sequence(_) | ExprKind::Variable(..));
            });
            has_only_variables
        }
        ExprKind::If(test, yes, no) => constrained(test).is_empty() && is_total(yes) && is_total(no),
        ExprKind::And(items) => {
            let n_assigned: usize = items.iter().map(|item| constrained(item).len()).sum();
            items.iter().all(is_total) && n_assigned == constrained(action).len()
        }
        _ => assignment(action).is_some(),
    }
}

fn is_tag_test(guard: &Expr) -> bool {
    equation(guard).is_some_and(|[left, right]| {
        matches!(&left.kind, ExprKind::Field(record, _) if matches!(record.kind, ExprKind::Local(_)))
            && matches!(right.kind, ExprKind::Str(_))
    })
}

/// The value that a guard `x = e` gives to a variable.
fn defining_value(pending: &Pending, binder: &Binder) -> Option<Expr> {
    let sides = equations(&pending.guards);
    let mut values = sides.filter(|(name, _)| is_local(name, binder.local)).map(|(_, value)| value);
    values.find(|value| pending.is_ready(value, None)).cloned()
}

/// Whether the generated code may list the members of a set. It never lists a set of sets that is a constant
/// or a power set.
pub(crate) fn is_enumerable(set: &Expr) -> bool {
    match &set.kind {
        ExprKind::Constant(_) | ExprKind::ConstantApply(..) => {
            !matches!(element_sort(&set.sort), Sort::Set(_))
        }
        ExprKind::Builtin(_)
        | ExprKind::Powerset(_)
        | ExprKind::RecordSet(..)
        | ExprKind::FunctionSet(..)
        | ExprKind::SequenceSet(_)
        | ExprKind::Product(_) => false,
        ExprKind::SetFilter(binder, _) => binder.domain.as_ref().is_some_and(is_enumerable),
        ExprKind::Minus(left, _) | ExprKind::Intersect(left, _) => is_enumerable(left),
        ExprKind::Union(left, right) => is_enumerable(left) && is_enumerable(right),
        _ => true,
    }
}

/// A candidate for a set variable `Q`, such as a quorum: the greatest set that satisfies the guards
/// `\A a \in Q : P` and `Q \subseteq S`. Returns `None` until these guards are ready.
fn greatest_set(
    terms: &Inliner<'_>,
    layout: &Layout,
    binder: &Binder,
    guards: &[Expr],
    is_ready: &dyn Fn(&Expr) -> bool,
) -> Option<Expr> {
    let sort = &terms.module.locals[binder.local].sort;
    let Sort::Set(element) = sort else { return None };
    let mut bound = match &binder.domain.as_ref()?.kind {
        ExprKind::Powerset(set) if is_enumerable(set) => Some(set.clone()),
        _ => None,
    };
    let mut filters = Vec::new();
    for guard in guards {
        let limit = match &guard.kind {
            ExprKind::SubsetEq(part, whole) if is_local(part, binder.local) => {
                bound = Some(whole.clone());
                whole
            }
            ExprKind::Quantifier(Quantifier::Forall, members, body)
                if members.len() == 1
                    && members[0].domain.as_ref().is_some_and(|set| is_local(set, binder.local)) =>
            {
                filters.push((members[0].local, body.clone()));
                body
            }
            _ => continue,
        };
        if !is_ready(limit) || free_locals(limit).contains(&binder.local) {
            return None;
        }
    }
    // A set that no guard limits is an open choice, unless it is taken from the node's state.
    if filters.is_empty() && bound.as_ref().is_none_or(|set| variables(set).is_empty()) {
        return None;
    }
    let all = bound.or_else(|| layout.nodes_of_sort(element).cloned())?;
    Some(filters.into_iter().fold(all, |set, (local, test)| {
        let span = test.span;
        Expr::new(ExprKind::SetFilter(Binder { local, domain: Some(set) }, test), sort.clone(), span)
    }))
}

/// A guard that implies this one, in which each existential quantifier over sets that cannot be listed tries
/// only [`greatest_set`]. Only positive occurrences are replaced.
pub(crate) fn with_greatest_sets(terms: &Inliner<'_>, layout: &Layout, guard: &Expr) -> Expr {
    let strengthen = |inner: &Expr| with_greatest_sets(terms, layout, inner);
    let rebuilt = |kind| Expr::new(kind, Sort::Bool, guard.span);
    match &guard.kind {
        ExprKind::And(_) | ExprKind::Or(_) => map_children(guard, &mut |item| strengthen(item)),
        ExprKind::Implies(test, then) => rebuilt(ExprKind::Implies(test.clone(), strengthen(then))),
        ExprKind::Quantifier(quantifier, binders, body) => {
            let (mut binders, mut goals) = (binders.clone(), conjuncts(&strengthen(body)));
            let last = binders.last_mut().expect("a quantifier binds a variable");
            if *quantifier == Quantifier::Exists
                && let Some(domain) = last.domain.clone().filter(|domain| !is_enumerable(domain))
                && let Some(set) = greatest_set(terms, layout, last, &goals, &|_| true)
            {
                goals.splice(0..0, terms.membership(last));
                last.domain = Some(Expr::new(ExprKind::SetEnum(vec![set]), domain.sort.clone(), domain.span));
            }
            rebuilt(ExprKind::Quantifier(*quantifier, binders, and(goals, body.span)))
        }
        _ => guard.clone(),
    }
}
