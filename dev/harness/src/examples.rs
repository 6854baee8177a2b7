//! Runs examples that are found at run time, such as the blocks of a page, each as a test with a name and a time.

use std::fmt::Write as _;
use std::path::Path;
use std::process::ExitCode;
use std::sync::{Arc, LazyLock, mpsc};
use std::time::{Duration, Instant};
use std::{fs, panic, thread};

use clap::{ArgAction, CommandFactory as _, FromArgMatches as _};
use libtest_mimic::{Arguments, Completion, Trial};

/// The number of times that a run prints.
const N_SLOWEST: usize = 5;

/// A test, which fails by panicking.
pub struct Example {
    name: String,
    ignore_reason: Option<&'static str>,
    check: Box<dyn FnOnce() + Send>,
}

impl Example {
    /// A test that `cargo test` runs.
    pub fn new(name: impl Into<String>, check: impl FnOnce() + Send + 'static) -> Self {
        Self { name: name.into(), ignore_reason: None, check: Box::new(check) }
    }

    /// Leaves the test to a later tier, as the attribute `ignore` does. The reason begins with the tier, as in
    /// `long: takes a minute`.
    #[must_use]
    pub fn ignore(self, reason: &'static str) -> Self {
        self.ignore_if(true, reason)
    }

    /// Like [`Self::ignore`], under a condition.
    #[must_use]
    pub fn ignore_if(self, condition: bool, reason: &'static str) -> Self {
        if condition { Self { ignore_reason: Some(reason), ..self } } else { self }
    }
}

/// How many claims of an example a check has looked at, and how many of them it could decide.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq)]
pub struct Coverage {
    /// The claims that were decided.
    pub n_decided: usize,
    /// All claims.
    pub n_claims: usize,
}

type SharedCoverage = Arc<LazyLock<Coverage, Box<dyn FnOnce() -> Coverage + Send>>>;

/// Examples under a check that may leave any one of them undecided. Such a check would also pass if it decided
/// nothing, so a further test looks at the total.
#[derive(Default)]
pub struct Survey {
    results: Vec<SharedCoverage>,
}

impl Survey {
    /// A test that counts toward the total.
    pub fn example(&mut self, name: String, check: impl FnOnce() -> Coverage + Send + 'static) -> Example {
        let result: SharedCoverage = Arc::new(LazyLock::new(Box::new(check)));
        self.results.push(Arc::clone(&result));
        Example::new(name, move || {
            LazyLock::force(&result);
        })
    }

    /// The test of the total. It runs those examples that have not run in this process.
    pub fn total(self, name: &str, is_enough: fn(Coverage) -> bool) -> Example {
        Example::new(name, move || {
            let mut total = Coverage::default();
            for result in &self.results {
                total.n_decided += result.n_decided;
                total.n_claims += result.n_claims;
            }
            assert!(is_enough(total), "too little is decided: {total:?}");
        })
    }
}

/// Runs the examples that the command line selects, with the options and the output of Rust's test harness.
/// Writes the time of each to `times_file`, and prints the longest.
pub fn run(mut examples: Vec<Example>, times_file: &Path) -> ExitCode {
    let (args, filters) = parse_command_line();
    let mut names: Vec<&str> = examples.iter().map(|example| example.name.as_str()).collect();
    names.sort_unstable();
    assert_eq!(names.windows(2).find(|pair| pair[0] == pair[1]), None, "two examples have one name");

    let matches = |name: &str, filter: &str| if args.exact { name == filter } else { name.contains(filter) };
    if !filters.is_empty() {
        examples.retain(|example| filters.iter().any(|filter| matches(&example.name, filter)));
    }

    let (sender, times) = mpsc::channel();
    let trials = examples.into_iter().map(|example| trial(example, &args, sender.clone())).collect();
    let conclusion = libtest_mimic::run(&args, trials);
    report_times(times.try_iter().collect(), times_file);
    conclusion.exit_code()
}

/// Returns the options and the filters. Cargo passes the same filters to all test programs, and the library
/// accepts only one.
fn parse_command_line() -> (Arguments, Vec<String>) {
    let command = Arguments::command().mut_arg("filter", |filter| filter.action(ArgAction::Append));
    let mut matches = command.get_matches();
    let filters = matches.remove_many("filter").map_or_default(Iterator::collect);
    (Arguments::from_arg_matches(&matches).unwrap_or_else(|error| error.exit()), filters)
}

fn trial(example: Example, args: &Arguments, times: mpsc::Sender<(Duration, String)>) -> Trial {
    let Example { name, ignore_reason, check } = example;
    // The library prints the reason only of a test that has started.
    if let Some(reason) = ignore_reason
        && !(args.ignored || args.include_ignored || args.list)
    {
        return Trial::ignorable_test(name, move || Ok(Completion::ignored_with(reason)));
    }

    let trial = Trial::test(name.clone(), move || {
        let start = Instant::now();
        // As under Rust's harness, the thread has the name of the test, which the message of a panic shows.
        let result = thread::Builder::new().name(name.clone()).spawn(check)?.join();
        times.send((start.elapsed(), name))?;
        result.map_err(|payload| panic::resume_unwind(payload))
    });
    trial.with_ignored_flag(ignore_reason.is_some())
}

#[expect(clippy::print_stderr, reason = "the times are part of the output of a test program")]
fn report_times(mut times: Vec<(Duration, String)>, file: &Path) {
    if times.is_empty() {
        return;
    }

    times.sort_by(|first, second| second.cmp(first));
    let mut table = String::new();
    for (time, name) in times {
        let _ = writeln!(table, "{:8.2} s  {name}", time.as_secs_f64());
    }
    let slowest: String = table.split_inclusive('\n').take(N_SLOWEST).collect();
    eprintln!("the slowest examples; `{}` has all:\n{slowest}", file.display());
    if let Err(error) = fs::write(file, table) {
        eprintln!("cannot write `{}`: {error}", file.display());
    }
}
