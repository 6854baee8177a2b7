//! Explains a counterexample to induction by the weakest precondition of the formula that it falsifies.
//!
//! The explanation is a *cube*: bound variables, and a conjunction of literals about the state before the step. The
//! counterexample satisfies it, and from every state that does, the same action falsifies the formula. So the negation
//! of the cube holds wherever the formula is an invariant, in the module's own terms and of any complexity.
//!
//! The disjunctions, conditionals and existentials of the precondition are resolved as the counterexample resolves
//! them, so no normal form is ever built. What remains is rewritten as an obligation is.
#![allow(clippy::wildcard_enum_match_arm, reason = "all other formulas are atoms")]

use std::cell::OnceCell;
use std::collections::BTreeSet;

use eval::evaluate::{Bounds, Evaluator, Moment};
use eval::instance::Instance;
use eval::value::{InfiniteSet, State, Value};
use lang::typed::alpha::{is_alpha_equivalent, key};
use lang::typed::{Binder, Expr, ExprKind as K, LocalId, Module, Quantifier, Time};
use vcgen::action::{Branch, Step, branches};
use vcgen::expr;
use vcgen::program::Program;
use vcgen::rewrite::{Known, rewrite, rewrite_closed, typing};

/// The size of the largest precondition that is explained, in nodes.
const MAX_NODES: u32 = 5_000;
/// The number of formulas that one explanation may rewrite.
const MAX_STEPS: usize = 200;
/// The number of operators in a plain comparison.
const SIMPLE_ATOM: u32 = 1;

/// Some values of the variables satisfy all the literals.
#[derive(Debug, Default)]
pub(crate) struct Cube {
    /// The variables with their domains, which may mention earlier ones. Their ids are not those of the module.
    pub(crate) variables: Vec<(LocalId, Expr)>,
    /// The literals, of which each may be undefined unless the earlier ones are true.
    pub(crate) literals: Vec<Expr>,
}

/// A step of an instance.
#[derive(Clone, Copy)]
pub(crate) struct Transition<'t> {
    pub(crate) instance: &'t Instance,
    pub(crate) before: &'t State,
    pub(crate) after: &'t State,
}

/// The preconditions of a specification's actions. Most searches need none, so they are prepared on demand.
pub(crate) struct Preconditions<'a> {
    module: &'a Module,
    next: &'a Expr,
    constraints: &'a [Expr],
    actions: OnceCell<Actions>,
}

impl<'a> Preconditions<'a> {
    /// For the action `next`, in the states that satisfy the type `constraints`.
    pub(crate) fn new(module: &'a Module, next: &'a Expr, constraints: &'a [Expr]) -> Self {
        Self { module, next, constraints, actions: OnceCell::new() }
    }

    /// Why a step falsifies a state predicate or an action of the module; `None` if that cannot be expressed.
    ///
    /// Literals with more than `growth` operators beyond the formula's own atoms are left out. They quote the step,
    /// and their own preconditions would quote two steps, without end. Without growth, so are those that add a larger
    /// number than the formula does, since rewriting adds up the increments of the steps.
    pub(crate) fn explain(&self, formula: &Expr, transition: Transition<'_>, growth: u32) -> Option<Cube> {
        let actions = self.actions.get_or_init(|| Actions::new(self.module, self.next, self.constraints));
        actions.explain(formula, transition, growth)
    }
}

/// The actions of a specification, prepared for rewriting.
struct Actions {
    program: Program,
    branches: Vec<Branch>,
    /// What the types say about the domains of functions.
    types: Known,
}

impl Actions {
    fn new(module: &Module, next: &Expr, constraints: &[Expr]) -> Self {
        let program = Program::new(module);
        let branches = branches(&program, &program.translate(next));

        let rewritten = constraints.iter().map(|it| rewrite_closed(&program, &program.translate(it)));
        let parts: Vec<Expr> = rewritten.flat_map(|it| expr::conjuncts(&it)).collect();
        let mut types = Known::default();
        for (part, _) in parts.iter().zip(typing(&parts)).filter(|(_, is_typing)| *is_typing) {
            types.assume(part);
        }
        Self { program, branches, types }
    }

    fn explain(&self, formula: &Expr, transition: Transition<'_>, growth: u32) -> Option<Cube> {
        let program = &self.program;
        program.with_temporary_locals(|| {
            let formula = program.translate(formula);
            let rewritten = rewrite(program, &self.types, &formula);
            let max_operators = growth + largest_atom(&rewritten, false);
            let max_offset = largest_offset(&rewritten).max(1);
            let is_action = expr::mentions_next(program, &formula);
            let failure = expr::not(&if is_action { formula } else { expr::prime(program, &formula) });

            let mut taken = self.taken_branches(transition).into_iter();
            let mut cube = taken.find_map(|branch| self.explain_branch(branch, &failure, transition))?;
            cube.literals.retain(|it| n_operators(it) <= max_operators.max(SIMPLE_ATOM));
            cube.literals.retain(|it| growth > 0 || largest_offset(it) <= max_offset);
            Some(self.exported(cube))
        })
    }

    fn taken_branches(&self, Transition { instance, before, after }: Transition<'_>) -> Vec<&Branch> {
        let module = self.program.module_with_locals();
        let evaluator = Evaluator::new(&module, instance, Bounds::Bounded);
        let moment = Moment { now: Some(before), next: Some(after) };

        let is_taken = |it: &&Branch| evaluator.formula(&it.formula(&self.program), moment) == Ok(true);
        self.branches.iter().filter(is_taken).collect()
    }

    fn explain_branch(&self, branch: &Branch, failure: &Expr, transition: Transition<'_>) -> Option<Cube> {
        let program = &self.program;
        program.reset_step_limit();
        let step = Step::new(program, branch, &self.types);
        let fails = branch.taken_with(program, [failure.clone()].into_iter());
        let fails = without_changed_calls(&step, &step.substitute_next(&fails));
        if fails.n_nodes() > MAX_NODES || expr::mentions_next(program, &fails) {
            return None;
        }

        let mut explanation = Explanation {
            program,
            module: program.module_with_locals(),
            transition,
            known: self.types.clone(),
            values: Vec::new(),
            n_steps_left: MAX_STEPS,
            cube: Cube::default(),
        };
        explanation.truth(&fails).filter(|is_true| *is_true)?;
        explanation.explain(&fails, true)?;
        Some(self.without_fixed_variables(explanation.cube))
    }

    /// Applies the one-point rule: a variable that a literal equates with a term is replaced by that.
    fn without_fixed_variables(&self, mut cube: Cube) -> Cube {
        while let Some((at, position, value)) = cube.fixed_variable() {
            let (local, domain) = cube.variables.remove(position);
            cube.literals[at] = expr::is_in(&value, &domain);

            let domains = cube.variables.iter_mut().map(|(_, domain)| domain);
            for part in domains.chain(&mut cube.literals) {
                *part = expr::substitute_one(&self.program, part, local, &value);
            }
        }

        let mut known = self.types.clone();
        for (local, domain) in &cube.variables {
            known.assume(&expr::is_in(&self.program.local_expr(*local), domain));
        }
        let mut seen = BTreeSet::new();
        let literals =
            cube.literals.iter().flat_map(|it| expr::conjuncts(&simplified(&self.program, &known, it)));
        let literals = literals.filter(|it| !expr::is_bool(it, true) && seen.insert(key(it))).collect();
        Cube { literals, ..cube }
    }

    /// The same cube with the operators of the module.
    fn exported(&self, Cube { variables, literals }: Cube) -> Cube {
        Cube {
            variables: variables.iter().map(|(local, set)| (*local, self.program.as_written(set))).collect(),
            literals: literals.iter().map(|it| self.program.as_written(it)).collect(),
        }
    }
}

impl Cube {
    /// The position of an equation, and of the variable that it fixes, with the value.
    fn fixed_variable(&self) -> Option<(usize, usize, Expr)> {
        for (position, (local, _)) in self.variables.iter().enumerate().rev() {
            let first_user = self.variables.iter().position(|(_, set)| expr::mentions_free(set, *local));
            let later = first_user.map_or(&[][..], |first| &self.variables[first..]);
            let is_value = |value: &Expr| {
                !expr::mentions_free(value, *local)
                    && later.iter().all(|it| !expr::mentions_free(value, it.0))
            };

            for (at, literal) in self.literals.iter().enumerate() {
                let K::Equal(left, right) = &literal.kind else { continue };
                for (name, value) in [(left, right), (right, left)] {
                    if matches!(name.kind, K::Local(id) if id == *local) && is_value(value) {
                        return Some((at, position, value.clone()));
                    }
                }
            }
        }
        None
    }
}

/// The most operators in a part of a formula that stays whole when this truth value is explained.
fn largest_atom(formula: &Expr, truth: bool) -> u32 {
    match &formula.kind {
        K::Not(inner) => largest_atom(inner, !truth),
        K::Implies(premise, conclusion) => largest_atom(premise, !truth).max(largest_atom(conclusion, truth)),
        K::And(items) | K::Or(items) => items.iter().map(|it| largest_atom(it, truth)).max().unwrap_or(0),
        K::Quantifier(quantifier, _, body) if (*quantifier == Quantifier::Exists) == truth => {
            largest_atom(body, truth)
        }
        _ => n_operators(formula),
    }
}

/// The number of operators that do more than name, access or assemble a value.
fn n_operators(e: &Expr) -> u32 {
    let mut n_operators = 0;
    expr::any(e, &mut |part| {
        let is_leaf = matches!(part.kind, K::Bool(_) | K::Int(_) | K::Str(_) | K::Builtin(_));
        let is_name = matches!(part.kind, K::Local(_) | K::Constant(_) | K::Variable(..) | K::Apply(..));
        let is_access = matches!(part.kind, K::Index(..) | K::Field(..) | K::Component(..) | K::Len(_));
        let is_assembly = matches!(part.kind, K::Record(..) | K::Tuple(_) | K::SetEnum(_) | K::Not(_));
        n_operators += u32::from(!(is_leaf || is_name || is_access || is_assembly));
        false
    });
    n_operators
}

/// The magnitude of the largest literal that is an operand of arithmetic.
fn largest_offset(e: &Expr) -> u128 {
    let mut largest = 0;
    expr::any(e, &mut |part| {
        if let K::Arithmetic(_, left, right) = &part.kind {
            for operand in [left, right] {
                if let K::Int(number) = operand.kind {
                    largest = largest.max(number.unsigned_abs());
                }
            }
        }
        false
    });
    largest
}

/// Unfolds the operators that hide what a step does: those that it changes, and those applied to an updated value.
fn without_changed_calls(step: &Step<'_>, e: &Expr) -> Expr {
    let is_updated = |arg: &Expr| {
        let arg = rewrite(step.program, step.known, arg);
        matches!(arg.kind, K::Function(..) | K::Except(..) | K::Union(..) | K::Minus(..) | K::If(..))
    };

    match &e.kind {
        K::Apply(operator, args, time)
            if !step.program.is_recursive(*operator)
                && (*time == Time::Next
                    || step.program.is_opaque(*operator) && args.iter().any(is_updated)) =>
        {
            without_changed_calls(step, &step.substitute_next(&step.program.unfold(*operator, args, *time)))
        }
        _ => expr::map_children(e, &mut |child| without_changed_calls(step, child)),
    }
}

/// Rewrites an expression as if every function were applied within its domain. The types often do not show that, and
/// a wrong guess only wastes a candidate.
fn simplified(program: &Program, known: &Known, e: &Expr) -> Expr {
    let rewritten = rewrite(program, known, e);
    let reduced = with_applications_reduced(program, &rewritten);
    if reduced.same_node(&rewritten) { rewritten } else { rewrite(program, known, &reduced) }
}

fn with_applications_reduced(program: &Program, e: &Expr) -> Expr {
    let e = expr::map_children(e, &mut |child| with_applications_reduced(program, child));
    let K::Index(function, argument) = &e.kind else { return e };

    let make = |kind| Expr::new(kind, e.sort.clone(), e.span);
    let reduced = match &function.kind {
        K::Function(binder, value) => expr::substitute_one(program, value, binder.local, argument),
        K::Except(old, key, value) => make(K::If(
            expr::equal(argument, key),
            value.clone(),
            make(K::Index(old.clone(), argument.clone())),
        )),
        _ => return e,
    };
    with_applications_reduced(program, &reduced)
}

/// A cube under construction.
struct Explanation<'e> {
    program: &'e Program,
    /// The program's module, with the locals that exist so far.
    module: Module,
    transition: Transition<'e>,
    known: Known,
    /// The witnesses for the variables of the cube.
    values: Vec<(LocalId, Value)>,
    n_steps_left: usize,
    cube: Cube,
}

impl Explanation<'_> {
    fn rewritten(&mut self, e: &Expr) -> Expr {
        let rewritten = simplified(self.program, &self.known, e);
        self.module.locals = self.program.all_locals();
        rewritten
    }

    fn value(&self, e: &Expr) -> Option<Value> {
        let evaluator = Evaluator::new(&self.module, self.transition.instance, Bounds::Bounded);
        evaluator.value_with(e, &self.values, Moment { now: Some(self.transition.before), next: None }).ok()
    }

    fn truth(&self, formula: &Expr) -> Option<bool> {
        self.value(formula).map(|value| value == Value::Bool(true))
    }

    /// Adds the literals that give a formula its truth value in the counterexample, and returns that.
    fn decide(&mut self, formula: &Expr) -> Option<bool> {
        let truth = self.truth(formula)?;
        self.explain(formula, truth).map(|()| truth)
    }

    /// Adds the literals that give a formula this truth value, which it has.
    fn explain(&mut self, formula: &Expr, truth: bool) -> Option<()> {
        match &formula.kind {
            K::Bool(_) => Some(()),
            K::Not(inner) => self.explain(inner, !truth),
            K::Implies(premise, conclusion) => {
                self.explain(&expr::or([expr::not(premise), conclusion.clone()], formula.span), truth)
            }
            K::And(items) | K::Or(items) if matches!(formula.kind, K::And(_)) == truth => {
                items.iter().try_for_each(|item| self.explain(item, truth))
            }
            K::And(items) | K::Or(items) => {
                self.explain(items.iter().find(|item| self.truth(item) == Some(truth))?, truth)
            }
            K::Iff(left, right) => self.decide(left).and(self.decide(right)).map(drop),
            // Rewriting would expand a quantifier over a listed set.
            K::Quantifier(quantifier, binders, body)
                if (*quantifier == Quantifier::Exists) == truth && self.is_constant(&binders[0]) =>
            {
                self.explain_witness(
                    &binders[0],
                    &expr::quantifier(*quantifier, binders[1..].to_vec(), body.clone()),
                    truth,
                )
            }
            _ => {
                self.n_steps_left = self.n_steps_left.checked_sub(1)?;
                let rewritten = self.rewritten(formula);
                if is_alpha_equivalent(&rewritten, formula) {
                    self.explain_atom(formula, truth)
                } else {
                    self.explain(&rewritten, truth)
                }
            }
        }
    }

    /// Whether a bound variable ranges over a set that depends on no variable.
    fn is_constant(&self, binder: &Binder) -> bool {
        let mut read = BTreeSet::new();
        binder.domain.iter().for_each(|set| expr::reads(self.program, set, Time::Now, &mut read));
        read.is_empty() && binder.domain.as_ref().is_some_and(|set| expr::free_locals(set).is_empty())
    }

    fn explain_atom(&mut self, atom: &Expr, truth: bool) -> Option<()> {
        if let Some(conditional) = self.first_conditional(atom) {
            let K::If(condition, then, otherwise) = &conditional.kind else { return None };
            let taken = if self.decide(condition)? { then } else { otherwise };
            return self.explain(&expr::replace(atom, &conditional, taken), truth);
        }

        match &atom.kind {
            K::Quantifier(quantifier, binders, body) if (*quantifier == Quantifier::Exists) == truth => {
                let rest = expr::quantifier(*quantifier, binders[1..].to_vec(), body.clone());
                self.explain_witness(&binders[0], &rest, truth)
            }
            _ => {
                let literal = if truth { atom.clone() } else { expr::not(atom) };
                if !self.cube.literals.iter().any(|known| is_alpha_equivalent(known, &literal)) {
                    self.cube.literals.push(literal);
                }
                Some(())
            }
        }
    }

    /// Adds a variable, with the first value that gives the body this truth value.
    fn explain_witness(&mut self, binder: &Binder, body: &Expr, truth: bool) -> Option<()> {
        let domain = binder.domain.as_ref()?;
        let numbers = self.transition.instance.integers.clone();
        let members: Vec<Value> = match self.value(domain)? {
            Value::Set(members) => members.to_vec(),
            Value::Infinite(InfiniteSet::Int) => numbers.map(Value::Int).collect(),
            Value::Infinite(InfiniteSet::Nat) => numbers.filter(|it| *it >= 0).map(Value::Int).collect(),
            _ => return None,
        };

        // The same quantifier may occur twice, with different witnesses.
        let local = self.program.fresh_like(binder.local);
        let name = self.program.local_expr(local);
        let body = expr::substitute_one(self.program, body, binder.local, &name);
        let set = self.rewritten(domain);
        self.known.assume(&expr::is_in(&name, &set));
        self.cube.variables.push((local, domain.clone()));

        for member in members {
            self.values.push((local, member));
            if self.truth(&body) == Some(truth) {
                return self.explain(&body, truth);
            }
            self.values.pop();
        }
        None
    }

    /// The outermost conditional in an expression that has a value in the counterexample.
    fn first_conditional(&self, e: &Expr) -> Option<Expr> {
        let is_closed = |part: &Expr| {
            expr::free_locals(part).iter().all(|local| self.values.iter().any(|(known, _)| known == local))
        };

        let mut found = None;
        expr::any(e, &mut |part| {
            if matches!(&part.kind, K::If(condition, ..) if is_closed(condition) && self.truth(condition).is_some())
            {
                found = Some(part.clone());
            }
            found.is_some()
        });
        found
    }
}
