//! Matches triggers in the tables of a model, and keeps the instances that the model does not already satisfy.

use indexmap::IndexSet;
use rustc_hash::FxBuildHasher;

use super::ground::{Value, compute};
use super::instances::{Instance, Instances};
use super::order::Order;
use super::relevance::{Column, Entry, Tables};
use super::terms::{Head, Quantifier, Sort, SymbolId, TermId, Terms};

/// The matches of one quantifier that suffice for a round.
const ENOUGH: usize = 8;
/// The further steps in which a quantifier that has that many looks for false ones, which are better.
const PATIENCE: u64 = 2_000;
/// The generations beyond the level in which false instances are sought.
const LOOKAHEAD: u32 = 3;
/// How often one match may continue in another term with the same value. A deep trigger would try all their combinations.
const MAX_DETOURS: u32 = 2;
/// What a trigger costs more for each variable that may be any value of some kind, such as any integer.
const UNSELECTIVE: u32 = 4;

/// An instance that is not known to be true in the model.
pub(super) struct Match {
    pub(super) instance: Instance,
    /// The generation of its new terms.
    pub(super) generation: u32,
}

/// The search for matches in one model.
pub(super) struct Matcher<'a> {
    terms: &'a Terms,
    tables: &'a Tables,
    known: &'a Instances,
    order: &'a Order,
    /// The arguments of the applications that are being evaluated.
    stack: Vec<Value>,
    /// The last value of each part of a quantifier, with the binding for which it was computed.
    evaluated: Vec<(u64, Option<Value>)>,
    /// The number of times that the values of the variables have changed, which identifies their current binding.
    binding: u64,
    pub(super) n_steps: u64,
    max_steps: u64,
    /// Whether a higher level than the last may have further matches.
    pub(super) has_more: bool,
}

/// The search for the instances of one quantifier with its parameters.
struct Search<'a> {
    quantifier: &'a Quantifier,
    atom: TermId,
    /// The values of the parameters, and of the bound variables so far.
    values: Vec<Option<Value>>,
    /// The terms of those bound variables.
    bound: Vec<TermId>,
    goals: Vec<Goal>,
    /// What the current trigger adds to the generation of the terms that match it.
    weight: u32,
    /// The latest generation of an instance that is not false.
    level: u32,
    n_detours: u32,
    /// The step at which the search ends.
    last_step: u64,
    visited: IndexSet<Vec<Option<Value>>, FxBuildHasher>,
    falsified: Vec<Match>,
    undecided: Vec<Match>,
}

/// A part of a trigger that has still to match: any term, or one with the value of the target.
#[derive(Clone, Copy)]
struct Goal {
    pattern: TermId,
    target: Option<(TermId, Value)>,
}

impl<'a> Matcher<'a> {
    pub(super) fn new(
        terms: &'a Terms,
        tables: &'a Tables,
        known: &'a Instances,
        order: &'a Order,
        max_steps: u64,
    ) -> Self {
        let evaluated = vec![(0, None); terms.len()];
        Self {
            terms,
            tables,
            known,
            order,
            stack: Vec::new(),
            evaluated,
            binding: 0,
            n_steps: 0,
            max_steps,
            has_more: false,
        }
    }

    /// Some new instances of each quantifier that is true in the model: those that are false, and those up to a generation
    /// that are undecided.
    pub(super) fn matches(&mut self, level: u32) -> Vec<Match> {
        self.has_more = false;
        let mut all = Vec::new();
        for (position, (symbol, table)) in self.terms.symbols.iter().zip(&self.tables.of_symbols).enumerate()
        {
            let Some(quantifier) = &symbol.quantifier else { continue };
            let quota = self.order.quota(quantifier, self.known.count(SymbolId(position)));
            for (parameters, entry) in table.iter().filter(|(_, entry)| entry.value != 0) {
                let mut search = Search::new(quantifier, entry.term, parameters, level, self.max_steps);
                self.match_triggers(&mut search, entry, quota.weight);
                search.undecided.sort_by_key(|it| it.generation);
                all.extend(search.falsified.into_iter().chain(search.undecided).take(quota.n_instances));
            }
        }
        all
    }

    fn match_triggers(&mut self, search: &mut Search<'_>, atom: &Entry, weight: u32) {
        self.binding += 1;
        let triggers = &search.quantifier.triggers;
        let penalties: Vec<u32> =
            triggers.iter().map(|it| it.iter().map(|term| self.penalty(*term)).sum()).collect();
        let least = penalties.iter().copied().min().unwrap_or(0);
        for (trigger, penalty) in triggers.iter().zip(penalties) {
            search.weight = weight + penalty - least;
            search.goals =
                trigger.iter().rev().map(|pattern| Goal { pattern: *pattern, target: None }).collect();
            self.solve(search, atom.generation);
        }
    }

    fn penalty(&self, pattern: TermId) -> u32 {
        let is_variable = |term: TermId| matches!(self.terms.node(term).head, Head::Variable(_));
        let is_test = matches!(self.terms.node(pattern).args[..], [only] if is_variable(only));
        if is_test && self.terms.sort(pattern) == Sort::Bool { UNSELECTIVE } else { 0 }
    }

    /// Matches the remaining goals in all ways, after terms up to this generation have matched the others.
    fn solve(&mut self, search: &mut Search<'_>, generation: u32) {
        self.n_steps += 1;
        if self.n_steps > search.last_step {
            return;
        }
        if generation + search.weight > search.level + LOOKAHEAD {
            self.has_more = true;
            return;
        }
        let Some(goal) = search.goals.pop() else { return self.finish(search, generation + search.weight) };
        let value = goal.target.and_then(|_| self.evaluate(goal.pattern, &search.values));
        match (self.terms.node(goal.pattern).head, goal.target) {
            (_, Some((_, wanted))) if value == Some(wanted) => self.solve(search, generation),
            _ if value.is_some() => {}
            (Head::Variable(number), Some((term, value))) => {
                search.values[number] = Some(value);
                search.bound[number - search.quantifier.n_parameters] = term;
                self.binding += 1;
                if self.evaluate(search.quantifier.body, &search.values) != Some(1) {
                    self.solve(search, generation);
                }
                search.values[number] = None;
                self.binding += 1;
            }
            _ => self.solve_application(search, goal, generation),
        }
        search.goals.push(goal);
    }

    fn solve_application(&mut self, search: &mut Search<'_>, goal: Goal, generation: u32) {
        let terms = self.terms;
        let tables = self.tables;
        let pattern = terms.node(goal.pattern);
        let Head::Symbol(symbol) = pattern.head else { return };

        let own = goal.target.and_then(|(term, _)| tables.row_of(term)).filter(|(of, _)| *of == symbol);
        if let Some((_, row)) = own {
            self.descend(search, goal, symbol, row, generation);
        }
        let detour = u32::from(goal.target.is_some());
        if search.n_detours + detour > MAX_DETOURS {
            return;
        }

        let mut columns =
            Vec::from_iter(goal.target.map(|(_, value)| Column { symbol, argument: None, value }));
        for (position, arg) in pattern.args.iter().enumerate() {
            let value = self.evaluate(*arg, &search.values);
            columns.extend(value.map(|value| Column { symbol, argument: Some(position), value }));
        }
        let selected = columns.iter().map(|column| tables.rows(column)).min_by_key(|rows| rows.len());
        search.n_detours += detour;
        for position in 0..selected.map_or(tables.of_symbols[symbol.0].len(), <[usize]>::len) {
            let row = selected.map_or(position, |rows| rows[position]);
            if own != Some((symbol, row)) {
                self.descend(search, goal, symbol, row, generation);
            }
        }
        search.n_detours -= detour;
    }

    /// Matches the arguments of a goal with those in a row of the table of its symbol.
    fn descend(
        &mut self,
        search: &mut Search<'_>,
        goal: Goal,
        symbol: SymbolId,
        row: usize,
        generation: u32,
    ) {
        let terms = self.terms;
        let Some((values, entry)) = self.tables.of_symbols[symbol.0].get_index(row) else { return };
        if goal.target.is_some_and(|(_, value)| value != entry.value) {
            return;
        }
        let n_goals = search.goals.len();
        let targets = terms.node(entry.term).args.iter().copied().zip(values.iter().copied());
        let goals = terms.node(goal.pattern).args.iter().zip(targets);
        search.goals.extend(goals.map(|(pattern, target)| Goal { pattern: *pattern, target: Some(target) }));
        // Variables go first, since each prunes the search in the other arguments.
        search.goals[n_goals..].sort_by_key(|it| matches!(terms.node(it.pattern).head, Head::Variable(_)));
        self.solve(search, generation.max(entry.generation));
        search.goals.truncate(n_goals);
    }

    fn finish(&mut self, search: &mut Search<'_>, generation: u32) {
        if search.values.contains(&None) {
            return;
        }
        let is_false = match self.evaluate(search.quantifier.body, &search.values) {
            Some(0) => true,
            None if generation <= search.level => false,
            None => return self.has_more = true,
            Some(_) => return,
        };
        let instance = Instance { atom: search.atom, values: search.bound.clone() };
        if self.known.contains(&instance) || !search.visited.insert(search.values.clone()) {
            return;
        }

        if is_false { &mut search.falsified } else { &mut search.undecided }
            .push(Match { instance, generation });
        if search.falsified.len() >= ENOUGH {
            search.last_step = 0;
        } else if search.visited.len() >= ENOUGH {
            search.last_step = search.last_step.min(self.n_steps + PATIENCE);
        }
    }

    /// The value of a part of a quantifier, if the tables determine it.
    fn evaluate(&mut self, term: TermId, variables: &[Option<Value>]) -> Option<Value> {
        self.n_steps += 1;
        if self.evaluated[term.0].0 != self.binding {
            let value = self.evaluate_anew(term, variables);
            self.evaluated[term.0] = (self.binding, value);
        }
        self.evaluated[term.0].1
    }

    fn evaluate_anew(&mut self, term: TermId, variables: &[Option<Value>]) -> Option<Value> {
        let node = self.terms.node(term);
        let args = &node.args;
        match node.head {
            Head::Variable(number) => variables[number],
            Head::Number(number) => number.try_into().ok(),
            Head::Symbol(symbol) => {
                let start = self.stack.len();
                let has_arguments = args.iter().all(|arg| {
                    let value = self.evaluate(*arg, variables);
                    self.stack.extend(value);
                    value.is_some()
                });
                let table = &self.tables.of_symbols[symbol.0];
                let value =
                    if has_arguments { table.get(&self.stack[start..]).map(|it| it.value) } else { None };
                self.stack.truncate(start);
                value
            }
            Head::And | Head::Or => {
                let deciding = Value::from(node.head == Head::Or);
                let mut result = Some(1 - deciding);
                for arg in args {
                    match self.evaluate(*arg, variables) {
                        Some(value) if value == deciding => return Some(deciding),
                        Some(_) => {}
                        None => result = None,
                    }
                }
                result
            }
            Head::Not => Some((self.evaluate(args[0], variables)? == 0).into()),
            Head::If => {
                let branch = if self.evaluate(args[0], variables)? == 0 { args[2] } else { args[1] };
                self.evaluate(branch, variables)
            }
            head @ (Head::Equal | Head::Less | Head::LessEqual | Head::Arithmetic(_)) => {
                compute(head, self.evaluate(args[0], variables)?, self.evaluate(args[1], variables)?)
            }
        }
    }
}

impl<'a> Search<'a> {
    fn new(
        quantifier: &'a Quantifier,
        atom: TermId,
        parameters: &[Value],
        level: u32,
        last_step: u64,
    ) -> Self {
        let mut values: Vec<Option<Value>> = parameters.iter().copied().map(Some).collect();
        values.resize(parameters.len() + quantifier.n_bound, None);
        Self {
            quantifier,
            atom,
            values,
            bound: vec![atom; quantifier.n_bound],
            goals: Vec::new(),
            weight: 0,
            n_detours: 0,
            level,
            last_step,
            visited: IndexSet::default(),
            falsified: Vec::new(),
            undecided: Vec::new(),
        }
    }
}
