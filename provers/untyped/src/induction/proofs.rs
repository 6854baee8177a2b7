//! States an induction that the kernel has accepted in terms of the problem: its goals, and the facts that it uses.

use std::collections::BTreeSet;

use problem::Problem;
use problem::ledger::{Assumptions, Ledger};
use problem::proof::{Goal, GoalKind, Proof, UNTYPED, ignored_assumptions, ignored_part};
use untyped::ProvedGoal;

/// The proof of a theorem, which was `offered` some implicit assumptions.
///
/// The kernel names each premise. A name may be that of several facts, and then all count as used.
pub(super) fn proof(
    problem: &Problem,
    ledger: &Ledger,
    theorem: usize,
    offered: &Assumptions,
    induction: untyped::Proof,
) -> Proof {
    let module = problem.typed.as_ref().expect("a problem with theorems has sorts");
    let (mut uses, mut sorts, mut ignored) = (BTreeSet::new(), BTreeSet::new(), BTreeSet::new());
    for premise in &induction.assumptions {
        let mut facts: Vec<usize> =
            offered.iter().filter(|(_, text)| *text == premise).map(|(fact, _)| *fact).collect();
        let mut is_known = !facts.is_empty();
        for fact in (0..module.facts.len()).filter(|fact| module.facts[*fact].name == *premise) {
            if !problem.is_theorem(fact) {
                facts.push(fact);
                ignored.extend(ignored_part(module, fact));
                is_known = true;
            } else if let Some(lemma) = ledger.written().and_then(|written| written.confirmed(fact)) {
                facts.extend(&lemma.facts);
                ignored.extend(ignored_assumptions(module, lemma));
                is_known = true;
            }
        }
        uses.extend(facts);
        sorts.extend(ledger.offer().sorts.iter().find(|sort| *sort == premise).cloned());
        assert!(
            is_known || sorts.contains(premise),
            "the kernel's proof assumes `{premise}`, which no report lists"
        );
    }

    let goals = induction.goals.iter().map(|proved| goal(problem, ledger, theorem, &induction, proved));
    let goals = goals.chain([Goal::whole(module.facts[theorem].span)]).collect();
    Proof {
        method: UNTYPED,
        uses,
        lemmas: BTreeSet::new(),
        sorts,
        ignored,
        goals,
        induction: Some(induction),
    }
}

fn goal(
    problem: &Problem,
    ledger: &Ledger,
    theorem: usize,
    induction: &untyped::Proof,
    proved: &ProvedGoal,
) -> Goal {
    let [kind, branch, conjunct] = &proved.path;
    let name = conjunct.split('#').next().unwrap_or_default();
    let shapes = &ledger.offer().shapes;
    let mut stated =
        super::related(problem, ledger, theorem).into_iter().flat_map(|other| &shapes[&other].conjuncts);
    let inferred =
        induction.lemmas.iter().find(|lemma| lemma.name == name).and_then(|lemma| lemma.inferred());
    Goal {
        path: proved
            .path
            .iter()
            .map(String::as_str)
            .filter(|part| !part.is_empty())
            .collect::<Vec<_>>()
            .join("."),
        kind: match kind.as_str() {
            "step" => GoalKind::Step(branch.clone()),
            "init" if shapes[&theorem].specification.is_some() => GoalKind::Initial,
            _ => GoalKind::Consequence,
        },
        title: inferred.map_or(name, String::as_str).to_owned(),
        span: stated
            .rfind(|(stated, _)| stated == name)
            .map_or(problem.facts()[theorem].span, |(_, span)| *span),
        core: proved.core.clone(),
        rlimit: proved.rlimit,
        query: proved.query.clone(),
    }
}
