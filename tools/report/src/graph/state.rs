//! Draws a state: sequences as rows of cells, tree-shaped relations as trees, and functions as tables.
//!
//! The shape of a value, never its name, determines how it is drawn. To customize a drawing, the user defines
//! an operator whose value is drawn instead of the variables.

#![allow(clippy::wildcard_enum_match_arm, reason = "all other values are drawn as text")]

use std::fmt::Write as _;

use eval::evaluate::{Bounds, Evaluator, Moment};
use eval::instance::Instance;
use eval::show::Names;
use eval::value::{State, Value};
use lang::source::Span;
use lang::typed::{Module, Operator};

use super::Drawing;
use super::boxes::{Piece, column, middle, rows, table};
use super::forest::Forest;
use crate::states::is_sequence;

/// The maximum width of a drawing, unless a single part is wider.
const WIDTH: f64 = 1_000.0;
/// Characters per line in a panel, and in the caption above the panels.
const LINE: usize = 48;
const WIDE_LINE: usize = 130;
/// The margin around a drawing.
const MARGIN: f64 = 16.0;

/// Why a state cannot be drawn.
#[derive(Clone, Debug, thiserror::Error)]
pub enum DrawError {
    /// The module has no such operator.
    #[error("no operator without parameters is named `{0}`")]
    UnknownOperator(String),
    /// The operator cannot be evaluated in a state.
    #[error("`{0}` cannot be evaluated: {1}")]
    EvaluationFailed(String, eval::evaluate::StuckReason, Span),
}

/// Draws the states of a module in a finite instance.
pub struct StateDrawer<'m> {
    module: &'m Module,
    names: &'m Names<'m>,
    evaluator: Evaluator<'m>,
    operator: Option<&'m Operator>,
}

impl<'m> StateDrawer<'m> {
    /// Prepares to draw the value of the named operator, or the variables if there is none.
    pub fn new(
        module: &'m Module,
        instance: &'m Instance,
        names: &'m Names<'m>,
        operator: Option<&str>,
    ) -> Result<Self, DrawError> {
        let operator = operator.map(|name| self::operator(module, name)).transpose()?;
        Ok(Self { module, names, evaluator: Evaluator::new(module, instance, Bounds::Bounded), operator })
    }

    /// Whether a drawing is more informative than text: the state contains a sequence or a tree, or the user
    /// chose an operator to draw.
    pub fn is_worth_drawing(&self, state: &State) -> bool {
        self.operator.is_some() || state.iter().any(has_sequence_or_tree)
    }

    /// Draws a state below its caption, highlighting the parts that differ from `before`.
    pub fn draw(
        &self,
        title: &str,
        text: &str,
        state: &State,
        before: Option<&State>,
    ) -> Result<Drawing, DrawError> {
        let now = self.parts(state)?;
        let before = before.map(|before| self.parts(before)).transpose()?;
        let panels: Vec<Piece> = now
            .iter()
            .map(|(name, value)| {
                let old = before.iter().flatten().find(|(old_name, _)| old_name == name);
                let class = if old.is_some_and(|(_, old)| old != value) { "g-changed" } else { "g-panel" };
                let heading = Piece::text(name, LINE);
                column(&[heading, self.piece(value)], 2.0).framed(class)
            })
            .collect();
        let panels = rows(&panels, 10.0, WIDTH);
        let whole =
            if text.is_empty() { panels } else { column(&[Piece::text(text, WIDE_LINE), panels], 4.0) };
        Ok(Drawing {
            title: title.to_owned(),
            width: whole.width + 2.0 * MARGIN,
            height: whole.height + MARGIN,
            body: whole.moved(MARGIN, 0.0),
        })
    }

    /// The parts to draw: the variables, or the fields of the operator's record, or the operator's value.
    fn parts(&self, state: &State) -> Result<Vec<(String, Value)>, DrawError> {
        let Some(operator) = self.operator else {
            let variables = self.module.variables.iter().zip(state.iter());
            return Ok(variables.map(|(symbol, value)| (symbol.name.clone(), value.clone())).collect());
        };
        let moment = Moment { now: Some(state), next: None };
        let value = self.evaluator.value(&operator.body, moment);
        let value = value
            .map_err(|stuck| DrawError::EvaluationFailed(operator.name.clone(), stuck.reason, stuck.span))?;
        Ok(self.fields(&value).unwrap_or_else(|| vec![(operator.name.clone(), value)]))
    }

    /// The fields of a record.
    fn fields(&self, value: &Value) -> Option<Vec<(String, Value)>> {
        let Value::Record(sort, shape, items) = value else { return None };
        let record = &self.module.sorts.records[*sort];
        if record.is_union() {
            return self.fields(items.first()?);
        }
        let fields = record.shapes.get(*shape)?.iter().filter_map(|field| record.fields.get(*field));
        Some(fields.zip(items.iter()).map(|(field, value)| (field.name.clone(), value.clone())).collect())
    }

    fn text(&self, value: &Value) -> Piece {
        Piece::text(&self.names.value(value), LINE)
    }

    fn piece(&self, value: &Value) -> Piece {
        match value {
            Value::Function(entries) if is_log(entries) => {
                let cells: Vec<Piece> = entries.iter().map(|(_, item)| self.cell(item)).collect();
                rows(&cells, 0.0, WIDTH / 2.0)
            }
            Value::Set(items) => match Forest::of(items) {
                Some(forest) => {
                    let trees = forest.roots.iter().map(|root| self.tree(&forest, root));
                    column(&trees.collect::<Vec<Piece>>(), 8.0)
                }
                None if items.iter().any(is_composite) => {
                    column(&items.iter().map(|item| self.text(item)).collect::<Vec<Piece>>(), 2.0)
                }
                None => self.text(value),
            },
            Value::Function(entries) if !entries.is_empty() => {
                let entries =
                    entries.iter().map(|(argument, value)| (self.names.value(argument), self.piece(value)));
                table(&entries.collect::<Vec<(String, Piece)>>(), LINE / 2)
            }
            Value::Record(..) if has_sequence_or_tree(value) => {
                let fields = self.fields(value).into_iter().flatten();
                let fields = fields.map(|(name, value)| (name, self.piece(&value)));
                table(&fields.collect::<Vec<(String, Piece)>>(), LINE / 2)
            }
            Value::Tuple(items) if has_sequence_or_tree(value) => {
                column(&items.iter().map(|item| self.piece(item)).collect::<Vec<Piece>>(), 4.0)
            }
            _ => self.text(value),
        }
    }

    /// Draws a sequence entry or tree node in a box; a tuple of scalars becomes space-separated words.
    fn cell(&self, value: &Value) -> Piece {
        let word = |value: &Value| match value {
            Value::Str(text) => text.to_string(),
            _ => self.names.value(value),
        };
        let piece = match value {
            Value::Tuple(items) if !items.iter().any(is_composite) => {
                Piece::text(&items.iter().map(word).collect::<Vec<String>>().join(" "), LINE)
            }
            _ => self.piece(value),
        };
        piece.framed("g-box")
    }

    /// Draws a subtree from left to right, so that a path without forks looks like a sequence.
    fn tree(&self, forest: &Forest<'_>, node: &Value) -> Piece {
        let label = self.cell(node);
        let (x, middle) = (label.width + 22.0, middle());
        let mut whole = Piece::default();
        let mut y = 0.0;
        for child in forest.children.get(node).into_iter().flatten() {
            let below = self.tree(forest, child);
            let (from, bend, to) = (label.width, label.width + 11.0, y + middle);
            let _ = write!(
                whole.body,
                "<path class=\"g-branch\" d=\"M{from:.0} {middle:.0}H{bend:.0}V{to:.0}H{x:.0}\"/>"
            );
            whole.put(&below, x, y);
            y += below.height + 8.0;
        }
        whole.put(&label, 0.0, 0.0);
        whole
    }
}

/// Looks up an operator without parameters by name.
pub fn operator<'m>(module: &'m Module, name: &str) -> Result<&'m Operator, DrawError> {
    let mut operators = module.operators.iter();
    let found = operators.find(|operator| operator.name == name && operator.params.is_empty());
    found.ok_or_else(|| DrawError::UnknownOperator(name.to_owned()))
}

/// Whether to draw a function as a row of cells. A sequence of functions, such as the logs of replicas
/// `1..3`, is drawn as a table instead.
fn is_log(entries: &[(Value, Value)]) -> bool {
    let has_functions = entries.iter().any(|(_, value)| matches!(value, Value::Function(_)));
    !entries.is_empty() && is_sequence(entries) && !has_functions
}

/// Whether a value has parts.
fn is_composite(value: &Value) -> bool {
    matches!(value, Value::Set(_) | Value::Function(_) | Value::Tuple(_) | Value::Record(..))
}

/// Whether a value contains a sequence or a tree, which is clearer as a drawing than as text.
fn has_sequence_or_tree(value: &Value) -> bool {
    match value {
        Value::Function(entries) => {
            is_log(entries) || entries.iter().any(|(_, value)| has_sequence_or_tree(value))
        }
        Value::Set(items) => Forest::of(items).is_some(),
        Value::Tuple(items) | Value::Record(_, _, items) => items.iter().any(has_sequence_or_tree),
        Value::Bool(_)
        | Value::Int(_)
        | Value::Str(_)
        | Value::Element(..)
        | Value::Infinite(_)
        | Value::Families(_)
        | Value::Sparse(_) => false,
    }
}
