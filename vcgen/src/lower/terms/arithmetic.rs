//! Arithmetic: division and remainder where TLA+ defines them, and exponentiation.
//!
//! Exponentiation is an uninterpreted function of base and exponent, with a few axioms that follow from its
//! TLA+ definition. `0 ^ 0` and negative exponents are unspecified.

use lang::sort::Sort;
use lang::typed::{Arithmetic, Expr, ExprKind};

use super::{Lowering, equal, implies, not};
use crate::vc::{ArithOp, Term, VcSort};

/// The symbol for exponentiation.
const POWER: &str = "^";

/// The symbol for a remainder whose divisor is not a literal.
const REMAINDER: &str = "%";

fn plain(op: ArithOp, left: Term, right: Term) -> Term {
    Term::Arith(op, Box::new(left), Box::new(right))
}

fn at_most(left: Term, right: Term) -> Term {
    Term::Le(Box::new(left), Box::new(right))
}

impl Lowering<'_> {
    /// Lowers an arithmetic operation. TLA+ defines `\div` and `%` only for positive divisors, where they
    /// agree with SMT-LIB.
    pub(super) fn arithmetic(&mut self, op: Arithmetic, left: &Expr, right: &Expr, e: &Expr) -> Term {
        let (a, b) = (self.one(left), self.one(right));
        let smt = match op {
            Arithmetic::Add => return plain(ArithOp::Add, a, b),
            Arithmetic::Subtract => return plain(ArithOp::Sub, a, b),
            Arithmetic::Multiply => return plain(ArithOp::Mul, a, b),
            Arithmetic::Power => {
                self.next_power(left, right);
                return self.power(&a, &b);
            }
            Arithmetic::Divide => ArithOp::Div,
            Arithmetic::Modulo => ArithOp::Mod,
        };
        let defined = Term::Lt(Box::new(Term::Int(0)), Box::new(b.clone()));
        let value = match (op, &right.kind) {
            (Arithmetic::Modulo, ExprKind::Int(_)) | (Arithmetic::Divide, _) => plain(smt, a, b),
            _ => self.remainder(a, b),
        };
        let unspecified = self.unspecified(e).into_iter().next().unwrap_or(Term::Int(0));
        Term::Ite(Box::new(defined), Box::new(value), Box::new(unspecified))
    }

    /// `a % b` for a positive, non-literal `b`. Solvers are weak on such remainders: showing that two are
    /// equal only if the numbers are equal or at least `b` apart needs nonlinear reasoning. So the remainder
    /// is an uninterpreted symbol that triggers a few axioms.
    fn remainder(&mut self, a: Term, b: Term) -> Term {
        if !self.symbols.has(REMAINDER) {
            let facts = self.remainders();
            self.axioms.push((format!("definition:{REMAINDER}"), facts));
        }
        let symbol = self.symbol(REMAINDER.to_owned(), vec![VcSort::Int; 2], VcSort::Int);
        Term::App(symbol, vec![a, b])
    }

    /// The axioms of remainders, for a positive `b`: `a % b` agrees with SMT-LIB, is in `0..b - 1`, and
    /// equals `a` if `a` is in that range. It differs for two numbers less than `b` apart, is unchanged for
    /// `a + b`, and is one more or 0 for `a + 1`.
    fn remainders(&mut self) -> Term {
        let symbol = self.symbol(REMAINDER.to_owned(), vec![VcSort::Int; 2], VcSort::Int);
        let of = |a: &Term, b: &Term| Term::App(symbol, vec![a.clone(), b.clone()]);
        let plus = |left: &Term, right: &Term| plain(ArithOp::Add, left.clone(), right.clone());
        let less = |left: &Term, right: &Term| Term::Lt(left.clone().into(), right.clone().into());
        let (zero, one) = (Term::Int(0), Term::Int(1));
        let mut names = |n: usize| {
            let vars: Vec<_> = (0..n).flat_map(|_| self.fresh_vars(&Sort::Int)).collect();
            let terms: Vec<Term> = vars.iter().map(|(id, _)| Term::Var(*id)).collect();
            (vars, terms)
        };
        let (single, terms) = names(2);
        let (a, b) = (&terms[0], &terms[1]);
        let rest = of(a, b);
        let alone = Term::And(vec![
            at_most(zero.clone(), rest.clone()),
            less(&rest, b),
            implies(
                Term::And(vec![at_most(zero.clone(), a.clone()), less(a, b)]),
                equal(rest.clone(), a.clone()),
            ),
            equal(rest, plain(ArithOp::Mod, a.clone(), b.clone())),
        ]);
        let alone = Self::quant(true, single, implies(less(&zero, b), alone));
        let (double, terms) = names(3);
        let (a, c, b) = (&terms[0], &terms[1], &terms[2]);
        let (first, second) = (of(a, b), of(c, b));
        let near = Term::And(vec![less(a, c), less(c, &plus(a, b))]);
        let is_last = equal(plus(&first, &one), b.clone());
        let next = Term::Ite(is_last.into(), zero.clone().into(), plus(&first, &one).into());
        let both = Term::And(vec![
            implies(near, not(equal(first.clone(), second.clone()))),
            implies(equal(c.clone(), plus(a, b)), equal(first, second.clone())),
            implies(equal(c.clone(), plus(a, &one)), equal(second, next)),
        ]);
        Term::And(vec![alone, Self::quant(true, double, implies(less(&zero, b), both))])
    }

    /// `base ^ exponent`.
    pub(super) fn power(&mut self, base: &Term, exponent: &Term) -> Term {
        if !self.symbols.has(POWER) {
            let fact = self.powers();
            self.axioms.push((format!("definition:{POWER}"), fact));
        }
        let symbol = self.symbol(POWER.to_owned(), vec![VcSort::Int; 2], VcSort::Int);
        Term::App(symbol, vec![base.clone(), exponent.clone()])
    }

    /// `b ^ 0 = 1` unless `b` is 0, `b ^ 1 = b`, and powers of positive numbers are positive.
    fn powers(&mut self) -> Term {
        let symbol = self.symbol(POWER.to_owned(), vec![VcSort::Int; 2], VcSort::Int);
        let mut vars = self.fresh_vars(&Sort::Int);
        vars.extend(self.fresh_vars(&Sort::Int));
        let terms: Vec<Term> = vars.iter().map(|(id, _)| Term::Var(*id)).collect();
        let [base, exponent] = terms.as_slice() else { return Term::Bool(true) };
        let power = Term::App(symbol, terms.clone());
        let is = |term: &Term, number| equal(term.clone(), Term::Int(number));
        let positive = vec![at_most(Term::Int(1), base.clone()), at_most(Term::Int(0), exponent.clone())];
        let facts = vec![
            implies(Term::And(vec![is(exponent, 0), not(is(base, 0))]), is(&power, 1)),
            implies(is(exponent, 1), equal(power.clone(), base.clone())),
            implies(Term::And(positive), at_most(Term::Int(1), power)),
        ];
        Self::quant(true, vars, Term::And(facts))
    }

    /// `b ^ (n + 1) = b * b ^ n` for a natural `n`, where `b` is not 0 or `n` is positive.
    fn next_power(&mut self, base: &Expr, exponent: &Expr) {
        let ExprKind::Arithmetic(Arithmetic::Add, left, right) = &exponent.kind else { return };
        let smaller = match (&left.kind, &right.kind) {
            (_, ExprKind::Int(1)) => left,
            (ExprKind::Int(1), _) => right,
            _ => return,
        };
        let whole = Expr::new(
            ExprKind::Arithmetic(Arithmetic::Power, base.clone(), exponent.clone()),
            Sort::Int,
            base.span,
        );
        let is_new = self.is_first(&whole);
        if !is_new {
            return;
        }
        let parameters = self.parameters(&whole);
        let saved = std::mem::take(&mut self.bound);
        let (vars, fact) = self.binding(&parameters, |this| {
            let (base, next, exponent) = (this.one(base), this.one(exponent), this.one(smaller));
            let (power, next) = (this.power(&base, &exponent), this.power(&base, &next));
            let is_zero = |term: &Term| equal(term.clone(), Term::Int(0));
            let defined = Term::And(vec![
                at_most(Term::Int(0), exponent.clone()),
                Term::Or(vec![not(is_zero(&base)), not(is_zero(&exponent))]),
            ]);
            implies(defined, equal(next, plain(ArithOp::Mul, base, power)))
        });
        self.bound = saved;
        self.axioms.push(("definition:next power".to_owned(), Self::quant(true, vars, fact)));
    }
}
