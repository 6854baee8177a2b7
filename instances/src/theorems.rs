//! Model checks a theorem of the module itself on the configured model when it is not proved.
//!
//! Sound: a behavior of the configured model that satisfies `A` and violates `B` refutes `A => B`.

use lang::ast::{self, ExprKind, Name, OperatorDef, Statement, Unit, UnitKind};
use lang::config::Config;
use lang::diag::Diagnostic;
use lang::resolve::{UnparsedNames, resolve};
use lang::resolved::Level;
use lang::source::Span;
use lang::typed::Fact;
use resources::Resources;

use crate::{ConfiguredModel, ParsedSpec, backend};

/// The end of the name of the property that checks the conclusion of a theorem.
const CONCLUSION: &str = " (conclusion)";

/// The violation of a theorem in the configured model, with its trace, if a brief model check finds one.
pub fn find_violation(model: &ConfiguredModel, fact: &Fact, resources: &Resources<'_>) -> Option<Diagnostic> {
    let (spec, config) = as_model(model.shared.spec.clone(), &model.configuration().config, fact)?;
    let found = backend::refute(&spec, &config, resources)?.into_iter().next()?;
    Some(Diagnostic {
        message: format!("theorem `{}` is violated in the configured model", fact.name),
        ..found
    })
}

/// A module and a configuration whose specification is the premise of a theorem, which may be a configured
/// property.
pub fn model_of(spec: &ParsedSpec, base: &Config, fact: &Fact) -> Option<(ParsedSpec, Config)> {
    if is_configured(base, fact) {
        return Some((spec.clone(), base.clone()));
    }
    as_model(spec.clone(), base, fact).filter(|(_, config)| config.specification.is_some())
}

/// A model whose specification is `A /\ B`, for a theorem `A => (B => C)`.
pub struct ModelOfPremises {
    /// The module, with a definition of that specification.
    pub spec: ParsedSpec,
    /// The configuration that names it.
    pub config: Config,
    /// The conjuncts of its specification.
    premises: Vec<Span>,
}

impl ModelOfPremises {
    /// Whether the formula at this place is a part of the specification.
    pub fn includes(&self, formula: Span) -> bool {
        self.premises.iter().any(|premise| premise.encloses(formula))
    }
}

/// Like [`model_of`], with all premises that follow each other. There is no result for a theorem with only one.
pub fn model_of_premises(spec: &ParsedSpec, base: &Config, fact: &Fact) -> Option<ModelOfPremises> {
    let is_property = base.properties.iter().any(|name| name.text == fact.name);
    if is_replaced(base, &fact.name) {
        return None;
    }
    let formula_in =
        |module| if is_property { exported_definition(module, &fact.name) } else { statement(module, fact) };
    let (owner, whole) = extended_modules(&spec.root, &spec.library)
        .into_iter()
        .find_map(|module| Some((module, formula_in(module)?)))?;

    // The first premise of a configured property is the configured specification.
    let mut items = Vec::new();
    let mut conclusion = whole.clone();
    // The condition in `\A n \in Node : Correct(n) => ...` is no premise of the whole theorem.
    while ((items.is_empty() && !is_property) || !is_quantified(owner, base, &conclusion))
        && let Some((premise, rest)) = implication(owner, base, &conclusion)
    {
        items.push(premise);
        conclusion = rest;
    }
    if items.len() + usize::from(is_property) < 2 {
        return None;
    }

    let premises = items.iter().map(|item| item.span).collect();
    let conjunction =
        |items| ast::Expr { kind: ExprKind::Junction { conjunction: true, items }.into(), span: whole.span };
    let (mut model, mut config) = model_of(spec, base, fact)?;
    let mut all = define(&mut model, &owner.name, format!("{} (premises)", fact.name), &conjunction(items));
    if is_property {
        let reference = |name: Name| ast::Expr { span: name.span, kind: ExprKind::Name(name).into() };
        let both = conjunction(vec![reference(config.specification?), reference(all)]);
        all = define(&mut model, &spec.root.name, format!("{} (specification)", fact.name), &both);
    }
    config.specification = Some(all);
    Some(ModelOfPremises { spec: model, config, premises })
}

/// Appends a definition to a module. A formula must stay in its own module, whose `LOCAL` names it may use.
fn define(spec: &mut ParsedSpec, owner: &Name, name: String, body: &ast::Expr) -> Name {
    let name = Name { text: name, span: body.span };
    let def = OperatorDef { name: name.clone(), params: Vec::new(), body: body.clone() };
    module_mut(spec, owner).units.push(Unit { kind: UnitKind::Operator(def), local: false, span: body.span });
    name
}

fn module_mut<'s>(spec: &'s mut ParsedSpec, name: &Name) -> &'s mut ast::Module {
    let is_root = spec.root.name.text == name.text;
    let extended = spec.library.iter_mut().find(|module| !is_root && module.name.text == name.text);
    extended.unwrap_or(&mut spec.root)
}

/// The body of the definition of a name that the module exports.
fn exported_definition(module: &ast::Module, name: &str) -> Option<ast::Expr> {
    definition(module, name, |unit| !unit.local).cloned()
}

/// The body of the definition of a name, if its unit passes a test.
fn definition<'m>(
    module: &'m ast::Module,
    name: &str,
    is_wanted: impl Fn(&Unit) -> bool,
) -> Option<&'m ast::Expr> {
    module.units.iter().find_map(|unit| {
        let UnitKind::Operator(def) = &unit.kind else { return None };
        (def.name.text == name && is_wanted(unit)).then_some(&def.body)
    })
}

fn is_replaced(config: &Config, name: &str) -> bool {
    config.bindings.iter().any(|binding| binding.name.text == name)
}

fn is_configured(config: &Config, fact: &Fact) -> bool {
    config.invariants.iter().chain(&config.properties).any(|name| name.text == fact.name)
}

/// Whether a formula is a quantifier, through definitions and parentheses.
#[expect(clippy::wildcard_enum_match_arm, reason = "other formulas are not quantifiers")]
fn is_quantified(root: &ast::Module, base: &Config, formula: &ast::Expr) -> bool {
    match &*formula.kind {
        ExprKind::Paren(inner) => is_quantified(root, base, inner),
        ExprKind::Name(name) => {
            definition_before(root, base, name).is_some_and(|body| is_quantified(root, base, body))
        }
        ExprKind::Quantifier { .. } => true,
        _ => false,
    }
}

/// The reason why [`model_of`] has no result.
pub fn no_model(theorem: &Fact) -> String {
    format!("`{}` is not stated as `Spec => Property` in this module", theorem.name)
}

/// A module and a configuration that check only one theorem, with the constants and constraints of `base`.
pub fn as_model(mut spec: ParsedSpec, base: &Config, fact: &Fact) -> Option<(ParsedSpec, Config)> {
    let (owner, statement) = extended_modules(&spec.root, &spec.library)
        .into_iter()
        .find_map(|module| Some((module, statement(module, fact)?)))?;
    let implication = implication(owner, base, &statement).filter(|_| is_temporal(&spec, fact));
    let owner = owner.name.clone();
    let mut config = Config {
        bindings: base.bindings.clone(),
        check_deadlock: Some((false, fact.span)),
        ..Config::default()
    };
    if let Some((premise, conclusion)) = implication {
        config.specification = Some(define(&mut spec, &owner, format!("{} (premise)", fact.name), &premise));
        config.properties.push(define(&mut spec, &owner, format!("{}{CONCLUSION}", fact.name), &conclusion));
        config.constraints.clone_from(&base.constraints);
        config.action_constraints.clone_from(&base.action_constraints);
    } else {
        let assume = ast::Assume { name: None, body: statement.clone(), axiom: false };
        spec.root.units.push(Unit { kind: UnitKind::Assume(assume), local: false, span: statement.span });
    }
    Some((spec, config))
}

/// Whether an invariant or a property of a configuration from [`model_of`] checks this theorem.
pub fn is_property_of(name: &str, fact: &Fact) -> bool {
    name.trim_suffix(CONCLUSION) == fact.name
}

/// The premise and the conclusion of a formula `A => B`, through definitions and parentheses. `\A x : A => B` is read
/// as `A => \A x : B`, which has an unknown name unless the two are equivalent.
#[expect(clippy::wildcard_enum_match_arm, reason = "other formulas are not implications")]
fn implication(root: &ast::Module, base: &Config, formula: &ast::Expr) -> Option<(ast::Expr, ast::Expr)> {
    match &*formula.kind {
        ExprKind::Paren(inner) => implication(root, base, inner),
        ExprKind::Name(name) => implication(root, base, definition_before(root, base, name)?),
        ExprKind::Infix { operator, left, right } if operator.text == "=>" => {
            Some((left.clone(), right.clone()))
        }
        ExprKind::Quantifier { universal: true, bounds, body } => {
            let (premise, body) = implication(root, base, body)?;
            let kind = ExprKind::Quantifier { universal: true, bounds: bounds.clone(), body };
            Some((premise, ast::Expr { kind: kind.into(), span: formula.span }))
        }
        _ => None,
    }
}

/// The body of the definition of a name, if it precedes this use and the configuration does not replace it.
fn definition_before<'m>(root: &'m ast::Module, base: &Config, name: &Name) -> Option<&'m ast::Expr> {
    if is_replaced(base, &name.text) {
        return None;
    }
    definition(root, &name.text, |unit| unit.span.end <= name.span.start)
}

/// Whether a theorem is about states rather than constants alone.
fn is_temporal(spec: &ParsedSpec, fact: &Fact) -> bool {
    let ParsedSpec { root, library, .. } = spec;
    let module = resolve(root, library, UnparsedNames::default()).value;
    module.facts.iter().any(|it| it.name == fact.name && it.statement.level == Level::Temporal)
}

/// The root module and the modules that it extends, directly or not. It can name what their theorems name.
pub fn extended_modules<'a>(root: &'a ast::Module, library: &'a [ast::Module]) -> Vec<&'a ast::Module> {
    let mut modules = vec![root];
    let mut names: Vec<&Name> = root.extends.iter().collect();
    while let Some(name) = names.pop() {
        let is_named = |module: &&ast::Module| module.name.text == name.text;
        if !modules.iter().any(is_named)
            && let Some(module) = library.iter().find(is_named)
        {
            modules.push(module);
            names.extend(&module.extends);
        }
    }
    modules
}

/// The statement of a theorem of a module, as a formula.
fn statement(root: &ast::Module, fact: &Fact) -> Option<ast::Expr> {
    root.units.iter().find_map(|unit| {
        let UnitKind::Theorem(theorem) = &unit.kind else { return None };
        let is_it = match &theorem.name {
            Some(name) => name.text == fact.name,
            None => unit.span.encloses(fact.span),
        };
        is_it.then(|| as_formula(&theorem.statement))?
    })
}

/// A statement as a formula. `ASSUME NEW x \in S PROVE P` is `\A x \in S : P`; other assumptions have no such form.
fn as_formula(statement: &Statement) -> Option<ast::Expr> {
    let sequent = match statement {
        Statement::Formula(formula) => return Some(formula.clone()),
        Statement::AssumeProve(sequent) => sequent,
    };

    sequent.assumptions.iter().try_rfold(sequent.goal.clone(), |body, assumption| {
        let ast::Assumption::New { name, domain: domain @ Some(_), .. } = assumption else { return None };
        let bounds =
            vec![ast::Bound { pattern: ast::Pattern::Names(vec![name.clone()]), domain: domain.clone() }];
        Some(ast::Expr {
            kind: ExprKind::Quantifier { universal: true, bounds, body }.into(),
            span: sequent.span,
        })
    })
}
