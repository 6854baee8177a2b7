//! A file of conjuncts: a fragment of a module, whose *items* are formulas and definitions with the comments above them.

/// An item, divided into its parts.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct Item<'a> {
    /// The lines of comments above it, with their line ends.
    pub comment: &'a str,
    /// The rest.
    pub body: &'a str,
}

/// The texts of the items of a file. Each starts at the left margin, and goes on over indented lines.
pub fn items(text: &str) -> Vec<String> {
    let mut items: Vec<String> = Vec::new();
    let mut rest = text;
    loop {
        let (comment, after) = rest.split_at(comment_length(rest));
        let Some(line) = after.split_inclusive('\n').next() else { return items };
        rest = &after[line.len()..];

        let comment = comment.lines().filter(|it| !it.trim().is_empty());
        let lines = Vec::from_iter(comment.chain([line.trim_end()])).join("\n");
        match items.last_mut().filter(|_| line.starts_with(char::is_whitespace)) {
            Some(last) => last.extend(["\n", &lines]),
            None => items.push(lines),
        }
    }
}

impl<'a> Item<'a> {
    /// Divides the text of an item. A formula on one line may start with `/\`.
    pub fn new(text: &'a str) -> Self {
        let (comment, body) = text.split_at(comment_length(text));
        // A bullet is kept where later lines may be aligned with the text after it.
        let body = body.trim();
        let body = body.strip_prefix("/\\").filter(|_| !body.contains('\n')).unwrap_or(body);
        Self { comment: comment.trim_start(), body: body.trim_start() }
    }

    /// If it is a definition or declares one, what precedes `==`: the name, and any parameters.
    pub fn head(self) -> Option<&'a str> {
        if self.words().next() == Some("RECURSIVE") {
            return self.body.lines().next();
        }
        let head = self.body.split_once("==")?.0.trim_end();
        let parameters = head.trim_start_matches(is_in_word);
        let is_bracketed = |[open, close]: [char; 2]| {
            parameters.trim_start().starts_with(open) && parameters.ends_with(close)
        };
        let is_head = parameters.len() < head.len()
            && (parameters.is_empty() || is_bracketed(['(', ')']) || is_bracketed(['[', ']']))
            && head.split(|it| !is_in_word(it)).all(|word| word != "LET");
        is_head.then_some(head)
    }

    /// The name that it defines, unless that has parameters.
    pub fn plain_name(self) -> Option<&'a str> {
        self.head().filter(|head| head.chars().all(is_in_word))
    }

    /// The names and keywords in its body.
    pub fn words(self) -> impl Iterator<Item = &'a str> {
        let code = self.body.lines().map(|line| line.split_once("\\*").map_or(line, |(code, _)| code));
        code.flat_map(|line| line.split(|it| !is_in_word(it))).filter(|word| !word.is_empty())
    }
}

fn is_in_word(letter: char) -> bool {
    letter.is_alphanumeric() || letter == '_'
}

/// The length of the whole lines at the start of a text that have only comments and white space.
fn comment_length(text: &str) -> usize {
    let (mut length, mut position, mut depth) = (0, 0, 0_usize);
    while let Some(letter) = text[position..].chars().next() {
        let rest = &text[position..];
        if rest.starts_with("(*") {
            (position, depth) = (position + 2, depth + 1);
        } else if depth > 0 && rest.starts_with("*)") {
            (position, depth) = (position + 2, depth - 1);
        } else if depth == 0 && rest.starts_with("\\*") {
            position += rest.find('\n').unwrap_or(rest.len());
        } else if depth > 0 || letter.is_whitespace() {
            position += letter.len_utf8();
            if depth == 0 && letter == '\n' {
                length = position;
            }
        } else {
            return length;
        }
    }
    // A comment without an end is left to the parser, which reports it.
    if depth == 0 { text.len() } else { length }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn an_item_has_the_comments_above_it_and_its_indented_lines() {
        let text = "\\* One.\r\n\r\n/\\ a\r\n(* Two,\nat (* the *) margin. *)\nB ==\n\\* Inside.\n  b\n(* c *) c\n\\* End.";
        let all = items(text);
        let parts: Vec<_> = all.iter().map(|it| Item::new(it)).map(|it| (it.comment, it.body)).collect();
        let second = ("(* Two,\nat (* the *) margin. *)\n", "B ==\n\\* Inside.\n  b");
        assert_eq!(parts, [("\\* One.\n", "a"), second, ("", "(* c *) c")]);
    }

    #[test]
    fn a_definition_is_told_from_a_formula() {
        for (text, head) in [
            ("Inv == x = 1", Some("Inv")),
            ("Sent(m, n) == TRUE", Some("Sent(m, n)")),
            ("f[x \\in S] == 1", Some("f[x \\in S]")),
            ("RECURSIVE Sum(_)", Some("RECURSIVE Sum(_)")),
            ("LET a == 1 IN a = 1", None),
            ("P(a) /\\ LET Q(b) == b IN Q(a)", None),
            ("x = \"==\"", None),
        ] {
            assert_eq!(Item::new(text).head(), head, "{text}");
        }
    }
}
