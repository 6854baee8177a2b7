//! Tests of where the prebuilt Z3 is installed, and of the platforms that are refused. None uses the network.

use std::path::{Path, PathBuf};
use std::process::{Command, Output};
use std::time::Duration;
use std::{env, fs};

/// Writes a wheel and a source archive whose only file has the given text, and runs `fetch_z3.py` with their hashes in
/// place of the real ones.
const FETCH: &str = r#"
import hashlib, io, os, pathlib, sys, tarfile, zipfile, fetch_z3
text = sys.stdin.buffer.read()
wheel, source = os.environ["PAXPROVE_Z3_WHEEL"], os.environ["PAXPROVE_Z3_SOURCE"]
with zipfile.ZipFile(wheel, "w") as archive:
    for name in ["libz3.so", "libz3.dll"]:
        archive.writestr(f"z3/lib/{name}", text)
with tarfile.open(source, "w:gz") as archive:
    member = tarfile.TarInfo(f"z3_solver-{fetch_z3.VERSION}/core/CMakeLists.txt")
    member.size = len(text)
    archive.addfile(member, io.BytesIO(text))
digest = lambda path: hashlib.sha256(pathlib.Path(path).read_bytes()).hexdigest()
if text != b"forged":
    fetch_z3.WHEELS = {key: (tag, digest(wheel), name) for key, (tag, _, name) in fetch_z3.WHEELS.items()}
    fetch_z3.SOURCE_HASH = digest(source)
fetch_z3.main()
"#;

/// Fetches into the folder `data` of a new home.
fn fetch(what: &[&str], text: &str) -> (tempfile::TempDir, Output) {
    let home = tempfile::tempdir().expect("a folder");
    fs::write(home.path().join("text"), text).expect("a file");
    let output = Command::new("python3")
        .args(["-B", "-c", FETCH])
        .arg(home.path().join("data"))
        .args(what)
        .env("PAXPROVE_Z3_WHEEL", home.path().join("z3.whl"))
        .env("PAXPROVE_Z3_SOURCE", home.path().join("z3.tar.gz"))
        .current_dir(env!("CARGO_MANIFEST_DIR"))
        .stdin(fs::File::open(home.path().join("text")).expect("a file"))
        .output()
        .expect("python3 starts");
    (home, output)
}

/// Like [`fetch`], which must succeed.
fn install(what: &[&str], text: &str) -> tempfile::TempDir {
    let (home, output) = fetch(what, text);
    assert!(output.status.success(), "{output:?}");
    home
}

#[test]
fn z3_is_not_loaded_from_the_cache_folder() {
    if solver::z3::LINKED != "prebuilt" {
        return;
    }
    // Without Cargo's library path, only the run path counts, as for an installed program.
    let program = env::current_exe().unwrap();
    let output = Command::new("ldd").arg(program).env_remove("LD_LIBRARY_PATH").output().unwrap();
    let libraries = String::from_utf8(output.stdout).unwrap();
    let line = libraries.lines().find(|line| line.contains("libz3")).unwrap();
    let library = Path::new(line.split_once("=> ").unwrap().1.rsplit_once(" (0x").expect(line).0);
    let home_cache = env::var_os("HOME").map(|home| Path::new(&home).join(".cache"));
    let caches = env::var_os("XDG_CACHE_HOME").map(PathBuf::from).into_iter().chain(home_cache);
    for cache in caches {
        assert!(!library.starts_with(cache.join("paxprove")), "{line}");
    }
}

#[test]
fn a_library_is_installed_for_the_linker_and_the_loader() {
    let home = install(&["linux", "x86_64"], "library");
    for name in ["libz3.so", "libz3.so.5.5"] {
        assert_eq!(fs::read_to_string(home.path().join("data").join(name)).unwrap(), "library");
    }
}

#[test]
fn the_source_is_unpacked() {
    let home = install(&["source"], "project(Z3)");
    assert_eq!(fs::read_to_string(home.path().join("data/CMakeLists.txt")).unwrap(), "project(Z3)");
}

#[test]
fn a_file_with_another_hash_is_refused() {
    for (what, file) in [(&["linux", "x86_64"][..], "libz3.so"), (&["source"], "CMakeLists.txt")] {
        let (home, output) = fetch(what, "forged");
        assert!(String::from_utf8_lossy(&output.stderr).contains(" has sha256 "), "{output:?}");
        assert!(!output.status.success() && !home.path().join("data").join(file).exists());
    }
}

#[test]
fn the_functions_of_a_dll_are_listed() {
    let home = install(&["windows", "x86_64"], "\0Z3_mk_and\0Z3_mk_or\0Z3_mk_not failed\0");
    let exports = fs::read_to_string(home.path().join("data/libz3.def")).unwrap();

    assert_eq!(exports, "LIBRARY libz3.dll\nEXPORTS\nZ3_mk_and\nZ3_mk_or\n");
}

/// Otherwise Cargo takes it for changed, and the next command builds half of the program again.
#[test]
fn a_library_is_older_than_the_build_that_installs_it() {
    let home = install(&["windows", "x86_64"], "library");
    let modified = fs::metadata(home.path().join("data/libz3.dll")).unwrap().modified().unwrap();

    assert!(modified.elapsed().unwrap() > Duration::from_secs(100_000));
}

#[test]
fn a_platform_without_a_library_is_refused() {
    let (_, output) = fetch(&["freebsd", "x86_64"], "library");
    let error = String::from_utf8_lossy(&output.stderr);
    assert!(
        !output.status.success() && error.ends_with("there is no prebuilt Z3 for freebsd on x86_64\n"),
        "{error}"
    );
}

#[test]
fn a_password_follows_a_redirect_on_the_same_server_only() {
    let program = r#"
import sys, urllib.request, fetch_z3
request = urllib.request.Request("https://index.invalid/simple", headers={"Authorization": "secret"})
for target in sys.argv[1:]:
    print(fetch_z3.Redirects().redirect_request(request, None, 302, "", {}, target).has_header("Authorization"))
"#;
    let targets = [
        "https://index.invalid/z3",
        "https://other.invalid/",
        "http://index.invalid/",
        "https://index.invalid:8443/",
    ];
    let output = Command::new("python3")
        .args(["-B", "-c", program])
        .args(targets)
        .current_dir(env!("CARGO_MANIFEST_DIR"))
        .output()
        .unwrap();

    assert_eq!(String::from_utf8_lossy(&output.stdout), "True\nFalse\nFalse\nFalse\n", "{output:?}");
}
