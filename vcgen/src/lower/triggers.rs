//! Trigger (E-matching pattern) selection for quantified clauses.
//!
//! A trigger consists of predicates and function applications that occur in the clause. Predicates
//! (memberships, opaque operators) are preferred to functions, and one term to two, two to three. An integer
//! variable that occurs only under arithmetic and comparisons has no such term; it is instantiated here, at
//! the ground integer terms of the VC and their successors.
//!
//! An *opaque* operator is not unfolded, but stays a symbol for the solver. A *name* is the fresh symbol for
//! a set, function or `CHOOSE` expression. The *premises* of a clause are its negated disjuncts, and the
//! others are its *conclusions*. A *value* is a non-Boolean application, such as `f[x]`. VC stands for
//! verification condition.

mod candidates;
mod shifts;
mod unmatched;
mod wide;

use std::collections::{BTreeMap, BTreeSet};

use lang::ids::Id;

use super::clauses::Clause;
use super::roles::Role;
use super::subterms::{each_child, replace};
use crate::vc::{ArithOp, Quant, Symbol, SymbolId, Term, VarId, Vc, VcSort};
pub(super) use candidates::Candidates;
use candidates::{Candidate, VarSet, covers};
pub(super) use shifts::shift_variables;
pub(super) use unmatched::add_guard_triggers;

/// Maximum number of alternative triggers for a clause.
const MAX_ALTERNATIVES: usize = 4;
/// Maximum number of terms in an ordinary trigger.
const MAX_TERMS: usize = 3;
/// Maximum number of ground integer terms used for instances.
const MAX_INTEGERS: usize = 16;
/// Limits on the instances of one clause: their number, and their total number of subterms.
const MAX_INSTANCES: usize = 40;
const MAX_PARTS: usize = 4_000;

/// Alternative triggers for a clause; empty if no set of candidates covers the variables.
///
/// `defined` is the symbol that the clause helps to define, if any. A clause that states a consequence of
/// that symbol is triggered by it, and so is every clause that defines a function or a name.
pub(super) fn choose_triggers(
    vc: &Vc,
    vars: &[(VarId, VcSort)],
    body: &Term,
    candidates: Candidates<'_>,
    defined: Option<SymbolId>,
) -> Vec<Vec<Term>> {
    let Some(wanted) = candidates.set(vars.iter().map(|(id, _)| *id)) else { return Vec::new() };
    let candidates = candidates.all;
    if let Some(symbol) = defined {
        let predicate = vc.symbols[symbol].result == VcSort::Bool;
        let lead: Vec<&Candidate<'_>> = candidates
            .iter()
            .filter(|candidate| (candidate.premise || !predicate) && heads(vc, candidate.term, symbol))
            .collect();
        if !lead.is_empty() {
            let premises: Vec<&Candidate<'_>> =
                candidates.iter().filter(|candidate| candidate.predicate && candidate.premise).collect();
            let values = candidates.iter().filter(|candidate| !candidate.predicate).collect();
            let premises = [lead, premises].concat();
            let all = [premises.clone(), values].concat();
            for usable in [premises, all] {
                for size in 1..=MAX_TERMS {
                    let mut found = covers(&usable, wanted, size);
                    found.retain(|trigger| trigger.iter().any(|term| mentions(term, symbol)));
                    if !found.is_empty() {
                        return with_values(vc, found, Vec::new(), &candidates);
                    }
                }
            }
        }
    }
    if let Some(value) = typed_value(vc, body, &candidates, wanted) {
        return vec![vec![value]];
    }
    // For a named function, also trigger on its application and on the application of the function that it
    // names, even if nothing is known about the domain.
    let names = defined.filter(|symbol| vc.symbols[*symbol].is(Role::Description));
    let of_name = |candidate: &&Candidate<'_>| {
        !candidate.predicate
            && candidate.vars == wanted
            && names
                .is_some_and(|symbol| is_of(candidate.term, symbol) || has_only_variable_args(candidate.term))
    };
    let values: Vec<Vec<Term>> =
        candidates.iter().filter(of_name).map(|candidate| vec![candidate.term.clone()]).collect();
    let premises = |candidate: &Candidate<'_>| candidate.predicate && candidate.premise;
    let flat = |candidate: &Candidate<'_>| premises(candidate) || candidate.flat;
    let predicates = |candidate: &Candidate<'_>| candidate.predicate;
    let all = |_: &Candidate<'_>| true;
    let levels: [&dyn Fn(&Candidate<'_>) -> bool; 4] = [&premises, &flat, &predicates, &all];
    for level in levels {
        let usable: Vec<&Candidate<'_>> = candidates.iter().filter(|candidate| level(candidate)).collect();
        for size in 1..=MAX_TERMS {
            let mut found = covers(&usable, wanted, size);
            if !found.is_empty() {
                let is_premise = |term: &Term| {
                    candidates.iter().any(|entry| entry.term == term && (entry.premise || !entry.predicate))
                };
                if defined.is_none() && !found.iter().any(|trigger| trigger.iter().all(is_premise)) {
                    let new = value_triggers(vars, is_of_witness(vc)(body), &candidates, wanted);
                    found.extend(new.into_iter().filter(|it| !found.contains(it)).collect::<Vec<_>>());
                }
                if defined.is_none() && found.iter().all(|trigger| trigger.iter().any(is_of_witness(vc))) {
                    found.extend(of_operators(vc, &candidates, wanted));
                }
                found.extend(converse(vc, body, defined, &candidates, wanted));
                return with_values(vc, found, values, &candidates);
            }
        }
    }
    wide::guard_triggers(&candidates, wanted)
}

/// Whether a term mentions a Skolem function of its own clause, as the premise of
/// `(\A x : P(f[x])) => Q(Sum(f))` does. Such a term exists only after the clause has been instantiated.
fn is_of_witness(vc: &Vc) -> impl Fn(&Term) -> bool {
    move |term| {
        has(
            term,
            &|part| matches!(part, Term::App(symbol, args) if vc.symbols[*symbol].is(Role::Skolem) && !args.is_empty()),
        )
    }
}

/// Triggers for a lemma about a non-Boolean operator: its application, with as few guards as necessary.
fn of_operators(vc: &Vc, candidates: &[Candidate<'_>], wanted: VarSet) -> Vec<Vec<Term>> {
    let is_operator = |entry: &Candidate<'_>| entry.flat && !entry.predicate;
    let is_guard = |entry: &Candidate<'_>| entry.premise && entry.predicate && !is_of_witness(vc)(entry.term);
    let usable: Vec<&Candidate<'_>> =
        candidates.iter().filter(|entry| is_operator(entry) || is_guard(entry)).collect();
    let has_operator =
        |trigger: &Vec<Term>| usable.iter().any(|entry| is_operator(entry) && trigger.contains(entry.term));
    (1..=MAX_TERMS)
        .flat_map(|size| covers(&usable, wanted, size))
        .filter(has_operator)
        .take(MAX_ALTERNATIVES)
        .collect()
}

/// Triggers made of values, such as `pc[i]` and `pc[j]`, for a clause whose premises are equations or arithmetic.
///
/// Those cannot be triggers, and the predicates in one case of the clause's conclusion need not occur anywhere.
///
/// A value that is indexed by numbers alone, such as process ids, always qualifies. Others would only multiply the
/// terms if the clause states a predicate of them, or creates a witness.
fn value_triggers(
    vars: &[(VarId, VcSort)],
    has_witness: bool,
    candidates: &[Candidate<'_>],
    wanted: VarSet,
) -> Vec<Vec<Term>> {
    let has_only_numbers = vars.iter().all(|(_, sort)| *sort == VcSort::Int);
    let is_in_predicate =
        |value: &Term| candidates.iter().any(|it| it.predicate && has(it.term, &|part| part == value));
    let qualifies = |value: &Term| {
        has_only_numbers && has_only_variable_args(value) || !has_witness && !is_in_predicate(value)
    };

    // Avoid a matching loop: an instance for `pc[i]` that mentions `pc[next[i]]` would trigger the next one.
    let leads_on = |entry: &Candidate<'_>| {
        candidates.iter().any(|other| {
            matches!((entry.term, other.term), (Term::App(a, _), Term::App(b, _)) if a == b)
                && other.size > entry.size
        })
    };

    let values: Vec<&Candidate<'_>> = candidates
        .iter()
        .filter(|entry| !entry.predicate && qualifies(entry.term) && !leads_on(entry))
        .collect();
    let mut single = covers(&values, wanted, 1).into_iter();
    let Some(first) = single.next() else { return covers(&values, wanted, 2).into_iter().take(1).collect() };

    // The fields of one record in a predicate would all select the same instances.
    [first].into_iter().chain(single.filter(|it| !it.iter().any(is_in_predicate))).collect()
}

/// For a typing clause about a single function, `x \in S => f[x] \in T`, the trigger `f[x]`.
///
/// With the trigger `x \in S`, each element of `S` would create a new element of `T`, from which other
/// clauses may create elements of `S`: a matching loop.
fn typed_value(vc: &Vc, body: &Term, candidates: &[Candidate<'_>], wanted: VarSet) -> Option<Term> {
    let mut values = candidates.iter().filter(|candidate| !candidate.predicate);
    let (value, None) = (values.next()?, values.next()) else { return None };
    let is_guard = |candidate: &&Candidate<'_>| candidate.predicate && candidate.premise;
    let is_plain = |term: &Term| matches!(term, Term::App(_, args) if args.iter().all(|arg| matches!(arg, Term::Var(_))));
    let mut guards = candidates.iter().filter(is_guard).peekable();
    let has_plain_guards = guards.peek().is_some() && guards.all(|guard| is_plain(guard.term));
    let Term::Or(disjuncts) = body else { return None };
    // With `x \in T => f[x] \in T`, each instance would trigger the next, whatever `T` is.
    let is_closure = candidates.iter().filter(is_guard).any(|guard| {
        let Term::App(symbol, args) = guard.term else { return false };
        let [Term::Var(_), set] = args.as_slice() else { return false };
        disjuncts.contains(&Term::App(*symbol, vec![value.term.clone(), set.clone()]))
    });
    let states_type = disjuncts.iter().any(|disjunct| match disjunct {
        Term::App(symbol, args) => {
            vc.symbols[*symbol].result == VcSort::Bool
                && !vc.symbols[*symbol].is(Role::Operator)
                && args.iter().any(|arg| may_be(arg, value.term))
        }
        _ => false,
    });
    let fits =
        value.vars == wanted && is_plain(value.term) && (has_plain_guards || is_closure) && states_type;
    fits.then(|| value.term.clone())
}

/// Whether `term` is `other`, or a conditional with `other` as a branch.
fn may_be(term: &Term, other: &Term) -> bool {
    match term {
        Term::Ite(_, then, otherwise) => may_be(then, other) || may_be(otherwise, other),
        _ => term == other,
    }
}

/// A trigger on the conclusion. For opaque predicates, `P(x) => Q(x)` is useful in both directions: to derive
/// `Q` and to refute `P`. So is `P(x) => Q(x) \/ R(x)` if it helps to define `Q`.
fn converse(
    vc: &Vc,
    body: &Term,
    defined: Option<SymbolId>,
    candidates: &[Candidate<'_>],
    wanted: VarSet,
) -> Option<Vec<Term>> {
    let Term::Or(disjuncts) = body else { return None };
    let premises = candidates.iter().filter(|candidate| candidate.premise && candidate.flat).count();
    let mut conclusions = disjuncts.iter().filter(|disjunct| !matches!(disjunct, Term::Not(_)));
    let is_defined = |term: &&Term| defined.is_some_and(|symbol| heads(vc, term, symbol));
    let conclusion = match conclusions.clone().find(is_defined) {
        Some(conclusion) => conclusion,
        None => match (conclusions.next(), conclusions.next()) {
            (Some(conclusion), None) => conclusion,
            _ => return None,
        },
    };
    let found = candidates.iter().find(|candidate| candidate.term == conclusion)?;
    (premises == 1 && found.flat && found.vars == wanted).then(|| vec![found.term.clone()])
}

/// Whether a term is an application of `symbol` or, for an operator's symbol, a membership in or an
/// application of its result.
fn heads(vc: &Vc, term: &Term, symbol: SymbolId) -> bool {
    let Term::App(head, args) = term else { return false };
    let is_operator = vc.symbols[symbol].is(Role::Operator);
    *head == symbol || (is_operator && matches!(args.last(), Some(Term::App(of, _)) if *of == symbol))
}

/// Whether a term has an application of `symbol` as a direct argument.
fn is_of(term: &Term, symbol: SymbolId) -> bool {
    let is_symbol = |arg: &Term| matches!(arg, Term::App(head, _) if *head == symbol);
    matches!(term, Term::App(_, args) if args.iter().any(is_symbol))
}

/// Extends `triggers` with `values`, and with `f[x]` for each trigger `x \in DOMAIN f`.
fn with_values(
    vc: &Vc,
    mut triggers: Vec<Vec<Term>>,
    values: Vec<Vec<Term>>,
    candidates: &[Candidate<'_>],
) -> Vec<Vec<Term>> {
    let inside: Vec<Vec<Term>> =
        triggers.iter().filter_map(|trigger| value_inside(vc, trigger, candidates)).collect();
    for value in values.into_iter().chain(inside) {
        if !triggers.contains(&value) {
            triggers.push(value);
        }
    }
    triggers
}

/// For a trigger `x \in DOMAIN f`, the alternative `f[x]`: a function is usually applied within its domain,
/// even if that has not been derived yet.
fn value_inside(vc: &Vc, trigger: &[Term], candidates: &[Candidate<'_>]) -> Option<Vec<Term>> {
    let [Term::App(symbol, args)] = trigger else { return None };
    if !vc.symbols[*symbol].is(Role::Domain) {
        return None;
    }
    let is_matching_application = |candidate: &&Candidate<'_>| {
        !candidate.predicate && matches!(candidate.term, Term::App(_, arguments) if arguments == args)
    };
    candidates.iter().find(is_matching_application).map(|candidate| vec![candidate.term.clone()])
}

/// Whether a term is an application whose arguments are all variables.
fn has_only_variable_args(term: &Term) -> bool {
    matches!(term, Term::App(_, args) if args.iter().all(|arg| matches!(arg, Term::Var(_))))
}

fn mentions(term: &Term, symbol: SymbolId) -> bool {
    if matches!(term, Term::App(head, _) if *head == symbol) {
        return true;
    }
    let mut found = false;
    each_child(term, |child| found = found || mentions(child, symbol));
    found
}

/// Whether instantiating a quantifier creates a Skolem term that does not occur in its triggers.
pub fn makes_witnesses(vc: &Vc, quant: &Quant) -> bool {
    has(&quant.body, &|term| {
        let Term::App(symbol, _) = term else { return false };
        vc.symbols[*symbol].is(Role::Skolem)
            && has(term, &|part| matches!(part, Term::Var(_)))
            && !quant.triggers.iter().flatten().any(|trigger| mentions(trigger, *symbol))
    })
}

/// The ground terms of a VC at which clauses are instantiated.
#[derive(Clone, Debug, Default)]
pub(super) struct KnownTerms {
    /// Integer constants that occur.
    constants: Vec<Term>,
    /// Applications of functions and fields to ground terms, whether or not they occur; those that occur come
    /// first.
    reachable: Vec<Term>,
    /// The terms of any sort that are asserted to be in a set.
    members: wide::Members,
}

/// A non-Boolean ground term of the VC, preceded by its size for ordering.
type GroundTerm<'t> = (usize, &'t Term, VcSort);

/// Collects the ground integer terms of a VC, and the members of its sets.
pub(super) fn known_terms<'t>(vc: &Vc, formulas: impl Iterator<Item = &'t Term>) -> KnownTerms {
    let mut ground = GroundTerms { vc, constants: vec![false; vc.symbols.len()], found: BTreeSet::new() };
    let mut members = wide::Members::new();
    for formula in formulas {
        ground.collect_ground(formula);
        wide::add_members(formula, &mut members);
    }
    let found = ground.found;
    let closed = |term: &Term, sort| (sort, term.clone());
    let integers = |terms: &mut dyn Iterator<Item = (VcSort, Term)>| -> Vec<Term> {
        terms.filter(|(sort, _)| *sort == VcSort::Int).map(|(_, term)| term).take(MAX_INTEGERS).collect()
    };
    let is_constant = |term: &Term| matches!(term, Term::App(_, args) if args.is_empty());
    let mut level: Vec<(VcSort, Term)> = found
        .iter()
        .filter(|(_, term, _)| is_constant(term))
        .map(|(_, term, sort)| closed(term, *sort))
        .collect();
    let constants = integers(&mut level.iter().cloned());
    let mut projections: BTreeMap<VcSort, Vec<(SymbolId, VcSort)>> = BTreeMap::new();
    for (symbol, of) in vc.symbols.iter_enumerated() {
        if let [arg] = of.args.as_slice()
            && of.result != VcSort::Bool
            && of.is(Role::Projection)
        {
            projections.entry(*arg).or_default().push((symbol, of.result));
        }
    }
    let known: BTreeSet<&Term> = found.iter().map(|(_, term, _)| *term).collect();
    let mut all: Vec<(VcSort, Term)> = Vec::new();
    for _ in 0..2 {
        // The terms of a level are distinct, so the applications to them are distinct too.
        let mut next = Vec::new();
        for (sort, term) in &level {
            for (symbol, result) in projections.get(sort).into_iter().flatten() {
                let applied = Term::App(*symbol, vec![term.clone()]);
                if !known.contains(&applied) {
                    next.push((*result, applied));
                }
            }
        }
        all.extend(next.iter().cloned());
        level = next;
    }
    let reachable = found.iter().map(|(_, term, sort)| closed(term, *sort)).chain(all);
    KnownTerms { reachable: integers(&mut { reachable }), constants, members }
}

/// A traversal that collects ground terms.
struct GroundTerms<'t, 'v> {
    vc: &'v Vc,
    /// For each symbol without arguments, whether it has been seen.
    constants: Vec<bool>,
    found: BTreeSet<GroundTerm<'t>>,
}

impl<'t> GroundTerms<'t, '_> {
    /// Collects the ground subterms of `term`. Returns its size if it has only uninterpreted symbols and
    /// numbers.
    fn collect_ground(&mut self, term: &'t Term) -> Option<usize> {
        let is_closed = matches!(term, Term::App(..) | Term::Int(_));
        let mut size = is_closed.then_some(1);
        each_child(term, |child| {
            let part = self.collect_ground(child);
            size = size.zip(part).map(|(size, part)| size + part);
        });
        if let (Term::App(symbol, args), Some(size)) = (term, size) {
            if args.is_empty() && std::mem::replace(&mut self.constants[symbol.index()], true) {
                return Some(size);
            }
            let head @ Symbol { result, .. } = &self.vc.symbols[*symbol];
            if *result != VcSort::Bool && !head.is(Role::Auxiliary) {
                self.found.insert((size, term, *result));
            }
        }
        size
    }
}

/// The result of instantiating a clause's integer variables that no trigger would match.
pub(super) struct Instantiated {
    /// The clause itself, unless it is useless without a trigger.
    pub(super) clauses: Vec<Clause>,
    /// Heuristic ground instances.
    pub(super) extra: Vec<Clause>,
    /// Whether the result depends on the ground integers of the VC.
    pub(super) depends: bool,
}

/// Instantiates the integer variables that have no trigger.
///
/// An integer variable that no candidate trigger mentions is replaced by each ground integer term and by its
/// successor; the clause itself is useless without a trigger and is dropped. A variable that only conclusions
/// mention (`SafeAt(v, b) => \A c \in 0..b-1 : N(v, c)`) is replaced by the integer constants, and the clause
/// is retained. A [wide] clause is instantiated at the members of its sets.
pub(super) fn instantiate(vc: &Vc, clause: Clause, integers: &KnownTerms) -> Instantiated {
    let is_integer = |(_, sort): &(VarId, VcSort)| *sort == VcSort::Int;
    let as_it_is = |clause| match wide::instances_at_members(vc, &clause, &integers.members) {
        Some(clauses) => Instantiated { clauses, extra: vec![clause], depends: true },
        None => Instantiated { clauses: vec![clause], extra: Vec::new(), depends: false },
    };
    if !clause.vars.iter().any(is_integer) {
        return as_it_is(clause);
    }
    let candidates = Candidates::of(vc, &clause.body);
    let mentioned = |premises_only: bool| {
        let all = candidates.all.iter();
        let useful = all.filter(|found| !premises_only || found.premise || !found.predicate);
        useful.fold(VarSet::default(), |set, found| set.with(found.vars))
    };
    let uncovered_integers = |covered: VarSet| -> Vec<VarId> {
        let integers = clause.vars.iter().filter(|var| is_integer(var)).map(|(id, _)| *id);
        let is_wanted = |id: &VarId| candidates.set([*id]).is_some_and(|var_set| !var_set.is_subset(covered));
        integers.filter(is_wanted).collect()
    };
    let without_trigger = uncovered_integers(mentioned(false));
    if !without_trigger.is_empty() {
        let successor =
            |term: &Term| Term::Arith(ArithOp::Add, Box::new(term.clone()), Box::new(Term::Int(1)));
        let values: Vec<Term> = integers
            .reachable
            .iter()
            .flat_map(|term| [term.clone(), successor(term)])
            .chain([Term::Int(0)])
            .collect();
        let extra = instances(&clause, &without_trigger, &values);
        return Instantiated { clauses: Vec::new(), extra, depends: true };
    }
    let concluded = uncovered_integers(mentioned(true));
    if concluded.is_empty() || concluded.len() == clause.vars.len() {
        return as_it_is(clause);
    }
    let extra = instances(&clause, &concluded, &integers.constants);
    Instantiated { clauses: vec![clause], extra, depends: true }
}

/// Whether the term or one of its subterms satisfies `kind`.
fn has(term: &Term, kind: &dyn Fn(&Term) -> bool) -> bool {
    let mut found = kind(term);
    each_child(term, |child| found = found || has(child, kind));
    found
}

fn n_parts(term: &Term) -> usize {
    let mut n_parts = 1;
    each_child(term, |child| n_parts += self::n_parts(child));
    n_parts
}

fn instances(clause: &Clause, variables: &[VarId], values: &[Term]) -> Vec<Clause> {
    let n_instances = MAX_INSTANCES.min(MAX_PARTS / n_parts(&clause.body)).max(1);
    let mut maps = vec![BTreeMap::new()];
    for id in variables {
        let grown: Vec<BTreeMap<VarId, Term>> = maps
            .iter()
            .flat_map(|map| {
                values.iter().map(move |value| {
                    let mut map = map.clone();
                    map.insert(*id, value.clone());
                    map
                })
            })
            .take(n_instances)
            .collect();
        maps = grown;
    }
    maps.iter()
        .map(|map| Clause {
            vars: clause.vars.iter().copied().filter(|(id, _)| !map.contains_key(id)).collect(),
            body: replace(&clause.body, map),
        })
        .collect()
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::vc::{LabeledHypothesis, Origin, Quant, Symbol};

    /// A VC over one sort `S` with `f: S -> S`, `n: S -> Int`, the integer `k`, the predicates `p`, `q`,
    /// `r(_, _)` and `at(S, Int)`, the opaque predicates `op@1` and `op@2`, and `skolem!1: S -> S`.
    fn condition() -> (Vc, VcSort) {
        let mut vc = Vc::default();
        let sort = VcSort::Uninterpreted(vc.sorts.push("S".to_owned()));
        for (name, args, result) in [
            ("f", vec![sort], sort),
            ("n", vec![sort], VcSort::Int),
            ("c", vec![], sort),
            ("k", vec![], VcSort::Int),
            ("p", vec![sort], VcSort::Bool),
            ("q", vec![sort], VcSort::Bool),
            ("r", vec![sort, sort], VcSort::Bool),
            ("op@1", vec![sort], VcSort::Bool),
            ("op@2", vec![sort], VcSort::Bool),
            ("at", vec![sort, VcSort::Int], VcSort::Bool),
            ("skolem!1", vec![sort], sort),
        ] {
            vc.symbols.push(Symbol::new(name.to_owned(), args, result));
        }
        (vc, sort)
    }

    fn symbol(vc: &Vc, name: &str) -> SymbolId {
        vc.symbols.iter_enumerated().find(|(_, symbol)| symbol.name == name).unwrap().0
    }

    fn app<const N: usize>(vc: &Vc, name: &str, args: [Term; N]) -> Term {
        Term::App(symbol(vc, name), Vec::from(args))
    }

    fn var(index: usize) -> Term {
        Term::Var(VarId::from_index(index))
    }

    fn not(term: Term) -> Term {
        Term::Not(Box::new(term))
    }

    fn at_most(low: Term, high: Term) -> Term {
        Term::Le(Box::new(low), Box::new(high))
    }

    /// Asserts the printed triggers of a clause over variables of sort `S`.
    fn check(vars: &[usize], body: impl Fn(&Vc) -> Term, defined: Option<&str>, expected: &str) {
        let (mut vc, sort) = condition();
        let body = body(&vc);
        let vars: Vec<_> = vars.iter().map(|var| (VarId::from_index(*var), sort)).collect();
        let candidates = Candidates::of(&vc, &body);
        let triggers = choose_triggers(&vc, &vars, &body, candidates, defined.map(|name| symbol(&vc, name)));
        // Print the triggers with a dummy body.
        let body = Term::Bool(true);
        vc.goal =
            Some(Term::Quant(Box::new(Quant { forall: true, vars, triggers, body, name: String::new() })));
        let text = crate::print::vc(&vc);
        let goal = text.lines().last().unwrap();
        let from = goal.find('{').unwrap_or(goal.len());
        assert_eq!(goal[from..].trim_end_matches(" true)"), expected);
    }

    #[test]
    fn a_goal_gets_its_guards_as_a_trigger_only_if_nothing_else_can_match() {
        let (vc, sort) = condition();
        let (guard, opaque) = (app(&vc, "p", [var(1)]), app(&vc, "op@1", [var(1)]));
        let formula = Term::Quant(Box::new(Quant {
            forall: true,
            vars: vec![(VarId::from_index(1), sort)],
            triggers: vec![vec![opaque.clone()]],
            body: Term::Or(vec![not(guard), not(opaque)]),
            name: String::new(),
        }));
        let goal = LabeledHypothesis { origin: Origin::Goal, ..LabeledHypothesis::axiom("goal", 0, formula) };
        let instance = app(&vc, "op@1", [app(&vc, "c", [])]);

        for (label, n_triggers) in [("definition:op@1", 2), ("fact", 1)] {
            let mut all = [goal.clone(), LabeledHypothesis::axiom(label, 0, instance.clone())];
            add_guard_triggers(&vc, &mut all);
            assert!(matches!(&all[0].formula, Term::Quant(it) if it.triggers.len() == n_triggers), "{label}");
        }
    }

    #[test]
    fn premises_come_before_conclusions() {
        let body = |vc: &Vc| Term::Or(vec![not(app(vc, "p", [var(1)])), app(vc, "r", [var(1), var(1)])]);
        check(&[1], body, None, "{(p ?1)}");
    }

    #[test]
    fn arithmetic_is_matched_only_if_it_has_no_variables() {
        let at_next = |vc: &Vc, number: Term| {
            let next = Term::Arith(ArithOp::Add, Box::new(number), Box::new(Term::Int(1)));
            not(app(vc, "at", [var(1), next]))
        };
        check(&[1], |vc| at_next(vc, app(vc, "k", [])), None, "{(at ?1 (+ k 1))}");
        check(&[1], |vc| at_next(vc, app(vc, "n", [var(1)])), None, "{(n ?1)}");
    }

    #[test]
    fn a_typing_clause_is_triggered_by_the_typed_term() {
        let value = |vc: &Vc| app(vc, "f", [var(1)]);
        let body = |vc: &Vc| Term::Or(vec![not(app(vc, "p", [var(1)])), app(vc, "q", [value(vc)])]);
        check(&[1], body, None, "{(f ?1)}");
        let chosen = |vc: &Vc| Term::Ite(app(vc, "p", [var(2)]).into(), var(2).into(), value(vc).into());
        let body = |vc: &Vc| Term::Or(vec![not(app(vc, "p", [var(1)])), app(vc, "q", [chosen(vc)])]);
        check(&[1], body, None, "{(f ?1)}");
    }

    #[test]
    fn one_term_comes_before_two() {
        let body = |vc: &Vc| {
            Term::Or(vec![
                not(app(vc, "p", [var(1)])),
                not(app(vc, "q", [var(2)])),
                not(app(vc, "r", [var(1), var(2)])),
            ])
        };
        check(&[1, 2], body, None, "{(r ?1 ?2)}");
    }

    #[test]
    fn two_terms_mention_all_variables_together() {
        let body = |vc: &Vc| Term::Or(vec![not(app(vc, "p", [var(1)])), not(app(vc, "q", [var(2)]))]);
        check(&[1, 2], body, None, "{(p ?1) (q ?2)}");
    }

    #[test]
    fn an_implication_between_opaque_predicates_is_of_use_both_ways() {
        let body = |vc: &Vc| Term::Or(vec![not(app(vc, "op@1", [var(1)])), app(vc, "op@2", [var(1)])]);
        check(&[1], body, None, "{(op@1 ?1)} {(op@2 ?1)}");
    }

    #[test]
    fn a_definition_is_triggered_by_the_defined_term() {
        let body = |vc: &Vc| {
            let image = app(vc, "f", [var(1)]);
            Term::Or(vec![not(app(vc, "p", [var(1)])), Term::Eq(image.into(), app(vc, "c", []).into())])
        };
        check(&[1], body, None, "{(p ?1)}");
        check(&[1], body, Some("f"), "{(f ?1)}");
    }

    #[test]
    fn skolem_terms_in_conclusions_are_not_triggers() {
        let body = |vc: &Vc| {
            Term::Or(vec![
                app(vc, "p", [app(vc, "f", [var(1)])]),
                app(vc, "q", [app(vc, "skolem!1", [var(1)])]),
            ])
        };
        check(&[1], body, None, "{(p (f ?1))}");
    }

    #[test]
    fn without_terms_for_all_variables_there_is_no_trigger() {
        let body =
            |vc: &Vc| Term::Or(vec![not(app(vc, "p", [var(1)])), Term::Eq(var(2).into(), var(1).into())]);
        check(&[1, 2], body, None, "");
    }

    fn integer_clause(vc: &Vc, sort: VcSort, with_premise: bool) -> Clause {
        let i = VarId::from_index(2);
        let conclusion = app(vc, "at", [var(1), Term::Var(i)]);
        let bound = not(at_most(Term::Var(i), Term::Int(7)));
        let mut disjuncts = vec![bound];
        if with_premise {
            disjuncts.extend([not(app(vc, "p", [var(1)])), conclusion]);
        } else {
            disjuncts.push(app(vc, "p", [var(1)]));
        }
        Clause { vars: vec![(VarId::from_index(1), sort), (i, VcSort::Int)], body: Term::Or(disjuncts) }
    }

    fn integers(vc: &Vc) -> KnownTerms {
        let named = app(vc, "n", [app(vc, "c", [])]);
        let body = at_most(app(vc, "k", []), named);
        known_terms(vc, std::iter::once(&body))
    }

    #[test]
    fn ground_integer_terms_are_collected() {
        let (vc, _) = condition();
        let found = integers(&vc);
        assert_eq!(found.constants, [app(&vc, "k", [])]);
        let of_c = app(&vc, "n", [app(&vc, "c", [])]);
        let of_its_image = app(&vc, "n", [app(&vc, "f", [app(&vc, "c", [])])]);
        assert_eq!(found.reachable, [app(&vc, "k", []), of_c, of_its_image]);
    }

    #[test]
    fn an_integer_without_a_trigger_is_replaced_by_ground_terms_and_their_successors() {
        let (vc, sort) = condition();
        let clause = integer_clause(&vc, sort, false);
        let instantiated = instantiate(&vc, clause, &integers(&vc));
        assert!(instantiated.clauses.is_empty());
        // Three integers and their successors, and zero.
        assert_eq!(instantiated.extra.len(), 7);
        for instance in &instantiated.extra {
            assert_eq!(instance.vars, [(VarId::from_index(1), sort)]);
        }
        let zero = Term::Or(vec![not(at_most(Term::Int(0), Term::Int(7))), app(&vc, "p", [var(1)])]);
        assert_eq!(instantiated.extra[6].body, zero);
    }

    #[test]
    fn an_integer_that_only_a_conclusion_mentions_is_also_replaced_by_constants() {
        let (vc, sort) = condition();
        let clause = integer_clause(&vc, sort, true);
        let body = clause.body.clone();
        let instantiated = instantiate(&vc, clause, &integers(&vc));
        assert_eq!(instantiated.clauses.len(), 1);
        assert_eq!(instantiated.clauses[0].body, body);
        assert_eq!(instantiated.extra.len(), 1);
        let k = app(&vc, "k", []);
        let instance = replace(&body, &BTreeMap::from([(VarId::from_index(2), k)]));
        assert_eq!(instantiated.extra[0].body, instance);
    }

    #[test]
    fn clauses_without_integers_stay_as_they_are() {
        let (vc, sort) = condition();
        let clause = Clause { vars: vec![(VarId::from_index(1), sort)], body: app(&vc, "p", [var(1)]) };
        let instantiated = instantiate(&vc, clause, &integers(&vc));
        assert_eq!((instantiated.clauses.len(), instantiated.extra.len()), (1, 0));
    }
}
