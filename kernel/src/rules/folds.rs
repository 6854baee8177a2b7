//! The rule for a fold: a recursive definition `F(p) == IF done THEN base ELSE step` that visits each element of a set
//! once, and whose step joins a piece for that element to `F(next)`. It removes an arbitrary member from the set `p`,
//! counts `p` up or down to a bound, or takes the `Tail` of the sequence `p`, whose indices are then the set.
//!
//! Sound: if the set is finite, the recursion ends, and its value joins the base and all pieces. So it has the laws of
//! [sums](super::sums) or of [selections](super::selections). The definition holds in every state, so they hold for
//! all values of the state variables too.

use indexmap::IndexMap;

use super::selections::selection_laws;
use super::sums::sum_laws;
use super::{Part, Statement};
use crate::binding::{name_of, open, open_fresh, substitute};
use crate::logic::{
    and, apply, arithmetic, at_most, binary, binder, enumeration, equal, forall, implies, int, is_integer,
    is_sequence, make, member, not, range, sequence, truth, unary,
};
use crate::term::{Op, SetOp, Term};

/// A fold, in terms of its variables.
#[derive(Clone)]
pub(super) struct Fold {
    /// The parameters of the definition.
    pub(super) variables: Vec<Term>,
    pub(super) set: Term,
    /// The recursive call with these variables as its arguments.
    pub(super) value: Term,
    /// The condition under which `value` has a defining equation, besides the finiteness of `set`.
    pub(super) guard: Term,
    pub(super) base: Term,
    /// The term that is joined for `element`.
    pub(super) piece: Term,
    pub(super) element: Term,
}

/// How a step joins its piece to the result of its call.
#[derive(Clone, Copy, PartialEq)]
enum Join {
    Add,
    Append,
    Prepend,
}

/// The laws of the definition `call == body` with these parameters; none unless it is a fold.
pub(crate) fn fold_laws(call: &Term, params: &[Term], body: &Term, is_function: bool) -> Vec<Statement> {
    let recognize = |join| match (&body.op, &body.args[..]) {
        (Op::Function, [domain, value]) if is_function => {
            Fold::of_function(call, params, domain, value, join)
        }
        _ if is_function => None,
        _ => params.iter().find_map(|param| Fold::recognize(&call.op, call, params, param, body, join)),
    };
    let of_sum = recognize(Join::Add).map(|fold| Vec::from(sum_laws(&fold)));
    let laws =
        of_sum.or_else(|| selection_laws(&recognize(Join::Append).or_else(|| recognize(Join::Prepend))?));

    let statement = |(kind, laws): (&str, Vec<Term>)| {
        let part = |formula| Part { name: String::new(), is_always: false, formula };
        let conclusions = laws.into_iter().map(part).collect();
        Statement { name: format!("{kind} {}", name_of(call)), conclusions, ..Statement::default() }
    };
    laws.into_iter().flatten().map(statement).collect()
}

/// A formula about some folds, for all values of their variables for which they are defined.
pub(super) fn law(folds: &[&Fold], are_defined: &Term, formula: Term) -> Term {
    let variables: Vec<Term> = folds.iter().flat_map(|fold| fold.variables.clone()).collect();
    let triggers = folds.iter().map(|fold| fold.value.clone());
    let parts = [implies(are_defined, formula)].into_iter().chain(triggers);
    forall(&variables, Term::new(Op::Trigger, parts.collect()))
}

impl Fold {
    /// Matches `call[x \in domain] == value`, which is defined if the recursion ends within the whole domain:
    /// the subsets of a finite set, or a range at whose lower end it stops.
    fn of_function(call: &Term, params: &[Term], domain: &Term, value: &Term, join: Join) -> Option<Self> {
        let (x, body) = open_fresh(value);
        let variables = [params, std::slice::from_ref(&x)].concat();
        let fold = Self::recognize(&call.op, &apply(call, &x), &variables, &x, &body, join)?;
        if domain.subterms().iter().any(|it| it.op == call.op) {
            return None;
        }

        let is_inside = match (&domain.op, &domain.args[..]) {
            (Op::Set(SetOp::Powerset), [whole]) if fold.set == x => {
                and([unary(Op::IsFinite, whole), binary(Op::Subset, &x, whole)])
            }
            (Op::Set(SetOp::Range), [low, high]) if fold.set == range(&arithmetic("+", low, &int(1)), &x) => {
                and([is_integer(high), at_most(&x, high)])
            }
            _ => return None,
        };
        Some(Self { guard: and([is_inside, fold.guard]), ..fold })
    }

    /// Matches `value == body` as a fold that traverses `param`. `operator` is that of the recursive definition.
    fn recognize(
        operator: &Op,
        value: &Term,
        variables: &[Term],
        param: &Term,
        body: &Term,
        join: Join,
    ) -> Option<Self> {
        let (Op::If, [condition, then, otherwise]) = (&body.op, &body.args[..]) else { return None };
        let is_recursive = |term: &Term| term.subterms().iter().any(|it| it.op == *operator);
        let (is_done, base, step) = if is_recursive(then) {
            (not(condition), otherwise, then)
        } else {
            (condition.clone(), then, otherwise)
        };

        let (element, item) = (Term::fresh("x"), Term::fresh("item"));
        step.subterms().into_iter().filter(|it| it.n_loose == 0).find_map(|next| {
            let traversal = Traversal::of(param, &is_done, &next, &element)?;
            let piece = join.piece(step, &replace(value, param, &next))?;
            let piece = replace(&piece, &traversal.current, &item);

            let is_closed = |term: &Term| !is_recursive(term) && !term.subterms().contains(param);
            let keeps_order = join == Join::Add || traversal.side == Some(join);
            (keeps_order && is_closed(&piece) && is_closed(base) && !is_recursive(&traversal.guard)).then(
                || Self {
                    variables: variables.to_vec(),
                    set: traversal.set,
                    value: value.clone(),
                    guard: traversal.guard,
                    base: base.clone(),
                    piece: replace(&piece, &item, &traversal.item),
                    element: element.clone(),
                },
            )
        })
    }

    /// A copy with new variables, which also replace the state variables.
    pub(super) fn renamed(&self) -> Self {
        let of_state = self.value.subterms().into_iter().filter(|it| matches!(it.op, Op::Variable(..)));
        let old = self.variables.iter().cloned().chain(of_state);
        let renaming: IndexMap<Term, Term> = old.map(|it| (it.clone(), Term::fresh(name_of(&it)))).collect();
        let rename = |term: &Term| substitute(term, &renaming);
        Self {
            variables: renaming.values().cloned().collect(),
            set: rename(&self.set),
            value: rename(&self.value),
            guard: rename(&self.guard),
            base: rename(&self.base),
            piece: rename(&self.piece),
            element: self.element.clone(),
        }
    }

    /// A part of the piece, for an element.
    pub(super) fn at(&self, part: &Term, element: &Term) -> Term {
        replace(part, &self.element, element)
    }
}

impl Join {
    /// What `step` joins to `call`, in each of its cases.
    fn piece(self, step: &Term, call: &Term) -> Option<Term> {
        match (self, &step.op, &step.args[..]) {
            (Self::Add, ..) if step == call => Some(int(0)),
            _ if step == call => Some(sequence(&[])),
            (_, Op::If, [condition, then, otherwise]) => Some(make(
                Op::If,
                vec![condition.clone(), self.piece(then, call)?, self.piece(otherwise, call)?],
            )),
            (Self::Add, Op::Arithmetic("+"), [added, rest] | [rest, added]) if rest == call => {
                Some(added.clone())
            }
            (Self::Append | Self::Prepend, Op::Function, _) => {
                let mut parts = step.subterms().into_iter().filter(|it| it.n_loose == 0);
                let x = Term::fresh("x");
                let is_step =
                    |it: Term| it.args[0] == step.args[0] && open(&it.args[1], &x) == open(&step.args[1], &x);
                parts.find_map(|part| match self {
                    Self::Append if is_step(appended(call, &part)) => Some(sequence(&[part])),
                    Self::Append => is_step(concatenation(call, &part)).then_some(part),
                    Self::Prepend | Self::Add => is_step(concatenation(&part, call)).then_some(part),
                })
            }
            _ => None,
        }
    }
}

/// How a recursion consumes a parameter.
struct Traversal {
    /// The elements that are left, if `guard` holds.
    set: Term,
    guard: Term,
    /// The term of the body that denotes the current item, and the item of any element.
    current: Term,
    item: Term,
    /// The side on which a piece must be joined to keep the elements in increasing order, if they have one.
    side: Option<Join>,
}

impl Traversal {
    /// Matches a recursion that stops if `is_done`, and otherwise passes `next` for `param`.
    fn of(param: &Term, is_done: &Term, next: &Term, element: &Term) -> Option<Self> {
        let (one, item) = (int(1), element.clone());
        let tests = |term: &Term, end: &Term| [equal(term, end), equal(end, term)].contains(is_done);

        if next.op == Op::Set(SetOp::Difference) && next.args[1].op == Op::Set(SetOp::Singleton) {
            let current = next.args[1].args[0].clone();
            let is_traversal =
                next.args[0] == *param && is_any_member(&current, param) && tests(param, &enumeration(&[]));
            return is_traversal.then(|| Self {
                set: param.clone(),
                guard: truth(true),
                current,
                item,
                side: None,
            });
        }

        let length = unary(Op::Len, param);
        let empty = sequence(&[]);
        if next.op == Op::If && (tests(param, &empty) || tests(&length, &int(0))) {
            let (condition, tail) = (&next.args[0], &next.args[1]);
            let is_tail = *condition == not(&equal(param, &empty))
                && tail.op == Op::Function
                && tail.args[0] == range(&one, &arithmetic("-", &length, &one))
                && open(&tail.args[1], element) == apply(param, &arithmetic("+", element, &one));
            return is_tail.then(|| Self {
                set: range(&one, &length),
                guard: is_sequence(param),
                current: apply(param, &one),
                item: apply(param, element),
                side: Some(Join::Prepend),
            });
        }

        let bound = is_done.args.iter().find(|it| !it.subterms().contains(param))?;
        let (set, low, high, side) = if *next == arithmetic("-", param, &one)
            && (tests(param, bound) || *is_done == at_most(param, bound))
        {
            (range(&arithmetic("+", bound, &one), param), bound, param.clone(), Join::Append)
        } else if *next == arithmetic("+", param, &one) && *is_done == binary(Op::Less, bound, param) {
            (range(param, bound), param, arithmetic("+", bound, &one), Join::Prepend)
        } else {
            return None;
        };
        let guard = and([is_integer(param), is_integer(bound), at_most(low, &high)]);
        Some(Self { set, guard, current: param.clone(), item, side: Some(side) })
    }
}

/// `Append(front, item)`.
fn appended(front: &Term, item: &Term) -> Term {
    let last = arithmetic("+", &unary(Op::Len, front), &int(1));
    let value = |at: &Term| make(Op::If, vec![equal(at, &last), item.clone(), apply(front, at)]);
    binder(Op::Function, &range(&int(1), &last), value)
}

/// `front \o back`.
fn concatenation(front: &Term, back: &Term) -> Term {
    let middle = unary(Op::Len, front);
    binder(Op::Function, &range(&int(1), &arithmetic("+", &middle, &unary(Op::Len, back))), |at| {
        make(Op::If, vec![at_most(at, &middle), apply(front, at), apply(back, &arithmetic("-", at, &middle))])
    })
}

fn replace(term: &Term, old: &Term, new: &Term) -> Term {
    substitute(term, &IndexMap::from([(old.clone(), new.clone())]))
}

/// Whether a term is `CHOOSE x \in set : TRUE` or `CHOOSE x : x \in set`.
fn is_any_member(term: &Term, set: &Term) -> bool {
    if term.op != Op::Choose || term.n_loose > 0 {
        return false;
    }
    let (x, condition) = open_fresh(&term.args[1]);
    and([member(&x, &term.args[0]), condition]) == member(&x, set)
}
