//! Reads Apalache's annotations `@type: T;` and `@typeAlias: name = T;` from the comments of a module.
//!
//! They only choose a notation, so one that cannot be read is left out without an error.

use std::collections::BTreeMap;

use lang::resolved::Module;
use lang::source::SourceMap;

use super::Type;

const TYPE: &str = "@type:";
const ALIAS: &str = "@typeAlias:";
/// A type with more parts is left out, which also ends a cycle of aliases.
const MAX_PARTS: usize = 400;

/// The type of each variable that has an annotation before its name.
pub(super) fn variable_types(module: &Module, sources: &SourceMap) -> BTreeMap<String, Type> {
    let aliases: BTreeMap<&str, &str> = sources.files.iter().flat_map(|file| aliases(&file.text)).collect();

    let mut types = BTreeMap::new();
    for variable in &module.variables {
        let Some(before) = sources.files[variable.span.file].text.get(..variable.span.start as usize) else {
            continue;
        };
        let Some((annotation, rest)) = before.rsplit_once(TYPE).and_then(|(_, after)| after.split_once(';'))
        else {
            continue;
        };
        if has_code(rest) {
            continue;
        }
        let mut parser = Parser { tokens: tokens(annotation), aliases: &aliases, n_parts: 0 };
        types.extend(parser.map().map(|parsed| (variable.text.clone(), parsed)));
    }
    types
}

/// Whether a name stands between the end of an annotation and a variable, so that the annotation is another's.
fn has_code(between: &str) -> bool {
    // The annotation is in a block comment, or else in one that ends with its line.
    let closes_block = between.find("*)").filter(|end| between.find("(*").is_none_or(|start| *end < start));
    let mut rest = &between[closes_block.or(between.find('\n')).unwrap_or(0)..];
    while let Some(letter) = rest.chars().next() {
        rest = match letter {
            _ if rest.starts_with("(*") => rest.split_once("*)").map_or("", |(_, after)| after),
            _ if rest.starts_with("\\*") => rest.split_once('\n').map_or("", |(_, after)| after),
            _ if letter.is_alphanumeric() => return true,
            _ => &rest[letter.len_utf8()..],
        };
    }
    false
}

/// The name and the text of each alias.
fn aliases(text: &str) -> impl Iterator<Item = (&str, &str)> {
    let definitions = text.split(ALIAS).skip(1).filter_map(|after| after.split_once(';')?.0.split_once('='));
    definitions.map(|(name, definition)| (name.trim(), definition))
}

/// The words and the symbols of a type, last first.
fn tokens(text: &str) -> Vec<&str> {
    let is_in_word = |letter: char| letter.is_alphanumeric() || letter == '_';
    let mut tokens = Vec::new();
    for line in text.lines() {
        let mut rest = line.split("//").next().unwrap_or_default();
        while let Some(first) = rest.chars().next() {
            let length = match first {
                _ if is_in_word(first) => rest.find(|letter| !is_in_word(letter)).unwrap_or(rest.len()),
                _ if ["->", "<<", ">>"].iter().any(|symbol| rest.starts_with(symbol)) => 2,
                _ => first.len_utf8(),
            };
            // A type may span several lines of a comment, which have marks at their beginning.
            if !first.is_whitespace() && !['\\', '*', '$'].contains(&first) {
                tokens.push(&rest[..length]);
            }
            rest = &rest[length..];
        }
    }
    tokens.reverse();
    tokens
}

struct Parser<'t> {
    tokens: Vec<&'t str>,
    aliases: &'t BTreeMap<&'t str, &'t str>,
    n_parts: usize,
}

impl Parser<'_> {
    fn accept(&mut self, symbol: &str) -> bool {
        self.tokens.pop_if(|token| *token == symbol).is_some()
    }

    /// `T`, or `T -> U`.
    fn map(&mut self) -> Option<Type> {
        let keys = self.operand()?;
        Some(if self.accept("->") { Type::Map(Box::new(keys), Box::new(self.map()?)) } else { keys })
    }

    /// A type and then a closing symbol.
    fn enclosed(&mut self) -> Option<Type> {
        self.map().filter(|_| self.accept(")"))
    }

    fn operand(&mut self) -> Option<Type> {
        self.n_parts += 1;
        let first = self.tokens.pop().filter(|_| self.n_parts <= MAX_PARTS)?;
        match first {
            "(" => self.enclosed(),
            "<<" => self.list(">>", Self::map).map(Type::Tuple),
            "{" | "[" => {
                let fields = self.list(if first == "{" { "}" } else { "]" }, |parser| {
                    let name = parser.tokens.pop().filter(|_| parser.accept(":"))?.to_owned();
                    Some((name, parser.map()?))
                });
                Some(Type::Record(fields?.into_iter().collect()))
            }
            "Set" if self.accept("(") => Some(Type::Set(Box::new(self.enclosed()?))),
            "Seq" if self.accept("(") => Some(Type::Sequence(Box::new(self.enclosed()?))),
            tag if self.accept("(") => {
                let mut cases = BTreeMap::from([(tag.to_owned(), self.enclosed()?)]);
                while self.accept("|") {
                    let tag = self.tokens.pop()?;
                    // A name alone stands for any further cases.
                    if self.accept("(") {
                        cases.insert(tag.to_owned(), self.enclosed()?);
                    }
                }
                Some(Type::Variant(cases))
            }
            name => {
                let Some(definition) = self.aliases.get(name) else { return Some(Type::Other) };
                self.tokens.push(")");
                self.tokens.extend(tokens(definition));
                self.enclosed()
            }
        }
    }

    /// Items with commas between them, up to a closing symbol.
    fn list<T>(&mut self, end: &str, item: impl Fn(&mut Self) -> Option<T>) -> Option<Vec<T>> {
        let mut items = Vec::new();
        while !self.accept(end) {
            items.push(item(self)?);
            self.accept(",");
        }
        Some(items)
    }
}
