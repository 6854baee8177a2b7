//! The end-to-end suites, which run the prover in this process. They are one program, which is linked once and keeps all cores busy.

mod baseline;
mod browser;
mod campaign;
mod cycles;
mod differential;
mod explanations;
mod extraction;
mod figures;
mod focus;
mod generated_names;
mod infer;
mod kernel;
mod laws;
mod liveness;
mod mutants;
mod odd_values;
mod picture;
mod quorums;
mod random_specs;
mod reports;
mod samples;
mod scale;
mod search;
mod second;
mod stdlib;
mod texts;
mod ui;
mod untyped;
mod vacuity;
mod verdicts;
mod violations;

use allocator as _;
