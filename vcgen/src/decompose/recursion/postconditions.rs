//! Conjectures about the result of a recursive definition: that it is a sequence, that it has only items of its
//! arguments, that it is finite, that it is a maximum. A solver cannot do the induction that shows them.
//!
//! Each is a helper lemma: it is offered with the definition, and proved only if some proof uses it.
//!
//! Sound by induction on the termination measure. The obligation shows the postcondition of the body, and assumes it
//! of each recursive call under its path condition, where the termination obligations show that the call satisfies
//! the guard and has a smaller measure. So the conjectures themselves are only guesses.

use lang::sort::Sort;
use lang::typed::{Binder, Comparison, Expr, ExprKind as K, Form, OperatorId};

use super::RecursiveDefinition;
use super::extrema::describe_extremum;
use crate::expr;
use crate::obligation::Source;
use crate::program::{Equation, Program};

/// A property of each result of a recursive definition.
#[derive(Clone, Debug)]
pub struct Postcondition {
    pub(crate) name: &'static str,
    /// The property for all arguments.
    pub(crate) statement: Expr,
    /// The property in terms of the last equation: its variables, and its left side.
    pub formula: Expr,
    /// The obligations of its proof.
    pub sources: Vec<Source>,
}

/// A formula about the arguments and the result, which is the left side of the defining equation.
pub(super) struct Conjecture {
    pub(super) name: &'static str,
    pub(super) formula: Expr,
}

impl Conjecture {
    /// The conjecture for all arguments that satisfy the guard.
    pub(super) fn statement(&self, equation: &Equation) -> Expr {
        expr::for_all(&equation.binders, expr::implies(&equation.guard, &self.formula))
    }

    /// The step of the induction.
    pub(super) fn step(
        &self,
        program: &Program,
        definition: &RecursiveDefinition,
        equation: &Equation,
    ) -> Expr {
        let hypotheses = definition.calls.iter().map(|call| {
            let map = definition.arguments.iter().copied().zip(call.args.iter().cloned()).collect();
            call.under_path(expr::substitute(program, &self.formula, &map))
        });
        let premises = expr::and([equation.guard.clone()].into_iter().chain(hypotheses), equation.left.span);

        let goal = with_result(&self.formula, &equation.left, &equation.right);
        expr::for_all(&equation.binders, expr::implies(&premises, &goal))
    }
}

/// A formula about `call`, for each case of a conditional `result` instead.
fn with_result(formula: &Expr, call: &Expr, result: &Expr) -> Expr {
    let K::If(condition, then, otherwise) = &result.kind else { return expr::replace(formula, call, result) };
    let cases = [(condition.clone(), then), (expr::not(condition), otherwise)];
    expr::and(
        cases.map(|(case, value)| expr::implies(&case, &with_result(formula, call, value))),
        result.span,
    )
}

/// The conjectures that the sorts and the form of a definition suggest. Each may rely on those before it.
pub(super) fn conjectures(program: &Program, operator: OperatorId, equation: &Equation) -> Vec<Conjecture> {
    let arguments: Vec<Expr> = equation.binders.iter().map(|it| program.local_expr(it.local)).collect();
    let guesser = Guesser { program, arguments, result: &equation.left };

    let formulas = match &equation.left.sort {
        Sort::Function(from, item) if **from == Sort::Int && builds_sequences(&equation.right) => {
            vec![("sequence", Some(guesser.is_sequence())), ("items", guesser.has_given_items(item))]
        }
        Sort::Set(_) => vec![("finite", Some(guesser.is_finite())), ("below", guesser.is_below_argument())],
        Sort::Int => vec![("extremum", describe_extremum(program, operator, equation))],
        _ => Vec::new(),
    };
    formulas.into_iter().filter_map(|(name, formula)| Some(Conjecture { name, formula: formula? })).collect()
}

fn builds_sequences(body: &Expr) -> bool {
    body.has(Form::Length) || expr::any(body, &mut |part| matches!(part.kind, K::Sequence(_)))
}

struct Guesser<'a> {
    program: &'a Program,
    arguments: Vec<Expr>,
    result: &'a Expr,
}

impl Guesser<'_> {
    fn bind(&self, name: &str, set: &Expr) -> Option<(Binder, Expr)> {
        let Sort::Set(member) = &set.sort else { return None };
        let local = self.program.fresh(name, (**member).clone(), set.span);
        Some((Binder { local, domain: Some(set.clone()) }, self.program.local_expr(local)))
    }

    /// The arguments with the sort of the result, and the members of those that are sets of such values. Each has
    /// the binders that it needs.
    fn inputs(&self) -> Vec<(Vec<Binder>, Expr)> {
        let input = |argument: &Expr| match self.bind("member", argument) {
            _ if argument.sort == self.result.sort => Some((Vec::new(), argument.clone())),
            Some((binder, member)) if member.sort == self.result.sort => Some((vec![binder], member)),
            _ => None,
        };
        self.arguments.iter().filter_map(input).collect()
    }

    /// That `conclusion` holds if all inputs have a property.
    fn if_inputs_are(&self, property: fn(Expr) -> K, conclusion: &Expr) -> Expr {
        let span = self.result.span;
        let premises = self
            .inputs()
            .into_iter()
            .map(|(binders, it)| expr::for_all(&binders, expr::formula(property(it), span)));
        expr::implies(&expr::and(premises, span), conclusion)
    }

    fn is_sequence(&self) -> Expr {
        self.if_inputs_are(
            K::IsSequence,
            &expr::formula(K::IsSequence(self.result.clone()), self.result.span),
        )
    }

    fn is_finite(&self) -> Expr {
        self.if_inputs_are(K::IsFinite, &expr::formula(K::IsFinite(self.result.clone()), self.result.span))
    }

    /// Any index of a sequence, and the item there.
    fn any_item(&self, sequence: &Expr, item: &Sort) -> Option<(Binder, Expr)> {
        let indices = expr::range(&expr::number(1, sequence.span), &expr::length(sequence));
        let (binder, index) = self.bind("i", &indices)?;
        Some((binder, expr::item_at(sequence, &index, item)))
    }

    /// That each item of the result is an argument or an item of an input. Without inputs, it is a member of a set.
    fn has_given_items(&self, sort: &Sort) -> Option<Expr> {
        let (position, item) = self.any_item(self.result, sort)?;
        let mut origins = Vec::new();
        for (binders, input) in self.inputs() {
            let (index, given) = self.any_item(&input, sort)?;
            let bound = binders.into_iter().chain([index]).rev();
            origins.push(bound.fold(expr::equal(&item, &given), |body, binder| expr::exists(binder, body)));
        }
        if origins.is_empty() {
            let sets = self.arguments.iter().filter(|it| it.sort == Sort::Set(sort.clone().into()));
            origins.extend(sets.map(|set| expr::is_in(&item, set)));
        }
        if origins.is_empty() {
            return None;
        }

        origins.extend(self.arguments.iter().filter(|it| it.sort == *sort).map(|it| expr::equal(&item, it)));
        let is_given = expr::for_all(&[position], expr::or(origins, item.span));
        Some(self.if_inputs_are(K::IsSequence, &is_given))
    }

    /// That a set of numbers lies below the only argument, as the arguments of its recursive calls do.
    fn is_below_argument(&self) -> Option<Expr> {
        let (binder, member) = self.bind("member", self.result)?;
        let [argument] = &self.arguments[..] else { return None };
        let is_below =
            expr::formula(K::Compare(Comparison::Less, member.clone(), argument.clone()), member.span);
        (member.sort == Sort::Int && argument.sort == Sort::Int).then(|| expr::for_all(&[binder], is_below))
    }
}
