//! Checks SMT-LIB text with Z3, for callers that have their own encoding.

use std::time::Instant;

use serde::{Deserialize, Serialize};
use z3::{SatResult, Solver, ast::Bool};

use crate::backend::{Answer, Check, Limits, SolverError, UnknownReason};
use crate::z3::context::{Settings, in_fresh_context};
use crate::z3::rlimit_count;

/// Declarations and assertions in SMT-LIB, with the settings for checking them.
#[derive(Clone, Debug, Serialize, Deserialize)]
pub struct Script {
    /// The text, without `check-sat`.
    pub text: String,
    /// The budget in resource units.
    pub rlimit: u32,
    /// Whether model-based quantifier instantiation is on.
    pub mbqi: bool,
    /// Whether Z3's models select the instances of quantifiers, in place of its own instantiation.
    pub is_guided: bool,
    /// Whether they prefer the instances at the shallowest terms to those with the shortest derivations.
    pub is_shallow: bool,
    /// The costs up to which quantifiers are instantiated at once, and at all.
    pub depth: [u32; 2],
    /// The number of Boolean constants `h0`, `h1`, ... that are assumed. An unsat core lists their numbers.
    pub n_assumptions: usize,
}

impl Script {
    /// Checks the assertions in this process, in a fresh context. Any result but unsat is unknown.
    pub(crate) fn check(&self, limits: Limits) -> Result<Check, SolverError> {
        let start = Instant::now();
        let Self { rlimit, mbqi, is_guided, depth, .. } = *self;
        let settings = Settings { rlimit: rlimit.max(1), mbqi, thresholds: depth, is_guided };
        let solve = || if is_guided { crate::guided::solve(self) } else { self.solve() };
        // The kernel's costs do not depend on `--seed`.
        let limits = Limits { seed: 0, ..limits };
        let (answer, rlimit) = in_fresh_context(settings, limits, || solve().map_err(SolverError::Internal))?;
        Ok(Check { answer, rlimit, time: start.elapsed() })
    }

    /// Returns the answer, and the resource units that it took.
    fn solve(&self) -> Result<(Answer, u64), String> {
        let solver = Solver::new();
        solver
            .load_smtlib2(self.text.as_str())
            .map_err(|error| format!("the script has an error: {error}"))?;
        // With an assumption, Z3 skips its preprocessing tactics.
        let mut assumptions: Vec<Bool> =
            (0..self.n_assumptions).map(|number| Bool::new_const(format!("h{number}"))).collect();
        assumptions.push(Bool::fresh_const("assumption"));
        let answer = match solver.check_assumptions(&assumptions) {
            SatResult::Unsat => {
                let core = solver.get_unsat_core();
                let used = (0..self.n_assumptions).filter(|number| core.contains(&assumptions[*number]));
                Answer::Unsat { core: used.map(|number| number.to_string()).collect() }
            }
            SatResult::Sat | SatResult::Unknown => {
                Answer::Unknown(UnknownReason::Incomplete(solver.get_reason_unknown().unwrap_or_default()))
            }
        };
        Ok((answer, rlimit_count(&solver)))
    }
}
