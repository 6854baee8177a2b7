//! Checks that no node uses a message that another node may remove (`docs/soundness/extraction.md`).
//!
//! A node learns only of its own removals. So each use of the network is described by a [`Pattern`], and must
//! either differ from each removal in a tag, or belong to the same node.

use std::collections::{BTreeMap, BTreeSet};
use std::sync::Arc;

use lang::source::Span;
use lang::typed::{Binder, Expr, ExprKind, LocalId, Quantifier};

use crate::inline::{conjuncts, equations, is_local, is_variable, mentions};
use crate::plan::{Action, Effect, Plan};
use crate::{Outcome, System, not_local};

/// What is known of some messages; by default, nothing.
#[derive(Clone, Default)]
struct Pattern {
    /// The strings that some fields can have.
    tags: BTreeMap<usize, BTreeSet<Arc<str>>>,
    /// The fields that name the node which takes the step.
    addresses: BTreeSet<usize>,
}

/// A place where an action uses or removes messages.
struct Access<'a> {
    action: &'a Action,
    pattern: Pattern,
    span: Span,
}

/// The uses and removals of all actions.
#[derive(Default)]
struct Accesses<'a> {
    uses: Vec<Access<'a>>,
    removals: Vec<Access<'a>>,
}

/// Fails if one node may use a message that another removes.
pub(crate) fn require_one_owner(system: &System<'_>) -> Outcome<()> {
    let mut found = Accesses::default();
    for action in &system.actions {
        Path { system, action, binders: Vec::new(), guards: Vec::new() }.follow(&action.plan, &mut found);
    }

    for removal in &found.removals {
        if let Some(used) = found.uses.iter().find(|used| may_conflict(used, removal)) {
            let (user, remover) = (&used.action.name, &removal.action.name);
            let message = format!("`{user}` may use a message that another node has removed");
            let help = "test the kind and the recipient of each message, as in \
                        `m.type = \"request\" /\\ m.to = n`";
            let error = not_local(message, used.span, help);
            return Err(Box::new(error.because(removal.span, format!("`{remover}` removes this"))));
        }
    }
    Ok(())
}

fn may_conflict(used: &Access<'_>, removal: &Access<'_>) -> bool {
    let (left, right) = (&used.pattern, &removal.pattern);
    let differs = |(field, tags): (&usize, &BTreeSet<Arc<str>>)| {
        right.tags.get(field).is_some_and(|others| tags.is_disjoint(others))
    };
    let is_same_node = used.action.role_idx == removal.action.role_idx
        && (used.action.node.is_none() || !left.addresses.is_disjoint(&right.addresses));

    !is_same_node && !left.tags.iter().any(differs)
}

/// A path through the plan of an action. If it ends in a step, all its guards are true.
#[derive(Clone)]
struct Path<'a, 's> {
    system: &'a System<'s>,
    action: &'a Action,
    binders: Vec<&'a Binder>,
    guards: Vec<Expr>,
}

impl<'a> Path<'a, '_> {
    fn follow(mut self, plan: &'a Plan, found: &mut Accesses<'a>) {
        match plan {
            Plan::Check(guard, rest) => {
                self.guards.extend(conjuncts(guard));
                self.follow(rest, found);
            }
            Plan::Bind(binder, _, rest) => {
                self.binders.push(binder);
                self.follow(rest, found);
            }
            Plan::Either(branches) => branches.iter().for_each(|branch| self.clone().follow(branch, found)),
            Plan::Step(effect) => self.add_accesses(effect, found),
        }
    }

    fn add_accesses(&self, effect: &Effect, found: &mut Accesses<'a>) {
        let access = |(pattern, span)| Access { action: self.action, pattern, span };

        let mut uses = Vec::new();
        self.binders.iter().for_each(|binder| self.add_binder_uses(binder, &self.guards, &mut uses));
        let values = effect.writes.iter().map(|(_, value)| value).chain(&effect.sent).chain(&effect.removed);
        self.guards.iter().chain(values).for_each(|expr| self.add_uses(expr, &mut uses));
        found.uses.extend(uses.into_iter().map(access));

        for set in &effect.removed {
            found.removals.extend(self.members(set).into_iter().map(|pattern| access((pattern, set.span))));
        }
    }

    /// Adds a pattern for each mention of the network. Messages that do not match it cannot affect the value.
    fn add_uses(&self, expr: &Expr, uses: &mut Vec<(Pattern, Span)>) {
        let is_network = |set: &Expr| is_variable(set, self.system.layout.network);
        let mut add_bound = |binders: &[Binder], tests: &[Expr], body: &Expr| {
            for binder in binders {
                self.add_binder_uses(binder, tests, uses);
            }
            self.add_uses(body, uses);
        };

        match &expr.kind {
            ExprKind::Quantifier(Quantifier::Exists, binders, body) => {
                add_bound(binders, &conjuncts(body), body);
            }
            ExprKind::Quantifier(Quantifier::Forall, binders, body) => match &body.kind {
                ExprKind::Implies(test, _) => add_bound(binders, &conjuncts(test), body),
                _ => add_bound(binders, &[], body),
            },
            ExprKind::SetFilter(binder, test) | ExprKind::Choose(binder, test) => {
                add_bound(std::slice::from_ref(binder), &conjuncts(test), test);
            }
            ExprKind::In(message, set) if is_network(set) => {
                uses.push((self.message(message), expr.span));
                self.add_uses(message, uses);
            }
            ExprKind::SubsetEq(part, set) if is_network(set) => {
                uses.extend(self.members(part).into_iter().map(|pattern| (pattern, expr.span)));
                self.add_uses(part, uses);
            }
            _ if is_network(expr) => uses.push((Pattern::default(), expr.span)),
            _ => expr.for_each_child(&mut |child| self.add_uses(child, uses)),
        }
    }

    /// Adds the uses in the domain of a variable, of whose values only those that pass `tests` matter.
    fn add_binder_uses(&self, binder: &Binder, tests: &[Expr], uses: &mut Vec<(Pattern, Span)>) {
        match &binder.domain {
            Some(domain) if is_variable(domain, self.system.layout.network) => {
                let span = self.system.terms.module.locals[binder.local].span;
                uses.push((self.tested(binder.local, tests, Pattern::default()), span));
            }
            Some(domain) => self.add_uses(domain, uses),
            None => {}
        }
    }

    /// Patterns of which each member of a set matches one.
    fn members(&self, set: &Expr) -> Vec<Pattern> {
        match &set.kind {
            ExprKind::SetEnum(items) => items.iter().map(|item| self.message(item)).collect(),
            ExprKind::SetMap(item, _) => vec![self.message(item)],
            ExprKind::Union(left, right) => [self.members(left), self.members(right)].concat(),
            ExprKind::SetFilter(binder, test) => {
                vec![self.tested(binder.local, &conjuncts(test), Pattern::default())]
            }
            ExprKind::Local(id) => match self.domain_of(*id).map(|domain| &domain.kind) {
                Some(ExprKind::Powerset(whole)) => self.members(whole),
                _ => vec![Pattern::default()],
            },
            _ => vec![Pattern::default()],
        }
    }

    /// A pattern that a message matches.
    fn message(&self, message: &Expr) -> Pattern {
        if let ExprKind::Local(id) = message.kind {
            let of_domain = self.domain_of(id).map(|domain| self.members(domain));
            let known = of_domain.filter(|all| all.len() == 1).and_then(|mut all| all.pop());
            return self.tested(id, &self.guards, known.unwrap_or_default());
        }

        let mut pattern = Pattern::default();
        for (field, value) in self.system.terms.fields(message).unwrap_or_default() {
            self.add_field(&mut pattern, field, value);
        }
        pattern
    }

    /// Adds to a pattern what some tests say about the fields of a variable.
    fn tested(&self, message: LocalId, tests: &[Expr], mut pattern: Pattern) -> Pattern {
        let field_of = |expr: &Expr| match &expr.kind {
            ExprKind::Field(record, field) if is_local(record, message) => Some(*field),
            _ => None,
        };

        for (part, value) in equations(tests) {
            field_of(part).inspect(|field| self.add_field(&mut pattern, *field, value));
        }
        for test in tests {
            if let ExprKind::In(part, set) = &test.kind
                && let (Some(field), ExprKind::SetEnum(items)) = (field_of(part), &set.kind)
                && let Some(tags) = items.iter().map(string).collect()
            {
                pattern.tags.entry(field).or_insert(tags);
            }
        }
        pattern
    }

    fn add_field(&self, pattern: &mut Pattern, field: usize, value: &Expr) {
        if let Some(tag) = string(value) {
            pattern.tags.insert(field, BTreeSet::from([tag]));
        }
        if self.is_node(value) {
            pattern.addresses.insert(field);
        }
    }

    /// Whether an expression is the node, or a guard equates it with the node.
    fn is_node(&self, value: &Expr) -> bool {
        let Some(node) = self.action.node else { return false };
        let is_alias = |(left, right): (&Expr, &Expr)| {
            is_local(right, node)
                && self.system.terms.is_same(left, value)
                && !mentions(value, self.system.layout.network)
        };
        is_local(value, node) || equations(&self.guards).any(is_alias)
    }

    fn domain_of(&self, local: LocalId) -> Option<&'a Expr> {
        self.binders.iter().find(|binder| binder.local == local)?.domain.as_ref()
    }
}

fn string(expr: &Expr) -> Option<Arc<str>> {
    match &expr.kind {
        ExprKind::Str(text) => Some(text.clone()),
        _ => None,
    }
}
