//! What a module claims, and under which assumptions: the [`Problem`], which [`pose`] reads from its sources. The
//! [methods](method) that work on it record what they find in a [ledger].
//!
//! A *fact* is an assumption, axiom or theorem of the module, and is identified by its position in the typed module. An
//! *implicit assumption* is one that the prover adds, such as that a set is finite.

pub mod assumption_texts;
pub mod assumptions;
mod circular_proofs;
pub mod conjuncts;
pub mod consistency;
mod impossible_strings;
pub mod kernel_source;
pub mod ledger;
pub mod method;
mod pose;
pub mod proof;
pub mod select;
pub mod shard;
pub mod sizes;
pub mod source;
pub mod statement_form;
mod without_sorts;
pub mod written;

use std::collections::BTreeMap;
use std::path::PathBuf;
use std::sync::Arc;

use eval::samples::Samples;
use instances::ConfiguredModel;
use lang::diag::{Diagnostic, Severity};
use lang::source::{SourceMap, Span};
use lang::{ast, typed};
use verdict::times::StageTimes;
use verdict::unnamed::UnnamedFacts;

use crate::assumptions::Strength;
pub use crate::pose::pose;
use crate::source::Source;
use crate::statement_form::StatementForm;

/// The start of the note that names the sources of the theorems that were added to a module.
pub const ORIGIN_NOTE: &str = "the properties come from";

/// A module, for one family of models, as far as it has no errors.
#[derive(Clone, Debug)]
pub struct Problem {
    /// The file, as the user named it.
    pub file: PathBuf,
    /// All sources that were read.
    pub sources: SourceMap,
    /// The module as parsed.
    pub ast: ast::Module,
    /// The modules that it refers to, directly or not.
    pub library: Vec<ast::Module>,
    /// Its unnamed assumptions and theorems, for messages.
    pub unnamed: UnnamedFacts,
    /// The forms of its temporal theorems, by name.
    pub statement_forms: BTreeMap<String, StatementForm>,
    /// The module with sorts, unless it has an error that concerns more than some theorems.
    pub typed: Option<typed::Module>,
    /// The model of its TLC configuration, if it has one.
    pub model: Option<ConfiguredModel>,
    /// The strongest class of assumptions that the typed module has from that model.
    pub strength: Strength,
    /// Its small instances, with some of their states.
    pub samples: Arc<Samples>,
    /// The errors and warnings, in display order.
    pub diagnostics: Vec<Diagnostic>,
    /// Those errors that make the module invalid. The others may be limits of the prover.
    pub defects: Vec<Diagnostic>,
    /// How long each stage took.
    pub times: StageTimes,
}

impl Problem {
    /// A copy for another search, which draws its own samples.
    #[must_use]
    pub fn afresh(&self) -> Self {
        Self { samples: Arc::default(), ..self.clone() }
    }

    /// A changed copy of its modules, for the same family and with the same assumptions.
    pub fn with_modules(&self, sources: SourceMap, root: ast::Module, library: Vec<ast::Module>) -> Source {
        Source { strength: self.strength, ..Source::from_parsed(sources, root, library, self.model.clone()) }
    }

    /// The facts of the module; none if it has errors.
    pub fn facts(&self) -> &[typed::Fact] {
        self.typed.as_ref().map_or(&[], |module| &module.facts)
    }

    /// The positions of the theorems among them.
    pub fn theorems(&self) -> impl DoubleEndedIterator<Item = usize> {
        (0..self.facts().len()).filter(|fact| self.is_theorem(*fact))
    }

    /// Whether a fact is a theorem.
    pub fn is_theorem(&self, fact: usize) -> bool {
        self.facts().get(fact).is_some_and(|it| it.kind == typed::FactKind::Theorem)
    }

    /// Whether the configuration names a theorem as an invariant or a property.
    pub fn is_configured(&self, theorem: usize) -> bool {
        self.model.as_ref().is_some_and(|model| model.is_configured(&self.facts()[theorem].name))
    }

    /// Whether a theorem is one of the standard modules.
    pub fn is_standard(&self, theorem: usize) -> bool {
        let theorem = &self.facts()[theorem];
        !theorem.root && project::load::is_standard_file(&self.library, theorem.span.file)
    }

    /// The names of the module's `INSTANCE` definitions that have no parameters.
    pub fn instance_names(&self) -> Vec<String> {
        let definitions = self.ast.units.iter().filter_map(|unit| {
            if let ast::UnitKind::InstanceDef(definition) = &unit.kind { Some(definition) } else { None }
        });
        definitions.filter(|it| it.params.is_empty()).map(|it| it.name.text.clone()).collect()
    }

    /// See [`StatementForm::excluding_premise`].
    pub fn excluding_premise(&self, theorem: &str) -> Option<Span> {
        self.statement_forms.get(theorem)?.excluding_premise()
    }

    /// Names the module with its configuration and family, however their paths were typed and whatever their text is.
    pub fn identity(&self, is_strict: bool) -> String {
        let path = std::fs::canonicalize(&self.file).unwrap_or_else(|_| self.file.clone());
        let relative = |name: &str| {
            // The name of a built-in module is no path, even if the working directory has such a file.
            if name
                .strip_prefix("stdlib/")
                .and_then(|it| project::stdlib::module(it.strip_suffix(".pax")?))
                .is_some()
            {
                return name.to_owned();
            }

            let file = std::fs::canonicalize(name).unwrap_or_else(|_| name.into());
            path.parent()
                .and_then(|folder| file.strip_prefix(folder).ok())
                .unwrap_or(&file)
                .display()
                .to_string()
        };

        // `try` starts from the proof of the module without its conjuncts.
        let names = self.sources.files.iter().map(|file| file.name.as_str());
        let files: indexmap::IndexSet<String> =
            names.filter(|name| *name != conjuncts::SOURCE).map(relative).collect();
        let family =
            self.model.as_ref().map(|model| (&model.family().dropped, model.family().has_free_names));
        let has_free_tables = self.model.as_ref().is_some_and(|model| model.family().has_free_tables);
        let suffix = if has_free_tables { " with free tables" } else { "" };
        format!("{:?}{suffix}", (&path, &self.ast.name.text, Vec::from_iter(files), family, is_strict))
    }

    /// Adds diagnostics in their places, each once.
    pub fn add_diagnostics(&mut self, diagnostics: impl IntoIterator<Item = Diagnostic>) {
        self.diagnostics.extend(diagnostics);
        self.diagnostics.sort_by_key(Diagnostic::sort_key);
        self.diagnostics.dedup();
    }

    /// Whether there is an error. If it concerns only some theorems, the others can still be proved.
    pub fn has_errors(&self) -> bool {
        has_errors(&self.diagnostics)
    }

    /// The notes on what was added to a module: theorems from other files, and the translation of its algorithm.
    pub fn origin_notes(&self) -> Vec<String> {
        let Self { ast: root, sources, .. } = self;
        let added = root.units.iter().filter(|unit| {
            matches!(unit.kind, ast::UnitKind::Theorem(_)) && unit.span.file != root.span.file
        });
        let mut names: Vec<String> = added.map(|unit| sources.files[unit.span.file].name.clone()).collect();
        names.dedup();

        let mut notes = Vec::new();
        if !names.is_empty() {
            notes.push(format!("{ORIGIN_NOTE} {}", verdict::wording::listed(&names)));
        }
        if lang::pluscal::is_translated_in_memory(root.span.file, &sources.files[root.span.file].text) {
            notes.push(
                "the algorithm was translated in memory; `paxprove translate` writes the result".to_owned(),
            );
        }
        notes
    }
}

/// Whether one of some diagnostics is an error.
pub fn has_errors(diagnostics: &[Diagnostic]) -> bool {
    diagnostics.iter().any(|diagnostic| diagnostic.severity == Severity::Error)
}
