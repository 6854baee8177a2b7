//! Tests of where the prebuilt Z3 is installed, and of the platforms that are refused. None uses the network.

use std::path::{Path, PathBuf};
use std::process::{Command, Output};
use std::time::Duration;
use std::{env, fs};

/// Runs `fetch_z3.py` on the folders `data` and `cache` of `home`, with downloads disabled.
fn fetch(home: &Path, system: &str, machine: &str) -> Output {
    Command::new("python3")
        .arg(Path::new(env!("CARGO_MANIFEST_DIR")).join("fetch_z3.py"))
        .arg(home.join("data"))
        .args([system, machine])
        .arg(home.join("cache"))
        .env("PAXPROVE_Z3_WHEEL", home.join("missing.whl"))
        .output()
        .expect("python3 starts")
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
fn a_cached_download_is_reused_and_outlives_the_cache() {
    let home = tempfile::tempdir().unwrap();
    let cache = home.path().join("cache");
    fs::create_dir(&cache).unwrap();
    fs::write(cache.join("libz3.so"), "library").unwrap();
    let output = fetch(home.path(), "linux", "x86_64");
    assert!(output.status.success(), "{output:?}");
    assert!(cache.join("libz3.so").is_file(), "older programs load the original");
    fs::remove_dir_all(&cache).unwrap();
    for name in ["libz3.so", "libz3.so.4.16"] {
        assert_eq!(fs::read_to_string(home.path().join("data").join(name)).unwrap(), "library");
    }
}

/// Installs a DLL with these bytes, and returns the home.
fn install_dll(bytes: &str) -> tempfile::TempDir {
    let home = tempfile::tempdir().expect("a folder");
    fs::create_dir(home.path().join("cache")).expect("a folder");
    fs::write(home.path().join("cache/libz3.dll"), bytes).expect("a file");

    let output = fetch(home.path(), "windows", "x86_64");
    assert!(output.status.success(), "{output:?}");
    home
}

#[test]
fn the_functions_of_a_dll_are_listed() {
    let home = install_dll("\0Z3_mk_and\0Z3_mk_or\0Z3_mk_not failed\0");
    let exports = fs::read_to_string(home.path().join("data/libz3.def")).unwrap();

    assert_eq!(exports, "LIBRARY libz3.dll\nEXPORTS\nZ3_mk_and\nZ3_mk_or\n");
}

/// Otherwise Cargo takes it for changed, and the next command builds half of the program again.
#[test]
fn a_library_is_older_than_the_build_that_installs_it() {
    let home = install_dll("library");
    let modified = fs::metadata(home.path().join("data/libz3.dll")).unwrap().modified().unwrap();

    assert!(modified.elapsed().unwrap() > Duration::from_secs(100_000));
}

#[test]
fn a_platform_without_a_library_is_refused() {
    let home = tempfile::tempdir().unwrap();
    let output = fetch(home.path(), "macos", "x86_64");
    assert!(!output.status.success());
    assert_eq!(String::from_utf8_lossy(&output.stderr), "there is no prebuilt Z3 for macos on x86_64\n");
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
