//! Tests that each report format meets the requirements of its consumers, and that all formats agree on the
//! same runs.

use std::collections::{BTreeMap, BTreeSet};
use std::sync::LazyLock;

use serde_json::Value;

use crate::program::{COUNTER, SOUND, WEAK, command, folder, module, run};
use crate::schema::Schema;

/// A run with its report in each format.
struct Case {
    name: &'static str,
    code: i32,
    reports: BTreeMap<&'static str, String>,
}

const FORMATS: [&str; 5] = ["json", "jsonl", "sarif", "junit", "github"];

/// Assumptions that contradict each other.
const VACUOUS: &str = "---- MODULE Example ----
EXTENDS Integers
CONSTANT N
ASSUME Large == N > 10 /\\ N \\in Int
ASSUME Small == N < 5
LEMMA Odd == N = 7
====
";

/// A module with two errors.
const BROKEN: &str = "---- MODULE Example ----
EXTENDS Integers
A == 1 +
B == C
LEMMA L == A = B
====
";

/// A nonlinear lemma, for runs that exhaust their budget.
const HARD: &str = "---- MODULE Example ----
EXTENDS Integers
LEMMA Hard == \\A a, b \\in Nat : a > 0 /\\ b > 0 => a * a * a + b * b * b # 2 * a * b
====
";

/// A lemma that is assumed without proof.
const ASSUMED: &str = "---- MODULE Example ----
EXTENDS Integers
LEMMA Zero == 0 < 1
  PROOF OMITTED
====
";

fn spec(name: &str) -> String {
    format!("{}/../specs/{name}.pax", env!("CARGO_MANIFEST_DIR"))
}

/// The runs that every format must be able to report.
static CASES: LazyLock<Vec<Case>> = LazyLock::new(|| {
    let own = |name: &'static str, text: &str, args: &[&str], code| {
        run_case(name, &module(&format!("form-{name}"), text), args, code)
    };
    vec![
        own("proved", SOUND, &[], 0),
        own("weak", WEAK, &[], 1),
        own("vacuous", VACUOUS, &[], 7),
        own("broken", BROKEN, &[], 2),
        own("part", SOUND, &["--only", "Apart"], 0),
        own("nothing", SOUND, &["--only", "Nothing"], 4),
        own("recheck", WEAK, &["--recheck"], 1),
        own("hard", HARD, &["--rlimit", "1", "--search", "0"], 3),
        own("assumed", ASSUMED, &[], 3),
        run_case("inherits", &spec("lamport_paxos"), &[], 0),
    ]
});

/// Runs a case and reads its report in each format.
fn run_case(name: &'static str, file: &str, args: &[&str], code: i32) -> Case {
    let folder = folder(&format!("told-{name}"));
    let at = |format: &str| folder.join(format);
    let emits = FORMATS.map(|format| format!("--emit={format}={}", at(format).display()));
    let args: Vec<&str> =
        [file, "-q"].iter().chain(args).copied().chain(emits.iter().map(String::as_str)).collect();
    let (actual_code, text) = run(&args);
    assert_eq!(actual_code, code, "{name}:\n{text}");
    let reports = FORMATS.map(|format| (format, std::fs::read_to_string(at(format)).expect("a report")));
    Case { name, code, reports: reports.into() }
}

fn json(text: &str) -> Value {
    serde_json::from_str(text).expect("JSON")
}

#[test]
fn json_matches_its_schema() {
    let schema = Schema::strict("json");
    for case in &*CASES {
        let report = json(&case.reports["json"]);
        schema.assert_valid(case.name, &report);
        assert_eq!(report["exit_code"], case.code, "{}", case.name);
        let module = &report["modules"][0];
        match case.name {
            "weak" => assert!(module["obligations"][0]["id"].is_string()),
            "recheck" => assert!(module["recheck"].is_object()),
            "inherits" => assert!(module["others"][0]["proved"].is_array()),
            _ => {}
        }
        // The schema rejects malformed reports.
        let mut wrong = report.clone();
        wrong["modules"][0]["verified"] = "yes".into();
        assert!(!schema.is_valid(&wrong));
        let mut wrong = report.clone();
        wrong["novel"] = 1.into();
        assert!(!schema.is_valid(&wrong));
        if module["theorems"][0].is_object() {
            let mut wrong = report.clone();
            wrong["modules"][0]["theorems"][0]["verdict"] = "perhaps".into();
            assert!(!schema.is_valid(&wrong));
        }
    }
}

/// The `jsonl` lines are the parts of the `json` report, in order, and each matches the schema.
#[test]
fn jsonl_has_the_same_content_as_json() {
    let schema = Schema::strict("jsonl");
    for case in &*CASES {
        let whole = json(&case.reports["json"]);
        let module = &whole["modules"][0];
        let mut expected = Vec::new();
        for (list, of) in [
            ("diagnostics", "diagnostic"),
            ("theorems", "theorem"),
            ("obligations", "obligation"),
            ("vacuity", "vacuity"),
        ] {
            for part in module[list].as_array().expect("a list") {
                let mut part = part.clone();
                part["type"] = of.into();
                part["module"] = module["name"].clone();
                expected.push(part);
            }
        }
        let mut of_module = module.clone();
        let mut summary = whole.clone();
        let is_part =
            |key: &str| ["diagnostics", "theorems", "obligations", "vacuity", "modules"].contains(&key);
        for (line, of) in [(&mut of_module, "module"), (&mut summary, "summary")] {
            let object = line.as_object_mut().expect("an object");
            object.retain(|key, _| !is_part(key));
            object.insert("type".to_owned(), of.into());
        }
        expected.extend([of_module, summary]);
        let mut lines: Vec<Value> = case.reports["jsonl"].lines().map(json).collect();
        for line in &lines {
            schema.assert_valid(case.name, line);
        }
        // Peak memory may grow between the two reports.
        for last in [&mut lines, &mut expected].into_iter().filter_map(|lines| lines.last_mut()) {
            assert!(last["peak_memory_kb"].take().is_object());
        }
        assert_eq!(lines, expected, "{}", case.name);
    }
}

#[test]
fn check_reports_match_their_schemas() {
    let (whole, line) = (Schema::strict("check-json"), Schema::strict("check-jsonl"));
    for (text, n_found, code) in [(SOUND, 0, 0), (BROKEN, 2, 2)] {
        let file = module(&format!("check-{code}"), text);
        let (found, text) = run(&["check", &file, "--format", "json"]);
        assert_eq!(found, code);
        let report = json(&text);
        whole.assert_valid("check", &report);
        let (found, text) = run(&["check", &file, "--format", "jsonl"]);
        assert_eq!(found, code);
        let lines: Vec<Value> = text.lines().map(json).collect();
        for found in &lines {
            line.assert_valid("check", found);
        }
        let types: Vec<&str> = lines.iter().filter_map(|line| line["type"].as_str()).collect();
        assert_eq!(types, [&vec!["diagnostic"; n_found][..], &["file", "summary"]].concat());
        assert_eq!(report["files"][0]["diagnostics"].as_array().map(Vec::len), Some(n_found));
        assert_eq!(lines.last().expect("a summary")["exit_code"], code);
        for format in ["sarif", "junit", "github", "github-summary"] {
            assert_eq!(run(&["check", &file, "--format", format]).0, code, "{format}");
        }
    }
}

#[test]
fn other_reports_match_their_schemas() {
    let log = folder("schemas").join("mutants.jsonl");
    let _ = std::fs::remove_file(&log);
    let log = log.to_string_lossy().into_owned();
    let violated = COUNTER.replace("0 .. 10", "0 .. 4");
    let runs: [(&str, &str, &[&str], i32); 9] = [
        ("vacuity", COUNTER, &["vacuity"], 0),
        ("vacuity", VACUOUS, &["vacuity"], 7),
        ("mutate", COUNTER, &["mutate", "--search", "0", "--only", "Next.*", "--out", &log], 0),
        ("mutate", COUNTER, &["mutate", "--list"], 0),
        ("stability", SOUND, &["stability", "--seeds", "1"], 0),
        ("simulate", COUNTER, &["simulate", "--deadlock", "allow"], 0),
        ("simulate", COUNTER, &["simulate", "--depth", "1"], 0),
        ("simulate", &violated, &["simulate"], 1),
        ("simulate", WEAK, &["simulate", "--max-states", "9"], 3),
    ];
    for (of, text, args, code) in runs {
        let file = module(&format!("schema-{of}-{code}"), text);
        let (actual_code, report) = run(&[args, &[&file, "--format", "json"]].concat());
        assert_eq!(actual_code, code, "{args:?}: {report}");
        Schema::strict(of).assert_valid(of, &json(&report));
    }
    let lines = std::fs::read_to_string(&log).expect("lines");
    let line = Schema::strict("mutate-out");
    assert!(lines.lines().count() > 3, "{lines}");
    for text in lines.lines() {
        line.assert_valid("mutate --out", &json(text));
    }
}

#[test]
fn conform_matches_its_schema() {
    let (file, schema) = (module("schema-conform", COUNTER), Schema::strict("conform"));
    let log = folder("schema-conform").join("log.ndjson");
    for (text, code) in [(r#"{"action": "Next"}"#, 0), (r#"{"state": {"x": 2}}"#, 1), ("{}", 2), ("", 4)] {
        std::fs::write(&log, text).expect("a log");
        let (actual_code, report) = run(&["conform", &file, &log.to_string_lossy(), "--format", "json"]);
        assert_eq!(actual_code, code, "{report}");
        schema.assert_valid("conform", &json(&report));
    }
}

#[test]
#[ignore = "ci: needs cvc5"]
fn certify_matches_its_schema() {
    let (code, report) = run(&["certify", &module("schema-certify", SOUND), "--format", "json"]);
    assert_eq!(code, 0, "{report}");
    Schema::strict("certify").assert_valid("certify", &json(&report));
}

#[test]
fn certify_without_cvc5_is_an_error_and_no_report() {
    let mut certify = command(&["certify", &module("no-cvc5", SOUND), "--format", "json"]);
    let output = certify.env("PATH", "").env_remove("PAXPROVE_CVC5").output().expect("the program runs");
    assert_eq!((output.status.code(), output.stdout.len()), (Some(2), 0));
    assert!(String::from_utf8_lossy(&output.stderr).contains("cvc5"), "{output:?}");
}

fn sarif_schema() -> Schema {
    // One pattern in the schema ends in a bracket that some regex engines require to be escaped.
    let text = include_str!("data/sarif-2.1.0-rtm.5.json").replace("{2}]?$", r"{2}\\]?$");
    Schema::new(json(&text))
}

#[test]
fn sarif_matches_the_standard_schema() {
    let schema = sarif_schema();
    for case in &*CASES {
        let log = json(&case.reports["sarif"]);
        schema.assert_valid(case.name, &log);
        let run = &log["runs"][0];
        assert_eq!(run["invocations"][0]["exitCode"], case.code, "{}", case.name);
        assert_eq!(run["invocations"][0]["executionSuccessful"], case.code != 2, "{}", case.name);
        let results = run["results"].as_array().expect("a list");
        let notes = run["invocations"][0]["toolExecutionNotifications"].as_array().expect("a list");
        // A successful run has no result but the assumptions that it has added, and any other run has one.
        let is_quiet = results.iter().all(|result| result["ruleId"] == "implicit-assumption");
        assert_eq!(is_quiet && notes.is_empty(), case.code == 0, "{}: {results:?}", case.name);
        let rules = run["tool"]["driver"]["rules"].as_array().expect("a list");
        for result in results {
            let rule = &rules[usize::try_from(result["ruleIndex"].as_u64().expect("a rule")).expect("small")];
            assert_eq!(rule["id"], result["ruleId"]);
            // The help is the whole page of the code. That of an error or a warning has an example.
            let help = rule["help"]["text"].as_str().expect("help");
            let title = help.lines().next().expect("a title");
            assert!(title.contains(rule["id"].as_str().expect("a code")), "{rule}");
            assert!(result["level"] == "note" || help.contains("```pax"), "{rule}");
        }
        let fingerprints: Vec<&Value> = results.iter().map(|result| &result["partialFingerprints"]).collect();
        assert!(
            fingerprints.iter().enumerate().all(|(at, print)| !fingerprints[..at].contains(print)),
            "{fingerprints:?}"
        );
    }
}

/// Returns the first SARIF result for a module that is not proved.
fn first_result(name: &str, text: &str) -> Value {
    let (_, log) = run(&[&module(name, text), "--format", "sarif"]);
    json(&log)["runs"][0]["results"][0].clone()
}

#[test]
fn a_sarif_result_has_a_location_and_a_stable_fingerprint() {
    let result = first_result("sarif-place", WEAK);
    let region = &result["locations"][0]["physicalLocation"]["region"];
    // The comment has two characters of two UTF-16 code units each, so the conjunct follows 20 characters but
    // 22 code units.
    let expected = serde_json::json!({ "startLine": 8, "startColumn": 23, "endLine": 8, "endColumn": 29 });
    let line = WEAK.lines().nth(7).expect("a line");
    let before = &line[..line.find("n >= 0").expect("the conjunct")];
    assert_eq!((before.chars().count(), before.encode_utf16().count()), (20, 22), "{line}");
    assert_eq!(*region, expected);
    assert_eq!(result["relatedLocations"][0]["physicalLocation"]["region"]["startLine"], 7);
    let flow = result["codeFlows"][0]["threadFlows"][0]["locations"].as_array().expect("a flow");
    assert_eq!(flow.len(), 3);
    assert!(flow[0]["state"]["step"]["text"].is_string(), "{flow:?}");
    assert!(flow[1]["location"]["message"]["text"].as_str().expect("a step").starts_with("step Step"));
    // The fingerprint is stable when lines are inserted above, but changes with the theorem's name.
    let moved = first_result("sarif-moved", &WEAK.replace("VARIABLES", "\n\n\nVARIABLES"));
    assert_eq!(moved["locations"][0]["physicalLocation"]["region"]["startLine"], 11);
    assert_eq!(moved["partialFingerprints"], result["partialFingerprints"]);
    let other = first_result("sarif-other", &WEAK.replace("Inv ==", "Other =="));
    assert_ne!(other["partialFingerprints"], result["partialFingerprints"]);
}

/// Three actions that do not preserve the same conjunct.
const SEVERAL: &str = r"---- MODULE Example ----
EXTENDS Integers
VARIABLE x
A == x' = x - 1
B == x' = x - 2
C == x' = x - 3
Spec == x = 9 /\ [][A \/ B \/ C]_x
THEOREM Positive == Spec => [](x > 0)
====
";

/// GitHub code scanning merges results that have the same hash.
#[test]
fn results_with_the_same_rule_and_line_have_distinct_hashes() {
    let (_, log) = run(&[&module("sarif-several", SEVERAL), "--format", "sarif"]);
    let log = json(&log);
    let results = log["runs"][0]["results"].as_array().expect("a list");
    let locations: BTreeSet<String> = results
        .iter()
        .map(|it| {
            format!("{} {}", it["ruleId"], it["locations"][0]["physicalLocation"]["region"]["startLine"])
        })
        .collect();
    let hashes: BTreeSet<String> =
        results.iter().map(|it| it["partialFingerprints"]["primaryLocationLineHash"].to_string()).collect();
    assert_eq!((results.len(), locations.len(), hashes.len()), (3, 1, 3), "{log}");
}

/// An undecided theorem above one that is false.
const MIXED: &str = r"---- MODULE Example ----
EXTENDS Integers
Liar[n \in Nat] == ~Liar[n]
THEOREM Open == Liar[0]
THEOREM Wrong == 1 > 2
====
";

#[test]
fn refuted_theorems_are_annotated_first() {
    let file = module("github-mixed", MIXED);
    let (_, text) = run(&[&file, "--format", "github"]);
    let errors = text.lines().filter(|line| line.starts_with("::error"));
    let titles: Vec<String> = errors.map(|line| parse_workflow_command(line).1["title"].clone()).collect();
    let are_open = titles[1..].iter().all(|title| title.contains("Open"));
    assert!(titles.len() > 1 && titles[0].contains("Wrong") && are_open, "{text}");
    let (_, summary) = run(&[&file, "--format", "github-summary"]);
    assert_eq!(summary.lines().filter(|line| line.starts_with("- `")).count(), text.lines().count());
}

type Names = &'static [&'static str];

/// The JUnit schema that build servers use. Each entry has an element's name, required attributes, optional
/// attributes and allowed children.
const ELEMENTS: [(&str, Names, Names, Names); 8] = [
    ("testsuites", &[], &["name", "time", "tests", "failures", "errors"], &["testsuite"]),
    (
        "testsuite",
        &["name", "tests", "failures", "errors"],
        &["group", "time", "skipped", "timestamp", "hostname", "id", "package", "file"],
        &["testsuite", "properties", "testcase", "system-out", "system-err"],
    ),
    ("properties", &[], &[], &["property"]),
    ("property", &["name", "value"], &[], &[]),
    ("testcase", &["name"], &["time", "classname", "group"], &["skipped", "error", "failure"]),
    ("failure", &[], &["type", "message"], &[]),
    ("error", &[], &["type", "message"], &[]),
    ("skipped", &[], &["type", "message"], &[]),
];

fn assert_valid_element(node: roxmltree::Node<'_, '_>) {
    let name = node.tag_name().name();
    let (_, must, may, within) =
        ELEMENTS.iter().find(|(known, ..)| *known == name).unwrap_or_else(|| panic!("<{name}>"));
    for attribute in *must {
        assert!(node.has_attribute(*attribute), "<{name}> without {attribute}");
    }
    for attribute in node.attributes() {
        let known = must.contains(&attribute.name()) || may.contains(&attribute.name());
        assert!(known, "<{name} {}>", attribute.name());
        if attribute.name() == "time" {
            assert!(attribute.value().parse::<f64>().is_ok_and(|time| time >= 0.0), "{}", attribute.value());
        }
    }
    for child in node.children().filter(roxmltree::Node::is_element) {
        assert!(within.contains(&child.tag_name().name()), "<{}> in <{name}>", child.tag_name().name());
        assert_valid_element(child);
    }
}

#[test]
fn junit_matches_the_schema_of_build_servers() {
    for case in &*CASES {
        let text = &case.reports["junit"];
        let document = roxmltree::Document::parse(text).expect("XML");
        let root = document.root_element();
        assert_eq!(root.tag_name().name(), "testsuites");
        assert_valid_element(root);
        let count = |name: &str| root.descendants().filter(|node| node.has_tag_name(name)).count();
        let declared = |name: &str| root.attribute(name).and_then(|n| n.parse::<usize>().ok());
        assert_eq!(declared("tests"), Some(count("testcase")), "{}", case.name);
        assert_eq!(declared("failures"), Some(count("failure")), "{}", case.name);
        assert_eq!(declared("errors"), Some(count("error")), "{}", case.name);
        // There are failures or errors exactly if the exit code is nonzero.
        assert_eq!(count("failure") + count("error") == 0, case.code == 0, "{}:\n{text}", case.name);
        assert_eq!(count("failure") > 0, matches!(case.code, 1 | 7), "{}:\n{text}", case.name);
        let whole = json(&case.reports["json"]);
        let obligations = whole["modules"][0]["obligations"].as_array().expect("a list");
        let names: BTreeMap<&str, &str> = root
            .descendants()
            .filter(|node| node.has_tag_name("testcase"))
            .filter_map(|node| Some((node.attribute("name")?, node.attribute("classname")?)))
            .collect();
        for obligation in obligations {
            let id = obligation["id"].as_str().expect("an id");
            let class = names.get(id).unwrap_or_else(|| panic!("{id} in {}", case.name));
            assert!(id.starts_with(&format!("{class}.")), "{id} of {class}");
        }
    }
}

/// Parses a GitHub workflow command as the runner does, into its name, properties and message.
fn parse_workflow_command(line: &str) -> (String, BTreeMap<String, String>, String) {
    let unescaped = |text: &str, pairs: &[(&str, &str)]| {
        pairs.iter().fold(text.to_owned(), |text, (from, to)| text.replace(from, to))
    };
    let rest = line.strip_prefix("::").expect("a command");
    let (head, data) = rest.split_once("::").expect("a message");
    let (command, properties) = head.split_once(' ').expect("properties");
    let of_data = [("%0D", "\r"), ("%0A", "\n"), ("%25", "%")];
    let of_property = [("%0D", "\r"), ("%0A", "\n"), ("%3A", ":"), ("%2C", ","), ("%25", "%")];
    let pairs = properties.split(',').map(|property| {
        let (key, value) = property.split_once('=').expect("a value");
        (key.to_owned(), unescaped(value, &of_property))
    });
    (command.to_owned(), pairs.collect(), unescaped(data, &of_data))
}

#[test]
fn annotations_are_read_back() {
    for case in &*CASES {
        let text = &case.reports["github"];
        // A successful run may have these too.
        let is_remark = |line: &&str| {
            let titles = ["title=not-confirmed", "title=implicit-assumption"];
            line.starts_with("::debug::") || titles.iter().any(|title| line.contains(title))
        };
        assert_eq!(text.lines().all(|line| is_remark(&line)), case.code == 0, "{}:\n{text}", case.name);
        let whole = json(&case.reports["json"]);
        let diagnostics = whole["modules"][0]["diagnostics"].as_array().expect("a list");
        let mut lines = text.lines().filter(|line| !is_remark(line));
        for (message, line) in diagnostics.iter().zip(&mut lines) {
            let (command, properties, data) = parse_workflow_command(line);
            assert_eq!(message["severity"], command.as_str());
            assert_eq!(message["file"], properties["file"].as_str());
            assert_eq!(message["line"].to_string(), properties["line"]);
            if properties["line"] == properties["endLine"] {
                assert_eq!(message["column"].to_string(), properties["col"]);
            } else {
                assert!(!properties.contains_key("col"));
            }
            assert!(properties["title"].starts_with(message["code"].as_str().expect("a code")));
            assert_eq!(message["text"], data.lines().next().expect("a line"));
            for note in message["notes"].as_array().expect("a list") {
                assert!(data.contains(note.as_str().expect("a note")), "{data}");
            }
        }
        assert_eq!(lines.count(), usize::from(case.name == "nothing"), "{text}");
    }
}

#[test]
fn delimiters_in_annotation_properties_are_escaped() {
    let folder = folder("a,b: 100%");
    let file = folder.join("Example.pax");
    std::fs::write(&file, BROKEN).expect("a module");
    let (_, text) = run(&["check", file.to_str().expect("a path"), "--format", "github"]);
    for line in text.lines() {
        assert_eq!(parse_workflow_command(line).1["file"], file.to_string_lossy());
    }
    assert_eq!(text.lines().count(), 2);
}

/// The report of a run on several files does not depend on the number of solver processes.
#[test]
fn reports_on_several_files_do_not_depend_on_the_job_count() {
    let files = [module("same-sound", SOUND), module("same-weak", WEAK), module("same-broken", BROKEN)];
    let report = |jobs: &str, format: &str| {
        let [first, second, third] = &files;
        let (code, text) = run(&[first, second, third, "-j", jobs, "--format", format]);
        assert_eq!(code, 2, "{text}");
        text
    };
    for format in ["short", "github", "sarif"] {
        assert_eq!(report("1", format), report("2", format), "{format}");
    }
    let untimed = |text: &str| {
        let words = text.split(' ').filter(|word| !word.starts_with("time="));
        words.collect::<Vec<_>>().join(" ")
    };
    let junit = report("1", "junit");
    assert_eq!(untimed(&junit), untimed(&report("2", "junit")));
    let document = roxmltree::Document::parse(&junit).expect("XML");
    let suites = document.root_element().children().filter(|node| node.has_tag_name("testsuite"));
    let failed: Vec<Option<&str>> = suites.map(|suite| suite.attribute("failures")).collect();
    assert_eq!(failed, [Some("0"), Some("1"), Some("0")]);
    let lines = report("1", "jsonl");
    let ends: Vec<Value> = lines
        .lines()
        .map(json)
        .filter(|line| line["type"] == "module" || line["type"] == "summary")
        .collect();
    let codes: Vec<&Value> = ends.iter().map(|line| &line["exit_code"]).collect();
    assert_eq!(codes, [0, 1, 2, 2]);
    let rows = report("1", "github-summary");
    assert_eq!(rows.lines().filter(|line| line.starts_with("| Example |")).count(), 3, "{rows}");
}
