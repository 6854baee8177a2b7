//! A typed module prepared for decomposition: fresh variables, the state variables that each operator reads,
//! and which operators stay opaque.
//!
//! An operator is opaque if unfolding it everywhere would overwhelm a solver. That is a predicate or scalar
//! with parameters whose definition has a quantifier, a `CHOOSE`, or membership in an image `{e : x \in S}`
//! (a hidden existential). An operator that blows up when unfolded is opaque too (`growth.rs`). Rewriting
//! unfolds all others.
//!
//! NOTE(lifting): in an opaque predicate, an existential below a universal quantifier becomes a separate
//! opaque predicate `Op.1(x, y)`, whose parameters are its free variables. This preserves the truth value,
//! gives `Op(x) => \A y : Op.1(x, y)` a trigger, and lets the continuity of `Op` follow from that of `Op.1`.
//!
//! NOTE(recursion): a recursive operator of any sort is opaque and never unfolded. The equation with its body
//! is a hypothesis that depends on its termination (`decompose/recursion.rs`). It has two *twins*, synonyms
//! that lowering uses to limit the unfolding depth, like fuel in Dafny (`lower/levels.rs`); no obligation
//! mentions them.

mod conjunctions;
mod import;

use std::cell::RefCell;
use std::collections::{BTreeMap, BTreeSet};
use std::sync::Arc;

use lang::ids::{Id, IdVec};
use lang::sort::{RecordId, RecordSort, Sort};
use lang::source::Span;
use lang::typed::{
    Binder, Expr, ExprKind, Form, LocalId, Module, Operator, OperatorId, Proof, Quantifier, Symbol,
    TemporalOp, Time, VariableId,
};

use crate::decompose::{Descent, Postcondition, SumDefinition};
use crate::enabled::expand_enabled;
use crate::expr;
use crate::growth::{UnfoldedSize, UnfoldedSizes};
use crate::lower::Templates;
use crate::obligation::Source;
use crate::step_limit::StepLimit;
use crate::trail::Move;
pub use import::Importer;

/// A module with lifted operators, and the tables that decomposition needs.
#[derive(Clone, Debug)]
pub struct Program {
    /// The module, with the operators of [NOTE(lifting)](self).
    pub module: Module,
    /// The id here of each operator of the original module.
    ids: BTreeMap<OperatorId, OperatorId>,
    locals: RefCell<IdVec<LocalId, Arc<Symbol>>>,
    support: IdVec<OperatorId, [BTreeSet<VariableId>; 2]>,
    opaque: IdVec<OperatorId, bool>,
    /// Whether the operator is temporal, directly or through the operators that it applies.
    temporal: IdVec<OperatorId, bool>,
    sizes: UnfoldedSizes,
    /// Whether the operator contains an image `{e : x \in S}`, directly or through non-opaque operators.
    images: IdVec<OperatorId, bool>,
    /// The equations of the recursive operators that have a termination argument.
    recursion: BTreeMap<OperatorId, Recursion>,
    /// The synonyms of each recursive operator, in unfolding order.
    twins: BTreeMap<OperatorId, [OperatorId; 2]>,
    /// For each shape (set of fields) of each record sort, the first shape with the same field names, and
    /// whether there are several.
    domains: Vec<Vec<(usize, bool)>>,
    /// The cache of rewritten bodies.
    rewritten: RefCell<BTreeMap<OperatorId, Expr>>,
    /// The cache of lowered hypotheses.
    pub(crate) templates: Templates,
    /// The indices of the assumptions that have served as evidence that a term lies in its sort.
    pub(crate) typing_assumptions: RefCell<BTreeSet<usize>>,
    /// Whether derivations (*trails*) are recorded.
    has_trails: bool,
    /// The log of rewriting, while it is being recorded.
    rewrite_log: RefCell<Option<Vec<Move>>>,
    budget: Arc<StepLimit>,
}

/// `\A binders : guard => left = right`.
#[derive(Clone, Debug)]
pub struct Equation {
    /// The quantified variables.
    pub binders: Vec<Binder>,
    /// The condition under which it holds.
    pub guard: Expr,
    /// An application of the operator, its value at an argument, or its domain.
    pub left: Expr,
    /// The value of `left`.
    pub right: Expr,
}

/// The equations and the termination argument of a recursive operator.
#[derive(Clone, Debug)]
pub struct Recursion {
    /// Its equations.
    pub equations: Vec<Equation>,
    /// Whether it is a recursive function definition, rather than a recursive operator.
    pub is_function: bool,
    /// Its description as a sum over a finite set, if it is one.
    pub(crate) adds: Option<SumDefinition>,
    /// The description of its values in terms of its parameters, if it selects the items of a sequence.
    pub(crate) selection: Option<crate::decompose::Selection>,
    /// The positions of the arguments that the measure mentions.
    pub measured: Vec<usize>,
    /// The measure in terms of the arguments, if it is one integer.
    pub measure: Option<Expr>,
    /// The conjectures about its result.
    pub postconditions: Vec<Postcondition>,
    /// The relation between the arguments of a call and those of the calls nested in it.
    pub(crate) descent: Descent,
    /// The obligations on which the equations depend: each recursive call decreases a measure.
    pub sources: Vec<Source>,
}

impl Recursion {
    /// Whether it is a sum that takes arbitrary members from a set, so that its equations are of little use.
    pub fn is_sum_over_set(&self) -> bool {
        self.adds.as_ref().is_some_and(SumDefinition::is_over_set)
    }
}

impl Program {
    /// The operator's body, rewritten without hypotheses.
    pub fn rewritten_body(&self, operator: OperatorId) -> Expr {
        if let Some(found) = self.rewritten.borrow().get(&operator) {
            return found.clone();
        }
        let body = crate::rewrite::rewrite_closed(self, &self.module.operators[operator].body);
        self.rewritten.borrow_mut().insert(operator, body.clone());
        body
    }

    /// Prepares a module.
    pub fn new(module: &Module) -> Self {
        Self::with_step_limit(module, StepLimit::default())
    }

    /// Prepares a module with the given rewriting budget.
    pub fn with_step_limit(module: &Module, budget: StepLimit) -> Self {
        let mut program = Self {
            module: Module { operators: IdVec::new(), ..module.clone() },
            ids: BTreeMap::new(),
            locals: RefCell::new(module.locals.iter().cloned().map(Arc::new).collect()),
            support: IdVec::new(),
            opaque: IdVec::new(),
            temporal: IdVec::new(),
            sizes: IdVec::new(),
            images: IdVec::new(),
            recursion: BTreeMap::new(),
            twins: BTreeMap::new(),

            domains: module.sorts.records.iter().map(domains).collect(),
            rewritten: RefCell::default(),
            templates: Templates::default(),
            has_trails: false,
            typing_assumptions: RefCell::default(),
            rewrite_log: RefCell::default(),
            budget: Arc::new(budget),
        };
        // Lifted operators must come before their owner, so ids shift: `ids` maps old to new.
        let mut ids: BTreeMap<OperatorId, OperatorId> = BTreeMap::new();
        let grouping = conjunctions::grouping_predicates(module);
        for (old, operator) in module.operators.iter_enumerated() {
            if operator.recursive {
                ids.insert(old, program.module.operators.next_id());
            }
            let body = expand_enabled(&program, &renumber(&operator.body, &ids));
            let operator = Operator { body, ..operator.clone() };
            if operator.recursive {
                program.add_recursive(operator, None);
                continue;
            }
            let mut next = BTreeSet::new();
            expr::reads(&program, &operator.body, Time::Next, &mut next);
            let is_opaque =
                next.is_empty() && !grouping.contains(&old) && program.should_be_opaque(&operator);
            let operator = if is_opaque { program.lift(operator) } else { operator };
            ids.insert(old, program.add(operator, grouping.contains(&old)));
        }
        program.add_twins();
        for inherited in &mut program.module.inherited {
            inherited.operator = ids[&inherited.operator];
        }
        let mut facts = std::mem::take(&mut program.module.facts);
        for fact in &mut facts {
            fact.statement = expand_enabled(&program, &renumber(&fact.statement, &ids));
            if let Proof::By(hints) = &mut fact.proof {
                for def in &mut hints.defs {
                    *def = ids[def];
                }
            }
        }
        program.module.facts = facts;
        program.ids = ids;

        program
    }

    /// An expression of the original module, with the operators of this one.
    pub fn translate(&self, original: &Expr) -> Expr {
        expand_enabled(self, &renumber(original, &self.ids))
    }

    /// An expression with the operators of the original module. Those without a name there are unfolded.
    pub fn as_written(&self, e: &Expr) -> Expr {
        let originals = self.ids.iter().map(|(original, id)| (*id, *original)).collect();
        renumber(&crate::print::with_unnamed_expanded(self, e), &originals)
    }

    /// Gives rewriting its whole budget again.
    pub fn reset_step_limit(&self) {
        self.budget.reset();
    }

    /// The rewriting budget of the current obligation.
    pub(crate) fn budget(&self) -> &Arc<StepLimit> {
        &self.budget
    }

    /// Replaces the limit on rewriting.
    pub(crate) fn set_step_limit(&mut self, limit: StepLimit) {
        self.budget = Arc::new(limit);
    }

    /// Changes the dependencies of the equations of each recursive operator.
    pub(crate) fn map_recursion_sources(&mut self, change: impl Fn(&mut [Source])) {
        for recursion in self.recursion.values_mut() {
            change(&mut recursion.sources);
            recursion.postconditions.iter_mut().for_each(|it| change(&mut it.sources));
        }
    }

    /// The module with all locals, in which the formulas of obligations can be evaluated.
    pub fn module_with_locals(&self) -> Module {
        Module { locals: self.all_locals(), ..self.module.clone() }
    }

    /// Turns on the recording of trails.
    pub(crate) fn enable_trails(&mut self) {
        self.has_trails = true;
    }

    /// Whether trails are recorded.
    pub(crate) fn has_trails(&self) -> bool {
        self.has_trails
    }

    /// Runs `work`, and also returns its rewriting steps if trails are recorded.
    pub(crate) fn recorded<T>(&self, work: impl FnOnce() -> T) -> (T, Vec<Move>) {
        if !self.has_trails {
            return (work(), Vec::new());
        }
        let outer = self.rewrite_log.replace(Some(Vec::new()));
        let result = work();
        (result, self.rewrite_log.replace(outer).unwrap_or_default())
    }

    /// Whether rewriting should log its steps.
    pub(crate) fn is_recording(&self) -> bool {
        self.has_trails && self.rewrite_log.borrow().is_some()
    }

    /// Appends rewriting steps to the log.
    pub(crate) fn log_moves(&self, moves: Vec<Move>) {
        if let Some(written) = &mut *self.rewrite_log.borrow_mut() {
            written.extend(moves);
        }
    }

    /// The symbol of a local.
    pub fn local(&self, id: LocalId) -> Arc<Symbol> {
        Arc::clone(&self.locals.borrow()[id])
    }

    /// The sort of a local.
    pub fn sort_of(&self, id: LocalId) -> Sort {
        self.locals.borrow()[id].sort.clone()
    }

    /// A local as an expression, with the span of its declaration.
    pub fn local_expr(&self, id: LocalId) -> Expr {
        let symbol = &self.locals.borrow()[id];
        expr::local(id, symbol.sort.clone(), symbol.span)
    }

    /// All locals, including fresh ones.
    pub fn all_locals(&self) -> IdVec<LocalId, Symbol> {
        self.locals.borrow().iter().map(|symbol| Symbol::clone(symbol)).collect()
    }

    /// A fresh local.
    pub fn fresh(&self, name: &str, sort: Sort, span: Span) -> LocalId {
        self.locals.borrow_mut().push(Arc::new(Symbol { name: name.to_owned(), sort, span }))
    }

    /// Runs `work` and then frees the locals that it created, so that results do not depend on earlier work.
    /// Those locals must not escape.
    pub fn with_temporary_locals<T>(&self, work: impl FnOnce() -> T) -> T {
        let n_locals = self.locals.borrow().len();
        let result = work();
        self.locals.borrow_mut().truncate(n_locals);
        result
    }

    /// A fresh local with the name and sort of another.
    pub fn fresh_like(&self, id: LocalId) -> LocalId {
        let symbol = self.local(id);
        self.locals.borrow_mut().push(symbol)
    }

    /// A fresh local like `like`, as an expression, for use as a Skolem constant.
    pub fn fresh_constant(&self, like: LocalId) -> Expr {
        self.local_expr(self.fresh_like(like))
    }

    /// The state variables that an operator reads at `time`, directly or through other operators.
    pub fn support(&self, operator: OperatorId, time: Time) -> &BTreeSet<VariableId> {
        &self.support[operator][usize::from(time == Time::Next)]
    }

    /// Whether the operator mentions the next state.
    pub fn is_action(&self, operator: OperatorId) -> bool {
        !self.support(operator, Time::Next).is_empty()
    }

    /// Whether the operator is of temporal level.
    pub fn is_temporal(&self, operator: OperatorId) -> bool {
        self.temporal[operator]
    }

    /// Whether rewriting leaves applications of the operator folded.
    pub fn is_opaque(&self, operator: OperatorId) -> bool {
        self.opaque[operator]
    }

    /// The operator applied to its formal parameters, at `time`.
    pub fn applied(&self, operator: OperatorId, time: Time) -> Expr {
        let definition = &self.module.operators[operator];
        let args =
            definition.params.iter().map(|id| expr::local(*id, self.sort_of(*id), definition.span)).collect();
        Expr::new(ExprKind::Apply(operator, args, time), definition.body.sort.clone(), definition.span)
    }

    /// The operator's body with arguments substituted for parameters, at `time`.
    pub fn unfold(&self, operator: OperatorId, args: &[Expr], time: Time) -> Expr {
        self.budget.record_unfolding(operator);
        let definition = &self.module.operators[operator];
        let body = match time {
            Time::Now => definition.body.clone(),
            Time::Next => expr::prime(self, &definition.body),
        };
        let map = definition.params.iter().copied().zip(args.iter().cloned()).collect();
        expr::substitute(self, &body, &map)
    }

    /// The first shape of a sort of records with the same field names as this one, and whether there are
    /// several.
    pub(crate) fn same_domain(&self, id: RecordId, shape: usize) -> (usize, bool) {
        self.domains[id.index()][shape]
    }

    /// The description of a recursive operator that selects items, as `SelectSeq` does.
    pub(crate) fn selection(&self, operator: OperatorId) -> Option<&crate::decompose::Selection> {
        self.recursion(operator)?.selection.as_ref()
    }

    /// Whether an operator has such a description.
    pub(crate) fn is_selection(&self, operator: OperatorId) -> bool {
        self.selection(operator).is_some()
    }

    /// Whether the operator is recursive, so that nothing may unfold it.
    pub fn is_recursive(&self, operator: OperatorId) -> bool {
        self.module.operators[operator].recursive
    }

    /// The recursive operators, in order.
    pub fn recursive(&self) -> impl Iterator<Item = OperatorId> + '_ {
        self.twins.keys().copied()
    }

    /// The equations of a recursive operator, if it has a termination argument.
    pub fn recursion(&self, operator: OperatorId) -> Option<&Recursion> {
        self.recursion.get(&operator)
    }

    /// Records the equations of a recursive operator.
    pub fn set_recursion(&mut self, operator: OperatorId, recursion: Recursion) {
        self.recursion.insert(operator, recursion);
    }

    /// The synonyms of a recursive operator, in unfolding order.
    pub fn twins(&self, operator: OperatorId) -> Option<[OperatorId; 2]> {
        self.twins.get(&operator).copied()
    }

    /// The operator of which `twin` is a synonym, and the twin's position.
    pub fn twin_of(&self, twin: OperatorId) -> Option<(OperatorId, usize)> {
        self.twins.iter().find_map(|(operator, twins)| {
            twins.iter().position(|candidate| *candidate == twin).map(|position| (*operator, position))
        })
    }

    /// Whether an operator blows up when it is unfolded.
    pub(crate) fn blows_up(&self, operator: OperatorId) -> bool {
        let Operator { params, body, .. } = &self.module.operators[operator];
        UnfoldedSize::of(&self.sizes, params, body).blows_up(&self.sizes)
    }

    /// Adds a recursive operator. By default it reads the variables of its body, ignoring recursive calls.
    fn add_recursive(&mut self, operator: Operator, reads: Option<BTreeSet<VariableId>>) -> OperatorId {
        let body = operator.body.clone();
        self.support.push([BTreeSet::new(), BTreeSet::new()]);
        self.opaque.push(true);
        self.temporal.push(false);
        self.sizes.push(None);
        self.images.push(false);
        let id = self.module.operators.push(operator);
        let now = reads.unwrap_or_else(|| {
            let mut now = BTreeSet::new();
            expr::reads(self, &body, Time::Now, &mut now);
            now
        });
        self.support[id] = [now, BTreeSet::new()];
        id
    }

    fn add_twins(&mut self) {
        let recursive: Vec<OperatorId> =
            self.module.operators.ids().filter(|id| self.is_recursive(*id)).collect();
        for id in recursive {
            self.add_twins_of(id);
        }
    }

    fn add_twins_of(&mut self, id: OperatorId) {
        let reads = self.support(id, Time::Now).clone();
        let operator = self.module.operators[id].clone();
        let twins = [(); 2].map(|()| self.add_recursive(operator.clone(), Some(reads.clone())));
        self.twins.insert(id, twins);
    }

    fn add(&mut self, operator: Operator, is_grouping: bool) -> OperatorId {
        let mut now = BTreeSet::new();
        let mut next = BTreeSet::new();
        expr::reads(self, &operator.body, Time::Now, &mut now);
        expr::reads(self, &operator.body, Time::Next, &mut next);
        expr::any(&operator.body, &mut |node| {
            if let ExprKind::Unchanged(of) | ExprKind::ActionBox(_, of) = &node.kind {
                expr::reads(self, of, Time::Now, &mut next);
            }
            false
        });
        let temporal = self.is_temporal_expr(&operator.body);
        let size = UnfoldedSize::of(&self.sizes, &operator.params, &operator.body);
        let is_large = !temporal && size.blows_up(&self.sizes);
        let opaque = next.is_empty() && (is_large || (!is_grouping && self.should_be_opaque(&operator)));
        self.support.push([now, next]);
        self.opaque.push(opaque);
        self.temporal.push(temporal);
        self.sizes.push((!opaque).then_some(size));
        self.images.push(!opaque && self.has_image(&operator.body));
        self.module.operators.push(operator)
    }

    fn should_be_opaque(&self, operator: &Operator) -> bool {
        let hard = expr::any(&operator.body, &mut |node| match &node.kind {
            ExprKind::Quantifier(..) | ExprKind::Choose(..) => true,
            ExprKind::Apply(inner, _, _) => self.propagates_opacity(*inner),
            _ => false,
        });
        let temporal = expr::any(&operator.body, &mut |node| {
            matches!(node.kind, ExprKind::Always(_) | ExprKind::Temporal(..))
        });
        let scalar = match operator.body.sort {
            Sort::Bool => expr::any(&operator.body, &mut |node| match &node.kind {
                ExprKind::Quantifier(..) => true,
                ExprKind::Apply(inner, _, _) => self.propagates_opacity(*inner),
                // Membership in an image is an existential.
                ExprKind::In(_, set) => self.has_image(set),
                _ => false,
            }),
            Sort::Int | Sort::Str | Sort::Uninterpreted(_) => hard,
            Sort::Set(_) | Sort::Function(..) | Sort::Tuple(_) | Sort::Record(_) => false,
        };
        !operator.params.is_empty() && scalar && !temporal
    }

    /// Whether an expression is temporal, once operators are unfolded.
    fn is_temporal_expr(&self, expr: &Expr) -> bool {
        expr::any(expr, &mut |node| match &node.kind {
            // These are of state or action level.
            ExprKind::Temporal(TemporalOp::Enabled | TemporalOp::AngleAction, _) => false,
            ExprKind::Always(_) | ExprKind::Temporal(..) => true,
            ExprKind::Apply(inner, _, _) => self.temporal[*inner],
            _ => false,
        })
    }

    /// Whether an expression contains an image, `{e : x \in S}`, once operators are unfolded.
    fn has_image(&self, expr: &Expr) -> bool {
        expr::any(expr, &mut |node| match &node.kind {
            ExprKind::SetMap(..) => true,
            ExprKind::Apply(inner, _, _) => self.images[*inner],
            _ => false,
        })
    }

    /// Whether an operator that applies this one should be opaque, too.
    fn propagates_opacity(&self, operator: OperatorId) -> bool {
        self.opaque[operator] && !self.is_recursive(operator)
    }

    /// See [NOTE(lifting)](self).
    fn lift(&mut self, operator: Operator) -> Operator {
        if operator.body.sort != Sort::Bool {
            return operator;
        }
        let mut count = 0;
        let body = self.lift_below(&operator.body, &operator, false, true, &mut count);
        Operator { body, ..operator }
    }

    fn lift_below(
        &mut self,
        body: &Expr,
        owner: &Operator,
        below_universal: bool,
        positive: bool,
        count: &mut usize,
    ) -> Expr {
        use ExprKind as K;
        match &body.kind {
            K::Quantifier(q, binders, inner) => {
                let universal = (*q == Quantifier::Forall) == positive;
                if below_universal && !universal {
                    return self.add_lifted_operator(body, owner, count);
                }
                let inner = self.lift_below(inner, owner, below_universal || universal, positive, count);
                Expr::new(K::Quantifier(*q, binders.clone(), inner), Sort::Bool, body.span)
            }
            K::And(_) | K::Or(_) => expr::map_children(body, &mut |child| {
                self.lift_below(child, owner, below_universal, positive, count)
            }),
            K::Not(inner) => {
                let inner = self.lift_below(inner, owner, below_universal, !positive, count);
                Expr::new(K::Not(inner), Sort::Bool, body.span)
            }
            K::Implies(premise, conclusion) => {
                let premise = self.lift_below(premise, owner, below_universal, !positive, count);
                let conclusion = self.lift_below(conclusion, owner, below_universal, positive, count);
                Expr::new(K::Implies(premise, conclusion), Sort::Bool, body.span)
            }
            _ => body.clone(),
        }
    }

    fn add_lifted_operator(&mut self, body: &Expr, owner: &Operator, count: &mut usize) -> Expr {
        *count += 1;
        let free: Vec<LocalId> = expr::free_locals(body).into_iter().collect();
        let params: Vec<LocalId> = free.iter().map(|id| self.fresh_like(*id)).collect();
        let map = free.iter().copied().zip(params.iter().map(|id| self.local_expr(*id))).collect();
        let args: Vec<Expr> = free.iter().map(|id| self.local_expr(*id)).collect();
        let lifted = Operator {
            name: format!("{}.{count}", owner.name),
            definition: None,
            body: expr::substitute(self, body, &map),
            params,
            recursive: false,
            span: body.span,
        };
        let id = self.add(lifted, false);
        Expr::new(ExprKind::Apply(id, args, Time::Now), Sort::Bool, body.span)
    }
}

fn renumber(expr: &Expr, ids: &BTreeMap<OperatorId, OperatorId>) -> Expr {
    if !expr.has(Form::Apply) {
        return expr.clone();
    }
    let mapped = expr::map_children(expr, &mut |child| renumber(child, ids));
    match &mapped.kind {
        ExprKind::Apply(id, args, time) => {
            let new = ids.get(id).copied().unwrap_or_else(|| OperatorId::from_index(id.index()));
            Expr::new(ExprKind::Apply(new, args.clone(), *time), mapped.sort.clone(), mapped.span)
        }
        _ => mapped,
    }
}

/// For each shape, the first one with the same field names, whatever their sorts, and whether there are
/// others.
fn domains(record: &RecordSort) -> Vec<(usize, bool)> {
    let names = |shape: &Vec<usize>| -> BTreeSet<&str> {
        shape.iter().map(|field| record.fields[*field].name.as_str()).collect()
    };
    let mut by_field_names: BTreeMap<BTreeSet<&str>, Vec<usize>> = BTreeMap::new();
    for (position, shape) in record.shapes.iter().enumerate() {
        by_field_names.entry(names(shape)).or_default().push(position);
    }
    let of_shape = |shape: &Vec<usize>| {
        let same = &by_field_names[&names(shape)];
        (same[0], same.len() > 1)
    };
    record.shapes.iter().map(of_shape).collect()
}
