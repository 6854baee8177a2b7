//! `paxprove link`: makes this program available under the names of the Java tools, and of `tlapm`.

use std::ffi::OsString;
use std::path::{Path, PathBuf};
use std::{env, fs};

use anyhow::{Context as _, Result, ensure};
use clap::Parser;

use super::print;
use crate::emit;

/// The commands that are created by default. A script that calls a prover should not get another one unasked.
pub(super) const NAMES: [&str; 4] = ["tlc", "pcal", "sany", "java"];
pub(super) const TLAPM: &str = "tlapm";

/// Create the commands `tlc`, `pcal`, `sany`, `java` or `tlapm` in a folder
#[derive(Parser)]
#[command(
    bin_name = "paxprove link",
    after_help = "No file is replaced. `java` passes other programs on to the next `java` on the PATH."
)]
struct Link {
    /// The folder; it is created if it is missing
    #[arg(value_name = "DIR")]
    folder: PathBuf,
    /// The commands to create
    #[arg(value_name = "NAME", value_parser = clap::builder::PossibleValuesParser::new(NAMES.into_iter().chain([TLAPM])), default_values = NAMES)]
    names: Vec<String>,
}

/// Runs the command on its name and arguments, and returns the exit code.
pub(super) fn run(words: &[OsString]) -> u8 {
    create(&Link::parse_from(words)).map_or_else(|error| emit::report_error(Err(error)).code(), |()| 0)
}

fn create(Link { folder, names }: &Link) -> Result<()> {
    let program = own_program()?;
    let links: Vec<PathBuf> =
        names.iter().map(|it| folder.join(it).with_extension(env::consts::EXE_EXTENSION)).collect();
    for link in links.iter().filter(|it| it.symlink_metadata().is_ok()) {
        ensure!(
            is_same_program(link, &program),
            "`{}` exists already; remove it, or name only the other commands",
            link.display()
        );
    }

    fs::create_dir_all(folder).with_context(|| format!("cannot create `{}`", folder.display()))?;
    for link in &links {
        if !link.exists() {
            platform::files::link_program(&program, link)
                .with_context(|| format!("cannot create `{}`", link.display()))?;
        }
        print(&format!("{} runs {}", link.display(), program.display()));
    }

    let folder = std::path::absolute(folder)?;
    print(&format!("For scripts, put `{}` first on the PATH.", folder.display()));
    if let Some(home) =
        folder.parent().filter(|_| folder.ends_with("bin") && names.iter().any(|it| it == "java"))
    {
        print(&format!("For VS Code, set `tlaplus.java.home` to `{}`.", home.display()));
    }
    Ok(())
}

pub(super) fn own_program() -> Result<PathBuf> {
    env::current_exe().and_then(fs::canonicalize).context("cannot locate the paxprove executable")
}

/// A link may be a copy, where the system has no others.
fn is_same_program(link: &Path, program: &Path) -> bool {
    link.is_file() && matches!((fs::read(link), fs::read(program)), (Ok(a), Ok(b)) if a == b)
}
