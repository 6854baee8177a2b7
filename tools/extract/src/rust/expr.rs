//! Translates expressions. A variable of a node is a field of its state, and the network is its inbox, in
//! which a quantifier finds messages by the fields that it compares.

use std::collections::{BTreeMap, BTreeSet};

use lang::ids::Id as _;
use lang::sort::Sort;
use lang::typed::{
    Arithmetic, Binder, BuiltinSet, Comparison, ConstantId, Expr, ExprKind, LocalId, Quantifier,
};
use vcgen::expr::{free_locals, is_bool};

use super::names::{Names, snake_case};
use super::types::{is_copy, tuple};
use super::{Shared, WIDTH, indented};
use crate::inline::{conjuncts, element_sort, equations, is_local, is_variable};
use crate::plan::is_enumerable;
use crate::{Outcome, not_executable};

/// How tightly a Rust expression binds.
#[derive(Clone, Copy, PartialEq, Eq, PartialOrd, Ord)]
pub(super) enum Precedence {
    Block,
    Or,
    And,
    Comparison,
    Prefix,
    Atom,
}

/// How a Rust expression holds its value.
#[derive(Clone, Copy, PartialEq, Eq)]
pub(super) enum Holding {
    /// A temporary, or a value that is `Copy`.
    Value,
    /// A field or variable, which must not be moved.
    Place,
    Reference,
}

/// A Rust expression.
#[derive(Clone)]
pub(super) struct Code {
    pub(super) text: String,
    precedence: Precedence,
    holding: Holding,
}

impl Code {
    fn value(text: impl Into<String>, precedence: Precedence) -> Self {
        Self { text: text.into(), precedence, holding: Holding::Value }
    }

    fn atom(text: impl Into<String>) -> Self {
        Self::value(text, Precedence::Atom)
    }

    /// An atom that holds a value of this sort in this way, unless the sort is `Copy`.
    pub(super) fn held(text: impl Into<String>, holding: Holding, sort: &Sort) -> Self {
        Self { holding: if is_copy(sort) { Holding::Value } else { holding }, ..Self::atom(text) }
    }

    /// The text, in parentheses if it binds less tightly than `precedence`.
    pub(super) fn operand(&self, precedence: Precedence) -> String {
        if self.precedence < precedence { format!("({})", self.text) } else { self.text.clone() }
    }

    fn receiver(&self) -> String {
        self.operand(Precedence::Atom)
    }

    pub(super) fn owned(&self) -> Self {
        if self.holding == Holding::Value { self.clone() } else { Self::atom(self.receiver() + ".clone()") }
    }

    pub(super) fn borrowed(&self) -> String {
        let prefix = if self.holding == Holding::Reference { "" } else { "&" };
        format!("{prefix}{}", self.operand(Precedence::Prefix))
    }

    /// The text as an argument: by value if the sort is `Copy`, and otherwise by reference.
    pub(super) fn passed(&self, sort: &Sort) -> String {
        if is_copy(sort) { self.text.clone() } else { self.borrowed() }
    }

    fn negated(&self) -> Self {
        Self::value(format!("!{}", self.operand(Precedence::Prefix)), Precedence::Prefix)
    }
}

/// An index of the inbox: the messages whose fields in `fixed` are these variants of `Symbol`, by the fields
/// in `keys`.
#[derive(Clone, PartialEq, Eq, PartialOrd, Ord)]
pub(super) struct IndexShape {
    pub(super) fixed: BTreeMap<usize, String>,
    pub(super) keys: Vec<usize>,
}

/// The translator for the methods of one role.
pub(super) struct Translator<'t, 'a> {
    pub(super) shared: &'t mut Shared<'a>,
    /// The field of the state for each variable.
    pub(super) variable_names: Vec<String>,
    /// Whether the role's variables are functions of the node.
    pub(super) is_indexed: bool,
    /// The expression for the constants.
    pub(super) constants: &'static str,
    /// The field of the inbox for each index.
    pub(super) indexes: BTreeMap<IndexShape, String>,
    pub(super) index_names: Names,
    /// The locals of the current method.
    pub(super) locals: BTreeMap<LocalId, Code>,
    pub(super) local_names: Names,
    pub(super) used: BTreeSet<LocalId>,
}

impl Translator<'_, '_> {
    /// Brings a bound variable into scope, by value if it is `Copy` and otherwise by reference.
    pub(super) fn declare(&mut self, local: LocalId) {
        let symbol = &self.shared.system.terms.module.locals[local];
        if !self.locals.contains_key(&local) {
            let name = self.local_names.unique(&snake_case(&symbol.name));
            self.locals.insert(local, Code::held(name, Holding::Reference, &symbol.sort));
        }
        self.used.remove(&local);
    }

    /// The pattern that binds a variable, once the code in its scope has been translated.
    pub(super) fn pattern(&self, local: LocalId) -> String {
        format!("{}{}", if self.used.contains(&local) { "" } else { "_" }, self.locals[&local].text)
    }

    pub(super) fn owned(&mut self, expr: &Expr) -> Outcome<String> {
        Ok(self.translate(expr)?.owned().text)
    }

    fn all_owned(&mut self, items: &[Expr]) -> Outcome<Vec<String>> {
        items.iter().map(|item| self.owned(item)).collect()
    }

    pub(super) fn translate(&mut self, expr: &Expr) -> Outcome<Code> {
        use ExprKind as K;
        let system = self.shared.system;
        let sort = &expr.sort;
        if system.terms.module.sorts.is_union(sort) {
            self.shared.types.name(sort, expr.span)?;
        }
        Ok(match &expr.kind {
            K::Bool(value) => Code::atom(value.to_string()),
            K::Int(value) => match (i32::try_from(*value), i64::try_from(*value)) {
                (Ok(_), _) => Code::value(value.to_string(), Precedence::Prefix),
                (_, Ok(_)) => Code::value(format!("{value}_i64"), Precedence::Prefix),
                _ => {
                    return Err(not_executable(
                        "this number does not fit in 64 bits",
                        expr.span,
                        "use a smaller one",
                    ));
                }
            },
            K::Str(text) => Code::atom(format!("Symbol::{}", self.shared.types.symbols[text])),
            K::Local(id) => {
                self.used.insert(*id);
                self.locals[id].clone()
            }
            K::Constant(id) => {
                self.shared.evaluated.insert(*id);
                Code::held(self.constant(*id), Holding::Place, sort)
            }
            K::ConstantApply(id, args) => {
                self.shared.evaluated.insert(*id);
                self.call_constant(*id, args, None)?
            }
            K::Variable(id, _) if *id == system.layout.network => Code::atom(format!(
                "self.inbox.{}.get(()).cloned().collect::<BTreeSet<_>>()",
                self.index(None, &[]).0
            )),
            K::Variable(id, _) => {
                Code::held(format!("self.state.{}", self.variable_names[id.index()]), Holding::Place, sort)
            }
            K::Index(function, key) => match function.kind {
                // A locality theorem shows that the key is this node.
                K::Variable(id, _) if self.is_indexed => Code::held(
                    format!("self.state.{}", self.variable_names[id.index()]),
                    Holding::Place,
                    sort,
                ),
                _ => {
                    let text = format!(
                        "{}.at({})?",
                        self.translate(function)?.receiver(),
                        self.translate(key)?.borrowed()
                    );
                    if is_copy(sort) {
                        Code::value(format!("*{text}"), Precedence::Prefix)
                    } else {
                        Code::held(text, Holding::Reference, sort)
                    }
                }
            },
            K::Apply(operator, args, _) => {
                let first = self.translate(&args[0])?;
                Code::atom(match system.terms.sequence_operator(*operator) {
                    Some("Append") => {
                        format!("{}.append({})?", first.owned().receiver(), self.owned(&args[1])?)
                    }
                    Some("SubSeq") => {
                        format!("{}.slice({})?", first.receiver(), self.all_owned(&args[1..])?.join(", "))
                    }
                    Some("Tail") => format!("{}.tail()?", first.receiver()),
                    _ => format!(
                        "{}.concat({})?",
                        first.owned().receiver(),
                        self.translate(&args[1])?.borrowed()
                    ),
                })
            }
            K::Not(inner) => match &inner.kind {
                K::Equal(left, right) => self.compare(left, "!=", right)?,
                K::Not(inner) => self.translate(inner)?,
                _ => self.translate(inner)?.negated(),
            },
            K::And(items) | K::Or(items) => {
                let items = items.iter().map(|item| self.translate(item)).collect::<Outcome<Vec<_>>>()?;
                junction(&items, matches!(expr.kind, K::And(_)))
            }
            K::Implies(test, then) => {
                junction(&[self.translate(test)?.negated(), self.translate(then)?], false)
            }
            K::Iff(left, right) | K::Equal(left, right) => self.compare(left, "==", right)?,
            K::Compare(Comparison::Less, left, right) => self.compare(left, "<", right)?,
            K::Compare(Comparison::LessEqual, left, right) => self.compare(left, "<=", right)?,
            K::If(test, yes, no) => {
                let (test, yes, no) = (self.owned(test)?, self.owned(yes)?, self.owned(no)?);
                Code::value(format!("if {test} {{ {yes} }} else {{ {no} }}"), Precedence::Block)
            }
            K::Quantifier(quantifier, binders, body) => {
                let (function, tests) = match (quantifier, &body.kind) {
                    (Quantifier::Exists, _) => ("exists", conjuncts(body)),
                    (Quantifier::Forall, K::Implies(test, _)) => ("forall", conjuncts(test)),
                    (Quantifier::Forall, _) => ("forall", Vec::new()),
                };
                self.loops(function, binders, &tests, &mut |this| this.owned(body))?
            }
            K::SetFilter(binder, test) => self.filter(binder, test)?,
            K::Choose(binder, test) => Code::atom(format!("choose({})?", self.filter(binder, test)?.text)),
            K::SetMap(item, binders) => {
                self.loops("gather", binders, &[], &mut |this| Ok(format!("Some({})", this.owned(item)?)))?
            }
            K::Function(binder, value) => {
                self.loops("tabulate", std::slice::from_ref(binder), &[], &mut |this| {
                    Ok(format!(
                        "({}, {})",
                        this.owned(&system.terms.local(binder.local))?,
                        this.owned(value)?
                    ))
                })?
            }
            K::In(item, set) => {
                if is_variable(set, system.layout.network) {
                    // Only the index of the message's own tag is kept.
                    let fields = system.terms.fields(item).unwrap_or_default();
                    let tag = fields.into_iter().find(|(_, value)| matches!(value.kind, K::Str(_)));
                    let index = self.index(tag, &[]).0;
                    Code::atom(format!(
                        "self.inbox.{index}.contains((), {})",
                        self.translate(item)?.borrowed()
                    ))
                } else {
                    let item = self.translate(item)?;
                    self.membership(&item, set)?
                }
            }
            K::SubsetEq(part, whole) => {
                let part = self.translate(part)?;
                self.all_members(&format!("{}.iter()", part.receiver()), whole)?
            }
            K::SetEnum(items) => {
                let element = self.shared.types.name(element_sort(sort), expr.span)?;
                Code::atom(format!("BTreeSet::<{element}>::from([{}])", self.all_owned(items)?.join(", ")))
            }
            K::Union(left, right) => {
                let text =
                    format!("{} | {}", self.translate(left)?.borrowed(), self.translate(right)?.borrowed());
                Code::value(text, Precedence::Block)
            }
            K::Intersect(left, right) | K::Minus(left, right) => {
                let (items, name) = (self.iterator(left)?, self.local_names.unique("item"));
                let item = Code::held(name.as_str(), Holding::Reference, element_sort(sort));
                let test = self.membership(&item, right)?;
                let test = if matches!(expr.kind, K::Minus(..)) { test.negated() } else { test };
                Code::atom(format!(
                    "gather({items}, |{name}| Ok({}.then(|| {})))?",
                    test.receiver(),
                    item.owned().text
                ))
            }
            K::BigUnion(sets) => {
                Code::atom(format!("gather({}, |set| Ok(set.clone()))?", self.iterator(sets)?))
            }
            K::Range(..) => Code::atom(format!("BTreeSet::<i64>::from_iter({})", self.iterator(expr)?)),
            K::Builtin(BuiltinSet::Boolean) => Code::atom("BTreeSet::from([false, true])"),
            K::Record(id, shape, values) => {
                let (mut name, record) =
                    (self.shared.types.name(sort, expr.span)?, self.shared.types.record(*id));
                let (mut tag, mut fields) = (None, Vec::new());
                for (position, value) in
                    system.terms.module.sorts.records[*id].shapes[*shape].iter().zip(values)
                {
                    match &value.kind {
                        K::Str(text) if record.tag == Some(*position) => tag = Some(text.clone()),
                        _ => fields.push(format!("{}: {}", record.fields[*position], self.owned(value)?)),
                    }
                }
                if let Some(variant) = record.variants.iter().find(|it| it.shape == *shape && it.tag == tag) {
                    name = format!("{name}::{}", variant.name);
                }
                Code::value(format!("{name} {{ {} }}", fields.join(", ")), Precedence::Block)
            }
            K::Field(record, position) => {
                self.shared.types.name(&record.sort, record.span)?;
                let value = self.translate(record)?;
                self.field(&value, &record.sort, *position)
            }
            K::FieldUpdate(record, position, value) => match sort {
                Sort::Record(id) if self.shared.types.record(*id).variants.is_empty() => {
                    let (name, fields) =
                        (self.shared.types.name(sort, expr.span)?, self.shared.types.record(*id).fields);
                    let (value, rest) = (self.owned(value)?, self.owned(record)?);
                    Code::value(
                        format!("{name} {{ {}: {value}, ..{rest} }}", fields[*position]),
                        Precedence::Block,
                    )
                }
                _ => {
                    let message = "`EXCEPT` on records of several shapes cannot be executed";
                    return Err(not_executable(message, expr.span, "construct the new record"));
                }
            },
            K::Tuple(items) => Code::atom(tuple(&self.all_owned(items)?)),
            K::Component(whole, position) => {
                Code::held(format!("{}.{position}", self.translate(whole)?.receiver()), Holding::Place, sort)
            }
            K::Sequence(items) => {
                let name = self.shared.types.name(sort, expr.span)?.replacen('<', "::<", 1);
                Code::atom(format!("{name}::sequence([{}])", self.all_owned(items)?.join(", ")))
            }
            K::Except(function, key, value) => {
                let function = self.translate(function)?.owned().receiver();
                Code::atom(format!("{function}.except({}, {})", self.owned(key)?, self.owned(value)?))
            }
            K::Domain(function) => Code::atom(format!("{}.domain()?", self.translate(function)?.receiver())),
            K::Len(sequence) => Code::atom(format!("{}.length()?", self.translate(sequence)?.receiver())),
            K::Cardinality(set) => Code::atom(format!("count({}.len())?", self.translate(set)?.receiver())),
            K::Negate(inner) => match inner.kind {
                K::Int(value) => self.translate(&Expr::new(K::Int(-value), Sort::Int, expr.span))?,
                _ => Code::atom(format!("subtract(0, {})?", self.owned(inner)?)),
            },
            K::Arithmetic(operator, left, right) => {
                let function = match operator {
                    Arithmetic::Add => "add",
                    Arithmetic::Subtract => "subtract",
                    Arithmetic::Multiply => "multiply",
                    Arithmetic::Divide => "divide",
                    Arithmetic::Modulo => "modulo",
                    Arithmetic::Power => "power",
                };
                Code::atom(format!("{function}({}, {})?", self.owned(left)?, self.owned(right)?))
            }
            _ if matches!(sort, Sort::Set(_)) => return Err(not_listed(expr)),
            _ => {
                return Err(not_executable(
                    "this expression cannot be executed",
                    expr.span,
                    "remove it from the action",
                ));
            }
        })
    }

    fn constant(&self, id: ConstantId) -> String {
        format!("{}.{}", self.constants, self.shared.constant_names[id.index()])
    }

    fn call_constant(&mut self, id: ConstantId, args: &[Expr], last: Option<String>) -> Outcome<Code> {
        let args = args.iter().map(|arg| Ok(self.translate(arg)?.passed(&arg.sort)));
        let args = args.chain(last.map(Ok)).collect::<Outcome<Vec<_>>>()?;
        Ok(Code::atom(format!("({})({})", self.constant(id), args.join(", "))))
    }

    pub(super) fn field(&self, record: &Code, sort: &Sort, position: usize) -> Code {
        let Sort::Record(id) = sort else { unreachable!("only records have fields") };
        let of_field = &self.shared.system.terms.module.sorts.records[*id].fields[position].sort;
        let layout = self.shared.types.record(*id);
        let text = format!("{}.{}", record.receiver(), layout.fields[position]);
        if layout.variants.is_empty() {
            Code::held(text, Holding::Place, of_field)
        } else {
            Code::held(text + "()?", Holding::Reference, of_field)
        }
    }

    fn compare(&mut self, left: &Expr, operator: &str, right: &Expr) -> Outcome<Code> {
        let sides = [self.translate(left)?, self.translate(right)?];
        let has_reference = sides.iter().any(|side| side.holding == Holding::Reference);
        let [left, right] =
            sides.map(|it| if has_reference { it.borrowed() } else { it.operand(Precedence::Prefix) });
        Ok(Code::value(format!("{left} {operator} {right}"), Precedence::Comparison))
    }

    fn filter(&mut self, binder: &Binder, test: &Expr) -> Outcome<Code> {
        let item = self.shared.system.terms.local(binder.local);
        self.loops("gather", std::slice::from_ref(binder), &conjuncts(test), &mut |this| {
            Ok(format!("{}.then(|| {})", this.translate(test)?.receiver(), this.owned(&item)?))
        })
    }

    /// Nested calls of a support function, one for each binder. Only values that pass `tests` matter.
    fn loops(
        &mut self,
        function: &str,
        binders: &[Binder],
        tests: &[Expr],
        body: &mut dyn FnMut(&mut Self) -> Outcome<String>,
    ) -> Outcome<Code> {
        let Some((first, rest)) = binders.split_first() else { return body(self).map(Code::atom) };
        let items = self.candidates(first, rest, tests)?;
        self.declare(first.local);
        let inner = self.loops(function, rest, tests, body)?.text;
        let mut result = format!("Ok({inner})");
        if items.len() + result.len() > WIDTH {
            result = format!("{{\n{}}}", indented(&result));
        }
        Ok(Code::atom(format!("{function}({items}, |{}| {result})?", self.pattern(first.local))))
    }

    /// An iterator over a variable's domain that may skip values which fail one of `tests`. The variables
    /// in `later` have no values yet.
    pub(super) fn candidates(
        &mut self,
        binder: &Binder,
        later: &[Binder],
        tests: &[Expr],
    ) -> Outcome<String> {
        let system = self.shared.system;
        let Some(domain) = &binder.domain else {
            let span = system.terms.module.locals[binder.local].span;
            return Err(not_executable(
                "an unbounded variable cannot be searched for",
                span,
                "give it a domain",
            ));
        };
        if !is_variable(domain, system.layout.network) {
            return self.iterator(domain);
        }
        let (mut tag, mut keys) = (None, BTreeMap::new());
        for (field, value) in equations(tests) {
            let free = free_locals(value);
            if let ExprKind::Field(record, position) = &field.kind
                && is_local(record, binder.local)
                && !later.iter().chain([binder]).any(|it| free.contains(&it.local))
            {
                if tag.is_none() && matches!(value.kind, ExprKind::Str(_)) {
                    tag = Some((*position, value));
                } else {
                    keys.insert(*position, value.clone());
                }
            }
        }
        let (index, values) = self.index(tag, &keys.into_iter().collect::<Vec<_>>());
        Ok(format!("self.inbox.{index}.get({})", tuple(&self.all_owned(&values)?)))
    }

    /// The name of the index for a tag and some key fields, and the values of those fields.
    fn index(&mut self, tag: Option<(usize, &Expr)>, keys: &[(usize, Expr)]) -> (String, Vec<Expr>) {
        let types = &self.shared.types;
        let mut shape = IndexShape { fixed: BTreeMap::new(), keys: keys.iter().map(|key| key.0).collect() };
        if let Some((position, ExprKind::Str(text))) = tag.map(|(position, value)| (position, &value.kind)) {
            shape.fixed.insert(position, types.symbols[text].clone());
        }
        let mut name = shape.fixed.values().next().map_or("all", String::as_str).to_owned();
        for (n, position) in shape.keys.iter().enumerate() {
            name += if n == 0 { " by " } else { " " };
            name += self.shared.system.terms.field_name(types.message(), *position);
        }
        let name = self.indexes.entry(shape).or_insert_with(|| self.index_names.unique(&snake_case(&name)));
        (name.clone(), keys.iter().map(|key| key.1.clone()).collect())
    }

    /// An iterator over a set, whose items are values if they are `Copy` and otherwise references.
    fn iterator(&mut self, set: &Expr) -> Outcome<String> {
        if let ExprKind::Range(low, high) = &set.kind {
            let [low, high] =
                [self.translate(low)?, self.translate(high)?].map(|it| it.operand(Precedence::Prefix));
            return Ok(format!("{low}..={high}"));
        }
        if !is_enumerable(set) && !matches!(set.kind, ExprKind::Builtin(BuiltinSet::Boolean)) {
            return Err(not_listed(set));
        }
        let copied = if is_copy(element_sort(&set.sort)) { ".copied()" } else { "" };
        if let ExprKind::SetEnum(items) = &set.kind
            && !items.is_empty()
        {
            return Ok(format!("[{}].iter(){copied}", self.all_owned(items)?.join(", ")));
        }
        Ok(format!("{}.iter(){copied}", self.translate(set)?.receiver()))
    }

    /// The test that all items of an iterator over references are members of a set.
    fn all_members(&mut self, items: &str, set: &Expr) -> Outcome<Code> {
        let (sort, name) = (element_sort(&set.sort), self.local_names.unique("item"));
        let test = self.membership(&Code::held(name.as_str(), Holding::Reference, sort), set)?;
        let pattern = format!("{}{name}", if is_copy(sort) { "&" } else { "" });
        Ok(if test.text == "true" {
            test
        } else {
            Code::atom(format!("forall({items}, |{pattern}| Ok({}))?", test.text))
        })
    }

    /// The test that a value is a member of a set, which is not listed unless it is stored.
    pub(super) fn membership(&mut self, item: &Code, set: &Expr) -> Outcome<Code> {
        use ExprKind as K;
        let sort = element_sort(&set.sort);
        let comparison = |text: String| Code::value(text, Precedence::Comparison);
        let number = item.operand(Precedence::Prefix);
        Ok(match &set.kind {
            K::Builtin(BuiltinSet::Nat) => comparison(format!("0 <= {number}")),
            K::Builtin(_) => Code::atom("true"),
            K::Range(low, high) => {
                let [low, high] =
                    [self.translate(low)?, self.translate(high)?].map(|it| it.operand(Precedence::Prefix));
                junction(
                    &[comparison(format!("{low} <= {number}")), comparison(format!("{number} <= {high}"))],
                    true,
                )
            }
            K::Constant(id) | K::ConstantApply(id, _) if !self.shared.evaluated.contains(id) => {
                self.shared.tested.insert(*id);
                let args = if let K::ConstantApply(_, args) = &set.kind { args.as_slice() } else { &[] };
                self.call_constant(*id, args, Some(item.passed(sort)))?
            }
            K::Variable(id, _) if *id == self.shared.system.layout.network => Code::atom(format!(
                "self.inbox.{}.contains((), {})",
                self.index(None, &[]).0,
                item.borrowed()
            )),
            K::Union(left, right) | K::Intersect(left, right) | K::Minus(left, right) => {
                let (left, right) = (self.membership(item, left)?, self.membership(item, right)?);
                let right = if matches!(set.kind, K::Minus(..)) { right.negated() } else { right };
                junction(&[left, right], !matches!(set.kind, K::Union(..)))
            }
            K::SetFilter(binder, test) => {
                let domain = binder.domain.as_ref().expect("a filter has a domain");
                let in_domain = self.membership(item, domain)?;
                let outer = self.locals.insert(binder.local, item.clone());
                let test = if is_bool(test, true) { Code::atom("true") } else { self.translate(test)? };
                self.locals.remove(&binder.local);
                self.locals.extend(outer.map(|code| (binder.local, code)));
                junction(&[in_domain, test], true)
            }
            K::Powerset(whole) => self.all_members(&format!("{}.iter()", item.receiver()), whole)?,
            K::SequenceSet(values) => {
                let members = self.all_members(&format!("{}.values()", item.receiver()), values)?;
                junction(&[Code::atom(format!("{}.is_sequence()", item.receiver())), members], true)
            }
            K::FunctionSet(keys, values) => {
                let domain = comparison(format!(
                    "&{}.domain()? == {}",
                    item.receiver(),
                    self.translate(keys)?.borrowed()
                ));
                junction(&[domain, self.all_members(&format!("{}.values()", item.receiver()), values)?], true)
            }
            K::Product(sets) => {
                let tests = sets.iter().enumerate().map(|(position, set)| {
                    let text = format!("{}.{position}", item.receiver());
                    self.membership(&Code::held(text, Holding::Place, element_sort(&set.sort)), set)
                });
                junction(&tests.collect::<Outcome<Vec<_>>>()?, true)
            }
            K::RecordSet(id, shape, sets) => {
                let (name, record) = (self.shared.types.name(sort, set.span)?, self.shared.types.record(*id));
                let variants = record.variants.iter().filter(|variant| variant.shape == *shape);
                let variants: Vec<String> =
                    variants.map(|it| format!("{name}::{} {{ .. }}", it.name)).collect();
                let mut tests = Vec::new();
                if !variants.is_empty() {
                    tests.push(Code::atom(format!(
                        "matches!({}, {})",
                        item.borrowed(),
                        variants.join(" | ")
                    )));
                } else if !record.variants.is_empty() {
                    tests.push(Code::atom("false"));
                }
                for (position, set) in
                    self.shared.system.terms.module.sorts.records[*id].shapes[*shape].iter().zip(sets)
                {
                    let field = self.field(item, sort, *position);
                    tests.push(self.membership(&field, set)?);
                }
                junction(&tests, true)
            }
            _ => Code::atom(format!("{}.contains({})", self.translate(set)?.receiver(), item.borrowed())),
        })
    }
}

fn junction(items: &[Code], is_conjunction: bool) -> Code {
    let (operator, precedence) =
        if is_conjunction { ("&&", Precedence::And) } else { ("||", Precedence::Or) };
    let needed: Vec<&Code> = items.iter().filter(|item| !is_conjunction || item.text != "true").collect();
    match needed.as_slice() {
        [] => Code::atom("true"),
        [only] => (*only).clone(),
        _ => {
            let operands: Vec<String> = needed.iter().map(|item| item.operand(precedence)).collect();
            let space = if operands.concat().len() > WIDTH { "\n    " } else { " " };
            let operands: Vec<String> = operands.iter().map(|text| text.replace('\n', "\n    ")).collect();
            Code::value(operands.join(&format!("{space}{operator} ")), precedence)
        }
    }
}

fn not_listed(set: &Expr) -> Box<lang::diag::Diagnostic> {
    let help = "choose its member by a parameter of the action, or test a quorum by `\\E Q \\in Quorums : \\A a \\in Q : ...`";
    not_executable("the members of this set cannot be listed", set.span, help)
}
