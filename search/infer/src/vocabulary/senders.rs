//! Counts senders instead of messages. A guard such as `Cardinality({m \in msgs : m.to = n}) > Half` means that a
//! majority of processes has voted, and the prover can intersect majorities only if an invariant says so.

use lang::sort::Sort;
use lang::typed::{Binder, Expr, ExprKind as K, Module, Symbol};
use vcgen::expr::map_children;

use crate::expr::{local_expr, part_sorts, project, unfold_call};

/// The maximum depth of the definitions in which a count is looked for.
const MAX_UNFOLDINGS: usize = 3;

/// The expression with each count of records replaced by the count of their values in one field, for each field
/// that has the sort of some `processes`.
pub(super) fn counts_of_senders(module: &mut Module, e: &Expr, processes: &[Sort]) -> Vec<Expr> {
    let mut counted = None;
    replace_counts(module, e, MAX_UNFOLDINGS, &mut |set| {
        counted = Some(set.sort.clone());
        None
    });
    let Some(Sort::Set(record)) = counted else { return Vec::new() };
    let fields = part_sorts(module, &record).into_iter().enumerate();
    let local = module.locals.push(Symbol { name: "m".to_owned(), sort: (*record).clone(), span: e.span });
    let with_field = |(at, sort): (usize, Sort)| {
        replace_counts(module, e, MAX_UNFOLDINGS, &mut |set| {
            let binder = Binder { local, domain: Some(set.clone()) };
            let image = K::SetMap(project(module, &local_expr(module, local), at), vec![binder]);
            (set.sort == Sort::Set(record.clone()))
                .then(|| Expr::new(image, Sort::Set(sort.clone().into()), set.span))
        })
    };
    fields.filter(|(_, sort)| processes.contains(sort)).filter_map(with_field).collect()
}

/// Replaces the sets of records or tuples that are counted, unfolding the definitions that contain them. Returns
/// `None` if nothing is replaced.
fn replace_counts(
    module: &Module,
    e: &Expr,
    depth: usize,
    replace: &mut dyn FnMut(&Expr) -> Option<Expr>,
) -> Option<Expr> {
    if let K::Cardinality(set) = &e.kind
        && matches!(&set.sort, Sort::Set(of) if matches!(**of, Sort::Record(_) | Sort::Tuple(_)) && !module.sorts.is_union(of))
    {
        return Some(Expr::new(K::Cardinality(replace(set)?), Sort::Int, e.span));
    }
    if let K::Apply(..) = e.kind {
        return replace_counts(module, &unfold_call(module, e), depth.checked_sub(1)?, replace);
    }
    let mut is_changed = false;
    let changed = map_children(e, &mut |child| {
        let new = replace_counts(module, child, depth, replace);
        is_changed |= new.is_some();
        new.unwrap_or_else(|| child.clone())
    });
    is_changed.then_some(changed)
}
