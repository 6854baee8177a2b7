//! Rewrites a term to an equal one, by applying updated and constructed functions to arguments in their domains.

use indexmap::IndexMap;

use super::Simplifier;
use crate::binding::{bind, open, open_fresh, substitute};
use crate::logic::{apply, binary, equal, int, last_index, less, make, member, not, truth, unary};
use crate::smt::{open_all, tuple_length};
use crate::term::{Op, SetOp, Symbol, Term};

type Map<'a> = &'a dyn Fn(&mut Simplifier, &Term) -> Term;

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
                    let is_affected = has(set, Op::Except) && has(&simpler, Op::If);
                    unary(Op::Cardinality, if is_affected { set } else { &simpler })
                }
                (op, [domain, binder]) if matches!(binder.op, Op::Bind(_)) => this.bound(op, domain, binder),
                (op, args) => {
                    let args = args.iter().map(|it| this.simplified(it)).collect();
                    let term = make(op.clone(), args);
                    this.evaluated(&term).unwrap_or(term)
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
    fn conditional(&mut self, condition: &Term, [yes, no]: [&Term; 2], map: Map<'_>) -> Term {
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
        fn visit(this: &mut Simplifier, op: &Op, items: &[Term], map: Map<'_>, out: &mut Vec<Term>) {
            out.extend(items.first().map(|first| map(this, first)));
            if items.len() > 1 {
                let first = this.simplified(&items[0]);
                let undecided = if *op == Op::And { first } else { not(&first) };
                this.under(&undecided, |this| visit(this, op, &items[1..], map, out));
            }
        }
        let mut mapped = Vec::new();
        visit(self, op, items, &map, &mut mapped);
        make(op.clone(), mapped)
    }

    /// Simplifies a construct with a bound variable, whose body matters only for the members of its domain.
    fn bound(&mut self, op: &Op, domain: &Term, binder: &Term) -> Term {
        let (domain, (variable, body)) = (&self.simplified(domain), open_fresh(binder));
        let body = self.under(&member(&variable, domain), |it| it.simplified(&body));
        if *op == Op::Forall && body == truth(true) {
            body
        } else {
            binary(op.clone(), domain, &bind(&variable, &body))
        }
    }

    /// A term that equals one with simplified operands: arithmetic on literals, a sum whose offsets cancel, or a length.
    fn evaluated(&mut self, term: &Term) -> Option<Term> {
        let first = term.args.first()?;
        let operands: Vec<&Op> = term.args.iter().map(|it| &it.op).collect();
        let length = |this: &mut Self, items: &Term| this.simplified(&unary(Op::Len, items));
        match (&term.op, &operands[..]) {
            (Op::Arithmetic("+" | "-"), _) => match with_offset(term)? {
                (None, value) => Some(int(value)),
                (Some(rest), offset) => (offset == 0 && self.least(rest).is_some()).then(|| rest.clone()),
            },
            (Op::Less, [Op::Int(a), Op::Int(b)]) => Some(truth(a < b)),
            (Op::LessEqual, [Op::Int(a), Op::Int(b)]) => Some(truth(a <= b)),
            (Op::Len, [Op::Record(keys)]) => tuple_length(keys),
            (Op::Len, [Op::Except]) => Some(length(self, &first.args[0])),
            (Op::Len, [Op::If]) => {
                Some(self.conditional(&first.args[0], [&first.args[1], &first.args[2]], &length))
            }
            (Op::Len, [Op::Function]) => {
                let last = last_index(&first.args[0])?;
                let is_empty = if self.least(last)? >= Some(0) { truth(false) } else { less(last, &int(0)) };
                Some(make(Op::If, vec![is_empty, int(0), last.clone()]))
            }
            _ => None,
        }
    }
}

/// Splits a sum into at most one term and a number. They add up to it if that term is an integer.
fn with_offset(sum: &Term) -> Option<(Option<&Term>, i128)> {
    let (term, number) = match (&sum.op, &sum.args.iter().map(|it| &it.op).collect::<Vec<_>>()[..]) {
        (Op::Int(number), _) => return Some((None, *number)),
        (Op::Arithmetic("+"), [Op::Int(number), _]) => (&sum.args[1], *number),
        (Op::Arithmetic("+"), [_, Op::Int(number)]) => (&sum.args[0], *number),
        (Op::Arithmetic("-"), [_, Op::Int(number)]) => (&sum.args[0], number.checked_neg()?),
        _ => return Some((Some(sum), 0)),
    };
    with_offset(term).and_then(|(rest, offset)| Some((rest, offset.checked_add(number)?)))
}
