//! `SIGUSR1`, which requests a status report from a running command.

pub use platform::terminal::status_request_flag;
