//! An initial predicate or a next-state action as a tree, with the *sites* where named actions are applied.
//!
//! The terms of a [`Program`] are shared, so a term does not tell where it occurs; a node of the tree does.

use std::ops::Range;

use checker::{Operator, Program};
use indexmap::IndexMap;

use crate::entry::excerpt;

/// The tree of a formula. Its nodes are numbered in preorder, so the root is 0.
pub(crate) struct Plan {
    pub(crate) nodes: Vec<Node>,
    /// The registers that the formula assigns.
    pub(crate) targets: Range<usize>,
    pub(crate) is_initial: bool,
    /// The sites of each action.
    pub(crate) sites: IndexMap<String, Vec<Site>>,
}

/// An occurrence of a term.
pub(crate) struct Node {
    pub(crate) term: usize,
    /// The conjuncts, the disjuncts, the arms of an `IF`, or the body.
    pub(crate) children: Vec<usize>,
    /// The node and its descendants.
    pub(crate) subtree: Range<usize>,
    /// Whether it mentions none of [`Plan::targets`].
    pub(crate) is_guard: bool,
}

/// An application of a named action.
pub(crate) struct Site {
    pub(crate) node: usize,
    /// The names that a line may give a value: the parameters in order, and then bound variables.
    pub(crate) roles: IndexMap<String, Role>,
    pub(crate) n_params: usize,
}

/// The meaning of an argument in a line.
pub(crate) struct Role {
    /// For a parameter, the term that is passed, which must have the logged value.
    pub(crate) passed: Option<usize>,
    /// The `\E` nodes that the value may bind; the first one on a branch does.
    pub(crate) binders: Vec<usize>,
}

impl Plan {
    pub(crate) fn new(program: &Program, is_initial: bool) -> Self {
        let (root, first) = if is_initial { (program.init, 0) } else { (program.next, program.n_variables) };
        let targets = first..first + program.n_variables;
        let mut plan = Self { nodes: Vec::new(), targets, is_initial, sites: IndexMap::new() };
        plan.add(program, root);
        for node in 0..plan.nodes.len() {
            if let Operator::Action { name, params } = &program.terms[plan.nodes[node].term].operator {
                let site = plan.site(program, node, params);
                plan.sites.entry(name.clone()).or_default().push(site);
            }
        }
        plan
    }

    /// The sites of an action. If none has exactly this name, the prefix of an instance or of a `LET`
    /// definition may be left out.
    pub(crate) fn sites_of(&self, action: &str) -> Result<Vec<&Site>, String> {
        if let Some(sites) = self.sites.get(action) {
            return Ok(sites.iter().collect());
        }
        let is_named =
            |name: &str| name.strip_suffix(action).is_some_and(|prefix| prefix.ends_with(['!', '.']));
        let sites: Vec<&Site> = self.sites.iter().filter(|it| is_named(it.0)).flat_map(|it| it.1).collect();
        if sites.is_empty() { Err(unknown("action", action, self.sites.keys())) } else { Ok(sites) }
    }

    fn add(&mut self, program: &Program, term: usize) -> usize {
        let (node, operands) = (self.nodes.len(), &program.terms[term].operands);
        let is_guard = !program.terms[term].inputs.iter().any(|input| self.targets.contains(input));
        self.nodes.push(Node { term, children: Vec::new(), subtree: node..node, is_guard });
        #[expect(clippy::wildcard_enum_match_arm, reason = "all other formulas are leaves")]
        let parts = match program.terms[term].operator {
            Operator::And | Operator::Or => &operands[..],
            Operator::If | Operator::Exists { .. } => &operands[1..],
            Operator::Action { .. } => &operands[..1],
            _ => &[],
        };
        self.nodes[node].children = parts.iter().map(|part| self.add(program, *part)).collect();
        self.nodes[node].subtree.end = self.nodes.len();
        node
    }

    fn site(&self, program: &Program, node: usize, params: &[String]) -> Site {
        let binder = |candidate: usize| {
            let Operator::Exists { register, .. } = program.terms[self.nodes[candidate].term].operator else {
                return None;
            };
            Some((candidate, register))
        };
        let enclosing = (0..node).rev().filter(|outer| self.nodes[*outer].subtree.contains(&node));
        let outer: Vec<(usize, usize)> = enclosing.filter_map(binder).collect();
        let mut roles = IndexMap::new();
        for (name, passed) in params.iter().zip(&program.terms[self.nodes[node].term].operands[1..]) {
            let is_passed = |register: usize| program.terms[*passed].operator == Operator::Register(register);
            let binders = outer.iter().filter(|it| is_passed(it.1)).map(|it| it.0).take(1).collect();
            roles.insert(name.clone(), Role { passed: Some(*passed), binders });
        }
        // A name means a choice of the action rather than one around it, and that rather than the witness of
        // a guard.
        let (guards, choices): (Vec<_>, Vec<_>) =
            self.nodes[node].subtree.clone().filter_map(binder).partition(|it| self.nodes[it.0].is_guard);
        let groups = std::iter::once(&choices[..]).chain(outer.chunks(1)).chain([&guards[..]]);
        for group in groups {
            for (_, register) in group {
                let name = &program.register_names[*register];
                let binders = group.iter().filter(|it| program.register_names[it.1] == *name).map(|it| it.0);
                roles
                    .entry(name.to_string())
                    .or_insert_with(|| Role { passed: None, binders: binders.collect() });
            }
        }
        // The checker binds variables of its own under this name.
        roles.retain(|name, role| name != "_" || role.passed.is_some());
        Site { node, roles, n_params: params.len() }
    }
}

/// The message for a name that is none of the known ones.
pub(crate) fn unknown(kind: &str, name: &str, known: impl IntoIterator<Item = impl AsRef<str>>) -> String {
    const MAX_LISTED: usize = 20;
    let name = &excerpt(name);
    let known: Vec<String> = known.into_iter().map(|it| it.as_ref().to_owned()).collect();
    let distance = |other: &&String| strsim::osa_distance(&name.to_lowercase(), &other.to_lowercase());
    let hint = match known.iter().min_by_key(distance) {
        None => "there are none".to_owned(),
        Some(nearest) if 3 * distance(&nearest) <= name.len() => format!("did you mean `{nearest}`?"),
        Some(_) => {
            let listed: Vec<String> = known.iter().take(MAX_LISTED).map(|it| format!("`{it}`")).collect();
            format!("expected {}{}", listed.join(", "), if known.len() > MAX_LISTED { ", ..." } else { "" })
        }
    };
    format!("unknown {kind} `{name}`; {hint}")
}
