//! Runs a store while its nodes are killed and restarted and its links fail.

use std::collections::BTreeMap;
use std::fs;
use std::time::Duration;

use anyhow::{Context, Result, ensure};
use paxprove_runtime::Faults;
use tokio::sync::watch;
use tokio::task::JoinSet;
use tokio::time::sleep;

use super::client::StoreClient;
use super::validation::{conform, expect_accepted, merged_trace};
use crate::cluster::{Cluster, Description, System, scratch_folder};
use crate::store::Request;

const FAULTS: Faults = Faults { drop: 0.05, duplicate: 0.05, delay: 0.1 };
const N_CLIENTS: usize = 6;
/// The number of writes that are acknowledged between two crashes.
const WRITES_PER_CRASH: usize = 12;

/// Starts a cluster with faulty links.
pub fn start(system: System) -> Result<Cluster> {
    let folder = scratch_folder(&format!("{system:?}").to_lowercase())?;
    Cluster::start(Description { faults: FAULTS, ..Description::new(system, &folder)? })
}

/// The number of acknowledged writes, and the node that acknowledged the last.
#[derive(Clone, Copy, Default)]
struct Acknowledged {
    n_writes: usize,
    leader: usize,
}

pub async fn run(system: System) -> Result<()> {
    #[cfg(feature = "full")]
    if system == System::Disel {
        return super::disel::run().await;
    }
    let mut cluster = start(system)?;
    let outcome = exercise(&mut cluster).await;
    // A node that has stopped explains a failure better than its clients do.
    cluster.kill_all()?;
    println!("{system:?}: {}", outcome?);
    if system == System::Genjolteon {
        let n_forged = fs::read_to_string(cluster.log(0))?.matches("wrong signature").count();
        ensure!(n_forged > 0, "no forgery was rejected");
        println!("node 0 rejected {n_forged} forged messages");
    }
    expect_accepted(&cluster.description)
}

/// Writes during crashes, kills all nodes at once, and reads everything back.
async fn exercise(cluster: &mut Cluster) -> Result<String> {
    let description = cluster.description.clone();
    let (progress, mut acknowledged) = watch::channel(Acknowledged::default());
    let mut clients = JoinSet::new();
    for id in 0..N_CLIENTS {
        clients.spawn(write_until_stopped(StoreClient::new(&description), id, progress.clone()));
    }
    let mut admin = StoreClient::new(&description);
    let n_nodes = description.addresses.len();
    // First each node crashes, and then the leader.
    for round in 0..=n_nodes {
        let leader = wait_for_writes(&mut acknowledged).await?;
        let victim = if round < n_nodes { round } else { leader };
        cluster.kill(victim)?;
        match description.system {
            // These go on without the node.
            System::Multipaxos | System::Raft => drop(wait_for_writes(&mut acknowledged).await?),
            // The head stays down, so the master removes it.
            System::Chain if round == n_nodes => continue,
            _ => sleep(Duration::from_millis(300)).await,
        }
        cluster.start_node(victim)?;
        if description.system == System::Raft {
            admin.call(&Request::Resize([4, 3, 4, 5][round % 4])).await?;
        }
    }
    wait_for_writes(&mut acknowledged).await?;
    let running = cluster.kill_all()?;
    running.iter().try_for_each(|index| cluster.start_node(*index))?;
    drop(acknowledged);
    let (mut n_writes, mut readers) = (0, JoinSet::new());
    for written in clients.join_all().await {
        for (key, value) in written? {
            n_writes += 1;
            let mut client = StoreClient::new(&description);
            readers.spawn(async move {
                let found = client.access(&key, None).await?;
                ensure!(
                    found.as_ref() == Some(&value),
                    "`{key}` was acknowledged as `{value}`, but is {found:?}"
                );
                Ok(())
            });
        }
    }
    readers.join_all().await.into_iter().collect::<Result<()>>()?;
    let n_crashes = n_nodes + 1 + running.len();
    Ok(format!("{n_writes} acknowledged writes were all read back, after {n_crashes} kills"))
}

/// Waits for further writes, and returns the node that acknowledged the last.
async fn wait_for_writes(acknowledged: &mut watch::Receiver<Acknowledged>) -> Result<usize> {
    let wanted = acknowledged.borrow().n_writes + WRITES_PER_CRASH;
    let waiting =
        tokio::time::timeout(Duration::from_secs(60), acknowledged.wait_for(|it| it.n_writes >= wanted));
    Ok(waiting.await.context("the store makes no progress")??.leader)
}

/// Writes distinct keys until nobody watches, and returns the acknowledged writes.
async fn write_until_stopped(
    mut client: StoreClient,
    id: usize,
    progress: watch::Sender<Acknowledged>,
) -> Result<BTreeMap<String, String>> {
    let mut written = BTreeMap::new();
    while !progress.is_closed() {
        let (key, value) = (format!("{id}/{}", written.len()), fastrand::u32(..).to_string());
        client.access(&key, Some(&value)).await?;
        written.insert(key, value);
        progress.send_modify(|it| *it = Acknowledged { n_writes: it.n_writes + 1, leader: client.leader });
        sleep(Duration::from_millis(fastrand::u64(..50))).await;
    }
    Ok(written)
}

/// Runs Multi-Paxos with the planted bug, and checks that `conform` rejects the first step that it affects.
pub async fn find_planted_bug() -> Result<()> {
    let mut cluster = start(System::Planted)?;
    let mut client = StoreClient::new(&cluster.description);
    for n in 0..60 {
        client.access("key", Some(&n.to_string())).await?;
    }
    cluster.kill_all()?;
    // The bug shows when a replica votes in a lower slot than before.
    let mut highest = BTreeMap::new();
    let mut votes =
        merged_trace(&cluster.description)?.into_iter().filter(|line| line.step["action"] == "Vote");
    let first = votes.find(|line| {
        let slot = line.step["args"]["m"]["slot"].as_u64();
        highest.insert(line.step["node"].to_string(), slot).is_some_and(|before| slot < before)
    });
    let location = first.context("no proposal arrived late")?.location;
    let (code, report) = conform(&cluster.description)?;
    ensure!(
        code == Some(1) && report.contains(&format!("REJECTED: {location} ")),
        "{location} was not rejected"
    );
    println!("that is the first step that the planted bug affects");
    Ok(())
}
