//! Tests of the invariants that `prove` infers for TLC models. Each model has a twin with a bug.

use std::fs;

use crate::inferred_model::Model;
use crate::program::{command, folder};

use crate::program;

const CREDITS: Model<'_> = Model {
    name: "credits",
    body: r"CONSTANTS Window, Data
VARIABLES credit, wire, buffer
Init == credit = Window /\ wire = <<>> /\ buffer = <<>>
Send(d) == credit > 0 /\ credit' = credit - 1 /\ wire' = Append(wire, d) /\ UNCHANGED buffer
Arrive == wire # <<>> /\ buffer' = Append(buffer, Head(wire)) /\ wire' = Tail(wire) /\ UNCHANGED credit
Consume == buffer # <<>> /\ buffer' = Tail(buffer) /\ credit' = credit + 1 /\ UNCHANGED wire
Next == (\E d \in Data : Send(d)) \/ Arrive \/ Consume
Inv == Len(buffer) <= Window",
    constants: "Window = 3 Data = {d1, d2}",
    bug: ("credit > 0", "credit >= 0"),
};

#[test]
fn a_conservation_law_is_inferred() {
    CREDITS.assert_proved_with("Len(buffer) + Len(wire) + credit = Window");
}

#[test]
fn inference_precedes_the_larger_solver_budgets() {
    let (code, _, log) = Model { name: "order", ..CREDITS }.prove(CREDITS.body);
    assert_eq!(code, 0, "{log}");
    assert!(log.contains("turn: inference") && log.matches("turn: types").count() == 1, "{log}");
}

#[test]
fn a_weakest_precondition_gives_a_conjunct() {
    let offsets = Model {
        name: "offsets",
        body: r"CONSTANTS Last, Data
VARIABLES base, log, written, wrong
Init == base = 0 /\ log = <<>> /\ written \in [0..Last -> Data] /\ wrong = FALSE
Write(d) == /\ base + Len(log) <= Last /\ log' = Append(log, d)
            /\ written' = [written EXCEPT ![base + Len(log)] = d] /\ UNCHANGED <<base, wrong>>
Trim == log # <<>> /\ log' = Tail(log) /\ base' = base + 1 /\ UNCHANGED <<written, wrong>>
Read(i) == /\ base <= i /\ i < base + Len(log) /\ wrong' = (log[(i - base) + 1] # written[i])
           /\ UNCHANGED <<base, log, written>>
Next == Trim \/ (\E d \in Data : Write(d)) \/ \E i \in 0..Last : Read(i)
Inv == ~wrong",
        constants: "Last = 2 Data = {d1, d2}",
        bug: ("base' = base + 1", "base' = base"),
    };
    offsets.assert_proved_with("log[(i - base) + 1] = written[i]");
}

#[test]
fn an_inferred_count_makes_its_set_finite() {
    let references = Model {
        name: "references",
        body: r"CONSTANT Thread
VARIABLES count, holders, freed
Init == \E t \in Thread : count = 1 /\ holders = {t} /\ freed = FALSE
Share(t) == holders # {} /\ t \notin holders /\ count' = count + 1 /\ holders' = holders \cup {t} /\ UNCHANGED freed
Drop(t) == t \in holders /\ holders' = holders \ {t} /\ count' = count - 1 /\ freed' = (count = 1)
Next == \E t \in Thread : Share(t) \/ Drop(t)
Inv == freed => holders = {}",
        constants: "Thread = {a, b, c}",
        bug: ("(count = 1)", "(count <= 2)"),
    };
    references.assert_proved_with("`IsFiniteSet(Thread)`");
}

#[test]
fn a_concatenation_is_inferred() {
    let channel = Model {
        name: "channel",
        body: r"CONSTANTS Data, Max
VARIABLES sent, wire, received
Init == sent = <<>> /\ wire = <<>> /\ received = <<>>
Send(d) == Len(sent) < Max /\ sent' = Append(sent, d) /\ wire' = Append(wire, d) /\ UNCHANGED received
Receive == wire # <<>> /\ received' = Append(received, Head(wire)) /\ wire' = Tail(wire) /\ UNCHANGED sent
Next == (\E d \in Data : Send(d)) \/ Receive
Inv == Len(received) <= Len(sent) /\ \A i \in 1..Len(received) : received[i] = sent[i]",
        constants: "Data = {d1, d2} Max = 3",
        bug: ("Head(wire)", "wire[Len(wire)]"),
    };
    channel.assert_proved_with(r"sent = received \o wire");
}

#[test]
#[ignore = "ci: a costly variation of the other tests here"]
fn the_channels_of_a_shared_queue_are_inferred() {
    let shared = Model {
        name: "shared",
        body: r"CONSTANTS Client, Data
VARIABLES sent, queue, done
Init == sent = [c \in Client |-> <<>>] /\ queue = <<>> /\ done = [c \in Client |-> <<>>]
Send(c, d) == /\ Len(sent[c]) < 2 /\ sent' = [sent EXCEPT ![c] = Append(@, d)]
              /\ queue' = Append(queue, [by |-> c, data |-> d]) /\ UNCHANGED done
Serve == /\ queue # <<>> /\ queue' = Tail(queue) /\ UNCHANGED sent
         /\ done' = [done EXCEPT ![Head(queue).by] = Append(@, Head(queue).data)]
Next == Serve \/ \E c \in Client, d \in Data : Send(c, d)
Inv == \A c \in Client : Len(done[c]) <= Len(sent[c]) /\ \A i \in 1..Len(done[c]) : done[c][i] = sent[c][i]",
        constants: "Client = {c1, c2} Data = {d1, d2}",
        bug: ("Head(queue).data", "queue[Len(queue)].data"),
    };
    // The kernel does not confirm this proof within its budget.
    shared.assert_proved_by(&["--no-kernel"], "SelectSeq(queue, LAMBDA item_ : item_.by = c)");
}

#[test]
#[ignore = "ci: a costly variation of the other tests here"]
fn the_partial_result_of_a_loop_is_inferred() {
    let count = Model {
        name: "loop",
        body: r"CONSTANTS Values, Max
VARIABLES a, i, hits, done
Init == (\E n \in 0..Max : a \in [1..n -> Values]) /\ i = 1 /\ hits = 0 /\ done = FALSE
Step == i <= Len(a) /\ hits' = (IF a[i] > 0 THEN hits + 1 ELSE hits) /\ i' = i + 1 /\ UNCHANGED <<a, done>>
Finish == i > Len(a) /\ done' = TRUE /\ UNCHANGED <<a, i, hits>>
Next == Step \/ Finish
Inv == done => hits = Cardinality({k \in 1..Len(a) : a[k] > 0})",
        constants: "Values = {0, 1} Max = 3",
        bug: ("i > Len(a)", "i >= Len(a)"),
    };
    count.assert_proved_with("1 .. (i - 1)");
}

#[test]
fn a_shortcut_replaces_an_induction_that_the_solver_cannot_do() {
    // The second conjunct is inductive, and implies `s.low <= s.high` only by infinite descent.
    let spans = Model {
        name: "spans",
        body: r"CONSTANT N
VARIABLES spans, width
Init == spans = {} /\ width = 0
Add == \E low \in 0..N : \E high \in low..N : spans' = spans \cup {[low |-> low, high |-> high]} /\ UNCHANGED width
Measure == \E s \in spans : width' = s.high - s.low /\ UNCHANGED spans
Next == Add \/ Measure
Inv == /\ spans \subseteq [low : 0..N, high : 0..N]
       /\ \A s \in spans : s.high < s.low => \E t \in spans : t.high < t.low /\ t.low < s.low
       /\ width \in Nat",
        constants: "N = 2",
        bug: ("s.high - s.low", "s.low - s.high"),
    };
    spans.assert_proved_with("s.low =< s.high");
}

#[test]
fn an_inferred_conjunct_may_need_a_standard_module() {
    let file = folder("inferred-standard").join("M.tla");
    let module = r#"---- MODULE M ----
CONSTANT Key
VARIABLES op, args, last
Init == op = "get" /\ args \in {<<k>> : k \in Key} /\ last \in Key
Get(k) == op' = "get" /\ args' = <<k>> /\ UNCHANGED last
Move(k, l) == op' = "move" /\ args' = <<k, l>> /\ UNCHANGED last
Next == (\E k, l \in Key : Get(k) \/ Move(k, l)) \/ (op = "move" /\ last' = args[2] /\ UNCHANGED <<op, args>>)
Inv == last \in Key /\ op \in {"get", "move"} /\ args \in {<<k>> : k \in Key} \cup {<<k, l>> : k, l \in Key}
===="#;
    fs::write(&file, module).expect("a module");
    let config = "INIT Init\nNEXT Next\nINVARIANT Inv\nCONSTANT Key = {a, b}\n";
    fs::write(file.with_extension("cfg"), config).expect("a configuration");
    let (code, report) = program::run(&[&file.display().to_string(), "--search", "600"]);
    assert!(code == 0 && report.contains("Len(args)"), "{report}");
}

#[test]
fn a_counter_may_start_anywhere_and_count_all_but_the_idle() {
    let model = Model {
        name: "offset",
        body: r#"CONSTANT Node
VARIABLES pc, last
Goto(n, from, to) == pc[n] = from /\ pc' = [pc EXCEPT ![n] = to]
Init == pc = [n \in Node |-> "idle"] /\ last = 100
Join(n) == Goto(n, "idle", "joined") /\ last' = last + 1
Work(n) == (Goto(n, "joined", "busy") \/ Goto(n, "busy", "tired") \/ Goto(n, "tired", "done")) /\ last' = last
Next == \E n \in Node : Join(n) \/ Work(n)
Inv == last <= 100 + Cardinality(Node)"#,
        constants: "Node = {n1, n2, n3}",
        bug: (r#""tired", "done""#, r#""tired", "idle""#),
    };
    model
        .assert_proved_with(r#"last + Cardinality({n \in Node : pc[n] = "idle"}) = Cardinality(Node) + 100"#);
}

#[test]
fn a_field_of_an_optional_record_is_read_under_a_guard() {
    let model = Model {
        name: "optional",
        body: r#"CONSTANTS Node, None
VARIABLES pc, job, result
Init == pc = [n \in Node |-> "idle"] /\ job = [n \in Node |-> None] /\ result = "ok"
Take(n) == /\ pc[n] = "idle" /\ pc' = [pc EXCEPT ![n] = "busy"]
           /\ job' = [job EXCEPT ![n] = [status |-> "ok"]] /\ UNCHANGED result
Finish(n) == /\ pc[n] = "busy" /\ pc' = [pc EXCEPT ![n] = "idle"]
             /\ result' = job[n].status /\ job' \in {[job EXCEPT ![n] = x] : x \in {None, [status |-> "old"]}}
Next == \E n \in Node : Take(n) \/ Finish(n)
Inv == result = "ok""#,
        constants: "Node = {n1, n2} None = None",
        bug: (r#"= [status |-> "ok"]"#, r#"= [status |-> "old"]"#),
    };
    model.assert_proved_with(r"job[n] # None /\ job[n].status");
}

/// The type invariant is false for a large `Max`, which no small instance shows.
#[test]
#[ignore = "ci: a costly variation of the other tests here"]
fn inference_is_repeated_with_the_configured_numbers() {
    let model = Model {
        name: "numbers",
        body: r"CONSTANT Max
VARIABLES sent, queue, got
Init == sent = 0 /\ queue = <<>> /\ got = 0
Send == sent < Max /\ sent' = sent + 1 /\ queue' = Append(queue, sent') /\ UNCHANGED got
Receive == queue # <<>> /\ got' = got + 1 /\ queue' = Tail(queue) /\ UNCHANGED sent
Next == Send \/ Receive
Inv == sent \in 0..1000 /\ got <= sent",
        constants: "Max = 3",
        bug: ("got + 1", "got + 2"),
    };
    model.assert_proved_with("with `Max = 3`");
}

#[test]
fn an_initial_state_may_need_a_bound_on_a_constant() {
    let body = CREDITS.body.replace("Inv ==", r"Inv == Len(buffer) + Len(wire) + credit > 1 /\");
    let model = Model { name: "initial", body: &body, constants: "Window = 40 Data = {d1}", ..CREDITS };
    model.assert_proved_with("`Window >= 2`");
}

#[test]
fn an_invariant_helps_a_property_that_is_listed_before_it() {
    let conserved = r"
Conserved == /\ wire \in Seq(Data) /\ buffer \in Seq(Data) /\ credit \in Nat
             /\ Len(buffer) + Len(wire) + credit = Window";
    let body = format!("{}{conserved}", CREDITS.body);
    let model = Model { name: "later", constants: "Window = 3 Data = {d1}\nINVARIANT Conserved", ..CREDITS };
    let (code, report, _) = model.prove_with(&body, &["--search", "0"]);
    assert!(code == 0 && report.contains("Inv: proved"), "{report}");
    // This is true of the configured model only.
    let (code, report, _) = model.prove_with(&body.replace("<= Window", "<= 3"), &["--search", "0"]);
    assert!(code == 0 && report.contains("with `Window = 3`"), "{report}");
}

/// The rank `N - at` is a natural number only because of a type that the module does not state.
#[test]
fn an_inferred_type_alone_may_complete_a_liveness_proof() {
    let body = r"CONSTANT N
VARIABLES at, ready
Init == at = 0 /\ ready = FALSE
Prepare == ~ready /\ ready' = TRUE /\ at' = at
Move == ready /\ ready' = FALSE /\ at' = IF at = N - 1 THEN 0 ELSE at + 1
Next == Prepare \/ Move
Inv == ready \in BOOLEAN
ASSUME N \in Nat /\ N > 0
THEOREM Visits == Init /\ [][Next]_<<at, ready>> /\ WF_<<at, ready>>(Prepare) /\ WF_<<at, ready>>(Move)
                    => \A i \in 0..N - 1 : []<>(at = i /\ ready)";
    let model = Model { name: "visits", body, constants: "N = 4", bug: ("THEN 0", "THEN 1") };
    let (code, report, _) = model.prove(body);
    assert!(code == 0 && report.contains("Visits: proved"), "{report}");
    let (code, report, _) = model.prove(&body.replace(model.bug.0, model.bug.1));
    assert!(code != 0 && !report.contains("Visits: proved"), "{report}");
}

#[test]
fn messages_that_are_counted_as_votes_are_counted_by_their_senders() {
    let model = Model {
        name: "votes",
        body: r"CONSTANT Node
VARIABLES term, voted, leaders, msgs
Init == term = [n \in Node |-> 0] /\ voted = {} /\ leaders = {} /\ msgs = {}
Timeout(n) == /\ term[n] < 1 /\ term' = [term EXCEPT ![n] = @ + 1]
              /\ voted' = voted \ {n} /\ leaders' = leaders \ {n} /\ UNCHANGED msgs
Vote(n, c) == /\ n \notin voted /\ voted' = voted \cup {n}
              /\ msgs' = msgs \cup {[from |-> n, to |-> c, term |-> term[n]]} /\ UNCHANGED <<term, leaders>>
Win(n) == /\ 2 * Cardinality({m \in msgs : m.to = n /\ m.term = term[n]}) > Cardinality(Node)
          /\ leaders' = leaders \cup {n} /\ UNCHANGED <<term, voted, msgs>>
Next == \E n \in Node : Timeout(n) \/ Win(n) \/ \E c \in Node : Vote(n, c)
Inv == \A a, b \in leaders : term[a] = term[b] => a = b",
        constants: "Node = {n1, n2, n3}",
        bug: (r"n \notin voted", "TRUE"),
    };
    model.assert_proved_with("Cardinality({m.from : m");
}

#[test]
fn a_total_that_the_property_computes_is_part_of_an_equation() {
    let model = Model {
        name: "total",
        body: r"CONSTANTS Node, Limit
VARIABLES stats, rounds
RECURSIVE Sum(_, _)
Sum(f, S) == IF S = {} THEN 0 ELSE LET x == CHOOSE x \in S : TRUE IN f[x] + Sum(f, S \ {x})
Init == stats = [n \in Node |-> [games |-> 0]] /\ rounds = 0
Play(a, b) == /\ a # b /\ rounds < Limit /\ rounds' = rounds + 1
              /\ stats' = [stats EXCEPT ![a].games = @ + 1, ![b].games = @ + 1]
Next == \E a, b \in Node : Play(a, b)
Inv == rounds = Limit => LET games == [n \in Node |-> stats[n].games] IN Sum(games, Node) = 2 * Limit",
        constants: "Node = {n1, n2, n3} Limit = 3",
        bug: ("![b].games = @ + 1", "![b].games = @"),
    };
    model.assert_proved_with("= 2 * rounds");
}

const GENEROUS_BOUND: &str = r#"---- MODULE M ----
EXTENDS Integers
CONSTANTS Node, nil
VARIABLES pc, last, owner
Init == pc = [n \in Node |-> "idle"] /\ last = nil /\ owner = {}
Enter(n) == /\ pc[n] = "idle" /\ owner = {} /\ owner' = {n}
            /\ pc' = [pc EXCEPT ![n] = "busy"] /\ last' = IF last = nil THEN 1 ELSE last + 1
Leave(n) == pc[n] = "busy" /\ pc' = [pc EXCEPT ![n] = "done"] /\ owner' = {} /\ UNCHANGED last
Next == \E n \in Node : Enter(n) \/ Leave(n)
TypeOK == pc \in [Node -> {"idle", "busy", "done"}] /\ last \in 1..6 \cup {nil} /\ owner \subseteq Node
Mutex == \A a, b \in Node : pc[a] = "busy" /\ pc[b] = "busy" => a = b
====
"#;

#[test]
fn a_bound_that_many_processes_exceed_is_refuted_and_blocks_nothing() {
    let file = folder("inferred-generous").join("M.tla");
    let config = "INIT Init\nNEXT Next\nINVARIANTS TypeOK Mutex\nCHECK_DEADLOCK FALSE\nCONSTANTS Node = {a, b} nil = nil\n";
    fs::write(file.with_extension("cfg"), config).expect("a configuration");
    let prove = |module: &str| {
        fs::write(&file, module).expect("a module");
        let output = command(&[&file.display().to_string(), "--search", "600"]).output().expect("a run");
        (output.status.code(), String::from_utf8(output.stdout).expect("UTF-8"))
    };
    let (code, report) = prove(GENEROUS_BOUND);
    assert_eq!(code, Some(3), "{report}");
    for expected in ["Mutex: proved", "TypeOK: not proved", "warning[outside-model]", "last = 7"] {
        assert!(report.contains(expected), "{expected}: {report}");
    }
    let (code, report) = prove(&GENEROUS_BOUND.replace("1..6", "Nat"));
    assert_eq!(code, Some(0), "{report}");
}

#[test]
fn missing_types_are_inferred_before_the_postponed_queries() {
    let model = Model {
        name: "types-first",
        body: r"CONSTANT Node
VARIABLE peers
Init == peers = [n \in Node |-> {}]
Next == \E a, b \in Node : a # b /\ peers' = [peers EXCEPT ![a] = @ \cup {b}, ![b] = @ \cup {a}]
Inv == \A a, b \in Node : a \in peers[b] <=> b \in peers[a]",
        constants: "Node = {n1, n2, n3}",
        bug: (r", ![b] = @ \cup {a}", ""),
    };
    model.assert_proved_with(r"peers \in [Node -> SUBSET Node]");
    assert!(model.prove(model.body).2.matches("turn: types").count() <= 1);
}

#[test]
fn a_property_that_is_inferred_is_proved_although_another_is_not() {
    let model = Model {
        name: "partial",
        body: r#"CONSTANTS Proc, N
VARIABLES pc, lock, x
Init == pc = [p \in Proc |-> "idle"] /\ lock = FALSE /\ x = N
Acquire(p) == pc[p] = "idle" /\ ~lock /\ lock' = TRUE /\ pc' = [pc EXCEPT ![p] = "in"] /\ UNCHANGED x
Release(p) == pc[p] = "in" /\ lock' = FALSE /\ pc' = [pc EXCEPT ![p] = "idle"] /\ UNCHANGED x
Negate == x' = -x /\ UNCHANGED <<pc, lock>>
Next == Negate \/ \E p \in Proc : Acquire(p) \/ Release(p)
Inv == 2 ^ (x * x) > x
Mutex == [](\A p, q \in Proc : pc[p] = "in" /\ pc[q] = "in" => p = q)"#,
        constants: "Proc = {a, b} N = 3\nPROPERTY Mutex",
        bug: ("", ""),
    };
    let (_, report, _) = model.prove_with(model.body, &[]);
    assert!(report.contains("Inv: not proved") && report.contains("Mutex: proved"), "{report}");
}

#[test]
fn a_step_is_not_proved_again_for_each_dropped_candidate() {
    // Without samples, the solver drops `A`, `B`, `C` and `D` in one pass each.
    let chain = Model {
        name: "chain-of-candidates",
        body: r"VARIABLES a, b, c, d, x, y
Init == a = 0 /\ b = 0 /\ c = 0 /\ d = 0 /\ x = 0 /\ y = 0
Next == a' = 1 /\ b' = a /\ c' = b /\ d' = c /\ x' = (x + 2) % 12 /\ y' = x + d - d
A == a < 1
B == b < 1
C == c < 1
D == d < 1
Even == x % 2 = 0
Inv == y # 7",
        constants: "",
        bug: ("x + 2", "x + 1"),
    };
    let options = ["--search", "0", "--cache", "off", "--progress", "json"];

    let (code, report, log) = chain.prove_with(chain.body, &options);
    let is_attempt = |line: &&str| line.contains(r#""event":"done""#) && line.contains(".step.next.Even");
    assert!(code == 0, "{report}");
    assert_eq!(log.lines().filter(is_attempt).count(), 2, "{log}");

    let (code, report, _) = chain.prove_with(&chain.body.replace(chain.bug.0, chain.bug.1), &options);
    assert!(code == 1, "{report}");
}

#[test]
fn types_are_read_off_the_actions_if_no_instance_is_small_enough_to_sample() {
    let module = r"---- MODULE M ----
EXTENDS Integers, FiniteSets
CONSTANT Node
ASSUME IsFiniteSet(Node) /\ Cardinality(Node) > 20
VARIABLES sent, msgs, total
Init == sent = [n \in Node |-> 0] /\ msgs = {} /\ total = 0
Send(n) == sent' = [sent EXCEPT ![n] = @ + 1] /\ msgs' = msgs \cup {[from |-> n]} /\ UNCHANGED total
Receive == \E m \in msgs : total' = total + sent[m.from] /\ UNCHANGED <<sent, msgs>>
Next == Receive \/ \E n \in Node : Send(n)
THEOREM Init /\ [][Next]_<<sent, msgs, total>> => [](total >= 0)
====";
    let (code, text) = program::run_in(&program::project("unsampled", &[("M.tla", module)]), &["M.tla"]);
    assert!(code == 0 && !text.contains("evaluation errors are not excluded"), "{text}");
}
