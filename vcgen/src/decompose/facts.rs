//! The library of hypotheses for a proof: assumptions, earlier lemmas, earlier invariants and definitions.
//!
//! If all conjuncts of `P` are among the available hypotheses, a lemma `P => Q` is added as `Q`. Applying
//! modus ponens here saves the solver from doing it.
//!
//! A *leaf* is one conjunct of a formula, with its enclosing universal quantifiers and premises. A *key*
//! identifies a formula up to alpha-equivalence. A *tier* is the relevance rank of a hypothesis; the solver
//! gets the lowest tiers first.

use std::collections::{BTreeMap, BTreeSet};
use std::sync::{Arc, OnceLock};

use lang::typed::alpha::{Key, key};
use lang::typed::{Binder, Expr, ExprKind, FactKind, Form, OperatorId, Proof, Quantifier, Time};

use super::Specification;
use super::goal::{Leaf, conjunct_keys, split_into_leaves};
use super::recursion::selections::comparison::compared_selections;
use crate::action::{NextValue, Step};
use crate::expr;
use crate::obligation::{DerivedInvariant, Hypothesis, Role, Source};
use crate::program::{Equation, Program};
use crate::rewrite::{rewrite, rewrite_closed};

/// The label prefix of hypotheses that come from a conjunct `[]P` of the specification.
pub(crate) const ALWAYS: &str = "always";
/// The maximum size of an action lemma that is used as a hypothesis of a step. A larger one typically lists
/// all actions, and adds nothing to the current branch. Omitting a hypothesis is sound.
const MAX_ACTION_LEMMA_SIZE: u32 = 1_000;
/// Limits the earlier invariants that a proof sees to the first and the last `MAX_KNOWN` of its
/// specification. The first are usually type invariants, and the last are those that it builds on. Omitting
/// hypotheses is sound, and keeps the total work from growing quadratically.
const MAX_KNOWN: usize = 64;
/// The label prefix of hypotheses that are inferred auxiliary invariants.
pub const FOUND: &str = "found";

/// The facts that the current derivation may assume.
#[derive(Debug, Default)]
pub(crate) struct FactLibrary {
    formulas: Vec<Arc<LibraryFact>>,
    invariants: Vec<Arc<KnownInvariant>>,
    /// All invariants that were ever added, including those that were rolled back.
    pub(super) history: Vec<DerivedInvariant>,
    refinements: Vec<KnownRefinement>,
    pub(super) liveness_lemmas: Vec<super::liveness::Lemma>,
}

#[derive(Debug)]
struct LibraryFact {
    fact: usize,
    /// The conjuncts (leaves) of the premise if the fact is an implication; otherwise empty.
    premise: Vec<Leaf>,
    /// The keys of all conjuncts of those leaves.
    premise_keys: Vec<Key>,
    /// Whether the fact reads no variable.
    is_constant: bool,
    /// Whether the fact mentions the next state.
    is_action: bool,
    /// The conclusion, not rewritten.
    conclusion: Expr,
    /// The rewritten conclusion and the keys of its conjuncts, computed on first use.
    concluded: OnceLock<(Expr, Vec<Key>)>,
    /// The whole fact, rewritten.
    whole: Expr,
    assumed: bool,
}

#[derive(Clone, Debug)]
struct KnownInvariant {
    name: String,
    /// The dependencies of the invariant. For a theorem of this module, only that theorem.
    sources: Vec<Source>,
    specification: Key,
    /// The invariant as its theorem states it; `None` if it is inferred.
    statement: Option<Expr>,
    leaves: Vec<Leaf>,
}

/// A known refinement: one specification implies another.
#[derive(Clone, Debug)]
struct KnownRefinement {
    from: Key,
    to: Key,
    sources: Vec<Source>,
}

/// Maps the key of each available conjunct to its dependencies.
pub(crate) type AvailableFacts = BTreeMap<Key, Vec<Source>>;

/// The lengths of the lists of a library.
#[derive(Clone, Copy)]
pub(super) struct LibrarySize {
    formulas: usize,
    invariants: usize,
    refinements: usize,
    liveness_lemmas: usize,
}

impl FactLibrary {
    pub(super) fn size(&self) -> LibrarySize {
        LibrarySize {
            formulas: self.formulas.len(),
            invariants: self.invariants.len(),
            refinements: self.refinements.len(),
            liveness_lemmas: self.liveness_lemmas.len(),
        }
    }

    /// Removes and returns everything that was added since the library had this size.
    pub(super) fn split_off(&mut self, size: LibrarySize) -> Self {
        Self {
            formulas: self.formulas.split_off(size.formulas),
            invariants: self.invariants.split_off(size.invariants),
            history: Vec::new(),
            refinements: self.refinements.split_off(size.refinements),
            liveness_lemmas: self.liveness_lemmas.split_off(size.liveness_lemmas),
        }
    }

    /// A library of the facts without temporal operators whose index passes a test.
    pub(super) fn select_formulas(&self, is_wanted: impl Fn(usize) -> bool) -> Self {
        let formulas = self.formulas.iter().filter(|formula| is_wanted(formula.fact)).cloned().collect();
        Self { formulas, ..Self::default() }
    }

    /// Orders the facts without temporal operators as the module does, after the implicit assumptions.
    pub(super) fn sort_formulas(&mut self, n_written: usize) {
        self.formulas.sort_by_key(|formula| (formula.fact < n_written, formula.fact));
    }

    /// Adds the facts of another library. Two derivations may both have inherited an invariant, or proved an
    /// auxiliary one; the second copy is left out, since labels must be unique.
    pub(super) fn extend(&mut self, other: &Self) {
        self.formulas.extend(other.formulas.iter().cloned());
        self.refinements.extend(other.refinements.iter().cloned());
        self.liveness_lemmas.extend(other.liveness_lemmas.iter().cloned());

        let n_known = self.invariants.len();
        for new in &other.invariants {
            let is_of_theorem = matches!(new.sources[..], [Source::Fact(_)]);
            let known = self.invariants[..if is_of_theorem { 0 } else { n_known }].iter();
            let namesakes = known.filter(|it| it.name == new.name && it.specification == new.specification);
            let taken: BTreeSet<&str> = namesakes.flat_map(|it| &it.leaves).map(|it| &*it.name).collect();

            let mut new = Arc::clone(new);
            if new.leaves.iter().any(|leaf| taken.contains(&*leaf.name)) {
                let rest = Arc::make_mut(&mut new);
                rest.leaves.retain(|leaf| !taken.contains(&*leaf.name));
                rest.statement = None;
            }
            if !new.leaves.is_empty() {
                self.invariants.push(new);
            }
        }
    }

    /// Whether each of these conjuncts is a known invariant of the specification, and some is an auxiliary one.
    pub(super) fn has_auxiliary(&self, specification: &Specification, conjuncts: &[Leaf]) -> bool {
        let keys = |is_wanted: fn(&&KnownInvariant) -> bool| -> BTreeSet<Key> {
            let known = self.visible_invariants(specification).filter(is_wanted);
            known.flat_map(|it| &it.leaves).map(|leaf| key(&leaf.formula)).collect()
        };
        let auxiliary = keys(|known| known.statement.is_none());
        if auxiliary.is_empty() {
            return false;
        }

        let nontrivial = conjuncts.iter().filter(|leaf| !expr::is_bool(&leaf.formula, true));
        let wanted: BTreeSet<Key> = nontrivial.map(|leaf| key(&leaf.formula)).collect();
        !wanted.is_disjoint(&auxiliary) && wanted.is_subset(&keys(|_| true))
    }

    /// Adds a fact without temporal operators.
    pub(crate) fn add_formula(&mut self, program: &Program, index: usize) {
        let fact = &program.module.facts[index];
        let mut statement = fact.statement.clone();
        // A fact of an instantiated module is wrapped in an operator, so unfold it.
        while let ExprKind::Apply(operator, args, time) = &statement.kind
            && !program.is_opaque(*operator)
        {
            statement = program.unfold(*operator, args, *time);
        }
        let (premise, conclusion) = match &statement.kind {
            ExprKind::Implies(premise, conclusion) => {
                (split_into_leaves(program, premise), conclusion.clone())
            }
            _ => (Vec::new(), statement),
        };
        let assumed = match fact.kind {
            FactKind::Assumption | FactKind::Axiom => true,
            FactKind::Theorem => matches!(fact.proof, Proof::Omitted(_)),
        };
        let whole = rewrite_closed(program, &fact.statement);
        let premise_keys = premise.iter().flat_map(|leaf| conjunct_keys(&leaf.formula)).collect();
        let is_constant = is_constant(program, &whole);
        let is_of_step = expr::mentions_next(program, &whole);
        let fact = index;
        self.formulas.push(Arc::new(LibraryFact {
            fact,
            premise,
            premise_keys,
            is_constant,
            is_action: is_of_step,
            conclusion,
            concluded: OnceLock::new(),
            whole,
            assumed,
        }));
    }

    /// Adds the state constraints `[]P` of a specification as invariants, unless they are already present.
    pub(crate) fn add_state_constraints(&mut self, program: &Program, specification: &Specification) {
        let Some(first) = specification.always.first() else { return };
        let is_constraint = |known: &Arc<KnownInvariant>| {
            known.sources.is_empty() && known.specification == specification.key
        };
        if !self.invariants.iter().any(is_constraint) {
            let all = expr::and(specification.always.iter().cloned(), first.span);
            self.add_invariant_with_sources(program, ALWAYS, Vec::new(), &specification.key, &all);
        }
    }

    /// Adds inferred auxiliary invariants, given as conjuncts.
    pub(crate) fn add_auxiliary(&mut self, leaves: Vec<Leaf>, sources: Vec<Source>, specification: &Key) {
        for leaf in &leaves {
            self.record(&format!("{FOUND}.{}", leaf.name), &leaf.raw, specification, &sources);
        }

        let name = FOUND.to_owned();
        self.invariants.push(Arc::new(KnownInvariant {
            name,
            sources,
            specification: specification.clone(),
            statement: None,
            leaves,
        }));
    }

    /// Returns a checkpoint in the list of invariants, for [`Self::roll_back`].
    pub(crate) fn checkpoint(&self) -> usize {
        self.invariants.len()
    }

    /// Removes the invariants that were added after a checkpoint.
    pub(crate) fn roll_back(&mut self, mark: usize) {
        self.invariants.truncate(mark);
    }

    /// Adds a theorem `Spec => []P`.
    pub(crate) fn add_invariant(
        &mut self,
        program: &Program,
        index: usize,
        specification: &Specification,
        invariant: &Expr,
    ) {
        let name = &program.module.facts[index].name;
        self.add_invariant_with_sources(
            program,
            name,
            vec![Source::Fact(index)],
            &specification.key,
            invariant,
        );
    }

    /// Adds an invariant of a specification, with explicit dependencies.
    pub(crate) fn add_invariant_with_sources(
        &mut self,
        program: &Program,
        name: &str,
        sources: Vec<Source>,
        specification: &Key,
        invariant: &Expr,
    ) {
        self.record(name, invariant, specification, &sources);

        let leaves = split_into_leaves(program, invariant);
        let (name, specification) = (name.to_owned(), specification.clone());
        self.invariants.push(Arc::new(KnownInvariant {
            name,
            sources,
            specification,
            statement: Some(invariant.clone()),
            leaves,
        }));
    }

    fn record(&mut self, name: &str, formula: &Expr, specification: &Key, sources: &[Source]) {
        self.history.push(DerivedInvariant {
            name: name.to_owned(),
            formula: formula.clone(),
            specification: specification.clone(),
            sources: sources.to_vec(),
        });
    }

    /// Records that one specification implies another.
    pub(crate) fn add_refinement(&mut self, from: Key, to: Key, sources: Vec<Source>) {
        self.refinements.push(KnownRefinement { from, to, sources });
    }

    /// Returns the dependencies of a refinement, if it is known.
    pub(crate) fn refinement(&self, from: &Key, to: &Key) -> Option<&[Source]> {
        let known = self.refinements.iter().find(|known| known.from == *from && known.to == *to);
        known.map(|known| known.sources.as_slice())
    }

    /// Whether any invariant of the specification is known.
    pub(crate) fn has_invariants_of(&self, specification: &Specification) -> bool {
        self.visible_invariants(specification).next().is_some()
    }

    /// Whether an invariant might follow from the known invariants of the specification: every variable that
    /// it reads must occur in them or in their consequences.
    pub(crate) fn may_imply(
        &self,
        program: &Program,
        specification: &Specification,
        invariant: &Expr,
    ) -> bool {
        let known = self.invariants_of(specification, 0);
        let facts = self.state_facts(program, None, &index_available(program, &known), |_| 0);
        // Ignore facts whose premises were not discharged.
        let facts = facts.iter().filter(|fact| fact.sources.len() > 1);
        let mut constrained = BTreeSet::new();
        for hypothesis in known.iter().chain(facts) {
            expr::reads(program, &hypothesis.formula, Time::Now, &mut constrained);
        }
        let mut read = BTreeSet::new();
        expr::reads(program, invariant, Time::Now, &mut read);
        !known.is_empty() && read.is_subset(&constrained)
    }

    fn visible_invariants(&self, specification: &Specification) -> impl Iterator<Item = &KnownInvariant> {
        let all: Vec<&KnownInvariant> = self.invariants_since(0, specification).collect();
        let n_left_out = all.len().saturating_sub(2 * MAX_KNOWN);
        let is_left_out = move |position: usize| (MAX_KNOWN..MAX_KNOWN + n_left_out).contains(&position);
        all.into_iter().enumerate().filter(move |(at, _)| !is_left_out(*at)).map(|(_, known)| known)
    }

    /// Returns the invariants of a specification that were added after a checkpoint.
    fn invariants_since(
        &self,
        mark: usize,
        specification: &Specification,
    ) -> impl Iterator<Item = &KnownInvariant> {
        let own = [specification.key.clone(), specification.full_key.clone()];
        let unrestricted = specification.unrestricted_keys.clone();
        let is_of_specification = move |known: &&KnownInvariant| {
            // A specification with parameters has its own copy of the state constraints.
            let is_inherited = unrestricted.as_ref().is_some_and(|keys| keys.contains(&known.specification));
            own.contains(&known.specification) || (is_inherited && !known.sources.is_empty())
        };
        self.invariants[mark..].iter().map(Arc::as_ref).filter(is_of_specification)
    }

    /// Returns the invariants of the specification as hypotheses about the current state.
    pub(crate) fn invariants_of(&self, specification: &Specification, tier: u8) -> Vec<Hypothesis> {
        self.visible_invariants(specification).flat_map(|known| known.hypotheses(tier)).collect()
    }

    /// Returns the invariants that were added after a checkpoint, as hypotheses and in source form.
    pub(crate) fn added_since(
        &self,
        mark: usize,
        specification: &Specification,
        tier: u8,
    ) -> (Vec<Hypothesis>, Vec<Expr>) {
        let added = || self.invariants_since(mark, specification);
        let written = added().flat_map(|known| &known.leaves).map(|leaf| leaf.raw.clone());
        (added().flat_map(|known| known.hypotheses(tier)).collect(), written.collect())
    }

    /// For each conjunct of an invariant theorem, returns the facts whose premises share a conjunct with it.
    pub(crate) fn supports(&self, invariant: usize) -> Vec<Vec<usize>> {
        let known = self.invariants.iter().filter(|known| known.sources == [Source::Fact(invariant)]);
        let of_leaf = |leaf: &Leaf| {
            let keys = conjunct_keys(&leaf.formula);
            let is_shared = |premise_leaf: &Leaf| {
                conjunct_keys(&premise_leaf.formula).iter().any(|key| keys.contains(key))
            };
            let supported = self.formulas.iter().filter(|formula| formula.premise.iter().any(is_shared));
            supported.map(|formula| formula.fact).collect()
        };
        known.flat_map(|known| &known.leaves).map(of_leaf).collect()
    }

    /// Returns the conjuncts of the known invariants in source form.
    pub(crate) fn raw_invariants_of(&self, specification: &Specification) -> impl Iterator<Item = Expr> {
        let known = self.visible_invariants(specification);
        known.flat_map(|known| &known.leaves).map(|leaf| leaf.raw.clone())
    }

    /// Returns the known invariants that are not inferred, unsplit, with their dependencies.
    pub(crate) fn stated_invariants(
        &self,
        specification: &Specification,
    ) -> impl Iterator<Item = (&Expr, &[Source])> {
        self.visible_invariants(specification)
            .filter_map(|known| Some((known.statement.as_ref()?, known.sources.as_slice())))
    }

    /// Returns the conjuncts of the known invariants in source form, with their labels.
    pub(crate) fn labeled_invariants_of(&self, specification: &Specification) -> Vec<(String, Expr)> {
        let known = self.visible_invariants(specification);
        known
            .flat_map(|known| {
                known.leaves.iter().map(|leaf| (format!("{}.{}", known.name, leaf.name), leaf.raw.clone()))
            })
            .collect()
    }

    /// Returns the facts that read no variable: assumptions, and lemmas about constants.
    pub(crate) fn constant_facts(&self, program: &Program, lemmas: impl Fn(usize) -> u8) -> Vec<Hypothesis> {
        let tier = |formula: &LibraryFact| if formula.assumed { 0 } else { lemmas(formula.fact) };
        self.formulas
            .iter()
            .filter(|formula| formula.is_constant)
            .map(|formula| {
                fact_hypothesis(program, formula, formula.whole.clone(), Vec::new(), tier(formula), "")
            })
            .collect()
    }

    /// Returns the facts that read variables, with their premises discharged where these are available. If
    /// there is a step, its next values are substituted into the action lemmas.
    pub(crate) fn state_facts(
        &self,
        program: &Program,
        step: Option<&Step<'_>>,
        available: &AvailableFacts,
        tier: impl Fn(usize) -> u8,
    ) -> Vec<Hypothesis> {
        // The conclusion of a discharged fact is available to later facts.
        let mut available = available.clone();
        let mut out = Vec::new();
        let is_useful = |formula: &&LibraryFact| {
            let is_long =
                step.is_some() && formula.is_action && formula.whole.n_nodes() > MAX_ACTION_LEMMA_SIZE;
            !formula.is_constant && !is_long
        };
        for formula in self.formulas.iter().map(Arc::as_ref).filter(is_useful) {
            let of_step = step.filter(|_| formula.is_action);
            let (stated, sources) = match (discharge_premises(&formula.premise_keys, &available), of_step) {
                (_, Some(step)) => {
                    (rewrite(program, step.known, &step.substitute_next(&formula.whole)), Vec::new())
                }
                (Some(sources), None) if !formula.premise.is_empty() => {
                    formula.conclude(program, &sources, &mut available);
                    (formula.concluded(program).0.clone(), sources)
                }
                (Some(_) | None, None) => (formula.whole.clone(), Vec::new()),
            };
            out.push(fact_hypothesis(program, formula, stated, sources, tier(formula.fact), ""));
        }
        out
    }

    /// Returns the primed conclusions of the state lemmas whose premises are available in the next state.
    /// Skips the facts in `used`, and adds the others to it.
    pub(crate) fn next_state_facts(
        &self,
        step: &Step<'_>,
        available_next: &mut AvailableFacts,
        used: &mut BTreeSet<usize>,
        tier: u8,
    ) -> Vec<Hypothesis> {
        let program = step.program;
        let mut out = Vec::new();
        for formula in &self.formulas {
            if used.contains(&formula.fact) || formula.is_constant || formula.is_action {
                continue;
            }
            let Some(sources) = discharge_premises(&formula.premise_keys, available_next) else { continue };
            used.insert(formula.fact);
            formula.conclude(program, &sources, available_next);
            let forward = step.substitute_next(&expr::prime(program, &formula.conclusion));
            let conclusion = rewrite(program, step.known, &forward);
            if !expr::is_bool(&conclusion, true) {
                out.push(fact_hypothesis(program, formula, conclusion, sources, tier, "'"));
            }
        }
        out
    }

    /// Returns the assumptions, axioms and omitted theorems, for vacuity checks.
    pub(crate) fn assumed(&self, program: &Program) -> Vec<Hypothesis> {
        self.formulas
            .iter()
            .filter(|formula| formula.assumed)
            .map(|formula| fact_hypothesis(program, formula, formula.whole.clone(), Vec::new(), 0, ""))
            .collect()
    }
}

impl KnownInvariant {
    /// Returns the conjuncts as hypotheses about the current state.
    fn hypotheses(&self, tier: u8) -> impl Iterator<Item = Hypothesis> {
        self.leaves.iter().map(move |leaf| Hypothesis {
            role: Role::Known,
            label: format!("{}.{}", self.name, leaf.name),
            formula: leaf.formula.clone(),
            sources: self.sources.clone(),
            tier,
        })
    }
}

impl LibraryFact {
    fn concluded(&self, program: &Program) -> &(Expr, Vec<Key>) {
        self.concluded.get_or_init(|| {
            let parts = split_into_leaves(program, &self.conclusion);
            let keys = parts.iter().flat_map(|leaf| conjunct_keys(&leaf.formula)).collect();
            (rewrite_closed(program, &self.conclusion), keys)
        })
    }

    /// Marks the conclusion as available. `sources` are the dependencies of the discharged premises.
    fn conclude(&self, program: &Program, sources: &[Source], into: &mut AvailableFacts) {
        let sources: Vec<Source> =
            std::iter::once(Source::Fact(self.fact)).chain(sources.iter().cloned()).collect();
        for key in &self.concluded(program).1 {
            into.entry(key.clone()).or_insert_with(|| sources.clone());
        }
    }
}

fn fact_hypothesis(
    program: &Program,
    formula: &LibraryFact,
    stated: Expr,
    mut sources: Vec<Source>,
    tier: u8,
    suffix: &str,
) -> Hypothesis {
    sources.insert(0, Source::Fact(formula.fact));
    Hypothesis {
        role: Role::Known,
        label: format!("{}{suffix}", program.module.facts[formula.fact].name),
        formula: stated,
        sources,
        tier,
    }
}

fn discharge_premises(premise: &[Key], available: &AvailableFacts) -> Option<Vec<Source>> {
    let mut sources = BTreeSet::new();
    for key in premise {
        sources.extend(available.get(key)?.iter().cloned());
    }
    Some(sources.into_iter().collect())
}

/// Whether an expression reads no variable.
pub fn is_constant(program: &Program, formula: &Expr) -> bool {
    let mut read = BTreeSet::new();
    expr::reads(program, formula, Time::Now, &mut read);
    expr::reads(program, formula, Time::Next, &mut read);
    read.is_empty()
}

/// Indexes hypotheses by their conjuncts and by their leaves. The premises of facts are split into leaves
/// too, so `\A x : P => Q /\ R` discharges the premise `\A x : P => Q`.
pub(crate) fn index_available(program: &Program, hypotheses: &[Hypothesis]) -> AvailableFacts {
    let mut out = AvailableFacts::new();
    for hypothesis in hypotheses {
        let parts = split_into_leaves(program, &hypothesis.formula);
        let of_parts = parts.iter().flat_map(|leaf| conjunct_keys(&leaf.formula));
        for key in conjunct_keys(&hypothesis.formula).into_iter().chain(of_parts) {
            out.entry(key).or_insert_with(|| hypothesis.sources.clone());
        }
    }
    out
}

/// Returns the definitions of the opaque (not unfolded) operators that a goal and some formulas mention,
/// transitively.
///
/// An operator in the goal gets the relevance rank `goal_tier`. An operator in another formula gets the tier
/// paired with that formula.
pub(crate) fn definitions<'f>(
    program: &Program,
    step: Option<&Step<'_>>,
    goal: &Expr,
    goal_tier: u8,
    formulas: impl IntoIterator<Item = (&'f Expr, u8)>,
) -> Vec<Hypothesis> {
    let mut found: BTreeMap<(OperatorId, Time), u8> = BTreeMap::new();
    collect_operators(goal, goal_tier, &mut found);
    // An operator that occurs only inside a definition gets no earlier tier than those of the formulas.
    let mut tier = goal_tier;
    for (formula, current) in formulas {
        collect_operators(formula, current, &mut found);
        tier = tier.max(current.min(super::step_context::tier::FACTS));
    }
    let mut out: BTreeMap<(OperatorId, Time), Hypothesis> = BTreeMap::new();
    let nearest = |found: &BTreeMap<(OperatorId, Time), u8>,
                   out: &BTreeMap<(OperatorId, Time), Hypothesis>| {
        let open = found.iter().filter(|(at, _)| !out.contains_key(*at));
        open.min_by_key(|(_, tier)| **tier).map(|(at, tier)| (*at, *tier))
    };
    let mut descriptions = Vec::new();
    while let Some(((operator, time), tier_found)) = nearest(&found, &out) {
        let definition = &program.module.operators[operator];
        let current = program.applied(operator, time);
        if definition.recursive {
            let (hypothesis, of_results) = recursive_definition(program, step, operator, time, tier_found);
            descriptions.extend(of_results);
            collect_operators(&hypothesis.formula, tier.max(tier_found), &mut found);
            out.insert((operator, time), hypothesis);
            continue;
        }
        let (body, premises) = match (time, step) {
            (Time::Next, Some(step)) => match step.next_value(operator) {
                NextValue::Opaque { body, premises, .. } => (body, premises),
                NextValue::Same | NextValue::Template(_) => {
                    let forward = step.substitute_next(&current);
                    (rewrite(program, step.known, &forward), Vec::new())
                }
            },
            (Time::Next, None) => {
                (rewrite_closed(program, &expr::prime(program, &definition.body)), Vec::new())
            }
            (Time::Now, _) => (program.rewritten_body(operator), Vec::new()),
        };
        collect_operators(&body, tier.max(tier_found), &mut found);
        let binders = definition.params.iter().map(|id| Binder { local: *id, domain: None }).collect();
        let equation = expr::implies(&expr::and(premises, definition.span), &expr::equal(&current, &body));
        let prime = if time == Time::Next { "'" } else { "" };
        let name = format!("{}{prime}", definition.name);
        out.insert(
            (operator, time),
            Hypothesis {
                role: Role::Known,
                label: definition_label(program, operator, time),
                formula: expr::quantifier(Quantifier::Forall, binders, equation),
                sources: vec![Source::Definition(name)],
                tier: tier_found,
            },
        );
    }

    descriptions
        .extend(compared_selections(program, goal, &out, &|time, part| read_at(program, step, time, part)));
    out.into_values()
        .chain(descriptions)
        .filter(|hypothesis| !expr::is_bool(&hypothesis.formula, true))
        .collect()
}

/// A part of a definition, as it reads at a time.
fn read_at(program: &Program, step: Option<&Step<'_>>, time: Time, part: &Expr) -> Expr {
    match (time, step) {
        (Time::Now, _) => part.clone(),
        (Time::Next, None) => expr::prime(program, part),
        (Time::Next, Some(step)) => step.substitute_next(&expr::prime(program, part)),
    }
}

/// Returns the equations of a recursive operator, which depend on its termination; `TRUE` if it has no
/// measure. The other hypotheses describe its results.
fn recursive_definition(
    program: &Program,
    step: Option<&Step<'_>>,
    operator: OperatorId,
    time: Time,
    tier: u8,
) -> (Hypothesis, Vec<Hypothesis>) {
    let definition = &program.module.operators[operator];
    let read = |part: &Expr| read_at(program, step, time, part);
    let rewritten = |part: &Expr| match (time, step) {
        (Time::Next, Some(step)) => rewrite(program, step.known, &read(part)),
        (Time::Next | Time::Now, _) => rewrite_closed(program, &read(part)),
    };
    let known = program.recursion(operator);
    let equations = known.iter().flat_map(|known| &known.equations).map(|equation| {
        let binders = equation.binders.iter();
        let binders = binders
            .map(|binder| Binder { local: binder.local, domain: binder.domain.as_ref().map(&rewritten) })
            .collect();
        let stated = expr::equal(&read(&equation.left), &rewritten(&equation.right));
        let guarded = expr::implies(&rewritten(&equation.guard), &stated);
        expr::quantifier(Quantifier::Forall, binders, guarded)
    });
    let prime = if time == Time::Next { "'" } else { "" };
    let mut sources = vec![Source::Definition(format!("{}{prime}", definition.name))];
    sources.extend(known.iter().flat_map(|known| known.sources.iter().cloned()));
    let label = definition_label(program, operator, time);
    let selection = known.and_then(|known| Some((known.equations.first()?, known.selection.as_ref()?)));
    let descriptions = selection.into_iter().flat_map(|(Equation { binders, guard, .. }, selection)| {
        let parts =
            [("size", &selection.size, tier), ("items", &selection.items, tier.max(super::tier::ALL))];
        parts.map(|(name, part, tier)| {
            let formula = expr::quantifier(Quantifier::Forall, binders.clone(), expr::implies(guard, part));
            let (label, sources) = (format!("{name} of {label}"), sources.clone());
            Hypothesis { role: Role::Known, label, formula: rewritten(&formula), sources, tier }
        })
    });
    let postconditions = known.iter().flat_map(|known| &known.postconditions).map(|it| Hypothesis {
        role: Role::Known,
        label: format!("{} of {label}", it.name),
        formula: rewritten(&it.statement),
        sources: it.sources.clone(),
        tier,
    });
    let of_results = descriptions.chain(postconditions).collect();

    // Postconditions get a stage without the equations, whose instances would swamp theirs.
    let has_postconditions = known.is_some_and(|it| !it.postconditions.is_empty());
    let tier = if has_postconditions { tier.max(super::tier::ALL) } else { tier };
    (
        Hypothesis {
            role: Role::Known,
            label,
            formula: expr::and(equations, definition.span),
            sources,
            tier,
        },
        of_results,
    )
}

/// Returns the hypothesis label of a definition: `definition:` followed by the defined symbol.
pub(crate) fn definition_label(program: &Program, operator: OperatorId, time: Time) -> String {
    let prime = if time == Time::Next { "'" } else { "" };
    let name = &program.module.operators[operator].name;
    format!("definition:{name}@{}{prime}", lang::ids::Id::index(operator))
}

fn collect_operators(formula: &Expr, tier: u8, found: &mut BTreeMap<(OperatorId, Time), u8>) {
    if !formula.has(Form::Apply) {
        return;
    }
    if let ExprKind::Apply(operator, _, time) = &formula.kind {
        let entry = found.entry((*operator, *time)).or_insert(tier);
        *entry = (*entry).min(tier);
    }
    formula.for_each_child(&mut |child| collect_operators(child, tier, found));
}
