//! Gives a search its folder for states and checkpoints, as the command line asks.

use std::time::Duration;

use anyhow::{Context as _, Result, anyhow};
use checker::{Options, Outcome};
use engine::load::{LoadedModule, is_standard_file};
use engine::module_environment::hash_environment;
use engine::state_folder::{Checkpoints, StateFolder};
use engine::stdlib;

use super::{ModelCheckResult, SetupErrors};
use crate::args::{ModelCheck, version};

/// The builds that wrote checkpoints of format 1, from a Git checkout and without one.
const FORMAT_1_VERSIONS: [&str; 2] = ["0.2.0 0f3b3811a (Z3 4.16.0.0)", "0.2.0 (Z3 4.16.0.0)"];
/// The builds of releases that wrote checkpoints of format 2. Each new release adds those of the last one.
const FORMAT_2_VERSIONS: [&str; 2] = ["0.3.0 792cc153b (Z3 4.16.0.0)", "0.3.0 (Z3 4.16.0.0)"];
/// The modules whose operators read files.
const READING_MODULES: [&str; 3] = ["IOUtils", "Json", "CSV"];

/// Runs a search with a disk. A failure of the disk is an error.
pub(super) fn with_storage(
    loaded: LoadedModule,
    args: &ModelCheck,
    options: Options<'_>,
    on_saved: &(dyn Fn() + Sync),
    search: impl FnOnce(LoadedModule, Options<'_>) -> Result<Result<ModelCheckResult, SetupErrors>>,
) -> Result<Result<ModelCheckResult, SetupErrors>> {
    let path = args.state_dir.clone().unwrap_or_else(std::env::temp_dir);
    let failure = || format!("cannot use the state folder `{}`", path.display());
    let seed = if may_draw(&loaded, args) { args.seed } else { 0 };
    let checkpoints = (args.checkpoint.is_some() || args.resume).then(|| Checkpoints {
        identity: identity(version(), &texts_of(&loaded), args, seed),
        earlier_identities: (earlier_texts(&loaded).iter())
            .flat_map(|texts| FORMAT_2_VERSIONS.map(|version| identity(version, texts, args, seed)))
            .chain(format_1_identities(&loaded, args))
            .collect(),
        module: args.file.clone(),
        interval: args.checkpoint.map(Duration::from_secs),
        resumes: args.resume,
        on_saved,
    });
    let folder = StateFolder::new(&path, checkpoints).with_context(failure)?;

    let checked = search(loaded, Options { storage: Some(&folder), ..options })?;
    if let Ok(ModelCheckResult { report, .. }) = &checked {
        tracing::debug!("{:?}", report.effort);
        if let Some(error) = &report.disk_error {
            return Err(anyhow!("{error}").context(failure()));
        }
        if matches!(report.outcome, Outcome::Complete | Outcome::Violation(_)) {
            folder.discard_checkpoint();
        }
    }
    Ok(checked)
}

/// What determines the states and the checks of a search. Its limits, its threads and the paths may change.
fn identity(version: &str, texts: &[String], args: &ModelCheck, seed: u64) -> String {
    let ModelCheck { instance, check, no_symmetry, deadlock, continues, .. } = args;
    let constants = instance.constant.iter().map(|(_, text)| text.as_str());
    let environment = hash_environment(texts.iter().map(String::as_str).chain(constants));

    format!("{:?}{environment}", (version, texts, instance, check, seed, no_symmetry, deadlock, continues))
}

fn texts_of(loaded: &LoadedModule) -> Vec<String> {
    loaded.sources.files.iter().map(|file| file.text.to_string()).collect()
}

/// The lists of texts that the last release may have read for a module. Its `Apalache` also loaded `Folds`, at a
/// position that depends on the other modules.
fn earlier_texts(loaded: &LoadedModule) -> Vec<Vec<String>> {
    let is_module = |text: &str, name: &str| stdlib::module(name) == Some(text);
    let current = texts_of(loaded);
    let mut texts: Vec<String> = current.iter().map(|text| text_in_last_release(text)).collect();
    let mut lists = vec![texts.clone()];

    if current.iter().any(|text| is_module(text, "Apalache")) {
        texts.retain(|text| !is_module(text, "Folds"));
        let folds = [stdlib::module("Folds").expect("it is a standard module").to_owned()];
        lists.extend((0..=texts.len()).map(|at| [&texts[..at], &folds, &texts[at..]].concat()));
    }
    lists
}

/// A text as the last release had it. Two standard modules have changed since, in ways that no search can tell.
fn text_in_last_release(text: &str) -> String {
    if stdlib::module("Apalache") == Some(text) {
        return text.replace("INSTANCE Sequences\n", "INSTANCE Sequences\nLOCAL INSTANCE Folds\n");
    }
    if stdlib::module("FiniteSetTheorems") == Some(text)
        && let Some((start, end)) = text.find("\nTHEOREM FS_AddRemove_Official").zip(text.rfind("\n===="))
    {
        return format!("{}{}", &text[..start], &text[end + 1..]);
    }
    text.to_owned()
}

/// Whether the seed may matter. The name of each operator that draws at random begins with `Random`.
fn may_draw(loaded: &LoadedModule, args: &ModelCheck) -> bool {
    let own =
        loaded.sources.files.iter_enumerated().filter(|(id, _)| !is_standard_file(&loaded.library, *id));
    let mut texts =
        own.map(|(_, file)| &*file.text).chain(args.instance.constant.iter().map(|it| it.1.as_str()));
    texts.any(|text| text.contains("Random") || text.contains("seed"))
}

/// Format 1 does not record the files that a module has read, so it is accepted only if there can be none.
fn format_1_identities(loaded: &LoadedModule, args: &ModelCheck) -> Vec<String> {
    if loaded.library.iter().any(|module| READING_MODULES.contains(&&*module.name.text)) {
        return Vec::new();
    }
    let of_texts =
        |texts: &Vec<String>| FORMAT_1_VERSIONS.map(|version| identity(version, texts, args, args.seed));
    earlier_texts(loaded).iter().flat_map(of_texts).collect()
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn the_changed_modules_of_the_last_release_are_restored() {
        for (name, expected) in
            [("Apalache", 0x3d13_7398_1fb5_daa6), ("FiniteSetTheorems", 0x5b1e_0c58_d511_c16e)]
        {
            let text = text_in_last_release(stdlib::module(name).unwrap());
            let digest = text.bytes().fold(0_u64, |sum, byte| sum.wrapping_mul(31).wrapping_add(byte.into()));
            assert_eq!(digest, expected, "{name}");
        }
    }
}
