//! The options of the Java virtual machine that matter to the tools: the class path, properties and memory.

use std::collections::BTreeMap;
use std::env;
use std::path::PathBuf;

use anyhow::{Context as _, Result};

/// The options that the next word belongs to.
const CLASS_PATH: [&str; 3] = ["-cp", "-classpath", "--class-path"];
const IGNORED_WITH_VALUE: [&str; 4] = ["-jar", "--add-opens", "--add-exports", "--add-modules"];
const IGNORED: [&str; 4] = ["-ea", "-da", "-server", "-client"];

#[derive(Clone, Default)]
pub(crate) struct JvmOptions {
    /// The folders of the property `TLA-Library`, and those of the class path.
    pub(crate) libraries: Vec<PathBuf>,
    pub(crate) class_path: Vec<PathBuf>,
    pub(crate) properties: BTreeMap<String, String>,
    pub(crate) memory_mb: Option<u64>,
}

impl JvmOptions {
    /// Reads the environment as Java does, and then the words. Returns those that are no options of Java too.
    pub(super) fn extract(words: &[String]) -> Result<(Self, Vec<String>)> {
        let variable = |name| env::var(name).unwrap_or_default();
        let mut options = Self { class_path: folders(&variable("CLASSPATH")), ..Self::default() };
        for name in ["JAVA_TOOL_OPTIONS", "JDK_JAVA_OPTIONS"] {
            options.read(variable(name).split_whitespace()).context(name)?;
        }

        let others = options.read(words.iter().map(String::as_str))?;
        Ok((options, others))
    }

    fn read<'w>(&mut self, mut words: impl Iterator<Item = &'w str>) -> Result<Vec<String>> {
        let mut others = Vec::new();
        while let Some(word) = words.next() {
            if takes_value(word) {
                let value = words.next().with_context(|| format!("{word} needs a value."))?;
                if CLASS_PATH.contains(&word) {
                    self.class_path = folders(value);
                }
            } else if let Some(list) = word.strip_prefix("--class-path=") {
                self.class_path = folders(list);
            } else if let Some(size) = word.strip_prefix("-Xmx") {
                self.memory_mb =
                    Some(megabytes(&size.to_lowercase()).with_context(|| format!("{word} is no size."))?);
            } else if let Some(property) = word.strip_prefix("-D").filter(|it| it.contains(['.', '='])) {
                let (name, value) = property.split_once('=').unwrap_or((property, ""));
                self.properties.insert(name.to_owned(), value.to_owned());
                if name == "TLA-Library" {
                    self.libraries.extend(folders(value));
                }
            } else if !IGNORED.contains(&word) && !word.starts_with("-X") {
                others.push(word.to_owned());
            }
        }
        Ok(others)
    }
}

pub(super) fn takes_value(option: &str) -> bool {
    CLASS_PATH.contains(&option) || IGNORED_WITH_VALUE.contains(&option)
}

fn folders(list: &str) -> Vec<PathBuf> {
    env::split_paths(list).filter(|it| it.is_dir()).collect()
}

/// A size as Java takes it, in lower case.
fn megabytes(size: &str) -> Option<u64> {
    let units = [('k', 10), ('m', 20), ('g', 30), ('t', 40)];
    let scaled = units.into_iter().find_map(|(unit, shift)| Some((size.strip_suffix(unit)?, shift)));
    let (number, shift) = scaled.unwrap_or((size, 0));
    Some(number.parse::<u64>().ok()?.checked_mul(1 << shift)? >> 20)
}
