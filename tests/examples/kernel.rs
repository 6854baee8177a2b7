//! The kernel on the pages in `tests/kernel`, which pair true theorems with false twins, on the examples of the
//! soundness suite, and on the written proofs of the standard modules.

use std::collections::BTreeSet;
use std::path::Path;

use budget::stop::Stop;
use harness::examples::{Coverage, Example, Survey};
use lang::resolved::Module;
use lang::resolved::proofs::LeafId;
use project::load::load;
use solver::backend::{Backend, Check, Limits, SolverError};
use steps::{Outcome, Request};
use tests::expectations::{false_theorems, parse_expectations};
use tests::kernel::{
    confirmed, elaborate, example, proved, proved_as_conjuncts, usual_pool, written_example,
};
use tests::{Block, blocks, files, local_limits, root, soundness_blocks};
use untyped::pool::Pool;
use vcgen::vc::{Stage, Vc};

/// `cargo test` gives the kernel one in this many examples of the soundness suite.
const SAMPLE_STRIDE: usize = 16;

pub(crate) fn all() -> Vec<Example> {
    let mut all = Vec::new();
    all.extend(of_page("rules", check_rules));
    all.extend(of_page("side_conditions", check_rules));
    all.extend(of_page("side_conditions_of_liveness", check_rules));
    all.extend(of_page("search", check_search));
    all.extend(of_page("conjuncts", check_conjuncts));
    all.extend(of_page("steps", check_steps));
    all.extend(of_page("side_conditions_of_steps", check_steps));
    all.extend(of_page("typing", check_typing));
    let proofs = of_standard_modules().into_iter();
    all.extend(proofs.map(|example| example.ignore("ci: repeats `kernel::steps` on the standard modules")));
    all.extend(of_soundness_suite("sample", SAMPLE_STRIDE));
    let whole_suite = of_soundness_suite("soundness", 1).into_iter();
    all.extend(whole_suite.map(|example| example.ignore("long: `kernel::sample` has a part of these")));
    all
}

fn of_page(page: &str, check: fn(&str)) -> Vec<Example> {
    let blocks = blocks(&root().join(format!("tests/kernel/{page}.md"))).into_iter();
    blocks.map(|Block { name, text }| Example::new(format!("kernel::{name}"), move || check(&text))).collect()
}

/// The rules confirm exactly the true theorems, and the search proves no false twin.
fn check_rules(block: &str) {
    let decomposed = example(block);
    let expected = parse_expectations(block);
    for name in &expected.not_proved {
        assert!(block.contains(&format!(" {name} ==")), "the false twin `{name}` is missing");
    }
    assert_eq!(confirmed(&decomposed.problem, block), BTreeSet::from_iter(expected.proved));

    let false_twins = BTreeSet::from_iter(expected.not_proved);
    assert_eq!(&proved(&decomposed.problem, &usual_pool()) & &false_twins, BTreeSet::new());
}

fn check_search(block: &str) {
    assert_eq!(
        proved(&example(block).problem, &usual_pool()),
        BTreeSet::from_iter(parse_expectations(block).proved)
    );
}

fn check_conjuncts(block: &str) {
    let expected = BTreeSet::from_iter(parse_expectations(block).proved);
    assert_eq!(proved_as_conjuncts(&example(block).problem, &usual_pool()), expected);
}

fn check_steps(block: &str) {
    let module = written_example(block);
    let claims = &module.proofs.claims;
    let proved: BTreeSet<&str> =
        check_leaves(&module).proved.iter().map(|id| claims[*id].name.as_str()).collect();
    for name in parse_expectations(block).proved {
        assert!(proved.contains(name.as_str()), "`{name}` must be proved");
    }
    for name in false_theorems(block) {
        assert!(claims.iter().any(|claim| claim.name == name), "there is no theorem `{name}`");
        assert!(!proved.contains(name), "`{name}` must not be proved");
    }
}

/// Checks all leaves but the theorems without a proof, and all that they use.
fn check_leaves(module: &Module) -> Outcome {
    let written = module.proofs.leaves.iter_enumerated().filter(|(_, it)| !it.is_bare_theorem());
    let leaves: Vec<LeafId> = written.map(|(id, _)| id).collect();
    let request = Request {
        module,
        leaves: &leaves,
        is_transitive: true,
        probes: &[],
        is_false: &|_| false,
        on_result: &|_, _, _| {},
    };
    steps::check(&request, &usual_pool()).expect("a thread")
}

/// A solver that proves nothing.
struct Silent;

impl Backend for Silent {
    fn check(&mut self, _: &Vc, _: &Stage, _: Limits) -> Result<Check, SolverError> {
        unreachable!("the kernel has only scripts")
    }
}

/// Simplification alone proves the true lemmas. The name of a false twin ends in a digit.
fn check_typing(block: &str) {
    let names = block.lines().filter_map(|line| line.strip_prefix("LEMMA ")?.split(' ').next());
    let expected: BTreeSet<String> =
        names.filter(|name| name.ends_with(char::is_alphabetic)).map(str::to_owned).collect();

    let silent = Pool::new([Box::new(Silent) as Box<dyn Backend + Send>], local_limits(), &Stop::default());
    assert_eq!(proved(&example(block).problem, &silent), expected);
    assert_eq!(proved(&example(block).problem, &usual_pool()), expected);
}

/// A run trusts the written proofs of the standard modules.
fn of_standard_modules() -> Vec<Example> {
    let mut survey = Survey::default();
    let mut all = Vec::new();
    for (name, path) in files(&root().join("stdlib"), "pax") {
        all.push(survey.example(format!("kernel::stdlib::{name}"), move || check_standard_module(&path)));
    }
    all.push(survey.total("kernel::stdlib::total", |leaves| leaves.n_decided > 500));
    all
}

fn check_standard_module(path: &Path) -> Coverage {
    let mut loaded = load(path, &[]).expect("a standard module");
    loaded.root.standard &= !problem::written::has_proofs(&loaded.root, &[]);
    let module = elaborate(&loaded);
    assert!(module.proofs.errors.is_empty(), "{:?}", module.proofs.errors);

    let outcome = check_leaves(&module);
    for id in outcome.leaves.keys() {
        let theorem = module.proofs.leaves[*id].theorem;
        assert!(outcome.proved.contains(&theorem), "`{}` is not proved", module.proofs.claims[theorem].name);
    }
    Coverage { n_decided: outcome.leaves.len(), n_claims: outcome.leaves.len() }
}

/// The tests of one in `stride` examples of `tests/soundness`.
fn of_soundness_suite(group: &str, stride: usize) -> Vec<Example> {
    // An omitted theorem may be false, and vacuous theorems are true.
    let is_usable = |block: &Block| !block.text.contains("OMITTED") && !block.text.contains("\\* vacuous");
    let mut survey = Survey::default();
    let mut all = Vec::new();
    for Block { name, text } in soundness_blocks().into_iter().filter(is_usable).step_by(stride) {
        all.push(survey.example(format!("kernel::{group}::{name}"), move || check_soundness_example(&text)));
    }
    all.push(
        survey
            .total(&format!("kernel::{group}::total"), |theorems| 3 * theorems.n_decided > theorems.n_claims),
    );
    all
}

/// Neither the rules nor the search confirm a false theorem. Returns how many true ones they confirm.
fn check_soundness_example(block: &str) -> Coverage {
    let decomposed = example(block);
    let found = &confirmed(&decomposed.problem, block) | &proved(&decomposed.problem, &usual_pool());
    for name in false_theorems(block) {
        assert!(!found.contains(name), "the false theorem `{name}` is confirmed");
    }

    let true_theorems = parse_expectations(block).proved;
    let n_decided = true_theorems.iter().filter(|name| found.contains(*name)).count();
    Coverage { n_decided, n_claims: true_theorems.len() }
}
