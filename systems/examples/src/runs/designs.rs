//! Measures and plots the key-value stores and two-phase commit, as in figure 4.19 of Honoré's dissertation.
//!
//! The designs take turns in short runs, so that other load on the machine affects all alike. Calls and
//! messages are counted too, since they do not depend on that load.

use std::path::Path;

use anyhow::Result;
use plotters::prelude::{IntoDrawingArea, SVGBackend, WHITE};

use super::bench::{Turn, Writer, median, take_turn};
use super::plot::{self, Labels, Line};
use super::validation::merged_trace;
use crate::applications::Objects;
use crate::applications::commit::{Coordinator, Placement};
use crate::applications::key_value::{Design, KeyValueClient};
use crate::cluster::{System, scratch_folder};

const PROTOCOLS: [(System, &str); 2] = [(System::Multipaxos, "Multi-Paxos"), (System::Chain, "chain")];
/// The numbers of clients, each with the number of writes per client in a turn.
const LOADS: [(u32, usize); 6] = [(1, 20), (2, 20), (4, 20), (8, 16), (16, 12), (32, 12)];
/// `KVLock` makes this many times fewer writes, since its clients go one at a time.
const LOCK_DIVISOR: usize = 4;
const N_STORE_TURNS: usize = 9;
const N_COMMIT_TURNS: usize = 41;
const TRANSACTIONS_PER_TURN: usize = 10;
/// The number of requests over which calls and messages are counted.
const N_COUNTED: u32 = 200;

/// One design of the store on one protocol.
struct Series {
    design: Design,
    protocol_idx: usize,
    /// The turns at each load.
    turns: Vec<Vec<Turn>>,
}

impl Series {
    fn name(&self) -> String {
        format!("{} on {}", self.design.name(), PROTOCOLS[self.protocol_idx].1)
    }

    /// A figure at each load.
    fn figures(&self, figure: fn(&Turn) -> f64) -> Vec<f64> {
        self.turns.iter().map(|turns| median(turns, figure)).collect()
    }
}

/// Clients that write at the same time.
struct Group {
    writers: Vec<Writer>,
    /// The writes of each in a turn.
    n_writes: usize,
}

pub async fn run() -> Result<()> {
    count().await?;

    let stores = measure_stores().await?;
    print_table("median latency, ms", &stores, 2, |turn| turn.median_ms);
    print_table("writes per second", &stores, 0, |turn| turn.writes_per_second);

    let commit_ms = measure_commit().await?;
    println!("\n| `pull` | median latency of a transaction, ms | ratio |\n| --- | ---: | ---: |");
    for (placement, ms) in Placement::ALL.into_iter().zip(&commit_ms) {
        println!("| {} | {ms:.2} | {:.2} |", placement.name(), ms / commit_ms[0]);
    }

    compare(&stores, &commit_ms);
    let path = scratch_folder("designs")?.join("designs.svg");
    draw(&path, &stores, &commit_ms)?;
    println!("the plot is in {}", path.display());
    Ok(())
}

fn start_managers(is_traced: bool) -> Result<Objects> {
    Objects::start(System::Multipaxos, "commit", |it| (it.is_manager, it.is_traced) = (true, is_traced))
}

/// Prints what a request of a single client costs, each in new objects that are traced.
async fn count() -> Result<()> {
    println!("| application | calls per request | messages per request |\n| --- | ---: | ---: |");
    for (system, protocol) in PROTOCOLS {
        for design in Design::ALL {
            let objects = Objects::start(system, "stores", |_| {})?;
            let writer = Writer::KeyValue(Box::new(KeyValueClient::new(design, &objects)));
            print_counts(&format!("{} on {protocol}", design.name()), writer, objects).await?;
        }
    }
    for placement in Placement::ALL {
        let objects = start_managers(true)?;
        let writer = Writer::Coordinator(Coordinator::new(placement, &objects));
        print_counts(&format!("two-phase commit, `pull` {}", placement.name()), writer, objects).await?;
    }
    Ok(())
}

async fn print_counts(name: &str, writer: Writer, mut objects: Objects) -> Result<()> {
    let mut writers = vec![writer];
    take_turn(&mut writers, N_COUNTED as usize).await?;
    objects.stop()?;

    let n_calls = match &writers[0] {
        Writer::KeyValue(client) => client.n_calls(),
        Writer::Coordinator(coordinator) => coordinator.n_calls(),
        Writer::Ours(_) | Writer::Etcd(_) => unreachable!("only applications are counted"),
    };
    let mut n_messages = 0;
    for description in objects.descriptions() {
        for line in merged_trace(description)? {
            let updates = line.step["updates"].as_array().into_iter().flatten();
            n_messages += updates.filter(|update| update["var"] == "msgs").count();
        }
    }

    let mean = |total: u32| f64::from(total) / f64::from(N_COUNTED);
    println!("| {name} | {:.1} | {:.1} |", mean(n_calls.try_into()?), mean(n_messages.try_into()?));
    Ok(())
}

async fn measure_stores() -> Result<Vec<Series>> {
    let (mut clusters, mut all) = (Vec::new(), Vec::new());
    for (protocol_idx, (system, name)) in PROTOCOLS.into_iter().enumerate() {
        clusters.push(Objects::start(system, &format!("stores-{name}"), |it| it.is_traced = false)?);
        all.extend(Design::ALL.map(|design| Series { design, protocol_idx, turns: Vec::new() }));
    }

    for (n_clients, n_writes) in LOADS {
        let mut groups = Vec::new();
        for series in &all {
            let client = || KeyValueClient::new(series.design, &clusters[series.protocol_idx]);
            let writers = (0..n_clients).map(|_| Writer::KeyValue(Box::new(client()))).collect();
            let n_writes = if series.design == Design::Lock { n_writes / LOCK_DIVISOR } else { n_writes };
            groups.push(Group { writers, n_writes });
        }
        for (series, turns) in all.iter_mut().zip(alternate(groups, N_STORE_TURNS).await?) {
            series.turns.push(turns);
        }
    }

    clusters.iter_mut().try_for_each(Objects::stop)?;
    Ok(all)
}

/// The median latency for each placement.
async fn measure_commit() -> Result<Vec<f64>> {
    let mut objects = start_managers(false)?;
    let groups = Placement::ALL.map(|placement| Group {
        writers: vec![Writer::Coordinator(Coordinator::new(placement, &objects))],
        n_writes: TRANSACTIONS_PER_TURN,
    });
    let turns = alternate(groups.into(), N_COMMIT_TURNS).await?;
    objects.stop()?;
    Ok(turns.iter().map(|turns| median(turns, |turn| turn.median_ms)).collect())
}

/// Lets groups of clients take turns, after one write that finds the leaders. Returns the turns of each.
async fn alternate(mut groups: Vec<Group>, n_turns: usize) -> Result<Vec<Vec<Turn>>> {
    let mut all = Vec::new();
    for group in &mut groups {
        take_turn(&mut group.writers, 1).await?;
        all.push(Vec::new());
    }
    for _ in 0..n_turns {
        for (group, turns) in groups.iter_mut().zip(&mut all) {
            turns.push(take_turn(&mut group.writers, group.n_writes).await?);
        }
    }
    Ok(all)
}

fn print_table(title: &str, stores: &[Series], digits: usize, figure: fn(&Turn) -> f64) {
    let loads = LOADS.map(|(n_clients, _)| n_clients.to_string());
    println!("\n| {title}, by clients | {} |\n| --- |{}", loads.join(" | "), " ---: |".repeat(LOADS.len()));
    for series in stores {
        let cells: Vec<_> = series.figures(figure).iter().map(|value| format!("{value:.digits$}")).collect();
        println!("| {} | {} |", series.name(), cells.join(" | "));
    }
}

/// Prints how often each of the dissertation's orderings holds.
fn compare(stores: &[Series], commit_ms: &[f64]) {
    let figures = |figure| stores.iter().map(|series| series.figures(figure)).collect::<Vec<_>>();
    let (latencies, rates) = (figures(|turn| turn.median_ms), figures(|turn| turn.writes_per_second));
    let n_rising = |rows: &[&Vec<f64>]| {
        let is_rising = |load: &usize| rows.windows(2).all(|pair| pair[0][*load] < pair[1][*load]);
        format!("at {} of {} loads", (0..LOADS.len()).filter(is_rising).count(), LOADS.len())
    };

    let n = Design::ALL.len();
    println!();
    for ((_, name), (latencies, rates)) in PROTOCOLS.iter().zip(latencies.chunks(n).zip(rates.chunks(n))) {
        println!(
            "{name}: KVPrimitive, KVLockFree, KVLock is the order by latency {}, and by throughput {}",
            n_rising(&Vec::from_iter(latencies)),
            n_rising(&rates.iter().rev().collect::<Vec<_>>())
        );
    }
    for (index, design) in Design::ALL.into_iter().enumerate() {
        let count = n_rising(&[&rates[index], &rates[n + index]]);
        println!("{}: the chain has a higher throughput than Multi-Paxos {count}", design.name());
    }
    let verdict = if commit_ms.is_sorted() { "rises" } else { "does not rise" };
    println!("two-phase commit: the latency {verdict} with each further `pull`");
}

fn draw(path: &Path, stores: &[Series], commit_ms: &[f64]) -> Result<()> {
    let canvas = SVGBackend::new(path, (900, 720)).into_drawing_area();
    canvas.fill(&WHITE)?;
    let panels = canvas.split_evenly((2, 2));

    let lines = |figure| -> Vec<_> {
        let line = |(index, series): (usize, &Series)| Line {
            name: series.name(),
            color_idx: index % Design::ALL.len(),
            is_dashed: series.protocol_idx > 0,
            points: LOADS.iter().map(|load| f64::from(load.0)).zip(series.figures(figure)).collect(),
        };
        stores.iter().enumerate().map(line).collect()
    };
    let latencies = lines(|turn| turn.median_ms);
    let labels = Labels { title: "(a) Latency of a write", x: "clients", y: "median latency (ms)" };
    plot::lines(&panels[0], &labels, &latencies)?;
    let labels = Labels { title: "(b) Throughput", x: "clients", y: "writes per second" };
    plot::lines(&panels[1], &labels, &lines(|turn| turn.writes_per_second))?;
    plot::legend(&panels[3], &latencies)?;

    let labels = Labels { title: "(c) Two-phase commit", x: "pull", y: "median latency (ms)" };
    plot::bars(&panels[2], &labels, &Placement::ALL.map(Placement::name), commit_ms)?;
    Ok(canvas.present()?)
}
