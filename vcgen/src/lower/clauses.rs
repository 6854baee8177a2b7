//! Clausification: pushes negations inward, Skolemizes existentials, and moves universals outward, giving one
//! quantifier with a trigger for each conjunct.
//!
//! This is sound because Skolemization preserves satisfiability; SMT sorts are non-empty, so a universal may
//! be moved out of a disjunction, and out of a conjunction that does not mention its variable; a variable
//! that is fixed by an equation among the premises may be replaced by its value (the one-point rule); and an
//! instance of a hypothesis follows from it.
//!
//! A *template* is the cached clauses of a hypothesis, which other verification conditions (VCs) reuse. A
//! *tier* is the relevance rank of a hypothesis; the solver gets the lowest tiers first.

use std::collections::{BTreeMap, BTreeSet};
use std::sync::Arc;

use super::roles::Role;
use super::subterms::{each_child, mentions_variable, n_terms, replace_in, variables_of};
use super::templates::{IdMap, Recording, Template, TemplateKey, TemplatePart, template};
use super::triggers::{self, Candidates};
use crate::vc::{LabeledHypothesis, Origin, Quant, Symbol, SymbolId, Term, VarId, Vc, VcSort};

/// Quantified variables with their sorts.
pub(super) type Vars = Vec<(VarId, VcSort)>;

/// The universal closure of a quantifier-free formula.
#[derive(Clone, Debug)]
pub(super) struct Clause {
    pub(super) vars: Vars,
    pub(super) body: Term,
}

/// The name prefix of Skolem symbols.
pub(super) const SKOLEM: &str = "skolem!";

/// The suffix added to a hypothesis's label for its ground instances at integers.
pub(super) const INTEGERS: &str = "(integers)";

/// The name prefix of the predicates that name quantified disjuncts.
pub(super) const PART: &str = "part!";

/// The name prefix of a quantifier inside one that has its triggers.
const NESTED: &str = "nested";

/// At most this many clauses come from distributing one disjunction over conjunctions.
const MAX_PRODUCT: usize = 12;
/// The number of terms that may be copied for one formula. Each nested equivalence or conditional doubles them.
const MAX_COPIED: usize = 2_000_000;

/// A lowered formula before clausification.
pub(super) enum Lowered {
    /// A formula that is not cached.
    Plain(Term),
    /// A formula whose clauses will be cached as a template for other VCs.
    New(Term, Box<Recording>),
    /// A cached template, with the mapping of its ids to those of this VC.
    Known(Arc<Template>, IdMap),
}

/// A lowered formula with its place in the VC.
pub(super) struct Labeled {
    pub(super) label: String,
    pub(super) tier: u8,
    pub(super) origin: Origin,
    pub(super) stated: Lowered,
}

impl Labeled {
    /// A formula that is true of the encoding.
    pub(super) fn axiom(label: impl Into<String>, tier: u8, formula: Term) -> Self {
        Self { label: label.into(), tier, origin: Origin::Axiom, stated: Lowered::Plain(formula) }
    }
}

/// The symbols introduced by clausification, each with its name prefix.
type FreshSymbols = Vec<(&'static str, SymbolId)>;

/// The clauses of a labeled formula.
struct Clausified {
    label: String,
    tier: u8,
    origin: Origin,
    parts: Vec<TemplatePart>,
    /// If it is to be cached: the symbols and sorts that it used, and the symbols introduced for it.
    recording: Option<(Box<Recording>, FreshSymbols)>,
}

/// The templates that were recorded, each with the identity of its hypothesis.
type NewTemplates = Vec<(TemplateKey, Template)>;

/// Turns labeled formulas into labeled conjunctions of clauses. Also returns the new templates to cache.
/// Returns `None` if the clauses of a formula are too large.
///
/// Heuristic ground instances become further hypotheses, with a tier of at least `instance_tier`.
pub(super) fn clausify(
    vc: &mut Vc,
    labelled: Vec<Labeled>,
    instance_tier: u8,
) -> Option<(Vec<LabeledHypothesis>, NewTemplates)> {
    let mut clausifier = Clausifier { vc, count: 0, n_copied: 0, named: Vec::new(), made: Vec::new() };
    let all: Vec<Clausified> =
        labelled.into_iter().map(|it| clausifier.clausify_formula(it)).collect::<Option<_>>()?;
    let ground = triggers::known_terms(vc, all.iter().flat_map(|found| &found.parts).map(TemplatePart::term));
    let mut counter = 0;
    let mut by_label: BTreeSet<String> = BTreeSet::new();
    let mut out = Vec::new();
    let mut templates = Vec::new();
    for Clausified { label, tier, origin, parts: found, recording } in all {
        let defined = defined_symbol(vc, &label);
        // An operator's definition should apply only to its existing applications, and must not create new
        // ones.
        let unfolds = defined.is_some_and(|symbol| !vc.symbols[symbol].is(Role::Description));
        let (mut parts, mut extra, mut kept) = (Vec::new(), Vec::new(), Vec::new());
        for part in found {
            let clause = match part {
                TemplatePart::Whole(whole) => {
                    parts.push(with_unique_name(whole, &label, &mut counter));
                    continue;
                }
                TemplatePart::Clause(clause) => clause,
            };
            if recording.is_some() {
                kept.push(TemplatePart::Clause(clause.clone()));
            }
            let shifts = if unfolds { Vec::new() } else { triggers::shift_variables(&clause) };
            let is_shifted = !shifts.is_empty();
            extra.extend(
                shifts.into_iter().map(|clause| quantified(vc, clause, &label, defined, &mut counter)),
            );
            let instantiated = triggers::instantiate(vc, clause, &ground);
            let is_whole = !is_shifted && !instantiated.depends;
            for clause in instantiated.clauses {
                parts.push(quantified(vc, clause, &label, defined, &mut counter));
            }
            for clause in instantiated.extra {
                extra.push(quantified(vc, clause, &label, defined, &mut counter));
            }
            // The result is independent of the rest of the VC, so cache it with its triggers.
            if let (true, Some(last), Some(whole)) = (is_whole, kept.last_mut(), parts.last()) {
                *last = TemplatePart::Whole(whole.clone());
            }
        }
        templates.extend(recording.and_then(|(recording, made)| template(vc, *recording, &made, &kept)));
        for (parts, tier, suffix) in [(parts, tier, ""), (extra, tier.max(instance_tier), INTEGERS)] {
            if parts.is_empty() {
                continue;
            }
            let mut label = format!("{label}{suffix}");
            while !by_label.insert(label.clone()) {
                label.push('#');
            }
            out.push(LabeledHypothesis {
                origin: origin.clone(),
                ..LabeledHypothesis::axiom(label, tier, and(parts))
            });
        }
    }

    triggers::add_guard_triggers(vc, &mut out);
    Some((out, templates))
}

/// The conjuncts of a formula that have triggers already, and the rest of it.
fn split_triggered(formula: Term) -> (Vec<Quant>, Term) {
    let has_triggers = |it: &Term| matches!(it, Term::Quant(quant) if !quant.triggers.is_empty());
    let conjuncts = match formula {
        Term::And(items) if items.iter().any(has_triggers) => items,
        single if has_triggers(&single) => vec![single],
        other => return (Vec::new(), other),
    };

    let (mut triggered, mut rest) = (Vec::new(), Vec::new());
    for conjunct in conjuncts {
        match conjunct {
            Term::Quant(quant) if !quant.triggers.is_empty() => triggered.push(*quant),
            other => rest.push(other),
        }
    }
    (triggered, and(rest))
}

/// Gives a quantifier a unique name derived from `label`.
fn with_unique_name(whole: Term, label: &str, counter: &mut usize) -> Term {
    match whole {
        Term::Quant(mut quant) => {
            *counter += 1;
            quant.name = format!("{label}:{counter}");
            Term::Quant(quant)
        }
        other => other,
    }
}

/// The symbol that a hypothesis labeled as a definition defines: an operator that is not unfolded, or the
/// fresh symbol for a set, function or `CHOOSE` expression.
pub(super) fn defined_symbol(vc: &Vc, label: &str) -> Option<SymbolId> {
    let name = label.strip_prefix("definition:")?;
    vc.symbols.iter_enumerated().find(|(_, symbol)| symbol.name == name).map(|(id, _)| id)
}

fn quantified(vc: &Vc, clause: Clause, label: &str, defined: Option<SymbolId>, counter: &mut usize) -> Term {
    let Clause { mut vars, body } = clause;
    if vars.is_empty() {
        return body;
    }
    let candidates = Candidates::of(vc, &body);
    vars.retain(|(id, _)| candidates.are_of(*id));
    // A clause merged from several clauses of one quantifier lists its variables once for each.
    vars.sort_unstable();
    vars.dedup_by_key(|(id, _)| *id);
    if vars.is_empty() {
        return body;
    }
    let triggers = triggers::choose_triggers(vc, &vars, &body, candidates, defined);
    let quant = Quant { forall: true, vars, triggers, body, name: String::new() };
    with_unique_name(Term::Quant(Box::new(quant)), label, counter)
}

fn has_quantifier(term: &Term) -> bool {
    if matches!(term, Term::Quant(_)) {
        return true;
    }
    let mut found = false;
    each_child(term, |child| found = found || has_quantifier(child));
    found
}

fn is_boolean(vc: &Vc, term: &Term) -> bool {
    match term {
        Term::Bool(_)
        | Term::Not(_)
        | Term::And(_)
        | Term::Or(_)
        | Term::Implies(..)
        | Term::Eq(..)
        | Term::Distinct(_)
        | Term::Lt(..)
        | Term::Le(..)
        | Term::Quant(_) => true,
        Term::App(symbol, _) => vc.symbols[*symbol].result == VcSort::Bool,
        Term::Ite(_, then, _) => is_boolean(vc, then),
        Term::Int(_) | Term::Var(_) | Term::Arith(..) => false,
    }
}

fn literal(atom: Term, positive: bool) -> Vec<Clause> {
    let body = if positive { atom } else { Term::Not(Box::new(atom)) };
    vec![Clause { vars: Vec::new(), body }]
}

/// Lifts a conditional out of an atom, to expose quantifiers in its condition. Returns the condition and the
/// atom for each branch. A conditional without a quantifier stays, since each lifted one doubles the atom.
fn lift_condition(atom: &Term) -> Option<(Term, Term, Term)> {
    if !has_quantifier(atom) {
        return None;
    }
    if let Term::Ite(condition, then, otherwise) = atom {
        return Some((condition.as_ref().clone(), then.as_ref().clone(), otherwise.as_ref().clone()));
    }
    let within = |child: &Term| lift_condition(child);
    let pair = |left: &Term, right: &Term, build: &dyn Fn(Term, Term) -> Term| {
        if let Some((condition, then, otherwise)) = within(left) {
            return Some((condition, build(then, right.clone()), build(otherwise, right.clone())));
        }
        within(right).map(|(condition, then, otherwise)| {
            (condition, build(left.clone(), then), build(left.clone(), otherwise))
        })
    };
    let boxed =
        |build: fn(Box<Term>, Box<Term>) -> Term| move |a: Term, b: Term| build(Box::new(a), Box::new(b));
    match atom {
        Term::App(symbol, args) => args.iter().enumerate().find_map(|(position, arg)| {
            let (condition, then, otherwise) = within(arg)?;
            let with = |value: Term| {
                let mut args = args.clone();
                args[position] = value;
                Term::App(*symbol, args)
            };
            Some((condition, with(then), with(otherwise)))
        }),
        Term::Eq(a, b) => pair(a, b, &boxed(Term::Eq)),
        Term::Lt(a, b) => pair(a, b, &boxed(Term::Lt)),
        Term::Le(a, b) => pair(a, b, &boxed(Term::Le)),
        Term::Arith(op, a, b) => pair(a, b, &|a, b| Term::Arith(*op, Box::new(a), Box::new(b))),
        Term::Bool(_)
        | Term::Int(_)
        | Term::Var(_)
        | Term::Not(_)
        | Term::And(_)
        | Term::Or(_)
        | Term::Implies(..)
        | Term::Distinct(_)
        | Term::Ite(..)
        | Term::Quant(_) => None,
    }
}

struct Clausifier<'v> {
    vc: &'v mut Vc,
    count: usize,
    /// The number of terms that have been copied for the current formula.
    n_copied: usize,
    /// The defining clauses of the disjuncts that were named.
    named: Vec<Clause>,
    /// The symbols introduced for the current formula.
    made: FreshSymbols,
}

fn and(items: Vec<Term>) -> Term {
    let mut flat = Vec::new();
    for item in items {
        match item {
            Term::Bool(true) => {}
            Term::Bool(false) => return Term::Bool(false),
            Term::And(inner) => flat.extend(inner),
            other => flat.push(other),
        }
    }
    match flat.len() {
        0 => Term::Bool(true),
        1 => flat.swap_remove(0),
        _ => Term::And(flat),
    }
}

fn or(items: Vec<Term>) -> Term {
    let mut flat = Vec::new();
    for item in items {
        match item {
            Term::Bool(false) => {}
            Term::Bool(true) => return Term::Bool(true),
            Term::Or(inner) => flat.extend(inner),
            other => flat.push(other),
        }
    }
    match flat.len() {
        0 => Term::Bool(false),
        1 => flat.swap_remove(0),
        _ => Term::Or(flat),
    }
}

impl Clausifier<'_> {
    fn clausify_formula(&mut self, Labeled { label, tier, origin, stated }: Labeled) -> Option<Clausified> {
        let (formula, recording) = match stated {
            Lowered::Plain(formula) => (formula, None),
            Lowered::New(formula, recording) => (formula, Some(recording)),
            Lowered::Known(template, numbers) => {
                let parts = template.parts(self.vc, numbers, &mut self.count);
                return Some(Clausified { label, tier, origin, parts, recording: None });
            }
        };
        self.made.clear();
        self.n_copied = 0;
        let (triggered, formula) = split_triggered(formula);
        let mut parts: Vec<_> =
            triggered.into_iter().map(|it| TemplatePart::Whole(self.skolemized(it))).collect();
        let mut found = self.clauses(formula, true, &[]);
        if self.n_copied > MAX_COPIED {
            return None;
        }

        found.append(&mut self.named);
        for clause in &mut found {
            apply_one_point_rule(clause);
        }
        found.retain(|clause| clause.body != Term::Bool(true));
        let recording = recording.map(|recording| (recording, std::mem::take(&mut self.made)));
        parts.extend(found.into_iter().map(TemplatePart::Clause));
        Some(Clausified { label, tier, origin, parts, recording })
    }

    /// A formula that has its triggers, with the clauses of its body if that has quantifiers.
    fn skolemized(&mut self, mut quant: Quant) -> Term {
        if has_quantifier(&quant.body) {
            let mut n_nested = 0;
            let clauses = self.clauses(quant.body, true, &quant.vars);
            quant.body = and(clauses
                .into_iter()
                .map(|it| quantified(self.vc, it, NESTED, None, &mut n_nested))
                .collect());
        }
        Term::Quant(Box::new(quant))
    }

    /// Declares a fresh symbol with the given name prefix.
    fn symbol(&mut self, prefix: &'static str, params: &[(VarId, VcSort)], result: VcSort) -> SymbolId {
        self.count += 1;
        let args = params.iter().map(|(_, sort)| *sort).collect();
        let symbol = self.vc.symbols.push(Symbol::new(format!("{prefix}{}", self.count), args, result));
        self.made.push((prefix, symbol));
        symbol
    }

    /// The clauses of a formula (of its negation, if not `positive`) under the universal variables `scope`.
    fn clauses(&mut self, term: Term, positive: bool, scope: &[(VarId, VcSort)]) -> Vec<Clause> {
        match term {
            Term::And(items) => {
                self.junction(items.into_iter().map(|item| (item, positive)), positive, scope)
            }
            Term::Or(items) => {
                self.junction(items.into_iter().map(|item| (item, positive)), !positive, scope)
            }
            Term::Not(inner) => self.clauses(*inner, !positive, scope),
            Term::Implies(premise, conclusion) => {
                let items = [(*premise, !positive), (*conclusion, positive)];
                self.junction(items.into_iter(), !positive, scope)
            }
            Term::Eq(left, right)
                if (is_boolean(self.vc, &left) || is_boolean(self.vc, &right))
                    && (!is_literal(&left)
                        || !is_literal(&right)
                        || has_quantifier(&left)
                        || has_quantifier(&right)) =>
            {
                // a <=> b is (a => b) /\ (b => a); its negation is (a \/ b) /\ (~a \/ ~b).
                let there = [(left.as_ref().clone(), false), (right.as_ref().clone(), positive)];
                let back = [(*left, true), (*right, !positive)];
                self.pairs([there, back], scope)
            }
            // The term is a formula here, so both branches are formulas too.
            Term::Ite(condition, then, otherwise) => {
                // Negating a conditional negates its branches.
                let when = [(condition.as_ref().clone(), false), (*then, positive)];
                let unless = [(*condition, true), (*otherwise, positive)];
                self.pairs([when, unless], scope)
            }
            Term::Quant(quant) => {
                if quant.forall == positive {
                    let inner = [scope, &quant.vars].concat();
                    let Quant { vars, body, .. } = *quant;
                    let mut found = self.clauses(body, positive, &inner);
                    for clause in &mut found {
                        clause.vars.extend(vars.iter().copied());
                    }
                    found
                } else {
                    let body = self.skolemize(*quant, scope);
                    self.clauses(body, positive, scope)
                }
            }
            Term::Bool(value) => vec![Clause { vars: Vec::new(), body: Term::Bool(value == positive) }],
            _ => match lift_condition(&term) {
                Some((condition, then, otherwise)) => {
                    let lifted = Term::Ite(Box::new(condition), Box::new(then), Box::new(otherwise));
                    self.clauses(lifted, positive, scope)
                }
                None => literal(term, positive),
            },
        }
    }

    /// The clauses of a conjunction of two binary disjunctions.
    fn pairs(&mut self, pairs: [[(Term, bool); 2]; 2], scope: &[(VarId, VcSort)]) -> Vec<Clause> {
        self.n_copied += pairs.iter().flatten().map(|(term, _)| n_terms(term)).sum::<usize>();
        if self.n_copied > MAX_COPIED {
            return Vec::new();
        }

        let mut found = Vec::new();
        for pair in pairs {
            found.extend(self.junction(pair.into_iter(), false, scope));
        }
        found
    }

    /// The clauses of a conjunction or disjunction of items, each with its polarity. A conjunction has the
    /// clauses of all items; a disjunction has their product or, if that is too large, merged clauses.
    fn junction(
        &mut self,
        items: impl Iterator<Item = (Term, bool)>,
        conjunction: bool,
        scope: &[(VarId, VcSort)],
    ) -> Vec<Clause> {
        let each: Vec<Vec<Clause>> =
            items.map(|(item, positive)| self.clauses(item, positive, scope)).collect();
        if conjunction {
            return each.into_iter().flatten().collect();
        }
        let quantified = |clauses: &[Clause]| clauses.iter().any(|clause| !clause.vars.is_empty());
        let n_quantified = each.iter().filter(|clauses| quantified(clauses)).count();
        let mut product: Vec<(Vars, Vec<Term>)> = vec![(Vec::new(), Vec::new())];
        for mut clauses in each {
            if quantified(&clauses) && n_quantified > 1 {
                for clause in &mut clauses {
                    self.define_predicate(clause, scope);
                }
            }
            if clauses.len() > 1 && (!quantified(&clauses) || product.len() * clauses.len() > MAX_PRODUCT) {
                let vars = clauses.iter().flat_map(|clause| clause.vars.iter().copied()).collect();
                let body = and(clauses.into_iter().map(|clause| clause.body).collect());
                clauses = vec![Clause { vars, body }];
            }
            if let [only] = clauses.as_mut_slice() {
                let body = std::mem::replace(&mut only.body, Term::Bool(false));
                if let [(vars, disjuncts)] = product.as_mut_slice() {
                    vars.append(&mut only.vars);
                    disjuncts.push(body);
                } else {
                    for (vars, disjuncts) in &mut product {
                        vars.extend(only.vars.iter().copied());
                        disjuncts.push(body.clone());
                    }
                }
                continue;
            }
            let mut grown = Vec::with_capacity(product.len() * clauses.len());
            for (vars, disjuncts) in &product {
                for clause in &clauses {
                    let vars = vars.iter().chain(&clause.vars).copied().collect();
                    let disjuncts = disjuncts.iter().chain([&clause.body]).cloned().collect();
                    grown.push((vars, disjuncts));
                }
            }
            product = grown;
        }
        product.into_iter().map(|(vars, disjuncts)| Clause { vars, body: or(disjuncts) }).collect()
    }

    /// Replaces a quantified disjunct by a fresh predicate (definitional, or Tseitin, encoding). If several
    /// disjuncts are quantified, a single quantifier over all of them would need a trigger that mentions all
    /// their variables.
    fn define_predicate(&mut self, clause: &mut Clause, scope: &[(VarId, VcSort)]) {
        if clause.vars.is_empty() {
            return;
        }
        let used = variables_of(&clause.body);
        let params: Vec<(VarId, VcSort)> =
            scope.iter().copied().filter(|(id, _)| used.binary_search(id).is_ok()).collect();
        let symbol = self.symbol(PART, &params, VcSort::Bool);
        let name = Term::App(symbol, params.iter().map(|(id, _)| Term::Var(*id)).collect());
        let vars = params.into_iter().chain(clause.vars.drain(..)).collect();
        let body = or(vec![Term::Not(Box::new(name.clone())), clause.body.clone()]);
        let mut defining = Clause { vars, body };
        apply_one_point_rule(&mut defining);
        self.named.push(defining);
        clause.body = name;
    }

    /// Replaces existential variables by Skolem functions of the universal variables that occur in the body.
    fn skolemize(&mut self, quant: Quant, scope: &[(VarId, VcSort)]) -> Term {
        let used = if scope.is_empty() { Vec::new() } else { variables_of(&quant.body) };
        let params: Vec<(VarId, VcSort)> =
            scope.iter().copied().filter(|(id, _)| used.binary_search(id).is_ok()).collect();
        let mut map = BTreeMap::new();
        for (id, sort) in &quant.vars {
            let symbol = self.symbol(SKOLEM, &params, *sort);
            let args = params.iter().map(|(id, _)| Term::Var(*id)).collect();
            map.insert(*id, Term::App(symbol, args));
        }
        let mut body = quant.body;
        replace_in(&mut body, &map);
        body
    }
}

fn is_literal(term: &Term) -> bool {
    match term {
        Term::App(..) | Term::Var(_) | Term::Bool(_) | Term::Lt(..) | Term::Le(..) => true,
        Term::Not(inner) => is_literal(inner),
        Term::Int(_)
        | Term::And(_)
        | Term::Or(_)
        | Term::Implies(..)
        | Term::Eq(..)
        | Term::Distinct(_)
        | Term::Ite(..)
        | Term::Arith(..)
        | Term::Quant(_) => false,
    }
}

/// The one-point rule: eliminates variables fixed by an equation among the premises; `~(x = t) \/ P(x)`
/// becomes `P(t)`.
fn apply_one_point_rule(clause: &mut Clause) {
    loop {
        let literals = match &clause.body {
            Term::Or(items) => items.as_slice(),
            other => std::slice::from_ref(other),
        };
        let premises = literals.iter().flat_map(|literal| match literal {
            Term::Not(inner) => match inner.as_ref() {
                Term::And(items) => items.as_slice(),
                other => std::slice::from_ref(other),
            },
            _ => &[],
        });
        let is_clause_variable = |id: VarId| clause.vars.iter().any(|(var, _)| *var == id);
        let mut fixed = None;
        'search: for premise in premises {
            let Term::Eq(left, right) = premise else { continue };
            for (name, value) in [(left, right), (right, left)] {
                let Term::Var(id) = name.as_ref() else { continue };
                if is_clause_variable(*id) && !mentions_variable(value, *id) {
                    fixed = Some((*id, value.as_ref().clone()));
                    break 'search;
                }
            }
        }
        let Some((id, value)) = fixed else { return };
        replace_in(&mut clause.body, &BTreeMap::from([(id, value)]));
        clause.body = simplify(std::mem::replace(&mut clause.body, Term::Bool(true)));
        clause.vars.retain(|(var, _)| *var != id);
    }
}

/// Removes trivial equations after a replacement.
fn simplify(term: Term) -> Term {
    match term {
        Term::And(items) => and(items.into_iter().map(simplify).collect()),
        Term::Or(items) => or(items.into_iter().map(simplify).collect()),
        Term::Not(inner) => match simplify(*inner) {
            Term::Bool(value) => Term::Bool(!value),
            Term::Not(inner) => *inner,
            other => Term::Not(Box::new(other)),
        },
        Term::Eq(left, right) if left == right => Term::Bool(true),
        Term::Bool(_)
        | Term::Int(_)
        | Term::Var(_)
        | Term::App(..)
        | Term::Implies(..)
        | Term::Eq(..)
        | Term::Distinct(_)
        | Term::Ite(..)
        | Term::Arith(..)
        | Term::Lt(..)
        | Term::Le(..)
        | Term::Quant(_) => term,
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use lang::ids::Id;

    /// A VC over one sort `S` with `c: S`, `f: S -> S`, and predicates `p`, `q`, `r(_, _)` and `b`.
    struct Terms {
        vc: Vc,
        sort: VcSort,
    }

    impl Terms {
        fn new() -> Self {
            let mut vc = Vc::default();
            let sort = VcSort::Uninterpreted(vc.sorts.push("S".to_owned()));
            for (name, n_args, result) in [
                ("c", 0, sort),
                ("f", 1, sort),
                ("p", 1, VcSort::Bool),
                ("q", 1, VcSort::Bool),
                ("r", 2, VcSort::Bool),
                ("b", 0, VcSort::Bool),
            ] {
                vc.symbols.push(Symbol::new(name.to_owned(), vec![sort; n_args], result));
            }
            Self { vc, sort }
        }

        fn app<const N: usize>(&self, name: &str, args: [Term; N]) -> Term {
            let mut symbols = self.vc.symbols.iter_enumerated();
            let (symbol, _) = symbols.find(|(_, symbol)| symbol.name == name).unwrap();
            Term::App(symbol, Vec::from(args))
        }

        fn quant(&self, forall: bool, vars: &[usize], body: Term) -> Term {
            let vars = vars.iter().map(|var| (VarId::from_index(*var), self.sort)).collect();
            Term::Quant(Box::new(Quant { forall, vars, triggers: Vec::new(), body, name: String::new() }))
        }

        fn all<const N: usize>(&self, vars: [usize; N], body: Term) -> Term {
            self.quant(true, &vars, body)
        }

        fn some<const N: usize>(&self, vars: [usize; N], body: Term) -> Term {
            self.quant(false, &vars, body)
        }

        /// Clausifies `formulas` and compares the printed VC, without the existing declarations, with
        /// `expected`.
        fn check(mut self, formulas: &[Term], expected: &[&str]) {
            let n_symbols = self.vc.symbols.len();
            let labelled = formulas.iter().map(|formula| Labeled::axiom("h", 0, formula.clone())).collect();
            self.vc.hypotheses = clausify(&mut self.vc, labelled, 1).unwrap().0;
            let text = crate::print::vc(&self.vc);
            let found: Vec<&str> = text.lines().skip(1 + n_symbols).collect();
            assert_eq!(found, expected);
        }
    }

    fn var(index: usize) -> Term {
        Term::Var(VarId::from_index(index))
    }

    fn not(term: Term) -> Term {
        Term::Not(Box::new(term))
    }

    fn implies(premise: Term, conclusion: Term) -> Term {
        Term::Implies(Box::new(premise), Box::new(conclusion))
    }

    fn equal(left: Term, right: Term) -> Term {
        Term::Eq(Box::new(left), Box::new(right))
    }

    #[test]
    fn negations_move_inward() {
        let t = Terms::new();
        let both = Term::And(vec![t.app("p", [var(1)]), t.app("q", [var(1)])]);
        let formula = not(t.some([1], both));
        t.check(&[formula], &["0 h: (forall ((?1 S)) {(p ?1)} {(q ?1)} (or (not (p ?1)) (not (q ?1))))"]);
    }

    #[test]
    fn a_conjunction_below_a_universal_gives_two_clauses() {
        let t = Terms::new();
        let both = Term::And(vec![t.app("p", [var(1)]), t.app("q", [var(1)])]);
        let formula = t.all([1], both);
        t.check(
            &[formula],
            &["0 h: (and (forall ((?1 S)) {(p ?1)} (p ?1)) (forall ((?1 S)) {(q ?1)} (q ?1)))"],
        );
    }

    #[test]
    fn an_existential_depends_on_the_universals_that_it_mentions() {
        let t = Terms::new();
        let inner = t.some([3], t.app("r", [var(1), var(3)]));
        let formula = t.all([1, 2], Term::Or(vec![t.app("p", [var(2)]), inner]));
        t.check(
            &[formula],
            &["symbol skolem!1(S): S", "0 h: (forall ((?1 S) (?2 S)) (or (p ?2) (r ?1 (skolem!1 ?1))))"],
        );
    }

    #[test]
    fn an_existential_below_no_universal_is_a_constant() {
        let t = Terms::new();
        let formula = t.some([1], t.app("p", [var(1)]));
        t.check(&[formula], &["symbol skolem!1(): S", "0 h: (p skolem!1)"]);
    }

    #[test]
    fn a_universal_that_is_negated_is_an_existential() {
        let t = Terms::new();
        let formula = not(t.all([1], t.app("p", [var(1)])));
        t.check(&[formula], &["symbol skolem!1(): S", "0 h: (not (p skolem!1))"]);
    }

    #[test]
    fn one_universal_is_pulled_out_of_a_disjunction() {
        let t = Terms::new();
        let formula = Term::Or(vec![t.app("b", []), t.all([1], t.app("p", [var(1)]))]);
        t.check(&[formula], &["0 h: (forall ((?1 S)) {(p ?1)} (or b (p ?1)))"]);
    }

    #[test]
    fn several_universals_in_a_disjunction_get_names() {
        let t = Terms::new();
        let formula = Term::Or(vec![t.all([1], t.app("p", [var(1)])), t.all([2], t.app("q", [var(2)]))]);
        t.check(
            &[formula],
            &[
                "symbol part!1(): Bool",
                "symbol part!2(): Bool",
                "0 h: (and (or part!1 part!2) (forall ((?1 S)) {(p ?1)} (or (not part!1) (p ?1))) \
                 (forall ((?2 S)) {(q ?2)} (or (not part!2) (q ?2))))",
            ],
        );
    }

    #[test]
    fn a_name_is_a_function_of_the_universals_around_it() {
        let t = Terms::new();
        let left = t.all([2], t.app("r", [var(1), var(2)]));
        let right = t.all([3], t.app("q", [var(3)]));
        let formula = t.all([1], Term::Or(vec![left, right]));
        t.check(
            &[formula],
            &[
                "symbol part!1(S): Bool",
                "symbol part!2(): Bool",
                "0 h: (and (forall ((?1 S)) (or (part!1 ?1) part!2)) \
                 (forall ((?1 S) (?2 S)) {(r ?1 ?2)} (or (not (part!1 ?1)) (r ?1 ?2))) \
                 (forall ((?3 S)) {(q ?3)} (or (not part!2) (q ?3))))",
            ],
        );
    }

    #[test]
    fn an_equivalence_is_two_implications() {
        let t = Terms::new();
        let formula = equal(t.app("b", []), t.all([1], t.app("p", [var(1)])));
        t.check(
            &[formula],
            &[
                "symbol skolem!1(): S",
                "0 h: (and (forall ((?1 S)) {(p ?1)} (or (not b) (p ?1))) (or b (not (p skolem!1))))",
            ],
        );
    }

    #[test]
    fn a_negated_equivalence_holds_in_one_direction_only() {
        let t = Terms::new();
        let formula = not(equal(t.app("b", []), t.some([1], t.app("p", [var(1)]))));
        t.check(
            &[formula],
            &[
                "symbol skolem!1(): S",
                "0 h: (and (forall ((?1 S)) {(p ?1)} (or (not b) (not (p ?1)))) (or b (p skolem!1)))",
            ],
        );
    }

    #[test]
    fn a_conditional_is_two_implications_whatever_its_sign() {
        let t = Terms::new();
        let of = |t: &Terms| {
            let [b, p, q] = [t.app("b", []), t.app("p", [t.app("c", [])]), t.app("q", [t.app("c", [])])];
            Term::Ite(Box::new(b), Box::new(p), Box::new(q))
        };
        let (held, refuted) = (of(&t), not(of(&t)));
        t.check(
            &[held, refuted],
            &[
                "0 h: (and (or (not b) (p c)) (or b (q c)))",
                "0 h#: (and (or (not b) (not (p c))) (or b (not (q c))))",
            ],
        );
    }

    #[test]
    fn a_variable_that_a_premise_fixes_is_replaced() {
        let t = Terms::new();
        let fixed = equal(var(1), t.app("f", [var(2)]));
        let premise = Term::And(vec![fixed, t.app("p", [var(1)])]);
        let formula = t.all([1, 2], implies(premise, t.app("r", [var(1), var(2)])));
        t.check(&[formula], &["0 h: (forall ((?2 S)) {(p (f ?2))} (or (not (p (f ?2))) (r (f ?2) ?2)))"]);
    }

    #[test]
    fn the_one_point_rule_has_an_occurs_check() {
        let t = Terms::new();
        let premise = equal(var(1), t.app("f", [var(1)]));
        let formula = t.all([1], implies(premise, t.app("p", [var(1)])));
        t.check(&[formula], &["0 h: (forall ((?1 S)) {(p ?1)} {(f ?1)} (or (not (= ?1 (f ?1))) (p ?1)))"]);
    }

    #[test]
    fn true_clauses_are_dropped() {
        let t = Terms::new();
        let formula = t.all([1], implies(equal(var(1), t.app("c", [])), Term::Bool(true)));
        t.check(&[formula, Term::Bool(true)], &[]);
    }
}
