//! Passes terms without variables to Z3, and reads their values from its models.

use indexmap::{IndexMap, IndexSet};
use rustc_hash::FxBuildHasher;
use z3::ast::{Ast, Bool, Dynamic, Int};
use z3::{FuncDecl, Model};

use super::terms::{Arithmetic, Head, Sort, SymbolId, TermId, Terms};

/// The value of a term in one model: a number, 0 or 1 for a truth value, or the position of an uninterpreted value.
pub(super) type Value = i64;

/// Z3's versions of the terms and symbols so far.
pub(super) struct Translation {
    value_sort: z3::Sort,
    symbols: Vec<FuncDecl>,
    terms: Vec<Option<Dynamic>>,
}

impl Translation {
    pub(super) fn new(terms: &Terms) -> Self {
        let mut this =
            Self { value_sort: z3::Sort::uninterpreted("U".into()), symbols: Vec::new(), terms: Vec::new() };
        for (number, symbol) in (0_u32..).zip(&terms.symbols) {
            let domain: Vec<z3::Sort> = symbol.domain.iter().map(|it| this.sort(*it)).collect();
            let declared = FuncDecl::new(number, &Vec::from_iter(&domain), &this.sort(symbol.range));
            this.symbols.push(declared);
        }
        this
    }

    fn sort(&self, sort: Sort) -> z3::Sort {
        match sort {
            Sort::Bool => z3::Sort::bool(),
            Sort::Int => z3::Sort::int(),
            Sort::Value => self.value_sort.clone(),
        }
    }

    pub(super) fn formula(&mut self, terms: &Terms, formula: TermId) -> Result<Bool, String> {
        self.term(terms, formula)?.as_bool().ok_or_else(|| "a value is in the place of a formula".to_owned())
    }

    fn number(&mut self, terms: &Terms, number: TermId) -> Result<Int, String> {
        self.term(terms, number)?.as_int().ok_or_else(|| "an operand is no number".to_owned())
    }

    fn term(&mut self, terms: &Terms, term: TermId) -> Result<Dynamic, String> {
        self.terms.resize(terms.len(), None);
        if let Some(known) = &self.terms[term.0] {
            return Ok(known.clone());
        }
        let node = terms.node(term);
        let args = &node.args;
        let translated: Dynamic = match node.head {
            Head::Variable(_) => return Err("a variable is not bound".to_owned()),
            Head::Number(value) => {
                value.to_string().parse::<Int>().map_err(|()| "Z3 refuses a number")?.into()
            }
            Head::Symbol(symbol) => {
                if !args.iter().map(|arg| terms.sort(*arg)).eq(terms.symbols[symbol.0].domain.iter().copied())
                {
                    return Err("a symbol has arguments of other sorts".to_owned());
                }
                let args = args.iter().map(|arg| self.term(terms, *arg)).collect::<Result<Vec<_>, _>>()?;
                self.symbols[symbol.0].apply(&args.iter().map(|it| it as &dyn Ast).collect::<Vec<_>>())
            }
            Head::And | Head::Or => {
                let args = args.iter().map(|arg| self.formula(terms, *arg)).collect::<Result<Vec<_>, _>>()?;
                if node.head == Head::And { Bool::and(&args) } else { Bool::or(&args) }.into()
            }
            Head::Not => self.formula(terms, args[0])?.not().into(),
            Head::Equal => {
                let equation = self.term(terms, args[0])?.safe_eq(self.term(terms, args[1])?);
                equation.map_err(|_| "the sides of an equation have different sorts")?.into()
            }
            Head::If => {
                let yes = self.formula(terms, args[1])?;
                let no = self.formula(terms, args[2])?;
                self.formula(terms, args[0])?.ite(&yes, &no).into()
            }
            Head::Less => self.number(terms, args[0])?.lt(self.number(terms, args[1])?).into(),
            Head::LessEqual => self.number(terms, args[0])?.le(self.number(terms, args[1])?).into(),
            Head::Arithmetic(operator) => {
                let left = self.number(terms, args[0])?;
                let right = self.number(terms, args[1])?;
                match operator {
                    Arithmetic::Add => left + right,
                    Arithmetic::Subtract => left - right,
                    Arithmetic::Multiply => left * right,
                    Arithmetic::Divide => left.div(right),
                    Arithmetic::Remainder => left.modulo(right),
                }
                .into()
            }
        };
        self.terms[term.0] = Some(translated.clone());
        Ok(translated)
    }
}

/// The values of terms in a model. No answer rests on them.
pub(super) struct Valuation<'a> {
    terms: &'a Terms,
    translation: &'a Translation,
    model: Model,
    known: Vec<Option<Value>>,
    /// The symbols that have been read. Z3 is several times slower to evaluate their applications one by one.
    functions: Vec<Option<Function>>,
    universe: IndexSet<Dynamic, FxBuildHasher>,
}

/// The interpretation of a symbol.
#[derive(Default)]
struct Function {
    entries: IndexMap<Vec<Value>, Value, FxBuildHasher>,
    otherwise: Value,
}

impl<'a> Valuation<'a> {
    pub(super) fn new(terms: &'a Terms, translation: &'a Translation, model: Model) -> Self {
        let functions = terms.symbols.iter().map(|_| None).collect();
        Self {
            terms,
            translation,
            model,
            known: vec![None; terms.len()],
            functions,
            universe: IndexSet::default(),
        }
    }

    pub(super) fn of(&mut self, term: TermId) -> Value {
        if let Some(value) = self.known[term.0] {
            return value;
        }
        let node = self.terms.node(term);
        let args = &node.args;
        let value = match node.head {
            Head::Symbol(symbol) => {
                let arguments: Vec<Value> = args.iter().map(|arg| self.of(*arg)).collect();
                let function = self.functions[symbol.0].take().unwrap_or_else(|| self.function(symbol));
                let value = function.entries.get(&arguments).copied().unwrap_or(function.otherwise);
                self.functions[symbol.0] = Some(function);
                value
            }
            Head::Number(number) => Value::try_from(number).unwrap_or(Value::MAX),
            Head::And => args.iter().all(|arg| self.of(*arg) != 0).into(),
            Head::Or => args.iter().any(|arg| self.of(*arg) != 0).into(),
            Head::Not => (self.of(args[0]) == 0).into(),
            Head::If => {
                let branch = if self.of(args[0]) == 0 { args[2] } else { args[1] };
                self.of(branch)
            }
            Head::Variable(_) => Value::MAX,
            head @ (Head::Equal | Head::Less | Head::LessEqual | Head::Arithmetic(_)) => {
                compute(head, self.of(args[0]), self.of(args[1])).unwrap_or(Value::MAX)
            }
        };
        self.known[term.0] = Some(value);
        value
    }

    fn function(&mut self, symbol: SymbolId) -> Function {
        let declared = &self.translation.symbols[symbol.0];
        let signature = &self.terms.symbols[symbol.0];
        let mut function = Function::default();
        if signature.domain.is_empty() {
            let value = self.model.eval(&declared.apply(&[]), true);
            function.otherwise = value.map_or(0, |it| self.value(it, signature.range));
        } else if let Some(interpretation) = self.model.get_func_interp(declared) {
            for entry in interpretation.get_entries() {
                let arguments = entry.get_args().into_iter().zip(&signature.domain);
                let arguments = arguments.map(|(it, sort)| self.value(it, *sort)).collect();
                function.entries.insert(arguments, self.value(entry.get_value(), signature.range));
            }
            function.otherwise = interpretation.get_else().map_or(0, |it| self.value(it, signature.range));
        }
        function
    }

    fn value(&mut self, constant: Dynamic, sort: Sort) -> Value {
        let value = match sort {
            Sort::Bool => constant.as_bool().and_then(|it| it.as_bool()).map(Value::from),
            Sort::Int => constant.as_int().and_then(|it| it.as_i64()),
            Sort::Value => self.universe.insert_full(constant).0.try_into().ok(),
        };
        value.unwrap_or(Value::MAX)
    }
}

/// The value of a comparison or an arithmetic operation, unless it overflows or divides by zero.
pub(super) fn compute(head: Head, left: Value, right: Value) -> Option<Value> {
    match head {
        Head::Equal => Some((left == right).into()),
        Head::Less => Some((left < right).into()),
        Head::LessEqual => Some((left <= right).into()),
        Head::Arithmetic(Arithmetic::Add) => left.checked_add(right),
        Head::Arithmetic(Arithmetic::Subtract) => left.checked_sub(right),
        Head::Arithmetic(Arithmetic::Multiply) => left.checked_mul(right),
        Head::Arithmetic(Arithmetic::Divide) => left.checked_div_euclid(right),
        Head::Arithmetic(Arithmetic::Remainder) => left.checked_rem_euclid(right),
        Head::Variable(_)
        | Head::Number(_)
        | Head::Symbol(_)
        | Head::And
        | Head::Or
        | Head::Not
        | Head::If => None,
    }
}
