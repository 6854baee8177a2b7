//! Runs proofs in the background, each in its own thread, while the server handles requests.
//!
//! Invariant: each document has at most one running proof.

use std::collections::BTreeMap;
use std::path::{Path, PathBuf};
use std::sync::Arc;
use std::sync::atomic::{AtomicUsize, Ordering};

use anyhow::{Context, Result};
use budget::stop::{Reason, Stop};
use crossbeam_channel::Sender;
use describe::{Request, findings};
use engine::session::Session;
use gen_lsp_types::Diagnostic;
use problem::select::Selection;
use resources::event::Event;
use serde::{Deserialize, Serialize};
use sorted_prover::evidence::EarlyCounterexample;
use sorted_prover::solving::Solving;

use crate::documents::Documents;
use crate::findings::{convert, diagnostic, finding};
use crate::marks::{self, Mark};

/// Progress is reported once per this many verification conditions.
const STEP: usize = 8;

/// Identifies a proof, and serves as its progress token. An id is never reused.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub(crate) struct ProofId(pub(crate) i32);

/// A message from a proof thread to the server loop.
pub(crate) enum ProofEvent {
    /// The proof has started; the marks show its theorems as in progress in the editor's gutter.
    Begun(Vec<Mark>),
    /// `n_done` of `n_all` verification conditions are done.
    Done { n_done: usize, n_all: usize },
    /// A theorem is violated, or a saved conjunct is not proved; the proof goes on.
    Violated(Box<Diagnostic>),
    /// The proof has finished.
    Ended(Result<ProofResult>),
}

/// The result of a proof.
pub(crate) struct ProofResult {
    /// The diagnostics other than name and sort errors, which the editor already has.
    pub(crate) diagnostics: Vec<Diagnostic>,
    /// The status of each theorem, action and conjunct, for the editor's gutter.
    pub(crate) marks: Vec<Mark>,
    /// A one-line summary.
    pub(crate) conclusion: String,
}

/// The running proofs.
pub(crate) struct Proofs {
    session: Arc<Session>,
    news: Sender<(ProofId, ProofEvent)>,
    running: BTreeMap<PathBuf, (ProofId, Stop)>,
    n_started: i32,
}

impl Proofs {
    /// Creates an empty set of proofs.
    pub(crate) fn new(session: Session, news: Sender<(ProofId, ProofEvent)>) -> Self {
        Self { session: Arc::new(session), news, running: BTreeMap::new(), n_started: 0 }
    }

    /// The session, for requests that are answered immediately.
    pub(crate) fn session(&self) -> &Session {
        &self.session
    }

    /// Starts proving an open document, on a snapshot of all documents.
    pub(crate) fn start(&mut self, documents: &Documents, file: &Path) -> Result<ProofId> {
        self.stop(file);
        self.n_started += 1;
        let (id, stop) = (ProofId(self.n_started), Stop::default());
        let work = ProofJob {
            id,
            stop: stop.clone(),
            session: Arc::clone(&self.session),
            documents: documents.clone(),
            file: file.to_owned(),
            news: self.news.clone(),
        };
        let thread = budget::threads::builder().name("proof".to_owned());
        thread.spawn(move || work.run()).context("cannot start a thread")?;
        self.running.insert(file.to_owned(), (id, stop));
        Ok(id)
    }

    /// Cancels the proof of a document and returns its id, if one is running.
    pub(crate) fn stop(&mut self, file: &Path) -> Option<ProofId> {
        let (id, stop) = self.running.remove(file)?;
        stop.set(Reason::Asked);
        Some(id)
    }

    /// The document of a proof, unless the proof has been stopped.
    pub(crate) fn file(&self, id: ProofId) -> Option<PathBuf> {
        self.running.iter().find(|(_, (running, _))| *running == id).map(|(file, _)| file.clone())
    }
}

impl Drop for Proofs {
    fn drop(&mut self) {
        self.running.values().for_each(|(_, stop)| stop.set(Reason::Asked));
    }
}

/// One proof.
struct ProofJob {
    id: ProofId,
    stop: Stop,
    session: Arc<Session>,
    documents: Documents,
    file: PathBuf,
    news: Sender<(ProofId, ProofEvent)>,
}

impl ProofJob {
    fn run(&self) {
        self.send(ProofEvent::Ended(self.prove()));
    }

    fn send(&self, news: ProofEvent) {
        // The receiver is gone if the editor has disconnected.
        let _ = self.news.send((self.id, news));
    }

    fn prove(&self) -> Result<ProofResult> {
        let (root, loader) =
            self.documents.root_and_loader(&self.file).context("the document is not open")?;
        let problem = self.session.analyse(root, &loader)?;
        let known = problem.diagnostics.clone();
        self.send(ProofEvent::Begun(marks::pending_marks(&problem)));

        // The answers for saved conjuncts come within seconds, and so before the proof.
        let (conjunct_marks, of_conjuncts) = self.judge_conjuncts()?;
        if !conjunct_marks.is_empty() {
            self.send(ProofEvent::Begun([marks::pending_marks(&problem), conjunct_marks.clone()].concat()));
            for found in &of_conjuncts {
                self.send(ProofEvent::Violated(Box::new(found.clone())));
            }
        }

        let (n_all, n_done) = (AtomicUsize::new(0), AtomicUsize::new(0));
        let on_event = |event: Event<'_>| match event {
            Event::Expected(names) => {
                n_all.fetch_add(names.len(), Ordering::Relaxed);
            }
            Event::Done(..) => {
                let n_done = n_done.fetch_add(1, Ordering::Relaxed) + 1;
                if n_done % STEP == 0 {
                    let n_all = n_all.load(Ordering::Relaxed);
                    self.send(ProofEvent::Done { n_done, n_all });
                }
            }
            Event::Phase(_) | Event::Started(_) | Event::Asked(_) => {}
        };
        let on_counterexample = |found: EarlyCounterexample<'_>| {
            if let Some(violation) = findings::early_violation(found, &Request::default()) {
                self.send(ProofEvent::Violated(Box::new(convert(
                    found.problem,
                    &self.documents,
                    &violation,
                    true,
                ))));
            }
        };
        let solving =
            Solving { on_counterexample: &on_counterexample, ..self.session.solving(&self.stop, &on_event) };
        let request = Request { show_all: true, ..Request::default() };
        let wanted = engine::driver::Request { kernel: request.policy.kernel, ..problem.into() };
        let run = engine::driver::prove(wanted, &Selection::default(), &solving)?;
        let verdict = describe::judge(&run, &request);
        if let Some(answers) = self.session.cache() {
            answers.finish_run();
        }
        let new_diagnostics = run.problem.diagnostics.iter().filter(|found| !known.contains(found)).cloned();
        let others = new_diagnostics.chain(verdict.added.iter().map(|it| it.note.clone()));
        let others = others.map(|found| diagnostic(&run.problem, &self.documents, &found));
        let found = verdict.findings.iter().map(|it| finding(&run.problem, &self.documents, it));
        Ok(ProofResult {
            diagnostics: others.chain(found).chain(of_conjuncts).collect(),
            marks: [marks::marks(&run, &verdict), conjunct_marks].concat(),
            conclusion: verdict.line(),
        })
    }

    /// The marks and the diagnostics for the saved conjuncts of the document.
    fn judge_conjuncts(&self) -> Result<(Vec<Mark>, Vec<Diagnostic>)> {
        let (root, loader) =
            self.documents.root_and_loader(&self.file).context("the document is not open")?;
        let Some(judgment) = self.session.judge_saved_conjuncts(root, &loader, &self.stop)? else {
            return Ok(Default::default());
        };

        let (problem, (marks, found)) = (&judgment.run.problem, marks::of_conjuncts(&judgment));
        let found = found.iter().map(|found| diagnostic(problem, &self.documents, found));
        Ok((marks, found.collect()))
    }
}
