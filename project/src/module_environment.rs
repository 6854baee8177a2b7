//! The environment variables that a module can read through `IOEnv`, as a part of a cache key.
//!
//! Invariants: a mention of `IOEnv` that does not plainly name one variable counts as a read of all. A module gets
//! only the variables that are [granted](crate::grants).

use std::collections::{BTreeMap, BTreeSet};

use crate::{grants, stdlib};

const OPERATOR: &str = "IOEnv";
/// After one of these, a string is the whole left operand of `\in`.
const FORMULA_STARTS: [&str; 7] = ["IF", "CASE", "(", "==", "/\\", "\\/", "~"];

/// The variables by their names, or the reason why `IOEnv` has no value.
type Environment = Result<BTreeMap<String, String>, String>;

/// Hashes the variables that these source texts can read; empty if they read none.
pub fn hash_environment<'t>(texts: impl IntoIterator<Item = &'t str>) -> String {
    let text = |it: Environment| it.map_or_else(|refusal| refusal, |variables| format!("{variables:?}"));
    readable_variables(texts).map_or_default(|it| blake3::hash(text(it).as_bytes()).to_string())
}

/// The variables that are set and that these source texts can read; `None` if they read none. The model checker gets
/// no others, so no result depends on a variable that is not in its key.
///
/// A module that finds a variable missing often takes a default, and so would be another model than the user has
/// meant. So it is refused if it names a variable that is set but not granted.
pub(crate) fn readable_variables<'t>(texts: impl IntoIterator<Item = &'t str>) -> Option<Environment> {
    let texts = texts.into_iter().filter(|text| stdlib::module("IOUtils") != Some(*text));
    let names: BTreeSet<Option<&str>> = texts.flat_map(variables_read).collect();
    if names.is_empty() {
        return None;
    }

    let is_refused = |name: &&str| std::env::var_os(name).is_some() && !grants::has_variable(Some(name));
    if let Some(name) = names.iter().flatten().copied().find(is_refused) {
        return Some(Err(format!(
            "the module may read the variable `{name}` only with `--allow-env {name}`"
        )));
    }
    if names.contains(&None) && !grants::has_variable(None) {
        return Some(Err("the module may read only the variables that `--allow-env NAME` names".to_owned()));
    }

    let all =
        std::env::vars_os().filter_map(|(name, value)| name.into_string().ok().zip(value.into_string().ok()));
    let is_read = |name: &str| names.contains(&None) || names.contains(&Some(name));
    Some(Ok(all.filter(|(name, _)| is_read(name) && grants::has_variable(Some(name))).collect()))
}

/// For each mention of `IOEnv`, the variable that it reads, if that is known.
fn variables_read(text: &str) -> impl Iterator<Item = Option<&str>> {
    text.match_indices(OPERATOR).map(|(start, _)| {
        let (before, after) = (&text[..start], &text[start + OPERATOR.len()..]);
        let name = selected_name(after).or_else(|| tested_name(before));
        name.filter(|name| !name.is_empty() && name.chars().all(is_name_character))
    })
}

/// The name in `IOEnv.NAME` or `IOEnv["NAME"]`.
fn selected_name(after: &str) -> Option<&str> {
    match after.strip_prefix('.') {
        Some(field) => field.split(|it| !is_name_character(it)).next(),
        None => Some(after.strip_prefix("[\"")?.split_once("\"]")?.0),
    }
}

/// The name in `"NAME" \in DOMAIN IOEnv`.
fn tested_name(before: &str) -> Option<&str> {
    let line = before.rsplit('\n').next()?;
    let (start, name) = line.strip_suffix("\" \\in DOMAIN ")?.rsplit_once('"')?;
    FORMULA_STARTS.iter().any(|it| start.trim_end().ends_with(it)).then_some(name)
}

fn is_name_character(character: char) -> bool {
    character.is_alphanumeric() || character == '_'
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_computed_name_may_be_any_variable() {
        for (text, expected) in [
            ("atoi(IOEnv.MAX_N)", Some("MAX_N")),
            (r#"IOEnv["N"]"#, Some("N")),
            (r#"IF "N" \in DOMAIN IOEnv THEN"#, Some("N")),
            (r#"IF "A" \o "N" \in DOMAIN IOEnv THEN"#, None),
            (r#"IOEnv["A" \o "N"]"#, None),
            ("IOEnv[name]", None),
            ("Settings == IOEnv", None),
        ] {
            assert_eq!(variables_read(text).collect::<Vec<_>>(), [expected], "{text}");
        }
    }
}
