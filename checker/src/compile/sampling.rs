//! The choices of an action in a random order, so that a random walk needs only the first few successors.

use crate::heap::{GOLDEN, mix};
use crate::machine::{Eval, Machine};

/// Visits the positions below `n` in a random order until `visit` returns true; returns whether it did.
#[cold]
pub(super) fn any_shuffled(
    m: &mut Machine<'_>,
    n: usize,
    visit: &mut dyn FnMut(&mut Machine<'_>, usize) -> Eval<bool>,
) -> Eval<bool> {
    m.reserve(n)?;
    let mut positions: Vec<u32> = (0..n as u32).collect();
    while !positions.is_empty() {
        let random = m.sampling.as_mut().map_or(0, |sampling| {
            sampling.random = sampling.random.wrapping_add(GOLDEN);
            mix(sampling.random)
        });
        let position = positions.swap_remove((random % positions.len() as u64) as usize);
        m.tick()?;
        if visit(m, position as usize)? {
            return Ok(true);
        }
    }
    Ok(false)
}
