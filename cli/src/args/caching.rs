//! Options for the local and the shared cache of solver results.

use std::path::PathBuf;

use anyhow::{Result, bail, ensure};
use cache::{Cache, SAMPLE, SharedCache, default_folder, spot_check};
use clap::{Args, ValueEnum};

/// The mode and location of the cache.
#[derive(Clone, Debug, Args)]
#[command(next_help_heading = "Cache")]
pub struct CacheOptions {
    /// Whether solver results are read from and written to the cache
    #[arg(long = "cache", value_name = "MODE", env = "PAXPROVE_CACHE", value_enum, default_value_t = Mode::Rw, hide_env_values = true, hide_short_help = true)]
    pub mode: Mode,
    /// The cache directory; default: in the user's cache directory
    #[arg(
        long = "cache-dir",
        value_name = "DIR",
        env = "PAXPROVE_CACHE_DIR",
        hide_env_values = true,
        hide_short_help = true
    )]
    pub folder: Option<PathBuf>,
    /// Percentage of cached results that `--cache verify` solves again
    #[arg(long = "cache-sample", value_name = "P", default_value_t = SAMPLE, value_parser = clap::value_parser!(u8).range(1..=100), hide_short_help = true)]
    pub sample: u8,
    /// Options for the shared cache.
    #[command(flatten)]
    pub sharing: SharedCacheOptions,
}

/// The location and mode of the shared cache.
#[derive(Clone, Debug, Args)]
pub struct SharedCacheOptions {
    /// Also look up results in this shared cache: `s3://BUCKET/PREFIX`, `file:///FOLDER`, or an absolute path
    #[arg(
        id = "shared-cache",
        long = "shared-cache",
        value_name = "URL",
        env = "PAXPROVE_SHARED_CACHE",
        hide_env_values = true,
        hide_short_help = true
    )]
    pub url: Option<String>,
    /// Whether the shared cache is also written to
    #[arg(id = "shared-cache-mode", long = "shared-cache-mode", value_name = "MODE", value_enum, default_value_t = SharedMode::Read, hide_short_help = true)]
    pub mode: SharedMode,
    /// Percentage of shared results to verify by solving them again (at least one result)
    #[arg(id = "shared-cache-sample", long = "shared-cache-sample", value_name = "P", default_value_t = spot_check::SAMPLE, value_parser = clap::value_parser!(u8).range(1..=100), hide_short_help = true)]
    pub sample: u8,
}

/// The values of `--cache`.
#[derive(Clone, Copy, Debug, PartialEq, Eq, ValueEnum)]
pub enum Mode {
    /// Do not use the cache
    Off,
    /// Read results, but write none
    Read,
    /// Read and write results
    Rw,
    /// Use only cached results and never run the solver; a cache miss is not proved
    Enforce,
    /// Like `rw`, and verify a sample of the cache hits by solving them again
    Verify,
}

/// The values of `--shared-cache-mode`.
#[derive(Clone, Copy, Debug, PartialEq, Eq, ValueEnum)]
pub enum SharedMode {
    /// Read results
    Read,
    /// Read results, and upload new ones
    Rw,
}

impl From<Mode> for cache::Mode {
    fn from(mode: Mode) -> Self {
        match mode {
            Mode::Off => Self::Off,
            Mode::Read => Self::Read,
            Mode::Rw => Self::Rw,
            Mode::Enforce => Self::Enforce,
            Mode::Verify => Self::Verify,
        }
    }
}

impl From<SharedMode> for cache::SharedMode {
    fn from(mode: SharedMode) -> Self {
        match mode {
            SharedMode::Read => Self::Read,
            SharedMode::Rw => Self::Rw,
        }
    }
}

impl CacheOptions {
    /// Opens the requested cache, if any. Fails if there is no directory for it or the options conflict.
    pub fn open(&self) -> Result<Option<Cache>> {
        if self.mode == Mode::Off {
            return Ok(None);
        }
        let url = self.sharing.url.as_deref().filter(|url| !url.is_empty());
        let folder = self.folder.clone().or_else(default_folder);
        let cache = match (folder, self.mode) {
            (Some(folder), mode) => Cache::new(mode.into(), &folder)
                .with_sample(self.sample)
                .with_spot_checks(self.sharing.sample),
            // The user did not ask for a cache explicitly, so run without one.
            (None, Mode::Off | Mode::Rw) if url.is_none() => return Ok(None),
            (None, _) => bail!("cannot find a cache directory: specify one with `--cache-dir`"),
        };
        let Some(url) = url else { return Ok(Some(cache)) };
        ensure!(
            self.mode != Mode::Enforce,
            "`--cache enforce` never runs the solver, so it cannot verify results from a shared cache: \
             remove `--shared-cache`"
        );
        Ok(Some(cache.with_shared(open_shared(url, self.sharing.mode.into())?)))
    }
}

#[cfg(feature = "shared-cache")]
fn open_shared(url: &str, mode: cache::SharedMode) -> Result<Box<dyn SharedCache>> {
    Ok(Box::new(shared_cache::Shared::open(url, mode)?))
}

#[cfg(not(feature = "shared-cache"))]
fn open_shared(_url: &str, _mode: cache::SharedMode) -> Result<Box<dyn SharedCache>> {
    bail!(
        "this build does not support shared caches: rebuild with `cargo build --release --features \
         shared-cache`, or omit `--shared-cache` and unset `PAXPROVE_SHARED_CACHE`"
    )
}
