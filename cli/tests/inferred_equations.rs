//! Tests of the equations that `prove` infers between counters, counts and sums. Each model has a twin with a bug.

use crate::inferred_model::Model;

#[test]
fn a_reference_count_is_the_number_of_holders() {
    Model {
        name: "references",
        body: r"CONSTANTS T, O, None
VARIABLES holds, rc, freed
Init == holds = [t \in T |-> None] /\ rc = [o \in O |-> 0] /\ freed = {}
Get(t,o) == holds[t] = None /\ o \notin freed /\ holds' = [holds EXCEPT ![t] = o]
  /\ rc' = [rc EXCEPT ![o] = @ + 1] /\ UNCHANGED freed
Put(t) == holds[t] # None /\ rc' = [rc EXCEPT ![holds[t]] = @ - 1]
  /\ holds' = [holds EXCEPT ![t] = None] /\ freed' = IF rc[holds[t]] = 1 THEN freed \cup {holds[t]}
  ELSE freed
Next == \E t \in T : Put(t) \/ \E o \in O : Get(t,o)
TypeOK == holds \in [T -> O \cup {None}] /\ rc \in [O -> Nat] /\ freed \subseteq O
NoUAF == \A t \in T : holds[t] \notin freed
Inv == TypeOK /\ NoUAF",
        constants: "T = {a,b,c} O = {o1,o2} None = None",
        bug: ("rc[holds[t]] = 1", "rc[holds[t]] <= 2"),
    }
    .assert_proved_with(r"Cardinality({t \in T : holds[t] = o}) = rc[o]");
}

#[test]
fn a_counter_is_the_number_of_matching_items_in_a_queue() {
    Model {
        name: "queued",
        body: r"CONSTANTS C, L
VARIABLES q, out
Init == q = <<>> /\ out = [c \in C |-> 0]
Enq(c) == out[c] < L /\ q' = Append(q, c) /\ out' = [out EXCEPT ![c] = @ + 1]
Deq == q # <<>> /\ q' = Tail(q) /\ out' = [out EXCEPT ![Head(q)] = @ - 1]
Next == Deq \/ \E c \in C : Enq(c)
Inv == \A c \in C : out[c] >= 0",
        constants: "C = {a,b} L = 2",
        bug: ("![Head(q)] = @ - 1", "![Head(q)] = @ - 2"),
    }
    .assert_proved_with(r"Cardinality({i \in 1 .. Len(q) : q[i] = c}) = out[c]");
}

#[test]
fn an_equation_may_hold_in_one_phase_only() {
    Model {
        name: "phase",
        body: r#"CONSTANT Max
VARIABLES phase, done, left, undone, kept
Init == phase = "run" /\ done = 0 /\ left = 0 /\ undone = 0 /\ kept = 0
Do == phase = "run" /\ done < Max /\ done' = done + 1 /\ UNCHANGED <<phase, left, undone, kept>>
Fail == phase = "run" /\ phase' = "undo" /\ left' = done /\ UNCHANGED <<done, undone, kept>>
Undo == /\ phase = "undo" /\ left > 0 /\ left' = left - 1 /\ UNCHANGED <<phase, done>>
        /\ \E n \in 0..1 : undone' = undone + n /\ kept' = kept + 1 - n
Next == Do \/ Fail \/ Undo
Inv == phase = "undo" /\ left = 0 /\ kept = 0 => undone = done"#,
        constants: "Max = 5",
        bug: ("left' = done", "left' = done + 1"),
    }
    .assert_proved_with("kept + undone + left");
}

#[test]
fn a_counter_is_the_sum_of_a_queue() {
    Model {
        name: "bytes",
        body: r"CONSTANTS L
VARIABLES q, used
Init == q = <<>> /\ used = 0
Enq(n) == used + n <= L /\ q' = Append(q, n) /\ used' = used + n
Deq == q # <<>> /\ q' = Tail(q) /\ used' = used - Head(q)
Next == Deq \/ \E n \in 1..L : Enq(n)
Inv == used \in 0..L",
        constants: "L = 4",
        bug: ("used - Head(q)", "used - Head(q) - 1"),
    }
    .assert_proved_with("SumOver(q, 1 .. Len(q)) = used");
}

#[test]
fn a_counter_is_a_sum_over_the_records_in_one_phase() {
    Model {
        name: "stock",
        body: r#"CONSTANTS O, S
VARIABLES stock, reserved, ord
Init == stock = S /\ reserved = 0 /\ ord = [o \in O |-> [st |-> "none", qty |-> 0]]
Res(o,n) == ord[o].st = "none" /\ stock - reserved >= n /\ reserved' = reserved + n
  /\ ord' = [ord EXCEPT ![o] = [st |-> "res", qty |-> n]] /\ UNCHANGED stock
Ship(o) == ord[o].st = "res" /\ stock' = stock - ord[o].qty /\ reserved' = reserved - ord[o].qty
  /\ ord' = [ord EXCEPT ![o].st = "shipped"]
Can(o) == ord[o].st = "res" /\ reserved' = reserved - ord[o].qty
  /\ ord' = [ord EXCEPT ![o].st = "cancelled"] /\ UNCHANGED stock
Next == \E o \in O : Ship(o) \/ Can(o) \/ \E n \in 1..2 : Res(o,n)
Inv == stock >= 0"#,
        constants: "O = {a,b,c} S = 3",
        bug: ("stock - reserved >= n", "stock >= n"),
    }
    .assert_proved_with(r#"IF ord[o].st = "res" THEN ord[o].qty ELSE 0"#);
}

#[test]
fn a_set_of_messages_whose_rounds_are_counted_is_stated_to_be_finite() {
    Model {
        name: "rounds",
        body: r"CONSTANTS R
VARIABLES net, round, done
Rounds == {m.round : m \in net}
Init == net = {} /\ round = 0 /\ done = FALSE
Send == \E r \in R : net' = net \cup {[from |-> r, round |-> round]} /\ round' = (round + 1) % 3
  /\ UNCHANGED done
Finish == Cardinality(Rounds) >= 2 /\ done' = TRUE /\ UNCHANGED <<net, round>>
Next == Send \/ Finish
Inv == done => net # {}",
        constants: "R = {a,b}",
        bug: (">= 2", ">= 0"),
    }
    .assert_proved_with("IsFiniteSet(net)");
}

#[test]
fn a_counted_set_of_messages_is_stated_to_be_finite() {
    Model {
        name: "pending",
        body: r#"CONSTANTS R
VARIABLES st, net, pending, done
Init == st = [r \in R |-> "old"] /\ net = {[t |-> "w", r |-> r] : r \in R} /\ pending = Cardinality(R)
  /\ done = FALSE
W(m) == m.t = "w" /\ st' = [st EXCEPT ![m.r] = "new"]
  /\ net' = (net \ {m}) \cup {[t |-> "ack", r |-> m.r]} /\ UNCHANGED <<pending, done>>
A(m) == m.t = "ack" /\ net' = net \ {m} /\ pending' = pending - 1 /\ UNCHANGED <<st, done>>
D == pending = 0 /\ done' = TRUE /\ UNCHANGED <<st, net, pending>>
Next == D \/ \E m \in net : W(m) \/ A(m)
Inv == done => \A r \in R : st[r] = "new""#,
        constants: "R = {a,b,c}",
        bug: ("pending = 0 /", "pending <= 1 /"),
    }
    .assert_proved_with(r"IsFiniteSet(net) /\ pending = Cardinality(net)");
}

#[test]
fn a_placeholder_in_a_record_does_not_hide_a_count() {
    Model {
        name: "pods",
        body: r#"CONSTANTS Pod, Node, Cap, Nil
VARIABLES pod, free
Init == pod = [p \in Pod |-> [phase |-> "pending", node |-> Nil]] /\ free = [n \in Node |-> Cap]
B(p,n) == pod[p].phase = "pending" /\ free[n] > 0 /\ free' = [free EXCEPT ![n] = @ - 1]
  /\ pod' = [pod EXCEPT ![p] = [phase |-> "bound", node |-> n]]
R(p) == pod[p].phase = "bound" /\ pod' = [pod EXCEPT ![p].phase = "running"] /\ UNCHANGED free
K(p) == pod[p].phase = "running" /\ free' = [free EXCEPT ![pod[p].node] = @ + 1]
  /\ pod' = [pod EXCEPT ![p] = [phase |-> "pending", node |-> Nil]]
Next == \E p \in Pod : R(p) \/ K(p) \/ \E n \in Node : B(p,n)
Inv == \A n \in Node : Cardinality({p \in Pod : pod[p].node = n /\ pod[p].phase = "running"}) <= Cap"#,
        constants: "Pod = {a,b,c} Node = {n1,n2} Cap = 2 Nil = Nil",
        bug: ("free[n] > 0", "free[n] >= 0"),
    }
    .assert_proved_with(r"Cardinality({p \in Pod : pod[p].node = n}) + free[n] = Cap");
}

#[test]
fn a_loop_keeps_a_polynomial_equation() {
    Model {
        name: "quotient",
        body: r#"CONSTANTS A, B
VARIABLES q, r, pc
Init == q = 0 /\ r = A /\ pc = "loop"
Next == pc = "loop" /\ IF r >= B THEN r' = r - B /\ q' = q + 1 /\ pc' = pc ELSE pc' = "Done"
  /\ UNCHANGED <<q, r>>
Inv == pc = "Done" => q = A \div B"#,
        constants: "A = 7 B = 2",
        bug: ("r >= B", "r > 0"),
    }
    .assert_proved_with("B * q");
}

#[test]
#[ignore = "ci: a costly variation of the other tests here"]
fn a_queue_without_duplicates_shortens_a_counting_argument() {
    Model {
        name: "waiters",
        body: r#"CONSTANTS T, Nil
VARIABLES pc, owner, wq
Range(s) == {s[i] : i \in DOMAIN s}
Init == pc = [t \in T |-> "idle"] /\ owner = Nil /\ wq = <<>>
L(t) == pc[t] = "idle" /\ IF owner = Nil THEN owner' = t /\ pc' = [pc EXCEPT ![t] = "cs"]
  /\ UNCHANGED wq ELSE wq' = Append(wq, t) /\ pc' = [pc EXCEPT ![t] = "wait"] /\ UNCHANGED owner
Cancel(t) == pc[t] = "wait" /\ wq' = SelectSeq(wq, LAMBDA x : x # t) /\ pc' = [pc EXCEPT ![t] = "idle"]
  /\ UNCHANGED owner
U(t) == pc[t] = "cs" /\ IF wq = <<>> THEN owner' = Nil /\ pc' = [pc EXCEPT ![t] = "idle"]
  /\ UNCHANGED wq ELSE owner' = Head(wq) /\ wq' = Tail(wq)
  /\ pc' = [pc EXCEPT ![t] = "idle", ![Head(wq)] = "cs"]
Next == \E t \in T : L(t) \/ Cancel(t) \/ U(t)
Mutex == Cardinality({t \in T : pc[t] = "cs"}) <= 1
QOk == Range(wq) = {t \in T : pc[t] = "wait"}
Inv == Mutex /\ QOk"#,
        constants: "T = {a,b,c} Nil = Nil",
        bug: ("SelectSeq(wq, LAMBDA x : x # t)", "Tail(wq)"),
    }
    .assert_proved_with("wq[i] # wq[j]");
}

#[test]
fn a_condition_on_a_prefix_holds_for_the_next_bound() {
    Model {
        name: "offsets",
        body: r"CONSTANTS C, M
VARIABLES hw, committed, pos, done
Init == hw = 0 /\ committed = 0 /\ pos = [c \in C |-> 0] /\ done = {}
Prod == hw < M /\ hw' = hw + 1 /\ UNCHANGED <<committed, pos, done>>
Poll(c) == pos[c] < hw /\ pos' = [pos EXCEPT ![c] = @ + 1] /\ done' = done \cup {pos[c] + 1}
  /\ UNCHANGED <<hw, committed>>
Com(c) == committed' = pos[c] /\ UNCHANGED <<hw, pos, done>>
Crash(c) == pos' = [pos EXCEPT ![c] = committed] /\ UNCHANGED <<hw, committed, done>>
Next == Prod \/ \E c \in C : Poll(c) \/ Com(c) \/ Crash(c)
Inv == 1..committed \subseteq done",
        constants: "C = {a,b} M = 3",
        bug: ("committed' = pos[c]", "committed' = hw"),
    }
    .assert_proved_with(r"1 .. pos[c] \subseteq done");
}

#[test]
#[ignore = "ci: a costly variation of the other tests here"]
fn the_last_item_with_a_key_is_found() {
    Model {
        name: "log",
        body: r"CONSTANTS K, V
VARIABLES log, applied, db, acked
Init == log = <<>> /\ applied = 0 /\ db = [k \in K |-> 0] /\ acked = [k \in K |-> 0]
W(k,v) == log' = Append(log, [k |-> k, v |-> v]) /\ acked' = [acked EXCEPT ![k] = v]
  /\ UNCHANGED <<applied, db>>
A == applied < Len(log) /\ applied' = applied + 1
  /\ db' = [db EXCEPT ![log[applied+1].k] = log[applied+1].v] /\ UNCHANGED <<log, acked>>
Next == A \/ \E k \in K, v \in V : W(k,v)
Inv == applied = Len(log) => db = acked",
        constants: "K = {k1,k2} V = {1,2}",
        bug: ("![log[applied+1].k]", "![log[1].k]"),
    }
    .assert_proved_with(r"i < j /\ log[j].k = log[i].k");
}

#[test]
fn a_sum_is_bounded_if_messages_are_lost() {
    Model {
        name: "lossy",
        body: r#"CONSTANTS W
VARIABLES credit, data, buf, back
Init == credit = W /\ data = <<>> /\ buf = <<>> /\ back = 0
Send == credit > 0 /\ credit' = credit - 1 /\ data' = Append(data, "m") /\ UNCHANGED <<buf, back>>
Arrive == data # <<>> /\ data' = Tail(data) /\ buf' = Append(buf, Head(data)) /\ UNCHANGED <<credit, back>>
Lose == data # <<>> /\ data' = Tail(data) /\ UNCHANGED <<credit, back, buf>>
Consume == buf # <<>> /\ buf' = Tail(buf) /\ back' = back + 1 /\ UNCHANGED <<credit, data>>
Refund == back > 0 /\ credit' = credit + back /\ back' = 0 /\ UNCHANGED <<data, buf>>
Next == Send \/ Arrive \/ Lose \/ Consume \/ Refund
Inv == Len(buf) <= W"#,
        constants: "W = 3",
        bug: ("credit > 0", "credit >= 0"),
    }
    .assert_proved_with("+ credit =< W");
}
