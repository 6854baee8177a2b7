//! Infers the types of the variables from the text of a specification, by abstract interpretation of its branches.
//!
//! The types are proposals, so the rules may be optimistic: an operation is applied only to the variants for which it
//! is defined. A value that no rule covers has the unknown type, which affects only the components that receive it.

pub(crate) mod formulas;
mod guards;
pub(crate) mod places;
mod rules;
pub(crate) mod shape;

use std::collections::BTreeMap;

use indexmap::IndexMap;
use kernel::check::{Checker, Definition};
use kernel::term::{Op, Symbol, Term};
use kernel::{Case, CaseKind, Role};
use lang::typed::Time;

use self::shape::Type;
use crate::names::Names;
use crate::symbols::symbols;

/// The most terms that are visited in all. The types so far are proposed after that.
const MAX_VISITS: usize = 2_000_000;
/// A term of more nodes gets its type once for each branch, rather than under each condition around it.
const LARGE: u32 = 400;

/// The types of a specification.
#[derive(Clone, Default, PartialEq)]
pub(crate) struct Types {
    pub(crate) variables: BTreeMap<usize, Type>,
    /// For each recursive definition, the types of its parameters and of its result.
    pub(crate) signatures: BTreeMap<usize, (Vec<Type>, Type)>,
}

impl Types {
    /// Lists the recursive definitions of some terms, which have laws even if no variable gets their values.
    pub(crate) fn add_recursions<'t>(&mut self, terms: impl Iterator<Item = &'t Term>) {
        let recursive = terms.filter(|it| symbols(it).iter().any(|name| name.starts_with("recursive ")));
        for term in recursive.flat_map(Term::subterms) {
            if let Op::Symbol(Symbol::Recursive(index), _) = term.op {
                self.signatures.entry(index).or_default();
            }
        }
    }
}

/// The least types that all branches preserve.
pub(crate) fn infer(cases: &[Case], names: &Names, checker: &mut Checker<'_>) -> Types {
    let mut interpreter = Interpreter {
        names,
        types: Types::default(),
        scopes: Vec::new(),
        opened: IndexMap::new(),
        n_visits: 0,
    };
    let mut definitions = BTreeMap::new();

    loop {
        let before = interpreter.types.clone();
        for case in cases {
            interpreter.scoped(|it| it.take(case));
        }

        for (index, (arguments, _)) in interpreter.types.signatures.clone() {
            let result = match definitions.entry(index).or_insert_with(|| checker.unfolded(index)) {
                Ok(Definition { params, body, .. }) => interpreter.scoped(|it| {
                    params.iter().zip(arguments).for_each(|(param, argument)| it.bind(param, argument));
                    it.type_of(body)
                }),
                Err(_) => Type::unknown(),
            };
            let (_, known) = interpreter.types.signatures.entry(index).or_default();
            *known = known.widen(&result);
        }

        if interpreter.types == before || interpreter.n_visits > MAX_VISITS {
            return before;
        }
    }
}

struct Interpreter<'a> {
    names: &'a Names,
    types: Types,
    scopes: Vec<Scope>,
    /// The variable and the body of each binder.
    opened: IndexMap<Term, (Term, Term)>,
    n_visits: usize,
}

/// What is known under a binder or a condition.
#[derive(Default)]
struct Scope {
    /// The types of bound variables, and those that guards have narrowed.
    assumed: IndexMap<Term, Type>,
    computed: IndexMap<Term, Type>,
    /// In the outermost scope, the types of the large terms.
    large: IndexMap<Term, Type>,
}

impl Interpreter<'_> {
    /// Adds the values that a branch gives to the variables to their types.
    fn take(&mut self, case: &Case) {
        let mut guards = case.hypotheses.iter().filter(|it| it.role == Role::Premise);
        if case.kind == CaseKind::State || !guards.all(|guard| self.assume(&guard.formula, true)) {
            return;
        }

        self.types.add_recursions(case.hypotheses.iter().map(|it| &it.formula).chain(case.values.values()));

        let time = if case.kind == CaseKind::Init { Time::Now } else { Time::Next };
        let mut values: Vec<(Term, Type)> = self.scope().assumed.clone().into_iter().collect();
        values.extend(case.values.iter().map(|(variable, value)| (variable.clone(), self.type_of(value))));
        for (variable, value) in values {
            if let Op::Variable(index, at) = variable.op
                && at == time
                && !value.is_empty()
            {
                let known = self.types.variables.entry(index).or_default();
                *known = known.widen(&value);
            }
        }
    }

    fn type_of(&mut self, term: &Term) -> Type {
        let mut scopes = self.scopes.iter().rev();
        if let Some(known) = scopes
            .find_map(|it| it.assumed.get(term).or_else(|| it.computed.get(term)))
            .or_else(|| self.scopes[0].large.get(term))
        {
            return known.clone();
        }

        self.n_visits += 1;
        let result = if self.n_visits > MAX_VISITS { Type::unknown() } else { self.apply_rule(term) };
        let memo =
            if term.size > Some(LARGE) { &mut self.scopes[0].large } else { &mut self.scope().computed };
        memo.insert(term.clone(), result.clone());
        result
    }

    fn scope(&mut self) -> &mut Scope {
        self.scopes.last_mut().expect("each branch and definition has a scope")
    }

    fn scoped<T>(&mut self, run: impl FnOnce(&mut Self) -> T) -> T {
        self.scopes.push(Scope::default());
        let result = run(self);
        self.scopes.pop();
        result
    }

    /// Gives a term a type for the rest of the scope.
    fn bind(&mut self, term: &Term, value: Type) {
        self.scope().computed.clear();
        self.scope().assumed.insert(term.clone(), value);
    }

    fn open(&mut self, binder: &Term) -> (Term, Term) {
        self.opened.entry(binder.clone()).or_insert_with(|| kernel::open_fresh(binder)).clone()
    }
}
