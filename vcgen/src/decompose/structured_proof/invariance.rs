//! Proves an invariant by following its structured proof. Such a proof typically states or cites
//! `Inv /\ [Next]_v => Inv'`, and ends with a step of temporal reasoning.
//!
//! Sound: this is the usual inductive invariance rule, with the same initiation and well-definedness
//! obligations. The consecution obligations for each branch and conjunct are replaced by one formula about
//! all steps of the specification, which may assume earlier invariants in both states.

use std::collections::BTreeSet;

use lang::steps::{Cited, Step, StepKind};
use lang::typed::{Expr, ExprKind};

use super::ProofTranslator;
use super::context::ProofContext;
use crate::decompose::Specification;
use crate::expr;
use crate::obligation::{Alternative, NodeId, ObligationIdx, ObligationKind, Source};

impl ProofTranslator<'_> {
    /// Returns the obligations that prove an invariant: consecution by the proof steps, and all others from
    /// the `automatic` induction.
    pub(super) fn prove_invariant(
        &mut self,
        specification: &Specification,
        invariant: &Expr,
        automatic: &Alternative,
        steps: &[Step<Expr>],
        node: NodeId,
    ) -> Vec<ObligationIdx> {
        let (program, span) = (self.program, invariant.span);
        let boxes = specification.next.iter().map(|(action, subscript)| {
            expr::formula(ExprKind::ActionBox(action.clone(), subscript.clone()), span)
        });
        let before = expr::and(boxes.chain([invariant.clone()]), span);
        let goal = expr::implies(&before, &expr::prime(program, invariant));
        let mut context = ProofContext::new(program);
        let mut cited = Cited::default();
        for step in steps {
            match step.kind {
                StepKind::Assert(n_assumed) => {
                    self.add_assertion(&mut context, step, n_assumed, None, node);
                    cited.facts.push(step.name.clone());
                }
                StepKind::Use => context.always_cite(&step.cited),
                StepKind::Qed => {
                    cited.facts.extend_from_slice(&step.cited.facts);
                    cited.defs.extend_from_slice(&step.cited.defs);
                }
                StepKind::Suffices(_)
                | StepKind::Case
                | StepKind::Have
                | StepKind::Take
                | StepKind::Witness
                | StepKind::Pick => {}
            }
        }
        for (known, sources) in self.library.stated_invariants(specification) {
            context.add(None, known, sources.to_vec());
        }
        context.add_primed();
        let cited = context.with_always_cited(&cited);
        let of_steps = self.prove_from_citations(&context, &goal, &cited, node);

        let all = &mut self.out.tree.obligations;
        let is_of_step = |idx: &&ObligationIdx| matches!(all[**idx].kind, ObligationKind::Consecution { .. });
        let replaced: BTreeSet<ObligationIdx> = automatic
            .conjuncts
            .iter()
            .flat_map(|item| &item.obligations)
            .filter(is_of_step)
            .copied()
            .collect();
        // Keep the dependencies of the replaced obligations: an earlier theorem may have proved the guards
        // well defined.
        let dependencies: BTreeSet<Source> =
            replaced.iter().flat_map(|idx| all[*idx].dependencies.clone()).collect();
        for item in &of_steps {
            all[*item].dependencies.extend(dependencies.iter().cloned());
        }
        automatic.all_obligations().filter(|idx| !replaced.contains(idx)).chain(of_steps).collect()
    }
}
