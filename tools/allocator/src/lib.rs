//! The global allocator of `paxprove` and its tests; `use allocator as _` selects it.
//!
//! Every allocation runs code of the crate that declares the allocator, so that crate must be optimized, which
//! `cli` is not.

/// Terms cause many small allocations on several threads, which mimalloc handles well.
#[global_allocator]
static ALLOCATOR: mimalloc::MiMalloc = mimalloc::MiMalloc;
