//! `paxprove mcp`: serves coding agents over the Model Context Protocol, one JSON-RPC message on each line.
//!
//! Each call of a tool runs a command of this executable in a process of its own, so it has that command's
//! limits and results, and canceling it ends only that process.

mod call;
mod lines;
mod tools;

use std::collections::BTreeMap;
use std::io::{self, Write as _};
use std::sync::{Arc, Mutex, PoisonError};
use std::thread;

use engine::exit::ExitStatus;
use serde_json::{Value, json};

use self::call::Call;
use self::lines::{MAX_LINE_BYTES, bounded_lines};
use super::Output;

/// The versions of the protocol, the latest first. They do not differ in what this server uses.
const VERSIONS: [&str; 4] = ["2025-11-25", "2025-06-18", "2025-03-26", "2024-11-05"];
/// The page of the book that teaches the tools.
const INSTRUCTIONS: &str = include_str!("../../../docs/missing-conjuncts.md");

/// The error codes of JSON-RPC.
const PARSE_ERROR: i32 = -32700;
const INVALID_REQUEST: i32 = -32600;
const UNKNOWN_METHOD: i32 = -32601;
const INVALID_PARAMS: i32 = -32602;

/// The running calls, by the id of their request.
type Calls = Mutex<BTreeMap<String, Arc<Call>>>;

/// Serves requests until standard input ends, and then cancels the running calls.
pub fn run() -> Output {
    let calls = Calls::default();
    thread::scope(|scope| {
        for line in bounded_lines(io::stdin().lock()) {
            if line.len() > MAX_LINE_BYTES {
                let message = format!("a message may have at most {} KB", MAX_LINE_BYTES >> 10);
                reply(&Value::Null, Err((INVALID_REQUEST, message)));
                continue;
            }
            if line.trim_ascii().is_empty() {
                continue;
            }
            match serde_json::from_slice(&line) {
                Ok(message) => handle(&message, &calls, scope),
                Err(error) => reply(&Value::Null, Err((PARSE_ERROR, error.to_string()))),
            }
        }
        let running = std::mem::take(&mut *calls.lock().unwrap_or_else(PoisonError::into_inner));
        for call in running.values() {
            call.cancel();
        }
    });
    Output { text: String::new(), status: ExitStatus::Proved }
}

fn handle<'s>(message: &Value, calls: &'s Calls, scope: &'s thread::Scope<'s, '_>) {
    let (id, params) = (&message["id"], &message["params"]);
    let running = || calls.lock().unwrap_or_else(PoisonError::into_inner);

    match message["method"].as_str() {
        Some("notifications/cancelled") => {
            running().remove(&params["requestId"].to_string()).inspect(|call| call.cancel());
        }
        // Other notifications need no answer.
        Some(_) if id.is_null() => {}
        Some("initialize") => reply(id, Ok(capabilities(params))),
        Some("ping") => reply(id, Ok(json!({}))),
        Some("tools/list") => reply(id, Ok(json!({ "tools": tools::list() }))),
        Some("tools/call") => {
            let Some(tool) = tools::find(params["name"].as_str().unwrap_or_default()) else {
                return reply(id, Err((INVALID_PARAMS, format!("there is no tool {}", params["name"]))));
            };
            let call = match tool.command_line(&params["arguments"]).and_then(|words| Call::start(&words)) {
                Ok(call) => Arc::new(call),
                Err(error) => return reply(id, Ok(call::result(&format!("error: {error:#}"), true))),
            };

            let (id, token) = (id.clone(), params["_meta"]["progressToken"].clone());
            running().insert(id.to_string(), Arc::clone(&call));
            scope.spawn(move || {
                let result = call.finish(&|n_events, message| report_progress(&token, n_events, message));
                // A canceled request gets no response.
                if calls.lock().unwrap_or_else(PoisonError::into_inner).remove(&id.to_string()).is_some() {
                    reply(&id, Ok(result));
                }
            });
        }
        Some(method) => reply(id, Err((UNKNOWN_METHOD, format!("there is no method `{method}`")))),
        None => reply(id, Err((INVALID_REQUEST, "the message has no method".to_owned()))),
    }
}

fn capabilities(params: &Value) -> Value {
    let version = VERSIONS.into_iter().find(|it| params["protocolVersion"] == *it).unwrap_or(VERSIONS[0]);
    json!({
        "protocolVersion": version,
        "capabilities": { "tools": {} },
        "serverInfo": { "name": "paxprove", "version": env!("CARGO_PKG_VERSION") },
        "instructions": INSTRUCTIONS,
    })
}

fn report_progress(token: &Value, n_events: usize, message: &str) {
    if !token.is_null() {
        let params = json!({ "progressToken": token, "progress": n_events, "message": message });
        send(&json!({ "jsonrpc": "2.0", "method": "notifications/progress", "params": params }));
    }
}

fn reply(id: &Value, result: Result<Value, (i32, String)>) {
    send(&match result {
        Ok(result) => json!({ "jsonrpc": "2.0", "id": id, "result": result }),
        Err((code, message)) => {
            json!({ "jsonrpc": "2.0", "id": id, "error": { "code": code, "message": message } })
        }
    });
}

/// Writes a message. If the client is gone, standard input ends too.
fn send(message: &Value) {
    let mut out = io::stdout().lock();
    let _ = writeln!(out, "{message}").and_then(|()| out.flush());
}
