//! Finds the equations that hold in sampled states, such as conservation laws, by Gaussian elimination.
//!
//! A *column* holds the values of one number in many states. A column that is a linear combination of earlier
//! ones yields an equation. There are too many such sums to enumerate as atoms.

mod aggregates;
mod bounds;
mod elimination;

use indexmap::{IndexMap, IndexSet};
use lang::sort::Sort;
use lang::typed::alpha::key;

use self::aggregates::Aggregates;
use self::elimination::{dependencies, shortened};
use super::atoms::UNRELATED_ROLE_COST;
use super::evaluate::{InternedState, TermEvaluator};
use super::grammar::Grammar;
use super::terms::{Literal, Op, Term};

/// The maximum numbers of rows, and of columns of each kind.
const MAX_ROWS: usize = 600;
const MAX_COLUMNS: usize = 24;
/// Fewer rows satisfy equations by coincidence.
const MIN_ROWS_OF_PHASE: i64 = 12;
/// Equations with larger coefficients or more summands are coincidences.
const MAX_COEFFICIENT: i64 = 4;
const MAX_SUMMANDS: usize = 7;
/// The cost of an equation. It is low, because each implies many short clauses that are not inductive.
const COST: u32 = 1;
/// The cost of an equation with a sum over a set, which often only adds up a law that holds for each process.
const SUM_COST: u32 = 3;
/// The extra cost of an inequality, which is weaker than an equation of the same terms.
const BOUND_COST: u32 = 1;
/// The cost of comparing two numbers that are always in one order: that of any two numbers of one role.
const ORDER_COST: u32 = 2;
/// The maximum number of numbers that are multiplied with each other.
const MAX_FACTORS: usize = 6;

/// A linear combination of terms.
type Sum = Vec<(i64, Term)>;

/// The numbers that an equation may mention.
struct Numbers {
    constants: Vec<Term>,
    /// Counters, lengths, and totals that the module defines.
    quantities: Vec<Term>,
    /// The sizes of sets, the numbers of processes in some state, and conditions as 0 or 1.
    counts: Vec<Term>,
    /// The sizes of the constant sets.
    sizes: Vec<Term>,
}

/// Equations that hold in some states.
#[derive(Default)]
pub(super) struct Equations {
    pub(super) simple: Vec<Term>,
    /// Those that the grammar generates too.
    pub(super) short: Vec<Term>,
    /// Those that hold only in one phase, such as one value of a program counter.
    of_phases: Vec<Term>,
    /// Each atom `high < low` that is always false, for two numbers that the module never compares.
    never_less: Vec<Term>,
    /// Those with [`Aggregates`] or products, and inequalities.
    aggregated: Vec<Term>,
}

impl Equations {
    pub(super) fn with_costs(&self, grammar: &Grammar<'_>, aggregate_cost: u32) -> Vec<(Literal, u32)> {
        // The grammar's own equation costs more if the module never compares its sides, as in `s[i] = i`.
        let is_unrelated = |atom: &&Term| {
            let &[left, right] = grammar.terms.node(**atom).1 else { return false };
            let is_plain = |side: Term| !matches!(grammar.terms.node(side).0, Op::Indicator | Op::Sum);
            is_plain(left) && is_plain(right) && grammar.terms[left].role != grammar.terms[right].role
        };
        let asserted = |atom: &Term, more| ((*atom, true), grammar.terms[*atom].cost + more);

        let mut all: Vec<_> = self.simple.iter().chain(&self.of_phases).map(|it| asserted(it, 0)).collect();
        all.extend(self.aggregated.iter().map(|it| asserted(it, aggregate_cost)));
        all.extend(self.short.iter().filter(is_unrelated).map(|atom| ((*atom, true), COST)));
        all.extend(self.never_less.iter().map(|atom| ((*atom, false), ORDER_COST)));
        all
    }
}

/// The equations over at most one bound variable that hold in the first of these states.
pub(super) fn find_equations<'m, 's>(
    grammar: &mut Grammar<'m>,
    evaluator: &mut TermEvaluator<'m>,
    names: &[Term],
    states: impl Iterator<Item = &'s InternedState>,
) -> Equations {
    if names.len() > 1 || grammar.terms.vocabulary.counters.is_empty() {
        return Equations::default();
    }
    let states: Vec<&InternedState> = states.take(MAX_ROWS).collect();
    let numbers = collect_numbers(grammar, names);
    let Numbers { constants, quantities, counts, sizes } = &numbers;
    let mut more = Aggregates::default();
    for member in grammar.aggregated_members(names) {
        let (set, role) = (grammar.terms.node(member).1[0], grammar.roles.fresh());
        let size = grammar.terms.intern(Op::Size, &[set], Sort::Int, role, COST);
        // The evaluator has a finite substitute for `Nat`, but no size.
        if states.first().is_some_and(|state| evaluator.view(&grammar.terms, state).number(size).is_some()) {
            let found = grammar.aggregates(names, member);
            more.counts.extend(found.counts.into_iter().filter(|it| !counts.contains(it)));
            more.sums.extend(found.sums);
        }
    }
    more.counts.truncate(MAX_COLUMNS);
    more.sums.truncate(MAX_COLUMNS);
    let (one, products) = (number(grammar, 1), products(grammar, constants, quantities));
    let terms =
        [&[one], &sizes[..], counts, constants, quantities, &more.counts, &more.sums, &products].concat();
    let columns = Columns::evaluate(grammar, evaluator, names, &states, terms);
    let (mut short, simple): (Vec<Sum>, Vec<Sum>) =
        columns.simple_equations(&numbers).into_iter().partition(|summands| is_short(grammar, summands));
    short.retain(|summands| {
        summands.iter().filter(|(_, term)| grammar.terms[*term].reads_state()).count() > 1
    });
    let mut of_phases = columns.equations_of_phases(grammar, &numbers);
    of_phases.retain(|summands| !simple.contains(summands));

    let found = [
        columns.explain(&more.counts, &|_| true),
        // A sum of few distinct amounts is a combination of the counts of each.
        columns.explain(&more.sums, &|term| !grammar.is_about_number(*term)),
        columns.explain(&products, &|term| {
            ![sizes, counts, &more.counts, &more.sums].iter().any(|others| others.contains(term))
        }),
    ];
    let mut aggregated: Vec<Sum> =
        found.into_iter().flat_map(|it| shortened(it.into_values().collect())).collect();
    // An equation between counts alone follows from simpler clauses.
    let is_counter = |(_, term): &(i64, Term)| quantities.contains(term) || more.sums.contains(term);
    aggregated.retain(|summands| summands.len() > 1 && summands.iter().any(is_counter));
    let [short, simple, of_phases, mut aggregated]: [Vec<Term>; 4] = [short, simple, of_phases, aggregated]
        .map(|all| {
            all.iter().filter_map(|summands| relation(grammar, Op::Equal, summands, names.len())).collect()
        });
    let amounts: Vec<Term> =
        quantities.iter().chain(&more.sums).copied().filter(|it| grammar.is_stored_amount(*it)).collect();
    let limits = [&[one], &constants[..], sizes].concat();
    for excess in columns.bounded_sums(&amounts, &[&counts[..], &more.counts].concat(), &limits) {
        let is_exceeded = relation(grammar, Op::Less, &excess, names.len());
        aggregated.extend(is_exceeded.map(|it| grammar.atom(Op::Not, &[it], BOUND_COST)));
    }

    let mut never_less = Vec::new();
    for [low, high] in columns.tight_orders(quantities) {
        let sides = [low, high].map(|it| grammar.terms[it].clone());
        if sides[0].role != sides[1].role && sides.iter().all(|it| it.depth() == names.len()) {
            never_less.push(grammar.atom(Op::Less, &[high, low], UNRELATED_ROLE_COST));
        }
    }
    Equations { simple, short, of_phases, never_less, aggregated }
}

/// The products of two numbers, if the module multiplies or divides unknowns.
fn products(grammar: &mut Grammar<'_>, constants: &[Term], quantities: &[Term]) -> Vec<Term> {
    let mut factors = [constants, quantities].concat();
    factors.retain(|term| grammar.terms.vocabulary.is_nonlinear && grammar.is_unknown(*term));
    factors.truncate(MAX_FACTORS);
    let role = grammar.roles.fresh();
    let pairs =
        factors.iter().enumerate().flat_map(|(at, last)| factors[..=at].iter().map(|first| [*first, *last]));
    pairs.map(|pair| grammar.terms.intern(Op::Product, &pair, Sort::Int, role, COST)).collect()
}

/// Terms with their values in the same cases.
struct Columns(Vec<(Term, Vec<i64>)>);

impl Columns {
    /// Keeps the terms that are numbers in all cases of these states.
    fn evaluate<'m>(
        grammar: &Grammar<'m>,
        evaluator: &mut TermEvaluator<'m>,
        names: &[Term],
        states: &[&InternedState],
        terms: Vec<Term>,
    ) -> Self {
        let mut columns: Vec<(Term, Vec<i64>)> = terms.into_iter().map(|term| (term, Vec::new())).collect();
        let mut n_rows = 0;
        for state in states {
            evaluator.view(&grammar.terms, state).for_each_case(names, 0, &mut |view| {
                n_rows += 1;
                columns.retain_mut(|(term, column)| {
                    view.number(*term).map(|value| column.push(value)).is_some()
                });
            });
            if n_rows >= MAX_ROWS {
                break;
            }
        }
        Self(columns)
    }

    /// The equations that give the value of one of `explained` in terms of earlier columns.
    fn explain(&self, explained: &[Term], is_used: &dyn Fn(&Term) -> bool) -> IndexMap<Term, Sum> {
        let end = self.0.iter().rposition(|(term, _)| explained.contains(term)).map_or(0, |last| last + 1);
        let used: Vec<_> = self.0[..end].iter().filter(|(term, _)| is_used(term)).collect();
        let found = dependencies(&used.iter().map(|(_, column)| &column[..]).collect::<Vec<_>>());
        let with_terms = |coefficients: Vec<i64>| {
            let mut summands: Sum =
                coefficients.into_iter().zip(used.iter().map(|(term, _)| *term)).collect();
            summands.retain(|(coefficient, _)| *coefficient != 0);
            Some((summands.last().map(|(_, last)| *last).filter(|it| explained.contains(it))?, summands))
        };
        found.into_iter().filter_map(with_terms).collect()
    }

    /// The equations with at least three summands that hold wherever some condition does. The learner finds
    /// the condition again, and the grammar has the shorter equations.
    fn equations_of_phases(&self, grammar: &Grammar<'_>, numbers: &Numbers) -> Vec<Sum> {
        let Numbers { quantities, counts, sizes, .. } = numbers;
        let is_plain = |term: &Term| !counts.contains(term) && !sizes.contains(term);
        let n_quantities = |summands: &Sum| summands.iter().filter(|(_, it)| quantities.contains(it)).count();

        let mut found = IndexSet::new();
        for (_, holds) in self.0.iter().filter(|(term, _)| grammar.terms.node(*term).0 == Op::Indicator) {
            if holds.iter().sum::<i64>() < MIN_ROWS_OF_PHASE {
                continue;
            }

            let in_phase =
                |column: &[i64]| column.iter().zip(holds).filter(|it| *it.1 == 1).map(|it| *it.0).collect();
            let plain = self.0.iter().filter(|(term, _)| is_plain(term));
            let phase = Self(plain.map(|(term, column)| (*term, in_phase(column))).collect());
            found.extend(
                phase
                    .explain(quantities, &|_| true)
                    .into_values()
                    .filter(|it| n_quantities(it) > 1 && it.len() > 2),
            );
        }
        found.into_iter().collect()
    }

    /// An equation for each quantity that depends on the other numbers.
    fn simple_equations(&self, Numbers { quantities, counts, sizes, .. }: &Numbers) -> Vec<Sum> {
        // Counts are harder for the solver, so they explain only the quantities that nothing else does.
        let plain = self.explain(quantities, &|term| !counts.contains(term) && !sizes.contains(term));
        let mut counted =
            self.explain(quantities, &|term| !plain.contains_key(term) && !sizes.contains(term));
        // "All processes but the idle ones" is shorter than a count for each other state.
        for (quantity, summands) in self.explain(quantities, &|term| !plain.contains_key(term)) {
            if counted.get(&quantity).is_none_or(|known| summands.len() < known.len()) {
                counted.insert(quantity, summands);
            }
        }
        plain.into_values().chain(counted.into_values()).collect()
    }
}

fn collect_numbers(grammar: &mut Grammar<'_>, names: &[Term]) -> Numbers {
    let mut values = grammar.enumerate_terms(names);
    values.retain(|term| {
        let is_total = grammar.terms[*term].slots == 0 && matches!(grammar.terms.node(*term).0, Op::Word(_));
        grammar.terms[*term].cost <= 1 || is_total
    });
    let integers = || values.iter().copied().filter(|term| grammar.terms[*term].sort == Sort::Int);
    // A constant has a term for each of its roles.
    let mut seen = IndexSet::new();
    let is_new = |term: &Term| grammar.is_constant(*term) && seen.insert(key(&grammar.terms.to_expr(*term)));
    let constants = integers().filter(is_new).take(MAX_COLUMNS).collect();
    let quantities: Vec<Term> =
        integers().filter(|term| grammar.terms[*term].reads_state()).take(MAX_COLUMNS).collect();
    values.retain(|term| grammar.terms[*term].cost <= 1);
    let mut counts = grammar.cardinalities(names, &values);
    counts.retain(|count| match grammar.terms.node(*count) {
        (Op::Count, [_, condition]) => is_case(grammar, *condition),
        _ => true,
    });
    for condition in grammar.comparisons(&values) {
        // A number with few values is a linear combination of the tests for these.
        let is_about_number = grammar.terms.node(condition).1.iter().any(|it| quantities.contains(it));
        if grammar.terms[condition].reads_state() && is_case(grammar, condition) && !is_about_number {
            let role = grammar.terms[condition].role;
            counts.push(grammar.terms.intern(Op::Indicator, &[condition], Sort::Int, role, COST));
        }
    }
    counts.truncate(MAX_COLUMNS);
    let mut sizes = Vec::new();
    for set in grammar.domains.clone() {
        let is_counted = |count: &Term| matches!(grammar.terms.node(*count), (Op::Count, [name, _]) if grammar.terms.node(*name).1[0] == set);
        if counts.iter().any(is_counted) {
            let role = grammar.roles.fresh();
            sizes.push(grammar.terms.intern(Op::Size, &[set], Sort::Int, role, COST));
        }
    }
    Numbers { constants, quantities, counts, sizes }
}

/// Whether an atom is a flag, or compares a value with a constant.
fn is_case(grammar: &Grammar<'_>, atom: Term) -> bool {
    match grammar.terms.node(atom) {
        (Op::Equal, [_, value]) => grammar.is_constant(*value),
        (op, _) => matches!(op, Op::Variable(_) | Op::Index | Op::Part(_)),
    }
}

fn number(grammar: &mut Grammar<'_>, value: i64) -> Term {
    let role = grammar.roles.fresh();
    grammar.terms.intern(Op::Number(value), &[], Sort::Int, role, 0)
}

/// The largest coefficient other than that of a number, since a counter may start anywhere.
fn largest_coefficient(grammar: &Grammar<'_>, summands: &[(i64, Term)]) -> i64 {
    let scaled = summands.iter().filter(|(_, term)| !matches!(grammar.terms.node(*term).0, Op::Number(_)));
    scaled.map(|(coefficient, _)| coefficient.abs()).max().unwrap_or(1)
}

/// Whether an equation is so short that the grammar generates it.
fn is_short(grammar: &Grammar<'_>, summands: &[(i64, Term)]) -> bool {
    let is_indicator = |term: Term| grammar.terms.node(term).0 == Op::Indicator;
    let n_numbers = summands
        .iter()
        .filter(|(_, term)| grammar.terms[*term].reads_state() && !is_indicator(*term))
        .count();
    let is_unit = summands.iter().all(|(coefficient, _)| coefficient.abs() == 1);
    summands.len() < 3 && (is_unit || n_numbers == 1 && largest_coefficient(grammar, summands) == 1)
        || summands.iter().any(|(_, term)| is_indicator(*term)) && n_numbers < 2
}

/// The atom that compares the summands with the sign of the last, on the left, with the others. Returns `None` if it
/// is implausible, or has no need of the bound variable.
fn relation(grammar: &mut Grammar<'_>, op: Op, summands: &[(i64, Term)], n_names: usize) -> Option<Term> {
    let depth = summands.iter().map(|(_, term)| grammar.terms[*term].depth()).max()?;
    if largest_coefficient(grammar, summands) > MAX_COEFFICIENT
        || summands.len() > MAX_SUMMANDS
        || depth != n_names
    {
        return None;
    }
    let (sign, role) = (summands.last()?.0.signum(), grammar.roles.fresh());
    let sides = [sign, -sign].map(|sign| {
        let mut sum = None;
        for &(coefficient, term) in summands.iter().rev().filter(|(it, _)| it.signum() == sign) {
            let scaled = match (grammar.terms.node(term).0, coefficient.abs()) {
                (_, 1) => term,
                (Op::Number(_), factor) => number(grammar, factor),
                (_, factor) => grammar.terms.intern(Op::Scale(factor), &[term], Sort::Int, role, COST),
            };
            let add = |sum| grammar.terms.intern(Op::Sum, &[sum, scaled], Sort::Int, role, COST);
            sum = Some(sum.map_or(scaled, add));
        }
        sum.unwrap_or_else(|| number(grammar, 0))
    });
    let has_sum = summands.iter().any(|(_, term)| grammar.terms.node(*term).0 == Op::Total);
    Some(grammar.terms.intern(op, &sides, Sort::Bool, role, if has_sum { SUM_COST } else { COST }))
}
