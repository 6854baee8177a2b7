//! Finds the successors of a state that fit a line of the log.
//!
//! The rules are TLC's: conjuncts run from left to right, disjunctions and `\E` branch, and `x' = e` assigns
//! `x'` if it has no value yet. The line prunes this search in three ways:
//!
//! - Only the branches that lead to a site of its action are followed.
//! - A logged argument binds its `\E` after a membership test, so the domain is not enumerated.
//! - Logged values of variables are assigned first, and updates are checked as soon as a variable is assigned.
//!
//! Invariant: each successor satisfies the action and the line. If one may be missing, there is a [`Gap`].

use checker::{ErrorKind, EvaluationError, Evaluator, Handle, Limit, Operator, Program, Stuck};
use indexmap::IndexSet;
use lang::source::Span;

use crate::entry::{Call, Entry, Relation, Update};
use crate::mismatch::{Cause, Explainer};
use crate::plan::Plan;

/// The evaluation steps for the successors of one state.
const MAX_STEPS: u64 = 200_000_000;
/// An interval or a `SUBSET` is enumerated only if it has at most 2 to this power elements.
const MAX_ENUMERATED_BITS: usize = 16;

/// The values of the variables.
pub(crate) type State = Box<[Handle]>;

/// A reason why the search may have missed a behavior.
#[derive(Clone, Debug, PartialEq, Eq)]
pub enum Gap {
    /// An expression has no value, so its branch was abandoned.
    Error(EvaluationError),
    /// A value ranges over a set that is too large to enumerate, so only the values in the line were tried.
    Unenumerated {
        /// The bound variable, or the variable.
        name: String,
        /// The formula that chooses it.
        span: Span,
    },
    /// The action gives a variable no value.
    Unassigned {
        /// The variable.
        name: String,
        /// The action.
        span: Span,
    },
    /// A value in the line has several readings, of which one was tried. The text says which value.
    Ambiguous(String),
    /// More unlogged steps were possible than are allowed.
    Unlogged,
    /// Alternatives for earlier lines were discarded to bound the memory.
    Discarded,
    /// A limit ended the search.
    Limit(Limit),
}

/// The values of an [`Entry`] in an evaluator.
#[derive(Default)]
pub(crate) struct Imported {
    args: Vec<Handle>,
    pub(crate) updates: Vec<Update<Handle>>,
}

impl Imported {
    pub(crate) fn new(entry: &Entry<'_>, evaluator: &mut Evaluator<'_>) -> Self {
        let args = entry.args.iter().map(|arg| evaluator.import(arg)).collect();
        let updates = entry.updates.iter().map(|update| Update {
            variable: update.variable,
            path: update.path.iter().map(|key| evaluator.import(key)).collect(),
            relation: update.relation,
            value: evaluator.import(&update.value),
        });
        Self { args, updates: updates.collect() }
    }
}

/// The steps that are wanted.
#[derive(Clone, Copy)]
pub(crate) struct Goal<'g> {
    pub(crate) plan: &'g Plan,
    /// The sites of which one must be on the branch; if there is none, any branch will do.
    pub(crate) calls: &'g [Call<'g>],
    pub(crate) logged: &'g Imported,
    /// The line whose values are tried for a set that cannot be enumerated.
    pub(crate) entry: &'g Entry<'g>,
    pub(crate) max_states: usize,
}

/// The search for the successors of one state.
pub(crate) struct Solver<'g, 'a> {
    program: &'a Program,
    evaluator: &'g mut Evaluator<'a>,
    goal: Goal<'g>,
    call: Option<&'g Call<'g>>,
    /// For each logged argument, whether the current branch has bound it.
    is_bound: Vec<bool>,
    /// Whether the line gives all variables, so that there is at most one successor.
    is_determined: bool,
    /// The values in the line, once they are needed.
    candidates: Option<Vec<Handle>>,
    pub(crate) explainer: Option<&'g mut Explainer<'a>>,
    pub(crate) found: IndexSet<State>,
    pub(crate) gap: Option<Gap>,
}

/// Why the search ends early.
enum Halt {
    Determined,
    Limit(Limit),
}

type Search<T = ()> = Result<T, Halt>;

/// The conjuncts that remain on a branch, and the number of those that hold so far.
#[derive(Clone, Copy, Default)]
struct Rest<'r> {
    nodes: &'r [usize],
    outer: Option<&'r Rest<'r>>,
    n_held: usize,
}

impl<'g, 'a> Solver<'g, 'a> {
    pub(crate) fn new(program: &'a Program, evaluator: &'g mut Evaluator<'a>, goal: Goal<'g>) -> Self {
        Self {
            program,
            evaluator,
            goal,
            call: None,
            is_bound: vec![false; goal.logged.args.len()],
            is_determined: false,
            candidates: None,
            explainer: None,
            found: IndexSet::new(),
            gap: None,
        }
    }

    /// Adds the successors of a state to [`Self::found`]. The state is empty for the initial predicate.
    pub(crate) fn run(&mut self, from: &[Handle]) -> Result<(), Limit> {
        let Goal { plan, logged, .. } = self.goal;
        self.evaluator.allow_steps(MAX_STEPS);
        for register in 0..2 * self.program.n_variables {
            self.evaluator.replace_register(register, from.get(register).copied());
        }
        for update in logged.updates.iter().filter(|update| update.is_whole()) {
            self.evaluator.replace_register(plan.targets.start + update.variable, Some(update.value));
        }
        self.is_determined = plan.targets.clone().all(|target| self.evaluator.register(target).is_some());
        match self.branches(from) {
            Ok(()) | Err(Halt::Determined) => Ok(()),
            Err(Halt::Limit(limit)) => Err(limit),
        }
    }

    fn branches(&mut self, from: &[Handle]) -> Search {
        let Goal { plan, calls, logged, .. } = self.goal;
        for call in calls {
            self.call = Some(call);
            self.satisfy(0, Rest::default())?;
        }
        if !calls.is_empty() {
            return Ok(());
        }
        if !plan.is_initial && logged.updates.iter().all(|it| holds(self.evaluator, it, from[it.variable])) {
            // Every specification allows stuttering.
            self.record(from.into())?;
        }
        self.satisfy(0, Rest::default())
    }

    /// Continues with `rest` once for each way to satisfy a node.
    fn satisfy(&mut self, node: usize, rest: Rest<'_>) -> Search {
        let (plan, program) = (self.goal.plan, self.program);
        let (id, children) = (plan.nodes[node].term, &plan.nodes[node].children[..]);
        let term = &program.terms[id];
        if term.operator == Operator::And {
            return self.proceed(Rest { nodes: children, outer: Some(&rest), n_held: rest.n_held });
        }
        if plan.nodes[node].is_guard && !self.is_steered(node) {
            return self.require(id, rest);
        }
        let toward_site = children.iter().copied().find(|child| self.has_site(*child));
        #[expect(clippy::wildcard_enum_match_arm, reason = "every other formula is a guard")]
        match term.operator {
            Operator::Or => match toward_site {
                Some(child) => self.satisfy(child, rest),
                None if children.is_empty() => self.require(id, rest),
                None => children.iter().try_for_each(|child| self.satisfy(*child, rest)),
            },
            Operator::If => {
                let Some(truth) = self.attempt(|it| it.test(term.operands[0]))? else { return Ok(()) };
                let arm = children[usize::from(!truth)];
                if toward_site.is_none_or(|child| child == arm) {
                    return self.satisfy(arm, rest);
                }
                self.miss(rest, Cause::Condition(term.operands[0], truth));
                Ok(())
            }
            Operator::Exists { register, membership } => self.choose(node, register, membership, rest),
            Operator::Action { .. } => match self.call.filter(|call| call.site.node == node) {
                Some(call) => self.enter_site(call, rest),
                None => self.satisfy(children[0], rest),
            },
            Operator::Equal => self.equate(id, rest),
            Operator::AssignFrom => match self.target(term.operands[1]) {
                Some(register) if self.evaluator.register(register).is_none() => {
                    self.assign_from(id, register, rest)
                }
                _ => self.require(id, rest),
            },
            _ if program.is_opaque(id, plan.is_initial) => self.delegate(id, rest),
            _ => self.require(id, rest),
        }
    }

    /// Runs the remaining conjuncts.
    fn proceed(&mut self, rest: Rest<'_>) -> Search {
        match (rest.nodes, rest.outer) {
            ([first, nodes @ ..], _) => self.satisfy(*first, Rest { nodes, ..rest }),
            ([], Some(outer)) => self.proceed(Rest { n_held: rest.n_held, ..*outer }),
            ([], None) => self.finish(rest),
        }
    }

    /// Runs the remaining conjuncts after one that holds.
    fn advance(&mut self, rest: Rest<'_>) -> Search {
        self.proceed(Rest { n_held: rest.n_held + 1, ..rest })
    }

    /// Continues if a formula is true.
    fn require(&mut self, term: usize, rest: Rest<'_>) -> Search {
        match self.attempt(|it| it.test(term))? {
            Some(true) => return self.advance(rest),
            Some(false) => self.miss(rest, Cause::False(term)),
            None => {}
        }
        Ok(())
    }

    /// `\E`: binds the logged value, or else each value of the domain.
    fn choose(&mut self, node: usize, register: usize, membership: usize, rest: Rest<'_>) -> Search {
        let (id, body) = (self.goal.plan.nodes[node].term, self.goal.plan.nodes[node].children[0]);
        let saved = self.evaluator.register(register);
        let logged = self.call.and_then(|call| {
            (0..call.roles.len())
                .find(|arg| !self.is_bound[*arg] && call.roles[*arg].1.binders.contains(&node))
        });
        if let Some(arg) = logged {
            self.evaluator.replace_register(register, Some(self.goal.logged.args[arg]));
            self.is_bound[arg] = true;
            match self.attempt(|it| it.test(membership))? {
                Some(true) => self.satisfy(body, rest)?,
                Some(false) => self.miss(rest, Cause::Outside(id, register)),
                None => {}
            }
            self.is_bound[arg] = false;
        } else {
            let Values { values, are_members } =
                self.values(id, self.program.terms[id].operands[0], register, rest)?;
            for value in values {
                self.attempt(|it| it.tick(id))?;
                self.evaluator.replace_register(register, Some(value));
                if are_members || self.attempt(|it| it.test(membership))? == Some(true) {
                    self.satisfy(body, rest)?;
                }
            }
        }
        self.evaluator.replace_register(register, saved);
        Ok(())
    }

    /// `x' \in S`, for an unassigned `x'`.
    fn assign_from(&mut self, id: usize, register: usize, rest: Rest<'_>) -> Search {
        let Values { values, are_members } =
            self.values(id, self.program.terms[id].operands[2], register, rest)?;
        for value in values {
            self.attempt(|it| it.tick(id))?;
            self.evaluator.replace_register(register, Some(value));
            if (are_members || self.attempt(|it| it.test(id))? == Some(true)) && self.fits(id, rest) {
                self.advance(rest)?;
            }
        }
        self.evaluator.replace_register(register, None);
        Ok(())
    }

    /// The values that the formula `choice` may give a register.
    fn values(&mut self, choice: usize, domain: usize, register: usize, rest: Rest<'_>) -> Search<Values> {
        let term = &self.program.terms[domain];
        if !term.is_infinite && !self.is_large(domain)? {
            // An explanation comes from the element that fits best, which need not be a candidate.
            let is_narrowed = self.explainer.is_none()
                && matches!(self.program.terms[choice].operator, Operator::Exists { .. });
            match if is_narrowed { self.evaluator.candidates(choice) } else { self.evaluator.value(domain) } {
                Err(Stuck::Error(error)) if error.kind == ErrorKind::Infinite => {}
                result => {
                    let set = self.attempt(|_| result)?;
                    let values = set.and_then(|set| self.evaluator.elements(set));
                    match (set, &values) {
                        (Some(set), None) => {
                            let message =
                                format!("expected a set, found {}", self.evaluator.export(set).abbreviated());
                            let kind = ErrorKind::Undefined;
                            self.gap = Some(Gap::Error(EvaluationError::new(kind, message, term.span)));
                        }
                        (_, Some(values)) if values.is_empty() => self.miss(rest, Cause::Empty(choice)),
                        _ => {}
                    }
                    return Ok(Values { values: values.unwrap_or_default(), are_members: true });
                }
            }
        }
        let name = self.program.register_names[register].trim_end_matches('\'').to_owned();
        self.gap = Some(Gap::Unenumerated { name, span: self.program.terms[choice].span });
        let candidates = self.candidates.get_or_insert_with(|| {
            let values = self.goal.entry.values().into_iter().map(|value| self.evaluator.import(value));
            values.collect::<IndexSet<Handle>>().into_iter().collect()
        });
        Ok(Values { values: candidates.clone(), are_members: false })
    }

    /// Whether a set is an interval or a `SUBSET` with too many elements.
    fn is_large(&mut self, set: usize) -> Search<bool> {
        let term = &self.program.terms[set];
        if term.operator == Operator::Powerset {
            let base = self.attempt(|it| it.value(term.operands[0]))?;
            let elements = base.and_then(|base| self.evaluator.elements(base));
            return Ok(elements.is_some_and(|elements| elements.len() > MAX_ENUMERATED_BITS));
        }
        if term.operator != Operator::Range {
            return Ok(false);
        }
        let ends = self.attempt(|it| Ok([it.value(term.operands[0])?, it.value(term.operands[1])?]))?;
        let width = ends
            .and_then(|ends| Some(self.evaluator.int(ends[1])?.saturating_sub(self.evaluator.int(ends[0])?)));
        Ok(width.is_some_and(|width| width >= 1 << MAX_ENUMERATED_BITS))
    }

    /// An equation, which assigns a variable on one of its sides if that has no value yet.
    fn equate(&mut self, id: usize, rest: Rest<'_>) -> Search {
        let (terms, targets) = (&self.program.terms, &self.goal.plan.targets);
        let [left, right] = [terms[id].operands[0], terms[id].operands[1]];
        let is_swappable = !terms[left].inputs.iter().any(|input| targets.contains(input));
        let swapped = self.target(right).filter(|_| is_swappable).zip(Some(left));
        let Some((register, source)) = self.target(left).zip(Some(right)).or(swapped) else {
            return self.require(id, rest);
        };
        let Some(value) = self.attempt(|it| it.value(source))? else { return Ok(()) };
        let old = self.evaluator.replace_register(register, Some(value));
        let is_consistent = self.fits(id, rest);
        if is_consistent && old.is_none_or(|old| old == value) {
            self.advance(rest)?;
        }
        self.evaluator.replace_register(register, old);
        if is_consistent && old.is_some_and(|old| old != value) {
            self.miss(rest, Cause::False(id));
        }
        Ok(())
    }

    /// A formula whose solutions the checker finds.
    fn delegate(&mut self, id: usize, rest: Rest<'_>) -> Search {
        let plan = self.goal.plan;
        let Some(solutions) = self.attempt(|it| it.solve(id, plan.is_initial))? else { return Ok(()) };
        if solutions.is_empty() {
            self.miss(rest, Cause::False(id));
        }
        for mut solution in solutions {
            self.swap_targets(&mut solution);
            if self.fits(id, rest) {
                self.advance(rest)?;
            }
            self.swap_targets(&mut solution);
        }
        Ok(())
    }

    fn swap_targets(&mut self, values: &mut [Option<Handle>]) {
        for (register, value) in self.goal.plan.targets.clone().zip(values) {
            *value = self.evaluator.replace_register(register, *value);
        }
    }

    /// The end of a branch.
    fn finish(&mut self, rest: Rest<'_>) -> Search {
        let plan = self.goal.plan;
        let action = plan.nodes[self.call.map_or(0, |call| call.site.node)].term;
        let mut roles = self.call.into_iter().flat_map(|call| &call.roles).zip(&self.is_bound);
        if let Some((role, _)) = roles.find(|it| it.0.1.passed.is_none() && !it.1) {
            self.miss(rest, Cause::Unbound(action, role.0));
            return Ok(());
        }
        let state = plan.targets.clone().map(|target| self.evaluator.register(target).ok_or(target));
        match state.collect() {
            Ok(state) if self.fits(action, rest) => return self.record(state),
            Ok(_) => {}
            Err(target) => {
                let name = self.program.register_names[target].to_string();
                self.gap = Some(Gap::Unassigned { name, span: self.program.terms[action].span });
            }
        }
        Ok(())
    }

    fn record(&mut self, state: State) -> Search {
        self.found.insert(state);
        if self.is_determined {
            return Err(Halt::Determined);
        }
        if self.found.len() > self.goal.max_states { Err(Halt::Limit(Limit::States)) } else { Ok(()) }
    }

    /// Whether the variables that are assigned so far agree with the line. If not, `term` is blamed.
    fn fits(&mut self, term: usize, rest: Rest<'_>) -> bool {
        let Goal { plan, logged, .. } = self.goal;
        for update in &logged.updates {
            let register = plan.targets.start + update.variable;
            if self.evaluator.register(register).is_some_and(|value| !holds(self.evaluator, update, value)) {
                self.miss(rest, Cause::Update(term, register, update));
                return false;
            }
        }
        true
    }

    /// The application of the logged action, which must have the logged arguments.
    fn enter_site(&mut self, call: &Call<'_>, rest: Rest<'_>) -> Search {
        let plan = self.goal.plan;
        let node = &plan.nodes[call.site.node];
        // A branch that gets here explains a failure better than any that does not.
        let rest = Rest { n_held: rest.n_held + plan.nodes.len(), ..rest };
        for (role, logged) in call.roles.iter().zip(&self.goal.logged.args) {
            let Some(passed) = role.1.passed else { continue };
            let Some(passed) = self.attempt(|it| it.value(passed))? else { return Ok(()) };
            if passed != *logged {
                self.miss(rest, Cause::Argument { term: node.term, name: role.0, logged: *logged, passed });
                return Ok(());
            }
        }
        self.satisfy(node.children[0], rest)
    }

    fn has_site(&self, node: usize) -> bool {
        self.call.is_some_and(|call| self.goal.plan.nodes[node].subtree.contains(&call.site.node))
    }

    /// Whether the line's action or one of its arguments is inside a node.
    fn is_steered(&self, node: usize) -> bool {
        let mut binders = self.call.into_iter().flat_map(|call| &call.roles).flat_map(|role| &role.1.binders);
        self.has_site(node) || binders.any(|binder| self.goal.plan.nodes[node].subtree.contains(binder))
    }

    /// The register that a term is, if the formula is to assign it.
    fn target(&self, term: usize) -> Option<usize> {
        let Operator::Register(register) = self.program.terms[term].operator else { return None };
        self.goal.plan.targets.contains(&register).then_some(register)
    }

    /// Evaluates something. An error is a gap and gives `None`, since another branch may still fit.
    fn attempt<T>(
        &mut self,
        evaluate: impl FnOnce(&mut Evaluator<'a>) -> Result<T, Stuck>,
    ) -> Search<Option<T>> {
        match evaluate(self.evaluator) {
            Ok(value) => Ok(Some(value)),
            Err(Stuck::Error(error)) => {
                self.gap = Some(Gap::Error(error));
                Ok(None)
            }
            Err(Stuck::Limit(limit)) => Err(Halt::Limit(limit)),
        }
    }

    fn miss(&mut self, rest: Rest<'_>, cause: Cause<'_>) {
        if let Some(explainer) = &mut self.explainer {
            explainer.offer(self.evaluator, rest.n_held, cause);
        }
    }
}

/// The values to try for a register.
struct Values {
    values: Vec<Handle>,
    /// Whether they are the elements of the domain. Otherwise they are the values in the line.
    are_members: bool,
}

/// Whether an update is true of this value of its variable.
fn holds(evaluator: &Evaluator<'_>, update: &Update<Handle>, value: Handle) -> bool {
    let Some(part) = update.path.iter().try_fold(value, |function, key| evaluator.apply(function, *key))
    else {
        return false;
    };
    match update.relation {
        Relation::Equals => part == update.value,
        Relation::Contains => evaluator.contains(part, update.value) == Some(true),
        Relation::Lacks => evaluator.contains(part, update.value) == Some(false),
        Relation::EndsWith(n_after) => evaluator.item_from_end(part, n_after) == Some(update.value),
    }
}
