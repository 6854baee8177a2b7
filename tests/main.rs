//! The end-to-end suites, which run the prover in this process. They are one program, which is linked once and keeps all cores busy.

mod baseline;
mod browser;
mod campaign;
mod constructs;
mod cycles;
mod determinism;
mod differential;
mod docs;
mod explanations;
mod extraction;
mod figures;
mod focus;
mod golden;
mod infer;
mod kernel;
mod liveness;
mod mutants;
mod picture;
mod quorums;
mod random_specs;
mod recheck;
mod reports;
mod scale;
mod search;
mod second;
mod soundness;
mod specs;
mod stdlib;
mod texts;
mod trails;
mod ui;
mod untyped;
mod vacuity;
mod variants;
mod verdicts;

use allocator as _;
