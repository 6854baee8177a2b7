//! Records the edges of an expanded state for the liveness check, with the truth value of each *atom*: a
//! state predicate or an action that occurs in the temporal formulas.

use super::worker::{Finding, Worker};
use crate::heap::Id;
use crate::liveness::{Atom, AtomKind, Liveness};

impl Worker<'_> {
    /// Records the stuttering step of [`Self::current`], and the steps to its [`Self::successors`], which are
    /// rows of `produced`.
    pub(super) fn record_edges(&mut self, liveness: &Liveness, produced: &[Id]) -> Result<(), Finding> {
        let (n, width) = (self.m.n_variables, liveness.atoms.len().div_ceil(32));
        let stuttering = self.found.edges.labels.len();
        self.found.edges.targets.push(0);
        self.found.edges.labels.resize(stuttering + width, 0);
        self.m.registers[..n].copy_from_slice(&self.current);
        self.m.registers[n..2 * n].copy_from_slice(&self.current);
        // The atoms whose value can differ from edge to edge.
        let mut actions = std::mem::take(&mut self.action_atoms);
        actions.clear();
        for (position, atom) in liveness.atoms.iter().enumerate() {
            match atom.kind {
                AtomKind::State => self.label_edge(stuttering, position, atom)?,
                AtomKind::Action => {
                    self.label_edge(stuttering, position, atom)?;
                    actions.push(position);
                }
                AtomKind::Fair(enabled) if enabled.holds(&self.found.edges.labels[stuttering..]) => {
                    actions.push(position);
                }
                AtomKind::Fair(_) => {}
            }
        }
        for successor in 0..self.successors.len() {
            let (row, fingerprint) = self.successors[successor];
            let state = &produced[row * (n + 1)..][..n];
            if state == self.current {
                continue;
            }
            let label = self.found.edges.labels.len();
            self.found.edges.targets.push(fingerprint);
            self.found.edges.labels.extend_from_within(stuttering..stuttering + width);
            self.m.registers[n..2 * n].copy_from_slice(state);
            for position in &actions {
                self.label_edge(label, *position, &liveness.atoms[*position])?;
            }
        }
        self.action_atoms = actions;
        self.found.edges.ends.push(self.found.edges.targets.len());
        Ok(())
    }

    /// Evaluates the atom at this position, and stores its bit in the label that starts at the word `label`.
    #[inline]
    fn label_edge(&mut self, label: usize, position: usize, atom: &Atom) -> Result<(), Finding> {
        let is_true = atom.test(&mut self.m).map_err(|_| self.failure(atom.code.span))?;
        let word = &mut self.found.edges.labels[label + position / 32];
        *word = *word & !(1 << (position % 32)) | u32::from(is_true) << (position % 32);
        Ok(())
    }
}
