//! Chooses the claims and definitions for an attempt at a leaf: those that it cites, or more.

use std::collections::BTreeSet;

use lang::resolved::proofs::{Basis, Citations, ClaimId, Leaf, LeafKind, Place};
use lang::resolved::{DefId, Expr, ExprKind, Level, Module};

/// The most theorems that an attempt adds.
const MAX_THEOREMS: usize = 12;
/// The number of steps that count as recent.
const N_RECENT_STEPS: usize = 16;

/// How far an attempt goes beyond the citations.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord)]
pub(crate) enum Reach {
    /// It expands only temporal definitions.
    Temporal,
    Cited,
    /// It adds all assumptions, and only the last steps. The queries of a long proof would otherwise grow with it.
    RecentSteps,
    /// It adds the earlier steps and all assumptions.
    Steps,
    /// It expands all definitions, and adds the module's assumptions.
    Definitions,
    /// It does both.
    Context,
    /// It adds the earlier steps, and the theorems about the same definitions.
    Theorems,
    /// It also expands all definitions but the operators that its lemmas about constants apply.
    Folded,
    /// It does all that.
    Everything,
}

pub(crate) fn select(module: &Module, leaf: &Leaf, reach: Reach) -> Citations {
    let (proofs, mut selected) = (&module.proofs, leaf.citations.clone());
    if reach >= Reach::RecentSteps {
        selected.claims.extend(earlier(module, leaf).filter(|id| proofs.claims[*id].basis == Basis::Assumed));
    }
    if reach == Reach::RecentSteps {
        let (assumed, steps): (Vec<ClaimId>, Vec<ClaimId>) =
            proofs.context(leaf.context).partition(|id| proofs.claims[*id].is_assumption());
        selected.claims.extend(assumed.into_iter().chain(steps.into_iter().take(N_RECENT_STEPS)));
    }
    if reach >= Reach::Steps && reach != Reach::Definitions {
        selected.claims.extend(proofs.context(leaf.context));
    }
    if reach >= Reach::Theorems {
        selected.claims.extend(related_theorems(module, leaf));
    }

    if selected.is_only {
        selected.claims.clone_from(&leaf.citations.claims);
    }

    let formulas = selected.claims.iter().map(|id| &proofs.claims[*id].formula).chain([&leaf.goal]);
    let mentioned = mentioned(module, formulas);
    let expands_all = matches!(reach, Reach::Definitions | Reach::Context | Reach::Everything)
        || selected.pragmas.contains("AutoUSE");
    let described = described(module, &selected.claims);
    let is_temporal = |id: &DefId| module.defs[*id].body.level == Level::Temporal;
    let is_expanded = |id: &DefId| match reach {
        Reach::Folded => selected.defs.contains(id) || !described.contains(id),
        Reach::Temporal => selected.defs.contains(id) && is_temporal(id),
        _ => expands_all || selected.defs.contains(id) || (leaf.kind == LeafKind::Bare && is_temporal(id)),
    };
    Citations { defs: mentioned.into_iter().filter(is_expanded).collect(), ..selected.clone() }
}

/// For a temporal theorem without a proof: the assumptions, and the earlier temporal theorems that are `usable`, if one
/// of those has a written proof. Actions and specifications stay opaque.
pub(crate) fn for_corollary(
    module: &Module,
    leaf: &Leaf,
    usable: &dyn Fn(ClaimId) -> bool,
) -> Option<Citations> {
    let proofs = &module.proofs;
    let proof_of = |id: ClaimId| proofs.claims[id].leaf().map(|it| &proofs.leaves[it]);
    let is_premise = |id: &ClaimId| {
        let claim = &proofs.claims[*id];
        claim.is_global()
            && claim.formula.level == Level::Temporal
            && claim.operators.is_empty()
            && proof_of(*id).is_some_and(|it| it.kind != LeafKind::Omitted)
            && usable(*id)
    };
    let mut claims: BTreeSet<ClaimId> =
        proofs.claims.ids().take_while(|id| *id < leaf.theorem).filter(is_premise).collect();
    claims.iter().filter_map(|id| proof_of(*id)).find(|it| it.is_written())?;

    claims.extend(select(module, leaf, Reach::Steps).claims);
    let mut defs = mentioned(module, claims.iter().map(|id| &proofs.claims[*id].formula).chain([&leaf.goal]));
    defs.retain(|id| !has_action(module, &module.defs[*id].body));
    Some(Citations { claims, defs, ..Citations::default() })
}

fn has_action(module: &Module, expr: &Expr) -> bool {
    if expr.level != Level::Temporal {
        return expr.level == Level::Action;
    }

    let mut is_found =
        matches!(expr.kind, ExprKind::Apply(id, ..) if has_action(module, &module.defs[id].body));
    expr.kind.for_each_child(|child| is_found |= has_action(module, child));
    is_found
}

/// The operators that the lemmas about constants among some claims apply.
fn described(module: &Module, claims: &BTreeSet<ClaimId>) -> BTreeSet<DefId> {
    let all = claims.iter().map(|id| &module.proofs.claims[*id]);
    let lemmas =
        all.filter(|it| it.is_global() && !it.is_assumption() && it.formula.level == Level::Constant);
    let mut defs = mentioned(module, lemmas.map(|it| &it.formula));
    defs.retain(|id| !module.defs[*id].params.is_empty() && has_binder(&module.defs[*id].body));
    defs
}

/// An operator without one needs no lemma.
fn has_binder(expr: &Expr) -> bool {
    let mut is_found = !expr.kind.binders().is_empty();
    expr.kind.for_each_child(|child| is_found |= has_binder(child));
    is_found
}

/// The claims of the module before the theorem of a leaf.
fn earlier(module: &Module, leaf: &Leaf) -> impl Iterator<Item = ClaimId> {
    let claims = &module.proofs.claims;
    claims.ids().take_while(|id| *id < leaf.theorem).filter(|id| claims[*id].place == Place::Module)
}

/// The earlier theorems with the greatest share of definitions that the leaf mentions too.
fn related_theorems(module: &Module, leaf: &Leaf) -> Vec<ClaimId> {
    let claims = &module.proofs.claims;
    let own =
        mentioned(module, leaf.citations.claims.iter().map(|id| &claims[*id].formula).chain([&leaf.goal]));

    let mut ranked = Vec::new();
    for id in
        earlier(module, leaf).filter(|id| claims[*id].operators.is_empty() && !claims[*id].is_assumption())
    {
        let is_omitted =
            claims[id].leaf().is_some_and(|it| module.proofs.leaves[it].kind == LeafKind::Omitted);
        let fits = (claims[id].formula.level == Level::Temporal) <= (leaf.goal.level == Level::Temporal);
        let its = mentioned(module, [&claims[id].formula]);
        let is_related = !its.is_disjoint(&own) || (its.is_empty() && claims[id].span.file == leaf.span.file);
        if fits && is_related && !is_omitted && !claims[id].name.is_empty() {
            ranked.push((its.difference(&own).count(), std::cmp::Reverse(id)));
        }
    }
    ranked.sort_unstable();
    ranked.into_iter().take(MAX_THEOREMS).map(|(_, id)| id.0).collect()
}

/// The opaque definitions that some formulas depend on.
fn mentioned<'a>(module: &'a Module, formulas: impl IntoIterator<Item = &'a Expr>) -> BTreeSet<DefId> {
    let (mut found, mut pending) = (BTreeSet::new(), Vec::from_iter(formulas));
    while let Some(expr) = pending.pop() {
        if let ExprKind::Apply(id, ..) = expr.kind
            && found.insert(id)
        {
            pending.push(&module.defs[id].body);
        }
        expr.kind.for_each_child(|child| pending.push(child));
    }
    &found & &module.proofs.opaque
}
