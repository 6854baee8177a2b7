//! The threads of a breadth-first search, and the one lock through which they communicate.
//!
//! A worker generates the successors of a *chunk* of queued states; the result is an *expansion*. The
//! *ledger* is the shared record of all states. It commits expansions in order, and answers each with a
//! *receipt*, which tells the worker which successors are new. A *parcel* carries chunks from one worker to
//! another.
//!
//! There is no coordinating thread and no barrier. The worker that hands in the expansion that the ledger
//! needs next commits it, together with those that were waiting behind it, while the others go on expanding.
//! A worker waits only while its queue is empty, and the others give it chunks shortly before that.
//!
//! Once a worker runs short of memory, all keep only the front of their queues. The rest is *stored*: it waits on
//! disk, in parcels, for any worker that has no earlier chunk.
//!
//! For a checkpoint the search *pauses*: no chunk is begun beyond the last one begun so far, and the workers
//! return when all chunks up to there are committed. At a limit they return at once, and the chunks that are not
//! committed go back into the queue.

use std::collections::BTreeMap;
use std::sync::{Condvar, Mutex, MutexGuard, PoisonError};

use super::disk::{Disk, Extent};
use super::ledger::{Expansion, Ledger, Receipt, Snapshot};
use super::parcel::Parcel;
use super::worker::Worker;
use crate::heap::Symmetry;

/// A worker with at most this many chunks is given more.
const FEW_CHUNKS: usize = 1;
/// The most chunks that are given at once.
const MAX_GIVEN_CHUNKS: usize = 8;

/// The parcels on disk, by their first state.
pub(super) type StoredQueue = BTreeMap<usize, Extent>;

pub(super) struct Exchange<'a> {
    disk: &'a Disk<'a>,
    shared: Mutex<Shared<'a>>,
    /// For each worker: signaled when it has mail, or the search is over.
    signals: Vec<Condvar>,
}

struct Shared<'a> {
    /// Absent while a worker commits to it, which it does without holding the lock.
    ledger: Option<Ledger<'a>>,
    snapshot: Snapshot,
    /// The expansions that are not committed yet, each with its worker, by their first state.
    uncommitted: BTreeMap<usize, (usize, Expansion)>,
    mailboxes: Vec<Mailbox>,
    stored: StoredQueue,
    /// Whether the workers store all but the front of their queues.
    is_storing: bool,
    /// The end of the last chunk that was begun.
    n_begun: usize,
    is_pausing: bool,
    is_over: bool,
}

/// What a worker does next.
enum Task {
    Read(Vec<Mail>),
    Load(Extent),
    Expand(Snapshot),
}

#[derive(Default)]
struct Mailbox {
    mail: Vec<Mail>,
    /// The length of the worker's queue when it last looked, and the chunks that were given to it since.
    n_chunks: usize,
    is_waiting: bool,
}

enum Mail {
    Receipt(Receipt),
    Parcel(Parcel),
}

impl<'a> Exchange<'a> {
    pub(super) fn new(ledger: Ledger<'a>, stored: StoredQueue, n_workers: usize) -> Self {
        let disk = ledger.disk;
        let shared = Shared {
            snapshot: ledger.snapshot(),
            is_over: ledger.is_over(),
            ledger: Some(ledger),
            uncommitted: BTreeMap::new(),
            mailboxes: (0..n_workers).map(|_| Mailbox::default()).collect(),
            stored,
            is_storing: false,
            n_begun: 0,
            is_pausing: false,
        };
        Self { disk, shared: Mutex::new(shared), signals: (0..n_workers).map(|_| Condvar::new()).collect() }
    }

    /// Ends the exchange after its workers have returned. If it has only paused, the whole queue is stored.
    pub(super) fn finish(self, workers: &mut [Worker<'_>]) -> (Ledger<'a>, StoredQueue) {
        let ledger = self.lock().ledger.take().expect("no worker is committing");
        for (index, worker) in workers.iter_mut().enumerate().filter(|_| !ledger.is_over()) {
            let mail = std::mem::take(&mut self.lock().mailboxes[index].mail);
            read(mail, worker);
            worker.undo_expansions();
            self.store_queue(worker, true);
        }
        (ledger, std::mem::take(&mut self.lock().stored))
    }

    fn lock(&self) -> MutexGuard<'_, Shared<'a>> {
        self.shared.lock().unwrap_or_else(PoisonError::into_inner)
    }

    /// Runs the worker with this index until the search is over or has paused.
    pub(super) fn work(&self, index: usize, worker: &mut Worker<'_>, symmetry: Option<&Symmetry>) {
        // Also after a panic, the other workers must not wait forever.
        let _end = EndOnDrop(self);
        while let Some(task) = self.next_task(index, worker) {
            match task {
                Task::Read(mail) => {
                    read(mail, worker);
                    self.relieve(index, worker);
                }
                Task::Load(extent) => {
                    let Some(bytes) = extent.read() else { return };
                    worker.unpack(Parcel::from_bytes(&bytes));
                }
                Task::Expand(snapshot) => {
                    if worker.plan_memory(&snapshot) && self.disk.storage.is_some() {
                        self.lock().is_storing = true;
                        self.store_queue(worker, false);
                        worker.release_memory(&snapshot);
                    }
                    self.hand_in(index, worker.expand_next_chunk(symmetry, &snapshot));
                    self.relieve(index, worker);
                }
            }
        }
    }

    /// Waits until the worker has mail, or may go on with the earliest chunk that it can get.
    fn next_task(&self, index: usize, worker: &Worker<'_>) -> Option<Task> {
        let mut shared = self.lock();
        while !shared.is_over {
            let mailbox = &mut shared.mailboxes[index];
            mailbox.is_waiting = false;
            if !mailbox.mail.is_empty() {
                return Some(Task::Read(std::mem::take(&mut mailbox.mail)));
            }

            let own = worker.queue.front().map(|chunk| chunk.states.clone());
            let first = own.iter().map(|it| it.start).chain(shared.stored.keys().next().copied()).min();
            if let Some(first) = first
                && !(shared.is_pausing && first >= shared.n_begun)
                && !(shared.is_storing && worker.is_far_ahead(first))
            {
                let Some(own) = own.filter(|it| it.start == first) else {
                    return shared.stored.remove(&first).map(Task::Load);
                };
                shared.n_begun = shared.n_begun.max(own.end);
                let n_free_bytes = shared.snapshot.n_free_bytes / self.signals.len();
                return Some(Task::Expand(Snapshot { n_free_bytes, ..shared.snapshot.clone() }));
            }

            shared.mailboxes[index] =
                Mailbox { mail: Vec::new(), n_chunks: worker.queue.len(), is_waiting: true };
            shared = self.signals[index].wait(shared).unwrap_or_else(PoisonError::into_inner);
        }
        None
    }

    /// Passes chunks of a long queue on, to the disk or to another worker.
    fn relieve(&self, index: usize, worker: &mut Worker<'_>) {
        if self.lock().is_storing {
            self.store_queue(worker, false);
        }
        if self.signals.len() > 1 {
            self.share_queue(index, worker);
        }
    }

    fn store_queue(&self, worker: &mut Worker<'_>, empties: bool) {
        while let Some(parcel) = worker.pack_last(empties) {
            let extent = self.disk.enqueue(&parcel.to_bytes());
            let mut shared = self.lock();
            shared.stored.insert(parcel.first_state(), extent);
            (0..self.signals.len()).for_each(|index| self.wake(&mut shared, index));
        }
    }

    /// If this worker has the longest queue and another has few chunks left, gives it some.
    fn share_queue(&self, index: usize, worker: &mut Worker<'_>) {
        let (mut shared, n_own) = (self.lock(), worker.queue.len());
        let (has_stored, mailboxes) = (!shared.stored.is_empty(), &mut shared.mailboxes);
        mailboxes[index].n_chunks = n_own;
        let sizes = || mailboxes.iter().map(|mailbox| mailbox.n_chunks);
        let (n_least, taker) = sizes().zip(0..).min().expect("there is a worker");
        let n_given = ((n_own - n_least) / 2).min(MAX_GIVEN_CHUNKS);
        if n_least > FEW_CHUNKS || n_given == 0 || sizes().any(|n| n > n_own) || has_stored {
            return;
        }
        mailboxes[taker].n_chunks += n_given;
        mailboxes[index].n_chunks -= n_given;
        drop(shared);
        let parcel = worker.pack(n_given);
        self.post(&mut self.lock(), taker, Mail::Parcel(parcel));
    }

    /// Adds an expansion. Unless another worker is at it, commits all that the ledger can take.
    fn hand_in(&self, index: usize, expansion: Expansion) {
        let mut shared = self.lock();
        shared.uncommitted.insert(expansion.states.start, (index, expansion));
        let Some(mut ledger) = shared.ledger.take() else { return };
        while !shared.is_over
            && let Some((author, expansion)) = shared.uncommitted.remove(&ledger.totals.n_expanded)
        {
            if ledger.can_save_at_limit() && ledger.reaches_limit(&expansion) {
                (ledger.withheld, shared.is_over) = (Some(expansion), true);
                break;
            }

            drop(shared);
            let (receipt, snapshot) = (ledger.commit(expansion), ledger.snapshot());
            let is_checkpoint_due = ledger.is_checkpoint_due();

            shared = self.lock();
            shared.snapshot = snapshot;
            shared.is_pausing |= is_checkpoint_due;
            shared.is_over |=
                ledger.is_over() || shared.is_pausing && ledger.totals.n_expanded >= shared.n_begun;
            self.post(&mut shared, author, Mail::Receipt(receipt));
        }
        shared.ledger = Some(ledger);
    }

    fn post(&self, shared: &mut Shared<'_>, index: usize, mail: Mail) {
        shared.mailboxes[index].mail.push(mail);
        self.wake(shared, index);
    }

    fn wake(&self, shared: &mut Shared<'_>, index: usize) {
        if std::mem::take(&mut shared.mailboxes[index].is_waiting) {
            self.signals[index].notify_one();
        }
    }
}

fn read(mail: Vec<Mail>, worker: &mut Worker<'_>) {
    for item in mail {
        match item {
            Mail::Receipt(receipt) => worker.enqueue(&receipt),
            Mail::Parcel(parcel) => worker.unpack(parcel),
        }
    }
}

/// Ends the search and wakes all workers when it is dropped.
struct EndOnDrop<'e, 'a>(&'e Exchange<'a>);

impl Drop for EndOnDrop<'_, '_> {
    fn drop(&mut self) {
        self.0.lock().is_over = true;
        self.0.signals.iter().for_each(Condvar::notify_one);
    }
}
