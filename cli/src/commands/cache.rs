//! `paxprove cache`: inspects, prunes, exports and imports the cache of solver results.

use std::fmt::Write as _;
use std::path::Path;
use std::time::Duration;

use anyhow::{Context, Result};
use cache::archive::{ArchiveSummary, export, import};
use cache::default_folder;
use cache::folder::{CacheFolder, CacheStatistics};
use verdict::exit::ExitStatus;
use verdict::wording::counted;

use super::Output;
use crate::args::{Cache as Args, CacheCommand};

/// A day, in seconds.
const DAY: u64 = 24 * 60 * 60;

/// Runs a `cache` subcommand.
pub fn run(args: &Args) -> Result<Output> {
    let root = args.folder.clone().or_else(default_folder);
    let root = root.context("cannot find a cache directory: specify one with `--cache-dir`")?;
    let folder = CacheFolder::new(&root);
    let mut text = String::new();
    let mut status = ExitStatus::Proved;
    match &args.command {
        CacheCommand::Stats => render_stats(&mut text, &folder),
        CacheCommand::Gc { max_age, max_size } => {
            let age = Duration::from_secs(u64::from(*max_age) * DAY);
            let swept = folder
                .evict(age, u64::from(*max_size) << 20)
                .with_context(|| format!("cannot remove files in `{}`", folder.path().display()))?;
            let _ = writeln!(
                text,
                "removed {}, {}",
                counted(swept.n_removed, "file"),
                format_size(swept.n_bytes)
            );
            let _ = writeln!(text, "remaining: {}", render_contents(swept.remaining));
        }
        CacheCommand::Export { file } => {
            let carried = export(&folder, file)?;
            status = report_transfer(&mut text, "exported", file, &carried);
        }
        CacheCommand::Import { file } => {
            let carried = import(&folder, file)?;
            status = report_transfer(&mut text, "imported", file, &carried);
        }
    }
    Ok(Output { text, status })
}

fn render_stats(text: &mut String, folder: &CacheFolder) {
    let damaged: Vec<String> = folder.entries().filter_map(Result::err).collect();
    let _ = writeln!(text, "{}", folder.path().display());
    let _ = writeln!(text, "{}", render_contents(folder.contents()));
    let _ = writeln!(text, "solver: {}", solver::canonical::solver_build());
    for problem in damaged {
        let _ = writeln!(text, "corrupt: {problem}");
    }
}

/// Prints the summary of an export or import. A corrupt entry is an error, although the other entries were
/// transferred.
fn report_transfer(text: &mut String, verb: &str, file: &Path, carried: &ArchiveSummary) -> ExitStatus {
    let ArchiveSummary { n_entries: n_answers, n_present: n_known, damaged } = carried;
    let known = if *n_known > 0 { format!(", {n_known} already cached") } else { String::new() };
    let _ = writeln!(text, "{verb} {}{known}: {}", counted(*n_answers, "result"), file.display());
    for problem in damaged {
        let _ = writeln!(text, "corrupt: {problem}");
    }
    if damaged.is_empty() { ExitStatus::Proved } else { ExitStatus::Usage }
}

fn render_contents(contents: CacheStatistics) -> String {
    let CacheStatistics { n_answers, n_hints, n_memos, n_bytes } = contents;
    let counts = [counted(n_answers, "result"), counted(n_hints, "core"), counted(n_memos, "module")];
    format!("{}, {}", counts.join(", "), format_size(n_bytes))
}

/// Formats a byte count in a suitable unit.
fn format_size(n_bytes: u64) -> String {
    match n_bytes {
        0..10_000 => format!("{n_bytes} bytes"),
        10_000..10_000_000 => format!("{} kB", n_bytes / 1000),
        _ => format!("{} MB", n_bytes / 1_000_000),
    }
}
