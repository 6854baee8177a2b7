//! Abbreviates the description of a mutation to fit on one line.

/// The maximum length, in characters, of a text that is shown in full.
const MAX_LENGTH: usize = 64;
/// The number of context words shown on each side of a difference in a long text.
const N_CONTEXT_WORDS: usize = 3;
/// The marker for omitted words.
const GAP: &str = "...";

/// Puts a text on one line, truncating it if it is long.
pub(super) fn truncate_line(text: &str) -> String {
    let words: Vec<&str> = text.split_whitespace().collect();
    let mut out = String::new();
    for (word_idx, word) in words.iter().enumerate() {
        if word_idx > 0 {
            if out.chars().count() + word.chars().count() > MAX_LENGTH {
                out.push(' ');
                out.push_str(GAP);
                return out;
            }
            out.push(' ');
        }
        out.push_str(word);
    }
    out
}

/// Puts two texts on one line each. If they are long, their common prefix and suffix are cut to a few words.
pub(super) fn abbreviate_difference(before: &str, after: &str) -> [String; 2] {
    let words = [before, after].map(|text| text.split_whitespace().collect::<Vec<&str>>());
    let [before, after] = &words;
    if words.iter().all(|words| words.join(" ").chars().count() <= MAX_LENGTH) {
        return [before.join(" "), after.join(" ")];
    }
    let same = |pairs: &mut dyn Iterator<Item = (&&str, &&str)>| {
        pairs.take_while(|(one, other)| one == other).count()
    };
    let n_first = same(&mut before.iter().zip(after));
    let n_last = same(&mut before.iter().rev().zip(after.iter().rev()));
    let n_last = n_last.min(before.len().min(after.len()) - n_first);
    words.map(|words| {
        let (from, to) = (
            n_first.saturating_sub(N_CONTEXT_WORDS),
            (words.len() - n_last + N_CONTEXT_WORDS).min(words.len()),
        );
        let mut shown = words[from..to].join(" ");
        if from > 0 {
            shown = format!("{GAP} {shown}");
        }
        if to < words.len() {
            shown = format!("{shown} {GAP}");
        }
        shown
    })
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn short_texts_are_whole() {
        assert_eq!(abbreviate_difference("a  <\n b", "a =< b"), ["a < b", "a =< b"]);
        assert_eq!(truncate_line("/\\ a\n/\\ b"), "/\\ a /\\ b");
    }

    #[test]
    fn long_texts_show_where_they_differ() {
        let words = "one two three four five six seven eight nine ten eleven twelve thirteen";
        let other = words.replace("six", "6");
        assert_eq!(
            abbreviate_difference(words, &other),
            ["... three four five six seven eight nine ...", "... three four five 6 seven eight nine ..."]
        );
        let less = words.replace("one ", "");
        assert_eq!(abbreviate_difference(words, &less), ["one two three four ...", "two three four ..."]);
        assert!(truncate_line(words).ends_with("eleven twelve ..."), "{}", truncate_line(words));
    }

    #[test]
    fn repeated_words_are_handled() {
        let many = "a ".repeat(60);
        let more = "a ".repeat(61);
        let [before, after] = abbreviate_difference(&many, &more);
        assert!(before.len() < MAX_LENGTH && after.len() < MAX_LENGTH, "{before} {after}");
    }
}
