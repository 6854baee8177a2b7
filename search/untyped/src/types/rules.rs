//! The type of a term, from the types of its operands.

use kernel::last_index;
use kernel::term::{Op, SetOp, Symbol, Term};
use lang::typed::Time;

use super::Interpreter;
use super::shape::{Type, Variant};

/// A sequence of a known length up to this one keeps a type for each position.
const MAX_TUPLE: i128 = 6;
/// The longest text of a constant set that is derived from another.
const MAX_TEXT: usize = 120;

impl Interpreter<'_> {
    pub(super) fn apply_rule(&mut self, term: &Term) -> Type {
        let args = &term.args;
        let is_constructed =
            matches!(term.op, Op::Set(_) | Op::Record(_) | Op::Function | Op::Except | Op::Int(_));
        if term.is_formula() {
            return Type::boolean();
        }
        if let Some(text) = self.names.constant(term).filter(|_| !is_constructed) {
            return Type::scalar(Variant::Atom(text));
        }

        match &term.op {
            Op::Int(value) => Type::scalar(Variant::Number(*value)),
            Op::Variable(index, Time::Now) => self.types.variables.get(index).cloned().unwrap_or_default(),
            Op::Symbol(Symbol::Recursive(index), _) => self.call(*index, args),
            Op::If => self.type_if(&args[0], true, &args[1]).join(&self.type_if(&args[0], false, &args[2])),
            Op::Choose => self.selected(args),
            Op::Function => self.function(&args[0], &args[1]),
            Op::Record(keys) => record(keys, args.iter().map(|it| self.type_of(it)).collect()),
            Op::Apply => self.application(&args[0], &args[1]),
            Op::Except => self.update(args),
            Op::Domain => Type::new(Variant::Set, vec![self.type_of(&args[0]).keys()]),
            Op::Len => match self.type_of(&args[0]).only_variant() {
                Some(Variant::Tuple(length)) => Type::scalar(Variant::Number(*length as i128)),
                _ if self.type_of(&args[0]).is_empty() => Type::default(),
                _ => Type::integer(Some(0)),
            },
            Op::Cardinality => Type::integer(Some(0)),
            Op::Arithmetic(name) => arithmetic(name, &self.type_of(&args[0]), &self.type_of(&args[1])),
            Op::Set(kind) => Type::new(Variant::Set, vec![self.constructed_members(term, kind)]),
            _ => Type::unknown(),
        }
    }

    /// The type of the members of a set.
    pub(super) fn members(&mut self, set: &Term) -> Type {
        members(&self.type_of(set))
    }

    fn constructed_members(&mut self, set: &Term, kind: &SetOp) -> Type {
        let args = &set.args;
        match kind {
            SetOp::Empty => Type::default(),
            SetOp::Singleton => self.type_of(&args[0]),
            SetOp::Union => self.members(&args[0]).join(&self.members(&args[1])),
            SetOp::Intersection => self.members(&args[0]),
            SetOp::Difference => {
                let removed = self.listed(&args[1]);
                self.members(&args[0]).filter(|it| !removed.contains(it))
            }
            SetOp::Filter => self.selected(args),
            SetOp::Image => {
                let domain = self.members(&args[0]);
                self.body(&args[1], domain)
            }
            SetOp::BigUnion => members(&self.members(&args[0])),
            SetOp::Powerset => Type::new(Variant::Set, vec![self.members(&args[0])]),
            SetOp::Sequences => Type::new(Variant::Sequence, vec![self.members(&args[0])]),
            SetOp::Nat => Type::integer(Some(0)),
            SetOp::Int => Type::integer(None),
            SetOp::Strings => Type::scalar(Variant::Member("STRING".to_owned())),
            SetOp::Range => match (self.names.constant(set), self.type_of(&args[0]).least()) {
                (Some(text), Some(0..)) => Type::scalar(Variant::Range(text)),
                (Some(text), _) => Type::scalar(Variant::Member(text)),
                (None, least) => Type::integer(least),
            },
            SetOp::Functions => {
                let values = self.members(&args[1]);
                self.function_on(&args[0], values)
            }
            SetOp::Records(keys) => record(keys, args.iter().map(|it| self.members(it)).collect()),
        }
    }

    /// The constants that are certainly in a set, because it lists them.
    pub(super) fn listed(&mut self, set: &Term) -> Vec<Variant> {
        match set.op {
            Op::Set(SetOp::Union) => set.args.iter().flat_map(|it| self.listed(it)).collect(),
            Op::Set(SetOp::Singleton) => self.constant(&set.args[0]).into_iter().collect(),
            _ => Vec::new(),
        }
    }

    /// The variant whose only value is this term.
    pub(super) fn constant(&mut self, term: &Term) -> Option<Variant> {
        let value = self.type_of(term);
        value.only_variant().filter(|it| it.value().is_some() || **it == Variant::Tuple(0)).cloned()
    }

    /// The type of a term where a condition has this truth value.
    fn type_if(&mut self, condition: &Term, truth: bool, term: &Term) -> Type {
        self.scoped(|it| if it.assume(condition, truth) { it.type_of(term) } else { Type::default() })
    }

    /// The type of the members of a domain that satisfy a predicate.
    fn selected(&mut self, args: &[Term]) -> Type {
        let (domain, (variable, predicate)) = (self.members(&args[0]), self.open(&args[1]));
        self.scoped(|it| {
            it.bind(&variable, domain);
            it.type_if(&predicate, true, &variable)
        })
    }

    fn body(&mut self, binder: &Term, argument: Type) -> Type {
        if argument.is_empty() {
            return argument;
        }
        let (variable, body) = self.open(binder);
        self.scoped(|it| {
            it.bind(&variable, argument);
            it.type_of(&body)
        })
    }

    fn call(&mut self, index: usize, args: &[Term]) -> Type {
        let arguments: Vec<Type> = args.iter().map(|it| self.type_of(it)).collect();
        let (params, result) = self.types.signatures.entry(index).or_default();

        params.resize(args.len(), Type::default());
        params.iter_mut().zip(&arguments).for_each(|(param, argument)| *param = param.widen(argument));
        result.clone()
    }

    fn function(&mut self, domain: &Term, binder: &Term) -> Type {
        let length =
            last_index(domain).filter(|_| self.names.constant(domain).is_none()).map(|it| self.type_of(it));
        if length.as_ref().is_some_and(Type::is_empty) {
            return Type::default();
        }
        if let Some(length @ ..=MAX_TUPLE) = length.and_then(|it| it.exact_number()) {
            let items: Vec<Type> =
                (1..=length).map(|at| self.body(binder, Type::scalar(Variant::Number(at)))).collect();
            return product(Variant::Tuple(items.len()), items);
        }

        let keys = self.members(domain);
        let values = self.body(binder, keys);
        self.function_on(domain, values)
    }

    fn function_on(&mut self, domain: &Term, values: Type) -> Type {
        let like = if domain.op == Op::Domain { self.type_of(&domain.args[0]) } else { Type::default() };
        match (self.names.constant(domain), like.only_variant()) {
            _ if domain.op == Op::Set(SetOp::Empty) => Type::scalar(Variant::Tuple(0)),
            (Some(text), _) => Type::new(Variant::Function(text), vec![values]),
            (_, Some(same @ (Variant::Function(_) | Variant::Sequence))) => {
                Type::new(same.clone(), vec![values])
            }
            (_, Some(Variant::Tuple(length))) => Type::new(Variant::Tuple(*length), vec![values; *length]),
            _ if last_index(domain).is_some() => Type::new(Variant::Sequence, vec![values]),
            _ => Type::new(Variant::Map, vec![self.members(domain), values]),
        }
    }

    fn application(&mut self, function: &Term, argument: &Term) -> Type {
        let (functions, key) = (self.type_of(function), self.type_of(argument));
        let (literal, x) = (self.names.constant(argument), self.names.bound(0));
        let is_constant = !functions.variants().keys().any(Variant::is_function);

        functions.flat_map(|variant, components| match (variant, &literal) {
            (Variant::Unknown, _) => Type::unknown(),
            (Variant::Atom(_), _) if self.names.constant(function).is_none() => Type::default(),
            (Variant::Atom(f), _) => derived_member(format!(r"{{{f}[{x}] : {x} \in DOMAIN {f}}}")),
            (Variant::Member(set), Some(key)) if is_constant => {
                derived_member(format!(r"{{{x}[{key}] : {x} \in {set}}}"))
            }
            (Variant::Member(_), None) if is_constant => Type::unknown(),
            _ => positions(variant, &key).into_iter().map(|at| components[at].clone()).collect(),
        })
    }

    fn update(&mut self, args: &[Term]) -> Type {
        let [functions, key, value] = [0, 1, 2].map(|at| self.type_of(&args[at]));
        functions.flat_map(|variant, components| match variant {
            _ if value.is_empty() => Type::default(),
            Variant::Unknown | Variant::Member(_) => Type::unknown(),
            _ if variant.is_function() => {
                let mut components = components.to_vec();
                for at in positions(variant, &key) {
                    components[at] = components[at].join(&value);
                }
                Type::new(variant.clone(), components)
            }
            _ => Type::default(),
        })
    }
}

/// The components of a variant that a key of this type may select.
pub(super) fn positions(variant: &Variant, key: &Type) -> Vec<usize> {
    let is_literal = |it: &Variant| matches!(it, Variant::Number(_)) || it.is_string();
    let may_be = |wanted: Variant| key.variants().keys().any(|it| *it == wanted || !is_literal(it));
    match variant {
        Variant::Sequence | Variant::Function(_) => vec![0],
        Variant::Map => vec![1],
        Variant::Tuple(length) => {
            (0..*length).filter(|at| may_be(Variant::Number(*at as i128 + 1))).collect()
        }
        Variant::Record(fields) => {
            (0..fields.len()).filter(|at| may_be(Variant::Atom(format!("{:?}", fields[*at])))).collect()
        }
        _ => Vec::new(),
    }
}

fn members(sets: &Type) -> Type {
    sets.flat_map(|variant, components| match variant {
        Variant::Set => components[0].clone(),
        Variant::Atom(set) if !variant.is_string() => Type::scalar(Variant::Member(set.clone())),
        Variant::Member(family) => derived_member(format!("(UNION {family})")),
        Variant::Unknown => Type::unknown(),
        _ => Type::default(),
    })
}

fn derived_member(set: String) -> Type {
    if set.len() > MAX_TEXT { Type::unknown() } else { Type::scalar(Variant::Member(set)) }
}

fn record(keys: &[Term], components: Vec<Type>) -> Type {
    let fields: Vec<String> = keys
        .iter()
        .filter_map(|it| if let Op::Str(name) = &it.op { Some(name.to_string()) } else { None })
        .collect();
    product(if fields.is_empty() { Variant::Tuple(keys.len()) } else { Variant::Record(fields) }, components)
}

/// A tuple or a record, which has no value if a component has none.
pub(super) fn product(variant: Variant, components: Vec<Type>) -> Type {
    if components.iter().any(Type::is_empty) { Type::default() } else { Type::new(variant, components) }
}

fn arithmetic(name: &str, left: &Type, right: &Type) -> Type {
    if left.is_empty() || right.is_empty() {
        return Type::default();
    }
    let least = left.least().zip(right.least());
    match (name, left.exact_number(), right.exact_number()) {
        ("+", Some(a), Some(b)) => Type::scalar(Variant::Number(a.saturating_add(b))),
        ("-", Some(a), Some(b)) => Type::scalar(Variant::Number(a.saturating_sub(b))),
        // As in `1 - turn`.
        ("-", Some(_), _) if right.variants().keys().all(|it| matches!(it, Variant::Number(_))) => {
            right.flat_map(|number, _| arithmetic(name, left, &Type::scalar(number.clone())))
        }
        ("+", ..) => Type::integer(least.map(|(a, b)| a.saturating_add(b))),
        ("-", _, amount) => Type::integer(left.least().zip(amount).map(|(a, b)| a.saturating_sub(b))),
        ("mod", ..) => Type::integer(Some(0)),
        _ => Type::integer(least.map(|(a, b)| a.min(b).min(0))),
    }
}
