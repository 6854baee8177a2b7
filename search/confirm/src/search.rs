//! Searches for steps that the kernel accepts, following the outline of the prover's proof, and records them
//! as a certificate. A *step* here is the application of one proof rule to a theorem, assumption or recursive
//! definition.

use std::collections::BTreeSet;

use indexmap::IndexSet;
use kernel::certificate::{Certificate, ModuleProof, Rule, Step, Tactic};
use kernel::check::{Checker, Kernel, LoadError, Report};
use kernel::{Advisor, Solver, Source};
use untyped::citations::cite_by_text;
use untyped::inductive_subset::{self, Answer};
use untyped::triggers::Selective;

use crate::advisor::{Portfolio, Repetition};
use crate::cores::Cores;
use crate::outline::{Method, Origin, Outline, RecursionOutline, TheoremOutline};
use crate::replay;

/// A certificate with the kernel's report on it, or why the kernel cannot read the module.
pub type Found = Result<(Certificate, Report), LoadError>;

/// Finds a certificate for the module of the last outline.
pub fn search(source: &Source, outlines: &[Outline], solver: &dyn Solver) -> Found {
    // The prover prints formulas with names that may be out of scope. Those formulas are dropped.
    let mut rejected: BTreeSet<String> = BTreeSet::new();
    loop {
        match search_without(source, outlines, solver, &rejected) {
            Err(error) if error.formulas.iter().any(|formula| !rejected.contains(formula)) => {
                rejected.extend(error.formulas);
            }
            result => return result,
        }
    }
}

/// One round of [`search`], which avoids the `rejected` formulas.
fn search_without(
    source: &Source,
    outlines: &[Outline],
    solver: &dyn Solver,
    rejected: &BTreeSet<String>,
) -> Found {
    let usable = |formulas: &[String]| {
        formulas.iter().filter(|it| !rejected.contains(*it)).cloned().collect::<Vec<_>>()
    };
    let assumptions = outlines.iter().map(|outline| (outline.module.clone(), usable(&outline.assumptions)));
    let mut kernel = Kernel::new(source, assumptions.collect(), solver, &Selective);
    for outline in outlines {
        kernel.module(&outline.module, &usable(&formulas(outline)), &mut |_| {})?;
    }
    let (mut modules, mut report) = (Vec::new(), Report::default());
    for outline in outlines {
        let mut steps = Vec::new();
        report = kernel.module(&outline.module, &usable(&formulas(outline)), &mut |checker| {
            let mut search = Search {
                checker,
                solver,
                outline,
                rejected,
                steps: Vec::new(),
                done: BTreeSet::new(),
                tried: BTreeSet::new(),
            };
            search.module();
            if outline.module == source.root.name.text {
                search.written_proofs(source);
            }
            steps = search.steps;
            cite_by_text(&mut steps, checker);
        })?;
        modules.push(ModuleProof {
            module: outline.module.clone(),
            assumptions: usable(&outline.assumptions),
            steps,
        });
    }
    Ok((Certificate::new(modules), report))
}

/// All formulas that a step for this module may mention.
fn formulas(outline: &Outline) -> Vec<String> {
    let mut all: BTreeSet<&String> = outline.type_invariants.iter().collect();
    for recursion in &outline.recursions {
        all.extend(recursion.measures.iter().chain(recursion.signatures.iter().flatten()));
    }
    for theorem in &outline.theorems {
        all.extend(theorem.inferred.iter().flatten().chain(&theorem.implied).chain(&theorem.measures));
        all.extend(theorem.untyped.iter().flat_map(|it| it.formulas.iter().chain(it.invariants())));
        all.extend(theorem.tactics.iter().flat_map(Tactic::formulas));
        all.extend(theorem.witnesses.iter().flat_map(|(_, witness)| witness.values.values()));
    }
    let kept = outline.kept.formulas();
    let all: IndexSet<&String> =
        outline.added_sums.iter().map(|(_, it)| it).chain(&kept).chain(all).collect();
    all.into_iter().cloned().collect()
}

/// The name of a definition without the operators that it was copied for: `SelectSeq.F` for `SelectSeq[IsEven].F`.
fn template(name: &str) -> String {
    match name.split_once('[').zip(name.rsplit_once(']')) {
        Some(((before, _), (_, after))) => format!("{before}{after}"),
        None => name.to_owned(),
    }
}

/// The state of the search in one module.
struct Search<'a, 'k> {
    checker: &'a mut Checker<'k>,
    solver: &'a dyn Solver,
    outline: &'a Outline,
    rejected: &'a BTreeSet<String>,
    steps: Vec<Step>,
    /// The theorems and assumptions of instantiated modules that are confirmed.
    done: BTreeSet<String>,
    /// The auxiliary invariants that have been tried, with their specifications.
    tried: BTreeSet<(Option<usize>, String)>,
}

/// The names of the conjuncts that a failed step left unproved.
type Open = BTreeSet<String>;

impl Search<'_, '_> {
    fn module(&mut self) {
        let outline = self.outline;
        for step in &outline.kept.steps {
            if replay::check(self.checker, step).is_some() {
                self.steps.push(step.clone());
            }
        }
        if outline.theorems.iter().all(|it| self.is_concluded(it)) {
            return;
        }

        let no_cores = Cores::default();
        let brief = Portfolio {
            cores: &no_cores,
            witnesses: &[],
            labels: &outline.labels,
            later_facts: None,
            is_brief: true,
        };
        self.recursions(brief);

        // The theorems of extended modules come first, so that the module's own lemmas do not crowd their queries.
        // Repetitions are cheap, so the needed ones come first, with the lemmas that they may use. Other theorems keep
        // their order, since each becomes a hypothesis of the next.
        // Liveness theorems fail most often, so they come last, unless others need them.
        let is_used = |name: &String| outline.theorems.iter().any(|it| it.uses.contains(name));
        let mut theorems: Vec<&TheoremOutline> = outline
            .theorems
            .iter()
            .filter(|it| it.method != Method::Steps && !self.is_concluded(it))
            .collect();
        let is_extended = |theorem: &TheoremOutline| {
            let uses_it =
                |other: &TheoremOutline| other.origin != Origin::Root && other.uses.contains(&theorem.name);
            theorem.origin != Origin::Root || outline.theorems.iter().any(uses_it)
        };
        theorems.sort_by_key(|it| {
            (
                !is_extended(it),
                it.is_temporal && !it.needs_repetition,
                !it.tactics.is_empty() && !is_used(&it.name),
            )
        });

        let mut unconfirmed = BTreeSet::new();
        for theorem in theorems {
            if theorem.uses_instance {
                self.instances();
            }
            // Without a theorem that the prover used, many goals would exhaust the whole portfolio.
            let is_brief = !theorem.uses.is_disjoint(&unconfirmed);
            let later_facts = (theorem.origin != Origin::Root).then_some(&outline.own_facts);
            let portfolio = Portfolio {
                cores: &theorem.cores,
                witnesses: &theorem.witnesses,
                later_facts,
                is_brief,
                ..brief
            };
            if self.repeat(theorem, portfolio) {
                continue;
            }
            if theorem.is_temporal {
                self.temporal(theorem, portfolio);
            } else {
                self.lemma(theorem, portfolio);
            }
            if !self.is_concluded(theorem) {
                unconfirmed.insert(theorem.name.clone());
            }
        }
    }

    fn is_concluded(&self, theorem: &TheoremOutline) -> bool {
        self.steps.iter().any(|step| step.is_conclusion() && step.subject == theorem.name)
    }

    /// Establishes the equations and the laws of the recursive definitions.
    fn recursions(&mut self, brief: Portfolio<'_>) {
        let Outline { added_sums, recursions, .. } = self.outline;
        for (name, definition) in added_sums {
            let _ = self.step(name, Rule::Sum, std::slice::from_ref(definition), brief);
        }
        let is_written = |it: &&RecursionOutline| added_sums.iter().all(|(added, _)| *added != it.name);
        for recursion in recursions.iter().filter(is_written).collect::<IndexSet<_>>() {
            self.recursion(recursion, brief);
        }

        // A definition is copied for each operator that it is passed, and the copy for an inferred formula is named anew.
        let names = self.checker.recursive_names();
        let renamed: BTreeSet<String> =
            recursions.iter().filter(|it| !names.contains(&it.name)).map(|it| template(&it.name)).collect();
        let is_known = |name: &String| recursions.iter().any(|it| it.name == *name);
        for name in names.iter().filter(|name| !is_known(name) && renamed.contains(&template(name))) {
            let _ = self.step(name, Rule::Sum, &[], brief);
        }
    }

    /// An equation that needs no precondition is the cheapest to use. A signature has the prover's own argument.
    fn recursion(&mut self, recursion: &RecursionOutline, brief: Portfolio<'_>) {
        let RecursionOutline { name, is_sum_over_set, measures, signatures, is_lemma_used } = recursion;
        let is_sum = self.step(name, Rule::Sum, &[], brief).is_ok();
        if is_sum && *is_sum_over_set {
            return;
        }
        let mut measures = measures.iter().map(std::slice::from_ref);
        let has_equation = measures.any(|it| self.step(name, Rule::Recursion, it, brief).is_ok());
        // A step seldom needs more than these laws and the invariant's types, whereas a lemma may be about the recursion itself.
        let has_lemmas = self.outline.theorems.iter().any(|it| !it.is_temporal && it.origin == Origin::Root);
        if *is_lemma_used || has_lemmas || !(is_sum || has_equation) {
            let portfolio = Portfolio { is_brief: !is_lemma_used, ..brief };
            for subject in self.checker.recursive_subjects(name) {
                let _ =
                    signatures.iter().any(|it| self.step(&subject, Rule::Signature, it, portfolio).is_ok());
            }
        }
    }

    /// Deduces the theorems whose written proofs have not confirmed them, because they cite theorems that had no such
    /// proof. Those are confirmed by now.
    fn written_proofs(&mut self, source: &Source) {
        let Outline { module, theorems, labels, .. } = self.outline;
        let is_open = |it: &&TheoremOutline| {
            source.proved.get(module).into_iter().flatten().all(|(name, _)| *name != it.name)
        };
        for theorem in theorems.iter().filter(|it| it.method == Method::Steps).filter(is_open) {
            let brief = Portfolio {
                cores: &theorem.cores,
                witnesses: &[],
                labels,
                later_facts: None,
                is_brief: true,
            };
            let _ = self.step(&theorem.name, Rule::Deduction, &[], brief);
        }
    }

    /// Confirms the assumptions of instantiated modules, and then imports their theorems.
    fn instances(&mut self) {
        let mut inherited = self.checker.inherited();
        inherited.sort_by_key(|(_, is_theorem)| *is_theorem);
        let Outline { instance_cores, labels, .. } = self.outline;
        let portfolio =
            Portfolio { cores: instance_cores, witnesses: &[], labels, later_facts: None, is_brief: false };
        for (name, is_theorem) in inherited {
            let rule = if is_theorem { Rule::Instantiation } else { Rule::Deduction };
            if !self.done.contains(&name) && self.step(&name, rule, &[], portfolio).is_ok() {
                self.done.insert(name);
            }
        }
    }

    fn lemma(&mut self, theorem: &TheoremOutline, portfolio: Portfolio<'_>) {
        let name = &theorem.name;
        let is_induction = theorem.method == Method::Induction;
        let brief = Portfolio { is_brief: portfolio.is_brief || is_induction, ..portfolio };
        // A wrong measure takes all attempts, so each gets the brief ones first.
        let portfolios = if portfolio.is_brief { &[brief][..] } else { &[brief, portfolio] };
        for portfolio in portfolios.iter().filter(|_| is_induction) {
            let mut measures = theorem.measures.iter().map(std::slice::from_ref);
            if measures.any(|it| self.step(name, Rule::WellFounded, it, *portfolio).is_ok()) {
                return;
            }
        }
        if self.step(name, Rule::Deduction, &[], brief).is_ok() {
            return;
        }
        let types = self.usable(&self.outline.type_invariants);
        if theorem.has_type_premises && !types.is_empty() {
            let _ = self.step(name, Rule::Deduction, &types, portfolio);
        }
    }

    fn temporal(&mut self, theorem: &TheoremOutline, portfolio: Portfolio<'_>) {
        let name = &theorem.name;
        for group in &theorem.inferred {
            let mut group = self.usable(group);
            group.retain(|formula| self.tried.insert((theorem.specification, formula.clone())));
            self.apply_to_subset(name, Rule::AuxiliaryInduction, group, portfolio);
        }
        for formula in self.usable(&theorem.implied) {
            let _ = self.step(name, Rule::AuxiliaryDeduction, &[formula], portfolio);
        }
        let rule = if theorem.method == Method::Consequence { Rule::Deduction } else { Rule::Induction };
        if self.step(name, rule, &[], portfolio).is_ok() {
            return;
        }
        // The missing facts may be type invariants, which the prover gets from its sorts. They may be
        // inductive only together with the theorem.
        let is_known = |formula: &String| {
            self.steps.iter().any(|step| step.rule != Rule::Deduction && step.formulas.contains(formula))
        };
        let mut types = self.usable(&self.outline.type_invariants);
        types.retain(|formula| !is_known(formula));
        if rule == Rule::Induction && !types.is_empty() {
            self.apply_to_subset(name, rule, types, portfolio);
        } else if self.apply_to_subset(name, Rule::AuxiliaryInduction, types, portfolio) {
            let _ = self.step(name, rule, &[], portfolio);
        }
    }

    /// Applies a rule with the candidate invariants, and drops those that it cannot prove until the
    /// rest succeed. Returns whether any did.
    fn apply_to_subset(
        &mut self,
        name: &str,
        rule: Rule,
        mut candidates: Vec<String>,
        portfolio: Portfolio<'_>,
    ) -> bool {
        let ask_kernel = |candidates: &[String]| {
            let Err(open) = self.step(name, rule, candidates, portfolio) else {
                return Ok(Answer::Inductive);
            };
            let is_open = |position: &usize| open.contains(&format!("({})", candidates[*position]));
            let failed: BTreeSet<usize> = (0..candidates.len()).filter(is_open).collect();
            // Any other open conjunct is one of the theorem itself.
            Ok(if failed.len() < open.len() { Answer::Unknown } else { Answer::failed(failed) })
        };
        let Ok(outcome) = inductive_subset::find::<_, _, !>(&mut candidates, |_| false, ask_kernel);
        outcome.is_inductive
    }

    fn usable(&self, formulas: &[String]) -> Vec<String> {
        formulas.iter().filter(|it| !self.rejected.contains(*it)).cloned().collect()
    }

    /// Applies a rule, and records the step if the kernel accepts it.
    fn step(
        &mut self,
        subject: &str,
        rule: Rule,
        formulas: &[String],
        portfolio: Portfolio<'_>,
    ) -> Result<(), Open> {
        if self.solver.is_exhausted() {
            return Err(Open::new());
        }

        let is_main = matches!(rule, Rule::Induction | Rule::Deduction);
        let theorem = self.outline.theorems.iter().find(|it| is_main && it.name == subject);
        let liveness = theorem.map_or_default(|it| it.tactics.clone());
        self.apply(Step { liveness, ..Step::new(subject, rule, formulas.to_vec()) }, &portfolio)
    }

    /// Repeats the untyped proof of a theorem. Returns whether that succeeds.
    fn repeat(&mut self, theorem: &TheoremOutline, portfolio: Portfolio<'_>) -> bool {
        for step in &theorem.untyped {
            if self.apply(step.clone(), &Repetition(&step.hints)).is_err() {
                return false;
            }
        }
        !theorem.untyped.is_empty() && self.step(&theorem.name, Rule::Deduction, &[], portfolio).is_ok()
    }

    fn apply(&mut self, step: Step, advisor: &dyn Advisor) -> Result<(), Open> {
        if self.steps.iter().any(|known| known.is_like(&step) && known.conjuncts == step.conjuncts) {
            return Ok(());
        }
        let Step { subject, rule, .. } = &step;
        let discharged = self.checker.step(&step, advisor).map_err(|_| Open::new())?;
        tracing::debug!(subject, ?rule, n_goals = discharged.n_goals, open = ?discharged.open, "kernel step");
        if !discharged.open.is_empty() {
            return Err(discharged.open.into_iter().map(|[_, _, conjunct]| conjunct).collect());
        }
        self.steps.push(Step { hints: discharged.hints, ..step });
        Ok(())
    }
}
