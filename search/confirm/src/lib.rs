//! `confirm`: turns the outline of a proof into a certificate, which is a detailed proof that the independent
//! checker in the crate `kernel` accepts.
//!
//! ```text
//! outline ─search→ certificate + the kernel's report
//! ```
//!
//! Nothing here is trusted: it proposes steps and hints, and the kernel checks each of them.

mod advisor;
pub mod cores;
pub mod outline;
pub mod replay;
pub mod search;
mod selection;
mod tactics;
