//! Tests of steps that need a law of a hard definition. Each has a twin that is false for larger constants.

use crate::program::{project, run_in};

fn assert_proved_but_no_twin(name: &str, body: &str, constants: &str, edit: [&str; 2]) {
    assert_command_proves_no_twin("try", name, body, constants, edit);
}

/// Asserts that a command proves the invariant `Inv` of a module, and does not after one text has replaced another.
fn assert_command_proves_no_twin(
    command: &str,
    name: &str,
    body: &str,
    constants: &str,
    [good, bad]: [&str; 2],
) {
    let judge = |body: &str| {
        let module = format!(
            "---- MODULE M ----\nEXTENDS Integers, Sequences, FiniteSets, SequencesExt\n{body}\n====\n"
        );
        let config = format!("INIT Init NEXT Next INVARIANT Inv CHECK_DEADLOCK FALSE CONSTANTS {constants}");
        run_in(&project(name, &[("M.tla", &module), ("M.cfg", &config)]), &[command, "M.tla", "-j", "1"])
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

#[test]
fn a_level_is_bounded_by_the_one_below() {
    let body = r"CONSTANT Size
ASSUME Size \in Nat
VARIABLE rank
Tree == 1..Size
Init == rank = [t \in Tree |-> 0]
Next == \E s, t \in Tree : s # t /\ rank[s] = rank[t] /\ rank' = [rank EXCEPT ![s] = @ + 1]
Inv == /\ rank \in [Tree -> Nat]
       /\ \A r \in 0..Size : Cardinality({t \in Tree : rank[t] >= r}) <= Size - r";
    for command in ["try", "prove"] {
        assert_command_proves_no_twin(command, "levels", body, "Size = 2", ["s # t", r"(s # t \/ Size > 2)"]);
    }
}

#[test]
fn a_conjunct_about_a_majority_of_a_variable_set_is_inferred() {
    let body = r"CONSTANT Node
ASSUME IsFiniteSet(Node)
VARIABLES epoch, primaries, view
Majorities(S) == {Q \in SUBSET S : 2 * Cardinality(Q) > Cardinality(S)}
Init == epoch = [n \in Node |-> 0] /\ primaries = {} /\ \E V \in SUBSET Node \ {{}} : view = [n \in Node |-> V]
Elect(n, Q) == /\ epoch[n] < 3 /\ \A v \in Q : epoch[v] <= epoch[n]
               /\ epoch' = [v \in Node |-> IF v \in Q \cup {n} THEN epoch[n] + 1 ELSE epoch[v]]
               /\ primaries' = (primaries \ Q) \cup {n} /\ UNCHANGED view
Copy(m, n) == view' = [view EXCEPT ![m] = view[n]] /\ UNCHANGED <<epoch, primaries>>
Next == \E n \in Node : (\E Q \in Majorities(view[n]) : Elect(n, Q)) \/ \E m \in Node : Copy(m, n)
Inv == \A m, n \in primaries : epoch[m] = epoch[n] => m = n";
    let halves_of_four = ["(Q) > Cardinality(S)", "(Q) > Cardinality(S) - Cardinality(S) \\div 4"];
    assert_command_proves_no_twin("prove", "quorum", body, "Node = {a, b, c}", halves_of_four);
}
