//! Providers of module sources: directories and in-memory maps.

use std::collections::BTreeMap;
use std::io::{self, Read as _};
use std::iter::successors;
use std::path::{Path, PathBuf};

use anyhow::{Context, Result, bail};
use lang::source::SourceMap;
use platform::files::is_same_file;

use crate::files::{self, InputKind};

/// The file that lists the module folders of a project: one on each line, relative to the file, with `#` before a
/// line of comment.
const PATH_FILE: &str = "paxprove.path";

/// The extensions of the file of a module.
const EXTENSIONS: [&str; 2] = ["pax", "tla"];

/// A provider of module sources, such as the file system, an editor's buffers or a map.
pub trait SourceProvider {
    /// The source of a module, or `None` if there is no such module. An error means that it exists but cannot
    /// be read.
    fn read(&self, module: &str) -> Result<Option<Text>>;

    /// Like [`Self::read`], in the [`outer_folders`], which are searched last.
    fn read_from_parent(&self, _module: &str) -> Result<Option<Text>> {
        Ok(None)
    }

    /// The folders in which TLC would look for Java overrides.
    fn class_path(&self) -> &[PathBuf] {
        &[]
    }
}

/// The raw contents of a source file, with the name that messages use for it.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Text {
    /// A path, or any other name that identifies the source to the user.
    pub name: String,
    /// The contents.
    pub bytes: Vec<u8>,
}

impl Text {
    /// An in-memory source.
    pub fn new(name: &str, text: &str) -> Self {
        Self { name: name.to_owned(), bytes: text.as_bytes().to_vec() }
    }

    /// Reads a file; `-` is standard input.
    pub fn from_file(file: &Path) -> Result<Self> {
        if file == Path::new("-") {
            files::protect(Path::new("/dev/stdin"), InputKind::Source);
            let mut bytes = Vec::new();
            io::stdin().lock().read_to_end(&mut bytes).context("cannot read standard input")?;
            return Ok(Self { name: "standard input".to_owned(), bytes });
        }
        let bytes = files::read(file, InputKind::Source)
            .with_context(|| format!("cannot read `{}`", file.display()))?;
        Ok(Self { name: file.display().to_string(), bytes })
    }

    /// Reads the file of a module, which must be [the only one](ensure_single_file).
    pub fn from_module_file(file: &Path) -> Result<Self> {
        let text = Self::from_file(file)?;
        ensure_single_file(file)?;
        Ok(text)
    }
}

/// Fails if the module of `M.pax` is also in `M.tla`, or the reverse. Other tools would read the other file.
pub fn ensure_single_file(file: &Path) -> Result<()> {
    let twins = EXTENSIONS.map(|extension| file.with_extension(extension));
    let is_twin = |path: &PathBuf| path != file && path.is_file() && !is_same_file(path, file);
    match twins.iter().find(|it| is_twin(it)).filter(|_| twins.iter().any(|it| it == file)) {
        Some(twin) => {
            bail!("`{}` and `{}` are two files for one module; delete one", file.display(), twin.display())
        }
        None => Ok(()),
    }
}

/// A search path of directories with `.pax` or `.tla` files named after their modules. The first
/// directory with a match wins, and the first directory is that of the root module.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub struct SearchPath(pub Vec<PathBuf>);

impl SourceProvider for SearchPath {
    fn read(&self, module: &str) -> Result<Option<Text>> {
        let names = EXTENSIONS.map(|extension| format!("{module}.{extension}"));
        let mut paths = self.0.iter().flat_map(|folder| names.iter().map(|name| folder.join(name)));
        paths.find(|path| path.is_file()).map(|path| Text::from_module_file(&path)).transpose()
    }

    fn read_from_parent(&self, module: &str) -> Result<Option<Text>> {
        let Some(folder) = self.0.first() else { return Ok(None) };
        Self(outer_folders(folder)?).read(module)
    }
}

/// The parent of a module's folder, then the folders that the nearest `paxprove.path` in or above it lists.
pub fn outer_folders(folder: &Path) -> Result<Vec<PathBuf>> {
    let mut folders = vec![parent_folder(folder)];

    // The paths stay relative, because messages and saved runs show them.
    let depth = std::path::absolute(folder.join(".")).map_or(1, |path| path.ancestors().count());
    let mut ancestors = successors(Some(folder.to_owned()), |it| Some(parent_folder(it))).take(depth);
    let Some(project) = ancestors.find(|it| it.join(PATH_FILE).is_file()) else { return Ok(folders) };

    let list = Text::from_file(&project.join(PATH_FILE))?;
    let decoded =
        lang::decode::source(&list.bytes).with_context(|| format!("cannot read `{}`", list.name))?;
    for line in decoded.lines().map(str::trim) {
        if !line.is_empty() && !line.starts_with('#') {
            folders.push(project.join(line).components().collect());
        }
    }
    Ok(folders)
}

/// The parent of a directory.
pub fn parent_folder(folder: &Path) -> PathBuf {
    match folder.parent() {
        Some(above) if folder.file_name().is_some() => above.to_owned(),
        _ => folder.join(".."),
    }
}

/// In-memory sources, by module name.
impl SourceProvider for BTreeMap<String, String> {
    fn read(&self, module: &str) -> Result<Option<Text>> {
        Ok(self.get(module).map(|text| Text::new(&format!("{module}.tla"), text)))
    }
}

/// Hashes the contents of all source files, without their names.
pub fn hash_sources(sources: &SourceMap) -> String {
    let mut hasher = blake3::Hasher::new();
    for file in &sources.files {
        hasher.update(&(file.text.len() as u64).to_le_bytes());
        hasher.update(file.text.as_bytes());
    }
    hasher.finalize().to_hex().to_string()
}
