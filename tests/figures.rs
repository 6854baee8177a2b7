//! Checks the tables in `specs/FIGURES.md` and `docs/systems.md` that are generated from the specs and their
//! baselines, and that the latter page lists every spec.
//!
//! The prover is not run. With `INSTA_UPDATE=always`, which `cargo xtask bless` sets, the tables are
//! regenerated.

use std::collections::BTreeSet;
use std::fmt::Write as _;
use std::path::Path;

use studies::baseline::Baseline;
use tests::{assert_up_to_date, read_file, root};
use verdict::scope::{Scope, ScopeKind};

const BEGIN_SPECS: &str =
    "<!-- specs: written by `cargo xtask bless` from the specs and their baselines -->\n";
const BEGIN_COMPARISON: &str = "<!-- comparison: `cargo xtask bless` writes the last five columns -->\n";
const END: &str = "<!-- end of table -->\n";

const SPECS_HEADING: &str = "\
| spec | lines | theorems | lemmas | conjuncts | obligations | proved by Z3 | resource units | scope | confirmed |
| --- | ---: | ---: | ---: | ---: | ---: | ---: | ---: | --- | --- |
";

/// The number of cells that [`Figures::shared_cells`] renders.
const N_SHARED_CELLS: usize = 5;

/// The size and proof cost of a spec. `specs/FIGURES.md` defines each figure.
struct Figures {
    lines: usize,
    theorems: usize,
    lemmas: usize,
    conjuncts: usize,
    obligations: usize,
    proved_by_z3: usize,
    resource_units: u64,
    scope: ScopeKind,
    confirmed: String,
}

impl Figures {
    /// Reads the source and the baseline of a spec, such as `adore/sraft`.
    fn read(spec: &str) -> Self {
        let source = read_file(&root().join(format!("specs/{spec}.pax")));
        let baseline = read_baseline(spec);
        let code: Vec<&str> = source
            .lines()
            .map(str::trim)
            .filter(|line| !(line.is_empty() || line.starts_with("(*") || line.starts_with("\\*")))
            .collect();
        let costs: Vec<u64> = baseline
            .entries()
            .filter_map(|entry| entry.method.cost())
            .map(|cost| cost.default_seed_cost)
            .collect();
        Self {
            lines: code.len(),
            theorems: code.iter().filter(|line| line.starts_with("THEOREM")).count(),
            lemmas: code.iter().filter(|line| line.starts_with("LEMMA")).count(),
            conjuncts: count_conjuncts(&baseline),
            obligations: baseline.entries().count(),
            proved_by_z3: costs.len(),
            resource_units: costs.iter().sum(),
            scope: narrowest_scope(&baseline),
            confirmed: count_confirmed(&baseline),
        }
    }

    /// Renders the cells that both tables have.
    fn shared_cells(&self) -> String {
        let Self { lines, theorems, lemmas, conjuncts, obligations, .. } = self;
        format!("{lines} | {theorems} | {lemmas} | {conjuncts} | {obligations}")
    }
}

fn read_baseline(spec: &str) -> Baseline {
    let text = read_file(&root().join(format!("specs/{spec}.baseline")));
    studies::baseline::file::parse(&text).expect("a valid baseline")
}

/// The narrowest scope of a theorem. A lemma without parameters, as one of arithmetic is, limits nothing.
fn narrowest_scope(baseline: &Baseline) -> ScopeKind {
    let without_parameters = Scope { is_lemma: true, ..Scope::default() };
    let scopes = baseline.theorems.iter().filter_map(|theorem| theorem.scope.as_ref());
    let kinds = scopes.filter(|scope| **scope != without_parameters).map(Scope::kind);
    kinds.max().expect("a theorem with a scope")
}

/// `all`, or how many of the theorems the kernel confirms.
fn count_confirmed(baseline: &Baseline) -> String {
    let theorems = baseline.theorems.iter().filter(|theorem| !theorem.is_helper);
    let results: Option<Vec<bool>> = theorems.map(|theorem| theorem.is_confirmed).collect();
    let results = results.expect("the kernel's result for each theorem, also of an extended module");
    let n_confirmed = results.iter().filter(|is_confirmed| **is_confirmed).count();
    if n_confirmed == results.len() {
        "all".to_owned()
    } else {
        format!("{n_confirmed} of {}", results.len())
    }
}

/// Counts the distinct formulas that the inductive proofs establish for the initial states.
fn count_conjuncts(baseline: &Baseline) -> usize {
    let formulas: BTreeSet<&str> = baseline
        .theorems
        .iter()
        .filter(|theorem| theorem.rule == "induction")
        .flat_map(|theorem| &theorem.entries)
        .filter_map(|entry| entry.formula_key.as_ref())
        .filter(|key| key.action == "init")
        .map(|key| key.formula.as_str())
        .collect();
    formulas.len()
}

/// Lists the specs below a directory by relative path without extension, except those in `broken`.
fn spec_names(directory: &Path) -> BTreeSet<String> {
    let mut names = BTreeSet::new();
    for entry in std::fs::read_dir(directory).expect("a directory") {
        let path = entry.expect("an entry").path();
        let stem = path.file_stem().expect("a name").to_string_lossy().into_owned();
        if path.is_dir() && stem != "broken" {
            names.extend(spec_names(&path).iter().map(|name| format!("{stem}/{name}")));
        } else if path.extension().is_some_and(|extension| extension == "pax") {
            names.insert(stem);
        }
    }
    names
}

/// Returns the spec that a table row describes: its first text in backticks.
fn spec_of_row(line: &str) -> Option<&str> {
    line.strip_prefix('|')?.split('`').nth(1)
}

/// Renders the table of all specs.
fn render_specs() -> String {
    let mut table = SPECS_HEADING.to_owned();
    for spec in spec_names(&root().join("specs")) {
        let figures = Figures::read(&spec);
        let shared = figures.shared_cells();
        let Figures { proved_by_z3, resource_units, scope, confirmed, .. } = figures;
        let scope = scope.name();
        let _ = writeln!(
            table,
            "| `{spec}` | {shared} | {proved_by_z3} | {resource_units} | {scope} | {confirmed} |"
        );
    }
    table
}

/// Updates the last cells of each row of the comparison with published proofs, and keeps the other cells.
fn render_comparison(old_table: &str) -> String {
    let mut table = String::new();
    for line in old_table.lines() {
        if let Some(spec) = spec_of_row(line) {
            let cells: Vec<&str> = line.split(" | ").collect();
            let kept = cells[..cells.len() - N_SHARED_CELLS].join(" | ");
            let _ = writeln!(table, "{kept} | {} |", Figures::read(spec).shared_cells());
        } else {
            let _ = writeln!(table, "{line}");
        }
    }
    table
}

/// Replaces the table after the marker `begin` with the result of `render`, which is given the old table.
fn replace_table(page: &str, begin: &str, render: impl Fn(&str) -> String) -> String {
    let (before, rest) = page.split_once(begin).expect("the start marker");
    let (old_table, after) = rest.split_once(END).expect("the end marker");
    format!("{before}{begin}{}{END}{after}", render(old_table))
}

#[test]
fn the_tables_are_up_to_date() {
    let path = root().join("specs/FIGURES.md");
    assert_up_to_date(&path, &replace_table(&read_file(&path), BEGIN_SPECS, |_| render_specs()));

    let path = root().join("docs/systems.md");
    assert_up_to_date(&path, &replace_table(&read_file(&path), BEGIN_COMPARISON, render_comparison));
}

#[test]
fn the_systems_page_lists_exactly_the_proved_specs() {
    let page = read_file(&root().join("docs/systems.md"));
    let listed: BTreeSet<String> = page.lines().filter_map(spec_of_row).map(str::to_owned).collect();
    assert_eq!(listed, spec_names(&root().join("specs")));
}

/// The tier `large` runs only at night, so a change of the encoding would leave its baselines outdated unnoticed.
#[test]
fn each_baseline_has_the_costs_of_this_encoding() {
    let mut outdated = spec_names(&root().join("specs"));
    outdated.retain(|spec| read_baseline(spec).encoding != solver::canonical::ENCODING);
    assert!(outdated.is_empty(), "write these again with `paxprove baseline write`: {outdated:?}");
}
