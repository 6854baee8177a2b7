//! Checks SMT-LIB text with Z3, for callers that have their own encoding.

use std::panic::catch_unwind;
use std::time::Instant;

use serde::{Deserialize, Serialize};
use z3::{Config, Params, SatResult, Solver, ast::Bool, set_global_param, with_z3_config};

use crate::backend::{Answer, Check, Limits, SolverError, UnknownReason};
use crate::depth::with_thresholds;
use crate::panic_text;
use crate::z3::{Z3, rlimit_count};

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
    /// The costs up to which quantifiers are instantiated at once, and at all.
    pub depth: [u32; 2],
    /// The number of Boolean constants `h0`, `h1`, ... that are assumed. An unsat core lists their numbers.
    pub n_assumptions: usize,
}

impl Script {
    /// Checks the assertions in this process, in a fresh context. Any result but unsat is unknown.
    pub fn check(&self, limits: Limits) -> Result<Check, SolverError> {
        let start = Instant::now();
        Z3::new()?;
        set_global_param("memory_max_size", &limits.memory_mb.to_string());
        let solve = || if self.is_guided { crate::guided::solve(self) } else { self.solve(limits) };
        let run = || catch_unwind(solve).map_err(|payload| panic_text(&*payload));
        let result = with_thresholds(Some(self.depth), || with_z3_config(&Config::new(), run));
        let (answer, rlimit) = result.and_then(|answer| answer).map_err(SolverError::Internal)?;
        Ok(Check { answer, rlimit, time: start.elapsed() })
    }

    /// Returns the answer, and the resource units that it took.
    fn solve(&self, limits: Limits) -> Result<(Answer, u64), String> {
        let (solver, mut params) = (Solver::new(), Params::new());
        params.set_bool("auto_config", false);
        params.set_bool("mbqi", self.mbqi);
        params.set_u32("case_split", 3);
        params.set_u32("rlimit", self.rlimit.max(1));
        params.set_u32("timeout", u32::try_from(limits.timeout.as_millis()).unwrap_or(u32::MAX));
        solver.set_params(&params);
        solver.from_string(self.text.as_str());
        // Z3 asserts nothing of a text with an error.
        if solver.get_assertions().is_empty() {
            return Err("the script has an error, or no assertion".to_owned());
        }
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
