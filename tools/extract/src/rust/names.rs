//! Turns the names and strings of a specification into distinct Rust identifiers.

use std::collections::BTreeSet;

/// Rust's keywords, and the names that the generated code uses itself.
const RESERVED: &str = "abstract as async await become box break const continue crate do dyn else enum extern \
    false final fn for gen if impl in let loop macro match mod move mut override priv pub ref return self \
    static struct super trait true try type typeof unsafe unsized use virtual where while yield \
    add subtract multiply divide modulo power count exists forall gather tabulate choose change itf clone \
    eq ne lt le gt ge cmp min max clamp into Self Arc BTreeSet Box Clone Constants Copy Debug Default \
    Deserialize Effect Eq Err Error Fn From Function Index Into Itf Json Message None Ok Option Ord PartialEq \
    PartialOrd Result Send Serialize Some Step String Symbol Sync Vec";

/// The identifiers of one scope.
#[derive(Clone, Default)]
pub(super) struct Names(BTreeSet<String>);

impl Names {
    /// A scope in which these names are taken.
    pub(super) fn without(taken: &[&str]) -> Self {
        Self(taken.iter().map(|name| (*name).to_owned()).collect())
    }

    /// Takes `wanted`, or a variant of it if it is reserved or taken.
    pub(super) fn unique(&mut self, wanted: &str) -> String {
        let is_reserved = RESERVED.split_whitespace().any(|word| word == wanted);
        let is_lower = wanted.starts_with(|c: char| c.is_ascii_lowercase());
        let first = match (is_reserved, is_lower) {
            (false, _) => wanted.to_owned(),
            (true, true) => format!("{wanted}_"),
            (true, false) => format!("{wanted}1"),
        };
        let numbered = (2..=self.0.len() + 2).map(|n| format!("{wanted}{n}"));
        let name = [first].into_iter().chain(numbered).find(|name| !self.0.contains(name));
        let name = name.expect("there are more candidates than names");
        self.0.insert(name.clone());
        name
    }
}

/// The words of a name, in lower case. The first begins with a letter.
fn words(name: &str) -> Vec<String> {
    let mut words: Vec<String> = Vec::new();
    let mut previous = ' ';
    for c in name.chars() {
        if c.is_ascii_alphanumeric() {
            if !previous.is_ascii_alphanumeric() || c.is_ascii_uppercase() && !previous.is_ascii_uppercase() {
                words.push(String::new());
            }
            words.last_mut().expect("a word was begun").push(c.to_ascii_lowercase());
        }
        previous = c;
    }
    if !words.first().is_some_and(|word| word.starts_with(|c: char| c.is_ascii_alphabetic())) {
        words.insert(0, "x".to_owned());
    }
    words
}

pub(super) fn snake_case(name: &str) -> String {
    words(name).join("_")
}

pub(super) fn camel_case(name: &str) -> String {
    words(name).iter().map(|word| word[..1].to_ascii_uppercase() + &word[1..]).collect()
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn any_text_becomes_a_distinct_identifier() {
        let mut names = Names::default();
        let found = ["1a", "\"; //", "", "self", "a-b", "aB"].map(|text| names.unique(&camel_case(text)));
        assert_eq!(found, ["X1a", "X", "X2", "Self1", "AB", "AB2"]);
        assert_eq!(["type", "maxVBal"].map(|text| names.unique(&snake_case(text))), ["type_", "max_vbal"]);
    }
}
