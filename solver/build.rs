//! Finds Z3 and tells Cargo how to link it.
//!
//! There are three methods, and the error message of each names the other two: the prebuilt library of the
//! pinned version (the default), a static build from source (`vendored`), or the library that pkg-config
//! finds (`system-z3`). The prebuilt library is stored in the user's data folder. A program installed by
//! `cargo install` loads it from there on every start, so it must outlive `target/` and the user's cache.

use std::env;
use std::ffi::OsStr;
use std::fs;
use std::path::{Path, PathBuf};
use std::process::Command;

/// The version that proofs and costs are pinned to.
const PINNED: &str = "5.5.0";
const PYTHON: &str = if cfg!(windows) { "python" } else { "python3" };

fn main() {
    println!("cargo::rerun-if-changed=build.rs");
    println!("cargo::rerun-if-changed=fetch_z3.py");
    println!("cargo::rustc-env=PAXPROVE_Z3_PINNED={PINNED}");
    match encoding() {
        Ok(hash) => println!("cargo::rustc-env=PAXPROVE_ENCODING={hash}"),
        Err(error) => println!("cargo::error=the sources of the encoding cannot be read: {error}"),
    }
    let vendored = env::var_os("CARGO_FEATURE_VENDORED").is_some();
    let system = env::var_os("CARGO_FEATURE_SYSTEM_Z3").is_some();
    let (method, linked) = match (vendored, system) {
        (false, false) => ("prebuilt", link_prebuilt()),
        (true, false) => ("vendored", link_vendored()),
        (false, true) => ("system", link_system()),
        (true, true) => {
            ("none", Err("the features `vendored` and `system-z3` exclude each other".to_owned()))
        }
    };
    println!("cargo::rustc-env=PAXPROVE_Z3_WAY={method}");
    if let Err(problem) = linked {
        fail(&problem);
    }
}

/// A hash of the sources that translate verification conditions to Z3 terms. It is part of each cache key,
/// because cached results are valid for one encoding only.
fn encoding() -> std::io::Result<String> {
    let mut files = vec![PathBuf::from("src/z3.rs")];
    for entry in fs::read_dir("src/z3")? {
        files.push(entry?.path());
    }
    files.sort();
    let mut hasher = blake3::Hasher::new();
    for file in &files {
        println!("cargo::rerun-if-changed={}", file.display());
        let text = fs::read(file)?;
        hasher.update(&(text.len() as u64).to_le_bytes());
        hasher.update(&text);
    }
    println!("cargo::rerun-if-changed=src/z3");
    Ok(hasher.finalize().to_hex()[..16].to_owned())
}

/// Fails the build, reporting the problem and the other ways to obtain Z3.
fn fail(problem: &str) {
    let methods = [
        "the default: the prebuilt library out of the wheel `z3-solver` (needs python3 and the package index that pip \
         is configured for; offline, set PAXPROVE_Z3_WHEEL to the path of the wheel)",
        "--features vendored: Z3 built from source (needs python3, the same index, CMake 3.26, and GCC 13 or Clang 17; \
         takes long)",
        "--features system-z3: the library that pkg-config finds (needs that version or a later one)",
    ];
    println!("cargo::error=Z3 {PINNED} cannot be linked: {}", problem.replace('\n', " "));
    for method in methods {
        println!("cargo::error=a way to get Z3 is {method}");
    }
}

/// Links the prebuilt library, installing it in the data folder first if it is missing.
fn link_prebuilt() -> Result<(), String> {
    for name in ["PAXPROVE_Z3_WHEEL", "PAXPROVE_CHECK_ONLY", "XDG_DATA_HOME", "LOCALAPPDATA", "HOME"] {
        println!("cargo::rerun-if-env-changed={name}");
    }
    // A type check for another system links nothing, and lacks the tools that prepare the library.
    if env::var_os("PAXPROVE_CHECK_ONLY").is_some() {
        return Ok(());
    }

    let system = env::var("CARGO_CFG_TARGET_OS").map_err(|error| error.to_string())?;
    let machine = env::var("CARGO_CFG_TARGET_ARCH").map_err(|error| error.to_string())?;
    let library = match system.as_str() {
        "macos" => "libz3.dylib",
        "windows" => "libz3.dll",
        _ => "libz3.so",
    };
    if env::var("CARGO_CFG_TARGET_ENV").is_ok_and(|libc| libc == "musl") {
        return Err("the prebuilt library needs glibc, but the target uses musl".to_owned());
    }

    let subfolder = format!("paxprove/z3-{PINNED}/{system}-{machine}");
    let folder = data_folder()
        .ok_or("there is no home folder: set XDG_DATA_HOME to an absolute path")?
        .join(subfolder);
    if !folder.join(library).is_file() {
        fetch(&[folder.as_os_str(), system.as_ref(), machine.as_ref()])?;
    }
    println!("cargo::rerun-if-changed={}", folder.join(library).display());

    if system == "windows" {
        return link_dll(&folder, library);
    }
    link_folder(&folder)?;
    run_time_path(&folder);
    Ok(())
}

/// The user's data folder. Windows has one folder for all local data.
fn data_folder() -> Option<PathBuf> {
    let absolute = |name: &str| env::var_os(name).map(PathBuf::from).filter(|path| path.is_absolute());
    let usual = if cfg!(windows) {
        absolute("LOCALAPPDATA")
    } else {
        absolute("HOME").map(|it| it.join(".local/share"))
    };
    absolute("XDG_DATA_HOME").or(usual)
}

/// Runs the script that downloads Z3.
fn fetch(arguments: &[&OsStr]) -> Result<(), String> {
    let script = Path::new(&env::var_os("CARGO_MANIFEST_DIR").unwrap_or_default()).join("fetch_z3.py");
    let output = Command::new(PYTHON)
        .arg(script)
        .args(arguments)
        .output()
        .map_err(|error| format!("{PYTHON}, which fetches it, does not start: {error}"))?;
    if output.status.success() {
        Ok(())
    } else {
        Err(String::from_utf8_lossy(&output.stderr).trim().to_owned())
    }
}

/// Adds the library's folder to the linker's search path through a symlink in `OUT_DIR`, because Cargo puts
/// only folders below the target folder on the run-time library path of tests and `cargo run`.
fn link_folder(folder: &Path) -> Result<(), String> {
    let out = PathBuf::from(env::var_os("OUT_DIR").unwrap_or_default()).join("z3");
    if fs::symlink_metadata(&out).is_ok() {
        fs::remove_file(&out).map_err(|error| format!("{}: {error}", out.display()))?;
    }
    #[cfg(unix)]
    std::os::unix::fs::symlink(folder, &out).map_err(|error| format!("{}: {error}", out.display()))?;
    println!("cargo::rustc-link-search=native={}", out.display());
    Ok(())
}

/// Like [`link_folder`] for Windows, with a copy, since a symlink needs privileges there.
fn link_dll(folder: &Path, library: &str) -> Result<(), String> {
    let out = PathBuf::from(env::var_os("OUT_DIR").unwrap_or_default());
    fs::copy(folder.join(library), out.join(library))
        .map_err(|error| format!("{}: {error}", out.display()))?;
    println!("cargo::rustc-link-search=native={}", out.display());

    if cfg!(windows) && !env::split_paths(&env::var_os("PATH").unwrap_or_default()).any(|it| it == folder) {
        println!("cargo::warning=after `cargo install`, paxprove needs {} on the PATH", folder.display());
    }

    // The GNU linker reads the DLL itself.
    if env::var("CARGO_CFG_TARGET_ENV").is_ok_and(|it| it == "msvc") {
        write_import_library(&folder.join("libz3.def"), &out.join("libz3.lib"))?;
    }
    Ok(())
}

/// Writes the import library that Microsoft's linker needs, and that the wheel lacks.
fn write_import_library(exports: &Path, library: &Path) -> Result<(), String> {
    let output = find_msvc_tools::find("x86_64", "lib.exe")
        .ok_or("`lib.exe` is missing: install the C++ build tools of Visual Studio")?
        .args(["/NOLOGO", "/MACHINE:X64"])
        .args([format!("/DEF:{}", exports.display()), format!("/OUT:{}", library.display())])
        .output()
        .map_err(|error| format!("`lib.exe` does not start: {error}"))?;

    if output.status.success() {
        Ok(())
    } else {
        Err(format!("`lib.exe` failed: {}", String::from_utf8_lossy(&output.stdout).trim()))
    }
}

/// Sets the rpath of this package's binaries, and exports it to dependents as `DEP_PAXPROVE_Z3_LIBDIR`.
fn run_time_path(folder: &Path) {
    if env::var_os("CARGO_CFG_WINDOWS").is_some() {
        return;
    }

    println!("cargo::metadata=LIBDIR={}", folder.display());
    println!("cargo::rustc-link-arg=-Wl,-rpath,{}", folder.display());
}

/// Builds the pinned version from its source, and links it statically. The feature `vendored` of the bindings would
/// build whichever version their own crate of sources has.
fn link_vendored() -> Result<(), String> {
    println!("cargo::rerun-if-env-changed=PAXPROVE_Z3_SOURCE");
    check_compiler()?;
    let out = PathBuf::from(env::var_os("OUT_DIR").unwrap_or_default());
    let source = out.join("source");
    if !source.is_dir() {
        fetch(&[source.as_os_str(), "source".as_ref()])?;
    }

    #[cfg(feature = "vendored")]
    cmake::Config::new(&source)
        .profile("Release")
        .define("BUILD_SHARED_LIBS", "OFF")
        .define("CMAKE_INSTALL_LIBDIR", "lib")
        .define("Z3_BUILD_EXECUTABLE", "OFF")
        .define("Z3_BUILD_TEST_EXECUTABLES", "OFF")
        .define("Z3_ENABLE_EXAMPLE_TARGETS", "OFF")
        .define("Z3_INCLUDE_GIT_DESCRIBE", "OFF")
        .define("Z3_INCLUDE_GIT_HASH", "OFF")
        .build();

    println!("cargo::rustc-link-search=native={}", out.join("lib").display());
    if env::var("CARGO_CFG_TARGET_ENV").is_ok_and(|it| it == "msvc") {
        return Ok(());
    }
    // The bindings, which call the library, come after this package on the linker's command line.
    println!("cargo::rustc-link-lib=static:+whole-archive,-bundle=z3");
    // The workspace stops the bindings from linking the C++ library, which only a static Z3 needs.
    let is_macos = env::var("CARGO_CFG_TARGET_OS").is_ok_and(|system| system == "macos");
    println!("cargo::rustc-link-lib={}", if is_macos { "c++" } else { "stdc++" });
    Ok(())
}

/// Checks that Z3 can be built from source. The build would fail late, and not mention the alternatives.
fn check_compiler() -> Result<(), String> {
    println!("cargo::rerun-if-env-changed=CXX");
    let cmake = Command::new("cmake").arg("--version").output();
    if !cmake.is_ok_and(|output| output.status.success()) {
        return Err("CMake, which builds it from source, does not start".to_owned());
    }
    let compiler = env::var_os("CXX").unwrap_or_else(|| "c++".into());
    let program = PathBuf::from(env::var_os("OUT_DIR").unwrap_or_default()).join("format.cpp");
    fs::write(&program, "#include <format>\nint main() { return std::format(\"{}\", 1).size() != 1; }\n")
        .map_err(|error| format!("{}: {error}", program.display()))?;
    let output = Command::new(&compiler).args(["-std=c++20", "-fsyntax-only"]).arg(&program).output();
    if output.is_ok_and(|output| output.status.success()) {
        Ok(())
    } else {
        Err(format!("the compiler `{}` lacks C++20's <format>", compiler.display()))
    }
}

/// Links the library that pkg-config finds.
fn link_system() -> Result<(), String> {
    println!("cargo::rerun-if-env-changed=PKG_CONFIG_PATH");
    let version = pkg_config("--modversion")?;
    let numbers = |text: &str| text.split('.').map_while(|part| part.parse().ok()).collect::<Vec<u32>>();
    if numbers(&version) < numbers(PINNED) {
        return Err(format!("pkg-config finds the older version {version}"));
    }
    let folder = PathBuf::from(pkg_config("--variable=libdir")?);
    println!("cargo::rustc-link-search=native={}", folder.display());
    run_time_path(&folder);
    Ok(())
}

fn pkg_config(option: &str) -> Result<String, String> {
    let output = Command::new("pkg-config")
        .args([option, "z3"])
        .output()
        .map_err(|error| format!("pkg-config does not start: {error}"))?;
    if output.status.success() {
        Ok(String::from_utf8_lossy(&output.stdout).trim().to_owned())
    } else {
        Err(format!("pkg-config knows no z3: {}", String::from_utf8_lossy(&output.stderr).trim()))
    }
}
