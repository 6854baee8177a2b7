//! Visits every span of a declaration, to move the declaration to another text.

use super::{
    AssumeProve, Assumption, Bound, Citations, Cited, ExceptStep, Expr, ExprKind, Instance, Name, Param,
    Pattern, Proof, ProofKind, ProofStepKind, Selector, Statement, Unit, UnitKind,
};
use crate::source::Span;
use crate::stack::with_stack_growth;

impl Unit {
    /// Calls `visit` on each span, in an order that depends only on the shape of the tree.
    pub(crate) fn visit_spans_mut(&mut self, visit: &mut dyn FnMut(&mut Span)) {
        Spans(visit).unit(self);
    }
}

struct Spans<'v>(&'v mut dyn FnMut(&mut Span));

impl Spans<'_> {
    fn unit(&mut self, unit: &mut Unit) {
        self.0(&mut unit.span);
        match &mut unit.kind {
            UnitKind::Constants(constants) => self.names(constants.iter_mut().map(|it| &mut it.name)),
            UnitKind::Variables(names) => self.names(names),
            UnitKind::Assume(assume) => {
                self.names(&mut assume.name);
                self.expr(&mut assume.body);
            }
            UnitKind::Operator(definition) => {
                self.head(&mut definition.name, &mut definition.params);
                self.expr(&mut definition.body);
            }
            UnitKind::Function(definition) => {
                self.0(&mut definition.name.span);
                self.bounds(&mut definition.bounds);
                self.expr(&mut definition.body);
            }
            UnitKind::Theorem(theorem) => {
                self.names(&mut theorem.name);
                self.statement(&mut theorem.statement);
                self.proof(&mut theorem.proof);
            }
            UnitKind::Recursive(params) => self.names(params.iter_mut().map(|param| &mut param.name)),
            UnitKind::Instance(instance) => self.instance(instance),
            UnitKind::InstanceDef(definition) => {
                self.head(&mut definition.name, &mut definition.params);
                self.instance(&mut definition.instance);
            }
            UnitKind::Module(module) => {
                self.0(&mut module.span);
                self.names(module.extends.iter_mut().chain([&mut module.name]));
                self.units(&mut module.units);
            }
            UnitKind::Use(used) => self.citations(&mut used.citations),
        }
    }

    fn units(&mut self, units: &mut [Unit]) {
        for unit in units {
            self.unit(unit);
        }
    }

    fn names<'a>(&mut self, names: impl IntoIterator<Item = &'a mut Name>) {
        for name in names {
            self.0(&mut name.span);
        }
    }

    fn head(&mut self, name: &mut Name, params: &mut [Param]) {
        self.names([name].into_iter().chain(params.iter_mut().map(|param| &mut param.name)));
    }

    fn patterns(&mut self, bounds: &mut [Bound]) {
        for Bound { pattern: Pattern::Names(names) | Pattern::Tuple(names), .. } in bounds {
            self.names(names);
        }
    }

    fn bounds(&mut self, bounds: &mut [Bound]) {
        self.patterns(bounds);
        self.exprs(bounds.iter_mut().filter_map(|bound| bound.domain.as_mut()));
    }

    fn instance(&mut self, instance: &mut Instance) {
        self.0(&mut instance.span);
        self.0(&mut instance.module.span);
        for (name, value) in &mut instance.substitutions {
            self.0(&mut name.span);
            self.expr(value);
        }
    }

    fn citations(&mut self, citations: &mut Citations) {
        for cited in citations.facts.iter_mut().chain(&mut citations.defs) {
            match cited {
                Cited::Expr(expr) => self.expr(expr),
                Cited::Module(name) => self.0(&mut name.span),
            }
        }
    }

    fn statement(&mut self, statement: &mut Statement) {
        match statement {
            Statement::Formula(formula) => self.expr(formula),
            Statement::AssumeProve(sequent) => self.sequent(sequent),
        }
    }

    fn sequent(&mut self, sequent: &mut AssumeProve) {
        self.0(&mut sequent.span);
        self.names(&mut sequent.label);
        for assumption in &mut sequent.assumptions {
            match assumption {
                Assumption::Formula(formula) => self.expr(formula),
                Assumption::Sequent(inner) => with_stack_growth(|| self.sequent(inner)),
                Assumption::New { name, domain, .. } => {
                    self.0(&mut name.span);
                    self.exprs(domain);
                }
            }
        }
        self.expr(&mut sequent.goal);
    }

    fn proof(&mut self, proof: &mut Proof) {
        self.0(&mut proof.span);
        let steps = match &mut proof.kind {
            ProofKind::None | ProofKind::Obvious | ProofKind::Omitted => return,
            ProofKind::By(citations) => return self.citations(citations),
            ProofKind::Structured(steps) => steps,
        };

        for step in steps {
            self.0(&mut step.span);
            self.0(&mut step.name.span);
            match &mut step.kind {
                ProofStepKind::Assert(claim) | ProofStepKind::Suffices(claim) => self.statement(claim),
                ProofStepKind::Case(expr) | ProofStepKind::Have(expr) => self.expr(expr),
                ProofStepKind::Take(bounds) => self.bounds(bounds),
                ProofStepKind::Witness(exprs) => self.exprs(exprs),
                ProofStepKind::Pick { bounds, body } => {
                    self.bounds(bounds);
                    self.expr(body);
                }
                ProofStepKind::Define(units) => self.units(units),
                ProofStepKind::Use(used) => self.citations(&mut used.citations),
                ProofStepKind::Qed => {}
            }
            with_stack_growth(|| self.proof(&mut step.proof));
        }
    }

    fn exprs<'a>(&mut self, exprs: impl IntoIterator<Item = &'a mut Expr>) {
        for expr in exprs {
            self.expr(expr);
        }
    }

    fn expr(&mut self, expr: &mut Expr) {
        self.0(&mut expr.span);
        with_stack_growth(|| {
            self.own_parts(&mut expr.kind);
            if let ExprKind::Let { body, .. } = expr.kind.as_mut() {
                // The operands in its definitions have been visited with those.
                self.expr(body);
            } else {
                self.exprs(expr.children_mut());
            }
        });
    }

    /// Visits the parts of an expression other than its operands.
    fn own_parts(&mut self, kind: &mut ExprKind) {
        match kind {
            ExprKind::Name(name)
            | ExprKind::Apply { operator: name, .. }
            | ExprKind::Chain { operator: name, .. }
            | ExprKind::Infix { operator: name, .. }
            | ExprKind::Prefix { operator: name, .. }
            | ExprKind::Postfix { operator: name, .. }
            | ExprKind::Field { field: name, .. } => self.0(&mut name.span),
            ExprKind::Path(steps) => {
                for step in steps {
                    self.0(&mut step.span);
                    if let Selector::Name(name) = &mut step.selector {
                        self.0(&mut name.span);
                    }
                }
            }
            ExprKind::Lambda { params: names, .. } | ExprKind::TemporalQuantifier { names, .. } => {
                self.names(names);
            }
            ExprKind::Label { name, params, .. } => self.names([name].into_iter().chain(params)),
            ExprKind::Quantifier { bounds, .. }
            | ExprKind::SetMap { bounds, .. }
            | ExprKind::Function { bounds, .. } => {
                self.patterns(bounds);
            }
            ExprKind::Choose { bound, .. } | ExprKind::SetFilter { bound, .. } => {
                self.patterns(std::slice::from_mut(bound));
            }
            ExprKind::Record(fields) | ExprKind::RecordSet(fields) => {
                self.names(fields.iter_mut().map(|(name, _)| name));
            }
            ExprKind::Except { updates, .. } => {
                for update in updates {
                    self.0(&mut update.span);
                    for step in &mut update.path {
                        if let ExceptStep::Field(name) = step {
                            self.0(&mut name.span);
                        }
                    }
                }
            }
            ExprKind::Let { definitions, .. } => self.units(definitions),
            ExprKind::Error
            | ExprKind::Number(_)
            | ExprKind::Str(_)
            | ExprKind::At
            | ExprKind::Junction { .. }
            | ExprKind::Paren(_)
            | ExprKind::SetEnum(_)
            | ExprKind::FunctionSet { .. }
            | ExprKind::Index { .. }
            | ExprKind::Tuple(_)
            | ExprKind::Product(_)
            | ExprKind::If { .. }
            | ExprKind::Case { .. }
            | ExprKind::ActionBox { .. }
            | ExprKind::Fairness { .. } => {}
        }
    }
}
