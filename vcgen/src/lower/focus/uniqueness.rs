//! States uniqueness clauses with a function, so that they have linearly instead of quadratically many instances.
//!
//! `\A x, y : P(x) /\ P(y) /\ k(x) = k(y) => v(x) = v(y)`, as in "one message per ballot", becomes
//! `\A x : P(x) => v(x) = f(k(x))` for a fresh symbol `f`. Variables that both sides share are further keys.
//!
//! Soundness: in a model of the first formula, all `x` with `P(x)` and the same key have the same value, so `f`
//! can be interpreted as the map from that key to that value.

use std::collections::{BTreeMap, BTreeSet};

use crate::lower::subterms::{replace, variables_of};
use crate::vc::{Quant, Symbol, Term, VarId, Vc, VcSort};

/// Replaces every uniqueness clause of a VC.
pub(super) fn introduce_functions(vc: &mut Vc) {
    let mut hypotheses = std::mem::take(&mut vc.hypotheses);
    for hypothesis in &mut hypotheses {
        let Term::And(clauses) = &mut hypothesis.formula else { continue };
        for clause in clauses {
            if let Term::Quant(quant) = clause
                && let Some(found) = quant.triggers.iter().find_map(|it| Uniqueness::recognize(quant, it))
            {
                **quant = found.with_function(vc, quant);
            }
        }
    }
    vc.hypotheses = hypotheses;
}

/// The half of a uniqueness clause that is about `x`.
struct Uniqueness {
    trigger: Term,
    /// The disjuncts `~P(x)`.
    exceptions: Vec<Term>,
    keys: Vec<Term>,
    value: Term,
}

impl Uniqueness {
    /// Recognizes a clause by a trigger with one term for `x` and the same term for `y`.
    fn recognize(quant: &Quant, trigger: &[Term]) -> Option<Self> {
        let (true, [first, second], Term::Or(disjuncts)) = (quant.forall, trigger, &quant.body) else {
            return None;
        };
        let mut renaming = BTreeMap::new();
        pair_variables(first, second, &mut renaming)?;
        let shared: BTreeSet<VarId> = renaming.iter().filter(|(x, y)| x == y).map(|(x, _)| *x).collect();
        renaming.retain(|x, y| x != y);
        let seconds: BTreeSet<VarId> = renaming.values().copied().collect();
        // Each variable is an `x`, a `y` or shared, and the renaming is a bijection from the first to the second.
        if seconds.len() != renaming.len()
            || seconds.iter().any(|y| shared.contains(y) || renaming.contains_key(y))
            || 2 * seconds.len() + shared.len() != quant.vars.len()
        {
            return None;
        }
        let renaming: BTreeMap<VarId, Term> = renaming.into_iter().map(|(x, y)| (x, Term::Var(y))).collect();
        let is_of_first = |term: &Term| variables_of(term).iter().all(|id| !seconds.contains(id));
        // For `e(x) = e(y)`, the term `e(x)`.
        let equated = |formula: &Term| {
            let Term::Eq(left, right) = formula else { return None };
            let mut sides = [(left, right), (right, left)].into_iter();
            let found = sides.find(|(x, y)| is_of_first(x) && replace(x, &renaming) == ***y);
            found.map(|(x, _)| x.as_ref().clone())
        };
        let (exceptions, others): (Vec<Term>, Vec<Term>) = disjuncts.iter().cloned().partition(is_of_first);
        let renamed: Vec<Term> = exceptions.iter().map(|it| replace(it, &renaming)).collect();
        let (mut keys, mut values): (Vec<Term>, Vec<Term>) = (Vec::new(), Vec::new());
        for other in others.iter().filter(|it| !renamed.contains(it)) {
            match other {
                Term::Not(premise) => keys.push(equated(premise)?),
                conclusion => values.push(equated(conclusion)?),
            }
        }
        keys.extend(shared.into_iter().map(Term::Var));
        let [value] = <[Term; 1]>::try_from(values).ok()?;
        Some(Self { trigger: first.clone(), exceptions, keys, value })
    }

    /// The clause that replaces `original`, whose function is declared in `vc`.
    fn with_function(self, vc: &mut Vc, original: &Quant) -> Quant {
        let Self { trigger, exceptions: mut disjuncts, keys, value } = self;
        let args = keys.iter().map(|key| sort_of(vc, original, key)).collect();
        let result = sort_of(vc, original, &value);
        let name = format!("unique!{}", vc.symbols.len());
        let function = vc.symbols.push(Symbol::new(name, args, result));
        disjuncts.push(Term::Eq(value.into(), Term::App(function, keys).into()));
        let used = variables_of(&trigger);
        Quant {
            forall: true,
            vars: original.vars.iter().copied().filter(|(id, _)| used.contains(id)).collect(),
            triggers: vec![vec![trigger]],
            body: Term::Or(disjuncts),
            name: original.name.clone(),
        }
    }
}

/// Maps each variable of `first` to the variable in its place in `second`, if the terms are otherwise equal.
fn pair_variables(first: &Term, second: &Term, pairs: &mut BTreeMap<VarId, VarId>) -> Option<()> {
    match (first, second) {
        (Term::Var(x), Term::Var(y)) => (pairs.entry(*x).or_insert(*y) == y).then_some(()),
        (Term::App(f, xs), Term::App(g, ys)) if f == g => {
            xs.iter().zip(ys).try_for_each(|(x, y)| pair_variables(x, y, pairs))
        }
        _ => (first == second && variables_of(first).is_empty()).then_some(()),
    }
}

/// The sort of a term in the body of a quantifier.
fn sort_of(vc: &Vc, quant: &Quant, term: &Term) -> VcSort {
    match term {
        Term::Var(id) => quant.vars.iter().find(|it| it.0 == *id).map_or(VcSort::Bool, |(_, sort)| *sort),
        Term::App(symbol, _) => vc.symbols[*symbol].result,
        Term::Ite(_, then, _) => sort_of(vc, quant, then),
        Term::Int(_) | Term::Arith(..) => VcSort::Int,
        Term::Bool(_)
        | Term::Not(_)
        | Term::And(_)
        | Term::Or(_)
        | Term::Implies(..)
        | Term::Eq(..)
        | Term::Distinct(_)
        | Term::Lt(..)
        | Term::Le(..)
        | Term::Quant(_) => VcSort::Bool,
    }
}
