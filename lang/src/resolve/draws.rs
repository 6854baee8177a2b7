//! Replaces the random draws of TLC, such as `RandomElement(S)`, and Apalache's `Guess(S)` by quantifiers over
//! their outcomes.
//!
//! The standard modules define these operators by `CHOOSE`, but TLC draws anew at each evaluation. So each
//! occurrence gets a variable, which is bound at the nearest enclosing formula: by `\E` where that formula is
//! assumed, and by `\A` where it must be proved. Hypotheses are thus weakened to "true for some outcome", and
//! conclusions strengthened to "true for every outcome", and the result implies the theorem for any draws.
//!
//! Definitions are expanded by name, so two uses of one draw are independent. That includes the outcomes in
//! which TLC has cached the value. A draw that cannot be bound in this way is unsupported.
//!
//! The model checker makes the draws of TLC itself. But `Guess` is no sample: every element gives a behavior. So for
//! the model checker, each definition that guesses gets a copy that is true for some outcome.

#![allow(clippy::wildcard_enum_match_arm, reason = "most forms only pass the draws of their operands on")]

use std::collections::BTreeMap;

use indexmap::IndexMap;

use super::Resolver;
use super::prime::{free_locals, unsupported};
use crate::ids::Id;
use crate::resolved::{Binder, Def, DefId, Expr, ExprKind, Level, LocalId, Name, Proof};
use crate::source::Span;
use crate::stack::with_stack_growth;
use crate::typed::{FactKind, Quantifier, TemporalOp, Time};

/// The maximum number of calls that are expanded in one module.
const MAX_EXPANSIONS: usize = 10_000;

/// The operators that draw. The set that each draws from is its last argument.
#[derive(Clone, Copy, PartialEq, Eq)]
enum Draw {
    Element,
    Subset,
    SetOfSubsets,
}

/// The state of the replacement.
struct Draws<'r, 'a> {
    resolver: &'r mut Resolver<'a>,
    /// For each definition, whether it draws, directly or through others.
    is_random: Vec<bool>,
    /// The new bodies of the definitions that are assumed as formulas. Any other use expands the old body.
    assumed: BTreeMap<DefId, Expr>,
    n_expansions: usize,
}

impl Resolver<'_> {
    /// Fills in [`Module::guessing`](crate::resolved::Module::guessing).
    pub(super) fn quantify_guesses(&mut self) {
        let mut draws = Draws::new(self);
        let is_named = |id: &DefId| {
            let def = &draws.resolver.out.defs[*id];
            draws.is_random[id.index()] && def.params.is_empty() && def.owner.is_none() && !def.recursive
        };
        for id in draws.resolver.out.defs.ids().filter(is_named).collect::<Vec<_>>() {
            draws.guessing_copy(id);
        }
    }

    /// Replaces the draws that assumptions and theorems depend on.
    pub(super) fn quantify_draws(&mut self) {
        let mut draws = Draws::new(self);
        if !draws.is_random.contains(&true) {
            return;
        }
        let mut facts = std::mem::take(&mut draws.resolver.out.facts);
        for fact in &mut facts {
            let is_proved = fact.kind == FactKind::Theorem && !matches!(fact.proof, Proof::Omitted(_));
            let quantifier = if is_proved { Quantifier::Forall } else { Quantifier::Exists };
            fact.statement = draws.formula(&fact.statement, quantifier);
        }
        let Draws { is_random, assumed, .. } = draws;
        self.out.facts = facts;
        for (id, body) in assumed {
            self.out.defs[id].body = body;
        }
        // A substitution may bring a draw into a theorem that was proved for a fixed value.
        let random = self.out.inherited.iter().filter(|fact| is_random[fact.def.index()]);
        self.parametrised.extend(random.map(|fact| fact.prefix.clone()));
    }
}

impl<'r, 'a> Draws<'r, 'a> {
    fn new(resolver: &'r mut Resolver<'a>) -> Self {
        let mut draws = Self { resolver, is_random: Vec::new(), assumed: BTreeMap::new(), n_expansions: 0 };
        for id in draws.resolver.out.defs.ids() {
            let is_random = draws.draw(id).is_some() || draws.has_draw(&draws.resolver.out.defs[id].body);
            draws.is_random.push(is_random);
        }
        draws
    }

    /// The copy of a definition that is true for some outcome of its guesses.
    fn guessing_copy(&mut self, id: DefId) -> DefId {
        if let Some(copy) = self.resolver.out.guessing.get(&id) {
            return *copy;
        }
        let def = self.resolver.out.defs[id].clone();
        let body = with_stack_growth(|| self.formula(&def.body, Quantifier::Exists));
        let copy = self.resolver.out.defs.push(Def { body, ..def });
        self.resolver.out.guessing.insert(id, copy);
        copy
    }

    /// Whether a `LET` names a guess that is used several times. All uses have one outcome, which an expansion loses.
    fn is_shared_guess(&self, id: DefId) -> bool {
        let defs = &self.resolver.out.defs;
        let parts = defs.iter().take(self.is_random.len()).flat_map(|def| def.body.parts());
        let mut uses = parts.filter(|part| matches!(part.kind, ExprKind::Apply(used, ..) if used == id));
        self.resolver.is_model_checking() && defs[id].owner.is_some() && uses.nth(1).is_some()
    }

    fn draw(&self, id: DefId) -> Option<Draw> {
        match self.resolver.out.defs[id].builtin.as_deref()? {
            "Apalache!Guess" => Some(Draw::Element),
            _ if self.resolver.is_model_checking() => None,
            "TLC!RandomElement" => Some(Draw::Element),
            "Randomization!RandomSubset" => Some(Draw::Subset),
            "Randomization!RandomSetOfSubsets" => Some(Draw::SetOfSubsets),
            _ => None,
        }
    }

    fn has_draw(&self, expr: &Expr) -> bool {
        let mut found =
            matches!(expr.kind, ExprKind::Apply(id, ..) if self.is_random.get(id.index()) == Some(&true));
        expr.kind.for_each_child(|child| found = found || self.has_draw(child));
        found
    }

    /// A formula without draws, which holds if the given one does for some outcome, or for all.
    fn formula(&mut self, expr: &Expr, outcomes: Quantifier) -> Expr {
        use ExprKind as K;
        if !self.has_draw(expr) {
            return expr.clone();
        }
        let is_assumed = outcomes == Quantifier::Exists;
        let opposite = if is_assumed { Quantifier::Forall } else { Quantifier::Exists };
        let mut drawn = Vec::new();
        let kind = match &expr.kind {
            K::Not(inner) => K::Not(self.formula(inner, opposite)),
            K::And(_) | K::Or(_) | K::Always(_) => expr.kind.map_children(|it| self.formula(it, outcomes)),
            K::Implies(premise, conclusion) => {
                K::Implies(self.formula(premise, opposite), self.formula(conclusion, outcomes))
            }
            K::ActionBox(action, subscript) if !self.has_draw(subscript) => {
                K::ActionBox(self.formula(action, outcomes), subscript.clone())
            }
            K::Temporal(..) if is_assumed && self.resolver.is_model_checking() => {
                expr.kind.map_children(|it| self.formula(it, outcomes))
            }
            // Fairness of the quantified action would assume more than the specification does.
            K::Temporal(TemporalOp::WeakFair | TemporalOp::StrongFair, _) if is_assumed => K::Bool(true),
            K::If(condition, then, otherwise) => {
                let condition = self.term(condition, &mut drawn);
                K::If(condition, self.formula(then, outcomes), self.formula(otherwise, outcomes))
            }
            K::Quantifier(quantifier, binders, body) => {
                let mut binders = binders.clone();
                for domain in binders.iter_mut().filter_map(|binder| binder.domain.as_mut()) {
                    let set = if *quantifier == outcomes { self.superset(domain) } else { domain.clone() };
                    *domain = self.term(&set, &mut drawn);
                }
                K::Quantifier(*quantifier, binders, self.formula(body, outcomes))
            }
            K::In(element, set) if is_assumed => {
                let set = self.superset(set);
                K::In(self.term(element, &mut drawn), self.term(&set, &mut drawn))
            }
            K::Apply(id, args, time) if self.draw(*id).is_none() => {
                let definition = &self.resolver.out.defs[*id];
                if !is_assumed || definition.recursive || args.iter().any(|arg| self.has_draw(arg)) {
                    let body = self.expand(expr);
                    return with_stack_growth(|| self.formula(&body, outcomes));
                }
                if self.resolver.is_model_checking() {
                    let copy = self.guessing_copy(*id);
                    return Expr::new(K::Apply(copy, args.clone(), *time), expr.level, expr.span);
                }
                if !self.assumed.contains_key(id) {
                    let body = definition.body.clone();
                    let body = with_stack_growth(|| self.formula(&body, outcomes));
                    self.assumed.insert(*id, body);
                }
                return expr.clone();
            }
            _ => self.term(expr, &mut drawn).kind.clone(),
        };
        let inner = self.resolver.make(kind, expr.span);
        drawn.into_iter().rev().fold(inner, |body, binder| {
            self.resolver.make(K::Quantifier(outcomes, vec![binder], body), expr.span)
        })
    }

    /// A term with a variable for each draw. The binders are added to `drawn`, outermost first.
    fn term(&mut self, expr: &Expr, drawn: &mut Vec<Binder>) -> Expr {
        use ExprKind as K;
        if !self.has_draw(expr) {
            return expr.clone();
        }
        let span = expr.span;
        let mut last = expr;
        expr.kind.for_each_child(|child| last = child);
        let outcomes = match &expr.kind {
            K::Apply(id, args, time) => {
                let Some(draw) = self.draw(*id) else {
                    let body = self.expand(expr);
                    return with_stack_growth(|| self.term(&body, drawn));
                };
                let args: Vec<Expr> = args.iter().map(|arg| self.term(arg, drawn)).collect();
                let set = args.last().expect("a draw has a set as its last argument").clone();
                match draw {
                    // The operator's own `CHOOSE` stands for the unspecified result on an empty set.
                    Draw::Element => {
                        let chosen = self.resolver.make(K::Apply(*id, args, *time), span);
                        let chosen = self.resolver.make(K::SetEnum(vec![chosen]), span);
                        if self.resolver.is_model_checking() {
                            let empty = self.resolver.make(K::SetEnum(Vec::new()), span);
                            K::If(self.resolver.make(K::Equal(set.clone(), empty), span), chosen, set)
                        } else {
                            K::Union(set, chosen)
                        }
                    }
                    Draw::Subset => K::Powerset(set),
                    Draw::SetOfSubsets => K::Powerset(self.resolver.make(K::Powerset(set), span)),
                }
            }
            // The draws of an arm need to be defined only where it is selected.
            K::If(condition, then, otherwise) if self.has_draw(then) || self.has_draw(otherwise) => {
                K::If(self.term(condition, drawn), self.values(then), self.values(otherwise))
            }
            K::Function(Binder { local, domain: Some(domain), .. }, body) if self.has_draw(body) => {
                let range = self.values(body);
                if free_locals(&range, &[]).contains(local) {
                    return refuse("that depends on the argument of a function", span);
                }
                K::FunctionSet(self.term(domain, drawn), range)
            }
            K::Unchanged(_) | K::ActionBox(..) | K::Always(_) | K::Temporal(..) => {
                return refuse("in a subscript or under this operator", span);
            }
            kind if !kind.binders().is_empty() && self.has_draw(last) => {
                return refuse("for each value of a bound variable", span);
            }
            kind => {
                let kind = kind.map_children(|child| self.term(child, drawn));
                return self.resolver.make(kind, span);
            }
        };
        let (local, value) = self.fresh(span);
        drawn.push(Binder { local, domain: Some(self.resolver.make(outcomes, span)), arity: None });
        value
    }

    /// The set of the values that a term may have.
    fn values(&mut self, expr: &Expr) -> Expr {
        let (mut drawn, span) = (Vec::new(), expr.span);
        let value = self.term(expr, &mut drawn);
        let innermost = match drawn.pop() {
            None => ExprKind::SetEnum(vec![value]),
            Some(Binder { local, domain: Some(domain), .. }) if matches!(value.kind, ExprKind::Local(id, _) if id == local) => {
                domain.kind.clone()
            }
            Some(binder) => ExprKind::SetMap(vec![binder], value),
        };
        let innermost = self.resolver.make(innermost, span);
        drawn.into_iter().rev().fold(innermost, |set, binder| {
            let sets = self.resolver.make(ExprKind::SetMap(vec![binder], set), span);
            self.resolver.make(ExprKind::BigUnion(sets), span)
        })
    }

    /// A set that includes the given one, with each sample replaced by the set that it is taken from.
    fn superset(&mut self, set: &Expr) -> Expr {
        use ExprKind as K;
        if !self.has_draw(set) {
            return set.clone();
        }
        let kind = match &set.kind {
            K::Apply(id, args, _) => match (self.draw(*id), args.last()) {
                (Some(Draw::Subset), Some(whole)) => return self.superset(whole),
                (Some(Draw::SetOfSubsets), Some(whole)) => K::Powerset(self.superset(whole)),
                (Some(_), _) => return set.clone(),
                (None, _) => {
                    let body = self.expand(set);
                    return with_stack_growth(|| self.superset(&body));
                }
            },
            K::RecordSet(_) | K::Product(_) | K::Union(..) | K::Powerset(_) => {
                set.kind.map_children(|child| self.superset(child))
            }
            K::FunctionSet(domain, range) => K::FunctionSet(domain.clone(), self.superset(range)),
            K::If(condition, then, otherwise) => {
                K::If(condition.clone(), self.superset(then), self.superset(otherwise))
            }
            _ => return set.clone(),
        };
        self.resolver.make(kind, set.span)
    }

    /// The body of a call, with its arguments.
    fn expand(&mut self, call: &Expr) -> Expr {
        let ExprKind::Apply(id, args, time) = &call.kind else { return call.clone() };
        let definition = self.resolver.out.defs[*id].clone();
        self.n_expansions += 1;
        if definition.recursive {
            return refuse("in a recursive definition or its arguments", call.span);
        } else if self.is_shared_guess(*id) {
            return refuse("that a `LET` shares among several uses", call.span);
        } else if self.n_expansions > MAX_EXPANSIONS {
            return refuse("that is reached in so many ways", call.span);
        }
        // The arguments are primed already, so placeholders keep them from being primed again.
        let (mut before, mut after) = (IndexMap::new(), IndexMap::new());
        for (param, arg) in definition.params.iter().zip(args) {
            if *time == Time::Next {
                let (local, placeholder) = self.fresh(arg.span);
                before.insert(*param, placeholder);
                after.insert(local, arg.clone());
            } else {
                after.insert(*param, arg.clone());
            }
        }
        let mut body = definition.body;
        if *time == Time::Next {
            body = self.resolver.substitute(&body, &before);
            body = self.resolver.prime(&body, call.span);
        }
        self.resolver.substitute(&body, &after)
    }

    fn fresh(&mut self, span: Span) -> (LocalId, Expr) {
        self.resolver.is_param.push(false);
        let local = self.resolver.out.locals.push(Name { text: "drawn".to_owned(), span });
        (local, Expr::new(ExprKind::Local(local, Time::Now), Level::Constant, span))
    }
}

fn refuse(position: &str, span: Span) -> Expr {
    let help = "state the possible outcomes with `\\E` or `\\in`, or declare a constant for the result";
    unsupported(format!("a random draw {position}"), span, help)
}
