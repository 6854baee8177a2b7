//! Lowers resolved expressions to the [`Graph`].
//!
//! Definitions are inlined with their arguments passed by name, as TLA+ defines them. An argument is
//! therefore only evaluated if it is used, may be an infinite set, and may be a primed variable that the body
//! assigns. Each bound variable of each inlined copy has a register of its own, so nothing is captured.
#![allow(clippy::wildcard_enum_match_arm, reason = "rewrites apply to few forms")]

mod actions;
mod builtins;
mod functions;
mod membership;
mod printing;
mod recursion;
mod temporal;

use indexmap::{IndexMap, IndexSet};
use lang::ids::Id as _;
use lang::resolved::{self, DefId, Expr, ExprKind, Level, LocalId, Module, SUBSTITUTED_VARIABLE};
use lang::source::Span;
use lang::typed::{Arithmetic, BuiltinSet, ConstantId, Quantifier, Time};

pub(crate) use self::actions::ActionTable;
use self::recursion::{Footprint, Specialization};
use crate::heap::{Heap, Id};
use crate::ir::{Binder, Graph, Infinite, Modality, Node, NodeId, Op, Primitive};
use crate::machine::Reg;
use crate::options::Settings;
use crate::report::ErrorKind;
use crate::stack::with_stack;

/// Inlining stops with an error beyond this many nodes.
const MAX_NODES: usize = 2_000_000;

/// The translation of all formulas of one model into one graph.
pub(crate) struct Lowering<'m> {
    module: &'m Module,
    settings: &'m Settings,
    pub(crate) graph: Graph,
    pub(crate) heap: Heap,
    pub(crate) actions: ActionTable,
    /// Whether the module uses registers, statistics or files.
    pub(crate) has_hidden_state: bool,
    constants: IndexMap<ConstantId, Id>,
    /// The copy of each definition for each list of arguments.
    inlined: IndexMap<(DefId, Vec<NodeId>), NodeId>,
    /// Under an `ENABLED` of an instantiated module: the register of each of its variables (see
    /// [`temporal`]).
    substituted: IndexMap<DefId, Reg>,
    /// The definitions being inlined; meeting one of them again is recursion.
    open: IndexSet<DefId>,
    /// The recursive operators, in the order of [`Graph::routines`].
    routines: Vec<Specialization>,
    footprints: IndexMap<DefId, Footprint>,
}

/// The context of an expression within one inlined body.
#[derive(Clone, Debug, Default)]
struct Env {
    locals: Vec<(LocalId, NodeId)>,
    /// Inside a standard module, errors are located at the user's call.
    call_site: Option<Span>,
    /// The bound variables around the expression. A random choice hashes them, so that it differs between
    /// their values.
    salt: Vec<NodeId>,
    /// The scope of each of the last of `salt`: those that are bound within the enclosing top-level definition.
    scopes: Vec<Span>,
    /// Whether this is the body of a constant definition, whose random choices are made once.
    is_constant: bool,
    /// The functions and keys of the enclosing `EXCEPT`s. The resolver repeats them in the new value, for `@` and for
    /// the rest of a path; there they become the same nodes.
    updated: Vec<(Expr, NodeId)>,
}

impl<'m> Lowering<'m> {
    pub(crate) fn new(module: &'m Module, settings: &'m Settings, mut heap: Heap) -> Self {
        let model_values = module.model_values.iter().filter_map(|id| {
            let index = heap.symbols.model_values.get_index_of(&module.constants[*id].name.text)?;
            Some((*id, Id::model_value(index)))
        });
        let mut constants: IndexMap<ConstantId, Id> = model_values.collect();
        constants.extend(settings.constants.iter().map(|(id, value)| (*id, heap.import(value))));
        Self {
            module,
            settings,
            graph: Graph::new(module.variables.iter().map(|name| name.text.as_str())),
            heap,
            actions: ActionTable::default(),
            has_hidden_state: false,
            constants,
            inlined: IndexMap::new(),
            substituted: IndexMap::new(),
            open: IndexSet::new(),
            routines: Vec::new(),
            footprints: IndexMap::new(),
        }
    }

    /// Lowers a closed expression.
    pub(crate) fn root(&mut self, expr: &Expr) -> NodeId {
        let node = self.expr(expr, &mut Env::default());
        self.lower_routines();
        node
    }

    fn add(&mut self, op: Op, args: impl Into<Vec<NodeId>>, span: Span) -> NodeId {
        self.graph.add(op, args.into(), span)
    }

    fn primitive(&mut self, primitive: Primitive, args: impl Into<Vec<NodeId>>, span: Span) -> NodeId {
        self.add(Op::Primitive(primitive), args, span)
    }

    fn constant(&mut self, id: Id, span: Span) -> NodeId {
        self.add(Op::Const(id), [], span)
    }

    fn int(&mut self, number: i64, span: Span) -> NodeId {
        let id = self.heap.int(number);
        self.constant(id, span)
    }

    fn fail(&mut self, kind: ErrorKind, message: &str, span: Span) -> NodeId {
        self.add(Op::Fail(kind, message.into()), [], span)
    }

    /// Binds a new register over `domain` in the body that `body` builds from it.
    fn bind(
        &mut self,
        binder: Binder,
        domain: NodeId,
        span: Span,
        body: impl FnOnce(&mut Self, NodeId) -> NodeId,
    ) -> NodeId {
        let register = self.graph.new_register("_");
        let read = self.add(Op::Read(register), [], span);
        let body = body(self, read);
        self.add(Op::Bind(binder, register), [domain, body], span)
    }

    fn expr(&mut self, expr: &Expr, env: &mut Env) -> NodeId {
        let known =
            env.updated.iter().rfind(|(known, _)| std::ptr::eq(&raw const known.kind, &raw const expr.kind));
        if let Some((_, node)) = known { *node } else { with_stack(|| self.lower(expr, env)) }
    }

    /// The operands of an expression.
    fn operands(&mut self, expr: &Expr, env: &mut Env) -> Vec<NodeId> {
        let is_update = matches!(expr.kind, ExprKind::Except(..) | ExprKind::FieldUpdate(..));
        let (n_outer, mut nodes) = (env.updated.len(), Vec::new());
        expr.kind.for_each_child(|child| {
            let node = self.expr(child, env);
            env.updated.extend(is_update.then(|| (child.clone(), node)));
            nodes.push(node);
        });

        env.updated.truncate(n_outer);
        nodes
    }

    fn all<'e>(&mut self, exprs: impl IntoIterator<Item = &'e Expr>, env: &mut Env) -> Vec<NodeId> {
        exprs.into_iter().map(|expr| self.expr(expr, env)).collect()
    }

    fn lower(&mut self, expr: &Expr, env: &mut Env) -> NodeId {
        use ExprKind as K;
        use Primitive as P;
        let span = env.call_site.unwrap_or(expr.span);
        if !expr.kind.binders().is_empty() {
            return self.binding_form(expr, env, span);
        }
        if let K::Temporal(operator, operands) = &expr.kind {
            return self.temporal(*operator, operands, env, span);
        }
        let args = self.operands(expr, env);
        let op = match &expr.kind {
            K::Unsupported(why) => {
                return self.fail(ErrorKind::Unsupported, &format!("{} is not supported", why.what), span);
            }
            K::Bool(truth) => Op::Const(Id::bool(*truth)),
            K::Int(number) => match i64::try_from(*number) {
                Ok(number) => return self.int(number, span),
                Err(_) => {
                    return self.fail(ErrorKind::Unsupported, "this number does not fit into 64 bits", span);
                }
            },
            K::Str(text) => Op::Const(self.heap.string(text)),
            K::Builtin(BuiltinSet::Boolean) => Op::Const(self.heap.set_of([Id::FALSE, Id::TRUE])),
            K::Builtin(BuiltinSet::Nat) => Op::Infinite(Infinite::Nat),
            K::Builtin(BuiltinSet::Int) => Op::Infinite(Infinite::Int),
            K::Builtin(BuiltinSet::String) => Op::Infinite(Infinite::String),
            K::SequenceSet(_) => Op::Infinite(Infinite::Sequences),
            K::Local(local, time) => match env.locals.iter().rfind(|(known, _)| known == local) {
                Some((_, node)) => return self.at_time(*node, *time),
                None => return self.fail(ErrorKind::Unsupported, "this name cannot be evaluated here", span),
            },
            K::Constant(constant, _) => match self.constants.get(constant) {
                Some(value) if args.is_empty() => Op::Const(*value),
                _ => {
                    let message =
                        format!("the constant `{}` has no value", self.module.constants[*constant].name.text);
                    return self.fail(ErrorKind::Unsupported, &message, span);
                }
            },
            K::Variable(variable, Time::Now) => Op::Read(variable.index()),
            K::Variable(variable, Time::Next) => Op::Read(variable.index() + self.graph.n_variables),
            K::Apply(def, _, time) => {
                let node = self.apply(*def, args, env, span);
                return self.at_time(node, *time);
            }
            K::Not(_) => Op::Not,
            K::And(_) => Op::And,
            K::Or(_) => Op::Or,
            K::Implies(..) => {
                let otherwise = self.constant(Id::TRUE, span);
                let then = self.add(Op::And, [args[1]], span);
                return self.add(Op::If, [args[0], then, otherwise], span);
            }
            K::Iff(..) => {
                let negated = [args[0], args[1]].map(|arg| self.add(Op::Not, [arg], span));
                return self.add(Op::Equal, negated, span);
            }
            K::Equal(..) => Op::Equal,
            K::If(..) => Op::If,
            K::Compare(comparison, ..) => Op::Compare(*comparison),
            K::In(..) => return self.membership(args[0], args[1], span),
            K::SubsetEq(..) => return self.subset(args[0], args[1], span),
            K::SetEnum(_) => Op::Primitive(P::Set),
            K::Union(..) => Op::Primitive(P::Union),
            K::Intersect(..) => return self.intersection(args[0], args[1], span),
            K::Minus(..) => return self.difference(args[0], args[1], span),
            K::Powerset(_) => Op::Primitive(P::Powerset),
            K::BigUnion(_) => Op::Primitive(P::Flatten),
            K::Range(..) => Op::Primitive(P::Range),
            K::FunctionSet(..) => Op::Primitive(P::FunctionSet),
            K::Product(_) => Op::Primitive(P::Product(self.heap.set_of((1..=args.len()).map(Id::count)))),
            K::RecordSet(fields) => return self.fields(P::Product, fields, args, span),
            K::Record(fields) => return self.fields(P::Record, fields, args, span),
            K::Tuple(_) => Op::Primitive(P::Tuple),
            K::Field(_, field) | K::FieldUpdate(_, field, _) => {
                let key = self.heap.string(&field.text);
                let key = self.constant(key, span);
                return match args[..] {
                    [record, value] => self.add(Op::Except, [record, key, value], span),
                    _ => self.index(args[0], key, span),
                };
            }
            K::Component(_, position, _) => {
                let key = self.constant(Id::count(position + 1), span);
                return self.index(args[0], key, span);
            }
            K::Index(..) => return self.index(args[0], args[1], span),
            K::Except(..) => Op::Except,
            K::Domain(_) => return self.domain(args[0], span),
            K::IsFinite(_) => return self.is_finite(args[0], span),
            K::Cardinality(_) => return self.cardinality(args[0], span),
            K::Len(_) => Op::Primitive(P::Len),
            K::Arithmetic(operator, ..) => Op::Primitive(P::Arithmetic(*operator)),
            K::Negate(_) => {
                let zero = self.int(0, span);
                return self.primitive(P::Arithmetic(Arithmetic::Subtract), [zero, args[0]], span);
            }
            K::Unchanged(_) => return self.unchanged(args[0], span),
            K::ActionBox(..) => {
                // The cheap test comes first; as an action, this yields the stuttering step first.
                let stutters = self.unchanged(args[1], span);
                return self.add(Op::Or, [stutters, args[0]], span);
            }
            K::Always(_) => Op::Temporal(Modality::Always),
            _ => return self.fail(ErrorKind::Unsupported, "this construct is not supported", span),
        };
        self.add(op, args, span)
    }

    fn at_time(&mut self, node: NodeId, time: Time) -> NodeId {
        if time == Time::Next { self.graph.prime(node) } else { node }
    }

    fn binding_form(&mut self, expr: &Expr, env: &mut Env, span: Span) -> NodeId {
        let (binder, body) = match &expr.kind {
            ExprKind::Quantifier(Quantifier::Forall, _, body) => (Binder::Forall, body),
            ExprKind::Quantifier(Quantifier::Exists, _, body) => (Binder::Exists, body),
            ExprKind::Choose(bound, body)
                if bound.domain.is_none() && matches!(body.kind, ExprKind::Bool(false)) =>
            {
                return self.fail(
                    ErrorKind::Undefined,
                    "no `CASE` guard is true, so this expression is undefined",
                    span,
                );
            }
            ExprKind::Choose(_, body) => (Binder::Choose, body),
            ExprKind::SetFilter(_, body) => (Binder::Filter, body),
            ExprKind::SetMap(_, body) => (Binder::Map, body),
            ExprKind::Function(_, body) => (Binder::Function, body),
            _ => return self.fail(ErrorKind::Unsupported, "this construct is not supported", span),
        };
        self.binders(binder, expr.kind.binders(), env, [span, expr.span], |this, env| this.expr(body, env))
    }

    /// Nests one [`Op::Bind`] for each bound variable around the body. Errors are at `span`, and `scope` is the
    /// text in which the variables are bound.
    fn binders(
        &mut self,
        binder: Binder,
        bounds: &[resolved::Binder],
        env: &mut Env,
        [span, scope]: [Span; 2],
        body: impl FnOnce(&mut Self, &mut Env) -> NodeId,
    ) -> NodeId {
        let (n_locals, n_salt, n_scopes) = (env.locals.len(), env.salt.len(), env.scopes.len());
        let mut scopes: Vec<(Reg, NodeId)> = Vec::new();
        for bound in bounds {
            let name = &self.module.locals[bound.local].text;
            let domain = if let Some(domain) = &bound.domain {
                let set = self.expr(domain, env);
                bound.arity.map_or(set, |arity| self.tuples(binder, set, arity, span))
            } else {
                self.fail(
                    ErrorKind::Infinite,
                    &format!("`{name}` has no bounding set, so it cannot be enumerated"),
                    span,
                )
            };
            let register = self.graph.new_register(name);
            let read = self.add(Op::Read(register), [], span);
            env.locals.push((bound.local, read));
            env.salt.push(read);
            env.scopes.push(scope);
            scopes.push((register, domain));
        }
        let mut node = body(self, env);
        env.locals.truncate(n_locals);
        env.salt.truncate(n_salt);
        env.scopes.truncate(n_scopes);
        for (depth, (register, domain)) in scopes.into_iter().rev().enumerate() {
            node = self.add(Op::Bind(binder, register), [domain, node], span);
            if binder == Binder::Map && depth > 0 {
                node = self.primitive(Primitive::Flatten, [node], span);
            }
        }
        node
    }

    /// The domain of a pattern such as `<<a, b>>`. As in TLC, a filter and a `CHOOSE` skip the tuples of another
    /// length, and any other member that does not match is an error.
    fn tuples(&mut self, binder: Binder, set: NodeId, arity: usize, span: Span) -> NodeId {
        let keys = self.heap.set_of((1..=arity).map(Id::count));
        if self.graph[set].op == Op::Primitive(Primitive::Product(keys)) {
            return set;
        }
        self.bind(Binder::Filter, set, span, |this, item| {
            let keys = this.constant(keys, span);
            let matches = this.primitive(Primitive::HasDomain, [item, keys], span);
            let message = format!("a member of this set is not a tuple of {arity} components");
            let mut otherwise = this.fail(ErrorKind::Undefined, &message, span);
            let [yes, no] = [Id::TRUE, Id::FALSE].map(|truth| this.constant(truth, span));
            if matches!(binder, Binder::Filter | Binder::Choose) {
                let is_tuple = this.primitive(Primitive::IsSequence, [item], span);
                otherwise = this.add(Op::If, [is_tuple, no, otherwise], span);
            }
            this.add(Op::If, [matches, yes, otherwise], span)
        })
    }

    /// A record or a set of records, with its operands in the order of the domain.
    fn fields(
        &mut self,
        make: fn(Id) -> Primitive,
        fields: &[(resolved::Name, Expr)],
        args: Vec<NodeId>,
        span: Span,
    ) -> NodeId {
        let mut keyed: Vec<(Id, NodeId)> =
            fields.iter().map(|(name, _)| self.heap.string(&name.text)).zip(args).collect();
        keyed.sort_by(|a, b| self.heap.arena.compare(a.0, b.0));
        let domain = self.heap.set_of(keyed.iter().map(|field| field.0));
        self.primitive(make(domain), keyed.into_iter().map(|field| field.1).collect::<Vec<_>>(), span)
    }

    /// `UNCHANGED node`, with one equation for each component of a tuple.
    fn unchanged(&mut self, node: NodeId, span: Span) -> NodeId {
        if self.graph[node].op == Op::Primitive(Primitive::Tuple) {
            let parts: Vec<NodeId> =
                self.graph[node].args.clone().into_iter().map(|part| self.unchanged(part, span)).collect();
            return self.add(Op::And, parts, span);
        }
        let primed = self.graph.prime(node);
        self.add(Op::Equal, [primed, node], span)
    }

    /// Applies a definition.
    fn apply(&mut self, id: DefId, args: Vec<NodeId>, caller: &Env, span: Span) -> NodeId {
        let def = &self.module.defs[id];
        if def.builtin.as_deref() == Some(SUBSTITUTED_VARIABLE) {
            return self.substituted.get(&id).copied().map_or(args[0], |it| self.add(Op::Read(it), [], span));
        }
        if let Some(node) = def.builtin.as_ref().and_then(|name| self.builtin(name, &args, caller, span)) {
            return node;
        }
        if self.open.contains(&id) || def.recursive {
            return self.call(id, args, caller, span);
        }
        if self.graph.nodes.len() > MAX_NODES {
            return self.fail(ErrorKind::Unsupported, "the definitions are too large to expand", span);
        }
        let mut env = self.callee_env(id, &args, caller, span);
        let mut key = args;
        if self.footprint(id).is_random {
            key.extend(&env.salt);
        }
        // A copy from a standard module has the location of its call, so it is not shared between calls.
        let is_shared = env.call_site.is_none() || caller.call_site.is_some();
        if let Some(node) = self.inlined.get(&(id, key.clone())).filter(|_| is_shared) {
            return *node;
        }
        self.open.insert(id);
        let mut node = self.expr(&def.body, &mut env);
        let Node { inputs, is_lazy, is_infinite_function, .. } = &self.graph[node];
        let is_constant = def.owner.is_none() && def.params.is_empty() && def.body.level == Level::Constant;
        if is_constant
            && inputs.is_empty()
            && !is_lazy
            && !is_infinite_function
            && self.graph.only_prints(node)
        {
            node = self.primitive(Primitive::Once, [node], span);
        }
        self.open.pop();
        self.inlined.insert((id, key), node);
        node
    }

    /// As in TLC, each call of an operator draws anew, but a constant definition draws once, and a `LET` definition
    /// without parameters once for each value of the variables that are bound around it.
    fn callee_env(&mut self, id: DefId, args: &[NodeId], caller: &Env, span: Span) -> Env {
        let (module, def) = (self.module, &self.module.defs[id]);
        let locals = def.params.iter().copied().zip(args.iter().copied()).collect();
        let call_site = self.settings.standard_files.contains(&def.span.file).then_some(span);
        let mut env = Env { locals, call_site, is_constant: caller.is_constant, ..Env::default() };
        if def.owner.is_none() && args.is_empty() && def.body.level == Level::Constant {
            return Env { is_constant: true, ..env };
        }

        // A `LET` definition also has a parameter for each name that it captures.
        let own = Span { start: def.span.start.min(def.body.span.start), end: def.body.span.end, ..def.span };
        let contains = |outer: Span, inner: Span| {
            outer.file == inner.file && outer.start <= inner.start && inner.end <= outer.end
        };
        let is_call =
            def.owner.is_none() || def.params.iter().any(|it| contains(own, module.locals[*it].span));

        let (outer, inner) = caller.salt.split_at(caller.salt.len() - caller.scopes.len());
        env.salt = outer.to_vec();
        for (node, scope) in inner.iter().zip(&caller.scopes) {
            if is_call || contains(*scope, def.span) {
                env.salt.push(*node);
                env.scopes.push(if contains(*scope, def.span) { *scope } else { own });
            }
        }
        if is_call && self.footprint(id).is_random {
            env.salt.push(self.int(span.start.into(), span));
            env.scopes.push(own);
        }
        if def.owner.is_none() {
            env.scopes.clear();
        }
        env
    }
}
