//! The definitions of the TLA+ constructors of sets, functions and records, and of `CHOOSE`, as rewrite rules
//! and as axioms for the SMT encoding.

use std::rc::Rc;

use indexmap::IndexSet;

use super::{Encoding, laws};
use crate::binding::{name_of, open};
use crate::logic::{
    and, apply, binary, binder, bounded_sequences, cases, domain, enumeration, equal, forall, implies, int,
    is_integer, is_natural, last_index, listed, make, member, not, or, triggered, truth, unary,
};
use crate::term::{Op, SetOp, Symbol, Term};

/// A quantifier over a literal range `a..b` of at most this many numbers is expanded to a conjunction.
const MAX_ENUMERATED: i128 = 8;

/// Expands `x \in set` by the definition of the set's constructor; `None` if it has none. `is_positive`
/// selects between equivalent forms, for a hypothesis or for a goal. The encoder handles `Nat`, `Int` and
/// `STRING`.
pub(super) fn membership(x: &Term, set: &Term, is_positive: bool) -> Option<Term> {
    let args = &set.args;
    let kind = match &set.op {
        Op::If => return Some(cases(&args[0], member(x, &args[1]), member(x, &args[2]))),
        Op::Set(kind) => kind,
        _ => return None,
    };
    let is_function = |from: &Term, to: &Term| {
        let values = binder(Op::Forall, from, |y| member(&apply(x, y), to));
        and([unary(Op::IsFunction, x), equal(&domain(x), from), values])
    };
    Some(match kind {
        SetOp::Nat | SetOp::Int | SetOp::Strings => return None,
        SetOp::Empty => truth(false),
        SetOp::Singleton => equal(x, &args[0]),
        SetOp::Union => or([member(x, &args[0]), member(x, &args[1])]),
        SetOp::Intersection => and([member(x, &args[0]), member(x, &args[1])]),
        SetOp::Difference => and([member(x, &args[0]), not(&member(x, &args[1]))]),
        SetOp::Filter => and([member(x, &args[0]), open(&args[1], x)]),
        SetOp::Image => binder(Op::Exists, &args[0], |y| equal(x, &open(&args[1], y))),
        SetOp::BigUnion => {
            let as_sequence = bounded_sequences(set).filter(|_| is_positive).map(|it| member(x, &it));
            and([binder(Op::Exists, &args[0], |part| member(x, part)), and(as_sequence)])
        }
        SetOp::Powerset => binary(Op::Subset, x, &args[0]),
        SetOp::Range => {
            let bounds = [binary(Op::LessEqual, &args[0], x), binary(Op::LessEqual, x, &args[1])];
            and([member(x, &Term::leaf(Op::Set(SetOp::Int))), and(bounds)])
        }
        SetOp::Functions => is_function(&args[0], &args[1]),
        SetOp::Sequences => {
            let length = unary(Op::Len, x);
            and([is_natural(&length), is_function(&one_to(&length), &args[0])])
        }
        SetOp::Records(keys) => {
            let fields = and(keys.iter().zip(args).map(|(key, set)| member(&apply(x, key), set)));
            let has_keys = match &x.op {
                Op::Record(field_names) if field_names == keys => truth(true),
                Op::Record(field_names)
                    if field_names.iter().chain(keys.iter()).all(|it| matches!(it.op, Op::Str(_))) =>
                {
                    truth(false)
                }
                _ if is_positive => {
                    equal(x, &make(Op::Record(keys.clone()), keys.iter().map(|it| apply(x, it)).collect()))
                }
                _ => and([unary(Op::IsFunction, x), equal(&domain(x), &key_set(keys))]),
            };
            and([has_keys, fields])
        }
    })
}

/// Expands `\A x \in set : body(x)` by the definition of the set's constructor; `None` if no rule applies.
/// For example, a quantifier over `S \cup T` becomes one over `S` and one over `T`.
pub(crate) fn instances(set: &Term, body: &dyn Fn(&Term) -> Term) -> Option<Term> {
    let args = &set.args;
    let over = |set: &Term| binder(Op::Forall, set, body);
    let filtered =
        |test: &dyn Fn(&Term) -> Term| binder(Op::Forall, &args[0], |x| implies(&test(x), body(x)));
    Some(match &set.op {
        Op::If => and([implies(&args[0], over(&args[1])), or([args[0].clone(), over(&args[2])])]),
        Op::Set(SetOp::Empty) => truth(true),
        Op::Set(SetOp::Singleton) => body(&args[0]),
        Op::Set(SetOp::Union) => and([over(&args[0]), over(&args[1])]),
        Op::Set(SetOp::Intersection) => filtered(&|x| member(x, &args[1])),
        Op::Set(SetOp::Difference) => filtered(&|x| not(&member(x, &args[1]))),
        Op::Set(SetOp::Filter) => filtered(&|x| open(&args[1], x)),
        Op::Set(SetOp::Image) => binder(Op::Forall, &args[0], |x| body(&open(&args[1], x))),
        Op::Set(SetOp::BigUnion) => binder(Op::Forall, &args[0], over),
        Op::Set(SetOp::Range) => match (&args[0].op, &args[1].op) {
            (Op::Int(low), Op::Int(high)) if high.saturating_sub(*low) < MAX_ENUMERATED => {
                and((*low..=*high).map(|value| body(&int(value))))
            }
            _ => return None,
        },
        _ => return None,
    })
}

/// The defining axiom of a value or predicate that the encoding replaces with an uninterpreted symbol, for
/// all values of the quantified variables in it. The encoding may add the formulas of [`super::laws`].
pub(super) fn axiom(term: &Term, encoding: Encoding) -> Term {
    let named = &Term::new(Op::Opaque, vec![term.clone()]);
    let args = &term.args;
    let anything = &Term::leaf(Op::Anything);
    let is_function = |over: &Term| and([unary(Op::IsFunction, named), equal(&domain(named), over)]);
    let definition = match &term.op {
        Op::Call(_) => return predicate_axiom(term),
        Op::Shared => return equal(&args[0], term),
        Op::Set(_) => {
            let direction = |from: &Term, to: &Term| {
                binder(Op::Forall, anything, |x| {
                    triggered(&member(x, named), implies(&member(x, from), member(x, to)))
                })
            };
            // The last two conjuncts follow from the others, and produce terms for other triggers.
            let elements = instances(term, &|x| member(x, named)).filter(|_| !is_power(term));
            and([
                direction(named, term),
                direction(term, named),
                and(elements),
                binary(Op::Subset, named, named),
                and(encoding.has_finiteness.then(|| match strings(term).filter(|_| encoding.shares) {
                    Some(all) => laws::size_on_demand(named, all.len()),
                    None => laws::finiteness(term, named),
                })),
            ])
        }
        Op::If => cases(&args[0], equal(named, &args[1]), equal(named, &args[2])),
        Op::Choose => {
            let law = laws::has_extreme(term).or_else(|| laws::has_subset(term));
            let has_witness = match law.filter(|_| encoding.has_laws) {
                Some(condition) => condition,
                None if is_outside_a_set(term) => truth(true),
                None => make(Op::Exists, args.clone()),
            };
            implies(&has_witness, laws::is_chosen(term, named))
        }
        Op::Function => {
            let value = |x: &Term| {
                let result = apply(named, x);
                triggered(&result, implies(&member(x, &args[0]), equal(&result, &open(&args[1], x))))
            };
            let length =
                last_index(&args[0]).map(|n| implies(&is_natural(n), equal(&unary(Op::Len, named), n)));
            and([is_function(&args[0]), binder(Op::Forall, anything, value), and(length)])
        }
        Op::Record(keys) => {
            let fields = and(keys.iter().zip(args).map(|(key, value)| equal(&apply(named, key), value)));
            let length = tuple_length(keys).map(|length| equal(&unary(Op::Len, named), &length));
            and([is_function(&key_set(keys)), fields, and(length)])
        }
        // The encoder turns `term` into SMT arithmetic inside a comparison, and leaves `named` a symbol.
        Op::Arithmetic(name) if *name != "^" => {
            let divisor = (name.len() > 1).then(|| binary(Op::Less, &int(0), &args[1]));
            let value =
                [is_integer(named), binary(Op::LessEqual, named, term), binary(Op::LessEqual, term, named)];
            implies(&and(args.iter().map(is_integer).chain(divisor)), and(value))
        }
        _ => truth(true),
    };
    close(term, triggered(named, definition))
}

/// `\A variables : formula`, for the variables of SMT quantifiers that occur in `term`.
fn close(term: &Term, formula: Term) -> Term {
    let variables = term.subterms().into_iter().filter(|it| matches!(it.op, Op::Symbol(Symbol::Level(_), _)));
    forall(&variables.collect::<Vec<_>>(), formula)
}

/// The defining axiom of an unexpanded predicate, which is given as an [`Op::Call`] without arguments.
fn predicate_axiom(predicate: &Term) -> Term {
    let (params, body) = open_all(&predicate.args[0], |binder, _| Term::fresh(name_of(binder)));
    let call = Term::new(predicate.op.clone(), [&predicate.args[..], &params].concat());
    let directions = [implies(&call, body.clone()), implies(&body, call.clone())];
    let definition = and(directions.map(|direction| forall(&params, triggered(&call, direction))));
    // If the body equates a parameter with a term, repeat `body => call` without the trigger on the call, so
    // that the solver can derive calls that do not yet occur in the query.
    let fixes = |term: &Term| term.op == Op::Equal && term.args.iter().any(|side| params.contains(side));
    let is_derived = body.op == Op::Exists && body.subterms().iter().any(fixes);
    and([definition].into_iter().chain(is_derived.then(|| forall(&params, implies(&body, call)))))
}

/// Instantiates the nested binders of a predicate with the values that `value` gives for each binder and its
/// position. Returns those values and the body.
pub(crate) fn open_all(predicate: &Term, value: impl Fn(&Term, usize) -> Term) -> (Vec<Term>, Term) {
    let (mut values, mut body) = (Vec::new(), predicate.clone());
    while matches!(body.op, Op::Bind(_)) {
        values.push(value(&body, values.len()));
        body = open(&body, &values[values.len() - 1]);
    }
    (values, body)
}

/// Whether the term is `CHOOSE x : x \notin S`. No set contains every value, so this always has a witness.
fn is_outside_a_set(choice: &Term) -> bool {
    let body = &choice.args[1].args[0];
    choice.args[0].op == Op::Anything
        && body.op == Op::Not
        && matches!(&body.args[0].args[..], [x, set] if body.args[0].op == Op::In && x.op == Op::Bound(0) && set.n_loose == 0)
}

/// Whether the set is `SUBSET S`, `[S -> T]`, `Seq(S)`, `Nat` or `Int`, or is derived from one. Such sets are
/// too large for an axiom to enumerate their elements.
fn is_power(set: &Term) -> bool {
    match &set.op {
        Op::Set(SetOp::Filter | SetOp::Image | SetOp::Difference | SetOp::Intersection) => {
            is_power(&set.args[0])
        }
        op => matches!(
            op,
            Op::Set(SetOp::Powerset | SetOp::Functions | SetOp::Sequences | SetOp::Nat | SetOp::Int)
        ),
    }
}

/// The members of a set that lists only strings, such as the domain of a record.
pub(super) fn strings(set: &Term) -> Option<IndexSet<Term>> {
    listed(set).filter(|all| all.iter().all(|it| matches!(it.op, Op::Str(_)))).map(IndexSet::from_iter)
}

/// The length of a tuple with these keys; `None` for the field names of a record.
pub(crate) fn tuple_length(keys: &Rc<[Term]>) -> Option<Term> {
    keys.last().map_or(Some(int(0)), |last| matches!(last.op, Op::Int(_)).then(|| last.clone()))
}

fn key_set(keys: &Rc<[Term]>) -> Term {
    tuple_length(keys).map_or_else(|| enumeration(keys), |length| one_to(&length))
}

fn one_to(length: &Term) -> Term {
    binary(Op::Set(SetOp::Range), &int(1), length)
}
