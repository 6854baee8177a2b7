//! All that differs between Linux, macOS and Windows. No other crate of the program calls their interfaces (`tidy`).
//!
//! The public modules state what holds everywhere. `system` implements it, for Unix or for Windows.

pub mod clock;
pub mod files;
pub mod memory;
pub mod process;
pub mod terminal;
pub mod uri;

#[cfg(unix)]
mod unix;
#[cfg(not(target_os = "linux"))]
mod watchdog;
#[cfg(windows)]
mod windows;

#[cfg(unix)]
use unix as system;
#[cfg(windows)]
use windows as system;
