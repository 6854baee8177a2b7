//! Shortens the list of implicit assumptions in a report, by leaving out those that the others imply.

use lang::typed::{Expr, Fact, FactKind, ImplicitAssumption, Module};
use sorted_prover::solving::Solving;
use sorted_prover::vacuity::solve::implies;
use vcgen::decompose::Decomposition;

/// The budget of one query, in resource units.
const BUDGET: u32 = 20_000;

/// The assumptions that do not follow from the others in the result. Of two equivalent ones, the later stays.
///
/// The solver takes the sorts of the constants for granted. They are among the assumptions only if `are_sorts_listed`,
/// which a proof without sorts does not ensure: there, `N >= 1` does not imply `N \in Nat`.
pub(crate) fn without_implied<'a>(
    decomposition: &Decomposition,
    are_sorts_listed: bool,
    assumptions: &[&'a ImplicitAssumption],
    solving: &Solving<'_>,
) -> Vec<&'a ImplicitAssumption> {
    let mut kept = assumptions.to_vec();
    for assumption in assumptions.iter().filter(|_| are_sorts_listed) {
        let others: Vec<&ImplicitAssumption> = kept.iter().copied().filter(|it| it != assumption).collect();
        if follows(decomposition, assumption, &others, solving) {
            kept = others;
        }
    }

    // Assumptions about sorts are compared by their form.
    kept.iter().copied().filter(|it| !kept.iter().any(|other| implies_sort(other, it))).collect()
}

/// Whether the solver derives an assumption from the others. Those about sorts are not facts, and are skipped.
fn follows(
    decomposition: &Decomposition,
    assumption: &ImplicitAssumption,
    others: &[&ImplicitAssumption],
    solving: &Solving<'_>,
) -> bool {
    let module = &decomposition.program.module;
    let premises: Vec<Expr> = others.iter().filter_map(|it| formula_of(module, it)).cloned().collect();
    let solving = Solving { rlimit: Some(BUDGET), ..*solving };

    !premises.is_empty()
        && formula_of(module, assumption)
            .is_some_and(|goal| implies(decomposition, &premises, goal, &solving) == Some(true))
}

/// The formula of an implicit assumption, unless it is about a sort.
pub(crate) fn formula_of<'m>(module: &'m Module, assumption: &ImplicitAssumption) -> Option<&'m Expr> {
    let is_it = |fact: &&Fact| fact.kind == FactKind::Assumption && fact.name == assumption.statement;
    module.facts.iter().find(is_it).map(|fact| &fact.statement)
}

/// An assumption without the name of the constant that it begins with.
pub(crate) fn predicate(assumed: &ImplicitAssumption) -> &str {
    assumed.statement.strip_prefix(assumed.name.as_str()).unwrap_or_default()
}

/// Whether an assumption is of the form `N = 3`.
pub(crate) fn fixes_value(assumed: &ImplicitAssumption) -> bool {
    predicate(assumed).strip_prefix(" = ").is_some_and(|number| number.parse::<i64>().is_ok())
}

/// Whether an assumption implies that a constant is a number or a set of numbers, which `weaker` states.
fn implies_sort(stronger: &ImplicitAssumption, weaker: &ImplicitAssumption) -> bool {
    stronger.name == weaker.name
        && match (predicate(stronger), predicate(weaker)) {
            (" \\in Nat", " \\in Int") | (" \\subseteq Nat", " \\subseteq Int") => true,
            (_, " \\in Int") => fixes_value(stronger),
            (stronger, " \\subseteq Int") => stronger.contains("..") && !stronger.contains("\\notin"),
            _ => false,
        }
}
