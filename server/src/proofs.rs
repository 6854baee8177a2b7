//! Runs proofs in the background, each in its own thread, while the server handles requests.
//!
//! Invariant: each document has at most one running proof; starting a new one cancels the previous one.

use std::collections::BTreeMap;
use std::path::{Path, PathBuf};
use std::sync::Arc;
use std::sync::atomic::{AtomicUsize, Ordering};
use std::thread;

use anyhow::{Context, Result};
use crossbeam_channel::Sender;
use engine::driver::{Front, Run, Until};
use engine::event::Event;
use engine::select::Selection;
use engine::session::Session;
use engine::stop::{Reason, Stop};
use engine::verdict::Standing;
use engine::words::counted;
use gen_lsp_types::Diagnostic;
use report::assumptions::{added_notes, added_suffix};
use report::{Request, findings};

use crate::documents::Documents;
use crate::findings::diagnostic;
use crate::marks::{self, Mark};

/// The stack size of a proof thread, large because syntax trees may be deep. Only the pages that it touches
/// use memory.
const STACK_BYTES: usize = 1 << 30;
/// Progress is reported once per this many verification conditions.
const STEP: usize = 8;

/// A message from a proof thread to the server loop.
pub(crate) enum News {
    /// The proof has started.
    Begun { file: PathBuf, version: i32, marks: Vec<Mark> },
    /// `n_done` of `n_all` verification conditions are done.
    Done { file: PathBuf, n_done: usize, n_all: usize },
    /// The proof has finished.
    Ended { file: PathBuf, version: i32, result: Result<Proved> },
}

/// The result of a proof.
pub(crate) struct Proved {
    /// The diagnostics other than name and sort errors, which the editor already has.
    pub(crate) diagnostics: Vec<Diagnostic>,
    /// The status of each theorem, action and conjunct.
    pub(crate) marks: Vec<Mark>,
    /// A one-line summary.
    pub(crate) conclusion: String,
}

/// The running proofs.
pub(crate) struct Proofs {
    session: Arc<Session>,
    news: Sender<News>,
    running: BTreeMap<PathBuf, Stop>,
}

impl Proofs {
    /// Creates an empty set of proofs.
    pub(crate) fn new(session: Session, news: Sender<News>) -> Self {
        Self { session: Arc::new(session), news, running: BTreeMap::new() }
    }

    /// The session, for requests that are answered immediately.
    pub(crate) fn session(&self) -> &Session {
        &self.session
    }

    /// Starts proving an open document, on a snapshot of all documents.
    pub(crate) fn start(&mut self, documents: &Documents, file: &Path) -> Result<()> {
        self.stop(file);
        let stop = Stop::default();
        self.running.insert(file.to_owned(), stop.clone());
        let work = Work {
            session: Arc::clone(&self.session),
            documents: documents.clone(),
            file: file.to_owned(),
            news: self.news.clone(),
        };
        let thread = thread::Builder::new().name("proof".to_owned()).stack_size(STACK_BYTES);
        thread.spawn(move || work.run(&stop)).context("cannot start a thread")?;
        Ok(())
    }

    /// Cancels the proof of a document, if one is running.
    pub(crate) fn stop(&mut self, file: &Path) {
        if let Some(stop) = self.running.remove(file) {
            stop.set(Reason::Asked);
        }
    }
}

impl Drop for Proofs {
    fn drop(&mut self) {
        self.running.values().for_each(|stop| stop.set(Reason::Asked));
    }
}

/// One proof.
struct Work {
    session: Arc<Session>,
    documents: Documents,
    file: PathBuf,
    news: Sender<News>,
}

impl Work {
    fn run(&self, stop: &Stop) {
        let Some(version) = self.documents.open.get(&self.file).map(|document| document.version) else {
            return;
        };
        let result = self.prove(version, stop);
        if !stop.is_set() {
            // The receiver is gone if the editor has disconnected.
            let _ = self.news.send(News::Ended { file: self.file.clone(), version, result });
        }
    }

    fn prove(&self, version: i32, stop: &Stop) -> Result<Proved> {
        let analyse = |until: Until| -> Result<Front> {
            let (root, beside) = self.documents.around(&self.file).context("the text is not open")?;
            self.session.analyse(root, &beside, until)
        };
        let known = analyse(Until::Typed)?.diagnostics;
        let front = analyse(Until::Obligations)?;
        let _ = self.news.send(News::Begun { file: self.file.clone(), version, marks: marks::begun(&front) });
        let (n_all, n_done) = (AtomicUsize::new(0), AtomicUsize::new(0));
        let tell = |event: Event<'_>| match event {
            Event::Expected(names) => {
                n_all.fetch_add(names.len(), Ordering::Relaxed);
            }
            Event::Done(..) => {
                let n_done = n_done.fetch_add(1, Ordering::Relaxed) + 1;
                if n_done % STEP == 0 && !stop.is_set() {
                    let n_all = n_all.load(Ordering::Relaxed);
                    let _ = self.news.send(News::Done { file: self.file.clone(), n_done, n_all });
                }
            }
            Event::Phase(_) | Event::Started(_) | Event::Asked(_) => {}
        };
        let run = self.session.prove(front, &Selection::default(), stop, &tell)?;
        if let Some(answers) = self.session.answers() {
            answers.tidy_up();
        }
        let (sources, root) = (&run.front.sources, run.front.ast.name.span);
        let own = run.front.diagnostics.iter().filter(|found| !known.contains(found)).cloned();
        // Show counterexamples in full, because an editor has no way to request more detail.
        let whole = Request { is_whole: true, ..Request::default() };
        let found = findings::details(&run, &Request::default()).into_iter();
        let found = own.chain(added_notes(&run)).chain(found.map(|finding| finding.whole(&whole).diagnostic));
        Ok(Proved {
            diagnostics: found.map(|found| diagnostic(sources, &self.documents, root, &found)).collect(),
            marks: marks::marks(&run),
            conclusion: conclusion(&run),
        })
    }
}

fn conclusion(run: &Run) -> String {
    let theorems = run.proof.iter().flat_map(|proof| &proof.verdicts.theorems);
    let (n_all, n_proved) = theorems.fold((0, 0), |(n_all, n_proved), verdict| {
        (n_all + 1, n_proved + usize::from(verdict.standing == Standing::Proved))
    });
    if run.model.is_some() {
        return report::text::conclusion(run, engine::driver::exit(run));
    }
    format!("{n_proved} of {} proved{}", counted(n_all, "theorem"), added_suffix(run))
}
