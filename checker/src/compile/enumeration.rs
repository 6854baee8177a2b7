//! Enumerates subsets and functions in TLC's order, either to build their set or instead of building it.

use std::ops::RangeInclusive;

use super::primitives::elements;
use super::sampling::SetShape;
use crate::heap::{Id, Kind};
use crate::machine::{Eval, Machine, Reg};

/// Takes a member, and returns true to stop the enumeration.
pub(super) type Visit<'v> = &'v mut dyn FnMut(&mut Machine<'_>, Id) -> Eval<bool>;

impl SetShape {
    /// Binds the register to each member until `visit` returns true; returns whether it did.
    #[cold]
    pub(super) fn any(&self, m: &mut Machine<'_>, register: Reg, visit: Visit<'_>) -> Eval<bool> {
        let saved = m.registers[register];
        let result = self.each_member(m, &mut |m, member| {
            m.registers[register] = member;
            visit(m, member)
        });
        m.registers[register] = saved;
        result
    }

    fn each_member(&self, m: &mut Machine<'_>, visit: Visit<'_>) -> Eval<bool> {
        match self {
            Self::Listed(set) => {
                for member in set.value(m).and_then(|set| elements(m, set))? {
                    if visit(m, member)? {
                        return Ok(true);
                    }
                }
                Ok(false)
            }
            Self::Subsets(base) => {
                let items = base.value(m).and_then(|set| elements(m, set))?;
                each_subset(m, &items, 0..=items.len(), visit)
            }
            Self::Functions(domain, range) => {
                let (domain, values) = (domain.value(m)?, range.members(m)?);
                let ranges = vec![&values[..]; m.elements(domain)?.len()];
                each_function(m, domain, &ranges, visit)
            }
            Self::Product(domain, fields) => {
                let lists: Vec<Vec<Id>> = fields.iter().map(|it| it.members(m)).collect::<Eval<_>>()?;
                each_function(m, *domain, &lists.iter().map(Vec::as_slice).collect::<Vec<_>>(), visit)
            }
        }
    }

    fn members(&self, m: &mut Machine<'_>) -> Eval<Vec<Id>> {
        let mut members = Vec::new();
        self.each_member(m, &mut |_, member| {
            members.push(member);
            Ok(false)
        })?;
        Ok(members)
    }
}

/// The set of the members that an enumeration visits.
pub(super) fn built(
    m: &mut Machine<'_>,
    enumerate: impl FnOnce(&mut Machine<'_>, Visit<'_>) -> Eval<bool>,
) -> Eval<Id> {
    let mark = m.heap.stack.len();
    enumerate(m, &mut |m, member| {
        m.heap.stack.push(member);
        Ok(false)
    })?;
    Ok(m.heap.finish(Kind::Set, mark))
}

/// Visits the subsets of these sizes: by size, then lexicographically.
pub(super) fn each_subset(
    m: &mut Machine<'_>,
    items: &[Id],
    sizes: RangeInclusive<usize>,
    visit: Visit<'_>,
) -> Eval<bool> {
    for size in sizes.take_while(|size| *size <= items.len()) {
        let mut chosen: Vec<usize> = (0..size).collect();
        loop {
            m.tick()?;
            let subset = m.heap.intern(Kind::Set, chosen.iter().map(|position| items[*position]));
            if visit(m, subset)? {
                return Ok(true);
            }

            let Some(movable) = (0..size).rfind(|at| chosen[*at] < items.len() - size + at) else { break };
            let first = chosen[movable] + 1;
            chosen[movable..].iter_mut().zip(first..).for_each(|(position, next)| *position = next);
        }
    }
    Ok(false)
}

/// Visits the functions on `domain` whose i-th value is in the i-th range, in lexicographic order.
pub(super) fn each_function(
    m: &mut Machine<'_>,
    domain: Id,
    ranges: &[&[Id]],
    visit: Visit<'_>,
) -> Eval<bool> {
    if ranges.iter().any(|range| range.is_empty()) {
        return Ok(false);
    }

    let mut digits = vec![0; ranges.len()];
    loop {
        m.tick()?;
        let (kind, start) = m.heap.begin_function(domain);
        m.heap.stack.extend(digits.iter().zip(ranges).map(|(digit, range)| range[*digit]));
        let function = m.heap.finish(kind, start);
        if visit(m, function)? {
            return Ok(true);
        }

        let Some(movable) = (0..digits.len()).rfind(|at| digits[*at] + 1 < ranges[*at].len()) else {
            return Ok(false);
        };
        digits[movable] += 1;
        digits[movable + 1..].fill(0);
    }
}
