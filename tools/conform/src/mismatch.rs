//! Explains why no step fits a line: the false conjunct on the branch that gets furthest, with its values.

use std::collections::BTreeSet;
use std::fmt::Write as _;

use checker::{Evaluator, Handle, Operator, Program, Value};
use indexmap::IndexMap;
use lang::source::{SourceMap, Span};

use crate::entry::{Relation, Update};

/// A longer operand is not quoted.
const MAX_OPERAND_BYTES: usize = 60;

/// A conjunct that does not fit a line.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Mismatch {
    /// The conjunct.
    pub span: Span,
    /// What is wrong with it, as a label.
    pub reason: String,
    /// Expressions with their values, both as text.
    pub values: IndexMap<String, String>,
}

/// Why a branch fails. The first field is always the term at fault.
#[derive(Clone, Copy)]
pub(crate) enum Cause<'c> {
    False(usize),
    /// The condition of an `IF` has this value, which leads away from the logged action.
    Condition(usize, bool),
    /// The logged value in this register is not in the domain of its `\E`.
    Outside(usize, usize),
    /// The domain of a choice is empty.
    Empty(usize),
    /// The value in this register contradicts an update.
    Update(usize, usize, &'c Update<Handle>),
    /// The action is applied to another value than the logged one.
    Argument {
        term: usize,
        name: &'c str,
        logged: Handle,
        passed: Handle,
    },
    /// The branch has no `\E` for this logged argument.
    Unbound(usize, &'c str),
}

/// Keeps the explanation of the branch on which the most conjuncts hold.
pub(crate) struct Explainer<'a> {
    program: &'a Program,
    sources: &'a SourceMap,
    best: Option<(usize, Mismatch)>,
}

impl<'a> Explainer<'a> {
    pub(crate) fn new(program: &'a Program, sources: &'a SourceMap) -> Self {
        Self { program, sources, best: None }
    }

    pub(crate) fn finish(self) -> Option<Mismatch> {
        self.best.map(|best| best.1)
    }

    /// Considers a branch that fails after this many conjuncts. The evaluator has its registers.
    pub(crate) fn offer(&mut self, evaluator: &mut Evaluator<'_>, n_held: usize, cause: Cause<'_>) {
        if self.best.as_ref().is_none_or(|best| n_held > best.0) {
            self.best = Some((n_held, self.explain(evaluator, cause)));
        }
    }

    pub(crate) fn explain(&self, evaluator: &mut Evaluator<'_>, cause: Cause<'_>) -> Mismatch {
        let names = &self.program.register_names;
        let bare = |term: usize, reason: &str| Mismatch {
            span: self.program.terms[term].span,
            reason: reason.to_owned(),
            values: IndexMap::new(),
        };
        match cause {
            Cause::False(term) => self.explain_false(evaluator, term),
            Cause::Condition(term, truth) => {
                let reason = format!("this is {truth}, so the logged action is not reached");
                self.with_inputs(evaluator, term, bare(term, &reason))
            }
            Cause::Outside(term, register) => {
                let mut mismatch =
                    bare(term, &format!("the logged `{}` is not in this set", names[register]));
                mismatch.span = self.first_line(mismatch.span);
                self.add_register(evaluator, register, &mut mismatch);
                self.with_inputs(evaluator, self.program.terms[term].operands[0], mismatch)
            }
            Cause::Empty(term) => {
                let mut mismatch = bare(term, "the set to choose from is empty");
                mismatch.span = self.first_line(mismatch.span);
                mismatch
            }
            Cause::Update(term, register, update) => {
                let mut mismatch = bare(term, "this contradicts the logged value");
                if let Some(value) = evaluator.register(register) {
                    explain_update(evaluator, &names[register], value, update, &mut mismatch.values);
                }
                mismatch
            }
            Cause::Argument { term, name, logged, passed } => {
                let mut mismatch = bare(term, &format!("`{name}` does not have the logged value here"));
                let [logged, passed] = [logged, passed].map(|value| evaluator.export(value));
                compare(name, &logged, &passed, &mut mismatch.values);
                mismatch
            }
            Cause::Unbound(term, name) => {
                bare(term, &format!("the enabled branch of this does not choose `{name}`"))
            }
        }
    }

    /// Descends into a false formula as far as a single part is at fault.
    fn explain_false(&self, evaluator: &mut Evaluator<'_>, id: usize) -> Mismatch {
        let term = &self.program.terms[id];
        #[expect(clippy::wildcard_enum_match_arm, reason = "in other formulas no single part is at fault")]
        let part = match term.operator {
            Operator::And => term.operands.iter().copied().find(|part| evaluator.test(*part) == Ok(false)),
            Operator::If => {
                evaluator.test(term.operands[0]).ok().map(|it| term.operands[2 - usize::from(it)])
            }
            Operator::Forall(register) => {
                let domain = evaluator.value(term.operands[0]).ok().and_then(|set| evaluator.elements(set));
                let saved = evaluator.register(register);
                let explained = domain.into_iter().flatten().find_map(|value| {
                    evaluator.replace_register(register, Some(value));
                    let is_false = evaluator.test(term.operands[1]) == Ok(false);
                    is_false.then(|| self.explain_false(evaluator, term.operands[1]))
                });
                evaluator.replace_register(register, saved);
                if let Some(explained) = explained {
                    return explained;
                }
                None
            }
            _ => None,
        };
        // The checker expands some formulas, such as `x \in Nat`, into parts that are not in the source.
        if let Some(part) =
            part.filter(|it| self.program.terms[*it].span != term.span || term.operands.len() == 1)
        {
            return self.explain_false(evaluator, part);
        }
        let mut mismatch =
            Mismatch { span: term.span, reason: "this is false".to_owned(), values: IndexMap::new() };
        self.add_operands(evaluator, id, &mut mismatch);
        self.with_inputs(evaluator, id, mismatch)
    }

    /// Adds the sides of a comparison, or the witness of an `\E`.
    fn add_operands(&self, evaluator: &mut Evaluator<'_>, id: usize, mismatch: &mut Mismatch) {
        let term = &self.program.terms[id];
        if matches!(term.operator, Operator::Not | Operator::AssignFrom) {
            return self.add_operands(evaluator, term.operands[0], mismatch);
        }
        if let Operator::Exists { register, .. } = term.operator {
            // Under a negation, the witness is the counterexample.
            let domain = evaluator.value(term.operands[0]).ok().and_then(|set| evaluator.elements(set));
            let saved = evaluator.register(register);
            for value in domain.into_iter().flatten() {
                evaluator.replace_register(register, Some(value));
                if evaluator.test(term.operands[1]) == Ok(true) {
                    self.add_register(evaluator, register, mismatch);
                    break;
                }
            }
            evaluator.replace_register(register, saved);
        }
        if !matches!(term.operator, Operator::Equal | Operator::Relation) {
            return;
        }
        for operand in &term.operands {
            let side = &self.program.terms[*operand];
            if let Operator::Register(register) = side.operator {
                self.add_register(evaluator, register, mismatch);
                continue;
            }
            let Ok(value) = evaluator.value(*operand) else { continue };
            let (value, text) = (evaluator.export(value).abbreviated(), self.sources.text(side.span));
            let is_inside = side.span != term.span
                && side.span.file == term.span.file
                && (term.span.start..term.span.end).contains(&side.span.start);
            if is_inside && text.len() <= MAX_OPERAND_BYTES && !text.contains('\n') {
                mismatch.values.extend((text != value).then(|| (text.to_owned(), value)));
            } else {
                let is_first = *operand == term.operands[0];
                mismatch
                    .values
                    .insert(if is_first { "one side" } else { "the other side" }.to_owned(), value);
            }
        }
    }

    /// Adds the bound variables and the variables that a term reads.
    fn with_inputs(&self, evaluator: &Evaluator<'_>, term: usize, mut mismatch: Mismatch) -> Mismatch {
        let inputs = &self.program.terms[term].inputs;
        let (variables, bound) =
            inputs.split_at(inputs.partition_point(|it| *it < 2 * self.program.n_variables));
        for register in bound.iter().chain(variables) {
            self.add_register(evaluator, *register, &mut mismatch);
        }
        mismatch
    }

    fn add_register(&self, evaluator: &Evaluator<'_>, register: usize, mismatch: &mut Mismatch) {
        if let Some(value) = evaluator.register(register) {
            let name = self.program.register_names[register].to_string();
            mismatch.values.entry(name).or_insert_with(|| evaluator.export(value).abbreviated());
        }
    }

    /// The part of a span on its first line: for `\E`, usually the bound variables and their domains.
    fn first_line(&self, span: Span) -> Span {
        let length = self.sources.text(span).lines().next().map_or(0, str::len);
        Span { end: u32::try_from(length).map_or(span.end, |length| span.start + length), ..span }
    }
}

/// Adds the logged and the expected value of the part of a variable that an update is about.
fn explain_update(
    evaluator: &Evaluator<'_>,
    variable: &str,
    mut value: Handle,
    update: &Update<Handle>,
    values: &mut IndexMap<String, String>,
) {
    let (mut name, logged) = (variable.to_owned(), evaluator.export(update.value));
    for key in &update.path {
        let Some(part) = evaluator.apply(value, *key) else {
            values.insert(format!("logged key of {name}"), evaluator.export(*key).abbreviated());
            values.insert(format!("expected {name}"), evaluator.export(value).abbreviated());
            return;
        };
        let _ = write!(name, "[{}]", evaluator.export(*key).abbreviated());
        value = part;
    }
    let expected = evaluator.export(value);
    let subject = match update.relation {
        Relation::Equals => return compare(&name, &logged, &expected, values),
        Relation::Contains => "added to",
        Relation::Lacks => "removed from",
        Relation::EndsWith(_) => "appended to",
    };
    values.insert(format!("logged as {subject} {name}"), logged.abbreviated());
    values.insert(format!("expected {name}"), expected.abbreviated());
}

/// Adds the first difference between two values.
fn compare(name: &str, logged: &Value, expected: &Value, values: &mut IndexMap<String, String>) {
    match (logged, expected) {
        (Value::Function(left), Value::Function(right))
            if left.iter().map(|pair| &pair.0).eq(right.iter().map(|pair| &pair.0)) =>
        {
            if let Some((left, right)) = left.iter().zip(right).find(|pairs| pairs.0 != pairs.1) {
                compare(&format!("{name}[{}]", left.0.abbreviated()), &left.1, &right.1, values);
            }
        }
        (Value::Set(left), Value::Set(right)) => {
            for (side, own, other) in [("logged", left, right), ("expected", right, left)] {
                let other: BTreeSet<&Value> = other.iter().collect();
                let only: Vec<Value> = own.iter().filter(|item| !other.contains(item)).cloned().collect();
                if !only.is_empty() {
                    values.insert(format!("only in the {side} {name}"), Value::Set(only).abbreviated());
                }
            }
        }
        _ => {
            values.insert(format!("logged {name}"), logged.abbreviated());
            values.insert(format!("expected {name}"), expected.abbreviated());
        }
    }
}
