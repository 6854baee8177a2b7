//! An order-preserving parallel map.

use engine::stop::Stop;
use rayon::ThreadPoolBuilder;
use rayon::iter::{ParallelBridge, ParallelIterator};

/// Calls `work` on each item in parallel, and returns the results in item order. Once `stop` is set, no new
/// item is started.
pub(super) fn in_parallel<T: Sync, R: Send>(
    n_workers: usize,
    items: &[T],
    stop: &Stop,
    work: impl Fn(&T) -> Option<R> + Sync,
) -> Vec<Option<R>> {
    let run = |(item_idx, item): (usize, &T)| (item_idx, if stop.is_set() { None } else { work(item) });
    let n_threads = n_workers.clamp(1, items.len().max(1));
    let pool =
        ThreadPoolBuilder::new().num_threads(n_threads).stack_size(*budget::threads::STACK_BYTES).build();
    let mut results: Vec<(usize, Option<R>)> = match pool {
        // Unlike `par_iter`, a bridge starts the items in order.
        Ok(pool) => pool.install(|| items.iter().enumerate().par_bridge().map(run).collect()),
        Err(_) => items.iter().enumerate().map(run).collect(),
    };
    results.sort_unstable_by_key(|(item_idx, _)| *item_idx);
    results.into_iter().map(|(_, result)| result).collect()
}
