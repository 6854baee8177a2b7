//! Runs Raft from five replicas to three and back, and plots the latency of each request.

use std::path::Path;
use std::time::Instant;

use anyhow::Result;
use plotters::prelude::{IntoDrawingArea, SVGBackend, WHITE};

use super::bench::quantile;
use super::client::StoreClient;
use super::plot::{self, Labels};
use crate::cluster::{Cluster, Description, System, scratch_folder};
use crate::store::Request;

/// The number of replicas in each phase.
const SIZES: [usize; 5] = [5, 4, 3, 4, 5];
const REQUESTS_PER_PHASE: usize = 1000;

pub async fn run() -> Result<()> {
    let folder = scratch_folder("reconfiguration")?;
    let mut cluster =
        Cluster::start(Description { is_traced: false, ..Description::new(System::Raft, &folder)? })?;
    let mut client = StoreClient::new(&cluster.description);
    client.access("leader", None).await?;
    let mut latencies_ms = Vec::new();
    println!(
        "| replicas | change and first request, ms | median, ms | 99th percentile, ms |\n| ---: | ---: | ---: | ---: |"
    );
    for (phase_idx, size) in SIZES.into_iter().enumerate() {
        let mut phase = Vec::new();
        for n in 0..REQUESTS_PER_PHASE {
            let start = Instant::now();
            if n == 0 && phase_idx > 0 {
                client.call(&Request::Resize(size)).await?;
            }
            client.access(&format!("{phase_idx}/{n}"), Some("value")).await?;
            phase.push(start.elapsed().as_secs_f64() * 1000.0);
        }
        println!("| {size} | {:.2} | {:.2} | {:.2} |", phase[0], quantile(&phase, 50), quantile(&phase, 99));
        latencies_ms.extend(phase);
    }
    cluster.kill_all()?;
    let path = folder.join("latency.svg");
    draw(&path, &latencies_ms)?;
    println!("the plot is in {}", path.display());
    Ok(())
}

fn draw(path: &Path, latencies_ms: &[f64]) -> Result<()> {
    let canvas = SVGBackend::new(path, (900, 360)).into_drawing_area();
    canvas.fill(&WHITE)?;
    let sizes = SIZES.map(|size| size.to_string()).join(", ");
    let title = format!("{REQUESTS_PER_PHASE} requests each with {sizes} replicas");
    plot::sequence(&canvas, &Labels { title: &title, x: "request", y: "latency (ms)" }, latencies_ms)?;
    Ok(canvas.present()?)
}
