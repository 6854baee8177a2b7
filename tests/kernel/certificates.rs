//! Tests that the prover's runs yield certificates, that the kernel accepts them after serialization, and
//! that it rejects tampered ones.

use confirm::outline::outlines;
use confirm::search::search;
use confirm::triggers::Selective;
use engine::driver::Front;
use engine::stop::Stop;
use kernel::certificate::{Certificate, FORMAT, ModuleProof, Rule, Step};
use kernel::check::{Report, check};
use tests::{Setup, local_solving, prove, read, read_file, root, shared_cache};

use super::{InProcess, example};

/// Proves a module, and returns it with its certificate.
fn certify(front: Front) -> (Front, Certificate) {
    let run = prove(front, &Setup { cache: Some(shared_cache()), ..Setup::default() });
    let stop = Stop::default();
    let outlines =
        outlines(&run, &engine::attempt::Solving { cache: Some(shared_cache()), ..local_solving(&stop) })
            .expect("outlines");
    let (certificate, report) =
        search(&confirm::source(&run.front), &outlines, &InProcess).expect("a certificate");
    assert_eq!(unconfirmed(&report), Vec::<&str>::new());
    let saved = serde_json::to_string(&certificate).expect("JSON");
    (run.front, serde_json::from_str(&saved).expect("a certificate"))
}

fn unconfirmed(report: &Report) -> Vec<&str> {
    assert!(!report.theorems.is_empty());
    report.theorems.iter().filter(|it| it.outcome.is_err()).map(|it| it.name.as_str()).collect()
}

/// The theorems that a certificate does not confirm, or why it is rejected.
fn replay(front: &Front, certificate: &Certificate) -> Result<Vec<String>, String> {
    let report =
        check(&confirm::source(front), certificate, &InProcess, &Selective).map_err(|error| error.message)?;
    Ok(unconfirmed(&report).into_iter().map(str::to_owned).collect())
}

fn confirm_spec(name: &str) {
    let path = root().join(format!("specs/{name}.pax"));
    let (front, certificate) = certify(read(name, &read_file(&path), &[root().join("specs")]));
    assert_eq!(replay(&front, &certificate), Ok(Vec::new()));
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
fn multipaxos_preemption() {
    confirm_spec("multipaxos_preemption");
}

#[test]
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
    let (front, certificate) = certify(example(COUNTERS));
    let open = Ok(vec!["Safe".to_owned()]);
    let tampered = |change: &dyn Fn(&mut Certificate)| {
        let mut certificate = certificate.clone();
        change(&mut certificate);
        replay(&front, &certificate)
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
        replay(&example(&COUNTERS.replace("[](y =< N)", "[](y < N)")), &certificate),
        open,
        "another theorem"
    );
    assert_eq!(
        replay(&example(&COUNTERS.replace("y # x /\\ ", "")), &certificate),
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
    let report =
        check(&confirm::source(&front), &assumed, &InProcess, &Selective).expect("a consistent assumption");
    assert_eq!(report.assumptions, ["ASSUME N > 1"]);
}

#[test]
fn an_infinite_set_may_not_be_assumed_finite() {
    let assuming_finite = |assumption: &str| {
        let front = example(&format!(
            "---- MODULE Example ----\nEXTENDS Integers, FiniteSets\nCONSTANT S\nASSUME {assumption}\n\
             THEOREM Finite == IsFiniteSet(S)\n===="
        ));
        let assumptions = vec!["IsFiniteSet(S)".to_owned()];
        let proof = ModuleProof { module: "Example".to_owned(), assumptions, steps: Vec::new() };
        replay(&front, &Certificate { paxprove_certificate: FORMAT, modules: vec![proof] })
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
    let front = example("---- MODULE Example ----\nEXTENDS Sum\nTHEOREM Own == TRUE\n====");
    let step = |subject: &str, rule| Step {
        subject: subject.to_owned(),
        rule,
        formulas: Vec::new(),
        liveness: Vec::new(),
        hints: [].into(),
    };
    let steps = vec![step("Small", Rule::Induction), step("Own", Rule::Deduction)];
    let proof = ModuleProof { module: "Example".to_owned(), assumptions: Vec::new(), steps };
    let certificate = Certificate { paxprove_certificate: FORMAT, modules: vec![proof] };
    assert_eq!(replay(&front, &certificate), Ok(vec!["Small".to_owned()]));
}
