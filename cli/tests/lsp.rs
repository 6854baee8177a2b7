//! Tests of `paxprove lsp`, which exchange messages over its standard input and output as an editor does.

use std::io::{BufReader, BufWriter, Write as _};
use std::path::Path;
use std::process::{Child, ChildStdin, ChildStdout, Command, Stdio};
use std::thread;
use std::time::Duration;

use lsp_server::{Message, Notification, Request, Response};
use nix::sys::signal::{Signal, kill};
use serde_json::{Value, json};

use crate::program::{empty_folder, pid, root};

/// A counter that never goes below 0, with a variable that `Next` does not mention.
const COUNTER: &str = "---- MODULE Counter ----
EXTENDS Integers
VARIABLES x, y
Init == x = 0 /\\ y = 0
Up == /\\ x' = x + 1
Next == Up
Spec == Init /\\ [][Next]_<<x, y>>
Inv == /\\ x >= 0
       /\\ x < 3
THEOREM Safe == Spec => []Inv
====
";
/// The time after which a server that hangs is killed.
const TIMEOUT: Duration = Duration::from_secs(600);
const URI: &str = "file:///nowhere/Counter.tla";

struct Editor {
    uri: String,
    child: Child,
    input: BufWriter<ChildStdin>,
    output: BufReader<ChildStdout>,
    n_requests: i32,
    version: i32,
    /// The progress messages read so far: the token, and `create`, `begin` or `end`.
    progress: Vec<(Value, String)>,
}

impl Editor {
    fn open(text: &str) -> Self {
        Self::open_at(URI, text, &["--cache", "off"])
    }

    /// Starts a server, and sends it nothing.
    fn start(uri: &str, caching: &[&str]) -> Self {
        let mut child = Command::new(env!("CARGO_BIN_EXE_paxprove"))
            .args(["lsp", "--search", "5", "--stdio"])
            .args(caching)
            .stdin(Stdio::piped())
            .stdout(Stdio::piped())
            .spawn()
            .expect("the program starts");
        let pid = pid(&child);
        thread::spawn(move || {
            thread::sleep(TIMEOUT);
            let _ = kill(pid, Signal::SIGKILL);
        });
        let input = BufWriter::new(child.stdin.take().expect("its input"));
        let output = BufReader::new(child.stdout.take().expect("its output"));
        Self { uri: uri.to_owned(), child, input, output, n_requests: 0, version: 1, progress: Vec::new() }
    }

    fn open_at(uri: &str, text: &str, caching: &[&str]) -> Self {
        let mut editor = Self::start(uri, caching);
        let capabilities = json!({ "window": { "workDoneProgress": true } });
        let answer = editor.request("initialize", json!({ "capabilities": capabilities }));
        assert_eq!(answer["capabilities"]["hoverProvider"], true);
        editor.notify("initialized", json!({}));
        let document = json!({ "uri": uri, "languageId": "tlaplus", "version": 1, "text": text });
        editor.notify("textDocument/didOpen", json!({ "textDocument": document }));
        editor
    }

    fn send(&mut self, message: &Message) {
        message.write(&mut self.input).expect("the server listens");
        self.input.flush().expect("the server listens");
    }

    fn notify(&mut self, method: &str, params: Value) {
        self.send(&Notification::new(method.to_owned(), params).into());
    }

    fn read(&mut self) -> Message {
        let message = Message::read(&mut self.output).expect("a message").expect("the server is running");
        let json = json!(message);
        let kind = match json["method"].as_str() {
            Some("window/workDoneProgress/create") => Some("create"),
            Some("$/progress") => json["params"]["value"]["kind"].as_str().filter(|kind| *kind != "report"),
            _ => None,
        };
        self.progress.extend(kind.map(|kind| (json["params"]["token"].clone(), kind.to_owned())));
        message
    }

    fn request(&mut self, method: &str, params: Value) -> Value {
        self.n_requests += 1;
        let id = self.n_requests;
        self.send(&Request::new(id.into(), method.to_owned(), params).into());
        loop {
            if let Message::Response(response) = self.read()
                && response.id == id.into()
            {
                let answer = json!(response);
                return answer.get("result").cloned().unwrap_or(answer);
            }
        }
    }

    /// Waits for the next notification with this method whose parameters satisfy `is_wanted`.
    fn wait_for(&mut self, method: &str, is_wanted: impl Fn(&Value) -> bool) -> Value {
        loop {
            if let Message::Notification(found) = self.read()
                && found.method == method
                && is_wanted(&found.params)
            {
                return found.params;
            }
        }
    }

    fn edit(&mut self, text: &str) {
        self.version += 1;
        let document = json!({ "uri": self.uri, "version": self.version });
        let params = json!({ "textDocument": document, "contentChanges": [{ "text": text }] });
        self.notify("textDocument/didChange", params);
    }

    fn at(&mut self, method: &str, line: u32, character: u32) -> Value {
        let position = json!({ "line": line, "character": character });
        let context = json!({ "includeDeclaration": true });
        let params = json!({ "textDocument": { "uri": URI }, "position": position, "context": context });
        self.request(method, params)
    }

    /// The details that the official extension shows for the proof step at a line.
    fn step_at(&mut self, line: u32) -> Value {
        let position = json!({ "line": line, "character": 0 });
        let arguments = json!([{ "uri": URI }, { "start": position, "end": position }]);
        let params = json!({ "command": "tlaplus.tlaps.currentProofStep.set.lsp", "arguments": arguments });
        self.send(&Request::new(0.into(), "workspace/executeCommand".to_owned(), params).into());
        self.wait_for("tlaplus/tlaps/currentProofStep", |_| true)
    }

    fn rename(&mut self, line: u32, character: u32, name: &str) -> Value {
        let position = json!({ "line": line, "character": character });
        let params = json!({ "textDocument": { "uri": self.uri }, "position": position, "newName": name });
        self.request("textDocument/rename", params)
    }

    /// Sends `exit`, and returns the server's exit code.
    fn exit(mut self) -> Option<i32> {
        self.notify("exit", Value::Null);
        self.child.wait().expect("the server exits").code()
    }

    fn end(mut self) {
        assert_eq!(self.request("shutdown", Value::Null), Value::Null);
        assert_eq!(self.exit(), Some(0));
    }
}

/// Kills the server, which would otherwise wait for input forever and block the test.
impl Drop for Editor {
    fn drop(&mut self) {
        let _ = self.child.kill();
    }
}

fn codes(published: &Value) -> Vec<&str> {
    let found = published["diagnostics"].as_array().expect("a list");
    found.iter().map(|found| found["code"].as_str().expect("a code")).collect()
}

const PUBLISH: &str = "textDocument/publishDiagnostics";
const MARKERS: &str = "tlaplus/tlaps/proofStepMarkers";

#[test]
fn diagnostics_follow_edits() {
    let mut editor = Editor::open(&COUNTER.replace("x + 1", "z + 1"));
    let published = editor.wait_for(PUBLISH, |_| true);
    assert_eq!(codes(&published), ["unknown-name"]);
    assert_eq!(published["diagnostics"][0]["range"]["start"], json!({ "line": 4, "character": 14 }));
    editor.edit(COUNTER);
    editor.wait_for(PUBLISH, |found| found["version"] == 2 && codes(found).is_empty());
    editor.end();
}

#[test]
fn only_an_invalid_module_or_a_false_claim_gets_an_error() {
    const ERROR: u8 = 1;
    const WARNING: u8 = 2;
    let header = COUNTER.lines().next().unwrap();
    for (body, code, severity) in [
        ("THEOREM y = 1", "unknown-name", ERROR),
        ("VARIABLE x\nTHEOREM x = 0 /\\ [][x' = 1]_x => [](x = 0)", "violated", ERROR),
        ("LEMMA \\A n \\in Nat : n > 1", "not-implied", ERROR),
        ("VARIABLE x\nTHEOREM (\\EE y : [](x = y)) => [](x = x)", "unsupported-construct", WARNING),
    ] {
        let mut editor = Editor::open(&format!("{header}\nEXTENDS Integers\n{body}\n====\n"));
        let published = editor.wait_for(PUBLISH, |found| codes(found).contains(&code));
        let position = codes(&published).iter().position(|it| *it == code).unwrap();
        assert_eq!(published["diagnostics"][position]["severity"], severity, "{code}");
    }
}

#[test]
fn each_written_step_is_marked() {
    let proof = "LEMMA 1 < 2\n<1>1. 2 < 1 OBVIOUS\n<1> QED OBVIOUS\n====\n";
    let header = COUNTER.lines().next().unwrap();
    let mut editor = Editor::open(&format!("{header}\nEXTENDS Integers\n{proof}"));
    editor.wait_for(PUBLISH, |found| codes(found).contains(&"false-step"));

    assert_eq!(editor.step_at(3)[0]["status"], "failed");
    assert_eq!(editor.step_at(4)[0]["status"], "proved");
    assert_eq!(editor.step_at(4)[0]["kind"], "step");
}

#[test]
fn saving_proves_the_document_and_marks_results() {
    let good = COUNTER.replace("Next == Up", "Next == Up /\\ UNCHANGED y");
    let mut editor = Editor::open(&good);
    let published = editor.wait_for(PUBLISH, |found| codes(found).contains(&"violated"));
    let found = &published["diagnostics"][0];
    assert_eq!(found["range"]["start"]["line"], 8);
    assert!(found["message"].as_str().unwrap().contains("violated after 3 steps"), "{found}");
    // The violation is published before the proof ends.
    let mut step = editor.step_at(9);
    while step[0]["status"] == "progress" {
        thread::sleep(Duration::from_millis(20));
        step = editor.step_at(9);
    }
    let first = &step[0]["obligations"][0];
    assert_eq!((&step[0]["kind"], &first["status"]), (&json!("theorem"), &json!("failed")), "{step}");
    assert!(first["normalized"].as_str().unwrap().contains("\n    x: 2 \u{2192} 3"), "{step}");
    assert_eq!(editor.step_at(6)[0]["kind"], "action");
    assert_eq!(editor.step_at(3)[0], Value::Null);
    // An edit above the diagnostic moves it, and an edit of its line removes it.
    editor.edit(&format!("\n{good}"));
    let marks = editor.wait_for(MARKERS, |_| true);
    let theorem = marks[1].as_array().unwrap().iter().find(|mark| mark["range"]["start"]["line"] == 10);
    assert_eq!(theorem.unwrap()["status"], "pending", "{marks}");
    let published = editor.wait_for(PUBLISH, |found| found["version"] == 2);
    assert_eq!(published["diagnostics"][0]["range"]["start"]["line"], 9);
    editor.edit(&good.replace("x < 3", "x > -3"));
    editor.wait_for(PUBLISH, |found| found["version"] == 3 && codes(found).is_empty());
    editor.notify("textDocument/didSave", json!({ "textDocument": { "uri": URI } }));
    let is_proved = |found: &Value| {
        let marks = found[1].as_array().unwrap();
        marks.len() >= 4 && marks.iter().all(|mark| mark["status"] == "proved")
    };
    let markers = editor.wait_for(MARKERS, is_proved);
    assert_eq!(markers[0], URI);
    editor.wait_for("$/progress", |found| {
        found["value"]["message"] == "PROVED: 1 theorem for this model; confirmed by the kernel"
    });
    editor.end();
}

#[test]
fn an_unnamed_theorem_is_shown_by_its_line() {
    let mut editor =
        Editor::open("---- MODULE Example ----\nEXTENDS Integers\nCONSTANT N\nTHEOREM N + 0 = N\n====\n");
    let marks = editor.wait_for(MARKERS, |marks| marks.to_string().contains("THEOREM"));
    let published = editor.wait_for(PUBLISH, |found| codes(found).contains(&"implicit-assumption"));

    for shown in [marks, published] {
        assert!(shown.to_string().contains("the `THEOREM` at line 4"), "{shown}");
    }
    editor.end();
}

#[test]
fn an_added_assumption_is_shown() {
    let mut editor =
        Editor::open("---- MODULE Example ----\nEXTENDS Integers\nCONSTANT N\nTHEOREM N + 0 = N\n====\n");
    let published = editor.wait_for(PUBLISH, |found| codes(found).contains(&"implicit-assumption"));
    let message = published["diagnostics"][0]["message"].as_str().unwrap();
    assert!(message.contains("`ASSUME N \\in Int`"), "{message}");
    editor.end();
}

#[test]
fn definition_rename_and_hover_work() {
    let mut editor = Editor::open(COUNTER);
    let declared = editor.at("textDocument/definition", 5, 9);
    assert_eq!(declared["range"]["start"], json!({ "line": 4, "character": 0 }));
    let uses = editor.at("textDocument/references", 2, 10);
    assert_eq!(uses.as_array().unwrap().len(), 7, "{uses}");
    let hover = editor.at("textDocument/hover", 8, 10);
    assert!(hover["contents"]["value"].as_str().unwrap().contains("VARIABLES x, y"), "{hover}");
    assert!(hover["contents"]["value"].as_str().unwrap().contains("`Int`"), "{hover}");
    let edits = editor.rename(4, 1, "Count");
    assert_eq!(edits["changes"][URI].as_array().unwrap().len(), 2, "{edits}");
    assert!(editor.rename(4, 1, "a b")["error"].is_object());
    let outline = editor.request("textDocument/documentSymbol", json!({ "textDocument": { "uri": URI } }));
    let names: Vec<&str> =
        outline.as_array().unwrap().iter().map(|it| it["name"].as_str().unwrap()).collect();
    assert_eq!(names, ["x", "y", "Init", "Up", "Next", "Spec", "Inv", "Safe"]);
    let position = json!({ "textDocument": { "uri": URI }, "position": { "line": 5, "character": 8 } });
    let items = editor.request("textDocument/completion", position);
    assert!(items.as_array().unwrap().iter().any(|item| item["label"] == "Inv"));
    editor.end();
}

/// Applies edits within lines to ASCII text.
fn edited(text: &str, edits: &Value) -> String {
    let offset = |position: &Value| {
        let number =
            |field: &str| usize::try_from(position[field].as_u64().expect("a number")).expect("it is small");
        text.split_inclusive('\n').take(number("line")).map(str::len).sum::<usize>() + number("character")
    };
    let mut edits: Vec<&Value> =
        edits.as_array().unwrap_or_else(|| panic!("no edits: {edits}")).iter().collect();
    edits.sort_by_key(|edit| (offset(&edit["range"]["start"]), offset(&edit["range"]["end"])));
    let mut result = text.to_owned();
    for edit in edits.into_iter().rev() {
        let range = offset(&edit["range"]["start"])..offset(&edit["range"]["end"]);
        result.replace_range(range, edit["newText"].as_str().expect("a text"));
    }
    result
}

#[test]
fn rename_keeps_the_bullets_of_a_list_aligned() {
    let mut editor = Editor::open(COUNTER);
    for (name, expected) in [
        ("I", "I == /\\ x >= 0\n     /\\ x < 3\n"),
        ("Bounds", "Bounds == /\\ x >= 0\n          /\\ x < 3\n"),
    ] {
        let renamed = edited(COUNTER, &editor.rename(7, 0, name)["changes"][URI]);
        assert!(renamed.contains(expected) && renamed.contains(&format!("[]{name}\n")), "{renamed}");
    }
    editor.end();
}

#[test]
fn rename_reaches_proofs_and_recursive_declarations() {
    let text = "---- MODULE Counter ----
EXTENDS Integers
RECURSIVE Sum(_)
Sum(n) == IF n = 0 THEN 0 ELSE n + Sum(n - 1)
THEOREM Zero == Sum(0) = 0
<1>1. Sum(0) = 0 BY DEF Sum
<1> QED BY <1>1
====
";
    let mut editor = Editor::open(text);

    assert_eq!(edited(text, &editor.rename(3, 0, "Total")["changes"][URI]), text.replace("Sum", "Total"));
    editor.end();
}

#[test]
fn rename_reaches_importing_modules_and_configurations() {
    let folder = empty_folder("lsp-rename");
    let model = "---- MODULE Model ----\nEXTENDS Counter\nBoth == Inv /\\ y = 0\n====\n";
    let files = [
        ("Counter.tla", COUNTER),
        ("Model.tla", model),
        ("Model.cfg", "SPECIFICATION Spec\nINVARIANT Inv\n"),
    ];
    let uri = |name: &str| platform::uri::from_path(&folder.join(name));
    for (name, text) in files {
        std::fs::write(folder.join(name), text).unwrap();
    }
    let mut editor = Editor::open_at(&uri("Counter.tla"), COUNTER, &["--cache", "off"]);

    let answer = editor.rename(7, 0, "Low");
    for (name, text) in files {
        assert_eq!(edited(text, &answer["changes"][uri(name)]), text.replace("Inv", "Low"), "{name}");
    }
    editor.end();
}

#[test]
fn a_module_reads_no_variable_and_no_file_outside_its_folder() {
    // The server inherits this variable from Cargo.
    let secret = env!("CARGO_PKG_VERSION");
    let outside = empty_folder("secrets");
    let folder = outside.join("module");
    std::fs::create_dir(&folder).unwrap();
    for path in [outside.join("key.json"), folder.join("own.json")] {
        std::fs::write(path, json!([secret]).to_string()).unwrap();
    }
    std::fs::write(folder.join("M.cfg"), "INIT Init NEXT Next INVARIANT Inv").unwrap();

    for (read, is_shown) in [
        ("JsonDeserialize(\"own.json\")[1]", true),
        ("JsonDeserialize(\"../key.json\")[1]", false),
        ("IOEnv.CARGO_PKG_VERSION", false),
    ] {
        let body = format!("Init == x = {read}\nNext == x' = x\nInv == x = \"\"");
        let text = format!("---- MODULE M ----\nEXTENDS IOUtils, Json\nVARIABLE x\n{body}\n====\n");
        let path = folder.join("M.tla");
        std::fs::write(&path, &text).unwrap();

        let mut editor = Editor::open_at(&format!("file://{}", path.display()), &text, &["--cache", "off"]);
        let mut shown = String::new();
        while !editor.progress.iter().any(|(_, kind)| kind == "end") {
            shown += &json!(editor.read()).to_string();
        }
        assert_eq!(shown.contains(secret), is_shown, "{read}: {shown}");
    }
}

#[test]
fn references_include_the_declaration_only_on_request() {
    let mut editor = Editor::open(COUNTER);
    for (is_included, expected) in [(true, vec![4, 5]), (false, vec![5])] {
        let params = json!({
            "textDocument": { "uri": URI },
            "position": { "line": 5, "character": 9 },
            "context": { "includeDeclaration": is_included },
        });
        let found = editor.request("textDocument/references", params);
        let lines = found.as_array().unwrap().iter().map(|at| at["range"]["start"]["line"].as_u64().unwrap());
        assert_eq!(lines.collect::<Vec<_>>(), expected, "{found}");
    }
    editor.end();
}

#[test]
fn rename_rejects_a_name_that_is_taken() {
    let mut editor = Editor::open(
        "---- MODULE Counter ----
EXTENDS Integers
VARIABLE x
Some == \\E i \\in Nat : i > x
All == \\A j \\in Nat : \\E k \\in Nat : k > j
THEOREM Safe == TRUE
====
",
    );
    let (x, some, j) = ((2, 9), (3, 0), (4, 10));
    let taken = [(some, "x"), (some, "All"), (some, "Safe"), (x, "i"), (x, "Nat"), (j, "k"), (j, "x")];
    for ((line, character), name) in taken {
        let answer = editor.rename(line, character, name);
        let expected = format!("`{name}` is already in use: choose another name");
        assert_eq!(answer["error"]["message"], expected, "{answer}");
    }
    assert!(editor.rename(x.0, x.1, "THEN")["error"].is_object());
    // The scope of `i` does not overlap that of `j`.
    for name in ["i", "j", "longer"] {
        let answer = editor.rename(j.0, j.1, name);
        assert_eq!(answer["changes"][URI].as_array().map(Vec::len), Some(2), "{answer}");
    }
    editor.end();
}

#[test]
fn each_progress_token_is_created_begun_and_ended_once() {
    let mut editor = Editor::open(COUNTER);
    let document = json!({ "textDocument": { "uri": URI } });
    // An edit and a cancellation after the proof has finished.
    let token = editor.wait_for("$/progress", |found| found["value"]["kind"] == "end")["token"].clone();
    editor.edit(COUNTER);
    editor.notify("window/workDoneProgress/cancel", json!({ "token": token }));
    // Proofs that a save, an edit, a cancellation and closing interrupt, unless they finish first.
    editor.notify("textDocument/didSave", document.clone());
    editor.notify("textDocument/didSave", document.clone());
    editor.edit(COUNTER);
    editor.request("textDocument/documentSymbol", document.clone());
    editor.notify("textDocument/didSave", document.clone());
    let token = editor.wait_for("$/progress", |found| found["value"]["kind"] == "begin")["token"].clone();
    editor.notify("window/workDoneProgress/cancel", json!({ "token": token }));
    editor.wait_for("$/progress", |found| found["value"]["kind"] == "end");
    editor.notify("textDocument/didSave", document.clone());
    editor.notify("textDocument/didClose", document.clone());
    editor.request("textDocument/documentSymbol", document);
    assert_eq!(editor.progress.len(), 5 * 3, "{:?}", editor.progress);
    for (token, _) in &editor.progress {
        let messages = editor.progress.iter().filter(|(other, _)| other == token);
        let kinds: Vec<&str> = messages.map(|(_, kind)| kind.as_str()).collect();
        assert_eq!(kinds, ["create", "begin", "end"], "{:?}", editor.progress);
    }
    editor.end();
}

#[test]
fn exit_without_shutdown_gives_exit_code_1() {
    assert_eq!(Editor::open(COUNTER).exit(), Some(1));
    assert_eq!(Editor::start(URI, &["--cache", "off"]).exit(), Some(1));
}

#[test]
fn messages_between_shutdown_and_exit_are_tolerated() {
    let mut editor = Editor::open(COUNTER);
    assert_eq!(editor.request("shutdown", Value::Null), Value::Null);
    // A late response to the server's request for a progress token.
    editor.send(&Response::new_ok(1.into(), Value::Null).into());
    assert_eq!(editor.at("textDocument/hover", 8, 10)["error"]["code"], -32600);
    assert_eq!(editor.exit(), Some(0));
}

#[test]
fn a_forgotten_variable_is_added_by_a_fix() {
    let mut editor = Editor::open(COUNTER);
    let range = json!({ "start": { "line": 0, "character": 0 }, "end": { "line": 9, "character": 0 } });
    let params = json!({ "textDocument": { "uri": URI }, "range": range, "context": { "diagnostics": [] } });
    let actions = editor.request("textDocument/codeAction", params);
    let edit = &actions[0]["edit"]["changes"][URI][0];
    assert_eq!(edit["newText"], "\n  /\\ UNCHANGED y", "{actions}");
    assert_eq!(edit["range"]["start"], json!({ "line": 5, "character": 10 }));
    editor.end();
}

/// Typing does not wait for a solver, because only saving starts a proof.
#[test]
fn keystrokes_get_diagnostics_and_saving_proves_again() {
    let path = root().join("specs/multipaxos.pax").canonicalize().unwrap();
    let text = std::fs::read_to_string(&path).unwrap();
    let is_end = |found: &Value| found["value"]["kind"] == "end";
    let cache = empty_folder("answers");
    let caching = ["--cache-dir", cache.to_str().unwrap()];
    let mut editor = Editor::open_at(&format!("file://{}", path.display()), &text, &caching);
    let first = editor.wait_for("$/progress", is_end);
    assert!(
        first["value"]["message"].as_str().unwrap().starts_with("PROVED: 6 theorems for all sizes"),
        "{first}"
    );

    editor.progress.clear();
    for n in 0..11 {
        editor.edit(&format!("{text}{}", "x".repeat(n)));
        let version = editor.version;
        editor.wait_for(PUBLISH, |found| found["version"] == version);
    }
    assert_eq!(editor.progress, []);

    let changed = text.replacen("\nPhase1a(p) ==", "\nPhase1a(p) == TRUE /\\", 1);
    assert_ne!(changed, text);
    editor.edit(&changed);
    let uri = editor.uri.clone();
    editor.notify("textDocument/didSave", json!({ "textDocument": { "uri": uri } }));
    let second = editor.wait_for("$/progress", is_end);
    assert_eq!(second["value"]["message"], first["value"]["message"]);
    editor.end();
}

/// Tests with a real editor.
#[test]
#[ignore = "ci: needs Neovim"]
fn neovim_shows_and_clears_diagnostics() {
    let folder = Path::new(env!("CARGO_TARGET_TMPDIR")).join("neovim");
    std::fs::create_dir_all(&folder).unwrap();
    std::fs::write(folder.join("Counter.tla"), COUNTER.replace("x + 1", "z + 1")).unwrap();
    let script = Path::new(env!("CARGO_MANIFEST_DIR")).join("tests/data/neovim.lua");
    let output = Command::new("nvim")
        .args(["--headless", "-u", "NONE", "-n", "Counter.tla", "-S"])
        .arg(script)
        .env("PAXPROVE", env!("CARGO_BIN_EXE_paxprove"))
        .current_dir(folder)
        .output()
        .unwrap();
    assert!(output.status.success(), "{}", String::from_utf8_lossy(&output.stderr));
}

#[test]
fn saved_conjuncts_are_judged() {
    let conjuncts = "Conjunct1 == x < 2\nConjunct2 == y < 3\nConjunct3 == x >= 0\nTHEOREM";
    let text =
        COUNTER.replace("Next == Up", "Next == x < 2 /\\ Up /\\ y' = y + 1").replace("THEOREM", conjuncts);
    let mut editor = Editor::open(&text);

    let is_judged = |marks: &Value| marks.to_string().contains("`Conjunct3`");
    let marks = editor.wait_for(MARKERS, is_judged).to_string();
    for answer in ["`Conjunct1`: false", "`Conjunct2`: not inductive", "`Conjunct3`: proved"] {
        assert!(marks.contains(answer), "{marks}");
    }
    editor.end();
}
