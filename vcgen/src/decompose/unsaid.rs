//! What a module means by its constants and does not say: that a set whose members are counted is finite.
//!
//! Who writes for a model checker never says it. Where something is not proved without, it is assumed, and reports list
//! that like any assumption that the module does not make.
//!
//! Sound: these are assumptions like the others, which theorems rest on by name, and which the search for contradictions
//! looks at. They contradict nothing that the module says, since it says of none of these sets whether it is finite.
//! That `Nil` is no `Value` is assumed only where a configuration says so: elsewhere, where it is one, a claim is false of
//! behaviours that a reader can follow.

use lang::steps::Steps;
use lang::typed::{AssumedAbout, AssumedSort, Expr, ExprKind, Fact, FactKind, Module, Proof};

use super::counted::counted;
use crate::expr;

/// The module with these assumptions, after all else that it states. Nothing if there are none.
pub fn with_unsaid(module: &Module) -> Option<Module> {
    let sets = counted(module);
    if sets.is_empty() {
        return None;
    }
    let mut module = module.clone();
    // Which of them rest on it is known once they are proved.
    let is_own =
        |(index, fact): (usize, &Fact)| (fact.kind == FactKind::Theorem && fact.root).then_some(index);
    let theorems: Vec<usize> = module.facts.iter().enumerate().filter_map(is_own).collect();
    for id in sets {
        let constant = module.constants[id].clone();
        let statement = format!("IsFiniteSet({})", constant.name);
        let set = Expr::new(ExprKind::Constant(id), constant.sort, constant.span);
        module.facts.push(Fact {
            name: statement.clone(),
            kind: FactKind::Assumption,
            statement: expr::formula(ExprKind::IsFinite(set), constant.span),
            proof: Proof::None,
            steps: Steps::default(),
            // Nobody wrote it.
            root: false,
            span: constant.span,
        });
        let (name, about, theorems) = (constant.name, AssumedAbout::Size, theorems.clone());
        module.assumed_sorts.push(AssumedSort { name, about, statement, theorems });
    }
    Some(module)
}
