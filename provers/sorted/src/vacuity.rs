//! Vacuity checks, which are part of every run, because anything follows from unsatisfiable premises.

pub mod contradiction;
pub mod instantiation;
pub mod solve;
pub mod switched_off;
pub(crate) mod witness;

/// A conjunct's name in messages. An unnamed conjunct is identified by its theorem and position.
pub fn conjunct_name(theorem: &str, name: &str) -> String {
    let is_position = name.chars().all(|c| c.is_ascii_digit() || c == '.');
    if is_position { format!("{theorem}.{name}") } else { name.to_owned() }
}
