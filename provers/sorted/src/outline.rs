//! Extracts from a run how the prover proved each theorem: the method, inferred invariants, unsat cores and
//! refinement witnesses (the abstract action that each branch, or case, of the next-state action simulates).

mod recursions;
pub mod tactics;
pub mod type_invariants;

use std::collections::{BTreeMap, BTreeSet};

use confirm::cores::{Core, last_name};
use confirm::outline::{Method, Origin, Outline, TheoremOutline};
use kernel::certificate::Witness;
use lang::sort::Sort;
use lang::source::Span;
use lang::typed::walk::{any_reachable, free_locals};
use lang::typed::{self, Expr, ExprKind, ImplicitAssumptionKind, LocalId, TemporalOp};
use vcgen::decompose::{BY_MODEL_CHECK, BY_STEPS, Decomposition};
use vcgen::obligation::{CandidateProof, Hypothesis, ObligationIdx, ObligationKind, Source, TheoremPlan};

use crate::attempt::{Attempt, Finding};
use crate::outline::tactics::tactics;
use crate::outline::type_invariants::type_invariants;
use crate::search::stored::{self, Step, StoredProof};

/// The results of a search, as far as an outline needs them.
#[derive(Clone, Copy)]
pub struct SortedProofs<'a> {
    /// The reported derivations.
    pub decomposition: &'a Decomposition,
    /// The results of their obligations.
    pub attempts: &'a BTreeMap<ObligationIdx, Attempt>,
    /// The order of their proofs, and their auxiliary invariants.
    pub stored: &'a StoredProof,
}

/// How a theorem is proved.
#[derive(Clone, Copy)]
pub struct ProvedTheorem<'a> {
    /// Its plan.
    pub plan: &'a TheoremPlan,
    /// The alternative that has proved it, unless the kernel has.
    pub alternative: Option<usize>,
    /// The candidate for each part of that.
    pub candidates: &'a [usize],
    /// The obligations that it needs.
    pub needed: &'a BTreeSet<ObligationIdx>,
    /// The names of the facts that it uses.
    pub uses: &'a BTreeSet<String>,
}

/// Fills an empty outline with the proofs of some theorems.
pub fn outline(proofs: SortedProofs<'_>, proved: Vec<ProvedTheorem<'_>>, empty: Outline) -> Outline {
    let SortedProofs { decomposition, attempts, stored } = proofs;
    Reader { decomposition, attempts, stored, module: &decomposition.program.module_with_locals() }
        .outline(proved, empty)
}

struct Reader<'a> {
    decomposition: &'a Decomposition,
    attempts: &'a BTreeMap<ObligationIdx, Attempt>,
    stored: &'a StoredProof,
    module: &'a typed::Module,
}

impl Reader<'_> {
    fn outline(&self, mut proved: Vec<ProvedTheorem<'_>>, empty: Outline) -> Outline {
        let tree = &self.decomposition.tree;
        proved.sort_by_key(|it| self.position_of_proof(it.plan).unwrap_or(usize::MAX));
        let assumed = self
            .module
            .implicit_assumptions
            .iter()
            .filter(|it| it.about != ImplicitAssumptionKind::Variable && !it.theorems.is_empty());
        let of_instances =
            tree.obligations.iter_enumerated().filter(|(_, it)| it.id.contains(".assumptions."));
        let inferred = tree.generated_invariants.iter().flat_map(|it| it.formulas.iter().zip(&it.conjuncts));
        let name =
            |formula| format!("({})", vcgen::print::source_formula(&self.decomposition.program, formula));
        let labels = inferred.map(|(formula, conjunct)| (name(formula), conjunct.name.clone())).collect();
        Outline {
            labels,
            assumptions: assumed.map(|it| it.statement.clone()).collect(),
            type_invariants: type_invariants(self.module),
            own_facts: self.module.facts.iter().filter(|it| it.root).map(|it| it.name.clone()).collect(),
            recursions: self.decomposition.program.recursive().map(|id| self.recursion(id)).collect(),
            added_sums: self.stored.sum_definitions(self.module),
            theorems: proved.into_iter().map(|it| self.theorem(it)).collect(),
            instance_cores: of_instances.map(|(idx, _)| self.core(idx)).collect(),
            ..empty
        }
    }

    /// The position of a theorem's proof among the steps of the search, unless all are proved as written.
    fn position_of_proof(&self, plan: &TheoremPlan) -> Option<usize> {
        let is_proof = |step: &Step| {
            step.theorem == plan.name && !matches!(step.method, stored::Method::Invariants { .. })
        };
        self.stored.steps.iter().position(is_proof)
    }

    /// The auxiliary invariants of a theorem's specification that were proved before it, and then its conjectures.
    fn auxiliary_invariants(&self, plan: &TheoremPlan) -> Vec<Vec<String>> {
        let tree = &self.decomposition.tree;
        let specification = self.decomposition.specification_of(plan.fact);
        let is_related = |step: &&Step| {
            let mut owners = tree.theorems.iter().filter(|it| it.name == step.theorem);
            owners.any(|it| {
                it.fact == plan.fact
                    || (specification.is_some()
                        && self.decomposition.specification_of(it.fact) == specification)
            })
        };

        let steps = &self.stored.steps;
        let mut proved = Vec::new();
        for step in steps[..self.position_of_proof(plan).unwrap_or(steps.len())].iter().filter(is_related) {
            if let stored::Method::Invariants { conjuncts, .. } = &step.method {
                proved.extend(conjuncts.iter().map(|(_, text)| text.clone()));
            }
        }

        let mut conjectures = self.own_invariants(plan, false);
        conjectures.retain(|text| !proved.contains(text));
        [proved, conjectures].into_iter().filter(|group| !group.is_empty()).collect()
    }

    /// The invariants that were generated for a theorem and attempted: the implied ones, or the inductive ones.
    fn own_invariants(&self, plan: &TheoremPlan, is_implied: bool) -> Vec<String> {
        let Decomposition { program, tree, .. } = self.decomposition;
        let own = tree.generated_invariants.iter().filter(|it| {
            it.about.0 == plan.fact && it.is_implied == is_implied && self.attempts.contains_key(&it.whole)
        });
        own.flat_map(|it| &it.formulas)
            .map(|formula| vcgen::print::source_formula(program, formula))
            .collect()
    }

    fn theorem(&self, verdict: ProvedTheorem<'_>) -> TheoremOutline {
        let plan = verdict.plan;
        let statement = &self.module.facts[plan.fact].statement;
        let alternative = verdict.alternative.and_then(|position| plan.alternatives.get(position));
        let parts = alternative
            .iter()
            .flat_map(|it| &it.parts)
            .zip(verdict.candidates.iter().copied().chain(std::iter::repeat(0)));
        let attempts = verdict.needed.iter().filter_map(|idx| Some((*idx, self.attempts.get(idx)?.clone())));
        let is_inherited = matches!(statement.kind, ExprKind::Apply(id, ..) if self.module.inherited.iter().any(|it| it.operator == id));
        // The kernel may need a fact that the author cites, although the prover has not.
        let with_cited = |mut core: Core| {
            if let typed::Proof::By(hints) = &self.module.facts[plan.fact].proof {
                core.labels.extend(hints.facts.iter().map(|fact| self.module.facts[*fact].name.clone()));
            }
            core
        };
        TheoremOutline {
            origin: if plan.root { Origin::Root } else { Origin::Extended },
            name: plan.name.clone(),
            method: alternative.map_or_default(|it| method(&it.name)),
            is_temporal: self.is_temporal(statement),
            has_type_premises: !plan.assumed_types(verdict.alternative).is_empty(),
            specification: self.number_of_specification(plan),
            uses_instance: is_inherited
                || !crate::imported::used_theorems(self.decomposition, &attempts.collect()).is_empty(),
            uses: verdict.uses.clone(),
            untyped: Vec::new(),
            needs_repetition: false,
            inferred: self.auxiliary_invariants(plan),
            implied: self.own_invariants(plan, true),
            measures: match alternative.and_then(|it| it.variable) {
                Some(variable) => self.measures(&[variable]),
                None => self.measures(&leading_variables(statement)),
            },
            tactics: tactics(self.decomposition, plan.fact),
            cores: verdict.needed.iter().map(|idx| with_cited(self.core(*idx))).collect(),
            witnesses: parts
                .filter_map(|(part, candidate)| Some((&part.branch, part.candidates.get(candidate)?)))
                .flat_map(|(branch, chosen)| {
                    self.witnesses(chosen).into_iter().map(|it| (branch.clone(), it))
                })
                .collect(),
        }
    }

    /// The first theorem that has the specification of this one.
    fn number_of_specification(&self, plan: &TheoremPlan) -> Option<usize> {
        let own = self.decomposition.specification_of(plan.fact)?;
        let mut facts = self.decomposition.tree.theorems.iter().map(|it| it.fact);
        facts.find(|fact| self.decomposition.specification_of(*fact).as_ref() == Some(&own))
    }

    /// The unsat core of an obligation, merged with those of the continuity lemmas that it uses. Such a lemma
    /// states that a step keeps a predicate true; the kernel has to prove that within the goal itself.
    fn core(&self, idx: ObligationIdx) -> Core {
        let obligations = &self.decomposition.tree.obligations;
        let (mut labels, mut seen, mut pending) = (BTreeSet::new(), BTreeSet::new(), vec![idx]);
        while let Some(next) = pending.pop() {
            labels.extend(self.core_labels(next).iter().cloned());
            let premises = self.core_hypotheses(next).filter(|it| it.label.starts_with("premise"));
            premises.for_each(|premise| self.add_conjuncts(&premise.formula, &mut labels));
            pending.extend(self.continuity_lemmas(next).filter(|lemma| seen.insert(*lemma)));
        }
        let branch = match &obligations[idx].kind {
            ObligationKind::Consecution { branch }
            | ObligationKind::Simulation { branch }
            | ObligationKind::Continuity { branch, .. } => branch.clone(),
            ObligationKind::Initiation
            | ObligationKind::Implication
            | ObligationKind::Induction
            | ObligationKind::Termination { .. }
            | ObligationKind::Postcondition { .. }
            | ObligationKind::Vacuity => String::new(),
        };
        Core { id: obligations[idx].id.clone(), branch, labels }
    }

    fn core_labels(&self, idx: ObligationIdx) -> &[String] {
        if let Some(Finding::Proved { core, .. }) = self.attempts.get(&idx).map(|it| &it.finding) {
            core
        } else {
            &[]
        }
    }

    fn core_hypotheses(&self, idx: ObligationIdx) -> impl Iterator<Item = &Hypothesis> {
        let core = self.core_labels(idx);
        self.decomposition.tree.obligations[idx].hypotheses.iter().filter(|it| core.contains(&it.label))
    }

    /// The obligations of the continuity lemmas that the proof of an obligation uses directly.
    fn continuity_lemmas(&self, idx: ObligationIdx) -> impl Iterator<Item = ObligationIdx> {
        let obligations = &self.decomposition.tree.obligations;
        let used = self.core_hypotheses(idx).flat_map(|it| &it.sources).filter_map(Source::obligation);
        used.filter(|used| matches!(obligations[*used].kind, ObligationKind::Continuity { .. }))
    }

    /// Adds the names of the conjuncts that a rewritten formula comes from. After definitions are unfolded,
    /// its subformulas may come from different conjuncts.
    fn add_conjuncts(&self, formula: &Expr, names: &mut BTreeSet<String>) {
        match self.conjunct_at(formula.span) {
            Some(name) => names.extend([name]),
            None => formula.for_each_child(&mut |child| self.add_conjuncts(child, names)),
        }
    }

    /// The kernel's name for the conjunct of a parameterless definition that contains this location.
    fn conjunct_at(&self, span: Span) -> Option<String> {
        let contains = |expr: &Expr| {
            expr.span.file == span.file && expr.span.start <= span.start && span.end <= expr.span.end
        };
        let operator = self
            .module
            .operators
            .iter()
            .find(|it| it.params.is_empty() && it.body.sort == Sort::Bool && contains(&it.body))?;
        let items = if let ExprKind::And(items) = &operator.body.kind { &items[..] } else { &[] };
        Some(
            items
                .iter()
                .position(contains)
                .map_or(operator.name.clone(), |at| format!("{}.{}", operator.name, at + 1)),
        )
    }

    /// Candidate induction measures, as certificate formulas: the value of each integer variable, the
    /// cardinality of each set, and the length of each function.
    fn measures(&self, variables: &[LocalId]) -> Vec<String> {
        let measure = |local: &LocalId| {
            let typed::Symbol { name, sort, .. } = &self.module.locals[*local];
            let size = match sort {
                Sort::Int => format!("{name}_"),
                Sort::Set(_) => format!("IF IsFiniteSet({name}_) THEN Cardinality({name}_) ELSE {{}}"),
                Sort::Function(..) => format!("Len({name}_)"),
                Sort::Bool | Sort::Str | Sort::Uninterpreted(_) | Sort::Tuple(_) | Sort::Record(_) => {
                    return None;
                }
            };
            Some(format!("LAMBDA {name}_ : {size}"))
        };
        variables.iter().filter_map(measure).collect()
    }

    /// The abstract action that a candidate proof simulates, unless it names none. Each value is a `LAMBDA` of the
    /// bound variables that it mentions.
    ///
    /// The prover may take an element that the step adds to a set, under a name that the source lacks. So there is also
    /// a witness with each parameter of the step in its place.
    fn witnesses(&self, candidate: &CandidateProof) -> Vec<Witness> {
        let Decomposition { program, tree, .. } = self.decomposition;
        let Some(action) = candidate.name.split('(').next().and_then(last_name).filter(|it| *it != "any")
        else {
            return Vec::new();
        };
        let mut originals = candidate.obligations.iter().flat_map(|idx| &tree.obligations[*idx].original);
        let params = originals.find_map(|it| it.branch.as_ref()).map_or(&[][..], |branch| &branch.params);

        let witness = |replacement: Option<&LocalId>| {
            let as_text = |(param, value): &(LocalId, Expr)| {
                let is_unnamed = matches!(value.kind, ExprKind::Local(id) if !params.contains(&id));
                let fitting = replacement.filter(|it| is_unnamed && program.local(**it).sort == value.sort);
                let value = fitting.map_or_else(|| value.clone(), |it| program.local_expr(*it));
                let text = vcgen::print::source_lambda(program, &Vec::from_iter(free_locals(&value)), &value);
                (program.local(*param).name.clone(), text)
            };
            Witness { action: action.to_owned(), values: candidate.witnesses.iter().map(as_text).collect() }
        };
        let mut all: Vec<Witness> = [None].into_iter().chain(params.iter().map(Some)).map(witness).collect();
        all.dedup();
        all
    }

    fn is_temporal(&self, expr: &Expr) -> bool {
        use TemporalOp::{Eventually, LeadsTo, StrongFair, WeakFair};
        any_reachable(self.module, [expr], |node| {
            matches!(
                node.kind,
                ExprKind::Always(_) | ExprKind::Temporal(Eventually | LeadsTo | WeakFair | StrongFair, _)
            )
        })
    }
}

/// The kind of the proof rule with this name.
fn method(rule: &str) -> Method {
    match rule {
        BY_MODEL_CHECK => Method::ModelCheck,
        "implied" | "composed" => Method::Consequence,
        _ if rule.starts_with(BY_STEPS) => Method::Steps,
        _ if rule.contains("induction") => Method::Induction,
        _ => Method::Other,
    }
}

/// The variables that a formula binds before its conclusion.
fn leading_variables(formula: &Expr) -> Vec<LocalId> {
    if let ExprKind::Quantifier(typed::Quantifier::Forall, binders, body) = &formula.kind {
        binders.iter().map(|binder| binder.local).chain(leading_variables(body)).collect()
    } else if let ExprKind::Implies(_, conclusion) = &formula.kind {
        leading_variables(conclusion)
    } else {
        Vec::new()
    }
}
