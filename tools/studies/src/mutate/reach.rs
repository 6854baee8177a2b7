//! Finds the definitions that a module's theorems depend on, and their roles: part of the initial predicate,
//! an action, an assumption or a theorem's statement.
//!
//! Names are resolved textually, across all non-standard modules: first in the module where they occur, or in
//! the module of the instance before `!`, and otherwise in all modules. If two definitions share a name, both
//! count as reached. That only produces mutants that change nothing, which are filtered out later.

#![expect(
    clippy::wildcard_enum_match_arm,
    reason = "few forms of expressions mention names, or are steps or temporal"
)]

use std::collections::{BTreeMap, BTreeSet};

use lang::ast::{Bound, Expr, ExprKind, Instance, Module, Statement, Theorem, Unit, UnitKind};

/// The polarity of a subformula: how weakening it affects the enclosing formula.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Polarity {
    /// The enclosing formula gets weaker.
    Positive,
    /// The enclosing formula gets stronger.
    Negative,
    /// Mixed or unknown polarity.
    Both,
}

impl Polarity {
    /// The polarity under a negation.
    #[must_use]
    pub fn flipped(self) -> Self {
        match self {
            Self::Positive => Self::Negative,
            Self::Negative => Self::Positive,
            Self::Both => Self::Both,
        }
    }

    /// Composes polarities: `other` is relative to a subformula of polarity `self`.
    #[must_use]
    pub fn compose(self, other: Self) -> Self {
        match other {
            Self::Positive => self,
            Self::Negative => self.flipped(),
            Self::Both => Self::Both,
        }
    }

    /// Joins the polarities of two occurrences.
    fn join(self, other: Self) -> Self {
        if self == other { self } else { Self::Both }
    }
}

/// The role in which a definition is used.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord)]
pub enum UseRole {
    /// Part of an `ASSUME` or `AXIOM`.
    Assumption,
    /// Part of the initial predicate of a specification.
    Initial,
    /// Part of its next-state relation.
    Action,
    /// Part of the statement of the root module's theorem with this index.
    Statement(usize),
}

/// A unit (top-level declaration) of a module: the index of the module (0 for the root) and the index of the
/// unit.
pub type UnitId = (usize, usize);

/// The result of the reachability analysis for a set of modules.
#[derive(Debug)]
pub struct DefinitionReach<'a> {
    /// The modules, the root first.
    modules: Vec<&'a Module>,
    /// Definitions by name.
    named: BTreeMap<&'a str, Vec<UnitId>>,
    /// The definitions that contain a prime or `UNCHANGED`.
    steps: BTreeSet<&'a str>,
    /// The definitions that contain a temporal operator.
    temporal: BTreeSet<&'a str>,
    /// The roles of each reached definition, with its polarity in each.
    uses: BTreeMap<UnitId, BTreeMap<UseRole, Polarity>>,
}

impl<'a> DefinitionReach<'a> {
    /// Runs the analysis, starting from the assumptions of all modules and the theorems of the root, which
    /// comes first.
    pub fn new(modules: Vec<&'a Module>) -> Self {
        let mut named: BTreeMap<&str, Vec<UnitId>> = BTreeMap::new();
        for (module_idx, module) in modules.iter().enumerate() {
            for (unit_idx, unit) in module.units.iter().enumerate() {
                if let Some((name, _)) = definition(unit) {
                    named.entry(name).or_default().push((module_idx, unit_idx));
                }
            }
        }
        let mut reach =
            Self { modules, named, steps: BTreeSet::new(), temporal: BTreeSet::new(), uses: BTreeMap::new() };
        reach.steps = reach.closure(is_step);
        reach.temporal = reach.closure(is_temporal);
        reach.follow_roots();
        reach
    }

    /// The roles of a definition, or `None` if it is not reached.
    pub fn uses(&self, unit: UnitId) -> Option<&BTreeMap<UseRole, Polarity>> {
        self.uses.get(&unit)
    }

    /// Whether an expression contains a prime or `UNCHANGED`, directly or through definitions.
    pub fn is_step(&self, expr: &Expr) -> bool {
        any(expr, &mut |part| is_step(part) || names(part).iter().any(|name| self.steps.contains(name)))
    }

    /// Whether an expression contains a temporal operator, directly or through definitions.
    pub fn is_temporal(&self, expr: &Expr) -> bool {
        any(expr, &mut |part| {
            is_temporal(part) || names(part).iter().any(|name| self.temporal.contains(name))
        })
    }

    /// The names of the definitions that contain a subexpression satisfying `is_wanted`, directly or
    /// transitively.
    fn closure(&self, is_wanted: fn(&Expr) -> bool) -> BTreeSet<&'a str> {
        let mut found: BTreeSet<&'a str> = BTreeSet::new();
        loop {
            let n_before = found.len();
            for unit in self.modules.iter().flat_map(|module| &module.units) {
                if let Some((name, body)) = definition(unit)
                    && any(body, &mut |part| {
                        is_wanted(part) || names(part).iter().any(|it| found.contains(it))
                    })
                {
                    found.insert(name);
                }
            }
            if found.len() == n_before {
                return found;
            }
        }
    }

    fn follow_roots(&mut self) {
        let mut todo: Vec<WorkItem<'a>> = Vec::new();
        let mut theorem_idx = 0;
        for (module_idx, module) in self.modules.clone().into_iter().enumerate() {
            for unit in &module.units {
                match &unit.kind {
                    UnitKind::Assume(assume) => {
                        todo.push(WorkItem {
                            expr: &assume.body,
                            module_idx,
                            role: UseRole::Assumption,
                            sign: Polarity::Positive,
                        });
                    }
                    UnitKind::Theorem(theorem) if module_idx == 0 => {
                        self.theorem(theorem, theorem_idx, &mut todo);
                        theorem_idx += 1;
                    }
                    UnitKind::Theorem(_)
                    | UnitKind::Constants(_)
                    | UnitKind::Variables(_)
                    | UnitKind::Operator(_)
                    | UnitKind::Function(_)
                    | UnitKind::Recursive(_)
                    | UnitKind::Instance(_)
                    | UnitKind::InstanceDef(_)
                    | UnitKind::Module(_)
                    | UnitKind::Use(_) => {}
                }
            }
        }
        while let Some(WorkItem { expr, module_idx, role: use_role, sign }) = todo.pop() {
            let mut references = Vec::new();
            collect_references(expr, sign, &mut references);
            for Reference { path, name, sign } in references {
                let (found, given) = self.resolve_name(module_idx, &path, name);
                // An expression substituted for a constant or variable may occur with any polarity in the
                // instance.
                todo.extend(given.into_iter().map(|(expr, module_idx)| WorkItem {
                    expr,
                    module_idx,
                    role: use_role,
                    sign: Polarity::Both,
                }));
                for unit_id in found {
                    let uses = self.uses.entry(unit_id).or_default();
                    let known = uses.get(&use_role).copied();
                    let joined = known.map_or(sign, |known| known.join(sign));
                    if known != Some(joined) {
                        uses.insert(use_role, joined);
                        todo.extend(self.body(unit_id).map(|expr| WorkItem {
                            expr,
                            module_idx: unit_id.0,
                            role: use_role,
                            sign: joined,
                        }));
                    }
                }
            }
        }
    }

    /// Resolves `name`, qualified by the instance names in `path`, to the definitions that it may denote.
    /// Also returns the expressions that those instances substitute for constants and variables, each with
    /// the module where it occurs.
    fn resolve_name(
        &self,
        module_idx: usize,
        path: &[&str],
        name: &str,
    ) -> (Vec<UnitId>, Vec<(&'a Expr, usize)>) {
        let mut at = Some(module_idx);
        let mut substituted = Vec::new();
        for step in path {
            let instance = at.and_then(|at| Some((at, self.instance(at, step)?)));
            let Some((in_module, instance)) = instance else {
                at = None;
                break;
            };
            substituted.extend(instance.substitutions.iter().map(|(_, value)| (value, in_module)));
            at = self.modules.iter().position(|module| module.name.text == instance.module.text);
        }
        let all = self.named.get(name).cloned().unwrap_or_default();
        let in_module: Vec<UnitId> =
            all.iter().filter(|(module_idx, _)| Some(*module_idx) == at).copied().collect();
        (if in_module.is_empty() { all } else { in_module }, substituted)
    }

    /// Looks up a named instance in a module.
    fn instance(&self, module_idx: usize, name: &str) -> Option<&'a Instance> {
        self.modules[module_idx].units.iter().find_map(|unit| match &unit.kind {
            UnitKind::InstanceDef(def) if def.name.text == name => Some(&def.instance),
            _ => None,
        })
    }

    fn body(&self, unit: UnitId) -> Option<&'a Expr> {
        let (module_idx, unit_idx) = unit;
        definition(&self.modules[module_idx].units[unit_idx]).map(|(_, body)| body)
    }

    fn theorem(&self, theorem: &'a Theorem, theorem_idx: usize, todo: &mut Vec<WorkItem<'a>>) {
        let use_role = UseRole::Statement(theorem_idx);
        let waiting = |expr, sign| WorkItem { expr, module_idx: 0, role: use_role, sign };
        match &theorem.statement {
            Statement::Formula(formula) => match implication(formula) {
                Some((left, right)) if self.is_temporal(formula) => {
                    self.split_specification(left, todo);
                    todo.push(waiting(right, Polarity::Positive));
                }
                _ => todo.push(waiting(formula, Polarity::Positive)),
            },
            // The assumptions and the goal of a sequent are all followed with mixed polarity.
            Statement::AssumeProve(sequent) => {
                let mut sequents = vec![sequent];
                while let Some(sequent) = sequents.pop() {
                    todo.push(waiting(&sequent.goal, Polarity::Both));
                    for assumption in &sequent.assumptions {
                        match assumption {
                            lang::ast::Assumption::Formula(formula) => {
                                todo.push(waiting(formula, Polarity::Both));
                            }
                            lang::ast::Assumption::Sequent(inner) => sequents.push(inner),
                            lang::ast::Assumption::New { domain, .. } => {
                                todo.extend(domain.iter().map(|domain| waiting(domain, Polarity::Both)));
                            }
                        }
                    }
                }
            }
        }
    }

    /// Splits a specification: `N` in `[][N]_v` is an action, non-temporal conjuncts are initial predicates,
    /// and fairness is ignored because safety does not depend on it.
    fn split_specification(&self, expr: &'a Expr, todo: &mut Vec<WorkItem<'a>>) {
        let found = |expr, use_role, module_idx| WorkItem {
            expr,
            module_idx,
            role: use_role,
            sign: Polarity::Positive,
        };
        let mut waiting = vec![(expr, 0)];
        let mut seen: BTreeSet<UnitId> = BTreeSet::new();
        while let Some((expr, at)) = waiting.pop() {
            match expr.kind.as_ref() {
                ExprKind::Paren(inner) | ExprKind::Label { body: inner, .. } => waiting.push((inner, at)),
                ExprKind::Prefix { operator, operand } if operator.text == "[]" => {
                    waiting.push((operand, at));
                }
                ExprKind::ActionBox { action, .. } => todo.push(found(action, UseRole::Action, at)),
                ExprKind::Fairness { .. } => {}
                _ if !self.is_temporal(expr) => todo.push(found(expr, UseRole::Initial, at)),
                ExprKind::Name(_) | ExprKind::Apply { .. } | ExprKind::Path(_) => {
                    let names = names(expr);
                    let Some((name, path)) = names.split_last() else { continue };
                    for unit_id in self.resolve_name(at, path, name).0 {
                        if seen.insert(unit_id) {
                            waiting.extend(self.body(unit_id).map(|body| (body, unit_id.0)));
                        }
                    }
                }
                _ => expr.for_each_child(|child| waiting.push((child, at))),
            }
        }
    }
}

/// The name and the body of a definition of an operator or a function.
pub fn definition(unit: &Unit) -> Option<(&str, &Expr)> {
    match &unit.kind {
        UnitKind::Operator(def) => Some((&def.name.text, &def.body)),
        UnitKind::Function(def) => Some((&def.name.text, &def.body)),
        UnitKind::Constants(_)
        | UnitKind::Variables(_)
        | UnitKind::Assume(_)
        | UnitKind::Theorem(_)
        | UnitKind::Recursive(_)
        | UnitKind::Instance(_)
        | UnitKind::InstanceDef(_)
        | UnitKind::Module(_)
        | UnitKind::Use(_) => None,
    }
}

/// The sides of an implication.
pub fn implication(expr: &Expr) -> Option<(&Expr, &Expr)> {
    match expr.kind.as_ref() {
        ExprKind::Paren(inner) => implication(inner),
        ExprKind::Infix { operator, left, right } if operator.text == "=>" => Some((left, right)),
        _ => None,
    }
}

/// Whether `wanted` holds for an expression or any subexpression.
pub fn any(expr: &Expr, wanted: &mut dyn FnMut(&Expr) -> bool) -> bool {
    let mut waiting = vec![expr];
    while let Some(expr) = waiting.pop() {
        if wanted(expr) {
            return true;
        }
        expr.for_each_child(|child| waiting.push(child));
    }
    false
}

fn is_step(expr: &Expr) -> bool {
    match expr.kind.as_ref() {
        ExprKind::Postfix { operator, .. } => operator.text == "'",
        ExprKind::Prefix { operator, .. } => operator.text == "UNCHANGED",
        _ => false,
    }
}

fn is_temporal(expr: &Expr) -> bool {
    match expr.kind.as_ref() {
        ExprKind::ActionBox { .. } | ExprKind::Fairness { .. } | ExprKind::TemporalQuantifier { .. } => true,
        ExprKind::Prefix { operator, .. } => matches!(operator.text.as_str(), "[]" | "<>"),
        ExprKind::Infix { operator, .. } => matches!(operator.text.as_str(), "~>" | "-+->"),
        _ => false,
    }
}

/// The names that an expression mentions at its root, excluding its operands.
fn names(expr: &Expr) -> Vec<&str> {
    match expr.kind.as_ref() {
        ExprKind::Name(name)
        | ExprKind::Apply { operator: name, .. }
        | ExprKind::Chain { operator: name, .. }
        | ExprKind::Infix { operator: name, .. }
        | ExprKind::Prefix { operator: name, .. }
        | ExprKind::Postfix { operator: name, .. } => vec![&name.text],
        ExprKind::Path(steps) => steps
            .iter()
            .filter_map(|step| match &step.selector {
                lang::ast::Selector::Name(name) => Some(name.text.as_str()),
                lang::ast::Selector::Operand(_)
                | lang::ast::Selector::First
                | lang::ast::Selector::Last
                | lang::ast::Selector::Body
                | lang::ast::Selector::Inside
                | lang::ast::Selector::Instantiate => None,
            })
            .collect(),
        _ => Vec::new(),
    }
}

/// A worklist item: an expression whose names are still to be followed, with its module, role and polarity.
struct WorkItem<'a> {
    expr: &'a Expr,
    module_idx: usize,
    role: UseRole,
    sign: Polarity,
}

/// An occurrence of a name, with its instance qualifiers and its polarity.
struct Reference<'a> {
    path: Vec<&'a str>,
    name: &'a str,
    sign: Polarity,
}

/// Collects all occurrences of names in an expression.
fn collect_references<'a>(expr: &'a Expr, sign: Polarity, into: &mut Vec<Reference<'a>>) {
    let mut waiting = vec![(expr, sign)];
    while let Some((expr, sign)) = waiting.pop() {
        let mut path = names(expr);
        into.extend(path.pop().map(|name| Reference { path, name, sign }));
        for_each_with_polarity(expr, sign, |child, sign| waiting.push((child, sign)));
    }
}

/// Calls `visit` on each operand of a formula, with its polarity.
fn for_each_with_polarity<'a>(expr: &'a Expr, sign: Polarity, mut visit: impl FnMut(&'a Expr, Polarity)) {
    let domains = |bounds: &'a [Bound], visit: &mut dyn FnMut(&'a Expr, Polarity)| {
        bounds
            .iter()
            .filter_map(|bound| bound.domain.as_ref())
            .for_each(|domain| visit(domain, Polarity::Both));
    };
    match expr.kind.as_ref() {
        ExprKind::Paren(inner) | ExprKind::Label { body: inner, .. } => visit(inner, sign),
        ExprKind::Junction { items, .. } => items.iter().for_each(|item| visit(item, sign)),
        ExprKind::Chain { operator, operands } if is_and_or(&operator.text) => {
            for operand in operands {
                visit(operand, sign);
            }
        }
        ExprKind::Infix { operator, left, right } if is_and_or(&operator.text) => {
            visit(left, sign);
            visit(right, sign);
        }
        ExprKind::Infix { operator, left, right } if operator.text == "=>" => {
            visit(left, sign.flipped());
            visit(right, sign);
        }
        ExprKind::Prefix { operator, operand } if operator.text == "~" => visit(operand, sign.flipped()),
        ExprKind::Prefix { operator, operand } if operator.text == "[]" => visit(operand, sign),
        ExprKind::Postfix { operator, operand } if operator.text == "'" => visit(operand, sign),
        ExprKind::Quantifier { bounds, body, .. } => {
            domains(bounds, &mut visit);
            visit(body, sign);
        }
        ExprKind::If { condition, then, otherwise } => {
            visit(condition, Polarity::Both);
            visit(then, sign);
            visit(otherwise, sign);
        }
        ExprKind::Let { body, .. } => {
            expr.for_each_child(|child| {
                let is_body = std::ptr::eq(child, body);
                visit(child, if is_body { sign } else { Polarity::Both });
            });
        }
        _ => expr.for_each_child(|child| visit(child, Polarity::Both)),
    }
}

fn is_and_or(symbol: &str) -> bool {
    matches!(symbol, "/\\" | "\\/")
}
