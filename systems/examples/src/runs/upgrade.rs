//! Starts stores from the write-ahead logs that an earlier release wrote.

use std::path::Path;
use std::process::Command;

use anyhow::{Context, Result, ensure};

use super::client::StoreClient;
use crate::cluster::{Cluster, Description, free_addresses, scratch_folder};

/// The folder with the files of the releases, relative to this crate.
const RELEASES: &str = "../../tests/releases";
/// The release and the system of each stopped store; all but Multi-Paxos need the feature `full`.
const STORES: [(&str, &str); 5] = [
    ("4514686", "multipaxos"),
    ("4514686", "chain"),
    ("4514686", "raft"),
    ("4514686", "genjolteon"),
    ("0f3b3811", "multipaxos"),
];
/// The keys of each store, with their values.
const STORED: [(&str, &str); 2] = [("color", "green"), ("size", "7")];

pub async fn run() -> Result<()> {
    for (release, system) in STORES.into_iter().filter(|it| cfg!(feature = "full") || it.1 == "multipaxos") {
        upgrade(release, system).await.with_context(|| format!("cannot upgrade {system} of {release}"))?;
        println!("{system} of {release}: the stored keys were all read back");
    }
    Ok(())
}

async fn upgrade(release: &str, system: &str) -> Result<()> {
    let folder = scratch_folder("upgrade")?;
    let archive =
        Path::new(env!("CARGO_MANIFEST_DIR")).join(format!("{RELEASES}/{release}/{system}-store.tar.gz"));
    let status = Command::new("tar").arg("-xzf").arg(&archive).current_dir(&folder).status();
    ensure!(status.context("cannot run `tar`")?.success(), "cannot unpack `{}`", archive.display());

    let mut description = Description::read(&folder.join("store"))?;
    description.addresses = free_addresses(description.addresses.len())?;

    // The first start converts a log in an older format, and the second reads it.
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
