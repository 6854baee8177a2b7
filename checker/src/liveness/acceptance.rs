//! Acceptance conditions: formulas whose truth on a lasso depends only on the set of edges in its loop.
//!
//! They are the Boolean combinations of `[]<>l` and `<>[]l` for literals `l`, known as Emerson-Lei
//! conditions. `WF` and `SF` are among them.

use super::formula::{Formula, Literal};

#[derive(Clone, Debug, PartialEq, Eq)]
pub(super) enum Acceptance {
    /// `[]<>l`: the literal is true on some edge of the loop.
    Visit(Literal),
    /// `<>[]~l`: the literal is true on no edge of the loop.
    Avoid(Literal),
    All(Vec<Acceptance>),
    Any(Vec<Acceptance>),
}

impl Acceptance {
    /// The formula as an acceptance condition, if it has that form.
    pub(super) fn of(formula: &Formula) -> Option<Self> {
        let all = |items: &[Formula]| items.iter().map(Self::of).collect::<Option<Vec<Self>>>();
        match formula {
            Formula::And(items) => all(items).map(Self::all),
            Formula::Or(items) => all(items).map(Self::any),
            Formula::Always(outer) => {
                let Formula::Eventually(inner) = &**outer else { return Self::of(outer) };
                if let Formula::Literal(literal) = **inner {
                    Some(Self::Visit(literal))
                } else {
                    Self::of(outer)
                }
            }
            Formula::Eventually(outer) => {
                let Formula::Always(inner) = &**outer else { return Self::of(outer) };
                let Formula::Literal(literal) = **inner else { return Self::of(outer) };
                Some(Self::Avoid(literal.negated()))
            }
            Formula::Literal(_) => None,
        }
    }

    pub(super) fn all(items: impl IntoIterator<Item = Self>) -> Self {
        Self::junction(true, items)
    }

    fn any(items: impl IntoIterator<Item = Self>) -> Self {
        Self::junction(false, items)
    }

    fn constant(truth: bool) -> Self {
        if truth { Self::All(Vec::new()) } else { Self::Any(Vec::new()) }
    }

    fn junction(is_conjunction: bool, items: impl IntoIterator<Item = Self>) -> Self {
        let mut flat = Vec::new();
        for item in items {
            match (item, is_conjunction) {
                (Self::All(inner), true) | (Self::Any(inner), false) => flat.extend(inner),
                (item, _) if item == Self::constant(!is_conjunction) => return item,
                (item, _) => flat.push(item),
            }
        }
        match flat.len() {
            1 => flat.remove(0),
            _ if is_conjunction => Self::All(flat),
            _ => Self::Any(flat),
        }
    }

    /// The truth value, given those of each `Visit` and each `Avoid`.
    pub(super) fn holds(&self, visits: &impl Fn(Literal) -> bool, avoids: &impl Fn(Literal) -> bool) -> bool {
        match self {
            Self::Visit(literal) => visits(*literal),
            Self::Avoid(literal) => avoids(*literal),
            Self::All(items) => items.iter().all(|item| item.holds(visits, avoids)),
            Self::Any(items) => items.iter().any(|item| item.holds(visits, avoids)),
        }
    }

    /// The condition that remains when the truth values of some `Visit`s and `Avoid`s are known.
    pub(super) fn simplify(
        &self,
        visits: &impl Fn(Literal) -> Option<bool>,
        avoids: &impl Fn(Literal) -> Option<bool>,
    ) -> Self {
        match self {
            Self::Visit(literal) => visits(*literal).map_or_else(|| self.clone(), Self::constant),
            Self::Avoid(literal) => avoids(*literal).map_or_else(|| self.clone(), Self::constant),
            Self::All(items) => Self::all(items.iter().map(|item| item.simplify(visits, avoids))),
            Self::Any(items) => Self::any(items.iter().map(|item| item.simplify(visits, avoids))),
        }
    }

    /// The literals of the `Visit`s and `Avoid`s.
    pub(super) fn literals(&self) -> Vec<Literal> {
        match self {
            Self::Visit(literal) | Self::Avoid(literal) => vec![*literal],
            Self::All(items) | Self::Any(items) => items.iter().flat_map(Self::literals).collect(),
        }
    }

    /// The literals of the `Avoid`s that are conjuncts: every accepted loop avoids them.
    pub(super) fn always_avoided(&self) -> Vec<Literal> {
        match self {
            Self::Avoid(literal) => vec![*literal],
            Self::All(items) => items.iter().flat_map(Self::always_avoided).collect(),
            Self::Visit(_) | Self::Any(_) => Vec::new(),
        }
    }

    /// The literal of the first `Avoid`.
    pub(super) fn first_avoided(&self) -> Option<Literal> {
        match self {
            Self::Avoid(literal) => Some(*literal),
            Self::All(items) | Self::Any(items) => items.iter().find_map(Self::first_avoided),
            Self::Visit(_) => None,
        }
    }
}
