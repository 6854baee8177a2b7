//! What a module states in addition while an invariant is inferred for it, and then with that invariant.

use audit::run::Run;
use infer::{Protocol, distinctness_assumption, fresh_name, used_names};
use lang::print_typed::expr as print;
use lang::typed::{Comparison, Expr, ExprKind, Module};
use problem::Problem;
use vcgen::expr::any_reachable;

#[derive(Default, PartialEq, Eq)]
pub(crate) struct Premises {
    /// That constants such as `None` are distinct from other values, unless a configuration says so.
    pub(crate) assumed: Option<String>,
    /// The name and the statement of each lemma.
    pub(crate) lemmas: Vec<(String, String)>,
}

impl Premises {
    pub(crate) fn of(problem: &Problem, module: &Module) -> Self {
        let assumed =
            distinctness_assumption(module).filter(|_| problem.model.is_none()).map(|it| print(module, &it));
        let Some(protocol) = Protocol::of_module(module) else { return Self { assumed, lemmas: Vec::new() } };

        let mut taken = used_names(module);
        let lemma = |set| {
            let [name, x, y] = ["AtMostOne", "x", "y"].map(|name| fresh_name(&mut taken, name));
            (name, format!(r"{} => [](\A {x}, {y} \in {} : {x} = {y})", protocol.name, print(module, set)))
        };
        Self {
            assumed,
            lemmas: protocol
                .claims
                .iter()
                .filter_map(|it| singleton_bound(module, &it.formula))
                .map(lemma)
                .collect(),
        }
    }

    /// Drops the lemmas that no proof of a run uses.
    pub(crate) fn used_in(mut self, run: &Run) -> Self {
        let verdicts = || run.proof.iter().flat_map(|proof| &proof.verdicts.theorems);
        self.lemmas.retain(|(name, _)| verdicts().any(|it| it.uses.contains(name)));
        self
    }
}

/// The set in `Cardinality(S) =< 1`, if its definition has a quantifier. The solver then fails to reason about its
/// members and its size at once, but succeeds with the lemma that any two members are equal.
fn singleton_bound<'e>(module: &Module, claim: &'e Expr) -> Option<&'e Expr> {
    let ExprKind::Compare(Comparison::LessEqual, size, bound) = &claim.kind else { return None };
    let (ExprKind::Cardinality(set), ExprKind::Int(1)) = (&size.kind, &bound.kind) else { return None };
    any_reachable(module, [set], |part| matches!(part.kind, ExprKind::Quantifier(..))).then_some(set)
}
