//! Joint induction: proves any conjuncts about one specification together, goal by goal and in any order.
//!
//! An [`Induction`] records which conjuncts the proof of each goal has used. A conjunct is established only with
//! all those that it depends on ([`Induction::closure`]), so a search may offer false ones as hypotheses.
//!
//! Sound, by induction over the states of a behavior: the inductive invariants of a closure hold initially. If they
//! hold in a state, so do the implied ones, which depend on them alone. Then the next step satisfies the step
//! properties, and keeps the inductive invariants.

use std::collections::{BTreeMap, BTreeSet};
use std::rc::Rc;

use indexmap::{IndexMap, IndexSet};
use lang::typed::Time;

use super::branches::branches;
use super::statement::{Part, Statement, cases, conjuncts};
use super::step_lemmas::in_branch;
use super::{Goal, Hypothesis, Role};
use crate::Result;
use crate::binding::{prime, substitute};
use crate::certificate::Attempt;
use crate::discharge::Claim;
use crate::logic::{and, implies, truth};
use crate::term::{Level, Term};

/// The goals and proofs of some conjuncts, under the premises of one theorem.
#[derive(Debug)]
pub struct Induction {
    statement: Statement,
    cases: Vec<Case>,
    conjuncts: IndexMap<String, Conjunct>,
    proofs: BTreeMap<GoalId, Attempt>,
}

/// A branch of the initial predicate or of the action, or any state.
#[derive(Debug)]
#[expect(missing_docs, reason = "the names say it all")]
pub struct Case {
    pub kind: CaseKind,
    pub name: String,
    /// Its guards, and the facts that hold in every state.
    pub hypotheses: Vec<Hypothesis>,
    /// The values that it gives to variables.
    pub values: IndexMap<Term, Term>,
}

/// What a [`Case`] is about. A theorem without temporal operators has only initial cases.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
#[expect(missing_docs, reason = "the names say it all")]
pub enum CaseKind {
    Init,
    Step,
    State,
}

/// One part of a conjunct in one case, each by its position.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord)]
#[expect(missing_docs, reason = "the names say it all")]
pub struct GoalId {
    pub conjunct: usize,
    pub case: usize,
    pub part: usize,
}

#[derive(Debug)]
struct Conjunct {
    part: Part,
    hypothesis: Hypothesis,
    /// Whether it follows from the inductive invariants in each state, rather than being one of them.
    is_implied: bool,
    /// The formulas to prove, for each case that has been asked for.
    goals: BTreeMap<usize, Vec<Term>>,
}

impl Induction {
    /// An induction without conjuncts. It may use the `known` statements without temporal operators.
    pub(crate) fn new(theorem: Statement, known: &[Statement]) -> Self {
        let mut facts = Vec::new();
        for lemma in known.iter().filter(|it| !it.is_temporal && it.level() <= Level::State) {
            let premise = and(lemma.premises.iter().map(|it| it.formula.clone()));
            let role = if lemma.level() == Level::Constant { Role::Constant } else { Role::Lemma };
            let formulas = lemma.conclusions.iter().map(|it| implies(&premise, it.formula.clone()));
            facts.extend(formulas.map(|formula| Hypothesis { name: lemma.name.clone(), role, formula }));
        }

        let is_about_steps =
            |it: &&Statement| it.is_as_written && !it.is_temporal && it.level() == Level::Action;
        let premises = |test: fn(&Part) -> bool| {
            and(theorem.premises.iter().filter(|it| test(it)).map(|it| it.formula.clone()))
        };
        let always = premises(|it| it.is_invariant() || it.formula.level == Level::Constant);
        let (init, next) = (premises(|it| !it.is_always), premises(Part::is_step));
        let first = if init.level == Level::Action { Time::Next } else { Time::Now };

        let mut all = Vec::new();
        for (kind, action, context, time) in [
            (CaseKind::State, truth(true), always.clone(), Time::Now),
            (CaseKind::Init, init, always.clone(), first),
            (CaseKind::Step, next, and([prime(&always), always]), Time::Next),
        ] {
            for branch in branches(&action, Level::Constant) {
                let values = branch.assignments(time);
                let guards = branch.conjuncts.iter().chain([&context]).map(|it| substitute(it, &values));
                let guards = guards.filter(|it| *it != truth(true));
                let mut hypotheses: Vec<Hypothesis> = guards
                    .map(|formula| Hypothesis { name: String::new(), role: Role::Premise, formula })
                    .collect();

                // A fact holds in every state, and so also in the one that the branch describes.
                for fact in &facts {
                    let mut formula = fact.formula.clone();
                    if fact.role == Role::Lemma {
                        let next = if time == Time::Next { prime(&formula) } else { truth(true) };
                        formula = substitute(&and([formula, next]), &values);
                    }
                    hypotheses.push(Hypothesis { formula, ..fact.clone() });
                }
                for lemma in known.iter().filter(is_about_steps).filter(|_| kind == CaseKind::Step) {
                    let formula =
                        in_branch(&and(lemma.theorem.clone()), &branch.variables, &values, conjuncts);
                    let (name, role) = (lemma.name.clone(), Role::ConditionalLemma);
                    hypotheses.push(Hypothesis { name, role, formula });
                }
                all.push(Case {
                    kind,
                    name: branch.name.trim_start_matches('.').to_owned(),
                    hypotheses,
                    values,
                });
            }
        }

        let Statement { name, is_temporal, premises, .. } = theorem;
        let statement = Statement { name, is_temporal, premises, ..Statement::default() };
        Self { statement, cases: all, conjuncts: IndexMap::new(), proofs: BTreeMap::new() }
    }

    /// An induction whose only conjunct is the conclusion of a formula without temporal operators.
    pub(crate) fn of_formula(formula: &Term, known: &[Statement]) -> Result<Self> {
        let statement = Statement::new("", formula)?;
        let formula = and(statement.conclusions.iter().map(|it| it.formula.clone()));

        let mut this = Self::new(statement, known);
        this.add("", &Part { name: String::new(), is_always: false, formula })?;
        Ok(this)
    }

    /// Adds a conjunct under a new name, and returns its position.
    pub fn add(&mut self, name: &str, part: &Part) -> Result<usize> {
        let is_fit = if part.is_always {
            self.statement.is_temporal
        } else {
            !self.statement.is_temporal || part.formula.level <= Level::State
        };
        if !is_fit || self.conjuncts.contains_key(name) {
            return Err(format!("`{name}` cannot join the induction"));
        }

        let hypothesis =
            Hypothesis { name: name.to_owned(), role: Role::Fact, formula: part.formula.clone() };
        let conjunct = Conjunct { part: part.clone(), hypothesis, is_implied: false, goals: BTreeMap::new() };
        Ok(self.conjuncts.insert_full(name.to_owned(), conjunct).0)
    }

    /// Chooses whether an invariant is to follow from the inductive ones, or to be one of them.
    pub fn set_implied(&mut self, conjunct: usize, is_implied: bool) {
        self.conjuncts[conjunct].is_implied = is_implied && self.conjuncts[conjunct].part.is_invariant();
    }

    /// See [`Self::set_implied`].
    pub fn is_implied(&self, conjunct: usize) -> bool {
        self.conjuncts[conjunct].is_implied
    }

    /// All cases.
    pub fn cases(&self) -> &[Case] {
        &self.cases
    }

    /// The position of the conjunct with this name.
    pub fn position(&self, name: &str) -> Option<usize> {
        self.conjuncts.get_index_of(name)
    }

    /// The goals of a conjunct. A part of an invariant that a step leaves as it is has none.
    pub fn goals(&mut self, conjunct: usize) -> Vec<GoalId> {
        let Conjunct { part, is_implied, goals, .. } = &mut self.conjuncts[conjunct];
        let (mut ids, mut before) = (Vec::new(), None);
        for (case, Case { kind, values, .. }) in self.cases.iter().enumerate() {
            let applies = match kind {
                CaseKind::State => *is_implied,
                CaseKind::Init => !*is_implied && !part.is_step(),
                CaseKind::Step => !*is_implied && part.is_always,
            };
            let split = || {
                if *kind != CaseKind::Step || part.is_step() {
                    return cases(&substitute(&part.formula, values));
                }
                let (primed, held) =
                    before.get_or_insert_with(|| (prime(&part.formula), cases(&part.formula)));
                let after = Some(substitute(primed, values)).filter(|it| *it != part.formula);
                after.iter().flat_map(cases).filter(|it| !held.contains(it)).collect()
            };
            if applies {
                let n_parts = goals.entry(case).or_insert_with(split).len();
                ids.extend((0..n_parts).map(|part| GoalId { conjunct, case, part }));
            }
        }
        ids
    }

    /// The formula of one of the [`Self::goals`].
    pub fn formula(&self, goal: GoalId) -> &Term {
        &self.conjuncts[goal.conjunct].goals[&goal.case][goal.part]
    }

    /// The components of the name of a goal, which is unique.
    pub fn path(&self, goal: GoalId) -> [String; 3] {
        let (case, Conjunct { hypothesis, .. }) = (&self.cases[goal.case], &self.conjuncts[goal.conjunct]);
        let numbered = |name: &str, n_before: usize| {
            if n_before == 0 { name.to_owned() } else { format!("{name}#{}", n_before + 1) }
        };
        let namesakes =
            self.cases[..goal.case].iter().filter(|it| (it.kind, &it.name) == (case.kind, &case.name));
        let kind = format!("{:?}", case.kind).to_lowercase();
        [kind, numbered(&case.name, namesakes.count()), numbered(&hypothesis.name, goal.part)]
    }

    /// Whether the goals of a case may assume a conjunct.
    pub fn may_assume(&self, case: usize, conjunct: usize) -> bool {
        let Conjunct { part, is_implied, .. } = &self.conjuncts[conjunct];
        match self.cases[case].kind {
            CaseKind::Init => false,
            CaseKind::Step => part.is_invariant(),
            CaseKind::State => part.is_invariant() && !is_implied,
        }
    }

    pub(crate) fn claim(&self, goal: GoalId) -> Claim<'_> {
        let conjunct = &self.conjuncts[goal.conjunct].hypothesis.name;
        Claim { hypotheses: self.hypotheses(goal.case).collect(), conjunct, formula: self.formula(goal) }
    }

    fn hypotheses(&self, case: usize) -> impl Iterator<Item = &Hypothesis> {
        let assumed = (0..self.conjuncts.len()).filter(move |conjunct| self.may_assume(case, *conjunct));
        self.cases[case].hypotheses.iter().chain(assumed.map(|conjunct| &self.conjuncts[conjunct].hypothesis))
    }

    /// Records that a goal follows from its guards and the hypotheses that an attempt names.
    pub(crate) fn record(&mut self, goal: GoalId, attempt: Attempt) {
        self.proofs.insert(goal, attempt);
    }

    /// The last attempt that has proved a goal, reduced to its unsat core, and the conjuncts in that. There is
    /// none if the goal may no longer assume one of them.
    pub fn proof(&self, goal: GoalId) -> Option<(&Attempt, Vec<usize>)> {
        let attempt = self.proofs.get(&goal)?;
        let used: Vec<usize> = attempt.using.iter().filter_map(|name| self.position(name)).collect();
        used.iter().all(|conjunct| self.may_assume(goal.case, *conjunct)).then_some((attempt, used))
    }

    /// The conjuncts from which a theorem follows, if all their goals are proved from these conjuncts.
    pub(crate) fn closure(&mut self, theorem: &Statement) -> Option<BTreeSet<usize>> {
        let is_same = |a: &Part, b: &Part| (a.is_always, &a.formula) == (b.is_always, &b.formula);
        if !self.is_about(theorem) || !theorem.liveness.is_empty() {
            return None;
        }

        let position = |part| self.conjuncts.values().position(|it| is_same(&it.part, part));
        let mut needed: IndexSet<usize> = theorem.conclusions.iter().map(position).collect::<Option<_>>()?;
        let mut n_checked = 0;
        while let Some(conjunct) = needed.get_index(n_checked).copied() {
            for goal in self.goals(conjunct) {
                needed.extend(self.proof(goal)?.1);
            }
            n_checked += 1;
        }
        Some(needed.into_iter().collect())
    }

    /// Whether a theorem has the premises of this induction.
    pub(crate) fn is_about(&self, theorem: &Statement) -> bool {
        let premises = |it: &Statement| -> IndexSet<(bool, Term)> {
            it.premises.iter().map(|part| (part.is_always, part.formula.clone())).collect()
        };
        self.statement.is_temporal == theorem.is_temporal && premises(&self.statement) == premises(theorem)
    }

    /// The goals of all conjuncts, and the statement that is valid if they are.
    pub(crate) fn reduce(mut self) -> (Vec<Goal>, Statement) {
        let contexts: Vec<Rc<[Hypothesis]>> =
            (0..self.cases.len()).map(|case| self.hypotheses(case).cloned().collect()).collect();
        let ids: Vec<GoalId> = (0..self.conjuncts.len()).flat_map(|conjunct| self.goals(conjunct)).collect();
        let goal = |id: GoalId| Goal {
            path: self.path(id),
            hypotheses: Rc::clone(&contexts[id.case]),
            formula: self.formula(id).clone(),
            claim: None,
            variables: Vec::new(),
            values: Rc::default(),
        };

        let goals = ids.into_iter().map(goal).collect();
        let conclusions = self.conjuncts.into_values().map(|it| it.part).collect();
        (goals, Statement { conclusions, ..self.statement })
    }
}
