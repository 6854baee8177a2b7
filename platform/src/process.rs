//! Starts another program in place of this one.

use std::io;
use std::process::{Command, ExitStatus};

/// Runs a program so that it receives the signals that are sent to this process. On Unix it replaces this process,
/// and only an error is returned. On Windows it is a child, which shares the console and its Ctrl-C.
pub fn hand_over_to(command: &mut Command) -> io::Result<ExitStatus> {
    #[cfg(unix)]
    return Err(std::os::unix::process::CommandExt::exec(command));
    #[cfg(not(unix))]
    command.status()
}
