//! Gives formulas in text, such as those of a stored proof, their sorts, as definitions at the end of the module.

use std::collections::{BTreeMap, BTreeSet};

use lang::diag::Severity;
use lang::ids::Id as _;
use lang::source::Span;
use lang::typed::alpha::is_alpha_equivalent;
use lang::typed::{Expr, ExprKind, Module};
use problem::Problem;
use project::load::import_core_modules;
use vcgen::decompose::Decomposition;
use vcgen::expr::{map_children, sequence_formulas};

/// The start of the names of the definitions.
const PREFIX: &str = "StoredFormula_";

/// The formulas that have no error in the current module.
#[derive(Default)]
pub(super) struct TypedFormulas {
    module: Option<Module>,
    by_text: BTreeMap<String, Expr>,
}

impl TypedFormulas {
    /// The texts may use the definitions that inference gives to these `sums`.
    pub(super) fn new(problem: &Problem, mut texts: Vec<&str>, sums: &BTreeSet<String>) -> Self {
        let mut needs_imports = false;
        while !texts.is_empty() {
            match analyze(problem, sums, &texts, needs_imports) {
                Ok(module) => return Self::of_module(relocated(module, problem), &texts),
                Err(_) if !needs_imports => needs_imports = true,
                Err(wrong) if wrong.is_empty() => break,
                Err(wrong) => texts.retain(|text| !wrong.contains(text)),
            }
        }
        Self::default()
    }

    fn of_module(module: Module, texts: &[&str]) -> Self {
        let body = |(position, text): (usize, &&str)| {
            let name = format!("{PREFIX}{position}");
            Some((
                (*text).to_owned(),
                module.operators.iter().find(|it| it.name == name).map(|it| with_sequences(&it.body))?,
            ))
        };
        Self { by_text: texts.iter().enumerate().filter_map(body).collect(), module: Some(module) }
    }

    /// The formula with this text, in the terms of a decomposition.
    pub(super) fn import(&self, decomposition: &mut Decomposition, text: &str) -> Option<Expr> {
        let formula = self.by_text.get(text).filter(|it| it.sort == lang::sort::Sort::Bool)?;
        let imported = decomposition.import(self.module.as_ref()?, |importer| importer.formula(formula));
        let Some(imported) = imported else {
            tracing::debug!("a stored formula changes the sorts: {text}");
            return None;
        };
        decomposition.is_state_formula(&imported).then_some(imported)
    }
}

/// Moves to the module's name what lies in a text that the run does not have, since reports quote sources.
pub(crate) fn relocated(mut module: Module, problem: &Problem) -> Module {
    let place = |span: Span| {
        if span.file.index() < problem.sources.files.len() { span } else { problem.ast.name.span }
    };
    for id in module.operators.ids() {
        let operator = &mut module.operators[id];
        if place(operator.span) != operator.span {
            (operator.span, operator.body) = (place(operator.span), with_spans(&operator.body, &place));
        }
    }
    for id in module.locals.ids() {
        module.locals[id].span = place(module.locals[id].span);
    }
    module
}

/// Restores the test that a function is a sequence, which has no notation and is printed as two conjuncts.
fn with_sequences(e: &Expr) -> Expr {
    if let ExprKind::And(items) = &e.kind
        && let [ExprKind::In(length, _), _] = items.iter().map(|it| &it.kind).collect::<Vec<_>>()[..]
        && let ExprKind::Len(function) = &length.kind
        && sequence_formulas(function).iter().zip(items).all(|(one, other)| is_alpha_equivalent(one, other))
    {
        return Expr::new(ExprKind::IsSequence(function.clone()), e.sort.clone(), e.span);
    }
    map_children(e, &mut with_sequences)
}

fn with_spans(e: &Expr, place: &dyn Fn(Span) -> Span) -> Expr {
    let mapped = map_children(e, &mut |child| with_spans(child, place));
    Expr::new(mapped.kind.clone(), mapped.sort.clone(), place(mapped.span))
}

/// The module with a definition for each text, or else the texts that have errors.
fn analyze<'t>(
    problem: &Problem,
    sums: &BTreeSet<String>,
    texts: &[&'t str],
    needs_imports: bool,
) -> Result<Module, Vec<&'t str>> {
    let (mut sources, mut root, mut library) =
        (problem.sources.clone(), problem.ast.clone(), problem.library.clone());
    if needs_imports {
        import_core_modules(&mut sources, &mut root, &mut library);
    }

    let sums =
        problem.typed.iter().flat_map(|module| sums.iter().map(|name| infer::sum_definition(module, name)));
    let definitions =
        texts.iter().enumerate().map(|(position, text)| format!("{PREFIX}{position} == {text}\n"));
    let (mut files, mut diagnostics) = (Vec::new(), Vec::new());
    for definition in std::iter::once(sums.collect::<String>()).chain(definitions) {
        let parsed = lang::parse::parse_declarations(&mut sources, "stored proof", "Stored", &definition);
        let file = lang::source::FileId::from_index(sources.files.len() - 1);
        root.units.extend(parsed.value.units);
        diagnostics.extend(parsed.diagnostics);
        files.push(file);
    }

    let mut source = problem.with_modules(sources, root, library);
    source.module.diagnostics = diagnostics;
    let analyzed = problem::pose(&problem.file, source);
    analyzed.typed.ok_or_else(|| {
        let errors = analyzed.diagnostics.iter().filter(|it| it.severity == Severity::Error);
        let errors = errors.inspect(|error| tracing::debug!("in a stored proof: {}", error.message));
        errors
            .filter_map(|error| Some(texts[files[1..].iter().position(|it| *it == error.primary.span.file)?]))
            .collect()
    })
}
