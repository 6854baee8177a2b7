//! Model checks a theorem of the module itself on the configured model when it is not proved.
//!
//! Sound: a behavior of the configured model that satisfies `A` and violates `B` refutes `A => B`.

use lang::ast::{self, ExprKind, Name, OperatorDef, Statement, Unit, UnitKind};
use lang::config::Config;
use lang::diag::Diagnostic;
use lang::typed::Fact;

use super::{ConfiguredModel, ParsedSpec, backend};
use crate::attempt::Solving;

/// The violation of a theorem in the configured model, with its trace, if a brief model check finds one.
pub(super) fn find_violation(
    model: &ConfiguredModel,
    fact: &Fact,
    solving: &Solving<'_>,
) -> Option<Vec<Diagnostic>> {
    let (spec, config) = as_model(model.shared.spec.clone(), &model.configuration().config, fact)?;
    let mut diagnostics = backend::refute(&spec, &config, solving)?;
    diagnostics.first_mut()?.message = format!("theorem `{}` is violated in the configured model", fact.name);
    Some(diagnostics)
}

/// A module and a configuration whose specification is the premise of a theorem, which may be a configured
/// property.
pub(super) fn model_of(spec: &ParsedSpec, base: &Config, fact: &Fact) -> Option<(ParsedSpec, Config)> {
    if base.invariants.iter().chain(&base.properties).any(|name| name.text == fact.name) {
        return Some((spec.clone(), base.clone()));
    }
    as_model(spec.clone(), base, fact).filter(|(_, config)| config.specification.is_some())
}

/// A module and a configuration that check only one theorem, with the constants and constraints of `base`.
pub(super) fn as_model(mut spec: ParsedSpec, base: &Config, fact: &Fact) -> Option<(ParsedSpec, Config)> {
    let statement = statement(&spec.root, fact)?;
    let is_temporal = is_temporal(&spec, fact);
    let mut config = Config {
        bindings: base.bindings.clone(),
        check_deadlock: Some((false, fact.span)),
        ..Config::default()
    };
    let mut define = |text: String, body: &ast::Expr| {
        let name = Name { text, span: body.span };
        let def = OperatorDef { name: name.clone(), params: Vec::new(), body: body.clone() };
        spec.root.units.push(Unit { kind: UnitKind::Operator(def), local: false, span: body.span });
        name
    };
    if let ExprKind::Infix { operator, left, right } = &*statement.kind
        && operator.text == "=>"
        && is_temporal
    {
        config.specification = Some(define(format!("{} (premise)", fact.name), left));
        config.properties.push(define(format!("{} (conclusion)", fact.name), right));
        config.constraints.clone_from(&base.constraints);
        config.action_constraints.clone_from(&base.action_constraints);
    } else {
        let assume = ast::Assume { name: None, body: statement.clone(), axiom: false };
        spec.root.units.push(Unit { kind: UnitKind::Assume(assume), local: false, span: statement.span });
    }
    Some((spec, config))
}

/// Whether a theorem is about states rather than constants alone.
fn is_temporal(spec: &ParsedSpec, fact: &Fact) -> bool {
    let ParsedSpec { root, library, .. } = spec;
    let module = lang::resolve::resolve(root, library, lang::resolve::UnparsedNames::default()).value;
    module
        .facts
        .iter()
        .any(|it| it.name == fact.name && it.statement.level == lang::resolved::Level::Temporal)
}

/// The statement of a theorem that the root module states as a formula.
fn statement(root: &ast::Module, fact: &Fact) -> Option<ast::Expr> {
    root.units.iter().find_map(|unit| {
        let UnitKind::Theorem(theorem) = &unit.kind else { return None };
        let Statement::Formula(formula) = &theorem.statement else { return None };
        let is_it = match &theorem.name {
            Some(name) => name.text == fact.name,
            None => {
                unit.span.file == fact.span.file
                    && (unit.span.start..unit.span.end).contains(&fact.span.start)
            }
        };
        is_it.then(|| formula.clone())
    })
}
