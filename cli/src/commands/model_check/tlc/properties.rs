//! The Java properties of TLC. Each is honored, cannot change the result, or is named in a warning.

use anyhow::{Context as _, Result};

use crate::java_tools::jvm_options::JvmOptions;

/// The packages of the tools.
const PACKAGES: [&str; 4] = ["tlc2.", "tla2sany.", "pcal.", "util."];
/// The beginnings of the properties that only tune TLC, or enable what is always enabled here.
const IGNORED: [&str; 8] = [
    "tlc2.TLC.ide",
    "tlc2.TLC.progressInterval",
    "tlc2.tool.ModelChecker.BAQueue",
    "tlc2.tool.fp.",
    "tlc2.tool.impl.Tool.cdot",
    "tlc2.tool.queue.DiskStateQueue.",
    "tlc2.value.Values.width",
    "util.ExecutionStatisticsCollector.",
];
const BREADTH_FIRST_QUEUES: [&str; 3] = ["DiskByteArrayQueue", "DiskStateQueue", "MemStateQueue"];

#[derive(Default)]
pub(super) struct Properties {
    pub(super) stop_after_seconds: Option<u32>,
    pub(super) is_depth_first: bool,
    pub(super) samples_steps: bool,
    pub(super) ignores_symmetry: bool,
}

impl Properties {
    pub(super) fn read(options: &JvmOptions, warnings: &mut Vec<String>) -> Result<Self> {
        let mut known = Self::default();
        for (name, value) in &options.properties {
            let begins_with = |prefixes: &[&str]| prefixes.iter().any(|it| name.starts_with(it));
            let is_true = value.eq_ignore_ascii_case("true");
            match name.as_str() {
                "tlc2.TLC.stopAfter" => {
                    let seconds: i64 =
                        value.parse().with_context(|| format!("-D{name} needs a number of seconds"))?;
                    known.stop_after_seconds = u32::try_from(seconds).ok().filter(|it| *it > 0);
                }
                "tlc2.tool.queue.IStateQueue" if value == "StateDeque" => known.is_depth_first = true,
                "tlc2.tool.queue.IStateQueue" if BREADTH_FIRST_QUEUES.contains(&value.as_str()) => {}
                "tlc2.tool.impl.Tool.probabilistic" => known.samples_steps = is_true,
                "tlc2.tool.impl.ModelConfig.nosymmetry" => known.ignores_symmetry = is_true,
                _ if begins_with(&IGNORED) || !begins_with(&PACKAGES) => {}
                _ => {
                    warnings.push(format!("The property -D{name}={value} is not supported, and is ignored."));
                }
            }
        }
        Ok(known)
    }
}
