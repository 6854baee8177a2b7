//! A family: the modules, the configuration and the probes that one seed generates, and their files.

use std::fs;
use std::path::Path;

use super::definition::ROOT_VARIABLES;
use super::enabled::expand_can;
use super::generator::Generator;
use super::module::{Module, render_module};
use super::scope::{Level, Scope};
use crate::Problem;

pub(super) const N_PROBES: usize = 16;

/// An expression whose value on the only step of the system is compared.
struct Probe {
    text: String,
    is_action: bool,
}

/// Modules that describe a system with one initial state and one step.
pub(super) struct Family {
    /// The modules that the root imports.
    imported: Vec<Module>,
    /// The lines of the root module, without the probes and the next-state action.
    root: Vec<String>,
    config: String,
    /// The configured value of the constant, as a formula.
    constant_equation: String,
    probes: Vec<Probe>,
    initial: String,
    step: String,
}

/// A file name and its contents.
pub(super) type File = (String, String);

impl Family {
    pub(super) fn generate(seed: u64) -> Self {
        let mut generator = Generator::new(seed);
        let has_sequences = generator.random.one_in(4);
        let library = generator.library(has_sequences);

        let mut imported = vec![library.clone()];
        if generator.random.one_in(2) {
            imported.push(generator.constant_module("Pure"));
        }
        imported.push(generator.variable_module("Leaf", &library));
        if !generator.random.one_in(3) {
            imported.push(generator.variable_module("Middle", &library));
        }
        let base = generator.base(&library);
        let root = generator.root(&base, &library);

        let probes = (0..N_PROBES).map(|_| generate_probe(&mut generator, &root.scope)).collect();
        let bindings = generator.bindings(&root, &base, &imported);
        imported.push(base);

        // The last variable is unchanged, so that `UNCHANGED` is not always false.
        let [x, y, z] = ROOT_VARIABLES;
        let [x_now, y_now, z_now, x_next, y_next] =
            [0, 4, 8, 6, 2].map(|least| least + generator.random.below(2));
        Self {
            imported,
            constant_equation: bindings.constant_equation(),
            root: [root.lines, bindings.definitions].concat(),
            config: format!(
                "INIT Init\nNEXT Next\nCHECK_DEADLOCK FALSE\nCONSTANTS\n  {}\n",
                bindings.lines.join("\n  ")
            ),
            probes,
            initial: format!("{x} = {x_now} /\\ {y} = {y_now} /\\ {z} = {z_now}"),
            step: format!("{x}' = {x_next} /\\ {y}' = {y_next} /\\ {z}' = {z_now}"),
        }
    }

    /// The files of a root module whose step prints the values of these probes.
    pub(super) fn model_files(&self, name: &str, probes: &[usize]) -> Vec<File> {
        let mut next = format!("Next ==\n  /\\ Init /\\ {}", self.step);
        for index in probes {
            next = format!("{next}\n  /\\ PrintT(<<\"probe\", {index}, Probe{index}>>)");
        }
        self.files(name, probes, vec![next])
            .into_iter()
            .map(|(name, text)| (name, expand_can(&text)))
            .collect()
    }

    /// The files for TLC, whose root module is `Model`.
    pub(super) fn tlc_files(&self) -> Vec<File> {
        let all: Vec<usize> = (0..N_PROBES).collect();
        self.model_files("Model", &all)
    }

    /// The files of a root module with a theorem for each of these probes, which states that the probe has
    /// its value in `values` or, if `is_true` is false, that it has not.
    pub(super) fn theorem_files(
        &self,
        name: &str,
        probes: &[usize],
        values: &[String],
        is_true: bool,
    ) -> Vec<File> {
        // Each proof cites only the value of the constant. Otherwise a false theorem would follow from an
        // earlier one, and its verdict would be `blocked` even if it has a proof of its own.
        let mut lines = vec![
            format!("Next == Init /\\ {}", self.step),
            format!("ASSUME Configured == {}", self.constant_equation),
        ];
        for &index in probes {
            let conclusion = match (values[index].as_str(), is_true) {
                ("TRUE", true) | ("FALSE", false) => format!("Probe{index}"),
                ("TRUE", false) | ("FALSE", true) => format!("~Probe{index}"),
                (value, true) => format!("Probe{index} = {value}"),
                (value, false) => format!("Probe{index} # {value}"),
            };
            let step =
                if self.probes[index].is_action { format!(" /\\ {}", self.step) } else { String::new() };
            let statement = format!("{}{step} => {conclusion}", self.initial);
            lines.push(format!("THEOREM Theorem{index} == {statement} BY ONLY Configured"));
        }
        self.files(name, probes, lines)
    }

    fn files(&self, name: &str, probes: &[usize], last_lines: Vec<String>) -> Vec<File> {
        let mut lines = self.root.clone();
        lines.extend(probes.iter().map(|index| format!("Probe{index} == {}", self.probes[*index].text)));
        lines.push(format!("Init == {}", self.initial));
        lines.extend(last_lines);

        let mut files = Vec::new();
        for module in &self.imported {
            files.push((format!("{}.tla", module.interface.name), module.text()));
        }
        files.push((format!("{name}.tla"), render_module(name, &lines)));
        files.push((format!("{name}.cfg"), self.config.clone()));
        files
    }

    /// A hash (64-bit FNV-1a) of the text that TLC reads.
    pub(super) fn hash(&self) -> String {
        let mut hash: u64 = 0xcbf2_9ce4_8422_2325;
        for (_, text) in self.tlc_files() {
            for byte in text.bytes() {
                hash = (hash ^ u64::from(byte)).wrapping_mul(0x0100_0000_01b3);
            }
        }
        format!("{hash:016x}")
    }
}

fn generate_probe(generator: &mut Generator, root: &Scope) -> Probe {
    generator.cost = 0;
    let is_action = !generator.random.one_in(3);
    let level = if is_action { Level::Action } else { Level::State };
    let scope = Scope { level, allows_enabled: generator.random.one_in(2), ..root.clone() };
    let sort = generator.sort();

    let text = match generator.random.below(8) {
        0 if scope.has_sequences => Some(generator.sequence_predicate(&scope)),
        0..=2 => None,
        _ => generator.application(&scope, sort, 1),
    };
    Probe { text: text.unwrap_or_else(|| generator.expression(&scope, sort, 2)), is_action }
}

/// Writes files to a folder, which is created if necessary.
pub(super) fn write_files(folder: &Path, files: &[File]) -> Result<(), Problem> {
    let describe = |error| format!("cannot write to `{}`: {error}", folder.display());
    fs::create_dir_all(folder).map_err(describe)?;
    for (name, text) in files {
        fs::write(folder.join(name), text).map_err(describe)?;
    }
    Ok(())
}

/// The index and the value in a line that the step of [`Family::model_files`] prints.
pub(super) fn parse_printed(line: &str) -> Option<(usize, String)> {
    let (index, value) = line.strip_circumfix("<<\"probe\", ", ">>")?.split_once(", ")?;
    Some((index.parse().ok()?, value.to_owned()))
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_seed_determines_its_family() {
        assert_eq!(Family::generate(1).tlc_files(), Family::generate(1).tlc_files());
        assert_ne!(Family::generate(1).hash(), Family::generate(2).hash());
    }

    #[test]
    fn only_the_line_of_a_probe_has_a_value() {
        assert_eq!(parse_printed("<<\"probe\", 3, -7>>"), Some((3, "-7".to_owned())));
        assert_eq!(parse_printed("Computing initial states..."), None);
    }
}
