//! States what the prover knows of a recursive definition as the measures and the signatures of the kernel.

use std::collections::BTreeSet;

use confirm::outline::RecursionOutline;
use lang::sort::Sort;
use lang::typed::walk::visit_reachable;
use lang::typed::{Expr, ExprKind, LocalId, Operator, OperatorId, Symbol};
use untyped::recursion::lambda;
use vcgen::expr;
use vcgen::obligation::{ObligationKind, Source};
use vcgen::print::{in_scope, source_lambda};
use vcgen::program::{Equation, Recursion};

use super::Reader;
use super::type_invariants::has_sort;
use crate::attempt::Attempt;

/// Which of the prover's sorts a signature states. The kernel must prove them for each call.
#[derive(Clone, Copy, PartialEq, Eq)]
enum Sorts {
    /// That the operands of the measure and of the domain are numbers.
    OfMeasure,
    /// Also that the result is one. Without that, a bound on it says nothing to the kernel.
    Numbers,
    /// Those of all arguments, of the result, and of the variables that the definition reads.
    All,
}

impl Reader<'_> {
    pub(super) fn recursion(&self, id: OperatorId) -> RecursionOutline {
        let operator = &self.module.operators[id];
        let recursion = self.decomposition.program.recursion(id);
        let mut arguments = operator.params.clone();
        if let ExprKind::Function(binder, _) = &operator.body.kind {
            arguments.push(binder.local);
        }

        let mut measures = self.measures(&arguments);
        measures.extend(recursion.and_then(|it| self.guarded_measure(it)));
        let postconditions = recursion.map_or_default(|it| self.postconditions(it));
        let is_number =
            recursion.and_then(|it| it.equations.last()).is_some_and(|it| it.left.sort == Sort::Int);
        let levels = if is_number {
            &[Sorts::Numbers, Sorts::All, Sorts::OfMeasure][..]
        } else {
            &[Sorts::OfMeasure, Sorts::All]
        };
        let mut signatures: Vec<_> =
            levels.iter().filter_map(|it| self.signature(id, &postconditions, *it)).collect();
        signatures.dedup();
        RecursionOutline {
            name: operator.name.clone(),
            is_sum_over_set: recursion.is_some_and(Recursion::is_sum_over_set),
            measures,
            signatures,
            is_lemma_used: !postconditions.is_empty() || self.uses_continuity(&operator.name),
        }
    }

    /// The prover's measure, as a formula that is no number outside the guard.
    fn guarded_measure(&self, recursion: &Recursion) -> Option<String> {
        let Equation { binders, guard, .. } = recursion.equations.last()?;
        let measure = recursion.measure.as_ref()?;

        let names: Vec<LocalId> = binders.iter().map(|it| it.local).collect();
        let none = Expr::new(ExprKind::Bool(false), Sort::Int, measure.span);
        let guarded = Expr::new(ExprKind::If(guard.clone(), measure.clone(), none), Sort::Int, measure.span);
        Some(source_lambda(&self.decomposition.program, &names, &guarded))
    }

    /// The postconditions that the prover has needed and proved.
    fn postconditions(&self, recursion: &Recursion) -> Vec<Expr> {
        let is_proved = |source: &Source| {
            source.obligation().and_then(|idx| self.attempts.get(&idx)).is_some_and(Attempt::is_proved)
        };
        let proved = recursion.postconditions.iter().filter(|it| it.sources.iter().all(is_proved));
        proved.map(|it| it.formula.clone()).collect()
    }

    /// Whether some proof assumes that the predicate with this name stays true in a step.
    fn uses_continuity(&self, name: &str) -> bool {
        let obligations = &self.decomposition.tree.obligations;
        let mut used = self.attempts.keys().flat_map(|idx| self.continuity_lemmas(*idx));
        used.any(|idx| matches!(&obligations[idx].kind, ObligationKind::Continuity { operator, .. } if operator == name))
    }

    /// The guard of the equation, the conjunction of some postconditions, and the measure.
    fn signature(&self, id: OperatorId, postconditions: &[Expr], sorts: Sorts) -> Option<[String; 3]> {
        let program = &self.decomposition.program;
        let recursion = program.recursion(id)?;
        let equation = recursion.equations.last()?;
        let measure = recursion.measure.as_ref()?;
        let arguments: Vec<LocalId> = equation.binders.iter().map(|it| it.local).collect();

        let Equation { left, .. } = equation;
        let result = program.fresh("result", left.sort.clone(), left.span);
        let claim = expr::and(postconditions.iter().cloned(), left.span);
        let claim = expr::replace(&claim, left, &program.local_expr(result));
        let (names, claim) = in_scope(program, &[&arguments[..], &[result]].concat(), &claim);
        let mut claims = vec![claim];
        if sorts != Sorts::OfMeasure && (left.sort == Sort::Int || !postconditions.is_empty()) {
            claims.extend(has_sort(self.module, names.last()?, &left.sort, 0));
        }

        let precondition = self.precondition(&self.module.operators[id], equation, measure, sorts);
        Some([
            precondition,
            lambda(&names, &conjunction(&claims)),
            source_lambda(program, &arguments, measure),
        ])
    }

    /// The guard of an equation, with some sorts.
    fn precondition(&self, operator: &Operator, equation: &Equation, measure: &Expr, sorts: Sorts) -> String {
        let program = &self.decomposition.program;
        let typed = |value: &str, sort: &Sort| has_sort(self.module, value, sort, 0);
        let (names, guard) = in_scope(program, &operator.params, &equation.guard);
        let mut premises = vec![guard];

        let mut numbers = Vec::new();
        for term in equation.binders.iter().filter_map(|it| it.domain.as_ref()).chain([measure]) {
            add_operands(term, &mut numbers);
        }
        // The argument of a function is not in the scope of a precondition.
        numbers.retain(|number| expr::free_locals(number).iter().all(|it| operator.params.contains(it)));
        for number in &numbers {
            let (_, text) = in_scope(program, &operator.params, number);
            premises.extend(typed(&format!("({text})"), &Sort::Int));
        }

        if sorts == Sorts::All {
            let params = names.iter().zip(&operator.params);
            premises.extend(params.filter_map(|(name, param)| typed(name, &program.local(*param).sort)));
            premises.extend(self.variables_in(&operator.body).filter_map(|it| typed(&it.name, &it.sort)));
        }
        lambda(&names, &conjunction(&premises))
    }

    /// The state variables that an expression reads.
    fn variables_in(&self, body: &Expr) -> impl Iterator<Item = &Symbol> {
        let mut read = BTreeSet::new();
        visit_reachable(self.module, [body], |part| {
            if let ExprKind::Variable(id, _) = part.kind {
                read.insert(id);
            }
        });
        read.into_iter().map(|id| &self.module.variables[id])
    }
}

/// Appends the operands of a range or of arithmetic, other than literals and the sizes that a guard makes numbers.
fn add_operands(term: &Expr, operands: &mut Vec<Expr>) {
    if matches!(term.kind, ExprKind::Range(..) | ExprKind::Arithmetic(..) | ExprKind::Negate(_)) {
        term.for_each_child(&mut |child| add_operands(child, operands));
    } else if term.sort == Sort::Int && !matches!(term.kind, ExprKind::Int(_) | ExprKind::Cardinality(_)) {
        operands.push(term.clone());
    }
}

fn conjunction(conjuncts: &[String]) -> String {
    format!("({})", conjuncts.join(r") /\ ("))
}
