//! Continues a model check that has reached its brief limits, while a property has no proof.
//!
//! Invariant: the result depends only on the work that is allowed. With a second core the search starts at once, beside
//! the provers, but nobody sees its result before the schedule asks for it.

use std::fs::File;
use std::io::{self, Cursor, Read, Write};
use std::sync::{Mutex, PoisonError};
use std::thread::JoinHandle;
use std::time::Duration;

use budget::stop::{Reason, Stop};
use checker::Storage;
use project::model_check;
use project::module_files::ReadRecording;
use resources::Resources;

use crate::cached_check::CachedCheck;
use crate::{CheckEnd, ConfiguredModel, ModelCheck, backend};

/// The interval at which a wait for the search looks for a cancellation.
const POLL_INTERVAL: Duration = Duration::from_millis(10);

/// The state of a search at its limit, in memory. What exceeds the memory of the search goes to temporary files.
#[derive(Debug, Default)]
pub(super) struct Checkpoint {
    /// The bytes from which the search resumes, and then those that it has saved.
    bytes: Mutex<Option<Vec<u8>>>,
    is_saved_at_limit: bool,
}

impl Checkpoint {
    /// For a search that starts from the initial states, and may be continued.
    pub(super) fn to_save() -> Self {
        Self { is_saved_at_limit: true, ..Self::default() }
    }

    pub(super) fn take(&self) -> Option<Vec<u8>> {
        self.bytes.lock().unwrap_or_else(PoisonError::into_inner).take()
    }
}

impl Storage for Checkpoint {
    fn scratch_file(&self) -> io::Result<File> {
        tempfile::tempfile()
    }

    fn saves_at_limit(&self) -> bool {
        self.is_saved_at_limit
    }

    fn is_checkpoint_due(&self) -> bool {
        false
    }

    fn save_checkpoint(&self, write: &mut dyn FnMut(&mut dyn Write) -> io::Result<()>) -> io::Result<()> {
        let mut bytes = Vec::new();
        write(&mut bytes)?;
        *self.bytes.lock().unwrap_or_else(PoisonError::into_inner) = Some(bytes);
        Ok(())
    }

    fn checkpoint_to_resume(&self) -> io::Result<Option<Box<dyn Read>>> {
        Ok(self.take().map(|bytes| Box::new(Cursor::new(bytes)) as Box<dyn Read>))
    }
}

/// The rest of a model check. Dropping it cancels the search.
pub struct ContinuedCheck<'a> {
    model: ConfiguredModel,
    allowed_work: Duration,
    memory_bytes: usize,
    cached: CachedCheck<'a>,
    /// The result of an earlier run.
    known: Option<ModelCheck>,
    recording: ReadRecording,
    stop: Stop,
    /// The search, which returns its result and its work.
    thread: Option<JoinHandle<Option<(ModelCheck, Duration)>>>,
}

impl<'a> ContinuedCheck<'a> {
    /// There is none unless the brief check has stopped at a limit, and has not been continued.
    pub fn new(model: &ConfiguredModel, allowed_work: Duration, resources: &Resources<'a>) -> Option<Self> {
        if model.check(resources).end != CheckEnd::Stopped || model.shared.continued.get().is_some() {
            return None;
        }

        let memory_bytes = backend::memory_bytes(resources);
        let cached =
            CachedCheck::new(&model.shared.spec, &format!("{allowed_work:?} {memory_bytes}"), resources);
        let mut this = Self {
            model: model.clone(),
            allowed_work,
            memory_bytes,
            known: cached.load(),
            cached,
            recording: ReadRecording::start(),
            stop: Stop::default(),
            thread: None,
        };
        if resources.n_workers > 1 {
            this.start();
        }
        Some(this)
    }

    fn start(&mut self) {
        if self.thread.is_some() || self.known.is_some() {
            return;
        }
        let model = self.model.clone();
        let stop = self.stop.clone();
        let work = self.allowed_work;
        let memory_bytes = self.memory_bytes;
        let search = move || {
            let shared = &model.shared;
            let spec = &shared.spec;
            let config = &shared.configuration.config;
            let compiled =
                model_check::compile(&mut spec.sources.clone(), &spec.root, &spec.library, config).ok()?;
            // Another family may need the checkpoint, if this search is canceled.
            let bytes = shared.checkpoint.get().cloned();
            let storage = Checkpoint { bytes: Mutex::new(bytes), is_saved_at_limit: false };
            Some(budget::measure(|| backend::check_within(&compiled, work, memory_bytes, &storage, &stop)))
        };
        // Without a thread, the result of the brief check stands.
        self.thread = budget::threads::builder().spawn(search).ok();
    }

    /// Waits for the search, charges its work, and makes its result that of the model.
    pub fn finish(mut self, stop: &Stop) {
        self.start();
        let Some(mut check) = self.known.take().or_else(|| self.join(stop)) else { return };
        let Some(brief) = self.model.shared.check.get() else { return };
        if matches!(check.end, CheckEnd::NotChecked(_))
            || (check.has_passed() && check.n_states < brief.n_states)
        {
            return;
        }

        // The walks of the brief check may have gone deeper.
        check.actions.taken.extend(brief.actions.taken.iter().cloned());
        check.actions.never_taken.retain(|action| !brief.actions.taken.contains(action));
        self.model.shared.continued.get_or_init(|| check);
    }

    fn join(&mut self, stop: &Stop) -> Option<ModelCheck> {
        let thread = self.thread.take()?;
        while !thread.is_finished() {
            stop.reason().inspect(|reason| self.stop.set(*reason));
            std::thread::sleep(POLL_INTERVAL);
        }
        let (check, work) = thread.join().unwrap_or_else(|panic| std::panic::resume_unwind(panic))?;

        budget::charge(work.min(self.allowed_work));
        if !self.stop.is_set() {
            self.cached.store(&check, &self.recording);
        }
        Some(check)
    }
}

impl Drop for ContinuedCheck<'_> {
    fn drop(&mut self) {
        self.stop.set(Reason::Asked);
        // The result is not wanted, and neither is a failure.
        let _ = self.thread.take().map(JoinHandle::join);
    }
}
