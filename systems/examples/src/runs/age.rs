//! Measures whether a request to `GenJolteon` gets slower as its log grows.
//!
//! A young and an old store take turns, so that other load on the machine affects both alike.

use std::fs;

use anyhow::Result;

use super::bench::{N_TURNS, Writer, median, take_turn};
use super::client::StoreClient;
use crate::cluster::{Cluster, Description, System, scratch_folder};

/// The numbers of earlier requests. There is one client, so each is an entry of its own.
const AGES: [usize; 2] = [100, 10_000];
const REQUESTS_PER_TURN: usize = 20;

pub async fn run() -> Result<()> {
    let mut stores = Vec::new();
    for age in AGES {
        let folder = scratch_folder(&format!("genjolteon-{age}"))?;
        let cluster = Cluster::start(Description {
            is_traced: false,
            ..Description::new(System::Genjolteon, &folder)?
        })?;
        let mut writers = vec![Writer::Ours(StoreClient::new(&cluster.description))];
        take_turn(&mut writers, age).await?;
        stores.push((cluster, writers, Vec::new()));
    }

    for _ in 0..N_TURNS {
        for (_, writers, turns) in &mut stores {
            turns.push(take_turn(writers, REQUESTS_PER_TURN).await?);
        }
    }

    println!("| earlier requests | median latency, ms |\n| ---: | ---: |");
    for (age, (mut cluster, _, turns)) in AGES.into_iter().zip(stores) {
        println!("| {age} | {:.2} |", median(&turns, |turn| turn.median_ms));
        cluster.kill_all()?;
        fs::remove_dir_all(&cluster.description.folder)?;
    }
    Ok(())
}
