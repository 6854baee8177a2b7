//! Lowering: encodes an obligation as a verification condition (VC) in many-sorted first-order logic.
//!
//! The encoding is sound because every many-sorted model of the module's formulas yields a model of the VC.
//! So if the VC is unsatisfiable, the module's formulas are contradictory.
//! - A sort becomes one or more SMT sorts. Tuples and records of a single shape are flattened into their
//!   components. Sets, functions and records of several shapes are *elements*: first-class values of
//!   uninterpreted sorts, accessed through membership, application and field symbols. In a model of the
//!   module these sorts contain all sets (functions, records), so a symbol may be introduced for any set that
//!   a formula describes.
//! - A set-valued state variable or constant becomes a predicate. A function-valued one becomes a function
//!   symbol, with a predicate for its domain. The next state uses separate symbols.
//! - A set, record, function or `CHOOSE` expression (a *description*) in a position that needs an element is
//!   replaced by a fresh symbol (its *name*), with its defining property as an axiom. The symbol is applied
//!   to the fields of a record, or to the variables and values in any other description, so equal parts give
//!   equal values by congruence. A description without an axiom is an arbitrary value.
//! - Extensionality (sets with equal members, and records with equal domains and fields, are equal) is stated
//!   only where an equality must be proved, and where two elements are arguments of the same symbol. For an
//!   assumed equality, congruence suffices.
//! - `CHOOSE x \in S : P` satisfies `P` only if some element does.
//!
//! Quantifiers get their triggers in [`clauses`](self).
//!
//! A *stage* is one solver call, with some of the hypotheses and a budget. A *tier* is the relevance rank of
//! a hypothesis; a stage asserts all tiers up to its own. A *shape* is one of the sets of fields that the
//! records of a sort may have. An *opaque* operator is not unfolded, but stays a symbol for the solver.

mod clauses;
mod extensionality;
mod focus;
mod levels;
mod ranking;
mod roles;
mod subterms;
mod templates;
mod terms;
mod triggers;
mod witnesses;

use lang::sort::Sort;
use lang::typed::{BuiltinSet, Expr, Form};

use crate::decompose::tier::REMOTE;
use crate::expr;
use crate::obligation::{Effort, Obligation, ObligationKind};
use crate::program::Program;
use crate::stack::with_large_stack;
use crate::vc::{LabeledHypothesis, Origin, Stage, Term, Vc};
use clauses::Labeled;
pub use focus::focus;
pub use subterms::n_terms;
pub(crate) use templates::Templates;
use terms::{Bodies, Lowering, Polarity, declared};
pub use triggers::makes_witnesses;

/// Budgets of the stages, in Z3 resource units.
pub mod budget {
    /// The first stage: only the hypotheses of the lowest tier.
    pub const NEAR: u32 = 100_000;
    /// An intermediate stage: more hypotheses, but not all.
    pub const MORE: u32 = 1_000_000;
    /// All hypotheses.
    pub const ALL: u32 = 4_000_000;
    /// All hypotheses, in the attempt that precedes the fallback strategies.
    pub const USUAL: u32 = 1_500_000;
    /// The hypotheses that are close to the goal: they mention only its symbols (see `ranking.rs`).
    pub const CLOSE: u32 = 100_000;
    /// All hypotheses, when another way to prove the same goal remains.
    pub const TENTATIVE: u32 = 1_000_000;
    /// All hypotheses, when the obligation is one of several guesses.
    pub const GUESS: u32 = 200_000;
    /// All hypotheses, with model-based instantiation of quantifiers.
    pub const MODELS: u32 = 500_000;
    /// A vacuity check, which is best-effort.
    pub const VACUITY: u32 = 200_000;
}

/// The tier of the axioms about all sets and functions. They rarely matter, so they come last.
pub const EXTRA: u8 = 9;

/// The label of the negated goal.
pub const GOAL: &str = "goal";

/// Lowers an obligation to a VC that has its hypotheses, and its negated goal as the hypothesis [`GOAL`]. If
/// that would be too large, or the work is canceled, the VC has no stages.
pub fn lower(program: &Program, obligation: &Obligation) -> Vc {
    with_large_stack(|| {
        program.with_temporary_locals(|| condition(program, &ranking::prepare(program, obligation)))
    })
}

fn condition(program: &Program, obligation: &Obligation) -> Vc {
    let premises = obligation.hypotheses.iter().filter(|it| it.belongs_to_goal());
    let premises: Vec<&Expr> = premises.map(|it| &it.formula).collect();
    let goal = witnesses::add_guessed_witnesses(program, &premises, &obligation.goal);
    let mut declared = Vec::new();
    for formula in premises.iter().copied().chain([&goal]) {
        declared::declared(formula, &mut declared);
    }
    let has_opaque_existential = witnesses::existential_definition(program, &obligation.goal).is_some();
    let prepared = PreparedObligation { obligation, goal, has_opaque_existential, declared };
    let (mut lowering, mut labelled) = lower_formulas(program, &prepared, Bodies::new());
    let repeated = lowering.bodies();
    if !repeated.is_empty() {
        (lowering, labelled) = lower_formulas(program, &prepared, repeated);
    }
    if program.budget().is_stopped() {
        return Vc::default();
    }

    let mut vc = lowering.vc;
    let Some((hypotheses, templates)) = clauses::clausify(&mut vc, labelled, instance_tier(&obligation.kind))
    else {
        return Vc::default();
    };
    vc.hypotheses = hypotheses;
    for (identity, template) in templates {
        program.templates.insert(identity, template);
    }
    extensionality::add_extensionality_axioms(&mut vc);
    ranking::rank(&mut vc);
    vc.stages = stages(obligation, &vc.hypotheses);
    vc
}

/// An obligation prepared for lowering.
struct PreparedObligation<'o> {
    obligation: &'o Obligation,
    /// Its goal, extended with candidate witnesses.
    goal: Expr,
    /// Whether the goal is an opaque operator whose definition is an existential that needs a witness.
    has_opaque_existential: bool,
    /// The set-valued and function-valued variables and constants that the goal and the premises mention.
    declared: Vec<Expr>,
}

/// Lowers the negated goal and the hypotheses. A description whose body is in `repeated` is named by a
/// function of its parts (see `terms/instances.rs`).
fn lower_formulas<'p>(
    program: &'p Program,
    prepared: &PreparedObligation<'_>,
    repeated: Bodies,
) -> (Lowering<'p>, Vec<Labeled>) {
    let PreparedObligation { obligation, goal, has_opaque_existential, declared } = prepared;
    let mut lowering = Lowering::new(program, obligation, repeated);
    let mut labelled: Vec<Labeled> = Vec::new();
    lowering.read_sums(obligation);
    lowering.is_in_goal = true;
    let negated = lowering.formula(goal, Polarity::Refuted);
    lowering.is_in_goal = false;
    labelled.push(Labeled { origin: Origin::Goal, ..Labeled::axiom(GOAL, 0, Term::Not(Box::new(negated))) });
    lowering.flush(0, &mut labelled);
    let mut last_tier = 0;
    for (origin, label, tier, hypothesis) in levels::hypotheses_with_unfolding(program, obligation) {
        if program.budget().is_stopped() {
            break;
        }
        if tier > last_tier {
            lowering.state_sizes(last_tier, &mut labelled);
            last_tier = tier;
        }
        // Unfold such operators in the hypotheses too: their witnesses may serve for the goal.
        let opened = if *has_opaque_existential {
            witnesses::existential_definition(program, &hypothesis)
        } else {
            None
        };
        let hypothesis = match opened {
            Some(opened) => expr::and([hypothesis, opened], obligation.goal.span),
            None => hypothesis,
        };
        lowering.enter_hypothesis(&label);
        let stated = lowering.hypothesis(&label, &hypothesis);
        labelled.push(Labeled { label, tier, origin, stated });
        lowering.flush(tier, &mut labelled);
    }
    lowering.state_bounds(obligation, &mut labelled);
    lowering.state_indices(obligation, &mut labelled);
    lowering.state_sizes(last_tier, &mut labelled);
    let n_stated = labelled.len();
    lowering.state_majorities(last_tier.max(REMOTE), true, &mut labelled);
    if labelled.len() > n_stated {
        lowering.state_sizes(last_tier.max(REMOTE), &mut labelled);
    }
    lowering.state_remainders(&mut labelled);
    lowering.name_declared(declared);
    lowering.flush(EXTRA, &mut labelled);
    if let Some(distinct) = lowering.strings_differ() {
        labelled.push(Labeled::axiom("background:strings", 0, distinct));
    }
    (lowering, labelled)
}

/// Whether an obligation contains an expression of the given form.
fn contains_form(obligation: &Obligation, form: Form) -> bool {
    let formulas = obligation.hypotheses.iter().map(|hypothesis| &hypothesis.formula);
    formulas.chain([&obligation.goal]).any(|formula| formula.has(form))
}

/// Whether the VC of an obligation captures all relevant properties of its terms, so that a model of it is
/// meaningful. It does not for cardinalities and lengths, which are only partly axiomatized, nor for
/// applications of function constructors, for which it omits that equal functions also agree outside their
/// domain. A quantifier over numbers may have no trigger, and is then replaced by some of its instances.
pub fn is_complete_encoding(obligation: &Obligation) -> bool {
    use lang::typed::ExprKind as K;
    let formulas = obligation.hypotheses.iter().map(|hypothesis| &hypothesis.formula);
    let is_set_of_numbers = |domain: &Expr| match &domain.kind {
        K::Range(..) | K::Builtin(BuiltinSet::Nat | BuiltinSet::Int) => true,
        K::SetEnum(items) => items.iter().any(|item| item.sort == Sort::Int),
        _ => false,
    };
    let is_partial = |node: &Expr| match &node.kind {
        K::IsFinite(_) | K::Cardinality(_) => true,
        K::Index(function, _) => matches!(function.kind, K::Function(..) | K::Except(..) | K::Sequence(_)),
        K::Quantifier(_, binders, _) => binders.iter().flat_map(|it| &it.domain).any(is_set_of_numbers),
        _ => false,
    };
    !contains_form(obligation, Form::Length)
        && !formulas.chain([&obligation.goal]).any(|formula| expr::any(formula, &mut { is_partial }))
}

/// The tier of ground instances at integers. In an obligation about a step they come last, since the step's
/// own terms usually suffice; in other obligations there are few other terms to start from.
fn instance_tier(kind: &ObligationKind) -> u8 {
    match kind {
        ObligationKind::Initiation
        | ObligationKind::Consecution { .. }
        | ObligationKind::Simulation { .. }
        | ObligationKind::Continuity { .. } => 3,
        ObligationKind::Implication
        | ObligationKind::Induction
        | ObligationKind::Termination { .. }
        | ObligationKind::Postcondition { .. }
        | ObligationKind::Vacuity => 1,
    }
}

fn stages(obligation: &Obligation, hypotheses: &[LabeledHypothesis]) -> Vec<Stage> {
    let stage = |tier, rlimit, mbqi| Stage { tier, rlimit, mbqi, is_close: false, depth: None };
    if obligation.kind == ObligationKind::Vacuity {
        let mut stages = vec![stage(u8::MAX, budget::VACUITY, false)];
        // Universally quantified assumptions may contain no ground terms for E-matching to start from.
        if obligation.hypotheses.iter().all(|hypothesis| !hypothesis.sources.is_empty()) {
            stages.push(stage(u8::MAX, budget::VACUITY, true));
        }
        return stages;
    }
    let mut tiers: Vec<u8> = hypotheses.iter().map(|hypothesis| hypothesis.tier).collect();
    tiers.sort_unstable();
    tiers.dedup();
    if let (Effort::Guess, [.., before, EXTRA]) = (obligation.effort, tiers.as_slice()) {
        // A guessed proof gets no additional stage for the `EXTRA` tier: merge it with the one before.
        let before = *before;
        tiers.retain(|tier| *tier != before);
    }
    let last = tiers.last().copied().unwrap_or(0);
    let full = match obligation.effort {
        Effort::Guess => budget::GUESS,
        Effort::Tentative | Effort::Likely => budget::TENTATIVE,
        Effort::Decisive => budget::ALL,
    };
    let has_extra = last == EXTRA;
    let budget_of = |position: usize| match position {
        _ if position + 1 == tiers.len() => full,
        _ if has_extra && position + 2 == tiers.len() => budget::USUAL.min(full),
        0 => budget::NEAR.min(full),
        _ => budget::MORE.min(full),
    };
    let mut stages: Vec<Stage> =
        tiers.iter().enumerate().map(|(position, tier)| stage(*tier, budget_of(position), false)).collect();
    if obligation.effort >= Effort::Likely {
        if hypotheses.iter().any(|hypothesis| !hypothesis.is_close()) {
            // Most provable goals are proved by now; otherwise irrelevant hypotheses may be in the way.
            let all = stages.len() - 1;
            let usual = (!has_extra).then(|| stage(last, budget::USUAL, false));
            let close = |mbqi| Stage { is_close: true, ..stage(last, budget::CLOSE, mbqi) };
            stages.splice(all..all, usual.into_iter().chain([close(false), close(true)]));
        }
        stages.push(stage(last, budget::MODELS, true));
    }
    stages
}

/// The label of a hypothesis of the VC as reports show it, without the suffixes of its versions. Dependencies come
/// from [`Vc::used_hypotheses`].
pub fn hypothesis_of(label: &str) -> &str {
    let label = label.trim_end_matches('#');
    let label = label.trim_suffix(clauses::INTEGERS);
    label.trim_suffix(levels::TWINS[0])
}

/// Whether the expression denotes an element directly: a bound variable, a field, an application.
fn is_element(expr: &Expr) -> bool {
    use lang::typed::ExprKind as K;
    match &expr.kind {
        K::Local(_)
        | K::Field(..)
        | K::Component(..)
        | K::Apply(..)
        | K::Choose(..)
        | K::ConstantApply(..) => true,
        K::Index(function, _) => !matches!(function.kind, K::Function(..) | K::Except(..)),
        K::If(_, then, otherwise) => is_element(then) && is_element(otherwise),
        _ => false,
    }
}
