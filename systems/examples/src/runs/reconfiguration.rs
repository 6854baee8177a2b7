//! Runs Raft from five replicas to three and back, and plots the latency of each request.

use std::fmt::Write as _;
use std::fs;
use std::time::Instant;

use anyhow::Result;

use super::bench::quantile;
use super::client::StoreClient;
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
    fs::write(&path, plot(&latencies_ms)?)?;
    println!("the plot is in {}", path.display());
    Ok(())
}

/// The latencies as SVG, on a logarithmic scale from 0.1 ms to 1 s.
fn plot(latencies_ms: &[f64]) -> Result<String> {
    let x = |request: usize| 70 + request * 700 / latencies_ms.len();
    let y = |ms: f64| 270.0 - 60.0 * (ms.clamp(0.1, 1000.0).log10() + 1.0);
    let mut svg = "<svg xmlns='http://www.w3.org/2000/svg' viewBox='0 0 800 320' font-family='sans-serif' \
                   font-size='13' text-anchor='middle'>\n<rect width='800' height='320' fill='white'/>\n\
                   <text x='420' y='312'>request</text>\n\
                   <text transform='translate(16 150) rotate(-90)'>latency (ms)</text>\n"
        .to_owned();
    for ms in [0.1, 1.0, 10.0, 100.0, 1000.0] {
        let y = y(ms);
        writeln!(
            svg,
            "<path d='M70 {y:.0}H770' stroke='#ddd'/><text x='62' y='{y:.0}' dy='4' text-anchor='end'>{ms}</text>"
        )?;
    }
    for phase_idx in 0..=SIZES.len() {
        let first = phase_idx * REQUESTS_PER_PHASE;
        writeln!(svg, "<path d='M{0} 30V270' stroke='#ddd'/><text x='{0}' y='290'>{first}</text>", x(first))?;
        if let Some(size) = SIZES.get(phase_idx) {
            writeln!(svg, "<text x='{}' y='20'>{size} replicas</text>", x(first + REQUESTS_PER_PHASE / 2))?;
        }
    }
    svg += "<polyline fill='none' stroke='#1f5fa8' stroke-width='0.7' points='";
    for (request, ms) in latencies_ms.iter().enumerate() {
        write!(svg, "{},{:.0} ", x(request), y(*ms))?;
    }
    Ok(svg + "'/>\n</svg>\n")
}
