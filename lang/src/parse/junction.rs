//! The layout pass (an off-side rule): turns the alignment of bulleted `/\` and `\/` lists into explicit
//! tokens, so that the grammar is independent of columns.
//!
//! A `/\` or `\/` where an operand is expected opens a list in its column. The same symbol in that column
//! begins the next item. Any other token in that column or to its left ends the list, as does any token that
//! ends the enclosing construct (`THEN`, `,`, a closing bracket, the next definition, ...). `CASE` receives
//! an end token in the same way, which distinguishes the `[]` between its arms from the temporal operator
//! `[]`.
//!
//! An operator symbol used as a name (`Fold(+, s)`, `+ <- F`, `V!+`, `DEF +`) becomes a [`Kind::Symbol`]
//! here, where the adjacent tokens are known.
//!
//! An unclosed bracket and its contents become a single [`Kind::Broken`] operand, so that the surrounding
//! text can still be parsed.
//!
//! Invariant: in the output, every bracket, [`Kind::AndList`], [`Kind::OrList`] and [`Kind::Case`] is closed
//! and properly nested, and each `-` and `[]` is classified as infix, prefix or separator. The pass takes
//! linear time: each token is examined once, and each construct is opened and closed once.
#![expect(clippy::wildcard_enum_match_arm, reason = "a pass names the tokens that concern it")]

use super::errors::ParseError;
use super::token::{Kind, Token};
use crate::source::{FileId, Span};

/// An entry of the stack of open constructs.
#[derive(Clone, Copy)]
enum Context {
    /// A list of `/\` (or `\/`).
    List,
    /// A bracket, at index `opening` in the input and index `at` in the output. `arguments` is true if it
    /// encloses the arguments of an operator. `outside` saves the counts of the enclosing bracket.
    Bracket { opening: usize, at: usize, arguments: bool, outside: WaitCounts },
    /// A construct that expects a particular keyword or symbol.
    Waits(Wait),
}

/// The state of a construct that expects a particular keyword or symbol.
#[derive(Clone, Copy, PartialEq, Eq)]
enum Wait {
    /// `IF`, waiting for `THEN`.
    If,
    /// `THEN`, waiting for `ELSE`.
    Then,
    /// `CASE` or the `[]` of an arm, waiting for its `->`.
    Case,
    /// After the `->` of an arm, waiting for another arm.
    Value,
    /// `OTHER`, waiting for its `->`.
    LastArm,
    /// After the `->` of `OTHER`: the next `[]` belongs to an enclosing `CASE`.
    LastValue,
    /// `LET`, waiting for `IN`.
    Let,
    /// A binder, waiting for its `:`.
    Binder,
}

/// The number of open constructs in each [`Wait`] state.
#[derive(Clone, Copy, Default)]
struct WaitCounts([u32; 8]);

/// An open list: its operator, its column, and its index in the context stack.
#[derive(Clone, Copy)]
struct List {
    conjunction: bool,
    column: u32,
    context: usize,
}

/// The tokens of one declaration or proof step, after the layout pass.
pub(super) struct Layout<'s> {
    /// The input for the grammar.
    pub(super) tokens: Vec<Token<'s>>,
    /// Unbalanced brackets, and brackets that conflict with the alignment of a list.
    pub(super) errors: Vec<ParseError>,
}

/// Runs the layout pass on one unit (a declaration or a proof step).
pub(super) fn lay_out<'s>(file: FileId, unit: &[Token<'s>]) -> Layout<'s> {
    let mut pass = LayoutPass {
        file,
        unit,
        contexts: Vec::new(),
        lists: Vec::new(),
        brackets: Vec::new(),
        waiting: WaitCounts::default(),
        everywhere: WaitCounts::default(),
        is_citing: false,
        strays: Vec::new(),
        out: Vec::with_capacity(unit.len() + unit.len() / 4 + 8),
        errors: Vec::new(),
    };
    for at in 0..unit.len() {
        pass.token(at);
    }
    while !pass.contexts.is_empty() {
        pass.close_inner();
        pass.abandon_bracket(None);
    }
    Layout { tokens: pass.out, errors: pass.errors }
}

struct LayoutPass<'u, 's> {
    file: FileId,
    unit: &'u [Token<'s>],
    contexts: Vec<Context>,
    /// The open lists; their columns increase from outermost to innermost.
    lists: Vec<List>,
    /// The indices of the open brackets in `contexts`.
    brackets: Vec<usize>,
    /// The counts of open constructs within the innermost bracket.
    waiting: WaitCounts,
    /// The counts of open constructs over all brackets.
    everywhere: WaitCounts,
    /// Whether the next token is in the list after a `DEF`.
    is_citing: bool,
    /// The output positions at which unmatched closing brackets were dropped.
    strays: Vec<usize>,
    out: Vec<Token<'s>>,
    errors: Vec<ParseError>,
}

impl<'s> LayoutPass<'_, 's> {
    fn token(&mut self, at: usize) {
        let token = self.unit[at];
        if self.next_item(token) {
            return;
        }
        let last = self.out.last().map(|last| last.kind);
        let operand_ended = last.is_some_and(Kind::ends_operand);
        if token.begins_definition {
            if last == Some(Kind::Step) {
                // The keyword `DEFINE` is optional, so insert it.
                let word = virtual_token(Kind::DefineWord, token.start, Token { end: token.start, ..token });
                self.open(word, Wait::Let);
            }
            self.leave_unclosed(token, Wait::Let);
            self.close_until(&[Wait::Let]);
        }
        if token.kind.is_symbol() && self.is_operator(at, last) {
            self.push(token, Kind::Symbol);
            return;
        }
        if self.is_bang_before_bangs(at) {
            // `V!!!(a, b)`: the lexer split this as `!!` `!`, but it means `!` `!!`.
            self.push(Token { text: "!", end: token.start + 1, ..token }, Kind::Bang);
            return;
        }
        if token.kind == Kind::Bang
            && at.checked_sub(1).is_some_and(|before| self.is_bang_before_bangs(before))
        {
            self.push(Token { text: "!!", start: token.start - 1, ..token }, Kind::Symbol);
            return;
        }
        match token.kind {
            Kind::And | Kind::Or => {
                let conjunction = token.kind == Kind::And;
                if operand_ended || last == Some(Kind::Underscore) {
                    self.push(token, Kind::Infix);
                } else {
                    let context = self.contexts.len();
                    self.contexts.push(Context::List);
                    self.lists.push(List { conjunction, column: token.column, context });
                    self.push(token, if conjunction { Kind::AndList } else { Kind::OrList });
                }
            }
            Kind::Minus if operand_ended || last == Some(Kind::Underscore) => self.push(token, Kind::Infix),
            Kind::Infix if operand_ended && self.is_bracketed_symbol(at) => {
                // `Op(+)`: no right operand follows, so `(+)` is not the infix operator.
                let (start, end) = (token.start, token.end);
                let inside = &token.text[1..token.text.len() - 1];
                self.push(Token { text: "(", end: start + 1, ..token }, Kind::LeftParen);
                self.push(Token { text: inside, start: start + 1, end: end - 1, ..token }, Kind::Symbol);
                self.push(Token { text: ")", start: end - 1, ..token }, Kind::RightParen);
            }
            Kind::Minus => self.push(Token { text: "-.", ..token }, Kind::Prefix),
            // `[]ASSUME` and `[]PROVE` are single keywords.
            Kind::Box if self.is_box_keyword(at) => {}
            Kind::Assume if at.checked_sub(1).is_some_and(|before| self.is_box_keyword(before)) => {
                self.push(Token { start: token.start - 2, ..token }, Kind::BoxAssume);
            }
            Kind::Prove if at.checked_sub(1).is_some_and(|before| self.is_box_keyword(before)) => {
                self.close_inner();
                self.push(Token { start: token.start - 2, ..token }, Kind::BoxProve);
            }
            Kind::Box if operand_ended => {
                if self.close_until(&[Wait::Case, Wait::Value]) {
                    self.advance_state(Wait::Case);
                }
                self.push(token, Kind::CaseArm);
            }
            Kind::Other => {
                if matches!(self.contexts.last(), Some(Context::Waits(Wait::Case))) {
                    self.advance_state(Wait::LastArm);
                }
                self.push(token, token.kind);
            }
            Kind::Box => self.push(token, Kind::Prefix),
            Kind::If => self.open(token, Wait::If),
            Kind::Case if last == Some(Kind::Step) => self.push(token, Kind::CaseStep),
            Kind::Case => self.open(token, Wait::Case),
            // `DEFINE` behaves like a `LET` that ends with the step.
            Kind::Let | Kind::DefineWord => self.open(token, Wait::Let),
            Kind::Quantifier | Kind::TemporalQuantifier | Kind::Choose | Kind::Lambda | Kind::Pick => {
                self.open(token, Wait::Binder);
            }
            Kind::Then => {
                if self.end_wait(token, Wait::If) {
                    self.wait(Wait::Then);
                }
                self.push(token, token.kind);
            }
            Kind::Else => {
                self.end_wait(token, Wait::Then);
                self.push(token, token.kind);
            }
            Kind::LetIn => {
                self.end_wait(token, Wait::Let);
                self.push(token, token.kind);
            }
            Kind::Colon => {
                // A binder's colon ends the binder; a bracket's colon leaves the bracket open.
                if self.close_until(&[Wait::Binder]) {
                    self.pop();
                } else {
                    self.close_inner();
                }
                self.push(token, token.kind);
            }
            Kind::Comma => {
                // The comma may belong to a binder, or to `RECURSIVE f, g` or `WITH x <- a, y <- b` in a
                // `LET`.
                if !self.close_until(&[Wait::Binder, Wait::Let]) {
                    self.close_inner();
                }
                self.push(token, token.kind);
            }
            Kind::Arrow => {
                // The arrow of a `CASE` arm, or of `[S -> T]`.
                if self.close_until(&[Wait::Case, Wait::LastArm]) {
                    let last = matches!(self.contexts.last(), Some(Context::Waits(Wait::LastArm)));
                    self.advance_state(if last { Wait::LastValue } else { Wait::Value });
                } else {
                    self.close_inner();
                }
                self.push(token, token.kind);
            }
            Kind::Recursive => {
                self.close_until(&[Wait::Let]);
                self.push(token, token.kind);
            }
            Kind::Substitute => {
                if !self.close_until(&[Wait::Let]) {
                    self.close_inner();
                }
                self.push(token, token.kind);
            }
            Kind::MapsTo | Kind::Except => {
                self.close_inner();
                self.push(token, token.kind);
            }
            Kind::Prove | Kind::Proof | Kind::By | Kind::Only | Kind::Def | Kind::Obvious | Kind::Omitted => {
                // None of these can occur inside brackets.
                while !self.contexts.is_empty() {
                    self.close_inner();
                    self.abandon_bracket(Some(token));
                }
                self.push(token, token.kind);
            }
            Kind::LeftParen
            | Kind::LeftSquare
            | Kind::LeftBrace
            | Kind::LeftAngle
            | Kind::FunctionOpen
            | Kind::RecordOpen
            | Kind::RecordSetOpen
            | Kind::FunctionSetOpen
            | Kind::ExceptOpen
            | Kind::ActionOpen
            | Kind::IndexOpen
            | Kind::FunctionDefOpen
            | Kind::SetOpen
            | Kind::FilterOpen
            | Kind::MapOpen => {
                let arguments = token.kind == Kind::LeftParen
                    && matches!(last, Some(Kind::Name | Kind::Symbol | Kind::Selector | Kind::Bang));
                self.brackets.push(self.contexts.len());
                let outside = std::mem::take(&mut self.waiting);
                self.contexts.push(Context::Bracket { opening: at, at: self.out.len(), arguments, outside });
                self.push(token, token.kind);
            }
            Kind::RightParen
            | Kind::RightSquare
            | Kind::RightSquareSub
            | Kind::RightBrace
            | Kind::RightAngle
            | Kind::RightAngleSub => self.close_bracket(token),
            _ => self.push(token, token.kind),
        }
    }

    /// Closes the lists that end because of the token's column. Returns whether the token was consumed as the
    /// bullet of the next item.
    fn next_item(&mut self, token: Token<'s>) -> bool {
        if self.lists.last().is_none_or(|list| list.column < token.column) {
            return false;
        }
        let ended = self.lists.iter().rev().take_while(|list| list.column >= token.column).last().copied();
        let Some(List { conjunction, column, context: first }) = ended else { return false };
        if let Some((bracket, opening)) = self.bracket()
            && bracket > first
            && brackets_match(self.unit[opening].kind, token.kind)
        {
            let at = self.span(token);
            let opening = self.span(self.unit[opening]);
            self.errors.push(ParseError::BracketLeftOfList { at, opening });
            return false;
        }
        let bullet = column == token.column && token.kind == if conjunction { Kind::And } else { Kind::Or };
        let keep = first + usize::from(bullet);
        while self.contexts.len() > keep {
            if let Some(Context::Bracket { .. }) = self.contexts.last() {
                self.abandon_bracket(Some(token));
            } else {
                self.pop();
            }
        }
        if bullet {
            self.push(token, Kind::NextItem);
        }
        bullet
    }

    /// Whether the symbol at `at`, which follows a token of kind `last`, is used as the name of its operator.
    fn is_operator(&self, at: usize, last: Option<Kind>) -> bool {
        let next = self.unit.get(at + 1);
        let next_kind = next.map(|next| next.kind);
        let closed = next.is_none_or(|next| next.begins_definition)
            || matches!(next_kind, Some(Kind::Comma | Kind::RightParen | Kind::LetIn | Kind::Def));
        match last {
            // `V!+`, `DEF +`
            Some(Kind::Bang | Kind::Def) => true,
            // `WITH x <- +`
            Some(Kind::Substitute) if closed => true,
            // `WITH + <- F`
            Some(Kind::With) => next_kind == Some(Kind::Substitute),
            Some(Kind::Comma) if next_kind == Some(Kind::Substitute) => true,
            Some(Kind::Comma) if self.is_citing => true,
            Some(Kind::LeftParen | Kind::Comma)
                if matches!(self.contexts.last(), Some(Context::Bracket { arguments: true, .. }))
                    && matches!(next_kind, Some(Kind::Comma | Kind::RightParen)) =>
            {
                true
            }
            // `+(a, b)`
            _ => {
                let nonfix =
                    matches!(self.unit[at].kind, Kind::Infix | Kind::In | Kind::Equal | Kind::Postfix);
                nonfix && !last.is_some_and(Kind::ends_operand) && next_kind == Some(Kind::LeftParen)
            }
        }
    }

    /// Whether the token at `at` is `!!` and is immediately followed by a third `!`.
    fn is_bang_before_bangs(&self, at: usize) -> bool {
        let token = self.unit[at];
        let next = self.unit.get(at + 1);
        token.text == "!!" && next.is_some_and(|next| next.kind == Kind::Bang && next.start == token.end)
    }

    /// Whether the token at `at` is the `[]` of `[]ASSUME` or `[]PROVE`.
    fn is_box_keyword(&self, at: usize) -> bool {
        let token = self.unit[at];
        let next = self.unit.get(at + 1);
        token.text == "[]"
            && next.is_some_and(|next| matches!(next.text, "ASSUME" | "PROVE") && next.start == token.end)
    }

    /// Whether the symbol at `at` is one such as `(+)`, without a right operand.
    fn is_bracketed_symbol(&self, at: usize) -> bool {
        let text = self.unit[at].text;
        // There is no operator `.`.
        let bracketed = text.starts_with('(') && text != "(.)";
        let named = self.out.last().is_some_and(|last| last.kind == Kind::Name);
        let next = self.unit.get(at + 1);
        let operand = next.is_some_and(|next| !next.begins_definition && next.kind.begins_operand());
        bracketed && named && !operand
    }

    fn span(&self, token: Token<'s>) -> Span {
        Span { file: self.file, start: token.start, end: token.end }
    }

    fn push(&mut self, token: Token<'s>, kind: Kind) {
        let listed = matches!(
            kind,
            Kind::Name | Kind::CitedStep | Kind::Symbol | Kind::Module | Kind::Comma | Kind::Bang
        );
        self.is_citing = kind == Kind::Def || self.is_citing && listed;
        self.out.push(Token { kind, ..token });
    }

    fn open(&mut self, token: Token<'s>, wait: Wait) {
        self.wait(wait);
        self.push(token, token.kind);
    }

    fn wait(&mut self, wait: Wait) {
        self.contexts.push(Context::Waits(wait));
        self.waiting.0[wait as usize] += 1;
        self.everywhere.0[wait as usize] += 1;
    }

    fn unwait(&mut self, wait: Wait) {
        self.waiting.0[wait as usize] -= 1;
        self.everywhere.0[wait as usize] -= 1;
    }

    /// Moves the innermost construct to the state `wait`.
    fn advance_state(&mut self, wait: Wait) {
        if let Some(Context::Waits(before)) = self.contexts.pop() {
            self.unwait(before);
        }
        self.wait(wait);
    }

    /// The innermost bracket: its index in `contexts` and its index in the input.
    fn bracket(&self) -> Option<(usize, usize)> {
        let position = *self.brackets.last()?;
        match self.contexts[position] {
            Context::Bracket { opening, .. } => Some((position, opening)),
            Context::List | Context::Waits(_) => None,
        }
    }

    /// Closes the innermost construct. Emits an end token only for a list or a `CASE`.
    fn pop(&mut self) {
        let end = match self.contexts.pop() {
            Some(Context::List) => {
                self.lists.pop();
                Kind::EndList
            }
            Some(Context::Waits(wait)) => {
                self.unwait(wait);
                if !matches!(wait, Wait::Case | Wait::Value | Wait::LastArm | Wait::LastValue) {
                    return;
                }
                Kind::EndCase
            }
            Some(Context::Bracket { outside, .. }) => {
                self.brackets.pop();
                self.waiting = outside;
                return;
            }
            None => return,
        };
        if let Some(last) = self.out.last().copied() {
            self.out.push(virtual_token(end, last.end, last));
        }
    }

    /// Ends everything inside the innermost bracket.
    fn close_inner(&mut self) {
        let keep = self.brackets.last().map_or(0, |bracket| bracket + 1);
        while self.contexts.len() > keep {
            self.pop();
        }
    }

    /// Closes constructs until the innermost one is in a `wanted` state. Returns false and does nothing if
    /// there is no such construct within the innermost bracket.
    fn close_until(&mut self, wanted: &[Wait]) -> bool {
        if wanted.iter().all(|wait| self.waiting.0[*wait as usize] == 0) {
            return false;
        }
        while !matches!(self.contexts.last(), Some(Context::Waits(wait)) if wanted.contains(wait)) {
            self.pop();
        }
        true
    }

    /// Like `close_until`, but also closes the wanted construct itself.
    fn end_wait(&mut self, token: Token<'s>, wanted: Wait) -> bool {
        self.leave_unclosed(token, wanted);
        let found = self.close_until(&[wanted]);
        if found {
            self.pop();
        }
        found
    }

    /// Abandons unmatched brackets if the construct that `token` continues is open outside them.
    fn leave_unclosed(&mut self, token: Token<'s>, wanted: Wait) {
        while self.waiting.0[wanted as usize] == 0
            && self.everywhere.0[wanted as usize] > 0
            && self.bracket().is_some_and(|(_, opening)| !self.unit[opening].paired)
        {
            self.close_inner();
            self.abandon_bracket(Some(token));
        }
    }

    fn close_bracket(&mut self, token: Token<'s>) {
        // A stray closing bracket does not close a bracket whose match is elsewhere.
        while let Some((_, opening)) = self.bracket() {
            let opening = self.unit[opening];
            if brackets_match(opening.kind, token.kind) {
                self.close_inner();
                let at = self.innermost_start();
                self.pop();
                self.push(token, token.kind);
                if !opening.paired && matches!(opening.kind, Kind::LeftSquare | Kind::LeftBrace) {
                    // The bracket could not be classified, because something inside it is unclosed.
                    self.collapse(at, false);
                }
                return;
            }
            if opening.paired {
                break;
            }
            self.close_inner();
            self.abandon_bracket(Some(token));
            let outer = self.bracket().map(|(_, outer)| self.unit[outer]);
            if !outer.is_some_and(|outer| brackets_match(outer.kind, token.kind) || !outer.paired) {
                // Treat the token as closing the abandoned bracket, although their kinds differ.
                return;
            }
        }
        // If it is paired, its match is in another declaration, where the error is reported.
        if !token.paired {
            self.strays.push(self.out.len());
            let at = self.span(token);
            self.errors.push(ParseError::UnopenedBracket { at, text: token.text.to_owned() });
        }
    }

    /// The index of the innermost bracket in the output.
    fn innermost_start(&self) -> usize {
        match self.brackets.last().map(|bracket| self.contexts[*bracket]) {
            Some(Context::Bracket { at, .. }) => at,
            Some(Context::List | Context::Waits(_)) | None => self.out.len(),
        }
    }

    /// Reports the innermost bracket, which must be on top of the context stack, as unclosed, and collapses
    /// it.
    fn abandon_bracket(&mut self, before: Option<Token<'s>>) {
        let Some(Context::Bracket { opening, at, arguments, .. }) = self.contexts.last().copied() else {
            return;
        };
        self.pop();
        // Avoid follow-up errors: an unterminated string may have swallowed the closing bracket, or a stray
        // one may have been intended to close it. Of nested unclosed brackets, only one is reported.
        let known = |token: &Token<'_>| {
            token.kind == Kind::Broken && (token.text.is_empty() || token.text.starts_with('"'))
        };
        let meant = self.strays.last().is_some_and(|stray| *stray > at);
        if !meant && !self.out[at..].iter().any(known) {
            let opening = self.unit[opening];
            self.errors.push(ParseError::UnclosedBracket {
                at: self.span(opening),
                text: opening.text.to_owned(),
                before: before.map(|token| (token.text.to_owned(), self.span(token))),
            });
        }
        self.collapse(at, arguments);
    }

    /// Replaces the output from the bracket at `at` onwards by one broken operand.
    fn collapse(&mut self, at: usize, arguments: bool) {
        let opening = self.out[at];
        let end = self.out.last().map_or(opening.end, |last| last.end);
        let index = opening.kind == Kind::LeftSquare
            && at.checked_sub(1).is_some_and(|before| self.out[before].kind.ends_operand());
        self.out.truncate(at);
        if arguments || index {
            self.push(opening, if index { Kind::IndexOpen } else { opening.kind });
        }
        self.out.push(Token { end, ..virtual_token(Kind::Broken, opening.start, opening) });
        if arguments || index {
            let closing = if index { Kind::RightSquare } else { Kind::RightParen };
            self.out.push(virtual_token(closing, end, Token { end, ..opening }));
        }
    }
}

/// A synthetic token with empty text, spanning from `start` to the end of `anchor`.
pub(super) fn virtual_token(kind: Kind, start: u32, anchor: Token<'_>) -> Token<'_> {
    Token { kind, text: "", start, begins_definition: false, paired: false, ..anchor }
}

/// Whether `closing` matches `opening`, however `opening` was classified.
fn brackets_match(opening: Kind, closing: Kind) -> bool {
    match closing {
        Kind::RightParen => opening == Kind::LeftParen,
        Kind::RightBrace => {
            matches!(opening, Kind::LeftBrace | Kind::SetOpen | Kind::FilterOpen | Kind::MapOpen)
        }
        Kind::RightAngle | Kind::RightAngleSub => opening == Kind::LeftAngle,
        Kind::RightSquareSub => matches!(opening, Kind::LeftSquare | Kind::ActionOpen),
        Kind::RightSquare => matches!(
            opening,
            Kind::LeftSquare
                | Kind::FunctionOpen
                | Kind::RecordOpen
                | Kind::RecordSetOpen
                | Kind::FunctionSetOpen
                | Kind::ExceptOpen
                | Kind::IndexOpen
                | Kind::FunctionDefOpen
        ),
        _ => false,
    }
}
