//! Tests that no command harms an input, ignores one silently, or reuses a result after one has changed.
#![allow(clippy::unwrap_used, reason = "test helpers fail by panicking")]

use std::fs::{self, File, Permissions};
use std::io::Write as _;
use std::os::unix::fs::{PermissionsExt as _, symlink};
use std::path::PathBuf;
use std::process::Stdio;

use nix::sys::stat::Mode;

use crate::program::{assert_output, command_in, project};

const WALK: &str = "---- MODULE Walk ----
EXTENDS Naturals, Ground
VARIABLE x
Init == x = 0
Next == x' = (x + 1) % 50
Safe == x # Hole
====
";
const CONFIG: &str = "INIT Init NEXT Next INVARIANT Safe";

/// The bodies of the module `Ground`.
const FIXED: &str = "Hole == 99";
const FROM_FILE: &str = "EXTENDS Json\nHole == JsonDeserialize(\"hole.json\")[1]";
const FROM_ENVIRONMENT: &str = "EXTENDS IOUtils\nHole == atoi(IOEnv.HOLE)";

const START: &str = "model-check Walk --state-dir kept --checkpoint 600 --max-states 20 --allow-env HOLE";
const RESUME: &str = "model-check Walk --state-dir kept --resume --allow-env HOLE";

fn walk(name: &str, ground: &str) -> PathBuf {
    let ground = format!("---- MODULE Ground ----\n{ground}\n====\n");
    project(name, &[("Walk.tla", WALK), ("Walk.cfg", CONFIG), ("Ground.tla", &ground), ("hole.json", "[99]")])
}

#[test]
fn an_output_never_replaces_an_input() {
    let folder = walk("inputs", FROM_FILE);
    symlink("Walk.tla", folder.join("soft")).unwrap();
    fs::hard_link(folder.join("Walk.cfg"), folder.join("hard")).unwrap();

    for (line, input, code) in [
        ("model-check Walk --dump ", "Walk.tla", 2),
        ("model-check Walk --dump ", "hole.json", 2),
        ("model-check Walk --dump ", "soft", 2),
        ("model-check Walk --dot ", "hard", 2),
        ("model-check Walk --walks 1 --itf ", "Ground.tla", 2),
        ("tlc Walk -userFile ", "hole.json", 255),
        ("prove Walk --emit json=", "Walk.cfg", 2),
    ] {
        let before = fs::read(folder.join(input)).unwrap();
        assert_output(
            &mut command_in(&folder, &format!("{line}{input}")),
            code,
            "it is an input of this command",
        );
        assert_eq!(fs::read(folder.join(input)).unwrap(), before, "{line}{input}");
    }
}

#[test]
fn an_output_can_share_a_file_with_standard_output() {
    let folder = walk("stdout", FIXED);
    let file = File::create(folder.join("out")).unwrap();
    assert!(
        command_in(&folder, "model-check Walk --dump /dev/stdout").stdout(file).status().unwrap().success()
    );

    let text = fs::read_to_string(folder.join("out")).unwrap();
    assert!(text.starts_with("State 1:") && text.contains("50 distinct states"), "{text}");
}

#[test]
fn an_edit_during_a_run_is_kept() {
    let folder = walk("edited", FIXED);
    nix::unistd::mkfifo(&folder.join("pipe"), Mode::S_IRWXU).unwrap();
    let mut trying = command_in(&folder, "try Walk x>=0 --write --config pipe");
    let child = trying.stdout(Stdio::null()).stderr(Stdio::piped()).spawn().unwrap();

    // The command opens its configuration after it has read the module.
    let mut pipe = File::options().write(true).open(folder.join("pipe")).unwrap();
    let edited = WALK.replace("Safe ==", "Mine == 1\nSafe ==");
    fs::write(folder.join("Walk.tla"), &edited).unwrap();
    pipe.write_all(CONFIG.as_bytes()).unwrap();
    drop(pipe);

    let output = child.wait_with_output().unwrap();
    let errors = String::from_utf8(output.stderr).unwrap();
    assert!(errors.contains("it was changed while") && errors.contains("\n+Conjunct1 =="), "{errors}");
    assert_eq!(output.status.code(), Some(2));
    assert_eq!(fs::read_to_string(folder.join("Walk.tla")).unwrap(), edited);
}

#[test]
fn a_private_module_in_latin_1_stays_so() {
    let head = b"---- MODULE Kettle ----\n\\* 100 \xb0C\nEXTENDS Naturals
(* --algorithm Kettle { variable heat = 20; { Boil: heat := 100 } } *)\n";
    let folder = project("private", &[("Kettle.cfg", "SPECIFICATION Spec INVARIANT Safe")]);
    fs::write(folder.join("Kettle.tla"), [&head[..], b"Safe == heat <= 100\n====\n"].concat()).unwrap();
    fs::set_permissions(folder.join("Kettle.tla"), Permissions::from_mode(0o600)).unwrap();

    assert_output(&mut command_in(&folder, "translate Kettle"), 0, "translated");
    assert_output(&mut command_in(&folder, "try Kettle heat>=20 --write"), 0, "Kettle.tla.orig");

    for file in ["Kettle.tla", "Kettle.tla.orig"].map(|name| folder.join(name)) {
        assert!(fs::read(&file).unwrap().starts_with(head));
        assert_eq!(fs::metadata(file).unwrap().permissions().mode() & 0o777, 0o600);
    }
}

#[test]
fn cached_results_depend_on_the_files_and_variables_that_are_read() {
    for ground in [FROM_FILE, FROM_ENVIRONMENT] {
        let folder = walk("cached", ground);
        let prove = |hole: &str, line: &str| {
            fs::write(folder.join("hole.json"), format!("[{hole}]")).unwrap();
            let mut prove = command_in(&folder, line);
            prove
                .env_remove("PAXPROVE_CACHE")
                .args(["--cache-dir", "cache", "--allow-env", "HOLE"])
                .env("HOLE", hole);
            prove
        };

        // The report of the second command comes from the cached model check of the first.
        for line in ["Walk.tla -j 1", "Walk.tla"] {
            assert_output(&mut prove("99", line), 3, "all 50 states");
        }
        assert_output(&mut prove("3", "Walk.tla"), 1, "after 3 steps");
        assert_output(prove("3", "Walk.tla").env("UNRELATED", "1"), 1, "this report is cached");
        assert_output(&mut prove("4", "Walk.tla"), 1, "after 4 steps");
    }
}

#[test]
fn a_checkpoint_depends_on_the_files_and_variables_that_are_read() {
    for (ground, reason) in
        [(FROM_FILE, "`hole.json` has changed"), (FROM_ENVIRONMENT, "environment variables")]
    {
        let folder = walk("resumed", ground);
        assert_output(command_in(&folder, START).env("HOLE", "99"), 3, "--max-states");

        fs::write(folder.join("hole.json"), "[3]").unwrap();
        assert_output(command_in(&folder, RESUME).env("HOLE", "3"), 2, reason);

        fs::write(folder.join("hole.json"), "[99]").unwrap();
        assert_output(
            command_in(&folder, RESUME).env("HOLE", "99").env("UNRELATED", "1"),
            0,
            "50 distinct states",
        );
    }
}

#[test]
fn the_step_at_a_limit_sets_its_registers_once() {
    let folder = walk("registers", "EXTENDS TLC\nHole == 99\nASSUME TLCSet(1, 0)");
    let counting = "Next == Assert(TLCGet(1) = x, \"repeated\") /\\ TLCSet(1, x + 1) /\\";
    fs::write(folder.join("Walk.tla"), WALK.replace("Next ==", counting)).unwrap();

    assert_output(&mut command_in(&folder, START), 3, "--max-states");
    assert_output(&mut command_in(&folder, RESUME), 0, "50 distinct states");
}

#[test]
fn a_state_folder_in_use_is_refused() {
    let folder = walk("locked", FIXED);
    assert_output(&mut command_in(&folder, START), 3, "--max-states");

    let lock = File::open(folder.join("kept")).unwrap();
    lock.lock_shared().unwrap();
    assert_output(&mut command_in(&folder, RESUME), 2, "another search is using it");

    lock.unlock().unwrap();
    assert_output(&mut command_in(&folder, RESUME), 0, "50 distinct states");
}

#[test]
fn the_memory_limits_the_size_of_a_data_file() {
    let folder = walk("large", FROM_FILE);
    fs::write(folder.join("hole.json"), format!("[99]{}", " ".repeat(1 << 20))).unwrap();

    assert_output(&mut command_in(&folder, "model-check Walk --memory 128"), 3, "more than 1024 KB");
    assert_output(&mut command_in(&folder, "model-check Walk --memory 129"), 0, "50 distinct states");
}

#[test]
fn a_java_override_is_named() {
    let folder = walk("java", FIXED);
    fs::write(folder.join("Ground.class"), "").unwrap();

    for line in
        ["Walk", "check Walk", "model-check Walk", "model-check Walk --format json", "try Walk", "infer Walk"]
    {
        assert_output(&mut command_in(&folder, line), 0, "`Ground.class` is ignored");
    }
    let text =
        assert_output(&mut command_in(&folder, "tlc -nowarning Walk"), 255, "`Ground.class` is ignored");
    assert!(!text.contains("No error has been found"), "{text}");
}
