//! Tests the order of the help, and that each option has an effect or a warning.

use crate::program::{SOUND, module, paxprove, project, run, run_in};

#[test]
fn the_help_leads_with_the_main_commands() {
    for option in ["-h", "--help"] {
        let (_, help) = run(&[option]);
        let lines = help.lines().skip_while(|line| *line != "Main commands:").skip(1);
        let names: Vec<&str> = lines.map_while(|line| line.split_whitespace().next()).collect();

        assert_eq!(names, ["prove", "try", "model-check", "tlc", "tlapm", "translate", "eval", "explain"]);
        assert!(["pcal", "sany", "link"].iter().all(|name| help.contains(name)), "{help}");
        assert!(help.lines().count() <= 50, "{help}");
    }
}

#[test]
fn the_old_names_of_commands_still_work() {
    for (old, new) in [("certify", "cross-check"), ("conform", "validate-trace")] {
        let (code, help) = run(&[old, "--help"]);
        assert!(code == 0 && help.contains(&format!("Usage: paxprove {new} ")), "{help}");
        assert_eq!(run(&[new, "--help"]), (code, help));
    }
}

#[test]
fn an_option_without_effect_is_hidden_and_gets_a_warning() {
    let file = module("ignored", SOUND);
    let (plain, verbose) = (paxprove(&["list", &file]), paxprove(&["list", &file, "-v"]));

    assert!(plain.stderr.is_empty() && verbose.status.success());
    assert_eq!(plain.stdout, verbose.stdout);
    assert_eq!(String::from_utf8_lossy(&verbose.stderr), "warning: `--verbose` has no effect on `list`\n");

    for (option, command) in [("--verbose", "list"), ("--only", "extract"), ("--quiet", "cache stats")] {
        let args: Vec<&str> = command.split(' ').chain(["--help"]).collect();
        assert!(!run(&args).1.contains(option), "{command}");
        assert!(run(&["prove", "--help"]).1.contains(option));
    }
}

#[test]
fn report_table_and_confirm_heed_the_verbosity() {
    let folder = project("verbosity", &[("Example.tla", SOUND)]);
    let output = |line: &str| run_in(&folder, &line.split(' ').collect::<Vec<_>>()).1;

    for command in ["report Example.tla --html page.html", "table Example.tla"] {
        let [quiet, plain, verbose] = [" -q", "", " -v"].map(|option| output(&format!("{command}{option}")));
        assert!(quiet.starts_with("Example.tla: PROVED") && quiet.lines().count() == 1, "{quiet}");
        assert!(verbose.contains("Positive.1 proved") && !plain.contains("Positive.1 proved"), "{verbose}");
    }

    output("Example.tla --certificate proof");
    assert_eq!(output("confirm Example.tla --certificate proof -q"), "CONFIRMED\n");
}
