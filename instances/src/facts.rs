//! Evaluates the facts about constants on the configured model.
//!
//! The model checker evaluates each conjunct separately, from the user's source. So the test does not depend on
//! sorts or on any proof rule, and a conjunct that has no value hides no other.

use std::collections::BTreeSet;

use checker::{Model, Named, Task, Value};
use lang::config::Config;
use lang::diag::{Code, Diagnostic};
use lang::resolved::{self, ExprKind, Level};
use lang::source::Span;
use lang::typed::alpha::Key;
use lang::typed::{FactKind, Time};
use project::load::import_core_modules;
use project::model_check::{self, EVALUATION_STEPS, Prepared};

use crate::{ConfiguredModel, ParsedSpec, backend};

/// The results of testing facts.
#[derive(Debug, Default)]
pub struct FactTests {
    /// The facts that are false of the model.
    pub false_facts: Vec<FalseFact>,
    /// The names of the facts of which some conjunct could not be evaluated.
    pub untested: BTreeSet<String>,
    /// The error that has kept all facts from being evaluated.
    pub error: Option<String>,
}

/// A fact that is false of the configured model.
#[derive(Debug)]
pub struct FalseFact {
    /// Its name.
    pub name: String,
    /// The specification that it was derived from; `None` for a fact about constants.
    pub specification: Option<Key>,
    /// The error, with the state that shows it.
    pub diagnostic: Diagnostic,
}

impl ConfiguredModel {
    /// Tests the assumptions and axioms of the module, as `confirm` does.
    pub fn test_assumptions(&self) -> FactTests {
        let mut tests = FactTests::default();
        let is_assumed = |fact: &resolved::Fact| fact.kind != FactKind::Theorem;
        test_constant_facts(&self.shared.spec, &self.family_config(), &is_assumed, &mut tests);
        tests
    }

    /// Evaluates added assumptions, in the scope of the module as the family binds it.
    pub fn evaluate_in_module(&self, formulas: &[String]) -> Vec<Option<bool>> {
        let ParsedSpec { mut sources, mut root, mut library } = self.shared.spec.clone();
        import_core_modules(&mut sources, &mut root, &mut library);
        let values = model_check::evaluate_added_assumptions(
            &mut sources,
            &root,
            &library,
            &self.family_config(),
            formulas,
        );
        values
            .into_iter()
            .map(|value| if let Ok(Value::Bool(truth)) = value { Some(truth) } else { None })
            .collect()
    }
}

/// Evaluates the selected facts about constants. A lemma that cannot be evaluated is not named, since it is proved.
pub fn test_constant_facts(
    spec: &ParsedSpec,
    config: &Config,
    is_due: &dyn Fn(&resolved::Fact) -> bool,
    tests: &mut FactTests,
) {
    let conjuncts = match evaluate_conjuncts(spec, config, is_due) {
        Ok(conjuncts) => conjuncts,
        Err(reason) => {
            tests.error = Some(reason);
            return;
        }
    };

    for Conjunct { fact: name, kind, span, truth, .. } in conjuncts {
        match truth {
            Some(true) => {}
            Some(false) if tests.false_facts.iter().any(|known| known.name == name) => {}
            Some(false) => {
                let help = if kind == FactKind::Theorem {
                    PROVER_FAULT
                } else {
                    "change it or the configuration: a proof that assumes it does not cover this model"
                };
                let message = format!("`{name}` is false of the configured model");
                let diagnostic = Diagnostic::error(Code("false-fact"), message, span, "false").help(help);
                tests.false_facts.push(FalseFact { name, specification: None, diagnostic });
            }
            None => tests.untested.extend((kind != FactKind::Theorem).then_some(name)),
        }
    }
}

/// A conjunct of a fact, evaluated on the constants of a model.
pub struct Conjunct {
    /// The name of the fact.
    pub fact: String,
    kind: FactKind,
    span: Span,
    /// Its value, if it has one.
    pub truth: Option<bool>,
    /// The constants and definitions that it depends on.
    pub names: BTreeSet<String>,
}

/// Evaluates each conjunct of the selected facts. The error is one of name resolution.
pub fn evaluate_conjuncts(
    spec: &ParsedSpec,
    config: &Config,
    is_due: &dyn Fn(&resolved::Fact) -> bool,
) -> Result<Vec<Conjunct>, String> {
    let Prepared { module, settings } = backend::prepare(spec, config)?;

    let (mut evaluated, mut about_states, mut constants) = (Vec::new(), Vec::new(), Vec::new());
    for fact in
        module.facts.iter().filter(|it| is_due(it) && !settings.standard_files.contains(&it.span.file))
    {
        let conjunct = |formula: &resolved::Expr| Conjunct {
            fact: fact.name.clone(),
            kind: fact.kind,
            span: if formula.span.file == fact.span.file { formula.span } else { fact.span },
            truth: None,
            names: names_in(&module, formula),
        };
        if fact.statement.level > Level::Constant {
            about_states.push(conjunct(&fact.statement));
            continue;
        }
        for formula in conjuncts(&module, &fact.statement) {
            evaluated.push(conjunct(&formula));
            constants.push(Named { name: fact.name.clone(), formula });
        }
    }

    let model = Model::new(module, Task { constants, ..Task::default() }, &settings);
    for (conjunct, value) in evaluated.iter_mut().zip(model.evaluate_constants(EVALUATION_STEPS)) {
        conjunct.truth = if let Ok(Value::Bool(truth)) = value { Some(truth) } else { None };
    }
    evaluated.extend(about_states);
    Ok(evaluated)
}

/// The names of the constants and definitions that a formula depends on.
fn names_in(module: &resolved::Module, formula: &resolved::Expr) -> BTreeSet<String> {
    let (mut names, mut pending, mut seen) = (BTreeSet::new(), vec![formula], BTreeSet::new());
    while let Some(next) = pending.pop() {
        if let ExprKind::Constant(id, _) = next.kind {
            names.insert(module.constants[id].name.text.clone());
        } else if let ExprKind::Apply(id, ..) = next.kind
            && seen.insert(id)
        {
            names.insert(module.defs[id].name.clone());
            pending.push(&module.defs[id].body);
        }
        next.kind.for_each_child(|child| pending.push(child));
    }
    names
}

/// The help of an error that a proved fact is false.
pub const PROVER_FAULT: &str = "an assumption that could not be evaluated is false of the model, or this is a bug \
                            in paxprove; please report it";

/// The conjuncts of a formula, through definitions without parameters.
#[expect(clippy::wildcard_enum_match_arm, reason = "other formulas are not split")]
pub fn conjuncts(module: &resolved::Module, formula: &resolved::Expr) -> Vec<resolved::Expr> {
    let (mut found, mut pending, mut unfolded) = (Vec::new(), vec![formula], BTreeSet::new());
    while let Some(next) = pending.pop() {
        match &next.kind {
            ExprKind::And(items) => pending.extend(items.iter().rev()),
            ExprKind::Apply(id, args, Time::Now) if args.is_empty() && unfolded.insert(*id) => {
                pending.push(&module.defs[*id].body);
            }
            _ => found.push(next.clone()),
        }
    }
    found
}
