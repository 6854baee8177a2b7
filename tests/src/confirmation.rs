//! A solver and an advisor with which tests run the kernel. An *advisor* is the untrusted code that proposes
//! the hypotheses and settings of each solver query.

use budget::stop::Stop;
use kernel::certificate::{Attempt, Triggers};
use kernel::{Advisor, Answer, GoalView, Query, Role, Solver};
use untyped::pool::Pool;
use untyped::symbols::{PARTS, may_need_witness};

/// The Z3 of the tests.
#[derive(Debug)]
pub struct TestSolver;

impl Solver for TestSolver {
    fn solve(&self, queries: &[Query]) -> Vec<Answer> {
        let pool = Pool::new([crate::z3()], crate::local_limits(), &Stop::default());
        let answers = pool.solve(queries);
        assert_eq!(pool.take_error().map(|it| it.to_string()), None, "in {queries:?}");
        answers
    }
}

/// The axioms that would crowd out the others in a small budget.
const COSTLY_AXIOMS: [&str; 6] =
    ["PigeonholeOutside", "Removal", "Listing", "CompleteListing", "FarRemainder", "TailSize"];

/// An advisor that selects every hypothesis, first without and then with the axioms, and at last with folded definitions
/// and with the laws of witnesses.
#[derive(Debug)]
pub struct Everything;

impl Advisor for Everything {
    fn attempts(&self, goal: &GoalView<'_>) -> Vec<Attempt> {
        let attempt = |(has_axioms, triggers)| {
            let is_costly = |name: &str| {
                name.starts_with(PARTS)
                    || COSTLY_AXIOMS.iter().any(|it| name.strip_prefix("axiom ") == Some(it))
            };
            let offered = goal
                .hypotheses
                .iter()
                .filter(|it| (has_axioms || it.role != Role::Axiom) && !is_costly(&it.name));
            let using = offered.map(|it| it.name.clone()).collect();
            Attempt {
                using,
                triggers,
                laws: has_axioms,
                finiteness: has_axioms,
                injections: has_axioms,
                depth: [8, 30],
                rlimit: if has_axioms { 150_000 } else { 60_000 },
                ..Attempt::default()
            }
        };
        let [plain, with_axioms] = [(false, Triggers::Bounds), (true, Triggers::Selective)].map(attempt);
        let folded = Attempt { fold: true, operands: true, simplify: true, rlimit: 30_000, ..plain.clone() };
        let with_laws = Attempt { existence: true, guided: true, unfold: true, ..plain.clone() };
        let mut attempts = vec![plain, with_axioms, folded];
        if may_need_witness(goal.formula) {
            attempts.push(with_laws);
        }
        attempts
    }
}
