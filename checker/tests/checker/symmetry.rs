//! Sorting the model values finds the same orbits as enumerating the permutations.

use checker::{Model, Options, Outcome, Settings, check};

use crate::{check_both, compile};

/// `Listed` is the same set as `Sorted`, but is not written as a union of `Permutations`.
fn model(definitions: &str, sizes: [usize; 2], symmetry: &str) -> Model {
    let body = format!(
        r"EXTENDS Integers, Sequences, FiniteSets, TLC
CONSTANTS S, T
VARIABLES x, y
Sorted == Permutations(S) \cup Permutations(T)
Listed == {{p \in Sorted : TRUE}}
First == <<x>>
{definitions}"
    );
    let set = |name: &str, n: usize| (1..=n).map(|it| format!("{name}{it}")).collect::<Vec<_>>().join(", ");
    let constants = format!("CONSTANTS S = {{{}}} T = {{{}}}", set("s", sizes[0]), set("t", sizes[1]));
    compile(&body, &format!("{constants} INIT Init NEXT Next SYMMETRY {symmetry}"), &[], Settings::default())
}

fn n_orbits(model: &Model, options: &Options<'_>) -> usize {
    let report = check_both(model, options, "the orbits");
    assert!(matches!(report.outcome, Outcome::Complete), "{:?}", report.outcome);
    report.n_states
}

/// The numbers of unlabeled structures are those of the On-Line Encyclopedia of Integer Sequences.
#[test]
fn known_structures_are_counted() {
    let rows = [
        // Graphs (A000088), among which the regular ones have only ties.
        (
            r"Init == x = {} /\ y = 0  Next == \E a \in S : \E b \in S \ {a} : x' = x \cup {{a, b}} /\ y' = y",
            7,
            1044,
        ),
        // Directed graphs (A000273).
        (
            r"Init == x = [a \in S |-> {}] /\ y = 0  Next == \E a \in S : \E b \in S \ {a} : x' = [x EXCEPT ![a] = @ \cup {b}] /\ y' = y",
            5,
            9608,
        ),
        // Functions from a set to itself (A001372).
        (
            r"Init == x = [a \in S |-> a] /\ y = 0  Next == \E a, b \in S : x' = [x EXCEPT ![a] = b] /\ y' = y",
            8,
            951,
        ),
        // Multisets.
        (
            r"Init == x = [a \in S |-> 0] /\ y = 0  Next == \E a \in S : x' = [x EXCEPT ![a] = (@ + 1) % 4] /\ y' = y",
            20,
            1771,
        ),
    ];
    for (definitions, size, expected) in rows {
        assert_eq!(
            n_orbits(&model(definitions, [size, 1], "Sorted"), &Options::default()),
            expected,
            "{definitions}"
        );
    }
}

#[test]
fn sorting_agrees_with_enumerating() {
    let rows = [
        r"Init == x = <<>> /\ y \in S  Next == Len(x) < 4 /\ \E a \in S, t \in T : x' = Append(x, [from |-> y, with |-> t]) /\ y' = a",
        r"Init == x = [t \in T |-> {}] /\ y = {}
Next == \/ \E t \in T, a \in S : x' = [x EXCEPT ![t] = @ \cup {a}] /\ y' = y
        \/ \E t \in T : y' = {x[t]} /\ x' = x",
        r"Init == x = <<>> /\ y = 0
Next == y < 3 /\ y' = y + 1 /\ \E a, b \in S, t \in T : x' = (<<a, t>> :> {b, t}) @@ x",
        r"Init == x = [a \in S |-> [b \in S |-> 0]] /\ y = 0
Next == y < 4 /\ y' = y + 1 /\ \E a, b \in S : x' = [x EXCEPT ![a][b] = @ + 1]",
    ];
    for (definitions, (seed, view)) in
        rows.into_iter().flat_map(|it| [(it, (0, "")), (it, (7, " VIEW First"))])
    {
        let options = Options { fingerprint_seed: seed, threads: 2, ..Options::default() };
        let [sorted, listed] = ["Sorted", "Listed"]
            .map(|it| n_orbits(&model(definitions, [4, 3], &format!("{it}{view}")), &options));
        assert_eq!(sorted, listed, "{definitions}{view}");
    }
}

#[test]
fn the_seed_changes_the_fingerprints() {
    let model = model(r"Init == x \in S /\ y = {1}  Next == UNCHANGED <<x, y>>", [5, 1], "Sorted");
    let fingerprint = |fingerprint_seed: u64| {
        let last = std::sync::Mutex::new(0);
        let observer = |arrival: checker::Arrival<'_>| *last.lock().unwrap() = arrival.to;
        check(&model, &Options { fingerprint_seed, observer: Some(&observer), ..Options::default() });
        last.into_inner().unwrap()
    };
    assert_eq!(fingerprint(1), fingerprint(1));
    assert_ne!(fingerprint(0), fingerprint(1));
}
