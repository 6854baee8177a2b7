//! The text of `paxprove --help`, which fits one screen: the commands and options for newcomers, and the names of the
//! other commands in groups.
//!
//! Invariant: each command is in exactly one group, and is described by the first line of its own help.

use std::fmt::Write as _;
use std::io::{self, Write as _};

use clap::builder::StyledStr;
use clap::{Command, CommandFactory as _, FromArgMatches as _};

use super::{Cli, ignored};

/// The commands, grouped by purpose.
const GROUPS: [(&str, &[&str]); 5] = [
    ("Main commands", &["prove", "try", "model-check", "tlc", "tlapm", "translate", "eval", "explain"]),
    ("Inspect a proof", &["check", "list", "show", "report", "graph", "table"]),
    (
        "Validate a proof",
        &["vacuity", "mutate", "stability", "cross-check", "confirm", "validate-trace", "extract"],
    ),
    ("Maintain a proof", &["infer", "baseline", "merge", "cache", "schema"]),
    ("Other tools", &["pcal", "sany", "link", "lsp", "mcp", "completions", "doctor", "man", "help"]),
];

/// The long names of the options that a first proof may need.
const MAIN_OPTIONS: [&str; 9] =
    ["config", "invariant", "include", "jobs", "search", "time-limit", "format", "verbose", "quiet"];

/// The layout of `-h` and `--help`.
const TEMPLATE: &str = "{about-with-newline}\n{usage-heading} {usage}{after-help}";

impl Cli {
    /// Parses the process's arguments. Prints a message and exits if they are invalid or ask for help.
    pub fn parse_or_exit() -> Self {
        // Only a message needs the layout of the help, which would add a tenth to the work for a small model.
        let mut plain = Self::command();
        let parsed = plain.try_get_matches_from_mut(std::env::args_os());
        let arguments = parsed.unwrap_or_else(|_| command().get_matches());

        for warning in ignored::warnings(&plain, &arguments) {
            let _ = writeln!(io::stderr(), "warning: {warning}");
        }
        Self::from_arg_matches(&arguments).unwrap_or_else(|error| error.exit())
    }
}

/// Builds the clap command, with the subcommands listed in groups.
fn command() -> Command {
    let command = ignored::hide(Cli::command());
    let lists = format!("{}\n{}", render_command_groups(&command), render_main_options(&command));
    let end = command.get_after_help().map_or_default(ToString::to_string);
    command
        .override_usage("paxprove [OPTIONS] <FILE>...\n       paxprove <COMMAND>")
        .help_template(TEMPLATE)
        .after_help(StyledStr::from(format!("{lists}\n{end}")))
}

/// Describes the commands of the first group, and gives each other group one line.
fn render_command_groups(command: &Command) -> String {
    let header = command.get_styles().get_header();
    let literal = command.get_styles().get_literal();
    let [(title, main), others @ ..] = GROUPS;

    let mut text = format!("{header}{title}:{header:#}\n");
    for name in main {
        let _ = writeln!(text, "  {literal}{name:11}{literal:#}  {}", about(command, name));
    }
    let _ = writeln!(text, "\n{header}More commands{header:#} (`paxprove help COMMAND` describes each):");
    for (title, names) in others {
        let _ = writeln!(text, "  {title:16}  {literal}{}{literal:#}", names.join(", "));
    }
    text
}

fn render_main_options(command: &Command) -> String {
    let header = command.get_styles().get_header();
    let literal = command.get_styles().get_literal();

    let mut text = format!("{header}Main options{header:#} (`paxprove prove --help` has all):\n");
    for name in MAIN_OPTIONS {
        let option =
            command.get_arguments().find(|option| option.get_long() == Some(name)).expect("`prove` has it");
        let short = option.get_short().map_or_default(|letter| format!("-{letter},"));
        let value = option
            .get_value_names()
            .filter(|_| option.get_action().takes_values())
            .map_or("", |names| names[0].as_str());
        let spelling = format!("{short:3} --{name} {value}");
        let _ = writeln!(
            text,
            "  {literal}{spelling:20}{literal:#}  {}",
            option.get_help().cloned().unwrap_or_default()
        );
    }
    text
}

/// Returns the one-line description of a command.
fn about(command: &Command, name: &str) -> String {
    command.find_subcommand(name).and_then(Command::get_about).map_or_default(ToString::to_string)
}

#[cfg(test)]
mod tests {
    use super::*;

    /// Terminals wrap wider lines badly.
    const WIDTH: usize = 100;

    #[test]
    fn each_command_is_in_one_group() {
        let command = Cli::command();
        let shown = command.get_subcommands().filter(|command| !command.is_hide_set());
        let mut expected: Vec<&str> = shown.map(Command::get_name).chain(["help"]).collect();
        let mut found: Vec<&str> = GROUPS.iter().flat_map(|(_, names)| *names).copied().collect();
        expected.sort_unstable();
        found.sort_unstable();
        assert_eq!(found, expected);
    }

    #[test]
    fn a_newcomer_sees_the_main_commands_on_one_screen() {
        let help = command().render_long_help().to_string();
        assert!(help.lines().count() <= 50, "{help}");
        assert!(help.contains("\n  prove        Prove the theorems of modules\n"), "{help}");
        assert!(help.contains("--time-limit S") && !help.contains("--shared-cache"), "{help}");
        let wide = help.lines().find(|line| line.chars().count() > WIDTH);
        assert_eq!(wide, None);
    }
}
