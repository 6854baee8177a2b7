//! Turns a [cube](Cube) into a clause: negates it, and drops every literal without which the clause still holds in the
//! good states. This is the generalization of IC3, with samples in place of frames.
//!
//! The literals and domains of the cube become words, so the clause is evaluated like a learned one.
#![allow(clippy::wildcard_enum_match_arm, reason = "few forms bind variables or add to the cost")]

use std::cmp::Reverse;
use std::collections::BTreeMap;

use eval::successors::Reads;
use lang::sort::Sort;
use lang::typed::alpha::is_alpha_equivalent;
use lang::typed::{Binder, Expr, ExprKind as K, LocalId, Time};
use vcgen::expr;

use super::terms::{Clause, Op, Term};
use super::{InternedState, LITERAL_COST, Separator};
use crate::candidate::Candidate;
use crate::expr::local_expr;
use crate::precondition::Cube;
use crate::vocabulary::roles::Role;
use crate::vocabulary::{N_SLOTS, Word, WordId};

/// The number of slots for the variables of the clause. The others are for quantifiers within its literals.
const N_OUTER_SLOTS: usize = 5;
/// The number of good states that decide at first whether a literal is needed.
const N_FIRST_STATES: usize = 1_500;
/// The cost by which a clause may exceed the language. Without a limit, the preconditions of preconditions would
/// grow forever.
const EXTRA_COST: u32 = 12;

/// A word with the positions of the cube's variables that are its arguments.
#[derive(Clone)]
struct Call {
    word: WordId,
    args: Vec<usize>,
}

/// The negation of a cube, in words.
struct Negation {
    domains: Vec<Call>,
    literals: Vec<(Call, bool)>,
}

impl Separator<'_> {
    /// A minimal part of a cube's negation that holds in all good states and excludes the bad one, if that is within
    /// the limits.
    pub(super) fn negate(&mut self, cube: &Cube, bad: &InternedState) -> Option<(Clause, Candidate)> {
        let negation = self.negation(cube)?;
        let clause = loop {
            let clause = self.minimal_clause(&negation)?;
            if self.holds_in_first(&clause, usize::MAX) {
                break clause;
            }
        };

        if self.words(&clause).iter().any(|word| self.banned_words.contains(word)) {
            return None;
        }

        let candidate = self.in_order(&clause);
        let is_within_limits = candidate.cost <= self.language.cost + EXTRA_COST
            && candidate.bound_variables.len() <= self.options.n_names
            && candidate.literals.len() <= self.options.n_literals;

        (is_within_limits && !self.holds(&clause, bad)).then_some((clause, candidate))
    }

    fn minimal_clause(&mut self, negation: &Negation) -> Option<Clause> {
        let mut kept: Vec<usize> = (0..negation.literals.len()).collect();
        let mut order = kept.clone();
        order.sort_by_key(|at| Reverse(self.grammar.terms.word(negation.literals[*at].0.word).cost));

        let mut best = None;
        for dropped in [None].into_iter().chain(order.into_iter().map(Some)) {
            let rest: Vec<usize> = kept.iter().copied().filter(|at| Some(*at) != dropped).collect();
            let Some(clause) = self.clause_of(negation, &rest) else {
                // It has too many variables, unless further literals go.
                continue;
            };
            if !rest.is_empty()
                && !self.banned.contains(&clause)
                && self.holds_in_first(&clause, N_FIRST_STATES)
            {
                (kept, best) = (rest, Some(clause));
            } else if dropped.is_none() {
                return None;
            }
        }
        best
    }

    /// Whether a clause is found to hold in this many good states, within the budget.
    /// One that falsifies it becomes the first.
    fn holds_in_first(&mut self, clause: &Clause, n_states: usize) -> bool {
        let is_violated = |state: &usize| {
            self.limit.is_reached()
                || self.evaluator.view(&self.grammar.terms, &self.good[*state].0).violates(clause)
        };
        let Some(position) = self.order.iter().take(n_states).position(is_violated) else { return true };

        self.order[..=position].rotate_right(1);
        false
    }

    /// The clause of some literals, with the variables that they need.
    fn clause_of(&mut self, negation: &Negation, kept: &[usize]) -> Option<Clause> {
        let mut is_needed = vec![false; negation.domains.len()];
        for arg in kept.iter().flat_map(|at| &negation.literals[*at].0.args) {
            is_needed[*arg] = true;
        }
        for (position, domain) in negation.domains.iter().enumerate().rev() {
            if is_needed[position] {
                domain.args.iter().for_each(|arg| is_needed[*arg] = true);
            }
        }

        let mut variables: BTreeMap<usize, Term> = BTreeMap::new();
        for (position, domain) in negation.domains.iter().enumerate().filter(|(at, _)| is_needed[*at]) {
            let slot = Some(variables.len()).filter(|slot| *slot < N_OUTER_SLOTS)?;
            let set = self.call(domain, &variables);
            let (sort, role) = self.grammar.element(set)?;
            let name = self.grammar.terms.intern(Op::Bound { slot, tag: None }, &[set], sort, role, 0);
            variables.insert(position, name);
        }

        let literals = kept.iter().map(|at| &negation.literals[*at]);
        let literals = literals.map(|(atom, sign)| (self.call(atom, &variables), *sign)).collect();
        Some(Clause { bound_variables: variables.into_values().collect(), literals })
    }

    fn call(&mut self, Call { word, args }: &Call, variables: &BTreeMap<usize, Term>) -> Term {
        let args: Vec<Term> = args.iter().map(|arg| variables[arg]).collect();
        let Word { body, role, cost, .. } = self.grammar.terms.word(*word).clone();
        self.grammar.terms.intern(Op::Word(*word), &args, body.sort.clone(), role, cost)
    }

    /// The candidate in which all literals but the last are premises, since the later ones may need them.
    fn in_order(&self, clause: &Clause) -> Candidate {
        let terms = &self.grammar.terms;
        let domains = clause.bound_variables.iter().map(|name| &terms[terms.node(*name).1[0]]);
        let of_variables = domains.map(|set| if set.reads_state() { 1 + set.cost } else { 1 });
        let of_literals = clause.literals.iter().map(|(atom, _)| LITERAL_COST + terms[*atom].cost);
        let mut candidate = terms.to_candidate(clause, of_variables.chain(of_literals).sum());

        for (atom, sign) in candidate.literals.iter_mut().rev().skip(1).filter(|(_, sign)| *sign) {
            (*atom, *sign) = (expr::not(atom), false);
        }
        candidate
    }

    /// The words of a cube. A literal that has none is left out.
    fn negation(&mut self, cube: &Cube) -> Option<Negation> {
        let reads = Reads::new(self.grammar.terms.module);
        let domains = cube.variables.iter().map(|(_, set)| self.word_for(set, cube, &reads));
        let domains = domains.collect::<Option<_>>()?;

        let negated = |literal: &Expr| match &literal.kind {
            K::Not(atom) => Some((self.word_for(atom, cube, &reads)?, true)),
            _ => Some((self.word_for(literal, cube, &reads)?, false)),
        };
        Some(Negation { domains, literals: cube.literals.iter().filter_map(negated).collect() })
    }

    /// The word for a part of a cube. Equal parts of different cubes have the same one.
    fn word_for(&mut self, part: &Expr, cube: &Cube, reads: &Reads) -> Option<Call> {
        let vocabulary = self.grammar.terms.vocabulary;
        if let Some((word, _)) = (vocabulary.words.iter_enumerated())
            .find(|(_, word)| word.params.is_empty() && is_alpha_equivalent(&word.body, part))
        {
            return Some(Call { word, args: Vec::new() });
        }

        let is_argument = |at: &usize| expr::mentions_free(part, cube.variables[*at].0);
        let args: Vec<usize> = (0..cube.variables.len()).filter(is_argument).collect();
        let mut names = BTreeMap::new();
        let mut params: Vec<(LocalId, Role)> = Vec::new();
        for (slot, (local, set)) in args.iter().map(|at| &cube.variables[*at]).enumerate() {
            let param = self.reserved_local(set, Some(slot).filter(|slot| *slot < N_OUTER_SLOTS)?)?;
            names.insert(*local, param);
            params.push((param, self.grammar.roles.fresh()));
        }

        let body = self.renamed(part, &names, N_SLOTS)?;
        let variables = reads.of(&body, Time::Now).iter().copied().collect();
        let (role, cost) = (self.grammar.roles.fresh(), cost_of(&body, reads));
        let word = self.grammar.terms.add_word(Word { variables, ..Word::phrase(body, params, role, cost) });
        Some(Call { word, args })
    }

    /// The module's variable for a member of a set, in a slot.
    fn reserved_local(&self, set: &Expr, slot: usize) -> Option<LocalId> {
        let Sort::Set(member) = &set.sort else { return None };
        Some(self.grammar.terms.vocabulary.bound_variables.get(member)?[slot])
    }

    /// An expression with the module's variables. Its binders take the slots below `n_free_slots`, from the last.
    fn renamed(&self, e: &Expr, names: &BTreeMap<LocalId, LocalId>, n_free_slots: usize) -> Option<Expr> {
        match e.kind {
            K::Local(local) => return Some(local_expr(self.grammar.terms.module, *names.get(&local)?)),
            K::IsSequence(_) => return None,
            _ => {}
        }

        let (mut names, mut slot) = (names.clone(), n_free_slots);
        for Binder { local, domain } in e.binders() {
            slot = slot.checked_sub(1).filter(|slot| *slot >= N_OUTER_SLOTS)?;
            names.insert(*local, self.reserved_local(domain.as_ref()?, slot)?);
        }

        let mut is_complete = true;
        let mapped = expr::map_children(e, &mut |child| {
            let renamed = self.renamed(child, &names, slot);
            is_complete &= renamed.is_some();
            renamed.unwrap_or_else(|| child.clone())
        });
        is_complete.then(|| expr::with_bound_locals(&mapped, &mut |local| names[&local]))
    }
}

/// The cost of an atom, on the scale of the grammar: it counts what reads the state or computes, and
/// a binder or a case distinction counts as another literal.
fn cost_of(atom: &Expr, reads: &Reads) -> u32 {
    let mut cost = 0;
    expr::any(atom, &mut |part| {
        cost += match &part.kind {
            K::Variable(..) | K::Arithmetic(..) => 1,
            K::Apply(..) => (!reads.of(part, Time::Now).is_empty()).into(),
            K::If(..) | K::Except(..) => LITERAL_COST,
            _ if part.binders().is_empty() => 0,
            _ => LITERAL_COST,
        };
        false
    });
    cost.max(1)
}
