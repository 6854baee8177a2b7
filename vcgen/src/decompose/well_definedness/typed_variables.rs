//! Determines which variables of a specification are typed: their values belong to their sorts in every
//! reachable state.
//!
//! After `Next == x' = x + 1`, another variable `y` may have any value. The typed variables are the greatest
//! set such that the initial predicate and every step give each of them a value built from typed variables.
//! The submodule `actions` proves that these values are well defined. A theorem that depends on the sort of
//! an untyped variable is rejected.
//!
//! A *branch* is one disjunct of an action, as guards and next values.

use std::collections::{BTreeMap, BTreeSet};
use std::sync::Arc;

use lang::diag::{Code, Diagnostic};
use lang::source::Span;
use lang::typed::alpha::Key;
use lang::typed::{Expr, ExprKind, Time, VariableId};

use super::cone::{Cone, with_always};
use super::{state_conditions, states_tautology};
use crate::action::{Branch, branches};
use crate::decompose::consecution::branches_with_stuttering;
use crate::decompose::property::Property;
use crate::decompose::specification::Specification;
use crate::expr;
use crate::program::Program;
use crate::rewrite::rewrite_closed;
use crate::well_definedness::{Analysis, BranchWalk, Condition, Demand};

/// A cache of the variable types of each specification.
#[derive(Default)]
pub(crate) struct VariableTypesCache {
    known: Vec<(Key, Arc<VariableTypes>)>,
    /// Warnings about actions that leave a variable unspecified.
    pub(crate) warnings: Vec<Diagnostic>,
}

impl VariableTypesCache {
    pub(super) fn types_of(
        &mut self,
        program: &Program,
        specification: &Specification,
    ) -> Arc<VariableTypes> {
        if let Some((_, types)) = self.known.iter().find(|(key, _)| *key == specification.key) {
            return Arc::clone(types);
        }
        let types = Arc::new(VariableTypes::of(program, specification));
        self.warnings.extend(types.warnings(program, specification));
        self.known.push((specification.key.clone(), Arc::clone(&types)));
        types
    }

    /// The cone of influence of some variables.
    pub(crate) fn slice(
        &mut self,
        program: &Program,
        specification: &Specification,
        variables: &BTreeSet<VariableId>,
    ) -> BTreeSet<VariableId> {
        let types = self.types_of(program, specification);
        Cone::of(program, variables, &types.steps().collect::<Vec<_>>()).0
    }

    /// Returns an error if a theorem, or a guard that it depends on, needs the sort of an untyped variable.
    pub(crate) fn rejection(
        &mut self,
        program: &Program,
        index: usize,
        property: &Property,
    ) -> Option<Diagnostic> {
        let specification = property.specification()?;
        let types = self.types_of(program, specification);
        if let Some((variable, cause)) = types.too_large() {
            return Some(cause.diagnostic(program, variable));
        }
        if types.untyped.is_empty() || states_tautology(program, property) {
            return None;
        }
        let analysis = types.analysis(program, specification);
        let mut conditions = state_conditions(&analysis, property);
        if let Property::Refinement { init, simulated, .. } = property {
            conditions.extend(analysis.conditions(init, Demand::Goal));
            conditions.extend(
                simulated.iter().flat_map(|it| analysis.goal_conditions(&it.binders, &[], &it.action)),
            );
        }
        let cone = types.cone(program, property);
        let relevant = types.steps().filter(|branch| cone.is_changed_by(branch));
        conditions.extend(relevant.flat_map(|branch| analysis.branch(branch).guard_conditions().0));
        let mut needed = conditions.iter().filter_map(Condition::untyped_variable);
        let (variable, _) = needed.find(|(id, _)| types.untyped.contains_key(id))?;

        let fact = &program.module.facts[index];
        types.untyped_variable_error(program, &fact.name, fact.span, variable)
    }
}

/// The untyped variables of a specification.
#[derive(Default)]
pub(super) struct VariableTypes {
    untyped: BTreeMap<VariableId, UntypedCause>,
    initial: Vec<NamedBranch>,
    /// The branches of each `[][A]_v`.
    next: Vec<Vec<NamedBranch>>,
}

/// Why a variable may have any value.
#[derive(Clone, Debug)]
struct UntypedCause {
    /// A description of the responsible action, for use as the subject of a message.
    action: String,
    span: Span,
    /// The untyped variable that its value is built from, if any.
    from: Option<VariableId>,
    value: AssignedValue,
}

/// What is wrong with the value that an action gives a variable.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
enum AssignedValue {
    Unspecified,
    /// It need not belong to the variable's sort.
    OutOfSort,
    /// Its conditions are too many to tell.
    TooLarge,
}

/// The name of each branch of the initial predicate.
const INITIAL: &str = "the initial predicate";

struct NamedBranch {
    name: String,
    branch: Branch,
}

impl VariableTypes {
    fn of(program: &Program, specification: &Specification) -> Self {
        let span = specification.init.first().or(specification.next.first().map(|(action, _)| action));
        let Some(span) = span.map(|part| part.span) else { return Self::default() };
        let init = expr::prime(program, &expr::and(specification.init.iter().cloned(), span));
        let initial = branches(program, &init).into_iter();
        let initial = initial.map(|branch| NamedBranch { name: INITIAL.to_owned(), branch });
        let mut types = Self { initial: initial.collect(), ..Self::default() };
        for (action, subscript) in &specification.next {
            let name = |branch: &Branch| match (&action.kind, branch.name.as_str()) {
                _ if branch.is_stuttering_step => "a stuttering step".to_owned(),
                (ExprKind::Apply(operator, _, _), "next") => {
                    format!("`{}`", program.module.operators[*operator].name)
                }
                (_, "next") => "the next-state action".to_owned(),
                (_, name) => format!("`{name}`"),
            };
            let named = |branch: &Branch| NamedBranch {
                name: name(branch),
                branch: with_always(program, specification, branch),
            };
            types.next.push(branches_with_stuttering(program, action, subscript).iter().map(named).collect());
        }
        loop {
            let found = match types.newly_untyped(&types.analysis(program, specification), program) {
                Ok(found) => found,
                Err((variable, cause)) => {
                    // The fixed point is not reached, so no variable is known to be typed.
                    let derived = UntypedCause {
                        from: Some(variable),
                        value: AssignedValue::Unspecified,
                        ..cause.clone()
                    };
                    types.untyped = program.module.variables.ids().map(|id| (id, derived.clone())).collect();
                    types.untyped.insert(variable, cause);
                    return types;
                }
            };
            if found.is_empty() {
                return types;
            }
            types.untyped.extend(found);
        }
    }

    /// Returns the well-definedness analysis for formulas about the reachable states.
    pub(super) fn analysis<'p>(&self, program: &'p Program, specification: &Specification) -> Analysis<'p> {
        Analysis::new(program, self.untyped.keys().copied().collect(), &specification.always)
    }

    fn too_large(&self) -> Option<(VariableId, &UntypedCause)> {
        self.untyped
            .iter()
            .find(|(_, cause)| cause.value == AssignedValue::TooLarge)
            .map(|(id, cause)| (*id, cause))
    }

    pub(super) fn is_typed(&self, variable: VariableId) -> bool {
        !self.untyped.contains_key(&variable)
    }

    /// Returns the branches of all steps, with the conjuncts `[]P` of the specification as extra guards.
    pub(super) fn steps(&self) -> impl Iterator<Item = &Branch> {
        self.next.iter().flatten().map(|named| &named.branch)
    }

    /// Returns the cone of influence of a property.
    pub(super) fn cone(&self, program: &Program, property: &Property) -> Cone {
        Cone::of(program, &property.variables(program), &self.steps().collect::<Vec<_>>())
    }

    /// Performs one iteration of the fixed point: returns the remaining variables that are untyped even if
    /// all remaining variables are typed in the pre-state. It fails at a value that is too large.
    fn newly_untyped(
        &self,
        analysis: &Analysis<'_>,
        program: &Program,
    ) -> Result<BTreeMap<VariableId, UntypedCause>, (VariableId, UntypedCause)> {
        let causes = |branches: &Vec<NamedBranch>| {
            let mut causes = BTreeMap::new();
            for named in branches.iter().filter(|named| !is_never_taken(program, &named.branch)) {
                let mut walk = analysis.branch(&named.branch);
                for id in
                    program.module.variables.ids().filter(|id| self.is_typed(*id) && !named.branch.keeps(*id))
                {
                    let found = analysis.with_size_limit(|| untyped_cause(&mut walk, named, id));
                    if let Some(cause) = found.ok_or_else(|| (id, UntypedCause::too_large(named)))? {
                        causes.entry(id).or_insert(cause);
                    }
                }
            }
            Ok(causes)
        };
        // A step satisfies every `[A]_v`, so a value from one of them suffices.
        let of_each: Vec<_> = self.next.iter().map(causes).collect::<Result<_, _>>()?;
        let of_steps = of_each.into_iter().reduce(|mut first, other| {
            first.retain(|id, _| other.contains_key(id));
            first
        });
        Ok(of_steps.unwrap_or_default().into_iter().chain(causes(&self.initial)?).collect())
    }

    /// Returns a warning for each variable that the specification mentions and that an action leaves
    /// unspecified.
    fn warnings(&self, program: &Program, specification: &Specification) -> Vec<Diagnostic> {
        // Premises without an action are no specification, and need not determine anything.
        if specification.next.is_empty() {
            return Vec::new();
        }
        let mut read = BTreeSet::new();
        let actions = specification.next.iter().flat_map(|(action, subscript)| [action, subscript]);
        for part in specification.init.iter().chain(actions) {
            expr::reads(program, part, Time::Now, &mut read);
            expr::reads(program, part, Time::Next, &mut read);
        }
        let roots = self.untyped.iter().filter(|(variable, cause)| {
            cause.from.is_none() && cause.value != AssignedValue::TooLarge && read.contains(variable)
        });
        roots.map(|(variable, cause)| cause.diagnostic(program, *variable).warning()).collect()
    }

    /// Builds the error for a theorem that needs the sort of an untyped variable.
    fn untyped_variable_error(
        &self,
        program: &Program,
        theorem: &str,
        at: Span,
        needed: VariableId,
    ) -> Option<Diagnostic> {
        let mut variable = needed;
        let mut cause = self.untyped.get(&needed)?;
        while let Some(from) = cause.from {
            (variable, cause) = (from, self.untyped.get(&from)?);
        }
        let name = &program.module.variables[needed].name;
        let because = cause.diagnostic(program, variable);
        let source = &program.module.variables[variable].name;
        let message = if variable == needed {
            format!("`{theorem}` depends on `{name}`, which may have any value")
        } else {
            format!(
                "`{theorem}` depends on `{name}`, which is computed from `{source}`, a variable that may have any value"
            )
        };
        let mut refusal = Diagnostic::error(because.code, message, at, "cannot be proved")
            .because(because.primary.span, because.message);
        refusal.help = because.help;
        Some(refusal)
    }
}

impl UntypedCause {
    fn too_large(named: &NamedBranch) -> Self {
        Self {
            action: named.name.clone(),
            span: named.branch.span,
            from: None,
            value: AssignedValue::TooLarge,
        }
    }

    fn diagnostic(&self, program: &Program, variable: VariableId) -> Diagnostic {
        let name = &program.module.variables[variable].name;
        let Self { action, span, from: _, value } = self;
        if *value == AssignedValue::TooLarge {
            let message = format!(
                "the value that {action} gives `{name}` is too large to show that it is well defined"
            );
            return Diagnostic::error(
                Code("unsupported-construct"),
                message,
                *span,
                "its definitions are nested too deeply",
            )
            .help("only an untyped proof is possible; `paxprove try` judges the conjuncts that it may lack");
        }

        if *value == AssignedValue::OutOfSort {
            let message = format!("{action} gives `{name}` a value that may be outside its sort");
            return Diagnostic::error(Code("no-next-value"), message, *span, "assigns an unbounded `CHOOSE`")
                .help("use a value of the same sort: a string such as \"none\", a number such as -1, or an element of a constant set");
        }
        let message = format!("{action} leaves `{name}` unspecified");
        let help = if action == INITIAL {
            format!(
                "state `{name} = e` or `{name} \\in S` once, with a right side that does not depend on `{name}`"
            )
        } else {
            format!("add `UNCHANGED {name}`, or specify `{name}'`")
        };
        Diagnostic::error(
            Code("no-next-value"),
            message,
            *span,
            format!("`{name}` may have any value after this"),
        )
        .help(help)
    }
}

/// Returns the reason why a branch leaves a variable untyped, if it does.
fn untyped_cause(
    walk: &mut BranchWalk<'_>,
    named: &NamedBranch,
    variable: VariableId,
) -> Option<UntypedCause> {
    let cause =
        |from, value| Some(UntypedCause { action: named.name.clone(), span: named.branch.span, from, value });
    if !walk.gives_value(variable) {
        return cause(None, AssignedValue::Unspecified);
    }
    let conditions = walk.repeated_value_conditions(variable, Demand::Defined);
    match conditions.iter().find_map(Condition::untyped_variable) {
        Some((from, Time::Now)) => cause(Some(from), AssignedValue::Unspecified),
        Some((_, Time::Next)) => cause(None, AssignedValue::Unspecified),
        None if conditions.iter().any(Condition::is_impossible) => cause(None, AssignedValue::OutOfSort),
        None => None,
    }
}

/// Whether a guard is `FALSE` or an error.
pub(super) fn is_never_taken(program: &Program, branch: &Branch) -> bool {
    branch.guards.iter().any(|guard| expr::is_bool(guard, false)) || is_error_branch(program, branch)
}

/// Whether a guard is a failed `Assert`, or the value of a `CASE` without a true guard. The well-definedness
/// obligations of the guards show that such a branch is never reached.
pub(crate) fn is_error_branch(program: &Program, branch: &Branch) -> bool {
    let has_no_witness =
        |e: &Expr| matches!(&e.kind, ExprKind::Choose(_, body) if expr::is_bool(body, false));
    let is_failure = |e: &Expr| {
        matches!(&e.kind, ExprKind::Apply(_, args, _) if args.first().is_some_and(|arg| expr::is_bool(arg, false)))
            && has_no_witness(&rewrite_closed(program, e))
    };
    let mut conjuncts = branch.guards.iter().flat_map(expr::conjuncts);
    conjuncts.any(|part| has_no_witness(&part) || is_failure(&part))
}
