//! Translates expressions of another analysis of the same module, which has the same sorts of constants and
//! variables, but its own bound variables and possibly more definitions.
//!
//! Sound: the result is a well-sorted formula of this program. Callers either prove it before they use it, or
//! translate an assumption that mentions no definition.

use std::collections::{BTreeMap, BTreeSet};

use lang::ids::Id;
use lang::sort::Sort;
use lang::source::Span;
use lang::typed::{Expr, ExprKind, LocalId, Module, Operator, OperatorId};

use super::Program;
use crate::enabled::expand_enabled;
use crate::expr;

/// A translation from one module.
#[derive(Debug)]
pub struct Importer<'a> {
    program: &'a mut Program,
    source: &'a Module,
    locals: BTreeMap<LocalId, LocalId>,
    operators: BTreeMap<OperatorId, OperatorId>,
    /// Whether an expression has had a sort that the program lacks. The translation must then be discarded.
    pub(crate) has_failed: bool,
}

/// What two analyses of a definition have in common. The copies of a higher-order operator share it too, and
/// are told apart by their order.
#[derive(PartialEq, Eq)]
struct Signature<'o> {
    name: &'o str,
    span: Span,
    parameters: Vec<Sort>,
    result: &'o Sort,
}

impl<'o> Signature<'o> {
    fn of(operator: &'o Operator, sort_of: impl Fn(LocalId) -> Sort) -> Self {
        let parameters = operator.params.iter().copied().map(sort_of).collect();
        Self { name: &operator.name, span: operator.span, parameters, result: &operator.body.sort }
    }
}

impl<'a> Importer<'a> {
    /// Returns `None` if the sorts of a constant or variable differ.
    pub(crate) fn new(program: &'a mut Program, source: &'a Module) -> Option<Self> {
        let (locals, operators) = Default::default();
        let symbols = |module: &Module| -> Vec<(String, Sort)> {
            let all = module.constants.iter().chain(&module.variables);
            all.map(|symbol| (symbol.name.clone(), symbol.sort.clone())).collect()
        };

        let own = symbols(&program.module);
        let importer = Self { program, source, locals, operators, has_failed: false };
        (own == symbols(source) && own.iter().all(|(_, sort)| importer.is_shared(sort))).then_some(importer)
    }

    /// Whether a sort of the source means the same in the program.
    fn is_shared(&self, sort: &Sort) -> bool {
        let (own, other, mut is_shared) = (&self.program.module.sorts, &self.source.sorts, true);
        other.visit(sort, &mut |part| match part {
            Sort::Record(id) => is_shared &= own.records.iter().nth(id.index()) == Some(&other.records[*id]),
            Sort::Uninterpreted(id) => is_shared &= id.index() < own.uninterpreted.len(),
            _ => {}
        });
        is_shared
    }

    /// The program, with everything that has been translated so far.
    pub fn program(&self) -> &Program {
        self.program
    }

    /// Translates an expression.
    pub fn formula(&mut self, formula: &Expr) -> Expr {
        let mut sorts = BTreeSet::new();
        expr::visit_reachable(self.source, [formula], |node| {
            sorts.insert(node.sort.clone());
            sorts.extend(node.binders().iter().map(|it| self.source.locals[it.local].sort.clone()));
        });
        if !sorts.iter().all(|sort| self.is_shared(sort)) {
            self.has_failed = true;
            return expr::bool(true, formula.span);
        }

        let translated = self.translate(formula);
        expand_enabled(self.program, &translated)
    }

    /// The local that stands for one of the source.
    pub fn local(&mut self, local: LocalId) -> LocalId {
        let symbol = &self.source.locals[local];
        let fresh = || self.program.fresh(&symbol.name, symbol.sort.clone(), symbol.span);
        *self.locals.entry(local).or_insert_with(fresh)
    }

    fn translate(&mut self, original: &Expr) -> Expr {
        let mapped = expr::map_children(original, &mut |child| self.translate(child));
        let mut kind = mapped.kind.clone();
        match &mut kind {
            ExprKind::Local(local) => *local = self.local(*local),
            ExprKind::Apply(operator, ..) => *operator = self.operator(*operator),
            _ => return expr::with_bound_locals(&mapped, &mut |local| self.local(local)),
        }
        Expr::new(kind, mapped.sort.clone(), mapped.span)
    }

    /// The operator that stands for one of the source. It is added if the program has none.
    fn operator(&mut self, id: OperatorId) -> OperatorId {
        if let Some(known) = self.operators.get(&id).copied().or_else(|| self.find_operator(id)) {
            self.operators.insert(id, known);
            return known;
        }

        let original = &self.source.operators[id];
        // A recursive operator must know its id, so the operators that it calls come first.
        expr::any(&original.body, &mut |node| {
            if let ExprKind::Apply(called, ..) = node.kind
                && called != id
            {
                self.operator(called);
            }
            false
        });
        self.operators.insert(id, self.program.module.operators.next_id());

        let params = original.params.iter().map(|param| self.local(*param)).collect();
        let operator =
            Operator { params, body: self.formula(&original.body), definition: None, ..original.clone() };
        if !operator.recursive {
            return self.program.add(operator, false);
        }
        let added = self.program.add_recursive(operator, None);
        self.program.add_twins_of(added);
        added
    }

    fn find_operator(&self, id: OperatorId) -> Option<OperatorId> {
        let (source, program) = (self.source, &*self.program);
        let in_source = |id| Signature::of(&source.operators[id], |local| source.locals[local].sort.clone());
        let wanted = in_source(id);
        let position = source.operators.ids().filter(|it| *it < id && in_source(*it) == wanted).count();

        let is_same = |id: &OperatorId| {
            Signature::of(&program.module.operators[*id], |local| program.sort_of(local)) == wanted
                && program.twin_of(*id).is_none()
        };
        program.module.operators.ids().filter(is_same).nth(position)
    }
}
