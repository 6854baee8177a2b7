//! Tests of `paxprove try`.

use std::fs;
use std::path::PathBuf;

use serde_json::Value;

use crate::program::{project, run_in};
use crate::schema::Schema;

const TICKETS: &str = include_str!("../../examples/Tickets.tla");
const CONJUNCTS: &str = include_str!("../../examples/Tickets.conjuncts");

fn tickets(name: &str, module: &str) -> PathBuf {
    let config = include_str!("../../examples/Tickets.cfg");
    project(name, &[("Tickets.tla", module), ("Tickets.cfg", config), ("all", CONJUNCTS)])
}

/// The exit code, and the answer for each property and conjunct.
fn answers(name: &str, module: &str, conjuncts: &[&str]) -> (i32, Vec<String>) {
    let args = [&["try", "Tickets", "--format", "json"], conjuncts].concat();
    let (code, text) = run_in(&tickets(name, module), &args);
    let report: Value = serde_json::from_str(&text).expect("JSON");
    Schema::strict("try").assert_valid(name, &report);

    let all = report["answers"].as_array().expect("a list");
    (code, all.iter().map(|it| it["answer"].as_str().expect("an answer").to_owned()).collect())
}

#[test]
fn each_conjunct_gets_its_own_answer() {
    let turn = r#"\A c \in Client : pc[c] = "critical" => ticket[c] = serving"#;
    let (code, found) = answers("own", TICKETS, &["serving < next", turn, "next >= 0"]);
    assert_eq!(found, ["not inductive", "false", "inductive on small instances, not proved", "proved"]);
    assert_eq!(code, 1);
}

#[test]
fn a_conjunct_that_holds_only_in_the_configured_model_is_not_proved() {
    let few = r#"Cardinality({c \in Client : pc[c] # "idle"}) <= 3"#;
    let (code, found) = answers("configured", TICKETS, &["--from", "all", "next <= 5", few]);
    assert_ne!(code, 0);
    assert!(found[1..3].iter().all(|it| it != "proved"), "{found:?}");
}

#[test]
fn a_false_conjunct_proves_nothing() {
    let broken = TICKETS.replace("/\\ ticket[c] = serving ", "");
    let (code, found) = answers("false", &broken, &["--from", "all", "FALSE"]);
    assert_eq!((code, found[0].as_str(), found[1].as_str()), (1, "false", "false"));
}

#[test]
fn a_conjunct_may_write_a_sum_as_inference_does() {
    let sum = |bound| format!("SumOver([c \\in Client |-> 1], Client) >= {bound}");
    let (_, found) = answers("sum", TICKETS, &[&sum(0), &sum(9)]);
    assert_eq!(found[1..], ["proved", "false"]);
}

#[test]
fn an_error_in_a_conjunct_is_reported_there() {
    let (code, text) = run_in(&tickets("error", TICKETS), &["try", "Tickets", "nxt > 0"]);
    assert_eq!(code, 2);
    assert!(text.contains("error[unknown-name]") && text.contains("nxt > 0"), "{text}");
}

#[test]
fn a_false_type_is_explained_by_its_entry() {
    let typed = r#"pc \in [Client -> {"idle", "waiting", "critical"}] /\ ticket \in [Client -> 0..9]"#;
    let (_, text) = run_in(&tickets("entry", TICKETS), &["try", "Tickets", typed]);
    assert!(text.contains("]: 0 \u{2192} 10") && text.contains("0..9]` is false"), "{text}");
    assert!(text.len() < 4000, "{text}");
}

#[test]
fn saved_conjuncts_are_judged_again_and_prove_the_model() {
    let folder = tickets("write", TICKETS);
    let finite = "IsFiniteSet({next})";
    assert_eq!(run_in(&folder, &["try", "Tickets", "--from", "all", finite, "next < 2"]).0, 1);
    assert_eq!(fs::read_to_string(folder.join("Tickets.tla")).unwrap(), TICKETS);

    assert_eq!(run_in(&folder, &["try", "Tickets", "--from", "all", finite, "next < 2", "--write"]).0, 1);
    let written = fs::read_to_string(folder.join("Tickets.tla")).unwrap();
    assert!(written.contains("INSTANCE FiniteSets") && !written.contains("next < 2"), "{written}");
    assert_eq!(fs::read_to_string(folder.join("Tickets.tla.orig")).unwrap(), TICKETS);

    let (code, text) = run_in(&folder, &["try", "Tickets", "-q"]);
    assert!(
        code == 0 && text.contains("PROVED: 1 property and 4 conjuncts for all sizes of `Client`; "),
        "{text}"
    );
    assert_eq!(run_in(&folder, &["Tickets"]).0, 0);
}

#[test]
fn every_report_can_show_the_invariant_of_an_earlier_run() {
    let folder = tickets("earlier", TICKETS);
    let cached =
        |args: &[&str]| run_in(&folder, &[args, &["--cache", "rw", "--cache-dir", "cache"]].concat());
    assert_eq!(cached(&["Tickets"]).0, 0);

    let (code, text) = cached(&["try", "Tickets"]);
    assert!(code == 0 && text.contains("Exclusive: proved; from inferred conjuncts"), "{text}");
    assert_eq!(cached(&["report", "Tickets", "--html", "page.html"]).0, 0);
    for format in ["json", "sarif", "junit"] {
        assert_eq!(cached(&["Tickets", "--format", format]).0, 0);
    }
}

#[test]
fn a_counterexample_comes_first_and_postpones_the_proofs() {
    let folder = tickets("postponed", TICKETS);
    let (_, text) = run_in(&folder, &["try", "Tickets", "next >= 0"]);
    assert!(
        text.starts_with("Exclusive: not inductive") && text.matches("Exclusive:").count() == 1,
        "{text}"
    );
    assert!(text.contains("`next >= 0`: not proved\n"), "{text}");

    let (_, text) = run_in(&folder, &["try", "Tickets", "next >= 0", "--all"]);
    assert!(text.contains("`next >= 0`: proved"), "{text}");
}

#[test]
fn a_kept_result_does_not_outlive_the_conjunct_that_it_used() {
    let folder = tickets("kept", TICKETS);
    let cached = || {
        run_in(
            &folder,
            &["try", "Tickets", "--from", "all", "--all", "--cache", "rw", "--cache-dir", "cache"],
        )
    };
    assert_eq!((cached().0, cached().0), (0, 0));

    // No small instance shows the difference, so the solver has the last word.
    fs::write(folder.join("all"), CONJUNCTS.replace("= serving", r"= serving \/ serving > 1000")).unwrap();
    let (code, text) = cached();
    assert!(code == 3 && !text.contains("Exclusive: proved"), "{text}");
    assert_eq!(cached(), (code, text));
}

/// Runs `try` or `explain` on a module that has these lines.
fn run_on(name: &str, body: &str, config: &str, args: &[&str]) -> (i32, String) {
    let module = format!("---- MODULE M ----\nEXTENDS Integers, Sequences\n{body}\n====\n");
    run_in(&project(name, &[("M.tla", &module), ("M.cfg", config)]), args)
}

#[test]
fn an_obstacle_is_shown_once_with_an_id_that_other_commands_accept() {
    let body = "VARIABLES q, x, n Init == q = <<1>> /\\ x = 0 /\\ n = 1\n\
                Next == \\/ n > 0 /\\ x' = Head(q) - Head(q) /\\ q' = Tail(q) /\\ n' = n - 1\n\
                Low == x =< 0";
    let run = |args: &[&str]| {
        run_on("obstacle", body, "INIT Init NEXT Next INVARIANT Low", &[args, &["M", "x < 5"]].concat())
    };
    let (_, text) = run(&["try", "--all"]);
    let ids: Vec<&str> = text.lines().filter_map(|line| line.strip_prefix("    id: ")).collect();
    let [id] = ids[..] else { panic!("{text}") };
    assert!(text.contains(", as for `Low`"), "{text}");

    assert!(run(&["try", "--only", id]).1.contains(&format!("id: {id}\n")));
    assert!(run(&["try", "--only", "absent"]).1.contains("no open obligation matches"));
    let (code, text) = run(&["explain", id]);
    assert!(code == 3 && text.contains(id), "{text}");
}

#[test]
fn a_formula_that_cannot_be_enumerated_is_not_false() {
    let body = "VARIABLE x Init == x = <<0>> Next == x' = x Typed == x \\in {<<n>> : n \\in Nat}";
    assert_eq!(run_on("infinite", body, "INIT Init NEXT Next INVARIANT Typed", &["try", "M"]).0, 0);
}

#[test]
fn written_steps_are_followed() {
    let body = r"Even(n) == \E k \in Int : n = 2 * k
THEOREM \A a, b \in Int : Even(a) => Even(a * b * b)
<1> SUFFICES ASSUME NEW a \in Int, NEW b \in Int, Even(a) PROVE Even(a * b * b) OBVIOUS
<1>1. PICK k \in Int : a = 2 * k BY DEF Even
<1>2. PICK w \in Int : w = k * b * b OBVIOUS
<1>3. a * b * b = 2 * w BY <1>1, <1>2
<1> QED BY <1>3 DEF Even";
    assert_eq!(run_on("steps", body, "", &["try", "M"]).0, 0);
}

const FRAGMENT: &str = r#"\* A helper.
Busy(c) == pc[c] # "idle"
(* No two clients
   share a ticket. *)
Distinct == \A c, d \in Client : c # d /\ Busy(c) /\ Busy(d) => ticket[c] # ticket[d]
\* Each ticket is issued.
/\ \A c \in Client : Busy(c) => ticket[c] < next
Critical == {c \in Client : pc[c] = "critical"}
Turn ==
  \A c \in Critical : ticket[c] = serving
Wrong == next < 2
"#;

#[test]
fn a_file_of_conjuncts_may_have_names_helpers_and_comments() {
    let folder = tickets("fragment", TICKETS);
    fs::write(folder.join("all"), FRAGMENT).unwrap();
    let (code, text) = run_in(&folder, &["try", "Tickets", "--from", "all", "--all", "--write"]);
    assert!(code == 1 && text.contains("Wrong: false") && text.contains("Distinct: proved"), "{text}");
    assert!(text.contains("of 1 property and 4 conjuncts, 1 false, 4 proved"), "{text}");

    let written = fs::read_to_string(folder.join("Tickets.tla")).unwrap();
    for part in ["share a ticket. *)\nDistinct ==", "is issued.\nConjunct1 == \\A", "== Turn\n", "A helper."]
    {
        assert!(written.contains(part), "{written}");
    }
    assert!(!written.contains("Wrong"), "{written}");

    fs::remove_file(folder.join("Tickets.paxproof")).unwrap();
    assert_eq!(run_in(&folder, &["Tickets", "--search", "0"]).0, 0);
}

#[test]
fn a_definition_cannot_bring_an_assumption() {
    for item in
        ["Helper(c) == TRUE ASSUME Client = {}", "Named == TRUE VARIABLE other", "Last == TRUE\n====\n"]
    {
        let (code, text) = run_in(&tickets("smuggled", TICKETS), &["try", "Tickets", item]);
        assert!(code == 2 && text.contains("error[invalid-conjunct]"), "{item}: {text}");
    }
}

#[test]
fn a_false_liveness_theorem_has_its_trace() {
    let body = "CONSTANT Worker VARIABLE done\n\
                Spec == done = {} /\\ [][\\E w \\in Worker : done' = done \\cup {w}]_done\n\
                Known == done \\subseteq Worker\nTHEOREM Ends == Spec => <>(done = Worker)";
    let (code, text) =
        run_on("lasso", body, "SPECIFICATION Spec CONSTANT Worker = {a} INVARIANT Known", &["try", "M"]);
    assert!(code == 1 && text.contains("Ends: false") && text.contains("stuttering"), "{text}");
}

#[test]
fn a_theorem_of_an_extended_module_is_named_if_it_fails() {
    let base = "---- MODULE Base ----\nEXTENDS Naturals\nCONSTANTS Have, Limit\nVARIABLE x\n\
                Spec == x = 0 /\\ [][x' \\in 0..Have]_x\nWithin == x \\in 0..Limit\n\
                THEOREM Early == Spec => []Within\n====\n";
    let model =
        "---- MODULE M ----\nEXTENDS Base\nASSUME Have \\in Nat /\\ Limit \\in Nat /\\ Have <= Limit\n====\n";
    let config = "SPECIFICATION Spec CONSTANTS Have = 3 Limit = 3 INVARIANT Within";
    let folder = project("extended", &[("Base.tla", base), ("M.tla", model), ("M.cfg", config)]);
    let (code, text) = run_in(&folder, &["try", "M"]);
    assert!(code == 3 && text.contains("Early: not") && text.contains("Within: proved"), "{text}");
}

#[test]
fn a_listed_member_is_not_taken_for_a_marker() {
    let body = r#"CONSTANTS Site, None VARIABLE jobs
Job == [site : Site \cup {None}, state : {<<"new", "old">>[i] : i \in 1..2}]
Init == jobs = {}
Next == \E j \in jobs \cup [site : Site, state : {"old"}] :
  jobs' = jobs \cup {[site |-> None, state |-> "old"], [site |-> j.site, state |-> "new"]}
Typed == jobs \in SUBSET Job"#;
    let judge = |body: &str| {
        let module = format!("---- MODULE M ----\nEXTENDS Integers\n{body}\n====\n");
        let config = "INIT Init NEXT Next INVARIANT Typed CONSTANTS Site = {a} None = None";
        let folder = project("listed", &[("M.tla", &module), ("M.cfg", config)]);
        let (code, _) = run_in(&folder, &["try", "M", "--write"]);
        (code, fs::read_to_string(folder.join("M.paxproof")).unwrap_or_default())
    };
    let (code, proof) = judge(body);
    let cells: Vec<&str> = proof.lines().filter(|line| line.contains("\"step.")).collect();
    assert!(code == 0 && !cells.is_empty() && cells.iter().all(|it| it.contains("\"simplify\"")), "{proof}");
    assert_ne!(judge(&body.replace("j.site, state |-> \"new\"", "j.site, state |-> \"gone\"")).0, 0);
}

/// A module whose steps hold only with some facts about its constants, which it does not state.
const UNSTATED: &str = r"---- MODULE Batch ----
EXTENDS Integers, Sequences
CONSTANTS Job, Most, Room, Spare
VARIABLES queue, n
Listed(jobs) == LET F[S \in SUBSET jobs] == IF S = {} THEN <<>> ELSE LET j == CHOOSE j \in S : TRUE IN Append(F[S \ {j}], j)
                IN F[jobs]
Init == queue = <<>> /\ n = 0
Fill == \E jobs \in SUBSET Job : queue' = Listed(jobs) /\ UNCHANGED n
Count == n < Most /\ Spare > 0 /\ n' = n + 1 /\ UNCHANGED queue
Spec == Init /\ [][Fill \/ Count]_<<queue, n>>
Known == \A i \in 1..Len(queue) : queue[i] \in Job
Fits == n \in 0..Room
====
";

#[test]
fn a_table_assumes_the_ground_facts_of_the_configuration_that_it_needs() {
    let config =
        "SPECIFICATION Spec\nCONSTANTS Job = {a, b} Most = 3 Room = 900 Spare = 5\nINVARIANTS Known Fits\n";
    let folder = project("ground", &[("Batch.tla", UNSTATED), ("Batch.cfg", config)]);
    let (code, text) = run_in(&folder, &["try", "Batch", "--write"]);
    assert_eq!(code, 0, "{text}");
    assert!(text.contains("`IsFiniteSet(Job)`") && text.contains("`Most =< Room`"), "{text}");
    assert!(!text.contains("=< Spare") && !text.contains("Spare =<"), "{text}");

    let (code, text) = run_in(&folder, &["Batch.tla", "--cache", "off"]);
    assert_eq!(code, 0, "{text}");
}

/// No search reaches the election, so no trace shows that a smaller quorum is wrong.
const LATE_ELECTION: &str = r"---- MODULE Vote ----
EXTENDS Naturals, FiniteSets
CONSTANTS Node, Quorum, Spare
VARIABLES clock, voted, leaders
Init == clock = 0 /\ voted = [n \in Node |-> {}] /\ leaders = {}
HasWon(c) == Cardinality({n \in Node : c \in voted[n]}) >= Quorum
Tick == clock' = clock + 1 /\ UNCHANGED <<voted, leaders>>
Cast(n, c) == voted[n] = {} /\ voted' = [voted EXCEPT ![n] = {c}] /\ UNCHANGED <<clock, leaders>>
Win(c) == clock > 1000000 + Spare /\ HasWon(c) /\ leaders' = leaders \cup {c} /\ UNCHANGED <<clock, voted>>
Next == Tick \/ \E n, c \in Node : Cast(n, c) \/ Win(c)
Early == clock < 2
One == \A c, d \in leaders : c = d
====
";

#[test]
fn a_table_assumes_that_a_threshold_is_a_majority_only_if_the_configured_one_is() {
    let judge = |quorum: u32| {
        let constants = format!("CONSTANTS Node = {{a, b, c}} Quorum = {quorum} Spare = 2");
        let config = format!("INIT Init\nNEXT Next\n{constants}\nINVARIANT One\nCONSTRAINT Early\n");
        let folder =
            project(&format!("majority-{quorum}"), &[("Vote.tla", LATE_ELECTION), ("Vote.cfg", &config)]);
        let once = r"\A n \in Node : \A c, d \in voted[n] : c = d";
        run_in(&folder, &["try", "Vote", once, r"\A c \in leaders : HasWon(c)", "--search", "3"])
    };
    let (code, text) = judge(2);
    assert_eq!(code, 0, "{text}");
    assert!(text.contains("Cardinality(Node) < 2 * Quorum") && !text.contains("* Spare"), "{text}");

    let (code, text) = judge(1);
    assert!(code != 0 && !text.contains("< 2 * Quorum"), "{text}");
}
