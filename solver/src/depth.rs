//! Breadth-first quantifier instantiation.
//!
//! Each instance of `\A x : \E y : ...` creates a new Skolem term, which triggers further instances. By
//! default Z3 follows such a chain for ten generations before it turns to the next. In a stage (one solver
//! call) with a depth, quantifiers that create such terms, called witnesses, get a higher weight, so that Z3
//! first exhausts all chains up to that depth. This changes only the order of instantiation.

use vcgen::vc::{Quant, Stage, Vc};

/// Z3's default eager and lazy instantiation thresholds.
pub(crate) const DEFAULT_THRESHOLDS: [u32; 2] = [10, 20];

/// The weights of a quantifier that creates witnesses, and of any other.
const HEAVY: u32 = 10;
const LIGHT: u32 = 2;
/// The maximum length of a chain of witnesses, including lazy instantiation.
const MAX_DEPTH: u32 = 6;

/// The weight of a quantifier in a stage; without a depth, the default that SMT-LIB text without `:weight`
/// gets.
pub(crate) fn weight(vc: &Vc, stage: &Stage, quant: &Quant) -> u32 {
    match stage.depth {
        None => 1,
        Some(_) if vcgen::lower::makes_witnesses(vc, quant) => HEAVY,
        Some(_) => LIGHT,
    }
}

/// The eager and lazy instantiation thresholds for a depth: the maximum weight of a chain of instances that
/// is instantiated immediately, and at all.
pub(crate) fn thresholds(depth: u8) -> [u32; 2] {
    [HEAVY * (u32::from(depth) + 1) - 1, HEAVY * MAX_DEPTH]
}
