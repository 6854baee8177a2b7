//! Rewrites the prover's liveness proofs as tactics for the kernel.
//!
//! A proof assumes a behavior that violates the theorem (a `Violation`), and derives facts about its *tail*,
//! the states from some point on, until they are contradictory. A *tactic* is one step of such a proof. The
//! kernel derives the cases of the violating behavior, its suffixes and its fairness conditions from the
//! source, in the prover's order. A tactic refers to them by position, so a difference in that order loses
//! the confirmation and nothing else. The two may know different lemmas, so the conditions of each are counted apart.

use indexmap::IndexMap;
use kernel::certificate::{Tactic, TailRule};
use lang::ids::Id;
use lang::print_typed::expr_naming;
use lang::typed::{Binder, Expr, LocalId, Module};
use vcgen::decompose::Decomposition;
use vcgen::decompose::liveness::{
    Argument, Condition, ConditionArgument, ConditionUse, Direction, Order, Rank, Rule, Violation,
};

/// The tactics for all goals of the theorem with this index.
pub fn tactics(decomposition: &Decomposition, theorem: usize) -> Vec<Tactic> {
    let program = &decomposition.program;
    let mut all = Vec::new();
    for goal in decomposition.tree.liveness.iter().filter(|goal| goal.id.0 == theorem) {
        let Some(proof) = &goal.proof else { continue };
        // Two quantifiers may bind the same name. The kernel tells such parameters apart by their order.
        let mut fixed: Vec<(LocalId, String)> = Vec::new();
        for binder in &goal.violation.fixed {
            let mut name = format!("{}_", program.local(binder.local).name);
            while fixed.iter().any(|(_, taken)| *taken == name) {
                name.push('_');
            }
            fixed.push((binder.local, name));
        }
        let scope =
            Scope(proof.fixed.iter().copied().zip(fixed.iter().map(|(_, name)| name.clone())).collect());
        let fixed = fixed.into_iter().collect();
        let mut writer =
            Writer { module: &program.module, violation: &goal.violation, fixed, tactics: Vec::new() };
        writer.argument(&proof.argument, scope);
        all.extend(writer.tactics);
    }
    all
}

/// The names of the proof's locals that are in scope, outermost first.
#[derive(Clone)]
struct Scope(IndexMap<LocalId, String>);

impl Scope {
    /// Makes a text a formula of the certificate, with all names in scope as its parameters.
    fn close(&self, text: &str) -> String {
        let names: Vec<&str> = self.0.values().map(String::as_str).collect();
        if names.is_empty() { text.to_owned() } else { format!("LAMBDA {} : {text}", names.join(", ")) }
    }

    /// The key that orders the values of a variable in a direction.
    fn key(&self, name: &str, direction: Direction) -> String {
        match direction {
            Direction::Ascending => self.close(name),
            Direction::Descending => self.close(&format!("0 - {name}")),
        }
    }

    /// Declares a variable of a tactic, and returns its name.
    fn declare(&mut self, tactic: &mut Tactic, local: LocalId, domain: &str) -> String {
        let name = format!("v{}_", self.0.len());
        tactic.variables.push([name.clone(), self.close(domain)]);
        self.0.insert(local, name.clone());
        name
    }
}

struct Writer<'a> {
    module: &'a Module,
    violation: &'a Violation,
    /// The names of the Skolem constants of the violating behavior, which are numbered differently from those
    /// of the proof.
    fixed: IndexMap<LocalId, String>,
    tactics: Vec<Tactic>,
}

impl Writer<'_> {
    fn argument(&mut self, argument: &Argument, mut scope: Scope) {
        for rule in &argument.rules {
            let (name, tactic) = self.rule(rule, &mut scope);
            self.push(name, tactic);
        }
        let Some(cases) = &argument.cases else { return self.push("end", Tactic::default()) };
        self.push("cases", self.with_formula(Tactic::default(), TailRule::Cases, &cases.0, &scope));
        for argument in &cases.1 {
            self.argument(argument, scope.clone());
        }
    }

    /// Adds a tactic under the name that the prover gives to its obligations, so that their unsat cores are
    /// found.
    fn push(&mut self, name: &str, tactic: Tactic) {
        self.tactics.push(Tactic { name: format!("{name}{}", self.tactics.len() + 1), ..tactic });
    }

    fn rule(&self, rule: &Rule, scope: &mut Scope) -> (&'static str, Tactic) {
        let mut tactic = Tactic::default();
        match rule {
            Rule::Enter(position) => {
                let suffixes = &self.violation.suffixes;
                let n_before = suffixes.iter().take(*position).filter(|it| it.start.is_some()).count();
                let has_start = suffixes.get(*position).is_some_and(|it| it.start.is_some());
                let suffix = if has_start { n_before } else { usize::MAX };
                ("enter", Tactic { rule: TailRule::Enter(suffix), ..tactic })
            }
            Rule::Keep(predicate) => ("keep", self.with_formula(tactic, TailRule::Keep, predicate, scope)),
            Rule::Settle(rank) => ("settle", self.settle(rank, scope.clone())),
            Rule::Trap(usage, region) => {
                let mut scope = scope.clone();
                let tactic = self.condition(usage, TailRule::Trap, &mut scope);
                let formula = region.as_ref().map(|it| scope.close(&self.text(it, &scope.0)));
                ("trap", Tactic { formula, ..tactic })
            }
            Rule::Strong(usage) => ("strong", self.condition(usage, TailRule::Strong, &mut scope.clone())),
            Rule::StrongInOrder(usage, direction) => {
                let mut scope = scope.clone();
                let tactic = self.condition(usage, TailRule::Strong, &mut scope);
                let key = tactic.variables.first().map(|[name, _]| scope.key(name, *direction));
                ("strong", Tactic { key, ..tactic })
            }
            Rule::Fix(binder, predicate) => {
                self.declare(&mut tactic, binder, scope);
                ("fix", self.with_formula(tactic, TailRule::Fix, predicate, scope))
            }
            Rule::FixLeast(local, predicate) => {
                let name = scope.declare(&mut tactic, *local, "Nat");
                tactic.key = Some(scope.close(&name));
                ("fix", self.with_formula(tactic, TailRule::Fix, predicate, scope))
            }
        }
    }

    fn settle(&self, rank: &Rank, mut scope: Scope) -> Tactic {
        let mut tactic = Tactic::default();
        let names: Vec<String> =
            rank.binders.iter().map(|it| self.declare(&mut tactic, it, &mut scope)).collect();
        tactic.key = rank.precedence.zip(names.first()).map(|(direction, name)| scope.key(name, direction));
        let term = self.text(&rank.term, &scope.0);
        let (rule, term) = match &rank.order {
            Order::Truth => (TailRule::SettleTruth, term),
            Order::Natural => (TailRule::SettleNumber, term),
            Order::Shrinking => (TailRule::SettleSet, term),
            Order::Growing(bound) => {
                tactic.constants.push(scope.close(&self.text(bound, &scope.0)));
                (TailRule::SettleSet, term)
            }
        };
        Tactic { rule, formula: Some(scope.close(&term)), ..tactic }
    }

    /// A tactic with a variable for each argument of the fairness condition that ranges over all values.
    fn condition(&self, usage: &ConditionUse, rule: fn(usize) -> TailRule, scope: &mut Scope) -> Tactic {
        let conditions = &self.violation.conditions;
        let lemma = conditions.get(usage.condition).and_then(Condition::lemma);
        let position = conditions.iter().take(usage.condition).filter(|it| it.lemma() == lemma).count();
        let source = Some(lemma.map_or_default(|fact| self.module.facts[fact].name.clone()));

        let mut tactic = Tactic { rule: rule(position), source, ..Tactic::default() };
        let (mut names, mut values) = (self.fixed.clone(), Vec::new());
        let binders = self.violation.conditions.get(usage.condition).into_iter().flat_map(|it| &it.binders);
        for (binder, argument) in binders.zip(&usage.arguments) {
            let value = match argument {
                ConditionArgument::Every(local) => {
                    scope.declare(&mut tactic, *local, &self.domain(binder, &names))
                }
                ConditionArgument::One(term) => format!("({})", self.text(term, &scope.0)),
            };
            names.insert(binder.local, value.clone());
            values.push(value);
        }
        Tactic { constants: values.iter().map(|value| scope.close(value)).collect(), ..tactic }
    }

    fn with_formula(&self, tactic: Tactic, rule: TailRule, formula: &Expr, scope: &Scope) -> Tactic {
        Tactic { rule, formula: Some(scope.close(&self.text(formula, &scope.0))), ..tactic }
    }

    fn declare(&self, tactic: &mut Tactic, binder: &Binder, scope: &mut Scope) -> String {
        let domain = self.domain(binder, &scope.0);
        scope.declare(tactic, binder.local, &domain)
    }

    /// The domain of a variable. The kernel has no unbounded variables, so it gets no value for such a one.
    fn domain(&self, binder: &Binder, names: &IndexMap<LocalId, String>) -> String {
        binder.domain.as_ref().map_or_else(|| "{}".to_owned(), |it| self.text(it, names))
    }

    fn text(&self, expr: &Expr, names: &IndexMap<LocalId, String>) -> String {
        let name =
            |local: LocalId| names.get(&local).cloned().unwrap_or_else(|| format!("b{}_", local.index()));
        expr_naming(self.module, &name, expr)
    }
}
