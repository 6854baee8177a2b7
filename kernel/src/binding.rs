//! Substitution in locally nameless terms (see [`crate::term`]): binding a variable, instantiating a binder,
//! replacing symbols, and priming.

use indexmap::IndexMap;
use lang::typed::Time;

use crate::logic::{make, truth};
use crate::term::{Level, Op, Term};

/// Rebuilds a term. `rule` gets each subterm with the number of binders above it, and may return its
/// replacement.
fn rewrite(term: &Term, rule: &dyn Fn(&Term, u32) -> Option<Term>) -> Term {
    type Done = IndexMap<(Term, u32), Term, rustc_hash::FxBuildHasher>;
    fn visit(term: &Term, depth: u32, rule: &dyn Fn(&Term, u32) -> Option<Term>, done: &mut Done) -> Term {
        if let Some(result) = rule(term, depth).or_else(|| done.get(&(term.clone(), depth)).cloned()) {
            return result;
        }
        let inner = depth + u32::from(matches!(term.op, Op::Bind(_)));
        let args: Vec<Term> = term.args.iter().map(|arg| visit(arg, inner, rule, done)).collect();
        let result = if args == term.args { term.clone() } else { make(term.op.clone(), args) };
        done.insert((term.clone(), depth), result.clone());
        result
    }
    visit(term, 0, rule, &mut Done::default())
}

/// Turns the constant `variable` into a bound variable of `body`.
pub(crate) fn bind(variable: &Term, body: &Term) -> Term {
    let body = rewrite(body, &|term, depth| {
        if term == variable {
            Some(Term::leaf(Op::Bound(depth)))
        } else {
            (!term.may_contain(variable)).then(|| term.clone())
        }
    });
    Term::new(Op::Bind(name_of(variable).into()), vec![body])
}

/// Instantiates a binder: returns the body of an [`Op::Bind`] with `value` for its variable. Both must be
/// closed, that is, without loose de Bruijn indices.
pub fn open(binder: &Term, value: &Term) -> Term {
    assert!(matches!(binder.op, Op::Bind(_)) && binder.n_loose == 0 && value.n_loose == 0);
    instantiate(binder, value)
}

/// Whether a predicate simplifies to `FALSE` for a closed value. The predicate may mention outer bound
/// variables.
pub(crate) fn is_false_of(predicate: &Term, value: &Term) -> bool {
    value.n_loose == 0 && instantiate(predicate, value) == truth(false)
}

/// Replaces the variable of a binder. The de Bruijn indices of outer variables stay as they are.
fn instantiate(binder: &Term, value: &Term) -> Term {
    rewrite(&binder.args[0], &|term, depth| match term.op {
        Op::Bound(index) if index == depth => Some(value.clone()),
        _ => (term.n_loose <= depth).then(|| term.clone()),
    })
}

/// Instantiates a binder with a fresh constant, and returns the constant and the body.
pub fn open_fresh(binder: &Term) -> (Term, Term) {
    let variable = Term::fresh(name_of(binder));
    let body = open(binder, &variable);
    (variable, body)
}

/// Rebuilds a closed term from its mapped operands, which are closed too.
pub(crate) fn map_operands(term: &Term, map: &mut dyn FnMut(&Term) -> Term) -> Term {
    let Op::Bind(_) = term.op else { return make(term.op.clone(), term.args.iter().map(map).collect()) };
    let (variable, body) = open_fresh(term);
    bind(&variable, &map(&body))
}

/// The name of a symbol or of a binder's variable.
pub(crate) fn name_of(term: &Term) -> &str {
    match &term.op {
        Op::Symbol(_, name) | Op::Bind(name) => name,
        _ => "",
    }
}

/// Replaces constants or state variables by closed values, simultaneously.
pub fn substitute(term: &Term, values: &IndexMap<Term, Term>) -> Term {
    rewrite(term, &|term, _| {
        if values.keys().any(|it| term.may_contain(it)) {
            values.get(term).cloned()
        } else {
            Some(term.clone())
        }
    })
}

/// Replaces the operator `old` by `new`, with the same arguments.
pub(crate) fn rename(term: &Term, old: &Op, new: &Op) -> Term {
    rewrite(term, &|term, _| {
        let args = term.args.iter().map(|arg| rename(arg, old, new));
        (term.op == *old).then(|| Term::new(new.clone(), args.collect()))
    })
}

/// The term in the next state. Variables that are primed already stay as they are.
pub(crate) fn prime(term: &Term) -> Term {
    rewrite(term, &|term, _| match term.op {
        Op::Variable(id, _) => Some(Term::leaf(Op::Variable(id, Time::Next))),
        _ => (term.level == Level::Constant).then(|| term.clone()),
    })
}
