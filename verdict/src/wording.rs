//! Lists, counts and costs in the words that all reports share.

use std::time::Duration;

use lang::diag::Severity;

/// Formats names in backticks, separated by commas.
pub fn listed(names: &[String]) -> String {
    names.iter().map(|name| format!("`{name}`")).collect::<Vec<_>>().join(", ")
}

/// Like [`listed`], but only counts the names after the first few.
pub fn listed_up_to(names: &[String], n_listed: usize) -> String {
    match names.split_at_checked(n_listed) {
        Some((first, others @ [_, ..])) => format!("{} and {} more", listed(first), others.len()),
        Some(_) | None => listed(names),
    }
}

/// Formats a count with its noun, in the singular or the plural.
pub fn counted(n: usize, noun: &str) -> String {
    if n == 1 { format!("{n} {noun}") } else { format!("{n} {noun}s") }
}

/// Formats a number with thousands separators.
pub fn grouped(n: u64) -> String {
    if n < 1000 { n.to_string() } else { format!("{},{:03}", grouped(n / 1000), n % 1000) }
}

/// A text with at most this many characters.
pub fn cut(text: &str, max_chars: usize) -> String {
    if text.chars().count() <= max_chars {
        return text.to_owned();
    }
    format!("{}...", text.chars().take(max_chars - 3).collect::<String>())
}

/// Formats a count of resource units, abbreviated with `k` or `M`.
pub fn format_resource_units(rlimit: u64) -> String {
    match rlimit {
        0..10_000 => format!("rlimit {rlimit}"),
        10_000..10_000_000 => format!("rlimit {}k", rlimit / 1_000),
        _ => format!("rlimit {}M", rlimit / 1_000_000),
    }
}

/// Formats a duration in seconds.
pub fn format_seconds(time: Duration) -> String {
    format!("{:.2} s", time.as_secs_f64())
}

/// The name of a severity.
pub fn severity_name(severity: Severity) -> &'static str {
    match severity {
        Severity::Error => "error",
        Severity::Warning => "warning",
        Severity::Note => "note",
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn counts_agree_with_their_nouns() {
        assert_eq!(counted(1, "hint"), "1 hint");
        assert_eq!(counted(0, "hint"), "0 hints");
    }
}
