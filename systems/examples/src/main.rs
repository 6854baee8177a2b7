//! The systems of `specs/` as processes: state machines from `paxprove extract`, on the runtime.

#[cfg(feature = "full")]
mod applications;
mod cluster;
mod nodes;
mod runs;
mod store;

/// The extracted crates, as modules.
#[allow(clippy::all, clippy::pedantic, reason = "generated code follows the specification's text")]
pub mod generated {
    include!(concat!(env!("OUT_DIR"), "/generated.rs"));
}

use std::path::Path;

use anyhow::{Result, bail};

use crate::cluster::{Cluster, Description, System};
use crate::runs::client::StoreClient;

const USAGE: &str = "usage: systems COMMAND

start SYSTEM DIR   start each node as a process, with its files in DIR, until you press Enter
node DIR N         run node N, for example after you have killed it
put DIR KEY VALUE  write to a running store
get DIR KEY        read from a running store
validate DIR       check the traces of the stopped nodes with `paxprove conform`
faults SYSTEM      run with crashes and faulty links; check the results and the traces
lag SYSTEM MB      let a replica of multipaxos or raft miss MB megabytes, and check that it catches up
age                compare GenJolteon's time for a request after 100 and after 10,000 requests
planted            check that `paxprove conform` finds a bug that is planted in Multi-Paxos
constructs         check extracted expressions against `paxprove conform`
upgrade            start Multi-Paxos from the logs that an earlier release wrote
reconfigure        run Raft from 5 replicas to 3 and back, and plot the latency
applications       test the key-value stores and two-phase commit that are composed of replicated objects
designs            measure and plot these applications
bench              compare the Multi-Paxos store with etcd

SYSTEM is disel, multipaxos, chain, raft or genjolteon; all but multipaxos need the feature `full`.";

#[tokio::main(flavor = "current_thread")]
async fn main() -> Result<()> {
    let args: Vec<String> = std::env::args().skip(1).collect();
    match args.iter().map(String::as_str).collect::<Vec<_>>().as_slice() {
        ["start", system, folder] => start(system.parse()?, Path::new(folder)).await,
        ["node", folder, index] => run_node(&Description::read(Path::new(folder))?, index.parse()?).await,
        ["put", folder, key, value] => access(Path::new(folder), key, Some(value)).await,
        ["get", folder, key] => access(Path::new(folder), key, None).await,
        ["validate", folder] => runs::validation::expect_accepted(&Description::read(Path::new(folder))?),
        ["faults", system] => runs::faults::run(system.parse()?).await,
        ["lag", system, megabytes] => runs::lag::run(system.parse()?, megabytes.parse()?).await,
        #[cfg(feature = "full")]
        ["age"] => runs::age::run().await,
        ["constructs"] => runs::constructs::run(),
        ["upgrade"] => runs::upgrade::run().await,
        ["planted"] => runs::faults::find_planted_bug().await,
        #[cfg(feature = "full")]
        ["reconfigure"] => runs::reconfiguration::run().await,
        #[cfg(feature = "full")]
        ["applications"] => runs::applications::run().await,
        #[cfg(feature = "full")]
        ["designs"] => runs::designs::run().await,
        #[cfg(feature = "full")]
        ["bench"] => runs::bench::run().await,
        _ => bail!("{USAGE}"),
    }
}

/// Starts a new cluster, or the one that the directory already holds.
async fn start(system: System, folder: &Path) -> Result<()> {
    let description = match Description::read(folder) {
        Ok(known) if known.system == system => known,
        _ => Description::new(system, folder)?,
    };
    let cluster = Cluster::start(description)?;
    for (index, address) in cluster.description.addresses.iter().enumerate() {
        println!("node {index}: process {}, {address}", cluster.process_id(index).unwrap_or_default());
    }
    #[cfg(feature = "full")]
    if system == System::Disel {
        return runs::disel::announce(&cluster.description).await.map(|_| ());
    }
    println!("press Enter to stop");
    tokio::task::spawn_blocking(|| std::io::stdin().read_line(&mut String::new())).await??;
    Ok(())
}

async fn run_node(description: &Description, index: usize) -> Result<()> {
    #[cfg(feature = "full")]
    if description.is_manager {
        return applications::manager::run(&description.config(index)).await;
    }
    nodes::run(description, index).await
}

async fn access(folder: &Path, key: &str, value: Option<&str>) -> Result<()> {
    let found = StoreClient::new(&Description::read(folder)?).access(key, value).await?;
    println!("{}", if value.is_some() { "ok" } else { found.as_deref().unwrap_or("no such key") });
    Ok(())
}
