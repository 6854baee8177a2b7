//! States that an index of a sequence is in its domain, so that hypotheses about `DOMAIN s` are instantiated.
//!
//! Rewriting turns the goal's `i \in DOMAIN s` into `1 =< i /\ i =< Len(s)`, but the only trigger of a hypothesis
//! such as `\A i \in DOMAIN s : \E Q : ...` is that membership. The facts are true of every sequence.

use indexmap::IndexSet;
use lang::sort::Sort;
use lang::typed::alpha::AlphaEquivalent;
use lang::typed::{Comparison, Expr, ExprKind as K};

use super::{Lowering, Polarity};
use crate::expr;
use crate::lower::clauses::Labeled;
use crate::obligation::Obligation;

/// The maximum number of facts.
const MAX_INDICES: usize = 6;

impl Lowering<'_> {
    /// Adds the fact for each `i =< Len(s)` in the hypotheses of tier 0, if some hypothesis ranges over the domain
    /// of a function on numbers.
    pub(in crate::lower) fn state_indices(&mut self, obligation: &Obligation, into: &mut Vec<Labeled>) {
        let is_index_set =
            |set: &Expr| matches!(set.kind, K::Domain(_)) && set.sort == Sort::Set(Sort::Int.into());
        let mut has_indices = |e: &Expr| e.binders().iter().flat_map(|it| &it.domain).any(is_index_set);
        if !self.has_lengths
            || !obligation.hypotheses.iter().any(|it| expr::any(&it.formula, &mut has_indices))
        {
            return;
        }
        let mut facts = IndexSet::new();
        for hypothesis in obligation.hypotheses.iter().filter(|it| it.tier == 0) {
            collect_facts(&hypothesis.formula, &mut facts);
        }
        for AlphaEquivalent(fact) in facts.into_iter().take(MAX_INDICES) {
            into.push(Labeled::axiom("background:indices", 0, self.formula(&fact, Polarity::Asserted)));
        }
        self.flush(0, into);
    }
}

fn collect_facts(formula: &Expr, into: &mut IndexSet<AlphaEquivalent>) {
    if let K::Compare(Comparison::LessEqual, index, length) = &formula.kind
        && let (K::Local(_), K::Len(sequence)) = (&index.kind, &length.kind)
        && let Some(domain) = expr::domain(sequence)
    {
        let one = Expr::new(K::Int(1), Sort::Int, formula.span);
        let premises =
            [K::IsSequence(sequence.clone()), K::Compare(Comparison::LessEqual, one, index.clone())];
        let premises =
            premises.map(|kind| expr::formula(kind, formula.span)).into_iter().chain([formula.clone()]);
        into.insert(AlphaEquivalent(expr::implies(
            &expr::and(premises, formula.span),
            &expr::is_in(index, &domain),
        )));
    } else if formula.binders().is_empty() {
        formula.for_each_child(&mut |child| collect_facts(child, into));
    }
}
