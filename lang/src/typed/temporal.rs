//! The operators of [`super::ExprKind::Temporal`], which the resolved tree shares.

use std::fmt;

/// An operator on actions or temporal formulas, other than `UNCHANGED`, `[A]_v` and `[]`.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum TemporalOp {
    /// `<>F`
    Eventually,
    /// `F ~> G`
    LeadsTo,
    /// `F -+-> G`
    WhilePlus,
    /// `WF_v(A)`
    WeakFair,
    /// `SF_v(A)`
    StrongFair,
    /// `ENABLED A`, a state predicate.
    Enabled,
    /// `<<A>>_v`, an action.
    AngleAction,
    /// `A \cdot B`, an action.
    Compose,
}

impl TemporalOp {
    /// Its name in messages. The keys of formulas contain it, so it must not change.
    pub fn symbol(self) -> &'static str {
        match self {
            Self::Eventually => "<>",
            Self::LeadsTo => "~>",
            Self::WhilePlus => "-+->",
            Self::WeakFair => "WF",
            Self::StrongFair => "SF",
            Self::Enabled => "ENABLED",
            Self::AngleAction => "<<A>>_v",
            Self::Compose => "\\cdot",
        }
    }
}

impl fmt::Display for TemporalOp {
    fn fmt(&self, out: &mut fmt::Formatter<'_>) -> fmt::Result {
        out.write_str(self.symbol())
    }
}
