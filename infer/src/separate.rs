//! The cheapest clause that is false in one state and true in all that are known to be reached.
//!
//! Clauses are never listed. For some names and their values in the bad state, the literals that are false there have to
//! cover a table of cases from good states. What covers the table is tried on all good states, and a case in which it fails
//! becomes a row. So a table holds only the few cases that have mattered.
//!
//! Invariant: a clause that is given out is true in each good state.

mod atoms;
mod cover;
mod grammar;
mod terms;
mod truths;
mod values;

use std::collections::BTreeSet;

use eval::hash::FastHash;
use eval::instance::Instance;
use eval::value::State;
use indexmap::{IndexMap, IndexSet};
use lang::ids::IdVec;
use lang::typed::Module;

use crate::candidate::Candidate;
use crate::expr::is_scalar;
use crate::states::WorldId;
use crate::vocabulary::Vocabulary;
use cover::{Limits, NoCover, cover};
use grammar::Grammar;
pub(crate) use terms::Clause;
use terms::{Literal, Term, Terms};
use truths::{Seen, Truths};

/// What a clause costs on top if it does not exclude the states that are bad for the same reason, too.
const BESIDE_THE_POINT: u32 = 3;

/// What each literal costs beside its atom.
const LITERAL: u32 = 2;
/// How many names of a clause range over sets of the state, and how many cases of a bad state are looked at for some names.
const MAX_OF_STATE: usize = 2;
const MAX_CASES: usize = 200;

/// How much may be said.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq)]
pub(crate) struct Language {
    /// What a clause costs at most, and how many names and literals it has.
    pub(crate) cost: u32,
    pub(crate) n_names: usize,
    pub(crate) n_literals: usize,
    /// How many choices of names there are, and how many atoms for each.
    pub(crate) n_scopes: usize,
    pub(crate) n_atoms: usize,
}

/// Some names, and what is known of the clauses about them.
#[derive(Debug, Default)]
struct Scope {
    names: Vec<Term>,
    cost: u32,
    /// None until a bad state has values for the names.
    literals: Option<Vec<Literal>>,
    /// What each literal costs.
    costs: Vec<u32>,
    /// The literals that are true in cases of good states.
    rows: Vec<Vec<u64>>,
    /// The literals that are false in cases of bad states, with the cost below which no clause is made of them.
    cases: IndexMap<Vec<u64>, u32, FastHash>,
}

/// Tells bad states from good ones.
pub(crate) struct Separator<'m> {
    grammar: Grammar<'m>,
    truths: Truths<'m>,
    language: Language,
    scopes: Vec<Scope>,
    /// The good states, and whether each is known to be reached.
    good: Vec<(Seen, bool)>,
    /// Their positions; the one that last refuted a clause comes first.
    order: Vec<usize>,
    banned: Vec<Clause>,
    is_over: &'m dyn Fn() -> bool,
}

impl<'m> Separator<'m> {
    /// It knows no state yet, and no language.
    pub(crate) fn new(
        module: &'m Module,
        vocabulary: &'m Vocabulary,
        instances: &'m IdVec<WorldId, Instance>,
        is_over: &'m dyn Fn() -> bool,
    ) -> Self {
        let (grammar, truths) =
            (Grammar::new(Terms::new(module, vocabulary)), Truths::new(module, instances));
        let (language, scopes, good, order, banned) = Default::default();
        Self { grammar, truths, language, scopes, good, order, banned, is_over }
    }

    /// Takes a state as good: because it `is_reached`, or because this language cannot exclude it.
    pub(crate) fn allow(&mut self, world: WorldId, state: &State, is_reached: bool) {
        self.order.push(self.good.len());
        self.good.push((self.truths.see(world, state), is_reached));
        // States of one walk are much alike, so they are spread out.
        let last = self.order.len() - 1;
        self.order.swap(last, last - last.wrapping_mul(0x9e37_79b9) / 64 % (last / 2 + 1));
    }

    /// How many states are good.
    pub(crate) fn n_good(&self) -> usize {
        self.good.len()
    }

    /// Whether a clause is true in the good states but for the first so many.
    pub(crate) fn holds_since(&mut self, clause: &Clause, n_good: usize) -> bool {
        self.good[n_good..]
            .iter()
            .all(|(seen, _)| !self.truths.look(&self.grammar.terms, seen).violates(clause))
    }

    /// The position of the first of some clauses that a state violates.
    pub(crate) fn first_false<'c>(
        &mut self,
        world: WorldId,
        state: &State,
        mut clauses: impl Iterator<Item = &'c Clause>,
    ) -> Option<usize> {
        let seen = self.truths.see(world, state);
        clauses.position(|clause| self.truths.look(&self.grammar.terms, &seen).violates(clause))
    }

    /// Gives out neither this clause from now on, nor a longer one.
    pub(crate) fn ban(&mut self, clause: Clause) {
        self.banned.push(clause);
    }

    /// Goes on with another language, and forgets what was only so in the last.
    pub(crate) fn speak(&mut self, language: Language) {
        let mut all: Vec<_> = std::mem::take(&mut self.good).into_iter().map(Some).collect();
        self.good = self
            .order
            .iter()
            .filter_map(|at| all[*at].take())
            .filter(|(_, is_reached)| *is_reached)
            .collect();
        self.order = (0..self.good.len()).collect();
        self.banned.clear();
        self.language = language;
        self.drop_equal_domains();
        self.scopes.clear();
        let mut open: BTreeSet<(u32, Vec<Term>)> = BTreeSet::from([(0, Vec::new())]);
        while let Some((cost, names)) = open.pop_first().filter(|_| self.scopes.len() < language.n_scopes) {
            for name in
                if names.len() < language.n_names { self.grammar.next_names(&names) } else { Vec::new() }
            {
                let terms = &self.grammar.terms;
                let longer = [&names[..], &[name]].concat();
                let n_of_state = longer.iter().filter(|own| terms[**own].reads_state).count();
                if n_of_state <= MAX_OF_STATE && longer.is_sorted_by_key(|own| terms.node(*own).1) {
                    open.insert((
                        cost + 1
                            + u32::from(terms[name].reads_state || !is_scalar(&terms[name].sort))
                            + u32::from(names.len() > 2),
                        longer,
                    ));
                }
            }
            self.scopes.push(Scope { names, cost, ..Scope::default() });
        }
    }

    /// Two names for one set would give each clause twice.
    fn drop_equal_domains(&mut self) {
        let mut known = BTreeSet::new();
        for set in std::mem::take(&mut self.grammar.domains) {
            let value = |(seen, _): &(Seen, bool)| self.truths.look(&self.grammar.terms, seen).value(set);
            let values: Vec<_> = self.good.iter().map(value).collect();
            if known.insert((self.grammar.element(set), values)) {
                self.grammar.domains.push(set);
            }
        }
    }

    /// The cheapest clause that excludes a state; nothing if the language has none, or once it is over. One that excludes
    /// those which are `alike`, too, is about what makes the state bad, and may cost a little more.
    pub(crate) fn separate(
        &mut self,
        world: WorldId,
        bad: &State,
        alike: &[State],
    ) -> Option<(Clause, Candidate)> {
        let bad: Vec<Seen> =
            [bad].into_iter().chain(alike).map(|state| self.truths.see(world, state)).collect();
        let mut cases: Vec<Option<[IndexSet<usize>; 2]>> = vec![None; self.scopes.len()];
        let turns = (0..=self.language.cost + BESIDE_THE_POINT)
            .flat_map(|cost| [(0, cost), (1, cost.saturating_sub(BESIDE_THE_POINT))]);
        for (turn, cost) in turns {
            for (scope, cases) in cases.iter_mut().enumerate() {
                // Many names are tied together by several literals.
                let Scope { names, cost: of_names, .. } = &self.scopes[scope];
                let least = of_names + LITERAL * u32::try_from(names.len().clamp(1, 3)).unwrap_or(0);
                if !(least..=self.language.cost).contains(&cost) {
                    continue;
                }
                for case in &cases.get_or_insert_with(|| self.cases(scope, &bad))[turn] {
                    if let Some(clause) = self.clause(scope, *case, cost) {
                        let candidate = self.grammar.terms.candidate(&clause, cost);
                        return Some((clause, candidate));
                    }
                }
                if (self.is_over)() {
                    return None;
                }
            }
        }
        None
    }

    /// The different cases that the first of some bad states has for the names of a scope, by their positions there: with
    /// what is false in all of these states, and with what is false in the first.
    fn cases(&mut self, scope: usize, all: &[Seen]) -> [IndexSet<usize>; 2] {
        let (bad, alike) = (&all[0], &all[1..]);
        let Scope { names, literals, costs, cases, .. } = &mut self.scopes[scope];
        let mut found = [IndexSet::new(), IndexSet::new()];
        let no_values = Clause { names: names.clone(), literals: Vec::new() };
        if !self.truths.look(&self.grammar.terms, bad).violates(&no_values) {
            return found;
        }
        let literals = literals.get_or_insert_with(|| {
            let all = self.grammar.literals(names, self.language.n_atoms);
            costs.extend(all.iter().map(|(_, cost)| LITERAL + cost));
            all.into_iter().map(|(literal, _)| literal).collect()
        });
        let mut rows = Vec::new();
        self.truths.look(&self.grammar.terms, bad).cases(names, 0, &mut |look| {
            if rows.len() < MAX_CASES {
                rows.push((look.names(), look.row(literals, false)));
            }
        });
        let mut position = |row: Vec<u64>| {
            let entry = cases.entry(row);
            (entry.index(), *entry.or_insert(0) < u32::MAX)
        };
        for (values, mut row) in rows {
            let (own, true) = position(row.clone()) else { continue };
            found[1].insert(own);
            let is_in_all = alike.iter().all(|other| {
                let mut look = self.truths.look(&self.grammar.terms, other);
                let has_them = look.give(names, values);
                if has_them {
                    row.iter_mut().zip(look.row(literals, false)).for_each(|(own, other)| *own &= other);
                }
                has_them
            });
            found[0].extend(is_in_all.then(|| position(row).0));
        }
        found
    }

    /// A clause of this cost at most that is false in a case of a bad state.
    fn clause(&mut self, scope: usize, case: usize, cost: u32) -> Option<Clause> {
        let Scope { names, literals, costs, rows, cases, cost: of_names } = &mut self.scopes[scope];
        let (literals, (allowed, least)) = (literals.as_ref()?, cases.get_index_mut(case)?);
        let literal = |at: &usize| literals[*at];
        let is_banned = |chosen: &[usize]| {
            let mut own = self.banned.iter().filter(|clause| clause.names == *names);
            own.any(|clause| clause.literals.iter().all(|part| chosen.iter().any(|at| literal(at) == *part)))
        };
        let limits = Limits {
            costs,
            cost: cost - *of_names,
            n_literals: self.language.n_literals,
            is_banned: &is_banned,
        };
        while *least <= cost && !(self.is_over)() {
            match cover(rows, allowed, limits) {
                Err(NoCover::AtAll) => *least = u32::MAX,
                Err(NoCover::WithinLimits) => *least = cost + 1,
                Ok(chosen) => {
                    let clause =
                        Clause { names: names.clone(), literals: chosen.iter().map(literal).collect() };
                    let refuting = self.order.iter().enumerate().find_map(|(position, state)| {
                        let mut look = self.truths.look(&self.grammar.terms, &self.good[*state].0);
                        look.violates(&clause).then(|| (position, look.row(literals, true)))
                    });
                    let Some((position, row)) = refuting else {
                        if self.grammar.terms.uses_all_names(&clause) {
                            return Some(clause);
                        }
                        // It was said with fewer names, and banned.
                        *least = u32::MAX;
                        break;
                    };
                    self.order[..=position].rotate_right(1);
                    rows.push(row);
                }
            }
        }
        None
    }
}
