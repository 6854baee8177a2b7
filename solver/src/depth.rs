//! Z3 in this process, looking at all that is near before it goes deep.
//!
//! An instance of `\A x : \E y : ...` makes a new witness, of which there are instances again. Z3 follows one such chain ten
//! steps before it looks at the next. In a stage with a depth, quantifiers that make witnesses weigh more, so that it first
//! exhausts what so many witnesses in a row lead to. That changes the order of instances only.
//!
//! Z3 reads how deep it goes out of what holds for a whole process, when a solver gets its first formula. So it is set around
//! a check, and nobody else asks meanwhile.

use std::sync::{PoisonError, RwLock};

use vcgen::vc::{Quant, Stage, Vc};
use z3::set_global_param;

use crate::backend::{Backend, Check, Limits, SolverError};
use crate::z3::Z3;

/// How deep Z3 goes of itself, at once and later.
const USUAL: [u32; 2] = [10, 20];

/// What an instance weighs that makes a witness, and any other.
const HEAVY: u32 = 10;
const LIGHT: u32 = 2;
/// How many witnesses in a row there are in the end.
const DEEPEST: u32 = 6;

/// The weight of a quantifier in a stage; without a depth, the one that an SMT-LIB text without `:weight` has.
pub(crate) fn weight(vc: &Vc, stage: &Stage, quant: &Quant) -> u32 {
    match stage.depth {
        None => 1,
        Some(_) if vcgen::lower::makes_witnesses(vc, quant) => HEAVY,
        Some(_) => LIGHT,
    }
}

/// How much a chain of instances may weigh that is taken at once, and one that is taken at all.
pub(crate) fn thresholds(depth: u8) -> [u32; 2] {
    [HEAVY * (u32::from(depth) + 1) - 1, HEAVY * DEEPEST]
}

/// Z3 for stages of any depth.
#[derive(Debug)]
pub struct Deep(Z3);

impl Deep {
    /// The pinned Z3, as [`Z3::new`] gives it.
    pub fn new() -> Result<Self, SolverError> {
        Z3::new().map(Self)
    }
}

impl Backend for Deep {
    fn check(&mut self, vc: &Vc, stage: &Stage, limits: Limits) -> Result<Check, SolverError> {
        static ASKING: RwLock<()> = RwLock::new(());
        let Some(depth) = stage.depth else {
            let _others = ASKING.read().unwrap_or_else(PoisonError::into_inner);
            return self.0.check(vc, stage, limits);
        };
        let _alone = ASKING.write().unwrap_or_else(PoisonError::into_inner);
        set(thresholds(depth));
        let checked = self.0.check(vc, stage, limits);
        set(USUAL);
        checked
    }
}

fn set([eager, lazy]: [u32; 2]) {
    set_global_param("smt.qi.eager_threshold", &eager.to_string());
    set_global_param("smt.qi.lazy_threshold", &lazy.to_string());
}
