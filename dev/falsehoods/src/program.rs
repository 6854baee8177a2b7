//! Runs `paxprove` in a temporary folder, and reads its report.

use std::fs;
use std::io;
use std::process::Command;

use serde_json::Value;

use crate::input::Input;

/// Makes a command that runs `paxprove`, without arguments. The program's path must not be relative.
pub type MakeCommand<'a> = &'a dyn Fn() -> Command;

/// The options of every run of `prove`. Without the time limit, a few false theorems take most of the time.
pub(crate) const PROVE_OPTIONS: &str = "-j 1 --cache off --time-limit 5";

/// The file to which `--certificate` writes, and which `confirm` reads.
pub(crate) const CERTIFICATE: &str = "certificate.json";

const REPORT: &str = "report.json";

/// The report in the format `short`, whose last line has the whole conclusion.
const SHORT_REPORT: &str = "report.txt";

/// The exit code of an error in a module or a configuration.
const INPUT_ERROR: i32 = 2;

/// The exit code of an internal error, or of two checks that disagree.
const INTERNAL_ERROR: i32 = 70;

/// The result of a run.
pub(crate) struct Outcome {
    /// The exit code; there is none after a signal.
    pub(crate) exit_code: Option<i32>,
    /// The JSON report, or null.
    pub(crate) report: Value,
    /// The conclusion of `prove` on one line: the verdict, its scope and its caveats.
    pub(crate) conclusion: String,
    /// The certificate that `prove` has written, or null.
    pub(crate) certificate: Value,
}

/// Runs the command of an input, which is `prove` or `confirm`.
pub(crate) fn run(make_command: MakeCommand<'_>, input: &Input) -> io::Result<Outcome> {
    let folder = tempfile::tempdir()?;
    // `paxprove` also looks for modules in the parent folder, which must therefore be ours too.
    let work = folder.path().join("input");
    input.write(&work)?;

    let is_confirm = input.args.first().is_some_and(|word| word == "confirm");
    let mut command = make_command();
    command.args(&input.args).current_dir(&work);
    if is_confirm {
        command.args(["--format", "json"]);
    } else {
        command.args(["--quiet", "--emit", &format!("json={REPORT}")]);
        command.args(["--emit", &format!("short={SHORT_REPORT}")]);
    }
    let output = command.output()?;

    let parse = |bytes: &[u8]| serde_json::from_slice(bytes).unwrap_or(Value::Null);
    let read = |name: &str| parse(&fs::read(work.join(name)).unwrap_or_default());
    let text = fs::read_to_string(work.join(SHORT_REPORT)).unwrap_or_default();
    Ok(Outcome {
        exit_code: output.status.code(),
        report: if is_confirm { parse(&output.stdout) } else { read(REPORT) },
        conclusion: text.lines().last().unwrap_or_default().to_owned(),
        certificate: if is_confirm { Value::Null } else { read(CERTIFICATE) },
    })
}

impl Outcome {
    /// Whether the program has crashed, or has found that its own checks disagree.
    pub(crate) fn has_crashed(&self) -> bool {
        self.exit_code.is_none_or(|code| code == INTERNAL_ERROR)
    }

    /// The reports of all modules of a run of `prove`.
    pub(crate) fn modules(&self) -> &[Value] {
        items(&self.report["modules"])
    }

    /// The reports of all theorems.
    pub(crate) fn theorems(&self) -> impl Iterator<Item = &Value> {
        let of_modules = self.modules().iter().flat_map(|module| items(&module["theorems"]));
        of_modules.chain(items(&self.report["theorems"]))
    }

    /// Whether the input was rejected as a whole.
    pub(crate) fn is_rejected(&self) -> bool {
        self.exit_code == Some(INPUT_ERROR) && self.theorems().next().is_none()
    }

    /// Whether the run was stopped by its time limit.
    pub(crate) fn is_out_of_time(&self) -> bool {
        self.conclusion.contains("out of time")
    }

    /// Whether a diagnostic says that a construct is not supported.
    pub(crate) fn has_unsupported_construct(&self) -> bool {
        self.modules().iter().any(|module| module["diagnostics"].to_string().contains("is not supported"))
    }

    /// Whether the conclusion limits a success to some sizes.
    pub(crate) fn has_bounded_scope(&self) -> bool {
        ["only for ", "sizes that the module allows"].iter().any(|phrase| self.conclusion.contains(phrase))
    }

    /// Whether the report lists an assumption that the program has added.
    pub(crate) fn has_added_assumption(&self) -> bool {
        self.modules().iter().any(|module| !items(&module["assumed_sorts"]).is_empty())
    }

    /// Whether the theorem is reported as proved or as confirmed.
    pub(crate) fn accepts(&self, name: &str) -> bool {
        let mut named = self.theorems().filter(|theorem| theorem["name"] == name);
        named.any(|theorem| theorem["verdict"] == "proved" || theorem["confirmed"] == true)
    }
}

/// The items of a JSON array. Any other value has none.
pub(crate) fn items(value: &Value) -> &[Value] {
    value.as_array().map_or(&[], Vec::as_slice)
}
