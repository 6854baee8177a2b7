//! Termination obligations for recursive operators, and the defining equations that depend on them.
//!
//! `f[x \in S] == e` and `Op(x) == e` define a solution of an equation only if one exists. `f[x] = f[x] + 1`
//! has none, and assuming it would prove everything. So a *measure* (ranking function) is chosen for each
//! recursive operator. For each call `Op(y)` in the body of `Op(x)`, an obligation states that, under the
//! path condition of the call, `y` has a smaller measure than `x` and satisfies the guard of the equation. By
//! well-founded recursion, the equation then has a unique solution wherever its guard holds.
//!
//! A walk along pointers of the state terminates only in some states. There, those formulas are part of the guard
//! instead, and each use of the equation must show them.

mod calls;
pub(super) mod continuity;
pub(crate) mod descent;
mod extrema;
pub(crate) mod folds;
mod measures;
pub(crate) mod postconditions;
pub(crate) mod selections;
pub(crate) mod sums;
mod traversal;

use std::collections::BTreeMap;

use lang::diag::Diagnostic;
use lang::ids::Id;
use lang::sort::Sort;
use lang::source::Span;
use lang::typed::{Binder, Expr, ExprKind, FactKind, LocalId, Operator, OperatorId, Quantifier, Time};

use self::calls::{RecursiveCall, calls_including_dropped};
use self::measures::{Measure, guess_measure};
use self::postconditions::{Postcondition, conjectures};
use super::errors::DecomposeError;
use super::facts::{FactLibrary, definitions};
use super::goal::split_into_cases;
use super::recheck::{CaseStatements, SplitFormula};
use super::step_context::tier;
use super::tree_builder::{DraftObligation, TreeBuilder};
use crate::expr;
use crate::obligation::{Closed, ClosingMethod, Hypothesis, NodeId, ObligationKind, Role, Source};
use crate::program::{Equation, Program, Recursion};
use crate::rewrite::{Known, rewrite_closed};

/// The components of a recursive definition.
struct RecursiveDefinition {
    operator: OperatorId,
    /// The variables that a recursive call binds: the parameters of an operator, or the argument of a
    /// function.
    arguments: Vec<LocalId>,
    /// The domain, if a function is defined.
    domain: Option<Expr>,
    /// The rewritten body.
    body: Expr,
    /// The recursive calls in the body.
    calls: Vec<RecursiveCall>,
}

/// Adds the obligations of the recursive operators from position `first` on, and records their equations.
pub(crate) fn add_termination_obligations(
    program: &mut Program,
    out: &mut TreeBuilder,
    first: usize,
    diagnostics: &mut Vec<Diagnostic>,
) {
    let recursive: Vec<OperatorId> = program.recursive().filter(|id| id.index() >= first).collect();
    for operator in recursive {
        let assumptions = independent_assumptions(program, operator);
        match prove_termination(program, out, &assumptions, operator) {
            Ok(recursion) => program.set_recursion(operator, recursion),
            Err(because) => {
                let definition = &program.module.operators[operator];
                let (operator, at) = (definition.name.clone(), definition.span);
                diagnostics.push(DecomposeError::NoMeasure { operator, at, because }.into());
            }
        }
    }
}

/// Collects the assumptions that do not mention the operator. The termination obligations must hold for every
/// interpretation of the operator, or else its equation need not have a solution.
fn independent_assumptions(program: &Program, operator: OperatorId) -> FactLibrary {
    let mut library = FactLibrary::default();
    for (index, fact) in program.module.facts.iter().enumerate() {
        match fact.kind {
            FactKind::Assumption | FactKind::Axiom => {
                if !mentions_operator(program, &fact.statement, operator) {
                    library.add_formula(program, index);
                }
            }
            FactKind::Theorem => {}
        }
    }
    library
}

/// Whether an expression mentions an operator, through any number of definitions.
fn mentions_operator(program: &Program, expr: &Expr, target: OperatorId) -> bool {
    expr::any_reachable(
        &program.module,
        [expr],
        |node| matches!(node.kind, ExprKind::Apply(id, ..) if id == target),
    )
}

fn prove_termination(
    program: &Program,
    out: &mut TreeBuilder,
    assumptions: &FactLibrary,
    operator: OperatorId,
) -> Result<Recursion, (Span, &'static str)> {
    let definition = analyze_definition(program, operator)?;
    let measure = guess_measure(program, &definition)?;
    let Operator { name, span, .. } = &program.module.operators[operator];
    let root = out.add_root(name, *span);
    let mut equations = equations(program, &definition, &measure);

    let goals = definition
        .calls
        .iter()
        .map(|call| (termination_goal(program, &definition, &measure, call), call.span));
    let mut sources = Vec::new();
    if measure.follows_pointers(&definition) {
        let terminates = rewrite_closed(program, &expr::and(goals.map(|(goal, _)| goal), *span));
        let terminates = expr::with_fresh_binders(program, &terminates);
        equations[0].guard = expr::and([terminates, equations[0].guard.clone()], *span);
    } else {
        let node = out.child(root, "terminates", "termination", *span);
        let kind = ObligationKind::Termination { operator: name.clone() };
        let prover =
            Prover { program, assumptions, node, kind, lemmas: Vec::new(), dependencies: Vec::new() };
        for ((goal, span), number) in goals.zip(1..) {
            sources.extend(prover.add_cases(out, &format!("{number}"), "recursive call", goal, span));
        }
    }

    let fold = folds::recognize_fold(program, operator);
    let mut recursion = Recursion {
        equations,
        is_function: definition.domain.is_some(),
        adds: fold.as_ref().and_then(sums::SumDefinition::of),
        selection: fold.and_then(|fold| selections::Selection::of(program, operator, &fold)),
        measured: measure.positions(&definition.arguments),
        measure: measure.number(),
        descent: descent::call_invariant(program, &definition, &measure),
        postconditions: Vec::new(),
        sources,
    };
    // Sums and selections are described completely.
    if recursion.adds.is_none() && recursion.selection.is_none() {
        recursion.postconditions =
            add_postconditions(program, out, assumptions, root, &definition, &recursion);
    }
    Ok(recursion)
}

/// Adds the obligations of the conjectures about the result of a definition.
fn add_postconditions(
    program: &Program,
    out: &mut TreeBuilder,
    assumptions: &FactLibrary,
    root: NodeId,
    definition: &RecursiveDefinition,
    recursion: &Recursion,
) -> Vec<Postcondition> {
    let equation = &recursion.equations[recursion.equations.len() - 1];
    let conjectures = conjectures(program, definition.operator, equation);
    if conjectures.is_empty() {
        return Vec::new();
    }

    let Operator { name, span, .. } = &program.module.operators[definition.operator];
    let mut prover = Prover {
        program,
        assumptions,
        node: out.child(root, "result", "postconditions", *span),
        kind: ObligationKind::Postcondition { operator: name.clone() },
        lemmas: Vec::new(),
        dependencies: recursion.sources.clone(),
    };

    let mut postconditions = Vec::new();
    for conjecture in conjectures {
        let step = conjecture.step(program, definition, equation);
        let sources = prover.add_cases(out, conjecture.name, "postcondition", step, *span);
        let statement = conjecture.statement(equation);

        let (label, formula) = (conjecture.name.to_owned(), rewrite_closed(program, &statement));
        prover.lemmas.push(Hypothesis {
            role: Role::Known,
            label,
            formula,
            sources: sources.clone(),
            tier: tier::NEAR,
        });
        postconditions.push(Postcondition {
            name: conjecture.name,
            statement,
            formula: conjecture.formula,
            sources,
        });
    }
    postconditions
}

/// Generates obligations about a recursive definition. Its own equations are not recorded yet, so their proofs cannot
/// be circular.
struct Prover<'a> {
    program: &'a Program,
    assumptions: &'a FactLibrary,
    node: NodeId,
    kind: ObligationKind,
    /// Further hypotheses.
    lemmas: Vec<Hypothesis>,
    dependencies: Vec<Source>,
}

impl Prover<'_> {
    /// Adds an obligation for each case of a goal.
    fn add_cases(
        &self,
        out: &mut TreeBuilder,
        name: &str,
        title: &str,
        goal: Expr,
        span: Span,
    ) -> Vec<Source> {
        let Self { program, assumptions, node, .. } = *self;
        let draft = |hypotheses, goal, is_closed: bool| DraftObligation {
            kind: self.kind.clone(),
            hypotheses,
            goal,
            dependencies: self.dependencies.clone(),
            closed: is_closed.then(|| Closed { means: ClosingMethod::Rewriting, used: Vec::new() }),
            span,
            action: None,
            original: None,
        };

        let found = split_into_cases(program, &Known::default(), None, &goal);
        let mut added: CaseStatements = Vec::new();
        if found.is_empty() {
            let stated = expr::bool(true, span);
            added.push((
                out.add_obligation(node, name, title, draft(Vec::new(), stated.clone(), true)),
                stated,
            ));
        }
        for case in found {
            let mut all = case.premise_hypotheses();
            all.extend(self.lemmas.iter().cloned());
            all.extend(assumptions.constant_facts(program, |_| tier::FACTS));
            let formulas = all.iter().map(|hypothesis| (&hypothesis.formula, tier::FACTS));
            let definitions = definitions(program, None, &case.goal, tier::NEAR, formulas);
            all.extend(definitions);

            let is_closed = expr::is_bool(&case.goal, true) || case.known.contradictory();
            let segments: Vec<&str> =
                [name].into_iter().chain(case.segments.iter().map(String::as_str)).collect();
            let obligation = out.add_obligation(
                node,
                &segments.join("."),
                title,
                draft(all, case.goal.clone(), is_closed),
            );
            out.record_trail(program, obligation, &goal, [&case.trail, &[]]);
            added.push((obligation, case.statement()));
        }

        let sources = added.iter().map(|(case, _)| Source::Obligation(*case)).collect();
        out.record_split(|| SplitFormula {
            node,
            name: name.to_owned(),
            kind: self.kind.clone(),
            goal,
            time: Time::Now,
            branch: None,
            templates: BTreeMap::new(),
            before: Default::default(),
            cases: added,
            span,
        });
        sources
    }
}

/// Analyzes a definition as a recursive function that is only applied to arguments, or else as a recursive
/// operator with parameters.
fn analyze_definition(
    program: &Program,
    operator: OperatorId,
) -> Result<RecursiveDefinition, (Span, &'static str)> {
    let params = program.module.operators[operator].params.clone();
    let (written, body) = (&program.module.operators[operator].body, program.rewritten_body(operator));
    if let ExprKind::Function(Binder { local, domain: Some(domain) }, inner) = &body.kind
        && let Some(calls) = calls_including_dropped(
            program,
            inner,
            &value_at(program, written, *local),
            operator,
            Some(&params),
        )
        && !expr::any(
            domain,
            &mut |node| matches!(node.kind, ExprKind::Apply(applied, _, _) if applied == operator),
        )
    {
        return Ok(RecursiveDefinition {
            operator,
            arguments: vec![*local],
            domain: Some(domain.clone()),
            body: inner.clone(),
            calls,
        });
    }
    let span = program.module.operators[operator].span;
    let found = calls_including_dropped(program, &body, written, operator, None).unwrap_or_default();
    if params.is_empty() {
        return Err((span, "the definition refers to itself without applying itself to an argument"));
    }
    Ok(RecursiveDefinition { operator, arguments: params, domain: None, body, calls: found })
}

/// Returns the body of a function constructor, with `name` substituted for its bound variable.
fn value_at(program: &Program, function: &Expr, name: LocalId) -> Expr {
    let ExprKind::Function(binder, value) = &function.kind else { return function.clone() };
    expr::substitute_one(program, value, binder.local, &program.local_expr(name))
}

/// Returns the guard of the defining equation. Outside it, the operator is uninterpreted.
fn equation_guard(program: &Program, definition: &RecursiveDefinition, measure: &Measure) -> Expr {
    let span = definition.body.span;
    match &definition.domain {
        Some(domain) => {
            let argument = argument(program, definition.arguments[0], span);
            expr::is_in(&argument, domain)
        }
        None => expr::and(measure.guards.iter().cloned(), span),
    }
}

/// Returns the condition on the operator's parameters under which a recursive function is defined.
fn parameter_premise(program: &Program, definition: &RecursiveDefinition, measure: &Measure) -> Expr {
    let params = &program.module.operators[definition.operator].params;
    expr::and(measure.premise(params).cloned(), definition.body.span)
}

fn argument(program: &Program, local: LocalId, span: Span) -> Expr {
    expr::local(local, program.sort_of(local), span)
}

/// Builds the termination goal for a call `Op(y)` in `Op(x)`: if `x` satisfies the guard and the path
/// condition holds, then `y` satisfies the guard and has a smaller measure.
fn termination_goal(
    program: &Program,
    definition: &RecursiveDefinition,
    measure: &Measure,
    call: &RecursiveCall,
) -> Expr {
    let map = definition.arguments.iter().copied().zip(call.args.iter().cloned()).collect();
    let at_call = |part: &Expr| expr::substitute(program, part, &map);
    let smaller = measure.decrease(program, call, &at_call);
    let stays = match &definition.domain {
        Some(_) => at_call(&equation_guard(program, definition, measure)),
        None => expr::and(measure.guards_to_keep().map(at_call), call.span),
    };
    let goal = call.under_path(expr::and([stays, smaller], call.span));
    let mut binders: Vec<Binder> = program.module.operators[definition.operator]
        .params
        .iter()
        .map(|local| Binder { local: *local, domain: None })
        .collect();
    let goal = match &definition.domain {
        Some(domain) => {
            let argument_binder = Binder { local: definition.arguments[0], domain: Some(domain.clone()) };
            let goal = expr::quantifier(Quantifier::Forall, vec![argument_binder], goal);
            expr::implies(&parameter_premise(program, definition, measure), &goal)
        }
        None => expr::implies(&equation_guard(program, definition, measure), &goal),
    };
    binders.retain(|binder| expr::free_locals(&goal).contains(&binder.local));
    expr::quantifier(Quantifier::Forall, binders, goal)
}

fn equations(program: &Program, definition: &RecursiveDefinition, measure: &Measure) -> Vec<Equation> {
    let application = program.applied(definition.operator, Time::Now);
    let params = program.module.operators[definition.operator].params.iter();
    let mut binders: Vec<Binder> = params.map(|local| Binder { local: *local, domain: None }).collect();
    let span = application.span;
    let Some(domain) = &definition.domain else {
        let guard = rewrite_closed(program, &equation_guard(program, definition, measure));
        return vec![Equation { binders, guard, left: application, right: definition.body.clone() }];
    };
    let whole = Expr::new(ExprKind::Domain(application.clone()), domain.sort.clone(), span);
    let guard = rewrite_closed(program, &parameter_premise(program, definition, measure));
    let of_domain =
        Equation { binders: binders.clone(), guard: guard.clone(), left: whole, right: domain.clone() };
    let local = definition.arguments[0];
    binders.push(Binder { local, domain: Some(domain.clone()) });
    let value = ExprKind::Index(application, argument(program, local, span));
    let value = Expr::new(value, definition.body.sort.clone(), span);
    let of_values = Equation { binders, guard, left: value, right: definition.body.clone() };
    vec![of_domain, of_values]
}

/// Whether an expression is an integer.
fn is_integer(expr: &Expr) -> bool {
    expr.sort == Sort::Int
}
