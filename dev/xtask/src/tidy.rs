//! Checks of the repository's conventions. Each rule returns its violations, and [`tidy`] reports them all.
//!
//! The rules also run as a test of this crate, so `cargo test` covers `cargo xtask tidy`.

use std::collections::BTreeSet;
use std::fs;
use std::path::{Path, PathBuf};

use crate::Problem;

/// The protocol-independent crates, whose code must not mention names from a particular spec.
const GENERIC_CRATES: &[&str] = &[
    "verdict",
    "tools/describe",
    "project",
    "search/sampling",
    "search/untyped",
    "search/steps",
    "budget",
    "tools/annotate",
    "lang",
    "kernel",
    "search/confirm",
    "checker",
    "vcgen",
    "solver",
    "search/eval",
    "search/refute",
    "cache",
    "resources",
    "instances",
    "problem",
    "provers/sorted",
    "provers/untyped",
    "audit",
    "engine",
    "tools/studies",
    "search/infer",
    "tools/report",
    "tools/server",
    "search/liveness",
    "tools/conform",
    "tools/extract",
];
/// Names from particular specs.
const SPEC_NAMES: [&str; 10] = [
    "SafeAt", "VotedFor", "WontVote", "accVoted", "aVoted", "maxVBal", "MsgInv", "Phase1", "Phase2",
    "Acceptor",
];
/// The directories whose code creates diagnostics.
const DIAGNOSTIC_DIRS: &[&str] = &[
    "verdict/src/",
    "tools/describe/src/",
    "tools/extract/src/",
    "lang/src/",
    "checker/src/",
    "vcgen/src/",
    "project/src/",
    "instances/src/",
    "problem/src/",
    "provers/",
    "audit/src/",
    "engine/src/",
    "tools/studies/src/",
    "tools/report/src/",
    "cli/src/",
];
/// The folder of each crate, and the workspace crates that it may depend on besides `platform`.
const ALLOWED_DEPENDENCIES: &[(&str, &[&str])] = &[
    ("platform", &[]),
    ("budget", &[]),
    ("lang", &[]),
    ("vcgen", &["budget", "lang"]),
    ("solver", &["budget", "lang", "vcgen"]),
    ("kernel/certificate", &[]),
    ("kernel", &["lang", "certificate"]),
    ("search/untyped", &["budget", "lang", "checker", "kernel", "solver"]),
    ("search/sampling", &["budget", "lang", "checker"]),
    ("search/steps", &["budget", "lang", "kernel", "untyped"]),
    ("search/confirm", &["lang", "kernel", "untyped"]),
    ("verdict", &["lang"]),
    ("tools/report", &["lang", "project", "verdict"]),
    ("checker", &["budget", "lang"]),
    ("tools/conform", &["lang", "checker"]),
    ("search/eval", &["budget", "lang", "checker", "sampling"]),
    ("search/refute", &["budget", "lang", "eval", "sampling", "harness"]),
    ("search/liveness", &["budget", "lang", "vcgen", "eval", "sampling"]),
    ("project", &["lang", "certificate", "checker", "verdict"]),
    ("cache", &["budget", "vcgen", "solver", "project", "verdict"]),
    ("resources", &["budget", "vcgen", "solver", "cache"]),
    (
        "instances",
        &[
            "lang",
            "budget",
            "checker",
            "eval",
            "sampling",
            "untyped",
            "project",
            "verdict",
            "cache",
            "resources",
        ],
    ),
    // `problem`, `engine`, `verdict` and `report` must not depend on `vcgen`, and neither prover on the other.
    (
        "problem",
        &["lang", "budget", "kernel", "eval", "untyped", "project", "verdict", "resources", "instances"],
    ),
    (
        "provers/sorted",
        &[
            "lang",
            "budget",
            "vcgen",
            "solver",
            "kernel",
            "confirm",
            "eval",
            "refute",
            "liveness",
            "untyped",
            "project",
            "verdict",
            "cache",
            "resources",
            "instances",
            "problem",
            "infer",
        ],
    ),
    (
        "provers/untyped",
        &[
            "lang",
            "budget",
            "solver",
            "kernel",
            "confirm",
            "steps",
            "untyped",
            "project",
            "verdict",
            "cache",
            "resources",
            "instances",
            "problem",
        ],
    ),
    (
        "audit",
        &[
            "lang",
            "budget",
            "vcgen",
            "solver",
            "kernel",
            "checker",
            "eval",
            "sampling",
            "liveness",
            "project",
            "verdict",
            "cache",
            "resources",
            "instances",
            "problem",
            "sorted_prover",
        ],
    ),
    (
        "engine",
        &[
            "lang",
            "budget",
            "solver",
            "kernel",
            "confirm",
            "eval",
            "untyped",
            "project",
            "verdict",
            "cache",
            "resources",
            "instances",
            "problem",
            "sorted_prover",
            "untyped_prover",
            "audit",
            "infer",
        ],
    ),
    (
        "tools/studies",
        &[
            "lang",
            "budget",
            "vcgen",
            "solver",
            "kernel",
            "eval",
            "sampling",
            "refute",
            "untyped",
            "project",
            "verdict",
            "cache",
            "resources",
            "instances",
            "problem",
            "sorted_prover",
            "audit",
            "engine",
        ],
    ),
    ("search/infer", &["budget", "lang", "vcgen", "eval", "sampling", "refute"]),
    (
        "tools/annotate",
        &[
            "lang",
            "budget",
            "vcgen",
            "eval",
            "refute",
            "project",
            "verdict",
            "problem",
            "sorted_prover",
            "audit",
            "engine",
            "infer",
        ],
    ),
    (
        "tools/describe",
        &[
            "lang",
            "budget",
            "vcgen",
            "solver",
            "eval",
            "refute",
            "project",
            "verdict",
            "resources",
            "instances",
            "problem",
            "sorted_prover",
            "audit",
            "engine",
            "studies",
            "infer",
            "annotate",
            "report",
        ],
    ),
    ("tools/allocator", &[]),
    ("tools/shared-cache", &["vcgen", "solver", "cache"]),
    ("tools/extract", &["lang", "vcgen", "eval", "verdict", "problem", "sorted_prover", "audit"]),
    (
        "tools/server",
        &[
            "lang",
            "budget",
            "vcgen",
            "project",
            "verdict",
            "resources",
            "problem",
            "sorted_prover",
            "audit",
            "engine",
            "describe",
        ],
    ),
    (
        "cli",
        &[
            "lang",
            "budget",
            "vcgen",
            "solver",
            "kernel",
            "confirm",
            "checker",
            "conform",
            "eval",
            "refute",
            "untyped",
            "project",
            "verdict",
            "cache",
            "resources",
            "instances",
            "problem",
            "sorted_prover",
            "untyped_prover",
            "audit",
            "engine",
            "studies",
            "infer",
            "annotate",
            "extract",
            "report",
            "describe",
            "server",
            "shared-cache",
            "allocator",
            "cli",
            "falsehoods",
            "harness",
        ],
    ),
    (
        "tests",
        &[
            "lang",
            "budget",
            "vcgen",
            "solver",
            "kernel",
            "confirm",
            "checker",
            "eval",
            "refute",
            "steps",
            "untyped",
            "project",
            "verdict",
            "cache",
            "resources",
            "instances",
            "problem",
            "sorted_prover",
            "untyped_prover",
            "audit",
            "engine",
            "studies",
            "infer",
            "annotate",
            "extract",
            "report",
            "describe",
            "allocator",
            "cli",
            "harness",
        ],
    ),
    ("dev/harness", &["vcgen", "solver"]),
    ("dev/falsehoods", &[]),
    ("dev/xtask", &["falsehoods"]),
];

/// The modules that may write files: that for the user's files, and those for the cache and for checkpoints.
const FILE_WRITERS: [&str; 4] = [
    "project/src/files.rs",
    "project/src/files/draft.rs",
    "cache/src/folder.rs",
    "project/src/state_folder.rs",
];
/// The calls that change a file.
const FILE_WRITES: [&str; 8] = [
    "fs::write",
    "fs::copy",
    "fs::rename",
    "fs::remove_file",
    "File::create",
    "File::options",
    "OpenOptions",
    ".persist(",
];

/// The parts of `lang` that the kernel may use: the parser, the resolver, and the enums that the resolved
/// tree shares with the typed tree.
const KERNEL_MAY_USE: [&str; 15] = [
    "ast",
    "config",
    "diag",
    "ids",
    "parse",
    "resolve",
    "resolved",
    "source",
    "typed::Arithmetic",
    "typed::BuiltinSet",
    "typed::Comparison",
    "typed::FactKind",
    "typed::Quantifier",
    "typed::TemporalOp",
    "typed::Time",
];

/// Checks all rules.
pub(crate) fn tidy(root: &Path) -> Result<(), Problem> {
    let rules: [fn(&Path) -> Vec<Problem>; 16] = [
        headers,
        error_pages,
        dependencies,
        independent_kernel,
        spec_names,
        forbidden,
        file_writes,
        portable_code,
        no_linked_specs,
        markdown,
        readme_commands,
        named_files,
        declared_suites,
        unit_tests_run,
        readme_commands_in_ci,
        no_pending_snapshots,
    ];
    let problems: Vec<Problem> = rules.iter().flat_map(|rule| rule(root)).collect();
    if problems.is_empty() { Ok(()) } else { Err(problems.join("\n")) }
}

/// Each Rust file begins with `//!`.
fn headers(root: &Path) -> Vec<Problem> {
    let files = rust_files(root);
    files
        .iter()
        .filter(|(_, text)| !text.starts_with("//!"))
        .map(|(path, _)| format!("{path}: missing `//!` header"))
        .collect()
}

/// The kernel uses nothing of sort inference.
fn independent_kernel(root: &Path) -> Vec<Problem> {
    let mut problems = Vec::new();
    for path in &files(&root.join("kernel/src"), "rs") {
        let forbidden = foreign_paths(&read(path)).into_iter();
        problems
            .extend(forbidden.map(|used| {
                format!("{}: the kernel must not use `lang::{used}`", relative_path(root, path))
            }));
    }
    problems
}

/// The paths into `lang` in a source file that [`KERNEL_MAY_USE`] does not allow.
fn foreign_paths(text: &str) -> Vec<String> {
    let mut paths = Vec::new();
    for rest in text.split("lang::").skip(1) {
        let path = rest.split(';').next().unwrap_or_default();
        match path.strip_prefix("typed::") {
            Some(names) => paths.extend(
                names.trim_matches(['{', '}']).split(',').map(|name| format!("typed::{}", name.trim())),
            ),
            None => paths.push(path.split("::").next().unwrap_or_default().to_owned()),
        }
    }
    paths.retain(|path| !KERNEL_MAY_USE.contains(&path.as_str()));
    paths
}

/// Each diagnostic code has a page in `docs/errors/`, and each page has a code.
fn error_pages(root: &Path) -> Vec<Problem> {
    let mut used = BTreeSet::new();
    for (path, text) in rust_files(root) {
        if DIAGNOSTIC_DIRS.iter().any(|folder| path.starts_with(folder)) {
            used.extend(codes(without_tests(&text)));
        }
    }
    let pages: BTreeSet<String> = files(&root.join("docs/errors"), "md")
        .iter()
        .filter_map(|path| Some(path.file_stem()?.to_str()?.to_owned()))
        .collect();
    let missing = used.difference(&pages).map(|code| format!("docs/errors/{code}.md: missing"));
    let unused =
        pages.difference(&used).map(|code| format!("docs/errors/{code}.md: no diagnostic has this code"));
    missing.chain(unused).collect()
}

/// Extracts the codes from each `Code("...")` in a text.
fn codes(text: &str) -> BTreeSet<String> {
    text.split("Code(\"").skip(1).filter_map(|rest| rest.split('"').next()).map(str::to_owned).collect()
}

/// Dependencies between crates follow [`ALLOWED_DEPENDENCIES`].
fn dependencies(root: &Path) -> Vec<Problem> {
    let mut problems = Vec::new();
    for (folder, may_use) in ALLOWED_DEPENDENCIES {
        let name = crate_name(folder);
        let manifest = read(&root.join(folder).join("Cargo.toml"));
        for other in ALLOWED_DEPENDENCIES.iter().map(|(folder, _)| crate_name(folder)) {
            let uses = manifest.lines().any(|line| {
                line.strip_prefix(&other)
                    .is_some_and(|rest| rest.starts_with('.') || rest.starts_with(" = {"))
            });
            let is_allowed =
                may_use.contains(&other.as_str()) || other == "platform" && !folder.starts_with("kernel");
            if uses && other != name && !is_allowed {
                problems.push(format!("{folder}/Cargo.toml: `{name}` must not depend on `{other}`"));
            }
        }
    }
    problems
}

/// A crate is named after its folder.
fn crate_name(folder: &str) -> String {
    match folder.rsplit_once('/') {
        Some(("provers", name)) => format!("{name}_prover"),
        Some((_, name)) => name.to_owned(),
        None => folder.to_owned(),
    }
}

/// The protocol-independent crates mention no names from particular specs.
fn spec_names(root: &Path) -> Vec<Problem> {
    let mut problems = Vec::new();
    for (path, text) in rust_files(root) {
        let is_general = GENERIC_CRATES.iter().any(|name| path.starts_with(&format!("{name}/src/")));
        if !is_general || path.contains("tests") {
            continue;
        }
        for (line_idx, line) in without_tests(&text).lines().enumerate() {
            let is_comment = line.trim_start().starts_with("//");
            if let (false, Some(name)) = (is_comment, SPEC_NAMES.iter().find(|name| line.contains(**name))) {
                problems.push(format!("{path}:{}: `{name}` is the name of a particular spec", line_idx + 1));
            }
        }
    }
    problems
}

/// No unfinished code, and no module files inside their own directories.
fn forbidden(root: &Path) -> Vec<Problem> {
    // Split into pieces, so that this file does not violate the rule.
    let words = [["to", "do!("], ["unimpl", "emented!("], ["mod", ".rs"]].map(|it| it.concat());
    let mut problems = Vec::new();
    for (path, text) in rust_files(root) {
        for (line_idx, line) in text.lines().enumerate() {
            if let Some(word) = words[..2].iter().find(|word| line.contains(word.as_str())) {
                problems.push(format!("{path}:{}: `{word}` is not allowed", line_idx + 1));
            }
        }
        if path.ends_with(&format!("/{}", words[2])) {
            problems.push(format!("{path}: use `NAME.rs` next to the directory `NAME/` instead"));
        }
    }
    problems
}

/// Within the product, only [`FILE_WRITERS`] write files.
fn file_writes(root: &Path) -> Vec<Problem> {
    let mut problems = Vec::new();
    for (path, text) in rust_files(root) {
        if is_product(&path) && !FILE_WRITERS.contains(&path.as_str()) {
            let calls = FILE_WRITES.iter().filter(|call| without_tests(&text).contains(**call));
            problems.extend(calls.map(|call| format!("{path}: use `project::files` instead of `{call}`")));
        }
    }
    problems
}

fn is_product(path: &str) -> bool {
    GENERIC_CRATES.iter().chain(&["cli"]).any(|name| path.starts_with(&format!("{name}/src/")))
}

/// Within the product, only `platform` uses the interfaces of one system, so the rest compiles for all.
fn portable_code(root: &Path) -> Vec<Problem> {
    let mut problems = Vec::new();
    for (path, text) in rust_files(root).into_iter().filter(|(path, _)| is_product(path)) {
        let used =
            ["std::os::", "nix::", "target_os"].into_iter().filter(|it| without_tests(&text).contains(it));
        problems.extend(used.map(|name| format!("{path}: code with `{name}` belongs in `platform`")));
    }
    problems
}

/// No spec is a symbolic link, which a checkout on Windows would lack.
fn no_linked_specs(root: &Path) -> Vec<Problem> {
    let links = ["tla", "pax"].iter().flat_map(|kind| files(root, kind)).filter(|path| path.is_symlink());
    links
        .map(|path| format!("{}: use `paxprove.path` instead of a link", relative_path(root, &path)))
        .collect()
}

/// Markdown has no trailing whitespace.
fn markdown(root: &Path) -> Vec<Problem> {
    let mut problems = Vec::new();
    for path in files(root, "md") {
        for (line_idx, line) in read(&path).lines().enumerate() {
            if line.ends_with([' ', '\t']) {
                problems.push(format!(
                    "{}:{}: trailing whitespace",
                    relative_path(root, &path),
                    line_idx + 1
                ));
            }
        }
    }
    problems
}

/// The `paxprove` subcommands, `xtask` tasks and spec files in the README's commands exist.
fn readme_commands(root: &Path) -> Vec<Problem> {
    let readme = read(&root.join("README.md"));
    let args = read(&root.join("cli/src/args.rs")).to_lowercase();
    let tasks = read(&root.join("dev/xtask/src/main.rs"));
    let mut problems = Vec::new();
    for line in readme.lines().filter_map(|line| line.strip_prefix("    ")) {
        let words: Vec<&str> = line.split_whitespace().take_while(|word| *word != "#").collect();
        let is_known = match words.as_slice() {
            ["cargo", "xtask", task, ..] => tasks.contains(&format!("[\"{task}\"")),
            ["paxprove", command, ..] if command.chars().all(|c| c.is_ascii_lowercase()) => {
                ["(", ","].iter().any(|end| args.contains(&format!("    {command}{end}")))
            }
            _ => true,
        };
        if !is_known {
            problems.push(format!("README.md: `{}` does not exist", words.join(" ")));
        }
        for word in words.iter().filter(|word| !word.contains('*')) {
            let is_spec = Path::new(word).extension().is_some_and(|it| it == "pax");
            if is_spec && !root.join(word).is_file() {
                problems.push(format!("README.md: `{word}` does not exist"));
            }
        }
    }
    problems
}

/// The files that the contributor guide mentions exist.
fn named_files(root: &Path) -> Vec<Problem> {
    const PAGE: &str = "docs/contributing.md";
    let page = read(&root.join(PAGE));
    let named =
        page.split('`').skip(1).step_by(2).filter(|word| word.contains('/') && !word.contains([' ', '\\']));
    let missing = named.filter(|word| !word.contains("NAME") && !root.join(word).exists());
    missing.map(|word| format!("{PAGE}: `{word}` does not exist")).collect()
}

/// Each file beside the `main.rs` of a test program is one of its modules. Cargo would silently ignore any other.
fn declared_suites(root: &Path) -> Vec<Problem> {
    let all = files(root, "rs");
    let mut problems = Vec::new();
    let is_test_program =
        |path: &&PathBuf| path.ends_with("tests/main.rs") || path.ends_with("tests/examples/main.rs");
    for main in all.iter().filter(is_test_program) {
        let declarations = read(main);
        for suite in all.iter().filter(|path| path.parent() == main.parent() && *path != main) {
            let name = suite.file_stem().unwrap_or_default().to_string_lossy();
            if !declarations.contains(&format!("mod {name};")) {
                problems.push(format!("{}: add `mod {name};`", relative_path(root, main)));
            }
        }
    }
    problems
}

/// A library with `test = false`, which spares a second compilation, has no unit tests. They would not run.
fn unit_tests_run(root: &Path) -> Vec<Problem> {
    let mut problems = Vec::new();
    for (folder, _) in ALLOWED_DEPENDENCIES {
        let manifest = read(&root.join(folder).join("Cargo.toml"));
        let library = manifest.split("\n[").find(|table| table.starts_with("lib]")).unwrap_or_default();
        let sources = files(&root.join(folder).join("src"), "rs");
        if library.contains("\ntest = false") && sources.iter().any(|path| read(path).contains("#[test]")) {
            problems.push(format!("{folder}/Cargo.toml: the crate has unit tests, so remove `test = false`"));
        }
    }
    problems
}

/// `.ci/run` has the README's commands that build and test, word for word.
fn readme_commands_in_ci(root: &Path) -> Vec<Problem> {
    let readme = read(&root.join("README.md"));
    let script = read(&root.join(".ci/run"));
    let mut problems = Vec::new();
    for start in ["cargo run ", "cargo test "] {
        match readme.lines().filter_map(|line| line.strip_prefix("    ")).find(|line| line.starts_with(start))
        {
            Some(command) if script.lines().any(|line| line.ends_with(command)) => {}
            Some(command) => problems.push(format!(".ci/run: the README's `{command}` is missing")),
            None => problems.push(format!("README.md: no command begins with `{start}`")),
        }
    }
    problems
}

/// No snapshot is pending review.
fn no_pending_snapshots(root: &Path) -> Vec<Problem> {
    files(root, "new").iter().map(|path| format!("{}: pending snapshot", relative_path(root, path))).collect()
}

/// Returns the text before a file's unit tests.
fn without_tests(text: &str) -> &str {
    text.split("\n#[cfg(test)]\nmod tests {").next().unwrap_or(text)
}

/// All Rust files with their texts, paths relative to the root.
fn rust_files(root: &Path) -> Vec<(String, String)> {
    files(root, "rs").into_iter().map(|path| (relative_path(root, &path), read(&path))).collect()
}

fn relative_path(root: &Path, path: &Path) -> String {
    path.trim_prefix(root).display().to_string()
}

/// Lists the files with this extension under a directory, sorted, skipping hidden and `target` directories.
fn files(folder: &Path, extension: &str) -> Vec<PathBuf> {
    let mut found = Vec::new();
    let Ok(entries) = fs::read_dir(folder) else {
        return found;
    };
    for path in entries.flatten().map(|entry| entry.path()) {
        let name = path.file_name().map_or_default(|name| name.to_string_lossy().into_owned());
        if path.is_dir() {
            if name != "target" && !name.starts_with('.') {
                found.extend(files(&path, extension));
            }
        } else if path.extension().is_some_and(|it| it == extension) {
            found.push(path);
        }
    }
    found.sort();
    found
}

/// Reads a file. A missing file reads as empty, so rules report the content that it lacks.
fn read(path: &Path) -> String {
    fs::read_to_string(path).unwrap_or_default()
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn the_code_is_tidy() {
        if let Err(problems) = tidy(&crate::root()) {
            panic!("{problems}");
        }
    }

    #[test]
    fn sort_inference_is_found_in_the_kernel() {
        let text = "use lang::parse::parse;\nuse lang::typed::{Expr, Time};\nlang::check::check(module);";
        assert_eq!(foreign_paths(text), ["typed::Expr", "check"]);
    }

    #[test]
    fn codes_are_found() {
        let text = "error(Code(\"c-d\"), Code(\"a-b\"), \"not-one\")";
        assert_eq!(codes(text).into_iter().collect::<Vec<_>>(), ["a-b", "c-d"]);
    }

    #[test]
    fn unit_tests_are_left_out() {
        assert_eq!(without_tests("a\n#[cfg(test)]\nmod tests {\n b }"), "a");
    }
}
