//! Reads a script as formulas without quantifiers.
//!
//! A universal quantifier becomes a predicate of its *parameters*, the largest values in it that do not mention its
//! variables. An existential one gets a Skolem function of its parameters for each variable. Quantifiers that differ only
//! in their parameters share these symbols, so equal parameters give the same atom and the same witness.
//!
//! Sound: interpret each predicate as its quantifier, and each Skolem function as a choice of a witness. Each formula then
//! has the truth value of its text.

use std::collections::BTreeMap;

use indexmap::{IndexMap, IndexSet};

use super::syntax::{Syntax, parse};
use super::terms::{Arithmetic, Head, Node, Quantifier, Sort, Symbol, SymbolId, TermId, Terms};

/// A script without quantifiers.
pub(super) struct Problem {
    pub(super) terms: Terms,
    pub(super) assertions: Vec<TermId>,
    /// The declared symbols.
    pub(super) names: BTreeMap<String, SymbolId>,
}

/// Reads the declarations, definitions and assertions of a script. Whatever else it has is an error.
pub(super) fn read(text: &str) -> Result<Problem, String> {
    let commands = parse(text)?;
    let mut reader = Reader::default();
    let mut assertions = Vec::new();
    for command in &commands {
        match command.list()? {
            [Syntax::Atom("declare-sort"), Syntax::Atom("U"), Syntax::Atom("0")] => {}
            [Syntax::Atom("declare-const"), name, range] => reader.declare(name, &[], range)?,
            [Syntax::Atom("declare-fun"), name, domain, range] => {
                reader.declare(name, domain.list()?, range)?;
            }
            [Syntax::Atom("define-fun"), name, parameters, _, body] => {
                let parameters = parameters.list()?.iter().map(|it| Ok(sorted_name(it)?.0));
                let parameters = parameters.collect::<Result<_, String>>()?;
                reader.definitions.insert(name.atom()?, Definition { parameters, body });
            }
            [Syntax::Atom("assert"), formula] => assertions.push(reader.term(formula)?),
            _ => return Err("a command is not supported".to_owned()),
        }
    }
    Ok(Problem { terms: reader.terms, assertions, names: reader.names })
}

#[derive(Clone)]
struct Definition<'a> {
    parameters: Vec<&'a str>,
    body: &'a Syntax<'a>,
}

#[derive(Default)]
struct Reader<'a> {
    terms: Terms,
    names: BTreeMap<String, SymbolId>,
    definitions: BTreeMap<&'a str, Definition<'a>>,
    /// The variables and the parameters of a definition that are visible, the innermost last.
    scope: Vec<(&'a str, TermId)>,
    /// The number of variables so far. Each quantifier gets new ones.
    n_variables: usize,
    /// The predicate of each universal quantifier.
    predicates: IndexMap<Quantifier, SymbolId>,
    /// The Skolem functions of each existential quantifier.
    witnesses: IndexMap<Quantifier, Vec<SymbolId>>,
}

impl<'a> Reader<'a> {
    fn declare(
        &mut self,
        name: &Syntax<'_>,
        domain: &[Syntax<'_>],
        range: &Syntax<'_>,
    ) -> Result<(), String> {
        let domain = domain.iter().map(sort).collect::<Result<_, _>>()?;
        let symbol = self.terms.declare(Symbol { domain, range: sort(range)?, quantifier: None });
        match self.names.insert(name.atom()?.to_owned(), symbol) {
            Some(_) => Err(format!("`{}` is declared twice", name.atom()?)),
            None => Ok(()),
        }
    }

    fn term(&mut self, syntax: &'a Syntax<'a>) -> Result<TermId, String> {
        let items = match syntax {
            Syntax::Atom(name) => return self.application(name, Vec::new()),
            Syntax::List(items) => items,
        };
        match &items[..] {
            [Syntax::Atom("forall"), variables, body] => self.universal(variables, body),
            [Syntax::Atom("exists"), variables, body] => self.existential(variables, body),
            [Syntax::Atom(name), args @ ..] => {
                let args = args.iter().map(|arg| self.term(arg)).collect::<Result<_, _>>()?;
                self.application(name, args)
            }
            _ => Err("a term has no operator".to_owned()),
        }
    }

    fn application(&mut self, name: &str, mut args: Vec<TermId>) -> Result<TermId, String> {
        if let Some((_, value)) = self.scope.iter().rfind(|(bound, _)| *bound == name && args.is_empty()) {
            return Ok(*value);
        }
        if let Some(Definition { parameters, body }) = self.definitions.get(name).cloned()
            && parameters.len() == args.len()
        {
            let outer = std::mem::replace(&mut self.scope, parameters.into_iter().zip(args).collect());
            let body = self.term(body);
            self.scope = outer;
            return body;
        }

        let head = match (name, args.len()) {
            ("and", _) | ("true", 0) => Head::And,
            ("or", _) | ("false", 0) => Head::Or,
            ("not", 1) => Head::Not,
            ("=>", 2) => {
                args[0] = self.terms.make(Head::Not, vec![args[0]]);
                Head::Or
            }
            ("=", 2) => Head::Equal,
            ("ite", 3) => Head::If,
            ("<", 2) => Head::Less,
            ("<=", 2) => Head::LessEqual,
            ("+", 2) => Head::Arithmetic(Arithmetic::Add),
            ("-", 1) => {
                args.insert(0, self.terms.make(Head::Number(0), Vec::new()));
                Head::Arithmetic(Arithmetic::Subtract)
            }
            ("-", 2) => Head::Arithmetic(Arithmetic::Subtract),
            ("*", 2) => Head::Arithmetic(Arithmetic::Multiply),
            ("div", 2) => Head::Arithmetic(Arithmetic::Divide),
            ("mod", 2) => Head::Arithmetic(Arithmetic::Remainder),
            _ => match (self.names.get(name), name.parse()) {
                (Some(symbol), _) => Head::Symbol(*symbol),
                (None, Ok(number)) => Head::Number(number),
                (None, Err(_)) => return Err(format!("`{name}` is unknown")),
            },
        };
        if matches!(head, Head::And | Head::Or) {
            args = args.into_iter().flat_map(|arg| self.operands(head, arg)).collect();
        }
        Ok(self.terms.make(head, args))
    }

    /// The operands of a term, read as a conjunction or a disjunction.
    fn operands(&self, junction: Head, term: TermId) -> Vec<TermId> {
        let node = self.terms.node(term);
        if node.head == junction { node.args.clone() } else { vec![term] }
    }

    fn universal(&mut self, variables: &'a Syntax<'a>, body: &'a Syntax<'a>) -> Result<TermId, String> {
        let (quantifier, parameters) = self.quantifier(variables, body)?;
        let predicate = *self.predicates.entry(quantifier).or_insert_with_key(|quantifier| {
            let domain = vec![Sort::Value; parameters.len()];
            self.terms.declare(Symbol { domain, range: Sort::Bool, quantifier: Some(quantifier.clone()) })
        });
        Ok(self.terms.make(Head::Symbol(predicate), parameters))
    }

    fn existential(&mut self, variables: &'a Syntax<'a>, body: &'a Syntax<'a>) -> Result<TermId, String> {
        let (quantifier, parameters) = self.quantifier(variables, body)?;
        let body = quantifier.body;
        let functions = self.witnesses.entry(quantifier).or_insert_with_key(|quantifier| {
            let function = || Symbol {
                domain: vec![Sort::Value; parameters.len()],
                range: Sort::Value,
                quantifier: None,
            };
            (0..quantifier.n_bound).map(|_| self.terms.declare(function())).collect()
        });
        let mut values = parameters.clone();
        values.extend(functions.iter().map(|it| self.terms.make(Head::Symbol(*it), parameters.clone())));
        Ok(self.terms.substitute(body, &values))
    }

    /// A quantifier of either kind, and the values of its parameters.
    fn quantifier(
        &mut self,
        variables: &'a Syntax<'a>,
        body: &'a Syntax<'a>,
    ) -> Result<(Quantifier, Vec<TermId>), String> {
        let n_outer = self.scope.len();
        let mut bound = Vec::new();
        for variable in variables.list()? {
            let (name, Sort::Value) = sorted_name(variable)? else {
                return Err("a variable is not of the uninterpreted sort".to_owned());
            };
            bound.push(self.terms.make(Head::Variable(self.n_variables), Vec::new()));
            self.scope.push((name, bound[bound.len() - 1]));
            self.n_variables += 1;
        }

        let (body, attributes) = match body.list() {
            Ok([Syntax::Atom("!"), body, attributes @ ..]) => (body, attributes),
            _ => (body, &[][..]),
        };
        let body = self.term(body)?;
        let mut triggers: Vec<Vec<TermId>> = Vec::new();
        let mut weight = 1;
        for attribute in attributes.chunks(2) {
            match attribute {
                [Syntax::Atom(":pattern"), terms] => {
                    triggers.push(terms.list()?.iter().map(|it| self.term(it)).collect::<Result<_, _>>()?);
                }
                [Syntax::Atom(":weight"), number] => {
                    weight = number.atom()?.parse().map_err(|_| "a weight is no number")?;
                }
                _ => return Err("an attribute is not supported".to_owned()),
            }
        }
        self.scope.truncate(n_outer);

        let mut lifter = Lifter { terms: &mut self.terms, bound: &bound, parameters: IndexSet::new() };
        for term in [body].iter().chain(triggers.iter().flatten()) {
            lifter.collect(*term);
        }
        let body = lifter.lifted(body);
        for term in triggers.iter_mut().flatten() {
            *term = lifter.lifted(*term);
        }
        let parameters = Vec::from_iter(lifter.parameters);
        Ok((
            Quantifier { n_parameters: parameters.len(), n_bound: bound.len(), body, triggers, weight },
            parameters,
        ))
    }
}

/// Replaces the parameters and the variables of one quantifier with variables that are numbered from zero.
struct Lifter<'a> {
    terms: &'a mut Terms,
    bound: &'a [TermId],
    parameters: IndexSet<TermId>,
}

impl Lifter<'_> {
    /// Collects the parameters of a term. Every variable of an outer quantifier is in one.
    fn collect(&mut self, term: TermId) {
        if self.terms.sort(term) == Sort::Value && !self.depends(term) {
            self.parameters.insert(term);
        } else {
            self.terms.node(term).args.clone().into_iter().for_each(|arg| self.collect(arg));
        }
    }

    fn depends(&self, term: TermId) -> bool {
        self.bound.contains(&term) || self.terms.node(term).args.iter().any(|arg| self.depends(*arg))
    }

    fn lifted(&mut self, term: TermId) -> TermId {
        let of_bound = || Some(self.parameters.len() + self.bound.iter().position(|it| *it == term)?);
        if let Some(number) = self.parameters.get_index_of(&term).or_else(of_bound) {
            return self.terms.make(Head::Variable(number), Vec::new());
        }
        let Node { head, args } = self.terms.node(term).clone();
        let args = args.into_iter().map(|arg| self.lifted(arg)).collect();
        self.terms.make(head, args)
    }
}

fn sorted_name<'a>(pair: &Syntax<'a>) -> Result<(&'a str, Sort), String> {
    let [name, of] = pair.list()? else { return Err("a variable has no sort".to_owned()) };
    Ok((name.atom()?, sort(of)?))
}

fn sort(name: &Syntax<'_>) -> Result<Sort, String> {
    match name.atom()? {
        "Bool" => Ok(Sort::Bool),
        "Int" => Ok(Sort::Int),
        "U" => Ok(Sort::Value),
        other => Err(format!("the sort `{other}` is unknown")),
    }
}
