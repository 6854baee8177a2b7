//! Tests theorems against the untyped semantics of TLA+, in random models of a module's assumptions where
//! unspecified values can be of any kind.
//!
//! Invariant: a reported counterexample is a model of all assumptions in which the theorem is false. Finding
//! none proves nothing.

pub mod claims;
pub mod evaluate;
pub mod leaks;
mod make;
pub mod value;
pub mod world;

use std::collections::BTreeSet;
use std::fmt::Write as _;
use std::panic::resume_unwind;
use std::path::PathBuf;
use std::thread;

use lang::ast;
use lang::resolve::{Lost, resolve};
use lang::resolved::{Expr, ExprKind, Module};
use lang::typed::{self, FactKind};

use self::evaluate::{Evaluator, Moment};
use self::value::{Open, Value};
use self::world::World;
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
    said: Vec<Said>,
}

/// An implicit assumption about the sort of a constant or variable.
#[derive(Debug)]
struct Said {
    statement: Expr,
    /// The theorems that need it.
    theorems: Vec<String>,
}

/// The result of a counterexample search for one theorem.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub struct Look {
    /// Number of sampled models that satisfy all assumptions.
    pub n_worlds: usize,
    /// How many of these also satisfy the theorem's premises.
    pub n_met: usize,
    /// Number of models in which the evaluator decided the theorem.
    pub n_told: usize,
    /// The reason for the last undecided evaluation.
    pub open: Option<&'static str>,
    /// A description of a model in which the theorem is false.
    pub refutation: Option<String>,
}

impl Untyped {
    /// Resolves a parsed module with its imports.
    pub fn new(root: &ast::Module, library: &[ast::Module]) -> Self {
        let module = resolve(root, library, Lost::default()).value;
        let words = words(&module);
        Self { module, words, said: Vec::new() }
    }

    /// Loads a module with the sort assumptions that its report lists. Each is appended as a definition, so
    /// that its names are resolved in the module.
    pub fn with_sorts(text: &str, typed: &typed::Module, folders: &[PathBuf]) -> Self {
        let (body, end) = text.split_at(text.rfind("\n====").unwrap_or(text.len()));
        let mut said = body.to_owned();
        for (number, own) in typed.assumed_sorts.iter().enumerate() {
            let _ = write!(said, "\n{}{number} == {}", Self::SAID, own.statement);
        }
        let front = read("Example.pax", &format!("{said}{end}"), folders);
        let mut untyped = Self::new(&front.ast, &front.library);
        for (number, own) in typed.assumed_sorts.iter().enumerate() {
            let name = format!("{}{number}", Self::SAID);
            let def = untyped.module.defs.iter().find(|def| def.name == name);
            let statement =
                def.unwrap_or_else(|| panic!("`{}` cannot be resolved in\n{said}", own.statement)).body.clone();
            let theorems = own.theorems.iter().map(|fact| typed.facts[*fact].name.clone()).collect();
            untyped.said.push(Said { statement, theorems });
        }
        untyped
    }

    /// Name prefix of the definitions that hold the sort assumptions.
    const SAID: &str = "SortSaidByReport";

    /// Searches for a model in which a theorem is false.
    pub fn look(&self, theorem: &str, n_worlds: usize, n_states: usize, seed: u64) -> Look {
        // Recursive definitions nest deeply, and the stack of a test's thread is small.
        thread::scope(|scope| {
            let work = || self.look_here(theorem, n_worlds, n_states, seed);
            let thread = thread::Builder::new().stack_size(STACK_BYTES).spawn_scoped(scope, work);
            thread.expect("a thread").join().unwrap_or_else(|panic| resume_unwind(panic))
        })
    }

    fn look_here(&self, theorem: &str, n_worlds: usize, n_states: usize, seed: u64) -> Look {
        let mut look = Look::default();
        let Some(theorem) = self.module.facts.iter().rfind(|fact| fact.name == theorem) else { return look };
        // Without variables, all states are the same.
        let n_states = if self.module.variables.is_empty() { 1 } else { n_states };
        let assumed = self.module.facts.iter().filter(|fact| fact.kind != FactKind::Theorem);
        let said = self.said.iter().filter(|said| said.theorems.contains(&theorem.name));
        let said = said.map(|said| &said.statement);
        let assumed: Vec<&Expr> = assumed.map(|fact| &fact.statement).chain(said).collect();
        // An assumption about a variable applies to both the current and the next state.
        let moments = [Moment::FIRST, Moment::FIRST.next()];
        for number in 0..n_worlds {
            let seed = seed.wrapping_mul(0x9e37_79b9_7f4a_7c15).wrapping_add(number as u64);
            let Ok(world) = World::new(&self.module, &self.words, n_states, seed) else { continue };
            let mut evaluator = Evaluator::new(&self.module, world);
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
            evaluator.world.complete();
            if assumed.iter().any(|fact| moments.iter().any(|at| evaluator.ask(fact, *at) != Ok(true))) {
                continue;
            }
            look.n_worlds += 1;
            look.n_met += usize::from(premise.is_none_or(|it| evaluator.ask(it, Moment::FIRST) == Ok(true)));
            let told = evaluator.ask(&theorem.statement, Moment::FIRST);
            look.n_told += usize::from(told.is_ok());
            look.open = told.err().map(|Open(why)| why).or(look.open);
            if told == Ok(false) {
                look.refutation = Some(evaluator.world.describe(&self.module));
                break;
            }
        }
        look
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
