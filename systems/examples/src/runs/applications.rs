//! Tests the applications while replicas of their objects are killed and restarted.

use anyhow::{Result, bail, ensure};
use tokio::task::JoinSet;

use super::history::{Access, History};
use super::validation::expect_accepted;
use crate::applications::Objects;
use crate::applications::commit::{Coordinator, Placement};
use crate::applications::key_value::{Design, KeyValueClient};
use crate::cluster::System;

const N_CLIENTS: usize = 4;
const OPERATIONS_PER_ROUND: usize = 15;
/// The replicas of each object, which crash one after the other.
const N_REPLICAS: usize = 3;

pub async fn run() -> Result<()> {
    for system in [System::Multipaxos, System::Chain] {
        check_stores(system).await?;
    }
    check_commit().await
}

/// Kills and restarts one replica of each object.
fn crash(objects: &mut Objects, replica: usize) -> Result<()> {
    objects.0.iter_mut().try_for_each(|cluster| {
        cluster.kill(replica)?;
        cluster.start_node(replica)
    })
}

/// Checks that concurrent clients of each design see one atomic store.
async fn check_stores(system: System) -> Result<()> {
    let mut objects = Objects::start(system, "stores", |description| description.is_traced = false)?;
    let histories = Design::ALL.map(|design| (design, History::default()));
    for replica in 0..N_REPLICAS {
        let mut clients = JoinSet::new();
        for (design, history) in &histories {
            for id in 0..N_CLIENTS {
                let client = KeyValueClient::new(*design, &objects);
                clients.spawn(access(client, id, design.name(), history.clone()));
            }
        }

        // The crash comes when the first client is done, while the others are not.
        clients.join_next().await.transpose()?.transpose()?;
        crash(&mut objects, replica)?;
        clients.join_all().await.into_iter().collect::<Result<()>>()?;
    }

    objects.stop()?;
    for (design, history) in histories {
        println!("{} on {system:?}: {}", design.name(), history.check()?);
    }
    Ok(())
}

/// Calls random procedures on two keys that begin with `prefix`.
async fn access(mut client: KeyValueClient, id: usize, prefix: &str, history: History) -> Result<()> {
    for _ in 0..OPERATIONS_PER_ROUND {
        let key = format!("{prefix}{}", fastrand::u8(..2));
        let access = async {
            Ok(match fastrand::u8(..3) {
                0 => Access::Read(client.lookup(&key).await?),
                1 => Access::Size(client.get_meta(&key).await?),
                _ => {
                    let value = fastrand::u64(..).to_string().repeat(fastrand::usize(1..50));
                    client.set(&key, &value).await?;
                    Access::Write(value)
                }
            })
        };
        history.record(id, &key, access).await?;
    }
    Ok(())
}

/// Checks, for each placement of `pull`, that a transaction changes all managers or none.
async fn check_commit() -> Result<()> {
    let mut objects =
        Objects::start(System::Multipaxos, "commit", |description| description.is_manager = true)?;
    for placement in Placement::ALL {
        let mut coordinator = Coordinator::new(placement, &objects);
        for replica in 0..N_REPLICAS {
            let [old, new] = ["old", "new"].map(|key| format!("{key} {} {replica}", placement.name()));
            commit(&mut coordinator, &old).await?;
            crash(&mut objects, replica)?;

            // One manager refuses, and those before it have reserved their keys.
            let mut keys = [new.as_str(); 3];
            keys[replica] = &old;
            ensure!(!coordinator.handle_request(keys, "refused").await?, "`{old}` was taken twice");
            expect(&mut coordinator, &old, Some(&old)).await?;
            expect(&mut coordinator, &new, None).await?;
            commit(&mut coordinator, &new).await?;
        }
        println!("two-phase commit with `pull` {}: each transaction was atomic", placement.name());
    }

    objects.stop()?;
    objects.descriptions().try_for_each(expect_accepted)
}

/// Takes a free key in all managers. A manager that is still starting may make a transaction abort.
async fn commit(coordinator: &mut Coordinator, key: &str) -> Result<()> {
    for _ in 0..10 {
        if coordinator.handle_request([key; 3], key).await? {
            return expect(coordinator, key, Some(key)).await;
        }
        expect(coordinator, key, None).await?;
    }
    bail!("no transaction for the free key `{key}` was committed")
}

async fn expect(coordinator: &mut Coordinator, key: &str, value: Option<&str>) -> Result<()> {
    let found = coordinator.read([key; 3]).await?;
    ensure!(found.iter().all(|it| it.as_deref() == value), "`{key}` should be {value:?}, but is {found:?}");
    Ok(())
}
