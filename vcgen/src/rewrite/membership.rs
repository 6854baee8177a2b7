//! Membership, inclusion and equality of sets, records and functions.
//!
//! Each rule is the definition of the constructor: `x \in S \cup T <=> x \in S \/ x \in T`, and so on.
//! Sets are equal if they have the same elements, records if they have the same fields and values,
//! functions if they have the same domain and values. A record is never in a set of records with other
//! field names; where the names agree but the sorts of a field do not, nothing is concluded.

use lang::sort::{RecordId, Sort};
use lang::source::Span;
use lang::typed::alpha::is_alpha_equivalent;
use lang::typed::{Binder, BuiltinSet, Comparison, Expr, ExprKind, Quantifier};

use super::Rewriter;
use crate::expr;
use crate::expr::flatten_union;
use crate::trail::Rule;

/// Membership in a set with more literals than this is not expanded: a program with that many labels would
/// have that many cases at each of them.
const MANY: usize = 64;

fn is_literal(item: &Expr) -> bool {
    matches!(item.kind, ExprKind::Int(_) | ExprKind::Str(_))
}

impl Rewriter<'_> {
    pub(super) fn membership(&mut self, element: &Expr, set: &Expr, expr: &Expr) -> Expr {
        use ExprKind as K;
        let span = expr.span;
        let known = self.lookup(expr.clone());
        if matches!(known.kind, K::Bool(_)) {
            return known;
        }
        if matches!(set.kind, K::SetEnum(_) | K::Constant(_)) && self.has_both_branches(set, element, span) {
            return expr::bool(true, span);
        }

        match &set.kind {
            K::SetEnum(items) if items.len() > MANY && items.iter().all(is_literal) => {
                if is_literal(element) {
                    expr::bool(items.iter().any(|item| is_alpha_equivalent(item, element)), span)
                } else {
                    expr.clone()
                }
            }
            K::SetEnum(items) => {
                let items: Vec<Expr> =
                    items.iter().map(|item| self.rewrite(&expr::equal(element, item))).collect();
                self.lookup(expr::or(items, span))
            }
            K::Union(left, right) => {
                let mut parts = Vec::new();
                flatten_union(set, &mut parts);
                if parts.len() <= MANY {
                    parts = vec![left.clone(), right.clone()];
                } else if matches!(element.kind, K::Local(_)) {
                    // A union of very many message kinds: splitting a variable into all of them is not
                    // useful.
                    return expr.clone();
                } else {
                    parts.retain(|part| !self.is_plainly_outside(element, part));
                }
                self.rewrite_to(expr, &expr::or(parts.iter().map(|part| expr::is_in(element, part)), span))
            }
            K::Intersect(left, right) => {
                let both = [expr::is_in(element, left), expr::is_in(element, right)];
                self.rewrite_to(expr, &expr::and(both, span))
            }
            K::Minus(left, right) => {
                let both = [expr::is_in(element, left), expr::not(&expr::is_in(element, right))];
                self.rewrite_to(expr, &expr::and(both, span))
            }
            K::SetFilter(binder, body) => {
                let Some(domain) = &binder.domain else { return expr.clone() };
                let body = expr::substitute_one(self.program, body, binder.local, element);
                self.rewrite_to(expr, &expr::and([expr::is_in(element, domain), body], span))
            }
            K::SetMap(image, binders) => {
                let (binders, map) = self.refresh(binders);
                let image = expr::substitute(self.program, image, &map);
                let body = expr::equal(element, &image);
                self.rewrite_to(expr, &expr::quantifier(Quantifier::Exists, binders, body))
            }
            K::Powerset(of) => self.included(element, of, span),
            K::BigUnion(of) => {
                let Sort::Set(_) = &of.sort else { return expr.clone() };
                let local = self.program.fresh("S", set.sort.clone(), span);
                let member = expr::local(local, set.sort.clone(), span);
                let body = expr::is_in(element, &member);
                let binder = Binder { local, domain: Some(of.clone()) };
                self.rewrite_to(expr, &expr::quantifier(Quantifier::Exists, vec![binder], body))
            }
            K::Range(low, high) => {
                let at_least =
                    expr::formula(K::Compare(Comparison::LessEqual, low.clone(), element.clone()), span);
                let at_most =
                    expr::formula(K::Compare(Comparison::LessEqual, element.clone(), high.clone()), span);
                self.rewrite_to(expr, &expr::and([at_least, at_most], span))
            }
            K::Builtin(BuiltinSet::Int | BuiltinSet::Boolean | BuiltinSet::String) => expr::bool(true, span),
            K::Builtin(BuiltinSet::Nat) => {
                let zero = Expr::new(K::Int(0), Sort::Int, span);
                match self.comparison(Comparison::LessEqual, &zero, element) {
                    Some(value) => expr::bool(value, span),
                    None => expr.clone(),
                }
            }
            K::RecordSet(id, shape, sets) => self.record_membership(element, *id, *shape, sets, expr),
            K::Product(sets) => match &element.kind {
                K::Tuple(items) => {
                    let parts = items.iter().zip(sets).map(|(item, set)| expr::is_in(item, set));
                    self.rewrite_to(expr, &expr::and(parts, span))
                }
                _ => expr.clone(),
            },
            K::SequenceSet(of) => self.sequence_membership(element, of, span),
            K::FunctionSet(domain, range) => self.function_membership(element, domain, range, span),
            K::Constant(_) if self.is_included(element, set) => expr::bool(true, span),
            K::If(condition, then, otherwise) => {
                let then = expr::is_in(element, then);
                let otherwise = expr::is_in(element, otherwise);
                self.rewrite_to(expr, &expr::formula(K::If(condition.clone(), then, otherwise), span))
            }
            _ => expr.clone(),
        }
    }

    fn record_membership(
        &mut self,
        element: &Expr,
        id: RecordId,
        shape: usize,
        sets: &[Expr],
        expr: &Expr,
    ) -> Expr {
        if stores_sequence(element)
            && let Some(parts) = self.membership_by_parts(element, id, sets, expr)
        {
            return self.rewrite_to(expr, &parts);
        }
        let ExprKind::Record(_, element_shape, values) = &element.kind else { return expr.clone() };
        if *element_shape == shape {
            let parts = values.iter().zip(sets).map(|(value, set)| expr::is_in(value, set));
            return self.rewrite_to(expr, &expr::and(parts, expr.span));
        }
        if self.same_field_names(id, *element_shape, shape) {
            expr.clone()
        } else {
            expr::bool(false, expr.span)
        }
    }

    /// The membership `expr` of a conditional by cases, or that of a record by fields if all records of its
    /// sort have the same fields.
    fn membership_by_parts(&self, element: &Expr, id: RecordId, sets: &[Expr], expr: &Expr) -> Option<Expr> {
        let (sort, span) = (&self.program.module.sorts.records[id], expr.span);
        match (&element.kind, &expr.kind, sort.shapes.as_slice()) {
            (ExprKind::If(condition, then, otherwise), ExprKind::In(_, set), _) => {
                let cases = [(condition.clone(), then), (expr::not(condition), otherwise)];
                Some(expr::and(
                    cases.map(|(case, value)| expr::implies(&case, &expr::is_in(value, set))),
                    span,
                ))
            }
            (ExprKind::FieldUpdate(..), _, [fields]) => {
                let value = |field: usize| {
                    Expr::new(ExprKind::Field(element.clone(), field), sort.fields[field].sort.clone(), span)
                };
                Some(expr::and(
                    fields.iter().zip(sets).map(|(field, set)| expr::is_in(&value(*field), set)),
                    span,
                ))
            }
            _ => None,
        }
    }

    /// Whether a record is evidently not in a record set, because the field names or literal field values
    /// differ.
    fn is_plainly_outside(&self, element: &Expr, set: &Expr) -> bool {
        let (ExprKind::Record(id, element_shape, values), ExprKind::RecordSet(_, shape, sets)) =
            (&element.kind, &set.kind)
        else {
            return false;
        };
        if element_shape != shape {
            return !self.same_field_names(*id, *element_shape, *shape);
        }
        values.iter().zip(sets).any(|(value, set)| match &set.kind {
            ExprKind::SetEnum(items) => {
                is_literal(value)
                    && items.iter().all(|item| is_literal(item) && !is_alpha_equivalent(item, value))
            }
            _ => false,
        })
    }

    fn same_field_names(&self, id: RecordId, left: usize, right: usize) -> bool {
        self.program.same_domain(id, left) == self.program.same_domain(id, right)
    }

    fn function_membership(&mut self, function: &Expr, domain: &Expr, range: &Expr, span: Span) -> Expr {
        let Sort::Function(from, to) = &function.sort else {
            return expr::is_in(function, range);
        };
        let function_domain = Expr::new(ExprKind::Domain(function.clone()), domain.sort.clone(), span);
        let local = self.program.fresh("x", (**from).clone(), span);
        let argument = expr::local(local, (**from).clone(), span);
        let value = Expr::new(ExprKind::Index(function.clone(), argument), (**to).clone(), span);
        let body = expr::is_in(&value, range);
        let binder = Binder { local, domain: Some(domain.clone()) };
        let all = expr::quantifier(Quantifier::Forall, vec![binder], body);
        let set = ExprKind::FunctionSet(domain.clone(), range.clone());
        let original = || {
            let sort = Sort::Set(function.sort.clone().into());
            expr::is_in(function, &Expr::new(set, sort, span))
        };
        let stated = expr::and([expr::equal(&function_domain, domain), all], span);
        self.rewrite_to_by(Rule::Form, Vec::new(), original, &stated)
    }

    /// `S \subseteq T`.
    pub(super) fn included(&mut self, left: &Expr, right: &Expr, span: Span) -> Expr {
        let Sort::Set(element) = &left.sort else { return expr::bool(true, span) };
        if is_alpha_equivalent(left, right) {
            return expr::bool(true, span);
        }
        let local = self.program.fresh("x", (**element).clone(), span);
        let member = expr::local(local, (**element).clone(), span);
        let binder = Binder { local, domain: Some(left.clone()) };
        let all = expr::quantifier(Quantifier::Forall, vec![binder], expr::is_in(&member, right));
        let original = || expr::formula(ExprKind::SubsetEq(left.clone(), right.clone()), span);
        self.rewrite_to_by(Rule::Form, Vec::new(), original, &all)
    }

    /// Rewrites `S = {} \/ \E v \in T : S = {v}` to `S \subseteq T /\ \A v, w \in S : v = w`, which needs no
    /// witness in either polarity.
    pub(super) fn at_most_one(&self, items: &[Expr], span: Span) -> Option<Expr> {
        use ExprKind as K;
        let sides = |item: &Expr| match &item.kind {
            K::Equal(left, right) => vec![(left.clone(), right.clone()), (right.clone(), left.clone())],
            _ => Vec::new(),
        };
        let empty = |item: &Expr| {
            let is_empty = |set: &Expr| matches!(&set.kind, K::SetEnum(items) if items.is_empty());
            sides(item).into_iter().find_map(|(set, other)| is_empty(&other).then_some(set))
        };
        let single = |item: &Expr| {
            let K::Quantifier(Quantifier::Exists, binders, body) = &item.kind else { return None };
            let [binder] = binders.as_slice() else { return None };
            let is_variable = |element: &Expr| matches!(element.kind, K::Local(id) if id == binder.local);
            let is_single = |set: &Expr| matches!(&set.kind, K::SetEnum(items) if items.len() == 1 && is_variable(&items[0]));
            let (set, _) = sides(body).into_iter().find(|(_, other)| is_single(other))?;
            (!expr::mentions_free(&set, binder.local)).then(|| (set, binder.clone()))
        };
        for (position, item) in items.iter().enumerate() {
            let Some(set) = empty(item) else { continue };
            for (other, item) in items.iter().enumerate() {
                let Some((same, binder)) = single(item).filter(|(same, _)| is_alpha_equivalent(same, &set))
                else {
                    continue;
                };
                let both: Vec<Binder> = [(); 2]
                    .map(|()| self.program.fresh_like(binder.local))
                    .map(|local| Binder { local, domain: Some(same.clone()) })
                    .to_vec();
                let name =
                    |binder: &Binder| expr::local(binder.local, self.program.sort_of(binder.local), span);
                let equal = expr::equal(&name(&both[0]), &name(&both[1]));
                let mut all = vec![expr::quantifier(Quantifier::Forall, both, equal)];
                if let Some(domain) = &binder.domain {
                    all.insert(0, expr::formula(K::SubsetEq(set.clone(), domain.clone()), span));
                }
                let kept =
                    items.iter().enumerate().filter(|(index, _)| *index != position && *index != other);
                let kept = kept.map(|(_, item)| item.clone());
                return Some(expr::or(kept.chain([expr::and(all, span)]), span));
            }
        }
        None
    }

    /// `(IF c THEN a ELSE b) = e`.
    fn by_cases(&mut self, conditional: &Expr, other: &Expr, expr: &Expr) -> Expr {
        let ExprKind::If(condition, then, otherwise) = &conditional.kind else { return expr.clone() };
        let lifted = ExprKind::If(condition.clone(), expr::equal(then, other), expr::equal(otherwise, other));
        self.rewrite_to(expr, &expr::formula(lifted, expr.span))
    }

    /// `(IF c THEN a ELSE b) = b` is `c => a = b`, and `(IF c THEN a ELSE b) = a` is `c \/ b = a`.
    fn equal_to_branch(&mut self, conditional: &Expr, other: &Expr, span: Span) -> Option<Expr> {
        let ExprKind::If(condition, then, otherwise) = &conditional.kind else { return None };
        let (condition, value) = if is_alpha_equivalent(otherwise, other) {
            (condition.clone(), then)
        } else if is_alpha_equivalent(then, other) {
            (expr::not(condition), otherwise)
        } else {
            return None;
        };
        let same = expr::formula(expr::equal(value, other).kind.clone(), span);
        let original = || expr::equal(conditional, other);
        Some(self.rewrite_to_by(Rule::Form, Vec::new(), original, &expr::implies(&condition, &same)))
    }

    /// Whether `element` is `IF c THEN a ELSE b`, and each value is known to be in the set in its case.
    fn has_both_branches(&mut self, set: &Expr, element: &Expr, span: Span) -> bool {
        let ExprKind::If(condition, then, otherwise) = &element.kind else { return false };
        let [then, otherwise] = [then, otherwise].map(|part| expr::is_in(part, set));
        let parts = [expr::implies(condition, &then), expr::implies(&expr::not(condition), &otherwise)];
        expr::is_bool(&self.rewrite(&expr::and(parts, span)), true)
    }

    /// Whether one of two terms is known to be in a set that the other is known not to be in, which proves
    /// that they differ.
    fn are_known_distinct(&self, left: &Expr, right: &Expr) -> bool {
        let is_in = |element: &Expr, set: &Expr| self.known.value(&expr::is_in(element, set)) == Some(true);
        self.known.absent().any(|(element, set)| {
            (is_alpha_equivalent(element, left) && is_in(right, set))
                || (is_alpha_equivalent(element, right) && is_in(left, set))
        })
    }

    pub(super) fn equality(&mut self, left: &Expr, right: &Expr, expr: &Expr) -> Expr {
        use ExprKind as K;
        let span = expr.span;
        if is_alpha_equivalent(left, right) {
            return expr::bool(true, span);
        }
        let known = self.lookup(expr.clone());
        if matches!(known.kind, K::Bool(_)) {
            return known;
        }
        match (&left.kind, &right.kind) {
            (K::Int(a), K::Int(b)) => return expr::bool(a == b, span),
            (K::Range(a, b), K::Range(c, d)) => return self.equal_ranges((a, b), (c, d), span),
            (K::Sequence(a), K::Sequence(b)) => {
                if a.len() != b.len() {
                    return expr::bool(false, span);
                }
                let parts = a.iter().zip(b).map(|(a, b)| expr::equal(a, b));
                return self.rewrite_to(expr, &expr::and(parts, span));
            }
            (K::Str(a), K::Str(b)) => return expr::bool(a == b, span),
            (K::Tuple(a), K::Tuple(b)) => {
                let parts = a.iter().zip(b).map(|(a, b)| expr::equal(a, b));
                return self.rewrite_to(expr, &expr::and(parts, span));
            }
            (K::Record(id, this, a), K::Record(_, other, b)) => {
                if this == other {
                    let parts = a.iter().zip(b).map(|(a, b)| expr::equal(a, b));
                    return self.rewrite_to(expr, &expr::and(parts, span));
                }
                if !self.same_field_names(*id, *this, *other) {
                    return expr::bool(false, span);
                }
                return expr.clone();
            }
            _ => {}
        }
        if self.are_known_distinct(left, right) {
            return expr::bool(false, span);
        }
        if let Some(sequence) = self.domain_up_to(left, right, span) {
            return sequence;
        }
        if let Some(sequence) = self.domain_up_to(right, left, span) {
            return sequence;
        }
        if let Some(same) =
            self.equal_to_branch(left, right, span).or_else(|| self.equal_to_branch(right, left, span))
        {
            return same;
        }
        match &left.sort {
            Sort::Int => match self.equal_numbers(left, right) {
                Some(value) => expr::bool(value, span),
                None => expr.clone(),
            },
            Sort::Function(..) if is_function_constructor(left) && self.is_sequence(left) => {
                self.equal_sequences(right, left, span)
            }
            Sort::Function(..) if is_function_constructor(right) && self.is_sequence(right) => {
                self.equal_sequences(left, right, span)
            }
            Sort::Function(..) if is_conditional_constructor(left) => self.by_cases(left, right, expr),
            Sort::Function(..) if is_conditional_constructor(right) => self.by_cases(right, left, expr),
            Sort::Set(_) if is_set_constructor(left) || is_set_constructor(right) => {
                if let Some(equal) = self.equal_by_parts(left, right, span) {
                    return equal;
                }
                let there = self.included(left, right, span);
                let back = self.included(right, left, span);
                self.lookup(expr::and([there, back], span))
            }
            Sort::Function(from, to) if is_function_constructor(left) || is_function_constructor(right) => {
                let set = Sort::Set(from.clone());
                let domain = |of: &Expr| Expr::new(K::Domain(of.clone()), set.clone(), span);
                let local = self.program.fresh("x", (**from).clone(), span);
                let argument = expr::local(local, (**from).clone(), span);
                let value =
                    |of: &Expr| Expr::new(K::Index(of.clone(), argument.clone()), (**to).clone(), span);
                let constructor = if is_function_constructor(left) { left } else { right };
                let binder = Binder { local, domain: Some(domain(constructor)) };
                let mut parts = vec![expr::equal(&domain(left), &domain(right))];
                // If one side is an `EXCEPT`, treat the updated argument as a separate case.
                let updated =
                    [(left, right), (right, left)].into_iter().find_map(|(this, other)| match &this.kind {
                        K::Except(before, at, value) => Some((other, before, at, value)),
                        _ => None,
                    });
                let same = match updated {
                    Some((other, before, at, new)) => {
                        let there = Expr::new(K::Index(other.clone(), at.clone()), (**to).clone(), span);
                        let is_there = expr::is_in(at, &domain(constructor));
                        parts.push(expr::implies(&is_there, &expr::equal(&there, new)));
                        let elsewhere = expr::not(&expr::equal(&argument, at));
                        expr::implies(&elsewhere, &expr::equal(&value(other), &value(before)))
                    }
                    None => expr::equal(&value(left), &value(right)),
                };
                parts.push(expr::quantifier(Quantifier::Forall, vec![binder], same));
                self.rewrite_to(expr, &expr::and(parts, span))
            }
            _ => expr.clone(),
        }
    }
}

/// Whether a record may get a new sequence in a field, such as an `Append`. The rules for sequences show its
/// type, which a solver rarely does. Other updates are left whole, so that hypotheses about them still match.
fn stores_sequence(record: &Expr) -> bool {
    let is_sequence = |value: &Expr| match &value.kind {
        ExprKind::Function(Binder { domain: Some(domain), .. }, _) => {
            matches!(domain.kind, ExprKind::Range(..))
        }
        _ => false,
    };
    match &record.kind {
        ExprKind::If(_, then, otherwise) => stores_sequence(then) || stores_sequence(otherwise),
        ExprKind::FieldUpdate(base, _, value) => is_sequence(value) || stores_sequence(base),
        ExprKind::Record(_, _, values) => values.iter().any(is_sequence),
        _ => false,
    }
}

/// Whether some branch of a conditional is a function constructor.
fn is_conditional_constructor(expr: &Expr) -> bool {
    let ExprKind::If(_, then, otherwise) = &expr.kind else { return false };
    [then, otherwise].iter().any(|part| is_function_constructor(part) || is_conditional_constructor(part))
}

fn is_set_constructor(expr: &Expr) -> bool {
    use ExprKind as K;
    matches!(
        expr.kind,
        K::SetEnum(_)
            | K::SetFilter(..)
            | K::SetMap(..)
            | K::Union(..)
            | K::Intersect(..)
            | K::Minus(..)
            | K::Powerset(_)
            | K::BigUnion(_)
            | K::Range(..)
            | K::SequenceSet(_)
            | K::RecordSet(..)
            | K::FunctionSet(..)
            | K::Product(_)
    )
}

fn is_function_constructor(expr: &Expr) -> bool {
    matches!(expr.kind, ExprKind::Function(..) | ExprKind::Except(..) | ExprKind::Sequence(_))
}
