//! The parser: source text to [`ast::Module`].
//!
//! ```text
//! text ─lexer→ tokens ─shape→ marked tokens ─units→ declarations and steps
//!      ─junction→ laid-out tokens ─grammar, fold→ trees ─proof→ trees of steps
//! ```
//!
//! Invariant: every input yields a tree, and no input causes a panic or deep recursion. Each declaration and
//! each proof step is parsed separately, so that one run reports several syntax errors. A declaration that
//! cannot be parsed stays in the module with an [`ast::ExprKind::Error`] body if its head can be parsed, and
//! a theorem is preserved regardless of errors in its proof.

use std::ops::Range;

use indexmap::IndexSet;
use lalrpop_util::{ParseError as SyntaxError, lalrpop_mod};

use crate::ast::{
    self, Expr, ExprKind, Name, Proof, ProofKind, ProofStep, ProofStepKind, Statement, canonical,
};
use crate::diag::{Checked, Diagnostic};
use crate::notation::tla_equivalent;
use crate::source::{FileId, LINE_ENDS, SourceMap, Span};

mod build;
mod errors;
mod fold;
mod junction;
mod lexer;
mod operators;
mod proof;
mod recover;
mod shape;
#[cfg(test)]
mod tests;
mod token;
mod units;

lalrpop_mod!(
    #[allow(
        clippy::all,
        clippy::pedantic,
        clippy::restriction,
        missing_docs,
        unused,
        unreachable_pub,
        private_interfaces,
        reason = "generated"
    )]
    #[allow(elided_lifetimes_in_paths, unused_lifetimes, unused_qualifications, reason = "generated")]
    grammar,
    "/parse/grammar.rs"
);

pub use errors::{Nested, ParseError};
pub(crate) use lexer::{comment_length, module_start};

use build::{Builder, Item};
use token::{Kind, Token};
use units::ModulePart;

/// Maximum nesting depth of modules.
const MAX_MODULES: u32 = 50;

/// Parses the first module in `text`.
pub fn parse(file: FileId, text: &str) -> Checked<ast::Module> {
    let parsed = first_module(file, text);
    checked(parsed.value, parsed.errors)
}

/// Parses all consecutive top-level modules in `text`; the result has at least one.
pub fn parse_all(file: FileId, text: &str) -> Checked<Vec<ast::Module>> {
    let ParsedModule { value, mut errors, end } = first_module(file, text);
    let mut modules = vec![value];
    let mut from = end;
    while let Some(begin) = from.and_then(|from| lexer::next_module(text, from)) {
        let parsed = module_at(file, text, begin);
        let name = &parsed.value.name;
        if let Some(first) = modules.iter().find(|first| first.name.text == name.text) {
            let (at, first) = (name.span, first.name.span);
            errors.push(ParseError::SecondModule { name: name.text.clone(), at, first });
        } else {
            errors.extend(parsed.errors);
            modules.push(parsed.value);
        }
        from = parsed.end;
    }
    checked(modules, errors)
}

/// A parsed module, its syntax errors, and the offset of its end if it has a closing `====`.
struct ParsedModule {
    value: ast::Module,
    errors: Vec<ParseError>,
    end: Option<usize>,
}

fn first_module(file: FileId, text: &str) -> ParsedModule {
    let at = Span { file, start: 0, end: 0 };
    let nothing = |error| ParsedModule { value: empty_module(at), errors: vec![error], end: None };
    if u32::try_from(text.len()).is_err() {
        return nothing(ParseError::FileTooLarge { at });
    }
    match module_start(text) {
        Some(begin) => module_at(file, text, begin),
        None => nothing(ParseError::ModuleNotFound { at: find_malformed_header(file, text).unwrap_or(at) }),
    }
}

/// The first line that reads `MODULE Name` but is not a valid header.
fn find_malformed_header(file: FileId, text: &str) -> Option<Span> {
    let is_word = |word: &&str| word.chars().any(char::is_alphanumeric);
    let is_it = |line: &&str| {
        let mut words = line.split_whitespace().filter(is_word);
        words.next().is_some_and(|word| word.eq_ignore_ascii_case("module"))
            && words.next().is_some()
            && words.next().is_none()
    };
    let mut start = 0;
    for line in text.split_inclusive(LINE_ENDS) {
        if is_it(&line) {
            let end = start + line.trim_end().len();
            return Some(Span { file, start: lexer::offset(start), end: lexer::offset(end) });
        }
        start += line.len();
    }
    None
}

fn module_at(file: FileId, text: &str, begin: usize) -> ParsedModule {
    let lexer::Lexed { mut tokens, mut errors } = lexer::lex(file, text, begin);
    let partners = shape::shape(&mut tokens);
    let compares = |token: &&Token<'_>| token.kind == Kind::Equal && token.end - token.start == 2;
    errors.extend(tokens.iter().filter(compares).map(|token| ParseError::UnexpectedToken {
        found: "==".to_owned(),
        reserved: false,
        expected: vec!["`=`"],
        instead: None,
        at: Span { file, start: token.start, end: token.end },
    }));
    let defines = |token: &&Token<'_>| token.kind == Kind::Define && token.text == "=";
    errors.extend(tokens.iter().filter(defines).map(|token| ParseError::UnexpectedToken {
        found: "=".to_owned(),
        reserved: false,
        expected: vec!["`==`"],
        instead: Some("`==` to define an operator".to_owned()),
        at: Span { file, start: token.start, end: token.end },
    }));
    let mut parser = Parser { file, text, tokens: &tokens, partners: &partners, errors };
    let value = parser.module(0..tokens.len(), 0);
    let end = tokens.last().filter(|last| last.kind == Kind::ModuleEnd).map(|last| last.end as usize);
    ParsedModule { value, errors: parser.errors, end }
}

fn empty_module(at: Span) -> ast::Module {
    let name = Name { text: String::new(), span: at };
    ast::Module { name, extends: Vec::new(), units: Vec::new(), standard: false, span: at }
}

/// Parses modules within a file.
struct Parser<'t, 's> {
    file: FileId,
    text: &'s str,
    tokens: &'t [Token<'s>],
    partners: &'t shape::Partners,
    errors: Vec<ParseError>,
}

impl Parser<'_, '_> {
    /// Parses the module whose tokens are in `range`, at nesting depth `depth`.
    fn module(&mut self, range: Range<usize>, depth: u32) -> ast::Module {
        let file = self.file;
        let tokens = &self.tokens[range.clone()];
        let mut module = empty_module(Span { file, start: 0, end: 0 });
        let first = range.start + header(file, tokens, &mut module, &mut self.errors);
        let mut begun = false;
        for part in units::split(self.tokens, self.partners, first..range.end) {
            match part {
                ModulePart::Declaration { tokens, steps } => {
                    self.declaration(&tokens, &steps, begun, &mut module);
                }
                ModulePart::Module(range) => self.inner(range, depth + 1, &mut module),
            }
            begun = true;
        }
        module
    }

    /// Parses a nested module and adds it to `outer`.
    fn inner(&mut self, range: Range<usize>, depth: u32, outer: &mut ast::Module) {
        let first = self.tokens[range.start];
        if depth > MAX_MODULES {
            let at = Span { file: self.file, start: first.start, end: first.end };
            self.errors.push(ParseError::NestingTooDeep { what: Nested::Module, at, limit: MAX_MODULES });
            return;
        }
        let module = self.module(range, depth);
        let span = module.span;
        outer.units.push(ast::Unit { kind: ast::UnitKind::Module(module), local: false, span });
    }

    /// Parses a declaration and its proof steps; `begun` is true if other declarations precede it.
    fn declaration(
        &mut self,
        tokens: &[Token<'_>],
        steps: &[Vec<Token<'_>>],
        begun: bool,
        module: &mut ast::Module,
    ) {
        let (file, text) = (self.file, self.text);
        match declaration(file, text, tokens, &mut self.errors) {
            Item::Extends(names) if !begun => module.extends.extend(names),
            Item::Extends(_) => self.errors.push(ParseError::UnexpectedToken {
                found: tokens[0].text.to_owned(),
                reserved: true,
                expected: vec!["a declaration"],
                instead: None,
                at: Span { file, start: tokens[0].start, end: tokens[0].end },
            }),
            Item::Unit(mut unit) => {
                if let ast::UnitKind::Theorem(theorem) = &mut unit.kind {
                    let steps = steps.iter().map(|step| self.step(step)).collect();
                    let at = theorem.proof.span;
                    let head =
                        std::mem::replace(&mut theorem.proof, Proof { kind: ProofKind::None, span: at });
                    theorem.proof = proof::assemble(head, steps, &mut self.errors);
                    unit.span = unit.span.to(theorem.proof.span);
                }
                module.units.push(*unit);
            }
            // A token that begins a step never begins a declaration.
            Item::Step(_) | Item::Nothing => {}
        }
    }

    /// Parses a proof step; an unparsable step becomes an assertion of an error expression.
    fn step(&mut self, tokens: &[Token<'_>]) -> ProofStep {
        let (file, text) = (self.file, self.text);
        match declaration(file, text, tokens, &mut self.errors) {
            Item::Step(step) => *step,
            Item::Unit(_) | Item::Extends(_) | Item::Nothing => {
                let (first, last) = (tokens[0], tokens[tokens.len() - 1]);
                let name = Builder::new(file, text).step(first.start, first.text);
                let span = Span { file, start: first.start, end: last.end };
                let nothing = Span { start: last.end, ..span };
                let is_qed = tokens.get(1).is_some_and(|word| word.kind == Kind::Qed);
                let body = Expr { kind: Box::new(ExprKind::Error), span };
                let kind =
                    if is_qed { ProofStepKind::Qed } else { ProofStepKind::Assert(Statement::Formula(body)) };
                ProofStep { name, kind, proof: Proof { kind: ProofKind::None, span: nothing }, span }
            }
        }
    }
}

fn checked<T>(value: T, errors: Vec<ParseError>) -> Checked<T> {
    let mut diagnostics: Vec<Diagnostic> = errors.into_iter().map(Diagnostic::from).collect();
    diagnostics.sort_by_key(Diagnostic::sort_key);
    Checked { value, diagnostics }
}

/// Parses declarations that stand in no file, such as a formula of the command line, as a module of their own. They
/// begin on the second line of a new source.
pub fn parse_declarations(
    sources: &mut SourceMap,
    source: &str,
    module: &str,
    text: &str,
) -> Checked<ast::Module> {
    let text = format!("---- MODULE {module} ----\n{text}\n====\n");
    parse(sources.add(source, text.as_str()), &text)
}

/// Reads `---- MODULE Name ----` and finds the module's end; returns where its declarations begin.
fn header(
    file: FileId,
    tokens: &[Token<'_>],
    module: &mut ast::Module,
    errors: &mut Vec<ParseError>,
) -> usize {
    let (Some(opening), Some(last)) = (tokens.first(), tokens.last()) else { return 0 };
    let span = |token: &Token<'_>| Span { file, start: token.start, end: token.end };
    module.span = Span { file, start: opening.start, end: last.end };
    // `module_start` has found `----` and `MODULE`.
    let mut first = tokens.len().min(2);
    let mut complete = false;
    if let Some(name) = tokens.get(2).filter(|token| token.kind == Kind::Name) {
        module.name = Name { text: name.text.to_owned(), span: span(name) };
        complete = tokens.get(3).is_some_and(|token| token.kind == Kind::Separator);
        first = if complete { 4 } else { 3 };
    }
    if !complete {
        let at = tokens.get(first).unwrap_or(last);
        errors.push(ParseError::BadModuleHeader { at: span(at) });
    }
    if last.kind != Kind::ModuleEnd {
        errors.push(ParseError::MissingModuleEnd { at: span(last), name: module.name.text.clone() });
    }
    first
}

/// Parses one declaration. After a syntax error it masks the faulty part and retries, to find further errors.
fn declaration(file: FileId, text: &str, unit: &[Token<'_>], errors: &mut Vec<ParseError>) -> Item {
    let junction::Layout { mut tokens, errors: found } = junction::lay_out(file, unit);
    let mut n_reported = found.len();
    errors.extend(found.into_iter().take(recover::MAX_REPORTED));
    // A set, because successive attempts report the same errors again.
    let mut builder_errors: IndexSet<ParseError> = IndexSet::new();
    let mut item = None;
    for _ in 0..recover::MAX_ATTEMPTS {
        let mut builder = Builder::new(file, text);
        let (parsed, stopped) = run(&mut builder, &tokens);
        builder_errors.extend(builder.errors);
        let failure = match parsed {
            Ok(parsed) => {
                item = Some(parsed);
                break;
            }
            Err(failure) => failure,
        };
        let parts = recover::parts_around(&tokens, stopped);
        if parts.first().is_none_or(|part| part.is_fresh(&tokens)) {
            if n_reported >= recover::MAX_REPORTED {
                break;
            }
            n_reported += 1;
            errors.push(syntax_error(file, &tokens, failure));
        }
        if !parts.into_iter().any(|part| part.replace(&mut tokens)) {
            break;
        }
    }
    errors.extend(builder_errors.into_iter().take(recover::MAX_REPORTED.saturating_sub(n_reported)));
    item.unwrap_or_else(|| head_only(file, text, unit))
}

type Failure<'s> = SyntaxError<u32, Token<'s>, &'static str>;

/// Runs the generated parser; also returns the index of the token at which it stopped.
fn run<'s>(builder: &mut Builder<'s>, tokens: &[Token<'s>]) -> (Result<Item, Failure<'s>>, usize) {
    let mut n_taken = 0;
    let stream = tokens.iter().map(|token| {
        n_taken += 1;
        (token.start, *token, token.end)
    });
    let parsed = grammar::DeclarationParser::new().parse(builder, stream);
    let at_end = matches!(parsed, Err(SyntaxError::UnrecognizedEof { .. }));
    (parsed, if at_end { n_taken } else { n_taken.saturating_sub(1) })
}

/// Recovers the head of an unparsable definition, with an error expression as its body.
fn head_only(file: FileId, text: &str, unit: &[Token<'_>]) -> Item {
    let Some(define) = unit.iter().position(|token| token.kind == Kind::Define) else {
        return Item::Nothing;
    };
    let mut head = unit[..=define].to_vec();
    head.push(Token { kind: Kind::Broken, begins_definition: false, ..unit[define] });
    let layout = junction::lay_out(file, &head);
    run(&mut Builder::new(file, text), &layout.tokens).0.unwrap_or(Item::Nothing)
}

/// Converts an error of the generated parser to a [`ParseError`].
fn syntax_error(file: FileId, tokens: &[Token<'_>], error: Failure<'_>) -> ParseError {
    let end = tokens.last().map_or(Span { file, start: 0, end: 0 }, |last| {
        // Virtual tokens, which the layout pass inserts, are empty, so point at the last token that the user
        // wrote.
        let written = tokens.iter().rev().find(|token| !token.text.is_empty()).unwrap_or(last);
        Span { file, start: written.start, end: written.end }
    });
    match error {
        SyntaxError::UnrecognizedToken { token: (start, token, stop), expected }
            if !token.text.is_empty() =>
        {
            let expected = describe_expected(&expected);
            ParseError::UnexpectedToken {
                found: token.text.split_whitespace().next().unwrap_or_default().to_owned(),
                reserved: token.text.starts_with(|c: char| c.is_ascii_uppercase())
                    && token.kind != Kind::Name,
                // `[x \in S -> e]`
                instead: suggest_tla_notation(tokens, start).filter(|_| expected.first() != Some(&"`|->`")),
                expected,
                at: Span { file, start, end: stop },
            }
        }
        // A virtual token ended a list in the middle of an item: blame the next real token.
        SyntaxError::UnrecognizedToken { token: (start, token, _), expected } => {
            let next = tokens
                .iter()
                .skip_while(|other| other.start < start || !other.text.is_empty() && other.end <= token.end)
                .find(|other| !other.text.is_empty() && other.start >= token.end);
            match next {
                Some(next) => ParseError::UnexpectedToken {
                    found: next.text.to_owned(),
                    reserved: false,
                    instead: suggest_tla_notation(tokens, next.start),
                    expected: describe_expected(&expected),
                    at: Span { file, start: next.start, end: next.end },
                },
                None => ParseError::UnexpectedEnd { expected: describe_expected(&expected), at: end },
            }
        }
        SyntaxError::UnrecognizedEof { expected, .. } => {
            ParseError::UnexpectedEnd { expected: describe_expected(&expected), at: end }
        }
        SyntaxError::ExtraToken { token: (start, token, stop) } => ParseError::UnexpectedToken {
            found: token.text.to_owned(),
            reserved: false,
            instead: suggest_tla_notation(tokens, start),
            expected: Vec::new(),
            at: Span { file, start, end: stop },
        },
        SyntaxError::InvalidToken { .. } | SyntaxError::User { .. } => {
            ParseError::UnexpectedEnd { expected: Vec::new(), at: end }
        }
    }
}

/// A suggested replacement, if the token at `start` or the one before it is from another language.
fn suggest_tla_notation(tokens: &[Token<'_>], start: u32) -> Option<String> {
    let written: Vec<&Token<'_>> = tokens.iter().filter(|token| !token.text.is_empty()).collect();
    let at = written.iter().position(|token| token.start == start)?;
    let pair = |first: usize| match written.get(first..first + 2)? {
        [one, two] if one.end == two.start && two.text == "=" => tla_equivalent(&format!("{}=", one.text)),
        _ => None,
    };
    let before = || {
        let word = written[at.checked_sub(1)?];
        if word.kind == Kind::Name { tla_equivalent(word.text) } else { pair(at.checked_sub(2)?) }
    };
    let several = || {
        let is_listed = |token: &&&Token<'_>| matches!(token.kind, Kind::Name | Kind::Comma);
        let n_listed = written[..at].iter().rev().take_while(is_listed).count();
        let head = written.get(at.checked_sub(n_listed + 1)?)?;
        let is_it = written[at].kind == Kind::Comma && n_listed > 0 && head.text == "UNCHANGED";
        is_it.then(|| "`UNCHANGED <<x, y>>` for several variables".to_owned())
    };
    pair(at).or_else(|| tla_equivalent(written[at].text)).or_else(before).or_else(several)
}

/// A short description of the expected tokens.
fn describe_expected(expected: &[String]) -> Vec<&'static str> {
    if expected.is_empty() {
        // The preceding tokens form a complete declaration.
        return vec!["an operator", "the next declaration"];
    }
    if expected.iter().all(|name| name.trim_matches('"') == "!") {
        // `[f EXCEPT [x] = e]`
        return vec!["`!`"];
    }
    let has = |terminal: &str| expected.iter().any(|name| name.trim_matches('"') == terminal);
    if has("number") {
        return vec!["an expression"];
    }
    let mut words = Vec::new();
    let mut add = |terminal: &str, word: &'static str| {
        if has(terminal) {
            words.push(word);
        }
    };
    add("name", "a name");
    add("==", "`==`");
    add("in_", "`\\in`");
    add("<-", "`<-`");
    add("_", "`_`");
    add("|->", "`|->`");
    add("->", "`->`");
    add(":", "`:`");
    add("THEN", "`THEN`");
    add("ELSE", "`ELSE`");
    add("IN", "`IN`");
    add("PROVE", "`PROVE`");
    add("EXCEPT", "`EXCEPT`");
    add("(", "`(`");
    add(",", "`,`");
    add(")", "`)`");
    add("]", "`]`");
    add("}", "`}`");
    add("infix", "an operator");
    words.truncate(3);
    words
}
