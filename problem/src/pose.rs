//! Resolves the names of a module and infers its sorts.

use std::path::Path;
use std::sync::Arc;

use lang::check::{PartiallyChecked, RejectedFact};
use lang::diag::{Code, Diagnostic, Severity};
use lang::{check, resolve, resolved, typed};
use project::load::LoadedModule;
use resources::usage::timed;
use verdict::unnamed::UnnamedFacts;

use crate::assumptions::add_model_assumptions;
use crate::circular_proofs::circular_proofs;
use crate::impossible_strings::impossible_strings;
use crate::source::Source;
use crate::statement_form::StatementForm;
use crate::{Problem, has_errors, without_sorts, written};

/// The problem that a module poses. Each stage continues with the parts that have no error, so that one run reports all
/// errors.
pub fn pose(file: &Path, source: impl Into<Source>) -> Problem {
    let Source { module, mut model, strength, mut times } = source.into();
    let LoadedModule { sources, root, library, mut diagnostics, lost, configuration: _ } = module;
    model.take_if(|_| has_errors(&diagnostics));

    let options =
        resolve::Options { bindings: instances::bindings(model.as_ref()), ..resolve::Options::default() };
    let mut resolved = timed(&mut times.resolve, || resolve::resolve_with(&root, &library, lost, &options));
    instances::outline_constants(model.as_ref(), &mut resolved.value);
    diagnostics.extend(resolved.diagnostics);
    let is_defect =
        |it: &&Diagnostic| it.severity == Severity::Error && it.code != Code("unsupported-construct");
    let defects = diagnostics.iter().filter(is_defect).cloned().collect();

    let has_proofs = written::has_proofs(&root, &library);
    let PartiallyChecked { checked, rejected: refused } = timed(&mut times.check, || {
        if has_errors(&diagnostics) {
            PartiallyChecked { checked: check::check_sorts(&resolved.value), rejected: Vec::new() }
        } else if has_proofs || without_sorts::is_supported(&resolved.value) {
            without_sorts::check(&resolved.value)
        } else {
            check::check_isolating_errors(&resolved.value)
        }
    });
    diagnostics.extend(checked.diagnostics);
    if !has_errors(&diagnostics) {
        diagnostics.extend(lost_facts(&resolved.value, &checked.value, &refused));
        diagnostics.extend(circular_proofs(&checked.value));
    }

    let mut typed = (!has_errors(&diagnostics)).then_some(checked.value);
    if let (Some(typed), Some(model)) = (&mut typed, &model) {
        add_model_assumptions(typed, model, strength);
    }
    diagnostics.extend(typed.iter().flat_map(|typed| impossible_strings(typed, model.as_ref())));
    diagnostics.extend(refused.into_iter().flat_map(|refused| refused.diagnostics));
    diagnostics.extend(typed.iter().filter(|_| !has_proofs).flat_map(without_sorts::rejections).cloned());
    diagnostics.sort_by_key(Diagnostic::sort_key);
    diagnostics.dedup();

    Problem {
        file: file.to_owned(),
        unnamed: UnnamedFacts::new(&resolved.value, &sources, root.name.span.file),
        statement_forms: StatementForm::of_theorems(&resolved.value),
        sources,
        ast: root,
        library,
        model,
        strength,
        typed,
        samples: Arc::default(),
        diagnostics,
        defects,
        times,
    }
}

/// Errors for facts of the root module that sort inference lost without reporting an error, which would be a
/// bug.
fn lost_facts(
    resolved: &resolved::Module,
    typed: &typed::Module,
    refused: &[RejectedFact],
) -> Vec<Diagnostic> {
    let is_refused =
        |position: usize| refused.iter().any(|refused| refused.fact == position && !refused.is_partial);
    let roots = resolved.facts.iter().enumerate();
    let roots = roots.filter(|(position, fact)| fact.root && !is_refused(*position)).map(|(_, fact)| fact);
    if roots.clone().count() == typed.facts.iter().filter(|fact| fact.root).count() {
        return Vec::new();
    }
    let lost = |fact: &resolved::Fact| {
        let message = format!("`{}` could not be translated", fact.name);
        Diagnostic::error(Code("unsupported-construct"), message, fact.span, "not supported")
            .help("split the definitions that it needs into smaller ones")
    };
    roots.map(lost).collect()
}
