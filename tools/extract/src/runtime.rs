//! A copy of the runtime crate, so that an extracted crate needs no other folder.

use include_dir::{Dir, include_dir};

/// The folder of the copy, inside the extracted crate.
pub(crate) const FOLDER: &str = "runtime";

static SOURCES: Dir<'_> = include_dir!("$CARGO_MANIFEST_DIR/../../systems/runtime/src");
const MANIFEST: &str = include_str!("../../../systems/runtime/Cargo.toml");
const WORKSPACE_MANIFEST: &str = include_str!("../../../systems/Cargo.toml");

/// The files of the copy, by their paths inside the extracted crate.
pub(crate) fn files() -> Vec<(String, String)> {
    let mut files = vec![(format!("{FOLDER}/Cargo.toml"), standalone_manifest())];
    let mut folders = vec![&SOURCES];
    while let Some(folder) = folders.pop() {
        folders.extend(folder.dirs());
        for file in folder.files() {
            let text = String::from_utf8_lossy(file.contents()).into_owned();
            files.push((format!("{FOLDER}/src/{}", file.path().display()), text));
        }
    }
    files
}

/// The runtime's manifest without its lints, and with the workspace's value for each key that it inherits.
fn standalone_manifest() -> String {
    let inherited = |line: &str| {
        let assignment = format!("{} = ", line.strip_suffix(".workspace = true")?);
        WORKSPACE_MANIFEST.lines().find(|line| line.starts_with(&assignment))
    };
    let lines = MANIFEST.lines().take_while(|line| *line != "[lints]");
    lines.map(|line| inherited(line).unwrap_or(line)).collect::<Vec<_>>().join("\n")
}

#[cfg(test)]
mod tests {
    #[test]
    fn the_copy_refers_to_no_other_folder() {
        let manifest = super::standalone_manifest();
        assert!(manifest.contains("name = \"paxprove-runtime\"\nversion = \""), "{manifest}");
        assert!(!manifest.contains("workspace") && !manifest.contains("path ="), "{manifest}");
    }
}
