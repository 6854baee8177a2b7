//! Tests that all commands agree on a model, that a proof once found stays found, and that each theorem has its own
//! family.

use std::collections::BTreeMap;
use std::fs;
use std::path::{Path, PathBuf};

use serde_json::Value;

use crate::program::{command, project, run_in};
use crate::schema::Schema;

/// `Apart` holds for any set of cars, and the others only for two.
const FERRY: &str = r"CONSTANT Car VARIABLES aboard, ashore
Init == aboard = {} /\ ashore = Car
Next == \/ \E c \in ashore : aboard' = aboard \cup {c} /\ ashore' = ashore \ {c}
        \/ \E c \in aboard : aboard' = aboard \ {c} /\ ashore' = ashore \cup {c}
Apart == aboard \cap ashore = {}
Few == \A a, b, c \in aboard : a = b \/ b = c \/ a = c
FewToo == Few \/ ~Apart";
const CARS: &str = r#"INIT Init NEXT Next CONSTANT Car = {"red", "blue"} INVARIANTS Few Apart FewToo"#;

/// `Typed` holds only without the override, and `Cheap` only with it. `Short` follows from `Typed` and the override,
/// but holds in neither family.
const METER: &str = r"VARIABLES km, bid
Amount == Nat
Small == 0..5
Init == km = 0 /\ bid = 0
Next == km' = km + 1 /\ bid' \in Amount
Early == km < 3
Typed == km \in Amount
Cheap == bid =< 5
Short == km =< 1000000";
const AMOUNTS: &str = "INIT Init NEXT Next CONSTANT Amount <- Small CONSTRAINT Early INVARIANTS Typed Cheap";

/// Its liveness proof needs an invariant.
const KETTLE: &str = r"CONSTANT Size ASSUME Size \in Nat VARIABLE water
Pour == water # 0 /\ water' = water - 1
Spec == water = Size /\ [][Pour]_water /\ WF_water(Pour)
Empties == <>(water = 0)";

/// Its invariant has a sum.
const BANK: &str = r"CONSTANTS Client, Total ASSUME Total \in Nat VARIABLES loan, cash
Init == loan = [c \in Client |-> 0] /\ cash = Total
Next == \E c \in Client : \/ cash > 0 /\ cash' = cash - 1 /\ loan' = [loan EXCEPT ![c] = @ + 1]
                          \/ cash' = cash + loan[c] /\ loan' = [loan EXCEPT ![c] = 0]
Covered == cash =< Total";
const CLIENTS: &str = "INIT Init NEXT Next CONSTANTS Client = {a, b} Total = 3 INVARIANT Covered";

/// Its steps are defined only because of an invariant.
const QUEUE: &str = r#"VARIABLES queue, phase, last
Init == queue = <<>> /\ phase = "fill" /\ last = 0
Next == \/ phase = "fill" /\ queue' = Append(queue, 1) /\ phase' = "take" /\ UNCHANGED last
        \/ phase = "take" /\ last' = Head(queue) /\ queue' = Tail(queue) /\ phase' = "check"
        \/ phase = "check" /\ Assert(last > 0, "none") /\ phase' = "fill" /\ UNCHANGED <<queue, last>>
Natural == last \in Nat"#;

fn model(name: &str, body: &str, config: &str) -> PathBuf {
    let module = format!("---- MODULE M ----\nEXTENDS Integers, FiniteSets, Sequences, TLC\n{body}\n====\n");
    project(
        &format!("one-search-{name}"),
        &[("M.tla", &module), ("M.cfg", &format!("{config} CHECK_DEADLOCK FALSE"))],
    )
}

fn cached(folder: &Path, args: &[&str]) -> (i32, String) {
    run_in(folder, &[args, &["--cache", "rw", "--cache-dir", "cache"]].concat())
}

/// The scope of each proved theorem.
fn scopes(folder: &Path, args: &[&str]) -> BTreeMap<String, String> {
    let (_, text) = cached(folder, &[args, &["--no-kernel", "--format", "json"]].concat());
    let report: Value = serde_json::from_str(&text).expect("JSON");
    Schema::strict("json").assert_valid("scopes", &report);

    let theorems = report["modules"][0]["theorems"].as_array().expect("theorems").iter();
    theorems
        .filter_map(|it| Some((it["name"].as_str()?.to_owned(), it["scope"].as_str()?.to_owned())))
        .collect()
}

/// Takes a proved model through every command.
fn assert_commands_agree(folder: &Path) {
    let (code, report) = cached(folder, &["M", "--no-kernel"]);
    assert_eq!(code, 0, "{report}");
    let first = scopes(folder, &["M"]);
    assert_eq!(cached(folder, &["M", "--no-kernel"]).1.lines().last(), report.lines().last());

    for action in ["write", "check"] {
        let (code, text) = cached(folder, &["baseline", action, "M.tla"]);
        assert_eq!(code, 0, "{text}");
    }
    let (code, text) = run_in(folder, &["try", "M", "--all"]);
    assert!(matches!(code, 0 | 3) && !text.contains(": false"), "{text}");

    let (code, text) = cached(folder, &["infer", "M", "--write"]);
    assert_eq!(code, 0, "{text}");
    let compact = |text: &str| text.split_whitespace().collect::<String>();
    let written = compact(&fs::read_to_string(folder.join("M.tla")).expect("the module"));
    for conjunct in report.lines().filter(|line| line.starts_with(r"  /\ ")) {
        assert!(written.contains(&compact(conjunct)) && !conjunct.contains("FALSE"), "{conjunct}\n{text}");
    }

    let mut last = scopes(folder, &["M", "--no-infer"]);
    last.retain(|name, _| first.contains_key(name));
    assert_eq!(last, first);
}

#[test]
fn all_commands_agree_on_a_proved_model() {
    assert_commands_agree(&model("names", FERRY, CARS));
}

#[test]
#[ignore = "ci: repeats the test before it on more models"]
fn all_commands_agree_on_other_kinds_of_proof() {
    assert_commands_agree(&model("override", METER, AMOUNTS));
    assert_commands_agree(&model(
        "liveness",
        KETTLE,
        "SPECIFICATION Spec CONSTANT Size = 3 PROPERTY Empties",
    ));
    assert_commands_agree(&model("sum", BANK, CLIENTS));
    assert_commands_agree(&model("conditions", QUEUE, "INIT Init NEXT Next INVARIANT Natural"));
}

#[test]
fn a_theorem_for_fixed_names_neither_narrows_nor_proves_one_for_any() {
    let folder = model("own-names", FERRY, CARS);
    for _ in 0..2 {
        assert_eq!(
            scopes(&folder, &["M"]).into_values().collect::<Vec<_>>(),
            ["all-sizes", "model", "model"]
        );
    }

    let (code, text) = run_in(&folder, &["M", "--certificate", "proof.json"]);
    assert!(code == 0 && text.ends_with("; `Apart` also for any `Car`; confirmed by the kernel\n"), "{text}");
    assert!(folder.join("proof.2.json").is_file());
}

#[test]
fn a_theorem_without_an_override_proves_none_with_it() {
    // With the larger bound, no trace shows that `Typed` is false under the override, and `Short` is derived from it.
    for (name, bound) in [("near", "Small == 0..5"), ("far", "Small == 0..999999")] {
        let body = METER
            .replace("Small == 0..5", bound)
            .replace(r"bid' \in Amount", r"bid' = IF 1000000 \in Amount THEN 9 ELSE 0");
        let folder = model(name, &body, &format!("{AMOUNTS} Short"));
        for _ in 0..2 {
            assert_eq!(
                scopes(&folder, &["M", "--no-infer"]).into_keys().collect::<Vec<_>>(),
                ["Cheap", "Typed"],
                "{name}"
            );
        }
    }

    let (code, text) = run_in(&model("instead", METER, AMOUNTS), &["M", "-q"]);
    assert!(
        code == 0 && text.contains("`Typed` instead for this model, without `Amount <- Small`"),
        "{text}"
    );
}

#[test]
fn a_stored_proof_needs_no_new_query_however_the_path_is_typed() {
    let folder = model("exact", BANK, CLIENTS);
    assert_eq!(cached(&folder, &["M", "--no-kernel"]).0, 0);

    for path in ["M", "./M.tla", "cache/../M.tla"] {
        let (code, text) =
            run_in(&folder, &[path, "--cache", "enforce", "--cache-dir", "cache", "--no-kernel"]);
        assert_eq!(code, 0, "{path}: {text}");
        assert_eq!(cached(&folder, &["try", path]).0, 0, "{path}");
    }

    let elsewhere = folder.join("elsewhere");
    fs::create_dir_all(elsewhere.join("stdlib")).unwrap();
    fs::write(elsewhere.join("stdlib/Sequences.pax"), "").unwrap();
    let output = command(&["../M.tla", "--no-kernel", "-vv", "--cache", "rw", "--cache-dir", "../cache"])
        .current_dir(elsewhere)
        .output()
        .unwrap();
    assert!(String::from_utf8_lossy(&output.stderr).contains("turn: stored proof"));
}

#[test]
fn an_enforced_cache_without_results_ends_the_search() {
    let folder = model("enforced", BANK, CLIENTS);
    let output = command(&["M", "--cache", "enforce", "--cache-dir", "cache", "-vv"])
        .current_dir(folder)
        .output()
        .unwrap();
    let [report, log] = [&output.stdout, &output.stderr].map(|it| String::from_utf8_lossy(it));
    assert_eq!(output.status.code(), Some(3), "{report}");
    assert!(report.contains("caveat: results are missing from the cache"), "{report}");
    assert!(log.contains("turn: ") && !log.contains("turn: inference"), "{log}");
}

#[test]
fn a_stored_proof_that_does_not_fit_leaves_nothing_behind() {
    let folder = model("outdated", BANK, CLIENTS);
    assert_eq!(cached(&folder, &["M", "--no-kernel"]).0, 0);
    let text = fs::read_to_string(folder.join("M.tla")).unwrap();
    fs::write(folder.join("M.tla"), text.replace("@ + 1", "@ - 1").replace("cash + loan", "cash - loan"))
        .unwrap();

    let outline = |(code, text): (i32, String)| {
        (code, text.lines().filter(|it| !it.ends_with(" s")).collect::<String>())
    };
    assert_eq!(
        outline(cached(&folder, &["M", "--no-kernel"])),
        outline(run_in(&folder, &["M", "--no-kernel"]))
    );
}

#[test]
fn selecting_a_theorem_keeps_its_proof_by_the_model_check() {
    let body = "VARIABLE x Init == x = 2 Next == x' = (x * x + 7) % 1009 Avoids == x # 56";
    let folder = model("only", body, "INIT Init NEXT Next INVARIANT Avoids");
    let (code, text) = run_in(&folder, &["M", "--only", "Avoids", "--no-infer"]);
    assert!(code == 0 && text.contains("model-check"), "{text}");
}

/// `last \in [by : Client \cup {"none"}]` would change the sorts of the module.
#[test]
fn a_type_that_changes_the_sorts_keeps_no_other_from_inference() {
    let body = r#"CONSTANT Client VARIABLES pc, lock, last
Init == pc = [c \in Client |-> "out"] /\ lock = FALSE /\ last = [by |-> "none"]
Enter(c) == ~lock /\ lock' = TRUE /\ pc' = [pc EXCEPT ![c] = "in"] /\ last' = [by |-> c]
Leave(c) == pc[c] = "in" /\ lock' = FALSE /\ pc' = [pc EXCEPT ![c] = "out"] /\ UNCHANGED last
Next == \E c \in Client : Enter(c) \/ Leave(c)
Known == \A c \in Client : pc[c] = "in" => last = [by |-> c]"#;
    let folder = model("mixed-field", body, "INIT Init NEXT Next CONSTANT Client = {a, b} INVARIANT Known");

    let (code, text) = run_in(&folder, &["M"]);
    assert!(code == 0 && text.ends_with("; confirmed by the kernel\n"), "{text}");
    assert!(text.contains(r#"last \in [by : {"none"}] \cup [by : Client]"#), "{text}");
}

/// Sort inference turns the product into a set of sequences, whose bound variables all have one name.
#[test]
fn an_inferred_type_is_written_as_it_was_proposed() {
    let body = r"CONSTANT Node VARIABLES pair, route
Init == pair \in Node \X Node /\ route = <<>>
Next == \/ \E a, b \in Node : pair' = <<a, b>> /\ UNCHANGED route
        \/ route' = pair \o pair /\ UNCHANGED pair
Known == route \in Seq(Node)";
    let folder = model("product", body, "INIT Init NEXT Next CONSTANT Node = {a, b} INVARIANT Known");

    let (code, text) = run_in(&folder, &["infer", "M.tla"]);
    assert!(code == 0 && text.contains(r"pair \in Node \X Node"), "{text}");
}
