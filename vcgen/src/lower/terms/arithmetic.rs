//! Arithmetic: division and remainder where TLA+ defines them, and exponentiation.
//!
//! Exponentiation, and the remainder for a divisor that is no literal, are uninterpreted functions with the laws of
//! `Laws.tla`. `0 ^ 0` and negative exponents are unspecified.

use lang::sort::Sort;
use lang::typed::{Arithmetic, Expr, ExprKind};

use super::Lowering;
use super::laws::Law;
use crate::decompose::tier::ALL;
use crate::lower::clauses::Labeled;
use crate::vc::{ArithOp, Term, VcSort};

/// The symbol for exponentiation.
const POWER: &str = "^";

/// The symbol for a remainder whose divisor is not a literal.
const REMAINDER: &str = "%";

fn plain(op: ArithOp, left: Term, right: Term) -> Term {
    Term::Arith(op, Box::new(left), Box::new(right))
}

impl Lowering<'_> {
    /// Lowers an arithmetic operation. TLA+ defines `\div` and `%` only for positive divisors, where they
    /// agree with SMT-LIB.
    pub(super) fn arithmetic(&mut self, op: Arithmetic, left: &Expr, right: &Expr, e: &Expr) -> Term {
        let (a, b) = (self.one(left), self.one(right));
        let smt = match op {
            Arithmetic::Add => return plain(ArithOp::Add, a, b),
            Arithmetic::Subtract => return plain(ArithOp::Sub, a, b),
            Arithmetic::Multiply => {
                self.notice_product(e);
                return plain(ArithOp::Mul, a, b);
            }
            Arithmetic::Power => {
                self.next_power(left, right);
                return self.with_laws(POWER, Law::Power, a, b);
            }
            Arithmetic::Divide => ArithOp::Div,
            Arithmetic::Modulo => ArithOp::Mod,
        };
        let defined = Term::Lt(Box::new(Term::Int(0)), Box::new(b.clone()));
        let value = match (op, &right.kind) {
            (Arithmetic::Modulo, ExprKind::Int(_)) | (Arithmetic::Divide, _) => plain(smt, a, b),
            // Solvers are weak on such remainders, which are nonlinear.
            _ => self.with_laws(REMAINDER, Law::Remainder, a, b),
        };

        // Each law says nothing of other divisors.
        if self.is_in_law {
            return value;
        }
        let unspecified = self.unspecified(e).into_iter().next().unwrap_or(Term::Int(0));
        Term::Ite(Box::new(defined), Box::new(value), Box::new(unspecified))
    }

    /// Applies an uninterpreted operator, and states its laws at the first use.
    fn with_laws(&mut self, name: &str, group: Law, left: Term, right: Term) -> Term {
        let is_new = !self.symbols.has(name);
        let symbol = self.symbol(name.to_owned(), vec![VcSort::Int; 2], VcSort::Int);
        if is_new {
            let laws = self.laws(group, &[], &[]);
            self.axioms.push((format!("definition:{name}"), Term::And(laws)));
        }
        Term::App(symbol, vec![left, right])
    }

    /// Adds the laws of remainders that few proofs need, in a late tier.
    pub(in crate::lower) fn state_remainders(&mut self, into: &mut Vec<Labeled>) {
        if self.symbols.has(REMAINDER) {
            let laws = self.laws(Law::RemainderArithmetic, &[], &[]);
            into.push(Labeled::axiom(format!("definition:{REMAINDER}"), ALL, Term::And(laws)));
        }
    }

    /// States the law for `b ^ (n + 1)`, if the exponent has this form.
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
        if self.is_in_law || !self.is_first(&whole) {
            return;
        }
        let parameters = self.parameters(&whole);
        let saved = std::mem::take(&mut self.bound);
        let (vars, laws) = self.binding(&parameters, |this| this.laws(Law::NextPower, &[], &[base, smaller]));
        self.bound = saved;
        self.axioms.push(("definition:next power".to_owned(), Self::quant(true, vars, Term::And(laws))));
    }
}
