//! The options that a command accepts although they have no effect on it, because it shares them with others.
//!
//! Scripts may pass them, so they are no error: the command's help omits them, and each that is given gets a warning.

use clap::parser::ValueSource;
use clap::{Arg, ArgMatches, Command};

/// Options that have no effect on some commands.
struct Rule {
    /// The commands; none means all that have the options.
    commands: &'static [&'static str],
    /// The long names of the options.
    options: &'static [&'static str],
    /// The case in which they have no effect; `None` if they never have one.
    case: Option<Case>,
}

struct Case {
    /// The end of the warning.
    text: &'static str,
    holds: fn(&ArgMatches) -> bool,
}

const RULES: &[Rule] = &[
    Rule::new(
        &["completions", "man", "schema", "tlc", "tlapm", "pcal", "sany", "link"],
        &["color", "verbose", "quiet", "progress", "time-limit"],
    ),
    Rule::new(&["cache", "mcp"], &["color", "verbose", "quiet", "progress"]),
    Rule::new(&["list", "show", "translate"], &["verbose", "quiet"]),
    Rule::new(&["show", "translate"], &["progress"]),
    Rule::new(&["doctor", "lsp"], &["color", "quiet", "progress"]),
    // These read no module, or those of strangers.
    Rule::new(
        &[
            "completions",
            "man",
            "schema",
            "tlc",
            "tlapm",
            "pcal",
            "sany",
            "link",
            "cache",
            "doctor",
            "translate",
            "lsp",
            "mcp",
        ],
        &["allow-env", "allow-read"],
    ),
    Rule::new(&["merge"], &["require-complete"]),
    Rule::new(&["check"], &["verbose", "progress"]),
    Rule::new(&["confirm"], &["color", "progress"]),
    Rule::new(&["validate-trace"], &["verbose"]),
    Rule::new(&["eval"], &["verbose", "quiet", "progress"]),
    Rule::new(&["explain"], &["only", "progress"]),
    // The extracted code relies on every theorem.
    Rule::new(&["extract"], &["only"]),
    Rule::new(&["confirm", "doctor", "graph", "infer", "lsp"], &["verbose"])
        .when("unless it is given twice", |it| it.get_count("verbose") < 2),
    Rule::new(&["report"], &["color"]).when("without `--verbose`", |it| it.get_count("verbose") == 0),
    Rule::new(
        &["explain"],
        &[
            "include", "config", "jobs", "rlimit", "timeout", "memory", "seed", "search", "strict",
            "no-infer", "allow", "dump-smt", "from", "format", "color", "verbose", "quiet",
        ],
    )
    .when("without a file", |it| !it.contains_id("file")),
    Rule::new(&["show"], &["only"])
        .when("at this stage", |it| has_value(it, "stage", &["ast", "typed", "tree"])),
    Rule::new(&["mutate"], &["exhaustive", "out", "resume", "min-score"])
        .when("with `--list`", |it| it.get_flag("list")),
    Rule::new(&[], &["cache-sample"])
        .when("without `--cache verify`", |it| !has_value(it, "mode", &["verify"])),
    Rule::new(&[], &["shared-cache"]).when("with `--cache off`", |it| has_value(it, "mode", &["off"])),
    Rule::new(&[], &["shared-cache-mode", "shared-cache-sample"])
        .when("without `--shared-cache`", |it| !it.contains_id("shared-cache")),
];

impl Rule {
    const fn new(commands: &'static [&'static str], options: &'static [&'static str]) -> Self {
        Self { commands, options, case: None }
    }

    const fn when(self, text: &'static str, holds: fn(&ArgMatches) -> bool) -> Self {
        Self { case: Some(Case { text, holds }), ..self }
    }

    fn covers(&self, command: &str, option: &str) -> bool {
        (self.commands.is_empty() || self.commands.contains(&command)) && self.options.contains(&option)
    }
}

fn has_value(matches: &ArgMatches, id: &str, values: &[&str]) -> bool {
    matches.get_raw(id).into_iter().flatten().any(|given| values.iter().any(|it| given == *it))
}

/// Whether the option with this long name never has an effect on a command.
pub(crate) fn is_ignored(command: &str, option: &str) -> bool {
    RULES.iter().any(|rule| rule.case.is_none() && rule.covers(command, option))
}

/// Hides the options that never have an effect on a command from its help.
pub(crate) fn hide(root: Command) -> Command {
    let globals: Vec<Arg> = root.get_arguments().filter(|it| it.is_global_set()).cloned().collect();

    root.mut_subcommands(|command| {
        let name = command.get_name().to_owned();
        let is_hidden = |arg: &Arg| arg.get_long().is_some_and(|option| is_ignored(&name, option));

        // A command's own copy of a global option takes the place of the inherited one.
        let command = command.args(globals.iter().filter(|it| is_hidden(it)));
        command.mut_args(|arg| if is_hidden(&arg) { arg.hide(true) } else { arg })
    })
}

/// A warning for each option on the command line that has no effect. `root` has parsed the `matches`.
pub(super) fn warnings(root: &Command, mut matches: &ArgMatches) -> Vec<String> {
    let (name, mut command) = (matches.subcommand_name().unwrap_or("prove"), root);
    while let Some((inner, of_inner)) = matches.subcommand() {
        (command, matches) = (command.find_subcommand(inner).expect("clap has matched it"), of_inner);
    }

    let is_given = |arg: &&Arg| {
        let id = arg.get_id().as_str();
        matches.ids().any(|it| it == id) && matches.value_source(id) == Some(ValueSource::CommandLine)
    };
    let warning = |option: &str| {
        let mut rules = RULES.iter().filter(|rule| rule.covers(name, option));
        let rule = rules.find(|rule| rule.case.as_ref().is_none_or(|case| (case.holds)(matches)))?;

        let case = rule.case.as_ref().map_or_default(|case| format!(" {}", case.text));
        Some(format!("`--{option}` has no effect on `{name}`{case}"))
    };
    command.get_arguments().filter(is_given).filter_map(Arg::get_long).filter_map(warning).collect()
}

#[cfg(test)]
mod tests {
    use clap::CommandFactory as _;

    use super::*;
    use crate::args::Cli;

    fn warnings_of(line: &str) -> Vec<String> {
        let mut root = hide(Cli::command());
        let matches = root.try_get_matches_from_mut(format!("paxprove {line}").split(' ')).unwrap();
        warnings(&root, &matches)
    }

    #[test]
    fn the_rules_name_existing_options_and_hide_those_without_any_effect() {
        let mut root = hide(Cli::command());
        root.build();

        for Rule { commands, options, case } in RULES {
            for name in commands.iter().chain(commands.is_empty().then_some(&"prove")) {
                for option in *options {
                    let mut all = root.find_subcommand(name).unwrap().get_arguments();
                    let found = all.find(|it| it.get_long() == Some(option));
                    assert_eq!(found.map(Arg::is_hide_set), Some(case.is_none()), "{name} --{option}");
                }
            }
        }
    }

    #[test]
    fn an_option_gets_a_warning_only_where_it_has_no_effect() {
        for (option, without_effect, with_effect) in [
            ("--only X", "extract a --out b", "list a"),
            ("--only X", "show a --stage ast", "show a --stage vc"),
            ("--quiet", "cache stats", "check a"),
            ("--verbose", "graph a", "graph a -v"),
            ("--color always", "report a --html b", "report a --html b -v"),
            ("--format json", "explain deadlock", "explain X a"),
            ("--out b", "mutate a --list", "mutate a"),
            ("--cache-sample 5", "baseline check a --cache rw", "a --cache verify"),
            ("--shared-cache /b", "a --cache off", "a --cache rw"),
            ("--shared-cache-mode rw", "try a", "try a --cache rw --shared-cache /b"),
        ] {
            let found = warnings_of(&format!("{without_effect} {option}"));
            let start = format!("`{}` has no effect", option.split(' ').next().unwrap());
            assert!(matches!(&found[..], [only] if only.starts_with(&start)), "{without_effect}: {found:?}");

            assert_eq!(warnings_of(without_effect), [""; 0]);
            assert_eq!(warnings_of(&format!("{with_effect} {option}")), [""; 0]);
        }
    }
}
