//! The user's project: its files, the sources of its modules, and their compilation for the model checker.
//!
//! Nothing here depends on a prover.

pub mod configuration;
pub mod files;
pub mod grants;
pub mod load;
pub mod model_check;
pub mod module_environment;
pub mod module_files;
pub mod omissions;
pub mod proof_file;
pub mod state_folder;
pub mod stdlib;
mod string_order;
pub mod texts;
