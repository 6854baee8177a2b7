//! TLA+ equivalents of keywords and symbols from other languages, for error messages.
//!
//! The table is consulted only after an error, since a module may define `&&` or `not` itself.

/// A suggestion for replacing `written`, phrased to follow the word "write"; `None` if it is not in the
/// table.
pub(crate) fn tla_equivalent(written: &str) -> Option<String> {
    let meant = match written {
        "&&" | "and" | "AND" | "\\wedge" => "/\\",
        "||" | "or" | "OR" | "\\vee" => "\\/",
        "!" | "∼" | "not" | "NOT" => "~",
        "!=" | "~=" | "<>" | "\\ne" | "\\neq" => "#",
        "==" | ":=" => "=",
        "->" | "→" | "implies" | "\\implies" | "\\Rightarrow" => "=>",
        "\\iff" | "\\Leftrightarrow" => "<=>",
        "\\le" | "\\leqslant" => "=<",
        "\\ge" | "\\geqslant" => ">=",
        "forall" | "\\all" => "\\A",
        "exists" | "\\ex" => "\\E",
        "\\subset" => "\\subseteq",
        "\\setminus" => "\\",
        "\\emptyset" | "\\varnothing" => "{}",
        "\\mapsto" => "|->",
        "\\to" | "\\rightarrow" => "->",
        "\\langle" => "<<",
        "\\rangle" => ">>",
        "..." => "..",
        "mod" | "\\bmod" => "%",
        "div" => "\\div",
        "//" | "--" => "\\* ...",
        "true" | "True" => "TRUE",
        "false" | "False" => "FALSE",
        "if" => "IF",
        "then" => "THEN",
        "else" => "ELSE",
        "let" => "LET",
        "case" => "CASE",
        "choose" => "CHOOSE",
        "unchanged" => "UNCHANGED",
        "domain" => "DOMAIN",
        "union" => "\\cup",
        "intersect" => "\\cap",
        _ => return None,
    };
    Some(format!("`{meant}` for `{written}`"))
}
