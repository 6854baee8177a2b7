//! The documents open in the editor, with a fallback to the files on disk next to them.
//!
//! Invariant: an open document is never read from disk.

use std::collections::BTreeMap;
use std::path::{Path, PathBuf};
use std::sync::Arc;

use anyhow::Result;
use gen_lsp_types::Uri;
use project::texts::{SearchPath, SourceProvider, Text, outer_folders};

/// An open document.
#[derive(Clone, Debug)]
pub(crate) struct Document {
    /// The URI that the editor uses for it.
    pub(crate) uri: Uri,
    /// The editor's version number, which increases with each change.
    pub(crate) version: i32,
    /// Its current content.
    pub(crate) text: Arc<str>,
}

/// A snapshot of all documents.
#[derive(Clone, Debug, Default)]
pub(crate) struct Documents {
    /// The open documents.
    pub(crate) open: BTreeMap<PathBuf, Document>,
    /// Additional folders to search for modules.
    pub(crate) folders: Vec<PathBuf>,
}

/// The file path of a URI. For a URI that is not a file, the URI itself serves as the path.
pub(crate) fn path_of(uri: &Uri) -> PathBuf {
    platform::uri::to_path(&uri.0).unwrap_or_else(|| PathBuf::from(&uri.0))
}

/// Whether a file is a TLC configuration.
pub(crate) fn is_configuration(path: &Path) -> bool {
    path.extension().is_some_and(|it| it == "cfg")
}

impl Documents {
    /// Gives a file another text, as if the editor had it open.
    pub(crate) fn replace(&mut self, path: &Path, text: &str) {
        self.open.insert(path.to_owned(), Document { uri: self.uri_of(path), version: 0, text: text.into() });
    }

    /// The URI that the editor uses, or would use, for a file.
    pub(crate) fn uri_of(&self, path: &Path) -> Uri {
        match self.open.get(path) {
            Some(document) => document.uri.clone(),
            None => Uri(platform::uri::from_path(path)),
        }
    }

    /// A document or a file as the root module, with a loader for other modules that searches from its folder.
    pub(crate) fn root_and_loader(&self, path: &Path) -> Option<(Text, DocumentLoader<'_>)> {
        let open = self.open.get(path).map(|it| Text::new(&path.to_string_lossy(), &it.text));
        let root = open.or_else(|| Text::from_file(path).ok())?;
        let folder = path.parent().unwrap_or(Path::new(""));
        let folders = std::iter::once(folder.to_owned()).chain(self.folders.iter().cloned());
        Some((root, DocumentLoader { documents: self, folders: folders.collect() }))
    }
}

/// A module loader that searches a list of folders, preferring open documents to files on disk.
pub(crate) struct DocumentLoader<'d> {
    documents: &'d Documents,
    folders: Vec<PathBuf>,
}

impl SourceProvider for DocumentLoader<'_> {
    fn read(&self, module: &str) -> Result<Option<Text>> {
        self.find(&self.folders, module)
    }

    fn read_from_parent(&self, module: &str) -> Result<Option<Text>> {
        let Some(folder) = self.folders.first() else { return Ok(None) };
        self.find(&outer_folders(folder)?, module)
    }
}

impl DocumentLoader<'_> {
    fn find(&self, folders: &[PathBuf], module: &str) -> Result<Option<Text>> {
        for folder in folders {
            for extension in ["pax", "tla"] {
                let path = folder.join(format!("{module}.{extension}"));
                if let Some(document) = self.documents.open.get(&path) {
                    project::texts::ensure_single_file(&path)?;
                    return Ok(Some(Text::new(&path.to_string_lossy(), &document.text)));
                }
            }
            if let Some(text) = SearchPath(vec![folder.clone()]).read(module)? {
                return Ok(Some(text));
            }
        }
        Ok(None)
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn paths_round_trip() {
        for path in ["/a/b c.tla", "/ä/100%/x#y.tla", "/plain.pax"] {
            let uri = Documents::default().uri_of(Path::new(path));
            assert!(uri.0.is_ascii(), "{}", uri.0);
            assert_eq!(path_of(&uri), PathBuf::from(path));
        }
        assert_eq!(path_of(&Uri("file://localhost/a.tla".to_owned())), PathBuf::from("/a.tla"));
        assert_eq!(path_of(&Uri("untitled:Untitled-1".to_owned())), PathBuf::from("untitled:Untitled-1"));
    }

    #[test]
    fn open_documents_override_files() {
        let mut documents = Documents::default();
        for (path, text) in [("/m/Root.tla", "root"), ("/m/Other.tla", "other"), ("/Above.tla", "above")] {
            let path = PathBuf::from(path);
            let uri = documents.uri_of(&path);
            documents.open.insert(path, Document { uri, version: 1, text: text.into() });
        }
        let (root, loader) = documents.root_and_loader(Path::new("/m/Root.tla")).unwrap();
        assert_eq!(root.bytes, b"root");
        let read = |module| loader.read(module).unwrap().map(|text| text.bytes);
        assert_eq!(read("Other").as_deref(), Some(&b"other"[..]));
        assert_eq!(read("Above"), None);
        assert_eq!(loader.read_from_parent("Above").unwrap().unwrap().bytes, b"above");
        assert_eq!(read("Nowhere"), None);
        assert!(documents.root_and_loader(Path::new("/m/Closed.tla")).is_none());
    }
}
