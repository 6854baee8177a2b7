//! The scope of a verdict: whether it covers all sizes, only some, or one model.
//!
//! A *parameter* is a constant that the theorem mentions, other than a single model value, or a name that the
//! configuration binds. A *size* is a parameter that is a set or a function, or a number on which a domain depends.
//!
//! Invariant: a size counts as unbounded only if the syntactic analysis finds no bound, and a side check has found
//! witnesses for it.

mod enlargement;
mod growth;
mod inequalities;
mod initial_conditions;
pub mod witnesses;

use std::collections::BTreeSet;

use instances::ConfiguredModel;
use instances::family::Family;
use lang::sort::Sort;
use lang::typed::{ConstantId, Expr, ExprKind, Fact, FactKind, OperatorId};
use problem::consistency::{collect_conjuncts, collect_premises, constants_of};
use problem::sizes::{Sizing, containers_of_sizes, is_constant};
use project::load::is_standard_file;
use vcgen::decompose::Decomposition;
use vcgen::expr::visit_reachable;
use verdict::scope::{Scope, ScopeKind};
use verdict::theorem::TheoremStatus;

use crate::run::{Run, WiderProof};
use crate::scope::growth::Growth;
use crate::statuses::checks::{CheckKind, CheckResult, SideCheck};

/// Computes the scopes of the theorems of a run.
#[derive(Debug)]
pub struct Scopes<'r> {
    decomposition: &'r Decomposition,
    family: Option<&'r Family>,
    /// The conjuncts of the assumptions and axioms that the user wrote.
    written: Vec<Expr>,
    sizing: Sizing,
    /// See [`containers_of_sizes`].
    containers: BTreeSet<ConstantId>,
    /// The facts of the theorems that are proved.
    proved: Vec<usize>,
    checks: &'r [SideCheck],
    wider: &'r [WiderProof],
    library: &'r [lang::ast::Module],
}

impl<'r> Scopes<'r> {
    /// The scopes of a run, unless it has no proof.
    pub fn of(run: &'r Run) -> Option<Self> {
        let decomposition = run.decomposition.as_ref()?;
        let proof = run.proof.as_ref()?;
        let module = &decomposition.program.module;

        // The decomposed module lists only the implicit assumptions that proofs use.
        let offered = &run.problem.typed.as_ref()?.implicit_assumptions;
        let is_written = |fact: &&Fact| offered.iter().all(|it| it.statement != fact.name);
        let mut written = Vec::new();
        for fact in module.facts.iter().filter(|fact| fact.kind != FactKind::Theorem).filter(is_written) {
            collect_conjuncts(module, &fact.statement, &mut BTreeSet::new(), &mut written);
        }

        let theorems = decomposition.tree.theorems.iter().zip(&proof.verdicts.theorems);
        let proved = theorems.filter(|(_, verdict)| verdict.status == TheoremStatus::Proved);
        let proved =
            proved.filter(|(plan, _)| run.wider().iter().all(|it| !it.only_here.contains(&plan.name)));
        Some(Self {
            decomposition,
            family: run.problem.model.as_ref().map(ConfiguredModel::family),
            written,
            sizing: Sizing::with_capacities(module),
            containers: containers_of_sizes(module),
            proved: proved.map(|(plan, _)| plan.fact).collect(),
            checks: &proof.verdicts.checks,
            wider: run.wider(),
            library: &run.problem.library,
        })
    }

    /// The scope of the theorem with this fact index, if it is proved.
    pub fn of_theorem(&self, fact: usize) -> Option<Scope> {
        let name = &self.decomposition.program.module.facts[fact].name;
        if let Some(WiderProof { run, .. }) = self.wider.iter().find(|it| it.theorems.contains(name)) {
            return Scopes::of(run)?.of_theorem(run.fact_of(name)?);
        }
        self.proved.binary_search(&fact).is_ok().then(|| self.of_facts(&[fact]))
    }

    /// The parameters of a theorem that no assumption of its proof limits.
    pub fn general_parameters(&self, fact: usize) -> BTreeSet<String> {
        self.syntactic(&[fact]).general().cloned().collect()
    }

    /// The same without those whose claim has no witness.
    pub fn confirmed_parameters(&self, fact: usize) -> BTreeSet<String> {
        self.of_facts(&[fact]).general().cloned().collect()
    }

    /// The scope that all proved theorems have together. There is none if they mention neither variables nor
    /// parameters, as lemmas of arithmetic do not.
    pub fn of_module(&self) -> Option<Scope> {
        let scope = self.of_facts(&self.proved);
        let is_about_model = self.family.is_some() || scope != Scope { is_lemma: true, ..Scope::default() };
        (is_about_model && !self.proved.is_empty())
            .then(|| Scope { has_assertions: self.has_assertions(), ..scope })
    }

    fn has_assertions(&self) -> bool {
        let module = &self.decomposition.program.module;
        let mut is_found = false;
        visit_reachable(module, self.proved.iter().map(|fact| &module.facts[*fact].statement), |expr| {
            if let ExprKind::Apply(id, ..) = expr.kind {
                let operator = &module.operators[id];
                is_found |= operator.name.rsplit('!').next() == Some("Assert")
                    && is_standard_file(self.library, operator.span.file);
            }
        });
        is_found
    }

    /// The syntactic scope, without the claims that have no witness.
    fn of_facts(&self, theorems: &[usize]) -> Scope {
        let results = |name: &String| -> Vec<&CheckResult> {
            let checks = self.checks.iter().filter(|it| it.kind == CheckKind::LargerSizes);
            let checks = checks.filter(|it| theorems.iter().any(|fact| it.theorems.contains(fact)));
            checks.filter(|it| it.constants.contains(name)).map(|it| &it.result).collect()
        };
        let has_failed =
            |name: &mut String| results(name).iter().any(|it| matches!(it, CheckResult::Failed(_)));
        let lacks_witness = |name: &mut String| {
            let results = results(name);
            results.is_empty() || results.iter().any(|it| **it != CheckResult::Passed)
        };

        let mut scope = self.syntactic(theorems);
        scope.bounded.extend(scope.unbounded.extract_if(.., has_failed));
        scope.bounded_numbers.extend(scope.free.extract_if(.., has_failed));
        scope.unchecked.extend(scope.unbounded.extract_if(.., lacks_witness));
        scope
    }

    /// The scope as far as the form of the assumptions and the bindings limits it.
    fn syntactic(&self, theorems: &[usize]) -> Scope {
        let program = &self.decomposition.program;
        let module = &program.module;
        let (mut constants, mut applied, mut operators) = (BTreeSet::new(), BTreeSet::new(), BTreeSet::new());
        let mut windows = Vec::new();
        visit_reachable(module, theorems.iter().map(|fact| &module.facts[*fact].statement), |expr| {
            if let ExprKind::Constant(id) = expr.kind {
                constants.insert(id);
            } else if let ExprKind::ConstantApply(id, _) = expr.kind {
                applied.insert(id);
            } else if let ExprKind::Apply(id, ..) = expr.kind {
                operators.insert(id);
            } else if let ExprKind::Range(low, _) = &expr.kind
                && is_constant(module, expr)
                && !constants_of(module, low).is_empty()
            {
                windows.push(expr);
            }
        });

        let assumed = self.assumed(theorems);
        let (fixed, growth) = (self.fixed_constants(&assumed), Growth::under(program, &assumed));
        let narrow = windows.into_iter().filter(|range| !growth.may_grow(range));
        let of_narrow_windows: BTreeSet<ConstantId> =
            narrow.flat_map(|it| constants_of(module, it)).collect();

        let is_lemma = !theorems.iter().any(|fact| self.decomposition.is_temporal(*fact));
        let mut scope = Scope { is_lemma, ..Scope::default() };

        // The analysis does not see how a theorem without sorts uses its constants.
        let rejected = theorems.iter().map(|it| &module.facts[*it]).filter(|it| it.rejection.is_some());
        let without_sorts: BTreeSet<ConstantId> =
            rejected.flat_map(|it| constants_of(module, &it.statement)).collect();
        let is_parameter =
            |id: &ConstantId| !self.is_atom(*id) || (self.family.is_none() && without_sorts.contains(id));

        for id in constants.union(&applied).copied().filter(is_parameter) {
            let constant = &module.constants[id];
            let is_value = !applied.contains(&id);
            let has_sizes = self.containers.contains(&id) || (!is_value && is_collection(&constant.sort));
            let has_sizes = has_sizes || (self.sizing.constants.contains(&id) && is_compound(&constant.sort));
            let is_number = constant.sort == Sort::Int && self.sizing.constants.contains(&id);
            let is_size = is_value && (is_number || is_collection(&constant.sort));
            let is_limited = of_narrow_windows.contains(&id)
                || (has_sizes && !growth.has_unbounded_parts(id, &self.sizing));

            let list = match (is_size, fixed.contains(&id)) {
                (_, is_fixed) if without_sorts.contains(&id) && (!is_fixed || self.is_atom(id)) => {
                    &mut scope.unchecked
                }
                (false, true) if !has_sizes && !without_sorts.contains(&id) => continue,
                (_, true) => &mut scope.fixed,
                _ if is_limited => &mut scope.bounded,
                (false, false) if is_value && constant.sort == Sort::Int && !growth.is_unbounded(id) => {
                    &mut scope.bounded_numbers
                }
                (false, false) => &mut scope.free,
                (true, false) if growth.is_unbounded(id) => &mut scope.unbounded,
                (true, false) => &mut scope.bounded,
            };
            list.push(constant.name.clone());
        }

        for id in operators.into_iter().filter(|id| self.is_bound_size(*id)) {
            let operator = &module.operators[id];
            let is_fixed = constants_of(module, &operator.body).is_subset(&fixed);
            let list = if is_fixed { &mut scope.fixed } else { &mut scope.bounded };
            if !growth.may_grow(&operator.body) && !list.contains(&operator.name) {
                list.push(operator.name.clone());
            }
        }

        // Nor does it see which replacements such a theorem depends on, so none may hide behind "all sizes".
        let lacks_sorts = theorems.iter().any(|fact| module.facts[*fact].rejection.is_some());
        if lacks_sorts && scope.kind() == ScopeKind::AllSizes {
            scope.bounded.extend(self.family.into_iter().flat_map(Family::possible_sizes));
        }
        scope
    }

    /// The formulas about constants under which these theorems are proved.
    fn assumed(&self, theorems: &[usize]) -> Vec<Expr> {
        let module = &self.decomposition.program.module;
        let mut assumed = self.written.clone();
        for implicit in &module.implicit_assumptions {
            let is_used = implicit.theorems.iter().any(|fact| theorems.contains(fact));
            let facts = module.facts.iter().filter(|fact| is_used && fact.name == implicit.statement);
            assumed.extend(facts.map(|fact| fact.statement.clone()));
        }
        for fact in theorems.iter().filter(|fact| self.decomposition.is_temporal(**fact)) {
            collect_premises(module, &module.facts[*fact].statement, &mut assumed);
        }
        assumed
    }

    /// The single model values, and the constants that an equation defines in terms of fixed ones.
    fn fixed_constants(&self, assumed: &[Expr]) -> BTreeSet<ConstantId> {
        let module = &self.decomposition.program.module;
        let mut fixed: BTreeSet<ConstantId> = module.constants.ids().filter(|id| self.is_atom(*id)).collect();
        loop {
            let n_before = fixed.len();
            for formula in assumed {
                let ExprKind::Equal(left, right) = &formula.kind else { continue };
                for (side, value) in [(left, right), (right, left)] {
                    if let ExprKind::Constant(id) = side.kind
                        && constants_of(module, value).is_subset(&fixed)
                        && !is_infinite(value)
                    {
                        fixed.insert(id);
                    }
                }
            }
            if fixed.len() == n_before {
                return fixed;
            }
        }
    }

    /// Whether a constant is a single value that is only compared with others.
    fn is_atom(&self, id: ConstantId) -> bool {
        let constant = &self.decomposition.program.module.constants[id];
        match self.family {
            Some(family) => family.is_model_value(&constant.name),
            None => matches!(constant.sort, Sort::Uninterpreted(_)),
        }
    }

    /// Whether an operator is a size to which the configuration gives a value.
    fn is_bound_size(&self, id: OperatorId) -> bool {
        let operator = &self.decomposition.program.module.operators[id];
        let is_number = operator.body.sort == Sort::Int && self.sizing.operators.contains(&id);
        let has_sizes = is_compound(&operator.body.sort) && self.sizing.operators.contains(&id);
        (is_number || has_sizes || is_collection(&operator.body.sort))
            && self.family.is_some_and(|family| family.keeps(&operator.name))
    }
}

fn is_collection(sort: &Sort) -> bool {
    match sort {
        Sort::Set(_) | Sort::Function(..) => true,
        Sort::Bool | Sort::Int | Sort::Str | Sort::Uninterpreted(_) | Sort::Tuple(_) | Sort::Record(_) => {
            false
        }
    }
}

fn is_compound(sort: &Sort) -> bool {
    matches!(sort, Sort::Tuple(_) | Sort::Record(_))
}

fn is_infinite(set: &Expr) -> bool {
    matches!(set.kind, ExprKind::Builtin(builtin) if builtin != lang::typed::BuiltinSet::Boolean)
}
