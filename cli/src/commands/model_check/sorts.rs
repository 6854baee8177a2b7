//! Gives a module its sorts for a model check, unless they would change the values that TLC computes.

use describe::graph::state::operator;
use eval::search::default_predicates;
use eval::specification::main_spec;
use lang::diag::{Code, Diagnostic};
use lang::source::Span;
use lang::typed::{Expr, ExprKind};
use problem::Problem;
use problem::source::Source;
use project::configuration::module_path;
use project::load::is_standard_file;
use vcgen::expr::visit_reachable;

use crate::args::ModelCheck;

/// Infers the sorts. With them `ToString` is an unknown string, so a check that depends on it gets none.
pub(super) fn infer(source: impl Into<Source>, args: &ModelCheck) -> Problem {
    let mut problem = problem::pose(&module_path(&args.file), source);
    if let Some(call) = find_to_string(&problem, args) {
        let message = "`ToString` of the module `TLC` is not supported here";
        let error = Diagnostic::error(Code("unsupported-construct"), message, call, "its text is needed");
        problem.diagnostics.push(error.help("use a TLC configuration, without `--unroll` and `--draw`"));
        problem.typed = None;
    }
    problem
}

/// A call of `ToString` that the check would evaluate.
fn find_to_string(problem: &Problem, args: &ModelCheck) -> Option<Span> {
    let module = problem.typed.as_ref()?;
    let named =
        args.check.iter().chain(&args.draw).chain(&args.cell).filter_map(|name| operator(module, name).ok());
    let mut formulas: Vec<Expr> = named.map(|it| it.body.clone()).collect();
    formulas.extend(module.facts.iter().map(|fact| fact.statement.clone()));
    if let Some(spec) = main_spec(module) {
        if args.check.is_empty() {
            formulas.extend(default_predicates(module, &spec).into_iter().map(|it| it.formula));
        }
        formulas.extend(spec.init);
        formulas.extend(spec.next.into_iter().map(|(action, _)| action));
    }

    let mut call = None;
    visit_reachable(module, &formulas, |e| {
        let ExprKind::Apply(id, ..) = e.kind else { return };
        let called = &module.operators[id];
        if called.name.rsplit('!').next() == Some("ToString")
            && is_standard_file(&problem.library, called.span.file)
        {
            call.get_or_insert(e.span);
        }
    });
    call
}
