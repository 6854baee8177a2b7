//! The liveness rules. They suppose that a behavior violates a theorem, and establish facts about its *tail*,
//! a suffix, until these are contradictory. See [`TailRule`] for why each is sound.

use indexmap::IndexMap;
use lang::typed::Time;

use super::statement::top_conjuncts;
use super::violation::{Fact, LATER, Scope, Violation};
use super::{Goal, Part, Sequent, Statement, consequences};
use crate::Result;
use crate::binding::{prime, substitute};
use crate::certificate::{Tactic, TailRule};
use crate::logic::{
    and, as_formula, as_value, binary, equal, implies, is_integer, is_natural, member, not, truth, unary,
};
use crate::term::{Level, Op, Term};

/// Reduces the liveness conclusions of a statement to goals, which may assume its other conclusions.
pub(crate) fn liveness(
    statement: &Statement,
    known: &[Statement],
    script: &[Tactic],
    translate: &mut dyn FnMut(&str, &[Term]) -> Result<Term>,
) -> Result<Vec<Goal>> {
    let behavior = consequences([&statement.premises[..], &statement.conclusions].concat(), known);
    // A guard keeps a lemma from adding cases and suffixes.
    let lemmas = known.iter().filter(|it| !it.liveness.is_empty()).flat_map(|it| &it.theorem);
    let mut open: Vec<Fact> = lemmas.rev().map(Fact::new).collect();
    for lemma in &mut open {
        lemma.scope.guards.push(truth(true));
    }
    let initial = statement.premises.iter().filter(|it| !it.is_always).map(|it| &it.formula);
    open.extend(initial.chain(&statement.fairness).rev().map(Fact::new));
    let premises = top_conjuncts(&and(statement.antecedents.clone()));
    let mut run = Run { behavior, known, script: script.iter(), translate, goals: Vec::new() };
    for conclusion in &statement.liveness {
        let violation = Violation { fixed: statement.variables.clone(), ..Violation::default() };
        for case in violation.cases([&[Fact::new(&not(conclusion))], &open[..]].concat(), &premises) {
            run.refute(case, 0)?;
        }
    }
    Ok(run.goals)
}

struct Run<'a> {
    behavior: Vec<Part>,
    known: &'a [Statement],
    script: std::slice::Iter<'a, Tactic>,
    translate: &'a mut dyn FnMut(&str, &[Term]) -> Result<Term>,
    goals: Vec<Goal>,
}

impl Run<'_> {
    /// Applies tactics up to the end of this case. The tail is the suffix at `position`.
    fn refute(&mut self, mut tail: Violation, mut position: usize) -> Result<()> {
        loop {
            let tactic = self.script.next().ok_or("the certificate's liveness proof is incomplete")?;
            let (mut scope, mut names, rule) = (Scope::default(), tail.fixed.clone(), tactic.rule);
            let mut term = |text: &String, names: &[Term], level| {
                let term = Some((self.translate)(text, names)?).filter(|it| it.level <= level);
                term.map(as_value).ok_or_else(|| format!("the level of `{text}` is too high"))
            };
            for [name, set] in &tactic.variables {
                let variable = Term::fresh(name);
                scope.binders.push([variable.clone(), term(set, &names, Level::Constant)?]);
                names.push(variable);
            }
            let value = tactic.formula.as_ref().map(|it| term(it, &names, Level::State)).transpose()?;
            let constants = tactic.constants.iter().map(|it| term(it, &names, Level::Constant));
            let constants = constants.collect::<Result<Vec<_>>>()?;
            let key = tactic.key.as_ref().map(|it| term(it, &names, Level::Constant)).transpose()?;
            // The formula for all values of the variables that have a smaller key.
            let earlier = |formula: Term| {
                let (Some(key), bound) = (&key, Term::fresh("key")) else { return truth(true) };
                let all = scope.all(implies(&binary(Op::Less, key, &bound), formula));
                substitute(&all, &IndexMap::from([(bound, key.clone())]))
            };
            let predicate = value.clone().map_or(truth(true), as_formula);
            let (mut state, mut start, mut step) = (truth(true), truth(true), truth(true));
            let (mut learned, mut next, all) = (truth(true), position, |formula| scope.all(formula));
            let (whole, stays) = (all(predicate.clone()), |it: &Term| implies(it, prime(it)));
            match (rule, &value) {
                (TailRule::Enter(suffix), _) => next = position.max(suffix),
                (TailRule::End, _) => start = truth(false),
                (TailRule::Keep, _) => (start, step, learned) = (whole.clone(), stays(&whole), whole),
                (TailRule::Cases, _) => (step, learned) = (and([stays(&whole), stays(&not(&whole))]), whole),
                (TailRule::Fix, _) => {
                    let is_least = earlier(not(&predicate));
                    state = and([not(&all(not(&predicate))), all(and(key.iter().map(is_natural)))]);
                    step = all(implies(&predicate, prime(&implies(&is_least, predicate.clone()))));
                    let members = scope.binders.iter().map(|[x, set]| member(x, set));
                    (learned, next) = (and(members.chain([predicate, is_least])), LATER);
                    tail.fixed = names;
                }
                (TailRule::SettleTruth | TailRule::SettleNumber | TailRule::SettleSet, Some(rank)) => {
                    let rank = &if rule == TailRule::SettleTruth {
                        as_value(predicate.clone())
                    } else {
                        rank.clone()
                    };
                    let (after, subset) = (prime(rank), |a, b| binary(Op::Subset, a, b));
                    let (is_number, finite) = (rule == TailRule::SettleNumber, |it| unary(Op::IsFinite, it));
                    let (is_ordered, never_grows) = match constants.first() {
                        _ if rule == TailRule::SettleTruth => (truth(true), stays(&not(&predicate))),
                        _ if is_number => (is_natural(rank), binary(Op::LessEqual, &after, rank)),
                        None => (finite(rank), subset(&after, rank)),
                        Some(set) => (and([finite(set), subset(rank, set)]), subset(rank, &after)),
                    };
                    state =
                        and([scope.is_finite(), all(and(key.iter().map(is_integer).chain([is_ordered])))]);
                    step = all(implies(&earlier(equal(&after, rank)), never_grows));
                    (learned, next) = (all(equal(&after, rank)), LATER);
                }
                (TailRule::Trap(index) | TailRule::Strong(index), _) => {
                    let fits = |it: &Fact| it.from <= position && it.scope.binders.len() == constants.len();
                    let condition = tail.conditions.get(index).filter(|(.., it)| fits(it));
                    let (kind, [cause, effect], fact) = condition.ok_or("there is no such condition")?;
                    let of = &fact.scope;
                    let values = of.binders.iter().map(|[x, _]| x.clone()).zip(constants).collect();
                    let guards = of.binders.iter().map(|[x, set]| member(x, set)).chain(of.guards.clone());
                    let cause = substitute(&and(guards.chain([cause.clone()])), &values);
                    let is_idle = not(&substitute(effect, &values));
                    let region = if value.is_some() { predicate } else { cause.clone() };
                    (state, learned) = (all(implies(&region, cause)), all(not(&region)));
                    step = all(implies(&region, and([prime(&region), is_idle.clone()])));
                    if rule == TailRule::Strong(index) && *kind != "WF" {
                        step = all(is_idle.clone());
                        if *kind == "SF" {
                            let has_keys = key.iter().map(|key| all(is_integer(key)));
                            (state, next) = (and([state, scope.is_finite(), and(has_keys)]), LATER);
                            step = all(implies(&earlier(and([not(&region), not(&prime(&region))])), is_idle));
                        }
                    }
                }
                (_, None) => return Err("a rank is missing".to_owned()),
            }
            self.require(&tail, position, &tactic.name, [start, state, step]);
            let with = |mut tail: Violation, formula: &Term| {
                tail.facts.push(Fact { is_always: true, ..Fact::new(formula) });
                tail
            };
            if rule == TailRule::Cases {
                self.refute(with(tail.clone(), &learned), position)?;
                learned = not(&learned);
            } else if rule == TailRule::End {
                return Ok(());
            }
            (tail, position) = (with(tail, &learned), next);
        }
    }

    /// Adds the goals that formulas hold in the first state of the tail, in all its states, and of all its steps.
    fn require(&mut self, tail: &Violation, position: usize, name: &str, formulas: [Term; 3]) {
        for (kind, formula) in formulas.into_iter().enumerate().filter(|(_, it)| *it != truth(true)) {
            let (path, time) = if kind == 2 { ("step", Time::Next) } else { ("state", Time::Now) };
            let lasts = |is_always: bool, formula: &Term| is_always || formula.level == Level::Constant;
            let part = |name: &str, formula| Part { name: name.to_owned(), is_always: false, formula };
            let mut facts = self.behavior.clone();
            facts.retain(|it| lasts(it.is_always, &it.formula));
            for fact in tail.facts.iter().filter(|it| it.from <= position) {
                if lasts(fact.is_always, &fact.formula) || (kind == 0 && fact.from == position) {
                    facts.push(part("tail", fact.scope.all(fact.formula.clone())));
                }
            }
            facts.retain(|it| time == Time::Next || it.formula.level <= Level::State);
            let states = facts.iter().filter(|it| time == Time::Next && it.formula.level == Level::State);
            facts.extend(states.map(Part::primed).collect::<Vec<_>>());
            let next = facts.iter().position(Part::is_step);
            let action = next.map_or(truth(true), |at| facts.remove(at).formula);
            let sequent = Sequent { name: path, facts, action, time, conclusions: vec![part(name, formula)] };
            self.goals.extend(sequent.goals(self.known));
        }
    }
}
