//! Starts stores from the write-ahead logs that an earlier release wrote.

use std::path::Path;
use std::process::Command;

use anyhow::{Context, Result, ensure};

use super::client::StoreClient;
use crate::cluster::{Cluster, Description, free_addresses, scratch_folder};

/// The folder with the archives of stopped stores, relative to this crate.
const ARCHIVES: &str = "../../tests/releases/4514686";
/// Their systems; all but the first need the feature `full`.
const SYSTEMS: [&str; 4] = ["multipaxos", "chain", "raft", "genjolteon"];
/// The keys of each store, with their values.
const STORED: [(&str, &str); 2] = [("color", "green"), ("size", "7")];

pub async fn run() -> Result<()> {
    for system in &SYSTEMS[..if cfg!(feature = "full") { SYSTEMS.len() } else { 1 }] {
        upgrade(system).await.with_context(|| format!("cannot upgrade {system}"))?;
        println!("{system}: the stored keys were all read back");
    }
    Ok(())
}

async fn upgrade(system: &str) -> Result<()> {
    let folder = scratch_folder("upgrade")?;
    let archive = Path::new(env!("CARGO_MANIFEST_DIR")).join(format!("{ARCHIVES}/{system}-store.tar.gz"));
    let status = Command::new("tar").arg("-xzf").arg(&archive).current_dir(&folder).status();
    ensure!(status.context("cannot run `tar`")?.success(), "cannot unpack `{}`", archive.display());

    let mut description = Description::read(&folder.join("store"))?;
    description.addresses = free_addresses(description.addresses.len())?;

    // The first start adds a header to each log, and the second reads it.
    for _ in 0..2 {
        read_back(description.clone()).await?;
    }
    Ok(())
}

async fn read_back(description: Description) -> Result<()> {
    let mut cluster = Cluster::start(description)?;
    let mut client = StoreClient::new(&cluster.description);
    for (key, value) in STORED {
        let found = client.access(key, None).await?;
        ensure!(found.as_deref() == Some(value), "`{key}` was stored as `{value}`, but is {found:?}");
    }

    cluster.kill_all().map(|_| ())
}
