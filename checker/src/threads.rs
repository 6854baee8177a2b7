//! The threads of one search. The calling thread is the first; the others start when they are first needed.

use std::cell::{Cell, OnceCell};
use std::sync::atomic::{AtomicUsize, Ordering::Relaxed};
use std::sync::{Mutex, MutexGuard, PoisonError};
use std::time::{Duration, Instant};

use rayon::{ThreadPool, ThreadPoolBuilder};

/// The stack of a search thread, for deeply nested expressions.
pub(crate) const STACK_BYTES: usize = 32 << 20;
/// A thread that is done stays awake this long for the others, because waking it takes as long as a short
/// task.
const SPIN_TIME: Duration = Duration::from_micros(500);
/// The items that a thread copies at once.
const COPIED_ITEMS: usize = 1 << 16;

pub(crate) struct Threads {
    pub(crate) count: usize,
    others: OnceCell<ThreadPool>,
    /// The elapsed time in which all threads had work.
    pub(crate) parallel_time: Cell<Duration>,
}

pub(crate) fn lock<T>(mutex: &Mutex<T>) -> MutexGuard<'_, T> {
    mutex.lock().unwrap_or_else(PoisonError::into_inner)
}

impl Threads {
    pub(crate) fn new(count: usize) -> Self {
        Self { count, others: OnceCell::new(), parallel_time: Cell::default() }
    }

    /// Runs `work` on every thread, with its index.
    fn broadcast(&self, work: &(dyn Fn(usize) + Sync)) {
        let builder = || ThreadPoolBuilder::new().num_threads(self.count - 1).stack_size(STACK_BYTES);
        let others = self.others.get_or_init(|| builder().build().expect("threads can be started"));
        let (started, n_busy) = (Instant::now(), AtomicUsize::new(self.count));
        let run = |index: usize| {
            work(index);
            n_busy.fetch_sub(1, Relaxed);
            let done = Instant::now();
            while n_busy.load(Relaxed) > 0 && done.elapsed() < SPIN_TIME {
                std::thread::yield_now();
            }
        };

        others.in_place_scope(|scope| {
            scope.spawn_broadcast(|_, context| run(context.index() + 1));
            run(0);
        });
        self.parallel_time.set(self.parallel_time.get() + started.elapsed());
    }

    /// Gives each item to the thread with its position. There are no more items than threads.
    pub(crate) fn each<T: Send, R: Send>(
        &self,
        items: impl ExactSizeIterator<Item = T>,
        work: impl Fn(T) -> R + Sync,
    ) -> Vec<R> {
        if items.len() < 2 {
            return items.map(work).collect();
        }
        let tasks = Tasks::new(items);
        self.broadcast(&|index| _ = tasks.run(index, &work));
        tasks.into_results()
    }

    /// Gives the items, in order, to whichever thread is free.
    pub(crate) fn map<T: Send, R: Send>(
        &self,
        items: impl ExactSizeIterator<Item = T>,
        work: impl Fn(T) -> R + Sync,
    ) -> Vec<R> {
        if items.len().min(self.count) < 2 {
            return items.map(work).collect();
        }
        let (tasks, next) = (Tasks::new(items), AtomicUsize::new(0));
        self.broadcast(&|_| while tasks.run(next.fetch_add(1, Relaxed), &work) {});
        tasks.into_results()
    }

    /// Appends zeros to a list of numbers, and returns them. The allocator zeroes a large list lazily, so that work falls to
    /// the threads that fill it.
    pub(crate) fn grow<'l, T: Copy + Default + Send + Sync>(
        &self,
        list: &'l mut Vec<T>,
        n_zeros: usize,
    ) -> &'l mut [T] {
        let old = std::mem::replace(list, vec![T::default(); list.len() + n_zeros]);
        let (copy, zeros) = list.split_at_mut(old.len());

        self.map(copy.chunks_mut(COPIED_ITEMS).zip(old.chunks(COPIED_ITEMS)), |(to, from)| {
            to.copy_from_slice(from);
        });
        zeros
    }
}

/// Items that are replaced by their results.
struct Tasks<T, R>(Vec<Mutex<(Option<T>, Option<R>)>>);

impl<T, R> Tasks<T, R> {
    fn new(items: impl Iterator<Item = T>) -> Self {
        Self(items.map(|it| Mutex::new((Some(it), None))).collect())
    }

    /// Returns whether there is an item at this position.
    fn run(&self, position: usize, work: impl Fn(T) -> R) -> bool {
        let Some(mut task) = self.0.get(position).map(lock) else { return false };
        task.1 = task.0.take().map(work);
        true
    }

    fn into_results(self) -> Vec<R> {
        self.0.iter().map(|it| lock(it).1.take().expect("every task has run")).collect()
    }
}
