//! Chooses triggers: the patterns for which the solver instantiates a universal quantifier (E-matching).
//! Triggers affect completeness, never soundness.
#![allow(clippy::wildcard_enum_match_arm, reason = "few forms make good triggers")]

use std::collections::{BTreeMap, BTreeSet};

use indexmap::IndexSet;
use kernel::certificate::Triggers;
use kernel::smt::{Annotation, Smt, TRIGGER, TriggerPolicy};
use kernel::term::{Op, SetOp, Symbol};

/// The weight (instantiation cost) of a quantifier whose body is existential, so that each instance creates a
/// Skolem term. Other quantifiers have weight 1.
const WITNESS_WEIGHT: u32 = 3;
/// The weight of a quantifier, in the goal or in an axiom, whose Skolem terms match its own trigger and so
/// form a matching loop. In a hypothesis, a guard usually ends such a loop.
const LOOP_WEIGHT: u32 = 12;
/// The maximum number of multi-patterns (triggers of several terms) for one quantifier.
const MAX_MULTIPATTERNS: usize = 4;

/// Prefers the most selective terms of a quantifier as its triggers, and makes matching loops costly.
#[derive(Clone, Copy, Debug)]
pub struct Selective;

impl TriggerPolicy for Selective {
    fn prefers(&self, quantifiers: [(&[u32], &Smt); 2]) -> bool {
        let [(variables, body), (other_variables, other_body)] = quantifiers;
        !is_covered(variables, body) && is_covered(other_variables, other_body)
    }

    fn annotate<'a>(
        &self,
        variables: &[u32],
        body: &'a Smt,
        level: Triggers,
        is_hypothesis: bool,
    ) -> Annotation<'a> {
        let triggers = match body {
            Smt::Builtin(TRIGGER, parts) => vec![parts[1..].iter().collect()],
            _ => select(variables, body, level),
        };
        let loops = || triggers.iter().flatten().any(|it| matches_own_witness(variables, it, body));
        let weight = match has_witness(body) {
            true if !is_hypothesis && loops() => LOOP_WEIGHT,
            true => WITNESS_WEIGHT,
            false => 1,
        };
        // Triggers do not match terms under a quantifier, even those that do not depend on its variables. So
        // these are mentioned outside it.
        let mut seen = IndexSet::new();
        collect_independent(body, &variables.iter().copied().collect(), &mut seen);
        Annotation { triggers, weight, seen: seen.into_iter().collect() }
    }
}

/// How selective a term is as a trigger, best first.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord)]
enum Rank {
    /// A call, a function application, a `CHOOSE`, or membership in a set other than a declared constant.
    Selective,
    /// A premise that states membership in a declared constant.
    Typing,
    /// Selective, but a matching loop: an instance would produce a larger term that matches it again.
    Looping,
    /// A record field, a length, a domain, or a symbol for an `IF`, a function or a set comprehension.
    Projection,
    /// A test for being an integer, a string or a set, or membership in a declared constant that is not a
    /// premise.
    Marker,
    /// A constructed value, such as a record or a union.
    Constructor,
}

/// A term that may be part of a trigger, with the quantified variables that it mentions.
struct Candidate<'a> {
    term: &'a Smt,
    rank: Rank,
    variables: BTreeSet<u32>,
}

/// The triggers for `\A variables : body`.
fn select<'a>(variables: &[u32], body: &'a Smt, level: Triggers) -> Vec<Vec<&'a Smt>> {
    let candidates = candidates(variables, body);
    let selective = || candidates.iter().filter(|it| it.rank == Rank::Selective);
    let mut triggers: Vec<Vec<&Smt>> =
        selective().filter(|it| it.variables.len() == variables.len()).map(|it| vec![it.term]).collect();
    let complete = |mut chosen: Vec<usize>| {
        loop {
            let covered: BTreeSet<u32> =
                chosen.iter().flat_map(|at| &candidates[*at].variables).copied().collect();
            if covered.len() == variables.len() {
                chosen.sort_unstable();
                return Some(chosen.iter().map(|at| candidates[*at].term).collect::<Vec<_>>());
            }
            let gain = |at: &usize| candidates[*at].variables.difference(&covered).count();
            let useful = (0..candidates.len()).filter(|at| gain(at) > 0);
            chosen.push(useful.min_by_key(|at| (candidates[*at].rank, usize::MAX - gain(at)))?);
        }
    };
    let mut starts: Vec<Vec<usize>> = Vec::new();
    if triggers.is_empty() {
        let mut seeds: Vec<usize> =
            (0..candidates.len()).filter(|at| candidates[*at].rank == Rank::Selective).collect();
        seeds.sort_by_key(|at| usize::MAX - candidates[*at].variables.len());
        starts.extend(seeds.iter().take(MAX_MULTIPATTERNS).map(|at| vec![*at]).chain([Vec::new()]));
    }
    let is_premise = |atom: &Smt| body.operands("or").contains(&atom.clone().signed(false));
    let is_integer = |x: u32| {
        is_premise(&Smt::builtin("isint", [Smt::Var(x)])) && !selective().any(|it| is_premise(it.term))
    };
    if level >= Triggers::Members {
        let is_bound = |it: &Candidate<'_>| {
            let is_member = matches!(it.term, Smt::Builtin("mem", args) if matches!(args[0], Smt::Var(_)));
            is_member && matches!(it.rank, Rank::Selective | Rank::Looping) && is_premise(it.term)
        };
        let bounds: Vec<usize> = (0..candidates.len()).filter(|at| is_bound(&candidates[*at])).collect();
        // With one variable, a membership that loops would instantiate the quantifier for each term that it
        // produces.
        starts.extend((bounds.len() > 1 || (bounds.len() == 1 && variables.len() > 1)).then_some(bounds));
    }
    if level == Triggers::Bounds
        || (level == Triggers::Integers && matches!(variables, [x] if is_integer(*x)))
    {
        let is_guard = |term: &Smt, x: u32| matches!(term, Smt::Builtin("mem" | "isint" | "isset", args) if args[0] == Smt::Var(x));
        starts.push(
            variables.iter().filter_map(|x| candidates.iter().position(|it| is_guard(it.term, *x))).collect(),
        );
    }
    if level == Triggers::Loops {
        let is_seed = |at: &usize| matches!(candidates[*at].rank, Rank::Looping | Rank::Typing);
        starts.extend((0..candidates.len()).filter(is_seed).take(2 * MAX_MULTIPATTERNS).map(|at| vec![at]));
    }
    for trigger in starts.into_iter().filter_map(complete) {
        if !triggers.contains(&trigger) {
            triggers.push(trigger);
        }
    }
    triggers
}

/// Whether each variable occurs in a term that is selective or states its type.
fn is_covered(variables: &[u32], body: &Smt) -> bool {
    let candidates = candidates(variables, body);
    variables.iter().all(|x| candidates.iter().any(|it| it.rank <= Rank::Looping && it.variables.contains(x)))
}

/// Whether the trigger matches a term with an existential variable of the body, which makes a matching loop.
fn matches_own_witness(variables: &[u32], trigger: &Smt, body: &Smt) -> bool {
    let mut values = BTreeMap::new();
    let is_other = |value: &&Smt| matches!(value, Smt::Var(y) if variables.iter().all(|x| x < y));
    (matches(trigger, body, variables, &mut values) && values.values().any(is_other))
        || (!matches!(body, Smt::Forall(..))
            && body.children().iter().any(|it| matches_own_witness(variables, trigger, it)))
}

fn candidates<'a>(variables: &[u32], body: &'a Smt) -> Vec<Candidate<'a>> {
    let mut found = Vec::new();
    collect(variables, &BTreeSet::new(), body, &mut found);
    for candidate in found.iter_mut().filter(|it| it.rank == Rank::Typing) {
        if !body.operands("or").contains(&candidate.term.clone().signed(false)) {
            candidate.rank = Rank::Marker;
        }
    }
    let terms: Vec<&Smt> = found.iter().map(|it| it.term).collect();
    for candidate in found.iter_mut().filter(|it| it.rank == Rank::Selective) {
        let loops = |other: &&Smt| {
            let mut values = BTreeMap::new();
            let is_larger = |value: &&Smt| !matches!(value, Smt::Var(_)) && mentions(value, variables);
            matches(candidate.term, other, variables, &mut values) && values.values().any(is_larger)
        };
        if terms.iter().any(loops) {
            candidate.rank = Rank::Looping;
        }
    }
    // A smaller term with the same variables matches more often, so it is the better trigger.
    let minimal: Vec<(&Smt, BTreeSet<u32>)> = found
        .iter()
        .filter(|it| it.rank == Rank::Selective)
        .map(|it| (it.term, it.variables.clone()))
        .collect();
    found.retain(|it| {
        !minimal
            .iter()
            .any(|(term, term_variables)| *term_variables == it.variables && is_inside(term, it.term))
    });
    found
}

/// Collects the terms that mention some of the `variables` and none of those bound further `inside`.
fn collect<'a>(variables: &[u32], inside: &BTreeSet<u32>, term: &'a Smt, found: &mut Vec<Candidate<'a>>) {
    if let Smt::Forall(bound, body) | Smt::Exists(bound, body) = term {
        return collect(variables, &inside.iter().chain(bound).copied().collect(), body, found);
    }
    for child in term.children() {
        collect(variables, inside, child, found);
    }
    if let Some(rank) = rank(variables, term)
        && !found.iter().any(|known| known.term == term)
    {
        let mut free = term.free_variables();
        let is_in_scope = free.is_disjoint(inside);
        free.retain(|x| variables.contains(x));
        if is_in_scope && !free.is_empty() {
            found.push(Candidate { term, rank, variables: free });
        }
    }
}

fn rank(variables: &[u32], term: &Smt) -> Option<Rank> {
    let is_variable = |term: &Smt| matches!(term, Smt::Var(x) if variables.contains(x));
    Some(match term {
        Smt::Builtin("mem" | "app", args) if args.iter().all(is_variable) => Rank::Projection,
        Smt::Builtin("mem", args) if matches!(&args[0], Smt::Symbol(it, _) if matches!(it.op, Op::Record(_))) => {
            Rank::Selective
        }
        Smt::Builtin("mem", args) => match &args[1] {
            Smt::Symbol(set, args)
                if args.is_empty() && matches!(set.op, Op::Symbol(Symbol::Constant(_), _)) =>
            {
                Rank::Typing
            }
            _ => Rank::Selective,
        },
        Smt::Builtin("app", args) if mentions(&args[1], variables) => Rank::Selective,
        Smt::Builtin("app" | "dom" | "isfun", _) => Rank::Projection,
        Smt::Builtin("isint" | "isset" | "isstr", _) => Rank::Marker,
        Smt::Builtin("except", _) => Rank::Constructor,
        Smt::Symbol(symbol, _) => match symbol.op {
            Op::Call(_) | Op::Symbol(..) | Op::Cardinality | Op::IsFinite | Op::Choose => Rank::Selective,
            Op::Len
            | Op::If
            | Op::Forall
            | Op::Exists
            | Op::Function
            | Op::Set(SetOp::Filter | SetOp::Image) => Rank::Projection,

            // A comparison with operands is a hidden threshold.
            Op::Less | Op::LessEqual => (!symbol.args.is_empty()).then_some(Rank::Selective)?,
            _ => Rank::Constructor,
        },
        _ => return None,
    })
}

fn mentions(term: &Smt, variables: &[u32]) -> bool {
    term.free_variables().iter().any(|x| variables.contains(x))
}

/// Whether `part` is a proper subterm of `whole`.
fn is_inside(part: &Smt, whole: &Smt) -> bool {
    whole.children().iter().any(|child| child == part || is_inside(part, child))
}

/// Whether `term` is an instance of `pattern`. `values` receives the substitution.
fn matches<'a>(pattern: &Smt, term: &'a Smt, variables: &[u32], values: &mut BTreeMap<u32, &'a Smt>) -> bool {
    let has_same_head = match (pattern, term) {
        (Smt::Var(x), _) if variables.contains(x) => return *values.entry(*x).or_insert(term) == term,
        (Smt::Builtin(a, _), Smt::Builtin(b, _)) => a == b,
        (Smt::Symbol(a, _), Smt::Symbol(b, _)) => a == b,
        _ => return pattern == term,
    };
    has_same_head
        && pattern.children().iter().zip(term.children()).all(|(a, b)| matches(a, b, variables, values))
}

/// Collects the largest compound values in a formula that mention none of the `bound` variables.
fn collect_independent<'a>(smt: &'a Smt, bound: &BTreeSet<u32>, found: &mut IndexSet<&'a Smt>) {
    let is_compound_value = match smt {
        Smt::Forall(inner, body) | Smt::Exists(inner, body) => {
            return collect_independent(body, &bound.iter().chain(inner).copied().collect(), found);
        }
        Smt::Builtin(name, _) => matches!(*name, "app" | "dom" | "except"),
        Smt::Symbol(symbol, args) => !symbol.is_formula() && !args.is_empty(),
        Smt::Var(_) | Smt::Number(_) => false,
    };
    if is_compound_value && smt.free_variables().is_disjoint(bound) {
        found.insert(smt);
    } else {
        smt.children().iter().for_each(|child| collect_independent(child, bound, found));
    }
}

/// Whether a formula has an existential quantifier outside all universal ones.
fn has_witness(formula: &Smt) -> bool {
    match formula {
        Smt::Exists(..) => true,
        Smt::Forall(..) => false,
        _ => formula.children().iter().any(has_witness),
    }
}
