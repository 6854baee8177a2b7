//! Divides jobs among the workers.
//!
//! Any worker can take a job of rows. A job of values belongs to the worker in whose heap they are, since
//! copying them is costly; that worker releases a copy when another is about to run out of work.

use std::collections::{BTreeMap, VecDeque};
use std::ops::ControlFlow;
use std::sync::{Condvar, Mutex, PoisonError};

use super::Search;
use super::ledger::Ledger;
use super::queue::Job;
use super::worker::Worker;
use crate::threads::lock;

/// The jobs that are not begun, by their positions.
struct Board {
    owned: Vec<VecDeque<(usize, Job)>>,
    free: BTreeMap<usize, Job>,
    /// The jobs that are being copied, and the workers that wait for one.
    n_releasing: usize,
    n_waiting: usize,
    /// No job from this position on is needed.
    end: usize,
}

struct Dispatcher {
    board: Mutex<Board>,
    changed: Condvar,
}

impl<'a> Search<'a> {
    /// The results of some jobs in order, up to the first that breaks.
    pub(super) fn dispatch<R: Send>(
        &mut self,
        jobs: Vec<Job>,
        work: impl Fn(&mut Worker<'a>, &Job, &Ledger<'a>) -> ControlFlow<R, R> + Sync,
    ) -> Vec<R> {
        if jobs.len() < 2 || self.threads.count == 1 {
            let mut results = Vec::with_capacity(jobs.len());
            for job in jobs {
                let result = work(&mut self.workers[job.owner().unwrap_or(0)], &job, &self.ledger);
                let is_last = result.is_break();
                let (ControlFlow::Break(result) | ControlFlow::Continue(result)) = result;
                results.push(result);
                if is_last {
                    break;
                }
            }
            return results;
        }

        self.start_workers();
        let dispatcher = Dispatcher::new(jobs, self.workers.len());
        let results = self.threads.each(self.workers.iter_mut(), |worker| {
            let (_guard, mut results) = (EndOnPanic(&dispatcher), Vec::new());
            while let Some((position, job)) = dispatcher.next(worker) {
                let result = work(worker, &job, &self.ledger);
                if result.is_break() {
                    dispatcher.end_at(position + 1);
                }
                let (ControlFlow::Break(result) | ControlFlow::Continue(result)) = result;
                results.push((position, result));
            }
            results
        });

        let mut ordered: Vec<Option<R>> = (0..lock(&dispatcher.board).end).map(|_| None).collect();
        for (position, result) in results.into_iter().flatten() {
            if let Some(slot) = ordered.get_mut(position) {
                *slot = Some(result);
            }
        }
        ordered.into_iter().map(|it| it.expect("every needed job has run")).collect()
    }
}

impl Dispatcher {
    fn new(jobs: Vec<Job>, n_workers: usize) -> Self {
        let owned = (0..n_workers).map(|_| VecDeque::new()).collect();
        let mut board = Board { owned, free: BTreeMap::new(), n_releasing: 0, n_waiting: 0, end: jobs.len() };
        for (position, job) in jobs.into_iter().enumerate() {
            match job.owner() {
                Some(worker) => board.owned[worker].push_back((position, job)),
                None => _ = board.free.insert(position, job),
            }
        }
        Self { board: Mutex::new(board), changed: Condvar::new() }
    }

    /// The next job of a worker. It waits while another worker may still release one.
    fn next(&self, worker: &mut Worker<'_>) -> Option<(usize, Job)> {
        let mut board = lock(&self.board);
        while let Some((position, job)) = board.surplus(worker.index) {
            board.n_releasing += 1;
            drop(board);
            let job = worker.released(&job);
            board = lock(&self.board);
            board.n_releasing -= 1;
            board.free.insert(position, job);
            self.changed.notify_one();
        }

        loop {
            let next = board.owned[worker.index].pop_front().or_else(|| board.free.pop_first());
            let is_final =
                board.end == 0 || (board.n_releasing == 0 && board.owned.iter().all(|it| it.len() < 2));
            if is_final && board.n_waiting > 0 {
                self.changed.notify_all();
            }
            match next {
                Some((position, _)) if position >= board.end => {}
                None if !is_final => {
                    board.n_waiting += 1;
                    board = self.changed.wait(board).unwrap_or_else(PoisonError::into_inner);
                    board.n_waiting -= 1;
                }
                _ => return next,
            }
        }
    }

    fn end_at(&self, end: usize) {
        let mut board = lock(&self.board);
        board.end = board.end.min(end);
        self.changed.notify_all();
    }
}

impl Board {
    /// Takes the last job of a worker that has several, unless there are enough for those that have none.
    fn surplus(&mut self, worker: usize) -> Option<(usize, Job)> {
        let (n_own, n_free) = (self.owned[worker].len(), self.free.len() + self.n_releasing);
        if n_own < 2 || n_free >= self.owned.iter().filter(|it| it.is_empty()).count() * (n_own / 2).min(2) {
            return None;
        }
        self.owned[worker].pop_back()
    }
}

/// Keeps the other workers from waiting forever.
struct EndOnPanic<'d>(&'d Dispatcher);

impl Drop for EndOnPanic<'_> {
    fn drop(&mut self) {
        if std::thread::panicking() {
            self.0.end_at(0);
        }
    }
}
