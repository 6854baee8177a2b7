//! Tests of the definitions that each construct and each option yields.

use super::{file, module, translated, translated_with};
use crate::pluscal::compare::{Details, Normalized, normalize, written_units};
use crate::pluscal::source::Source;
use crate::pluscal::translation::parse_units;
use crate::pluscal::{Fairness, Options};

fn units(text: &str) -> Vec<Normalized> {
    written_units(&Source::find(file(), text).unwrap(), Details::Compared)
}

/// Asserts that a translated file has these declarations, among others.
#[track_caller]
fn assert_contains(text: &str, expected: &str) {
    // The first line gets the indentation that it has in this file, so that its bullets are aligned.
    let expected = parse_units(file(), &format!("{:11}{expected}", ""));
    assert_eq!(expected.diagnostics, []);
    let found = units(text);
    for unit in normalize(expected.value, Details::Compared) {
        assert!(found.iter().any(|found| found.key == unit.key), "`{}` differs in\n{text}", unit.name);
    }
}

#[track_caller]
fn assert_defines(algorithm: &str, expected: &str) {
    assert_contains(&translated(&module(algorithm)), expected);
}

/// The defined names, in order.
fn names(algorithm: &str) -> String {
    let names = units(&translated(&module(algorithm))).into_iter().map(|unit| unit.name);
    names.filter(|name| !name.is_empty()).collect::<Vec<_>>().join(" ")
}

#[test]
fn the_layout_of_a_translation() {
    let text = translated(&module(
        r"--algorithm A { variables x \in 1..3, y; define { Big == x > 2 }
          fair process (p \in 1..2) variable n = 0; { a: if (Big) { n := x } else { y := n } } }",
    ));
    let expected = r#"
CONSTANT defaultInitValue
VARIABLES pc, x, y

(* define statement *)
Big == x > 2

VARIABLE n

vars == << pc, x, y, n >>

ProcSet == (1..2)

Init == (* Global variables *)
        /\ x \in 1..3
        /\ y = defaultInitValue
        (* Process p *)
        /\ n = [self \in 1..2 |-> 0]
        /\ pc = [self \in ProcSet |-> "a"]

a(self) == /\ pc[self] = "a"
           /\ IF Big
                 THEN /\ n' = [n EXCEPT ![self] = x]
                      /\ y' = y
                 ELSE /\ y' = n[self]
                      /\ n' = n
           /\ pc' = [pc EXCEPT ![self] = "Done"]
           /\ x' = x

p(self) == a(self)

(* Allow infinite stuttering to prevent deadlock on termination. *)
Terminating == /\ \A self \in ProcSet: pc[self] = "Done"
               /\ UNCHANGED vars

Next == (\E self \in 1..2: p(self))
           \/ Terminating

Spec == /\ Init /\ [][Next]_vars
        /\ \A self \in 1..2 : WF_vars(p(self))

Termination == <>(\A self \in ProcSet: pc[self] = "Done")

\* END TRANSLATION
"#;
    assert!(text.contains(expected), "{text}");
}

#[test]
fn both_syntaxes_have_one_translation() {
    let c_syntax = r"--algorithm A { variable x = 0; macro M() { skip }
        procedure P() { p: return }
        process (q = 1) { a: while (x < 3) { if (x = 0) M() else if (x = 1) x := 2
                                             else { either skip or call P() } };
                          b: with (i \in {1}, j = i) x := j } }";
    let p_syntax = r"--algorithm A variable x = 0; macro M() begin skip end macro
        procedure P() begin p: return end procedure
        process q = 1 begin
          a: while x < 3 do
               if x = 0 then M() elsif x = 1 then x := 2 else either skip or call P() end either end if
             end while;
          b: with i \in {1}; j = i do x := j end with
        end process end algorithm";
    let keys =
        |algorithm| units(&translated(&module(algorithm))).into_iter().map(|it| it.key).collect::<Vec<_>>();
    assert_eq!(keys(c_syntax), keys(p_syntax));
}

#[test]
fn assignments() {
    assert_defines(
        r"--algorithm A { variables x = 0, y = x = 1, f = 0;
          { a: y := x || x := y; f := [x |-> x, y |-> f.y];
            b: f[1].a := x || f[2] := @ + 1; y := f = x
                                                 \/ y } }",
        r#"Init == x = 0 /\ y = (x = 1) /\ f = 0 /\ pc = "a"
           a == pc = "a" /\ x' = y /\ y' = x /\ f' = [x |-> x', y |-> f.y] /\ pc' = "b"
           b == /\ pc = "b" /\ f' = [f EXCEPT ![1].a = x, ![2] = @ + 1]
                /\ y' = (f' = x \/ y) /\ pc' = "Done" /\ x' = x"#,
    );
}

#[test]
fn simple_statements() {
    assert_defines(
        r"--algorithm A { variable x = 0; macro Check() { assert x > 1 }
{ a: await x > 0; when x < 9; print x; skip; assert x # 3;
  with (i \in 1..x, j = i) { x := j }; Check() } }",
        r#"a == /\ pc = "a" /\ x > 0 /\ x < 9 /\ PrintT(x) /\ TRUE
                /\ Assert(x # 3, "Failure of assertion at line 3, column 46.")
                /\ \E i \in 1..x : LET j == i IN x' = j
                /\ Assert(x' > 1,
                       "Failure of assertion at line 2, column 52 of macro called at line 4, column 40.")
                /\ pc' = "Done""#,
    );
}

#[test]
fn branches_and_loops() {
    let algorithm = r"--algorithm A { variables x = 0, y = 0;
        { a: while (x < 3) { either { x := 1; b: skip } or y := 1 or goto e; c: skip };
             if (y = 0) { d: skip };
          e: if (x = 0) goto Done } }";
    assert_defines(
        algorithm,
        r#"a == /\ pc = "a"
                /\ IF x < 3 THEN \/ x' = 1 /\ pc' = "b" /\ y' = y
                                 \/ y' = 1 /\ pc' = "c" /\ x' = x
                                 \/ pc' = "e" /\ UNCHANGED <<x, y>>
                   ELSE (IF y = 0 THEN pc' = "d" ELSE pc' = "e") /\ UNCHANGED <<x, y>>
           b == pc = "b" /\ TRUE /\ pc' = "c" /\ UNCHANGED <<x, y>>
           c == pc = "c" /\ TRUE /\ pc' = "a" /\ UNCHANGED <<x, y>>
           e == pc = "e" /\ (IF x = 0 THEN pc' = "Done" ELSE pc' = "Done") /\ UNCHANGED <<x, y>>
           Terminating == pc = "Done" /\ UNCHANGED vars
           Next == a \/ c \/ b \/ d \/ e \/ Terminating
           Termination == <>(pc = "Done")"#,
    );
}

#[test]
fn procedures() {
    assert_defines(
        r"--algorithm A {
          procedure P(n) variable t = n + 1; { p: call Q(t); return }
          procedure Q(m = 0) { q: call Q(m - 1); return; r: return; s: skip }
          { a: call P(1); b: call Q(2); goto a } }",
        r#"Init == n = defaultInitValue /\ t = n + 1 /\ m = 0 /\ stack = <<>> /\ pc = "a"
           a == /\ pc = "a" /\ n' = 1
                /\ stack' = <<[procedure |-> "P", pc |-> "b", t |-> t, n |-> n]>> \o stack
                /\ t' = n' + 1 /\ pc' = "p" /\ m' = m
           b == /\ pc = "b" /\ m' = 2 /\ stack' = <<[procedure |-> "Q", pc |-> "a", m |-> m]>> \o stack
                /\ pc' = "q" /\ UNCHANGED <<n, t>>
           p == /\ pc = "p" /\ m' = t
                /\ stack' = <<[procedure |-> "Q", pc |-> Head(stack).pc, m |-> m]>> \o Tail(stack)
                /\ t' = Head(stack).t /\ pc' = "q" /\ n' = n
           q == pc = "q" /\ m' = m - 1 /\ pc' = "q" /\ UNCHANGED <<stack, n, t>>
           r == /\ pc = "r" /\ pc' = Head(stack).pc /\ m' = Head(stack).m /\ stack' = Tail(stack)
                /\ UNCHANGED <<n, t>>
           s == pc = "s" /\ TRUE /\ pc' = "Error" /\ UNCHANGED <<stack, n, t, m>>
           Q == q \/ r \/ s
           Next == P \/ Q \/ a \/ b \/ Terminating"#,
    );
}

#[test]
fn processes() {
    assert_defines(
        r"--algorithm A { procedure P(n = 0) { p: n := n + 1; r: return }
          process (one = N + 1) variable u = 0; { a: u := pc[1]; call P(u) }
          process (many \in S) variables v = self, w \in {v}; { b: v := 1; w[1] := v } }",
        r#"ProcSet == {N + 1} \cup S
           Init == /\ n = [self \in ProcSet |-> 0] /\ u = 0 /\ v = [self \in S |-> self]
                   /\ w \in [S -> {v[CHOOSE self \in S : TRUE]}] /\ stack = [self \in ProcSet |-> <<>>]
                   /\ pc = [self \in ProcSet |-> CASE self = N + 1 -> "a" [] self \in S -> "b"]
           a == /\ pc[N + 1] = "a" /\ u' = pc[1] /\ n' = [n EXCEPT ![N + 1] = u']
                /\ stack' = [stack EXCEPT ![N + 1] =
                                <<[procedure |-> "P", pc |-> "Done", n |-> n[N + 1]]>> \o stack[N + 1]]
                /\ pc' = [pc EXCEPT ![N + 1] = "p"] /\ UNCHANGED <<v, w>>
           b(self) == /\ pc[self] = "b" /\ v' = [v EXCEPT ![self] = 1]
                      /\ w' = [w EXCEPT ![self][1] = v'[self]]
                      /\ pc' = [pc EXCEPT ![self] = "Done"] /\ UNCHANGED <<stack, n, u>>
           Next == one \/ (\E self \in ProcSet : P(self)) \/ (\E self \in S : many(self)) \/ Terminating"#,
    );
}

#[test]
fn macros() {
    assert_defines(
        r"--algorithm A { variables x = 0, y = 0;
          macro Set(v, e) { v[1] := e * [e |-> 2].e }
          macro Both(e) { Set(x.f, e); await /\ y = e
                                             /\ \/ x
                                                \/ y }
          { a: Both(1 +
  y) } }",
        r#"a == /\ pc = "a" /\ x' = [x EXCEPT !.f[1] = (1 + y) * [e |-> 2].e]
                /\ y = 1 + y /\ (x' \/ y) /\ pc' = "Done" /\ y' = y"#,
    );
    assert_defines(
        "--algorithm A variable x = 0; macro Nothing() begin end macro
         begin a: Nothing(); x := 1 end algorithm",
        r#"a == pc = "a" /\ TRUE /\ x' = 1 /\ pc' = "Done""#,
    );
}

#[test]
fn junction_lists_stay_aligned() {
    assert_defines(
        r"--algorithm A { process (p \in S) variables u = 0, v = 0;
          { a: u := 1; await u = /\ u
                                 /\ v = \/ u
                                        \/ v
                                 /\ v } }",
        r#"a(self) == /\ pc[self] = "a" /\ u' = [u EXCEPT ![self] = 1]
                      /\ u'[self] = (u'[self] /\ v[self] = (u'[self] \/ v[self]) /\ v[self])
                      /\ pc' = [pc EXCEPT ![self] = "Done"] /\ v' = v"#,
    );
}

#[test]
fn pc_and_termination_are_omitted_for_endless_loops() {
    let uniprocess = "--algorithm A { variable x = 0; { a: while (TRUE) { x := 1 } } }";
    assert_eq!(names(uniprocess), "vars Init Next Spec");
    assert_defines(uniprocess, "VARIABLE x  Next == x' = 1");
    assert_eq!(names(&uniprocess.replace("x := 1", "x := 1; b: skip")), "vars Init a b Next Spec");
    assert_eq!(names(&uniprocess.replace("x := 1", "goto a")), "vars Init a Next Spec");
    let complete = "vars Init a Terminating Next Spec Termination";
    assert_eq!(names(&uniprocess.replace("x := 1", "goto Done")), complete);
    assert_eq!(names(&format!("PlusCal options (version 1.4) {uniprocess}")), complete);

    let processes = r"--algorithm A { variable x = 0; process (p \in S) { a: while (TRUE) { x := self } } }";
    assert_eq!(names(processes), "vars ProcSet Init p Next Spec");
    assert_defines(processes, r"p(self) == x' = self  Next == \E self \in S : p(self)");
    assert_eq!(names(&processes.replace("a:", "a:+")), "vars ProcSet Init a p Next Spec");
}

#[test]
fn added_labels() {
    let algorithm = "--algorithm A { variable x = 0; { x := 1; x := 2; while (x > 0) { x := 0 } } }";
    assert_eq!(names(algorithm), "vars Init Lbl_1 Lbl_2 Lbl_3 Terminating Next Spec Termination");

    let labeled = algorithm.replace("while", "L1: while");
    let in_file = format!("PlusCal options (label, labelRoot L, noDoneDisjunct) {labeled}");
    assert_defines(&in_file, r"Next == L2 \/ L3 \/ L1");
    let options =
        Options { label: true, label_root: Some("K".into()), no_done_disjunct: true, ..Options::default() };
    assert_contains(&translated_with(&module(&labeled), &options), r"Next == K1 \/ K2 \/ L1");
}

#[test]
fn clashing_names_are_renamed() {
    let algorithm = r"--algorithm A { procedure P() { a: return }
        process (p = 1) variable t = 0; { a: t := t + 1; call P(); goto a }
        process (q = 2) variable t = 0; { a: goto a } }";
    assert_eq!(names(algorithm), "vars ProcSet Init a_ P a_p p a q Terminating Next Spec Termination");
    assert_defines(
        algorithm,
        r#"a_p == /\ pc[1] = "a_p" /\ t_' = t_ + 1
                  /\ stack' = [stack EXCEPT ![1] = <<[procedure |-> "P", pc |-> "a_p"]>> \o stack[1]]
                  /\ pc' = [pc EXCEPT ![1] = "a_"] /\ t' = t"#,
    );
    assert!(translated(&module(algorithm)).contains("\\* Variable t of p changed to t_\n"));
}

#[test]
fn fairness_of_processes_and_labels() {
    assert_defines(
        r"--fair algorithm A { procedure P() { p:+ call Q(); r: return } procedure Q() { q:- return }
          fair process (u \in S) { a:- skip; b:+ skip; c:- call P() }
          fair+ process (v = 0) { d:+ call Q() }
          process (w = 1) { e: skip } }",
        r#"Spec == /\ Init /\ [][Next]_vars /\ WF_vars(Next)
                   /\ \A self \in S : /\ WF_vars(pc[self] \notin {"a", "c"} /\ u(self)) /\ SF_vars(b(self))
                                      /\ WF_vars(P(self)) /\ SF_vars(p(self))
                                      /\ WF_vars(pc[self] # "q" /\ Q(self))
                   /\ SF_vars(v) /\ SF_vars(pc[0] # "q" /\ Q(0))"#,
    );
}

#[test]
fn fairness_options() {
    let processes = "--algorithm A { process (p = 0) { a: skip } fair process (q = 1) { b: skip } }";
    let uniprocess = "--algorithm A { { a: skip } }";
    for (word, fairness, of_processes, of_uniprocess) in [
        ("", None, r"/\ WF_vars(q)", ""),
        ("wf", Some(Fairness::Weak), r"/\ WF_vars(p) /\ WF_vars(q)", r"/\ WF_vars(Next)"),
        ("-sf", Some(Fairness::Strong), r"/\ SF_vars(p) /\ WF_vars(q)", r"/\ WF_vars(Next)"),
        ("wfNext", Some(Fairness::WeakNext), r"/\ WF_vars(Next) /\ WF_vars(q)", r"/\ WF_vars(Next)"),
        ("nof termination", Some(Fairness::Unfair), "", ""),
        ("termination", None, r"/\ WF_vars(p) /\ WF_vars(q)", r"/\ WF_vars(Next)"),
    ] {
        let options = Options { fairness, termination: word.contains("termination"), ..Options::default() };
        for (algorithm, conditions) in [(processes, of_processes), (uniprocess, of_uniprocess)] {
            let expected = format!(r"Spec == Init /\ [][Next]_vars {conditions}");
            assert_defines(&format!("PlusCal options ({word}) {algorithm}"), &expected);
            assert_contains(&translated_with(&module(algorithm), &options), &expected);
        }
    }

    let weak = Options { fairness: Some(Fairness::Weak), ..Options::default() };
    let overridden = translated_with(&module(&format!("PlusCal options (nof) {processes}")), &weak);
    assert_contains(&overridden, r"Spec == Init /\ [][Next]_vars");
    let fair = r"Spec == Init /\ [][Next]_vars /\ WF_vars(Next)";
    assert_defines("--fair algorithm A { { a: skip } }", fair);
    assert_defines("PlusCal options (version 1.5) --algorithm A { fair { a: skip } }", fair);
}

#[test]
fn long_lists_are_wrapped() {
    let variables: Vec<_> = (0..40).map(|n| format!("variable{n} = 0")).collect();
    let algorithm = format!("--algorithm A {{ variables {}; {{ a: skip }} }}", variables.join(",\n"));
    let widest = |options: &str| {
        let text = translated(&module(&format!("PlusCal options ({options})\n{algorithm}")));
        text.lines().map(str::len).max().unwrap()
    };
    assert!((70..=81).contains(&widest("")));
    assert!((110..=123).contains(&widest("-lineWidth 120")));
}
