//! Splits SMT-LIB text into nested lists.

/// A symbol, a keyword or a numeral; or a list in parentheses.
#[derive(Debug)]
pub(super) enum Syntax<'a> {
    Atom(&'a str),
    List(Vec<Syntax<'a>>),
}

impl<'a> Syntax<'a> {
    pub(super) fn atom(&self) -> Result<&'a str, String> {
        match self {
            Self::Atom(text) => Ok(text),
            Self::List(_) => Err("a list is in the place of a name".to_owned()),
        }
    }

    pub(super) fn list(&self) -> Result<&[Self], String> {
        match self {
            Self::List(items) => Ok(items),
            Self::Atom(text) => Err(format!("`{text}` is in the place of a list")),
        }
    }
}

/// The commands of a script without strings and quoted symbols.
pub(super) fn parse(text: &str) -> Result<Vec<Syntax<'_>>, String> {
    let mut current = Vec::new();
    let mut enclosing = Vec::new();
    let code = text.lines().filter_map(|line| line.split(';').next());
    for piece in code.flat_map(|line| line.split_inclusive(['(', ')'])) {
        current.extend(piece.trim_end_matches(['(', ')']).split_whitespace().map(Syntax::Atom));
        if piece.ends_with('(') {
            enclosing.push(std::mem::take(&mut current));
        } else if piece.ends_with(')') {
            let outer = enclosing.pop().ok_or("a parenthesis closes nothing")?;
            let list = std::mem::replace(&mut current, outer);
            current.push(Syntax::List(list));
        }
    }
    if enclosing.is_empty() { Ok(current) } else { Err("a parenthesis is not closed".to_owned()) }
}
