//! Checks a script with instances that Z3's models select.
//!
//! Z3's own E-matching makes every instance whose trigger matches. With a dozen quantified invariants, each generation of
//! instances is then many times as large as the one before. Here Z3 sees no quantifier. Each round asks it for a model of
//! the formulas so far, matches the triggers in that model, and asserts a few instances that the model does not satisfy.
//!
//! ```text
//! text ─syntax, reading→ terms ─ground→ model ─relevance→ tables ─matching→ instances ─ground→ model, or unsat
//! ```
//!
//! Sound: the only answer is Z3's `unsat`, for the formulas of [`reading`] and [`instances`]. Those follow from the
//! script, whichever instances are chosen, so [`relevance`], [`order`] and [`matching`] need no trust.

mod ground;
mod instances;
mod matching;
mod order;
mod reading;
mod relevance;
mod syntax;
mod terms;

use z3::ast::Bool;
use z3::{SatResult, Solver};

use self::ground::{Translation, Valuation};
use self::instances::Instances;
use self::matching::{Match, Matcher};
use self::order::Order;
use self::reading::Problem;
use self::relevance::Tables;
use self::terms::{Head, TermId, Terms};
use crate::backend::{Answer, UnknownReason};
use crate::script::Script;
use crate::z3::context::set_budget;
use crate::z3::rlimit_count;

/// Z3's units without quantifiers, and the steps of matching, that take as long as one resource unit of other queries.
const GROUND_UNITS: u64 = 2;
const MATCHING_STEPS: u64 = 32;

/// Returns the answer, and the resource units that it took.
pub(crate) fn solve(script: &Script) -> Result<(Answer, u64), String> {
    let mut search = Search::new(script)?;
    Ok((search.run()?, search.spent()))
}

/// The state between rounds.
struct Search {
    terms: Terms,
    translation: Translation,
    solver: Solver,
    /// The assertions of the script, and its assumptions.
    roots: Vec<TermId>,
    assumptions: Vec<Bool>,
    instances: Instances,
    order: Order,
    /// The latest generation that is instantiated. It rises only when a model satisfies all instances up to it.
    level: u32,
    budget: u64,
    /// The resource units of the work outside Z3.
    overhead: u64,
}

impl Search {
    fn new(script: &Script) -> Result<Self, String> {
        let Problem { mut terms, assertions: mut roots, names } = reading::read(&script.text)?;
        let mut translation = Translation::new(&terms);
        let solver = Solver::new();
        for assertion in &roots {
            solver.assert(translation.formula(&terms, *assertion)?);
        }

        let mut assumptions = Vec::new();
        for number in 0..script.n_assumptions {
            // A hypothesis that repeats another is not in the script.
            let Some(symbol) = names.get(&format!("h{number}")) else {
                assumptions.push(Bool::fresh_const("unused"));
                continue;
            };
            let assumption = terms.make(Head::Symbol(*symbol), Vec::new());
            assumptions.push(translation.formula(&terms, assumption)?);
            roots.push(assumption);
        }
        let instances = Instances::default();
        let order = if script.is_shallow { Order::by_depth(&terms) } else { Order::Derivation };
        let budget = script.rlimit.into();
        Ok(Self {
            terms,
            translation,
            solver,
            roots,
            assumptions,
            instances,
            order,
            level: 1,
            budget,
            overhead: 0,
        })
    }

    fn spent(&self) -> u64 {
        rlimit_count(&self.solver) / GROUND_UNITS + self.overhead
    }

    fn left(&self) -> u64 {
        self.budget.saturating_sub(self.spent())
    }

    fn run(&mut self) -> Result<Answer, String> {
        let unknown = |reason: &str| Ok(Answer::Unknown(UnknownReason::Incomplete(reason.to_owned())));
        while self.left() > 0 {
            match self.check() {
                SatResult::Unsat => return Ok(Answer::Unsat { core: self.core() }),
                SatResult::Unknown => return unknown(&self.solver.get_reason_unknown().unwrap_or_default()),
                SatResult::Sat => {}
            }
            let matches = self.next_matches();
            if matches.is_empty() {
                return unknown("no further instance was found");
            }
            for Match { instance, generation } in matches {
                let formula = self.instances.add(&mut self.terms, instance, generation)?;
                self.solver.assert(self.translation.formula(&self.terms, formula)?);
            }
        }
        unknown("the resource limit is reached")
    }

    fn check(&self) -> SatResult {
        set_budget(u32::try_from(GROUND_UNITS * self.left()).unwrap_or(u32::MAX).max(1));
        // With an assumption, Z3 skips its preprocessing tactics, and keeps its state for the next round.
        self.solver.check_assumptions(&[&self.assumptions[..], &[Bool::new_const("incremental")]].concat())
    }

    fn core(&self) -> Vec<String> {
        let core = self.solver.get_unsat_core();
        let used = self.assumptions.iter().enumerate().filter(|(_, it)| core.contains(it));
        used.map(|(number, _)| number.to_string()).collect()
    }

    /// The instances for Z3's last model, at the lowest level that has any.
    fn next_matches(&mut self) -> Vec<Match> {
        let Some(model) = self.solver.get_model() else { return Vec::new() };
        let mut valuation = Valuation::new(&self.terms, &self.translation, model);
        let mut tables = Tables::new(&self.terms, &self.roots, &self.instances, &mut valuation);
        self.order.assign_generations(&self.terms, &mut tables);
        self.overhead += self.terms.len() as u64;

        let mut matcher =
            Matcher::new(&self.terms, &tables, &self.instances, &self.order, MATCHING_STEPS * self.left());
        let found = loop {
            let found = matcher.matches(self.level);
            if !found.is_empty() || !matcher.has_more {
                break found;
            }
            self.level += 1;
        };
        self.overhead += matcher.n_steps / MATCHING_STEPS;
        found
    }
}
