//! The rule for a fold: a recursive definition `F(p) == IF done THEN base ELSE step` that visits each element
//! of a set once, and whose step joins a piece for that element to `F(next)`.
//!
//! [`traversal`] recognizes how `p` is consumed, and [`join`] how the pieces are joined.

mod join;
mod replay;
mod traversal;

use indexmap::IndexMap;

use self::join::{Join, updated};
pub(crate) use self::replay::replay_laws;
use self::traversal::Traversal;
use super::selections::selection_laws;
use super::sums::sum_laws;
use super::{Part, Statement, mentions};
use crate::binding::{name_of, open_fresh, substitute};
use crate::logic::{
    and, apply, arithmetic, at_most, binary, forall, implies, int, is_integer, not, range, unary,
};
use crate::term::{Op, SetOp, Term};

/// The laws of the definition `call == body` with these parameters; none unless it is a fold.
///
/// # Premises
///
/// None: the rule has no goals. Each law is instead an implication from the fold's guard.
///
/// # Side conditions
///
/// 1. The body is `IF done THEN base ELSE step`, or has these branches the other way around. For one parameter
///    `p` and some term `next`, the test `done` and `next` are those of a [`Traversal`].
/// 2. In each of its cases, the step [joins](Join::piece) a piece to the call that has `next` for `p`, and all
///    other parameters unchanged. In an operator whose base is another parameter, the *accumulator*, each case may
///    instead be that call with the piece [added to the accumulator](updated).
/// 3. The piece has no recursive call and no accumulator, and mentions `p` only through the current item.
/// 4. The base has no recursive call, and does not mention `p`.
/// 5. The guard of the traversal has no recursive call and no accumulator.
/// 6. Pieces that are concatenated are joined on the side that keeps the elements in increasing order.
/// 7. For a function `f[p \in S] == ...`, the domain `S` does not mention `f`.
/// 8. For a function, the recursion ends within `S` from every member: `S` is `SUBSET T` for a finite `T`, or
///    a range of integers that `p` descends to its lower end.
/// 9. No other recursive definition that the body uses depends on this one. The caller checks this, in
///    `Checker::definition`.
///
/// # Conclusion
///
/// The laws of [sums](sum_laws) if the fold adds, or of [selections](selection_laws) if it concatenates.
///
/// # Soundness
///
/// Suppose that the guard holds and the set is finite. Each step removes one element and keeps the guard, and
/// `done` is true exactly when none is left. There is no other recursive call, so the recursion ends, and the
/// defining equation holds. The base and the piece of each element are the same at every depth, so by induction
/// the value joins the base and all pieces, which is all that the laws need. An accumulator holds the first base plus the
/// pieces so far, and the laws of sums assume that all these are integers. A function has its equation only if
/// that has a solution on the whole domain, which side condition 8 ensures. The definition holds in every state,
/// so the laws hold for all values of the state variables too.
pub(crate) fn fold_laws(call: &Term, params: &[Term], body: &Term, is_function: bool) -> Vec<Statement> {
    let recognize = |join| {
        if is_function {
            Fold::of_function(call, params, body, join)
        } else {
            params.iter().find_map(|param| Fold::recognize(&call.op, call, params, param, body, join))
        }
    };
    let groups = if let Some(fold) = recognize(Join::Add) {
        sum_laws(&fold)
    } else if let Some(fold) = recognize(Join::Append).or_else(|| recognize(Join::Prepend)) {
        selection_laws(&fold).unwrap_or_default()
    } else {
        Vec::new()
    };
    groups.into_iter().map(|laws| laws.into_statement(name_of(call))).collect()
}

/// The body `IF is_done THEN base ELSE step` of a recursion.
struct Branches<'a> {
    /// The test that ends it.
    is_done: Term,
    /// Its value then.
    base: &'a Term,
    /// Its value otherwise.
    step: &'a Term,
}

impl<'a> Branches<'a> {
    /// Reads a conditional whose branches may be the other way around. `operator` is that of the recursive definition.
    fn of(body: &'a Term, operator: &Op) -> Option<Self> {
        let (Op::If, [condition, then, otherwise]) = (&body.op, &body.args[..]) else { return None };
        Some(if mentions(then, operator) {
            Self { is_done: not(condition), base: otherwise, step: then }
        } else {
            Self { is_done: condition.clone(), base: then, step: otherwise }
        })
    }
}

/// A fold, in terms of its variables. If `guard` holds and `set` is finite, then `value` joins `base` and the
/// `piece` of each `element` of `set`.
#[derive(Clone)]
pub(super) struct Fold {
    /// The parameters of the definition, followed by the argument if it is a function.
    pub(super) variables: Vec<Term>,
    /// The elements that it visits.
    pub(super) set: Term,
    /// The recursive call with these variables as its arguments.
    pub(super) value: Term,
    /// The condition under which `value` has a defining equation, besides the finiteness of `set`.
    pub(super) guard: Term,
    /// The value for the empty set.
    pub(super) base: Term,
    /// The term that is joined for `element`.
    pub(super) piece: Term,
    /// The fresh constant that stands for any element in `piece`.
    pub(super) element: Term,
}

impl Fold {
    /// Matches `call == [x \in domain |-> value]` as a fold that traverses `x`.
    fn of_function(call: &Term, params: &[Term], body: &Term, join: Join) -> Option<Self> {
        let (Op::Function, [domain, value]) = (&body.op, &body.args[..]) else { return None };
        let (x, value) = open_fresh(value);
        let variables = [params, std::slice::from_ref(&x)].concat();
        let fold = Self::recognize(&call.op, &apply(call, &x), &variables, &x, &value, join)?;
        // Side condition 7: the domain is given before the function is.
        if mentions(domain, &call.op) {
            return None;
        }

        // Side condition 8: the form of the domain is checked here, and the rest joins the guard.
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
        let Branches { is_done, base, step } = Branches::of(body, operator)?;
        let element = Term::fresh("x");
        // This stands for the current item while the piece is checked, since the item may mention `param`.
        let placeholder = Term::fresh("item");
        let is_fixed = |term: &Term| !mentions(term, operator) && !term.subterms().contains(param);

        for next in step.subterms().into_iter().filter(|term| term.n_loose == 0) {
            // Side condition 1: any closed subterm of the step may turn out to be `next`.
            let Some(traversal) = Traversal::of(param, &is_done, &next, &element) else { continue };
            // Side condition 2: the call differs from `value` only in `param`.
            let call = replace(value, param, &next);
            let may_accumulate = join == Join::Add && value.op == *operator && variables.contains(base);
            let (piece, accumulator) = match join.piece(step, &call) {
                Some(piece) => (piece, None),
                None if may_accumulate
                    && let Some(piece) =
                        updated(step, &call, base).and_then(|sum| join.piece(&sum, base)) =>
                {
                    (piece, Some(base))
                }
                None => continue,
            };
            let piece = replace(&piece, &traversal.current, &placeholder);
            let changes = |term: &Term| accumulator.is_some_and(|it| term.subterms().contains(it));

            // Side conditions 3 and 4: the piece and the base are the same at every depth.
            let are_fixed = is_fixed(&piece) && !changes(&piece) && is_fixed(base);
            // Side condition 5: the bound of a count is not computed by the recursion.
            let has_plain_guard = !mentions(&traversal.guard, operator) && !changes(&traversal.guard);
            // Side condition 6: only addition may ignore the order.
            let keeps_order = join == Join::Add || traversal.side == Some(join);
            if are_fixed && has_plain_guard && keeps_order {
                return Some(Self {
                    variables: variables.to_vec(),
                    set: traversal.set,
                    value: value.clone(),
                    guard: traversal.guard,
                    base: base.clone(),
                    piece: replace(&piece, &placeholder, &traversal.item),
                    element,
                });
            }
        }
        None
    }

    /// A copy with fresh variables, which also replace the state variables. A law about two such copies
    /// compares any two calls, in any two states.
    pub(super) fn renamed(&self) -> Self {
        let renaming = any_call(&self.variables, &self.value);
        Self { variables: renaming.values().cloned().collect(), ..self.with(&renaming) }
    }

    /// The call with other values for some of its variables.
    pub(super) fn with(&self, values: &IndexMap<Term, Term>) -> Self {
        let rename = |term: &Term| substitute(term, values);
        Self {
            variables: self.variables.clone(),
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

/// Some laws of a fold, which a hint selects together.
pub(super) struct Laws {
    /// The first word of their name: `sum`, `order`, `product`, `parts`, `update`, `selection` or `replay`.
    pub(super) kind: &'static str,
    /// The laws, each made by [`law`].
    pub(super) formulas: Vec<Term>,
}

impl Laws {
    /// The laws as a statement without premises, named after their kind and the definition.
    fn into_statement(self, definition: &str) -> Statement {
        let part = |formula| Part { name: String::new(), is_always: false, formula };
        let conclusions = self.formulas.into_iter().map(part).collect();
        Statement { name: format!("{} {definition}", self.kind), conclusions, ..Statement::default() }
    }
}

/// A formula about some folds, for all values of their variables for which they are defined. Their values are
/// its trigger.
pub(super) fn law(folds: &[&Fold], are_defined: &Term, formula: Term) -> Term {
    let variables: Vec<Term> = folds.iter().flat_map(|fold| fold.variables.clone()).collect();
    let mut operands = vec![implies(are_defined, formula)];
    operands.extend(folds.iter().map(|fold| fold.value.clone()));
    forall(&variables, Term::new(Op::Trigger, operands))
}

/// A fresh variable for each of some variables of a call, and for each state variable that it reads.
fn any_call(variables: &[Term], call: &Term) -> IndexMap<Term, Term> {
    let of_state = call.subterms().into_iter().filter(|term| matches!(term.op, Op::Variable(..)));
    variables.iter().cloned().chain(of_state).map(|old| (old.clone(), Term::fresh(name_of(&old)))).collect()
}

/// Replaces each occurrence of the closed term `old`.
fn replace(term: &Term, old: &Term, new: &Term) -> Term {
    substitute(term, &IndexMap::from([(old.clone(), new.clone())]))
}
