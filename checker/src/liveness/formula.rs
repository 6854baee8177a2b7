//! Formulas of propositional temporal logic with `[]` and `<>`, in negation normal form.

/// An [`super::Atom`] or its negation.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord, Hash)]
pub(crate) struct Literal {
    /// The position in [`super::Liveness::atoms`].
    pub(crate) atom: usize,
    pub(crate) is_positive: bool,
}

impl Literal {
    pub(crate) fn negated(self) -> Self {
        Self { is_positive: !self.is_positive, ..self }
    }

    /// Whether it is true on an edge with this label, which has one bit for each atom.
    #[inline]
    pub(crate) fn holds(self, label: &[u32]) -> bool {
        (label[self.atom / 32] >> (self.atom % 32) & 1 == 1) == self.is_positive
    }
}

/// A formula. The constructors flatten conjunctions and disjunctions and remove constants from them.
#[derive(Clone, Debug, PartialEq, Eq, PartialOrd, Ord, Hash)]
pub(crate) enum Formula {
    Literal(Literal),
    /// `TRUE` if it is empty.
    And(Vec<Formula>),
    /// `FALSE` if it is empty.
    Or(Vec<Formula>),
    Always(Box<Formula>),
    Eventually(Box<Formula>),
}

impl Formula {
    pub(crate) fn constant(truth: bool) -> Self {
        if truth { Self::And(Vec::new()) } else { Self::Or(Vec::new()) }
    }

    pub(crate) fn and(items: impl IntoIterator<Item = Self>) -> Self {
        Self::junction(true, items)
    }

    pub(crate) fn or(items: impl IntoIterator<Item = Self>) -> Self {
        Self::junction(false, items)
    }

    pub(crate) fn junction(is_conjunction: bool, items: impl IntoIterator<Item = Self>) -> Self {
        let mut flat = Vec::new();
        for item in items {
            match (item, is_conjunction) {
                (Self::And(inner), true) | (Self::Or(inner), false) => flat.extend(inner),
                (item, _) if item == Self::constant(!is_conjunction) => return item,
                (item, _) => flat.push(item),
            }
        }
        match flat.len() {
            1 => flat.remove(0),
            _ if is_conjunction => Self::And(flat),
            _ => Self::Or(flat),
        }
    }

    /// `[]self`, distributed over a conjunction.
    pub(crate) fn always(self) -> Self {
        match self {
            Self::And(items) => Self::and(items.into_iter().map(Self::always)),
            Self::Or(ref items) if items.is_empty() => self,
            Self::Always(_) => self,
            Self::Literal(_) | Self::Or(_) | Self::Eventually(_) => Self::Always(Box::new(self)),
        }
    }

    /// `<>self`, distributed over a disjunction, whose disjuncts can then be separate cases.
    pub(crate) fn eventually(self) -> Self {
        match self {
            Self::Or(items) => Self::or(items.into_iter().map(Self::eventually)),
            Self::And(ref items) if items.is_empty() => self,
            Self::Eventually(_) => self,
            Self::Literal(_) | Self::And(_) | Self::Always(_) => Self::Eventually(Box::new(self)),
        }
    }

    /// `WF` or `SF`, from `ENABLED <<A>>_v` and `<<A>>_v`.
    pub(crate) fn fairness(is_strong: bool, enabled: Literal, taken: Literal) -> Self {
        let disabled = Self::Literal(enabled.negated());
        let excused = if is_strong { disabled.always().eventually() } else { disabled.eventually().always() };
        Self::or([excused, Self::Literal(taken).eventually().always()])
    }

    pub(crate) fn negated(&self) -> Self {
        match self {
            Self::Literal(literal) => Self::Literal(literal.negated()),
            Self::And(items) => Self::or(items.iter().map(Self::negated)),
            Self::Or(items) => Self::and(items.iter().map(Self::negated)),
            Self::Always(inner) => inner.negated().eventually(),
            Self::Eventually(inner) => inner.negated().always(),
        }
    }

    /// Whether `part` is this formula or one of its subformulas.
    pub(super) fn contains(&self, part: &Self) -> bool {
        self == part
            || match self {
                Self::Literal(_) => false,
                Self::And(items) | Self::Or(items) => items.iter().any(|item| item.contains(part)),
                Self::Always(inner) | Self::Eventually(inner) => inner.contains(part),
            }
    }
}
