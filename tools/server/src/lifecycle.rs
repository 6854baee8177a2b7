//! The start and the end of a connection: `initialize`, `shutdown` and `exit`.
//!
//! The helpers of `lsp_server` are not used, because they treat an early `exit`, and any message between
//! `shutdown` and `exit`, as a protocol error.

use anyhow::{Context, Result};
use lsp_server::{Connection, ErrorCode, Message, Request, Response};

/// How a connection ended.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Ending {
    /// The editor sent `shutdown`, or closed the connection.
    Orderly,
    /// The editor sent `exit` without `shutdown`. The protocol prescribes exit code 1.
    ExitWithoutShutdown,
}

/// Waits for the `initialize` request and rejects all others. The inner error means that the connection ended
/// first.
pub(crate) fn wait_for_initialize(connection: &Connection) -> Result<Result<Request, Ending>> {
    for message in &connection.receiver {
        match message {
            Message::Request(request) if request.method == "initialize" => return Ok(Ok(request)),
            Message::Request(request) => {
                reject(
                    connection,
                    request,
                    ErrorCode::ServerNotInitialized,
                    "the server is not initialized",
                )?;
            }
            Message::Notification(notification) if notification.method == "exit" => {
                return Ok(Err(Ending::ExitWithoutShutdown));
            }
            Message::Notification(_) | Message::Response(_) => {}
        }
    }
    Ok(Err(Ending::Orderly))
}

/// Waits for the `exit` that follows `shutdown`, and rejects all requests.
pub(crate) fn wait_for_exit(connection: &Connection) -> Result<()> {
    for message in &connection.receiver {
        match message {
            Message::Request(request) => {
                reject(connection, request, ErrorCode::InvalidRequest, "the server has been shut down")?;
            }
            Message::Notification(notification) if notification.method == "exit" => break,
            Message::Notification(_) | Message::Response(_) => {}
        }
    }
    Ok(())
}

fn reject(connection: &Connection, request: Request, code: ErrorCode, reason: &str) -> Result<()> {
    let response = Response::new_err(request.id, code as i32, reason.to_owned());
    connection.sender.send(response.into()).context("the editor has disconnected")
}
