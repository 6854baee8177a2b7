//! Loads a model as TLC does, with the output of its parser and the formulas of the command line.

use anyhow::{Context as _, Result, ensure};
use lang::resolve::{Options, Purpose};
use project::configuration;
use project::load::{LoadedModule, add_standard, find_module, load_with};

use super::arguments::Invocation;
use super::messages::code;
use crate::commands::model_check::configured::{define, name_with_span};
use crate::java_tools::module_search::ModuleSearch;
use crate::java_tools::sany;

pub(super) fn load(invocation: &Invocation) -> Result<LoadedModule> {
    let Invocation { args, console, .. } = invocation;
    let file = find_module(&args.file)?;
    let search = ModuleSearch::new(&file, &invocation.jvm);

    console.tool_only(code::PARSING_STARTS, "Starting SANY...");
    let mut loaded = load_with(&file, &search);
    let is_parsed = !loaded.diagnostics.iter().any(sany::is_error);
    configuration::attach(
        &mut loaded,
        &file,
        args.config.as_ref().map(|it| search.configuration(it)).as_deref(),
    );

    let bindings = loaded.configuration.as_ref().map_or(&[][..], |it| &it.config.bindings);
    let options = Options { purpose: Purpose::ModelChecking, bindings, ..Options::default() };
    sany::report(&loaded, &if is_parsed { sany::resolve_errors(&loaded, &options) } else { Vec::new() });
    console.tool_only(code::PARSING_ENDS, "SANY finished.");

    add_formulas(&mut loaded, invocation)?;
    Ok(loaded)
}

/// Adds those of `-inv`, `-invlevel` and `-postCondition` to the configuration.
fn add_formulas(loaded: &mut LoadedModule, invocation: &Invocation) -> Result<()> {
    let Some(mut configuration) = loaded.configuration.take() else { return Ok(()) };
    for (number, text) in (1..).zip(&invocation.invariants) {
        let name = define(loaded, "-inv", format!("{number} of the command line"), text);
        configuration.config.invariants.push(name.with_context(|| format!("-inv {text} is no expression."))?);
        for module in loaded.root.referenced_modules() {
            add_standard(&module, &mut loaded.sources, &mut loaded.library);
        }
    }

    for text in &invocation.postconditions {
        let (module, name) = text.split_once('!').context("-postCondition needs MODULE!OPERATOR.")?;
        let is_loaded = loaded.library.iter().chain([&loaded.root]).any(|it| it.name.text == module);
        ensure!(is_loaded, "-postCondition {text}: the model must extend {module}.");
        configuration.config.postconditions.push(name_with_span(loaded, "-postCondition", name));
    }

    loaded.configuration = Some(configuration);
    Ok(())
}
