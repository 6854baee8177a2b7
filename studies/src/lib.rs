//! `studies`: analyses of a module and its proof beyond the verdict: baselines, cross-checks, mutation, size,
//! stability and vacuity.

pub mod baseline;
pub mod certify;
pub mod mutate;
pub mod size;
pub mod stability;
pub mod vacuity;
