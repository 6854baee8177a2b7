//! The client of Disel's Paxos, which announces the value that a majority of the acceptors has accepted.

use std::fs;
use std::time::{Duration, Instant};

use anyhow::{Result, bail};
use paxprove_runtime::Client;
use serde_json::json;
use tokio::time::{sleep, timeout};

use super::faults;
use super::validation::{CLIENT_TRACE, expect_accepted};
use crate::cluster::{Description, System};
use crate::nodes::disel::N_ACCEPTORS;

const PATIENCE: Duration = Duration::from_secs(4);

/// Waits for a majority, and prints its value. Each proposer tries only once, so there may be none.
pub async fn announce(description: &Description) -> Result<Option<String>> {
    let start = Instant::now();
    while start.elapsed() < PATIENCE {
        let mut accepted: Vec<String> = Vec::new();
        for address in &description.addresses[..N_ACCEPTORS] {
            let response =
                timeout(Duration::from_secs(1), Client::new(*address).call::<Option<String>>(&())).await;
            accepted.extend(response.ok().and_then(Result::ok).flatten());
        }
        let has_majority =
            |value: &&String| 2 * accepted.iter().filter(|it| it == value).count() > N_ACCEPTORS;
        if let Some(value) = accepted.iter().find(has_majority) {
            println!("consensus achieved: {value}");
            // An acceptor never changes what it has accepted, so this step can be the last.
            let step = json!({"clock": u32::MAX, "action": "Announce", "args": {"v": value}});
            fs::write(description.folder.join(CLIENT_TRACE), format!("{step}\n"))?;
            return Ok(Some(value.clone()));
        }
        sleep(Duration::from_millis(50)).await;
    }
    println!("no value was chosen: the proposers have blocked each other, and do not try again");
    Ok(None)
}

/// Runs the protocol with faults until a value is chosen, and checks that it survives a crash of all nodes.
pub async fn run() -> Result<()> {
    for _ in 0..10 {
        let mut cluster = faults::start(System::Disel)?;
        for victim in [0, 4, 1, 3, 2] {
            sleep(Duration::from_millis(fastrand::u64(10..40))).await;
            cluster.kill(victim)?;
            cluster.start_node(victim)?;
        }
        let chosen = announce(&cluster.description).await?;
        cluster.kill_all()?.into_iter().try_for_each(|index| cluster.start_node(index))?;
        if chosen.is_some() && announce(&cluster.description).await? != chosen {
            bail!("the chosen value was lost");
        }
        cluster.kill_all()?;
        expect_accepted(&cluster.description)?;
        if chosen.is_some() {
            return Ok(());
        }
    }
    bail!("no value was chosen in ten runs")
}
