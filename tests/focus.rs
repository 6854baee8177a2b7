//! The focused form of a verification condition, which the solver gets when the original exhausts its budget: it
//! is smaller, it keeps the hypotheses that a proof needs, and it proves no false twin.

use solver::backend::Answer;
use tests::{read, z3};
use vcgen::lower::{focus, lower};
use vcgen::vc::{Term, Vc};

/// The focused condition of the lemma `goal`, in a module with these units.
fn focused(units: &str, goal: &str) -> Vc {
    let text = format!(
        "---- MODULE M ----\nEXTENDS Integers\nCONSTANTS S, T, a, b, P(_), key(_), val(_), other(_)\n{units}\n\
         LEMMA L == {goal}\n====\n"
    );
    let decomposed = read("M.tla", &text, &[]);
    let decomposition = decomposed.decomposition.as_ref().expect("the module has no errors");
    let mut open = decomposition.tree.obligations.iter().filter(|it| it.closed.is_none());
    let obligation = open.find(|it| it.id.starts_with("L.") && it.undefined.is_none()).expect("a query");
    focus(&lower(&decomposition.program, obligation))
}

fn is_proved(vc: &Vc) -> bool {
    let stage = vc.widest_stage().expect("a stage");
    let check = z3().check(vc, stage, tests::local_limits()).expect("an answer");
    matches!(check.answer, Answer::Unsat { .. })
}

fn has_function(vc: &Vc) -> bool {
    vc.symbols.iter().any(|symbol| symbol.name.starts_with("unique!"))
}

#[test]
fn uniqueness_is_stated_with_a_function_of_the_key() {
    let unique = r"ASSUME \A x, y \in S : P(x) /\ P(y) /\ key(x) = key(y) => val(x) = val(y)";
    let goal = |premise: &str| format!(r"a \in S /\ b \in S /\ {premise} => val(a) = val(b)");
    let vc = focused(unique, &goal(r"P(a) /\ P(b) /\ key(a) = key(b)"));
    assert!(has_function(&vc) && is_proved(&vc));
    for weaker in [r"P(a) /\ P(b)", r"P(a) /\ key(a) = key(b)"] {
        let vc = focused(unique, &goal(weaker));
        assert!(has_function(&vc) && !is_proved(&vc), "{weaker}");
    }
}

#[test]
fn a_variable_that_both_sides_share_is_a_key() {
    let unique = r"ASSUME \A k, x, y : <<k, x>> \in S /\ <<k, y>> \in S => x = y";
    let goal = |second: &str| format!(r"\A j, k \in T : <<j, a>> \in S /\ <<{second}, b>> \in S => a = b");
    let (same, different) = (focused(unique, &goal("j")), focused(unique, &goal("k")));
    assert!(has_function(&same) && is_proved(&same));
    assert!(has_function(&different) && !is_proved(&different));
}

#[test]
fn a_clause_that_is_not_symmetric_is_no_uniqueness_clause() {
    let goal = r"a \in S /\ b \in S /\ key(a) = key(b) /\ (P(a) \/ other(a) = other(b)) => val(a) = val(b)";
    for premise in ["key(x) = other(y)", r"key(x) = key(y) /\ ~P(y)", "key(x) # key(y)"] {
        let vc = focused(&format!(r"ASSUME \A x, y \in S : {premise} => val(x) = val(y)"), goal);
        assert!(!is_proved(&vc), "{premise}");
    }
}

#[test]
fn a_definition_keeps_only_the_direction_that_can_be_used() {
    let units = r"Has(x) == \E y \in S : key(y) = x";
    let n_clauses = |vc: &Vc| {
        let definition = vc.hypotheses.iter().find(|it| it.label.starts_with("definition:Has"));
        let Some(Term::And(clauses)) = definition.map(|it| &it.formula) else { panic!("no definition") };
        clauses.len()
    };
    let assumed = focused(units, r"(\A x \in T : Has(x)) /\ a \in T => S # {}");
    assert!(is_proved(&assumed));
    let both = focused(units, r"(\A x \in T : Has(x) <=> P(x)) /\ a \in T /\ P(a) => S # {}");
    assert!(is_proved(&both));
    assert_eq!((n_clauses(&assumed), n_clauses(&both)), (1, 2));
}

#[test]
fn hypotheses_are_selected_by_their_rarest_symbol() {
    let units = r"LEMMA Near == \A x \in S : P(x)
                  LEMMA Far == \A x \in S : \E y \in T : other(y) = x";
    let vc = focused(units, r"a \in S => P(a) \/ key(a) = b");
    let is_kept = |name: &str| vc.hypotheses.iter().any(|it| it.label == name);
    assert!(is_kept("Near") && !is_kept("Far") && is_proved(&vc));
}
