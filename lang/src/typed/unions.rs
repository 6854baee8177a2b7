//! Builds and recognizes the expressions that relate the union sort, which holds all values, to its variants,
//! the sorts that it includes; see [`crate::sort::RecordSort::is_union`].

use super::{Expr, ExprKind};
use crate::sort::{RecordId, Sort, SortTable};

impl Expr {
    /// This value in the union sort, of which it has the given variant.
    #[must_use]
    pub fn injected(&self, union: RecordId, variant: usize) -> Self {
        Self::new(ExprKind::Record(union, variant, vec![self.clone()]), Sort::Record(union), self.span)
    }

    /// This set as a set of the union sort, of which its members have the given variant.
    #[must_use]
    pub fn members_injected(&self, union: RecordId, variant: usize) -> Self {
        let sort = Sort::Set(Sort::Record(union).into());
        Self::new(ExprKind::RecordSet(union, variant, vec![self.clone()]), sort, self.span)
    }

    /// The formula that this value of the union sort belongs to the sort of a variant.
    #[must_use]
    pub fn has_variant(&self, sorts: &SortTable, union: RecordId, variant: usize) -> Self {
        let sort = &sorts.records[union].fields[variant].sort;
        let projected = Self::new(ExprKind::Field(self.clone(), variant), sort.clone(), self.span);
        let only = Self::new(ExprKind::SetEnum(vec![projected]), Sort::Set(sort.clone().into()), self.span);
        Self::new(ExprKind::In(self.clone(), only.members_injected(union, variant)), Sort::Bool, self.span)
    }

    /// For `u \in {w}`, where `w` is of the union sort and is projected to a variant: `u`, `w` and the sort of
    /// the variant. It is a [`Expr::has_variant`] if `u` and `w` are the same.
    pub fn as_variant_test(&self, sorts: &SortTable) -> Option<([&Self; 2], &Sort)> {
        let ExprKind::In(value, set) = &self.kind else { return None };
        let ExprKind::SetEnum(items) = &set.as_conversion(sorts)?.kind else { return None };
        let ([only], ExprKind::RecordSet(..)) = (items.as_slice(), &set.kind) else { return None };
        let ExprKind::Field(whole, _) = &only.kind else { return None };
        sorts.is_union(&whole.sort).then_some(([value, whole], &only.sort))
    }

    /// The operand, if this converts a value to the union sort.
    pub fn as_injection(&self, sorts: &SortTable) -> Option<&Self> {
        self.as_conversion(sorts).filter(|_| matches!(self.kind, ExprKind::Record(..)))
    }

    /// The operand, if this converts a value or a set to or from the union sort.
    pub fn as_conversion(&self, sorts: &SortTable) -> Option<&Self> {
        if let ExprKind::Record(id, _, operands) | ExprKind::RecordSet(id, _, operands) = &self.kind {
            return operands.first().filter(|_| sorts.records[*id].is_union());
        }
        let ExprKind::Field(operand, _) = &self.kind else { return None };
        sorts.is_union(&operand.sort).then_some(operand)
    }
}
