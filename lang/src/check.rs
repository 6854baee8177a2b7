//! Sort inference: gives every expression a sort (a type), and monomorphizes each operator for the sorts it
//! is used at.
//!
//! Unification decides the sorts if it can (`infer`). Where values of different sorts are mixed, as in
//! `Nat \cup {Nil}`, `unions` does. An *instance* is a definition or a statement at particular sorts.
//!
//! Only the definitions that facts (assumptions and theorems) depend on must be well sorted. Any other
//! definition without parameters is kept if it is well sorted, and dropped otherwise.

mod conjuncts;
mod degenerate_sorts;
mod emit;
mod errors;
mod fields;

mod infer;
mod isolate;
mod misfits;

mod sort_assumptions;
mod tags;
mod unify;
mod unions;
mod unsupported;

use std::collections::BTreeSet;

use self::emit::Emit;
use self::infer::{Infer, InstanceId};
pub use self::isolate::{PartiallyChecked, RejectedFact, check_isolating_errors, check_with_placeholders};

use self::sort_assumptions::{AssumedSorts, Symbols, UnknownSorts};
use self::unify::SortVar;
use crate::diag::{Checked, Diagnostic};
use crate::ids::Id;
use crate::resolved;
use crate::resolved::{DefId, Expr, ExprKind, Level};
use crate::typed::{self, ImplicitAssumption};

/// Infers the sorts of a module. An erroneous expression fits any sort. A fact of another module that depends
/// on an unsupported construct is dropped.
pub fn check_sorts(module: &resolved::Module) -> Checked<typed::Module> {
    let unsupported::FactSelection { mut diagnostics, kept, has_errors } = unsupported::select_facts(module);
    let kept_facts = || kept.iter().map(|position| &module.facts[*position]);
    let Solution { infer, facts, extra, assumptions: assumed_sorts, diagnostics: more } =
        solve(module, &kept, has_errors);
    diagnostics.extend(more);
    diagnostics.sort_by_key(Diagnostic::sort_key);
    let conditionally_typed = sort_assumptions::conditionally_typed(&infer, &kept);
    let mut emit = Emit::new(infer, &kept);
    let statements: Vec<typed::Expr> =
        kept_facts().zip(facts).map(|(fact, id)| emit.body(&fact.statement, id)).collect();
    for (def, id) in extra {
        emit.operator(def, id);
    }
    let facts = kept_facts().zip(statements).map(|(fact, statement)| typed::Fact {
        name: fact.name.clone(),
        kind: fact.kind,
        statement,
        proof: typed_proof(&fact.proof, &kept, &emit),
        rejection: None,
        root: fact.root,
        span: fact.span,
    });
    let facts = facts.collect();
    let mut inherited = typed_inherited(&module.inherited, &emit);
    doubt_substitutes(module, &conditionally_typed, &mut inherited);
    Checked {
        value: typed::Module {
            inherited,
            implicit_assumptions: assumed_sorts,
            conditionally_typed,
            ..emit.finish(facts)
        },
        diagnostics,
    }
}

/// The inferred sorts of a module, from which the typed trees are built.
struct Solution<'a> {
    infer: Infer<'a>,
    /// The instance of each kept fact; none if there is an error.
    facts: Vec<InstanceId>,
    /// The definitions that no fact depends on.
    extra: Vec<(DefId, InstanceId)>,

    assumptions: Vec<ImplicitAssumption>,
    diagnostics: Vec<Diagnostic>,
}

impl<'a> Solution<'a> {
    fn failed(infer: Infer<'a>, diagnostics: Vec<Diagnostic>) -> Self {
        let (facts, extra, assumptions) = (Vec::new(), Vec::new(), Vec::new());
        Self { infer, facts, extra, assumptions, diagnostics }
    }
}

/// Infers the sorts of the facts at the positions `kept`. `is_partial` means that some fact has an error.
fn solve<'a>(module: &'a resolved::Module, kept: &[usize], is_partial: bool) -> Solution<'a> {
    let kept_facts = || kept.iter().map(|position| &module.facts[*position]);
    let mut infer = Infer::new(module, is_partial);
    let mut reached = vec![false; module.defs.len()];
    for fact in kept_facts() {
        mark_mentioned(&fact.statement, &mut reached);
    }
    mark_dependencies(module, &mut reached);
    define_all(&mut infer, &reached);
    let facts: Vec<InstanceId> = kept_facts().map(|fact| infer.fact(&fact.statement)).collect();
    infer.solve_constraints();
    let widening = |names: &BTreeSet<String>| {
        kept_facts().next().map(|fact| unions::infer(module, kept, names, fact.span))
    };
    let with_unions = || widening(&BTreeSet::new());
    if infer.errors.is_empty()
        && (infer.has_conflicts() || misfits::has_misfit(&infer, kept, &reached))
        && let Some(solution) = with_unions()
    {
        return solution;
    }
    if infer.has_errors() {
        let errors = infer.errors.drain(..).map(Diagnostic::from).collect();
        return Solution::failed(infer, errors);
    }
    let AssumedSorts { assumptions, errors: diagnostics, borrowed } =
        sort_assumptions::implicit_assumptions(&infer, kept);
    // In the union sort, the Booleans that one theorem mentions do not restrict the values in another.
    if !borrowed.is_empty()
        && let Some(solution) = widening(&borrowed)
        && !solution.facts.is_empty()
        && borrowed.iter().all(|name| is_constant_without_booleans(&solution.infer, name))
    {
        return solution;
    }
    let doubtful = misfits::doubtful_assumptions(&infer, &assumptions);
    if !doubtful.is_empty()
        && let Some(solution) = with_unions()
        && !solution.facts.is_empty()
        && doubtful.iter().any(|name| solution.assumptions.iter().all(|it| it.name != *name))
    {
        return solution;
    }
    let unknown = UnknownSorts::new(&infer, kept);
    let (infer, extra) = add_unused_definitions(infer, &unknown, &mut reached);
    Solution { infer, facts, extra, assumptions, diagnostics }
}

fn is_constant_without_booleans(infer: &Infer<'_>, name: &str) -> bool {
    let constants = infer.module.constants.iter().zip(&infer.constants);
    let mut sorts = constants.filter(|(constant, _)| constant.name.text == name).peekable();
    sorts.peek().is_some()
        && sorts.all(|(_, (_, sort))| !sort_assumptions::mentions_boolean(&infer.store, *sort))
}

/// Marks no substitute of an instance as total if its facts mention a constant that may lie outside its sort.
fn doubt_substitutes(
    module: &resolved::Module,
    conditionally_typed: &BTreeSet<typed::ConstantId>,
    inherited: &mut [typed::Inherited],
) {
    let is_doubtful = |fact: &&resolved::Inherited| {
        !conditionally_typed.is_empty()
            && !Symbols::of(module, [&module.defs[fact.def].body]).constants.is_disjoint(conditionally_typed)
    };
    let prefixes: BTreeSet<&String> =
        module.inherited.iter().filter(is_doubtful).map(|it| &it.prefix).collect();
    for fact in inherited.iter_mut().filter(|it| prefixes.contains(&it.prefix)) {
        fact.substitutes.values_mut().for_each(|substitute| substitute.is_total = false);
    }
}

/// The typed forms of the well-sorted facts of instantiated modules.
///
/// Instances may share a prefix, as unnamed ones do. If an assumption is ill sorted in one of them, it is
/// dropped from all, so that the copy from another instance is not mistaken for it.
fn typed_inherited(all: &[resolved::Inherited], emit: &Emit<'_>) -> Vec<typed::Inherited> {
    let operator_of = |fact: &resolved::Inherited| emit.operators_of(fact.def).next();
    let ill_sorted: Vec<_> =
        all.iter().filter(|it| it.kind != typed::FactKind::Theorem && operator_of(it).is_none()).collect();
    let convert = |inherited: &resolved::Inherited| {
        let resolved::Inherited { prefix, module, fact, kind, def: _, span, substitutes } = inherited.clone();
        if ill_sorted.iter().any(|it| it.prefix == prefix && it.span == span) {
            return None;
        }
        Some(typed::Inherited {
            prefix,
            module,
            fact,
            kind,
            operator: operator_of(inherited)?,
            span,
            substitutes,
        })
    };
    all.iter().filter_map(convert).collect()
}

/// Marks the definitions that an expression mentions.
fn mark_mentioned(expr: &Expr, reached: &mut [bool]) {
    if let ExprKind::Apply(def, _, _) = expr.kind {
        reached[def.index()] = true;
    }
    expr.kind.for_each_child(|child| mark_mentioned(child, reached));
}

/// Closes the marked definitions under dependency. One pass suffices: bodies mention only earlier
/// definitions.
fn mark_dependencies(module: &resolved::Module, reached: &mut [bool]) {
    for (def, definition) in module.defs.iter_enumerated().rev() {
        if reached[def.index()] {
            mark_mentioned(&definition.body, reached);
        }
    }
}

fn define_all(infer: &mut Infer<'_>, reached: &[bool]) {
    for (index, reached) in reached.iter().enumerate() {
        if *reached {
            infer.define(DefId::from_index(index));
        }
    }
}

/// The definitions without parameters that are not marked as reached.
fn unused_definitions<'a>(
    module: &'a resolved::Module,
    reached: &'a [bool],
) -> impl Iterator<Item = DefId> + 'a {
    module.defs.ids().filter(|def| {
        let definition = &module.defs[*def];
        let has_body = !matches!(definition.body.kind, ExprKind::Error);
        definition.params.is_empty() && has_body && !reached[def.index()]
    })
}

/// Adds the well-sorted definitions without parameters that no fact depends on.
///
/// None may narrow a sort that facts mention to a finite sort built from Booleans. Constant-level
/// definitions come last, and may not merge two sorts that theorems mention either:
/// `Permutations(Node) \cup Permutations(Value)`, written for a model checker, does not mean that nodes are
/// values.
fn add_unused_definitions<'a>(
    infer: Infer<'a>,
    unknown: &UnknownSorts,
    reached: &mut Vec<bool>,
) -> (Infer<'a>, Vec<(DefId, InstanceId)>) {
    let defs = &infer.module.defs;
    let is_constant = |def: &DefId| defs[*def].body.level == Level::Constant;
    let (of_constants, others): (Vec<DefId>, Vec<DefId>) =
        unused_definitions(infer.module, reached).partition(is_constant);
    let (infer, mut all) = add_well_sorted(infer, &others, unknown, true, reached);
    let (infer, more) = add_well_sorted(infer, &of_constants, unknown, false, reached);
    all.extend(more);
    all.sort_by_key(|(def, _)| *def);
    (infer, all)
}

/// Adds the definitions that are well sorted: all at once if possible, else one by one.
fn add_well_sorted<'a>(
    mut infer: Infer<'a>,
    defs: &[DefId],
    unknown: &UnknownSorts,
    may_merge: bool,
    reached: &mut Vec<bool>,
) -> (Infer<'a>, Vec<(DefId, InstanceId)>) {
    if let Some((attempt, added, marks)) = try_add_definitions(&infer, defs, unknown, may_merge, reached) {
        *reached = marks;
        return (attempt, added);
    }
    let mut all = Vec::new();
    for def in defs {
        if let Some((next, added, marks)) = try_add_definitions(&infer, &[*def], unknown, may_merge, reached)
        {
            infer = next;
            *reached = marks;
            all.extend(added);
        }
    }
    (infer, all)
}

type Attempt<'a> = (Infer<'a>, Vec<(DefId, InstanceId)>, Vec<bool>);

fn try_add_definitions<'a>(
    infer: &Infer<'a>,
    defs: &[DefId],
    unknown: &UnknownSorts,
    may_merge: bool,
    reached: &[bool],
) -> Option<Attempt<'a>> {
    let n_sorts = |infer: &Infer<'_>| {
        unknown.of_theorems.iter().map(|sort| infer.store.root(*sort)).collect::<BTreeSet<SortVar>>().len()
    };
    let n_before = n_sorts(infer);
    let mut infer = infer.clone();
    let mut reached = reached.to_vec();
    for def in defs {
        reached[def.index()] = true;
    }
    mark_dependencies(infer.module, &mut reached);
    define_all(&mut infer, &reached);
    let added = defs.iter().map(|def| (*def, infer.root_instance(*def))).collect();
    if infer.has_errors() {
        return None;
    }
    infer.solve_constraints();
    let narrows = unknown.of_facts.iter().any(|sort| sort_assumptions::is_boolean_sort(&infer.store, *sort));
    let merges = !may_merge && n_sorts(&infer) < n_before;
    (!infer.has_errors() && !narrows && !merges).then_some((infer, added, reached))
}

/// The typed form of a proof, with citations renumbered as positions in `kept`, which holds all cited facts.
fn typed_proof(proof: &resolved::Proof, kept: &[usize], emit: &Emit<'_>) -> typed::Proof {
    match proof {
        resolved::Proof::None => typed::Proof::None,
        resolved::Proof::Omitted(span) => typed::Proof::Omitted(*span),
        resolved::Proof::Structured(span) => typed::Proof::Structured(*span),
        resolved::Proof::By(hints) => typed::Proof::By(typed::Hints {
            only: hints.only,
            facts: hints.facts.iter().filter_map(|cited| kept.binary_search(cited).ok()).collect(),
            defs: hints.defs.iter().flat_map(|def| emit.operators_of(*def)).collect(),
            strategies: hints.strategies.clone(),
            span: hints.span,
        }),
    }
}
