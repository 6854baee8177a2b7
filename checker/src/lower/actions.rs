//! Names the parts of the next-state action, for the labels of steps and for coverage.
//!
//! An action is an operator that is reached from `Next` through disjunctions, `\E` and `IF`. A disjunct of
//! `Next` itself that is no operator is named by its position: `Next.2`.

use indexmap::IndexMap;
use lang::resolved::{DefId, Expr, ExprKind, Level};
use lang::source::Span;
use lang::typed::{Quantifier, Time};

use super::{Env, Lowering};
use crate::ir::{Binder, NodeId, Op};

/// The named actions, by name and location. The first is the whole next-state action.
pub(crate) type ActionTable = IndexMap<(String, Span), ActionInfo>;

#[derive(Clone, Debug, Default)]
pub(crate) struct ActionInfo {
    pub(crate) params: Vec<String>,
    /// Whether it consists of other named actions.
    pub(crate) is_group: bool,
}

/// The position of a formula in the next-state action.
#[derive(Clone, Copy)]
struct Position {
    /// The enclosing named action.
    action: usize,
    /// The number of definitions that were entered.
    depth: usize,
    /// Whether the operators in all conjunctions are named too.
    names_conjuncts: bool,
}

impl Lowering<'_> {
    /// Lowers the next-state action. With `names_conjuncts`, the operators in its conjunctions are actions too.
    pub(crate) fn next_state_action(&mut self, next: &Expr, names_conjuncts: bool) -> NodeId {
        self.actions.insert(("Next".to_owned(), next.span), ActionInfo::default());
        let node = self.action(next, &mut Env::default(), Position { action: 0, depth: 0, names_conjuncts });
        self.lower_routines();
        node
    }

    fn action(&mut self, expr: &Expr, env: &mut Env, at: Position) -> NodeId {
        let span = expr.span;
        match &expr.kind {
            ExprKind::Or(items) => {
                let mut nodes = Vec::new();
                for (position, item) in items.iter().enumerate() {
                    nodes.push(if at.depth > 1 || item.level < Level::Action || self.is_call(item) {
                        self.action(item, env, at)
                    } else {
                        let outer = self.actions.get_index(at.action).map_or("", |((name, _), _)| name);
                        let action =
                            self.declare(format!("{outer}.{}", position + 1), item.span, Vec::new(), at);
                        let body = self.part(item, env, at);
                        self.add(Op::Action(action as u32), [body], span)
                    });
                }
                self.add(Op::Or, nodes, span)
            }
            // `Next == Guard /\ (A \/ B)`: the one conjunct that branches has the names.
            ExprKind::And(items)
                if at.depth <= 1 && items.iter().filter(|item| self.branches(item)).count() == 1 =>
            {
                let lower = |item| {
                    if self.branches(item) { self.action(item, env, at) } else { self.part(item, env, at) }
                };
                let nodes: Vec<NodeId> = items.iter().map(lower).collect();
                self.add(Op::And, nodes, span)
            }
            ExprKind::And(items) if at.names_conjuncts => {
                let nodes: Vec<NodeId> = items.iter().map(|item| self.part(item, env, at)).collect();
                self.add(Op::And, nodes, span)
            }
            ExprKind::If(condition, then, otherwise) => {
                let nodes =
                    [self.expr(condition, env), self.action(then, env, at), self.action(otherwise, env, at)];
                self.add(Op::If, nodes, span)
            }
            ExprKind::Quantifier(Quantifier::Exists, bounds, body) => {
                self.binders(Binder::Exists, bounds, env, [span; 2], |this, env| this.action(body, env, at))
            }
            ExprKind::Apply(id, args, Time::Now) if self.is_action(*id, expr) => {
                let module = self.module;
                let def = &module.defs[*id];
                let mut args = self.all(args, env);
                let params = def.params.iter().map(|param| module.locals[*param].text.clone()).collect();
                let action = self.declare(def.name.clone(), def.span, params, at);
                let mut inner = self.callee_env(*id, &args, env, span);
                self.open.insert(*id);
                let body = self.action(&def.body, &mut inner, Position { action, depth: at.depth + 1, ..at });
                self.open.pop();
                args.insert(0, body);
                self.add(Op::Action(action as u32), args, span)
            }
            _ => self.expr(expr, env),
        }
    }

    /// Lowers a part of an action, whose disjuncts are not named by position.
    fn part(&mut self, expr: &Expr, env: &mut Env, at: Position) -> NodeId {
        if at.names_conjuncts {
            self.action(expr, env, Position { depth: at.depth.max(2), ..at })
        } else {
            self.expr(expr, env)
        }
    }

    fn declare(&mut self, name: String, span: Span, params: Vec<String>, within: Position) -> usize {
        self.actions[within.action].is_group = true;
        let entry = self.actions.entry((name, span));
        let index = entry.index();
        entry.or_insert(ActionInfo { params, is_group: false });
        index
    }

    fn is_action(&self, id: DefId, call: &Expr) -> bool {
        let def = &self.module.defs[id];
        call.level == Level::Action && !def.recursive && def.builtin.is_none() && !self.open.contains(&id)
    }

    fn is_call(&self, expr: &Expr) -> bool {
        match &expr.kind {
            ExprKind::Apply(id, _, Time::Now) => self.is_action(*id, expr),
            ExprKind::Or(items) => items.iter().any(|item| self.is_call(item)),
            ExprKind::Quantifier(Quantifier::Exists, _, body) => self.is_call(body),
            _ => false,
        }
    }

    fn branches(&self, expr: &Expr) -> bool {
        !matches!(expr.kind, ExprKind::Apply(..)) && self.is_call(expr)
    }
}
