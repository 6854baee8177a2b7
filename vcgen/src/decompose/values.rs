//! That what claims speak of has values: variables because the initial predicate and every action give them one,
//! other parts by obligations beside those of the claim.
//!
//! NOTE(values): the many-sorted reading takes every variable for a value of its sort. In TLA+ it is that only if each
//! action says so: after `Next == x' = x + 1` another variable `y` may be anything, and `y \in Int` is what a typing
//! invariant would have found out. So a variable is *given* if it has a value of its sort in the initial states and
//! after each step from a state in which all given variables have theirs: the greatest set of variables with that
//! property, found by taking away what lacks a value until nothing does. What is claimed of others by their sort is
//! refused. A claim needs more values than those of variables (`crate::values`); that it has them is proved from the
//! claim itself, which holds in the same states.

mod steps;

use std::collections::{BTreeMap, BTreeSet};
use std::rc::Rc;

use indexmap::IndexSet;
use lang::diag::{Code, Diagnostic};
use lang::sort::Sort;
use lang::source::Span;
use lang::typed::{
    AssumedAbout, AssumedSort, Binder, Expr, ExprKind, FactKind, Module, Quantifier, Time, VariableId,
};

use super::claim::{Claim, Simulated};
use super::consecution::{STUTTER, steps};
use super::facts::Library;
use super::goal::leaves;
use super::implication::by_leaves;
use super::output::Output;
use super::specification::Specification;
use super::step::tier;
use crate::action::{Branch, branches};
use crate::alpha::Key;
use crate::expr;
use crate::obligation::{Alternative, Hypothesis, NodeId, ObligationIdx, ObligationKind, Role, Source};
use crate::print;
use crate::program::Program;
use crate::rewrite::{Known, rewrite, rewrite_closed, typing};
use crate::values::{Shapes, Values, cases, is_impossible, may_be_impossible, terminations};
pub(super) use steps::NextValues;

/// What is known of the values of variables, for each specification that theorems are about.
#[derive(Default)]
pub(crate) struct Specifications {
    known: Vec<(Key, Rc<Given>)>,
    /// Whether a theorem is refused because a variable holds a value beside all others.
    pub(crate) wants_kinds: bool,
    /// Warnings about actions that forget a variable.
    pub(crate) warnings: Vec<Diagnostic>,
}

impl Specifications {
    /// Why a theorem is refused, if it is: it needs the value of a variable that may have any.
    pub(crate) fn refusal(&mut self, program: &Program, index: usize, claim: &Claim) -> Option<Diagnostic> {
        let specification = claim.specification()?;
        let known = self.known.iter().find(|(key, _)| *key == specification.key);
        let given = if let Some((_, given)) = known {
            Rc::clone(given)
        } else {
            let given = Rc::new(Given::of(program, specification));
            self.warnings.extend(given.forgotten(program, specification));
            self.known.push((specification.key.clone(), Rc::clone(&given)));
            given
        };
        if given.lacking.is_empty() {
            return None;
        }
        let fact = &program.module.facts[index];
        let values = match claim {
            Claim::Refinement { .. } => Values::of_steps(program, given.open()),
            Claim::Invariant { .. } | Claim::Formula(_) | Claim::Several(_) => {
                Values::new(program, given.open())
            }
        };
        let missing = said(claim).iter().find_map(|part| values.of(part).1.first().copied())?;
        self.wants_kinds |= given.lacking.values().any(|lack| lack.is_beside);
        given.refusal(program, &fact.name, fact.span, missing)
    }
}

/// What a specification says of the values of variables.
#[derive(Debug, Default)]
pub(crate) struct Given {
    lacking: BTreeMap<VariableId, Lack>,
}

/// Why a variable may have any value.
#[derive(Clone, Debug)]
struct Lack {
    /// Who gives it none, as the subject of a sentence.
    who: String,
    /// Where.
    span: Span,
    /// The variable without a value that its own is made of, if it has one.
    from: Option<VariableId>,
    /// Whether there is a value, which need not be of the variable's sort.
    is_beside: bool,
}

/// What gives variables values: a branch, and how it is called.
struct Giver {
    who: String,
    branch: Branch,
}

impl Given {
    /// Reads the initial predicate and the actions of a specification.
    pub(crate) fn of(program: &Program, specification: &Specification) -> Self {
        let span = specification.init.first().or(specification.next.first().map(|(action, _)| action));
        let Some(span) = span.map(|part| part.span) else { return Self::default() };
        let init = expr::prime(program, &expr::and(specification.init.iter().cloned(), span));
        let initial = branches(program, &init).into_iter();
        let initial = initial.map(|branch| Giver { who: "the initial predicate".to_owned(), branch });
        let mut ways: Vec<Vec<Giver>> = vec![initial.collect()];
        for (action, subscript) in &specification.next {
            let who = |branch: &Branch| match (&action.kind, branch.name.as_str()) {
                (_, STUTTER) => "a step that changes nothing of the subscript".to_owned(),
                (ExprKind::Apply(operator, _, _), "next") => {
                    format!("`{}`", program.module.operators[*operator].name)
                }
                (_, "next") => "the next-state action".to_owned(),
                (_, name) => format!("`{name}`"),
            };
            let all = steps(program, action, subscript).into_iter();
            ways.push(all.map(|branch| Giver { who: who(&branch), branch }).collect());
        }
        let mut placed = BTreeSet::new();
        for known in &specification.always {
            place(program, known, &mut placed);
        }
        let mut given = Self::default();
        while given.take_away(program, &ways, &placed) {}
        given
    }

    /// Takes away what lacks a value if the others have one; whether there was any.
    fn take_away(&mut self, program: &Program, ways: &[Vec<Giver>], placed: &BTreeSet<VariableId>) -> bool {
        let values = Values::new(program, self.open());
        let mut found = Vec::new();
        let is_open = |id: &VariableId| !self.lacking.contains_key(id) && !placed.contains(id);
        for variable in program.module.variables.ids().filter(is_open) {
            let lack = |givers: &Vec<Giver>| givers.iter().find_map(|giver| lack(&values, giver, variable));
            let Some((initial, steps)) = ways.split_first() else { return false };
            // Each step is one of every `[A]_v`: a value from one of them suffices.
            let of_steps: Option<Vec<Lack>> = steps.iter().map(lack).collect();
            let of_steps = of_steps.and_then(|all| all.into_iter().next());
            found.extend(lack(initial).or(of_steps).map(|lack| (variable, lack)));
        }
        let is_new = !found.is_empty();
        self.lacking.extend(found);
        is_new
    }

    /// The variables that may have any value.
    fn open(&self) -> BTreeSet<VariableId> {
        self.lacking.keys().copied().collect()
    }

    /// A warning for each variable that the specification speaks of and that an action forgets.
    pub(crate) fn forgotten(&self, program: &Program, specification: &Specification) -> Vec<Diagnostic> {
        let mut read = BTreeSet::new();
        let actions = specification.next.iter().flat_map(|(action, subscript)| [action, subscript]);
        for part in specification.init.iter().chain(actions) {
            expr::reads(program, part, Time::Now, &mut read);
            expr::reads(program, part, Time::Next, &mut read);
        }
        let own =
            self.lacking.iter().filter(|(variable, lack)| lack.from.is_none() && read.contains(variable));
        own.map(|(variable, lack)| lack.diagnostic(program, *variable).warning()).collect()
    }

    /// The refusal of a claim that needs the value of a variable that may have any.
    fn refusal(&self, program: &Program, claimed: &str, at: Span, missing: VariableId) -> Option<Diagnostic> {
        let mut variable = missing;
        let mut lack = self.lacking.get(&missing)?;
        while let Some(from) = lack.from {
            (variable, lack) = (from, self.lacking.get(&from)?);
        }
        let name = &program.module.variables[missing].name;
        let because = lack.diagnostic(program, variable);
        let source = &program.module.variables[variable].name;
        let message = if variable == missing {
            format!("`{claimed}` says something of `{name}`, which may have any value")
        } else {
            format!(
                "`{claimed}` says something of `{name}`, which takes over `{source}`, and that may have any value"
            )
        };
        let mut refusal = Diagnostic::error(because.code, message, at, "cannot be known")
            .because(because.primary.span, because.message);
        refusal.help = because.help;
        Some(refusal)
    }
}

impl Lack {
    fn diagnostic(&self, program: &Program, variable: VariableId) -> Diagnostic {
        let name = &program.module.variables[variable].name;
        let Self { who, span, from: _, is_beside } = self;
        if *is_beside {
            let message = format!("{who} gives `{name}` a value that is like none of its others");
            return Diagnostic::error(Code("no-next-value"), message, *span, "a choice among all values there are")
                .help("let all values be of one kind: strings, such as \"none\", numbers, such as -1, or elements of a constant set");
        }
        let message = format!("{who} gives `{name}` no value");
        Diagnostic::error(
            Code("no-next-value"),
            message,
            *span,
            format!("`{name}` may be anything after this"),
        )
        .help(format!("write `UNCHANGED {name}`, or what `{name}'` is"))
    }
}

/// The variables that a formula about every state places in a set.
fn place(program: &Program, formula: &Expr, placed: &mut BTreeSet<VariableId>) {
    match &formula.kind {
        ExprKind::And(items) => items.iter().for_each(|item| place(program, item, placed)),
        ExprKind::Apply(operator, args, time) if !program.is_opaque(*operator) => {
            place(program, &program.unfold(*operator, args, *time), placed);
        }
        ExprKind::In(element, _) | ExprKind::SubsetEq(element, _) => {
            if let ExprKind::Variable(id, _) = element.kind {
                placed.insert(id);
            }
        }
        _ => {}
    }
}

/// Why a branch gives a variable no value of its sort, if it does not.
fn lack(values: &Values<'_>, giver: &Giver, variable: VariableId) -> Option<Lack> {
    let Giver { who, branch } = giver;
    // What never happens leads to no state. That some arm of a `CASE` is taken is shown where guards have to have values.
    let is_never = |guard: &Expr| expr::is_bool(guard, false) || is_unspecified(guard);
    if branch.keeps(variable) || branch.guards.iter().any(is_never) {
        return None;
    }
    let is_own =
        |element: &Expr| matches!(element.kind, ExprKind::Variable(id, Time::Next) if id == variable);
    let placed = branch.guards.iter().find_map(|guard| match &guard.kind {
        ExprKind::In(element, set) | ExprKind::SubsetEq(element, set) if is_own(element) => Some(set),
        _ => None,
    });
    let lack = |from, is_beside| Some(Lack { who: who.clone(), span: branch.span, from, is_beside });
    let Some(value) = branch.next.get(&variable).or(placed) else { return lack(None, false) };
    let (needs, missing) = values.in_branch(branch, value);
    match missing.first() {
        Some(missing) => lack(Some(*missing), false),
        None if is_impossible(&needs) => lack(None, true),
        None => None,
    }
}

/// What a `CASE` is of which no guard is true.
fn is_unspecified(guard: &Expr) -> bool {
    matches!(&guard.kind, ExprKind::Choose(binder, body) if binder.domain.is_none() && expr::is_bool(body, false))
}

/// What a claim says, all of which must have values.
fn said(claim: &Claim) -> Vec<Expr> {
    match claim {
        Claim::Invariant { invariant, .. } => vec![invariant.clone()],
        Claim::Refinement { init, simulated, .. } => {
            let steps = simulated.iter().map(|own| own.action.clone());
            std::iter::once(init.clone()).chain(steps).collect()
        }
        Claim::Formula(formula) => vec![formula.clone()],
        Claim::Several(claims) => claims.iter().flat_map(said).collect(),
    }
}

/// Adds to all alternatives that what the claim speaks of has values, as far as that is not plain to see.
pub(crate) fn secure(
    program: &Program,
    out: &mut Output,
    library: &Library,
    index: usize,
    node: NodeId,
    claim: &Claim,
    alternatives: &mut [Alternative],
) {
    let Some(owed) = owed(program, out, index, claim) else { return };
    let Owed { mut needs, mut of_states, claimed, specification } = owed;
    let all: Vec<Expr> = needs.iter().chain(of_states.iter().map(|(need, _)| need)).cloned().collect();
    rest_on_ends(program, out, &all, alternatives.iter().flat_map(|own| &own.obligations));
    if claimed.is_none() && specification.is_some_and(|own| !library.has_invariants_of(own)) {
        // Nothing is known of the states of a refinement before which no invariant is proved.
        of_states.extend(needs.drain(..).map(|need| (need.clone(), need)));
    }
    if (needs.is_empty() && of_states.is_empty()) || alternatives.is_empty() {
        return;
    }
    let mut premises = specification.map_or_else(Vec::new, |of| library.invariants_of(of, tier::FACTS));
    let before = specification.into_iter().flat_map(|of| library.raw_invariants_of(of)).collect();
    premises.extend(claimed.into_iter().flat_map(|claimed| leaves(program, claimed)).map(|leaf| {
        Hypothesis {
            role: Role::Known,
            label: leaf.name,
            formula: leaf.formula,
            sources: Vec::new(),
            tier: tier::FACTS,
        }
    }));
    let (shapes, known) = (Shapes::of(program), known_by(&premises));
    // Where the premises say what the domain is, it is shown that the argument is in it.
    let mut taken: IndexSet<String> = IndexSet::new();
    for (position, (need, wherever)) in of_states.into_iter().enumerate() {
        let left = where_typed(program, &shapes, &known, &need);
        if expr::is_bool(&left, true) {
            continue;
        }
        // Premises are mostly some invariants among others, and those others may say where an argument lies.
        let is_of_premise = !need.same_node(&wherever);
        let asked =
            if is_of_premise { rewrite(program, &known, &shapes.left_of(program, &need, &[])) } else { left };
        if expr::any(&asked, &mut is_of_part) || extreme_of(&need).is_some() {
            taken.insert(without_value(program, &need));
            // Of other states nothing is said, so that this is known of what is left to show.
            premises.push(Hypothesis {
                role: Role::Known,
                label: format!("value.{}", position + 1),
                formula: rewrite(program, &Known::default(), &wherever),
                sources: Vec::new(),
                tier: tier::FACTS,
            });
        } else {
            needs.push(need);
        }
    }
    if !taken.is_empty() {
        let name = &program.module.facts[index].name;
        let parts = taken.into_iter().collect::<Vec<String>>().join(", ");
        out.tree.notes.push(format!("`{name}` speaks of states in which there is a value for {parts}"));
    }
    let left = open_needs(program, &shapes, &needs, &known, &[]);
    if expr::is_bool(&left, true) {
        return;
    }
    premises.extend(told_by_assumptions(program, index));
    let below = out.child(node, "values", "what it speaks of has values", left.span);
    let kind = ObligationKind::Implication;
    let obligations = by_leaves(program, out, library, index, below, &left, &premises, &kind, &before);
    for obligation in &obligations {
        // Where it fails the claim is not refuted.
        out.tree.obligations[*obligation].claim = None;
        out.tree.obligations[*obligation].is_of_value = true;
    }
    for alternative in alternatives {
        alternative.obligations.extend(&obligations);
    }
}

/// Lets obligations rest on the ends of the recursions whose values are needed.
fn rest_on_ends<'o>(
    program: &Program,
    out: &mut Output,
    needs: &[Expr],
    obligations: impl Iterator<Item = &'o ObligationIdx>,
) {
    let ends = terminations(program, needs);
    for obligation in obligations {
        out.tree.obligations[*obligation].rests_on.extend(ends.iter().copied().map(Source::Obligation));
    }
}

/// What has to hold in the states that a claim is about.
struct Owed<'c> {
    needs: Vec<Expr>,
    /// What a lemma takes to hold in the states that it speaks of: where its conclusion is false, and whether it is or not.
    of_states: Vec<(Expr, Expr)>,
    /// What is proved of the same states.
    claimed: Option<&'c Expr>,
    specification: Option<&'c Specification>,
}

/// What has to hold for the parts of a claim to have values.
fn owed<'c>(program: &Program, out: &mut Output, index: usize, claim: &'c Claim) -> Option<Owed<'c>> {
    match claim {
        Claim::Formula(formula) => {
            let is_of_state = |need: &Expr| {
                let mut read = BTreeSet::new();
                expr::reads(program, need, Time::Now, &mut read);
                expr::reads(program, need, Time::Next, &mut read);
                !read.is_empty()
            };
            let of = |lemma: &Expr| {
                let (needs, inner) = Values::of_lemma(program, lemma);
                let mut granted = Values::of_premises(program, lemma);
                granted.extend(inner.into_iter().map(|need| (need.clone(), need)));
                (needs, granted)
            };
            let (mut needs, mut granted) = of(formula);
            let is_hopeless = needs.iter().chain(granted.iter().map(|(need, _)| need)).any(may_be_impossible);
            if let (true, Some((within, elsewhere))) = (is_hopeless, cases(program, formula)) {
                (needs, granted) = of(&within);
                for (more, also) in elsewhere.iter().map(of) {
                    needs.extend(more);
                    granted.extend(also);
                }
                needs.extend(elsewhere);
            }
            let (of_states, of_constants): (Vec<_>, Vec<_>) =
                granted.into_iter().partition(|(need, _)| is_of_state(need));
            needs.extend(of_constants.into_iter().map(|(need, _)| need));
            Some(Owed { needs, of_states, claimed: Some(formula), specification: None })
        }
        // What the abstract specification sees of each state: that it holds in the first ones is asked there.
        Claim::Refinement { specification, simulated, .. } => {
            let values = Values::new(program, BTreeSet::new());
            let of_each = |own: &Simulated| {
                let needs = values.of(&own.subscript).0.into_iter();
                needs.map(|need| expr::for_all(&own.binders, need)).collect::<Vec<Expr>>()
            };
            let needs = simulated.iter().flat_map(of_each).collect();
            Some(Owed { needs, of_states: Vec::new(), claimed: None, specification: Some(specification) })
        }
        Claim::Invariant { specification, invariant } => {
            let values = Values::new(program, BTreeSet::new());
            let needs = values.of(invariant).0;
            let name = &program.module.facts[index].name;
            let taken = values.taken().into_iter().map(|choice| print::formula(program, &choice));
            out.tree.notes.extend(
                taken.map(|choice| format!("`{name}` takes it that there is what `{choice}` chooses")),
            );
            Some(Owed {
                needs,
                of_states: Vec::new(),
                claimed: Some(invariant),
                specification: Some(specification),
            })
        }
        Claim::Several(_) => None,
    }
}

/// What is left of a need where its premises, too, say where variables lie.
fn where_typed(program: &Program, shapes: &Shapes, known: &Known, need: &Expr) -> Expr {
    let mut premises = Vec::new();
    let rest = without_premises(&shapes.left_of(program, need, &[]), &mut premises);
    let premises: Vec<Expr> = premises.iter().map(|own| rewrite_closed(program, own)).collect();
    rewrite(program, &with_typing(known.clone(), &premises), &rest)
}

/// A formula without those of its premises that speak of no bound name.
fn without_premises(formula: &Expr, premises: &mut Vec<Expr>) -> Expr {
    match &formula.kind {
        ExprKind::Quantifier(Quantifier::Forall, names, inner) => {
            expr::for_all(names, without_premises(inner, premises))
        }
        ExprKind::Implies(premise, inner) => {
            let (closed, others): (Vec<_>, Vec<_>) =
                expr::conjuncts(premise).into_iter().partition(|own| expr::free_locals(own).is_empty());
            premises.extend(closed);
            expr::implies(&expr::and(others, premise.span), &without_premises(inner, premises))
        }
        _ => formula.clone(),
    }
}

/// Whether a formula says that an argument is in a domain, or which fields a record has.
fn is_of_part(part: &Expr) -> bool {
    match &part.kind {
        ExprKind::Domain(_) => true,
        ExprKind::In(_, set) => matches!(set.kind, ExprKind::RecordSet(..)),
        _ => false,
    }
}

/// The set whose greatest or least member is needed, as [`crate::extremes::exists`] says it. Premises are mostly invariants, of
/// which that is not asked either.
fn extreme_of(need: &Expr) -> Option<&Expr> {
    match &need.kind {
        ExprKind::Implies(_, inner) | ExprKind::Quantifier(Quantifier::Forall, _, inner) => extreme_of(inner),
        ExprKind::And(parts)
            if parts.len() == 2 && matches!(parts[0].kind, ExprKind::Quantifier(Quantifier::Exists, ..)) =>
        {
            parts[0].binders().first()?.domain.as_ref()
        }
        _ => None,
    }
}

/// The part that has a value if a need is met, as the reader would write it.
fn without_value(program: &Program, need: &Expr) -> String {
    let text = |part: &Expr| print::formula(program, part);
    if let Some(set) = extreme_of(need) {
        return format!("what is chosen from `{}`", text(set));
    }
    match &need.kind {
        ExprKind::Implies(_, inner) | ExprKind::Quantifier(_, _, inner) => without_value(program, inner),
        ExprKind::In(argument, set) => match &set.kind {
            ExprKind::Domain(function) => format!("`{}[{}]`", text(function), text(argument)),
            ExprKind::RecordSet(..) => format!("the fields of `{}`", text(argument)),
            _ => format!("`{}`", text(argument)),
        },
        // The record may have one of several shapes.
        ExprKind::Or(items) if items.first().is_some_and(is_of_part) => without_value(program, &items[0]),
        ExprKind::IsFinite(set) => format!("`Cardinality({})`", text(set)),
        ExprKind::IsSequence(sequence) => format!("`Len({})`", text(sequence)),
        _ => format!("`{}`", text(need)),
    }
}

/// What earlier assumptions tell of the values of constants: `f[x] \in Nat` says that `f[x]` is a number.
fn told_by_assumptions(program: &Program, before: usize) -> Vec<Hypothesis> {
    let values = Values::new(program, BTreeSet::new());
    let facts = program.module.facts.iter().enumerate().take(before);
    let told = facts.filter_map(|(index, fact)| match fact.kind {
        FactKind::Theorem => None,
        FactKind::Assumption | FactKind::Axiom => {
            let told = values.told(&fact.statement);
            let is_more = !told.same_node(&fact.statement);
            is_more.then(|| Hypothesis {
                role: Role::Known,
                label: format!("{}:values", fact.name),
                formula: rewrite(program, &Known::default(), &told),
                sources: vec![Source::Fact(index)],
                tier: tier::FACTS,
            })
        }
    });
    told.collect()
}

/// What rewriting knows where these hold.
fn known_by(premises: &[Hypothesis]) -> Known {
    with_typing(Known::default(), premises.iter().map(|premise| &premise.formula))
}

fn with_typing<'e>(mut known: Known, premises: impl IntoIterator<Item = &'e Expr>) -> Known {
    let parts: Vec<Expr> = premises.into_iter().flat_map(expr::conjuncts).collect();
    for (part, _) in parts.iter().zip(typing(&parts)).filter(|(_, is_typing)| *is_typing) {
        known.assume(part);
    }
    known
}

/// What is left of needs once strings in records and rewriting have answered what they can.
fn open_needs(program: &Program, shapes: &Shapes, needs: &[Expr], known: &Known, holds: &[Expr]) -> Expr {
    let left = needs.iter().map(|need| shapes.left_of(program, need, holds));
    let left = left.filter(|need| {
        !expr::is_bool(&rewrite(program, known, need), true) && !is_met_by_empty_set(program, known, need)
    });
    let left: Vec<Expr> = left.collect();
    let span = left.first().or(needs.first()).map_or(program.module.facts[0].span, |need| need.span);
    expr::and(left, span)
}

/// Whether something has to exist that the empty set is, which solvers do not think of.
fn is_met_by_empty_set(program: &Program, known: &Known, need: &Expr) -> bool {
    match &need.kind {
        ExprKind::Implies(_, conclusion) => is_met_by_empty_set(program, known, conclusion),
        ExprKind::Quantifier(Quantifier::Exists, binders, body) => {
            let [Binder { local, domain: Some(domain) }] = binders.as_slice() else { return false };
            let sort = program.sort_of(*local);
            if !matches!(sort, Sort::Set(_)) {
                return false;
            }
            let empty = Expr::new(ExprKind::SetEnum(Vec::new()), sort, need.span);
            let chosen = expr::substitute(program, body, &BTreeMap::from([(*local, empty.clone())]));
            let holds = expr::and([expr::is_in(&empty, domain), chosen], need.span);
            expr::is_bool(&rewrite(program, known, &holds), true)
        }
        _ => false,
    }
}

/// Notes on the type premises of lemmas about states.
pub fn assumed_by_use(module: &Module) -> Vec<String> {
    let said = |assumed: &AssumedSort| {
        let names = assumed.theorems.iter().filter_map(|index| module.facts.get(*index));
        let names: Vec<String> = names.map(|fact| format!("`{}`", fact.name)).collect();
        let (names, statement) = (names.join(", "), &assumed.statement);
        let speak = if assumed.theorems.len() == 1 { "speaks" } else { "speak" };
        format!("{names} {speak} of states in which `{statement}`")
    };
    module.assumed_sorts.iter().filter(|own| own.about == AssumedAbout::Variable).map(said).collect()
}
