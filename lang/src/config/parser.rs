//! The grammar of a configuration, following TLC's `ModelConfig`.
//!
//! Beyond TLC's grammar it accepts negative numbers.

use std::iter::Peekable;
use std::vec::IntoIter;

use super::lexer::{is_word_char, tokenize};
use super::{Binding, Config, Replacement, Value};
use crate::ast::Name;
use crate::decode;
use crate::diag::{Checked, Code, Diagnostic};
use crate::near::near;
use crate::source::{FileId, Span};

const KEYWORDS: [&str; 22] = [
    "SPECIFICATION",
    "INIT",
    "NEXT",
    "VIEW",
    "SYMMETRY",
    "ALIAS",
    "CONSTANT",
    "CONSTANTS",
    "INVARIANT",
    "INVARIANTS",
    "PROPERTY",
    "PROPERTIES",
    "CONSTRAINT",
    "CONSTRAINTS",
    "ACTION_CONSTRAINT",
    "ACTION_CONSTRAINTS",
    "POSTCONDITION",
    "POSTCONDITIONS",
    "CHECK_DEADLOCK",
    "_POSSIBLE",
    "_PERIODIC",
    "_RL_REWARD",
];

/// Sets nested deeper than this are refused, so that no pass runs out of stack.
const MAX_NESTING: usize = 100;

/// Parses a configuration. After an error it goes on at the next keyword.
pub fn parse(file: FileId, text: &str) -> Checked<Config> {
    parse_tokens(tokenize(file, text, 0))
}

/// Parses the configuration in the file of a module, if there is one: the section `---- CONFIG Name ----`, or
/// else the text after the last `====` if it begins with a keyword. Discarded TLA+ there may begin with
/// `CONSTANTS` too; it has no other keyword, and does not parse.
pub fn embedded(file: FileId, text: &str, module_name: &str) -> Option<Checked<Config>> {
    let is_header = |line: &str| {
        let words: Vec<&str> = line.trim().trim_matches('-').split_whitespace().collect();
        line.starts_with("----") && words == ["CONFIG", module_name]
    };
    let mut offset = 0;
    let (mut section, mut after_module) = (None, None);
    for line in text.split_inclusive('\n') {
        if line.trim_start().starts_with("====") {
            if let Some(start) = section {
                return Some(parse_tokens(tokenize(file, &text[..offset], start)));
            }
            after_module = Some(offset + line.len());
        }
        offset += line.len();
        if is_header(line) {
            section = Some(offset);
        }
    }
    let tokens = tokenize(file, text, section.or(after_module)?);
    if section.is_none() && !tokens.first().is_some_and(is_keyword) {
        return None;
    }
    let is_meant =
        section.is_some() || tokens.iter().any(|it| is_keyword(it) && !it.text.starts_with("CONSTANT"));
    Some(parse_tokens(tokens)).filter(|parsed| is_meant || !parsed.has_errors())
}

fn parse_tokens(tokens: Vec<Name>) -> Checked<Config> {
    let mut diagnostics = Vec::new();
    let Some(first) = tokens.first() else { return Checked { value: Config::default(), diagnostics } };
    let mut parser =
        Parser { last: first.span, tokens: tokens.into_iter().peekable(), config: Config::default() };
    while let Some(keyword) = parser.bump() {
        if let Err(error) = parser.section(&keyword) {
            diagnostics.push(*error);
            while parser.operand().is_some() {}
        }
    }
    let config = parser.config;
    if let (Some(specification), Some(other)) =
        (&config.specification, config.init.as_ref().or(config.next.as_ref()))
    {
        let message = "the configuration has both `SPECIFICATION` and `INIT` or `NEXT`";
        let error =
            invalid(message, other.span, "a second specification").because(specification.span, "the first");
        diagnostics.push(error.help("remove one of them"));
    }
    Checked { value: config, diagnostics }
}

type Parsed<T> = Result<T, Box<Diagnostic>>;

struct Parser {
    tokens: Peekable<IntoIter<Name>>,
    /// The span of the token that was consumed last.
    last: Span,
    config: Config,
}

impl Parser {
    fn bump(&mut self) -> Option<Name> {
        let token = self.tokens.next()?;
        self.last = token.span;
        Some(token)
    }

    /// The next token, unless it starts a new section.
    fn operand(&mut self) -> Option<Name> {
        if is_keyword(self.tokens.peek()?) { None } else { self.bump() }
    }

    fn eat(&mut self, symbol: &str) -> bool {
        self.tokens.peek().is_some_and(|token| token.text == symbol) && self.bump().is_some()
    }

    fn expected<T>(&mut self, wanted: &str) -> Parsed<T> {
        let (found, span) = match self.tokens.peek() {
            Some(token) => (format!("`{}`", token.text), token.span),
            None => ("the end of the configuration".to_owned(), self.last),
        };
        Err(invalid(format!("expected {wanted}, found {found}"), span, format!("expected {wanted}")).into())
    }

    fn expect(&mut self, symbol: &str) -> Parsed<()> {
        if self.eat(symbol) { Ok(()) } else { self.expected(&format!("`{symbol}`")) }
    }

    fn identifier(&mut self) -> Parsed<Name> {
        let is_word = self.tokens.peek().is_some_and(|token| token.text.starts_with(is_word_char));
        match is_word.then(|| self.operand()).flatten() {
            Some(name) => Ok(name),
            None => self.expected("a name"),
        }
    }

    /// A name, or the symbol of an infix operator.
    fn operator(&mut self) -> Parsed<Name> {
        let is_symbol =
            self.tokens.peek().is_some_and(|it| it.text.starts_with(|c| "\\+*&|@$%^/".contains(c)));
        is_symbol.then(|| self.bump()).flatten().map_or_else(|| self.identifier(), Ok)
    }

    fn section(&mut self, keyword: &Name) -> Parsed<()> {
        match keyword.text.as_str() {
            "SPECIFICATION" => self.single(keyword, |config| &mut config.specification),
            "INIT" => self.single(keyword, |config| &mut config.init),
            "NEXT" => self.single(keyword, |config| &mut config.next),
            "VIEW" => self.single(keyword, |config| &mut config.view),
            "SYMMETRY" => self.single(keyword, |config| &mut config.symmetry),
            "ALIAS" => self.single(keyword, |config| &mut config.alias),
            "INVARIANT" | "INVARIANTS" => self.list(|config| &mut config.invariants),
            "PROPERTY" | "PROPERTIES" => self.list(|config| &mut config.properties),
            "CONSTRAINT" | "CONSTRAINTS" => self.list(|config| &mut config.constraints),
            "ACTION_CONSTRAINT" | "ACTION_CONSTRAINTS" => self.list(|config| &mut config.action_constraints),
            "POSTCONDITION" | "POSTCONDITIONS" => self.list(|config| &mut config.postconditions),
            "_POSSIBLE" => self.list(|config| &mut config.possible),
            "CHECK_DEADLOCK" => self.check_deadlock(keyword),
            "CONSTANT" | "CONSTANTS" => {
                while let Some(name) = self.operand() {
                    self.binding(name)?;
                }
                Ok(())
            }
            "_PERIODIC" => self.single(keyword, |config| &mut config.periodic),
            "_RL_REWARD" => {
                let message = format!("`{}` is not supported", keyword.text);
                let error = invalid(message, keyword.span, "an experimental keyword of TLC");
                Err(error.help("remove this line").into())
            }
            _ => Err(unknown_keyword(keyword).into()),
        }
    }

    fn single(&mut self, keyword: &Name, field: fn(&mut Config) -> &mut Option<Name>) -> Parsed<()> {
        let name = self.identifier()?;
        field(&mut self.config)
            .replace(name)
            .map_or(Ok(()), |first| Err(duplicate_section(keyword, first.span)))
    }

    fn list(&mut self, field: fn(&mut Config) -> &mut Vec<Name>) -> Parsed<()> {
        while self.tokens.peek().is_some_and(|token| !is_keyword(token)) {
            let name = self.identifier()?;
            let names = field(&mut self.config);
            if names.iter().all(|known| known.text != name.text) {
                names.push(name);
            }
        }
        Ok(())
    }

    fn check_deadlock(&mut self, keyword: &Name) -> Parsed<()> {
        let is_checked = self.eat("TRUE");
        if !is_checked && !self.eat("FALSE") {
            return self.expected("`TRUE` or `FALSE`");
        }
        let before = self.config.check_deadlock.replace((is_checked, keyword.span.to(self.last)));
        before.map_or(Ok(()), |(_, first)| Err(duplicate_section(keyword, first)))
    }

    fn binding(&mut self, mut name: Name) -> Parsed<()> {
        while self.eat("!") {
            let inner = self.identifier()?;
            name = Name { text: format!("{}!{}", name.text, inner.text), span: name.span.to(inner.span) };
        }
        let args = if self.eat("(") { self.values(")", 0)? } else { Vec::new() };
        let is_override = args.is_empty() && self.eat("<-");
        if !is_override && !self.eat("=") {
            return if suggest_keyword(&name.text).is_some() {
                Err(unknown_keyword(&name).into())
            } else {
                self.expected(&format!("`=` or `<-` after `{}`", name.text))
            };
        }
        let mut module = None;
        if self.eat("[") {
            module = Some(self.identifier()?);
            self.expect("]").map_err(|error| error.help(VALUES))?;
        }
        let to = if is_override {
            Replacement::Definition(self.operator()?)
        } else {
            Replacement::Value(self.value(0)?)
        };
        self.add(Binding { name, module, args, to });
        Ok(())
    }

    /// As in TLC, the last assignment to a name counts, an override beats any assignment, and the first entry
    /// for the same arguments of an operator counts.
    fn add(&mut self, new: Binding) {
        let is_override = |binding: &Binding| matches!(binding.to, Replacement::Definition(_));
        let mut rivals = self.config.bindings.iter().filter(|old| old.has_same_target(&new));
        if is_override(&new) {
            self.config.bind(new);
        } else if rivals.any(|old| is_override(old) || (!new.args.is_empty() && old.args == new.args)) {
        } else if new.args.is_empty() {
            self.config.bind(new);
        } else {
            self.config.bindings.push(new);
        }
    }

    /// Values separated by commas, up to the closing bracket.
    fn values(&mut self, closing: &str, depth: usize) -> Parsed<Vec<Value>> {
        let mut values = Vec::new();
        while !self.eat(closing) {
            if !values.is_empty() && !self.eat(",") {
                return self.expected(&format!("`,` or `{closing}`"));
            }
            values.push(self.value(depth)?);
        }
        Ok(values)
    }

    fn value(&mut self, depth: usize) -> Parsed<Value> {
        if self.eat("{") {
            if depth == MAX_NESTING {
                return Err(invalid("these sets are nested too deeply", self.last, "").into());
            }
            return self.values("}", depth + 1).map(Value::Set);
        }
        if let Some(token) = self.tokens.next_if(|token| token.text.len() > 1 && token.text.starts_with('"'))
        {
            if token.text.contains(decode::UNDECODABLE) {
                return Err(decode::undecodable(token.span).into());
            }
            // TLC does not resolve escapes here.
            return Ok(Value::Str(token.text[1..token.text.len() - 1].to_owned()));
        }

        let first = self.word_value()?;
        match first {
            Value::Int(low) if self.eat("..") => self.range_from(low),
            Value::Bool(_) | Value::Int(_) | Value::Str(_) | Value::Model(_) | Value::Set(_) => Ok(first),
        }
    }

    /// The set `low..high`, after the dots. TLC has no such syntax.
    fn range_from(&mut self, low: i128) -> Parsed<Value> {
        let dots = self.last;
        let Value::Int(high) = self.word_value()? else {
            return Err(invalid("a range must end in a number", self.last, "").help(VALUES).into());
        };
        if high.saturating_sub(low) >= MAX_RANGE {
            let error = invalid(format!("this range has more than {MAX_RANGE} members"), dots, "");
            return Err(error.help("define it in the module and use `<-`").into());
        }
        Ok(Value::Set((low..=high).map(Value::Int).collect()))
    }

    /// A number, a Boolean or a model value.
    fn word_value(&mut self) -> Parsed<Value> {
        let sign = if self.eat("-") { "-" } else { "" };
        let Ok(word) = self.identifier() else {
            return self.expected("a value").map_err(|error| error.help(VALUES).into());
        };
        match word.text.as_str() {
            digits if !sign.is_empty() || digits.bytes().all(|byte| byte.is_ascii_digit()) => {
                let error =
                    |_| invalid(format!("`{sign}{digits}` is not a number in range"), word.span, "").into();
                format!("{sign}{digits}").parse().map(Value::Int).map_err(error)
            }
            "TRUE" => Ok(Value::Bool(true)),
            "FALSE" => Ok(Value::Bool(false)),
            _ => Ok(Value::Model(word.text)),
        }
    }
}

/// The most members of a range.
const MAX_RANGE: i128 = 10_000;

const VALUES: &str = "a configuration can write numbers, ranges, strings, Booleans, model values and sets of these; define any \
                      other value in the module and use `<-`";

fn is_keyword(token: &Name) -> bool {
    KEYWORDS.contains(&token.text.as_str())
}

/// The keyword that a word may be a misspelling of.
pub(super) fn suggest_keyword(word: &str) -> Option<String> {
    near(word, &KEYWORDS.map(str::to_owned)).cloned()
}

fn invalid(message: impl Into<String>, span: Span, label: impl Into<String>) -> Diagnostic {
    Diagnostic::error(Code("invalid-configuration"), message, span, label)
}

fn unknown_keyword(word: &Name) -> Diagnostic {
    let help = match suggest_keyword(&word.text) {
        Some(keyword) => format!("did you mean `{keyword}`?"),
        None => {
            "a section begins with a keyword such as `SPECIFICATION`, `CONSTANTS` or `INVARIANTS`".to_owned()
        }
    };
    invalid(format!("`{}` is not a keyword of a TLC configuration", word.text), word.span, "unknown keyword")
        .help(help)
}

fn duplicate_section(keyword: &Name, first: Span) -> Box<Diagnostic> {
    let error = invalid(format!("`{}` occurs twice", keyword.text), keyword.span, "the second");
    error.because(first, "the first").help("remove one of them").into()
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::ids::Id;

    fn parsed(text: &str) -> Checked<Config> {
        parse(FileId::from_index(0), text)
    }

    fn bindings(text: &str) -> Vec<String> {
        let Checked { value, diagnostics } = parsed(text);
        assert_eq!(diagnostics, []);
        let show = |binding: &Binding| {
            let module = binding.module.as_ref().map_or_default(|module| format!("[{}]", module.text));
            let args = binding.args.iter().fold(String::new(), |all, arg| format!("{all}({arg})"));
            match &binding.to {
                Replacement::Value(value) => format!("{}{args} ={module} {value}", binding.name.text),
                Replacement::Definition(name) => format!("{} <-{module} {}", binding.name.text, name.text),
                Replacement::Constant => String::new(),
            }
        };
        value.bindings.iter().map(show).collect()
    }

    #[test]
    fn every_section_is_read() {
        let text = "\\* INVARIANT Not\nSPECIFICATION Spec (* INIT (* ä *) No *) INVARIANTS A B INVARIANT C A\n\
                    CHECK_DEADLOCK FALSE PROPERTY P SYMMETRY S VIEW V ALIAS L CONSTRAINTS D ACTION_CONSTRAINT E\n\
                    POSTCONDITIONS F _POSSIBLE G";
        let Checked { value: config, diagnostics } = parsed(text);
        assert_eq!(diagnostics, []);
        let Config { specification, symmetry, view, alias, invariants, properties, .. } = &config;
        let singles = [specification, symmetry, view, alias].into_iter().flatten();
        let lists = [invariants, properties, &config.constraints, &config.action_constraints];
        let names =
            singles.chain(lists.into_iter().flatten()).chain(&config.postconditions).chain(&config.possible);
        let names: Vec<&str> =
            names.map(|name| &text[name.span.start as usize..name.span.end as usize]).collect();
        assert_eq!(names.join(" "), "Spec S V L A B C P D E F G");
        assert!(matches!(config.check_deadlock, Some((false, _))));
    }

    #[test]
    fn bindings_of_every_form() {
        let text =
            "CONSTANTS N=-1 S = {{a}, {}, {\"INIT\", TRUE}} F(a, 1) = 2 B <-[M] C D =[M] d I!X <- Y ++ <- Z";
        let expected = [
            "N = -1",
            "S = {{a}, {}, {\"INIT\", TRUE}}",
            "F(a)(1) = 2",
            "B <-[M] C",
            "D =[M] d",
            "I!X <- Y",
            "++ <- Z",
        ];
        assert_eq!(bindings(text), expected);
    }

    #[test]
    fn duplicates_are_reduced_as_in_tlc() {
        let text = "CONSTANT N = 2 M <- D F(1) = 1 CONSTANT N = 0 M = 1 F(2) = 2 F(1) = 3";
        assert_eq!(bindings(text), ["M <- D", "F(1) = 1", "N = 0", "F(2) = 2"]);
    }

    #[test]
    fn mistakes_are_errors() {
        for (text, message) in [
            ("CONSTANT N = 5 INVARIENT Bad", "`INVARIENT` is not a keyword"),
            ("INIT A B", "`B` is not a keyword"),
            ("INIT A INIT B", "`INIT` occurs twice"),
            ("SPECIFICATION S NEXT N", "both `SPECIFICATION` and"),
            ("INIT NEXT N", "expected a name, found `NEXT`"),
            ("INVARIANTS A, B", "expected a name, found `,`"),
            ("CONSTANT S = <<1>>", "expected a value"),
            ("CONSTANT S = {1", "expected `,` or `}`"),
            ("CHECK_DEADLOCK no", "expected `TRUE` or `FALSE`"),
            ("INVARIANT A (* B", "found `(*`"),
            ("_RL_REWARD P", "not supported"),
        ] {
            let found = parsed(text).diagnostics;
            assert!(found.len() == 1 && found[0].message.contains(message), "{text}: {found:?}");
        }
    }

    #[test]
    fn a_configuration_inside_the_module() {
        let init = |tail: &str| {
            let text = format!("---- MODULE M ----\nA == 1\n====\n{tail}");
            embedded(FileId::from_index(0), &text, "M").map(|found| found.value.init.map(|name| name.text))
        };
        assert_eq!(init("---- CONFIG M ----\nINIT A\n====\nnotes"), Some(Some("A".to_owned())));
        assert_eq!(init("\\* history\nINIT A"), Some(Some("A".to_owned())));
        assert_eq!(init("---- CONFIG Other ----\nINIT A\n====\n"), None);
        assert_eq!(init("Notes: INIT A"), None);
        assert_eq!(init("CONSTANTS b, Q\nOld == 1"), None);
    }
}
