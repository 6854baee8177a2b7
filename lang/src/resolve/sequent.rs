//! Resolves the statement of a theorem or step: `ASSUME NEW x \in S, P PROVE Q` becomes `\A x \in S : P => Q`.
//!
//! A declared operator becomes a new constant, so a proof holds for all its meanings. That moves its quantifier to
//! the front of the statement. In the statement itself, it only passes other universal quantifiers and premises, so
//! the meaning is the same. Moving it out of a premise would change the meaning, so there it is unsupported.

use super::prime::unsupported;
use super::scope::Meaning;
use super::{Resolver, name};
use crate::ast;
use crate::resolved::{Binder, Constant, Expr, ExprKind, Level, LocalId};
use crate::typed::{ConstantId, Quantifier, Time};

/// A statement, as one formula and in parts.
pub(super) struct Sequent {
    pub(super) formula: Expr,
    /// `x \in S` for each `NEW x \in S`.
    pub(super) bounds: Vec<Expr>,
    pub(super) premises: Vec<Expr>,
    pub(super) goal: Expr,
    pub(super) operators: Vec<ConstantId>,
    pub(super) n_earlier_defs: usize,
}

/// One layer around the goal: a quantifier or a group of premises.
enum Layer {
    New(Binder),
    Premises(Vec<Expr>),
}

impl Sequent {
    fn of(formula: Expr) -> Self {
        let (bounds, premises, operators) = Default::default();
        Self { goal: formula.clone(), formula, bounds, premises, operators, n_earlier_defs: 0 }
    }
}

impl<'a> Resolver<'a> {
    /// The names that the statement declares stay in scope.
    pub(super) fn statement(&mut self, statement: &'a ast::Statement) -> Sequent {
        match statement {
            ast::Statement::Formula(formula) => Sequent::of(self.expr(formula)),
            ast::Statement::AssumeProve(sequent) => {
                if self.is_elaborating() {
                    self.add_declared_variables(sequent);
                }
                self.assume_prove(sequent, 0)
            }
        }
    }

    /// Adds the variables that a statement declares, before anything else in it. A declared action or state function
    /// may depend on all of them, also on those that are declared after it.
    fn add_declared_variables(&mut self, sequent: &ast::AssumeProve) {
        for assumption in &sequent.assumptions {
            match assumption {
                ast::Assumption::New { level: Some(level), name: declared, .. } if level == "VARIABLE" => {
                    let variable = self.out.variables.push(name(declared));
                    self.elaboration.variables.insert(declared.span, variable);
                }
                ast::Assumption::Sequent(inner) => self.add_declared_variables(inner),
                ast::Assumption::New { .. } | ast::Assumption::Formula(_) => {}
            }
        }
    }

    /// `depth` is the number of sequents around this one.
    fn assume_prove(&mut self, written: &'a ast::AssumeProve, depth: usize) -> Sequent {
        let span = written.span;
        if written.boxed {
            return Sequent::of(unsupported("`[]ASSUME ... []PROVE`", span, "state it as a formula"));
        }
        let (n_constants, n_earlier_defs) = (self.out.constants.len(), self.out.defs.len());
        let mut layers = Vec::new();
        for assumption in &written.assumptions {
            match (self.layer(assumption, depth), layers.last_mut()) {
                (Some(Layer::Premises(more)), Some(Layer::Premises(premises))) => premises.extend(more),
                (layer, _) => layers.extend(layer),
            }
        }

        let mut sequent = Sequent { n_earlier_defs, ..Sequent::of(self.expr(&written.goal)) };
        sequent.operators = self.out.constants.ids().skip(n_constants).collect();
        let mut states: Vec<LocalId> = Vec::new();
        for layer in layers.into_iter().rev() {
            let kind = match layer {
                Layer::New(binder) => {
                    let variable = self.make(ExprKind::Local(binder.local, Time::Now), span);
                    let membership =
                        binder.domain.clone().map(|set| self.make(ExprKind::In(variable, set), span));
                    sequent.bounds.splice(..0, membership);
                    states.extend(self.is_param[crate::ids::Id::index(binder.local)].then_some(binder.local));
                    ExprKind::Quantifier(Quantifier::Forall, vec![binder], sequent.formula)
                }
                Layer::Premises(premises) => {
                    sequent.premises.splice(..0, premises.clone());
                    ExprKind::Implies(self.junction(true, premises, span), sequent.formula)
                }
            };
            sequent.formula = self.make(kind, span);
        }

        // A `STATE` variable can be treated as an ordinary value only in a formula about a single state.
        let changes = sequent.formula.level == Level::Temporal
            || self.primed_params(&sequent.formula, &states).contains(&true);
        self.has_declared_state |= !states.is_empty();
        if !states.is_empty() && changes {
            let help = "use `NEW STATE x` only in a formula about one state";
            return Sequent::of(unsupported("`NEW STATE` in a formula about several states", span, help));
        }
        sequent
    }

    fn layer(&mut self, assumption: &'a ast::Assumption, depth: usize) -> Option<Layer> {
        let (level, declared, arity, domain) = match assumption {
            ast::Assumption::Formula(formula) => return Some(Layer::Premises(vec![self.expr(formula)])),
            ast::Assumption::Sequent(inner) => {
                let mark = self.scope.enter();
                let premise = self.assume_prove(inner, depth + 1).formula;
                self.scope.leave(mark);
                return Some(Layer::Premises(vec![premise]));
            }
            ast::Assumption::New { level, name, arity, domain } => {
                (level.as_deref().unwrap_or("CONSTANT"), name, *arity, domain)
            }
        };

        let may_move = depth == 0;
        let is_proved_here = self.is_elaborating() || (self.is_root() && self.has_facts());
        if level == "CONSTANT" && arity > 0 && may_move && is_proved_here {
            let id = self.out.constants.push(Constant { name: name(declared), arity });
            self.bind(declared, Meaning::Constant { id, arity });
            return None;
        }
        if level != "CONSTANT" && domain.is_none() && may_move && self.is_elaborating() {
            let meaning = self.flexible_operator(declared, level, arity);
            self.bind(declared, meaning);
            return None;
        }

        let domain = domain.as_ref().map(|domain| self.expr(domain));
        if arity > 0 || !(level == "CONSTANT" || (level == "STATE" && !self.is_elaborating())) {
            // The premise keeps the declaration from being silently ignored.
            self.bind(declared, Meaning::Broken);
            let place = if may_move { "" } else { " in a premise" };
            let construct = format!("`NEW {level} {}`{place}", declared.text);
            return Some(Layer::Premises(vec![unsupported(
                construct,
                declared.span,
                "use `NEW x` or `NEW x \\in S`",
            )]));
        }

        // A `STATE` variable is marked as a parameter, so that a prime on it is preserved and can be detected.
        let local = self.fresh(declared, level == "STATE");
        self.bind(declared, Meaning::Local(local));
        Some(Layer::New(Binder { local, domain, arity: None }))
    }

    /// `NEW STATE P(_)` is an arbitrary operator of its argument, of all variables and of a new one; an `ACTION` also reads their
    /// next values. The new variable may count the steps of a behavior, so this covers a `TEMPORAL` formula too.
    fn flexible_operator(&mut self, declared: &ast::Name, level: &str, arity: usize) -> Meaning {
        let span = declared.span;
        if let Some(variable) = self.elaboration.variables.remove(&span) {
            return Meaning::Variable(variable);
        }
        self.out.variables.push(name(declared));

        let params: Vec<LocalId> = (0..arity).map(|_| self.fresh(declared, true)).collect();
        let mut args: Vec<ExprKind> = params.iter().map(|it| ExprKind::Local(*it, Time::Now)).collect();
        args.extend(self.out.variables.ids().map(|it| ExprKind::Variable(it, Time::Now)));
        args.extend(
            self.out
                .variables
                .ids()
                .filter(|_| level == "ACTION")
                .map(|it| ExprKind::Variable(it, Time::Next)),
        );
        let args: Vec<Expr> = args.into_iter().map(|it| self.make(it, span)).collect();

        let constant = self.out.constants.push(Constant { name: name(declared), arity: args.len() });
        let mut body = self.make(ExprKind::Constant(constant, args), span);
        if level == "TEMPORAL" {
            body = Expr::new(body.kind.clone(), Level::Temporal, span);
        }

        let meaning = self.define(declared.text.clone(), params, body, span, self.out.defs.len(), None);
        if let Meaning::Def { id, .. } = meaning {
            self.out.defs[id].primed.fill(true);
            self.elaboration.priming.insert(id);
        }
        meaning
    }
}
