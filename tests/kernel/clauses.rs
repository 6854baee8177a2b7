//! The clauses and counts that the kernel's search reads off samples. Each false twin has the samples of its true theorem.

use checker::Value;
use tests::kernel::{example, proofs, usual_pool};
use untyped::Samples;

/// Two processes go through their phases, one after the other. `used` counts those that have begun, from `Start` on.
struct Walk {
    start: i64,
    states: Vec<Vec<Value>>,
}

impl Walk {
    fn from(start: i64) -> Self {
        let state = |phases: [&str; 2]| {
            let pc = ["a", "b"]
                .into_iter()
                .zip(phases)
                .map(|(p, it)| (Value::Model(p.into()), Value::Str(it.into())));
            let n_begun: i64 = phases.iter().map(|it| i64::from(*it != "idle")).sum();
            vec![Value::Function(pc.collect()), Value::Int(start + n_begun), Value::Bool(n_begun > 0)]
        };

        let first = ["idle", "wait", "work", "done"].map(|it| state([it, "idle"]));
        let second = ["wait", "work", "done"].map(|it| state(["done", it]));
        Self { start, states: first.into_iter().chain(second).collect() }
    }
}

impl Samples for Walk {
    /// It accepts only counts and their bounds, so no proof comes from preconditions.
    fn truths(&self, predicates: &[String]) -> Box<dyn FnMut(usize) -> Option<bool> + '_> {
        let is_count = predicates.first().is_some_and(|it| it.contains("Cardinality({"));
        Box::new(move |_| is_count.then_some(true))
    }

    fn states(&self) -> &[Vec<Value>] {
        &self.states
    }

    fn values(&self, constants: &[String]) -> Vec<Option<Value>> {
        let value = |text: &String| match text.as_str() {
            "Start" => Some(Value::Int(self.start)),
            "TRUE" | "FALSE" => Some(Value::Bool(text == "TRUE")),
            _ => text.starts_with('"').then(|| Value::Str(text.trim_matches('"').to_owned())),
        };
        constants.iter().map(value).collect()
    }
}

/// The inferred conjuncts of the proof of an invariant, if there is one, for a system with a further action.
fn inferred(invariant: &str, further: &str) -> Option<String> {
    let decomposed = example(&format!(
        r#"---- MODULE Example ----
EXTENDS Integers, FiniteSets
CONSTANTS Proc, Start
ASSUME IsFiniteSet(Proc) /\ Start \in Nat
VARIABLES pc, used, open
Go(p, from, to) == pc[p] = from /\ pc' = [pc EXCEPT ![p] = to]
Init == pc = [p \in Proc |-> "idle"] /\ used = Start /\ open = FALSE
Begin(p) == Go(p, "idle", "wait") /\ used' = used + 1 /\ open' = TRUE
Continue(p) == (Go(p, "wait", "work") \/ Go(p, "work", "done") \/ {further}) /\ UNCHANGED <<used, open>>
THEOREM Goal == Init /\ [][\E p \in Proc : Begin(p) \/ Continue(p)]_<<pc, used, open>> => []({invariant})
====
"#
    ));

    let proof =
        proofs(&decomposed.problem, &usual_pool(), &[&Walk::from(10), &Walk::from(3)]).remove("Goal")?;
    Some(proof.lemmas.iter().filter_map(|it| it.inferred().cloned()).collect::<Vec<_>>().join("\n"))
}

#[test]
fn a_count_bounds_a_counter() {
    let invariant = "used =< Start + Cardinality(Proc)";
    let text = inferred(invariant, "FALSE").expect("a proof");
    assert!(
        text.contains(r#"used = Start + Cardinality({k1 \in Proc : pc[k1] \in {"done", "wait", "work"}})"#),
        "{text}"
    );

    assert_eq!(inferred(invariant, r#"Go(p, "done", "idle")"#), None);
}

#[test]
fn phases_share_a_clause_until_it_fails() {
    let invariant = r#"\A p \in Proc : pc[p] = "work" => open"#;
    let shared = r#"pc[k1] \in {"done", "wait", "work"} =>"#;
    let text = inferred(invariant, "FALSE").expect("a proof");
    assert!(text.contains(shared), "{text}");

    let text = inferred(invariant, r#"Go(p, "idle", "done")"#).expect("a proof");
    assert!(text.contains(r#"pc[k1] = "wait" =>"#) && !text.contains(shared), "{text}");

    assert_eq!(inferred(invariant, r#"Go(p, "idle", "wait")"#), None);
}
