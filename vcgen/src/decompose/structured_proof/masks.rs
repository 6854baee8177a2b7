//! Hides definitions as TLAPS does: a definition is unfolded only in the proof steps that cite it.
//!
//! Elsewhere the operator is replaced by its *mask*, an uninterpreted alias. A lemma about `Sum(f)` then
//! matches `Sum(g)` syntactically, and the solver sees only the definitions that the author asked for.
//!
//! Sound: a mask denotes the same operator, and only its definition is withheld.

use lang::typed::{Expr, ExprKind};

use crate::expr;
use crate::program::{Program, cited_name};

/// Unfolds the cited definitions in a formula, and masks the others that are cited somewhere in the module.
pub(super) fn masked(program: &Program, formula: &Expr, cited: &[String]) -> Expr {
    let within = expr::map_children(formula, &mut |child| masked(program, child, cited));
    let ExprKind::Apply(operator, args, time) = &within.kind else { return within };
    let name = cited_name(&program.module.operators[*operator]);
    let is_cited = cited.iter().any(|cited_definition| cited_definition == name);
    match program.mask(*operator) {
        Some(mask) if !is_cited => {
            Expr::new(ExprKind::Apply(mask, args.clone(), *time), within.sort.clone(), within.span)
        }
        _ if program.is_recursive(*operator) || program.blows_up(*operator) => within,
        _ => masked(program, &program.unfold(*operator, args, *time), cited),
    }
}
