//! Written proofs: temporal logic against lassos, and the libraries together.

use std::collections::BTreeSet;
use std::fmt::Write as _;

use indexmap::IndexSet;
use kernel::proofs::{Proofs, TableauGuide};
use kernel::term::Term;
use project::load::load_text;
use steps::ConnectedFirst;
use tests::kernel::{elaborate, usual_pool, written_example};
use tests::random_specs::Random;
use untyped::triggers::Selective;

#[test]
fn all_libraries_can_be_extended_together() {
    let text = "---- MODULE Example ----\nEXTENDS TLAPS, Strategies, FiniteSetTheorems, FunctionTheorems, FoldsTheorems, \
        FiniteSetsExtTheorems, SequenceTheorems, SequencesExtTheorems, BagsTheorems, BagsExtTheorems\n====\n";
    let loaded = load_text("Example.tla", text.to_owned(), &[]).expect("a module");
    assert!(elaborate(&loaded).proofs.claims.len() > 300);

    let problem = problem::pose("Example.tla".as_ref(), loaded);
    assert!(problem.diagnostics.is_empty(), "{:?}", problem.diagnostics);
}

/// A behavior of two Boolean variables, whose last state is followed by the one at `start`.
struct Lasso {
    states: Vec<[bool; 2]>,
    start: usize,
}

impl Lasso {
    fn all(length: usize) -> impl Iterator<Item = Self> {
        let states = move |bits: usize| {
            (0..length).map(|at| [0, 1].map(|it| bits >> (2 * at + it) & 1 == 1)).collect()
        };
        (0..1 << (2 * length))
            .flat_map(move |bits| (0..length).map(move |start| Self { states: states(bits), start }))
    }

    fn after(&self, at: usize) -> usize {
        if at + 1 < self.states.len() { at + 1 } else { self.start }
    }

    fn later(&self, at: usize) -> impl Iterator<Item = usize> {
        at.min(self.start)..self.states.len()
    }
}

type Meaning = Box<dyn Fn(&Lasso, usize) -> bool>;

/// A random temporal formula, with its truth at each position of a lasso.
fn formula(random: &mut Random, depth: usize) -> (String, Meaning) {
    if depth == 0 {
        let (a, b) = (random.below(2), random.below(2));
        return match random.below(5) {
            0 => (
                format!("(v{a} => v{b}')"),
                Box::new(move |it, at| !it.states[at][a] || it.states[it.after(at)][b]),
            ),
            _ => (format!("v{a}"), Box::new(move |it, at| it.states[at][a])),
        };
    }

    let other_depth = random.below(depth);
    let ((a, first), (b, second)) = (formula(random, depth - 1), formula(random, other_depth));
    match random.below(6) {
        // The second conjunct lets `[]` apply to an action.
        0 => (format!("[]({a} /\\ []TRUE)"), Box::new(move |it, at| it.later(at).all(|at| first(it, at)))),
        1 => (format!("<>({a})"), Box::new(move |it, at| it.later(at).any(|at| first(it, at)))),
        2 => (format!("~({a})"), Box::new(move |it, at| !first(it, at))),
        3 => (format!("({a} /\\ {b})"), Box::new(move |it, at| first(it, at) && second(it, at))),
        _ => (format!("({a} => {b})"), Box::new(move |it, at| !first(it, at) || second(it, at))),
    }
}

/// A guide that gives the tableau other terms than the atoms, and a hypothesis that does not exist.
struct WrongAtoms;

impl TableauGuide for WrongAtoms {
    fn selections(&self, hypotheses: &[Term], _: &Term) -> Vec<Vec<usize>> {
        vec![(0..=hypotheses.len()).collect()]
    }

    fn atoms(&self, formula: &Term) -> IndexSet<Term> {
        formula.subterms().into_iter().skip(1).collect()
    }
}

#[test]
fn temporal_logic_agrees_with_short_lassos() {
    let mut random = Random::new(1);
    let formulas: Vec<_> = (0..600).map(|number| formula(&mut random, 3 + number % 3)).collect();
    let mut text = "VARIABLES v0, v1\n".to_owned();
    for (formula, _) in &formulas {
        writeln!(text, "THEOREM {formula}").expect("a string grows");
    }

    let module = written_example(&text);
    let pool = usual_pool();
    let lassos: Vec<_> = Lasso::all(4).collect();
    let (mut kernel, mut n_valid) = (Proofs::new(&module, &pool, &Selective), 0);
    for (leaf, (formula, meaning)) in module.proofs.leaves.ids().zip(&formulas) {
        let is_valid = lassos.iter().all(|it| meaning(it, 0));
        assert_eq!(
            kernel.decide(leaf, &BTreeSet::new(), &BTreeSet::new(), &ConnectedFirst),
            Ok(is_valid),
            "{formula}"
        );
        n_valid += usize::from(is_valid);

        let with_wrong_atoms = kernel.decide(leaf, &BTreeSet::new(), &BTreeSet::new(), &WrongAtoms);
        assert!(is_valid || with_wrong_atoms == Ok(false), "{formula}");
    }
    assert!(n_valid > 50, "only {n_valid} formulas are valid");
}

#[test]
fn temporal_logic_follows_a_long_chain_of_fair_steps() {
    const N_STEPS: usize = 24;

    for unfair in [None, Some(N_STEPS / 2)] {
        let moves =
            (0..N_STEPS).map(|at| format!(r"[](([]TRUE /\ x = {at}) => (x' = {at} \/ x' = {}))", at + 1));
        let leaves = (0..N_STEPS).filter(|at| Some(*at) != unfair).map(|at| format!("[]<>(x # {at})"));
        let premises = moves.chain(leaves).collect::<Vec<_>>().join(r" /\ ");

        let module = written_example(&format!("VARIABLE x\nTHEOREM {premises} => (x = 0 ~> x = {N_STEPS})"));
        let (pool, leaf) = (usual_pool(), module.proofs.leaves.ids().next().expect("a leaf"));
        let result = Proofs::new(&module, &pool, &Selective).decide(
            leaf,
            &BTreeSet::new(),
            &BTreeSet::new(),
            &ConnectedFirst,
        );
        assert_eq!(result, Ok(unfair.is_none()));
    }
}
