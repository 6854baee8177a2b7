//! The versions of the program and of its solver.

/// The version of the linked Z3 library.
pub fn z3_version() -> String {
    solver::z3::z3_version()
}

/// The version of the program.
pub const VERSION: &str = env!("CARGO_PKG_VERSION");

/// A hash of the source code of the stages whose results are cached.
pub const STAGES: &str = env!("PAXPROVE_STAGES");
