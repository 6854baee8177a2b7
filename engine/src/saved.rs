//! Saved runs: the parameters and solver results of each shard of a proof, which `paxprove merge` combines.
//!
//! Invariants: runs are merged only if they have the same sources, options and solver, and each shard occurs
//! at most once. Results are keyed by query, so the proof is rebuilt and judged as if everything had been
//! solved locally.

use std::collections::{BTreeMap, BTreeSet};
use std::path::{Path, PathBuf};

use anyhow::{Context, Result, bail, ensure};
use audit::run::Run;
use cache::entry::{self, Entry};
use lang::ast;
use lang::source::SourceMap;
use problem::shard::{Shard, Shards};
use problem::source::{ProofRequest, load_main};
use project::texts::hash_sources;
use serde::{Deserialize, Serialize};
use solver::canonical::{ENCODING, Key, solver_build};
use sorted_prover::search::stored::StoredProof;

use crate::identity;
use crate::options::Options;

/// A saved run, or one shard of it.
#[derive(Clone, Debug, PartialEq, Serialize, Deserialize)]
#[serde(deny_unknown_fields)]
pub struct SavedRun {
    /// The parameters, which all shards of one proof share.
    pub asked: RunParameters,
    /// The shard that was run.
    pub shard: Shard,
    /// All solver results.
    pub answers: Vec<Entry>,
    /// The proofs that a search has found.
    #[serde(default, skip_serializing_if = "Vec::is_empty")]
    pub proofs: Vec<SavedProof>,
    /// With `--require-steps`, the results of the queries for written proofs.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub steps: Option<String>,
}

/// The stored proof of one module of a run.
#[derive(Clone, Debug, PartialEq, Serialize, Deserialize)]
#[serde(deny_unknown_fields)]
pub struct SavedProof {
    /// The file, as the user named it.
    pub file: PathBuf,
    /// The name of the module.
    pub module: String,
    /// The proof.
    pub proof: StoredProof,
}

impl SavedProof {
    /// The proof of a run, if it has needed a search.
    pub fn of(Run { problem, proof, .. }: &Run) -> Option<Self> {
        let proof = proof.as_ref().map(|proof| proof.stored.clone()).filter(|it| !it.is_empty())?;
        Some(Self { file: problem.file.clone(), module: problem.ast.name.text.clone(), proof })
    }
}

/// The inputs and options of a run, with the versions of the program and the solver.
#[derive(Clone, Debug, PartialEq, Serialize, Deserialize)]
#[serde(deny_unknown_fields)]
#[expect(clippy::struct_excessive_bools, reason = "the options are independent")]
pub struct RunParameters {
    /// The version of the program.
    pub tool: String,
    /// The solver build and the version of the encoding.
    pub solver: String,
    /// The modules, as the user named them, each with a hash of all sources that were read for it.
    pub files: Vec<(PathBuf, String)>,
    /// `-I`.
    pub include: Vec<PathBuf>,
    /// `--invariant`.
    #[serde(default)]
    pub invariants: Vec<String>,
    /// `--config`.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub config: Option<PathBuf>,
    /// `--only`.
    pub only: Vec<String>,
    /// `--rlimit`.
    pub rlimit: Option<u32>,
    /// `--timeout`.
    pub timeout: u32,
    /// `--memory`.
    pub memory: u32,
    /// `--seed`.
    pub seed: u32,
    /// `--search`.
    pub search: u32,
    /// `--strict`.
    #[serde(default, skip_serializing_if = "std::ops::Not::not")]
    pub strict: bool,
    /// `--no-infer`.
    #[serde(default, skip_serializing_if = "std::ops::Not::not")]
    pub no_infer: bool,
    /// `--allow dead-action`.
    #[serde(default, skip_serializing_if = "std::ops::Not::not")]
    pub allow_dead_action: bool,
    /// `--allow deadlock`.
    #[serde(default, skip_serializing_if = "std::ops::Not::not")]
    pub allow_deadlock: bool,
}

impl RunParameters {
    /// The parameters of these runs.
    pub fn new(runs: &[Run], wanted: &ProofRequest, options: &Options) -> Self {
        let Options {
            jobs: _,
            rlimit,
            timeout,
            memory,
            seed,
            search,
            is_strict,
            may_infer,
            allows_dead_actions,
            allows_deadlock,
            dump_smt: _,
        } = options;
        let file = |run: &Run| {
            (run.problem.file.clone(), hash_own_sources(&run.problem.sources, &run.problem.library))
        };
        // The modules of one file are adjacent, and the main one represents them all.
        let mut files: Vec<_> = runs.iter().map(file).collect();
        files.dedup_by(|next, main| next.0 == main.0);
        Self {
            tool: identity::VERSION.to_owned(),
            solver: current_solver(),
            files,
            include: wanted.include.clone(),
            invariants: wanted.invariants.clone(),
            config: wanted.config.clone(),
            only: wanted.only.clone(),
            rlimit: *rlimit,
            timeout: *timeout,
            memory: *memory,
            seed: *seed,
            search: *search,
            strict: *is_strict,
            no_infer: !may_infer,
            allow_dead_action: *allows_dead_actions,
            allow_deadlock: *allows_deadlock,
        }
    }

    /// Whether the results are those of this build's solver. No others are found by their keys.
    pub fn has_current_solver(&self) -> bool {
        self.solver == current_solver()
    }

    /// The request and options that repeat the run.
    pub fn to_request(&self, jobs: Option<u16>) -> (ProofRequest, Options) {
        let files = self.files.iter().map(|(file, _)| file.clone()).collect();
        let options = Options {
            jobs,
            rlimit: self.rlimit,
            timeout: self.timeout,
            memory: self.memory,
            seed: self.seed,
            search: self.search,
            dump_smt: None,
            is_strict: self.strict,
            may_infer: !self.no_infer,
            allows_dead_actions: self.allow_dead_action,
            allows_deadlock: self.allow_deadlock,
        };
        let Self { include, only, invariants, config, .. } = self.clone();
        (ProofRequest { files, include, only, invariants, config }, options)
    }

    /// Returns an error if the sources differ from those of the saved run.
    pub fn ensure_same_sources(&self) -> Result<()> {
        let (wanted, _) = self.to_request(None);
        for (file, hash) in &self.files {
            let loaded = load_main(file, &wanted)?.module;
            ensure!(
                may_be_same(hash, &loaded.sources, &loaded.library),
                "`{}` or a module that it extends has changed since these runs were saved: prove it again, \
                 or check out the sources that the runs used",
                file.display()
            );
        }
        Ok(())
    }
}

fn current_solver() -> String {
    format!("{} {ENCODING}", solver_build())
}

/// Starts a hash that leaves out the standard modules.
const OWN_PREFIX: &str = "own:";

/// The standard modules whose text differs from that of the versions that hashed them. The other changed ones import one of
/// these.
const CHANGED_MODULES: [&str; 5] = ["TLAPS", "TLC", "Folds", "NaturalsInduction", "BagsTheorems"];

/// Whether the sources fit a saved hash. An older hash that covers a changed standard module cannot be computed again. Accepting
/// it is sound, because each saved result is found by the key of its query.
fn may_be_same(hash: &str, sources: &SourceMap, library: &[ast::Module]) -> bool {
    if hash.starts_with(OWN_PREFIX) {
        return hash == hash_own_sources(sources, library);
    }

    let has_changed = |it: &ast::Module| it.standard && CHANGED_MODULES.contains(&it.name.text.as_str());
    hash == hash_sources(sources) || library.iter().any(has_changed)
}

fn hash_own_sources(sources: &SourceMap, library: &[ast::Module]) -> String {
    let mut own = SourceMap::default();
    for (id, file) in sources.files.iter_enumerated() {
        if !project::load::is_standard_file(library, id) {
            own.files.push(file.clone());
        }
    }
    format!("{OWN_PREFIX}{}", hash_sources(&own))
}

/// The header of a saved run. The digit is the format version.
const MAGIC: &str = "paxprove-run-1";

impl SavedRun {
    /// Writes the run into a file.
    pub fn write(&self, path: &Path) -> Result<()> {
        let text = entry::add_checksum(MAGIC, &serde_json::to_vec(self)?);
        project::files::write(path, text)
    }

    /// Reads a run from a file.
    pub fn read(path: &Path) -> Result<Self> {
        let text = project::files::read(path, project::files::InputKind::Source)
            .with_context(|| format!("cannot read `{}`", path.display()))?;
        let read = || -> Result<Self, String> {
            serde_json::from_slice(entry::verify_checksum(MAGIC, &text)?)
                .map_err(|error| format!("its contents are malformed: {error}"))
        };
        read().map_err(|problem| {
            anyhow::anyhow!("`{}` is not a run saved by `paxprove prove --save`: {problem}", path.display())
        })
    }
}

/// The result of merging saved runs.
#[derive(Clone, Debug)]
pub struct MergedRuns {
    /// Their common parameters.
    pub parameters: RunParameters,
    /// The shards that are present, if some are missing.
    pub shards: Option<Shards>,
    /// All their solver results.
    pub results: BTreeMap<Key, Entry>,
    /// The proofs that a search has found. Only a run without shards has any.
    pub proofs: Vec<SavedProof>,
}

/// Merges saved runs. Returns an error unless they are distinct shards of the same proof.
pub fn merge_runs(runs: Vec<(PathBuf, SavedRun)>) -> Result<MergedRuns> {
    let Some((first_path, first)) = runs.first().cloned() else { bail!("there are no runs to merge") };
    let count = first.shard.count();
    let mut taken = BTreeSet::new();
    let mut answers: BTreeMap<Key, Entry> = BTreeMap::new();
    for (path, run) in runs {
        if let Some(setting) = first_difference(&first.asked, &run.asked) {
            bail!("`{}` and `{}` differ in {setting}", first_path.display(), path.display());
        }
        ensure!(
            run.shard.count() == count,
            "the runs have different numbers of shards: `{}` has {count}, `{}` has {}",
            first_path.display(),
            path.display(),
            run.shard.count()
        );
        ensure!(taken.insert(run.shard.index()), "shard {} is given twice: `{}`", run.shard, path.display());
        for entry in run.answers {
            // If shards share a query, prefer a proof to an unknown result, which may be due to a timeout.
            let known = answers.get(&entry.key).is_some_and(|known| known.is_proved() || !entry.is_proved());
            if !known {
                answers.insert(entry.key, entry);
            }
        }
    }
    let is_whole = u32::try_from(taken.len()) == Ok(count);
    let shards = (!is_whole).then_some(Shards { count, indices: taken });
    Ok(MergedRuns { parameters: first.asked, shards, results: answers, proofs: first.proofs })
}

/// Describes the first parameter in which two runs differ, if any.
fn first_difference(one: &RunParameters, other: &RunParameters) -> Option<&'static str> {
    let differ = [
        ("the program's version", one.tool != other.tool),
        ("the solver", one.solver != other.solver),
        ("their files", one.files.iter().map(|(file, _)| file).ne(other.files.iter().map(|(file, _)| file))),
        ("the contents of their files", one.files != other.files),
        ("`-I`", one.include != other.include),
        ("`--invariant`", one.invariants != other.invariants),
        ("`--config`", one.config != other.config),
        ("`--only`", one.only != other.only),
        ("`--rlimit`", one.rlimit != other.rlimit),
        ("`--seed`", one.seed != other.seed),
        ("`--strict`", one.strict != other.strict),
        ("`--no-infer`", one.no_infer != other.no_infer),
        ("`--allow`", one.allow_dead_action != other.allow_dead_action),
    ];
    differ.into_iter().find(|(_, differs)| *differs).map(|(setting, _)| setting)
}

#[cfg(test)]
mod tests {
    use super::*;
    use cache::entry::Answer;
    use cache::entry::SolverIdentity;

    fn run(shard: &str, seed: u32, answers: Vec<Answer>) -> (PathBuf, SavedRun) {
        let asked = RunParameters {
            tool: "1".to_owned(),
            solver: "2".to_owned(),
            files: vec![(PathBuf::from("a.pax"), "3".to_owned())],
            invariants: Vec::new(),
            config: None,
            include: Vec::new(),
            only: Vec::new(),
            rlimit: None,
            timeout: 60,
            memory: 0,
            seed,
            search: 10,
            strict: false,
            no_infer: false,
            allow_dead_action: false,
            allow_deadlock: false,
        };
        let key = "0".repeat(64).parse::<Key>().unwrap();
        let by = SolverIdentity::current();
        let entry = |answer| Entry {
            key,
            by: by.clone(),
            is_shared: false,
            answer,
            stages: Vec::new(),
            had_hint: false,
            rlimit: 1,
            time_us: 1,
        };
        let answers = answers.into_iter().map(entry).collect();
        (
            PathBuf::from(shard),
            SavedRun { asked, shard: shard.parse().unwrap(), answers, proofs: Vec::new(), steps: None },
        )
    }

    fn problem(runs: Vec<(PathBuf, SavedRun)>) -> String {
        merge_runs(runs).unwrap_err().to_string()
    }

    #[test]
    fn only_shards_of_one_proof_are_merged() {
        let (one, two) = (run("1/2", 0, Vec::new()), run("2/2", 0, Vec::new()));
        assert_eq!(merge_runs(vec![one.clone(), two.clone()]).unwrap().shards, None);
        let missing = merge_runs(vec![two.clone()]).unwrap().shards;
        assert_eq!(missing, Some(Shards { count: 2, indices: BTreeSet::from([2]) }));
        assert_eq!(problem(Vec::new()), "there are no runs to merge");
        assert_eq!(problem(vec![one.clone(), one.clone()]), "shard 1/2 is given twice: `1/2`");
        assert_eq!(
            problem(vec![one.clone(), run("2/3", 0, Vec::new())]),
            "the runs have different numbers of shards: `1/2` has 2, `2/3` has 3"
        );
        assert_eq!(
            problem(vec![one.clone(), run("2/2", 1, Vec::new())]),
            "`1/2` and `2/2` differ in `--seed`"
        );
        let mut strict = two.clone();
        strict.1.asked.strict = true;
        assert_eq!(problem(vec![one.clone(), strict]), "`1/2` and `2/2` differ in `--strict`");
        let mut other = two;
        other.1.asked.files[0].1 = "4".to_owned();
        assert_eq!(problem(vec![one, other]), "`1/2` and `2/2` differ in the contents of their files");
    }

    #[test]
    fn a_proof_is_preferred_to_an_unknown_result() {
        let proved = || vec![Answer::Proved { core: Vec::new() }];
        let failed = || vec![Answer::Unknown(solver::backend::UnknownReason::Timeout)];
        for (one, two) in [(proved(), failed()), (failed(), proved())] {
            let answers = merge_runs(vec![run("1/2", 0, one), run("2/2", 0, two)]).unwrap().results;
            assert!(answers.values().all(Entry::is_proved));
        }
    }
}
