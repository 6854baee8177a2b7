//! Answers the requests that concern more files than one open module: references, rename, and those in a configuration.

use std::ops::Range as Bytes;
use std::path::Path;

use anyhow::{Context as _, Result};
use gen_lsp_types::{
    Location, Range, ReferenceParams, RenameParams, TextDocumentPositionParams, TextEdit, WorkspaceEdit,
};

use crate::documents::{Documents, path_of};
use crate::layout::Edit;
use crate::names::declaration_text;
use crate::positions::{offset, position};
use crate::workspace::{Place, Workspace};

/// The name at a position, with the files that may use it.
struct Subject {
    workspace: Workspace,
    at: Place,
    declared: Place,
}

impl Subject {
    fn find(documents: &Documents, at: &TextDocumentPositionParams) -> Option<Self> {
        let path = path_of(&at.text_document.uri);
        let mut workspace = Workspace::around(documents, &[&path]);
        let (at, declared) =
            workspace.use_at(&path, offset(workspace.texts.get(&path)?, at.position))?.clone();
        if declared.path.is_absolute() && declared.path.parent() != path.parent() {
            workspace = Workspace::around(documents, &[&path, &declared.path]);
        }
        Some(Self { workspace, at, declared })
    }

    fn range(&self, path: &Path, bytes: Bytes<usize>) -> Option<Range> {
        let text = self.workspace.texts.get(path)?;
        Some(Range { start: position(text, bytes.start), end: position(text, bytes.end) })
    }

    fn location(&self, documents: &Documents, Place { path, start, end }: &Place) -> Option<Location> {
        Some(Location { uri: documents.uri_of(path), range: self.range(path, *start..*end)? })
    }
}

pub(crate) fn definition(documents: &Documents, at: &TextDocumentPositionParams) -> Option<Location> {
    let subject = Subject::find(documents, at)?;
    subject.location(documents, &subject.declared)
}

pub(crate) fn hover_text(documents: &Documents, at: &TextDocumentPositionParams) -> Option<(Range, String)> {
    let subject = Subject::find(documents, at)?;
    let text = subject.workspace.modules.iter().find_map(|module| {
        let loaded = &module.loaded;
        let found = module
            .index
            .uses
            .iter()
            .find(|it| Place::of(&loaded.sources, it.declared) == subject.declared)?;
        Some(declaration_text(&loaded.sources, loaded.library.iter().chain([&loaded.root]), found.declared))
    })?;
    Some((subject.location(documents, &subject.at)?.range, text))
}

/// The declaration comes first, if it is wanted.
pub(crate) fn references(documents: &Documents, given: &ReferenceParams) -> Vec<Location> {
    let Some(subject) = Subject::find(documents, &given.text_document_position_params) else {
        return Vec::new();
    };
    let uses =
        subject.workspace.occurrences_of(&subject.declared).into_iter().filter(|it| **it != subject.declared);
    let places = given.context.include_declaration.then_some(&subject.declared).into_iter().chain(uses);
    places.filter_map(|place| subject.location(documents, place)).collect()
}

pub(crate) fn rename(documents: &Documents, given: &RenameParams) -> Result<WorkspaceEdit> {
    let subject = Subject::find(documents, &given.text_document_position_params)
        .context("there is no name at this position")?;
    let edits = crate::rename::rename(documents, &subject.workspace, &subject.declared, &given.new_name)?;
    let changes = edits.into_iter().map(|(path, edits)| {
        let convert =
            |Edit { range, text }| Some(TextEdit { range: subject.range(&path, range)?, new_text: text });
        (documents.uri_of(&path), edits.into_iter().filter_map(convert).collect())
    });
    Ok(WorkspaceEdit { changes: Some(changes.collect()), ..WorkspaceEdit::default() })
}
