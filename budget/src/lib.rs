//! The limits of a search: a deterministic [`Budget`] of work, a [`stop`] flag, the processor [`clock`], and
//! the pool of [`threads`].
//!
//! Each thread counts its *work*: evaluation steps, gates, resource units and so on, at the rates of [`Work`].
//! Work is expressed as the time that it takes on a typical machine, but it depends on neither the machine nor
//! its load. A budget covers all work of its thread from its creation on, so nested budgets need no bookkeeping.

pub mod clock;
pub mod stop;
pub mod threads;

use std::cell::Cell;
use std::time::Duration;

thread_local! {
    /// The work of this thread, in nanoseconds.
    static SPENT: Cell<u64> = const { Cell::new(0) };
}

/// The kinds of work.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Work {
    /// A value that the interpreter tries, or an operator that it applies.
    Evaluation,
    /// An iteration of a loop in compiled code.
    CompiledStep,
    /// A call of compiled code for a single state.
    CompiledCall,
    /// A state that a breadth-first search stores.
    State,
    /// A part of a value that is passed between compiled code and the interpreter.
    Conversion,
    /// A member of a set that the interpreter builds.
    Member,
    /// A term of a clause language that is built.
    Term,
    /// An expression that is encoded as a circuit.
    Encoding,
    /// An input of a gate.
    GateInput,
    /// A unit propagation of the SAT solver.
    Propagation,
    /// A conflict of the SAT solver.
    Conflict,
    /// A lookup of the value of a term in a sampled state.
    TermValue,
    /// A row or an edge that a combinatorial search visits.
    SearchStep,
    /// A rewriting step of decomposition.
    Rewrite,
    /// A term of a verification condition.
    Lowering,
    /// A call of the SMT solver.
    SolverCall,
    /// A resource unit of the SMT solver.
    ResourceUnit,
    /// The same in a query of the kernel, which uses fewer theories.
    KernelUnit,
}

impl Work {
    /// The nanoseconds that one unit takes.
    #[expect(clippy::match_same_arms, reason = "each kind has its own estimate")]
    const fn rate(self) -> u64 {
        match self {
            Self::Evaluation => 400,
            Self::CompiledStep => 60,
            Self::CompiledCall => 5_000,
            Self::State => 5_000,
            Self::Conversion => 150,
            Self::Member => 60,
            Self::Term => 200,
            Self::Encoding => 500,
            Self::GateInput => 60,
            Self::Propagation => 150,
            Self::Conflict => 10_000,
            Self::TermValue => 15,
            Self::SearchStep => 16,
            Self::Rewrite => 1_000,
            Self::Lowering => 700,
            Self::SolverCall => 3_000_000,
            Self::ResourceUnit => 500,
            Self::KernelUnit => 300,
        }
    }

    /// The time that this many units take.
    pub const fn times(self, n_units: u64) -> Duration {
        Duration::from_nanos(self.rate().saturating_mul(n_units))
    }

    /// The number of units that take this time.
    pub fn units_in(self, time: Duration) -> u64 {
        nanoseconds(time) / self.rate()
    }

    /// Adds this many units to the work of this thread.
    #[inline]
    pub fn charge(self, n_units: u64) {
        SPENT.set(SPENT.get().saturating_add(self.rate().saturating_mul(n_units)));
    }
}

/// Adds work that another thread or process has done for this thread.
pub fn charge(work: Duration) {
    SPENT.set(SPENT.get().saturating_add(nanoseconds(work)));
}

/// Runs a function, and also returns the work that it did on this thread.
pub fn measure<T>(run: impl FnOnce() -> T) -> (T, Duration) {
    let start = SPENT.get();
    let result = run();
    (result, Duration::from_nanos(SPENT.get() - start))
}

/// Runs a function whose work does not count for this thread.
fn uncharged(run: impl FnOnce()) {
    let start = SPENT.get();
    run();
    SPENT.set(start);
}

fn nanoseconds(time: Duration) -> u64 {
    u64::try_from(time.as_nanos()).unwrap_or(u64::MAX)
}

/// Identifies this thread among those that are running.
fn current_thread() -> usize {
    SPENT.with(|spent| std::ptr::from_ref(spent).addr())
}

/// An allowance of work for the thread that creates it. A thread that is started later may use all that is left.
#[derive(Clone, Copy, Debug)]
pub struct Budget {
    thread: usize,
    /// The work of that thread before the budget was created.
    start: u64,
    allowed: u64,
}

impl Budget {
    /// A budget that is never exhausted.
    pub const UNLIMITED: Self = Self { thread: 0, start: 0, allowed: u64::MAX };

    /// Allows this much work from now on.
    pub fn new(allowed: Duration) -> Self {
        Self { thread: current_thread(), start: SPENT.get(), allowed: nanoseconds(allowed) }
    }

    /// The work that is still allowed.
    pub fn left(self) -> Duration {
        let start = if self.thread == current_thread() { self.start } else { 0 };
        Duration::from_nanos(self.allowed.saturating_sub(SPENT.get() - start))
    }

    /// Whether it can be exhausted.
    pub fn is_limited(self) -> bool {
        self.allowed < u64::MAX
    }

    /// Whether no more work is allowed.
    pub fn is_exhausted(self) -> bool {
        self.left().is_zero()
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn work_counts_against_nested_budgets() {
        let outer = Budget::new(Work::Conflict.times(10));
        let inner = Budget::new(Work::Conflict.times(4));

        Work::Conflict.charge(4);
        assert!(inner.is_exhausted());
        assert_eq!(outer.left(), Work::Conflict.times(6));
    }

    #[test]
    fn the_work_of_another_thread_counts_once_it_is_charged() {
        Work::Conflict.charge(100);
        let budget = Budget::new(Work::Conflict.times(10));
        let work = move || {
            let ((), work) = measure(|| Work::Conflict.charge(10));
            (budget.is_exhausted(), work)
        };

        let (is_exhausted_there, work) = std::thread::spawn(work).join().unwrap();
        assert!(is_exhausted_there && !budget.is_exhausted());
        charge(work);
        assert!(budget.is_exhausted() && !Budget::UNLIMITED.is_exhausted());
    }
}
