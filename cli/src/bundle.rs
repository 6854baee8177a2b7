//! Bug report bundles: when two internal checks disagree, the data needed to investigate is written to a
//! folder: the internal errors, the source files, the report and the verification conditions.

use std::collections::BTreeMap;
use std::hash::{DefaultHasher, Hash, Hasher};
use std::path::{Path, PathBuf};

use anyhow::Result;
use audit::run::Run;
use engine::identity;
use project::files;
use sorted_prover::attempt;
use vcgen::obligation::ObligationKind;

/// Writes a bundle for a run with internal errors into a new subfolder of `parent`, and returns its path.
///
/// The folder's name is a hash of its contents, so a repeated error reuses the same folder.
pub fn write_bundle(parent: &Path, run: &Run, rlimit: Option<u32>, report: &str) -> Result<PathBuf> {
    let files = bundle_files(run, rlimit, report);
    let mut hasher = DefaultHasher::new();
    files.hash(&mut hasher);
    let module = &run.problem.ast.name.text;
    let folder = parent.join(format!("paxprove-bug-{module}-{:08x}", hasher.finish() & 0xffff_ffff));
    for (name, text) in &files {
        let path = folder.join(name);
        files::write_source(&path, text)?;
    }
    Ok(folder)
}

/// The contents of the bundle's files, by relative path.
fn bundle_files(run: &Run, rlimit: Option<u32>, report: &str) -> BTreeMap<PathBuf, String> {
    let mut files = BTreeMap::new();
    let problems = run.proof.iter().flat_map(|proof| &proof.verdicts.internal);
    let problems: Vec<String> = problems.map(|problem| format!("- {problem}\n")).collect();
    let versions = format!("paxprove {}, Z3 {}\n", identity::VERSION, identity::z3_version());
    files.insert("problem.txt".into(), versions + &problems.concat());
    files.insert("report.json".into(), report.to_owned());
    for (number, file) in run.problem.sources.files.iter().enumerate() {
        let name = Path::new(&file.name).file_name().unwrap_or_default().to_string_lossy().into_owned();
        files.insert(PathBuf::from("sources").join(format!("{number}-{name}")), file.text.to_string());
    }
    let open = run.decomposition.iter().flat_map(|decomposition| {
        let is_open = |obligation: &&vcgen::obligation::Obligation| {
            obligation.closed.is_none() && obligation.kind != ObligationKind::Vacuity
        };
        let obligations = decomposition.tree.obligations.iter().filter(is_open);
        obligations.map(|obligation| {
            (&obligation.id, attempt::verification_condition(&decomposition.program, obligation, rlimit))
        })
    });
    for (id, vc) in open {
        if let Some(stage) = vc.stages.last() {
            let path = PathBuf::from("conditions").join(resources::query_file_name(id));
            files.insert(path, solver::smtlib::print(&vc, stage));
        }
    }
    files
}
