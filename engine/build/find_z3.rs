//! Sets the run-time search path for the Z3 library: next to the executable, as in a release archive, or in
//! the directory where the `solver` crate stores it. Windows has no such path: it looks next to the executable,
//! and on the `PATH`.

use std::env;

#[allow(clippy::print_stdout, reason = "this is how a build script talks to Cargo")]
pub(crate) fn main() {
    println!("cargo::rerun-if-env-changed=DEP_PAXPROVE_Z3_LIBDIR");
    let Some(folder) = env::var_os("DEP_PAXPROVE_Z3_LIBDIR") else {
        return;
    };
    let executable_dir = if env::var("CARGO_CFG_TARGET_OS").is_ok_and(|system| system == "macos") {
        "@loader_path"
    } else {
        "$ORIGIN"
    };
    for path in
        [executable_dir.to_owned(), format!("{executable_dir}/../lib"), folder.to_string_lossy().into_owned()]
    {
        println!("cargo::rustc-link-arg=-Wl,-rpath,{path}");
    }
}
