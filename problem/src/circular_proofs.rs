//! Rejects the hints (`BY ...`) that cite one another in a cycle: such facts would prove themselves.

use lang::diag::{Code, Diagnostic};
use lang::source::Span;
use lang::typed::{Module, Proof};
use petgraph::algo::tarjan_scc;
use petgraph::graphmap::DiGraphMap;

/// An error for each cycle.
pub(crate) fn circular_proofs(module: &Module) -> Vec<Diagnostic> {
    let mut citations = DiGraphMap::<usize, ()>::new();
    for (position, fact) in module.facts.iter().enumerate() {
        if let Proof::By(hints) = &fact.proof {
            citations.extend(hints.facts.iter().map(|cited| (position, *cited)));
        }
    }
    let mut cycles = tarjan_scc(&citations);
    cycles.retain(|facts| facts.len() > 1 || citations.contains_edge(facts[0], facts[0]));
    for facts in &mut cycles {
        facts.sort_unstable();
    }
    cycles.iter().map(|cycle| circular_proof(module, cycle)).collect()
}

fn circular_proof(module: &Module, cycle: &[usize]) -> Diagnostic {
    let facts: Vec<(&str, Span)> = cycle
        .iter()
        .map(|fact_idx| {
            let fact = &module.facts[*fact_idx];
            let span = match &fact.proof {
                Proof::By(hints) => hints.span,
                Proof::None | Proof::Omitted(_) | Proof::Structured(_) => fact.span,
            };
            (fact.name.as_str(), span)
        })
        .collect();
    let names: Vec<String> = facts.iter().map(|(name, _)| format!("`{name}`")).collect();
    let message = match names.as_slice() {
        [single] => format!("the proof of {single} cites {single} itself"),
        _ => format!("the proofs of {} cite one another in a cycle", names.join(", ")),
    };
    let (_, first) = facts[0];
    let mut diagnostic =
        Diagnostic::error(Code("circular-proof"), message, first, "this proof depends on itself")
            .help("cite only facts whose proofs do not lead back here");
    for (name, span) in &facts[1..] {
        diagnostic = diagnostic.because(*span, format!("through the proof of `{name}`"));
    }
    diagnostic
}
