//! Checks that the tests and `cargo install` reuse the build of the README's first command; see NOTE(one build).

use std::collections::BTreeMap;

use serde_json::Value;

use crate::{PROGRAM, Problem, cargo_messages};

/// Fails if the program has a crate in another variant than the tests, or than `cli` built alone.
pub(crate) fn check() -> Result<(), Problem> {
    let tests = cargo_messages(&["test", "--release", "--no-run"], &[])?;
    let installed = cargo_messages(&["build", "--release", "-p", "cli"], &[])?;
    let program = cargo_messages(&[&["build"], &PROGRAM[..]].concat(), &[])?;

    for (command, other) in [("cargo test", tests), ("cargo install", installed)] {
        let rebuilt = rebuilt_crates(&program, &other);
        if !rebuilt.is_empty() {
            return Err(format!(
                "`{command}` builds these crates again: {}\nsee NOTE(one build) in `cli/Cargo.toml`",
                rebuilt.join(", ")
            ));
        }
    }
    Ok(())
}

/// The libraries of one build that another lacks. The tests add features to `cli`, on which no crate depends.
fn rebuilt_crates<'m>(build: &'m [Value], other: &[Value]) -> Vec<&'m str> {
    let others = libraries(other);
    let mut own = libraries(build);
    own.retain(|file, name| *name != "cli" && !others.contains_key(file));
    own.into_values().collect()
}

/// The name of each library's crate, by its last file, whose name has a hash of the features and the dependencies.
fn libraries(messages: &[Value]) -> BTreeMap<&str, &str> {
    let is_library = |message: &&Value| message["target"]["kind"][0] == "lib";
    let files = messages.iter().filter(is_library).filter_map(|message| {
        Some((message["filenames"].as_array()?.last()?.as_str()?, message["target"]["name"].as_str()?))
    });
    files.collect()
}

#[cfg(test)]
mod tests {
    use serde_json::json;

    use super::*;

    fn library(name: &str, hash: u32) -> Value {
        json!({ "target": { "kind": ["lib"], "name": name }, "filenames": [format!("lib{name}-{hash}.rmeta")] })
    }

    #[test]
    fn a_library_in_another_variant_is_named() {
        let program = [library("lang", 1), library("engine", 2), library("cli", 3)];
        let tests = [library("lang", 1), library("engine", 4), library("cli", 5), library("insta", 6)];
        assert_eq!(rebuilt_crates(&program, &tests), ["engine"]);
    }
}
