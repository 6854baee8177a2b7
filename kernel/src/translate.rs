//! Translates the syntax tree, after name resolution, to terms, and expands definitions. Whatever reaches an
//! unsupported construct is an error (`support`).

mod copies;
mod opaque;
mod support;

use std::collections::BTreeSet;
use std::rc::Rc;

use indexmap::IndexMap;
use lang::ids::Id;
use lang::resolved::{self, Binder, DefId, Expr, ExprKind, LocalId, Module, Name};
use lang::typed::{Arithmetic, BuiltinSet, Comparison, Quantifier, TemporalOp, Time};

pub(crate) use self::opaque::POSITION;
use self::support::Support;
use crate::Result;
use crate::binding::{bind, prime};
use crate::logic::{
    and, apply, as_formula, as_value, binary, cases, enumeration, equal, eventually, iff, implies, int,
    listed, make, not, or, unary,
};
use crate::rules::enabled;
use crate::term::{Level, Op, SetOp, Symbol, Term};

/// The limit on distinct terms, which stops definitions that grow exponentially when unfolded.
const MAX_TERMS: usize = 20_000_000;

/// The values of the bound variables and parameters in scope.
type Env = IndexMap<LocalId, Term>;

/// Translates the expressions of one module.
pub(crate) struct Translator<'a> {
    module: &'a Module,
    support: Support<'a>,
    /// The bodies that have been translated.
    unfolded: IndexMap<Unfolding, Term>,
    /// For each definition with parameters, its body with one binder per parameter, if its calls are not
    /// expanded.
    predicates: IndexMap<DefId, Option<Term>>,
    /// The number of `ENABLED` translated so far. It binds the primed variables in the arguments of a call.
    n_enabled: usize,
    /// For written proofs. Their terms have no names, so that equal formulas are identical.
    visibility: Option<opaque::Visibility>,
    /// The recursive functions that are being expanded.
    open: BTreeSet<DefId>,
    /// The [original](Self::original) of each recursive definition so far. Without this table, each is its own.
    originals: Option<IndexMap<DefId, DefId>>,
}

/// All that the translation of a body depends on.
#[derive(PartialEq, Eq, Hash)]
struct Unfolding {
    definition: DefId,
    arguments: Vec<Term>,
    /// In a written proof, the cited definitions that the body reaches.
    expanded: BTreeSet<DefId>,
}

impl<'a> Translator<'a> {
    /// A translator for certificates, which expands every definition that is not recursive.
    pub(crate) fn new(module: &'a Module) -> Self {
        Self {
            module,
            support: Support::new(module, false),
            unfolded: IndexMap::new(),
            predicates: IndexMap::new(),
            n_enabled: 0,
            visibility: None,
            open: BTreeSet::new(),
            originals: Some(IndexMap::new()),
        }
    }

    /// Translates a formula without free variables.
    pub(crate) fn closed(&mut self, expr: &Expr) -> Result<Term> {
        self.support.check_expression(expr)?;
        self.formula(expr, &Env::new())
    }

    /// The body of a definition, with these values for its parameters.
    pub(crate) fn body(&mut self, id: DefId, args: &[Term]) -> Result<Term> {
        self.support.check_definition(id)?;
        let key = Unfolding { definition: id, arguments: args.to_vec(), expanded: self.expanded_in(id) };
        if let Some(known) = self.unfolded.get(&key) {
            return Ok(known.clone());
        }
        let def = &self.module.defs[id];
        if Term::count() > MAX_TERMS {
            return Err(format!("`{}` is too large to unfold", def.name));
        }
        let env: Env = def.params.iter().copied().zip(args.iter().cloned()).collect();
        let body = self.term(&def.body, &env)?;
        self.unfolded.insert(key, body.clone());
        Ok(body)
    }

    /// A fresh constant for each parameter of a definition.
    pub(crate) fn parameters(&self, id: DefId) -> Vec<Term> {
        let params = self.module.defs[id].params.iter();
        params.map(|param| Term::fresh(&self.module.locals[*param].text)).collect()
    }

    /// An application of a definition in the current state.
    pub(crate) fn call(&mut self, id: DefId, mut args: Vec<Term>) -> Result<Term> {
        self.support.check_definition(id)?;
        let def = &self.module.defs[id];
        let is_state_function = def.body.level <= resolved::Level::State && !def.primed.contains(&true);
        if def.recursive {
            if !is_state_function {
                return Err(format!("the recursive definition `{}` is an action", def.name));
            }
            // The operator is uninterpreted. The state variables that it reads are extra arguments, so that
            // priming the call primes them.
            if def.body.level == resolved::Level::State {
                let (_, variables) = reach(self.module, id);
                args.extend(
                    variables.into_iter().map(|variable| Term::leaf(Op::Variable(variable, Time::Now))),
                );
            }
            let original = self.original(id);
            return Ok(Term::new(self.symbol(original), args));
        }
        if is_state_function
            && !args.is_empty()
            && args.iter().all(|arg| arg.level <= Level::Action)
            && let Some(predicate) = self.predicate(id)?
        {
            args.insert(0, predicate);
            return Ok(Term::new(Op::Call(id.index()), args));
        }
        let body = self.body(id, &args)?;
        let is_named = body.is_formula() && (args.is_empty() || body.level >= Level::Action);
        Ok(if is_named { unary(Op::Label(def.name.as_str().into()), &body) } else { body })
    }

    /// The operand of [`Op::Call`] for a definition, if it is a predicate with a quantifier. Such a predicate
    /// is not expanded, because its calls are good triggers for the solver.
    fn predicate(&mut self, id: DefId) -> Result<Option<Term>> {
        if !self.predicates.contains_key(&id) {
            let params = self.parameters(id);
            let n_enabled_before = self.n_enabled;
            let body = self.body(id, &params)?;
            let has_quantifier = || body.subterms().iter().any(|it| matches!(it.op, Op::Forall | Op::Exists));
            // `ENABLED` binds the primed variables of the arguments too, so they must be substituted first.
            let is_folded = body.is_formula() && has_quantifier() && n_enabled_before == self.n_enabled;
            let folded = is_folded.then(|| params.iter().rev().fold(body, |body, param| bind(param, &body)));
            self.predicates.insert(id, folded);
        }
        Ok(self.predicates[&id].clone())
    }

    /// The value of a bound variable or parameter. In a written proof, one that a step has declared is a constant.
    fn local(&mut self, id: LocalId, env: &Env) -> Result<Term> {
        if let Some(value) = env.get(&id) {
            return Ok(value.clone());
        }
        let visibility = self.visibility.as_mut().ok_or("a variable is not bound")?;
        let constant =
            visibility.declared.entry(id).or_insert_with(|| Term::fresh(&self.module.locals[id].text));
        Ok(constant.clone())
    }

    fn formula(&mut self, expr: &Expr, env: &Env) -> Result<Term> {
        self.term(expr, env).map(as_formula)
    }

    fn value(&mut self, expr: &Expr, env: &Env) -> Result<Term> {
        self.term(expr, env).map(as_value)
    }

    fn values<'e>(&mut self, exprs: impl IntoIterator<Item = &'e Expr>, env: &Env) -> Result<Vec<Term>> {
        exprs.into_iter().map(|expr| self.value(expr, env)).collect()
    }

    /// `op` applied to the values of the operands.
    fn operator(&mut self, op: Op, operands: &[&Expr], env: &Env) -> Result<Term> {
        Ok(make(op, self.values(operands.iter().copied(), env)?))
    }

    fn term(&mut self, expr: &Expr, env: &Env) -> Result<Term> {
        let at = |time: &Time, term: Term| if *time == Time::Next { prime(&term) } else { term };
        let set = Op::Set;
        Ok(match &expr.kind {
            ExprKind::Error | ExprKind::Unsupported(_) => {
                unreachable!("each entry point has checked the support")
            }
            ExprKind::Bool(value) => Term::leaf(Op::Bool(*value)),
            ExprKind::Int(value) => int(*value),
            ExprKind::Str(text) => string(text),
            ExprKind::Builtin(BuiltinSet::Nat) => Term::leaf(set(SetOp::Nat)),
            ExprKind::Builtin(BuiltinSet::Int) => Term::leaf(set(SetOp::Int)),
            ExprKind::Builtin(BuiltinSet::String) => Term::leaf(set(SetOp::Strings)),
            ExprKind::Builtin(BuiltinSet::Boolean) => {
                enumeration(&[true, false].map(Op::Bool).map(Term::leaf))
            }
            ExprKind::Local(id, time) => at(time, self.local(*id, env)?),
            ExprKind::Variable(id, time) => Term::leaf(Op::Variable(id.index(), *time)),
            ExprKind::Constant(id, args) => {
                let name = self.module.constants[*id].name.text.as_str().into();
                Term::new(Op::Symbol(Symbol::Constant(id.index()), name), self.values(args, env)?)
            }
            ExprKind::Apply(id, args, time) => {
                let args = self.values(args, env)?;
                let is_written = self.visibility.is_some();
                let call = if is_written { self.cited_call(*id, args)? } else { self.call(*id, args)? };
                at(time, call)
            }
            ExprKind::Not(a) => not(&self.formula(a, env)?),
            ExprKind::And(items) | ExprKind::Or(items) => {
                let items = items.iter().map(|item| self.formula(item, env)).collect::<Result<Vec<_>>>()?;
                if matches!(expr.kind, ExprKind::And(_)) { and(items) } else { or(items) }
            }
            ExprKind::Implies(a, b) => implies(&self.formula(a, env)?, self.formula(b, env)?),
            ExprKind::Iff(a, b) => iff(&self.formula(a, env)?, &self.formula(b, env)?),
            ExprKind::If(condition, a, b) => {
                let condition = self.formula(condition, env)?;
                let a = self.term(a, env)?;
                let b = self.term(b, env)?;
                if a.is_formula() && b.is_formula() {
                    cases(&condition, a, b)
                } else {
                    make(Op::If, vec![condition, as_value(a), as_value(b)])
                }
            }
            ExprKind::Quantifier(Quantifier::Forall, binders, body) => {
                self.bind(&Op::Forall, binders, body, env)?
            }
            ExprKind::Quantifier(Quantifier::Exists, binders, body) => {
                self.bind(&Op::Exists, binders, body, env)?
            }
            ExprKind::Choose(_, body) => self.bind(&Op::Choose, expr.kind.binders(), body, env)?,
            ExprKind::Function(_, body) => self.bind(&Op::Function, expr.kind.binders(), body, env)?,
            ExprKind::SetFilter(_, body) => self.bind(&set(SetOp::Filter), expr.kind.binders(), body, env)?,
            ExprKind::SetMap(binders, body) => self.bind(&set(SetOp::Image), binders, body, env)?,
            ExprKind::Equal(a, b) => self.operator(Op::Equal, &[a, b], env)?,
            ExprKind::In(a, b) => self.operator(Op::In, &[a, b], env)?,
            ExprKind::SubsetEq(a, b) => self.operator(Op::Subset, &[a, b], env)?,
            ExprKind::SetEnum(items) => enumeration(&self.values(items, env)?),
            ExprKind::Union(a, b) => self.operator(set(SetOp::Union), &[a, b], env)?,
            ExprKind::Intersect(a, b) => self.operator(set(SetOp::Intersection), &[a, b], env)?,
            ExprKind::Minus(a, b) => self.operator(set(SetOp::Difference), &[a, b], env)?,
            ExprKind::Powerset(a) => self.operator(set(SetOp::Powerset), &[a], env)?,
            ExprKind::BigUnion(a) => self.operator(set(SetOp::BigUnion), &[a], env)?,
            ExprKind::Range(a, b) => self.operator(set(SetOp::Range), &[a, b], env)?,
            ExprKind::FunctionSet(a, b) => self.operator(set(SetOp::Functions), &[a, b], env)?,
            ExprKind::SequenceSet(a) => self.operator(set(SetOp::Sequences), &[a], env)?,
            ExprKind::Product(items) => {
                make(set(SetOp::Records(indices(items.len()))), self.values(items, env)?)
            }
            ExprKind::Tuple(items) => make(Op::Record(indices(items.len())), self.values(items, env)?),
            ExprKind::RecordSet(fields) => self.fields(|keys| Op::Set(SetOp::Records(keys)), fields, env)?,
            ExprKind::Record(fields) => self.fields(Op::Record, fields, env)?,
            ExprKind::Field(record, name) => apply(&self.value(record, env)?, &string(&name.text)),
            ExprKind::Component(tuple, index, arity) => {
                apply(&self.value(tuple, env)?, &indices(*arity)[*index])
            }
            ExprKind::FieldUpdate(record, name, value) => {
                make(Op::Except, vec![self.value(record, env)?, string(&name.text), self.value(value, env)?])
            }
            ExprKind::Index(a, b) => self.operator(Op::Apply, &[a, b], env)?,
            ExprKind::Except(a, b, c) => self.operator(Op::Except, &[a, b, c], env)?,
            ExprKind::Domain(a) => self.operator(Op::Domain, &[a], env)?,
            ExprKind::IsFinite(a) => self.operator(Op::IsFinite, &[a], env)?,
            ExprKind::Cardinality(a) => self.operator(Op::Cardinality, &[a], env)?,
            ExprKind::Len(a) => self.operator(Op::Len, &[a], env)?,
            ExprKind::Arithmetic(op, a, b) => {
                let name = match op {
                    Arithmetic::Add => "+",
                    Arithmetic::Subtract => "-",
                    Arithmetic::Multiply => "*",
                    Arithmetic::Divide => "div",
                    Arithmetic::Modulo => "mod",
                    Arithmetic::Power => "^",
                };
                self.operator(Op::Arithmetic(name), &[a, b], env)?
            }
            ExprKind::Negate(a) => {
                let operand = self.value(a, env)?;
                match operand.op {
                    Op::Int(value @ 0..) => int(-value),
                    _ => binary(Op::Arithmetic("-"), &int(0), &operand),
                }
            }
            ExprKind::Compare(Comparison::Less, a, b) => self.operator(Op::Less, &[a, b], env)?,
            ExprKind::Compare(Comparison::LessEqual, a, b) => self.operator(Op::LessEqual, &[a, b], env)?,
            ExprKind::Unchanged(a) => self.unchanged(a, env)?,
            ExprKind::ActionBox(action, subscript) => {
                let stutter = unary(Op::Label(STUTTER.into()), &self.unchanged(subscript, env)?);
                or([
                    self.formula(action, env)?,
                    if self.visibility.is_some() { stutter.unlabeled().clone() } else { stutter },
                ])
            }
            ExprKind::Always(operand) => {
                let formula = self.formula(operand, env)?;
                // `[]A` is not invariant under stuttering, which the induction rule needs.
                if formula.level == Level::Action && !self.is_box(operand) {
                    return Err("`[]` is applied to an action that is not of the form `[A]_v`".to_owned());
                }
                unary(Op::Always, &formula)
            }
            ExprKind::Temporal(TemporalOp::AngleAction, operands) => {
                and([self.formula(&operands[0], env)?, not(&self.unchanged(&operands[1], env)?)])
            }
            ExprKind::Temporal(TemporalOp::Enabled, operands) if operands.len() == 1 => {
                self.n_enabled += 1;
                enabled(&self.formula(&operands[0], env)?)
            }
            ExprKind::Temporal(name, operands) => self.liveness(*name, operands, env)?,
        })
    }

    /// Translates `<>`, `~>`, `WF` and `SF`.
    ///
    /// In an instance, the third operand of `WF` and `SF` is their `ENABLED`, as it is before the substitution.
    fn liveness(&mut self, name: TemporalOp, operands: &[Expr], env: &Env) -> Result<Term> {
        Ok(match (name, operands) {
            (TemporalOp::Eventually, [a]) => eventually(&self.formula(a, env)?),
            (TemporalOp::LeadsTo, [a, b]) => {
                unary(Op::Always, &implies(&self.formula(a, env)?, eventually(&self.formula(b, env)?)))
            }
            (TemporalOp::WeakFair | TemporalOp::StrongFair, [action, subscript, rest @ ..]) => {
                let step = and([self.formula(action, env)?, not(&self.unchanged(subscript, env)?)]);
                let possible = rest.first().map_or(Ok(step.clone()), |it| self.formula(it, env))?;
                binary(Op::Liveness(name.symbol()), &step, &possible)
            }
            _ => return Err(format!("`{name}` is not supported")),
        })
    }

    /// Whether an expression is `[A]_v`, perhaps through definitions.
    fn is_box(&self, expr: &Expr) -> bool {
        match &expr.kind {
            ExprKind::Apply(id, ..) => {
                !self.module.defs[*id].recursive && self.is_box(&self.module.defs[*id].body)
            }
            kind => matches!(kind, ExprKind::ActionBox(..)),
        }
    }

    fn unchanged(&mut self, expr: &Expr, env: &Env) -> Result<Term> {
        let value = self.value(expr, env)?;
        if value.level > Level::State {
            return Err("a primed expression is primed again".to_owned());
        }
        Ok(equal(&prime(&value), &value))
    }

    /// Translates a record or a set of records. The fields are sorted, so that their order does not matter.
    fn fields(&mut self, op: fn(Rc<[Term]>) -> Op, fields: &[(Name, Expr)], env: &Env) -> Result<Term> {
        let mut sorted: Vec<&(Name, Expr)> = fields.iter().collect();
        sorted.sort_by_key(|(name, _)| &name.text);
        if sorted.windows(2).any(|pair| pair[0].0.text == pair[1].0.text) {
            return Err("a record has the same field twice".to_owned());
        }
        let keys = sorted.iter().map(|(name, _)| string(&name.text)).collect();
        Ok(make(op(keys), self.values(sorted.iter().map(|(_, value)| value), env)?))
    }

    /// Translates a construct with several bound variables to nested constructs with one each.
    fn bind(&mut self, op: &Op, binders: &[Binder], body: &Expr, env: &Env) -> Result<Term> {
        let is_predicate = !matches!(op, Op::Function | Op::Set(SetOp::Image));
        let mut inner = env.clone();
        let mut bound = Vec::new();
        for binder in binders {
            let name = if self.visibility.is_some() { "x" } else { &self.module.locals[binder.local].text };
            let variable = Term::fresh(name);
            let domain = match (&binder.domain, op) {
                (Some(domain), _) => self.value(domain, env)?,
                (None, Op::Forall | Op::Exists | Op::Choose) => Term::leaf(Op::Anything),
                (None, _) => return Err("a set or function has no domain".to_owned()),
            };
            inner.insert(binder.local, variable.clone());
            bound.push((variable, tuples_in(domain, binder.arity, op)?));
        }
        let mut term = if is_predicate { self.formula(body, &inner)? } else { self.value(body, &inner)? };
        for (position, (variable, domain)) in bound.iter().rev().enumerate() {
            term = binary(op.clone(), domain, &bind(variable, &term));
            // `{e : x \in S, y \in T}` is `UNION {{e : y \in T} : x \in S}`.
            if position > 0 && *op == Op::Set(SetOp::Image) {
                term = unary(Op::Set(SetOp::BigUnion), &term);
            }
        }
        Ok(term)
    }
}

/// The definitions that a definition calls and the state variables that it reads, directly or not. They are complete
/// only if the definition is supported.
pub(crate) fn reach(module: &Module, id: DefId) -> (BTreeSet<DefId>, BTreeSet<usize>) {
    let mut callees = BTreeSet::new();
    let mut variables = BTreeSet::new();
    let mut pending = vec![&module.defs[id].body];
    while let Some(expr) = pending.pop() {
        match expr.kind {
            ExprKind::Apply(callee, ..) if callees.insert(callee) => pending.push(&module.defs[callee].body),
            ExprKind::Variable(variable, _) => {
                variables.insert(variable.index());
            }
            _ => {}
        }
        expr.kind.for_each_child(|child| pending.push(child));
    }
    (callees, variables)
}

/// Whether a definition uses another recursive one that in turn uses it, directly or not.
pub(crate) fn is_mutually_recursive(module: &Module, id: DefId) -> bool {
    let callees = |caller: DefId| {
        let (definitions, _) = reach(module, caller);
        definitions
    };
    callees(id)
        .into_iter()
        .any(|other| other != id && module.defs[other].recursive && callees(other).contains(&id))
}

/// The name of the second disjunct of `[A]_v`.
pub(crate) const STUTTER: &str = "stutter";

/// The domain of a bound variable. A pattern `<<x, y>> \in S` ranges over the pairs in `S` only.
fn tuples_in(domain: Term, arity: Option<usize>, op: &Op) -> Result<Term> {
    let Some(keys) = arity.map(indices) else { return Ok(domain) };
    let lists_tuples =
        listed(&domain).is_some_and(|all| all.iter().all(|it| it.op == Op::Record(keys.clone())));
    if domain.op == Op::Set(SetOp::Records(keys.clone())) || (lists_tuples && *op == Op::Function) {
        return Ok(domain);
    }
    if *op == Op::Function || domain.op == Op::Anything {
        return Err("a tuple pattern does not range over a product".to_owned());
    }
    Ok(crate::logic::binder(Op::Set(SetOp::Filter), &domain, |x| {
        equal(x, &make(Op::Record(keys.clone()), keys.iter().map(|key| apply(x, key)).collect()))
    }))
}

fn string(text: &str) -> Term {
    Term::leaf(Op::Str(text.into()))
}

/// The keys of a tuple.
fn indices(length: usize) -> Rc<[Term]> {
    (1..).take(length).map(int).collect()
}
