//! Splits a sequent, "these facts and this action imply these conclusions", into goals: one for each branch
//! (disjunct) of the action and each conclusion.

use std::rc::Rc;

use indexmap::{IndexMap, IndexSet};
use lang::typed::Time;

use super::branches::branches;
use super::statement::{Part, Statement, cases};
use super::{Goal, Hypothesis, Role};
use crate::binding::{prime, substitute};
use crate::logic::{and, apply, binary, binder, implies, triggered};
use crate::term::{Level, Op, Term};

/// An implication about one state or one step.
pub(super) struct Sequent<'a> {
    /// The first component of the names of its goals.
    pub(super) name: &'a str,
    pub(super) facts: Vec<Part>,
    /// A further premise, which is split into branches: an action, an initial predicate, or `TRUE`.
    pub(super) action: Term,
    /// [`Time::Next`] for a step, and [`Time::Now`] for one state.
    pub(super) time: Time,
    /// Each is proved from the facts and the conclusions before it.
    pub(super) conclusions: Vec<Part>,
}

impl Sequent<'_> {
    /// Goals that together imply the sequent, if the statements `known` are valid.
    pub(super) fn goals(self, known: &[Statement]) -> Vec<Goal> {
        let level = if self.time == Time::Next { Level::Action } else { Level::State };
        let mut lemmas: Vec<Statement> =
            known.iter().filter(|it| !it.is_temporal && it.level() <= level).cloned().collect();
        if self.time == Time::Next {
            let primed: Vec<Statement> =
                lemmas.iter().filter(|it| it.level() == Level::State).map(Statement::primed).collect();
            lemmas.extend(primed);
        }
        let contexts: Vec<Vec<Hypothesis>> =
            (0..self.conclusions.len()).map(|at| self.context(at, &lemmas)).collect();
        let links = if self.time == Time::Next { function_links(&self.facts) } else { Vec::new() };
        let mut goals = Vec::new();
        for branch in branches(&self.action, Level::Constant) {
            let values = Rc::new(branch.assignments(self.time));
            let mut substituted = IndexMap::new();
            let mut at_branch = |formula: &Term| -> Term {
                substituted.entry(formula.clone()).or_insert_with(|| substitute(formula, &values)).clone()
            };
            let guard = |formula: &Term| Hypothesis {
                name: String::new(),
                role: Role::Premise,
                formula: formula.clone(),
            };
            let guards: Vec<Hypothesis> = branch.conjuncts.iter().chain(&links).map(guard).collect();
            for (conclusion, context) in self.conclusions.iter().zip(&contexts) {
                let hypotheses = guards.iter().chain(context);
                let hypotheses: Rc<[Hypothesis]> = hypotheses
                    .map(|it| Hypothesis { formula: at_branch(&it.formula), ..it.clone() })
                    .collect();
                let path =
                    [self.name, branch.name.trim_start_matches('.'), conclusion.name.trim_end_matches('\'')];
                let is_step = conclusion.is_step() && !conclusion.name.ends_with('\'');
                let whole = at_branch(&conclusion.formula);
                let is_whole = is_step || hypotheses.iter().any(|it| it.formula == whole);
                goals.extend((if is_whole { vec![whole] } else { cases(&whole) }).into_iter().map(
                    |formula| Goal {
                        path: path.map(str::to_owned),
                        hypotheses: Rc::clone(&hypotheses),
                        formula,
                        claim: is_step.then(|| conclusion.formula.clone()),
                        variables: branch.variables.clone(),
                        values: Rc::clone(&values),
                    },
                ));
            }
        }
        goals
    }

    /// The hypotheses for the conclusion at `position`. A lemma is added as an implication from those of its
    /// premises that are not already hypotheses.
    fn context(&self, position: usize, lemmas: &[Statement]) -> Vec<Hypothesis> {
        let fact = |part: &Part| Hypothesis {
            name: part.name.clone(),
            role: Role::Fact,
            formula: part.formula.clone(),
        };
        let mut context: Vec<Hypothesis> =
            self.facts.iter().chain(&self.conclusions[..position]).map(fact).collect();
        let mut available: IndexSet<Term> = context.iter().map(|it| it.formula.clone()).collect();
        available.insert(self.action.unlabeled().clone());
        for lemma in lemmas {
            let unmet =
                and(lemma.premises.iter().map(|it| it.formula.clone()).filter(|it| !available.contains(it)));
            let role = match (lemma.level(), unmet == and([])) {
                (Level::Constant, _) => Role::Constant,
                (_, true) => Role::Lemma,
                (_, false) => Role::ConditionalLemma,
            };
            for conclusion in &lemma.conclusions {
                let formula = implies(&unmet, conclusion.formula.clone());
                available.insert(formula.clone());
                context.push(Hypothesis { name: lemma.name.clone(), role, formula });
            }
        }
        context
    }
}

/// Tautologies that help quantifier instantiation. For each function `f` that the facts construct from the
/// state, such as a refinement mapping, they make the solver create the term `f'[x]` when it sees `f[x]`, and
/// conversely, so that triggers match in both states.
fn function_links(facts: &[Part]) -> Vec<Term> {
    let all = and(facts.iter().map(|part| part.formula.clone())).subterms();
    let functions =
        all.iter().filter(|it| it.op == Op::Function && it.n_loose == 0 && it.level == Level::State);
    let link = |from: &Term, to: &Term| {
        let mention = |x: &Term| binary(Op::Subset, &apply(to, x), &apply(to, x));
        binder(Op::Forall, &Term::leaf(Op::Anything), |x| triggered(&apply(from, x), mention(x)))
    };
    functions
        .flat_map(|function| [link(function, &prime(function)), link(&prime(function), function)])
        .collect()
}
