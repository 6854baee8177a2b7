//! Instantiates polymorphic lemmas about sets, functions or sequences at the sorts of the step that cites
//! them.
//!
//! Such a lemma is proved for a generic sort: an uninterpreted sort that occurs in no constant, variable,
//! assumption or unbounded `CHOOSE`.
//!
//! Sound: any nonempty set is a valid interpretation of that sort, so any other sort may be substituted for
//! it.

use std::collections::BTreeMap;

use indexmap::IndexSet;
use lang::sort::{Sort, SortId};
use lang::typed::{Binder, Expr, ExprKind as K, FactKind, LocalId, Operator, OperatorId};

use crate::expr;
use crate::program::Program;

/// The maximum number of sorts at which a lemma is instantiated for one step.
const MAX_SORTS: usize = 3;

/// An uninterpreted sort that the module does not constrain, and that can serve as a type variable.
#[derive(Clone, Copy)]
pub(super) struct GenericSort<'p> {
    program: &'p Program,
    sort: SortId,
}

impl<'p> GenericSort<'p> {
    /// Finds the generic sort of a module, if it has one.
    pub(super) fn of(program: &'p Program) -> Option<Self> {
        program
            .module
            .sorts
            .uninterpreted
            .ids()
            .map(|sort| Self { program, sort })
            .find(|generic| generic.is_unconstrained())
    }

    fn is_unconstrained(self) -> bool {
        let module = &self.program.module;
        let fields = module.sorts.records.iter().flat_map(|record| &record.fields).map(|field| &field.sort);
        let mut declared =
            module.constants.iter().chain(&module.variables).map(|item| &item.sort).chain(fields);
        let constrains_sort = &mut |node: &Expr| match &node.kind {
            K::ConstantApply(_, args) => args.iter().any(|arg| self.occurs_in_sort(&arg.sort)),
            K::Choose(binder, _) => binder.domain.is_none() && self.occurs_in_sort(&node.sort),
            _ => false,
        };
        let mut formulas = module
            .operators
            .iter()
            .map(|item| &item.body)
            .chain(module.facts.iter().map(|item| &item.statement));
        let mut assumed = module.facts.iter().filter(|fact| fact.kind != FactKind::Theorem);
        !declared.any(|sort| self.occurs_in_sort(sort))
            && !formulas.any(|text| expr::any(text, constrains_sort))
            && !assumed.any(|fact| self.occurs_in_formula(&fact.statement))
    }

    /// Whether the generic sort occurs in a sort. It never occurs in a record.
    fn occurs_in_sort(self, sort: &Sort) -> bool {
        self.substitute_in_sort(sort, &Sort::Bool) != *sort
    }

    /// Whether the generic sort occurs in a formula, directly or through definitions.
    fn occurs_in_formula(self, formula: &Expr) -> bool {
        expr::any_reachable(&self.program.module, [formula], |node| self.occurs_in_sort(&node.sort))
    }

    fn substitute_in_sort(self, sort: &Sort, by: &Sort) -> Sort {
        let inner = |part: &Sort| self.substitute_in_sort(part, by);
        match sort {
            Sort::Uninterpreted(id) if *id == self.sort => by.clone(),
            Sort::Set(element) => Sort::Set(inner(element).into()),
            Sort::Function(from, to) => Sort::Function(inner(from).into(), inner(to).into()),
            Sort::Tuple(parts) => Sort::Tuple(parts.iter().map(inner).collect()),
            Sort::Bool | Sort::Int | Sort::Str | Sort::Uninterpreted(_) | Sort::Record(_) => sort.clone(),
        }
    }

    /// Finds the substitution for the generic sort that makes `pattern` equal to `sort`.
    fn match_sort(self, pattern: &Sort, sort: &Sort) -> Option<Sort> {
        let found = match (pattern, sort) {
            (Sort::Uninterpreted(inner), _) if *inner == self.sort => Some(sort.clone()),
            (Sort::Set(inner), Sort::Set(other)) => self.match_sort(inner, other),
            (Sort::Function(from, to), Sort::Function(other_from, other_to)) => {
                self.match_sort(from, other_from).or_else(|| self.match_sort(to, other_to))
            }
            _ => None,
        };
        found.filter(|by| self.substitute_in_sort(pattern, by) == *sort)
    }

    /// Instantiates a lemma at the sorts for which a subterm of `formulas` matches the deepest generic sort
    /// among its bound variables.
    pub(super) fn instances(self, lemma: &Expr, formulas: &[Expr]) -> Vec<Expr> {
        let mut patterns = Vec::new();
        expr::any(lemma, &mut |node| {
            patterns.extend(node.binders().iter().map(|binder| self.program.sort_of(binder.local)));
            false
        });
        patterns.retain(|sort| self.occurs_in_sort(sort));
        let Some(pattern) = patterns.iter().max_by_key(|sort| depth(sort)) else { return Vec::new() };
        let mut sorts = IndexSet::new();
        for formula in formulas {
            expr::any(formula, &mut |node| {
                sorts.extend(self.match_sort(pattern, &node.sort));
                false
            });
        }
        // Booleans are excluded, because their equality is a different operator.
        sorts.retain(|sort| *sort != Sort::Bool && *sort != Sort::Uninterpreted(self.sort));
        sorts.iter().take(MAX_SORTS).filter_map(|by| self.instantiate(lemma, by, &BTreeMap::new())).collect()
    }

    /// Substitutes a sort for the generic sort in an expression. `names` maps the enclosing bound variables
    /// to their copies.
    fn instantiate(self, e: &Expr, by: &Sort, names: &BTreeMap<LocalId, LocalId>) -> Option<Expr> {
        let program = self.program;
        let operator = match &e.kind {
            K::Local(id) => return Some(program.local_expr(*names.get(id)?)),
            K::Apply(id, args, time) => match self.instantiate_operator(*id, by) {
                None if program.is_recursive(*id) => return None,
                None => return self.instantiate(&program.unfold(*id, args, *time), by, names),
                found => found,
            },
            _ => None,
        };
        let mut names = names.clone();
        for binder in e.binders() {
            let old = program.local(binder.local);
            names.insert(
                binder.local,
                program.fresh(&old.name, self.substitute_in_sort(&old.sort, by), old.span),
            );
        }
        let mut is_complete = true;
        let mapped = expr::map_children(e, &mut |child| {
            self.instantiate(child, by, &names).unwrap_or_else(|| {
                is_complete = false;
                child.clone()
            })
        });
        let mut kind = mapped.kind.clone();
        let rename = |binder: &mut Binder| binder.local = names[&binder.local];
        match &mut kind {
            K::Quantifier(_, binders, _) | K::SetMap(_, binders) => binders.iter_mut().for_each(rename),
            K::Choose(binder, _) | K::SetFilter(binder, _) | K::Function(binder, _) => rename(binder),
            K::Apply(id, ..) => *id = operator?,
            _ => {}
        }
        is_complete.then(|| Expr::new(kind, self.substitute_in_sort(&e.sort, by), e.span))
    }

    /// Finds the instance of the same definition at the substituted sorts, if the module has one.
    fn instantiate_operator(self, operator: OperatorId, by: &Sort) -> Option<OperatorId> {
        let operators = &self.program.module.operators;
        let sorts = |candidate: &Operator| -> Vec<Sort> {
            candidate
                .params
                .iter()
                .map(|param| self.program.sort_of(*param))
                .chain([candidate.body.sort.clone()])
                .collect()
        };
        let candidate = &operators[operator];
        let wanted: Vec<Sort> =
            sorts(candidate).iter().map(|sort| self.substitute_in_sort(sort, by)).collect();
        if wanted == sorts(candidate) {
            // The signature is unchanged, but a use of the generic sort in the body would not be substituted.
            return (!self.occurs_in_formula(&candidate.body)).then_some(operator);
        }
        let definition = candidate.definition?;
        let is_instance = |other: &Operator| other.definition == Some(definition) && sorts(other) == wanted;
        operators.ids().find(|id| is_instance(&operators[*id]))
    }
}

fn depth(sort: &Sort) -> usize {
    match sort {
        Sort::Set(element) => 1 + depth(element),
        Sort::Function(from, to) => 2 + depth(from).max(depth(to)),
        Sort::Bool | Sort::Int | Sort::Str | Sort::Uninterpreted(_) | Sort::Tuple(_) | Sort::Record(_) => 0,
    }
}
