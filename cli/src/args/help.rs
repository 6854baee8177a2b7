//! The command list in `-h` and `--help`: the commands for newcomers first, then the others in groups.
//!
//! Invariant: each command is in exactly one group, and is described by the first line of its own help.

use std::fmt::Write as _;
use std::io::{self, Write as _};

use clap::builder::StyledStr;
use clap::{Command, CommandFactory as _, FromArgMatches as _};

use super::{Cli, ignored};

/// The commands, grouped by purpose.
const GROUPS: [(&str, &[&str]); 5] = [
    ("Main commands", &["prove", "try", "model-check", "tlc", "translate", "explain"]),
    ("Inspect a proof", &["check", "list", "show", "report", "graph", "table"]),
    ("Validate a proof", &["vacuity", "mutate", "stability", "certify", "confirm", "conform", "extract"]),
    ("Maintain a proof", &["infer", "baseline", "merge", "cache", "schema"]),
    ("Other tools", &["pcal", "sany", "link", "lsp", "mcp", "completions", "doctor", "man", "help"]),
];

/// The layout of `-h` and `--help`.
const TEMPLATE: &str = "{about-with-newline}\n{usage-heading} {usage}\n\n{before-help}{all-args}{after-help}";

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
    let (short, long) = (render_command_groups(&command, false), render_command_groups(&command, true));
    // Clap would list them under one heading.
    let command = command.mut_subcommands(|command| command.hide(true));
    command
        .override_usage("paxprove [OPTIONS] <FILE>...\n       paxprove <COMMAND>")
        .help_template(TEMPLATE)
        .before_help(short)
        .before_long_help(long)
}

/// Renders the groups. The short help describes only the commands of the first group, and gives each other
/// group one line.
fn render_command_groups(command: &Command, is_long: bool) -> StyledStr {
    let styles = command.get_styles();
    let (header, literal) = (styles.get_header(), styles.get_literal());
    let mut text = String::new();
    for (position, (title, names)) in GROUPS.into_iter().enumerate() {
        if is_long || position == 0 {
            let _ = writeln!(text, "{header}{title}:{header:#}");
            for name in names {
                let _ = writeln!(text, "  {literal}{name:11}{literal:#}  {}", about(command, name));
            }
            text.push('\n');
            continue;
        }
        if position == 1 {
            let _ = writeln!(text, "{header}More commands{header:#} (`--help` describes each):");
        }
        let _ = writeln!(text, "  {title:18}  {literal}{}{literal:#}", names.join(", "));
    }
    text.trim_end().to_owned().into()
}

/// Returns the one-line description of a command.
fn about(command: &Command, name: &str) -> String {
    let description = command.find_subcommand(name).and_then(Command::get_about);
    description.map_or_else(|| "Show this help, or that of a command".to_owned(), ToString::to_string)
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
        let short = command().render_help().to_string();
        assert!(short.lines().count() <= 40, "{short}");
        assert!(short.contains("\n  prove        Prove the theorems of modules\n"), "{short}");
        assert!(!short.contains("cvc5"), "{short}");
        let long = command().render_long_help().to_string();
        assert!(long.contains("cvc5") && long.contains("--shared-cache-sample"), "{long}");
        let wide = short.lines().chain(long.lines()).find(|line| line.chars().count() > WIDTH);
        assert_eq!(wide, None);
    }
}
