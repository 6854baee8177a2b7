//! Tokens, as produced by the lexer and refined by the passes between the lexer and the grammar.
//!
//! Invariant: the grammar decides by a token's kind alone; the text only supplies names and values.

use logos::Logos;

/// The kinds of token. Those without a pattern are produced by the hand-written part of the lexer, by
/// [`shape`](super::shape) (classified brackets) or by [`junction`](super::junction) (the boundaries of lists
/// and `CASE`s).
#[derive(Logos, Clone, Copy, Debug, PartialEq, Eq)]
pub(super) enum Kind {
    // Skipped by the lexer's own loop, because skipping in the generated lexer would recurse.
    #[regex(r"[ \t\r\n\x0b\x0c]+")]
    #[token("\u{00a0}")]
    #[token("\u{feff}")]
    Space,
    #[token("\\*")]
    LineComment,

    // Rescanned by the hand-written part of the lexer.
    /// The first character of a word, a decimal number or `_`.
    #[regex(r"[0-9A-Za-z_]")]
    Word,
    #[regex(r"\\[A-Za-z]+", priority = 3)]
    Command,
    #[token("(*")]
    CommentOpen,
    #[token("\"")]
    Quote,

    // Operands.
    #[token("ℕ")]
    #[token("ℤ")]
    #[token("ℝ")]
    Name,
    /// `TRUE`, `FALSE`, `BOOLEAN`, `STRING`: built-in names that cannot be redefined.
    Given,
    #[regex(r"\\([bB][01]+|[oO][0-7]+|[hH][0-9a-fA-F]+)", priority = 12)]
    Number,
    Text,
    #[token("@")]
    At,
    /// A placeholder operand for an error that has already been reported.
    Broken,

    // Operators; the token's text identifies which one.
    #[token("∧")]
    #[token("/\\")]
    And,
    #[token("∨")]
    #[token("\\/")]
    Or,
    #[token("-")]
    Minus,
    #[token("[]")]
    #[token("□")]
    Box,
    #[token("∈")]
    In,
    #[token("=")]
    Equal,
    #[token("!!")]
    #[token("#")]
    #[token("##")]
    #[token("$")]
    #[token("$$")]
    #[token("%")]
    #[token("%%")]
    #[token("&")]
    #[token("&&")]
    #[token("(+)")]
    #[token("(-)")]
    #[token("(.)")]
    #[token("(/)")]
    #[token("(\\X)")]
    #[token("*")]
    #[token("**")]
    #[token("+")]
    #[token("++")]
    #[token("-+->")]
    #[token("--")]
    #[token("-|")]
    #[token("..")]
    #[token("...")]
    #[token("/")]
    #[token("//")]
    #[token("/=")]
    #[token("::=")]
    #[token(":=")]
    #[token(":>")]
    #[token("<")]
    #[token("<:")]
    #[token("<=")]
    #[token("<=>")]
    #[token("=<")]
    #[token("=>")]
    #[token("=|")]
    #[token(">")]
    #[token(">=")]
    #[token("??")]
    #[token("@@")]
    #[token("\\")]
    #[token("^")]
    #[token("^^")]
    #[token("|")]
    #[token("|-")]
    #[token("|=")]
    #[token("||")]
    #[token("~>")]
    #[token("⇒")]
    #[token("≡")]
    #[token("⇔")]
    #[token("≠")]
    #[token("≤")]
    #[token("≥")]
    #[token("∉")]
    #[token("⊆")]
    #[token("⊇")]
    #[token("⊂")]
    #[token("⊃")]
    #[token("∪")]
    #[token("∩")]
    #[token("×")]
    #[token("÷")]
    #[token("∘")]
    #[token("⋅")]
    #[token("•")]
    #[token("●")]
    #[token("≔")]
    #[token("⩴")]
    #[token("‖")]
    #[token("‼")]
    #[token("⁇")]
    #[token("⋆")]
    #[token("◯")]
    #[token("⊕")]
    #[token("⊖")]
    #[token("⊗")]
    #[token("⊘")]
    #[token("⊙")]
    #[token("⊎")]
    #[token("⊓")]
    #[token("⊔")]
    #[token("⊏")]
    #[token("⊐")]
    #[token("⊑")]
    #[token("⊒")]
    #[token("≺")]
    #[token("≻")]
    #[token("⪯")]
    #[token("⪰")]
    #[token("≪")]
    #[token("≫")]
    #[token("∼")]
    #[token("≃")]
    #[token("≅")]
    #[token("≈")]
    #[token("≍")]
    #[token("≐")]
    #[token("∝")]
    #[token("≀")]
    #[token("⊢")]
    #[token("⊣")]
    #[token("⊨")]
    #[token("⫤")]
    #[token("↝")]
    #[token("⇸")]
    #[token("‥")]
    #[token("…")]
    #[token("⟹")]
    #[token("⟺")]
    Infix,
    #[token("~")]
    #[token("¬")]
    #[token("-.")]
    #[token("<>")]
    #[token("◇")]
    #[token("⋄")]
    Prefix,
    #[token("'")]
    #[token("′")]
    #[token("^+")]
    #[token("^*")]
    #[token("^#")]
    #[token("⁺")]
    Postfix,

    // Brackets as written.
    #[token("(")]
    LeftParen,
    #[token(")")]
    RightParen,
    #[token("[")]
    LeftSquare,
    #[token("]")]
    RightSquare,
    #[token("]_")]
    RightSquareSub,
    #[token("{")]
    LeftBrace,
    #[token("}")]
    RightBrace,
    #[token("<<")]
    #[token("⟨")]
    LeftAngle,
    #[token(">>")]
    #[token("⟩")]
    RightAngle,
    #[token(">>_")]
    #[token("⟩_")]
    RightAngleSub,

    // Classified opening brackets.
    /// `[x \in S |-> e]`
    FunctionOpen,
    /// `[a |-> 1]`
    RecordOpen,
    /// `[a : S]`
    RecordSetOpen,
    /// `[S -> T]`
    FunctionSetOpen,
    /// `[f EXCEPT ...]`
    ExceptOpen,
    /// `[A]_v`
    ActionOpen,
    /// `f[x]` and `![x]`
    IndexOpen,
    /// `f[x \in S] ==`
    FunctionDefOpen,
    /// `{a, b}`
    SetOpen,
    /// `{x \in S : p}`
    FilterOpen,
    /// `{e : x \in S}`
    MapOpen,

    // Junction lists and `CASE`s.
    AndList,
    OrList,
    NextItem,
    EndList,
    CaseArm,
    EndCase,

    // Punctuation.
    #[token("==")]
    #[token("≜")]
    Define,
    #[token(",")]
    Comma,
    #[token(":")]
    Colon,
    #[token("::")]
    #[token("∷")]
    Label,
    #[token(".")]
    Dot,
    #[token("!")]
    Bang,
    Underscore,
    #[token("|->")]
    #[token("↦")]
    #[token("⟼")]
    MapsTo,
    #[token("->")]
    #[token("→")]
    #[token("⟶")]
    Arrow,
    #[token("<-")]
    #[token("←")]
    #[token("⟵")]
    Substitute,
    #[regex("-----*", priority = 20)]
    Separator,
    #[regex("=====*", priority = 20)]
    ModuleEnd,
    /// A step name such as `<1>2`, which the lexer recognizes by rescanning a `<`.
    Step,
    /// `<<`, `>>`, `:` or `@` after a `!`.
    Selector,
    /// An operator symbol used as the name of the operator.
    Symbol,
    /// The name of a proof step, cited as a fact.
    CitedStep,

    // Words.
    #[token("∀")]
    #[token("∃")]
    Quantifier,
    TemporalQuantifier,
    Choose,
    If,
    Then,
    Else,
    Case,
    Other,
    Let,
    LetIn,
    Except,
    Lambda,
    Weak,
    Strong,
    Module,
    Extends,
    Constant,
    Variable,
    Assume,
    Theorem,
    Local,
    Instance,
    With,
    Recursive,
    New,
    Level,
    Prove,
    /// `[]ASSUME` and `[]PROVE`.
    BoxAssume,
    BoxProve,
    Proof,
    By,
    Only,
    Def,
    Obvious,
    Omitted,
    Use,
    Hide,
    Qed,
    Suffices,
    /// `CASE` as the keyword of a proof step.
    CaseStep,
    Have,
    Take,
    Witness,
    Pick,
    DefineWord,
}

impl Kind {
    /// The kind of a word: a keyword, or else [`Kind::Name`].
    pub(super) fn of_word(word: &str) -> Self {
        match word {
            "CHOOSE" => Self::Choose,
            "IF" => Self::If,
            "THEN" => Self::Then,
            "ELSE" => Self::Else,
            "CASE" => Self::Case,
            "OTHER" => Self::Other,
            "LET" => Self::Let,
            "IN" => Self::LetIn,
            "EXCEPT" => Self::Except,
            "LAMBDA" => Self::Lambda,
            "MODULE" => Self::Module,
            "EXTENDS" => Self::Extends,
            "CONSTANT" | "CONSTANTS" => Self::Constant,
            "VARIABLE" | "VARIABLES" => Self::Variable,
            "ASSUME" | "ASSUMPTION" | "AXIOM" => Self::Assume,
            "THEOREM" | "LEMMA" | "PROPOSITION" | "COROLLARY" => Self::Theorem,
            "LOCAL" => Self::Local,
            "INSTANCE" => Self::Instance,
            "WITH" => Self::With,
            "RECURSIVE" => Self::Recursive,
            "NEW" => Self::New,
            "STATE" | "ACTION" | "TEMPORAL" => Self::Level,
            "PROVE" => Self::Prove,
            "PROOF" => Self::Proof,
            "BY" => Self::By,
            "ONLY" => Self::Only,
            "DEF" | "DEFS" => Self::Def,
            "OBVIOUS" => Self::Obvious,
            "OMITTED" => Self::Omitted,
            "USE" => Self::Use,
            "HIDE" => Self::Hide,
            "QED" => Self::Qed,
            "TAKE" => Self::Take,
            "HAVE" => Self::Have,
            "WITNESS" => Self::Witness,
            "PICK" => Self::Pick,
            "SUFFICES" => Self::Suffices,
            "DEFINE" => Self::DefineWord,
            "TRUE" | "FALSE" | "BOOLEAN" | "STRING" => Self::Given,
            "SUBSET" | "UNION" | "DOMAIN" | "UNCHANGED" | "ENABLED" => Self::Prefix,
            _ => Self::Name,
        }
    }

    /// Whether this is an operator symbol, which names the operator when it has no operands.
    pub(super) fn is_symbol(self) -> bool {
        matches!(
            self,
            Self::And
                | Self::Or
                | Self::Minus
                | Self::Box
                | Self::Infix
                | Self::In
                | Self::Equal
                | Self::Prefix
                | Self::Postfix
        )
    }

    /// Whether such a token can only begin an operand.
    pub(super) fn begins_operand(self) -> bool {
        matches!(
            self,
            Self::Name
                | Self::Given
                | Self::Number
                | Self::Text
                | Self::At
                | Self::Broken
                | Self::LeftParen
                | Self::LeftSquare
                | Self::LeftBrace
                | Self::LeftAngle
                | Self::FunctionOpen
                | Self::RecordOpen
                | Self::RecordSetOpen
                | Self::FunctionSetOpen
                | Self::ExceptOpen
                | Self::ActionOpen
                | Self::SetOpen
                | Self::FilterOpen
                | Self::MapOpen
                | Self::Quantifier
                | Self::TemporalQuantifier
                | Self::Choose
                | Self::If
                | Self::Case
                | Self::Let
                | Self::Weak
                | Self::Strong
        )
    }

    /// Whether such a token can end an operand, so that an operator or a terminator must follow.
    pub(super) fn ends_operand(self) -> bool {
        matches!(
            self,
            Self::Name
                | Self::Given
                | Self::Number
                | Self::Text
                | Self::At
                | Self::Selector
                | Self::Symbol
                | Self::CitedStep
                | Self::Broken
                | Self::Postfix
                | Self::RightParen
                | Self::RightSquare
                | Self::RightBrace
                | Self::RightAngle
                | Self::EndList
                | Self::EndCase
        )
    }
}

/// The tab width, as in SANY.
pub(super) const TAB: u32 = 8;

/// A token with its location.
#[derive(Clone, Copy, Debug)]
pub(super) struct Token<'s> {
    /// Its kind.
    pub(super) kind: Kind,
    /// Its source text.
    pub(super) text: &'s str,
    /// Its first byte.
    pub(super) start: u32,
    /// One past its last byte.
    pub(super) end: u32,
    /// Its line, from 0.
    pub(super) line: u32,
    /// Its column in characters, from 0; a tab advances to the next multiple of [`TAB`].
    pub(super) column: u32,
    /// Whether the head of a definition (`Op(x) ==`) begins here, at any nesting level.
    pub(super) begins_definition: bool,
    /// For a bracket, whether it has a matching one.
    pub(super) paired: bool,
}
