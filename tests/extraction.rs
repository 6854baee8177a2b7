//! The rules of locality, each on an action that is local and on a twin that is not; and the constructs that
//! extraction refuses. `cargo xtask systems` compiles and runs extracted code.

use tests::extract_example;
use verdict::exit::ExitStatus;

const MODULE: &str = r#"---- MODULE Example ----
EXTENDS Integers
CONSTANT Node
VARIABLES msgs, x, boss, h
Deployment == [network |-> msgs, Boss |-> boss, history |-> h]
Init == msgs = {} /\ x = [n \in Node |-> 0] /\ boss = 0 /\ h = 0
Say(n, to) == msgs' = msgs \cup {[type |-> "hi", from |-> n, to |-> to]} /\ UNCHANGED <<x, boss, h>>
Set(n, v) == x' = [x EXCEPT ![n] = v] /\ UNCHANGED <<msgs, boss>>
Act(n) == ACTION
Next == \E n \in Node : Act(n) \/ \E to \in Node : Say(n, to)
Spec == Init /\ [][Next]_<<msgs, x, boss, h>>
THEOREM Typed == Spec => [](msgs \subseteq [type : {"hi"}, from : Node, to : Node] /\ x \in [Node -> Int])
===="#;

/// Checks that an action is extracted, or else rejected with this code at this text.
#[track_caller]
fn check(action: &str, error: Option<(&str, &str)>) {
    check_module(&MODULE.replace("ACTION", action), error);
}

#[track_caller]
fn check_module(module: &str, error: Option<(&str, &str)>) {
    let (problem, found, status) = extract_example(module);
    let found: Vec<_> = found.iter().map(|it| (it.code.0, problem.sources.text(it.primary.span))).collect();
    assert_eq!(found, Vec::from_iter(error), "{module}");
    assert_eq!(status == ExitStatus::Proved, error.is_none(), "{module}");
}

/// [`check`] for an action with this guard.
#[track_caller]
fn check_guard(guard: &str, culprit: Option<&str>) {
    check(&format!("({guard}) /\\ Set(n, 1) /\\ h' = h"), culprit.map(|text| ("not-local", text)));
}

#[test]
fn a_node_reads_only_its_own_state() {
    check_guard(r"\E m \in msgs : m.to = n /\ x[m.to] = 0", None);
    check_guard(r"\E m \in msgs : m.to = n /\ x[m.from] = 0", Some("x[m.from]"));
    check_guard(r"\A k \in Node : k = n => x[k] = 0", None);
    check_guard(r"\A k \in Node : x[k] = 0", Some("x[k]"));
    check_guard(r"x \in [Node -> {0}]", Some("x"));
    check_guard("boss = 0", Some("boss"));
    check_guard("h = 0", Some("h"));
}

#[test]
fn a_node_writes_only_its_own_state() {
    let rest = "/\\ UNCHANGED <<msgs, boss, h>>";
    check(&format!(r"x' = [k \in Node |-> 1] {rest}"), Some(("not-local", r"[k \in Node |-> 1]")));
    check(r"x' = [x EXCEPT ![n] = 1] /\ boss' = 1 /\ UNCHANGED <<msgs, h>>", Some(("not-local", "1")));
    check(r"x[n] = 0 /\ msgs' = {} /\ UNCHANGED <<x, boss, h>>", Some(("not-local", "{}")));
}

#[test]
fn a_guard_may_rely_only_on_the_absence_of_own_messages() {
    check_guard(r"\A k \in Node : \E m \in msgs : m.from = k", None);
    check_guard(r#"~ \E m \in msgs : m.type = "hi" /\ m.from = n"#, None);
    let others = r#"~ \E m \in msgs : m.type = "hi" /\ m.to = n"#;
    check_guard(others, Some(others));
}

#[test]
fn a_value_does_not_depend_on_which_messages_have_arrived() {
    let value = r"IF \E m \in msgs : m.to = n THEN 1 ELSE 2";
    check(&format!(r"(\E m \in msgs : m.to = n) /\ Set(n, {value}) /\ h' = h"), None);
    check(&format!(r"Set(n, {value}) /\ h' = h"), Some(("not-local", value)));
    // The message that the caller passes need not have been remembered.
    check(&format!(r"\E r \in msgs : r.to = n /\ Set(n, {value}) /\ h' = h"), Some(("not-local", value)));
}

#[test]
fn history_is_erased_only_if_it_cannot_block_a_step() {
    check(r"Set(n, 1) /\ IF boss = 0 THEN h' = h + 1 ELSE UNCHANGED h", None);
    check(r"Set(n, 1) /\ h' = 1 /\ h' = 2", Some(("not-executable", "h' = 2")));
    check(r"Set(n, 1) /\ h' > h", Some(("not-executable", "h' > h")));
}

#[test]
fn sets_are_not_enumerated_beyond_the_state() {
    let subsets = r"(\A S \in SUBSET Node : n \in S \/ x[n] = 0) /\ Set(n, 1) /\ h' = h";
    check(subsets, Some(("not-executable", "SUBSET Node")));
    check(r"Set(n, 9223372036854775808) /\ h' = h", Some(("not-executable", "9223372036854775808")));
}

/// [`check`] for an action that uses or removes messages, beside `Say` and `Take`.
#[track_caller]
fn check_beside_removal(action: &str, culprit: Option<&str>) {
    let take =
        r#"\E t \in msgs : t.type = "hi" /\ t.to = n /\ msgs' = msgs \ {t} /\ UNCHANGED <<x, boss, h>>"#;
    let action = format!("({action}) /\\ UNCHANGED <<x, boss, h>>\nTake(n) == {take}");
    let module = MODULE.replace("ACTION", &action).replace("Act(n) \\/", "Act(n) \\/ Take(n) \\/");
    check_module(&module, culprit.map(|text| ("not-local", text)));
}

#[test]
fn only_the_recipient_uses_a_message_that_is_removed() {
    let check_use = |guard: &str, culprit| {
        let reply = r#"msgs' = msgs \cup {[type |-> "hi", from |-> n, to |-> n]}"#;
        check_beside_removal(&format!("(x[n] = 0 \\/ {guard}) /\\ {reply}"), culprit);
    };
    check_use(r"\E m \in msgs : m.to = n", None);
    check_use(r"\E m \in msgs : m.from = n", Some("m"));
    check_use(r"\E m \in msgs : m.to = n \/ m.from = n", Some("m"));
    check_use(r#"\E m \in msgs : m.type \in {"a", "b"}"#, None);
    check_use(r#"\E m \in msgs : m.type \in {"a", "hi"}"#, Some("m"));
    check_use(r#"\A k \in Node : [type |-> "hi", from |-> k, to |-> n] \in msgs"#, None);
    let sent = r#"[type |-> "hi", from |-> n, to |-> k] \in msgs"#;
    check_use(&format!(r"\A k \in Node : {sent}"), Some(sent));
    check_use(r"{m \in msgs : m.to = n} # {}", None);
    check_use("msgs # {}", Some("msgs"));
}

#[test]
fn only_the_recipient_removes_a_message() {
    check_beside_removal(r"\E m \in msgs : m.to = n /\ msgs' = msgs \ {m}", None);
    check_beside_removal(r"\E m \in msgs : m.to # n /\ msgs' = msgs \ {m}", Some("m"));
    check_beside_removal(r#"msgs' = msgs \ {[type |-> "hi", from |-> k, to |-> n] : k \in Node}"#, None);
    check_beside_removal(r#"msgs' = msgs \ {[type |-> "hi", from |-> n, to |-> k] : k \in Node}"#, Some("t"));
    // A node cannot remove the messages that have not arrived.
    let all = r"{m \in msgs : m.to = n}";
    check_beside_removal(&format!(r"msgs' = msgs \ {all}"), Some(all));
}

#[test]
fn a_node_does_not_know_that_its_message_was_removed() {
    let guard = r#"~ \E m \in msgs : m.type = "hi" /\ m.from = n"#;
    check_beside_removal(&format!(r"({guard}) /\ msgs' = msgs"), Some("m"));
}
