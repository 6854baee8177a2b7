//! Draws a typed state: its variables, or the value of an operator that the user has chosen.

use eval::evaluate::{Bounds, Evaluator, Moment};
use eval::instance::Instance;
use eval::show::{Names, OutputValue};
use eval::value::State;
use lang::source::Span;
use lang::typed::{Module, Operator};

use super::Drawing;
use super::panels::{self, Part, has_sequence_or_tree};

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
        self.operator.is_some() || state.iter().any(|it| has_sequence_or_tree(&self.names.output(it)))
    }

    /// Draws a state below its caption, highlighting the parts that differ from `before`.
    pub fn draw(
        &self,
        title: &str,
        text: &str,
        state: &State,
        before: Option<&State>,
    ) -> Result<Drawing, DrawError> {
        let before = before.map(|before| self.parts(before)).transpose()?;
        Ok(panels::draw(title, text, &self.parts(state)?, &before.unwrap_or_default()))
    }

    /// The parts to draw: the variables, or the fields of the operator's record, or the operator's value.
    pub fn parts(&self, state: &State) -> Result<Vec<Part>, DrawError> {
        let Some(operator) = self.operator else {
            let variables = self.module.variables.iter().zip(state.iter());
            return Ok(variables
                .map(|(symbol, value)| (symbol.name.clone(), self.names.output(value)))
                .collect());
        };

        let value = self.evaluator.value(&operator.body, Moment { now: Some(state), next: None });
        let value = value
            .map_err(|stuck| DrawError::EvaluationFailed(operator.name.clone(), stuck.reason, stuck.span))?;
        let value = self.names.output(&value);
        Ok(if let OutputValue::Record(fields) = value {
            fields
        } else {
            vec![(operator.name.clone(), value)]
        })
    }
}

/// Looks up an operator without parameters by name.
pub fn operator<'m>(module: &'m Module, name: &str) -> Result<&'m Operator, DrawError> {
    let mut operators = module.operators.iter();
    let found = operators.find(|operator| operator.name == name && operator.params.is_empty());
    found.ok_or_else(|| DrawError::UnknownOperator(name.to_owned()))
}
