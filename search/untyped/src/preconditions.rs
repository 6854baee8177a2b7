//! Proposes what an open goal lacks. Its weakest precondition, that the guards of its action imply it, is true in every
//! reachable state if its conjunct is an invariant. That is split into clauses, and each is generalized to its shortest
//! parts that hold in the samples.

mod generalization;

use indexmap::{IndexMap, IndexSet};
use kernel::term::{Level, Op, SetOp, Symbol, Term};
use kernel::{make, not, open, open_fresh, substitute, truth};

use crate::names::Names;
use crate::samples::{Samples, truths};
use crate::text::{Writer, bare};

/// The most clauses of a goal, literals of a clause, and nodes of a literal.
const MAX_CLAUSES: usize = 8;
const MAX_LITERALS: usize = 10;
const MAX_NODES: u32 = 120;
/// The most literals of a proposal, and the most proposals for a clause.
const MAX_PART: u32 = 4;
const MAX_PROPOSALS: usize = 2;
/// The most cases that splitting visits. Those that are true give no clause, and may be exponentially many.
const MAX_CASES: usize = 1_000;

/// A disjunction, for all values of its variables in their domains.
#[derive(Clone, Default)]
struct Clause {
    domains: IndexMap<Term, Term>,
    literals: IndexSet<Term>,
}

/// State predicates that together imply a formula wherever its guards hold, as far as the samples allow any.
/// None of them has been `dropped`.
pub(crate) fn propose(
    guards: &[Term],
    formula: &Term,
    dropped: &IndexSet<&String>,
    names: &Names,
    samples: &[&dyn Samples],
) -> Vec<String> {
    let mut clauses = Vec::new();
    let mut disabled = Clause::default();
    for it in guards {
        disabled.add_guard(it);
    }
    split(disabled, vec![formula.clone()], &mut clauses, &mut 0);

    let mut texts = IndexSet::new();
    let mut number = |(part, text)| (part, texts.insert_full(text).0);
    let mut versions: Vec<Vec<Vec<(u32, usize)>>> = Vec::new();
    for clause in clauses {
        let general = Some(clause.clone().generalized()).filter(|it| it.literals != clause.literals);
        let parts_of = |it: Clause| it.parts(names).into_iter().map(&mut number).collect();
        versions.push(general.into_iter().chain([clause]).map(parts_of).collect());
    }
    let texts = Vec::from_iter(texts);

    let (mut truth_of, mut proposals) = (truths(samples, &texts), IndexSet::new());
    for versions in versions {
        let mut found: Vec<u32> = Vec::new();
        for parts in versions {
            if !found.is_empty() {
                break;
            }
            for (part, number) in parts {
                let is_wanted =
                    found.len() < MAX_PROPOSALS && found.iter().all(|shorter| shorter & !part != 0);
                if is_wanted && !dropped.contains(&texts[number]) && truth_of(number) == Some(true) {
                    found.push(part);
                    proposals.insert(texts[number].clone());
                }
            }
        }
    }
    Vec::from_iter(proposals)
}

/// Collects clauses whose conjunction is the disjunction of a clause and some formulas, the last one first.
fn split(mut clause: Clause, mut pending: Vec<Term>, out: &mut Vec<Clause>, n_cases: &mut usize) {
    *n_cases += 1;
    if *n_cases > MAX_CASES {
        return;
    }

    while let Some(formula) = pending.pop().filter(|_| out.len() < MAX_CLAUSES) {
        let is_negated = formula.op == Op::Not;
        let atom = if is_negated { &formula.args[0] } else { &formula };
        let signed = |it: &Term| if is_negated { not(it) } else { it.clone() };

        let cases: Vec<Vec<Term>> = match (&atom.op, is_negated) {
            _ if clause.literals.contains(&not(&formula)) => {
                return;
            }
            (Op::Or, false) | (Op::And, true) => vec![atom.args.iter().rev().map(signed).collect()],
            (Op::And | Op::Or, _) => atom.args.iter().map(|it| vec![signed(it)]).collect(),
            (Op::Forall, false) | (Op::Exists, true) => {
                let (variable, body) = open_fresh(&atom.args[1]);
                clause.domains.insert(variable, atom.args[0].clone());
                vec![vec![signed(&body)]]
            }
            _ => {
                let Some(cases) = read_through(&formula) else {
                    clause.literals.insert(formula);
                    continue;
                };
                cases
            }
        };
        return cases
            .into_iter()
            .for_each(|case| split(clause.clone(), [pending.clone(), case].concat(), out, n_cases));
    }

    // `\A x : x # e \/ P(x)` is `P(e)`.
    if let Some((variable, value)) = clause.equation() {
        let values = IndexMap::from([(variable.clone(), value)]);
        let others = clause.domains.iter().filter(|(it, _)| **it != variable);
        let domains = others.map(|(it, domain)| (it.clone(), substitute(domain, &values))).collect();
        let literals = clause.literals.iter().rev().map(|it| substitute(it, &values)).collect();
        return split(Clause { domains, ..Clause::default() }, literals, out, n_cases);
    }
    out.extend((out.len() < MAX_CLAUSES).then_some(clause));
}

/// Disjunctions that replace a literal with a conditional or an update. They assume that keys are in their domains.
fn read_through(literal: &Term) -> Option<Vec<Vec<Term>>> {
    let term = first_reducible(literal)?;
    let replaced = |old: &Term, new: Term| substitute(literal, &IndexMap::from([(old.clone(), new)]));
    let binary = |op, left: &Term, right: &Term| make(op, vec![left.clone(), right.clone()]);

    let (first, second) = (&term.args[0], &term.args[1]);
    let is_in = |at: usize| binary(Op::In, first, &second.args[at]);
    let reduced = match (&term.op, &first.args[..], &second.op) {
        (Op::If, ..) => {
            return Some(vec![
                vec![replaced(first, truth(true)), not(first)],
                vec![replaced(first, truth(false)), first.clone()],
            ]);
        }
        (Op::Apply, [old, key, value], _) => {
            make(Op::If, vec![binary(Op::Equal, second, key), value.clone(), binary(Op::Apply, old, second)])
        }
        (Op::Apply, ..) => open(&first.args[1], second),
        (.., Op::Set(SetOp::Singleton)) => binary(Op::Equal, first, &second.args[0]),
        (.., Op::Set(SetOp::Union)) => binary(Op::Or, &is_in(0), &is_in(1)),
        _ => binary(Op::And, &is_in(0), &not(&is_in(1))),
    };
    Some(vec![vec![replaced(term, reduced)]])
}

/// The first part of a term outside all binders that [`read_through`] has a rule for.
fn first_reducible(term: &Term) -> Option<&Term> {
    let is_reducible = match (&term.op, &term.args[..]) {
        _ if matches!(term.op, Op::Bind(_)) || term.size > Some(MAX_NODES * MAX_NODES) => return None,
        (Op::Apply, [function, _]) => matches!(function.op, Op::Except | Op::Function),
        (Op::In, [_, set]) if set.level == Level::State => {
            matches!(set.op, Op::Set(SetOp::Union | SetOp::Difference | SetOp::Singleton))
        }
        (Op::In, [_, set]) => set.op == Op::Set(SetOp::Singleton),
        (op, _) => *op == Op::If,
    };
    if is_reducible { Some(term) } else { term.args.iter().find_map(first_reducible) }
}

/// Whether a literal still describes the state after a step, or a counter after two. Its own preconditions would grow without end.
fn has_update(literal: &Term) -> bool {
    let is_key_test = |it: &Term| {
        it.op == Op::Equal && it.args.iter().any(|it| is_variable(it) || matches!(it.op, Op::Bound(_)))
    };
    let is_offset =
        |it: &Term| matches!(it.op, Op::Arithmetic("+" | "-")) && matches!(it.args[1].op, Op::Int(_));

    literal.subterms().iter().any(|it| match it.op {
        Op::Except => true,
        Op::Function => it.args[0].level == Level::State,
        Op::If => is_key_test(&it.args[0]),
        _ => is_offset(it) && it.args[0].op == it.op && is_offset(&it.args[0]),
    })
}

fn is_variable(term: &Term) -> bool {
    matches!(term.op, Op::Symbol(Symbol::Fresh(_), _))
}

impl Clause {
    fn add_guard(&mut self, guard: &Term) {
        match (&guard.op, &guard.args[..]) {
            (Op::And, items) => items.iter().for_each(|it| self.add_guard(it)),
            (Op::In, [x, domain]) if is_variable(x) && !self.domains.contains_key(x) => {
                self.domains.insert(x.clone(), domain.clone());
            }
            _ => self.literals.extend([not(guard)]),
        }
    }

    /// Adds the instances of a universal premise for the variables with its domain.
    fn add_instances(&mut self, premise: &Term) {
        for (variable, domain) in self.domains.clone() {
            if premise.op == Op::Forall && premise.args[0] == domain {
                self.add_guard(&open(&premise.args[1], &variable));
            }
        }
    }

    /// A variable and an earlier one or a constant, if a literal says that they differ.
    fn equation(&self) -> Option<(Term, Term)> {
        let equations = self.literals.iter().map(not).filter(|it| it.op == Op::Equal);
        let mut pairs =
            equations.flat_map(|it| [0, 1].map(|at| (it.args[at].clone(), it.args[1 - at].clone())));
        let is_name = |it: &Term| it.args.is_empty() && it.level == Level::Constant;
        pairs.find(|(x, value)| {
            is_name(value) && self.domains.get_index_of(x) > self.domains.get_index_of(value)
        })
    }

    /// The texts of its short parts and of the whole, each with its literals as bits. Shorter ones come first, and then
    /// those with the goal's literals.
    fn parts(mut self, names: &Names) -> Vec<(u32, String)> {
        self.leave_out_appended_index();
        for literal in std::mem::take(&mut self.literals) {
            self.literals.insert(literal.clone());
            self.add_instances(&not(&literal));
        }

        let mut literals = Vec::from_iter(std::mem::take(&mut self.literals));
        literals
            .retain(|it| it.size <= Some(MAX_NODES) && !has_update(it) && self.text(&[it], names).is_some());
        while literals.len() > MAX_LITERALS {
            let largest = (0..literals.len() - 1).max_by_key(|at| literals[*at].size);
            literals.remove(largest.unwrap_or_default());
        }

        let whole = (1_u32 << literals.len()) - 1;
        let mut parts: Vec<u32> =
            (1..=whole).rev().filter(|it| it.count_ones() <= MAX_PART || *it == whole).collect();
        parts.sort_by_key(|it| it.count_ones());

        let with_text = |part: u32| {
            let chosen: Vec<&Term> =
                (0..).zip(&literals).filter(|(at, _)| part >> at & 1 == 1).map(|it| it.1).collect();
            let mut terms = chosen.iter().copied().chain(self.domains_of(&chosen).into_iter().map(|it| it.1));
            terms.find(|it| it.level == Level::State)?;
            Some((part, self.text(&chosen, names)?))
        };
        parts.into_iter().filter_map(with_text).collect()
    }

    /// The variables that some literals depend on, with their domains.
    fn domains_of(&self, literals: &[&Term]) -> Vec<(&Term, &Term)> {
        let mut mentioned: IndexSet<Term> =
            literals.iter().flat_map(|it| it.subterms()).filter(is_variable).collect();
        for (variable, domain) in self.domains.iter().rev() {
            if mentioned.contains(variable) {
                mentioned.extend(domain.subterms().into_iter().filter(is_variable));
            }
        }
        self.domains.iter().filter(|(variable, _)| mentioned.contains(*variable)).collect()
    }

    /// `\A variables : premises => conclusion`, whose conclusion is the last literal.
    fn text(&self, literals: &[&Term], names: &Names) -> Option<String> {
        let (mut writer, mut pieces) = (Writer::new(names), Vec::new());
        for (variable, domain) in self.domains_of(literals) {
            let domain = writer.bare(Some(domain).filter(|it| it.size <= Some(MAX_NODES))?)?;
            pieces.push(format!(r"\A {} \in {domain} : ", writer.declare(variable)));
        }

        let (conclusion, others) = literals.split_last()?;
        for (position, premise) in others.iter().map(|it| not(it)).enumerate() {
            let text = writer.operand(&premise)?;
            let is_loose = matches!(premise.op, Op::Or | Op::Forall | Op::Exists | Op::Label(_));
            pieces.push(if is_loose { text } else { bare(&text).to_owned() });
            pieces.push(if position + 1 < others.len() { r" /\ " } else { " => " }.to_owned());
        }
        Some(pieces.concat() + &writer.bare(conclusion)?)
    }
}
