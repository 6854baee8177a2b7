//! Finds the linear equations that hold in sampled states, such as conservation laws, by Gaussian elimination.
//!
//! A *column* holds the values of one number in many states. A column that is a linear combination of earlier
//! ones yields an equation. There are too many such sums to enumerate as atoms.

use indexmap::{IndexMap, IndexSet};
use lang::sort::Sort;
use vcgen::alpha::key;

use super::aggregates::Aggregates;
use super::evaluate::{InternedState, TermEvaluator};
use super::grammar::Grammar;
use super::terms::{Op, Term};

/// The maximum numbers of rows, and of columns of each kind.
const MAX_ROWS: usize = 600;
const MAX_COLUMNS: usize = 24;
/// Equations with larger coefficients or more summands are coincidences.
const MAX_COEFFICIENT: i64 = 4;
const MAX_SUMMANDS: usize = 7;
/// The cost of an equation. It is low, because each implies many short clauses that are not inductive.
const COST: u32 = 1;
/// The cost of an equation with a sum over a set, which often only adds up a law that holds for each process.
const SUM_COST: u32 = 3;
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
    /// Those with [`Aggregates`] or products.
    aggregated: Vec<Term>,
}

impl Equations {
    pub(super) fn with_costs(&self, grammar: &Grammar<'_>, aggregate_cost: u32) -> Vec<(Term, u32)> {
        let all = self
            .simple
            .iter()
            .map(|it| (*it, 0))
            .chain(self.aggregated.iter().map(|it| (*it, aggregate_cost)));
        all.map(|(atom, more)| (atom, grammar.terms[atom].cost + more)).collect()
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
    let Numbers { constants, quantities, counts, mut sizes } = collect_numbers(grammar, names);
    let mut aggregates = Aggregates::default();
    for member in grammar.aggregated_members(names) {
        let (set, role) = (grammar.terms.node(member).1[0], grammar.roles.fresh());
        let size = grammar.terms.intern(Op::Size, &[set], Sort::Int, role, COST);
        // The evaluator has a finite substitute for `Nat`, but no size.
        if states.first().is_some_and(|state| evaluator.view(&grammar.terms, state).number(size).is_some()) {
            let found = grammar.aggregates(names, member);
            if grammar.is_constant(set) && !found.counts.is_empty() && !sizes.contains(&size) {
                sizes.push(size);
            }
            aggregates.counts.extend(found.counts.into_iter().filter(|it| !counts.contains(it)));
            aggregates.sums.extend(found.sums);
        }
    }
    let Aggregates { counts: mut more_counts, mut sums } = aggregates;
    more_counts.truncate(MAX_COLUMNS);
    sums.truncate(MAX_COLUMNS);
    let one = number(grammar, 1);
    let products = products(grammar, &constants, &quantities);
    let terms =
        [&[one], &sizes[..], &counts, &constants, &quantities, &more_counts, &sums, &products].concat();
    let columns = evaluate_columns(grammar, evaluator, names, &states, terms);
    // The equations that give the value of one of `explained` in terms of earlier columns.
    let explain = |explained: &[Term], is_used: &dyn Fn(&Term) -> bool| {
        let end = columns.iter().rposition(|(term, _)| explained.contains(term)).map_or(0, |last| last + 1);
        let used: Vec<_> = columns[..end].iter().filter(|(term, _)| is_used(term)).collect();
        let found = dependencies(&used.iter().map(|(_, column)| &column[..]).collect::<Vec<_>>());
        let with_terms = |coefficients: Vec<i64>| {
            let mut summands: Sum =
                coefficients.into_iter().zip(used.iter().map(|(term, _)| *term)).collect();
            summands.retain(|(coefficient, _)| *coefficient != 0);
            Some((summands.last().map(|(_, last)| *last).filter(|it| explained.contains(it))?, summands))
        };
        found.into_iter().filter_map(with_terms).collect::<IndexMap<_, _>>()
    };
    // Counts are harder for the solver, so they explain only the quantities that nothing else does.
    let plain = explain(&quantities, &|term| !counts.contains(term) && !sizes.contains(term));
    let mut counted = explain(&quantities, &|term| !plain.contains_key(term) && !sizes.contains(term));
    // "All processes but the idle ones" is shorter than a count for each other state.
    for (quantity, summands) in explain(&quantities, &|term| !plain.contains_key(term)) {
        if counted.get(&quantity).is_none_or(|known| summands.len() < known.len()) {
            counted.insert(quantity, summands);
        }
    }
    let (mut simple, mut aggregated): (Vec<Sum>, Vec<Sum>) =
        (plain.into_values().chain(counted.into_values()).collect(), Vec::new());
    simple.retain(|summands| !is_short(grammar, summands));
    // A sum of few distinct amounts is a combination of the counts of each.
    let is_simple = |term: &Term| [one].iter().chain(&constants).chain(&quantities).any(|it| it == term);
    for found in [
        explain(&more_counts, &|_| true),
        explain(&sums, &|term| !grammar.is_about_number(*term)),
        explain(&products, &|term| is_simple(term) || products.contains(term)),
    ] {
        // An equation between counts alone follows from simpler clauses.
        let has_counter = |summands: &Sum| {
            summands.iter().any(|(_, term)| quantities.contains(term) || sums.contains(term))
        };
        aggregated.extend(
            shortened(found.into_values().collect()).into_iter().filter(|it| it.len() > 1 && has_counter(it)),
        );
    }
    let [simple, aggregated] = [simple, aggregated]
        .map(|all| all.iter().filter_map(|summands| equation(grammar, summands, names.len())).collect());
    Equations { simple, aggregated }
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

/// Combines the equations with each other where that cancels summands.
fn shortened(mut all: Vec<Sum>) -> Vec<Sum> {
    for at in 0..all.len() {
        for other in (0..all.len()).filter(|other| *other != at) {
            let terms: IndexSet<Term> = all[at].iter().chain(&all[other]).map(|(_, term)| *term).collect();
            let [vector, by] = [at, other].map(|it| -> Vec<i64> {
                let coefficient =
                    |term: &Term| all[it].iter().find(|(_, it)| it == term).map_or(0, |it| it.0);
                terms.iter().map(coefficient).collect()
            });
            let pivots = (0..terms.len()).filter(|pivot| vector[*pivot] != 0 && by[*pivot] != 0);
            for combined in pivots.filter_map(|pivot| eliminate(&vector, &by, pivot)) {
                let sum: Sum =
                    combined.into_iter().zip(terms.iter().copied()).filter(|it| it.0 != 0).collect();
                if (1..all[at].len()).contains(&sum.len()) {
                    all[at] = sum;
                }
            }
        }
    }
    all
}

/// The terms that are numbers in all cases of these states, with their values.
fn evaluate_columns<'m>(
    grammar: &Grammar<'m>,
    evaluator: &mut TermEvaluator<'m>,
    names: &[Term],
    states: &[&InternedState],
    terms: Vec<Term>,
) -> Vec<(Term, Vec<i64>)> {
    let mut columns: Vec<(Term, Vec<i64>)> = terms.into_iter().map(|term| (term, Vec::new())).collect();
    let mut n_rows = 0;
    for state in states {
        evaluator.view(&grammar.terms, state).for_each_case(names, 0, &mut |view| {
            n_rows += 1;
            columns.retain_mut(|(term, column)| view.number(*term).map(|value| column.push(value)).is_some());
        });
        if n_rows >= MAX_ROWS {
            break;
        }
    }
    columns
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

/// The atom that a sum is 0, written without subtraction. Returns `None` if it is implausible, or has no need of
/// the bound variable.
fn equation(grammar: &mut Grammar<'_>, summands: &[(i64, Term)], n_names: usize) -> Option<Term> {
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
    Some(grammar.terms.intern(Op::Equal, &sides, Sort::Bool, role, if has_sum { SUM_COST } else { COST }))
}

/// For each column that depends on the earlier ones, coprime coefficients with which the columns add up to zero.
fn dependencies(columns: &[&[i64]]) -> Vec<Vec<i64>> {
    let (mut basis, mut found) = (Vec::<(usize, Vec<i64>)>::new(), Vec::new());
    for (position, column) in columns.iter().enumerate() {
        // The entries after the values record which combination of the columns this is.
        let unit = (0..columns.len()).map(|other| i64::from(other == position));
        let extended: Vec<i64> = column.iter().copied().chain(unit).collect();
        let reduced = basis.iter().try_fold(extended, |it, (pivot, by)| eliminate(&it, by, *pivot));
        let Some(mut reduced) = reduced else { continue };
        match reduced[..column.len()].iter().position(|value| *value != 0) {
            Some(pivot) => basis.push((pivot, reduced)),
            None => found.push(reduced.split_off(column.len())),
        }
    }
    found
}

/// The primitive combination of two vectors that is zero at `pivot`, unless it overflows.
fn eliminate(vector: &[i64], by: &[i64], pivot: usize) -> Option<Vec<i64>> {
    let entry = |(one, other): (&i64, &i64)| {
        one.checked_mul(by[pivot])?.checked_sub(other.checked_mul(vector[pivot])?)
    };
    let combined: Vec<i64> = vector.iter().zip(by).map(entry).collect::<Option<_>>()?;
    let divisor = combined.iter().try_fold(0, |divisor, value| Some(gcd(divisor, value.checked_abs()?)))?;
    Some(combined.into_iter().map(|value| value / divisor.max(1)).collect())
}

fn gcd(one: i64, other: i64) -> i64 {
    if other == 0 { one } else { gcd(other, one % other) }
}

#[cfg(test)]
mod tests {
    use super::dependencies;

    #[test]
    fn only_dependent_columns_give_equations() {
        let (one, x, y) = ([1, 1, 1, 1], [0, 1, 2, 5], [3, 0, 0, 1]);
        assert_eq!(dependencies(&[&one, &x, &y]), Vec::<Vec<i64>>::new());
        // 2x + y + 1
        let found = dependencies(&[&one, &x, &y, &[4, 3, 5, 12]]);
        assert!(found == [[1, 2, 1, -1]] || found == [[-1, -2, -1, 1]], "{found:?}");
    }
}
