//! The goals of one leaf, with the rules that instantiate a schema and split a goal.

use std::collections::BTreeSet;
use std::iter::repeat;
use std::rc::Rc;

use indexmap::IndexMap;
use lang::ids::Id;
use lang::resolved::proofs::{ClaimId, LeafId, WrittenProofs};
use lang::typed::Time;

use crate::binding::{map_operands, open_fresh, prime, substitute};
use crate::discharge::Claim;
use crate::logic::{and, as_value, forall, member, not, truth};
use crate::rules::{Hypothesis, Role, branches, cases, clauses, in_branch};
use crate::term::{Level, Op, Symbol, Term};

/// An operator: its parameters, which are fresh constants, and its body.
pub type Lambda = (Vec<Term>, Term);

/// Goals that together imply a leaf. The name of a hypothesis starts with the index of its claim, if it has one.
pub struct Obligation {
    leaf: LeafId,
    goals: Vec<Subgoal>,
    closed: BTreeSet<usize>,
    used: BTreeSet<ClaimId>,
}

/// One goal of an obligation.
#[derive(Clone)]
#[expect(missing_docs, reason = "the names say it all")]
pub struct Subgoal {
    pub hypotheses: Rc<Vec<Hypothesis>>,
    pub formula: Term,
    /// The name of the hypothesis that states it for the current state, or an empty one.
    pub unprimed: String,
    /// The names of its branch and of its conjunct.
    pub path: [String; 2],
}

impl Subgoal {
    fn new(hypotheses: Rc<Vec<Hypothesis>>, formula: Term) -> Self {
        Self { hypotheses, formula, unprimed: String::new(), path: Default::default() }
    }
}

impl Obligation {
    pub(super) fn new(leaf: LeafId, claims: impl Iterator<Item = (ClaimId, Term)>, goal: Term) -> Self {
        let hypotheses = claims.map(|(id, formula)| fact(id.index().to_string(), formula)).collect();
        let goals = vec![Subgoal::new(Rc::new(hypotheses), goal)];
        Self { leaf, goals, closed: BTreeSet::new(), used: BTreeSet::new() }
    }

    /// Each goal with its hypotheses.
    pub fn goals(&self) -> &[Subgoal] {
        &self.goals
    }

    /// Replaces a schema by instances, each with a meaning for its operators, and for all values of some fresh constants.
    ///
    /// A meaning may read variables: the formulas are about one position of one behavior, where these have fixed values.
    pub fn instantiate(
        &mut self,
        proofs: &WrittenProofs,
        id: ClaimId,
        instances: &[(Vec<Term>, Vec<Lambda>)],
    ) {
        let claim = &proofs.claims[id];
        let hides_operator =
            |it: &Term| matches!(it.op, Op::Symbol(Symbol::Recursive(def), _) if def >= claim.n_earlier_defs);

        let hypotheses = self.goals.iter_mut().flat_map(|it| Rc::make_mut(&mut it.hypotheses));
        for schema in hypotheses.filter(|it| claim_of(&it.name) == Some(id)) {
            let parts = schema.formula.subterms();
            let is_new = |it: &Term| matches!(it.op, Op::Symbol(Symbol::Fresh(_), _)) && !parts.contains(it);
            let valid = instances
                .iter()
                .filter(|(free, _)| !parts.iter().any(hides_operator) && free.iter().all(is_new));
            schema.formula = and(valid.map(|(free, meanings)| {
                let meanings: Vec<_> = claim.operators.iter().map(|it| it.index()).zip(meanings).collect();
                forall(free, with_meanings(&schema.formula, &meanings))
            }));
        }
    }

    /// Assumes the premises of each goal. Then splits it by its conjuncts, and by the branches of the selected hypotheses.
    pub fn split(&mut self, is_selected: &dyn Fn(&Term) -> bool) {
        let guard = |formula| Hypothesis { name: String::new(), role: Role::Premise, formula };
        self.closed.clear();
        for Subgoal { hypotheses, formula: mut goal, .. } in std::mem::take(&mut self.goals) {
            let mut whole = Rc::unwrap_or_clone(hypotheses);
            while let Some((assumed, rest)) = introduced(&goal) {
                whole.push(fact(String::new(), assumed));
                goal = rest;
            }

            let parts = whole.iter().flat_map(|it| repeat(&it.name).zip(clauses("", &it.formula)));
            let parts = parts.enumerate().map(|(at, (name, it))| fact(format!("{name}.{at}"), it.formula));
            let (selected, others): (Vec<_>, Vec<_>) = parts.partition(|it| is_selected(&it.formula));
            self.used.extend(selected.iter().filter_map(|it| claim_of(&it.name)));

            let of_states = others.iter().filter(|it| it.formula.level == Level::State);
            let unprimed: IndexMap<Term, String> =
                of_states.map(|it| (prime(&it.formula), it.name.clone())).collect();
            let conjuncts = clauses("", &goal);

            for branch in branches(&and(selected.into_iter().map(|it| it.formula)), Level::Constant) {
                let values = branch.assignments(Time::Next);
                let mut all = others.clone();
                all.extend(branch.conjuncts.into_iter().map(guard));
                for Hypothesis { formula, role, .. } in &mut all {
                    if *role == Role::Fact && formula.level == Level::Action && !values.is_empty() {
                        *role = Role::ConditionalLemma;
                        let instance = in_branch(formula, &branch.variables, &values, clauses);
                        *formula = and([formula.clone(), instance]);
                    }
                    *formula = substitute(formula, &values);
                }

                let all = Rc::new(all);
                for part in &conjuncts {
                    self.add(&Subgoal {
                        unprimed: unprimed.get(&part.formula).cloned().unwrap_or_default(),
                        path: [branch.name.clone(), part.name.clone()],
                        ..Subgoal::new(Rc::clone(&all), substitute(&part.formula, &values))
                    });
                }
            }
        }
        self.goals.extend(self.goals.is_empty().then(|| Subgoal::new(Rc::default(), truth(true))));
    }

    /// Adds the cases of a goal, unless it is among its hypotheses.
    fn add(&mut self, goal: &Subgoal) {
        match goal.hypotheses.iter().find(|it| it.formula == goal.formula) {
            Some(same) => self.used.extend(claim_of(&same.name)),
            None => self
                .goals
                .extend(cases(&goal.formula).into_iter().map(|formula| Subgoal { formula, ..goal.clone() })),
        }
    }

    pub(super) fn claim(&self, goal: usize) -> Claim<'_> {
        let Subgoal { hypotheses, formula, unprimed, .. } = &self.goals[goal];
        Claim { hypotheses: hypotheses.iter().collect(), conjunct: unprimed, formula }
    }

    /// Records the core of a goal, and the hypothesis that may have simplified it.
    /// After the last, returns the leaf with all claims that it has used.
    pub(super) fn close(&mut self, goal: usize, core: &[String]) -> Option<(LeafId, BTreeSet<ClaimId>)> {
        self.closed.insert(goal);
        self.used.extend(core.iter().chain([&self.goals[goal].unprimed]).filter_map(|it| claim_of(it)));
        (self.closed.len() == self.goals.len()).then(|| (self.leaf, self.used.clone()))
    }
}

fn fact(name: String, formula: Term) -> Hypothesis {
    Hypothesis { name, role: Role::Fact, formula }
}

/// The claim that the hypothesis with this name comes from.
pub fn claim_of(hypothesis: &str) -> Option<ClaimId> {
    hypothesis.split('.').next()?.parse().ok().map(ClaimId::from_index)
}

/// The premise and the conclusion of an implication, or of a universal formula for a fresh constant.
fn introduced(goal: &Term) -> Option<(Term, Term)> {
    match (&goal.op, &goal.args[..]) {
        (Op::Or, [unless, conclusion]) if unless.op == Op::Not => Some((not(unless), conclusion.clone())),
        (Op::Forall, [domain, body]) => {
            Some(open_fresh(body)).map(|(variable, body)| (member(&variable, domain), body))
        }
        _ => None,
    }
}

/// Replaces the applications of some declared operators.
fn with_meanings(term: &Term, meanings: &[(usize, &Lambda)]) -> Term {
    match meanings
        .iter()
        .find(|(id, _)| matches!(term.op, Op::Symbol(Symbol::Constant(own), _) if own == *id))
    {
        Some((_, (params, body))) if body.n_loose == 0 && body.level < Level::Temporal => {
            let args = term.args.iter().map(|it| with_meanings(it, meanings));
            as_value(substitute(body, &params.iter().cloned().zip(args).collect()))
        }
        _ => map_operands(term, &mut |it| with_meanings(it, meanings)),
    }
}
