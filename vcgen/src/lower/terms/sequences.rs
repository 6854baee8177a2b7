//! Sequences: their lengths, and the predicate that a function is a sequence.
//!
//! Every function on integers has a length and an is-sequence flag. For a variable or constant these are
//! separate symbols; for a function that is a first-order term (an *element*) they are functions of it, so
//! that equal functions agree on both. The axiom of [`Lowering::sequence_axiom`] is the definition: `f` is a
//! sequence if and only if `0 <= Len(f)` and `DOMAIN f = 1..Len(f)`. In a model of the module, `Len(f)` is
//! the `n` with `DOMAIN f = 1..n` if there is one, and an unspecified `CHOOSE` value otherwise.

use lang::sort::Sort;
use lang::typed::{Expr, ExprKind};

use super::{Lowering, Polarity, equal};
use crate::vc::Term;

fn at_most(low: Term, high: Term) -> Term {
    Term::Le(Box::new(low), Box::new(high))
}

/// `1 <= i /\ i <= n`
pub(super) fn in_range(argument: &[Term], high: Term) -> Term {
    let index = argument.first().cloned().unwrap_or(Term::Int(0));
    Term::And(vec![at_most(Term::Int(1), index.clone()), at_most(index, high)])
}

fn number(n_items: usize) -> Term {
    Term::Int(i128::try_from(n_items).unwrap_or_default())
}

/// The domain of a function literal, if it is `1..k`.
fn literal_domain(function: &Expr) -> Option<&Expr> {
    let ExprKind::Function(binder, _) = &function.kind else { return None };
    binder.domain.as_ref().filter(|domain| from_one(domain).is_some())
}

/// The `k` of `1..k`.
fn from_one(set: &Expr) -> Option<&Expr> {
    let ExprKind::Range(low, high) = &set.kind else { return None };
    matches!(low.kind, ExprKind::Int(1)).then_some(high)
}

/// Whether a function with the argument sort `from` can be a sequence.
pub(super) fn is_of_numbers(from: &Sort) -> bool {
    *from == Sort::Int
}

impl Lowering<'_> {
    /// The name of a variable or constant.
    fn declared_name(&self, function: &Expr) -> Option<String> {
        match &function.kind {
            ExprKind::Variable(id, at) => Some(self.variable_name(*id, *at)),
            ExprKind::Constant(id) => Some(self.program.module.constants[*id].name.clone()),
            _ => None,
        }
    }

    /// `Len(f)`.
    pub(super) fn length(&mut self, function: &Expr) -> Term {
        use ExprKind as K;
        match &function.kind {
            K::Sequence(items) => number(items.len()),
            K::Except(base, _, _) => self.length(base),
            K::If(condition, then, otherwise) => {
                let condition = self.formula(condition, Polarity::Both);
                let (then, otherwise) = (self.length(then), self.length(otherwise));
                Term::Ite(Box::new(condition), Box::new(then), Box::new(otherwise))
            }
            _ => {
                if let Some(length) = literal_domain(function).and_then(|domain| self.range_length(domain)) {
                    return length;
                }
                if let Some(name) = self.declared_name(function) {
                    let result = self.vc_sort(&Sort::Int);
                    return Term::App(self.symbol(format!("Len {name}"), Vec::new(), result), Vec::new());
                }
                let element = self.one(function);
                self.length_of(&function.sort, element)
            }
        }
    }

    /// The size of `1..k`.
    pub(super) fn range_length(&mut self, set: &Expr) -> Option<Term> {
        let high = self.one(from_one(set)?);
        let some = at_most(Term::Int(0), high.clone());
        Some(Term::Ite(Box::new(some), Box::new(high), Box::new(Term::Int(0))))
    }

    /// The length of an element.
    pub(super) fn length_of(&mut self, sort: &Sort, element: Term) -> Term {
        let name = format!("Len:{}", self.sort_name(sort));
        let (arg, result) = (self.vc_sort(sort), self.vc_sort(&Sort::Int));
        Term::App(self.symbol(name, vec![arg], result), vec![element])
    }

    /// `IsSequence(f)`.
    pub(super) fn is_sequence(&mut self, function: &Expr) -> Term {
        use ExprKind as K;
        match &function.kind {
            K::Sequence(_) => Term::Bool(true),
            K::Except(base, _, _) => self.is_sequence(base),
            K::If(condition, then, otherwise) => {
                let condition = self.formula(condition, Polarity::Both);
                let (then, otherwise) = (self.is_sequence(then), self.is_sequence(otherwise));
                Term::Ite(Box::new(condition), Box::new(then), Box::new(otherwise))
            }
            _ if literal_domain(function).is_some() => Term::Bool(true),
            _ => {
                if let Some(name) = self.declared_name(function) {
                    return self.declared_is_sequence(&name, function);
                }
                let element = self.one(function);
                self.is_sequence_of(&function.sort, element)
            }
        }
    }

    fn declared_is_sequence(&mut self, name: &str, function: &Expr) -> Term {
        let name = format!("sequence {name}");
        let is_new = !self.symbols.has(&name);
        let atom = self.predicate(&name, &[], Vec::new());
        if is_new {
            let Sort::Function(from, _) = &function.sort else { return Term::Bool(true) };
            let length = self.length(function);
            let vars = self.fresh_vars(from);
            let argument: Vec<Term> = vars.iter().map(|(id, _)| Term::Var(*id)).collect();
            let inside = self.in_domain(from, &argument, function);
            let contents = Self::quant(true, vars, equal(inside, in_range(&argument, length.clone())));
            self.axioms.push(Self::sequence_axiom(&name, atom.clone(), length, contents));
        }
        atom
    }

    /// Whether an element is a sequence.
    pub(super) fn is_sequence_of(&mut self, sort: &Sort, element: Term) -> Term {
        let name = format!("sequence:{}", self.sort_name(sort));
        let is_new = !self.symbols.has(&name);
        if is_new {
            let Sort::Function(from, to) = sort else { return Term::Bool(true) };
            let functions = self.fresh_vars(sort);
            let Some(function_var) = functions.first().map(|(id, _)| Term::Var(*id)) else {
                return Term::Bool(true);
            };
            let atom = self.predicate(&name, std::slice::from_ref(sort), vec![function_var.clone()]);
            let length = self.length_of(sort, function_var.clone());
            let vars = self.fresh_vars(from);
            let argument: Vec<Term> = vars.iter().map(|(id, _)| Term::Var(*id)).collect();
            let inside = self.in_domain_of(from, to, &argument, function_var);
            let contents = Self::quant(true, vars, equal(inside, in_range(&argument, length.clone())));
            let (label, axiom) = Self::sequence_axiom(&name, atom, length, contents);
            self.axioms.push((label, Self::quant(true, functions, axiom)));
        }
        self.predicate(&name, std::slice::from_ref(sort), vec![element])
    }

    /// The axiom that a function is a sequence if and only if its length is natural and its domain is
    /// `1..Len`.
    fn sequence_axiom(name: &str, atom: Term, length: Term, contents: Term) -> (String, Term) {
        let natural = at_most(Term::Int(0), length);
        (format!("background:{name}"), equal(atom, Term::And(vec![natural, contents])))
    }

    /// `x \in DOMAIN <<a, b>>`.
    pub(super) fn in_literal(argument: &[Term], n_items: usize) -> Term {
        in_range(argument, number(n_items))
    }

    /// The item of a sequence literal at an index in its domain; `None` if the literal is empty.
    pub(super) fn item(&mut self, argument: &[Term], items: &[Expr]) -> Option<Vec<Term>> {
        let index_term = argument.first()?;
        let (last, rest) = items.split_last()?;
        let mut chosen = self.term(last);
        for (position, item) in rest.iter().enumerate().rev() {
            let here = equal(index_term.clone(), number(position + 1));
            let value = self.term(item);
            chosen = Self::ite(&here, value, chosen);
        }
        Some(chosen)
    }

    /// The formula that two functions agree in length and in being sequences, which follows from their
    /// equality.
    pub(super) fn same_length(&mut self, left: &Expr, right: &Expr) -> Term {
        let lengths = equal(self.length(left), self.length(right));
        let sequences = equal(self.is_sequence(left), self.is_sequence(right));
        Term::And(vec![lengths, sequences])
    }

    /// The axiom for the length of a function that got a fresh symbol, if the expression `described`
    /// determines it.
    pub(super) fn named_length(&mut self, name_term: &Term, described: &Expr) -> Option<Term> {
        use ExprKind as K;
        let is_determined = match &described.kind {
            K::Variable(..) | K::Constant(_) | K::Sequence(_) | K::Except(..) => true,
            _ => literal_domain(described).is_some(),
        };
        if !is_determined {
            return None;
        }
        let length = self.length_of(&described.sort, name_term.clone());
        let is_sequence = self.is_sequence_of(&described.sort, name_term.clone());
        let lengths = equal(length, self.length(described));
        Some(Term::And(vec![lengths, equal(is_sequence, self.is_sequence(described))]))
    }
}
