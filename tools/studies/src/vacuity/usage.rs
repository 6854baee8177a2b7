//! Finds unused assumptions, lemmas and invariant conjuncts, from the unsat cores of a run that proved
//! everything.
//!
//! A core is sufficient but not necessarily minimal. So an item reported as unused really is unused, while a
//! used item may still be dispensable. Where a core does not list all dependencies of a proof, use is
//! over-approximated: a conjunct that states the domain of a function counts as used everywhere, because
//! rewriting relies on it, and a lemma whose premises are conjuncts uses those conjuncts.

use std::collections::{BTreeMap, BTreeSet};

use audit::run::{Proof, Run};
use lang::ast::{self, UnitKind};
use lang::diag::{Code, Diagnostic};
use lang::typed::FactKind;
use sorted_prover::attempt::Finding;
use vcgen::decompose::Decomposition;
use vcgen::obligation::{Conjunct, NodeId, ObligationIdx, ProofTree, Source};
use verdict::theorem::TheoremStatus;
use verdict::wording::listed;

use super::{VacuityKind, VacuityResult, VacuityRow, new_row};

/// An item that a proof may depend on.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord)]
pub enum Item {
    /// A fact (an assumption or theorem) of the module, by index.
    Fact(usize),
    /// A conjunct of a theorem's invariant: the index of the theorem in the tree, and the index of the
    /// conjunct.
    Conjunct(usize, usize),
    /// Another obligation, such as a continuity lemma, which states that an action keeps a predicate true.
    Obligation(ObligationIdx),
}

/// Checks for unused items. If a theorem is unproved, returns a single inconclusive row.
pub fn check_usage(run: &Run) -> Vec<VacuityRow> {
    let (Some(proof), Some(decomposition)) = (&run.proof, &run.decomposition) else {
        return Vec::new();
    };
    if proof.verdicts.is_partial || !proof.verdicts.has_theorem {
        return Vec::new();
    }
    let theorems = decomposition.tree.theorems.iter().zip(&proof.verdicts.theorems);
    let unproved = theorems.filter(|(_, verdict)| verdict.status != TheoremStatus::Proved);
    let (vacuous, open): (Vec<_>, Vec<_>) =
        unproved.partition(|(_, verdict)| verdict.status == TheoremStatus::Vacuous);
    if !open.is_empty() {
        let names: Vec<String> = open.iter().map(|(plan, _)| plan.name.clone()).collect();
        let why =
            format!("usage is computed from proofs, and these theorems are not proved: {}", listed(&names));
        return vec![new_row(
            VacuityKind::Use,
            "all hypotheses".to_owned(),
            VacuityResult::Inconclusive(why),
            None,
        )];
    }
    // A vacuous theorem must be fixed first, whatever its proof uses.
    if !vacuous.is_empty() {
        return Vec::new();
    }
    let uses = ProofUses::new(decomposition, proof);
    let mut rows = check_facts(&run.problem.ast, decomposition, &uses);
    rows.extend(check_conjuncts(decomposition, &uses));
    rows
}

/// Checks whether each assumption and lemma of the root module is used.
fn check_facts(ast: &ast::Module, decomposition: &Decomposition, uses: &ProofUses<'_>) -> Vec<VacuityRow> {
    let in_use: BTreeSet<Item> = uses.by_theorem.values().flatten().copied().collect();
    let mut rows = Vec::new();
    for (fact_idx, fact) in decomposition.program.module.facts.iter().enumerate() {
        let word = match fact.kind {
            FactKind::Assumption => "assumption",
            FactKind::Axiom => "axiom",
            FactKind::Theorem if is_lemma(ast, fact.span) => "lemma",
            FactKind::Theorem => continue,
        };
        if !fact.root {
            continue;
        }
        let answer = if in_use.contains(&Item::Fact(fact_idx)) {
            VacuityResult::NonVacuous
        } else {
            let message = format!("{word} `{}` is not used by any proof", fact.name);
            let help = match fact.kind {
                FactKind::Assumption | FactKind::Axiom => "remove it: the theorems hold without it",
                FactKind::Theorem => "remove it, or state it as a `THEOREM` if it is a goal in itself",
            };
            let finding =
                Diagnostic::error(Code("unused-hypothesis"), message, fact.span, "no proof depends on this");
            VacuityResult::Found(Box::new(finding.warning().help(help)))
        };
        rows.push(new_row(VacuityKind::Use, fact.name.clone(), answer, None));
    }
    rows
}

/// Whether the fact whose name or statement is at `span` was declared with `LEMMA`.
fn is_lemma(ast: &ast::Module, span: lang::source::Span) -> bool {
    ast.units.iter().any(|unit| match &unit.kind {
        UnitKind::Theorem(theorem) => {
            theorem.keyword == "LEMMA"
                && unit.span.file == span.file
                && unit.span.start <= span.start
                && span.end <= unit.span.end
        }
        UnitKind::Constants(_)
        | UnitKind::Variables(_)
        | UnitKind::Assume(_)
        | UnitKind::Operator(_)
        | UnitKind::Function(_)
        | UnitKind::Recursive(_)
        | UnitKind::Instance(_)
        | UnitKind::InstanceDef(_)
        | UnitKind::Module(_)
        | UnitKind::Use(_) => false,
    })
}

/// For each invariant that other theorems use, checks whether they need each of its conjuncts, directly or
/// through other conjuncts. An invariant that nothing uses is a goal in itself, so its conjuncts are not
/// checked.
fn check_conjuncts(decomposition: &Decomposition, uses: &ProofUses<'_>) -> Vec<VacuityRow> {
    let mut rows = Vec::new();
    for (theorem_idx, plan) in decomposition.tree.theorems.iter().enumerate() {
        let theorem_conjuncts = uses.conjuncts(theorem_idx);
        let of_others = uses.by_theorem.iter().filter(|(user, _)| **user != theorem_idx);
        let by_others: BTreeSet<Item> = of_others.flat_map(|(_, items)| items.iter().copied()).collect();
        if !plan.root || theorem_conjuncts.len() < 2 || !by_others.contains(&Item::Fact(plan.fact)) {
            continue;
        }
        let needed = uses.needed_conjuncts(theorem_idx, &by_others);
        for (position, conjunct) in theorem_conjuncts.iter().enumerate() {
            let answer = if needed.contains(&position) {
                VacuityResult::NonVacuous
            } else {
                let message = format!(
                    "conjunct `{}` of `{}` is not needed by any other theorem, directly or indirectly",
                    conjunct.name, plan.name
                );
                let finding = Diagnostic::error(
                    Code("unneeded-conjunct"),
                    message,
                    conjunct.span,
                    "no other theorem depends on this",
                );
                let help = "remove it from the invariant, unless it is a goal in itself";
                VacuityResult::Found(Box::new(finding.warning().help(help)))
            };
            rows.push(new_row(VacuityKind::Use, format!("{}.{}", plan.name, conjunct.name), answer, None));
        }
    }
    rows
}

/// The dependency relation between proofs and the items that they use.
pub struct ProofUses<'a> {
    decomposition: &'a Decomposition,
    proof: &'a Proof,
    /// The conjunct that each obligation belongs to.
    owners: BTreeMap<ObligationIdx, (usize, usize)>,
    /// The items that each theorem's proof uses, including through auxiliary lemmas.
    by_theorem: BTreeMap<usize, BTreeSet<Item>>,
}

impl<'a> ProofUses<'a> {
    /// Computes the dependencies of a run's proofs.
    pub fn new(decomposition: &'a Decomposition, proof: &'a Proof) -> Self {
        let mut uses = Self { decomposition, proof, owners: BTreeMap::new(), by_theorem: BTreeMap::new() };
        let theorems = &decomposition.tree.theorems;
        for theorem_idx in 0..theorems.len() {
            for (position, conjunct) in uses.conjuncts(theorem_idx).iter().enumerate() {
                let owned = conjunct.obligations.iter().map(|idx| (*idx, (theorem_idx, position)));
                uses.owners.extend(owned);
            }
        }
        for (theorem_idx, verdict) in proof.verdicts.theorems.iter().enumerate() {
            let mut items: BTreeSet<Item> =
                verdict.needed.iter().flat_map(|idx| uses.by_obligation(theorem_idx, *idx)).collect();
            let facts = proof
                .verdicts
                .kernel
                .of(theorems[theorem_idx].fact)
                .map_or_default(problem::proof::Proof::premises);
            items.extend(uses.by_sources(&facts.into_iter().map(Source::Fact).collect::<Vec<_>>()));
            uses.by_theorem.insert(theorem_idx, items);
        }
        uses
    }

    /// The conjuncts of a theorem, under the proof rule that proves it.
    pub fn conjuncts(&self, theorem_idx: usize) -> &'a [Conjunct] {
        let plan = &self.decomposition.tree.theorems[theorem_idx];
        let alternative = self.proof.verdicts.theorems[theorem_idx].alternative;
        alternative.map_or(&[], |alternative| plan.alternatives[alternative].conjuncts.as_slice())
    }

    /// The items that the proof of one obligation of a theorem uses directly.
    pub fn by_obligation(&self, theorem_idx: usize, obligation_idx: ObligationIdx) -> BTreeSet<Item> {
        let obligation = &self.decomposition.tree.obligations[obligation_idx];
        let mut items: BTreeSet<Item> = self.by_sources(&obligation.dependencies);
        let core = match self.proof.attempts.get(&obligation_idx).map(|attempt| &attempt.finding) {
            Some(Finding::Proved { core, .. }) => core.as_slice(),
            Some(Finding::PossibleCounterexample { .. } | Finding::Unknown(_) | Finding::Failed(_))
            | None => &[],
        };
        let labels: BTreeSet<&str> = core.iter().map(|label| vcgen::lower::hypothesis_of(label)).collect();
        for label in labels {
            // The label may name a conjunct of the theorem's own invariant, in the pre-state.
            items.extend(self.find_conjunct(theorem_idx, label));
            let hypothesis = obligation.hypotheses.iter().find(|hypothesis| hypothesis.label == label);
            let Some(hypothesis) = hypothesis else { continue };
            items.extend(self.by_sources(&hypothesis.sources));
            items.extend(self.earlier_conjuncts(label, &hypothesis.sources));
        }
        items
    }

    fn by_sources(&self, sources: &[Source]) -> BTreeSet<Item> {
        let mut items = BTreeSet::new();
        for source in sources {
            match source {
                Source::Fact(fact_idx) => {
                    items.insert(Item::Fact(*fact_idx));
                    items.extend(self.supporting(*fact_idx));
                }
                Source::Obligation(idx) => {
                    items.insert(match self.owners.get(idx) {
                        Some((theorem_idx, position)) => Item::Conjunct(*theorem_idx, *position),
                        None => Item::Obligation(*idx),
                    });
                }
                Source::Inherited(_) | Source::Definition(_) => {}
            }
        }
        items
    }

    /// The conjuncts that a lemma has as premises.
    fn supporting(&self, fact_idx: usize) -> impl Iterator<Item = Item> {
        let theorems = 0..self.decomposition.tree.theorems.len();
        theorems.flat_map(move |theorem_idx| {
            let conjuncts = self.conjuncts(theorem_idx).iter().enumerate();
            conjuncts
                .filter(move |(_, conjunct)| conjunct.supports.contains(&fact_idx))
                .map(move |(position, _)| Item::Conjunct(theorem_idx, position))
        })
    }

    /// Looks up a theorem's conjunct by name.
    fn find_conjunct(&self, theorem_idx: usize, name: &str) -> Option<Item> {
        let position = self.conjuncts(theorem_idx).iter().position(|conjunct| conjunct.name == name)?;
        Some(Item::Conjunct(theorem_idx, position))
    }

    /// The conjuncts of an earlier invariant that a hypothesis asserts: the one that its label names, or all
    /// of them if it names none.
    fn earlier_conjuncts(&self, label: &str, sources: &[Source]) -> Vec<Item> {
        let [Source::Fact(fact_idx)] = sources else { return Vec::new() };
        let theorems = &self.decomposition.tree.theorems;
        let Some(theorem_idx) = theorems.iter().position(|plan| plan.fact == *fact_idx) else {
            return Vec::new();
        };
        let prefix = format!("{}.", theorems[theorem_idx].name);
        let name = label.trim_end_matches('\'').strip_prefix(&prefix).unwrap_or_default();
        match self.find_conjunct(theorem_idx, name) {
            Some(item) => vec![item],
            None => (0..self.conjuncts(theorem_idx).len())
                .map(|position| Item::Conjunct(theorem_idx, position))
                .collect(),
        }
    }

    /// The conjuncts of a theorem that `users` depend on, transitively.
    fn needed_conjuncts(&self, theorem_idx: usize, users: &BTreeSet<Item>) -> BTreeSet<usize> {
        let conjuncts = self.conjuncts(theorem_idx);
        let typing = conjuncts.iter().enumerate().filter(|(_, conjunct)| conjunct.is_typing);
        let typing = typing.map(|(position, _)| Item::Conjunct(theorem_idx, position));
        let mut todo: Vec<Item> = users.iter().copied().chain(typing).collect();
        let mut seen: BTreeSet<Item> = BTreeSet::new();
        while let Some(item) = todo.pop() {
            if !seen.insert(item) {
                continue;
            }
            match item {
                Item::Conjunct(owner, position) if owner == theorem_idx => {
                    let conjunct_obligations = conjuncts[position].obligations.iter();
                    todo.extend(conjunct_obligations.flat_map(|idx| self.by_obligation(theorem_idx, *idx)));
                }
                Item::Obligation(idx) if is_below(&self.decomposition.tree, idx, theorem_idx) => {
                    todo.extend(self.by_obligation(theorem_idx, idx));
                }
                // The dependencies of other theorems are already in `users`.
                Item::Conjunct(..) | Item::Obligation(_) | Item::Fact(_) => {}
            }
        }
        let needed = seen.into_iter().filter_map(|item| match item {
            Item::Conjunct(owner, position) => (owner == theorem_idx).then_some(position),
            Item::Fact(_) | Item::Obligation(_) => None,
        });
        needed.collect()
    }
}

/// Whether an obligation belongs to a theorem's subtree.
fn is_below(tree: &ProofTree, obligation: ObligationIdx, theorem_idx: usize) -> bool {
    let mut node: NodeId = tree.obligations[obligation].node;
    while let Some(parent) = tree.nodes[node].parent {
        node = parent;
    }
    node == tree.theorems[theorem_idx].node
}
