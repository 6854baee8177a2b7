//! The invariants and properties of a configuration as theorems.
//!
//! `INVARIANT Inv` is `THEOREM Spec => []Inv`, and `PROPERTY P` is `THEOREM Spec => P`.

use std::collections::BTreeSet;

use super::{Config, unknown_name};
use crate::ast::{Expr, ExprKind, Module, Name, Proof, ProofKind, Statement, Theorem, Unit, UnitKind};
use crate::diag::Diagnostic;

/// One theorem for each definition that the configuration names as an invariant or a property.
pub fn theorems(config: &Config, root: &Module, library: &[Module]) -> Result<Vec<Unit>, Vec<Diagnostic>> {
    let scope = Scope { modules: extended(root, library) };
    let mut problems = Vec::new();
    let specification = scope.specification(config, &mut problems);
    let mut units: Vec<Unit> = Vec::new();
    let mut seen = BTreeSet::new();
    let invariants = config.invariants.iter().map(|name| (name, true));
    for (name, is_invariant) in invariants.chain(config.properties.iter().map(|name| (name, false))) {
        // The kernel refers to a theorem by its name. As an invariant, a predicate implies itself as a property.
        if !seen.insert(&name.text) {
            continue;
        }
        let Some(defined) = scope.definition(name, &mut problems) else { continue };
        let Some(specification) = &specification else { continue };
        let claimed = named(name);
        let claimed = if is_invariant { prefix("[]", claimed) } else { claimed };
        let span = name.span;
        let implied = infix("=>", Expr { span, ..specification.clone() }, claimed);
        let theorem = Theorem {
            keyword: "THEOREM".to_owned(),
            // With the span of the definition, the theorem does not redeclare the name.
            name: Some(defined),
            statement: Statement::Formula(implied),
            proof: Proof { kind: ProofKind::None, span },
        };
        units.push(Unit { kind: UnitKind::Theorem(theorem), local: false, span });
    }
    if problems.is_empty() { Ok(units) } else { Err(problems) }
}

/// The root module and the modules that it extends or instantiates without a name, transitively.
fn extended<'a>(root: &'a Module, library: &'a [Module]) -> Vec<&'a Module> {
    let mut all = vec![root];
    let mut position = 0;
    while let Some(module) = all.get(position).copied() {
        let instance = |unit: &'a Unit| {
            if let UnitKind::Instance(instance) = &unit.kind { Some(&instance.module) } else { None }
        };
        let instances = module.units.iter().filter_map(instance);
        for name in module.extends.iter().chain(instances) {
            let found = library.iter().find(|known| known.name.text == name.text);
            if let Some(found) = found.filter(|found| all.iter().all(|known| known.name != found.name)) {
                all.push(found);
            }
        }
        position += 1;
    }
    all
}

struct Scope<'a> {
    modules: Vec<&'a Module>,
}

impl Scope<'_> {
    fn definitions(&self) -> impl Iterator<Item = &Name> {
        let units = self.modules.iter().filter(|module| !module.standard).flat_map(|module| &module.units);
        units.filter_map(|unit| match &unit.kind {
            UnitKind::Operator(def) if def.params.is_empty() => Some(&def.name),
            UnitKind::Operator(_)
            | UnitKind::Constants(_)
            | UnitKind::Variables(_)
            | UnitKind::Assume(_)
            | UnitKind::Function(_)
            | UnitKind::Theorem(_)
            | UnitKind::Recursive(_)
            | UnitKind::Instance(_)
            | UnitKind::InstanceDef(_)
            | UnitKind::Module(_)
            | UnitKind::Use(_) => None,
        })
    }

    /// The defining occurrence of a name.
    fn definition(&self, name: &Name, problems: &mut Vec<Diagnostic>) -> Option<Name> {
        let found = self.definitions().find(|known| known.text == name.text).cloned();
        if found.is_none() {
            let known: Vec<String> = self.definitions().map(|known| known.text.clone()).collect();
            problems.push(unknown_name(name, "definition without parameters", &known));
        }
        found
    }

    /// The configured specification; by default `Spec`, or else `Init` and `Next`.
    fn specification(&self, config: &Config, problems: &mut Vec<Diagnostic>) -> Option<Expr> {
        let at = config.invariants.iter().chain(&config.properties).map(|name| name.span).next()?;
        let known = |text: &str| self.definitions().any(|known| known.text == text);
        let name = |text: &str| Name { text: text.to_owned(), span: at };
        let (init, next) = match (&config.specification, &config.init, &config.next) {
            (Some(specification), _, _) => {
                self.definition(specification, problems)?;
                return Some(named(specification));
            }
            (None, Some(init), Some(next)) => (init.clone(), next.clone()),
            (None, None, None) if known("Spec") => return Some(named(&name("Spec"))),
            (None, init, next) => {
                (init.clone().unwrap_or_else(|| name("Init")), next.clone().unwrap_or_else(|| name("Next")))
            }
        };
        self.definition(&init, problems)?;
        self.definition(&next, problems)?;
        let variables =
            self.modules.iter().flat_map(|module| &module.units).flat_map(|unit| match &unit.kind {
                UnitKind::Variables(names) => names.clone(),
                UnitKind::Operator(_)
                | UnitKind::Constants(_)
                | UnitKind::Assume(_)
                | UnitKind::Function(_)
                | UnitKind::Theorem(_)
                | UnitKind::Recursive(_)
                | UnitKind::Instance(_)
                | UnitKind::InstanceDef(_)
                | UnitKind::Module(_)
                | UnitKind::Use(_) => Vec::new(),
            });
        let variables = variables.map(|variable| named(&name(&variable.text))).collect();
        let subscript = Expr { kind: Box::new(ExprKind::Tuple(variables)), span: at };
        let (init, next) = (Name { span: at, ..init }, Name { span: at, ..next });
        let steps = ExprKind::ActionBox { angle: false, action: named(&next), subscript };
        let steps = prefix("[]", Expr { kind: Box::new(steps), span: at });
        Some(infix("/\\", named(&init), steps))
    }
}

fn named(name: &Name) -> Expr {
    Expr { kind: Box::new(ExprKind::Name(name.clone())), span: name.span }
}

fn prefix(symbol: &str, operand: Expr) -> Expr {
    let span = operand.span;
    let operator = Name { text: symbol.to_owned(), span };
    Expr { kind: Box::new(ExprKind::Prefix { operator, operand }), span }
}

fn infix(symbol: &str, left: Expr, right: Expr) -> Expr {
    let span = right.span;
    let operator = Name { text: symbol.to_owned(), span };
    Expr { kind: Box::new(ExprKind::Infix { operator, left, right }), span }
}
