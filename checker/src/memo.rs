//! Memoization of compiled expressions.
//!
//! An expression is a function of the registers that it reads, its *inputs*. These hold interned ids, so a key
//! is a few words. Most expressions read few variables, whose values repeat from state to state: `pc[p] = "cs"`
//! has the same value in all states with the same `pc`.
//!
//! Each memoized expression has one table in each thread. The table is direct-mapped: a key has one possible
//! row, and replaces the key that was there. After as many misses as it has rows, the table is *reviewed*. It
//! grows if its hits are worth the lookups, and is bypassed for a while if they are not.

use std::sync::Arc;

use crate::heap::{GOLDEN, Id, hash_step};
use crate::machine::{Code, Eval, Machine, Reg};

const FIRST_ROWS: usize = 64;
/// A larger table leaves the processor's cache, and costs more than its further hits save.
const MAX_ROWS: usize = 1 << 13;
/// The limit for a recursive operator, where a hit can save exponential time.
const MAX_RECURSION_ROWS: usize = 1 << 15;

/// The cache of one expression in one machine. A row is the result, or [`Id::UNSET`], and then the key.
#[derive(Clone, Debug, Default)]
pub(crate) struct Memo {
    rows: Vec<Id>,
    mask: usize,
    n_hits: usize,
    n_misses: usize,
    /// How many more evaluations bypass the table.
    n_bypassed: usize,
    /// How many reviews in a row found too few hits.
    n_bad_reviews: u32,
}

/// How an expression uses its table.
#[derive(Clone, Debug)]
pub(crate) struct MemoSite {
    pub(crate) index: usize,
    pub(crate) inputs: Box<[Reg]>,
    /// The table pays with at least one hit for this many misses; `None` if it is never bypassed.
    pub(crate) misses_per_hit: Option<usize>,
}

impl Memo {
    /// Empties the table for a garbage collection. The value of an expression without inputs survives, and is
    /// returned as a root.
    pub(crate) fn clear_unless_constant(&mut self) -> Option<&mut Id> {
        if self.rows.len() == 1 {
            return self.rows.first_mut();
        }
        self.rows.fill(Id::UNSET);
        None
    }

    /// Frees the table, unless it holds the value of an expression without inputs.
    pub(crate) fn release(&mut self) {
        if self.rows.len() > 1 {
            *self = Self::default();
        }
    }

    pub(crate) fn n_bytes(&self) -> usize {
        4 * self.rows.len()
    }

    /// Decides whether to grow the table, keep it, or bypass it for a while.
    #[cold]
    fn review(&mut self, site: &MemoSite) {
        let max_rows = if site.misses_per_hit.is_some() { MAX_ROWS } else { MAX_RECURSION_ROWS };
        let n_rows = if self.rows.is_empty() { 0 } else { self.mask + 1 };
        let pays = site.misses_per_hit.is_none_or(|misses| self.n_hits * misses >= self.n_misses);
        if n_rows > 4 * FIRST_ROWS && !pays {
            self.n_bad_reviews = (self.n_bad_reviews + 1).min(6);
            self.n_bypassed = n_rows << self.n_bad_reviews;
        } else {
            self.n_bad_reviews = 0;
        }
        let is_crowded = self.n_hits < 16 * self.n_misses && (pays || n_rows < MAX_ROWS / 2);
        if n_rows == 0 || (is_crowded && n_rows < max_rows && !site.inputs.is_empty()) {
            let n_rows = if site.inputs.is_empty() { 1 } else { (4 * n_rows).clamp(FIRST_ROWS, max_rows) };
            let width = site.inputs.len() + 1;
            self.mask = n_rows - 1;
            let old = std::mem::replace(&mut self.rows, vec![Id::UNSET; n_rows * width]);
            for row in old.chunks_exact(width).filter(|row| row[0] != Id::UNSET) {
                let start = self.row_start(row[1..].iter().copied(), width);
                self.rows[start..][..width].copy_from_slice(row);
            }
        }
        (self.n_hits, self.n_misses) = (0, 0);
    }

    #[inline]
    fn row_start(&self, key: impl Iterator<Item = Id>, width: usize) -> usize {
        ((key.fold(GOLDEN, hash_step) >> 40) as usize & self.mask) * width
    }
}

/// Wraps code in a lookup in its table.
pub(crate) fn memoize(site: MemoSite, code: Code<Id>) -> Code<Id> {
    fn unrolled<const N: usize>(site: MemoSite, code: Code<Id>) -> Code<Id> {
        let inputs: [Reg; N] = std::array::from_fn(|position| site.inputs[position]);
        Arc::new(move |m| lookup(m, &inputs, &site, &code))
    }
    match site.inputs.len() {
        1 => unrolled::<1>(site, code),
        2 => unrolled::<2>(site, code),
        3 => unrolled::<3>(site, code),
        4 => unrolled::<4>(site, code),
        _ => Arc::new(move |m| lookup(m, &site.inputs, &site, &code)),
    }
}

#[expect(
    clippy::inline_always,
    reason = "the loops are unrolled only where the number of inputs is a constant"
)]
#[inline(always)]
fn lookup(m: &mut Machine<'_>, inputs: &[Reg], site: &MemoSite, code: &Code<Id>) -> Eval<Id> {
    let (memo, registers) = (&mut m.memos[site.index], &m.registers);
    if memo.n_bypassed > 0 {
        memo.n_bypassed -= 1;
        return code(m);
    }
    let width = inputs.len() + 1;
    let start = memo.row_start(inputs.iter().map(|input| registers[*input]), width);
    if let Some(row) = memo.rows.get(start..start + width)
        && row[0] != Id::UNSET
        && inputs.iter().zip(&row[1..]).all(|(input, key)| registers[*input] == *key)
    {
        memo.n_hits += 1;
        return Ok(row[0]);
    }
    evaluate_and_store(m, site, code)
}

#[inline(never)]
fn evaluate_and_store(m: &mut Machine<'_>, site: &MemoSite, code: &Code<Id>) -> Eval<Id> {
    // Code restores the registers that it binds, so the key is the same afterwards.
    let value = code(m)?;
    let (memo, registers) = (&mut m.memos[site.index], &m.registers);
    memo.n_misses += 1;
    if memo.n_misses > memo.mask {
        memo.review(site);
    }
    let key = site.inputs.iter().map(|input| registers[*input]);
    let start = memo.row_start(key.clone(), site.inputs.len() + 1);
    memo.rows[start] = value;
    memo.rows[start + 1..].iter_mut().zip(key).for_each(|(word, id)| *word = id);
    Ok(value)
}
