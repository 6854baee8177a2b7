//! The kernel as a prover: joint induction with inferred types, on true theorems and false twins.

use std::collections::BTreeSet;

use checker::Value;
use kernel::certificate::{Conjunct, Origin, Rule, Step};
use kernel::check::Kernel;
use tests::confirmation::{Everything, TestSolver};
use tests::kernel::{example, proofs, proved, usual_pool};
use untyped::Samples;
use untyped::triggers::Selective;

#[test]
fn a_type_is_proposed_with_natural_numbers_and_as_the_rules_give_it() {
    let decomposed = example(
        r"CONSTANTS Node, Link, Most VARIABLES turn, free, used
Init == turn = 0 /\ free = Most /\ used = {}
Next == \E a, b \in Node : {a, b} \in Link /\ used' = used \cup {{a, b}} /\ turn' = 1 - turn /\ free' = free - 1
THEOREM Goal == Init /\ [][Next]_<<turn, free, used>> => [](turn < 2)
",
    );

    let types =
        untyped::well_defined_types(&problem::kernel_source::source(&decomposed.problem, None), "Goal");
    assert_eq!(types["turn"].memberships, [r"turn \in {0, 1}"]);
    assert_eq!(types["free"].memberships, [r"free \in Nat", r"free \in Int \cup {Most}"]);
    assert_eq!(types["used"].memberships, [r"used \subseteq Link"]);
}

#[test]
fn conjuncts_of_a_certificate_cannot_imply_each_other() {
    let decomposed = example("VARIABLE x\nTHEOREM Goal == x = 0 /\\ [][x' = x + 1]_x => [](x \\in Int)\n");
    let (source, formulas) = (
        problem::kernel_source::source(&decomposed.problem, None),
        ["x = 0", "0 = x", r"x \in Nat", r"x \in Int"].map(str::to_owned),
    );
    let is_accepted = |conjuncts: [(usize, bool); 2]| {
        let conjunct = |(at, implied): (usize, bool)| Conjunct {
            name: format!("c{at}"),
            of: Origin::Formula(formulas[at].clone()),
            position: 0,
            implied,
        };
        let step = Step {
            conjuncts: conjuncts.map(conjunct).into(),
            ..Step::new("Goal", Rule::JointInduction, Vec::new())
        };

        let mut kernel = Kernel::new(&source, [].into(), &TestSolver, &Selective);
        let mut open = Vec::new();
        kernel
            .module("Example", &formulas, &mut |it| open = it.step(&step, &Everything).expect("a rule").open)
            .expect("a module");
        open.is_empty()
    };

    assert!(is_accepted([(2, false), (3, true)]));
    assert!(!is_accepted([(0, true), (1, true)]));
    assert!(!is_accepted([(0, false), (1, true)]));
}

#[test]
fn a_signature_cannot_assume_itself() {
    let decomposed =
        example("RECURSIVE Half(_)\nHalf(n) == IF n < 2 THEN 0 ELSE Half(n - 2) + 1\nTHEOREM Goal == TRUE\n");
    let source = problem::kernel_source::source(&decomposed.problem, None);
    let is_accepted = |formulas: [&str; 3]| {
        let formulas = formulas.map(|it| format!("LAMBDA k : {it}"));
        let step = Step::new("Half#1", Rule::Signature, formulas.to_vec());

        let mut kernel = Kernel::new(&source, [].into(), &TestSolver, &Selective);
        let mut is_proved = false;
        kernel
            .module("Example", &formulas, &mut |it| {
                is_proved = it.step(&step, &Everything).is_ok_and(|it| it.open.is_empty());
            })
            .expect("a module");
        is_proved
    };

    assert!(is_accepted([r"k \in Nat", r"k \in Nat", "k"]));
    assert!(!is_accepted([r"k \in Nat", "k = 0", "k"]));
    assert!(!is_accepted([r"k \in Nat /\ k > 1", "FALSE", "k"]));
    assert!(!is_accepted([r"k \in Nat", r"k \in Nat", "0 - k"]));
    assert!(!is_accepted(["TRUE", r"k \in Nat", "k"]));
}

/// Samples that refute nothing, so that false preconditions are proposed first.
struct NoStates;

impl Samples for NoStates {
    fn truths(&self, _: &[String]) -> Box<dyn FnMut(usize) -> Option<bool> + '_> {
        Box::new(|_| Some(true))
    }

    fn states(&self) -> &[Vec<Value>] {
        &[]
    }

    fn values(&self, constants: &[String]) -> Vec<Option<Value>> {
        vec![None; constants.len()]
    }
}

#[test]
fn preconditions_prove_a_true_theorem_and_not_its_false_twin() {
    let decomposed = example(
        r#"VARIABLES pc, a, b, sum
Split == pc = "split" /\ pc' = "add" /\ sum' = sum /\ \E n \in Int : a' = n /\ b' = 7 - n
Add(next) == pc = "add" /\ pc' = next /\ sum' = a + b /\ a' = 0 /\ b' = b
Spec(next) == pc = "split" /\ a = 0 /\ b = 0 /\ sum = 7 /\ [][Split \/ Add(next)]_<<pc, a, b, sum>>
THEOREM Once == Spec("split") => [](sum = 7)
THEOREM Twice == Spec("add") => [](sum = 7)
"#,
    );
    assert_eq!(proved(&decomposed.problem, &usual_pool()), BTreeSet::new());
    assert_eq!(
        proofs(&decomposed.problem, &usual_pool(), &[&NoStates]).into_keys().collect::<BTreeSet<_>>(),
        ["Once".to_owned()].into()
    );
}

#[test]
fn a_precondition_about_the_head_of_a_queue_is_stated_for_all_items() {
    let decomposed = example(
        r"INSTANCE Sequences
VARIABLES queue, sum
Send(more) == sum' = sum /\ \E n \in Int : queue' = Append(queue, [a |-> n, b |-> 7 - n + more])
Add == queue # <<>> /\ queue' = Tail(queue) /\ sum' = Head(queue).a + Head(queue).b
Spec(more) == queue = <<>> /\ sum = 7 /\ [][Send(more) \/ Add]_<<queue, sum>>
THEOREM All == Spec(0) => [](sum = 7)
THEOREM First == Spec(Len(queue)) => [](sum = 7)
",
    );
    assert_eq!(
        proofs(&decomposed.problem, &usual_pool(), &[&NoStates]).into_keys().collect::<Vec<_>>(),
        ["All"]
    );
}
