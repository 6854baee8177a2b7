//! `report`: renders [verdicts](verdict::Verdict). Each output format has its own module, and none knows a prover.

pub mod diagnostics;
mod digest;
mod first_failure;
pub mod folder;
pub mod github;
pub mod github_summary;
pub mod json;
pub mod jsonl;
pub mod junit;
pub mod kernel;
pub mod location;
mod rows;
pub mod sarif;
pub mod schema_enums;
pub mod short;
pub mod text;
