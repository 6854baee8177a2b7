//! The notes that list implicit assumptions about constants.

use lang::typed::{AssumedAbout, AssumedSort, Module};

/// What is assumed of constants because of their use alone, for the reader.
pub fn assumed_by_use(module: &Module) -> Vec<String> {
    assumed(module, |about| !is_of_constants(about) && about != AssumedAbout::Variable)
}

/// What is assumed of constants where a proof fails without, for the reader.
pub fn assumed_of_constants(module: &Module) -> Vec<String> {
    assumed(module, is_of_constants)
}

fn is_of_constants(about: AssumedAbout) -> bool {
    matches!(about, AssumedAbout::Size | AssumedAbout::Value)
}

fn assumed(module: &Module, is_wanted: fn(AssumedAbout) -> bool) -> Vec<String> {
    let said = |assumed: &AssumedSort| {
        let names = assumed.theorems.iter().filter_map(|index| module.facts.get(*index));
        let names: Vec<String> = names.map(|fact| format!("`{}`", fact.name)).collect();
        let (names, statement) = (names.join(", "), &assumed.statement);
        let rest = if assumed.theorems.len() == 1 { "rests" } else { "rest" };
        format!("{names} {rest} on `ASSUME {statement}`, which the module does not say")
    };
    module.assumed_sorts.iter().filter(|own| is_wanted(own.about)).map(said).collect()
}
