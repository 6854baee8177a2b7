//! Rechecks: translation validation for decomposition. Each formula that was split into cases becomes an
//! extra obligation, in its source form, which must follow from the cases that were left open.
//!
//! This module is independent of rewriting, of next-value substitution and of the split of a growing set into
//! old and new elements. The formula, the pre-state conjuncts, the guards and the definitions are taken from
//! the source. Only transparent definitions are unfolded, primes are pushed to the variables, and `\subseteq`
//! and `UNCHANGED` are expanded. The step is given by the equations `x' = e` of its branch. So an unsound
//! rewrite rule, a wrong frame argument or a missing case leaves a recheck that is not provable.
//!
//! A *branch* is one disjunct of an action, as guards and next values. An *opaque* operator is not unfolded,
//! but stays a symbol for the solver. All others are *transparent*. A *template* is the post-state value of
//! an opaque operator, in terms of its parameters. A *tier* is the relevance rank of a hypothesis; the solver
//! gets the lowest tiers first.

mod equations;

use std::collections::{BTreeMap, BTreeSet};

use lang::sort::Sort;
use lang::source::Span;
use lang::typed::{Binder, Expr, ExprKind, LocalId, OperatorId, Quantifier, Time};

use super::facts::definition_label;
use crate::action::{Branch, Templates};
use crate::expr;
use crate::obligation::{
    Effort, Hypothesis, NodeId, Obligation, ObligationIdx, ObligationKind, ProofTree, Recheck, Role, Source,
};
use crate::program::Program;

pub use equations::rewrite_step_obligation;

/// The label prefix of a hypothesis that gives the post-state value of an operator. It is followed by the id
/// of the recheck that proves the hypothesis.
pub const NEXT_VALUE_LABEL_PREFIX: &str = "across:";

/// The tiers of the hypotheses of a recheck.
mod tier {
    /// The step, the pre-state conjunct, the cases, and the definitions of the operators in them.
    pub(super) const NEAR_TIER: u8 = 0;
    /// The other pre-state conjuncts, and the definitions of operators that only definitions mention.
    pub(super) const FAR_TIER: u8 = 1;
}

/// A formula that was split into cases, in source form, with its premises. It becomes an obligation only
/// after all regular obligations exist, so that requesting rechecks does not change those.
pub(crate) struct SplitFormula {
    /// The parent node of the cases.
    pub(crate) node: NodeId,
    /// The name of the formula below that node.
    pub(crate) name: String,
    pub(crate) kind: ObligationKind,
    /// The formula, and the state in which it must hold.
    pub(crate) goal: Expr,
    pub(crate) time: Time,
    /// The node and the branch of the step, if there is one.
    pub(crate) branch: Option<(NodeId, Branch)>,
    /// The post-state values of opaque operators that decomposition used.
    pub(crate) templates: Templates,
    /// The labeled pre-state hypotheses: first those that rewriting used, then the rest.
    pub(crate) before: [Vec<(String, Expr)>; 2],
    pub(crate) cases: CaseStatements,
    pub(crate) span: Span,
}

/// The cases of a formula, each as its obligation and its statement.
pub(crate) type CaseStatements = Vec<(ObligationIdx, Expr)>;

/// Builds all rechecks: first those for the post-state values of operators, then those for the split
/// formulas.
pub(crate) fn build_rechecks(
    program: &Program,
    tree: &ProofTree,
    split_formulas: Vec<SplitFormula>,
) -> Vec<Recheck> {
    let mut lemmas = OperatorLemmas::default();
    let formulas: Vec<Recheck> =
        split_formulas.into_iter().map(|whole| build_recheck(program, tree, whole, &mut lemmas)).collect();
    lemmas.rechecks.into_iter().chain(formulas).collect()
}

/// The lemmas that give the post-state value of an opaque operator in a branch. Each is a recheck without
/// cases.
#[derive(Default)]
struct OperatorLemmas {
    rechecks: Vec<Recheck>,
    /// Each lemma as a hypothesis, by the path of its branch and its operator.
    known: BTreeMap<(String, OperatorId), Hypothesis>,
}

fn build_recheck(
    program: &Program,
    tree: &ProofTree,
    whole: SplitFormula,
    lemmas: &mut OperatorLemmas,
) -> Recheck {
    let SplitFormula { node, name, kind, goal, time, branch, templates, before, cases, span } = whole;
    let goal = expand_definitions(program, &goal);
    let goal = match time {
        Time::Now => goal,
        Time::Next => expr::prime(program, &goal),
    };
    let premises = premises(program, branch.as_ref().map(|(_, branch)| branch), before);
    let mut fixed = expr::free_locals(&goal);
    fixed.extend(premises.iter().flat_map(|hypothesis| expr::free_locals(&hypothesis.formula)));
    let cases: CaseStatements =
        cases.into_iter().map(|(case, stated)| (case, generalize(program, &stated, &fixed))).collect();
    let mut wanted: BTreeMap<(OperatorId, Time), u8> = BTreeMap::new();
    let stated = cases.iter().map(|(_, stated)| stated);
    for formula in premises.iter().map(|hypothesis| &hypothesis.formula).chain(stated).chain([&goal]) {
        collect_operators(formula, tier::NEAR_TIER, &mut wanted);
    }
    let step = branch.as_ref().map(|(at, branch)| StepLemmaContext {
        node: *at,
        path: path_of(&tree.nodes[*at].path, branch),
        branch,
        templates: &templates,
        premises: &premises,
        kind: &kind,
    });
    let known = definitions(program, wanted, step.as_ref(), lemmas);
    let action = branch.as_ref().map(|(_, branch)| branch.span);
    let id = format!("{}.{name}", tree.nodes[node].path);
    let hypotheses = premises.into_iter().chain(known).collect();
    let rest = branch
        .as_ref()
        .filter(|_| only_new_cases_are_open(tree, &id, &cases))
        .map(|(_, branch)| without_new(program, branch, &goal));
    Recheck { cases, whole: obligation(id, node, kind, hypotheses, goal, span, action), rest }
}

/// Whether the open cases are exactly those about the new elements of a set.
fn only_new_cases_are_open(tree: &ProofTree, id: &str, cases: &CaseStatements) -> bool {
    let is_new = |case: &ObligationIdx| {
        let below = tree.obligations[*case].id.strip_prefix(id).unwrap_or_default();
        below.split('.').any(|segment| segment.starts_with("new"))
    };
    cases.iter().all(|(case, _)| is_new(case) == tree.obligations[*case].closed.is_none())
}

/// Restricts the universal quantifiers of a formula to exclude the elements that the step adds to their
/// domains.
fn without_new(program: &Program, branch: &Branch, goal: &Expr) -> Expr {
    match &goal.kind {
        ExprKind::And(items) => {
            expr::and(items.iter().map(|item| without_new(program, branch, item)), goal.span)
        }
        ExprKind::Implies(premise, conclusion) => {
            expr::implies(premise, &without_new(program, branch, conclusion))
        }
        ExprKind::Quantifier(Quantifier::Forall, binders, body) => {
            let mut old = Vec::new();
            for binder in binders {
                let Some(domain) = &binder.domain else { continue };
                let ExprKind::Variable(id, Time::Next) = domain.kind else { continue };
                let name = program.local_expr(binder.local);
                let mut added = Vec::new();
                for (variable, value) in &branch.equations {
                    if *variable == id {
                        collect_enumerated(&expand_definitions(program, value), &mut added);
                    }
                }
                old.extend(added.iter().map(|item| expr::not(&expr::equal(&name, item))));
            }
            let body = expr::implies(&expr::and(old, goal.span), &without_new(program, branch, body));
            expr::quantifier(Quantifier::Forall, binders.clone(), body)
        }
        _ => goal.clone(),
    }
}

/// Collects the explicitly enumerated elements of a union.
fn collect_enumerated(set: &Expr, into: &mut Vec<Expr>) {
    match &set.kind {
        ExprKind::Union(left, right) => {
            collect_enumerated(left, into);
            collect_enumerated(right, into);
        }
        ExprKind::SetEnum(items) => into.extend(items.iter().cloned()),
        _ => {}
    }
}

/// Returns a unique path for a branch. Its name is appended if it shares its node, as initial branches may.
fn path_of(path: &str, branch: &Branch) -> String {
    if path.ends_with(&branch.name) { path.to_owned() } else { format!("{path}.{}", branch.name) }
}

fn obligation(
    id: String,
    node: NodeId,
    kind: ObligationKind,
    hypotheses: Vec<Hypothesis>,
    goal: Expr,
    span: Span,
    action: Option<Span>,
) -> Obligation {
    let (rests_on, closed, worth) = (Vec::new(), None, Effort::Decisive);
    let claim = None;
    Obligation {
        id,
        node,
        kind,
        hypotheses,
        goal,
        dependencies: rests_on,
        closed,
        effort: worth,
        span,
        action,
        original: claim,
        conjecture: None,
        undefined: None,
    }
}

/// Returns the step and the pre-state hypotheses, in source form.
fn premises(program: &Program, branch: Option<&Branch>, before: [Vec<(String, Expr)>; 2]) -> Vec<Hypothesis> {
    let mut out: Vec<Hypothesis> =
        branch.iter().flat_map(|branch| branch_hypotheses(program, branch)).collect();
    for (before, tier) in before.into_iter().zip([tier::NEAR_TIER, tier::FAR_TIER]) {
        let held = |(label, formula)| Hypothesis { tier, ..Hypothesis::local(label, formula) };
        out.extend(before.into_iter().map(held));
    }
    for hypothesis in &mut out {
        hypothesis.formula = expand_definitions(program, &hypothesis.formula);
    }
    out
}

/// The data of a step from which lemmas about post-state values of operators are built.
struct StepLemmaContext<'a> {
    node: NodeId,
    path: String,
    branch: &'a Branch,
    templates: &'a Templates,
    premises: &'a [Hypothesis],
    kind: &'a ObligationKind,
}

impl StepLemmaContext<'_> {
    /// Returns the premises and the value that decomposition uses for the primed operator; `None` if it stays
    /// an opaque symbol.
    fn template(&self, program: &Program, operator: OperatorId) -> Option<(Vec<Expr>, Expr)> {
        if program.is_recursive(operator) {
            return None;
        }
        if program.support(operator, Time::Now).iter().all(|id| self.branch.keeps(*id)) {
            return Some((Vec::new(), program.applied(operator, Time::Now)));
        }
        self.templates.get(&operator).cloned()
    }

    /// Returns the lemma about the post-state value of an operator as a hypothesis, and adds its recheck on
    /// first use.
    fn operator_lemma(
        &self,
        program: &Program,
        operator: OperatorId,
        lemmas: &mut OperatorLemmas,
    ) -> Option<Hypothesis> {
        if let Some(known) = lemmas.known.get(&(self.path.clone(), operator)) {
            return Some(known.clone());
        }
        let (premises, template) = self.template(program, operator)?;
        let definition = &program.module.operators[operator];
        let binders = definition.params.iter().map(|local| Binder { local: *local, domain: None }).collect();
        let same =
            expr::equal(&program.applied(operator, Time::Next), &expand_definitions(program, &template));
        let premise =
            expr::and(premises.iter().map(|premise| expand_definitions(program, premise)), definition.span);
        let formula = expr::quantifier(Quantifier::Forall, binders, expr::implies(&premise, &same));
        let id = format!("{}.across.{}", self.path, definition_label(program, operator, Time::Next));
        let lemma = Hypothesis::local(format!("{NEXT_VALUE_LABEL_PREFIX}{id}"), formula.clone());
        lemmas.known.insert((self.path.clone(), operator), lemma.clone());
        // The lemma is proved from the definitions of the operator, and from the lemmas about the operators
        // in them.
        let mut hypotheses: Vec<Hypothesis> = self.premises.to_vec();
        let mut wanted: BTreeMap<(OperatorId, Time), u8> = BTreeMap::new();
        for time in [Time::Now, Time::Next] {
            let defining_formula = expand_definitions(program, &self::definition(program, operator, time));
            collect_operators(&defining_formula, tier::NEAR_TIER, &mut wanted);
            wanted.remove(&(operator, time));
            if time == Time::Now {
                let same = congruences(program, &defining_formula).into_iter().enumerate();
                hypotheses.extend(same.map(|(position, formula)| {
                    Hypothesis::local(format!("same:{}.{}", definition.name, position + 1), formula)
                }));
            }
            hypotheses.push(Hypothesis::local(definition_label(program, operator, time), defining_formula));
        }
        collect_operators(&expand_definitions(program, &template), tier::NEAR_TIER, &mut wanted);
        wanted.remove(&(operator, Time::Now));
        wanted.remove(&(operator, Time::Next));
        let known = definitions(program, wanted, Some(self), lemmas);
        let labels: BTreeSet<String> = hypotheses.iter().map(|hypothesis| hypothesis.label.clone()).collect();
        hypotheses.extend(known.into_iter().filter(|hypothesis| !labels.contains(&hypothesis.label)));
        let span = definition.span;
        let action = Some(self.branch.span);
        let whole = obligation(id, self.node, self.kind.clone(), hypotheses, formula, span, action);
        lemmas.rechecks.push(Recheck { cases: Vec::new(), whole, rest: None });
        Some(lemma)
    }
}

/// Universally quantifies the free variables of a formula that are not in `fixed`.
fn generalize(program: &Program, formula: &Expr, fixed: &BTreeSet<LocalId>) -> Expr {
    let binders: Vec<Binder> = expr::free_locals(formula)
        .difference(fixed)
        .map(|local| Binder { local: *local, domain: None })
        .collect();
    let map = binders
        .iter()
        .map(|binder| (binder.local, program.fresh_constant(binder.local)))
        .collect::<BTreeMap<LocalId, Expr>>();
    let binders = map
        .values()
        .filter_map(|name| match name.kind {
            ExprKind::Local(local) => Some(Binder { local, domain: None }),
            _ => None,
        })
        .collect();
    expr::quantifier(Quantifier::Forall, binders, expr::substitute(program, formula, &map))
}

/// Returns a branch in source form: its guards, and an equation for each variable that has a next value.
fn branch_hypotheses(program: &Program, branch: &Branch) -> Vec<Hypothesis> {
    let guards = branch.guards.iter().enumerate();
    let mut out: Vec<Hypothesis> = guards
        .map(|(position, guard)| Hypothesis::guard(format!("guard.{}", position + 1), guard.clone()))
        .collect();
    for (id, value) in &branch.equations {
        let symbol = &program.module.variables[*id];
        let next = Expr::new(ExprKind::Variable(*id, Time::Next), symbol.sort.clone(), value.span);
        let value = expand_definitions(program, value);
        let mut parts = vec![expr::equal(&next, &value)];
        parts.extend(same_values(program, &next, &value));
        parts.extend(record_existence_axioms(program, &next, &value));
        out.push(Hypothesis::local(format!("next:{}", symbol.name), expr::and(parts, value.span)));
    }
    out
}

/// Returns `\E y : y = r` for each record constructor `r` in a next value, because lowering asserts the
/// existence only of the records that it has to name.
///
/// Two instances are added for `y`. If the next value is a set of such records, `y` is in the primed variable
/// exactly if it is in that set. If a field is a set or a function, every record equal to `r` is `y`, by
/// extensionality.
fn record_existence_axioms(program: &Program, next: &Expr, value: &Expr) -> Vec<Expr> {
    let mut found = Vec::new();
    let mut visit = |node: &Expr| {
        if matches!(node.kind, ExprKind::Record(..)) {
            found.push(node.clone());
        }
        false
    };
    expr::any(value, &mut visit);
    let of_next = match &next.sort {
        Sort::Set(element) => Some(element.as_ref()),
        _ => None,
    };
    let exists = |record: Expr| {
        let local = program.fresh("r", record.sort.clone(), record.span);
        let name = expr::local(local, record.sort.clone(), record.span);
        let mut parts = vec![expr::equal(&name, &record)];
        if of_next == Some(&record.sort) {
            parts.push(expr::equal(&expr::is_in(&name, next), &expr::is_in(&name, value)));
        }
        if has_extensional_field(&record) {
            let other = program.fresh("r", record.sort.clone(), record.span);
            let another = expr::local(other, record.sort.clone(), record.span);
            let same = expr::implies(&expr::equal(&another, &record), &expr::equal(&another, &name));
            let binder = Binder { local: other, domain: None };
            parts.push(expr::quantifier(Quantifier::Forall, vec![binder], same));
        }
        let bound = bound_within(value, &record);
        let body = expr::and(parts, record.span);
        let there_is = expr::quantifier(Quantifier::Exists, vec![Binder { local, domain: None }], body);
        let all = bound.into_iter().map(|local| Binder { local, domain: None }).collect();
        expr::quantifier(Quantifier::Forall, all, there_is)
    };
    found.into_iter().map(exists).collect()
}

/// Whether a record has a set or function field, whose equality is extensional.
fn has_extensional_field(record: &Expr) -> bool {
    match &record.kind {
        ExprKind::Record(_, _, values) => {
            values.iter().any(|value| matches!(value.sort, Sort::Set(_) | Sort::Function(..)))
        }
        _ => false,
    }
}

/// Returns the free variables of `part` that are bound in `whole`.
fn bound_within(whole: &Expr, part: &Expr) -> BTreeSet<LocalId> {
    expr::free_locals(part).difference(&expr::free_locals(whole)).copied().collect()
}

/// Builds `\A i : f[i] = g[i]` for two functions. Equal functions agree outside their domain, too.
fn same_values(program: &Program, left: &Expr, right: &Expr) -> Option<Expr> {
    let Sort::Function(from, to) = &left.sort else { return None };
    let local = program.fresh("i", (**from).clone(), left.span);
    let argument = expr::local(local, (**from).clone(), left.span);
    let value =
        |of: &Expr| Expr::new(ExprKind::Index(of.clone(), argument.clone()), (**to).clone(), left.span);
    let same = expr::equal(&value(left), &value(right));
    Some(expr::quantifier(Quantifier::Forall, vec![Binder { local, domain: None }], same))
}

/// Returns `f' = f => \A i : f'[i] = f[i]` for each function constructor or `EXCEPT` `f` that a state
/// expression applies. Lowering does not provide this congruence outside the domain.
fn congruences(program: &Program, of_state: &Expr) -> Vec<Expr> {
    let mut functions: Vec<Expr> = Vec::new();
    expr::any(of_state, &mut |node| {
        if let ExprKind::Index(function, _) = &node.kind
            && matches!(function.kind, ExprKind::Function(..) | ExprKind::Except(..))
            && expr::free_locals(function).is_empty()
            && !functions.iter().any(|known| known.same_node(function))
        {
            functions.push(function.clone());
        }
        false
    });
    let same = functions.iter().filter_map(|now| {
        let next = expr::prime(program, now);
        Some(expr::implies(&expr::equal(&next, now), &same_values(program, &next, now)?))
    });
    same.collect()
}

/// Unfolds the transparent operators in an expression, and expands `\subseteq`, `\in SUBSET`, `UNCHANGED` and
/// `[A]_v` by their TLA+ definitions.
fn expand_definitions(program: &Program, expr: &Expr) -> Expr {
    if let ExprKind::In(left, set) = &expr.kind
        && let ExprKind::Powerset(right) = &set.kind
    {
        return expand_inclusion(program, left, right, expr);
    }

    match &expr.kind {
        ExprKind::Apply(operator, args, time) if !program.is_opaque(*operator) => {
            expand_definitions(program, &program.unfold(*operator, args, *time))
        }
        ExprKind::SubsetEq(left, right) => expand_inclusion(program, left, right, expr),
        _ => match expr::with_primes(program, expr) {
            Some(primed) => expand_definitions(program, &primed),
            None => expr::map_children(expr, &mut |child| expand_definitions(program, child)),
        },
    }
}

/// Builds `\A x \in S : x \in T` for `S \subseteq T`.
fn expand_inclusion(program: &Program, left: &Expr, right: &Expr, whole: &Expr) -> Expr {
    let Sort::Set(element) = &left.sort else { return whole.clone() };
    let local = program.fresh("x", (**element).clone(), whole.span);
    let member = expr::local(local, (**element).clone(), whole.span);
    let binder = Binder { local, domain: Some(expand_definitions(program, left)) };
    let body = expr::is_in(&member, &expand_definitions(program, right));
    expr::quantifier(Quantifier::Forall, vec![binder], body)
}

/// Returns the source definitions of the `wanted` opaque operators, transitively. A lemma about the
/// post-state value of an operator gets a nearer tier than its primed definition.
fn definitions(
    program: &Program,
    mut wanted: BTreeMap<(OperatorId, Time), u8>,
    step: Option<&StepLemmaContext<'_>>,
    lemmas: &mut OperatorLemmas,
) -> Vec<Hypothesis> {
    let mut done: BTreeSet<(OperatorId, Time)> = BTreeSet::new();
    let mut out = Vec::new();
    while let Some((&(operator, time), &near)) = wanted.iter().find(|(at, _)| !done.contains(at)) {
        done.insert((operator, time));
        let lemma = match (time, step) {
            (Time::Next, Some(step)) => step.operator_lemma(program, operator, lemmas),
            (Time::Next, None) | (Time::Now, _) => None,
        };
        let tier = if lemma.is_some() { tier::FAR_TIER } else { near };
        if let Some(lemma) = lemma {
            collect_operators(&lemma.formula, near, &mut wanted);
            out.push(lemma);
        }
        let formula = expand_definitions(program, &definition(program, operator, time));
        collect_operators(&formula, tier::FAR_TIER, &mut wanted);
        let base_label = definition_label(program, operator, time);
        let label = if program.is_recursive(operator) { format!("kept:{base_label}") } else { base_label };
        let sources = vec![Source::Definition(program.module.operators[operator].name.clone())];
        out.push(Hypothesis { role: Role::Known, label, formula, sources, tier });
    }
    out.retain(|hypothesis| !expr::is_bool(&hypothesis.formula, true));
    out
}

fn collect_operators(formula: &Expr, tier: u8, into: &mut BTreeMap<(OperatorId, Time), u8>) {
    expr::any(formula, &mut |node| {
        if let ExprKind::Apply(operator, _, time) = &node.kind {
            into.entry((*operator, *time)).or_insert(tier);
        }
        false
    });
}

/// Builds `\A x : Op(x) = body`. A recursive operator is never unfolded, so it gets only a frame axiom: it is
/// unchanged if the variables that it reads are unchanged.
fn definition(program: &Program, operator: OperatorId, time: Time) -> Expr {
    let definition = &program.module.operators[operator];
    let span = definition.span;
    let binders = definition.params.iter().map(|local| Binder { local: *local, domain: None }).collect();
    let application = program.applied(operator, time);
    match (definition.recursive, time) {
        (true, Time::Now) => expr::bool(true, span),
        (true, Time::Next) => {
            let kept = program.support(operator, Time::Now).iter().map(|id| {
                let sort = &program.module.variables[*id].sort;
                let at = |time| Expr::new(ExprKind::Variable(*id, time), sort.clone(), span);
                expr::equal(&at(Time::Next), &at(Time::Now))
            });
            let same = expr::equal(&application, &program.applied(operator, Time::Now));
            expr::implies(&expr::and(kept, span), &expr::quantifier(Quantifier::Forall, binders, same))
        }
        (false, Time::Now) => {
            expr::quantifier(Quantifier::Forall, binders, expr::equal(&application, &definition.body))
        }
        (false, Time::Next) => {
            let body = expr::prime(program, &definition.body);
            expr::quantifier(Quantifier::Forall, binders, expr::equal(&application, &body))
        }
    }
}
