//! Generates the obligations that a formula follows from facts, premises and definitions, without induction.
//!
//! A conjunct is *closed* here, that is, proved without the solver, only if it repeats a hypothesis, rewrites
//! to `TRUE`, has contradictory premises, equates two spellings of a disjunction, or is an instance of a
//! recursive definition. The rest is left to the solver.
//!
//! A *leaf* is one conjunct of a formula, with its enclosing universal quantifiers and premises. An *opaque*
//! operator is not unfolded, but stays a symbol for the solver. A *recheck* is an extra obligation that
//! validates how a formula was split.

use std::collections::{BTreeMap, BTreeSet};
use std::sync::Arc;

use lang::typed::{Expr, ExprKind, Hints, Proof, Quantifier, Time};

use super::facts::{FactLibrary, definition_label, definitions, index_available};
use super::goal::{Case, Leaf, conjunct_keys, split_into_cases, split_into_leaves};
use super::recheck::{CaseStatements, SplitFormula};
use super::step_context::tier;
use super::tree_builder::{DraftObligation, TreeBuilder};
use super::unfolding::match_recursive_equation;
use crate::equivalence::is_respelling;
use crate::expr;
use crate::obligation::{
    Closed, ClosingMethod, Goal, Hypothesis, NodeId, ObligationIdx, ObligationKind, OriginalFormula, Source,
};
use crate::program::Program;
use crate::rewrite::{Known, rewrite};
use crate::trail::{Move, Rule};

/// A formula to be proved from premises.
#[derive(Clone, Copy)]
pub(crate) struct Implication<'a> {
    pub(crate) formula: &'a Expr,
    pub(crate) premises: &'a [Hypothesis],
    /// The kind of the resulting obligations.
    pub(crate) kind: &'a ObligationKind,
    /// The formulas, in source form, that a counterexample must satisfy.
    pub(crate) before: &'a Arc<[Expr]>,
}

/// Adds one obligation for each case of each conjunct (leaf) of a formula, using the hints of the theorem at
/// `index`.
pub(crate) fn implication_obligations(
    program: &Program,
    out: &mut TreeBuilder,
    library: &FactLibrary,
    index: usize,
    node: NodeId,
    implication: Implication<'_>,
) -> Vec<ObligationIdx> {
    let hints = match &program.module.facts[index].proof {
        Proof::By(hints) => Some(hints),
        Proof::None | Proof::Omitted(_) | Proof::Structured(_) => None,
    };
    implication_obligations_with_hints(program, out, library, index, node, implication, hints)
}

/// Like [`implication_obligations`], with explicit hints in place of those of the theorem.
pub(crate) fn implication_obligations_with_hints(
    program: &Program,
    out: &mut TreeBuilder,
    library: &FactLibrary,
    index: usize,
    node: NodeId,
    implication: Implication<'_>,
    hints: Option<&Hints>,
) -> Vec<ObligationIdx> {
    let Implication { formula, premises, kind, before } = implication;
    let cited = |fact: usize| hints.is_some_and(|hints| hints.facts.contains(&fact));
    let only = hints.is_some_and(|hints| hints.only);
    let unfolded: Vec<String> = hints
        .iter()
        .flat_map(|hints| &hints.defs)
        .map(|operator| definition_label(program, *operator, Time::Now))
        .collect();
    let mut obligations = Vec::new();
    let available_premises = index_available(program, premises);
    for leaf in split_into_leaves(program, formula) {
        if program.budget().is_stopped() {
            obligations.push(add_canceled(out, node, kind, &leaf));
            break;
        }

        // A counterexample must falsify the theorem itself, not just one case of its induction.
        let goal = if *kind == ObligationKind::Induction {
            program.module.facts[index].statement.clone()
        } else {
            leaf.raw.clone()
        };
        let claim =
            Arc::new(OriginalFormula { before: before.clone(), branch: None, goal: Goal::State(goal) });
        let mut stated = premises.to_vec();
        if !only {
            stated.extend(library.constant_facts(program, |_| tier::FACTS));
        }
        if let Some(held) = repeated_premises(&leaf, &stated) {
            // The recheck uses the source form of each hypothesis that has one.
            let is_given = |item: &&Hypothesis| {
                premises.iter().any(|premise| premise.label == item.label)
                    && (before.is_empty() || item.sources.is_empty())
            };
            let given = held.iter().filter(is_given).map(|item| item.formula.clone());
            let before: Vec<Expr> = before.iter().cloned().chain(given).collect();
            let repeated = RepeatedLeaf { leaf: &leaf, held, before: &before, claim };
            obligations.push(add_repeated_leaf(program, out, node, kind, repeated));
            continue;
        }
        let found = if is_respelling(program, &leaf.raw) {
            Vec::new()
        } else {
            split_into_cases(program, &Known::default(), None, &leaf.formula)
        };
        let mut found: Vec<Case> =
            found.into_iter().flat_map(|case| unfold_universal_goal(program, case)).collect();
        for case in &mut found {
            unfold_disjunctive_premises(program, case);
        }
        let mut added: CaseStatements = Vec::new();
        let mut equations = Vec::new();
        if found.is_empty() {
            let closed = Some(Closed { means: ClosingMethod::Rewriting, used: Vec::new() });
            let goal = expr::bool(true, leaf.span);
            let stated = goal.clone();
            let draft = DraftObligation {
                kind: kind.clone(),
                hypotheses: Vec::new(),
                goal,
                dependencies: Vec::new(),
                closed,
                span: leaf.span,
                action: None,
                original: Some(claim.clone()),
            };
            let item = out.add_obligation(node, &leaf.name, "conjunct", draft);
            let nothing = [Move::new(Rule::Form, &leaf.formula, &stated, &[])];
            out.record_trail(program, item, &leaf.raw, [&leaf.trail, &nothing]);
            added.push((item, stated));
        }
        for case in found {
            let mut all = case.premise_hypotheses();
            let mut at_hand = index_available(program, &all);
            for (key, sources) in &available_premises {
                at_hand.entry(key.clone()).or_insert_with(|| sources.clone());
            }
            all.extend(premises.iter().cloned());
            let near = |fact: usize| if cited(fact) { tier::NEAR } else { tier::FACTS };
            all.extend(library.constant_facts(program, near));
            all.extend(library.state_facts(program, None, &at_hand, near));
            if only {
                all.retain(|hypothesis| {
                    hypothesis.sources.is_empty()
                        || hypothesis
                            .sources
                            .iter()
                            .any(|source| matches!(source, Source::Fact(fact) if cited(*fact)))
                });
            }
            let formulas = all.iter().map(|hypothesis| (&hypothesis.formula, tier::FACTS));
            let mut definitions = definitions(program, None, &case.goal, tier::NEAR, formulas);
            for definition in &mut definitions {
                if unfolded.contains(&definition.label) {
                    definition.tier = tier::NEAR;
                }
            }
            all.extend(definitions);
            let holds = expr::is_bool(&case.goal, true) || case.known.contradictory();
            let unfolding = program
                .recursive()
                .next()
                .and_then(|_| match_recursive_equation(program, &case.known, &case.goal));
            let unfolding =
                unfolding.filter(|item| expr::is_bool(&rewrite(program, &case.known, &item.guard), true));
            let closed = (holds || unfolding.is_some())
                .then(|| Closed { means: ClosingMethod::Rewriting, used: Vec::new() });
            equations.extend(
                unfolding.iter().map(|item| (format!("equation.{}", added.len() + 1), item.equation.clone())),
            );
            let segments: Vec<String> =
                std::iter::once(leaf.name.clone()).chain(case.segments.iter().cloned()).collect();
            let stated = case.statement();
            let draft = DraftObligation {
                kind: kind.clone(),
                hypotheses: all,
                goal: case.goal,
                dependencies: unfolding.map_or_default(|item| item.sources),
                closed,
                span: leaf.span,
                action: None,
                original: Some(claim.clone()),
            };
            let item = out.add_obligation(node, &segments.join("."), "case", draft);
            out.record_trail(program, item, &leaf.raw, [&leaf.trail, &case.trail]);
            added.push((item, stated));
        }
        obligations.extend(added.iter().map(|(case, _)| *case));
        out.record_split(|| SplitFormula {
            node,
            name: leaf.name.clone(),
            kind: kind.clone(),
            goal: leaf.raw.clone(),
            time: Time::Now,
            branch: None,
            templates: BTreeMap::new(),
            before: [equations, Vec::new()],
            cases: added,
            span: leaf.span,
        });
    }
    obligations
}

/// Unfolds a goal that is an opaque predicate defined by a universal formula, and splits it further, so that
/// its bound variables become fresh constants. The goal is kept if a premise mentions the same predicate.
fn unfold_universal_goal(program: &Program, case: Case) -> Vec<Case> {
    let ExprKind::Apply(operator, args, Time::Now) = &case.goal.kind else { return vec![case] };
    let mentions_operator = |premise: &Expr| {
        expr::any(
            premise,
            &mut |node| matches!(node.kind, ExprKind::Apply(applied, _, _) if applied == *operator),
        )
    };
    if program.is_recursive(*operator) || case.premises.iter().any(mentions_operator) {
        return vec![case];
    }
    let unfolded = program.unfold(*operator, args, Time::Now);
    let (body, trail) = program.recorded(|| rewrite(program, &case.known, &unfolded));
    if !hides_universal(&body) {
        return vec![case];
    }
    let unfolding = Move::new(Rule::Definition(*operator), &case.goal, &unfolded, case.known.formulas());
    let inner = split_into_cases(program, &case.known, None, &body);
    let whole = |inner: Case| Case {
        segments: [case.segments.clone(), inner.segments].concat(),
        premises: [case.premises.clone(), inner.premises].concat(),
        trail: [case.trail.clone(), vec![unfolding.clone()], trail.clone(), inner.trail].concat(),
        ..inner
    };
    inner.into_iter().map(whole).flat_map(|case| unfold_universal_goal(program, case)).collect()
}

/// Adds the definition of each premise that is an opaque predicate defined by a disjunction with an
/// existential disjunct. This saves the solver from having to instantiate the definition.
fn unfold_disjunctive_premises(program: &Program, case: &mut Case) {
    let meaning = |premise: &Expr| {
        let ExprKind::Apply(operator, args, Time::Now) = &premise.kind else { return None };
        if program.is_recursive(*operator) {
            return None;
        }
        let unfolded = rewrite(program, &Known::default(), &program.unfold(*operator, args, Time::Now));
        has_existential_disjunct(&unfolded).then_some(unfolded)
    };
    let meanings: Vec<Expr> = case.premises.iter().filter_map(meaning).collect();
    case.premises.extend(meanings);
}

fn has_existential_disjunct(formula: &Expr) -> bool {
    let exists = |item: &Expr| matches!(item.kind, ExprKind::Quantifier(Quantifier::Exists, _, _));
    matches!(&formula.kind, ExprKind::Or(items) if items.iter().any(exists))
}

fn hides_universal(formula: &Expr) -> bool {
    match &formula.kind {
        ExprKind::Quantifier(Quantifier::Forall, _, _) => true,
        ExprKind::And(items) => items.iter().any(hides_universal),
        _ => false,
    }
}

/// Adds `FALSE` in place of the leaves from this one on, so that a canceled implication is never proved.
fn add_canceled(out: &mut TreeBuilder, node: NodeId, kind: &ObligationKind, leaf: &Leaf) -> ObligationIdx {
    let draft = DraftObligation {
        kind: kind.clone(),
        hypotheses: Vec::new(),
        goal: expr::bool(false, leaf.span),
        dependencies: Vec::new(),
        closed: None,
        span: leaf.span,
        action: None,
        original: None,
    };
    out.add_obligation(node, &leaf.name, "conjunct", draft)
}

/// Returns the premises that contain the conjuncts of a leaf; `None` unless every conjunct occurs in one.
fn repeated_premises(leaf: &Leaf, premises: &[Hypothesis]) -> Option<Vec<Hypothesis>> {
    let stated: Vec<_> = premises.iter().map(|premise| conjunct_keys(&premise.formula)).collect();
    let mut used = BTreeSet::new();
    for wanted in conjunct_keys(&leaf.formula) {
        used.insert(stated.iter().position(|keys| keys.contains(&wanted))?);
    }
    Some(used.into_iter().map(|position| premises[position].clone()).collect())
}

/// A leaf that repeats some of its hypotheses.
struct RepeatedLeaf<'a> {
    leaf: &'a Leaf,
    /// The hypotheses that it repeats.
    held: Vec<Hypothesis>,
    /// The formulas that its recheck may assume, besides the statements of the facts in `held`.
    before: &'a [Expr],
    /// The formula against which a counterexample is checked.
    claim: Arc<OriginalFormula>,
}

/// Adds the closed obligation of a leaf that repeats its hypotheses.
fn add_repeated_leaf(
    program: &Program,
    out: &mut TreeBuilder,
    node: NodeId,
    kind: &ObligationKind,
    repeated: RepeatedLeaf<'_>,
) -> ObligationIdx {
    let RepeatedLeaf { leaf, held, before, claim } = repeated;
    let stated = held.iter().flat_map(|hypothesis| &hypothesis.sources).filter_map(|source| match source {
        Source::Fact(fact) => Some(program.module.facts[*fact].statement.clone()),
        Source::Inherited(_) | Source::Obligation(_) | Source::Definition(_) => None,
    });
    let known = before.iter().cloned().chain(stated.filter(|stated| !super::is_temporal(program, stated)));
    let known: Vec<(String, Expr)> =
        known.enumerate().map(|(at, known)| (format!("known.{}", at + 1), known)).collect();
    let used = held.iter().map(|hypothesis| hypothesis.label.clone()).collect();
    let draft = DraftObligation {
        kind: kind.clone(),
        hypotheses: held,
        goal: leaf.formula.clone(),
        dependencies: Vec::new(),
        closed: Some(Closed { means: ClosingMethod::Rewriting, used }),
        span: leaf.span,
        action: None,
        original: Some(claim),
    };
    let obligation = out.add_obligation(node, &leaf.name, "conjunct", draft);
    out.record_trail(program, obligation, &leaf.raw, [&leaf.trail, &[]]);
    out.record_split(|| SplitFormula {
        node,
        name: leaf.name.clone(),
        kind: kind.clone(),
        goal: leaf.raw.clone(),
        time: Time::Now,
        branch: None,
        templates: BTreeMap::new(),
        before: [Vec::new(), known],
        cases: vec![(obligation, leaf.formula.clone())],
        span: leaf.span,
    });
    obligation
}
