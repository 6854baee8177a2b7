//! The server's main loop: handles editor messages one at a time, interleaved with messages from proof
//! threads.
//!
//! A mark is the proof status of a theorem, action or conjunct, which the editor shows in its gutter.
//!
//! Invariant: a request is answered from the editor's current version of the document, and never waits for a
//! solver.

use std::cell::OnceCell;
use std::collections::BTreeMap;
use std::path::{Path, PathBuf};

use anyhow::{Context, Result};
use crossbeam_channel::{Receiver, select, unbounded};
use engine::session::Session;
use gen_lsp_types::{
    CodeAction, CodeActionKind, CodeActionParams, CompletionParams, Contents, DefinitionParams, Diagnostic,
    DidChangeTextDocumentParams, DidCloseTextDocumentParams, DidOpenTextDocumentParams,
    DidSaveTextDocumentParams, DocumentSymbolParams, ExecuteCommandParams, Hover, HoverParams, Location,
    MarkupContent, MarkupKind, Position, PublishDiagnosticsParams, TextDocumentContentChangeEvent,
    TextDocumentIdentifier, TextDocumentPositionParams, WorkspaceEdit,
};
use lsp_server::{Connection, ErrorCode, Message, Notification, Request, RequestId, Response};
use problem::Problem;
use serde::Serialize;
use serde::de::DeserializeOwned;
use serde_json::{Value, json};

use crate::documents::{Document, Documents, is_configuration, path_of};
use crate::findings::{diagnostic, location};
use crate::lifecycle::{Ending, wait_for_exit, wait_for_initialize};
use crate::marks::{self, Mark};
use crate::names::{Names, outline};
use crate::positions::{RangeShift, offset, range};
use crate::proofs::{ProofEvent, ProofId, ProofResult, Proofs};
use crate::{fixes, workspace_requests};

/// The paxprove command, and those that the official TLA+ extension sends to the TLAPS language server.
const PROVE: &str = "paxprove.prove";
const CHECK_STEP: &str = "tlaplus.tlaps.check-step.lsp";
const FETCH_MARKERS: &str = "tlaplus.tlaps.proofStepMarkers.fetch.lsp";
const SET_CURRENT: &str = "tlaplus.tlaps.currentProofStep.set.lsp";

/// The analysis results for an open document.
struct DocumentAnalysis {
    problem: Problem,
    names: Names,
    /// The warnings that may have quick fixes. An editor asks for those at each move of the cursor.
    warnings: OnceCell<Vec<lang::diag::Diagnostic>>,
    /// The diagnostics of the last proof, with ranges moved to follow later edits.
    found: Vec<Diagnostic>,
    marks: Vec<Mark>,
}

struct Server<'c> {
    connection: &'c Connection,
    documents: Documents,
    analysis_of: BTreeMap<PathBuf, DocumentAnalysis>,
    proofs: Proofs,
    /// Whether the editor shows progress.
    shows_progress: bool,
}

/// Serves an editor until it shuts down. `folders` are additional module search paths.
pub fn serve(connection: &Connection, session: Session, folders: Vec<PathBuf>) -> Result<Ending> {
    let Request { id, params, .. } = match wait_for_initialize(connection)? {
        Ok(request) => request,
        Err(ending) => return Ok(ending),
    };
    let paths = params["initializationOptions"]["moduleSearchPaths"].as_array().into_iter().flatten();
    let folders = folders.into_iter().chain(paths.filter_map(Value::as_str).map(PathBuf::from)).collect();
    let (sender, news) = unbounded();
    let mut server = Server {
        connection,
        documents: Documents { open: BTreeMap::new(), folders },
        analysis_of: BTreeMap::new(),
        proofs: Proofs::new(session, sender),
        shows_progress: params["capabilities"]["window"]["workDoneProgress"] == true,
    };
    let server_info = json!({ "name": "paxprove", "version": env!("CARGO_PKG_VERSION") });
    server
        .send(Response::new_ok(id, json!({ "capabilities": capabilities(), "serverInfo": server_info })))?;
    let ending = server.listen(&news)?;
    // Cancels the running proofs.
    drop(server);
    if ending == Ending::Orderly {
        wait_for_exit(connection)?;
    }
    Ok(ending)
}

fn capabilities() -> Value {
    json!({
        "textDocumentSync": { "openClose": true, "change": 1, "save": true },
        "definitionProvider": true,
        "referencesProvider": true,
        "renameProvider": true,
        "documentSymbolProvider": true,
        "hoverProvider": true,
        "completionProvider": {},
        "codeActionProvider": { "codeActionKinds": ["quickfix"] },
        "executeCommandProvider": { "commands": [PROVE, CHECK_STEP, FETCH_MARKERS, SET_CURRENT] },
    })
}

/// Deserializes the parameters of a message.
fn params<T: DeserializeOwned>(params: Value) -> Result<T> {
    serde_json::from_value(params).context("the message has invalid parameters")
}

impl Server<'_> {
    /// Handles messages until the editor sends `shutdown` or `exit`, or disconnects.
    fn listen(&mut self, news: &Receiver<(ProofId, ProofEvent)>) -> Result<Ending> {
        loop {
            select! {
                recv(self.connection.receiver) -> message => match message {
                    Ok(Message::Request(request)) if request.method == "shutdown" => {
                        self.send(Response::new_ok(request.id, Value::Null))?;
                        return Ok(Ending::Orderly);
                    }
                    Ok(Message::Request(request)) => self.handle_request(request)?,
                    Ok(Message::Notification(notification)) if notification.method == "exit" => {
                        return Ok(Ending::ExitWithoutShutdown);
                    }
                    Ok(Message::Notification(notification)) => {
                        if let Err(error) = self.handle_notification(notification) {
                            let message = format!("{error:#}");
                            self.notify("window/logMessage", json!({ "type": 1, "message": message }))?;
                        }
                    }
                    Ok(Message::Response(_)) => {}
                    // The editor disconnected without a shutdown request.
                    Err(_) => return Ok(Ending::Orderly),
                },
                recv(news) -> news => {
                    if let Ok((id, news)) = news {
                        self.forward_proof_event(id, news)?;
                    }
                }
            }
        }
    }

    fn send(&self, message: impl Into<Message>) -> Result<()> {
        self.connection.sender.send(message.into()).context("the editor has disconnected")
    }

    fn notify(&self, method: &str, params: impl Serialize) -> Result<()> {
        self.send(Notification::new(method.to_owned(), params))
    }

    /// Handles a request. A failure becomes an error response.
    fn handle_request(&mut self, request: Request) -> Result<()> {
        let Request { id, method, params } = request;
        let response = match self.dispatch_request(&method, params) {
            Ok(Some(result)) => Response::new_ok(id, result),
            Ok(None) => Response::new_err(
                id,
                ErrorCode::MethodNotFound as i32,
                format!("the method `{method}` is not supported"),
            ),
            Err(error) => Response::new_err(id, ErrorCode::RequestFailed as i32, format!("{error:#}")),
        };
        self.send(response)
    }

    fn dispatch_request(&mut self, method: &str, given: Value) -> Result<Option<Value>> {
        let answer = match method {
            "textDocument/definition" => {
                let given: DefinitionParams = params(given)?;
                json!(self.definition(&given.text_document_position_params))
            }
            "textDocument/references" => {
                json!(workspace_requests::references(&self.documents, &params(given)?))
            }
            "textDocument/rename" => json!(workspace_requests::rename(&self.documents, &params(given)?)?),
            "textDocument/documentSymbol" => {
                let given: DocumentSymbolParams = params(given)?;
                json!(self.analysis_of(&given.text_document).map(|known| outline(&known.problem)))
            }
            "textDocument/hover" => {
                let given: HoverParams = params(given)?;
                json!(self.hover(&given.text_document_position_params))
            }
            "textDocument/completion" => {
                let given: CompletionParams = params(given)?;
                let known = self.analysis_of(&given.text_document_position_params.text_document);
                json!(known.map(|known| known.names.completion_items(&known.problem.sources)))
            }
            "textDocument/codeAction" => json!(self.fixes(&params(given)?)),
            "workspace/executeCommand" => {
                self.execute(params(given)?)?;
                Value::Null
            }
            _ => return Ok(None),
        };
        Ok(Some(answer))
    }

    /// Handles a notification. The caller logs an error and continues.
    fn handle_notification(&mut self, notification: Notification) -> Result<()> {
        let Notification { method, params: given } = notification;
        match method.as_str() {
            "textDocument/didOpen" => {
                let DidOpenTextDocumentParams { text_document: opened } = params(given)?;
                let path = path_of(&opened.uri);
                let document =
                    Document { uri: opened.uri, version: opened.version, text: opened.text.into() };
                self.documents.open.insert(path.clone(), document);
                self.analyze(&path)?;
                self.prove(&path)
            }
            "textDocument/didChange" => {
                let given: DidChangeTextDocumentParams = params(given)?;
                self.change(given)
            }
            "textDocument/didSave" => {
                let given: DidSaveTextDocumentParams = params(given)?;
                self.prove(&path_of(&given.text_document.uri))
            }
            "textDocument/didClose" => {
                let DidCloseTextDocumentParams { text_document: opened } = params(given)?;
                let path = path_of(&opened.uri);
                self.stop_proof(&path, "the document was closed")?;
                self.documents.open.remove(&path);
                self.analysis_of.remove(&path);
                self.publish_diagnostics(&path, opened.uri, None, Vec::new())
            }
            "window/workDoneProgress/cancel" => {
                let Some(path) = self.proofs.file(params(given["token"].clone())?) else { return Ok(()) };
                self.stop_proof(&path, "canceled")
            }
            _ => Ok(()),
        }
    }

    fn change(&mut self, given: DidChangeTextDocumentParams) -> Result<()> {
        let path = path_of(&given.text_document.text_document_identifier.uri);
        let Some(document) = self.documents.open.get_mut(&path) else { return Ok(()) };
        let Some(TextDocumentContentChangeEvent::TextDocumentContentChangeWholeDocument(change)) =
            given.content_changes.into_iter().next_back()
        else {
            return Ok(());
        };
        let moved = RangeShift::between(&document.text, &change.text);
        document.text = change.text.into();
        document.version = given.text_document.version;
        // The running proof is about an outdated version.
        self.stop_proof(&path, "the document has changed")?;
        if let Some(known) = self.analysis_of.get_mut(&path) {
            known.found.retain_mut(|found| {
                let range = moved.apply(found.range);
                found.range = range.unwrap_or(found.range);
                range.is_some()
            });
            let marks = std::mem::take(&mut known.marks);
            known.marks = marks.into_iter().filter_map(|mark| mark.moved(moved)).collect();
        }
        self.analyze(&path)
    }

    /// Analyzes a document and publishes its diagnostics.
    fn analyze(&mut self, path: &Path) -> Result<()> {
        let Some((root, loader)) = self.documents.root_and_loader(path).filter(|_| !is_configuration(path))
        else {
            return Ok(());
        };
        let problem = self.proofs.session().analyse(root, &loader)?;
        let names = Names::of(&problem);
        let before = self.analysis_of.remove(path).map(|known| (known.found, known.marks));
        let (found, marks) = before.unwrap_or_default();
        self.analysis_of.insert(
            path.to_owned(),
            DocumentAnalysis { problem, names, warnings: OnceCell::new(), found, marks },
        );
        self.publish(path)
    }

    fn publish(&self, path: &Path) -> Result<()> {
        let (Some(known), Some(document)) = (self.analysis_of.get(path), self.documents.open.get(path))
        else {
            return Ok(());
        };
        let front_diagnostics = known.problem.diagnostics.iter();
        let front_diagnostics =
            front_diagnostics.map(|found| diagnostic(&known.problem, &self.documents, found));
        let all = front_diagnostics.chain(known.found.iter().cloned()).collect();
        self.publish_diagnostics(path, document.uri.clone(), Some(document.version), all)
    }

    fn publish_diagnostics(
        &self,
        path: &Path,
        uri: gen_lsp_types::Uri,
        version: Option<i32>,
        diagnostics: Vec<Diagnostic>,
    ) -> Result<()> {
        let markers =
            self.analysis_of.get(path).map(|known| known.marks.iter().map(Mark::marker).collect::<Vec<_>>());
        self.notify("tlaplus/tlaps/proofStepMarkers", (&uri, markers.unwrap_or_default()))?;
        self.notify("textDocument/publishDiagnostics", PublishDiagnosticsParams { uri, version, diagnostics })
    }

    fn prove(&mut self, path: &Path) -> Result<()> {
        if !self.documents.open.contains_key(path) || is_configuration(path) {
            return Ok(());
        }
        self.stop_proof(path, "restarted")?;
        let id = self.proofs.start(&self.documents, path)?;
        if self.shows_progress {
            let method = "window/workDoneProgress/create".to_owned();
            self.send(Request::new(RequestId::from(id.0), method, json!({ "token": id })))?;
        }
        let name = path.file_name().unwrap_or_default().to_string_lossy();
        self.progress(
            id,
            &json!({ "kind": "begin", "title": format!("Proving {name}"), "cancellable": true }),
        )
    }

    /// Stops the proof of a document, if there is one, and ends its progress with a message.
    fn stop_proof(&mut self, path: &Path, message: &str) -> Result<()> {
        let Some(id) = self.proofs.stop(path) else { return Ok(()) };
        self.progress(id, &json!({ "kind": "end", "message": message }))
    }

    fn progress(&self, id: ProofId, value: &Value) -> Result<()> {
        if !self.shows_progress {
            return Ok(());
        }
        self.notify("$/progress", json!({ "token": id, "value": value }))
    }

    /// Forwards a message from a proof to the editor, unless the proof has been stopped. Every edit stops the
    /// proof, so a forwarded message is about the current version of the document.
    fn forward_proof_event(&mut self, id: ProofId, news: ProofEvent) -> Result<()> {
        let Some(file) = self.proofs.file(id) else { return Ok(()) };
        match news {
            ProofEvent::Begun(marks) => {
                if let Some(known) = self.analysis_of.get_mut(&file) {
                    known.marks = marks;
                }
                self.publish(&file)
            }
            ProofEvent::Done { n_done, n_all } => {
                let percentage = (n_done * 100).checked_div(n_all).unwrap_or_default().min(100);
                let message = format!("{n_done} of {n_all} verification conditions");
                self.progress(id, &json!({ "kind": "report", "message": message, "percentage": percentage }))
            }
            ProofEvent::Violated(violation) => {
                if let Some(known) =
                    self.analysis_of.get_mut(&file).filter(|it| !it.found.contains(&violation))
                {
                    known.found.push(*violation);
                }
                self.publish(&file)
            }
            ProofEvent::Ended(Ok(ProofResult { diagnostics, marks, conclusion })) => {
                if let Some(known) = self.analysis_of.get_mut(&file) {
                    (known.found, known.marks) = (diagnostics, marks);
                }
                self.publish(&file)?;
                self.stop_proof(&file, &conclusion)
            }
            ProofEvent::Ended(Err(error)) => {
                self.notify("window/showMessage", json!({ "type": 1, "message": format!("{error:#}") }))?;
                self.stop_proof(&file, "stopped by an error")
            }
        }
    }

    fn execute(&mut self, given: ExecuteCommandParams) -> Result<()> {
        let arguments = given.arguments.unwrap_or_default();
        let first = arguments.first().cloned().context("the command needs a document")?;
        let document: TextDocumentIdentifier = params(first)?;
        let path = path_of(&document.uri);
        match given.command.as_str() {
            PROVE | CHECK_STEP => self.prove(&path),
            FETCH_MARKERS => self.publish(&path),
            SET_CURRENT => {
                let start = arguments.get(1).and_then(|range| range.get("start")).cloned();
                let start: Position = params(start.context("the command needs a range")?)?;
                let marks = self.analysis_of.get(&path).map_or_default(|known| &*known.marks);
                let details = marks::at(marks, start).map(|mark| mark.details(document.uri));
                self.notify("tlaplus/tlaps/currentProofStep", [details])
            }
            other => anyhow::bail!("unknown command `{other}`"),
        }
    }

    fn analysis_of(&self, document: &TextDocumentIdentifier) -> Option<&DocumentAnalysis> {
        self.analysis_of.get(&path_of(&document.uri))
    }

    /// The document and byte offset that a request refers to.
    fn locate(&self, at: &TextDocumentPositionParams) -> Option<(&DocumentAnalysis, usize)> {
        let known = self.analysis_of(&at.text_document)?;
        let text = &known.problem.sources.files[known.problem.ast.name.span.file].text;
        Some((known, offset(text, at.position)))
    }

    fn definition(&self, at: &TextDocumentPositionParams) -> Option<Location> {
        let Some((known, offset)) = self.locate(at) else {
            return workspace_requests::definition(&self.documents, at);
        };
        let declared = known.names.declared(known.problem.ast.name.span.file, offset)?;
        location(&known.problem.sources, &self.documents, declared)
    }

    fn hover(&self, at: &TextDocumentPositionParams) -> Option<Hover> {
        let (range, value) = if let Some((known, offset)) = self.locate(at) {
            let (span, text) =
                known.names.hover_text(&known.problem, known.problem.ast.name.span.file, offset)?;
            (range(&known.problem.sources, span), text)
        } else {
            workspace_requests::hover_text(&self.documents, at)?
        };
        Some(Hover {
            contents: Contents::MarkupContent(MarkupContent { kind: MarkupKind::Markdown, value }),
            range: Some(range),
        })
    }

    /// The quick fixes for the diagnostics in a range.
    fn fixes(&self, given: &CodeActionParams) -> Option<Vec<CodeAction>> {
        let DocumentAnalysis { problem, warnings, .. } =
            self.analysis_of.get(&path_of(&given.text_document.uri))?;
        let is_meant = |found: &&lang::diag::Diagnostic| {
            let range = range(&problem.sources, found.primary.span);
            range.start.line <= given.range.end.line && given.range.start.line <= range.end.line
        };
        let action = |fix: fixes::Fix| CodeAction {
            title: fix.title,
            kind: Some(CodeActionKind::QuickFix),
            is_preferred: Some(true),
            edit: Some(WorkspaceEdit {
                changes: Some([(given.text_document.uri.clone(), fix.edits)].into()),
                ..WorkspaceEdit::default()
            }),
            ..CodeAction::default()
        };
        let found = warnings.get_or_init(|| fixes::warnings(problem)).iter().filter(is_meant);
        Some(found.filter_map(|found| fixes::fix(problem, found)).map(action).collect())
    }
}
