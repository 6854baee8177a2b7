//! `ENABLED` and fairness where substitution and priming cannot simply be pushed through them.
//!
//! In `INSTANCE M WITH a <- e`, an `ENABLED A` of `M` asks for a next value of `a`, whether or not `e` can
//! have that value. So for proofs, each substitute such as `e` is wrapped in a *mark*, an identity operator
//! of its own, while `M` is resolved. Afterwards, each primed mark in `A` becomes a bound variable, which
//! gives `ENABLED \E next : ...`, and the marks are erased. A fairness condition gets that formula as its
//! third operand.
#![allow(clippy::wildcard_enum_match_arm, reason = "few forms prime their operands")]

use indexmap::IndexMap;

use super::Resolver;
use super::prime::{error, unsupported};
use super::scope::Meaning;
use crate::ast;
use crate::ids::Id;
use crate::resolved::{Binder, DefId, Expr, ExprKind as K, Level, LocalId};
use crate::source::Span;
use crate::typed::{Quantifier, TemporalOp, Time};

/// The maximum number of definitions that are inlined into one action, and the maximum depth of these.
const MAX_INLINED: usize = 2_000;
const MAX_DEPTH: usize = 32;

/// The elimination of the primed variables of an instance from one action.
struct Elimination<'m> {
    marks: &'m [DefId],
    /// The bound variable for the next value of each mark.
    next: IndexMap<DefId, LocalId>,
    n_inlined: usize,
    depth: usize,
}

/// The error for an `ENABLED` at a place where the variables of its instance are not marked.
pub(super) fn inexpressible_enabled(span: Span) -> Expr {
    let construct = "`ENABLED` in an instance, inside a nested module or a higher-order operator";
    unsupported(construct, span, "move it to an ordinary definition of the instantiated module")
}

impl Resolver<'_> {
    /// Whether passing arguments to a definition may put them under an `ENABLED` that cannot be expressed here.
    pub(super) fn brings_inexpressible_enabled(&self, id: DefId) -> bool {
        !self.can_express_enabled() && self.reaches_enabled(&self.out.defs[id].body)
    }

    /// Whether a formula, or a definition that it applies, has an `ENABLED` or a fairness condition.
    pub(super) fn reaches_enabled(&self, formula: &Expr) -> bool {
        self.reaches(formula, |kind| {
            matches!(
                kind,
                K::Temporal(TemporalOp::Enabled | TemporalOp::WeakFair | TemporalOp::StrongFair, _)
            )
        })
    }

    fn reaches(&self, formula: &Expr, is_wanted: impl Fn(&K) -> bool) -> bool {
        self.out.reachable([formula]).any(|part| is_wanted(&part.kind))
    }

    /// `(ENABLED A)'`, as the primed application of a new definition.
    pub(super) fn primed_enabled(&mut self, enabled: &Expr) -> Expr {
        if self.mentions_incomplete(enabled) {
            let construct = "a prime on an `ENABLED` that uses a later definition";
            return unsupported(construct, enabled.span, "define that one first");
        }
        let name = format!("{}.Enabled", self.defining.last().map_or("", String::as_str));
        let meaning = self.define(name, Vec::new(), enabled.clone(), enabled.span, self.out.defs.len(), None);
        let Meaning::Def { id, captured, .. } = meaning else { return error(enabled.span) };
        let args = captured.iter().map(|arg| self.prime(arg, arg.span)).collect();
        self.apply(id, args, Time::Next, enabled.span)
    }

    /// Eliminates the marked variables from each `ENABLED` in the definitions from `first` on, and then erases
    /// the marks.
    pub(super) fn eliminate_marks(&mut self, marks: &[DefId], first: usize) {
        let defs = (first..self.out.defs.len()).map(DefId::from_index);
        for id in defs.clone() {
            let body = self.out.defs[id].body.clone();
            self.out.defs[id].body = self.with_enabled_eliminated(&body, marks);
        }
        for id in defs {
            let body = self.out.defs[id].body.clone();
            self.out.defs[id].body = self.without_marks(&body, marks);
        }
        for mark in marks {
            self.out.defs[*mark].builtin = None;
        }
        self.has_eliminated_marks = true;

        // A recursive action keeps its marks, so a later use must not unroll it into an `ENABLED`.
        let mut bodies = std::mem::take(&mut self.recursion.actions.bodies);
        bodies.retain(|id, body| id.index() < first || !self.reaches_enabled(body));
        self.recursion.actions.bodies = bodies;
    }

    fn without_marks(&mut self, expr: &Expr, marks: &[DefId]) -> Expr {
        match &expr.kind {
            _ if expr.level == Level::Constant => expr.clone(),
            K::Apply(id, args, _) if marks.contains(id) => args[0].clone(),
            kind => {
                let kind = kind.map_children(|child| self.without_marks(child, marks));
                self.make(kind, expr.span)
            }
        }
    }

    fn with_enabled_eliminated(&mut self, expr: &Expr, marks: &[DefId]) -> Expr {
        if expr.level == Level::Constant {
            return expr.clone();
        }
        let span = expr.span;
        let kind = match expr.kind.map_children(|child| self.with_enabled_eliminated(child, marks)) {
            K::Temporal(TemporalOp::Enabled, operands) => {
                return self.enabled_in_instance(&operands[0], marks).unwrap_or_else(|| {
                    unsupported("`ENABLED` of a primed recursive operator in an instance", span, "")
                });
            }
            K::Temporal(name @ (TemporalOp::WeakFair | TemporalOp::StrongFair), mut operands)
                if operands.len() > 1 =>
            {
                // An instance within this one has already added the third operand.
                let known = operands.split_off(2).into_iter().find(|it| matches!(it.kind, K::Temporal(..)));
                let step = self.make(K::Temporal(TemporalOp::AngleAction, operands.clone()), span);
                let enabled = known.or_else(|| self.enabled_in_instance(&step, marks));
                K::Temporal(name, enabled.map_or_default(|enabled| [operands, vec![enabled]].concat()))
            }
            kind => kind,
        };
        self.make(kind, span)
    }

    /// `ENABLED action`, where the marks are the variables. The outer `ENABLED` is for other variables, which an
    /// argument or an enclosing module may prime.
    fn enabled_in_instance(&mut self, action: &Expr, marks: &[DefId]) -> Option<Expr> {
        // A later use might unroll a recursive action, whose marks would then stay.
        let recursive = &self.recursion.actions.bodies;
        if self.reaches(action, |kind| matches!(kind, K::Apply(id, ..) if recursive.contains_key(id))) {
            return None;
        }

        let mut elimination = Elimination { marks, next: IndexMap::new(), n_inlined: 0, depth: 0 };
        let action = self.substitute(action, &IndexMap::new());
        let mut body = self.without_primed_marks(&action, &mut elimination)?;
        let unbounded = |local| Binder { local, domain: None, arity: None };
        let binders: Vec<Binder> = elimination.next.into_values().map(unbounded).collect();
        if !binders.is_empty() {
            body = self.make(K::Quantifier(Quantifier::Exists, binders, body), action.span);
        }
        Some(self.make(K::Temporal(TemporalOp::Enabled, vec![body]), action.span))
    }

    fn without_primed_marks(&mut self, expr: &Expr, elimination: &mut Elimination<'_>) -> Option<Expr> {
        let span = expr.span;
        let explicit = match &expr.kind {
            _ if expr.level < Level::Action => return Some(expr.clone()),
            K::Apply(id, _, Time::Next) if elimination.marks.contains(id) => {
                let name = ast::Name { text: format!("{}_next", self.out.defs[*id].name), span };
                let local = *elimination.next.entry(*id).or_insert_with(|| self.fresh(&name, false));
                return Some(self.make(K::Local(local, Time::Now), span));
            }
            K::Apply(id, args, time)
                if *time == Time::Next || self.out.defs[*id].body.level == Level::Action =>
            {
                elimination.n_inlined += 1;
                self.inlined(*id, args, *time, span)?
            }
            K::Unchanged(subscript) => self.unchanged_parts(subscript, elimination.marks),
            K::ActionBox(action, subscript) => {
                let stutters = self.unchanged_parts(subscript, elimination.marks);
                self.make(K::Or(vec![action.clone(), stutters]), span)
            }
            K::Temporal(TemporalOp::AngleAction, operands) => {
                let stutters = self.unchanged_parts(&operands[1], elimination.marks);
                let changes = self.make(K::Not(stutters), span);
                self.make(K::And(vec![operands[0].clone(), changes]), span)
            }
            kind => {
                let mut is_complete = true;
                let kind = kind.map_children(|child| {
                    let child = self.without_primed_marks(child, elimination);
                    is_complete &= child.is_some();
                    child.unwrap_or_else(|| error(span))
                });
                return is_complete.then(|| self.make(kind, span));
            }
        };
        if elimination.n_inlined > MAX_INLINED || elimination.depth > MAX_DEPTH {
            return None;
        }
        elimination.depth += 1;
        let result = self.without_primed_marks(&explicit, elimination);
        elimination.depth -= 1;
        result
    }

    /// The body of a definition, primed if `time` is the next state. The arguments are then primed already.
    pub(super) fn inlined(&mut self, id: DefId, args: &[Expr], time: Time, span: Span) -> Option<Expr> {
        let def = self.out.defs[id].clone();
        if def.recursive || matches!(def.body.kind, K::Error) {
            return None;
        }
        let (mut body, mut params) = (def.body, def.params);
        if time == Time::Next {
            // A prime leaves bound variables alone, but not parameters.
            let mut rigid = IndexMap::new();
            for param in &mut params {
                let local = self.fresh(&ast::Name { text: "arg".to_owned(), span }, false);
                rigid.insert(std::mem::replace(param, local), self.make(K::Local(local, Time::Now), span));
            }
            body = self.substitute(&body, &rigid);
            body = self.prime(&body, span);
        }
        Some(self.substitute(&body, &params.into_iter().zip(args.iter().cloned()).collect()))
    }

    /// `UNCHANGED subscript`, as an equation for each component.
    fn unchanged_parts(&mut self, subscript: &Expr, marks: &[DefId]) -> Expr {
        let span = subscript.span;
        if let K::Apply(id, args, Time::Now) = &subscript.kind
            && !marks.contains(id)
            && let Some(body) = self.inlined(*id, args, Time::Now, span)
        {
            return self.unchanged_parts(&body, marks);
        }
        if let K::Tuple(items) = &subscript.kind
            && !items.is_empty()
        {
            let parts = items.iter().map(|item| self.unchanged_parts(item, marks)).collect();
            return self.junction(true, parts, span);
        }
        let next = self.prime(subscript, span);
        let now = self.substitute(subscript, &IndexMap::new());
        self.make(K::Equal(next, now), span)
    }
}
