//! Combines the terms into predicates (*atoms*) and ranking functions (*ranks* or *measures*), with their
//! values on all sampled states.
//!
//! A *scope* is a list of variables that range over constant sets. A term has a value in each *slot*: a
//! sampled state with an assignment to the variables of its scope. A *code* is a value encoded as a number
//! (see `table.rs`), and a *cost* estimates the complexity of a term.
//!
//! Of several candidates that agree on all samples, only the cheapest is kept.

use std::collections::{BTreeMap, BTreeSet};
use std::rc::Rc;

use eval::hash::FastHash;
use eval::value::Value;
use indexmap::{IndexMap, IndexSet};
use lang::sort::Sort;
use lang::typed::{Comparison, Expr, ExprKind as K, LocalId, Quantifier};
use vcgen::decompose::liveness::Goal;
use vcgen::{expr, print};

use crate::bounds::{self, Enclosure, Seen};
use crate::table::{CANDIDATE_POLLS, Code, Memo, Table, UNDEFINED};
use crate::vocabulary::{UNSCOPED, VARIABLE_COST, Vocabulary};

/// The maximum numbers of predicates that are evaluated, and that are kept.
const MAX_TRIED: usize = 4_000;
const MAX_ATOMS: usize = 700;
/// The maximum number of integer terms that are combined with each other.
const MAX_NUMBERS: usize = 28;
/// The number of predicates that are conjoined with each other.
const MAX_CONJOINED: usize = 8;
/// The cost of the predicate that a fairness condition is enabled, and of a quantifier.
const ENABLED_COST: u32 = 14;
const QUANTIFIER_COST: u32 = 12;

/// A term with its code in each slot of its scope.
#[derive(Clone)]
pub(crate) struct Column {
    pub(crate) term: Expr,
    pub(crate) scope: usize,
    pub(crate) cost: u32,
    pub(crate) codes: Rc<[Code]>,
    /// Whether it depends on the state.
    is_changing: bool,
    /// Whether it depends on a Skolem constant or on a variable of its scope.
    has_names: bool,
}

/// An atom or its negation.
#[derive(Clone, Copy, PartialEq, Eq)]
pub(crate) struct Literal {
    pub(crate) atom: usize,
    pub(crate) is_true: bool,
}

/// A candidate for a rank. Numbers are positions in [`Candidates::terms`].
#[derive(Clone)]
pub(crate) enum Measure {
    Truth(Literal),
    Difference(usize, usize),
    /// A difference that an invariant shows to be natural: that of a number and an end of its range.
    Distance(usize, usize),
    Sum(usize, usize),
    Shrinking(usize),
    Growing(usize, Expr),
    /// The least position of a value in a sequence, with a variable for it and the predicate that it satisfies.
    Least(usize, LocalId, Expr),
}

impl Measure {
    /// Whether it is a number or a set whose bound is not a guess from the samples.
    pub(crate) fn is_bounded(&self) -> bool {
        matches!(self, Self::Distance(..) | Self::Shrinking(_) | Self::Growing(..) | Self::Least(..))
    }
}

pub(crate) struct Candidates {
    pub(crate) terms: Vec<Column>,
    /// Predicates, cheapest first.
    pub(crate) atoms: Vec<Column>,
    /// Ranks with their scopes, cheapest first.
    pub(crate) measures: Vec<(Measure, usize)>,
    /// For each instantiated fairness condition, where it is enabled.
    pub(crate) enabled: Vec<Column>,
    /// The texts of the terms that the prover could not handle.
    pub(crate) banned: BTreeSet<String>,
}

/// A way to make a predicate of terms.
#[derive(Clone, Copy)]
enum Recipe {
    Term(usize),
    Enabled(usize),
    IsEmpty(usize),
    Relation(Relation, usize, usize),
}

#[derive(Clone, Copy)]
enum Relation {
    Equal,
    AtMost,
    In,
    Subset,
}

impl Candidates {
    pub(crate) fn new(
        table: &Table<'_>,
        goal: &Goal,
        vocabulary: &Vocabulary,
        n_terms: usize,
        banned: &BTreeSet<String>,
    ) -> Self {
        let column = |memo: &Memo, scope: usize, cost| Column {
            term: memo.term().clone(),
            scope,
            cost,
            codes: table.column(memo, &vocabulary.scopes[scope]).into(),
            is_changing: memo.reads_state(),
            has_names: memo.has_names(),
        };
        let enabled =
            vocabulary.usages.iter().map(|it| column(&it.enabled, it.scope, ENABLED_COST)).collect();
        let (terms, atoms, measures) = Default::default();
        let all = Self { terms, atoms, measures, enabled, banned: banned.clone() };
        let mut builder = Builder { table, goal, vocabulary, all, seen: IndexSet::default() };
        let mut seen: IndexSet<_, FastHash> = IndexSet::default();
        for term in vocabulary.terms.iter().take(n_terms).take_while(|_| !(table.is_over)()) {
            let column = column(&term.memo, term.scope, term.cost);
            let is_defined = column.codes.iter().any(|code| *code != UNDEFINED);
            let content = (column.term.sort.clone(), column.scope, column.codes.clone());
            if is_defined && !builder.is_banned(&column.term) && seen.insert(content) {
                builder.all.terms.push(column);
            }
        }
        builder.add_atoms();
        builder.add_measures();
        builder.all
    }

    pub(crate) fn formula(&self, literal: Literal) -> Expr {
        let atom = &self.atoms[literal.atom].term;
        if literal.is_true { atom.clone() } else { expr::not(atom) }
    }

    /// All atoms and their negations.
    pub(crate) fn literals(&self) -> impl Iterator<Item = Literal> + use<> {
        (0..self.atoms.len()).flat_map(|atom| [true, false].map(|is_true| Literal { atom, is_true }))
    }
}

struct Builder<'a> {
    table: &'a Table<'a>,
    goal: &'a Goal,
    vocabulary: &'a Vocabulary,
    all: Candidates,
    /// The scopes and the codes of the atoms and their negations.
    seen: IndexSet<(usize, Rc<[Code]>), FastHash>,
}

impl Builder<'_> {
    fn is_banned(&self, term: &Expr) -> bool {
        !self.all.banned.is_empty() && self.all.banned.contains(&print::formula(self.table.program, term))
    }

    fn scope_cost(&self, scope: usize) -> u32 {
        self.vocabulary.scopes[scope].binders.iter().map(|_| VARIABLE_COST).sum()
    }

    /// The pairs of distinct terms that can be combined, with their common scope and cost.
    fn pairs(&self) -> Vec<([usize; 2], usize, u32)> {
        let terms = &self.all.terms;
        let numbers = (0..terms.len()).filter(|at| terms[*at].term.sort == Sort::Int);
        let surplus: BTreeSet<usize> = numbers.skip(MAX_NUMBERS).collect();
        let usable = || terms.iter().enumerate().filter(|(at, _)| !surplus.contains(at));
        let mut pairs = Vec::new();
        for ((first, left), (second, right)) in usable().flat_map(|left| usable().map(move |it| (left, it))) {
            let scope = left.scope.max(right.scope);
            let is_compatible = [left.scope, right.scope].iter().all(|it| [UNSCOPED, scope].contains(it));
            if first != second
                && is_compatible
                && [left, right].iter().any(|it| it.is_changing || it.has_names)
            {
                pairs.push(([first, second], scope, left.cost + right.cost + 1));
            }
        }
        pairs
    }

    fn recipes(&self) -> Vec<(u32, Recipe)> {
        let terms = &self.all.terms;
        let mut recipes = Vec::new();
        for (at, column) in terms.iter().enumerate() {
            let cost = column.cost + self.scope_cost(column.scope);
            recipes.extend((column.term.sort == Sort::Bool).then_some((cost, Recipe::Term(at))));
            recipes
                .extend(matches!(column.term.sort, Sort::Set(_)).then_some((cost + 2, Recipe::IsEmpty(at))));
        }
        let enabled = self.all.enabled.iter().enumerate();
        recipes.extend(enabled.map(|(at, it)| (it.cost + self.scope_cost(it.scope), Recipe::Enabled(at))));
        for ([first, second], scope, cost) in self.pairs() {
            let (left, right) = (&terms[first], &terms[second]);
            let (sort, is_alike) = (&left.term.sort, left.term.sort == right.term.sort);
            // Only variables are compared as truth values, and a constant stands on the right.
            let is_plain = *sort != Sort::Bool || (left.cost <= 3 && right.cost <= 3);
            let is_ordered =
                (!left.is_changing, !left.has_names, first) < (!right.is_changing, !right.has_names, second);
            let relations = [
                (Relation::Equal, is_alike && is_plain && is_ordered, 0),
                (Relation::In, right.term.sort == Sort::Set(sort.clone().into()) && left.cost <= 5, 0),
                (Relation::AtMost, is_alike && *sort == Sort::Int, 1),
                (Relation::Subset, is_alike && matches!(sort, Sort::Set(_)), 3),
            ];
            for (relation, _, extra) in relations.into_iter().filter(|(_, is_wanted, _)| *is_wanted) {
                recipes
                    .push((cost + extra + self.scope_cost(scope), Recipe::Relation(relation, first, second)));
            }
        }
        recipes.sort_by_key(|(cost, _)| *cost);
        recipes
    }

    fn add_atoms(&mut self) {
        for (cost, recipe) in self.recipes().into_iter().take(MAX_TRIED) {
            if self.all.atoms.len() >= MAX_ATOMS || (self.table.is_over)() {
                break;
            }
            let atom = match recipe {
                Recipe::Term(at) => self.all.terms[at].clone(),
                Recipe::Enabled(at) => self.all.enabled[at].clone(),
                Recipe::IsEmpty(at) => self.emptiness(&self.all.terms[at]),
                Recipe::Relation(relation, left, right) => {
                    self.relate(relation, &self.all.terms[left], &self.all.terms[right])
                }
            };
            self.add_atom(Column { cost, ..atom });
        }
        for atom in self.all.atoms.clone().iter().filter(|atom| atom.scope != UNSCOPED).take(MAX_ATOMS / 8) {
            for quantifier in [Quantifier::Exists, Quantifier::Forall] {
                self.add_atom(self.quantify(quantifier, atom));
            }
        }
        self.add_conjunctions();
        self.all.atoms.sort_by_key(|atom| atom.cost);
    }

    /// Adds the conjunctions of two cheap literals about each member of a set, which describe its phase.
    fn add_conjunctions(&mut self) {
        let scoped = self.all.atoms.iter().filter(|atom| atom.scope != UNSCOPED && atom.is_changing);
        let atoms: Vec<Column> = scoped.take(MAX_CONJOINED).cloned().collect();
        for (position, left) in atoms.iter().enumerate() {
            for right in atoms[position + 1..].iter().filter(|right| right.scope == left.scope) {
                for signs in [[1, 1], [1, 0], [0, 1], [0, 0]] {
                    let literal = |atom: &Column, sign| {
                        if sign == 1 { atom.term.clone() } else { expr::not(&atom.term) }
                    };
                    let term = expr::and([literal(left, signs[0]), literal(right, signs[1])], left.term.span);
                    self.add_atom(self.combine(term, left, right, |a, b| Some(Code::from([a, b] == signs))));
                }
            }
        }
    }

    fn add_atom(&mut self, atom: Column) {
        let is_informative = atom.codes.contains(&0) && atom.codes.contains(&1);
        let content = (atom.scope, atom.codes.clone());
        if is_informative && !self.seen.contains(&content) && !self.is_banned(&atom.term) {
            let negated = atom.codes.iter().map(|code| if *code == UNDEFINED { UNDEFINED } else { 1 - code });
            self.seen.extend([content, (atom.scope, negated.collect())]);
            self.all.atoms.push(atom);
        }
    }

    fn emptiness(&self, set: &Column) -> Column {
        let empty = self.table.encode(&Value::set([]));
        let codes = set
            .codes
            .iter()
            .map(|code| if *code == UNDEFINED { UNDEFINED } else { Code::from(*code == empty) });
        let term =
            expr::equal(&set.term, &Expr::new(K::SetEnum(Vec::new()), set.term.sort.clone(), set.term.span));
        Column { term, codes: codes.collect(), ..set.clone() }
    }

    fn relate(&self, relation: Relation, left: &Column, right: &Column) -> Column {
        let table = self.table;
        let (one, other) = (left.term.clone(), right.term.clone());
        let mut memo: IndexMap<[Code; 2], Option<bool>, FastHash> = IndexMap::default();
        let contains = |member: Code, set: Code| Some(table.members(set)?.binary_search(&member).is_ok());
        let holds = |a: Code, b: Code| {
            let truth = match relation {
                Relation::Equal => Some(a == b),
                Relation::AtMost => Some(a <= b),
                Relation::In => *memo.entry([a, b]).or_insert_with(|| contains(a, b)),
                Relation::Subset => *memo.entry([a, b]).or_insert_with(|| table.is_subset(a, b)),
            };
            truth.map(Code::from)
        };
        let term = match relation {
            Relation::Equal => expr::equal(&one, &other),
            Relation::AtMost => expr::formula(K::Compare(Comparison::LessEqual, one, other), left.term.span),
            Relation::In => expr::is_in(&one, &other),
            Relation::Subset => expr::formula(K::SubsetEq(one, other), left.term.span),
        };
        self.combine(term, left, right, holds)
    }

    /// The column of a term whose code is a function of two others.
    fn combine(
        &self,
        term: Expr,
        left: &Column,
        right: &Column,
        mut function: impl FnMut(Code, Code) -> Option<Code>,
    ) -> Column {
        let scope = left.scope.max(right.scope);
        let mut codes = Vec::new();
        for node in 0..self.table.graph.nodes.len() {
            for slot in self.vocabulary.scopes[scope].slots(node) {
                let [a, b] = [left, right].map(|it| it.codes[if it.scope == UNSCOPED { node } else { slot }]);
                codes.push(
                    if a == UNDEFINED || b == UNDEFINED { None } else { function(a, b) }.unwrap_or(UNDEFINED),
                );
            }
        }
        let is_changing = left.is_changing || right.is_changing;
        Column {
            term,
            scope,
            cost: left.cost + right.cost + 1,
            codes: codes.into(),
            is_changing,
            has_names: true,
        }
    }

    fn quantify(&self, quantifier: Quantifier, atom: &Column) -> Column {
        let scope = &self.vocabulary.scopes[atom.scope];
        let decisive = Code::from(quantifier == Quantifier::Exists);
        let of_node = |node| match &atom.codes[scope.slots(node)] {
            codes if codes.contains(&UNDEFINED) => UNDEFINED,
            codes if codes.contains(&decisive) => decisive,
            _ => 1 - decisive,
        };
        let nest =
            |body, binder: &lang::typed::Binder| expr::quantifier(quantifier, vec![binder.clone()], body);
        Column {
            term: scope.binders.iter().rev().fold(atom.term.clone(), nest),
            scope: UNSCOPED,
            cost: atom.cost + QUANTIFIER_COST - VARIABLE_COST,
            codes: (0..self.table.graph.nodes.len()).map(of_node).collect(),
            ..atom.clone()
        }
    }

    fn add_measures(&mut self) {
        let mut found: Vec<(u32, Measure, usize)> = Vec::new();
        for ([first, second], scope, cost) in self.pairs() {
            let (left, right) = (&self.all.terms[first], &self.all.terms[second]);
            let cost = cost + self.scope_cost(scope);
            match (&left.term.sort, &right.term.sort) {
                (Sort::Int, Sort::Int) if matches!(right.term.kind, K::Int(0)) && left.is_changing => {
                    found.push((cost - right.cost - 1, Measure::Difference(first, second), scope));
                }
                (Sort::Int, Sort::Int) if left.is_changing || right.is_changing => {
                    found.push((cost, Measure::Difference(first, second), scope));
                    let is_sum = first < second && left.is_changing && right.is_changing;
                    found.extend(is_sum.then_some((cost + 4, Measure::Sum(first, second), scope)));
                }
                (Sort::Function(from, to), sort)
                    if **from == Sort::Int
                        && **to == *sort
                        && scope == UNSCOPED
                        && !right.is_changing
                        && right.has_names =>
                {
                    found.push((cost + 4, self.add_least_position(first, second), scope));
                }
                _ => {}
            }
        }
        for (at, set) in self.all.terms.iter().enumerate().filter(|(_, it)| it.is_changing) {
            let Sort::Set(element) = &set.term.sort else { continue };
            let cost = set.cost + self.scope_cost(set.scope) + 3;
            found.push((cost, Measure::Shrinking(at), set.scope));
            found
                .extend(self.bound(set, element).map(|bound| (cost, Measure::Growing(at, bound), set.scope)));
        }
        for at in 0..self.all.terms.len() {
            found.extend(self.add_distances(at));
        }
        for literal in self.all.literals() {
            let atom = &self.all.atoms[literal.atom];
            found.extend(atom.is_changing.then_some((atom.cost, Measure::Truth(literal), atom.scope)));
        }
        found.retain(|(_, _, scope)| self.vocabulary.scopes[*scope].is_finite);
        found.sort_by_key(|(cost, ..)| *cost);
        self.all.measures = found.into_iter().map(|(_, measure, scope)| (measure, scope)).collect();
    }

    /// The distances of a number from the ends of the range that an invariant states for it, with their costs
    /// and scopes.
    fn add_distances(&mut self, number: usize) -> Vec<(u32, Measure, usize)> {
        let Column { term, scope, cost, is_changing, .. } = self.all.terms[number].clone();
        let (table, cost) = (self.table, cost + self.scope_cost(scope));
        let Some(ends) = bounds::range(table.program, &self.goal.invariants, &term).filter(|_| is_changing)
        else {
            return Vec::new();
        };
        let [low, high] = ends.map(|end| {
            let memo = Memo::new(table.program, &end, CANDIDATE_POLLS);
            let codes = table.column(&memo, &self.vocabulary.scopes[UNSCOPED]).into();
            let is_changing = memo.reads_state();
            self.all.terms.push(Column {
                term: end,
                scope: UNSCOPED,
                cost,
                codes,
                is_changing,
                has_names: false,
            });
            self.all.terms.len() - 1
        });
        vec![(cost, Measure::Distance(number, low), scope), (cost, Measure::Distance(high, number), scope)]
    }

    fn add_least_position(&mut self, sequence: usize, value: usize) -> Measure {
        let (table, sequence, value) = (self.table, &self.all.terms[sequence], &self.all.terms[value]);
        let make = |kind, sort| Expr::new(kind, sort, sequence.term.span);
        let local = table.program.fresh("position", Sort::Int, sequence.term.span);
        let position = table.program.local_expr(local);
        let all = K::Range(make(K::Int(1), Sort::Int), make(K::Len(sequence.term.clone()), Sort::Int));
        let is_position = expr::is_in(&position, &make(all, Sort::Set(Sort::Int.into())));
        let is_there = expr::equal(
            &make(K::Index(sequence.term.clone(), position), value.term.sort.clone()),
            &value.term,
        );
        let predicate = expr::and([is_position, is_there], sequence.term.span);
        let mut memo: BTreeMap<[Code; 2], Option<Code>> = BTreeMap::new();
        let least = |sequence: Code, value: Code| {
            *memo.entry([sequence, value]).or_insert_with(|| {
                let Value::Function(pairs) = table.decode(sequence)? else { return None };
                pairs
                    .iter()
                    .find(|(_, it)| table.encode(it) == value)
                    .map(|(position, _)| table.encode(position))
            })
        };
        let column = self.combine(predicate.clone(), sequence, value, least);
        self.all.terms.push(column);
        Measure::Least(self.all.terms.len() - 1, local, predicate)
    }

    /// A finite constant set that contains all sampled members of a set.
    fn bound(&self, set: &Column, element: &Sort) -> Option<Expr> {
        let Self { table, vocabulary, .. } = *self;
        let mut codes = BTreeSet::new();
        for (position, node) in table.graph.nodes.iter().enumerate() {
            codes.extend(
                set.codes[vocabulary.scopes[set.scope].slots(position)].iter().map(|it| (node.frame, *it)),
            );
        }
        let mut seen = Seen::new();
        for (frame, code) in codes {
            if let Some(Value::Set(members)) = table.decode(code) {
                seen.extend(members.iter().map(|member| (frame, member.clone())));
            }
        }
        let enclosure = Enclosure { program: table.program, scopes: &vocabulary.scopes, set: &set.term };
        bounds::stated(table.program, &self.goal.invariants, &set.term)
            .or_else(|| enclosure.of(element, &seen))
    }
}
