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
use super::history::{Access, History};
use super::validation::{conform, expect_accepted, merged_trace};
use crate::cluster::{Cluster, Description, System, scratch_folder};
use crate::store::Request;

const FAULTS: Faults = Faults { drop: 0.05, duplicate: 0.05, delay: 0.1 };
const N_CLIENTS: usize = 6;
/// The number of writes that are acknowledged between two crashes.
const WRITES_PER_CRASH: usize = 12;
/// The clients share two keys, and leave one for a new one after this many writes. So a lost write of any
/// period can show in the reads at the end.
const WRITES_PER_KEY: usize = 8;

/// Starts a cluster with faulty links.
pub fn start(system: System) -> Result<Cluster> {
    let folder = scratch_folder(&format!("{system:?}").to_lowercase())?;
    Cluster::start(Description { faults: FAULTS, ..Description::new(system, &folder)? })
}

/// The number of acknowledged writes, and the node that gave the last answer.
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

/// Reads and writes during crashes, kills all nodes at once, reads each key, and checks the history.
async fn exercise(cluster: &mut Cluster) -> Result<String> {
    let description = cluster.description.clone();
    let (progress, mut acknowledged) = watch::channel(Acknowledged::default());
    let (history, mut clients) = (History::default(), JoinSet::new());
    for id in 0..N_CLIENTS {
        let client = StoreClient::new(&description);
        clients.spawn(access_until_stopped(client, id, history.clone(), progress.clone()));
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
    clients.join_all().await.into_iter().collect::<Result<()>>()?;

    for key in history.keys() {
        history.record(0, &key, async { Ok(Access::Read(admin.access(&key, None).await?)) }).await?;
    }
    let n_crashes = n_nodes + 1 + running.len();
    Ok(format!("{}, with {n_crashes} kills", history.check()?))
}

/// Waits for further writes, and returns the node that gave the last answer.
async fn wait_for_writes(acknowledged: &mut watch::Receiver<Acknowledged>) -> Result<usize> {
    let wanted = acknowledged.borrow().n_writes + WRITES_PER_CRASH;
    let waiting =
        tokio::time::timeout(Duration::from_secs(60), acknowledged.wait_for(|it| it.n_writes >= wanted));
    Ok(waiting.await.context("the store makes no progress")??.leader)
}

/// Reads and overwrites the keys that the other clients use, until nobody watches.
async fn access_until_stopped(
    mut client: StoreClient,
    id: usize,
    history: History,
    progress: watch::Sender<Acknowledged>,
) -> Result<()> {
    while !progress.is_closed() {
        let key = format!("k{}", progress.borrow().n_writes / WRITES_PER_KEY + fastrand::usize(..2));
        let value = fastrand::bool().then(|| fastrand::u64(..).to_string());
        let access = async {
            let found = client.access(&key, value.as_deref()).await?;
            Ok(value.clone().map_or(Access::Read(found), Access::Write))
        };
        history.record(id, &key, access).await?;

        progress.send_modify(|it| {
            *it =
                Acknowledged { n_writes: it.n_writes + usize::from(value.is_some()), leader: client.leader };
        });
        sleep(Duration::from_millis(fastrand::u64(..50))).await;
    }
    Ok(())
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
