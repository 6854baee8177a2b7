//! The statements that the lanes of a job have reached, such as `TLCSet` and `PrintT`.
//!
//! No formula depends on them, so they are only recorded. When the job has succeeded, the closures execute them in
//! the order in which a search without diagrams would have.

use super::terms::Instance;
use super::{Batch, Lanes, Learned, N_LANES, Retreat, Source};
use crate::heap::Id;
use crate::ir::NodeId;
use crate::machine::Machine;

/// One execution of a statement.
#[derive(Clone, Copy)]
pub(crate) struct Effect {
    /// The position of its state, or of the state after its step, among the rows of its batch.
    pub(crate) row: u32,
    node: NodeId,
    level: usize,
    /// The first of its [`EffectLog::inputs`].
    first_input: usize,
}

#[derive(Default)]
pub(crate) struct EffectLog {
    pub(crate) effects: Vec<Effect>,
    inputs: Vec<Id>,
}

impl EffectLog {
    pub(crate) fn clear(&mut self) {
        self.effects.clear();
        self.inputs.clear();
    }

    pub(super) fn n_bytes(&self) -> usize {
        size_of_val(&self.effects[..]) + size_of_val(&self.inputs[..])
    }

    /// Executes all statements, or else none: an error or the end of the search needs its exact place, which the
    /// closures find.
    pub(crate) fn execute(&self, source: &Source, m: &mut Machine<'_>) -> Learned<()> {
        if self.effects.is_empty() {
            return Ok(());
        }
        let registers = m.effects.registers.clone();
        m.effects.held_lines = Some(Vec::new());
        let has_succeeded = self.effects.iter().all(|Effect { node, level, first_input, .. }| {
            for (register, value) in source.graph[*node].inputs.iter().zip(&self.inputs[*first_input..]) {
                m.registers[*register] = *value;
            }
            m.effects.counters.level = *level;
            source.any_closure(*node).is_some_and(|code| code.test(m).is_ok()) && !m.effects.wants_exit
        });

        let lines = m.effects.held_lines.take().unwrap_or_default();
        if !has_succeeded {
            (m.effects.registers, m.effects.wants_exit) = (registers, false);
            return Err(Retreat::Undecided);
        }
        for line in &lines {
            (m.print)(line);
        }
        Ok(())
    }
}

impl Batch<'_, '_> {
    /// Records a statement for some lanes.
    pub(super) fn record(&mut self, Instance { node, inputs }: Instance, lanes: Lanes) -> Learned<()> {
        let n_inputs = inputs.positions().len();
        let level = self.m.effects.counters.level;
        let mut first_inputs = vec![0; if n_inputs == 0 { 0 } else { N_LANES }];
        let log = &mut self.diagram.log;
        let rows = self.states[1].positions;
        lanes.for_each(|lane| {
            let first_input = log.inputs.len();
            log.effects.push(Effect { row: rows[lane], node, level, first_input });
            if n_inputs > 0 {
                first_inputs[lane] = first_input;
                log.inputs.resize(first_input + n_inputs, Id::UNSET);
            }
        });

        for (offset, position) in inputs.positions().enumerate() {
            self.for_each_value(self.diagram.terms.items[position], lanes, |this, value, lanes| {
                lanes.for_each(|lane| this.diagram.log.inputs[first_inputs[lane] + offset] = value);
                Ok(())
            })?;
        }
        Ok(())
    }
}
