//! Isolates the facts (assumptions and theorems) that contain an unsupported construct or exceed a limit of
//! sort inference, so that the rest can be proved.
//!
//! Such a theorem is rejected, and such a conjunct of an assumption is dropped. This is sound for proofs:
//! there are fewer hypotheses, and the sorts are at least as general. It is not sound for counterexamples,
//! which may violate a dropped conjunct, so [`typed::Module::left_out`] records each one.

use std::borrow::Cow;
use std::collections::BTreeSet;

use super::{check_sorts, conjuncts, unsupported};
use crate::diag::{Checked, Diagnostic, Severity};
use crate::ids::Id;
use crate::resolved::{Expr, ExprKind, Fact, Module, Proof};
use crate::source::Span;
use crate::typed::{self, DroppedConjunct, FactKind};

/// A typed module, and the facts that had to be rejected to obtain it.
#[derive(Clone, Debug)]
pub struct PartiallyChecked {
    /// The module, with the diagnostics that concern it as a whole.
    pub checked: Checked<typed::Module>,
    /// The rejected facts.
    pub rejected: Vec<RejectedFact>,
}

/// A fact that is dropped, in whole or in part.
#[derive(Clone, Debug)]
pub struct RejectedFact {
    /// Its position in [`Module::facts`].
    pub fact: usize,
    /// Whether it is an assumption of which some conjuncts are kept.
    pub is_partial: bool,
    /// The reasons: errors for a theorem, and warnings for an assumption, which is sound to drop.
    pub diagnostics: Vec<Diagnostic>,
}

/// Infers the sorts of a module, dropping the facts that prevent it. If no theorem of the root module
/// remains, or no single fact is at fault, the errors concern the whole module.
pub fn check_isolating_errors(module: &Module) -> PartiallyChecked {
    let mut module = Cow::Borrowed(module);
    let (mut refused, mut left_out) = (Vec::new(), Vec::new());
    trim_extended_assumptions(&mut module, &mut refused, &mut left_out);
    let mut result = isolate_errors(&module);
    result.rejected.append(&mut refused);
    result.checked.value.left_out.append(&mut left_out);
    result
}

/// The same, but a theorem that would be rejected stays, with [`typed::Fact::rejection`]. `placeholder` gives it a
/// statement, which must be equivalent to `TRUE`.
pub fn check_with_placeholders(
    module: &Module,
    placeholder: fn(&mut Module, &Fact) -> Expr,
) -> PartiallyChecked {
    let first = check_isolating_errors(module);
    let error = |all: &[Diagnostic]| all.iter().find(|it| it.severity == Severity::Error).cloned();
    let (mut replaced, mut reasons) = (module.clone(), Vec::new());
    for (position, fact) in module.facts.iter().enumerate().filter(|(_, it)| it.kind == FactKind::Theorem) {
        let own = first.rejected.iter().find(|it| it.fact == position).and_then(|it| error(&it.diagnostics));
        if let Some(reason) = own.or_else(|| {
            error(&first.checked.diagnostics).filter(|_| {
                fact.root || contains_any_span(module, fact, &error_spans(&first.checked.diagnostics))
            })
        }) {
            replaced.facts[position].statement = placeholder(&mut replaced, fact);
            reasons.push((fact.name.clone(), reason));
        }
    }
    if reasons.is_empty() {
        return first;
    }

    let mut second = check_isolating_errors(&replaced);
    for fact in &mut second.checked.value.facts {
        fact.rejection =
            reasons.iter().find(|(name, _)| *name == fact.name).map(|(_, reason)| reason.clone());
    }
    second
}

/// Drops the unsupported conjuncts from the assumptions of extended modules, which [`check_sorts`] would drop
/// whole.
fn trim_extended_assumptions(
    module: &mut Cow<'_, Module>,
    refused: &mut Vec<RejectedFact>,
    left_out: &mut Vec<DroppedConjunct>,
) {
    for position in 0..module.facts.len() {
        let fact = &module.facts[position];
        if fact.root || fact.kind == FactKind::Theorem {
            continue;
        }
        let (mut supported, mut diagnostics) = (Vec::new(), Vec::new());
        for conjunct in conjuncts::split(module, &fact.statement) {
            match unsupported::unsupported_conjunct(module, fact, &conjunct) {
                Some(warning) => {
                    left_out.push(conjuncts::describe_dropped(module, fact, &conjunct));
                    diagnostics.push(Diagnostic {
                        message: format!("a conjunct of {}", warning.message),
                        ..warning
                    });
                }
                None => supported.push(conjunct),
            }
        }
        if !supported.is_empty() && !diagnostics.is_empty() {
            let statement = conjuncts::join(&fact.statement, &supported);
            module.to_mut().facts[position].statement = statement;
            refused.push(RejectedFact { fact: position, is_partial: true, diagnostics });
        }
    }
}

fn isolate_errors(module: &Module) -> PartiallyChecked {
    let whole = check_sorts(module);
    if !whole.has_errors() {
        return PartiallyChecked { checked: whole, rejected: Vec::new() };
    }
    let mut kept: BTreeSet<usize> = (0..module.facts.len()).collect();
    let mut suspects: BTreeSet<usize> = BTreeSet::new();
    let mut errors = error_spans(&whole.diagnostics);
    loop {
        let reached: BTreeSet<usize> = kept
            .iter()
            .copied()
            .filter(|fact| contains_any_span(module, &module.facts[*fact], &errors))
            .collect();
        if reached.is_empty() {
            return PartiallyChecked { checked: whole, rejected: Vec::new() };
        }
        kept.retain(|fact| !reached.contains(fact));
        suspects.extend(reached);
        let rest = check_sorts(&restrict_to_facts(module, &kept));
        if !rest.has_errors() {
            break;
        }
        errors = error_spans(&rest.diagnostics);
    }
    // Theorems are added back first, so that they win a conflict with an assumption.
    let is_theorem = |fact: &usize| module.facts[*fact].kind == FactKind::Theorem;
    let (theorems, others): (Vec<usize>, Vec<usize>) = suspects.into_iter().partition(is_theorem);
    let mut refused = Vec::new();
    for group in [theorems, others] {
        add_well_sorted_facts(module, &group, &mut kept, &mut refused);
    }
    if !kept.iter().any(|fact| module.facts[*fact].root && is_theorem(fact)) {
        return PartiallyChecked { checked: whole, rejected: Vec::new() };
    }
    refused.sort_by_key(|refused| refused.fact);
    let mut trimmed = module.clone();
    let mut left_out = Vec::new();
    for assumption in refused.iter_mut().filter(|refused| !is_theorem(&refused.fact)) {
        let dropped = keep_conjuncts(&mut trimmed, &mut kept, assumption);
        let fact = &module.facts[assumption.fact];
        left_out.extend(dropped.iter().map(|conjunct| conjuncts::describe_dropped(module, fact, conjunct)));
    }
    let mut checked = check_sorts(&restrict_to_facts(&trimmed, &kept));
    checked.value.left_out = left_out;
    PartiallyChecked { checked, rejected: refused }
}

/// Keeps, in order, each conjunct of a rejected assumption that is well sorted together with the kept facts.
/// Returns the other conjuncts.
fn keep_conjuncts(module: &mut Module, kept: &mut BTreeSet<usize>, refused: &mut RejectedFact) -> Vec<Expr> {
    let whole = module.facts[refused.fact].statement.clone();
    let parts = conjuncts::split(module, &whole);
    if parts.len() == 1 {
        return parts;
    }
    let candidates: BTreeSet<usize> = kept.iter().copied().chain([refused.fact]).collect();
    let (mut usable, mut dropped, mut warnings) = (Vec::new(), Vec::new(), Vec::new());
    for part in parts {
        usable.push(part);
        module.facts[refused.fact].statement = conjuncts::join(&whole, &usable);
        let checked = check_sorts(&restrict_to_facts(module, &candidates));
        if checked.has_errors() {
            dropped.extend(usable.pop());
            warnings.extend(reject_fact(module, refused.fact, checked.diagnostics).diagnostics);
        }
    }
    if !usable.is_empty() {
        module.facts[refused.fact].statement = conjuncts::join(&whole, &usable);
        *kept = candidates;
        let reword = |warning: Diagnostic| Diagnostic {
            message: format!("a conjunct of {}", warning.message),
            ..warning
        };
        refused.diagnostics = warnings.into_iter().map(reword).collect();
        refused.is_partial = true;
    }
    dropped
}

/// Adds the facts of `group` that are well sorted together with the kept ones, and rejects the others, which
/// it finds by bisection.
fn add_well_sorted_facts(
    module: &Module,
    group: &[usize],
    kept: &mut BTreeSet<usize>,
    refused: &mut Vec<RejectedFact>,
) {
    let all: BTreeSet<usize> = kept.iter().chain(group).copied().collect();
    let checked = check_sorts(&restrict_to_facts(module, &all));
    if !checked.has_errors() {
        *kept = all;
        return;
    }
    match group {
        [] => {}
        [fact] => refused.push(reject_fact(module, *fact, checked.diagnostics)),
        several => {
            let (first, second) = several.split_at(several.len() / 2);
            add_well_sorted_facts(module, first, kept, refused);
            add_well_sorted_facts(module, second, kept, refused);
        }
    }
}

fn reject_fact(module: &Module, position: usize, diagnostics: Vec<Diagnostic>) -> RejectedFact {
    let fact = &module.facts[position];
    let errors = diagnostics.into_iter().filter(|diagnostic| diagnostic.severity == Severity::Error);
    let reworded = errors.map(|error| {
        if fact.kind == FactKind::Theorem {
            error.note(format!("this error affects only `{}`", fact.name))
        } else {
            let message = format!("`{}` is ignored: {}", fact.name, error.message);
            let help = "no change is needed unless a theorem depends on it";
            Diagnostic { message, ..error }.warning().help(help)
        }
    });
    RejectedFact { fact: position, is_partial: false, diagnostics: reworded.collect() }
}

fn error_spans(diagnostics: &[Diagnostic]) -> Vec<Span> {
    let errors = diagnostics.iter().filter(|diagnostic| diagnostic.severity == Severity::Error);
    errors.map(|error| error.primary.span).collect()
}

/// Whether the statement of a fact, or a definition that it depends on, contains one of the spans.
fn contains_any_span(module: &Module, fact: &Fact, spans: &[Span]) -> bool {
    let mut seen = vec![false; module.defs.len()];
    let mut waiting = vec![&fact.statement];
    let holds = |whole: Span, span: &Span| {
        span.file == whole.file && whole.start <= span.start && span.end <= whole.end
    };
    while let Some(expr) = waiting.pop() {
        if spans.iter().any(|span| holds(expr.span, span)) {
            return true;
        }
        if let ExprKind::Apply(def, _, _) = expr.kind
            && !std::mem::replace(&mut seen[def.index()], true)
        {
            waiting.push(&module.defs[def].body);
        }
        expr.kind.for_each_child(|child| waiting.push(child));
    }
    false
}

/// The module restricted to the given facts; citations of other facts are dropped.
fn restrict_to_facts(module: &Module, kept: &BTreeSet<usize>) -> Module {
    let position = |cited: &usize| kept.contains(cited).then(|| kept.range(..cited).count());
    let facts = kept.iter().map(|fact| {
        let mut fact = module.facts[*fact].clone();
        if let Proof::By(hints) = &mut fact.proof {
            hints.facts = hints.facts.iter().filter_map(position).collect();
        }
        fact
    });
    Module { facts: facts.collect(), ..module.clone() }
}
