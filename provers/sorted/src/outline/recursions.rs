//! States what the prover knows of a recursive definition as the measures and the signatures of the kernel.

use confirm::outline::RecursionOutline;
use lang::sort::Sort;
use lang::typed::walk::any_reachable;
use lang::typed::{Expr, ExprKind, LocalId, OperatorId, Symbol};
use vcgen::expr;
use vcgen::obligation::Source;
use vcgen::print::{in_scope, source_lambda};
use vcgen::program::{Equation, Recursion};

use super::Reader;
use super::type_invariants::has_sort;
use crate::attempt::{Attempt, Finding};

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
        let start = format!("continuity:{name}@");
        self.attempts.values().any(|attempt| {
            matches!(&attempt.finding, Finding::Proved { core, .. } if core.iter().any(|it| it.starts_with(&start)))
        })
    }

    /// The guard of the equation, the conjunction of some postconditions, and the measure.
    fn signature(&self, id: OperatorId, postconditions: &[Expr], sorts: Sorts) -> Option<[String; 3]> {
        let (program, operator) = (&self.decomposition.program, &self.module.operators[id]);
        let recursion = program.recursion(id)?;
        let Equation { binders, guard, left, .. } = recursion.equations.last()?;
        let measure = recursion.measure.as_ref()?;
        let arguments: Vec<LocalId> = binders.iter().map(|it| it.local).collect();
        let typed = |name: &str, sort: &Sort| has_sort(self.module, name, sort, 0);

        let (params, guard) = in_scope(program, &operator.params, guard);
        let mut premises = vec![guard];
        let mut numbers = Vec::new();
        binders
            .iter()
            .filter_map(|it| it.domain.as_ref())
            .chain([measure])
            .for_each(|it| add_operands(it, &mut numbers));
        for number in
            numbers.iter().filter(|it| expr::free_locals(it).iter().all(|it| operator.params.contains(it)))
        {
            premises
                .extend(typed(&format!("({})", in_scope(program, &operator.params, number).1), &Sort::Int));
        }

        let result = program.fresh("result", left.sort.clone(), left.span);
        let promise = expr::and(postconditions.iter().cloned(), left.span);
        let promise = expr::replace(&promise, left, &program.local_expr(result));
        let (names, promise) = in_scope(program, &[&arguments[..], &[result]].concat(), &promise);
        let mut promises = vec![promise];
        if sorts == Sorts::All {
            let named = params.iter().zip(&operator.params);
            premises.extend(named.filter_map(|(name, param)| typed(name, &program.local(*param).sort)));
            premises.extend(self.variables_in(&operator.body).filter_map(|it| typed(&it.name, &it.sort)));
        }
        if sorts != Sorts::OfMeasure && (left.sort == Sort::Int || !postconditions.is_empty()) {
            promises.extend(typed(names.last()?, &left.sort));
        }
        Some([
            lambda(&params, &premises),
            lambda(&names, &promises),
            source_lambda(program, &arguments, measure),
        ])
    }

    /// The state variables that an expression reads.
    fn variables_in(&self, body: &Expr) -> impl Iterator<Item = &Symbol> {
        let is_read = move |variable| {
            any_reachable(
                self.module,
                [body],
                |it| matches!(it.kind, ExprKind::Variable(id, _) if id == variable),
            )
        };
        self.module.variables.iter_enumerated().filter(move |(id, _)| is_read(*id)).map(|(_, symbol)| symbol)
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

/// A conjunction as a formula of a certificate.
fn lambda(params: &[String], conjuncts: &[String]) -> String {
    let body = format!("({})", conjuncts.join(r") /\ ("));
    if params.is_empty() { body } else { format!("LAMBDA {} : {body}", params.join(", ")) }
}
