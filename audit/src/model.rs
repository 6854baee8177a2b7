//! The side checks that run the model checker: on the configured model, its neighbors, or small instances.

pub(crate) mod constant_goals;
pub mod facts;
pub(crate) mod fairness;
pub(crate) mod initial_state;
pub(crate) mod lassos;
pub mod outcome;
mod small_instances;
