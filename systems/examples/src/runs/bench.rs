//! Measures the Multi-Paxos store beside etcd: three durable nodes each, under the same closed-loop clients.
//!
//! The stores take turns in short runs, so that other load on the machine affects both alike.

use std::time::Instant;

use anyhow::Result;
use tokio::task::JoinSet;

use super::client::StoreClient;
use super::etcd::{Etcd, EtcdClient};
use crate::applications::N_OBJECTS;
use crate::applications::commit::Coordinator;
use crate::applications::key_value::KeyValueClient;
use crate::cluster::{Cluster, Description, System, scratch_folder};

const VALUE_BYTES: usize = 256;
pub const N_TURNS: usize = 5;
/// The numbers of clients, each with the number of writes per client in a turn.
const LOADS: [(usize, usize); 3] = [(1, 300), (16, 100), (64, 50)];
/// The numbers of earlier writes at which the time per write is measured.
const AGES: [usize; 3] = [1_000, 10_000, 100_000];

/// A client that is measured.
pub enum Writer {
    Ours(StoreClient),
    Etcd(EtcdClient),
    KeyValue(Box<KeyValueClient>),
    Coordinator(Coordinator),
}

impl Writer {
    /// Writes a new key, and returns the latency in milliseconds.
    async fn write(&mut self) -> Result<f64> {
        let (key, value) = (format!("{:016x}", fastrand::u64(..)), "v".repeat(VALUE_BYTES));
        let start = Instant::now();
        match self {
            Self::Ours(client) => drop(client.access(&key, Some(&value)).await?),
            Self::Etcd(client) => client.put(&key, &value).await?,
            Self::KeyValue(client) => client.set(&key, &value).await?,
            // Only a manager that is still starting makes a transaction for a new key abort.
            Self::Coordinator(coordinator) => {
                while !coordinator.handle_request([key.as_str(); N_OBJECTS], &value).await? {}
            }
        }
        Ok(start.elapsed().as_secs_f64() * 1000.0)
    }
}

/// The figures of one turn.
pub struct Turn {
    pub median_ms: f64,
    tail_ms: f64,
    pub writes_per_second: f64,
}

/// The value below which this percentage of the values lie.
pub fn quantile(values: &[f64], percent: usize) -> f64 {
    let mut sorted = values.to_vec();
    sorted.sort_by(f64::total_cmp);
    sorted[sorted.len() * percent / 100]
}

/// Lets each writer make `n_writes` writes, one after the other.
pub async fn take_turn(writers: &mut Vec<Writer>, n_writes: usize) -> Result<Turn> {
    let (mut tasks, start) = (JoinSet::new(), Instant::now());
    for mut writer in writers.drain(..) {
        tasks.spawn(async move {
            let mut latencies = Vec::new();
            for _ in 0..n_writes {
                latencies.push(writer.write().await?);
            }
            anyhow::Ok((writer, latencies))
        });
    }
    let mut all = Vec::new();
    for result in tasks.join_all().await {
        let (writer, latencies) = result?;
        writers.push(writer);
        all.extend(latencies);
    }
    let writes_per_second = f64::from(u32::try_from(all.len())?) / start.elapsed().as_secs_f64();
    Ok(Turn { median_ms: quantile(&all, 50), tail_ms: quantile(&all, 99), writes_per_second })
}

fn start_store(name: &str) -> Result<Cluster> {
    Cluster::start(Description {
        is_traced: false,
        ..Description::new(System::Multipaxos, &scratch_folder(name)?)?
    })
}

/// Clients that have found the leader, by one write each.
async fn connect(cluster: &Cluster, n_clients: usize) -> Result<Vec<Writer>> {
    let mut writers = (0..n_clients).map(|_| Writer::Ours(StoreClient::new(&cluster.description))).collect();
    take_turn(&mut writers, 1).await?;
    Ok(writers)
}

/// The median of a figure over turns.
pub fn median(turns: &[Turn], figure: fn(&Turn) -> f64) -> f64 {
    quantile(&turns.iter().map(figure).collect::<Vec<_>>(), 50)
}

pub async fn run() -> Result<()> {
    compare_with_etcd().await?;
    compare_ages().await
}

async fn compare_with_etcd() -> Result<()> {
    let (etcd, mut cluster) = (Etcd::start(&scratch_folder("etcd")?)?, start_store("bench")?);
    println!("| clients | figure | Multi-Paxos | etcd | ratio |\n| ---: | --- | ---: | ---: | ---: |");
    for (n_clients, n_writes) in LOADS {
        let (mut ours, mut theirs, leader) =
            (connect(&cluster, n_clients).await?, Vec::new(), etcd.leader().await?);
        for _ in 0..n_clients {
            theirs.push(Writer::Etcd(EtcdClient::connect(leader).await?));
        }
        take_turn(&mut theirs, 1).await?;
        let (mut our_turns, mut their_turns) = (Vec::new(), Vec::new());
        for _ in 0..N_TURNS {
            our_turns.push(take_turn(&mut ours, n_writes).await?);
            their_turns.push(take_turn(&mut theirs, n_writes).await?);
        }
        let row = |name: &str, digits: usize, figure: fn(&Turn) -> f64| {
            let (ours, theirs) = (median(&our_turns, figure), median(&their_turns, figure));
            println!("| {n_clients} | {name} | {ours:.digits$} | {theirs:.digits$} | {:.2} |", ours / theirs);
        };
        row("median latency, ms", 2, |turn| turn.median_ms);
        row("99th percentile, ms", 2, |turn| turn.tail_ms);
        row("writes per second", 0, |turn| turn.writes_per_second);
    }
    cluster.kill_all().map(|_| ())
}

/// Fills one store for each age, and then lets them take turns. Each write of the filling is a slot of its
/// own or shares one with a few others.
async fn compare_ages() -> Result<()> {
    const N_CLIENTS: usize = 8;
    let mut stores = Vec::new();
    for age in AGES {
        let cluster = start_store(&format!("age-{age}"))?;
        let mut writers = connect(&cluster, N_CLIENTS).await?;
        take_turn(&mut writers, age / N_CLIENTS - 1).await?;
        writers.truncate(1);
        stores.push((cluster, writers, Vec::new()));
    }
    for _ in 0..N_TURNS {
        for (_, writers, turns) in &mut stores {
            turns.push(take_turn(writers, 100).await?);
        }
    }
    println!("\n| earlier writes | median latency of one client, ms |\n| ---: | ---: |");
    for (age, (mut cluster, _, turns)) in AGES.into_iter().zip(stores) {
        println!("| {age} | {:.2} |", median(&turns, |turn| turn.median_ms));
        cluster.kill_all()?;
    }
    Ok(())
}
