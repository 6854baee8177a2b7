//! Tests theorems against the untyped semantics of TLA+, in random models of a module's assumptions where
//! unspecified values can be of any kind.
//!
//! Invariant: a reported counterexample is a model of all assumptions in which the theorem is false. Finding
//! none proves nothing.

pub mod claims;
pub mod evaluate;
mod generate;
pub mod leaks;
pub mod model;
pub mod value;

use std::collections::BTreeSet;
use std::fmt::Write as _;
use std::panic::resume_unwind;
use std::path::PathBuf;
use std::thread;

use lang::ast;
use lang::resolve::{UnparsedNames, resolve};
use lang::resolved::{Expr, ExprKind, Module};
use lang::typed::{self, FactKind};

use self::evaluate::{Evaluator, Moment};
use self::model::UntypedModel;
use self::value::{Undecided, Value};
use crate::read;

/// Stack size of the evaluation thread.
const STACK_BYTES: usize = 256 << 20;

/// A module prepared for untyped evaluation.
#[derive(Debug)]
pub struct Untyped {
    module: Module,
    /// The strings, numbers and field names that it mentions.
    words: Vec<Value>,
    /// Its implicit sort assumptions.
    sort_assumptions: Vec<SortAssumption>,
}

/// An implicit assumption about the sort of a constant or variable.
#[derive(Debug)]
struct SortAssumption {
    statement: Expr,
    /// The theorems that need it.
    theorems: Vec<String>,
}

/// The result of a counterexample search for one theorem.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub struct SearchOutcome {
    /// Number of sampled models that satisfy all assumptions.
    pub n_models: usize,
    /// How many of these also satisfy the theorem's premises.
    pub n_premises_true: usize,
    /// Number of models in which the evaluator decided the theorem.
    pub n_decided: usize,
    /// The reason for the last undecided evaluation.
    pub undecided_reason: Option<&'static str>,
    /// A description of a model in which the theorem is false.
    pub refutation: Option<String>,
}

impl Untyped {
    /// Resolves a parsed module with its imports.
    pub fn new(root: &ast::Module, library: &[ast::Module]) -> Self {
        let module = resolve(root, library, UnparsedNames::default()).value;
        let words = words(&module);
        Self { module, words, sort_assumptions: Vec::new() }
    }

    /// Loads a module with the sort assumptions that its report lists. Each is appended as a definition, so
    /// that its names are resolved in the module.
    pub fn with_sorts(text: &str, typed: &typed::Module, folders: &[PathBuf]) -> Self {
        let (body, end) = text.split_at(text.rfind("\n====").unwrap_or(text.len()));
        let mut extended = body.to_owned();
        for (number, assumption) in typed.implicit_assumptions.iter().enumerate() {
            let _ = write!(extended, "\n{}{number} == {}", Self::ASSUMPTION_PREFIX, assumption.statement);
        }
        let problem = read("Example.pax", &format!("{extended}{end}"), folders);
        let mut untyped = Self::new(&problem.problem.ast, &problem.problem.library);
        for (number, assumption) in typed.implicit_assumptions.iter().enumerate() {
            let name = format!("{}{number}", Self::ASSUMPTION_PREFIX);
            let def = untyped.module.defs.iter().find(|def| def.name == name);
            let statement = def
                .unwrap_or_else(|| panic!("`{}` cannot be resolved in\n{extended}", assumption.statement))
                .body
                .clone();
            let theorems = assumption.theorems.iter().map(|fact| typed.facts[*fact].name.clone()).collect();
            untyped.sort_assumptions.push(SortAssumption { statement, theorems });
        }
        untyped
    }

    /// Name prefix of the definitions that hold the sort assumptions.
    const ASSUMPTION_PREFIX: &str = "SortSaidByReport";

    /// Searches for a model in which a theorem is false, among `n_worlds` random models, each with a behavior
    /// of `n_states` states.
    pub fn find_counterexample(
        &self,
        theorem: &str,
        n_worlds: usize,
        n_states: usize,
        seed: u64,
    ) -> SearchOutcome {
        // Recursive definitions nest deeply, and the stack of a test's thread is small.
        thread::scope(|scope| {
            let work = || self.search_models(theorem, n_worlds, n_states, seed);
            let thread = thread::Builder::new().stack_size(STACK_BYTES).spawn_scoped(scope, work);
            thread.expect("a thread").join().unwrap_or_else(|panic| resume_unwind(panic))
        })
    }

    fn search_models(&self, theorem: &str, n_worlds: usize, n_states: usize, seed: u64) -> SearchOutcome {
        let mut outcome = SearchOutcome::default();
        let Some(theorem) = self.module.facts.iter().rfind(|fact| fact.name == theorem) else {
            return outcome;
        };
        // Without variables, all states are the same.
        let n_states = if self.module.variables.is_empty() { 1 } else { n_states };
        let assumed = self.module.facts.iter().filter(|fact| fact.kind != FactKind::Theorem);
        let assumptions =
            self.sort_assumptions.iter().filter(|assumptions| assumptions.theorems.contains(&theorem.name));
        let assumptions = assumptions.map(|assumptions| &assumptions.statement);
        let assumed: Vec<&Expr> = assumed.map(|fact| &fact.statement).chain(assumptions).collect();
        // An assumption about a variable applies to both the current and the next state.
        let moments = [Moment::FIRST, Moment::FIRST.next()];
        for number in 0..n_worlds {
            let seed = seed.wrapping_mul(0x9e37_79b9_7f4a_7c15).wrapping_add(number as u64);
            let Ok(model) = UntypedModel::new(&self.module, &self.words, n_states, seed) else { continue };
            let mut evaluator = Evaluator::new(&self.module, model);
            for fact in &assumed {
                for at in moments {
                    evaluator.make_true(fact, at);
                }
            }
            let premise = if let ExprKind::Implies(premise, _) = &theorem.statement.kind {
                Some(premise)
            } else {
                None
            };
            if let Some(premise) = premise {
                evaluator.make_true(premise, Moment::FIRST);
            }
            evaluator.model.complete();
            if assumed
                .iter()
                .any(|fact| moments.iter().any(|at| evaluator.evaluate_formula(fact, *at) != Ok(true)))
            {
                continue;
            }
            outcome.n_models += 1;
            outcome.n_premises_true += usize::from(
                premise.is_none_or(|it| evaluator.evaluate_formula(it, Moment::FIRST) == Ok(true)),
            );
            let truth = evaluator.evaluate_formula(&theorem.statement, Moment::FIRST);
            outcome.n_decided += usize::from(truth.is_ok());
            outcome.undecided_reason = truth.err().map(|Undecided(why)| why).or(outcome.undecided_reason);
            if truth == Ok(false) {
                outcome.refutation = Some(evaluator.model.describe(&self.module));
                break;
            }
        }
        outcome
    }
}

/// Collects the strings, numbers and field names of a module.
fn words(module: &Module) -> Vec<Value> {
    #[expect(clippy::wildcard_enum_match_arm, reason = "other forms contain no literals")]
    fn look(expr: &Expr, found: &mut BTreeSet<Value>) {
        match &expr.kind {
            ExprKind::Str(text) => {
                found.insert(Value::Text(text.clone()));
            }
            ExprKind::Int(number) => {
                found.extend(i64::try_from(*number).ok().map(Value::Number));
            }
            ExprKind::Field(_, name) | ExprKind::FieldUpdate(_, name, _) => {
                found.insert(Value::text(&name.text));
            }
            ExprKind::Record(fields) | ExprKind::RecordSet(fields) => {
                found.extend(fields.iter().map(|(name, _)| Value::text(&name.text)));
            }
            _ => {}
        }
        expr.kind.for_each_child(|child| look(child, found));
    }
    let mut found = BTreeSet::from([Value::text("x")]);
    module.defs.iter().for_each(|def| look(&def.body, &mut found));
    module.facts.iter().for_each(|fact| look(&fact.statement, &mut found));
    found.into_iter().filter(|word| *word != Value::text("")).collect()
}
