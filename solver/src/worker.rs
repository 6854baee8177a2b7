//! Runs the solver in a separate process, so that a crash, a hang or excessive memory use loses only one
//! result.
//!
//! Parent and worker exchange frames: four magic bytes, a length, and a `postcard` value. Invariant: a reply
//! carries the fingerprint of the exact request bytes that it answers. An invalid or late reply gives
//! [`UnknownReason::SolverDied`] or [`UnknownReason::Timeout`] for that check; the worker is then killed, and
//! the next check starts a new one.

use std::borrow::Cow;
use std::hash::{DefaultHasher, Hasher};
use std::io::{self, Read, Write};
use std::panic::catch_unwind;
use std::path::PathBuf;
use std::process::{Child, Command, Stdio};
use std::sync::Arc;
use std::sync::atomic::{AtomicBool, Ordering};
use std::sync::mpsc::{self, Receiver, RecvTimeoutError, Sender};
use std::thread;
use std::time::{Duration, Instant};

use budget::clock::{add_worker_time, process_time, time_of_process};
use serde::{Deserialize, Serialize};
use vcgen::vc::{Stage, Vc};

use crate::backend::{Answer, Backend, Check, Limits, SolverError, UnknownReason};
use crate::memory::check_within_limit;
use crate::panic_text;
use crate::script::Script;
use crate::z3::Z3;

/// Begins each frame; the digit is the version of the protocol.
const MAGIC: [u8; 4] = *b"pxw1";
/// Longer frames are rejected as corrupt.
const MAX_FRAME: u32 = 1 << 30;
/// Address space that a worker needs in addition to the solver's memory limit and its stacks: code, and the
/// reserves of the allocators.
const ADDRESS_SLACK_MB: u64 = 1536;
/// Settings for the C library's allocator, which Z3 uses. Each check creates a context with large tables;
/// these settings reuse their memory instead of returning it to the system.
const ALLOCATOR_TUNING: &str = "glibc.malloc.trim_threshold=134217728:glibc.malloc.mmap_threshold=33554432:\
                                glibc.malloc.top_pad=16777216:glibc.malloc.arena_max=1:\
                                glibc.malloc.tcache_count=1000:glibc.malloc.hugetlb=1";
/// The time limit of a check is processor time. A worker that gets none is killed after this multiple of it.
const WALL_CLOCK_FACTOR: u32 = 20;
/// How often the waiting parent checks its stop flag.
const POLL: Duration = Duration::from_millis(20);

/// A request to a worker.
#[derive(Serialize, Deserialize)]
enum Request<'a> {
    Condition(Cow<'a, Vc>, Stage, Limits),
    Script(Cow<'a, Script>, Limits),
}

/// A worker's reply.
#[derive(Serialize, Deserialize)]
struct Reply {
    fingerprint: u64,
    result: Result<Check, SolverError>,
    /// The processor time that the request took.
    time: Duration,
}

/// Serves the requests on `input`, writing one reply for each to `output`, until `input` ends.
///
/// At the end of `input` this returns immediately, even in the middle of a check, because the parent no
/// longer waits for the result. The caller should then exit the process.
pub fn serve(input: impl Read, output: impl Write + Send + 'static) -> io::Result<()> {
    serve_with(input, output, || Ok(Box::new(Z3::new()?)))
}

/// Creates the backend that answers one request.
pub type MakeBackend = fn() -> Result<Box<dyn Backend>, SolverError>;

/// Like [`serve`], with another backend than Z3.
pub fn serve_with(
    mut input: impl Read,
    mut output: impl Write + Send + 'static,
    make_backend: MakeBackend,
) -> io::Result<()> {
    let (requests, inbox) = mpsc::channel::<Vec<u8>>();
    budget::threads::builder().spawn(move || {
        for bytes in inbox {
            let start = process_time();
            // If this thread ended without a reply, the parent would wait for one until its time is up.
            let result = catch_unwind(|| handle_request(&bytes, make_backend))
                .unwrap_or_else(|payload| Err(SolverError::Internal(panic_text(&*payload))));
            let time = process_time().saturating_sub(start);
            let reply = Reply { fingerprint: fingerprint(&bytes), result, time };
            let sent = postcard::to_vec(&reply)
                .map_err(io::Error::other)
                .and_then(|bytes| write_frame(&mut output, &bytes));
            if sent.is_err() {
                // Without a reply, the parent correctly treats this worker as dead.
                return;
            }
        }
    })?;
    while let Some(bytes) = read_frame(&mut input)? {
        if requests.send(bytes).is_err() {
            break;
        }
    }
    Ok(())
}

fn handle_request(bytes: &[u8], make_backend: MakeBackend) -> Result<Check, SolverError> {
    let request = postcard::from_bytes(bytes)
        .map_err(|error| SolverError::Internal(format!("the worker cannot decode the request: {error}")))?;
    let (Request::Condition(_, _, limits) | Request::Script(_, limits)) = request;
    bound_memory(limits.memory_mb)?;

    // The solver measures wall-clock time, so the parent enforces the limit.
    let limits = Limits { timeout: limits.timeout.saturating_mul(2 * WALL_CLOCK_FACTOR), ..limits };
    let mut backend = make_backend()?;
    check_within_limit(limits, || match request {
        Request::Condition(vc, stage, _) => backend.check(&vc, &stage, limits),
        Request::Script(script, _) => backend.check_script(&script, limits),
    })
}

/// Bounds this process's memory, as a backstop to the solver's own accounting.
fn bound_memory(memory_mb: u32) -> Result<(), SolverError> {
    if memory_mb == 0 {
        return Ok(());
    }

    // One thread serves the requests, and another runs the check.
    let stacks_mb = 2 * (*budget::threads::STACK_BYTES >> 20) as u64;
    platform::memory::set_limit(u64::from(memory_mb) + stacks_mb + ADDRESS_SLACK_MB)
        .map_err(|error| SolverError::Internal(format!("the worker cannot limit its memory: {error}")))
}

/// The program that is started as a worker; it must call [`serve`] on its standard input and output.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct WorkerCommand {
    /// The program.
    pub program: PathBuf,
    /// Its arguments.
    pub args: Vec<String>,
}

/// A backend that queries a worker process, which is started at the first check and again after each failure.
#[derive(Debug)]
pub struct Subprocess {
    command: WorkerCommand,
    stop: Arc<AtomicBool>,
    running: Option<RunningWorker>,
}

/// A live worker and the thread that talks to it.
#[derive(Debug)]
struct RunningWorker {
    child: Child,
    requests: Sender<Vec<u8>>,
    replies: Receiver<io::Result<Option<Vec<u8>>>>,
}

/// Why a worker gave no valid reply.
enum NoReply {
    TimedOut,
    Stopped,
    Closed,
    Malformed(String),
}

impl Subprocess {
    /// A backend that starts `command`. Once `stop` is set, a running check ends as
    /// [`UnknownReason::Interrupted`].
    pub fn new(command: WorkerCommand, stop: Arc<AtomicBool>) -> Self {
        Self { command, stop, running: None }
    }

    /// Replaces the stop flag, for a caller that takes over the process and has its own flag.
    pub fn set_stop_flag(&mut self, stop: Arc<AtomicBool>) {
        self.stop = stop;
    }

    /// Starts the worker ahead of the first check, so that its loading overlaps with other work.
    pub fn warm_up(&mut self) -> Result<(), SolverError> {
        self.running().map(|_| ())
    }

    fn running(&mut self) -> Result<&mut RunningWorker, SolverError> {
        let running = match self.running.take() {
            Some(running) => running,
            None => start(&self.command)?,
        };
        Ok(self.running.insert(running))
    }

    /// Kills the worker and returns a description of its exit status.
    fn kill_worker(&mut self) -> String {
        let Some(mut running) = self.running.take() else {
            return "it was not running".to_owned();
        };
        // A worker that has already exited keeps its own exit status.
        let killed = running.child.kill();
        match (killed, running.child.wait()) {
            (_, Ok(status)) => status.to_string(),
            (Err(error), Err(_)) | (Ok(()), Err(error)) => error.to_string(),
        }
    }
}

impl Drop for Subprocess {
    fn drop(&mut self) {
        self.kill_worker();
    }
}

impl Backend for Subprocess {
    fn check(&mut self, vc: &Vc, stage: &Stage, limits: Limits) -> Result<Check, SolverError> {
        self.send(&Request::Condition(Cow::Borrowed(vc), stage.clone(), limits), limits)
    }

    fn check_script(&mut self, script: &Script, limits: Limits) -> Result<Check, SolverError> {
        self.send(&Request::Script(Cow::Borrowed(script), limits), limits)
    }
}

impl Subprocess {
    fn send(&mut self, request: &Request<'_>, limits: Limits) -> Result<Check, SolverError> {
        let start = Instant::now();
        let bytes = postcard::to_vec(request)
            .map_err(|error| SolverError::Internal(format!("cannot encode the request: {error}")))?;
        let wanted = fingerprint(&bytes);
        let stop = Arc::clone(&self.stop);
        let running = self.running()?;
        let timer = WorkerTimer::start(&running.child, limits.timeout);
        let reply = if running.requests.send(bytes).is_err() {
            Err(NoReply::Closed)
        } else {
            await_reply(&running.replies, wanted, timer, &stop)
        };
        let reason = match reply {
            Ok(result) => {
                // After an error or memory exhaustion, the state of the process cannot be trusted.
                if matches!(result, Err(_) | Ok(Check { answer: Answer::Unknown(UnknownReason::Memory), .. }))
                {
                    self.kill_worker();
                }
                return result;
            }
            Err(NoReply::TimedOut) => {
                self.kill_worker();
                UnknownReason::Timeout
            }
            Err(NoReply::Stopped) => {
                self.kill_worker();
                UnknownReason::Interrupted
            }
            Err(NoReply::Closed) => UnknownReason::SolverDied(self.kill_worker()),
            Err(NoReply::Malformed(problem)) => {
                self.kill_worker();
                UnknownReason::SolverDied(format!("its reply is malformed: {problem}"))
            }
        };
        Ok(Check { answer: Answer::Unknown(reason), rlimit: 0, time: start.elapsed() })
    }
}

fn start(command: &WorkerCommand) -> Result<RunningWorker, SolverError> {
    let failed = |problem: &str| SolverError::Spawn {
        program: command.program.display().to_string(),
        problem: problem.to_owned(),
    };
    let mut child = Command::new(&command.program)
        .env("GLIBC_TUNABLES", ALLOCATOR_TUNING)
        .args(&command.args)
        .stdin(Stdio::piped())
        .stdout(Stdio::piped())
        .stderr(Stdio::null())
        .spawn()
        .map_err(|error| failed(&error.to_string()))?;
    let (Some(mut stdin), Some(mut stdout)) = (child.stdin.take(), child.stdout.take()) else {
        return Err(failed("it has no pipes"));
    };
    let (requests, inbox) = mpsc::channel::<Vec<u8>>();
    let (outbox, replies) = mpsc::channel();
    let talker = thread::Builder::new().spawn(move || {
        for bytes in inbox {
            let written = write_frame(&mut stdin, &bytes);
            let reply = match (written, read_frame(&mut stdout)) {
                // Even if the write failed, the worker's output may help to diagnose the problem.
                (Err(error), Ok(None)) => Err(error),
                (Ok(()) | Err(_), reply) => reply,
            };
            if outbox.send(reply).is_err() {
                return;
            }
        }
    });
    if let Err(error) = talker {
        let _ = child.kill();
        let _ = child.wait();
        return Err(failed(&error.to_string()));
    }
    Ok(RunningWorker { child, requests, replies })
}

/// Measures the processor time of a request while the worker handles it.
struct WorkerTimer {
    process: u32,
    start: Instant,
    first_time: Option<Duration>,
    /// The time that has been added to the clock of the run.
    recorded: Duration,
    limit: Duration,
}

impl WorkerTimer {
    fn start(worker: &Child, limit: Duration) -> Self {
        let (process, recorded) = (worker.id(), Duration::ZERO);
        Self { process, start: Instant::now(), first_time: time_of_process(process), recorded, limit }
    }

    /// Records that the request has taken this long so far.
    fn record(&mut self, time: Duration) {
        add_worker_time(time.saturating_sub(self.recorded));
        self.recorded = self.recorded.max(time);
    }

    fn is_over(&mut self) -> bool {
        let times = time_of_process(self.process).zip(self.first_time);
        self.record(times.map_or_else(|| self.start.elapsed(), |(now, first)| now.saturating_sub(first)));
        self.recorded >= self.limit || self.start.elapsed() >= self.limit.saturating_mul(WALL_CLOCK_FACTOR)
    }
}

fn await_reply(
    replies: &Receiver<io::Result<Option<Vec<u8>>>>,
    wanted: u64,
    mut timer: WorkerTimer,
    stop: &AtomicBool,
) -> Result<Result<Check, SolverError>, NoReply> {
    let bytes = loop {
        if stop.load(Ordering::Relaxed) {
            return Err(NoReply::Stopped);
        }
        match replies.recv_timeout(POLL) {
            Ok(Ok(Some(bytes))) => break bytes,
            Ok(Err(error)) if error.kind() == io::ErrorKind::InvalidData => {
                return Err(NoReply::Malformed(error.to_string()));
            }
            Ok(Ok(None) | Err(_)) | Err(RecvTimeoutError::Disconnected) => return Err(NoReply::Closed),
            Err(RecvTimeoutError::Timeout) if timer.is_over() => return Err(NoReply::TimedOut),
            Err(RecvTimeoutError::Timeout) => {}
        }
    };
    let reply: Reply =
        postcard::from_bytes_exact(&bytes).map_err(|error| NoReply::Malformed(error.to_string()))?;
    if reply.fingerprint != wanted {
        return Err(NoReply::Malformed("it belongs to a different request".to_owned()));
    }
    timer.record(reply.time);
    Ok(reply.result)
}

/// A deterministic hash of a request, used to match a reply to it.
fn fingerprint(bytes: &[u8]) -> u64 {
    let mut hasher = DefaultHasher::new();
    hasher.write(bytes);
    hasher.finish()
}

fn write_frame(output: &mut impl Write, bytes: &[u8]) -> io::Result<()> {
    let length = u32::try_from(bytes.len()).ok().filter(|length| *length <= MAX_FRAME);
    let length = length.ok_or_else(|| io::Error::other("a frame is too long"))?;
    output.write_all(&MAGIC)?;
    output.write_all(&length.to_le_bytes())?;
    output.write_all(bytes)?;
    output.flush()
}

/// Reads the payload of the next frame; `None` at the end of `input`.
fn read_frame(input: &mut impl Read) -> io::Result<Option<Vec<u8>>> {
    let invalid = |problem: &str| io::Error::new(io::ErrorKind::InvalidData, problem.to_owned());
    let mut header = Vec::new();
    input.by_ref().take(8).read_to_end(&mut header)?;
    let Some((magic, length)) = header.split_first_chunk::<4>() else {
        return if header.is_empty() { Ok(None) } else { Err(invalid("not a frame")) };
    };
    if *magic != MAGIC {
        return Err(invalid("not a frame"));
    }
    let Ok(length) = <[u8; 4]>::try_from(length).map(u32::from_le_bytes) else {
        return Ok(None);
    };
    if length > MAX_FRAME {
        return Err(invalid("a frame is too long"));
    }
    let mut bytes = Vec::new();
    input.by_ref().take(u64::from(length)).read_to_end(&mut bytes)?;
    // A truncated frame means that the worker died while writing it.
    Ok((bytes.len() == length as usize).then_some(bytes))
}
