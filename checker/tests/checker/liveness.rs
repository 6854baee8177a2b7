//! Liveness: small models with known results, and seeded random systems against a brute-force search.

use std::fmt::Write as _;

use checker::{Confirmation, Limit, Limits, Options, Outcome, Report, Settings, Value, ViolationKind};
use rand::{RngExt as _, SeedableRng as _};
use rand_xoshiro::SplitMix64;

use crate::{check_both, compile};

fn run(body: &str, config: &str, options: &Options<'_>) -> Report {
    let body = format!("EXTENDS Integers, TLC\n{body}");
    check_both(
        &compile(&body, &format!("SPECIFICATION Spec PROPERTY P {config}"), &[], Settings::default()),
        options,
        &body,
    )
}

/// The outcome in a few words; a lasso is the values of its first variable, with the loop in parentheses.
fn summarize(report: &Report) -> String {
    match &report.outcome {
        Outcome::Complete if report.may_hide_loops => "holds within the constraint".to_owned(),
        Outcome::Complete if report.is_liveness_checked => "holds".to_owned(),
        Outcome::Violation(violation) if violation.kind == ViolationKind::Liveness => {
            let mut words: Vec<String> =
                violation.trace.steps.iter().map(|it| it.state[0].to_string()).collect();
            words[violation.trace.cycle.as_ref().unwrap().start].insert(0, '(');
            let starved = if violation.starved.is_empty() { "" } else { " starved" };
            assert_eq!(violation.confirmation, Confirmation::Confirmed);
            format!("{}){starved}", words.join(" "))
        }
        Outcome::Violation(violation) => format!("{:?}", violation.kind),
        Outcome::EvaluationError(error, _) => format!("{:?}", error.kind),
        other @ (Outcome::Complete | Outcome::Stopped(_)) => format!("{other:?}"),
    }
}

/// Checks rows of fairness, property and expected summary.
fn assert_rows(system: &str, config: &str, rows: &[(&str, &str, &str)]) {
    let mut failures = Vec::new();
    for (fairness, property, expected) in rows {
        let body = format!("{system}\nSpec == Init /\\ [][Next]_x /\\ {fairness}\nP == {property}");
        let report = run(&body, config, &Options::default());
        if summarize(&report) != *expected {
            failures.push(format!("{fairness} | {property}: {}, not {expected}", summarize(&report)));
        }
    }
    assert!(failures.is_empty(), "{}", failures.join("\n"));
}

/// 0 and 1 alternate, and 1 can leave for 2.
const EXIT: &str = r"VARIABLE x
Init == x = 0
Flip == x < 2 /\ x' = 1 - x
Exit == x = 1 /\ x' = 2
Next == Flip \/ Exit
Both(F, G) == F /\ G
Often(Q) == []<>Q";

#[test]
fn weak_and_strong_fairness() {
    assert_rows(
        EXIT,
        "",
        &[
            ("TRUE", "<>(x = 2)", "(0)"),
            ("WF_x(Flip)", "<>(x = 1)", "holds"),
            ("WF_x(Flip)", "<>(x = 2)", "(0 1)"),
            (r"WF_x(Flip) /\ WF_x(Exit)", "<>(x = 2)", "(0 1) starved"),
            (r"WF_x(Flip) /\ SF_x(Exit)", "<>(x = 2)", "holds"),
            ("SF_x(Exit)", "<>(x = 2)", "(0)"),
            ("SF_x(Next)", "<>(x = 2)", "(0 1)"),
            // A step that leaves the subscript unchanged does not count.
            (r"WF_(x \div 2)(Flip)", "<>(x = 1)", "(0)"),
            // An action that is no step of `Next` is enabled all the same.
            (r"WF_x(Flip) /\ SF_x(x = 0 /\ x' = 7)", "<>(x = 2)", "holds"),
            (r"WF_x(Flip) /\ \A n \in 0..1 : n = 1 => SF_x(x = n /\ Exit)", "<>(x = 2)", "holds"),
            (r"WF_x(Flip) /\ \A n \in 0..1 : n = 0 => SF_x(x = n /\ Exit)", "<>(x = 2)", "(0 1)"),
            (r"WF_x(Flip) /\ (x = 1 ~> x = 2)", "<>(x = 2)", "holds"),
        ],
    );
}

#[test]
fn forms_of_properties() {
    assert_rows(
        EXIT,
        "",
        &[
            ("WF_x(Flip)", "x = 0 ~> x = 1", "holds"),
            ("WF_x(Flip)", "x = 1 ~> x = 0", "0 1 (2)"),
            ("WF_x(Flip)", r"[]<>(x = 0) \/ <>[](x = 2)", "holds"),
            ("WF_x(Flip)", r"[]<>(x = 0) <=> ~<>(x = 2)", "holds"),
            ("WF_x(Flip)", r"\E n \in 1..2 : Often(x = n)", "holds"),
            ("WF_x(Flip)", r"\A n \in 0..1 : Often(x >= n)", "holds"),
            ("WF_x(Flip)", r"\A n \in 0..2 : Often(x >= n)", "(0 1)"),
            ("WF_x(Flip)", "Both(<>(x = 1), <>(x = 2))", "(0 1)"),
            ("WF_x(Flip)", r"<>(x = 1) /\ <>(x = 2)", "(0 1)"),
            ("WF_x(Flip)", "IF x = 0 THEN <>(x = 1) ELSE <>FALSE", "holds"),
            ("WF_x(Flip)", "<><<Flip>>_x", "holds"),
            ("WF_x(Flip)", "[]<><<Flip>>_x", "0 1 (2)"),
            ("WF_x(Flip)", "<>[][Exit]_x", "(0 1)"),
            ("WF_x(Flip)", "[](x = 2 => [](x = 2))", "holds"),
            ("WF_x(Flip)", "<>~ENABLED Next", "(0 1)"),
            ("WF_x(Flip)", "WF_x(Exit)", "holds"),
            ("WF_x(Flip)", "SF_x(Exit)", "(0 1)"),
            ("WF_x(Flip)", r"[](x < 2) /\ <>(x = 7)", "Invariant"),
            ("TRUE", "<>(x' = 1)", "Unsupported"),
            ("TRUE", r"\E n \in {x} : <>(x = n)", "Unsupported"),
            ("TRUE", r"\E n \in Nat : <>(x = n)", "Infinite"),
            ("TRUE", "(x = 0) -+-> (x = 0)", "Unsupported"),
            ("TRUE", r"<>(2 \div (2 - x) = 1)", "Undefined"),
        ],
    );
}

#[test]
fn enabled_is_taken_before_the_substitution_of_an_instance() {
    let system = r"VARIABLE x
---- MODULE Two ----
VARIABLES a, b
Set(v, e) == v' = e
Step == Set(a, 1 - a) /\ UNCHANGED b
Fair == WF_<<a, b>>(Step)
Ready == ENABLED (a' \in {1 - a} /\ b' = b)
====
Same == INSTANCE Two WITH a <- x, b <- x
Apart == INSTANCE Two WITH a <- x % 2, b <- 0
Slow(k) == INSTANCE Two WITH a <- (x \div k) % 2, b <- k
Init == x = 0
Next == x' = (x + 1) % 4";
    assert_rows(
        system,
        "",
        &[
            ("WF_x(Next)", "Same!Fair", "(0 1 2 3)"),
            ("WF_x(Next)", "Apart!Fair", "holds"),
            ("TRUE", "Apart!Fair", "(0)"),
            ("WF_x(Next)", r"\A k \in 1..2 : Slow(k)!Fair", "holds"),
            ("WF_x(Next)", r"\A k \in 1..4 : Slow(k)!Fair", "(0 1 2 3)"),
            ("Apart!Fair", "[]<>(x = 3)", "holds"),
            ("TRUE", "[]Same!Ready", "holds"),
            ("TRUE", "<>~Same!Ready", "(0)"),
        ],
    );
}

#[test]
fn constraints_symmetry_and_views() {
    let counter = "VARIABLE x\nInit == x = 0\nNext == x' = x + 1\nSmall == x < 3\nParity == x % 2";
    let rows = [("WF_x(Next)", "<>(x < 0)", "holds within the constraint"), ("TRUE", "<>(x = 1)", "(0)")];
    assert_rows(counter, "CONSTRAINT Small", &rows);
    let rows = [("WF_x(Next)", "[]<>(x % 2 = 0)", "holds"), ("WF_x(Next)", "<>(x < 0)", "Unsupported")];
    assert_rows(counter, "VIEW Parity", &rows);
    // Under the symmetry, the two states would be one.
    let token = "CONSTANT S\nVARIABLE x\nInit == x \\in S\nNext == x' \\in S \\ {x}\nSym == Permutations(S)";
    let rows = [("WF_x(Next)", r"\A n \in S : []<>(x = n)", "holds")];
    assert_rows(token, "CONSTANT S = {a, b} SYMMETRY Sym", &rows);
}

#[test]
fn an_incomplete_search_finds_lassos_but_proves_nothing() {
    let system = "VARIABLE x\nSpec == x = 0 /\\ [][x' \\in {x + 1, 0}]_x /\\ WF_x(x' \\in {x + 1, 0})\n";
    let limited = Options { limits: Limits { states: 50, ..Limits::default() }, ..Options::default() };
    assert_eq!(summarize(&run(&format!("{system}P == <>(x = 2)"), "", &limited)), "(0 1)");
    let report = run(&format!("{system}P == <>(x = 1)"), "", &limited);
    assert!(matches!(report.outcome, Outcome::Stopped(Limit::States)) && !report.is_liveness_checked);
    assert_eq!(summarize(&run(&format!("{system}P == <>(x = 2)"), "", &Options::default())), "(0 1)");
}

/// The states of a random system are `0..N`.
const N: usize = 3;

/// A relation between states; a state predicate ignores the second.
type Relation = [[bool; N]; N];

enum Formula {
    State(Relation),
    /// `[][A]_x` and `<><<A>>_x`.
    AlwaysStep(Relation),
    EventuallyStep(Relation),
    Weak(Relation),
    Strong(Relation),
    Not(Box<Formula>),
    Always(Box<Formula>),
    Eventually(Box<Formula>),
    Binary(&'static str, Box<Formula>, Box<Formula>),
}

struct Random(SplitMix64);

impl Random {
    fn below(&mut self, n: u64) -> u64 {
        self.0.random_range(0..n)
    }

    fn relation(&mut self, percent: u64) -> Relation {
        [(); N].map(|()| [(); N].map(|()| self.below(100) < percent))
    }

    /// Mostly a part of `next`.
    fn action(&mut self, next: &Relation) -> Relation {
        next.map(|row| row.map(|is_step| self.below(100) < if is_step { 55 } else { 5 }))
    }

    fn formula(&mut self, depth: usize, next: &Relation) -> Formula {
        let choice = if depth == 0 { 0 } else { 1 + self.below(14) };
        let mut operand = || Box::new(self.formula(depth - 1, next));
        match choice {
            0 => Formula::State([(); N].map(|()| [self.below(2) == 0; N])),
            1 => Formula::AlwaysStep(self.action(next)),
            2 => Formula::EventuallyStep(self.action(next)),
            3 => Formula::Weak(self.action(next)),
            4 => Formula::Strong(self.action(next)),
            5 => Formula::Not(operand()),
            6 => Formula::Always(operand()),
            7 => Formula::Eventually(operand()),
            8 => Formula::Always(Box::new(Formula::Eventually(operand()))),
            9 => Formula::Eventually(Box::new(Formula::Always(operand()))),
            _ => Formula::Binary(
                [r"/\", r"\/", "=>", "<=>", "~>"][usize::try_from(choice).unwrap() - 10],
                operand(),
                operand(),
            ),
        }
    }
}

fn action_text(relation: &Relation) -> String {
    let steps = (0..N * N).filter(|n| relation[n / N][n % N]);
    steps.fold("FALSE".to_owned(), |text, n| format!(r"{text} \/ (x = {} /\ x' = {})", n / N, n % N))
}

impl Formula {
    fn text(&self) -> String {
        match self {
            Self::State(it) => {
                let states: Vec<String> = (0..N).filter(|n| it[*n][0]).map(|n| n.to_string()).collect();
                format!(r"(x \in {{{}}})", states.join(", "))
            }
            Self::AlwaysStep(it) => format!("([][{}]_x)", action_text(it)),
            Self::EventuallyStep(it) => format!("(<><<{}>>_x)", action_text(it)),
            Self::Weak(it) => format!("WF_x({})", action_text(it)),
            Self::Strong(it) => format!("SF_x({})", action_text(it)),
            Self::Not(it) => format!("(~{})", it.text()),
            Self::Always(it) => format!("([]{})", it.text()),
            Self::Eventually(it) => format!("(<>{})", it.text()),
            Self::Binary(operator, a, b) => format!("({} {operator} {})", a.text(), b.text()),
        }
    }

    /// The truth value on the suffix at `at` of the behavior that goes through `path` and back to `start`.
    fn holds(&self, path: &[usize], start: usize, at: usize) -> bool {
        let step = |n: usize| (path[n], path[if n + 1 < path.len() { n + 1 } else { start }]);
        let (mut later, mut cycle) = (at.min(start)..path.len(), start..path.len());
        let is_taken = |it: &Relation, n| step(n).0 != step(n).1 && it[step(n).0][step(n).1];
        let is_enabled = |it: &Relation, n: usize| (0..N).any(|to| to != path[n] && it[path[n]][to]);
        match self {
            Self::State(it) => it[path[at]][0],
            Self::AlwaysStep(it) => later.all(|n| step(n).0 == step(n).1 || is_taken(it, n)),
            Self::EventuallyStep(it) => later.any(|n| is_taken(it, n)),
            Self::Weak(it) => cycle.any(|n| is_taken(it, n) || !is_enabled(it, n)),
            Self::Strong(it) => cycle.clone().any(|n| is_taken(it, n)) || cycle.all(|n| !is_enabled(it, n)),
            Self::Not(it) => !it.holds(path, start, at),
            Self::Always(it) => later.all(|n| it.holds(path, start, n)),
            Self::Eventually(it) => later.any(|n| it.holds(path, start, n)),
            Self::Binary("~>", a, b) => later.all(|n| {
                !a.holds(path, start, n) || (n.min(start)..path.len()).any(|m| b.holds(path, start, m))
            }),
            Self::Binary(operator, a, b) => {
                match (*operator, a.holds(path, start, at), b.holds(path, start, at)) {
                    (r"/\", a, b) => a && b,
                    (r"\/", a, b) => a || b,
                    ("=>", a, b) => !a || b,
                    (_, a, b) => a == b,
                }
            }
        }
    }
}

/// Whether some lasso of at most 7 states that begins with `path` passes the test.
fn any_lasso(next: &Relation, path: &mut Vec<usize>, test: &dyn Fn(&[usize], usize) -> bool) -> bool {
    let last = path[path.len() - 1];
    (0..path.len()).any(|start| (start + 1 == path.len() || next[last][path[start]]) && test(path, start))
        || (0..N).filter(|to| *to != last && next[last][*to]).any(|to| {
            path.push(to);
            let is_found = path.len() <= 7 && any_lasso(next, path, test);
            path.pop();
            is_found
        })
}

/// `PAXPROVE_LASSOS=N` sets the number of systems.
#[test]
#[allow(clippy::disallowed_methods, reason = "the variable only makes the test longer")]
fn random_systems_agree_with_a_brute_force_search() {
    let n_systems = std::env::var("PAXPROVE_LASSOS").map_or(400, |n| n.parse().unwrap());
    let (mut n_holding, mut n_loops) = (0, 0);
    for seed in 0..n_systems {
        let mut random = Random(SplitMix64::seed_from_u64(seed));
        let next = random.relation(70);
        let mut fairness = vec![Formula::Weak(if random.below(3) > 0 { next } else { random.action(&next) })];
        for _ in 0..random.below(4) {
            fairness.push(match random.below(6) {
                0 | 1 => Formula::Weak(random.action(&next)),
                2 => Formula::Not(Box::new(Formula::Always(Box::new(random.formula(2, &next))))),
                _ => Formula::Strong(random.action(&next)),
            });
        }
        // The double negation keeps safety conjuncts in the liveness check.
        let property = random.formula(1 + usize::try_from(seed % 3).unwrap(), &next);
        let mut body =
            format!("VARIABLE x\nP == ~~{}\nSpec == x = 0 /\\ [][{}]_x", property.text(), action_text(&next));
        for condition in &fairness {
            write!(body, r" /\ {}", condition.text()).unwrap();
        }
        let violates = |path: &[usize], start| {
            fairness.iter().all(|it| it.holds(path, start, 0)) && !property.holds(path, start, 0)
        };
        match run(&body, "", &Options::default()).outcome {
            Outcome::Complete => {
                assert!(!any_lasso(&next, &mut vec![0], &violates), "a lasso was missed:\n{body}");
                n_holding += 1;
            }
            Outcome::Violation(violation) => {
                assert_eq!(violation.confirmation, Confirmation::Confirmed, "{body}");
                let state = |value: &Value| value.to_string().parse().unwrap();
                let path: Vec<usize> =
                    violation.trace.steps.iter().map(|step| state(&step.state[0])).collect();
                // A property without temporal operators is about the initial state.
                let Some(cycle) = violation.trace.cycle else { continue };
                assert!(
                    violates(&path, cycle.start),
                    "{path:?} from {} is no violation:\n{body}",
                    cycle.start
                );
                n_loops += u64::from(cycle.closing.is_some());
            }
            other @ (Outcome::Stopped(_) | Outcome::EvaluationError(..)) => panic!("{other:?}\n{body}"),
        }
    }
    assert!(n_holding * 5 > n_systems && n_loops * 5 > n_systems, "{n_holding} hold, {n_loops} have loops");
}
