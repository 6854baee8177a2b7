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

use std::collections::BTreeMap;
use std::sync::{Condvar, Mutex, MutexGuard, PoisonError};

use super::ledger::{Expansion, Ledger, Receipt, Snapshot};
use super::queue::Parcel;
use super::worker::Worker;
use crate::heap::Symmetry;

/// A worker with at most this many chunks is given more.
const FEW_CHUNKS: usize = 1;
/// The most chunks that are given at once.
const MAX_GIVEN_CHUNKS: usize = 8;

pub(super) struct Exchange<'a> {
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
    is_over: bool,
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
    pub(super) fn new(ledger: Ledger<'a>, n_workers: usize) -> Self {
        let shared = Shared {
            snapshot: ledger.snapshot(),
            is_over: ledger.is_over(),
            ledger: Some(ledger),
            uncommitted: BTreeMap::new(),
            mailboxes: (0..n_workers).map(|_| Mailbox::default()).collect(),
        };
        Self { shared: Mutex::new(shared), signals: (0..n_workers).map(|_| Condvar::new()).collect() }
    }

    pub(super) fn into_ledger(self) -> Ledger<'a> {
        self.lock().ledger.take().expect("no worker is committing")
    }

    fn lock(&self) -> MutexGuard<'_, Shared<'a>> {
        self.shared.lock().unwrap_or_else(PoisonError::into_inner)
    }

    /// Runs the worker with this index until the search is over.
    pub(super) fn work(&self, index: usize, worker: &mut Worker<'_>, symmetry: Option<&Symmetry>) {
        // Also after a panic, the other workers must not wait forever.
        let _end = EndOnDrop(self);
        while self.take_turn(index, worker, symmetry) {}
    }

    /// Reads the worker's mail, shares its queue if another needs that, and expands one chunk. Returns false
    /// if the search is over.
    fn take_turn(&self, index: usize, worker: &mut Worker<'_>, symmetry: Option<&Symmetry>) -> bool {
        let mut shared = self.lock();
        while !shared.is_over && worker.queue.is_empty() && shared.mailboxes[index].mail.is_empty() {
            shared.mailboxes[index] = Mailbox { is_waiting: true, ..Mailbox::default() };
            shared = self.signals[index].wait(shared).unwrap_or_else(PoisonError::into_inner);
        }
        if shared.is_over {
            return false;
        }
        let mailbox = &mut shared.mailboxes[index];
        mailbox.is_waiting = false;
        let (mail, mut snapshot) = (std::mem::take(&mut mailbox.mail), shared.snapshot.clone());
        drop(shared);
        for item in mail {
            match item {
                Mail::Receipt(receipt) => worker.enqueue(&receipt),
                Mail::Parcel(parcel) => worker.unpack(parcel),
            }
        }
        if self.signals.len() > 1 {
            self.share_queue(index, worker);
        }
        snapshot.n_free_bytes /= self.signals.len();
        if let Some(expansion) = worker.expand_next_chunk(symmetry, &snapshot) {
            self.hand_in(index, expansion);
        }
        true
    }

    /// If this worker has the longest queue and another has few chunks left, gives it some.
    fn share_queue(&self, index: usize, worker: &mut Worker<'_>) {
        let (mut shared, n_own) = (self.lock(), worker.queue.len());
        let mailboxes = &mut shared.mailboxes;
        mailboxes[index].n_chunks = n_own;
        let sizes = || mailboxes.iter().map(|mailbox| mailbox.n_chunks);
        let (n_least, taker) = sizes().zip(0..).min().expect("there is a worker");
        let n_given = ((n_own - n_least) / 2).min(MAX_GIVEN_CHUNKS);
        if n_least > FEW_CHUNKS || n_given == 0 || sizes().any(|n| n > n_own) {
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
            && let Some((author, expansion)) = shared.uncommitted.remove(&ledger.n_expanded)
        {
            drop(shared);
            let (receipt, snapshot) = (ledger.commit(expansion), ledger.snapshot());
            shared = self.lock();
            shared.snapshot = snapshot;
            shared.is_over |= ledger.is_over();
            self.post(&mut shared, author, Mail::Receipt(receipt));
        }
        shared.ledger = Some(ledger);
    }

    fn post(&self, shared: &mut Shared<'_>, index: usize, mail: Mail) {
        let mailbox = &mut shared.mailboxes[index];
        mailbox.mail.push(mail);
        if std::mem::take(&mut mailbox.is_waiting) {
            self.signals[index].notify_one();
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
