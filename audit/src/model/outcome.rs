//! Combines the model check with the proof: the outcome table of `docs/proving-models.md`.
//!
//! Invariants: a theorem stays proved only if every implicit assumption that it depends on is true of the
//! configured model; it stays refuted only if the configured model violates it, or the family has no other
//! member; and the status is not success while a line of the configuration was not honored.
//!
//! The *family* is the set of models that the proof covers: the configured one, with its *generalized*
//! constants left free. An *implicit assumption* is one that the prover adds to the module.

use std::collections::BTreeMap;

use instances::assertions::{find_assertion, lines_without_theorem};
use instances::sampled_counterexamples::{Kind, SampledCounterexample};
use instances::{CheckEnd, ConfiguredModel, ModelCheck, ParsedSpec, theorems};
use lang::diag::{Code, Diagnostic};
use lang::typed::{BuiltinSet, ExprKind, FactKind, ImplicitAssumption, ImplicitAssumptionKind, Module};
use problem::Problem;
use problem::sizes::statements;
use problem::statement_form::StatementForm;
use sorted_prover::solving::Solving;
use vcgen::decompose::{Approach, Decomposition, Extras, decompose_within};
use vcgen::expr::visit_reachable;
use vcgen::obligation::{TheoremPlan, VacuitySubject};
use vcgen::step_limit::StepLimit;
use verdict::exit::ExitStatus;
use verdict::obligation::VacuityVerdict;
use verdict::theorem::TheoremStatus;
use verdict::wording::listed;

use crate::assumptions::implied::{fixes_value, predicate, without_implied};
use crate::model::{constant_goals, initial_state};
use crate::run::{Proof, is_defined_lemma};
use crate::statuses::checks::{CheckKind, CheckResult, Failure, SideCheck};
use crate::statuses::{ObligationVerdict, Verdicts};

/// The maximum number of the module's unproved theorems that are model checked.
const MAX_THEOREM_CHECKS: usize = 4;

/// How a model without parameters can differ from the one that was checked.
const OTHER_CHOICES: &str =
    "with another value of a `CHOOSE` or another order of a fold, or in a state that a `VIEW` hides";

/// The results of a run for the configured model.
#[derive(Clone, Debug)]
pub struct ModelOutcome {
    /// The name of the configuration's file.
    pub configuration: String,
    /// The model check.
    pub check: ModelCheck,
    /// The configured values of the generalized constants, as `N = 3`.
    pub values: Vec<String>,
    /// The constants that range over sets of any size, or over numbers.
    pub generalized: Vec<String>,
    /// The bindings of the configuration (`C = v`, `C <- Def`) that the proof keeps.
    pub kept: Vec<String>,
    /// The overrides of infinite sets that the proof ignores.
    pub dropped: Vec<String>,
    /// The implicit assumptions that proved theorems depend on, as TLA+; each is true of the model.
    pub assumptions: Vec<String>,
    /// The assumptions and derived invariants that could not be evaluated on the model.
    pub untested: Vec<String>,
    /// The checks that only the model check covers: `CHECK_DEADLOCK`, `POSTCONDITION`, `_POSSIBLE`, `Assert`.
    pub model_only: Vec<String>,
    /// Whether the configuration names invariants or properties, and all are proved.
    pub are_properties_proved: bool,
    /// Whether the proof is about more than the configured model: other constants, or states beyond a
    /// constraint.
    pub is_wider: bool,
    /// Violations, lines that were not honored, and assumptions that are false of the model.
    pub diagnostics: Vec<Diagnostic>,
    /// The contribution to the exit code.
    pub status: ExitStatus,
}

impl ModelOutcome {
    /// The outcome of the model check alone.
    pub fn from_check(model: &ConfiguredModel, check: ModelCheck) -> Self {
        let (family, config) = (model.family(), &model.configuration().config);
        let mut outcome = Self {
            configuration: model.configuration().name.clone(),
            values: family
                .values
                .keys()
                .filter(|name| !family.is_model_value(name))
                .filter_map(|name| family.configured_value(name))
                .collect(),
            generalized: family.values.keys().filter(|name| !family.is_model_value(name)).cloned().collect(),
            kept: model.configuration().assumed.iter().chain(&family.kept).cloned().collect(),
            dropped: family.dropped.clone(),
            assumptions: Vec::new(),
            untested: Vec::new(),
            model_only: Vec::new(),
            are_properties_proved: false,
            is_wider: family.has_values()
                || family.is_unbounded()
                || !config.constraints.is_empty()
                || !config.action_constraints.is_empty(),
            diagnostics: check.diagnostics.clone(),
            status: match check.end {
                CheckEnd::Violated(_) => ExitStatus::Refuted,
                CheckEnd::EvaluationError(_) => ExitStatus::Undecided,
                CheckEnd::InternalError(_) => ExitStatus::Internal,
                CheckEnd::Complete
                | CheckEnd::Stopped
                | CheckEnd::AssumptionsHold
                | CheckEnd::NotChecked(_) => ExitStatus::Proved,
            },
            check,
        };
        if outcome.status == ExitStatus::Proved && model.is_original {
            outcome.require_complete_check(model);
        }
        outcome
    }

    /// Whether the configured model violates something.
    pub fn is_violated(&self) -> bool {
        self.status == ExitStatus::Refuted
    }

    /// Whether no proof of a problem would count, or could outweigh what the model check has found. Reports why.
    pub fn settles(&mut self, problem: &Problem) -> bool {
        let Some((module, model)) = problem.typed.as_ref().zip(problem.model.as_ref()) else {
            return self.is_violated();
        };
        self.is_violated() || self.has_slip(module) || self.rejects_all_theorems(module, model)
    }

    /// Whether the model check has met a mistake that no proof can outweigh: an undefined expression, or a variable
    /// that an action forgets and a theorem needs. Reports the second with its trace.
    fn has_slip(&mut self, module: &Module) -> bool {
        let is_unprovable = || {
            let approach = |_| Approach::default();
            let decomposed =
                decompose_within(module, StepLimit::default(), Extras::default(), &approach).value;
            let mut rejections = decomposed.tree.theorems.iter().flat_map(|plan| &plan.rejection);
            rejections.any(|it| it.code == Code("no-next-value"))
        };
        if !self.check.unassigned.is_empty() && is_unprovable() {
            self.check.unassigned.clone().into_iter().for_each(|error| self.fail(error));
            return true;
        }
        matches!(self.check.end, CheckEnd::EvaluationError(_))
    }

    /// Whether a counterexample for some member of the family may not apply to the configured model.
    pub fn may_exclude_counterexample(&self) -> bool {
        self.check.has_passed() || (self.check.is_unchecked() && self.is_wider)
    }

    /// The conditions on the family, as parts of a sentence: ``with `Room = 2` ``.
    pub fn conditions(&self) -> impl Iterator<Item = String> {
        let conditions: Vec<String> = self.kept.iter().chain(&self.assumptions).cloned().collect();
        let with = (!conditions.is_empty()).then(|| format!("with {}", listed(&conditions)));
        let without = (!self.dropped.is_empty()).then(|| format!("without {}", listed(&self.dropped)));
        with.into_iter().chain(without)
    }

    /// A clause that lists the checks that the proof does not cover.
    pub fn model_only_text(&self) -> Option<String> {
        let names = listed(&self.model_only);
        (!self.model_only.is_empty()).then(|| match self.check.end {
            CheckEnd::Complete => format!("{names} checked on the model only"),
            CheckEnd::Stopped => format!("{names} checked on a part of the model only"),
            CheckEnd::Violated(_)
            | CheckEnd::EvaluationError(_)
            | CheckEnd::AssumptionsHold
            | CheckEnd::NotChecked(_)
            | CheckEnd::InternalError(_) => {
                format!("{names} not checked")
            }
        })
    }

    /// Reports configuration lines that have no corresponding theorem, unless the model check was complete.
    fn require_complete_check(&mut self, model: &ConfiguredModel) {
        let config = &model.configuration().config;
        for (line, span) in lines_without_theorem(config) {
            if self.check.end != CheckEnd::Complete {
                let message = format!("`{line}` was not checked: {}", self.check.summary());
                let error =
                    Diagnostic::error(Code("not-honored"), message, span, "needs all states of the model");
                self.fail(error.help(
                    "check it with `paxprove model-check`, and remove it from the configuration of the proof",
                ));
            }
            self.model_only.push(line);
        }
        if let Some(span) = find_assertion(model.spec(), config) {
            // Only a configuration with a specification asks for a search.
            let has_specification = config.specification.is_some()
                || config.next.is_some()
                || !(config.invariants.is_empty() && config.properties.is_empty());
            if self.check.end != CheckEnd::Complete && has_specification {
                let message = format!("`Assert` was not checked in all states: {}", self.check.summary());
                let error = Diagnostic::error(Code("not-honored"), message, span, "no proof covers this");
                self.fail(
                    error.help("check it with `paxprove model-check`, or state it as an invariant instead"),
                );
            }
            self.model_only.push("Assert".to_owned());
        }
    }

    /// Reports an error, with which the run cannot succeed.
    pub fn fail(&mut self, error: Diagnostic) {
        self.diagnostics.push(error);
        self.status = self.status.and(ExitStatus::Undecided);
    }

    /// Withdraws what was said about the failure of a theorem that another family has proved.
    pub fn retract_failure(&mut self, plan: &TheoremPlan) {
        let is_about_it = |it: &mut Diagnostic| {
            it.primary.span == plan.span && matches!(it.code.0, "outside-model" | "not-honored")
        };
        let is_error = |it: &Diagnostic| it.severity == lang::diag::Severity::Error;
        let n_errors = self.diagnostics.extract_if(.., is_about_it).filter(is_error).count();
        if n_errors > 0 && self.status == ExitStatus::Undecided && !self.diagnostics.iter().any(is_error) {
            self.status = ExitStatus::Proved;
        }
    }

    /// If every theorem of the module depends on an assumption that is false of the model, reports these and
    /// returns true: no proof would count.
    fn rejects_all_theorems(&mut self, module: &Module, model: &ConfiguredModel) -> bool {
        let rejected = self.rejected_assumptions(module, model);
        let facts = module.facts.iter().enumerate();
        let mut theorems = facts.filter(|(_, fact)| fact.root && fact.kind == FactKind::Theorem);
        let is_rejected = |idx: usize| {
            rejected
                .iter()
                .any(|it| it.about == ImplicitAssumptionKind::Constant && it.theorems.contains(&idx))
        };
        let is_all = !rejected.is_empty() && theorems.all(|(idx, _)| is_rejected(idx));
        if is_all {
            for assumed in &rejected {
                self.fail(false_assumption(module, model, assumed));
            }
        }
        is_all
    }

    /// The implicit assumptions that are false or undefined in the model.
    fn rejected_assumptions(&self, module: &Module, model: &ConfiguredModel) -> Vec<ImplicitAssumption> {
        // An assumption about a variable is a premise of its lemma. Without a model, only constants with
        // values count.
        let has_model = !self.check.is_unchecked();
        let is_due = |it: &&ImplicitAssumption| {
            it.about != ImplicitAssumptionKind::Variable
                && (has_model || model.family().values.contains_key(&it.name))
                && !is_needless(module, it)
        };
        let assumed: Vec<&ImplicitAssumption> = module.implicit_assumptions.iter().filter(is_due).collect();
        let texts: Vec<String> = assumed.iter().map(|it| it.statement.clone()).collect();
        let truths = assumed.into_iter().zip(model.evaluate(&texts));
        truths.filter(|(_, truth)| *truth != Some(true)).map(|(it, _)| it.clone()).collect()
    }

    /// Runs the side checks that relate a proof of the family to the configured model, and lists the assumptions
    /// that it uses.
    pub(crate) fn conclude(
        &mut self,
        problem: &Problem,
        decomposition: &mut Decomposition,
        proof: &mut Proof,
        solving: &Solving<'_>,
    ) {
        let (Some(model), Some(typed)) = (&problem.model, &problem.typed) else { return };
        let rejected = self.test_implicit_assumptions(model, decomposition, &mut proof.verdicts);

        let proved = proof.verdicts.proved_facts(&decomposition.tree);
        let of_goals = constant_goals::check(typed, decomposition, &proved, solving);
        proof.verdicts.record(&decomposition.tree, of_goals);

        if proof.verdicts.exit() != ExitStatus::Proved {
            self.check.unassigned.clone().into_iter().for_each(|error| self.fail(error));
        }
        if model.is_original {
            self.test_initial_state(model, decomposition, &mut proof.verdicts, solving);
            let as_proved = ParsedSpec {
                sources: problem.sources.clone(),
                root: problem.ast.clone(),
                library: problem.library.clone(),
            };
            self.test_facts(model, &as_proved, decomposition, proof, solving);
        }
        if !rejected.is_empty() || (self.check.has_passed() && self.check.n_states > 0) {
            discard_contradiction(decomposition, proof);
        }
        if model.is_original || !rejected.is_empty() {
            self.classify_failures(model, decomposition, proof, &problem.statement_forms, solving);
        }
        let module = &decomposition.program.module;
        let verdicts = decomposition.tree.theorems.iter().zip(&proof.verdicts.theorems);
        let config = &model.configuration().config;
        let mut configured = config.invariants.iter().chain(&config.properties).peekable();
        let has_proof = |name: &str| {
            // A theorem of the module may have the name of a property.
            let mut named = verdicts.clone().filter(|(plan, _)| plan.name == name).peekable();
            named.peek().is_some() && named.all(|(_, verdict)| verdict.status == TheoremStatus::Proved)
        };
        self.are_properties_proved =
            configured.peek().is_some() && configured.all(|name| has_proof(&name.text));
        let proved = proof.verdicts.proved_facts(&decomposition.tree);
        let mut listed = module.implicit_assumptions.clone();
        listed.retain(|it| !is_needless(module, it) && !rejected.contains(it));
        let used = listed.iter().filter(|it| {
            it.about != ImplicitAssumptionKind::Variable && it.theorems.iter().any(|idx| proved.contains(idx))
        });
        let used: Vec<&ImplicitAssumption> = used.collect();
        let are_sorts_listed = proof.verdicts.kernel.proofs.is_empty()
            && !decomposition.tree.theorems.iter().any(is_defined_lemma);
        let needed = without_implied(decomposition, are_sorts_listed, &used, solving);
        self.assumptions = needed.into_iter().map(|it| it.statement.clone()).collect();
        self.generalized.retain(|name| !used.iter().any(|it| it.name == *name && fixes_value(it)));
        decomposition.program.module.implicit_assumptions = listed;
    }

    /// Blocks the theorems that depend on an implicit assumption that is not true of the model. Returns those
    /// assumptions.
    fn test_implicit_assumptions(
        &mut self,
        model: &ConfiguredModel,
        Decomposition { program, tree, .. }: &Decomposition,
        verdicts: &mut Verdicts,
    ) -> Vec<ImplicitAssumption> {
        let kind = CheckKind::ImplicitAssumptions;
        let rejected = self.rejected_assumptions(&program.module, model);
        for assumed in &rejected {
            self.fail(false_assumption(&program.module, model, assumed));
            let failure = Failure::DependsOn(assumed.statement.clone());
            verdicts.record(tree, [SideCheck::new(kind, assumed.theorems.clone(), failure)]);
        }

        let result =
            model.unavailable().map_or(CheckResult::Passed, |reason| CheckResult::NotRun(reason.to_owned()));
        let dependent =
            program.module.implicit_assumptions.iter().flat_map(|it| it.theorems.clone()).collect();
        verdicts.record(tree, [SideCheck::new(kind, &verdicts.proved_facts(tree) & &dependent, result)]);
        rejected
    }

    /// Makes the proved properties of the configuration vacuous if its model has no state.
    fn test_initial_state(
        &self,
        model: &ConfiguredModel,
        Decomposition { program, tree, .. }: &Decomposition,
        verdicts: &mut Verdicts,
        solving: &Solving<'_>,
    ) {
        let mut proved = verdicts.proved_facts(tree);
        proved.retain(|fact| model.is_configured(&program.module.facts[*fact].name));
        if !proved.is_empty() {
            let result = initial_state::check(model, &self.check, solving.stop);
            verdicts.record(tree, [SideCheck::new(CheckKind::InitialState, proved, result)]);
        }
    }

    /// Withholds the verdicts that a false fact calls into question. A false assumption concerns all theorems,
    /// since sort inference uses it too; a false invariant, all theorems about its specification.
    fn test_facts(
        &mut self,
        model: &ConfiguredModel,
        as_proved: &ParsedSpec,
        decomposition: &Decomposition,
        proof: &mut Proof,
        solving: &Solving<'_>,
    ) {
        let (tree, verdicts) = (&decomposition.tree, &mut proof.verdicts);
        for (kind, tests) in crate::model::facts::test_facts(
            model,
            as_proved,
            &self.check,
            decomposition,
            verdicts,
            solving.stop,
        ) {
            let rest = crate::model::facts::omission(&tests).map_or(CheckResult::Passed, CheckResult::NotRun);
            self.untested.extend(tests.untested);

            for fact in tests.false_facts {
                let is_concerned = |idx: &usize| {
                    fact.specification.is_none()
                        || decomposition.specification_of(*idx) == fact.specification
                        || decomposition.program.module.facts[*idx].name == fact.name
                };
                let concerned = verdicts.proved_facts(tree).into_iter().filter(is_concerned);
                // An assumption that could not be tested is the likely cause of a false invariant.
                let cause =
                    self.untested.first().filter(|_| fact.specification.is_some()).unwrap_or(&fact.name);
                verdicts.record(tree, [SideCheck::new(kind, concerned, Failure::DependsOn(cause.clone()))]);
                self.fail(fact.diagnostic);
            }
            verdicts.record(tree, [SideCheck::new(kind, verdicts.proved_facts(tree), rest)]);
        }
    }

    /// Decides for each unproved theorem whether the configured model violates it, or only another member of
    /// the family.
    fn classify_failures(
        &mut self,
        model: &ConfiguredModel,
        decomposition: &Decomposition,
        proof: &mut Proof,
        forms: &BTreeMap<String, StatementForm>,
        solving: &Solving<'_>,
    ) {
        let config = &model.configuration().config;
        let constraints: Vec<String> =
            config.constraints.iter().chain(&config.action_constraints).map(|it| it.text.clone()).collect();
        let (mut n_checks, mut checks) = (0, Vec::new());
        for (plan, verdict) in decomposition.tree.theorems.iter().zip(&proof.verdicts.theorems) {
            let failed = |failure: Failure| SideCheck::new(CheckKind::Counterexample, [plan.fact], failure);
            let is_configured = model.is_configured(&plan.name);
            let is_refuted = matches!(verdict.status, TheoremStatus::Refuted(_));
            let is_checked = is_configured && self.check.end == CheckEnd::Complete;
            let may_exclude_traces =
                !is_configured && forms.get(&plan.name).is_some_and(|it| it.excluding_premise().is_some());
            if may_exclude_traces || (is_refuted && !self.is_wider && !is_checked) {
                continue;
            }
            if is_checked
                && verdict.status == TheoremStatus::NoProof
                && self.check.liveness.contains(&plan.name)
            {
                self.report_unproved_liveness(plan);
            }
            let has_failed =
                is_refuted || matches!(verdict.status, TheoremStatus::NotProved(_) | TheoremStatus::NoProof);
            if has_failed
                && !is_configured
                && (self.check.has_passed() || (self.check.is_unchecked() && model.is_original))
                && solving.search.is_some()
                && n_checks < MAX_THEOREM_CHECKS
            {
                n_checks += 1;
                let fact = &decomposition.program.module.facts[plan.fact];
                if let Some(violation) = theorems::find_violation(model, fact, solving) {
                    self.status = self.status.and(ExitStatus::Refuted);
                    checks.push(failed(Failure::Violated(Box::new(violation))));
                    continue;
                }
            }
            let sampled = proof.findings.sampled.get(&plan.fact).filter(|_| !is_refuted);
            if let Some(found) = sampled.filter(|it| it.kind == Kind::InModel) {
                self.status = self.status.and(ExitStatus::Refuted);
                checks.push(failed(Failure::Violated(Box::new(found.diagnostic()))));
                continue;
            }
            self.diagnostics
                .extend(sampled.filter(|it| !it.is_violation()).map(SampledCounterexample::diagnostic));

            let trace = sampled.filter(|it| it.is_violation()).map(SampledCounterexample::trace_note);
            let is_violated = self.check.violated.as_ref() == Some(&plan.name);
            if (is_refuted || trace.is_some()) && !is_violated {
                let mut warning = self.outside_model(plan, is_configured, &constraints, trace);
                if let Some(exclusion) = proof.exclusions.get(&plan.fact) {
                    warning = warning.help(exclusion.advice());
                }
                self.diagnostics.push(warning);
            }

            let mut obligations = verdict.needed.iter().filter_map(|idx| proof.verdicts.obligations.get(idx));
            if obligations.any(|it| matches!(it, ObligationVerdict::Refuted(found) if found.refutes_theorem))
            {
                checks.push(failed(Failure::OutsideModel));
            }
        }
        proof.verdicts.record(&decomposition.tree, checks);
    }

    /// Reports a liveness property that the complete model check has confirmed, and for which no proof was found.
    fn report_unproved_liveness(&mut self, plan: &TheoremPlan) {
        let message = format!("`{}` holds in {} of the model; no proof", plan.name, self.check.all_states());
        let error = Diagnostic::error(Code("not-honored"), message, plan.span, "checked on the model only");
        self.fail(error.help("`no-liveness-proof` shows where the proof for all sizes gets stuck"));
    }

    /// The warning that a theorem is false of another member of the family. It has the `trace` if no obligation has.
    fn outside_model(
        &self,
        plan: &TheoremPlan,
        is_configured: bool,
        constraints: &[String],
        trace: Option<String>,
    ) -> Diagnostic {
        // Without a model check, the counterexample may also have the configured values.
        let which = if self.check.is_unchecked() {
            "with some values of the constants"
        } else {
            "with other constants"
        };
        let which = if self.is_wider { which } else { OTHER_CHOICES };
        let constants = (!self.values.is_empty() || constraints.is_empty()).then(|| which.to_owned());
        let beyond =
            (!constraints.is_empty()).then(|| format!("beyond the constraint {}", listed(constraints)));
        let unchecked_cases = constants.into_iter().chain(beyond).collect::<Vec<_>>().join(" or ");
        let found = if is_configured && self.check.end == CheckEnd::Complete {
            "holds in the configured model"
        } else {
            "has no known violation in the configured model"
        };
        let message = format!("`{}` {found}, but is violated {unchecked_cases}", plan.name);
        let warning = Diagnostic::error(
            Code("outside-model"),
            message,
            plan.span,
            if self.is_wider {
                "holds only for part of the model family"
            } else {
                "depends on a choice that TLA+ leaves open"
            },
        );
        let values =
            (!self.values.is_empty()).then(|| format!("the configuration has {}", listed(&self.values)));
        values
            .into_iter()
            .chain([
                self.check.summary(),
                trace.unwrap_or_else(|| {
                    "the counterexample to its proof shows the other values and the trace".to_owned()
                }),
            ])
            .fold(warning.warning(), Diagnostic::note)
            .help(if self.is_wider {
                "add an `ASSUME` that constrains the constants, or weaken the property"
            } else {
                "make the result of the `CHOOSE` or the fold unique, or weaken the property"
            })
    }
}

/// Whether an assumption says only that a constant is a string, in a module that has no union sort (for
/// values of mixed kinds) and never mentions `STRING`.
///
/// Sound: such a module only compares strings, and there are infinitely many, so any other value can be
/// mapped to a string that the module does not mention. This allows a model value to be mixed with strings.
fn is_needless(module: &Module, assumed: &ImplicitAssumption) -> bool {
    if ![" \\in STRING", " \\subseteq STRING", " \\subseteq SUBSET STRING"].contains(&predicate(assumed)) {
        return false;
    }
    let mut has_all_strings = false;
    visit_reachable(module, statements(module), |expr| {
        has_all_strings |= matches!(expr.kind, ExprKind::Builtin(BuiltinSet::String));
    });
    assumed.about == ImplicitAssumptionKind::Constant && !has_all_strings && module.sorts.union().is_none()
}

fn false_assumption(module: &Module, model: &ConfiguredModel, assumed: &ImplicitAssumption) -> Diagnostic {
    let names: Vec<String> = assumed.theorems.iter().map(|idx| module.facts[*idx].name.clone()).collect();
    let constant = module.constants.iter().find(|constant| constant.name == assumed.name);
    let message = format!(
        "a proof of {} would assume `{}`, which is not true of the configured model",
        listed(&names),
        assumed.statement
    );
    let error = Diagnostic::error(
        Code("false-assumption"),
        message,
        constant.map_or(model.span(), |it| it.span),
        "its uses imply this sort",
    );
    let value = model
        .family()
        .configured_value(&assumed.name)
        .map(|value| format!("the configuration has `{value}`"));
    value
        .into_iter()
        .fold(error, Diagnostic::note)
        .help("give it a value of the same sort as the values that it is compared with")
}

/// The model satisfies the module's assumptions, so a contradiction among them comes from the sorts that the
/// prover gave the constants. Then theorems are neither proved nor vacuous.
fn discard_contradiction(decomposition: &Decomposition, proof: &mut Proof) {
    let tree = &decomposition.tree;
    let contradictory = tree.vacuity.iter().zip(&proof.verdicts.vacuity).find(|(check, verdict)| {
        check.subject == VacuitySubject::Assumptions
            && matches!(verdict, VacuityVerdict::Contradictory { .. })
    });

    if let Some((check, _)) = contradictory {
        proof.contradictions.remove(&check.obligation);
        let all = tree.theorems.iter().map(|plan| plan.fact);
        proof
            .verdicts
            .record(tree, [SideCheck::new(CheckKind::ImplicitAssumptions, all, Failure::SortMismatch)]);
    }
}
