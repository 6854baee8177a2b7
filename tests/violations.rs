//! The search for violations: each method finds a real one, and none that only bounded numbers produce.

use std::sync::atomic::AtomicBool;
use std::time::Duration;

use budget::Budget;
use eval::instance::{Instance, Sizes, instances};
use eval::samples::Samples;
use eval::specification::specification;
use eval::successors::SpecPlan;
use eval::value::{State, Value};
use refute::violation::{Method, NoViolation, Violation, ViolationSearch};
use tests::read;

/// Runs a check with the search for a property of a counter that starts at 0.
fn with_search(next: &str, property: &str, check: impl FnOnce(&ViolationSearch<'_>, &Instance)) {
    let text = format!(
        "---- MODULE M ----\nEXTENDS Integers VARIABLE x\nTHEOREM x = 0 /\\ [][{next}]_x => {property}\n===="
    );
    let (module, stop) =
        (read("M.tla", &text, &[]).problem.typed.expect("no errors"), AtomicBool::new(false));
    let instance = instances(&module, &Sizes::all(&module, 2, 0..=2)).next().expect("an instance").instance;
    let theorem = module.facts.last().expect("a theorem");
    check(&ViolationSearch::of_theorem(&module, theorem, &stop).expect("a safety property"), &instance);
}

fn state(x: i64) -> State {
    State::new([Value::Int(x)].into_iter().collect())
}

const PROPERTIES: [&str; 2] = ["[](x < 3)", r"x = 0 /\ [][x' < 3]_x"];

#[test]
fn each_method_finds_a_violation() {
    for property in PROPERTIES {
        with_search(r"x < 5 /\ x' = x + 1", property, |search, instance| {
            let find = |method| search.find(instance, method, Budget::UNLIMITED);
            let [two, three, seven] = [2, 3, 7].map(state);
            for method in [Method::BreadthFirst(99), Method::Walks(99), Method::ToStep(99, [&two, &three])] {
                assert_eq!(find(method).unwrap().trace.states, [0, 1, 2, 3].map(state), "{method:?}");
            }
            assert!(search.find_deep(None, Budget::UNLIMITED).is_some());

            assert!(matches!(
                find(Method::ToStep(99, [&seven, &three])),
                Err(NoViolation::Exhausted { n_states: 6 })
            ));
            assert!(matches!(find(Method::BreadthFirst(1)), Err(NoViolation::Incomplete { .. })));
        });
    }
}

#[test]
fn a_step_that_needs_finitely_many_numbers_is_no_violation() {
    for property in PROPERTIES {
        with_search(r"~(\E n \in Nat : n > x + 5) /\ x' = 3", property, |search, instance| {
            for method in
                [Method::BreadthFirst(99), Method::Walks(99), Method::ToStep(99, [&state(0), &state(3)])]
            {
                assert!(search.find(instance, method, Budget::UNLIMITED).is_err(), "{method:?}");
            }
            assert!(search.find_deep(Some(instance), Budget::new(Duration::from_millis(200))).is_none());
        });
    }
}

#[test]
fn reached_states_become_samples_of_their_own_specification() {
    let text = r"---- MODULE M ----
EXTENDS Integers VARIABLE x
THEOREM x = 0 /\ [][x < 5 /\ x' = x + 1]_x => [](x < 3)
THEOREM x = 0 /\ [][x < 4 /\ x' = x + 2]_x => [](x < 9)
====";
    let (module, stop) = (read("M.tla", text, &[]).problem.typed.expect("no errors"), AtomicBool::new(false));
    let instance = instances(&module, &Sizes::all(&module, 2, 0..=2)).next().expect("an instance").instance;

    let samples = Samples::default();
    for (theorem, reached) in module.facts.iter().zip([vec![3, 2, 1, 0], vec![4, 2, 0]]) {
        let steps = SpecPlan::new(&module, &specification(&module, theorem).expect("a specification"));
        assert!(samples.visited(&steps).is_empty());

        let search = ViolationSearch::of_theorem(&module, theorem, &stop).expect("an invariant");
        let _ = search.adding_to(&samples).find(&instance, Method::Walks(99), Budget::UNLIMITED);
        assert_eq!(samples.visited(&steps)[0].states, reached.into_iter().map(state).collect::<Vec<_>>());
    }
}

type Find = fn(&ViolationSearch<'_>, &Instance) -> Option<Violation>;

/// The instance of a violation in a system whose `fee` is this term, which is undefined from the third step on.
fn violation_past(term: &str, guard: &str, invariant: &str, find: Find) -> Option<Instance> {
    let text = format!(
        r"---- MODULE M ----
EXTENDS Integers VARIABLES x, fee
Next == x < 6 /\ {guard} /\ x' = x + 1 /\ fee' = {term}
THEOREM x = 0 /\ fee = 1 /\ [][Next]_<<x, fee>> => []({invariant})
===="
    );
    let (module, stop) =
        (read("M.tla", &text, &[]).problem.typed.expect("no errors"), AtomicBool::new(false));
    let instance = instances(&module, &Sizes::all(&module, 2, 0..=2)).next().expect("an instance").instance;

    let search = ViolationSearch::of_theorem(&module, module.facts.last().expect("a theorem"), &stop);
    find(&search.expect("an invariant"), &instance).map(|it| it.instance)
}

#[test]
fn a_trace_passes_an_undefined_term_unless_its_value_is_the_cause() {
    let terms = [
        r"[n \in 0..1 |-> 1][x]",
        r"CHOOSE n \in {1} : x < 2",
        r"1 \div (IF x < 2 THEN 1 ELSE 0)",
        r"(IF x < 2 THEN [a |-> 1] ELSE [b |-> 1]).a",
    ];
    let methods: [Find; 3] = [
        |search, instance| search.find(instance, Method::BreadthFirst(99), Budget::UNLIMITED).ok(),
        |search, instance| search.find(instance, Method::Walks(99), Budget::UNLIMITED).ok(),
        |search, instance| search.find_each(instance, Budget::UNLIMITED).pop(),
    ];
    for (term, method) in terms.iter().flat_map(|term| methods.map(|method| (term, method))) {
        let is_past = |guard, invariant| {
            violation_past(term, guard, invariant, method).map(|it| it.choices.undefined.is_some())
        };
        assert_eq!(is_past("TRUE", "x < 2"), Some(false), "{term}");
        assert_eq!(is_past("TRUE", "x < 5"), Some(true), "{term}");

        assert_eq!(is_past("TRUE", "x < 7"), None, "{term}");
        assert_eq!(is_past("TRUE", "fee = 1"), None, "{term}");
        assert_eq!(is_past("fee >= 0", "x < 5"), None, "{term}");
    }
}

#[test]
fn a_deep_search_passes_an_undefined_term() {
    let deep: Find = |search, _| search.find_deep(None, Budget::new(Duration::from_millis(50)));
    let found = |invariant| violation_past(r"[n \in 0..1 |-> 1][x]", "TRUE", invariant, deep);

    assert!(found("x < 5").is_some_and(|it| it.choices.undefined.is_some()));
    assert!(found("fee = 1").is_none());
}
