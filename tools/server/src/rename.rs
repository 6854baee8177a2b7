//! Renames a declaration in all modules and configurations that use it.
//!
//! Invariant: a rename is refused unless each module that it concerns has afterwards the same syntax tree, the same
//! declaration for each name, the same resolved tree, and no new diagnostic.

use std::collections::BTreeMap;
use std::mem::discriminant;
use std::path::{Path, PathBuf};

use anyhow::{Context as _, Result, ensure};
use lang::diag::Checked;
use lang::pluscal::Origins;
use lang::pluscal::editing::updated_checksums;
use lang::resolve::resolve;
use lang::resolved::{Expr, ExprKind, Module};
use lang::source::{FileId, SourceMap};
use project::load::{LoadedModule, load_each_from};

use crate::documents::{Documents, is_configuration};
use crate::index::{Index, Shape};
use crate::layout::{Edit, apply, realigned};
use crate::names::is_name;
use crate::workspace::{IndexedModule, Place, Workspace};

/// The codes of the diagnostics about a name that is declared twice.
const CLASH_CODES: [&str; 2] = ["duplicate-name", "two-definitions"];

/// The edits of each file, in order.
pub(crate) type Edits = BTreeMap<PathBuf, Vec<Edit>>;

/// The edits that give a declaration a new name.
pub(crate) fn rename(
    documents: &Documents,
    workspace: &Workspace,
    declared: &Place,
    new: &str,
) -> Result<Edits> {
    ensure!(is_name(new), "`{new}` is not a valid identifier");
    ensure!(!is_reserved(new), "`{new}` is reserved: choose another name");
    let old = workspace.text(declared).context("a name of a standard module cannot be renamed")?;
    let is_module = |it: &IndexedModule| Place::of(&it.loaded.sources, it.loaded.root.name.span) == *declared;
    ensure!(
        is_name(old) && !workspace.modules.iter().any(is_module),
        "modules, steps and operator symbols cannot be renamed"
    );

    let mut edits = Edits::new();
    for at in workspace.occurrences_of(declared) {
        ensure!(
            workspace.declarations_of(at).all(|it| it == declared),
            "`{}` may also mean another declaration of `{old}`",
            at.path.display()
        );
        edits
            .entry(at.path.clone())
            .or_default()
            .push(Edit { range: at.start..at.end, text: new.to_owned() });
    }
    for (at, text) in substitutions(workspace, declared, [old, new]) {
        edits.entry(at.path).or_default().push(Edit { range: at.end..at.end, text });
    }

    let mut renamed = documents.clone();
    for (path, edits) in &mut edits {
        edits.sort_by_key(|it| it.range.start);
        let text = &workspace.texts[path];
        if !is_configuration(path) {
            *edits = completed(documents, path, text, edits)?;
        }
        renamed.replace(path, &apply(text, edits));
    }
    for module in workspace
        .modules
        .iter()
        .filter(|it| it.loaded.sources.files.iter().any(|it| edits.contains_key(Path::new(&it.name))))
    {
        check(module, &renamed, new)?;
    }
    Ok(edits)
}

/// Whether a word is a keyword of modules or of configurations.
fn is_reserved(name: &str) -> bool {
    let module = format!("---- MODULE M ----\n{name} == 1\n====");
    let config = format!("INVARIANT {name}");
    let file = SourceMap::default().add("M", "");
    lang::parse::parse(file, &module).has_errors()
        || lang::config::parse(file, &config).value.invariants.is_empty()
}

/// For each `INSTANCE` that relies on the old name, the substitution that it must now state.
fn substitutions(workspace: &Workspace, declared: &Place, [old, new]: [&str; 2]) -> BTreeMap<Place, String> {
    let mut found = BTreeMap::new();
    for IndexedModule { loaded, index, .. } in &workspace.modules {
        for implied in &index.implied {
            let name = |span| if Place::of(&loaded.sources, span) == *declared { new } else { old };
            let parameter = name(implied.parameter);
            let argument = name(implied.argument);
            if parameter != argument {
                let start = if implied.has_with { "," } else { " WITH" };
                found.insert(
                    Place::of(&loaded.sources, implied.instance),
                    format!("{start} {parameter} <- {argument}"),
                );
            }
        }
    }
    found
}

/// The edits of a module's file with those that keep its layout and the checksums of its translation.
fn completed(documents: &Documents, path: &Path, text: &str, edits: &[Edit]) -> Result<Vec<Edit>> {
    let raw = documents.root_and_loader(path).and_then(|(it, _)| lang::decode::source(&it.bytes).ok());
    ensure!(
        raw.is_some_and(|it| lang::copied_text::repair(&it).is_none()),
        "`{}` is read with repairs of copied text, so it cannot be edited: follow the notes on it first",
        path.display()
    );

    let file: FileId = SourceMap::default().add("", "");
    let mut edits = realigned(file, text, edits);
    let new = apply(text, &edits);
    ensure!(
        Origins::new(file, &new).n_parts() >= Origins::new(file, text).n_parts(),
        "the PlusCal translation makes this name, or depends on it, so it cannot be renamed"
    );
    for (span, digits) in updated_checksums(file, text, &new) {
        edits.push(Edit { range: span.start as usize..span.end as usize, text: digits });
    }
    edits.sort_by_key(|it| (it.range.start, it.range.end));
    Ok(edits)
}

/// Fails unless a module means the same in the renamed documents.
fn check(before: &IndexedModule, renamed: &Documents, new: &str) -> Result<()> {
    let name = &before.loaded.root.name.text;
    let changes = || format!("this would change the meaning of the module `{name}`");
    let (root, loader) = renamed.root_and_loader(&before.path).with_context(changes)?;
    let after = load_each_from(root, &loader)
        .into_iter()
        .find(|it| it.root.name.text == *name)
        .with_context(changes)?;
    let shape = Index::new(&after.root, &after.library).shape;

    let [old_tree, new_tree] = [&before.loaded, &after].map(resolved);
    let count =
        |tree: &Checked<Module>, code: &str| tree.diagnostics.iter().filter(|it| it.code.0 == code).count();
    let is_new = |code: &str| count(&new_tree, code) > count(&old_tree, code);
    let is_captured =
        |pair: (&Shape, &Shape)| matches!(pair, (Shape::Name(_) | Shape::Text(_), Shape::Name(_)));
    let difference = before.index.shape.iter().zip(&shape).find(|(old, new)| old != new);
    ensure!(
        !CLASH_CODES.into_iter().any(is_new) && !difference.is_some_and(is_captured),
        "`{new}` is already in use: choose another name"
    );

    if let Some(found) = new_tree.diagnostics.iter().find(|it| is_new(it.code.0)) {
        anyhow::bail!("{}: {}", changes(), found.message);
    }
    ensure!(
        before.index.shape == shape && outline(&old_tree.value) == outline(&new_tree.value),
        "{}",
        changes()
    );
    Ok(())
}

/// The resolved module, with the diagnostics of all stages so far.
fn resolved(loaded: &LoadedModule) -> Checked<Module> {
    let mut resolved = resolve(&loaded.root, &loaded.library, loaded.lost.clone());
    resolved.diagnostics.extend(loaded.diagnostics.iter().cloned());
    resolved
}

/// The forms of all expressions of a module, with what their names refer to.
#[expect(
    clippy::wildcard_enum_match_arm,
    reason = "the syntax trees have been compared for the details of other forms"
)]
fn outline(module: &Module) -> Vec<String> {
    let bodies =
        module.defs.iter().map(|def| &def.body).chain(module.facts.iter().map(|fact| &fact.statement));
    let (mut waiting, mut forms): (Vec<&Expr>, _) = (bodies.collect(), Vec::new());
    while let Some(expr) = waiting.pop() {
        forms.push(match &expr.kind {
            ExprKind::Local(id, time) => format!("{id:?} {time:?}"),
            ExprKind::Constant(id, _) => format!("{id:?}"),
            ExprKind::Variable(id, time) => format!("{id:?} {time:?}"),
            ExprKind::Apply(id, _, time) => format!("{id:?} {time:?}"),
            other => format!("{:?} {}", discriminant(other), waiting.len()),
        });
        expr.kind.for_each_child(|operand| waiting.push(operand));
    }
    forms
}
