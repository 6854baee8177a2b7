//! Traversals of typed expressions: their children, their variables, and the definitions that they reach.

use std::collections::BTreeSet;

use super::{Binder, ConstantId, Expr, ExprKind, LocalId, Module};

impl Expr {
    /// The variables that the top node binds.
    pub fn binders(&self) -> &[Binder] {
        self.kind.binders()
    }

    /// Visits each child, starting with the domains of the binders.
    pub fn for_each_child<'a>(&'a self, visit: &mut dyn FnMut(&'a Expr)) {
        self.kind.for_each_child(visit);
    }
}

impl ExprKind {
    #[expect(clippy::wildcard_enum_match_arm, reason = "few forms bind names")]
    fn binders(&self) -> &[Binder] {
        match self {
            ExprKind::Quantifier(_, binders, _) | ExprKind::SetMap(_, binders) => binders,
            ExprKind::Choose(binder, _) | ExprKind::SetFilter(binder, _) | ExprKind::Function(binder, _) => {
                std::slice::from_ref(binder)
            }
            _ => &[],
        }
    }

    pub(super) fn for_each_child<'a>(&'a self, visit: &mut dyn FnMut(&'a Expr)) {
        use ExprKind as K;
        self.binders().iter().filter_map(|binder| binder.domain.as_ref()).for_each(&mut *visit);
        match self {
            K::Bool(_)
            | K::Int(_)
            | K::Str(_)
            | K::Local(_)
            | K::Constant(_)
            | K::Variable(..)
            | K::Builtin(_) => {}
            K::ConstantApply(_, items)
            | K::Apply(_, items, _)
            | K::And(items)
            | K::Or(items)
            | K::SetEnum(items)
            | K::RecordSet(_, _, items)
            | K::Product(items)
            | K::Record(_, _, items)
            | K::Tuple(items)
            | K::Sequence(items)
            | K::Temporal(_, items) => items.iter().for_each(visit),
            K::Not(a)
            | K::Powerset(a)
            | K::BigUnion(a)
            | K::Field(a, _)
            | K::Component(a, _)
            | K::Domain(a)
            | K::IsFinite(a)
            | K::Cardinality(a)
            | K::Len(a)
            | K::SequenceSet(a)
            | K::IsSequence(a)
            | K::Negate(a)
            | K::Unchanged(a)
            | K::Always(a) => visit(a),
            K::Implies(a, b)
            | K::Iff(a, b)
            | K::Equal(a, b)
            | K::In(a, b)
            | K::SubsetEq(a, b)
            | K::Union(a, b)
            | K::Intersect(a, b)
            | K::Minus(a, b)
            | K::Range(a, b)
            | K::FunctionSet(a, b)
            | K::FieldUpdate(a, _, b)
            | K::Index(a, b)
            | K::Arithmetic(_, a, b)
            | K::Compare(_, a, b)
            | K::ActionBox(a, b) => [a, b].into_iter().for_each(visit),
            K::If(a, b, c) | K::Except(a, b, c) => [a, b, c].into_iter().for_each(visit),
            K::Quantifier(_, _, body)
            | K::SetMap(body, _)
            | K::Choose(_, body)
            | K::SetFilter(_, body)
            | K::Function(_, body) => visit(body),
        }
    }

    /// The same operator on mapped children, without renaming binders; `None` for a name or a literal.
    pub fn map_children(&self, map: &mut dyn FnMut(&Expr) -> Expr) -> Option<Self> {
        use ExprKind as K;
        fn binder(binder: &Binder, map: &mut dyn FnMut(&Expr) -> Expr) -> Binder {
            Binder { local: binder.local, domain: binder.domain.as_ref().map(map) }
        }
        fn all(items: &[Expr], map: &mut dyn FnMut(&Expr) -> Expr) -> Vec<Expr> {
            items.iter().map(map).collect()
        }
        Some(match self {
            K::Bool(_)
            | K::Int(_)
            | K::Str(_)
            | K::Local(_)
            | K::Constant(_)
            | K::Variable(..)
            | K::Builtin(_) => return None,
            K::ConstantApply(id, items) => K::ConstantApply(*id, all(items, map)),
            K::Apply(id, items, time) => K::Apply(*id, all(items, map), *time),
            K::And(items) => K::And(all(items, map)),
            K::Or(items) => K::Or(all(items, map)),
            K::SetEnum(items) => K::SetEnum(all(items, map)),
            K::RecordSet(id, shape, items) => K::RecordSet(*id, *shape, all(items, map)),
            K::Product(items) => K::Product(all(items, map)),
            K::Record(id, shape, items) => K::Record(*id, *shape, all(items, map)),
            K::Tuple(items) => K::Tuple(all(items, map)),
            K::Sequence(items) => K::Sequence(all(items, map)),
            K::Temporal(name, items) => K::Temporal(*name, all(items, map)),
            K::Not(a) => K::Not(map(a)),
            K::Powerset(a) => K::Powerset(map(a)),
            K::BigUnion(a) => K::BigUnion(map(a)),
            K::Field(a, field) => K::Field(map(a), *field),
            K::Component(a, index) => K::Component(map(a), *index),
            K::Domain(a) => K::Domain(map(a)),
            K::IsFinite(a) => K::IsFinite(map(a)),
            K::Cardinality(a) => K::Cardinality(map(a)),
            K::Len(a) => K::Len(map(a)),
            K::SequenceSet(a) => K::SequenceSet(map(a)),
            K::IsSequence(a) => K::IsSequence(map(a)),
            K::Negate(a) => K::Negate(map(a)),
            K::Unchanged(a) => K::Unchanged(map(a)),
            K::Always(a) => K::Always(map(a)),
            K::Implies(a, b) => K::Implies(map(a), map(b)),
            K::Iff(a, b) => K::Iff(map(a), map(b)),
            K::Equal(a, b) => K::Equal(map(a), map(b)),
            K::In(a, b) => K::In(map(a), map(b)),
            K::SubsetEq(a, b) => K::SubsetEq(map(a), map(b)),
            K::Union(a, b) => K::Union(map(a), map(b)),
            K::Intersect(a, b) => K::Intersect(map(a), map(b)),
            K::Minus(a, b) => K::Minus(map(a), map(b)),
            K::Range(a, b) => K::Range(map(a), map(b)),
            K::FunctionSet(a, b) => K::FunctionSet(map(a), map(b)),
            K::FieldUpdate(a, field, b) => K::FieldUpdate(map(a), *field, map(b)),
            K::Index(a, b) => K::Index(map(a), map(b)),
            K::Arithmetic(op, a, b) => K::Arithmetic(*op, map(a), map(b)),
            K::Compare(op, a, b) => K::Compare(*op, map(a), map(b)),
            K::ActionBox(a, b) => K::ActionBox(map(a), map(b)),
            K::If(a, b, c) => K::If(map(a), map(b), map(c)),
            K::Except(a, b, c) => K::Except(map(a), map(b), map(c)),
            K::Quantifier(q, binders, body) => {
                K::Quantifier(*q, binders.iter().map(|b| binder(b, map)).collect(), map(body))
            }
            K::SetMap(element, binders) => {
                let binders = binders.iter().map(|b| binder(b, map)).collect();
                K::SetMap(map(element), binders)
            }
            K::Choose(b, body) => K::Choose(binder(b, map), map(body)),
            K::SetFilter(b, body) => K::SetFilter(binder(b, map), map(body)),
            K::Function(b, body) => K::Function(binder(b, map), map(body)),
        })
    }
}

/// Maps each child, without renaming binders. Returns the same node if no child changes.
pub fn map_children(expr: &Expr, map: &mut dyn FnMut(&Expr) -> Expr) -> Expr {
    let mut is_changed = false;
    let kind = expr.kind.map_children(&mut |child| {
        let mapped = map(child);
        is_changed |= !mapped.same_node(child);
        mapped
    });
    kind.filter(|_| is_changed)
        .map_or_else(|| expr.clone(), |kind| Expr::new(kind, expr.sort.clone(), expr.span))
}

/// Visits each node, in preorder.
pub fn visit<'e>(expr: &'e Expr, visitor: &mut dyn FnMut(&'e Expr)) {
    visitor(expr);
    expr.for_each_child(&mut |child| visit(child, visitor));
}

/// The variables that are bound in an expression, in preorder.
pub fn bound_locals(expr: &Expr) -> Vec<LocalId> {
    let mut bound = Vec::new();
    visit(expr, &mut |node| bound.extend(node.binders().iter().map(|binder| binder.local)));
    bound
}

/// The free locals of an expression, in ascending order.
#[expect(clippy::wildcard_enum_match_arm, reason = "few forms bind names")]
pub fn free_locals(expr: &Expr) -> BTreeSet<LocalId> {
    fn walk(expr: &Expr, bound: &mut Vec<LocalId>, free: &mut BTreeSet<LocalId>) {
        if !expr.may_mention_any(u64::MAX) {
            return;
        }
        if let ExprKind::Local(id) = &expr.kind {
            if !bound.contains(id) {
                free.insert(*id);
            }
            return;
        }
        let binders = expr.binders();
        for binder in binders {
            if let Some(domain) = &binder.domain {
                walk(domain, bound, free);
            }
        }
        let depth = bound.len();
        bound.extend(binders.iter().map(|binder| binder.local));
        match &expr.kind {
            ExprKind::Quantifier(_, _, body)
            | ExprKind::SetMap(body, _)
            | ExprKind::Choose(_, body)
            | ExprKind::SetFilter(_, body)
            | ExprKind::Function(_, body) => walk(body, bound, free),
            _ => expr.for_each_child(&mut |child| walk(child, bound, free)),
        }
        bound.truncate(depth);
    }
    let mut free = BTreeSet::new();
    walk(expr, &mut Vec::new(), &mut free);
    free
}

/// Whether a local occurs free in an expression.
pub fn mentions_free(expr: &Expr, local: LocalId) -> bool {
    expr.may_mention(local) && free_locals(expr).contains(&local)
}

/// Whether any node satisfies the predicate.
pub fn any(expr: &Expr, predicate: &mut dyn FnMut(&Expr) -> bool) -> bool {
    if predicate(expr) {
        return true;
    }
    let mut found = false;
    expr.for_each_child(&mut |child| found = found || any(child, predicate));
    found
}

/// Whether a predicate holds of some node of these formulas, or of the definitions that they reach. Each
/// definition is visited once.
pub fn any_reachable<'e>(
    module: &'e Module,
    formulas: impl IntoIterator<Item = &'e Expr>,
    mut predicate: impl FnMut(&'e Expr) -> bool,
) -> bool {
    let (mut pending, mut seen) = (formulas.into_iter().collect::<Vec<_>>(), BTreeSet::new());
    while let Some(node) = pending.pop() {
        if predicate(node) {
            return true;
        }
        if let ExprKind::Apply(operator, ..) = node.kind
            && seen.insert(operator)
        {
            pending.push(&module.operators[operator].body);
        }
        node.for_each_child(&mut |child| pending.push(child));
    }
    false
}

/// Visits each node of these formulas, and of the definitions that they reach.
pub fn visit_reachable<'e>(
    module: &'e Module,
    formulas: impl IntoIterator<Item = &'e Expr>,
    mut visit: impl FnMut(&'e Expr),
) {
    any_reachable(module, formulas, |node| {
        visit(node);
        false
    });
}

/// The constants that these formulas mention, directly or through definitions.
pub fn reachable_constants<'e>(
    module: &'e Module,
    formulas: impl IntoIterator<Item = &'e Expr>,
) -> BTreeSet<ConstantId> {
    let mut found = BTreeSet::new();
    visit_reachable(module, formulas, |node| {
        if let ExprKind::Constant(id) | ExprKind::ConstantApply(id, _) = node.kind {
            found.insert(id);
        }
    });
    found
}
