//! The identity of a search, which ties a checkpoint to its model: now, and as earlier releases computed it.
//!
//! An identity has all that determines the states and the checks. The limits, the threads and the paths may change.

use std::collections::BTreeSet;
use std::path::Path;

use lang::ast::Module;
use lang::source::SourceMap;
use project::configuration::is_module;
use project::load::{LoadedModule, embedded_file_name, is_standard_file};
use project::module_environment::hash_environment;
use project::stdlib;

use crate::args::{ModelCheck, version};

/// The builds of the releases, from a Git checkout and without one.
const BUILDS_OF_0_2_0: [&str; 2] = ["0.2.0 0f3b3811a (Z3 4.16.0.0)", "0.2.0 (Z3 4.16.0.0)"];
const BUILDS_OF_0_3_0: [&str; 2] = ["0.3.0 792cc153b (Z3 4.16.0.0)", "0.3.0 (Z3 4.16.0.0)"];
const BUILDS_OF_0_4_0: [&str; 2] = ["0.4.0 683418769 (Z3 4.16.0.0)", "0.4.0 (Z3 4.16.0.0)"];
/// The modules whose operators read files.
const READING_MODULES: [&str; 3] = ["IOUtils", "Json", "CSV"];

/// The identity in this build. The version stands for the standard modules, so that a later release can compute the
/// identity without their texts.
pub(super) fn current(loaded: &LoadedModule, args: &ModelCheck) -> String {
    identity(version(), &own_texts(loaded), args, relevant_seed(loaded, args))
}

/// The identities of the same search in the earlier releases. Each new release adds the builds of the last one.
pub(super) fn earlier(loaded: &LoadedModule, args: &ModelCheck) -> Vec<String> {
    let seed = relevant_seed(loaded, args);
    let texts = own_texts(loaded);
    let mut identities = BUILDS_OF_0_4_0.map(|build| identity(build, &texts, args, seed)).to_vec();

    let texts = texts_in_release("0.3.0", loaded);
    identities.extend(BUILDS_OF_0_3_0.map(|build| identity(build, &texts, args, seed)));

    // A checkpoint of 0.2.0 does not record the files that a module has read, so there must be none.
    if !loaded.library.iter().any(|module| READING_MODULES.contains(&&*module.name.text)) {
        let texts = texts_in_release("0.2.0", loaded);
        identities.extend(BUILDS_OF_0_2_0.map(|build| identity(build, &texts, args, args.seed)));
    }
    identities
}

fn identity(build: &str, texts: &[&str], args: &ModelCheck, seed: u64) -> String {
    let ModelCheck { instance, check, no_symmetry, deadlock, continues, .. } = args;
    let constants = instance.constant.iter().map(|(_, text)| text.as_str());
    let environment = hash_environment(texts.iter().copied().chain(constants));

    format!("{:?}{environment}", (build, texts, instance, check, seed, no_symmetry, deadlock, continues))
}

/// The texts of all files but the standard modules.
fn own_texts(loaded: &LoadedModule) -> Vec<&str> {
    let files = loaded.sources.files.iter_enumerated();
    files.filter(|(id, _)| !is_standard_file(&loaded.library, *id)).map(|(_, file)| &*file.text).collect()
}

/// The seed, or 0 if it cannot matter. The name of each operator that draws at random begins with `Random`.
fn relevant_seed(loaded: &LoadedModule, args: &ModelCheck) -> u64 {
    let constants = args.instance.constant.iter().map(|(_, text)| text.as_str());
    let mut texts = own_texts(loaded).into_iter().chain(constants);
    if texts.any(|text| text.contains("Random") || text.contains("seed")) { args.seed } else { 0 }
}

/// All texts that an earlier release has read, in its order: the root, the other modules depth first, and then the
/// configuration and the options.
///
/// Its standard modules differ from the current ones only in ways that no search can tell, such as their theorems.
fn texts_in_release<'l>(release: &str, loaded: &'l LoadedModule) -> Vec<&'l str> {
    let mut texts = vec![&*loaded.sources.files[loaded.root.span.file].text];
    let mut seen = BTreeSet::from([loaded.root.name.text.clone()]);
    let mut pending = loaded.root.referenced_modules();
    pending.reverse();

    while let Some(name) = pending.pop() {
        if !seen.insert(name.clone()) {
            continue;
        }

        // A file that is only an official stub was read too, before the standard module that replaces it.
        texts.extend(own_text_of_module(loaded, &name));
        let own = loaded.library.iter().find(|it| it.name.text == name && !is_embedded(loaded, it));
        let referenced = match (own, stdlib::module_of_release(release, &name)) {
            (Some(module), _) => module.referenced_modules(),
            (None, Some(text)) => {
                texts.push(text);
                lang::parse::parse(SourceMap::default().add(&*name, text), text).value.referenced_modules()
            }
            (None, None) => Vec::new(),
        };
        pending.extend(referenced.into_iter().rev());
    }

    let later_files = loaded.sources.files.iter().skip(1).skip_while(|file| is_module(Path::new(&file.name)));
    texts.extend(later_files.map(|file| &*file.text));
    texts
}

/// The text of the user's file that is named after a module other than the root.
fn own_text_of_module<'l>(loaded: &'l LoadedModule, name: &str) -> Option<&'l str> {
    let has_name = |path: &str| Path::new(path).file_stem().is_some_and(|stem| stem == name);
    let mut files = loaded.sources.files.iter().skip(1);
    let file = files.find(|it| {
        is_module(Path::new(&it.name)) && has_name(&it.name) && it.name != embedded_file_name(name)
    });
    file.map(|it| &*it.text)
}

fn is_embedded(loaded: &LoadedModule, module: &Module) -> bool {
    loaded.sources.files[module.span.file].name == embedded_file_name(&module.name.text)
}
