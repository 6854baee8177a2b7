//! Files embedded in the executable: the standard modules and the explanations of diagnostic codes.

use include_dir::{Dir, include_dir};

static MODULES: Dir<'_> = include_dir!("$CARGO_MANIFEST_DIR/../stdlib");
/// For each release in [`EARLIER_RELEASES`], a folder with the modules that the next release has changed.
static EARLIER_MODULES: Dir<'_> = include_dir!("$CARGO_MANIFEST_DIR/earlier-stdlib");
static ERRORS: Dir<'_> = include_dir!("$CARGO_MANIFEST_DIR/../docs/errors");

/// The releases whose checkpoints are tied to the texts of their standard modules, oldest first.
const EARLIER_RELEASES: [&str; 2] = ["0.2.0", "0.3.0"];

/// The source of a standard module, by name.
pub fn module(name: &str) -> Option<&'static str> {
    MODULES.get_file(format!("{name}.pax"))?.contents_utf8()
}

/// The source of a standard module as an earlier release had it.
pub fn module_of_release(release: &str, name: &str) -> Option<&'static str> {
    let mut releases = EARLIER_RELEASES.iter().skip_while(|it| **it != release);
    let changed = releases.find_map(|it| EARLIER_MODULES.get_file(format!("{it}/{name}.pax")));
    changed.map_or_else(|| module(name), |file| file.contents_utf8())
}

/// The page that explains a diagnostic code.
pub fn error_page(code: &str) -> Option<&'static str> {
    ERRORS.get_file(format!("{code}.md"))?.contents_utf8()
}

/// All codes that have a page, sorted.
pub fn error_codes() -> Vec<&'static str> {
    names(&ERRORS, "md")
}

/// The names of all standard modules, sorted.
pub fn modules() -> Vec<&'static str> {
    names(&MODULES, "pax")
}

fn names(folder: &'static Dir<'static>, extension: &str) -> Vec<&'static str> {
    let mut names: Vec<&str> = folder
        .files()
        .filter(|file| file.path().extension().is_some_and(|found| found == extension))
        .filter_map(|file| file.path().file_stem()?.to_str())
        .collect();
    names.sort_unstable();
    names
}

#[cfg(test)]
mod tests {
    use super::*;

    /// `include_dir!` tracks changed files but not added ones, which a stale build would lack.
    #[test]
    fn all_files_are_embedded() {
        for (folder, extension, embedded) in
            [("../stdlib", "pax", modules()), ("../docs/errors", "md", error_codes())]
        {
            let mut on_disk: Vec<String> = std::fs::read_dir(folder)
                .unwrap()
                .map(|entry| entry.unwrap().path())
                .filter(|path| path.extension().is_some_and(|found| found == extension))
                .map(|path| path.file_stem().unwrap().to_str().unwrap().to_owned())
                .collect();
            on_disk.sort();
            assert_eq!(embedded, on_disk);
        }
    }

    #[test]
    fn an_unknown_name_is_none() {
        assert!(module("../Cargo").is_none());
        assert!(error_page("no-such-code").is_none());
    }
}
