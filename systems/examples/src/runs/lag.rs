//! Lets a replica miss many writes, and checks that it catches up and that no other node stops meanwhile.

use std::time::Instant;

use anyhow::{Result, ensure};
use tokio::task::JoinSet;
use tokio::time::sleep;

use super::client::StoreClient;
use crate::cluster::{Cluster, Description, System, scratch_folder};

const VALUE_BYTES: usize = 4000;
const N_CLIENTS: usize = 50;
/// The node that lags.
const LAGGARD: usize = 0;

pub async fn run(system: System, megabytes: usize) -> Result<()> {
    ensure!(
        matches!(system, System::Multipaxos | System::Raft),
        "only multipaxos and raft can be made to lag"
    );
    for is_first in [false, true] {
        let folder = scratch_folder("lag")?;
        let mut cluster =
            Cluster::start(Description { is_traced: false, ..Description::new(system, &folder)? })?;
        let outcome = lag_and_return(&mut cluster, megabytes, is_first).await;
        // A node that has stopped explains a failure better than its clients do.
        cluster.kill_all()?;
        let seconds = outcome?;

        for index in 0..cluster.description.addresses.len() {
            let output = std::fs::read_to_string(cluster.log(index))?;
            ensure!(
                !output.contains("exceeds the limit"),
                "node {index} has made a large message:\n{output}"
            );
        }
        let start = if is_first { "before the others" } else { "beside a running majority" };
        println!(
            "{system:?}: a replica that missed {megabytes} MB, started {start}, served after {seconds:.1} s"
        );
        std::fs::remove_dir_all(folder)?;
    }
    Ok(())
}

/// Returns the seconds until a majority that needs the lagging replica has served a read.
async fn lag_and_return(cluster: &mut Cluster, megabytes: usize, is_first: bool) -> Result<f64> {
    let description = cluster.description.clone();
    let n_nodes = description.addresses.len();
    let n_writes = (megabytes * 1_000_000).div_ceil(VALUE_BYTES * N_CLIENTS);
    StoreClient::new(&description).access("first", None).await?;
    cluster.kill(LAGGARD)?;
    let mut clients = JoinSet::new();
    for id in 0..N_CLIENTS {
        clients.spawn(write(StoreClient::new(&description), id, n_writes));
    }
    let leaders = clients.join_all().await.into_iter().collect::<Result<Vec<_>>>()?;

    // The others make a majority only with the lagging replica, which does not vote before it has caught up.
    let mut others: Vec<_> = (0..n_nodes).filter(|index| *index != LAGGARD).collect();
    others.sort_by_key(|index| (*index == leaders[0]) == is_first);
    let (majority, rest) = others.split_at(n_nodes / 2);
    for &index in if is_first { &others } else { rest } {
        cluster.kill(index)?;
    }
    cluster.start_node(LAGGARD)?;
    if is_first {
        // It stands for election meanwhile. In Raft, that takes its time beyond that of all missed entries.
        sleep(std::time::Duration::from_secs(3)).await;
        majority.iter().try_for_each(|index| cluster.start_node(*index))?;
    }

    let (start, mut client) = (Instant::now(), StoreClient::new(&description));
    client.access("last", None).await?;
    let seconds = start.elapsed().as_secs_f64();
    for id in 0..N_CLIENTS {
        let found = client.access(&id.to_string(), None).await?;
        ensure!(found == n_writes.checked_sub(1).map(value), "the last write of client {id} is lost");
    }
    Ok(seconds)
}

/// Overwrites one key, and returns the node that acknowledged the last write.
async fn write(mut client: StoreClient, id: usize, n_writes: usize) -> Result<usize> {
    for n in 0..n_writes {
        client.access(&id.to_string(), Some(&value(n))).await?;
    }
    Ok(client.leader)
}

fn value(n: usize) -> String {
    format!("{n:0VALUE_BYTES$}")
}
