//! The implicit assumption that a constant set whose members are counted is finite.
//!
//! Specifications written for a model checker rarely state it, so it is added if a theorem is not proved.
//!
//! Sound: it becomes a fact like any other assumption, so each theorem that depends on it is reported with
//! it. The engine accepts such a proof only if the assumption is consistent with the module.

use lang::typed::{
    ConstantId, Expr, ExprKind, Fact, FactKind, ImplicitAssumption, ImplicitAssumptionKind, Module, Proof,
};

use super::counted_sets::counted_constant_sets;
use super::{Decomposition, Leaf};
use crate::expr;

/// The module with finiteness assumptions appended to its facts; `None` if there are none.
pub fn with_finiteness(module: &Module) -> Option<Module> {
    assume_finite(module, counted_constant_sets(module))
}

impl Decomposition {
    /// The constant sets whose members would be counted if these formulas were a theorem.
    pub fn sets_counted_by(&self, conjuncts: &[Leaf]) -> Vec<ConstantId> {
        let may_count = |node: &Expr| match node.kind {
            ExprKind::Apply(operator, ..) => self.program.module.operators[operator].recursive,
            _ => matches!(node.kind, ExprKind::Cardinality(_) | ExprKind::IsFinite(_)),
        };
        let formulas = || conjuncts.iter().map(|leaf| &leaf.raw);
        if !expr::any_reachable(&self.program.module, formulas(), may_count) {
            return Vec::new();
        }

        let mut module = self.program.module_with_locals();
        let theorem = module.facts.iter().find(|fact| fact.kind == FactKind::Theorem).cloned();
        let stated = |fact: Fact| Fact { statement: expr::and(formulas().cloned(), fact.span), ..fact };
        module.facts.extend(theorem.map(stated));
        counted_constant_sets(&module)
    }
}

/// The module with the assumption that each of these constants is finite, unless an assumption or theorem
/// already mentions its finiteness; `None` if there are none.
pub fn assume_finite(module: &Module, sets: impl IntoIterator<Item = ConstantId>) -> Option<Module> {
    let is_stated = |id: &ConstantId| {
        let is_it = |set: &Expr| matches!(set.kind, ExprKind::Constant(other) if other == *id);
        let mut is_about = |node: &Expr| matches!(&node.kind, ExprKind::IsFinite(set) if is_it(set));
        module.facts.iter().any(|fact| expr::any(&fact.statement, &mut is_about))
    };
    let sets: Vec<ConstantId> = sets.into_iter().filter(|id| !is_stated(id)).collect();
    if sets.is_empty() {
        return None;
    }
    let mut module = module.clone();
    // The theorems that depend on it are known only after the proof.
    let root_theorem =
        |(index, fact): (usize, &Fact)| (fact.kind == FactKind::Theorem && fact.root).then_some(index);
    let theorems: Vec<usize> = module.facts.iter().enumerate().filter_map(root_theorem).collect();
    for id in sets {
        let constant = module.constants[id].clone();
        let statement = format!("IsFiniteSet({})", constant.name);
        let set = Expr::new(ExprKind::Constant(id), constant.sort, constant.span);
        module.facts.push(Fact {
            name: statement.clone(),
            kind: FactKind::Assumption,
            statement: expr::formula(ExprKind::IsFinite(set), constant.span),
            proof: Proof::None,
            rejection: None,
            root: false,
            span: constant.span,
        });
        let (name, about, theorems) = (constant.name, ImplicitAssumptionKind::Size, theorems.clone());
        module.implicit_assumptions.push(ImplicitAssumption { name, about, statement, theorems });
    }
    Some(module)
}
