//! Clause learning: finds the cheapest clause that is false in a *bad* state and true in all *good*
//! (reachable) states.
//!
//! Clauses are not enumerated. A *scope* is a list of bound variables, and a *case* is a state with values
//! for them. For a case of the bad state, the literals that are false there must form a hitting set for a
//! table of cases of good states. Each hitting set is tested on all good states, and a case that falsifies it
//! becomes a new row. The table therefore holds only the few cases that have mattered.
//!
//! Invariant: every returned clause is true in every good state.

mod affine;
mod atoms;
mod cover;
mod evaluate;
mod generalize;
mod grammar;
mod intern;
mod negation;
mod shortcuts;
mod tables;
mod terms;

use std::collections::BTreeSet;

use budget::Budget;
use eval::hash::FastHash;
use eval::instance::Instance;
use eval::value::State;
use indexmap::{IndexMap, IndexSet};
use lang::typed::Module;

use crate::candidate::Candidate;
use crate::expr::is_scalar;
use crate::precondition::Cube;
use crate::session::Options;
use crate::states::InstanceId;
use crate::vocabulary::{Vocabulary, Word, WordId};
use cover::{CoverLimits, NoCover, cheapest_cover};
pub(crate) use evaluate::InternedState;
use evaluate::TermEvaluator;
use grammar::Grammar;
use tables::FactTable;
pub(crate) use terms::Clause;
use terms::{Literal, Term, Terms};

/// The cost penalty of each [`Generality`], in its order.
const PENALTIES: [u32; 3] = [0, 3, 7];

/// How far the failure of a clause in a bad state extends to its *variations*: copies that differ only in parts
/// on which the counterexample's step does not depend.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
enum Generality {
    /// The clause is false in all of them.
    AllVariations,
    /// Its bound variables take elements that the first variation has, whose sets are minimal.
    NeededElements,
    Any,
}

/// The cost of a literal, in addition to that of its atom.
const LITERAL_COST: u32 = 2;
/// The maximum number of cases of a bad state per scope.
const MAX_CASES: usize = 200;

/// A clause language: the size limits on the clauses that are searched.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq)]
pub(crate) struct Language {
    /// The maximum cost of a clause. The next two fields limit its bound variables and literals.
    pub(crate) cost: u32,
    pub(crate) n_names: usize,
    pub(crate) n_literals: usize,
    /// The maximum number of bound variables whose domain depends on the state.
    pub(crate) n_state_domains: usize,
    /// The maximum number of scopes. `n_atoms` limits the atoms of each scope.
    pub(crate) n_scopes: usize,
    pub(crate) n_atoms: usize,
    /// The extra cost of an inequality, or of an equation with a count over the state, a sum or a product.
    /// These are hard to prove.
    pub(crate) aggregate_cost: u32,
}

/// A list of bound variables, with the search state for clauses over them.
#[derive(Debug, Default)]
struct Scope {
    bound_variables: Vec<Term>,
    cost: u32,
    /// The available literals; `None` until a bad state has values for the bound variables.
    literals: Option<Vec<Literal>>,
    /// The cost of each literal.
    costs: Vec<u32>,
    /// For each recorded case of a good state, the bit set of its true literals.
    rows: Vec<Vec<u64>>,
    /// For each case of a bad state, the bit set of its false literals, with a lower bound on the cost of a
    /// clause made of them.
    cases: IndexMap<Vec<u64>, u32, FastHash>,
}

/// Learns clauses that separate a bad state from the good states.
pub(crate) struct Separator<'m> {
    grammar: Grammar<'m>,
    evaluator: TermEvaluator<'m>,
    /// The evaluator for states that are looked at only once. It is cleared when it grows large.
    scratch: TermEvaluator<'m>,
    language: Language,
    /// The user's limits on a clause. Only these apply to that of a precondition.
    options: Options,
    scopes: Vec<Scope>,
    /// The good states, each with whether it is known to be reachable.
    good: Vec<(InternedState, bool)>,
    /// Indices into `good`, in move-to-front order: the state that last falsified a clause is first.
    order: Vec<usize>,
    /// The tables of the computed facts, and the number of good states that they have observed.
    fact_tables: (Vec<FactTable>, usize),
    banned: Vec<Clause>,
    banned_words: BTreeSet<WordId>,
    limit: Limit<'m>,
}

/// When to stop learning.
#[derive(Clone, Copy)]
struct Limit<'m> {
    allowance: Budget,

    is_stopped: &'m dyn Fn() -> bool,
}

impl Limit<'_> {
    fn is_canceled(&self) -> bool {
        (self.is_stopped)()
    }

    fn is_reached(&self) -> bool {
        self.allowance.is_exhausted() || self.is_canceled()
    }
}

impl<'m> Separator<'m> {
    /// Creates a separator with no instances and an empty language. It abandons evaluation once `is_stopped`.
    pub(crate) fn new(
        module: &'m Module,
        vocabulary: &'m Vocabulary,
        options: Options,

        is_stopped: &'m dyn Fn() -> bool,
    ) -> Self {
        let grammar = Grammar::new(Terms::new(module, vocabulary));
        let (evaluator, scratch) =
            (TermEvaluator::new(module, is_stopped), TermEvaluator::new(module, is_stopped));
        let (language, scopes, good, order, fact_tables, banned, banned_words) = Default::default();
        Self {
            grammar,
            evaluator,
            scratch,
            language,
            options,
            scopes,
            good,
            order,
            fact_tables,
            banned,
            banned_words,
            limit: Limit { allowance: Budget::UNLIMITED, is_stopped },
        }
    }

    pub(crate) fn vocabulary(&self) -> &'m Vocabulary {
        self.grammar.terms.vocabulary
    }

    pub(crate) fn word(&self, id: WordId) -> &Word {
        self.grammar.terms.word(id)
    }

    pub(crate) fn language(&self) -> Language {
        self.language
    }

    /// Limits the work of learning clauses.
    pub(crate) fn set_allowance(&mut self, allowance: Budget) {
        self.limit.allowance = allowance;
    }

    /// Whether no more clauses may be learned.
    pub(crate) fn is_over(&self) -> bool {
        self.limit.is_reached()
    }

    /// Adds the instance with the next id.
    pub(crate) fn add_instance(&mut self, instance: &'m Instance) {
        self.evaluator.add_instance(instance);
        self.scratch.add_instance(instance);
    }

    /// Prepares a state for [`Self::holds`].
    pub(crate) fn intern(&mut self, instance: InstanceId, state: &State) -> InternedState {
        self.evaluator.intern_state(instance, state)
    }

    /// Whether a clause is true in a state.
    pub(crate) fn holds(&mut self, clause: &Clause, state: &InternedState) -> bool {
        !self.evaluator.view(&self.grammar.terms, state).violates(clause)
    }

    /// Adds a good state, which either was reached (`is_reached`) or cannot be excluded in this language.
    pub(crate) fn add_good_state(&mut self, instance_id: InstanceId, state: &State, is_reached: bool) {
        self.order.push(self.good.len());
        self.good.push((self.evaluator.intern_state(instance_id, state), is_reached));
        // Consecutive states of a walk are similar, so shuffle them.
        let last = self.order.len() - 1;
        self.order.swap(last, last - last.wrapping_mul(0x9e37_79b9) / 64 % (last / 2 + 1));
    }

    /// The number of good states.
    pub(crate) fn n_good(&self) -> usize {
        self.good.len()
    }

    /// Whether a clause is true in all good states after the first `n_good`.
    pub(crate) fn holds_since(&mut self, clause: &Clause, n_good: usize) -> bool {
        self.good[n_good..]
            .iter()
            .all(|(interned, _)| !self.evaluator.view(&self.grammar.terms, interned).violates(clause))
    }

    /// The label of the first clause that reads a variable in `mask` and is not true in a state.
    pub(crate) fn first_false<'c, T>(
        &mut self,
        instance: InstanceId,
        state: &State,
        clauses: impl Iterator<Item = (T, &'c Clause)>,
        mask: u64,
    ) -> Option<T> {
        let terms = &self.grammar.terms;
        let mut clauses = clauses.filter(|(_, clause)| terms.variables(clause) & mask != 0).peekable();
        clauses.peek()?;
        self.scratch.clear_if_large();
        let interned = self.scratch.intern_state(instance, state);
        clauses
            .find(|(_, clause)| self.scratch.view(terms, &interned).violates(clause))
            .map(|(label, _)| label)
    }

    /// Prevents this clause, and any that extends it, from being returned.
    pub(crate) fn ban(&mut self, clause: Clause) {
        if !self.banned.contains(&clause) {
            self.banned.push(clause);
        }
    }

    /// The words that occur in a clause.
    pub(crate) fn words(&self, clause: &Clause) -> Vec<WordId> {
        clause.literals.iter().flat_map(|(atom, _)| self.grammar.terms.words(*atom)).collect()
    }

    /// Prevents all clauses with this word from being returned.
    pub(crate) fn ban_word(&mut self, word: WordId) {
        self.banned_words.insert(word);
        for scope in &mut self.scopes {
            let (bound_variables, cost) = (std::mem::take(&mut scope.bound_variables), scope.cost);
            *scope = Scope { bound_variables, cost, ..Scope::default() };
        }
    }

    /// Switches to another language, and forgets the previous one's bans and the states that it only presumed
    /// reachable.
    pub(crate) fn set_language(&mut self, language: Language) {
        let is_unchanged = self.banned.is_empty()
            && self.banned_words.is_empty()
            && self.good.iter().all(|(_, is_reached)| *is_reached);
        if language == self.language && is_unchanged {
            return;
        }

        let mut all: Vec<_> = std::mem::take(&mut self.good).into_iter().map(Some).collect();
        self.good = self
            .order
            .iter()
            .filter_map(|at| all[*at].take())
            .filter(|(_, is_reached)| *is_reached)
            .collect();
        self.order = (0..self.good.len()).collect();
        self.banned.clear();
        self.banned_words.clear();
        self.language = language;
        self.drop_equal_domains();
        self.fact_tables = (self.grammar.fact_tables(), 0);
        self.scopes.clear();
        let mut open: BTreeSet<(u32, Vec<Term>)> = BTreeSet::from([(0, Vec::new())]);
        while let Some((cost, names)) = open.pop_first().filter(|_| self.scopes.len() < language.n_scopes) {
            for name in if names.len() < language.n_names {
                self.grammar.next_bound_variables(&names)
            } else {
                Vec::new()
            } {
                let terms = &self.grammar.terms;
                let longer = [&names[..], &[name]].concat();
                let n_of_state = longer.iter().filter(|term| terms[**term].reads_state()).count();
                if n_of_state <= language.n_state_domains
                    && longer.is_sorted_by_key(|term| terms.node(*term).1)
                {
                    open.insert((
                        cost + 1
                            + u32::from(terms[name].reads_state() || !is_scalar(&terms[name].sort))
                            + u32::from(names.len() > 2),
                        longer,
                    ));
                }
            }
            self.scopes.push(Scope { bound_variables: names, cost, ..Scope::default() });
        }
    }

    /// Removes domains that equal an earlier one in all good states, since they would duplicate every clause.
    fn drop_equal_domains(&mut self) {
        let mut known = BTreeSet::new();
        for set in std::mem::take(&mut self.grammar.domains) {
            let value = |(interned, _): &(InternedState, bool)| {
                self.evaluator.view(&self.grammar.terms, interned).value(set)
            };
            let values: Vec<_> = self.good.iter().map(value).collect();
            if known.insert((self.grammar.element(set), values)) {
                self.grammar.domains.push(set);
            }
        }
    }

    /// Finds the cheapest clause that excludes `bad`. Returns `None` if the language has none or the search
    /// is stopped.
    ///
    /// A clause that also excludes the variations of `bad` in `variations` is more likely to capture the
    /// cause, so it may cost slightly more. The negation of the `cube` that explains the bad state competes with the
    /// clauses of the grammar.
    pub(crate) fn separate(
        &mut self,
        instance_id: InstanceId,
        bad: &State,
        variations: &[State],
        cube: Option<&Cube>,
    ) -> Option<(Clause, Candidate)> {
        let bad: Vec<InternedState> = [bad]
            .into_iter()
            .chain(variations)
            .map(|state| self.evaluator.intern_state(instance_id, state))
            .collect();

        let negation = cube.and_then(|cube| self.negate(cube, &bad[0]));

        let mut cases: Vec<[Option<IndexSet<usize>>; 3]> = vec![Default::default(); self.scopes.len()];
        let levels = [Generality::AllVariations, Generality::NeededElements, Generality::Any];
        let turns = (0..=self.language.cost + PENALTIES[2])
            .flat_map(|cost| levels.map(|level| (level, cost.saturating_sub(PENALTIES[level as usize]))));
        for (level, cost) in turns {
            if level == Generality::AllVariations && negation.as_ref().is_some_and(|(_, it)| it.cost < cost) {
                return negation;
            }

            for (scope, cases) in cases.iter_mut().enumerate() {
                if !(self.least_cost(&self.scopes[scope])..=self.language.cost).contains(&cost) {
                    continue;
                }
                for case in
                    &*cases[level as usize].get_or_insert_with(|| self.record_cases(scope, &bad, level))
                {
                    if let Some(clause) = self.find_clause(scope, *case, cost) {
                        let clause = self.generalized(clause);
                        let candidate = self.grammar.terms.to_candidate(&clause, cost);
                        return Some((clause, candidate));
                    }
                }
                if self.limit.is_reached() {
                    return negation;
                }
            }
        }
        negation
    }

    /// The negation of a cube that explains a bad state.
    pub(crate) fn negate_cube(
        &mut self,
        instance: InstanceId,
        bad: &State,
        cube: &Cube,
    ) -> Option<(Clause, Candidate)> {
        let bad = self.intern(instance, bad);
        self.negate(cube, &bad)
    }

    /// The cost at which a scope is first searched. A clause needs several literals to relate several bound
    /// variables, but none for one that only selects the domain of another, as `p` does in `\A m \in inbox[p]`.
    fn least_cost(&self, scope: &Scope) -> u32 {
        let terms = &self.grammar.terms;
        let domains = scope.bound_variables.iter().map(|name| terms.node(*name).1[0]);
        let in_domains = domains.fold(0, |slots, domain| slots | terms[domain].slots);

        let n_related = u32::try_from(scope.bound_variables.len()).unwrap_or(0) - in_domains.count_ones();
        scope.cost + LITERAL_COST * n_related.clamp(1, 3)
    }

    /// The first [splitting](generalize) of a clause that holds in all good states, or else the clause.
    fn generalized(&mut self, clause: Clause) -> Clause {
        let mut all = generalize::splittings(&mut self.grammar.terms, &clause);
        all.retain(|it| !self.banned.contains(it));
        let terms = &self.grammar.terms;
        let is_true = |it: &Clause| {
            self.order.iter().all(|state| !self.evaluator.view(terms, &self.good[*state].0).violates(it))
        };
        all.into_iter().find(is_true).unwrap_or(clause)
    }

    /// The [facts about protocols with rounds](tables) that hold in all good states.
    pub(crate) fn computed_facts(&mut self) -> Vec<(Clause, Candidate)> {
        let (tables, n_observed) = &mut self.fact_tables;
        for (state, _) in &self.good[std::mem::replace(n_observed, self.good.len())..] {
            if self.limit.is_canceled() {
                tables.clear();
            }
            for table in &mut *tables {
                table.observe(&self.grammar, &mut self.evaluator, state);
            }
        }
        let mut facts: Vec<Clause> =
            tables.iter().flat_map(|table| table.facts(&self.grammar.terms)).collect();
        facts.retain(|clause| {
            self.grammar.terms.uses_all_bound_variables(clause)
                && !self.banned.contains(clause)
                && !self.words(clause).iter().any(|word| self.banned_words.contains(word))
        });
        let with_candidate = |clause: Clause| {
            let cost = u32::try_from(clause.literals.len()).unwrap_or(u32::MAX);
            let candidate = self.grammar.terms.to_candidate(&clause, cost);
            (clause, candidate)
        };
        facts.into_iter().map(with_candidate).collect()
    }

    /// Records the distinct cases of the bad state `all[0]` for a scope, and returns their indices. The other
    /// states are its variations.
    fn record_cases(&mut self, scope: usize, all: &[InternedState], level: Generality) -> IndexSet<usize> {
        let (bad, variations) = (&all[0], &all[1..]);
        let Scope { bound_variables: names, literals, costs, cases, .. } = &mut self.scopes[scope];
        let terms = &self.grammar.terms;
        let mut assignments = Vec::new();
        self.evaluator
            .view(terms, bad)
            .for_each_case(names, 0, &mut |view| assignments.push(view.assignment()));
        let n_required = match level {
            Generality::AllVariations => variations.len(),
            Generality::NeededElements => variations.len().min(1),
            Generality::Any => 0,
        };
        for other in &variations[..n_required] {
            let mut view = self.evaluator.view(terms, other);
            assignments.retain(|values| view.assign_similar(names, *values));
        }
        assignments.truncate(MAX_CASES);
        if assignments.is_empty() {
            return IndexSet::new();
        }
        let literals = literals.get_or_insert_with(|| {
            let states = self.order.iter().map(|position| &self.good[*position].0);
            let equations = affine::find_equations(&mut self.grammar, &mut self.evaluator, names, states);
            let equations = equations.with_costs(&self.grammar, self.language.aggregate_cost);
            let mut all = self.grammar.literals(names, self.language.n_atoms, &equations);
            if !self.banned_words.is_empty() {
                let is_banned = |word: &WordId| self.banned_words.contains(word);
                all.retain(|((atom, _), _)| !self.grammar.terms.words(*atom).iter().any(is_banned));
            }
            costs.extend(all.iter().map(|(_, cost)| LITERAL_COST + cost));
            all.into_iter().map(|(literal, _)| literal).collect()
        });
        let mut rows: Vec<Vec<u64>> = vec![vec![u64::MAX; literals.len().div_ceil(64)]; assignments.len()];
        for (position, state) in all[..=n_required].iter().enumerate() {
            let mut view = self.evaluator.view(&self.grammar.terms, state);
            for (row, values) in rows.iter_mut().zip(&assignments) {
                // A record with other values in some fields is needed only if the clause fails for it too.
                if position == 0 || level == Generality::AllVariations || !view.assign(names, *values) {
                    view.assign_similar(names, *values);
                    view.keep_false(literals, row);
                }
            }
        }
        let position = |row: Vec<u64>| {
            let entry = cases.entry(row);
            let index = entry.index();
            (*entry.or_insert(0) < u32::MAX).then_some(index)
        };
        rows.into_iter().filter_map(position).collect()
    }

    /// Finds a clause of at most this cost that is false in the given case of a bad state.
    fn find_clause(&mut self, scope: usize, case: usize, cost: u32) -> Option<Clause> {
        let Scope { bound_variables: names, literals, costs, rows, cases, cost: scope_cost } =
            &mut self.scopes[scope];
        let (literals, (allowed, least)) = (literals.as_ref()?, cases.get_index_mut(case)?);
        let literal = |at: &usize| literals[*at];
        let is_banned = |chosen: &[usize]| {
            let mut bans = self.banned.iter().filter(|clause| clause.bound_variables == *names);
            bans.any(|clause| clause.literals.iter().all(|part| chosen.iter().any(|at| literal(at) == *part)))
        };
        let limits = CoverLimits {
            costs,
            cost: cost - *scope_cost,
            n_literals: self.language.n_literals,
            is_banned: &is_banned,
        };
        while *least <= cost && !self.limit.is_reached() {
            match cheapest_cover(rows, allowed, limits) {
                Err(NoCover::AtAll) => *least = u32::MAX,
                Err(NoCover::WithinLimits) => *least = cost + 1,
                Ok(chosen) => {
                    let clause = Clause {
                        bound_variables: names.clone(),
                        literals: chosen.iter().map(literal).collect(),
                    };
                    let refuting = self.order.iter().enumerate().find_map(|(position, state)| {
                        let mut view = self.evaluator.view(&self.grammar.terms, &self.good[*state].0);
                        view.violates(&clause).then(|| (position, view.row(literals)))
                    });
                    let Some((position, row)) = refuting else {
                        if self.grammar.terms.uses_all_bound_variables(&clause) {
                            return Some(clause);
                        }
                        // The clause has an unused bound variable, so it was already found in a smaller scope
                        // and banned.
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
