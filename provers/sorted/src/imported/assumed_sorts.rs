//! Checks that the substitutes of an instance have the sorts that the proofs of its module assume.
//!
//! An implicit assumption such as `t \in Int \X Int` says that a constant lies in its sort. The instance has its own
//! sorts, in which the same text may be about a sequence of any length, or about a value of mixed kinds.

use std::collections::{BTreeMap, BTreeSet};

use lang::sort::{RecordId, Sort, SortTable};
use lang::source::Span;
use lang::typed::{Expr, ExprKind, ImplicitAssumption, Inherited, Module};

/// What an assumption says of a value, in terms that do not depend on the sorts of one module.
#[derive(Clone, Debug)]
enum Outline {
    Anything,
    /// Booleans, integers or strings.
    Scalar(Sort),
    Set(Box<Self>),
    Function(Box<Self>, Box<Self>),
    Tuple(Vec<Self>),
    /// Its fields. The shapes are [compared separately](super).
    Record(Vec<(String, Self)>),
}

impl Outline {
    /// `enclosing` are the record sorts around this one, which may be recursive.
    fn of(sorts: &SortTable, sort: &Sort, enclosing: &[RecordId]) -> Self {
        let of = |part: &Sort| Self::of(sorts, part, enclosing);
        match sort {
            Sort::Bool | Sort::Int | Sort::Str => Self::Scalar(sort.clone()),
            Sort::Set(element) => Self::Set(of(element).into()),
            Sort::Function(key, value) => Self::Function(of(key).into(), of(value).into()),
            Sort::Tuple(components) => Self::Tuple(components.iter().map(of).collect()),
            Sort::Record(id) if !sorts.is_union(sort) && !enclosing.contains(id) => {
                let enclosing = [enclosing, &[*id]].concat();
                let fields = sorts.records[*id].fields.iter();
                Self::Record(
                    fields.map(|it| (it.name.clone(), Self::of(sorts, &it.sort, &enclosing))).collect(),
                )
            }
            Sort::Uninterpreted(_) | Sort::Record(_) => Self::Anything,
        }
    }

    /// Whether it holds of every value of a sort.
    fn admits(&self, sorts: &SortTable, sort: &Sort) -> bool {
        match (self, sort) {
            (Self::Anything, _) => true,
            (Self::Scalar(scalar), _) => scalar == sort,
            (Self::Set(outline), Sort::Set(element)) => outline.admits(sorts, element),
            (Self::Function(keys, values), Sort::Function(key, value)) => {
                keys.admits(sorts, key) && values.admits(sorts, value)
            }
            (Self::Tuple(outlines), Sort::Tuple(components)) => {
                outlines.len() == components.len()
                    && outlines
                        .iter()
                        .zip(components.iter())
                        .all(|(outline, part)| outline.admits(sorts, part))
            }
            (Self::Record(outlines), Sort::Record(id)) if !sorts.is_union(sort) => {
                sorts.records[*id].fields.iter().all(|field| {
                    outlines
                        .iter()
                        .any(|(name, outline)| *name == field.name && outline.admits(sorts, &field.sort))
                })
            }
            (Self::Set(_) | Self::Function(..) | Self::Tuple(_) | Self::Record(_), _) => false,
        }
    }
}

/// A constant whose sort is assumed.
#[derive(Clone, Debug)]
struct AssumedSort {
    name: String,
    /// The outline of its value, or of the results if it is an operator.
    outline: Outline,
    uses: BTreeSet<Span>,
}

/// The constants of a module whose sorts its proofs assume.
#[derive(Clone, Debug, Default)]
pub(super) struct AssumedSorts(Vec<AssumedSort>);

impl AssumedSorts {
    /// Those among the assumptions that occur in some formulas of the module.
    pub(super) fn of<'m>(
        module: &'m Module,
        assumptions: &[ImplicitAssumption],
        formulas: impl IntoIterator<Item = &'m Expr>,
    ) -> Self {
        let mut found: BTreeMap<&String, AssumedSort> = BTreeMap::new();
        for (written, part) in written_expressions(module, formulas) {
            let (ExprKind::Constant(id) | ExprKind::ConstantApply(id, _)) = part.kind else { continue };
            let name = &module.constants[id].name;
            if assumptions.iter().any(|assumption| assumption.name == *name) {
                let outline = Outline::of(&module.sorts, &written.sort, &[]);
                let new = AssumedSort { name: name.clone(), outline, uses: BTreeSet::new() };
                found.entry(name).or_insert(new).uses.insert(written.span);
            }
        }
        Self(found.into_values().collect())
    }

    /// Whether each constant has a substitute of its sort in the same formulas of an instance.
    pub(super) fn hold_in<'m>(
        &self,
        module: &'m Module,
        theorem: &Inherited,
        formulas: impl IntoIterator<Item = &'m Expr>,
    ) -> bool {
        if self.0.is_empty() {
            return true;
        }

        let expressions = written_expressions(module, formulas);
        self.0.iter().all(|constant| {
            let listed = theorem.substitutes.get(&constant.name).and_then(|substitute| substitute.span);
            let is_substitute =
                |expr: &&Expr| constant.uses.contains(&expr.span) || listed == Some(expr.span);
            let mut substitutes =
                expressions.iter().map(|(written, _)| *written).filter(is_substitute).peekable();
            substitutes.peek().is_some()
                && substitutes.all(|it| constant.outline.admits(&module.sorts, &it.sort))
        })
    }
}

/// Each node that some formulas reach, after the expression of the source that it is a part of. That is the outermost
/// node at its location, apart from conversions.
fn written_expressions<'m>(
    module: &'m Module,
    formulas: impl IntoIterator<Item = &'m Expr>,
) -> Vec<(&'m Expr, &'m Expr)> {
    let mut pending: Vec<(Option<&Expr>, &Expr)> =
        formulas.into_iter().map(|formula| (None, formula)).collect();
    let mut found = Vec::new();
    let mut seen = BTreeSet::new();
    while let Some((around, node)) = pending.pop() {
        if let Some(operand) = node.as_conversion(&module.sorts) {
            pending.push((around, operand));
            continue;
        }

        let written = around.filter(|around| around.span == node.span).unwrap_or(node);
        found.push((written, node));
        if let ExprKind::Apply(operator, ..) = node.kind
            && seen.insert(operator)
        {
            pending.push((None, &module.operators[operator].body));
        }
        node.for_each_child(&mut |child| pending.push((Some(written), child)));
    }
    found
}
