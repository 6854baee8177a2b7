//! Tests of the GitHub Action with a package: its scripts run as on a runner, on packages that `package.py` writes.

use std::fs;
use std::io::{BufRead as _, BufReader, Write as _};
use std::net::TcpListener;
use std::path::{Path, PathBuf};
use std::process::Command;
use std::thread;

use saphyr::{LoadableYamlNode as _, Yaml};

use super::create_workspace;

const ACTION: &str = include_str!("../../../action.yml");
const ROOT: &str = concat!(env!("CARGO_MANIFEST_DIR"), "/..");

/// Writes each kind of package to `dist/`. The program is a script that needs its library, and then runs the real
/// paxprove.
const WRITE_PACKAGES: &str = r#"
import pathlib, runpy, shlex, sys
package = runpy.run_path(sys.argv[1] + "/dev/packaging/package.py")
script = f'#!/bin/sh\ntest -f "${{0%/*}}/../lib/libz3.so.4.16" && exec {shlex.quote(sys.argv[2])} "$@"\n'
files = {"bin/paxprove": script.encode(), "lib/libz3.so.4.16": b""}
dist = pathlib.Path("dist")
dist.mkdir()
package["wheel"](dist, "1.0", "linux_x86_64", files, {})
package["tarball"](dist, "paxprove-1.0", files)
package["zip_archive"](dist, "paxprove-1.0", files)
package["tarball"](dist, "paxprove-no-library", {"bin/paxprove": script.encode()})
package["tarball"](dist, "paxprove-windows", {"bin/paxprove.exe": b""})
"#;
const TARBALL: &str = "dist/paxprove-1.0.tar.gz";

/// A job whose workspace has the packages and a model.
struct Job {
    folder: PathBuf,
}

impl Job {
    fn new(name: &str) -> Self {
        let folder = create_workspace(&format!("action {name}"));
        let mut python = Command::new("python3");
        python.args(["-c", WRITE_PACKAGES, ROOT, env!("CARGO_BIN_EXE_paxprove")]).current_dir(&folder);
        assert!(python.status().expect("python3 runs").success());

        let module =
            "---- MODULE Still ----\nVARIABLE x\nInit == x = 0\nNext == x' = x\nZero == x = 0\n====\n";
        fs::create_dir(folder.join("models")).expect("a folder");
        fs::write(folder.join("models/Still.tla"), module).expect("a module");
        fs::write(folder.join("models/Still.cfg"), "INIT Init\nNEXT Next\nINVARIANT Zero\n")
            .expect("a model");
        Self { folder }
    }

    /// Runs the script of the step with this id, and returns its output if it fails.
    fn run_step(&self, id: &str, inputs: &[(&str, &str)]) -> Result<(), String> {
        let action = &Yaml::load_from_str(ACTION).expect("YAML")[0];
        let steps = action["runs"]["steps"].as_vec().expect("steps");
        let step = steps.iter().find(|step| text(step, "id") == id).expect("a step with this id");

        let mut bash = Command::new("bash");
        bash.args(["-eo", "pipefail", "-c", text(step, "run")]).current_dir(&self.folder);
        bash.envs([("GITHUB_ACTION_PATH", ROOT), ("RUNNER_OS", "Linux"), ("no_proxy", "*")]);
        for variable in
            ["RUNNER_TEMP", "GITHUB_PATH", "GITHUB_OUTPUT", "GITHUB_STEP_SUMMARY", "XDG_CACHE_HOME"]
        {
            bash.env(variable, self.folder.join(variable));
        }

        for (variable, expression) in step["env"].as_mapping().expect("variables") {
            let name = expression.as_str().and_then(|it| it.strip_circumfix("${{ inputs.", " }}"));
            let name = name.expect("an input");
            let default = text(&action["inputs"][name], "default");
            let value = inputs.iter().find(|(input, _)| *input == name).map_or(default, |(_, value)| value);
            bash.env(variable.as_str().expect("a name"), value);
        }

        let output = bash.output().expect("bash runs");
        if output.status.success() { Ok(()) } else { Err(format!("{output:?}")) }
    }

    /// Asserts that the action proves the model with this package, and puts it on the path of later steps.
    fn assert_proves(&self, package: &str, hash: &str) {
        let inputs =
            [("package", package), ("package-sha256", hash), ("folder", "models"), ("options", "-j 1")];
        assert_eq!(self.run_step("unpack", &inputs), Ok(()));
        assert_eq!(self.run_step("run", &inputs), Ok(()));

        let read = |name: &str| fs::read_to_string(self.folder.join(name)).expect("a file of the runner");
        assert_eq!(read("GITHUB_OUTPUT"), "exit-code=0\n");
        assert!(Path::new(read("GITHUB_PATH").trim_end()).join("paxprove").is_file());
    }

    fn assert_rejects(&self, package: &str, hash: &str, message: &str) {
        let inputs = [("package", package), ("package-sha256", hash)];
        let output = self.run_step("unpack", &inputs).expect_err("a failure");
        assert!(output.contains(&format!("::error::{message}")), "{output}");
    }

    fn sha256(&self, file: &str) -> String {
        let script = "import hashlib, sys; print(hashlib.sha256(open(sys.argv[1], 'rb').read()).hexdigest())";
        let output = Command::new("python3").args(["-c", script]).arg(self.folder.join(file)).output();
        String::from_utf8(output.expect("python3 runs").stdout).expect("a hash")
    }

    /// Answers one request with this status and the tarball, and returns the URL.
    fn serve(&self, status: &'static str) -> String {
        let body = fs::read(self.folder.join(TARBALL)).expect("a package");
        let listener = TcpListener::bind("127.0.0.1:0").expect("a free port");
        let url = format!("http://{}/latest", listener.local_addr().expect("an address"));
        thread::spawn(move || {
            let (mut stream, _) = listener.accept().expect("a request");
            BufReader::new(&stream).lines().map_while(Result::ok).find(String::is_empty);
            let header = format!("HTTP/1.0 {status}\r\nContent-Length: {}\r\n\r\n", body.len());
            stream.write_all(&[header.as_bytes(), &body].concat()).expect("a response");
        });
        url
    }
}

/// The string under a key, or the empty string.
fn text<'y>(mapping: &'y Yaml<'_>, key: &str) -> &'y str {
    mapping.as_mapping_get(key).and_then(Yaml::as_str).unwrap_or_default()
}

#[test]
fn a_package_skips_the_build_and_its_cache() {
    let action = &Yaml::load_from_str(ACTION).expect("YAML")[0];
    for step in action["runs"]["steps"].as_vec().expect("steps") {
        let condition = text(step, "if");
        match text(step, "id") {
            "unpack" => assert_eq!(condition, "inputs.package != '' || inputs.package-sha256 != ''"),
            "run" => assert_eq!(condition, ""),
            _ => assert_eq!(condition.split(" && ").next(), Some("inputs.package == ''")),
        }
    }
}

#[test]
fn a_wheel_is_found_by_a_pattern() {
    Job::new("wheel").assert_proves("dist/paxprove-*.whl", "");
}

#[test]
fn a_zip_file_is_verified_by_a_hash_in_upper_case() {
    let job = Job::new("zip");
    let file = "dist/paxprove-1.0.zip";
    job.assert_proves(file, &job.sha256(file).to_uppercase());
}

#[test]
fn a_tarball_is_downloaded() {
    let job = Job::new("download");
    job.assert_proves(&job.serve("200 OK"), &job.sha256(TARBALL));
}

#[test]
fn an_unverified_package_is_not_unpacked() {
    let job = Job::new("unverified");
    let wrong = "0".repeat(64);
    job.assert_rejects(&job.serve("200 OK"), "", "a package from a URL needs `package-sha256`");
    job.assert_rejects(&job.serve("200 OK"), &wrong, "the package has the SHA-256 hash");
    job.assert_rejects(TARBALL, &wrong, "the package has the SHA-256 hash");
    assert!(!job.folder.join("RUNNER_TEMP").exists());
}

#[test]
fn a_missing_package_is_an_error() {
    let job = Job::new("missing");
    let hash = job.sha256(TARBALL);
    job.assert_rejects("", &hash, "`package-sha256` is set, but `package` is empty");
    job.assert_rejects("none.whl", "", "`none.whl` matches 0 files");
    job.assert_rejects("dist/*.tar.gz", "", "`dist/*.tar.gz` matches 3 files");
    job.assert_rejects(&job.serve("404 Not Found"), &hash, "cannot download the package: HTTP Error 404");
}

#[test]
fn an_unusable_package_is_an_error() {
    let job = Job::new("unusable");
    job.assert_rejects("Example.pax", "", "the package is not a complete wheel, tarball or ZIP file");
    job.assert_rejects("dist/paxprove-windows.tar.gz", "", "the package has no `bin/paxprove`");

    // The library of an earlier package is not used.
    assert_eq!(job.run_step("unpack", &[("package", TARBALL)]), Ok(()));
    job.assert_rejects("dist/paxprove-no-library.tar.gz", "", "the package's program does not start");
}
