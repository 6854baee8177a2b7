//! Integration tests of the `solver` crate, on small hand-written verification conditions.

#[path = "solver/build.rs"]
mod build;
#[cfg(unix)]
#[path = "solver/cvc5.rs"]
mod cvc5;
#[path = "solver/discharge.rs"]
mod discharge;
#[path = "solver/guided.rs"]
mod guided;
#[path = "solver/in_process.rs"]
mod in_process;
#[cfg(target_os = "linux")]
#[path = "solver/install.rs"]
mod install;
#[path = "solver/isolation.rs"]
mod isolation;
#[path = "solver/smtlib.rs"]
mod smtlib;
