//! Encodes values as terms of the sort `U`, and arithmetic as terms of the sort `Int`.

use indexmap::IndexSet;

use super::{Encoding, SHARED_SIZE, Walk, variable};
use crate::Result;
use crate::smt::definitions::{is_division, strings};
use crate::smt::tree::Smt;
use crate::term::{Op, SetOp, Symbol, Term};

impl Walk<'_> {
    /// Encodes some values, in order.
    pub(super) fn values(&mut self, terms: &[Term]) -> Result<Vec<Smt>> {
        terms.iter().map(|term| self.value(term)).collect()
    }

    /// Encodes a value. If the encoding shares values, a large one becomes a constant.
    ///
    /// - Premises: none.
    /// - Side conditions:
    ///   1. A shared value mentions no variable of an SMT quantifier.
    ///   2. It is not a [class](is_class).
    /// - Conclusion: the constant may be interpreted as the value.
    /// - Soundness: the term has one value, and identifies its constant.
    pub(super) fn value(&mut self, term: &Term) -> Result<Smt> {
        // Side condition 1 holds because a term with such a variable has no size.
        let is_large = term.size >= Some(SHARED_SIZE) && !matches!(term.op, Op::Opaque | Op::Shared);
        if !(is_large && self.encoder.encoding.shares) {
            return self.spelled_out(term);
        }
        // Side condition 2 is needed because the axiom of a class would claim that it is a set. A class that is
        // spelled out fails when its `Anything` is reached.
        if is_class(term) {
            return Err("a type that allows any value is used as a set".to_owned());
        }
        let constant = Term::new(Op::Shared, vec![term.clone()]);
        self.named.insert(constant.clone());
        Ok(Smt::Symbol(constant, [].into()))
    }

    /// Encodes a value by its operator. Each symbol means the operator that it stands for, on all values, and
    /// is constrained only by its axiom.
    fn spelled_out(&mut self, term: &Term) -> Result<Smt> {
        self.count()?;
        match &term.op {
            Op::Symbol(Symbol::Level(level), _) => Ok(Smt::Var(*level)),
            Op::Opaque => self.value(&term.args[0]),
            Op::Shared => self.spelled_out(&term.args[0]),
            Op::Bool(true) => Ok(Smt::builtin("tt", [])),
            Op::Bool(false) => Ok(Smt::builtin("ff", [])),
            Op::Apply => Ok(Smt::builtin("app", self.values(&term.args)?)),
            Op::Domain => Ok(Smt::builtin("dom", self.values(&term.args)?)),
            Op::Except => Ok(Smt::builtin("except", self.values(&term.args)?)),
            Op::Int(_) | Op::Str(_) | Op::Variable(..) | Op::Symbol(..) | Op::Len | Op::Cardinality => {
                self.symbol(term)
            }
            Op::If | Op::Choose | Op::Function | Op::Set(SetOp::Filter | SetOp::Image) => {
                let application = self.abstracted(term)?;
                self.named.insert(term.clone());
                Ok(application)
            }
            Op::Record(_) | Op::Arithmetic(_) | Op::Set(SetOp::Range) => {
                self.named.insert(generalized(term));
                self.symbol(term)
            }
            Op::Set(_) if self.encoder.encoding.shares && strings(term).is_some() => {
                // A list of strings is one constant, rather than a tree of unions that each need an axiom.
                self.named.insert(term.clone());
                Ok(Smt::Symbol(term.clone(), [].into()))
            }
            Op::Set(_) => {
                self.named.insert(term.clone());
                self.symbol(term)
            }
            _ => Err("a formula is used as a value in a way that no rule covers".to_owned()),
        }
    }

    /// The term's operator as an uninterpreted symbol, applied to the operands.
    pub(super) fn symbol(&mut self, term: &Term) -> Result<Smt> {
        Ok(Smt::Symbol(Term::leaf(term.op.clone()), self.values(&term.args)?.into()))
    }

    /// The term's [shape](Self::shape) as an uninterpreted symbol, applied to the closed values in it. Terms
    /// that differ only in those share the symbol, so equal subterms give equal terms by congruence.
    pub(super) fn abstracted(&mut self, term: &Term) -> Result<Smt> {
        let mut parts = Vec::new();
        let shape = self.shape(term, &mut parts)?;
        Ok(Smt::Symbol(shape, parts.into()))
    }

    /// Abstracts a term: replaces each maximal closed value inside it with a placeholder, and appends its
    /// encoding to `parts`. Labels and the names of bound variables have no meaning, and are removed.
    ///
    /// - Premises: none.
    /// - Side conditions:
    ///   1. A value that is replaced mentions no variable that the term binds.
    /// - Conclusion: the term is a function of its parts, which the shape determines.
    /// - Soundness: every constant, state variable and SMT variable is a closed value, and so is in a part.
    ///   The term has no temporal operator, so it depends only on the values of the parts.
    fn shape(&mut self, term: &Term, parts: &mut Vec<Smt>) -> Result<Term> {
        self.count()?;
        let mut args = Vec::new();
        for arg in term.args.iter().map(Term::unlabeled) {
            // Side condition 1 is checked here.
            if arg.n_loose == 0 && arg.is_value() {
                parts.push(self.value(arg)?);
                args.push(Term::leaf(Op::Opaque));
            } else {
                args.push(self.shape(arg, parts)?);
            }
        }
        let op = if matches!(term.op, Op::Bind(_)) { Op::Bind("".into()) } else { term.op.clone() };
        Ok(Term::new(op, args))
    }

    /// An integer term for a value.
    ///
    /// - Premises: the formulas that this adds to `guards`.
    /// - Side conditions:
    ///   1. Each operand that is not arithmetic has the guard that it is an integer.
    ///   2. Each divisor has the guard that it is positive.
    /// - Conclusion: the value is an integer, and the result is its number.
    /// - Soundness: TLA+ defines `\div` and `%` for positive divisors, where they agree with SMT-LIB. So do
    ///   `+`, `-` and `*` on all integers.
    pub(super) fn number(&mut self, term: &Term, guards: &mut Vec<Smt>) -> Result<Smt> {
        self.count()?;
        match term.op {
            Op::Int(value) => Ok(Smt::Number(value)),
            Op::Arithmetic(name @ ("+" | "-" | "*" | "div" | "mod")) if !self.is_left_to_axioms(term) => {
                let left = self.number(&term.args[0], guards)?;
                let right = self.number(&term.args[1], guards)?;
                // Side condition 2 is needed because SMT-LIB also defines division by a negative number.
                if is_division(&term.op) {
                    guards.push(Smt::builtin("<", [Smt::Number(0), right.clone()]));
                }
                Ok(Smt::builtin(name, [left, right]))
            }
            _ => {
                let value = self.value(term)?;
                // Side condition 1 is needed because `toint` is arbitrary on other values.
                guards.push(Smt::builtin("isint", [value.clone()]));
                Ok(Smt::builtin("toint", [value]))
            }
        }
    }

    /// Whether an operation would make arithmetic nonlinear, and has only axioms instead.
    fn is_left_to_axioms(&self, term: &Term) -> bool {
        let Encoding { has_laws, is_linear, .. } = self.encoder.encoding;
        let is_unknown = |position: usize| !term.args[position].is_literal();
        match term.op {
            Op::Arithmetic("mod") => (has_laws || is_linear) && is_unknown(1),
            Op::Arithmetic("div") => is_linear && is_unknown(1),
            Op::Arithmetic("*") => is_linear && is_unknown(0) && is_unknown(1),
            _ => false,
        }
    }
}

/// Whether set constructors build a term from [`Op::Anything`], as in `SUBSET [a : Anything]`. Membership in it
/// is a formula, but it may have too many members to be a set, and so is not a value.
fn is_class(term: &Term) -> bool {
    if !matches!(term.op, Op::Set(_)) {
        return false;
    }
    let mut sets = IndexSet::from([term]);
    let mut position = 0;
    while let Some(&set) = sets.get_index(position) {
        if set.args.iter().any(|operand| operand.op == Op::Anything) {
            return true;
        }
        sets.extend(set.args.iter().filter(|operand| matches!(operand.op, Op::Set(_))));
        position += 1;
    }
    false
}

/// The term with a variable for each operand, so that one axiom serves all operands. The literals of an
/// arithmetic operation stay, to keep it linear.
fn generalized(term: &Term) -> Term {
    let operands = term.args.iter().enumerate().map(|(position, operand)| match (&term.op, &operand.op) {
        (Op::Arithmetic(_), Op::Int(_)) => operand.clone(),
        _ => variable(position),
    });
    Term::new(term.op.clone(), operands.collect())
}
