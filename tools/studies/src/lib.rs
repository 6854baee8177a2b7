//! `studies`: analyses of a module and its proof beyond the verdict: regression baselines, cross-checks with
//! a second solver, mutation testing, line counts, stability under solver seeds, and vacuity.

pub mod baseline;
pub mod certify;
pub mod mutate;
pub mod size;
pub mod stability;
pub mod vacuity;
