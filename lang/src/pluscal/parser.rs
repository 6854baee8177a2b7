//! A recursive-descent parser for the P-syntax and the C-syntax of PlusCal: declarations and expressions.
//!
//! Invariant: an algorithm that `pcal.trans` accepts gets the tree of `pcal.trans`, and a semicolon is
//! required exactly where it requires one. Parsing stops at the first error.

use super::errors::{Fallible, SYNTAX, duplicate, too_large};
use super::expr::{Expr, Layout};
use super::lexer::{Token, is_word_character};
use super::macros::Macro;
use super::options::Settings;
use super::source::Source;
use super::tree::{Algorithm, Declaration, FairnessMarks, Kind, ProcessHeader, Routine, descendants};
use crate::ast::Name;
use crate::diag::Diagnostic;
use crate::source::Span;

mod statements;

/// The limit on the size of the statements and tokens that macros produce.
const MACRO_BUDGET: usize = 500_000;

/// The limit on the size of the assignments that calls and returns produce.
const FRAME_BUDGET: usize = 2_000_000;

/// The words that end an expression, unless they name a record field.
const KEYWORDS: [&str; 23] = [
    "do",
    "then",
    "begin",
    "variable",
    "variables",
    "end",
    "else",
    "elsif",
    "if",
    "either",
    "or",
    "while",
    "with",
    "call",
    "return",
    "goto",
    "print",
    "assert",
    "skip",
    "procedure",
    "define",
    "process",
    "fair",
];

/// Parses the tokens after `--algorithm`, and ignores those after the end of the algorithm.
pub(super) fn parse(source: &Source<'_>, settings: &Settings, layout: Layout) -> Fallible<Algorithm> {
    let mut parser = Parser {
        source,
        layout,
        next_idx: 0,
        syntax: Syntax::P,
        macros: Vec::new(),
        current_macro: None,
        macro_budget: MACRO_BUDGET,
        depth: 0,
        marks: FairnessMarks::default(),
        has_goto: false,
        has_goto_done: false,
    };
    let algorithm = parser.parse_algorithm(settings)?;
    check_frames(&algorithm)?;
    Ok(algorithm)
}

/// Bounds the size of the assignments that calls and returns expand to, which list a procedure's variables.
fn check_frames(algorithm: &Algorithm) -> Fallible<()> {
    let frame_size =
        |procedure: &Routine| procedure.locals().map(|local| 10 + local.value.size()).sum::<usize>();
    let largest = algorithm.procedures.iter().map(frame_size).max().unwrap_or(0);
    let statements = algorithm.routines().flat_map(|routine| descendants(&routine.body));
    let mut jumps = statements.filter(|statement| matches!(statement.kind, Kind::Call(..) | Kind::Return));
    match jumps.nth(FRAME_BUDGET / largest.max(1)) {
        Some(jump) => Err(too_large("the calls and returns expand to too much text", jump.site())),
        None => Ok(()),
    }
}

#[derive(Clone, Copy, PartialEq, Eq)]
enum Syntax {
    /// With `begin` and `end`.
    P,
    /// With braces.
    C,
}

struct Parser<'a, 't> {
    source: &'a Source<'t>,
    layout: Layout,
    next_idx: usize,
    syntax: Syntax,
    macros: Vec<Macro>,
    /// The name of the macro whose body is being parsed.
    current_macro: Option<String>,
    macro_budget: usize,
    depth: usize,
    /// Collects the marked labels and the callees of the current body.
    marks: FairnessMarks,
    has_goto: bool,
    has_goto_done: bool,
}

impl<'t> Parser<'_, 't> {
    fn parse_algorithm(&mut self, settings: &Settings) -> Fallible<Algorithm> {
        // The name is not translated, so it may be a keyword.
        let name = self.parse_word("the name of the algorithm")?;
        if self.eat("{") {
            self.syntax = Syntax::C;
        }
        let variables = self.parse_variables(Self::parse_declaration)?;

        let mut definitions = Expr::default();
        if self.eat("define") {
            self.expect_in_c("{")?;
            definitions = self.parse_tokens()?;
            self.parse_end("define")?;
            self.expect_semicolon()?;
        }
        while self.eat("macro") {
            self.parse_macro()?;
        }

        let mut procedures = Vec::new();
        while self.eat("procedure") {
            let name = self.parse_name()?;
            let parameters = self.parse_list(Self::parse_local)?;
            let variables = self.parse_variables(Self::parse_local)?;
            procedures.push(Routine { parameters, variables, ..self.parse_routine(name, "procedure")? });
            self.eat(";");
        }

        let has_fair_body = settings.version == Some((1, 5)) && self.eat_fair_body();
        let mut processes = Vec::new();
        while matches!(self.peek(0), "fair" | "process") {
            processes.push(self.parse_process()?);
        }
        if processes.is_empty() {
            processes.push(self.parse_main(name.span, &mut procedures)?);
        } else {
            self.parse_end("algorithm")?;
        }

        let (span, has_goto, has_goto_done) = (self.span_from(name.span), self.has_goto, self.has_goto_done);
        Ok(Algorithm {
            name,
            variables,
            definitions,
            procedures,
            processes,
            has_fair_body,
            has_goto,
            has_goto_done,
            span,
        })
    }

    /// Skips `fair` or `fair+` before the body of a uniprocess algorithm.
    fn eat_fair_body(&mut self) -> bool {
        let n_words = 1 + usize::from(self.peek(1) == "+");
        let is_next = self.peek(0) == "fair" && self.peek(n_words) != "process";
        self.next_idx += if is_next { n_words } else { 0 };
        is_next
    }

    fn parse_macro(&mut self) -> Fallible<()> {
        let name = self.parse_name()?;
        if let Some(first) = self.macros.iter().find(|first| first.name.text == name.text) {
            return Err(duplicate("macro", &name, first.name.span).into());
        }
        let parameters = self.parse_list(Self::parse_name)?;

        self.current_macro = Some(name.text.clone());
        let Routine { name, body, .. } = self.parse_routine(name, "macro")?;
        self.current_macro = None;
        self.macros.push(Macro { name, parameters, body });
        self.eat(";");
        Ok(())
    }

    fn parse_process(&mut self) -> Fallible<Routine> {
        let start = self.next_span();
        let fairness = self.eat("fair").then(|| if self.eat("+") { "sf" } else { "wf" });
        self.expect("process")?;
        self.expect_in_c("(")?;
        let Declaration { name, is_set, value: id } = self.parse_binding()?;
        self.expect_in_c(")")?;
        let header = Some(ProcessHeader { fairness, is_set, id, span: self.span_from(start) });

        let variables = self.parse_variables(Self::parse_declaration)?;
        let process = Routine { header, variables, ..self.parse_routine(name, "process")? };
        self.eat(";");
        Ok(process)
    }

    /// Parses the body of a uniprocess algorithm, up to the end of the algorithm.
    fn parse_main(&mut self, span: Span, procedures: &mut [Routine]) -> Fallible<Routine> {
        let main = self.parse_routine(Name { text: String::new(), span }, "algorithm")?;
        self.expect_in_c("}")?;

        // `pcal.trans` attributes the calls and marked labels of the main body to the last procedure. Only
        // the checksum shows this.
        if let Some(Routine { marks, .. }) = procedures.last_mut() {
            let is_new = |name: &&String| !marks.callees.contains(name);
            let callees: Vec<_> = main.marks.callees.iter().filter(is_new).cloned().collect();
            marks.callees.extend(callees);
            marks.minus_labels.extend_from_slice(&main.marks.minus_labels);
            marks.plus_labels.extend_from_slice(&main.marks.plus_labels);
        }
        Ok(main)
    }

    /// Parses a body that ends with `end keyword`.
    fn parse_routine(&mut self, name: Name, keyword: &str) -> Fallible<Routine> {
        self.expect(if self.syntax == Syntax::C { "{" } else { "begin" })?;
        let body = self.parse_sequence()?;
        if body.is_empty() && self.current_macro.is_none() {
            return Err(self.unexpected("a statement"));
        }
        self.parse_end(keyword)?;

        let marks = std::mem::take(&mut self.marks);
        Ok(Routine { name, header: None, parameters: Vec::new(), variables: Vec::new(), body, marks })
    }

    fn parse_variables(
        &mut self,
        parse: fn(&mut Self) -> Fallible<Declaration>,
    ) -> Fallible<Vec<Declaration>> {
        let mut variables = Vec::new();
        if self.eat("variable") || self.eat("variables") {
            while !matches!(
                self.peek(0),
                "begin" | "{" | "define" | "macro" | "procedure" | "fair" | "process"
            ) {
                variables.push(parse(self)?);
                self.expect_separator()?;
            }
        }
        Ok(variables)
    }

    /// Parses a parameter or a variable of a procedure.
    fn parse_local(&mut self) -> Fallible<Declaration> {
        let local = self.parse_declaration()?;
        if local.is_set {
            let message =
                format!("`{}` belongs to a procedure, so it has one initial value", local.name.text);
            let help = "initialize it with `=`, and choose a value in the body with `with`";
            return Err(Diagnostic::error(SYNTAX, message, local.span(), "").help(help).into());
        }
        Ok(local)
    }

    fn parse_declaration(&mut self) -> Fallible<Declaration> {
        if matches!(self.peek(1), "=" | "\\in" | "∈") {
            return self.parse_binding();
        }
        Ok(Declaration { name: self.parse_name()?, is_set: false, value: Expr::generate("defaultInitValue") })
    }

    /// Parses `name = e` or `name \in e`.
    fn parse_binding(&mut self) -> Fallible<Declaration> {
        let name = self.parse_name()?;
        let is_set = self.eat("\\in") || self.eat("∈");
        if !is_set && !self.eat("=") {
            return Err(self.unexpected("`=` or `\\in`"));
        }
        Ok(Declaration { name, is_set, value: self.parse_expr()? })
    }

    fn parse_expr(&mut self) -> Fallible<Expr> {
        let expr = self.parse_tokens()?;
        if expr.atoms.is_empty() { Err(self.unexpected("an expression")) } else { Ok(expr) }
    }

    /// Takes the tokens before the next delimiter as an expression, which may be empty.
    fn parse_tokens(&mut self) -> Fallible<Expr> {
        let first_idx = self.next_idx;
        let mut open: Vec<Token<'_>> = Vec::new();
        let mut is_in_bounds = false;
        let mut previous = "";
        while let Some(&token) = self.source.tokens.get(self.next_idx) {
            match token.text {
                ";" | ":=" | "≔" | "||" | "‖" => break,
                word if KEYWORDS.contains(&word) && !matches!(previous, "." | "[" | ",") => break,
                ")" | "]" | "}" | ">>" | "⟩" | "]_" | ">>_" | "⟩_" if open.pop().is_none() => break,
                "," if open.is_empty() && !is_in_bounds => break,
                "(" | "[" | "{" | "<<" | "⟨" => open.push(token),
                "\\A" | "\\E" | "∀" | "∃" if open.is_empty() => is_in_bounds = true,
                ":" if open.is_empty() => is_in_bounds = false,
                _ => {}
            }
            previous = token.text;
            self.next_idx += 1;
        }

        if let Some(bracket) = open.last() {
            let message = format!("this `{}` is not closed", bracket.text);
            return Err(Diagnostic::error(SYNTAX, message, bracket.span, "opened here")
                .because(self.next_span(), "the expression ends here")
                .help("close the bracket")
                .into());
        }
        Ok(Expr::new(&self.source.tokens[first_idx..self.next_idx]))
    }

    /// Parses `(item, ...)`.
    fn parse_list<T>(&mut self, parse_item: fn(&mut Self) -> Fallible<T>) -> Fallible<Vec<T>> {
        self.expect("(")?;
        let mut items = Vec::new();
        while !self.eat(")") {
            if !items.is_empty() && !self.eat(",") {
                return Err(self.unexpected("`,` or `)`"));
            }
            items.push(parse_item(self)?);
        }
        Ok(items)
    }

    fn parse_name(&mut self) -> Fallible<Name> {
        self.parse_word("a name")
    }

    /// Parses an identifier or keyword; `pcal.trans` also accepts it in quotes, as in `goto "Done"`.
    fn parse_word(&mut self, expected: &str) -> Fallible<Name> {
        let (text, span) = (self.peek(0).trim_matches('"'), self.next_span());
        if text.is_empty() || !text.chars().all(is_word_character) {
            return Err(self.unexpected(expected));
        }
        self.next_idx += 1;
        Ok(Name { text: text.to_owned(), span })
    }

    /// Parses `}` in C-syntax, else `end keyword`.
    fn parse_end(&mut self, keyword: &str) -> Fallible<()> {
        if self.syntax == Syntax::C {
            return self.expect("}");
        }
        if self.eat("end") && self.eat(keyword) {
            Ok(())
        } else {
            Err(self.unexpected(&format!("`end {keyword}`")))
        }
    }

    fn expect_separator(&mut self) -> Fallible<()> {
        if self.eat(",") { Ok(()) } else { self.expect_semicolon() }
    }

    /// Parses a semicolon, which is optional before a word that cannot begin a statement.
    fn expect_semicolon(&mut self) -> Fallible<()> {
        const FOLLOWERS: &str = "end begin else elsif or do macro procedure process fair define { }";
        if self.eat(";") || FOLLOWERS.split(' ').any(|word| word == self.peek(0)) {
            return Ok(());
        }
        let help = match self.peek(0) {
            ":=" | "≔" => "end the previous statement with `;`; a comparison is written `=`",
            _ => "separate statements and declarations with `;`, even after a `}`",
        };
        Err(self.unexpected("`;`").help(help).into())
    }

    fn expect(&mut self, text: &str) -> Fallible<()> {
        if self.eat(text) { Ok(()) } else { Err(self.unexpected(&format!("`{text}`"))) }
    }

    fn expect_in_c(&mut self, text: &str) -> Fallible<()> {
        if self.syntax == Syntax::C { self.expect(text) } else { Ok(()) }
    }

    /// The error that the next token is not the `expected` one.
    fn unexpected(&self, expected: &str) -> Box<Diagnostic> {
        let (found, label) = match self.peek(0) {
            "" => ("the end of the comment".to_owned(), "the algorithm ends after this".to_owned()),
            text => (format!("`{text}`"), format!("expected {expected}")),
        };
        let help = match self.syntax {
            Syntax::P => {
                "there is no `{` after the algorithm's name, so blocks end with `end if`, `end while`, ..."
            }
            Syntax::C => {
                "there is a `{` after the algorithm's name, so blocks are written as `if (c) { ... }`"
            }
        };
        let message = format!("expected {expected} in the PlusCal algorithm, found {found}");
        Diagnostic::error(SYNTAX, message, self.next_span(), label).help(help).into()
    }

    fn peek(&self, n_ahead: usize) -> &'t str {
        self.source.tokens.get(self.next_idx + n_ahead).map_or("", |token| token.text)
    }

    fn eat(&mut self, text: &str) -> bool {
        let is_next = self.peek(0) == text;
        self.next_idx += usize::from(is_next);
        is_next
    }

    /// The span of the next token, or else of the last one.
    fn next_span(&self) -> Span {
        let tokens = &self.source.tokens;
        tokens.get(self.next_idx).or(tokens.last()).map_or(self.source.keyword, |token| token.span)
    }

    /// The span from `start` to the last token that was parsed.
    fn span_from(&self, start: Span) -> Span {
        self.source.tokens[..self.next_idx].last().map_or(start, |last| start.to(last.span))
    }
}
