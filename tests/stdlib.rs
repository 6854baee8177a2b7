//! The standard modules: their theorems can be cited, and their definitions have the expected values.

use audit::run::search_status;
use tests::{Setup, prove, read, render_run, root};
use verdict::exit::ExitStatus;
use verdict::theorem::TheoremStatus;

mod values;

/// A small budget, which the false theorems use up.
const RLIMIT: u32 = 1_000_000;

#[test]
fn theorems_about_finite_sets_may_be_cited() {
    let module = "---- MODULE Example ----\nEXTENDS Integers, FiniteSetTheorems\nCONSTANT Acceptors\n\
        ASSUME Finite == IsFiniteSet(Acceptors)\n\
        LEMMA Fewer == \\A Q \\in SUBSET Acceptors : Cardinality(Q) =< Cardinality(Acceptors)\n  BY FS_Subset, Finite\n\
        LEMMA Less == \\A Q \\in SUBSET Acceptors : Cardinality(Q) < Cardinality(Acceptors)\n  BY FS_Subset, Finite\n====\n";
    let run = prove(
        read("Example.pax", module, &[root().join("stdlib")]),
        &Setup { rlimit: Some(RLIMIT), ..Setup::default() },
    );
    let verdicts = &run.proof.as_ref().expect("a proof attempt").verdicts;
    let plans = &run.decomposition.as_ref().expect("a decomposition").tree.theorems;
    for (plan, verdict) in plans.iter().zip(&verdicts.theorems) {
        assert_eq!(verdict.status == TheoremStatus::Proved, plan.name != "Less", "{}", plan.name);
    }
}

/// The quorum assumptions prove a small agreement lemma, but not a variant with a weaker premise.
#[test]
fn quorum_assumptions_prove_agreement() {
    let module = "---- MODULE Example ----\nEXTENDS QuorumSystems\nCONSTANTS Node, Quorums, Honest, Value\n\
        ASSUME Sets == Quorums \\subseteq SUBSET Node\n\
        ASSUME Meet == HonestlyIntersecting(Quorums, Honest)\n\
        LEMMA One == \\A vote \\in [Node -> Value] : \\A P, Q \\in Quorums, v, w \\in Value :\n\
        (\\A s \\in P \\cap Honest : vote[s] = v) /\\ (\\A s \\in Q \\cap Honest : vote[s] = w) => v = w\n\
        LEMMA Two == \\A vote \\in [Node -> Value] : \\A P, Q \\in Quorums, v, w \\in Value :\n\
        (\\A s \\in P \\cap Honest : vote[s] = v) /\\ (\\E s \\in Q \\cap Honest : vote[s] = w) => v = w\n====\n";
    let run = prove(read("Example.pax", module, &[]), &Setup { rlimit: Some(RLIMIT), ..Setup::default() });
    let verdicts = &run.proof.as_ref().expect("a proof attempt").verdicts;
    let plans = &run.decomposition.as_ref().expect("a decomposition").tree.theorems;
    for (plan, verdict) in plans.iter().zip(&verdicts.theorems) {
        assert_eq!(verdict.status == TheoremStatus::Proved, plan.name == "One", "{}", plan.name);
    }
}

/// The quorum predicates are not trivially true: they are not proved when a needed premise is missing.
#[test]
fn false_quorum_intersection_properties_are_not_proved() {
    let claims = [
        "\\A S : IsFiniteSet(S) => Intersecting(SizedQuorums(S, 2))",
        "\\A S, T : IsFiniteSet(S) /\\ IsFiniteSet(T) => Crossing(Majorities(S), Majorities(T))",
        "\\A S, x, y : IsFiniteSet(S) => Crossing(Majorities(S), Majorities(S \\cup {x, y}))",
        "\\A S, B : IsFiniteSet(S) /\\ B \\subseteq S => HonestlyIntersecting(Supermajorities(S), S \\ B)",
        "\\A S, B : IsFiniteSet(S) /\\ FewFaulty(S, B) => HonestlyIntersecting(Majorities(S), S \\ B)",
        "\\A S : IsFiniteSet(S) => \\A e, c \\in [Int -> Int] :\n\
         (\\A t \\in Int : e[t] + c[t] > Cardinality(S) /\\ 2 * e[t] > Cardinality(S)) =>\n\
         IntersectingOverTime(LAMBDA t : SizedQuorums(S, e[t]), LAMBDA t : SizedQuorums(S, c[t]))",
        "\\A S : S \\in Majorities(S)",
    ];
    for claim in claims {
        let module = format!(
            "---- MODULE Example ----\nEXTENDS QuorumSystems\nCONSTANT Node\nLEMMA Claim == {claim}\n====\n"
        );
        let setup = Setup { rlimit: Some(RLIMIT), ..Setup::default() };
        let run = prove(read("Example.pax", &module, &[]), &setup);
        assert_ne!(search_status(&run), ExitStatus::Proved, "{claim}");
        assert_ne!(search_status(&run), ExitStatus::Usage, "{claim}:\n{}", render_run(&run));
    }
}
