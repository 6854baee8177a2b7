//! Tests of the shared cache, backed by a directory, an unresponsive server, or a mock S3 server.

use std::io::{Read as _, Write as _};
use std::net::{TcpListener, TcpStream};
use std::process::{Child, Command, Stdio};
use std::time::{Duration, Instant};

use cache::entry::{Answer, Entry};
use cache::folder::CacheFolder;
use engine::saved::SavedRun;

use super::{Fixture, RunOutput, SOUND, mask_times};
use crate::program::python_with;

/// Returns the arguments for a user with the local cache `name` and the shared cache `shared`.
fn user_args<'a>(name: &'a str, shared: &'a str, more: &[&'a str]) -> Vec<&'a str> {
    ["--cache-dir", name, "--shared-cache", shared].iter().chain(more).copied().collect()
}

const READ_WRITE: [&str; 2] = ["--shared-cache-mode", "rw"];

impl Fixture {
    fn shared_cache(&self) -> (CacheFolder, String) {
        let path = self.folder.join("shared");
        (CacheFolder::new(&path), path.display().to_string())
    }

    fn local_cache(&self, name: &str) -> CacheFolder {
        CacheFolder::new(&self.folder.join(name))
    }
}

impl RunOutput {
    /// Returns the numbers of shared results that were fetched, verified and uploaded.
    fn shared_counts(&self) -> [usize; 3] {
        let line = self.err.lines().find_map(|line| line.strip_prefix("shared cache: ")).expect("counts");
        let numbers: Vec<usize> = line.split([' ', ',']).filter_map(|word| word.parse().ok()).collect();
        numbers.try_into().expect("three counts")
    }
}

#[test]
fn one_user_reuses_the_results_of_another() {
    let fixture = Fixture::new("shared-two");
    let (shared, url) = fixture.shared_cache();
    let first = fixture.prove(&user_args("one", &url, &READ_WRITE));
    let (_, solved) = first.counts();
    assert_eq!((first.code, first.shared_counts()), (0, [0, 0, solved]));
    assert_eq!(shared.contents().n_answers, solved);
    let second = fixture.prove(&user_args("two", &format!("file://{url}"), &[]));
    assert_eq!(
        (second.code, second.counts(), second.shared_counts()[0]),
        (0, (solved, 0), solved),
        "{second:?}"
    );
    assert!(second.shared_counts()[1] >= 1, "at least one result should be verified: {second:?}");
    assert_eq!(mask_times(&second.out), mask_times(&first.out));
    assert_eq!(fixture.local_cache("two").contents().n_answers, solved, "fetched results are cached locally");
    let third = fixture.prove(&["--cache-dir", "two"]);
    assert_eq!((third.code, third.counts()), (0, (solved, 0)));
    assert_eq!(mask_times(&third.out), mask_times(&first.out));
}

#[test]
fn read_only_modes_write_nothing() {
    let fixture = Fixture::new("shared-read");
    let (shared, url) = fixture.shared_cache();
    std::fs::create_dir_all(&url).expect("a folder");
    let run = fixture.prove(&user_args("one", &url, &[]));
    assert_eq!((run.code, run.shared_counts()), (0, [0, 0, 0]), "{run:?}");
    assert_eq!(shared.contents().n_answers, 0);
    fixture.prove(&user_args("one", &url, &["--shared-cache-mode", "rw", "--seed", "1", "--cache", "read"]));
    assert_eq!(shared.contents().n_answers, 0, "`--cache read` writes to neither cache");
    let filled = fixture.prove(&user_args("one", &url, &["--shared-cache-mode", "rw", "--seed", "1"]));
    assert_eq!(filled.shared_counts()[2], shared.contents().n_answers);
    let run = fixture.prove(&user_args("two", &url, &["--cache", "read", "--seed", "1"]));
    assert_eq!(run.counts().1, 0, "{run:?}");
    assert_eq!(fixture.local_cache("two").contents().n_answers, 0);
}

#[test]
fn corrupt_entries_are_ignored_and_reported() {
    let fixture = Fixture::new("shared-damage");
    let (shared, url) = fixture.shared_cache();
    let (_, solved) = fixture.prove(&user_args("one", &url, &READ_WRITE)).counts();
    let files = super::files(&shared);
    std::fs::write(&files[0], b"nonsense").expect("a file");
    std::fs::copy(&files[2], &files[1]).expect("a file");
    let run = fixture.prove(&user_args("two", &url, &[]));
    assert_eq!((run.code, run.counts(), run.shared_counts()[0]), (0, (solved - 2, 2), solved - 2), "{run:?}");
    assert!(run.err.contains("warning: ignored corrupt cache entries (2)"), "{run:?}");
    let repaired = fixture.prove(&user_args("three", &url, &READ_WRITE));
    assert_eq!((repaired.code, repaired.shared_counts()[2]), (0, 2), "{repaired:?}");
    let run = fixture.prove(&user_args("four", &url, &[]));
    assert_eq!((run.code, run.counts()), (0, (solved, 0)), "{run:?}");
}

/// Fills the shared cache with forged entries that mark every query of a module as proved, although one of
/// its lemmas is false.
fn forge_proofs(fixture: &Fixture, shared: &CacheFolder) {
    fixture.write_module(&SOUND.replace("N + 1 > 5", "N + 1 > 500"));
    let run = fixture.prove(&["--save", "run", "--cache", "off"]);
    assert_ne!(run.code, 0, "{run:?}");
    let saved = SavedRun::read(&fixture.folder.join("run")).expect("a run");
    let is_failure = |entry: &&Entry| !entry.is_proved();
    assert!(saved.answers.iter().any(|entry| is_failure(&entry)));
    for entry in saved.answers {
        shared
            .store_entry(&Entry { answer: Answer::Proved { core: vec![0] }, ..entry })
            .expect("a writable cache");
    }
}

#[test]
fn verification_detects_a_forged_result() {
    let fixture = Fixture::new("shared-forged");
    let (shared, url) = fixture.shared_cache();
    forge_proofs(&fixture, &shared);
    let n_before = shared.contents();
    let all = [
        "--shared-cache-sample",
        "100",
        "--bug-dir",
        "bugs",
        "--save",
        "forged",
        "--shared-cache-mode",
        "rw",
    ];
    let run = fixture.prove(&user_args("one", &url, &all));
    assert_eq!(run.code, 70, "{run:?}");
    assert!(
        run.out.contains("the shared cache reports it as proved, but the solver reports it as not proved"),
        "{run:?}"
    );
    assert_eq!(fixture.local_cache("one").contents().n_answers, 0, "nothing should be cached");
    assert!(!fixture.folder.join("forged").exists(), "the run should not be saved");
    assert_eq!(shared.contents(), n_before, "nothing should be uploaded");
}

#[test]
fn fetched_results_are_still_verified_in_later_runs() {
    let fixture = Fixture::new("shared-later");
    let (shared, url) = fixture.shared_cache();
    forge_proofs(&fixture, &shared);
    // Simulate entries that were fetched earlier but never sampled for verification.
    for entry in shared.entries().flatten() {
        fixture
            .local_cache("one")
            .store_entry(&Entry { is_shared: true, ..entry })
            .expect("a writable cache");
    }
    let all = ["--cache-dir", "one", "--shared-cache-sample", "100", "--bug-dir", "bugs"];
    let run = fixture.prove(&all);
    assert_eq!(run.code, 70, "{run:?}");
    let left: Vec<Entry> =
        fixture.local_cache("one").entries().collect::<Result<_, _>>().expect("valid entries");
    assert!(left.iter().all(|entry| !entry.is_shared), "only verified results should remain: {left:?}");
    let run = fixture.prove(&["--cache-dir", "one"]);
    assert!(![0, 70].contains(&run.code), "{run:?}");
    let _ = url;
}

#[test]
fn results_from_core_hints_are_not_shared() {
    let fixture = Fixture::new("shared-core");
    let (shared, url) = fixture.shared_cache();
    fixture.prove(&["--cache-dir", "one"]);
    fixture.write_module(&SOUND.replace("N > 10", "N > 11"));
    let run = fixture.prove(&user_args("one", &url, &READ_WRITE));
    assert_eq!(run.code, 0, "{run:?}");
    let all: Vec<Entry> = shared.entries().collect::<Result<_, _>>().expect("valid entries");
    assert!(!all.is_empty() && all.iter().all(|entry| !entry.had_hint), "{all:?}");
    for entry in all {
        shared.store_entry(&Entry { had_hint: true, ..entry }).expect("a writable cache");
    }
    assert_eq!(fixture.prove(&user_args("two", &url, &[])).shared_counts()[0], 0);
}

#[test]
fn enforce_mode_and_invalid_locations_are_rejected() {
    let fixture = Fixture::new("shared-enforce");
    let (_, url) = fixture.shared_cache();
    let run = fixture.prove(&user_args("one", &url, &["--cache", "enforce"]));
    assert!(run.code == 2 && run.err.contains("remove `--shared-cache`"), "{run:?}");
    let run = fixture.prove(&user_args("one", "ftp://somewhere", &[]));
    assert!(run.code == 2 && run.err.contains("is not a valid location for a shared cache"), "{run:?}");
    assert_eq!(fixture.prove(&user_args("one", "ftp://somewhere", &["--cache", "off"])).code, 0);
    assert_eq!(fixture.prove(&user_args("one", "", &[])).code, 0, "an empty location means no shared cache");
}

/// Proves the module with the local cache `name` and an S3 shared cache on a loopback port.
fn prove_with_s3(fixture: &Fixture, port: u16, name: &str, more: &[&str]) -> RunOutput {
    let args = user_args(name, "s3://answers/team", more);
    let mut command = fixture.command(&["Example.pax", "-v", "--search", "1"]);
    command.args(args).env("AWS_ENDPOINT_URL", format!("http://127.0.0.1:{port}"));
    command.env("AWS_ACCESS_KEY_ID", "test").env("AWS_SECRET_ACCESS_KEY", "test");
    RunOutput::from_output(&command.output().expect("the program runs"))
}

#[test]
fn an_unavailable_server_causes_only_a_warning() {
    let fixture = Fixture::new("shared-away");
    let listener = TcpListener::bind("127.0.0.1:0").expect("a port");
    let port = listener.local_addr().expect("a port").port();
    // The listener accepts connections but never responds.
    let run = prove_with_s3(&fixture, port, "one", &READ_WRITE);
    assert_eq!((run.code, run.shared_counts()), (0, [0, 0, 0]), "{run:?}");
    assert!(
        run.err.contains("warning: the shared cache `s3://answers/team` failed (3) and is disabled"),
        "{run:?}"
    );
    drop(listener);
    let run = prove_with_s3(&fixture, port, "two", &[]);
    assert_eq!((run.code, run.shared_counts()), (0, [0, 0, 0]), "{run:?}");
    assert!(run.err.contains("is disabled for this run"), "{run:?}");
}

/// A mock S3 server from the Python package `moto`.
struct MockS3Server {
    child: Child,
    port: u16,
}

impl Drop for MockS3Server {
    fn drop(&mut self) {
        let _ = self.child.kill();
        let _ = self.child.wait();
    }
}

/// Sends an empty HTTP `PUT` request and returns whether it succeeded.
fn http_put(port: u16, path: &str) -> bool {
    let Ok(mut stream) = TcpStream::connect(("127.0.0.1", port)) else { return false };
    let text =
        format!("PUT {path} HTTP/1.1\r\nHost: 127.0.0.1\r\nContent-Length: 0\r\nConnection: close\r\n\r\n");
    let mut response = String::new();
    stream.write_all(text.as_bytes()).and_then(|()| stream.read_to_string(&mut response)).is_ok()
        && response.starts_with("HTTP/1.1 200")
}

/// The Python packages of the server.
const MOTO: [&str; 3] = ["moto[s3]==5.2.7", "flask==3.*", "flask-cors==6.*"];

/// Starts the server on a loopback port, and creates a bucket.
fn start_server() -> MockS3Server {
    let mut command = Command::new(python_with("moto", &MOTO));
    let port = TcpListener::bind("127.0.0.1:0").and_then(|it| it.local_addr()).expect("a free port").port();
    command.args(["-m", "moto.server", "-H", "127.0.0.1", "-p", &port.to_string()]);
    let child = command.stdout(Stdio::null()).stderr(Stdio::null()).stdin(Stdio::null()).spawn();
    let mut server = MockS3Server { child: child.expect("the server starts"), port };

    let start = Instant::now();
    while !http_put(port, "/answers") {
        assert!(server.child.try_wait().expect("a process").is_none(), "{command:?} has exited");
        assert!(start.elapsed() < Duration::from_secs(600), "the server did not start");
        std::thread::sleep(Duration::from_millis(200));
    }
    server
}

#[test]
#[ignore = "ci: needs an S3 server, which it installs with pip"]
fn results_are_shared_through_s3() {
    let server = start_server();
    let fixture = Fixture::new("shared-server");
    let first = prove_with_s3(&fixture, server.port, "one", &READ_WRITE);
    let (_, solved) = first.counts();
    assert_eq!((first.code, first.shared_counts()), (0, [0, 0, solved]), "{first:?}");
    let second = prove_with_s3(&fixture, server.port, "two", &[]);
    assert_eq!(
        (second.code, second.counts(), second.shared_counts()[0]),
        (0, (solved, 0), solved),
        "{second:?}"
    );
    assert_eq!(mask_times(&second.out), mask_times(&first.out));
}
