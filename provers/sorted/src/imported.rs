//! Imported theorems: proves each instantiated module whose theorems are used, in a separate run.
//!
//! Invariant: a theorem is inherited only if the run of its module proves it, and if every assumption of that
//! module is among the assumptions collected for the instance. The root module has obligations to show that
//! these assumptions hold. Theorems and assumptions are identified by their spans, because a nested module
//! may have the same name as another module.
//!
//! NOTE(shapes): records that are used in the same way share a sort. In a module that mentions only one shape
//! (set of fields), no record of that sort has other fields, and a theorem may depend on this. So a theorem
//! is inherited only if its record sorts have no additional shapes in the importing module.

mod assumed_sorts;

use crate::solving::Techniques;
use std::collections::{BTreeMap, BTreeSet};

use anyhow::Result;
use confirm::outline::Outline;
use lang::ast::UnitKind;
use lang::sort::RecordSort;
use lang::source::Span;
use lang::typed::{self, FactKind, ImplicitAssumption, ImplicitAssumptionKind};
use problem::written::StepOptions;
use problem::{Problem, pose};
use project::load::LoadedModule;
use vcgen::decompose::Decomposition;
use vcgen::expr::any_reachable;
use vcgen::obligation::{ObligationIdx, Source};

use self::assumed_sorts::AssumedSorts;
use crate::attempt::{Attempt, Finding};
use crate::solving::Solving;

/// The result of proving a module whose theorems are imported.
#[derive(Clone, Debug, Default)]
pub struct ImportedModule {
    /// The spans of the theorems that were left out, because they follow the last one that is used.
    omitted: Vec<Span>,
    /// The names of the proved theorems.
    pub proved: BTreeSet<String>,
    /// The proved theorems, by their spans.
    theorems: BTreeMap<Span, ImportedTheorem>,
    /// The implicit assumptions about constants that some proof uses.
    implicit: Vec<ImplicitAssumption>,
    /// The spans of the module's assumptions and axioms.
    assumptions: BTreeSet<Span>,
    /// The shapes of each of its record sorts.
    records: Vec<RecordShapes>,
    /// Internal errors of its run. If there is one, none of its theorems counts as proved.
    pub internal: Vec<String>,
    /// The number of obligations that its theorems need.
    pub n_obligations: usize,
    /// The resource units spent on those obligations.
    pub rlimit: u64,
    /// What the kernel needs to confirm its theorems, and those that it imports itself.
    pub outlines: Vec<Outline>,
}

/// What the proof of a theorem relies on, besides the written assumptions.
#[derive(Clone, Debug)]
struct ImportedTheorem {
    conversions: Conversions,
    sorts: AssumedSorts,
}

impl ImportedModule {
    /// Whether the instance of one of its theorems evidently satisfies the implicit assumptions.
    pub(crate) fn are_assumptions_evident(&self, theorem: &typed::Inherited) -> bool {
        let is_evident = |assumption: &ImplicitAssumption| {
            assumption.about == ImplicitAssumptionKind::Constant
                && theorem.substitutes.get(&assumption.name).is_some_and(|it| it.is_total)
        };
        self.implicit.iter().all(is_evident)
    }
}

/// The shapes of one record sort, each a sorted list of field names. Shapes that differ only in the sorts of
/// their fields count as two.
type RecordShapes = Vec<Vec<String>>;

/// Proves the problem of an imported module, and audits that proof. There is no result if the module has errors.
pub type ProveImport = fn(Problem, &Solving<'_>) -> Result<Option<ImportRun>>;

/// What that run has proved.
#[derive(Debug)]
pub struct ImportRun {
    /// The module, with the assumptions that its proofs were offered.
    pub typed: typed::Module,
    /// Those that they use.
    pub implicit: Vec<ImplicitAssumption>,
    /// The facts of the proved theorems.
    pub proved: Vec<usize>,
    /// The cost of each obligation that they need.
    pub costs: Vec<u64>,
    /// Its internal errors.
    pub internal: Vec<String>,
    /// See [`ImportedModule::outlines`].
    pub outlines: Vec<Outline>,
}

/// The results of imported modules, by module name.
pub type ImportedModules = BTreeMap<String, ImportedModule>;

/// Proves the modules of the imported theorems at these positions, except those that already have a result.
pub(crate) fn prove_imported_modules(
    problem: &Problem,
    typed::Module { inherited, .. }: &typed::Module,
    positions: &BTreeSet<usize>,
    solving: &Solving<'_>,
    prove: ProveImport,
    imported_modules: &mut ImportedModules,
) -> Result<()> {
    let mut used: BTreeMap<&String, Vec<Span>> = BTreeMap::new();
    for position in positions.iter().copied() {
        used.entry(&inherited[position].module).or_default().push(inherited[position].span);
    }
    for (module, spans) in used {
        let lacks = |known: &ImportedModule| known.omitted.iter().any(|unit| is_used(*unit, &spans));
        if imported_modules.get(module).is_none_or(lacks) {
            imported_modules
                .insert(module.clone(), prove_imported_module(problem, module, &spans, solving, prove)?);
        }
    }
    Ok(())
}

/// The imported theorems that the proofs use, as indices into [`typed::Module::inherited`].
pub fn used_theorems(
    decomposition: &Decomposition,
    attempts: &BTreeMap<ObligationIdx, Attempt>,
) -> BTreeSet<usize> {
    let mut used = BTreeSet::new();
    for (obligation_idx, attempt) in attempts {
        let Finding::Proved { used: core, .. } = &attempt.finding else { continue };
        let obligation = &decomposition.tree.obligations[*obligation_idx];
        let in_core = core.iter().flat_map(|label| obligation.hypotheses_named(label));
        let sources = in_core.flat_map(|hypothesis| &hypothesis.sources).chain(&obligation.dependencies);
        used.extend(sources.filter_map(|source| match source {
            Source::Inherited(position) => Some(*position),
            Source::Fact(_) | Source::Obligation(_) | Source::Definition(_) => None,
        }));
    }
    used
}

/// Whether a unit contains one of the used theorems.
fn is_used(unit: Span, used: &[Span]) -> bool {
    used.iter().any(|span| unit.encloses(*span))
}

/// Proves a module up to the last of the `used` theorems.
fn prove_imported_module(
    problem: &Problem,
    module: &str,
    used: &[Span],
    solving: &Solving<'_>,
    prove: ProveImport,
) -> Result<ImportedModule> {
    let Some(root) = problem.library.iter().find(|known| known.name.text == module) else {
        return Ok(ImportedModule::default());
    };
    // The module is proved without the configuration's overrides, which must not change it.
    if problem
        .model
        .as_ref()
        .is_some_and(|model| model.family().may_change_module(root, &problem.ast, &problem.library))
    {
        return Ok(ImportedModule::default());
    }
    let analyze = |omitted: &[Span]| {
        let mut root = root.clone();
        root.units.retain(|unit| !omitted.contains(&unit.span));
        pose(&problem.file, LoadedModule::from_parsed(problem.sources.clone(), root, problem.library.clone()))
    };
    let later = root.units.iter().rev().take_while(|unit| !is_used(unit.span, used));
    let mut omitted: Vec<Span> =
        later.filter(|unit| matches!(unit.kind, UnitKind::Theorem(_))).map(|unit| unit.span).collect();
    let mut imported = analyze(&[]);
    match (!omitted.is_empty()).then(|| analyze(&omitted)) {
        Some(shorter) if has_same_sorts(&shorter, &imported) => imported = shorter,
        _ => omitted.clear(),
    }
    // The theorems become hypotheses of the sorted encoding.
    let solving = Solving {
        search: None,
        steps: StepOptions::default(),
        ..solving.without(Techniques::KERNEL).unannounced()
    };
    let Some(ImportRun { typed, mut implicit, proved, costs, internal, outlines }) =
        prove(imported, &solving)?
    else {
        return Ok(ImportedModule::default());
    };
    if !internal.is_empty() {
        return Ok(ImportedModule { internal, ..ImportedModule::default() });
    }

    let typed = &typed;
    implicit.retain(|it| !it.is_type_premise());
    let written = typed.facts.iter().filter(|fact| is_assumed(fact.kind)).map(|fact| &fact.statement);
    let describe = |fact: usize| {
        let statement = &typed.facts[fact].statement;
        let sorts = AssumedSorts::of(typed, &implicit, written.clone().chain([statement]));
        ImportedTheorem { conversions: conversions(typed, statement), sorts }
    };
    Ok(ImportedModule {
        omitted,
        proved: proved.iter().map(|fact| typed.facts[*fact].name.clone()).collect(),
        theorems: proved.iter().map(|fact| (typed.facts[*fact].span, describe(*fact))).collect(),
        assumptions: typed.facts.iter().filter(|fact| is_assumed(fact.kind)).map(|fact| fact.span).collect(),
        implicit,
        records: record_shapes(typed),
        internal: Vec::new(),
        n_obligations: costs.len(),
        rlimit: costs.iter().sum(),
        outlines,
    })
}

/// Whether two analyses of a module have no errors, and agree on all that [`unproved_theorems`] compares.
fn has_same_sorts(one: &Problem, other: &Problem) -> bool {
    one.typed.as_ref().zip(other.typed.as_ref()).is_some_and(|(one, other)| {
        let shapes = |module| record_shapes(module).into_iter().collect::<BTreeSet<_>>();
        one.sorts.union().or(other.sorts.union()).is_none() && shapes(one) == shapes(other)
    })
}

fn is_assumed(kind: FactKind) -> bool {
    match kind {
        FactKind::Assumption | FactKind::Axiom => true,
        FactKind::Theorem => false,
    }
}

/// The indices of the imported theorems that cannot be used: their module does not prove them, has not been
/// run, or differs from the instance in its assumptions, record shapes, conversions or the sorts of its constants.
pub fn unproved_theorems(module: &typed::Module, imported_modules: &ImportedModules) -> BTreeSet<usize> {
    let inherited = module.inherited.iter().enumerate();
    let local_shapes = record_shapes(module);
    let unproved = inherited.filter(|(_, theorem)| {
        let Some(imported) = imported_modules.get(&theorem.module) else { return true };
        let of_instance = module.inherited.iter().filter(|known| known.prefix == theorem.prefix);
        let assumptions = of_instance.filter(|known| is_assumed(known.kind));
        let assumed: BTreeSet<Span> = assumptions.clone().map(|known| known.span).collect();
        let statement = &module.operators[theorem.operator].body;
        let has_same_sorts = |proved: &ImportedTheorem| {
            let formulas = assumptions.map(|known| &module.operators[known.operator].body).chain([statement]);
            proved.conversions == conversions(module, statement)
                && proved.sorts.hold_in(module, theorem, formulas)
        };
        !imported.theorems.get(&theorem.span).is_some_and(has_same_sorts)
            || !imported.assumptions.is_subset(&assumed)
            || !have_same_shapes(&imported.records, &local_shapes)
    });
    unproved.map(|(position, _)| position).collect()
}

/// Where a formula converts values to or from the union sort (the sort of values of mixed kinds), and whether
/// each conversion is a projection out of it. A proof is about the formula with its sorts, which means the
/// same in both modules only if these are equal.
type Conversions = BTreeSet<(Span, bool)>;

fn conversions(module: &typed::Module, formula: &typed::Expr) -> Conversions {
    let mut found = Conversions::new();
    if module.sorts.union().is_some() {
        any_reachable(module, [formula], |node| {
            let operand = node.as_conversion(&module.sorts);
            found.extend(operand.map(|operand| (node.span, module.sorts.is_union(&operand.sort))));
            false
        });
    }
    found
}

fn record_shapes(module: &typed::Module) -> Vec<RecordShapes> {
    let names = |record: &RecordSort, shape: &Vec<usize>| {
        let mut names: Vec<String> = shape.iter().map(|field| record.fields[*field].name.clone()).collect();
        names.sort_unstable();
        names
    };
    let shapes = |record: &RecordSort| {
        let mut shapes: RecordShapes = record.shapes.iter().map(|shape| names(record, shape)).collect();
        shapes.sort_unstable();
        shapes
    };
    module.sorts.records.iter().filter(|record| !record.is_union()).map(shapes).collect()
}

/// Whether each record sort of the imported module has exactly the same shapes in the importing module. See
/// [NOTE(shapes)](self).
fn have_same_shapes(imported: &[RecordShapes], local: &[RecordShapes]) -> bool {
    imported.iter().all(|shapes| {
        let mut overlapping = local
            .iter()
            .filter(|local_shapes| local_shapes.iter().any(|shape| shapes.contains(shape)))
            .peekable();
        overlapping.peek().is_some() && overlapping.all(|local_shapes| local_shapes == shapes)
    })
}
