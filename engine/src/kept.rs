//! The tables that outlive a run: those in the module's [proof file](project::proof_file), and the last ones in the cache.
//!
//! Sound: a kept table only says which queries to ask. The kernel checks each cell again.

use std::path::PathBuf;

use audit::run::Run;
use cache::Cache;
use instances::ConfiguredModel;
use kernel::certificate::{Certificate, Family, ModuleProof, Rule};
use lang::diag::{Code, Diagnostic};
use problem::Problem;
use problem::ledger::Ledger;
use project::proof_file;
use sorted_prover::solving::{Solving, Techniques};

/// The tables of a proof file, each with its family. That of the whole module comes first.
#[derive(Debug, Default)]
pub(crate) struct ProofFile(Vec<(Family, ModuleProof)>);

impl ProofFile {
    /// Reads the proof file of a module. One that cannot be read gives a warning, and counts as empty.
    pub(crate) fn read(problem: &mut Problem) -> Self {
        let path = path(problem);
        let certificate = proof_file::read(&path).unwrap_or_else(|error| {
            let message = format!("`{}` is ignored: {error:#}", path.display());
            let warning = Diagnostic::error(Code("invalid-proof-file"), message, problem.ast.name.span, "");
            problem.add_diagnostics([warning.help("`paxprove try --write` replaces it").warning()]);
            None
        });

        let all = certificate.iter().flat_map(|whole| [whole].into_iter().chain(&whole.wider));
        let tables = all.filter_map(|it| Some((it.family, it.modules.last()?.clone())));
        Self(tables.filter(|(_, table)| table.module == problem.ast.name.text).collect())
    }

    /// The families that it has tables for.
    pub(crate) fn families(&self) -> impl Iterator<Item = Family> {
        self.0.iter().map(|(family, _)| *family)
    }

    /// Whether it claims a proof of each property of a module's configuration.
    pub(crate) fn is_complete(&self, problem: &Problem) -> bool {
        let is_claimed = |theorem: usize| {
            let mut steps = self.0.iter().flat_map(|(_, table)| &table.steps);
            steps.any(|it| it.rule == Rule::Deduction && it.subject == problem.facts()[theorem].name)
        };
        !self.0.is_empty() && problem.theorems().filter(|it| problem.is_configured(*it)).all(is_claimed)
    }

    /// Its table for the family of a problem, or else its first.
    pub(crate) fn table(&self, problem: &Problem) -> Option<&ModuleProof> {
        let own = self.0.iter().find(|(it, _)| *it == family(problem.model.as_ref()));
        own.or(self.0.first()).map(|(_, table)| table)
    }
}

/// The proof file of a module.
pub fn path(problem: &Problem) -> PathBuf {
    proof_file::path(&problem.file, &problem.sources)
}

/// The family of a model, as a certificate records it.
pub(crate) fn family(model: Option<&ConfiguredModel>) -> Family {
    model.map(ConfiguredModel::family).map_or_default(|family| Family {
        is_unbounded: family.is_unbounded(),
        has_free_names: family.has_free_names,
        has_free_tables: family.has_free_tables,
    })
}

/// The tables that a run has made ready for the proof file, as one certificate; `None` if it has none.
pub fn certificate(run: &Run) -> Option<Certificate> {
    let mut tables = run.ledger.replayed_tables();
    let mut whole = tables.next()?.clone();
    for table in tables {
        let assumptions = table.assumptions.iter().filter(|it| !whole.assumptions.contains(it));
        whole.assumptions.extend(Vec::from_iter(assumptions.cloned()));
        let steps = table.steps.iter().filter(|it| !whole.steps.contains(it));
        whole.steps.extend(Vec::from_iter(steps.cloned()));
    }
    Some(Certificate {
        family: family(run.problem.model.as_ref()),
        wider: run.wider().iter().filter_map(|it| certificate(&it.run)).collect(),
        ..Certificate::new(vec![whole])
    })
}

/// The cache with the name of a problem's tables in it, if a run may depend on earlier ones.
fn place<'a>(problem: &Problem, solving: &Solving<'a>) -> Option<(&'a Cache, String)> {
    let name = format!("tables {}", problem.identity(!solving.has(Techniques::ASSUMPTIONS)));
    Some((solving.cache.filter(|cache| cache.has_hints())?, name))
}

/// The tables of the last run that has filled any.
pub(crate) fn cached_tables(problem: &Problem, solving: &Solving<'_>) -> Vec<ModuleProof> {
    let text = place(problem, solving).and_then(|(cache, name)| cache.report(&name));
    text.and_then(|it| serde_json::from_str(&it).ok()).unwrap_or_default()
}

/// Puts the tables of a ledger into the cache, if it has any.
pub(crate) fn cache_tables(problem: &Problem, ledger: &Ledger, solving: &Solving<'_>) {
    let tables: Vec<&ModuleProof> = ledger.tables().map(|it| &it.table.attempts).collect();
    if let Some((cache, name)) = place(problem, solving).filter(|_| !tables.is_empty())
        && let Ok(text) = serde_json::to_string(&tables)
    {
        cache.store_report(&name, &text);
    }
}
