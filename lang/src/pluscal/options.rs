//! The `PlusCal options (...)` statement of a module, as far as it affects the checksum.
//!
//! Invariant: as in the translator, an invalid option ends the list, and the options before it apply.

pub(super) struct Options<'t> {
    /// The fairness of a process that is not marked `fair`.
    pub(super) fairness: &'t str,
    /// The prefix of automatic labels.
    pub(super) label_root: &'t str,
    /// Whether `version` selects a language older than 1.5, which had no fairness annotations.
    pub(super) is_legacy: bool,
}

impl<'t> Options<'t> {
    pub(super) fn find(source: &'t str) -> Self {
        let mut options = Self { fairness: "unfair", label_root: "Lbl_", is_legacy: false };
        let list = source.match_indices("PlusCal").find_map(|(start, word)| {
            let starts_word = source[..start].chars().next_back().is_none_or(char::is_whitespace);
            let rest = source[start + word.len()..].trim_start().strip_prefix("options")?;
            rest.trim_start().strip_prefix('(').filter(|_| starts_word)?.split(')').next()
        });
        options.apply(list.unwrap_or(""));
        options
    }

    fn apply(&mut self, list: &'t str) -> Option<()> {
        let mut words = list.split(',').flat_map(str::split_whitespace);
        let mut has_fairness = false;
        let mut has_termination = false;
        while let Some(word) = words.next() {
            match word.strip_prefix('-').unwrap_or(word) {
                fairness @ ("wf" | "sf") if !has_fairness => (self.fairness, has_fairness) = (fairness, true),
                "wfNext" | "nof" if !has_fairness => has_fairness = true,
                "termination" => has_termination = true,
                "labelRoot" => self.label_root = words.next()?,
                "version" => self.is_legacy = words.next()?.parse::<f64>().ok()? < 1.5,
                "label" | "noDoneDisjunct" => {}
                "nocfg" | "noold" if word.starts_with('-') => {}
                "lineWidth" if word.starts_with('-') => _ = words.next()?,
                _ => return None,
            }
        }
        if has_termination && !has_fairness {
            self.fairness = "wf";
        }
        Some(())
    }
}
