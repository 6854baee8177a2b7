//! A pre-pass over the whole token stream: matches brackets, classifies each opening bracket (record,
//! function, set filter, ...), pairs each `LET` with its `IN`, and marks where definitions begin.
//!
//! With this information the grammar needs only one token of lookahead. It is a single pass with a stack.
#![expect(clippy::wildcard_enum_match_arm, reason = "a pass names the tokens that concern it")]

use super::token::{Kind, Token};

/// A bracket that is still open.
struct OpenBracket {
    at: usize,
    /// The number of binders (`\A`, `CHOOSE`, ...) inside it whose `:` has not been seen yet.
    binders: u32,
    /// The token that classifies the bracket: `:` in braces; `|->`, `EXCEPT` or `->` in square brackets.
    classifier: Option<Kind>,
}

/// For each token, the index of its matching opening or closing token; its own index if there is none.
pub(super) struct Partners(Vec<usize>);

impl Partners {
    /// The index of the token that matches the one at `at`.
    pub(super) fn of(&self, at: usize) -> Option<usize> {
        (self.0[at] != at).then_some(self.0[at])
    }
}

/// Classifies opening brackets, marks the heads of definitions, and pairs `LET` with `IN`.
pub(super) fn shape(tokens: &mut [Token<'_>]) -> Partners {
    let mut partners: Vec<usize> = (0..tokens.len()).collect();
    let mut open: Vec<OpenBracket> = Vec::new();
    let mut lets: Vec<usize> = Vec::new();
    for at in 0..tokens.len() {
        let previous = at.checked_sub(1).map(|before| tokens[before].kind);
        if names_field(tokens, at) {
            tokens[at].kind = Kind::Name;
        }
        if open.is_empty() && is_mistyped_definition(tokens, &partners, at) {
            // `module_at` reports the error: it sees that this `==` spans one byte.
            tokens[at].kind = Kind::Define;
        }
        match tokens[at].kind {
            Kind::LeftAngle | Kind::RightAngle | Kind::Colon | Kind::At if previous == Some(Kind::Bang) => {
                tokens[at].kind = Kind::Selector;
            }
            Kind::LeftParen | Kind::LeftSquare | Kind::LeftBrace | Kind::LeftAngle => {
                open.push(OpenBracket { at, binders: 0, classifier: None });
            }
            Kind::RightParen
            | Kind::RightSquare
            | Kind::RightSquareSub
            | Kind::RightBrace
            | Kind::RightAngle
            | Kind::RightAngleSub => {
                let closes = open.last().is_some_and(|last| pairs(tokens[last.at].kind, tokens[at].kind));
                if closes && let Some(last) = open.pop() {
                    partners[last.at] = at;
                    partners[at] = last.at;
                    tokens[last.at].paired = true;
                    tokens[at].paired = true;
                    tokens[last.at].kind = classify_bracket(tokens, &last, at);
                }
            }
            Kind::Quantifier | Kind::TemporalQuantifier | Kind::Choose | Kind::Lambda | Kind::Pick => {
                if let Some(last) = open.last_mut() {
                    last.binders += 1;
                }
            }
            Kind::Colon => {
                if let Some(last) = open.last_mut() {
                    if last.binders > 0 {
                        last.binders -= 1;
                    } else if tokens[last.at].kind == Kind::LeftBrace {
                        last.classifier = Some(Kind::Colon);
                    }
                }
            }
            Kind::MapsTo | Kind::Except | Kind::Arrow => {
                if let Some(last) = open.last_mut()
                    && tokens[last.at].kind == Kind::LeftSquare
                {
                    // An arrow may belong to a `CASE`, so `|->` and `EXCEPT` take priority.
                    if last.classifier.is_none_or(|seen| seen == Kind::Arrow) {
                        last.classifier = Some(tokens[at].kind);
                    }
                }
            }
            Kind::Let => lets.push(at),
            Kind::LetIn => {
                if let Some(opener) = lets.pop() {
                    partners[opener] = at;
                    partners[at] = opener;
                }
            }
            Kind::Define => {
                let head = definition_head(tokens, &partners, at);
                if is_mistyped_equality(tokens, head, at) {
                    // `module_at` reports the error: it sees that this `=` spans two bytes.
                    tokens[at] = Token { kind: Kind::Equal, text: "=", ..tokens[at] };
                } else if let Some(head) = head {
                    tokens[head].begins_definition = true;
                    if tokens.get(head + 1).is_some_and(|next| next.kind == Kind::IndexOpen) {
                        tokens[head + 1].kind = Kind::FunctionDefOpen;
                    }
                }
            }
            // A new declaration discards any brackets and `LET`s left open by mistake.
            Kind::Theorem | Kind::Extends | Kind::Separator => {
                open.clear();
                lets.clear();
            }
            Kind::Constant | Kind::Variable if previous != Some(Kind::New) => {
                open.clear();
                lets.clear();
            }
            _ => {}
        }
    }
    Partners(partners)
}

/// Whether a reserved word is the name of a field: `[THEN |-> 1]`, `[a : S, THEN : T]`.
fn names_field(tokens: &[Token<'_>], at: usize) -> bool {
    let is_word = tokens[at].text.starts_with(|first: char| first.is_ascii_uppercase());
    let next = tokens.get(at + 1).map(|next| next.kind);
    let begins = || {
        let previous = at.checked_sub(1).map(|before| tokens[before].kind);
        matches!(previous, Some(Kind::LeftSquare | Kind::Comma))
    };
    is_word
        && tokens[at].kind != Kind::Name
        && (next == Some(Kind::MapsTo) || next == Some(Kind::Colon) && begins())
}

fn pairs(opening: Kind, closing: Kind) -> bool {
    match opening {
        Kind::LeftParen => closing == Kind::RightParen,
        Kind::LeftSquare => matches!(closing, Kind::RightSquare | Kind::RightSquareSub),
        Kind::LeftBrace => closing == Kind::RightBrace,
        Kind::LeftAngle => matches!(closing, Kind::RightAngle | Kind::RightAngleSub),
        _ => false,
    }
}

/// Classifies the bracket `open`, which is closed at `close`.
fn classify_bracket(tokens: &[Token<'_>], open: &OpenBracket, close: usize) -> Kind {
    let kind = tokens[open.at].kind;
    let first = tokens[open.at + 1].kind;
    let second = tokens[(open.at + 2).min(close)].kind;
    match kind {
        Kind::LeftSquare => {
            let previous = open.at.checked_sub(1).map(|before| tokens[before].kind);
            // `V!+[x]`
            let in_path = open.at.checked_sub(2).is_some_and(|before| tokens[before].kind == Kind::Bang);
            let ends = |kind: Kind| kind.ends_operand() || kind == Kind::Bang || in_path && kind.is_symbol();
            if tokens[close].kind == Kind::RightSquareSub {
                Kind::ActionOpen
            } else if previous.is_some_and(ends) {
                Kind::IndexOpen
            } else if first == Kind::Name && second == Kind::MapsTo {
                Kind::RecordOpen
            } else if first == Kind::Name && second == Kind::Colon {
                Kind::RecordSetOpen
            } else {
                match open.classifier {
                    // `[x \in S -> e]` is a function written with the wrong arrow.
                    Some(Kind::Arrow) if first == Kind::Name && matches!(second, Kind::In | Kind::Comma) => {
                        Kind::FunctionOpen
                    }
                    Some(Kind::Except) => Kind::ExceptOpen,
                    Some(Kind::MapsTo) => Kind::FunctionOpen,
                    Some(Kind::Arrow) => Kind::FunctionSetOpen,
                    _ => kind,
                }
            }
        }
        Kind::LeftBrace if open.classifier.is_none() => Kind::SetOpen,
        Kind::LeftBrace => {
            if first == Kind::Name && second == Kind::In
                || first == Kind::LeftAngle && tuple_bound(tokens, open.at + 1)
            {
                Kind::FilterOpen
            } else {
                Kind::MapOpen
            }
        }
        _ => kind,
    }
}

/// Whether `<<x, y>> \in` begins at `at`.
fn tuple_bound(tokens: &[Token<'_>], at: usize) -> bool {
    let inside =
        tokens[at + 1..].iter().take_while(|token| matches!(token.kind, Kind::Name | Kind::Comma)).count();
    let after = tokens.get(at + 1 + inside..at + 3 + inside).unwrap_or(&[]);
    matches!(after, [first, second] if first.kind == Kind::RightAngle && second.kind == Kind::In)
}

/// Whether the `==` at `define` was intended as `=`: its would-be head continues an expression on the same
/// line.
fn is_mistyped_equality(tokens: &[Token<'_>], head: Option<usize>, define: usize) -> bool {
    let Some(before) = head.and_then(|head| head.checked_sub(1)) else { return false };
    let expects_operand = matches!(
        tokens[before].kind,
        Kind::Define
            | Kind::And
            | Kind::Or
            | Kind::Infix
            | Kind::In
            | Kind::Equal
            | Kind::Prefix
            | Kind::Minus
            | Kind::LeftParen
            | Kind::If
            | Kind::Then
            | Kind::Else
            | Kind::Colon
            | Kind::Dot
    );
    expects_operand && tokens[before].line == tokens[define].line
}

/// Whether the token at `equal` is a `=` that was intended as `==`: its would-be head begins a line, and
/// cannot continue the previous one.
fn is_mistyped_definition(tokens: &[Token<'_>], partners: &[usize], equal: usize) -> bool {
    if tokens[equal].kind != Kind::Equal {
        return false;
    }
    let Some(head) = definition_head(tokens, partners, equal).filter(|head| *head > 0) else { return false };
    let before = tokens[head - 1];
    tokens[head].kind == Kind::Name
        && (head + 1 == equal || tokens[head + 1].kind == Kind::LeftParen)
        && (before.kind.ends_operand() || before.kind == Kind::Separator)
        && before.line < tokens[head].line
}

/// The index at which the definition head before the `==` at `define` begins.
fn definition_head(tokens: &[Token<'_>], partners: &[usize], define: usize) -> Option<usize> {
    let last = define.checked_sub(1)?;
    // Redefining `TRUE` is an error, but name resolution reports it.
    let is_name =
        |at: usize| tokens.get(at).is_some_and(|token| matches!(token.kind, Kind::Name | Kind::Given));
    match tokens[last].kind {
        Kind::RightParen | Kind::RightSquare => {
            let opening = partners[last];
            let head = opening.checked_sub(1)?;
            (opening != last && is_name(head)).then_some(head)
        }
        Kind::Postfix => last.checked_sub(1).filter(|head| is_name(*head)),
        Kind::Name | Kind::Given => {
            let Some(symbol) = last.checked_sub(1) else { return Some(last) };
            let one_line = |at: usize| tokens[at].line == tokens[define].line;
            match tokens[symbol].kind {
                Kind::Prefix if tokens[symbol].text == "-." => Some(symbol),
                // Likewise for redefining `~ a`.
                Kind::Prefix | Kind::Box
                    if symbol
                        .checked_sub(1)
                        .is_none_or(|before| tokens[before].line < tokens[symbol].line) =>
                {
                    Some(symbol)
                }
                // `a ++ b ==` must be on one line, so that an `x \cup` without a right operand does not
                // swallow the next definition.
                Kind::Infix | Kind::Minus => {
                    let head = symbol.checked_sub(1).filter(|head| is_name(*head) && one_line(*head));
                    Some(head.unwrap_or(last))
                }
                _ => Some(last),
            }
        }
        _ => None,
    }
}
