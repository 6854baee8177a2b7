//! Tests of guided instantiation: true claims and their false twins, bad scripts, and random formulas that have a model.

use rand_xoshiro::SplitMix64;
use rand_xoshiro::rand_core::{Rng, SeedableRng};
use solver::backend::{Answer, Backend, Check, SolverError};
use solver::script::Script;
use solver::z3::Z3;

use crate::build::limits;

const DECLARATIONS: &str = "(declare-sort U 0) (declare-const a U) (declare-const b U) (declare-const c U)
    (declare-fun f (U) U) (declare-fun p (U) Bool) (declare-fun r (U U) Bool) (declare-fun size (U) Int)
    (declare-const h0 Bool) (declare-const h2 Bool)\n";
const BUDGET: u32 = 30_000;

fn check(assertions: &str) -> Result<Check, SolverError> {
    check_in_order(assertions, false)
}

fn check_in_order(assertions: &str, is_shallow: bool) -> Result<Check, SolverError> {
    let text = format!("{DECLARATIONS}{assertions}");
    let script = Script {
        text,
        rlimit: BUDGET,
        mbqi: false,
        is_guided: true,
        is_shallow,
        depth: [0, 0],
        n_assumptions: 3,
    };
    Z3::new()?.check_script(&script, limits())
}

fn is_unsat(assertions: &str) -> bool {
    matches!(check(assertions).expect("a valid script").answer, Answer::Unsat { .. })
}

/// `p` holds of `a` and, without end, of the successor of each value of which it holds.
const CHAIN: &str =
    "(assert (p a)) (assert (=> h2 (forall ((x U)) (! (=> (p x) (p (f x))) :pattern ((p x))))))";

#[test]
fn a_core_names_the_needed_assumptions() {
    let check = check(&format!("{CHAIN} (assert (=> h0 (p b))) (assert (not (p (f (f (f a))))))")).unwrap();
    assert_eq!(check.answer, Answer::Unsat { core: vec!["2".to_owned()] });
}

#[test]
fn a_matching_loop_ends_at_the_budget_with_a_reproducible_cost() {
    let run = || check(&format!("{CHAIN} (assert (not (p b)))")).unwrap();
    let first = run();
    assert!(matches!(first.answer, Answer::Unknown(_)));
    assert!((BUDGET..2 * BUDGET).contains(&first.rlimit.try_into().unwrap()), "{}", first.rlimit);
    assert_eq!(first.rlimit, run().rlimit);
}

#[test]
fn the_order_of_depth_finishes_a_long_argument_about_one_value_among_endless_witnesses() {
    let witnesses = "(declare-fun g (U) U) (assert (p a))
        (assert (forall ((x U)) (! (and (p (f x)) (p (g x))) :pattern ((p x)) :weight 3)))
        (assert (forall ((x U) (y U)) (! (r x (f y)) :pattern ((p x) (p y)))))
        (declare-fun q0 (U) Bool) (assert (q0 a))";
    let link = |n: u32| {
        let next = n + 1;
        format!(
            "(declare-fun q{next} (U) Bool) (assert (forall ((x U)) (! (=> (q{n} x) (q{next} x)) :pattern ((q{n} x)))))"
        )
    };
    let is_proved = |denied: &str, is_shallow| {
        let text = format!("{witnesses} {} (assert (not {denied}))", String::from_iter((0..40).map(link)));
        matches!(check_in_order(&text, is_shallow).unwrap().answer, Answer::Unsat { .. })
    };
    assert!(is_proved("(q40 a)", true));
    assert!(!is_proved("(q40 b)", true));
    assert!(!is_proved("(q40 a)", false));
}

#[test]
fn a_witness_depends_on_the_variables_around_it() {
    let each_has_one = "(assert (and (p a) (p b)))
        (assert (forall ((x U)) (! (exists ((y U)) (r x y)) :pattern ((p x)))))";
    let denied = |formula: &str| {
        is_unsat(&format!("{each_has_one} (assert (forall ((y U)) (! (not {formula}) :pattern ((r a y)))))"))
    };
    assert!(denied("(r a y)"));
    assert!(!denied("(and (r a y) (r b y))"));
}

#[test]
fn different_quantifiers_have_different_witnesses() {
    assert!(!is_unsat("(assert (exists ((x U)) (p x))) (assert (exists ((x U)) (not (p x))))"));
    assert!(!is_unsat("(assert (exists ((x U) (y U)) (not (= x y))))"));
    assert!(!is_unsat(
        "(assert (exists ((x U)) (= x a))) (assert (exists ((x U)) (= x b))) (assert (not (= a b)))"
    ));
}

#[test]
fn a_name_means_its_innermost_variable() {
    let with_body = |body: &str| {
        is_unsat(&format!(
            "(define-fun apart ((y U)) Bool (exists ((x U)) (not (= x y)))) (assert (p a))
             (assert (forall ((x U)) (! {body} :pattern ((p x)))))"
        ))
    };
    assert!(with_body("(not (p x))"));
    assert!(!with_body("(exists ((x U)) (not (p x)))"));
    assert!(!with_body("(apart x)"));
}

#[test]
fn arithmetic_is_that_of_the_integers() {
    assert!(is_unsat("(assert (not (= (div (- 7) 2) (- 4))))"));
    assert!(is_unsat("(assert (not (= (mod (- 7) 2) 1)))"));
    assert!(is_unsat("(assert (< (size a) (size b))) (assert (< (size b) (+ (size a) 1)))"));
    assert!(!is_unsat("(assert (<= (size a) (size b))) (assert (<= (size b) (- (* 2 (size a)) 9)))"));
}

#[test]
fn a_script_that_cannot_be_read_is_an_error() {
    let scripts = [
        "(assert false",
        "(assert false))",
        "(assert false) (pop)",
        "(assert (and false (q a)))",
        "(assert (and false (p a b)))",
        "(assert (and false (p 1)))",
        "(assert (and false (= a 1)))",
        "(assert (and false a))",
        "(assert false) (declare-const a U)",
        "(assert (forall ((n Int)) false))",
    ];
    for script in scripts {
        assert!(matches!(check(script), Err(SolverError::Internal(_))), "{script}");
    }
}

/// Random formulas over a random structure of three values.
struct Structure {
    random: SplitMix64,
    f: [usize; 3],
    p: [bool; 3],
    r: [[bool; 3]; 3],
}

/// The values of the variables `x0`, `x1` and `x2`.
type Binding = [usize; 3];

type Meaning<T> = dyn Fn(Binding) -> T;

/// A term or formula with its value for each binding.
struct Evaluated<T> {
    text: String,
    value: Box<Meaning<T>>,
}

impl Structure {
    fn new(seed: u64) -> Self {
        let mut random = SplitMix64::seed_from_u64(seed);
        let f = [(); 3].map(|()| below(&mut random, 3));
        let mut truths = || [(); 3].map(|()| below(&mut random, 2) == 0);
        Self { f, p: truths(), r: [(); 3].map(|()| truths()), random }
    }

    /// Assertions that are true in this structure alone.
    fn description(&self) -> String {
        let names = ["a", "b", "c"];
        let signed = |atom: String, is_true: bool| if is_true { atom } else { format!("(not {atom})") };
        let mut facts = vec!["(forall ((x U)) (! (or (= x a) (= x b) (= x c)) :pattern ((p x))))".to_owned()];
        for (i, x) in names.iter().enumerate() {
            facts.push(format!("(= (f {x}) {})", names[self.f[i]]));
            facts.push(signed(format!("(p {x})"), self.p[i]));
            for (j, y) in names.iter().enumerate() {
                facts.push(signed(format!("(r {x} {y})"), self.r[i][j]));
                facts.push(signed(format!("(= {x} {y})"), i == j));
            }
        }
        format!("(assert (and {}))\n", facts.join(" "))
    }

    fn term(&mut self, bound: &[usize]) -> Evaluated<usize> {
        match below(&mut self.random, 6) {
            0 => {
                let Evaluated { text, value } = self.term(bound);
                let f = self.f;
                Evaluated { text: format!("(f {text})"), value: Box::new(move |it| f[value(it)]) }
            }
            2.. if !bound.is_empty() => {
                let x = bound[below(&mut self.random, bound.len())];
                Evaluated { text: format!("x{x}"), value: Box::new(move |it| it[x]) }
            }
            choice => {
                Evaluated { text: ["a", "b"][choice % 2].to_owned(), value: Box::new(move |_| choice % 2) }
            }
        }
    }

    fn atom(&mut self, bound: &[usize]) -> Evaluated<bool> {
        let left = self.term(bound);
        let right = self.term(bound);
        let p = self.p;
        let r = self.r;
        let operands = format!("{} {}", left.text, right.text);
        let first = left.value;
        let second = right.value;
        match below(&mut self.random, 3) {
            0 => Evaluated { text: format!("(p {})", left.text), value: Box::new(move |it| p[first(it)]) },
            1 => Evaluated {
                text: format!("(r {operands})"),
                value: Box::new(move |it| r[first(it)][second(it)]),
            },
            _ => Evaluated {
                text: format!("(= {operands})"),
                value: Box::new(move |it| first(it) == second(it)),
            },
        }
    }

    fn formula(&mut self, depth: u32, bound: &[usize]) -> Evaluated<bool> {
        if depth == 0 {
            return self.atom(bound);
        }
        let choice = below(&mut self.random, 8);
        if choice >= 4 {
            return self.quantifier(choice >= 6, depth, bound);
        }
        let left = self.formula(depth - 1, bound);
        let right = self.formula(depth - 1, bound);
        let text = format!("({} {} {})", ["and", "or", "=>", "="][choice], left.text, right.text);
        let value = move |it: Binding| {
            let left = (left.value)(it);
            let right = (right.value)(it);
            [left && right, left || right, !left || right, left == right][choice]
        };
        Evaluated { text, value: Box::new(value) }
    }

    fn quantifier(&mut self, is_universal: bool, depth: u32, bound: &[usize]) -> Evaluated<bool> {
        let x = below(&mut self.random, 3);
        let Evaluated { text, value } = self.formula(depth - 1, &[bound, &[x]].concat());
        let text = if is_universal {
            format!("(forall ((x{x} U)) (! {text} :pattern ((p x{x})) :pattern ((r x{x} a))))")
        } else {
            format!("(exists ((x{x} U)) (and (or (p x{x}) (not (p x{x}))) {text}))")
        };
        let value = move |mut binding: Binding| {
            let mut truths = (0..3).map(|member| {
                binding[x] = member;
                value(binding)
            });
            if is_universal { truths.all(|it| it) } else { truths.any(|it| it) }
        };
        Evaluated { text, value: Box::new(value) }
    }
}

fn below(random: &mut SplitMix64, limit: usize) -> usize {
    usize::try_from(random.next_u64() % limit as u64).expect("it is below a `usize`")
}

#[test]
fn only_false_formulas_contradict_a_structure() {
    let mut n_false = 0;
    let mut n_refuted = 0;
    for seed in 0..400 {
        let mut structure = Structure::new(seed);
        let Evaluated { text, value } = structure.formula(4, &[]);
        let script = format!("{}(assert {text})", structure.description());
        if value([0; 3]) {
            assert!(!is_unsat(&script), "{script}");
        } else {
            n_false += 1;
            n_refuted += usize::from(is_unsat(&script));
        }
    }
    assert!(2 * n_refuted > n_false, "only {n_refuted} of {n_false} false formulas are refuted");
}
