//! The names of one open module, for go-to-definition, hover, completion and the outline.
//!
//! Invariant: a name is matched by its declaration, not by its spelling.

use std::collections::{BTreeMap, BTreeSet};

use gen_lsp_types::{CompletionItem, CompletionItemKind, DocumentSymbol, SymbolKind};
use lang::ast::{self, UnitKind};
use lang::pluscal::{Origins, editing};
use lang::resolve::{UnparsedNames, resolve};
use lang::resolved::Module;
use lang::source::{FileId, SourceMap, Span};
use lang::{print_typed, typed};
use problem::Problem;

use crate::index::{Index, Use};
use crate::positions::range;

/// The maximum number of lines of a definition shown on hover.
const MAX_LINES: usize = 16;

/// All occurrences of names in a root module.
#[derive(Debug)]
pub(crate) struct Names {
    module: Module,
    uses: BTreeSet<Use>,
}

/// Whether a character may occur in an identifier.
fn is_name_character(character: char) -> bool {
    character.is_alphanumeric() || character == '_'
}

/// Whether a string is a valid identifier.
pub(crate) fn is_name(text: &str) -> bool {
    text.chars().all(is_name_character) && text.chars().any(char::is_alphabetic) && text.is_ascii()
}

impl Names {
    /// Indexes an analyzed module, which may have errors.
    pub(crate) fn of(problem: &Problem) -> Self {
        let module = resolve(&problem.ast, &problem.library, UnparsedNames::default()).value;
        Self {
            module,
            uses: occurrences(&problem.sources, &Index::new(&problem.ast, &problem.library), &problem.ast),
        }
    }

    /// The declaration of the name at a byte offset.
    pub(crate) fn declared(&self, file: FileId, offset: usize) -> Option<Span> {
        self.at(file, offset).map(|found| found.declared)
    }

    fn at(&self, file: FileId, offset: usize) -> Option<Use> {
        let holds = |found: &&Use| {
            let at = found.at;
            at.file == file && at.start as usize <= offset && offset <= at.end as usize
        };
        self.uses.iter().filter(holds).min_by_key(|found| found.at.end - found.at.start).copied()
    }

    /// The hover text for the name at a byte offset: its definition, and its sort if sort inference
    /// succeeded.
    pub(crate) fn hover_text(
        &self,
        problem: &Problem,
        file: FileId,
        offset: usize,
    ) -> Option<(Span, String)> {
        let Use { at, declared } = self.at(file, offset)?;
        let modules = problem.library.iter().chain([&problem.ast]);
        let text = declaration_text(&problem.sources, modules, declared);
        let sort = problem.typed.as_ref().and_then(|typed| sort_of(typed, declared));
        let sort = sort.map_or_default(|sort| format!("\n\n{sort}"));
        Some((at, text + &sort))
    }

    /// The completion items: constants, variables and top-level definitions.
    pub(crate) fn completion_items(&self, sources: &SourceMap) -> Vec<CompletionItem> {
        let item = |label: &str, kind: CompletionItemKind, detail: Option<String>| CompletionItem {
            label: label.to_owned(),
            kind: Some(kind),
            detail,
            ..CompletionItem::default()
        };
        let constants = self.module.constants.iter();
        let variables = self.module.variables.iter();
        let defs = self.module.defs.iter().filter(|def| def.owner.is_none() && is_name(&def.name));
        let detail = |span: Span| {
            let text = &sources.files[span.file].text;
            text.get(span.start as usize..)?.lines().next().map(str::to_owned)
        };
        constants
            .map(|declaration| item(&declaration.name.text, CompletionItemKind::Constant, None))
            .chain(variables.map(|declaration| item(&declaration.text, CompletionItemKind::Variable, None)))
            .chain(defs.map(|def| item(&def.name, CompletionItemKind::Function, detail(def.span))))
            .collect()
    }
}

/// The occurrences of names in the file of a module, those in its PlusCal algorithm included.
pub(crate) fn occurrences(sources: &SourceMap, index: &Index, module: &ast::Module) -> BTreeSet<Use> {
    let file = module.span.file;
    let text = &sources.files[module.span.file].text;
    let own = index.uses.iter().filter(|it| it.at.file == file && it.at.start < it.at.end);
    if !lang::pluscal::has_algorithm(file, text) {
        return own.copied().collect();
    }

    // A name that a translation in memory has made has the span of another text, and a declared one may have a longer
    // span; see NOTE(pluscal-spans).
    let trimmed = |span: Span| {
        let n_bytes = sources.text(span).find(|it| !is_name_character(it)).filter(|it| *it > 0);
        Span {
            end: n_bytes.and_then(|it| u32::try_from(it).ok()).map_or(span.end, |it| span.start + it),
            ..span
        }
    };
    let origins = Origins::new(file, text);
    let mut uses = BTreeSet::new();
    for Use { at, declared } in own.copied() {
        let declared = if declared.file == file { trimmed(declared) } else { declared };
        let places = [Some(trimmed(at)), origins.find(at)].into_iter().flatten();
        uses.extend(
            places.filter(|it| sources.text(*it) == sources.text(declared)).map(|at| Use { at, declared }),
        );
    }

    // TLA+ has no shadowing, so these also cover macros, and the parts that have changed since the translation.
    let known: BTreeSet<Span> = uses.iter().map(|it| it.at).collect();
    let top_level: BTreeMap<&str, Span> = index.top_level(&module.name.text).collect();
    for at in editing::names_in_algorithm(file, text).into_iter().filter(|it| !known.contains(it)) {
        let declared =
            top_level.get(sources.text(at)).map(|it| if it.file == file { trimmed(*it) } else { *it });
        uses.extend(declared.map(|declared| Use { at, declared }));
    }
    uses
}

/// The source of the declaration that contains a name, as Markdown. A long one is truncated.
pub(crate) fn declaration_text<'m>(
    sources: &SourceMap,
    modules: impl Iterator<Item = &'m ast::Module>,
    declared: Span,
) -> String {
    let contains =
        |it: &Span| it.file == declared.file && it.start <= declared.start && declared.end <= it.end;
    let unit = modules.flat_map(|module| &module.units).map(|unit| unit.span).find(contains);
    let text = sources.text(unit.unwrap_or(declared)).trim_end();
    let mut lines: Vec<&str> = text.lines().take(MAX_LINES).collect();
    if text.lines().count() > MAX_LINES {
        lines.push("...");
    }
    format!("```tlaplus\n{}\n```", lines.join("\n"))
}

/// Describes the sort of the name declared at a span.
fn sort_of(typed: &typed::Module, declared: Span) -> Option<String> {
    let show = |sort| print_typed::sort(&typed.sorts, sort);
    let symbols = typed.constants.iter().chain(typed.variables.iter()).chain(typed.locals.iter());
    if let Some(symbol) = symbols.clone().find(|symbol| symbol.span == declared) {
        return Some(format!("`{}` has sort `{}`", symbol.name, show(&symbol.sort)));
    }
    let operator = typed.operators.iter().find(|operator| operator.span == declared)?;
    let params: Vec<String> = operator.params.iter().map(|id| show(&typed.locals[*id].sort)).collect();
    let (name, result) = (&operator.name, show(&operator.body.sort));
    Some(if params.is_empty() {
        format!("`{name}` has sort `{result}`")
    } else {
        format!("`{name}` takes `{}` and returns `{result}`", params.join("`, `"))
    })
}

/// The outline of a module's declarations.
pub(crate) fn outline(problem: &Problem) -> Vec<DocumentSymbol> {
    problem.ast.units.iter().flat_map(|unit| symbols(problem, unit)).collect()
}

#[expect(deprecated, reason = "the type has a deprecated field")]
fn symbols(problem: &Problem, unit: &ast::Unit) -> Vec<DocumentSymbol> {
    if unit.span.file != problem.ast.name.span.file {
        return Vec::new();
    }
    let symbol = |name: &ast::Name, kind: SymbolKind| DocumentSymbol {
        name: name.text.clone(),
        detail: None,
        kind,
        tags: None,
        deprecated: None,
        range: range(&problem.sources, unit.span),
        selection_range: range(&problem.sources, name.span),
        children: None,
    };
    match &unit.kind {
        UnitKind::Constants(names) => {
            names.iter().map(|declaration| symbol(&declaration.name, SymbolKind::Constant)).collect()
        }
        UnitKind::Variables(names) => names.iter().map(|name| symbol(name, SymbolKind::Variable)).collect(),
        UnitKind::Assume(declaration) => {
            declaration.name.iter().map(|name| symbol(name, SymbolKind::Property)).collect()
        }
        UnitKind::Operator(declaration) => vec![symbol(&declaration.name, SymbolKind::Function)],
        UnitKind::Function(declaration) => vec![symbol(&declaration.name, SymbolKind::Function)],
        UnitKind::Theorem(declaration) => {
            declaration.name.iter().map(|name| symbol(name, SymbolKind::Event)).collect()
        }
        UnitKind::InstanceDef(declaration) => vec![symbol(&declaration.name, SymbolKind::Module)],
        UnitKind::Module(declaration) => vec![symbol(&declaration.name, SymbolKind::Module)],
        UnitKind::Recursive(_) | UnitKind::Instance(_) | UnitKind::Use(_) => Vec::new(),
    }
}
