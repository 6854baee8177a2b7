//! Tests `paxprove mcp` with raw messages, and with the client of the protocol's Python SDK.

use std::io::{BufRead as _, BufReader, Lines, Write as _};
use std::path::Path;
use std::process::{Child, ChildStdout, Command, Stdio};

use serde_json::{Value, json};

use crate::program::{COUNTER, WEAK, command, project, python_with, root};
use crate::schema::Schema;

/// A model whose search does not end.
const ENDLESS: &str = "---- MODULE Endless ----
EXTENDS Naturals
VARIABLE n
Init == n = 0
Next == n' = n + 1 /\\ \\A i \\in 1..100000 : i + n > 0
====
";

const VERSION: &str = "io.modelcontextprotocol/protocolVersion";
const CAPABILITIES: &str = "io.modelcontextprotocol/clientCapabilities";

/// A running server, with a cache of its own.
struct Server {
    child: Child,
    responses: Lines<BufReader<ChildStdout>>,
}

impl Server {
    fn start(folder: &Path) -> Self {
        let mut server = command(&["mcp"]);
        server
            .current_dir(folder)
            .env("PAXPROVE_CACHE", "rw")
            .env("PAXPROVE_CACHE_DIR", folder.join("cache"));

        let mut child =
            server.stdin(Stdio::piped()).stdout(Stdio::piped()).spawn().expect("the program starts");
        let responses = BufReader::new(child.stdout.take().expect("its output")).lines();
        Self { child, responses }
    }

    fn ask(&mut self, method: &str, params: &Value) -> Value {
        let request = json!({ "jsonrpc": "2.0", "id": 1, "method": method, "params": params }).to_string();
        writeln!(self.child.stdin.as_mut().expect("its input"), "{request}").expect("the server listens");

        serde_json::from_str(&self.responses.next().expect("a response").expect("text")).expect("JSON")
    }

    /// The structured result of a tool, which must fit the schema and agree with the text.
    fn call(&mut self, tool: &str, arguments: &Value) -> Value {
        let tools = self.ask("tools/list", &json!({}))["result"]["tools"].take();
        let listed = tools.as_array().into_iter().flatten().find(|it| it["name"] == tool).expect("a tool");
        let result =
            self.ask("tools/call", &json!({ "name": tool, "arguments": arguments }))["result"].take();

        let (structured, text) =
            (&result["structuredContent"], result["content"][0]["text"].as_str().expect("text"));
        Schema::new(listed["outputSchema"].clone()).assert_valid(tool, structured);
        assert_eq!(structured["text"], text);
        assert!(structured["verdict"].as_str().is_none_or(|it| agrees_with(it, text)), "{structured}");
        assert!(!text.contains("has no effect") && !text.contains("details: "), "{text}");
        structured.clone()
    }
}

/// Whether a verdict is the last line of a text report, with the end of each caveat in place of their number.
fn agrees_with(verdict: &str, text: &str) -> bool {
    let last = text.lines().last().unwrap_or_default();
    let caveats = text.lines().filter_map(|line| line.strip_prefix("caveat: "));
    let clauses: Vec<&str> = caveats.filter_map(|caveat| caveat.rsplit("; ").next()).collect();
    match last.rsplit_once("; ") {
        Some((start, _)) if !clauses.is_empty() => verdict == format!("{start}; {}", clauses.join("; ")),
        Some(_) | None => verdict == last,
    }
}

impl Drop for Server {
    fn drop(&mut self) {
        // This closes its input first.
        let _ = self.child.wait();
    }
}

#[test]
fn each_request_is_served_in_its_own_revision() {
    let mut server = Server::start(&project("revisions", &[]));
    let latest = json!({ "_meta": { VERSION: "2026-07-28", CAPABILITIES: {} } });

    for method in ["server/discover", "tools/list"] {
        let result = server.ask(method, &latest)["result"].take();
        assert_eq!([&result["resultType"], &result["cacheScope"]], ["complete", "public"]);
        assert_eq!(result["_meta"]["io.modelcontextprotocol/serverInfo"]["name"], "paxprove");
        assert!(result["ttlMs"].is_u64());
    }

    for (asked, agreed) in [("2024-11-05", "2024-11-05"), ("2026-07-28", "2025-11-25")] {
        let response = server.ask("initialize", &json!({ "protocolVersion": asked }));
        assert_eq!(response["result"]["protocolVersion"], agreed);
    }
    assert_eq!(server.ask("ping", &json!({}))["result"], json!({}));
    assert_eq!(server.ask("ping", &latest)["error"]["code"], -32601);
}

#[test]
fn unknown_revisions_and_incomplete_metadata_are_rejected() {
    let mut server = Server::start(&project("metadata", &[]));

    let error =
        server.ask("tools/list", &json!({ "_meta": { VERSION: "2099-01-01", CAPABILITIES: {} } }))["error"]
            .take();
    assert_eq!(error["code"], -32022);
    assert_eq!([&error["data"]["requested"], &error["data"]["supported"][0]], ["2099-01-01", "2026-07-28"]);

    for meta in [json!({}), json!({ VERSION: "2026-07-28" }), json!({ CAPABILITIES: {} })] {
        assert_eq!(server.ask("server/discover", &json!({ "_meta": meta }))["error"]["code"], -32602);
    }
}

#[test]
fn results_are_structured_also_from_the_cache() {
    let mut server = Server::start(&project("structured", &[("Example.tla", WEAK)]));

    for (tool, status) in [("prove", "refuted"), ("try", "false")] {
        let [first, second] = [(); 2].map(|()| server.call(tool, &json!({ "file": "Example.tla" })));
        assert!(second["text"].to_string().contains("this report is cached"), "{second}");

        for result in [first, second] {
            let formula = &result["formulas"][0];
            assert_eq!(
                [&result["outcome"], &formula["name"], &formula["status"]],
                ["refuted", "Inv", status]
            );
            assert!(result["verdict"].is_string() && result["exit_code"] == 1, "{result}");
        }
    }

    let explained = server.call("explain", &json!({ "what": "Inv.init", "file": "Example.tla" }));
    assert_eq!([&explained["outcome"], &explained["formulas"][0]["status"]], ["success", "proved"]);
    assert_eq!(server.call("prove", &json!({}))["outcome"], "invalid-input");
}

#[test]
fn expressions_are_evaluated_along_a_trace() {
    let trace = r#"{"vars": ["n"], "states": [{"n": 0}, {"n": 2}]}"#;
    let mut server = Server::start(&project("eval", &[("Endless.tla", ENDLESS), ("trace.json", trace)]));
    let cases = [
        ("n + 1", "success", "0: 1\n1: 3"),
        ("unknown", "invalid-input", "error["),
        (r"4 \div n", "undecided", "0: no value\n1: 2"),
    ];
    for (expression, outcome, start) in cases {
        let arguments = json!({ "file": "Endless.tla", "expressions": [expression], "trace": "trace.json" });
        let result = server.call("eval", &arguments);
        assert!(
            result["outcome"] == outcome && result["text"].as_str().unwrap().starts_with(start),
            "{result}"
        );
    }
}

#[test]
fn diagnostics_are_located_and_bounded() {
    let definitions: Vec<String> = (0..90).map(|it| format!("A{it} == unknown{it}")).collect();
    let text = format!("---- MODULE Many ----\n{}\n====", definitions.join("\n"));
    let result =
        Server::start(&project("many", &[("Many.tla", &text)])).call("check", &json!({ "file": "Many.tla" }));

    let found = result["diagnostics"].as_array().unwrap();
    assert_eq!([&found[0]["code"], &found[0]["file"]], ["unknown-name", "Many.tla"]);
    assert_eq!([&found[0]["line"], &found[0]["column"]], [2, 7]);
    assert!(found.len() < 90 && result["left_out"] == 90 - found.len(), "{result}");
}

#[test]
#[ignore = "ci: needs the Python client of MCP, which it installs with pip"]
fn the_official_client_works_through_the_loop() {
    let files = [
        ("Tickets.tla", include_str!("../../examples/Tickets.tla")),
        ("Tickets.cfg", include_str!("../../examples/Tickets.cfg")),
        ("Tickets.conjuncts", include_str!("../../examples/Tickets.conjuncts")),
        ("Endless.tla", ENDLESS),
        ("Endless.cfg", "INIT Init NEXT Next"),
    ];
    let mut client = Command::new(python_with("sdk", &["mcp==2.4.1"]));
    client.arg(root().join("cli/tests/data/mcp_client.py")).arg(env!("CARGO_BIN_EXE_paxprove"));

    let output = client.current_dir(project("loop", &files)).output().expect("Python runs");
    assert!(output.status.success(), "{}", String::from_utf8_lossy(&output.stderr));
}

#[test]
fn requests_and_results_are_bounded_and_name_false_steps() {
    let wide = r"---- MODULE Wide ----
EXTENDS Naturals
VARIABLE disk
Init == disk = [b \in 1..2000 |-> 0]
Next == disk' = [b \in 1..2000 |-> disk[b] + b]
Few == disk[1] < 40
====";
    let step =
        "---- MODULE Step ----\nEXTENDS Naturals\nTHEOREM 1 > 0\n<1>1. 0 > 1 OBVIOUS\n<1> QED BY <1>1\n====";
    let folder = project(
        "bounded",
        &[("Step.tla", step), ("Wide.tla", wide), ("Wide.cfg", "INIT Init NEXT Next INVARIANT Few")],
    );
    let mut server = Server::start(&folder);

    let refusal = server.ask("ping", &json!({ "padding": "x".repeat(1 << 20) })).to_string();
    let result = server.call("model-check", &json!({ "file": "Wide.tla" })).to_string();
    let proof = server.call("prove", &json!({ "file": "Step.tla" })).to_string();

    assert!(proof.contains("false-step") && proof.contains("Step.tla:4"), "{proof}");
    assert!(refusal.contains("at most 256 KB"), "{refusal}");
    assert!(result.len() < 32_000 && result.contains("left out") && result.contains("VIOLATED"), "{result}");
}

#[test]
fn try_returns_the_rows_of_its_table() {
    let mut server = Server::start(&project("rows", &[("Example.tla", COUNTER)]));
    let result = server.call("try", &json!({ "file": "Example.tla" }));
    let rows = result["table"].as_array().expect("rows");
    assert!(result["exit_code"] == 0 && !rows.is_empty(), "{result}");
    assert!(
        rows.iter().all(|row| row["n_proved"].as_u64() > Some(0) && row["open"] == json!([])),
        "{result}"
    );
}
