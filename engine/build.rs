//! Build script: sets the library search path for Z3 and hashes the sources of the pipeline stages.

use std::path::{Path, PathBuf};
use std::{fs, io};

#[path = "build/find_z3.rs"]
mod find_z3;

/// The sources that turn a module into verification conditions, solver results, model checks and confirmations,
/// relative to this crate.
const STAGES: [&str; 17] = [
    "../lang",
    "../checker",
    "../kernel",
    "../budget",
    "../project",
    "../search",
    "../vcgen",
    "../solver",
    "../cache",
    "../resources",
    "../instances",
    "../problem",
    "../provers",
    "../audit",
    "../verdict",
    "../Cargo.lock",
    "src",
];

fn main() {
    println!("cargo::rerun-if-changed=build.rs");
    println!("cargo::rerun-if-changed=build");
    find_z3::main();
    match hash_stages() {
        Ok(hash) => println!("cargo::rustc-env=PAXPROVE_STAGES={hash}"),
        Err(error) => println!("cannot read the sources of the pipeline stages: {error}"),
    }
}

/// Hashes the sources of all stages, so that a cached module result is used only by the same program.
fn hash_stages() -> io::Result<String> {
    let mut files = Vec::new();
    for path in STAGES {
        collect_files(Path::new(path), &mut files)?;
    }
    files.sort();
    let mut hasher = blake3::Hasher::new();
    for file in files {
        let text = fs::read(&file)?;
        for part in [file.to_string_lossy().as_bytes(), &text] {
            hasher.update(&(part.len() as u64).to_le_bytes());
            hasher.update(part);
        }
    }
    Ok(hasher.finalize().to_hex().as_str()[..16].to_owned())
}

/// Collects the files under `path`. Tests and benchmarks are skipped, so that changing them does not rebuild
/// this crate.
fn collect_files(path: &Path, files: &mut Vec<PathBuf>) -> io::Result<()> {
    if !path.is_dir() {
        println!("cargo::rerun-if-changed={}", path.display());
        files.push(path.to_owned());
        return Ok(());
    }
    for entry in fs::read_dir(path)? {
        let path = entry?.path();
        let is_left_out = path.file_name().is_some_and(|name| name == "tests" || name == "benches");
        if !is_left_out {
            collect_files(&path, files)?;
        }
    }
    Ok(())
}
