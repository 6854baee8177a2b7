//! Tests of successors, searches and traces on small modules with known state counts.

use sampling::Swarm;
use std::collections::BTreeSet;
use std::fmt::Write as _;
use std::sync::Arc;

use eval::compiled::Generator;
use eval::evaluate::StuckReason;
use eval::instance::{Instance, Sizes, instances};
use eval::replay::{Counterexample, FormulaRole, Replay, Subject, earlier_invariants, replay};
use eval::search::symmetry::Symmetry;
use eval::search::{
    Confirmation, Limit, Limits, Predicate, SearchEnd, SearchResult, SearchTask, Trace, Visited,
    confirm_trace, default_predicates, search,
};
use eval::show::Names;
use eval::specification::{self, SafetySpec};
use eval::successors::{Label, SpecPlan, Stepper, SuccessorError, Transition};
use eval::value::Value;
use lang::ast;
use lang::check::check_sorts;
use lang::ids::IdVec;
use lang::parse::parse;
use lang::resolve::{UnparsedNames, resolve};
use lang::source::{SourceMap, Span};
use lang::typed::Module;

const LIBRARY: [&str; 5] = [
    include_str!("../../../stdlib/Naturals.pax"),
    include_str!("../../../stdlib/Integers.pax"),
    include_str!("../../../stdlib/FiniteSets.pax"),
    include_str!("../../../stdlib/Sequences.pax"),
    include_str!("../../../stdlib/TLC.pax"),
];

/// The typed tree of a module.
fn module(text: &str) -> Module {
    let mut sources = SourceMap::default();
    let mut standard = |text: &&str| {
        let module = parse(sources.add("library", *text), text).value;
        ast::Module { standard: true, ..module }
    };
    let library: Vec<ast::Module> = LIBRARY.iter().map(&mut standard).collect();
    let parsed = parse(sources.add("test", text), text);
    let resolved = resolve(&parsed.value, &library, UnparsedNames::default());
    let checked = check_sorts(&resolved.value);
    let problems = [parsed.diagnostics, resolved.diagnostics, checked.diagnostics].concat();
    assert_eq!(problems, Vec::new(), "{text}");
    checked.value
}

/// A module with these declarations.
fn small(body: &str) -> Module {
    module(&format!("---- MODULE Test ----\nEXTENDS Integers, FiniteSets, Sequences\n{body}\n====\n"))
}

/// A module, its specification, and its first instance.
struct SearchFixture {
    module: Module,
    spec: SafetySpec,
    instance: Instance,
}

impl SearchFixture {
    fn new(module: Module, size: impl Fn(&str) -> u32, integers: std::ops::RangeInclusive<i64>) -> Self {
        let behaviour = specification::main_spec(&module).expect("a behaviour");
        let mut sizes = Sizes::all(&module, 2, integers);
        for (sort, (name, _)) in module.sorts.uninterpreted.iter_enumerated() {
            sizes.members[sort] = size(name);
        }
        let instance = instances(&module, &sizes).next().expect("an instance").instance;
        Self { module, spec: behaviour, instance }
    }

    fn small(body: &str) -> Self {
        Self::new(small(body), |_| 3, 0..=3)
    }

    fn symmetry(&self) -> Symmetry {
        let predicates = default_predicates(&self.module, &self.spec);
        let actions = self.spec.next.iter().map(|(action, _)| action);
        let formulas: Vec<_> = self
            .spec
            .init
            .iter()
            .chain(actions)
            .chain(predicates.iter().map(|predicate| &predicate.formula))
            .collect();
        Symmetry::of(&self.module, &self.instance, &formulas)
    }

    fn search(&self, symmetry: &Symmetry, n_threads: usize) -> SearchResult {
        let steps = SpecPlan::new(&self.module, &self.spec);
        let predicates = default_predicates(&self.module, &self.spec);
        let task = SearchTask { steps: &steps, instance: &self.instance, predicates: &predicates };
        search(task, symmetry, LIMITS, n_threads)
    }

    /// The next states of the only initial state, as text, with the steps to them.
    fn steps(&self) -> Result<Vec<String>, SuccessorError> {
        let steps = SpecPlan::new(&self.module, &self.spec);
        let stepper = Stepper::new(&steps, &self.instance);
        let initial = stepper.initial()?;
        assert_eq!(initial.len(), 1, "{initial:?}");
        let names = Names::new(&self.module, &self.instance);
        let mut found: Vec<Transition> = Vec::new();
        stepper.transitions(&initial[0], &mut |step| {
            if found.iter().all(|known| known.state != step.state) {
                found.push(step);
            }
        })?;
        // Compiled code has the same successors, or leaves the state to the interpreter.
        let mut generator = Generator::new(SearchTask::unchecked(&steps, &self.instance));
        let compiled = generator.successors(Some(&initial[0]), &|| false)?;
        assert_eq!(BTreeSet::from_iter(&compiled), found.iter().map(|step| &step.state).collect());
        Ok(found
            .iter()
            .map(|transition| {
                let state = names.state(&transition.state).join(" ");
                format!("{}: {state}", shown(&names, &steps.label(transition)))
            })
            .collect())
    }
}

fn shown(names: &Names<'_>, label: &Label) -> String {
    let mut text = label.action.clone();
    for (name, value) in label.args.iter().chain(&label.taken) {
        let _ = write!(text, " {name}={}", names.value(value));
    }
    text
}

const LIMITS: Limits<'_> = Limits { states: 1_000_000, depth: usize::MAX, stop: &|| None };

/// The steps of a module with the variables `x` and `y`, both 0 at first.
fn steps(next: &str) -> Result<Vec<String>, SuccessorError> {
    let text = format!(
        "VARIABLES x, y\nInit == x = 0 /\\ y = 0\n{next}\nTHEOREM Init /\\ [][Next]_<<x, y>> => [](x \\in Int /\\ y \\in Int)"
    );
    SearchFixture::small(&text).steps()
}

#[test]
fn actions_generate_successors() {
    let table: &[(&str, &[&str])] = &[
        // Guards, and the order of conjuncts.
        ("Next == x = 0 /\\ x' = 1 /\\ y' = 2", &["Next: /\\ x = 1 /\\ y = 2"]),
        ("Next == x = 1 /\\ x' = 1 /\\ y' = 2", &[]),
        ("Next == y' = x' + 1 /\\ x' = 1", &["Next: /\\ x = 1 /\\ y = 2"]),
        (
            "Next == x' > 1 /\\ x' \\in 0..3 /\\ y' = x'",
            &["Next: /\\ x = 2 /\\ y = 2", "Next: /\\ x = 3 /\\ y = 3"],
        ),
        ("Next == x' = 1 /\\ x' = 2 /\\ y' = 0", &[]),
        ("Next == 1 = x' /\\ x' \\in {1, 2} /\\ UNCHANGED y", &["Next: /\\ x = 1 /\\ y = 0"]),
        // An undefined conjunct matters only if no other is false.
        ("Next == x' = 1 \\div x /\\ x # 0 /\\ UNCHANGED y", &[]),
        // Choices.
        (
            "Next == UNCHANGED y /\\ (x' = 1 \\/ x' = 2 \\/ x' = 1)",
            &["Next: /\\ x = 1 /\\ y = 0", "Next: /\\ x = 2 /\\ y = 0"],
        ),
        (
            "A(n) == x' = n /\\ y' = y\nB == UNCHANGED <<x, y>>\nNext == (\\E n \\in {1, 2} : A(n)) \\/ B",
            &["A n=1: /\\ x = 1 /\\ y = 0", "A n=2: /\\ x = 2 /\\ y = 0", "B: /\\ x = 0 /\\ y = 0"],
        ),
        (
            "A == \\E n, m \\in {1, 2} : n < m /\\ x' = n /\\ y' = m\nNext == A",
            &["A n=1 m=2: /\\ x = 1 /\\ y = 2"],
        ),
        (
            "Next == \\E n \\in Nat : n > 1 /\\ x' = n /\\ y' = y",
            &["Next n=2: /\\ x = 2 /\\ y = 0", "Next n=3: /\\ x = 3 /\\ y = 0"],
        ),
        (
            "Next == (x' = 1 /\\ y = 0 /\\ y' = y) \\/ (y' = 7 /\\ x' = x)",
            &["Next.1: /\\ x = 1 /\\ y = 0", "Next.2: /\\ x = 0 /\\ y = 7"],
        ),
        // IF, CASE, implication, universal quantifiers.
        (
            "Next == (IF x = 0 THEN x' = 5 ELSE x' = 6) /\\ y' = IF x' = 5 THEN 1 ELSE 2",
            &["Next: /\\ x = 5 /\\ y = 1"],
        ),
        (
            "Next == CASE x = 1 -> x' = 1 /\\ y' = 1 [] x = 0 -> x' = 3 /\\ y' = 0",
            &["Next: /\\ x = 3 /\\ y = 0"],
        ),
        ("Next == (x = 0 => x' = 4) /\\ y' = 0", &["Next: /\\ x = 4 /\\ y = 0"]),
        ("Next == x' \\in 0..2 /\\ (\\A n \\in {0, 1} : x' # n) /\\ y' = 0", &["Next: /\\ x = 2 /\\ y = 0"]),
        // LET, operators around assignments, and primed arguments.
        ("Next == LET z == x + 3 IN x' = z /\\ y' = z", &["Next: /\\ x = 3 /\\ y = 3"]),
        ("Set(n) == x' = n\nNext == Set(x + 2) /\\ UNCHANGED y", &["Next: /\\ x = 2 /\\ y = 0"]),
        ("Both(a, b) == a /\\ b\nNext == Both(x' = 1, y' = x')", &["Both: /\\ x = 1 /\\ y = 1"]),
        (
            "If(p, a) == IF p THEN x' = a ELSE x' = 8\nNext == If(x # 0, 1 \\div x) /\\ y' = y",
            &["Next: /\\ x = 8 /\\ y = 0"],
        ),
        ("Same(a, b) == a = b\nNext == Same(x', 9) /\\ Same(y', x')", &["Next: /\\ x = 9 /\\ y = 9"]),
        // UNCHANGED of tuples and of named tuples; equations between tuples.
        ("vars == <<x, y>>\nNext == UNCHANGED vars", &["Next: /\\ x = 0 /\\ y = 0"]),
        ("vars == <<x, y>>\nNext == vars' = <<1, 2>>", &["Next: /\\ x = 1 /\\ y = 2"]),
        ("Next == <<x', y'>> = <<y, 5>>", &["Next: /\\ x = 0 /\\ y = 5"]),
        ("Even == x % 2 = 0\nNext == x' \\in 1..2 /\\ y' = 0 /\\ Even'", &["Next: /\\ x = 2 /\\ y = 0"]),
    ];
    for (next, expected) in table {
        let found = steps(next).unwrap_or_else(|trouble| panic!("{next}\n{trouble:?}"));
        assert_eq!(found, *expected, "{next}");
    }
}

#[test]
fn an_unassigned_variable_is_an_error_with_a_location() {
    let table = [
        ("Next == x' = 1", "y", false),
        ("A == x' = 1\nNext == A \\/ (x' = 1 /\\ y' = 1)", "y", false),
        ("Next == x' > 3 /\\ y' = 1", "x", true),
        ("Next == x' = y' /\\ y' = x'", "y", true),
        ("Next == UNCHANGED x", "y", false),
    ];
    for (next, variable, is_read) in table {
        let fixture = SearchFixture::small(&format!(
            "VARIABLES x, y\nInit == x = 0 /\\ y = 0\n{next}\nTHEOREM Init /\\ [][Next]_<<x, y>> => [](x + y >= 0)"
        ));
        match fixture.steps() {
            Err(SuccessorError::NotAssigned { variable: found, read_at, .. }) => {
                assert_eq!(fixture.module.variables[found].name, variable, "{next}");
                assert_eq!(read_at.is_some(), is_read, "{next}");
            }
            other => panic!("{next}\n{other:?}"),
        }
    }
}

#[test]
fn a_subscript_that_leaves_variables_out_lets_them_change_in_any_way() {
    let fixture = SearchFixture::small(
        "VARIABLES x, y\nInit == x = 0 /\\ y = 0\nNext == x' = 1 - x /\\ y' = y\nTHEOREM Init /\\ [][Next]_x => [](x + y >= 0)",
    );
    assert!(matches!(fixture.steps(), Err(SuccessorError::NotAssigned { .. })));
}

#[test]
fn a_stuttering_branch_waits_for_its_subscript() {
    // `y` is assigned last, and `[A]_y` depends on it.
    let table: &[(&str, &[&str])] = &[
        ("Next == x' = 1 /\\ ~[x' = 3]_y /\\ y' = y", &[]),
        ("Next == x' = 1 /\\ ~[x' = 3]_y /\\ y' = 1", &["Next: /\\ x = 1 /\\ y = 1"]),
        ("Next == x' = 1 /\\ ([x' = 3]_y => x = 0) /\\ y' = y", &["Next: /\\ x = 1 /\\ y = 0"]),
        ("Next == [FALSE]_y /\\ x' = 1", &["Next: /\\ x = 1 /\\ y = 0"]),
        ("Next == <<x' = 1>>_y /\\ y' \\in 0..1", &["Next: /\\ x = 1 /\\ y = 1"]),
    ];
    for (next, expected) in table {
        let found = steps(next).unwrap_or_else(|trouble| panic!("{next}\n{trouble:?}"));
        assert_eq!(found, *expected, "{next}");
    }
}

#[test]
fn enabled_works_in_actions_and_state_predicates() {
    let table: &[(&str, &[&str])] = &[
        ("A == x' = 1 /\\ x = 0\nNext == ENABLED A /\\ x' = 2 /\\ y' = y", &["Next: /\\ x = 2 /\\ y = 0"]),
        ("A == x' = 1 /\\ x = 1\nNext == ENABLED A /\\ x' = 2 /\\ y' = y", &[]),
        (
            "A == x' = 1 /\\ x = 1\nP == ENABLED A\nNext == P' /\\ x' \\in 0..2 /\\ y' = y",
            &["Next: /\\ x = 1 /\\ y = 0"],
        ),
    ];
    for (next, expected) in table {
        let found = steps(next).unwrap_or_else(|trouble| panic!("{next}\n{trouble:?}"));
        assert_eq!(found, *expected, "{next}");
    }
    let found = |bound: u32, invariant: &str| {
        let fixture = SearchFixture::small(&format!(
            "VARIABLE x\nInit == x = 0\nNext == x < {bound} /\\ x' = x + 1\n\
             THEOREM Init /\\ [][Next]_x => []({invariant})"
        ));
        let found = fixture.search(&fixture.symmetry(), 1);
        match found.end {
            SearchEnd::Violated { predicate, trace } => {
                let predicates = default_predicates(&fixture.module, &fixture.spec);
                let steps = SpecPlan::new(&fixture.module, &fixture.spec);
                let task = SearchTask { steps: &steps, instance: &fixture.instance, predicates: &predicates };
                let confirmation = confirm_trace(task, &fixture.spec, &trace, &predicates[predicate]);
                assert_eq!(confirmation, Confirmation::Confirmed, "{invariant}");
                Some(trace.states.len())
            }
            SearchEnd::Exhausted => None,
            other @ (SearchEnd::Limited(_) | SearchEnd::Failed { .. }) => panic!("{invariant}: {other:?}"),
        }
    };
    assert_eq!(found(2, "ENABLED Next"), Some(3));
    assert_eq!(found(2, "ENABLED <<Next>>_x \\/ x = 2"), None);
    assert_eq!(found(2, "~ENABLED (Next /\\ x = 1)"), Some(2));
    assert_eq!(found(2, "ENABLED Next <=> x < 2"), None);
    assert_eq!(found(3, "ENABLED Next <=> x < 2"), Some(3));
}

#[test]
fn a_counterexample_to_enabled_is_replayed() {
    let fixture = SearchFixture::small(
        "VARIABLE x\nInit == x = 0\nNext == x < 2 /\\ x' = x + 1\nInv == ENABLED Next\n\
         THEOREM Init /\\ [][Next]_x => []Inv\nTHEOREM Init /\\ [][Next]_x => [](x < 2)\nTHEOREM Init /\\ [][Next]_x => [](x < 3)",
    );
    // `ENABLED` cannot be proved, so it is not assumed when other theorems are refuted.
    assert_eq!(earlier_invariants(&fixture.module, 2, &fixture.spec).len(), 1);
    let replay_of = |before: i64, after: i64| {
        let state = |x: i64| {
            let mut state = IdVec::new();
            state.push(Value::Int(x));
            Some(Arc::new(state))
        };
        let instance = fixture.instance.clone();
        let counterexample = Counterexample { instance, before: state(before), after: state(after) };
        replay(&fixture.module, 0, Subject::Consecution, &counterexample)
    };
    assert!(matches!(replay_of(1, 2), Replay::Confirmed { .. }));
    assert!(matches!(replay_of(0, 1), Replay::Rejected { part: FormulaRole::Claim, .. }));
    assert!(matches!(replay_of(2, 3), Replay::Rejected { part: FormulaRole::Before, .. }));
}

#[test]
fn undefined_expressions_are_reported() {
    let stuck = steps("Next == x' = (1 \\div x) /\\ y' = 0");
    assert!(
        matches!(&stuck, Err(SuccessorError::Stuck(stuck)) if stuck.reason == StuckReason::Unspecified),
        "{stuck:?}"
    );
}

#[test]
fn initial_states_come_from_the_initial_predicate() {
    let fixture = SearchFixture::small(
        "VARIABLES x, f\nTypeOK == x \\in 0..2 /\\ f \\in [{1, 2} -> BOOLEAN]\nInit == TypeOK /\\ x # 1 /\\ (f[1] \\/ x = 2)\n\
         Next == UNCHANGED <<x, f>>\nTHEOREM Init /\\ [][Next]_<<x, f>> => []TypeOK",
    );
    let steps = SpecPlan::new(&fixture.module, &fixture.spec);
    let stepper = Stepper::new(&steps, &fixture.instance);
    assert_eq!(stepper.initial().unwrap().len(), 6);
    assert_eq!(stepper.bounded_at(), BTreeSet::<Span>::new());
}

#[test]
fn functions_to_the_naturals_take_the_integers_of_the_instance() {
    let text =
        "VARIABLE f\nInit == f \\in [1..2 -> [BOOLEAN -> Nat]]\nTHEOREM Init /\\ [][f' = f]_f => []TRUE";
    let fixture = SearchFixture::new(small(text), |_| 2, -1..=2);
    let steps = SpecPlan::new(&fixture.module, &fixture.spec);
    let stepper = Stepper::new(&steps, &fixture.instance);

    assert_eq!(stepper.initial().unwrap().len(), 3 * 3 * 3 * 3);
    assert_eq!(stepper.bounded_at().len(), 1);
}

const DIE_HARD: &str = "
VARIABLES big, small
Init == big = 0 /\\ small = 0
Min(m, n) == IF m < n THEN m ELSE n
FillSmall == small' = 3 /\\ big' = big
FillBig == big' = 5 /\\ small' = small
EmptySmall == small' = 0 /\\ big' = big
EmptyBig == big' = 0 /\\ small' = small
SmallToBig == big' = Min(big + small, 5) /\\ small' = small - (big' - big)
BigToSmall == small' = Min(big + small, 3) /\\ big' = big - (small' - small)
Next == FillSmall \\/ FillBig \\/ EmptySmall \\/ EmptyBig \\/ SmallToBig \\/ BigToSmall
vars == <<big, small>>
TypeOK == big \\in 0..5 /\\ small \\in 0..3
THEOREM Typing == Init /\\ [][Next]_vars => []TypeOK
";

#[test]
fn die_hard_has_sixteen_states_and_a_shortest_solution_of_six_steps() {
    let fixture = SearchFixture::small(DIE_HARD);
    for n_threads in [1, 2, 3] {
        let found = fixture.search(&Symmetry::none(), n_threads);
        assert!(matches!(found.end, SearchEnd::Exhausted), "{:?}", found.end);
        assert_eq!((found.states, found.transitions, found.deadlock.is_none()), (16, 96, true));
    }
    let fixture = SearchFixture::small(&format!("{DIE_HARD}\nTHEOREM Init /\\ [][Next]_vars => [](big # 4)"));
    let found = fixture.search(&Symmetry::none(), 2);
    let SearchEnd::Violated { predicate, trace } = found.end else { panic!("{:?}", found.end) };
    assert_eq!(trace.labels.len(), 6);
    assert_confirmed(&fixture, &trace, predicate);
}

/// The strict evaluator confirms a trace, and rejects it if its states are out of order.
fn assert_confirmed(fixture: &SearchFixture, trace: &Trace, predicate: usize) {
    let steps = SpecPlan::new(&fixture.module, &fixture.spec);
    let predicates = default_predicates(&fixture.module, &fixture.spec);
    let task = SearchTask { steps: &steps, instance: &fixture.instance, predicates: &predicates };
    let confirmed = confirm_trace(task, &fixture.spec, trace, &predicates[predicate]);
    assert_eq!(confirmed, Confirmation::Confirmed);
    let mut shuffled = trace.clone();
    shuffled.states.reverse();
    let denied = confirm_trace(task, &fixture.spec, &shuffled, &predicates[predicate]);
    assert!(matches!(denied, Confirmation::Rejected(_)), "{denied:?}");
}

const TWO_PHASE: &str = r#"
CONSTANT RM
VARIABLES rmState, tmState, tmPrepared, msgs
vars == <<rmState, tmState, tmPrepared, msgs>>
Message == [type : {"Prepared"}, rm : RM] \cup [type : {"Commit", "Abort"}]
TypeOK ==
  /\ rmState \in [RM -> {"working", "prepared", "committed", "aborted"}]
  /\ tmState \in {"init", "committed", "aborted"}
  /\ tmPrepared \subseteq RM
  /\ msgs \subseteq Message
Init ==
  /\ rmState = [r \in RM |-> "working"]
  /\ tmState = "init"
  /\ tmPrepared = {}
  /\ msgs = {}
TMRcvPrepared(r) ==
  /\ tmState = "init"
  /\ [type |-> "Prepared", rm |-> r] \in msgs
  /\ tmPrepared' = tmPrepared \cup {r}
  /\ UNCHANGED <<rmState, tmState, msgs>>
TMCommit ==
  /\ tmState = "init"
  /\ tmPrepared = RM
  /\ tmState' = "committed"
  /\ msgs' = msgs \cup {[type |-> "Commit"]}
  /\ UNCHANGED <<rmState, tmPrepared>>
TMAbort ==
  /\ tmState = "init"
  /\ tmState' = "aborted"
  /\ msgs' = msgs \cup {[type |-> "Abort"]}
  /\ UNCHANGED <<rmState, tmPrepared>>
RMPrepare(r) ==
  /\ rmState[r] = "working"
  /\ rmState' = [rmState EXCEPT ![r] = "prepared"]
  /\ msgs' = msgs \cup {[type |-> "Prepared", rm |-> r]}
  /\ UNCHANGED <<tmState, tmPrepared>>
RMChooseToAbort(r) ==
  /\ rmState[r] = "working"
  /\ rmState' = [rmState EXCEPT ![r] = "aborted"]
  /\ UNCHANGED <<tmState, tmPrepared, msgs>>
RMRcvCommitMsg(r) ==
  /\ [type |-> "Commit"] \in msgs
  /\ rmState' = [rmState EXCEPT ![r] = "committed"]
  /\ UNCHANGED <<tmState, tmPrepared, msgs>>
RMRcvAbortMsg(r) ==
  /\ [type |-> "Abort"] \in msgs
  /\ rmState' = [rmState EXCEPT ![r] = "aborted"]
  /\ UNCHANGED <<tmState, tmPrepared, msgs>>
Next ==
  \/ TMCommit \/ TMAbort
  \/ \E r \in RM :
       TMRcvPrepared(r) \/ RMPrepare(r) \/ RMChooseToAbort(r) \/ RMRcvCommitMsg(r) \/ RMRcvAbortMsg(r)
Consistent == \A r1, r2 \in RM : ~ (rmState[r1] = "aborted" /\ rmState[r2] = "committed")
THEOREM Invariance == Init /\ [][Next]_vars => [](TypeOK /\ Consistent)
"#;

#[test]
fn two_phase_commit_has_the_states_that_are_known() {
    // TLC finds 288 distinct states for three resource managers, and 80 up to symmetry.
    let fixture = SearchFixture::new(small(TWO_PHASE), |_| 3, 0..=2);
    let all = fixture.search(&Symmetry::none(), 2);
    assert!(matches!(all.end, SearchEnd::Exhausted), "{:?}", all.end);
    assert_eq!((all.states, all.transitions), (288, 1145));
    let symmetry = fixture.symmetry();
    let reduced = fixture.search(&symmetry, 2);
    assert!(matches!(reduced.end, SearchEnd::Exhausted), "{:?}", reduced.end);
    assert_eq!((reduced.permutations, reduced.states, reduced.depth), (6, 80, all.depth));
    let bounded: Vec<Span> = all.bounded.into_iter().collect();
    assert_eq!(bounded, []);
}

#[test]
fn symmetry_keeps_verdicts_and_the_length_of_traces() {
    let claim = r#"THEOREM Wrong == Init /\ [][Next]_vars => [](\A r \in RM : rmState[r] # "committed")"#;
    let fixture = SearchFixture::new(small(&format!("{TWO_PHASE}\n{claim}")), |_| 3, 0..=2);
    let [plain, reduced] =
        [Symmetry::none(), fixture.symmetry()].map(|symmetry| fixture.search(&symmetry, 2));
    let (SearchEnd::Violated { trace, predicate }, SearchEnd::Violated { trace: other, predicate: same }) =
        (plain.end, reduced.end)
    else {
        panic!("violated in both")
    };
    assert_eq!((trace.labels.len(), predicate), (other.labels.len(), same));
    assert_confirmed(&fixture, &trace, predicate);
    assert_confirmed(&fixture, &other, predicate);
}

#[test]
fn a_choose_that_can_tell_elements_apart_ends_symmetry() {
    let text = |leader: &str| {
        format!(
            "CONSTANTS Nodes, First\nASSUME First \\in Nodes\nVARIABLES seen\nInit == seen = {{}}\nLeader == {leader}\n\
             Next == \\E n \\in Nodes : n # Leader /\\ seen' = seen \\cup {{n}}\n\
             THEOREM Init /\\ [][Next]_seen => [](seen \\subseteq Nodes)"
        )
    };
    let chosen = SearchFixture::small(&text("CHOOSE n \\in Nodes : TRUE"));
    let symmetry = chosen.symmetry();
    assert_eq!((symmetry.permutations().len(), symmetry.chosen.len()), (1, 1));
    // A constant is fixed; the two others may be exchanged.
    let constant = SearchFixture::small(&text("First"));
    let symmetry = constant.symmetry();
    assert_eq!((symmetry.permutations().len(), symmetry.chosen.len()), (2, 0));
    assert_eq!(constant.search(&symmetry, 1).states, 3);
    assert_eq!(constant.search(&Symmetry::none(), 1).states, 4);
    // The missing arm of a CASE chooses nothing.
    let queue = SearchFixture::small(
        "CONSTANT Nodes\nVARIABLES q\nInit == q = <<>>\nNext == \\/ q # <<>> /\\ q' = Tail(q)\n        \\/ Len(q) < 2 /\\ \\E n \\in Nodes : q' = Append(q, n)\n\
         THEOREM Init /\\ [][Next]_q => [](q \\in Seq(Nodes))",
    );
    let symmetry = queue.symmetry();
    assert_eq!((symmetry.permutations().len(), symmetry.chosen.len()), (6, 0));
    assert_eq!((queue.search(&symmetry, 1).states, queue.search(&Symmetry::none(), 1).states), (4, 13));
    // Choosing a number cannot distinguish nodes.
    let number = SearchFixture::small(
        "CONSTANT Nodes\nVARIABLES seen, n\nInit == seen = {} /\\ n = 0\nLargest(S) == CHOOSE k \\in S : \\A l \\in S : l =< k\n\
         Next == \\E x \\in Nodes : seen' = seen \\cup {x} /\\ n' = Largest({n, 1})\n\
         THEOREM Init /\\ [][Next]_<<seen, n>> => [](seen \\subseteq Nodes /\\ n \\in Int)",
    );
    assert_eq!(number.symmetry().permutations().len(), 6);
}

#[test]
fn limits_and_deadlocks_are_reported() {
    let fixture = SearchFixture::small(
        "VARIABLE x\nInit == x = 0\nNext == x < 9 /\\ x' = x + 1\nTHEOREM Init /\\ [][Next]_x => [](x < 20)",
    );
    let found = fixture.search(&Symmetry::none(), 2);
    assert_eq!((found.states, found.depth), (10, 9));
    assert_eq!(found.deadlock.expect("a deadlock").labels.len(), 9);
    let fixture = SearchFixture::small(
        "VARIABLE x\nInit == x = 0\nNext == x' = x + 1\nTHEOREM Init /\\ [][Next]_x => [](x >= 0)",
    );
    let steps = SpecPlan::new(&fixture.module, &fixture.spec);
    let predicates = default_predicates(&fixture.module, &fixture.spec);
    let task = SearchTask { steps: &steps, instance: &fixture.instance, predicates: &predicates };
    for (limits, limit, states) in [
        (Limits { depth: 3, ..LIMITS }, Limit::Depth, Some(4)),
        (Limits { states: 5, ..LIMITS }, Limit::States, Some(5)),
        (Limits { stop: &|| Some(Limit::Time), ..LIMITS }, Limit::Time, None),
    ] {
        let found = search(task, &Symmetry::none(), limits, 1);
        assert!(matches!(found.end, SearchEnd::Limited(found) if found == limit), "{:?}", found.end);
        // The time is polled every few thousand evaluation steps, not at a particular state.
        assert!(states.is_none_or(|states| found.states == states), "{}", found.states);
    }
}

#[test]
fn bounded_integers_cause_no_spurious_violation() {
    let fixture = SearchFixture::small(
        "VARIABLE x\nInit == x = 0\nNext == x < 9 /\\ x' = x + 1\n\
         THEOREM Init /\\ [][Next]_x => [](\\E n \\in Nat : n > x)",
    );
    let found = fixture.search(&Symmetry::none(), 1);
    assert!(!matches!(found.end, SearchEnd::Violated { .. }), "{:?}", found.end);
}

/// The constants of the first instance of a module, and how many instances there are.
fn constants(body: &str, size: u32) -> (Vec<String>, usize) {
    let module = small(body);
    let sizes = Sizes::all(&module, size, 0..=2);
    let mut all = instances(&module, &sizes).take(1000);
    let first = all.next().map(|found| {
        assert_eq!(found.undecided, Vec::<usize>::new(), "{body}");
        let names = Names::new(&module, &found.instance);
        let constants = module.constants.iter().zip(&found.instance.constants);
        constants
            .map(|(symbol, constant)| match constant {
                eval::instance::Constant::Value(value) => format!("{} = {}", symbol.name, names.value(value)),
                eval::instance::Constant::Operator { .. } => format!("{}(...)", symbol.name),
            })
            .collect()
    });
    (first.clone().unwrap_or_default(), all.count() + usize::from(first.is_some()))
}

#[test]
fn instances_satisfy_the_assumptions() {
    let quorums = "CONSTANTS A, Q\nASSUME Q \\subseteq SUBSET A /\\ \\A x, y \\in Q : x \\cap y # {}\n";
    let first = |body: &str, size| constants(body, size).0.join(", ");
    // Majorities, not the whole set alone.
    assert_eq!(first(quorums, 3), "A = {a1, a2, a3}, Q = {{a1, a2}, {a1, a3}, {a2, a3}}");
    assert_eq!(first(quorums, 2), "A = {a1, a2}, Q = {{a1, a2}}");
    assert_eq!(
        first(quorums, 4),
        "A = {a1, a2, a3, a4}, Q = {{a1, a2, a3}, {a1, a2, a4}, {a1, a3, a4}, {a2, a3, a4}}"
    );
    // A model value, which must not be a member.
    assert_eq!(first("CONSTANTS V, None\nASSUME None \\notin V", 2), "V = {v1, v2}, None = None");
    assert_eq!(first("CONSTANTS V, x\nASSUME x \\in V", 2), "V = {x, v1}, x = x");
    // Definitions, and numbers.
    let defined = "CONSTANTS A, N, M\nASSUME M = Cardinality(A) + N /\\ N \\in 5..7 /\\ A \\subseteq A\nF == \\A x \\in A : x = x\nLEMMA F";
    assert_eq!(first(defined, 3), "A = {a1, a2, a3}, N = 5, M = 8");
    assert_eq!(first("CONSTANT N\nASSUME N \\in Nat /\\ N > 0", 2), "N = 2");
    // No instance exists.
    assert_eq!(constants("CONSTANT N\nASSUME N > N", 2), (Vec::new(), 0));
    assert_eq!(first("CONSTANT N\nASSUME N \\in 1..4", 2), "N = 2");
    // All instances are enumerated.
    assert_eq!(constants("CONSTANT A\nF == \\A x \\in A : x = x\nLEMMA F", 2).1, 4);
}

#[test]
fn predicates_are_conjuncts_with_names() {
    let fixture = SearchFixture::new(small(TWO_PHASE), |_| 2, 0..=2);
    let names: Vec<String> = default_predicates(&fixture.module, &fixture.spec)
        .into_iter()
        .map(|Predicate { name, .. }| name)
        .collect();
    assert_eq!(names, ["TypeOK.1", "TypeOK.2", "TypeOK.3", "TypeOK.4", "Consistent"]);
}

/// A uniform random walk reaches 20 once in a million times.
#[test]
fn a_swarm_gets_past_an_action_that_undoes_all() {
    let fixture = SearchFixture::small(
        "VARIABLE x\nInit == x = 0\nUp == x < 20 /\\ x' = x + 1\nReset == x' = 0\nNext == Up \\/ Reset",
    );
    let steps = SpecPlan::new(&fixture.module, &fixture.spec);
    let mut swarm = Swarm::new(Generator::new(SearchTask::unchecked(&steps, &fixture.instance)), 0);
    swarm.grow(1_000, &|| false);
    assert!(swarm.is_saturated());
    assert_eq!(swarm.states().len(), 21);
    assert_eq!(swarm.space.trace(swarm.path_to(20)).expect("a behaviour").labels.len(), 20);
}

/// Each round takes the three keys in one order, and any other key undoes all rounds.
#[test]
fn scripted_walks_repeat_a_whole_operation() {
    let fixture = counter(
        "Key(at) == x % 4 < 3 /\\ x < 60 /\\ x' = IF x % 4 = at THEN x + 1 ELSE 0\n\
         Open == x % 4 = 3 /\\ x' = x + 1\n\
         A == Key(0) /\\ TRUE\nB == Key(1) /\\ TRUE\nC == Key(2) /\\ TRUE\nNext == A \\/ B \\/ C \\/ Open",
    );
    let steps = SpecPlan::new(&fixture.module, &fixture.spec);
    let task = SearchTask::unchecked(&steps, &fixture.instance);

    // The number of seeds with which three rounds are completed before the walks give up.
    let [free, scripted] = [Swarm::with_novelty, Swarm::with_scripts].map(|new| {
        let is_deep = |seed: &u64| {
            let mut swarm = new(Generator::new(task), *seed);
            swarm.max_fruitless = 40;
            swarm.grow(13, &|| false);
            swarm.states().len() >= 13
        };
        (0..40).filter(is_deep).count()
    });
    assert!(scripted > free, "{scripted} against {free}");
}

#[test]
fn a_swarm_is_completed_with_the_states_that_its_walks_miss() {
    let fixture = SearchFixture::small(
        "VARIABLES x, y\nInit == x = 0 /\\ y = 0\n\
         Next == y = 0 /\\ x < 12 /\\ x' = x + 1 /\\ y' \\in 0..9",
    );
    let steps = SpecPlan::new(&fixture.module, &fixture.spec);
    let mut swarm = Swarm::new(Generator::new(SearchTask::unchecked(&steps, &fixture.instance)), 0);

    swarm.grow(1_000, &|| false);
    assert!(swarm.states().len() < 121);

    swarm.complete(1_000, &|| false);
    assert_eq!(swarm.states().len(), 121);
    assert_eq!(swarm.space.trace(swarm.path_to(120)).expect("a behavior").labels.len(), 12);
}

/// A module whose `x` starts at 0.
fn counter(definitions: &str) -> SearchFixture {
    SearchFixture::small(&format!("VARIABLE x\nInit == x = 0\n{definitions}"))
}

#[test]
fn only_infinite_values_and_late_assignments_need_the_interpreter() {
    for (definitions, is_compiled) in [
        (r"Next == \E n \in Nat : x' = x + n", true),
        ("CONSTANT F(_)\nASSUME F(0) = 1 /\\ F(1) = 2\nNext == x' = F(x) + F(1)", true),
        (r"Next == x' = IF \A n \in Nat : n >= x THEN 1 ELSE 2", false),
        (r"Next == x' > x /\ x' \in 0..2", false),
    ] {
        let fixture = counter(definitions);
        let steps = SpecPlan::new(&fixture.module, &fixture.spec);
        let mut generator = Generator::new(SearchTask::unchecked(&steps, &fixture.instance));
        let initial = generator.successors(None, &|| false).unwrap();
        assert!(!generator.successors(initial.first(), &|| false).unwrap().is_empty(), "{definitions}");
        assert_eq!(generator.n_interpreted() == 0, is_compiled, "{definitions}");
        fixture.steps().unwrap();
    }
}

#[test]
fn a_swarm_needs_only_some_successors_and_draws_from_infinite_sets() {
    for next in [r"\E a, b, c, d \in 1..1000 : x' = a + b + c + d", r"\E s \in Seq(Nat) : x' = x + Len(s)"] {
        let fixture = counter(&format!("Next == {next}"));
        let steps = SpecPlan::new(&fixture.module, &fixture.spec);
        let mut swarm = Swarm::new(Generator::new(SearchTask::unchecked(&steps, &fixture.instance)), 0);
        swarm.grow(50, &|| false);
        assert!(swarm.states().len() >= 50 && swarm.error.is_none(), "{next}");
    }
}

#[test]
fn a_swarm_finds_the_first_false_predicate() {
    // The second needs the interpreter.
    let fixture = counter(
        "Next == x < 5 /\\ x' = x + 1\nTHEOREM Init /\\ [][Next]_x => [](x < 4 /\\ \\A n \\in Nat : n + 2 # x)",
    );
    let steps = SpecPlan::new(&fixture.module, &fixture.spec);
    let predicates = default_predicates(&fixture.module, &fixture.spec);
    let mut swarm = Swarm::new(
        Generator::new(SearchTask { steps: &steps, instance: &fixture.instance, predicates: &predicates }),
        0,
    );
    swarm.grow(6, &|| false);
    assert_eq!(
        [1, 2, 4].map(|position| swarm.examine(position, |space, it| space.false_predicate(it, &|| false))),
        [None, Some(1), Some(0)]
    );
}

#[test]
fn visited_states_are_those_of_the_breadth_first_search() {
    let fixture = SearchFixture::new(small(TWO_PHASE), |_| 4, 0..=2);
    let steps = SpecPlan::new(&fixture.module, &fixture.spec);
    let count = |symmetry: Symmetry| {
        let mut visited = Visited::new(Generator::with_symmetry(
            SearchTask::unchecked(&steps, &fixture.instance),
            &symmetry,
        ));
        visited.add_initial(usize::MAX, &|| false).unwrap();
        let mut position = 0;
        while position < visited.len() {
            visited.expand(position, &|| false).unwrap();
            position += 1;
        }
        let found = fixture.search(&symmetry, 1);
        assert_eq!((visited.len(), symmetry.permutations().len()), (found.states, found.permutations));
        visited.len()
    };
    assert!(count(fixture.symmetry()) * 5 < count(Symmetry::none()));
}
