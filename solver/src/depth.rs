//! In-process Z3 with breadth-first quantifier instantiation.
//!
//! Each instance of `\A x : \E y : ...` creates a new Skolem term, which triggers further instances. By
//! default Z3 follows such a chain for ten generations before it turns to the next. In a stage (one solver
//! call) with a depth, quantifiers that create such terms, called witnesses, get a higher weight, so that Z3
//! first exhausts all chains up to that depth. This changes only the order of instantiation.
//!
//! Z3 reads its instantiation thresholds from process-wide parameters when a solver receives its first
//! formula. They are therefore set around the check, under a lock that excludes all other checks.

use std::sync::{PoisonError, RwLock};

use vcgen::vc::{Quant, Stage, Vc};
use z3::set_global_param;

use crate::backend::{Backend, Check, Limits, SolverError};
use crate::script::Script;
use crate::z3::Z3;

/// Z3's default eager and lazy instantiation thresholds.
const DEFAULT_THRESHOLDS: [u32; 2] = [10, 20];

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

/// An in-process Z3 backend that also supports stages with a depth.
#[derive(Debug)]
pub struct DepthBoundedZ3(Z3);

impl DepthBoundedZ3 {
    /// Creates the backend from the pinned Z3; see [`Z3::new`].
    pub fn new() -> Result<Self, SolverError> {
        Z3::new().map(Self)
    }
}

impl Backend for DepthBoundedZ3 {
    fn check(&mut self, vc: &Vc, stage: &Stage, limits: Limits) -> Result<Check, SolverError> {
        with_thresholds(stage.depth.map(thresholds), || self.0.check(vc, stage, limits))
    }

    fn check_script(&mut self, script: &Script, limits: Limits) -> Result<Check, SolverError> {
        script.check(limits)
    }
}

/// Runs a check with these eager and lazy instantiation thresholds, or with Z3's own.
pub(crate) fn with_thresholds<T>(thresholds: Option<[u32; 2]>, check: impl FnOnce() -> T) -> T {
    static CHECKING: RwLock<()> = RwLock::new(());
    let Some(thresholds) = thresholds else {
        let _shared = CHECKING.read().unwrap_or_else(PoisonError::into_inner);
        return check();
    };
    let _exclusive = CHECKING.write().unwrap_or_else(PoisonError::into_inner);
    set_thresholds(thresholds);
    let result = check();
    set_thresholds(DEFAULT_THRESHOLDS);
    result
}

fn set_thresholds([eager, lazy]: [u32; 2]) {
    set_global_param("smt.qi.eager_threshold", &eager.to_string());
    set_global_param("smt.qi.lazy_threshold", &lazy.to_string());
}
