//! Computes the implicit assumptions that sort inference makes about constants.
//!
//! `ASSUME N \in Nat` states that `N` is a number. If no assumption does, but `N` is compared with numbers,
//! then `N \in Int` is an implicit assumption, which the report lists in TLA+ syntax. A constant is *typed*
//! if an assumption or a premise states its type by a total expression. One that an assumption puts into a set that may
//! be undefined is *conditionally typed*: nothing is assumed, and each use must show that the set is defined.
//! An operator that is used only as a formula counts as typed.
//!
//! A theorem's implicit assumptions come from its own uses only, and not from other theorems or unused
//! definitions. Borrowing an infinite sort from those is harmless: a theorem that mentions no numbers holds
//! of all elements if it holds of numbers. That fails if its proof uses another theorem with a premise such as
//! `S \subseteq Int`, which limits the size of `S`, so such a sort is assumed. Borrowing a finite sort, such as the Booleans, is unsound and is
//! an error.
//!
//! A *fact* is an assumption or a theorem. A *shape* is one of the sets of fields that the records of a sort
//! can have.

mod formulas;
mod indirect;
mod predicates;
mod typed_symbols;

use std::collections::BTreeSet;

use indexmap::IndexSet;

use self::formulas::{constant_sort_formula, is_stated_in_part, sort_formula};
use self::typed_symbols::{Sources, add_typed_by_premises, remove_implied, typed_symbols};
pub(super) use self::typed_symbols::{Symbols, conditionally_typed};
use super::infer::Infer;
use super::unify::{ClassId, Node, SortVar, Store};
use super::{define_all, mark_dependencies, mark_mentioned};
use crate::diag::{Code, Diagnostic};
use crate::ids::Id;
use crate::resolved::{Fact, Level, Proof};
use crate::typed::{ConstantId, FactKind, ImplicitAssumption, ImplicitAssumptionKind, VariableId};

fn is_theorem(fact: &Fact) -> bool {
    match fact.kind {
        FactKind::Theorem => true,
        FactKind::Assumption | FactKind::Axiom => false,
    }
}

/// The unknown sorts that unused definitions must leave alone.
pub(super) struct UnknownSorts {
    /// Those of the symbols that theorems mention.
    pub(super) of_theorems: Vec<SortVar>,
    /// Those of the symbols that any fact mentions.
    pub(super) of_facts: Vec<SortVar>,
}

impl UnknownSorts {
    pub(super) fn new(infer: &Infer<'_>, kept: &[usize]) -> Self {
        let facts = || kept.iter().map(|position| &infer.module.facts[*position]);
        let of_theorems = unknown_sorts(infer, facts().filter(|fact| is_theorem(fact)));
        Self { of_theorems, of_facts: unknown_sorts(infer, facts()) }
    }
}

fn unknown_sorts<'f>(infer: &Infer<'_>, facts: impl Iterator<Item = &'f Fact>) -> Vec<SortVar> {
    let symbols = Symbols::of(infer.module, facts.map(|fact| &fact.statement));
    let mut leaves = IndexSet::new();
    for id in &symbols.constants {
        let (args, result) = &infer.constants[id.index()];
        args.iter().chain([result]).for_each(|sort| infer.store.leaves(*sort, &mut leaves));
    }
    for id in &symbols.variables {
        infer.store.leaves(infer.variables[id.index()], &mut leaves);
    }
    leaves.into_iter().filter(|leaf| *infer.store.node(*leaf) == Node::Free).collect()
}

/// Whether a sort is built from Booleans only, and so is finite.
pub(super) fn is_boolean_sort(store: &Store, sort: SortVar) -> bool {
    scalar_parts(store, sort).iter().all(|part| *store.node(*part) == Node::Bool)
}

/// The parts of a sort that have no parts themselves, in the fields of records too.
fn scalar_parts(store: &Store, sort: SortVar) -> Vec<SortVar> {
    let mut pending = vec![sort];
    let mut seen = BTreeSet::new();
    let mut scalars = Vec::new();
    while let Some(part) = pending.pop() {
        if !seen.insert(part) {
            continue;
        }
        match store.node(part) {
            Node::Set(element) => pending.push(*element),
            Node::Function(from, to) => pending.extend([from, to]),
            Node::Tuple(parts) | Node::Literal(parts) => pending.extend(parts),
            Node::Record(class) => {
                pending.extend(
                    store.shapes(*class).iter().flat_map(|shape| &shape.fields).map(|(_, field)| field),
                );
            }
            Node::Link(_)
            | Node::Free
            | Node::Error
            | Node::Bool
            | Node::Int
            | Node::Str
            | Node::Uninterpreted(_)
            | Node::Union => scalars.push(part),
        }
    }
    scalars
}

/// The sorts of one symbol: with all facts, and with one fact in isolation.
type TwoSorts<'s> = [(&'s Store, SortVar); 2];

/// Whether the first sort of a symbol is finite at a position where the second is unknown.
fn is_narrower(sorts: TwoSorts<'_>) -> bool {
    let is_finite_for_unknown = |[(store, all), (isolated, alone)]: TwoSorts<'_>| {
        matches!(isolated.node(alone), Node::Free) && is_boolean_sort(store, all)
    };
    any_position(sorts, &is_finite_for_unknown, &mut BTreeSet::new())
}

/// Whether the first sort of a symbol is a tuple, of fixed length, at a position where the second is a
/// function.
fn fixes_length(sorts: TwoSorts<'_>) -> bool {
    let is_tuple_for_function = |[(store, all), (isolated, alone)]: TwoSorts<'_>| {
        matches!(
            (store.node(all), isolated.node(alone)),
            (Node::Tuple(_) | Node::Literal(_), Node::Function(..))
        )
    };
    any_position(sorts, &is_tuple_for_function, &mut BTreeSet::new())
}

/// Whether two sorts, or their parts at the same position, pass a test. The pairs that were `seen` are skipped, since
/// a record sort may be recursive.
fn any_position<'s>(
    sorts: TwoSorts<'s>,
    test: &dyn Fn(TwoSorts<'_>) -> bool,
    seen: &mut BTreeSet<[SortVar; 2]>,
) -> bool {
    let [(store, all), (isolated, alone)] = sorts;
    if !seen.insert([all, alone]) {
        return false;
    }
    let mut inner = |a: SortVar, b: SortVar| any_position([(store, a), (isolated, b)], test, seen);

    test(sorts)
        || match (store.node(all), isolated.node(alone)) {
            (Node::Set(a), Node::Set(b)) => inner(*a, *b),
            (Node::Function(a, b), Node::Function(c, d)) => inner(*a, *c) || inner(*b, *d),
            (Node::Record(a), Node::Record(b)) => {
                let fields =
                    |store: &'s Store, class| store.shapes(class).iter().flat_map(|shape| &shape.fields);
                fields(store, *a).any(|(name, a)| {
                    fields(isolated, *b).any(|(other, b)| other.text == name.text && inner(*a, *b))
                })
            }
            // A theorem that only selects components of a tuple infers a function for it.
            (Node::Tuple(parts) | Node::Literal(parts), Node::Function(_, range)) => {
                parts.iter().any(|part| inner(*part, *range))
            }
            (Node::Tuple(a) | Node::Literal(a), Node::Tuple(b) | Node::Literal(b)) => {
                a.iter().zip(b).any(|(a, b)| inner(*a, *b))
            }
            (_, _) => false,
        }
}

/// The types that the module states for its constants.
struct StatedTypes {
    /// The symbols that the assumptions type by total expressions.
    typed: Symbols,
    /// The constants that are conditionally typed.
    conditional: BTreeSet<ConstantId>,
    /// The constants that the premises of some theorem type.
    by_premises: BTreeSet<ConstantId>,
}

impl StatedTypes {
    fn new(infer: &Infer<'_>, kept: &[usize]) -> Self {
        let typed = typed_symbols(infer, kept, Sources::Total);
        let mut by_premises = BTreeSet::new();
        for fact in kept.iter().map(|position| &infer.module.facts[*position]).filter(|fact| is_theorem(fact))
        {
            let mut known = typed.clone();
            add_typed_by_premises(infer.module, &fact.statement, &mut known);
            by_premises.extend(known.constants.difference(&typed.constants));
        }
        Self { typed, conditional: conditionally_typed(infer, kept), by_premises }
    }
}

/// What the proof of a fact assumes of a constant: the sort that the fact gives it in isolation, unless the proof may
/// use the length of a tuple that another fact determines, or a theorem whose premise types the parts of the constant.
fn assumed_sort_formula(
    infer: &Infer<'_>,
    isolated: &Infer<'_>,
    stated: &StatedTypes,
    id: ConstantId,
) -> Option<String> {
    let all = infer.constants[id.index()].1;
    let alone = isolated.constants[id.index()].1;
    let has_typed_parts = stated.by_premises.contains(&id) && scalar_parts(&infer.store, all) != [all];
    let is_borrowed = has_typed_parts || fixes_length([(&infer.store, all), (&isolated.store, alone)]);
    let source = if is_borrowed { infer } else { isolated };
    let (args, result) = &source.constants[id.index()];
    constant_sort_formula(source, &infer.module.constants[id].name.text, args.len(), *result)
}

/// Whether a sort has a Boolean part.
pub(super) fn mentions_boolean(store: &Store, sort: SortVar) -> bool {
    scalar_parts(store, sort).iter().any(|part| *store.node(*part) == Node::Bool)
}

/// Infers sorts from only one theorem, the assumptions and the facts that its proof cites.
fn infer_in_isolation<'a>(infer: &Infer<'a>, kept: &[usize], theorem: usize) -> Option<Infer<'a>> {
    // In a module with the union sort, a theorem can observe the sort of a value that it only compares:
    // `c \in Int`.
    if infer.converted.is_some() {
        return None;
    }
    let module = infer.module;
    let cited: &[usize] = match &module.facts[theorem].proof {
        Proof::By(hints) => &hints.facts,
        Proof::None | Proof::Omitted(_) | Proof::Structured(_) => &[],
    };
    let counts = |at: &&usize| **at == theorem || !is_theorem(&module.facts[**at]) || cited.contains(at);
    let facts: Vec<&Fact> = kept.iter().filter(counts).map(|position| &module.facts[*position]).collect();
    let mut reached = vec![false; module.defs.len()];
    for fact in &facts {
        mark_mentioned(&fact.statement, &mut reached);
    }
    mark_dependencies(module, &mut reached);
    let mut infer = Infer::new(module, infer.is_partial);
    define_all(&mut infer, &reached);
    for fact in facts {
        infer.fact(&fact.statement);
    }
    infer.solve_constraints();
    // A theorem that is ambiguous in isolation keeps the sorts of the whole module.
    (infer.errors.is_empty() && !infer.has_conflicts()).then_some(infer)
}

/// What the inferred sorts assume beyond the module's text.
pub(super) struct AssumedSorts {
    /// The implicit assumptions, each with the theorems that depend on it.
    pub(super) assumptions: Vec<ImplicitAssumption>,
    /// An error for each finite sort that a theorem borrows from another.
    pub(super) errors: Vec<Diagnostic>,
    /// The names of the symbols that these errors are about.
    pub(super) borrowed: BTreeSet<String>,
}

/// Computes the implicit assumptions about sorts.
pub(super) fn implicit_assumptions(infer: &Infer<'_>, kept: &[usize]) -> AssumedSorts {
    let module = infer.module;
    let stated = StatedTypes::new(infer, kept);
    let StatedTypes { typed, conditional, .. } = &stated;
    // The well-definedness conditions trust no variable that lacks an implicit assumption, so any source will do.
    let typed_state = typed_symbols(infer, kept, Sources::Partial);
    let mut found: Vec<ImplicitAssumption> = Vec::new();
    let mut errors = Vec::new();
    let mut borrowed = BTreeSet::new();
    let is_theorem_at = |position: &usize| is_theorem(&module.facts[*position]);
    let n_theorems = kept.iter().filter(|position| is_theorem_at(position)).count();
    // Any proof may use any assumption.
    let assumptions = kept.iter().filter(|position| !is_theorem_at(position));
    let assumed =
        Symbols::of(module, assumptions.map(|position| &module.facts[*position].statement)).constants;
    for (index, theorem) in kept.iter().copied().enumerate().filter(|(_, position)| is_theorem_at(position)) {
        let fact = &module.facts[theorem];
        let Symbols { constants: mentioned, variables, .. } = Symbols::of(module, [&fact.statement]);
        let constant_formula = |infer: &Infer<'_>, id: ConstantId| {
            let (args, result) = &infer.constants[id.index()];
            constant_sort_formula(infer, &module.constants[id].name.text, args.len(), *result)
        };
        let variable_formula = |infer: &Infer<'_>, id: VariableId| {
            sort_formula(infer, &module.variables[id].text, infer.variables[id.index()])
        };
        let mut known = typed.clone();
        add_typed_by_premises(module, &fact.statement, &mut known);
        let is_untyped = |id: &ConstantId| {
            !known.constants.contains(id)
                && !conditional.contains(id)
                && constant_formula(infer, *id).is_some()
        };
        let mut untyped: Vec<ConstantId> = mentioned.iter().copied().filter(is_untyped).collect();
        remove_implied(infer, &known, &mut untyped);
        // In a temporal theorem, the specification determines the values of the variables.
        let is_lemma = fact.statement.level < Level::Temporal;
        let mut known = typed_state.clone();
        add_typed_by_premises(module, &fact.statement, &mut known);
        let is_untyped = |id: &VariableId| {
            is_lemma && !known.variables.contains(id) && variable_formula(infer, *id).is_some()
        };
        let of_state: Vec<VariableId> = variables.iter().copied().filter(is_untyped).collect();
        let has_boolean = |id: &&ConstantId| mentions_boolean(&infer.store, infer.constants[id.index()].1);
        let boolean_constants: Vec<ConstantId> =
            mentioned.union(&assumed).filter(has_boolean).copied().collect();
        if untyped.is_empty() && of_state.is_empty() && boolean_constants.is_empty() {
            continue;
        }
        let isolated = if n_theorems > 1 { infer_in_isolation(infer, kept, theorem) } else { None };
        let isolated = isolated.as_ref().unwrap_or(infer);
        let constants = boolean_constants.iter().map(|id| {
            let sorts = (infer.constants[id.index()].1, isolated.constants[id.index()].1);
            let help = constant_formula(infer, *id).map(|stated| format!("write `ASSUME {stated}`"));
            (&module.constants[*id].name.text, sorts, help, "an assumption")
        });
        let variables = of_state.iter().map(|id| {
            let sorts = (infer.variables[id.index()], isolated.variables[id.index()]);
            let help = variable_formula(infer, *id).map(|stated| format!("add the premise `{stated}`"));
            (&module.variables[*id].text, sorts, help, "a premise")
        });
        for (name, (all, alone), help, remedy) in constants.chain(variables) {
            if is_narrower([(&infer.store, all), (&isolated.store, alone)]) {
                borrowed.insert(name.clone());
                let message = format!("`{}` does not state that `{name}` is Boolean-valued", fact.name);
                let help = help.unwrap_or_else(|| format!("write {remedy} that states the type of `{name}`"));
                let error =
                    Diagnostic::error(Code("borrowed-sort"), message, fact.span, "this theorem mentions it");
                errors
                    .push(error.because(infer.store.origin(all), "inferred from another theorem").help(help));
            }
        }
        let of_constants = untyped.iter().map(|id| {
            let formula = assumed_sort_formula(infer, isolated, &stated, *id);
            (&module.constants[*id].name.text, ImplicitAssumptionKind::Constant, formula)
        });
        let of_state = of_state.iter().map(|id| {
            (&module.variables[*id].text, ImplicitAssumptionKind::Variable, variable_formula(isolated, *id))
        });
        for (name, about, statement) in of_constants.chain(of_state) {
            let Some(statement) = statement else { continue };
            let is_same =
                |known: &&mut ImplicitAssumption| known.name == *name && known.statement == statement;
            if let Some(known) = found.iter_mut().find(is_same) {
                known.theorems.push(index);
            } else {
                let name = name.clone();
                found.push(ImplicitAssumption { name, about, statement, theorems: vec![index] });
            }
        }
    }
    indirect::add_sort_assumptions(infer, kept, &stated, &mut found);
    errors.extend(found.iter().filter_map(|assumption| recursive_sort_error(infer, assumption)));
    AssumedSorts { assumptions: found, errors, borrowed }
}

/// The error that no formula can state all that is assumed of a symbol.
fn recursive_sort_error(infer: &Infer<'_>, assumption: &ImplicitAssumption) -> Option<Diagnostic> {
    let module = infer.module;
    let constants =
        module.constants.iter().zip(&infer.constants).map(|(constant, (_, sort))| (&constant.name, sort));
    let mut symbols = constants.chain(module.variables.iter().zip(&infer.variables));
    let (name, _) =
        symbols.find(|(name, sort)| name.text == assumption.name && is_stated_in_part(infer, **sort))?;

    let message = format!(
        "the records of `{}` contain records of their own sort, and nothing states their type",
        name.text
    );
    let error =
        Diagnostic::error(Code("infinite-sort"), message, name.span, "no assumption can be added for it");
    Some(error.help("state the set that it belongs to, in an `ASSUME` or a premise"))
}

/// The record sorts in untyped constants, whose records may have fields that the module does not mention.
pub(super) fn open_records(infer: &Infer<'_>, kept: &[usize]) -> BTreeSet<ClassId> {
    let typed = typed_symbols(infer, kept, Sources::Partial);
    let mut leaves = IndexSet::new();
    for (id, _) in infer.module.constants.iter_enumerated().filter(|(id, _)| !typed.constants.contains(id)) {
        infer.store.leaves(infer.constants[id.index()].1, &mut leaves);
    }
    let class = |leaf: &SortVar| match infer.store.node(*leaf) {
        Node::Record(class) => Some(*class),
        Node::Link(_)
        | Node::Free
        | Node::Error
        | Node::Bool
        | Node::Int
        | Node::Str
        | Node::Uninterpreted(_)
        | Node::Union
        | Node::Set(_)
        | Node::Function(..)
        | Node::Tuple(_)
        | Node::Literal(_) => None,
    };
    leaves.iter().filter_map(class).collect()
}
