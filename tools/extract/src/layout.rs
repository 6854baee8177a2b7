//! Decides which variable is the network, which are history, and to which role each other one belongs.
//!
//! Nothing here is trusted: under a wrong layout, a later stage reports an error.

use std::collections::{BTreeMap, BTreeSet};

use lang::resolve::UnparsedNames;
use lang::resolved;
use lang::sort::Sort;
use lang::typed::{Expr, ExprKind, Time, VariableId};
use problem::Problem;

use crate::inline::{Inliner, assignment, element_sort, equation, is_variable, variables, visit};
use crate::spec::Specification;
use crate::{Outcome, not_executable};

/// The name of the definition that declares a layout.
const DECLARATION: &str = "Deployment";

/// The name of the role of the undeclared variables that are not functions of a node.
const DEFAULT_ROLE: &str = "Central";

/// The owner of each variable.
pub(crate) struct Layout {
    pub(crate) network: VariableId,
    pub(crate) history: BTreeSet<VariableId>,
    pub(crate) roles: Vec<Role>,
}

/// A kind of node.
pub(crate) struct Role {
    pub(crate) name: String,
    /// The set of its nodes, of which each of its variables is a function; `None` for a single node.
    pub(crate) nodes: Option<Expr>,
    pub(crate) variables: Vec<Initialized>,
}

/// A variable with its whole initial value.
pub(crate) struct Initialized {
    pub(crate) variable: VariableId,
    pub(crate) value: Expr,
}

impl Layout {
    pub(crate) fn infer(terms: &Inliner<'_>, spec: &Specification, problem: &Problem) -> Outcome<Self> {
        let mut declared = declarations(problem)?;
        let initial: BTreeMap<VariableId, &Expr> = spec.initial.iter().filter_map(initialization).collect();
        let read = read_variables(spec);
        let networks = declared.remove("network").unwrap_or_else(|| possible_networks(terms, spec, &read));
        let (Some(&network), 1) = (networks.first(), networks.len()) else {
            let help = "keep all messages, as records, in one set, and name it in \
                        `Deployment == [network |-> msgs]`";
            return Err(not_executable("cannot tell which variable is the network", spec.span, help));
        };
        let is_empty = |it: &&Expr| matches!(&it.kind, ExprKind::SetEnum(items) if items.is_empty());
        if !initial.get(&network).is_some_and(is_empty) {
            let symbol = &terms.module.variables[network];
            let message = format!("the network `{}` is not initially `{{}}`", symbol.name);
            return Err(not_executable(message, symbol.span, "let an action send the first messages"));
        }
        let history = declared.remove("history").unwrap_or_default();
        let mut layout = Self { network, history, roles: Vec::new() };
        // Function constructors come first, because they define the roles.
        let mut others: Vec<VariableId> = terms.module.variables.ids().collect();
        others.retain(|variable| *variable != network && !layout.history.contains(variable));
        others.sort_by_key(|id| !initial.get(id).is_some_and(|it| matches!(it.kind, ExprKind::Function(..))));
        for variable in others {
            let symbol = &terms.module.variables[variable];
            let owner = declared.iter().find(|(_, owned)| owned.contains(&variable)).map(|it| it.0.as_str());
            let value = initial.get(&variable).copied();
            let nodes = value.filter(|_| owner.is_none()).and_then(|value| layout.nodes_of(value));
            if owner.is_none() && nodes.is_none() && !read.contains(&variable) {
                layout.history.insert(variable);
                continue;
            }
            let Some(value) = value else {
                let message = format!("the initial predicate has no equation `{} = ...`", symbol.name);
                return Err(not_executable(message, symbol.span, "make the initial value a constant"));
            };
            let role = layout.role_for(terms, nodes, owner.unwrap_or(DEFAULT_ROLE));
            role.variables.push(Initialized { variable, value: value.clone() });
        }
        for conjunct in &spec.initial {
            let is_used = initialization(conjunct).is_some_and(|(id, value)| initial[&id].same_node(value));
            if !is_used {
                let message =
                    "this conjunct of the initial predicate is not the only equation for a variable";
                return Err(not_executable(message, conjunct.span, "write `x = e`, where `e` is constant"));
            }
        }
        Ok(layout)
    }

    /// The index of the role that owns a variable.
    pub(crate) fn role_of(&self, variable: VariableId) -> Option<usize> {
        self.roles.iter().position(|role| role.variables.iter().any(|it| it.variable == variable))
    }

    /// The set of nodes of which an initial value is a function, if it is one.
    fn nodes_of(&self, value: &Expr) -> Option<Expr> {
        match (&value.kind, &value.sort) {
            (ExprKind::Function(binder, _), _) => binder.domain.clone(),
            (ExprKind::Constant(_), Sort::Function(key, _)) => self.nodes_of_sort(key).cloned(),
            _ => None,
        }
    }

    /// The set of nodes of the only role whose nodes have this sort.
    pub(crate) fn nodes_of_sort(&self, sort: &Sort) -> Option<&Expr> {
        let sets = self.roles.iter().filter_map(|role| role.nodes.as_ref());
        let mut sets = sets.filter(|nodes| element_sort(&nodes.sort) == sort);
        sets.next().filter(|_| sets.next().is_none())
    }

    /// Finds or adds the role with these nodes, or else the single node of this name.
    fn role_for(&mut self, terms: &Inliner<'_>, nodes: Option<Expr>, name: &str) -> &mut Role {
        let known = self.roles.iter().position(|role| match (&role.nodes, &nodes) {
            (Some(left), Some(right)) => terms.is_same(left, right),
            (None, None) => role.name == name,
            _ => false,
        });
        let role_idx = known.unwrap_or_else(|| {
            let name = nodes.as_ref().map_or(name, |nodes| terms.sources.text(nodes.span));
            let name = name.split_whitespace().collect();
            self.roles.push(Role { name, nodes, variables: Vec::new() });
            self.roles.len() - 1
        });
        &mut self.roles[role_idx]
    }
}

/// The variable and the value of `x = e`, where `e` is constant.
fn initialization(conjunct: &Expr) -> Option<(VariableId, &Expr)> {
    let [left, right] = equation(conjunct)?;
    let ExprKind::Variable(id, Time::Now) = left.kind else { return None };
    variables(right).is_empty().then_some((id, right))
}

/// The variables that some action reads, other than to compute their own next value.
fn read_variables(spec: &Specification) -> BTreeSet<VariableId> {
    fn collect(expr: &Expr, read: &mut BTreeSet<VariableId>) {
        match (assignment(expr), &expr.kind) {
            (Some((id, value)), _) => read.extend(variables(value).into_iter().filter(|other| *other != id)),
            (None, ExprKind::Variable(id, Time::Now)) => read.extend([*id]),
            (None, ExprKind::Unchanged(_)) => {}
            (None, _) => expr.for_each_child(&mut |child| collect(child, read)),
        }
    }
    let mut read = BTreeSet::new();
    for disjunct in &spec.disjuncts {
        let domains = disjunct.binders.iter().filter_map(|binder| binder.domain.as_ref());
        domains.chain([&disjunct.body]).for_each(|expr| collect(expr, &mut read));
    }
    read
}

/// The sets of records that only grow, or else those that change only by unions and differences.
fn possible_networks(
    terms: &Inliner<'_>,
    spec: &Specification,
    candidates: &BTreeSet<VariableId>,
) -> BTreeSet<VariableId> {
    let fits = |variable: VariableId, may_remove: bool| {
        let sort = &terms.module.variables[variable].sort;
        let mut fits = matches!(sort, Sort::Set(element) if matches!(**element, Sort::Record(_)));
        for disjunct in &spec.disjuncts {
            visit(&disjunct.body, &mut |expr| {
                if let Some((_, value)) = assignment(expr).filter(|(id, _)| *id == variable) {
                    fits &=
                        SetChange::of(value, variable).is_some_and(|it| may_remove || it.removed.is_empty());
                }
            });
        }
        fits
    };

    let growing: BTreeSet<VariableId> = candidates.iter().copied().filter(|it| fits(*it, false)).collect();
    if growing.is_empty() {
        candidates.iter().copied().filter(|it| fits(*it, true)).collect()
    } else {
        growing
    }
}

/// A set as the value of a variable without some sets, and then with others.
#[derive(Default)]
pub(crate) struct SetChange {
    pub(crate) removed: Vec<Expr>,
    pub(crate) added: Vec<Expr>,
}

impl SetChange {
    /// The change, if `value` is built from the variable by unions and differences.
    pub(crate) fn of(value: &Expr, variable: VariableId) -> Option<Self> {
        match &value.kind {
            ExprKind::Union(left, right) => {
                [(left, right), (right, left)].into_iter().find_map(|(old, new)| {
                    let mut change = Self::of(old, variable)?;
                    change.added.push(new.clone());
                    Some(change)
                })
            }
            ExprKind::Minus(old, gone) => {
                let mut change = Self::of(old, variable)?;
                for set in &mut change.added {
                    *set = Expr::new(ExprKind::Minus(set.clone(), gone.clone()), set.sort.clone(), set.span);
                }
                change.removed.push(gone.clone());
                Some(change)
            }
            _ => is_variable(value, variable).then(Self::default),
        }
    }
}

/// The variables of each field of [`DECLARATION`]. No theorem mentions it, so it has no typed tree.
fn declarations(problem: &Problem) -> Outcome<BTreeMap<String, BTreeSet<VariableId>>> {
    fn collect(module: &resolved::Module, expr: &resolved::Expr, found: &mut BTreeSet<VariableId>) {
        match &expr.kind {
            resolved::ExprKind::Variable(id, _) => found.extend([*id]),
            resolved::ExprKind::Apply(def, ..) if !module.defs[*def].recursive => {
                collect(module, &module.defs[*def].body, found);
            }
            kind => kind.for_each_child(|child| collect(module, child, found)),
        }
    }
    let module = lang::resolve::resolve(&problem.ast, &problem.library, UnparsedNames::default()).value;
    let Some(def) = module.defs.iter().find(|def| def.name == DECLARATION) else {
        return Ok(BTreeMap::new());
    };
    let resolved::ExprKind::Record(fields) = &def.body.kind else {
        let help = "write `[network |-> msgs, history |-> <<h>>, Coordinator |-> <<x, y>>]`";
        return Err(not_executable(format!("`{DECLARATION}` is not a record"), def.span, help));
    };
    let mut declared: BTreeMap<String, BTreeSet<VariableId>> = BTreeMap::new();
    for (name, value) in fields {
        let mut found = BTreeSet::new();
        collect(&module, value, &mut found);
        if declared.values().any(|earlier| !earlier.is_disjoint(&found)) {
            let message = format!("`{DECLARATION}` lists a variable twice");
            return Err(not_executable(message, value.span, "give each variable one owner"));
        }
        declared.insert(name.text.clone(), found);
    }
    Ok(declared)
}
