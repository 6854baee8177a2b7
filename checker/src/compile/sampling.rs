//! The choices of an action in a random order, so that a random walk needs only the first few successors.

use super::primitives::elements;
use super::{Compiler, Operand};
use crate::heap::{GOLDEN, Id, mix};
use crate::ir::{NodeId, Op, Primitive};
use crate::machine::{Eval, Machine};

/// A larger set of functions, records or subsets is not built; this many members are drawn from it instead.
pub(super) const MAX_DRAWS: u64 = 1_024;

/// The structure of a set, from which members can be drawn without building it.
#[derive(Clone)]
pub(super) enum SetShape {
    Listed(Operand),
    Subsets(Operand),
    Functions(Operand, Box<Self>),
    /// Records or tuples: their domain, and the set of each field.
    Product(Id, Vec<Self>),
}

impl Compiler<'_> {
    #[expect(clippy::wildcard_enum_match_arm, reason = "all other sets are built")]
    pub(super) fn set_shape(&mut self, id: NodeId) -> SetShape {
        let node = &self.graph[id];
        match node.op {
            Op::Primitive(Primitive::Powerset) => SetShape::Subsets(self.root(node.args[0])),
            Op::Primitive(Primitive::FunctionSet) => {
                SetShape::Functions(self.root(node.args[0]), Box::new(self.set_shape(node.args[1])))
            }
            Op::Primitive(Primitive::Product(domain)) => {
                SetShape::Product(domain, node.args.iter().map(|arg| self.set_shape(*arg)).collect())
            }
            _ => SetShape::Listed(self.root(id)),
        }
    }
}

impl SetShape {
    /// The number of members, or `u64::MAX` if there are more.
    pub(super) fn size(&self, m: &mut Machine<'_>) -> Eval<u64> {
        let count = |m: &mut Machine<'_>, set: &Operand| {
            let set = set.value(m)?;
            Ok(m.elements(set)?.len() as u32)
        };
        Ok(match self {
            Self::Listed(set) => count(m, set)?.into(),
            Self::Subsets(base) => 2_u64.saturating_pow(count(m, base)?),
            Self::Functions(domain, range) => range.size(m)?.saturating_pow(count(m, domain)?),
            Self::Product(_, fields) => {
                fields.iter().try_fold(1_u64, |size, field| Ok(size.saturating_mul(field.size(m)?)))?
            }
        })
    }

    /// A random member. The set must have one. Subsets of all sizes are equally likely.
    pub(super) fn draw(&self, m: &mut Machine<'_>) -> Eval<Id> {
        let members = |m: &mut Machine<'_>, set: &Operand| set.value(m).and_then(|set| elements(m, set));
        let (domain, values): (Id, Eval<Vec<Id>>) = match self {
            Self::Listed(set) => {
                let items = members(m, set)?;
                return Ok(items[below(m, items.len())]);
            }
            Self::Subsets(base) => {
                let mut items = members(m, base)?;
                for _ in 0..below(m, items.len() + 1) {
                    items.swap_remove(below(m, items.len()));
                }
                return Ok(m.heap.set_of(items));
            }
            Self::Functions(domain, range) => {
                let domain = domain.value(m)?;
                (domain, m.elements(domain)?.map(|_| range.draw(m)).collect())
            }
            Self::Product(domain, fields) => (*domain, fields.iter().map(|field| field.draw(m)).collect()),
        };
        let values = values?;
        let (kind, mark) = m.heap.begin_function(domain);
        m.heap.stack.extend(values);
        Ok(m.heap.finish(kind, mark))
    }
}

/// A random number below `n`.
fn below(m: &mut Machine<'_>, n: usize) -> usize {
    let random = m.sampling.as_mut().map_or(0, |sampling| {
        sampling.random = sampling.random.wrapping_add(GOLDEN);
        mix(sampling.random)
    });
    (random % n as u64) as usize
}

/// Visits the positions below `n` in a random order until `visit` returns true; returns whether it did.
#[cold]
pub(super) fn any_shuffled(
    m: &mut Machine<'_>,
    n: usize,
    visit: &mut dyn FnMut(&mut Machine<'_>, usize) -> Eval<bool>,
) -> Eval<bool> {
    m.reserve(n)?;
    let mut positions: Vec<u32> = (0..n as u32).collect();
    while !positions.is_empty() {
        let position = positions.swap_remove(below(m, positions.len()));
        m.tick()?;
        if visit(m, position as usize)? {
            return Ok(true);
        }
    }
    Ok(false)
}
