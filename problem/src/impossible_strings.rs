//! Warns of an invariant that tests a string which no state can have. It is probably misspelt, and the invariant
//! then holds for no good reason.
#![allow(clippy::wildcard_enum_match_arm, reason = "few forms test a string")]

use std::collections::BTreeSet;

use eval::specification::{SafetySpec, invariance_claim};
use instances::ConfiguredModel;
use lang::diag::{Code, Diagnostic};
use lang::near::near;
use lang::sort::Sort;
use lang::typed::walk::visit_reachable;
use lang::typed::{BuiltinSet, Expr, ExprKind as K, FactKind, Module};

/// The warnings for the theorems of the root module.
pub(crate) fn impossible_strings(module: &Module, model: Option<&ConfiguredModel>) -> Vec<Diagnostic> {
    let mut warnings = Vec::new();
    for theorem in module.facts.iter().filter(|fact| fact.root && fact.kind == FactKind::Theorem) {
        let Some(claim) = invariance_claim(module, theorem) else { continue };
        let tested = tested_strings(module, &claim.invariants);
        let Some(known) =
            (!tested.is_empty()).then(|| possible_strings(module, model, &claim.spec)).flatten()
        else {
            continue;
        };

        for literal in tested {
            let K::Str(text) = &literal.kind else { continue };
            if !known.iter().any(|it| **it == **text) {
                let message = format!("an invariant tests the string \"{text}\", which no state can have");
                let label = "the specification never mentions this";
                let help = near(text, &known)
                    .map_or_else(|| "check the spelling".to_owned(), |it| format!("did you mean \"{it}\"?"));
                let warning = Diagnostic::error(Code("impossible-string"), message, literal.span, label);
                warnings.push(warning.help(help).warning());
            }
        }
    }
    warnings
}

/// The string literals that invariants compare with a part of the state. A set of them counts only in a premise,
/// since a type may well have values to spare.
fn tested_strings<'m>(module: &'m Module, invariants: &'m [Expr]) -> Vec<&'m Expr> {
    let mut tests: Vec<(&Expr, &Expr)> = Vec::new();
    visit_reachable(module, invariants, |e| match &e.kind {
        K::Equal(left, right) => tests.extend([(left, right), (right, left)]),
        K::Implies(premise, _) => {
            let parts =
                if let K::And(parts) = &premise.kind { &parts[..] } else { std::slice::from_ref(premise) };
            for part in parts {
                if let K::In(value, set) = &part.kind
                    && let K::SetEnum(members) = &set.kind
                {
                    tests.extend(members.iter().map(|member| (value, member)));
                }
            }
        }
        _ => {}
    });

    tests.retain(|(value, literal)| matches!(literal.kind, K::Str(_)) && is_part_of_state(value));
    tests.into_iter().map(|(_, literal)| literal).collect()
}

/// Whether a term selects from a variable, or from a bound variable, which usually ranges over one.
fn is_part_of_state(value: &Expr) -> bool {
    match &value.kind {
        K::Index(whole, _) | K::Component(whole, _) => is_part_of_state(whole),
        K::Field(whole, _) => matches!(whole.kind, K::Local(_)) || is_part_of_state(whole),
        K::Variable(..) => true,
        _ => false,
    }
}

/// The strings that a specification can produce; `None` if it can produce any.
fn possible_strings(
    module: &Module,
    model: Option<&ConfiguredModel>,
    spec: &SafetySpec,
) -> Option<Vec<String>> {
    let assumed =
        module.facts.iter().filter(|fact| fact.kind != FactKind::Theorem).map(|fact| &fact.statement);
    let formulas = spec.init.iter().chain(spec.next.iter().map(|(action, _)| action)).chain(assumed);

    let (mut strings, mut is_any) = (BTreeSet::new(), false);
    visit_reachable(module, formulas, |e| match &e.kind {
        K::Str(text) => drop(strings.insert(text.to_string())),
        K::Builtin(BuiltinSet::String) => is_any = true,
        K::Choose(binder, _) => is_any |= binder.domain.is_none() && e.sort == Sort::Str,
        K::Quantifier(_, binders, _) => is_any |= binders.iter().any(|it| it.domain.is_none()),
        K::Domain(record) => is_any |= matches!(record.sort, Sort::Record(_)),
        K::Constant(id) | K::ConstantApply(id, _) => {
            let constant = &module.constants[*id];
            match model.and_then(|model| model.family().values.get(&constant.name)) {
                Some(value) => {
                    strings.extend(value.to_string().split('"').skip(1).step_by(2).map(str::to_owned));
                }
                None => module.sorts.visit(&constant.sort, &mut |part| is_any |= *part == Sort::Str),
            }
        }
        _ => {}
    });
    (!is_any).then(|| strings.into_iter().collect())
}
