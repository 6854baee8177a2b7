//! The pool of threads for all parallel work of the prover. Its stacks are large: formulas are deep, and only the
//! pages that are touched use memory.
//!
//! A caller leases threads, which return to the pool when its work ends. The pool grows only if none is idle, so no
//! work waits for other work, and nested work cannot deadlock. What a thread of the pool does is not
//! [charged](crate::charge) to the caller.
//!
//! A limit on the data segment or the address space counts whole stacks, so under such a limit they are smaller.

use std::num::NonZero;
use std::sync::{LazyLock, Mutex, MutexGuard, PoisonError};
use std::thread::{self, Builder};

use rayon::{ThreadPool, ThreadPoolBuilder};

/// The size of a stack without a limit, and the least size.
const LARGE_STACK: usize = 1 << 30;
const SMALL_STACK: usize = 8 << 20;
/// The threads that may run besides one for each core: the command, the kernel and those of a search.
const N_OTHER_THREADS: usize = 8;

/// The size of each stack. All of them together take at most a third of a limit.
pub static STACK_BYTES: LazyLock<usize> = LazyLock::new(|| {
    let limit = platform::memory::reservation_limit_bytes();
    let n_threads = thread::available_parallelism().map_or(1, NonZero::get) + N_OTHER_THREADS;

    limit.map_or(LARGE_STACK, |limit| limit / 3 / n_threads).clamp(SMALL_STACK, LARGE_STACK)
});

/// The idle threads. Each is a `rayon` pool of its own, which runs borrowed closures and steals no other work.
static IDLE: Mutex<Vec<ThreadPool>> = Mutex::new(Vec::new());

/// A builder for a thread that may outlive its caller, and so cannot be leased.
pub fn builder() -> Builder {
    Builder::new().stack_size(*STACK_BYTES)
}

/// Runs `background` on a thread of the pool while this thread runs `foreground`. The first result is `None` if no
/// thread can be started.
pub fn beside<B: Send, F>(
    background: impl FnOnce() -> B + Send,
    foreground: impl FnOnce() -> F,
) -> (Option<B>, F) {
    let idle = lock(&IDLE).pop();
    let start = || ThreadPoolBuilder::new().num_threads(1).stack_size(*STACK_BYTES).build().ok();
    let Some(thread) = idle.or_else(start) else {
        drop(background);
        return (None, foreground());
    };

    let mut result = None;
    let own = thread.in_place_scope(|scope| {
        scope.spawn(|_| result = Some(background()));
        foreground()
    });
    lock(&IDLE).push(thread);
    (result, own)
}

/// Calls `work` with each item and the number of its worker, on at most `n_workers` threads. The items start in
/// their order, which the results have too. If no thread can be started, this one does the work.
pub fn map<T: Send, R: Send>(
    n_workers: usize,
    items: impl IntoIterator<Item = T>,
    work: impl Fn(usize, T) -> R + Sync,
) -> Vec<R> {
    let items: Vec<T> = items.into_iter().collect();
    let n_workers = n_workers.max(1).min(items.len());
    let (queue, results) = (Mutex::new(items.into_iter().enumerate()), Mutex::new(Vec::new()));
    let next = || lock(&queue).next();
    let drain = |worker| {
        while let Some((position, item)) = next() {
            let result = work(worker, item);
            lock(&results).push((position, result));
        }
    };

    start_workers(n_workers, &drain);
    crate::uncharged(|| drain(0));

    let mut results = results.into_inner().unwrap_or_else(PoisonError::into_inner);
    results.sort_unstable_by_key(|(position, _)| *position);
    results.into_iter().map(|(_, result)| result).collect()
}

/// Runs `work` for each number below `n_workers` on a thread of the pool, and waits for them all.
fn start_workers(n_workers: usize, work: &(dyn Fn(usize) + Sync)) {
    if let Some(last) = n_workers.checked_sub(1) {
        beside(|| work(last), || start_workers(last, work));
    }
}

fn lock<T>(mutex: &Mutex<T>) -> MutexGuard<'_, T> {
    mutex.lock().unwrap_or_else(PoisonError::into_inner)
}

#[cfg(test)]
mod tests {
    use std::sync::Barrier;

    use super::*;
    use crate::{Work, measure};

    #[test]
    fn workers_run_at_once_and_may_nest() {
        let all_started = Barrier::new(4);
        let inner = |outer: usize| {
            map(2, 0..2, |_, inner| {
                all_started.wait();
                2 * outer + inner
            })
        };

        assert_eq!(map(2, 0..2, |_, outer| inner(outer)), [[0, 1], [2, 3]]);
    }

    #[test]
    fn threads_are_reused() {
        let mut ids = Vec::new();
        for id in (0..100).flat_map(|_| map(2, 0..2, |_, _| thread::current().id())) {
            if !ids.contains(&id) {
                ids.push(id);
            }
        }

        // The other tests lease a few threads too.
        assert!(ids.len() < 20, "{} threads", ids.len());
    }

    #[test]
    fn the_caller_is_not_charged() {
        let (_, work) = measure(|| map(2, 0..5, |_, _| Work::State.charge(1)));

        assert!(work.is_zero());
    }

    #[test]
    #[should_panic(expected = "in a worker")]
    fn a_panic_reaches_the_caller() {
        map(2, 0..2, |_, item| assert!(item == 0, "in a worker"));
    }
}
