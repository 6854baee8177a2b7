//! The conjuncts of an induction, with where each comes from and whether it is still believed.

use std::collections::{BTreeMap, BTreeSet};

use indexmap::{IndexMap, IndexSet};
use kernel::certificate::{Conjunct, Origin};
use kernel::check::Checker;
use kernel::term::Term;
use kernel::{GoalId, Induction};

use crate::Lemma;
use crate::names::Names;
use crate::proposals::{Class, Proposal};
use crate::samples::{Samples, truths};
use crate::symbols::{has_definition, is_typing, variables};
use crate::text::Writer;

/// The most nodes of a conjunct that is written out to be tested.
pub(crate) const MAX_TESTED: u32 = 5_000;

/// A conjunct of a theorem or of a proposal.
pub(crate) struct Candidate {
    pub(crate) name: String,
    pub(crate) origin: Origin,
    /// Its position among the conjuncts of its origin.
    pub(crate) position: usize,
    pub(crate) class: Class,
    pub(crate) formula: Term,
    pub(crate) variables: BTreeSet<usize>,
    pub(crate) is_typing: bool,
    /// Whether it calls a definition that may stay folded.
    pub(crate) has_definition: bool,
    /// Its proposal, if it is a clause.
    pub(crate) clause: Option<Proposal>,
    /// The conjuncts that its goals have used in an earlier proof.
    pub(crate) support: Option<BTreeSet<usize>>,
    /// Those that they have used in this search.
    pub(crate) used: BTreeSet<usize>,
    /// Whether a sampled state violates it.
    pub(crate) is_false: bool,
    /// The goal because of which it is dropped.
    pub(crate) failure: Option<GoalId>,
}

impl Candidate {
    /// Whether it is one of the author's [conjuncts](crate::Request::stated).
    pub(crate) fn is_stated(&self) -> bool {
        self.class == Class::Property && matches!(self.origin, Origin::Conjunction(_))
    }

    /// What a certificate says of it.
    pub(crate) fn in_certificate(&self, implied: bool) -> Conjunct {
        Conjunct { name: self.name.clone(), of: self.origin.clone(), position: self.position, implied }
    }
}

/// The candidates, at the positions that they have in the induction.
#[derive(Default)]
pub(crate) struct Candidates {
    pub(crate) all: Vec<Candidate>,
    /// How often a goal has got preconditions, and the last ones.
    pub(crate) preconditions: BTreeMap<GoalId, (u8, Vec<usize>)>,
    positions: IndexMap<(Term, bool), usize>,
    /// The conjuncts of the type of each variable.
    types: BTreeMap<usize, Vec<usize>>,
}

impl Candidates {
    /// Adds the new conjuncts of a theorem or formula, and returns the positions of all.
    pub(crate) fn add(
        &mut self,
        checker: &mut Checker<'_>,
        induction: &mut Induction,
        origin: &Origin,
        class: Class,
    ) -> Result<Vec<usize>, String> {
        let mut added = Vec::new();
        for (position, part) in checker.conjuncts(origin)?.iter().enumerate() {
            let (formula, is_always) = part.formula();
            let key = (formula.clone(), is_always);
            if !self.positions.contains_key(&key) {
                let name = unique_name(induction, part.name(), origin);
                self.positions.insert(key.clone(), induction.add(&name, part)?);
                induction.set_implied(self.all.len(), class == Class::Bound);
                self.all.push(Candidate {
                    name,
                    origin: origin.clone(),
                    position,
                    class,
                    formula: formula.clone(),
                    variables: variables(formula),
                    is_typing: is_typing(formula) || matches!(class, Class::Type(_) | Class::Component(_)),
                    has_definition: has_definition(formula),
                    clause: None,
                    support: None,
                    used: BTreeSet::new(),
                    is_false: false,
                    failure: None,
                });
            }
            added.push(self.positions[&key]);

            // A clause that a goal lacks gets the further stages of a precondition.
            let known = &mut self.all[self.positions[&key]];
            if known.class == Class::Clause && matches!(class, Class::Precondition(_)) {
                (known.class, known.failure) = (class, None);
            }
        }

        if let Class::Type(variable) = class {
            self.types.insert(variable, added.clone());
        }
        Ok(added)
    }

    /// Adds the conjuncts of a proposal, unless the kernel cannot read it.
    pub(crate) fn add_proposal(
        &mut self,
        checker: &mut Checker<'_>,
        induction: &mut Induction,
        proposal: &Proposal,
    ) {
        let origin = if proposal.class == Class::Predicate { Origin::Conjunction } else { Origin::Formula };
        let added = self.add(checker, induction, &origin(proposal.text.clone()), proposal.class);

        for position in added.into_iter().flatten().filter(|_| proposal.class == Class::Clause) {
            self.all[position].clause.get_or_insert_with(|| proposal.clone());
        }
    }

    /// Restores what an earlier proof has recorded of a conjunct. One that has had several proofs gets all their hypotheses.
    pub(crate) fn restore(&mut self, induction: &mut Induction, lemma: &Lemma) {
        let Some(position) = induction.position(&lemma.name) else { return };
        let candidate = &mut self.all[position];

        induction.set_implied(
            position,
            lemma.is_implied && (candidate.support.is_none() || induction.is_implied(position)),
        );
        candidate
            .support
            .get_or_insert_default()
            .extend(lemma.uses.iter().filter_map(|it| induction.position(it)));
        candidate.is_typing = lemma.is_type;
    }

    /// Tests the invariants so far on the samples.
    pub(crate) fn mark_false(&mut self, samples: &[&dyn Samples], names: &Names) {
        let invariants =
            self.positions.iter().filter(|((it, is_always), _)| *is_always && it.size <= Some(MAX_TESTED));
        let (positions, texts): (Vec<usize>, Vec<String>) = invariants
            .filter_map(|((it, _), position)| Some((*position, Writer::new(names).bare(it)?)))
            .unzip();

        let mut truth_of = truths(samples, &texts);
        for (number, position) in positions.into_iter().enumerate() {
            if truth_of(number) == Some(false) {
                tracing::debug!("false in a sample: {}", self.all[position].name);
                self.all[position].is_false = true;
            }
        }
    }

    /// The goal because of which some conjuncts have failed. If they had proofs from a stated conjunct, it is the one
    /// because of which that was dropped.
    pub(crate) fn cause_of_failure(&self, conjuncts: &[usize]) -> Option<GoalId> {
        let mut chain = vec![conjuncts.iter().copied().find(|it| self.is_dropped(*it))?];
        loop {
            let last = &self.all[*chain.last()?];
            let is_cause =
                |it: &&usize| self.all[**it].is_stated() && self.is_dropped(**it) && !chain.contains(it);
            match last.used.iter().find(is_cause) {
                Some(cause) => chain.push(*cause),
                None => return last.failure,
            }
        }
    }

    /// The properties that are not dropped, and what their proofs have used, directly or not. The candidates that only a
    /// dropped one has used are not among them.
    pub(crate) fn still_needed(&self) -> IndexSet<usize> {
        let is_kept = |at: &usize| !self.is_dropped(*at);
        let properties = (0..self.all.len()).filter(|at| self.all[*at].class == Class::Property);
        let (mut needed, mut n_visited): (IndexSet<usize>, _) = (properties.filter(is_kept).collect(), 0);
        while let Some(user) = needed.get_index(n_visited).copied() {
            n_visited += 1;
            needed.extend(self.all[user].used.iter().copied().filter(is_kept));
        }
        needed
    }

    pub(crate) fn is_dropped(&self, position: usize) -> bool {
        self.all[position].failure.is_some()
    }

    /// Whether a candidate is among the hypotheses to choose from.
    pub(crate) fn is_offered(&self, position: usize) -> bool {
        let is_subsumed = match self.all[position].class {
            Class::Component(variable) => {
                self.types.get(&variable).is_some_and(|whole| whole.iter().all(|it| !self.is_dropped(*it)))
            }
            _ => false,
        };
        !is_subsumed && !self.is_dropped(position)
    }
}

/// An inferred conjunct is named by a digest of its text, so that other candidates do not change that.
fn unique_name(induction: &Induction, path: &str, origin: &Origin) -> String {
    let name = match origin {
        Origin::Formula(text) => format!("inferred_{}", &blake3::hash(text.as_bytes()).to_hex()[..6]),
        Origin::Theorem(_) | Origin::Conjunction(_) => path.to_owned(),
    };

    let mut names =
        [name.clone()].into_iter().chain((2..usize::MAX).map(|number| format!("{name}_{number}")));
    names.find(|it| induction.position(it).is_none()).unwrap_or_default()
}
