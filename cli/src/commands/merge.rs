//! `paxprove merge`: combines the shards of a proof that ran on several machines.

use std::fmt::Write as _;
use std::io::{self, Write as _};

use anyhow::Result;
use engine::cache::Cache;
use engine::driver::Run;
use engine::exit::ExitStatus;
use engine::saved::{Saved, Together, together};
use engine::shard::Shards;
use engine::words::counted;
use report::text::Style;

use super::Output;
use super::prove::{How, prove_so, request, tell};
use crate::args::Merge;
use crate::prover::session;
use crate::user::User;

/// Reads the saved runs, replays the proof with their solver results, and reports on it.
pub fn run(args: &Merge, style: Style, user: &User) -> Result<Output> {
    let read = |path: &std::path::PathBuf| Ok((path.clone(), Saved::read(path)?));
    let runs = args.runs.iter().map(read).collect::<Result<Vec<_>>>()?;
    let Together { asked, shards, answers } = together(runs)?;
    asked.expect_same_texts()?;
    let (wanted, options) = asked.again(args.jobs);
    let session = session(user, options.clone(), Some(Cache::off().with_runs(answers)))?;
    let how = How { shards: shards.clone(), is_rechecked: false, offers: 0 };
    let runs = prove_so(&session, &wanted, &how, user)?;
    let told = session.answers().map(|cache| cache.told(style.detail > 1)).unwrap_or_default();
    io::stderr().write_all(told.as_bytes())?;
    let request = request(&wanted, &options, style.detail > 1);
    let mut output = tell(&runs, &request, &args.telling, style)?;
    if let (Some(shards), true) = (&shards, args.require_complete) {
        io::stderr().write_all(missing(&runs, shards).as_bytes())?;
        output.status = output.status.and(ExitStatus::Undecided);
    }
    Ok(output)
}

/// Renders the error that lists the missing shards and their obligations.
fn missing(runs: &[Run], shards: &Shards) -> String {
    let gone: Vec<String> =
        (1..=shards.count).filter(|index| !shards.taken.contains(index)).map(|it| it.to_string()).collect();
    let mut text = format!("error: missing shards (of {}): {}\n", shards.count, gone.join(", "));
    for run in runs {
        let Some(decomposition) = &run.front.decomposition else { continue };
        let obligations = shards.others(&decomposition.tree);
        let _ = writeln!(
            text,
            "{}: {}",
            run.front.file.display(),
            counted(obligations.len(), "missing obligation")
        );
        for id in obligations {
            let _ = writeln!(text, "    {id}");
        }
    }
    text
}
