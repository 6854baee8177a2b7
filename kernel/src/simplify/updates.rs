//! Rewrites a term to an equal one, by applying updated and constructed functions to arguments in their
//! domains.

use indexmap::IndexMap;

use super::integers::Least;
use super::{Call, Simplifier};
use crate::binding::{bind, open, open_fresh, substitute};
use crate::logic::{apply, binary, equal, int, last_index, less, make, member, not, truth, unary};
use crate::rules::mentions;
use crate::smt::{called_body, tuple_length};
use crate::term::{Op, SetOp, Symbol, Term};

/// A function that is applied to the operands of a term, each under its own assumptions.
type Map<'a> = &'a dyn Fn(&mut Simplifier, &Term) -> Term;

impl Simplifier {
    /// An equal term, without labels and calls.
    ///
    /// - Premises: none.
    /// - Side conditions: none.
    /// - Conclusion: the result equals the term, or is equivalent to the formula.
    /// - Soundness: equals are substituted for equals. An operand is rewritten under a further assumption
    ///   only if it matters only where that is true; see [`Self::conditional`], [`Self::junction`] and
    ///   [`Self::with_binder`].
    pub(crate) fn simplified(&mut self, term: &Term) -> Term {
        if term.args.is_empty() {
            return term.clone();
        }
        self.remembered_term(Call::Simplified(term.clone()), term.clone(), |this| {
            let term = this.head(term);
            match (&term.op, &term.args[..]) {
                (Op::And | Op::Or, items) => this.junction(&term.op, items, Self::simplified),
                (Op::If, [condition, yes, no]) => this.conditional(condition, yes, no, &Self::simplified),
                (Op::Cardinality, [set]) if set.op == Op::Set(SetOp::Filter) => this.size_of_filter(set),
                (op, [domain, binder]) if matches!(binder.op, Op::Bind(_)) => {
                    this.with_binder(op, domain, binder)
                }
                (op, args) => {
                    let args = args.iter().map(|arg| this.simplified(arg)).collect();
                    let term = make(op.clone(), args);
                    this.evaluated(&term).unwrap_or(term)
                }
            }
        })
    }

    /// `Cardinality(filter)`, simplified unless that hides an update from the law for the size of a filter.
    fn size_of_filter(&mut self, filter: &Term) -> Term {
        let simpler = self.simplified(filter);
        let is_affected = mentions(filter, &Op::Except) && mentions(&simpler, &Op::If);
        unary(Op::Cardinality, if is_affected { filter } else { &simpler })
    }

    /// An equal term, whose root is reduced. Its operands may not be.
    pub(super) fn head(&mut self, term: &Term) -> Term {
        match (&term.op, &term.args[..]) {
            (Op::Label(_), [inner]) => self.head(inner),
            (Op::Call(_), _) => self.head(&called_body(term)),
            (Op::Apply, [function, argument]) => {
                let argument = self.simplified(argument);
                self.applied(function, &argument)
            }
            _ => term.clone(),
        }
    }

    /// The [`Self::head`] of `function[argument]`.
    ///
    /// - Premises: none.
    /// - Side conditions:
    ///   1. The argument is in the domain of an updated or constructed function.
    /// - Conclusion: `[f EXCEPT ![k] = v][x] = IF x = k THEN v ELSE f[x]`, and
    ///   `[y \in S |-> e(y)][x] = e(x)`. An application moves into both branches of a conditional.
    /// - Soundness: these are the definitions of TLA+, which say nothing about arguments outside the domain.
    pub(super) fn applied(&mut self, function: &Term, argument: &Term) -> Term {
        let call = Call::Applied { function: function.clone(), argument: argument.clone() };
        self.remembered_term(call, apply(function, argument), |this| {
            let function = this.head(function);
            match (&function.op, &function.args[..]) {
                (Op::If, [condition, yes, no]) => {
                    this.conditional(condition, yes, no, &|this, branch| this.applied(branch, argument))
                }
                // Here `apply` selects the field.
                (Op::Record(keys), _) if keys.contains(argument) => this.head(&apply(&function, argument)),
                // Side condition 1 must reduce to `TRUE`, since an equation cannot be conditional.
                (Op::Except | Op::Function, _) if this.in_domain(argument, &function) == truth(true) => {
                    this.inside_domain(&function, argument)
                }
                _ => apply(&function, argument),
            }
        })
    }

    /// The value of an updated or constructed function, if the argument is in its domain. The caller must
    /// ensure that.
    pub(super) fn inside_domain(&mut self, function: &Term, argument: &Term) -> Term {
        match &function.args[..] {
            [old, key, value] => {
                self.conditional(&equal(argument, key), value, &apply(old, argument), &Self::head)
            }
            args => self.head(&open(&args[1], argument)),
        }
    }

    /// A term that equals `IF condition THEN map(yes) ELSE map(no)`.
    ///
    /// - Premises: none.
    /// - Side conditions:
    ///   1. The first branch is mapped under the condition, and the second under its negation.
    ///   2. The conditional is dropped only if its condition is decided, if its branches are equal, or if it
    ///      is `IF x = k THEN e(k) ELSE e(x)`.
    /// - Conclusion: the result equals the conditional.
    /// - Soundness: each branch matters only in its case. Where `x = k`, the terms `e(k)` and `e(x)` are
    ///   equal.
    fn conditional(&mut self, condition: &Term, yes: &Term, no: &Term, map: Map<'_>) -> Term {
        let condition = self.simplified(condition);
        if self.is_known(&condition) {
            return map(self, yes);
        }
        if self.is_known(&not(&condition)) {
            return map(self, no);
        }

        // Side condition 1 holds by construction.
        let yes = self.under(&condition, |this| map(this, yes));
        let no = self.under(&not(&condition), |this| map(this, no));

        // Side condition 2 is checked here, and above for a decided condition.
        if yes == no || is_special_case(&condition, &yes, &no) {
            return no;
        }
        make(Op::If, vec![condition, yes, no])
    }

    /// Maps each operand of a conjunction or disjunction where those before it do not decide the result.
    ///
    /// - Premises: none.
    /// - Side conditions:
    ///   1. An operand is mapped under those before it in a conjunction, and under their negations in a
    ///      disjunction.
    /// - Conclusion: the result is equivalent to the junction if `map` keeps each operand equivalent, and
    ///   implies it if `map` strengthens each.
    /// - Soundness: `A /\ B` is equivalent to `A /\ (A => B)`, and `A \/ B` to `A \/ (~A /\ B)`.
    pub(super) fn junction(&mut self, op: &Op, items: &[Term], map: fn(&mut Self, &Term) -> Term) -> Term {
        let mut mapped = Vec::new();
        self.map_undecided(op, items, &map, &mut mapped);
        make(op.clone(), mapped)
    }

    /// Appends the mapped operands of [`Self::junction`] to a list.
    fn map_undecided(&mut self, op: &Op, items: &[Term], map: Map<'_>, mapped: &mut Vec<Term>) {
        let Some((first, rest)) = items.split_first() else { return };
        mapped.push(map(self, first));
        if rest.is_empty() {
            return;
        }
        // Side condition 1 of `junction` needs a formula equivalent to the operand, which the mapped one may
        // not be.
        let first = self.simplified(first);
        let undecided = if *op == Op::And { first } else { not(&first) };
        self.under(&undecided, |this| this.map_undecided(op, rest, map, mapped));
    }

    /// Simplifies a construct with a bound variable.
    ///
    /// - Premises: `x \in S => e(x) = d(x)`, for a fresh constant `x`.
    /// - Side conditions:
    ///   1. The construct is replaced by `TRUE` only if it is `\A`.
    /// - Conclusion: the constructs over `S` with the bodies `e` and `d` are equal.
    /// - Soundness: the body of a quantifier, set or function matters only for the members of its domain. The
    ///   same holds of `CHOOSE`, which is extensional in `x \in S /\ e(x)`.
    fn with_binder(&mut self, op: &Op, domain: &Term, binder: &Term) -> Term {
        let domain = self.simplified(domain);
        if let Some(parts) = self.with_last_apart(op, &domain, binder) {
            return parts;
        }
        let (variable, body) = open_fresh(binder);
        let body = self.under(&member(&variable, &domain), |this| this.simplified(&body));
        // Side condition 1 is needed because the domain may be empty.
        if *op == Op::Forall && body == truth(true) {
            return body;
        }
        binary(op.clone(), &domain, &bind(&variable, &body))
    }

    /// A term that equals one with simplified operands: arithmetic on literals, a sum whose offsets cancel,
    /// or a length.
    fn evaluated(&mut self, term: &Term) -> Option<Term> {
        let operands: Vec<&Op> = term.args.iter().map(|operand| &operand.op).collect();
        match (&term.op, &operands[..]) {
            (Op::Arithmetic("+" | "-"), _) => self.without_offsets(term),
            (Op::Less, [Op::Int(left), Op::Int(right)]) => Some(truth(left < right)),
            (Op::LessEqual, [Op::Int(left), Op::Int(right)]) => Some(truth(left <= right)),
            (Op::Len, [_]) => self.constructed_length(&term.args[0]),
            _ => None,
        }
    }

    /// The length of a constructed value.
    ///
    /// - Premises: none.
    /// - Side conditions:
    ///   1. A record has the keys of a tuple.
    ///   2. The domain of a function is `1..n` for an integer `n`.
    /// - Conclusion: a tuple has its number of items, and the function has the length
    ///   `IF n < 0 THEN 0 ELSE n`. An update keeps the length, and `Len` moves into both branches of a
    ///   conditional.
    /// - Soundness: `Len(s)` is `CHOOSE n \in Nat : DOMAIN s = 1..n`, and so depends only on the domain.
    fn constructed_length(&mut self, items: &Term) -> Option<Term> {
        match (&items.op, &items.args[..]) {
            // Side condition 1 is checked by `tuple_length`.
            (Op::Record(keys), _) => tuple_length(keys),
            (Op::Except, [old, ..]) => Some(self.length(old)),
            (Op::If, [condition, yes, no]) => Some(self.conditional(condition, yes, no, &Self::length)),
            (Op::Function, [indices, _]) => {
                // Side condition 2 is checked by `last_index` and `least`.
                let last = last_index(indices)?;
                let is_natural = self.least(last)? >= Least::Number(0);
                let is_negative = if is_natural { truth(false) } else { less(last, &int(0)) };
                Some(make(Op::If, vec![is_negative, int(0), last.clone()]))
            }
            _ => None,
        }
    }

    /// `Len(items)`, simplified.
    fn length(&mut self, items: &Term) -> Term {
        self.simplified(&unary(Op::Len, items))
    }
}

/// Whether the condition is `x = k` for a fresh constant `x`, and `special` is `general` with `k` in place of
/// `x`.
fn is_special_case(condition: &Term, special: &Term, general: &Term) -> bool {
    let (Op::Equal, [x, key]) = (&condition.op, &condition.args[..]) else { return false };
    matches!(x.op, Op::Symbol(Symbol::Fresh(_), _))
        && substitute(general, &IndexMap::from([(x.clone(), key.clone())])) == *special
}
