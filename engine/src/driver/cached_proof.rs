//! Keeps the last [`StoredProof`] of each module in the cache, so that a run after an edit starts from it.

use std::path::Path;

use serde::{Deserialize, Serialize};

use super::{Front, Purpose};
use crate::attempt::Solving;
use crate::cache::Cache;
use crate::saved::hash_sources;
use crate::search::Findings;
use crate::search::auxiliary::AuxiliaryInvariant;
use crate::search::stored::StoredProof;
use crate::select::Selection;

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
fn place<'a>(front: &Front, selection: &Selection, solving: &Solving<'a>) -> Option<(&'a Cache, String)> {
    let is_usual = selection.is_everything()
        && solving.may_redecompose
        && solving.may_infer
        && solving.learning.is_some();
    let cache = solving.cache.filter(|cache| is_usual && front.stored.is_none() && cache.has_hints())?;

    let identity = format!("proof {}", front.identity(solving.is_strict));
    Some((cache, blake3::hash(identity.as_bytes()).to_hex().to_string()))
}

fn read(front: &Front, selection: &Selection, solving: &Solving<'_>) -> Option<CachedProof> {
    let (cache, name) = place(front, selection, solving)?;
    serde_json::from_str(&cache.report(&name)?).ok()
}

/// The proof that the caller has given, or else the one in the cache.
pub(super) fn starting_point(front: &Front, selection: &Selection, solving: &Solving<'_>) -> StoredProof {
    let cached = || {
        let CachedProof { sources, proof, .. } = read(front, selection, solving)?;
        Some(StoredProof { is_outdated: sources != hash_sources(&front.sources), ..proof })
    };
    front.stored.clone().or_else(cached).unwrap_or_default()
}

/// Replaces the proof in the cache, unless the run has found none, has judged conjuncts that the module may lack, or
/// was canceled before it had found as much as the last one. If `infer` has only repeated that proof, it gets the invariants that were printed for it.
pub(super) fn store(
    front: &Front,
    selection: &Selection,
    solving: &Solving<'_>,
    proof: &StoredProof,
    findings: &mut Findings,
) {
    let is_useful = !proof.is_empty() && !matches!(front.purpose, Purpose::Judge(_));
    let Some((cache, name)) = place(front, selection, solving).filter(|_| is_useful) else { return };

    let is_longer = |old: CachedProof| old.proof.steps.len() >= proof.steps.len();
    if solving.stop.is_set() && read(front, selection, solving).is_some_and(is_longer) {
        return;
    }

    let sources = hash_sources(&front.sources);
    if let (Purpose::Infer(_), None, Some(old)) =
        (&front.purpose, &findings.partial, read(front, selection, solving))
        && (&old.sources, old.proof.steps.len()) == (&sources, proof.steps.len())
        && !old.printed.is_empty()
    {
        findings.invariants = old.printed;
    }

    let cached = CachedProof { sources, proof: proof.clone(), printed: findings.invariants.clone() };
    if let Ok(text) = serde_json::to_string(&cached) {
        cache.store_report(&name, &text);
        cache.store_report(&digest_name(&front.file), &blake3::hash(text.as_bytes()).to_hex());
    }
}

/// The digest of the last proof that was stored for a file, under any configuration.
pub fn last_proof_digest(cache: &Cache, file: &Path) -> Option<String> {
    cache.report(&digest_name(file))
}

fn digest_name(file: &Path) -> String {
    format!("last proof {}", std::fs::canonicalize(file).unwrap_or_default().display())
}
