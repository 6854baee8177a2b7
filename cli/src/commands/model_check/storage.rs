//! Gives a search its folder for states and checkpoints, as the command line asks.

use std::time::Duration;

use anyhow::{Context as _, Result, anyhow};
use checker::{Options, Outcome};
use project::load::LoadedModule;
use project::state_folder::{Checkpoints, StateFolder};

use super::{ModelCheckResult, SetupErrors, identity};
use crate::args::ModelCheck;

/// Runs a search with a disk, and passes it the symbols that its checkpoint asks for. A failure of the disk is an error.
pub(super) fn with_storage(
    loaded: LoadedModule,
    args: &ModelCheck,
    options: Options<'_>,
    on_saved: &(dyn Fn() + Sync),
    search: impl FnOnce(LoadedModule, Options<'_>, &[String]) -> Result<Result<ModelCheckResult, SetupErrors>>,
) -> Result<Result<ModelCheckResult, SetupErrors>> {
    let path = args.state_dir.clone().unwrap_or_else(std::env::temp_dir);
    let failure = || format!("cannot use the state folder `{}`", path.display());
    let checkpoints = (args.checkpoint.is_some() || args.resume).then(|| Checkpoints {
        identity: identity::current(&loaded, args),
        earlier_identities: if args.resume { identity::earlier(&loaded, args) } else { Vec::new() },
        module: args.file.clone(),
        interval: args.checkpoint.map(Duration::from_secs),
        resumes: args.resume,
        on_saved,
    });
    let folder = StateFolder::new(&path, checkpoints).with_context(failure)?;

    let symbols = if args.resume { folder.symbols_to_resume().with_context(failure)? } else { Vec::new() };
    let checked = search(loaded, Options { storage: Some(&folder), ..options }, &symbols)?;
    if let Ok(ModelCheckResult { report, .. }) = &checked {
        tracing::debug!("{:?}", report.effort);
        if let Some(error) = &report.disk_error {
            return Err(anyhow!("{error}").context(failure()));
        }
        if matches!(report.outcome, Outcome::Complete | Outcome::Violation(_)) {
            folder.discard_checkpoint();
        }
    }
    Ok(checked)
}
