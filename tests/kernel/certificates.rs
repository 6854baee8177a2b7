//! Tests that the prover's runs yield certificates, that the kernel accepts them after serialization, and
//! that it rejects tampered ones.

use confirm::search::search;
use engine::confirm::outlines::outlines;
use kernel::certificate::{Attempt, Certificate, ModuleProof, Rule, Step};
use kernel::check::{Report, check};
use problem::Problem;
use sorted_prover::decomposed::Decomposed;
use tests::confirmation::TestSolver;
use tests::kernel::{example, usual_pool};
use tests::{Setup, prove, read, read_file, root};
use untyped::triggers::Selective;

/// Proves a module, and returns it with its certificate.
pub(super) fn certify(problem: Decomposed) -> (Problem, Certificate) {
    let run = prove(problem, &Setup::default());
    let outlines = outlines(&run);
    let (certificate, report) = search(&run.kernel_source(), &outlines, &TestSolver).expect("a certificate");
    assert_eq!(unconfirmed(&report), Vec::<&str>::new());
    let saved = serde_json::to_string(&certificate).expect("JSON");
    (run.problem, serde_json::from_str(&saved).expect("a certificate"))
}

fn unconfirmed(report: &Report) -> Vec<&str> {
    assert!(!report.theorems.is_empty());
    report.theorems.iter().filter(|it| it.outcome.is_err()).map(|it| it.name.as_str()).collect()
}

/// The theorems that a certificate does not confirm, or why it is rejected.
pub(super) fn replay(problem: &Problem, certificate: &Certificate) -> Result<Vec<String>, String> {
    let report = check(&problem::kernel_source::source(problem, None), certificate, &TestSolver, &Selective)
        .map_err(|error| error.message)?;
    Ok(unconfirmed(&report).into_iter().map(str::to_owned).collect())
}

fn confirm_spec(name: &str) {
    let path = root().join(format!("specs/{name}.pax"));
    let (problem, certificate) = certify(read(name, &read_file(&path), &[root().join("specs")]));
    assert_eq!(replay(&problem, &certificate), Ok(Vec::new()));
}

#[test]
fn paxos() {
    confirm_spec("paxos");
}

#[test]
fn multipaxos() {
    confirm_spec("multipaxos");
}

#[test]
#[ignore = "long: repeats on a larger spec what the other tests check"]
fn multipaxos_preemption() {
    confirm_spec("multipaxos_preemption");
}

#[test]
#[ignore = "long: repeats on a larger spec what the other tests check"]
fn lamport_paxos() {
    confirm_spec("lamport_paxos");
}

#[test]
fn voting() {
    confirm_spec("voting");
}

/// `Safe` is not inductive: the certificate has to supply `TypeOK` and `Behind`.
const COUNTERS: &str = r"CONSTANT N
ASSUME N \in Nat
VARIABLES x, y
Spec == x = 0 /\ y = 0 /\ [][(x < N /\ x' = x + 1 /\ y' = y) \/ (y # x /\ y' = y + 1 /\ x' = x)]_<<x, y>>
TypeOK == x \in 0..N /\ y \in Nat
Behind == y =< x
THEOREM Safe == Spec => [](y =< N)
";

#[test]
fn a_tampered_certificate_is_not_confirmed() {
    let (problem, certificate) = certify(example(COUNTERS));
    let open = Ok(vec!["Safe".to_owned()]);
    let tampered = |change: &dyn Fn(&mut Certificate)| {
        let mut certificate = certificate.clone();
        change(&mut certificate);
        replay(&problem, &certificate)
    };
    let formulas = |change: &dyn Fn(&mut Vec<String>)| {
        tampered(&|it| {
            it.modules[0]
                .steps
                .iter_mut()
                .filter(|step| !step.formulas.is_empty())
                .for_each(|step| change(&mut step.formulas));
        })
    };
    assert_eq!(tampered(&|_| {}), Ok(Vec::new()));
    assert_eq!(formulas(&|all| all.retain(|it| it != "y =< x")), open, "a conjunct is dropped");
    assert_eq!(formulas(&|all| all.insert(0, "FALSE".to_owned())), open, "a false lemma");
    assert_eq!(tampered(&|it| it.modules[0].steps.iter_mut().for_each(|step| step.hints.clear())), open);
    assert_eq!(
        tampered(&|it| it.modules[0].steps.iter_mut().for_each(|step| step.rule = Rule::Instantiation)),
        open
    );
    assert_eq!(
        replay(&example(&COUNTERS.replace("[](y =< N)", "[](y < N)")).problem, &certificate),
        open,
        "another theorem"
    );
    assert_eq!(
        replay(&example(&COUNTERS.replace("y # x /\\ ", "")).problem, &certificate),
        open,
        "another specification"
    );

    let assuming =
        |text: &str| tampered(&|it| it.modules[0].assumptions.push(text.to_owned())).expect_err(text);
    assert!(assuming("N < 0").contains("contradict"));
    assert!(assuming("y =< N").contains("constant"));
    assert!(assuming("TRUE THEOREM Safe2 == FALSE OMITTED").contains("not one formula"));
    assert!(assuming("N > 1\n====\n\\/ TRUE").contains("not one formula"));
    assert!(tampered(&|it| it.modules[0].module = "Other".to_owned()).is_err());

    let mut assumed = certificate.clone();
    assumed.modules[0].assumptions.push("N > 1".to_owned());
    let report = check(&problem::kernel_source::source(&problem, None), &assumed, &TestSolver, &Selective)
        .expect("a consistent assumption");
    assert_eq!(report.assumptions, ["ASSUME N > 1"]);
}

#[test]
fn an_infinite_set_may_not_be_assumed_finite() {
    let assuming_finite = |assumption: &str| {
        let decomposed = example(&format!(
            "---- MODULE Example ----\nEXTENDS Integers, FiniteSets\nCONSTANT S\nASSUME {assumption}\n\
             THEOREM Finite == IsFiniteSet(S)\n===="
        ));
        let assumptions = vec!["IsFiniteSet(S)".to_owned()];
        let proof = ModuleProof { module: "Example".to_owned(), assumptions, steps: Vec::new() };
        replay(&decomposed.problem, &Certificate::new(vec![proof]))
    };
    for consistent in [r"S \subseteq STRING", r"S \subseteq Nat"] {
        assert!(assuming_finite(consistent).is_ok(), "{consistent}");
    }
    for infinite in ["S = STRING", "S = Int", r"Nat \subseteq S", r"S = Nat \cup {-1}"] {
        assert!(assuming_finite(infinite).expect_err(infinite).contains("contradict"));
    }
}

#[test]
fn a_theorem_of_an_extended_module_is_reported_if_a_step_is_about_it() {
    let decomposed = example("---- MODULE Example ----\nEXTENDS Sum\nTHEOREM Own == TRUE\n====");
    let step = |subject: &str, rule| Step::new(subject, rule, Vec::new());
    let steps = vec![step("Small", Rule::Induction), step("Own", Rule::Deduction)];
    let proof = ModuleProof { module: "Example".to_owned(), assumptions: Vec::new(), steps };
    let certificate = Certificate::new(vec![proof]);
    assert_eq!(replay(&decomposed.problem, &certificate), Ok(vec!["Small".to_owned()]));
}

const SUM: &str = r"RECURSIVE Sum(_, _)
Sum(f, S) == IF S = {} THEN 0 ELSE LET x == CHOOSE x \in S : TRUE IN f[x] + Sum(f, S \ {x})";

/// Asserts that the kernel confirms each claim, and that the same certificate does not confirm the false
/// twin in which the second text is replaced by the third.
fn assert_twins_are_not_confirmed(definitions: &str, cases: &[[&str; 3]]) {
    let with_claim = |claim: &str| {
        example(&format!(
            "---- MODULE Example ----\nEXTENDS Integers, FiniteSets\nCONSTANTS A, B, N\n{definitions}\n\
             LEMMA Claim == {claim}\n===="
        ))
    };
    for &[claim, old, new] in cases {
        let (problem, certificate) = certify(with_claim(claim));
        assert_eq!(replay(&problem, &certificate), Ok(Vec::new()), "{claim}");
        let twin = claim.replace(old, new);
        assert_eq!(replay(&with_claim(&twin).problem, &certificate), Ok(vec!["Claim".to_owned()]), "{twin}");
    }
}

#[test]
fn laws_of_finiteness() {
    let cases = [
        [r"IsFiniteSet(A) /\ IsFiniteSet(B) => IsFiniteSet(A \X B)", "IsFiniteSet(B)", "B # {}"],
        [r"IsFiniteSet(A) /\ IsFiniteSet(B) => IsFiniteSet([A -> B])", "IsFiniteSet(A)", "A # {}"],
        [r"N \in Nat => \A S \in SUBSET (1..N) : IsFiniteSet(S)", "(1..N)", "Nat"],
        [r"IsFiniteSet(A) => IsFiniteSet(A \cap B)", r"\cap", r"\cup"],
        [r"IsFiniteSet(A) => IsFiniteSet(A \ B)", r"A \ B", r"B \ A"],
        [
            r"IsFiniteSet(A) /\ (\A S \in A : IsFiniteSet(S)) => IsFiniteSet(UNION A)",
            "IsFiniteSet(S)",
            "S # {}",
        ],
        [r"IsFiniteSet(A) => Cardinality({<<x, N>> : x \in A}) =< Cardinality(A)", "=<", "<"],
    ];
    assert_twins_are_not_confirmed("", &cases);
}

#[test]
fn laws_of_counted_filters() {
    let claim = r"IsFiniteSet(A) /\ N \in A /\ B \in [A -> 0..1] /\ B[N] = 0 =>
        Cardinality({x \in A : [B EXCEPT ![N] = 1][x] = 1}) = Cardinality({x \in A : B[x] = 1}) + 1";
    assert_twins_are_not_confirmed(
        "",
        &[[claim, "B[N] = 0", "B[N] >= 0"], [claim, "IsFiniteSet(A)", "A # {}"]],
    );
}

#[test]
fn laws_of_sums_over_indices() {
    let down = r"VARIABLES f, n
RECURSIVE Down(_, _)
Down(g, k) == IF k = 0 THEN 0 ELSE Down(g, k - 1) + g[k]
ASSUME N \in Nat
Spec(S) == f = [i \in 0..N |-> 0] /\ n = 0 /\ [][\E i \in S : f' = [f EXCEPT ![i] = @ + 1] /\ n' = n + 1]_<<f, n>>";
    let claim = r"Spec(1..N) => [](f \in [0..N -> Int] /\ n \in Int /\ Down(f, N) = n)";
    assert_twins_are_not_confirmed(down, &[[claim, "1..N", "0..N"]]);

    let total = r"INSTANCE Sequences
VARIABLES s, n
RECURSIVE Total(_)
Total(t) == IF t = <<>> THEN 0 ELSE Head(t) + Total(Tail(t))
Put(k) == s' = Append(s, k) /\ n' = n + k
Get(i) == Len(s) > 1 /\ s' = Tail(s) /\ n' = n - s[i]
Spec(i) == s = <<>> /\ n = 0 /\ [][Get(i) \/ \E k \in Int : Put(k)]_<<s, n>>";
    let claim = r"Spec(1) => [](s \in Seq(Int) /\ n \in Int /\ Total(s) = n)";
    assert_twins_are_not_confirmed(total, &[[claim, "Spec(1)", "Spec(2)"]]);
}

#[test]
fn laws_of_selections() {
    let definitions = r"INSTANCE Sequences
ASSUME A \in Seq(Nat) /\ Len(A) > 1
Large(q) == SelectSeq(q, LAMBDA n : n > 5)";
    let cases = [
        [r"\A i \in 1..Len(Large(A)) : Large(A)[i] > 5", "> 5", "> 6"],
        [r"A[2] > 5 => Len(Large(A)) > 0", "> 5", "> 4"],
        [r"Large(Append(A, 6))[Len(Large(A)) + 1] = 6", "6", "5"],
        [r"A[1] > 5 => Len(Large(A)) = Len(Large(Tail(A))) + 1", "A[1]", "A[2]"],
    ];
    assert_twins_are_not_confirmed(definitions, &cases);
}

#[test]
fn a_recursion_that_reverses_or_repeats_items_is_no_selection() {
    let definitions = r"INSTANCE Sequences
ASSUME A \in Seq(Nat)";
    let claim = r"LET RECURSIVE Copy(_)
        Copy(q) == IF q = <<>> THEN <<>> ELSE <<Head(q)>> \o Copy(Tail(q))
        IN Len(Copy(A)) = Len(A) /\ \A i \in 1..Len(A) : Copy(A)[i] = A[i]";
    let step = r"<<Head(q)>> \o Copy(Tail(q))";
    let cases = [
        [claim, step, r"Copy(Tail(q)) \o <<Head(q)>>"],
        [claim, "<<Head(q)>>", "<<Head(q), 0>>"],
        [claim, "THEN <<>>", "THEN <<0>>"],
    ];
    assert_twins_are_not_confirmed(definitions, &cases);
}

#[test]
fn laws_of_extremes_in_other_spellings() {
    let last = r"A \subseteq Nat /\ IsFiniteSet(A) /\ 2 \in A =>
        (CHOOSE m \in A : m # 5 /\ ~\E x \in A : x # 5 /\ x > m) \in A";
    let cases = [[last, "x > m", "x >= m"], [last, r"x # 5 /\", ""], [last, "IsFiniteSet(A)", "A # {}"]];
    assert_twins_are_not_confirmed("", &cases);
}

#[test]
fn laws_of_remainders() {
    let cases = [
        [r"N \in Nat /\ N > 0 => \A i \in Int : i % N \in 0..(N - 1)", "N > 0", "N >= 0"],
        [r"N \in Nat /\ N > 0 => \A i, j \in Int : i < j /\ j < i + N => i % N # j % N", "j < i", "j =< i"],
    ];
    assert_twins_are_not_confirmed("", &cases);
}

#[test]
fn laws_of_greatest_and_least_members() {
    let greatest =
        r"A \subseteq Nat /\ A # {} /\ IsFiniteSet(A) => (CHOOSE m \in A : \A x \in A : x =< m) \in A";
    let least = r"A \subseteq Nat /\ A # {} => (CHOOSE m \in A : \A x \in A : m =< x) \in A";
    let by_key = r"IsFiniteSet(A) /\ A # {} /\ B \in [A -> Nat] =>
        (CHOOSE m \in A : \A x \in A : B[x] =< B[m]) \in A";
    let cases = [
        [greatest, "IsFiniteSet(A)", r"0 \in A"],
        [greatest, "A # {}", r"0 \notin A"],
        [greatest, "x =< m", "x < m"],
        [greatest, r"\A x \in A", r"\A x \in Nat"],
        [least, "Nat", "Int"],
        [by_key, "B[m]", "B[m] - 1"],
        [by_key, "Nat", "STRING"],
    ];
    assert_twins_are_not_confirmed("", &cases);
}

#[test]
fn laws_of_sums() {
    let changed = r"IsFiniteSet(A) /\ N \in A /\ B \in [A -> Nat] =>
        Sum([B EXCEPT ![N] = @ + 1], A) = Sum(B, A) + 1";
    let cases = [
        [r"IsFiniteSet(A) /\ B \in [A -> Nat] => Sum(B, A) \in Nat", "IsFiniteSet(A)", "A # {}"],
        [r"IsFiniteSet(A) /\ N \in A /\ B \in [A -> Nat] => B[N] =< Sum(B, A)", "Nat", "Int"],
        [changed, r"N \in A", r"N \notin A"],
        [changed, "@ + 1", "@ + 2"],
    ];
    assert_twins_are_not_confirmed(SUM, &cases);
}

#[test]
fn a_type_premise_only_gives_shapes() {
    let decomposed = example("VARIABLES x, r\nTHEOREM Same == x \\in Int => x + 0 = x\n");
    let outcome = |premise: &str| {
        let using = vec!["premise".to_owned()];
        let attempt = Attempt { using, depth: [8, 30], rlimit: 60_000, ..Attempt::default() };
        let step = Step {
            assumptions: None,
            subject: "Same".to_owned(),
            rule: Rule::Deduction,
            formulas: vec![premise.to_owned()],
            liveness: Vec::new(),
            conjuncts: Vec::new(),
            hints: [("state.Same".to_owned(), attempt)].into(),
        };
        let proof = ModuleProof { module: "Example".to_owned(), assumptions: Vec::new(), steps: vec![step] };
        let certificate = Certificate::new(vec![proof]);
        let report = check(
            &problem::kernel_source::source(&decomposed.problem, None),
            &certificate,
            &TestSolver,
            &Selective,
        )
        .expect(premise);
        report.theorems[0].outcome.clone()
    };

    for shape in [
        r"x \in Int",
        r"r = [a |-> r.a] /\ r.a \in BOOLEAN",
        r"r = [k \in DOMAIN r |-> r[k]] /\ \A k \in DOMAIN r : r[k] \in Int",
        r"\A m \in r : m \in Int \/ m \in BOOLEAN",
    ] {
        assert!(outcome(shape).is_ok_and(|premises| !premises.is_empty()), "{shape}");
    }
    for other in [
        "x > 0",
        "x = r",
        r"x \in Nat",
        r"x \notin Int",
        r"x + 1 \in Int",
        r"x \in Int /\ x > 0",
        r"x \in Int \/ x > 0",
        r"r[x] \in Int",
        r"\A m \in r : FALSE",
        r"\A m \in Nat : r[m] \in Int",
        "r = [a |-> r.b]",
        r"r = [k \in DOMAIN r |-> 0]",
        r"r = [k \in Nat |-> r[k]]",
    ] {
        assert!(outcome(other).expect_err(other).contains("is not a type premise"), "{other}");
    }
}

/// Simplification widens `R` to all records with its fields, which are too many to be a set.
#[test]
fn a_widened_type_is_not_a_set() {
    let decomposed = example(
        r"CONSTANT F(_)
VARIABLE v
R == [a : Nat, b : Nat, c : Nat, d : Nat, e : Nat, f : Nat, g : Nat, h : Nat, i : Nat]
Rec(y) == [a |-> y, b |-> 0, c |-> 0, d |-> 0, e |-> 0, f |-> 0, g |-> 0, h |-> 0, i |-> 0]
Escapes == \A S : v \in S => {Rec(F(S))} \notin S
Type == v \in SUBSET R
LEMMA Wrong == Type /\ Escapes => v = {}
",
    );
    let certificate = serde_json::from_str(
        r#"{"paxprove_certificate": 1, "modules": [{"module": "Example", "assumptions": [], "steps": [
            {"subject": "Wrong", "rule": "deduction", "hints": {"state.Wrong": {"using": ["Type", "Escapes"],
            "simplify": true, "sets": true, "triggers": "members", "depth": [24, 24], "rlimit": 300000}}}]}]}"#,
    );
    assert_eq!(
        replay(&decomposed.problem, &certificate.expect("a certificate")),
        Ok(vec!["Wrong".to_owned()])
    );
}

#[test]
fn the_goals_that_an_exhausted_solver_has_left_are_open() {
    let (problem, certificate) = certify(example(COUNTERS));
    let exhausted = usual_pool().with_budget(0);
    let report = check(&problem::kernel_source::source(&problem, None), &certificate, &exhausted, &Selective)
        .expect("a report");
    assert_eq!(unconfirmed(&report).len(), report.theorems.len());
}

#[test]
fn a_definition_that_a_certificate_adds_proves_nothing_by_itself() {
    let decomposed = example("LEMMA Wrong == 1 = 2\n====\n");
    let with = |steps: Vec<Step>| {
        let modules = vec![ModuleProof { module: "Example".to_owned(), assumptions: Vec::new(), steps }];
        replay(&decomposed.problem, &Certificate::new(modules))
    };
    let sum = |text: &str| Step::new("F", Rule::Sum, vec![text.to_owned()]);
    let using = ["F", "sum F", "order F"].map(str::to_owned).into();
    let hints = [("state.Wrong".to_owned(), Attempt { using, ..Attempt::default() })].into();
    let claim = Step { hints, ..Step::new("Wrong", Rule::Deduction, Vec::new()) };

    let endless = sum("RECURSIVE F(_) F(S) == IF S = {} THEN 0 ELSE 1 + F(S)");
    assert_eq!(with(vec![endless, claim.clone()]), Ok(vec!["Wrong".to_owned()]));
    for text in ["RECURSIVE F(_) F(S) == 0 ASSUME FALSE", "RECURSIVE F(_) ASSUME FALSE"] {
        assert_eq!(with(vec![sum(text), claim.clone()]), Err(format!("`{text}` is not one formula")));
    }
}

#[test]
fn the_laws_of_unions_updates_and_tails_need_their_conditions() {
    let module = |lemma: &str| {
        example(&format!(
            r"---- MODULE Example ----
EXTENDS Integers, Sequences, FiniteSets
RECURSIVE Total(_, _)
Total(g, S) == IF S = {{}} THEN 0 ELSE LET x == CHOOSE x \in S : TRUE IN g[x] + Total(g, S \ {{x}})
LEMMA Law == {lemma}
===="
        ))
    };
    let laws = [
        (
            r"\A A, B \in SUBSET (1..9) : \A f \in [1..9 -> Int] :
    IsFiniteSet(A) /\ IsFiniteSet(B) /\ A \cap B = {} => Total(f, A \cup B) = Total(f, A) + Total(f, B)",
            [r" /\ A \cap B = {}", ""],
        ),
        (
            r"\A f \in [1..9 -> Int], k \in 1..5 : Total([f EXCEPT ![k] = 0], 1..5) = Total(f, 1..5) - f[k]",
            [r"k \in 1..5", r"k \in 1..6"],
        ),
        (
            r"\A s \in Seq(Int) : s # <<>> => Total(s, 1..Len(s)) = s[1] + Total(Tail(s), 1..Len(Tail(s)))",
            ["s[1]", "s[Len(s)]"],
        ),
    ];
    for (lemma, [right, wrong]) in laws {
        let (_, certificate) = certify(module(lemma));
        assert_eq!(
            replay(&module(&lemma.replace(right, wrong)).problem, &certificate),
            Ok(vec!["Law".to_owned()])
        );
    }
}
