//! The syntax tree of SMT queries: first-order formulas in negation normal form, with the equivalences that
//! simplify them.

use std::collections::BTreeSet;
use std::rc::Rc;

use crate::term::Term;

/// A term or formula of SMT-LIB.
#[derive(Clone, Debug, PartialEq, Eq, Hash)]
pub enum Smt {
    /// A variable of sort `U`, named by the nesting depth of its quantifier.
    Var(u32),
    Number(i128),
    /// An operator of SMT-LIB or of `prelude.smt2`.
    Builtin(&'static str, Rc<[Smt]>),
    /// An uninterpreted symbol with arguments of sort `U`. The term identifies it and says whether it is a
    /// predicate.
    Symbol(Term, Rc<[Smt]>),
    Forall(Vec<u32>, Rc<Smt>),
    Exists(Vec<u32>, Rc<Smt>),
}

/// The pseudo-operator that annotates a formula, its first operand, with a trigger (instantiation pattern).
pub const TRIGGER: &str = "trigger";

impl Smt {
    pub fn builtin(name: &'static str, args: impl IntoIterator<Item = Self>) -> Self {
        Self::Builtin(name, args.into_iter().collect())
    }

    /// The atom, or its negation.
    #[must_use]
    pub fn signed(self, is_positive: bool) -> Self {
        if is_positive { self } else { Self::builtin("not", [self]) }
    }

    /// A flat conjunction or disjunction. Without operands these are `true` and `false`.
    pub(crate) fn junction(is_and: bool, items: impl IntoIterator<Item = Self>) -> Self {
        let (name, dual) = if is_and { ("and", "or") } else { ("or", "and") };
        let mut flat: Vec<Self> = Vec::new();
        for item in items {
            if item.operands(dual).is_empty() {
                return item;
            }
            flat.extend(item.operands(name).iter().cloned());
        }
        if flat.len() == 1 { flat.remove(0) } else { Self::builtin(name, flat) }
    }

    /// The operands of this formula, read as a conjunction (`and`) or as a disjunction (`or`).
    pub fn operands(&self, junction: &str) -> &[Self] {
        match self {
            Self::Builtin(name, args) if *name == junction => args,
            _ => std::slice::from_ref(self),
        }
    }

    /// `\A x : unless \/ body`. Directly nested quantifiers are merged, so that one trigger can cover them.
    pub(crate) fn forall(x: u32, unless: &Self, body: &Self) -> Self {
        let conjuncts = body.operands("and");
        let splits =
            unless.operands("or").is_empty() || conjuncts.iter().any(|it| matches!(it, Self::Forall(..)));
        if conjuncts.len() > 1 && splits {
            return Self::junction(true, conjuncts.iter().map(|conjunct| Self::forall(x, unless, conjunct)));
        }
        // `unless` is outside the inner quantifier, so it does not mention the inner variables.
        let (inner, body) =
            if let Self::Forall(inner, body) = body { (&inner[..], &**body) } else { (&[][..], body) };
        let body = Self::junction(false, [unless.clone(), body.clone()]);
        Self::quantified(Self::Forall, &[&[x], inner].concat(), body)
    }

    /// A quantifier over those of the variables that the body mentions. `U` is not empty.
    pub(crate) fn quantified(kind: fn(Vec<u32>, Rc<Self>) -> Self, variables: &[u32], body: Self) -> Self {
        let free = body.free_variables();
        let variables: Vec<u32> = variables.iter().copied().filter(|it| free.contains(it)).collect();
        if variables.is_empty() { body } else { kind(variables, Rc::new(body)) }
    }

    pub fn children(&self) -> &[Self] {
        match self {
            Self::Var(_) | Self::Number(_) => &[],
            Self::Builtin(_, args) | Self::Symbol(_, args) => args,
            Self::Forall(_, body) | Self::Exists(_, body) => std::slice::from_ref(body),
        }
    }

    pub fn free_variables(&self) -> BTreeSet<u32> {
        let mut free: BTreeSet<u32> = self.children().iter().flat_map(Self::free_variables).collect();
        match self {
            Self::Var(x) => free.extend([*x]),
            Self::Forall(bound, _) | Self::Exists(bound, _) => free.retain(|x| !bound.contains(x)),
            _ => {}
        }
        free
    }

    /// Replaces the variable `x` by `value`, or fails if a quantifier would capture a variable of `value`.
    fn substitute(&self, x: u32, value: &Self) -> Option<Self> {
        let all =
            |args: &[Self]| args.iter().map(|arg| arg.substitute(x, value)).collect::<Option<Rc<[Self]>>>();
        Some(match self {
            Self::Var(y) if *y == x => value.clone(),
            Self::Var(_) | Self::Number(_) => self.clone(),
            Self::Builtin(name, args) => Self::Builtin(name, all(args)?),
            Self::Symbol(key, args) => Self::Symbol(key.clone(), all(args)?),
            Self::Forall(bound, _) | Self::Exists(bound, _) if bound.contains(&x) => self.clone(),
            Self::Forall(bound, _) | Self::Exists(bound, _)
                if value.free_variables().iter().any(|y| bound.contains(y)) =>
            {
                return None;
            }
            Self::Forall(bound, body) => Self::Forall(bound.clone(), Rc::new(body.substitute(x, value)?)),
            Self::Exists(bound, body) => Self::Exists(bound.clone(), Rc::new(body.substitute(x, value)?)),
        })
    }

    /// Rewrites `\A x : A \/ \A y : B` to `\A x, y : A \/ B`, for the last universal disjunct.
    pub(crate) fn prenex(variables: &[u32], body: &Self) -> Option<(Vec<u32>, Self)> {
        let mut disjuncts = body.operands("or").to_vec();
        let position = disjuncts.iter().rposition(|it| matches!(it, Self::Forall(..)))?;
        let Self::Forall(inner, inner_body) = disjuncts[position].clone() else { return None };
        let free = body.free_variables();
        if inner.iter().any(|y| free.contains(y) || variables.contains(y)) {
            return None;
        }
        disjuncts[position] = (*inner_body).clone();
        Some(([variables, &inner].concat(), Self::junction(false, disjuncts)))
    }

    /// The one-point rule: rewrites `\A x : x # t \/ P(x)` to `P(t)`, for one of the variables in `eligible`.
    pub(crate) fn one_point(variables: &[u32], eligible: &[u32], body: &Self) -> Option<(Vec<u32>, Self)> {
        let disjuncts = body.operands("or");
        disjuncts.iter().enumerate().find_map(|(position, disjunct)| {
            let Self::Builtin("differ" | "unequal", sides) = disjunct else { return None };
            [(&sides[0], &sides[1]), (&sides[1], &sides[0])].into_iter().find_map(|(side, value)| {
                let x = *eligible.iter().find(|x| *side == Self::Var(**x) && variables.contains(x))?;
                if value.free_variables().contains(&x) {
                    return None;
                }
                let rest = [&disjuncts[..position], &disjuncts[position + 1..]].concat();
                let body = Self::junction(false, rest).substitute(x, value)?;
                Some((variables.iter().copied().filter(|y| *y != x).collect(), body))
            })
        })
    }
}
