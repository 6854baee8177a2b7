//! Reorders and renames a verification condition. The result is logically equivalent, but may lead the solver
//! to a different search.
//!
//! Shuffled conditions are used only to measure proof stability; no verdict depends on them. Invariant: the
//! same seed gives the same condition.

use lang::ids::{Id, IdVec};
use rand_xoshiro::SplitMix64;
use rand_xoshiro::rand_core::{Rng, SeedableRng};
use vcgen::vc::{Quant, Symbol, SymbolId, Term, Vc, VcSort, VcSortId};

/// Permutes the sorts, symbols and hypotheses of `vc` according to `seed`, and renames the symbols and sorts.
/// Labels, stages (the planned solver calls) and the meaning of each hypothesis are unchanged.
#[must_use]
pub fn shuffled(vc: &Vc, seed: u64) -> Vc {
    let mut random = Random(SplitMix64::seed_from_u64(seed));
    let sorts = Permutation::new(vc.sorts.len(), &mut random);
    let symbols = Permutation::new(vc.symbols.len(), &mut random);
    let sort = |old: VcSort| match old {
        VcSort::Bool | VcSort::Int => old,
        VcSort::Uninterpreted(id) => VcSort::Uninterpreted(VcSortId::from_index(sorts.new_index(id.index()))),
    };
    let map = TermRenamer { sort: &sort, symbols: &symbols };
    let mut out = vc.clone();
    out.sorts = IdVec::new();
    for index in 0..vc.sorts.len() {
        out.sorts.push(format!("{}{index}", random.word()));
    }
    out.symbols = IdVec::new();
    for (index, old) in symbols.old.iter().enumerate() {
        let symbol = &vc.symbols[SymbolId::from_index(*old)];
        out.symbols.push(Symbol {
            name: format!("{}{index}", random.word()),
            args: symbol.args.iter().map(|arg| sort(*arg)).collect(),
            result: sort(symbol.result),
            kind: symbol.kind,
        });
    }
    let hypotheses = Permutation::new(vc.hypotheses.len(), &mut random);
    out.hypotheses = hypotheses.old.iter().map(|old| vc.hypotheses[*old].clone()).collect();
    for hypothesis in &mut out.hypotheses {
        hypothesis.formula = map.term(&hypothesis.formula);
    }
    out.goal = vc.goal.as_ref().map(|goal| map.term(goal));
    out
}

/// A permutation in both directions: the old index at each new index, and the new index of each old one.
struct Permutation {
    old: Vec<usize>,
    new: Vec<usize>,
}

impl Permutation {
    fn new(n: usize, random: &mut Random) -> Self {
        let mut old: Vec<usize> = (0..n).collect();
        for index in (1..n).rev() {
            old.swap(index, random.below(index + 1));
        }
        let mut new = vec![0; n];
        for (index, was) in old.iter().enumerate() {
            new[*was] = index;
        }
        Self { old, new }
    }

    /// The new index of `old`. An out-of-range index is unchanged, for the well-formedness check to report.
    fn new_index(&self, old: usize) -> usize {
        self.new.get(old).copied().unwrap_or(old)
    }
}

struct TermRenamer<'a> {
    sort: &'a dyn Fn(VcSort) -> VcSort,
    symbols: &'a Permutation,
}

impl TermRenamer<'_> {
    fn all(&self, terms: &[Term]) -> Vec<Term> {
        terms.iter().map(|term| self.term(term)).collect()
    }

    fn term(&self, term: &Term) -> Term {
        match term {
            Term::Bool(_) | Term::Int(_) | Term::Var(_) => term.clone(),
            Term::App(symbol, args) => {
                Term::App(SymbolId::from_index(self.symbols.new_index(symbol.index())), self.all(args))
            }
            Term::Not(inner) => Term::Not(Box::new(self.term(inner))),
            Term::And(items) => Term::And(self.all(items)),
            Term::Or(items) => Term::Or(self.all(items)),
            Term::Implies(a, b) => Term::Implies(Box::new(self.term(a)), Box::new(self.term(b))),
            Term::Eq(a, b) => Term::Eq(Box::new(self.term(a)), Box::new(self.term(b))),
            Term::Distinct(items) => Term::Distinct(self.all(items)),
            Term::Ite(a, b, c) => {
                Term::Ite(Box::new(self.term(a)), Box::new(self.term(b)), Box::new(self.term(c)))
            }
            Term::Arith(op, a, b) => Term::Arith(*op, Box::new(self.term(a)), Box::new(self.term(b))),
            Term::Lt(a, b) => Term::Lt(Box::new(self.term(a)), Box::new(self.term(b))),
            Term::Le(a, b) => Term::Le(Box::new(self.term(a)), Box::new(self.term(b))),
            Term::Quant(quant) => {
                let Quant { forall, vars, triggers, body, name } = &**quant;
                Term::Quant(Box::new(Quant {
                    forall: *forall,
                    vars: vars.iter().map(|(var, sort)| (*var, (self.sort)(*sort))).collect(),
                    triggers: triggers.iter().map(|trigger| self.all(trigger)).collect(),
                    body: self.term(body),
                    name: name.clone(),
                }))
            }
        }
    }
}

/// Random choices that depend only on the seed.
struct Random(SplitMix64);

impl Random {
    /// A number below `n`, which must not be zero.
    fn below(&mut self, n: usize) -> usize {
        usize::try_from(self.0.next_u64() % (n as u64)).unwrap_or(0)
    }

    /// A random four-letter name prefix.
    fn word(&mut self) -> String {
        let letters = b"abcdefghijklmnopqrstuvwxyz";
        (0..4).map(|_| char::from(letters[self.below(letters.len())])).chain(['!']).collect()
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::backend::{Answer, Backend, Limits};
    use crate::z3::Z3;
    use vcgen::vc::{LabeledHypothesis, Stage};

    /// `p(a)`, `a = b` and, if `is_proof`, `~p(b)`.
    fn condition(is_proof: bool) -> Vc {
        let mut vc = Vc::default();
        let sort = VcSort::Uninterpreted(vc.sorts.push("S".to_owned()));
        let mut symbol = |name: &str, args: Vec<VcSort>, result| {
            vc.symbols.push(Symbol::new(name.to_owned(), args, result))
        };
        let a = Term::App(symbol("a", Vec::new(), sort), Vec::new());
        let b = Term::App(symbol("b", Vec::new(), sort), Vec::new());
        let p = symbol("p", vec![sort], VcSort::Bool);
        let holds = |of: &Term| Term::App(p, vec![of.clone()]);
        let last = if is_proof { Term::Not(Box::new(holds(&b))) } else { holds(&b) };
        let formulas = [holds(&a), Term::Eq(Box::new(a.clone()), Box::new(b.clone())), last];
        for (number, formula) in formulas.into_iter().enumerate() {
            vc.hypotheses.push(LabeledHypothesis {
                label: format!("h{number}"),
                tier: 0,
                origin: vcgen::vc::Origin::Axiom,
                relevance: vcgen::vc::Relevance::Unrelated,
                formula,
            });
        }
        vc.stages = vec![Stage { tier: 0, rlimit: 0, mbqi: true, is_close: false, depth: None }];
        vc
    }

    #[test]
    fn a_shuffled_condition_has_the_same_answer() {
        for seed in 0..10 {
            for is_proof in [true, false] {
                let vc = shuffled(&condition(is_proof), seed);
                let mut z3 = Z3::new().unwrap();
                let answer = z3.check(&vc, &vc.stages[0], Limits::default()).unwrap().answer;
                assert_eq!(matches!(answer, Answer::Unsat { .. }), is_proof, "seed {seed}");
            }
        }
    }

    #[test]
    fn a_seed_decides_the_order_and_the_names() {
        let vc = condition(true);
        assert_eq!(shuffled(&vc, 1), shuffled(&vc, 1));
        assert_ne!(shuffled(&vc, 1), shuffled(&vc, 2));
        let names: std::collections::BTreeSet<String> =
            shuffled(&vc, 3).symbols.iter().map(|symbol| symbol.name.clone()).collect();
        assert_eq!(names.len(), vc.symbols.len());
    }
}
