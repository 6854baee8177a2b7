//! Relates two selections of which one reads a prefix or a suffix of what the other reads. This gives the laws of
//! `SelectSeq` for `Append`, `Tail`, `\o` and `SubSeq`, however those are written. They are stated for the calls in a
//! goal only: for any two calls they would swamp the solver.
//!
//! A selection is the concatenation of `<<e(j)>>` or `<<>>` for its numbers `j`. If those pieces of the shorter one
//! are the first or the last pieces of the longer one, its result is a prefix or a suffix of the other result. The
//! rest is nothing if the numbers of pieces are equal, and the remaining piece if they differ by one.

use std::collections::BTreeMap;

use lang::sort::Sort;
use lang::typed::alpha::is_alpha_equivalent;
use lang::typed::{Arithmetic, Binder, Expr, ExprKind as K, LocalId, OperatorId, Time};

use super::{Pieces, any_number_up_to, up_to};
use crate::decompose::recursion::folds::call_parts;
use crate::expr::{self, arithmetic, at_most, number};
use crate::obligation::{Hypothesis, Role};
use crate::program::Program;
use crate::rewrite::rewrite_closed;

/// Gives a part of a definition its meaning at a time.
type Reader<'a> = &'a dyn Fn(Time, &Expr) -> Expr;

/// The laws that relate each selection in a goal to the selections among these definitions.
pub(crate) fn compared_selections(
    program: &Program,
    goal: &Expr,
    definitions: &BTreeMap<(OperatorId, Time), Hypothesis>,
    read: Reader<'_>,
) -> Vec<Hypothesis> {
    if !definitions.keys().any(|(operator, _)| program.is_selection(*operator)) {
        return Vec::new();
    }

    let mut laws = Vec::new();
    for ((operator, args, time), number) in closed_calls(program, goal).iter().filter_map(call_parts).zip(1..)
    {
        let given = |position: usize, _| args.get(position).cloned();
        let Some(own) = Call::new(program, (operator, time), &given, read) else { continue };
        let definition = &definitions[&(operator, time)];

        for (id, other) in definitions {
            // A step changes the sequence, and not the key by which it is selected.
            let same_key = |position: usize, variable: LocalId| {
                let is_key = is_key(program, id.0, variable);
                args.get(position).filter(|arg| is_key && arg.sort == program.sort_of(variable)).cloned()
            };
            let Some(law) = Call::new(program, *id, &same_key, read).and_then(|any| own.compare(&any)) else {
                continue;
            };
            laws.push(Hypothesis {
                role: Role::Known,
                label: format!("selection {number} and {}", other.label),
                formula: rewrite_closed(program, &law),
                sources: [&definition.sources[..], &other.sources[..]].concat(),
                tier: definition.tier.max(other.tier),
            });
        }
    }
    laws
}

/// Whether a variable of a selection is a scalar on which the number of pieces does not depend.
fn is_key(program: &Program, operator: OperatorId, variable: LocalId) -> bool {
    matches!(program.sort_of(variable), Sort::Int | Sort::Str | Sort::Uninterpreted(_))
        && program.selection(operator).is_some_and(|it| !expr::mentions_free(&it.call.count, variable))
}

/// The calls of selections in a formula that mention none of its bound variables.
fn closed_calls(program: &Program, formula: &Expr) -> Vec<Expr> {
    let free = expr::free_locals(formula);
    let mut calls: Vec<Expr> = Vec::new();

    expr::any(formula, &mut |node| {
        if let Some((operator, args, _)) = call_parts(node)
            && program.selection(operator).is_some_and(|it| it.variables.len() == args.len())
            && expr::free_locals(node).iter().all(|local| free.contains(local))
            && !calls.iter().any(|known| is_alpha_equivalent(known, node))
        {
            calls.push(node.clone());
        }
        false
    });
    calls
}

/// A selection for some values of its variables.
struct Call<'a> {
    program: &'a Program,
    /// The variables that are arbitrary.
    binders: Vec<Binder>,
    pieces: Pieces,
}

/// Where the pieces of the shorter selection lie among those of the longer one.
#[derive(Clone, Copy)]
enum End {
    Front,
    Back,
}

impl<'a> Call<'a> {
    /// The call with the values that `args` gives for a position and its variable; the others are arbitrary. `None` if
    /// the operator is no selection.
    fn new(
        program: &'a Program,
        (operator, time): (OperatorId, Time),
        args: &dyn Fn(usize, LocalId) -> Option<Expr>,
        read: Reader<'_>,
    ) -> Option<Self> {
        let selection = program.selection(operator)?;
        let (mut binders, mut map) = (Vec::new(), BTreeMap::new());
        for (position, variable) in selection.variables.iter().enumerate() {
            let value = args(position, *variable).unwrap_or_else(|| {
                let local = program.fresh_like(*variable);
                binders.push(Binder { local, domain: None });
                program.local_expr(local)
            });
            map.insert(*variable, value);
        }

        // No argument can mention a fresh index.
        let index = program.fresh_like(selection.call.index);
        map.insert(selection.call.index, program.local_expr(index));

        let pieces = selection.call.map(|part| expr::substitute(program, &read(time, part), &map));
        Some(Self { program, binders, pieces: Pieces { index, ..pieces } })
    }

    /// The laws that relate this call to `any` call; `None` if their items have different sorts.
    fn compare(&self, any: &Self) -> Option<Expr> {
        if self.pieces.item.sort != any.pieces.item.sort {
            return None;
        }

        let span = self.pieces.item.span;
        let guards = expr::and([self.pieces.guard.clone(), any.pieces.guard.clone()], span);
        let laws = [End::Front, End::Back]
            .into_iter()
            .flat_map(|end| [self.law(&any.pieces, end), any.law(&self.pieces, end)]);
        let laws = laws.map(|law| expr::for_all(&any.binders, expr::implies(&guards, &law)));
        Some(expr::with_fresh_binders(self.program, &expr::and(laws, span)))
    }

    /// What holds if the pieces of `part` lie at one end of this selection's.
    fn law(&self, part: &Pieces, end: End) -> Expr {
        let (program, whole, span) = (self.program, &self.pieces, part.item.span);
        let (one, one_more) = (number(1, span), expr::plus(&part.count, 1));

        let (piece, j) = any_number_up_to(program, &part.count);
        let (own_test, own_item) = whole.piece(program, &end.align(&j, &whole.count, &part.count));
        let (test, item) = part.piece(program, &j);
        let same_test = expr::formula(K::Iff(own_test, test.clone()), span);
        let same_piece = expr::and([same_test, expr::implies(&test, &expr::equal(&own_item, &item))], span);

        // For equally many pieces the law of the front suffices, and with both the solver would go round.
        let (fewest, remaining, place) = match end {
            End::Front => (&part.count, &whole.count, whole.length()),
            End::Back => (&one_more, &one, one.clone()),
        };
        let premises = [at_most(fewest, &whole.count), expr::for_all(&[piece], same_piece)];

        let (is_selected, added) = whole.piece(program, remaining);
        let has_same_length = expr::equal(&whole.length(), &part.length());
        let is_one_longer = expr::equal(&whole.length(), &expr::plus(&part.length(), 1));
        let has_item = expr::and([is_one_longer, expr::equal(&whole.at(&place), &added)], span);
        let rest = expr::formula(K::If(is_selected, has_item, has_same_length.clone()), span);

        let conclusions = [
            at_most(&part.length(), &whole.length()),
            self.has_items(part, end),
            expr::implies(&expr::equal(&whole.count, &part.count), &has_same_length),
            expr::implies(&expr::equal(&whole.count, &one_more), &rest),
        ];
        expr::implies(&expr::and(premises, span), &expr::and(conclusions, span))
    }

    /// That the result of `part` lies at one end of this one. The bound position is one in the arbitrary call, whose
    /// items thus trigger the law.
    fn has_items(&self, part: &Pieces, end: End) -> Expr {
        let (from, to) = if self.binders.is_empty() { (part, &self.pieces) } else { (&self.pieces, part) };

        let (position, k) = any_number_up_to(self.program, &from.length());
        let other = end.align(&k, &to.length(), &from.length());
        let is_same = expr::equal(&from.at(&k), &to.at(&other));
        expr::for_all(&[position], expr::implies(&expr::is_in(&other, &up_to(&to.length())), &is_same))
    }
}

impl End {
    /// The position among `n_target` that corresponds to one among `n_source`, if the two are flush at this end.
    fn align(self, position: &Expr, n_target: &Expr, n_source: &Expr) -> Expr {
        match self {
            Self::Front => position.clone(),
            Self::Back => {
                arithmetic(Arithmetic::Add, position, &arithmetic(Arithmetic::Subtract, n_target, n_source))
            }
        }
    }
}
