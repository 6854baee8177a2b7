//! `paxprove mcp`: serves coding agents over the Model Context Protocol, one JSON-RPC message on each line.
//!
//! Each call of a tool runs a command of this executable in a process of its own, so it has that command's
//! limits and results, and canceling it ends only that process.

mod call;
mod details;
mod lines;
mod protocol;
mod result;
mod tools;

use std::collections::BTreeMap;
use std::io::{self, Write as _};
use std::sync::{Arc, Mutex, MutexGuard, PoisonError};
use std::thread;

use serde_json::{Value, json};
use verdict::exit::ExitStatus;

use self::call::Call;
pub(crate) use self::details::Details;
use self::lines::{MAX_LINE_BYTES, bounded_lines};
use self::protocol::{INVALID_PARAMS, INVALID_REQUEST, PARSE_ERROR, RequestError, Revision, UNKNOWN_METHOD};
use super::Output;

/// The running calls, by the id of their request.
type Calls = Mutex<BTreeMap<String, Arc<Call>>>;

/// Serves requests until standard input ends, and then cancels the running calls.
pub fn run() -> Output {
    let calls = Calls::default();
    thread::scope(|scope| {
        for line in bounded_lines(io::stdin().lock()) {
            if line.len() > MAX_LINE_BYTES {
                let message = format!("a message may have at most {} KB", MAX_LINE_BYTES >> 10);
                reply(&Value::Null, Err(RequestError::new(INVALID_REQUEST, message)));
                continue;
            }
            if line.trim_ascii().is_empty() {
                continue;
            }
            match serde_json::from_slice(&line) {
                Ok(message) => handle(&message, &calls, scope),
                Err(error) => reply(&Value::Null, Err(RequestError::new(PARSE_ERROR, error.to_string()))),
            }
        }
        let running = std::mem::take(&mut *running(&calls));
        for call in running.values() {
            call.cancel();
        }
    });
    Output { text: String::new(), status: ExitStatus::Proved }
}

fn handle<'s>(message: &Value, calls: &'s Calls, scope: &'s thread::Scope<'s, '_>) {
    let (id, params) = (&message["id"], &message["params"]);
    let method = match message["method"].as_str() {
        Some("notifications/cancelled") => {
            running(calls).remove(&params["requestId"].to_string()).inspect(|call| call.cancel());
            return;
        }
        // Other notifications need no answer.
        Some(_) if id.is_null() => return,
        Some(method) => method,
        None => return reply(id, Err(RequestError::new(INVALID_REQUEST, "the message has no method"))),
    };

    let result = match (method, Revision::of(method, params)) {
        (_, Err(error)) => Err(error),
        ("initialize", Ok(Revision::Handshake)) => Ok(protocol::initialize(params)),
        ("ping", Ok(Revision::Handshake)) => Ok(json!({})),
        ("server/discover", Ok(_)) => Ok(protocol::discover()),
        ("tools/list", Ok(revision)) => Ok(revision.cacheable_result(json!({ "tools": tools::list() }))),
        ("tools/call", Ok(revision)) => return call_tool(message, revision, calls, scope),
        (_, Ok(_)) => Err(RequestError::new(UNKNOWN_METHOD, format!("there is no method `{method}`"))),
    };
    reply(id, result);
}

/// Starts a tool, and a thread that replies when it has ended.
fn call_tool<'s>(message: &Value, revision: Revision, calls: &'s Calls, scope: &'s thread::Scope<'s, '_>) {
    let (id, params) = (message["id"].clone(), &message["params"]);
    let Some(tool) = tools::find(params["name"].as_str().unwrap_or_default()) else {
        let message = format!("there is no tool {}", params["name"]);
        return reply(&id, Err(RequestError::new(INVALID_PARAMS, message)));
    };

    let call = match tool.command_line(&params["arguments"]).and_then(|words| Call::start(&words)) {
        Ok(call) => Arc::new(call),
        Err(error) => {
            let result = result::render(&format!("error: {error:#}"), ExitStatus::Usage, Details::default());
            return reply(&id, Ok(revision.result(result)));
        }
    };

    let token = params["_meta"]["progressToken"].clone();
    running(calls).insert(id.to_string(), Arc::clone(&call));
    scope.spawn(move || {
        let result = call.finish(&|n_events, message| report_progress(&token, n_events, message));
        // A canceled request gets no response.
        if running(calls).remove(&id.to_string()).is_some() {
            reply(&id, Ok(revision.result(result)));
        }
    });
}

fn running(calls: &Calls) -> MutexGuard<'_, BTreeMap<String, Arc<Call>>> {
    calls.lock().unwrap_or_else(PoisonError::into_inner)
}

fn report_progress(token: &Value, n_events: usize, message: &str) {
    if !token.is_null() {
        let params = json!({ "progressToken": token, "progress": n_events, "message": message });
        send(&json!({ "jsonrpc": "2.0", "method": "notifications/progress", "params": params }));
    }
}

fn reply(id: &Value, result: Result<Value, RequestError>) {
    send(&match result {
        Ok(result) => json!({ "jsonrpc": "2.0", "id": id, "result": result }),
        // Unlike JSON-RPC, the protocol has no null id.
        Err(error) if id.is_null() => json!({ "jsonrpc": "2.0", "error": error }),
        Err(error) => json!({ "jsonrpc": "2.0", "id": id, "error": error }),
    });
}

/// Writes a message. If the client is gone, standard input ends too.
fn send(message: &Value) {
    let mut out = io::stdout().lock();
    let _ = writeln!(out, "{message}").and_then(|()| out.flush());
}
