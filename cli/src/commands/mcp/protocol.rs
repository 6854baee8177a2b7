//! The revisions of the protocol, and the errors of requests.
//!
//! Up to 2025-11-25, a client agrees on the revision once, with `initialize`. From 2026-07-28, each request names
//! its own. The server keeps no state for either, so one process serves both.

use serde::Serialize;
use serde_json::{Value, json};

/// The revisions, the latest first. All others have the handshake, and their clients ignore unknown fields.
const VERSIONS: [&str; 5] = ["2026-07-28", "2025-11-25", "2025-06-18", "2025-03-26", "2024-11-05"];
/// The page of the book that teaches the tools.
const INSTRUCTIONS: &str = include_str!("../../../../docs/missing-conjuncts.md");
/// How long a client may cache the descriptions of the server and its tools, which only an upgrade changes.
const CACHE_TIME_MS: u32 = 3_600_000;

/// The keys of `_meta`.
const VERSION_KEY: &str = "io.modelcontextprotocol/protocolVersion";
const CAPABILITIES_KEY: &str = "io.modelcontextprotocol/clientCapabilities";
const SERVER_KEY: &str = "io.modelcontextprotocol/serverInfo";

/// The error codes of JSON-RPC, and one of this protocol.
pub(super) const PARSE_ERROR: i32 = -32700;
pub(super) const INVALID_REQUEST: i32 = -32600;
pub(super) const UNKNOWN_METHOD: i32 = -32601;
pub(super) const INVALID_PARAMS: i32 = -32602;
const UNSUPPORTED_VERSION: i32 = -32022;

/// The kind of revision that a request uses.
#[derive(Clone, Copy, PartialEq, Eq)]
pub(super) enum Revision {
    Handshake,
    Stateless,
}

impl Revision {
    /// Reads the revision from the metadata of a request.
    pub(super) fn of(method: &str, params: &Value) -> Result<Self, RequestError> {
        let (version, capabilities) = (&params["_meta"][VERSION_KEY], &params["_meta"][CAPABILITIES_KEY]);
        if version.is_null() && capabilities.is_null() && method != "server/discover" {
            return Ok(Self::Handshake);
        }

        let missing = |kind: &str, key: &str| {
            RequestError::new(INVALID_PARAMS, format!("`_meta` needs the {kind} `{key}`"))
        };
        let version = version.as_str().ok_or_else(|| missing("string", VERSION_KEY))?;
        if !VERSIONS.contains(&version) {
            return Err(RequestError {
                code: UNSUPPORTED_VERSION,
                message: format!("protocol version `{version}` is not supported"),
                data: Some(json!({ "supported": VERSIONS, "requested": version })),
            });
        }

        if version != VERSIONS[0] {
            return Ok(Self::Handshake);
        }
        capabilities.is_object().then_some(Self::Stateless).ok_or_else(|| missing("object", CAPABILITIES_KEY))
    }

    /// Adds the fields that every result has.
    pub(super) fn result(self, mut result: Value) -> Value {
        if self == Self::Stateless {
            result["resultType"] = "complete".into();
            result["_meta"] = json!({ SERVER_KEY: server_info() });
        }
        result
    }

    /// Like [`Self::result`], for a result that is the same for all requests and users.
    pub(super) fn cacheable_result(self, mut result: Value) -> Value {
        if self == Self::Stateless {
            result["ttlMs"] = CACHE_TIME_MS.into();
            result["cacheScope"] = "public".into();
        }
        self.result(result)
    }
}

/// The `error` of a response.
#[derive(Serialize)]
pub(super) struct RequestError {
    code: i32,
    message: String,
    #[serde(skip_serializing_if = "Option::is_none")]
    data: Option<Value>,
}

impl RequestError {
    pub(super) fn new(code: i32, message: impl Into<String>) -> Self {
        Self { code, message: message.into(), data: None }
    }
}

/// The result of `initialize`.
pub(super) fn initialize(params: &Value) -> Value {
    let [_, with_handshake @ ..] = VERSIONS;
    let requested = with_handshake.into_iter().find(|it| params["protocolVersion"] == *it);

    json!({
        "protocolVersion": requested.unwrap_or(with_handshake[0]),
        "capabilities": { "tools": {} },
        "serverInfo": server_info(),
        "instructions": INSTRUCTIONS,
    })
}

/// The result of `server/discover`.
pub(super) fn discover() -> Value {
    Revision::Stateless.cacheable_result(json!({
        "supportedVersions": VERSIONS,
        "capabilities": { "tools": {} },
        "instructions": INSTRUCTIONS,
    }))
}

fn server_info() -> Value {
    json!({ "name": "paxprove", "version": env!("CARGO_PKG_VERSION") })
}
