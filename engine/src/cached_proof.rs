//! Keeps the last [`StoredProof`] of each module in the cache, so that a run after an edit starts from it.

use sorted_prover::solving::Techniques;
use std::path::Path;

use cache::Cache;
use problem::select::Selection;
use project::texts::hash_sources;
use serde::{Deserialize, Serialize};
use sorted_prover::search::Findings;
use sorted_prover::search::auxiliary::AuxiliaryInvariant;
use sorted_prover::search::stored::StoredProof;
use sorted_prover::solving::Solving;

use crate::driver::{Purpose, Request};

#[derive(Serialize, Deserialize)]
struct CachedProof {
    /// The hash of the sources that it was found for.
    sources: String,
    proof: StoredProof,
    /// Its invariants as the report has printed them. Which conjuncts a replay uses depends on the cached cores.
    #[serde(default)]
    printed: Vec<AuxiliaryInvariant>,
}

/// The cache with the name of a module's proof in it, if the run may depend on earlier ones.
fn place<'a>(request: &Request, selection: &Selection, solving: &Solving<'a>) -> Option<(&'a Cache, String)> {
    let is_usual = selection.is_everything()
        && solving.has(Techniques::DERIVATIONS)
        && solving.has(Techniques::INFERENCE)
        && solving.learning.is_some();
    let cache = solving.cache.filter(|cache| is_usual && request.stored.is_none() && cache.has_hints())?;

    let identity = format!("proof {}", request.problem().identity(!solving.has(Techniques::ASSUMPTIONS)));
    Some((cache, blake3::hash(identity.as_bytes()).to_hex().to_string()))
}

fn read(request: &Request, selection: &Selection, solving: &Solving<'_>) -> Option<CachedProof> {
    let (cache, name) = place(request, selection, solving)?;
    serde_json::from_str(&cache.report(&name)?).ok()
}

/// The proof that the caller has given, or else the one in the cache.
pub(crate) fn starting_point(request: &Request, selection: &Selection, solving: &Solving<'_>) -> StoredProof {
    let cached = || {
        let CachedProof { sources, proof, .. } = read(request, selection, solving)?;
        Some(StoredProof { is_outdated: sources != hash_sources(&request.problem().sources), ..proof })
    };
    request.stored.clone().or_else(cached).unwrap_or_default()
}

/// Replaces the proof in the cache, unless the run has found none, has judged conjuncts that the module may lack, or
/// was canceled before it had found as much as the last one. If `infer` has only repeated that proof, it gets the invariants that were printed for it.
pub(crate) fn store(
    request: &Request,
    selection: &Selection,
    solving: &Solving<'_>,
    proof: &StoredProof,
    findings: &mut Findings,
) {
    let is_useful = !proof.is_empty() && !matches!(request.purpose, Purpose::Judge(_));
    let Some((cache, name)) = place(request, selection, solving).filter(|_| is_useful) else { return };

    let is_longer = |old: CachedProof| old.proof.steps.len() >= proof.steps.len();
    if solving.stop.has_cut_work() && read(request, selection, solving).is_some_and(is_longer) {
        return;
    }

    let sources = hash_sources(&request.problem().sources);
    if let (Purpose::Infer(_), None, Some(old)) =
        (&request.purpose, &findings.partial, read(request, selection, solving))
        && (&old.sources, old.proof.steps.len()) == (&sources, proof.steps.len())
        && !old.printed.is_empty()
    {
        findings.invariants = old.printed;
    }

    let cached = CachedProof { sources, proof: proof.clone(), printed: findings.invariants.clone() };
    if let Ok(text) = serde_json::to_string(&cached) {
        cache.store_report(&name, &text);
        cache.store_report(&digest_name(&request.problem().file), &blake3::hash(text.as_bytes()).to_hex());
    }
}

/// The digest of the last proof that was stored for a file, under any configuration.
pub fn last_proof_digest(cache: &Cache, file: &Path) -> Option<String> {
    cache.report(&digest_name(file))
}

fn digest_name(file: &Path) -> String {
    format!("last proof {}", std::fs::canonicalize(file).unwrap_or_default().display())
}
