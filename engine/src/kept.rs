//! The proofs that outlive a run: those in the module's [proof file](project::proof_file), and the last tables in the cache.
//!
//! Sound: a kept proof only says which queries to ask. The kernel checks each goal again.

mod writing;

use std::path::PathBuf;

use cache::Cache;
use instances::ConfiguredModel;
use kernel::certificate::{Certificate, Family, ModuleProof};
use lang::diag::{Code, Diagnostic};
use problem::Problem;
use problem::ledger::Ledger;
use project::proof_file;
use sorted_prover::solving::{Solving, Techniques};

pub use self::writing::write;

/// The proofs of a proof file for each family: of the imported modules, and then of the main one. The family of the whole
/// module comes first.
#[derive(Debug, Default)]
pub(crate) struct ProofFile(Vec<(Family, Vec<ModuleProof>)>);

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

        Self::of(certificate.as_ref(), problem)
    }

    fn of(certificate: Option<&Certificate>, problem: &Problem) -> Self {
        let all = certificate.into_iter().flat_map(|whole| [whole].into_iter().chain(&whole.wider));
        let own = all.filter(|it| it.modules.last().is_some_and(|last| last.module == problem.ast.name.text));
        Self(own.map(|it| (it.family, it.modules.clone())).collect())
    }

    /// The families that it has proofs for.
    pub(crate) fn families(&self) -> impl Iterator<Item = Family> {
        self.0.iter().map(|(family, _)| *family)
    }

    /// Whether it claims a proof of each property of a module's configuration.
    pub(crate) fn is_complete(&self, problem: &Problem) -> bool {
        let is_claimed = |theorem: usize| {
            let mut proofs = self.0.iter().filter_map(|(_, modules)| modules.last());
            proofs.any(|it| it.conclusion(&problem.facts()[theorem].name).is_some())
        };
        !self.0.is_empty() && problem.theorems().filter(|it| problem.is_configured(*it)).all(is_claimed)
    }

    /// Its proofs for the family of a problem, or else its first.
    pub(crate) fn modules(&self, problem: &Problem) -> &[ModuleProof] {
        let own = self.0.iter().find(|(it, _)| *it == family(problem.model.as_ref()));
        own.or(self.0.first()).map_or(&[], |(_, modules)| modules)
    }

    /// The last of those, which has the tables.
    pub(crate) fn table(&self, problem: &Problem) -> Option<&ModuleProof> {
        self.modules(problem).last()
    }
}

/// The proof file of a module.
fn path(problem: &Problem) -> PathBuf {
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
