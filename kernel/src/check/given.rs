//! All that is known before the first step: the facts that a module assumes, its theorems with written proofs, and
//! the axioms.

use std::collections::BTreeSet;

use lang::ids::Id;
use lang::resolved::{self, DefId, Module};

use super::{LoadError, is_assumed};
use crate::load::{self, Loaded, Source};
use crate::logic::{and, as_formula, equal, forall, member, not, unary};
use crate::rules::{Hypothesis, Role, Statement};
use crate::term::{Op, SetOp, Symbol, Term};
use crate::translate::Translator;

/// The positions of the theorems that [`crate::proofs`] has proved. They are about the module as it is written.
pub(super) fn written_theorems(source: &Source, module: &Module) -> BTreeSet<usize> {
    if !source.keeps_theorems(module) {
        return BTreeSet::new();
    }
    (0..module.facts.len())
        .filter(|position| source.has_written_proof(module, &module.facts[*position]))
        .collect()
}

/// The statements of the assumed facts and of the `proved` ones, and the axiom for model values.
pub(super) fn statements(
    loaded: &Loaded,
    proved: &BTreeSet<usize>,
    translator: &mut Translator<'_>,
) -> Result<Vec<Statement>, LoadError> {
    let mut known = Vec::new();
    for (position, fact) in loaded.module.facts.iter().enumerate() {
        if !is_assumed(fact) && !proved.contains(&position) {
            continue;
        }
        if let Some(text) = loaded.assumptions.get(&fact.span.file)
            && fact.statement.level > resolved::Level::Constant
        {
            let message = format!("the assumption `{text}` is not about constants");
            return Err(LoadError { message, formulas: vec![text.clone()] });
        }

        // What cannot be translated exactly is left out, which can only lose proofs.
        let Ok(formula) = translator.closed(&fact.statement) else { continue };
        let Ok(mut statement) = Statement::new(&fact.name, &formula) else { continue };
        // The conclusions of a statement must hold without its fairness premises, which this fact may need.
        if !statement.fairness.is_empty() {
            statement.conclusions.clear();
        }
        statement.is_as_written = true;
        known.push(statement);
    }
    known.extend(Statement::new("model values", &model_values(&loaded.module)));
    Ok(known)
}

/// The axiom for the model values of a TLC configuration: they are distinct, and are not Booleans, numbers,
/// strings or functions.
fn model_values(module: &Module) -> Term {
    let symbol = |id| Op::Symbol(Symbol::Constant(Id::index(id)), module.constants[id].name.text[..].into());
    let mut others: Vec<Term> = [true, false].map(Op::Bool).map(Term::leaf).into();
    let mut facts = Vec::new();
    for value in module.model_values.iter().copied().map(symbol).map(Term::leaf) {
        facts.extend([SetOp::Int, SetOp::Strings].map(|set| not(&member(&value, &Term::leaf(Op::Set(set))))));
        facts.extend(others.iter().map(|other| not(&equal(&value, other))));
        facts.push(not(&unary(Op::IsFunction, &value)));
        others.push(value);
    }
    and(facts)
}

/// The definitions of [`crate::AXIOMS`], each for all values of its parameters.
pub(crate) fn axioms() -> Vec<Hypothesis> {
    let module = load::axioms();
    let mut translator = Translator::new(&module);
    let axiom = |id: DefId| {
        let params = translator.parameters(id);
        // An axiom is a pair of a formula and its triggers. A trigger that is a formula has become an `IF`.
        let record = translator.body(id, &params).ok().filter(|body| matches!(body.op, Op::Record(_)))?;
        let triggers = record.args[1]
            .args
            .iter()
            .map(|trigger| if trigger.op == Op::If { &trigger.args[0] } else { trigger });
        let parts = [as_formula(record.args[0].clone())].into_iter().chain(triggers.cloned());
        let formula = forall(&params, Term::new(Op::Trigger, parts.collect()));
        Some(Hypothesis { name: format!("axiom {}", module.defs[id].name), role: Role::Axiom, formula })
    };
    module.defs.ids().filter_map(axiom).collect()
}
