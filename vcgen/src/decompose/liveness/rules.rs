//! The liveness rules: checks a [`Proof`], and lists the premises that make it valid.
//!
//! A [`Tail`] holds facts about one suffix of a violating behavior. A rule may move to a later suffix, and
//! adds a fact. Its premises say that something holds in each reachable state, or of each step, that
//! satisfies the facts so far. The arguments below are about untyped TLA+, and steps include stuttering
//! steps.
//!
//! Invariant: if all premises hold, no behavior of the specification satisfies the violation.
//!
//! A *violation* is the set of facts about a hypothetical behavior that violates the theorem. A *condition*
//! is a fairness condition, `[]<>Q` or `P ~> Q`; the last two count as *strong*, as *taken* where `Q` holds,
//! and as *enabled* always or where `P` holds.

use std::collections::{BTreeMap, BTreeSet};

use lang::sort::Sort;
use lang::source::Span;
use lang::typed::{
    Arithmetic, Binder, BuiltinSet, Comparison, Expr, ExprKind as K, LocalId, Quantifier, Time, VariableId,
};

use super::proof::{Argument, ConditionArgument, ConditionUse, Direction, Order, Proof, Rank, Rule};
use super::terms::Importer;
use super::violation::{Condition, ConditionKind, Violation};
use super::wording::Narrator;
use crate::enabled::expand_enabled;
use crate::expr;
use crate::obligation::{ObligationIdx, Source};
use crate::program::Program;

/// A formula that a proof needs.
#[derive(Clone, Debug)]
pub struct Premise {
    /// The name of its rule, with the rule's number.
    pub name: String,
    /// The number of its rule, counted from 1 in the order of the argument. Case splits and contradictions
    /// count too.
    pub rule: usize,
    /// The formula, which is universally quantified over the Skolem constants (`fixed`).
    pub formula: Expr,
    /// Whether it must hold of every step, rather than in every reachable state.
    pub is_step: bool,
    /// Its obligations.
    pub obligations: Vec<ObligationIdx>,
}

impl Premise {
    /// Whether it states that no reachable state satisfies the facts about the tail.
    pub fn is_contradiction(&self) -> bool {
        self.name.starts_with(END)
    }
}

/// The name of the last rule of an argument.
const END: &str = "end";

/// The result of checking a proof.
#[derive(Clone, Debug, Default)]
pub struct Derivation {
    /// The premises of all rules.
    pub premises: Vec<Premise>,
    /// The argument in words: the supposition, then one line for each rule.
    pub lines: Vec<String>,
    /// The lemmas that it uses.
    pub(super) sources: BTreeSet<Source>,
}

/// Checks a proof. Returns `None` if a rule is not applicable, or a term is not of the required form.
pub fn derive(program: &Program, violation: &Violation, proof: &Proof, span: Span) -> Option<Derivation> {
    let narrator = Narrator { program, violation };
    let derivation = Derivation { lines: vec![narrator.supposition()], ..Derivation::default() };
    let mut checker =
        Checker { program, violation, narrator, span, derivation, name: "", n_rules: 0, depth: 0 };
    let mut tail = Tail {
        terms: Importer::new(program, proof, &violation.fixed)?,
        fixed: violation.fixed.clone(),
        start: Some(Vec::new()),
        states: Vec::new(),
        steps: Vec::new(),
        settled: BTreeSet::new(),
        suffixes: BTreeSet::new(),
    };
    checker.enter(&mut tail, 0)?;
    checker.check(tail, &proof.argument)?;
    Some(checker.derivation)
}

/// The facts about a suffix of the violating behavior. `ENABLED` is expanded in them.
#[derive(Clone)]
struct Tail<'p> {
    terms: Importer<'p>,
    fixed: Vec<Binder>,
    /// The facts about its first state; `None` once a rule has moved to a suffix that starts at an unknown
    /// time.
    start: Option<Vec<Expr>>,
    states: Vec<Expr>,
    /// The facts about its steps, oldest first. They include each of `states`, before and after the step.
    steps: Vec<Expr>,
    /// The variables `v` for which `v' = v` is among `steps`.
    settled: BTreeSet<VariableId>,
    /// The suffixes of the violation that it is a suffix of.
    suffixes: BTreeSet<usize>,
}

impl Tail<'_> {
    fn add_state_fact(&mut self, program: &Program, fact: Expr) {
        self.steps.push(expr::and([fact.clone(), self.after(program, &fact)], fact.span));
        self.states.push(fact);
    }

    /// The value of a state function after a step of the tail. Settled variables are not primed, which
    /// substitutes equals for equals; a solver would not carry a formula with quantifiers across `v' = v`.
    #[expect(clippy::wildcard_enum_match_arm, reason = "only variables and operators are primed")]
    fn after(&self, program: &Program, term: &Expr) -> Expr {
        let mut read = BTreeSet::new();
        expr::reads(program, term, Time::Now, &mut read);
        match &term.kind {
            _ if read.is_subset(&self.settled) => term.clone(),
            K::Variable(..) | K::Apply(..) => expr::prime(program, term),
            _ => expr::map_children(term, &mut |child| self.after(program, child)),
        }
    }
}

struct Checker<'p> {
    program: &'p Program,
    violation: &'p Violation,
    narrator: Narrator<'p>,
    span: Span,
    derivation: Derivation,
    /// The name of the current rule.
    name: &'static str,
    n_rules: usize,
    /// The number of enclosing case splits.
    depth: usize,
}

impl<'p> Checker<'p> {
    fn check(&mut self, mut tail: Tail<'p>, argument: &Argument) -> Option<()> {
        for rule in &argument.rules {
            match rule {
                Rule::Enter(suffix) => {
                    self.begin("enter", &self.narrator.suffix(self.violation.suffixes.get(*suffix)?));
                    self.enter(&mut tail, *suffix)?;
                }
                Rule::Keep(predicate) => self.keep(&mut tail, predicate)?,
                Rule::Settle(rank) => self.settle(&mut tail, rank)?,
                Rule::Trap(usage, region) => self.trap(&mut tail, usage, region.as_ref())?,
                Rule::Strong(usage) => self.strong(&mut tail, usage, None)?,
                Rule::StrongInOrder(usage, direction) => self.strong(&mut tail, usage, Some(*direction))?,
                Rule::Fix(binder, predicate) => self.fix(&mut tail, binder, predicate)?,
                Rule::FixLeast(local, predicate) => self.fix_least(&mut tail, *local, predicate)?,
            }
        }
        if let Some(cases) = &argument.cases {
            return self.split(&tail, &cases.0, &cases.1);
        }
        // END. The tail has a first state, and no state satisfies the facts about it.
        self.begin(END, "these facts contradict each other");
        let facts = tail.start.iter().flatten().chain(&tail.states).cloned();
        self.require(&tail, &[expr::and(facts, self.span)], &expr::bool(false, self.span), false);
        Some(())
    }

    /// ENTER. Of two suffixes of a behavior, the later one has the facts about all states and steps of both.
    /// The first state of the new suffix is known only if the tail starts no later. Finitely many suffixes
    /// have a latest one.
    fn enter(&mut self, tail: &mut Tail<'p>, position: usize) -> Option<()> {
        let suffixes = &self.violation.suffixes;
        let suffix = &suffixes[position];
        let has_all_before =
            (0..position).all(|it| suffixes[it].start.is_none() || tail.suffixes.contains(&it));
        let is_next = tail.start.is_some() && has_all_before && !tail.suffixes.contains(&position);
        if suffix.start.is_some() && !is_next {
            return None;
        }
        self.require_finite(tail, &suffix.binders);
        let expand = |facts: &Vec<Expr>| facts.iter().map(|it| self.expand(it)).collect::<Vec<_>>();
        tail.start = suffix.start.as_ref().map(expand);
        for fact in expand(&suffix.states) {
            tail.add_state_fact(self.program, fact);
        }
        tail.steps.extend(expand(&suffix.steps));
        tail.suffixes.insert(position);
        self.derivation.sources.extend(suffix.sources.iter().cloned());
        Some(())
    }

    /// KEEP. By induction over the tail, from its first state.
    fn keep(&mut self, tail: &mut Tail<'p>, predicate: &Expr) -> Option<()> {
        let predicate = tail.terms.predicate(predicate)?;
        self.begin("keep", &self.narrator.kept(&predicate));
        let predicate = self.expand(&predicate);
        self.require_state(tail, &expr::implies(&expr::and(tail.start.clone()?, self.span), &predicate));
        self.require_step(tail, &expr::implies(&predicate, &tail.after(self.program, &predicate)));
        tail.add_state_fact(self.program, predicate);
        Some(())
    }

    /// SETTLE. In a well-founded order, a term that never grows falls only finitely often; move past the last
    /// time. For finitely many terms, move past the last of these times. In a lexicographic order, do so for
    /// one term after the other: each cannot grow once those before it are constant.
    fn settle(&mut self, tail: &mut Tail<'p>, rank: &Rank) -> Option<()> {
        let rank = tail.terms.rank(rank)?;
        self.begin("settle", &self.narrator.settled(&rank));
        let (binders, now) = (&rank.binders, self.expand(&rank.term));
        let next = tail.after(self.program, &now);
        let subset = |left: &Expr, right: &Expr| self.formula(K::SubsetEq(left.clone(), right.clone()));
        let (is_ordered, never_grows) = match (&rank.order, &now.sort) {
            (Order::Truth, Sort::Bool) => (expr::bool(true, self.span), expr::implies(&next, &now)),
            (Order::Natural, Sort::Int) => (
                expr::is_in(&now, &self.numbers(BuiltinSet::Nat)),
                self.compare(Comparison::LessEqual, &next, &now),
            ),
            (Order::Shrinking, Sort::Set(_)) => (self.formula(K::IsFinite(now.clone())), subset(&next, &now)),
            (Order::Growing(bound), Sort::Set(_)) if bound.sort == now.sort => {
                let is_finite = self.formula(K::IsFinite(bound.clone()));
                (expr::and([is_finite, subset(&now, bound)], self.span), subset(&now, &next))
            }
            _ => return None,
        };
        let is_same = expr::equal(&next, &now);
        let others_are_same = match (rank.precedence, binders.as_slice()) {
            (None, _) => expr::bool(true, self.span),
            (Some(direction), [binder]) => self.preceding(tail, binder, direction, &is_same)?,
            (Some(_), _) => return None,
        };
        self.require_finite(tail, binders);
        self.require_state(tail, &self.for_all(binders, is_ordered));
        self.require_step(tail, &expr::for_all(binders, expr::implies(&others_are_same, &never_grows)));
        tail.steps.push(expr::for_all(binders, is_same));
        // Under a quantifier, the equation says nothing if the domain is empty.
        if let (K::Variable(variable, _), []) = (&now.kind, binders.as_slice()) {
            tail.settled.insert(*variable);
        }
        tail.start = None;
        Some(())
    }

    /// The formula that `body` holds for all integers that precede the binder's variable in its domain.
    fn preceding(
        &mut self,
        tail: &Tail<'p>,
        binder: &Binder,
        direction: Direction,
        body: &Expr,
    ) -> Option<Expr> {
        let (own, domain) = (self.program.local_expr(binder.local), binder.domain.clone()?);
        if own.sort != Sort::Int {
            return None;
        }
        self.require_state(tail, &self.formula(K::SubsetEq(domain.clone(), self.numbers(BuiltinSet::Int))));
        let local = self.program.fresh_like(binder.local);
        let other = self.program.local_expr(local);
        let precedes = match direction {
            Direction::Ascending => self.compare(Comparison::Less, &other, &own),
            Direction::Descending => self.compare(Comparison::Less, &own, &other),
        };
        let body = expr::implies(&precedes, &expr::substitute_one(self.program, body, binder.local, &other));
        Some(expr::for_all(&[Binder { local, domain: Some(domain) }], body))
    }

    /// TRAP. From a state of the region on, the condition would be enabled forever and never taken. The tail
    /// does not move, so this holds for all arguments at once, even for infinitely many.
    fn trap(&mut self, tail: &mut Tail<'p>, usage: &ConditionUse, region: Option<&Expr>) -> Option<()> {
        let mut terms = tail.terms.clone();
        let condition = self.instantiate(tail, &mut terms, usage)?;
        let region = match region {
            Some(region) => Some(terms.predicate(region)?),
            None => None,
        };
        self.begin("trap", &self.narrator.trapped(&condition, region.as_ref()));
        let (binders, enabled) = (&condition.binders, self.expand(&condition.enabled));
        let region = region.map(|region| self.expand(&region));
        if let Some(region) = &region {
            self.require_state(tail, &self.for_all(binders, expr::implies(region, &enabled)));
        }
        let region = region.unwrap_or(enabled);
        let is_idle = expr::not(&self.expand(&condition.taken));
        let stays = expr::and([tail.after(self.program, &region), is_idle], self.span);
        self.require_step(tail, &expr::for_all(binders, expr::implies(&region, &stays)));
        tail.add_state_fact(self.program, expr::for_all(binders, expr::not(&region)));
        Some(())
    }

    /// STRONG. A strong condition that is never taken is enabled only finitely often; move past the last
    /// time. Each argument has a time of its own, so there must be finitely many. For `P ~> Q` there is
    /// no such time: if `Q` never holds, neither does `P`. With a `precedence`, do so for one argument after the
    /// other: each is never taken once those before it are never enabled.
    fn strong(
        &mut self,
        tail: &mut Tail<'p>,
        usage: &ConditionUse,
        precedence: Option<Direction>,
    ) -> Option<()> {
        let condition = self.instantiate(tail, &mut tail.terms.clone(), usage)?;
        if !condition.kind.is_strong() {
            return None;
        }
        self.begin("strong", &self.narrator.starved(&condition, precedence));
        let binders = &condition.binders;
        if condition.kind != ConditionKind::Response {
            self.require_finite(tail, binders);
            tail.start = None;
        }

        let is_disabled = expr::not(&self.expand(&condition.enabled));
        let others_are_disabled = match (precedence, binders.as_slice(), condition.kind) {
            (None, ..) => expr::bool(true, self.span),
            (Some(direction), [binder], ConditionKind::Strong) => {
                let stays =
                    expr::and([is_disabled.clone(), tail.after(self.program, &is_disabled)], self.span);
                self.preceding(tail, binder, direction, &stays)?
            }
            (Some(_), ..) => return None,
        };
        let is_idle = expr::not(&self.expand(&condition.taken));
        self.require_step(tail, &expr::for_all(binders, expr::implies(&others_are_disabled, &is_idle)));
        tail.add_state_fact(self.program, expr::for_all(binders, is_disabled));
        Some(())
    }

    /// A condition that holds in the tail, with its arguments. It is enabled only if these are in their
    /// domains.
    fn instantiate(
        &mut self,
        tail: &Tail<'p>,
        terms: &mut Importer<'p>,
        usage: &ConditionUse,
    ) -> Option<Condition> {
        let condition = self.violation.conditions.get(usage.condition)?;
        if !tail.suffixes.contains(&condition.suffix) || condition.binders.len() != usage.arguments.len() {
            return None;
        }
        let (mut values, mut binders, mut enabled) = (BTreeMap::new(), Vec::new(), Vec::new());
        for (binder, argument) in condition.binders.iter().zip(&usage.arguments) {
            let domain = binder.domain.as_ref().map(|it| expr::substitute(self.program, it, &values));
            let value = match argument {
                ConditionArgument::Every(name) => {
                    let local = terms.bind(*name);
                    binders.push(Binder { local, domain });
                    self.program.local_expr(local)
                }
                ConditionArgument::One(term) => {
                    let term = terms.constant(term)?;
                    enabled.extend(domain.map(|domain| expr::is_in(&term, &domain)));
                    term
                }
            };
            if value.sort != self.program.sort_of(binder.local) {
                return None;
            }
            values.insert(binder.local, value);
        }
        enabled.push(expr::substitute(self.program, &condition.enabled, &values));
        let taken = expr::substitute(self.program, &condition.taken, &values);
        self.derivation.sources.extend(condition.sources.iter().cloned());
        Some(Condition { binders, enabled: expr::and(enabled, self.span), taken, ..condition.clone() })
    }

    /// FIX. Take a witness in the first state; by induction, it stays one.
    fn fix(&mut self, tail: &mut Tail<'p>, binder: &Binder, predicate: &Expr) -> Option<()> {
        let binder = tail.terms.binder(binder)?;
        let predicate = tail.terms.predicate(predicate)?;
        self.begin("fix", &self.narrator.named(&binder, &predicate));
        let predicate = self.expand(&predicate);
        let stays = tail.after(self.program, &predicate);
        self.name_witness(tail, binder, predicate, &stays);
        Some(())
    }

    /// FIX, for the least witness among the natural numbers. It never grows, so it is eventually constant.
    fn fix_least(&mut self, tail: &mut Tail<'p>, name: LocalId, predicate: &Expr) -> Option<()> {
        let (program, span, local) = (self.program, self.span, tail.terms.bind(name));
        let (least, predicate) = (program.local_expr(local), tail.terms.predicate(predicate)?);
        if least.sort != Sort::Int {
            return None;
        }
        self.begin("fix", &self.narrator.least(&least, &predicate));
        let predicate = self.expand(&predicate);
        let natural = |local| Binder { local, domain: Some(self.numbers(BuiltinSet::Nat)) };
        let (binder, other) = (natural(local), natural(program.fresh_like(local)));
        let is_smaller_witness = |number: &Expr| {
            let witness = expr::substitute_one(program, &predicate, local, number);
            expr::and([self.compare(Comparison::Less, number, &least), witness], span)
        };
        let some = is_smaller_witness(&program.local_expr(other.local));
        // The first disjunct is an instance of the second, which a solver would not try.
        let one = Expr::new(K::Int(1), Sort::Int, span);
        let previous = Expr::new(K::Arithmetic(Arithmetic::Subtract, least.clone(), one), Sort::Int, span);
        let is_natural = expr::is_in(&previous, &self.numbers(BuiltinSet::Nat));
        let of_previous = expr::and([is_natural, is_smaller_witness(&previous)], span);
        let has_smaller =
            expr::or([of_previous, expr::quantifier(Quantifier::Exists, vec![other], some)], span);
        let never_grows = tail.after(program, &expr::or([predicate.clone(), has_smaller.clone()], span));
        self.name_witness(tail, binder, predicate, &never_grows);
        tail.add_state_fact(program, expr::not(&has_smaller));
        Some(())
    }

    /// Requires that a predicate has a witness, and that each step from a witness satisfies `after`.
    fn name_witness(&mut self, tail: &mut Tail<'p>, binder: Binder, predicate: Expr, after: &Expr) {
        let binders = vec![binder];
        self.require_state(tail, &expr::quantifier(Quantifier::Exists, binders.clone(), predicate.clone()));
        self.require_step(tail, &expr::for_all(&binders, expr::implies(&predicate, after)));
        tail.fixed.extend(binders);
        tail.add_state_fact(self.program, predicate);
        tail.start = None;
    }

    /// CASES. A predicate that no step changes is true in all states of the tail, or false in all.
    fn split(&mut self, tail: &Tail<'p>, predicate: &Expr, arguments: &[Argument; 2]) -> Option<()> {
        let predicate = tail.terms.predicate(predicate)?;
        self.begin("cases", &self.narrator.unchanging(&predicate));
        let expanded = self.expand(&predicate);
        self.require_step(tail, &expr::equal(&tail.after(self.program, &expanded), &expanded));
        for (case, argument) in [predicate.clone(), expr::not(&predicate)].iter().zip(arguments) {
            self.add_line(&self.narrator.case(case));
            let mut tail = tail.clone();
            tail.add_state_fact(self.program, self.expand(case));
            self.depth += 1;
            self.check(tail, argument)?;
            self.depth -= 1;
        }
        Some(())
    }

    fn begin(&mut self, name: &'static str, text: &str) {
        self.name = name;
        self.n_rules += 1;
        self.add_line(&format!("{}. {text}", self.n_rules));
    }

    fn add_line(&mut self, text: &str) {
        self.derivation.lines.push(format!("{}{text}", "   ".repeat(self.depth)));
    }

    /// Requires that the variables range over finitely many values. One without a domain does not.
    fn require_finite(&mut self, tail: &Tail<'p>, binders: &[Binder]) {
        for (position, binder) in binders.iter().enumerate() {
            let is_finite = binder.domain.clone().map_or(K::Bool(false), K::IsFinite);
            self.require_state(tail, &expr::for_all(&binders[..position], self.formula(is_finite)));
        }
    }

    fn require_state(&mut self, tail: &Tail<'p>, formula: &Expr) {
        self.require(tail, &[expr::and(tail.states.clone(), self.span)], formula, false);
    }

    fn require_step(&mut self, tail: &Tail<'p>, formula: &Expr) {
        self.require(tail, &tail.steps, formula, true);
    }

    /// The facts become nested implications. So the well-definedness conditions of a fact do not mention later
    /// ones, and are the same in all premises.
    fn require(&mut self, tail: &Tail<'p>, facts: &[Expr], goal: &Expr, is_step: bool) {
        if expr::is_bool(goal, true) {
            return;
        }
        let goal = Expr::new(goal.kind.clone(), Sort::Bool, self.span);
        let formula =
            expr::for_all(&tail.fixed, facts.iter().rfold(goal, |inner, fact| expr::implies(fact, &inner)));
        // Facts occur several times, and each occurrence needs bound variables of its own.
        let formula = expr::substitute(self.program, &formula, &BTreeMap::new());
        let rule = self.n_rules;
        let name = format!("{}{rule}", self.name);
        self.derivation.premises.push(Premise { name, rule, formula, is_step, obligations: Vec::new() });
    }

    fn for_all(&self, binders: &[Binder], body: Expr) -> Expr {
        if expr::is_bool(&body, true) { expr::bool(true, self.span) } else { expr::for_all(binders, body) }
    }

    fn expand(&self, formula: &Expr) -> Expr {
        expand_enabled(self.program, formula)
    }

    fn formula(&self, kind: K) -> Expr {
        expr::formula(kind, self.span)
    }

    fn compare(&self, comparison: Comparison, left: &Expr, right: &Expr) -> Expr {
        self.formula(K::Compare(comparison, left.clone(), right.clone()))
    }

    fn numbers(&self, set: BuiltinSet) -> Expr {
        Expr::new(K::Builtin(set), Sort::Set(Sort::Int.into()), self.span)
    }
}
