//! Protocols proved for abstract quorums, and their instantiations with cardinality-based quorums: the
//! instantiated assumptions are proved, imported theorems depend on them, and quorums that are too small are
//! rejected.

use std::collections::BTreeSet;
use std::path::Path;

use audit::run::{Run, search_status};
use audit::statuses::ObligationVerdict;
use tests::{Setup, files, prove, read, read_file, render_run, root};
use verdict::exit::ExitStatus;

/// Budget for the obligations of an instantiating module.
const RLIMIT: u32 = 1_000_000;

/// Selects the theorems of a reconfiguration scheme (a rule for changing the set of servers) and the
/// protocol's assumptions about it.
const SCHEME_OBLIGATIONS: [&str; 3] = ["Reflexive*", "Overlap*", "Safe.assumptions.*"];

fn run(folder: &str, name: &str, source: &str, only: &[&str]) -> Run {
    let problem = read(name, source, &[root().join("specs").join(folder)]);
    prove(problem, &Setup { only, rlimit: Some(RLIMIT), ..Setup::default() })
}

fn spec(folder: &str, name: &str) -> String {
    read_file(&root().join("specs").join(folder).join(format!("{name}.pax")))
}

/// Returns the names of the instantiated assumptions that are proved, such as `A!Overlap`.
fn proved_assumptions(run: &Run) -> BTreeSet<String> {
    let tree = &run.decomposition.as_ref().expect("a decomposition").tree;
    let verdicts = &run.proof.as_ref().expect("a proof attempt").verdicts.obligations;
    let proved = verdicts.iter().filter(|(_, verdict)| matches!(verdict, ObligationVerdict::Proved(_)));
    let paths = proved.map(|(obligation, _)| tree.obligations[*obligation].id.as_str());
    let names = paths.filter_map(|id| id.strip_prefix("Safe.assumptions.")?.split('.').next());
    names.map(str::to_owned).collect()
}

#[test]
#[ignore = "ci: proves case studies"]
fn instances_of_adob_inherit_its_safety() {
    for name in ["adob", "benign", "byzantine", "benign_printed"] {
        let run = run("adob", name, &spec("adob", name), &[]);
        assert_eq!(search_status(&run), ExitStatus::Proved, "{name}:\n{}", render_run(&run));
    }
}

#[test]
#[ignore = "ci: proves case studies"]
fn schemes_prove_the_assumptions_of_adore() {
    let assumed: BTreeSet<String> =
        ["A!Root", "A!First", "A!Configurations", "A!Reflexive", "A!Overlap"].map(str::to_owned).into();
    let mut n_schemes = 0;
    for (name, path) in files(&root().join("specs/adore"), "pax") {
        // A module that does not define the reconfiguration relation is a variant of Adore, not a scheme.
        if !read_file(&path).contains("A == INSTANCE adore") || !read_file(&path).contains("R1(c, d) ==") {
            continue;
        }
        n_schemes += 1;
        let run = run("adore", &name, &read_file(&path), &SCHEME_OBLIGATIONS);
        assert_eq!(search_status(&run), ExitStatus::Proved, "{name}:\n{}", render_run(&run));
        assert!(assumed.is_subset(&proved_assumptions(&run)), "{name}: {:?}", proved_assumptions(&run));
    }
    assert_eq!(n_schemes, 7);
}

#[test]
#[ignore = "long: repeats on larger specs what the other tests check"]
fn quorums_that_are_too_small_are_not_proved() {
    let changes = [
        ("adore", "single_node", "c = d \\cup {s} \\/", "\\E t \\in Nid : c = d \\cup {s, t} \\/"),
        ("adore", "single_node", "Cardinality(c) < 2", "Cardinality(c) =< 2"),
        ("adore", "joint_consensus", "/\\ (c[2] = none \\/ Majority(S, c[2]))", ""),
        ("adore", "joint_consensus", "d[2] = none /\\ d[1] = c[2]", "d[2] = none"),
        ("adore", "primary_backup", "R1(c, d) == c[1] = d[1]", "R1(c, d) == c[1] \\in Members(d)"),
        ("adore", "primary_set", "S \\cap c[1])}", "S \\cap Members(c))}"),
        ("adore", "dynamic_quorums", "Cardinality(d[2]) < c[1] + d[1]", "Cardinality(d[2]) =< c[1] + d[1]"),
        ("adore", "dynamic_quorums", " /\\ Cardinality(c[2]) < 2 * c[1]}", "}"),
        ("adore", "unanimous", "R1(c, d) == c \\cap d # {}", "R1(c, d) == TRUE"),
        ("adore", "static", "R1(c, d) == c = d", "R1(c, d) == c \\cap d # {}"),
        ("adob", "benign", "2 * Cardinality(Q) >", "2 * Cardinality(Q) >="),
        ("adob", "benign", "l \\in Q}", "l \\notin Q}"),
        ("adob", "byzantine", "3 * Cardinality(Byzantine)", "2 * Cardinality(Byzantine)"),
        ("adob", "byzantine", "MQuorums(l) == SQuorums", "MQuorums(l) == SUBSET Nid"),
    ];
    for (folder, name, from, to) in changes {
        let source = spec(folder, name);
        assert_eq!(source.matches(from).count(), 1, "{name}: {from}");
        let run = run(folder, name, &source.replace(from, to), &SCHEME_OBLIGATIONS);
        let status = search_status(&run);
        let is_open = matches!(status, ExitStatus::Undecided | ExitStatus::Refuted);
        assert!(is_open, "{name} with {to}: {status:?}\n{}", render_run(&run));
    }
}

/// A theorem that is not proved in its module is not available to an instance of that module.
#[test]
#[ignore = "long: repeats on larger specs what the other tests check"]
fn unproved_theorems_are_not_inherited() {
    let folder = Path::new(env!("CARGO_TARGET_TMPDIR")).join("unproved");
    std::fs::create_dir_all(&folder).expect("a folder");
    let adob = spec("adob", "adob").replace("\n  /\\ NotLater(Q, p.time)\n", "\n");
    std::fs::write(folder.join("adob.pax"), adob).expect("a file");
    let problem = read("benign", &spec("adob", "benign"), &[folder]);
    let run = prove(
        problem,
        &Setup { rlimit: Some(200_000), may_redecompose: false, may_retry: false, ..Setup::default() },
    );
    assert_eq!(search_status(&run), ExitStatus::Undecided, "{}", render_run(&run));
}
