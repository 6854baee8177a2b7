//! `solver`: from verification conditions to outcomes; the only crate that knows Z3.
//!
//! ```text
//! verification condition ─check→ answer ─discharge→ outcome
//! ```
#![warn(clippy::disallowed_methods)]

pub mod backend;
pub mod canonical;
pub mod cvc5;
pub mod depth;
pub mod discharge;
mod guided;
mod memory;
pub mod model;
pub mod script;
pub mod scripted;
pub mod shuffle;
pub mod smtlib;
mod wellformed;
pub mod worker;
pub mod z3;

/// The message of a panic payload.
fn panic_text(payload: &(dyn std::any::Any + Send)) -> String {
    payload
        .downcast_ref::<String>()
        .cloned()
        .or_else(|| payload.downcast_ref::<&str>().map(|text| (*text).to_owned()))
        .unwrap_or_else(|| "a panic without a message".to_owned())
}
