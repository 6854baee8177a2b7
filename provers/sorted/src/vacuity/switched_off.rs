//! Tells an action that a configuration switches off, as `Lossy = FALSE` may, from one that is dead by mistake.
//!
//! An action that is never enabled counts as a mistake if that holds for any values of the constants: its guards
//! contradict each other, the module's assumptions or the types that the user has written. Other invariants are left
//! out, since they may hold only in this configuration.

use std::collections::{BTreeMap, BTreeSet};

use eval::specification::invariance_claim;
use instances::family::Family;
use lang::typed::{Expr, ExprKind, FactKind, OperatorId};
use problem::consistency::{assumed_conjuncts, collect_conjuncts};
use vcgen::decompose::Decomposition;
use vcgen::expr;
use vcgen::obligation::{ObligationIdx, VacuitySubject};
use vcgen::program::Program;

use crate::attempt::Attempt;
use crate::solving::Solving;
use crate::vacuity::solve::implies;

/// Discards the contradictions of the actions that other constants may enable.
pub fn excuse(
    decomposition: &Decomposition,
    family: &Family,
    attempts: &mut BTreeMap<ObligationIdx, Attempt>,
    solving: &Solving<'_>,
) {
    let Decomposition { program, tree, .. } = decomposition;
    if !program.module.may_disable_actions {
        return;
    }

    let mut generalizer = Generalizer { program, family, unknowns: BTreeMap::new() };
    for check in &tree.vacuity {
        let (VacuitySubject::Action { .. }, Some(branch)) = (&check.subject, &check.branch) else { continue };
        let Some(attempt) = attempts.get_mut(&check.obligation).filter(|it| it.is_proved()) else { continue };

        let written = [
            branch.guards.clone(),
            branch.assignments(program).collect(),
            assumed_conjuncts(&program.module),
            written_types(program),
        ];
        let premises: Vec<Expr> = written.iter().flatten().filter_map(|it| generalizer.formula(it)).collect();
        if implies(decomposition, &premises, &expr::bool(false, check.span), solving) != Some(true) {
            *attempt = Attempt::satisfied();
        }
    }
}

/// The conjuncts `x \in S` and `x \subseteq S` of the stated invariants.
fn written_types(Program { module, .. }: &Program) -> Vec<Expr> {
    let theorems = module.facts.iter().filter(|fact| fact.kind == FactKind::Theorem);
    let (mut conjuncts, mut seen) = (Vec::new(), BTreeSet::new());
    for invariant in theorems.filter_map(|fact| invariance_claim(module, fact)).flat_map(|it| it.invariants) {
        collect_conjuncts(module, &invariant, &mut seen, &mut conjuncts);
    }

    conjuncts.retain(infer::is_type_constraint);
    conjuncts
}

/// Replaces the names that keep their configured values by unknown values.
struct Generalizer<'a> {
    program: &'a Program,
    family: &'a Family,
    unknowns: BTreeMap<OperatorId, Expr>,
}

impl Generalizer<'_> {
    /// The formula without configured values, unless some cannot be taken out of it. A literal `FALSE` is what is left
    /// of an action that the configuration has replaced.
    fn formula(&mut self, formula: &Expr) -> Option<Expr> {
        Some(self.replace(formula)).filter(|it| !self.is_configured(it) && !expr::is_bool(it, false))
    }

    fn replace(&mut self, e: &Expr) -> Expr {
        let program = self.program;
        if let ExprKind::Apply(id, args, time) = &e.kind {
            if self.is_kept(*id) && args.is_empty() {
                let name = &program.module.operators[*id].name;
                let unknown = || program.local_expr(program.fresh(name, e.sort.clone(), e.span));
                return self.unknowns.entry(*id).or_insert_with(unknown).clone();
            }
            if !self.is_kept(*id) && !program.is_recursive(*id) && self.is_configured(e) {
                return self.replace(&program.unfold(*id, args, *time));
            }
        }
        expr::map_children(e, &mut |child| self.replace(child))
    }

    fn is_kept(&self, id: OperatorId) -> bool {
        let name = &self.program.module.operators[id].name;
        self.family.keeps(name) || self.family.is_overridden(name)
    }

    fn is_configured(&self, e: &Expr) -> bool {
        let is_kept = |part: &Expr| matches!(part.kind, ExprKind::Apply(id, ..) if self.is_kept(id));
        expr::any_reachable(&self.program.module, [e], is_kept)
    }
}
