//! Registers, statistics and printed lines are the same with learned diagrams and with threads as without.

use std::sync::Mutex;
use std::time::Duration;

use checker::{
    Learning, Limit, Limits, Model, Options, Outcome, Report, Settings, ViolationKind, Walks, check,
};

use crate::{check_both, compile, result_of};

/// It has `Size`^3 states.
const GRID: &str = r"EXTENDS Integers, Sequences, TLC
CONSTANT Size
VARIABLE x
ASSUME TLCSet(1, 0)
Count == TLCSet(1, TLCGet(1) + 1)
Sum(values) == LET sum[i \in 0..Len(values)] == IF i = 0 THEN 0 ELSE sum[i - 1] + values[i] IN sum[Len(values)]
Init == x = [i \in 1..3 |-> 0]
Step(i) == x[i] < Size - 1 /\ x' = [x EXCEPT ![i] = @ + 1]
";

pub(crate) fn grid(size: usize, definitions: &str, config: &str) -> Model {
    let config = format!("CONSTANT Size = {size} INIT Init NEXT Next CHECK_DEADLOCK FALSE {config}");
    compile(&format!("{GRID}{definitions}"), &config, &[], Settings::default())
}

fn with_threads(threads: usize) -> Options<'static> {
    Options { threads, ..Options::default() }
}

fn printed(model: &Model, learning: Learning) -> (Vec<String>, Report) {
    let lines = Mutex::new(Vec::new());
    let print = |line: &str| lines.lock().unwrap().push(line.to_owned());
    let report = check(model, &Options { print: &print, learning, ..Options::default() });
    (lines.into_inner().unwrap(), report)
}

#[test]
fn statements_are_executed_in_the_order_of_the_closures() {
    let definitions = r#"Next == \E i \in 1..3 : PrintT(<<"try", i, x>>) /\ Step(i) /\ Count /\ PrintT(<<TLCGet(1), x'>>)
Low == PrintT(<<"constraint", x, TLCGet("level")>>) /\ x[1] < 4
Calm == (x'[2] > x[2] => Count) /\ x'[3] < 5
Inv == x[1] = x[2] => PrintT(<<"invariant", x, TLCGet(1)>>)
Prop == [][PrintT(<<"step", x, x'>>)]_x"#;
    let model = grid(7, definitions, "CONSTRAINT Low ACTION_CONSTRAINT Calm INVARIANT Inv PROPERTY Prop");
    let (expected, _) = printed(&model, Learning::Never);
    let (lines, report) = printed(&model, Learning::Always);
    assert_eq!(lines, expected);
    assert_eq!((report.n_states, report.effort.n_learned), (4 * 7 * 5, 4 * 7 * 5));
}

#[test]
fn counters_of_all_threads_add_up() {
    let definitions = r#"Next == \E i \in 1..3 : Step(i) /\ Count
Total == Sum(TLCGet("all")[1]) = TLCGet("stats").generated - 1
Shared == Len(TLCGet("all")[1]) = 3"#;
    let report = check_both(&grid(20, definitions, "POSTCONDITION Total"), &with_threads(3), definitions);
    assert!(matches!(report.outcome, Outcome::Complete) && report.effort.n_learned == 8000, "{report:?}");

    let report = check(&grid(20, definitions, "POSTCONDITION Shared"), &with_threads(3));
    assert!(matches!(report.outcome, Outcome::Complete), "{report:?}");
}

#[test]
fn a_register_that_decides_a_formula_takes_one_thread_unless_races_are_allowed() {
    let rows = [
        (r"Next == \E i \in 1..3 : Step(i) /\ Count /\ TLCGet(1) < 5000", "", true),
        (
            r#"Next == \E i \in 1..3 : Step(i) /\ TLCSet(1, IF TLCGet(1) < 50000 THEN TLCGet(1) + 1 ELSE Assert(FALSE, "many"))"#,
            "",
            false,
        ),
        (r"Next == \E i \in 1..3 : Step(i) /\ Count  Post == TLCGet(1) = 22800", "POSTCONDITION Post", false),
    ];
    for (definitions, config, needs_closures) in rows {
        let model = grid(20, definitions, config);
        let report = check_both(&model, &with_threads(3), definitions);
        assert!(matches!(report.outcome, Outcome::Complete), "{report:?}");
        assert!(report.effort.needs_one_thread.is_some());
        assert_eq!(report.effort.needs_closures.is_some(), needs_closures);

        let racing = check(&model, &Options { allows_races: true, ..with_threads(3) });
        assert!(racing.effort.needs_one_thread.is_none());
    }
}

#[test]
fn statistics_are_exact_at_first_and_never_depend_on_the_threads() {
    let next = r"Next == \E i \in 1..3 : Step(i)";
    for (bound, range) in [(1000, 1001..1006), (30_000, 30_001..32_000)] {
        let definitions = format!("{next}\nFew == TLCGet(\"distinct\") <= {bound}");
        let report = check_both(&grid(40, &definitions, "INVARIANT Few"), &with_threads(3), &definitions);
        assert!(
            matches!(report.outcome, Outcome::Violation(_)) && range.contains(&report.n_states),
            "{}",
            report.n_states
        );
        assert!(2 * report.effort.n_learned > bound);
    }
}

#[test]
fn an_exit_is_at_the_same_state() {
    let definitions =
        r#"Next == \E i \in 1..3 : Step(i) /\ Count /\ (x = <<3, 4, 5>> => TLCSet("exit", TRUE))"#;
    let report = check_both(&grid(9, definitions, ""), &with_threads(2), definitions);
    assert!(matches!(report.outcome, Outcome::Stopped(Limit::Exit)));
}

#[test]
fn what_is_possible_is_counted_in_batches() {
    let definitions = r#"Next == \E i \in 1..3 : Step(i)
Even == x[1] = x[2]
Rises == x'[3] > x[3]
Counts == TLCGet("all:named")["s:_possible"][1] = [Even |-> 271, Rises |-> 900]"#;
    let model = grid(10, definitions, "_POSSIBLE Even Rises POSTCONDITION Counts");
    let report = check_both(&model, &with_threads(2), definitions);
    assert!(matches!(report.outcome, Outcome::Complete) && report.effort.n_learned == 1000, "{report:?}");
}

#[test]
fn a_periodic_formula_ends_a_search() {
    let definitions = r#"Next == \E i \in 1..3 : Step(i)
Early == TLCGet("stats").generated < 500"#;
    let model = grid(20, definitions, "_PERIODIC Early");
    let options = Options { period: Duration::ZERO, ..Options::default() };
    let Outcome::Violation(violation) = check(&model, &options).outcome else { panic!("no violation") };
    assert_eq!((violation.kind, violation.name.as_str()), (ViolationKind::Assumption, "Early"));

    let walks = Some(Walks { count: u64::MAX, seed: 0 });
    let limits = Limits { depth: 10, ..Limits::default() };
    assert!(matches!(
        check(&model, &Options { walks, limits, ..options }).outcome,
        Outcome::Stopped(Limit::Exit)
    ));

    let never = check(&model, &Options::default());
    assert_eq!(result_of(&never), result_of(&check(&grid(20, definitions, ""), &Options::default())));
}
