//! Probes: optional checks that find redundant or unreachable parts of a specification. They ask:
//!
//! - Does a conjunct of the invariant follow from the other conjuncts?
//! - Is a conjunct vacuous, because its quantifier domains and premises cannot be satisfied?
//! - Is a disjunct in the guard of an action never enabled?
//!
//! As with vacuity checks, the obligation of a probe should NOT be provable. Unlike them, probes run only on
//! request, and a provable one yields a remark and does not invalidate any proof.
//!
//! The hypotheses are the assumptions, the other conjuncts of the invariant, and definitions. Lemmas are left
//! out, because they follow from these.
//!
//! A *leaf* is one conjunct of a formula, with its enclosing universal quantifiers and premises. A *branch*
//! is one disjunct of an action, as guards and next values.

use std::collections::{BTreeMap, BTreeSet};

use lang::source::Span;
use lang::typed::alpha::{Key, key};
use lang::typed::{Expr, ExprKind, FactKind, Quantifier, Time};

use super::facts::{FactLibrary, definitions};
use super::goal::{Leaf, skolemize, split_into_leaves};
use super::step_context::tier;
use super::tree_builder::{DraftObligation, TreeBuilder};
use super::{Property, Specification, classify_theorem};
use crate::action::{Branch, branches};
use crate::expr;
use crate::obligation::{Closed, ClosingMethod, Hypothesis, NodeId, Obligation, ObligationKind};
use crate::program::Program;
use crate::rewrite::{Known, rewrite, rewrite_closed};

/// One check, whose obligation should not be provable.
#[derive(Clone, Debug)]
pub struct Probe {
    /// The kind of check.
    pub subject: ProbeKind,
    /// The name of the theorem that is checked.
    pub theorem: String,
    /// The name of the conjunct or branch that is checked.
    pub part: String,
    /// The obligation. If it is provable, the conjunct or disjunct has no effect.
    pub obligation: Obligation,
    /// The location of the conjunct or disjunct.
    pub span: Span,
    /// A state or action formula. A state or step that satisfies it shows that the obligation is not
    /// provable.
    pub witness: Option<Expr>,
    /// The same check as an entailment between source-level state predicates, if it has that form.
    pub question: Option<Entailment>,
}

/// An entailment: whether a goal follows from some state predicates and the module's assumptions.
#[derive(Clone, Debug)]
pub struct Entailment {
    /// The state predicates that are assumed.
    pub known: Vec<Expr>,
    /// The goal.
    pub goal: Expr,
}

/// The kind of a probe.
#[derive(Clone, Debug)]
pub enum ProbeKind {
    /// Whether a conjunct follows from the others.
    Redundant,
    /// Whether the quantifier domains and premises that enclose a conjunct are unsatisfiable.
    VacuousConjunct {
        /// The enclosing quantifiers and premises, outermost first.
        parts: Vec<EnclosingCondition>,
        /// The names of all conjuncts that have exactly these enclosing quantifiers and premises.
        of: Vec<String>,
    },
    /// Whether a disjunct in the guard of an action is never enabled.
    DisabledDisjunct,
}

/// A universal quantifier or a premise that encloses a conjunct.
#[derive(Clone, Debug)]
pub struct EnclosingCondition {
    /// True for a quantifier, whose domain may be empty; false for a premise.
    pub is_domain: bool,
    /// The location of the domain or premise.
    pub span: Span,
    /// The labels of the hypotheses that state it.
    pub labels: Vec<String>,
}

/// Generates the probes for all theorems of the root module, in order.
pub fn probes(program: &Program) -> Vec<Probe> {
    let mut builder = ProbeBuilder {
        program,
        out: TreeBuilder::default(),
        library: FactLibrary::default(),
        probes: Vec::new(),
    };
    let mut last: BTreeMap<Key, (usize, Specification, Vec<Leaf>)> = BTreeMap::new();
    for (index, fact) in program.module.facts.iter().enumerate() {
        match fact.kind {
            FactKind::Assumption | FactKind::Axiom => {
                builder.library.add_formula(program, index);
                continue;
            }
            FactKind::Theorem => {}
        }
        match classify_theorem(program, &fact.statement) {
            Ok(Property::Invariant { specification, invariant }) => {
                let leaves = split_into_leaves(program, &invariant);
                if fact.root {
                    builder.probe_invariant(index, &specification, &leaves);
                }
                builder.library.add_invariant(program, index, &specification, &invariant);
                if fact.root {
                    last.insert(specification.key.clone(), (index, specification, leaves));
                }
            }
            Ok(Property::Formula(formula)) if fact.root => {
                let known = builder.library.assumed(program);
                builder.probe_vacuous_conjuncts(index, &split_into_leaves(program, &formula), &[], |_| {
                    known.clone()
                });
            }
            Ok(_) | Err(_) => {}
        }
    }
    for (index, specification, leaves) in last.into_values() {
        builder.probe_actions(index, &specification, &leaves);
    }
    builder.probes
}

struct ProbeBuilder<'p> {
    program: &'p Program,
    out: TreeBuilder,
    library: FactLibrary,
    probes: Vec<Probe>,
}

impl ProbeBuilder<'_> {
    /// Adds the probes for each conjunct of an invariant: whether it is redundant, and whether it is vacuous.
    fn probe_invariant(&mut self, index: usize, specification: &Specification, leaves: &[Leaf]) {
        let assumed = self.library.assumed(self.program);
        let others = |is_left_out: &dyn Fn(&Leaf) -> bool| -> Vec<Hypothesis> {
            let conjuncts = leaves.iter().filter(|leaf| !is_left_out(leaf)).map(as_hypothesis);
            assumed.iter().cloned().chain(conjuncts).collect()
        };
        for leaf in leaves {
            let is_true = expr::is_bool(&leaf.formula, true);
            // A sole conjunct can only follow from the assumptions, and then it is still the intended
            // property.
            if follows_from_sorts(leaf) || (leaves.len() == 1 && !is_true) {
                continue;
            }
            let closed = is_true.then(|| Closed { means: ClosingMethod::Rewriting, used: Vec::new() });
            let known = others(&|other| other.name == leaf.name);
            let name = format!("redundant.{}", leaf.name);
            let obligation =
                self.build_obligation(index, &name, known, leaf.formula.clone(), closed, leaf.span);
            let part = leaf.name.clone();
            let raw = leaves.iter().filter(|other| other.name != leaf.name).map(|other| other.raw.clone());
            let question = Entailment { known: raw.collect(), goal: leaf.raw.clone() };
            let evidence = ProbeEvidence { witness: None, question: Some(question) };
            self.add_probe(index, ProbeKind::Redundant, part, obligation, leaf.span, evidence);
        }
        let earlier = self.library.invariants_of(specification, tier::FACTS);
        let conjuncts = leaves.iter().map(|leaf| (leaf.name.as_str(), leaf.raw.clone()));
        let before = self.library.raw_invariants_of(specification).map(|raw| ("", raw));
        let state_predicates: Vec<(&str, Expr)> = conjuncts.chain(before).collect();
        self.probe_vacuous_conjuncts(index, leaves, &state_predicates, |group| {
            let mut known = others(&|leaf| group.contains(&leaf.name.as_str()));
            known.extend(earlier.iter().cloned());
            known
        });
    }

    /// Adds a vacuity probe for each group of leaves with the same enclosing quantifiers and premises.
    ///
    /// The probe may assume the `state_predicates` that are not in the group. Given the names of the leaves
    /// in the group, `known` returns these predicates as hypotheses.
    fn probe_vacuous_conjuncts(
        &mut self,
        index: usize,
        leaves: &[Leaf],
        state_predicates: &[(&str, Expr)],
        known: impl Fn(&BTreeSet<&str>) -> Vec<Hypothesis>,
    ) {
        let mut by_key: BTreeMap<Key, Vec<&Leaf>> = BTreeMap::new();
        for leaf in leaves {
            by_key.entry(key(&with_false_conclusion(&leaf.raw))).or_default().push(leaf);
        }
        let mut groups: Vec<Vec<&Leaf>> = by_key.into_values().collect();
        groups.sort_by_key(|group| group[0].span);
        for group in groups {
            let leaf = group[0];
            let (surroundings, enclosing) = self.enclosing_hypotheses(&leaf.raw);
            if enclosing.is_empty() {
                continue;
            }
            let names: BTreeSet<&str> = group.iter().map(|leaf| leaf.name.as_str()).collect();
            let mut hypotheses = enclosing;
            hypotheses.extend(known(&names));
            let name = format!("around.{}", leaf.name);
            let goal = expr::bool(false, leaf.span);
            let obligation = self.build_obligation(index, &name, hypotheses, goal, None, leaf.span);
            let of = group.iter().map(|leaf| leaf.name.clone()).collect();
            let subject = ProbeKind::VacuousConjunct { parts: surroundings, of };
            let others = state_predicates.iter().filter(|(name, _)| !names.contains(name));
            let known = others.map(|(_, raw)| raw.clone()).collect();
            let question = Entailment { known, goal: with_false_conclusion(&leaf.raw) };
            let evidence =
                ProbeEvidence { witness: Some(premises_satisfiable(&leaf.raw)), question: Some(question) };
            self.add_probe(index, subject, leaf.name.clone(), obligation, leaf.span, evidence);
        }
    }

    /// Returns the quantifiers and premises that enclose a formula, and the hypotheses that state them, with
    /// fresh constants for the bound variables.
    fn enclosing_hypotheses(&self, formula: &Expr) -> (Vec<EnclosingCondition>, Vec<Hypothesis>) {
        let mut known = Known::default();
        let mut surroundings = Vec::new();
        let mut hypotheses: Vec<Hypothesis> = Vec::new();
        let mut rest = formula.clone();
        loop {
            let (is_domain, span, stated, inner) = match &rest.kind {
                ExprKind::Quantifier(Quantifier::Forall, binders, body) => {
                    let mut map = BTreeMap::new();
                    let mut members = Vec::new();
                    let mut span = None;
                    for binder in binders {
                        let name = self.program.fresh_constant(binder.local);
                        if let Some(domain) = &binder.domain {
                            span = Some(span.map_or(domain.span, |span: Span| span.to(domain.span)));
                            members.push(expr::is_in(&name, domain));
                        }
                        map.insert(binder.local, name);
                    }
                    let inner = expr::substitute(self.program, body, &map);
                    (true, span.unwrap_or(body.span), members, inner)
                }
                ExprKind::Implies(premise, conclusion) => {
                    (false, premise.span, vec![premise.clone()], conclusion.clone())
                }
                _ => break,
            };
            let mut labels = Vec::new();
            for formula in stated {
                let rewritten = rewrite(self.program, &known, &formula);
                known.assume(&formula);
                known.assume(&rewritten);
                for part in skolemize(self.program, &rewritten) {
                    let label = format!("around.{}", hypotheses.len() + 1);
                    hypotheses.push(Hypothesis::local(label.clone(), part));
                    labels.push(label);
                }
            }
            surroundings.push(EnclosingCondition { is_domain, span, labels });
            rest = inner;
        }
        (surroundings, hypotheses)
    }

    /// Adds a probe for each disjunct in the guards of each branch, assuming all invariants.
    fn probe_actions(&mut self, index: usize, specification: &Specification, leaves: &[Leaf]) {
        let mut known = self.library.assumed(self.program);
        known.extend(leaves.iter().map(as_hypothesis));
        let fact = &self.program.module.facts[index].name;
        let label_prefix = format!("{fact}.");
        let earlier = self.library.invariants_of(specification, tier::FACTS);
        known.extend(earlier.into_iter().filter(|hypothesis| !hypothesis.label.starts_with(&label_prefix)));
        for (action, _) in &specification.next {
            for branch in branches(self.program, action) {
                self.probe_disjuncts(index, &branch, &known);
            }
        }
    }

    fn probe_disjuncts(&mut self, index: usize, branch: &Branch, known: &[Hypothesis]) {
        let mut flat = Branch { guards: Vec::new(), ..branch.clone() };
        for guard in &branch.guards {
            flatten_guard(self.program, guard, &mut flat);
        }
        let conditions = &flat.guards;
        let values = branch.next.iter().map(|(variable, value)| {
            let sort = self.program.module.variables[*variable].sort.clone();
            let next = Expr::new(ExprKind::Variable(*variable, Time::Next), sort, value.span);
            expr::equal(&next, value)
        });
        let values: Vec<Expr> = values.collect();
        for (position, condition) in conditions.iter().enumerate() {
            let ExprKind::Or(disjuncts) = &condition.kind else { continue };
            for (number, disjunct) in disjuncts.iter().enumerate() {
                let others = conditions.iter().enumerate().filter(|(other, _)| *other != position);
                let stated = others.map(|(_, other)| other).chain([disjunct]).chain(&values);
                let mut hypotheses: Vec<Hypothesis> = Vec::new();
                for formula in stated {
                    for part in skolemize(self.program, &rewrite_closed(self.program, formula)) {
                        let label = format!("condition.{}", hypotheses.len() + 1);
                        hypotheses.push(Hypothesis::local(label, part));
                    }
                }
                hypotheses.extend(known.iter().cloned());
                let name = format!("alternative.{}.{}", branch.name, number + 1);
                let goal = expr::bool(false, disjunct.span);
                let obligation = self.build_obligation(index, &name, hypotheses, goal, None, disjunct.span);
                let mut taken = flat.clone();
                taken.guards[position] = disjunct.clone();
                let witness = Some(taken.formula(self.program));
                let part = branch.name.clone();
                self.add_probe(
                    index,
                    ProbeKind::DisabledDisjunct,
                    part,
                    obligation,
                    disjunct.span,
                    ProbeEvidence { witness, question: None },
                );
            }
        }
    }

    fn build_obligation(
        &mut self,
        index: usize,
        segments: &str,
        mut hypotheses: Vec<Hypothesis>,
        goal: Expr,
        closed: Option<Closed>,
        span: Span,
    ) -> Obligation {
        let formulas = hypotheses.iter().map(|hypothesis| (&hypothesis.formula, tier::NEAR));
        let definitions = definitions(self.program, None, &goal, tier::NEAR, formulas);
        hypotheses.extend(definitions);
        for hypothesis in &mut hypotheses {
            hypothesis.tier = tier::NEAR;
        }
        let node = self.theorem_node(index);
        let draft = DraftObligation {
            kind: ObligationKind::Vacuity,
            hypotheses,
            goal,
            dependencies: Vec::new(),
            closed,
            span,
            action: None,
            original: None,
        };
        let obligation = self.out.add_obligation(node, segments, "probe", draft);
        self.out.tree.obligations[obligation].clone()
    }

    /// Returns the root node of a theorem, creating it if necessary.
    fn theorem_node(&mut self, index: usize) -> NodeId {
        let fact = &self.program.module.facts[index];
        let nodes = &self.out.tree.nodes;
        let existing = nodes.ids().find(|id| nodes[*id].parent.is_none() && nodes[*id].path == fact.name);
        existing.unwrap_or_else(|| self.out.add_root(&fact.name, fact.span))
    }

    fn add_probe(
        &mut self,
        index: usize,
        subject: ProbeKind,
        part: String,
        obligation: Obligation,
        span: Span,
        evidence: ProbeEvidence,
    ) {
        let ProbeEvidence { witness, question } = evidence;
        let theorem = self.program.module.facts[index].name.clone();
        self.probes.push(Probe { subject, theorem, part, obligation, span, witness, question });
    }
}

/// The optional formulas of a [`Probe`]; see its fields of the same names.
struct ProbeEvidence {
    witness: Option<Expr>,
    question: Option<Entailment>,
}

/// Whether a conjunct is a membership or inclusion that follows from sorts alone. It is not reported as
/// redundant, because untyped TLA+ needs it.
fn follows_from_sorts(leaf: &Leaf) -> bool {
    expr::is_bool(&leaf.formula, true) && matches!(leaf.raw.kind, ExprKind::In(..) | ExprKind::SubsetEq(..))
}

fn as_hypothesis(leaf: &Leaf) -> Hypothesis {
    Hypothesis::local(leaf.name.clone(), leaf.formula.clone())
}

/// Replaces the conclusion of a formula, below its universal quantifiers and premises, with `FALSE`.
fn with_false_conclusion(formula: &Expr) -> Expr {
    let kind = match &formula.kind {
        ExprKind::Quantifier(Quantifier::Forall, binders, body) => {
            ExprKind::Quantifier(Quantifier::Forall, binders.clone(), with_false_conclusion(body))
        }
        ExprKind::Implies(premise, conclusion) => {
            ExprKind::Implies(premise.clone(), with_false_conclusion(conclusion))
        }
        _ => ExprKind::Bool(false),
    };
    expr::formula(kind, formula.span)
}

/// Builds the formula that the enclosing quantifiers and premises are satisfiable: `\A` becomes `\E`, `=>`
/// becomes `/\`, and the conclusion is dropped.
fn premises_satisfiable(formula: &Expr) -> Expr {
    match &formula.kind {
        ExprKind::Quantifier(Quantifier::Forall, binders, body) => {
            expr::quantifier(Quantifier::Exists, binders.clone(), premises_satisfiable(body))
        }
        ExprKind::Implies(premise, conclusion) => {
            expr::and([premise.clone(), premises_satisfiable(conclusion)], formula.span)
        }
        _ => expr::bool(true, formula.span),
    }
}

/// Adds the conjuncts of a guard to a branch. Existential variables become parameters of the branch.
fn flatten_guard(program: &Program, guard: &Expr, into: &mut Branch) {
    match &guard.kind {
        ExprKind::And(items) => items.iter().for_each(|item| flatten_guard(program, item, into)),
        ExprKind::Quantifier(Quantifier::Exists, binders, body) => {
            let mut map = BTreeMap::new();
            for binder in binders {
                let local = program.fresh_like(binder.local);
                let name = program.local_expr(local);
                into.params.push(local);
                into.guards.extend(binder.domain.as_ref().map(|domain| expr::is_in(&name, domain)));
                map.insert(binder.local, name);
            }
            flatten_guard(program, &expr::substitute(program, body, &map), into);
        }
        ExprKind::Apply(operator, args, time) if !program.is_opaque(*operator) => {
            flatten_guard(program, &program.unfold(*operator, args, *time), into);
        }
        _ => into.guards.push(guard.clone()),
    }
}
