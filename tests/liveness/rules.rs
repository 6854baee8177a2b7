//! Hand-written proofs. Each proves the theorem `True`, and must not prove `False`, which differs in one respect.
//! The kernel must agree on both.

use std::sync::Arc;

use lang::typed::{Binder, Expr, ExprKind, LocalId, Time};
use tests::read;
use vcgen::decompose::Approach;
use vcgen::decompose::liveness::{
    Argument, ConditionArgument, ConditionUse, Direction, Order, Proof, Rank, Rule,
};
use vcgen::program::Program;
use verdict::theorem::TheoremStatus;

use super::{is_confirmed, prove_with, status};

/// The definitions of a module, as terms of a proof.
struct Terms<'a>(&'a Program);

impl Terms<'_> {
    /// The definition with this name, applied to its own parameters.
    fn term(&self, name: &str) -> Expr {
        let found = self.0.module.operators.iter_enumerated().find(|(_, it)| it.name == name);
        self.0.applied(found.unwrap_or_else(|| panic!("no `{name}`")).0, Time::Now)
    }

    /// The body of a definition.
    fn body(&self, name: &str) -> Expr {
        let ExprKind::Apply(operator, ..) = self.term(name).kind else { unreachable!() };
        self.0.module.operators[operator].body.clone()
    }

    /// The only parameter of a definition.
    fn parameter(&self, name: &str) -> LocalId {
        let ExprKind::Apply(operator, ..) = self.term(name).kind else { unreachable!() };
        self.0.module.operators[operator].params[0]
    }

    fn binder(&self, name: &str, domain: &str) -> Binder {
        Binder { local: self.parameter(name), domain: Some(self.term(domain)) }
    }

    fn keep(&self, name: &str) -> Rule {
        Rule::Keep(self.term(name))
    }

    fn settle(&self, name: &str, order: Order) -> Rule {
        Rule::Settle(Rank { binders: Vec::new(), term: self.term(name), order, precedence: None })
    }

    /// Settles `name(p)` for each `p` in `S`.
    fn settle_each(&self, name: &str, order: Order, precedence: Option<Direction>) -> Rule {
        Rule::Settle(Rank { binders: vec![self.binder(name, "S")], term: self.term(name), order, precedence })
    }

    /// The use of a condition for all arguments, which have the sort of the parameter of `name`.
    fn every(&self, condition: usize, name: &str) -> ConditionUse {
        ConditionUse { condition, arguments: vec![ConditionArgument::Every(self.parameter(name))] }
    }
}

fn plain(condition: usize) -> ConditionUse {
    ConditionUse { condition, arguments: Vec::new() }
}

fn trap(condition: usize) -> Rule {
    Rule::Trap(plain(condition), None)
}

fn argument(rules: Vec<Rule>) -> Argument {
    Argument { rules, cases: None }
}

/// Whether an argument proves the theorem `T` of a module. A lemma `Uses` gives sorts to its other terms.
fn proves(body: &str, build: &dyn Fn(&Terms<'_>) -> Argument) -> bool {
    let text = format!("---- MODULE Example ----\nEXTENDS Integers, FiniteSets, Sequences\n{body}\n====\n");
    let decomposed = read("Example.tla", &text, &[]);
    let Some(first) = &decomposed.decomposition else {
        panic!("{}", tests::render_diagnostics(&decomposed.problem, &decomposed.problem.diagnostics))
    };
    let argument = build(&Terms(&first.program));
    let [goal] = first.tree.liveness.as_slice() else { panic!("not one goal in\n{body}") };
    let fixed = goal.violation.fixed.iter().map(|binder| binder.local).collect();
    let proof = Proof { locals: first.program.all_locals(), fixed, argument };
    let approach = Approach { liveness: [(goal.id.1, Arc::new(proof))].into(), ..Approach::default() };
    let run = prove_with(decomposed, &approach);
    let is_proved = status(&run, "T") == TheoremStatus::Proved;
    assert_eq!(is_confirmed(&run, "T"), is_proved, "the kernel disagrees on\n{body}");
    is_proved
}

/// Checks a proof of a module in which `HOLE` is `right`, and that it fails if `HOLE` is any of `wrong`.
fn twins(body: &str, right: &str, wrong: &[&str], build: impl Fn(&Terms<'_>) -> Argument) {
    assert!(proves(&body.replace("HOLE", right), &build), "not proved with `{right}`");
    for wrong in wrong {
        assert!(!proves(&body.replace("HOLE", wrong), &build), "a false theorem is proved with `{wrong}`");
    }
}

const COUNTER: &str = r"
VARIABLE x
X == x
Natural == x >= 0
LEMMA Uses == X = X /\ (Natural <=> Natural)
";

#[test]
fn keep_needs_the_start_and_every_step() {
    let body = format!(
        r"{COUNTER}
Spec(first, by) == x = first /\ [][x # 0 /\ x' = x - by]_x /\ WF_x(x # 0 /\ x' = x - by)
THEOREM T == HOLE => <>(x = 0)"
    );
    twins(&body, "Spec(3, 1)", &["Spec(-3, 1)", "Spec(3, 2)"], |it| {
        argument(vec![it.keep("Natural"), it.settle("X", Order::Natural), trap(0)])
    });
}

#[test]
fn a_variable_stays_unprimed_only_once_it_has_settled() {
    let body = r"
VARIABLES shut, done
vars == <<shut, done>>
Shut == shut
S == 1..0
Each(p) == p \in S
LEMMA Uses == Shut => ~Each(0)
Open == shut /\ shut' = FALSE /\ done' = done
Close == ~shut /\ shut' = TRUE /\ done' = done
Go == ~shut /\ ~done /\ done' = TRUE /\ shut' = shut
THEOREM T == shut = TRUE /\ done = FALSE /\ [][HOLE \/ Go]_vars /\ WF_vars(Open) /\ WF_vars(Go) => <>done";
    let build = |it: &Terms<'_>, binders| {
        let rank = Rank { binders, term: it.body("Shut"), order: Order::Truth, precedence: None };
        argument(vec![Rule::Settle(rank), trap(0), trap(1)])
    };
    twins(body, "Open", &[r"Open \/ Close"], |it| build(it, Vec::new()));
    // For each member of an empty set, anything settles.
    assert!(!proves(&body.replace("HOLE", r"Open \/ Close"), &|it| build(it, vec![it.binder("Each", "S")])));
}

#[test]
fn keep_needs_a_known_start() {
    // `Zero` holds at first, and is kept once `x` has settled; but by then it is false.
    let body = r"
VARIABLE x
Next == x' = 1
Zero == x = 0
One == x = 1
LEMMA Uses == Zero => ~One
THEOREM T == x = 0 /\ [][Next]_x => <>[](x = 0)";
    let build = |it: &Terms<'_>| argument(vec![it.settle("Zero", Order::Truth), it.keep("Zero"), trap(0)]);
    assert!(!proves(body, &build));
}

#[test]
fn a_suffix_has_a_known_start_only_if_the_tail_has_not_passed_it() {
    let body = r"
VARIABLE x
Zero == x = 0
LEMMA Uses == Zero <=> Zero
THEOREM T == x = 0 /\ [][x' = 1]_x => (x = 0 ~> x = 5)";
    let build =
        |it: &Terms<'_>| argument(vec![it.settle("Zero", Order::Truth), Rule::Enter(1), it.keep("Zero")]);
    assert!(!proves(body, &build));
    // What holds from a later point on says nothing about the first state.
    let body = r"
VARIABLE x
Never == x # x
LEMMA Uses == ~Never
THEOREM T == x = 0 /\ [][x' = 1]_x => []<>(x = 0)";
    assert!(!proves(body, &|it| argument(vec![Rule::Enter(1), it.keep("Never")])));
    assert!(!proves(body, &|it| argument(vec![Rule::Enter(1), Rule::Enter(0), it.keep("Never")])));
}

#[test]
fn a_number_needs_a_lower_bound_and_must_not_grow() {
    let body = format!(
        r"{COUNTER}
Down == x # 0 /\ x' = x - 1
Spec(Next, Known) == x = 3 /\ [][Next]_x /\ WF_x(Next) /\ []Known
THEOREM T == HOLE => <>(x = 0)"
    );
    let wrong = [r"Spec(x' = x - 2, TRUE)", r"Spec(Down \/ x' = x + 1, x >= 0)"];
    twins(&body, "Spec(Down, x >= 0)", &wrong, |it| argument(vec![it.settle("X", Order::Natural), trap(0)]));
}

#[test]
fn a_shrinking_set_must_be_finite() {
    let body = r"
VARIABLE s
S == HOLE
Left == s
Inside == s \subseteq S
LEMMA Uses == Left = Left /\ (Inside <=> Inside)
Next == \E n \in s : s' = s \ {n}
THEOREM T == IsFiniteSet(1..5) /\ s = S /\ [][Next]_s /\ WF_s(Next) => <>(s = {})";
    twins(body, "1..5", &["Nat"], |it| {
        argument(vec![it.keep("Inside"), it.settle("Left", Order::Shrinking), trap(0)])
    });
}

#[test]
fn a_growing_set_needs_a_finite_bound() {
    let body = r"
VARIABLE s
Sets == HOLE
S == Sets[1]
Bound == Sets[2]
Done == s
Inside == s \subseteq S
LEMMA Uses == Done = Done /\ (Inside <=> Inside) /\ Bound = Bound
Next == \E n \in S \ s : s' = s \cup {n}
THEOREM T == s = {} /\ [][Next]_s /\ WF_s(Next) => <>(s = S)";
    twins(body, "<<1..5, 1..5>>", &["<<Nat, Nat>>", "<<Nat, 1..5>>"], |it| {
        argument(vec![it.keep("Inside"), it.settle("Done", Order::Growing(it.term("Bound"))), trap(0)])
    });
}

#[test]
fn only_finitely_many_terms_settle() {
    let body = r"
VARIABLE s
S == HOLE
Open(n) == n \notin s
Do(n) == Open(n) /\ s' = s \cup {n}
Next == \E n \in S : Do(n)
THEOREM T == s = {} /\ [][Next]_s /\ WF_s(Next) => <>(S \subseteq s)";
    twins(body, "1..5", &["Nat"], |it| argument(vec![it.settle_each("Open", Order::Truth, None), trap(0)]));
}

#[test]
fn a_lexicographic_rank_has_a_direction() {
    let body = r"
VARIABLE s
S == 1..4
Has(n) == n \in s
Pass(n, m) == Has(n) /\ m \in S /\ s' = (s \ {n}) \cup {m}
Next == \E n \in S : HOLE
THEOREM T == s = {1} /\ [][Next]_s /\ WF_s(Next) => <>[][FALSE]_s";
    twins(body, "Pass(n, n + 1)", &[r"Pass(n, n + 1) \/ Pass(n, n - 1)"], |it| {
        let settle = it.settle_each("Has", Order::Truth, Some(Direction::Ascending));
        argument(vec![settle, trap(1)])
    });
}

const SWITCH: &str = r"
VARIABLES open, done
vars == <<open, done>>
Open == open
Shut == ~open
Flip == open' = ~open /\ done' = done
Go == open /\ ~done /\ done' = TRUE /\ open' = open
LEMMA Uses == Open <=> ~Shut
Spec == open = FALSE /\ done = FALSE /\ [][Flip \/ Go]_vars /\ WF_vars(Flip)
";

#[test]
fn a_trap_must_stay_enabled() {
    let body = r"
VARIABLES x, y
Go == x = 0 /\ x' = 1 /\ y' = y
THEOREM T == x = 0 /\ y = 0 /\ [][Go \/ (HOLE)]_<<x, y>> /\ WF_x(Go) /\ [](x \in 0..2) => <>(x # 0)";
    twins(body, r"x' = x /\ y' = 1", &[], |_| argument(vec![trap(0)]));
    let body = format!(r"{SWITCH} THEOREM T == Spec /\ WF_vars(Go) => <>done");
    assert!(!proves(&body, &|it| argument(vec![trap(1), Rule::Trap(plain(0), Some(it.term("Shut")))])));
}

#[test]
fn a_trap_needs_a_step_that_changes_the_subscript() {
    let body = r"
VARIABLES x, y
Go == x = 0 /\ x' = 1 /\ y' = y
THEOREM T == x = 0 /\ y = 0 /\ [][Go]_<<x, y>> /\ HOLE => <>(x # 0)";
    twins(body, "WF_x(Go)", &["WF_y(Go)"], |_| argument(vec![trap(0)]));
}

#[test]
fn the_region_of_a_trap_must_enable_its_action() {
    let body = r"
VARIABLE x
Zero == x = 0
Go == HOLE /\ x' = 1
THEOREM T == Zero /\ [][Go]_x /\ WF_x(Go) => <>~Zero";
    twins(body, "x < 1", &["x < 0"], |it| argument(vec![Rule::Trap(plain(0), Some(it.term("Zero")))]));
}

#[test]
fn the_action_of_a_trap_must_not_be_taken() {
    let body = r"
VARIABLE x
Up == x' = x + 1
THEOREM T == x = 0 /\ [][Up]_x /\ WF_x(Up) => <>(x < 0)";
    assert!(!proves(body, &|_| argument(vec![trap(0)])));
}

#[test]
fn a_condition_holds_only_in_its_domain_and_its_suffix() {
    let body = r"
VARIABLE x
One == 1
Go(n) == x = 0 /\ x' = n
THEOREM T == x = 0 /\ [][Go(One)]_x /\ (\A n \in HOLE : WF_x(Go(n))) => <>(x # 0)";
    twins(body, "1..2", &["1..0"], |it| {
        let usage = ConditionUse { condition: 0, arguments: vec![ConditionArgument::One(it.term("One"))] };
        argument(vec![Rule::Trap(usage, None)])
    });
    // The argument must be a constant: `Go(x + 1)` would be a different action in each state.
    let body = r"
VARIABLES x, done
X == x
Go(n) == x = n /\ ~done /\ done' = TRUE /\ x' = x
Next == (x' = X + 1 /\ done' = done) \/ \E n \in Int : Go(n)
THEOREM T == x = 0 /\ done = FALSE /\ [][Next]_<<x, done>> /\ (\A n \in Int : WF_done(Go(n))) => <>done";
    let usage =
        |it: &Terms<'_>| ConditionUse { condition: 0, arguments: vec![ConditionArgument::One(it.term("X"))] };
    assert!(!proves(body, &|it| argument(vec![Rule::Trap(usage(it), None)])));
}

#[test]
fn strong_needs_strong_fairness() {
    let body = format!(r"{SWITCH} THEOREM T == Spec /\ HOLE => <>done");
    twins(&body, "SF_vars(Go)", &["WF_vars(Go)"], |_| argument(vec![Rule::Strong(plain(1)), trap(0)]));
}

#[test]
fn strong_needs_finitely_many_actions() {
    // Over `Nat`, each `Go(n)` is enabled only once.
    let body = r"
VARIABLES x, done
S == HOLE
Go(n) == x = n /\ ~done /\ done' = TRUE /\ x' = x
Move == x' \in S \ {x} /\ done' = done
Spec == x = 0 /\ done = FALSE /\ [][Move \/ \E n \in S : Go(n)]_<<x, done>> /\ [](x \in S)
THEOREM T == Spec /\ (\A n \in S : SF_done(Go(n))) => <>done";
    twins(body, "0..5", &["Nat"], |it| argument(vec![Rule::Strong(it.every(0, "Go"))]));
}

#[test]
fn strong_conditions_are_disabled_in_order() {
    let body = r"
VARIABLE x
Pass(i) == x = i /\ x' = i + 1
Spec == x = 0 /\ [][x' = 0 \/ \E i \in 0..4 : Pass(i)]_x /\ [](x \in 0..5)
THEOREM T == Spec /\ (\A i \in 0..4 : HOLE) => <>(x = 5)";
    twins(body, "SF_x(Pass(i))", &["WF_x(Pass(i))", r"SF_x(Pass(i) /\ i # 2)"], |it| {
        argument(vec![Rule::StrongInOrder(it.every(0, "Pass"), Direction::Descending)])
    });
}

#[test]
fn only_a_response_excludes_its_cause_at_once() {
    let body = r"
VARIABLE x
Go == x = 0 /\ x' = 1
THEOREM T == x = 0 /\ [][Go \/ x' = 2]_x /\ HOLE => <>(x = 1)";
    twins(body, "(x = 0 ~> x = 1)", &["SF_x(Go)"], |_| argument(vec![Rule::Strong(plain(0))]));
}

#[test]
fn cases_need_a_predicate_that_no_step_changes() {
    let body = r"
VARIABLES open, done
Open == open
Flip == open' = HOLE /\ done' = done
Go(side) == Open = side /\ ~done /\ done' = TRUE /\ open' = open
Spec == open \in BOOLEAN /\ done = FALSE /\ [][Flip \/ Go(TRUE) \/ Go(FALSE)]_<<open, done>>
THEOREM T == Spec /\ WF_done(Go(TRUE)) /\ WF_done(Go(FALSE)) => <>done";
    twins(body, "open", &["~open"], |it| Argument {
        rules: Vec::new(),
        cases: Some(Box::new((it.term("Open"), [argument(vec![trap(0)]), argument(vec![trap(1)])]))),
    });
}

#[test]
fn a_witness_must_exist_and_stay_one() {
    let body = r"
VARIABLES x, done
S == 0..5
At(n) == x = n
Go(n) == At(n) /\ ~done /\ done' = TRUE /\ x' = x
Spec(Move, Known) == x \in 0..6 /\ done = FALSE /\ [][(Move /\ done' = done) \/ \E n \in S : Go(n)]_<<x, done>> /\ []Known
THEOREM T == HOLE /\ (\A n \in S : WF_done(Go(n))) => <>done";
    twins(body, r"Spec(x' = x, x \in S)", &["Spec(x' = x, TRUE)", r"Spec(x' \in S, x \in S)"], |it| {
        let witness = ConditionArgument::One(it.0.local_expr(it.parameter("At")));
        let usage = ConditionUse { condition: 0, arguments: vec![witness] };
        argument(vec![Rule::Fix(it.binder("At", "S"), it.term("At")), Rule::Trap(usage, None)])
    });
}

#[test]
fn the_least_witness_must_not_grow() {
    let body = r"
VARIABLE x
At(n) == x = n
Next == x > 0 /\ HOLE
THEOREM T == At(3) /\ [][Next]_x /\ WF_x(Next) /\ [](x >= 0) => <>At(0)";
    twins(body, "x' = x - 1", &["x' = x + 1"], |it| {
        argument(vec![Rule::FixLeast(it.parameter("At"), it.term("At")), trap(0)])
    });
}

#[test]
fn a_term_must_be_a_state_function_in_scope() {
    let body = r"
VARIABLE x
Same == x' = x
Is(n) == x = n
LEMMA Uses == Same /\ Is(0) => Is(0)
THEOREM T == x = 0 /\ [][x' = 1 - x]_x => <>(x = 5)";
    for name in ["Same", "Is"] {
        assert!(!proves(body, &|it| argument(vec![it.keep(name)])));
    }
    assert!(!proves(body, &|_| argument(Vec::new())));
}
