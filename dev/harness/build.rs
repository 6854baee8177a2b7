//! Build script: hashes the sources that turn a query into the solver's answer.

use std::{fs, io};

use walkdir::WalkDir;

/// The solver crate with the version of Z3, and the parts of `vcgen` that it calls.
const SOURCES: [&str; 5] = [
    "../../solver/build.rs",
    "../../solver/src",
    "../../vcgen/src/vc.rs",
    "../../vcgen/src/lower/triggers.rs",
    "src/answers.rs",
];

#[allow(clippy::print_stdout, reason = "this is how a build script talks to Cargo")]
fn main() -> io::Result<()> {
    let mut hasher = blake3::Hasher::new();
    for source in SOURCES {
        println!("cargo::rerun-if-changed={source}");
        for entry in WalkDir::new(source).sort_by_file_name() {
            let entry = entry?;
            if entry.file_type().is_file() {
                hasher.update(blake3::hash(&fs::read(entry.path())?).as_bytes());
            }
        }
    }
    println!("cargo::rustc-env=PAXPROVE_SOLVER_SOURCES={}", hasher.finalize().to_hex());
    Ok(())
}
