//! Guesses which disjunct of an abstract action a step simulates, and the witnesses for its parameters. The
//! guesses are checked by obligations.
//!
//! Witnesses are found by matching abstract next values against concrete ones: `[f EXCEPT ![p] = q]` and
//! `[f EXCEPT ![a] = m.bal]` give `a` for `p` and `m.bal` for `q`. Terms from the user's `Witness` hints are
//! tried before the matched ones. Other terms of the right sort come last: changed elements of sets, the
//! parameters of the step, and its subterms. Rewriting ranks the guesses and discards those that it shows to
//! be false.

use std::collections::{BTreeMap, BTreeSet};
use std::mem::discriminant;

use lang::source::Span;
use lang::typed::alpha::{Key, key};
use lang::typed::{Binder, Expr, ExprKind, LocalId, Quantifier, Time};

use crate::action::{Branch, Step};
use crate::expr;
use crate::obligation::Hypothesis;
use crate::program::Program;
use crate::rewrite::rewrite;
use crate::well_definedness::Condition;

/// The maximum number of candidate terms for each parameter.
const MAX_CANDIDATES: usize = 4;
/// The maximum numbers of guesses for one disjunct that are ranked by rewriting, and that are returned.
const MAX_TRIED: usize = 32;
const MAX_KEPT: usize = 2;

/// A guess: one disjunct of an abstract action, with witnesses for its parameters.
pub(super) struct WitnessGuess {
    /// The name of the disjunct.
    pub(super) alternative: String,
    /// The witness for each parameter. A parameter without one is left to the solver.
    arguments: Vec<(LocalId, Option<Expr>)>,
    /// The instantiated conjuncts to prove.
    pub(super) conjuncts: Vec<Expr>,
    /// The numbers of conjuncts that rewriting leaves open: those about next values, and all of them. An open
    /// next-value equation suggests that the step simulates a different disjunct.
    n_open: (usize, usize),
    /// Whether some witness is an element that the step adds to or removes from a set.
    takes_changed: bool,
    /// The location of the disjunct.
    pub(super) span: Span,
}

impl WitnessGuess {
    /// Returns a sort key that is lower for better guesses. It prefers fewer open next-value equations, then
    /// a witness that is a changed element, then fewer open conjuncts.
    pub(super) fn rank(&self) -> impl Ord + use<> {
        let (n_equations, n_conjuncts) = self.n_open;
        (n_equations, !self.takes_changed, n_conjuncts)
    }

    /// The parameters that have a witness, each with it.
    pub(super) fn witnesses(&self) -> impl Iterator<Item = (LocalId, Expr)> {
        self.arguments.iter().filter_map(|(param, value)| Some((*param, value.clone()?)))
    }

    /// Instantiates a well-definedness condition with the witnesses. Parameters without one are quantified
    /// universally.
    pub(super) fn instantiate(&self, program: &Program, condition: &Condition) -> Condition {
        let map = self.witnesses().collect();
        let open = self.arguments.iter().filter(|(_, value)| value.is_none()).map(|(param, _)| *param);
        condition.instantiate(program, &map, Time::Now).for_all(&open.collect::<Vec<_>>())
    }

    /// Formats the guess, for example as `V!VoteFor(a = a, b = m.bal)`.
    pub(super) fn display(&self, program: &Program) -> String {
        let arguments: Vec<String> = self
            .arguments
            .iter()
            .filter_map(|(param, value)| {
                let value = crate::print::formula(program, value.as_ref()?);
                Some(format!("{} = {value}", program.local(*param).name))
            })
            .collect();
        if arguments.is_empty() {
            return self.alternative.clone();
        }
        format!("{}({})", self.alternative, arguments.join(", "))
    }
}

/// The candidate terms for witnesses.
pub(super) struct WitnessTerms {
    /// The terms that the user's `Witness` hints name.
    hinted: Vec<Expr>,
    /// The elements that are added to or removed from sets.
    changed: BTreeSet<Key>,
    /// All terms of the step, most promising first.
    others: Vec<Expr>,
    /// The variables that a witness may mention. Any other would escape its binder.
    scope: BTreeSet<LocalId>,
}

impl WitnessTerms {
    /// Collects the candidate terms of a step. `changed` has the changed elements of sets, and `hints` has
    /// the source text of the hinted terms.
    pub(super) fn of(
        program: &Program,
        step: &Step<'_>,
        guards: &[Hypothesis],
        changed: &[Expr],
        hints: &[&str],
    ) -> Self {
        let mut scope: BTreeSet<LocalId> = step.branch.params.iter().copied().collect();
        scope.extend(guards.iter().flat_map(|guard| expr::free_locals(&guard.formula)));
        let mut others: Vec<Expr> = changed.to_vec();
        others.extend(step.branch.params.iter().map(|param| named(program, *param)));
        let values = step.branch.next.values().map(|value| rewrite(program, step.known, value));
        let values: Vec<Expr> = values.collect();
        for formula in values.iter().chain(guards.iter().map(|guard| &guard.formula)) {
            collect_terms(formula, &mut others);
        }
        others.extend(scope.iter().map(|local| named(program, *local)));
        others
            .retain(|term| expr::free_locals(term).is_subset(&scope) && !expr::mentions_next(program, term));
        let mut seen: BTreeSet<Key> = BTreeSet::new();
        others.retain(|term| seen.insert(key(term)));
        let is_hinted = |term: &&Expr| {
            let text = crate::print::formula(program, term);
            hints.contains(&text.as_str())
        };
        let hinted = others.iter().filter(is_hinted).cloned().collect();
        Self { hinted, changed: changed.iter().map(key).collect(), others, scope }
    }
}

fn named(program: &Program, local: LocalId) -> Expr {
    program.local_expr(local)
}

/// Collects the subterms of an expression that may serve as witnesses, outermost first.
fn collect_terms(expr: &Expr, into: &mut Vec<Expr>) {
    match &expr.kind {
        ExprKind::Local(_)
        | ExprKind::Constant(_)
        | ExprKind::Field(..)
        | ExprKind::Component(..)
        | ExprKind::Index(..)
        | ExprKind::Int(_)
        | ExprKind::Str(_)
        | ExprKind::Arithmetic(..)
        | ExprKind::Choose(..) => into.push(expr.clone()),
        _ => {}
    }
    expr.for_each_child(&mut |child| collect_terms(child, into));
}

/// Returns the conjuncts of a disjunct of an action, in source order.
pub(super) fn conjuncts(program: &Program, alternative: &Branch) -> Vec<Expr> {
    let equations = alternative.equations.iter().map(|(variable, value)| {
        let symbol = &program.module.variables[*variable];
        let next = ExprKind::Variable(*variable, Time::Next);
        expr::equal(&Expr::new(next, symbol.sort.clone(), value.span), value)
    });
    let mut all: Vec<Expr> = alternative.guards.iter().cloned().chain(equations).collect();
    all.sort_by_key(|conjunct| (conjunct.span.file, conjunct.span.start));
    all
}

/// Returns the best guesses for one disjunct of the abstract action, best first.
pub(super) fn best_witnesses(
    program: &Program,
    step: &Step<'_>,
    alternative: &Branch,
    terms: &WitnessTerms,
) -> Vec<WitnessGuess> {
    let conjuncts = conjuncts(program, alternative);
    let matched = match_witnesses(program, step, &conjuncts, &alternative.params);
    let candidates: Vec<Vec<Option<Expr>>> = alternative
        .params
        .iter()
        .map(|param| {
            let sort = program.sort_of(*param);
            let mut seen: BTreeSet<Key> = BTreeSet::new();
            let matched_terms = matched.get(param).into_iter().flatten();
            let matched_terms = matched_terms.filter(|term| expr::free_locals(term).is_subset(&terms.scope));
            let all = terms.hinted.iter().chain(matched_terms).chain(&terms.others);
            let fit = all.filter(|term| term.sort == sort && seen.insert(key(term)));
            let found: Vec<Option<Expr>> = fit.take(MAX_CANDIDATES).cloned().map(Some).collect();
            if found.is_empty() { vec![None] } else { found }
        })
        .collect();
    let mut found: Vec<WitnessGuess> = combinations(&candidates)
        .into_iter()
        .filter_map(|arguments| build_guess(program, step, alternative, &conjuncts, arguments, terms))
        .collect();
    found.sort_by_key(WitnessGuess::rank);
    found.truncate(MAX_KEPT);
    found
}

/// Enumerates combinations of one candidate for each parameter, by beam search on the sum of their ranks.
fn combinations(candidates: &[Vec<Option<Expr>>]) -> Vec<Vec<Option<Expr>>> {
    let mut ranked: Vec<(usize, Vec<Option<Expr>>)> = vec![(0, Vec::new())];
    for terms in candidates {
        let mut longer = Vec::new();
        for (rank, chosen) in &ranked {
            for (position, candidate) in terms.iter().enumerate() {
                let mut chosen = chosen.clone();
                chosen.push(candidate.clone());
                longer.push((rank + position, chosen));
            }
        }
        longer.sort_by_key(|(rank, _)| *rank);
        longer.truncate(MAX_TRIED);
        ranked = longer;
    }
    ranked.into_iter().map(|(_, chosen)| chosen).collect()
}

/// Builds the guess for some witnesses; `None` if rewriting shows one of its conjuncts to be false.
fn build_guess(
    program: &Program,
    step: &Step<'_>,
    alternative: &Branch,
    conjuncts: &[Expr],
    arguments: Vec<Option<Expr>>,
    terms: &WitnessTerms,
) -> Option<WitnessGuess> {
    let takes_changed = arguments.iter().flatten().any(|term| terms.changed.contains(&key(term)));
    let arguments: Vec<(LocalId, Option<Expr>)> = alternative.params.iter().copied().zip(arguments).collect();
    let map: BTreeMap<LocalId, Expr> =
        arguments.iter().filter_map(|(param, value)| Some((*param, value.clone()?))).collect();
    let open: Vec<LocalId> =
        arguments.iter().filter(|(_, value)| value.is_none()).map(|(param, _)| *param).collect();
    let mut stated = Vec::new();
    let mut left = Vec::new();
    for conjunct in conjuncts {
        let instance = expr::substitute(program, conjunct, &map);
        let free = expr::free_locals(&instance);
        if open.iter().any(|param| free.contains(param)) {
            left.push(instance);
        } else {
            stated.push(instance);
        }
    }
    // The conjuncts that mention parameters without a witness are proved together, under one existential.
    if !left.is_empty() {
        let binders = open.iter().map(|param| Binder { local: *param, domain: None }).collect();
        stated.push(expr::quantifier(Quantifier::Exists, binders, expr::and(left, alternative.span)));
    }
    let mut n_open = (0, 0);
    for conjunct in &stated {
        let forward = step.substitute_next(conjunct);
        let rewritten = rewrite(program, step.known, &forward);
        match rewritten.kind {
            ExprKind::Bool(true) => {}
            ExprKind::Bool(false) => return None,
            _ => {
                n_open.0 += usize::from(expr::mentions_next(program, conjunct));
                n_open.1 += 1;
            }
        }
    }
    Some(WitnessGuess {
        alternative: alternative.name.clone(),
        arguments,
        conjuncts: stated,
        n_open,
        takes_changed,
        span: alternative.span,
    })
}

/// Matches the equations for abstract next values against the step, and returns the matched terms by
/// parameter.
fn match_witnesses(
    program: &Program,
    step: &Step<'_>,
    conjuncts: &[Expr],
    params: &[LocalId],
) -> BTreeMap<LocalId, Vec<Expr>> {
    let mut found: BTreeMap<LocalId, Vec<Expr>> = BTreeMap::new();
    for conjunct in conjuncts {
        let ExprKind::Equal(left, right) = &conjunct.kind else { continue };
        for (primed_side, pattern) in [(left, right), (right, left)] {
            if !expr::mentions_next(program, primed_side) || expr::mentions_next(program, pattern) {
                continue;
            }
            let value = step.substitute_next(primed_side);
            let rewritten = rewrite(program, step.known, &value);
            for value in [&value, &rewritten] {
                expr::any(pattern, &mut |part| {
                    match_part(part, value, params, &mut found);
                    false
                });
            }
        }
    }
    found
}

/// Matches a pattern node that has a parameter as a child against every node of the same form in the value.
fn match_part(pattern: &Expr, value: &Expr, params: &[LocalId], found: &mut BTreeMap<LocalId, Vec<Expr>>) {
    let pattern_children = children(pattern);
    let is_param = |child: &Expr| matches!(child.kind, ExprKind::Local(local) if params.contains(&local));
    if !pattern_children.iter().any(is_param) {
        return;
    }
    expr::any(value, &mut |node| {
        let parts = children(node);
        if discriminant(&node.kind) == discriminant(&pattern.kind)
            && node.sort == pattern.sort
            && parts.len() == pattern_children.len()
        {
            for (child, part) in pattern_children.iter().zip(parts) {
                if let ExprKind::Local(local) = child.kind
                    && params.contains(&local)
                    && part.sort == child.sort
                {
                    found.entry(local).or_default().push(part);
                }
            }
        }
        false
    });
}

fn children(expr: &Expr) -> Vec<Expr> {
    let mut out = Vec::new();
    expr.for_each_child(&mut |child| out.push(child.clone()));
    out
}
