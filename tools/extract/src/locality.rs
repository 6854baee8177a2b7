//! States the theorems under which a node can take its steps alone (`docs/soundness/extraction.md`).
//!
//! The generated code reads `x[i]` from the node's own state, whatever `i` is, and evaluates the network as
//! `known`, the messages that the node has received. So each `i` must equal the node, a guard that holds of
//! `known` must hold of the network, and a value must be the same for both. An index that is the node's own
//! name needs no theorem, and neither does a message that is taken from `known`.

use std::collections::BTreeSet;
use std::fmt::Write as _;

use lang::diag::Diagnostic;
use lang::ids::Id as _;
use lang::sort::Sort;
use lang::typed::{Binder, Expr, ExprKind, LocalId, Quantifier, Time, VariableId};
use vcgen::expr::{and, equal, formula, implies, is_in, map_children, not, or};

use crate::inline::{Inliner, element_sort, is_local, is_variable, mentions};
use crate::layout::Layout;
use crate::plan::{Action, Effect, Plan, Source};
use crate::{Outcome, System, THEOREM_PREFIX, not_local};

/// The field of a message that names its sender.
const SENDER: &str = "from";

/// The locality theorems of a system.
#[derive(Debug, Default)]
pub(crate) struct Locality {
    pub(crate) theorems: Vec<Theorem>,
    /// For each role, the messages that the theorems assume its nodes never forget.
    pub(crate) kept: Vec<Option<OwnMessages>>,
}

/// A theorem, with the error to report if it is not proved.
#[derive(Debug)]
pub(crate) struct Theorem {
    pub(crate) name: String,
    statement: String,
    pub(crate) failure: Diagnostic,
}

/// A test that holds only of messages that a node has sent itself.
#[derive(Clone, Debug)]
pub(crate) struct OwnMessages {
    pub(crate) message: LocalId,
    pub(crate) node: Option<LocalId>,
    pub(crate) test: Expr,
}

impl Locality {
    /// The theorems as a module, whose units belong at the end of the extracted one.
    pub(crate) fn module(&self) -> String {
        let mut text = "---- MODULE locality ----\n".to_owned();
        for Theorem { name, statement, .. } in &self.theorems {
            let _ = writeln!(text, "THEOREM {name} ==\n  {statement}\n");
        }
        text + "====\n"
    }
}

pub(crate) fn state_theorems(system: &mut System<'_>) -> Outcome<Locality> {
    let specification = &system.specification.text.clone();
    let network = system.terms.module.variables[system.layout.network].clone();
    let known = system.terms.fresh("known", network.sort.clone(), network.span);
    let own: Vec<_> = (0..system.layout.roles.len()).map(|role_idx| own_messages(system, role_idx)).collect();
    let mut locality = Locality { theorems: Vec::new(), kept: vec![None; own.len()] };
    for action in &system.actions {
        let mut walk = Walk {
            terms: &system.terms,
            layout: &system.layout,
            action,
            specification,
            known,
            own: own[action.role_idx].as_ref(),
            context: Vec::new(),
            locality: &mut locality,
        };
        walk.plan(&action.plan)?;
    }
    Ok(locality)
}

/// Describes the messages that only one node of a role can have sent: those with a tag that only this role
/// sends, always with the sending node in the field [`SENDER`].
fn own_messages(system: &mut System<'_>, role_idx: usize) -> Option<OwnMessages> {
    // An action that was left out may send anything, and a node does not learn that another has removed its message.
    if system.actions.len() != system.specification.disjuncts.len() || system.removes_messages() {
        return None;
    }
    let terms = &system.terms;
    let network = terms.module.variables[system.layout.network].clone();
    let sort = element_sort(&network.sort).clone();
    let (mut tag_field, mut own, mut foreign) = (None, Vec::new(), BTreeSet::new());
    for action in &system.actions {
        for set in action.plan.effects().into_iter().flat_map(|effect| &effect.sent) {
            let messages = match &set.kind {
                ExprKind::SetEnum(items) => items.as_slice(),
                ExprKind::SetMap(item, _) => std::slice::from_ref(item),
                _ => return None,
            };
            for message in messages {
                let fields = terms.fields(message)?;
                let (position, tag) = fields.iter().find(|(_, it)| matches!(it.kind, ExprKind::Str(_)))?;
                let ExprKind::Str(text) = &tag.kind else { return None };
                if *tag_field.get_or_insert(*position) != *position {
                    return None;
                }
                let sender = fields.iter().find(|(field, value)| {
                    terms.field_name(&sort, *field) == SENDER
                        && action.node.is_some_and(|id| is_local(value, id))
                });
                if action.role_idx == role_idx && (sender.is_some() || action.node.is_none()) {
                    own.push((text.clone(), (*tag).clone(), sender.map(|(field, _)| *field)));
                } else {
                    foreign.insert(text.clone());
                }
            }
        }
    }
    own.retain(|(text, ..)| foreign.insert(text.clone()));
    let nodes = system.layout.roles[role_idx].nodes.as_ref();
    let node = nodes.map(|set| system.terms.fresh("node", element_sort(&set.sort).clone(), set.span));
    let message = system.terms.fresh("sent", sort, network.span);
    let terms = &system.terms;
    let has = |field: usize, value: &Expr| {
        equal(&Expr::new(ExprKind::Field(terms.local(message), field), value.sort.clone(), value.span), value)
    };
    let tag_field = tag_field.filter(|_| !own.is_empty())?;
    let cases = own.iter().map(|(_, tag, sender)| {
        let is_sender = sender.zip(node).map(|(field, node)| has(field, &terms.local(node)));
        and([has(tag_field, tag)].into_iter().chain(is_sender), tag.span)
    });
    Some(OwnMessages { message, node, test: or(cases, network.span) })
}

/// Something that is known at a point of a plan.
enum Hypothesis {
    Bound(Binder),
    /// A message that the caller passes. It is in the network, but perhaps not in `known`.
    Received(Binder),
    Holds(Expr),
}

/// A traversal of one action.
struct Walk<'a, 's> {
    terms: &'a Inliner<'s>,
    layout: &'a Layout,
    action: &'a Action,
    specification: &'a str,
    known: LocalId,
    own: Option<&'a OwnMessages>,
    /// The hypotheses, in terms of the network; a theorem states them in terms of `known`.
    context: Vec<Hypothesis>,
    locality: &'a mut Locality,
}

impl Walk<'_, '_> {
    fn plan(&mut self, plan: &Plan) -> Outcome<()> {
        let depth = self.context.len();
        match plan {
            Plan::Check(guard, rest) => {
                self.reads(guard)?;
                self.stays_true(guard);
                self.context.push(Hypothesis::Holds(guard.clone()));
                self.plan(rest)?;
            }
            Plan::Bind(binder, source, rest) => {
                binder.domain.iter().try_for_each(|domain| self.reads(domain))?;
                let is_message =
                    binder.domain.as_ref().is_some_and(|it| is_variable(it, self.layout.network));
                self.context.push(match source {
                    Source::Given if is_message => Hypothesis::Received(binder.clone()),
                    _ => Hypothesis::Bound(binder.clone()),
                });
                if !is_message {
                    self.terms.membership(binder).inspect(|membership| self.stays_true(membership));
                }
                self.plan(rest)?;
            }
            Plan::Either(branches) => branches.iter().try_for_each(|branch| self.plan(branch))?,
            Plan::Step(effect) => self.effect(effect)?,
        }
        self.context.truncate(depth);
        Ok(())
    }

    fn effect(&mut self, effect: &Effect) -> Outcome<()> {
        let mut values: Vec<&Expr> = effect.sent.iter().chain(&effect.removed).collect();
        for (variable, value) in &effect.writes {
            self.check_owner(*variable, value, "writes")?;
            match &value.kind {
                _ if self.action.node.is_none() => values.push(value),
                ExprKind::Except(old, index, new) if is_variable(old, *variable) => {
                    self.reads(index)?;
                    self.is_node(*variable, index, value, "write")?;
                    values.push(new);
                }
                _ => {
                    let (action, name) = (&self.action.name, &self.terms.module.variables[*variable].name);
                    let help = format!("write `[{name} EXCEPT ![n] = ...]` for the node `n`");
                    return Err(not_local(
                        format!("`{action}` writes `{name}` of all nodes"),
                        value.span,
                        &help,
                    ));
                }
            }
        }
        for value in values {
            self.reads(value)?;
            if mentions(value, self.layout.network) {
                let message =
                    format!("this value of `{}` may depend on unreceived messages", self.action.name);
                let help = "bind the messages that it uses by `\\E`";
                let goal = equal(&self.with_known(value), value);
                self.add_theorem(goal, true, *not_local(message, value.span, help));
            }
        }
        Ok(())
    }

    /// Checks each read of a node's variable in an expression.
    fn reads(&mut self, expr: &Expr) -> Outcome<()> {
        let depth = self.context.len();
        match &expr.kind {
            ExprKind::Index(function, index) if self.action.node.is_some() => match function.kind {
                ExprKind::Variable(variable, _) => {
                    self.check_owner(variable, expr, "reads")?;
                    self.reads(index)?;
                    self.is_node(variable, index, expr, "read")?;
                }
                _ => [function, index].into_iter().try_for_each(|part| self.reads(part))?,
            },
            ExprKind::Variable(variable, _) if *variable != self.layout.network => {
                self.check_owner(*variable, expr, "reads")?;
                if self.action.node.is_some() {
                    let name = &self.terms.module.variables[*variable].name;
                    let message = format!("`{}` reads `{name}` of all nodes", self.action.name);
                    return Err(not_local(message, expr.span, SEND_IT));
                }
            }
            ExprKind::And(items) => {
                for item in items {
                    self.reads(item)?;
                    self.context.push(Hypothesis::Holds(item.clone()));
                }
            }
            ExprKind::Implies(test, then) => {
                self.reads(test)?;
                self.context.push(Hypothesis::Holds(test.clone()));
                self.reads(then)?;
            }
            ExprKind::If(test, yes, no) => {
                self.reads(test)?;
                for (case, branch) in [(test.clone(), yes), (not(test), no)] {
                    self.context.push(Hypothesis::Holds(case));
                    self.reads(branch)?;
                    self.context.pop();
                }
            }
            _ => {
                let mut children = Vec::new();
                expr.for_each_child(&mut |child| children.push(child));
                let n_domains = expr.binders().iter().filter(|binder| binder.domain.is_some()).count();
                let (domains, rest) = children.split_at(n_domains);
                domains.iter().try_for_each(|domain| self.reads(domain))?;
                self.context.extend(expr.binders().iter().cloned().map(Hypothesis::Bound));
                rest.iter().try_for_each(|child| self.reads(child))?;
            }
        }
        self.context.truncate(depth);
        Ok(())
    }

    fn check_owner(&self, variable: VariableId, at: &Expr, verb: &str) -> Outcome<()> {
        let owner = match self.layout.role_of(variable) {
            Some(role_idx) if role_idx == self.action.role_idx => return Ok(()),
            Some(role_idx) => format!("belongs to `{}`", self.layout.roles[role_idx].name),
            None => "is history".to_owned(),
        };
        let (action, role) = (&self.action.name, &self.layout.roles[self.action.role_idx].name);
        let name = &self.terms.module.variables[variable].name;
        let message = format!("`{action}`, an action of `{role}`, {verb} `{name}`, which {owner}");
        Err(not_local(message, at.span, SEND_IT))
    }

    /// Requires an index of a variable to be the node.
    fn is_node(&mut self, variable: VariableId, index: &Expr, at: &Expr, verb: &str) -> Outcome<()> {
        let node = self.action.node.expect("an indexed role has a node");
        if is_local(index, node) {
            return Ok(());
        }
        let (action, name) = (&self.action.name, &self.terms.module.variables[variable].name);
        let failure = not_local(format!("`{action}` may {verb} `{name}` of another node"), at.span, SEND_IT);
        if !self.is_node_bound() {
            return Err(failure);
        }
        let failure = failure.because(self.terms.module.locals[node].span, "the node that takes the step");
        self.add_theorem(equal(&self.with_known(index), &self.terms.local(node)), false, failure);
        Ok(())
    }

    fn is_node_bound(&self) -> bool {
        let binds = |it: &Hypothesis, id| matches!(it, Hypothesis::Bound(binder) if binder.local == id);
        self.action.node.is_none_or(|node| self.context.iter().any(|it| binds(it, node)))
    }

    /// Requires a guard that holds of the received messages to hold of all messages. Connectives and
    /// quantifiers preserve this, so for a positive guard it is required only of the parts that use the network.
    fn stays_true(&mut self, guard: &Expr) {
        let (network, depth) = (self.layout.network, self.context.len());
        let needs_own = !is_positive(guard, network);
        let is_fixed = |binder: &Binder| !binder.domain.as_ref().is_some_and(|it| mentions(it, network));
        match &guard.kind {
            _ if !mentions(guard, network) => {}
            ExprKind::And(items) if !needs_own => {
                for item in items {
                    self.stays_true(item);
                    self.context.push(Hypothesis::Holds(item.clone()));
                }
            }
            ExprKind::Or(items) if !needs_own => items.iter().for_each(|item| self.stays_true(item)),
            ExprKind::Quantifier(_, binders, body) if !needs_own && binders.iter().all(is_fixed) => {
                self.context.extend(binders.iter().cloned().map(Hypothesis::Bound));
                self.stays_true(body);
            }
            _ => {
                let message = format!("a message that has not arrived may disable `{}`", self.action.name);
                let help = "test that messages exist, or record in the node's state what it has done";
                let mut claim = guard.clone();
                // The same witnesses serve for all messages, which spares the solver their search.
                if let (ExprKind::Quantifier(Quantifier::Exists, binders, body), false) =
                    (&guard.kind, needs_own)
                {
                    self.context.extend(binders.iter().cloned().map(Hypothesis::Bound));
                    let domains = binders.iter().filter_map(|binder| self.terms.membership(binder));
                    claim = and(domains.chain([body.clone()]), guard.span);
                }
                let goal = implies(&self.with_known(&claim), &claim);
                self.add_theorem(goal, needs_own, *not_local(message, guard.span, help));
            }
        }
        self.context.truncate(depth);
    }

    fn with_known(&self, expr: &Expr) -> Expr {
        replace(expr, &|it| is_variable(it, self.layout.network).then(|| self.terms.local(self.known)))
    }

    /// States that the context implies `goal` in every reachable state, for any set of received messages; if
    /// `needs_own`, for any set that includes the node's own.
    fn add_theorem(&mut self, goal: Expr, needs_own: bool, failure: Diagnostic) {
        let (terms, span) = (self.terms, goal.span);
        let for_all =
            |binder, body| formula(ExprKind::Quantifier(Quantifier::Forall, vec![binder], body), span);
        let symbol = &terms.module.variables[self.layout.network];
        let network =
            Expr::new(ExprKind::Variable(self.layout.network, Time::Now), symbol.sort.clone(), span);
        let mut body = goal;
        if let Some(own) = self.own.filter(|_| needs_own && self.is_node_bound()) {
            let nodes = own.node.zip(self.action.node);
            let test = replace(&own.test, &|it| {
                nodes.filter(|ids| is_local(it, ids.0)).map(|ids| terms.local(ids.1))
            });
            let is_known = implies(&test, &is_in(&terms.local(own.message), &terms.local(self.known)));
            body = implies(
                &for_all(Binder { local: own.message, domain: Some(network.clone()) }, is_known),
                &body,
            );
            self.locality.kept[self.action.role_idx] = Some(own.clone());
        }
        for hypothesis in self.context.iter().rev() {
            body = match hypothesis {
                Hypothesis::Received(binder) => for_all(binder.clone(), body),
                Hypothesis::Holds(fact) => implies(&self.with_known(fact), &body),
                Hypothesis::Bound(Binder { local, domain }) => for_all(
                    Binder { local: *local, domain: domain.as_ref().map(|it| self.with_known(it)) },
                    body,
                ),
            };
        }
        let subsets = Expr::new(ExprKind::Powerset(network), Sort::Set(symbol.sort.clone().into()), span);
        body = for_all(Binder { local: self.known, domain: Some(subsets) }, body);
        let unique = |id: LocalId| format!("{}_{}", word(&terms.module.locals[id].name), id.index());
        let text = lang::print_typed::expr_naming(&terms.module, &unique, &body);
        let name =
            format!("{THEOREM_PREFIX}{}_{}", word(&self.action.name), self.locality.theorems.len() + 1);
        let failure = failure.note(format!("the theorem `{name}` is not proved"));
        let statement = format!("{} => []({text})", self.specification);
        self.locality.theorems.push(Theorem { name, statement, failure });
    }
}

const SEND_IT: &str = "send the value in a message, or declare the variable's owner in `Deployment`";

/// A name as a TLA+ identifier.
fn word(name: &str) -> String {
    let word: String = name.chars().filter(char::is_ascii_alphanumeric).collect();
    if word.is_empty() { "x".to_owned() } else { word }
}

fn replace(expr: &Expr, replacement: &dyn Fn(&Expr) -> Option<Expr>) -> Expr {
    replacement(expr).unwrap_or_else(|| map_children(expr, &mut |child| replace(child, replacement)))
}

/// Whether a guard only tests that messages exist. This selects the hypotheses of its theorem.
fn is_positive(guard: &Expr, network: VariableId) -> bool {
    let is_fixed = |expr: &Expr| !mentions(expr, network);
    match &guard.kind {
        ExprKind::And(items) | ExprKind::Or(items) => items.iter().all(|item| is_positive(item, network)),
        ExprKind::Implies(test, then) => is_fixed(test) && is_positive(then, network),
        ExprKind::In(part, set) | ExprKind::SubsetEq(part, set) => is_fixed(part) && is_growing(set, network),
        ExprKind::Quantifier(quantifier, binders, body) => {
            let fits = |set| is_fixed(set) || *quantifier == Quantifier::Exists && is_growing(set, network);
            binders.iter().filter_map(|it| it.domain.as_ref()).all(fits) && is_positive(body, network)
        }
        _ => is_fixed(guard),
    }
}

/// Whether a set can only grow with the network.
fn is_growing(set: &Expr, network: VariableId) -> bool {
    match &set.kind {
        ExprKind::Powerset(inner) => is_growing(inner, network),
        ExprKind::SetFilter(binder, test) => {
            binder.domain.iter().all(|it| is_growing(it, network)) && is_positive(test, network)
        }
        _ => is_variable(set, network) || !mentions(set, network),
    }
}
