//! Syntax errors as data, and their conversion to [`Diagnostic`], which holds all message text.

use crate::copied_text::intended_text;
use crate::decode;
use crate::diag::{Code, Diagnostic};
use crate::notation::tla_equivalent;
use crate::source::Span;

/// A syntax error in a module.
#[derive(Clone, Debug, PartialEq, Eq, Hash)]
pub enum ParseError {
    /// The file has no line `---- MODULE Name ----`.
    ModuleNotFound {
        /// The start of the file.
        at: Span,
    },
    /// The first line of the module is not `---- MODULE Name ----`.
    BadModuleHeader {
        /// The offending token.
        at: Span,
    },
    /// Two modules in a file have the same name.
    SecondModule {
        /// The name.
        name: String,
        /// The name of the second module.
        at: Span,
        /// The name of the first module.
        first: Span,
    },
    /// The module has no `====`.
    MissingModuleEnd {
        /// The last token.
        at: Span,
        /// The module.
        name: String,
    },
    /// The file is too large for the 32-bit offsets of spans.
    FileTooLarge {
        /// The start of the file.
        at: Span,
    },
    /// `(*` without `*)`.
    UnterminatedComment {
        /// The `(*`.
        at: Span,
    },
    /// A string without closing quote on its line.
    UnterminatedString {
        /// The string, to the end of the line.
        at: Span,
    },
    /// `\q` in a string.
    UnknownEscape {
        /// The character after the backslash.
        character: char,
        /// The backslash and the character.
        at: Span,
    },
    /// A character that no token begins with.
    UnknownCharacter {
        /// The first such character.
        character: char,
        /// The number of other occurrences with the same suggested replacement.
        n_more: usize,
        /// The whole run of consecutive unknown characters.
        at: Span,
    },
    /// `\subsetq`.
    UnknownOperator {
        /// As written.
        text: String,
        /// A known operator with a similar spelling.
        similar: Option<&'static str>,
        /// The operator.
        at: Span,
    },
    /// A number literal with more digits than the limit.
    NumberTooLong {
        /// The literal.
        at: Span,
    },
    /// A token that the grammar does not allow at this position.
    UnexpectedToken {
        /// As written.
        found: String,
        /// Whether it is a reserved word of the language.
        reserved: bool,
        /// The tokens that are allowed here.
        expected: Vec<&'static str>,
        /// A suggested replacement, if the input uses the notation of another language.
        instead: Option<String>,
        /// The token.
        at: Span,
    },
    /// A declaration that stops too early.
    UnexpectedEnd {
        /// The tokens that could follow.
        expected: Vec<&'static str>,
        /// The declaration's last token.
        at: Span,
    },
    /// An opening bracket without its closing one.
    UnclosedBracket {
        /// The opening bracket.
        at: Span,
        /// As written.
        text: String,
        /// The token before which it had to be closed, if not the declaration's end.
        before: Option<(String, Span)>,
    },
    /// A closing bracket without its opening one.
    UnopenedBracket {
        /// The closing bracket.
        at: Span,
        /// As written.
        text: String,
    },
    /// A closing bracket to the left of the bulleted list that contains its opening bracket.
    BracketLeftOfList {
        /// The closing bracket.
        at: Span,
        /// The opening bracket.
        opening: Span,
    },
    /// Two operators that neither precedence nor associativity orders.
    PrecedenceConflict {
        /// The left operator and where it is.
        left: (String, Span),
        /// The right operator and where it is.
        right: (String, Span),
        /// The two possible parenthesizations.
        readings: [String; 2],
    },
    /// A label that changes how the operators around it are grouped.
    MisplacedLabel {
        /// The label.
        name: String,
        /// The label's location.
        at: Span,
        /// The operator before the label, and its location.
        before: (String, Span),
        /// The operator of lowest precedence in the labeled expression.
        within: String,
    },
    /// An expression, proof or module nested too deeply for later stages to traverse.
    NestingTooDeep {
        /// The kind of construct.
        what: Nested,
        /// Where the limit was passed.
        at: Span,
        /// The limit.
        limit: u32,
    },
    /// A structured proof without the `QED` of its level.
    UnfinishedProof {
        /// The first step.
        at: Span,
    },
    /// A proof step whose level number is not valid at its position.
    MisplacedStep {
        /// The reason.
        why: &'static str,
        /// The step's name.
        at: Span,
    },
}

/// The constructs that have a nesting limit.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Hash)]
pub enum Nested {
    /// Expressions in expressions, or `ASSUME` in `ASSUME`.
    Expression,
    /// Proofs of steps of proofs.
    Proof,
    /// Modules in modules.
    Module,
}

impl From<ParseError> for Diagnostic {
    fn from(error: ParseError) -> Self {
        match error {
            ParseError::ModuleNotFound { at } => Self::error(
                Code("module-not-found"),
                "the file contains no module",
                at,
                "no `---- MODULE` from here on",
            )
            .help("begin the module with a line `---- MODULE Name ----` and end it with `====`"),
            ParseError::BadModuleHeader { at } => Self::error(
                Code("bad-module-header"),
                "the module's first line is incomplete",
                at,
                "expected a name, then `----`",
            )
            .help("write `---- MODULE Name ----`"),
            ParseError::SecondModule { name, at, first } => Self::error(
                Code("duplicate-name"),
                format!("the file has two modules named `{name}`"),
                at,
                "this one is ignored",
            )
            .because(first, "first module")
            .help("rename one of them, or comment it out")
            .warning(),
            ParseError::MissingModuleEnd { at, name } => Self::error(
                Code("missing-module-end"),
                format!("module `{name}` is not terminated"),
                at,
                "the file ends here",
            )
            .help("end the module with a line `====`"),
            ParseError::FileTooLarge { at } => {
                Self::error(Code("file-too-large"), "the file is larger than 4 GiB", at, "")
                    .help("split the module")
            }
            ParseError::UnterminatedComment { at } => {
                Self::error(Code("unterminated-comment"), "a comment is not closed", at, "opened here")
                    .note("comments nest: each `(*` needs its own `*)`")
                    .help("add `*)` where the comment ends")
            }
            ParseError::UnterminatedString { at } => Self::error(
                Code("unterminated-string"),
                "a string is not closed on its line",
                at,
                "no closing quote",
            )
            .help("add the closing `\"`"),
            ParseError::UnknownEscape { character, at } => Self::error(
                Code("unknown-escape"),
                format!("unknown escape sequence `\\{character}` in a string"),
                at,
                "unknown escape",
            )
            .help("write `\\\\` for a backslash; the other escapes are `\\\"`, `\\t`, `\\n`, `\\f`, `\\r`"),
            ParseError::UnknownCharacter { character: decode::UNDECODABLE, at, .. } => {
                decode::undecodable(at)
            }
            ParseError::UnknownCharacter { character, n_more, at } => {
                // Show a letter as it is; escape other characters, which may be invisible.
                let is_letter = character.is_alphabetic();
                let shown =
                    if is_letter { character.to_string() } else { character.escape_default().to_string() };
                let error = Self::error(
                    Code("unknown-character"),
                    format!("unexpected character `{shown}`"),
                    at,
                    if n_more == 0 {
                        "not TLA+".to_owned()
                    } else {
                        format!("not TLA+, here and in {n_more} more places")
                    },
                );
                error.help(match intended_text(character) {
                    Some("") => "delete this invisible character".to_owned(),
                    Some(" ") => "write an ordinary space".to_owned(),
                    Some(text) => format!("write `{text}`"),
                    None if is_letter => "names consist of the letters A to Z, digits and `_`".to_owned(),
                    None => "remove it, or put it in a comment or a string".to_owned(),
                })
            }
            ParseError::UnknownOperator { text, similar, at } => {
                let error = Self::error(
                    Code("unknown-operator"),
                    format!("unknown operator `{text}`"),
                    at,
                    "unknown operator",
                );
                match (tla_equivalent(&text), similar) {
                    (Some(instead), _) => error.help(format!("write {instead}")),
                    (None, Some(similar)) => error.help(format!("did you mean `{similar}`?")),
                    (None, None) => error.help("for a set difference, put a space after the `\\`"),
                }
            }
            ParseError::NumberTooLong { at } => {
                Self::error(Code("number-too-long"), "a number has more than 1000 digits", at, "too long")
                    .help("declare a constant and state its properties with `ASSUME`")
            }
            ParseError::UnexpectedToken { found, reserved, expected, instead, at } => {
                let mut error = Self::error(
                    Code("unexpected-token"),
                    format!("unexpected `{found}`"),
                    at,
                    expectation(&expected),
                );
                if reserved {
                    error = error.note(format!("`{found}` is a reserved word of TLA+"));
                }
                error.help(match instead {
                    Some(instead) => format!("write {instead}"),
                    None => suggestion(&expected),
                })
            }
            ParseError::UnexpectedEnd { expected, at } => Self::error(
                Code("unexpected-end"),
                "the declaration is not complete",
                at,
                format!("{} after this", expectation(&expected)),
            )
            .help(suggestion(&expected)),
            ParseError::UnclosedBracket { at, text, before } => {
                let error = Self::error(
                    Code("unclosed-bracket"),
                    format!("`{text}` is not closed"),
                    at,
                    "opened here",
                )
                .help(format!("add `{}`", closing(&text)));
                match before {
                    Some((token, span)) => error.because(span, format!("needed before this `{token}`")),
                    None => error.note("the declaration ends before it is closed"),
                }
            }
            ParseError::UnopenedBracket { at, text } => Self::error(
                Code("unopened-bracket"),
                format!("unmatched closing `{text}`"),
                at,
                "no opening bracket",
            )
            .help("remove it, or add the opening bracket"),
            ParseError::BracketLeftOfList { at, opening } => Self::error(
                Code("bracket-left-of-list"),
                "a bracket is closed to the left of the list in which it was opened",
                at,
                "this ends the list",
            )
            .because(opening, "opened inside an item")
            .help("move the closing bracket to the right of the list's `/\\` or `\\/`"),
            ParseError::PrecedenceConflict { left, right, readings: [first, second] } => {
                let foreign =
                    first.split_whitespace().find(|word| matches!(*word, "&&" | "||" | "//" | "--"));
                let help = match foreign.and_then(tla_equivalent) {
                    Some(instead) => format!("write {instead}, or put one of the two in parentheses"),
                    None => "put one of the two in parentheses".to_owned(),
                };
                Self::error(
                    Code("precedence-conflict"),
                    format!("`{}` and `{}` have conflicting precedence", left.0, right.0),
                    right.1,
                    "this operator conflicts",
                )
                .because(left.1, format!("with this `{}`", left.0))
                .note(format!("either `{first}`"))
                .note(format!("or `{second}`"))
                .help(help)
            }
            ParseError::MisplacedLabel { name, at, before, within } => Self::error(
                Code("precedence-conflict"),
                format!("the label `{name}` changes the operands of `{}` and `{within}`", before.0),
                at,
                format!("this label extends over the `{within}`"),
            )
            .because(before.1, format!("without the label, this `{}` would end before it", before.0))
            .help("put the labeled expression in parentheses, with or without its label"),
            ParseError::NestingTooDeep { what, at, limit } => Self::error(
                Code("nesting-too-deep"),
                match what {
                    Nested::Expression => format!("an expression is nested more than {limit} deep"),
                    Nested::Proof => format!("a proof is nested more than {limit} deep"),
                    Nested::Module => format!("a module is nested more than {limit} deep"),
                },
                at,
                match what {
                    Nested::Expression => "the expressions that enclose this one exceed the nesting limit",
                    Nested::Proof | Nested::Module => "too deep from here on",
                },
            )
            .help(match what {
                Nested::Expression => "move a subexpression into a definition",
                Nested::Proof => "state a part of it as a lemma",
                Nested::Module => "move the inner module to a separate file",
            }),
            ParseError::UnfinishedProof { at } => {
                Self::error(Code("unfinished-proof"), "a structured proof has no `QED`", at, "begins here")
                    .help("end the proof with a `QED` step of the same level")
            }
            ParseError::MisplacedStep { why, at } => {
                Self::error(Code("misplaced-step"), "a proof step is not allowed here", at, why)
                    .help("give it the level of the steps that it belongs to")
            }
        }
    }
}

fn expectation(expected: &[&str]) -> String {
    match expected {
        [] => "unexpected".to_owned(),
        [one] => format!("expected {one}"),
        [some @ .., last] => format!("expected {} or {last}", some.join(", ")),
    }
}

fn suggestion(expected: &[&str]) -> String {
    match expected.first() {
        None => "remove it".to_owned(),
        Some(first) => format!("write {first} here"),
    }
}

fn closing(opening: &str) -> &'static str {
    match opening {
        "(" => ")",
        "[" => "]",
        "{" => "}",
        "⟨" => "⟩",
        _ => ">>",
    }
}
