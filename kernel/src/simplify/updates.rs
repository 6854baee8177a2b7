//! Rewrites a term to an equal one, by applying updated and constructed functions to arguments in their domains.

use indexmap::IndexMap;

use super::Simplifier;
use crate::binding::{bind, open, open_fresh, substitute};
use crate::logic::{apply, binary, equal, int, make, member, not, truth, unary};
use crate::smt::{open_all, tuple_length};
use crate::term::{Op, SetOp, Symbol, Term};

impl Simplifier {
    /// An equal term, without labels and calls.
    pub(crate) fn simplified(&mut self, term: &Term) -> Term {
        if term.args.is_empty() {
            return term.clone();
        }
        self.remembered_term("simplified", [term, term], term.clone(), |this| {
            let term = this.head(term);
            match (&term.op, &term.args[..]) {
                (Op::And | Op::Or, items) => this.junction(&term.op, items, Self::simplified),
                (Op::If, [condition, yes, no]) => this.conditional(condition, [yes, no], &Self::simplified),
                // The law for the size of a filter needs to see an update that affects it.
                (Op::Cardinality, [set]) if set.op == Op::Set(SetOp::Filter) => {
                    let has = |set: &Term, op: Op| set.subterms().iter().any(|it| it.op == op);
                    let simpler = this.simplified(set);
                    unary(
                        Op::Cardinality,
                        if has(set, Op::Except) && has(&simpler, Op::If) { set } else { &simpler },
                    )
                }
                (_, [domain, binder]) if matches!(binder.op, Op::Bind(_)) => {
                    let domain = this.simplified(domain);
                    this.bound(&term.op, &domain, binder, Self::simplified)
                }
                (op, args) => {
                    let args = args.iter().map(|it| this.simplified(it)).collect();
                    evaluated(make(op.clone(), args))
                }
            }
        })
    }

    /// An equal term, whose root is reduced. Its operands may not be.
    pub(super) fn head(&mut self, term: &Term) -> Term {
        match (&term.op, &term.args[..]) {
            (Op::Label(_), [inner]) => self.head(inner),
            (Op::Call(_), args) => self.head(&open_all(&args[0], |_, at| args[at + 1].clone()).1),
            (Op::Apply, [function, argument]) => {
                let argument = self.simplified(argument);
                self.applied(function, &argument)
            }
            _ => term.clone(),
        }
    }

    /// The [`Self::head`] of `function[argument]`.
    fn applied(&mut self, function: &Term, argument: &Term) -> Term {
        self.remembered_term("applied", [function, argument], apply(function, argument), |this| {
            let function = this.head(function);
            match (&function.op, &function.args[..]) {
                (Op::If, [condition, yes, no]) => {
                    this.conditional(condition, [yes, no], &|this, it| this.applied(it, argument))
                }
                (Op::Record(keys), _) if keys.contains(argument) => this.head(&apply(&function, argument)),
                (Op::Except | Op::Function, _) if this.in_domain(argument, &function) == truth(true) => {
                    this.inside_domain(&function, argument)
                }
                _ => apply(&function, argument),
            }
        })
    }

    /// The value of an updated or constructed function, if the argument is in its domain.
    pub(super) fn inside_domain(&mut self, function: &Term, argument: &Term) -> Term {
        match &function.args[..] {
            [old, key, value] => {
                self.conditional(&equal(argument, key), [value, &apply(old, argument)], &Self::head)
            }
            args => self.head(&open(&args[1], argument)),
        }
    }

    /// `IF condition THEN map(yes) ELSE map(no)`.
    fn conditional(
        &mut self,
        condition: &Term,
        [yes, no]: [&Term; 2],
        map: &dyn Fn(&mut Self, &Term) -> Term,
    ) -> Term {
        let condition = self.simplified(condition);
        if self.is_known(&condition) {
            return map(self, yes);
        }
        if self.is_known(&not(&condition)) {
            return map(self, no);
        }

        let (yes, no) =
            (self.under(&condition, |it| map(it, yes)), self.under(&not(&condition), |it| map(it, no)));

        // `IF x = k THEN e(k) ELSE e(x)` is `e(x)`.
        let is_instance = condition.op == Op::Equal
            && matches!(condition.args[0].op, Op::Symbol(Symbol::Fresh(_), _))
            && substitute(&no, &IndexMap::from([(condition.args[0].clone(), condition.args[1].clone())]))
                == yes;
        if yes == no || is_instance { no } else { make(Op::If, vec![condition, yes, no]) }
    }

    /// Maps each operand of a conjunction or disjunction where those before it do not decide the result.
    pub(super) fn junction(&mut self, op: &Op, items: &[Term], map: fn(&mut Self, &Term) -> Term) -> Term {
        fn visit(
            this: &mut Simplifier,
            op: &Op,
            items: &[Term],
            map: fn(&mut Simplifier, &Term) -> Term,
            out: &mut Vec<Term>,
        ) {
            out.extend(items.first().map(|first| map(this, first)));
            if items.len() > 1 {
                let first = this.simplified(&items[0]);
                let undecided = if *op == Op::And { first } else { not(&first) };
                this.under(&undecided, |this| visit(this, op, &items[1..], map, out));
            }
        }
        let mut mapped = Vec::new();
        visit(self, op, items, map, &mut mapped);
        make(op.clone(), mapped)
    }

    /// Maps the body of a construct with a bound variable, for the members of its domain.
    pub(super) fn bound(
        &mut self,
        op: &Op,
        domain: &Term,
        binder: &Term,
        map: impl FnOnce(&mut Self, &Term) -> Term,
    ) -> Term {
        let (variable, body) = open_fresh(binder);
        let body = self.under(&member(&variable, domain), |it| map(it, &body));
        if *op == Op::Forall && body == truth(true) {
            body
        } else {
            binary(op.clone(), domain, &bind(&variable, &body))
        }
    }
}

/// Evaluates the root of a term if its operands are literals, and the lengths of tuples and updates.
fn evaluated(term: Term) -> Term {
    let operands: Vec<&Op> = term.args.iter().map(|it| &it.op).collect();
    let value = match (&term.op, &operands[..]) {
        (Op::Arithmetic("+"), [Op::Int(a), Op::Int(b)]) => a.checked_add(*b).map(int),
        (Op::Arithmetic("-"), [Op::Int(a), Op::Int(b)]) => a.checked_sub(*b).map(int),
        (Op::Less, [Op::Int(a), Op::Int(b)]) => Some(truth(a < b)),
        (Op::LessEqual, [Op::Int(a), Op::Int(b)]) => Some(truth(a <= b)),
        (Op::Len, [Op::Record(keys)]) => tuple_length(keys),
        (Op::Len, [Op::Except]) => Some(evaluated(unary(Op::Len, &term.args[0].args[0]))),
        _ => None,
    };
    value.unwrap_or(term)
}
