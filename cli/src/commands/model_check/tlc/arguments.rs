//! Reads TLC's command line, and turns it into that of `model-check`.
//!
//! Invariant: an option is honored, cannot change the result, or is an error.

use std::iter::Peekable;
use std::path::{Path, PathBuf};
use std::slice::Iter;
use std::time::SystemTime;

use anyhow::{Context as _, Result, anyhow, bail, ensure};
use clap::Parser as _;

use super::messages::{Console, now};
use crate::args::{Cli, Command, Global, ModelCheck};

pub(super) const USAGE: &str = "\
Model check with the command line, the output and the exit codes of TLC

Usage: paxprove tlc [OPTIONS] MODULE

  -config FILE            The configuration; default: MODULE.cfg
  -workers N|auto         The number of threads; default: 1
  -deadlock               Allow deadlocks
  -simulate [num=N]       Take random walks, by default without end
  -depth N                The steps of each walk; default: 100
  -seed N                 The seed of walks and random draws
  -continue               Go on after a violation of an invariant or an action property
  -coverage MINUTES       Print the counts of each action at the end
  -difftrace              Print only the variables that each step changes
  -dump [dot] FILE        Write every state, or the state graph
  -dumpTrace json FILE    Write the trace of a violation
  -userFile FILE          Write the lines of Print there
  -metadir DIR            The parent of this run's folder for states; default: states
  -checkpoint MINUTES     The time between checkpoints; default: 30; 0 for none
  -recover DIR            Go on from the checkpoint in the folder of a run
  -tool                   Mark each message with its code, for editors
  -allowWrites            Let the module write files
  -XmxSIZE                The memory, such as 4g; default: half of the machine's
  -DTLA-Library=DIRS      Folders with further modules

Options that only tune Java or the storage of TLC are accepted.";

/// The options that change no result here: those without a value, and those with one.
const IGNORED_FLAGS: [&str; 13] = [
    "-modelcheck",
    "-cleanup",
    "-gzip",
    "-terse",
    "-view",
    "-debug",
    "-nogeneratespecte",
    "-note",
    "-nogeneratespectebin",
    "-notebin",
    "-ea",
    "-server",
    "tlc2.tlc",
];
const IGNORED_VALUES: [&str; 10] = [
    "-lncheck",
    "-fp",
    "-fpmem",
    "-fpbits",
    "-maxsetsize",
    "-aril",
    "-tespecoutdir",
    "-cp",
    "-classpath",
    "-jar",
];
/// The memory for a search if that of the machine is unknown, in megabytes.
const DEFAULT_MEMORY_MB: u64 = 4096;
const CHECKPOINT_MINUTES: u32 = 30;

/// What a command line asks for.
pub(super) struct Invocation {
    pub(super) args: ModelCheck,
    pub(super) global: Global,
    pub(super) console: Console,
    pub(super) has_coverage: bool,
    pub(super) shows_changes_only: bool,
    pub(super) trace_file: Option<PathBuf>,
    pub(super) user_file: Option<PathBuf>,
    /// The options that are accepted, although a file that TLC would write is missing.
    pub(super) warnings: Vec<String>,
}

/// The words that are not read yet, and what the others have said.
struct Reader<'w> {
    words: Peekable<Iter<'w, String>>,
    /// The options of `model-check`.
    options: Vec<String>,
    module: Option<&'w str>,
    flags: Vec<String>,
    workers: &'w str,
    depth: Option<&'w str>,
    seed: Option<i64>,
    memory_mb: Option<u64>,
    folders: Folders<'w>,
    trace_file: Option<PathBuf>,
    user_file: Option<PathBuf>,
    warnings: Vec<String>,
}

/// The options on states and checkpoints.
#[derive(Default)]
struct Folders<'w> {
    parent: Option<&'w str>,
    recovered: Option<&'w str>,
    checkpoint_minutes: Option<u32>,
}

impl Folders<'_> {
    /// As in TLC, each run has a folder that is named by its time.
    fn options(&self, module: &str) -> Vec<String> {
        let parent = self.parent.map_or_else(|| Path::new(module).with_file_name("states"), PathBuf::from);
        let name = format!("{}-{}", now().replace([' ', ':'], "-"), std::process::id());
        let folder = self.recovered.map_or_else(|| parent.join(name), PathBuf::from);
        let minutes = u64::from(self.checkpoint_minutes.unwrap_or(CHECKPOINT_MINUTES));

        let mut options = vec![format!("--state-dir={}", folder.display())];
        options.extend((minutes > 0).then(|| format!("--checkpoint={}", 60 * minutes)));
        options.extend(self.recovered.map(|_| "--resume".to_owned()));
        options
    }
}

impl Invocation {
    /// `None` if the words ask for help. Of an option that is repeated, the last counts.
    pub(super) fn parse(words: &[String]) -> Result<Option<Self>> {
        if words.is_empty() || words.iter().any(|it| ["-h", "-help", "--help"].contains(&it.as_str())) {
            return Ok(None);
        }
        let (options, module, flags, depth, seed, trace_file, user_file, warnings) = Default::default();
        let words = words.iter().peekable();
        let mut reader = Reader {
            words,
            options,
            module,
            flags,
            workers: "1",
            memory_mb: None,
            folders: Folders::default(),
            depth,
            seed,
            trace_file,
            user_file,
            warnings,
        };
        while let Some(word) = reader.words.next() {
            reader.read(word)?;
        }

        let parsed = Cli::try_parse_from(reader.command_line()?).map_err(|error| {
            anyhow!("{}", error.to_string().lines().next().unwrap_or_default().trim_start_matches("error: "))
        })?;
        let Some(Command::ModelCheck(args)) = parsed.command else {
            unreachable!("the command is `model-check`")
        };
        Ok(Some(Self {
            args,
            global: parsed.global,
            console: Console { is_tool: reader.has("-tool"), hides_warnings: reader.has("-nowarning") },
            has_coverage: reader.has("-coverage"),
            shows_changes_only: reader.has("-difftrace"),
            trace_file: reader.trace_file,
            user_file: reader.user_file,
            warnings: reader.warnings,
        }))
    }
}

impl<'w> Reader<'w> {
    fn has(&self, flag: &str) -> bool {
        self.flags.iter().any(|it| it == flag)
    }

    fn value(&mut self, option: &str) -> Result<&'w str> {
        self.words.next().map(String::as_str).with_context(|| format!("{option} needs a value."))
    }

    fn set(&mut self, option: &str, value: &str) {
        self.options.retain(|it| it.split('=').next() != Some(option));
        self.options.push(format!("{option}={value}"));
    }

    fn read(&mut self, word: &'w str) -> Result<()> {
        let name = word.to_lowercase();
        match name.as_str() {
            "-deadlock" | "-continue" | "-difftrace" | "-tool" | "-nowarning" | "-allowwrites" => {}
            "-config" => self.value(word).map(|file| self.set("--config", file))?,
            "-workers" => self.workers = self.value(word)?,
            "-depth" => self.depth = Some(self.value(word)?),
            "-seed" => self.seed = Some(self.value(word)?.parse().context("-seed needs an integer")?),
            "-userfile" => self.user_file = Some(self.value(word)?.into()),
            "-coverage" => drop(self.value(word)?),
            "-simulate" => self.read_simulation()?,
            "-dump" => self.read_dump()?,
            "-dumptrace" => match (self.value(word)?, self.value(word)?) {
                ("json", file) => self.trace_file = Some(file.into()),
                // The editor always asks for this format, which only TLC reads.
                ("tlc", _) => {}
                (format, _) => bail!("-dumpTrace {format} is not supported; use json."),
            },
            "-checkpoint" => {
                let minutes = self.value(word)?.parse();
                self.folders.checkpoint_minutes =
                    Some(minutes.context("-checkpoint needs a number of minutes")?);
            }
            "-metadir" => self.folders.parent = Some(self.value(word)?),
            "-recover" => self.folders.recovered = Some(self.value(word)?),
            "-generatespecte" => {
                self.words.next_if(|it| *it == "nomonolith");
                self.warnings.push("No trace exploration module is written.".to_owned());
            }
            _ if word.starts_with("-Xmx") => {
                self.memory_mb =
                    Some(megabytes(&name["-Xmx".len()..]).with_context(|| format!("{word} is no size."))?);
            }
            _ if IGNORED_VALUES.contains(&name.as_str()) => drop(self.value(word)?),
            _ if IGNORED_FLAGS.contains(&name.as_str()) || word.starts_with("-X") => {}
            _ if word.starts_with("-D") => {
                let folders = word.strip_prefix("-DTLA-Library=").into_iter().flat_map(std::env::split_paths);
                self.options
                    .extend(folders.filter(|it| it.is_dir()).map(|it| format!("--include={}", it.display())));
            }
            _ if word.starts_with('-') => {
                bail!("The option {word} is not supported; -help lists those that are.")
            }
            _ => ensure!(self.module.replace(word).is_none(), "More than one module is given: {word}."),
        }
        self.flags.push(name);
        Ok(())
    }

    fn read_simulation(&mut self) -> Result<()> {
        self.set("--walks", &u64::MAX.to_string());
        let settings = self.words.next_if(|it| !it.starts_with('-') && it.contains('='));
        for setting in settings.into_iter().flat_map(|it| it.split(',')) {
            let count = setting.strip_prefix("num=");
            self.set("--walks", count.with_context(|| format!("-simulate {setting} is not supported."))?);
        }
        Ok(())
    }

    /// As TLC does, it adds the extension of the format.
    fn read_dump(&mut self) -> Result<()> {
        let is_graph = self.words.next_if(|it| it.split(',').any(|part| part == "dot")).is_some();
        let (option, extension) = if is_graph { ("--dot", ".dot") } else { ("--dump", ".dump") };
        let file = self.value("-dump")?;
        self.set(option, &format!("{}{extension}", file.strip_suffix(extension).unwrap_or(file)));
        Ok(())
    }

    /// The equivalent command, which has no limit on time or states.
    fn command_line(&self) -> Result<Vec<String>> {
        let is_simulation = self.has("-simulate");
        let random = || SystemTime::UNIX_EPOCH.elapsed().map_or(0, |time| time.subsec_nanos().into());
        let seed = self.seed.unwrap_or_else(|| if is_simulation { random() } else { 0 });

        let mut words = ["paxprove", "model-check", "--progress=none"].map(str::to_owned).to_vec();
        words.extend([
            format!("--timeout={}", u32::MAX),
            format!("--max-states={}", usize::MAX),
            format!("--memory={}", self.memory_mb.unwrap_or_else(default_memory_mb)),
            format!("--seed={}", seed.cast_unsigned()),
            format!("--deadlock={}", if self.has("-deadlock") { "allow" } else { "error" }),
        ]);
        words.extend((self.workers != "auto").then(|| format!("--jobs={}", self.workers)));
        // TLC ignores the depth of a breadth-first search, and takes -1 for no limit.
        let depth = self.depth.filter(|_| is_simulation);
        words.extend(
            depth.map(
                |it| if it == "-1" { format!("--depth={}", usize::MAX) } else { format!("--depth={it}") },
            ),
        );
        words.extend(self.has("-continue").then(|| "--continue".to_owned()));
        words.extend(self.has("-allowwrites").then(|| "--allow-writes".to_owned()));

        let module = self.module.context("Missing input TLA+ module.")?;
        if !is_simulation {
            words.extend(self.folders.options(module));
        }
        Ok([&words[..], &self.options, &["--".to_owned(), module.to_owned()]].concat())
    }
}

/// A size as Java takes it, in lower case.
fn megabytes(size: &str) -> Option<u64> {
    let units = [('k', 10), ('m', 20), ('g', 30), ('t', 40)];
    let scaled = units.into_iter().find_map(|(unit, shift)| Some((size.strip_suffix(unit)?, shift)));
    let (number, shift) = scaled.unwrap_or((size, 0));
    Some(number.parse::<u64>().ok()?.checked_mul(1 << shift)? >> 20)
}

/// Half of the memory of the machine or the container. The rest caches the states on disk.
fn default_memory_mb() -> u64 {
    let read = |path| std::fs::read_to_string(path).unwrap_or_default();
    let figures = read("/proc/meminfo");
    let of_machine =
        figures.lines().find_map(|line| line.strip_prefix("MemTotal:")?.trim().strip_suffix(" kB"));
    let of_machine = of_machine.and_then(|size| megabytes(&format!("{size}k")));
    let of_container = megabytes(read("/sys/fs/cgroup/memory.max").trim());
    of_machine.into_iter().chain(of_container).min().map_or(DEFAULT_MEMORY_MB, |it| it / 2)
}
