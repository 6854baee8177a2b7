//! Writes terms as TLA+, in the names of the module.

use indexmap::IndexMap;
use kernel::term::{Op, SetOp, Symbol, Term};

use crate::names::Names;

/// Writes terms whose free variables have been declared.
pub(crate) struct Writer<'a> {
    names: &'a Names,
    variables: IndexMap<Term, String>,
}

impl<'a> Writer<'a> {
    pub(crate) fn new(names: &'a Names) -> Self {
        Self { names, variables: IndexMap::new() }
    }

    /// Gives a variable the next name.
    pub(crate) fn declare(&mut self, variable: &Term) -> String {
        let name = self.names.bound(self.variables.len() + 1);
        self.variables.insert(variable.clone(), name.clone());
        name
    }

    /// The text of a term, which may need parentheses as an operand.
    pub(crate) fn bare(&mut self, term: &Term) -> Option<String> {
        self.operand(term).map(|it| bare(&it).to_owned())
    }

    /// The text of a term as an operand of any operator. One with a prime or a recursive call has none.
    pub(crate) fn operand(&mut self, term: &Term) -> Option<String> {
        let name = self.variables.get(term).or_else(|| self.names.of_terms.get(term));
        if let Some(text) = literal(term).or_else(|| name.cloned()) {
            return Some(text);
        }

        match (&term.op, &term.args[..]) {
            (Op::Call(_), [predicate, args @ ..]) => {
                self.operand(&args.iter().fold(predicate.clone(), |body, it| kernel::open(&body, it)))
            }
            (op, [domain, binder]) if matches!(binder.op, Op::Bind(_)) => self.binding(op, domain, binder),
            (Op::Not, [inner]) if matches!(inner.op, Op::Equal | Op::In) => {
                let operator = if inner.op == Op::Equal { "#" } else { r"\notin" };
                Some(format!(
                    "({} {operator} {})",
                    self.operand(&inner.args[0])?,
                    self.operand(&inner.args[1])?
                ))
            }
            (op, args) => {
                let args: Vec<String> = args.iter().map(|it| self.operand(it)).collect::<Option<_>>()?;
                operation(op, &args).or_else(|| construction(op, &args))
            }
        }
    }

    fn binding(&mut self, op: &Op, domain: &Term, binder: &Term) -> Option<String> {
        let (domain, (variable, body)) = (self.bare(domain)?, kernel::open_fresh(binder));
        let bound = format!(r"{} \in {domain}", self.declare(&variable));
        let body = self.operand(&body);
        self.variables.pop();

        let (operand, body) = (body.as_ref()?, bare(body.as_ref()?));
        Some(match op {
            Op::Forall => format!(r"(\A {bound} : {body})"),
            Op::Exists => format!(r"(\E {bound} : {body})"),
            Op::Choose => format!("(CHOOSE {bound} : {body})"),
            Op::Function => format!("[{bound} |-> {body}]"),
            Op::Set(SetOp::Filter) => format!("{{{bound} : {body}}}"),
            _ => format!("{{{operand} : {bound}}}"),
        })
    }
}

pub(crate) fn literal(term: &Term) -> Option<String> {
    Some(match &term.op {
        Op::Bool(value) => value.to_string().to_uppercase(),
        Op::Int(value @ ..0) => format!("({value})"),
        Op::Int(value) => value.to_string(),
        Op::Str(text) => format!("{text:?}"),
        _ => return None,
    })
}

/// An operation on sets, numbers or a given function.
pub(crate) fn operation(op: &Op, args: &[String]) -> Option<String> {
    let infix = |operator: &str| format!("({})", args.join(operator));
    Some(match op {
        Op::Set(SetOp::Empty | SetOp::Singleton) => format!("{{{}}}", args.concat()),
        Op::Set(SetOp::Nat) => "Nat".to_owned(),
        Op::Set(SetOp::Int) => "Int".to_owned(),
        Op::Set(SetOp::Strings) => "STRING".to_owned(),
        Op::Set(SetOp::Union) => infix(r" \cup "),
        Op::Set(SetOp::Intersection) => infix(r" \cap "),
        Op::Set(SetOp::Difference) => infix(r" \ "),
        Op::Set(SetOp::Range) => infix(".."),
        Op::Set(SetOp::Powerset) => format!("(SUBSET {})", args[0]),
        Op::Set(SetOp::BigUnion) => format!("(UNION {})", args[0]),
        Op::Set(SetOp::Records(keys)) if matches!(keys.first()?.op, Op::Int(_)) => infix(r" \X "),
        Op::Arithmetic(name @ ("+" | "-" | "*" | "^")) => infix(&format!(" {name} ")),
        Op::Domain => format!("(DOMAIN {})", args[0]),
        Op::Apply => format!("{}{}", args[0], selector(&args[1])),
        Op::Len => format!("Len({})", args[0]),
        Op::Cardinality => format!("Cardinality({})", args[0]),
        _ => return None,
    })
}

/// Any other formula or value.
fn construction(op: &Op, args: &[String]) -> Option<String> {
    let infix = |operator: &str| format!("({})", args.join(&format!(" {operator} ")));
    let fields = |keys: &[Term], separator: &str| {
        let field = |(key, value)| Some(format!("{} {separator} {value}", literal(key)?.trim_matches('"')));
        Some(format!("[{}]", keys.iter().zip(args).map(field).collect::<Option<Vec<_>>>()?.join(", ")))
    };
    Some(match op {
        Op::And | Op::Or if args.is_empty() => (*op == Op::And).to_string().to_uppercase(),
        Op::And => infix(r"/\"),
        Op::Or => infix(r"\/"),
        Op::Not => format!("(~{})", args[0]),
        Op::Label(_) => args[0].clone(),
        Op::Equal => infix("="),
        Op::In => infix(r"\in"),
        Op::Subset => infix(r"\subseteq"),
        Op::Less => infix("<"),
        Op::LessEqual => infix("=<"),
        Op::IsFinite => format!("IsFiniteSet({})", args[0]),
        Op::Arithmetic("div") => infix(r"\div"),
        Op::Arithmetic("mod") => infix("%"),
        Op::Symbol(Symbol::Constant(_), name) if !args.is_empty() => format!("{name}({})", args.join(", ")),
        Op::If => format!("(IF {} THEN {} ELSE {})", bare(&args[0]), bare(&args[1]), bare(&args[2])),
        Op::Except => format!("[{} EXCEPT !{} = {}]", args[0], selector(&args[1]), args[2]),
        Op::Record(keys) if keys.iter().all(|it| matches!(it.op, Op::Int(_))) => {
            format!("<<{}>>", args.join(", "))
        }
        Op::Record(keys) => fields(keys, "|->")?,
        Op::Set(SetOp::Records(keys)) => fields(keys, ":")?,
        Op::Set(SetOp::Functions) => format!("[{} -> {}]", args[0], args[1]),
        Op::Set(SetOp::Sequences) => format!("Seq({})", bare(&args[0])),
        _ => return None,
    })
}

/// `.field` or `[key]`. Keywords are in upper case.
fn selector(key: &str) -> String {
    let is_field = |it: &&str| {
        it.starts_with(|c: char| c.is_ascii_lowercase())
            && it.chars().all(|c| c.is_ascii_alphanumeric() || c == '_')
    };
    let field = key.strip_circumfix('"', '"').filter(is_field);
    field.map_or_else(|| format!("[{}]", bare(key)), |name| format!(".{name}"))
}

/// An operand without the parentheses that enclose it. Only an application has others at its start, and none at its end.
pub(crate) fn bare(operand: &str) -> &str {
    operand.strip_circumfix('(', ')').unwrap_or(operand)
}
