//! Vacuity checks, which every run makes: unsatisfiable premises prove anything.

pub mod contradiction;
pub mod instance;
pub mod solve;
pub(crate) mod witness;

/// A conjunct's name in messages: one that has only a position is told with its theorem.
pub fn conjunct_name(theorem: &str, name: &str) -> String {
    let is_position = name.chars().all(|c| c.is_ascii_digit() || c == '.');
    if is_position { format!("{theorem}.{name}") } else { name.to_owned() }
}
