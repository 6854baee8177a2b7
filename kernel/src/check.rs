//! Checks the steps of a certificate in order.
//!
//! Each step applies a proof rule, which reduces a theorem to goals for the solver. Invariant: later steps
//! may use a statement only if the module assumes it, or if all goals of a step for it are proved.

mod given;
mod instantiation;
mod joint;
mod law;
mod recursion;
mod report;

use std::collections::BTreeMap;

use lang::resolved::{self, Expr, Proof};
use lang::typed::FactKind;

pub(crate) use self::given::axioms;
use self::instantiation::Exports;
pub use self::recursion::Definition;
pub use self::report::{Report, TheoremResult};
use crate::binding::name_of;
use crate::certificate::{Attempt, Certificate, FORMAT, Rule, Step};
pub use crate::discharge::Discharged;
use crate::discharge::{Advisor, Discharger, GoalView, Solver, goal_name};
use crate::load::{self, Loaded, Source};
use crate::logic::{as_formula, as_value, not, truth, unary};
use crate::rules::{self, Goal, Hypothesis, Part, Role, Statement, conjuncts};
use crate::smt::TriggerPolicy;
use crate::term::{Level, Op, SetOp, Term};
use crate::translate::Translator;

/// Why a certificate cannot be checked against a module.
#[derive(Clone, Debug)]
pub struct LoadError {
    /// The first problem.
    pub message: String,
    /// The certificate's formulas that have errors.
    pub formulas: Vec<String>,
}

impl LoadError {
    pub(crate) fn new(message: String) -> Self {
        Self { message, formulas: Vec::new() }
    }
}

/// Checks a certificate without search: one query for each goal for which it records a solver call.
pub fn check(
    source: &Source,
    certificate: &Certificate,
    solver: &dyn Solver,
    policy: &dyn TriggerPolicy,
) -> Result<Report, LoadError> {
    if certificate.paxprove_certificate != FORMAT {
        return Err(LoadError::new(format!("format {} is unknown", certificate.paxprove_certificate)));
    }
    let name = &source.root.name.text;
    if certificate.modules.last().is_none_or(|proof| proof.module != *name) {
        return Err(LoadError::new(format!("it is not about the module `{name}`")));
    }
    let assumptions =
        certificate.modules.iter().map(|proof| (proof.module.clone(), proof.assumptions.clone())).collect();
    let mut kernel = Kernel::new(source, assumptions, solver, policy);
    let mut report = Report::default();
    for proof in &certificate.modules {
        report = kernel.module(&proof.module, &proof.formulas(), &mut |checker| {
            for step in &proof.steps {
                let hints = step.hints.iter().map(|(goal, hint)| (goal.clone(), checker.with_names(hint)));
                let hints: BTreeMap<String, Attempt> = hints.collect();
                // The report has the reason for each theorem that is not confirmed.
                let _ = checker.step(step, &hints);
            }
        })?;
    }
    Ok(report)
}

/// Checks modules one after the other, and keeps their results for the modules that instantiate them.
pub struct Kernel<'a> {
    source: &'a Source,
    assumptions: BTreeMap<String, Vec<String>>,
    solver: &'a dyn Solver,
    policy: &'a dyn TriggerPolicy,
    /// The results of the modules that have been checked, by their names.
    checked: BTreeMap<String, Exports>,
}

impl<'a> Kernel<'a> {
    /// `assumptions` holds the assumptions to add to each module, by its name.
    pub fn new(
        source: &'a Source,
        assumptions: BTreeMap<String, Vec<String>>,
        solver: &'a dyn Solver,
        policy: &'a dyn TriggerPolicy,
    ) -> Self {
        Self { source, assumptions, solver, policy, checked: BTreeMap::new() }
    }

    /// Loads a module with the `formulas` that steps may mention, and lets `prove` apply steps to it.
    pub fn module(
        &mut self,
        name: &str,
        formulas: &[String],
        prove: &mut (dyn FnMut(&mut Checker<'_>) + Send),
    ) -> Result<Report, LoadError> {
        let loaded = load::load(self.source, name, &self.assumptions, formulas)?;
        // Terms are interned in a thread-local table, so a new thread frees them when the module is done.
        let stack_bytes = self.solver.stack_bytes();
        let run = || {
            let mut checker = Checker::new(&loaded, self)?;
            prove(&mut checker);
            Ok((checker.report(), checker.exports()))
        };
        let (report, exports) = std::thread::scope(|scope| {
            let thread = std::thread::Builder::new().stack_size(stack_bytes).spawn_scoped(scope, run);
            let thread = thread.map_err(|error| LoadError::new(format!("cannot start a thread: {error}")))?;
            thread.join().unwrap_or_else(|panic| std::panic::resume_unwind(panic))
        })?;
        self.checked.insert(name.to_owned(), exports);
        Ok(report)
    }
}

/// Applies steps to one module.
pub struct Checker<'a> {
    source: &'a Source,
    /// The formulas that were added after loading.
    added: BTreeMap<String, Term>,
    loaded: &'a Loaded,
    checked: &'a BTreeMap<String, Exports>,
    translator: Translator<'a>,
    discharger: Discharger<'a>,
    /// Statements that are valid under the module's assumptions.
    known: Vec<Statement>,
    /// The normal forms of the theorems that steps have been about, proved or not.
    statements: BTreeMap<String, Statement>,
    /// The result of each formula that a step has been about, as in [`TheoremResult::outcome`].
    outcomes: BTreeMap<Subject, Result<Vec<String>, String>>,
    /// The number of goals of the steps that have succeeded.
    n_goals: usize,
}

/// The formula that a step proves: a position in the `facts` of the module, or in its `inherited` facts.
#[derive(Clone, Copy, PartialEq, Eq, PartialOrd, Ord)]
enum Subject {
    Fact(usize),
    Inherited(usize),
}

impl<'a> Checker<'a> {
    fn new(loaded: &'a Loaded, kernel: &'a Kernel<'_>) -> Result<Self, LoadError> {
        let mut translator = Translator::new(&loaded.module);
        let proved = given::written_theorems(kernel.source, &loaded.module);
        let known = given::statements(loaded, &proved, &mut translator)?;
        let mut this = Self {
            source: kernel.source,
            added: BTreeMap::new(),
            loaded,
            checked: &kernel.checked,
            translator,
            discharger: Discharger::new(kernel.solver, kernel.policy),
            known,
            statements: BTreeMap::new(),
            outcomes: proved.into_iter().map(|fact| (Subject::Fact(fact), Ok(Vec::new()))).collect(),
            n_goals: 0,
        };
        if !loaded.assumptions.is_empty() && this.is_contradictory(Vec::new()) {
            return Err(LoadError::new("the certificate's assumptions contradict the module".to_owned()));
        }
        Ok(this)
    }

    /// Applies a step. It has succeeded if [`Discharged::open`] is empty.
    pub fn step(&mut self, step: &Step, advisor: &dyn Advisor) -> Result<Discharged, String> {
        let subject = self.subject(&step.subject).filter(|_| {
            !matches!(
                step.rule,
                Rule::Recursion
                    | Rule::Postcondition
                    | Rule::Sum
                    | Rule::Replay
                    | Rule::Signature
                    | Rule::Law
            )
        });
        let result = self.reduce(step, subject).map(|(goals, statements)| {
            let Self { loaded, translator, discharger, .. } = self;
            let discharged = discharger.discharge(&goals, advisor, &mut |text, scope| {
                formula(loaded, translator, text, scope).map(as_value)
            });
            // This is the only place where a step adds to what is known.
            if discharged.open.is_empty() {
                self.known.extend(statements);
                self.n_goals += discharged.n_goals;
            }
            discharged
        });
        let is_auxiliary =
            matches!(step.rule, Rule::AuxiliaryInduction | Rule::AuxiliaryDeduction | Rule::JointInduction);
        if let Some(subject) = subject.filter(|it| !is_auxiliary && !self.is_confirmed(*it)) {
            let outcome = result.clone().and_then(|discharged| match &discharged.open[..] {
                [] => Ok(if step.rule == Rule::Deduction { step.formulas.clone() } else { Vec::new() }),
                [first, rest @ ..] => {
                    let more =
                        if rest.is_empty() { String::new() } else { format!(" and {} more", rest.len()) };
                    Err(format!("no proof of `{}`{more}", goal_name(first)))
                }
            });
            self.outcomes.insert(subject, outcome);
        }
        result
    }

    /// Reduces a step to its goals. Also returns the statements that are valid if all of them are.
    fn reduce(
        &mut self,
        step: &Step,
        subject: Option<Subject>,
    ) -> Result<(Vec<Goal>, Vec<Statement>), String> {
        let loaded = self.loaded;
        let name = step.subject.as_str();
        let first = step.formulas.first().map_or("", String::as_str);
        match step.rule {
            Rule::Recursion => return self.recursion(name, first).map(|(goals, it)| (goals, vec![it])),
            Rule::Postcondition => return self.postcondition(name, &step.formulas),
            Rule::JointInduction => return self.joint_induction(step).map(|(goals, it)| (goals, vec![it])),
            Rule::Signature => return self.signature(step).map(|(goals, laws)| (goals.reduce().0, laws)),
            Rule::Law => return self.law(step).map(|(goals, law)| (goals.reduce().0, vec![law])),
            Rule::Sum | Rule::Replay => return self.folds(name, step.rule).map(|laws| (Vec::new(), laws)),
            _ => {}
        }

        let subject = subject.ok_or_else(|| format!("there is no theorem `{name}`"))?;
        let theorem = self.translator.closed(self.expr(subject))?;
        let mut statement = match step.rule {
            Rule::Induction | Rule::Deduction => self.statement(name)?,
            _ => Statement::new(name, &theorem)?,
        };

        let mut goals = match (step.rule, statement.is_temporal) {
            (Rule::Instantiation, _) => {
                return self.check_instance(subject, &theorem).map(|()| (Vec::new(), vec![statement]));
            }
            (Rule::WellFounded, _) => {
                let measure = &mut |scope: &[Term]| formula(loaded, &mut self.translator, first, scope);
                rules::deduction(&rules::well_founded(name, &theorem, measure)?, &self.known)
            }
            (Rule::Deduction, false) => {
                let types = self.type_premises(&step.formulas, &statement)?;
                statement.premises.extend(types);
                rules::deduction(&statement, &self.known)
            }
            (Rule::Deduction, true) if step.formulas.is_empty() => {
                rules::temporal(&statement, &self.known, false)
            }
            (Rule::Induction, true) => {
                statement.conclusions.splice(..0, self.state_predicates(&step.formulas, true)?);
                rules::temporal(&statement, &self.known, true)
            }
            (Rule::AuxiliaryInduction | Rule::AuxiliaryDeduction, true) => {
                // The invariants take the place of the conclusions, under the same premises.
                statement.conclusions = self.state_predicates(&step.formulas, true)?;
                statement.liveness.clear();
                statement.drop_unused_bounds();
                rules::temporal(&statement, &self.known, step.rule == Rule::AuxiliaryInduction)
            }
            _ => return Err("the certificate's rule does not apply to it".to_owned()),
        };
        let translate = &mut |text: &str, scope: &[Term]| formula(loaded, &mut self.translator, text, scope);
        goals.extend(rules::liveness(&statement, &self.known, &step.liveness, translate)?);
        Ok((goals, vec![statement]))
    }

    /// The premises about the types of variables that a lemma may assume.
    ///
    /// # Side conditions
    ///
    /// 1. Each has the [form of a type premise](rules::is_type_premise).
    /// 2. They are not found contradictory.
    /// 3. None is about a variable whose type the lemma concludes. Such a premise is left out.
    ///
    /// Soundness needs none of these, since the premises stay a part of the statement. They keep it from being hollow.
    fn type_premises(&mut self, texts: &[String], lemma: &Statement) -> Result<Vec<Part>, String> {
        let mut types = self.state_predicates(texts, false)?;
        if let Some(other) = types.iter().find(|part| !rules::is_type_premise(&part.formula)) {
            return Err(format!("`{}` is not a type premise", other.name));
        }
        if types.is_empty() {
            return Ok(types);
        }
        if self.is_contradictory(types.clone()) {
            return Err("the type premises contradict each other".to_owned());
        }

        let concluded: Vec<Term> =
            lemma.conclusions.iter().flat_map(|part| rules::concluded_variables(&part.formula)).collect();
        types.retain(|part| !part.formula.subterms().iter().any(|term| concluded.contains(term)));
        Ok(types)
    }

    /// The names of the theorems and assumptions of instantiated modules, each with whether it is a theorem.
    pub fn inherited(&self) -> Vec<(String, bool)> {
        let all = self.loaded.module.inherited.iter();
        all.map(|it| (format!("{}{}", it.prefix, it.fact), it.kind == FactKind::Theorem)).collect()
    }

    fn subject(&self, name: &str) -> Option<Subject> {
        let local_fact =
            self.loaded.module.facts.iter().position(|fact| fact.name == name).map(Subject::Fact);
        local_fact
            .or_else(|| self.inherited().iter().position(|(known, _)| known == name).map(Subject::Inherited))
    }

    fn expr(&self, subject: Subject) -> &'a Expr {
        let module = &self.loaded.module;
        match subject {
            Subject::Fact(position) => &module.facts[position].statement,
            Subject::Inherited(position) => &module.defs[module.inherited[position].def].body,
        }
    }

    /// Whether a formula is confirmed as written, without extra premises.
    fn is_confirmed(&self, subject: Subject) -> bool {
        matches!(self.outcomes.get(&subject), Some(Ok(premises)) if premises.is_empty())
    }

    /// Translates state predicates of the certificate and splits them into conjuncts, named by the
    /// predicate's text.
    fn state_predicates(&mut self, texts: &[String], is_always: bool) -> Result<Vec<Part>, String> {
        let mut parts = Vec::new();
        for text in texts {
            let predicate = as_formula(formula(self.loaded, &mut self.translator, text, &[])?);
            if predicate.level > Level::State {
                return Err(format!("`{text}` is not a state predicate"));
            }
            let named = |part| Part { name: format!("({text})"), is_always, ..part };
            parts.extend(conjuncts("", &predicate).into_iter().map(named));
        }
        Ok(parts)
    }

    /// Whether a query with a small budget derives `FALSE` from the premises and the known facts about
    /// constants.
    ///
    /// Added assumptions often state that a set is finite, so the query also knows that the supersets of
    /// `Nat`, `Int` and `STRING` are not.
    fn is_contradictory(&mut self, mut premises: Vec<Part>) -> bool {
        struct Everything;
        impl Advisor for Everything {
            fn attempts(&self, goal: &GoalView<'_>) -> Vec<Attempt> {
                let is_used = |it: &Hypothesis| it.role != Role::Axiom || it.name == "axiom SubsetFinite";
                let using =
                    goal.hypotheses.iter().filter(|it| is_used(it)).map(|it| it.name.clone()).collect();
                vec![Attempt { using, depth: [10, 10], rlimit: 100_000, ..Attempt::default() }]
            }
        }
        let part = |formula| Part { name: String::new(), is_always: false, formula };
        let is_infinite = |set| not(&unary(Op::IsFinite, &Term::leaf(Op::Set(set))));
        premises.extend([SetOp::Nat, SetOp::Int, SetOp::Strings].map(is_infinite).map(part));
        let conclusions = vec![part(truth(false))];
        let goals =
            rules::deduction(&Statement { premises, conclusions, ..Statement::default() }, &self.known);
        self.discharger.discharge(&goals, &Everything, &mut |_, _| Err(String::new())).open.is_empty()
    }
}

/// Whether a fact holds without a proof: it is an assumption, an axiom or an `OMITTED` theorem.
fn is_assumed(fact: &resolved::Fact) -> bool {
    fact.kind != FactKind::Theorem || matches!(fact.proof, Proof::Omitted(_))
}

/// Translates a formula of the certificate. Each of its parameters is the last constant of that name in
/// `scope`, apart from final underscores. Several parameters of one name are the last several, in order.
fn formula(
    loaded: &Loaded,
    translator: &mut Translator<'_>,
    text: &str,
    scope: &[Term],
) -> Result<Term, String> {
    let id = *loaded.formulas.get(text).ok_or_else(|| format!("the formula `{text}` is not loaded"))?;
    let (mut unused, mut args) = (scope.to_vec(), Vec::new());
    for param in translator.parameters(id).iter().rev() {
        let name = name_of(param).trim_end_matches('_');
        let found = unused.iter().rposition(|known| name_of(known).trim_end_matches('_') == name);
        args.insert(0, unused.remove(found.ok_or_else(|| format!("`{name}` is not a bound variable here"))?));
    }
    translator.body(id, &args)
}
