//! Formulas as a proof that is written for them reads them: a definition counts where it is cited, and is a name elsewhere.
//!
//! What a lemma says of `Sum(f)` then meets `Sum(g)` as it stands, and nothing is in the way that its author did not ask for.
//! Sound: a mask is another name of its operator, of which nothing is known.

use lang::typed::{Expr, ExprKind};

use crate::expr;
use crate::program::{Program, written_name};

/// A formula with these definitions written out, and with masks for the others that proofs cite somewhere.
pub(super) fn masked(program: &Program, formula: &Expr, cited: &[String]) -> Expr {
    let within = expr::map_children(formula, &mut |child| masked(program, child, cited));
    let ExprKind::Apply(operator, args, time) = &within.kind else { return within };
    let name = written_name(&program.module.operators[*operator]);
    let is_cited = cited.iter().any(|own| own == name);
    match program.mask(*operator) {
        Some(mask) if !is_cited => {
            Expr::new(ExprKind::Apply(mask, args.clone(), *time), within.sort.clone(), within.span)
        }
        _ if program.is_recursive(*operator) || program.multiplies(*operator) => within,
        _ => masked(program, &program.unfold(*operator, args, *time), cited),
    }
}
