//! The symbol index of a module, for go-to-definition, references, rename, hover, completion and the outline.
//!
//! Invariant: a name is matched by its resolved declaration, not by its spelling. A name that is declared in
//! another module can be looked up, but never renamed from here.

use std::collections::BTreeSet;

use engine::driver::Front;
use gen_lsp_types::{CompletionItem, CompletionItemKind, DocumentSymbol, SymbolKind};
use lang::ast::{self, UnitKind};
use lang::diag::Checked;
use lang::print_typed;
use lang::resolve::{UnparsedNames, resolve};
use lang::resolved::{Expr, ExprKind, Module};
use lang::source::{FileId, SourceMap, Span};
use lang::typed;
use report::picture::texts::declaration;

use crate::positions::range;

/// The maximum number of lines of a definition shown on hover.
const MAX_LINES: usize = 16;
/// The codes of the diagnostics about a name that is declared twice.
const CLASH_CODES: [&str; 2] = ["duplicate-name", "two-definitions"];

/// An occurrence of a name.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord)]
struct Use {
    /// The span of the occurrence.
    at: Span,
    /// The span of the name in its declaration.
    declared: Span,
}

/// All occurrences of names in a root module.
#[derive(Debug)]
pub(crate) struct Names {
    module: Module,
    uses: BTreeSet<Use>,
    n_clashes: usize,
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
    pub(crate) fn of(front: &Front) -> Self {
        let Checked { value: module, diagnostics } =
            resolve(&front.ast, &front.library, UnparsedNames::default());
        let n_clashes = diagnostics.iter().filter(|found| CLASH_CODES.contains(&found.code.0)).count();
        let mut finder = UseCollector {
            module: &module,
            sources: &front.sources,
            file: front.ast.name.span.file,
            uses: BTreeSet::new(),
        };
        module.defs.iter().for_each(|def| finder.expr(&def.body));
        module.facts.iter().for_each(|fact| finder.expr(&fact.statement));
        for declared in finder.declared() {
            finder.add(declared, declared);
        }
        for (name, module) in modules(&front.ast, &front.library) {
            finder.add(name, module);
        }
        let uses = finder.uses;
        Self { module, uses, n_clashes }
    }

    /// The number of declarations whose name is already taken.
    pub(crate) fn n_clashes(&self) -> usize {
        self.n_clashes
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

    /// The occurrences in the root module, in source order, of the name declared at a span. They include the
    /// declaration if it is in the root module.
    pub(crate) fn occurrences(&self, declared: Span) -> Vec<Span> {
        self.uses.iter().filter(|found| found.declared == declared).map(|found| found.at).collect()
    }

    /// The hover text for the name at a byte offset: its definition, and its sort if sort inference
    /// succeeded.
    pub(crate) fn hover_text(&self, front: &Front, file: FileId, offset: usize) -> Option<(Span, String)> {
        let Use { at, declared } = self.at(file, offset)?;
        let text = words(front, declared).unwrap_or_else(|| front.sources.text(declared).to_owned());
        let sort = front.typed.as_ref().and_then(|typed| sort_of(typed, declared));
        let sort = sort.map(|sort| format!("\n\n{sort}")).unwrap_or_default();
        Some((at, format!("```tlaplus\n{text}\n```{sort}")))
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

struct UseCollector<'m> {
    module: &'m Module,
    sources: &'m SourceMap,
    /// The root module's file. Only occurrences in it are recorded.
    file: FileId,
    uses: BTreeSet<Use>,
}

impl UseCollector<'_> {
    fn add(&mut self, at: Span, declared: Span) {
        if at.file == self.file && at.start < at.end {
            self.uses.insert(Use { at, declared });
        }
    }

    /// The spans of all declared names, including bound variables.
    fn declared(&self) -> Vec<Span> {
        let constants = self.module.constants.iter().map(|declaration| declaration.name.span);
        let variables = self.module.variables.iter().map(|declaration| declaration.span);
        let defs = self.module.defs.iter().map(|def| def.span);
        let facts = self.module.facts.iter().map(|fact| fact.span);
        let locals = self.module.locals.iter().map(|declaration| declaration.span);
        let all = constants.chain(variables).chain(defs).chain(facts).chain(locals);
        // Skip unnamed items, whose span covers their text rather than a name.
        all.filter(|span| is_name(self.sources.text(*span))).collect()
    }

    #[expect(clippy::wildcard_enum_match_arm, reason = "few forms are names")]
    fn expr(&mut self, expr: &Expr) {
        let module = self.module;
        let found = match &expr.kind {
            ExprKind::Local(local, _) => {
                Some((module.locals[*local].text.as_str(), module.locals[*local].span))
            }
            ExprKind::Constant(id, _) => {
                let name = &module.constants[*id].name;
                Some((name.text.as_str(), name.span))
            }
            ExprKind::Variable(id, _) => {
                Some((module.variables[*id].text.as_str(), module.variables[*id].span))
            }
            ExprKind::Apply(def, _, _) => Some((module.defs[*def].name.as_str(), module.defs[*def].span)),
            ExprKind::Component(tuple, ..) => {
                self.component(tuple, expr.span);
                None
            }
            _ => None,
        };
        if let Some((name, declared)) = found {
            let name = name.rsplit(['!', '.']).next().unwrap_or(name).to_owned();
            let mut args = Vec::new();
            expr.kind.for_each_child(|child| args.push(child.span));
            if let Some(at) = self.head(expr.span, &name, &args) {
                self.add(at, declared);
            }
        }
        expr.kind.for_each_child(|child| self.expr(child));
    }

    /// Records a variable of a tuple pattern `<<x, y>>`, both at its use and at its binding.
    fn component(&mut self, tuple: &Expr, at: Span) {
        let ExprKind::Local(local, _) = tuple.kind else { return };
        let name = self.sources.text(at);
        if let Some(declared) = self.head(self.module.locals[local].span, name, &[]) {
            self.add(at, declared);
            self.add(declared, declared);
        }
    }

    /// Locates `name` in an expression that applies it as a prefix or infix operator, skipping the arguments.
    fn head(&self, span: Span, name: &str, args: &[Span]) -> Option<Span> {
        let text = self.sources.text(span);
        let is_in_args = |at: usize| {
            let at = span.start as usize + at;
            args.iter().any(|arg| arg.file == span.file && arg.start as usize <= at && at < arg.end as usize)
        };
        let is_whole = |at: usize| {
            let before = text[..at].chars().next_back();
            let after = text[at + name.len()..].chars().next();
            !name.starts_with(is_name_character) || !before.into_iter().chain(after).any(is_name_character)
        };
        let (at, _) = text.match_indices(name).find(|(at, _)| is_whole(*at) && !is_in_args(*at))?;
        let start = span.start + u32::try_from(at).ok()?;
        Some(Span { start, end: start + u32::try_from(name.len()).ok()?, ..span })
    }
}

/// The references to other modules in the root, each with the name in that module's header.
fn modules(root: &ast::Module, library: &[ast::Module]) -> Vec<(Span, Span)> {
    let instances = root.units.iter().filter_map(|unit| match &unit.kind {
        UnitKind::Instance(instance) => Some(&instance.module),
        UnitKind::InstanceDef(def) => Some(&def.instance.module),
        UnitKind::Constants(_)
        | UnitKind::Variables(_)
        | UnitKind::Assume(_)
        | UnitKind::Operator(_)
        | UnitKind::Function(_)
        | UnitKind::Theorem(_)
        | UnitKind::Recursive(_)
        | UnitKind::Module(_)
        | UnitKind::Use(_) => None,
    });
    let names = root.extends.iter().chain(instances);
    let declared = |name: &ast::Name| library.iter().find(|module| module.name.text == name.text);
    names.filter_map(|name| Some((name.span, declared(name)?.name.span))).collect()
}

/// The source of the declaration that contains a name, truncated if it is long.
fn words(front: &Front, declared: Span) -> Option<String> {
    let text = front.sources.text(declaration(front, declared)?).trim_end();
    let mut lines: Vec<&str> = text.lines().take(MAX_LINES).collect();
    if text.lines().count() > MAX_LINES {
        lines.push("...");
    }
    Some(lines.join("\n"))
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
pub(crate) fn outline(front: &Front) -> Vec<DocumentSymbol> {
    front.ast.units.iter().flat_map(|unit| symbols(front, unit)).collect()
}

#[expect(deprecated, reason = "the type has a deprecated field")]
fn symbols(front: &Front, unit: &ast::Unit) -> Vec<DocumentSymbol> {
    if unit.span.file != front.ast.name.span.file {
        return Vec::new();
    }
    let symbol = |name: &ast::Name, kind: SymbolKind| DocumentSymbol {
        name: name.text.clone(),
        detail: None,
        kind,
        tags: None,
        deprecated: None,
        range: range(&front.sources, unit.span),
        selection_range: range(&front.sources, name.span),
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
