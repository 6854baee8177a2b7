//! Tests of steps that need a law of a hard definition. Each has a twin that is false for larger constants.

use crate::program::{project, run_in};

/// Asserts that `try` proves the invariant `Inv` of a module, and does not after one text has replaced another.
fn assert_proved_but_no_twin(name: &str, body: &str, constants: &str, [good, bad]: [&str; 2]) {
    let judge = |body: &str| {
        let module = format!(
            "---- MODULE M ----\nEXTENDS Integers, Sequences, FiniteSets, SequencesExt\n{body}\n====\n"
        );
        let config = format!("INIT Init NEXT Next INVARIANT Inv CHECK_DEADLOCK FALSE CONSTANTS {constants}");
        run_in(&project(name, &[("M.tla", &module), ("M.cfg", &config)]), &["try", "M.tla", "-j", "1"])
    };
    let (code, text) = judge(body);
    assert_eq!(code, 0, "{text}");

    assert!(body.contains(good));
    let (code, text) = judge(&body.replace(good, bad));
    assert!(matches!(code, 1 | 3), "{text}");
}

#[test]
fn two_majorities_meet() {
    let body = r"CONSTANT Node
ASSUME IsFiniteSet(Node)
VARIABLES vote, leaders
Quorum == {Q \in SUBSET Node : 2 * Cardinality(Q) > Cardinality(Node)}
Init == vote = [n \in Node |-> {}] /\ leaders = {}
Vote(n, c) == vote[n] = {} /\ vote' = [vote EXCEPT ![n] = {c}] /\ UNCHANGED leaders
Win(c) == (\E Q \in Quorum : \A n \in Q : vote[n] = {c}) /\ leaders' = leaders \cup {c} /\ UNCHANGED vote
Next == \E c \in Node : Win(c) \/ \E n \in Node : Vote(n, c)
Inv == /\ vote \in [Node -> SUBSET Node]
       /\ \A c \in leaders : \E Q \in Quorum : \A n \in Q : vote[n] = {c}
       /\ \A c, d \in leaders : c = d";
    assert_proved_but_no_twin("majority", body, "Node = {a, b, c}", ["(Q) > Card", "(Q) >= Card"]);
}

#[test]
fn a_listing_has_the_members_of_its_set() {
    let body = r"CONSTANT Guard
ASSUME IsFiniteSet(Guard) /\ Guard # {}
VARIABLES turn, awake
Order == SetToSeq(Guard)
Init == turn = 1 /\ awake = Order[1]
Next == turn' = (IF turn = Len(Order) THEN 1 ELSE turn + 1) /\ awake' = Order[turn']
Inv == turn \in 1..Len(Order) /\ awake \in Guard";
    assert_proved_but_no_twin("listing", body, "Guard = {a, b}", ["IF turn = Len(Order)", "IF turn = 2"]);
}

#[test]
fn a_total_order_has_a_greatest_member() {
    let body = r"CONSTANT Top
ASSUME Top \in Nat
VARIABLES seen, best
Pair == [term : 0..Top, index : 0..Top]
AtLeast(p, q) == p.term > q.term \/ (p.term = q.term /\ p.index >= q.index)
Init == best = [term |-> 0, index |-> 0] /\ seen = {best}
See == \E p \in Pair : seen' = seen \cup {p} /\ UNCHANGED best
Pick == best' = (CHOOSE p \in seen : \A q \in seen : AtLeast(p, q)) /\ UNCHANGED seen
Next == See \/ Pick
Inv == seen \subseteq Pair /\ IsFiniteSet(seen) /\ best \in seen";
    let partial = [r"p.term > q.term \/ (p.term = q.term", "(p.term >= q.term"];
    assert_proved_but_no_twin("greatest", body, "Top = 0", partial);
}

#[test]
fn distinct_members_are_counted() {
    let body = r"CONSTANTS Crew, Spare
ASSUME IsFiniteSet(Crew) /\ Spare \in Nat /\ Cardinality(Crew) <= Spare + 2
VARIABLES left, gone
Init == left = Crew /\ gone = 0
Next == \E a, b, c \in left : a # b /\ a # c /\ b # c /\ left' = left \ {a} /\ gone' = gone + 1
Inv == left \subseteq Crew /\ gone \in 0..Spare /\ gone + Cardinality(left) = Cardinality(Crew)";
    assert_proved_but_no_twin("members", body, "Crew = {x, y, z} Spare = 2", [r" /\ b # c", ""]);
}
