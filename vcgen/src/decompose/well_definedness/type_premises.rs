//! The type premises of a lemma about states: the conditions on a state that it is reported to assume.
//!
//! A lemma such as `Inv => Safe` is meant for states that satisfy a type invariant, and often does not
//! mention it. So the type of a variable, the domain of a function and the fields of a record may be assumed
//! where the lemma's own premises leave them open. They are printed as TLA+, and the lemma is proved as
//! `premises => lemma`. A type that the lemma concludes is never assumed.
//!
//! Sound for the theorems that use the lemma: they use its reading in many-sorted logic, which is proved
//! without these premises, and they prove their own well-definedness conditions.

use std::cell::LazyCell;
use std::collections::{BTreeMap, BTreeSet};

use indexmap::IndexSet;
use lang::typed::{Expr, ExprKind, LocalId, Quantifier, Time, VariableId};

use super::with_typing;
use crate::decompose::facts::is_constant;
use crate::obligation::TypePremise;
use crate::program::Program;
use crate::rewrite::{Known, rewrite, rewrite_closed};
use crate::well_definedness::{Condition, Shapes, type_text};
use crate::{expr, print};

/// Moves the type premises out of the conditions of a lemma. `known` has the domains that the lemma itself
/// states.
pub(super) fn extract(
    program: &Program,
    shapes: &Shapes,
    known: &Known,
    conditions: &mut Vec<Condition>,
) -> Vec<Condition> {
    let mut premises = Vec::new();
    conditions.retain(|condition| {
        let formula = condition.formula();
        if !condition.is_indirect || (is_constant(program, &formula) && is_constant(program, &condition.term))
        {
            return true;
        }
        let left = given_premises(program, shapes, known, &formula);
        let is_selection =
            matches!(condition.term.kind, ExprKind::Index(..) | ExprKind::Field(..) | ExprKind::Len(_));
        let is_projection = condition.term.as_conversion(&program.module.sorts).is_some();
        if is_selection && !is_projection && !condition.is_untyped() && asks_for_type(&left) {
            premises.push(condition.clone());
            return false;
        }
        !expr::is_bool(&left, true)
    });
    premises
}

/// Whether the type of a variable can be written in TLA+.
pub(super) fn is_printable(program: &Program, variable: VariableId) -> bool {
    of_variable(program, &Shapes::of(program), variable, Time::Now).is_some()
}

fn of_variable(program: &Program, shapes: &Shapes, variable: VariableId, time: Time) -> Option<String> {
    let symbol = &program.module.variables[variable];
    let prime = if time == Time::Next { "'" } else { "" };
    type_text(program, shapes, &format!("{}{prime}", symbol.name), &symbol.sort)
}

/// The type premises of a lemma as text, starting with those about whole variables.
pub(super) fn describe(
    program: &Program,
    variables: &BTreeSet<(VariableId, Time)>,
    premises: &[Condition],
) -> Vec<TypePremise> {
    let shapes = LazyCell::new(|| Shapes::of(program));
    let name = |id: &VariableId| program.module.variables[*id].name.clone();

    let mut all = IndexSet::new();
    for (id, time) in variables {
        if let Some(text) = of_variable(program, &shapes, *id, *time) {
            all.insert(TypePremise { variable: name(id), text });
        }
    }
    for condition in premises {
        let formula = condition.conjunct(program);
        let mut read = BTreeSet::new();
        expr::reads(program, &formula, Time::Now, &mut read);
        let variable = read.first().map_or_default(name);
        all.insert(TypePremise { variable, text: print::formula(program, &formula) });
    }
    all.into_iter().collect()
}

/// The variables whose types are a part of the conclusion of a lemma, and so must not be assumed: it says that they,
/// or their components or members, lie in a constant set, or it says something that only their types could give.
pub(super) fn concluded(program: &Program, lemma: &Expr) -> BTreeSet<(VariableId, Time)> {
    let mut search = ConcludedTypes { program, members: BTreeMap::new(), found: BTreeSet::new() };
    search.visit(lemma);
    add_unconstrained(program, lemma, &BTreeSet::new(), &mut search.found);
    search.found
}

/// Adds the variables of each conjunct of a conclusion that shares none with its premises, which read `constrained`.
/// Those cannot help to prove it, so it would follow from a type premise alone, however it is written.
fn add_unconstrained(
    program: &Program,
    formula: &Expr,
    constrained: &BTreeSet<(VariableId, Time)>,
    found: &mut BTreeSet<(VariableId, Time)>,
) {
    match &formula.kind {
        ExprKind::And(items) => {
            for item in items {
                add_unconstrained(program, item, constrained, found);
            }
        }
        ExprKind::Implies(premise, conclusion) => {
            add_unconstrained(program, conclusion, &(constrained | &variables_of(program, premise)), found);
        }
        ExprKind::Quantifier(Quantifier::Forall, binders, body) => {
            // Membership in a set that depends on the state is a premise too.
            let mut constrained = constrained.clone();
            for domain in binders.iter().filter_map(|binder| binder.domain.as_ref()) {
                constrained.extend(variables_of(program, domain));
            }
            add_unconstrained(program, body, &constrained, found);
        }
        ExprKind::Apply(operator, args, time) if !program.is_recursive(*operator) => {
            add_unconstrained(program, &program.unfold(*operator, args, *time), constrained, found);
        }
        _ => {
            let read = variables_of(program, formula);
            if !constrained.is_empty() && read.is_disjoint(constrained) {
                found.extend(read);
            }
        }
    }
}

fn variables_of(program: &Program, formula: &Expr) -> BTreeSet<(VariableId, Time)> {
    let mut all = BTreeSet::new();
    for time in [Time::Now, Time::Next] {
        let mut read = BTreeSet::new();
        expr::reads(program, formula, time, &mut read);
        all.extend(read.into_iter().map(|variable| (variable, time)));
    }
    all
}

struct ConcludedTypes<'p> {
    program: &'p Program,
    /// The variable of which each bound variable is a part.
    members: BTreeMap<LocalId, (VariableId, Time)>,
    found: BTreeSet<(VariableId, Time)>,
}

impl ConcludedTypes<'_> {
    fn visit(&mut self, formula: &Expr) {
        let program = self.program;
        match &formula.kind {
            ExprKind::And(items) | ExprKind::Or(items) => items.iter().for_each(|item| self.visit(item)),
            ExprKind::Implies(_, conclusion) => self.visit(conclusion),
            ExprKind::If(_, then, otherwise) => {
                self.visit(then);
                self.visit(otherwise);
            }
            ExprKind::Quantifier(_, binders, body) => {
                for binder in binders {
                    if let Some(whole) = binder.domain.as_ref().and_then(|domain| self.whole(domain)) {
                        self.members.insert(binder.local, whole);
                    }
                }
                self.visit(body);
            }
            ExprKind::Apply(operator, args, time) if !program.is_recursive(*operator) => {
                self.visit(&program.unfold(*operator, args, *time));
            }
            ExprKind::In(part, set) | ExprKind::SubsetEq(part, set) if is_constant(program, set) => {
                self.add_parts(part);
            }
            ExprKind::Not(negated) => {
                if let ExprKind::Not(formula) = &negated.kind {
                    self.visit(formula);
                }
            }
            _ => {}
        }
    }

    /// Adds the variables of a part, or of a tuple, record or set of parts.
    fn add_parts(&mut self, term: &Expr) {
        match &term.kind {
            ExprKind::Tuple(items) | ExprKind::Record(_, _, items) | ExprKind::SetEnum(items) => {
                for item in items {
                    self.add_parts(item);
                }
            }
            _ => self.found.extend(self.whole(term)),
        }
    }

    /// The variable of which a term is a part, if it is one.
    fn whole(&self, term: &Expr) -> Option<(VariableId, Time)> {
        match &term.kind {
            ExprKind::Variable(id, time) => Some((*id, *time)),
            ExprKind::Local(id) => self.members.get(id).copied(),
            ExprKind::Index(whole, _) | ExprKind::Field(whole, ..) | ExprKind::Component(whole, ..) => {
                self.whole(whole)
            }
            _ => None,
        }
    }
}

/// Simplifies a condition by rewriting, assuming the domains that its own premises state.
fn given_premises(program: &Program, shapes: &Shapes, known: &Known, condition: &Expr) -> Expr {
    let mut premises = Vec::new();
    let rest = without_premises(&shapes.simplify_requirement(program, condition, &[]), &mut premises);
    let premises: Vec<Expr> = premises.iter().map(|premise| rewrite_closed(program, premise)).collect();
    rewrite(program, &with_typing(known.clone(), &premises), &rest)
}

/// Moves the premises of a formula that mention no bound variable into `premises`, and returns the rest.
fn without_premises(formula: &Expr, premises: &mut Vec<Expr>) -> Expr {
    match &formula.kind {
        ExprKind::Quantifier(Quantifier::Forall, names, inner) => {
            expr::for_all(names, without_premises(inner, premises))
        }
        ExprKind::Implies(premise, inner) => {
            let (closed, others): (Vec<_>, Vec<_>) =
                expr::conjuncts(premise).into_iter().partition(|it| expr::free_locals(it).is_empty());
            premises.extend(closed);
            expr::implies(&expr::and(others, premise.span), &without_premises(inner, premises))
        }
        _ => formula.clone(),
    }
}

/// Whether the conclusion of a formula is about a domain or a record's set of fields that is still unknown.
fn asks_for_type(formula: &Expr) -> bool {
    match &formula.kind {
        ExprKind::Quantifier(Quantifier::Forall, _, inner) | ExprKind::Implies(_, inner) => {
            asks_for_type(inner)
        }
        _ => expr::any(formula, &mut |part| match &part.kind {
            ExprKind::Domain(_) | ExprKind::IsSequence(_) => true,
            ExprKind::In(_, set) => matches!(set.kind, ExprKind::RecordSet(..)),
            _ => false,
        }),
    }
}
