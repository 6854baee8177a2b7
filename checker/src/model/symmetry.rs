//! The group of permutations that the `SYMMETRY` of a model describes.

use super::Model;
use crate::heap::{Class, Id, Members, OrbitHash, Symmetry};
use crate::ir::{NodeId, Op, Primitive};
use crate::machine::{Eval, Machine};

/// Larger groups cost more for each state than they can save.
const MAX_PERMUTATIONS: usize = 1_000_000;
/// Up to this order, hashing a state under each permutation is faster than sorting.
const MAX_UNSORTED: usize = 48;

impl Model {
    /// The group that the `SYMMETRY` generates, unless it is trivial. Where sorting is wanted, but is impossible
    /// or slower, the group is enumerated.
    pub(crate) fn symmetry(&self, m: &mut Machine<'_>, hash: OrbitHash) -> Eval<Option<Symmetry>> {
        if hash != OrbitHash::Sorted {
            return self.enumerated_symmetry(m, hash);
        }
        match self.members(m)?.filter(|it| it.n_permutations() > MAX_UNSORTED) {
            Some(members) => Ok(Some(Symmetry::sorted(members))),
            None => self.enumerated_symmetry(m, OrbitHash::Extremes),
        }
    }

    /// The sets of a symmetry that is written as a union of `Permutations`.
    ///
    /// TLC applies a view to the least state of an orbit, which sorting does not find. That makes no difference
    /// only if the view consists of the first variables.
    fn members(&self, m: &mut Machine<'_>) -> Eval<Option<Members>> {
        let viewed = self.source.viewed_variables();
        let are_first = viewed.iter().max().is_some_and(|last| (0..*last).all(|it| viewed.contains(&it)));
        let Some(nodes) =
            self.source.formulas.symmetry.and_then(|it| self.permuted_sets(it)).filter(|_| are_first)
        else {
            return Ok(None);
        };

        let mut values = Vec::new();
        for node in nodes {
            let Some(code) = self.source.closure(node) else { return Ok(None) };
            values.push(code.value(m)?);
        }
        let sets: Option<Vec<&[Id]>> = values.iter().map(|it| m.heap.arena.set(*it)).collect();
        Ok(sets.and_then(|sets| Members::new(m.heap.symbols.model_values.len(), &sets)))
    }

    fn permuted_sets(&self, id: NodeId) -> Option<Vec<NodeId>> {
        let graph = &self.source.graph;
        let parts = match (&graph[id].op, &graph[id].args[..]) {
            (Op::Primitive(Primitive::Permutations), sets) => return Some(sets.to_vec()),
            (Op::Primitive(Primitive::Union), parts) => parts,
            (Op::Primitive(Primitive::Flatten), [sets])
                if graph[*sets].op == Op::Primitive(Primitive::Set) =>
            {
                &graph[*sets].args
            }
            _ => return None,
        };
        parts.iter().map(|it| self.permuted_sets(*it)).collect::<Option<Vec<_>>>().map(|it| it.concat())
    }

    fn enumerated_symmetry(&self, m: &mut Machine<'_>, hash: OrbitHash) -> Eval<Option<Symmetry>> {
        let Some(code) = &self.code.symmetry else { return Ok(None) };
        let set = code.value(m)?;
        let arena = &m.heap.arena;
        let n_model_values = m.heap.symbols.model_values.len();
        let permutation = |function: &Id| {
            let mut images: Vec<Id> = (0..n_model_values).map(Id::model_value).collect();
            for (from, to) in arena.pairs(*function) {
                images[from.as_model_value()?] = to;
            }
            let mut sorted = images.clone();
            sorted.sort_unstable();
            let is_function = arena.class(*function) == Class::Function;
            (is_function && sorted.into_iter().eq((0..n_model_values).map(Id::model_value))).then_some(images)
        };
        let generators: Option<Vec<Vec<Id>>> =
            arena.set(set).and_then(|set| set.iter().map(permutation).collect());
        let Some(generators) = generators else {
            let found = m.show(set);
            return Err(m.fail(format!(
                "a symmetry must be a set of permutations of model values, but this is {found}"
            )));
        };
        let group = Symmetry::generate(n_model_values, &generators, MAX_PERMUTATIONS, hash)
            .ok_or_else(|| m.fail(format!("the symmetry has more than {MAX_PERMUTATIONS} permutations")))?;
        Ok(Some(group).filter(|group| group.n_permutations > 1))
    }
}
