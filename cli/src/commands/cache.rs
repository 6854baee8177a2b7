//! `paxprove cache`: inspects, prunes, exports and imports the cache of solver results.

use std::fmt::Write as _;
use std::path::Path;
use std::time::Duration;

use anyhow::{Context, Result};
use engine::cache::archive::{Carried, export, import};
use engine::cache::folder::{Contents, Folder};
use engine::cache::usual_folder;
use engine::exit::ExitStatus;
use engine::words::counted;

use super::Output;
use crate::args::{Cache as Args, CacheCommand};

/// A day, in seconds.
const DAY: u64 = 24 * 60 * 60;

/// Runs a `cache` subcommand.
pub fn run(args: &Args) -> Result<Output> {
    let root = args.folder.clone().or_else(usual_folder);
    let root = root.context("cannot find a cache directory: specify one with `--cache-dir`")?;
    let folder = Folder::new(&root);
    let mut text = String::new();
    let mut status = ExitStatus::Proved;
    match &args.command {
        CacheCommand::Stats => stats(&mut text, &folder),
        CacheCommand::Gc { max_age, max_size } => {
            let age = Duration::from_secs(u64::from(*max_age) * DAY);
            let swept = folder
                .sweep(age, u64::from(*max_size) << 20)
                .with_context(|| format!("cannot remove files in `{}`", folder.path().display()))?;
            let _ = writeln!(text, "removed {}, {}", counted(swept.n_removed, "file"), size(swept.n_bytes));
            let _ = writeln!(text, "remaining: {}", contents(swept.left));
        }
        CacheCommand::Export { file } => {
            let carried = export(&folder, file)?;
            status = told(&mut text, "exported", file, &carried);
        }
        CacheCommand::Import { file } => {
            let carried = import(&folder, file)?;
            status = told(&mut text, "imported", file, &carried);
        }
    }
    Ok(Output { text, status })
}

fn stats(text: &mut String, folder: &Folder) {
    let damaged: Vec<String> = folder.answers().filter_map(Result::err).collect();
    let _ = writeln!(text, "{}", folder.path().display());
    let _ = writeln!(text, "{}", contents(folder.contents()));
    let _ = writeln!(text, "solver: {}", solver::canonical::solver_build());
    for problem in damaged {
        let _ = writeln!(text, "corrupt: {problem}");
    }
}

/// Prints the summary of an export or import. A corrupt entry is an error, although the other entries were
/// transferred.
fn told(text: &mut String, did: &str, file: &Path, carried: &Carried) -> ExitStatus {
    let Carried { n_answers, n_known, damaged } = carried;
    let known = if *n_known > 0 { format!(", {n_known} already cached") } else { String::new() };
    let _ = writeln!(text, "{did} {}{known}: {}", counted(*n_answers, "result"), file.display());
    for problem in damaged {
        let _ = writeln!(text, "corrupt: {problem}");
    }
    if damaged.is_empty() { ExitStatus::Proved } else { ExitStatus::Usage }
}

fn contents(contents: Contents) -> String {
    let Contents { n_answers, n_hints, n_memos, n_bytes } = contents;
    let counts = [counted(n_answers, "result"), counted(n_hints, "core"), counted(n_memos, "module")];
    format!("{}, {}", counts.join(", "), size(n_bytes))
}

/// Formats a byte count in a suitable unit.
fn size(n_bytes: u64) -> String {
    match n_bytes {
        0..10_000 => format!("{n_bytes} bytes"),
        10_000..10_000_000 => format!("{} kB", n_bytes / 1000),
        _ => format!("{} MB", n_bytes / 1_000_000),
    }
}
