//! The context that all obligations of one branch of an action share, and the generation of obligations in
//! it.
//!
//! The hypotheses of a step are the invariants in the pre-state, the guards of the branch, earlier facts,
//! continuity lemmas, and formulas that are already established for the post-state. A proof that uses one of
//! the last two depends on its obligations.
//!
//! A *continuity lemma* states that a predicate that is true before the step is true after it. It is
//! generated for opaque operators, which are not unfolded but stay symbols for the solver.
//!
//! A *branch* is one disjunct of an action, as guards and next values. A *leaf* is one conjunct of a formula,
//! with its enclosing universal quantifiers and premises. An obligation is *closed* if it is proved without
//! the solver. A *trail* is the recorded derivation of an obligation, and a *move* is one step of it. A
//! *recheck* is an extra obligation that validates how a formula was split.

use std::cell::RefCell;
use std::collections::{BTreeMap, BTreeSet};
use std::sync::Arc;

use lang::source::Span;
use lang::typed::alpha::is_alpha_equivalent;
use lang::typed::{Binder, Expr, ExprKind, OperatorId, Quantifier, Time};

use super::facts::{AvailableFacts, FactLibrary, definitions};
use super::goal::{Case, CloseReason, Leaf, conjunct_keys, skolemize, split_into_cases};
use super::large_updates;
use super::recheck::{CaseStatements, SplitFormula};
use super::recursion::continuity::continuity_by_induction;
use super::tree_builder::{DraftObligation, TreeBuilder};
use crate::action::{Branch, NextValue, Step};
use crate::expr;
use crate::obligation::{
    Closed, ClosingMethod, ContinuityLemma, Effort, Goal, Hypothesis, NodeId, ObligationIdx, ObligationKind,
    OriginalFormula, Role, Source,
};
use crate::program::Program;
use crate::rewrite::{Known, rewrite, typing};
use crate::trail::{Move, Rule};

/// Tiers of hypotheses, by decreasing relevance. The solver is first given the lowest tiers only.
pub(crate) mod tier {
    /// The premises of the obligation, the same conjunct in the pre-state, continuity lemmas, and the
    /// definitions of the operators in the goal.
    pub(crate) const NEAR: u8 = 0;
    /// Facts and definitions. In a step, also the invariants in the pre-state.
    pub(crate) const FACTS: u8 = 1;
    /// In an implication, the invariants. In a consecution step, the invariants in the post-state.
    pub(crate) const ALL: u8 = 2;
    /// The definitions of operators that only facts mention, which are rarely useful.
    pub(crate) const REMOTE: u8 = 3;
}

/// Builds the rewriting context of a branch from its guards and from the typing conjuncts of the invariants,
/// which state the domains of functions.
///
/// Returns that context, the guards as hypotheses, and the labels of the typing conjuncts.
pub(super) fn branch_context(
    program: &Program,
    branch: &Branch,
    invariants: &[Hypothesis],
) -> (Known, Vec<Hypothesis>, Vec<String>) {
    let mut known = Known::default();
    let (labels, parts): (Vec<&String>, Vec<Expr>) = invariants
        .iter()
        .flat_map(|invariant| {
            expr::conjuncts(&invariant.formula).into_iter().map(move |part| (&invariant.label, part))
        })
        .unzip();
    let of_typing = typing(&parts);
    let mut typing = Vec::new();
    for ((label, part), _) in
        labels.into_iter().zip(&parts).zip(of_typing).filter(|(_, is_typing)| *is_typing)
    {
        known.assume(part);
        typing.push(label.clone());
    }
    let mut guards = Vec::new();
    for guard in &branch.guards {
        let forward = Step::new(program, branch, &known).substitute_next(guard);
        let rewritten = rewrite(program, &known, &forward);
        known.assume(&forward);
        known.assume(&rewritten);
        for formula in skolemize(program, &rewritten) {
            let label = format!("guard.{}", guards.len() + 1);
            guards.push(Hypothesis::guard(label, formula));
        }
    }
    (known, guards, typing)
}

/// The hypotheses that all branches of a theorem share.
pub(super) struct SharedHypotheses {
    /// The hypotheses about the pre-state.
    pub(super) pre_state: Vec<Hypothesis>,
    /// The pre-state hypotheses that are established invariants, and so also hold in the post-state. This
    /// never includes the invariant that is being proved, even if it has the same label.
    pub(super) established: Vec<Hypothesis>,
    /// The pre-state hypotheses in source form, for the counterexample search.
    pub(super) before: Arc<[Expr]>,
    /// The pre-state hypotheses in source form by label, for rechecks. May be empty if none are requested.
    pub(super) written: BTreeMap<String, Expr>,
    /// The facts about constants.
    pub(super) constants: Vec<Hypothesis>,
}

/// The context that all obligations of one branch share.
pub(super) struct StepContext<'a> {
    pub(super) step: &'a Step<'a>,
    pub(super) guards: Vec<Hypothesis>,
    /// Additional premises that are not guards of the branch, in source form, with their labels.
    pub(super) premises: Vec<(String, Expr)>,
    pub(super) shared: &'a SharedHypotheses,
    pub(super) facts: Vec<Hypothesis>,
    /// The hypotheses about the post-state.
    next: Vec<Hypothesis>,
    /// The labels of the typing conjuncts, which rewriting may use in every obligation.
    typing: Vec<String>,
    node: NodeId,
    /// The branch of the action; `None` for the initial predicate.
    action_branch: Option<Arc<Branch>>,
    /// The continuity lemmas; `None` while the obligations of one are added, so that none depends on itself.
    continuity: RefCell<BTreeMap<(OperatorId, bool), Option<Hypothesis>>>,
}

/// A formula to be proved in a step, before it is split into obligations.
pub(super) struct StepGoal<'a> {
    /// The name of the formula below its parent node.
    pub(super) name: &'a str,
    /// The formula in source form.
    pub(super) raw: &'a Expr,
    /// The state in which it must hold. An action formula has `Time::Now`.
    pub(super) time: Time,
    /// The formula with the next values substituted, not rewritten.
    pub(super) forward: Expr,
    /// The same formula in the pre-state, if it is the hypothesis labeled `name`.
    pub(super) now: Option<&'a Expr>,
    pub(super) kind: &'a ObligationKind,
    pub(super) claim: Arc<OriginalFormula>,
    pub(super) span: Span,
    /// The derivation of `forward` from `raw`; empty unless trails are requested.
    pub(super) trail: Vec<Move>,
}

impl<'a> StepContext<'a> {
    /// Creates the context of a branch of an action, whose obligations go below `node`.
    pub(super) fn for_action(
        shared: &'a SharedHypotheses,
        step: &'a Step<'a>,
        guards: Vec<Hypothesis>,
        typing: Vec<String>,
        facts: Vec<Hypothesis>,
        node: NodeId,
    ) -> Self {
        Self {
            step,
            guards,
            premises: Vec::new(),
            shared,
            facts,
            next: Vec::new(),
            typing,
            node,
            action_branch: Some(Arc::new(step.branch.clone())),
            continuity: RefCell::default(),
        }
    }

    /// Creates the context of a branch of the initial predicate, which is treated as a step without a
    /// pre-state.
    pub(super) fn initial(
        shared: &'a SharedHypotheses,
        step: &'a Step<'a>,
        guards: Vec<Hypothesis>,
        typing: Vec<String>,
        node: NodeId,
    ) -> Self {
        Self { action_branch: None, ..Self::for_action(shared, step, guards, typing, Vec::new(), node) }
    }

    /// Creates a context like this one for a step with different guards, and without facts.
    pub(super) fn with_step<'s>(
        &self,
        step: &'s Step<'s>,
        guards: Vec<Hypothesis>,
        typing: Vec<String>,
    ) -> StepContext<'s>
    where
        'a: 's,
    {
        let taken = self.action_branch.clone();
        StepContext {
            action_branch: taken,
            ..StepContext::for_action(self.shared, step, guards, typing, Vec::new(), self.node)
        }
    }

    /// Whether there is a pre-state, which is false for the initial predicate.
    fn has_pre_state(&self) -> bool {
        self.action_branch.is_some()
    }

    /// Adds the established invariants as post-state hypotheses, and returns the conjuncts available there.
    /// Those in the first tier stay in it.
    pub(super) fn add_invariants_after(&mut self, tier: u8) -> AvailableFacts {
        let mut available_next = AvailableFacts::new();
        for known in &self.shared.established {
            for key in conjunct_keys(&known.formula) {
                available_next.insert(key, known.sources.clone());
            }
            let tier = if known.tier == tier::NEAR { tier::NEAR } else { tier };
            self.add_next(&known.label, &known.formula, &known.sources, tier);
        }
        available_next
    }

    /// Adds post-state hypotheses for the facts whose premises are available there, except those in `used`.
    pub(super) fn add_facts_after(
        &mut self,
        library: &FactLibrary,
        available: &mut AvailableFacts,
        used: &mut BTreeSet<usize>,
    ) {
        self.next.extend(library.next_state_facts(self.step, available, used, tier::FACTS));
    }

    /// Adds a conjunct as a post-state hypothesis, unless it is trivial there or unchanged by the step.
    pub(super) fn add_next(&mut self, label: &str, formula: &Expr, sources: &[Source], tier: u8) {
        let program = self.step.program;
        let forward = self.step.substitute_next(&expr::prime(program, formula));
        let after = rewrite(program, self.step.known, &forward);
        if expr::is_bool(&after, true) || is_alpha_equivalent(&after, formula) {
            return;
        }
        self.next.push(Hypothesis {
            role: Role::Known,
            label: format!("{label}'"),
            formula: after,
            sources: sources.to_vec(),
            tier,
        });
    }

    pub(super) fn all_hypotheses(&self) -> Vec<Hypothesis> {
        let groups = [&self.guards, &self.shared.constants, &self.shared.pre_state, &self.facts];
        groups.into_iter().flatten().cloned().collect()
    }

    /// Adds the obligations that one conjunct of an invariant holds in the post-state.
    pub(super) fn add_conjunct(
        &self,
        out: &mut TreeBuilder,
        node: NodeId,
        leaf: &Leaf,
        kind: &ObligationKind,
    ) -> Vec<ObligationIdx> {
        let primed = expr::prime(self.step.program, &leaf.formula);
        let preserved_by = self
            .has_pre_state()
            .then(|| large_updates::prove_preserved(self.step, self.shared, leaf))
            .flatten();
        let forward =
            if preserved_by.is_some() { primed.clone() } else { self.step.substitute_next(&primed) };
        let stated = StepGoal {
            trail: self.trail_of(leaf, &primed, &forward),
            name: &leaf.name,
            raw: &leaf.raw,
            time: Time::Next,
            forward,
            now: self.has_pre_state().then_some(&leaf.formula),
            kind,
            claim: Arc::new(OriginalFormula {
                before: self.shared.before.clone(),
                branch: self.action_branch.clone(),
                goal: Goal::State(leaf.raw.clone()),
            }),
            span: leaf.span,
        };
        let mut read = BTreeSet::new();
        expr::reads(self.step.program, &leaf.formula, Time::Now, &mut read);
        if self.has_pre_state() && read.iter().all(|variable| self.step.branch.keeps(*variable)) {
            let kept = Move::new(Rule::Frame, &primed, &leaf.formula, &[]);
            let by = Closed { means: ClosingMethod::Frame, used: vec![leaf.name.clone()] };
            return self.add_closed_conjunct(out, node, &stated, by, &leaf.trail, kept);
        }
        if let Some(labels) = preserved_by {
            let holds = expr::bool(true, leaf.span);
            let kept = Move::new(Rule::Cases, &primed, &holds, self.step.known.formulas());
            let used = self.typing.iter().cloned().chain(labels).collect();
            let by = Closed { means: ClosingMethod::Rewriting, used };
            return self.add_closed_conjunct(out, node, &stated, by, &stated.trail, kept);
        }
        self.add_cases(out, node, &stated)
    }

    /// Adds the single obligation of a conjunct that is closed without splitting. `by` has the labels of
    /// the hypotheses that close it, and `last` is the final move of its trail.
    fn add_closed_conjunct(
        &self,
        out: &mut TreeBuilder,
        node: NodeId,
        stated: &StepGoal<'_>,
        by: Closed,
        trail: &[Move],
        last: Move,
    ) -> Vec<ObligationIdx> {
        let pre_state = self.shared.pre_state.iter();
        let hypotheses =
            pre_state.filter(|hypothesis| by.used.contains(&hypothesis.label)).cloned().collect();
        let left = last.after.clone();
        let draft = self.draft(stated, hypotheses, left.clone(), Some(by));
        let closed = out.add_obligation(node, stated.name, "conjunct", draft);
        out.record_trail(self.step.program, closed, stated.raw, [trail, &[last]]);
        self.record_recheck(out, node, stated, vec![(closed, left)]);
        vec![closed]
    }

    /// Splits a formula into cases, and adds one obligation for each.
    pub(super) fn add_cases(
        &self,
        out: &mut TreeBuilder,
        node: NodeId,
        stated: &StepGoal<'_>,
    ) -> Vec<ObligationIdx> {
        let found = split_into_cases(self.step.program, self.step.known, stated.now, &stated.forward);
        let mut added: CaseStatements = Vec::new();
        if found.is_empty() {
            let closed = Closed { means: ClosingMethod::Rewriting, used: Vec::new() };
            let goal = expr::bool(true, stated.span);
            let draft = self.draft(stated, Vec::new(), goal.clone(), Some(closed));
            let closed = out.add_obligation(node, stated.name, "conjunct", draft);
            let nothing = [Move::new(Rule::Form, &stated.forward, &goal, self.step.known.formulas())];
            out.record_trail(self.step.program, closed, stated.raw, [&stated.trail, &nothing]);
            added.push((closed, goal));
        }
        for case in found {
            let segments: Vec<&str> =
                std::iter::once(stated.name).chain(case.segments.iter().map(String::as_str)).collect();
            let closed = self.closed_by_rewriting(&case, stated.name);
            // A simulation step need not preserve any predicate, so its continuity lemmas get a small budget.
            let effort = match stated.kind {
                ObligationKind::Simulation { .. } => Effort::Guess,
                _ => Effort::Decisive,
            };
            let same = stated.now.map(|_| stated.name);
            let hypotheses = self.hypotheses(out, &case, same, &self.guards, effort);
            let statement = case.statement();
            let draft = self.draft(stated, hypotheses, case.goal, closed);
            let obligation = out.add_obligation(node, &segments.join("."), "case", draft);
            out.record_trail(self.step.program, obligation, stated.raw, [&stated.trail, &case.trail]);
            added.push((obligation, statement));
        }
        let obligations = added.iter().map(|(case, _)| *case).collect();
        self.record_recheck(out, node, stated, added);
        obligations
    }

    /// Returns the trail from a conjunct to its primed form with next values substituted, if trails are
    /// requested.
    pub(super) fn trail_of(&self, leaf: &Leaf, primed: &Expr, forward: &Expr) -> Vec<Move> {
        if !self.step.program.has_trails() {
            return Vec::new();
        }
        let mut trail = leaf.trail.clone();
        trail.push(Move::new(Rule::Primed, &leaf.formula, primed, &[]));
        trail.extend(self.step.substitution_move(primed, forward));
        trail
    }

    fn draft(
        &self,
        stated: &StepGoal<'_>,
        hypotheses: Vec<Hypothesis>,
        goal: Expr,
        closed: Option<Closed>,
    ) -> DraftObligation {
        DraftObligation {
            kind: stated.kind.clone(),
            hypotheses,
            goal,
            dependencies: self.typing_dependencies(),
            closed,
            span: stated.span,
            action: self.has_pre_state().then_some(self.step.branch.span),
            original: Some(stated.claim.clone()),
        }
    }

    /// Records a formula for rechecking: its source form must follow from its cases, the same formula in the
    /// pre-state, and the typing conjuncts.
    fn record_recheck(
        &self,
        out: &mut TreeBuilder,
        node: NodeId,
        stated: &StepGoal<'_>,
        cases: CaseStatements,
    ) {
        out.record_split(|| SplitFormula {
            node,
            name: stated.name.to_owned(),
            kind: stated.kind.clone(),
            goal: stated.raw.clone(),
            time: stated.time,
            branch: Some((self.node, self.step.branch.clone())),
            templates: self.step.templates(),
            before: self.source_hypotheses(stated.now.map(|_| stated.name)),
            cases,
            span: stated.span,
        });
    }

    /// Returns the pre-state hypotheses in source form, in two groups: those that decomposition may have used
    /// (the premises, the typing conjuncts and the conjunct labeled `same`), and the rest.
    fn source_hypotheses(&self, same: Option<&str>) -> [Vec<(String, Expr)>; 2] {
        let is_used = |(label, _): &(String, Expr)| same == Some(label) || self.typing.contains(label);
        let (used, rest): (Vec<_>, Vec<_>) = self.shared.written.clone().into_iter().partition(is_used);
        [self.premises.iter().cloned().chain(used).collect(), rest]
    }

    /// Returns the dependencies of the typing conjuncts that rewriting uses.
    fn typing_dependencies(&self) -> Vec<Source> {
        let all = self.shared.pre_state.iter().chain(&self.shared.constants);
        let typing = all.filter(|hypothesis| self.typing.contains(&hypothesis.label));
        let sources: BTreeSet<&Source> = typing.flat_map(|hypothesis| &hypothesis.sources).collect();
        sources.into_iter().cloned().collect()
    }

    fn closed_by_rewriting(&self, case: &Case, name: &str) -> Option<Closed> {
        let mut used = self.typing.clone();
        let is_old = case.segments.iter().any(|segment| segment == "old");
        let means = match case.closed {
            Some(CloseReason::Hypothesis) if is_old => ClosingMethod::Increment,
            Some(CloseReason::Hypothesis) => ClosingMethod::Frame,
            Some(CloseReason::Cases) => ClosingMethod::Rewriting,
            Some(CloseReason::Contradiction) => {
                return Some(Closed { means: ClosingMethod::Rewriting, used });
            }
            None => {
                let holds = expr::is_bool(&case.goal, true);
                return holds.then_some(Closed { means: ClosingMethod::Rewriting, used });
            }
        };
        used.push(name.to_owned());
        Some(Closed { means, used })
    }

    /// Collects the hypotheses of a case, most relevant first.
    ///
    /// A continuity lemma is added, with the given budget, for each primed opaque operator in the case or in
    /// `guards`. The proof of such a lemma passes no guards here, so that it never depends on itself.
    fn hypotheses(
        &self,
        out: &mut TreeBuilder,
        case: &Case,
        same: Option<&str>,
        guards: &[Hypothesis],
        effort: Effort,
    ) -> Vec<Hypothesis> {
        let mut all = case.premise_hypotheses();
        let mut wanted = BTreeSet::new();
        for premise in &case.premises {
            collect_primed_operators(premise, false, &mut wanted);
        }
        collect_primed_operators(&case.goal, true, &mut wanted);
        for guard in guards {
            collect_primed_operators(&guard.formula, false, &mut wanted);
        }
        all.extend(self.guards.iter().cloned());
        all.extend(self.shared.constants.iter().cloned());
        for hypothesis in &self.shared.pre_state {
            let near = same == Some(hypothesis.label.as_str()) || self.typing.contains(&hypothesis.label);
            let tier = if near { tier::NEAR } else { hypothesis.tier };
            all.push(Hypothesis { tier, ..hypothesis.clone() });
        }
        if !self.has_pre_state() {
            wanted.clear();
        }
        for (operator, stays_true) in wanted {
            all.extend(self.continuity(out, operator, stays_true, effort));
        }
        let formulas = all.iter().chain(&self.next).map(|hypothesis| (&hypothesis.formula, tier::FACTS));
        let of_facts = self.facts.iter().map(|fact| (&fact.formula, tier::REMOTE));
        let definitions =
            definitions(self.step.program, Some(self.step), &case.goal, tier::NEAR, formulas.chain(of_facts));
        all.extend([&self.facts, &self.next].into_iter().flatten().cloned());
        all.extend(definitions);
        all
    }

    /// Returns the continuity lemma of an operator for this branch, and adds its obligations on first use.
    ///
    /// If `stays_true` is set, the lemma is `P => P'`. Otherwise it is `P' => P`, which is called
    /// persistence.
    fn continuity(
        &self,
        out: &mut TreeBuilder,
        operator: OperatorId,
        stays_true: bool,
        effort: Effort,
    ) -> Option<Hypothesis> {
        if let Some(found) = self.continuity.borrow().get(&(operator, stays_true)) {
            out.raise_effort(&found.as_ref()?.sources, effort);
            return found.clone();
        }
        let step = self.step;
        let ContinuityGoal { statement, written, goal, first_move } =
            ContinuityGoal::of(step, operator, stays_true)?;
        self.continuity.borrow_mut().insert((operator, stays_true), None);
        let definition = &step.program.module.operators[operator];
        let mut dependencies = self.typing_dependencies();
        dependencies.extend(step.program.recursion(operator).into_iter().flat_map(|it| it.sources.clone()));
        let direction = if stays_true { "continuity" } else { "persistence" };
        let name = definition.name.replace('.', "_");
        let kind = ObligationKind::Continuity {
            operator: definition.name.clone(),
            branch: self.step.branch.name.clone(),
        };
        let mut added: CaseStatements = Vec::new();
        for case in split_into_cases(self.step.program, self.step.known, None, &goal) {
            let holds = expr::is_bool(&case.goal, true) || case.known.contradictory();
            let closed = holds.then(|| Closed { means: ClosingMethod::Rewriting, used: self.typing.clone() });
            let hypotheses = self.hypotheses(out, &case, None, &[], effort);
            let draft = DraftObligation {
                kind: kind.clone(),
                hypotheses,
                goal: case.goal.clone(),
                dependencies: dependencies.clone(),
                closed,
                span: definition.span,
                action: Some(self.step.branch.span),
                original: None,
            };
            let segments: Vec<String> = [direction, &name]
                .into_iter()
                .chain(case.segments.iter().map(String::as_str))
                .map(str::to_owned)
                .collect();
            let idx = out.add_obligation(self.node, &segments.join("."), "continuity lemma", draft);
            out.tree.obligations[idx].effort = effort;
            out.record_trail(self.step.program, idx, &written, [first_move.as_slice(), &case.trail]);
            added.push((idx, case.statement()));
        }
        let parts: Vec<ObligationIdx> = added.iter().map(|(case, _)| *case).collect();
        let prefix = format!("{direction}:{}@{}", definition.name, lang::ids::Id::index(operator));
        let hypothesis = Hypothesis {
            role: Role::Known,
            label: prefix,
            formula: statement,
            sources: parts.iter().copied().map(Source::Obligation).collect(),
            tier: tier::NEAR,
        };
        out.record_split(|| SplitFormula {
            node: self.node,
            name: format!("{direction}.{name}"),
            kind,
            goal: written,
            time: Time::Now,
            branch: Some((self.node, step.branch.clone())),
            templates: step.templates(),
            before: self.source_hypotheses(None),
            cases: added,
            span: definition.span,
        });
        out.tree.continuity.push(ContinuityLemma {
            operator: definition.name.clone(),
            branch: self.step.branch.name.clone(),
            obligations: parts,
        });
        self.continuity.borrow_mut().insert((operator, stays_true), Some(hypothesis.clone()));
        Some(hypothesis)
    }
}

/// A continuity lemma, and the formula that proves it.
struct ContinuityGoal {
    statement: Expr,
    /// The formula to be proved, in source form: the statement, or the step of an induction.
    written: Expr,
    /// The same formula with next values substituted.
    goal: Expr,
    /// The derivation of `goal` from `written`.
    first_move: Option<Move>,
}

impl ContinuityGoal {
    /// The lemma of an operator in a step, if one is worth attempting.
    fn of(step: &Step<'_>, operator: OperatorId, stays_true: bool) -> Option<Self> {
        let NextValue::Opaque { body, premises, is_template } = step.next_value(operator) else {
            return None;
        };
        // If the step only adds conjuncts to the operator, it is unlikely to stay true; if it only adds
        // disjuncts, it is unlikely to stay false. Its definition suffices in both cases.
        let is_fragile = match body.kind {
            ExprKind::And(_) => stays_true,
            ExprKind::Or(_) => !stays_true,
            _ => false,
        };
        if is_template && is_fragile {
            return None;
        }
        let definition = &step.program.module.operators[operator];
        if definition.recursive {
            let (statement, written) =
                continuity_by_induction(step.program, operator).filter(|_| stays_true)?;
            let goal = step.substitute_next(&written);
            return Some(Self {
                first_move: step.substitution_move(&written, &goal),
                statement,
                written,
                goal,
            });
        }
        if definition.body.sort != lang::sort::Sort::Bool {
            return None;
        }
        let at = |time| step.program.applied(operator, time);
        let binders: Vec<Binder> =
            definition.params.iter().map(|id| Binder { local: *id, domain: None }).collect();
        let now_body = rewrite(step.program, step.known, &definition.body);
        let premise = expr::and(premises, definition.span);
        let (before, after, stated) = if stays_true {
            (expr::and([at(Time::Now), now_body], definition.span), body, (at(Time::Now), at(Time::Next)))
        } else {
            (body, now_body, (at(Time::Next), at(Time::Now)))
        };
        let goal = expr::quantifier(
            Quantifier::Forall,
            binders.clone(),
            expr::implies(&expr::and([premise.clone(), before], definition.span), &after),
        );
        let claimed = expr::implies(&expr::and([premise, stated.0], definition.span), &stated.1);
        let statement = expr::quantifier(Quantifier::Forall, binders, claimed);
        let first_move = Some(Move::new(Rule::Continuity, &statement, &goal, &[]));
        Some(Self { written: statement.clone(), statement, goal, first_move })
    }
}

/// Collects the primed opaque operators in a formula, each with its polarity.
fn collect_primed_operators(formula: &Expr, positive: bool, out: &mut BTreeSet<(OperatorId, bool)>) {
    match &formula.kind {
        ExprKind::Apply(operator, _, Time::Next) => {
            out.insert((*operator, positive));
        }
        ExprKind::Not(inner) => collect_primed_operators(inner, !positive, out),
        ExprKind::Implies(premise, conclusion) => {
            collect_primed_operators(premise, !positive, out);
            collect_primed_operators(conclusion, positive, out);
        }
        ExprKind::Iff(left, right) => {
            for side in [left, right] {
                collect_primed_operators(side, positive, out);
                collect_primed_operators(side, !positive, out);
            }
        }
        ExprKind::If(condition, then, otherwise) => {
            collect_primed_operators(condition, positive, out);
            collect_primed_operators(condition, !positive, out);
            collect_primed_operators(then, positive, out);
            collect_primed_operators(otherwise, positive, out);
        }
        _ => formula.for_each_child(&mut |child| collect_primed_operators(child, positive, out)),
    }
}
