//! Evaluates terms in states. Only vocabulary words go to the general evaluator, and their results are cached
//! by their arguments and the variables that they read.
//!
//! Invariant: a term has the value of its expression, or is undefined. As an approximation, `Nat` and `Int`
//! are restricted to the numbers in the state and a few more.
//!
//! A *word* is an expression of the module that clauses may use, with its free variables as parameters. A
//! *slot* is the position of a bound variable among the nested quantifiers of a clause. `names` are bound
//! variables.

use std::collections::BTreeSet;
use std::hash::{Hash, Hasher};
use std::ops::ControlFlow;
use std::rc::Rc;

use eval::evaluate::{Bounds, Evaluator, Moment};
use eval::hash::{Fast, FastHash};
use eval::instance::Instance;
use eval::value::{InfiniteSet, State, Value};
use indexmap::IndexMap;
use lang::ids::{Id, IdVec};
use lang::typed::{Module, VariableId};

use super::intern::{Val, ValueTable};
use super::terms::{Clause, Literal, Op, Term, Terms, set_bits};
use crate::expr::part_sorts;
use crate::states::InstanceId;
use crate::vocabulary::{N_SLOTS, WordId};

/// The maximum number of arguments of a term.
pub(crate) const MAX_ARGS: usize = 8;
/// The number of values and cached results that count as many.
const MAX_CACHED: usize = 500_000;

/// A state with its values interned.
#[derive(Debug)]
pub(crate) struct InternedState {
    pub(crate) instance_id: InstanceId,
    pub(crate) state: State,
    variables: IdVec<VariableId, Val>,
    /// The finite substitutes for `Int` and `Nat`.
    integers: Rc<[Val]>,
    naturals: Rc<[Val]>,
}

/// The term evaluator, with its caches.
pub(crate) struct TermEvaluator<'m> {
    module: &'m Module,
    is_over: &'m dyn Fn() -> bool,
    evaluators: IdVec<InstanceId, Evaluator<'m>>,
    values: ValueTable<'m>,
    /// The cached values of each word, keyed by a hash of its inputs. A collision can only mislead the
    /// heuristic search.
    word_cache: Vec<IndexMap<u64, Val, FastHash>>,
    assignment: [Val; N_SLOTS],
    /// For each depth, the logical time at which the state or a bound variable in an earlier slot last
    /// changed.
    stamps: [u64; N_SLOTS + 1],
    term_cache: Vec<CachedValue>,
}

/// The value of a term at a logical time, with the number of leading slots that it depends on.
#[derive(Clone, Copy)]
struct CachedValue {
    stamp: u64,
    value: Val,
    depth: u8,
}

/// The evaluator applied to one state.
pub(crate) struct StateView<'a, 'm> {
    evaluator: &'a mut TermEvaluator<'m>,
    terms: &'a Terms<'m>,
    state: &'a InternedState,
}

impl<'m> TermEvaluator<'m> {
    pub(crate) fn new(module: &'m Module, is_over: &'m dyn Fn() -> bool) -> Self {
        Self {
            module,
            is_over,
            evaluators: IdVec::new(),
            values: ValueTable::new(&module.sorts),
            word_cache: Vec::new(),
            assignment: [Val::NONE; N_SLOTS],
            stamps: [0; N_SLOTS + 1],
            term_cache: Vec::new(),
        }
    }

    /// Adds the instance with the next id.
    pub(crate) fn add_instance(&mut self, instance: &'m Instance) {
        self.evaluators.push(Evaluator::new(self.module, instance, Bounds::Bounded).until(self.is_over));
    }

    /// Forgets all values if there are many, which invalidates the interned states.
    pub(crate) fn clear_if_large(&mut self) {
        if self.values.len() + self.word_cache.iter().map(IndexMap::len).sum::<usize>() > MAX_CACHED {
            *self = Self {
                evaluators: std::mem::take(&mut self.evaluators),
                ..Self::new(self.module, self.is_over)
            };
        }
    }

    pub(crate) fn intern_state(&mut self, instance: InstanceId, state: &State) -> InternedState {
        let variables: IdVec<VariableId, Val> = state.iter().map(|value| self.values.intern(value)).collect();
        let integer_range = &self.evaluators[instance].instance().integers;
        let mut numbers: BTreeSet<i64> = (*integer_range.start()..=integer_range.end() + 1).collect();
        for value in &variables {
            self.values.for_each_number(*value, &mut |number| numbers.extend([number]));
        }
        let mut from = |least: i64| {
            numbers
                .range(least..)
                .map(|integer_range| self.values.intern(&Value::Int(*integer_range)))
                .collect()
        };
        InternedState {
            instance_id: instance,
            state: state.clone(),
            variables,
            integers: from(i64::MIN),
            naturals: from(0),
        }
    }

    pub(crate) fn view<'a>(&'a mut self, terms: &'a Terms<'m>, seen: &'a InternedState) -> StateView<'a, 'm> {
        let new = (self.term_cache.len()..terms.len()).map(|at| terms[Term::from_index(at)].depth());
        self.term_cache.extend(new.map(|depth| CachedValue {
            stamp: 0,
            value: Val::NONE,
            depth: depth.try_into().unwrap_or(u8::MAX),
        }));
        self.word_cache.resize_with(terms.n_words(), IndexMap::default);
        self.stamps = [self.stamps[N_SLOTS] + 1; N_SLOTS + 1];
        StateView { evaluator: self, terms, state: seen }
    }
}

impl StateView<'_, '_> {
    /// Whether a clause is not true in the state. If so, the bound variables keep the falsifying values.
    pub(crate) fn violates(&mut self, clause: &Clause) -> bool {
        self.violates_from(clause, 0).is_break()
    }

    fn violates_from(&mut self, clause: &Clause, depth: usize) -> ControlFlow<()> {
        for (atom, sign) in &clause.literals {
            if self.terms[*atom].depth() == depth && self.value(*atom) == Val::from(*sign) {
                return ControlFlow::Continue(());
            }
        }
        let Some(name) = clause.bound_variables.get(depth) else { return ControlFlow::Break(()) };
        self.for_each_value(*name, |view| view.violates_from(clause, depth + 1))
            .unwrap_or(ControlFlow::Continue(()))
    }

    /// Visits each assignment to the bound variables. Interchangeable variables get ascending values only.
    pub(crate) fn for_each_case(&mut self, names: &[Term], depth: usize, visit: &mut dyn FnMut(&mut Self)) {
        let Some(name) = names.get(depth) else { return visit(self) };
        let is_interchangeable = depth > 0
            && self.terms.node(names[depth - 1]).1 == self.terms.node(*name).1
            && names[depth + 1..].iter().all(|later| self.terms[*later].slots.is_power_of_two());
        let _ = self.for_each_value(*name, |view| {
            if !is_interchangeable || view.evaluator.assignment[depth - 1] < view.evaluator.assignment[depth]
            {
                view.for_each_case(names, depth + 1, visit);
            }
            ControlFlow::Continue(())
        });
    }

    /// The current values of the bound variables.
    pub(crate) fn assignment(&self) -> [Val; N_SLOTS] {
        self.evaluator.assignment
    }

    /// Assigns these values to the bound variables. Returns whether they lie in their domains in this state.
    pub(crate) fn assign(&mut self, names: &[Term], values: [Val; N_SLOTS]) -> bool {
        names.iter().enumerate().all(|(slot, name)| {
            let is_member = self.domain(*name).is_some_and(|members| members.contains(&values[slot]));
            // Terms over the earlier variables keep their cached values.
            if self.evaluator.assignment[slot] != values[slot] {
                self.bind(slot, values[slot]);
            }
            is_member
        })
    }

    /// Like [`Self::assign`], but a record that is not in its domain is replaced by the member with the same tag
    /// that has the most fields in common with it.
    pub(crate) fn assign_similar(&mut self, names: &[Term], values: [Val; N_SLOTS]) -> bool {
        names.iter().zip(values).enumerate().all(|(slot, (name, wanted))| {
            let Some(members) = self.domain(*name) else { return false };
            let found = if members.contains(&wanted) {
                Some(wanted)
            } else {
                self.counterpart(*name, &members, wanted)
            };
            if let Some(value) = found.filter(|value| *value != self.evaluator.assignment[slot]) {
                self.bind(slot, value);
            }
            found.is_some()
        })
    }

    fn counterpart(&self, name: Term, members: &[Val], wanted: Val) -> Option<Val> {
        let (Op::Bound { tag, .. }, _) = self.terms.node(name) else { return None };
        let (values, n_fields) =
            (&self.evaluator.values, part_sorts(self.terms.module, &self.terms[name].sort).len());
        let is_same = |member: Val, at: usize| values.part(member, at) == values.part(wanted, at);
        let similar = members
            .iter()
            .copied()
            .filter(|member| n_fields > 0 && tag.is_none_or(|at| is_same(*member, at)));
        similar.max_by_key(|member| (0..n_fields).filter(|at| is_same(*member, *at)).count())
    }

    fn bind(&mut self, slot: usize, value: Val) {
        self.evaluator.assignment[slot] = value;
        let now = self.evaluator.stamps[N_SLOTS] + 1;
        self.evaluator.stamps[slot + 1..].fill(now);
    }

    /// The bit set of the literals that are true.
    pub(crate) fn row(&mut self, literals: &[Literal]) -> Vec<u64> {
        let mut row = vec![0; literals.len().div_ceil(64)];
        for (position, (atom, sign)) in literals.iter().enumerate() {
            row[position / 64] |= u64::from(self.value(*atom) == (*sign).into()) << (position % 64);
        }
        row
    }

    /// Removes the literals that are not false from a bit set.
    pub(crate) fn keep_false(&mut self, literals: &[Literal], row: &mut [u64]) {
        for (word, bits) in row.iter_mut().enumerate() {
            for bit in set_bits(*bits) {
                if literals
                    .get(64 * word + bit)
                    .is_none_or(|(atom, sign)| self.value(*atom) != (!sign).into())
                {
                    *bits &= !(1 << bit);
                }
            }
        }
    }

    /// The elements of the set that a bound variable ranges over, whatever their tags. Returns `None` if it is
    /// undefined or cannot be enumerated.
    fn domain(&mut self, name: Term) -> Option<Rc<[Val]>> {
        let set = self.value(self.terms.node(name).1[0]);
        Some(Rc::clone(match (self.evaluator.values.members(set), self.evaluator.values.value(set)?) {
            (Some(members), _) => members,
            (None, Value::Infinite(InfiniteSet::Nat)) => &self.state.naturals,
            (None, Value::Infinite(InfiniteSet::Int)) => &self.state.integers,
            (None, _) => return None,
        }))
    }

    /// Visits each value of a bound variable. Returns `None` if its domain is undefined or cannot be
    /// enumerated.
    fn for_each_value(
        &mut self,
        name: Term,
        mut visit: impl FnMut(&mut Self) -> ControlFlow<()>,
    ) -> Option<ControlFlow<()>> {
        let (Op::Bound { slot, tag }, args) = self.terms.node(name) else { return None };
        let tag = tag.map(|at| (at, self.value(args[1])));
        Some(self.domain(name)?.iter().try_for_each(|member| {
            if tag.is_some_and(|(at, value)| self.evaluator.values.part(*member, at) != value) {
                return ControlFlow::Continue(());
            }
            self.bind(slot, *member);
            visit(self)
        }))
    }

    /// The value of a term, if it is a number.
    pub(crate) fn number(&mut self, term: Term) -> Option<i64> {
        let value = self.value(term);
        self.evaluator.values.number(value)
    }

    #[inline]
    pub(crate) fn value(&mut self, term: Term) -> Val {
        budget::Work::TermValue.charge(1);
        let CachedValue { stamp, value, depth } = self.evaluator.term_cache[term.index()];
        let now = self.evaluator.stamps[usize::from(depth)];
        if stamp == now {
            return value;
        }
        let value = self.compute_value(term).unwrap_or(Val::NONE);
        self.evaluator.term_cache[term.index()] = CachedValue { stamp: now, value, depth };
        value
    }

    #[inline(never)]
    fn compute_value(&mut self, term: Term) -> Option<Val> {
        let (op, terms) = self.terms.node(term);
        let mut args = [Val::NONE; MAX_ARGS];
        if !matches!(op, Op::Bound { .. } | Op::Exists | Op::Count | Op::Total) {
            for (arg, term) in args.iter_mut().zip(terms) {
                *arg = Some(self.value(*term)).filter(|value| *value != Val::NONE)?;
            }
        }
        let [a, b, ..] = args;
        let values = &mut self.evaluator.values;
        let size = |values: &ValueTable<'_>| {
            Some(values.members(a).or_else(|| values.members(values.part(a, 0)))?.len())
        };
        Some(match op {
            Op::Bound { slot, .. } => self.evaluator.assignment[slot],
            Op::Variable(id) => self.state.variables[id],
            Op::Word(word) => self.word_value(word, &args[..terms.len()]),
            Op::Index => values.apply(a, b)?,
            Op::Tuple => {
                let items = args[..terms.len()]
                    .iter()
                    .map(|arg| values.value(*arg).cloned())
                    .collect::<Option<_>>()?;
                values.intern(&Value::Tuple(items))
            }
            Op::Part(at) => values.part(a, at),
            Op::Inject(union, variant) => {
                let injected = Value::Record(union, variant, [values.value(a)?.clone()].into());
                values.intern(&injected)
            }
            Op::Domain => values.part(a, 0),
            Op::Size => values.intern(&Value::Int(size(values)?.try_into().ok()?)),
            Op::Successor => values.intern(&Value::Int(values.number(a)?.checked_add(1)?)),
            Op::Sum => values.intern(&Value::Int(values.number(a)?.checked_add(values.number(b)?)?)),
            Op::Product => values.intern(&Value::Int(values.number(a)?.checked_mul(values.number(b)?)?)),
            Op::Number(number) => values.intern(&Value::Int(number)),
            Op::Scale(factor) => values.intern(&Value::Int(values.number(a)?.checked_mul(factor)?)),
            Op::Indicator => values.intern(&Value::Int((a == Val::TRUE).into())),
            Op::Not => (a == Val::FALSE).into(),
            Op::Equal => (a == b).into(),
            Op::Less => (values.number(a)? < values.number(b)?).into(),
            Op::In => values.members(b)?.contains(&a).into(),
            Op::Subset => {
                let larger = values.members(b)?;
                values.members(a)?.iter().all(|member| larger.contains(member)).into()
            }
            Op::Prefix => {
                let length = size(values)?;
                let is_shorter = length <= values.members(values.part(b, 0))?.len();
                (is_shorter && (1..=length).all(|at| values.part(a, at) == values.part(b, at))).into()
            }
            Op::IsEmpty => (size(values)? == 0).into(),
            Op::HasMember(fields) => {
                let fits = |member: &Val| {
                    set_bits(fields)
                        .zip(&args[1..])
                        .all(|(at, expected)| values.part(*member, at) == *expected)
                };
                values.members(a)?.iter().any(fits).into()
            }
            Op::Exists => self.exists(terms[0], &terms[1..])?.into(),
            Op::Count => self.total(terms[0], None, &terms[1..])?,
            Op::Total => self.total(terms[0], Some(terms[1]), &terms[2..])?,
        })
    }

    /// The conjunction of some terms, evaluated from left to right.
    fn all(&mut self, conditions: &[Term]) -> Val {
        conditions.iter().map(|part| self.value(*part)).find(|value| *value != Val::TRUE).unwrap_or(Val::TRUE)
    }

    /// Whether a value of a bound variable satisfies the conditions.
    fn exists(&mut self, name: Term, conditions: &[Term]) -> Option<bool> {
        let mut is_undefined = false;
        let ended = self.for_each_value(name, |view| {
            let value = view.all(conditions);
            is_undefined |= value == Val::NONE;
            if value == Val::TRUE { ControlFlow::Break(()) } else { ControlFlow::Continue(()) }
        })?;
        (ended.is_break() || !is_undefined).then_some(ended.is_break())
    }

    /// The sum of `amount`, or else of 1, over the values of a bound variable that satisfy the conditions.
    fn total(&mut self, name: Term, amount: Option<Term>, conditions: &[Term]) -> Option<Val> {
        let mut total = Some(0_i64);
        let _ = self.for_each_value(name, |view| {
            let summand = match view.all(conditions) {
                Val::TRUE => amount.map_or(Some(1), |amount| view.number(amount)),
                value => (value == Val::FALSE).then_some(0),
            };
            total = total.zip(summand).and_then(|(total, summand)| total.checked_add(summand));
            ControlFlow::Continue(())
        })?;
        Some(self.evaluator.values.intern(&Value::Int(total?)))
    }

    fn word_value(&mut self, id: WordId, args: &[Val]) -> Val {
        let word = self.terms.word(id);
        let TermEvaluator { evaluators, values, word_cache: words, .. } = self.evaluator;
        let mut case = Fast::default();
        (1, self.state.instance_id, args).hash(&mut case);
        word.variables.iter().for_each(|variable| self.state.variables[*variable].hash(&mut case));
        *words[id.index()].entry(case.finish()).or_insert_with(|| {
            let args = args.iter().filter_map(|arg| values.value(*arg).cloned());
            let names: Vec<_> = word.params.iter().map(|(param, _)| *param).zip(args).collect();
            let moment = Moment { now: Some(&self.state.state), next: None };
            let value = evaluators[self.state.instance_id].value_with(&word.body, &names, moment);
            value.map_or(Val::NONE, |value| values.intern(&value))
        })
    }
}
